//! Converts between transaction metadata and the records of `__transaction_state` (Kafka's `TransactionLog`).

use bytes::Bytes;

use super::by_topic;
use super::metadata::{State, TransactionMetadata};
use crate::kafka::coordinator::{CoordinatorRecord, Producer};
use crate::protocol::node::TopicPartition;
use crate::protocol::record::{NO_PRODUCER_EPOCH, NO_PRODUCER_ID};
use crate::protocol::wire::WireError;
use crate::protocol::wire::messages::transaction_records::{PartitionsSchema, TransactionLogKey, TransactionLogValue};
use crate::protocol::wire::prefixed::{decode_key, decode_versioned, encode_key, encode_versioned, read_prefix};

const RECORD_TYPE: i16 = 0;

pub(crate) struct TransactionRecord {
    pub(super) transactional_id: String,
    /// The id's new state. `None` deletes the id.
    pub(super) metadata: Option<TransactionMetadata>,
    /// Whether the value has tagged fields, as it does from transaction.version 1.
    pub(super) is_flexible: bool,
}

impl CoordinatorRecord for TransactionRecord {
    fn encode(&self) -> Result<(Bytes, Option<Bytes>), WireError> {
        let key = TransactionLogKey { transactional_id: self.transactional_id.clone(), ..Default::default() };
        let value = self
            .metadata
            .as_ref()
            .map(|metadata| to_value(metadata, self.is_flexible));
        let version = if self.is_flexible { 1 } else { 0 };
        let value = value.map(|value| encode_versioned(&value, version));
        Ok((encode_key(&key, RECORD_TYPE)?, value.transpose()?))
    }

    fn decode(key: &Bytes, value: Option<&Bytes>) -> Result<Option<Self>, WireError> {
        if read_prefix(key)? != RECORD_TYPE {
            return Ok(None);
        }

        Ok(Some(TransactionRecord {
            transactional_id: decode_key::<TransactionLogKey>(key)?.transactional_id,
            metadata: value.map(decode_versioned).transpose()?.and_then(from_value),
            is_flexible: value.map(read_prefix).transpose()?.is_some_and(|version| version > 0),
        }))
    }
}

fn to_value(metadata: &TransactionMetadata, is_flexible: bool) -> TransactionLogValue {
    let topics = by_topic(&metadata.partitions, |topic, partition_ids| PartitionsSchema {
        topic,
        partition_ids,
        ..Default::default()
    });
    TransactionLogValue {
        producer_id: metadata.producer.id,
        producer_epoch: metadata.producer.epoch,
        previous_producer_id: if is_flexible { metadata.previous_producer_id } else { NO_PRODUCER_ID },
        next_producer_id: if is_flexible { metadata.next_producer_id } else { NO_PRODUCER_ID },
        client_transaction_version: if is_flexible { metadata.client_version } else { 0 },
        transaction_timeout_ms: metadata.timeout_ms,
        transaction_status: metadata.state as i8,
        transaction_partitions: (metadata.state != State::Empty).then_some(topics),
        transaction_last_update_timestamp_ms: metadata.last_update_ms,
        transaction_start_timestamp_ms: metadata.start_ms,
        ..Default::default()
    }
}

/// Converts a record's value. Returns `None` for a state such as Dead, which Kafka keeps in memory only.
fn from_value(value: TransactionLogValue) -> Option<TransactionMetadata> {
    let partitions = value.transaction_partitions.iter().flatten().flat_map(|entry| {
        entry
            .partition_ids
            .iter()
            .map(|&partition| TopicPartition { topic: entry.topic.clone(), partition })
    });
    Some(TransactionMetadata {
        producer: Producer { id: value.producer_id, epoch: value.producer_epoch },
        previous_producer_id: value.previous_producer_id,
        next_producer_id: value.next_producer_id,
        last_producer_epoch: NO_PRODUCER_EPOCH,
        timeout_ms: value.transaction_timeout_ms,
        state: State::ALL
            .into_iter()
            .find(|state| *state as i8 == value.transaction_status)?,
        partitions: partitions.collect(),
        start_ms: value.transaction_start_timestamp_ms,
        last_update_ms: value.transaction_last_update_timestamp_ms,
        client_version: value.client_transaction_version,
    })
}
