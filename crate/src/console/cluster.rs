//! What the console sees of a cluster, and what it can do to it.

use super::{Check, Process};
use crate::disk::MemoryDisk;
use crate::experiment::{Experiment, NodeCommand, ServerNode};
use crate::metadata::MetadataImage;
use crate::node::{ConsoleInput, Duration, EventId, Instant};
use crate::server::{GroupSnapshot, Server};
use crate::sim::{ProcessId, ProcessRun, ProcessState, Stepped};
use crate::tools::{Tool, ToolKind};

/// The console's view of a cluster. A method's `event` is the cause of what it does.
pub(crate) trait ClusterAccess {
    fn experiment(&self) -> &Experiment;
    /// Whether the cluster serves real clients.
    fn is_hosted(&self) -> bool;
    fn now(&self) -> Instant;
    /// The time since t = 0.
    fn elapsed(&self) -> Duration;

    /// The nodes, in the order of their ids.
    fn nodes(&self) -> Vec<NodeStatus<'_>>;
    fn command_node(&mut self, node: i32, command: NodeCommand, delay: Duration, event: EventId) -> Check;
    /// Adds a broker, and returns its id.
    fn add_broker(&mut self, event: EventId) -> Check<i32>;

    fn metadata(&self) -> Option<&MetadataImage>;
    /// The names of the user topics that exist or are being created.
    fn topic_names(&self) -> Vec<String>;
    fn partition_count(&self, topic: &str) -> Option<i32>;
    fn check_more_partitions(&self, more: i64) -> Check;

    /// Starts a terminal's process, as a new run of its `previous` one if it has had one.
    fn start(&mut self, terminal: usize, previous: Option<ProcessId>, process: Process, event: EventId) -> ProcessId;
    /// Does nothing if the process has ended.
    fn give_input(&mut self, process: ProcessId, input: ConsoleInput, event: EventId);
    fn tool(&self, process: ProcessId) -> Option<&Tool>;

    /// An independent copy, in which a correction is tried.
    fn fork(&self) -> Box<dyn ClusterAccess>;
    /// Executes the next event of such a copy, if it is at or before `limit`. Programs and the host give it no input.
    fn step_until(&mut self, limit: Instant) -> Option<Stepped>;
}

pub(crate) struct NodeStatus<'a> {
    pub id: i32,
    pub process: ProcessId,
    pub state: ProcessState,
    pub is_shutting_down: bool,
    pub last_run: Option<&'a ProcessRun>,
    pub server: &'a Server<MemoryDisk>,
}

/// The last number in a name.
pub(super) fn last_number(name: &str) -> Option<i32> {
    name.rsplit(|c: char| !c.is_ascii_digit())
        .find(|digits| !digits.is_empty())?
        .parse()
        .ok()
}

impl dyn ClusterAccess + '_ {
    pub(super) fn node(&self, id: i32) -> Option<NodeStatus<'_>> {
        self.nodes().into_iter().find(|node| node.id == id)
    }

    pub(super) fn node_ids(&self) -> Vec<i32> {
        self.nodes().iter().map(|node| node.id).collect()
    }

    pub(super) fn is_stopped(&self, id: i32) -> bool {
        self.node(id)
            .is_some_and(|node| node.state == ProcessState::Down || node.is_shutting_down)
    }

    /// The node that a container name stands for: any name that ends in its id (`kafka2`, or Compose's `app-kafka2-1`),
    /// or a tutorial's name for its only broker. A service beside the brokers, such as `kafka-ui`, is none.
    pub(super) fn container(&self, name: &str) -> Option<i32> {
        let last_word = name
            .rsplit(|c: char| !c.is_ascii_alphabetic())
            .find(|word| !word.is_empty());
        if matches!(last_word, Some("ui" | "manager" | "connect" | "exporter" | "registry")) {
            return None;
        }

        let ends_in_digit = |name: &str| name.ends_with(|c: char| c.is_ascii_digit());
        // Compose appends the number of the replica to the name of the service.
        let name = match name.strip_suffix("-1").or(name.strip_suffix("_1")) {
            Some(service) if ends_in_digit(service) => service,
            _ => name,
        };

        if ends_in_digit(name)
            && let Some(id) = last_number(name)
        {
            self.node(id).map(|node| node.id)
        } else if name.contains("kafka") || name.contains("broker") {
            self.experiment().brokers().next().map(|node| node.id)
        } else {
            None
        }
    }

    pub(super) fn hosts(&self) -> Vec<String> {
        self.experiment().cluster.nodes.iter().map(ServerNode::host).collect()
    }

    pub(super) fn example_topic(&self) -> String {
        self.topic_names().pop().unwrap_or_else(|| "test".to_owned())
    }

    pub(super) fn groups(&self) -> Vec<GroupSnapshot> {
        self.nodes().iter().flat_map(|node| node.server.groups()).collect()
    }

    /// The groups that a tool works on.
    pub(super) fn group_ids(&self, tool: Option<ToolKind>) -> Vec<String> {
        let groups = self
            .groups()
            .into_iter()
            .filter(|group| tool.is_none_or(|tool| is_for(tool, group)));
        groups.map(|group| group.group_id).collect()
    }
}

/// Whether the tool works on a group of this type.
pub(super) fn is_for(tool: ToolKind, group: &GroupSnapshot) -> bool {
    match tool {
        ToolKind::ShareGroups | ToolKind::ConsoleShareConsumer => group.group_type == "share",
        ToolKind::ConsumerGroups | ToolKind::ConsoleConsumer | ToolKind::ConsumerPerfTest | ToolKind::Kcat => {
            group.group_type != "share"
        }
        _ => true,
    }
}
