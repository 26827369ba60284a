//! A batch of records for one partition, with its retry state (Kafka's ProducerBatch).
//!
//! A batch starts *open*, and takes records until it is *closed for appends*, for example because one did not fit. It
//! is *closed*, which means encoded and compressed, when it is first sent. A retry sends the same bytes, unless the
//! producer has rewritten the sequence in their header.

use bytes::Bytes;

use crate::protocol::node::{CallId, EventId, ProducerRecord, TopicPartition};
use crate::protocol::record::{
    Batch, BatchBuilder, CompressionRatio, NO_SEQUENCE, ProducerIdentity, RECORD_BATCH_OVERHEAD,
    one_record_size_upper_bound,
};

/// Identifies a batch within one producer.
pub(in crate::kafka::client) type BatchId = u64;

/// The pending callback of one record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Waiter {
    pub call: CallId,
    pub timestamp: i64,
    /// The event in which the record was added.
    pub sent_by: EventId,
}

#[derive(Debug, Clone)]
enum Content {
    Open(BatchBuilder),
    Closed(Bytes),
}

#[derive(Debug, Clone)]
pub(super) struct ProducerBatch {
    pub id: BatchId,
    pub partition: TopicPartition,
    pub created_ms: i64,
    pub created_by: EventId,
    /// The event that last enqueued the batch: its creation, or the failure that caused a retry.
    pub moved_by: EventId,
    /// One callback for each record, in the order of the records.
    pub waiters: Vec<Waiter>,
    /// The number of attempts that have failed so far.
    pub attempts: u32,
    /// The correlation id of the last request that carried the batch.
    pub correlation_id: i32,
    /// The backoff before the next attempt. Its jitter is chosen when an attempt fails.
    pub retry_backoff_ms: i64,
    /// Whether the batch is a part of a larger one that the broker rejected as too large.
    pub is_split: bool,
    /// Whether the callbacks have fired. A late response is then ignored.
    pub done: bool,
    pub in_flight: bool,
    /// Bytes allocated from buffer.memory.
    pub allocated: u64,
    pub max_record_size: usize,
    /// The observed compression ratio. Set when the batch is closed.
    pub compression_ratio: CompressionRatio,
    pub producer: ProducerIdentity,
    /// Whether the sequence was reassigned after the batch was last sent.
    pub sequence_was_reset: bool,
    content: Content,
    /// The size in bytes up to which records are appended.
    write_limit: usize,
    closed_for_appends: bool,
    last_attempt_ms: i64,
    last_append_ms: i64,
    leader_epoch: Option<i32>,
    /// The value of `attempts` when a new leader epoch was last seen. While the two are equal, the current leader has
    /// not been tried.
    attempts_when_leader_changed: u32,
}

impl ProducerBatch {
    pub(crate) fn new(
        id: BatchId,
        partition: TopicPartition,
        write_limit: usize,
        builder: BatchBuilder,
        created_ms: i64,
        event: EventId,
    ) -> ProducerBatch {
        ProducerBatch {
            id,
            partition,
            created_ms,
            created_by: event,
            moved_by: event,
            waiters: Vec::new(),
            attempts: 0,
            correlation_id: -1,
            retry_backoff_ms: 0,
            is_split: false,
            done: false,
            in_flight: false,
            allocated: 0,
            max_record_size: 0,
            compression_ratio: CompressionRatio::ONE,
            producer: ProducerIdentity::NONE,
            sequence_was_reset: false,
            content: Content::Open(builder),
            write_limit,
            closed_for_appends: false,
            last_attempt_ms: created_ms,
            last_append_ms: created_ms,
            leader_epoch: None,
            attempts_when_leader_changed: 0,
        }
    }

    /// Appends a record if it fits. The first record always fits.
    pub(crate) fn try_append(&mut self, record: &ProducerRecord, waiter: Waiter, now_ms: i64) -> bool {
        let Content::Open(builder) = &mut self.content else { return false };
        let key = record.key.as_deref();
        let value = record.value.as_deref();
        let headers = record
            .headers
            .iter()
            .map(|(key, value)| (key.as_bytes(), value.as_deref()));
        let fits = builder.has_room_for(self.write_limit, waiter.timestamp, key, value, headers.clone());
        if self.closed_for_appends || builder.is_full(self.write_limit) || !fits {
            self.closed_for_appends = true;
            return false;
        }

        builder.append(waiter.timestamp, key, value, headers.clone());
        self.max_record_size = self
            .max_record_size
            .max(one_record_size_upper_bound(key, value, headers));
        self.waiters.push(waiter);
        self.last_append_ms = now_ms;
        true
    }

    pub(crate) fn record_count(&self) -> u32 {
        u32::try_from(self.waiters.len()).unwrap_or(u32::MAX)
    }

    /// The size of the batch. It is an estimate while a compressed batch is still open.
    pub(crate) fn size_in_bytes(&self) -> u64 {
        match &self.content {
            Content::Open(builder) => builder.size_in_bytes() as u64,
            Content::Closed(bytes) => bytes.len() as u64,
        }
    }

    pub(crate) fn is_closed(&self) -> bool {
        matches!(self.content, Content::Closed(_))
    }

    /// Whether the batch accepts no more records.
    pub(crate) fn is_full(&self) -> bool {
        match &self.content {
            Content::Open(builder) => self.closed_for_appends || builder.is_full(self.write_limit),
            Content::Closed(_) => true,
        }
    }

    pub(crate) fn close_for_appends(&mut self) {
        self.closed_for_appends = true;
    }

    pub(crate) fn has_sequence(&self) -> bool {
        self.producer.base_sequence != NO_SEQUENCE
    }

    pub(crate) fn last_sequence(&self) -> i32 {
        let last_index = i32::try_from(self.waiters.len()).unwrap_or(i32::MAX) - 1;
        crate::protocol::record::add_to_sequence(self.producer.base_sequence, last_index)
    }

    /// Sets the producer id, epoch and base sequence. Rewrites the header if the batch is already closed.
    pub(crate) fn set_producer(&mut self, producer: ProducerIdentity) {
        self.producer = producer;
        if let Content::Closed(bytes) = &self.content
            && let Ok(mut batch) = Batch::new(bytes.to_vec())
        {
            batch.set_producer(producer);
            self.sequence_was_reset = true;
            self.content = Content::Closed(batch.into_bytes().into());
        }
    }

    /// Returns the bytes to send. The first call closes and encodes the batch. Every call is for a new attempt, and so
    /// clears `sequence_was_reset`.
    pub(crate) fn close(&mut self) -> Bytes {
        self.closed_for_appends = true;
        self.sequence_was_reset = false;
        match &mut self.content {
            Content::Closed(bytes) => bytes.clone(),
            Content::Open(builder) => {
                let uncompressed_size = builder.unpacked_size();
                let bytes = std::mem::take(builder).build(self.producer);
                self.compression_ratio = CompressionRatio::of(bytes.len() - RECORD_BATCH_OVERHEAD, uncompressed_size);
                self.content = Content::Closed(bytes.clone());
                bytes
            }
        }
    }

    pub(crate) fn has_reached_delivery_timeout(&self, delivery_timeout_ms: i64, now_ms: i64) -> bool {
        delivery_timeout_ms <= now_ms - self.created_ms
    }

    /// Counts a failed attempt and starts the retry backoff.
    pub(crate) fn reenqueued(&mut self, now_ms: i64, backoff_ms: i64, event: EventId) {
        self.attempts += 1;
        self.retry_backoff_ms = backoff_ms;
        self.last_append_ms = self.last_append_ms.max(now_ms);
        self.last_attempt_ms = self.last_append_ms;
        self.moved_by = event;
    }

    pub(crate) fn in_retry(&self) -> bool {
        self.attempts > 0
    }

    pub(crate) fn last_attempt_ms(&self) -> i64 {
        self.last_attempt_ms
    }

    /// Tracks leader changes: a retry to a new leader skips the backoff (KIP-951).
    pub(crate) fn update_leader_epoch(&mut self, latest: Option<i32>) {
        if self.leader_epoch < latest {
            self.attempts_when_leader_changed = self.attempts;
            self.leader_epoch = latest;
        }
    }

    pub(crate) fn is_backing_off(&self, now_ms: i64) -> bool {
        let has_untried_leader = self.attempts == self.attempts_when_leader_changed;
        let waited_ms = (now_ms - self.last_attempt_ms).max(0);
        self.in_retry() && !has_untried_leader && waited_ms < self.retry_backoff_ms
    }
}

/// An upper bound on the size of a batch that holds only this record.
pub(super) fn size_upper_bound(record: &ProducerRecord) -> u64 {
    let headers = record
        .headers
        .iter()
        .map(|(key, value)| (key.as_bytes(), value.as_deref()));
    one_record_size_upper_bound(record.key.as_deref(), record.value.as_deref(), headers) as u64
}
