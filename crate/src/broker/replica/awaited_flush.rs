//! Flushes that replication waits for, on a disk where they take time: for `flush.messages`, and after a truncation.
//!
//! Until one is complete, a leader acknowledges nothing that it covers, and a follower sends its leader no request. Kafka
//! blocks the request's thread or the fetcher's instead. Other partitions and requests go on.

use crate::disk::DiskError;
use crate::metadata::MetadataImage;
use crate::network::Context;

use super::ReplicaManager;
use super::fetcher::Fetcher;
use super::partition::PartitionKey;
use super::storage::FlushPurpose;

#[derive(Debug, Clone, Copy)]
pub(super) struct AwaitedFlush {
    /// The first offset that is not acknowledged meanwhile.
    pub from: i64,
    /// The log's end when the flush was asked for.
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

    /// Starts a flush, and holds back acknowledgements from offset `from` on. If the disk's flushes take no time, the
    /// log has flushed itself.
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

    /// A new leader appends without waiting, so a truncation that is not yet durable must become so now.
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
    pub fn awaits_flush(&self, key: PartitionKey, end_offset: i64) -> bool {
        self.awaited_flushes
            .get(&key)
            .is_some_and(|flush| flush.from < end_offset)
    }

    pub(super) fn is_waiting_for_flush(&self, fetcher: &Fetcher) -> bool {
        self.awaited_flushes.keys().any(|key| fetcher.follows(*key))
    }
}
