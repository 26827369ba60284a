//! Decides which processes get a lane (a column) in the sequence diagram and which partitions it shows, and records the
//! leader and ISR changes of those partitions. Both can be added at any time in a run.
//!
//! An experiment's `focus` can limit the nodes and topics to show. A live run, which has no end, shows more.

use super::{ControllerDecision, DiagramBuilder, Lane, ShownPartition};
use crate::lab::simulation::Lab;
use crate::presentation::history::state::{client_of, node_of};
use crate::protocol::node::{Note, TopicPartition};
use crate::simulator::experiment::ADMIN;
use crate::simulator::sim::{Event, ProcessId};

#[derive(Clone)]
pub(super) struct PartitionState {
    /// Whether the partition has several replicas. Only then are its leader and ISR changes recorded.
    pub(super) is_replicated: bool,
    /// The lane of the broker that last became the partition's leader.
    pub(super) leader_lane: Option<usize>,
    /// The partition epoch of the last recorded change.
    partition_epoch: Option<i32>,
}

/// The lane name of a client from outside the experiment. That is a real client, a client that the host of an embedded
/// cluster has added, or a console that runs tools.
fn external_client_name(lab: &Lab, process: ProcessId) -> Option<String> {
    if let Some(real_clients) = lab.frame_observer(process) {
        return Some(real_clients.client_id().to_owned());
    }
    if let Some(index) = lab.host_client(process) {
        return Some(format!("steplog-{}", index + 1));
    }
    Some(lab.world().spec(process)?.name.clone())
}

impl DiagramBuilder {
    /// Adds the lanes of the experiment's clients, and then those of its nodes.
    pub(super) fn add_declared_lanes(&mut self, lab: &Lab) {
        for process in lab.clients().iter().chain(lab.servers().values()) {
            self.add_process(*process, lab, 0);
        }
    }

    /// Gives a process that was added during the run its lane, when the diagram first needs one.
    pub(super) fn observe_process(&mut self, process: ProcessId, lab: &Lab) {
        if !self.lane_by_process.contains_key(&process) {
            self.experiment = lab.experiment().clone();
            self.add_process(process, lab, self.diagram.end_us);
        }
    }

    /// Adds a lane. There is none for the admin client that sets up the cluster, nor for a node that is not in focus,
    /// unless the run is live.
    fn add_process(&mut self, process: ProcessId, lab: &Lab, added_us: i64) {
        let client = client_of(lab, process);
        let focus = &lab.experiment().focus.nodes;
        let name = if let Some(client) = client {
            let declared = lab.experiment().clients.get(client);
            declared
                .map(|client| client.name.clone())
                .filter(|name| name != ADMIN)
        } else if let Some(node) = node_of(lab, process) {
            let is_shown = self.is_live || focus.is_empty() || focus.contains(&node);
            is_shown.then(|| node.to_string())
        } else {
            self.external_lanes.push(self.diagram.lanes.len());
            external_client_name(lab, process)
        };

        let Some(name) = name else {
            self.lane_by_process.insert(process, None);
            return;
        };
        self.lane_by_process.insert(process, Some(self.diagram.lanes.len()));
        self.diagram.lanes.push(Lane { name, process, client, added_us });
        self.is_closed_by_lane.push(false);
    }

    /// Whether the process is a client from outside the experiment, such as a console tool.
    pub(super) fn is_external(&self, process: ProcessId) -> bool {
        self.lane(process)
            .is_some_and(|lane| self.external_lanes.contains(&lane))
    }

    /// Adds the partitions of the experiment's own topics, in its order.
    pub(super) fn add_declared_partitions(&mut self) {
        for topic in &self.experiment.clone().topics {
            let is_replicated = topic.replication_factor > 1 || topic.assignment.iter().any(|nodes| nodes.len() > 1);
            for partition in 0..topic.partitions {
                if let Some(index) = self.add_partition(&TopicPartition { topic: topic.name.clone(), partition }) {
                    self.partitions[index].is_replicated = is_replicated;
                }
            }
        }
    }

    /// Adds a partition if it is new and shown, and returns its index. The topics in focus are shown. If the focus
    /// is empty or the run is live, all non-internal topics are shown too.
    fn add_partition(&mut self, partition: &TopicPartition) -> Option<usize> {
        let focus = &self.experiment.focus.topics;
        let shows_all = focus.is_empty() || self.is_live;
        let is_shown = focus.contains(&partition.topic) || (shows_all && !partition.topic.starts_with("__"));
        if is_shown && self.shown_partition_index(partition).is_none() {
            self.partition_indices
                .insert(partition.clone(), self.partitions.len());
            self.partitions
                .push(PartitionState { is_replicated: false, leader_lane: None, partition_epoch: None });
            self.diagram
                .partitions
                .push(ShownPartition { topic: partition.topic.clone(), partition: partition.partition });
        }
        self.shown_partition_index(partition)
    }

    pub(super) fn shown_partition_index(&self, partition: &TopicPartition) -> Option<usize> {
        self.partition_indices.get(partition).copied()
    }

    pub(super) fn observe_partitions(&mut self, event: &Event) {
        for note in event.notes() {
            match note {
                Note::TopicCreated { topic, partitions } => {
                    for partition in 0..*partitions {
                        self.add_partition(&TopicPartition { topic: topic.clone(), partition });
                    }
                }
                Note::PartitionChanged {
                    partition, leader, leader_epoch, partition_epoch, in_sync_replicas, ..
                } => {
                    let Some(index) = self.add_partition(partition) else { continue };
                    let state = &mut self.partitions[index];
                    state.is_replicated |= in_sync_replicas.len() > 1;
                    // Every replica reports the same change, so only a higher partition epoch is a new change.
                    if state.is_replicated && state.partition_epoch < Some(*partition_epoch) {
                        state.partition_epoch = Some(*partition_epoch);
                        self.diagram.decisions.push(ControllerDecision {
                            event: event.id.ordinal,
                            at_us: self.time_us(event),
                            partition_index: index,
                            leader: *leader,
                            leader_epoch: *leader_epoch,
                            in_sync_replicas: in_sync_replicas.clone(),
                        });
                    }
                }
                _ => {}
            }
        }
    }
}
