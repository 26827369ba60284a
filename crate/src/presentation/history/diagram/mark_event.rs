//! What happened at a *mark*, which is a notable event on the lane of one process in the sequence diagram. The page has
//! a text for each variant.
//!
//! A mark is unrelated to a transaction *marker*, which is the control record that commits or aborts a transaction.

use serde::Serialize;

use crate::presentation::history::fault::{FaultEvent, NamedError};
use crate::protocol::node::{GroupState, RebalanceEvent};
use crate::simulator::script::MarkKind;

/// An event on a lane.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MarkRow {
    /// The number of the simulator's event.
    pub event: u64,
    /// Microseconds since t = 0.
    pub at: i64,
    pub lane: usize,
    pub what: MarkEvent,
    /// Index into the diagram's partitions, for a mark about a log.
    pub partition: Option<usize>,
    /// Whether the mark is hidden by default.
    pub background: bool,
}

/// What happened at a mark.
///
/// A `member` is a client id, or the display name of a real client. A `partition` is Kafka's name for it, such as
/// `orders-0`, and an `exception` is a class name. A `record_id` is the diagram's number for a sent record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(tag = "type", rename_all = "kebab-case", rename_all_fields = "camelCase")]
pub enum MarkEvent {
    Fault {
        fault: FaultEvent,
        #[serde(skip)]
        kind: MarkKind,
        /// For a fault of a real client's frame, the sender's index among the real clients that share the lane.
        #[serde(skip)]
        real_sender: Option<usize>,
    },
    // --- clients ---
    SendCalled {
        record_id: Option<usize>,
    },
    /// A send's callback has reported success. There is no offset with acks=0.
    Ok {
        record_id: Option<usize>,
        offset: Option<i64>,
    },
    /// A send has failed with an exception.
    Failed {
        record_id: usize,
        exception: &'static str,
        message: String,
    },
    WaitingForMetadata {
        record_id: Option<usize>,
    },
    /// A batch with this many records has expired in the producer, at the age of `ms`.
    BatchExpired {
        records: u32,
        ms: i64,
    },
    BatchRetried {
        attempt: u32,
        error: NamedError,
    },
    /// The client has gone back to its bootstrap servers.
    Rebootstrapped,
    Disconnected,
    /// A client could not connect to a node. As in Kafka, a bootstrap server has a negative id.
    ConnectionFailed {
        node_id: i32,
    },
    /// A poll has returned this many records. The offset is the first record's.
    Polled {
        records: usize,
        offset: Option<i64>,
    },
    Flushed,
    Closed,
    /// One of the client's settings was changed while it ran.
    Configured {
        setting: String,
    },
    /// A program has called a client's method. `call` is that call in Java syntax, such as `commitSync()`.
    Called {
        call: String,
    },
    /// The consumer has called its rebalance listener.
    ListenerCalled {
        #[cfg_attr(target_arch = "wasm32", tsify(type = r#""Assigned" | "Revoked" | "Lost""#))]
        event: RebalanceEvent,
        partitions: Vec<String>,
    },
    /// A poll, or a call that has a `Called` mark, has failed with an exception.
    CallFailed {
        exception: &'static str,
        message: String,
    },
    Processed {
        range: RecordSpan,
    },
    // --- logs, whose partition is in `MarkRow::partition` ---
    Appended {
        offset: i64,
        last_offset: i64,
    },
    CommitMarker {
        offset: i64,
        last_offset: i64,
    },
    AbortMarker {
        offset: i64,
        last_offset: i64,
    },
    /// The leader has discarded a duplicate batch. The offset is that of the batch that is already in the log.
    DuplicateBatch {
        offset: i64,
    },
    /// The broker has rejected a batch with this error.
    Refused {
        error: NamedError,
    },
    HighWatermark {
        offset: i64,
    },
    /// The broker has loaded the log from its disk. `bytes` is how much recovery truncated.
    LogLoaded {
        log_end_offset: i64,
        bytes: u64,
    },
    BecameLeader {
        leader_epoch: i32,
    },
    Truncated {
        log_end_offset: i64,
        previous_end_offset: i64,
    },
    // --- nodes ---
    TopicCreated {
        partitions: i32,
    },
    /// The node has finished its startup.
    Serving,
    ConnectionRefused,
    ProducerIdAssigned {
        producer_id: i64,
    },
    // --- coordinators ---
    GroupState {
        group: String,
        state: GroupState,
        generation: i32,
    },
    MemberJoined {
        member: String,
    },
    MemberLeft {
        member: String,
    },
    SessionTimedOut {
        member: String,
    },
    RebalanceTimedOut {
        member: String,
    },
    MemberReplaced {
        member: String,
    },
    GroupFull {
        member: String,
    },
    MemberAssigned {
        member: String,
        partitions: Vec<String>,
        generation: i32,
    },
    OffsetCommitted {
        partition: String,
        committed_offset: i64,
    },
    /// An offset commit in an open transaction.
    OffsetPending {
        partition: String,
        committed_offset: i64,
    },
    /// The group's committed offset was deleted.
    OffsetDeleted {
        partition: String,
    },
    TransactionState {
        transactional_id: String,
        state: String,
        producer_epoch: i16,
    },
    TransactionTimedOut {
        transactional_id: String,
        ms: i64,
    },
    /// A coordinator's internal topic could not be created or loaded.
    CoordinatorFailed {
        error: String,
    },
    // --- share groups ---
    Acquired(ShareDelivery),
    Accepted(ShareDelivery),
    Released(ShareDelivery),
    Rejected(ShareDelivery),
    LockRenewed(ShareDelivery),
    LockExpired(ShareDelivery),
    ShareSessionClosed(ShareDelivery),
    /// The records have reached the delivery limit.
    Archived(ShareDelivery),
    /// The share group's start offset has moved.
    StartOffset {
        group: String,
        partition: String,
        offset: i64,
    },
}

impl MarkEvent {
    pub fn kind(&self) -> MarkKind {
        match *self {
            Self::Fault { kind, .. } => kind,
            Self::SendCalled { .. } => MarkKind::SendCalled,
            Self::WaitingForMetadata { .. } => MarkKind::WaitingForMetadata,
            Self::Ok { .. } => MarkKind::Ok,
            Self::Failed { .. } => MarkKind::Failed,
            Self::BatchExpired { .. } => MarkKind::BatchExpired,
            Self::BatchRetried { .. } => MarkKind::BatchRetried,
            Self::Rebootstrapped => MarkKind::Rebootstrapped,
            Self::Disconnected => MarkKind::Disconnected,
            Self::Flushed => MarkKind::Flushed,
            Self::Closed => MarkKind::Closed,
            Self::Serving => MarkKind::Serving,
            Self::ConnectionRefused => MarkKind::ConnectionRefused,
            Self::ConnectionFailed { .. } => MarkKind::ConnectionFailed,
            Self::Polled { .. } => MarkKind::Polled,
            Self::Configured { .. } => MarkKind::Configured,
            Self::Called { .. } => MarkKind::Called,
            Self::ListenerCalled { .. } => MarkKind::Called,
            Self::CallFailed { .. } => MarkKind::CallFailed,
            Self::MemberJoined { .. } => MarkKind::MemberJoined,
            Self::MemberLeft { .. } => MarkKind::MemberLeft,
            Self::SessionTimedOut { .. } => MarkKind::SessionTimedOut,
            Self::RebalanceTimedOut { .. } => MarkKind::RebalanceTimedOut,
            Self::MemberReplaced { .. } => MarkKind::MemberReplaced,
            Self::GroupFull { .. } => MarkKind::GroupFull,
            Self::OffsetDeleted { .. } => MarkKind::OffsetDeleted,
            Self::CoordinatorFailed { .. } => MarkKind::CoordinatorFailed,
            Self::Processed { .. } => MarkKind::Processed,
            Self::Appended { .. } => MarkKind::Appended,
            Self::CommitMarker { .. } => MarkKind::CommitMarker,
            Self::AbortMarker { .. } => MarkKind::AbortMarker,
            Self::DuplicateBatch { .. } => MarkKind::DuplicateBatch,
            Self::HighWatermark { .. } => MarkKind::HighWatermark,
            Self::Refused { .. } => MarkKind::Refused,
            Self::LogLoaded { .. } => MarkKind::LogLoaded,
            Self::BecameLeader { .. } => MarkKind::BecameLeader,
            Self::Truncated { .. } => MarkKind::Truncated,
            Self::TopicCreated { .. } => MarkKind::TopicCreated,
            Self::ProducerIdAssigned { .. } => MarkKind::ProducerIdAssigned,
            Self::GroupState { .. } => MarkKind::GroupState,
            Self::MemberAssigned { .. } => MarkKind::MemberAssigned,
            Self::OffsetCommitted { .. } => MarkKind::OffsetCommitted,
            Self::OffsetPending { .. } => MarkKind::OffsetPending,
            Self::TransactionState { .. } => MarkKind::TransactionState,
            Self::TransactionTimedOut { .. } => MarkKind::TransactionTimedOut,
            Self::Acquired(_) => MarkKind::Acquired,
            Self::Archived(_) => MarkKind::Archived,
            Self::Accepted(_) => MarkKind::Accepted,
            Self::Released(_) => MarkKind::Released,
            Self::Rejected(_) => MarkKind::Rejected,
            Self::LockRenewed(_) => MarkKind::LockRenewed,
            Self::LockExpired(_) => MarkKind::LockExpired,
            Self::ShareSessionClosed(_) => MarkKind::ShareSessionClosed,
            Self::StartOffset { .. } => MarkKind::StartOffset,
        }
    }

    /// The record that the mark is about, if it is about one.
    pub fn record_id(&self) -> Option<usize> {
        match *self {
            Self::SendCalled { record_id } | Self::Ok { record_id, .. } | Self::WaitingForMetadata { record_id } => {
                record_id
            }
            Self::Failed { record_id, .. } => Some(record_id),
            _ => None,
        }
    }
}

/// Records that a member of a share group holds or has held.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ShareDelivery {
    pub member: String,
    pub range: RecordSpan,
    pub delivery_count: i16,
}

/// Consecutive offsets of one partition, including `last`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct RecordSpan {
    pub partition: String,
    pub first: i64,
    pub last: i64,
}
