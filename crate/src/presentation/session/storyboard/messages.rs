//! The requests and responses that a narration step animates between the clients and brokers.
//!
//! Messages of one kind, such as all Produce requests, form a [`Round`] and travel at the same time. Within a round,
//! messages between the same two processes are merged. So ten Produce requests to two brokers are drawn as two arrows.

use serde::Serialize;

use super::changes::Importance;
use crate::presentation::view::scene::RecordView;
use crate::protocol::wire::ApiKey;

/// The most records that a message lists. Further records are only counted, in `more_records`.
const RECORDS_MAX: usize = 3;

/// One frame, or several of the same kind between the same two processes. A message for several frames lists the
/// records of them all, and `is_background` considers them all. The other fields are those of the first frame.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ShotMessage {
    /// The sender: a client's name or a node id. `to` names the receiver in the same way.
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
    /// For an EndTxn request: whether it commits, and its producer epoch.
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
    /// Whether the message is drawn as routine traffic: the lesson is not about its API, and none of its frames is
    /// lost, has records or has an error.
    pub(crate) is_background: bool,
}

impl ShotMessage {
    /// Whether two messages of one kind can be drawn as one.
    fn can_merge_with(&self, other: &ShotMessage) -> bool {
        self.from == other.from
            && self.to == other.to
            && self.acknowledgement == other.acknowledgement
            && self.ending == other.ending
    }

    fn merge(&mut self, other: &ShotMessage) {
        for record in &other.records {
            self.add_record(record.clone());
        }
        self.more_records += other.more_records;
        self.is_background &= other.is_background;
    }

    pub(super) fn add_record(&mut self, record: RecordView) {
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
    pub kind: MessageKind,
    /// The event that sent the message.
    pub sent_in: u64,
    /// For a successful response with records: the event that appended the earliest of them.
    pub first_append_in: Option<u64>,
}

impl Arrival {
    /// Whether the message would confirm records that the picture of the cluster after `event` does not show yet.
    fn confirms_unseen_records(&self, event: u64) -> bool {
        self.first_append_in.is_some_and(|append| append > event)
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct MessageKind {
    pub api: ApiKey,
    pub is_response: bool,
    pub error: Option<&'static str>,
    pub is_lost: bool,
    /// A follower's fetch and a consumer's are drawn in separate rounds.
    pub is_between_brokers: bool,
}

/// Messages of one kind, which travel together.
pub(super) struct Round {
    kind: MessageKind,
    /// The importance of the first message.
    pub importance: Importance,
    pub messages: Vec<ShotMessage>,
}

impl Round {
    /// Whether the round draws only arrows that `earlier` has drawn too.
    pub(crate) fn repeats(&self, earlier: &Round) -> bool {
        let is_in_earlier = |message: &ShotMessage| earlier.messages.iter().any(|other| other.can_merge_with(message));
        self.kind == earlier.kind && self.messages.iter().all(is_in_earlier)
    }

    fn add(&mut self, message: &ShotMessage) {
        match self.messages.iter_mut().find(|known| known.can_merge_with(message)) {
            Some(known) => known.merge(message),
            None => self.messages.push(message.clone()),
        }
    }
}

/// The rounds that lead from the picture of the cluster after `from_event` to the one after `to_event`, in the order of
/// their first messages. They are animated on the first of the two pictures.
pub(super) fn rounds(arrivals: &[Arrival], from_event: u64, to_event: u64) -> Vec<Round> {
    let mut rounds: Vec<Round> = Vec::new();
    for arrival in arrivals {
        let arrives_between = from_event < arrival.event && arrival.event <= to_event;
        if !arrives_between || arrival.confirms_unseen_records(from_event) {
            continue;
        }

        let Arrival { message, importance, kind, .. } = arrival;
        match rounds.iter_mut().find(|round| round.kind == *kind) {
            Some(round) => round.add(message),
            None => rounds.push(Round { kind: *kind, importance: *importance, messages: vec![message.clone()] }),
        }
    }
    rounds
}
