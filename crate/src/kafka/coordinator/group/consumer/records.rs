//! Converts between a consumer or share group and its records in `__consumer_offsets`. Tombstones are written in the
//! same order as in Kafka, because Kafka checks that order when it loads a group.
//!
//! A group has one record for its epoch, one for the epoch of its targets, and one for each regular expression. Each
//! member has three: its metadata, its target assignment and its current assignment. A share group also has a record of
//! the partitions that have state in the share coordinator. A record whose value is `None` is a tombstone.

use std::sync::Arc;

use super::member::AssignmentEpochs;
use super::{CurrentAssignment, Member, MemberState, ModernGroup, by_topic};
use crate::kafka::coordinator::group::record::{GroupRecord, ModernRecord};
use crate::kafka::coordinator::group::share::StatePartitions;
use crate::kafka::metadata::MetadataImage;
use crate::protocol::wire::messages::group_records::{
    ConsumerGroupCurrentMemberAssignmentValue, ConsumerGroupMetadataValue, ConsumerGroupTargetAssignmentMemberValue,
    ConsumerGroupTargetAssignmentMetadataValue, TopicPartition, TopicPartitions,
};

impl ModernGroup {
    /// Applies a record. After compaction a member's records can come in any order, and a tombstone can lack its value.
    pub(crate) fn replay(&mut self, record: ModernRecord) {
        match record {
            ModernRecord::GroupEpoch(Some(value)) => {
                self.epoch = value.epoch;
                self.metadata_hash = value.metadata_hash;
            }
            ModernRecord::TargetEpoch(Some(value)) => {
                self.assignment_epoch = value.assignment_epoch;
                self.assignment_timestamp_ms = value.assignment_timestamp;
            }
            ModernRecord::Member(id, Some(value)) => self.member_mut(&id).metadata = *value,
            ModernRecord::Member(id, None) => {
                self.members.remove(&id);
            }
            ModernRecord::Target(id, Some(value)) => {
                let topics = value.topic_partitions.iter();
                self.member_mut(&id).target = topics
                    .flat_map(|topic| topic.partitions.iter().map(|&index| (topic.topic_id, index)))
                    .collect();
            }
            ModernRecord::Current(id, Some(value)) => self.member_mut(&id).current = decode_current(&value),
            ModernRecord::Regex(regex, Some(value)) => {
                self.regexes.insert(regex, value);
            }
            ModernRecord::Regex(regex, None) => {
                self.regexes.remove(&regex);
            }
            ModernRecord::StatePartitions(value) => self.partitions = StatePartitions::from_record(&value),
            // These tombstones need no action here: they are written only when their whole member or group is deleted.
            ModernRecord::Target(_, None)
            | ModernRecord::Current(_, None)
            | ModernRecord::TargetEpoch(None)
            | ModernRecord::GroupEpoch(None)
            | ModernRecord::PartitionMetadataTombstone => {}
        }
    }

    /// The members that are new or may have changed since `old`, each with its previous state.
    pub(super) fn changed_members<'a>(
        &'a self,
        old: Option<&'a ModernGroup>,
    ) -> impl Iterator<Item = (&'a String, Option<&'a Member>, &'a Member)> {
        self.members
            .iter()
            .filter_map(move |(id, member)| match old.and_then(|old| old.members.get(id)) {
                Some(before) if Arc::ptr_eq(before, member) => None,
                before => Some((id, before.map(Arc::as_ref), member.as_ref())),
            })
    }

    /// The records that turn `old` into this group.
    pub(super) fn records_since(&self, old: Option<&ModernGroup>, image: &MetadataImage) -> Vec<GroupRecord> {
        // The order is: tombstones, members, regular expressions, the group epoch, targets, the targets' epoch, current
        // assignments, and the partitions of a share group.
        let mut records = old.map(|old| old.removals(self)).unwrap_or_default();
        let mut targets = Vec::new();
        let mut currents = Vec::new();
        for (id, before, member) in self.changed_members(old) {
            if before.is_none_or(|before| before.metadata != member.metadata) {
                records.push(ModernRecord::Member(id.clone(), Some(Box::new(member.metadata.clone()))));
            }
            if before.is_none_or(|before| before.target != member.target) {
                targets.push(ModernRecord::Target(id.clone(), Some(encode_target(member))));
            }
            if before.is_none_or(|before| before.current != member.current) {
                currents.push(ModernRecord::Current(id.clone(), Some(encode_current(&member.current))));
            }
        }

        for (regex, value) in &self.regexes {
            if old.and_then(|old| old.regexes.get(regex)) != Some(value) {
                records.push(ModernRecord::Regex(regex.clone(), Some(value.clone())));
            }
        }

        if old.is_none_or(|old| old.epoch != self.epoch) {
            records.push(ModernRecord::GroupEpoch(Some(ConsumerGroupMetadataValue {
                epoch: self.epoch,
                metadata_hash: self.metadata_hash,
                ..Default::default()
            })));
        }

        records.append(&mut targets);
        if old.is_none_or(|old| old.assignment_epoch != self.assignment_epoch) {
            records.push(ModernRecord::TargetEpoch(Some(ConsumerGroupTargetAssignmentMetadataValue {
                assignment_epoch: self.assignment_epoch,
                assignment_timestamp: self.assignment_timestamp_ms,
                ..Default::default()
            })));
        }
        records.append(&mut currents);

        let have_partitions_changed = match old {
            Some(old) => old.partitions != self.partitions,
            // A new group needs this record only if its partitions have been edited.
            None => self.partitions.updated_at_ms.is_some(),
        };
        if have_partitions_changed {
            records.push(ModernRecord::StatePartitions(self.partitions.to_record(image)));
        }
        self.with_group_id(records)
    }

    /// The records that delete this group.
    pub(crate) fn tombstones(&self) -> Vec<GroupRecord> {
        use ModernRecord::{GroupEpoch, PartitionMetadataTombstone, TargetEpoch};
        // Compared with an empty group, all members and regular expressions count as removed.
        let empty_group = ModernGroup::new(String::new(), self.protocol);
        let mut records = self.removals(&empty_group);
        records.extend([TargetEpoch(None), PartitionMetadataTombstone, GroupEpoch(None)]);
        self.with_group_id(records)
    }

    /// Tombstones for the members and regular expressions that `next` lacks.
    fn removals(&self, next: &ModernGroup) -> Vec<ModernRecord> {
        use ModernRecord::{Current, Member, Regex, Target};
        let members = self.members.keys().filter(|id| !next.members.contains_key(*id));
        let regexes = self.regexes.keys().filter(|regex| !next.regexes.contains_key(*regex));
        members
            .flat_map(|id| [Current(id.clone(), None), Target(id.clone(), None), Member(id.clone(), None)])
            .chain(regexes.map(|regex| Regex(regex.clone(), None)))
            .collect()
    }

    fn with_group_id(&self, records: Vec<ModernRecord>) -> Vec<GroupRecord> {
        records
            .into_iter()
            .map(|record| GroupRecord::Modern(self.protocol, self.id.clone(), record))
            .collect()
    }
}

fn encode_target(member: &Member) -> ConsumerGroupTargetAssignmentMemberValue {
    let topics = by_topic(member.target.iter()).map(|(topic_id, partitions)| TopicPartition {
        topic_id,
        partitions,
        ..Default::default()
    });
    ConsumerGroupTargetAssignmentMemberValue { topic_partitions: topics.collect(), ..Default::default() }
}

fn encode_current(current: &CurrentAssignment) -> ConsumerGroupCurrentMemberAssignmentValue {
    let encode = |assignment: &AssignmentEpochs| {
        // The epochs are in the order of the partitions, so each topic takes as many as it has partitions.
        let mut epochs = assignment.values().copied();
        let topics = by_topic(assignment.keys()).map(|(topic_id, partitions)| TopicPartitions {
            topic_id,
            assignment_epochs: Some(epochs.by_ref().take(partitions.len()).collect()),
            partitions,
            ..Default::default()
        });
        topics.collect()
    };

    ConsumerGroupCurrentMemberAssignmentValue {
        member_epoch: current.epoch,
        previous_member_epoch: current.previous_epoch,
        state: current.state as i8,
        assigned_partitions: encode(&current.assigned),
        partitions_pending_revocation: encode(&current.revoking),
        ..Default::default()
    }
}

fn decode_current(value: &ConsumerGroupCurrentMemberAssignmentValue) -> CurrentAssignment {
    let decode = |topics: &[TopicPartitions]| {
        let partitions = topics.iter().flat_map(|topic| {
            // Records from before Kafka 4.3 have no epoch per partition.
            let fallback = std::iter::repeat(value.member_epoch.max(0));
            let epochs = topic.assignment_epochs.iter().flatten().copied().chain(fallback);
            topic
                .partitions
                .iter()
                .map(|&index| (topic.topic_id, index))
                .zip(epochs)
        });
        partitions.collect()
    };

    CurrentAssignment {
        epoch: value.member_epoch,
        previous_epoch: value.previous_member_epoch,
        state: match value.state {
            0 => MemberState::Stable,
            1 => MemberState::UnrevokedPartitions,
            _ => MemberState::UnreleasedPartitions,
        },
        assigned: decode(&value.assigned_partitions),
        revoking: decode(&value.partitions_pending_revocation),
    }
}
