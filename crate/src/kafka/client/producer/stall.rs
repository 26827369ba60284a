//! Diagnoses why a producer's sends make no progress, so that the page can show the reason.

use super::Producer;
use super::send::Waiting;
use crate::protocol::node::TopicPartition;

/// A shorter wait is normal, for example while a topic is created.
const STALL_MS_MIN: i64 = 1_000;

/// What a producer's sends wait for. Each `limit_ms` is the setting that ends the wait.
pub(crate) enum Stall<'a> {
    /// The sender is running a callback.
    Callback,
    UnknownTopic {
        topic: &'a str,
        limit_ms: i64,
    },
    UnknownPartition {
        topic: &'a str,
        partition: i32,
        count: i32,
        limit_ms: i64,
    },
    NoMetadata {
        topic: &'a str,
        limit_ms: i64,
    },
    FullBuffer {
        limit_ms: i64,
    },
    Linger {
        limit_ms: i64,
    },
    Unacknowledged {
        batch: UnacknowledgedBatch<'a>,
        limit_ms: i64,
    },
}

/// What the producer knows about its oldest incomplete batch.
pub(crate) struct UnacknowledgedBatch<'a> {
    pub partition: &'a TopicPartition,
    /// The topic's last partition, if a partitioner has chosen one that does not exist.
    pub last_partition: Option<i32>,
    /// The partition's leader in the producer's metadata.
    pub known_leader: Option<i32>,
    pub is_acks_all: bool,
    pub stage: BatchStage,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum BatchStage {
    /// An idempotent producer sends nothing until it has a producer id.
    AwaitsProducerId,
    Unsent,
    InFlight,
    AwaitsRetry,
}

impl Producer {
    pub(crate) fn stall(&self, now_ms: i64) -> Option<Stall<'_>> {
        let stall = self.stalled_call(now_ms).or_else(|| self.stalled_batch(now_ms))?;
        Some(if self.network.is_suspended { Stall::Callback } else { stall })
    }

    fn stalled_call(&self, now_ms: i64) -> Option<Stall<'_>> {
        let call = self
            .blocked
            .front()
            .filter(|call| now_ms - call.since_ms >= STALL_MS_MIN)?;

        let topic = call.kind.topic();
        let metadata = &self.network.metadata;
        let limit_ms = self.config.max_block_ms;
        if matches!(call.waiting, Waiting::Memory { .. }) {
            return Some(Stall::FullBuffer { limit_ms });
        }

        // The call waits for metadata. If the topic is known, only the requested partition can be missing.
        if let (Some(partition), Some(count)) = (call.kind.partition(), metadata.partition_count(topic)) {
            return Some(Stall::UnknownPartition { topic, partition, count, limit_ms });
        }
        if metadata.error(topic).is_some() {
            return Some(Stall::UnknownTopic { topic, limit_ms });
        }
        Some(Stall::NoMetadata { topic, limit_ms })
    }

    /// Why the oldest incomplete batch is not acknowledged, if the producer has made no progress for a while.
    fn stalled_batch(&self, now_ms: i64) -> Option<Stall<'_>> {
        let batch = self.accumulator.batch(*self.accumulator.incomplete().first()?)?;
        let last_progress_ms = batch.created_ms.max(self.last_success_ms);
        if now_ms - last_progress_ms < STALL_MS_MIN {
            return None;
        }

        let skips_linger = self.accumulator.flushing || self.is_closing();
        let was_sent = batch.in_flight || batch.in_retry();
        if !skips_linger && !was_sent && now_ms - batch.created_ms <= self.config.linger_ms {
            return Some(Stall::Linger { limit_ms: self.config.linger_ms });
        }

        let count = self.network.metadata.partition_count(&batch.partition.topic);
        let last_partition = count
            .map(|count| count - 1)
            .filter(|last| *last < batch.partition.partition);
        let stage = if batch.in_flight {
            BatchStage::InFlight
        } else if self.idempotence.is_some() && self.id_and_epoch().is_none() {
            BatchStage::AwaitsProducerId
        } else if batch.in_retry() {
            BatchStage::AwaitsRetry
        } else {
            BatchStage::Unsent
        };

        let batch = UnacknowledgedBatch {
            partition: &batch.partition,
            last_partition,
            known_leader: self.network.metadata.leader(&batch.partition),
            is_acks_all: self.config.acks == -1,
            stage,
        };
        Some(Stall::Unacknowledged { batch, limit_ms: self.config.delivery_timeout_ms })
    }
}
