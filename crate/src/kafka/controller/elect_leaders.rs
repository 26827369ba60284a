//! ElectLeaders (`ReplicationControlManager.electLeaders`, KIP-460).

use crate::kafka::metadata::{MetadataRecord, NO_LEADER};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::elect_leaders::{
    ElectLeadersRequest, ElectLeadersResponse, PartitionResult, ReplicaElectionResult,
};

use super::elections::Election;
use super::replication::ReplicationControl;
use super::requests::{ApiError, refused};

/// The election types of the request (`ElectionType`).
const PREFERRED: i8 = 0;
const UNCLEAN: i8 = 1;

impl ReplicationControl<'_> {
    pub(crate) fn elect_leaders(
        &self,
        body: &ElectLeadersRequest,
        records: &mut Vec<MetadataRecord>,
    ) -> ElectLeadersResponse {
        let election = match body.election_type {
            PREFERRED => Election::Preferred,
            UNCLEAN => Election::Unclean,
            other => return unknown_type_response(body, other),
        };

        let mut results = Vec::new();
        match &body.topic_partitions {
            Some(topics) => {
                for topic in topics {
                    results.push(self.elect_in_topic(&topic.topic, &topic.partitions, election, records));
                }
            }
            // A request without topics is for all partitions. Kafka then omits those that need no election.
            None => {
                for topic in self.image.topics_by_name() {
                    let partition_ids: Vec<i32> = topic.partitions.keys().copied().collect();
                    let mut result = self.elect_in_topic(&topic.name, &partition_ids, election, records);
                    result
                        .partition_result
                        .retain(|partition| partition.error_code != ErrorCode::ELECTION_NOT_NEEDED.0);
                    results.push(result);
                }
            }
        }

        ElectLeadersResponse { replica_election_results: results, ..Default::default() }
    }

    /// Runs an election in each of these partitions, and adds the records of the successful ones.
    fn elect_in_topic(
        &self,
        topic: &str,
        partition_ids: &[i32],
        election: Election,
        records: &mut Vec<MetadataRecord>,
    ) -> ReplicaElectionResult {
        let mut partition_result = Vec::new();
        for &partition_id in partition_ids {
            let (error, error_message) = match self.elect_leader(topic, partition_id, election) {
                Ok(record) => {
                    records.push(record);
                    (ErrorCode::NONE, None)
                }
                Err(refusal) => refusal,
            };
            partition_result.push(PartitionResult {
                partition_id,
                error_code: error.0,
                error_message,
                ..Default::default()
            });
        }
        ReplicaElectionResult { topic: topic.to_string(), partition_result, ..Default::default() }
    }

    fn elect_leader(&self, name: &str, partition_id: i32, election: Election) -> Result<MetadataRecord, ApiError> {
        let unknown = |text: String| refused(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION, text);
        let topic = self
            .image
            .topic(name)
            .ok_or_else(|| unknown(format!("No such topic as {name}")))?;
        let partition = topic.partitions.get(&partition_id);
        let partition = partition.ok_or_else(|| unknown(format!("No such partition as {name}-{partition_id}")))?;

        let has_wanted_leader = match election {
            Election::Preferred => partition.has_preferred_leader(),
            Election::Online | Election::Unclean => partition.leader != NO_LEADER,
        };
        if has_wanted_leader {
            return Err(refused(ErrorCode::ELECTION_NOT_NEEDED, "Leader election not needed for topic partition."));
        }

        let record = self.elect(topic, partition_id, partition, election);
        record.map(MetadataRecord::from).ok_or_else(|| match election {
            Election::Preferred => {
                let text = "The preferred leader was not available.";
                refused(ErrorCode::PREFERRED_LEADER_NOT_AVAILABLE, text)
            }
            Election::Online | Election::Unclean => {
                let text = "Eligible topic partition leaders are not available.";
                refused(ErrorCode::ELIGIBLE_LEADERS_NOT_AVAILABLE, text)
            }
        })
    }
}

fn unknown_type_response(body: &ElectLeadersRequest, election_type: i8) -> ElectLeadersResponse {
    let text = format!("Unknown election type {election_type}");
    let topics = body
        .topic_partitions
        .iter()
        .flatten()
        .map(|topic| ReplicaElectionResult {
            topic: topic.topic.clone(),
            partition_result: topic
                .partitions
                .iter()
                .map(|partition_id| PartitionResult {
                    partition_id: *partition_id,
                    error_code: ErrorCode::INVALID_REQUEST.0,
                    error_message: Some(text.clone()),
                    ..Default::default()
                })
                .collect(),
            ..Default::default()
        });
    ElectLeadersResponse {
        error_code: ErrorCode::INVALID_REQUEST.0,
        replica_election_results: topics.collect(),
        ..Default::default()
    }
}
