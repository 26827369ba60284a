//! AlterPartitionReassignments and ListPartitionReassignments (`ReplicationControlManager`, KIP-455, KIP-860).

use crate::kafka::metadata::{MetadataImage, MetadataRecord, PartitionRegistration, TopicImage};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::reassignments::{
    AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse, ListPartitionReassignmentsRequest,
    ListPartitionReassignmentsResponse, OngoingPartitionReassignment, OngoingTopicReassignment, ReassignablePartition,
    ReassignablePartitionResponse, ReassignableTopicResponse,
};

use super::elections::{Election, PartitionChange};
use super::reassignment::Reassignment;
use super::replication::ReplicationControl;
use super::requests::{ApiError, refused};
use super::topics::check_manual_replicas;

impl ReplicationControl<'_> {
    pub(crate) fn alter_partition_reassignments(
        &self,
        body: &AlterPartitionReassignmentsRequest,
        records: &mut Vec<MetadataRecord>,
    ) -> AlterPartitionReassignmentsResponse {
        let mut responses = Vec::with_capacity(body.topics.len());
        for topic in &body.topics {
            let mut partitions = Vec::with_capacity(topic.partitions.len());
            for requested in &topic.partitions {
                let (error, text) = match self.reassign(&topic.name, requested, body.allow_replication_factor_change) {
                    Ok(record) => {
                        records.extend(record);
                        (ErrorCode::NONE, None)
                    }
                    Err(refusal) => refusal,
                };
                partitions.push(ReassignablePartitionResponse {
                    partition_index: requested.partition_index,
                    error_code: error.0,
                    error_message: text,
                    ..Default::default()
                });
            }
            responses.push(ReassignableTopicResponse { name: topic.name.clone(), partitions, ..Default::default() });
        }

        AlterPartitionReassignmentsResponse {
            allow_replication_factor_change: body.allow_replication_factor_change,
            error_message: None,
            responses,
            ..Default::default()
        }
    }

    /// Starts one partition's reassignment to the requested replicas, or cancels it if the request has none. Returns
    /// `None` if nothing changes.
    fn reassign(
        &self,
        topic_name: &str,
        requested: &ReassignablePartition,
        may_change_factor: bool,
    ) -> Result<Option<MetadataRecord>, ApiError> {
        let unknown = |text: String| refused(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION, text);
        let topic = self
            .image
            .topic(topic_name)
            .ok_or_else(|| unknown(format!("Unable to find a topic named {topic_name}.")))?;
        let index = requested.partition_index;
        let partition = topic.partitions.get(&index);
        let partition = partition.ok_or_else(|| unknown(format!("Unable to find partition {topic_name}:{index}.")))?;

        let change = match &requested.replicas {
            None => self.cancelled(topic, index, partition)?,
            Some(target) => {
                check_manual_replicas(self.image, target, None).map_err(|(error, text)| refused(error, text))?;
                // The replication factor does not count the replicas that an earlier reassignment is removing.
                let factor = partition
                    .replicas
                    .len()
                    .saturating_sub(partition.removing_replicas.len());
                if !may_change_factor && factor != target.len() {
                    let text = format!("The replication factor is changed from {factor} to {}", target.len());
                    return Err(refused(ErrorCode::INVALID_REPLICATION_FACTOR, text));
                }

                let mut assignment = Reassignment::between(&partition.replicas, target);
                // If this request adds (or removes) nothing, the list of a reassignment that is in progress is kept.
                if assignment.adding.is_empty() {
                    assignment.adding.clone_from(&partition.adding_replicas);
                }
                if assignment.removing.is_empty() {
                    assignment.removing.clone_from(&partition.removing_replicas);
                }

                let change = self.change(topic, self.leader_rules(topic), index, partition);
                PartitionChange { assignment, election: Election::Online, ..change }
            }
        };
        Ok(change.build().map(MetadataRecord::from))
    }

    /// The change that cancels a reassignment and restores the original replicas.
    fn cancelled<'a>(
        &'a self,
        topic: &TopicImage,
        index: i32,
        partition: &'a PartitionRegistration,
    ) -> Result<PartitionChange<'a>, ApiError> {
        let assignment = Reassignment::of(partition);
        if !assignment.is_in_progress() {
            return Err((ErrorCode::NO_REASSIGNMENT_IN_PROGRESS, None));
        }

        let rules = self.leader_rules(topic);
        let (replicas, target_isr, unclean) = assignment.reverted(&partition.isr);
        if unclean && !rules.unclean {
            let text = format!(
                "Unable to revert partition assignment for {}:{index} because it would require an unclean leader \
                 election.",
                topic.name
            );
            return Err(refused(ErrorCode::INVALID_REPLICA_ASSIGNMENT, text));
        }

        let assignment = Reassignment { replicas, ..Default::default() };
        Ok(PartitionChange { target_isr, assignment, ..self.change(topic, rules, index, partition) })
    }
}

/// Lists the reassignments in progress, for the requested partitions or for all.
pub(crate) fn list_partition_reassignments(
    image: &MetadataImage,
    body: &ListPartitionReassignmentsRequest,
) -> ListPartitionReassignmentsResponse {
    let mut topics = Vec::new();
    match &body.topics {
        None => {
            for topic in image.topics_by_name() {
                topics.push(ongoing_reassignments(topic, &mut topic.partitions.keys().copied()));
            }
        }
        Some(requested_topics) => {
            for requested in requested_topics {
                if let Some(topic) = image.topic(&requested.name) {
                    topics.push(ongoing_reassignments(topic, &mut requested.partition_indexes.iter().copied()));
                }
            }
        }
    }

    topics.retain(|topic| !topic.partitions.is_empty());
    ListPartitionReassignmentsResponse { error_message: None, topics, ..Default::default() }
}

/// The reassignments in progress among the given partitions of a topic.
fn ongoing_reassignments(topic: &TopicImage, indexes: &mut dyn Iterator<Item = i32>) -> OngoingTopicReassignment {
    let mut partitions = Vec::new();
    for index in indexes {
        if let Some(partition) = topic.partitions.get(&index)
            && Reassignment::of(partition).is_in_progress()
        {
            partitions.push(OngoingPartitionReassignment {
                partition_index: index,
                replicas: partition.replicas.clone(),
                adding_replicas: partition.adding_replicas.clone(),
                removing_replicas: partition.removing_replicas.clone(),
                ..Default::default()
            });
        }
    }
    OngoingTopicReassignment { name: topic.name.clone(), partitions, ..Default::default() }
}
