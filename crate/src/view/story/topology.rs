//! The lanes and partitions of a story, which may be added at any time, and the partitions' leader and ISR changes.

use super::{Decision, Lane, ShownPartition, StoryBuilder};
use crate::experiment::{ADMIN, Lab};
use crate::node::{Note, TopicPartition};
use crate::sim::Event;

#[derive(Clone)]
pub(super) struct PartitionState {
    pub(super) is_replicated: bool,
    /// The lane that became its leader last.
    pub(super) leader: Option<usize>,
    /// Of the last decision.
    partition_epoch: Option<i32>,
}

impl StoryBuilder {
    /// Adds a lane for each new client that runs a program, then for each new server in focus.
    pub(super) fn add_lanes(&mut self, lab: &Lab) {
        let processes = lab.clients().len() + lab.servers().len();
        if std::mem::replace(&mut self.processes, processes) == processes {
            return;
        }
        self.experiment = lab.experiment().clone();
        for (index, (client, process)) in lab.experiment().clients.iter().zip(lab.clients()).enumerate() {
            if client.name != ADMIN {
                self.add_lane(Lane { name: client.name.clone(), process: *process, client: Some(index) });
            }
        }
        let focus = &lab.experiment().focus.nodes;
        for (id, process) in lab.servers() {
            if focus.is_empty() || focus.contains(id) {
                self.add_lane(Lane { name: id.to_string(), process: *process, client: None });
            }
        }
    }

    fn add_lane(&mut self, lane: Lane) {
        if self.lane(lane.process).is_none() {
            self.story.lanes.push(lane);
            self.closed.push(false);
        }
    }

    /// The experiment's own topics come first, in its order.
    pub(super) fn add_declared_partitions(&mut self) {
        for topic in &self.experiment.clone().topics {
            let is_replicated = topic.replication_factor > 1 || topic.assignment.iter().any(|nodes| nodes.len() > 1);
            for partition in 0..topic.partitions {
                self.add_partition(&TopicPartition { topic: topic.name.clone(), partition }, is_replicated);
            }
        }
    }

    /// The partition's index, or `None` if its topic is not in focus.
    fn add_partition(&mut self, partition: &TopicPartition, is_replicated: bool) -> Option<usize> {
        let focus = &self.experiment.focus.topics;
        let in_focus =
            if focus.is_empty() { !partition.topic.starts_with("__") } else { focus.contains(&partition.topic) };
        if in_focus && self.partition(partition).is_none() {
            self.partition_index.insert(partition.clone(), self.partitions.len());
            self.partitions.push(PartitionState { is_replicated, leader: None, partition_epoch: None });
            self.story
                .partitions
                .push(ShownPartition { topic: partition.topic.clone(), partition: partition.partition });
        }
        self.partition(partition)
    }

    pub(super) fn partition(&self, partition: &TopicPartition) -> Option<usize> {
        self.partition_index.get(partition).copied()
    }

    pub(super) fn observe_partitions(&mut self, event: &Event) {
        for note in event.notes() {
            match note {
                Note::TopicCreated { topic, partitions } => {
                    for partition in 0..*partitions {
                        self.add_partition(&TopicPartition { topic: topic.clone(), partition }, false);
                    }
                }
                Note::PartitionChanged {
                    partition, leader, leader_epoch, partition_epoch, in_sync_replicas, ..
                } => {
                    let Some(index) = self.add_partition(partition, false) else { continue };
                    let state = &mut self.partitions[index];
                    state.is_replicated |= in_sync_replicas.len() > 1;
                    // Every replica reports the same change.
                    if state.is_replicated && state.partition_epoch < Some(*partition_epoch) {
                        state.partition_epoch = Some(*partition_epoch);
                        self.story.decisions.push(Decision {
                            event: event.id.ordinal,
                            at: self.at(event),
                            partition: index,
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
