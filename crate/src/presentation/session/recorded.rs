//! A session that replays the journal of an embedded cluster, which its host has recorded while real clients used it.
//!
//! The journal either arrives piece by piece while the host runs, or comes from a report. The run can be viewed but not
//! changed, because the real clients will not run again.
//!
//! The journal is a header followed by entries, each framed by its length. An entry is either an input of the cluster
//! or a status, which says how far the host has got and what it has found.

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

/// A summary of the journal that has been received so far. It does not depend on the position.
#[derive(Debug, Clone, Default, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct RecordingInfo {
    pub bytes: usize,
    pub end_us: i64,
    /// Where the host serves the brokers.
    pub addresses: Vec<String>,
    /// Why the host records no more.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stopped: Option<Message>,
    pub faults: Vec<FaultStatus>,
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

pub(super) struct Recorded {
    setup: Setup,
    journal: SharedJournal,
    /// The size of the journal's header, after which its entries start.
    header_bytes: usize,
    /// The received bytes that have not been moved into `journal` yet.
    received: FrameSplitter,
    pub info: RecordingInfo,
    /// The controls that the host has applied, oldest first.
    pub controls: Vec<(Instant, Control)>,
    /// Whether a status has arrived. The host writes the first one after its warm-up.
    pub has_status: bool,
}

fn error(message: Message) -> SessionError {
    ControlError::from(message).into()
}

impl Recorded {
    pub(crate) fn replay(&self) -> Result<Replay, RunError> {
        let lab = self.setup.lab().map_err(RunError::Config)?;
        Ok(Replay::of_host(lab.hosted(Some((self.journal.clone(), self.header_bytes)))))
    }

    /// Moves the complete entries from `received` into the journal. Returns `None` if an entry is invalid.
    fn read_entries(&mut self) -> Option<()> {
        while let Some(bytes) = self.received.next_frame().ok()? {
            let Entry { at, kind, .. } = postcard::from_bytes(&bytes).ok()?;
            match kind {
                EntryKind::Status { status, .. } => self.update(postcard::from_bytes(&status).ok()?),
                EntryKind::Input(HostInput::Control(json)) => {
                    self.controls.push((at, serde_json::from_str(&json).ok()?))
                }
                EntryKind::Input(HostInput::Advertise(addresses)) => {
                    self.info.addresses = addresses.values().map(ToString::to_string).collect();
                }
                EntryKind::Input(_) => {}
            }
            self.journal.lock().append(&bytes);
        }
        Some(())
    }

    /// Applies a status entry, which has the faults only if they have changed, and only the new or changed findings.
    fn update(&mut self, Status { end_us, faults, findings, finding_count, stopped }: Status) {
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
            // A fault becomes inactive when it is cancelled or used up. Only in the second case have its hits grown.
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

impl Session {
    /// Starts to replay a host's journal. `bytes` are its start, with at least the header.
    pub fn of_recording(bytes: &[u8]) -> Result<Session, SessionError> {
        let mut received = FrameSplitter::new(i32::MAX);
        received.push(Bytes::copy_from_slice(bytes));
        let header = received.next_frame().ok().flatten().unwrap_or_default();
        let Ok((VERSION, setup)) = postcard::from_bytes::<(&str, Setup)>(&header) else {
            return Err(unreadable_journal());
        };

        let mut session = Session::new(lesson(&setup)?, None, &BTreeMap::new())?;
        let journal = SharedJournal::default();
        journal.lock().append(&header);
        let header_bytes = journal.lock().len();
        let info = RecordingInfo { bytes: bytes.len(), ..Default::default() };
        let recorded =
            Recorded { setup, journal, header_bytes, received, info, controls: Vec::new(), has_status: false };

        session.replay = recorded.replay()?;
        session.is_live = true;
        session.recorded = Some(recorded);
        // `bytes` may already contain entries after the header.
        session.append_recording(&[])?;
        Ok(session)
    }

    /// Adds the next bytes of the journal. Nothing is simulated yet.
    pub fn append_recording(&mut self, bytes: &[u8]) -> Result<(), SessionError> {
        let recorded = self.recorded.as_mut().ok_or_else(no_recording)?;
        recorded.info.bytes += bytes.len();
        recorded.received.push(Bytes::copy_from_slice(bytes));
        recorded.read_entries().ok_or_else(unreadable_journal)
    }

    pub fn recording(&self) -> Result<&RecordingInfo, SessionError> {
        Ok(&self.recorded.as_ref().ok_or_else(no_recording)?.info)
    }

    /// Some of the journal's bytes, starting at byte `from`. There are none at the journal's end.
    pub fn recording_bytes(&self, from: usize) -> Result<Bytes, SessionError> {
        let recorded = self.recorded.as_ref().ok_or_else(no_recording)?;
        Ok(recorded.journal.lock().read(from))
    }

    /// If the session replays a journal, returns `us` limited to the journal's end. If the run has already discarded
    /// that instant, the replay starts again from the beginning.
    pub(super) fn prepare_recorded_horizon(&mut self, us: i64) -> Option<i64> {
        let recorded = self.recorded.as_ref()?;
        if self.replay.run().is_some_and(|run| us.max(0) < run.start()) {
            self.replay = recorded.replay().ok()?;
        }
        Some(us.min(recorded.info.end_us))
    }

    /// Fails if the replay of a host's journal has diverged from what the host recorded.
    pub(super) fn check_not_diverged(&self) -> Result<(), SessionError> {
        if self.run().is_ok_and(|run| run.frontier().has_diverged()) { Err(unreadable_journal()) } else { Ok(()) }
    }

    pub(super) fn check_not_recorded(&self) -> Result<(), SessionError> {
        if self.recorded.is_some() {
            return Err(error(message!("session-recording-read-only")));
        }
        Ok(())
    }
}

fn no_recording() -> SessionError {
    error(message!("session-no-recording"))
}

/// The error for a journal that is damaged, or that another version of steplog has written.
fn unreadable_journal() -> SessionError {
    error(message!("session-recording-damaged"))
}

/// A lesson with only the recorded cluster: no knobs and no narration.
fn lesson(setup: &Setup) -> Result<Lesson, RunError> {
    let experiment = setup.experiment().map_err(RunError::Config)?;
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
