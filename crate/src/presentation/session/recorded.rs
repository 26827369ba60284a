//! Reads the journal of an embedded cluster, which its *host*, the process that embeds it, has recorded while real
//! clients used it.
//!
//! The journal either arrives piece by piece while the host runs, or comes from a report. The run can be viewed but not
//! changed, because the real clients will not run again.
//!
//! The journal is a header followed by entries, each framed by its length. An entry is either an input of the cluster
//! or a status, which says how far the host has got and what it has found.
//!
//! A *request fault* is a rule that the host applies to the real clients' requests, such as `cut-after api=Produce`. A
//! *finding* is a problem that their frames prove, such as a duplicate record.

use bytes::Bytes;
use serde::Serialize;

use super::replay::Replay;
use crate::basics::message::{Argument, Message};
use crate::basics::ordered::BTreeMap;
use crate::lab::embedded::{Setup, Status, VERSION};
use crate::lab::findings::Finding;
use crate::lab::gateway::{Entry, EntryKind, HostInput, SharedJournal};
use crate::presentation::history::error::RunError;
use crate::protocol::node::Instant;
use crate::protocol::wire::frame::FrameSplitter;
use crate::simulator::experiment::{Control, Lesson, Presentation, Variant};
use crate::simulator::intercept::FaultStatus;

/// A summary of the journal that has been received so far. It does not depend on the point that the reader is viewing.
#[derive(Debug, Clone, Default, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct RecordingInfo {
    pub bytes: usize,
    /// How far the host had got at its last status, in microseconds since t = 0.
    pub end_us: i64,
    /// Where the host serves the brokers.
    pub addresses: Vec<String>,
    /// The limit at which the host has stopped recording, if it has reached one.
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
    /// The cluster's configuration, from the header.
    setup: Setup,
    /// The header and the complete entries. A replay reads them while more are appended.
    journal: SharedJournal,
    /// The size of the journal's header, after which its entries start.
    header_bytes: usize,
    /// The received bytes that have not been moved into `journal` yet.
    received: FrameSplitter,
    pub info: RecordingInfo,
    /// The host's own actions on the cluster, such as killing a node, oldest first.
    pub controls: Vec<(Instant, Control)>,
    /// Whether a status has arrived. The host writes the first one after its warm-up.
    pub has_status: bool,
}

impl Recorded {
    /// Reads the journal's header from the start of `bytes`. Returns `None` if the header is damaged, or if another
    /// version of steplog has written it.
    pub(super) fn new(bytes: &[u8]) -> Option<Recorded> {
        let mut received = FrameSplitter::new(i32::MAX);
        received.push(Bytes::copy_from_slice(bytes));
        let header = received.next_frame().ok().flatten().unwrap_or_default();
        let Ok((VERSION, setup)) = postcard::from_bytes::<(&str, Setup)>(&header) else { return None };

        let journal = SharedJournal::default();
        journal.lock().append(&header);
        let header_bytes = journal.lock().len();
        let info = RecordingInfo { bytes: bytes.len(), ..Default::default() };
        Some(Recorded { setup, journal, header_bytes, received, info, controls: Vec::new(), has_status: false })
    }

    /// A lesson with only the recorded cluster: no knobs and no narration.
    pub(super) fn lesson(&self) -> Result<Lesson, RunError> {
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

    pub(crate) fn replay(&self) -> Result<Replay, RunError> {
        let lab = self.setup.lab().map_err(RunError::Config)?;
        Ok(Replay::of_host(lab.hosted(Some((self.journal.clone(), self.header_bytes)))))
    }

    /// Some of the journal's bytes, starting at byte `from`.
    pub(super) fn read(&self, from: usize) -> Bytes {
        self.journal.lock().read(from)
    }

    /// Adds the next bytes, and moves the complete entries into the journal. Returns `None` if an entry is invalid.
    pub(super) fn append(&mut self, bytes: &[u8]) -> Option<()> {
        self.info.bytes += bytes.len();
        self.received.push(Bytes::copy_from_slice(bytes));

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
