//! The kinds by which views and narration classify events.
//!
//! A *mark* is a notable event in the lane of one process. A *link* is one step in an explanation of why something
//! happened to a record. In the released API, each has a kind and two numbers, `a` and `b`, whose meaning is documented
//! on the variants below. Inside the crate, typed events carry the same values in named fields.

/// The type of a mark, which defines its `a` and `b`. From `GroupState` on, `b` is an index into the story's strings,
/// and the variant's "text" says what that string is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum MarkKind {
    /// a: record id.
    SendCalled = 0,
    /// a: record id, b: offset (−1 with acks=0).
    Ok = 1,
    /// a: record id, b: index of the exception text.
    Failed = 2,
    /// a: record id.
    WaitingForMetadata = 3,
    /// a: records in the batch, b: its age in ms.
    BatchExpired = 4,
    /// a: attempt, b: error code.
    BatchRetried = 5,
    Rebootstrapped = 6,
    Disconnected = 7,
    /// a: node id, which is negative for a bootstrap server.
    ConnectionFailed = 8,
    /// a: number of records, b: first offset.
    Polled = 9,
    Flushed = 10,
    Closed = 11,
    /// a: index of the text `key=value`.
    Configured = 12,
    /// a: first offset, b: last offset.
    Appended = 20,
    /// a: first offset of the batch that is already in the log.
    DuplicateBatch = 21,
    /// a: error code.
    Refused = 22,
    /// a: offset.
    HighWatermark = 23,
    /// a: log end offset, b: bytes that recovery truncated.
    LogLoaded = 24,
    /// a: number of partitions.
    TopicCreated = 25,
    /// a: leader epoch.
    BecameLeader = 26,
    Serving = 27,
    ConnectionRefused = 28,
    /// a: producer id.
    ProducerIdAssigned = 29,
    /// a: new log end offset, b: previous log end offset.
    Truncated = 30,
    /// The process is paused, or stops responding before it is killed.
    Dying = 40,
    Killed = 41,
    Started = 42,
    Continued = 43,
    ShuttingDown = 44,
    PowerCut = 45,
    DiskLost = 46,
    /// a: the lane at the other end, or −1. Likewise `LinkMended`.
    LinkCut = 47,
    LinkMended = 48,
    LogDirFailed = 49,
    /// a: milliseconds, b: which of the lane's real clients sent the frame, or −1. Likewise `CutBefore` and `CutAfter`.
    Held = 50,
    CutBefore = 51,
    CutAfter = 52,
    SentAgain = 53,
    /// a: offset. Likewise `AbortMarker`.
    CommitMarker = 54,
    AbortMarker = 55,
    /// a: generation; text: `group: state`.
    GroupState = 60,
    /// Text: the client id. Likewise up to `GroupFull`.
    MemberJoined = 61,
    MemberLeft = 62,
    SessionTimedOut = 63,
    RebalanceTimedOut = 64,
    MemberReplaced = 65,
    GroupFull = 66,
    /// a: generation; text: the client id and its partitions.
    MemberAssigned = 67,
    /// a: offset; text: the partition.
    OffsetCommitted = 68,
    /// An offset commit in an open transaction. a: offset; text: the partition.
    OffsetPending = 69,
    /// Text: the partition.
    OffsetDeleted = 70,
    /// a: producer epoch; text: `transactional id: state`.
    TransactionState = 71,
    /// a: timeout in ms; text: the transactional id.
    TransactionTimedOut = 72,
    /// Text: the error.
    CoordinatorFailed = 73,
    /// Text: the Java method or callback.
    Called = 74,
    /// Text: `class: message`.
    CallFailed = 75,
    /// a: number of records; text: their partition and offsets.
    Processed = 76,
    /// a: delivery count; text: the client id, and the partition and offsets. Likewise up to `Archived`.
    Acquired = 77,
    Accepted = 78,
    Released = 79,
    Rejected = 80,
    LockRenewed = 81,
    LockExpired = 82,
    ShareSessionClosed = 83,
    /// Records have reached the delivery limit.
    Archived = 84,
    /// A share group's start offset has moved. a: offset; text: `group: partition`.
    StartOffset = 85,
}

impl MarkKind {
    /// Whether it is a key event, at which stepping by moments stops. Frequent, routine events are not.
    pub(crate) const fn is_moment(self) -> bool {
        use MarkKind::{
            Appended, BatchRetried, ConnectionFailed, Disconnected, HighWatermark, Ok, ProducerIdAssigned, SendCalled,
            TopicCreated,
        };
        !matches!(
            self,
            Appended
                | BatchRetried
                | ConnectionFailed
                | Disconnected
                | HighWatermark
                | Ok
                | ProducerIdAssigned
                | SendCalled
                | TopicCreated
        )
    }
}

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
    /// The network lost the frame when its connection was cut.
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
    /// A truncation that has not happened yet at the run's current position. a: new log end offset.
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
