//! The partitions from which a classic group's leader has computed its assignment. The leader starts a rebalance when
//! they change (Kafka's ConsumerCoordinator.MetadataSnapshot).

use super::Context;
use crate::basics::ordered::BTreeSet;
use crate::kafka::client::consumer::assignor::Partitions;
use crate::kafka::client::metadata::Metadata;

#[derive(Debug, Clone)]
pub(super) struct MetadataSnapshot {
    /// The topics that any member subscribes to.
    topics: BTreeSet<String>,
    pub partitions: Partitions,
    /// The version of the metadata that was last compared with `partitions`.
    compared_version: u32,
}

impl MetadataSnapshot {
    pub(crate) fn of(topics: BTreeSet<String>, metadata: &Metadata) -> MetadataSnapshot {
        let partitions = partitions_of(&topics, metadata);
        MetadataSnapshot { topics, partitions, compared_version: metadata.update_version() }
    }

    /// Whether new metadata has other partitions. The racks of their replicas count only with `client.rack` (KIP-881).
    pub(crate) fn is_outdated(&mut self, cx: &Context<'_, '_>) -> bool {
        let metadata = &cx.network.metadata;
        if !metadata.is_current() || metadata.update_version() == self.compared_version {
            return false;
        }

        self.compared_version = metadata.update_version();
        let current = partitions_of(&self.topics, metadata);
        if cx.rack().is_some() { current != self.partitions } else { !current.keys().eq(self.partitions.keys()) }
    }
}

fn partitions_of(topics: &BTreeSet<String>, metadata: &Metadata) -> Partitions {
    topics
        .iter()
        .flat_map(|topic| metadata.replica_racks(topic))
        .collect()
}
