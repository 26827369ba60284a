//! DeleteTopics and CreatePartitions (`ControllerApis`, `ReplicationControlManager`).

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::metadata::MetadataRecord;
use crate::protocol::config::broker_key;
use crate::protocol::wire::messages::create_partitions::{
    CreatePartitionsRequest, CreatePartitionsResponse, CreatePartitionsTopic, CreatePartitionsTopicResult,
};
use crate::protocol::wire::messages::delete_topics::{DeletableTopicResult, DeleteTopicsRequest, DeleteTopicsResponse};
use crate::protocol::wire::messages::metadata_records::RemoveTopicRecord;
use crate::protocol::wire::{ErrorCode, Uuid};

use super::replica_limit::ReplicaLimit;
use super::requests::ApiError;
use super::topics::{ALL_FENCED, TopicControl};

/// The most records that one request may produce (`QuorumController.MAX_RECORDS_PER_USER_OP`).
const RECORDS_PER_REQUEST_MAX: usize = 10_000;
const UNKNOWN_NAME: &str = "This server does not host this topic-partition.";
const UNKNOWN_ID: &str = "This server does not host this topic ID.";
/// The first version of DeleteTopics that supports TOPIC_DELETION_DISABLED.
const FIRST_WITH_DISABLED: i16 = 3;

/// The names or ids of a request, split into unique and duplicated ones.
#[derive(Debug)]
struct Occurrences<T> {
    unique: BTreeSet<T>,
    duplicates: BTreeSet<T>,
}

impl<T: Ord + Clone> Occurrences<T> {
    fn new() -> Occurrences<T> {
        Occurrences { unique: BTreeSet::new(), duplicates: BTreeSet::new() }
    }

    fn add(&mut self, item: T) {
        let is_repeated = self.duplicates.contains(&item) || self.unique.contains(&item);
        if is_repeated {
            self.unique.remove(&item);
            self.duplicates.insert(item);
        } else {
            self.unique.insert(item);
        }
    }
}

/// A topic that DeleteTopics refers to. A valid reference has either a name or a nonzero id.
#[derive(Clone, Copy)]
struct TopicReference<'a> {
    name: Option<&'a str>,
    id: Uuid,
}

fn topic_references(request: &DeleteTopicsRequest) -> Vec<TopicReference<'_>> {
    let by_name = request
        .topic_names
        .iter()
        .map(|name| TopicReference { name: Some(name), id: Uuid::ZERO });
    let by_name_or_id = request
        .topics
        .iter()
        .map(|topic| TopicReference { name: topic.name.as_deref(), id: topic.topic_id });
    by_name.chain(by_name_or_id).collect()
}

/// The results of a DeleteTopics request so far.
#[derive(Default)]
struct DeletionResults(Vec<DeletableTopicResult>);

impl DeletionResults {
    fn add(&mut self, name: Option<&str>, id: Uuid, error: ErrorCode, text: Option<&str>) {
        self.0.push(DeletableTopicResult {
            name: name.map(str::to_string),
            topic_id: id,
            error_code: error.0,
            error_message: text.map(str::to_string),
            ..Default::default()
        });
    }

    fn add_invalid(&mut self, name: Option<&str>, id: Uuid, text: &str) {
        self.add(name, id, ErrorCode::INVALID_REQUEST, Some(text));
    }

    fn into_response(self) -> DeleteTopicsResponse {
        DeleteTopicsResponse { responses: self.0, ..Default::default() }
    }
}

impl TopicControl<'_> {
    /// Returns the response and the records to commit before it. Kafka shuffles the results, so their order is
    /// unspecified.
    pub(crate) fn delete(
        &mut self,
        request: &DeleteTopicsRequest,
        version: i16,
    ) -> (DeleteTopicsResponse, Vec<MetadataRecord>) {
        let mut results = DeletionResults::default();
        let requested = topic_references(request);

        if !self.config.get(broker_key!("delete.topic.enable" as bool)) {
            let (error, text) = if version < FIRST_WITH_DISABLED {
                (ErrorCode::INVALID_REQUEST, "This version does not support topic deletion.")
            } else {
                (ErrorCode::TOPIC_DELETION_DISABLED, "Topic deletion is disabled.")
            };
            for TopicReference { name, id } in requested {
                results.add(name, id, error, Some(text));
            }
            return (results.into_response(), Vec::new());
        }

        let mut records: Vec<MetadataRecord> = Vec::new();
        for (topic_id, name) in self.resolve_topics(requested, &mut results) {
            results.add(Some(name), topic_id, ErrorCode::NONE, None);
            records.push(RemoveTopicRecord { topic_id, ..Default::default() }.into());
        }
        (results.into_response(), records)
    }

    /// Returns the names of the topics to delete, by id. Each reference that is malformed, repeated or unknown gets an
    /// error in `results` instead.
    fn resolve_topics(
        &self,
        requested: Vec<TopicReference<'_>>,
        results: &mut DeletionResults,
    ) -> BTreeMap<Uuid, &str> {
        let mut names = Occurrences::new();
        let mut ids = Occurrences::new();
        for TopicReference { name, id } in requested {
            match name {
                None if id.is_zero() => results.add_invalid(None, id, "Neither topic name nor id were specified."),
                None => ids.add(id),
                Some(name) if id.is_zero() => names.add(name),
                Some(_) => results.add_invalid(name, id, "You may not specify both topic name and topic id."),
            }
        }
        for name in &names.duplicates {
            results.add_invalid(Some(name), Uuid::ZERO, "Duplicate topic name.");
        }
        for id in &ids.duplicates {
            results.add_invalid(None, *id, "Duplicate topic id.");
        }

        let mut to_delete: BTreeMap<Uuid, &str> = BTreeMap::new();
        for id in &ids.unique {
            match self.image.topic_by_id(*id) {
                Some(topic) => {
                    to_delete.insert(*id, &topic.name);
                }
                None => results.add(None, *id, ErrorCode::UNKNOWN_TOPIC_ID, Some(UNKNOWN_ID)),
            }
        }
        for name in &names.unique {
            let Some(topic) = self.image.topic(name) else {
                results.add(Some(name), Uuid::ZERO, ErrorCode::UNKNOWN_TOPIC_OR_PARTITION, Some(UNKNOWN_NAME));
                continue;
            };
            // The request refers to this topic both by name and by id. That is an error, and the topic is not deleted.
            if ids.duplicates.contains(&topic.id) || to_delete.contains_key(&topic.id) {
                to_delete.remove(&topic.id);
                let text = "The provided topic name maps to an ID that was already supplied.";
                results.add_invalid(Some(name), topic.id, text);
            } else {
                to_delete.insert(topic.id, &topic.name);
            }
        }

        to_delete
    }

    /// Returns the response and the records to commit before it.
    pub(crate) fn create_partitions(
        &mut self,
        request: &CreatePartitionsRequest,
    ) -> (CreatePartitionsResponse, Vec<MetadataRecord>) {
        let mut records = Vec::new();
        let result = |name: &str, error: ErrorCode, error_message: Option<String>| CreatePartitionsTopicResult {
            name: name.to_string(),
            error_code: error.0,
            error_message,
            ..Default::default()
        };

        let mut limit = ReplicaLimit::new(self.image, self.config);
        let mut given = Occurrences::new();
        for topic in &request.topics {
            given.add(topic.name.as_str());
        }

        let mut results: Vec<CreatePartitionsTopicResult> = Vec::new();
        for name in &given.duplicates {
            results.push(result(name, ErrorCode::INVALID_REQUEST, Some("Duplicate topic name.".to_string())));
        }

        for topic in &request.topics {
            if !given.unique.contains(topic.name.as_str()) {
                continue;
            }
            results.push(match self.add_partitions(topic, records.len(), &mut limit) {
                Ok(more) => {
                    records.extend(more);
                    result(&topic.name, ErrorCode::NONE, None)
                }
                Err((error, text)) => result(&topic.name, error, text),
            });
        }

        if request.validate_only {
            records.clear();
        }
        (CreatePartitionsResponse { results, ..Default::default() }, records)
    }

    /// Validates the new partitions of one topic, and returns their records. `records_so_far` counts the records for
    /// the earlier topics of the request.
    fn add_partitions(
        &mut self,
        requested: &CreatePartitionsTopic,
        records_so_far: usize,
        limit: &mut ReplicaLimit,
    ) -> Result<Vec<MetadataRecord>, ApiError> {
        let refuse = |error: ErrorCode, text: String| Err((error, Some(text)));
        let Some(topic) = self.image.topic(&requested.name) else {
            return Err((ErrorCode::UNKNOWN_TOPIC_OR_PARTITION, None));
        };

        let topic_id = topic.id;
        let existing = topic.partitions.len() as i32;
        let factor = topic
            .partitions
            .values()
            .next()
            .map_or(1, |partition| partition.replicas.len());
        if requested.count == existing {
            return refuse(ErrorCode::INVALID_PARTITIONS, format!("Topic already has {existing} partition(s)."));
        }
        if requested.count < existing {
            return refuse(
                ErrorCode::INVALID_PARTITIONS,
                format!(
                    "The topic {} currently has {existing} partition(s); {} would not be an increase.",
                    requested.name, requested.count
                ),
            );
        }

        let additional = requested.count - existing;
        if let Some(given) = &requested.assignments
            && given.len() as i32 != additional
        {
            return refuse(
                ErrorCode::INVALID_REPLICA_ASSIGNMENT,
                format!(
                    "Attempted to add {additional} additional partition(s), but only {} assignment(s) were \
                     specified.",
                    given.len()
                ),
            );
        }
        // Kafka's bounded record list overflows here, and that error has no message for clients.
        if records_so_far + additional as usize > RECORDS_PER_REQUEST_MAX {
            return Err((ErrorCode::UNKNOWN_SERVER_ERROR, None));
        }

        let assignments = match &requested.assignments {
            Some(given) => {
                for (index, assignment) in (existing..).zip(given) {
                    self.check_new_replicas(index, &assignment.broker_ids, Some(factor))
                        .map_err(|(error, text)| (error, Some(text)))?;
                }
                given.iter().map(|assignment| assignment.broker_ids.clone()).collect()
            }
            None => self
                .place(additional, i16::try_from(factor).unwrap_or(i16::MAX))
                .map_err(|text| (ErrorCode::INVALID_REPLICATION_FACTOR, Some(text)))?,
        };

        if !assignments.iter().all(|replicas| self.has_active_replica(replicas)) {
            return refuse(
                ErrorCode::INVALID_REPLICATION_FACTOR,
                format!("Unable to replicate the partition {factor} time(s): {ALL_FENCED}"),
            );
        }
        limit.add(&assignments).map_err(|(error, text)| (error, Some(text)))?;

        let record = |(index, replicas)| self.partition_record(topic_id, index, replicas).into();
        Ok((existing..).zip(assignments).map(record).collect())
    }
}
