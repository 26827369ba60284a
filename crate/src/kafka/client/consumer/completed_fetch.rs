//! Iterates over the records fetched for one partition (Kafka's CompletedFetch). It checks CRCs and skips control
//! batches and aborted transactions, but still advances the position past them.

use std::borrow::Cow;
use std::collections::VecDeque;

use bytes::Bytes;

use crate::basics::ordered::BTreeSet;
use crate::kafka::client::config::{ConsumerConfig, IsolationLevel};
use crate::protocol::node::{ConsumerRecord, EventId, Exception, FetchedBatch, TopicPartition};
use crate::protocol::record::{
    Batch, Batches, EndTransactionMarker, NO_PARTITION_LEADER_EPOCH, decompressed_bytes_max,
};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::fetch::AbortedTransaction;

#[derive(Debug, Clone)]
pub(super) struct CompletedFetch {
    pub partition: TopicPartition,
    pub error: ErrorCode,
    /// The offset of the next record to return. It starts at the request's fetch offset.
    pub next_fetch_offset: i64,
    /// The leader epoch of the last batch that was read.
    pub last_epoch: Option<i32>,
    /// The events in which the response was received and the request was sent.
    pub causes: [EventId; 2],
    /// The preferred read replica, if the leader returned one (KIP-392).
    pub read_replica: Option<i32>,
    /// The high watermark, or with `read_committed` the last stable offset. It is −1 if unknown.
    pub end_offset: i64,
    /// Whether the fetcher has done its work before the first read: checking for truncation, and storing `end_offset`
    /// and `read_replica` in the subscription.
    pub initialized: bool,
    /// The size of the fetched batches, in bytes.
    pub size: u64,
    /// The batches after `current`.
    batches: Batches,
    /// The batch being read.
    current: Option<Batch<Bytes>>,
    /// Whether `current` has been added to a poll's result, which lists each batch once beside the records.
    is_current_reported: bool,
    /// The records of `current` that have not been returned yet.
    records: VecDeque<ConsumerRecord>,
    /// Why the next record cannot be read.
    failure: Option<Exception>,
    /// The aborted transactions that reading has not reached yet, the latest first.
    aborted: Vec<AbortedTransaction>,
    /// The producers that are inside an aborted transaction at the current offset.
    aborted_producers: BTreeSet<i64>,
    consumed: bool,
}

impl CompletedFetch {
    pub(crate) fn new(
        partition: TopicPartition,
        error: ErrorCode,
        fetch_offset: i64,
        records: Bytes,
        aborted_transactions: Vec<AbortedTransaction>,
        causes: [EventId; 2],
    ) -> CompletedFetch {
        // Sorted by descending first offset, so that `pop` yields the next one. Brokers send them in ascending order,
        // so each insert is normally an append.
        let mut aborted: Vec<AbortedTransaction> = Vec::with_capacity(aborted_transactions.len());
        for transaction in aborted_transactions.into_iter().rev() {
            let index = aborted.partition_point(|other| other.first_offset > transaction.first_offset);
            aborted.insert(index, transaction);
        }

        CompletedFetch {
            partition,
            error,
            next_fetch_offset: fetch_offset,
            last_epoch: None,
            causes,
            read_replica: None,
            end_offset: -1,
            initialized: false,
            size: records.len() as u64,
            batches: Batches::new(records),
            current: None,
            is_current_reported: false,
            records: VecDeque::new(),
            failure: None,
            aborted,
            aborted_producers: BTreeSet::new(),
            consumed: false,
        }
    }

    /// Whether all records have been returned or discarded.
    pub(crate) fn is_consumed(&self) -> bool {
        self.consumed
    }

    /// Discards the records that have not been returned.
    pub(crate) fn drain(&mut self) {
        self.consumed = true;
    }

    /// Whether the data is non-empty but contains no complete batch.
    pub(crate) fn is_truncated(&self) -> bool {
        self.size > 0 && self.batches.clone().next().is_none()
    }

    /// Returns up to `max` records and appends their batches to `batches`. An error that follows some records is
    /// deferred to the next call.
    pub(crate) fn take(
        &mut self,
        max: usize,
        config: &ConsumerConfig,
        batches: &mut Vec<FetchedBatch>,
    ) -> Result<Vec<ConsumerRecord>, Exception> {
        let mut taken = Vec::new();
        while taken.len() < max && !self.consumed {
            if let Some(record) = self.records.pop_front() {
                self.report_current_batch(batches);
                self.next_fetch_offset = record.offset.saturating_add(1);
                taken.push(record);
                continue;
            }

            // The current batch has no more records that can be read.
            match &self.failure {
                // A new failure is only stored, because the batch may have readable records before the bad one.
                None => self.failure = self.next_batch(config).err(),
                Some(failure) if taken.is_empty() => return Err(failure.clone()),
                // The failure stays stored, and the next call returns it.
                Some(_) => break,
            }
        }

        Ok(taken)
    }

    fn report_current_batch(&mut self, batches: &mut Vec<FetchedBatch>) {
        if !self.is_current_reported
            && let Some(batch) = &self.current
        {
            batches.push(FetchedBatch { partition: self.partition.clone(), bytes: batch.bytes().clone() });
            self.is_current_reported = true;
        }
    }

    /// Advances to the next batch, and decodes its records into `records` unless the batch is skipped.
    fn next_batch(&mut self, config: &ConsumerConfig) -> Result<(), Exception> {
        // Compaction may have removed the last records of a batch, so advance to the end of its offset range.
        if let Some(batch) = self.current.take() {
            self.next_fetch_offset = self.next_fetch_offset.max(batch.next_offset());
        }

        let Some(batch) = self.batches.next() else {
            self.consumed = true;
            return Ok(());
        };

        let batch = batch.map_err(|_| self.unreadable())?;
        self.last_epoch = Some(batch.partition_leader_epoch()).filter(|epoch| *epoch != NO_PARTITION_LEADER_EPOCH);
        if let Err(cause) = check_crc(&batch, &self.partition, config) {
            return Err(self.unreadable().caused_by(Exception::new("KafkaException", cause)));
        }

        if self.should_skip(&batch, config) {
            self.next_fetch_offset = self.next_fetch_offset.max(batch.next_offset());
            return Ok(());
        }

        let is_readable = read_records(&batch, &self.partition, config, &mut |record| {
            // The broker returns whole batches, so the first one may start before the fetch offset.
            if record.offset >= self.next_fetch_offset {
                self.records.push_back(record);
            }
        });

        self.current = Some(batch);
        self.is_current_reported = false;
        if is_readable { Ok(()) } else { Err(self.unreadable()) }
    }

    /// Whether a batch is hidden from the application: a control batch, or with `read_committed` an aborted one. Also
    /// updates `aborted_producers`, so it must see every batch in order.
    fn should_skip(&mut self, batch: &Batch<Bytes>, config: &ConsumerConfig) -> bool {
        if config.isolation_level == IsolationLevel::ReadCommitted && batch.has_producer_id() {
            while let Some(transaction) = self.aborted.pop_if(|t| t.first_offset <= batch.last_offset()) {
                self.aborted_producers.insert(transaction.producer_id);
            }
            // The abort marker ends the aborted range. Later batches of this producer belong to a new transaction.
            if EndTransactionMarker::of(batch).is_some_and(|marker| !marker.committed) {
                self.aborted_producers.remove(&batch.producer_id());
            } else if batch.is_transactional() && self.aborted_producers.contains(&batch.producer_id()) {
                return true;
            }
        }
        batch.is_control_batch()
    }

    /// The exception for a record that cannot be read. Kafka attaches the specific reason as its cause.
    fn unreadable(&self) -> Exception {
        Exception::new(
            "KafkaException",
            format!(
                "Received exception when fetching the next record from {}-{}. If needed, please seek past the record \
                 to continue consumption.",
                self.partition.topic, self.partition.partition
            ),
        )
    }
}

/// Fails with Kafka's message if `check.crcs` is set and the batch is corrupt.
pub(super) fn check_crc(
    batch: &Batch<Bytes>,
    partition: &TopicPartition,
    config: &ConsumerConfig,
) -> Result<(), String> {
    if !config.check_crcs || batch.is_crc_valid() {
        return Ok(());
    }
    Err(format!(
        "Record batch for partition {}-{} at offset {} is invalid, cause: Record is corrupt (stored crc = {}, \
         computed crc = {})",
        partition.topic,
        partition.partition,
        batch.base_offset(),
        batch.crc(),
        batch.compute_crc()
    ))
}

/// Passes each record of a batch to `visit`. Returns false if it stopped at one that cannot be read.
pub(super) fn read_records(
    batch: &Batch<Bytes>,
    partition: &TopicPartition,
    config: &ConsumerConfig,
    visit: &mut dyn FnMut(ConsumerRecord),
) -> bool {
    let fetch_bytes_max = config.max_partition_fetch_bytes.unsigned_abs().into();
    let limit = decompressed_bytes_max(batch.size_in_bytes().max(fetch_bytes_max));
    let bytes = match batch.decompressed_records(limit) {
        Ok(Cow::Borrowed(records)) => batch.bytes().slice_ref(records),
        Ok(Cow::Owned(records)) => records.into(),
        Err(_) => return false,
    };

    let owned = |slice: &[u8]| bytes.slice_ref(slice);
    for record in batch.records_in(&bytes) {
        let Ok(record) = record else { return false };
        visit(ConsumerRecord {
            partition: partition.clone(),
            offset: record.offset,
            timestamp: record.timestamp,
            leader_epoch: batch.partition_leader_epoch(),
            key: record.key.map(owned),
            value: record.value.map(owned),
            headers: record
                .headers()
                .map(|(key, value)| (String::from_utf8_lossy(key).into_owned(), value.map(owned)))
                .collect(),
        });
    }
    true
}
