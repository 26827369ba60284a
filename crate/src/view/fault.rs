//! How each fault is shown. Its texts are in `www/src/messages/faults.ts`, by [`Verb`].
//!
//! A new fault can reuse the kinds and the status of a similar one. It then has that fault's colour, importance and
//! [quantities](super::quantity), with its own texts.

use super::run::Run;
use super::{MarkKind, Status, WhyKind};
use crate::sim::{EventKind, Fault, FrameAction, ProcessId, Verb};

#[derive(Clone, Copy)]
pub(super) struct Appearance {
    pub mark: MarkKind,
    /// `None` for an action that ends a fault.
    pub why: Option<WhyKind>,
    /// The status of its process once that is down. `None` if the fault does not end the process.
    pub status: Option<Status>,
}

impl Appearance {
    pub fn of(fault: &Fault) -> Appearance {
        let (mark, why, status) = match fault.verb() {
            Verb::Kill => (MarkKind::Killed, Some(WhyKind::Killed), Some(Status::Crashed)),
            Verb::Shutdown => (MarkKind::ShuttingDown, Some(WhyKind::ShutDown), Some(Status::ShutDown)),
            Verb::PowerCut => (MarkKind::PowerCut, Some(WhyKind::PowerCut), Some(Status::PowerCut)),
            Verb::DiskLost => (MarkKind::DiskLost, Some(WhyKind::DiskLost), Some(Status::DiskLost)),
            Verb::Restart => (MarkKind::Started, None, None),
            Verb::Pause if matches!(fault, Fault::Die { .. }) => (MarkKind::Dying, Some(WhyKind::Dying), None),
            Verb::Pause => (MarkKind::Dying, Some(WhyKind::Paused), None),
            Verb::Resume => (MarkKind::Continued, None, None),
            Verb::LogDirFails => (MarkKind::LogDirFailed, Some(WhyKind::LogDirFailed), None),
            Verb::Isolate | Verb::CutLink => (MarkKind::LinkCut, Some(WhyKind::LinkCut), None),
            Verb::Heal => (MarkKind::LinkMended, None, None),
            Verb::Hold => (MarkKind::Held, Some(WhyKind::Held), None),
            Verb::CutBefore => (MarkKind::CutBefore, Some(WhyKind::Cut), None),
            Verb::CutAfter => (MarkKind::CutAfter, Some(WhyKind::Cut), None),
            Verb::SendAgain => (MarkKind::SentAgain, Some(WhyKind::SentAgain), None),
            Verb::Error => (MarkKind::Refused, Some(WhyKind::RequestFailed), None),
        };
        Appearance { mark, why, status }
    }
}

/// The two ends of the link that a fault affects.
fn link_ends(fault: &Fault) -> Option<(ProcessId, ProcessId)> {
    match *fault {
        Fault::CutLink { between, .. } | Fault::MendLink { between, .. } => Some(between),
        _ => None,
    }
}

/// The process in whose lane a fault is shown: its own, or the first end of its link. `None` for a frame fault.
pub(super) fn lane_process(fault: &Fault) -> Option<ProcessId> {
    link_ends(fault).map(|(first, _)| first).or(fault.process())
}

/// The `a` of a fault's mark or link: an injected error code, the duration of another frame fault in ms, the lane at a
/// link's second end, or −1.
pub(super) fn parameter(fault: &Fault, lane_of: impl Fn(ProcessId) -> Option<usize>) -> i64 {
    match fault {
        Fault::Frame { action: FrameAction::Error(code), .. } => (*code).into(),
        Fault::Frame { action, .. } => action.span().as_ms() as i64,
        _ => link_ends(fault).and_then(|(_, second)| lane_of(second)).map_or(-1, |lane| lane as i64),
    }
}

/// The fault that an event injects. A program can process records in the same event, so not all its marks are faults.
pub(super) fn fault_at(run: &Run, event: u64) -> Option<Fault> {
    let EventKind::Fault(fault) = run.event(event)?.what else { return None };
    Some(fault)
}
