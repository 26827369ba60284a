//! What the console sees of a cluster, and what it can do to it.

use super::{Check, Process};
use crate::kafka::metadata::MetadataImage;
use crate::kafka::server::{GroupSnapshot, Server};
use crate::kafka::tools::{Tool, ToolKind};
use crate::protocol::disk::MemoryDisk;
use crate::protocol::node::{ConsoleInput, Duration, EventId, Instant};
use crate::simulator::experiment::{Experiment, NodeCommand, ServerNode};
use crate::simulator::sim::{ProcessId, ProcessRun, ProcessState, Stepped};

/// The console's view of a cluster. The parameter `event` is the simulator event that is recorded as an action's cause.
pub(crate) trait ClusterAccess {
    fn experiment(&self) -> &Experiment;
    /// Whether the cluster serves real clients.
    fn serves_real_clients(&self) -> bool;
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

    /// Starts a process for a terminal. If the terminal has had a process before, that ID (`previous`) is reused.
    fn start(&mut self, terminal: usize, previous: Option<ProcessId>, process: Process, event: EventId) -> ProcessId;
    /// Does nothing if the process has ended.
    fn give_input(&mut self, process: ProcessId, input: ConsoleInput, event: EventId);
    fn tool(&self, process: ProcessId) -> Option<&Tool>;

    /// An independent copy of the cluster, in which a corrected command can be tried without any effect.
    fn fork(&self) -> Box<dyn ClusterAccess>;
    /// Executes the next event of a copy from `fork`, if it is at or before `limit`. The copy gets no input from Java
    /// programs or real clients.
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

    /// The ID of the node that a container name stands for.
    ///
    /// - `kafka2`, and Compose's `app-kafka2-1`, are node 2.
    /// - A name without a number, such as `kafka` or `broker`, is the first broker.
    /// - Another service, such as `kafka-ui`, is not a node.
    pub(super) fn node_of_container(&self, name: &str) -> Option<i32> {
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
            .filter(|group| tool.is_none_or(|tool| works_on_group(tool, group)));
        groups.map(|group| group.group_id).collect()
    }
}

/// Whether the tool works on a group of this type.
pub(super) fn works_on_group(tool: ToolKind, group: &GroupSnapshot) -> bool {
    match tool {
        ToolKind::ShareGroups | ToolKind::ConsoleShareConsumer => group.group_type == "share",
        ToolKind::ConsumerGroups | ToolKind::ConsoleConsumer | ToolKind::ConsumerPerfTest | ToolKind::Kcat => {
            group.group_type != "share"
        }
        _ => true,
    }
}
