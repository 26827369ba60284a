//! A member of a consumer group, and the reconciliation of its assignment (Kafka's `CurrentAssignmentBuilder`).
//!
//! A member first revokes the partitions that are not in its target. Only then does it enter the target's epoch, and it
//! receives each new partition once the previous owner has released it. So no partition ever has two owners.

use super::{Assignment, JOIN_EPOCH, LEAVE_EPOCH, PartitionId, by_topic};
use crate::basics::ordered::BTreeMap;
use crate::basics::sorting::SharedSort;
use crate::kafka::coordinator::group::Client;
use crate::protocol::wire::messages::consumer_group_heartbeat as wire;
use crate::protocol::wire::messages::group_records::{ClassicMemberMetadata, ConsumerGroupMemberMetadataValue};

/// Partitions, each with the epoch in which the member received it (KIP-1251).
pub(crate) type AssignmentEpochs = BTreeMap<PartitionId, i32>;

/// A member of a consumer or share group. Each field is stored in a record of its own.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Member {
    pub metadata: ConsumerGroupMemberMetadataValue,
    pub target: Assignment,
    pub current: CurrentAssignment,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct CurrentAssignment {
    pub epoch: i32,
    pub previous_epoch: i32,
    pub state: MemberState,
    pub assigned: AssignmentEpochs,
    /// Partitions that the member owns until it confirms their revocation.
    pub revoking: AssignmentEpochs,
}

/// The progress of a member's reconciliation. The numbers are those in the record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum MemberState {
    Stable = 0,
    /// The member must give up partitions before it can enter the next epoch.
    UnrevokedPartitions = 1,
    /// The member waits for partitions that other members still own.
    UnreleasedPartitions = 2,
}

impl Default for Member {
    fn default() -> Member {
        let metadata = ConsumerGroupMemberMetadataValue {
            instance_id: None,
            rack_id: None,
            server_assignor: None,
            classic_member_metadata: None,
            ..Default::default()
        };
        Member { metadata, target: Assignment::new(), current: CurrentAssignment::default() }
    }
}

impl Member {
    /// The member's classic metadata, if it uses the classic protocol.
    pub(crate) fn classic(&self) -> Option<&ClassicMemberMetadata> {
        self.metadata.classic_member_metadata.as_ref()
    }

    pub(crate) fn regex(&self) -> Option<&str> {
        self.metadata
            .subscribed_topic_regex
            .as_deref()
            .filter(|regex| !regex.is_empty())
    }

    /// The member after a heartbeat. A field that the request leaves out keeps its value.
    pub(crate) fn updated(&self, client: &Client, rack_id: &Option<String>, topics: &Option<Vec<String>>) -> Member {
        let mut member = self.clone();
        if let Some(topics) = topics {
            member.subscribe(topics.clone());
        }
        if rack_id.is_some() {
            member.metadata.rack_id.clone_from(rack_id);
        }
        member.metadata.client_id.clone_from(&client.id);
        member.metadata.client_host.clone_from(&client.host);
        member
    }

    pub(crate) fn subscribe(&mut self, mut topics: Vec<String>) {
        topics.shared_sort();
        topics.dedup();
        self.metadata.subscribed_topic_names = topics;
    }
}

impl Default for CurrentAssignment {
    fn default() -> CurrentAssignment {
        CurrentAssignment {
            epoch: JOIN_EPOCH,
            previous_epoch: LEAVE_EPOCH,
            state: MemberState::Stable,
            assigned: BTreeMap::new(),
            revoking: BTreeMap::new(),
        }
    }
}

impl CurrentAssignment {
    pub(crate) fn is_reconciled(&self, assignment_epoch: i32) -> bool {
        self.state == MemberState::Stable && self.epoch == assignment_epoch
    }

    /// The assignment in a heartbeat's response.
    pub(crate) fn to_wire(&self) -> wire::Assignment {
        let topic = |(topic_id, partitions)| wire::TopicPartitions { topic_id, partitions, ..Default::default() };
        wire::Assignment { topic_partitions: by_topic(self.assigned.keys()).map(topic).collect(), ..Default::default() }
    }

    pub(crate) fn owned(&self) -> impl Iterator<Item = &PartitionId> {
        self.assigned.keys().chain(self.revoking.keys())
    }

    /// The epoch in which the member received a partition that it still owns.
    pub(crate) fn epoch_of(&self, partition: &PartitionId) -> Option<i32> {
        self.assigned.get(partition).or(self.revoking.get(partition)).copied()
    }

    /// Whether the member has yet to confirm a revocation. `reported` is what the member says it owns; a heartbeat
    /// leaves that out if it has not changed.
    pub(crate) fn awaits_revocation(&self, reported: Option<&Assignment>) -> bool {
        self.revoking
            .keys()
            .any(|partition| reported.is_none_or(|reported| reported.contains(partition)))
    }

    /// Starts to revoke the assigned partitions for which `keep` is false, without changing the epoch. If `reported`
    /// shows that the member has already given them up, the revocation is complete at once.
    pub(crate) fn retain(&mut self, keep: impl Fn(&PartitionId) -> bool, reported: Option<&Assignment>) {
        let (kept, revoked): (AssignmentEpochs, _) = std::mem::take(&mut self.assigned)
            .into_iter()
            .partition(|(partition, _)| keep(partition));
        self.assigned = kept;
        if !revoked.is_empty() {
            self.previous_epoch = self.epoch;
        }

        self.revoking.extend(revoked);
        if self.awaits_revocation(reported) {
            self.state = MemberState::UnrevokedPartitions;
        } else {
            self.revoking.clear();
        }
    }

    /// Enters `epoch` and assigns the partitions of `target`, except those in `unreleased`, which other members own.
    pub(crate) fn advance(&mut self, epoch: i32, target: impl Iterator<Item = PartitionId>, unreleased: &Assignment) {
        self.previous_epoch = std::mem::replace(&mut self.epoch, epoch);
        self.state = MemberState::Stable;
        for partition in target {
            if unreleased.contains(&partition) {
                self.state = MemberState::UnreleasedPartitions;
            } else {
                self.assigned.entry(partition).or_insert(epoch);
            }
        }
    }
}
