//! Converts between lists of partitions and the per-topic lists of the wire protocol.

use crate::basics::ordered::BTreeMap;
use crate::basics::sorting::SharedSort;
use crate::protocol::node::TopicPartition;

/// Groups per-partition entries by topic name. `topic` builds each element of the result from a name and its entries.
pub(crate) fn by_topic<'a, P, T>(
    entries: impl IntoIterator<Item = (&'a TopicPartition, P)>,
    topic: impl Fn(String, Vec<P>) -> T,
) -> Vec<T> {
    let mut topics: BTreeMap<&str, Vec<P>> = BTreeMap::new();
    for (partition, entry) in entries {
        topics.entry(&partition.topic).or_default().push(entry);
    }
    topics
        .into_iter()
        .map(|(name, entries)| topic(name.to_owned(), entries))
        .collect()
}

/// Groups partition indexes by topic name.
pub(crate) fn indexes_by_topic<'a, T>(
    partitions: impl IntoIterator<Item = &'a TopicPartition>,
    topic: impl Fn(String, Vec<i32>) -> T,
) -> Vec<T> {
    let indexes = partitions
        .into_iter()
        .map(|partition| (partition, partition.partition));
    by_topic(indexes, topic)
}

/// The inverse of [`indexes_by_topic`]: sorted, without duplicates.
pub(crate) fn flatten(topics: impl IntoIterator<Item = (String, Vec<i32>)>) -> Vec<TopicPartition> {
    let mut partitions = Vec::new();
    for (topic, indexes) in topics {
        for partition in indexes {
            partitions.push(TopicPartition { topic: topic.clone(), partition });
        }
    }
    partitions.shared_sort();
    partitions.dedup();
    partitions
}

/// `topic-0`, as Java prints a partition.
pub(crate) fn display(partition: &TopicPartition) -> String {
    format!("{}-{}", partition.topic, partition.partition)
}

/// `[topic-0, topic-1]`, as Java prints a list of partitions.
pub(crate) fn display_all<'a>(partitions: impl IntoIterator<Item = &'a TopicPartition>) -> String {
    format!("[{}]", partitions.into_iter().map(display).collect::<Vec<_>>().join(", "))
}
