//! The payloads that consumers embed in JoinGroup and SyncGroup. Each is prefixed with its version.

use bytes::Bytes;

use crate::protocol::wire::schema::message;

message! {
    /// A member's subscription.
    pub struct ConsumerProtocolSubscription: data, versions 0..=3, flexible none {
        topics: Vec<String>,
        user_data: Option<Bytes>,
        owned_partitions: Vec<TopicPartition> [1.., ignorable],
        generation_id: i32 [2.., ignorable] = -1,
        rack_id: Option<String> [3.., ignorable],
    }

    /// An element of [`ConsumerProtocolSubscription::owned_partitions`].
    pub struct TopicPartition {
        topic: String [1..],
        partitions: Vec<i32> [1..],
    }

    /// A member's assignment.
    pub struct ConsumerProtocolAssignment: data, versions 0..=3, flexible none {
        assigned_partitions: Vec<AssignmentTopicPartition>,
        user_data: Option<Bytes>,
    }

    /// An element of [`ConsumerProtocolAssignment::assigned_partitions`].
    pub struct AssignmentTopicPartition {
        topic: String,
        partitions: Vec<i32>,
    }
}
