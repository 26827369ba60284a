//! The admin calls that several tools make.

use regex_lite::Regex;

use super::{Admin, REQUEST_TIMEOUT_MS, check};
use crate::client::topics::by_topic;
use crate::node::pattern::whole_name_regex;
use crate::node::{ClusterNode, Exception, TopicPartition};
use crate::ordered::BTreeMap;
use crate::tools::console::{Step, Stop, rethrow};
use crate::wire::Uuid;
use crate::wire::messages::configs::{
    DescribeConfigsRequest, DescribeConfigsResource, DescribeConfigsResourceResult, DescribeConfigsResponse,
};
use crate::wire::messages::list_groups::{ListGroupsRequest, ListGroupsResponse, ListedGroup};
use crate::wire::messages::list_offsets::{
    ListOffsetsPartition, ListOffsetsRequest, ListOffsetsResponse, ListOffsetsTopic,
};
use crate::wire::messages::metadata::{MetadataResponsePartition, MetadataResponseTopic};

/// Timestamps of ListOffsets.
pub const LATEST: i64 = -1;
pub const EARLIEST: i64 = -2;

pub type PartitionResults<T> = BTreeMap<TopicPartition, Result<T, Exception>>;

#[derive(Debug, Clone)]
pub struct Topic {
    pub name: String,
    pub id: Uuid,
    pub is_internal: bool,
    pub partitions: Vec<MetadataResponsePartition>,
}

impl Topic {
    fn new(topic: MetadataResponseTopic) -> Topic {
        let MetadataResponseTopic { name, topic_id, is_internal, partitions, .. } = topic;
        let by_index: BTreeMap<_, _> = partitions.into_iter().map(|entry| (entry.partition_index, entry)).collect();
        Topic {
            name: name.unwrap_or_default(),
            id: topic_id,
            is_internal,
            partitions: by_index.into_values().collect(),
        }
    }

    pub fn topic_partitions(&self) -> impl Iterator<Item = TopicPartition> {
        self.partitions
            .iter()
            .map(|entry| TopicPartition { topic: self.name.clone(), partition: entry.partition_index })
    }
}

/// The value of `--topic`: a regular expression in which a comma separates alternatives.
#[derive(Debug)]
pub struct TopicFilter(Regex);

impl TopicFilter {
    /// `None` matches every topic.
    pub fn new(pattern: Option<&str>) -> Result<TopicFilter, Exception> {
        let pattern = pattern.unwrap_or(".*").replace(',', "|").replace(' ', "");
        let pattern = pattern.trim_matches(['"', '\'']);
        let invalid = |_| Exception::new("RuntimeException", format!("{pattern} is an invalid regex."));
        whole_name_regex(pattern).map(TopicFilter).map_err(invalid)
    }

    pub fn matches(&self, topic: &str) -> bool {
        self.0.is_match(topic)
    }
}

impl Admin<'_> {
    /// All topics, sorted by name.
    pub fn list_topics(&mut self) -> Step<Vec<Topic>> {
        self.call("listTopics", |attempt| {
            let topics =
                attempt.metadata(None)?.topics.into_iter().map(|topic| (topic.name.clone(), Topic::new(topic)));
            Ok(topics.collect::<BTreeMap<_, _>>().into_values().collect())
        })
    }

    /// Fails if a topic does not exist.
    pub fn describe_topics(&mut self, names: &[&str]) -> Step<Vec<Topic>> {
        self.call("describeTopics", |attempt| {
            let topics = attempt.metadata(Some(names.iter().copied().collect()))?.topics.into_iter();
            topics.map(|topic| check(topic.error_code, None).map(|()| Topic::new(topic))).collect()
        })
    }

    pub fn brokers(&mut self) -> Step<BTreeMap<i32, ClusterNode>> {
        self.call("listNodes", |attempt| attempt.brokers())
    }

    /// The entries of each resource, by name. A broker's own configuration must be requested from that `broker`.
    pub fn describe_configs(
        &mut self,
        broker: Option<i32>,
        resource_type: i8,
        names: &[String],
        include_synonyms: bool,
    ) -> Step<BTreeMap<String, Vec<DescribeConfigsResourceResult>>> {
        self.call("describeConfigs", |attempt| {
            let resource = |name: &String| DescribeConfigsResource {
                resource_type,
                resource_name: name.clone(),
                ..Default::default()
            };
            let request = DescribeConfigsRequest {
                resources: names.iter().map(resource).collect(),
                include_synonyms,
                ..Default::default()
            };
            let broker = broker.map(|id| attempt.broker(id)).transpose()?;
            let response: DescribeConfigsResponse = attempt.send(broker.as_ref(), request)?;
            let results = response.results.into_iter().map(|result| {
                check(result.error_code, result.error_message.as_deref())?;
                Ok((result.resource_name, result.configs))
            });
            results.collect()
        })
    }

    /// The groups of every type on all brokers.
    pub fn list_groups(&mut self) -> Step<Vec<ListedGroup>> {
        let groups = self.call("findAllBrokers", |attempt| {
            let mut groups = BTreeMap::new();
            for broker in attempt.brokers()?.values() {
                let response: ListGroupsResponse = attempt.send(Some(broker), ListGroupsRequest::default())?;
                check(response.error_code, None)?;
                groups.extend(response.groups.into_iter().map(|group| (group.group_id.clone(), group)));
            }
            Ok(groups.into_values().collect())
        });
        let failure = Exception::new("KafkaException", "Failed to find brokers to send ListGroups".to_owned());
        rethrow(groups, |cause| {
            Stop::Throw(if cause.class == "TimeoutException" { failure.caused_by(cause) } else { cause })
        })
    }

    /// The offset is −1 if no record is as recent as `timestamp`.
    pub fn list_offsets(&mut self, partitions: &[TopicPartition], timestamp: i64) -> Step<PartitionResults<i64>> {
        self.call("listOffsets", |attempt| {
            attempt.on_leaders(partitions, |attempt, leader, partitions| {
                let entries = partitions.iter().map(|partition| {
                    (
                        partition,
                        ListOffsetsPartition { partition_index: partition.partition, timestamp, ..Default::default() },
                    )
                });
                let topics =
                    by_topic(entries, |name, partitions| ListOffsetsTopic { name, partitions, ..Default::default() });
                let request =
                    ListOffsetsRequest { replica_id: -1, topics, timeout_ms: REQUEST_TIMEOUT_MS, ..Default::default() };
                let response: ListOffsetsResponse = attempt.send(Some(leader), request)?;
                let results = response.topics.iter().flat_map(|topic| {
                    topic.partitions.iter().map(|entry| {
                        let partition = TopicPartition { topic: topic.name.clone(), partition: entry.partition_index };
                        (partition, entry.error_code, entry.offset)
                    })
                });
                Ok(results.collect())
            })
        })
    }
}
