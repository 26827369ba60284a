//! Selects a consumer's preferred read replica (KIP-392; `ReplicaManager.findPreferredReadReplica`,
//! `RackAwareReplicaSelector`).

use std::cmp::Reverse;

use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::protocol::node::{Instant, ListenerId};

use super::ReplicaManager;
use super::partition::Partition;

impl ReplicaManager {
    /// An in-sync follower in the consumer's rack that has `fetch_offset`; `None` if the consumer should stay with the
    /// leader.
    pub(crate) fn preferred_read_replica(
        &self,
        metadata: &MetadataCache,
        now: Instant,
        listener: ListenerId,
        partition: &Partition,
        fetch_offset: i64,
        rack: &str,
    ) -> Option<i32> {
        if !self.settings.selects_by_rack || rack.is_empty() || !partition.is_leader() {
            return None;
        }

        let in_rack = |id: i32| {
            let broker = metadata.image.brokers.get(&id).filter(|broker| !broker.fenced);
            broker.is_some_and(|broker| {
                broker.rack.as_deref() == Some(rack) && metadata.endpoint(broker, listener).is_some()
            })
        };
        if in_rack(self.config.node_id) {
            return None;
        }

        // A replica outside the ISR may keep falling behind, and its consumers would lag with it.
        let candidates = partition.followers.iter().filter(|(id, follower)| {
            partition.registration.isr.contains(id)
                && (follower.log_start_offset..=follower.log_end_offset).contains(&fetch_offset)
                && in_rack(**id)
        });
        // The follower with the most records wins, then the one that was caught up most recently, then the highest id.
        let best = candidates
            .max_by_key(|(id, follower)| (follower.log_end_offset, Reverse(follower.behind_for(now).as_ms()), **id));
        best.map(|(id, _)| *id)
    }
}
