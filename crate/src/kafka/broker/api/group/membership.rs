//! JoinGroup, SyncGroup, Heartbeat, LeaveGroup and ConsumerGroupHeartbeat.

use super::{GroupApi, GroupCall};
use crate::kafka::broker::coordinators::{Call, error_code};
use crate::kafka::coordinator::group::{GroupResponse, Operation, validate};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::consumer_group_heartbeat::{
    ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse,
};
use crate::protocol::wire::messages::heartbeat::{HeartbeatRequest, HeartbeatResponse};
use crate::protocol::wire::messages::join_group::{JoinGroupRequest, JoinGroupResponse};
use crate::protocol::wire::messages::leave_group::{LeaveGroupRequest, LeaveGroupResponse, MemberIdentity};
use crate::protocol::wire::messages::sync_group::{SyncGroupRequest, SyncGroupResponse};

const FIRST_JOIN_WITH_NULL_PROTOCOL: i16 = 7;
const FIRST_BATCHED_LEAVE: i16 = 3;

pub(crate) fn join_group(api: &GroupApi<'_>, mut body: JoinGroupRequest) -> GroupCall {
    let version = api.version;
    if version == 0 {
        // Version 0 has no rebalance timeout.
        body.rebalance_timeout_ms = body.session_timeout_ms;
    }

    let member_id = body.member_id.clone();
    let part = api.part(api.shard_of(&body.group_id), Operation::Join(body));
    // Kafka returns the request's member id if the request fails validation. Other errors have an empty member id.
    let member_id = if part.is_err() { member_id } else { String::new() };
    Call::one(part, move |result| {
        let mut response = match result {
            Ok(GroupResponse::Join(response)) => response,
            other => {
                JoinGroupResponse { error_code: error_code(&other), member_id: member_id.clone(), ..Default::default() }
            }
        };

        // A missing protocol name is sent as null, or as an empty string in versions that do not allow null.
        if response.protocol_name.as_ref().is_none_or(String::is_empty) {
            response.protocol_name = (version < FIRST_JOIN_WITH_NULL_PROTOCOL).then(String::new);
        }
        response
    })
}

pub(crate) fn sync_group(api: &GroupApi<'_>, body: SyncGroupRequest) -> GroupCall {
    const FIRST_WITH_PROTOCOL: i16 = 5;
    let failed = |error_code| SyncGroupResponse { error_code, ..Default::default() };
    if api.version >= FIRST_WITH_PROTOCOL && (body.protocol_type.is_none() || body.protocol_name.is_none()) {
        return Call::ready(failed(ErrorCode::INCONSISTENT_GROUP_PROTOCOL.0));
    }

    Call::one(api.part(api.shard_of(&body.group_id), Operation::Sync(body)), move |result| match result {
        Ok(GroupResponse::Sync(response)) => response,
        other => failed(error_code(&other)),
    })
}

pub(crate) fn heartbeat(api: &GroupApi<'_>, body: HeartbeatRequest) -> GroupCall {
    Call::one(api.part(api.shard_of(&body.group_id), Operation::Heartbeat(body)), |result| match result {
        Ok(GroupResponse::Heartbeat(response)) => response,
        // The coordinator restarts all session timers when it has loaded, so the heartbeat can simply succeed.
        Err(ErrorCode::COORDINATOR_LOAD_IN_PROGRESS) => HeartbeatResponse::default(),
        other => HeartbeatResponse { error_code: error_code(&other), ..Default::default() },
    })
}

pub(crate) fn leave_group(api: &GroupApi<'_>, mut body: LeaveGroupRequest) -> GroupCall {
    let is_batched = api.version >= FIRST_BATCHED_LEAVE;
    if !is_batched {
        body.members = vec![MemberIdentity { member_id: std::mem::take(&mut body.member_id), ..Default::default() }];
    }

    Call::one(api.part(api.shard_of(&body.group_id), Operation::Leave(body)), move |result| {
        let error_code = match result {
            Ok(GroupResponse::Leave(response)) if is_batched => return response,
            // Older versions have one member and one error code, so the member's error becomes the response's.
            Ok(GroupResponse::Leave(response)) => response
                .members
                .first()
                .map_or(response.error_code, |member| member.error_code),
            other => error_code(&other),
        };
        LeaveGroupResponse { error_code, ..Default::default() }
    })
}

pub(crate) fn consumer_group_heartbeat(api: &GroupApi<'_>, body: ConsumerGroupHeartbeatRequest) -> GroupCall {
    let failed =
        |error_code, error_message| ConsumerGroupHeartbeatResponse { error_code, error_message, ..Default::default() };

    let shard = api.shard_of(&body.group_id);
    let request = api.request(Operation::ConsumerHeartbeat(body));
    let enabled = api.check_consumer_protocol().map_err(|error| (error, None));
    if let Err((error, message)) = enabled.and_then(|()| validate(&request, api.settings)) {
        return Call::ready(failed(error.0, message));
    }

    Call::one(Ok((shard, request)), move |result| match result {
        Ok(GroupResponse::ConsumerHeartbeat(response)) => response,
        other => failed(error_code(&other), None),
    })
}
