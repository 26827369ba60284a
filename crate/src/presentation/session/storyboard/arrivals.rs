//! Chooses the requests and responses that a narration step draws, and rates how much each matters to the reader.
//!
//! Most frames are routine, such as heartbeats and empty fetches. A frame is drawn if it carries records or an error,
//! or if its arrival has a visible effect. The run's sequence diagram records such effects as *marks* on the event of
//! the arrival, such as "appended" or "truncated", and flags routine frames and marks as `background`.

use super::StepContext;
use super::carried_records::{CarriedRecords, record_view};
use super::changes::Importance;
use super::messages::{Arrival, MessageKind, ShotMessage};
use crate::basics::sorting::SharedSort;
use crate::presentation::history::accumulated::TrackedSend;
use crate::presentation::history::diagram::{FrameKind, FrameOutcome, FrameRow, MarkRow};
use crate::protocol::wire::messages::end_txn::EndTxnRequest;
use crate::protocol::wire::{ApiKey, ErrorCode, RequestFrame, tree};
use crate::simulator::experiment::Detail;
use crate::simulator::script::MarkKind;
use crate::simulator::sim::EventKind;

/// A frame that takes this long was held, or its receiver was paused.
const DELAY_US_MIN: i64 = 1_000_000;

/// The messages to draw, in the order of the events in which they arrive.
pub(super) fn find(step: &StepContext<'_>) -> Vec<Arrival> {
    let frames = step.diagram.frames.iter();
    let mut arrivals: Vec<Arrival> = frames
        .filter_map(|frame| ArrivingFrame::new(step, frame)?.to_arrival())
        .collect();
    arrivals.shared_sort_by_key(|arrival| arrival.event);
    arrivals
}

/// A frame that arrives or is lost during a step.
struct ArrivingFrame<'a> {
    step: &'a StepContext<'a>,
    frame: &'a FrameRow,
    /// The event in which the frame arrives or is lost.
    event: u64,
    delivery: Delivery,
    api: ApiKey,
    is_response: bool,
}

#[derive(Clone, Copy)]
enum Delivery {
    Delivered,
    Lost,
    /// The frame has reached the socket of a paused broker.
    Unread,
}

impl<'a> ArrivingFrame<'a> {
    /// Returns `None` unless the frame is a request or response that arrives or is lost during the step.
    fn new(step: &'a StepContext<'a>, frame: &'a FrameRow) -> Option<ArrivingFrame<'a>> {
        let is_tcp_control_segment = frame.sending_effect().is_none();
        if is_tcp_control_segment {
            return None;
        }

        let (delivery, event) = delivery_of(step, frame)?;
        if !step.ordinals.contains(&event) {
            return None;
        }

        let is_response = frame.kind == FrameKind::Response;
        Some(ArrivingFrame { step, frame, event, delivery, api: ApiKey(frame.api_key), is_response })
    }

    /// The frame as a message to draw, or `None` if it is not drawn.
    fn to_arrival(&self) -> Option<Arrival> {
        let ArrivingFrame { step, frame, event, api, is_response, .. } = *self;
        let is_lost = self.is_lost();
        let from = step.card_name(frame.from)?;
        let to = step.card_name(frame.to)?;

        let records = CarriedRecords::of(step, frame, event);
        let base_importance = self.base_importance(&records)?;
        let error_code = if is_response && !is_lost { error_of(step, frame) } else { None };
        if error_code.is_some_and(is_routine_error) {
            return None;
        }

        let error = error_code.map(ErrorCode::name);
        let acknowledgement = records.acknowledgement();
        let sends = records.sends(step, frame);
        let mut message = ShotMessage {
            from: from.to_owned(),
            to: to.to_owned(),
            api: api.name(),
            is_response,
            records: Vec::new(),
            more_records: 0,
            acknowledgement,
            ending: self.transaction_ending(),
            delay_us: self.notable_delay_us(),
            error,
            is_lost,
            is_unread: matches!(self.delivery, Delivery::Unread),
            is_background: !self.is_in_focus() && !is_lost && error.is_none() && sends.is_empty(),
        };
        for send in &sends {
            message.add_record(record_view(send));
        }

        let is_success = is_response && !is_lost && error.is_none();
        let appends = sends.iter().filter_map(|send| last_append(send, frame.sent_in));
        let is_between_brokers = !step.is_client(frame.from) && !step.is_client(frame.to);
        Some(Arrival {
            event,
            importance: self.raise_importance(base_importance, &message),
            message,
            kind: MessageKind { api, is_response, error, is_lost, is_between_brokers },
            sent_in: frame.sent_in,
            first_append_in: if is_success { appends.min() } else { None },
        })
    }

    // --- whether the frame is drawn ---

    /// The least importance that the frame has, or `None` if it is not drawn.
    fn base_importance(&self, records: &CarriedRecords) -> Option<Importance> {
        if self.is_lost() {
            // A lost heartbeat or fetch is simply repeated, so it matters only if it has a share consumer's records.
            let is_drawn = matches!(records, CarriedRecords::Share(_)) || (self.is_in_focus() && !self.is_periodic());
            return is_drawn.then_some(Importance::Disruption);
        }

        let delivers_records = matches!(records, CarriedRecords::Share(_) | CarriedRecords::Fetched { .. });
        let is_shown_vote = self.api == ApiKey::VOTE && self.step.presentation.shows(Detail::Quorum);
        if delivers_records || is_shown_vote {
            Some(Importance::Progress)
        } else if self.is_response {
            self.response_importance()
        } else {
            self.request_importance()
        }
    }

    fn request_importance(&self) -> Option<Importance> {
        match self.api {
            ApiKey::SHARE_FETCH => None,
            ApiKey::FETCH => {
                // A follower's fetch is drawn if it moves the high watermark, unless it only serves a coordinator.
                let is_drawn = self.has_mark(MarkKind::HighWatermark) && !self.completes_coordinator_write();
                is_drawn.then_some(Importance::Progress)
            }
            // `frame.background` is ignored for a periodic request, because that flag depends on the response, which
            // may come after the step.
            _ if self.is_periodic() => self.has_effect().then_some(Importance::Minor),
            _ => (self.has_effect() || !self.frame.background).then_some(Importance::Minor),
        }
    }

    /// The importance of a response that delivers no records.
    fn response_importance(&self) -> Option<Importance> {
        let goes_to_broker = !self.step.is_client(self.frame.to);
        match self.api {
            ApiKey::SHARE_FETCH | ApiKey::SHARE_ACKNOWLEDGE => {
                let has_error = error_of(self.step, self.frame).is_some();
                has_error.then_some(Importance::Disruption)
            }
            ApiKey::FETCH if goes_to_broker => self.has_mark(MarkKind::Truncated).then_some(Importance::Minor),
            _ => (self.has_effect() || !self.frame.background).then_some(Importance::Minor),
        }
    }

    fn raise_importance(&self, base: Importance, message: &ShotMessage) -> Importance {
        if message.error.is_some() {
            Importance::Disruption
        } else if !message.records.is_empty() || self.has_effect() {
            base.max(Importance::Progress)
        } else {
            base
        }
    }

    // --- facts about the frame ---

    fn is_lost(&self) -> bool {
        matches!(self.delivery, Delivery::Lost)
    }

    fn marks(&self) -> impl Iterator<Item = &MarkRow> {
        self.step.marks(self.event..self.event + 1)
    }

    fn has_mark(&self, kind: MarkKind) -> bool {
        self.marks().any(|mark| mark.what.kind() == kind)
    }

    /// Whether the frame's arrival changes something that is drawn.
    fn has_effect(&self) -> bool {
        self.marks().any(|mark| !mark.background)
    }

    /// Whether this fetch completes a coordinator's write to an internal topic, such as `__transaction_state`. The
    /// coordinator then continues in the same event, for example by appending commit markers. A fetch itself appends
    /// nothing on the leader, so an append in its event identifies this case.
    fn completes_coordinator_write(&self) -> bool {
        let appends = [MarkKind::Appended, MarkKind::CommitMarker, MarkKind::AbortMarker];
        appends.into_iter().any(|kind| self.has_mark(kind))
    }

    /// Whether the frame has one of the APIs that the lesson is about.
    fn is_in_focus(&self) -> bool {
        let focus = &self.step.run.latest_lab().experiment().focus;
        focus.apis.iter().any(|name| name == self.api.name())
    }

    fn is_periodic(&self) -> bool {
        matches!(
            self.api,
            ApiKey::FETCH
                | ApiKey::HEARTBEAT
                | ApiKey::CONSUMER_GROUP_HEARTBEAT
                | ApiKey::SHARE_FETCH
                | ApiKey::SHARE_GROUP_HEARTBEAT
        )
    }

    /// How long ago the frame was sent, if it arrives late.
    fn notable_delay_us(&self) -> Option<i64> {
        let delay_us = self.step.run.event_time_us(self.event) - self.frame.sent_us;
        (!self.is_lost() && delay_us >= DELAY_US_MIN).then_some(delay_us)
    }

    /// For an EndTxn request: whether it commits, and its producer epoch.
    fn transaction_ending(&self) -> Option<(bool, i16)> {
        if self.api != ApiKey::END_TXN || self.is_response {
            return None;
        }
        let body: EndTxnRequest = RequestFrame::new(self.step.run.payload(self.frame)?).ok()?.read()?;
        Some((body.committed, body.producer_epoch))
    }
}

/// What happens to a frame, and in which event. That event may be outside the step.
fn delivery_of(step: &StepContext<'_>, frame: &FrameRow) -> Option<(Delivery, u64)> {
    if let Some(event) = frame.ended_in
        && step.ordinals.contains(&event)
        && frame.outcome != FrameOutcome::Delivered
    {
        return Some((Delivery::Lost, event));
    }
    if let Some(event) = buffered_while_paused(step, frame) {
        return Some((Delivery::Unread, event));
    }
    Some((Delivery::Delivered, frame.ended_in?))
}

/// The event in which a Produce request reaches the socket of a paused broker, which reads it only when it resumes.
/// `None` for any other frame.
fn buffered_while_paused(step: &StepContext<'_>, frame: &FrameRow) -> Option<u64> {
    if frame.kind != FrameKind::Request || ApiKey(frame.api_key) != ApiKey::PRODUCE {
        return None;
    }
    // The simulator's events identify a frame by the effect that sent it.
    let sending_effect = frame.sending_effect()?;
    let search_end = frame.ended_in.unwrap_or(u64::MAX).min(step.ordinals.end);
    // A frame that has ended before the step is not drawn in it.
    if search_end < step.ordinals.start {
        return None;
    }

    let is_buffered = |ordinal: &u64| {
        let what = step.run.event(*ordinal).map(|event| &event.what);
        matches!(what, Some(EventKind::Buffered { write: effect, .. }) if *effect == sending_effect)
    };
    let event = (frame.sent_in..search_end).find(is_buffered)?;
    is_paused(step, frame.to, event).then_some(event)
}

/// Whether the broker on this lane of the diagram is paused just before an event.
fn is_paused(step: &StepContext<'_>, lane: usize, event: u64) -> bool {
    // A pause leaves the mark `Unresponsive`, and lasts until the broker resumes or starts again.
    let mut kinds = step
        .marks(0..event)
        .filter(|mark| mark.lane == lane)
        .map(|mark| mark.what.kind());
    let latest = kinds.rfind(|kind| matches!(kind, MarkKind::Unresponsive | MarkKind::Resumed | MarkKind::Started));
    latest == Some(MarkKind::Unresponsive)
}

fn error_of(step: &StepContext<'_>, response: &FrameRow) -> Option<ErrorCode> {
    let payload = step.run.payload(response)?;
    let (fields, _) = tree::response(&payload, ApiKey(response.api_key), response.api_version);
    fields.errors().next()
}

/// Whether the error is part of normal operation, and so is not drawn. Every new member gets MEMBER_ID_REQUIRED, and a
/// coordinator's first client gets COORDINATOR_LOAD_IN_PROGRESS. Both just repeat their request.
fn is_routine_error(error: ErrorCode) -> bool {
    matches!(error, ErrorCode::MEMBER_ID_REQUIRED | ErrorCode::COORDINATOR_LOAD_IN_PROGRESS)
}

/// The last event up to `until` that appended the send's record.
fn last_append(send: &TrackedSend, until: u64) -> Option<u64> {
    send.appends
        .iter()
        .map(|append| append.event)
        .rfind(|event| *event <= until)
}
