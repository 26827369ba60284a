//! The `docker` command. It treats each simulated node as a container that can be listed, stopped, killed and started.
//!
//! The *verb* is the first argument, such as `kill`. Compose's verbs `up` and `down` are handled here too. A verb
//! becomes a [`NodeCommand`] for each named container. `restart` needs two: the node is shut down, and its start stays
//! *pending* until its process has exited.

use super::commands::Call;
use super::files::Files;
use super::history::History;
use super::outcome::{CommandResult, Outcome};
use super::{Check, ClusterAccess, ConsoleEventKind};
use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeMap;
use crate::kafka::tools::command_line::DockerVerb;
use crate::protocol::node::{Duration, EventId};
use crate::simulator::experiment::{NodeCommand, Role, ServerNode};
use crate::simulator::sim::{ProcessId, ProcessState};

/// How long the next command waits after a node was given a command, so that this has taken effect.
pub(super) const NODE_COMMAND_PAUSE: Duration = Duration::from_ms(1);

/// How long a killed container's kernel still accepts data. The value is that of the experiment `acks-0`.
const CONTAINER_EXIT: Duration = Duration::from_ms(100);
/// How long a container takes to start, as in `acks-0`. That includes the start of a JVM, and the wait until the
/// broker's previous session has expired.
const CONTAINER_BOOT: Duration = Duration::from_ms(14_300);

/// The exit code of a killed container: 128 + SIGKILL.
const KILLED: i32 = 137;

/// The verbs that the console accepts without doing anything. Most of their uses only set up an installation.
const SETUP_VERBS: [&str; 11] =
    ["", "version", "info", "run", "pull", "build", "images", "network", "volume", "apply", "create"];

/// What the console remembers about starting nodes.
#[derive(Clone, Default)]
pub(super) struct NodeStarts {
    /// The node that each properties file has started, by the file's name.
    pub by_file: BTreeMap<String, i32>,
    /// The nodes with a pending start, each with its boot time.
    pending: BTreeMap<i32, Duration>,
    /// Whether containers exit and start without [`CONTAINER_EXIT`] and [`CONTAINER_BOOT`].
    pub are_containers_instant: bool,
}

/// The commands that list, start and stop nodes.
pub(super) struct NodeCommands<'a> {
    pub cluster: &'a mut dyn ClusterAccess,
    pub files: &'a Files,
    pub starts: &'a mut NodeStarts,
    pub history: &'a mut History,
}

impl NodeCommands<'_> {
    /// Gives a node a command. A start of a node that is still shutting down waits until it has exited.
    pub(crate) fn command(&mut self, call: &Call<'_>, node: i32, command: NodeCommand, delay: Duration) -> Check {
        // A JVM that is still booting has no shutdown hook yet, so SIGTERM ends it at once.
        let is_booting = self
            .cluster
            .node(node)
            .is_some_and(|process| process.state == ProcessState::Booting);
        if command == NodeCommand::ShutDown && is_booting {
            return self.command(call, node, NodeCommand::Kill, Duration::ZERO);
        }

        match self.cluster.command_node(node, command, delay, call.event) {
            Ok(()) => self.record(call.terminal, ConsoleEventKind::Node { node, command, delay }),
            Err(_) if command == NodeCommand::Start && self.cluster.is_stopped(node) => {
                self.starts.pending.insert(node, delay);
            }
            Err(obstacle) => return Err(obstacle),
        }
        Ok(())
    }

    pub(crate) fn record(&mut self, terminal: usize, event: ConsoleEventKind) {
        self.history.record(self.cluster.elapsed(), terminal, event);
    }

    /// Starts the node whose process has just exited, if a start is pending for it.
    pub(crate) fn restart_if_wanted(&mut self, exited: ProcessId, event: EventId) {
        let nodes = self.cluster.nodes();
        let Some(node) = nodes.iter().find(|node| node.process == exited).map(|node| node.id) else { return };
        let Some(delay) = self.starts.pending.remove(&node) else { return };

        let started = self.cluster.command_node(node, NodeCommand::Start, delay, event);
        if started.is_ok() {
            // The terminal that asked for the start is not remembered, so the history attributes it to the first.
            self.record(0, ConsoleEventKind::Node { node, command: NodeCommand::Start, delay });
        }
    }

    pub(crate) fn docker(&mut self, call: &Call<'_>) -> CommandResult {
        let verb = call.args.first().map_or("", String::as_str);
        let operands = call.operands();
        let names = operands.get(1..).unwrap_or_default(); // The first operand is the verb.

        let has_stopped_node = || {
            self.cluster
                .node_ids()
                .iter()
                .any(|node| self.cluster.is_stopped(*node))
        };
        if SETUP_VERBS.contains(&verb) || (verb == "up" && !has_stopped_node()) {
            return Ok(Outcome::installation_step(call));
        }

        // A verb of `DockerVerb` (`kill`, `stop`, `start`, `pause` or `unpause`) is supported only without options.
        // Only Compose may omit the names, which means all nodes.
        let is_compose = call.program.iter().any(|field| field.value.ends_with("compose"));
        let verb_and_names = 1 + names.len();
        let has_options = call.args.len() != verb_and_names;
        let has_supported_arguments = !has_options && (is_compose || !names.is_empty());
        let command = match verb {
            "ps" | "ls" | "get" => return Ok(Outcome::text(self.docker_ps())),
            "logs" => return Ok(Outcome::refusal(message!("console-no-server-log")).offer("docker ps")),
            "up" => NodeCommand::Start,
            // For `restart`, the command only selects the containers. `restart_node` gives the actual commands.
            "down" | "restart" => NodeCommand::ShutDown,
            _ if has_supported_arguments && let Some(docker_verb) = DockerVerb::named(verb) => docker_verb.into(),
            _ => return Ok(Outcome::refusal(message!("console-docker-usage")).offer("docker ps")),
        };
        self.command_containers(call, verb, command, names)
    }

    /// Gives the command to each named container, and prints its name as Docker does.
    fn command_containers(
        &mut self,
        call: &Call<'_>,
        verb: &str,
        command: NodeCommand,
        names: &[&str],
    ) -> CommandResult {
        let (delay, mut outcome) = self.delay_and_outcome(verb, call);
        let names = self.container_names(names, command);
        let mut unchanged = 0;
        for name in &names {
            if name.contains("zookeeper") || name.starts_with("zk") {
                outcome.hints.push(message!("console-no-zookeeper"));
                continue;
            }

            let failed =
                |why: Message| Outcome::translated_error(message!("console-docker-error", why)).offer("docker ps");
            let Some(node) = self.cluster.node_of_container(name) else {
                let missing = failed(Message::verbatim(format!("No such container: {name}")));
                return Err(missing.caused_by_limit(message!("console-no-container", name)).into());
            };

            if verb == "restart" {
                self.restart_node(call, node, delay).map_err(failed)?;
            } else if self.has_nothing_to_do(verb, node) {
                unchanged += 1;
            } else {
                self.command(call, node, command, delay).map_err(failed)?;
            }
            outcome.stdout += &format!("{name}\n");
        }

        if unchanged > 0 && unchanged == names.len() {
            outcome.hints = vec![message!("console-containers-unchanged")];
        }
        if verb == "down" {
            outcome = outcome
                .hint(message!("console-data-kept"))
                .offer("docker compose up -d");
        }
        Ok(outcome)
    }

    /// Whether a container is already as `start`, `up` or `stop` would leave it. Docker then succeeds all the same.
    fn has_nothing_to_do(&self, verb: &str, node: i32) -> bool {
        let is_paused = self
            .cluster
            .node(node)
            .is_some_and(|process| process.state == ProcessState::Paused);
        match verb {
            "start" | "up" => !self.cluster.is_stopped(node) && !is_paused,
            "stop" => self.cluster.is_stopped(node),
            _ => false,
        }
    }

    /// Starts a stopped node at once. A running node is shut down, and starts when it has exited.
    fn restart_node(&mut self, call: &Call<'_>, node: i32, delay: Duration) -> Check {
        if self.cluster.is_stopped(node) {
            return self.command(call, node, NodeCommand::Start, delay);
        }

        self.command(call, node, NodeCommand::ShutDown, delay)?;
        self.starts.pending.insert(node, Duration::ZERO);
        Ok(())
    }

    /// How long the verb takes to have its effect, and the command's outcome so far: a hint about that delay, and the
    /// pause before the line's next command.
    fn delay_and_outcome(&self, verb: &str, call: &Call<'_>) -> (Duration, Outcome) {
        let pause = if call.is_last { None } else { Some(NODE_COMMAND_PAUSE) };
        let has_delays = !self.starts.are_containers_instant;

        match verb {
            "kill" if has_delays => {
                let hint = message!("console-container-exit", ms = CONTAINER_EXIT.as_ms());
                // The terminal waits for the exit, even if this is the line's last command.
                let until_exit = Duration(CONTAINER_EXIT.0 + NODE_COMMAND_PAUSE.0);
                (CONTAINER_EXIT, Outcome { pause: Some(until_exit), ..Outcome::remark(hint) })
            }
            "start" if has_delays => {
                let hint = message!("console-container-boot", ms = CONTAINER_BOOT.as_ms());
                (CONTAINER_BOOT, Outcome { pause, ..Outcome::remark(hint) })
            }
            _ => (Duration::ZERO, Outcome { pause, ..Outcome::default() }),
        }
    }

    /// The named containers. Without names, a start applies to all stopped nodes, and another command to all running
    /// ones.
    fn container_names(&self, named: &[&str], command: NodeCommand) -> Vec<String> {
        if !named.is_empty() {
            return named.iter().map(|name| (*name).to_owned()).collect();
        }

        let is_start = command == NodeCommand::Start;
        let nodes = self.cluster.experiment().cluster.nodes.iter();
        nodes
            .filter(|node| self.cluster.is_stopped(node.id) == is_start)
            .map(ServerNode::host)
            .collect()
    }

    /// The table of `docker ps`. Like `docker ps -a`, it includes the nodes that are down.
    fn docker_ps(&self) -> String {
        let mut table = format!("{:<15}{:<15}{:<20}STATUS\n", "NAMES", "IMAGE", "ROLES");
        for node in &self.cluster.experiment().cluster.nodes {
            let Some(process) = self.cluster.node(node.id) else { continue };
            let Some(run) = process.last_run else { continue };

            let seconds = |since| self.cluster.now().since(since).as_ms() / 1_000;
            let status = match (process.state, run.dead_at) {
                (_, Some(at)) => format!("Exited ({}) {} seconds ago", run.exit_code.unwrap_or(KILLED), seconds(at)),
                (ProcessState::Paused, _) => format!("Up {} seconds (Paused)", seconds(run.spawned_at)),
                _ => format!("Up {} seconds", seconds(run.spawned_at)),
            };
            let roles = node
                .roles
                .iter()
                .copied()
                .map(Role::name)
                .collect::<Vec<_>>()
                .join(",");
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
