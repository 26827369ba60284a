//! The quorum's outbound requests, and the fields that all their responses share.

use bytes::Bytes;

use crate::protocol::wire::messages::fetch::{FetchRequest, FetchResponse};
use crate::protocol::wire::messages::quorum::{
    BeginQuorumEpochRequest, BeginQuorumEpochResponse, EndQuorumEpochRequest, EndQuorumEpochResponse,
    FetchSnapshotRequest, FetchSnapshotResponse, UpdateRaftVoterRequest, UpdateRaftVoterResponse, VoteRequest,
    VoteResponse,
};
use crate::protocol::wire::schema::Message;
use crate::protocol::wire::{ApiKey, ErrorCode, decode_response};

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

/// The message's partition, if it has exactly one and that is `__cluster_metadata-0`. The messages name their fields
/// differently, so `$name_field` is the field with a topic's name, and `$index_field` the field with a partition's
/// index.
macro_rules! metadata_partition {
    ($topics:expr, $name_field:ident, $index_field:ident) => {
        match &$topics[..] {
            [topic] if topic.$name_field == $crate::kafka::raft::METADATA_TOPIC => match &topic.partitions[..] {
                [partition] if partition.$index_field == 0 => Some(partition),
                _ => None,
            },
            _ => None,
        }
    };
}
pub(super) use metadata_partition;

/// The fields of every quorum response: the error, and the leader and epoch known to the responder.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ResponseStatus {
    pub error: ErrorCode,
    pub leader: Option<i32>,
    pub epoch: i32,
}

impl ResponseStatus {
    fn new(error_code: i16, leader_id: i32, epoch: i32) -> ResponseStatus {
        ResponseStatus { error: ErrorCode(error_code), leader: (leader_id >= 0).then_some(leader_id), epoch }
    }
}

/// A response of the quorum's APIs.
pub(super) trait QuorumResponse: Message {
    /// The common fields, or `None` if there is a top-level error or the response is not about the metadata partition.
    fn status(&self) -> Option<ResponseStatus>;
}

/// Decodes a response in the latest version, which all requests are sent in.
pub(super) fn read_response<A: QuorumResponse>(frame: &Bytes) -> Option<(A, ResponseStatus)> {
    let (_, body) = decode_response::<A>(frame, A::SCHEMA.last_version).ok()?;
    let status = body.status()?;
    Some((body, status))
}

/// Implements [`QuorumResponse`] for several responses. In the parentheses are the names of three fields: the
/// response's topics, a topic's name and a partition's index. The part that looks like a closure returns the leader id
/// and the epoch from the partition.
macro_rules! impl_quorum_response {
    ($($response:ident($topics:ident, $name_field:ident, $index_field:ident) |$partition:ident| $leader:expr;)*) => {$(
        impl QuorumResponse for $response {
            fn status(&self) -> Option<ResponseStatus> {
                let $partition = metadata_partition!(self.$topics, $name_field, $index_field)?;
                let (leader_id, epoch) = $leader;
                (self.error_code == 0).then(|| ResponseStatus::new($partition.error_code, leader_id, epoch))
            }
        }
    )*};
}

impl_quorum_response! {
    VoteResponse(topics, topic_name, partition_index) |partition| (partition.leader_id, partition.leader_epoch);
    BeginQuorumEpochResponse(topics, topic_name, partition_index)
        |partition| (partition.leader_id, partition.leader_epoch);
    EndQuorumEpochResponse(topics, topic_name, partition_index)
        |partition| (partition.leader_id, partition.leader_epoch);
    FetchSnapshotResponse(topics, name, index)
        |partition| (partition.current_leader.leader_id, partition.current_leader.leader_epoch);
}

impl QuorumResponse for FetchResponse {
    fn status(&self) -> Option<ResponseStatus> {
        let [topic] = &self.responses[..] else { return None };
        let [partition] = &topic.partitions[..] else { return None };
        let leader = &partition.current_leader;
        (self.error_code == 0).then(|| ResponseStatus::new(partition.error_code, leader.leader_id, leader.leader_epoch))
    }
}

impl QuorumResponse for UpdateRaftVoterResponse {
    fn status(&self) -> Option<ResponseStatus> {
        Some(ResponseStatus::new(self.error_code, self.current_leader.leader_id, self.current_leader.leader_epoch))
    }
}
