//! The clients of a scene. Each client is drawn as a *card*, with its state and with lists of its records.
//!
//! [`Card`] builds the part that every kind of client has, and [`client`] completes the card of one of the experiment's
//! clients. [`super::record_lists`] makes the lists. A list shows at most a given number of *chips*, each of which is
//! one record or stands for several.
//!
//! A lesson turns optional parts of a card on by listing their [`Detail`]s. A *live* run has no fixed end, as in the
//! playground.

use super::network::network;
use super::record_lists::{self, ListLimits};
use super::types::{ClientView, RecordList, SceneOptions};
use super::{TopicFilter, gauges, key_paths};
use crate::presentation::history::accumulated::{
    ClientHistory, ClientRef, OlderRecordCounts, SendState, TrackedSend, acks,
};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::state;
use crate::presentation::history::status::ProcessStatus;
use crate::simulator::experiment::{Detail, Presentation};
use crate::simulator::script::ClientKind;

/// Builds the parts of a card that simulated clients, real clients and console tools have in common.
pub(super) struct Card<'a, 'b> {
    pub observer: &'a Observer<'b>,

    pub client_ref: ClientRef,
    pub history: &'a ClientHistory,
    pub is_drawn: TopicFilter<'a>,
    pub options: &'a SceneOptions,
}

impl Card<'_, '_> {
    /// How many chips one list may have, and how many older records come before its first. A long live run has only
    /// counts of each topic's older records, and `older_count` selects the count that belongs to this list.
    fn limits(&self, older_count: fn(&OlderRecordCounts) -> usize) -> ListLimits {
        let older_by_topic = self.history.records.older_counts.iter();
        let drawn = older_by_topic.filter(|(topic, _)| (self.is_drawn)(topic));
        ListLimits {
            chips: self.options.chips,
            is_narrowable: self.options.is_narrowable,
            older: drawn.map(|(_, older)| older_count(older)).sum(),
        }
    }

    /// A card with the lists and counts from the client's history. The caller fills in the other fields.
    pub(crate) fn records(&self, name: &str, kind: ClientKind) -> ClientView {
        let Card { observer, client_ref, history, is_drawn, .. } = *self;
        let send_list = |states: &[SendState], older_count| {
            let is_listed = |send: &TrackedSend| {
                send.sender == Some(client_ref) && states.contains(&send.state) && is_drawn(&send.topic)
            };
            record_lists::sends(observer, &is_listed, self.limits(older_count))
        };
        let no_older_records = |_: &OlderRecordCounts| 0;

        let received = history
            .records
            .received
            .iter()
            .filter(|record| is_drawn(&record.partition.topic));
        ClientView {
            name: name.to_owned(),
            role: kind.into(),
            status: ProcessStatus::Idle,
            restarts: history.restarts,
            line: None,
            blocked: false,
            owner: None,
            acks: None,
            group: None,
            is_member: false,
            gauges: Vec::new(),
            key_paths: Vec::new(),
            transactional_id: None,
            producer_id_and_epoch: None,
            read_committed: false,
            buffered: send_list(&[SendState::Buffered], no_older_records),
            in_flight: send_list(&[SendState::InFlight], no_older_records),
            acknowledged: send_list(&[SendState::Acknowledged], |older| older.acknowledged),
            failed: send_list(&[SendState::Failed, SendState::Abandoned], |older| older.failed),
            received: record_lists::received(
                observer,
                client_ref,
                received.collect(),
                self.limits(|older| older.received),
            ),
            received_again: Some(history.records.received_again).filter(|count| *count > 0),
            abandoned: Some(history.records.abandoned).filter(|count| *count > 0),
            has_acks_zero: history.records.has_acks_zero,
            processed: None,
            threads: Vec::new(),
            assignment: Vec::new(),
            uncommitted_rows: Vec::new(),
            error: history.error,
            network: None,
            real: None,
        }
    }

    /// The list of the records that a client's program has processed. It is `None` for a program that has no `handle`
    /// statement, and so processes none.
    fn processed(&self, client: usize) -> Option<RecordList> {
        let mut records = self.observer.consumed(client)?;
        // A row that the program has selected from its database is in no topic, and is always listed.
        let partitions = &self.observer.history.partitions;
        records.retain(|record| {
            (self.is_drawn)(&record.partition().topic) || !partitions.contains_key(record.partition())
        });
        Some(record_lists::processed(self.observer, records, self.limits(|older| older.processed)))
    }
}

/// The card of the experiment's client with this index.
pub(super) fn client(
    observer: &Observer<'_>,
    index: usize,
    presentation: &Presentation,
    is_drawn: TopicFilter<'_>,
    options: &SceneOptions,
) -> Option<ClientView> {
    let lab = observer.snapshot.lab;
    let client = lab.experiment().clients.get(index)?;
    // A client that was just added has no history yet.
    let empty_history = ClientHistory::default();
    let history = observer.history.clients.get(index).unwrap_or(&empty_history);
    let card = Card { observer, client_ref: ClientRef::Declared(index), history, is_drawn, options };

    let config = observer.config(index);
    let acks = (client.kind == ClientKind::Producer).then(|| acks(&config));
    let status = observer.client_status(index);
    let is_running = status == ProcessStatus::Running;

    // Two details show the producer id and epoch. `Detail::SequenceNumbers` shows them for every producer.
    // `Detail::Epochs` shows them only for a transactional producer, and not in a live run.
    let shows_epoch =
        presentation.shows(Detail::Epochs) && config.contains_key("transactional.id") && !observer.snapshot.is_live();
    let producer_id_and_epoch = if presentation.shows(Detail::SequenceNumbers) || shows_epoch {
        lab.running_client(index)
            .and_then(|producer| producer.producer_id_and_epoch())
    } else {
        None
    };

    // A client's owner is the client whose program drives it, which usually is the client itself.
    let owner = lab.programs().owner_of(index);
    let owner_name =
        if owner == index { None } else { lab.experiment().clients.get(owner).map(|owner| owner.name.clone()) };
    // A crashed program shows the line at which it ended.
    let line = if status == ProcessStatus::Crashed && owner == index {
        history.crash_line.or_else(|| last_java_line(observer, index))
    } else {
        lab.programs().line_of(index)
    };

    let lanes = &observer.snapshot.diagram.lanes;
    let expects_no_response = acks == Some("0");
    let network = match lanes.iter().position(|lane| lane.client == Some(index)) {
        Some(lane) if is_running => network(observer, lane, expects_no_response),
        _ => None,
    };

    Some(ClientView {
        producer_id_and_epoch,
        status,
        line,
        blocked: is_running && is_blocked(observer, index),
        owner: owner_name,
        acks: acks.map(str::to_string),
        group: config.get("group.id").cloned(),
        is_member: match observer.group_of(index) {
            Some(_) => observer.member(index).is_some(),
            // The group is unknown while its coordinator is down, so the client's history decides.
            None => history.member_id.is_some() && status != ProcessStatus::Closed,
        },
        gauges: gauges::of(observer, index, presentation),
        key_paths: if presentation.shows(Detail::Partitioner) { key_paths::of(observer, index) } else { Vec::new() },
        transactional_id: config.get("transactional.id").cloned(),
        read_committed: config
            .get("isolation.level")
            .is_some_and(|level| level == "read_committed"),
        processed: card.processed(index),
        threads: record_lists::threads(observer, index),
        assignment: observer.assignment(index),
        uncommitted_rows: state::uncommitted_rows(lab, index),
        network,
        ..card.records(&client.name, client.kind)
    })
}

/// The line, from 0, at which a client's Java program last ended.
fn last_java_line(observer: &Observer<'_>, client: usize) -> Option<u32> {
    let snapshot = &observer.snapshot;
    // A restarted program has ended several times, and 0 selects the newest end.
    let later_ends = 0;
    let line_from_one = snapshot
        .diagram
        .line_before_end(client, snapshot.event_count, later_ends)?;
    Some(line_from_one - 1)
}

pub(super) fn acks_text(acks: i16) -> String {
    if acks < 0 { "all".to_owned() } else { acks.to_string() }
}

/// Whether the last call of a client's program has not returned yet.
pub(super) fn is_blocked(observer: &Observer<'_>, client: usize) -> bool {
    let Some(calls) = observer.snapshot.diagram.calls.get(&client) else { return false };

    // The list also has the calls after the scene's event. `ordinal` is the number of events so far.
    let has_happened = |event: u64| event < observer.snapshot.event_count;
    let calls_so_far = &calls[..calls.partition_point(|call| has_happened(call.began_in))];
    calls_so_far
        .last()
        .is_some_and(|call| !call.returned_in.is_some_and(has_happened))
}
