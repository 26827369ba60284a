//! Reports the log directory of each replica to the controller, if the metadata has none or a wrong one (KIP-858;
//! `AssignmentsManager`). That happens when the broker chooses among several directories, or after a disk was replaced.
//! Until the assignment is recorded, this broker is not elected leader of those partitions.

use crate::kafka::metadata::{MetadataImage, MetadataVersion};
use crate::kafka::network::Context;
use crate::protocol::node::{Duration, Instant};
use crate::protocol::wire::messages::assign_replicas_to_dirs::{
    AssignReplicasToDirsRequest, AssignReplicasToDirsResponse, Directory, Partition as AssignedPartition, Topic,
};
use crate::protocol::wire::{ErrorCode, Uuid};

use super::partition::PartitionKey;
use super::{ReplicaManager, ReplicaRequest};

const RETRY_DELAY: Duration = Duration::from_ms(100);

/// The state of AssignReplicasToDirs requests.
#[derive(Debug, Clone, Default)]
pub(crate) struct Assignments {
    in_flight: bool,
    /// When to check again for unreported assignments.
    pub retry: Option<Instant>,
}

impl ReplicaManager {
    /// The replicas whose directory differs from the metadata, grouped by their actual directory. Includes replicas
    /// whose directory failed before it was reported; otherwise the controller would not elect another leader for them.
    fn unreported_assignments(&self, image: &MetadataImage) -> Vec<Directory> {
        let hosted = self
            .partitions
            .iter()
            .map(|(key, partition)| (*key, self.logs.dirs.of(partition.log.directory())));
        let log_dirs = self.logs.dirs.all.iter();
        let lost = log_dirs.flat_map(|log_dir| log_dir.lost.iter().map(move |key| (*key, Some(log_dir))));

        let mut directories: Vec<Directory> = Vec::new();
        for ((topic_id, partition_index), log_dir) in hosted.chain(lost) {
            let Some(id) = log_dir.and_then(|log_dir| log_dir.id) else { continue };
            // A partition that is no longer in the metadata, or whose directory is already recorded, needs no report.
            let Some(registration) = image.partition(topic_id, partition_index) else { continue };
            if registration.directory(self.config.node_id) == Some(id) {
                continue;
            }

            add_assignment(&mut directories, id, (topic_id, partition_index));
        }
        directories
    }

    /// Whether [`Self::send_assignments`] should be called after a change to this partition. This check is cheap, while
    /// that function examines all partitions.
    pub(crate) fn needs_assignment(&self, image: &MetadataImage, key: PartitionKey) -> bool {
        let Some(partition) = self.partitions.get(&key) else { return self.logs.dirs.has_lost(key) };
        let actual = self
            .logs
            .dirs
            .of(partition.log.directory())
            .and_then(|log_dir| log_dir.id);
        let (topic_id, partition_index) = key;
        let assigned = image
            .partition(topic_id, partition_index)
            .and_then(|registration| registration.directory(self.config.node_id));
        self.assignments.retry.is_some() || actual != assigned
    }

    /// Queues a request with all unreported assignments, unless there are none or a request is in flight.
    pub(crate) fn send_assignments(&mut self, cx: &mut Context<'_>, image: &MetadataImage) {
        if self.assignments.in_flight || image.metadata_version() < MetadataVersion::DIRECTORY_ASSIGNMENT {
            return;
        }

        self.assignments.retry = None;
        let directories = self.unreported_assignments(image);
        if directories.is_empty() {
            return;
        }

        self.assignments.in_flight = true;
        let body = AssignReplicasToDirsRequest {
            broker_id: self.config.node_id,
            broker_epoch: self.broker_epoch,
            directories,
            ..Default::default()
        };
        let cause = cx.event();
        self.controller_requests
            .push_back((ReplicaRequest::AssignReplicasToDirs(body), cause));
    }

    /// Schedules another check if the request failed, or if the metadata does not show all assignments yet.
    pub(crate) fn handle_assignments_response(
        &mut self,
        cx: &mut Context<'_>,
        image: &MetadataImage,
        response: Option<&AssignReplicasToDirsResponse>,
    ) {
        self.assignments.in_flight = false;
        let is_done = response.is_some_and(|response| response.error_code == ErrorCode::NONE.0);
        if !is_done || !self.unreported_assignments(image).is_empty() {
            self.assignments.retry = Some(cx.now() + RETRY_DELAY);
        }
    }
}

/// Lists a partition under the directory `id`. Consecutive partitions of one topic share that topic's entry.
fn add_assignment(directories: &mut Vec<Directory>, id: Uuid, (topic_id, partition_index): PartitionKey) {
    let position = match directories.iter().position(|directory| directory.id == id) {
        Some(position) => position,
        None => {
            directories.push(Directory { id, ..Default::default() });
            directories.len() - 1
        }
    };

    let topics = &mut directories[position].topics;
    let partition = AssignedPartition { partition_index, ..Default::default() };
    match topics.last_mut() {
        Some(last) if last.topic_id == topic_id => last.partitions.push(partition),
        _ => topics.push(Topic { topic_id, partitions: vec![partition], ..Default::default() }),
    }
}
