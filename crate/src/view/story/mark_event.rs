//! What happened at a mark. The page has a text for each variant.

use serde::{Serialize, Serializer};

use crate::node::{GroupState, RebalanceEvent};
use crate::view::MarkKind;
use crate::view::fault::FaultEvent;
use crate::wire::ErrorCode;

/// A `member` is a client id, or the name of a real client's card. A `partition` is Kafka's name for it, such as `orders-0`,
/// and an `exception` is a class name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(tag = "type", rename_all = "kebab-case", rename_all_fields = "camelCase")]
pub(crate) enum MarkEvent {
    Fault {
        fault: FaultEvent,
        #[serde(skip)]
        kind: MarkKind,
        /// Which of the lane's real clients sent the frame.
        #[serde(skip)]
        real_sender: Option<usize>,
    },
    // --- clients ---
    SendCalled {
        record_id: Option<usize>,
    },
    /// There is no offset with acks=0.
    Ok {
        record_id: Option<usize>,
        offset: Option<i64>,
    },
    Failed {
        record_id: usize,
        exception: &'static str,
        message: String,
        /// Of the exception's whole text, among the story's strings.
        #[serde(skip)]
        text_id: usize,
    },
    WaitingForMetadata {
        record_id: Option<usize>,
    },
    BatchExpired {
        records: u32,
        ms: i64,
    },
    BatchRetried {
        attempt: u32,
        error: NamedError,
    },
    Rebootstrapped,
    Disconnected,
    /// As in Kafka, a bootstrap server has a negative id.
    ConnectionFailed {
        node_id: i32,
    },
    /// The offset is the first record's.
    Polled {
        records: usize,
        offset: Option<i64>,
    },
    Flushed,
    Closed,
    Configured {
        setting: String,
    },
    /// The call is written in Java.
    Called {
        call: String,
    },
    ListenerCalled {
        #[cfg_attr(target_arch = "wasm32", tsify(type = r#""Assigned" | "Revoked" | "Lost""#))]
        event: RebalanceEvent,
        partitions: Vec<String>,
    },
    CallFailed {
        exception: &'static str,
        message: String,
    },
    Processed {
        range: RecordSpan,
    },
    // --- logs; `Story::partition_of` has their partition ---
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
    /// The offset is that of the batch that is already in the log.
    DuplicateBatch {
        offset: i64,
    },
    Refused {
        error: NamedError,
    },
    HighWatermark {
        offset: i64,
    },
    /// Recovery truncated the bytes.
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
    /// At the delivery limit.
    Archived(ShareDelivery),
    StartOffset {
        group: String,
        partition: String,
        offset: i64,
    },
}

impl MarkEvent {
    /// If it is about one record.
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
pub(crate) struct ShareDelivery {
    pub member: String,
    pub range: RecordSpan,
    pub delivery_count: i16,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct RecordSpan {
    pub partition: String,
    pub first: i64,
    pub last: i64,
}

/// An error code that is serialized as its name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[cfg_attr(target_arch = "wasm32", tsify(type = "string"))]
pub(crate) struct NamedError(pub i16);

impl NamedError {
    pub fn name(self) -> &'static str {
        ErrorCode(self.0).name()
    }
}

impl Serialize for NamedError {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}
