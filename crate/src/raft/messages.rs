//! What a node says to other voters, and what all their answers have in common.

use bytes::Bytes;

use crate::wire::messages::fetch::{FetchRequest, FetchResponse};
use crate::wire::messages::quorum::{
    BeginQuorumEpochRequest, BeginQuorumEpochResponse, EndQuorumEpochRequest, EndQuorumEpochResponse,
    FetchSnapshotRequest, FetchSnapshotResponse, UpdateRaftVoterRequest, UpdateRaftVoterResponse, VoteRequest,
    VoteResponse,
};
use crate::wire::schema::Message;
use crate::wire::{ApiKey, ErrorCode, decode_response};

#[derive(Debug, Clone, PartialEq)]
pub enum QuorumRequest {
    Vote(VoteRequest),
    BeginQuorumEpoch(BeginQuorumEpochRequest),
    EndQuorumEpoch(EndQuorumEpochRequest),
    Fetch(FetchRequest),
    FetchSnapshot(FetchSnapshotRequest),
    UpdateRaftVoter(UpdateRaftVoterRequest),
}

impl QuorumRequest {
    pub(super) fn api_key(&self) -> ApiKey {
        match self {
            QuorumRequest::Vote(_) => ApiKey::VOTE,
            QuorumRequest::BeginQuorumEpoch(_) => ApiKey::BEGIN_QUORUM_EPOCH,
            QuorumRequest::EndQuorumEpoch(_) => ApiKey::END_QUORUM_EPOCH,
            QuorumRequest::Fetch(_) => ApiKey::FETCH,
            QuorumRequest::FetchSnapshot(_) => ApiKey::FETCH_SNAPSHOT,
            QuorumRequest::UpdateRaftVoter(_) => ApiKey::UPDATE_RAFT_VOTER,
        }
    }
}

/// The one partition that a message speaks of, if that is the metadata log's. There is no other quorum.
macro_rules! metadata_partition {
    ($topics:expr, $name:ident, $index:ident) => {
        match &$topics[..] {
            [topic] if topic.$name == $crate::raft::METADATA_TOPIC => match &topic.partitions[..] {
                [partition] if partition.$index == 0 => Some(partition),
                _ => None,
            },
            _ => None,
        }
    };
}
pub(super) use metadata_partition;

/// What every answer says beside its own matter: an error, and who leads as far as the sender knows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Told {
    pub error: ErrorCode,
    pub leader: Option<i32>,
    pub epoch: i32,
}

impl Told {
    fn new(error_code: i16, leader_id: i32, epoch: i32) -> Told {
        Told { error: ErrorCode(error_code), leader: (leader_id >= 0).then_some(leader_id), epoch }
    }
}

/// A response of the quorum's APIs.
pub(super) trait Answer: Message {
    /// `None` if the request as a whole was refused, or the answer is not about the metadata log.
    fn told(&self) -> Option<Told>;
}

/// Reads a response to a request that was sent in its last version, as all of them are.
pub(super) fn read_answer<A: Answer>(frame: &Bytes) -> Option<(A, Told)> {
    let (_, body) = decode_response::<A>(frame, A::SCHEMA.last_version).ok()?;
    let told = body.told()?;
    Some((body, told))
}

macro_rules! answers {
    ($($response:ident($topics:ident, $name:ident, $index:ident) |$partition:ident| $leader:expr;)*) => {$(
        impl Answer for $response {
            fn told(&self) -> Option<Told> {
                let $partition = metadata_partition!(self.$topics, $name, $index)?;
                let (leader_id, epoch) = $leader;
                (self.error_code == 0).then(|| Told::new($partition.error_code, leader_id, epoch))
            }
        }
    )*};
}

answers! {
    VoteResponse(topics, topic_name, partition_index) |partition| (partition.leader_id, partition.leader_epoch);
    BeginQuorumEpochResponse(topics, topic_name, partition_index)
        |partition| (partition.leader_id, partition.leader_epoch);
    EndQuorumEpochResponse(topics, topic_name, partition_index)
        |partition| (partition.leader_id, partition.leader_epoch);
    FetchSnapshotResponse(topics, name, index)
        |partition| (partition.current_leader.leader_id, partition.current_leader.leader_epoch);
}

impl Answer for FetchResponse {
    fn told(&self) -> Option<Told> {
        let [topic] = &self.responses[..] else { return None };
        let [partition] = &topic.partitions[..] else { return None };
        let leader = &partition.current_leader;
        (self.error_code == 0).then(|| Told::new(partition.error_code, leader.leader_id, leader.leader_epoch))
    }
}

impl Answer for UpdateRaftVoterResponse {
    fn told(&self) -> Option<Told> {
        Some(Told::new(self.error_code, self.current_leader.leader_id, self.current_leader.leader_epoch))
    }
}
