//! Looks up a partition's replicas and leader at a run's current position, for the released methods that return them.
//!
//! A `partition` is an index into the partitions that the story shows.

use crate::broker::PartitionEnds;
use crate::controller::PartitionRegistration;
use crate::disk::read_file;
use crate::history::run::Run;
use crate::log::{LOG_SUFFIX, log_directory_name, segment_file};
use crate::sim::ProcessId;
use crate::view::inspect::{self, Inspected};

impl Run {
    /// The active segment of a shown partition on its leader's disk at the position.
    pub(super) fn segment(&self, partition: usize) -> Option<Inspected> {
        let shown = self.story().partitions.get(partition)?;
        let (ends, process) = self.leader(partition)?;

        // Opening a file needs a mutable disk, so this reads from a clone, which shares the file contents.
        let mut disk = self.lab().world().machine(process)?.as_server()?.disk().clone();
        let base_offset = ends.active_segment?;
        let directory = log_directory_name(&shown.topic, shown.partition);
        let path = segment_file(&directory, base_offset, LOG_SUFFIX);
        let bytes = read_file(&mut disk, &path).ok()?;
        Some(inspect::segment(bytes))
    }

    /// A node's metadata and log of a partition. For a node that is down, their last state.
    pub(super) fn replica(&self, partition: usize, node: i32) -> Option<(PartitionEnds<'_>, ProcessId)> {
        let shown = self.story().partitions.get(partition)?;
        let process = *self.lab().servers().get(&node)?;
        let server = self.lab().world().machine(process)?.as_server()?;
        Some((server.partition_ends(&shown.topic, shown.partition)?, process))
    }

    /// A partition's registration, from the broker with the newest metadata.
    pub(super) fn decided(&self, partition: usize) -> Option<&PartitionRegistration> {
        let known = self
            .lab()
            .servers()
            .keys()
            .filter_map(|node| Some(self.replica(partition, *node)?.0));
        known.max_by_key(|ends| ends.heard).map(|ends| ends.registration)
    }

    /// The leader's replica of a partition, and its process.
    pub(super) fn leader(&self, partition: usize) -> Option<(PartitionEnds<'_>, ProcessId)> {
        self.replica(partition, self.decided(partition)?.leader)
    }
}
