//! The types of the calls and notes of share groups (KIP-932).

use serde::{Deserialize, Serialize};

use super::{Duration, TopicPartition};

/// Kafka's AcknowledgeType, with its codes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum AcknowledgeType {
    Accept = 1,
    Release = 2,
    Reject = 3,
    Renew = 4,
}

/// The state of a record in a share group (Kafka's RecordState), with its codes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum RecordState {
    Available = 0,
    Acquired = 1,
    Acknowledged = 2,
    Archived = 4,
}

/// A new state or lock of consecutive records, at their partition's leader.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ShareTransition {
    pub group: String,
    pub partition: TopicPartition,
    pub first_offset: i64,
    pub last_offset: i64,
    pub state: RecordState,
    pub delivery_count: i16,
    pub cause: TransitionCause,
    /// The member that holds the records, or held them until now. Empty if there is none.
    pub member_id: String,
    /// The time until the records' lock expires, if they are acquired.
    pub lock: Option<Duration>,
}

/// Why records changed their state. A record that has reached the delivery limit is archived by any cause that would
/// otherwise make it available again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum TransitionCause {
    /// The leader read the state from the share coordinator.
    Loaded,
    Fetched,
    Acknowledged(AcknowledgeType),
    LockExpired,
    /// The member closed its share session, or its connection ended.
    SessionClosed,
    /// The offsets have no records to deliver: they are markers, or were aborted, compacted or deleted.
    Gap,
}
