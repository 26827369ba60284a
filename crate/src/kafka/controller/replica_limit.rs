//! Enforces `steplog.max.partitions.per.broker`, so that new partitions cannot exhaust a broker's memory. Kafka has no
//! such limit.

use crate::basics::ordered::BTreeMap;
use crate::kafka::metadata::MetadataImage;
use crate::protocol::config::{ServerConfig, broker_key};
use crate::protocol::wire::ErrorCode;

use super::topics::Refusal;

/// Counts the replicas on each broker, including those that the current request has added so far.
pub(super) struct ReplicaLimit {
    limit: i32,
    /// The number of replicas by broker id.
    counts: BTreeMap<i32, i32>,
}

impl ReplicaLimit {
    pub(crate) fn new(image: &MetadataImage, config: &ServerConfig) -> ReplicaLimit {
        let limit = config.get(broker_key!("steplog.max.partitions.per.broker" as i32));
        ReplicaLimit { limit, counts: image.replica_counts().clone() }
    }

    /// Counts the replicas of new partitions, unless one broker would then have too many.
    pub(crate) fn add(&mut self, assignments: &[Vec<i32>]) -> Result<(), Refusal> {
        let mut changed = BTreeMap::new();
        for broker in assignments.iter().flatten() {
            let current = self.counts.get(broker).copied().unwrap_or(0);
            *changed.entry(*broker).or_insert(current) += 1;
        }

        if let Some((broker, count)) = changed.iter().find(|(_, count)| **count > self.limit) {
            let text = format!(
                "Broker {broker} would have {count} partitions, but the limit is {}. Delete topics, add brokers, or raise \
                 steplog.max.partitions.per.broker on the controllers.",
                self.limit
            );
            return Err((ErrorCode::POLICY_VIOLATION, text));
        }

        self.counts.extend(changed);
        Ok(())
    }
}
