//! The lists in a client's box of the cluster view: the records that it has sent, received and processed, and those of
//! its worker threads.
//!
//! Each list is made in two steps. First every record gets its *mark*, a status such as lost or duplicate, if it has
//! one. Then [`shorten`] fits the list into a few items, each of which is one record or a *gap* that hides several.

use std::cmp::Reverse;
use std::ops::Range;

use super::elision::{CellPriorities, elide, narrower_layouts, shared_mark};
use super::types::{ListItem, RecordList, RecordView, ThreadView};
use crate::basics::sorting::SharedSort;
use crate::presentation::history::accumulated::{ClientRef, Processed, ReceivedRecord, SendState, TrackedSend};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::observer::consumption::Consumed;
use crate::presentation::history::observer::logs::Presence;
use crate::presentation::history::status::RecordStatus;
use crate::protocol::node::{ConsumerRecord, TopicPartition};
use crate::simulator::runner::Thread;

/// How many worker threads fit in a client's box, each on one line.
const THREADS_MAX: usize = 4;
const THREAD_LIMITS: ListLimits = ListLimits { max_items: 3, is_narrowable: false, older_count: 0 };

#[derive(Clone, Copy)]
pub(super) struct ListLimits {
    /// The most items that the list may have.
    pub max_items: usize,
    /// Whether the list also gets layouts with fewer items.
    pub is_narrowable: bool,
    /// How many records come before the listed ones. A long run only counts its older records, which become a gap.
    pub older_count: usize,
}

/// Fits records, each given with its mark, into a list. The newest and the marked records are the first to get an item
/// of their own, and `view` is called only for the records that get one.
fn shorten<T>(
    records: &[(T, Option<RecordStatus>)],
    ListLimits { max_items, is_narrowable, older_count }: ListLimits,
    view: impl Fn(&T) -> RecordView,
) -> RecordList {
    let mut priorities = CellPriorities::default();
    priorities.add_marks((0..).zip(records.iter().map(|(_, mark)| *mark)));

    // `elide` returns a range of indices for each item, such as `0..1, 1..97, 97..98` for a record, a gap and a record.
    let elide_to = |width| elide(0..records.len() as i64, width, &priorities);
    // The gap of the older records takes the place of one item.
    let ranges = elide_to(if older_count > 0 { max_items.saturating_sub(1) } else { max_items });
    // A narrower layout tells the page which of these items to merge on a small screen.
    let narrower = if is_narrowable { narrower_layouts(&ranges, elide_to) } else { None };

    let item_of = |range: Range<i64>| match &records[range.start as usize..range.end as usize] {
        [(record, mark)] => ListItem::Record { record: Box::new(RecordView { mark: *mark, ..view(record) }) },
        hidden => ListItem::Gap { gap: hidden.len(), mark: shared_mark(hidden.iter().map(|(_, mark)| *mark)) },
    };
    let mut items: Vec<_> = ranges.into_iter().map(item_of).collect();

    // The older records have no mark, so they can join a first gap that has none either.
    if older_count > 0 {
        match items.first_mut() {
            Some(ListItem::Gap { gap: hidden_count, mark: None }) => *hidden_count += older_count,
            _ => items.insert(0, ListItem::Gap { gap: older_count, mark: None }),
        }
    }
    RecordList { total: older_count + records.len(), items, narrower }
}

// --- producers ---

/// The list of the sends that pass `is_listed`. The caller selects sends of one producer, in one stage of their
/// delivery, such as those in flight.
pub(super) fn sends(
    observer: &Observer<'_>,
    is_listed: &dyn Fn(&TrackedSend) -> bool,
    limits: ListLimits,
) -> RecordList {
    let recent = observer.history.sends.retained().iter();
    // Each retry by a real client, which is one outside the simulator, is seen as a send. Only one of them is listed.
    let listed = recent.filter(|send| !send.is_extra_attempt && is_listed(send));
    let mut marked: Vec<_> = listed.map(|send| (send, send_mark(observer, send))).collect();

    // A producer without idempotence puts a failed batch back at the front of its queue. So its pending records are
    // listed with the most recently retried ones first.
    if marked
        .first()
        .is_some_and(|(first, _)| is_pending_without_idempotence(observer, first))
    {
        marked.shared_sort_by_key(|(send, _)| Reverse(send.last_retry_number));
    }

    shorten(&marked, limits, |send| RecordView {
        record: Some(send.id),
        partition: send.partition.clone(),
        offset: send.appends.last().map(|append| append.offset),
        ..RecordView::with_payload(send.key.as_deref(), send.value.as_deref())
    })
}

/// Whether a send still awaits its callback, in a running producer of the experiment that has no producer id.
fn is_pending_without_idempotence(observer: &Observer<'_>, send: &TrackedSend) -> bool {
    let Some(ClientRef::Declared(client)) = send.sender else { return false };
    let is_pending = matches!(send.state, SendState::Buffered | SendState::InFlight);
    let producer = observer.snapshot.lab.running_client(client);
    is_pending && producer.is_some_and(|producer| producer.producer_id_and_epoch().is_none())
}

/// The mark of a send whose record is lost, is in the log although the send has failed, or is aborted.
fn send_mark(observer: &Observer<'_>, send: &TrackedSend) -> Option<RecordStatus> {
    let logs = observer.logs();
    match logs.presence(send.id)? {
        Presence::Lost => Some(RecordStatus::Lost),
        Presence::InLog(_) if matches!(send.state, SendState::Failed | SendState::Abandoned) => {
            Some(RecordStatus::Written)
        }
        Presence::InLog(offset) => {
            let entry = logs.partitions.get(send.partition.as_ref()?)?.entry_at(offset)?;
            entry.mark.filter(|mark| *mark == RecordStatus::Aborted)
        }
        Presence::Absent | Presence::Deleted => None,
    }
}

// --- consumers ---

/// The list of the records that `consumer` has received.
pub(super) fn received(
    observer: &Observer<'_>,
    consumer: ClientRef,
    records: Vec<&ReceivedRecord>,
    limits: ListLimits,
) -> RecordList {
    let mark = |record: &ReceivedRecord| {
        if !record.is_repeated {
            mark_in_log(observer, &record.partition, record.leader_epoch, record.offset)
        } else if matches!(consumer, ClientRef::Real(..)) {
            // Only the fetches of a real client are known, and not what its application gets.
            Some(RecordStatus::FetchedAgain)
        } else {
            Some(RecordStatus::Duplicate)
        }
    };
    let marked: Vec<_> = records.into_iter().map(|record| (record, mark(record))).collect();
    shorten(&marked, limits, |record| received_view(observer, record))
}

/// The mark that a received record has in the log now, or `Lost` if it has disappeared since it was read. Two marks are
/// left out, because they do not concern a consumer that has the record: `Written`, for a send that was reported as
/// failed, and `Compacted`.
fn mark_in_log(
    observer: &Observer<'_>,
    partition: &TopicPartition,
    leader_epoch: i32,
    offset: i64,
) -> Option<RecordStatus> {
    let logs = observer.logs();
    if let Some(entry) = logs.partitions.get(partition)?.entry(leader_epoch, offset) {
        return entry
            .mark
            .filter(|mark| !matches!(mark, RecordStatus::Written | RecordStatus::Compacted));
    }

    let send_id = observer.history.send_at(partition, leader_epoch, offset)?;
    logs.is_lost(send_id).then_some(RecordStatus::Lost)
}

fn received_view(observer: &Observer<'_>, record: &ReceivedRecord) -> RecordView {
    RecordView {
        record: observer
            .history
            .send_at(&record.partition, record.leader_epoch, record.offset),
        partition: Some(record.partition.clone()),
        offset: Some(record.offset),
        ..RecordView::with_payload(record.key.as_deref(), record.value.as_deref())
    }
}

/// The list of the records that a program has processed or skipped.
///
/// A program can also process a row that it has selected from its database. Such a row has no leader epoch, and is
/// shown without a partition or an offset.
pub(super) fn processed(observer: &Observer<'_>, records: Vec<Consumed<'_>>, limits: ListLimits) -> RecordList {
    let mark = |consumed: Consumed<'_>| match consumed {
        Consumed::Skipped(_) => Some(RecordStatus::Skipped),
        Consumed::Processed(Processed { is_repeated: true, .. }) => Some(RecordStatus::Duplicate),
        Consumed::Processed(Processed { record, leader_epoch, .. }) => {
            mark_in_log(observer, &record.partition, (*leader_epoch)?, record.offset)
        }
    };
    let marked: Vec<_> = records
        .into_iter()
        .map(|consumed| (consumed, mark(consumed)))
        .collect();
    shorten(&marked, limits, |consumed| match *consumed {
        Consumed::Skipped(record) => received_view(observer, record),
        Consumed::Processed(Processed { record, leader_epoch, .. }) => RecordView {
            record: leader_epoch.and_then(|epoch| observer.history.send_at(&record.partition, epoch, record.offset)),
            partition: leader_epoch.map(|_| record.partition.clone()),
            offset: leader_epoch.map(|_| record.offset),
            ..RecordView::with_payload(record.key.as_deref(), record.value.as_deref())
        },
    })
}

/// The first worker threads of a client, each with the list of its unfinished records.
pub(super) fn threads(observer: &Observer<'_>, client: usize) -> Vec<ThreadView> {
    let record_view = |record: &&ConsumerRecord| received_view(observer, &ReceivedRecord::new(record));
    let thread_view = |Thread { records, percent }| {
        let unmarked: Vec<_> = records.into_iter().map(|record| (record, None)).collect();
        ThreadView { records: shorten(&unmarked, THREAD_LIMITS, record_view), percent }
    };
    let lab = observer.snapshot.lab;
    lab.programs()
        .worker_threads(client, lab.world().now())
        .into_iter()
        .take(THREADS_MAX)
        .map(thread_view)
        .collect()
}
