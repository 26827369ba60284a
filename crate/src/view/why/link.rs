//! The links of a chain of causes.

/// What happened at a link.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, serde::Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum WhyKind {
    SendCalled,
    Ok,
    Failed,
    Written,
    FrameSent,
    FrameDelivered,
    FrameLost,
    /// The network lost it with its connection.
    FrameCut,
    Appended,
    /// A replica without the record became the leader.
    NewLeader,
    Dying,
    Killed,
    Held,
    Cut,
    SentAgain,
    Timeout,
    WaitingForMetadata,
    Paused,
    ShutDown,
    PowerCut,
    DiskLost,
    LogDirFailed,
    /// a: the lane at the other end, or −1.
    LinkCut,
    /// A connection ended without a fault.
    Disconnected,
    /// a: error code.
    RequestFailed,
    /// a: the size of the ISR. The lane is the leader's.
    IsrShrank,
    /// The controller replaced a leader that had no fault.
    LeaderMoved,
    /// A log was loaded without the record. a: log end offset, b: bytes cut from a torn tail.
    Recovered,
    /// a: new log end offset.
    Truncated,
    /// As `Truncated`, after the position.
    WillTruncate,
    /// The application sent a record that equals an earlier one.
    SentByApplication,
    Polled,
    Processed,
    /// a: offset. Likewise `OffsetReset`, with −1 for a deleted one.
    Committed,
    OffsetReset,
    Sought,
    Closed,
    LeftGroup,
    SessionExpired,
    Rebalanced,
}

impl WhyKind {
    pub const fn name(self) -> &'static str {
        match self {
            WhyKind::SendCalled => "send-called",
            WhyKind::Ok => "ok",
            WhyKind::Failed => "failed",
            WhyKind::Written => "written",
            WhyKind::FrameSent => "frame-sent",
            WhyKind::FrameDelivered => "frame-delivered",
            WhyKind::FrameLost => "frame-lost",
            WhyKind::FrameCut => "frame-cut",
            WhyKind::Appended => "appended",
            WhyKind::NewLeader => "new-leader",
            WhyKind::Dying => "dying",
            WhyKind::Killed => "killed",
            WhyKind::Held => "held",
            WhyKind::Cut => "cut",
            WhyKind::SentAgain => "sent-again",
            WhyKind::Timeout => "timeout",
            WhyKind::WaitingForMetadata => "waiting-for-metadata",
            WhyKind::Paused => "paused",
            WhyKind::ShutDown => "shut-down",
            WhyKind::PowerCut => "power-cut",
            WhyKind::DiskLost => "disk-lost",
            WhyKind::LogDirFailed => "log-dir-failed",
            WhyKind::LinkCut => "link-cut",
            WhyKind::Disconnected => "disconnected",
            WhyKind::RequestFailed => "request-failed",
            WhyKind::IsrShrank => "isr-shrank",
            WhyKind::LeaderMoved => "leader-moved",
            WhyKind::Recovered => "recovered",
            WhyKind::Truncated => "truncated",
            WhyKind::WillTruncate => "will-truncate",
            WhyKind::SentByApplication => "sent-by-application",
            WhyKind::Polled => "polled",
            WhyKind::Processed => "processed",
            WhyKind::Committed => "committed",
            WhyKind::OffsetReset => "offset-reset",
            WhyKind::Sought => "sought",
            WhyKind::Closed => "closed",
            WhyKind::LeftGroup => "left-group",
            WhyKind::SessionExpired => "session-expired",
            WhyKind::Rebalanced => "rebalanced",
        }
    }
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
