//! Nodes as containers: `docker` and its verbs.

use super::ConsoleEventKind;
use super::absent::{INSTALLED, NO_LOG_FILES, NO_ZOOKEEPER};
use super::commands::Call;
use super::outcome::{Done, Outcome};
use crate::experiment::{Control, NodeCommand, Role, ServerNode};
use crate::lab::Lab;
use crate::lab::checks::Check;
use crate::node::{Duration, EventId};
use crate::sim::{ProcessId, ProcessState};
use crate::tools::command_line::DockerVerb;

/// Until a fault has been applied.
pub(super) const SETTLING: Duration = Duration::from_ms(1);

const DOCKER_USAGE: &str = "this console has only `docker ps`, `docker exec NAME COMMAND` and `docker kill|stop|start|restart|pause|unpause NAME`";

/// The last number in a name.
pub(super) fn last_number(name: &str) -> Option<i32> {
    name.rsplit(|c: char| !c.is_ascii_digit()).find(|digits| !digits.is_empty())?.parse().ok()
}

impl Lab {
    /// The node that a container name stands for: any name that ends in its id (`kafka2`, or Compose's `app-kafka2-1`),
    /// or a tutorial's name for its only broker.
    pub(super) fn container(&self, name: &str) -> Option<i32> {
        let service = name.strip_suffix("-1").or(name.strip_suffix("_1"));
        let name = service.filter(|service| service.ends_with(|c: char| c.is_ascii_digit())).unwrap_or(name);
        match last_number(name).filter(|_| name.ends_with(|c: char| c.is_ascii_digit())) {
            Some(id) => self.servers.contains_key(&id).then_some(id),
            None if name.contains("kafka") || name.contains("broker") => {
                self.experiment().brokers().next().map(|node| node.id)
            }
            None => None,
        }
    }

    /// The node that a command runs on, if it or its terminal names one.
    pub(super) fn node_of_call(&self, terminal: usize, container: Option<&str>) -> Option<i32> {
        container.map_or(self.terminals[terminal].container, |name| self.container(name))
    }

    pub(super) fn hosts(&self) -> Vec<String> {
        self.experiment().cluster.nodes.iter().map(ServerNode::host).collect()
    }

    /// `docker exec -it NAME bash`, and `exit`.
    pub(super) fn enter_container(&mut self, call: &Call<'_>) -> Outcome {
        let node = call.container.and_then(|name| self.container(name));
        self.terminals[call.terminal].container = node;
        match node {
            Some(node) => Outcome::remark(format!("this terminal is on node {node} until `exit`")),
            None if call.name == "exit" => Outcome::default(),
            None => Outcome::remark("the tools run in this terminal: type the next command"),
        }
    }

    pub(super) fn is_stopped(&self, node: i32) -> bool {
        let is_down = |process: &ProcessId| {
            self.world.state(*process) == ProcessState::Down || self.world.is_shutting_down(*process)
        };
        self.servers.get(&node).is_some_and(is_down)
    }

    /// A node that is shutting down starts when it has exited.
    pub(super) fn command_from_console(&mut self, call: &Call<'_>, node: i32, command: NodeCommand) -> Check {
        match self.check_node_command(node, command) {
            Err(_) if command == NodeCommand::Start && self.is_stopped(node) => {
                _ = self.shell_mut().restarting.insert(node)
            }
            checked => checked.map(|()| self.carry_out_for_console(call.terminal, node, command, call.event))?,
        }
        Ok(())
    }

    fn carry_out_for_console(&mut self, terminal: usize, node: i32, command: NodeCommand, event: EventId) {
        self.command_node(node, command, event);
        self.record(terminal, ConsoleEventKind::Control(Control::Node { node, command }));
    }

    pub(super) fn restart_if_wanted(&mut self, process: ProcessId, event: EventId) {
        if let Some(node) = self.node_of(process).filter(|node| self.shell.restarting.contains(node)) {
            self.shell_mut().restarting.remove(&node);
            self.carry_out_for_console(0, node, NodeCommand::Start, event);
        }
    }

    pub(super) fn docker(&mut self, call: &Call<'_>) -> Done {
        let (verb, operands) = (call.args.first().map_or("", String::as_str), call.operands());
        let names = operands.get(1..).unwrap_or_default();
        let is_compose = call.program.iter().any(|field| field.value.ends_with("compose"));
        let command = match verb {
            "ps" | "ls" | "get" => return Ok(Outcome::text(self.docker_ps())),
            "logs" => return Ok(Outcome::refusal(NO_LOG_FILES).offer("docker ps")),
            "" | "version" | "info" | "run" | "pull" | "build" | "images" | "network" | "volume" | "apply"
            | "create" => {
                return Ok(Outcome::remark(INSTALLED));
            }
            "up" if !self.servers.keys().any(|node| self.is_stopped(*node)) => return Ok(Outcome::remark(INSTALLED)),
            "up" => NodeCommand::Start,
            "down" | "restart" => NodeCommand::ShutDown,
            _ => match DockerVerb::named(verb).filter(|_| names.len() + 1 == call.args.len()) {
                Some(verb) if is_compose || !names.is_empty() => verb.into(),
                _ => return Ok(Outcome::refusal(DOCKER_USAGE).offer("docker ps")),
            },
        };
        let mut outcome = Outcome { pause: (!call.is_last).then_some(SETTLING), ..Outcome::default() };
        let applies = |node: &&ServerNode| self.is_stopped(node.id) == (command == NodeCommand::Start);
        let all = self.experiment().cluster.nodes.iter().filter(applies).map(ServerNode::host);
        let names: Vec<String> =
            if names.is_empty() { all.collect() } else { names.iter().map(|name| (*name).to_owned()).collect() };
        for name in names {
            if name.contains("zookeeper") || name.starts_with("zk") {
                outcome.hints.push(NO_ZOOKEEPER.to_owned());
                continue;
            }
            let failed = |why: String| Outcome::error(format!("Error response from daemon: {why}")).offer("docker ps");
            let node = self.container(&name).ok_or_else(|| failed(format!("No such container: {name}")))?;
            let command = if verb == "restart" && self.is_stopped(node) { NodeCommand::Start } else { command };
            self.command_from_console(call, node, command).map_err(failed)?;
            if verb == "restart" && command == NodeCommand::ShutDown {
                self.shell_mut().restarting.insert(node);
            }
            outcome.stdout += &format!("{name}\n");
        }
        Ok(if verb == "down" {
            outcome.hint("the nodes keep their data").offer("docker compose up -d")
        } else {
            outcome
        })
    }

    /// Includes the nodes that are down, like `docker ps -a`.
    fn docker_ps(&self) -> String {
        let mut table = format!("{:<15}{:<15}{:<20}STATUS\n", "NAMES", "IMAGE", "ROLES");
        for node in &self.experiment().cluster.nodes {
            let Some(&process) = self.servers.get(&node.id) else { continue };
            let roles = node.roles.iter().copied().map(Role::name);
            let Some(run) = self.world.runs(process).last() else { continue };
            let seconds = |since| self.world.now().since(since).as_ms() / 1_000;
            let status = match (self.world.state(process), run.dead_at) {
                // 128 + SIGKILL.
                (_, Some(at)) => format!("Exited ({}) {} seconds ago", run.exit_code.unwrap_or(137), seconds(at)),
                (ProcessState::Stopped, _) => format!("Up {} seconds (Paused)", seconds(run.spawned_at)),
                _ => format!("Up {} seconds", seconds(run.spawned_at)),
            };
            let roles = roles.collect::<Vec<_>>().join(",");
            table += &format!("{:<15}{:<15}{roles:<20}{status}\n", node.host(), "steplog/kafka");
        }
        table
    }
}

impl From<DockerVerb> for NodeCommand {
    fn from(verb: DockerVerb) -> NodeCommand {
        match verb {
            DockerVerb::Kill => NodeCommand::Kill,
            DockerVerb::Stop => NodeCommand::ShutDown,
            DockerVerb::Start => NodeCommand::Start,
            DockerVerb::Pause => NodeCommand::Pause,
            DockerVerb::Unpause => NodeCommand::Resume,
        }
    }
}
