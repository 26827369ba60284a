//! The links of a chain of causes. A link is one step of an explanation. The page has a text for each variant.

use serde::Serialize;

use crate::history::fault::{FaultEvent, NamedError};
use crate::history::kinds::WhyKind;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Link {
    pub event: u64,
    pub at: i64,
    pub lane: Option<usize>,
    pub what: LinkEvent,
    /// The id of one of the story's frames.
    pub frame: Option<usize>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(tag = "type", rename_all = "kebab-case", rename_all_fields = "camelCase")]
pub(crate) enum LinkEvent {
    Fault {
        fault: FaultEvent,
        #[serde(skip)]
        kind: WhyKind,
    },
    // --- producers ---
    /// A program called `send`. Without an id, the call sent an earlier record that equals this one.
    SendCalled {
        record_id: Option<usize>,
    },
    /// The application sent a record that equals an earlier one.
    SentByApplication,
    WaitingForMetadata {
        record_id: usize,
    },
    /// There is no offset with acks=0.
    Ok {
        record_id: usize,
        offset: Option<i64>,
    },
    /// The exception has its message, and `text_id` is its id among the story's strings.
    Failed {
        record_id: usize,
        exception: String,
        #[serde(skip)]
        text_id: usize,
    },
    Timeout {
        records: u32,
        ms: i64,
    },
    RequestFailed {
        error: NamedError,
    },
    // --- the network ---
    Written,
    FrameSent,
    FrameDelivered,
    FrameLost,
    /// The network lost the frame with its connection.
    FrameCut,
    /// A connection ended without a fault.
    Disconnected,
    // --- replicas ---
    /// The index is into the story's partitions.
    Appended {
        offset: i64,
        #[serde(skip)]
        partition_index: usize,
    },
    AbortMarker {
        offset: i64,
    },
    /// A replica without the record became the leader.
    NewLeader {
        leader_epoch: i32,
    },
    /// The ISR shrank to this many replicas. The link is in the leader's lane.
    IsrShrank {
        replicas: usize,
    },
    /// The controller replaced a leader that had no fault.
    LeaderMoved,
    /// A log was loaded without the record. The bytes were cut from a torn tail.
    Recovered {
        log_end_offset: i64,
        bytes: u64,
    },
    Truncated {
        log_end_offset: i64,
    },
    /// A truncation that comes after the position.
    WillTruncate {
        log_end_offset: i64,
    },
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
    /// There is no offset if it was deleted.
    OffsetReset {
        offset: Option<i64>,
    },
    Sought,
    Closed,
    LeftGroup,
    SessionExpired,
    Rebalanced,
    // --- share groups; with a delivery count, the lane is the member's ---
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
    StartOffsetReset {
        offset: i64,
    },
}

impl LinkEvent {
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
