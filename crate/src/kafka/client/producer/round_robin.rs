//! org.apache.kafka.clients.producer.RoundRobinPartitioner, including the Java client's partition order.

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::client::java_hash;
use crate::kafka::client::metadata::Metadata;
use crate::kafka::client::plugins::{Partitioner, Partitions};
use crate::protocol::node::ProducerRecord;

/// Sends each record to the next available partition, regardless of its key.
#[derive(Debug, Clone, Default)]
pub(crate) struct RoundRobinPartitioner {
    /// The number of records partitioned, per topic.
    counters: BTreeMap<String, i32>,
}

impl RoundRobinPartitioner {
    /// The `partitioner.class` value that selects this partitioner.
    pub(crate) const CLASS: &str = "org.apache.kafka.clients.producer.RoundRobinPartitioner";
}

impl Partitioner for RoundRobinPartitioner {
    fn partition(&mut self, record: &ProducerRecord, partitions: Partitions<'_>) -> i32 {
        let counter = self.counters.entry(record.topic.clone()).or_default();
        let next = super::partitioner::to_positive(*counter);
        *counter = counter.wrapping_add(1);

        if partitions.available.is_empty() {
            return next % partitions.count.max(1);
        }
        partitions.available[next as usize % partitions.available.len()]
    }

    fn boxed(&self) -> Box<dyn Partitioner> {
        Box::new(self.clone())
    }
}

/// The partitions of a topic that have a leader, in the Java client's order: the iteration order of a java.util.HashMap
/// of all known partitions. Three partitions may therefore be ordered 0, 2, 1.
pub(super) fn available(metadata: &Metadata, topic: &str) -> Vec<i32> {
    let known: usize = metadata.topics().values().map(|topic| topic.partitions.len()).sum();
    let mask = java_hash::mask(known);
    let partitions = metadata
        .topics()
        .get(topic)
        .into_iter()
        .flat_map(|topic| &topic.partitions);
    let available: BTreeSet<(u32, i32)> = partitions
        .filter(|(_, known)| known.leader.is_some())
        .map(|(partition, _)| (bucket(topic, *partition, mask), *partition))
        .collect();
    available.into_iter().map(|(_, partition)| partition).collect()
}

/// The HashMap bucket of a partition, from TopicPartition.hashCode.
fn bucket(topic: &str, partition: i32, mask: u32) -> u32 {
    java_hash::bucket(java_hash::of_partition(topic, partition), mask)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn partition_order_matches_the_java_client() {
        let mut order: Vec<i32> = (0..3).collect();
        order.sort_by_key(|partition| bucket("p3", *partition, 3));
        assert_eq!(order, [0, 2, 1]);
    }

    #[test]
    fn every_record_goes_to_the_next_available_partition_whatever_its_key() {
        let mut partitioner = RoundRobinPartitioner::default();
        let record = ProducerRecord { topic: "t".to_owned(), key: Some("k".into()), ..ProducerRecord::default() };
        let partitions = Partitions { count: 4, available: &[0, 2, 1] };
        let chosen: Vec<i32> = (0..5).map(|_| partitioner.partition(&record, partitions)).collect();
        assert_eq!(chosen, [0, 2, 1, 0, 2]);
        let none = Partitions { count: 4, available: &[] };
        assert_eq!(partitioner.partition(&record, none), 1, "without a leader it counts over all");
    }
}
