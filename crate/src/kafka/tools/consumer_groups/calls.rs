//! Admin calls to group coordinators.

use crate::basics::ordered::BTreeMap;
use crate::kafka::client::admin::assigned_partitions;
use crate::kafka::client::decode_assignment;
use crate::kafka::tools::admin::{Admin, Attempt, Attempted, check, requests, result, retry_if_possible};
use crate::kafka::tools::console::Step;
use crate::protocol::node::{ClusterNode, Exception, TopicPartition};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::consumer_group_describe::{
    self, ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse,
};
use crate::protocol::wire::messages::describe_groups::{self, DescribeGroupsRequest, DescribeGroupsResponse};
use crate::protocol::wire::messages::offset_commit::OffsetCommitResponse;
use crate::protocol::wire::messages::offset_fetch::{OffsetFetchRequest, OffsetFetchRequestGroup, OffsetFetchResponse};

/// A group of either protocol. Epochs and target assignments exist only with KIP-848.
#[derive(Debug, Clone)]
pub(crate) struct Group {
    pub coordinator: ClusterNode,
    pub state: String,
    pub assignor: String,
    pub epoch: Option<i32>,
    pub target_epoch: Option<i32>,
    pub members: Vec<Member>,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Member {
    pub id: String,
    pub instance_id: String,
    pub client_id: String,
    pub host: String,
    pub assignment: Vec<TopicPartition>,
    pub target_assignment: Vec<TopicPartition>,
    pub epoch: Option<i32>,
    /// Whether a member of a KIP-848 group uses that protocol itself.
    pub upgraded: Option<bool>,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Committed {
    pub offset: i64,
    pub leader_epoch: Option<i32>,
}

pub(crate) type Offsets = BTreeMap<TopicPartition, Committed>;

fn consumer_group(coordinator: &ClusterNode, group: consumer_group_describe::DescribedGroup) -> Group {
    let members = group.members.into_iter().map(|member| Member {
        id: member.member_id,
        instance_id: member.instance_id.unwrap_or_default(),
        client_id: member.client_id,
        host: member.client_host,
        assignment: assigned_partitions(member.assignment),
        target_assignment: assigned_partitions(member.target_assignment),
        epoch: Some(member.member_epoch),
        // The member type is −1 if unknown, 0 for the classic protocol, and 1 for the consumer protocol.
        upgraded: (member.member_type >= 0).then_some(member.member_type == 1),
    });
    Group {
        coordinator: coordinator.clone(),
        state: group.group_state,
        assignor: group.assignor_name,
        epoch: Some(group.group_epoch),
        target_epoch: Some(group.assignment_epoch),
        members: members.collect(),
    }
}

fn classic_group(coordinator: &ClusterNode, group: describe_groups::DescribedGroup) -> Group {
    let members = group.members.into_iter().map(|member| Member {
        id: member.member_id,
        instance_id: member.group_instance_id.unwrap_or_default(),
        client_id: member.client_id,
        host: member.client_host,
        assignment: decode_assignment(&member.member_assignment).unwrap_or_default(),
        ..Member::default()
    });
    let state = group.group_state;
    let assignor = group.protocol_data;
    Group {
        coordinator: coordinator.clone(),
        state,
        assignor,
        epoch: None,
        target_epoch: None,
        members: members.collect(),
    }
}

/// The description of each group, or the error for it, by group id.
type DescribedGroups = BTreeMap<String, Result<Group, Exception>>;

/// Tries ConsumerGroupDescribe first, then DescribeGroups for the groups that it does not know.
pub(crate) fn describe_groups(admin: &mut Admin<'_>, ids: &[String]) -> Step<DescribedGroups> {
    admin.call("describeConsumerGroups", |attempt| {
        let mut groups = DescribedGroups::new();
        for (coordinator, mut ids) in attempt.group_coordinators(ids)? {
            let not_found_messages = describe_consumer_groups(attempt, &coordinator, &ids, &mut groups)?;

            ids.retain(|id| !groups.contains_key(id));
            if !ids.is_empty() {
                describe_classic_groups(attempt, &coordinator, ids, &not_found_messages, &mut groups)?;
            }
        }
        Ok(groups)
    })
}

/// Sends ConsumerGroupDescribe, and adds the groups that it knows to `groups`. Returns the error message for each group
/// that it has not found.
fn describe_consumer_groups(
    attempt: &mut Attempt<'_>,
    coordinator: &ClusterNode,
    ids: &[String],
    groups: &mut DescribedGroups,
) -> Attempted<BTreeMap<String, String>> {
    let request = ConsumerGroupDescribeRequest { group_ids: ids.to_vec(), ..Default::default() };
    let response: Option<ConsumerGroupDescribeResponse> = attempt.send_if_supported(Some(coordinator), request)?;

    let mut not_found_messages = BTreeMap::new();
    for group in response.unwrap_or_default().groups {
        retry_if_possible(group.error_code)?;
        match ErrorCode(group.error_code) {
            // After either of these errors, the group may still be a classic group.
            ErrorCode::UNSUPPORTED_VERSION => {}
            ErrorCode::GROUP_ID_NOT_FOUND => {
                if let Some(message) = group.error_message {
                    not_found_messages.insert(group.group_id, message);
                }
            }
            _ => {
                let result = result(group.error_code, group.error_message.as_deref());
                groups.insert(group.group_id.clone(), result.map(|()| consumer_group(coordinator, group)));
            }
        }
    }
    Ok(not_found_messages)
}

/// Sends DescribeGroups, and adds its results to `groups`.
fn describe_classic_groups(
    attempt: &mut Attempt<'_>,
    coordinator: &ClusterNode,
    ids: Vec<String>,
    not_found_messages: &BTreeMap<String, String>,
    groups: &mut DescribedGroups,
) -> Attempted<()> {
    let response: DescribeGroupsResponse =
        attempt.send(Some(coordinator), DescribeGroupsRequest { groups: ids, ..Default::default() })?;

    for group in response.groups {
        retry_if_possible(group.error_code)?;
        // If neither API finds the group, Kafka reports the message of ConsumerGroupDescribe. For a share group, that
        // says that it "is not a consumer group".
        let message = match not_found_messages.get(&group.group_id) {
            Some(message) if ErrorCode(group.error_code) == ErrorCode::GROUP_ID_NOT_FOUND => Some(message.as_str()),
            _ => group.error_message.as_deref(),
        };
        let result = result(group.error_code, message);
        groups.insert(group.group_id.clone(), result.map(|()| classic_group(coordinator, group)));
    }
    Ok(())
}

pub(crate) fn committed_offsets(admin: &mut Admin<'_>, ids: &[String]) -> Step<BTreeMap<String, Offsets>> {
    admin.call("listConsumerGroupOffsets", |attempt| {
        let mut groups: BTreeMap<String, Offsets> = BTreeMap::new();
        for (coordinator, ids) in attempt.group_coordinators(ids)? {
            let all_topics = |group_id| OffsetFetchRequestGroup { group_id, topics: None, ..Default::default() };
            let request =
                OffsetFetchRequest { groups: ids.into_iter().map(all_topics).collect(), ..Default::default() };
            let response: OffsetFetchResponse = attempt.send(Some(&coordinator), request)?;

            for group in response.groups {
                check(group.error_code, None)?;
                let offsets = groups.entry(group.group_id).or_default();
                for topic in &group.topics {
                    for entry in &topic.partitions {
                        if entry.error_code != 0 || entry.committed_offset < 0 {
                            continue;
                        }
                        let partition = TopicPartition { topic: topic.name.clone(), partition: entry.partition_index };
                        let leader_epoch = Some(entry.committed_leader_epoch).filter(|epoch| *epoch >= 0);
                        offsets.insert(partition, Committed { offset: entry.committed_offset, leader_epoch });
                    }
                }
            }
        }
        Ok(groups)
    })
}

pub(crate) fn alter_offsets(admin: &mut Admin<'_>, group: &str, offsets: &BTreeMap<TopicPartition, i64>) -> Step<()> {
    let offsets: Vec<_> = offsets
        .iter()
        .map(|(partition, offset)| (partition.clone(), *offset))
        .collect();
    admin.call("alterConsumerGroupOffsets", |attempt| {
        let coordinator = attempt.group_coordinator(group)?;
        let request = requests::alter_group_offsets(group, &offsets);
        let response: OffsetCommitResponse = attempt.send(Some(&coordinator), request)?;
        response
            .topics
            .iter()
            .flat_map(|topic| &topic.partitions)
            .try_for_each(|entry| check(entry.error_code, None))
    })
}
