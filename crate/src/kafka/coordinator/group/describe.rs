//! ListGroups, DescribeGroups (classic groups), ConsumerGroupDescribe and ShareGroupDescribe.

use bytes::Bytes;

use super::consumer::{PartitionId, by_topic};
use super::shard::Group;
use super::share::ASSIGNOR_NAME;
use super::{ApiError, Context, GroupShard};
use crate::kafka::metadata::MetadataImage;
use crate::protocol::node::GroupState;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::list_groups::{ListGroupsRequest, ListedGroup};
use crate::protocol::wire::messages::share::describe as share;
use crate::protocol::wire::messages::{consumer_group_describe as consumer, describe_groups as classic};

/// Earlier versions of DescribeGroups report an unknown group as `Dead`, without an error (KIP-1043).
const GROUP_ID_NOT_FOUND_VERSION: i16 = 6;
/// Values of `member_type` in the response to ConsumerGroupDescribe.
const CLASSIC_MEMBER_TYPE: i8 = 0;
const CONSUMER_MEMBER_TYPE: i8 = 1;

impl GroupShard {
    pub(super) fn list(&self, request: &ListGroupsRequest) -> Vec<ListedGroup> {
        let passes = |filter: &[String], value: &str| {
            filter.is_empty() || filter.iter().any(|wanted| wanted.trim().eq_ignore_ascii_case(value))
        };

        let groups = self.groups.iter().map(|(id, group)| ListedGroup {
            group_id: id.clone(),
            protocol_type: match group {
                Group::Classic(group) => group.protocol_type.clone(),
                Group::Consumer(_) | Group::Share(_) => group.type_name().to_string(),
            },
            group_state: group.state().to_string(),
            group_type: group.type_name().to_string(),
            ..Default::default()
        });
        groups
            .filter(|group| passes(&request.states_filter, &group.group_state))
            .filter(|group| passes(&request.types_filter, &group.group_type))
            .collect()
    }

    pub(super) fn not_found_message(&self, group_id: &str, wanted_type: &str) -> String {
        match self.groups.get(group_id) {
            Some(_) => format!("Group {group_id} is not a {wanted_type} group."),
            None => format!("Group {group_id} not found."),
        }
    }

    pub(super) fn describe(&self, group_id: String, api_version: i16) -> classic::DescribedGroup {
        let Some(Group::Classic(group)) = self.groups.get(&group_id) else {
            let is_error = api_version >= GROUP_ID_NOT_FOUND_VERSION;
            return classic::DescribedGroup {
                error_code: if is_error { ErrorCode::GROUP_ID_NOT_FOUND.0 } else { ErrorCode::NONE.0 },
                error_message: is_error.then(|| self.not_found_message(&group_id, "classic")),
                group_state: GroupState::Dead.to_string(),
                group_id,
                ..Default::default()
            };
        };

        let is_stable = group.state == GroupState::Stable;
        let members = group
            .members
            .iter()
            .map(|(id, member)| classic::DescribedGroupMember {
                member_id: id.clone(),
                group_instance_id: member.instance_id.clone(),
                client_id: member.client_id.clone(),
                client_host: member.client_host.clone(),
                member_metadata: if is_stable { member.subscription(&group.protocol_name) } else { Bytes::new() },
                member_assignment: member.assignment.clone(),
                ..Default::default()
            });

        classic::DescribedGroup {
            group_id,
            group_state: group.state.to_string(),
            protocol_type: group.protocol_type.clone(),
            protocol_data: if is_stable { group.protocol_name.clone().unwrap_or_default() } else { String::new() },
            members: members.collect(),
            ..Default::default()
        }
    }

    pub(super) fn describe_consumer_group(&self, cx: &Context<'_>, group_id: String) -> consumer::DescribedGroup {
        let Some(Group::Consumer(group)) = self.groups.get(&group_id) else {
            return consumer::DescribedGroup {
                error_code: ErrorCode::GROUP_ID_NOT_FOUND.0,
                error_message: Some(self.not_found_message(&group_id, "consumer")),
                group_id,
                ..Default::default()
            };
        };

        let members = group.members.iter().map(|(id, member)| {
            let metadata = member.metadata.clone();
            consumer::Member {
                member_id: id.clone(),
                instance_id: metadata.instance_id,
                rack_id: metadata.rack_id,
                member_epoch: member.current.epoch,
                client_id: metadata.client_id,
                client_host: metadata.client_host,
                subscribed_topic_names: metadata.subscribed_topic_names,
                subscribed_topic_regex: metadata.subscribed_topic_regex,
                assignment: describe_assignment(cx.image, member.current.owned()),
                target_assignment: describe_assignment(cx.image, member.target.iter()),
                member_type: if member.classic().is_some() { CLASSIC_MEMBER_TYPE } else { CONSUMER_MEMBER_TYPE },
                ..Default::default()
            }
        });

        consumer::DescribedGroup {
            group_id,
            group_state: group.state().to_string(),
            group_epoch: group.epoch,
            assignment_epoch: group.assignment_epoch,
            assignor_name: group
                .preferred_assignor()
                .unwrap_or(cx.shared.settings.default_assignor())
                .name()
                .to_string(),
            members: members.collect(),
            ..Default::default()
        }
    }

    pub(super) fn describe_share_group(
        &self,
        cx: &Context<'_>,
        group_id: String,
    ) -> Result<share::DescribedGroup, ApiError> {
        let group = self.share_group(&group_id)?;
        let members = group.members.iter().map(|(id, member)| {
            let metadata = member.metadata.clone();
            share::Member {
                member_id: id.clone(),
                rack_id: metadata.rack_id,
                member_epoch: member.current.epoch,
                client_id: metadata.client_id,
                client_host: metadata.client_host,
                subscribed_topic_names: metadata.subscribed_topic_names,
                assignment: describe_assignment(cx.image, member.current.owned()),
                ..Default::default()
            }
        });

        Ok(share::DescribedGroup {
            group_id,
            group_state: group.state().to_string(),
            group_epoch: group.epoch,
            assignment_epoch: group.assignment_epoch,
            assignor_name: ASSIGNOR_NAME.to_string(),
            members: members.collect(),
            ..Default::default()
        })
    }
}

fn describe_assignment<'a>(
    image: &MetadataImage,
    partitions: impl Iterator<Item = &'a PartitionId>,
) -> consumer::Assignment {
    let topics = by_topic(partitions).filter_map(|(topic_id, partitions)| {
        let topic_name = image.topic_by_id(topic_id)?.name.clone();
        Some(consumer::TopicPartitions { topic_id, topic_name, partitions, ..Default::default() })
    });
    consumer::Assignment { topic_partitions: topics.collect(), ..Default::default() }
}
