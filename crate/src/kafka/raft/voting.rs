//! Leader election: requests and responses of Vote, BeginQuorumEpoch and EndQuorumEpoch.
//!
//! A prospective voter first requests pre-votes, which bind nobody and leave its epoch unchanged. With a majority it
//! becomes a candidate in the next epoch, and requests votes. The winner announces itself with BeginQuorumEpoch, and
//! resigns with EndQuorumEpoch. An unattached node knows no leader, and is not running an election.

use bytes::Bytes;

use crate::protocol::disk::Disk;
use crate::protocol::node::{Instant, Now};
use crate::protocol::wire::messages::quorum::{
    BeginQuorumEpochRequest, BeginQuorumEpochResponse, BegunPartition, BegunTopic, Candidate, EndQuorumEpochRequest,
    EndQuorumEpochResponse, EndedPartition, EndedTopic, LeaderEndpoint, LeaderNode, LedPartition, LedTopic,
    VotePartition, VoteRequest, VoteResponse, VoteTopic, VotedPartition, VotedTopic,
};
use crate::protocol::wire::{ApiKey, ErrorCode, Uuid};

use super::election::{Election, ReplicaKey};
use super::messages::{QuorumRequest, ResponseStatus, metadata_partition, read_response};
use super::roles::Role;
use super::{METADATA_TOPIC, Quorum, QuorumError};

/// What matters in a Vote, BeginQuorumEpoch or EndQuorumEpoch response.
struct ElectionResponse {
    status: ResponseStatus,
    /// `None` unless this is a Vote response.
    vote_granted: Option<bool>,
}

impl ElectionResponse {
    fn read(api_key: ApiKey, frame: &Bytes) -> Option<ElectionResponse> {
        if api_key == ApiKey::VOTE {
            let (body, status) = read_response::<VoteResponse>(frame)?;
            let partition = metadata_partition!(body.topics, topic_name, partition_index);
            let is_granted = partition.is_some_and(|partition| partition.vote_granted);
            return Some(ElectionResponse { status, vote_granted: Some(is_granted) });
        }

        let status = if api_key == ApiKey::BEGIN_QUORUM_EPOCH {
            read_response::<BeginQuorumEpochResponse>(frame).map(|(_, status)| status)?
        } else {
            read_response::<EndQuorumEpochResponse>(frame).map(|(_, status)| status)?
        };
        Some(ElectionResponse { status, vote_granted: None })
    }
}

impl Quorum {
    /// Whether the request's cluster id matches or is absent.
    pub(super) fn has_valid_cluster_id(&self, cluster_id: Option<&String>) -> bool {
        cluster_id.is_none_or(|id| *id == self.config.cluster_id)
    }

    /// Whether a request is addressed to this node and its directory. A negative id and a zero directory id are
    /// wildcards.
    fn is_valid_voter_key(&self, voter_id: i32, directory_id: Uuid) -> bool {
        let is_our_directory = directory_id.is_zero() || directory_id == self.config.directory_id;
        voter_id < 0 || (voter_id == self.config.node_id && is_our_directory)
    }

    /// The leader's endpoint, if the leader is known.
    pub(super) fn leader_nodes(&self) -> Vec<LeaderNode> {
        let Some(node_id) = self.election.leader else { return Vec::new() };
        let Some(address) = self.config.voters.get(&node_id) else { return Vec::new() };
        vec![LeaderNode { node_id, host: address.host.clone(), port: address.port, ..Default::default() }]
    }

    /// Validates a request from a candidate or leader (`KafkaRaftClient.validateVoterOnlyRequest`).
    fn check_voter(&self, id: i32, epoch: i32) -> Result<(), ErrorCode> {
        if epoch < self.election.epoch {
            Err(ErrorCode::FENCED_LEADER_EPOCH)
        } else if id < 0 {
            Err(ErrorCode::INVALID_REQUEST)
        } else {
            Ok(())
        }
    }

    pub(super) fn handle_vote(&mut self, now: Instant, request: &VoteRequest) -> VoteResponse {
        let reject = |error: ErrorCode| VoteResponse { error_code: error.0, ..Default::default() };
        if !self.has_valid_cluster_id(request.cluster_id.as_ref()) {
            return reject(ErrorCode::INCONSISTENT_CLUSTER_ID);
        }
        let Some(vote) = metadata_partition!(request.topics, topic_name, partition_index) else {
            return reject(ErrorCode::INVALID_REQUEST);
        };

        let (error, vote_granted) = match self.decide_vote(now, request.voter_id, vote) {
            Ok(granted) => (ErrorCode::NONE, granted),
            Err(error) => (error, false),
        };
        let partition = VotedPartition {
            error_code: error.0,
            leader_id: self.election.leader.unwrap_or(-1),
            leader_epoch: self.election.epoch,
            vote_granted,
            ..Default::default()
        };

        let topic =
            VotedTopic { topic_name: METADATA_TOPIC.to_string(), partitions: vec![partition], ..Default::default() };
        VoteResponse { topics: vec![topic], node_endpoints: self.leader_nodes(), ..Default::default() }
    }

    /// Decides whether to grant a vote or pre-vote. A newer epoch in the request is adopted either way. A granted vote,
    /// unlike a pre-vote, is recorded for the epoch.
    fn decide_vote(&mut self, now: Instant, voter_id: i32, vote: &VotePartition) -> Result<bool, ErrorCode> {
        let epoch = vote.replica_epoch;
        let last_epoch = vote.last_offset_epoch;
        let last_offset = vote.last_offset;
        // A candidate has increased its epoch, so its log has no record of that epoch. A pre-vote keeps the epoch.
        let is_valid = if vote.pre_vote { last_epoch <= epoch } else { last_epoch < epoch };
        if last_epoch < 0 || last_offset < 0 || !is_valid {
            return Err(ErrorCode::INVALID_REQUEST);
        }
        self.check_voter(vote.replica_id, epoch)?;

        if epoch > self.election.epoch {
            self.become_unattached(now, epoch);
        }
        if !self.is_valid_voter_key(voter_id, vote.voter_directory_id) {
            return Err(ErrorCode::INVALID_VOTER_KEY);
        }

        let candidate = ReplicaKey { id: vote.replica_id, directory_id: vote.replica_directory_id };
        // The election restriction (Raft, 5.4.1): it ensures that the winner has every committed record.
        let is_up_to_date = (last_epoch, last_offset) >= (self.log.last_epoch(), self.log.end_offset());
        let granted = self.can_grant_vote(candidate, is_up_to_date, vote.pre_vote);
        if granted && !vote.pre_vote && self.election.voted.is_none() {
            self.election.voted = Some(candidate);
            // Restart the election timer to give the candidate time to win.
            let due = now + self.config.election_timeout(&mut self.rng);
            match &mut self.role {
                Role::Unattached { election_due: Some(election_due) } => *election_due = due,
                Role::Prospective(election) => *election = Election::new(&self.config, due),
                _ => {}
            }
        }
        Ok(granted)
    }

    /// Whether the current role may grant this vote or pre-vote (`EpochState.canGrantVote`).
    fn can_grant_vote(&self, candidate: ReplicaKey, is_up_to_date: bool, pre_vote: bool) -> bool {
        match (&self.role, self.election.voted) {
            (Role::Leader(_), _) => false,
            // A follower that has reached its leader rejects pre-votes, which keeps that leader in place (KIP-996).
            (Role::Follower(following), _) => pre_vote && is_up_to_date && !following.has_fetched,
            (Role::Candidate(_) | Role::Resigned { .. }, _) => pre_vote && is_up_to_date,
            // The remaining roles are `Unattached` and `Prospective`.
            (_, _) if pre_vote => is_up_to_date,
            // A node that has voted in this epoch grants its vote again only to the same candidate.
            (_, Some(voted)) => {
                voted.id == candidate.id
                    && (voted.directory_id.is_zero() || voted.directory_id == candidate.directory_id)
            }
            (_, None) => self.election.leader.is_none() && is_up_to_date,
        }
    }

    /// The partition result of a BeginQuorumEpoch or EndQuorumEpoch response.
    fn epoch_response_topics(&self, error: ErrorCode) -> Vec<LedTopic> {
        let partition = LedPartition {
            error_code: error.0,
            leader_id: self.election.leader.unwrap_or(-1),
            leader_epoch: self.election.epoch,
            ..Default::default()
        };
        vec![LedTopic { topic_name: METADATA_TOPIC.to_string(), partitions: vec![partition], ..Default::default() }]
    }

    pub(super) fn handle_begin_epoch(
        &mut self,
        now: Instant,
        request: &BeginQuorumEpochRequest,
    ) -> BeginQuorumEpochResponse {
        let reject = |error: ErrorCode| BeginQuorumEpochResponse { error_code: error.0, ..Default::default() };
        if !self.has_valid_cluster_id(request.cluster_id.as_ref()) {
            return reject(ErrorCode::INCONSISTENT_CLUSTER_ID);
        }
        let Some(begun) = metadata_partition!(request.topics, topic_name, partition_index) else {
            return reject(ErrorCode::INVALID_REQUEST);
        };

        let result = self.accept_new_leader(now, request.voter_id, begun);
        let topics = self.epoch_response_topics(result.err().unwrap_or(ErrorCode::NONE));
        BeginQuorumEpochResponse { topics, node_endpoints: self.leader_nodes(), ..Default::default() }
    }

    /// Adopts the announced leader and epoch. As with a vote, that happens before the request's recipient is checked.
    fn accept_new_leader(&mut self, now: Instant, voter_id: i32, begun: &BegunPartition) -> Result<(), ErrorCode> {
        self.check_voter(begun.leader_id, begun.leader_epoch)?;
        self.maybe_transition(now, Some(begun.leader_id), begun.leader_epoch);
        if !self.is_valid_voter_key(voter_id, begun.voter_directory_id) {
            return Err(ErrorCode::INVALID_VOTER_KEY);
        }
        Ok(())
    }

    pub(super) fn handle_end_epoch(&mut self, now: Instant, request: &EndQuorumEpochRequest) -> EndQuorumEpochResponse {
        let reject = |error: ErrorCode| EndQuorumEpochResponse { error_code: error.0, ..Default::default() };
        if !self.has_valid_cluster_id(request.cluster_id.as_ref()) {
            return reject(ErrorCode::INCONSISTENT_CLUSTER_ID);
        }
        let Some(ended) = metadata_partition!(request.topics, topic_name, partition_index) else {
            return reject(ErrorCode::INVALID_REQUEST);
        };

        let result = self.accept_resignation(now, ended);
        let topics = self.epoch_response_topics(result.err().unwrap_or(ErrorCode::NONE));
        EndQuorumEpochResponse { topics, node_endpoints: self.leader_nodes(), ..Default::default() }
    }

    /// Reschedules the election of a follower whose leader has resigned. The leader lists its successors, the most
    /// up-to-date first. Their elections are staggered in that order, to avoid a split vote.
    fn accept_resignation(&mut self, now: Instant, ended: &EndedPartition) -> Result<(), ErrorCode> {
        self.check_voter(ended.leader_id, ended.leader_epoch)?;
        self.maybe_transition(now, Some(ended.leader_id), ended.leader_epoch);
        if self.election.leader != Some(ended.leader_id) {
            return Ok(());
        }
        let Role::Follower(following) = &mut self.role else { return Ok(()) };

        // An older version of the request lists the successors only by id.
        let successors: Vec<i32> = match &ended.preferred_candidates[..] {
            [] => ended.preferred_successors.clone(),
            candidates => candidates.iter().map(|candidate| candidate.candidate_id).collect(),
        };
        let position = successors
            .iter()
            .position(|id| *id == self.config.node_id)
            .unwrap_or(successors.len());
        // A follower starts an election at `fetch_due`.
        following.fetch_due = now + self.config.election_backoff(position, successors.len());
        Ok(())
    }

    /// Applies a leader and epoch reported by another node. `epoch` must be at least the current one. Returns whether
    /// the role changed.
    pub(super) fn maybe_transition(&mut self, now: Instant, leader: Option<i32>, epoch: i32) -> bool {
        // Ignore a claim that this node is leader, and a leader without a configured address.
        let leader = leader.filter(|id| *id != self.config.node_id && self.config.voters.contains_key(id));
        match leader {
            Some(leader) if epoch > self.election.epoch || self.election.leader.is_none() => {
                self.become_follower(now, epoch, leader);
            }
            None if epoch > self.election.epoch => self.become_unattached(now, epoch),
            _ => return false,
        }
        true
    }

    /// Applies a newer epoch or a previously unknown leader from any response
    /// (`KafkaRaftClient.maybeHandleCommonResponse`).
    ///
    /// Returns `None` if the response has no error and is of the current epoch, so that the caller must handle its
    /// contents. Otherwise the response is finished with, and the result is `Some(skip_backoff)`: whether the next
    /// request may be sent without backoff.
    pub(super) fn handle_common_response(&mut self, now: Instant, status: ResponseStatus) -> Option<bool> {
        let ResponseStatus { error, leader, epoch } = status;
        let is_rejected = [ErrorCode::FENCED_LEADER_EPOCH, ErrorCode::NOT_LEADER_OR_FOLLOWER].contains(&error);

        if epoch < self.election.epoch {
            // Back off. Kafka retries immediately, which floods the peer until it learns the new epoch.
            return Some(false);
        }
        if epoch > self.election.epoch || is_rejected {
            // If the response leads to a new role, that role's first request need not wait.
            let has_changed_role = self.maybe_transition(now, leader, epoch);
            return Some(has_changed_role);
        }

        // The response is of the current epoch, and may name a leader that this node does not know yet.
        if self.election.leader.is_none() {
            self.maybe_transition(now, leader, epoch);
        }
        if error == ErrorCode::NONE { None } else { Some(false) }
    }

    /// Handles a Vote, BeginQuorumEpoch or EndQuorumEpoch response. Returns whether the next request may be sent
    /// without backoff.
    pub(super) fn handle_election_response(
        &mut self,
        disk: &mut dyn Disk,
        now: Now,
        from: i32,
        api_key: ApiKey,
        frame: &Bytes,
    ) -> Result<bool, QuorumError> {
        let Some(ElectionResponse { status, vote_granted }) = ElectionResponse::read(api_key, frame) else {
            return Ok(false);
        };
        if let Some(skip_backoff) = self.handle_common_response(now.mono, status) {
            return Ok(skip_backoff);
        }

        match (&mut self.role, vote_granted) {
            (Role::Prospective(election) | Role::Candidate(election), Some(granted)) => {
                election.record(from, granted);
                self.count_votes(disk, now)?;
            }
            (Role::Resigned { unacknowledged, .. }, _) => unacknowledged.retain(|voter| *voter != from),
            _ => {}
        }
        Ok(true)
    }

    pub(super) fn vote_request(&self, voter_id: i32, pre_vote: bool) -> QuorumRequest {
        let partition = VotePartition {
            replica_epoch: self.election.epoch,
            replica_id: self.config.node_id,
            replica_directory_id: self.config.directory_id,
            last_offset_epoch: self.log.last_epoch(),
            last_offset: self.log.end_offset(),
            pre_vote,
            ..Default::default()
        };
        let topic =
            VoteTopic { topic_name: METADATA_TOPIC.to_string(), partitions: vec![partition], ..Default::default() };
        let cluster_id = Some(self.config.cluster_id.clone());
        QuorumRequest::Vote(VoteRequest { cluster_id, voter_id, topics: vec![topic], ..Default::default() })
    }

    pub(super) fn begin_epoch_request(&self, voter_id: i32) -> QuorumRequest {
        let partition =
            BegunPartition { leader_id: self.config.node_id, leader_epoch: self.election.epoch, ..Default::default() };
        let topic =
            BegunTopic { topic_name: METADATA_TOPIC.to_string(), partitions: vec![partition], ..Default::default() };
        let endpoint = |node: LeaderNode| LeaderEndpoint {
            name: self.config.listener_name.clone(),
            host: node.host,
            port: node.port,
            ..Default::default()
        };
        QuorumRequest::BeginQuorumEpoch(BeginQuorumEpochRequest {
            cluster_id: Some(self.config.cluster_id.clone()),
            voter_id,
            topics: vec![topic],
            leader_endpoints: self.leader_nodes().into_iter().map(endpoint).collect(),
            ..Default::default()
        })
    }

    pub(super) fn end_epoch_request(&self, successors: &[i32]) -> QuorumRequest {
        let candidate = |id: &i32| Candidate { candidate_id: *id, ..Default::default() };
        let partition = EndedPartition {
            leader_id: self.config.node_id,
            leader_epoch: self.election.epoch,
            preferred_successors: successors.to_vec(),
            preferred_candidates: successors.iter().map(candidate).collect(),
            ..Default::default()
        };
        let topic =
            EndedTopic { topic_name: METADATA_TOPIC.to_string(), partitions: vec![partition], ..Default::default() };
        let cluster_id = Some(self.config.cluster_id.clone());
        QuorumRequest::EndQuorumEpoch(EndQuorumEpochRequest { cluster_id, topics: vec![topic], ..Default::default() })
    }
}
