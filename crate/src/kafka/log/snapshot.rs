//! Producer snapshots. `<offset>.snapshot` holds the producer state at that offset, with the latest batch of each
//! producer, so that startup need not replay the whole log.

use super::directory::discard_file;
use super::file_names::{SNAPSHOT_SUFFIX, offset_of, segment_file};
use super::producers::{BatchMetadata, ProducerState, ProducerStates};
use crate::protocol::disk::{Disk, DiskError, FileId, read_file};

const VERSION: i16 = 1;
/// The size of the header: the version, the CRC and the number of entries. The entries follow it, one per producer.
const HEADER_BYTES: usize = 10;
/// The position of the CRC, which covers everything after it.
const CRC_AT: usize = 2;
/// The position of the number of entries.
const COUNT_AT: usize = 6;
const ENTRY_BYTES: usize = 46;

/// Whether a snapshot must reach stable storage. A lost or partial snapshot only makes the next startup slower.
#[derive(Clone, Copy)]
pub(super) enum Durability {
    /// A flush is scheduled.
    Flushed,
    Unflushed,
}

/// The offsets of the snapshots in a directory, ascending.
pub(super) fn list(disk: &dyn Disk, directory: &str) -> Result<Vec<i64>, DiskError> {
    Ok(disk
        .list(directory)?
        .iter()
        .filter_map(|name| offset_of(name, SNAPSHOT_SUFFIX))
        .collect())
}

/// Removes a snapshot without waiting for the disk. A power cut may bring the file back, but its offset is then above
/// the recovery point or below the log start offset, so the next start removes it again.
pub(super) fn remove(disk: &mut dyn Disk, directory: &str, offset: i64) -> Result<(), DiskError> {
    discard_file(disk, &segment_file(directory, offset, SNAPSHOT_SUFFIX))
}

/// Removes the stray snapshots, which are those that are not at a segment's base offset (`removeStraySnapshots`). The
/// newest one is kept if it lies in the last segment, because a clean shutdown writes its snapshot there.
pub(super) fn remove_stray(disk: &mut dyn Disk, directory: &str, segment_bases: &[i64]) -> Result<(), DiskError> {
    let mut strays = list(disk, directory)?;
    strays.retain(|offset| !segment_bases.contains(offset));

    for (i, &offset) in strays.iter().enumerate() {
        let is_newest = i + 1 == strays.len();
        let is_in_last_segment = segment_bases.last().is_none_or(|last_base| offset >= *last_base);
        let is_kept = is_newest && is_in_last_segment;
        if !is_kept {
            remove(disk, directory, offset)?;
        }
    }
    Ok(())
}

impl ProducerStates {
    /// Writes a snapshot at the current offset, unless one exists.
    pub(super) fn take_snapshot(
        &mut self,
        disk: &mut dyn Disk,
        directory: &str,
        durability: Durability,
    ) -> Result<(), DiskError> {
        if self.end_offset <= self.snapshot_offset {
            return Ok(());
        }

        let path = segment_file(directory, self.end_offset, SNAPSHOT_SUFFIX);
        let bytes = encode(self);
        let file = disk.open_or_create(&path)?;
        let written = overwrite(disk, file, &bytes, durability);

        disk.close(file);
        written?;

        self.snapshot_offset = self.end_offset;
        Ok(())
    }

    /// Loads the newest valid snapshot in (log start offset, log end offset], or resets to an empty state at the log
    /// start offset. Removes the snapshots outside that range and the corrupt ones that it meets, and skips expired
    /// producers.
    pub(super) fn truncate_and_reload(
        &mut self,
        disk: &mut dyn Disk,
        directory: &str,
        log_start_offset: i64,
        log_end_offset: i64,
        now_ms: i64,
        expiration_ms: i64,
    ) -> Result<(), DiskError> {
        self.clear();
        self.end_offset = log_start_offset;
        self.snapshot_offset = log_start_offset;

        let mut offsets = list(disk, directory)?;
        while let Some(offset) = offsets.pop() {
            let in_range = offset > log_start_offset && offset <= log_end_offset;
            let loaded = if in_range { load(disk, directory, offset)? } else { None };
            let Some(producers) = loaded else {
                remove(disk, directory, offset)?;
                continue;
            };

            for (producer_id, state) in producers {
                if !state.is_expired(now_ms, expiration_ms) {
                    self.insert(producer_id, state);
                }
            }
            self.end_offset = offset;
            self.snapshot_offset = offset;
            // Older snapshots are kept, except those at or below the log start offset.
            for &older in offsets.iter().filter(|older| **older <= log_start_offset) {
                remove(disk, directory, older)?;
            }
            break;
        }
        Ok(())
    }
}

fn overwrite(disk: &mut dyn Disk, file: FileId, bytes: &[u8], durability: Durability) -> Result<(), DiskError> {
    // Truncate only if needed: ext4 flushes a file that is closed after a truncation, even if it was already empty.
    if disk.len(file)? > 0 {
        disk.set_len(file, 0)?;
    }
    disk.append(file, &[bytes])?;

    match durability {
        Durability::Flushed => disk.flush_deferred(file),
        Durability::Unflushed => Ok(()),
    }
}

/// Reads the producers of a snapshot, or returns `None` if the file is missing or corrupt.
fn load(disk: &mut dyn Disk, directory: &str, offset: i64) -> Result<Option<Vec<(i64, ProducerState)>>, DiskError> {
    match read_file(disk, &segment_file(directory, offset, SNAPSHOT_SUFFIX)) {
        Ok(bytes) => Ok(decode(&bytes)),
        Err(DiskError::NotFound { .. }) => Ok(None),
        Err(error) => Err(error),
    }
}

fn encode(producers: &ProducerStates) -> Vec<u8> {
    let entries = producers.iter();
    let mut out = Vec::with_capacity(HEADER_BYTES + entries.len() * ENTRY_BYTES);
    out.extend_from_slice(&VERSION.to_be_bytes());
    // The CRC is filled in at the end.
    out.extend_from_slice(&[0; 4]);
    out.extend_from_slice(&(entries.len() as i32).to_be_bytes());

    for (producer_id, state) in entries {
        let newest = state.batches.back();
        out.extend_from_slice(&producer_id.to_be_bytes());
        out.extend_from_slice(&state.producer_epoch.to_be_bytes());
        out.extend_from_slice(&newest.map_or(-1, |batch| batch.last_sequence).to_be_bytes());
        out.extend_from_slice(&newest.map_or(-1, |batch| batch.last_offset).to_be_bytes());
        out.extend_from_slice(&newest.map_or(0, |batch| batch.offset_delta).to_be_bytes());
        out.extend_from_slice(&state.last_timestamp.to_be_bytes());
        out.extend_from_slice(&state.coordinator_epoch.to_be_bytes());
        out.extend_from_slice(&state.current_txn_first_offset.unwrap_or(-1).to_be_bytes());
    }

    let crc = crc32c::crc32c(&out[COUNT_AT..]);
    out[CRC_AT..COUNT_AT].copy_from_slice(&crc.to_be_bytes());
    out
}

pub(crate) fn decode(bytes: &[u8]) -> Option<Vec<(i64, ProducerState)>> {
    let (mut header, entries) = bytes.split_at_checked(HEADER_BYTES)?;
    let version = i16::from_be_bytes(take(&mut header)?);
    let crc = u32::from_be_bytes(take(&mut header)?);
    let count = i32::from_be_bytes(take(&mut header)?);

    let is_valid = version == VERSION
        && crc32c::crc32c(bytes.get(COUNT_AT..)?) == crc
        && i64::from(count) * ENTRY_BYTES as i64 == entries.len() as i64;
    if !is_valid {
        return None;
    }

    let (entries, _) = entries.as_chunks::<ENTRY_BYTES>();
    entries.iter().map(|entry| decode_entry(entry)).collect()
}

/// Decodes one producer's id and state.
fn decode_entry(mut entry: &[u8]) -> Option<(i64, ProducerState)> {
    let producer_id = i64::from_be_bytes(take(&mut entry)?);
    let producer_epoch = i16::from_be_bytes(take(&mut entry)?);
    let last_sequence = i32::from_be_bytes(take(&mut entry)?);
    let last_offset = i64::from_be_bytes(take(&mut entry)?);
    let offset_delta = i32::from_be_bytes(take(&mut entry)?);
    let timestamp = i64::from_be_bytes(take(&mut entry)?);
    let coordinator_epoch = i32::from_be_bytes(take(&mut entry)?);
    let txn_first_offset = i64::from_be_bytes(take(&mut entry)?);

    // An offset of −1 means that the producer has no open transaction, or no batch.
    let newest = BatchMetadata { last_sequence, last_offset, offset_delta, timestamp };
    let state = ProducerState {
        producer_epoch,
        coordinator_epoch,
        last_timestamp: timestamp,
        current_txn_first_offset: (txn_first_offset >= 0).then_some(txn_first_offset),
        batches: if last_offset >= 0 { [newest].into() } else { Default::default() },
    };
    Some((producer_id, state))
}

/// Takes the next field off the front of `bytes`.
fn take<const N: usize>(bytes: &mut &[u8]) -> Option<[u8; N]> {
    let (field, rest) = bytes.split_first_chunk()?;
    *bytes = rest;
    Some(*field)
}
