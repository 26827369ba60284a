//! Replays the recording of a cluster that real clients have used, for example in a test. The reader can rewind such a
//! session but not change it, because the real clients will not run again.
//!
//! The *host*, the process that embeds the cluster, writes the recording: a header, followed by length-prefixed
//! entries. An entry is either an input of the cluster, or a status that says how far the host has got and what it has
//! found. The bytes arrive piece by piece while the host runs, or all at once from a report.

use bytes::Bytes;
use serde::Serialize;

use super::replay::Replay;
use super::{Session, SessionError};
use crate::basics::message::{Argument, Message, message};
use crate::basics::ordered::BTreeMap;
use crate::lab::embedded::{Setup, Status, VERSION};
use crate::lab::findings::Finding;
use crate::lab::gateway::{Entry, EntryKind, HostInput, SharedJournal};
use crate::presentation::history::error::RunError;
use crate::protocol::node::Instant;
use crate::protocol::wire::frame::FrameSplitter;
use crate::simulator::experiment::{Control, ControlError, Lesson, Presentation, Variant};
use crate::simulator::intercept::FaultStatus;

/// A summary of the recording so far. It does not depend on the point that the reader is viewing.
#[derive(Debug, Clone, Default, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct RecordingInfo {
    /// How many bytes have been received.
    pub bytes: usize,
    /// How far the host had got at its last status, in microseconds since t = 0.
    pub end_us: i64,
    /// Where the host serves the brokers.
    pub addresses: Vec<String>,
    /// The limit at which the host has stopped recording, if it has reached one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stopped: Option<Message>,
    /// The request faults: rules that the host applies to the clients' requests, such as `cut-after api=Produce`.
    pub faults: Vec<FaultStatus>,
    /// The problems that the clients' traffic proves, such as a duplicate record.
    pub findings: Vec<Finding>,
    /// The injections and cancellations of request faults, oldest first.
    fault_actions: Vec<FaultAction>,
}

/// The injection or cancellation of a request fault.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct FaultAction {
    us: i64,
    text: String,
    is_cancellation: bool,
}

/// The part of a recording that has been received.
pub(super) struct Recording {
    /// The cluster's configuration, from the header.
    setup: Setup,
    /// The header and the complete entries. A replay reads them while more are appended.
    contents: SharedJournal,
    /// Where the entries start in `contents`.
    first_entry_offset: usize,
    /// The received bytes that have not been moved into `contents` yet.
    unread: FrameSplitter,
    pub info: RecordingInfo,
    /// The host's own actions on the cluster, such as killing a node, oldest first.
    pub controls: Vec<(Instant, Control)>,
    /// Whether a status has arrived. The host writes the first one after its warm-up.
    pub has_status: bool,
}

impl Session {
    /// Starts to replay a recording. `bytes` are its start, with at least the header.
    pub fn of_recording(bytes: &[u8]) -> Result<Session, SessionError> {
        let mut recording = Recording::new(bytes).ok_or_else(damaged_recording)?;
        let mut session = Session::new(recording.lesson()?, None, &BTreeMap::new())?;
        session.replay = recording.replay()?;
        recording.read_entries().ok_or_else(damaged_recording)?;

        session.is_always_live = true;
        session.recording = Some(recording);
        Ok(session)
    }

    /// Adds the next bytes of the recording. Nothing is simulated yet.
    pub fn append_recording(&mut self, bytes: &[u8]) -> Result<(), SessionError> {
        let recording = self.recording.as_mut().ok_or_else(no_recording)?;
        recording.info.bytes += bytes.len();
        recording.unread.push(Bytes::copy_from_slice(bytes));
        recording.read_entries().ok_or_else(damaged_recording)
    }

    pub fn recording(&self) -> Result<&RecordingInfo, SessionError> {
        Ok(&self.recording.as_ref().ok_or_else(no_recording)?.info)
    }

    /// Some of the recording's bytes, starting at byte `from`. There are none at the recording's end.
    pub fn recording_bytes(&self, from: usize) -> Result<Bytes, SessionError> {
        let recording = self.recording.as_ref().ok_or_else(no_recording)?;
        Ok(recording.contents.lock().read(from))
    }

    /// Replays a recording from its beginning again, if the run has discarded the instant `us` to save memory.
    pub(super) fn restart_recording_if_discarded(&mut self, us: i64) {
        let Some(recording) = &self.recording else { return };
        let is_discarded = self.replay.run().is_some_and(|run| us.max(0) < run.start_us());
        if is_discarded && let Ok(replay) = recording.replay() {
            self.replay = replay;
        }
    }

    /// Limits a time to the end of the recording, if the session has one.
    pub(super) fn clamp_to_recording(&self, us: i64) -> i64 {
        self.recording
            .as_ref()
            .map_or(us, |recording| us.min(recording.info.end_us))
    }

    /// Fails if the replay has diverged from what the host recorded.
    pub(super) fn check_not_diverged(&self) -> Result<(), SessionError> {
        if self.run().is_ok_and(|run| run.latest_lab().has_diverged()) { Err(damaged_recording()) } else { Ok(()) }
    }

    /// Fails if the session replays a recording.
    pub(super) fn check_not_read_only(&self) -> Result<(), SessionError> {
        if self.recording.is_some() {
            return Err(recording_error(message!("session-recording-read-only")));
        }
        Ok(())
    }
}

impl Recording {
    /// Reads the header from the start of `bytes`, and leaves the rest unread. Returns `None` if the header is damaged,
    /// or if another version of steplog has written it.
    fn new(bytes: &[u8]) -> Option<Recording> {
        let mut unread = FrameSplitter::new(i32::MAX);
        unread.push(Bytes::copy_from_slice(bytes));
        let header = unread.next_frame().ok().flatten().unwrap_or_default();
        let (version, setup) = postcard::from_bytes::<(&str, Setup)>(&header).ok()?;
        if version != VERSION {
            return None;
        }

        let contents = SharedJournal::default();
        contents.lock().append(&header);
        let first_entry_offset = contents.lock().len();
        let info = RecordingInfo { bytes: bytes.len(), ..Default::default() };
        Some(Recording { setup, contents, first_entry_offset, unread, info, controls: Vec::new(), has_status: false })
    }

    /// A lesson with only the recorded cluster: no choices and no narration.
    fn lesson(&self) -> Result<Lesson, RunError> {
        let experiment = self.setup.experiment().map_err(RunError::Config)?;
        Ok(Lesson {
            name: experiment.name.clone(),
            title: experiment.title.clone(),
            about: experiment.about.clone(),
            full_size: None,
            knobs: Vec::new(),
            warnings: Vec::new(),
            variants: vec![Variant {
                choices: BTreeMap::new(),
                experiment,
                unjudged: Vec::new(),
                optional_faults: Vec::new(),
                presentation: Presentation::default(),
            }],
        })
    }

    fn replay(&self) -> Result<Replay, RunError> {
        let lab = self.setup.lab().map_err(RunError::Config)?;
        let recorded_inputs = (self.contents.clone(), self.first_entry_offset);
        Ok(Replay::from_recording(lab.hosted(Some(recorded_inputs))))
    }

    /// Moves the complete entries from `unread` into `contents`. Returns `None` if an entry is invalid.
    fn read_entries(&mut self) -> Option<()> {
        while let Some(bytes) = self.unread.next_frame().ok()? {
            let Entry { at, kind, .. } = postcard::from_bytes(&bytes).ok()?;
            match kind {
                EntryKind::Status { status, .. } => self.apply_status(postcard::from_bytes(&status).ok()?),
                EntryKind::Input(HostInput::Control(json)) => {
                    self.controls.push((at, serde_json::from_str(&json).ok()?))
                }
                EntryKind::Input(HostInput::Advertise(addresses)) => {
                    self.info.addresses = addresses.values().map(ToString::to_string).collect();
                }
                EntryKind::Input(_) => {}
            }
            self.contents.lock().append(&bytes);
        }
        Some(())
    }

    /// Applies a status entry, which has the faults only if they have changed, and only the new or changed findings.
    fn apply_status(&mut self, Status { end_us, faults, findings, finding_count, stopped }: Status) {
        let info = &mut self.info;
        info.end_us = end_us;
        self.has_status = true;
        info.stopped = stopped.map(|limit| limit.to_message());

        if let Some(faults) = faults {
            info.replace_faults(faults);
        }

        info.findings.truncate(finding_count);
        for (index, finding) in findings {
            match info.findings.get_mut(index) {
                Some(known) => *known = finding,
                None => info.findings.push(finding),
            }
        }
    }
}

impl RecordingInfo {
    /// Replaces the faults, and notes each injection or cancellation that has happened since the last status.
    fn replace_faults(&mut self, faults: Vec<FaultStatus>) {
        for fault in &faults {
            let before = self.faults.iter().find(|known| known.id == fault.id);
            // A fault becomes inactive when it is cancelled, or when it has affected as many requests as it should.
            // Only in the second case has `hits`, the number of those requests, grown.
            let is_cancellation =
                before.is_some_and(|before| before.active && !fault.active && before.hits == fault.hits);
            let is_injection = before.is_none();
            if is_injection || is_cancellation {
                self.fault_actions
                    .push(FaultAction { us: self.end_us, text: fault.text.clone(), is_cancellation });
            }
        }
        self.faults = faults;
    }
}

fn recording_error(message: Message) -> SessionError {
    ControlError::from(message).into()
}

fn no_recording() -> SessionError {
    recording_error(message!("session-no-recording"))
}

/// The error for a recording that is damaged, is from another version of steplog, or does not replay as recorded.
fn damaged_recording() -> SessionError {
    recording_error(message!("session-recording-damaged"))
}
