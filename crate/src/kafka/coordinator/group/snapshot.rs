//! A read-only copy of a group's state, for views and invariant checks.

use super::GroupShard;
use super::classic::ClassicGroup;
use super::consumer::{ModernGroup, with_names};
use super::shard::Group;
use crate::kafka::metadata::MetadataImage;
use crate::protocol::node::{GroupState, TopicPartition};

/// A group as its coordinator has it, including changes that are not replicated yet.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
#[non_exhaustive]
pub struct GroupSnapshot {
    pub group_id: String,
    /// `classic`, `consumer` for KIP-848, or `share`.
    pub group_type: &'static str,
    pub state: GroupState,
    /// The assignor that the members chose. `None` if they have not, or leave the choice to the broker.
    pub protocol: Option<String>,
    /// The generation of a classic group, or the epoch of any other.
    pub generation: i32,
    pub members: Vec<MemberSnapshot>,
    /// The committed offsets, sorted by partition. A share group has none.
    pub offsets: Vec<(TopicPartition, i64)>,
    /// The offsets of open transactions.
    pub pending_offsets: Vec<(TopicPartition, i64)>,
}

/// A member of a [`GroupSnapshot`].
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
#[non_exhaustive]
pub struct MemberSnapshot {
    pub member_id: String,
    pub client_id: String,
    /// The `group.instance.id` of a static member.
    pub instance_id: Option<String>,
    /// The member epoch, or the generation in a classic group.
    pub epoch: i32,
    /// The partitions that the member owns, including those it has yet to revoke.
    pub assignment: Vec<TopicPartition>,
    /// The partitions that it will own after reconciliation. Equal to `assignment` in a classic group.
    pub target_assignment: Vec<TopicPartition>,
}

impl GroupShard {
    pub(crate) fn snapshots(&self, image: &MetadataImage) -> Vec<GroupSnapshot> {
        self.groups
            .iter()
            .map(|(id, group)| self.snapshot(image, id, group))
            .collect()
    }

    fn snapshot(&self, image: &MetadataImage, group_id: &str, group: &Group) -> GroupSnapshot {
        let (protocol, members) = match group {
            Group::Classic(group) => (group.protocol_name.clone(), classic_members(group)),
            Group::Consumer(group) | Group::Share(group) => {
                (group.preferred_assignor().map(|assignor| assignor.name().to_string()), consumer_members(image, group))
            }
        };

        let mut offsets = Vec::new();
        let mut pending_offsets = Vec::new();
        for (partition, entry) in self.offsets.of_group(group_id) {
            if let Some(stored) = &entry.committed {
                offsets.push((partition.clone(), stored.value.offset));
            }
            for stored in entry.pending.values() {
                pending_offsets.push((partition.clone(), stored.value.offset));
            }
        }

        GroupSnapshot {
            group_id: group_id.to_string(),
            group_type: group.type_name(),
            state: group.state(),
            protocol,
            generation: group.generation(),
            members,
            offsets,
            pending_offsets,
        }
    }
}

fn classic_members(group: &ClassicGroup) -> Vec<MemberSnapshot> {
    let members = group.members.iter().map(|(id, member)| {
        let assignment = group.partitions_of(member);
        MemberSnapshot {
            member_id: id.clone(),
            client_id: member.client_id.clone(),
            instance_id: member.instance_id.clone(),
            epoch: group.generation,
            target_assignment: assignment.clone(),
            assignment,
        }
    });
    members.collect()
}

fn consumer_members(image: &MetadataImage, group: &ModernGroup) -> Vec<MemberSnapshot> {
    let members = group.members.iter().map(|(id, member)| MemberSnapshot {
        member_id: id.clone(),
        client_id: member.metadata.client_id.clone(),
        instance_id: member.metadata.instance_id.clone(),
        epoch: member.current.epoch,
        assignment: with_names(image, member.current.owned()),
        target_assignment: with_names(image, member.target.iter()),
    });
    members.collect()
}
