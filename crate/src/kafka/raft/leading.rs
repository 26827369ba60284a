//! The leader side of replication: serves fetches, detects log divergence and advances the high watermark.

use bytes::Bytes;

use crate::protocol::disk::Disk;
use crate::protocol::node::{At, Duration, Instant};
use crate::protocol::wire::messages::fetch::{
    EpochEndOffset, FetchPartition, FetchRequest, FetchResponse, FetchableTopicResponse, LeaderIdAndEpoch,
    NodeEndpoint, PartitionData, SnapshotId,
};
use crate::protocol::wire::messages::quorum::{CurrentLeader, UpdateRaftVoterRequest, UpdateRaftVoterResponse};
use crate::protocol::wire::{ErrorCode, Records, RequestFrame, Uuid};

use super::election::ReplicaKey;
use super::log::Divergence;
use super::roles::Role;
use super::{METADATA_TOPIC, Quorum, QuorumError};

/// The first version of Fetch that has the replica id in `replica_state` (KIP-903).
const FIRST_WITH_REPLICA_STATE: i16 = 15;
/// The first version of Fetch whose response includes the leader's endpoint (KIP-853).
const FIRST_WITH_LEADER_NODE: i16 = 17;

/// A fetch that waits for new records or a new high watermark.
#[derive(Debug, Clone)]
pub(super) struct WaitingFetch {
    token: u64,
    request: RequestFrame,
    replica: ReplicaKey,
    partition: FetchPartition,
    bytes_max: i32,
    /// When `max_wait_ms` expires.
    pub due: Instant,
}

impl WaitingFetch {
    pub(crate) fn offset(&self) -> i64 {
        self.partition.fetch_offset
    }
}

pub(super) enum FetchOutcome {
    /// The response frame. `None` closes the connection.
    Respond(Option<Bytes>),
    /// The fetch waits for records, or for the high watermark to advance.
    Wait,
}

/// The error, the records or the divergence to return in a Fetch response.
#[derive(Debug, Default)]
struct FetchResult {
    error: ErrorCode,
    records: Records,
    divergence: Option<Divergence>,
}

impl FetchResult {
    fn empty(error: ErrorCode) -> FetchResult {
        FetchResult { error, ..Default::default() }
    }
}

impl Quorum {
    /// Validates a request that only the leader can serve (`KafkaRaftClient.validateLeaderOnlyRequest`).
    pub(super) fn check_leader(&self, epoch: i32) -> Result<(), ErrorCode> {
        if epoch < self.election.epoch {
            Err(ErrorCode::FENCED_LEADER_EPOCH)
        } else if epoch > self.election.epoch {
            Err(ErrorCode::UNKNOWN_LEADER_EPOCH)
        } else if !matches!(self.role, Role::Leader(_)) {
            Err(ErrorCode::NOT_LEADER_OR_FOLLOWER)
        } else {
            Ok(())
        }
    }

    /// Handles Fetch. It responds at once if there is an error, a divergence, records or a newer high watermark for the
    /// replica. Otherwise the fetch waits for up to `max_wait_ms`.
    pub(super) fn handle_fetch(
        &mut self,
        disk: &mut dyn Disk,
        at: At,
        token: u64,
        request: &RequestFrame,
    ) -> Result<FetchOutcome, QuorumError> {
        let Some(body) = request.read::<FetchRequest>() else { return Ok(FetchOutcome::Respond(None)) };
        let reject = |error: ErrorCode| {
            let response = FetchResponse { error_code: error.0, ..Default::default() };
            Ok(FetchOutcome::Respond(request.response(&response)))
        };
        if !self.has_valid_cluster_id(body.cluster_id.as_ref()) {
            return reject(ErrorCode::INCONSISTENT_CLUSTER_ID);
        }

        let partition = match &body.topics[..] {
            [topic] if topic.topic_id == Uuid::METADATA_TOPIC => match &topic.partitions[..] {
                [partition] if partition.partition == 0 => partition.clone(),
                _ => return reject(ErrorCode::INVALID_REQUEST),
            },
            _ => return reject(ErrorCode::INVALID_REQUEST),
        };

        let is_valid = body.max_wait_ms >= 0
            && partition.fetch_offset >= 0
            && (0..=partition.current_leader_epoch).contains(&partition.last_fetched_epoch);
        if !is_valid {
            let invalid = FetchResult::empty(ErrorCode::INVALID_REQUEST);
            return Ok(FetchOutcome::Respond(self.fetch_response(request, invalid)));
        }

        let replica = ReplicaKey {
            id: if request.version() >= FIRST_WITH_REPLICA_STATE {
                body.replica_state.replica_id
            } else {
                body.replica_id
            },
            directory_id: partition.replica_directory_id,
        };
        let due = at.now.mono + Duration::from_ms(body.max_wait_ms.unsigned_abs().into());
        let replica_high_watermark = partition.high_watermark;
        let fetch =
            WaitingFetch { token, request: request.clone(), replica, partition, bytes_max: body.max_bytes, due };

        let found = self.try_fetch(disk, at, &fetch)?;
        let can_respond = found.error != ErrorCode::NONE
            || found.records.size_in_bytes() > 0
            || found.divergence.is_some()
            || replica_high_watermark < self.high_watermark.unwrap_or(-1);
        if can_respond || body.max_wait_ms == 0 {
            return Ok(FetchOutcome::Respond(self.fetch_response(request, found)));
        }

        self.waiting.push(fetch);
        Ok(FetchOutcome::Wait)
    }

    /// Reads the records for a fetch and updates the replica's progress, which may advance the high watermark.
    fn try_fetch(&mut self, disk: &mut dyn Disk, at: At, fetch: &WaitingFetch) -> Result<FetchResult, QuorumError> {
        if let Err(error) = self.check_leader(fetch.partition.current_leader_epoch) {
            return Ok(FetchResult::empty(error));
        }

        let offset = fetch.offset();
        let divergence = self.log.find_divergence(offset, fetch.partition.last_fetched_epoch);
        // The fetch offset of a diverging log must not count towards the high watermark.
        if divergence.is_some() {
            return Ok(FetchResult { divergence, ..Default::default() });
        }

        let records = self.log.read(disk, offset, fetch.bytes_max)?;
        let end_offset = self.log.end_offset();
        // A negative id is a client, not a replica.
        if let Role::Leader(leadership) = &mut self.role
            && fetch.replica.id >= 0
            && fetch.replica.id != self.config.node_id
        {
            leadership.record_fetch(&self.config, fetch.replica, offset, end_offset, at);
            self.advance_high_watermark(disk, at)?;
        }
        Ok(FetchResult { records, ..Default::default() })
    }

    fn fetch_response(&self, request: &RequestFrame, found: FetchResult) -> Option<Bytes> {
        let leader_id = self.election.leader.unwrap_or(-1);
        let high_watermark = if found.error == ErrorCode::NONE { self.high_watermark } else { None };
        let mut diverging_epoch = EpochEndOffset::default();
        let mut snapshot_id = SnapshotId::default();
        match found.divergence {
            Some(Divergence::Epoch(end)) => {
                diverging_epoch.epoch = end.epoch;
                diverging_epoch.end_offset = end.end_offset;
            }
            Some(Divergence::Snapshot(snapshot)) => {
                snapshot_id.epoch = snapshot.epoch;
                snapshot_id.end_offset = snapshot.end_offset;
            }
            None => {}
        }

        let partition = PartitionData {
            error_code: found.error.0,
            high_watermark: high_watermark.unwrap_or(-1),
            log_start_offset: self.log.start_offset(),
            diverging_epoch,
            snapshot_id,
            current_leader: LeaderIdAndEpoch { leader_id, leader_epoch: self.election.epoch, ..Default::default() },
            records: Some(found.records),
            ..Default::default()
        };

        let topic = FetchableTopicResponse {
            topic: METADATA_TOPIC.to_string(),
            topic_id: Uuid::METADATA_TOPIC,
            partitions: vec![partition],
            ..Default::default()
        };
        let nodes = if request.version() >= FIRST_WITH_LEADER_NODE { self.leader_nodes() } else { Vec::new() };
        let node_endpoints = nodes.into_iter().map(|node| NodeEndpoint {
            node_id: node.node_id,
            host: node.host,
            port: i32::from(node.port),
            ..Default::default()
        });
        request.response(&FetchResponse {
            responses: vec![topic],
            node_endpoints: node_endpoints.collect(),
            ..Default::default()
        })
    }

    /// Completes the waiting fetches that match `are_due` with the available records.
    pub(super) fn complete_fetches(
        &mut self,
        disk: &mut dyn Disk,
        at: At,
        are_due: impl Fn(&WaitingFetch) -> bool,
    ) -> Result<(), QuorumError> {
        let due: Vec<WaitingFetch> = self.waiting.extract_if(.., |fetch| are_due(fetch)).collect();
        for fetch in due {
            let found = self.try_fetch(disk, at, &fetch)?;
            let frame = self.fetch_response(&fetch.request, found);
            self.answers.push_back((fetch.token, frame));
        }
        Ok(())
    }

    /// Completes the expired fetches with no records.
    pub(super) fn expire_fetches(&mut self, now: Instant) {
        self.complete_fetches_empty(ErrorCode::NONE, |fetch| fetch.due <= now);
    }

    /// Fails all waiting fetches with NOT_LEADER_OR_FOLLOWER.
    pub(super) fn fail_fetches(&mut self) {
        self.complete_fetches_empty(ErrorCode::NOT_LEADER_OR_FOLLOWER, |_| true);
    }

    fn complete_fetches_empty(&mut self, error: ErrorCode, are_due: impl Fn(&WaitingFetch) -> bool) {
        let due: Vec<WaitingFetch> = self.waiting.extract_if(.., |fetch| are_due(fetch)).collect();
        for fetch in due {
            let frame = self.fetch_response(&fetch.request, FetchResult::empty(error));
            self.answers.push_back((fetch.token, frame));
        }
    }

    /// Counts the leader's flushed offset towards the high watermark, like a follower's fetch offset.
    pub(super) fn on_log_flushed(&mut self, disk: &mut dyn Disk, at: At) -> Result<(), QuorumError> {
        if let Role::Leader(leadership) = &mut self.role {
            leadership.record_flush(self.log.flushed_offset(), at.event);
            self.advance_high_watermark(disk, at)?;
        }
        Ok(())
    }

    /// Commits what a majority has flushed, provided that it includes a record of the current epoch.
    fn advance_high_watermark(&mut self, disk: &mut dyn Disk, at: At) -> Result<(), QuorumError> {
        let Role::Leader(leadership) = &self.role else { return Ok(()) };
        let reached = leadership.reached_by_majority();
        if reached <= leadership.epoch_start_offset || self.high_watermark.is_some_and(|known| reached <= known) {
            return Ok(());
        }

        let caught_up = leadership.voters().filter(|replica| replica.end_offset >= reached);
        let causes = caught_up.map(|replica| replica.reached_in).collect();
        self.high_watermark = Some(reached);
        self.commit(reached, causes);
        self.activate();
        // Send the new high watermark now, so that followers can apply the committed records.
        self.complete_fetches(disk, at, |_| true)
    }

    /// Handles UpdateRaftVoter. In a static quorum it only counts for the check-quorum timer (`UpdateVoterHandler`).
    pub(super) fn handle_update_voter(
        &mut self,
        now: Instant,
        request: &UpdateRaftVoterRequest,
    ) -> UpdateRaftVoterResponse {
        let error = self.update_voter(now, request).err().unwrap_or(ErrorCode::NONE);
        let node = self.leader_nodes().pop().unwrap_or_default();
        UpdateRaftVoterResponse {
            error_code: error.0,
            current_leader: CurrentLeader {
                leader_id: self.election.leader.unwrap_or(-1),
                leader_epoch: self.election.epoch,
                host: node.host,
                port: i32::from(node.port),
                ..Default::default()
            },
            ..Default::default()
        }
    }

    fn update_voter(&mut self, now: Instant, request: &UpdateRaftVoterRequest) -> Result<(), ErrorCode> {
        if !self.has_valid_cluster_id(request.cluster_id.as_ref()) {
            return Err(ErrorCode::INCONSISTENT_CLUSTER_ID);
        }
        self.check_leader(request.current_leader_epoch)?;

        let versions = &request.k_raft_version_feature;
        let is_valid = request.voter_id >= 0
            && !request.voter_directory_id.is_zero()
            && request.listeners.iter().any(|listener| listener.name == self.config.listener_name)
            // A static quorum has `kraft.version` 0.
            && versions.min_supported_version == 0
            && versions.max_supported_version >= 0;
        if !is_valid {
            return Err(ErrorCode::INVALID_REQUEST);
        }

        // A new leader has no high watermark until it has committed a record of its epoch.
        if self.high_watermark.is_none() {
            return Err(ErrorCode::REQUEST_TIMED_OUT);
        }
        if !self.config.voters.contains_key(&request.voter_id) {
            return Err(ErrorCode::VOTER_NOT_FOUND);
        }

        if let Role::Leader(leadership) = &mut self.role {
            leadership.record_voter_contact(&self.config, request.voter_id, now);
        }
        Ok(())
    }
}
