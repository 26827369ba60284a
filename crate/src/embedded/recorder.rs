//! Writes a cluster's journal: a header, each input, and from time to time a status. docs/reference/limits.md has the limits.

use serde::{Deserialize, Serialize};

use super::{Cluster, Event, Setup};
use crate::findings::{Finding, FindingCause, Findings};
use crate::gateway::{Entry, EntryKind, Journal};
use crate::intercept::FaultStatus;
use crate::message::{Argument, Message, message};
use crate::node::{Duration, Instant};
use crate::record::Codec;

/// The page keeps the compressed journal, and a report is opened from the uncompressed one.
const COMPRESSED_BYTES_MAX: usize = 96 << 20;
const JOURNAL_BYTES_MAX: usize = 384 << 20;
/// The page has a copy of all logs too.
const DISK_BYTES_MAX: u64 = 256 << 20;

const STATUS_INTERVAL: Duration = Duration::from_ms(1_000);
/// [`Cluster::recording`] returns fewer only at the end of the journal.
const READ_BYTES: usize = 1 << 20;

const NOT_RECORDED: &str = "the cluster was created without `record`";

pub(crate) const VERSION: &str = env!("CARGO_PKG_VERSION");

/// What the viewer shows beside the run.
#[derive(Serialize, Deserialize)]
pub(crate) struct Status {
    /// Since t = 0. The journal has every event before it.
    pub end_us: i64,
    /// If they have changed.
    pub faults: Option<Vec<FaultStatus>>,
    /// The new and the changed ones, by index.
    pub findings: Vec<(usize, Finding)>,
    /// It falls when one is withdrawn.
    pub finding_count: usize,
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
    /// As of the last status; likewise the next two.
    reported_at: Instant,
    reported_faults: Vec<FaultStatus>,
    reported_findings: Vec<Finding>,
    is_stopped: bool,
}

/// Plain data cannot fail to serialize.
fn encode(value: &impl Serialize) -> Vec<u8> {
    postcard::to_allocvec(value).unwrap_or_default()
}

impl Recorder {
    pub fn new(setup: &Setup) -> Recorder {
        // The fastest codec, because clients wait for it.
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

    pub fn is_active(&self) -> bool {
        !self.is_stopped
    }

    fn exceeded_limit(&self, disk_bytes: u64) -> Option<RecordingLimit> {
        let limits = [
            (self.journal.memory_bytes() > COMPRESSED_BYTES_MAX, RecordingLimit::CompressedJournal),
            (self.journal.len() > JOURNAL_BYTES_MAX, RecordingLimit::Journal),
            (disk_bytes > DISK_BYTES_MAX, RecordingLimit::Disks),
        ];
        limits
            .into_iter()
            .find_map(|(is_exceeded, limit)| is_exceeded.then_some(limit))
    }
}

impl Cluster {
    pub(super) fn is_recording(&self) -> bool {
        self.recorder.as_ref().is_some_and(Recorder::is_active)
    }

    /// What went wrong for the real clients while the cluster was recording. Past a limit, one has the kind `Incomplete`.
    pub fn findings(&self) -> &[Finding] {
        self.recorder.as_ref().map_or(&[], |recorder| recorder.findings.all())
    }

    #[cfg(target_arch = "wasm32")]
    pub(crate) fn findings_mut(&mut self) -> Result<&mut Findings, String> {
        Ok(&mut self.recorder.as_mut().ok_or(NOT_RECORDED)?.findings)
    }

    pub(super) fn mark_findings_incomplete(&mut self, cause: FindingCause) {
        if let Some(recorder) = self.recorder.as_mut().filter(|recorder| recorder.is_active()) {
            recorder.findings.mark_incomplete(cause);
        }
    }

    /// About 1 MiB of the journal, from this byte. Less than that reaches the present.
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

    pub(super) fn record(&mut self, at: Instant, kind: impl FnOnce() -> EntryKind) {
        if let Some(recorder) = self.recorder.as_mut().filter(|recorder| recorder.is_active()) {
            recorder
                .journal
                .append(&encode(&Entry { executed: self.lab.world().executed(), at, kind: kind() }));
        }
    }

    /// Call this after running events.
    pub(super) fn update_recording(&mut self) {
        let Some(recorder) = self.recorder.as_ref().filter(|recorder| recorder.is_active()) else { return };
        let stopped = recorder.exceeded_limit(self.lab.disk_usage().1);
        if stopped.is_some() || self.lab.world().now() >= recorder.reported_at + STATUS_INTERVAL {
            if let Some(limit) = stopped {
                self.events
                    .push(Event::RecordingStopped(limit.to_message().to_string()));
                self.mark_findings_incomplete(FindingCause::RecordingStopped);
            }
            self.record_status(stopped);
        }
    }

    pub(super) fn record_status(&mut self, stopped: Option<RecordingLimit>) -> Option<()> {
        let world = self.lab.world();
        let faults = self.faults();
        let is_last = stopped.is_some();
        let before_next = world
            .next_at()
            .map_or(self.clock, |next| Instant(next.0.saturating_sub(1)));
        let at = self.clock.min(before_next).max(world.now());
        let end_us = at.since(self.lab.begun()?).0 as i64;
        let recorder = self.recorder.as_mut().filter(|recorder| recorder.is_active())?;
        let all = recorder.findings.all().iter().enumerate();
        let changed = all.filter(|(index, finding)| recorder.reported_findings.get(*index) != Some(finding));
        let findings: Vec<_> = changed.map(|(index, finding)| (index, finding.clone())).collect();
        let finding_count = recorder.findings.all().len();
        if !findings.is_empty() || finding_count < recorder.reported_findings.len() {
            recorder.reported_findings = recorder.findings.all().to_vec();
        }
        let status = Status {
            end_us,
            faults: (faults != recorder.reported_faults).then(|| faults.clone()),
            findings,
            finding_count,
            stopped,
        };
        recorder.reported_at = at;
        recorder.reported_faults = faults;
        let trace_hash = world.trace_hash().value();
        self.record(at, || EntryKind::Status { trace_hash, status: encode(&status).into() });
        self.recorder.as_mut()?.is_stopped = is_last;
        Some(())
    }
}
