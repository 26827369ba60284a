//! Formats the records of the coordinators' topics as JSON (CoordinatorRecordMessageFormatter).

use std::ops::RangeInclusive;

use bytes::Bytes;

use crate::kafka::tools::record_types::Coordinator;
use crate::protocol::node::{ConsumerRecord, Exception};
use crate::protocol::wire::WireError;
use crate::protocol::wire::prefixed::read_prefix;

/// A coordinator, and the ids of its record types to print. Other records are skipped.
#[derive(Debug, Clone)]
pub(crate) struct CoordinatorRecords(pub Coordinator, pub RangeInclusive<i16>);

impl CoordinatorRecords {
    /// Appends the record as JSON. As in Kafka 4.3.0, it writes no line terminator.
    pub(crate) fn write(&self, record: &ConsumerRecord, out: &mut Vec<u8>) -> Result<(), Exception> {
        let Some(key) = &record.key else { return Ok(()) };
        let json = self.json(key, record.value.as_ref()).map_err(|error| {
            let message = format!("Could not read record at offset {} due to: {error}", record.offset);
            Exception::new("RuntimeException", message)
        })?;
        out.extend(json.bytes());
        Ok(())
    }

    fn json(&self, key: &Bytes, value: Option<&Bytes>) -> Result<String, WireError> {
        let CoordinatorRecords(coordinator, printed) = self;
        let id = read_prefix(key)?;
        if !printed.contains(&id) {
            return Ok(String::new());
        }
        let Some(record_type) = coordinator.record_type(id) else { return Ok(String::new()) };

        let value = match value {
            Some(value) => format!(r#"{{"version":{},"data":{}}}"#, read_prefix(value)?, (record_type.value)(value)?),
            None => "null".to_owned(),
        };
        Ok(format!(r#"{{"key":{{"type":{id},"data":{}}},"value":{value}}}"#, (record_type.key)(key)?))
    }
}
