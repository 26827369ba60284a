//! One step in the chain of causes that explains a record. The page has a text for each variant of [`CausalEvent`].

use serde::Serialize;

use crate::presentation::history::fault::{FaultEvent, NamedError};
use crate::presentation::history::why_kind::WhyKind;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct CausalStep {
    /// The number of the event in the run.
    pub event: u64,
    /// Microseconds since t = 0.
    pub at: i64,
    /// The column of the sequence diagram in which the step is drawn.
    pub lane: Option<usize>,
    pub what: CausalEvent,
    /// The frame that the step is about, by its row in the sequence diagram.
    pub frame: Option<usize>,
}

/// What happened at a step. "The record" is the one that is being explained.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(tag = "type", rename_all = "kebab-case", rename_all_fields = "camelCase")]
pub enum CausalEvent {
    Fault {
        fault: FaultEvent,
        #[serde(skip)]
        kind: WhyKind,
    },
    // --- producers ---
    /// A program called `send`. `record_id` is the id of the record being explained. If that record is a duplicate, the
    /// earlier call that sent its original is a step too, and has `None`.
    SendCalled {
        record_id: Option<usize>,
    },
    /// The application sent the record a second time. This step takes the place of that send's `SendCalled`.
    SentByApplication,
    WaitingForMetadata {
        record_id: usize,
    },
    /// The record's callback reported success. There is no offset with acks=0.
    Ok {
        record_id: usize,
        offset: Option<i64>,
    },
    /// The record's callback reported an exception.
    Failed {
        record_id: usize,
        /// The exception's class and message, as one text.
        exception: String,
    },
    /// A batch with this many records expired in the producer, at the age of `ms`.
    Timeout {
        records: u32,
        ms: i64,
    },
    /// The record's Produce request failed with this error.
    RequestFailed {
        error: NamedError,
    },
    // --- the network ---
    /// The sender's send buffer has accepted the frame. With acks=0, that is the producer's only confirmation.
    Written,
    FrameSent,
    FrameDelivered,
    /// The frame was lost for another reason than a cut, for example because its receiver was down.
    FrameLost,
    /// The frame was lost because its connection was cut.
    FrameCut,
    /// A connection ended without a fault.
    Disconnected,
    // --- replicas ---
    /// A broker appended the record.
    Appended {
        offset: i64,
        /// An index into the diagram's partitions.
        #[serde(skip)]
        partition_index: usize,
    },
    /// The leader appended the marker that aborted the record's transaction.
    AbortMarker {
        offset: i64,
    },
    /// A replica without the record became the leader.
    NewLeader {
        leader_epoch: i32,
    },
    /// The ISR shrank to this many replicas. The step is in the leader's lane.
    IsrShrank {
        replicas: usize,
    },
    /// The controller replaced a leader that had no fault.
    LeaderMoved,
    /// A broker loaded its log without the record. `bytes` is how much recovery cut from a torn tail.
    Recovered {
        log_end_offset: i64,
        bytes: u64,
    },
    /// A replica truncated the record from its log.
    Truncated {
        log_end_offset: i64,
    },
    /// Like `Truncated`, but the event is later than the moment of the run that the reader is looking at.
    WillTruncate {
        log_end_offset: i64,
    },
    /// The log start offset moved past the record.
    Deleted {
        log_start_offset: i64,
    },
    // --- consumers ---
    /// The consumer's position moved past deleted offsets.
    PositionReset {
        offset: i64,
    },
    Polled,
    Processed,
    Committed {
        committed_offset: i64,
    },
    /// The group's committed offset moved back to `offset`. That is `None` if the committed offset was deleted.
    OffsetReset {
        offset: Option<i64>,
    },
    /// The program called `seek`.
    Sought,
    /// The program closed the consumer.
    Closed,
    /// The coordinator removed the consumer for another reason than a session timeout, usually because it left.
    LeftGroup,
    SessionExpired,
    /// The partition moved to another member, although its consumer had neither stopped nor been removed.
    Rebalanced,
    // --- share groups; a step with a `delivery_count` is in the lane of the member that had the record ---
    Acquired {
        delivery_count: i16,
    },
    Accepted {
        delivery_count: i16,
    },
    Released {
        delivery_count: i16,
    },
    Rejected {
        delivery_count: i16,
    },
    LockExpired {
        delivery_count: i16,
    },
    ShareSessionClosed {
        delivery_count: i16,
    },
    /// A new leader read the group's state.
    ShareStateLoaded,
    /// An administrator set the share group's start offset.
    StartOffsetReset {
        offset: i64,
    },
}

impl CausalEvent {
    /// The kind of the step without its details. Unlike this enum, it also tells the kinds of fault apart.
    pub fn kind(&self) -> WhyKind {
        match *self {
            Self::Fault { kind, .. } => kind,
            Self::SendCalled { .. } => WhyKind::SendCalled,
            Self::WaitingForMetadata { .. } => WhyKind::WaitingForMetadata,
            Self::Ok { .. } => WhyKind::Ok,
            Self::Failed { .. } => WhyKind::Failed,
            Self::Timeout { .. } => WhyKind::Timeout,
            Self::RequestFailed { .. } => WhyKind::RequestFailed,
            Self::Appended { .. } => WhyKind::Appended,
            Self::AbortMarker { .. } => WhyKind::AbortMarker,
            Self::StartOffsetReset { .. } => WhyKind::StartOffsetReset,
            Self::Deleted { .. } => WhyKind::Deleted,
            Self::PositionReset { .. } => WhyKind::PositionReset,
            Self::OffsetReset { .. } => WhyKind::OffsetReset,
            Self::Committed { .. } => WhyKind::Committed,
            Self::Recovered { .. } => WhyKind::Recovered,
            Self::Truncated { .. } => WhyKind::Truncated,
            Self::WillTruncate { .. } => WhyKind::WillTruncate,
            Self::NewLeader { .. } => WhyKind::NewLeader,
            Self::IsrShrank { .. } => WhyKind::IsrShrank,
            Self::Acquired { .. } => WhyKind::Acquired,
            Self::Accepted { .. } => WhyKind::Accepted,
            Self::Released { .. } => WhyKind::Released,
            Self::Rejected { .. } => WhyKind::Rejected,
            Self::LockExpired { .. } => WhyKind::LockExpired,
            Self::ShareSessionClosed { .. } => WhyKind::ShareSessionClosed,
            Self::Written => WhyKind::Written,
            Self::FrameSent => WhyKind::FrameSent,
            Self::FrameDelivered => WhyKind::FrameDelivered,
            Self::FrameLost => WhyKind::FrameLost,
            Self::FrameCut => WhyKind::FrameCut,
            Self::Disconnected => WhyKind::Disconnected,
            Self::LeaderMoved => WhyKind::LeaderMoved,
            Self::SentByApplication => WhyKind::SentByApplication,
            Self::Polled => WhyKind::Polled,
            Self::Processed => WhyKind::Processed,
            Self::Sought => WhyKind::Sought,
            Self::Closed => WhyKind::Closed,
            Self::LeftGroup => WhyKind::LeftGroup,
            Self::SessionExpired => WhyKind::SessionExpired,
            Self::Rebalanced => WhyKind::Rebalanced,
            Self::ShareStateLoaded => WhyKind::ShareStateLoaded,
        }
    }
}
