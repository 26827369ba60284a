//! The status of a process, and the label that the page puts on a record, such as lost or duplicate.

use serde::Serialize;

/// The state of a node or a client at one point of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum ProcessStatus {
    /// A client that has made no call yet.
    Idle,
    Running,
    Paused,
    /// The process was killed, or has exited with an error.
    Crashed,
    /// The node is down because its host lost power, and with it the unflushed data.
    PowerCut,
    /// The node is down, and its disk was erased.
    DiskLost,
    /// The node is down after a controlled shutdown.
    ShutDown,
    /// The node has been started, and does not serve yet.
    Starting,
    /// A client after `close()`.
    Closed,
}

impl ProcessStatus {
    /// The name in the page, and the value of `status()` in the expressions of a lesson's text.
    pub const fn name(self) -> &'static str {
        match self {
            ProcessStatus::Idle => "idle",
            ProcessStatus::Running => "running",
            ProcessStatus::Paused => "paused",
            ProcessStatus::Crashed => "crashed",
            ProcessStatus::PowerCut => "power-cut",
            ProcessStatus::DiskLost => "disk-lost",
            ProcessStatus::ShutDown => "shut-down",
            ProcessStatus::Starting => "starting",
            ProcessStatus::Closed => "closed",
        }
    }
}

/// What is notable about a record or an offset. An ordinary record has no status.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum RecordStatus {
    /// The record was acknowledged, and is not in the leader's log.
    Lost,
    /// The record is in this replica but not in the leader's log, and is not lost.
    Diverged,
    /// A later copy, or a record that is received or processed again.
    Duplicate,
    /// The record follows one that its producer sent later.
    Reordered,
    Aborted,
    /// The record's transaction has no marker yet.
    Open,
    /// The offset has the control record that commits a transaction.
    CommitMarker,
    AbortMarker,
    /// The record was reported as failed, yet is in the log.
    Written,
    /// The record is below the committed offset, but was never processed.
    Skipped,
    /// Compaction has removed the record at this offset, so the page has no key, value or batch to show.
    Compacted,
    /// A real client has fetched this offset before.
    FetchedAgain,
    /// The record was deleted before a consumer that was reading the partition had received it.
    Missed,
}
