//! The follower side of replication: leader discovery, fetching and high watermark updates. Also sends the due requests
//! of every role.
//!
//! A follower fetches from its leader. An unattached node knows no leader, and fetches from random voters to find one. A
//! prospective voter requests pre-votes, a candidate requests votes, and a resigned leader announces its resignation.

use bytes::Bytes;

use crate::kafka::log::EpochEnd;
use crate::protocol::disk::Disk;
use crate::protocol::node::{Instant, Now, earliest};
use crate::protocol::wire::Uuid;
use crate::protocol::wire::messages::fetch::{FetchPartition, FetchRequest, FetchResponse, FetchTopic, ReplicaState};
use crate::protocol::wire::messages::quorum::{
    KRaftVersionRange, UpdateRaftVoterRequest, UpdateRaftVoterResponse, VoterListener,
};

use super::config::QuorumConfig;
use super::leader::begin_epoch_interval;
use super::messages::{QuorumRequest, read_response};
use super::roles::Role;
use super::{Quorum, QuorumError};

/// How long a fetch may wait at the leader (`MAX_FETCH_WAIT_MS`).
const FETCH_WAIT_MS_MAX: i32 = 500;
/// The highest `kraft.version`: the voter set is stored in the log (KIP-853).
const KRAFT_VERSION_MAX: i16 = 1;

/// The state of a follower (`FollowerState`).
#[derive(Debug, Clone)]
pub(super) struct FollowerState {
    /// When a voter starts an election, unless a fetch succeeds first.
    pub fetch_due: Instant,
    /// Whether a fetch from this leader has succeeded. If so, the leader is presumed alive and pre-votes are rejected.
    pub has_fetched: bool,
    /// When a voter next sends its endpoint to the leader in UpdateRaftVoter. It does so in every epoch, until the
    /// leader accepts the request.
    update_due: Option<Instant>,
    /// Whether `update_due` has passed, so that the next request to the leader is UpdateRaftVoter.
    wants_update: bool,
    /// The snapshot being downloaded. The follower fetches no records from the leader until it is done.
    pub download: Option<super::fetch_snapshot::SnapshotDownload>,
}

impl FollowerState {
    pub(crate) fn new(config: &QuorumConfig, now: Instant) -> FollowerState {
        let due = now + config.fetch_timeout;
        let update_due = config.is_voter().then_some(due);
        FollowerState { fetch_due: due, has_fetched: false, update_due, wants_update: false, download: None }
    }

    pub(crate) fn next_timeout(&self, config: &QuorumConfig) -> Option<Instant> {
        if config.is_voter() { earliest(&[self.update_due, Some(self.fetch_due)]) } else { None }
    }

    pub(crate) fn record_successful_fetch(&mut self, config: &QuorumConfig, now: Instant) {
        self.fetch_due = now + config.fetch_timeout;
        self.has_fetched = true;
    }
}

impl Quorum {
    /// Sends the current role's requests to the voters that have no request in flight and are not in backoff.
    pub(super) fn send_due(&mut self, now: Instant) {
        for (voter, request) in self.due_requests(now) {
            self.requests.send(voter, request);
        }
    }

    /// The requests to send now, each with its destination. Restarts the timers of periodic requests.
    fn due_requests(&mut self, now: Instant) -> Vec<(i32, QuorumRequest)> {
        match &mut self.role {
            Role::Leader(leadership) => {
                if self.config.is_only_voter() || leadership.begin_epoch_due > now {
                    return Vec::new();
                }
                leadership.begin_epoch_due = now + begin_epoch_interval(&self.config);
                let voters = leadership.non_fetching_voters(&self.config, now);
                self.requests_for_ready(&voters, now, &|voter| self.begin_epoch_request(voter))
            }
            Role::Prospective(election) | Role::Candidate(election) => {
                let voters: Vec<i32> = election.voters_without_response().collect();
                let pre_vote = matches!(self.role, Role::Prospective(_));
                self.requests_for_ready(&voters, now, &|voter| self.vote_request(voter, pre_vote))
            }
            Role::Resigned { unacknowledged, successors, .. } => {
                let voters = unacknowledged.clone();
                let successors = successors.clone();
                self.requests_for_ready(&voters, now, &|_| self.end_epoch_request(&successors))
            }
            Role::Follower(_) | Role::Unattached { .. } => self.next_fetch(now).into_iter().collect(),
        }
    }

    /// Builds a request for each of `voters` that has no request in flight and is not in backoff.
    fn requests_for_ready(
        &self,
        voters: &[i32],
        now: Instant,
        request_for: &dyn Fn(i32) -> QuorumRequest,
    ) -> Vec<(i32, QuorumRequest)> {
        let ready = voters.iter().filter(|voter| self.requests.is_ready(**voter, now));
        ready.map(|voter| (*voter, request_for(*voter))).collect()
    }

    /// The next request of a follower or an unattached node, and its destination. At most one is in flight. The leader
    /// gets UpdateRaftVoter if that is due, FetchSnapshot during a download, and otherwise Fetch. If the leader is
    /// unknown or in backoff, a Fetch goes to a random voter, whose response may name the leader.
    fn next_fetch(&mut self, now: Instant) -> Option<(i32, QuorumRequest)> {
        // The timer is cleared even if no request can be sent yet. Otherwise `next_timeout` would stay in the past.
        if let Role::Follower(following) = &mut self.role
            && following.update_due.is_some_and(|due| due <= now)
        {
            following.update_due = None;
            following.wants_update = true;
        }

        // The leader counts a voter's fetch offset towards the high watermark, so everything below it must be flushed.
        let is_flushed = !self.config.is_voter() || self.log.flushed_offset() >= self.log.end_offset();
        if self.requests.is_waiting() || !is_flushed {
            return None;
        }

        let ready_leader = self
            .election
            .leader
            .filter(|leader| self.requests.is_ready(*leader, now));
        let Some(leader) = ready_leader else {
            let voter = self.random_ready_voter(now)?;
            return Some((voter, self.fetch_request()));
        };

        if let Role::Follower(following) = &mut self.role
            && following.wants_update
        {
            following.wants_update = false;
            following.update_due = Some(now + self.config.fetch_timeout);
            return Some((leader, self.update_voter_request()));
        }
        if let Some(request) = self.fetch_snapshot_request() {
            return Some((leader, request));
        }
        Some((leader, self.fetch_request()))
    }

    /// One of the other voters that can take a request now, if there is any.
    fn random_ready_voter(&mut self, now: Instant) -> Option<i32> {
        let ready: Vec<i32> = self
            .config
            .other_voters()
            .filter(|voter| self.requests.is_ready(*voter, now))
            .collect();
        let index = self.rng.below(ready.len() as u64) as usize;
        ready.get(index).copied()
    }

    fn fetch_request(&self) -> QuorumRequest {
        let partition = FetchPartition {
            current_leader_epoch: self.election.epoch,
            fetch_offset: self.log.end_offset(),
            last_fetched_epoch: self.log.last_epoch(),
            replica_directory_id: self.config.directory_id,
            // `committed` is the leader's high watermark, limited to the end of the local log. -1 means unknown.
            high_watermark: if self.high_watermark.is_some() { self.committed } else { -1 },
            ..Default::default()
        };
        let topic = FetchTopic { topic_id: Uuid::METADATA_TOPIC, partitions: vec![partition], ..Default::default() };
        QuorumRequest::Fetch(FetchRequest {
            cluster_id: Some(self.config.cluster_id.clone()),
            replica_state: ReplicaState { replica_id: self.config.node_id, ..Default::default() },
            max_wait_ms: FETCH_WAIT_MS_MAX,
            max_bytes: self.config.fetch_max_bytes,
            topics: vec![topic],
            ..Default::default()
        })
    }

    fn update_voter_request(&self) -> QuorumRequest {
        let own_address = self.config.voters.get(&self.config.node_id);
        let listeners = own_address.map(|address| VoterListener {
            name: self.config.listener_name.clone(),
            host: address.host.clone(),
            port: address.port,
            ..Default::default()
        });
        QuorumRequest::UpdateRaftVoter(UpdateRaftVoterRequest {
            cluster_id: Some(self.config.cluster_id.clone()),
            current_leader_epoch: self.election.epoch,
            voter_id: self.config.node_id,
            voter_directory_id: self.config.directory_id,
            listeners: listeners.into_iter().collect(),
            k_raft_version_feature: KRaftVersionRange {
                max_supported_version: KRAFT_VERSION_MAX,
                ..Default::default()
            },
            ..Default::default()
        })
    }

    /// Handles an UpdateRaftVoter response. Returns whether the next request may be sent without backoff.
    pub(super) fn handle_update_voter_response(&mut self, now: Instant, frame: &Bytes) -> bool {
        let Some((_, status)) = read_response::<UpdateRaftVoterResponse>(frame) else { return false };
        if let Some(skip_backoff) = self.handle_common_response(now, status) {
            return skip_backoff;
        }
        if let Role::Follower(following) = &mut self.role {
            following.update_due = None;
            following.record_successful_fetch(&self.config, now);
        }
        true
    }

    /// Handles a Fetch response. Returns whether the next request may be sent without backoff.
    pub(super) fn handle_fetch_response(
        &mut self,
        disk: &mut dyn Disk,
        now: Now,
        frame: &Bytes,
    ) -> Result<bool, QuorumError> {
        let Some((body, status)) = read_response::<FetchResponse>(frame) else { return Ok(false) };
        if let Some(skip_backoff) = self.handle_common_response(now.mono, status) {
            return Ok(skip_backoff);
        }

        let partition = body
            .responses
            .into_iter()
            .next()
            .and_then(|topic| topic.partitions.into_iter().next());
        let (Some(partition), Role::Follower(following)) = (partition, &mut self.role) else { return Ok(false) };
        following.record_successful_fetch(&self.config, now.mono);

        // Instead of records, the leader may report where the logs diverge, or a snapshot to download. A negative epoch
        // or offset means that the field is not set.
        let diverging = partition.diverging_epoch;
        if diverging.epoch >= 0 {
            let diverging = EpochEnd { epoch: diverging.epoch, end_offset: diverging.end_offset };
            let truncated = self.log.truncation_offset(diverging);
            // Every elected leader has all committed records (Raft, 5.4), and applied records cannot be undone.
            if truncated < self.committed {
                return Err(QuorumError::CommittedIsGone { diverging_at: truncated, high_watermark: self.committed });
            }
            self.log.truncate_to(disk, truncated, now.wall_ms)?;
            return Ok(true);
        }

        if partition.snapshot_id.end_offset >= 0 {
            return Ok(self.start_snapshot_download(&partition.snapshot_id));
        }

        let records = partition.records.unwrap_or_default().to_bytes()?;
        self.log
            .append_fetched(disk, records, self.election.epoch, now.wall_ms)?;
        if partition.high_watermark >= 0 {
            self.high_watermark = self.high_watermark.max(Some(partition.high_watermark));
            // The leader's high watermark can be beyond the end of the local log.
            self.commit(partition.high_watermark.min(self.log.end_offset()), Vec::new());
        }
        Ok(true)
    }
}
