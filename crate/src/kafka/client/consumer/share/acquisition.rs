//! The offsets that the member has acquired, from the ShareFetch response to their acknowledgement (Kafka's
//! ShareCompletedFetch, ShareInFlightBatch and Acknowledgements).
//!
//! A response has whole record batches, and the ranges of offsets in them that this member has acquired. Reading walks
//! through both in offset order; `unread` holds the ranges that it has not reached. An acquired offset without a record
//! is acknowledged as a gap.
//!
//! For example, the member has acquired offsets 11-13 of a compacted batch with the records 10, 11 and 13. Record 10 is
//! dropped, 11 and 13 are delivered to the application, and 12 is a gap.

use std::collections::VecDeque;

use bytes::Bytes;

use crate::kafka::client::config::ConsumerConfig;
use crate::kafka::client::consumer::completed_fetch::{check_crc, read_records};
use crate::kafka::client::topics;
use crate::protocol::node::{AcknowledgeType, ConsumerRecord, EventId, Exception, FetchedBatch, TopicPartition};
use crate::protocol::record::{Batch, Batches};
use crate::protocol::wire::Uuid;
use crate::protocol::wire::messages::share::fetch::{AcknowledgementBatch, AcquiredRecords};

/// The acknowledge type of offsets without a record: markers, and what compaction has removed.
const GAP: i8 = 0;
const RENEW: i8 = AcknowledgeType::Renew as i8;

/// A partition at the node that leads it. Only that node can take the acknowledgements of what it has delivered.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Source {
    pub node: i32,
    pub topic_id: Uuid,
    pub partition: TopicPartition,
}

impl Source {
    pub(crate) fn is_partition(&self, topic_id: Uuid, index: i32) -> bool {
        self.topic_id == topic_id && self.partition.partition == index
    }
}

/// One record, or a range of offsets that the application does not see.
#[derive(Debug, Clone)]
struct Entry {
    first_offset: i64,
    last_offset: i64,
    /// The record and its delivery count.
    delivery: Option<(ConsumerRecord, i16)>,
    /// The acknowledgement to send, as on the wire, or `None` until the application has chosen one.
    acknowledge_type: Option<i8>,
}

/// Acquired offsets of one partition, in ascending order.
#[derive(Debug, Clone)]
pub(super) struct Acquisition {
    pub source: Source,
    entries: Vec<Entry>,
    /// The batches of the records, until `poll()` returns them.
    pub batches: Vec<FetchedBatch>,
    /// Why the records could not be read.
    pub failure: Option<Exception>,
    /// The event of the response that acquired or renewed them.
    pub acquired_by: EventId,
}

impl Acquisition {
    fn new(source: &Source, acquired_by: EventId) -> Acquisition {
        Acquisition { source: source.clone(), entries: Vec::new(), batches: Vec::new(), failure: None, acquired_by }
    }

    /// Reads a partition's data into one acquisition for each batch, because `poll()` never splits a batch.
    pub(crate) fn read_all(
        source: &Source,
        batches: Bytes,
        acquired: Vec<AcquiredRecords>,
        config: &ConsumerConfig,
        event: EventId,
    ) -> Vec<Acquisition> {
        let mut unread = VecDeque::from(acquired);
        let mut all = Vec::new();

        for batch in Batches::new(batches) {
            let mut next = Acquisition::new(source, event);
            let Ok(batch) = batch else {
                next.release_unreadable(&mut unread, i64::MAX);
                all.push(next);
                break;
            };

            next.read_batch(&batch, &source.partition, &mut unread, config);
            all.push(next);
        }

        // Acquired offsets after the last batch have no records.
        let mut rest = Acquisition::new(source, event);
        rest.acknowledge_unread(&mut unread, i64::MAX, GAP);
        all.push(rest);
        all.retain(|acquisition| !acquisition.is_empty());
        all
    }

    /// Adds the acquired records of a batch. It rejects a corrupt batch, and releases an unreadable one.
    fn read_batch(
        &mut self,
        batch: &Batch<Bytes>,
        partition: &TopicPartition,
        unread: &mut VecDeque<AcquiredRecords>,
        config: &ConsumerConfig,
    ) {
        self.acknowledge_unread(unread, batch.base_offset(), GAP);

        if let Err(message) = check_crc(batch, partition, config) {
            self.acknowledge_unread(unread, batch.next_offset(), AcknowledgeType::Reject as i8);
            self.failure = Some(Exception::new("CorruptRecordException", message));
            return;
        }
        // A marker's offset stays in `unread`, and becomes a gap when reading passes it.
        if batch.is_control_batch() {
            return;
        }

        let is_readable = read_records(batch, partition, config, &mut |record| self.add(unread, record));
        if !is_readable {
            for entry in self.entries.iter_mut().filter(|entry| entry.delivery.is_some()) {
                entry.release();
            }
            self.release_unreadable(unread, batch.next_offset());
        } else if self.deliveries().next().is_some() {
            self.batches
                .push(FetchedBatch { partition: partition.clone(), bytes: batch.bytes().clone() });
        }
    }

    /// Takes the unread offsets below `end`, and adds them as acknowledged with this type, without a delivery.
    fn acknowledge_unread(&mut self, unread: &mut VecDeque<AcquiredRecords>, end: i64, acknowledge_type: i8) {
        while let Some(range) = take_below(unread, end) {
            self.push(&range, None, Some(acknowledge_type));
        }
    }

    /// Adds a record if this member has acquired it. The broker returns whole batches, so some records may belong to
    /// other members.
    fn add(&mut self, unread: &mut VecDeque<AcquiredRecords>, record: ConsumerRecord) {
        self.acknowledge_unread(unread, record.offset, GAP);
        if let Some(range) = take_below(unread, record.offset.saturating_add(1)) {
            self.push(&range, Some((record, range.delivery_count)), None);
        }
    }

    fn push(&mut self, range: &AcquiredRecords, delivery: Option<(ConsumerRecord, i16)>, acknowledge_type: Option<i8>) {
        let AcquiredRecords { first_offset, last_offset, .. } = *range;
        self.entries
            .push(Entry { first_offset, last_offset, delivery, acknowledge_type });
    }

    /// Releases the unread offsets below `end`. Another member may be able to read them, for example with a higher
    /// limit for decompression.
    fn release_unreadable(&mut self, unread: &mut VecDeque<AcquiredRecords>, end: i64) {
        self.acknowledge_unread(unread, end, AcknowledgeType::Release as i8);
        let partition = topics::display(&self.source.partition);
        let message = format!("Could not read a record batch of {partition}. Its records have been released.");
        self.failure = Some(Exception::new("KafkaException", message));
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Each record with its delivery count.
    pub(crate) fn deliveries(&self) -> impl Iterator<Item = &(ConsumerRecord, i16)> {
        self.entries.iter().filter_map(|entry| entry.delivery.as_ref())
    }

    /// Moves the offsets of `other` to the end, if they come from the same leader and keep the order.
    pub(crate) fn try_append(&mut self, other: &mut Acquisition) -> bool {
        let ends = self.entries.last().zip(other.entries.first());
        let fits = self.source == other.source && ends.is_none_or(|(last, next)| last.last_offset < next.first_offset);
        if fits {
            self.entries.append(&mut other.entries);
            self.batches.append(&mut other.batches);
        }
        fits
    }

    /// Acknowledges the record at `offset`, replacing any earlier choice. Returns false if there is no such record.
    pub(crate) fn acknowledge(&mut self, offset: i64, kind: AcknowledgeType) -> bool {
        let index = self.entries.partition_point(|entry| entry.first_offset < offset);
        match self.entries.get_mut(index) {
            Some(entry) if entry.first_offset == offset && entry.delivery.is_some() => {
                entry.acknowledge_type = Some(kind as i8);
                true
            }
            _ => false,
        }
    }

    pub(crate) fn accept_all(&mut self) {
        for entry in &mut self.entries {
            entry.acknowledge_type.get_or_insert(AcknowledgeType::Accept as i8);
        }
    }

    pub(crate) fn is_acknowledged(&self) -> bool {
        self.entries.iter().all(|entry| entry.acknowledge_type.is_some())
    }

    pub(crate) fn take_acknowledged(&mut self) -> Acquisition {
        let entries = self
            .entries
            .extract_if(.., |entry| entry.acknowledge_type.is_some())
            .collect();
        Acquisition { entries, ..Acquisition::new(&self.source, self.acquired_by) }
    }

    pub(crate) fn has_renewals(&self) -> bool {
        self.entries.iter().any(|entry| entry.acknowledge_type == Some(RENEW))
    }

    /// The records that the member still holds after the leader has confirmed these acknowledgements. Their type is
    /// cleared, because the application must acknowledge them again.
    pub(crate) fn into_renewed(mut self, event: EventId) -> Option<Acquisition> {
        self.entries
            .retain_mut(|entry| entry.acknowledge_type.take() == Some(RENEW));
        self.acquired_by = event;
        (!self.is_empty()).then_some(self)
    }

    /// One batch for each run of consecutive offsets with the same type.
    pub(crate) fn acknowledgement_batches(&self) -> Vec<AcknowledgementBatch> {
        let mut batches: Vec<AcknowledgementBatch> = Vec::new();
        for &Entry { first_offset, last_offset, acknowledge_type, .. } in &self.entries {
            let types = acknowledge_type.as_slice();
            match batches.last_mut() {
                Some(last) if last.last_offset + 1 == first_offset && last.acknowledge_types == types => {
                    last.last_offset = last_offset;
                }
                _ => batches.push(AcknowledgementBatch {
                    first_offset,
                    last_offset,
                    acknowledge_types: types.to_vec(),
                    ..Default::default()
                }),
            }
        }
        batches
    }
}

impl Entry {
    fn release(&mut self) {
        self.delivery = None;
        self.acknowledge_type = Some(AcknowledgeType::Release as i8);
    }
}

/// Removes the part of the first range that is below `end`.
fn take_below(ranges: &mut VecDeque<AcquiredRecords>, end: i64) -> Option<AcquiredRecords> {
    let first = ranges.front_mut().filter(|first| first.first_offset < end)?;
    if first.last_offset < end {
        return ranges.pop_front();
    }
    let below = AcquiredRecords { last_offset: end - 1, ..first.clone() };
    first.first_offset = end;
    Some(below)
}
