//! Recognizes when a real producer retries a record, so that the views show one record with several attempts.
//!
//! A [`Retries`] belongs to one `client.id`. An [`Attempt`] is one batch in one request. When an attempt fails, its
//! records become [`Unacknowledged`]. Such a record is *pending* while the views await its result. After
//! [`RETRY_WINDOW`] it is *given up*: the views show it as failed, but a late retry is still recognized.
//!
//! Each record of a new attempt is compared with the unacknowledged ones. The evidence is, from the strongest down:
//!
//! 1. The same [`Sequence`] and partition. This is proof, but only an idempotent producer has sequence numbers.
//! 2. The same [`Content`]. It is compared record by record, because librdkafka puts retried records into new batches,
//!    and kafkajs gives them new timestamps and even other partitions.
//! 3. The same *payload*, which is the key and value, in the same topic. The headers may have a new trace id.
//!
//! A record that has not failed can be repeated too. Its request may have timed out in the producer
//! ([`Retries::repeats`]). And when kafkajs partitions a failed send again, it also repeats the records that it had
//! sent to other brokers ([`Retries::sent_in_parallel_with_failure`]).
//!
//! Equal content proves little if the application itself sends equal records. So [`FirstAttempts`] compares the recent
//! new records with each other, and the rules become stricter once two of them are equal.

mod first_attempts;

use bytes::Bytes;

use self::first_attempts::FirstAttempts;
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{CallId, ConnId, Duration, Instant, TopicPartition};
use crate::protocol::record::{Batch, Record, add_to_sequence};
use crate::protocol::wire::ErrorCode;
use crate::simulator::sim::TraceHash;

/// A record that is not retried within the Java producer's default `delivery.timeout.ms` is shown as failed.
const RETRY_WINDOW: Duration = Duration::from_ms(120_000);

/// The most records that are kept after they have been shown as failed, so that a later retry is still recognized.
const FAILED_RECORDS_MAX: usize = 32_768;

/// The shortest request timeout that a producer is assumed to have. kafkajs retries after a timeout without closing the
/// connection, so a timeout shows only as a repeated batch that comes at least this much later.
const REQUEST_TIMEOUT_MIN: Duration = Duration::from_ms(100);

/// The longest time between two requests that are taken to come from one call of the application.
const ONE_CALL_MAX: Duration = Duration::from_ms(1_000);

/// The request that a record was in.
#[derive(Clone, Copy)]
pub(super) struct Origin {
    pub conn: ConnId,
    /// The number of the client among those that share the `client.id`.
    pub client: usize,
    pub sent_at: Instant,
}

impl Origin {
    /// Whether one call may have made both requests, to different brokers.
    fn is_parallel_to(self, other: Origin) -> bool {
        let distance = self.sent_at.max(other.sent_at).since(self.sent_at.min(other.sent_at));
        self.client == other.client && self.conn != other.conn && distance <= ONE_CALL_MAX
    }
}

/// Identifies a record of an idempotent producer within its partition.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Sequence {
    producer_id: i64,
    epoch: i16,
    number: i32,
}

impl Sequence {
    pub(crate) fn of(batch: &Batch<Bytes>) -> Option<Sequence> {
        let producer_id = batch.producer_id();
        let epoch = batch.producer_epoch();
        let number = batch.base_sequence();
        (batch.has_producer_id() && number >= 0).then_some(Sequence { producer_id, epoch, number })
    }
}

/// Hashes of a record.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Content {
    /// The hash of the key and the value.
    pub payload: u64,
    /// The hash of the key, the value, the topic and the headers.
    whole: u64,
}

impl Content {
    pub(crate) fn of(topic: &str, record: &Record<'_>) -> Content {
        let mut hash = TraceHash::default();
        hash.bytes(record.key.unwrap_or_default());
        hash.bytes(record.value.unwrap_or_default());
        let payload = hash.value();

        hash.bytes(topic.as_bytes());
        for (name, value) in record.headers() {
            hash.bytes(name);
            hash.bytes(value.unwrap_or_default());
        }
        Content { payload, whole: hash.value() }
    }
}

#[derive(Clone, Copy)]
pub(super) struct SentRecord {
    pub content: Content,
    /// Identifies the record across all its attempts.
    pub id: u64,
    /// Identifies the send in the views. They show a retry to another partition as a new send, with a new `call`.
    pub call: CallId,
}

/// One batch in one request.
#[derive(Clone)]
pub(super) struct Attempt {
    pub origin: Origin,
    pub correlation_id: i32,
    /// The batch's id in the views.
    pub batch: u64,
    pub partition: TopicPartition,
    /// The sequence of the batch's first record.
    pub sequence: Option<Sequence>,
    /// While a new batch is being observed, these are its records so far. The *next record* is the one being judged.
    pub records: Vec<SentRecord>,
}

impl Attempt {
    pub(crate) fn starts_with(&self, content: Content) -> bool {
        self.records.first().is_some_and(|first| first.content == content)
    }

    pub(crate) fn has_sequence_of(&self, other: &Attempt) -> bool {
        self.sequence.is_some() && self.sequence == other.sequence && self.partition == other.partition
    }

    fn sequence_at(&self, index: usize) -> Option<Sequence> {
        self.sequence
            .map(|first| Sequence { number: add_to_sequence(first.number, index as i32), ..first })
    }
}

/// A record whose last attempt failed.
#[derive(Clone)]
pub(super) struct Unacknowledged {
    pub record: SentRecord,
    pub batch: u64,
    pub partition: TopicPartition,
    pub error: ErrorCode,
    /// Whether the views still await the record's result.
    pub is_pending: bool,
    client: usize,
    sequence: Option<Sequence>,
    failed_at: Instant,
    /// Whether an equal record has already been taken for its retry, without a matching sequence number. The entry
    /// remains, because a retry with that number may still follow.
    is_resent: bool,
}

impl Unacknowledged {
    /// Whether this record has the partition and the sequence number that the next record of `attempt` will have.
    fn is_next_in(&self, attempt: &Attempt) -> bool {
        let sequence = attempt.sequence_at(attempt.records.len());
        sequence.is_some() && self.sequence == sequence && self.partition == attempt.partition
    }
}

/// A record's content and its id.
type RecordKey = (Content, u64);

#[derive(Clone, Default)]
pub(super) struct Retries {
    unacknowledged: BTreeMap<RecordKey, Unacknowledged>,
    /// When the first pending record is given up.
    pub next_expiry: Option<Instant>,
    /// When each new producer id was assigned, if a record was unacknowledged then. Such a producer may replace the one
    /// that failed, and resend its records.
    successors: BTreeMap<i64, Instant>,
    first_attempts: FirstAttempts,
    /// The last request that failed. It is cleared when a retry goes to the same partition again, which shows that the
    /// producer does not partition its sends anew.
    last_failure: Option<Origin>,
    /// Whether the application sends equal records. If so, equal content is evidence of a retry only after a failure in
    /// the same partition.
    has_equal_records: bool,
    /// Whether the application sends equal keys and values. If so, a record with other headers is no retry.
    has_equal_payloads: bool,
    /// Whether a retry may have gone unrecognized because of a limit.
    pub has_forgotten: bool,
}

impl Retries {
    pub(crate) fn add_producer(&mut self, producer_id: i64, now: Instant) {
        if !self.unacknowledged.is_empty() {
            self.successors.insert(producer_id, now);
        }
    }

    /// Remembers a record's first attempt, and notes whether the application has just sent an equal one.
    pub(crate) fn remember(&mut self, record: SentRecord, origin: Origin) {
        if !self.has_equal_payloads {
            self.has_equal_payloads = self.first_attempts.has_just_sent_payload(record.content.payload);
        }
        self.has_equal_records |= self.first_attempts.has_just_sent(record.content);
        self.first_attempts.add(record, origin);
    }

    /// The record with this content that went to another broker at the time of the last failed request. A new record
    /// from the origin `new` then repeats it, as kafkajs does when it partitions a whole send again.
    pub(crate) fn sent_in_parallel_with_failure(&self, content: Content, new: Origin) -> Option<SentRecord> {
        let failure = self.last_failure?;
        let may_be_retry = failure.client == new.client && new.sent_at < failure.sent_at + RETRY_WINDOW;
        if self.has_equal_records || !may_be_retry {
            return None;
        }

        let (record, origin) = self.first_attempts.find(content)?;
        origin.is_parallel_to(failure).then_some(*record)
    }

    /// Whether `new` can repeat any batch in flight. This is a quick check before calling [`Retries::repeats`] on each.
    pub(crate) fn may_repeat(&self, new: &Attempt) -> bool {
        new.sequence.is_some() || !self.has_equal_records
    }

    /// Whether the batch `new` repeats the batch `old`, which is still in flight. `content` is that of the first record
    /// of `new`.
    pub(crate) fn repeats(&self, old: &Attempt, new: &Attempt, content: Content) -> bool {
        if !self.has_same_start(old, new, content) {
            return false;
        }
        if old.has_sequence_of(new) {
            return true;
        }

        // Without proof, it is a retry if `old` may have timed out. But in the partition of an idempotent `old`,
        // another sequence number means that `new` is simply the next batch.
        let has_timed_out =
            old.origin.client == new.origin.client && old.origin.sent_at + REQUEST_TIMEOUT_MIN <= new.origin.sent_at;
        let is_next_batch = old.sequence.is_some() && old.partition == new.partition;
        has_timed_out && !self.has_equal_records && !is_next_batch
    }

    /// Whether both batches start with the same record, or with one that differs only in its headers.
    fn has_same_start(&self, old: &Attempt, new: &Attempt, content: Content) -> bool {
        let has_same_payload = old
            .records
            .first()
            .is_some_and(|first| first.content.payload == content.payload);
        let differs_at_most_in_headers = has_same_payload && old.partition.topic == new.partition.topic;
        old.starts_with(content) || (differs_at_most_in_headers && !self.has_equal_payloads)
    }

    /// Takes the failed record that the next record of `attempt` retries. `content` is that of the next record.
    pub(crate) fn take(&mut self, content: Content, attempt: &Attempt) -> Option<Unacknowledged> {
        let key = self.find_retried(content, attempt)?;
        let earlier = self.unacknowledged.remove(&key)?;

        // If only the content matched, keep the entry: a retry with the record's own sequence number may still follow.
        if earlier.sequence.is_some() && !earlier.is_next_in(attempt) {
            self.unacknowledged
                .insert(key, Unacknowledged { is_resent: true, is_pending: false, ..earlier.clone() });
        }

        if earlier.partition == attempt.partition {
            self.last_failure = None;
        } else if let Some(failure) = self.last_failure {
            // The producer has partitioned its send again, so it may also repeat the records that it sent to other
            // brokers. Those cannot be recognized if they are no longer remembered.
            self.has_forgotten |= self.first_attempts.has_evicted_parallel_to(failure);
        }
        Some(earlier)
    }

    /// Looks for the retried record by its sequence number, then by its content, and then by only its key and value.
    fn find_retried(&self, content: Content, attempt: &Attempt) -> Option<RecordKey> {
        let with_same_content = || self.unacknowledged.range((content, 0)..=(content, u64::MAX));
        if attempt.sequence.is_some()
            && let Some((key, _)) = with_same_content().find(|(_, earlier)| earlier.is_next_in(attempt))
        {
            return Some(*key);
        }
        if let Some((key, _)) = with_same_content().find(|(_, earlier)| self.may_resend(attempt, earlier)) {
            return Some(*key);
        }
        if self.has_equal_payloads {
            return None;
        }

        // When the application itself resends a record, the headers may differ, for example by a new trace id. The keys
        // are ordered by `payload` first, so those with the same one form a range.
        let first = (Content { whole: 0, ..content }, 0);
        let last = (Content { whole: u64::MAX, ..content }, u64::MAX);
        let mut with_same_payload = self.unacknowledged.range(first..=last);
        let (key, _) = with_same_payload.find(|(_, earlier)| {
            earlier.partition.topic == attempt.partition.topic && self.may_resend(attempt, earlier)
        })?;
        Some(*key)
    }

    /// Whether the next record of `attempt` can be taken for a retry of the equal record `earlier`, although no
    /// sequence number proves it.
    fn may_resend(&self, attempt: &Attempt, earlier: &Unacknowledged) -> bool {
        if earlier.is_resent {
            return false;
        }

        // If the application sends equal records, equal content counts only for a pending failure in the same
        // partition.
        let is_content_evidence =
            !self.has_equal_records || (earlier.is_pending && earlier.partition == attempt.partition);
        match (earlier.sequence, attempt.sequence) {
            // The producer is not idempotent.
            (None, None) => is_content_evidence,
            // Another producer can have replaced the failed one only if it started after the failure.
            (Some(old), Some(new)) if old.producer_id != new.producer_id => {
                let assigned_at = self.successors.get(&new.producer_id);
                !self.has_equal_records && assigned_at.is_some_and(|at| *at >= earlier.failed_at)
            }
            // The producer has a new epoch, in which its sequence numbers start again.
            (Some(old), Some(new)) if old.epoch != new.epoch => is_content_evidence,
            // The same producer has given the record another sequence number, so it sent the record as a new one.
            (Some(_), Some(_)) => !self.has_equal_records,
            // Only one of the two comes from an idempotent producer.
            _ => false,
        }
    }

    /// Stores the records of a failed attempt, so that their retries are recognized.
    pub(crate) fn await_retry(&mut self, attempt: Attempt, error: ErrorCode, now: Instant) {
        self.last_failure = Some(attempt.origin);
        self.next_expiry.get_or_insert(now + RETRY_WINDOW);

        for (index, &record) in attempt.records.iter().enumerate() {
            let failed = Unacknowledged {
                record,
                batch: attempt.batch,
                partition: attempt.partition.clone(),
                error,
                is_pending: true,
                client: attempt.origin.client,
                sequence: attempt.sequence_at(index),
                failed_at: now,
                is_resent: false,
            };
            self.unacknowledged.insert((record.content, record.id), failed);
        }
    }

    /// Forgets a client's failed records, and returns those that were still pending.
    pub(crate) fn forget_client(&mut self, client: usize) -> Vec<Unacknowledged> {
        self.last_failure = None;
        let pending = self.give_up(&|failed| failed.client == client);
        self.remove_all(&|failed| failed.client == client);
        pending
    }

    /// Gives up the records whose retry is overdue, and returns them.
    pub(crate) fn expire(&mut self, now: Instant) -> Vec<Unacknowledged> {
        let expired = self.give_up(&|failed| failed.failed_at + RETRY_WINDOW <= now);

        let given_up_count = self
            .unacknowledged
            .values()
            .filter(|failed| !failed.is_pending)
            .count();
        if given_up_count > FAILED_RECORDS_MAX {
            self.remove_all(&|failed| !failed.is_pending);
            self.has_forgotten = true;
        }

        expired
    }

    /// Marks the matching pending records as no longer pending, and returns them. They stay in `unacknowledged`, so
    /// that a late retry is still recognized.
    fn give_up(&mut self, matches: &dyn Fn(&Unacknowledged) -> bool) -> Vec<Unacknowledged> {
        let mut given_up = Vec::new();
        for failed in self.unacknowledged.values_mut() {
            if failed.is_pending && matches(failed) {
                failed.is_pending = false;
                given_up.push(failed.clone());
            }
        }

        let pending = self.unacknowledged.values().filter(|failed| failed.is_pending);
        self.next_expiry = pending.map(|failed| failed.failed_at + RETRY_WINDOW).min();
        given_up
    }

    fn remove_all(&mut self, matches: &dyn Fn(&Unacknowledged) -> bool) {
        self.unacknowledged.retain(|_, failed| !matches(failed));
    }
}
