//! The kinds of step in an explanation of what has happened to a record.
//!
//! A *step* is one event in the chain of causes. Its details are in `why::CausalEvent`. "The record" is the one that is
//! being explained.

/// Declares [`WhyKind`] with the name of each variant.
macro_rules! why_kinds {
    ($($(#[$doc:meta])* $variant:ident = $name:literal,)*) => {
        /// What happened at a step.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, serde::Serialize)]
        #[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
        pub enum WhyKind {
            $($(#[$doc])* #[serde(rename = $name)] $variant,)*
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
    // --- the way from the producer to the log ---
    SendCalled = "send-called",
    /// The record's callback reported success.
    Ok = "ok",
    /// The record's callback reported an exception.
    Failed = "failed",
    /// The sender's send buffer accepted the frame. With acks=0, that is the producer's only confirmation.
    Written = "written",
    FrameSent = "frame-sent",
    FrameDelivered = "frame-delivered",
    /// The frame was lost for another reason than a cut, for example because its receiver was down.
    FrameLost = "frame-lost",
    /// The frame was lost because its connection was cut, for example by the fault `ConnectionCut`.
    FrameCut = "frame-cut",
    /// A broker appended the record to its log.
    Appended = "appended",
    /// A replica without the record became the leader.
    NewLeader = "new-leader",
    // --- faults and other failures ---
    /// A fault froze a process, which is killed shortly after. `Paused` is a freeze without the kill.
    Unresponsive = "dying",
    /// A process crashed, as with SIGKILL.
    Killed = "killed",
    /// A fault delayed a frame.
    Held = "held",
    /// A fault cut one connection, right before or after a frame.
    ConnectionCut = "cut",
    /// A fault delivered a frame twice.
    SentAgain = "sent-again",
    /// A batch expired in the producer.
    Timeout = "timeout",
    WaitingForMetadata = "waiting-for-metadata",
    Paused = "paused",
    /// A node began a controlled shutdown.
    ShutDown = "shut-down",
    PowerCut = "power-cut",
    DiskLost = "disk-lost",
    LogDirFailed = "log-dir-failed",
    /// A network partition separated two processes, or isolated one.
    LinkCut = "link-cut",
    /// A connection ended without a fault.
    Disconnected = "disconnected",
    /// A request failed with an error code, which a fault may have injected.
    RequestFailed = "request-failed",
    IsrShrank = "isr-shrank",
    /// The controller replaced a leader that had no fault.
    LeaderMoved = "leader-moved",
    /// A log was loaded without the record.
    Recovered = "recovered",
    Truncated = "truncated",
    /// A truncation that is later than the point of the run that the reader looks at.
    WillTruncate = "will-truncate",
    // --- applications and consumer groups ---
    /// The application sent a record that equals an earlier one.
    SentByApplication = "sent-by-application",
    Polled = "polled",
    Processed = "processed",
    Committed = "committed",
    /// The group's committed offset was lowered or deleted.
    OffsetReset = "offset-reset",
    /// The program called `seek`.
    Sought = "sought",
    /// The program closed its consumer.
    Closed = "closed",
    LeftGroup = "left-group",
    SessionExpired = "session-expired",
    /// The partition moved to another member, although its consumer had neither stopped nor been removed.
    Rebalanced = "rebalanced",
    AbortMarker = "abort-marker",
    // --- share groups ---
    /// A member of a share group acquired the record.
    Acquired = "acquired",
    Accepted = "accepted",
    Released = "released",
    Rejected = "rejected",
    LockExpired = "lock-expired",
    ShareSessionClosed = "share-session-closed",
    /// A new leader read a share group's state.
    ShareStateLoaded = "share-state-loaded",
    /// An administrator set a share group's start offset.
    StartOffsetReset = "start-offset-reset",
    // --- deletion ---
    /// The log start offset moved past the record.
    Deleted = "deleted",
    /// The consumer's position moved past deleted offsets.
    PositionReset = "position-reset",
}
