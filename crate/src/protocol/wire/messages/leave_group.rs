//! LeaveGroup (key 13).

use crate::protocol::wire::schema::message;

message! {
    /// Removes members from a group.
    pub struct LeaveGroupRequest: request 13, versions 0..=5, flexible 4.. {
        group_id: String,
        member_id: String [..=2],
        members: Vec<MemberIdentity> [3..],
    }

    /// An element of [`LeaveGroupRequest::members`].
    pub struct MemberIdentity {
        member_id: String [3..],
        group_instance_id: Option<String> [3..],
        reason: Option<String> [5.., ignorable],
    }

    /// The result for each member.
    pub struct LeaveGroupResponse: response 13, versions 0..=5, flexible 4.. {
        throttle_time_ms: i32 [1.., ignorable],
        error_code: i16,
        members: Vec<MemberResponse> [3..],
    }

    /// An element of [`LeaveGroupResponse::members`].
    pub struct MemberResponse {
        member_id: String [3..],
        group_instance_id: Option<String> [3..] = [],
        error_code: i16 [3..],
    }
}
