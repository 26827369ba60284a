//! The kinds of notable event on the lane of a process, which the views draw and narration counts.

/// Declares [`MarkKind`] with the name of each variant.
macro_rules! mark_kinds {
    ($($(#[$doc:meta])* $variant:ident = $name:literal,)*) => {
        #[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
        #[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
        pub enum MarkKind {
            $($(#[$doc])* #[serde(rename = $name)] $variant,)*
        }

        impl MarkKind {
            /// Each kind with its name in an experiment file.
            pub(crate) const NAMED: &[(&str, MarkKind)] = &[$(($name, MarkKind::$variant),)*];
        }
    };
}

mark_kinds! {
    SendCalled = "send-called",
    Ok = "ok",
    Failed = "failed",
    WaitingForMetadata = "waiting-for-metadata",
    BatchExpired = "batch-expired",
    BatchRetried = "batch-retried",
    Rebootstrapped = "rebootstrapped",
    Disconnected = "disconnected",
    ConnectionFailed = "connection-failed",
    Polled = "polled",
    Flushed = "flushed",
    Closed = "closed",
    Configured = "configured",
    Appended = "appended",
    DuplicateBatch = "duplicate-batch",
    Refused = "refused",
    HighWatermark = "high-watermark",
    LogLoaded = "log-loaded",
    TopicCreated = "topic-created",
    BecameLeader = "became-leader",
    Serving = "serving",
    ConnectionRefused = "connection-refused",
    ProducerIdAssigned = "producer-id-assigned",
    Truncated = "truncated",
    /// The process is paused, or stops responding before it is killed.
    Unresponsive = "dying",
    Killed = "killed",
    Started = "started",
    Resumed = "continued",
    ShuttingDown = "shutting-down",
    PowerCut = "power-cut",
    DiskLost = "disk-lost",
    LinkCut = "link-cut",
    LinkHealed = "link-mended",
    LogDirFailed = "log-dir-failed",
    Held = "held",
    CutBefore = "cut-before",
    CutAfter = "cut-after",
    SentAgain = "sent-again",
    CommitMarker = "commit-marker",
    AbortMarker = "abort-marker",
    GroupState = "group-state",
    MemberJoined = "member-joined",
    MemberLeft = "member-left",
    SessionTimedOut = "session-timed-out",
    RebalanceTimedOut = "rebalance-timed-out",
    MemberReplaced = "member-replaced",
    GroupFull = "group-full",
    MemberAssigned = "member-assigned",
    OffsetCommitted = "offset-committed",
    /// An offset commit in an open transaction.
    OffsetPending = "offset-pending",
    OffsetDeleted = "offset-deleted",
    TransactionState = "transaction-state",
    TransactionTimedOut = "transaction-timed-out",
    CoordinatorFailed = "coordinator-failed",
    Called = "called",
    CallFailed = "call-failed",
    Processed = "processed",
    Acquired = "acquired",
    Accepted = "accepted",
    Released = "released",
    Rejected = "rejected",
    LockRenewed = "lock-renewed",
    LockExpired = "lock-expired",
    ShareSessionClosed = "share-session-closed",
    /// Records have reached the delivery limit.
    Archived = "archived",
    /// A share group's start offset has moved.
    StartOffset = "start-offset",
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
