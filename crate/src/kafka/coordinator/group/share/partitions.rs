//! Which partitions of a share group have state in the share coordinator. An initialization or a deletion is recorded
//! before it starts, so that another coordinator can repeat it.
//!
//! A [`Part`] is the operation on one partition in a call to the share coordinator. A [`Draft`] is a copy of the group
//! that takes effect only when it is committed. `Assignment` is used here as a plain set of partitions.

use super::calls::Part;
use crate::basics::ordered::BTreeSet;
use crate::kafka::coordinator::group::consumer::{Assignment, Draft, PartitionId, by_topic};
use crate::kafka::coordinator::group::shard::Group;
use crate::kafka::coordinator::group::{Context, GroupShard};
use crate::kafka::coordinator::share::StateOperation;
use crate::kafka::metadata::{MetadataImage, TopicImage};
use crate::protocol::wire::Uuid;
use crate::protocol::wire::messages::share::records::{
    ShareGroupStatePartitionMetadataValue, TopicInfo, TopicPartitionsInfo,
};

/// What Kafka stores as the name of a deleted topic.
const UNKNOWN_TOPIC_NAME: &str = "<UNKNOWN>";

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct StatePartitions {
    pub initializing: Assignment,
    /// The partitions whose state exists, and which can therefore be assigned.
    pub initialized: Assignment,
    /// The ids of the topics whose state is being deleted.
    pub deleting: BTreeSet<Uuid>,
    /// When the record of this state was last written or loaded. `None` if the group has no such record.
    pub updated_at_ms: Option<i64>,
}

impl StatePartitions {
    pub(crate) fn from_record(value: &ShareGroupStatePartitionMetadataValue) -> StatePartitions {
        let ids = |topics: &[TopicPartitionsInfo]| {
            topics
                .iter()
                .flat_map(|topic| topic.partitions.iter().map(|&index| (topic.topic_id, index)))
                .collect()
        };
        StatePartitions {
            initializing: ids(&value.initializing_topics),
            initialized: ids(&value.initialized_topics),
            deleting: value.deleting_topics.iter().map(|topic| topic.topic_id).collect(),
            // `ModernGroup::activate` sets the real time once the shard is loaded.
            updated_at_ms: Some(0),
        }
    }

    pub(crate) fn to_record(&self, image: &MetadataImage) -> ShareGroupStatePartitionMetadataValue {
        let name = |id| {
            image
                .topic_by_id(id)
                .map_or(UNKNOWN_TOPIC_NAME, |topic| &topic.name)
                .to_owned()
        };
        let with_partitions = |(topic_id, partitions)| TopicPartitionsInfo {
            topic_id,
            topic_name: name(topic_id),
            partitions,
            ..Default::default()
        };
        let whole = |&topic_id| TopicInfo { topic_id, topic_name: name(topic_id), ..Default::default() };
        ShareGroupStatePartitionMetadataValue {
            initializing_topics: by_topic(self.initializing.iter()).map(with_partitions).collect(),
            initialized_topics: by_topic(self.initialized.iter()).map(with_partitions).collect(),
            deleting_topics: self.deleting.iter().map(whole).collect(),
            ..Default::default()
        }
    }

    pub(super) fn topic_ids(&self) -> BTreeSet<Uuid> {
        let mut ids = self.deleting.clone();
        ids.extend(self.initializing.iter().chain(&self.initialized).map(|id| id.0));
        ids
    }

    pub(super) fn has_offsets_of(&self, topic: &TopicImage) -> bool {
        self.deleting.contains(&topic.id) || partition_ids(topic).any(|id| self.initialized.contains(&id))
    }

    /// Marks a topic as being deleted, and returns a deletion for each of its partitions that has state. If the topic
    /// was already marked, an earlier deletion was interrupted, so all its partitions are deleted again.
    pub(super) fn mark_deleting(&mut self, topic: &TopicImage) -> Vec<Part> {
        let is_repeated = !self.deleting.insert(topic.id);
        let mut deletions = Vec::new();
        for id in partition_ids(topic) {
            let was_initializing = self.initializing.remove(&id);
            let was_initialized = self.initialized.remove(&id);
            if was_initializing || was_initialized || is_repeated {
                deletions.push(Part::new(id, StateOperation::Delete));
            }
        }
        deletions
    }
}

fn partition_ids(topic: &TopicImage) -> impl Iterator<Item = PartitionId> {
    topic.partitions.keys().map(|&index| (topic.id, index))
}

impl Draft {
    /// Returns the partitions for editing, and sets the time of their last update to now.
    pub(super) fn edit_partitions(&mut self, cx: &Context<'_>) -> &mut StatePartitions {
        let partitions = &mut self.edit().partitions;
        partitions.updated_at_ms = Some(cx.now.wall_ms);
        partitions
    }

    pub(super) fn subscribed_partitions(&self, image: &MetadataImage) -> Vec<PartitionId> {
        self.subscribed_topics()
            .into_iter()
            .filter_map(|name| image.topic(name))
            .flat_map(partition_ids)
            .collect()
    }

    pub(super) fn mark_initializing(&mut self, cx: &Context<'_>, parts: &[Part]) {
        for part in parts {
            let partitions = self.edit_partitions(cx);
            partitions.deleting.remove(&part.id.0);
            partitions.initializing.insert(part.id);
        }
    }

    /// Applies the results of an initialization. The next heartbeat initializes a failed partition again. A partition
    /// whose deletion has begun meanwhile stays deleted.
    pub(super) fn mark_initialized(&mut self, cx: &Context<'_>, parts: &[Part]) {
        for part in parts {
            let partitions = self.edit_partitions(cx);
            let was_initializing = partitions.initializing.remove(&part.id);
            if was_initializing && part.result.is_ok() {
                partitions.initialized.insert(part.id);
            }
        }
    }
}

impl GroupShard {
    /// Removes deleted topics from the groups' records. The share coordinator deletes their state by itself.
    pub(crate) fn remove_deleted_topics_from_share_groups(&mut self, cx: &mut Context<'_>) {
        let image = cx.image;
        let exists = |topic_id: &Uuid| image.topic_by_id(*topic_id).is_some();
        let affected = self.groups.values().filter_map(|group| match group {
            Group::Share(group) if !group.partitions.topic_ids().iter().all(exists) => Some(group.draft()),
            _ => None,
        });

        for mut group in affected.collect::<Vec<_>>() {
            let StatePartitions { initializing, initialized, deleting, .. } = group.edit_partitions(cx);
            for partitions in [initializing, initialized] {
                partitions.retain(|id| exists(&id.0));
            }
            deleting.retain(exists);
            // What cannot be appended now is found again after the next metadata update.
            let _ = group.commit(self, cx);
        }
    }
}
