//! Sticky assignment for members with different subscriptions. A member is identified by its index in `members`.
//!
//! Members first keep their previous partitions. Each partition without an owner then goes to its least loaded
//! subscriber. Finally, partitions move while their owner has at least two more than another subscriber.

use std::cmp::Reverse;

use super::{Member, Owners, Partitions};
use crate::basics::ordered::BTreeMap;
use crate::basics::sorting::SharedSort;
use crate::protocol::node::TopicPartition;

struct Balancer<'a, 'm> {
    members: &'m [Member],
    owners: Owners<'a>,
    /// The number of partitions that each member has so far.
    counts: Vec<usize>,
    /// The owner that each moved partition had before balancing.
    moved_from: Owners<'a>,
}

pub(super) fn assign<'a>(
    members: &[Member],
    partitions: &'a Partitions,
    previous: Owners<'a>,
    rack_aware: bool,
) -> Owners<'a> {
    let in_rack = |partition: &TopicPartition, member: usize| {
        !rack_aware
            || partitions
                .get(partition)
                .is_some_and(|racks| members[member].matches(racks))
    };

    // Members keep the previous partitions that they still subscribe to, if their racks match.
    let mut balancer =
        Balancer { members, owners: Owners::new(), counts: vec![0; members.len()], moved_from: BTreeMap::new() };
    for (partition, owner) in &previous {
        if members[*owner].topics.contains(&partition.topic) && in_rack(partition, *owner) {
            balancer.assign(partition, *owner);
        }
    }
    let all_kept = balancer.owners.len() == previous.len();

    // Partitions with few subscribers have the least choice, so they are assigned first.
    let mut all: Vec<&TopicPartition> = partitions.keys().collect();
    all.shared_sort_by_key(|partition| balancer.subscribers(partition).count());
    let unowned: Vec<_> = all
        .iter()
        .copied()
        .filter(|partition| !balancer.owners.contains_key(partition))
        .collect();

    // Prefer a subscriber in a matching rack, then take any.
    balancer.assign_unowned(&unowned, in_rack);
    balancer.assign_unowned(&unowned, |_, _| true);

    if all_kept {
        // Moving only unowned partitions may be enough, and revokes nothing.
        balancer.balance(&unowned);
    }
    balancer.balance(&all);
    balancer.owners
}

impl<'a> Balancer<'a, '_> {
    fn subscribers(&self, partition: &TopicPartition) -> impl Iterator<Item = usize> {
        (0..self.members.len()).filter(|member| self.members[*member].topics.contains(&partition.topic))
    }

    fn least_loaded(&self, candidates: impl Iterator<Item = usize>) -> Option<usize> {
        candidates.min_by_key(|member| (self.counts[*member], &self.members[*member].id))
    }

    fn assign(&mut self, partition: &'a TopicPartition, member: usize) {
        self.counts[member] += 1;
        if let Some(old) = self.owners.insert(partition, member) {
            self.counts[old] -= 1;
            self.moved_from.entry(partition).or_insert(old);
        }
    }

    /// Assigns each partition that has no owner to the least loaded subscriber that is `allowed` to take it.
    fn assign_unowned(&mut self, partitions: &[&'a TopicPartition], allowed: impl Fn(&TopicPartition, usize) -> bool) {
        for partition in partitions {
            if self.owners.contains_key(partition) {
                continue;
            }
            let candidates = self
                .subscribers(partition)
                .filter(|member| allowed(partition, *member));
            if let Some(member) = self.least_loaded(candidates) {
                self.assign(partition, member);
            }
        }
    }

    /// Moves partitions until none has a better owner. This ends, as every move lowers the sum of the squared counts.
    fn balance(&mut self, partitions: &[&'a TopicPartition]) {
        let mut moved = true;
        while moved {
            moved = false;
            for partition in partitions {
                let Some(owner) = self.owners.get(partition).copied() else { continue };
                let Some(target) = self.better_owner(partition, owner) else { continue };
                // If another partition of this topic has moved from `target` to `owner`, move that one back instead.
                // The counts change in the same way, and two partitions stay with their previous owners.
                let opposite_move = self.moved_from.iter().find(|(other, from)| {
                    **from == target && other.topic == partition.topic && self.owners.get(*other) == Some(&owner)
                });
                let to_move = opposite_move.map_or(*partition, |(other, _)| *other);
                self.assign(to_move, target);
                moved = true;
            }
        }
    }

    /// A subscriber with at least two partitions fewer than `owner`. It prefers one that owned the partition in an
    /// older generation.
    fn better_owner(&self, partition: &TopicPartition, owner: usize) -> Option<usize> {
        let candidates = || {
            self.subscribers(partition)
                .filter(|member| self.counts[*member] + 1 < self.counts[owner])
        };

        let newest = self.members.iter().map(|member| member.generation).max()?;
        let owned_earlier = |member: &usize| {
            let member = &self.members[*member];
            member.generation < newest && member.owned.contains(partition)
        };

        let earlier = candidates()
            .filter(owned_earlier)
            .min_by_key(|member| Reverse(self.members[*member].generation));
        earlier.or_else(|| self.least_loaded(candidates()))
    }
}
