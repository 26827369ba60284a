//! JoinGroup (key 11).

use bytes::Bytes;

use crate::protocol::wire::schema::message;

message! {
    /// Joins a classic group, or rejoins it in a rebalance.
    pub struct JoinGroupRequest: request 11, versions 0..=9, flexible 6.. {
        group_id: String,
        session_timeout_ms: i32,
        rebalance_timeout_ms: i32 [1.., ignorable] = -1,
        member_id: String,
        group_instance_id: Option<String> [5..],
        protocol_type: String,
        protocols: Vec<JoinGroupRequestProtocol>,
        reason: Option<String> [8.., ignorable],
    }

    /// An element of [`JoinGroupRequest::protocols`].
    pub struct JoinGroupRequestProtocol {
        name: String,
        metadata: Bytes,
    }

    /// The new generation. Only the leader receives the member list.
    pub struct JoinGroupResponse: response 11, versions 0..=9, flexible 6.. {
        throttle_time_ms: i32 [2.., ignorable],
        error_code: i16,
        generation_id: i32 = -1,
        protocol_type: Option<String> [7.., ignorable],
        protocol_name: Option<String> [null 7..] = [],
        leader: String,
        skip_assignment: bool [9..],
        member_id: String,
        members: Vec<JoinGroupResponseMember>,
    }

    /// An element of [`JoinGroupResponse::members`].
    pub struct JoinGroupResponseMember {
        member_id: String,
        group_instance_id: Option<String> [5.., ignorable],
        metadata: Bytes,
    }
}
