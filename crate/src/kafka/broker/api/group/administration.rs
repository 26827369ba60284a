//! ListGroups, DescribeGroups, ConsumerGroupDescribe and DeleteGroups.

use super::{GroupApi, GroupCall};
use crate::basics::ordered::BTreeSet;
use crate::kafka::broker::coordinators::{Call, Part, error_code};
use crate::kafka::coordinator::group::{GroupResponse, GroupShard, Operation};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::consumer_group_describe::{
    ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse, DescribedGroup as DescribedConsumerGroup,
};
use crate::protocol::wire::messages::delete_groups::{DeletableGroupResult, DeleteGroupsRequest, DeleteGroupsResponse};
use crate::protocol::wire::messages::describe_groups::{DescribeGroupsRequest, DescribeGroupsResponse, DescribedGroup};
use crate::protocol::wire::messages::list_groups::{ListGroupsRequest, ListGroupsResponse};

/// The operations on a group that are allowed without an authorizer, as bits by `AclOperation` code: READ, DELETE,
/// DESCRIBE, DESCRIBE_CONFIGS and ALTER_CONFIGS.
pub(super) const ALL_GROUP_OPERATIONS: i32 = 1 << 3 | 1 << 6 | 1 << 8 | 1 << 10 | 1 << 11;

fn each_group(api: &GroupApi<'_>, ids: &[String], operation: fn(String) -> Operation) -> Vec<Part<GroupShard>> {
    ids.iter()
        .map(|id| api.part(api.shard_of(id), operation(id.clone())))
        .collect()
}

/// Lists the groups of `shards`, the partitions that this broker coordinates.
pub(crate) fn list_groups(api: &GroupApi<'_>, shards: Vec<i32>, body: &ListGroupsRequest) -> GroupCall {
    let parts = shards
        .into_iter()
        .map(|shard| api.part(shard, Operation::List(body.clone())));
    Call::many(parts.collect(), |results, _| {
        let mut response = ListGroupsResponse::default();
        for result in results {
            match result {
                Ok(GroupResponse::List(groups)) => response.groups.extend(groups),
                // This broker has stopped coordinating the shard, so its groups are not listed here.
                Err(ErrorCode::NOT_COORDINATOR) => {}
                other => return ListGroupsResponse { error_code: error_code(&other), ..Default::default() },
            }
        }
        response
    })
}

pub(crate) fn describe_groups(api: &GroupApi<'_>, body: DescribeGroupsRequest) -> GroupCall {
    Call::many(each_group(api, &body.groups, |group_id| Operation::Describe { group_id }), move |results, _| {
        let groups = results
            .into_iter()
            .zip(&body.groups)
            .map(|(result, id)| match result {
                Ok(GroupResponse::Describe(group)) if body.include_authorized_operations && group.error_code == 0 => {
                    DescribedGroup { authorized_operations: ALL_GROUP_OPERATIONS, ..group }
                }
                Ok(GroupResponse::Describe(group)) => group,
                other => DescribedGroup { group_id: id.clone(), error_code: error_code(&other), ..Default::default() },
            });
        DescribeGroupsResponse { groups: groups.collect(), ..Default::default() }
    })
}

pub(crate) fn consumer_group_describe(api: &GroupApi<'_>, body: ConsumerGroupDescribeRequest) -> GroupCall {
    let enabled = api.check_consumer_protocol();
    let parts = each_group(api, &body.group_ids, |group_id| Operation::DescribeConsumerGroup { group_id });
    // If the consumer protocol is disabled, that error replaces every operation.
    Call::many(parts.into_iter().map(|part| enabled.and(part)).collect(), move |results, _| {
        let groups = results
            .into_iter()
            .zip(&body.group_ids)
            .map(|(result, id)| match result {
                Ok(GroupResponse::DescribeConsumerGroup(mut group)) => {
                    if body.include_authorized_operations && group.error_code == 0 {
                        group.authorized_operations = ALL_GROUP_OPERATIONS;
                    }
                    group
                }
                other => DescribedConsumerGroup {
                    group_id: id.clone(),
                    error_code: error_code(&other),
                    ..Default::default()
                },
            });
        ConsumerGroupDescribeResponse { groups: groups.collect(), ..Default::default() }
    })
}

pub(crate) fn delete_groups(api: &GroupApi<'_>, body: DeleteGroupsRequest) -> GroupCall {
    let mut seen = BTreeSet::new();
    let ids: Vec<String> = body
        .groups_names
        .into_iter()
        .filter(|id| seen.insert(id.clone()))
        .collect();
    Call::many(each_group(api, &ids, |group_id| Operation::Delete { group_id }), move |results, _| {
        let results = results
            .into_iter()
            .zip(&ids)
            .map(|(result, id)| DeletableGroupResult {
                group_id: id.clone(),
                error_code: result.err().unwrap_or(ErrorCode::NONE).0,
                ..Default::default()
            });
        DeleteGroupsResponse { results: results.collect(), ..Default::default() }
    })
}
