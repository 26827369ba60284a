//! The lanes and partitions of a diagram, which may be added at any time, and the partitions' leader and ISR changes.
//!
//! The parent module defines a *lane* (the column of one process) and a *terminal* (a lane without a program). An
//! experiment's *focus* lists the nodes and topics to show. A *decision* is a change of a partition's leader or ISR.

use super::{ControllerDecision, DiagramBuilder, Lane, ShownPartition};
use crate::lab::simulation::Lab;
use crate::presentation::history::state::{client_of, node_of};
use crate::protocol::node::{Note, TopicPartition};
use crate::simulator::experiment::ADMIN;
use crate::simulator::sim::{Event, ProcessId};

#[derive(Clone)]
pub(super) struct PartitionState {
    /// Whether the partition has several replicas. Only such a partition has decisions.
    pub(super) is_replicated: bool,
    /// The lane of the broker that last became the partition's leader.
    pub(super) leader: Option<usize>,
    /// The partition epoch of the last decision.
    partition_epoch: Option<i32>,
}

/// The lane name of a terminal: a real client, a client that the host of an embedded cluster has added, or a console.
fn terminal_name(lab: &Lab, process: ProcessId) -> Option<String> {
    if let Some(frames) = lab.frame_observer(process) {
        return Some(frames.client_id().to_owned());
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
        if !self.processes.contains_key(&process) {
            self.experiment = lab.experiment().clone();
            self.add_process(process, lab, self.diagram.end);
        }
    }

    /// Adds a lane. There is none for the admin client that sets up the cluster, nor for a node that is not in focus. A
    /// *live* run, which has no end, ignores the focus.
    fn add_process(&mut self, process: ProcessId, lab: &Lab, at: i64) {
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
            self.terminals.push(self.diagram.lanes.len());
            terminal_name(lab, process)
        };

        let Some(name) = name else {
            self.processes.insert(process, None);
            return;
        };
        self.processes.insert(process, Some(self.diagram.lanes.len()));
        self.diagram.lanes.push(Lane { name, process, client, added_us: at });
        self.closed.push(false);
    }

    pub(super) fn is_terminal(&self, process: ProcessId) -> bool {
        self.lane(process).is_some_and(|lane| self.terminals.contains(&lane))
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

    /// Adds a partition if it is new and shown, and returns its index. The topics in focus are shown. Without any, and
    /// in a live run, so are all topics that are not internal.
    fn add_partition(&mut self, partition: &TopicPartition) -> Option<usize> {
        let focus = &self.experiment.focus.topics;
        let shows_all = focus.is_empty() || self.is_live;
        let in_focus = focus.contains(&partition.topic) || (shows_all && !partition.topic.starts_with("__"));
        if in_focus && self.partition(partition).is_none() {
            self.partition_index.insert(partition.clone(), self.partitions.len());
            self.partitions
                .push(PartitionState { is_replicated: false, leader: None, partition_epoch: None });
            self.diagram
                .partitions
                .push(ShownPartition { topic: partition.topic.clone(), partition: partition.partition });
        }
        self.partition(partition)
    }

    /// The partition's index in the diagram, if it is shown.
    pub(super) fn partition(&self, partition: &TopicPartition) -> Option<usize> {
        self.partition_index.get(partition).copied()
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
                    // Every replica reports the same change, so only a higher partition epoch is a new decision.
                    if state.is_replicated && state.partition_epoch < Some(*partition_epoch) {
                        state.partition_epoch = Some(*partition_epoch);
                        self.diagram.decisions.push(ControllerDecision {
                            event: event.id.ordinal,
                            at_us: self.at(event),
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
