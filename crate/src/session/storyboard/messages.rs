//! The requests and responses that travel between the cards.

use std::ops::Range;

use serde::Serialize;

use super::StepEvents;
use super::changes::Importance;
use crate::experiment::Detail;
use crate::history::accumulated::Send;
use crate::history::kinds::MarkKind;
use crate::history::story::{DELIVERED, FrameKind, FrameRow, MarkRow, ShareRecords};
use crate::node::{EffectKind, Note, Reply};
use crate::record::payload::{display_text, value_text};
use crate::sim::{EventKind, WriteId};
use crate::sorting::SharedSort;
use crate::view::scene::RecordView;
use crate::wire::messages::end_txn::EndTxnRequest;
use crate::wire::{ApiKey, ErrorCode, RequestFrame, tree};

/// A message lists its first records, and counts the others.
const RECORDS_MAX: usize = 3;

/// A frame that takes this long was held, or its receiver was paused.
const DELAY_US_MIN: i64 = 1_000_000;

/// One frame, or several of the same kind between the same two cards.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ShotMessage {
    /// A client's name or a node id; likewise `to`.
    pub from: String,
    pub to: String,
    pub api: &'static str,
    pub is_response: bool,
    /// Those that it carries or acknowledges.
    pub records: Vec<RecordView>,
    pub more_records: usize,
    /// How a share consumer's request acknowledges them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub acknowledgement: Option<String>,
    /// Of an EndTxn request: whether it commits, and its producer epoch.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) ending: Option<(bool, i16)>,
    /// How long ago it was sent, if it arrives late.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) delay_us: Option<i64>,
    /// The first error code of a response.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<&'static str>,
    pub is_lost: bool,
    /// It has reached the socket of a paused broker.
    pub is_unread: bool,
    /// Its API is outside the lesson's focus, and it has neither records nor an error.
    pub(crate) is_background: bool,
}

impl ShotMessage {
    fn has_route_of(&self, other: &ShotMessage) -> bool {
        self.from == other.from
            && self.to == other.to
            && (&self.acknowledgement, self.ending) == (&other.acknowledgement, other.ending)
    }

    fn add_record(&mut self, record: RecordView) {
        if self.records.contains(&record) {
            return;
        }
        if self.records.len() < RECORDS_MAX { self.records.push(record) } else { self.more_records += 1 }
    }
}

/// A message at the event in which it arrives or is lost.
pub(super) struct Arrival {
    pub event: u64,
    pub message: ShotMessage,
    pub importance: Importance,
    kind: MessageKind,
    /// The event that sent it.
    pub sent: u64,
    /// Of a successful response: the event in which the leader appended its first record.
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
    pub messages: Vec<ShotMessage>,
}

impl Round {
    pub fn repeats(&self, earlier: &Round) -> bool {
        let has_route = |message: &ShotMessage| earlier.messages.iter().any(|other| other.has_route_of(message));
        self.kind == earlier.kind && self.messages.iter().all(has_route)
    }
}

/// In the order of the events.
pub(super) fn arrivals(events: &StepEvents<'_>) -> Vec<Arrival> {
    let mut arrivals: Vec<Arrival> = events
        .story
        .frames
        .iter()
        .filter_map(|frame| arrival(events, frame))
        .collect();
    arrivals.shared_sort_by_key(|arrival| arrival.event);
    arrivals
}

fn arrival(events: &StepEvents<'_>, frame: &FrameRow) -> Option<Arrival> {
    let is_lost = frame.ended.is_some_and(|event| events.ordinals.contains(&event)) && frame.outcome != DELIVERED;
    let buffered = if is_lost { None } else { buffered_while_paused(events, frame) };
    let event = buffered
        .or(frame.ended)
        .filter(|event| events.ordinals.contains(event) && frame.write().is_some())?;
    let from = events.card(frame.from)?;
    let to = events.card(frame.to)?;
    let api = ApiKey(frame.api_key);
    let is_response = frame.kind == FrameKind::Response;
    let marks = || events.marks(event..event + 1);
    let has_effect = marks().any(|mark| !mark.background);
    let is_periodic = [
        ApiKey::FETCH,
        ApiKey::HEARTBEAT,
        ApiKey::CONSUMER_GROUP_HEARTBEAT,
        ApiKey::SHARE_FETCH,
        ApiKey::SHARE_GROUP_HEARTBEAT,
    ]
    .contains(&api);
    let in_focus = events
        .run
        .frontier()
        .experiment()
        .focus
        .apis
        .iter()
        .any(|name| name == api.name());
    let fetched = if api == ApiKey::FETCH && is_response { fetched(events, event) } else { None };
    let shared = events.run.share_records(frame);
    let importance = match (api, is_response) {
        _ if shared.is_some() => Some(if is_lost { Importance::Disruption } else { Importance::Progress }),
        _ if is_lost => (in_focus && !is_periodic).then_some(Importance::Disruption),
        (ApiKey::SHARE_FETCH | ApiKey::SHARE_ACKNOWLEDGE, true) => {
            error_of(events, frame).map(|_| Importance::Disruption)
        }
        (ApiKey::SHARE_FETCH, false) => None,
        (ApiKey::VOTE, _) if events.presentation.shows(Detail::Quorum) => Some(Importance::Progress),
        (ApiKey::FETCH, false) => {
            // A fetch of an internal topic can complete a coordinator's write, and thereby an append.
            let is_append = |mark: &MarkRow| {
                matches!(mark.what.kind(), MarkKind::Appended | MarkKind::CommitMarker | MarkKind::AbortMarker)
            };
            let moves_watermark =
                marks().any(|mark| mark.what.kind() == MarkKind::HighWatermark) && !marks().any(is_append);
            moves_watermark.then_some(Importance::Progress)
        }
        (ApiKey::FETCH, true) if fetched.is_some() => Some(Importance::Progress),
        // Brokers also fetch metadata and internal topics from each other.
        (ApiKey::FETCH, true) if !events.is_client(frame.to) => marks()
            .any(|mark| mark.what.kind() == MarkKind::Truncated)
            .then_some(Importance::Detail),
        // Whether such a request is background traffic depends on its response, which may come after the step.
        (_, false) if is_periodic => has_effect.then_some(Importance::Detail),
        _ => (has_effect || !frame.background).then_some(Importance::Detail),
    }?;

    let error = if is_response && !is_lost { error_of(events, frame) } else { None };
    // Every new member, and the first client of a coordinator, gets one of these and repeats its request.
    if matches!(error, Some(ErrorCode::MEMBER_ID_REQUIRED | ErrorCode::COORDINATOR_LOAD_IN_PROGRESS)) {
        return None;
    }
    let error = error.map(ErrorCode::name);
    let from = from.to_owned();
    let to = to.to_owned();
    let records = Vec::new();
    let mut message = ShotMessage {
        from,
        to,
        api: api.name(),
        is_response,
        records,
        more_records: 0,
        acknowledgement: shared.as_ref().and_then(ShareRecords::acknowledgement),
        ending: (api == ApiKey::END_TXN && !is_response)
            .then(|| ending_of(events, frame))
            .flatten(),
        delay_us: Some(events.run.at_event(event) - frame.sent).filter(|us| !is_lost && *us >= DELAY_US_MIN),
        error,
        is_lost,
        is_unread: buffered.is_some(),
        is_background: false,
    };
    let history = events.run.frontier_snapshot().history;
    let sends = fetched
        .or_else(|| Some(events.run.sends_of(&shared?)))
        .unwrap_or_else(|| produced(events, frame));
    let sends = || sends.iter().filter_map(|id| history.sends.get(*id));
    let last_append = |send: &Send| {
        send.appends
            .iter()
            .map(|append| append.event)
            .rfind(|event| *event <= frame.event)
    };
    let appended = sends()
        .filter_map(last_append)
        .min()
        .filter(|_| is_response && !is_lost && error.is_none());
    for send in sends() {
        message.add_record(RecordView {
            record: Some(send.id),
            key: send.key.as_deref().map(display_text),
            value: send.value.as_deref().map(value_text),
            partition: send.partition.clone(),
            ..RecordView::default()
        });
    }
    message.is_background = !in_focus && !is_lost && error.is_none() && message.records.is_empty();
    let importance = match error {
        Some(_) => Importance::Disruption,
        None if message.records.is_empty() && !has_effect => importance,
        None => importance.max(Importance::Progress),
    };
    let is_between_brokers = !events.is_client(frame.from) && !events.is_client(frame.to);
    let kind = MessageKind { api, is_response, error, is_lost, is_between_brokers };
    Some(Arrival { event, message, importance, kind, sent: frame.event, appended })
}

/// The event in which a Produce request reaches a paused broker, which reads it only when it resumes.
fn buffered_while_paused(events: &StepEvents<'_>, frame: &FrameRow) -> Option<u64> {
    let write = frame
        .write()
        .filter(|_| frame.kind == FrameKind::Request && ApiKey(frame.api_key) == ApiKey::PRODUCE)?;
    let until = frame.ended.unwrap_or(u64::MAX).min(events.ordinals.end);
    if until < events.ordinals.start {
        return None;
    }
    let is_buffered = |ordinal: &u64| {
        let what = events.run.event(*ordinal).map(|event| &event.what);
        matches!(what, Some(EventKind::Buffered { write: buffered, .. }) if *buffered == write)
    };
    let event = (frame.event..until).find(is_buffered)?;
    let mut own = events
        .marks(0..event)
        .filter(|mark| mark.lane == frame.to)
        .map(|mark| mark.what.kind());
    let last = own.rfind(|kind| matches!(kind, MarkKind::Dying | MarkKind::Continued | MarkKind::Started))?;
    (last == MarkKind::Dying).then_some(event)
}

/// The sends that a follower appends or a poll returns in this event. `None` if there are no records of a drawn topic.
fn fetched(events: &StepEvents<'_>, event: u64) -> Option<Vec<usize>> {
    let mut positions = Vec::new();
    for effect in events.run.event(event)?.effects() {
        match &effect.kind {
            EffectKind::Note(Note::Appended { partition, base_offset, last_offset, leader_epoch, .. }) => {
                positions.extend((*base_offset..=*last_offset).map(|offset| (partition, *leader_epoch, offset)));
            }
            EffectKind::Reply(_, Reply::Polled { records, .. }) => {
                positions.extend(
                    records
                        .iter()
                        .map(|record| (&record.partition, record.leader_epoch, record.offset)),
                );
            }
            _ => {}
        }
    }
    positions.retain(|(partition, ..)| events.draws(&partition.topic));
    let history = events.run.frontier_snapshot().history;
    let sends = positions
        .iter()
        .filter_map(|(partition, epoch, offset)| history.send_at(partition, *epoch, *offset));
    (!positions.is_empty()).then(|| sends.collect())
}

/// The sends in a Produce request, or in the request that a response belongs to.
fn produced(events: &StepEvents<'_>, frame: &FrameRow) -> Vec<usize> {
    if ApiKey(frame.api_key) != ApiKey::PRODUCE {
        return Vec::new();
    }
    let request = events
        .story
        .request_of(frame)
        .and_then(FrameRow::write)
        .and_then(WriteId::of);
    request
        .map(|write| events.run.frontier_snapshot().history.sends.ids_in(write))
        .unwrap_or_default()
}

fn ending_of(events: &StepEvents<'_>, request: &FrameRow) -> Option<(bool, i16)> {
    let body: EndTxnRequest = RequestFrame::new(events.run.payload(request)?).ok()?.read()?;
    Some((body.committed, body.producer_epoch))
}

fn error_of(events: &StepEvents<'_>, response: &FrameRow) -> Option<ErrorCode> {
    tree::response(&events.run.payload(response)?, ApiKey(response.api_key), response.api_version)
        .0
        .errors()
        .next()
}

/// The messages of these events. Each round is placed where its first message arrives.
pub(super) fn rounds(arrivals: &[Arrival], ordinals: Range<u64>) -> Vec<Round> {
    let mut rounds: Vec<Round> = Vec::new();
    for Arrival { message, importance, kind, appended, .. } in arrivals.iter().filter(|of| ordinals.contains(&of.event))
    {
        // The scene that it would be drawn on does not have its records yet.
        if *appended >= Some(ordinals.start) {
            continue;
        }
        let Some(round) = rounds.iter_mut().find(|round| round.kind == *kind) else {
            rounds.push(Round { kind: *kind, importance: *importance, messages: vec![message.clone()] });
            continue;
        };
        match round.messages.iter_mut().find(|other| other.has_route_of(message)) {
            Some(same) => {
                message
                    .records
                    .iter()
                    .for_each(|record| same.add_record(record.clone()));
                same.more_records += message.more_records;
            }
            None => round.messages.push(message.clone()),
        }
    }
    rounds
}
