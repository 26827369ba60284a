//! The assignment of replicas to log directories (KIP-858), and offline and cordoned directories (KIP-1066). Only
//! brokers with several directories report these.

use crate::basics::ordered::BTreeSet;
use crate::kafka::metadata::{BrokerRegistration, MetadataRecord, MetadataVersion, PartitionRegistration};
use crate::protocol::wire::messages::assign_replicas_to_dirs::{
    AssignReplicasToDirsRequest, AssignReplicasToDirsResponse, AssignedDirectory, AssignedPartition, AssignedTopic,
};
use crate::protocol::wire::messages::broker_lifecycle::BrokerHeartbeatRequest;
use crate::protocol::wire::messages::metadata_records::BrokerRegistrationChangeRecord;
use crate::protocol::wire::{ErrorCode, Uuid};

use super::elections::{BrokerEvent, Election, PartitionChange};
use super::replication::{ReplicationControl, registration_change};

impl ReplicationControl<'_> {
    /// Records the directory of each replica (`handleAssignReplicasToDirs`). A replica that is assigned to an offline
    /// directory leaves its ISR.
    pub(crate) fn assign_replicas_to_dirs(
        &self,
        body: &AssignReplicasToDirsRequest,
        records: &mut Vec<MetadataRecord>,
    ) -> AssignReplicasToDirsResponse {
        if self.image.metadata_version() < MetadataVersion::DIRECTORY_ASSIGNMENT {
            return AssignReplicasToDirsResponse { error_code: ErrorCode::UNSUPPORTED_VERSION.0, ..Default::default() };
        }

        let broker = self.image.brokers.get(&body.broker_id);
        let Some(broker) = broker.filter(|broker| broker.broker_epoch == body.broker_epoch) else {
            return AssignReplicasToDirsResponse { error_code: ErrorCode::STALE_BROKER_EPOCH.0, ..Default::default() };
        };

        // The partitions whose replica is assigned to an offline directory.
        let mut lost = BTreeSet::new();
        let mut directories = Vec::with_capacity(body.directories.len());
        for requested in &body.directories {
            let mut topics = Vec::with_capacity(requested.topics.len());
            for topic in &requested.topics {
                let mut partitions = Vec::with_capacity(topic.partitions.len());
                for partition in &topic.partitions {
                    let partition_index = partition.partition_index;
                    let error = match self.assign_to_directory(broker, requested.id, topic.topic_id, partition_index) {
                        Ok(record) => {
                            records.extend(record);
                            if !broker.has_online_dir(requested.id) {
                                lost.insert((topic.topic_id, partition_index));
                            }
                            ErrorCode::NONE
                        }
                        Err(error) => error,
                    };
                    partitions.push(AssignedPartition { partition_index, error_code: error.0, ..Default::default() });
                }
                topics.push(AssignedTopic { topic_id: topic.topic_id, partitions, ..Default::default() });
            }
            directories.push(AssignedDirectory { id: requested.id, topics, ..Default::default() });
        }

        let event = BrokerEvent::Leaving(broker.broker_id);
        self.update_partitions(event, &|topic_id, index, _| lost.contains(&(topic_id, index)), records);
        AssignReplicasToDirsResponse { directories, ..Default::default() }
    }

    fn assign_to_directory(
        &self,
        broker: &BrokerRegistration,
        log_dir: Uuid,
        topic_id: Uuid,
        index: i32,
    ) -> Result<Option<MetadataRecord>, ErrorCode> {
        let topic = self.image.topic_by_id(topic_id).ok_or(ErrorCode::UNKNOWN_TOPIC_ID)?;
        let partition = topic
            .partitions
            .get(&index)
            .ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)?;
        if !partition.replicas.contains(&broker.broker_id) {
            return Err(ErrorCode::NOT_LEADER_OR_FOLLOWER);
        }

        let change = PartitionChange {
            directory: Some((broker.broker_id, log_dir)),
            election: Election::Online,
            ..self.change(topic, self.leader_rules(topic), index, partition)
        };
        Ok(change.build().map(MetadataRecord::from))
    }

    /// Applies the offline and cordoned directories of a heartbeat (`handleDirectoriesOffline`,
    /// `handleDirectoriesCordoned`).
    pub(crate) fn update_directories(
        &self,
        broker: &BrokerRegistration,
        request: &BrokerHeartbeatRequest,
        records: &mut Vec<MetadataRecord>,
    ) {
        let (offline, online): (Vec<Uuid>, Vec<Uuid>) = broker
            .log_dirs
            .iter()
            .partition(|log_dir| request.offline_log_dirs.contains(log_dir));
        if !offline.is_empty() {
            let event = BrokerEvent::Leaving(broker.broker_id);
            let is_in_offline_dir = |_: Uuid, _: i32, partition: &PartitionRegistration| {
                partition
                    .directory(broker.broker_id)
                    .is_some_and(|log_dir| offline.contains(&log_dir))
            };
            self.update_partitions(event, &is_in_offline_dir, records);
            records.push(BrokerRegistrationChangeRecord { log_dirs: online, ..registration_change(broker) }.into());
        }

        if self.image.metadata_version() < MetadataVersion::CORDONED_LOG_DIRS {
            return;
        }

        let as_set = |log_dirs: &Vec<Uuid>| log_dirs.iter().copied().collect::<BTreeSet<Uuid>>();
        let cordoned = request.cordoned_log_dirs.as_ref();
        // A heartbeat without the list leaves the cordoned directories as they are.
        if cordoned.is_some() && cordoned.map(as_set) != broker.cordoned_log_dirs.as_ref().map(as_set) {
            let cordoned_log_dirs = cordoned.cloned();
            records.push(BrokerRegistrationChangeRecord { cordoned_log_dirs, ..registration_change(broker) }.into());
        }
    }
}
