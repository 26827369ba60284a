//! The partition assignors that the leader of a classic group runs.
//!
//! In: the members' subscriptions and the partitions of their topics. Out: each member's partitions, the same as
//! Kafka's assignor classes give. Members are identified by their index in the input.

mod range;
mod sticky;
mod sticky_general;
#[cfg(test)]
mod tests;

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::basics::sorting::SharedSort;
use crate::kafka::client::config::Assignor;
use crate::protocol::node::TopicPartition;

#[derive(Debug, Clone, Default)]
pub(super) struct Member {
    pub id: String,
    pub instance_id: Option<String>,
    pub rack: Option<String>,
    pub topics: BTreeSet<String>,
    /// What the member was assigned in `generation`.
    pub owned: Vec<TopicPartition>,
    pub generation: i32,
}

/// The racks that hold a replica of a partition.
type Racks = BTreeSet<String>;

/// The partitions of every topic that some member subscribes to.
pub(super) type Partitions = BTreeMap<TopicPartition, Racks>;

/// The index of the member that each partition is assigned to.
type Owners<'a> = BTreeMap<&'a TopicPartition, usize>;

/// The sorted partitions of each member.
pub(super) fn assign(assignor: Assignor, members: &[Member], partitions: &Partitions) -> Vec<Vec<TopicPartition>> {
    let owners = match assignor {
        Assignor::Range => range::assign(members, partitions),
        Assignor::RoundRobin => round_robin(members, partitions),
        Assignor::Sticky => sticky::assign(members, partitions),
        Assignor::CooperativeSticky => sticky::assign_cooperatively(members, partitions),
    };

    let mut assignments = vec![Vec::new(); members.len()];
    for (partition, owner) in owners {
        assignments[owner].push(partition.clone());
    }
    assignments
}

/// Kafka's RoundRobinAssignor: members take turns, and one that does not subscribe to a partition's topic is skipped.
fn round_robin<'a>(members: &[Member], partitions: &'a Partitions) -> Owners<'a> {
    let mut turns = static_members_first(members).into_iter().cycle();
    let mut owners = Owners::new();
    for partition in partitions.keys() {
        let subscribes = |member: &usize| members[*member].topics.contains(&partition.topic);
        if let Some(member) = turns.by_ref().take(members.len()).find(subscribes) {
            owners.insert(partition, member);
        }
    }
    owners
}

/// The members' indexes in assignment order: static members by instance id, then the others by member id. Sorting by
/// instance id keeps a static member's partitions when its member id changes (KIP-345).
fn static_members_first(members: &[Member]) -> Vec<usize> {
    let mut order: Vec<usize> = (0..members.len()).collect();
    order.shared_sort_by_key(|index| {
        let member = &members[*index];
        (member.instance_id.is_none(), &member.instance_id, &member.id)
    });
    order
}

impl Member {
    fn is_in(&self, racks: &Racks) -> bool {
        self.rack.as_ref().is_some_and(|rack| racks.contains(rack))
    }

    /// A member without a rack matches every partition.
    fn matches(&self, racks: &Racks) -> bool {
        self.rack.is_none() || self.is_in(racks)
    }
}

/// Racks matter if some member shares one with a replica, and not all partitions are in the same racks (KIP-881).
fn is_rack_aware<'a>(
    mut members: impl Iterator<Item = &'a Member>,
    mut racks: impl Iterator<Item = &'a Racks> + Clone,
) -> bool {
    let all: Racks = racks.clone().flatten().cloned().collect();
    members.any(|member| member.is_in(&all)) && racks.any(|racks| *racks != all)
}
