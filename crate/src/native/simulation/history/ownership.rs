//! Checks that a partition has one owner per generation, both in the coordinator's state and as the members see it.
//!
//! The members' view takes two steps. A rebalance listener reports which partitions a member owns, but not in which
//! generation. When the member next reads its group metadata, it *claims* those partitions for that generation.

use super::{Call, Check, Client, Scope, violation};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Command, GroupMetadata, Invariant, RebalanceEvent, Reply, TopicPartition};

/// A member's partitions, each with the last generation for which the member has claimed it, if any.
type OwnedPartitions = BTreeMap<TopicPartition, Option<i32>>;

#[derive(Default)]
pub(super) struct Ownership {
    /// The partitions of each client that has a rebalance listener, by the client's name.
    owned: BTreeMap<String, OwnedPartitions>,
    /// The name of the client that has claimed a partition, by group, generation and partition.
    owners: BTreeMap<(String, i32, TopicPartition), String>,
}

impl Ownership {
    pub(crate) fn on_start(&mut self, client: &Client) {
        self.forget_partitions(client);
    }

    fn forget_partitions(&mut self, client: &Client) {
        self.owned.remove(&client.name);
    }

    /// An empty group may be replaced by one whose generations start again, for example with the other protocol.
    pub(crate) fn on_empty(&mut self, group: &str) {
        self.owners.retain(|(known, ..), _| known != group);
    }

    pub(crate) fn on_call(&mut self, call: Call<'_>, scope: Scope<'_>) -> Check {
        let name = &call.client.name;
        match (call.command, call.reply) {
            // Without a listener, the client's partitions are unknown.
            (Command::Subscribe { listener: false, .. } | Command::Assign { .. }, None) => {
                self.forget_partitions(call.client);
            }
            (_, Some(Reply::Rebalance { event, partitions })) => {
                let owned = self.owned.entry(name.clone()).or_default();
                match event {
                    RebalanceEvent::Assigned => owned.extend(partitions.iter().map(|added| (added.clone(), None))),
                    RebalanceEvent::Revoked | RebalanceEvent::Lost => {
                        owned.retain(|kept, _| !partitions.contains(kept))
                    }
                }
            }
            (_, Some(Reply::Polled { records, .. })) => {
                if let Some(owned) = self.owned.get(name)
                    && let Some(record) = records.iter().find(|record| !owned.contains_key(&record.partition))
                {
                    let description = format!("{name} polled offset {} without owning the partition", record.offset);
                    return violation(Invariant::OneOwnerPerGeneration, &record.partition, description);
                }
            }
            // A member that has not joined its group has no positive generation.
            (_, Some(Reply::GroupMetadata(group))) if group.generation_id > 0 => return self.claim(name, group, scope),
            _ => {}
        }
        Ok(())
    }

    /// Records a client as the owner of its partitions in this generation. Fails if one has another owner.
    fn claim(&mut self, name: &str, group: &GroupMetadata, scope: Scope<'_>) -> Check {
        let generation = group.generation_id;
        let Some(owned) = self.owned.get_mut(name) else { return Ok(()) };
        for (partition, claimed_in) in owned {
            let is_already_claimed = *claimed_in == Some(generation);
            *claimed_in = Some(generation);
            if is_already_claimed || !scope(partition) {
                continue;
            }

            let key = (group.group_id.clone(), generation, partition.clone());
            let previous_owner = self.owners.insert(key, name.to_owned());
            if let Some(other) = previous_owner
                && other != name
            {
                let description = format!("{other} and {name} both own the partition in generation {generation}");
                return violation(Invariant::OneOwnerPerGeneration, partition, description);
            }
        }
        Ok(())
    }
}

/// Checks a coordinator's current assignment, given as each member's id and partitions.
pub(super) fn check_assignment<'a>(members: impl Iterator<Item = (&'a str, &'a [TopicPartition])>) -> Check {
    let mut owners = BTreeMap::new();
    for (member, partitions) in members {
        for partition in partitions {
            if let Some(other) = owners.insert(partition, member) {
                let description = format!("the coordinator assigned the partition to both {other} and {member}");
                return violation(Invariant::OneOwnerPerGeneration, partition, description);
            }
        }
    }
    Ok(())
}
