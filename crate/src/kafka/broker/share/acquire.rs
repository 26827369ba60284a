//! Selects and locks the records of one partition for a ShareFetch (`SharePartition.acquire`).
//!
//! Records are in flight from their first delivery until the share partition's start offset passes them. Records that
//! were first delivered together form an in-flight batch, which can span several batches of the log. A hole is a range
//! of offsets that is in no in-flight batch yet.
//!
//! Records that keep failing are throttled: they are redelivered in ever smaller groups, and alone at their last
//! attempt. So one bad record does not use up the delivery attempts of its neighbours.

use super::partition::SharePartition;
use super::ranges::{Lock, Range};
use crate::kafka::log::{BatchReader, LogError};
use crate::protocol::config::ShareConfig;
use crate::protocol::node::{Outbox, RecordState, TransitionCause};
use crate::protocol::wire::Records;
use crate::protocol::wire::messages::share::fetch::AcquiredRecords;

/// What a ShareFetch may acquire.
#[derive(Clone, Copy)]
pub(super) struct AcquireLimits {
    pub max_records: i64,
    /// A new in-flight batch ends at the first boundary between log batches at which it has this many records.
    pub batch_size: i64,
    /// `max_records` is exact, and is not rounded up to a whole batch (KIP-1206).
    pub is_record_limit: bool,
}

impl SharePartition {
    /// The first offset that is available for delivery. Returns `None` while the partition is loading, or if delivering
    /// that offset would exceed the limit of records in flight.
    pub(crate) fn fetch_offset(&self, config: &ShareConfig) -> Option<i64> {
        let offset = self.ranges.skip_while(|state| state != RecordState::Available);
        let has_room = offset < self.ranges.end_offset() || self.ranges.in_flight() < config.max_record_locks;
        (self.is_loaded && has_room).then_some(offset)
    }

    /// Archives `offset..end`, which compaction has removed.
    pub(crate) fn skip_compacted(&mut self, out: &mut Outbox<'_>, offset: i64, end: i64) {
        if self.ranges.all.first().is_none_or(|range| range.first >= end) {
            // Nothing before `end` is in flight, so the start offset can simply move there.
            self.skip_to(out, end);
        } else if offset < end {
            self.archive_gap(out, offset, end - 1);
        }
    }

    /// Acquires records of `reader`, which starts at the fetch offset. Returns the log's batches, and the ranges in
    /// them that are now locked. On an error nothing is acquired.
    pub(crate) fn acquire(
        &mut self,
        out: &mut Outbox<'_>,
        config: &ShareConfig,
        mut limits: AcquireLimits,
        lock: &Lock,
        offset: i64,
        reader: &mut BatchReader<'_>,
    ) -> Result<(Records, Vec<AcquiredRecords>), LogError> {
        // The group limits the records in flight. At that limit, only those already in flight can be delivered again.
        let room = config.max_record_locks - self.ranges.in_flight();
        let end = if room > 0 { i64::MAX } else { self.ranges.end_offset() };
        let deliverable = if room > 0 { room } else { end - offset };
        limits.max_records = limits.max_records.min(deliverable);

        // Compaction may have removed the records between the fetch offset and the first batch that was read.
        self.skip_compacted(out, offset, reader.base_offset());
        let offset = offset.max(reader.base_offset());
        let mut selected = self.select(config, limits, offset, end, reader);
        if config.is_read_committed {
            selected = self.archive_aborted(out, selected, &reader.aborted()?);
        }

        let Some((first, last)) = selected.first().zip(selected.last()) else { return Ok(Default::default()) };
        let records = reader.slice(first.first_offset, last.last_offset)?;
        for acquired in &selected {
            for range in self.ranges.isolate(acquired.first_offset, acquired.last_offset) {
                // Kafka tracks a throttled batch offset by offset, which changes its error messages.
                range.batch.is_split |= range.delivery_count >= throttle_threshold(config);
                range.delivery_count = acquired.delivery_count;
                self.name
                    .transition(out, range, RecordState::Acquired, Some(lock.clone()), TransitionCause::Fetched);
            }
        }
        Ok((records, selected))
    }

    /// Selects available records in `offset..end`, one in-flight batch at a time. Holes become new in-flight batches.
    fn select(
        &mut self,
        config: &ShareConfig,
        mut limits: AcquireLimits,
        mut offset: i64,
        end: i64,
        reader: &mut BatchReader<'_>,
    ) -> Vec<AcquiredRecords> {
        let mut selected = Vec::new();
        while limits.max_records > 0 && offset < end {
            let rest = self.ranges.at_or_after(offset);
            let containing_range = rest.first().filter(|range| range.first <= offset);
            let Some(batch) = containing_range.map(|range| range.batch) else {
                // `offset` is in a hole, which ends at the next range.
                let hole_end = rest.first().map_or(end, |range| range.first);
                let has_added_batches = self.add_batches(limits, offset, hole_end, reader);
                if !has_added_batches {
                    break;
                }
                // The next iteration finds the new batch at `offset`.
                continue;
            };

            offset = batch.last + 1;
            let in_batch = rest.iter().take_while(|range| range.last <= batch.last);
            let mut available: Vec<&Range> = in_batch.filter(|range| range.is_available()).collect();
            let Some(last_range) = available.last() else { continue };
            // The request's byte limit may end the read before the last available record.
            let last_readable = reader.read_through(last_range.last);
            available.retain(|range| range.first <= last_readable);

            // A throttled batch is delivered on its own: not after other records, and with none after it.
            let is_throttled = available
                .iter()
                .any(|range| range.delivery_count >= throttle_threshold(config));
            if available.is_empty() || (is_throttled && !selected.is_empty()) {
                break;
            }

            let quota = if limits.is_record_limit { limits.max_records } else { i64::MAX };
            let selected_count = select_in_batch(config, &available, last_readable, quota, &mut selected);
            limits.max_records -= selected_count;
            if is_throttled {
                break;
            }
        }
        selected
    }

    /// Creates in-flight batches for the records in the hole `hole_start..hole_end`, up to the log batch in which
    /// `max_records` is reached. Returns false if the read ends before the hole.
    fn add_batches(
        &mut self,
        limits: AcquireLimits,
        hole_start: i64,
        hole_end: i64,
        reader: &mut BatchReader<'_>,
    ) -> bool {
        // The read ends with a whole log batch, which may reach beyond `max_records`, but must stay within the hole.
        let last_wanted = hole_end.min(hole_start.saturating_add(limits.max_records)) - 1;
        let last_read = reader.read_through(last_wanted).min(hole_end - 1);

        // With `is_record_limit`, `batch_size` does not apply, and all these records form one in-flight batch.
        let mut batch_start = hole_start;
        for base_offset in reader.base_offsets(hole_start, last_read) {
            if !limits.is_record_limit && base_offset - batch_start >= limits.batch_size.max(1) {
                self.ranges.fill(batch_start, base_offset - 1);
                batch_start = base_offset;
            }
        }
        self.ranges.fill(batch_start, last_read);
        batch_start <= last_read
    }

    /// Archives the selected records that belong to aborted transactions, and returns the others. `aborted` has sorted,
    /// inclusive ranges. For example, with 0..=9 selected and 3..=5 aborted, the result is 0..=2 and 6..=9.
    fn archive_aborted(
        &mut self,
        out: &mut Outbox<'_>,
        selected: Vec<AcquiredRecords>,
        aborted: &[(i64, i64)],
    ) -> Vec<AcquiredRecords> {
        let mut kept = Vec::new();
        for mut rest in selected {
            // `rest` is the part of a selected range that comes after the aborted ranges handled so far.
            let (_, later) = aborted.split_at(aborted.partition_point(|(_, last)| *last < rest.first_offset));
            let overlapping = later.iter().take_while(|(first, _)| *first <= rest.last_offset);
            for &(first_aborted, last_aborted) in overlapping {
                self.archive_gap(out, first_aborted.max(rest.first_offset), last_aborted.min(rest.last_offset));
                kept.push(AcquiredRecords { last_offset: first_aborted - 1, ..rest.clone() });
                rest.first_offset = last_aborted + 1;
            }
            kept.push(rest);
        }
        // An aborted range at either end of a selected range has left an empty one behind.
        kept.retain(|records| records.first_offset <= records.last_offset);
        kept
    }
}

/// The delivery count from which records are throttled: half the delivery limit, rounded up, and at least 2.
fn throttle_threshold(config: &ShareConfig) -> i16 {
    (config.delivery_count_limit - config.delivery_count_limit / 2).max(2)
}

/// How throttling limits one delivery of a range.
enum Throttle {
    Unlimited,
    /// At most this many records of the in-flight batch are delivered together.
    Reduced {
        size: i64,
    },
    /// The last attempt delivers one record alone.
    LastAttempt,
}

impl Throttle {
    /// The throttle for the delivery of `range` that will raise its count to `delivery_count`.
    ///
    /// With a delivery limit of 5 the threshold is 3, so a batch of 100 records is delivered whole three times, then 50
    /// records at a time, and then record by record.
    fn of(config: &ShareConfig, range: &Range, delivery_count: i16) -> Throttle {
        // The first two deliveries are never throttled, even if one of them is the last.
        if delivery_count == config.delivery_count_limit && delivery_count > 2 {
            return Throttle::LastAttempt;
        }

        // Each delivery beyond the threshold halves the number of records that are delivered together.
        let halvings = i32::from(delivery_count) - i32::from(throttle_threshold(config));
        if halvings <= 0 {
            return Throttle::Unlimited;
        }
        Throttle::Reduced { size: (range.batch.size >> halvings.min(63)).max(1) }
    }
}

/// Adds to `selected` at most `quota` records of one in-flight batch, up to the offset `last_readable`. Returns their
/// number. Throttling lowers the quota.
fn select_in_batch(
    config: &ShareConfig,
    available: &[&Range],
    last_readable: i64,
    mut quota: i64,
    selected: &mut Vec<AcquiredRecords>,
) -> i64 {
    let mut selected_count = 0;
    let mut has_reduced_range = false;
    for range in available {
        let delivery_count = range.delivery_count.saturating_add(1);
        match Throttle::of(config, range, delivery_count) {
            // If records are selected already, this quota is used up, and the record waits for a later fetch.
            Throttle::LastAttempt => quota = 1,
            // Only the first such range of the batch can lower the quota.
            Throttle::Reduced { size } if !has_reduced_range => {
                has_reduced_range = true;
                // As in Kafka, the reduced size is ignored if that many records of the batch are already selected.
                if size > selected_count {
                    quota = quota.min(size);
                }
            }
            Throttle::Reduced { .. } | Throttle::Unlimited => {}
        }

        let readable_count = range.last.min(last_readable) - range.first + 1;
        let taken = readable_count.min(quota - selected_count);
        if taken <= 0 {
            break;
        }

        // Adjacent ranges of this batch with the same delivery count become one entry.
        let first_offset = range.first;
        let last_offset = range.first + taken - 1;
        let previous_in_batch = if selected_count > 0 { selected.last_mut() } else { None };
        match previous_in_batch {
            Some(previous) if previous.delivery_count == delivery_count && previous.last_offset + 1 == first_offset => {
                previous.last_offset = last_offset;
            }
            _ => selected.push(AcquiredRecords { first_offset, last_offset, delivery_count, ..Default::default() }),
        }
        selected_count += taken;
    }
    selected_count
}
