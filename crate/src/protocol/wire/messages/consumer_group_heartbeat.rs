//! ConsumerGroupHeartbeat (key 68).

use crate::protocol::wire::Uuid;
use crate::protocol::wire::schema::message;

message! {
    /// Joins, stays in or leaves a consumer group (KIP-848). A null field is unchanged.
    pub struct ConsumerGroupHeartbeatRequest: request 68, versions 0..=1, flexible 0.. {
        group_id: String,
        member_id: String,
        member_epoch: i32,
        instance_id: Option<String>,
        rack_id: Option<String>,
        rebalance_timeout_ms: i32 = -1,
        subscribed_topic_names: Option<Vec<String>>,
        subscribed_topic_regex: Option<String> [1..],
        server_assignor: Option<String>,
        topic_partitions: Option<Vec<TopicPartitions>>,
    }

    /// An element of [`ConsumerGroupHeartbeatRequest::topic_partitions`].
    pub struct TopicPartitions {
        topic_id: Uuid,
        partitions: Vec<i32>,
    }

    /// The member's epoch, and its assignment if that changed.
    pub struct ConsumerGroupHeartbeatResponse: response 68, versions 0..=1, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        error_message: Option<String>,
        member_id: Option<String>,
        member_epoch: i32,
        heartbeat_interval_ms: i32,
        assignment: Option<Assignment>,
    }

    /// The type of [`ConsumerGroupHeartbeatResponse::assignment`].
    pub struct Assignment {
        topic_partitions: Vec<TopicPartitions>,
    }
}
