//! DescribeGroups (key 15).

use bytes::Bytes;

use crate::protocol::wire::schema::message;

message! {
    /// Describes classic groups.
    pub struct DescribeGroupsRequest: request 15, versions 0..=6, flexible 5.. {
        groups: Vec<String>,
        include_authorized_operations: bool [3..],
    }

    /// The state and members of each group.
    pub struct DescribeGroupsResponse: response 15, versions 0..=6, flexible 5.. {
        throttle_time_ms: i32 [1.., ignorable],
        groups: Vec<DescribedGroup>,
    }

    /// An element of [`DescribeGroupsResponse::groups`].
    pub struct DescribedGroup {
        error_code: i16,
        error_message: Option<String> [6..],
        group_id: String,
        group_state: String,
        protocol_type: String,
        protocol_data: String,
        members: Vec<DescribedGroupMember>,
        authorized_operations: i32 [3..] = -2147483648,
    }

    /// An element of [`DescribedGroup::members`].
    pub struct DescribedGroupMember {
        member_id: String,
        group_instance_id: Option<String> [4.., ignorable],
        client_id: String,
        client_host: String,
        member_metadata: Bytes,
        member_assignment: Bytes,
    }
}
