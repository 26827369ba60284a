//! Kafka's StickyAssignor (KIP-54) and CooperativeStickyAssignor (KIP-429): balance first, then move as few partitions
//! as possible. This file handles groups whose members all subscribe to the same topics.

use std::collections::VecDeque;

use super::{Member, Owners, Partitions, Racks, is_rack_aware, sticky_general};
use crate::client::java_hash;
use crate::node::TopicPartition;
use crate::ordered::BTreeMap;
use crate::sorting::SharedSort;

/// The bucket mask of a new java.util.HashMap.
const INITIAL_MASK: u32 = 15;

pub(super) fn assign<'a>(members: &[Member], partitions: &'a Partitions) -> Owners<'a> {
    let Some(first) = members.first() else { return Owners::new() };

    let claims = claims(members);
    let previous = partitions
        .keys()
        .filter_map(|partition| Some((partition, claims.get(&partition)?.owner?)));
    let rack_aware = is_rack_aware(members.iter(), partitions.values());
    if members.iter().any(|member| member.topics != first.topics) {
        return sticky_general::assign(members, partitions, previous.collect(), rack_aware);
    }

    let mut quotas = Quotas::new(members.len(), partitions.len());
    let in_rack = |(partition, owner): &(&TopicPartition, usize)| {
        !rack_aware
            || partitions
                .get(*partition)
                .is_some_and(|racks| members[*owner].matches(racks))
    };
    quotas.keep(members, previous.filter(in_rack).collect());

    let mut unassigned: Vec<_> = partitions
        .iter()
        .filter(|(partition, _)| !quotas.owners.contains_key(partition))
        .collect();
    // The partitions with the fewest local members choose first.
    unassigned.shared_sort_by_key(|(_, racks)| members.iter().filter(|member| member.is_in(racks)).count());

    if rack_aware {
        quotas.deal(&mut unassigned, |member, racks| members[member].is_in(racks));
    }
    quotas.deal(&mut unassigned, |_, _| true);
    quotas.owners
}

/// A partition that changes owner stays unassigned for one generation, in which its previous owner revokes it.
pub(super) fn assign_cooperatively<'a>(members: &[Member], partitions: &'a Partitions) -> Owners<'a> {
    let claims = claims(members);
    let is_free_for = |(partition, owner): &(&'a TopicPartition, usize)| {
        claims.get(*partition).is_none_or(|claim| claim.owner == Some(*owner))
    };

    assign(members, partitions).into_iter().filter(is_free_for).collect()
}

struct Claim {
    generation: i32,
    /// The member that claims the partition, or `None` if several members of that generation do.
    owner: Option<usize>,
}

/// The newest claim on each partition.
fn claims(members: &[Member]) -> BTreeMap<&TopicPartition, Claim> {
    let mut claims = BTreeMap::new();
    for (index, member) in members.iter().enumerate() {
        for partition in &member.owned {
            let new_claim = || Claim { generation: member.generation, owner: Some(index) };
            let claim = claims.entry(partition).or_insert_with(new_claim);
            if member.generation > claim.generation {
                *claim = new_claim();
            } else if member.generation == claim.generation && claim.owner != Some(index) {
                claim.owner = None;
            }
        }
    }
    claims
}

/// Every member ends with `quota` partitions, and `extras` members with one more.
struct Quotas<'a> {
    quota: usize,
    extras: usize,
    counts: Vec<usize>,
    owners: Owners<'a>,
    below_quota: Vec<usize>,
    at_quota: VecDeque<usize>,
}

impl<'a> Quotas<'a> {
    fn new(members: usize, partitions: usize) -> Quotas<'a> {
        Quotas {
            quota: partitions / members,
            extras: partitions % members,
            counts: vec![0; members],
            owners: Owners::new(),
            below_quota: Vec::new(),
            at_quota: VecDeque::new(),
        }
    }

    fn assign(&mut self, partition: &'a TopicPartition, member: usize) {
        self.owners.insert(partition, member);
        self.counts[member] += 1;
        if self.counts[member] > self.quota {
            self.extras -= 1;
        }
    }

    /// Members keep their previous partitions up to the quota. Kafka grants the extras in HashMap order.
    fn keep(&mut self, members: &[Member], mut previous: Vec<(&'a TopicPartition, usize)>) {
        let mask = java_hash::mask(members.len()).max(INITIAL_MASK);
        let bucket = |member: usize| java_hash::bucket(java_hash::of_string(&members[member].id), mask);
        previous.shared_sort_by_key(|(partition, owner)| (bucket(*owner), *owner, partition.partition));

        for (partition, owner) in previous {
            let limit = if self.extras > 0 { self.quota + 1 } else { self.quota };
            if self.counts[owner] < limit {
                self.assign(partition, owner);
            }
        }

        let mut by_id: Vec<usize> = (0..members.len()).collect();
        by_id.shared_sort_by_key(|member| &members[*member].id);
        self.below_quota = by_id
            .iter()
            .copied()
            .filter(|member| self.counts[*member] < self.quota)
            .collect();
        self.at_quota = by_id
            .into_iter()
            .filter(|member| self.counts[*member] == self.quota)
            .collect();
    }

    /// Assigns round-robin to the members below the quota, then the extras. Leaves what no member is allowed to take.
    fn deal(&mut self, unassigned: &mut Vec<(&'a TopicPartition, &Racks)>, allowed: impl Fn(usize, &Racks) -> bool) {
        let mut next = 0;
        unassigned.retain(|(partition, racks)| {
            let waiting = self.below_quota.len();
            let mut turns = (next..next + waiting).map(|turn| turn % waiting);
            if let Some(turn) = turns.find(|turn| allowed(self.below_quota[*turn], racks)) {
                let member = self.below_quota[turn];
                self.assign(partition, member);
                next = turn + 1;
                if self.counts[member] == self.quota {
                    self.at_quota.push_back(self.below_quota.remove(turn));
                    next = turn;
                }
                return false;
            }

            let turn = self
                .at_quota
                .iter()
                .position(|member| self.extras > 0 && allowed(*member, racks));
            let Some(member) = turn.and_then(|turn| self.at_quota.remove(turn)) else { return true };
            self.assign(partition, member);
            false
        });
    }
}
