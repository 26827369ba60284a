//! The requests that a group shard serves. A request for several groups arrives as one operation per group.

use super::ApiError;
use crate::protocol::wire::messages::consumer_group_heartbeat::{
    ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse,
};
use crate::protocol::wire::messages::heartbeat::{HeartbeatRequest, HeartbeatResponse};
use crate::protocol::wire::messages::join_group::{JoinGroupRequest, JoinGroupResponse};
use crate::protocol::wire::messages::leave_group::{LeaveGroupRequest, LeaveGroupResponse};
use crate::protocol::wire::messages::list_groups::{ListGroupsRequest, ListedGroup};
use crate::protocol::wire::messages::offset_commit::{OffsetCommitRequest, OffsetCommitResponse};
use crate::protocol::wire::messages::offset_delete::{OffsetDeleteRequest, OffsetDeleteResponse};
use crate::protocol::wire::messages::offset_fetch::{OffsetFetchRequestGroup, OffsetFetchResponseGroup};
use crate::protocol::wire::messages::share::heartbeat::{ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse};
use crate::protocol::wire::messages::share::offsets::{
    AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponseTopic, DeleteShareGroupOffsetsRequest,
    DeleteShareGroupOffsetsResponseTopic, DescribeShareGroupOffsetsRequestGroup,
    DescribeShareGroupOffsetsResponseTopic,
};
use crate::protocol::wire::messages::sync_group::{SyncGroupRequest, SyncGroupResponse};
use crate::protocol::wire::messages::txn_offset_commit::{TxnOffsetCommitRequest, TxnOffsetCommitResponse};
use crate::protocol::wire::messages::{consumer_group_describe, describe_groups, share};

/// An operation and the client that requested it.
#[derive(Debug, Clone)]
pub(crate) struct GroupRequest {
    pub api_version: i16,
    pub client_id: String,
    /// The client's address as Kafka prints it, such as `/127.0.0.1`.
    pub client_host: String,
    pub operation: Operation,
}

/// What a shard is asked to do. The broker has already converted each request to the layout of its newest version,
/// filled in both the name and the id of each topic, and removed unknown partitions from commits and deletions.
#[derive(Debug, Clone)]
pub(crate) enum Operation {
    Join(JoinGroupRequest),
    Sync(SyncGroupRequest),
    Heartbeat(HeartbeatRequest),
    Leave(LeaveGroupRequest),
    ConsumerHeartbeat(ConsumerGroupHeartbeatRequest),
    CommitOffsets(OffsetCommitRequest),
    CommitTransactionalOffsets(TxnOffsetCommitRequest),
    FetchOffsets { group: OffsetFetchRequestGroup, require_stable: bool },
    DeleteOffsets(OffsetDeleteRequest),
    Describe { group_id: String },
    DescribeConsumerGroup { group_id: String },
    Delete { group_id: String },
    List(ListGroupsRequest),
    ShareHeartbeat(ShareGroupHeartbeatRequest),
    DescribeShareGroup { group_id: String },
    DescribeShareOffsets(DescribeShareGroupOffsetsRequestGroup),
    AlterShareOffsets(AlterShareGroupOffsetsRequest),
    DeleteShareOffsets(DeleteShareGroupOffsetsRequest),
}

/// The result of the [`Operation`] of the same name.
#[derive(Debug, Clone)]
pub(crate) enum GroupResponse {
    Join(JoinGroupResponse),
    Sync(SyncGroupResponse),
    Heartbeat(HeartbeatResponse),
    Leave(LeaveGroupResponse),
    ConsumerHeartbeat(ConsumerGroupHeartbeatResponse),
    CommitOffsets(OffsetCommitResponse),
    CommitTransactionalOffsets(TxnOffsetCommitResponse),
    FetchOffsets(OffsetFetchResponseGroup),
    DeleteOffsets(OffsetDeleteResponse),
    Describe(describe_groups::DescribedGroup),
    DescribeConsumerGroup(consumer_group_describe::DescribedGroup),
    Delete,
    List(Vec<ListedGroup>),
    ShareHeartbeat(ShareGroupHeartbeatResponse),
    DescribeShareGroup(share::describe::DescribedGroup),
    DescribeShareOffsets(Vec<DescribeShareGroupOffsetsResponseTopic>),
    AlterShareOffsets(Vec<AlterShareGroupOffsetsResponseTopic>),
    DeleteShareOffsets(Vec<DeleteShareGroupOffsetsResponseTopic>),
    /// The error of a share group operation.
    Rejected(ApiError),
}
