//! Builds the chain of events that led to a record's append, callback or lost request.
//!
//! Each event of the simulator knows the events that caused it. A [`Walk`] follows those causes backwards to the
//! record's `send` call, and makes a link of each event on the way that concerns the record. A *link* is one step of
//! the explanation. It is drawn in a *lane*, which is the column of one process in the sequence diagram.

use super::past::Past;
use super::{Link, LinkEvent};
use crate::basics::ordered::BTreeSet;
use crate::presentation::history::story::{FrameRow, RecordStory, Story};
use crate::protocol::node::{EffectKind, EventId, Input, Note, Reply};
use crate::simulator::sim::{Event, EventKind, Events, LostWhy, causes};

/// The most consecutive causes without a link that are followed on one path.
const UNRELATED_CAUSES_MAX: u32 = 8;

struct Walk<'b, 'a> {
    past: &'b Past<'a>,
    story: &'a Story,
    record: &'a RecordStory,
    /// The id of the record, which is also that of its send.
    record_id: usize,
    visited: BTreeSet<EventId>,
    links: Vec<Link>,
}

/// The links of a send, and of the other sends in which a real client tried the same record.
pub(super) fn of_record(past: &Past<'_>, record_id: usize) -> Vec<Link> {
    let sends = &past.observer.history.sends;
    let send_of_real_client = sends.get(record_id).filter(|send| send.observed_id.is_some());
    let Some(queried) = send_of_real_client else { return of_send(past, record_id) };

    let mut links = Vec::new();
    let attempts = sends
        .recent()
        .iter()
        .rev()
        .filter(|send| send.original == queried.original);
    for send in attempts {
        for link in of_send(past, send.id) {
            match link.what {
                // The failure of one attempt is not the record's result if another attempt represents the record.
                LinkEvent::Failed { .. } if send.is_extra_attempt => {}
                LinkEvent::SendCalled { .. } if send.id != send.original => {
                    links.push(Link { what: LinkEvent::SentByApplication, ..link })
                }
                _ => links.push(link),
            }
        }
    }
    links
}

/// The links of one send. The walk starts at the loss of its last request, if it was never appended, then at each of
/// its appends, and then at its callback.
fn of_send(past: &Past<'_>, record_id: usize) -> Vec<Link> {
    let story = past.story();
    let Some(record) = story.record(record_id) else { return Vec::new() };

    let mut start_events = Vec::new();
    if record.landings.is_empty() {
        start_events.extend(record.lost);
    }
    start_events.extend(record.landings.iter().rev().map(|landing| landing.event));
    start_events.extend(record.failed.as_ref().map(|(event, _)| *event));
    start_events.extend(record.ok.map(|(event, _)| event));

    let mut walk = Walk { past, story, record, record_id, visited: BTreeSet::new(), links: Vec::new() };
    for start in start_events {
        if let Some(event) = past.event(start) {
            walk.visit(event.id, 0);
        }
    }
    walk.links
}

impl Walk<'_, '_> {
    /// Adds the links of an event and of its causes. `unrelated` is the number of events without a link that this path
    /// has passed since its last link.
    fn visit(&mut self, id: EventId, unrelated: u32) {
        if !self.visited.insert(id) {
            return;
        }

        let past = self.past;
        let Some(event) = past.get(id) else { return };
        let count_before = self.links.len();
        self.add_links(event);
        let added = self.links.get(count_before..).unwrap_or_default();
        let has_reached_call = added
            .iter()
            .any(|link| matches!(link.what, LinkEvent::SendCalled { .. }));
        if has_reached_call {
            return;
        }

        let unrelated = if added.is_empty() { unrelated + 1 } else { 0 };
        if unrelated > UNRELATED_CAUSES_MAX {
            return;
        }

        let is_fault = |event: &Event| matches!(event.what, EventKind::Fault(_));
        for cause in causes(past, event, |effect| self.is_about_record(effect)) {
            let Some(cause_event) = past.get(cause) else { continue };
            let is_in_warm_up = past.at(cause_event) < 0;
            // The cause of a fault is followed only if it is another fault.
            let leaves_faults = is_fault(event) && !is_fault(cause_event);
            if is_in_warm_up || leaves_faults {
                continue;
            }
            self.visit(cause, unrelated);
        }
    }

    /// Whether an effect is about the record: its callback, or the batch that brought it into the log.
    fn is_about_record(&self, effect: &EffectKind) -> bool {
        match effect {
            EffectKind::Reply(call, Reply::Acked(_) | Reply::Failed(_) | Reply::Threw(_)) => *call == self.record.call,
            _ => self.appended_link_event(effect).is_some(),
        }
    }

    /// The link event of an effect that appends the record.
    fn appended_link_event(&self, effect: &EffectKind) -> Option<LinkEvent> {
        let EffectKind::Note(Note::Appended { partition, base_offset, last_offset, .. }) = effect else { return None };
        let index = self.record.partition?;
        let shown = self.story.partitions.get(index)?;
        if shown.topic != partition.topic || shown.partition != partition.partition {
            return None;
        }

        let mut offsets = self.record.landings.iter().map(|landing| landing.offset);
        let offset = offsets.find(|offset| (*base_offset..=*last_offset).contains(offset))?;
        Some(LinkEvent::Appended { offset, partition_index: index })
    }

    /// Adds the links of one event, the latest effect first.
    fn add_links(&mut self, event: &Event) {
        let lane = event.process().and_then(|process| self.past.lane(process));
        self.link_callback(event, lane);

        match &event.what {
            EventKind::Lost { write, why, .. } => {
                let what = if *why == LostWhy::Cut { LinkEvent::FrameCut } else { LinkEvent::FrameLost };
                self.link(event, lane, what, self.story.frame_written(*write));
            }
            EventKind::Fault(_) => self.links.extend(self.past.fault(event)),
            EventKind::Handled { input, effects, .. } => {
                for effect in effects {
                    self.link_effect(event, lane, &effect.kind);
                }
                self.link_sent_frame(event, lane);
                if event.id.ordinal == self.record.sent {
                    self.link(event, lane, LinkEvent::SendCalled { record_id: Some(self.record_id) }, None);
                }
                // The input comes last, because it caused the event's effects.
                self.link_input(event, lane, input);
            }
            _ => {}
        }
    }

    /// Adds the link of the record's callback, if that runs in this event.
    fn link_callback(&mut self, event: &Event, lane: Option<usize>) {
        let record_id = self.record_id;
        if let Some((acknowledged_in, offset)) = self.record.ok
            && acknowledged_in == event.id.ordinal
        {
            self.link(event, lane, LinkEvent::Ok { record_id, offset: (offset >= 0).then_some(offset) }, None);
        }
        if let Some((failed_in, exception)) = &self.record.failed
            && *failed_in == event.id.ordinal
        {
            let exception = exception.to_string();
            self.link(event, lane, LinkEvent::Failed { record_id, exception }, None);
        }
    }

    /// Adds the link of an effect that appends the record, or that tells why the producer has not delivered it.
    fn link_effect(&mut self, event: &Event, lane: Option<usize>, effect: &EffectKind) {
        let is_sender = lane == Some(self.record.lane);
        let what = match effect {
            EffectKind::Note(Note::BatchExpired { records, age_ms, .. }) if is_sender => {
                Some(LinkEvent::Timeout { records: *records, ms: *age_ms })
            }
            EffectKind::Note(Note::WaitingForMetadata { call, .. }) if *call == self.record.call => {
                Some(LinkEvent::WaitingForMetadata { record_id: self.record_id })
            }
            _ => self.appended_link_event(effect),
        };
        if let Some(what) = what {
            self.link(event, lane, what, None);
        }
    }

    /// Adds the link of an input which reports that a frame with the record, or its response, was written or received.
    fn link_input(&mut self, event: &Event, lane: Option<usize>, input: &Input) {
        let what = match input {
            Input::Written { .. } => LinkEvent::Written,
            Input::Bytes { .. } => LinkEvent::FrameDelivered,
            _ => return,
        };
        let frame = event.cause.and_then(|write| self.story.frame_written(write));
        if let Some(frame) = frame.filter(|frame| self.concerns(*frame)) {
            self.link(event, lane, what, Some(frame));
        }
    }

    fn carries(&self, frame: &FrameRow) -> bool {
        let (first, last) = frame.records;
        (first..=last).contains(&(self.record_id as i64))
    }

    /// Whether a frame carries the record, or is the response to one that does.
    fn concerns(&self, frame: usize) -> bool {
        let Some(frame) = self.story.frame(frame) else { return false };
        self.carries(frame)
            || self
                .story
                .request_of(frame)
                .is_some_and(|request| self.carries(request))
    }

    /// Adds the link of the frame that this event sent with the record in it, if it sent one.
    fn link_sent_frame(&mut self, event: &Event, lane: Option<usize>) {
        let carries = |frame: &FrameRow| frame.event == event.id.ordinal && self.carries(frame);
        let frame = self
            .story
            .numbered_frames()
            .find(|(_, frame)| carries(frame))
            .map(|(id, _)| id);
        if frame.is_some() {
            self.link(event, lane, LinkEvent::FrameSent, frame);
        }
    }

    /// Adds a link. If no process handled the event, as for a lost frame, the link's lane is the frame's destination.
    fn link(&mut self, event: &Event, lane: Option<usize>, what: LinkEvent, frame: Option<usize>) {
        let lane = lane.or_else(|| Some(self.story.frame(frame?)?.to));
        self.links.push(Link { lane, frame, ..self.past.link(event, what) });
    }
}
