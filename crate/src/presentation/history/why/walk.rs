//! Builds the chain of events that led to a record's append, callback or lost request.
//!
//! Each event of the simulator knows the events that caused it. A [`Walk`] follows those causes backwards to the
//! record's `send` call, and makes a [`CausalStep`] of each event on the way that concerns the record. So each chain is
//! listed effect first and cause last, for example: appended, request delivered, request sent, `send` called.
//!
//! The page draws a step in a *lane*, which is the column of one process in the sequence diagram.

use super::context::Context;
use super::{CausalEvent, CausalStep};
use crate::basics::ordered::BTreeSet;
use crate::presentation::history::accumulated::TrackedSend;
use crate::presentation::history::diagram::{Diagram, FrameRow, RecordTrace};
use crate::protocol::node::{EffectKind, EventId, Input, Note, Reply};
use crate::simulator::sim::{Event, EventKind, FrameLossReason, causes};

/// A path of causes is given up after this many events in a row that do not concern the record.
const EVENTS_WITHOUT_STEP_MAX: u32 = 8;

/// The steps of the record that this send has produced.
pub(super) fn steps_of_record(cx: &Context<'_>, send_id: usize) -> Vec<CausalStep> {
    let is_from_real_client = |send: &&TrackedSend| send.observed_id.is_some();
    match cx.observer.history.sends.get(send_id).filter(is_from_real_client) {
        Some(send) => steps_of_real_client(cx, send.original_id),
        None => steps_of_send(cx, send_id),
    }
}

/// Whether the steps from [`steps_of_record`] are those of a record whose last request was lost. Such a loss is the
/// final effect of its chain, so it is listed first.
pub(super) fn starts_at_lost_request(steps: &[CausalStep]) -> bool {
    steps
        .first()
        .is_some_and(|step| matches!(step.what, CausalEvent::FrameLost | CausalEvent::FrameCut))
}

/// The steps of a record from a real client, which is a program outside the simulator.
///
/// Such a record can have several sends. For example, it fails on partition 0 as send 4, and is retried on partition 1
/// as send 7. Both have the `original_id` 4, and this lists the steps of send 7 and then those of send 4.
fn steps_of_real_client(cx: &Context<'_>, original_id: usize) -> Vec<CausalStep> {
    let newest_first = cx.observer.history.sends.retained().iter().rev();

    let mut steps = Vec::new();
    for send in newest_first.filter(|send| send.original_id == original_id) {
        let is_retry = send.id != original_id;
        for step in steps_of_send(cx, send.id) {
            match step.what {
                // One of the sends gives the record its result. The others are extra, so their failures are hidden.
                CausalEvent::Failed { .. } if send.is_extra_attempt => {}
                // Requests do not show whether the client library has retried or the application has called `send`
                // again. `SentByApplication` stands for both, and the page words it as "retried the record".
                CausalEvent::SendCalled { .. } if is_retry => {
                    steps.push(CausalStep { what: CausalEvent::SentByApplication, ..step })
                }
                _ => steps.push(step),
            }
        }
    }
    steps
}

/// The steps of one send. The walk starts at the loss of its last request, if it was never appended, then at each of
/// its appends from the newest to the oldest, and then at its callback.
fn steps_of_send(cx: &Context<'_>, send_id: usize) -> Vec<CausalStep> {
    let diagram = cx.diagram();
    let Some(record) = diagram.record(send_id) else { return Vec::new() };

    let mut start_events = Vec::new();
    if record.appends.is_empty() {
        start_events.extend(record.frame_lost_in);
    }
    start_events.extend(record.appends.iter().rev().map(|append| append.event));
    start_events.extend(record.failed.as_ref().map(|failed| failed.event));
    start_events.extend(record.ok.map(|ok| ok.event));

    let mut walk = Walk { cx, diagram, record, send_id, visited: BTreeSet::new(), steps: Vec::new() };
    for start in start_events {
        if let Some(event) = cx.event(start) {
            walk.visit(event.id, 0);
        }
    }
    walk.steps
}

/// A depth-first search through the causes of events.
struct Walk<'cx, 'run> {
    cx: &'cx Context<'run>,
    diagram: &'run Diagram,
    record: &'run RecordTrace,
    /// The id of the send, which the page also uses as the id of its record.
    send_id: usize,
    visited: BTreeSet<EventId>,
    steps: Vec<CausalStep>,
}

impl Walk<'_, '_> {
    /// Adds the steps of an event and of its causes. `events_without_step` counts along the path since its last step.
    fn visit(&mut self, id: EventId, events_without_step: u32) {
        if !self.visited.insert(id) {
            return;
        }

        let cx = self.cx;
        let Some(event) = cx.event(id.ordinal) else { return };
        let steps = self.steps_of_event(event);
        let has_reached_send_call = steps
            .iter()
            .any(|step| matches!(step.what, CausalEvent::SendCalled { .. }));
        let events_without_step = if steps.is_empty() { events_without_step + 1 } else { 0 };
        self.steps.extend(steps);
        if has_reached_send_call || events_without_step > EVENTS_WITHOUT_STEP_MAX {
            return;
        }

        for cause in causes(cx, event, |effect| self.effect_concerns_record(event, effect)) {
            if cx
                .event(cause.ordinal)
                .is_some_and(|cause_event| self.should_follow(event, cause_event))
            {
                self.visit(cause, events_without_step);
            }
        }
    }

    fn should_follow(&self, event: &Event, cause: &Event) -> bool {
        // Events before t = 0 only start the cluster.
        if self.cx.time_us(cause) < 0 {
            return false;
        }

        // The cause of a fault is followed only if it is another fault.
        let is_fault = |event: &Event| matches!(event.what, EventKind::Fault(_));
        !is_fault(event) || is_fault(cause)
    }

    fn lane_of(&self, event: &Event) -> Option<usize> {
        event.process().and_then(|process| self.cx.lane(process))
    }

    /// Whether the record's producer has handled the event.
    fn is_in_producer(&self, event: &Event) -> bool {
        self.lane_of(event) == Some(self.record.lane)
    }

    /// Whether an effect is the record's callback, or the append of its batch.
    fn effect_concerns_record(&self, event: &Event, effect: &EffectKind) -> bool {
        match effect {
            // Each client numbers its own calls, so the number alone does not identify the send.
            EffectKind::Reply(call, Reply::Acked(_) | Reply::Failed(_) | Reply::Threw(_)) => {
                self.is_in_producer(event) && *call == self.record.call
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

    /// The steps of one event. As in the whole chain, effects are listed first, and the event's call or input last.
    fn steps_of_event(&self, event: &Event) -> Vec<CausalStep> {
        let mut steps = self.callback_steps(event);
        match &event.what {
            EventKind::Lost { write, why, .. } => {
                let what = if *why == FrameLossReason::Cut { CausalEvent::FrameCut } else { CausalEvent::FrameLost };
                steps.push(self.frame_step(event, what, self.diagram.row_sent_by(*write)));
            }
            EventKind::Fault(_) => steps.extend(self.cx.fault_step(event)),
            EventKind::Handled { input, effects, .. } => {
                for effect in effects {
                    steps.extend(self.effect_step(event, &effect.kind));
                }
                steps.extend(self.sent_request_step(event));
                if event.id.ordinal == self.record.sent_in {
                    steps.push(
                        self.cx
                            .step(event, CausalEvent::SendCalled { record_id: Some(self.send_id) }),
                    );
                }
                steps.extend(self.input_step(event, input));
            }
            _ => {}
        }
        steps
    }

    /// The steps of the record's callback, if that runs in this event.
    fn callback_steps(&self, event: &Event) -> Vec<CausalStep> {
        let mut steps = Vec::new();
        if let Some(ok) = self.record.ok
            && ok.event == event.id.ordinal
        {
            let offset = (ok.offset >= 0).then_some(ok.offset);
            steps.push(
                self.cx
                    .step(event, CausalEvent::Ok { record_id: self.send_id, offset }),
            );
        }
        if let Some(failed) = &self.record.failed
            && failed.event == event.id.ordinal
        {
            let exception = failed.exception.to_string();
            steps.push(
                self.cx
                    .step(event, CausalEvent::Failed { record_id: self.send_id, exception }),
            );
        }
        steps
    }

    /// The step of an effect that appends the record, or that tells why the producer has not delivered it.
    fn effect_step(&self, event: &Event, effect: &EffectKind) -> Option<CausalStep> {
        let what = match effect {
            EffectKind::Note(Note::BatchExpired { records, age_ms, .. }) if self.is_in_producer(event) => {
                CausalEvent::Timeout { records: *records, ms: *age_ms }
            }
            EffectKind::Note(Note::WaitingForMetadata { call, .. })
                if self.is_in_producer(event) && *call == self.record.call =>
            {
                CausalEvent::WaitingForMetadata { record_id: self.send_id }
            }
            _ => self.as_append(effect)?,
        };
        Some(self.cx.step(event, what))
    }

    /// The step of the frame that this event sent with the record in it, if it sent one.
    fn sent_request_step(&self, event: &Event) -> Option<CausalStep> {
        let mut frames = self.diagram.numbered_frames();
        let (row, _) =
            frames.find(|(_, frame)| frame.sent_in == event.id.ordinal && self.frame_carries_record(frame))?;
        Some(self.frame_step(event, CausalEvent::FrameSent, Some(row)))
    }

    /// The step of an input which reports that a frame with the record, or its response, was written or received.
    fn input_step(&self, event: &Event, input: &Input) -> Option<CausalStep> {
        let what = match input {
            Input::Written { .. } => CausalEvent::Written,
            Input::Bytes { .. } => CausalEvent::FrameDelivered,
            _ => return None,
        };

        let row = self.diagram.row_sent_by(event.cause?)?;
        let frame = self.diagram.frame(row)?;
        let concerns_record = self.frame_carries_record(frame)
            || self
                .diagram
                .request_of(frame)
                .is_some_and(|request| self.frame_carries_record(request));
        concerns_record.then(|| self.frame_step(event, what, Some(row)))
    }

    fn frame_carries_record(&self, frame: &FrameRow) -> bool {
        frame
            .sim_frame
            .is_some_and(|index| self.record.carried_by.contains(&index))
    }

    /// A step about the frame in this row of the diagram. If no process handled the event, as for a lost frame, the
    /// step is in the receiver's lane.
    fn frame_step(&self, event: &Event, what: CausalEvent, row: Option<usize>) -> CausalStep {
        let lane = self.lane_of(event).or_else(|| self.cx.receiver_lane(row?));
        CausalStep { lane, frame: row, ..self.cx.step(event, what) }
    }
}
