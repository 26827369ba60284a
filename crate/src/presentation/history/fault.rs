//! How each fault is shown: in the sequence diagram, in an explanation, and as the status of its process. The page's
//! texts are in `www/src/messages/faults.ts`, by [`Verb`].
//!
//! A new fault can reuse the kinds and the status of a similar one. It then has that fault's colour and importance,
//! with its own texts.

use serde::{Serialize, Serializer};

use super::status::ProcessStatus;
use super::why_kind::WhyKind;
use crate::protocol::wire::ErrorCode;
use crate::simulator::script::MarkKind;
use crate::simulator::sim::{Fault, FrameAction, ProcessId, Verb};

#[derive(Clone, Copy)]
pub(crate) struct Appearance {
    /// The kind of its mark, which is the symbol on a process's column in the sequence diagram.
    pub mark: MarkKind,
    /// The kind of its step in the explanation of what happened to a record. A repair, such as a restart, has none.
    pub why_kind: Option<WhyKind>,
    /// The status of its process once that is down. `None` if the fault does not end the process.
    pub status: Option<ProcessStatus>,
}

impl Appearance {
    pub(crate) fn of(fault: &Fault) -> Appearance {
        let (mark, why_kind, status) = match fault.verb() {
            Verb::Kill => (MarkKind::Killed, Some(WhyKind::Killed), Some(ProcessStatus::Crashed)),
            Verb::Shutdown => (MarkKind::ShuttingDown, Some(WhyKind::ShutDown), Some(ProcessStatus::ShutDown)),
            Verb::PowerCut => (MarkKind::PowerCut, Some(WhyKind::PowerCut), Some(ProcessStatus::PowerCut)),
            Verb::DiskLost => (MarkKind::DiskLost, Some(WhyKind::DiskLost), Some(ProcessStatus::DiskLost)),
            Verb::Restart => (MarkKind::Started, None, None),
            // `Die` is a pause that ends in a kill.
            Verb::Pause if matches!(fault, Fault::Die { .. }) => {
                (MarkKind::Unresponsive, Some(WhyKind::Unresponsive), None)
            }
            Verb::Pause => (MarkKind::Unresponsive, Some(WhyKind::Paused), None),
            Verb::Resume => (MarkKind::Resumed, None, None),
            Verb::LogDirFails => (MarkKind::LogDirFailed, Some(WhyKind::LogDirFailed), None),
            Verb::Isolate | Verb::CutLink => (MarkKind::LinkCut, Some(WhyKind::LinkCut), None),
            Verb::Heal => (MarkKind::LinkHealed, None, None),
            Verb::Hold => (MarkKind::Held, Some(WhyKind::Held), None),
            Verb::CutBefore => (MarkKind::CutBefore, Some(WhyKind::ConnectionCut), None),
            Verb::CutAfter => (MarkKind::CutAfter, Some(WhyKind::ConnectionCut), None),
            Verb::SendAgain => (MarkKind::SentAgain, Some(WhyKind::SentAgain), None),
            // The broker refuses a request with an injected error code.
            Verb::Error => (MarkKind::Refused, Some(WhyKind::RequestFailed), None),
        };
        Appearance { mark, why_kind, status }
    }
}

/// Whether a fault takes its process down, as a kill or a power cut does.
pub(super) fn ends_process(fault: &Fault) -> bool {
    Appearance::of(fault).status.is_some()
}

/// The two ends of the network link that a fault affects.
fn link_ends(fault: &Fault) -> Option<(ProcessId, ProcessId)> {
    match *fault {
        Fault::CutLink { between, .. } | Fault::HealLink { between, .. } => Some(between),
        _ => None,
    }
}

/// The process in whose lane of the sequence diagram a fault is shown: the affected process, or the first end of the
/// affected link. A frame fault has none.
pub(super) fn lane_process(fault: &Fault) -> Option<ProcessId> {
    match *fault {
        Fault::Isolate(process) | Fault::Reconnect(process) => Some(process),
        _ => link_ends(fault).map(|(first, _)| first).or(fault.process()),
    }
}

/// A fault as a mark or a step of an explanation shows it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct FaultEvent {
    pub verb: Verb,
    /// For a frame fault, the delay of a hold, or the time from a cut until the connection closes.
    pub ms: Option<u64>,
    /// The error that the fault injects.
    pub error: Option<NamedError>,
    /// For a link fault, the lane (the column of the sequence diagram) of the link's second end, if it has one.
    pub peer_lane: Option<usize>,
}

impl FaultEvent {
    pub(crate) fn of(fault: &Fault, lane_of: impl Fn(ProcessId) -> Option<usize>) -> FaultEvent {
        let (ms, error) = match fault {
            Fault::Frame { action: FrameAction::Error(code), .. } => (None, Some(NamedError(*code))),
            Fault::Frame { action, .. } => (Some(action.span().as_ms()), None),
            _ => (None, None),
        };
        let peer_lane = link_ends(fault).and_then(|(_, second)| lane_of(second));
        FaultEvent { verb: fault.verb(), ms, error, peer_lane }
    }
}

/// Whether `repair` undoes `fault`, as a restart undoes a kill. The simulator has one type for both.
pub(super) fn is_repair_of(repair: &Fault, fault: &Fault) -> bool {
    match (*repair, *fault) {
        (Fault::HealLink { between, one_way: true }, Fault::CutLink { between: cut, .. }) => between == cut,
        (Fault::HealLink { between, .. }, Fault::CutLink { .. }) => cuts_link_between(fault, between.0, between.1),
        (Fault::Reconnect(reconnected), Fault::Isolate(isolated)) => reconnected == isolated,
        (Fault::Resume(resumed), Fault::Pause(paused)) => resumed == paused,
        (Fault::Start { process, .. }, _) => fault.process() == Some(process),
        _ => false,
    }
}

/// Whether a fault cuts the network between two processes, in either direction.
pub(super) fn cuts_link_between(fault: &Fault, one: ProcessId, other: ProcessId) -> bool {
    match *fault {
        Fault::CutLink { between, .. } => between == (one, other) || between == (other, one),
        Fault::Isolate(process) => one != other && (process == one || process == other),
        _ => false,
    }
}

/// An error code that is serialized as its name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[cfg_attr(target_arch = "wasm32", tsify(type = "string"))]
pub struct NamedError(pub i16);

impl NamedError {
    pub fn name(self) -> &'static str {
        ErrorCode(self.0).name()
    }
}

impl Serialize for NamedError {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}
