//! Builds the contents of a snapshot: the minimal records that reproduce the metadata (`MetadataImage.write`).
//!
//! The input is the records of the previous snapshot and of the log after it, in order. Most of them are replayed into
//! a [`MetadataImage`], which is then written back as records. Broker registrations, credentials, delegation tokens and
//! ACLs are kept as records instead, because the image omits some or all of their fields.

use crate::basics::ordered::BTreeMap;
use crate::protocol::wire::messages::metadata_records::{
    BrokerRegistrationChangeRecord, ClientQuotaRecord, ConfigRecord, FeatureLevelRecord, PartitionRecord,
    ProducerIdsRecord, QuotaEntityData, RegisterBrokerRecord, TopicRecord, UserScramCredentialRecord,
};

use super::MetadataVersion;
use super::features::METADATA_VERSION;
use super::image::{MetadataImage, TopicImage};
use super::record::MetadataRecord;
use super::registration::{FENCE, PartitionRegistration, UNFENCE};

#[derive(Debug, Clone, Default)]
pub(crate) struct SnapshotBuilder {
    image: MetadataImage,
    brokers: BTreeMap<i32, RegisterBrokerRecord>,
    /// The SCRAM credentials, by mechanism and user.
    credentials: BTreeMap<(i8, String), UserScramCredentialRecord>,
    /// The records of delegation tokens and ACLs, by id. steplog does not use them, but keeps them for Apache Kafka.
    unused: BTreeMap<(UnusedKind, String), MetadataRecord>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum UnusedKind {
    Acl,
    DelegationToken,
}

impl SnapshotBuilder {
    pub(crate) fn add(&mut self, offset: i64, record: &MetadataRecord) {
        match record {
            MetadataRecord::RegisterBroker(record) => {
                self.brokers.insert(record.broker_id, record.clone());
            }
            MetadataRecord::UnregisterBroker(record) => {
                self.brokers.remove(&record.broker_id);
            }
            MetadataRecord::FenceBroker(record) => self.set_fenced(record.id, true),
            MetadataRecord::UnfenceBroker(record) => self.set_fenced(record.id, false),
            MetadataRecord::BrokerRegistrationChange(record) => self.change_broker(record),
            MetadataRecord::UserScramCredential(record) => {
                self.credentials
                    .insert((record.mechanism, record.name.clone()), record.clone());
            }
            MetadataRecord::RemoveUserScramCredential(record) => {
                self.credentials.remove(&(record.mechanism, record.name.clone()));
            }
            MetadataRecord::DelegationToken(token) => {
                self.unused
                    .insert((UnusedKind::DelegationToken, token.token_id.clone()), record.clone());
            }
            MetadataRecord::RemoveDelegationToken(token) => {
                self.unused
                    .remove(&(UnusedKind::DelegationToken, token.token_id.clone()));
            }
            MetadataRecord::AccessControlEntry(acl) => {
                self.unused
                    .insert((UnusedKind::Acl, acl.id.to_string()), record.clone());
            }
            MetadataRecord::RemoveAccessControlEntry(acl) => {
                self.unused.remove(&(UnusedKind::Acl, acl.id.to_string()));
            }
            other => {
                self.image.replay(offset, other);
            }
        }
    }

    fn set_fenced(&mut self, broker_id: i32, fenced: bool) {
        if let Some(broker) = self.brokers.get_mut(&broker_id) {
            broker.fenced = fenced;
        }
    }

    fn change_broker(&mut self, record: &BrokerRegistrationChangeRecord) {
        let Some(broker) = self.brokers.get_mut(&record.broker_id) else { return };
        match record.fenced {
            FENCE => broker.fenced = true,
            UNFENCE => broker.fenced = false,
            _ => {}
        }

        // The record's field is 1 to enter controlled shutdown, and 0 for no change.
        broker.in_controlled_shutdown |= record.in_controlled_shutdown == 1;
        // An empty list means that the directories are unchanged.
        if !record.log_dirs.is_empty() {
            broker.log_dirs = record.log_dirs.clone();
        }
        if record.cordoned_log_dirs.is_some() {
            broker.cordoned_log_dirs = record.cordoned_log_dirs.clone();
        }
    }

    pub(crate) fn metadata_version(&self) -> MetadataVersion {
        self.image.metadata_version()
    }

    /// The records of the snapshot, in the order in which they are written.
    pub(crate) fn into_records(self) -> Vec<MetadataRecord> {
        let SnapshotBuilder { image, brokers, credentials, unused } = self;
        let mut records = Vec::new();

        add_features(&image, &mut records);
        records.extend(brokers.into_values().map(MetadataRecord::from));
        records.extend(image.controllers.values().cloned().map(MetadataRecord::from));
        for topic in image.topics.values() {
            add_topic(topic, &mut records);
        }
        add_configs(&image, &mut records);
        add_quotas(&image, &mut records);

        if image.next_producer_id > 0 {
            let next_producer_id = image.next_producer_id;
            records.push(ProducerIdsRecord { broker_id: -1, next_producer_id, ..Default::default() }.into());
        }

        records.extend(credentials.into_values().map(MetadataRecord::from));
        records.extend(unused.into_values());

        let version = image.metadata_version();
        records
            .into_iter()
            .filter_map(|record| record.restricted_to(version))
            .collect()
    }
}

fn add_features(image: &MetadataImage, records: &mut Vec<MetadataRecord>) {
    // `metadata.version` comes first, because it determines which records may follow.
    let (metadata_version, others): (Vec<_>, Vec<_>) =
        image.features.iter().partition(|(name, _)| *name == METADATA_VERSION);
    for (name, level) in metadata_version.into_iter().chain(others) {
        records.push(FeatureLevelRecord { name: name.clone(), feature_level: *level, ..Default::default() }.into());
    }
}

fn add_configs(image: &MetadataImage, records: &mut Vec<MetadataRecord>) {
    for ((resource_type, resource_name), configs) in &image.configs {
        for (name, value) in configs {
            let record = ConfigRecord {
                resource_type: *resource_type,
                resource_name: resource_name.clone(),
                name: name.clone(),
                value: Some(value.clone()),
                ..Default::default()
            };
            records.push(record.into());
        }
    }
}

fn add_quotas(image: &MetadataImage, records: &mut Vec<MetadataRecord>) {
    let entity_part = |(entity_type, entity_name): (&String, &Option<String>)| QuotaEntityData {
        entity_type: entity_type.clone(),
        entity_name: entity_name.clone(),
        ..Default::default()
    };

    for (entity, quotas) in &image.client_quotas {
        for (key, value_bits) in quotas {
            let record = ClientQuotaRecord {
                entity: entity.iter().map(entity_part).collect(),
                key: key.clone(),
                value: f64::from_bits(*value_bits),
                ..Default::default()
            };
            records.push(record.into());
        }
    }
}

fn add_topic(topic: &TopicImage, records: &mut Vec<MetadataRecord>) {
    records.push(TopicRecord { name: topic.name.clone(), topic_id: topic.id, ..Default::default() }.into());
    for (partition_id, partition) in &topic.partitions {
        // Destructure without `..`, so that a new field cannot be omitted.
        let PartitionRegistration {
            replicas,
            adding_replicas,
            removing_replicas,
            isr,
            leader,
            leader_epoch,
            partition_epoch,
            recovery,
            elr,
            last_known_elr,
            directories,
        } = partition.clone();
        let record = PartitionRecord {
            partition_id: *partition_id,
            topic_id: topic.id,
            replicas,
            adding_replicas,
            removing_replicas,
            isr,
            leader,
            leader_recovery_state: recovery as i8,
            leader_epoch,
            partition_epoch,
            directories,
            eligible_leader_replicas: Some(elr).filter(|elr| !elr.is_empty()),
            last_known_elr: Some(last_known_elr).filter(|elr| !elr.is_empty()),
            ..Default::default()
        };
        records.push(record.into());
    }
}

#[cfg(test)]
mod tests {
    use std::io::Read;
    use std::path::Path;

    use bytes::Bytes;

    use super::*;
    use crate::protocol::record::Batches;

    /// The metadata records of a recorded file, with their offsets.
    fn recorded(name: &str) -> Vec<(i64, MetadataRecord)> {
        let path = Path::new(env!("CARGO_MANIFEST_DIR"))
            .join("tests/fixtures/quorum")
            .join(name);
        let mut bytes = Vec::new();
        flate2::read::GzDecoder::new(std::fs::File::open(path).unwrap())
            .read_to_end(&mut bytes)
            .unwrap();
        let batches = Batches::new(bytes.into())
            .map(Result::unwrap)
            .filter(|batch| !batch.is_control_batch());

        let mut records = Vec::new();
        for batch in batches {
            for record in batch.records().unwrap().map(Result::unwrap) {
                let value = Bytes::copy_from_slice(record.value.unwrap());
                records.push((record.offset, MetadataRecord::decode(&value).unwrap()));
            }
        }
        records
    }

    #[test]
    fn snapshot_of_a_log_matches_kafkas_snapshot() {
        const SNAPSHOT_END_OFFSET: i64 = 208;
        let mut builder = SnapshotBuilder::default();
        for (offset, record) in recorded("metadata.log.gz")
            .iter()
            .filter(|(offset, _)| *offset < SNAPSHOT_END_OFFSET)
        {
            builder.add(*offset, record);
        }

        let ours = builder.into_records();
        let kafkas: Vec<MetadataRecord> = recorded("00000000000000000208-0000000004.checkpoint.gz")
            .into_iter()
            .map(|(_, record)| record)
            .collect();
        assert_eq!(ours.first(), kafkas.first(), "metadata.version");

        // Kafka's order of features is that of a hash map.
        let sorted = |mut records: Vec<MetadataRecord>| {
            for record in &mut records {
                if let MetadataRecord::RegisterBroker(broker) = record {
                    broker.features.sort_by_key(|feature| feature.name.clone());
                }
            }
            let mut bytes: Vec<Bytes> = records
                .iter()
                .map(|record| record.encode(MetadataVersion::LATEST).unwrap())
                .collect();
            bytes.sort();
            bytes
        };
        assert_eq!(sorted(ours), sorted(kafkas));
    }
}
