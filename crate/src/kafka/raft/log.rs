//! The metadata log, `__cluster_metadata-0` (`org.apache.kafka.raft.internals.KafkaRaftLog`). The leader appends to it;
//! other nodes replicate it and truncate it where it diverges. Each committed record is delivered once.
//!
//! To deliver a record is to return it from `take_committed`. The leader epoch checkpoint is a file with the first
//! offset of each epoch. A snapshot holds the state before its end offset, and replaces the log up to there.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;

use crate::kafka::log::{EpochEnd, EpochEntry, Log, LogConfig, OpenOptions, PartitionMetadata};
use crate::kafka::metadata::{MetadataRecord, MetadataVersion};
use crate::protocol::disk::Disk;
use crate::protocol::node::{EffectKind, FlushToken, Outbox};
use crate::protocol::record::{Batch, BatchBuilder, Batches, ControlRecordType, ProducerIdentity};
use crate::protocol::wire::{Records, Uuid};

use super::snapshots::{Snapshot, find_snapshots};
use super::{FLUSH_TOKEN_BIT, QuorumError, corrupt};

pub(super) const DIRECTORY: &str = "__cluster_metadata-0";
const EPOCHS: &str = "__cluster_metadata-0/leader-epoch-checkpoint";
/// How much of the log is read at once when it is replayed.
pub(super) const READ_BYTES: u64 = 1 << 20;
/// The largest batch (`KafkaRaftClient.MAX_BATCH_SIZE_BYTES`).
pub(super) const BATCH_BYTES_MAX: u64 = 8 << 20;

/// Metadata records with their offsets, in order.
pub(super) type OffsetRecords = Vec<(i64, Arc<MetadataRecord>)>;

/// A flush in progress: the outstanding fsyncs, and the log end offset when it was requested.
#[derive(Debug, Clone)]
struct Flushing {
    waiting_for: Vec<FlushToken>,
    up_to: i64,
}

#[derive(Debug, Clone)]
pub(super) struct MetadataLog {
    pub(super) log: Log,
    /// The snapshots, oldest first. The log starts at or before the end offset of the first one.
    pub(super) snapshots: Vec<Snapshot>,
    /// Bytes of batches after the snapshot that was the latest at startup.
    pub(super) written_bytes: u64,
    /// Appended records that are not yet known to be committed.
    uncommitted: VecDeque<(i64, Arc<MetadataRecord>)>,
    flushing: Option<Flushing>,
    next_token: u64,
}

/// Why a replica cannot continue to fetch from its log end offset.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Divergence {
    /// The logs diverge. This is the leader's last epoch at or before the replica's, with its end offset.
    Epoch(EpochEnd),
    /// The replica is empty or behind the log start, and must fetch this snapshot.
    Snapshot(Snapshot),
}

impl MetadataLog {
    /// Opens the log and truncates a partially written tail. All records after the latest snapshot are read, and none
    /// is assumed to be committed or flushed.
    pub(crate) fn open(disk: &mut dyn Disk, config: LogConfig, now_ms: i64) -> Result<MetadataLog, QuorumError> {
        let mut snapshots = find_snapshots(disk)?;
        let from = snapshots.last().map_or(0, |latest| latest.end_offset);
        let mut opened = OpenedLog::read(disk, config.clone(), from, now_ms)?;
        if !opened.has_consistent_epochs() {
            // After a power loss, the leader epoch checkpoint and the log can disagree: the checkpoint may describe
            // batches that were lost, and truncated batches may have reappeared. Votes depend on the last epoch, so the
            // checkpoint is removed, and recovery rebuilds it from the batches.
            opened.log.close(disk);
            disk.remove(EPOCHS)?;
            opened = OpenedLog::read(disk, config, from, now_ms)?;
        }

        PartitionMetadata { topic_id: Uuid::METADATA_TOPIC.to_string() }.write(disk, DIRECTORY)?;
        let OpenedLog { log, records, written_bytes, .. } = opened;
        let start = log.log_start_offset();
        if start > from {
            return Err(corrupt(start, "the log begins here, and no snapshot reaches so far"));
        }
        snapshots.retain(|snapshot| snapshot.end_offset >= start);

        let latest = snapshots.last().copied();
        let uncommitted = records.into();
        let last_epoch = log.leader_epochs().latest().map_or(0, |entry| entry.epoch);
        let log_end = (last_epoch, log.log_end_offset());
        let is_behind_snapshot = latest.is_some_and(|snapshot| (snapshot.epoch, snapshot.end_offset) > log_end);

        let mut metadata_log =
            MetadataLog { log, snapshots, written_bytes, uncommitted, flushing: None, next_token: 0 };
        if is_behind_snapshot {
            // The node crashed after it stored a downloaded snapshot and before it truncated the log.
            metadata_log.restart_at(disk, from, now_ms)?;
        }
        Ok(metadata_log)
    }

    pub(crate) fn end_offset(&self) -> i64 {
        self.log.log_end_offset()
    }

    pub(crate) fn start_offset(&self) -> i64 {
        self.log.log_start_offset()
    }

    /// The epoch of the last batch, or of the snapshot that the log begins with; 0 without either.
    pub(crate) fn last_epoch(&self) -> i32 {
        let of_snapshot = self.latest_snapshot().map_or(0, |latest| latest.epoch);
        self.log
            .leader_epochs()
            .latest()
            .map_or(of_snapshot, |latest| latest.epoch)
    }

    /// The offset before which everything is on stable storage.
    pub(crate) fn flushed_offset(&self) -> i64 {
        self.log.recovery_point()
    }

    /// Appends records as one atomic batch and returns its base offset.
    pub(crate) fn append(
        &mut self,
        disk: &mut dyn Disk,
        epoch: i32,
        records: &[Arc<MetadataRecord>],
        version: MetadataVersion,
        now_ms: i64,
    ) -> Result<i64, QuorumError> {
        let base_offset = self.end_offset();
        let mut builder = BatchBuilder::at(base_offset, epoch);
        for record in records {
            let value = record.encode(version).map_err(|error| corrupt(base_offset, error))?;
            builder.append(now_ms, None, Some(&value), std::iter::empty());
        }
        self.write(disk, builder, now_ms)?;
        self.uncommitted.extend((base_offset..).zip(records.iter().cloned()));
        Ok(base_offset)
    }

    /// Appends a control record.
    pub(crate) fn append_control(
        &mut self,
        disk: &mut dyn Disk,
        epoch: i32,
        kind: ControlRecordType,
        value: &[u8],
        now_ms: i64,
    ) -> Result<(), QuorumError> {
        let mut builder = BatchBuilder::at(self.end_offset(), epoch).control(true);
        builder.append(now_ms, Some(&kind.key()), Some(value), std::iter::empty());
        self.write(disk, builder, now_ms)
    }

    fn write(&mut self, disk: &mut dyn Disk, builder: BatchBuilder, now_ms: i64) -> Result<(), QuorumError> {
        let end = self.end_offset();
        let batch = Batch::new(builder.build(ProducerIdentity::NONE)).map_err(|error| corrupt(end, error))?;
        self.written_bytes += self.log.append_as_internal(disk, &batch, now_ms)?.size;
        Ok(())
    }

    /// Appends batches fetched from the leader of `epoch`. As in Kafka, the first invalid batch and all after it are
    /// dropped and fetched again.
    pub(crate) fn append_fetched(
        &mut self,
        disk: &mut dyn Disk,
        bytes: Bytes,
        epoch: i32,
        now_ms: i64,
    ) -> Result<(), QuorumError> {
        for batch in Batches::new(bytes).map_while(Result::ok) {
            let valid_epochs = self.last_epoch()..=epoch;
            let follows = batch.base_offset() == self.end_offset() && batch.last_offset_delta() >= 0;
            if !follows || !valid_epochs.contains(&batch.partition_leader_epoch()) || !batch.is_crc_valid() {
                break;
            }

            let mut records = Vec::new();
            decode_batch(&batch, &mut records)?;
            self.written_bytes += self.log.append_as_internal(disk, &batch, now_ms)?.size;
            self.uncommitted.extend(records);
        }
        Ok(())
    }

    /// Reads from `offset`, including unflushed batches. That is safe, because a voter counts towards the high
    /// watermark only with what it has flushed itself.
    pub(crate) fn read(&self, disk: &dyn Disk, offset: i64, bytes_max: i32) -> Result<Records, QuorumError> {
        let bytes_max = u64::try_from(bytes_max).unwrap_or_default();
        let read = self
            .log
            .read_at_least_one_batch(disk, offset, bytes_max, self.end_offset())?;
        Ok(read.records.unwrap_or_default())
    }

    /// Where the largest epoch up to `epoch` ends (`KafkaRaftLog.endOffsetForEpoch`).
    fn end_offset_for_epoch(&self, epoch: i32) -> EpochEnd {
        let end_offset = self.end_offset();
        let known = self.log.leader_epochs().end_offset_for(epoch, end_offset);
        let known = known.unwrap_or(EpochEnd { epoch: self.last_epoch(), end_offset });
        match self.earliest_snapshot() {
            // For an epoch below all of its entries, the epoch cache returns that same epoch with the start of its
            // first entry. If the earliest snapshot ends there, the records before are in the snapshot, so the
            // snapshot's epoch is reported instead.
            Some(earliest) if known == (EpochEnd { epoch, end_offset: earliest.end_offset }) => {
                EpochEnd { epoch: earliest.epoch, ..known }
            }
            _ => known,
        }
    }

    /// Checks a replica's log that ends at `offset` in `epoch`; `None` if it is a prefix of this log
    /// (`RaftLog.validateOffsetAndEpoch`).
    pub(crate) fn find_divergence(&self, offset: i64, epoch: i32) -> Option<Divergence> {
        if let (Some(earliest), Some(latest)) = (self.earliest_snapshot(), self.latest_snapshot()) {
            let start = self.start_offset();
            // A replica that ends before this log starts cannot be compared with it.
            let ends_before_start = offset < start || epoch < earliest.epoch;
            let differs_at_start = offset == start && epoch != earliest.epoch;
            // An empty replica catches up faster from a snapshot.
            let is_empty = offset == 0;
            if is_empty || ends_before_start || differs_at_start {
                return Some(Divergence::Snapshot(latest));
            }
        }

        // Without a snapshot, an empty replica fetches the log from its start.
        if offset == 0 {
            return None;
        }
        let end = self.end_offset_for_epoch(epoch);
        (end.epoch != epoch || end.end_offset < offset).then_some(Divergence::Epoch(end))
    }

    /// The offset to truncate to, given the leader's diverging epoch (`RaftLog.truncateToEndOffset`).
    pub(crate) fn truncation_offset(&self, diverging: EpochEnd) -> i64 {
        // Epoch 0 precedes every election, so there is no local epoch to look up.
        if diverging.epoch == 0 {
            return diverging.end_offset.min(self.end_offset());
        }
        let local = self.end_offset_for_epoch(diverging.epoch);
        // If this log lacks the epoch, truncate to the end of the previous one. The next fetch checks again.
        if local.epoch == diverging.epoch { local.end_offset.min(diverging.end_offset) } else { local.end_offset }
    }

    pub(crate) fn truncate_to(&mut self, disk: &mut dyn Disk, offset: i64, now_ms: i64) -> Result<(), QuorumError> {
        self.log.truncate_to(disk, offset, now_ms)?;
        while self.uncommitted.back().is_some_and(|(last, _)| *last >= offset) {
            self.uncommitted.pop_back();
        }
        Ok(())
    }

    /// Discards the whole log and restarts it at a snapshot's end offset.
    pub(crate) fn restart_at(&mut self, disk: &mut dyn Disk, offset: i64, now_ms: i64) -> Result<(), QuorumError> {
        self.log.truncate_fully_and_start_at(disk, offset, now_ms)?;
        self.log.mark_flushed(offset);
        self.uncommitted.clear();
        Ok(())
    }

    /// Requests an fsync of the unflushed records, unless one is in progress.
    pub(crate) fn request_flush(&mut self, outbox: &mut Outbox<'_>) {
        let up_to = self.end_offset();
        if self.flushing.is_some() || up_to <= self.flushed_offset() {
            return;
        }

        let mut waiting_for = Vec::new();
        for file in self.log.files_to_flush(up_to) {
            let token = FlushToken(FLUSH_TOKEN_BIT | self.next_token);
            self.next_token += 1;
            outbox.emit(EffectKind::Flush { file, token });
            waiting_for.push(token);
        }
        self.flushing = Some(Flushing { waiting_for, up_to });
    }

    /// Records a completed fsync. Returns whether it completed the flush.
    pub(crate) fn flushed(&mut self, token: FlushToken) -> bool {
        let Some(flushing) = &mut self.flushing else { return false };
        flushing.waiting_for.retain(|waiting| *waiting != token);
        if !flushing.waiting_for.is_empty() {
            return false;
        }

        self.log.mark_flushed(flushing.up_to);
        self.flushing = None;
        true
    }

    /// Flushes synchronously. Allowed only at startup.
    pub(crate) fn flush_now(&mut self, disk: &mut dyn Disk) -> Result<(), QuorumError> {
        let end = self.end_offset();
        for file in self.log.files_to_flush(end) {
            disk.flush(file)?;
        }
        self.log.mark_flushed(end);
        Ok(())
    }

    /// Removes and returns the undelivered records before `offset`.
    pub(crate) fn take_committed(&mut self, offset: i64) -> OffsetRecords {
        let count = self.uncommitted.partition_point(|(at, _)| *at < offset);
        self.uncommitted.drain(..count).collect()
    }

    /// Flushes and closes the files.
    pub(crate) fn close(self, disk: &mut dyn Disk) -> Result<(), QuorumError> {
        self.log.close_clean(disk)?;
        Ok(())
    }
}

/// An opened log and the results of scanning it.
struct OpenedLog {
    log: Log,
    records: OffsetRecords,
    /// The leader epochs according to the batches.
    epochs: Vec<EpochEntry>,
    /// The size of the decoded batches.
    written_bytes: u64,
}

impl OpenedLog {
    /// Scans all batches and decodes the records from offset `from`, except control records.
    fn read(disk: &mut dyn Disk, config: LogConfig, from: i64, now_ms: i64) -> Result<OpenedLog, QuorumError> {
        let options = OpenOptions { clean_shutdown: false, recovery_point: 0, log_start_offset: 0, now_ms };
        let (log, _) = Log::open(disk, DIRECTORY, config, options)?.run(disk)?;

        let mut epochs = Vec::<EpochEntry>::new();
        let mut records = Vec::new();
        let mut written_bytes = 0;
        let mut offset = log.log_start_offset();
        let end = log.log_end_offset();
        while offset < end {
            let before = offset;
            let read = log.read_at_least_one_batch(disk, offset, READ_BYTES, end)?;
            let bytes = read.records.unwrap_or_default().to_bytes()?;
            for batch in Batches::new(bytes) {
                let batch = batch.map_err(|error| corrupt(offset, error))?;
                let epoch = batch.partition_leader_epoch();
                let start_offset = batch.base_offset();
                if epochs.last().is_none_or(|last| last.epoch < epoch) {
                    epochs.push(EpochEntry { epoch, start_offset });
                }
                offset = batch.next_offset();
                if start_offset >= from {
                    decode_batch(&batch, &mut records)?;
                    written_bytes += batch.size_in_bytes();
                }
            }

            if offset <= before {
                return Err(corrupt(before, "a batch cannot be read as a whole"));
            }
        }
        Ok(OpenedLog { log, records, epochs, written_bytes })
    }

    /// Whether the leader epoch checkpoint matches the batches, from its first entry on.
    fn has_consistent_epochs(&self) -> bool {
        let checkpoint = self.log.leader_epochs().entries();
        let Some((first, rest)) = checkpoint.split_first() else { return self.epochs.is_empty() };

        // The checkpoint's first entry moves with the log start offset, so only its epoch is compared. The later
        // entries must be equal.
        let started = self
            .epochs
            .partition_point(|entry| entry.start_offset <= first.start_offset);
        let (up_to_first, after_first) = self.epochs.split_at(started);
        up_to_first.last().is_some_and(|entry| entry.epoch == first.epoch) && rest == after_first
    }
}

/// Adds a batch's metadata records to `into`. A control batch has none.
pub(super) fn decode_batch(batch: &Batch<Bytes>, into: &mut OffsetRecords) -> Result<(), QuorumError> {
    let offset = batch.base_offset();
    if batch.is_control_batch() {
        return Ok(());
    }

    for record in batch.records().map_err(|error| corrupt(offset, error))? {
        let record = record.map_err(|error| corrupt(offset, error))?;
        let value = record
            .value
            .ok_or_else(|| corrupt(record.offset, "a record without value"))?;
        let value = batch.bytes().slice_ref(value);
        let decoded = MetadataRecord::decode(&value).map_err(|error| corrupt(record.offset, error))?;
        into.push((record.offset, Arc::new(decoded)));
    }
    Ok(())
}
