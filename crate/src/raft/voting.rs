//! Who may lead: votes, the begin and the end of an epoch, asked for and given.

use bytes::Bytes;

use crate::disk::Disk;
use crate::node::{Instant, Now};
use crate::wire::messages::quorum::{
    BeginQuorumEpochRequest, BeginQuorumEpochResponse, BegunPartition, BegunTopic, Candidate, EndQuorumEpochRequest,
    EndQuorumEpochResponse, EndedPartition, EndedTopic, LeaderEndpoint, LeaderNode, LedPartition, LedTopic,
    VotePartition, VoteRequest, VoteResponse, VoteTopic, VotedPartition, VotedTopic,
};
use crate::wire::{ApiKey, ErrorCode, Uuid};

use super::election::{Election, ReplicaKey};
use super::messages::{QuorumRequest, Told, metadata_partition, read_answer};
use super::roles::Role;
use super::{METADATA_TOPIC, Quorum, QuorumError};

impl Quorum {
    /// Whether a request is meant for this cluster; one that does not say is.
    pub(super) fn is_ours(&self, cluster_id: Option<&String>) -> bool {
        cluster_id.is_none_or(|id| *id == self.config.cluster_id)
    }

    /// Whether a request is meant for this node, and for the directory that it has; −1 and zero are anybody's.
    fn is_for_us(&self, voter_id: i32, directory_id: Uuid) -> bool {
        let is_our_directory = directory_id.is_zero() || directory_id == self.config.directory_id;
        voter_id < 0 || (voter_id == self.config.node_id && is_our_directory)
    }

    /// Where the leader can be reached, if one is known.
    pub(super) fn leader_nodes(&self) -> Vec<LeaderNode> {
        let leader = self.election.leader.and_then(|id| Some((id, self.config.voters.get(&id)?)));
        let node = |(node_id, address): (i32, &crate::node::Address)| LeaderNode {
            node_id,
            host: address.host.clone(),
            port: address.port,
            ..Default::default()
        };
        leader.map(node).into_iter().collect()
    }

    /// What is wrong with a request of one who wants to lead, or does (`KafkaRaftClient.validateVoterOnlyRequest`).
    fn check_voter(&self, id: i32, epoch: i32) -> Result<(), ErrorCode> {
        if epoch < self.election.epoch {
            Err(ErrorCode::FENCED_LEADER_EPOCH)
        } else if id < 0 {
            Err(ErrorCode::INVALID_REQUEST)
        } else {
            Ok(())
        }
    }

    pub(super) fn take_vote(&mut self, now: Instant, request: &VoteRequest) -> VoteResponse {
        let refused = |error: ErrorCode| VoteResponse { error_code: error.0, ..Default::default() };
        if !self.is_ours(request.cluster_id.as_ref()) {
            return refused(ErrorCode::INCONSISTENT_CLUSTER_ID);
        }
        let Some(asked) = metadata_partition!(request.topics, topic_name, partition_index) else {
            return refused(ErrorCode::INVALID_REQUEST);
        };
        let (error, vote_granted) = match self.decide_vote(now, request.voter_id, asked) {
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

    fn decide_vote(&mut self, now: Instant, voter_id: i32, asked: &VotePartition) -> Result<bool, ErrorCode> {
        let (epoch, last_epoch, last_offset) = (asked.replica_epoch, asked.last_offset_epoch, asked.last_offset);
        // A candidate has begun an epoch that nobody has written in; who only asks has not.
        let is_possible = if asked.pre_vote { last_epoch <= epoch } else { last_epoch < epoch };
        if last_epoch < 0 || last_offset < 0 || !is_possible {
            return Err(ErrorCode::INVALID_REQUEST);
        }
        self.check_voter(asked.replica_id, epoch)?;
        if epoch > self.election.epoch {
            self.become_unattached(now, epoch);
        }
        if !self.is_for_us(voter_id, asked.voter_directory_id) {
            return Err(ErrorCode::INVALID_VOTER_KEY);
        }
        let candidate = ReplicaKey { id: asked.replica_id, directory_id: asked.replica_directory_id };
        let is_up_to_date = (last_epoch, last_offset) >= (self.log.last_epoch(), self.log.end_offset());
        let granted = self.grants_vote(candidate, is_up_to_date, asked.pre_vote);
        if granted && !asked.pre_vote && self.election.voted.is_none() {
            self.election.voted = Some(candidate);
            // It has as good a chance as this node, so it gets time.
            let due = now + self.config.election_timeout(&mut self.rng);
            match &mut self.role {
                Role::Unattached { election_due: Some(election_due) } => *election_due = due,
                Role::Prospective(election) => *election = Election::new(&self.config, due),
                _ => {}
            }
        }
        Ok(granted)
    }

    /// `EpochState.canGrantVote` of each role.
    fn grants_vote(&self, candidate: ReplicaKey, is_up_to_date: bool, pre_vote: bool) -> bool {
        match (&self.role, self.election.voted) {
            (Role::Leader(_), _) => false,
            (Role::Follower(following), _) => pre_vote && is_up_to_date && !following.has_fetched,
            (Role::Candidate(_) | Role::Resigned { .. }, _) => pre_vote && is_up_to_date,
            (_, _) if pre_vote => is_up_to_date,
            (_, Some(voted)) => {
                voted.id == candidate.id
                    && (voted.directory_id.is_zero() || voted.directory_id == candidate.directory_id)
            }
            (_, None) => self.election.leader.is_none() && is_up_to_date,
        }
    }

    /// One partition's answer to the begin or end of an epoch.
    fn led_topic(&self, error: ErrorCode) -> Vec<LedTopic> {
        let partition = LedPartition {
            error_code: error.0,
            leader_id: self.election.leader.unwrap_or(-1),
            leader_epoch: self.election.epoch,
            ..Default::default()
        };
        vec![LedTopic { topic_name: METADATA_TOPIC.to_string(), partitions: vec![partition], ..Default::default() }]
    }

    pub(super) fn take_begin_epoch(
        &mut self,
        now: Instant,
        request: &BeginQuorumEpochRequest,
    ) -> BeginQuorumEpochResponse {
        let refused = |error: ErrorCode| BeginQuorumEpochResponse { error_code: error.0, ..Default::default() };
        if !self.is_ours(request.cluster_id.as_ref()) {
            return refused(ErrorCode::INCONSISTENT_CLUSTER_ID);
        }
        let Some(begun) = metadata_partition!(request.topics, topic_name, partition_index) else {
            return refused(ErrorCode::INVALID_REQUEST);
        };
        let checked = self.check_voter(begun.leader_id, begun.leader_epoch).and_then(|()| {
            self.learn(now, Some(begun.leader_id), begun.leader_epoch);
            let is_for_us = self.is_for_us(request.voter_id, begun.voter_directory_id);
            if is_for_us { Ok(()) } else { Err(ErrorCode::INVALID_VOTER_KEY) }
        });
        let topics = self.led_topic(checked.err().unwrap_or(ErrorCode::NONE));
        BeginQuorumEpochResponse { topics, node_endpoints: self.leader_nodes(), ..Default::default() }
    }

    pub(super) fn take_end_epoch(&mut self, now: Instant, request: &EndQuorumEpochRequest) -> EndQuorumEpochResponse {
        let refused = |error: ErrorCode| EndQuorumEpochResponse { error_code: error.0, ..Default::default() };
        if !self.is_ours(request.cluster_id.as_ref()) {
            return refused(ErrorCode::INCONSISTENT_CLUSTER_ID);
        }
        let Some(ended) = metadata_partition!(request.topics, topic_name, partition_index) else {
            return refused(ErrorCode::INVALID_REQUEST);
        };
        let checked = self.check_voter(ended.leader_id, ended.leader_epoch);
        if checked.is_ok() {
            self.learn(now, Some(ended.leader_id), ended.leader_epoch);
            if self.election.leader == Some(ended.leader_id)
                && let Role::Follower(following) = &mut self.role
            {
                let preferred: Vec<i32> = match &ended.preferred_candidates[..] {
                    [] => ended.preferred_successors.clone(),
                    candidates => candidates.iter().map(|candidate| candidate.candidate_id).collect(),
                };
                let ours = preferred.iter().position(|id| *id == self.config.node_id).unwrap_or(preferred.len());
                following.fetch_due = now + self.config.election_backoff(ours, preferred.len());
            }
        }
        let topics = self.led_topic(checked.err().unwrap_or(ErrorCode::NONE));
        EndQuorumEpochResponse { topics, node_endpoints: self.leader_nodes(), ..Default::default() }
    }

    /// Somebody says who leads an epoch, which this one or a later one may be. Tells whether that was news.
    pub(super) fn learn(&mut self, now: Instant, leader: Option<i32>, epoch: i32) -> bool {
        // This node knows best whether it leads; and nobody can follow one who has no address.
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

    /// What every answer is good for: it may tell of a later epoch, or of a leader that this node did not know. `None` if
    /// its own matter counts; otherwise whether the other may be asked again at once
    /// (`KafkaRaftClient.maybeHandleCommonResponse`).
    pub(super) fn heed(&mut self, now: Instant, told: Told) -> Option<bool> {
        let Told { error, leader, epoch } = told;
        let is_refused = [ErrorCode::FENCED_LEADER_EPOCH, ErrorCode::NOT_LEADER_OR_FOLLOWER].contains(&error);
        if epoch < self.election.epoch {
            // Kafka asks again at once, which is a flood until the other has heard of the epoch.
            return Some(false);
        }
        if epoch > self.election.epoch || is_refused {
            return Some(self.learn(now, leader, epoch));
        }
        if self.election.leader.is_none() {
            self.learn(now, leader, epoch);
        }
        (error != ErrorCode::NONE).then_some(false)
    }

    /// An answer to Vote, BeginQuorumEpoch or EndQuorumEpoch. Tells whether the other may be asked again at once.
    pub(super) fn voter_answered(
        &mut self,
        disk: &mut dyn Disk,
        now: Now,
        from: i32,
        api_key: ApiKey,
        frame: &Bytes,
    ) -> Result<bool, QuorumError> {
        let (told, granted) = match api_key {
            ApiKey::VOTE => match read_answer::<VoteResponse>(frame) {
                Some((body, told)) => {
                    let voted = metadata_partition!(body.topics, topic_name, partition_index);
                    (told, voted.is_some_and(|voted| voted.vote_granted))
                }
                None => return Ok(false),
            },
            ApiKey::BEGIN_QUORUM_EPOCH => match read_answer::<BeginQuorumEpochResponse>(frame) {
                Some((_, told)) => (told, true),
                None => return Ok(false),
            },
            _ => match read_answer::<EndQuorumEpochResponse>(frame) {
                Some((_, told)) => (told, true),
                None => return Ok(false),
            },
        };
        if let Some(again) = self.heed(now.mono, told) {
            return Ok(again);
        }
        match &mut self.role {
            Role::Prospective(election) | Role::Candidate(election) if api_key == ApiKey::VOTE => {
                election.record(from, granted);
                self.count_votes(disk, now)?;
            }
            Role::Resigned { unacknowledged, .. } => unacknowledged.retain(|voter| *voter != from),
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
