//! Applies committed metadata to the image and to the partitions of this broker (`BrokerMetadataPublisher`).
//!
//! The image is updated at once. Applying a change to a partition is called publishing it. That may create or delete
//! files, so a large change is published in slices, between which the broker handles other inputs.

use std::sync::Arc;

use crate::basics::ordered::BTreeSet;
use crate::kafka::metadata::{BROKER_RESOURCE, Change, MetadataImage, MetadataRecord};
use crate::kafka::network::Context;
use crate::protocol::node::{EffectKind, Note, SliceToken, TopicPartition};

use super::Broker;
use super::lifecycle::BrokerState;
use super::log_manager::{LOGS_PER_SLICE, is_replica};
use super::replica::PartitionKey;

/// The number of partitions that one slice handles. Each may create a few files, and a slice must not delay heartbeats
/// and requests for long. An internal topic of 50 partitions fits in one slice.
pub(crate) const PARTITIONS_PER_SLICE: usize = 64;
/// A larger change is applied in shorter slices, because each request in the meantime waits for a slice.
const PARTITIONS_PER_SHORT_SLICE: usize = 8;

/// Partitions whose metadata changes have not been applied yet.
#[derive(Debug, Clone, Default)]
pub(crate) struct Unpublished {
    removed: BTreeSet<PartitionKey>,
    assigned: BTreeSet<PartitionKey>,
}

impl Unpublished {
    fn is_empty(&self) -> bool {
        self.removed.is_empty() && self.assigned.is_empty()
    }
}

impl Broker {
    /// Applies committed records to the image, then acts on what changed.
    pub(crate) fn apply_committed(&mut self, cx: &mut Context<'_>, records: Vec<(i64, Arc<MetadataRecord>)>) {
        if records.is_empty() {
            return;
        }

        let mut changed: BTreeSet<PartitionKey> = BTreeSet::new();
        let mut created_topics = Vec::new();
        for (offset, record) in &records {
            let change = self.metadata.image.replay(*offset, record);
            self.coordinators.is_metadata_changed |= !matches!(change, Change::Nothing);
            match change {
                Change::TopicCreated(id) => created_topics.push(id),
                Change::Partition(id, index) => {
                    changed.insert((id, index));
                }
                Change::ElrCleared(partitions) => changed.extend(partitions),
                Change::TopicRemoved { topic_id, .. } => {
                    changed.extend(self.replicas.partitions_of(topic_id));
                }
                Change::Config(resource, name) => self.replicas.reconfigure(cx, &self.metadata.image, resource, &name),
                Change::Broker(_) | Change::Nothing => {}
            }
        }

        cx.out
            .note(Note::MetadataCommitted { offset: self.metadata.image.end_offset });
        for id in created_topics {
            if let Some(topic) = self.metadata.image.topic_by_id(id)
                && self.lifecycle.is_publishing
            {
                let partitions = topic.partitions.len() as i32;
                cx.out
                    .note(Note::TopicCreated { topic: topic.name.clone(), partitions });
            }
        }

        if self.lifecycle.is_publishing {
            self.publish(cx, &changed);
        } else {
            self.begin_publishing(cx);
        }
    }

    /// Replaces the image with a metadata snapshot, and applies it to all partitions.
    pub(crate) fn apply_snapshot(&mut self, cx: &mut Context<'_>, end_offset: i64, records: &[Arc<MetadataRecord>]) {
        self.metadata.image = MetadataImage::of_snapshot(end_offset, records);
        self.coordinators.is_metadata_changed = true;
        // Any config may have changed. A change of the cluster-wide default reconfigures every partition.
        self.replicas
            .reconfigure(cx, &self.metadata.image, BROKER_RESOURCE, "");
        if !self.lifecycle.is_publishing {
            return self.begin_publishing(cx);
        }

        let all = self
            .replicas
            .partitions()
            .keys()
            .copied()
            .chain(self.all_partitions())
            .collect();
        self.publish(cx, &all);
    }

    /// The first publication after startup, before any request is served. Each loaded log is assigned to its partition
    /// or renamed as a stray.
    pub(crate) fn publish_all(&mut self, cx: &mut Context<'_>) {
        self.replicas.logs.remove_strays(cx, &self.metadata.image);
        let assigned = self
            .all_partitions()
            .filter(|key| is_replica(&self.metadata.image, self.metadata.config.node_id, *key));

        // The loaded logs are all published now. On a new disk there may be thousands of logs to create, so only the
        // first `LOGS_PER_SLICE` of those are created now, and the rest in later slices.
        let (loaded, mut create_now): (Vec<_>, Vec<_>) = assigned.partition(|key| self.replicas.logs.is_loaded(*key));
        let create_later = create_now.split_off(create_now.len().min(LOGS_PER_SLICE));
        self.unpublished.assigned = loaded.into_iter().chain(create_now).collect();
        self.publish_partitions(cx, usize::MAX);

        self.unpublished.assigned = create_later.into_iter().collect();
        self.schedule_next_slice(cx);
    }

    fn all_partitions(&self) -> impl Iterator<Item = PartitionKey> {
        self.metadata
            .image
            .topics
            .values()
            .flat_map(|topic| topic.partitions.keys().map(|index| (topic.id, *index)))
    }

    /// Queues the changed partitions, and starts to apply their metadata.
    fn publish(&mut self, cx: &mut Context<'_>, changed: &BTreeSet<PartitionKey>) {
        self.shares.on_metadata_change(&self.metadata);

        let in_progress = !self.unpublished.is_empty();
        for key in changed.iter() {
            let is_assigned = is_replica(&self.metadata.image, self.metadata.config.node_id, *key);
            let Unpublished { removed, assigned } = &mut self.unpublished;
            let (add_to, remove_from) = if is_assigned { (assigned, removed) } else { (removed, assigned) };
            add_to.insert(*key);
            remove_from.remove(key);
        }

        if in_progress {
            // A slice is already scheduled, and will reach these partitions too.
            return;
        }
        if changed.len() <= PARTITIONS_PER_SLICE {
            self.publish_partitions(cx, changed.len());
        } else {
            self.continue_publishing(cx);
        }
    }

    pub(crate) fn continue_publishing(&mut self, cx: &mut Context<'_>) {
        self.publish_partitions(cx, PARTITIONS_PER_SHORT_SLICE);
    }

    /// Applies the changes of at most `left` partitions.
    fn publish_partitions(&mut self, cx: &mut Context<'_>, mut left: usize) {
        // Removals come first, because a new topic may reuse the directory name of a deleted one.
        while left > 0
            && let Some(key) = self.unpublished.removed.pop_first()
        {
            left -= 1;
            self.note_partition_change(cx, key);
            self.replicas.remove_partition(cx, &self.metadata.image, key);
            self.shares.on_partition_change(&self.replicas, key);
            self.try_complete_watchers(cx, key);
        }
        if self.unpublished.removed.is_empty() {
            self.replicas.checkpoint_after_deletions(cx);
        }

        let mut needs_assignment = false;
        while left > 0
            && let Some(key) = self.unpublished.assigned.pop_first()
        {
            left -= 1;
            self.note_partition_change(cx, key);
            let is_shutting_down = self.lifecycle.stage == BrokerState::ControlledShutdown;
            self.replicas
                .update_partition(cx, &self.metadata.image, key, is_shutting_down);
            self.shares.on_partition_change(&self.replicas, key);
            needs_assignment |= self.replicas.needs_assignment(&self.metadata.image, key);
        }

        if needs_assignment {
            self.replicas.send_assignments(cx, &self.metadata.image);
        }
        self.schedule_next_slice(cx);
    }

    fn schedule_next_slice(&self, cx: &mut Context<'_>) {
        if !self.unpublished.is_empty() {
            cx.out.emit(EffectKind::Slice(SliceToken::PUBLISH_METADATA));
        }
    }

    fn note_partition_change(&self, cx: &mut Context<'_>, (topic_id, index): PartitionKey) {
        let Some(topic) = self.metadata.image.topic_by_id(topic_id) else { return };
        let Some(registration) = topic.partitions.get(&index) else { return };
        cx.out.note(Note::PartitionChanged {
            partition: TopicPartition { topic: topic.name.clone(), partition: index },
            leader: registration.leader,
            leader_epoch: registration.leader_epoch,
            partition_epoch: registration.partition_epoch,
            in_sync_replicas: registration.isr.clone(),
            eligible_leader_replicas: registration.elr.clone(),
        });
    }
}
