//! Lists the Produce requests that carried one record, and finds the fault that affected each of them.
//!
//! A record has several requests if the producer retried its batch. Events are identified by their ordinals, which are
//! their numbers in the run.

use super::context::Context;
use super::{CausalEvent, CausalStep};
use crate::presentation::history::accumulated::TrackedSend;
use crate::presentation::history::diagram::FrameRow;
use crate::presentation::history::fault::{NamedError, cuts_link_between};
use crate::protocol::node::{EffectKind, Note};
use crate::protocol::wire::ErrorCode;
use crate::simulator::sim::{Event, EventKind, Fault, FrameAction, FrameId, ProcessId};

/// A Produce request with the record.
pub(super) struct Attempt<'a> {
    pub producer: ProcessId,
    /// The request on the simulated network.
    pub frame: FrameId,
    failure: Option<AttemptFailure<'a>>,
}

/// When and why the producer retried a request or gave up.
#[derive(Clone, Copy)]
struct AttemptFailure<'a> {
    event: &'a Event,
    /// There is no error code if the batch expired.
    error_code: Option<i16>,
}

/// The requests that carried a record, oldest first.
pub(super) fn attempts_of<'a>(cx: &Context<'a>, send: &TrackedSend) -> Option<Vec<Attempt<'a>>> {
    let record = cx.diagram().record(send.id)?;
    let producer = cx.diagram().lanes.get(record.lane)?.process;
    let events = cx
        .events()
        .filter(|event| event.id.ordinal >= record.sent_in && event.process() == Some(producer));

    let mut attempts = Vec::<Attempt>::new();
    let mut batch_id = None;
    // Stop at the producer's restart, because a restarted producer uses the batch ids again.
    for event in events.take_while(|event| !matches!(event.what, EventKind::Booted { .. })) {
        for (index, effect) in (0..).zip(event.effects()) {
            let EffectKind::Note(note) = &effect.kind else { continue };
            match note {
                Note::RecordBatched { call, batch } if *call == record.call => batch_id = Some(*batch),
                Note::RequestSent { batches, .. } if batch_id.is_some_and(|batch| batches.contains(&batch)) => {
                    // A request's bytes are the effect after its note.
                    let frame = FrameId { ordinal: event.id.ordinal, effect: index + 1 };
                    attempts.push(Attempt { producer, frame, failure: None });
                }
                Note::BatchRetried { batch, error_code, .. } | Note::BatchFailed { batch, error_code }
                    if batch_id == Some(*batch) =>
                {
                    record_failure(&mut attempts, event, Some(*error_code));
                }
                Note::BatchExpired { batch, .. } if batch_id == Some(*batch) => {
                    record_failure(&mut attempts, event, None)
                }
                _ => {}
            }
        }
    }
    Some(attempts)
}

/// Records the first failure of the latest attempt.
fn record_failure<'a>(attempts: &mut [Attempt<'a>], event: &'a Event, error_code: Option<i16>) {
    if let Some(attempt) = attempts.last_mut() {
        attempt.failure.get_or_insert(AttemptFailure { event, error_code });
    }
}

/// The sequence diagram's row for a frame, which has its connection, its receiver and its timing.
pub(super) fn frame_row<'a>(cx: &Context<'a>, frame: FrameId) -> Option<&'a FrameRow> {
    cx.diagram().frame(cx.diagram().row_of_frame(frame)?)
}

impl Attempt<'_> {
    pub(super) fn has_failed(&self) -> bool {
        self.failure.is_some()
    }

    /// The step to blame for this attempt. If the producer retried it or gave up, that is the fault before that moment,
    /// or else the error itself. Otherwise it is the fault that affected the request up to event `until`.
    pub(super) fn step_to_blame(&self, cx: &Context<'_>, until: u64) -> Option<CausalStep> {
        let Some(AttemptFailure { event, error_code }) = self.failure else { return self.last_fault(cx, until) };
        // An expired batch is reported as a timeout.
        let error = NamedError(error_code.unwrap_or(ErrorCode::REQUEST_TIMED_OUT.0));
        let fault = self.last_fault(cx, event.id.ordinal);
        Some(fault.unwrap_or_else(|| cx.step(event, CausalEvent::RequestFailed { error })))
    }

    /// The fault that affected the request, up to event `until`. It is the last frame fault that has held up, cut off,
    /// repeated or failed the request. Without one, it is the last outage of the producer, the broker or the network
    /// between them.
    pub(super) fn last_fault(&self, cx: &Context<'_>, until: u64) -> Option<CausalStep> {
        let request = frame_row(cx, self.frame)?;
        let broker = cx.diagram().lanes.get(request.to)?.process;

        let events = cx.events().take_while(|event| event.id.ordinal <= until);
        let last_frame_fault = events
            .filter(|event| self.is_affected_by_frame_fault(cx, request, event))
            .last();
        cx.fault_step(last_frame_fault.or_else(|| self.last_outage(cx, broker, until))?)
    }

    /// Whether `event` is a fault of a frame that affects this attempt. `request` is the attempt's own frame.
    fn is_affected_by_frame_fault(&self, cx: &Context<'_>, request: &FrameRow, event: &Event) -> bool {
        let EventKind::Fault(Fault::Frame { write: target, action }) = event.what else { return false };
        let Some(target_row) = frame_row(cx, target) else { return false };
        if target_row.conn != request.conn {
            return false;
        }

        match action {
            // A held frame delays the frames behind it, until it arrives.
            FrameAction::Hold(_) => target_row.end_us >= request.sent_us,
            FrameAction::CutBefore(_) | FrameAction::CutAfter(_) => true,
            FrameAction::SendAgain | FrameAction::Error(_) => target == self.frame,
        }
    }

    /// The last fault of the producer, the broker or the network between them that was in effect at some time from the
    /// request to event `until`.
    fn last_outage<'run>(&self, cx: &Context<'run>, broker: ProcessId, until: u64) -> Option<&'run Event> {
        let is_endpoint = |process| process == broker || process == self.producer;
        let affects_endpoints =
            |fault: &Fault| fault.process().is_some_and(is_endpoint) || cuts_link_between(fault, self.producer, broker);
        let faults = cx.faults_in_effect(self.frame.ordinal, until);
        Some(faults.iter().rfind(|active| affects_endpoints(&active.fault))?.event)
    }
}
