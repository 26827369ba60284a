//! AlterPartition: ISR changes requested by partition leaders (`ReplicationControlManager.alterPartition`, KIP-497).

use crate::basics::ordered::BTreeSet;
use crate::kafka::metadata::{LEADER_UNCHANGED, MetadataRecord, PartitionRegistration, RecoveryState, TopicImage};
use crate::protocol::node::Rule;
use crate::protocol::wire::messages::alter_partition::{
    AlterPartitionData, AlterPartitionRequest, AlterPartitionResponse, AlteredPartition, AlteredTopic, BrokerState,
};
use crate::protocol::wire::{ErrorCode, Uuid};

use super::elections::PartitionChange;
use super::replication::ReplicationControl;

/// The broker epoch of a proposed ISR member for which the leader has sent none.
const NO_BROKER_EPOCH: i64 = -1;

impl ReplicationControl<'_> {
    pub(crate) fn alter_partition(
        &self,
        request: &AlterPartitionRequest,
        records: &mut Vec<MetadataRecord>,
    ) -> AlterPartitionResponse {
        let broker = self.image.brokers.get(&request.broker_id);
        if broker.is_none_or(|broker| broker.broker_epoch != request.broker_epoch) {
            return AlterPartitionResponse { error_code: ErrorCode::STALE_BROKER_EPOCH.0, ..Default::default() };
        }

        let topics = request.topics.iter().map(|topic| {
            let altered = topic.partitions.iter().map(|data| {
                self.alter(request.broker_id, topic.topic_id, data, records)
                    .unwrap_or_else(|error| AlteredPartition {
                        partition_index: data.partition_index,
                        error_code: error.0,
                        ..Default::default()
                    })
            });
            AlteredTopic { topic_id: topic.topic_id, partitions: altered.collect(), ..Default::default() }
        });
        AlterPartitionResponse { topics: topics.collect(), ..Default::default() }
    }

    fn alter(
        &self,
        broker_id: i32,
        topic_id: Uuid,
        data: &AlterPartitionData,
        records: &mut Vec<MetadataRecord>,
    ) -> Result<AlteredPartition, ErrorCode> {
        let topic: &TopicImage = self.image.topic_by_id(topic_id).ok_or(ErrorCode::UNKNOWN_TOPIC_ID)?;
        let partition_id = data.partition_index;
        let partition = topic
            .partitions
            .get(&partition_id)
            .ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)?;

        // Version 2 of the request lists the ISR without broker epochs, in `new_isr`. Later versions use
        // `new_isr_with_epochs`.
        let unchecked = |id: &i32| BrokerState { broker_id: *id, ..Default::default() };
        let members: Vec<BrokerState> = data
            .new_isr_with_epochs
            .iter()
            .cloned()
            .chain(data.new_isr.iter().map(unchecked))
            .collect();
        self.check(broker_id, partition, data, &members)?;

        let change = PartitionChange {
            target_isr: members.iter().map(|member| member.broker_id).collect(),
            recovery: RecoveryState::of(data.leader_recovery_state),
            ..self.change(topic, self.leader_rules(topic), partition_id, partition)
        };

        let mut altered = partition.clone();
        if let Some(record) = change.build() {
            altered.change(&record);
            let leader = record.leader;
            records.push(record.into());
            // Completing a reassignment can move leadership away from the sender.
            if leader != LEADER_UNCHANGED && leader != broker_id {
                return Err(ErrorCode::NEW_LEADER_ELECTED);
            }
        }

        Ok(AlteredPartition {
            partition_index: partition_id,
            leader_id: altered.leader,
            leader_epoch: altered.leader_epoch,
            isr: altered.isr,
            leader_recovery_state: altered.recovery as i8,
            partition_epoch: altered.partition_epoch,
            ..Default::default()
        })
    }

    /// The checks of Kafka's `validateAlterPartitionData`, in the same order.
    fn check(
        &self,
        broker_id: i32,
        partition: &PartitionRegistration,
        data: &AlterPartitionData,
        members: &[BrokerState],
    ) -> Result<(), ErrorCode> {
        // An experiment can turn off the check of partition epochs. The request then counts as up to date.
        let request_partition_epoch = if self.config.rules.holds(Rule::PartitionEpochs) {
            data.partition_epoch
        } else {
            partition.partition_epoch
        };

        // A leader with a newer epoch got it from a newer controller, so this one is stale.
        if data.leader_epoch > partition.leader_epoch || request_partition_epoch > partition.partition_epoch {
            return Err(ErrorCode::NOT_CONTROLLER);
        }
        if data.leader_epoch < partition.leader_epoch {
            return Err(ErrorCode::FENCED_LEADER_EPOCH);
        }
        if broker_id != partition.leader {
            return Err(ErrorCode::INVALID_REQUEST);
        }
        // The request is based on an outdated ISR and could undo a later change (KIP-497).
        if request_partition_epoch < partition.partition_epoch {
            return Err(ErrorCode::INVALID_UPDATE_VERSION);
        }

        let ids: BTreeSet<i32> = members.iter().map(|member| member.broker_id).collect();
        let has_duplicates = ids.len() != members.len();
        let has_leader = ids.contains(&partition.leader);
        let has_only_replicas = ids.iter().all(|id| partition.replicas.contains(id));
        if has_duplicates || !has_leader || !has_only_replicas {
            return Err(ErrorCode::INVALID_REQUEST);
        }

        // A leader that recovers from an unclean election is alone in the ISR, and cannot start to recover again once
        // it has finished (KIP-704).
        let recovering = RecoveryState::of(data.leader_recovery_state) == RecoveryState::Recovering;
        let may_be_recovering = members.len() <= 1 && partition.recovery != RecoveryState::Recovered;
        if recovering && !may_be_recovering {
            return Err(ErrorCode::INVALID_REQUEST);
        }

        let checks_broker_epoch = self.config.rules.holds(Rule::FencingByBrokerEpoch);
        // A broker that has restarted since its fetch may have lost the fetched records (KIP-903).
        let is_eligible = |member: &BrokerState| {
            let Some(broker) = self.image.brokers.get(&member.broker_id) else { return false };
            let has_current_epoch = [NO_BROKER_EPOCH, broker.broker_epoch].contains(&member.broker_epoch);
            broker.is_active() && (has_current_epoch || !checks_broker_epoch)
        };
        if members.iter().all(is_eligible) { Ok(()) } else { Err(ErrorCode::INELIGIBLE_REPLICA) }
    }
}
