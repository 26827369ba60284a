//! Implements [`console::ClusterAccess`], through which the console's commands read and change a lab's cluster.

use super::Member;
use super::checks::Checks;
use super::scenario::Scenario;
use crate::kafka::metadata::MetadataImage;
use crate::kafka::tools::Tool;
use crate::lab::console::{self, Check, NodeStatus, Process};
use crate::protocol::node::{CallId, Command, ConsoleInput, Duration, EventId, Instant};
use crate::simulator::experiment::{Experiment, NodeCommand};
use crate::simulator::sim::{Fault, NoTrace, ProcessId, ProcessSpec, ProcessState, Stepped};

impl console::ClusterAccess for Scenario {
    fn experiment(&self) -> &Experiment {
        self.programs.experiment()
    }

    fn serves_real_clients(&self) -> bool {
        self.serves_real_clients
    }

    fn now(&self) -> Instant {
        self.cluster.world.now()
    }

    fn elapsed(&self) -> Duration {
        Scenario::elapsed(self)
    }

    fn nodes(&self) -> Vec<NodeStatus<'_>> {
        let world = &self.cluster.world;
        let nodes = self.cluster.servers().iter().filter_map(|(&id, &process)| {
            Some(NodeStatus {
                id,
                process,
                state: world.state(process),
                is_shutting_down: world.is_shutting_down(process),
                last_run: world.runs(process).last(),
                server: world.machine(process)?.as_server()?,
            })
        });
        nodes.collect()
    }

    fn command_node(&mut self, node: i32, command: NodeCommand, delay: Duration, event: EventId) -> Check {
        self.cluster.check_node_command(node, command)?;
        self.cluster.command_node(node, command, delay, event);
        Ok(())
    }

    fn add_broker(&mut self, event: EventId) -> Check<i32> {
        Checks::of(self).check_new_broker()?;
        self.start_next_broker(event)
    }

    fn metadata(&self) -> Option<&MetadataImage> {
        self.cluster.metadata()
    }

    fn topic_names(&self) -> Vec<String> {
        self.topics().into_iter().map(|topic| topic.name).collect()
    }

    fn partition_count(&self, topic: &str) -> Option<i32> {
        Scenario::partition_count(self, topic)
    }

    fn check_more_partitions(&self, more: i64) -> Check {
        Checks::of(self).check_more_partitions(more)
    }

    fn start(&mut self, terminal: usize, previous: Option<ProcessId>, process: Process, event: EventId) -> ProcessId {
        // A terminal keeps one simulated process, whose machine is replaced for each command.
        let member = Member::terminal(process);
        let process_id = match previous {
            Some(process) => {
                self.cluster.world.replace_machine(process, member);
                process
            }
            None => {
                let spec = ProcessSpec::named(&format!("terminal-{terminal}"));
                self.cluster.world.add(spec, member)
            }
        };

        self.cluster
            .inject(Fault::Start { process: process_id, boot: Duration::ZERO }, event);
        process_id
    }

    fn give_input(&mut self, process: ProcessId, input: ConsoleInput, event: EventId) {
        let world = &mut self.cluster.world;
        if world.state(process) != ProcessState::Down {
            world.command(world.now(), process, CallId::NONE, Command::Console(input), Some(event.into()));
        }
    }

    fn tool(&self, process: ProcessId) -> Option<&Tool> {
        self.cluster.world.machine(process)?.as_tool()
    }

    fn fork(&self) -> Box<dyn console::ClusterAccess> {
        Box::new(self.clone())
    }

    fn step_until(&mut self, limit: Instant) -> Option<Stepped> {
        self.cluster.world.step_until(limit, &mut NoTrace)
    }
}
