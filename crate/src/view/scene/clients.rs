//! The clients of a scene, with the records that each has sent, received and processed.
//!
//! Each client is drawn as a *card*. A card has lists of records, whose items are *chips*.

use std::cmp::Reverse;

use super::elision::{Interest, elide, narrower, shared_mark};
use super::types::{ClientView, ListItem, NetworkFault, NetworkView, RecordList, RecordView, SceneOptions, ThreadView};
use super::{TopicFilter, gauges, key_paths};
use crate::experiment::{ClientKind, Detail, Presentation};
use crate::history::accumulated::{ClientHistory, OlderRecords, Processed, Received, Send, SendState, Sender, acks};
use crate::history::observer::Observer;
use crate::history::observer::consumption::Consumed;
use crate::history::observer::logs::Presence;
use crate::history::state;
use crate::history::status::{RecordMark, Status};
use crate::history::story::{FrameKind, FrameRow};
use crate::node::{ConsumerRecord, TopicPartition};
use crate::ordered::BTreeMap;
use crate::record::payload::{display_text, value_text};
use crate::runner::Thread;
use crate::sim::WriteId;
use crate::sorting::SharedSort;
use crate::wire::ApiKey;

/// How many worker threads fit on a card, each on one line.
const THREADS_MAX: usize = 4;
const THREAD_LIMITS: ListLimits = ListLimits { chips: 3, is_narrowable: false, older: 0 };

/// The card of one of the experiment's clients.
pub(super) fn client(
    observer: &Observer<'_>,
    index: usize,
    presentation: &Presentation,
    is_drawn: TopicFilter<'_>,
    options: &SceneOptions,
) -> Option<ClientView> {
    let lab = observer.snapshot.lab;
    // A client that was just added has no history yet.
    let empty = ClientHistory::default();
    let history = observer.history.clients.get(index).unwrap_or(&empty);
    let client = lab.experiment().clients.get(index)?;
    let config = observer.config(index);
    let status = observer.client_status(index);
    let owner = lab.programs().owner_of(index);
    let acks = (client.kind == ClientKind::Producer).then(|| acks(&config));
    let is_running = status == Status::Running;

    let card = Card { observer, sender: Sender::Client(index), history, is_drawn, options };
    let lane = observer
        .snapshot
        .story
        .lanes
        .iter()
        .position(|lane| lane.client == Some(index));

    let shows_epoch =
        presentation.shows(Detail::Epochs) && config.contains_key("transactional.id") && !observer.snapshot.is_live();
    let producer_id_and_epoch = if presentation.shows(Detail::SequenceNumbers) || shows_epoch {
        lab.running_client(index)
            .and_then(|producer| producer.producer_id_and_epoch())
    } else {
        None
    };

    // A crashed program shows the line at which it ended.
    let line = if status == Status::Crashed && owner == index {
        history.crash_line.or_else(|| last_java_line(observer, index))
    } else {
        lab.programs().line_of(index)
    };
    let owner_name =
        if owner == index { None } else { lab.experiment().clients.get(owner).map(|owner| owner.name.clone()) };
    let network = match lane {
        Some(lane) if is_running => network(observer, lane, acks == Some("0")),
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
            None => history.member_id.is_some() && status != Status::Closed,
        },
        gauges: gauges::of(observer, index, presentation),
        key_paths: if presentation.shows(Detail::Partitioner) { key_paths::of(observer, index) } else { Vec::new() },
        transactional_id: config.get("transactional.id").cloned(),
        read_committed: config
            .get("isolation.level")
            .is_some_and(|level| level == "read_committed"),
        processed: observer.consumed(index).map(|mut records| {
            // A row that the program has selected from its database is in no topic, and is always listed.
            records.retain(|record| {
                is_drawn(&record.partition().topic) || !observer.history.partitions.contains_key(record.partition())
            });
            processed(observer, records, card.limits(|older| older.processed))
        }),
        threads: threads(observer, index),
        assignment: observer.assignment(index),
        uncommitted_rows: state::uncommitted_rows(lab, index),
        network,
        ..card.records(&client.name, client.kind)
    })
}

/// The line, from 0, at which a client's Java program last ended.
fn last_java_line(observer: &Observer<'_>, client: usize) -> Option<u32> {
    let line = observer
        .snapshot
        .story
        .line_before_end(client, observer.snapshot.ordinal, 0)?;
    Some(line - 1)
}

/// Builds the parts of a card that simulated clients, real clients and console tools have in common.
pub(super) struct Card<'a, 'b> {
    pub observer: &'a Observer<'b>,
    pub sender: Sender,
    pub history: &'a ClientHistory,
    pub is_drawn: TopicFilter<'a>,
    pub options: &'a SceneOptions,
}

impl Card<'_, '_> {
    /// The limits of one list. `count` selects how many of a topic's older records belong to that list.
    fn limits(&self, count: fn(&OlderRecords) -> usize) -> ListLimits {
        let older = self
            .history
            .records
            .older
            .iter()
            .filter(|(topic, _)| (self.is_drawn)(topic));
        ListLimits {
            chips: self.options.chips,
            is_narrowable: self.options.is_narrowable,
            older: older.map(|(_, older)| count(older)).sum(),
        }
    }

    /// A card with the lists and counts from the client's history. The caller fills in the other fields.
    pub fn records(&self, name: &str, kind: ClientKind) -> ClientView {
        let Card { observer, sender, history, is_drawn, .. } = *self;
        let send_list = |states: &[SendState], older| {
            let is_listed =
                |send: &Send| send.sender == Some(sender) && states.contains(&send.state) && is_drawn(&send.topic);
            sends(observer, &is_listed, self.limits(older))
        };

        let polled = history
            .records
            .received
            .iter()
            .filter(|record| is_drawn(&record.partition.topic));
        ClientView {
            name: name.to_owned(),
            role: kind.into(),
            status: Status::Idle,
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
            buffered: send_list(&[SendState::Buffered], |_| 0),
            in_flight: send_list(&[SendState::InFlight], |_| 0),
            acknowledged: send_list(&[SendState::Acknowledged], |older| older.acknowledged),
            failed: send_list(&[SendState::Failed, SendState::Abandoned], |older| older.failed),
            received: received(observer, sender, polled.collect(), self.limits(|older| older.received)),
            processed: None,
            threads: Vec::new(),
            assignment: Vec::new(),
            uncommitted_rows: Vec::new(),
            error: history.error,
            network: None,
            real: None,
        }
    }
}

pub(super) fn acks_text(acks: i16) -> String {
    if acks < 0 { "all".to_owned() } else { acks.to_string() }
}

/// Whether the last call of a client's program has not returned yet.
pub(super) fn is_blocked(observer: &Observer<'_>, client: usize) -> bool {
    let ordinal = observer.snapshot.ordinal;
    let calls = observer
        .snapshot
        .story
        .calls
        .get(&client)
        .map_or(&[][..], Vec::as_slice);
    let last = calls[..calls.partition_point(|(called, _)| *called < ordinal)].last();
    last.is_some_and(|(_, returned)| returned.is_none_or(|returned| returned >= ordinal))
}

/// How many items a list may have, and how many of its records are only counted.
#[derive(Clone, Copy)]
struct ListLimits {
    chips: usize,
    is_narrowable: bool,
    older: usize,
}

/// Makes a card's list. Only the records that are shown get a view, and those that are only counted are a gap before
/// the others.
fn list<T>(
    records: &[(T, Option<RecordMark>)],
    ListLimits { chips, is_narrowable, older }: ListLimits,
    view: impl Fn(&T) -> RecordView,
) -> RecordList {
    let mut interest = Interest::default();
    interest.add_marks((0..).zip(records.iter().map(|(_, mark)| *mark)));

    let elide_to = |width| elide(0..records.len() as i64, width, &interest);
    // The gap of the older records takes the place of one chip.
    let ranges = elide_to(if older > 0 { chips.saturating_sub(1) } else { chips });
    let narrower = if is_narrowable { narrower(&ranges, elide_to) } else { None };

    let items = ranges
        .into_iter()
        .map(|range| match &records[range.start as usize..range.end as usize] {
            [(record, mark)] => ListItem::Record { record: Box::new(RecordView { mark: *mark, ..view(record) }) },
            gap => ListItem::Gap { gap: gap.len(), mark: shared_mark(gap.iter().map(|(_, mark)| *mark)) },
        });

    let mut items: Vec<_> = items.collect();
    if older > 0 {
        match items.first_mut() {
            Some(ListItem::Gap { gap, mark: None }) => *gap += older,
            _ => items.insert(0, ListItem::Gap { gap: older, mark: None }),
        }
    }
    RecordList { total: older + records.len(), items, narrower }
}

fn sends(observer: &Observer<'_>, is_listed: &dyn Fn(&Send) -> bool, limits: ListLimits) -> RecordList {
    let logs = observer.logs();
    let mark = |send: &Send| match logs.presence(send.id)? {
        Presence::Lost => Some(RecordMark::Lost),
        Presence::InLog(_) if matches!(send.state, SendState::Failed | SendState::Abandoned) => {
            Some(RecordMark::Written)
        }
        Presence::InLog(offset) => {
            let entry = logs.partitions.get(send.partition.as_ref()?)?.entry_at(offset)?;
            entry.mark.filter(|mark| *mark == RecordMark::Aborted)
        }
        Presence::Absent | Presence::Deleted => None,
    };

    let sends = observer
        .history
        .sends
        .recent()
        .iter()
        .filter(|send| !send.is_extra_attempt && is_listed(send));
    let mut records: Vec<_> = sends.map(|send| (send, mark(send))).collect();

    // A producer without idempotence puts a failed batch back at the front of its queue. So its pending records are
    // listed with the most recently retried ones first.
    if let Some((first, _)) = records.first()
        && matches!(first.state, SendState::Buffered | SendState::InFlight)
        && let Some(Sender::Client(client)) = first.sender
        && let Some(producer) = observer.snapshot.lab.running_client(client)
        && producer.producer_id_and_epoch().is_none()
    {
        records.shared_sort_by_key(|(send, _)| Reverse(send.last_retry));
    }

    list(&records, limits, |send| RecordView {
        record: Some(send.id),
        key: send.key.as_deref().map(display_text),
        value: send.value.as_deref().map(value_text),
        partition: send.partition.clone(),
        offset: send.appends.last().map(|append| append.offset),
        ..RecordView::default()
    })
}

/// The mark that a record has in the log now, or `Lost` if it has disappeared since it was read.
fn mark_in_log(
    observer: &Observer<'_>,
    partition: &TopicPartition,
    leader_epoch: i32,
    offset: i64,
) -> Option<RecordMark> {
    let logs = observer.logs();
    match logs.partitions.get(partition)?.entry(leader_epoch, offset) {
        Some(entry) => entry
            .mark
            .filter(|mark| !matches!(mark, RecordMark::Written | RecordMark::Compacted)),
        None => logs
            .is_lost(observer.history.send_at(partition, leader_epoch, offset)?)
            .then_some(RecordMark::Lost),
    }
}

fn received_view(observer: &Observer<'_>, record: &Received) -> RecordView {
    RecordView {
        record: observer
            .history
            .send_at(&record.partition, record.leader_epoch, record.offset),
        key: record.key.as_deref().map(display_text),
        value: record.value.as_deref().map(value_text),
        partition: Some(record.partition.clone()),
        offset: Some(record.offset),
        ..RecordView::default()
    }
}

fn received(observer: &Observer<'_>, sender: Sender, received: Vec<&Received>, limits: ListLimits) -> RecordList {
    let mark = |record: &Received| {
        if !record.is_repeated {
            mark_in_log(observer, &record.partition, record.leader_epoch, record.offset)
        } else if matches!(sender, Sender::Real(..)) {
            Some(RecordMark::FetchedAgain)
        } else {
            Some(RecordMark::Duplicate)
        }
    };
    let marked: Vec<_> = received.into_iter().map(|record| (record, mark(record))).collect();
    list(&marked, limits, |record| received_view(observer, record))
}

fn threads(observer: &Observer<'_>, client: usize) -> Vec<ThreadView> {
    let view = |record: &&ConsumerRecord| received_view(observer, &Received::new(record));
    let thread = |Thread { records, percent }| {
        let unmarked: Vec<_> = records.into_iter().map(|record| (record, None)).collect();
        ThreadView { records: list(&unmarked, THREAD_LIMITS, view), percent }
    };
    let lab = observer.snapshot.lab;
    lab.programs()
        .worker_threads(client, lab.world().now())
        .into_iter()
        .take(THREADS_MAX)
        .map(thread)
        .collect()
}

fn processed(observer: &Observer<'_>, consumed: Vec<Consumed<'_>>, limits: ListLimits) -> RecordList {
    let mark = |consumed: Consumed<'_>| match consumed {
        Consumed::Skipped(_) => Some(RecordMark::Skipped),
        Consumed::Processed(Processed { is_repeated: true, .. }) => Some(RecordMark::Duplicate),
        Consumed::Processed(Processed { record, leader_epoch, .. }) => {
            mark_in_log(observer, &record.partition, (*leader_epoch)?, record.offset)
        }
    };
    let marked: Vec<_> = consumed
        .into_iter()
        .map(|consumed| (consumed, mark(consumed)))
        .collect();
    list(&marked, limits, |consumed| match *consumed {
        Consumed::Skipped(record) => received_view(observer, record),
        Consumed::Processed(Processed { record, leader_epoch, .. }) => RecordView {
            record: leader_epoch.and_then(|epoch| observer.history.send_at(&record.partition, epoch, record.offset)),
            key: record.key.as_deref().map(display_text),
            value: record.value.as_deref().map(value_text),
            partition: leader_epoch.map(|_| record.partition.clone()),
            offset: leader_epoch.map(|_| record.offset),
            ..RecordView::default()
        },
    })
}

/// The client's latest frame that is held, or is lost and not yet followed by a successful request of the same API.
///
/// A request has succeeded when its response has arrived. If the client `expects_no_response`, as with acks=0, the
/// arrival of the request is enough.
pub(super) fn network(observer: &Observer<'_>, lane: usize, expects_no_response: bool) -> Option<NetworkView> {
    let story = observer.snapshot.story;
    let ordinal = observer.snapshot.ordinal;
    let is_in_lane = |frame: &&FrameRow| frame.from == lane || frame.to == lane;

    let mut faulty = observer
        .history
        .frame_faults
        .iter()
        .filter_map(|write| story.frame_of(*write));
    let first = faulty.find(|id| story.frame(*id).is_some_and(|frame| is_in_lane(&frame)))?;
    let frames = (first..).map_while(|id| story.frame(id)).filter(is_in_lane);

    let has_arrived = |frame: &FrameRow| frame.delivered_in().is_some_and(|event| event < ordinal);
    // For each API key, the event that sent the latest frame that shows a success.
    let mut last_success_by_api = BTreeMap::new();
    let mut affected: Vec<&FrameRow> = Vec::new();
    for frame in frames {
        if !has_arrived(frame) {
            let write = frame.write().and_then(WriteId::of);
            if write.is_some_and(|write| observer.history.frame_faults.contains(&write)) {
                affected.push(frame);
            }
        } else if frame.to == lane || expects_no_response {
            last_success_by_api.insert(frame.api_key, frame.event);
        }
    }

    affected.into_iter().rev().find_map(|frame| {
        let fault = match frame.ended.filter(|ended| *ended < ordinal) {
            None => NetworkFault::Held,
            Some(lost)
                if last_success_by_api
                    .get(&frame.api_key)
                    .is_some_and(|sent| *sent > lost) =>
            {
                return None;
            }
            Some(_) => NetworkFault::Lost,
        };
        Some(NetworkView { fault, api: ApiKey(frame.api_key).name(), response: frame.kind == FrameKind::Response })
    })
}
