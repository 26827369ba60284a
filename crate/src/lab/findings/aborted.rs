//! Records of aborted transactions that a group fetches, because it is `read_uncommitted`.
//!
//! The fetch can come before or after the abort. So each partition has the offsets that are aborted, and those that
//! each group has fetched. Whenever one of the two grows, the new offsets are compared with the other.
//!
//! A method that returns `Option<()>` does so only to return early with `?`.

use std::ops::Range;

use super::ranges::Ranges;
use super::writes::Writes;
use super::{ClientKey, Context, Finding, FindingKind};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Note, Observation, TopicPartition};

const ALL_OFFSETS: Range<i64> = 0..i64::MAX;

#[derive(Default)]
pub(super) struct Aborted {
    partitions: BTreeMap<TopicPartition, Offsets>,
}

#[derive(Default)]
struct Offsets {
    /// The offsets of each open transaction, by producer id.
    open: BTreeMap<i64, Ranges>,
    aborted: Ranges,
    /// What each `read_uncommitted` group has fetched, by group id.
    fetches: BTreeMap<String, GroupFetches>,
}

struct GroupFetches {
    /// The group's client that fetched last.
    reader: ClientKey,
    offsets: Ranges,
}

impl Offsets {
    /// Reports the aborted offsets that a group's client `reader` fetches for the first time, and remembers the fetch.
    fn add_fetch(
        &mut self,
        cx: &mut Context<'_>,
        partition: &TopicPartition,
        group: &str,
        reader: ClientKey,
        offsets: Range<i64>,
    ) {
        let fetched = self
            .fetches
            .entry(group.to_owned())
            .or_insert(GroupFetches { reader, offsets: Ranges::default() });

        let mut newly_fetched = Ranges::of(offsets.clone());
        newly_fetched.subtract(&fetched.offsets);
        report_overlap(cx, partition, group, reader, &newly_fetched, &self.aborted);

        fetched.offsets.insert(offsets);
        fetched.reader = reader;
    }

    /// Adds the offsets of an aborted transaction, and reports those that a group has already fetched.
    fn add_aborted(&mut self, cx: &mut Context<'_>, partition: &TopicPartition, transaction: &Ranges) {
        for range in transaction.within(ALL_OFFSETS) {
            self.aborted.insert(range);
        }
        for (group, fetched) in &self.fetches {
            report_overlap(cx, partition, group, fetched.reader, transaction, &fetched.offsets);
        }
    }

    /// Forgets the offsets from a new leader's `log_end` on, because other records will get them.
    fn truncate(&mut self, log_end: i64) {
        self.aborted.remove(log_end..i64::MAX);
        for ranges in self.open.values_mut() {
            ranges.remove(log_end..i64::MAX);
        }
        for fetched in self.fetches.values_mut() {
            fetched.offsets.remove(log_end..i64::MAX);
        }
    }
}

impl Aborted {
    pub(crate) fn observe(&mut self, cx: &mut Context<'_>, note: &Note, writes: &Writes) -> Option<()> {
        match note {
            Note::Appended { partition, base_offset, last_offset, .. } => {
                // Only the leader's append counts, and only that of a batch in a transaction.
                cx.led_by(cx.process, partition)?;
                let producer_id = writes.transaction_at(partition, *base_offset)?;

                let offsets = self.partitions.entry(partition.clone()).or_default();
                offsets
                    .open
                    .entry(producer_id)
                    .or_default()
                    .insert(*base_offset..last_offset + 1);
            }
            Note::Observed(Observation::Fetched {
                client,
                group: Some(group),
                partition,
                fetch_offset,
                next_offset,
                is_read_committed: false,
                ..
            }) => {
                let offsets = self.partitions.get_mut(partition)?;
                offsets.add_fetch(cx, partition, group, (cx.process, *client), *fetch_offset..*next_offset);
            }
            // The coordinator has decided a transaction's outcome: the state is PrepareCommit or PrepareAbort.
            Note::TransactionStateChanged { state, producer_id, .. } if state.starts_with("Prepare") => {
                let is_aborted = state != "PrepareCommit";
                for (partition, offsets) in &mut self.partitions {
                    let Some(transaction) = offsets.open.remove(producer_id) else { continue };
                    if is_aborted {
                        offsets.add_aborted(cx, partition, &transaction);
                    }
                }
            }
            Note::BecameLeader { partition, .. } => {
                let offsets = self.partitions.get_mut(partition)?;
                let leader = cx.led_by(cx.process, partition)?;
                offsets.truncate(leader.log.log_end_offset());
            }
            _ => {}
        }

        Some(())
    }

    /// Removes from `offsets` what a `read_committed` consumer cannot read: aborted records, and everything from the
    /// first offset of an open transaction on.
    pub(crate) fn remove_unreadable(&self, partition: &TopicPartition, offsets: &mut Ranges) {
        let Some(Offsets { open, aborted, .. }) = self.partitions.get(partition) else { return };
        offsets.subtract(aborted);
        open.values()
            .filter_map(Ranges::first)
            .for_each(|first| offsets.remove(first..i64::MAX));
    }

    /// Whether the offset is in an aborted or an open transaction.
    #[cfg(target_arch = "wasm32")]
    pub fn is_uncommitted(&self, partition: &TopicPartition, offset: i64) -> bool {
        let Some(Offsets { open, aborted, .. }) = self.partitions.get(partition) else { return false };
        open.values()
            .chain([aborted])
            .any(|ranges| ranges.count_in(offset..offset + 1) > 0)
    }

    pub(crate) fn forget(&mut self, topic: &str) {
        self.partitions.retain(|partition, _| partition.topic != topic);
    }
}

/// Reports the offsets that are in both sets, of which one has aborted offsets and the other fetched ones.
fn report_overlap(
    cx: &mut Context<'_>,
    partition: &TopicPartition,
    group: &str,
    reader: ClientKey,
    one: &Ranges,
    other: &Ranges,
) {
    for range in one.within(ALL_OFFSETS).flat_map(|range| other.within(range)) {
        let finding = cx.finding(FindingKind::AbortedFetched, Some(reader), range.end - range.start);
        cx.report_of_fetches(group, partition, Finding { offset: Some(range.start), ..finding });
    }
}
