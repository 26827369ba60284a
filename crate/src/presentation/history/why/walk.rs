//! Builds the chain of events that led to a record's append, callback or lost request.
//!
//! Each event of the simulator knows the events that caused it. A [`Walk`] follows those causes backwards to the
//! record's `send` call, and makes a step of each event on the way that concerns the record. A [`CausalStep`] is drawn
//! in the lane of its process (see `diagram`).

use super::context::Context;
use super::{CausalEvent, CausalStep};
use crate::basics::ordered::BTreeSet;
use crate::presentation::history::diagram::{Diagram, FrameRow, RecordTrace};
use crate::protocol::node::{EffectKind, EventId, Input, Note, Reply};
use crate::simulator::sim::{Event, EventKind, Events, FrameLossReason, causes};

/// The most consecutive causes without a step that are followed on one path.
const UNRELATED_CAUSES_MAX: u32 = 8;

struct Walk<'b, 'a> {
    cx: &'b Context<'a>,
    diagram: &'a Diagram,
    record: &'a RecordTrace,
    /// The id of the record, which is also that of its send.
    record_id: usize,
    visited: BTreeSet<EventId>,
    steps: Vec<CausalStep>,
}

/// The steps of a send, and of the other sends in which a real client tried the same record.
///
/// A real client is known only by its frames, so each of its attempts is a send of its own, with an `observed_id`. All
/// attempts of one record share an `original`, which is the first. One attempt stands for the record in the picture,
/// and the others are "extra".
pub(super) fn of_record(cx: &Context<'_>, record_id: usize) -> Vec<CausalStep> {
    let sends = &cx.observer.history.sends;
    let send_of_real_client = sends.get(record_id).filter(|send| send.observed_id.is_some());
    let Some(queried) = send_of_real_client else { return of_send(cx, record_id) };

    let mut steps = Vec::new();
    let attempts = sends
        .retained()
        .iter()
        .rev()
        .filter(|send| send.original_id == queried.original_id);
    for send in attempts {
        for step in of_send(cx, send.id) {
            match step.what {
                // The failure of one attempt is not the record's result if another attempt represents the record.
                CausalEvent::Failed { .. } if send.is_extra_attempt => {}
                CausalEvent::SendCalled { .. } if send.id != send.original_id => {
                    steps.push(CausalStep { what: CausalEvent::SentByApplication, ..step })
                }
                _ => steps.push(step),
            }
        }
    }
    steps
}

/// The steps of one send. The walk starts at the loss of its last request, if it was never appended, then at each of
/// its appends, and then at its callback.
fn of_send(cx: &Context<'_>, record_id: usize) -> Vec<CausalStep> {
    let diagram = cx.diagram();
    let Some(record) = diagram.record(record_id) else { return Vec::new() };

    let mut start_events = Vec::new();
    if record.appends.is_empty() {
        start_events.extend(record.frame_lost_in);
    }
    start_events.extend(record.appends.iter().rev().map(|append| append.event));
    start_events.extend(record.failed.as_ref().map(|failed| failed.event));
    start_events.extend(record.ok.map(|ok| ok.event));

    let mut walk = Walk { cx, diagram, record, record_id, visited: BTreeSet::new(), steps: Vec::new() };
    for start in start_events {
        if let Some(event) = cx.event(start) {
            walk.visit(event.id, 0);
        }
    }
    walk.steps
}

impl Walk<'_, '_> {
    /// Adds the steps of an event and of its causes. `unrelated` is the number of events without a step that this path
    /// has passed since its last step.
    fn visit(&mut self, id: EventId, unrelated: u32) {
        if !self.visited.insert(id) {
            return;
        }

        let cx = self.cx;
        let Some(event) = cx.get(id) else { return };
        let count_before = self.steps.len();
        self.add_steps(event);
        let added = self.steps.get(count_before..).unwrap_or_default();
        let has_reached_call = added
            .iter()
            .any(|step| matches!(step.what, CausalEvent::SendCalled { .. }));
        if has_reached_call {
            return;
        }

        let unrelated = if added.is_empty() { unrelated + 1 } else { 0 };
        if unrelated > UNRELATED_CAUSES_MAX {
            return;
        }

        let is_fault = |event: &Event| matches!(event.what, EventKind::Fault(_));
        for cause in causes(cx, event, |effect| self.is_about_record(event, effect)) {
            let Some(cause_event) = cx.get(cause) else { continue };
            let is_in_warm_up = cx.at(cause_event) < 0;
            // The cause of a fault is followed only if it is another fault.
            let leaves_faults = is_fault(event) && !is_fault(cause_event);
            if is_in_warm_up || leaves_faults {
                continue;
            }
            self.visit(cause, unrelated);
        }
    }

    /// Whether an effect is about the record: its callback, or the batch that brought it into the log.
    fn is_about_record(&self, event: &Event, effect: &EffectKind) -> bool {
        // Each client numbers its own calls.
        let is_sender = event.process().and_then(|process| self.cx.lane(process)) == Some(self.record.lane);
        match effect {
            EffectKind::Reply(call, Reply::Acked(_) | Reply::Failed(_) | Reply::Threw(_)) => {
                is_sender && *call == self.record.call
            }
            _ => self.as_append(effect).is_some(),
        }
    }

    /// The content of the step for an effect that appends the record.
    fn as_append(&self, effect: &EffectKind) -> Option<CausalEvent> {
        let EffectKind::Note(Note::Appended { partition, base_offset, last_offset, .. }) = effect else { return None };
        let index = self.record.partition?;
        let shown = self.diagram.partitions.get(index)?;
        if shown.topic != partition.topic || shown.partition != partition.partition {
            return None;
        }

        let mut offsets = self.record.appends.iter().map(|append| append.offset);
        let offset = offsets.find(|offset| (*base_offset..=*last_offset).contains(offset))?;
        Some(CausalEvent::Appended { offset, partition_index: index })
    }

    /// Adds the steps of one event, the latest effect first.
    fn add_steps(&mut self, event: &Event) {
        let lane = event.process().and_then(|process| self.cx.lane(process));
        self.add_callback_step(event, lane);

        match &event.what {
            EventKind::Lost { write, why, .. } => {
                let what = if *why == FrameLossReason::Cut { CausalEvent::FrameCut } else { CausalEvent::FrameLost };
                self.add_step(event, lane, what, self.diagram.frame_id_by_cause(*write));
            }
            EventKind::Fault(_) => self.steps.extend(self.cx.fault_step(event)),
            EventKind::Handled { input, effects, .. } => {
                for effect in effects {
                    self.add_effect_step(event, lane, &effect.kind);
                }
                self.add_sent_frame_step(event, lane);
                if event.id.ordinal == self.record.sent_in {
                    self.add_step(event, lane, CausalEvent::SendCalled { record_id: Some(self.record_id) }, None);
                }
                // The input comes last, because it caused the event's effects.
                self.add_input_step(event, lane, input);
            }
            _ => {}
        }
    }

    /// Adds the step of the record's callback, if that runs in this event.
    fn add_callback_step(&mut self, event: &Event, lane: Option<usize>) {
        let record_id = self.record_id;
        if let Some(ok) = self.record.ok
            && ok.event == event.id.ordinal
        {
            let offset = (ok.offset >= 0).then_some(ok.offset);
            self.add_step(event, lane, CausalEvent::Ok { record_id, offset }, None);
        }
        if let Some(failed) = &self.record.failed
            && failed.event == event.id.ordinal
        {
            let exception = failed.exception.to_string();
            self.add_step(event, lane, CausalEvent::Failed { record_id, exception }, None);
        }
    }

    /// Adds the step of an effect that appends the record, or that tells why the producer has not delivered it.
    fn add_effect_step(&mut self, event: &Event, lane: Option<usize>, effect: &EffectKind) {
        let is_sender = lane == Some(self.record.lane);
        let what = match effect {
            EffectKind::Note(Note::BatchExpired { records, age_ms, .. }) if is_sender => {
                Some(CausalEvent::Timeout { records: *records, ms: *age_ms })
            }
            EffectKind::Note(Note::WaitingForMetadata { call, .. }) if is_sender && *call == self.record.call => {
                Some(CausalEvent::WaitingForMetadata { record_id: self.record_id })
            }
            _ => self.as_append(effect),
        };
        if let Some(what) = what {
            self.add_step(event, lane, what, None);
        }
    }

    /// Adds the step of an input which reports that a frame with the record, or its response, was written or received.
    fn add_input_step(&mut self, event: &Event, lane: Option<usize>, input: &Input) {
        let what = match input {
            Input::Written { .. } => CausalEvent::Written,
            Input::Bytes { .. } => CausalEvent::FrameDelivered,
            _ => return,
        };
        let frame = event.cause.and_then(|write| self.diagram.frame_id_by_cause(write));
        if let Some(frame) = frame.filter(|frame| self.concerns(*frame)) {
            self.add_step(event, lane, what, Some(frame));
        }
    }

    fn carries(&self, frame: &FrameRow) -> bool {
        frame
            .sim_frame
            .is_some_and(|index| self.record.carried_by.contains(&index))
    }

    /// Whether a frame carries the record, or is the response to one that does.
    fn concerns(&self, frame: usize) -> bool {
        let Some(frame) = self.diagram.frame(frame) else { return false };
        self.carries(frame)
            || self
                .diagram
                .request_of(frame)
                .is_some_and(|request| self.carries(request))
    }

    /// Adds the step of the frame that this event sent with the record in it, if it sent one.
    fn add_sent_frame_step(&mut self, event: &Event, lane: Option<usize>) {
        let carries = |frame: &FrameRow| frame.sent_in == event.id.ordinal && self.carries(frame);
        let frame = self
            .diagram
            .numbered_frames()
            .find(|(_, frame)| carries(frame))
            .map(|(id, _)| id);
        if frame.is_some() {
            self.add_step(event, lane, CausalEvent::FrameSent, frame);
        }
    }

    /// Adds a step. If no process handled the event, as for a lost frame, the step's lane is the frame's destination.
    fn add_step(&mut self, event: &Event, lane: Option<usize>, what: CausalEvent, frame: Option<usize>) {
        let lane = lane.or_else(|| Some(self.diagram.frame(frame?)?.to));
        self.steps
            .push(CausalStep { lane, frame, ..self.cx.step(event, what) });
    }
}
