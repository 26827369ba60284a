//! Snapshots of the metadata log (KIP-630). A snapshot holds the state produced by all records before an offset. The
//! log before it can be deleted, and a replica that is too far behind fetches the snapshot instead.
//!
//! Files use Kafka's format: `<end offset>-<epoch>.checkpoint`, with header and footer control records.

use std::sync::Arc;

use bytes::Bytes;

use crate::kafka::metadata::MetadataRecord;
use crate::protocol::disk::{Disk, DiskError, read_file};
use crate::protocol::record::{Batch, Batches, ControlRecordType};

use super::log::{DIRECTORY, MetadataLog, decode_batch};
use super::{QuorumError, corrupt};

const SUFFIX: &str = ".checkpoint";
const BOOTSTRAP_FILE: &str = "bootstrap.checkpoint";

/// Identifies a snapshot file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Snapshot {
    /// The snapshot covers the records before this offset.
    pub end_offset: i64,
    /// The epoch of the last record that it covers.
    pub epoch: i32,
}

impl Snapshot {
    pub(crate) fn path(self) -> String {
        format!("{DIRECTORY}/{:020}-{:010}{SUFFIX}", self.end_offset, self.epoch)
    }

    /// Parses a file name such as `00000000000000000208-0000000004.checkpoint`. Ignores the file with end offset 0 that
    /// `kafka-storage format` writes, which covers no log.
    pub(crate) fn from_file_name(name: &str) -> Option<Snapshot> {
        let (end_offset, epoch) = name.strip_suffix(SUFFIX)?.split_once('-')?;
        let snapshot = Snapshot { end_offset: end_offset.parse().ok()?, epoch: epoch.parse().ok()? };
        (snapshot.end_offset > 0 && end_offset.len() == 20 && epoch.len() == 10).then_some(snapshot)
    }
}

/// Whether an interrupted download or deletion has left the file with this name.
fn is_leftover(name: &str) -> bool {
    let id = name
        .strip_suffix(".checkpoint.part")
        .or(name.strip_suffix(".checkpoint.deleted"));
    let Some((end_offset, epoch)) = id.and_then(|id| id.split_once('-')) else { return false };

    // Kafka appends random digits to the epoch of a partial snapshot.
    let is_number = |text: &str, digits| text.len() >= digits && text.bytes().all(|byte| byte.is_ascii_digit());
    is_number(end_offset, 20) && is_number(epoch, 10)
}

/// Lists the snapshots, oldest first, and deletes files left by an interrupted download or deletion.
pub(super) fn find_snapshots(disk: &mut dyn Disk) -> Result<Vec<Snapshot>, DiskError> {
    let mut snapshots = Vec::new();
    for name in disk.list(DIRECTORY)? {
        if is_leftover(&name) {
            disk.remove(&format!("{DIRECTORY}/{name}"))?;
        }
        snapshots.extend(Snapshot::from_file_name(&name));
    }
    Ok(snapshots)
}

/// Decodes a snapshot file. Fails if it is corrupt or has no footer.
pub(super) fn decode_snapshot(bytes: Bytes, end_offset: i64) -> Result<Vec<Arc<MetadataRecord>>, QuorumError> {
    let mut records = Vec::new();
    let mut has_footer = false;
    for batch in Batches::new(bytes) {
        let batch = batch.map_err(|error| corrupt(end_offset, error))?;
        if !batch.is_crc_valid() {
            return Err(corrupt(end_offset, "a batch of the snapshot is not as it was written"));
        }
        has_footer = is_footer(&batch);
        decode_batch(&batch, &mut records)?;
    }

    if has_footer {
        Ok(records.into_iter().map(|(_, record)| record).collect())
    } else {
        Err(corrupt(end_offset, "the snapshot has no end"))
    }
}

/// The records that `kafka-storage format` left for the first controller to append; `None` if it did not format this
/// directory.
pub(crate) fn read_bootstrap_records(disk: &mut dyn Disk) -> Result<Option<Vec<MetadataRecord>>, QuorumError> {
    if !disk.exists(BOOTSTRAP_FILE) {
        return Ok(None);
    }
    match decode_snapshot(read_file(disk, BOOTSTRAP_FILE)?, 0) {
        Ok(records) => Ok(Some(records.into_iter().map(Arc::unwrap_or_clone).collect())),
        Err(QuorumError::Corrupt { offset, why }) => Err(corrupt(offset, format_args!("{BOOTSTRAP_FILE}: {why}"))),
        Err(error) => Err(error),
    }
}

fn is_footer(batch: &Batch<Bytes>) -> bool {
    if !batch.is_control_batch() {
        return false;
    }
    let Ok(mut records) = batch.records() else { return false };
    let Some(Ok(first)) = records.next() else { return false };
    ControlRecordType::of(&first) == Some(ControlRecordType::SnapshotFooter)
}

impl MetadataLog {
    pub(crate) fn latest_snapshot(&self) -> Option<Snapshot> {
        self.snapshots.last().copied()
    }

    pub(crate) fn earliest_snapshot(&self) -> Option<Snapshot> {
        self.snapshots.first().copied()
    }

    pub(crate) fn read_snapshot(
        &self,
        disk: &mut dyn Disk,
        snapshot: Snapshot,
    ) -> Result<Vec<Arc<MetadataRecord>>, QuorumError> {
        decode_snapshot(read_file(disk, &snapshot.path())?, snapshot.end_offset)
    }
}
