//! Records an embedded cluster, so that the page can replay it.
//!
//! The journal has a header, each of the host's inputs, and from time to time a [`Status`]. A status holds what the
//! page shows beside the replay: the request faults, and the *findings*, which are things that went wrong for real
//! clients. The recording stops when it grows too large. docs/reference/limits.md has the limits.

use serde::{Deserialize, Serialize};

use super::{Cluster, Event, Setup};
use crate::basics::message::{Argument, Message, message};
use crate::lab::findings::{Finding, FindingCause, Findings};
use crate::lab::gateway::{Entry, EntryKind, Journal};
use crate::protocol::node::{Duration, Instant};
use crate::protocol::record::Codec;
use crate::simulator::intercept::FaultStatus;

/// The limit of the compressed journal, which the page keeps in memory.
const COMPRESSED_BYTES_MAX: usize = 96 << 20;
/// The limit of the uncompressed journal, from which a report is opened.
const JOURNAL_BYTES_MAX: usize = 384 << 20;
/// The limit of all brokers' disks together, because the page's replay holds the same data.
const DISK_BYTES_MAX: u64 = 256 << 20;

const STATUS_INTERVAL: Duration = Duration::from_ms(1_000);
/// How much [`Cluster::recording`] returns at least, except at the end of the journal.
const READ_BYTES: usize = 1 << 20;

const NOT_RECORDED: &str = "the cluster was created without `record`";

pub(crate) const VERSION: &str = env!("CARGO_PKG_VERSION");

/// The faults and findings at one time, as changes to the previous status.
#[derive(Serialize, Deserialize)]
pub(crate) struct Status {
    /// The time of this status since t = 0. The journal has every event before it.
    pub end_us: i64,
    /// The request faults, if they have changed since the last status.
    pub faults: Option<Vec<FaultStatus>>,
    /// The new and the changed findings, by index.
    pub findings: Vec<(usize, Finding)>,
    /// The number of all findings, which falls when one is withdrawn.
    pub finding_count: usize,
    /// The limit that has stopped the recording, if this is its last status.
    pub stopped: Option<RecordingLimit>,
}

/// What stops a recording when it grows too large.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(crate) enum RecordingLimit {
    CompressedJournal,
    Journal,
    Disks,
}

impl Argument for RecordingLimit {
    fn to_message(&self) -> Message {
        let (what, bytes) = match self {
            RecordingLimit::CompressedJournal => (message!("embedded-compressed-requests"), COMPRESSED_BYTES_MAX),
            RecordingLimit::Journal => (message!("embedded-requests"), JOURNAL_BYTES_MAX),
            RecordingLimit::Disks => (message!("embedded-logs"), DISK_BYTES_MAX as usize),
        };
        message!("embedded-recording-stopped", what, mib = bytes >> 20)
    }
}

pub(super) struct Recorder {
    journal: Journal,
    pub findings: Findings,
    /// The time of the last status. The next two fields hold what it reported.
    reported_at: Instant,
    reported_faults: Vec<FaultStatus>,
    reported_findings: Vec<Finding>,
    is_stopped: bool,
}

/// The recorder, if there is one and it has not stopped.
pub(super) fn active_recorder(recorder: &mut Option<Recorder>) -> Option<&mut Recorder> {
    recorder.as_mut().filter(|recorder| recorder.is_active())
}

/// Serializes plain data, which cannot fail.
fn encode(value: &impl Serialize) -> Vec<u8> {
    postcard::to_vec(value).unwrap_or_default()
}

impl Recorder {
    pub(crate) fn new(setup: &Setup) -> Recorder {
        // Snappy is the fastest codec, and the clients wait while the journal is compressed.
        let mut journal = Journal::new(Codec::Snappy);
        journal.append(&encode(&(VERSION, setup)));
        Recorder {
            journal,
            findings: Findings::default(),
            reported_at: Instant::ZERO,
            reported_faults: Vec::new(),
            reported_findings: Vec::new(),
            is_stopped: false,
        }
    }

    pub(crate) fn is_active(&self) -> bool {
        !self.is_stopped
    }

    /// The findings that are new or have changed since the last status, by index. They count as reported from now on.
    fn take_changed_findings(&mut self) -> Vec<(usize, Finding)> {
        let current = self.findings.all();
        let mut changed = Vec::new();
        for (index, finding) in current.iter().enumerate() {
            if self.reported_findings.get(index) != Some(finding) {
                changed.push((index, finding.clone()));
            }
        }

        let has_withdrawn_finding = current.len() < self.reported_findings.len();
        if !changed.is_empty() || has_withdrawn_finding {
            self.reported_findings = current.to_vec();
        }
        changed
    }

    fn exceeded_limit(&self, disk_bytes: u64) -> Option<RecordingLimit> {
        if self.journal.memory_bytes() > COMPRESSED_BYTES_MAX {
            Some(RecordingLimit::CompressedJournal)
        } else if self.journal.len() > JOURNAL_BYTES_MAX {
            Some(RecordingLimit::Journal)
        } else if disk_bytes > DISK_BYTES_MAX {
            Some(RecordingLimit::Disks)
        } else {
            None
        }
    }
}

impl Cluster {
    pub(super) fn is_recording(&self) -> bool {
        self.recorder.as_ref().is_some_and(Recorder::is_active)
    }

    /// What went wrong for the real clients while the cluster was recording. If a limit was reached, the list has a
    /// finding of the kind `Incomplete`.
    pub fn findings(&self) -> &[Finding] {
        self.recorder.as_ref().map_or(&[], |recorder| recorder.findings.all())
    }

    #[cfg(target_arch = "wasm32")]
    pub(crate) fn findings_mut(&mut self) -> Result<&mut Findings, String> {
        Ok(&mut self.recorder.as_mut().ok_or(NOT_RECORDED)?.findings)
    }

    pub(super) fn mark_findings_incomplete(&mut self, cause: FindingCause) {
        if let Some(recorder) = active_recorder(&mut self.recorder) {
            recorder.findings.mark_incomplete(cause);
        }
    }

    /// About 1 MiB of the journal, starting at byte `from`. A shorter result reaches the journal's end.
    pub fn recording(&mut self, from: usize) -> Result<Vec<u8>, String> {
        self.record_status(None);
        let journal = &self.recorder.as_ref().ok_or(NOT_RECORDED)?.journal;
        if from > journal.len() {
            return Err(format!("the recording has only {} bytes", journal.len()));
        }

        let mut bytes = Vec::new();
        while bytes.len() < READ_BYTES {
            let block = journal.read(from + bytes.len());
            if block.is_empty() {
                break;
            }
            bytes.extend_from_slice(&block);
        }
        Ok(bytes)
    }

    /// Appends an entry to the journal. `kind` is called only if the cluster is recording.
    pub(super) fn record(&mut self, at: Instant, kind: impl FnOnce() -> EntryKind) {
        if let Some(recorder) = active_recorder(&mut self.recorder) {
            let entry = Entry { executed: self.lab.world().executed(), at, kind: kind() };
            recorder.journal.append(&encode(&entry));
        }
    }

    /// Stops the recording at a limit, and records a status when one is due. Call this after running events.
    pub(super) fn update_recording(&mut self) {
        let Some(recorder) = self.recorder.as_ref().filter(|recorder| recorder.is_active()) else { return };
        let (_files, disk_bytes) = self.lab.disk_usage();
        let stopped = recorder.exceeded_limit(disk_bytes);
        let is_status_due = self.lab.world().now() >= recorder.reported_at + STATUS_INTERVAL;

        if let Some(limit) = stopped {
            self.events
                .push(Event::RecordingStopped(limit.to_message().to_string()));
            self.mark_findings_incomplete(FindingCause::RecordingStopped);
        }
        if stopped.is_some() || is_status_due {
            self.record_status(stopped);
        }
    }

    /// Appends a [`Status`] to the journal. With a limit in `stopped`, it is the journal's last entry.
    pub(super) fn record_status(&mut self, stopped: Option<RecordingLimit>) {
        let world = self.lab.world();
        let faults = self.faults();
        // Times count from t = 0, so there is no status before that.
        let Some(begun) = self.lab.begun() else { return };
        let Some(recorder) = active_recorder(&mut self.recorder) else { return };

        // The status has the time of the host's clock, but must stay before the next event, which has not run yet.
        let before_next = world
            .next_at()
            .map_or(self.clock, |next| Instant(next.0.saturating_sub(1)));
        let at = self.clock.min(before_next).max(world.now());
        let end_us = at.since(begun).0 as i64;

        let status = Status {
            end_us,
            faults: (faults != recorder.reported_faults).then(|| faults.clone()),
            findings: recorder.take_changed_findings(),
            finding_count: recorder.findings.all().len(),
            stopped,
        };

        recorder.reported_at = at;
        recorder.reported_faults = faults;
        let trace_hash = world.trace_hash().value();
        self.record(at, || EntryKind::Status { trace_hash, status: encode(&status).into() });
        // The recorder stops only now, because a stopped one would not have taken the entry above.
        if let Some(recorder) = &mut self.recorder {
            recorder.is_stopped = stopped.is_some();
        }
    }
}
