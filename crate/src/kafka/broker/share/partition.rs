//! One group's delivery state of one partition (`SharePartition`): loading, lock expiry, writes and the start offset.
//!
//! Most changes are first marked as pending, with the token of the write that stores them. When that write ends,
//! [`SharePartition::commit`] applies them or [`SharePartition::roll_back`] discards them.

use std::sync::Arc;

use super::ranges::{Lock, PendingChange, Range, Ranges, is_terminal};
use crate::protocol::node::{
    Duration, Instant, Note, Outbox, RecordState, ShareTransition, TopicPartition, TransitionCause,
};
use crate::protocol::wire::messages::share::state::{StateBatch, WritePartition};

/// The wait before records at their delivery limit are archived again, after a failed write.
const ARCHIVE_BACKOFF: Duration = Duration::from_ms(1000);

/// Identifies a share partition in notes. [`Self::transition`] is defined here, and not on [`SharePartition`], so that
/// it can be called while the partition's ranges are borrowed mutably.
#[derive(Clone)]
pub(super) struct SharePartitionName {
    pub group: Arc<str>,
    pub partition: TopicPartition,
}

impl SharePartitionName {
    /// Changes a range and reports it. Every change of a state or a lock passes here.
    pub(crate) fn transition(
        &self,
        out: &mut Outbox<'_>,
        range: &mut Range,
        state: RecordState,
        lock: Option<Lock>,
        cause: TransitionCause,
    ) {
        debug_assert_eq!(lock.is_some(), state == RecordState::Acquired, "exactly the acquired records have a lock");
        debug_assert!(range.pending.is_none() || range.lock.is_some(), "only acquired records await a write");
        debug_assert!(!is_terminal(range.state) || cause == TransitionCause::Loaded, "a terminal state is final");
        debug_assert!(
            range.is_available() || cause != TransitionCause::Fetched,
            "only available records are delivered"
        );

        let at = out.at();
        let note = ShareTransition {
            group: self.group.as_ref().to_owned(),
            partition: self.partition.clone(),
            first_offset: range.first,
            last_offset: range.last,
            state,
            delivery_count: range.delivery_count,
            cause,
            member_id: lock
                .as_ref()
                .or(range.lock.as_ref())
                .map_or("", |lock| &lock.member)
                .to_owned(),
            lock: lock.as_ref().map(|lock| lock.expiry.since(at.now.mono)),
        };

        let causes = [range.changed_by.replace(at.event), range.pending.take().map(|change| change.event)];
        out.because(causes.into_iter().flatten())
            .note(Note::ShareTransition(Box::new(note)));
        range.state = state;
        range.lock = lock;
    }
}

#[derive(Clone)]
pub(super) struct SharePartition {
    pub name: SharePartitionName,
    pub leader_epoch: i32,
    state_epoch: i32,
    pub ranges: Ranges,
    /// The offset at which the last fetch read. It decides the order in which a ShareFetch reads its partitions.
    pub last_read_offset: Option<i64>,
    pub is_loaded: bool,
    /// The tokens of its operations in the persister: the read, and later the writes.
    pub operations: Vec<u64>,
    /// The group has no session left here. The partition is unloaded when its operations are complete.
    pub is_unused: bool,
}

impl SharePartition {
    pub(crate) fn new(name: SharePartitionName, leader_epoch: i32) -> SharePartition {
        SharePartition {
            name,
            leader_epoch,
            state_epoch: 0,
            ranges: Ranges::default(),
            last_read_offset: None,
            is_loaded: false,
            operations: Vec::new(),
            is_unused: false,
        }
    }

    /// Adopts the stored state. `None` if it is inconsistent.
    pub(crate) fn load(
        &mut self,
        out: &mut Outbox<'_>,
        epoch: i32,
        start_offset: i64,
        batches: &[StateBatch],
    ) -> Option<()> {
        self.ranges.start_offset = start_offset;
        for &StateBatch { first_offset, last_offset, delivery_state, delivery_count, .. } in batches {
            if first_offset < self.ranges.end_offset() || !(first_offset..i64::MAX).contains(&last_offset) {
                return None;
            }
            let state = match delivery_state {
                // 1 is ACQUIRED, but locks do not survive a reload.
                0 | 1 => RecordState::Available,
                2 => RecordState::Acknowledged,
                // 3 is ARCHIVING (KIP-1191).
                3 | 4 => RecordState::Archived,
                _ => return None,
            };
            self.ranges
                .all
                .push(Range { state, delivery_count, ..Range::new(first_offset, last_offset) });
        }

        self.state_epoch = epoch;
        self.is_loaded = true;
        out.note(Note::SharePartitionLoaded {
            group: self.name.group.as_ref().to_owned(),
            partition: self.name.partition.clone(),
            leader_epoch: self.leader_epoch,
            start_offset,
        });

        for range in &mut self.ranges.all {
            let state = range.state;
            self.name.transition(out, range, state, None, TransitionCause::Loaded);
        }
        self.advance_start_offset(out);
        Some(())
    }

    pub(crate) fn next_expiry(&self) -> Option<Instant> {
        self.ranges
            .all
            .iter()
            .filter_map(Range::active_lock)
            .map(|lock| lock.expiry)
            .min()
    }

    /// Releases the records whose lock matches, and returns the states to write. `token` identifies that write.
    pub(crate) fn release(
        &mut self,
        out: &mut Outbox<'_>,
        token: u64,
        delivery_count_limit: i16,
        cause: TransitionCause,
        matches: &dyn Fn(&Lock) -> bool,
    ) -> Vec<StateBatch> {
        let mut batches = Vec::new();
        for range in self
            .ranges
            .all
            .iter_mut()
            .filter(|range| range.active_lock().is_some_and(matches))
        {
            let state = range.released_state(delivery_count_limit);
            // An expired lock frees its records at once. Any other change waits for its write. That includes archiving
            // at the delivery limit: it moves the start offset, and late acknowledgements below that offset succeed.
            if cause == TransitionCause::LockExpired && state == RecordState::Available {
                self.name.transition(out, range, state, None, cause);
            } else {
                range.pending = Some(PendingChange { token, state, cause, event: out.at().event });
            }
            push_state(&mut batches, range);
        }
        batches
    }

    pub(crate) fn write_request(&self, state_batches: Vec<StateBatch>) -> WritePartition {
        WritePartition {
            partition: self.name.partition.partition,
            state_epoch: self.state_epoch,
            leader_epoch: self.leader_epoch,
            start_offset: self.ranges.start_offset,
            delivery_complete_count: self.ranges.delivery_complete_count(),
            state_batches,
            ..Default::default()
        }
    }

    /// Applies the changes that a write has stored.
    pub(crate) fn commit(&mut self, out: &mut Outbox<'_>, token: u64) {
        for range in &mut self.ranges.all {
            if let Some(change) = range.pending.filter(|change| change.token == token) {
                self.name.transition(out, range, change.state, None, change.cause);
            }
        }
        self.advance_start_offset(out);
    }

    /// Discards the pending changes of the write `token`. Their records stay acquired. A lock that ran out in the
    /// meantime expires now. If the change was itself caused by an expiry, it is retried after [`ARCHIVE_BACKOFF`].
    pub(crate) fn roll_back(&mut self, token: u64, now: Instant) {
        for range in &mut self.ranges.all {
            if let Some(change) = range.pending.take_if(|change| change.token == token)
                && let Some(lock) = &mut range.lock
            {
                let was_expired = change.cause == TransitionCause::LockExpired;
                lock.expiry = if was_expired { now + ARCHIVE_BACKOFF } else { lock.expiry.max(now) };
            }
        }
    }

    /// Archives the available offsets in `first..=last`, which have nothing to deliver. That needs no write, because
    /// the next leader finds the same in its log.
    pub(crate) fn archive_gap(&mut self, out: &mut Outbox<'_>, first: i64, last: i64) {
        self.ranges.fill(first, last);
        for range in self
            .ranges
            .isolate(first, last)
            .iter_mut()
            .filter(|range| range.is_available())
        {
            self.name
                .transition(out, range, RecordState::Archived, None, TransitionCause::Gap);
        }
    }

    /// Moves the start offset past the records that are finished.
    pub(crate) fn advance_start_offset(&mut self, out: &mut Outbox<'_>) {
        self.skip_to(out, self.ranges.skip_while(is_terminal));
    }

    /// Moves the start offset forward, and archives the unfinished records before it.
    pub(crate) fn skip_to(&mut self, out: &mut Outbox<'_>, offset: i64) {
        let start = self.ranges.start_offset;
        if offset <= start {
            return;
        }

        self.ranges.fill(start, offset - 1);
        for range in self
            .ranges
            .isolate(start, offset - 1)
            .iter_mut()
            .filter(|range| !is_terminal(range.state))
        {
            self.name
                .transition(out, range, RecordState::Archived, None, TransitionCause::Gap);
        }

        self.ranges.remove_before(offset);
        let group = self.name.group.as_ref().to_owned();
        let partition = self.name.partition.clone();
        out.note(Note::ShareStartOffset { group, partition, offset });
    }
}

/// Adds a range's next state to a write.
pub(super) fn push_state(batches: &mut Vec<StateBatch>, range: &Range) {
    batches.push(StateBatch {
        first_offset: range.first,
        last_offset: range.last,
        delivery_state: range.next_state() as i8,
        delivery_count: range.delivery_count,
        ..Default::default()
    });
}
