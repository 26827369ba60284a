//! Generates snapshots by log size or time, and deletes old snapshots and segments (`SnapshotGenerator`,
//! `KafkaRaftLog.maybeClean`).
//!
//! A snapshot is built from the previous one and the log after it. A long log is read in slices, so that other inputs
//! are not blocked.

use bytes::Bytes;

use crate::kafka::metadata::{MetadataRecord, MetadataVersion, SnapshotBuilder};
use crate::protocol::disk::{Disk, read_file};
use crate::protocol::node::{EffectKind, Instant, Now, Outbox, SliceToken};
use crate::protocol::record::{BatchBuilder, Batches, ControlRecordType, ProducerIdentity};
use crate::protocol::wire::messages::control_records::{SnapshotFooterRecord, SnapshotHeaderRecord};
use crate::protocol::wire::{WireError, decode, encode};

use super::log::{MetadataLog, READ_BYTES, decode_batch};
use super::snapshots::{Snapshot, decode_snapshot};
use super::voter_records::VoterRecords;
use super::{Quorum, QuorumError, corrupt};

/// Metadata records per snapshot batch, as in Kafka (`SnapshotEmitter`).
const RECORDS_PER_BATCH: usize = 1024;
/// An upper bound on a snapshot's first batch, which may list the voters and their endpoints.
const HEADER_BYTES_MAX: u64 = 64 * 1024;

/// The log size and time at the last snapshot, and the snapshot in progress.
#[derive(Debug, Clone)]
pub(super) struct SnapshotGenerator {
    /// The log's `written_bytes` at the last snapshot.
    written_bytes: u64,
    last_snapshot_at: Instant,
    pending: Option<PendingSnapshot>,
}

#[derive(Debug, Clone)]
struct PendingSnapshot {
    snapshot: Snapshot,
    metadata: SnapshotBuilder,
    voters: VoterRecords,
    /// The log has been read up to this offset. The snapshot is complete once that is its end offset.
    next_offset: i64,
    /// The maximum timestamp of the last batch read.
    timestamp: i64,
}

impl PendingSnapshot {
    /// Reads the next slice of the log, and applies its records.
    fn read_slice(&mut self, disk: &dyn Disk, log: &MetadataLog) -> Result<(), QuorumError> {
        let bytes = log.read_between(disk, self.next_offset, self.snapshot.end_offset)?;
        let mut records = Vec::new();
        for batch in Batches::new(bytes) {
            let batch = batch.map_err(|error| corrupt(self.next_offset, error))?;
            self.next_offset = batch.next_offset();
            self.timestamp = batch.max_timestamp();
            self.voters.replay(&batch);
            decode_batch(&batch, &mut records)?;
        }

        for (offset, record) in records {
            self.metadata.add(offset, &record);
        }
        Ok(())
    }
}

impl SnapshotGenerator {
    pub(crate) fn new(now: Instant) -> SnapshotGenerator {
        SnapshotGenerator { written_bytes: 0, last_snapshot_at: now, pending: None }
    }
}

impl Quorum {
    /// Starts a snapshot of the committed records if one is due, or continues the one in progress.
    pub(super) fn maybe_generate_snapshot(
        &mut self,
        disk: &mut dyn Disk,
        out: &mut Outbox<'_>,
    ) -> Result<(), QuorumError> {
        let now = out.at().now;
        let mut pending = match self.snapshots.pending.take() {
            // The guard fails if the log was replaced by a downloaded snapshot. The pending one is then abandoned.
            Some(pending) if pending.next_offset >= self.log.start_offset() => pending,
            _ if self.is_snapshot_due(now.mono) => self.begin_snapshot(disk)?,
            _ => return Ok(()),
        };

        pending.read_slice(disk, &self.log)?;
        if pending.next_offset < pending.snapshot.end_offset {
            self.snapshots.pending = Some(pending);
            out.emit(EffectKind::Slice(SliceToken::GENERATE_SNAPSHOT));
            return Ok(());
        }

        let snapshot = pending.snapshot;
        disk.replace(&snapshot.path(), &encode_snapshot(pending, now.wall_ms)?)?;
        self.log.snapshots.push(snapshot);
        self.snapshots =
            SnapshotGenerator { written_bytes: self.log.written_bytes, last_snapshot_at: now.mono, pending: None };
        self.apply_retention(disk, now)
    }

    fn is_snapshot_due(&self, now: Instant) -> bool {
        let config = &self.config.snapshots;
        let has_new_records = self.committed > self.log.latest_snapshot().map_or(0, |latest| latest.end_offset);
        let written = self.log.written_bytes.saturating_sub(self.snapshots.written_bytes);
        let is_due_by_size = written >= config.bytes_between;
        let is_due_by_time = || config.interval.0 > 0 && now.since(self.snapshots.last_snapshot_at) >= config.interval;
        has_new_records && (is_due_by_size || is_due_by_time())
    }

    fn begin_snapshot(&mut self, disk: &mut dyn Disk) -> Result<PendingSnapshot, QuorumError> {
        let mut metadata = SnapshotBuilder::default();
        let mut voters = VoterRecords::at_format(disk)?;
        let mut next_offset = self.log.start_offset();
        if let Some(latest) = self.log.latest_snapshot() {
            next_offset = latest.end_offset;
            let file = read_file(disk, &latest.path())?;
            voters.replay_snapshot(file.clone());
            for record in decode_snapshot(file, latest.end_offset)? {
                let last_covered_offset = next_offset - 1;
                metadata.add(last_covered_offset, &record);
            }
        }

        let epochs = self.log.log.leader_epochs();
        let epoch = epochs.epoch_for_offset(self.committed - 1).unwrap_or_default();
        let snapshot = Snapshot { end_offset: self.committed, epoch };
        Ok(PendingSnapshot { snapshot, metadata, voters, next_offset, timestamp: 0 })
    }

    /// While a retention limit is exceeded, deletes the oldest snapshot and the log before the next one. The latest
    /// snapshot is always kept.
    fn apply_retention(&mut self, disk: &mut dyn Disk, now: Now) -> Result<(), QuorumError> {
        let config = &self.config.snapshots;
        while let [earliest, _, ..] = self.log.snapshots[..] {
            // A negative limit means unlimited.
            let is_over = |limit: i64, value: i64| limit >= 0 && value > limit;
            if !is_over(config.retention_bytes, self.log.size_with_snapshots(disk)? as i64)
                && !is_over(config.retention_ms, now.wall_ms - self.log.timestamp_of(disk, earliest)?)
            {
                break;
            }
            self.log.delete_earliest_snapshot(disk)?;
        }
        Ok(())
    }
}

impl MetadataLog {
    /// Whole batches from `offset` on, and nothing at or after `end`.
    fn read_between(&self, disk: &dyn Disk, offset: i64, end: i64) -> Result<Bytes, QuorumError> {
        let read = self.log.read_at_least_one_batch(disk, offset, READ_BYTES, end)?;
        Ok(read.records.unwrap_or_default().to_bytes()?)
    }

    fn size_with_snapshots(&self, disk: &mut dyn Disk) -> Result<u64, QuorumError> {
        let mut size = self.log.size_in_bytes();
        for snapshot in &self.snapshots {
            let file = disk.open_existing(&snapshot.path())?;
            size += disk.len(file)?;
            disk.close(file);
        }
        Ok(size)
    }

    /// When the last record in the snapshot was written.
    fn timestamp_of(&self, disk: &mut dyn Disk, snapshot: Snapshot) -> Result<i64, QuorumError> {
        let file = disk.open_existing(&snapshot.path())?;
        let head = disk.read(file, 0, HEADER_BYTES_MAX);
        disk.close(file);

        // The header is the first record of the first batch.
        let first = Batches::new(head?).next().and_then(Result::ok);
        let record = first.as_ref().and_then(|batch| batch.records().ok()?.next()?.ok());
        let value = record
            .and_then(|record| record.value)
            .map(Bytes::copy_from_slice)
            .unwrap_or_default();
        let header: SnapshotHeaderRecord = decode(&value, 0, 0).map_err(|error| corrupt(snapshot.end_offset, error))?;
        Ok(header.last_contained_log_timestamp)
    }

    /// Deletes the oldest snapshot and the log before the next one.
    fn delete_earliest_snapshot(&mut self, disk: &mut dyn Disk) -> Result<(), QuorumError> {
        let earliest = self.snapshots.remove(0);
        disk.remove(&earliest.path())?;
        if let Some(next) = self.snapshots.first() {
            self.log.increment_log_start_offset(disk, next.end_offset)?;
            self.log.delete_segments_before_start(disk)?;
        }
        Ok(())
    }
}

/// Encodes the snapshot file. Its offsets start at 0, regardless of the records' offsets in the log.
fn encode_snapshot(pending: PendingSnapshot, now_ms: i64) -> Result<Vec<u8>, QuorumError> {
    let PendingSnapshot { snapshot, metadata, voters, timestamp, .. } = pending;
    let failed = |error| corrupt(snapshot.end_offset, error);
    let mut file = SnapshotFile { bytes: Vec::new(), next_offset: 0, epoch: snapshot.epoch, now_ms };

    let header = SnapshotHeaderRecord { last_contained_log_timestamp: timestamp, ..Default::default() };
    let mut first_batch = vec![(ControlRecordType::SnapshotHeader, encode(&header, 0).map_err(failed)?)];
    first_batch.extend(voters.into_records());
    file.append_control_batch(&first_batch);

    let version = metadata.metadata_version();
    for records in metadata.into_records().chunks(RECORDS_PER_BATCH) {
        file.append_batch(records, version).map_err(failed)?;
    }

    let footer = encode(&SnapshotFooterRecord::default(), 0).map_err(failed)?;
    file.append_control_batch(&[(ControlRecordType::SnapshotFooter, footer)]);
    Ok(file.bytes)
}

/// A snapshot file under construction.
struct SnapshotFile {
    bytes: Vec<u8>,
    next_offset: i64,
    epoch: i32,
    now_ms: i64,
}

impl SnapshotFile {
    fn append_control_batch(&mut self, records: &[(ControlRecordType, Bytes)]) {
        let mut builder = BatchBuilder::at(self.next_offset, self.epoch).control(true);
        for (kind, value) in records {
            builder.append(self.now_ms, Some(&kind.key()), Some(value), std::iter::empty());
        }
        self.finish_batch(builder);
    }

    fn append_batch(&mut self, records: &[MetadataRecord], version: MetadataVersion) -> Result<(), WireError> {
        let mut builder = BatchBuilder::at(self.next_offset, self.epoch);
        for record in records {
            builder.append(self.now_ms, None, Some(&record.encode(version)?), std::iter::empty());
        }
        self.finish_batch(builder);
        Ok(())
    }

    fn finish_batch(&mut self, builder: BatchBuilder) {
        self.next_offset += i64::from(builder.record_count());
        self.bytes.extend_from_slice(&builder.build(ProducerIdentity::NONE));
    }
}
