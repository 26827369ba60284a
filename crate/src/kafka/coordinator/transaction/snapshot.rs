//! A read-only copy of a transactional id's state, for administration requests and views.

use super::metadata::{State, TransactionMetadata};
use crate::protocol::node::TopicPartition;

/// A transactional id as its coordinator sees it.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
#[non_exhaustive]
pub struct TransactionSnapshot {
    pub transactional_id: String,
    pub producer_id: i64,
    pub producer_epoch: i16,
    /// `Empty`, `Ongoing`, `PrepareCommit`, `PrepareAbort`, `CompleteCommit` or `CompleteAbort`.
    pub state: &'static str,
    /// The partitions of the open transaction. Once it is prepared, those that still need their marker.
    pub partitions: Vec<TopicPartition>,
    pub timeout_ms: i32,
    /// When the latest transaction began, in milliseconds since the Unix epoch; -1 before the first.
    pub start_ms: i64,
}

impl TransactionSnapshot {
    pub(super) fn new(transactional_id: &str, metadata: &TransactionMetadata) -> Self {
        TransactionSnapshot {
            transactional_id: transactional_id.to_owned(),
            producer_id: metadata.producer.id,
            producer_epoch: metadata.producer.epoch,
            state: metadata.state.name(),
            partitions: metadata.partitions.iter().cloned().collect(),
            timeout_ms: metadata.timeout_ms,
            start_ms: metadata.start_ms,
        }
    }
}

/// Whether Kafka has a transaction state of this name, including the two that no client can observe.
pub(crate) fn is_state_name(name: &str) -> bool {
    State::ALL.iter().any(|state| state.name() == name) || ["Dead", "PrepareEpochFence"].contains(&name)
}
