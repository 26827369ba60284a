//! Reads a share group and its start offsets, for `DescribeGroup` and kafka-share-groups.

use super::attempt::{Attempt, Attempted, Failure, check};
use super::coordinated::assigned_partitions;
use crate::protocol::node::{ClusterNode, GroupDescription, MemberDescription, TopicPartition};
use crate::protocol::wire::messages::share::describe::{
    DescribedGroup, ShareGroupDescribeRequest, ShareGroupDescribeResponse,
};
use crate::protocol::wire::messages::share::offsets::{
    DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsRequestGroup, DescribeShareGroupOffsetsResponse,
};

/// Kafka's SharePartitionOffsetInfo. A negative value is unknown.
#[derive(Clone)]
pub(crate) struct ShareOffset {
    pub partition: TopicPartition,
    pub start_offset: i64,
    pub leader_epoch: i32,
    pub lag: i64,
}

pub(crate) fn describe(attempt: &mut Attempt<'_>, coordinator: &ClusterNode, id: &str) -> Attempted<DescribedGroup> {
    let request = ShareGroupDescribeRequest { group_ids: vec![id.to_owned()], ..Default::default() };
    let mut response: ShareGroupDescribeResponse = attempt.send(Some(coordinator), request)?;
    let group = response.groups.pop().ok_or(Failure::Retry)?;
    check(group.error_code, group.error_message.as_deref())?;
    Ok(group)
}

/// Lists a share group's start offsets, sorted by partition. As in Kafka, a partition with an error is left out.
pub(crate) fn list_offsets(
    attempt: &mut Attempt<'_>,
    coordinator: &ClusterNode,
    id: &str,
) -> Attempted<Vec<ShareOffset>> {
    let group = DescribeShareGroupOffsetsRequestGroup { group_id: id.to_owned(), topics: None, ..Default::default() };
    let request = DescribeShareGroupOffsetsRequest { groups: vec![group], ..Default::default() };
    let mut response: DescribeShareGroupOffsetsResponse = attempt.send(Some(coordinator), request)?;
    let group = response.groups.pop().ok_or(Failure::Retry)?;
    check(group.error_code, group.error_message.as_deref())?;

    let mut offsets: Vec<ShareOffset> = Vec::new();
    for topic in &group.topics {
        for entry in topic.partitions.iter().filter(|entry| entry.error_code == 0) {
            let partition = TopicPartition { topic: topic.topic_name.clone(), partition: entry.partition_index };
            // Insert in sorted order.
            let index = offsets.partition_point(|other| other.partition < partition);
            let offset = ShareOffset {
                partition,
                start_offset: entry.start_offset,
                leader_epoch: entry.leader_epoch,
                lag: entry.lag,
            };
            offsets.insert(index, offset);
        }
    }

    Ok(offsets)
}

pub(super) fn description(id: &str, attempt: &mut Attempt<'_>) -> Attempted<GroupDescription> {
    let coordinator = attempt.group_coordinator(id)?;
    let group = describe(attempt, &coordinator, id)?;
    let offsets = list_offsets(attempt, &coordinator, id)?
        .into_iter()
        .filter(|offset| offset.start_offset >= 0);

    let members = group.members.into_iter().map(|member| MemberDescription {
        member_id: member.member_id,
        group_instance_id: None,
        client_id: member.client_id,
        assignment: assigned_partitions(member.assignment),
        ..Default::default()
    });

    Ok(GroupDescription {
        coordinator: coordinator.id,
        protocol: "share".to_owned(),
        state: group.group_state,
        assignor: group.assignor_name,
        group_epoch: Some(group.group_epoch),
        members: members.collect(),
        share_offsets: offsets
            .map(|offset| (offset.partition, offset.start_offset, offset.lag))
            .collect(),
        ..Default::default()
    })
}
