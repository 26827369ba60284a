//! The records of `__consumer_offsets`. A key is prefixed with its record type, a value with its version.

use bytes::Bytes;

use crate::protocol::wire::Uuid;
use crate::protocol::wire::schema::message;

message! {
    /// The key of [`OffsetCommitValue`]. Record type 1.
    pub struct OffsetCommitKey: data, versions 0..=0, flexible none {
        group: String,
        topic: String,
        partition: i32,
    }

    /// A committed offset.
    pub struct OffsetCommitValue: data, versions 0..=4, flexible 4.. {
        offset: i64,
        leader_epoch: i32 [3.., ignorable] = -1,
        metadata: String,
        commit_timestamp: i64,
        expire_timestamp: i64 [1..=1, ignorable] = -1,
        topic_id: Uuid [4.., tag 0, ignorable],
    }

    /// The key of [`GroupMetadataValue`]. Record type 2.
    pub struct GroupMetadataKey: data, versions 0..=0, flexible none {
        group: String,
    }

    /// One generation of a classic group.
    pub struct GroupMetadataValue: data, versions 0..=4, flexible 4.. {
        protocol_type: String,
        generation: i32,
        protocol: Option<String> = [],
        leader: Option<String> = [],
        current_state_timestamp: i64 [2.., ignorable] = -1,
        members: Vec<MemberMetadata>,
    }

    /// An element of [`GroupMetadataValue::members`].
    pub struct MemberMetadata {
        member_id: String,
        group_instance_id: Option<String> [3.., ignorable],
        client_id: String,
        client_host: String,
        rebalance_timeout: i32 [1.., ignorable] = -1,
        session_timeout: i32,
        subscription: Bytes,
        assignment: Bytes,
    }

    /// The key of [`ConsumerGroupMetadataValue`]. Record type 3.
    pub struct ConsumerGroupMetadataKey: data, versions 0..=0, flexible none {
        group_id: String,
    }

    /// A consumer group's epoch.
    pub struct ConsumerGroupMetadataValue: data, versions 0..=0, flexible 0.. {
        epoch: i32,
        metadata_hash: i64 [tag 0],
    }

    /// The key of [`ConsumerGroupMemberMetadataValue`]. Record type 5.
    pub struct ConsumerGroupMemberMetadataKey: data, versions 0..=0, flexible none {
        group_id: String,
        member_id: String,
    }

    /// A member's identity and subscription.
    pub struct ConsumerGroupMemberMetadataValue: data, versions 0..=0, flexible 0.. {
        instance_id: Option<String> = [],
        rack_id: Option<String> = [],
        client_id: String,
        client_host: String,
        subscribed_topic_names: Vec<String>,
        subscribed_topic_regex: Option<String> = [],
        rebalance_timeout_ms: i32 = -1,
        server_assignor: Option<String> = [],
        classic_member_metadata: Option<ClassicMemberMetadata> [tag 0] = [],
    }

    /// The type of [`ConsumerGroupMemberMetadataValue::classic_member_metadata`].
    pub struct ClassicMemberMetadata {
        session_timeout_ms: i32,
        supported_protocols: Vec<ClassicProtocol>,
    }

    /// An element of [`ClassicMemberMetadata::supported_protocols`].
    pub struct ClassicProtocol {
        name: String,
        metadata: Bytes,
    }

    /// The key of [`ConsumerGroupTargetAssignmentMetadataValue`]. Record type 6.
    pub struct ConsumerGroupTargetAssignmentMetadataKey: data, versions 0..=0, flexible none {
        group_id: String,
    }

    /// The epoch of the target assignment.
    pub struct ConsumerGroupTargetAssignmentMetadataValue: data, versions 0..=0, flexible 0.. {
        assignment_epoch: i32,
        assignment_timestamp: i64 [tag 0],
    }

    /// The key of [`ConsumerGroupTargetAssignmentMemberValue`]. Record type 7.
    pub struct ConsumerGroupTargetAssignmentMemberKey: data, versions 0..=0, flexible none {
        group_id: String,
        member_id: String,
    }

    /// A member's target assignment.
    pub struct ConsumerGroupTargetAssignmentMemberValue: data, versions 0..=0, flexible 0.. {
        topic_partitions: Vec<TopicPartition>,
    }

    /// An element of [`ConsumerGroupTargetAssignmentMemberValue::topic_partitions`].
    pub struct TopicPartition {
        topic_id: Uuid,
        partitions: Vec<i32>,
    }

    /// The key of [`ConsumerGroupCurrentMemberAssignmentValue`]. Record type 8.
    pub struct ConsumerGroupCurrentMemberAssignmentKey: data, versions 0..=0, flexible none {
        group_id: String,
        member_id: String,
    }

    /// A member's progress towards its target assignment.
    pub struct ConsumerGroupCurrentMemberAssignmentValue: data, versions 0..=0, flexible 0.. {
        member_epoch: i32,
        previous_member_epoch: i32,
        state: i8,
        assigned_partitions: Vec<TopicPartitions>,
        partitions_pending_revocation: Vec<TopicPartitions>,
    }

    /// An element of [`ConsumerGroupCurrentMemberAssignmentValue::assigned_partitions`].
    pub struct TopicPartitions {
        topic_id: Uuid,
        partitions: Vec<i32>,
        assignment_epochs: Option<Vec<i32>> [tag 0] = [],
    }

    /// The key of [`ConsumerGroupRegularExpressionValue`]. Record type 16.
    pub struct ConsumerGroupRegularExpressionKey: data, versions 0..=0, flexible none {
        group_id: String,
        regular_expression: String,
    }

    /// The topics that a subscribed regular expression matches.
    pub struct ConsumerGroupRegularExpressionValue: data, versions 0..=0, flexible 0.. {
        topics: Vec<String>,
        version: i64,
        timestamp: i64,
    }
}
