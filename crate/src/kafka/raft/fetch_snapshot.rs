//! FetchSnapshot, leader and follower side: downloads a snapshot from the leader in chunks (KIP-630).

use std::sync::Arc;

use bytes::Bytes;

use crate::kafka::metadata::MetadataRecord;
use crate::protocol::disk::Disk;
use crate::protocol::node::{Instant, Now};
use crate::protocol::wire::messages::fetch::SnapshotId;
use crate::protocol::wire::messages::quorum::{
    AskedSnapshot, AskedSnapshots, FetchSnapshotRequest, FetchSnapshotResponse, PartitionSnapshot, SnapshotLeader,
    TopicSnapshots,
};
use crate::protocol::wire::{ErrorCode, Records, RequestFrame};

use super::log::MetadataLog;
use super::messages::{QuorumRequest, metadata_partition, read_response};
use super::roles::Role;
use super::snapshots::{Snapshot, decode_snapshot};
use super::{METADATA_TOPIC, Quorum, QuorumError};

/// A partially downloaded snapshot.
#[derive(Debug, Clone)]
pub(super) struct SnapshotDownload {
    snapshot: Snapshot,
    bytes: Vec<u8>,
}

/// A chunk of a snapshot file, with the size of the whole file.
struct Chunk {
    size: i64,
    records: Records,
}

fn wire_id(snapshot: Snapshot) -> SnapshotId {
    SnapshotId { end_offset: snapshot.end_offset, epoch: snapshot.epoch, ..Default::default() }
}

impl Quorum {
    /// Returns a chunk of a snapshot. The request counts for the check-quorum timer, because a follower sends no Fetch
    /// while it downloads.
    pub(super) fn handle_fetch_snapshot(
        &mut self,
        disk: &mut dyn Disk,
        now: Instant,
        request: &RequestFrame,
    ) -> Result<Option<Bytes>, QuorumError> {
        let Some(body) = request.read::<FetchSnapshotRequest>() else { return Ok(None) };
        let reject = |error: ErrorCode| {
            Ok(request.response(&FetchSnapshotResponse { error_code: error.0, ..Default::default() }))
        };
        if !self.has_valid_cluster_id(body.cluster_id.as_ref()) {
            return reject(ErrorCode::INCONSISTENT_CLUSTER_ID);
        }
        let Some(requested) = metadata_partition!(body.topics, name, partition) else {
            return reject(ErrorCode::INVALID_REQUEST);
        };

        let snapshot = Snapshot { end_offset: requested.snapshot_id.end_offset, epoch: requested.snapshot_id.epoch };
        let found = match self.check_leader(requested.current_leader_epoch) {
            Ok(()) => self.read_chunk(disk, snapshot, requested.position, body.max_bytes)?,
            Err(error) => Err(error),
        };

        let mut partition = PartitionSnapshot {
            snapshot_id: wire_id(Snapshot { end_offset: 0, epoch: 0 }),
            current_leader: SnapshotLeader {
                leader_id: self.election.leader.unwrap_or(-1),
                leader_epoch: self.election.epoch,
                ..Default::default()
            },
            ..Default::default()
        };
        match found {
            Ok(Chunk { size, records }) => {
                partition.snapshot_id = wire_id(snapshot);
                partition.size = size;
                partition.position = requested.position;
                partition.unaligned_records = records;
                if let Role::Leader(leadership) = &mut self.role {
                    leadership.record_voter_contact(&self.config, body.replica_id, now);
                }
            }
            Err(error) => partition.error_code = error.0,
        }

        let topic =
            TopicSnapshots { name: METADATA_TOPIC.to_string(), partitions: vec![partition], ..Default::default() };
        let node_endpoints = self.leader_nodes();
        Ok(request.response(&FetchSnapshotResponse { topics: vec![topic], node_endpoints, ..Default::default() }))
    }

    /// Reads a chunk of a snapshot. The outer error is fatal for this node; the inner one goes into the response.
    fn read_chunk(
        &self,
        disk: &mut dyn Disk,
        snapshot: Snapshot,
        position: i64,
        bytes_max: i32,
    ) -> Result<Result<Chunk, ErrorCode>, QuorumError> {
        let at = u64::try_from(position).unwrap_or(u64::MAX);
        let found = self
            .log
            .read_snapshot_chunk(disk, snapshot, at, u64::try_from(bytes_max).unwrap_or_default())?;
        Ok(match found {
            None => Err(ErrorCode::SNAPSHOT_NOT_FOUND),
            Some(chunk) if !(0..chunk.size).contains(&position) => Err(ErrorCode::POSITION_OUT_OF_RANGE),
            Some(chunk) => Ok(chunk),
        })
    }

    /// Starts a download because the leader sent a snapshot id instead of records. Returns false if the snapshot is
    /// invalid or does not extend past the committed offset.
    pub(super) fn start_snapshot_download(&mut self, id: &SnapshotId) -> bool {
        let snapshot = Snapshot { end_offset: id.end_offset, epoch: id.epoch };
        let is_newer = snapshot.end_offset > self.committed && snapshot.epoch >= 0;
        if let Role::Follower(following) = &mut self.role {
            following.download = is_newer.then_some(SnapshotDownload { snapshot, bytes: Vec::new() });
        }
        is_newer
    }

    pub(super) fn fetch_snapshot_request(&self) -> Option<QuorumRequest> {
        let Role::Follower(following) = &self.role else { return None };
        let SnapshotDownload { snapshot, bytes } = following.download.as_ref()?;
        let partition = AskedSnapshot {
            current_leader_epoch: self.election.epoch,
            snapshot_id: wire_id(*snapshot),
            position: bytes.len() as i64,
            replica_directory_id: self.config.directory_id,
            ..Default::default()
        };
        let topic =
            AskedSnapshots { name: METADATA_TOPIC.to_string(), partitions: vec![partition], ..Default::default() };
        Some(QuorumRequest::FetchSnapshot(FetchSnapshotRequest {
            cluster_id: Some(self.config.cluster_id.clone()),
            replica_id: self.config.node_id,
            max_bytes: self.config.fetch_snapshot_max_bytes,
            topics: vec![topic],
            ..Default::default()
        }))
    }

    /// Handles a chunk. After the last one, the log restarts at the snapshot's end offset. Returns whether the next
    /// request may be sent without backoff.
    pub(super) fn handle_fetch_snapshot_response(
        &mut self,
        disk: &mut dyn Disk,
        now: Now,
        frame: &Bytes,
    ) -> Result<bool, QuorumError> {
        let Some((body, status)) = read_response::<FetchSnapshotResponse>(frame) else { return Ok(false) };
        // SNAPSHOT_NOT_FOUND must get past the common handling, so that the download is abandoned below.
        let is_deleted = status.error == ErrorCode::SNAPSHOT_NOT_FOUND;
        if let Some(skip_backoff) = self.handle_common_response(now.mono, status)
            && !is_deleted
        {
            return Ok(skip_backoff);
        }

        let Role::Follower(following) = &mut self.role else { return Ok(true) };
        // The download is taken out, and is put back only if more chunks must follow. Any other return ends it.
        let Some(mut download) = following.download.take() else { return Ok(true) };
        let Some(chunk) = metadata_partition!(body.topics, name, index) else { return Ok(false) };
        let is_next = chunk.snapshot_id == wire_id(download.snapshot) && chunk.position == download.bytes.len() as i64;
        let records = chunk.unaligned_records.to_bytes()?;
        // The leader deleted the snapshot or sent an unexpected chunk. Abandon the download and go back to Fetch.
        if is_deleted || !is_next || records.is_empty() {
            return Ok(false);
        }

        following.record_successful_fetch(&self.config, now.mono);
        download.bytes.extend_from_slice(&records);
        if (download.bytes.len() as i64) < chunk.size {
            following.download = Some(download);
            return Ok(true);
        }

        let SnapshotDownload { snapshot, bytes } = download;
        let restarted = self
            .log
            .restart_at_snapshot(disk, snapshot, bytes.into(), now.wall_ms)?;
        let Some(records) = restarted else { return Ok(false) };
        self.load_snapshot(snapshot.end_offset, records);
        Ok(true)
    }
}

impl MetadataLog {
    /// Reads from `position`; `None` if the snapshot does not exist.
    fn read_snapshot_chunk(
        &self,
        disk: &mut dyn Disk,
        snapshot: Snapshot,
        position: u64,
        bytes_max: u64,
    ) -> Result<Option<Chunk>, QuorumError> {
        if !self.snapshots.contains(&snapshot) {
            return Ok(None);
        }
        let file = disk.open_existing(&snapshot.path())?;
        let size = disk.len(file)?;
        let records = disk.slice(file, position, bytes_max.min(size.saturating_sub(position)));
        disk.close(file);
        Ok(Some(Chunk { size: size as i64, records: records? }))
    }

    /// Replaces the log with a downloaded snapshot. Returns its records, or `None` if it is corrupt.
    fn restart_at_snapshot(
        &mut self,
        disk: &mut dyn Disk,
        snapshot: Snapshot,
        bytes: Bytes,
        now_ms: i64,
    ) -> Result<Option<Vec<Arc<MetadataRecord>>>, QuorumError> {
        let Ok(records) = decode_snapshot(bytes.clone(), snapshot.end_offset) else { return Ok(None) };
        // Store the snapshot first: after a crash between the two steps, `open` completes the truncation.
        disk.replace(&snapshot.path(), &bytes)?;
        self.restart_at(disk, snapshot.end_offset, now_ms)?;
        for old in std::mem::replace(&mut self.snapshots, vec![snapshot]) {
            if old != snapshot {
                disk.remove(&old.path())?;
            }
        }
        Ok(Some(records))
    }
}
