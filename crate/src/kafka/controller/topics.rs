//! CreateTopics (`ReplicationControlManager.createTopics`): validates names, configs and assignments, and produces the
//! records. DeleteTopics and CreatePartitions are in `topic_changes`.
//!
//! An assignment is the list of a partition's replicas. It is manual if the request gives it, and otherwise comes from
//! [`ReplicaPlacer`]. `factor` is the replication factor. A broker is active if it is neither fenced nor in controlled
//! shutdown. [`ReplicaLimit`] counts the replicas that the request's topics add, and refuses a topic with too many.

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::basics::sorting::SharedSort;
use crate::kafka::metadata::{MetadataImage, MetadataRecord, NO_LEADER, TOPIC_RESOURCE};
use crate::kafka::raft::METADATA_TOPIC;
use crate::protocol::config::{ServerConfig, TopicConfigs};
use crate::protocol::node::Rng;
use crate::protocol::wire::messages::create_topics::{
    CreatableTopic, CreatableTopicConfigs, CreatableTopicResult, CreateTopicsRequest, CreateTopicsResponse,
};
use crate::protocol::wire::messages::metadata_records::{PartitionRecord, TopicRecord};
use crate::protocol::wire::{ErrorCode, Uuid};

use super::configs::{ConfigControl, Resource};
use super::placement::{ReplicaPlacer, usable_brokers};
use super::replica_limit::ReplicaLimit;

/// The longest topic name (`org.apache.kafka.common.internals.Topic.MAX_NAME_LENGTH`).
const TOPIC_NAME_LENGTH_MAX: usize = 249;
pub(super) const ALL_FENCED: &str = "All brokers are currently fenced or in controlled shutdown.";
/// A request for more partitions than this is refused as a whole (`MAX_PARTITIONS_PER_BATCH`).
const PARTITIONS_PER_REQUEST_MAX: i64 = 10_000;
/// The first version of CreateTopics whose response has the topic's configs.
const FIRST_VERSION_WITH_CONFIGS: i16 = 5;
/// The partition count or replication factor with which a request asks for the broker's default.
const USE_DEFAULT: i32 = -1;

/// A topic's error code and Kafka's message.
pub(super) type Refusal = (ErrorCode, String);

/// Validates a topic name. The error is Kafka's message (`Topic.validate`).
pub(crate) fn check_topic_name(name: &str) -> Result<(), String> {
    let invalid = |why: String| Err(format!("Topic name is invalid: {why}"));
    let legal = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-');
    if name.is_empty() {
        invalid("the empty string is not allowed".to_string())
    } else if name == "." || name == ".." {
        invalid(format!("'{name}' is not allowed"))
    } else if name.len() > TOPIC_NAME_LENGTH_MAX {
        invalid(format!("the length of '{name}' is longer than the max allowed length {TOPIC_NAME_LENGTH_MAX}"))
    } else if !name.chars().all(legal) {
        invalid(format!("'{name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'"))
    } else {
        Ok(())
    }
}

/// The state that topic changes are computed from.
pub(crate) struct TopicControl<'a> {
    pub image: &'a MetadataImage,
    pub config: &'a ServerConfig,
    pub rng: &'a mut Rng,
}

impl TopicControl<'_> {
    /// Returns the response and the records to commit before it.
    pub(crate) fn create(
        &mut self,
        request: &CreateTopicsRequest,
        version: i16,
    ) -> (CreateTopicsResponse, Vec<MetadataRecord>) {
        let mut records = Vec::new();
        let too_many = self.too_many_partitions(request);
        let mut limit = ReplicaLimit::new(self.image, self.config);
        let mut default_configs = None;
        let duplicates = duplicate_names(request);

        let mut topics: Vec<CreatableTopicResult> = Vec::new();
        for topic in &request.topics {
            // These topics get their error results after the loop.
            if duplicates.contains(topic.name.as_str()) || topic.name == METADATA_TOPIC {
                continue;
            }
            let created = match &too_many {
                Some(refusal) => Err(refusal.clone()),
                None => self.create_topic(topic, version, &mut limit, &mut default_configs),
            };
            topics.push(match created {
                Ok((result, more)) => {
                    records.extend(more);
                    result
                }
                Err((error, message)) => refused(&topic.name, error, message),
            });
        }

        let invalid = |name: &str, text: &str| refused(name, ErrorCode::INVALID_REQUEST, text.to_string());
        topics.extend(duplicates.iter().map(|name| invalid(name, "Duplicate topic name.")));
        let asks_for_metadata = request.topics.iter().any(|topic| topic.name == METADATA_TOPIC);
        if asks_for_metadata && !duplicates.contains(METADATA_TOPIC) {
            let text = "Creation of internal topic __cluster_metadata is prohibited.";
            topics.push(invalid(METADATA_TOPIC, text));
        }

        if request.validate_only {
            records.clear();
        }
        (CreateTopicsResponse { topics, ..Default::default() }, records)
    }

    fn too_many_partitions(&self, request: &CreateTopicsRequest) -> Option<Refusal> {
        let partitions = |topic: &CreatableTopic| {
            if !topic.assignments.is_empty() {
                topic.assignments.len() as i64
            } else if topic.num_partitions == USE_DEFAULT {
                i64::from(self.config.num_partitions)
            } else {
                i64::from(topic.num_partitions.max(0))
            }
        };
        let total: i64 = request.topics.iter().map(partitions).sum();
        let text = "Excessively large number of partitions per request.";
        (total > PARTITIONS_PER_REQUEST_MAX).then(|| (ErrorCode::POLICY_VIOLATION, text.to_string()))
    }

    /// Validates one topic, and returns its result and records. `default_configs` caches the described configs of a
    /// topic without overrides.
    fn create_topic(
        &mut self,
        topic: &CreatableTopic,
        version: i16,
        limit: &mut ReplicaLimit,
        default_configs: &mut Option<Vec<CreatableTopicConfigs>>,
    ) -> Result<(CreatableTopicResult, Vec<MetadataRecord>), Refusal> {
        let name = topic.name.as_str();
        check_topic_name(name).map_err(|text| (ErrorCode::INVALID_TOPIC_EXCEPTION, text))?;
        if self.image.topic_ids.contains_key(name) {
            return Err((ErrorCode::TOPIC_ALREADY_EXISTS, format!("Topic '{name}' already exists.")));
        }
        self.check_collision(name)?;

        let (overrides, config_records) = self.checked_configs(topic)?;
        let assignments = self.assignments(topic)?;
        limit.add(&assignments)?;

        let topic_id = self.random_topic_id();
        let replication_factor = assignments.first().map_or(-1, |replicas| replicas.len() as i16);
        let described = if version < FIRST_VERSION_WITH_CONFIGS {
            Vec::new()
        } else if overrides.is_empty() {
            default_configs
                .get_or_insert_with(|| self.described_configs(&overrides))
                .clone()
        } else {
            self.described_configs(&overrides)
        };

        let result = CreatableTopicResult {
            name: name.to_string(),
            topic_id,
            num_partitions: assignments.len() as i32,
            replication_factor,
            configs: Some(described),
            ..Default::default()
        };

        let mut records: Vec<MetadataRecord> =
            vec![TopicRecord { name: name.to_string(), topic_id, ..Default::default() }.into()];
        records.extend(config_records);
        for (partition_id, replicas) in (0..).zip(assignments) {
            records.push(self.partition_record(topic_id, partition_id, replicas).into());
        }
        Ok((result, records))
    }

    /// Rejects a name that differs from an existing one only in `.` and `_`, because the two would share metric names.
    fn check_collision(&self, name: &str) -> Result<(), Refusal> {
        match self.image.topic_colliding_with(name) {
            Some(existing) => Err((
                ErrorCode::INVALID_TOPIC_EXCEPTION,
                format!("Topic '{name}' collides with existing topic: {existing}"),
            )),
            None => Ok(()),
        }
    }

    /// The replicas of each partition, the leader first.
    fn assignments(&mut self, topic: &CreatableTopic) -> Result<Vec<Vec<i32>>, Refusal> {
        if !topic.assignments.is_empty() {
            return self.manual_assignments(topic);
        }
        if i32::from(topic.replication_factor) < USE_DEFAULT || topic.replication_factor == 0 {
            return Err((
                ErrorCode::INVALID_REPLICATION_FACTOR,
                "Replication factor must be larger than 0, or -1 to use the default value.".to_string(),
            ));
        }
        if topic.num_partitions < USE_DEFAULT || topic.num_partitions == 0 {
            return Err((
                ErrorCode::INVALID_PARTITIONS,
                "Number of partitions was set to an invalid non-positive value.".to_string(),
            ));
        }

        let partitions = match topic.num_partitions {
            USE_DEFAULT => self.config.num_partitions,
            count => count,
        };
        let factor = match topic.replication_factor {
            factor if i32::from(factor) == USE_DEFAULT => self.config.default_replication_factor,
            factor => factor,
        };
        let unable = |why: String| {
            (
                ErrorCode::INVALID_REPLICATION_FACTOR,
                format!("Unable to replicate the partition {factor} time(s): {why}"),
            )
        };

        let assignments = self.place(partitions, factor).map_err(unable)?;
        if !assignments.iter().all(|replicas| self.has_active_replica(replicas)) {
            return Err(unable(ALL_FENCED.to_string()));
        }
        Ok(assignments)
    }

    pub(super) fn has_active_replica(&self, replicas: &[i32]) -> bool {
        replicas.iter().any(|replica| self.image.is_active(*replica))
    }

    /// Assigns replicas for `partitions` new partitions.
    pub(super) fn place(&mut self, partitions: i32, factor: i16) -> Result<Vec<Vec<i32>>, String> {
        let mut draw = |bound| self.rng.below(bound);
        let mut placer = ReplicaPlacer::new(usable_brokers(self.image), &mut draw);
        (0..partitions).map(|_| placer.place(factor, &mut draw)).collect()
    }

    fn manual_assignments(&self, topic: &CreatableTopic) -> Result<Vec<Vec<i32>>, Refusal> {
        let invalid_request = |text: &str| Err((ErrorCode::INVALID_REQUEST, text.to_string()));
        let invalid_assignment = |text: String| Err((ErrorCode::INVALID_REPLICA_ASSIGNMENT, text));
        if i32::from(topic.replication_factor) != USE_DEFAULT {
            return invalid_request(
                "A manual partition assignment was specified, but replication factor was not set to -1.",
            );
        }
        if topic.num_partitions != USE_DEFAULT {
            return invalid_request(
                "A manual partition assignment was specified, but numPartitions was not set to -1.",
            );
        }

        let mut partitions: BTreeMap<i32, Vec<i32>> = BTreeMap::new();
        // Each partition must have as many replicas as the one before it.
        let mut factor = None;
        for given in &topic.assignments {
            let index = given.partition_index;
            if partitions.contains_key(&index) {
                return invalid_assignment(format!(
                    "Found multiple manual partition assignments for partition {index}"
                ));
            }
            self.check_new_replicas(index, &given.broker_ids, factor)?;
            factor = Some(given.broker_ids.len());
            partitions.insert(index, given.broker_ids.clone());
        }

        let is_consecutive = (0..)
            .zip(partitions.keys())
            .all(|(expected, index)| expected == *index);
        if !is_consecutive {
            return invalid_assignment("partitions should be a consecutive 0-based integer sequence".to_string());
        }
        Ok(partitions.into_values().collect())
    }

    /// Validates the manual assignment of a new partition, which needs an active replica to lead it.
    pub(super) fn check_new_replicas(
        &self,
        index: i32,
        replicas: &[i32],
        factor: Option<usize>,
    ) -> Result<(), Refusal> {
        check_manual_replicas(self.image, replicas, factor)?;
        if self.has_active_replica(replicas) {
            return Ok(());
        }

        let text = format!(
            "All brokers specified in the manual partition assignment for partition {index} are fenced or in \
             controlled shutdown."
        );
        Err((ErrorCode::INVALID_REPLICA_ASSIGNMENT, text))
    }

    pub(super) fn partition_record(&self, topic_id: Uuid, partition_id: i32, replicas: Vec<i32>) -> PartitionRecord {
        let isr: Vec<i32> = replicas
            .iter()
            .copied()
            .filter(|replica| self.image.is_active(*replica))
            .collect();
        PartitionRecord {
            partition_id,
            topic_id,
            directories: replicas
                .iter()
                .map(|replica| self.image.default_directory(*replica))
                .collect(),
            leader: isr.first().copied().unwrap_or(NO_LEADER),
            isr,
            replicas,
            leader_epoch: 0,
            partition_epoch: 0,
            ..Default::default()
        }
    }

    /// Every config of a topic with these overrides, as the response lists them.
    fn described_configs(&self, overrides: &BTreeMap<String, String>) -> Vec<CreatableTopicConfigs> {
        let layers = TopicConfigs { topic: Some(overrides), broker: self.image.broker_configs(self.config) };
        let described = layers.all().map(|(name, value, source)| CreatableTopicConfigs {
            name: name.to_string(),
            value: Some(value),
            config_source: source as i8,
            ..Default::default()
        });
        described.collect()
    }

    /// Validates the topic's config overrides and returns them with their records.
    fn checked_configs(
        &self,
        topic: &CreatableTopic,
    ) -> Result<(BTreeMap<String, String>, Vec<MetadataRecord>), Refusal> {
        if topic.configs.is_empty() {
            return Ok(Default::default());
        }

        let nulls = topic.configs.iter().filter(|config| config.value.is_none());
        let nulls: Vec<&str> = nulls.map(|config| config.name.as_str()).collect();
        if !nulls.is_empty() {
            let text = format!("Null value not supported for topic configs: {}", nulls.join(","));
            return Err((ErrorCode::INVALID_CONFIG, text));
        }
        let overrides = topic
            .configs
            .iter()
            .filter_map(|config| Some((config.name.clone(), config.value.clone()?)));
        let overrides: BTreeMap<String, String> = overrides.collect();

        let control = ConfigControl { image: self.image, server: self.config };
        let resource = Resource { kind: TOPIC_RESOURCE, name: &topic.name };
        let changes = overrides
            .iter()
            .map(|(name, value)| (name.clone(), Some(value.clone())));
        let records = control
            .records_for(resource, changes.collect())
            .map_err(|(error, text)| (error, text.unwrap_or_default()))?;
        Ok((overrides, records))
    }

    /// Draws random bytes until they form a valid id.
    fn random_topic_id(&mut self) -> Uuid {
        loop {
            if let Some(id) = Uuid::from_random(self.rng.bytes16()) {
                return crate::kafka::metadata::with_cleanup_marker(id);
            }
        }
    }
}

/// Validates a manual assignment (`validateManualPartitionAssignment`). `factor` is the required number of replicas.
pub(super) fn check_manual_replicas(
    image: &MetadataImage,
    replicas: &[i32],
    factor: Option<usize>,
) -> Result<(), Refusal> {
    let invalid_assignment = |text: String| Err((ErrorCode::INVALID_REPLICA_ASSIGNMENT, text));
    if replicas.is_empty() {
        return invalid_assignment("The manual partition assignment includes an empty replica list.".to_string());
    }

    let mut sorted = replicas.to_vec();
    sorted.shared_sort();
    for (index, replica) in sorted.iter().enumerate() {
        if !image.brokers.contains_key(replica) {
            return invalid_assignment(format!(
                "The manual partition assignment includes broker {replica}, but no such broker is registered."
            ));
        }
        if sorted.get(index + 1) == Some(replica) {
            return invalid_assignment(format!(
                "The manual partition assignment includes the broker {replica} more than once."
            ));
        }
    }

    match factor {
        Some(factor) if factor != replicas.len() => invalid_assignment(format!(
            "The manual partition assignment includes a partition with {} replica(s), but this is not consistent \
             with previous partitions, which have {factor} replica(s).",
            replicas.len()
        )),
        _ => Ok(()),
    }
}

fn duplicate_names(request: &CreateTopicsRequest) -> BTreeSet<&str> {
    let mut seen = BTreeSet::new();
    let mut duplicates = BTreeSet::new();
    for topic in &request.topics {
        let is_first = seen.insert(topic.name.as_str());
        if !is_first {
            duplicates.insert(topic.name.as_str());
        }
    }
    duplicates
}

fn refused(name: &str, error: ErrorCode, message: String) -> CreatableTopicResult {
    CreatableTopicResult {
        name: name.to_string(),
        error_code: error.0,
        error_message: Some(message),
        ..Default::default()
    }
}
