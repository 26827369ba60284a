//! The cluster metadata that results from replaying the log (`org.apache.kafka.image.MetadataImage`). The broker and
//! the controller each have their own image, and keep no other copy of this state.

use std::sync::Arc;

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::config::{BrokerConfigs, GroupConfigs, ServerConfig, TopicConfigs};
use crate::protocol::node::Address;
use crate::protocol::wire::Uuid;
use crate::protocol::wire::messages::metadata_records::{
    BrokerRegistrationChangeRecord, ClientQuotaRecord, ConfigRecord, RegisterBrokerRecord, RegisterControllerRecord,
};

use super::acls::AclIds;
use super::features::{ELIGIBLE_LEADER_REPLICAS_VERSION, METADATA_VERSION};
use super::registration::{BrokerRegistration, FENCE, PartitionRegistration, UNFENCE, directory};
use super::{MetadataRecord, MetadataVersion};

/// The types of config resources (`ConfigResource.Type`).
pub(crate) const TOPIC_RESOURCE: i8 = 2;
pub(crate) const BROKER_RESOURCE: i8 = 4;
pub(crate) const BROKER_LOGGER_RESOURCE: i8 = 8;
pub(crate) const CLIENT_METRICS_RESOURCE: i8 = 16;
pub(crate) const GROUP_RESOURCE: i8 = 32;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TopicImage {
    pub name: String,
    pub id: Uuid,
    pub partitions: BTreeMap<i32, PartitionRegistration>,
}

/// What a replayed record changed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Change {
    Nothing,
    Broker(i32),
    TopicCreated(Uuid),
    Partition(Uuid, i32),
    /// The ELR of these partitions was cleared and their partition epoch increased.
    ElrCleared(Vec<(Uuid, i32)>),
    TopicRemoved {
        topic_id: Uuid,
        name: String,
    },
    /// The configs of the resource with this type and name.
    Config(i8, String),
}

/// A quota entity: names by entity type, with `None` for the default entity.
pub(crate) type QuotaEntityKey = BTreeMap<String, Option<String>>;

#[derive(Debug, Clone, Default)]
pub struct MetadataImage {
    pub features: BTreeMap<String, i16>,
    pub brokers: BTreeMap<i32, BrokerRegistration>,
    /// The controllers' registrations (KIP-919).
    pub controllers: BTreeMap<i32, RegisterControllerRecord>,
    /// The topics by id. Snapshots of a simulation share them, and a topic is copied on write.
    pub topics: BTreeMap<Uuid, Arc<TopicImage>>,
    pub topic_ids: BTreeMap<String, Uuid>,
    /// Topic names with `.` or `_`, keyed by the name with `.` replaced by `_` (Kafka's `topicsWithCollisionChars`).
    collidable: BTreeMap<String, BTreeSet<String>>,
    /// How many replicas are assigned to each broker.
    replica_counts: BTreeMap<i32, i32>,
    /// The dynamic configs, by resource type and name. The empty broker name is the cluster-wide default.
    pub configs: BTreeMap<(i8, String), BTreeMap<String, String>>,
    /// Quota values by entity and key, as `f64` bits.
    pub client_quotas: BTreeMap<QuotaEntityKey, BTreeMap<String, u64>>,
    /// Iteration counts by user and mechanism. The rest of a credential is secret.
    pub scram: BTreeMap<(String, i8), i32>,
    pub(crate) acls: AclIds,
    pub next_producer_id: i64,
    /// The offset of the record that created each topic, ascending. Entries of deleted topics are removed only in bulk,
    /// so some may remain, and the last entry always does.
    creations: Vec<(i64, Uuid)>,
    /// One past the offset of the last replayed record.
    pub end_offset: i64,
}

impl MetadataImage {
    /// Builds the image from a snapshot that covers all records before `end_offset`.
    pub fn of_snapshot(end_offset: i64, records: &[Arc<MetadataRecord>]) -> MetadataImage {
        let mut image = MetadataImage::default();
        for record in records {
            image.replay(end_offset - 1, record);
        }
        image
    }

    pub fn topic(&self, name: &str) -> Option<&TopicImage> {
        self.topics.get(self.topic_ids.get(name)?).map(Arc::as_ref)
    }

    pub fn topics_by_name(&self) -> impl Iterator<Item = &TopicImage> {
        self.topic_ids
            .values()
            .filter_map(|id| self.topics.get(id).map(Arc::as_ref))
    }

    pub fn topic_by_id(&self, id: Uuid) -> Option<&TopicImage> {
        self.topics.get(&id).map(Arc::as_ref)
    }

    /// The offset of the record that created the newest topic, even if that is deleted.
    pub(crate) fn last_topic_offset(&self) -> i64 {
        self.creations.last().map_or(0, |(offset, _)| *offset)
    }

    /// The topics that were created at this offset or later.
    pub(crate) fn topics_since(&self, offset: i64) -> impl Iterator<Item = &TopicImage> {
        let newest_first = self
            .creations
            .iter()
            .rev()
            .take_while(move |(created_at, _)| *created_at >= offset);
        newest_first.filter_map(|(_, id)| self.topic_by_id(*id))
    }

    /// The directory to record for a new replica on this broker.
    pub fn default_directory(&self, broker_id: i32) -> Uuid {
        self.brokers
            .get(&broker_id)
            .map_or(directory::UNASSIGNED, BrokerRegistration::default_directory)
    }

    /// Whether a broker may lead partitions.
    pub fn is_active(&self, broker_id: i32) -> bool {
        self.brokers
            .get(&broker_id)
            .is_some_and(BrokerRegistration::is_active)
    }

    pub fn partition(&self, id: Uuid, partition: i32) -> Option<&PartitionRegistration> {
        self.topics.get(&id)?.partitions.get(&partition)
    }

    /// How many replicas are assigned to each broker that has had any.
    pub(crate) fn replica_counts(&self) -> &BTreeMap<i32, i32> {
        &self.replica_counts
    }

    pub fn feature_level(&self, name: &str) -> i16 {
        self.features.get(name).copied().unwrap_or(0)
    }

    /// The cluster's `metadata.version`, or the latest one until the bootstrap records have been replayed.
    pub fn metadata_version(&self) -> MetadataVersion {
        self.features
            .get(METADATA_VERSION)
            .copied()
            .map_or(MetadataVersion::LATEST, MetadataVersion)
    }

    pub(crate) fn supports_share_groups(&self) -> bool {
        self.feature_level("share.version") > 0
    }

    /// Whether eligible leader replicas are enabled (KIP-966).
    pub fn is_elr_enabled(&self) -> bool {
        self.feature_level(ELIGIBLE_LEADER_REPLICAS_VERSION) > 0 && self.metadata_version() >= MetadataVersion::ELR
    }

    /// The dynamic configs of a resource; `None` if it has none.
    pub fn configs_of(&self, resource_type: i8, resource: &str) -> Option<&BTreeMap<String, String>> {
        self.configs.get(&(resource_type, resource.to_string()))
    }

    /// The configuration of a node: its own dynamic configs, then the cluster-wide ones, then its static configuration.
    pub fn broker_configs<'a>(&'a self, server: &'a ServerConfig) -> BrokerConfigs<'a> {
        BrokerConfigs {
            node: self.configs_of(BROKER_RESOURCE, &server.node_id.to_string()),
            cluster: self.configs_of(BROKER_RESOURCE, ""),
            server,
        }
    }

    /// The configuration of a topic on a node.
    pub fn topic_configs<'a>(&'a self, topic: &str, server: &'a ServerConfig) -> TopicConfigs<'a> {
        TopicConfigs { topic: self.configs_of(TOPIC_RESOURCE, topic), broker: self.broker_configs(server) }
    }

    /// The configuration of a group: its dynamic configs, with this broker's as defaults.
    pub(crate) fn group_configs<'a>(&'a self, group: &str, server: &'a ServerConfig) -> GroupConfigs<'a> {
        GroupConfigs { group: self.configs_of(GROUP_RESOURCE, group), broker: self.broker_configs(server) }
    }

    /// Applies one record of the log.
    pub fn replay(&mut self, offset: i64, record: &MetadataRecord) -> Change {
        self.end_offset = offset + 1;
        match record {
            MetadataRecord::RegisterBroker(record) => self.register_broker(offset, record),
            MetadataRecord::UnregisterBroker(record) => {
                self.brokers.remove(&record.broker_id);
                Change::Broker(record.broker_id)
            }
            MetadataRecord::FenceBroker(record) => self.set_fenced(record.id, true),
            MetadataRecord::UnfenceBroker(record) => self.set_fenced(record.id, false),
            MetadataRecord::BrokerRegistrationChange(record) => self.change_broker(record),
            MetadataRecord::Topic(record) => self.create_topic(offset, &record.name, record.topic_id),
            MetadataRecord::Partition(record) => {
                if let Some(topic) = self.topics.get_mut(&record.topic_id) {
                    let registration = PartitionRegistration::of(record);
                    count_replicas(&mut self.replica_counts, &registration, 1);
                    let partitions = &mut Arc::make_mut(topic).partitions;
                    if let Some(old) = partitions.insert(record.partition_id, registration) {
                        count_replicas(&mut self.replica_counts, &old, -1);
                    }
                }
                Change::Partition(record.topic_id, record.partition_id)
            }
            MetadataRecord::PartitionChange(record) => {
                if let Some(topic) = self.topics.get_mut(&record.topic_id)
                    && let Some(partition) = Arc::make_mut(topic).partitions.get_mut(&record.partition_id)
                {
                    count_replicas(&mut self.replica_counts, partition, -1);
                    partition.change(record);
                    count_replicas(&mut self.replica_counts, partition, 1);
                }
                Change::Partition(record.topic_id, record.partition_id)
            }
            MetadataRecord::RemoveTopic(record) => self.remove_topic(record.topic_id),
            MetadataRecord::Config(record) => self.set_config(record),
            MetadataRecord::FeatureLevel(record) => {
                // Level 0 means that the feature is off, and is not listed.
                if record.feature_level == 0 {
                    self.features.remove(&record.name);
                } else {
                    self.features.insert(record.name.clone(), record.feature_level);
                }
                Change::Nothing
            }
            MetadataRecord::ProducerIds(record) => {
                self.next_producer_id = record.next_producer_id;
                Change::Nothing
            }
            MetadataRecord::ClientQuota(record) => self.set_quota(record),
            MetadataRecord::UserScramCredential(record) => {
                self.scram
                    .insert((record.name.clone(), record.mechanism), record.iterations);
                Change::Nothing
            }
            MetadataRecord::RemoveUserScramCredential(record) => {
                self.scram.remove(&(record.name.clone(), record.mechanism));
                Change::Nothing
            }
            MetadataRecord::ClearElr(record) => self.clear_elr(&record.topic_name),
            MetadataRecord::RegisterController(record) => {
                self.controllers.insert(record.controller_id, record.clone());
                Change::Nothing
            }
            MetadataRecord::AccessControlEntry(_) | MetadataRecord::RemoveAccessControlEntry(_) => {
                self.acls.replay(record);
                Change::Nothing
            }
            MetadataRecord::NoOp(_)
            | MetadataRecord::DelegationToken(_)
            | MetadataRecord::RemoveDelegationToken(_)
            | MetadataRecord::ZkMigrationState(_)
            | MetadataRecord::BeginTransaction(_)
            | MetadataRecord::EndTransaction(_)
            | MetadataRecord::AbortTransaction(_) => Change::Nothing,
        }
    }

    fn register_broker(&mut self, offset: i64, record: &RegisterBrokerRecord) -> Change {
        let address = |host: &str, port: u16| Address { host: host.to_string(), port };
        let registration = BrokerRegistration {
            broker_id: record.broker_id,
            broker_epoch: record.broker_epoch,
            registered_at: offset,
            incarnation_id: record.incarnation_id,
            listeners: record
                .end_points
                .iter()
                .map(|end_point| (end_point.name.clone(), address(&end_point.host, end_point.port)))
                .collect(),
            features: record.features.as_slice().into(),
            rack: record.rack.clone(),
            fenced: record.fenced,
            in_controlled_shutdown: record.in_controlled_shutdown,
            log_dirs: record.log_dirs.clone(),
            cordoned_log_dirs: record.cordoned_log_dirs.clone(),
        };

        self.brokers.insert(record.broker_id, registration);
        Change::Broker(record.broker_id)
    }

    fn change_broker(&mut self, record: &BrokerRegistrationChangeRecord) -> Change {
        if let Some(broker) = self.brokers.get_mut(&record.broker_id) {
            match record.fenced {
                FENCE => broker.fenced = true,
                UNFENCE => broker.fenced = false,
                _ => {}
            }
            // The record's field is 1 to enter controlled shutdown, and 0 for no change.
            if record.in_controlled_shutdown == 1 {
                broker.in_controlled_shutdown = true;
            }
            // An empty list means unchanged: a broker with no online directory shuts down instead.
            if !record.log_dirs.is_empty() {
                broker.log_dirs.clone_from(&record.log_dirs);
            }
            if record.cordoned_log_dirs.is_some() {
                broker.cordoned_log_dirs.clone_from(&record.cordoned_log_dirs);
            }
        }
        Change::Broker(record.broker_id)
    }

    fn set_fenced(&mut self, broker_id: i32, fenced: bool) -> Change {
        if let Some(broker) = self.brokers.get_mut(&broker_id) {
            broker.fenced = fenced;
        }
        Change::Broker(broker_id)
    }

    fn set_config(&mut self, record: &ConfigRecord) -> Change {
        let resource = (record.resource_type, record.resource_name.clone());
        match &record.value {
            Some(value) => {
                self.configs
                    .entry(resource.clone())
                    .or_default()
                    .insert(record.name.clone(), value.clone());
            }
            None => {
                if let Some(configs) = self.configs.get_mut(&resource) {
                    configs.remove(&record.name);
                    if configs.is_empty() {
                        self.configs.remove(&resource);
                    }
                }
            }
        }
        Change::Config(resource.0, resource.1)
    }

    fn set_quota(&mut self, record: &ClientQuotaRecord) -> Change {
        let parts = record
            .entity
            .iter()
            .map(|part| (part.entity_type.clone(), part.entity_name.clone()));
        let entity: QuotaEntityKey = parts.collect();
        let quotas = self.client_quotas.entry(entity.clone()).or_default();

        if record.remove {
            quotas.remove(&record.key);
        } else {
            quotas.insert(record.key.clone(), record.value.to_bits());
        }

        if quotas.is_empty() {
            self.client_quotas.remove(&entity);
        }
        Change::Nothing
    }

    fn create_topic(&mut self, offset: i64, name: &str, id: Uuid) -> Change {
        self.creations.push((offset, id));
        self.topic_ids.insert(name.to_string(), id);
        if let Some(unified) = unified_name(name) {
            self.collidable.entry(unified).or_default().insert(name.to_string());
        }

        let topic = TopicImage { name: name.to_string(), id, partitions: BTreeMap::new() };
        self.topics.insert(id, Arc::new(topic));
        Change::TopicCreated(id)
    }

    fn remove_topic(&mut self, topic_id: Uuid) -> Change {
        let topic = self.topics.remove(&topic_id);
        // Once over half of `creations` is of deleted topics, those entries are dropped together. The newest entry
        // stays, because `last_topic_offset` reads it.
        if self.creations.len() > 2 * self.topics.len() {
            let newest = self.creations.last().map(|(_, id)| *id);
            self.creations
                .retain(|(_, id)| Some(*id) == newest || self.topics.contains_key(id));
        }

        for partition in topic.iter().flat_map(|topic| topic.partitions.values()) {
            count_replicas(&mut self.replica_counts, partition, -1);
        }

        let name = topic.map(|topic| topic.name.clone()).unwrap_or_default();
        self.topic_ids.remove(&name);
        if let Some(unified) = unified_name(&name)
            && let Some(names) = self.collidable.get_mut(&unified)
        {
            names.remove(&name);
        }
        self.configs.remove(&(TOPIC_RESOURCE, name.clone()));
        Change::TopicRemoved { topic_id, name }
    }

    /// A topic whose name differs from this one only in `.` and `_`: the two would share metric names.
    pub fn topic_colliding_with(&self, name: &str) -> Option<&str> {
        self.collidable.get(&unified_name(name)?)?.first().map(String::as_str)
    }

    /// Clears the ELR of one topic, or of all topics if the name is empty.
    fn clear_elr(&mut self, topic_name: &str) -> Change {
        let mut cleared = Vec::new();
        let is_selected = |topic: &TopicImage| topic_name.is_empty() || topic.name == topic_name;
        for topic in self.topics.values_mut().filter(|topic| is_selected(topic)) {
            let id = topic.id;
            for (index, partition) in &mut Arc::make_mut(topic).partitions {
                if !partition.elr.is_empty() || !partition.last_known_elr.is_empty() {
                    partition.elr.clear();
                    partition.last_known_elr.clear();
                    partition.partition_epoch += 1;
                    cleared.push((id, *index));
                }
            }
        }
        Change::ElrCleared(cleared)
    }
}

/// Adds `change` to the count of each broker that has a replica of the partition.
fn count_replicas(counts: &mut BTreeMap<i32, i32>, partition: &PartitionRegistration, change: i32) {
    for replica in &partition.replicas {
        *counts.entry(*replica).or_default() += change;
    }
}

/// The key of a name in `collidable`, such as `a_b_c` for `a.b_c`. `None` if the name has neither `.` nor `_`.
fn unified_name(name: &str) -> Option<String> {
    name.contains(['.', '_']).then(|| name.replace('.', "_"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::wire::messages::metadata_records::{
        PartitionChangeRecord, PartitionRecord, RemoveTopicRecord, TopicRecord,
    };

    fn image_with_a_topic() -> MetadataImage {
        let mut image = MetadataImage::default();
        let id = Uuid([7; 16]);
        image.replay(0, &TopicRecord { name: "orders".into(), topic_id: id, ..Default::default() }.into());
        let partition = PartitionRecord {
            partition_id: 0,
            topic_id: id,
            replicas: vec![1],
            isr: vec![1],
            leader: 1,
            leader_epoch: 0,
            partition_epoch: 0,
            ..Default::default()
        };
        image.replay(1, &partition.into());
        image
    }

    #[test]
    fn setting_the_same_leader_bumps_the_leader_epoch() {
        let mut image = image_with_a_topic();
        let id = Uuid([7; 16]);
        let change = PartitionChangeRecord { partition_id: 0, topic_id: id, leader: 1, ..Default::default() };
        image.replay(2, &change.into());
        let change = PartitionChangeRecord { partition_id: 0, topic_id: id, ..Default::default() };
        image.replay(3, &change.into());
        let partition = image.partition(id, 0).expect("created");
        assert_eq!((partition.leader_epoch, partition.partition_epoch), (1, 2));
        assert_eq!(image.end_offset, 4);
    }

    #[test]
    fn removing_a_topic_removes_its_name_and_configs() {
        let mut image = image_with_a_topic();
        let config = ConfigRecord {
            resource_type: TOPIC_RESOURCE,
            resource_name: "orders".into(),
            name: "retention.ms".into(),
            value: Some("1".into()),
            ..Default::default()
        };
        image.replay(2, &config.into());
        let change = image.replay(3, &RemoveTopicRecord { topic_id: Uuid([7; 16]), ..Default::default() }.into());
        assert_eq!(change, Change::TopicRemoved { topic_id: Uuid([7; 16]), name: "orders".into() });
        assert!(image.topic("orders").is_none());
        assert!(image.configs.is_empty());
    }

    #[test]
    fn record_encoding_round_trips() {
        let record: MetadataRecord =
            TopicRecord { name: "a".into(), topic_id: Uuid([1; 16]), ..Default::default() }.into();
        let bytes = record.encode(MetadataVersion::LATEST).expect("valid");
        assert_eq!(MetadataRecord::decode(&bytes), Ok(record));
        // Frame version 1, type 2, version 0, as in Kafka's metadata log.
        assert_eq!(&bytes[..3], [1, 2, 0]);
    }
}
