//! Converts a group with members between the classic and the consumer protocol, as `group.consumer.migration.policy`
//! allows. A group is upgraded when the first member of the consumer protocol joins, and downgraded when the last such
//! member leaves.

use std::sync::Arc;

use bytes::Bytes;

use super::classic::{ClassicGroup, ClassicMember};
use super::consumer::{Draft, INITIAL_EPOCH, Member, ModernGroup, Protocol};
use super::embedded::{self, CONSUMER_PROTOCOL_TYPE};
use super::{Context, GroupSettings, GroupShard};
use crate::kafka::metadata::MetadataImage;
use crate::protocol::node::GroupState;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::consumer_protocol::ConsumerProtocolAssignment;
use crate::protocol::wire::prefixed::decode_versioned;

/// Converts a classic group to a consumer group. The generation becomes the epoch, and each member's assignment its
/// target. The error is the message for the client.
pub(crate) fn upgrade(cx: &Context<'_>, classic: &ClassicGroup) -> Result<ModernGroup, String> {
    let refusal = |reason| format!("Cannot upgrade classic group {} to consumer group because {reason}.", classic.id);
    if !cx.shared.settings.allows_upgrade {
        return Err(refusal("online upgrade is disabled"));
    } else if !classic.is_of_consumers() {
        return Err(refusal("the group does not use the consumer embedded protocol"));
    } else if classic.members.len() > cx.shared.settings.consumer_size_max {
        return Err(refusal("the group size exceeds the consumer group maximum size"));
    }

    let mut group = ModernGroup::new(classic.id.clone(), Protocol::Consumer);
    group.epoch = classic.generation.max(INITIAL_EPOCH);
    group.assignment_epoch = group.epoch;
    for (id, member) in &classic.members {
        let member = upgrade_member(cx.image, classic, member).map_err(refusal)?;
        group.members.insert(id.clone(), Arc::new(member));
    }

    group.metadata_hash = group.hash_topics(cx.image);
    Ok(group)
}

fn upgrade_member(
    image: &MetadataImage,
    group: &ClassicGroup,
    classic: &ClassicMember,
) -> Result<Member, &'static str> {
    let malformed = |_| "the embedded consumer protocol is malformed";
    let assignment = if classic.assignment.is_empty() {
        ConsumerProtocolAssignment::default()
    } else {
        decode_versioned(&classic.assignment).map_err(malformed)?
    };
    if assignment.user_data.is_some_and(|data| !data.is_empty()) {
        return Err(
            "an unsupported custom assignor is in use. Please refer to the documentation or switch to a default \
                    assignor before re-attempting the upgrade",
        );
    }

    let subscription = decode_versioned(&classic.subscription(&group.protocol_name)).map_err(malformed)?;
    let mut member = Member::default();
    member.set_classic_metadata(classic.clone(), subscription);
    for topic in &assignment.assigned_partitions {
        member
            .target
            .extend(embedded::partition_ids(image, &topic.topic, &topic.partitions));
    }

    member.current.epoch = group.generation;
    member.current.previous_epoch = group.generation;
    member.current.assigned = member
        .target
        .iter()
        .map(|partition| (*partition, group.generation))
        .collect();
    Ok(member)
}

impl ModernGroup {
    pub(crate) fn can_downgrade(&self, settings: &GroupSettings) -> bool {
        settings.allows_downgrade
            && (1..=settings.classic_size_max).contains(&self.members.len())
            && self.has_only_classic_members()
    }

    fn to_classic(&self, cx: &Context<'_>) -> Result<ClassicGroup, ErrorCode> {
        let mut group = ClassicGroup::new(self.id.clone(), cx.now.wall_ms);
        group.state = GroupState::Stable;
        group.generation = self.epoch;
        group.protocol_type = CONSUMER_PROTOCOL_TYPE.to_string();

        for (id, member) in &self.members {
            let metadata = member.metadata.clone();
            let classic = metadata.classic_member_metadata.unwrap_or_default();
            let member = ClassicMember {
                instance_id: metadata.instance_id,
                client_id: metadata.client_id,
                client_host: metadata.client_host,
                rebalance_timeout_ms: metadata.rebalance_timeout_ms,
                session_timeout_ms: classic.session_timeout_ms,
                protocols: classic.supported_protocols,
                assignment: Bytes::new(),
            };
            group.insert_member(id.clone(), member);
        }

        group.protocol_name = group.select_protocol();
        for (classic, member) in group.members.values_mut().zip(self.members.values()) {
            let subscription = classic.subscription(&group.protocol_name);
            classic.assignment = embedded::encode_assignment(cx.image, &subscription, member.target.iter())?;
        }
        Ok(group)
    }
}

impl GroupShard {
    /// Commits the draft as a classic group.
    pub(super) fn downgrade(
        &mut self,
        cx: &mut Context<'_>,
        draft: &Draft,
        needs_rebalance: bool,
    ) -> Result<(), ErrorCode> {
        let mut group = draft.to_classic(cx)?;
        self.append_classic_replacement(cx, &group)?;

        draft.publish_membership(cx);
        for member_id in draft.members.keys() {
            draft.cancel_timers(cx, member_id);
        }

        group.activate(cx);
        if needs_rebalance {
            group.rebalance(cx);
        }
        self.insert_classic(group);
        Ok(())
    }
}
