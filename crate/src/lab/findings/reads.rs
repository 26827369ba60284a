//! Records that a group skips or fetches again: compares its fetches with its commits.
//!
//! [`Progress`] holds both for one group and partition. There are two findings:
//!
//! - **Skipped**: the group has fetched and committed past an offset that it never fetched.
//! - **FetchedAgain**: the group fetches a record for the second time. A committed record always counts. An uncommitted
//!   one may only have been prefetched and discarded, so it counts only after an *interruption*: a failed commit, or
//!   the timeout of the member that had the partition. A commit can also fail after another member has taken over, so
//!   a [`Handover`] keeps the repeated offsets until then.
//!
//! A *marker* is the control record that ends a transaction. It has an offset, but no application sees it. Only the
//! fetches of real clients are observed, so a group with a simulated member is never reported for skipping.

use std::ops::Range;

use super::groups::{Groups, timeout_of};
use super::ranges::Ranges;
use super::{ClientKey, Context, Finding, FindingCause, FindingKind, PendingCommit, Severity};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Note, Observation, TopicPartition};
use crate::protocol::record::MARKER_BYTES;
use crate::protocol::wire::{ApiKey, ErrorCode};

#[derive(Default)]
pub(super) struct Reads {
    partitions: BTreeMap<TopicPartition, PartitionReads>,
}

#[derive(Default)]
struct PartitionReads {
    groups: BTreeMap<String, Progress>,
    /// Offsets that never count as skipped: markers, and what a consumer of an unknown group has fetched.
    exempt: Ranges,
    markers: Ranges,
}

/// What one group has fetched and committed in one partition.
#[derive(Default)]
struct Progress {
    /// The client that fetched last.
    reader: Option<ClientKey>,
    fetched: Ranges,
    /// The end of the highest range of offsets that the group has fetched.
    position: i64,
    /// The committed offset. Until the group's first fetch it is the last commit, and from then on the highest one.
    committed: Option<i64>,
    pending: Option<PendingCommit>,
    /// The end of the offsets that were checked for skips.
    checked: i64,
    /// Why fetched records were left uncommitted. Without a cause, they may only have been prefetched.
    interruption: Option<FindingCause>,
    /// Whether a commit has failed since the last successful one, and the last such failure was because the group had
    /// already removed the member.
    was_removed: bool,
    handover: Option<Handover>,
}

/// The part of a [`Progress`] that a group's latest fetches have determined.
struct Fetches {
    offsets: Vec<Range<i64>>,
    position: i64,
}

/// A partition that has passed from one of a group's clients to another.
struct Handover {
    previous_reader: ClientKey,
    /// The uncommitted offsets that the new reader has fetched again without a known cause.
    repeated: Ranges,
}

impl Reads {
    /// Applies a note to the progress of the groups that it concerns. The `Option` only lets `?` return early.
    pub(crate) fn observe(&mut self, cx: &mut Context<'_>, note: &Note, groups: &Groups) -> Option<()> {
        match note {
            Note::Observed(Observation::Fetched {
                client,
                group,
                partition,
                fetch_offset,
                next_offset,
                records,
                ..
            }) => {
                let offsets = *fetch_offset.max(&0)..*next_offset;
                let reads = self.partition(partition);
                let Some(group) = group else {
                    reads.exempt.insert(offsets);
                    return None;
                };

                let client = (cx.process, *client);
                let progress = reads.groups.entry(group.clone()).or_default();
                // The check comes first, because it compares this fetch with the earlier ones.
                progress.check_repeat(cx, client, group, partition, offsets.clone(), *records);
                progress.fetch(client, offsets);
                progress.check_skip(cx, groups, group, partition, &reads.exempt);
            }
            Note::Observed(Observation::CommitFailed { client, group, partition, offset, error_code }) => {
                let client = (cx.process, *client);
                let reads = self.partitions.get_mut(partition)?;
                reads
                    .groups
                    .get_mut(group)?
                    .fail_commit(client, ErrorCode(*error_code));
                reads.check_repeat_by_successor(cx, client, group, partition, *offset);
            }
            Note::MemberRemoved { group, member_id, reason } => {
                let cause = timeout_of(cx, member_id, *reason)?;
                for partition in groups.partitions_of(group, member_id)? {
                    let progress = self.partition(partition).groups.entry(group.clone()).or_default();
                    progress.interrupt(cause);
                }
            }
            Note::OffsetCommitted { group, partition, offset: offset @ 0.., producer_id } => {
                let reads = self.partition(partition);
                let progress = reads.groups.entry(group.clone()).or_default();
                match producer_id {
                    // The commit of a transaction takes effect only when that transaction commits.
                    Some(producer_id) => {
                        progress.pending = Some(PendingCommit { producer_id: *producer_id, offset: *offset })
                    }
                    None => progress.commit(*offset),
                }
                progress.check_skip(cx, groups, group, partition, &reads.exempt);
            }
            // The coordinator has decided a transaction's outcome: the state is PrepareCommit or PrepareAbort.
            Note::TransactionStateChanged { state, producer_id, .. } if state.starts_with("Prepare") => {
                let is_commit = state == "PrepareCommit";
                self.end_transaction(cx, groups, *producer_id, is_commit);
            }
            Note::OffsetDeleted { group, partition } => {
                self.partitions.get_mut(partition)?.groups.remove(group);
            }
            // An append of a marker's size that no Produce request caused is a transaction marker.
            Note::Appended { partition, base_offset, size: MARKER_BYTES, .. } if !cx.event.notes().any(is_produce) => {
                let is_on_leader = cx.led_by(cx.process, partition).is_some();
                if is_on_leader {
                    let reads = self.partition(partition);
                    reads.exempt.insert(*base_offset..base_offset + 1);
                    reads.markers.insert(*base_offset..base_offset + 1);
                }
            }
            Note::BecameLeader { partition, .. } => {
                let reads = self.partitions.get_mut(partition)?;
                let leader = cx.led_by(cx.process, partition)?;
                reads.truncate(leader.log.log_end_offset());
            }
            _ => {}
        }

        Some(())
    }

    pub(crate) fn is_fetched(&self, partition: &TopicPartition, offset: i64) -> bool {
        self.readers(partition, offset).next().is_some()
    }

    /// The groups that have fetched the record at this offset, and have not yet committed past it.
    pub(crate) fn holders(&self, partition: &TopicPartition, offset: i64) -> impl Iterator<Item = &str> {
        self.readers(partition, offset)
            .filter(move |(_, progress)| progress.committed <= Some(offset))
            .map(|(group, _)| group.as_str())
    }

    fn readers(&self, partition: &TopicPartition, offset: i64) -> impl Iterator<Item = (&String, &Progress)> {
        let groups = self
            .partitions
            .get(partition)
            .into_iter()
            .flat_map(|reads| &reads.groups);
        groups.filter(move |(_, progress)| progress.fetched.count_in(offset..offset + 1) > 0)
    }

    /// The offsets in `range` that the group has fetched, without transaction markers.
    pub(crate) fn fetched_records(&self, group: &str, partition: &TopicPartition, range: Range<i64>) -> Ranges {
        let mut records = Ranges::default();
        if let Some(reads) = self.partitions.get(partition)
            && let Some(progress) = reads.groups.get(group)
        {
            progress.fetched.within(range).for_each(|part| records.insert(part));
            records.subtract(&reads.markers);
        }
        records
    }

    pub(crate) fn committed(&self, group: &str, partition: &TopicPartition) -> Option<i64> {
        self.progress(group, partition)?.committed
    }

    /// Whether `offset` is the group's committed offset, or the end of its fetches.
    pub(crate) fn continues_at(&self, group: &str, partition: &TopicPartition, offset: i64) -> bool {
        self.progress(group, partition)
            .is_some_and(|progress| progress.committed == Some(offset) || progress.position == offset)
    }

    /// Whether the group can fetch from `offset` without a seek. A group without a commit can begin anywhere.
    pub(crate) fn may_resume_at(&self, group: &str, partition: &TopicPartition, offset: i64) -> bool {
        match self.progress(group, partition) {
            Some(&Progress { committed: Some(committed), position, .. }) => {
                (committed..=position.max(committed)).contains(&offset)
            }
            _ => true,
        }
    }

    /// Exchanges what two groups have fetched from the offset `from` on, because each was mistaken for the other.
    pub(crate) fn swap_fetches(&mut self, partition: &TopicPartition, one: &str, other: &str, from: i64) {
        let groups = &mut self.partition(partition).groups;
        let fetches = [one, other].map(|group| groups.entry(group.into()).or_default().fetches_from(from));
        for (group, fetches) in [other, one].into_iter().zip(fetches) {
            groups.entry(group.into()).or_default().replace_fetches(from, fetches);
        }
    }

    fn progress(&self, group: &str, partition: &TopicPartition) -> Option<&Progress> {
        self.partitions.get(partition)?.groups.get(group)
    }

    pub(crate) fn forget(&mut self, topic: &str) {
        self.partitions.retain(|partition, _| partition.topic != topic);
    }

    fn partition(&mut self, partition: &TopicPartition) -> &mut PartitionReads {
        self.partitions.entry(partition.clone()).or_default()
    }

    fn end_transaction(&mut self, cx: &mut Context<'_>, groups: &Groups, producer_id: i64, is_commit: bool) {
        for (partition, reads) in &mut self.partitions {
            for (group, progress) in &mut reads.groups {
                let Some(pending) = progress.pending.take_if(|pending| pending.producer_id == producer_id) else {
                    continue;
                };
                if is_commit {
                    progress.commit(pending.offset);
                    progress.check_skip(cx, groups, group, partition, &reads.exempt);
                }
            }
        }
    }
}

pub(super) fn is_produce(note: &Note) -> bool {
    matches!(note, Note::RequestReceived { api_key, .. } if ApiKey(*api_key) == ApiKey::PRODUCE)
}

impl PartitionReads {
    /// Handles a failed commit of `failed_offset` by `client`. If another member has taken the partition over from that
    /// client, this reports the records below that offset which the successor has already fetched again.
    fn check_repeat_by_successor(
        &mut self,
        cx: &mut Context<'_>,
        client: ClientKey,
        group: &str,
        partition: &TopicPartition,
        failed_offset: i64,
    ) {
        let Some(progress) = self.groups.get_mut(group) else { return };
        let Some(mut repeated) = progress.take_repeated_by_successor(client, failed_offset) else { return };

        repeated.subtract(&self.exempt);
        let finding = Finding {
            offset: repeated.first(),
            cause: Some(FindingCause::CommitFailed),
            severity: progress.severity(),
            ..cx.finding(FindingKind::FetchedAgain, progress.reader, repeated.count())
        };
        cx.report_of_fetches(group, partition, finding);
    }

    /// Forgets the offsets from `log_end` on, because after an unclean election other records get them.
    fn truncate(&mut self, log_end: i64) {
        self.exempt.remove(log_end..i64::MAX);
        self.markers.remove(log_end..i64::MAX);
        for progress in self.groups.values_mut() {
            progress.fetched.remove(log_end..i64::MAX);
            progress.position = progress.position.min(log_end);
            progress.checked = progress.checked.min(log_end);
            progress.committed = progress.committed.min(Some(log_end));
        }
    }
}

impl Progress {
    /// Records that `client` has fetched `offsets`.
    fn fetch(&mut self, client: ClientKey, offsets: Range<i64>) {
        let previous_reader = self.reader.replace(client);
        match previous_reader {
            None => self.start_at(offsets.start),
            Some(previous_reader) if previous_reader != client => {
                self.handover = Some(Handover { previous_reader, repeated: Ranges::default() });
            }
            Some(_) => {}
        }

        // After an interruption, `check_repeat` has already reported the repeated records.
        if self.interruption.is_none() {
            self.remember_repeated_after_handover(offsets.clone());
        }

        self.position = self.position.max(offsets.end);
        self.fetched.insert(offsets);
    }

    fn fetches_from(&self, from: i64) -> Fetches {
        Fetches { offsets: self.fetched.within(from..i64::MAX).collect(), position: self.position }
    }

    /// Replaces what the group has fetched from the offset `from` on.
    fn replace_fetches(&mut self, from: i64, Fetches { offsets, position }: Fetches) {
        self.fetched.remove(from..i64::MAX);
        offsets.into_iter().for_each(|range| self.fetched.insert(range));
        self.position = position;

        // The group's first fetch may have changed. That makes no difference once it has fetched and committed.
        if self.reader.is_none() || self.committed.is_none() {
            self.start_at(self.fetched.first().unwrap_or(position));
        }
    }

    /// Handles the group's first fetch, which decides where the check for skipped offsets begins.
    fn start_at(&mut self, fetch_offset: i64) {
        match self.committed {
            // A group that starts below its committed offset counts as committed only up to its start.
            Some(committed) => {
                self.checked = committed.min(fetch_offset);
                self.committed = Some(self.checked);
            }
            // Without a commit the group may start anywhere, as with auto.offset.reset=latest.
            None => self.checked = fetch_offset,
        }
    }

    /// If there has been a handover, remembers those of the newly fetched `offsets` that are uncommitted and were
    /// fetched before. They are reported if a commit of the previous reader fails later.
    fn remember_repeated_after_handover(&mut self, offsets: Range<i64>) {
        let Some(handover) = &mut self.handover else { return };
        let uncommitted = offsets.start.max(self.committed.unwrap_or(0))..offsets.end;
        for range in self.fetched.within(uncommitted) {
            handover.repeated.insert(range);
        }
    }

    fn commit(&mut self, offset: i64) {
        let has_fetched = self.reader.is_some();
        self.committed = if has_fetched { self.committed.max(Some(offset)) } else { Some(offset) };
        self.interruption = None;
        self.was_removed = false;
    }

    /// Records that a commit of `client` has failed.
    fn fail_commit(&mut self, client: ClientKey, error: ErrorCode) {
        self.was_removed = error == ErrorCode::UNKNOWN_MEMBER_ID;
        if self.reader == Some(client) {
            self.interrupt(FindingCause::CommitFailed);
        }
    }

    /// Ends the handover from `client`, whose commit of `failed_offset` has failed. Returns the offsets below that one
    /// which its successor has already fetched again. The failed commit proves that those were not only prefetched.
    fn take_repeated_by_successor(&mut self, client: ClientKey, failed_offset: i64) -> Option<Ranges> {
        let handover = self.handover.take_if(|handover| handover.previous_reader == client)?;
        let mut repeated = handover.repeated;
        repeated.remove(failed_offset..i64::MAX);
        Some(repeated)
    }

    /// The severity of records that are fetched again. Any rebalance can make a commit fail, but only a member that is
    /// too slow is removed while it still works.
    fn severity(&self) -> Severity {
        if self.was_removed { Severity::Harm } else { Severity::Advice }
    }

    /// Records why fetched records are left uncommitted, if there are any. The first cause is kept.
    fn interrupt(&mut self, cause: FindingCause) {
        let has_uncommitted_records = self.fetched.last().is_some_and(|last| Some(last) >= self.committed);
        if has_uncommitted_records {
            self.interruption.get_or_insert(cause);
        }
    }

    /// Reports the records of a new fetch that the group has fetched before. Uncommitted records count only after an
    /// interruption, because otherwise they may only have been prefetched.
    fn check_repeat(
        &self,
        cx: &mut Context<'_>,
        client: ClientKey,
        group: &str,
        partition: &TopicPartition,
        offsets: Range<i64>,
        records: u32,
    ) {
        let end = if self.interruption.is_some() { offsets.end } else { offsets.end.min(self.committed.unwrap_or(0)) };
        let repeated = self.fetched.count_in(offsets.start..end);
        // Some offsets, such as markers, have no record. To never overcount, assume that they are all repeated ones.
        let offsets_without_record = (offsets.end - offsets.start - i64::from(records)).max(0);
        let count = repeated - offsets_without_record;

        if count > 0 {
            let finding = Finding {
                offset: self.fetched.first().max(Some(offsets.start)),
                cause: self.interruption,
                severity: self.severity(),
                ..cx.finding(FindingKind::FetchedAgain, Some(client), count)
            };
            cx.report_of_fetches(group, partition, finding);
        }
    }

    /// Reports the offsets that the group has never fetched, although both its commits and its fetches are past them.
    fn check_skip(
        &mut self,
        cx: &mut Context<'_>,
        groups: &Groups,
        group: &str,
        partition: &TopicPartition,
        exempt: &Ranges,
    ) {
        let end = self.position.min(self.committed.unwrap_or(0));
        let mut skipped = Ranges::of(self.checked..end);
        self.checked = self.checked.max(end);
        skipped.subtract(&self.fetched);
        skipped.subtract(exempt);

        if skipped.count() > 0 && !groups.has_had_simulated_member(group) {
            let finding = cx.finding(FindingKind::Skipped, self.reader, skipped.count());
            cx.report_of_fetches(group, partition, Finding { offset: skipped.first(), ..finding });
        }
    }
}
