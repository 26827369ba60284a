//! ShareGroupHeartbeat, ShareGroupDescribe, and the requests that describe, alter and delete a share group's offsets.

use super::administration::ALL_GROUP_OPERATIONS;
use super::{GroupApi, GroupCall};
use crate::kafka::broker::coordinators::{Call, Part, error_code};
use crate::kafka::coordinator::group::{GroupResponse, GroupShard, Operation, validate};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::share::describe::{
    DescribedGroup, ShareGroupDescribeRequest, ShareGroupDescribeResponse,
};
use crate::protocol::wire::messages::share::heartbeat::{ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse};
use crate::protocol::wire::messages::share::offsets::{
    AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse, DeleteShareGroupOffsetsRequest,
    DeleteShareGroupOffsetsResponse, DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse,
    DescribeShareGroupOffsetsResponseGroup,
};

const DISABLED: ErrorCode = ErrorCode::UNSUPPORTED_VERSION;

/// The part of a call that runs `operation` on one shard, or an error if share groups are disabled.
fn part_if_enabled(api: &GroupApi<'_>, shard: i32, operation: Operation) -> Part<GroupShard> {
    if api.image.supports_share_groups() { api.part(shard, operation) } else { Err(DISABLED) }
}

/// The `error_code` and `error_message` of a failed operation. The message is its own, or else the code's default.
fn failure(result: Result<GroupResponse, ErrorCode>) -> (i16, Option<String>) {
    let (error, message) = match result {
        Ok(GroupResponse::Rejected(error)) => error,
        other => (ErrorCode(error_code(&other)), None),
    };
    (error.0, message.or_else(|| Some(error.message().to_owned())))
}

/// Like [`failure`], for the describe requests. Kafka sends no message there if share groups are disabled or the group
/// id is invalid.
fn describe_failure(result: Result<GroupResponse, ErrorCode>) -> (i16, Option<String>) {
    match result {
        Err(error @ (DISABLED | ErrorCode::INVALID_GROUP_ID)) => (error.0, None),
        other => failure(other),
    }
}

pub(crate) fn share_group_heartbeat(api: &GroupApi<'_>, body: ShareGroupHeartbeatRequest) -> GroupCall {
    let failed =
        |error_code, error_message| ShareGroupHeartbeatResponse { error_code, error_message, ..Default::default() };

    // Unlike the other requests, a heartbeat is validated before it reaches its shard, and its errors get no default
    // message.
    let shard = api.shard_of(&body.group_id);
    let request = api.request(Operation::ShareHeartbeat(body));
    let checked =
        if api.image.supports_share_groups() { validate(&request, api.settings) } else { Err((DISABLED, None)) };
    if let Err((error, message)) = checked {
        return Call::ready(failed(error.0, message));
    }

    Call::one(Ok((shard, request)), move |result| match result {
        Ok(GroupResponse::ShareHeartbeat(response)) => response,
        Ok(GroupResponse::Rejected((error, message))) => failed(error.0, message),
        other => failed(error_code(&other), None),
    })
}

pub(crate) fn share_group_describe(api: &GroupApi<'_>, body: ShareGroupDescribeRequest) -> GroupCall {
    let describe =
        |id: &String| part_if_enabled(api, api.shard_of(id), Operation::DescribeShareGroup { group_id: id.clone() });
    Call::many(body.group_ids.iter().map(describe).collect(), move |results, _| {
        let groups = results
            .into_iter()
            .zip(&body.group_ids)
            .map(|(result, id)| match result {
                Ok(GroupResponse::DescribeShareGroup(group)) if body.include_authorized_operations => {
                    DescribedGroup { authorized_operations: ALL_GROUP_OPERATIONS, ..group }
                }
                Ok(GroupResponse::DescribeShareGroup(group)) => group,
                other => {
                    let (error_code, error_message) = describe_failure(other);
                    DescribedGroup { group_id: id.clone(), error_code, error_message, ..Default::default() }
                }
            });
        ShareGroupDescribeResponse { groups: groups.collect(), ..Default::default() }
    })
}

pub(crate) fn describe_share_group_offsets(api: &GroupApi<'_>, body: DescribeShareGroupOffsetsRequest) -> GroupCall {
    let ids: Vec<String> = body.groups.iter().map(|group| group.group_id.clone()).collect();
    let parts = body
        .groups
        .into_iter()
        .map(|group| part_if_enabled(api, api.shard_of(&group.group_id), Operation::DescribeShareOffsets(group)));
    Call::many(parts.collect(), move |results, _| {
        let groups = results.into_iter().zip(&ids).map(|(result, id)| {
            let mut group = DescribeShareGroupOffsetsResponseGroup { group_id: id.clone(), ..Default::default() };
            match result {
                Ok(GroupResponse::DescribeShareOffsets(topics)) => group.topics = topics,
                other => (group.error_code, group.error_message) = describe_failure(other),
            }
            group
        });
        DescribeShareGroupOffsetsResponse { groups: groups.collect(), ..Default::default() }
    })
}

pub(crate) fn alter_share_group_offsets(api: &GroupApi<'_>, body: AlterShareGroupOffsetsRequest) -> GroupCall {
    Call::one(part_if_enabled(api, api.shard_of(&body.group_id), Operation::AlterShareOffsets(body)), |result| {
        let mut response = AlterShareGroupOffsetsResponse::default();
        match result {
            Ok(GroupResponse::AlterShareOffsets(topics)) => response.responses = topics,
            other => (response.error_code, response.error_message) = failure(other),
        }
        response
    })
}

pub(crate) fn delete_share_group_offsets(api: &GroupApi<'_>, body: DeleteShareGroupOffsetsRequest) -> GroupCall {
    Call::one(part_if_enabled(api, api.shard_of(&body.group_id), Operation::DeleteShareOffsets(body)), |result| {
        let mut response = DeleteShareGroupOffsetsResponse::default();
        match result {
            Ok(GroupResponse::DeleteShareOffsets(topics)) => response.responses = topics,
            other => (response.error_code, response.error_message) = failure(other),
        }
        response
    })
}
