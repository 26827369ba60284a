//! How many records the real clients have written and fetched, and how far each consumer has come. `steplog sweep`
//! judges a run by these counts and by its findings.
//!
//! Two observers collect the data while the cluster runs: [`SentBatches`] for producers, and [`Consumers`].
//! [`Findings::traffic`] combines it with what the other rules know: each batch's offset, the outcome of its
//! transaction, and the committed offsets.
//!
//! Records are compared by their *payload*, which is the hash of their key and value.

use super::Findings;
use super::record_events::RecordEvents;
use super::writes::BatchLocation;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::{Note, Observation, TopicPartition};
use crate::simulator::sim::ProcessId;

/// Stands for the group id of share consumers, and of fetches whose group is unknown.
const NO_GROUP: &str = "";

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
pub(super) struct SentBatches {
    batches: Option<Vec<SentBatch>>,
}

struct SentBatch {
    /// The process that stands for the producer's `client.id`.
    process: ProcessId,
    /// The batch's id within that process.
    id: u64,
    payloads: Vec<u64>,
}

impl SentBatches {
    pub fn observe(&mut self, process: ProcessId, note: &Note) {
        if let Some(batches) = &mut self.batches
            && let Note::Observed(Observation::Batch { batch, records, .. }) = note
        {
            let payloads = records.iter().map(|record| record.payload).collect();
            batches.push(SentBatch { process, id: *batch, payloads });
        }
    }
}

/// What has become of a sent batch.
enum BatchOutcome<'a> {
    /// The batch is in no log.
    Missing,
    /// The batch is in a log, but its transaction is aborted or still open.
    Uncommitted,
    Delivered {
        topic: &'a String,
    },
    /// The batch is too old to be tracked, or its topic is deleted. It is assumed to have been delivered.
    Untracked,
}

#[derive(Default)]
pub(super) struct Consumers {
    /// How many records were fetched, including repeats.
    fetched_count: i64,
    /// The offsets of each group, by its id or [`NO_GROUP`].
    groups: BTreeMap<String, BTreeMap<TopicPartition, Offsets>>,
}

/// The offsets of one group in one partition.
#[derive(Default, Clone, Copy)]
struct Offsets {
    /// The offset at which the first fetch began.
    first_fetch: Option<i64>,
    /// The end of the highest fetch.
    fetch_end: Option<i64>,
    /// The highest offset in a commit request, whether or not the commit succeeded.
    sent_commit: Option<i64>,
}

impl Consumers {
    pub fn observe(&mut self, note: &Note) {
        match note {
            Note::MemberAssigned { group, partitions, .. } => {
                // An assigned partition counts towards the lag before its first fetch, so it needs an entry.
                for partition in partitions {
                    self.offsets_entry(group, partition);
                }
            }
            Note::Observed(Observation::Fetched { group, partition, fetch_offset, next_offset, records, .. }) => {
                self.fetched_count += i64::from(*records);
                let offsets = self.offsets_entry(group.as_deref().unwrap_or(NO_GROUP), partition);
                offsets.first_fetch.get_or_insert(*fetch_offset);
                offsets.fetch_end = offsets.fetch_end.max(Some(*next_offset));
            }
            // A share consumer has fetched records.
            Note::Observed(Observation::Acquired { partition, records, newest, .. }) => {
                self.fetched_count += i64::from(*records);
                let offsets = self.offsets_entry(NO_GROUP, partition);
                if let Some(last_record) = newest.last() {
                    offsets.fetch_end = offsets.fetch_end.max(Some(last_record.offset + 1));
                }
            }
            Note::Observed(Observation::CommitSent { group, partition, offset: offset @ 0.. }) => {
                let offsets = self.offsets_entry(group, partition);
                offsets.sent_commit = offsets.sent_commit.max(Some(*offset));
            }
            _ => {}
        }
    }

    fn offsets_entry(&mut self, group: &str, partition: &TopicPartition) -> &mut Offsets {
        self.groups
            .entry(group.to_owned())
            .or_default()
            .entry(partition.clone())
            .or_default()
    }

    fn is_read_by_known_group(&self, partition: &TopicPartition) -> bool {
        self.groups
            .iter()
            .any(|(group, partitions)| group != NO_GROUP && partitions.contains_key(partition))
    }

    /// The offsets of the partition's fetches that have no known group.
    fn offsets_without_group(&self, partition: &TopicPartition) -> Offsets {
        let offsets = self
            .groups
            .get(NO_GROUP)
            .and_then(|partitions| partitions.get(partition));
        offsets.copied().unwrap_or_default()
    }
}

impl Findings {
    /// The traffic since the last [`Findings::reset_traffic`].
    pub fn traffic(&self) -> Traffic {
        let mut uncommitted = 0;
        let mut copies = 0;
        let mut undelivered_payloads = BTreeSet::<u64>::new();
        let mut delivered_batches = Vec::new();
        let mut payloads_by_topic = BTreeMap::<String, BTreeSet<u64>>::new();
        for batch in self.sent.batches.iter().flatten() {
            match self.outcome_of(batch) {
                BatchOutcome::Missing => undelivered_payloads.extend(batch.payloads.iter().copied()),
                BatchOutcome::Uncommitted => {
                    uncommitted += batch.payloads.len();
                    undelivered_payloads.extend(batch.payloads.iter().copied());
                }
                BatchOutcome::Delivered { topic } => {
                    let topic_payloads = payloads_by_topic.entry(topic.clone()).or_default();
                    for payload in &batch.payloads {
                        let is_first = topic_payloads.insert(*payload);
                        if !is_first {
                            copies += 1;
                        }
                    }
                    delivered_batches.push(batch);
                }
                BatchOutcome::Untracked => delivered_batches.push(batch),
            }
        }

        // A record is not dropped if another attempt has delivered it.
        for payload in delivered_batches.into_iter().flat_map(|batch| &batch.payloads) {
            undelivered_payloads.remove(payload);
        }

        Traffic {
            written: self.writes.written,
            uncommitted,
            dropped: undelivered_payloads.len(),
            copies,
            fetched: self.consumers.fetched_count,
            consumers: self.consumer_progress(),
        }
    }

    fn outcome_of(&self, batch: &SentBatch) -> BatchOutcome<'_> {
        let Some(BatchLocation { partition, base_offset }) = self.writes.locate((batch.process, batch.id)) else {
            return BatchOutcome::Untracked;
        };
        match base_offset {
            None => BatchOutcome::Missing,
            Some(offset) if self.aborted.is_uncommitted(partition, offset) => BatchOutcome::Uncommitted,
            Some(_) => BatchOutcome::Delivered { topic: &partition.topic },
        }
    }

    /// Starts the counts again. From the first call on, the sent batches and the record events are collected too.
    pub fn reset_traffic(&mut self) {
        self.consumers = Consumers::default();
        self.writes.written = 0;
        self.sent = SentBatches { batches: Some(Vec::new()) };
        self.record_events = Some(RecordEvents::default());
        self.republished.forget_senders();
    }

    pub(crate) fn consumer_progress(&self) -> Vec<ConsumerProgress> {
        self.consumers
            .groups
            .iter()
            .filter_map(|(group, partitions)| self.group_progress(group, partitions))
            .collect()
    }

    /// Adds up a group's progress in its partitions. Returns `None` if no partition counts for the group.
    ///
    /// A fetch does not name its group, so the group may be unknown. If any known group reads the partition, such a
    /// fetch counts for each of those groups. Otherwise it counts for [`NO_GROUP`].
    fn group_progress(&self, group: &str, partitions: &BTreeMap<TopicPartition, Offsets>) -> Option<ConsumerProgress> {
        let has_commits = partitions
            .iter()
            .any(|(partition, offsets)| self.highest_commit(group, partition, offsets).is_some());

        let mut progress = ConsumerProgress { group: group.to_owned(), consumed: 0, lag: 0 };
        let mut has_partition = false;
        for (partition, offsets) in partitions {
            if group == NO_GROUP && self.consumers.is_read_by_known_group(partition) {
                continue;
            }
            has_partition = true;

            let without_group = self.consumers.offsets_without_group(partition);
            let position = if has_commits {
                // In a partition without a commit, the consumer is still where it began.
                let start = offsets.first_fetch.or(without_group.first_fetch);
                self.highest_commit(group, partition, offsets).or(start).unwrap_or(0)
            } else {
                offsets.fetch_end.max(without_group.fetch_end).unwrap_or(0)
            };

            let mut readable = self.writes.offsets_below_high_watermark(partition);
            self.aborted.remove_unreadable(partition, &mut readable);
            progress.consumed += readable.count_in(0..position);
            progress.lag += readable.count_in(position..i64::MAX);
        }

        has_partition.then_some(progress)
    }

    /// The highest offset that the group has committed, or has tried to commit.
    fn highest_commit(&self, group: &str, partition: &TopicPartition, offsets: &Offsets) -> Option<i64> {
        offsets.sent_commit.max(self.reads.committed(group, partition))
    }
}
