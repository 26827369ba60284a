//! Follows each record of a real producer from its first request to its acknowledgement.
//!
//! A retry need not repeat the batch: librdkafka batches the records anew, and kafkajs gives them new timestamps and
//! even partitions. So a record is a retry if it has the topic, key, value and headers of one whose request failed.
//! When kafkajs partitions a send anew, it also repeats records that were in a request to another broker.

use std::collections::VecDeque;

use bytes::Bytes;

use super::{Exchange, FrameObserver, batches, for_each_record, kept};
use crate::node::{CallId, ConnId, Duration, Instant, Note, Observation, ObservedRecord, Outbox, TopicPartition};
use crate::ordered::BTreeMap;
use crate::record::{Batch, Record};
use crate::sim::TraceHash;
use crate::wire::messages::produce::{ProduceRequest, ProduceResponse};
use crate::wire::{ApiKey, ErrorCode, RequestFrame};

/// A record that is not retried within the Java producer's default `delivery.timeout.ms` has failed.
const RETRY_WINDOW: Duration = Duration::from_ms(120_000);

/// kafkajs retries after a timeout without closing the connection. No request timeout is assumed to be shorter.
const REQUEST_TIMEOUT_MIN: Duration = Duration::from_ms(100);

/// How many records are remembered, and how many of those are compared to find out whether the application sends equal
/// ones.
const RECENT_RECORDS: usize = 1_024;
const COMPARED_RECORDS: usize = 64;

/// Requests that are further apart do not come from one call of the application.
const ONE_CALL_MAX: Duration = Duration::from_ms(1_000);

/// The request that a record was in.
#[derive(Clone, Copy)]
struct Origin {
    conn: ConnId,
    client: usize,
    sent_at: Instant,
}

impl Origin {
    /// Whether one call may have made both requests, to different brokers.
    fn is_parallel_to(self, other: Origin) -> bool {
        let distance = self.sent_at.max(other.sent_at).since(self.sent_at.min(other.sent_at));
        self.client == other.client && self.conn != other.conn && distance <= ONE_CALL_MAX
    }
}

#[derive(Clone, Copy)]
struct SentRecord {
    content: u64,
    id: u64,
    /// To the views, a retry to another partition is another send.
    call: CallId,
}

/// One batch in one request.
#[derive(Clone)]
struct Attempt {
    origin: Origin,
    correlation_id: i32,
    batch: u64,
    partition: TopicPartition,
    records: Vec<SentRecord>,
}

/// A record whose last attempt failed.
#[derive(Clone)]
struct Unacknowledged {
    record: SentRecord,
    batch: u64,
    client: usize,
    partition: TopicPartition,
    error: ErrorCode,
    expires_at: Instant,
}

#[derive(Clone, Default)]
pub(in crate::experiment) struct Sends {
    in_flight: Vec<Attempt>,
    /// By content and id.
    unacknowledged: BTreeMap<(u64, u64), Unacknowledged>,
    pub next_expiry: Option<Instant>,
    batch_count: u64,
    call_count: u64,
    /// First attempts, newest first.
    recent: VecDeque<(SentRecord, Origin)>,
    /// The last request that failed, until a retry shows that the producer keeps the partition.
    failure: Option<Origin>,
    /// Then equal content is evidence of a retry only after a failure in the same partition.
    has_equal_records: bool,
}

impl FrameObserver {
    /// Returns the client, and with acks=0 the notes that complete the batches.
    pub(super) fn on_produce(
        &mut self,
        conn: ConnId,
        request: &RequestFrame,
        out: &mut Outbox<'_>,
    ) -> Option<(usize, Vec<Note>)> {
        let ProduceRequest { transactional_id, acks, topic_data, .. } = request.read()?;
        let (correlation_id, sent_at) = (request.correlation_id(), out.at().now.mono);
        let (mut sender, mut ids) = (None, Vec::new());
        for topic in &topic_data {
            for data in &topic.partition_data {
                let Some(records) = batches(data.records.as_ref()).next() else { continue };
                let producer_id = records.has_producer_id().then(|| records.producer_id());
                let client = *sender.insert(self.clients.producer(conn, transactional_id.clone(), producer_id));
                self.clients.all[client].acks = Some(acks);
                let partition = self.topics.partition(&topic.name, topic.topic_id, data.index);
                let batch = self.sends.create_batch(&partition, out);
                let origin = Origin { conn, client, sent_at };
                let attempt = Attempt { origin, correlation_id, batch, partition, records: Vec::new() };
                self.sends.send(attempt, &records, acks, out);
                ids.push(batch);
            }
        }
        let completed = ids.iter().filter(|_| acks == 0);
        let completions = completed.map(|batch| Note::BatchCompleted { batch: *batch, base_offset: -1 }).collect();
        let (api_key, api_version) = (ApiKey::PRODUCE.0, request.version());
        out.note(Note::RequestSent { conn, api_key, api_version, correlation_id, batches: ids });
        Some((sender?, completions))
    }

    pub(super) fn on_produce_response(&mut self, exchange: &Exchange, out: &mut Outbox<'_>) -> Option<()> {
        let request = (exchange.conn, exchange.request.correlation_id());
        for topic in exchange.response::<ProduceResponse>()?.responses {
            for result in topic.partition_responses {
                let partition = self.topics.partition(&topic.name, topic.topic_id, result.index);
                let is_it = |of: &Attempt| (of.origin.conn, of.correlation_id) == request && of.partition == partition;
                let Some(attempt) = self.sends.take_attempt(&is_it) else { continue };
                let (batch, error) = (attempt.batch, ErrorCode(result.error_code));
                // An idempotent producer retries these two as well.
                let of_sequence = [ErrorCode::OUT_OF_ORDER_SEQUENCE_NUMBER, ErrorCode::UNKNOWN_PRODUCER_ID];
                if !error.is_error() {
                    out.note(Note::BatchCompleted { batch, base_offset: result.base_offset });
                } else if error.is_retriable() || of_sequence.contains(&error) {
                    self.sends.await_retry(attempt, error, out);
                } else {
                    out.note(Note::BatchFailed { batch, error_code: error.0 });
                }
            }
        }
        Some(())
    }
}

impl Sends {
    fn create_batch(&mut self, partition: &TopicPartition, out: &mut Outbox<'_>) -> u64 {
        let batch = self.batch_count;
        self.batch_count += 1;
        out.note(Note::BatchCreated { batch, partition: partition.clone() });
        batch
    }

    fn take_attempt(&mut self, is_it: &dyn Fn(&Attempt) -> bool) -> Option<Attempt> {
        Some(self.in_flight.remove(self.in_flight.iter().position(is_it)?))
    }

    fn send(&mut self, mut attempt: Attempt, records: &Batch<Bytes>, acks: i16, out: &mut Outbox<'_>) {
        let (mut observed, mut moved, mut retried_batch) = (Vec::new(), Vec::new(), None);
        for_each_record(records, &mut |record| {
            let content = content_hash(&attempt.partition.topic, &record);
            if observed.is_empty() {
                self.detect_timeout(content, &attempt, out);
            }
            let earlier = self.take_unacknowledged(content, &attempt.partition);
            let (id, mut is_retry) = (self.call_count, true);
            self.call_count += 1;
            let mut sent = SentRecord { content, id, call: CallId(id) };
            if let Some(earlier) = earlier {
                if retried_batch.replace(earlier.batch) != Some(earlier.batch) {
                    out.note(Note::BatchRetried { batch: earlier.batch, attempt: 1, error_code: earlier.error.0 });
                }
                sent.id = earlier.record.id;
                if earlier.partition == attempt.partition {
                    (sent, self.failure) = (earlier.record, None);
                } else {
                    moved.push(earlier);
                }
            } else if record.key.is_none()
                && let Some(earlier) = self.sent_beside_failure(content, attempt.origin)
            {
                sent.id = earlier.id;
            } else {
                is_retry = false;
                self.remember(sent, attempt.origin);
            }
            out.note(Note::RecordBatched { call: sent.call, batch: attempt.batch });
            attempt.records.push(sent);
            observed.push(ObservedRecord { id: sent.id, is_retry, key: kept(record.key), value: kept(record.value) });
        });
        out.note(Note::Observed(Observation::Batch {
            client: attempt.origin.client,
            batch: attempt.batch,
            partition: attempt.partition.clone(),
            acks,
            producer_id: records.producer_id(),
            is_transactional: records.is_transactional(),
            records: observed,
        }));
        moved.iter().for_each(|earlier| self.fail(earlier, out));
        if acks != 0 {
            self.in_flight.push(attempt);
        }
    }

    fn remember(&mut self, record: SentRecord, origin: Origin) {
        let mut compared = self.recent.iter().take(COMPARED_RECORDS);
        self.has_equal_records = self.has_equal_records || compared.any(|(old, _)| old.content == record.content);
        self.recent.truncate(RECENT_RECORDS - 1);
        self.recent.push_front((record, origin));
    }

    /// The equal record that went to another broker at the time of the failed request.
    fn sent_beside_failure(&self, content: u64, new: Origin) -> Option<SentRecord> {
        let failure = self.failure.filter(|failure| {
            !self.has_equal_records && failure.client == new.client && new.sent_at < failure.sent_at + RETRY_WINDOW
        })?;
        let (record, origin) = self.recent.iter().find(|(record, _)| record.content == content)?;
        origin.is_parallel_to(failure).then_some(*record)
    }

    /// If a batch starts like one that has long been in flight, the producer has given that one up.
    fn detect_timeout(&mut self, content: u64, new: &Attempt, out: &mut Outbox<'_>) {
        let is_it = |old: &Attempt| {
            old.origin.client == new.origin.client
                && old.origin.sent_at + REQUEST_TIMEOUT_MIN <= new.origin.sent_at
                && old.records.first().is_some_and(|first| first.content == content)
        };
        if !self.has_equal_records
            && let Some(old) = self.take_attempt(&is_it)
        {
            self.await_retry(old, ErrorCode::REQUEST_TIMED_OUT, out);
        }
    }

    fn take_unacknowledged(&mut self, content: u64, partition: &TopicPartition) -> Option<Unacknowledged> {
        let mut equal = self.unacknowledged.range((content, 0)..=(content, u64::MAX));
        let key = *equal.find(|(_, earlier)| !self.has_equal_records || earlier.partition == *partition)?.0;
        self.unacknowledged.remove(&key)
    }

    fn await_retry(&mut self, attempt: Attempt, error: ErrorCode, out: &Outbox<'_>) {
        let Attempt { batch, origin: origin @ Origin { client, .. }, partition, records, .. } = attempt;
        self.failure = Some(origin);
        let expires_at = out.at().now.mono + RETRY_WINDOW;
        self.next_expiry.get_or_insert(expires_at);
        for record in records {
            let failed = Unacknowledged { record, batch, client, partition: partition.clone(), error, expires_at };
            self.unacknowledged.insert((record.content, record.id), failed);
        }
    }

    pub(super) fn disconnect(&mut self, conn: ConnId, out: &mut Outbox<'_>) {
        while let Some(attempt) = self.take_attempt(&|attempt| attempt.origin.conn == conn) {
            self.await_retry(attempt, ErrorCode::NETWORK_EXCEPTION, out);
        }
    }

    /// What the next transaction sends is no retry.
    pub(super) fn end_transaction(&mut self, client: usize, out: &mut Outbox<'_>) {
        self.failure = None;
        self.fail_all(&|failed| failed.client == client, out);
    }

    pub fn expire(&mut self, out: &mut Outbox<'_>) {
        let now = out.at().now.mono;
        self.fail_all(&|failed| failed.expires_at <= now, out);
    }

    fn fail_all(&mut self, is_final: &dyn Fn(&Unacknowledged) -> bool, out: &mut Outbox<'_>) {
        for (key, failed) in std::mem::take(&mut self.unacknowledged) {
            if is_final(&failed) { self.fail(&failed, out) } else { _ = self.unacknowledged.insert(key, failed) }
        }
        self.next_expiry = self.unacknowledged.values().map(|failed| failed.expires_at).min();
    }

    /// The record gets a batch of its own, because the others in its last one may have been retried.
    fn fail(&mut self, failed: &Unacknowledged, out: &mut Outbox<'_>) {
        let batch = self.create_batch(&failed.partition, out);
        out.note(Note::RecordBatched { call: failed.record.call, batch });
        out.note(Note::BatchFailed { batch, error_code: failed.error.0 });
    }
}

fn content_hash(topic: &str, record: &Record<'_>) -> u64 {
    let mut hash = TraceHash::default();
    let headers = record.headers().flat_map(|(name, value)| [Some(name), value]);
    for part in [Some(topic.as_bytes()), record.key, record.value].into_iter().chain(headers) {
        hash.bytes(part.unwrap_or_default());
    }
    hash.value()
}
