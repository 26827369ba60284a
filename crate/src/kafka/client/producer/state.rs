//! A read-only view of a producer that the page displays: its producer id, its current batch and its sticky partition.

use super::Producer;
use super::batch::ProducerBatch;
use super::idempotence::ProducerIdAndEpoch;
use crate::kafka::client::Timer;
use crate::kafka::client::config::ProducerConfig;

#[derive(Debug, Clone, Copy)]
pub(crate) struct BatchFill {
    pub bytes: u64,
    pub age_ms: i64,
    pub is_sent: bool,
}

impl BatchFill {
    pub(super) fn of(batch: &ProducerBatch, now_ms: i64) -> BatchFill {
        // A batch is closed, which means encoded, when it is first drained for a request.
        let is_sent = batch.is_closed();
        BatchFill { bytes: batch.size_in_bytes(), age_ms: now_ms - batch.created_ms, is_sent }
    }
}

/// A producer's state, as it concerns the sends to one topic.
pub(crate) struct ProducerState<'a> {
    pub config: &'a ProducerConfig,
    /// The oldest unsent batch of any topic, or else the last batch that was sent.
    pub batch: Option<BatchFill>,
    /// The topic's partition count in the producer's metadata.
    pub partition_count: Option<i32>,
    pub metadata_refresh: Timer,
    /// The partition for records without a key, and the bytes appended to it since it was chosen.
    pub sticky: Option<(i32, u64)>,
}

impl Producer {
    /// The producer id and epoch, once the producer has received them.
    pub(crate) fn id_and_epoch(&self) -> Option<(i64, i16)> {
        let id = self.idempotence.as_ref()?.id;
        (id != ProducerIdAndEpoch::NONE).then_some((id.producer_id, id.epoch))
    }

    pub(crate) fn config(&self) -> &ProducerConfig {
        &self.config
    }

    pub(crate) fn state(&self, topic: &str, now_ms: i64) -> ProducerState<'_> {
        ProducerState {
            config: &self.config,
            batch: self.accumulator.batch_fill(now_ms),
            partition_count: self.network.metadata.partition_count(topic),
            metadata_refresh: self.network.metadata.refresh_timer(),
            sticky: self.accumulator.sticky(topic).and_then(|sticky| sticky.progress()),
        }
    }
}
