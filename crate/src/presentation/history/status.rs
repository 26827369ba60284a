//! The condition of a process, and of a record.

use serde::Serialize;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Status {
    /// A client that has made no call yet.
    Idle,
    Running,
    Paused,
    Crashed,
    PowerCut,
    DiskLost,
    ShutDown,
    Starting,
    /// A client after `close()`.
    Closed,
}

impl Status {
    /// The value of `status()` in narration, and the name in the page.
    pub const fn name(self) -> &'static str {
        match self {
            Status::Idle => "idle",
            Status::Running => "running",
            Status::Paused => "paused",
            Status::Crashed => "crashed",
            Status::PowerCut => "power-cut",
            Status::DiskLost => "disk-lost",
            Status::ShutDown => "shut-down",
            Status::Starting => "starting",
            Status::Closed => "closed",
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum RecordMark {
    /// The record was acknowledged, and is not in the leader's log.
    Lost,
    /// The record is in this replica but not in the leader's log, and is not lost.
    Diverged,
    /// A later copy, or a record that is received or processed again.
    Duplicate,
    /// The record follows one that its producer sent later.
    Reordered,
    Aborted,
    /// Its transaction has no marker yet.
    Open,
    CommitMarker,
    AbortMarker,
    /// The record was reported as failed, yet is in the log.
    Written,
    /// The record is below the committed offset, but was never processed.
    Skipped,
    /// Compaction has removed the record at this offset. Its cell has no key, value or batch.
    Compacted,
    /// A real client has fetched this offset before.
    FetchedAgain,
    /// The record was deleted before a consumer that was reading the partition had received it.
    Missed,
}
