//! Formats the records of `__consumer_offsets` and `__transaction_state` as JSON (CoordinatorRecordMessageFormatter).

use bytes::Bytes;

use crate::node::{ConsumerRecord, Exception};
use crate::wire::json::to_json;
use crate::wire::messages::group_records::{GroupMetadataKey, GroupMetadataValue, OffsetCommitKey, OffsetCommitValue};
use crate::wire::messages::transaction_records::{TransactionLogKey, TransactionLogValue};
use crate::wire::{Message, decode};

/// Which records to print. Others are skipped.
#[derive(Debug, Clone, Copy)]
pub enum CoordinatorRecords {
    Offsets,
    GroupMetadata,
    TransactionLog,
}

impl CoordinatorRecords {
    /// Writes no line terminator, as in Kafka 4.3.0.
    pub fn write(self, record: &ConsumerRecord, out: &mut Vec<u8>) -> Result<(), Exception> {
        let Some(key) = &record.key else { return Ok(()) };
        let value = record.value.as_ref();
        let json = prefix(key).and_then(|record_type| match (self, record_type) {
            (CoordinatorRecords::Offsets, 0 | 1) => json::<OffsetCommitKey, OffsetCommitValue>(key, value),
            (CoordinatorRecords::GroupMetadata, 2) => json::<GroupMetadataKey, GroupMetadataValue>(key, value),
            (CoordinatorRecords::TransactionLog, 0) => json::<TransactionLogKey, TransactionLogValue>(key, value),
            _ => Ok(String::new()),
        });
        let unreadable = |reason| {
            Exception::new(
                "RuntimeException",
                format!("Could not read record at offset {} due to: {reason}", record.offset),
            )
        };
        out.extend(json.map_err(unreadable)?.bytes());
        Ok(())
    }
}

/// A key's record type, or a value's version.
fn prefix(bytes: &Bytes) -> Result<i16, String> {
    bytes.first_chunk().map(|prefix| i16::from_be_bytes(*prefix)).ok_or_else(|| "Could not read version".to_owned())
}

fn json<K: Message, V: Message>(key: &Bytes, value: Option<&Bytes>) -> Result<String, String> {
    let value = match value {
        Some(value) => format!(r#"{{"version":{},"data":{}}}"#, prefix(value)?, data::<V>(value, prefix(value)?)?),
        None => "null".to_owned(),
    };
    Ok(format!(r#"{{"key":{{"type":{},"data":{}}},"value":{value}}}"#, prefix(key)?, data::<K>(key, 0)?))
}

fn data<M: Message>(bytes: &Bytes, version: i16) -> Result<String, String> {
    decode::<M>(bytes, 2, version).map(|message| to_json(&message, version)).map_err(|error| error.to_string())
}
