//! The server-side assignors of KIP-848: `uniform` and `range`.
//!
//! In: each member's topics and previous target assignment. Out: the next target assignments, in the members' order.
//! Kafka breaks ties by the iteration order of its hash maps; here member ids and topic ids decide.

use crate::ordered::{BTreeMap, BTreeSet};
use crate::sorting::SharedSort;
use crate::wire::Uuid;

/// A topic id and a partition index.
pub type PartitionId = (Uuid, i32);
pub type Assignment = BTreeSet<PartitionId>;

/// Kafka's limit on balancing passes. Each pass leaves a valid assignment.
const BALANCING_PASSES_MAX: usize = 16;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Assignor {
    Uniform,
    Range,
}

/// What an assignor knows about a member.
pub struct MemberSpec<'a> {
    pub instance_id: Option<&'a str>,
    /// The partition count of each subscribed topic.
    pub topics: BTreeMap<Uuid, i32>,
    pub previous: &'a Assignment,
}

impl Assignor {
    /// Accepts what `group.consumer.assignors` accepts: a short name or the name of Kafka's class.
    pub fn parse(name: &str) -> Option<Assignor> {
        match name {
            "uniform" | "org.apache.kafka.coordinator.group.assignor.UniformAssignor" => Some(Assignor::Uniform),
            "range" | "org.apache.kafka.coordinator.group.assignor.RangeAssignor" => Some(Assignor::Range),
            _ => None,
        }
    }

    pub fn name(self) -> &'static str {
        match self {
            Assignor::Uniform => "uniform",
            Assignor::Range => "range",
        }
    }

    /// Computes the target of each member. `members` are sorted by member id. In a homogeneous group they all have
    /// the same subscription.
    pub fn assign(self, members: &[MemberSpec<'_>], is_homogeneous: bool) -> Vec<Assignment> {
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
    assignments: Vec<Assignment>,
    unassigned: Assignment,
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
            let total = partitions.len();
            let count = topic.subscribers.len();
            for (rank, &member) in topic.subscribers.iter().enumerate() {
                let quota = if rank < total % count { total / count + 1 } else { total / count };
                self.assignments[member].extend(partitions.by_ref().take(quota));
            }
        }
    }

    fn keep_previous(&mut self, members: &[MemberSpec<'_>]) {
        for (member, assignment) in members.iter().zip(&mut self.assignments) {
            for partition @ (topic_id, _) in member.previous {
                if member.topics.contains_key(topic_id) && self.unassigned.remove(partition) {
                    assignment.insert(*partition);
                }
            }
        }
    }

    /// Balances a group with equal subscriptions, so that sizes differ by at most one. A member keeps an extra
    /// partition that it already has; the remaining extra partitions go to the last members.
    fn fill_quotas(&mut self) {
        let count = self.assignments.len();
        let total = self.unassigned.len() + self.assignments.iter().map(Assignment::len).sum::<usize>();
        let Some(minimum) = total.checked_div(count) else { return };

        let mut extras = total % count;
        let mut free: Vec<PartitionId> = self.unassigned.iter().copied().collect();
        let mut quotas = Vec::with_capacity(count);
        for (index, assignment) in self.assignments.iter_mut().enumerate() {
            let mut quota = minimum;
            if extras > 0 && (assignment.len() > minimum || count - index <= extras) {
                extras -= 1;
                quota += 1;
            }

            free.extend(assignment.iter().skip(quota));
            *assignment = assignment.iter().take(quota).copied().collect();
            quotas.push(quota);
        }

        let mut free = free.into_iter();
        for (assignment, quota) in self.assignments.iter_mut().zip(quotas) {
            assignment.extend(free.by_ref().take(quota - assignment.len()));
        }
    }

    /// Balances a group with different subscriptions. Topics with the most partitions per subscriber are placed first.
    fn balance(&mut self) {
        let mut topics = std::mem::take(&mut self.topics);
        // Cross-multiplication compares the partitions per subscriber without a division.
        let weight = |a: &Topic, b: &Topic| i64::from(a.partition_count) * b.subscribers.len() as i64;
        topics.shared_sort_by(|a, b| {
            weight(b, a)
                .cmp(&weight(a, b))
                .then(a.subscribers.len().cmp(&b.subscribers.len()))
        });

        for topic in &topics {
            let mut loads = self.loads(topic);
            for &partition in self.unassigned.range(all_of(topic.id)) {
                let Some((load, initial, member)) = loads.pop_first() else { break };
                self.assignments[member].insert(partition);
                loads.insert((load + 1, initial, member));
            }
        }

        for _ in 0..BALANCING_PASSES_MAX {
            if topics.iter().map(|topic| self.balance_topic(topic)).sum::<usize>() == 0 {
                break;
            }
        }
    }

    /// Moves partitions from the most loaded subscribers to the least loaded. Returns how many moved.
    fn balance_topic(&mut self, topic: &Topic) -> usize {
        let mut loads = self.loads(topic);
        let mut moved = 0;
        while let Some((most, from_initial, from)) = loads.pop_last() {
            let Some(&partition) = self.assignments[from].range(all_of(topic.id)).next_back() else { continue };
            let Some((least, to_initial, to)) = loads.pop_first().filter(|(least, ..)| most - least > 1) else { break };
            self.assignments[from].remove(&partition);
            self.assignments[to].insert(partition);
            loads.extend([(most - 1, from_initial, from), (least + 1, to_initial, to)]);
            moved += 1;
        }
        moved
    }

    /// The subscribers of a topic as (current size of the assignment, initial size, member index), least loaded first.
    fn loads(&self, topic: &Topic) -> BTreeSet<(usize, usize, usize)> {
        let load = |member: usize| self.assignments[member].len();
        topic
            .subscribers
            .iter()
            .map(|&member| (load(member), load(member), member))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::Rng;

    #[test]
    fn uniform_assignments_of_different_subscriptions_are_complete_balanced_and_sticky() {
        let mut rng = Rng::new(1);
        let mut previous = vec![Assignment::new(); 8];
        for _ in 0..200 {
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
                Assignor::Uniform.assign(&specs.collect::<Vec<_>>(), false)
            };

            previous = assign(&previous);
            assert_eq!(assign(&previous), previous);
            for (subscribed, own) in topics.iter().zip(&previous) {
                assert!(own.iter().all(|(id, _)| subscribed.contains_key(id)));
                for partition in subscribed
                    .iter()
                    .flat_map(|(&id, &count)| (0..count).map(move |index| (id, index)))
                {
                    let owners: Vec<_> = previous.iter().filter(|other| other.contains(&partition)).collect();
                    assert!(owners.len() == 1 && owners[0].len() <= own.len() + 1);
                }
            }
        }
    }
}
