//! ShareGroupDescribe (key 77).

use crate::protocol::wire::messages::consumer_group_describe::Assignment;
use crate::protocol::wire::schema::message;

message! {
    /// Describes share groups.
    pub struct ShareGroupDescribeRequest: request 77, versions 1..=1, flexible 0.. {
        group_ids: Vec<String>,
        include_authorized_operations: bool,
    }

    /// The state and members of each group.
    pub struct ShareGroupDescribeResponse: response 77, versions 1..=1, flexible 0.. {
        throttle_time_ms: i32,
        groups: Vec<DescribedGroup>,
    }

    /// An element of [`ShareGroupDescribeResponse::groups`].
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
        rack_id: Option<String>,
        member_epoch: i32,
        client_id: String,
        client_host: String,
        subscribed_topic_names: Vec<String>,
        assignment: Assignment,
    }
}
