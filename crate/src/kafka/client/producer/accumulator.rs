//! Buffers unsent records in one queue of batches per partition (Kafka's RecordAccumulator).
//!
//! The accumulator owns every batch until it is removed; queues and requests hold only batch ids.
//!
//! 1. `append` adds a record to the last batch of its partition's queue, or to a new batch. A record without a
//!    partition goes to the topic's **sticky** partition, which changes after about batch.size bytes. If the last
//!    batch still has room at that point, the switch is **deferred**, normally until that batch is full or drained.
//! 2. `ready` finds the nodes that lead a partition whose first batch can be sent.
//! 3. `drain` takes the first batches off the queues of one node, for one Produce request.
//! 4. A rejected batch returns to its queue through `reenqueue`, or in smaller parts through `split`.
//! 5. `remove` drops a finished batch, and releases its share of buffer.memory.

use std::collections::VecDeque;

use super::batch::{BatchId, ProducerBatch, Waiter, size_upper_bound};
use super::buffer::BufferPool;
use super::idempotence::Idempotence;
use super::partitioner::{LastBatch, QueueLength, StickyPartitioner};
use super::state::BatchFill;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::client::backoff::ExponentialBackoff;
use crate::kafka::client::config::{ConnectionConfig, ProducerConfig};
use crate::kafka::client::metadata::{Metadata, TopicMetadata};
use crate::protocol::node::{EventId, ProducerRecord, Rng, TopicPartition, earliest};
use crate::protocol::record::{Batch, BatchBuilder, Compression, CompressionRatio, NO_SEQUENCE, ProducerIdentity};

#[derive(Debug, Clone, Default)]
struct TopicQueues {
    sticky: StickyPartitioner,
    estimated_ratio: CompressionRatio,
    partitions: BTreeMap<i32, VecDeque<BatchId>>,
}

/// When a node last had batches ready, and when batches were last drained for it. A growing gap between the two means
/// that the node accepts no requests.
#[derive(Debug, Clone, Copy, Default)]
struct NodeLatency {
    ready_ms: i64,
    drained_ms: i64,
}

impl NodeLatency {
    /// Whether the node has taken no batch for longer than partitioner.availability.timeout.ms, which 0 disables.
    fn exceeds(&self, availability_timeout_ms: i64) -> bool {
        availability_timeout_ms > 0 && self.ready_ms - self.drained_ms > availability_timeout_ms
    }
}

/// The producer configs that control batching.
#[derive(Debug, Clone, Copy)]
struct Settings {
    batch_size: u64,
    compression: Compression,
    linger_ms: i64,
    delivery_timeout_ms: i64,
    /// partitioner.adaptive.partitioning.enable.
    adaptive: bool,
    availability_timeout_ms: i64,
    backoff: ExponentialBackoff,
}

impl Settings {
    fn of(config: &ProducerConfig) -> Settings {
        let ConnectionConfig { retry_backoff_ms, retry_backoff_max_ms, .. } = config.connection;
        Settings {
            batch_size: u64::try_from(config.batch_size).unwrap_or(0),
            compression: config.compression,
            linger_ms: config.linger_ms,
            delivery_timeout_ms: config.delivery_timeout_ms,
            adaptive: config.adaptive_partitioning,
            availability_timeout_ms: config.partition_availability_timeout_ms,
            backoff: ExponentialBackoff::new(retry_backoff_ms, retry_backoff_max_ms),
        }
    }

    fn is_unavailable(&self, latency: Option<&NodeLatency>) -> bool {
        latency.is_some_and(|latency| latency.exceeds(self.availability_timeout_ms))
    }

    /// When the retry backoff or the linger.ms of a queue's first batch ends, or `None` if it can be sent now.
    fn waits_until_ms(&self, batch: &ProducerBatch, skips_linger: bool, now_ms: i64) -> Option<i64> {
        if batch.is_backing_off(now_ms) {
            return Some(batch.last_attempt_ms().saturating_add(batch.retry_backoff_ms));
        }

        let linger_end_ms = batch.last_attempt_ms().saturating_add(self.linger_ms);
        if skips_linger || linger_end_ms <= now_ms { None } else { Some(linger_end_ms) }
    }
}

#[derive(Debug, Clone)]
pub(super) struct Accumulator {
    settings: Settings,
    rng: Rng,
    pub memory: BufferPool,
    batches: BTreeMap<BatchId, ProducerBatch>,
    topics: BTreeMap<String, TopicQueues>,
    /// The partitions that must not be drained while they have a batch in flight, to keep their records in order.
    muted: BTreeSet<TopicPartition>,
    /// The index at which the last drain of each node stopped, in the list of the partitions that it leads.
    drain_index: BTreeMap<i32, usize>,
    latencies: BTreeMap<i32, NodeLatency>,
    next_batch: BatchId,
    transactional: bool,
    pub closed: bool,
    pub flushing: bool,
    /// How full the latest batch was when it was first drained.
    last_drained: Option<BatchFill>,
}

/// The result of `append`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Appended {
    /// The record is in `batch`. `is_new` is set if the batch was created for it.
    In { batch: BatchId, partition: TopicPartition, is_new: bool },
    /// The caller must first allocate this many bytes of buffer.memory.
    NeedsMemory(u64),
}

/// The batch that has taken a record, and the bytes by which it has grown. Those of a new batch include its header.
struct AddedRecord {
    batch: BatchId,
    bytes: u64,
}

/// The result of `ready`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Ready {
    pub nodes: BTreeSet<i32>,
    /// The earliest time at which another batch becomes ready.
    pub next_check_ms: Option<i64>,
    pub unknown_leader_topics: BTreeSet<String>,
}

impl Accumulator {
    pub(crate) fn new(config: &ProducerConfig, transactional: bool, rng: Rng) -> Accumulator {
        Accumulator {
            settings: Settings::of(config),
            rng,
            memory: BufferPool::new(u64::try_from(config.buffer_memory).unwrap_or(0)),
            batches: BTreeMap::new(),
            topics: BTreeMap::new(),
            muted: BTreeSet::new(),
            drain_index: BTreeMap::new(),
            latencies: BTreeMap::new(),
            next_batch: 0,
            transactional,
            closed: false,
            flushing: false,
            last_drained: None,
        }
    }

    /// Applies new configs, except for buffer.memory.
    pub(crate) fn configure(&mut self, config: &ProducerConfig) {
        self.settings = Settings::of(config);
    }

    pub(crate) fn batch(&self, id: BatchId) -> Option<&ProducerBatch> {
        self.batches.get(&id)
    }

    pub(crate) fn batch_mut(&mut self, id: BatchId) -> Option<&mut ProducerBatch> {
        self.batches.get_mut(&id)
    }

    fn queue(&mut self, partition: &TopicPartition) -> &mut VecDeque<BatchId> {
        let topic = self.topics.entry(partition.topic.clone()).or_default();
        topic.partitions.entry(partition.partition).or_default()
    }

    /// Appends a record to the last batch of its partition, or to a new batch. If `explicit_partition` is `None`, the
    /// sticky partitioner chooses one. `memory_granted` is the memory already allocated for a blocked caller.
    pub(crate) fn append(
        &mut self,
        record: &ProducerRecord,
        explicit_partition: Option<i32>,
        topic_metadata: &TopicMetadata,
        waiter: Waiter,
        memory_granted: Option<u64>,
        now_ms: i64,
    ) -> Appended {
        let is_sticky = explicit_partition.is_none();
        // The memory for a new batch. It is allocated at most once, even if the loop starts over.
        let mut allocated = memory_granted;

        // The loop starts over whenever the sticky partitioner switches to another partition.
        loop {
            let topic = self.topics.entry(record.topic.clone()).or_default();
            let index = explicit_partition.unwrap_or_else(|| topic.sticky.peek(topic_metadata, &mut self.rng));
            let partition = TopicPartition { topic: record.topic.clone(), partition: index };
            if is_sticky {
                let has_switched = self.make_deferred_switch(&partition, topic_metadata);
                if has_switched {
                    continue;
                }
            }

            if let Some(added) = self.append_to_last_batch(&partition, record, waiter, now_ms) {
                // No new batch is needed after all, so any memory that was allocated for one is released.
                self.memory.deallocate(allocated.unwrap_or(0));
                if is_sticky {
                    self.count_sticky_bytes(&partition, added.bytes, topic_metadata);
                }
                return Appended::In { batch: added.batch, partition, is_new: false };
            }

            if allocated.is_none() {
                let size = self.new_batch_size(record);
                if !self.memory.allocate(size) {
                    return Appended::NeedsMemory(size);
                }
                allocated = Some(size);
            }
            // The failed append has marked the last batch as full, so a deferred switch may now be possible.
            if is_sticky {
                let has_switched = self.make_deferred_switch(&partition, topic_metadata);
                if has_switched {
                    continue;
                }
            }

            let added = self.append_to_new_batch(&partition, record, waiter, allocated.unwrap_or(0), now_ms);
            if is_sticky {
                self.count_sticky_bytes(&partition, added.bytes, topic_metadata);
            }
            return Appended::In { batch: added.batch, partition, is_new: true };
        }
    }

    /// Returns `None` if the partition's queue is empty, or if its last batch does not take the record.
    fn append_to_last_batch(
        &mut self,
        partition: &TopicPartition,
        record: &ProducerRecord,
        waiter: Waiter,
        now_ms: i64,
    ) -> Option<AddedRecord> {
        let id = *self.queue(partition).back()?;
        let batch = self.batches.get_mut(&id)?;

        let size_before = batch.size_in_bytes();
        if !batch.try_append(record, waiter, now_ms) {
            return None;
        }
        Some(AddedRecord { batch: id, bytes: batch.size_in_bytes() - size_before })
    }

    /// Queues a new batch with this record. The batch takes over the `allocated` bytes of buffer.memory.
    fn append_to_new_batch(
        &mut self,
        partition: &TopicPartition,
        record: &ProducerRecord,
        waiter: Waiter,
        allocated: u64,
        now_ms: i64,
    ) -> AddedRecord {
        let size = self.new_batch_size(record);
        let id = self.new_batch(partition.clone(), size, now_ms, waiter.sent_by);

        let mut bytes = 0;
        if let Some(batch) = self.batches.get_mut(&id) {
            batch.allocated = allocated;
            batch.try_append(record, waiter, now_ms);
            bytes = batch.size_in_bytes();
        }
        self.queue(partition).push_back(id);
        AddedRecord { batch: id, bytes }
    }

    /// The size of a batch that starts with this record: batch.size, or more if the record needs it.
    fn new_batch_size(&self, record: &ProducerRecord) -> u64 {
        self.settings.batch_size.max(size_upper_bound(record))
    }

    /// Creates an empty batch, which is not queued yet.
    fn new_batch(&mut self, partition: TopicPartition, size: u64, now_ms: i64, event: EventId) -> BatchId {
        let id = self.next_batch;
        self.next_batch += 1;
        let limit = usize::try_from(size).unwrap_or(usize::MAX);
        let ratio = self
            .topics
            .get(&partition.topic)
            .map_or(CompressionRatio::ONE, |topic| topic.estimated_ratio);
        let builder = BatchBuilder::new()
            .compressed(self.settings.compression, ratio)
            .transactional(self.transactional);
        self.batches
            .insert(id, ProducerBatch::new(id, partition, limit, builder, now_ms, event));
        id
    }

    /// Whether the partition's last batch is full, or its queue is empty.
    fn all_batches_full(&mut self, partition: &TopicPartition) -> bool {
        let last = self.queue(partition).back().copied();
        last.and_then(|id| self.batches.get(&id))
            .is_none_or(ProducerBatch::is_full)
    }

    /// Lets the sticky partitioner make a switch that it has deferred until the last batch is full. Returns whether it
    /// has switched.
    fn make_deferred_switch(&mut self, partition: &TopicPartition, topic_metadata: &TopicMetadata) -> bool {
        if !self.all_batches_full(partition) {
            return false;
        }
        let added_bytes = 0;
        self.count_sticky_bytes(partition, added_bytes, topic_metadata)
    }

    /// Reports appended bytes to the topic's sticky partitioner. Returns whether it has switched partitions.
    fn count_sticky_bytes(&mut self, partition: &TopicPartition, bytes: u64, topic_metadata: &TopicMetadata) -> bool {
        let last_batch = if self.all_batches_full(partition) { LastBatch::FullOrDrained } else { LastBatch::HasRoom };
        let batch_size = self.settings.batch_size;
        let topic = self.topics.entry(partition.topic.clone()).or_default();
        topic
            .sticky
            .produced(bytes, batch_size, last_batch, topic_metadata, &mut self.rng)
    }

    /// Finds the nodes that lead a partition with a sendable batch. `urgent` overrides linger.ms. Also gives each
    /// topic's sticky partitioner the current queue lengths.
    pub(crate) fn ready(&mut self, metadata: &Metadata, urgent: bool, now_ms: i64) -> Ready {
        let mut ready = Ready::default();
        let skips_linger = urgent || self.closed || self.flushing;
        for (topic, queues) in &mut self.topics {
            let partition_count = metadata.topics().get(topic).map_or(0, |known| known.partitions.len());
            // Adaptive partitioning compares queue lengths, so it needs a queue for every partition.
            let is_adaptive = self.settings.adaptive && queues.partitions.len() >= partition_count;
            let mut queue_lengths = is_adaptive.then(Vec::new);

            for (index, queue) in &queues.partitions {
                let partition = TopicPartition { topic: topic.clone(), partition: *index };
                let leader = metadata.leader(&partition);
                let front = queue.front().and_then(|id| self.batches.get_mut(id));
                if let (Some(queue_lengths), Some(leader)) = (&mut queue_lengths, leader) {
                    // The partitioner chooses only among the partitions in `queue_lengths`. It is not to choose one
                    // whose batches wait for a leader that accepts no requests.
                    let is_stuck = front.is_some() && self.settings.is_unavailable(self.latencies.get(&leader));
                    if !is_stuck {
                        queue_lengths.push(QueueLength { partition: *index, batches: queue.len() as u64 });
                    }
                }

                let Some(batch) = front else { continue };
                let Some(leader) = leader else {
                    ready.unknown_leader_topics.insert(topic.clone());
                    continue;
                };
                batch.update_leader_epoch(metadata.partition(&partition).and_then(|known| known.leader_epoch));
                if ready.nodes.contains(&leader) || self.muted.contains(&partition) {
                    continue;
                }

                // A second batch in the queue means that the first had no more room.
                let is_full = queue.len() > 1 || batch.is_full();
                match self.settings.waits_until_ms(batch, is_full || skips_linger, now_ms) {
                    Some(due_ms) => ready.next_check_ms = earliest(&[ready.next_check_ms, Some(due_ms)]),
                    None => {
                        ready.nodes.insert(leader);
                    }
                }
            }
            queues
                .sticky
                .update_load(queue_lengths.as_deref(), queues.partitions.len());
        }
        ready
    }

    /// Records whether a node with ready batches could be drained, for partitioner.availability.timeout.ms.
    pub(crate) fn update_node_latency(&mut self, node: i32, now_ms: i64, can_drain: bool) {
        if self.settings.availability_timeout_ms > 0 {
            let latency = self
                .latencies
                .entry(node)
                .or_insert(NodeLatency { ready_ms: now_ms, drained_ms: now_ms });
            latency.ready_ms = now_ms;
            if can_drain {
                latency.drained_ms = now_ms;
            }
        }
    }

    /// Drains at most one batch from each partition that the node leads, round-robin, up to `max_size` bytes. Assigns
    /// sequence numbers to batches that have none.
    pub(crate) fn drain(
        &mut self,
        metadata: &Metadata,
        node: i32,
        max_size: u64,
        mut idempotence: Option<&mut Idempotence>,
        now_ms: i64,
    ) -> Vec<BatchId> {
        let led_partitions = partitions_led_by(metadata, node);

        // Resume where the last drain stopped, so that a full request does not always leave out the same partitions.
        let last_index = self.drain_index.get(&node).copied().unwrap_or(0);
        let start = last_index.checked_rem(led_partitions.len()).unwrap_or(0);

        let mut drained = Vec::new();
        let mut size = 0;
        for step in 0..led_partitions.len() {
            let index = (start + step) % led_partitions.len();
            self.drain_index.insert(node, index);
            let Some(partition) = led_partitions.get(index) else { break };
            if self.muted.contains(partition) {
                continue;
            }

            let queue = self
                .topics
                .get_mut(&partition.topic)
                .and_then(|topic| topic.partitions.get_mut(&partition.partition));
            let Some(queue) = queue else { continue };
            let Some(batch) = queue.front().and_then(|id| self.batches.get_mut(id)) else { continue };

            batch.update_leader_epoch(metadata.partition(partition).and_then(|known| known.leader_epoch));
            if batch.is_backing_off(now_ms) {
                continue;
            }
            // The first batch is drained even if it exceeds `max_size`, or it could never be sent.
            if size + batch.size_in_bytes() > max_size && !drained.is_empty() {
                break;
            }
            if let Some(idempotence) = &mut idempotence {
                if idempotence.should_stop_drain(batch) {
                    break;
                }
                // A retried batch keeps its sequence, so that the broker can detect a duplicate.
                if !batch.has_sequence() {
                    batch.set_producer(idempotence.assign(batch));
                    idempotence.add_in_flight(batch);
                }
            }

            queue.pop_front();
            // Only its first drain closes a batch, so a retry finds it closed.
            let is_first_drain = !batch.is_closed();
            let encoded = batch.close();
            size += encoded.len() as u64;
            drained.push(batch.id);
            // The observed ratio improves the size estimate of later batches (CompressionRatioEstimator).
            if is_first_drain && let Some(topic) = self.topics.get_mut(&partition.topic) {
                topic.estimated_ratio = topic.estimated_ratio.updated(batch.compression_ratio);
                self.last_drained = Some(BatchFill::of(batch, now_ms));
            }
        }
        drained
    }

    /// How full the oldest unsent batch is. If every batch has been sent, this describes the last one.
    pub(crate) fn batch_fill(&self, now_ms: i64) -> Option<BatchFill> {
        let unsent = self.batches.values().find(|batch| !batch.is_closed());
        unsent.map(|batch| BatchFill::of(batch, now_ms)).or(self.last_drained)
    }

    pub(crate) fn sticky(&self, topic: &str) -> Option<&StickyPartitioner> {
        Some(&self.topics.get(topic)?.sticky)
    }

    /// Re-enqueues a batch for a retry: at the front of its queue, or in sequence order if `in_sequence` is set.
    pub(crate) fn reenqueue(&mut self, id: BatchId, in_sequence: bool, now_ms: i64, event: EventId) {
        let Some(batch) = self.batches.get_mut(&id) else { return };
        let backoff_ms = self.settings.backoff.ms(batch.attempts, &mut self.rng);
        batch.reenqueued(now_ms, backoff_ms, event);
        let partition = batch.partition.clone();
        self.insert(id, &partition, in_sequence);
    }

    /// Puts a batch at the front of its queue or, with `in_sequence`, behind the batches with lower sequences.
    fn insert(&mut self, id: BatchId, partition: &TopicPartition, in_sequence: bool) {
        let index = if in_sequence { self.index_in_sequence(id, partition) } else { 0 };
        self.queue(partition).insert(index, id);
    }

    /// The index in the partition's queue that follows the batches with lower sequences than that of batch `id`.
    /// Several in-flight batches can fail in turn, and pushing each to the front would reverse their order.
    fn index_in_sequence(&self, id: BatchId, partition: &TopicPartition) -> usize {
        let topic = self.topics.get(&partition.topic);
        let Some(queue) = topic.and_then(|topic| topic.partitions.get(&partition.partition)) else { return 0 };

        let sequence_of = |id: &BatchId| {
            self.batches
                .get(id)
                .map_or(NO_SEQUENCE, |batch| batch.producer.base_sequence)
        };
        // The range starts at 0 to exclude batches that have no sequence yet.
        let lower_sequences = 0..sequence_of(&id);
        queue
            .iter()
            .take_while(|other| lower_sequences.contains(&sequence_of(other)))
            .count()
    }

    /// Splits a batch that the broker rejected as too large and enqueues the parts. The target size is batch.size, or
    /// half of the batch if it came from an earlier split. Returns the ids of the new batches.
    pub(crate) fn split(
        &mut self,
        id: BatchId,
        mut idempotence: Option<&mut Idempotence>,
        event: EventId,
    ) -> Vec<BatchId> {
        let Some(big) = self.batches.get_mut(&id) else { return Vec::new() };
        let target = if big.is_split {
            (big.max_record_size as u64).max(big.size_in_bytes() / 2)
        } else {
            self.settings.batch_size
        };
        let partition = big.partition.clone();
        let created_ms = big.created_ms;
        let producer = big.producer;
        let waiters = std::mem::take(&mut big.waiters);
        let bytes = big.close();
        big.done = true;
        let ratio = big.compression_ratio.at_least_one();

        // The size estimate was too low, so later batches of the topic assume no gain from compression.
        if let Some(topic) = self.topics.get_mut(&partition.topic) {
            topic.estimated_ratio = ratio;
        }

        let parts =
            self.divide_records(Batch::new(bytes).ok().as_ref(), waiters, &partition, target, created_ms, event);
        self.close_parts(&parts, producer);

        // Each part goes to the front of the queue, so the last part is inserted first.
        for part in parts.iter().rev() {
            if let (Some(idempotence), Some(batch)) = (&mut idempotence, self.batches.get(part)) {
                idempotence.add_in_flight(batch);
            }
            self.insert(*part, &partition, idempotence.is_some());
        }
        parts
    }

    /// Decodes the records of `encoded`, and appends them to new batches of about `target_size` bytes. `waiters` has
    /// one entry for each record. Returns the new batches in order, which are not queued yet.
    fn divide_records(
        &mut self,
        encoded: Option<&Batch<bytes::Bytes>>,
        waiters: Vec<Waiter>,
        partition: &TopicPartition,
        target_size: u64,
        created_ms: i64,
        event: EventId,
    ) -> Vec<BatchId> {
        // Decoding cannot fail, because this producer has encoded the batch.
        let mut parts: Vec<BatchId> = Vec::new();
        let Some(encoded) = encoded else { return parts };
        let Ok(decompressed) = encoded.decompressed_records(usize::MAX) else { return parts };

        for (decoded, waiter) in encoded.records_in(&decompressed).zip(waiters) {
            let Ok(decoded) = decoded else { break };
            let record = ProducerRecord {
                topic: partition.topic.clone(),
                partition: Some(partition.partition),
                timestamp: Some(decoded.timestamp),
                key: decoded.key.map(bytes::Bytes::copy_from_slice),
                value: decoded.value.map(bytes::Bytes::copy_from_slice),
                headers: super::owned_headers(&decoded),
            };
            if let Some(last_part) = parts.last().and_then(|id| self.batches.get_mut(id)) {
                let has_fitted = last_part.try_append(&record, waiter, created_ms);
                if has_fitted {
                    continue;
                }
            }

            let size = target_size.max(size_upper_bound(&record));
            let part = self.new_batch(partition.clone(), size, created_ms, event);
            if let Some(batch) = self.batches.get_mut(&part) {
                batch.is_split = true;
                batch.try_append(&record, waiter, created_ms);
            }
            parts.push(part);
        }
        parts
    }

    /// Closes the parts of a split batch. They reuse its sequence range, so later batches keep valid sequences.
    fn close_parts(&mut self, parts: &[BatchId], producer: ProducerIdentity) {
        let mut sequence = producer.base_sequence;
        for part in parts {
            let Some(batch) = self.batches.get_mut(part) else { continue };
            batch.close_for_appends();
            if sequence != NO_SEQUENCE {
                batch.set_producer(ProducerIdentity { base_sequence: sequence, ..producer });
                sequence = crate::protocol::record::add_to_sequence(sequence, batch.waiters.len() as i32);
            }
        }
    }

    /// Dequeues the batches that have exceeded delivery.timeout.ms.
    pub(crate) fn take_expired(&mut self, now_ms: i64) -> Vec<BatchId> {
        let mut expired = Vec::new();
        let queues = self
            .topics
            .values_mut()
            .flat_map(|topic| topic.partitions.values_mut());
        for queue in queues {
            while let Some(batch) = queue.front().and_then(|id| self.batches.get_mut(id)) {
                if !batch.has_reached_delivery_timeout(self.settings.delivery_timeout_ms, now_ms) {
                    break;
                }
                batch.close_for_appends();
                expired.extend(queue.pop_front());
            }
        }
        expired
    }

    /// The earliest delivery deadline of a queued batch.
    pub(crate) fn next_expiry_ms(&self) -> Option<i64> {
        let queues = self.topics.values().flat_map(|topic| topic.partitions.values());
        let fronts = queues.filter_map(|queue| self.batches.get(queue.front()?));
        fronts
            .map(|batch| batch.created_ms.saturating_add(self.settings.delivery_timeout_ms))
            .min()
    }

    pub(crate) fn has_undrained(&self) -> bool {
        self.topics
            .values()
            .flat_map(|topic| topic.partitions.values())
            .any(|queue| !queue.is_empty())
    }

    /// Batches whose callbacks have not fired.
    pub(crate) fn incomplete(&self) -> Vec<BatchId> {
        self.batches
            .values()
            .filter(|batch| !batch.done)
            .map(|batch| batch.id)
            .collect()
    }

    /// Removes a batch from its queue, if it is queued.
    pub(crate) fn unqueue(&mut self, id: BatchId) {
        let partition = self.batches.get(&id).map(|batch| batch.partition.clone());
        if let Some(partition) = partition {
            self.queue(&partition).retain(|other| *other != id);
        }
    }

    /// Drops a batch and releases its buffer memory.
    pub(crate) fn remove(&mut self, id: BatchId) {
        if let Some(batch) = self.batches.remove(&id) {
            self.memory.deallocate(batch.allocated);
        }
    }

    pub(crate) fn mute(&mut self, partition: TopicPartition) {
        self.muted.insert(partition);
    }

    pub(crate) fn unmute(&mut self, partition: &TopicPartition) {
        self.muted.remove(partition);
    }
}

fn partitions_led_by(metadata: &Metadata, node: i32) -> Vec<TopicPartition> {
    let mut led_partitions = Vec::new();
    for (topic, topic_metadata) in metadata.topics() {
        for (index, partition) in &topic_metadata.partitions {
            if partition.leader == Some(node) {
                led_partitions.push(TopicPartition { topic: topic.clone(), partition: *index });
            }
        }
    }
    led_partitions
}
