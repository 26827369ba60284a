//! `kafka-topics --describe`.

use crate::basics::ordered::BTreeMap;
use crate::basics::sorting::SharedSort;
use crate::kafka::client::exceptions::illegal_argument;
use crate::kafka::metadata::TOPIC_RESOURCE;
use crate::kafka::tools::admin::{Admin, Reassignments, Topic, check, requests};
use crate::kafka::tools::console::{Console, Step};
use crate::kafka::tools::java::{java_hash_map_order, presized_java_hash_map_order};
use crate::kafka::tools::options::Options;
use crate::kafka::tools::table::join;
use crate::protocol::config::ConfigSource;
use crate::protocol::node::{ClusterNode, PartitionReassignment, TopicPartition};
use crate::protocol::wire::Uuid;
use crate::protocol::wire::messages::configs::DescribeConfigsResourceResult;
use crate::protocol::wire::messages::describe_topic_partitions::DescribeTopicPartitionsResponsePartition as Partition;
use crate::protocol::wire::messages::describe_topic_partitions::{
    DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse,
};

/// The flags that select partitions. If several are given, a partition is shown if any of them selects it.
pub(crate) const FILTERS: [&str; 4] =
    ["under-replicated-partitions", "unavailable-partitions", "under-min-isr-partitions", "at-min-isr-partitions"];

/// Kafka prints a topic's configuration in HashMap order, in which the keys of one bucket keep their order of
/// insertion. Each of these keys shares its bucket with a key that Kafka's LogConfig defines later, so it must come
/// first.
const FIRST_IN_BUCKET: [&str; 5] =
    ["segment.bytes", "flush.messages", "retention.bytes", "retention.ms", "max.compaction.lag.ms"];

/// The default of `--partition-size-limit-per-response`.
const PARTITIONS_PER_RESPONSE: i32 = 2000;

pub(crate) fn describe(options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    let topic_id = options.number::<Uuid>("topic-id")?.filter(|id| !id.is_zero());
    let topics = match topic_id {
        Some(id) => topics_with_id(id, options, admin)?,
        None => super::existing_topics(options, admin)?,
    };
    if topics.is_empty() {
        return Ok(());
    }

    let names: Vec<String> = topics.iter().map(|topic| topic.name.clone()).collect();
    let limit = options
        .number("partition-size-limit-per-response")?
        .unwrap_or(PARTITIONS_PER_RESPONSE);
    // DescribeTopicPartitions takes only names. With `--topic-id`, the partitions come from the Metadata response.
    let mut described = if topic_id.is_none() { describe_partitions(&names, limit, admin)? } else { BTreeMap::new() };
    let mut configs = admin.describe_configs(None, TOPIC_RESOURCE, &names, /* include_synonyms */ false)?;
    let printer = TopicPrinter {
        live_brokers: admin.brokers()?,
        reassignments: admin.list_reassignments()?,
        filters: options.given_among(&FILTERS),
        only_overrides: options.has("topics-with-overrides"),
    };

    for topic in presized_java_hash_map_order(topics, |topic| &topic.name) {
        let partitions = described.remove(&topic.name).unwrap_or_else(|| from_metadata(&topic));
        let config = in_kafka_order(configs.remove(&topic.name).unwrap_or_default());
        printer.print(&topic, &partitions, &config, admin.console);
    }
    Ok(())
}

struct TopicPrinter {
    live_brokers: BTreeMap<i32, ClusterNode>,
    reassignments: Reassignments,
    /// Those of [`FILTERS`] that are given.
    filters: Vec<&'static str>,
    /// Whether only the topics with non-default configuration are shown, and without their partitions.
    only_overrides: bool,
}

impl TopicPrinter {
    /// Prints a line for the topic, unless a filter is given, and then a line for each selected partition.
    fn print(
        &self,
        topic: &Topic,
        partitions: &[Partition],
        config: &[DescribeConfigsResourceResult],
        console: &mut Console,
    ) {
        let name = &topic.name;
        let reassignment = |partition: &Partition| {
            self.reassignments
                .get(&TopicPartition { topic: name.clone(), partition: partition.partition_index })
        };
        // The replicas that a reassignment is adding do not count yet.
        let replication_factor = |partition: &Partition| {
            let adding = reassignment(partition).map_or(0, |ongoing| ongoing.adding.len());
            partition.replica_nodes.len().saturating_sub(adding)
        };

        let overrides = overrides_text(config);
        let has_topic_line = self.filters.is_empty() && (!self.only_overrides || !overrides.is_empty());
        if has_topic_line {
            console.println(format!(
                "Topic: {name}\tTopicId: {}\tPartitionCount: {}\tReplicationFactor: {}\tConfigs: {overrides}",
                topic.id,
                partitions.len(),
                partitions.first().map_or(0, replication_factor),
            ));
        }
        if self.only_overrides {
            return;
        }

        let min_isr = min_isr(config);
        for partition in partitions {
            let has_leader = self.live_brokers.contains_key(&partition.leader_id);
            let isr_size = partition.isr_nodes.len();
            let selects_partition = |filter: &&str| match *filter {
                "under-replicated-partitions" => isr_size < replication_factor(partition),
                "unavailable-partitions" => !has_leader,
                "under-min-isr-partitions" => !has_leader || isr_size < min_isr,
                // `--at-min-isr-partitions`
                _ => isr_size == min_isr,
            };
            if self.filters.is_empty() || self.filters.iter().any(selects_partition) {
                console.println(partition_line(name, partition, has_leader, reassignment(partition)));
            }
        }
    }
}

fn min_isr(config: &[DescribeConfigsResourceResult]) -> usize {
    let entry = config.iter().find(|entry| entry.name == "min.insync.replicas");
    entry
        .and_then(|entry| entry.value.as_ref()?.parse().ok())
        .unwrap_or(1)
}

/// Sorts a topic's configuration into the order of Kafka's HashMap.
fn in_kafka_order(mut config: Vec<DescribeConfigsResourceResult>) -> Vec<DescribeConfigsResourceResult> {
    config.shared_sort_by_key(|entry| {
        FIRST_IN_BUCKET
            .iter()
            .position(|name| *name == entry.name)
            .unwrap_or(usize::MAX)
    });
    java_hash_map_order(config, |entry| &entry.name)
}

/// The entries that are not defaults, as `key=value,…`.
fn overrides_text(config: &[DescribeConfigsResourceResult]) -> String {
    let overrides = config
        .iter()
        .filter(|entry| entry.config_source != ConfigSource::Default as i8);
    join(overrides.map(|entry| format!("{}={}", entry.name, entry.value.as_deref().unwrap_or("null"))), ",")
}

fn partition_line(
    topic: &str,
    partition: &Partition,
    has_leader: bool,
    reassignment: Option<&PartitionReassignment>,
) -> String {
    let ids = |ids: &Vec<i32>| join(ids, ",");
    let optional = |list: &Option<Vec<i32>>| list.as_ref().map_or("N/A".to_owned(), ids);
    let reassignment = reassignment.map(|ongoing| {
        format!("\tAdding Replicas: {}\tRemoving Replicas: {}", ids(&ongoing.adding), ids(&ongoing.removing))
    });

    format!(
        "\tTopic: {topic}\tPartition: {}\tLeader: {}\tReplicas: {}\tIsr: {}{}\tElr: {}\tLastKnownElr: {}",
        partition.partition_index,
        if has_leader { partition.leader_id.to_string() } else { "none".to_owned() },
        ids(&partition.replica_nodes),
        ids(&partition.isr_nodes),
        reassignment.unwrap_or_default(),
        optional(&partition.eligible_leader_replicas),
        optional(&partition.last_known_elr),
    )
}

fn topics_with_id(id: Uuid, options: &Options, admin: &mut Admin<'_>) -> Step<Vec<Topic>> {
    let mut topics = admin.list_topics()?;
    topics.retain(|topic| topic.id == id && !(topic.is_internal && options.has("exclude-internal")));
    if topics.is_empty() && !options.has("if-exists") {
        return Err(illegal_argument(format!("TopicId '{id}' does not exist as expected")).into());
    }
    Ok(topics)
}

/// A topic's partitions as the Metadata response has them, which is without eligible leader replicas.
fn from_metadata(topic: &Topic) -> Vec<Partition> {
    let partitions = topic.partitions.iter().map(|partition| Partition {
        partition_index: partition.partition_index,
        leader_id: partition.leader_id,
        replica_nodes: partition.replica_nodes.clone(),
        isr_nodes: partition.isr_nodes.clone(),
        ..Default::default()
    });
    partitions.collect()
}

/// The partitions of each topic, read page by page. There are none if the cluster lacks DescribeTopicPartitions.
fn describe_partitions(names: &[String], limit: i32, admin: &mut Admin<'_>) -> Step<BTreeMap<String, Vec<Partition>>> {
    admin.call("describeTopicPartitions", |attempt| {
        let mut described: BTreeMap<String, Vec<Partition>> = BTreeMap::new();
        let mut request = DescribeTopicPartitionsRequest {
            response_partition_limit: limit,
            ..requests::describe_topic_partitions(names)
        };
        while let Some(response) =
            attempt.send_if_supported::<DescribeTopicPartitionsResponse>(None, request.clone())?
        {
            for topic in response.topics {
                check(topic.error_code, None)?;
                described
                    .entry(topic.name.unwrap_or_default())
                    .or_default()
                    .extend(topic.partitions);
            }

            // The last page has no cursor. A cursor that has not advanced would repeat the same request for ever.
            if response.next_cursor.is_none() || response.next_cursor == request.cursor {
                break;
            }
            request.cursor = response.next_cursor;
        }
        Ok(described)
    })
}
