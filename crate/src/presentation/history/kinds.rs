//! The kinds of step in an explanation of what has happened to a record.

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
    LinkCut = "link-cut",
    /// A connection ended without a fault.
    Disconnected = "disconnected",
    RequestFailed = "request-failed",
    IsrShrank = "isr-shrank",
    /// The controller replaced a leader that had no fault.
    LeaderMoved = "leader-moved",
    /// A log was loaded without the record.
    Recovered = "recovered",
    Truncated = "truncated",
    /// A truncation that has not happened yet at the run's current position.
    WillTruncate = "will-truncate",
    /// The application sent a record that equals an earlier one.
    SentByApplication = "sent-by-application",
    Polled = "polled",
    Processed = "processed",
    Committed = "committed",
    OffsetReset = "offset-reset",
    Sought = "sought",
    Closed = "closed",
    LeftGroup = "left-group",
    SessionExpired = "session-expired",
    Rebalanced = "rebalanced",
    AbortMarker = "abort-marker",
    Acquired = "acquired",
    Accepted = "accepted",
    Released = "released",
    Rejected = "rejected",
    LockExpired = "lock-expired",
    ShareSessionClosed = "share-session-closed",
    /// A new leader read a share group's state.
    ShareStateLoaded = "share-state-loaded",
    StartOffsetReset = "start-offset-reset",
    Deleted = "deleted",
    PositionReset = "position-reset",
}
