//! Kafka's StickyAssignor (KIP-54) and CooperativeStickyAssignor (KIP-429): balance first, then move as few partitions
//! as possible. This file handles groups whose members all subscribe to the same topics; `sticky_general` the others.
//!
//! A member's quota is the number of partitions divided by the number of members. The remainder is the number of
//! *extras*: that many members get one partition more. Members first keep the partitions that they owned, up to those
//! limits. The rest are then assigned round-robin. A member is identified by its index in `members`.
//!
//! For example, A owns partitions 0-4 when B joins. The quota is 2, with one extra. A keeps 0-2, and B gets 3 and 4.

use std::collections::VecDeque;

use super::{Member, Owners, Partitions, Racks, is_rack_aware, sticky_general};
use crate::basics::ordered::BTreeMap;
use crate::basics::sorting::SharedSort;
use crate::kafka::client::java_hash;
use crate::protocol::node::TopicPartition;

/// The bucket mask of a new java.util.HashMap.
const INITIAL_MASK: u32 = 15;

pub(super) fn assign<'a>(members: &[Member], partitions: &'a Partitions) -> Owners<'a> {
    let Some(first) = members.first() else { return Owners::new() };

    let claims = newest_claims(members);
    let previous = partitions
        .keys()
        .filter_map(|partition| Some((partition, claims.get(&partition)?.owner?)));
    let rack_aware = is_rack_aware(members.iter(), partitions.values());
    if members.iter().any(|member| member.topics != first.topics) {
        return sticky_general::assign(members, partitions, previous.collect(), rack_aware);
    }

    // If racks matter, a member with a rack may keep only the partitions that have a replica in that rack.
    let may_keep = |(partition, owner): &(&TopicPartition, usize)| {
        !rack_aware
            || partitions
                .get(*partition)
                .is_some_and(|racks| members[*owner].matches(racks))
    };
    let mut quotas = Quotas::new(members.len(), partitions.len());
    quotas.keep(members, previous.filter(may_keep).collect());

    let mut unassigned: Vec<_> = partitions
        .iter()
        .filter(|(partition, _)| !quotas.owners.contains_key(partition))
        .collect();
    // Partitions with few members in their racks have the least choice, so they are assigned first.
    unassigned.shared_sort_by_key(|(_, racks)| members.iter().filter(|member| member.is_in(racks)).count());

    // Prefer a member in the rack of a replica, then take any.
    if rack_aware {
        quotas.assign_round_robin(&mut unassigned, |member, racks| members[member].is_in(racks));
    }
    quotas.assign_round_robin(&mut unassigned, |_, _| true);
    quotas.owners
}

/// The sticky assignment without the partitions that change owner. Those stay unassigned for one generation, in which
/// their previous owners revoke them.
pub(super) fn assign_cooperatively<'a>(members: &[Member], partitions: &'a Partitions) -> Owners<'a> {
    let claims = newest_claims(members);
    let is_unclaimed_or_kept = |(partition, owner): &(&'a TopicPartition, usize)| {
        claims.get(*partition).is_none_or(|claim| claim.owner == Some(*owner))
    };

    assign(members, partitions)
        .into_iter()
        .filter(is_unclaimed_or_kept)
        .collect()
}

/// A member's statement, in its subscription, that it owned a partition in `generation`.
struct Claim {
    generation: i32,
    /// The member that claims the partition, or `None` if several members of that generation do.
    owner: Option<usize>,
}

/// The newest claim on each partition.
fn newest_claims(members: &[Member]) -> BTreeMap<&TopicPartition, Claim> {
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

/// An assignment in progress. Every member ends with `quota` partitions, or with one more.
struct Quotas<'a> {
    quota: usize,
    /// How many more members may exceed the quota by one.
    extras: usize,
    /// The number of partitions that each member has so far.
    counts: Vec<usize>,
    owners: Owners<'a>,
    /// The members with fewer than `quota` partitions.
    below_quota: Vec<usize>,
    /// The members with exactly `quota` partitions, which are the candidates for an extra one.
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

    /// Lets members keep their previous partitions up to the quota, then fills `below_quota` and `at_quota`. Kafka
    /// visits the members in HashMap order, which decides who keeps an extra partition.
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

    /// Assigns each partition to a member that is `allowed` to take it: round-robin among the members below the quota,
    /// or else as an extra to a member at the quota. Partitions that nobody can take remain in `unassigned`.
    fn assign_round_robin(
        &mut self,
        unassigned: &mut Vec<(&'a TopicPartition, &Racks)>,
        allowed: impl Fn(usize, &Racks) -> bool,
    ) {
        let mut cursor = 0;
        unassigned.retain(|(partition, racks)| {
            let accepts = |member| allowed(member, racks);
            let is_assigned =
                self.assign_below_quota(partition, &mut cursor, &accepts) || self.assign_as_extra(partition, &accepts);
            !is_assigned
        });
    }

    /// Gives the partition to the first member below the quota that `accepts` it. The search starts at the index
    /// `cursor` of `below_quota` and wraps around, and `cursor` then moves past that member. Returns false if there is
    /// no such member.
    fn assign_below_quota(
        &mut self,
        partition: &'a TopicPartition,
        cursor: &mut usize,
        accepts: &dyn Fn(usize) -> bool,
    ) -> bool {
        let candidate_count = self.below_quota.len();
        let mut indexes = (*cursor..*cursor + candidate_count).map(|index| index % candidate_count);
        let Some(index) = indexes.find(|index| accepts(self.below_quota[*index])) else { return false };

        let member = self.below_quota[index];
        self.assign(partition, member);
        if self.counts[member] == self.quota {
            // The removal moves the following member to this index.
            self.at_quota.push_back(self.below_quota.remove(index));
            *cursor = index;
        } else {
            *cursor = index + 1;
        }
        true
    }

    /// Gives the partition to the first member at the quota that `accepts` it. Returns false if there is no such
    /// member, or no extra is left.
    fn assign_as_extra(&mut self, partition: &'a TopicPartition, accepts: &dyn Fn(usize) -> bool) -> bool {
        if self.extras == 0 {
            return false;
        }
        let index = self.at_quota.iter().position(|member| accepts(*member));
        let Some(member) = index.and_then(|index| self.at_quota.remove(index)) else { return false };
        self.assign(partition, member);
        true
    }
}
