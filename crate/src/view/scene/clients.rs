//! The clients of a scene, with the records that each has sent, received and processed.

use super::TopicFilter;
use super::elision::{Interest, elide, shared_mark};
use super::types::{ClientView, ListItem, NetworkFault, NetworkView, RecordList, RecordMark, RecordView, Status};
use crate::experiment::ClientKind;
use crate::node::TopicPartition;
use crate::ordered::{BTreeMap, BTreeSet};
use crate::sim::WriteId;
use crate::view::observer::consumption::Consumed;
use crate::view::observer::history::{Received, Send, SendState, acks};
use crate::view::observer::logs::Presence;
use crate::view::observer::{Observer, display_text};
use crate::view::{FrameKind, FrameRow, state};
use crate::wire::ApiKey;

pub(super) fn client(
    observer: &Observer<'_>,
    index: usize,
    is_drawn: TopicFilter<'_>,
    chips: usize,
) -> Option<ClientView> {
    let (lab, history) = (observer.snapshot.lab, observer.history.clients.get(index)?);
    let client = lab.experiment().clients.get(index)?;
    let (config, status) = (observer.config(index), observer.client_status(index));
    let owner = lab.programs().owner_of(index);
    let acks = (client.kind == ClientKind::Producer).then(|| acks(&config));
    let is_running = status == Status::Running;
    let sends = |states: &[SendState]| {
        sends(observer, &|send| send.client == index && states.contains(&send.state) && is_drawn(&send.topic), chips)
    };
    let polled: Vec<_> = history.received.iter().filter(|record| is_drawn(&record.partition.topic)).collect();
    Some(ClientView {
        name: client.name.clone(),
        role: client.kind.into(),
        status,
        restarts: history.restarts,
        line: if status == Status::Crashed && owner == index {
            history.crash_line
        } else {
            lab.programs().line_of(index)
        },
        blocked: is_running && is_blocked(observer, index),
        owner: lab.experiment().clients.get(owner).filter(|_| owner != index).map(|owner| owner.name.clone()),
        acks: acks.map(str::to_string),
        group: config.get("group.id").cloned(),
        transactional_id: config.get("transactional.id").cloned(),
        read_committed: config.get("isolation.level").is_some_and(|level| level == "read_committed"),
        buffered: sends(&[SendState::Buffered]),
        in_flight: sends(&[SendState::InFlight]),
        acknowledged: sends(&[SendState::Acknowledged]),
        failed: sends(&[SendState::Failed, SendState::Abandoned]),
        received: received(observer, &polled, chips),
        processed: observer.consumed(index).map(|mut records| {
            // A row that the program has selected from its database is in no topic.
            records.retain(|record| {
                is_drawn(&record.partition().topic) || !observer.history.partitions.contains_key(record.partition())
            });
            processed(observer, &records, &polled, chips)
        }),
        assignment: observer.assignment(index),
        uncommitted_rows: state::uncommitted_rows(lab, index),
        error: history.error,
        network: is_running.then(|| network(observer, index, acks == Some("0"))).flatten(),
    })
}

fn is_blocked(observer: &Observer<'_>, client: usize) -> bool {
    let ordinal = observer.snapshot.ordinal;
    let calls = observer.snapshot.story.calls.get(&client).into_iter().flatten();
    let last = calls.rev().find(|(called, _)| *called < ordinal);
    last.is_some_and(|(_, returned)| returned.is_none_or(|returned| returned >= ordinal))
}

/// Builds a view only for the records that are shown.
fn list<T>(records: &[(T, Option<RecordMark>)], chips: usize, view: impl Fn(&T) -> RecordView) -> RecordList {
    let mut interest = Interest::default();
    interest.add_marks((0..).zip(records.iter().map(|(_, mark)| *mark)));
    let items = elide(0..records.len() as i64, chips, &interest).into_iter().map(|range| {
        match &records[range.start as usize..range.end as usize] {
            [(record, mark)] => ListItem::Record { record: Box::new(RecordView { mark: *mark, ..view(record) }) },
            gap => ListItem::Gap { gap: gap.len(), mark: shared_mark(gap.iter().map(|(_, mark)| *mark)) },
        }
    });
    RecordList { total: records.len(), items: items.collect() }
}

fn sends(observer: &Observer<'_>, is_listed: &dyn Fn(&Send) -> bool, chips: usize) -> RecordList {
    let logs = observer.logs();
    let mark = |id: usize, send: &Send| match *logs.presence.get(id)? {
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
    let sends = observer.history.sends.iter().enumerate();
    let sends = sends.filter(|(_, send)| is_listed(send));
    let records: Vec<_> = sends.map(|(id, send)| ((id, send), mark(id, send))).collect();
    list(&records, chips, |(id, send)| RecordView {
        record: Some(*id),
        key: send.key.as_deref().map(display_text),
        value: send.value.as_deref().map(display_text),
        partition: send.partition.clone(),
        offset: send.offset,
        ..RecordView::default()
    })
}

/// The mark that a record has in the log now, or `Lost` if it has disappeared since it was read.
fn mark_in_log(observer: &Observer<'_>, record: &Received) -> Option<RecordMark> {
    let logs = observer.logs();
    match logs.partitions.get(&record.partition)?.entry(record.leader_epoch, record.offset) {
        Some(entry) => entry.mark.filter(|mark| *mark != RecordMark::Written),
        None => logs.is_lost(send_of(observer, record)?).then_some(RecordMark::Lost),
    }
}

fn send_of(observer: &Observer<'_>, record: &Received) -> Option<usize> {
    observer.history.send_at(&record.partition, record.leader_epoch, record.offset)
}

fn received_view(observer: &Observer<'_>, record: &Received) -> RecordView {
    RecordView {
        record: send_of(observer, record),
        key: record.key.as_deref().map(display_text),
        value: record.value.as_deref().map(display_text),
        partition: Some(record.partition.clone()),
        offset: Some(record.offset),
        ..RecordView::default()
    }
}

fn received(observer: &Observer<'_>, received: &[&Received], chips: usize) -> RecordList {
    let mut seen = BTreeSet::new();
    let marked = received.iter().map(|&record| {
        let is_first = seen.insert((record.offset, record.leader_epoch, &record.partition));
        (record, if is_first { mark_in_log(observer, record) } else { Some(RecordMark::Duplicate) })
    });
    list(&marked.collect::<Vec<_>>(), chips, |record| received_view(observer, record))
}

fn processed(observer: &Observer<'_>, consumed: &[Consumed<'_>], received: &[&Received], chips: usize) -> RecordList {
    let mut polled: BTreeMap<(i64, &TopicPartition, &Option<bytes::Bytes>), &Received> = BTreeMap::new();
    polled.extend(received.iter().map(|&record| ((record.offset, &record.partition, &record.value), record)));
    let marked = consumed.iter().map(|consumed| match *consumed {
        Consumed::Skipped(record) => (received_view(observer, record), Some(RecordMark::Skipped)),
        Consumed::Processed(record) | Consumed::Repeated(record) => {
            // A program also processes rows that it has selected from its database.
            let source = polled.get(&(record.offset, &record.partition, &record.value));
            let view = RecordView {
                record: source.and_then(|source| send_of(observer, source)),
                key: record.key.as_deref().map(display_text),
                value: record.value.as_deref().map(display_text),
                partition: source.map(|source| source.partition.clone()),
                offset: source.map(|source| source.offset),
                ..RecordView::default()
            };
            let repeated = matches!(consumed, Consumed::Repeated(_)).then_some(RecordMark::Duplicate);
            (view, repeated.or_else(|| mark_in_log(observer, source?)))
        }
    });
    list(&marked.collect::<Vec<_>>(), chips, RecordView::clone)
}

/// The client's latest frame that is held, or is lost and not yet followed by a successful request of the same API.
fn network(observer: &Observer<'_>, client: usize, expects_no_response: bool) -> Option<NetworkView> {
    let (story, ordinal) = (observer.snapshot.story, observer.snapshot.ordinal);
    let lane = story.lanes.iter().position(|lane| lane.client == Some(client))?;
    let frames = story.frames.iter().filter(|frame| frame.from == lane || frame.to == lane);
    let has_arrived = |frame: &FrameRow| frame.delivered_in().is_some_and(|event| event < ordinal);
    // By API key: when the latest frame was sent that shows a success.
    let mut succeeded = BTreeMap::new();
    let mut affected: Vec<&FrameRow> = Vec::new();
    for frame in frames {
        if !has_arrived(frame) {
            let write = frame.write().and_then(WriteId::of);
            affected.extend(write.is_some_and(|write| observer.history.frame_faults.contains(&write)).then_some(frame));
        } else if frame.to == lane || expects_no_response {
            succeeded.insert(frame.api_key, frame.event);
        }
    }
    affected.into_iter().rev().find_map(|frame| {
        let fault = match frame.ended.filter(|ended| *ended < ordinal) {
            None => NetworkFault::Held,
            Some(lost) if succeeded.get(&frame.api_key).is_some_and(|sent| *sent > lost) => return None,
            Some(_) => NetworkFault::Lost,
        };
        Some(NetworkView { fault, api: ApiKey(frame.api_key).name(), response: frame.kind == FrameKind::Response })
    })
}
