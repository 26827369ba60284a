//! Maps an experiment's names to names on the cluster, so that runs on a shared cluster do not affect each other.

use crate::basics::sorting::SharedSort;
use crate::kafka::coordinator::partition_for;
use crate::protocol::node::TopicPartition;

pub(crate) const TRANSACTION_STATE_TOPIC: &str = "__transaction_state";
pub(crate) const INTERNAL_TOPICS: [&str; 3] = ["__consumer_offsets", TRANSACTION_STATE_TOPIC, "__share_group_state"];

/// The client settings whose values get the suffix.
pub(crate) const ID_KEYS: [&str; 2] = ["group.id", "transactional.id"];

/// The partition count for which a suffixed id is made to keep its coordinator partition. It then also keeps it for
/// every count that divides this one, such as Kafka's default of 50.
const PARTITION_COUNTS: i32 = 600;

/// The suffix of one run; empty if the run has its own cluster.
#[derive(Debug, Clone, Default)]
pub(crate) struct Suffix(pub String);

impl Suffix {
    pub(crate) fn topic(&self, topic: &str) -> String {
        if INTERNAL_TOPICS.contains(&topic) { topic.to_string() } else { format!("{topic}{}", self.0) }
    }

    pub(crate) fn partition(&self, partition: &TopicPartition) -> TopicPartition {
        TopicPartition { topic: self.topic(&partition.topic), partition: partition.partition }
    }

    /// A regular expression that matches only this run's topics.
    pub(crate) fn pattern(&self, pattern: &str) -> String {
        if self.0.is_empty() {
            return pattern.to_string();
        }

        // A pattern must match the whole name anyway, and the suffix could not follow a final `$`.
        let unanchored = pattern.strip_suffix('$').unwrap_or(pattern);
        format!("({unanchored}){}", self.0.replace('.', "\\."))
    }

    /// A group id or transactional id with the suffix. A number follows the suffix, chosen so that the new id hashes to
    /// the same coordinator partition as the plain one.
    pub(crate) fn id(&self, id: &str) -> String {
        if self.0.is_empty() {
            return id.to_string();
        }
        let partition = partition_for(id, PARTITION_COUNTS);
        let mut candidates = (0..u32::MAX).map(|number| format!("{id}{}.{number}", self.0));
        let found = candidates.find(|candidate| partition_for(candidate, PARTITION_COUNTS) == partition);
        found.unwrap_or_else(|| format!("{id}{}", self.0))
    }

    /// A topic's name in the experiment.
    pub(crate) fn strip<'a>(&self, topic: &'a str) -> &'a str {
        topic.strip_suffix(&self.0).unwrap_or(topic)
    }

    /// A client's text, such as an exception's message, with the plain names of its topics and ids.
    pub(crate) fn remove_from(&self, text: &str) -> String {
        if self.0.is_empty() {
            return text.to_string();
        }

        let mut parts = text.split(&self.0);
        let mut plain = parts.next().unwrap_or_default().to_string();
        for part in parts {
            // In an id, a dot and a number follow the suffix.
            let is_digit = |character: char| character.is_ascii_digit();
            let number = part.strip_prefix('.').filter(|rest| rest.starts_with(is_digit));
            plain.push_str(number.map_or(part, |number| number.trim_start_matches(is_digit)));
        }
        plain
    }

    /// `orders-0` for each partition, without the suffix, sorted.
    pub(crate) fn labels(&self, partitions: &[TopicPartition]) -> Vec<String> {
        let mut sorted: Vec<_> = partitions
            .iter()
            .map(|partition| (self.strip(&partition.topic), partition.partition))
            .collect();
        sorted.shared_sort();
        sorted
            .iter()
            .map(|(topic, partition)| format!("{topic}-{partition}"))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_suffixed_group_keeps_the_partition_that_kafka_uses_for_the_plain_id() {
        for (group, partition) in [("order-service", 26), ("my-group", 12), ("polygenelubricants", 0)] {
            let id = Suffix(".19b2c".to_string()).id(group);
            assert!(id.starts_with(&format!("{group}.19b2c.")), "{id}");
            assert_eq!(partition_for(&id, 50), partition);
        }
    }
}
