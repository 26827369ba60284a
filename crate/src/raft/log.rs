//! `__cluster_metadata-0` as the quorum needs it: written by the leader, copied by all others, cut where it parted from
//! the leader's, and read once (`org.apache.kafka.raft.internals.KafkaRaftLog`).

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;

use crate::disk::Disk;
use crate::log::{EpochEnd, EpochEntry, Log, LogConfig, OpenOptions, PartitionMetadata};
use crate::metadata::MetadataRecord;
use crate::node::{EffectKind, FlushToken, Outbox};
use crate::record::{Batch, BatchBuilder, Batches, ControlRecordType, ProducerIdentity};
use crate::wire::{Records, Uuid};

use super::snapshots::{Snapshot, find_snapshots};
use super::{FLUSH_TOKEN_BIT, QuorumError, corrupt};

pub(super) const DIRECTORY: &str = "__cluster_metadata-0";
const EPOCHS: &str = "__cluster_metadata-0/leader-epoch-checkpoint";
/// How much of the log is read at once when it is replayed.
pub(super) const READ_BYTES: u64 = 1 << 20;
/// `KafkaRaftClient.MAX_BATCH_SIZE_BYTES`
pub(super) const BATCH_BYTES_MAX: u64 = 8 << 20;

/// Metadata records with their offsets, in order.
pub(super) type OffsetRecords = Vec<(i64, Arc<MetadataRecord>)>;

/// An fsync under way: all files of it, and the end of the log when it was asked for.
#[derive(Debug, Clone)]
struct Flushing {
    waiting_for: Vec<FlushToken>,
    up_to: i64,
}

#[derive(Debug, Clone)]
pub(super) struct MetadataLog {
    pub(super) log: Log,
    /// The earliest first. The log reaches back at least to the first one's end.
    pub(super) snapshots: Vec<Snapshot>,
    /// Bytes of batches since the last snapshot that was there when this life began.
    pub(super) written_bytes: u64,
    /// Written and not committed, or not known to be.
    uncommitted: VecDeque<(i64, Arc<MetadataRecord>)>,
    flushing: Option<Flushing>,
    next_token: u64,
}

/// Where another log parted from this one, or that this one no longer knows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Parted {
    At(EpochEnd),
    /// This is to be copied instead.
    Before(Snapshot),
}

impl MetadataLog {
    /// Opens the log, cutting a torn tail. All of it behind the latest snapshot is read: nothing is known to be
    /// committed, or flushed.
    pub fn open(disk: &mut dyn Disk, config: LogConfig, now_ms: i64) -> Result<MetadataLog, QuorumError> {
        let mut snapshots = find_snapshots(disk)?;
        let from = snapshots.last().map_or(0, |latest| latest.end_offset);
        let mut opened = OpenedLog::read(disk, config.clone(), from, now_ms)?;
        if !opened.has_right_epochs() {
            // The checkpoint is on stable storage at once, the log only once it was flushed: after a power cut it may
            // speak of batches that are gone, in place of which older ones are back. Votes go by it, so it must be right.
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
        let mut log = MetadataLog { log, snapshots, written_bytes, uncommitted, flushing: None, next_token: 0 };
        let last_epoch = log.log.leader_epochs().latest().map_or(0, |latest| latest.epoch);
        if latest.is_some_and(|latest| (latest.epoch, latest.end_offset) > (last_epoch, log.end_offset())) {
            // It died between copying the snapshot and beginning the log anew.
            log.restart_at(disk, from, now_ms)?;
        }
        Ok(log)
    }

    pub fn end_offset(&self) -> i64 {
        self.log.log_end_offset()
    }

    pub fn start_offset(&self) -> i64 {
        self.log.log_start_offset()
    }

    /// The epoch of the last batch, or of the snapshot that the log begins with; 0 without either.
    pub fn last_epoch(&self) -> i32 {
        let of_snapshot = self.latest_snapshot().map_or(0, |latest| latest.epoch);
        self.log.leader_epochs().latest().map_or(of_snapshot, |latest| latest.epoch)
    }

    /// Everything before it is on stable storage.
    pub fn flushed_offset(&self) -> i64 {
        self.log.recovery_point()
    }

    /// Appends records as one batch: all of them survive a crash or none. Gives the first one's offset.
    pub fn append(
        &mut self,
        disk: &mut dyn Disk,
        epoch: i32,
        records: &[Arc<MetadataRecord>],
        now_ms: i64,
    ) -> Result<i64, QuorumError> {
        let base_offset = self.end_offset();
        let mut builder = BatchBuilder::at(base_offset, epoch);
        for record in records {
            let value = record.encode().map_err(|error| corrupt(base_offset, error))?;
            builder.append(now_ms, None, Some(&value), std::iter::empty());
        }
        self.write(disk, builder, now_ms)?;
        self.uncommitted.extend((base_offset..).zip(records.iter().cloned()));
        Ok(base_offset)
    }

    /// Appends a record that the quorum itself writes.
    pub fn append_control(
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

    /// Appends what a leader of `epoch` gave. From the first batch on that does not fit, all is left out, to be fetched
    /// again, as in Kafka.
    pub fn append_fetched(
        &mut self,
        disk: &mut dyn Disk,
        bytes: Bytes,
        epoch: i32,
        now_ms: i64,
    ) -> Result<(), QuorumError> {
        for batch in Batches::new(bytes).map_while(Result::ok) {
            let of_epochs = self.last_epoch()..=epoch;
            let follows = batch.base_offset() == self.end_offset() && batch.last_offset_delta() >= 0;
            if !follows || !of_epochs.contains(&batch.partition_leader_epoch()) || !batch.is_crc_valid() {
                break;
            }
            let mut records = Vec::new();
            decode_batch(&batch, &mut records)?;
            self.written_bytes += self.log.append_as_internal(disk, &batch, now_ms)?.size;
            self.uncommitted.extend(records);
        }
        Ok(())
    }

    /// Batches from `offset` on, flushed or not: followers flush for themselves.
    pub fn read(&self, disk: &dyn Disk, offset: i64, bytes_max: i32) -> Result<Records, QuorumError> {
        let bytes_max = u64::try_from(bytes_max).unwrap_or_default();
        let read = self.log.read(disk, offset, bytes_max, self.end_offset(), true)?;
        Ok(read.records.unwrap_or_default())
    }

    /// Where the largest epoch up to `epoch` ends (`KafkaRaftLog.endOffsetForEpoch`).
    fn end_offset_for_epoch(&self, epoch: i32) -> EpochEnd {
        let end_offset = self.end_offset();
        let known = self.log.leader_epochs().end_offset_for(epoch, end_offset);
        let known = known.unwrap_or(EpochEnd { epoch: self.last_epoch(), end_offset });
        match self.earliest_snapshot() {
            // What is before the snapshot was of its epoch, of which the log itself may know nothing.
            Some(earliest) if known == (EpochEnd { epoch, end_offset: earliest.end_offset }) => {
                EpochEnd { epoch: earliest.epoch, ..known }
            }
            _ => known,
        }
    }

    /// Where another log that ends at `offset`, in `epoch`, parted from this one; `None` if it is the same so far
    /// (`RaftLog.validateOffsetAndEpoch`).
    pub fn compare(&self, offset: i64, epoch: i32) -> Option<Parted> {
        if let (Some(earliest), Some(latest)) = (self.earliest_snapshot(), self.latest_snapshot()) {
            let start = self.start_offset();
            let is_before = offset < start || (offset == start && epoch != earliest.epoch) || epoch < earliest.epoch;
            // Who has nothing yet gets there sooner by a snapshot.
            if offset == 0 || is_before {
                return Some(Parted::Before(latest));
            }
        }
        if offset == 0 {
            return None;
        }
        let end = self.end_offset_for_epoch(epoch);
        (end.epoch != epoch || end.end_offset < offset).then_some(Parted::At(end))
    }

    /// How much of this log may stay when the leader's parted from it there (`RaftLog.truncateToEndOffset`).
    pub fn truncation_offset(&self, diverging: EpochEnd) -> i64 {
        if diverging.epoch == 0 {
            return diverging.end_offset.min(self.end_offset());
        }
        let local = self.end_offset_for_epoch(diverging.epoch);
        if local.epoch == diverging.epoch { local.end_offset.min(diverging.end_offset) } else { local.end_offset }
    }

    pub fn truncate_to(&mut self, disk: &mut dyn Disk, offset: i64, now_ms: i64) -> Result<(), QuorumError> {
        self.log.truncate_to(disk, offset, now_ms)?;
        while self.uncommitted.back().is_some_and(|(last, _)| *last >= offset) {
            self.uncommitted.pop_back();
        }
        Ok(())
    }

    /// Forgets everything and goes on behind a snapshot.
    pub fn restart_at(&mut self, disk: &mut dyn Disk, offset: i64, now_ms: i64) -> Result<(), QuorumError> {
        self.log.truncate_fully_and_start_at(disk, offset, now_ms)?;
        self.log.mark_flushed(offset);
        self.uncommitted.clear();
        Ok(())
    }

    /// Asks for an fsync of what is written, unless one is under way.
    pub fn request_flush(&mut self, outbox: &mut Outbox<'_>) {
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

    /// One fsync has come to its end. Tells whether more is on stable storage now.
    pub fn flushed(&mut self, token: FlushToken) -> bool {
        let Some(flushing) = &mut self.flushing else { return false };
        flushing.waiting_for.retain(|waiting| *waiting != token);
        if !flushing.waiting_for.is_empty() {
            return false;
        }
        self.log.mark_flushed(flushing.up_to);
        self.flushing = None;
        true
    }

    /// Flushes at once, which only a node that starts may do.
    pub fn flush_now(&mut self, disk: &mut dyn Disk) -> Result<(), QuorumError> {
        let end = self.end_offset();
        for file in self.log.files_to_flush(end) {
            disk.flush(file)?;
        }
        self.log.mark_flushed(end);
        Ok(())
    }

    /// The records before `offset` that were not taken yet.
    pub fn take_committed(&mut self, offset: i64) -> OffsetRecords {
        let count = self.uncommitted.partition_point(|(at, _)| *at < offset);
        self.uncommitted.drain(..count).collect()
    }

    /// Flushes and closes the files.
    pub fn close(self, disk: &mut dyn Disk) -> Result<(), QuorumError> {
        self.log.close_clean(disk)?;
        Ok(())
    }
}

/// A log with what was read of it.
struct OpenedLog {
    log: Log,
    records: OffsetRecords,
    /// As the batches tell them.
    epochs: Vec<EpochEntry>,
    /// Of the batches that were decoded.
    written_bytes: u64,
}

impl OpenedLog {
    /// Reads all batches, and the records from offset `from` on; control records are passed over.
    fn read(disk: &mut dyn Disk, config: LogConfig, from: i64, now_ms: i64) -> Result<OpenedLog, QuorumError> {
        let options = OpenOptions { clean_shutdown: false, recovery_point: 0, log_start_offset: 0, now_ms };
        let (log, _) = Log::open(disk, DIRECTORY, config, options)?.run(disk)?;
        let (mut epochs, mut records, mut written_bytes) = (Vec::<EpochEntry>::new(), Vec::new(), 0);
        let (mut offset, end) = (log.log_start_offset(), log.log_end_offset());
        while offset < end {
            let before = offset;
            let bytes = log.read(disk, offset, READ_BYTES, end, true)?.records.unwrap_or_default().to_bytes()?;
            for batch in Batches::new(bytes) {
                let batch = batch.map_err(|error| corrupt(offset, error))?;
                let (epoch, start_offset) = (batch.partition_leader_epoch(), batch.base_offset());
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

    /// Whether the checkpoint says the same as the batches, as far back as it reaches.
    fn has_right_epochs(&self) -> bool {
        let known = self.log.leader_epochs().entries();
        let Some(first) = known.first() else { return self.epochs.is_empty() };
        let since = self.epochs.partition_point(|entry| entry.start_offset <= first.start_offset);
        let (before, after) = self.epochs.split_at(since);
        before.last().is_some_and(|entry| entry.epoch == first.epoch) && known.get(1..) == Some(after)
    }
}

pub(super) fn decode_batch(batch: &Batch<Bytes>, into: &mut OffsetRecords) -> Result<(), QuorumError> {
    let offset = batch.base_offset();
    if batch.is_control_batch() {
        return Ok(());
    }
    for record in batch.records().map_err(|error| corrupt(offset, error))? {
        let record = record.map_err(|error| corrupt(offset, error))?;
        let value = record.value.ok_or_else(|| corrupt(record.offset, "a record without value"))?;
        let value = batch.bytes().slice_ref(value);
        let decoded = MetadataRecord::decode(&value).map_err(|error| corrupt(record.offset, error))?;
        into.push((record.offset, Arc::new(decoded)));
    }
    Ok(())
}
