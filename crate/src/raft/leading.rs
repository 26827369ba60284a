//! What a leader does for those who copy its log: batches, the high watermark, and where logs parted.

use bytes::Bytes;

use crate::disk::Disk;
use crate::node::{At, Duration, Instant};
use crate::wire::messages::fetch::{
    EpochEndOffset, FetchPartition, FetchRequest, FetchResponse, FetchableTopicResponse, LeaderIdAndEpoch,
    NodeEndpoint, PartitionData, SnapshotId,
};
use crate::wire::messages::quorum::{CurrentLeader, UpdateRaftVoterRequest, UpdateRaftVoterResponse};
use crate::wire::{ErrorCode, Records, RequestFrame, Uuid};

use super::election::ReplicaKey;
use super::log::Parted;
use super::roles::Role;
use super::{METADATA_TOPIC, Quorum, QuorumError};

/// The first version of Fetch in which the quorum says where its leader can be reached (KIP-853).
const FIRST_WITH_LEADER_NODE: i16 = 17;

/// A fetch that has nothing to give yet.
#[derive(Debug, Clone)]
pub(super) struct WaitingFetch {
    token: u64,
    request: RequestFrame,
    replica: ReplicaKey,
    partition: FetchPartition,
    bytes_max: i32,
    /// When it is answered in any case.
    pub due: Instant,
}

impl WaitingFetch {
    pub fn offset(&self) -> i64 {
        self.partition.fetch_offset
    }
}

/// What a fetch is answered with, beside the high watermark and who leads.
#[derive(Debug, Default)]
struct Found {
    records: Records,
    parted: Option<Parted>,
}

impl Quorum {
    /// What is wrong with a request that only a leader can serve (`KafkaRaftClient.validateLeaderOnlyRequest`).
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

    /// Gives the answer, or nothing if the fetch waits: for records, or for the high watermark to move.
    pub(super) fn take_fetch(
        &mut self,
        disk: &mut dyn Disk,
        at: At,
        token: u64,
        request: &RequestFrame,
    ) -> Result<Option<Option<Bytes>>, QuorumError> {
        let Some(body) = request.read::<FetchRequest>() else { return Ok(Some(None)) };
        let refused =
            |error: ErrorCode| Ok(Some(request.response(&FetchResponse { error_code: error.0, ..Default::default() })));
        if !self.is_ours(body.cluster_id.as_ref()) {
            return refused(ErrorCode::INCONSISTENT_CLUSTER_ID);
        }
        let partition = match &body.topics[..] {
            [topic] if topic.topic_id == Uuid::METADATA_TOPIC => match &topic.partitions[..] {
                [partition] if partition.partition == 0 => partition.clone(),
                _ => return refused(ErrorCode::INVALID_REQUEST),
            },
            _ => return refused(ErrorCode::INVALID_REQUEST),
        };
        let is_possible = body.max_wait_ms >= 0
            && partition.fetch_offset >= 0
            && (0..=partition.current_leader_epoch).contains(&partition.last_fetched_epoch);
        if !is_possible {
            return Ok(Some(self.fetch_response(request, ErrorCode::INVALID_REQUEST, Found::default())));
        }
        let replica = ReplicaKey {
            id: if request.version() >= 15 { body.replica_state.replica_id } else { body.replica_id },
            directory_id: partition.replica_directory_id,
        };
        let due = at.now.mono + Duration::from_ms(body.max_wait_ms.unsigned_abs().into());
        let known = partition.high_watermark;
        let fetch =
            WaitingFetch { token, request: request.clone(), replica, partition, bytes_max: body.max_bytes, due };
        let (error, found) = match self.find(disk, at, &fetch)? {
            Ok(found) => (ErrorCode::NONE, found),
            Err(error) => (error, Found::default()),
        };
        let has_news = error != ErrorCode::NONE
            || found.records.size_in_bytes() > 0
            || found.parted.is_some()
            || known < self.high_watermark.unwrap_or(-1);
        if has_news || body.max_wait_ms == 0 {
            return Ok(Some(self.fetch_response(request, error, found)));
        }
        self.waiting.push(fetch);
        Ok(None)
    }

    /// Looks up what a fetch asks for. Whoever asks has all that comes before, which may commit something.
    fn find(
        &mut self,
        disk: &mut dyn Disk,
        at: At,
        fetch: &WaitingFetch,
    ) -> Result<Result<Found, ErrorCode>, QuorumError> {
        if let Err(error) = self.check_leader(fetch.partition.current_leader_epoch) {
            return Ok(Err(error));
        }
        let offset = fetch.offset();
        let parted = self.log.compare(offset, fetch.partition.last_fetched_epoch);
        if parted.is_some() {
            return Ok(Ok(Found { parted, ..Default::default() }));
        }
        let records = self.log.read(disk, offset, fetch.bytes_max)?;
        let end_offset = self.log.end_offset();
        // A negative id is nobody's replica.
        if let Role::Leader(leadership) = &mut self.role
            && fetch.replica.id >= 0
            && fetch.replica.id != self.config.node_id
        {
            leadership.fetched(&self.config, fetch.replica, offset, end_offset, at);
            self.advance_high_watermark(disk, at)?;
        }
        Ok(Ok(Found { records, parted: None }))
    }

    fn fetch_response(&self, request: &RequestFrame, error: ErrorCode, found: Found) -> Option<Bytes> {
        let leader_id = self.election.leader.unwrap_or(-1);
        let high_watermark = self.high_watermark.filter(|_| error == ErrorCode::NONE);
        let (mut diverging_epoch, mut snapshot_id) = (EpochEndOffset::default(), SnapshotId::default());
        match found.parted {
            Some(Parted::At(end)) => (diverging_epoch.epoch, diverging_epoch.end_offset) = (end.epoch, end.end_offset),
            Some(Parted::Before(snapshot)) => {
                (snapshot_id.epoch, snapshot_id.end_offset) = (snapshot.epoch, snapshot.end_offset);
            }
            None => {}
        }
        let partition = PartitionData {
            error_code: error.0,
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

    /// Answers the waiting fetches that `are_due`, with what there is.
    pub(super) fn answer_fetches(
        &mut self,
        disk: &mut dyn Disk,
        at: At,
        are_due: impl Fn(&WaitingFetch) -> bool,
    ) -> Result<(), QuorumError> {
        let (due, waiting) = std::mem::take(&mut self.waiting).into_iter().partition(are_due);
        self.waiting = waiting;
        let due: Vec<WaitingFetch> = due;
        for fetch in due {
            let (error, found) = match self.find(disk, at, &fetch)? {
                Ok(found) => (ErrorCode::NONE, found),
                Err(error) => (error, Found::default()),
            };
            let frame = self.fetch_response(&fetch.request, error, found);
            self.answers.push_back((fetch.token, frame));
        }
        Ok(())
    }

    /// Answers the fetches whose time is over: there was nothing to give.
    pub(super) fn end_fetches(&mut self, now: Instant) {
        self.end_fetches_with(ErrorCode::NONE, |fetch| fetch.due <= now);
    }

    /// This node leads no longer: whoever waits must look for another leader.
    pub(super) fn refuse_fetches(&mut self) {
        self.end_fetches_with(ErrorCode::NOT_LEADER_OR_FOLLOWER, |_| true);
    }

    fn end_fetches_with(&mut self, error: ErrorCode, are_due: impl Fn(&WaitingFetch) -> bool) {
        for fetch in std::mem::take(&mut self.waiting) {
            if are_due(&fetch) {
                let frame = self.fetch_response(&fetch.request, error, Found::default());
                self.answers.push_back((fetch.token, frame));
            } else {
                self.waiting.push(fetch);
            }
        }
    }

    /// This node's own log is on stable storage: it counts like a follower that has fetched.
    pub(super) fn own_log_is_flushed(&mut self, disk: &mut dyn Disk, at: At) -> Result<(), QuorumError> {
        if let Role::Leader(leadership) = &mut self.role {
            leadership.flushed(self.log.flushed_offset(), at.event);
            self.advance_high_watermark(disk, at)?;
        }
        Ok(())
    }

    /// Commits what a majority has on stable storage, once that reaches into this leader's epoch.
    fn advance_high_watermark(&mut self, disk: &mut dyn Disk, at: At) -> Result<(), QuorumError> {
        let Role::Leader(leadership) = &self.role else { return Ok(()) };
        let reached = leadership.reached_by_majority();
        if reached <= leadership.epoch_start_offset || self.high_watermark.is_some_and(|known| reached <= known) {
            return Ok(());
        }
        let got_there = leadership.voters().filter(|replica| replica.end_offset >= reached);
        let causes = got_there.map(|replica| replica.reached_in).collect();
        self.high_watermark = Some(reached);
        self.commit(reached, causes);
        self.activate();
        // Followers want to know, and to tell what is committed.
        self.answer_fetches(disk, at, |_| true)
    }

    /// A voter says where it listens. With configured voters the leader only takes note that it lives
    /// (`UpdateVoterHandler`).
    pub(super) fn take_update_voter(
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
        if !self.is_ours(request.cluster_id.as_ref()) {
            return Err(ErrorCode::INCONSISTENT_CLUSTER_ID);
        }
        self.check_leader(request.current_leader_epoch)?;
        let versions = &request.k_raft_version_feature;
        let is_whole = request.voter_id >= 0
            && !request.voter_directory_id.is_zero()
            && request.listeners.iter().any(|listener| listener.name == self.config.listener_name)
            // Configured voters are version 0 of the protocol.
            && versions.min_supported_version == 0
            && versions.max_supported_version >= 0;
        if !is_whole {
            return Err(ErrorCode::INVALID_REQUEST);
        }
        if self.high_watermark.is_none() {
            return Err(ErrorCode::REQUEST_TIMED_OUT);
        }
        if !self.config.voters.contains_key(&request.voter_id) {
            return Err(ErrorCode::VOTER_NOT_FOUND);
        }
        if let Role::Leader(leadership) = &mut self.role {
            leadership.heard_from(&self.config, request.voter_id, now);
        }
        Ok(())
    }
}
