//! The released form of a link in a chain of causes.

use super::{Numbers, UNUSED, fault_parameter, named, optional, record};
use crate::view::why::{Link, LinkEvent};

/// Declares [`WhyKind`] with the name of each variant.
macro_rules! why_kinds {
    ($($(#[$doc:meta])* $variant:ident = $name:literal,)*) => {
        /// What happened at a link.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, serde::Serialize)]
        #[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
        #[serde(rename_all = "kebab-case")]
        pub enum WhyKind {
            $($(#[$doc])* $variant,)*
        }

        impl WhyKind {
            pub const fn name(self) -> &'static str {
                match self {
                    $(WhyKind::$variant => $name,)*
                }
            }
        }
    };
}

why_kinds! {
    SendCalled = "send-called",
    Ok = "ok",
    Failed = "failed",
    Written = "written",
    FrameSent = "frame-sent",
    FrameDelivered = "frame-delivered",
    FrameLost = "frame-lost",
    /// The network lost it with its connection.
    FrameCut = "frame-cut",
    /// a: the record's offset, b: index into the story's partitions.
    Appended = "appended",
    /// A replica without the record became the leader.
    NewLeader = "new-leader",
    Dying = "dying",
    Killed = "killed",
    Held = "held",
    Cut = "cut",
    SentAgain = "sent-again",
    Timeout = "timeout",
    WaitingForMetadata = "waiting-for-metadata",
    Paused = "paused",
    ShutDown = "shut-down",
    PowerCut = "power-cut",
    DiskLost = "disk-lost",
    LogDirFailed = "log-dir-failed",
    /// a: the lane at the other end, or −1.
    LinkCut = "link-cut",
    /// A connection ended without a fault.
    Disconnected = "disconnected",
    /// a: error code.
    RequestFailed = "request-failed",
    /// a: the size of the ISR. The lane is the leader's.
    IsrShrank = "isr-shrank",
    /// The controller replaced a leader that had no fault.
    LeaderMoved = "leader-moved",
    /// A log was loaded without the record. a: log end offset, b: bytes cut from a torn tail.
    Recovered = "recovered",
    /// a: new log end offset.
    Truncated = "truncated",
    /// As `Truncated`, after the position.
    WillTruncate = "will-truncate",
    /// The application sent a record that equals an earlier one.
    SentByApplication = "sent-by-application",
    Polled = "polled",
    Processed = "processed",
    /// a: offset. Likewise `OffsetReset`, with −1 for a deleted one.
    Committed = "committed",
    OffsetReset = "offset-reset",
    Sought = "sought",
    Closed = "closed",
    LeftGroup = "left-group",
    SessionExpired = "session-expired",
    Rebalanced = "rebalanced",
    /// a: its offset.
    AbortMarker = "abort-marker",
    /// a: delivery count. The lane is the member's; likewise up to `ShareSessionClosed`.
    Acquired = "acquired",
    Accepted = "accepted",
    Released = "released",
    Rejected = "rejected",
    LockExpired = "lock-expired",
    ShareSessionClosed = "share-session-closed",
    /// A new leader read a share group's state.
    ShareStateLoaded = "share-state-loaded",
    /// a: offset.
    StartOffsetReset = "start-offset-reset",
    /// a: the new log start offset.
    Deleted = "deleted",
    /// a: offset.
    PositionReset = "position-reset",
}

/// One link: the effect first, its causes after it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WhyLink {
    pub event: u64,
    pub at: i64,
    pub lane: Option<usize>,
    pub kind: WhyKind,
    /// As for the mark of the same name; −1 if unused.
    pub a: i64,
    pub b: i64,
    /// Index into the story's frames.
    pub frame: Option<usize>,
}

impl Link {
    pub(crate) fn released(&self) -> WhyLink {
        let (kind, numbers) = self.what.released();
        WhyLink {
            event: self.event,
            at: self.at,
            lane: self.lane,
            kind,
            a: numbers.a(),
            b: numbers.b(),
            frame: self.frame,
        }
    }
}

impl LinkEvent {
    pub(in crate::view) fn released(&self) -> (WhyKind, Numbers) {
        use WhyKind as Kind;
        let (kind, a, b) = match *self {
            Self::Fault { ref fault, kind } => (kind, fault_parameter(fault), UNUSED),
            Self::SendCalled { record_id } => (Kind::SendCalled, record(record_id), UNUSED),
            Self::WaitingForMetadata { record_id } => (Kind::WaitingForMetadata, record(Some(record_id)), UNUSED),
            Self::Ok { record_id, offset } => {
                (Kind::Ok, record(Some(record_id)), optional("offset", offset.unwrap_or(-1)))
            }
            Self::Failed { record_id, text_id, .. } => (Kind::Failed, record(Some(record_id)), (None, text_id as i64)),
            Self::Timeout { records, ms } => (Kind::Timeout, named("records", records), named("ms", ms)),
            Self::RequestFailed { error } => (Kind::RequestFailed, named("errorCode", error.0), UNUSED),
            Self::Appended { offset, partition_index } => {
                (Kind::Appended, optional("offset", offset), (None, partition_index as i64))
            }
            Self::AbortMarker { offset } => (Kind::AbortMarker, optional("offset", offset), UNUSED),
            Self::StartOffsetReset { offset } => (Kind::StartOffsetReset, optional("offset", offset), UNUSED),
            Self::Deleted { log_start_offset } => (Kind::Deleted, optional("offset", log_start_offset), UNUSED),
            Self::PositionReset { offset } => (Kind::PositionReset, optional("offset", offset), UNUSED),
            Self::OffsetReset { offset } => (Kind::OffsetReset, optional("offset", offset.unwrap_or(-1)), UNUSED),
            Self::Committed { committed_offset } => {
                (Kind::Committed, named("committedOffset", committed_offset), UNUSED)
            }
            Self::Recovered { log_end_offset, bytes } => {
                (Kind::Recovered, named("logEndOffset", log_end_offset), named("bytes", bytes as i64))
            }
            Self::Truncated { log_end_offset } => (Kind::Truncated, named("logEndOffset", log_end_offset), UNUSED),
            Self::WillTruncate { log_end_offset } => {
                (Kind::WillTruncate, named("logEndOffset", log_end_offset), UNUSED)
            }
            Self::NewLeader { leader_epoch } => (Kind::NewLeader, named("leaderEpoch", leader_epoch), UNUSED),
            Self::IsrShrank { replicas } => (Kind::IsrShrank, named("replicas", replicas as i64), UNUSED),
            Self::Acquired { delivery_count } => (Kind::Acquired, named("deliveryCount", delivery_count), UNUSED),
            Self::Accepted { delivery_count } => (Kind::Accepted, (None, delivery_count.into()), UNUSED),
            Self::Released { delivery_count } => (Kind::Released, (None, delivery_count.into()), UNUSED),
            Self::Rejected { delivery_count } => (Kind::Rejected, (None, delivery_count.into()), UNUSED),
            Self::LockExpired { delivery_count } => (Kind::LockExpired, (None, delivery_count.into()), UNUSED),
            Self::ShareSessionClosed { delivery_count } => {
                (Kind::ShareSessionClosed, (None, delivery_count.into()), UNUSED)
            }
            Self::Written => (Kind::Written, UNUSED, UNUSED),
            Self::FrameSent => (Kind::FrameSent, UNUSED, UNUSED),
            Self::FrameDelivered => (Kind::FrameDelivered, UNUSED, UNUSED),
            Self::FrameLost => (Kind::FrameLost, UNUSED, UNUSED),
            Self::FrameCut => (Kind::FrameCut, UNUSED, UNUSED),
            Self::Disconnected => (Kind::Disconnected, UNUSED, UNUSED),
            Self::LeaderMoved => (Kind::LeaderMoved, UNUSED, UNUSED),
            Self::SentByApplication => (Kind::SentByApplication, UNUSED, UNUSED),
            Self::Polled => (Kind::Polled, UNUSED, UNUSED),
            Self::Processed => (Kind::Processed, UNUSED, UNUSED),
            Self::Sought => (Kind::Sought, UNUSED, UNUSED),
            Self::Closed => (Kind::Closed, UNUSED, UNUSED),
            Self::LeftGroup => (Kind::LeftGroup, UNUSED, UNUSED),
            Self::SessionExpired => (Kind::SessionExpired, UNUSED, UNUSED),
            Self::Rebalanced => (Kind::Rebalanced, UNUSED, UNUSED),
            Self::ShareStateLoaded => (Kind::ShareStateLoaded, UNUSED, UNUSED),
        };
        (kind, Numbers([a, b]))
    }

    /// The exception of a failed send, or the error of a failed request.
    pub(in crate::view) fn released_detail(&self) -> &str {
        match self {
            Self::Failed { exception, .. } => exception,
            Self::RequestFailed { error } => error.name(),
            Self::Fault { fault, .. } => fault.error.map_or("", |error| error.name()),
            _ => "",
        }
    }
}
