//! Tells the controller in which directories this broker's replicas lie, where it does not know or has that wrong: with
//! several the broker chooses, and after a disk was lost they lie in a new one. Until the controller knows, this broker is
//! elected for none of them (KIP-858; `AssignmentsManager`).

use crate::metadata::MetadataImage;
use crate::network::Context;
use crate::node::{Duration, Instant};
use crate::wire::ErrorCode;
use crate::wire::messages::assign_replicas_to_dirs::{
    AssignReplicasToDirsRequest, AssignReplicasToDirsResponse, Directory, Partition as AssignedPartition, Topic,
};

use super::partition::PartitionKey;
use super::{ReplicaManager, ReplicaRequest};

const RETRY_DELAY: Duration = Duration::from_ms(100);

/// What the controller is told of directories.
#[derive(Debug, Clone, Default)]
pub(crate) struct Assignments {
    in_flight: bool,
    /// When to look again whether all is told.
    pub retry: Option<Instant>,
}

impl ReplicaManager {
    /// The replicas for which the metadata names another directory, by the one where they lie. One that was lost before
    /// the controller knew where it lay has to be told too, or nobody else would lead it.
    fn misplaced(&self, image: &MetadataImage) -> Vec<Directory> {
        let held = self.partitions.iter().map(|(key, partition)| (*key, self.logs.dirs.of(partition.log.directory())));
        let log_dirs = self.logs.dirs.all.iter();
        let lost = log_dirs.flat_map(|log_dir| log_dir.lost.iter().map(move |key| (*key, Some(log_dir))));
        let mut directories: Vec<Directory> = Vec::new();
        for ((topic_id, partition_index), log_dir) in held.chain(lost) {
            let Some(id) = log_dir.and_then(|log_dir| log_dir.id) else { continue };
            let registration = image.partition(topic_id, partition_index);
            if registration.is_none_or(|known| known.directory(self.config.node_id) == Some(id)) {
                continue;
            }
            let at = directories.iter().position(|directory| directory.id == id).unwrap_or_else(|| {
                directories.push(Directory { id, ..Default::default() });
                directories.len() - 1
            });
            let topics = &mut directories[at].topics;
            let partition = AssignedPartition { partition_index, ..Default::default() };
            match topics.last_mut() {
                Some(last) if last.topic_id == topic_id => last.partitions.push(partition),
                _ => topics.push(Topic { topic_id, partitions: vec![partition], ..Default::default() }),
            }
        }
        directories
    }

    /// Whether a change to a partition calls for [`Self::send_assignments`], which looks at all of them.
    pub fn needs_assignment(&self, image: &MetadataImage, key: PartitionKey) -> bool {
        let Some(partition) = self.partitions.get(&key) else { return self.logs.dirs.has_lost(key) };
        let actual = self.logs.dirs.of(partition.log.directory()).and_then(|log_dir| log_dir.id);
        let assigned = image.partition(key.0, key.1).and_then(|known| known.directory(self.config.node_id));
        self.assignments.retry.is_some() || actual != assigned
    }

    pub fn send_assignments(&mut self, cx: &mut Context<'_>, image: &MetadataImage) {
        if self.assignments.in_flight {
            return;
        }
        self.assignments.retry = None;
        let directories = self.misplaced(image);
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
        self.controller_requests.push_back((ReplicaRequest::AssignReplicasToDirs(body), cause));
    }

    /// What was decided is in the metadata by then, or soon; what was not is told again.
    pub fn handle_assignments_response(
        &mut self,
        cx: &mut Context<'_>,
        image: &MetadataImage,
        response: Option<&AssignReplicasToDirsResponse>,
    ) {
        self.assignments.in_flight = false;
        let is_done = response.is_some_and(|response| response.error_code == ErrorCode::NONE.0);
        if !is_done || !self.misplaced(image).is_empty() {
            self.assignments.retry = Some(cx.now() + RETRY_DELAY);
        }
    }
}
