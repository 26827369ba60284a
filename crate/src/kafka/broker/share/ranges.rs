//! The in-flight records of a share partition, as ranges of offsets with one state each.
//!
//! A range is split when part of it changes, so the cost of an operation depends on the ranges and not on the records.

use std::sync::Arc;

use crate::protocol::node::{EventId, Instant, RecordState, TransitionCause};

/// Records that were first acquired together (Kafka's `InFlightBatch`). They are the unit of redelivery.
#[derive(Clone, Copy)]
pub(super) struct InFlightBatch {
    pub last: i64,
    pub size: i64,
    /// Whether Kafka would track the batch's state for each offset. This only affects the wording of error messages.
    pub is_split: bool,
}

#[derive(Clone)]
pub(super) struct Lock {
    pub member: Arc<str>,
    pub expiry: Instant,
}

/// A change that takes effect once the share coordinator has stored it.
#[derive(Clone, Copy)]
pub(super) struct PendingChange {
    /// Identifies the write that stores the change.
    pub token: u64,
    pub state: RecordState,
    pub cause: TransitionCause,
    pub event: EventId,
}

/// The offsets `first..=last`, which are all in the same state and the same in-flight batch.
#[derive(Clone)]
pub(super) struct Range {
    pub first: i64,
    pub last: i64,
    pub batch: InFlightBatch,
    pub state: RecordState,
    pub delivery_count: i16,
    /// Present exactly while the state is `Acquired`.
    pub lock: Option<Lock>,
    /// The change that waits for its write. Only acquired records have one.
    pub pending: Option<PendingChange>,
    /// The event of the last transition.
    pub changed_by: Option<EventId>,
}

impl Range {
    /// A batch of records that were never delivered.
    pub(crate) fn new(first: i64, last: i64) -> Range {
        Range {
            first,
            last,
            batch: InFlightBatch { last, size: last - first + 1, is_split: false },
            state: RecordState::Available,
            delivery_count: 0,
            lock: None,
            pending: None,
            changed_by: None,
        }
    }

    pub(crate) fn is_available(&self) -> bool {
        self.state == RecordState::Available
    }

    /// The lock, unless a pending change ends it.
    pub(crate) fn active_lock(&self) -> Option<&Lock> {
        if self.pending.is_some() { None } else { self.lock.as_ref() }
    }

    /// The state after the pending change, if there is one.
    pub(crate) fn next_state(&self) -> RecordState {
        self.pending.map_or(self.state, |change| change.state)
    }

    /// The state that a release leads to.
    pub(crate) fn released_state(&self, delivery_count_limit: i16) -> RecordState {
        if self.delivery_count < delivery_count_limit { RecordState::Available } else { RecordState::Archived }
    }
}

pub(super) fn is_terminal(state: RecordState) -> bool {
    matches!(state, RecordState::Acknowledged | RecordState::Archived)
}

#[derive(Clone, Default)]
pub(super) struct Ranges {
    /// The share-partition start offset. No range is below it.
    pub start_offset: i64,
    /// The ranges, disjoint and ascending. There can be holes between them after loading, because records that were
    /// only acquired are not stored. The records in a hole are available.
    pub all: Vec<Range>,
}

impl Ranges {
    /// The offset after the last record in flight.
    pub(crate) fn end_offset(&self) -> i64 {
        self.all.last().map_or(self.start_offset, |range| range.last + 1)
    }

    pub(crate) fn in_flight(&self) -> i64 {
        self.end_offset() - self.start_offset
    }

    /// The index of the first range that ends at or after `offset`.
    fn index_of(&self, offset: i64) -> usize {
        self.all.partition_point(|range| range.last < offset)
    }

    /// The ranges that end at or after `offset`.
    pub(crate) fn at_or_after(&self, offset: i64) -> &[Range] {
        self.all.split_at(self.index_of(offset)).1
    }

    /// The last range that starts at or before `offset`.
    pub(crate) fn floor(&self, offset: i64) -> Option<&Range> {
        let after = self.all.partition_point(|range| range.first <= offset);
        self.all.get(after.checked_sub(1)?)
    }

    /// Skips ranges from the start offset on while `is_skipped` accepts their state. Returns the first offset that is
    /// not skipped, which may be in a hole.
    pub(crate) fn skip_while(&self, is_skipped: fn(RecordState) -> bool) -> i64 {
        let mut offset = self.start_offset;
        for range in &self.all {
            if range.first > offset || !is_skipped(range.state) {
                break;
            }
            offset = range.last + 1;
        }
        offset
    }

    /// Makes a new batch of each hole in `first..=last`.
    pub(crate) fn fill(&mut self, mut first: i64, last: i64) {
        while first <= last {
            let index = self.index_of(first);
            match self.all.get(index) {
                Some(range) if range.first <= first => first = range.last + 1,
                next => {
                    let hole_last = next.map_or(last, |next| last.min(next.first - 1));
                    // The next iteration finds this new range, and moves past it.
                    self.all.insert(index, Range::new(first, hole_last));
                }
            }
        }
    }

    /// Splits the ranges that cross the bounds of `first..=last`, and returns those within them.
    pub(crate) fn isolate(&mut self, first: i64, last: i64) -> &mut [Range] {
        let from = self.split_before(first);
        let to = self.split_before(last.saturating_add(1));
        let within = self.all.get_mut(from..to).unwrap_or_default();
        debug_assert!(within.is_sorted_by(|range, next| range.last < next.first), "ranges are disjoint");
        within
    }

    /// Splits the range that crosses `offset`, if any. Returns the index of the first range from `offset` on.
    fn split_before(&mut self, offset: i64) -> usize {
        let index = self.index_of(offset);
        let Some(range) = self.all.get_mut(index).filter(|range| range.first < offset) else { return index };

        range.batch.is_split = true;
        let rest = Range { first: offset, ..range.clone() };
        range.last = offset - 1;
        self.all.insert(index + 1, rest);
        index + 1
    }

    pub(crate) fn remove_before(&mut self, offset: i64) {
        debug_assert!(offset >= self.start_offset, "the start offset never decreases");
        let count = self.split_before(offset);
        self.all.drain(..count);
        self.start_offset = offset;
    }

    /// The records in flight that no longer count towards the lag (KIP-1226).
    pub(crate) fn delivery_complete_count(&self) -> i32 {
        let complete = self.all.iter().filter(|range| is_terminal(range.next_state()));
        i32::try_from(complete.map(|range| range.last - range.first + 1).sum::<i64>()).unwrap_or(i32::MAX)
    }
}
