//! How many records the real clients have written and fetched, and how far each consumer has come. `steplog sweep`
//! judges a run by these counts and by its findings.

use super::Findings;
use super::record_events::RecordEvents;
use crate::node::{Note, Observation, TopicPartition};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::sim::ProcessId;

#[derive(serde::Serialize, tsify::Tsify)]
pub struct Traffic {
    /// Records that a high watermark has passed, including copies and aborted ones.
    written: i64,
    /// Records of aborted and open transactions.
    uncommitted: usize,
    /// Records that were sent, and whose key and value are in no log, or only in an aborted or open transaction.
    dropped: usize,
    /// Written records with the topic, key and value of an earlier one. Aborted and open transactions do not count.
    copies: usize,
    /// Records that were fetched, including repeats.
    fetched: i64,
    consumers: Vec<ConsumerProgress>,
}

/// How far one consumer has come. It counts only records that a `read_committed` consumer can get.
#[derive(serde::Serialize, tsify::Tsify)]
pub struct ConsumerProgress {
    /// The group id. It is empty for share consumers and consumers without a group, which all count as one consumer.
    group: String,
    /// The records below the offsets that it has committed or tried to commit. For a consumer that never commits, the
    /// records below the offsets that it has fetched.
    consumed: i64,
    /// The other records of its partitions.
    lag: i64,
}

/// The batches that real clients have sent. `None` until a sweep resets the traffic, because nothing else needs them.
#[derive(Default)]
pub(super) struct SentBatches(Option<Vec<SentBatch>>);

struct SentBatch {
    id: (ProcessId, u64),
    /// The hash of each record's key and value.
    payloads: Vec<u64>,
}

impl SentBatches {
    pub fn observe(&mut self, process: ProcessId, note: &Note) {
        if let (Some(batches), Note::Observed(Observation::Batch { batch, records, .. })) = (&mut self.0, note) {
            let payloads = records.iter().map(|record| record.payload).collect();
            batches.push(SentBatch { id: (process, *batch), payloads });
        }
    }
}

#[derive(Default)]
pub(super) struct Consumers {
    fetched: i64,
    /// The offsets of each group, by its id, which is empty if it is unknown.
    groups: BTreeMap<String, BTreeMap<TopicPartition, Offsets>>,
}

#[derive(Default, Clone, Copy)]
struct Offsets {
    /// The offset at which the first fetch began.
    first_fetch: Option<i64>,
    /// The end of the highest fetch.
    fetched: Option<i64>,
    /// The highest offset in a commit request, whether or not the commit succeeded.
    sent_commit: Option<i64>,
}

impl Consumers {
    pub fn observe(&mut self, note: &Note) -> Option<()> {
        match note {
            Note::MemberAssigned { group, partitions, .. } => {
                // An assigned partition counts towards the lag before its first fetch.
                for partition in partitions {
                    self.offsets(group, partition);
                }
            }
            Note::Observed(Observation::Fetched { group, partition, fetch_offset, next_offset, records, .. }) => {
                self.fetched += i64::from(*records);
                let offsets = self.offsets(group.as_deref().unwrap_or(""), partition);
                offsets.first_fetch.get_or_insert(*fetch_offset);
                offsets.fetched = offsets.fetched.max(Some(*next_offset));
            }
            Note::Observed(Observation::Acquired { partition, records, newest, .. }) => {
                self.fetched += i64::from(*records);
                let offsets = self.offsets("", partition);
                offsets.fetched = offsets.fetched.max(Some(newest.last()?.offset + 1));
            }
            Note::Observed(Observation::CommitSent { group, partition, offset: offset @ 0.. }) => {
                let offsets = self.offsets(group, partition);
                offsets.sent_commit = offsets.sent_commit.max(Some(*offset));
            }
            _ => {}
        }

        Some(())
    }

    fn offsets(&mut self, group: &str, partition: &TopicPartition) -> &mut Offsets {
        self.groups
            .entry(group.to_owned())
            .or_default()
            .entry(partition.clone())
            .or_default()
    }

    fn is_read_by_group(&self, partition: &TopicPartition) -> bool {
        self.groups
            .iter()
            .any(|(group, partitions)| !group.is_empty() && partitions.contains_key(partition))
    }
}

impl Findings {
    /// The traffic since the last [`Findings::reset_traffic`].
    pub fn traffic(&self) -> Traffic {
        let fetched = self.consumers.fetched;
        let consumers = self.consumer_progress();
        let mut uncommitted = 0;
        let mut dropped = BTreeSet::<u64>::new();
        let mut delivered = Vec::new();
        let mut copies = 0;
        let mut by_topic = BTreeMap::<String, BTreeSet<u64>>::new();
        for SentBatch { id, payloads } in self.sent.0.iter().flatten() {
            match self.writes.locate(*id) {
                // The batch is in no log.
                Some((_, None)) => dropped.extend(payloads.iter().copied()),
                Some((partition, Some(offset))) if self.aborted.is_uncommitted(partition, offset) => {
                    uncommitted += payloads.len();
                    dropped.extend(payloads.iter().copied());
                }
                Some((partition, Some(_))) => {
                    let known = by_topic.entry(partition.topic.clone()).or_default();
                    copies += payloads.iter().filter(|payload| !known.insert(**payload)).count();
                    delivered.push(payloads);
                }
                // The batch is no longer tracked, so it is assumed to be delivered.
                None => delivered.push(payloads),
            }
        }

        // A record is not dropped if another attempt has delivered it.
        for payload in delivered.into_iter().flatten() {
            dropped.remove(payload);
        }

        Traffic { written: self.writes.written, uncommitted, dropped: dropped.len(), copies, fetched, consumers }
    }

    pub(crate) fn consumer_progress(&self) -> Vec<ConsumerProgress> {
        self.consumers
            .groups
            .iter()
            .filter_map(|(group, partitions)| self.progress(group, partitions))
            .collect()
    }

    pub fn reset_traffic(&mut self) {
        self.consumers = Consumers::default();
        self.writes.written = 0;
        self.sent = SentBatches(Some(Vec::new()));
        self.record_events = Some(RecordEvents::default());
        self.republished.forget_senders();
    }

    fn progress(&self, group: &str, partitions: &BTreeMap<TopicPartition, Offsets>) -> Option<ConsumerProgress> {
        let commit = |partition, offsets: &Offsets| offsets.sent_commit.max(self.reads.committed(group, partition));
        let has_commits = partitions
            .iter()
            .any(|(partition, offsets)| commit(partition, offsets).is_some());

        let mut progress = None;
        for (partition, of_group) in partitions {
            // A fetch whose group is unknown counts for the groups that read its partition, if there are any, and then
            // not as a consumer of its own.
            if group.is_empty() && self.consumers.is_read_by_group(partition) {
                continue;
            }

            let without_group = self.consumers.groups.get("").and_then(|all| all.get(partition));
            let of_unknown_group = without_group.unwrap_or(of_group);
            let position = if has_commits {
                // In a partition without a commit, the consumer is still where it began.
                commit(partition, of_group)
                    .or(of_group.first_fetch)
                    .or(of_unknown_group.first_fetch)
            } else {
                of_group.fetched.max(of_unknown_group.fetched)
            };
            let position = position.unwrap_or(0);

            let mut records = self.writes.committed_offsets(partition);
            self.aborted.remove_unreadable(partition, &mut records);
            let sum = progress.get_or_insert_with(|| ConsumerProgress { group: group.to_owned(), consumed: 0, lag: 0 });
            sum.consumed += records.count_in(0..position);
            sum.lag += records.count_in(position..i64::MAX);
        }

        progress
    }
}
