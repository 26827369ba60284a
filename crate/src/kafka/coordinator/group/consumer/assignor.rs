//! The server-side assignors of KIP-848: `uniform` and `range`.
//!
//! An assignor takes each member's topics and previous target assignment, and returns the new target assignments in
//! the members' order. `range` splits each topic into contiguous ranges. `uniform` keeps the previous assignments where
//! it can, and then evens out the number of partitions per member.
//! Kafka breaks ties by the iteration order of its hash maps; here member ids and topic ids decide.
//!
//! `uniform` has two ways to even out. If all members have the same subscription, the group is homogeneous, and each
//! member is filled up to a quota, which is its number of partitions. Otherwise partitions move, topic by topic, from
//! the most loaded subscriber to the least loaded.

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::basics::sorting::SharedSort;
use crate::protocol::wire::Uuid;

/// A topic id and a partition index.
pub(crate) type PartitionId = (Uuid, i32);
pub(crate) type Assignment = BTreeSet<PartitionId>;

/// Kafka's limit on balancing passes. Each pass leaves a valid assignment.
const BALANCING_PASSES_MAX: usize = 16;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Assignor {
    Uniform,
    Range,
}

/// What an assignor knows about a member.
pub(crate) struct MemberSpec<'a> {
    pub instance_id: Option<&'a str>,
    /// The partition count of each subscribed topic.
    pub topics: BTreeMap<Uuid, i32>,
    pub previous: &'a Assignment,
}

impl Assignor {
    /// Accepts what `group.consumer.assignors` accepts: a short name or the name of Kafka's class.
    pub(crate) fn parse(name: &str) -> Option<Assignor> {
        match name {
            "uniform" | "org.apache.kafka.coordinator.group.assignor.UniformAssignor" => Some(Assignor::Uniform),
            "range" | "org.apache.kafka.coordinator.group.assignor.RangeAssignor" => Some(Assignor::Range),
            _ => None,
        }
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Assignor::Uniform => "uniform",
            Assignor::Range => "range",
        }
    }

    /// Computes the target of each member. `members` are sorted by member id. In a homogeneous group they all have
    /// the same subscription.
    pub(crate) fn assign(self, members: &[MemberSpec<'_>], is_homogeneous: bool) -> Vec<Assignment> {
        let mut plan = Plan::new(members);
        match self {
            Assignor::Range => plan.assign_ranges(members),
            Assignor::Uniform => {
                plan.keep_previous(members);
                if is_homogeneous {
                    plan.fill_quotas();
                } else {
                    plan.balance();
                }
            }
        }
        plan.assignments
    }
}

struct Topic {
    id: Uuid,
    partition_count: i32,
    /// The indexes of the members that subscribe to the topic.
    subscribers: Vec<usize>,
}

/// An assignment under construction.
struct Plan {
    topics: Vec<Topic>,
    /// The partitions of each member, by member index.
    assignments: Vec<Assignment>,
    unassigned: Assignment,
}

/// A subscriber's number of partitions, of all topics. The order is by the fields, from the first to the last.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Load {
    current: usize,
    /// The number of partitions when the loads were collected, which breaks ties.
    initial: usize,
    /// The member's index.
    member: usize,
}

/// The range of all partitions of a topic, for a lookup in an [`Assignment`].
fn all_of(topic_id: Uuid) -> std::ops::RangeInclusive<PartitionId> {
    (topic_id, 0)..=(topic_id, i32::MAX)
}

impl Plan {
    fn new(members: &[MemberSpec<'_>]) -> Plan {
        let mut topics = BTreeMap::new();
        for (index, member) in members.iter().enumerate() {
            for (&id, &partition_count) in &member.topics {
                let topic = topics
                    .entry(id)
                    .or_insert(Topic { id, partition_count, subscribers: Vec::new() });
                topic.subscribers.push(index);
            }
        }

        let topics: Vec<Topic> = topics.into_values().collect();
        let unassigned = topics
            .iter()
            .flat_map(|topic| (0..topic.partition_count).map(|index| (topic.id, index)))
            .collect();
        Plan { topics, assignments: vec![Assignment::new(); members.len()], unassigned }
    }

    /// Gives each subscriber of a topic a contiguous range of its partitions. Static members come first, so that their
    /// ranges survive a change of member id.
    fn assign_ranges(&mut self, members: &[MemberSpec<'_>]) {
        for topic in &mut self.topics {
            topic
                .subscribers
                .shared_sort_by_key(|&index| (members[index].instance_id.is_none(), members[index].instance_id));
            let mut partitions = (0..topic.partition_count).map(|index| (topic.id, index));
            let partition_count = partitions.len();
            let member_count = topic.subscribers.len();
            for (rank, &member) in topic.subscribers.iter().enumerate() {
                // For example, 7 partitions among 3 members give quotas of 3, 2 and 2.
                let minimum = partition_count / member_count;
                let quota = if rank < partition_count % member_count { minimum + 1 } else { minimum };
                self.assignments[member].extend(partitions.by_ref().take(quota));
            }
        }
    }

    /// Gives each member its previous partitions, if they still exist and it still subscribes to their topic.
    fn keep_previous(&mut self, members: &[MemberSpec<'_>]) {
        for (member, assignment) in members.iter().zip(&mut self.assignments) {
            for partition @ (topic_id, _) in member.previous {
                if !member.topics.contains_key(topic_id) {
                    continue;
                }
                let was_unassigned = self.unassigned.remove(partition);
                if was_unassigned {
                    assignment.insert(*partition);
                }
            }
        }
    }

    /// Balances a group with equal subscriptions. Each member gets the same minimum number of partitions, and some get
    /// one extra. A member that already has more than the minimum keeps an extra partition. The remaining extra
    /// partitions go to the last members.
    fn fill_quotas(&mut self) {
        let member_count = self.assignments.len();
        let total = self.unassigned.len() + self.assignments.iter().map(Assignment::len).sum::<usize>();
        let Some(minimum) = total.checked_div(member_count) else { return };

        // Choose each member's quota, and take away the partitions beyond it.
        let mut extras = total % member_count;
        let mut free: Vec<PartitionId> = self.unassigned.iter().copied().collect();
        let mut quotas = Vec::with_capacity(member_count);
        for (index, assignment) in self.assignments.iter_mut().enumerate() {
            let mut quota = minimum;
            let has_extra = assignment.len() > minimum;
            let remaining_members = member_count - index;
            if extras > 0 && (has_extra || remaining_members <= extras) {
                extras -= 1;
                quota += 1;
            }

            free.extend(assignment.iter().skip(quota));
            *assignment = assignment.iter().take(quota).copied().collect();
            quotas.push(quota);
        }

        // Fill each member up to its quota.
        let mut free = free.into_iter();
        for (assignment, quota) in self.assignments.iter_mut().zip(quotas) {
            assignment.extend(free.by_ref().take(quota - assignment.len()));
        }
    }

    /// Balances a group with different subscriptions. Topics with the most partitions per subscriber are placed first.
    fn balance(&mut self) {
        let mut topics = std::mem::take(&mut self.topics);
        topics.shared_sort_by(|a, b| {
            // Cross-multiplication compares the partitions per subscriber without a division.
            let share_of_a = i64::from(a.partition_count) * b.subscribers.len() as i64;
            let share_of_b = i64::from(b.partition_count) * a.subscribers.len() as i64;
            let fewer_subscribers_first = a.subscribers.len().cmp(&b.subscribers.len());
            share_of_b.cmp(&share_of_a).then(fewer_subscribers_first)
        });

        // Give each unassigned partition to the subscriber that has the fewest partitions.
        for topic in &topics {
            let mut loads = self.loads(topic);
            for &partition in self.unassigned.range(all_of(topic.id)) {
                let Some(least) = loads.pop_first() else { break };
                self.assignments[least.member].insert(partition);
                loads.insert(Load { current: least.current + 1, ..least });
            }
        }

        for _ in 0..BALANCING_PASSES_MAX {
            let mut moved = 0;
            for topic in &topics {
                moved += self.balance_topic(topic);
            }
            if moved == 0 {
                break;
            }
        }
    }

    /// Moves partitions from the most loaded subscribers to the least loaded. Returns how many moved.
    fn balance_topic(&mut self, topic: &Topic) -> usize {
        let mut loads = self.loads(topic);
        let mut moved = 0;
        while let Some(donor) = loads.pop_last() {
            // A member without a partition of this topic has nothing to give.
            let Some(&partition) = self.assignments[donor.member].range(all_of(topic.id)).next_back() else { continue };
            let Some(receiver) = loads.pop_first() else { break };
            // A move would not reduce a difference of one.
            if donor.current - receiver.current <= 1 {
                break;
            }

            self.assignments[donor.member].remove(&partition);
            self.assignments[receiver.member].insert(partition);
            loads.insert(Load { current: donor.current - 1, ..donor });
            loads.insert(Load { current: receiver.current + 1, ..receiver });
            moved += 1;
        }
        moved
    }

    /// The subscribers of a topic, least loaded first.
    fn loads(&self, topic: &Topic) -> BTreeSet<Load> {
        let load_of = |&member: &usize| {
            let count = self.assignments[member].len();
            Load { current: count, initial: count, member }
        };
        topic.subscribers.iter().map(load_of).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::node::Rng;

    #[test]
    fn uniform_assignments_of_different_subscriptions_are_complete_balanced_and_sticky() {
        let mut rng = Rng::new(1);
        let mut previous = vec![Assignment::new(); 8];
        for _ in 0..200 {
            // Each member subscribes to a random subset of five topics, which have 3, 6, 9, 12 and 15 partitions.
            let mut subscribe = || {
                let mut topics = BTreeMap::new();
                for n in 1..6 {
                    if rng.below(2) == 0 {
                        topics.insert(Uuid([n; 16]), 3 * i32::from(n));
                    }
                }
                topics
            };
            let topics: Vec<BTreeMap<Uuid, i32>> = previous.iter().map(|_| subscribe()).collect();
            let assign = |previous: &[Assignment]| {
                let specs = topics
                    .iter()
                    .cloned()
                    .zip(previous)
                    .map(|(topics, previous)| MemberSpec { instance_id: None, topics, previous });
                Assignor::Uniform.assign(&specs.collect::<Vec<_>>(), /* is_homogeneous */ false)
            };

            previous = assign(&previous);
            // Sticky: a second run moves nothing.
            assert_eq!(assign(&previous), previous);
            for (subscribed, own) in topics.iter().zip(&previous) {
                assert!(own.iter().all(|(id, _)| subscribed.contains_key(id)));
                for partition in subscribed
                    .iter()
                    .flat_map(|(&id, &count)| (0..count).map(move |index| (id, index)))
                {
                    let owners: Vec<_> = previous.iter().filter(|other| other.contains(&partition)).collect();
                    // Complete and balanced: one owner, which has at most one partition more than any subscriber.
                    assert!(owners.len() == 1 && owners[0].len() <= own.len() + 1);
                }
            }
        }
    }
}
