//! ConsumerGroupDescribe (key 69).

use crate::protocol::wire::Uuid;
use crate::protocol::wire::schema::message;

message! {
    /// Describes consumer groups (KIP-848).
    pub struct ConsumerGroupDescribeRequest: request 69, versions 0..=1, flexible 0.. {
        group_ids: Vec<String>,
        include_authorized_operations: bool,
    }

    /// The state and members of each group.
    pub struct ConsumerGroupDescribeResponse: response 69, versions 0..=1, flexible 0.. {
        throttle_time_ms: i32,
        groups: Vec<DescribedGroup>,
    }

    /// An element of [`ConsumerGroupDescribeResponse::groups`].
    pub struct DescribedGroup {
        error_code: i16,
        error_message: Option<String>,
        group_id: String,
        group_state: String,
        group_epoch: i32,
        assignment_epoch: i32,
        assignor_name: String,
        members: Vec<Member>,
        authorized_operations: i32 = -2147483648,
    }

    /// An element of [`DescribedGroup::members`].
    pub struct Member {
        member_id: String,
        instance_id: Option<String>,
        rack_id: Option<String>,
        member_epoch: i32,
        client_id: String,
        client_host: String,
        subscribed_topic_names: Vec<String>,
        subscribed_topic_regex: Option<String>,
        assignment: Assignment,
        target_assignment: Assignment,
        member_type: i8 [1.., ignorable] = -1,
    }

    /// The type of [`Member::assignment`].
    pub struct Assignment {
        topic_partitions: Vec<TopicPartitions>,
    }

    /// An element of [`Assignment::topic_partitions`].
    pub struct TopicPartitions {
        topic_id: Uuid,
        topic_name: String,
        partitions: Vec<i32>,
    }
}
