//! Copying a snapshot from the leader, piece by piece: both sides of FetchSnapshot (KIP-630).

use std::sync::Arc;

use bytes::Bytes;

use crate::disk::Disk;
use crate::metadata::MetadataRecord;
use crate::node::{Instant, Now};
use crate::wire::messages::fetch::SnapshotId;
use crate::wire::messages::quorum::{
    AskedSnapshot, AskedSnapshots, FetchSnapshotRequest, FetchSnapshotResponse, PartitionSnapshot, SnapshotLeader,
    TopicSnapshots,
};
use crate::wire::{ErrorCode, Records, RequestFrame};

use super::log::MetadataLog;
use super::messages::{QuorumRequest, metadata_partition, read_answer};
use super::roles::Role;
use super::snapshots::{Snapshot, decode_snapshot};
use super::{METADATA_TOPIC, Quorum, QuorumError};

/// A snapshot as far as it was copied.
#[derive(Debug, Clone)]
pub(super) struct SnapshotDownload {
    snapshot: Snapshot,
    bytes: Vec<u8>,
}

/// A part of a snapshot's file.
struct Piece {
    size: i64,
    records: Records,
}

fn wire_id(snapshot: Snapshot) -> SnapshotId {
    SnapshotId { end_offset: snapshot.end_offset, epoch: snapshot.epoch, ..Default::default() }
}

impl Quorum {
    /// The leader gives a piece of a snapshot. Who copies one follows, even if it fetches no records for a while.
    pub(super) fn take_fetch_snapshot(
        &mut self,
        disk: &mut dyn Disk,
        now: Instant,
        request: &RequestFrame,
    ) -> Result<Option<Bytes>, QuorumError> {
        let Some(body) = request.read::<FetchSnapshotRequest>() else { return Ok(None) };
        let refused = |error: ErrorCode| {
            Ok(request.response(&FetchSnapshotResponse { error_code: error.0, ..Default::default() }))
        };
        if !self.is_ours(body.cluster_id.as_ref()) {
            return refused(ErrorCode::INCONSISTENT_CLUSTER_ID);
        }
        let Some(asked) = metadata_partition!(body.topics, name, partition) else {
            return refused(ErrorCode::INVALID_REQUEST);
        };
        let snapshot = Snapshot { end_offset: asked.snapshot_id.end_offset, epoch: asked.snapshot_id.epoch };
        let found = match self.check_leader(asked.current_leader_epoch) {
            Ok(()) => self.piece(disk, snapshot, asked.position, body.max_bytes)?,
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
            Ok(Piece { size, records }) => {
                partition.snapshot_id = wire_id(snapshot);
                partition.size = size;
                partition.position = asked.position;
                partition.unaligned_records = records;
                if let Role::Leader(leadership) = &mut self.role {
                    leadership.heard_from(&self.config, body.replica_id, now);
                }
            }
            Err(error) => partition.error_code = error.0,
        }
        let topic =
            TopicSnapshots { name: METADATA_TOPIC.to_string(), partitions: vec![partition], ..Default::default() };
        let node_endpoints = self.leader_nodes();
        Ok(request.response(&FetchSnapshotResponse { topics: vec![topic], node_endpoints, ..Default::default() }))
    }

    fn piece(
        &self,
        disk: &mut dyn Disk,
        snapshot: Snapshot,
        position: i64,
        bytes_max: i32,
    ) -> Result<Result<Piece, ErrorCode>, QuorumError> {
        let at = u64::try_from(position).unwrap_or(u64::MAX);
        let found = self.log.snapshot_piece(disk, snapshot, at, u64::try_from(bytes_max).unwrap_or_default())?;
        Ok(match found {
            None => Err(ErrorCode::SNAPSHOT_NOT_FOUND),
            Some(piece) if !(0..piece.size).contains(&position) => Err(ErrorCode::POSITION_OUT_OF_RANGE),
            Some(piece) => Ok(piece),
        })
    }

    /// The leader's log does not reach back to where this one ends. Tells whether there is something to copy.
    pub(super) fn copy_snapshot(&mut self, id: &SnapshotId) -> bool {
        let snapshot = Snapshot { end_offset: id.end_offset, epoch: id.epoch };
        let is_news = snapshot.end_offset > self.committed && snapshot.epoch >= 0;
        if let Role::Follower(following) = &mut self.role {
            following.download = is_news.then_some(SnapshotDownload { snapshot, bytes: Vec::new() });
        }
        is_news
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

    /// A piece has come. Once all are there, the log begins anew behind them. Tells whether to ask on at once.
    pub(super) fn snapshot_fetched(
        &mut self,
        disk: &mut dyn Disk,
        now: Now,
        frame: &Bytes,
    ) -> Result<bool, QuorumError> {
        let Some((body, told)) = read_answer::<FetchSnapshotResponse>(frame) else { return Ok(false) };
        let is_gone = told.error == ErrorCode::SNAPSHOT_NOT_FOUND;
        if let Some(again) = self.heed(now.mono, told)
            && !is_gone
        {
            return Ok(again);
        }
        let Role::Follower(following) = &mut self.role else { return Ok(true) };
        let Some(mut download) = following.download.take() else { return Ok(true) };
        let Some(piece) = metadata_partition!(body.topics, name, index) else { return Ok(false) };
        let is_next = piece.snapshot_id == wire_id(download.snapshot) && piece.position == download.bytes.len() as i64;
        let records = piece.unaligned_records.to_bytes()?;
        // The leader has removed it, or speaks of another: the next fetch tells what to do.
        if is_gone || !is_next || records.is_empty() {
            return Ok(false);
        }
        following.has_heard(&self.config, now.mono);
        download.bytes.extend_from_slice(&records);
        if (download.bytes.len() as i64) < piece.size {
            following.download = Some(download);
            return Ok(true);
        }
        let SnapshotDownload { snapshot, bytes } = download;
        let Some(records) = self.log.restart_at_snapshot(disk, snapshot, bytes.into(), now.wall_ms)? else {
            return Ok(false);
        };
        self.begin_with(snapshot.end_offset, records);
        Ok(true)
    }
}

impl MetadataLog {
    /// Bytes from `position` on; `None` if there is no such snapshot.
    fn snapshot_piece(
        &self,
        disk: &mut dyn Disk,
        snapshot: Snapshot,
        position: u64,
        bytes_max: u64,
    ) -> Result<Option<Piece>, QuorumError> {
        if !self.snapshots.contains(&snapshot) {
            return Ok(None);
        }
        let file = disk.open(&snapshot.path(), false)?;
        let size = disk.len(file)?;
        let records = disk.slice(file, position, bytes_max.min(size.saturating_sub(position)));
        disk.close(file);
        Ok(Some(Piece { size: size as i64, records: records? }))
    }

    /// Takes the place of a log that ends before it. Gives its records, or nothing if its bytes are not as they should be.
    fn restart_at_snapshot(
        &mut self,
        disk: &mut dyn Disk,
        snapshot: Snapshot,
        bytes: Bytes,
        now_ms: i64,
    ) -> Result<Option<Vec<Arc<MetadataRecord>>>, QuorumError> {
        let Ok(records) = decode_snapshot(bytes.clone(), snapshot.end_offset) else { return Ok(None) };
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
