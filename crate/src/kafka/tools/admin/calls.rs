//! The admin calls that several tools make.

use regex_lite::Regex;

use super::{Admin, ConfigChange, PartitionResults, REQUEST_TIMEOUT_MS, check, requests};
use crate::basics::ordered::BTreeMap;
use crate::kafka::tools::console::{Step, Stop, rethrow};
use crate::protocol::node::pattern::whole_name_regex;
use crate::protocol::node::{ClusterNode, Exception, PartitionReassignment, TopicPartition};
use crate::protocol::wire::messages::administration::log_dirs::{
    DescribeLogDirsRequest, DescribeLogDirsResponse, DescribeLogDirsResult,
};
use crate::protocol::wire::messages::configs::{
    DescribeConfigsResourceResult, DescribeConfigsResponse, IncrementalAlterConfigsResponse,
};
use crate::protocol::wire::messages::describe_cluster::{DescribeClusterRequest, DescribeClusterResponse};
use crate::protocol::wire::messages::list_groups::{ListGroupsRequest, ListGroupsResponse, ListedGroup};
use crate::protocol::wire::messages::list_offsets::ListOffsetsResponse;
use crate::protocol::wire::messages::metadata::{MetadataResponsePartition, MetadataResponseTopic};
use crate::protocol::wire::messages::reassignments::{
    ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse,
};
use crate::protocol::wire::{ErrorCode, Uuid};

pub(crate) type Reassignments = BTreeMap<TopicPartition, PartitionReassignment>;

#[derive(Debug, Clone)]
pub(crate) struct Topic {
    pub name: String,
    pub id: Uuid,
    pub is_internal: bool,
    pub partitions: Vec<MetadataResponsePartition>,
}

impl Topic {
    fn new(topic: MetadataResponseTopic) -> Topic {
        let MetadataResponseTopic { name, topic_id, is_internal, partitions, .. } = topic;
        let by_index: BTreeMap<_, _> = partitions
            .into_iter()
            .map(|entry| (entry.partition_index, entry))
            .collect();
        Topic {
            name: name.unwrap_or_default(),
            id: topic_id,
            is_internal,
            partitions: by_index.into_values().collect(),
        }
    }

    pub(crate) fn topic_partitions(&self) -> impl Iterator<Item = TopicPartition> {
        self.partitions
            .iter()
            .map(|entry| TopicPartition { topic: self.name.clone(), partition: entry.partition_index })
    }
}

/// The value of `--topic`: a regular expression in which a comma separates alternatives.
#[derive(Debug)]
pub(crate) struct TopicFilter(Regex);

impl TopicFilter {
    /// Compiles the pattern. Without one, the filter matches every topic.
    pub(crate) fn new(pattern: Option<&str>) -> Result<TopicFilter, Exception> {
        let pattern = pattern.unwrap_or(".*").replace(',', "|").replace(' ', "");
        let pattern = pattern.trim_matches(['"', '\'']);
        let invalid = |_| Exception::new("RuntimeException", format!("{pattern} is an invalid regex."));
        whole_name_regex(pattern).map(TopicFilter).map_err(invalid)
    }

    pub(crate) fn matches(&self, topic: &str) -> bool {
        self.0.is_match(topic)
    }
}

impl Admin<'_> {
    /// All topics, sorted by name.
    pub(crate) fn list_topics(&mut self) -> Step<Vec<Topic>> {
        self.call("listTopics", |attempt| {
            let topics = attempt.metadata(None)?.topics;
            let by_name: BTreeMap<_, _> = topics
                .into_iter()
                .map(|topic| (topic.name.clone(), Topic::new(topic)))
                .collect();
            Ok(by_name.into_values().collect())
        })
    }

    /// Fails if a topic does not exist.
    pub(crate) fn describe_topics(&mut self, names: &[&str]) -> Step<Vec<Topic>> {
        self.call("describeTopics", |attempt| {
            let mut topics = Vec::new();
            for topic in attempt.metadata(Some(names.iter().copied().collect()))?.topics {
                check(topic.error_code, None)?;
                topics.push(Topic::new(topic));
            }
            Ok(topics)
        })
    }

    pub(crate) fn brokers(&mut self) -> Step<BTreeMap<i32, ClusterNode>> {
        self.call("listNodes", |attempt| attempt.brokers())
    }

    /// The entries of each resource, by name. A broker's own configuration must be requested from that `broker`.
    pub(crate) fn describe_configs(
        &mut self,
        broker: Option<i32>,
        resource_type: i8,
        names: &[String],
        include_synonyms: bool,
    ) -> Step<BTreeMap<String, Vec<DescribeConfigsResourceResult>>> {
        self.call("describeConfigs", |attempt| {
            let request = requests::describe_configs(resource_type, names, include_synonyms);
            let broker = broker.map(|id| attempt.broker(id)).transpose()?;
            let response: DescribeConfigsResponse = attempt.send(broker.as_ref(), request)?;

            let results = response.results.into_iter().map(|result| {
                check(result.error_code, result.error_message.as_deref())?;
                Ok((result.resource_name, result.configs))
            });
            results.collect()
        })
    }

    /// A broker's own configuration must be altered on that `broker`.
    pub(crate) fn alter_configs(
        &mut self,
        broker: Option<i32>,
        resource_type: i8,
        name: &str,
        changes: &[ConfigChange<'_>],
    ) -> Step<()> {
        self.call("incrementalAlterConfigs", |attempt| {
            let value_of_deleted_key = Some("");
            let request = requests::alter_configs(resource_type, name, changes, value_of_deleted_key);
            let broker = broker.map(|id| attempt.broker(id)).transpose()?;
            let response: IncrementalAlterConfigsResponse = attempt.send(broker.as_ref(), request)?;
            response
                .responses
                .iter()
                .try_for_each(|entry| check(entry.error_code, entry.error_message.as_deref()))
        })
    }

    pub(crate) fn describe_cluster(&mut self, include_fenced_brokers: bool) -> Step<DescribeClusterResponse> {
        self.call("listNodes", |attempt| {
            let request = DescribeClusterRequest { include_fenced_brokers, ..Default::default() };
            let response: DescribeClusterResponse = attempt.send(None, request)?;
            check(response.error_code, response.error_message.as_deref())?;
            Ok(response)
        })
    }

    /// A broker's directories with all their logs.
    pub(crate) fn describe_log_dirs(&mut self, broker: i32) -> Step<Vec<DescribeLogDirsResult>> {
        self.call("describeLogDirs", |attempt| {
            let broker = attempt.broker(broker)?;
            let request = DescribeLogDirsRequest { topics: None, ..Default::default() };
            let response: DescribeLogDirsResponse = attempt.send(Some(&broker), request)?;
            check(response.error_code, None)?;
            Ok(response.results)
        })
    }

    /// The ongoing reassignments. There are none if the cluster does not support the request or does not authorize it.
    pub(crate) fn list_reassignments(&mut self) -> Step<Reassignments> {
        self.call("listPartitionReassignments", |attempt| {
            let response = attempt.send_if_supported(None, ListPartitionReassignmentsRequest::default())?;
            let response: ListPartitionReassignmentsResponse = response.unwrap_or_default();
            if ErrorCode(response.error_code) != ErrorCode::CLUSTER_AUTHORIZATION_FAILED {
                check(response.error_code, response.error_message.as_deref())?;
            }
            Ok(requests::ongoing_reassignments(response).into_iter().collect())
        })
    }

    /// The groups of every type on all brokers.
    pub(crate) fn list_groups(&mut self) -> Step<Vec<ListedGroup>> {
        let groups = self.call("findAllBrokers", |attempt| {
            let mut groups = BTreeMap::new();
            for broker in attempt.brokers()?.values() {
                let response: ListGroupsResponse = attempt.send(Some(broker), ListGroupsRequest::default())?;
                check(response.error_code, None)?;
                for group in response.groups {
                    groups.insert(group.group_id.clone(), group);
                }
            }
            Ok(groups.into_values().collect())
        });

        let failure = Exception::new("KafkaException", "Failed to find brokers to send ListGroups".to_owned());
        rethrow(groups, |cause| {
            Stop::Throw(if cause.class == "TimeoutException" { failure.caused_by(cause) } else { cause })
        })
    }

    /// Each partition's offset for a timestamp. It is −1 if no record is as recent as `timestamp`.
    pub(crate) fn list_offsets(
        &mut self,
        partitions: &[TopicPartition],
        timestamp: i64,
    ) -> Step<PartitionResults<i64>> {
        self.call("listOffsets", |attempt| {
            attempt.on_leaders(partitions, |attempt, leader, partitions| {
                let request = requests::list_offsets(partitions, timestamp, REQUEST_TIMEOUT_MS);
                let response: ListOffsetsResponse = attempt.send(Some(leader), request)?;

                let mut results = Vec::new();
                for topic in &response.topics {
                    for entry in &topic.partitions {
                        let partition = TopicPartition { topic: topic.name.clone(), partition: entry.partition_index };
                        results.push((partition, entry.error_code, entry.offset));
                    }
                }
                Ok(results)
            })
        })
    }
}
