//! The cluster of a dry run: an experiment whose nodes never start.

use super::{Check, ClusterAccess, NodeStatus, Process};
use crate::basics::message::message;
use crate::kafka::metadata::MetadataImage;
use crate::kafka::tools::Tool;
use crate::protocol::node::{ConsoleInput, Duration, EventId, Instant};
use crate::simulator::experiment::{Experiment, NodeCommand};
use crate::simulator::sim::{ProcessId, Stepped};

#[derive(Clone)]
pub(super) struct NoCluster(pub Experiment);

impl ClusterAccess for NoCluster {
    fn experiment(&self) -> &Experiment {
        &self.0
    }

    fn serves_real_clients(&self) -> bool {
        false
    }

    fn now(&self) -> Instant {
        Instant(0)
    }

    fn elapsed(&self) -> Duration {
        Duration::ZERO
    }

    fn nodes(&self) -> Vec<NodeStatus<'_>> {
        Vec::new()
    }

    fn command_node(&mut self, _: i32, _: NodeCommand, _: Duration, _: EventId) -> Check {
        Err(message!("console-no-broker"))
    }

    fn add_broker(&mut self, _: EventId) -> Check<i32> {
        Err(message!("console-no-broker"))
    }

    fn metadata(&self) -> Option<&MetadataImage> {
        None
    }

    fn topic_names(&self) -> Vec<String> {
        Vec::new()
    }

    fn partition_count(&self, _: &str) -> Option<i32> {
        None
    }

    fn check_more_partitions(&self, _: i64) -> Check {
        Ok(())
    }

    fn start(&mut self, _: usize, _: Option<ProcessId>, _: Process, _: EventId) -> ProcessId {
        ProcessId(0)
    }

    fn give_input(&mut self, _: ProcessId, _: ConsoleInput, _: EventId) {}

    fn tool(&self, _: ProcessId) -> Option<&Tool> {
        None
    }

    fn fork(&self) -> Box<dyn ClusterAccess> {
        Box::new(self.clone())
    }

    fn step_until(&mut self, _: Instant) -> Option<Stepped> {
        None
    }
}
