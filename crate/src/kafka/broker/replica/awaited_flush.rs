//! Flushes that a partition must wait for: those that `flush.messages` requires, and the one after a truncation.
//!
//! Until such a flush is complete, a leader does not acknowledge the records that it covers, and a follower sends no
//! request to that partition's leader. Kafka blocks a thread for this; here the broker keeps serving other requests.
//! Nothing waits on a disk whose flushes take no time.

use crate::kafka::metadata::MetadataImage;
use crate::kafka::network::Context;
use crate::protocol::disk::DiskError;

use super::ReplicaManager;
use super::fetcher::Fetcher;
use super::partition::PartitionKey;
use super::storage::FlushPurpose;

#[derive(Debug, Clone, Copy)]
pub(super) struct AwaitedFlush {
    /// Records from this offset on are not acknowledged until the flush is complete.
    pub from: i64,
    /// The log end offset when the flush started. The flush covers everything before it.
    up_to: i64,
}

impl ReplicaManager {
    /// Applies `flush.messages` after an append at `first_offset`. Appends during a flush share the next one.
    pub(super) fn flush_if_due(&mut self, cx: &mut Context<'_>, key: PartitionKey, first_offset: i64) {
        let is_due = self
            .partitions
            .get(&key)
            .is_some_and(|partition| partition.log.is_flush_due());
        if is_due && !self.awaited_flushes.contains_key(&key) {
            self.await_flush(cx, key, first_offset);
        }
    }

    /// Starts a flush, and holds back acknowledgements from offset `from` on. Does nothing on a disk whose flushes take
    /// no time, because there the log flushes as part of the write.
    pub(super) fn await_flush(&mut self, cx: &mut Context<'_>, key: PartitionKey, from: i64) {
        if let Some(partition) = self.partitions.get(&key)
            && cx.disk.has_slow_flush()
        {
            self.awaited_flushes
                .insert(key, AwaitedFlush { from, up_to: partition.log.log_end_offset() });
            self.flush_files(cx, key, partition.log.unflushed_files(), FlushPurpose::Awaited);
        }
    }

    pub(super) fn complete_awaited_flush(&mut self, cx: &mut Context<'_>, image: &MetadataImage, key: PartitionKey) {
        let Some(AwaitedFlush { up_to, .. }) = self.awaited_flushes.remove(&key) else { return };
        if let Some(partition) = self.partitions.get_mut(&key) {
            partition.log.mark_flushed(up_to);
        }

        self.flush_if_due(cx, key, up_to);
        self.schedule_checkpoints(cx.now());
        self.update_high_watermark(cx, image, key);
        self.purgatory.touch(key);
    }

    /// Blocks until a follower's truncation is durable, when that follower becomes leader. A leader accepts appends at
    /// once, so it cannot wait for the flush in the background.
    pub(super) fn finish_flush_before_leading(
        &mut self,
        cx: &mut Context<'_>,
        key: PartitionKey,
    ) -> Result<(), DiskError> {
        if self.awaited_flushes.contains_key(&key)
            && let Some(partition) = self.partitions.get(&key)
        {
            cx.disk.finish_deferred(partition.log.directory())?;
            self.flush_checkpoints(cx);
        }
        Ok(())
    }

    /// Whether an append that ended at `end_offset` may not be acknowledged yet.
    pub(crate) fn awaits_flush(&self, key: PartitionKey, end_offset: i64) -> bool {
        self.awaited_flushes
            .get(&key)
            .is_some_and(|flush| flush.from < end_offset)
    }

    pub(super) fn is_waiting_for_flush(&self, fetcher: &Fetcher) -> bool {
        self.awaited_flushes.keys().any(|key| fetcher.follows(*key))
    }
}
