//! The newest committed metadata of a partition.
//!
//! The metadata has two sources: the metadata image of the server that is furthest ahead, and the leadership that
//! brokers have reported to the [`History`]. The history is needed while every server is down, or still replays the
//! metadata log.

use crate::basics::sorting::SharedSort;
use crate::kafka::metadata::PartitionRegistration;
use crate::lab::simulation::Lab;
use crate::presentation::history::accumulated::{History, Leadership, PartitionHistory};
use crate::presentation::history::state::servers;
use crate::protocol::node::TopicPartition;

/// What the controller has committed about a partition.
pub(crate) struct CommittedPartition {
    pub leadership: Leadership,
    pub replicas: Vec<i32>,
    /// The replicas that a reassignment is adding, and those that it is removing.
    pub adding: Vec<i32>,
    pub removing: Vec<i32>,
    pub last_known_elr: Vec<i32>,
    pub min_isr: usize,
}

impl CommittedPartition {
    /// Reads the newest metadata of a partition. Returns `None` if the partition does not exist.
    pub(crate) fn read(lab: &Lab, history: &History, partition: &TopicPartition) -> Option<CommittedPartition> {
        let images = servers(lab).filter_map(|(_, server)| Some((server.metadata()?, server.config())));
        let newest = images.max_by_key(|(image, _)| image.end_offset);
        let registration =
            newest.and_then(|(image, _)| image.topic(&partition.topic)?.partitions.get(&partition.partition));

        // The newest image may lack the partition only because every node is down or still replaying the metadata log.
        // The partition is deleted only if that image is newer than the metadata in which the history last saw it.
        let partition_history = history.partitions.get(partition);
        let is_image_newer =
            |known: &PartitionHistory| newest.is_some_and(|(image, _)| image.end_offset > known.metadata_offset);
        if registration.is_none() && partition_history.is_some_and(is_image_newer) {
            return None;
        }

        let reported = partition_history.and_then(|known| known.leadership.clone());
        let candidates = reported.into_iter().chain(registration.map(leadership_of));
        let mut leadership = candidates.max_by_key(|leadership| leadership.partition_epoch)?;
        leadership.isr.shared_sort();
        leadership.elr.shared_sort();

        let replicas = match registration {
            Some(registration) => registration.replicas.clone(),
            None => partition_history?.replicas.keys().copied().collect(),
        };
        let min_isr =
            newest.map_or(1, |(image, config)| image.topic_configs(&partition.topic, config).min_insync_replicas());
        let adding = registration.map(|registration| registration.adding_replicas.clone());
        let removing = registration.map(|registration| registration.removing_replicas.clone());
        let last_known_elr = registration.map(|registration| registration.last_known_elr.clone());
        Some(CommittedPartition {
            leadership,
            replicas,
            adding: adding.unwrap_or_default(),
            removing: removing.unwrap_or_default(),
            last_known_elr: last_known_elr.unwrap_or_default(),
            min_isr: min_isr.try_into().unwrap_or(1),
        })
    }
}

fn leadership_of(registration: &PartitionRegistration) -> Leadership {
    Leadership {
        leader: (registration.leader >= 0).then_some(registration.leader),
        leader_epoch: registration.leader_epoch,
        partition_epoch: registration.partition_epoch,
        isr: registration.isr.clone(),
        elr: registration.elr.clone(),
    }
}
