//! The `simple` assignor. Each partition gets the same number of members, the lowest that leaves no member idle, and
//! members keep their partitions where they can. Kafka breaks ties by hash order; here member ids and topic ids decide.
//!
//! Only initialized partitions, whose state exists in the share coordinator, are assigned. A member's target is its new
//! assignment, and its quota is the number of partitions that it is to get.

use std::collections::VecDeque;

use crate::kafka::coordinator::group::consumer::{Assignment, MemberSpec, PartitionId};

pub(crate) const ASSIGNOR_NAME: &str = "simple";

/// The next targets, in the members' order. Unless all have the same subscription, each topic is balanced separately.
pub(crate) fn assign(members: &[MemberSpec<'_>], is_homogeneous: bool, initialized: &Assignment) -> Vec<Assignment> {
    let subscribes = |member: &MemberSpec<'_>, (topic_id, _): &PartitionId| member.topics.contains_key(topic_id);
    let assignable: Vec<PartitionId> = initialized
        .iter()
        .copied()
        .filter(|id| members.iter().any(|member| subscribes(member, id)))
        .collect();

    let mut targets = vec![Assignment::new(); members.len()];
    // A homogeneous group balances all partitions together. Otherwise each topic is a chunk of its own.
    let chunks = assignable.chunk_by(|(topic_id, _), (next_topic_id, _)| is_homogeneous || topic_id == next_topic_id);
    for partitions in chunks {
        // All partitions of a chunk have the same subscribers, so the first stands for all.
        let subscribers: Vec<usize> = (0..members.len())
            .filter(|member| subscribes(&members[*member], &partitions[0]))
            .collect();
        let previous: Vec<&Assignment> = subscribers.iter().map(|member| members[*member].previous).collect();

        let mut plan = Plan::new(subscribers.len(), partitions.len());
        plan.keep_previous(&previous, partitions);
        plan.fill();

        for (partition, assignees) in partitions.iter().zip(plan.assignees) {
            debug_assert!(!assignees.is_empty(), "every subscribed partition has a member");
            for assignee in assignees {
                targets[subscribers[assignee]].insert(*partition);
            }
        }
    }

    targets
}

/// The assignment of one chunk, under construction. A member is an index into the chunk's subscribers, and a partition
/// is an index into the chunk. There is at least one of each.
struct Plan {
    members_per_partition: usize,
    /// How many more partitions each member takes.
    quotas: Vec<usize>,
    /// The members of each partition.
    assignees: Vec<Vec<usize>>,
}

impl Plan {
    fn new(member_count: usize, partition_count: usize) -> Plan {
        let members_per_partition = member_count.div_ceil(partition_count);
        // Each partition has that many slots, which are spread over the members as evenly as possible. For example, 3
        // members and 2 partitions give 2 members per partition, so there are 4 slots, and the quotas are 2, 1 and 1.
        let slot_count = members_per_partition * partition_count;
        let slots_before = |member: usize| (slot_count * member).div_ceil(member_count);
        Plan {
            members_per_partition,
            quotas: (0..member_count)
                .map(|member| slots_before(member + 1) - slots_before(member))
                .collect(),
            assignees: vec![Vec::new(); partition_count],
        }
    }

    /// Keeps the previous assignments where they fit. A member with more partitions than its quota keeps the last ones.
    /// A partition with too many members keeps the last members.
    fn keep_previous(&mut self, previous: &[&Assignment], partitions: &[PartitionId]) {
        let range = partitions[0]..=partitions[partitions.len() - 1];
        for (member, assignment) in previous.iter().enumerate().rev() {
            let held = assignment
                .range(range.clone())
                .rev()
                .filter_map(|id| partitions.binary_search(id).ok());
            for partition in held.take(self.quotas[member]) {
                self.try_assign(member, partition);
            }
        }
    }

    /// Gives each partition the members that it still needs, round-robin among the members below their quota.
    fn fill(&mut self) {
        let mut unfilled: VecDeque<usize> = (0..self.quotas.len())
            .filter(|member| self.quotas[*member] > 0)
            .collect();
        for partition in 0..self.assignees.len() {
            // Each unfilled member is tried at most once, because it may have this partition already.
            for _ in 0..unfilled.len() {
                if !self.needs_member(partition) {
                    break;
                }
                let Some(member) = unfilled.pop_front() else { break };
                self.try_assign(member, partition);
                if self.quotas[member] > 0 {
                    unfilled.push_back(member);
                }
            }
        }
    }

    fn needs_member(&self, partition: usize) -> bool {
        self.assignees[partition].len() < self.members_per_partition
    }

    fn try_assign(&mut self, member: usize, partition: usize) {
        if self.needs_member(partition) && !self.assignees[partition].contains(&member) {
            self.assignees[partition].push(member);
            self.quotas[member] -= 1;
        }
    }
}
