//! Leader and ISR changes caused by broker state changes and periodic elections
//! (`org.apache.kafka.controller.ReplicationControlManager`).
//!
//! The functions read the image and produce records. They change no state.

use crate::kafka::metadata::{
    BrokerRegistration, FENCE, MetadataImage, MetadataRecord, NO_LEADER, PartitionRegistration, TopicImage, UNFENCE,
};
use crate::protocol::config::{ServerConfig, topic_key};
use crate::protocol::node::Rule;
use crate::protocol::wire::Uuid;
use crate::protocol::wire::messages::metadata_records::{BrokerRegistrationChangeRecord, PartitionChangeRecord};

use super::elections::{BrokerEvent, Election, PartitionChange};
use super::reassignment::{Reassignment, without};

/// The most elections in one run of a periodic task (`MAX_ELECTIONS_PER_IMBALANCE`).
const ELECTIONS_MAX: usize = 1000;

/// The state that partition changes are computed from.
#[derive(Clone, Copy)]
pub(crate) struct ReplicationControl<'a> {
    pub image: &'a MetadataImage,
    pub config: &'a ServerConfig,
}

/// The topic configs that affect leader elections.
#[derive(Clone, Copy)]
pub(crate) struct LeaderRules {
    /// `min.insync.replicas`, at most the number of replicas.
    min_isr: usize,
    /// `unclean.leader.election.enable`.
    pub unclean: bool,
}

impl<'a> ReplicationControl<'a> {
    pub(crate) fn leader_rules(&self, topic: &TopicImage) -> LeaderRules {
        let configs = self.image.topic_configs(&topic.name, self.config);

        // The first partition's number of replicas stands for the topic's replication factor.
        let replicas = topic
            .partitions
            .values()
            .next()
            .map_or(0, |partition| partition.replicas.len());
        LeaderRules {
            min_isr: usize::try_from(configs.min_insync_replicas())
                .unwrap_or(1)
                .min(replicas),
            unclean: configs.get(topic_key!("unclean.leader.election.enable" as bool)),
        }
    }

    /// Starts a change to a partition. Its target is the partition's current state, until the caller overrides fields.
    pub(crate) fn change(
        &self,
        topic: &TopicImage,
        rules: LeaderRules,
        partition_id: i32,
        partition: &'a PartitionRegistration,
    ) -> PartitionChange<'a> {
        PartitionChange {
            image: self.image,
            topic_id: topic.id,
            partition_id,
            partition,
            target_isr: partition.isr.clone(),
            assignment: Reassignment::of(partition),
            recovery: partition.recovery,
            min_isr: rules.min_isr,
            elr_enabled: self.image.is_elr_enabled(),
            election: if rules.unclean { Election::Unclean } else { Election::Online },
            broker_event: None,
            directory: None,
            only_in_sync: self.config.rules.holds(Rule::CleanElections),
        }
    }

    /// Updates the leader and ISR of the partitions that match `filter` after a broker event
    /// (`generateLeaderAndIsrUpdates`).
    pub(crate) fn update_partitions(
        &self,
        event: BrokerEvent,
        filter: &dyn Fn(Uuid, i32, &PartitionRegistration) -> bool,
        records: &mut Vec<MetadataRecord>,
    ) {
        for topic in self.image.topics.values() {
            let matches_filter =
                |(index, partition): &(&i32, &PartitionRegistration)| filter(topic.id, **index, partition);
            let mut partitions = topic.partitions.iter().filter(matches_filter).peekable();
            if partitions.peek().is_none() {
                continue;
            }

            let rules = self.leader_rules(topic);
            for (partition_id, partition) in partitions {
                let mut change = self.change(topic, rules, *partition_id, partition);
                if let BrokerEvent::Leaving(broker) | BrokerEvent::UncleanShutdown(broker) = event {
                    change.target_isr = without(&change.target_isr, &[broker]);
                }
                change.broker_event = Some(event);
                records.extend(change.build().map(MetadataRecord::from));
            }
        }
    }

    /// Fences a broker and removes it from its ISRs, electing new leaders where it led.
    pub(crate) fn fence(&self, broker: &BrokerRegistration, records: &mut Vec<MetadataRecord>) {
        self.remove_from_isrs(broker.broker_id, records);
        records.push(BrokerRegistrationChangeRecord { fenced: FENCE, ..registration_change(broker) }.into());
    }

    /// Unfences a broker, and elects leaders for the partitions that have none.
    pub(crate) fn unfence(&self, broker: &BrokerRegistration, records: &mut Vec<MetadataRecord>) {
        records.push(BrokerRegistrationChangeRecord { fenced: UNFENCE, ..registration_change(broker) }.into());
        self.update_partitions(
            BrokerEvent::Unfenced(broker.broker_id),
            &|_, _, partition| partition.leader == NO_LEADER,
            records,
        );
    }

    /// Marks a broker as in controlled shutdown and moves leadership away from it.
    pub(crate) fn begin_controlled_shutdown(&self, broker: &BrokerRegistration, records: &mut Vec<MetadataRecord>) {
        if !broker.in_controlled_shutdown {
            let change = BrokerRegistrationChangeRecord { in_controlled_shutdown: 1, ..registration_change(broker) };
            records.push(change.into());
        }
        self.remove_from_isrs(broker.broker_id, records);
    }

    /// Handles the end of a broker's previous incarnation. After an unclean shutdown it may have lost unflushed
    /// records, so it also leaves the ELR (KIP-966).
    pub(crate) fn end_incarnation(&self, broker_id: i32, clean: bool, records: &mut Vec<MetadataRecord>) {
        let checks_clean_shutdown = self.config.rules.holds(Rule::UncleanStopCostsEligibility);
        let loses_eligibility = !clean && checks_clean_shutdown && self.image.is_elr_enabled();
        if loses_eligibility {
            let event = BrokerEvent::UncleanShutdown(broker_id);
            self.update_partitions(event, &|_, _, partition| is_eligible(partition, broker_id), records);
        } else {
            self.remove_from_isrs(broker_id, records);
        }
    }

    fn remove_from_isrs(&self, broker_id: i32, records: &mut Vec<MetadataRecord>) {
        let event = BrokerEvent::Leaving(broker_id);
        self.update_partitions(event, &|_, _, partition| partition.isr.contains(&broker_id), records);
    }

    pub(crate) fn has_leaderships(&self, broker_id: i32) -> bool {
        let leads = |topic: &TopicImage| {
            topic
                .partitions
                .values()
                .any(|partition| partition.leader == broker_id)
        };
        self.image.topics.values().any(|topic| leads(topic))
    }

    /// Runs an election of the given type, regardless of the topic's configuration.
    pub(crate) fn elect(
        &self,
        topic: &TopicImage,
        partition_id: i32,
        partition: &'a PartitionRegistration,
        election: Election,
    ) -> Option<PartitionChangeRecord> {
        let change = self.change(topic, self.leader_rules(topic), partition_id, partition);
        PartitionChange { election, ..change }.build()
    }

    /// Elects preferred leaders (`auto.leader.rebalance.enable`). Returns true if work may remain.
    pub(crate) fn balance_leaders(&self, records: &mut Vec<MetadataRecord>) -> bool {
        self.elect_where(Election::Preferred, &|partition| !partition.has_preferred_leader(), records)
    }

    /// Elects leaders for leaderless partitions that allow unclean election. Returns true if work may remain.
    pub(crate) fn elect_unclean_leaders(&self, records: &mut Vec<MetadataRecord>) -> bool {
        self.elect_where(Election::Unclean, &|partition| partition.leader == NO_LEADER, records)
    }

    /// Runs the election for each `wanted` partition; an unclean election runs only where the topic allows it. Returns
    /// true if it stopped early, at [`ELECTIONS_MAX`].
    fn elect_where(
        &self,
        election: Election,
        wanted: &dyn Fn(&PartitionRegistration) -> bool,
        records: &mut Vec<MetadataRecord>,
    ) -> bool {
        for topic in self.image.topics.values() {
            for (partition_id, partition) in topic.partitions.iter().filter(|(_, partition)| wanted(partition)) {
                if records.len() >= ELECTIONS_MAX {
                    return true;
                }
                if election == Election::Preferred || self.leader_rules(topic).unclean {
                    let change = self.elect(topic, *partition_id, partition, election);
                    records.extend(change.map(MetadataRecord::from));
                }
            }
        }
        false
    }
}

/// Whether the broker is in the partition's ISR or ELR.
pub(crate) fn is_eligible(partition: &PartitionRegistration, broker_id: i32) -> bool {
    partition.isr.contains(&broker_id) || partition.elr.contains(&broker_id)
}

/// A change record for the broker's registration that changes nothing yet.
pub(super) fn registration_change(broker: &BrokerRegistration) -> BrokerRegistrationChangeRecord {
    let broker_id = broker.broker_id;
    let broker_epoch = broker.broker_epoch;
    BrokerRegistrationChangeRecord { broker_id, broker_epoch, ..Default::default() }
}
