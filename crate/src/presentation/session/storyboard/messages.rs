//! Chooses the requests and responses that a narration step draws between the cards, which are the boxes of the clients
//! and brokers.
//!
//! [`arrivals`] turns each frame that is worth drawing into a message. [`rounds`] then groups the messages of one kind,
//! such as all Produce requests, so that they are animated together.
//!
//! Whether a frame is worth drawing depends on what its arrival causes. The sequence diagram (see `history::diagram`)
//! shows that as *marks*, such as "appended", on the event of the arrival. It flags routine frames and marks as
//! *background*. The lesson's *focus* lists the APIs that the lesson is about.
//!
//! A *send* is one record that a producer was given, and a *lane* is the diagram's column for one process.

use std::ops::Range;

use serde::Serialize;

use super::StepEvents;
use super::changes::Importance;
use crate::basics::sorting::SharedSort;
use crate::presentation::history::accumulated::TrackedSend;
use crate::presentation::history::diagram::{FrameKind, FrameOutcome, FrameRow, MarkRow, ShareRecords};
use crate::presentation::view::scene::RecordView;
use crate::protocol::node::{EffectKind, Note, Reply};
use crate::protocol::record::payload::{display_text, value_text};
use crate::protocol::wire::messages::end_txn::EndTxnRequest;
use crate::protocol::wire::{ApiKey, ErrorCode, RequestFrame, tree};
use crate::simulator::experiment::Detail;
use crate::simulator::script::MarkKind;
use crate::simulator::sim::{EventKind, FrameId};

/// The most records that a message lists. Further records are only counted, in `more_records`.
const RECORDS_MAX: usize = 3;

/// A frame that takes this long was held, or its receiver was paused.
const DELAY_US_MIN: i64 = 1_000_000;

/// One frame, or several of the same kind between the same two cards. A message for several frames lists the records of
/// them all, and has the other fields of the first frame.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ShotMessage {
    /// The sender's card: a client's name or a node id. `to` names the receiver's in the same way.
    pub from: String,
    pub to: String,
    pub api: &'static str,
    pub is_response: bool,
    /// The records that the message carries or acknowledges.
    pub records: Vec<RecordView>,
    pub more_records: usize,
    /// How a share consumer's request acknowledges the records.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub acknowledgement: Option<String>,
    /// Whether an EndTxn request commits, and its producer epoch.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) ending: Option<(bool, i16)>,
    /// How long ago the message was sent, if it arrives late.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) delay_us: Option<i64>,
    /// The first error code of a response.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<&'static str>,
    pub is_lost: bool,
    /// Whether the message has reached the socket of a paused broker.
    pub is_unread: bool,
    /// Whether the message is drawn as routine traffic: its first frame is not lost, has neither records nor an error,
    /// and has an API outside the lesson's focus.
    pub(crate) is_background: bool,
}

impl ShotMessage {
    /// Whether both messages have the same *route*, so that they can be drawn as one. A route is the sender, the
    /// receiver, and what the message acknowledges or commits.
    fn has_route_of(&self, other: &ShotMessage) -> bool {
        self.from == other.from
            && self.to == other.to
            && self.acknowledgement == other.acknowledgement
            && self.ending == other.ending
    }

    fn add_record(&mut self, record: RecordView) {
        if self.records.contains(&record) {
            return;
        }
        if self.records.len() < RECORDS_MAX {
            self.records.push(record);
        } else {
            self.more_records += 1;
        }
    }
}

/// A message at the event in which it arrives or is lost.
pub(super) struct Arrival {
    pub event: u64,
    pub message: ShotMessage,
    pub importance: Importance,
    kind: MessageKind,
    /// The event that sent the message.
    pub sent: u64,
    /// For a successful response with records: the event that appended the earliest of them. See [`rounds`].
    appended: Option<u64>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
struct MessageKind {
    api: ApiKey,
    is_response: bool,
    error: Option<&'static str>,
    is_lost: bool,
    /// A follower's fetch and a consumer's are drawn in separate rounds.
    is_between_brokers: bool,
}

/// Messages of one kind, which travel together.
pub(super) struct Round {
    kind: MessageKind,
    pub importance: Importance,
    /// One message for each route.
    pub messages: Vec<ShotMessage>,
}

impl Round {
    /// Whether the round adds nothing to `earlier`: it has the same kind, and no new route.
    pub(crate) fn repeats(&self, earlier: &Round) -> bool {
        let has_route = |message: &ShotMessage| earlier.messages.iter().any(|other| other.has_route_of(message));
        self.kind == earlier.kind && self.messages.iter().all(has_route)
    }
}

/// The messages of a step, in the order of the events in which they arrive.
pub(super) fn arrivals(events: &StepEvents<'_>) -> Vec<Arrival> {
    let mut arrivals: Vec<Arrival> = events
        .diagram
        .frames
        .iter()
        .filter_map(|frame| arrival(events, frame))
        .collect();
    arrivals.shared_sort_by_key(|arrival| arrival.event);
    arrivals
}

/// A frame that arrives or is lost during a step.
struct ArrivingFrame<'a> {
    events: &'a StepEvents<'a>,
    frame: &'a FrameRow,
    /// The event in which that happens.
    event: u64,
    api: ApiKey,
    is_response: bool,
    is_lost: bool,
    /// Whether it only reaches the socket of a paused broker.
    is_unread: bool,
}

impl<'a> ArrivingFrame<'a> {
    /// Returns `None` unless the frame arrives or is lost during the step. For a paused broker, the arrival is the
    /// event in which the frame reaches its socket.
    fn new(events: &'a StepEvents<'a>, frame: &'a FrameRow) -> Option<ArrivingFrame<'a>> {
        let ends_in_step = frame.ended_in.is_some_and(|event| events.ordinals.contains(&event));
        let is_lost = ends_in_step && frame.outcome != FrameOutcome::Delivered;
        let buffered = if is_lost { None } else { buffered_while_paused(events, frame) };
        let event = buffered.or(frame.ended_in)?;
        if !events.ordinals.contains(&event) || frame.write().is_none() {
            return None;
        }

        Some(ArrivingFrame {
            events,
            frame,
            event,
            api: ApiKey(frame.api_key),
            is_response: frame.kind == FrameKind::Response,
            is_lost,
            is_unread: buffered.is_some(),
        })
    }

    fn marks(&self) -> impl Iterator<Item = &MarkRow> {
        self.events.marks(self.event..self.event + 1)
    }

    fn has_mark(&self, kind: MarkKind) -> bool {
        self.marks().any(|mark| mark.what.kind() == kind)
    }

    /// Whether the frame's arrival changes something that is drawn.
    fn has_effect(&self) -> bool {
        self.marks().any(|mark| !mark.background)
    }

    fn is_in_focus(&self) -> bool {
        let focus = &self.events.run.latest_lab().experiment().focus;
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

    /// The ids of the sends whose records a fetch response delivers. It is `None` for any other frame, and for a
    /// response without records of a drawn topic.
    fn fetched_sends(&self) -> Option<Vec<usize>> {
        let is_fetch_response = self.api == ApiKey::FETCH && self.is_response;
        if is_fetch_response { sends_fetched_in(self.events, self.event) } else { None }
    }

    /// The error in a response that its receiver gets. It is `None` for a request, and for a lost response.
    fn received_error(&self) -> Option<ErrorCode> {
        if self.is_response && !self.is_lost { error_of(self.events, self.frame) } else { None }
    }

    /// The importance of the frame's message. It is at least `base`, and an error, records or a visible effect can
    /// raise it.
    fn importance_of(&self, message: &ShotMessage, base: Importance) -> Importance {
        if message.error.is_some() {
            Importance::Disruption
        } else if !message.records.is_empty() || self.has_effect() {
            base.max(Importance::Progress)
        } else {
            base
        }
    }

    /// The importance of a frame that neither fetches nor acknowledges records, or `None` if it is not drawn.
    ///
    /// Most frames are routine traffic. Each case below says when a frame has a visible effect nevertheless.
    fn importance_of_other_frame(&self) -> Option<Importance> {
        let events = self.events;
        // A lost frame is drawn only if its API is in focus. A lost heartbeat or fetch never is, because it is simply
        // repeated.
        if self.is_lost {
            return (self.is_in_focus() && !self.is_periodic()).then_some(Importance::Disruption);
        }

        match self.api {
            // A share consumer's response without records is drawn only if it has an error.
            ApiKey::SHARE_FETCH | ApiKey::SHARE_ACKNOWLEDGE if self.is_response => {
                error_of(events, self.frame).map(|_| Importance::Disruption)
            }
            ApiKey::SHARE_FETCH => None,
            ApiKey::VOTE if events.presentation.shows(Detail::Quorum) => Some(Importance::Progress),
            ApiKey::FETCH if !self.is_response => {
                // A follower's fetch request is drawn if it moves the high watermark. It is not drawn if its event also
                // has an append, because then it is the fetch of an internal topic that has completed a coordinator's
                // write.
                let appends = [MarkKind::Appended, MarkKind::CommitMarker, MarkKind::AbortMarker];
                let has_append = appends.into_iter().any(|kind| self.has_mark(kind));
                (self.has_mark(MarkKind::HighWatermark) && !has_append).then_some(Importance::Progress)
            }
            // This is a fetch response to a follower. Without records, it matters only if the follower truncates its
            // log.
            ApiKey::FETCH if !events.is_client(self.frame.to) => {
                self.has_mark(MarkKind::Truncated).then_some(Importance::Detail)
            }
            // A periodic request is drawn only if it has an effect. Its `background` flag cannot be used, because that
            // depends on its response, which may come after the step.
            _ if !self.is_response && self.is_periodic() => self.has_effect().then_some(Importance::Detail),
            _ => (self.has_effect() || !self.frame.background).then_some(Importance::Detail),
        }
    }

    /// The frame as a message between these cards, still without its records and its error.
    fn message(&self, from: &str, to: &str) -> ShotMessage {
        let ends_transaction = self.api == ApiKey::END_TXN && !self.is_response;
        let delay_us = self.events.run.event_time_us(self.event) - self.frame.sent_us;
        let is_late = !self.is_lost && delay_us >= DELAY_US_MIN;

        ShotMessage {
            from: from.to_owned(),
            to: to.to_owned(),
            api: self.api.name(),
            is_response: self.is_response,
            records: Vec::new(),
            more_records: 0,
            acknowledgement: None,
            ending: if ends_transaction { ending_of(self.events, self.frame) } else { None },
            delay_us: is_late.then_some(delay_us),
            error: None,
            is_lost: self.is_lost,
            is_unread: self.is_unread,
            is_background: false,
        }
    }
}

/// The frame's arrival, if it happens in the step and is drawn.
fn arrival(events: &StepEvents<'_>, frame: &FrameRow) -> Option<Arrival> {
    let arriving = ArrivingFrame::new(events, frame)?;
    let ArrivingFrame { event, api, is_response, is_lost, .. } = arriving;
    let from = events.card(frame.from)?;
    let to = events.card(frame.to)?;

    // Decide whether the frame is drawn. It is if a share consumer acquires or acknowledges records with it, or if it
    // delivers fetched records. Any other frame, including a Produce request, needs a reason of its own.
    let fetched = arriving.fetched_sends();
    let share_records = events.run.share_records(frame);
    let base_importance = if share_records.is_some() {
        if is_lost { Importance::Disruption } else { Importance::Progress }
    } else if fetched.is_some() && !is_lost {
        Importance::Progress
    } else {
        arriving.importance_of_other_frame()?
    };

    let error_code = arriving.received_error();
    if error_code.is_some_and(is_routine_error) {
        return None;
    }
    let error = error_code.map(ErrorCode::name);

    // Build the message, with the records that it carries.
    let acknowledgement = share_records.as_ref().and_then(ShareRecords::acknowledgement);
    let mut message = ShotMessage { error, acknowledgement, ..arriving.message(from, to) };
    let send_ids = match (fetched, share_records) {
        (Some(fetched), _) => fetched,
        (None, Some(share_records)) => events.run.send_ids_of(&share_records),
        (None, None) => produced_sends(events, frame),
    };
    let history = events.run.latest_snapshot().history;
    let sends = || send_ids.iter().filter_map(|id| history.sends.get(*id));
    for send in sends() {
        message.add_record(record_view(send));
    }
    message.is_background = !arriving.is_in_focus() && !is_lost && error.is_none() && message.records.is_empty();

    let importance = arriving.importance_of(&message, base_importance);
    let is_success = is_response && !is_lost && error.is_none();
    let appended = if is_success { sends().filter_map(|send| last_append(send, frame.sent_in)).min() } else { None };
    let is_between_brokers = !events.is_client(frame.from) && !events.is_client(frame.to);
    let kind = MessageKind { api, is_response, error, is_lost, is_between_brokers };
    Some(Arrival { event, message, importance, kind, sent: frame.sent_in, appended })
}

/// Whether the error is part of normal operation, and so is not drawn. Every new member gets MEMBER_ID_REQUIRED, and a
/// coordinator's first client gets COORDINATOR_LOAD_IN_PROGRESS. Both just repeat their request.
fn is_routine_error(error: ErrorCode) -> bool {
    matches!(error, ErrorCode::MEMBER_ID_REQUIRED | ErrorCode::COORDINATOR_LOAD_IN_PROGRESS)
}

fn record_view(send: &TrackedSend) -> RecordView {
    RecordView {
        record: Some(send.id),
        key: send.key.as_deref().map(display_text),
        value: send.value.as_deref().map(value_text),
        partition: send.partition.clone(),
        ..RecordView::default()
    }
}

/// The last event up to `until` that appended the send's record.
fn last_append(send: &TrackedSend, until: u64) -> Option<u64> {
    send.appends
        .iter()
        .map(|append| append.event)
        .rfind(|event| *event <= until)
}

/// The event in which a Produce request reaches the socket of a paused broker, which reads it only when it resumes.
/// `None` for any other frame.
fn buffered_while_paused(events: &StepEvents<'_>, frame: &FrameRow) -> Option<u64> {
    if frame.kind != FrameKind::Request || ApiKey(frame.api_key) != ApiKey::PRODUCE {
        return None;
    }
    let write = frame.write()?;
    let search_end = frame.ended_in.unwrap_or(u64::MAX).min(events.ordinals.end);
    // A frame that has ended before the step is not drawn in it.
    if search_end < events.ordinals.start {
        return None;
    }

    let is_buffered = |ordinal: &u64| {
        let what = events.run.event(*ordinal).map(|event| &event.what);
        matches!(what, Some(EventKind::Buffered { write: buffered, .. }) if *buffered == write)
    };
    let event = (frame.sent_in..search_end).find(is_buffered)?;
    is_paused(events, frame.to, event).then_some(event)
}

/// Whether the broker of this lane is paused just before an event.
fn is_paused(events: &StepEvents<'_>, lane: usize, event: u64) -> bool {
    // A pause leaves the mark `Unresponsive`, and lasts until the broker resumes or starts again.
    let mut kinds = events
        .marks(0..event)
        .filter(|mark| mark.lane == lane)
        .map(|mark| mark.what.kind());
    let latest = kinds.rfind(|kind| matches!(kind, MarkKind::Unresponsive | MarkKind::Resumed | MarkKind::Started));
    latest == Some(MarkKind::Unresponsive)
}

/// The ids of the sends whose records a follower appends or a poll returns in this event. It is `None` if the event has
/// no records of a drawn topic.
fn sends_fetched_in(events: &StepEvents<'_>, event: u64) -> Option<Vec<usize>> {
    // Each record as its partition, leader epoch and offset.
    let mut positions = Vec::new();
    for effect in events.run.event(event)?.effects() {
        match &effect.kind {
            EffectKind::Note(Note::Appended { partition, base_offset, last_offset, leader_epoch, .. }) => {
                positions.extend((*base_offset..=*last_offset).map(|offset| (partition, *leader_epoch, offset)));
            }
            EffectKind::Reply(_, Reply::Polled { records, .. }) => {
                for record in records.iter() {
                    positions.push((&record.partition, record.leader_epoch, record.offset));
                }
            }
            _ => {}
        }
    }

    positions.retain(|(partition, ..)| events.draws(&partition.topic));
    if positions.is_empty() {
        return None;
    }

    let history = events.run.latest_snapshot().history;
    let sends = positions
        .iter()
        .filter_map(|(partition, epoch, offset)| history.send_at(partition, *epoch, *offset));
    Some(sends.collect())
}

/// The ids of the sends in a Produce request. For a response, they are those of its request.
fn produced_sends(events: &StepEvents<'_>, frame: &FrameRow) -> Vec<usize> {
    if ApiKey(frame.api_key) != ApiKey::PRODUCE {
        return Vec::new();
    }
    let request = events
        .diagram
        .request_of(frame)
        .and_then(FrameRow::write)
        .and_then(FrameId::of);
    request
        .map(|write| events.run.latest_snapshot().history.sends.ids_in_request(write))
        .unwrap_or_default()
}

/// Whether an EndTxn request commits, and its producer epoch.
fn ending_of(events: &StepEvents<'_>, request: &FrameRow) -> Option<(bool, i16)> {
    let body: EndTxnRequest = RequestFrame::new(events.run.payload(request)?).ok()?.read()?;
    Some((body.committed, body.producer_epoch))
}

fn error_of(events: &StepEvents<'_>, response: &FrameRow) -> Option<ErrorCode> {
    let payload = events.run.payload(response)?;
    let (fields, _) = tree::response(&payload, ApiKey(response.api_key), response.api_version);
    fields.errors().next()
}

/// Groups the messages that arrive in these events into rounds, one for each kind. The rounds are in the order of their
/// first messages. Within a round, messages with the same route are merged. A round has the importance of its first
/// message.
pub(super) fn rounds(arrivals: &[Arrival], ordinals: Range<u64>) -> Vec<Round> {
    let mut rounds: Vec<Round> = Vec::new();
    for Arrival { event, message, importance, kind, appended, .. } in arrivals {
        if !ordinals.contains(event) {
            continue;
        }
        // The messages are animated on the scene from before these events. A successful response is left out if that
        // scene does not have its records yet, because it would acknowledge records that the reader cannot see.
        if appended.is_some_and(|appended| appended >= ordinals.start) {
            continue;
        }

        let Some(round) = rounds.iter_mut().find(|round| round.kind == *kind) else {
            rounds.push(Round { kind: *kind, importance: *importance, messages: vec![message.clone()] });
            continue;
        };

        match round.messages.iter_mut().find(|other| other.has_route_of(message)) {
            Some(same) => {
                for record in &message.records {
                    same.add_record(record.clone());
                }
                same.more_records += message.more_records;
                same.is_background &= message.is_background;
            }
            None => round.messages.push(message.clone()),
        }
    }
    rounds
}
