//! The synchronous part of `send()` (KafkaProducer.doSend), and the other calls that wait for metadata.
//!
//! A send takes three steps, which together may block for `max.block.ms`:
//!
//! 1. `start_call` waits until the metadata has the topic. The other kinds of call end after this step.
//! 2. `choose_partition` selects the partition, and checks the record's size.
//! 3. `append` adds the record to a batch. If it needs a new batch, it waits for buffer memory.
//!
//! Every call is a [`BlockedCall`] from its start. Only one that has to wait joins the producer's `blocked` queue, and
//! `unblock` resumes it or times it out.
//!
//! An application may take step 1 in a call of its own, `PrepareSend`, before the `Send`. The producer's `prepared` map
//! then carries the time that step 1 has taken over to the `Send`, so that both calls share one `max.block.ms`.

use super::accumulator::Appended;
use super::batch::{Waiter, size_upper_bound};
use super::partitioner::partition_for_key;
use super::{Producer, completion, round_robin};
use crate::kafka::client::exceptions;
use crate::kafka::client::metadata::TopicMetadata;
use crate::kafka::client::outbox::Outbox;
use crate::kafka::client::plugins::Partitions;
use crate::protocol::node::{CallId, EventId, Exception, Note, ProducerRecord, Reply, TopicPartition};

/// What a blocked caller waits for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Waiting {
    /// A metadata update newer than this version.
    Metadata { version: u32 },
    /// `size` bytes of buffer.memory. This wait began at `since_ms`, after any wait for metadata.
    Memory { size: u64, since_ms: i64 },
}

/// The kinds of call that can block, with their arguments.
#[derive(Debug, Clone)]
pub(super) enum CallKind {
    Send(ProducerRecord),
    PartitionsFor {
        topic: String,
    },
    TopicMetadata {
        topic: String,
    },
    /// The first half of a send, which only waits for metadata. The application already has the metadata of
    /// `known_version`, so the reply includes metadata only if the version has changed.
    PrepareSend {
        topic: String,
        partition: Option<i32>,
        known_version: Option<u32>,
    },
}

impl CallKind {
    pub(super) fn topic(&self) -> &str {
        match self {
            CallKind::Send(record) => &record.topic,
            CallKind::PartitionsFor { topic }
            | CallKind::TopicMetadata { topic }
            | CallKind::PrepareSend { topic, .. } => topic,
        }
    }

    pub(super) fn partition(&self) -> Option<i32> {
        match self {
            CallKind::Send(record) => record.partition,
            CallKind::PrepareSend { partition, .. } => *partition,
            CallKind::PartitionsFor { .. } | CallKind::TopicMetadata { .. } => None,
        }
    }
}

/// A call that has not returned.
#[derive(Debug, Clone)]
pub(super) struct BlockedCall {
    pub(super) call: CallId,
    pub(super) kind: CallKind,
    /// The partition chosen for a record. If `None`, the accumulator uses the sticky partition.
    partition: Option<i32>,
    pub(super) waiting: Waiting,
    /// The time from which `max.block.ms` counts.
    pub(super) since_ms: i64,
    called_by: EventId,
}

impl BlockedCall {
    /// What the call throws if another thread closes the producer.
    pub(super) fn closed_exception(&self) -> Exception {
        let exception = |message: &str| Exception::new("KafkaException", message.to_owned());
        if matches!(self.waiting, Waiting::Memory { .. }) {
            return exception("Producer closed while allocating memory");
        }

        let cause = exception("Requested metadata update after close");
        match self.kind {
            CallKind::PartitionsFor { .. } | CallKind::TopicMetadata { .. } => cause,
            CallKind::Send(_) | CallKind::PrepareSend { .. } => {
                exception("Producer closed while send in progress").caused_by(cause)
            }
        }
    }
}

impl Producer {
    /// Ends a call whose thread is interrupted, if it is blocked.
    pub(super) fn cancel(&mut self, call: CallId, outbox: &mut Outbox<'_>) {
        let index = self.blocked.iter().position(|blocked| blocked.call == call);
        if let Some(blocked) = index.and_then(|index| self.blocked.remove(index)) {
            outbox.reply(&[blocked.called_by], call, Reply::Threw(exceptions::wakeup()));
        }
    }

    /// Handles `send()`. Interceptors do not see a record that ProducerRecord's constructor would reject, but they do
    /// see one that is sent to a closed producer.
    pub(super) fn send(&mut self, call: CallId, record: ProducerRecord, outbox: &mut Outbox<'_>) {
        if let Some(exception) = validate_record(&record) {
            return outbox.reply(&[], call, Reply::Threw(exception));
        }

        let kind = CallKind::Send(self.plugins.on_send(record, call, outbox));
        if self.is_closing() {
            let exception = exceptions::illegal_state(super::CLOSED);
            return self.fail_call(&self.blocked_call(call, kind, outbox), exception, outbox);
        }
        self.start_call(call, kind, outbox);
    }

    fn blocked_call(&self, call: CallId, kind: CallKind, outbox: &Outbox<'_>) -> BlockedCall {
        let waiting = Waiting::Metadata { version: self.network.metadata.update_version() };
        let since_ms = outbox.now_ms();
        let called_by = outbox.event();
        BlockedCall { call, kind, partition: None, waiting, since_ms, called_by }
    }

    /// Starts a call that may block on metadata (KafkaProducer.waitOnMetadata).
    pub(super) fn start_call(&mut self, call: CallId, kind: CallKind, outbox: &mut Outbox<'_>) {
        let now_ms = outbox.now_ms();
        let mut blocked = self.blocked_call(call, kind, outbox);
        let topic = blocked.kind.topic().to_owned();

        if let Some(exception) = self.network.metadata.exception(&topic)
            && exception.class == "InvalidTopicException"
        {
            // Here Kafka's message is only the topic name; elsewhere it is a list of topics.
            return self.fail_call(&blocked, Exception { message: topic, ..exception }, outbox);
        }

        self.network.metadata.add(&topic, now_ms);
        let prepared_wait_ms = self.take_prepared_wait_ms(&blocked.kind);
        blocked.since_ms -= prepared_wait_ms.unwrap_or(0);
        // A `PrepareSend` has already waited for the partition, so only the topic must still be known.
        let is_prepared = prepared_wait_ms.is_some() && self.network.metadata.partition_count(&topic).is_some();

        if is_prepared || self.is_known(&blocked.kind) {
            return self.proceed(blocked, outbox);
        }
        self.wait_for_metadata(blocked, outbox);
    }

    /// How long the `PrepareSend` before this call has waited. `None` if there was none, or the call is not a `Send`.
    fn take_prepared_wait_ms(&mut self, kind: &CallKind) -> Option<i64> {
        let CallKind::Send(record) = kind else { return None };
        self.prepared.as_mut()?.remove(&record.topic)
    }

    /// Whether the metadata has the call's topic and, if the call names one, its partition.
    fn is_known(&self, kind: &CallKind) -> bool {
        let count = self.network.metadata.partition_count(kind.topic());
        count.is_some_and(|count| kind.partition().is_none_or(|partition| partition < count))
    }

    fn wait_for_metadata(&mut self, mut blocked: BlockedCall, outbox: &mut Outbox<'_>) {
        let topic = blocked.kind.topic().to_owned();
        self.network.metadata.add(&topic, outbox.now_ms());
        let version = self.network.metadata.request_update_for_topic(&topic);
        blocked.waiting = Waiting::Metadata { version };

        if self.has_timed_out(&blocked, outbox.now_ms()) {
            let exception = self.metadata_timeout(&blocked.kind);
            return self.fail_call(&blocked, exception, outbox);
        }
        outbox.note(&[blocked.called_by], Note::WaitingForMetadata { call: blocked.call, topic });
        self.blocked.push_back(blocked);
    }

    fn has_timed_out(&self, blocked: &BlockedCall, now_ms: i64) -> bool {
        now_ms - blocked.since_ms >= self.config.max_block_ms
    }

    fn metadata_timeout(&self, kind: &CallKind) -> Exception {
        let topic = kind.topic();
        let max_ms = self.config.max_block_ms;
        let message = match (self.network.metadata.partition_count(topic), kind.partition()) {
            (Some(count), Some(partition)) => format!(
                "Partition {partition} of topic {topic} with partition count {count} is not present in metadata after \
                 {max_ms} ms."
            ),
            _ => format!("Topic {topic} not present in metadata after {max_ms} ms."),
        };

        let failure = exceptions::timeout(message);
        match self.network.metadata.error(topic) {
            Some(error) => failure.caused_by(exceptions::exception(error)),
            None => failure,
        }
    }

    /// Fails a call as KafkaProducer.doSend does. An ApiException is passed to the callback, before the interceptors
    /// run and `send()` returns. Any other exception is thrown.
    pub(super) fn fail_call(&mut self, blocked: &BlockedCall, exception: Exception, outbox: &mut Outbox<'_>) {
        let earlier = [blocked.called_by, self.network.metadata.changed_by];
        let CallKind::Send(record) = &blocked.kind else {
            // The call has no callback. `PrepareSend` is part of a send, though, so its failure fails the transaction.
            if let (CallKind::PrepareSend { .. }, Some(transactions)) = (&blocked.kind, &mut self.transactions)
                && exceptions::is_api_exception(&exception)
            {
                transactions.on_record_rejected(&exception, outbox);
            }
            return outbox.reply(&earlier, blocked.call, Reply::Failed(exception));
        };

        let partition = blocked.partition.or(record.partition).unwrap_or(-1);
        let metadata = completion::without_offset(&TopicPartition { topic: record.topic.clone(), partition });
        let use_callback = exceptions::is_api_exception(&exception);
        if use_callback {
            outbox.reply(&earlier, blocked.call, Reply::Failed(exception.clone()));
            if let Some(transactions) = &mut self.transactions {
                transactions.on_record_rejected(&exception, outbox);
            }
        }

        self.plugins
            .on_acknowledgement(&metadata, Some(&exception), blocked.call, outbox);
        let end_of_send = if use_callback { Reply::Returned } else { Reply::Threw(exception) };
        outbox.reply(&earlier, blocked.call, end_of_send);
    }

    /// Resumes or times out blocked calls, in call order. Returns true if any call made progress.
    pub(super) fn unblock(&mut self, outbox: &mut Outbox<'_>) -> bool {
        let mut made_progress = false;
        // Calls that still wait return to the queue in the same order, so that earlier callers get memory first.
        for blocked in std::mem::take(&mut self.blocked) {
            made_progress |= match blocked.waiting {
                Waiting::Metadata { version } => self.resume_metadata_wait(blocked, version, outbox),
                Waiting::Memory { size, since_ms } => self.resume_memory_wait(blocked, size, since_ms, outbox),
            };
        }
        made_progress
    }

    /// Continues a call that waits for metadata newer than `version`. Returns false if it still waits for metadata.
    fn resume_metadata_wait(&mut self, mut blocked: BlockedCall, version: u32, outbox: &mut Outbox<'_>) -> bool {
        if self.has_timed_out(&blocked, outbox.now_ms()) {
            let exception = self.metadata_timeout(&blocked.kind);
            self.fail_call(&blocked, exception, outbox);
            return true;
        }

        let is_updated = self.network.metadata.update_version() > version;
        if is_updated {
            if let Some(exception) = self.network.metadata.exception(blocked.kind.topic()) {
                self.fail_call(&blocked, exception, outbox);
                return true;
            }
            if self.is_known(&blocked.kind) {
                self.proceed(blocked, outbox);
                return true;
            }

            // The update lacks the topic or the partition, so the call waits for another one.
            let version = self.network.metadata.request_update_for_topic(blocked.kind.topic());
            blocked.waiting = Waiting::Metadata { version };
        }

        self.blocked.push_back(blocked);
        false
    }

    /// Continues a call that has waited for `size` bytes since `waiting_since_ms`. Returns false if it still waits.
    fn resume_memory_wait(
        &mut self,
        blocked: BlockedCall,
        size: u64,
        waiting_since_ms: i64,
        outbox: &mut Outbox<'_>,
    ) -> bool {
        if self.accumulator.memory.allocate(size) {
            self.append(blocked, Some(size), outbox);
            return true;
        }

        if self.has_timed_out(&blocked, outbox.now_ms()) {
            // Kafka's message reports the part of max.block.ms that was left after the wait for metadata.
            let metadata_wait_ms = waiting_since_ms - blocked.since_ms;
            let left_ms = self.config.max_block_ms - metadata_wait_ms;
            self.fail_for_lack_of_memory(&blocked, size, left_ms, outbox);
            return true;
        }

        self.blocked.push_back(blocked);
        false
    }

    /// Continues a call once its topic's metadata is available.
    fn proceed(&mut self, mut blocked: BlockedCall, outbox: &mut Outbox<'_>) {
        match &blocked.kind {
            CallKind::PartitionsFor { topic } => {
                let count = self.network.metadata.partition_count(topic).unwrap_or(0);
                let earlier = [blocked.called_by, self.network.metadata.changed_by];
                outbox.reply(&earlier, blocked.call, Reply::Partitions(count));
            }
            CallKind::TopicMetadata { .. } => self.reply_with_metadata(&blocked, None, outbox),
            CallKind::PrepareSend { topic, known_version, .. } => {
                self.prepared
                    .get_or_insert_default()
                    .insert(topic.clone(), outbox.now_ms() - blocked.since_ms);
                self.reply_with_metadata(&blocked, *known_version, outbox);
            }
            CallKind::Send(record) => match self.choose_partition(record) {
                Err(exception) => self.fail_call(&blocked, exception, outbox),
                Ok(partition) => {
                    blocked.partition = partition;
                    self.append(blocked, None, outbox);
                }
            },
        }
    }

    fn reply_with_metadata(&self, blocked: &BlockedCall, known_version: Option<u32>, outbox: &mut Outbox<'_>) {
        let metadata = &self.network.metadata;
        let is_unchanged = known_version == Some(metadata.update_version());
        let reply = if is_unchanged { Reply::Done } else { Reply::Metadata(metadata.describe()) };
        outbox.reply(&[blocked.called_by, metadata.changed_by], blocked.call, reply);
    }

    /// Chooses the partition: the record's own, else the custom partitioner's, else by key hash. `None` leaves the
    /// choice to the sticky partitioner. Also rejects a record that is too large.
    fn choose_partition(&mut self, record: &ProducerRecord) -> Result<Option<i32>, Exception> {
        let count = self.network.metadata.partition_count(&record.topic).unwrap_or(0);
        let partition = match (record.partition, &mut self.plugins.partitioner, &record.key) {
            (Some(partition), _, _) => Some(partition),
            (None, Some(partitioner), _) => {
                let available = round_robin::available(&self.network.metadata, &record.topic);
                let chosen = partitioner.partition(record, Partitions { count, available: &available });
                if chosen < 0 {
                    let message = format!(
                        "The partitioner generated an invalid partition number: {chosen}. Partition number should \
                         always be non-negative."
                    );
                    return Err(exceptions::illegal_argument(message));
                }
                Some(chosen)
            }
            (None, None, Some(key)) if !self.config.ignore_keys => Some(partition_for_key(key, count)),
            (None, None, _) => None,
        };

        self.check_size(record)?;
        Ok(partition)
    }

    fn check_size(&self, record: &ProducerRecord) -> Result<(), Exception> {
        let size = size_upper_bound(record);

        let max_request_size = self.config.max_request_size;
        let limit = if size > u64::try_from(max_request_size).unwrap_or(0) {
            format!("{max_request_size}, which is the value of the max.request.size configuration")
        } else if size > u64::try_from(self.config.buffer_memory).unwrap_or(0) {
            "the total memory buffer you have configured with the buffer.memory configuration".to_owned()
        } else {
            return Ok(());
        };
        let message = format!("The message is {size} bytes when serialized which is larger than {limit}.");
        Err(Exception::new("RecordTooLargeException", message))
    }

    /// Appends the record of a `Send` to the accumulator, or blocks the call until there is memory. `granted` is the
    /// memory that has already been allocated for it.
    fn append(&mut self, blocked: BlockedCall, granted: Option<u64>, outbox: &mut Outbox<'_>) {
        let CallKind::Send(record) = &blocked.kind else { return };
        if let Some(transactions) = &self.transactions
            && let Err(failure) = transactions.check_send(&record.topic, blocked.partition)
        {
            self.accumulator.memory.deallocate(granted.unwrap_or(0));
            return self.fail_call(&blocked, failure, outbox);
        }

        let topics = self.network.metadata.topics();
        let topic_metadata = topics
            .get(&record.topic)
            .cloned()
            .unwrap_or_else(TopicMetadata::unknown);
        let timestamp = record.timestamp.unwrap_or(outbox.at.now.wall_ms);
        let waiter = Waiter { call: blocked.call, timestamp, sent_by: blocked.called_by };

        let appended =
            self.accumulator
                .append(record, blocked.partition, &topic_metadata, waiter, granted, outbox.now_ms());
        match appended {
            Appended::In { batch, partition, is_new } => {
                let earlier = [blocked.called_by];
                if let Some(transactions) = &mut self.transactions {
                    transactions.add_partition(&partition, blocked.called_by);
                }

                if is_new {
                    outbox.note(&earlier, Note::BatchCreated { batch, partition });
                }
                outbox.note(&earlier, Note::RecordBatched { call: blocked.call, batch });
                outbox.reply(&earlier, blocked.call, Reply::Returned);
            }
            Appended::NeedsMemory(size) => self.wait_for_memory(blocked, size, outbox),
        }
    }

    /// Blocks a send until `size` bytes are free. It fails at once if they exceed buffer.memory, or if no time is left.
    fn wait_for_memory(&mut self, mut blocked: BlockedCall, size: u64, outbox: &mut Outbox<'_>) {
        if let Some(exception) = self.accumulator.memory.check_limit(size) {
            return self.fail_call(&blocked, exception, outbox);
        }
        if self.has_timed_out(&blocked, outbox.now_ms()) {
            let left_ms = 0;
            return self.fail_for_lack_of_memory(&blocked, size, left_ms, outbox);
        }

        blocked.waiting = Waiting::Memory { size, since_ms: outbox.now_ms() };
        self.blocked.push_back(blocked);
    }

    /// Fails a send that has not got `size` bytes within `left_ms`, its remaining part of max.block.ms.
    fn fail_for_lack_of_memory(&mut self, blocked: &BlockedCall, size: u64, left_ms: i64, outbox: &mut Outbox<'_>) {
        let exception = self
            .accumulator
            .memory
            .exhausted(size, left_ms, self.config.batch_size);
        self.fail_call(blocked, exception, outbox);
    }

    pub(super) fn waits_for_memory(&self) -> bool {
        self.blocked
            .iter()
            .any(|blocked| matches!(blocked.waiting, Waiting::Memory { .. }))
    }
}

/// The exception that ProducerRecord's constructor would throw, if any.
fn validate_record(record: &ProducerRecord) -> Option<Exception> {
    let (field, number, title) = match (record.timestamp, record.partition) {
        (Some(timestamp), _) if timestamp < 0 => ("timestamp", timestamp, "Timestamp"),
        (_, Some(partition)) if partition < 0 => ("partition", partition.into(), "Partition number"),
        _ => return None,
    };
    let message = format!("Invalid {field}: {number}. {title} should always be non-negative or null.");
    Some(exceptions::illegal_argument(message))
}
