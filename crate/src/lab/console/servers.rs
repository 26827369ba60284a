//! Nodes as processes: `kafka-server-start`, `kafka-server-stop`, `ps` and `kill`.
//!
//! A tutorial starts each broker from a properties file of its own. The console does not read that file, but associates
//! its name with a node (`NodeStarts::by_file`), which is then *claimed*. So the same name later starts or stops the
//! same node.

use super::cluster::last_number;
use super::commands::Call;
use super::nodes::{NODE_COMMAND_PAUSE, NodeCommands};
use super::outcome::{CommandResult, Outcome};
use super::{Arguments, ConsoleEventKind};
use crate::basics::message::{Message, message};
use crate::basics::sh::file_name;
use crate::protocol::node::Duration;
use crate::simulator::experiment::{NodeCommand, Role, ServerNode};

/// How long the next command waits, so that a node that starts has registered.
const NODE_START_PAUSE: Duration = Duration::from_ms(2_000);

/// The made-up process ID that `ps` prints for a node, and that `kill` takes.
fn process_id(node: i32) -> i64 {
    1_000 + i64::from(node)
}

/// Whether the node has all roles of a list such as `broker,controller`.
fn has_roles(node: &ServerNode, list: &str) -> bool {
    list.split(',').all(|name| {
        let role = if name == "broker" { Role::Broker } else { Role::Controller };
        node.roles.contains(&role)
    })
}

/// The outcome of a command that has started a node.
fn starting_outcome(hint: Message) -> Outcome {
    Outcome { pause: Some(NODE_START_PAUSE), ..Outcome::remark(hint) }
}

impl NodeCommands<'_> {
    fn running_nodes(&self) -> Vec<i32> {
        self.cluster
            .node_ids()
            .into_iter()
            .filter(|node| !self.cluster.is_stopped(*node))
            .collect()
    }

    pub(crate) fn ps(&self) -> String {
        let mut listing = String::new();
        for node in self.running_nodes() {
            let claim = self.starts.by_file.iter().find(|(_, claimed)| **claimed == node);
            let file = claim.map_or_else(|| format!("server-{node}.properties"), |(file, _)| file.clone());
            listing += &format!("kafka {} java kafka.Kafka config/{file}\n", process_id(node));
        }
        listing
    }

    pub(crate) fn jps(&self) -> String {
        let line = |node| format!("{} Kafka\n", process_id(node));
        self.running_nodes().into_iter().map(line).collect()
    }

    pub(crate) fn kill(&mut self, call: &Call<'_>) -> CommandResult {
        let (signal, processes) = match call.args {
            [flag, signal, processes @ ..] if flag == "-s" => (signal.as_str(), processes),
            [signal, processes @ ..] if signal.starts_with('-') => (&signal[1..], processes),
            processes => ("TERM", processes),
        };

        let command = match signal.trim_start_matches("SIG") {
            "9" | "KILL" => NodeCommand::Kill,
            "2" | "15" | "INT" | "TERM" => NodeCommand::ShutDown,
            "19" | "STOP" => NodeCommand::Pause,
            "18" | "CONT" => NodeCommand::Resume,
            _ => return Ok(Outcome::refusal(message!("console-kill-signals"))),
        };

        let running = self.running_nodes();
        let node_of = |process: &String| {
            running
                .iter()
                .copied()
                .find(|node| process_id(*node).to_string() == *process)
        };
        let nodes: Vec<i32> = processes.iter().filter_map(node_of).collect();
        if nodes.is_empty() || nodes.len() < processes.len() {
            let mut refusal = Outcome::refusal(message!("console-process-ids"));
            for node in running {
                refusal = refusal.offer_correction(format!("kill -{signal} {}", process_id(node)));
            }
            return Ok(refusal);
        }

        for node in nodes {
            self.command(call, node, command, Duration::ZERO)?;
        }
        Ok(Outcome { pause: Some(NODE_COMMAND_PAUSE), ..Outcome::default() })
    }

    /// The node that `file` starts if the command names none. `None` means that a broker must be added.
    fn node_for_file(&self, file: &str) -> Option<i32> {
        if let Some(node) = self.starts.by_file.get(file) {
            return Some(*node);
        }

        let mut unclaimed = self.cluster.node_ids();
        unclaimed.retain(|node| !self.starts.by_file.values().any(|claimed| claimed == node));

        // `server-2.properties` means node 2.
        if let Some(node) = last_number(file).filter(|node| unclaimed.contains(node)) {
            return Some(node);
        }

        let stopped = unclaimed.iter().find(|node| self.cluster.is_stopped(**node));
        stopped.or(unclaimed.first()).copied()
    }

    /// Runs `kafka-server-start`. Each properties file stands for one node, and adds a broker if there is none left.
    pub(crate) fn start_server(&mut self, call: &Call<'_>) -> CommandResult {
        // An operand with `=` is the value of an `--override`, and not the file.
        let Some(path) = call.operands().into_iter().find(|operand| !operand.contains('=')) else {
            return Err(message!("sh-usage", usage = "kafka-server-start server-N.properties").into());
        };
        let file = file_name(path);
        let ids_before_start = self.cluster.node_ids();

        self.reserve_only_node(file);

        // The command names a node by an override of its ID, or by the container that it runs in.
        let overrides = Arguments::new(call.args).pairs(&["override"]);
        let overridden_id = overrides
            .get("node.id")
            .or(overrides.get("broker.id"))
            .and_then(|id| id.parse().ok());
        let named = overridden_id
            .or(call.node)
            .filter(|node| ids_before_start.contains(node));

        let (node, mut outcome) = match named.or_else(|| self.node_for_file(file)) {
            Some(node) => (node, self.start_if_stopped(call, node)?),
            None => {
                let node = self.cluster.add_broker(call.event)?;
                self.record(call.terminal, ConsoleEventKind::AddedBroker);
                (node, starting_outcome(message!("console-broker-added", node)))
            }
        };
        // The file claims only a node that was chosen for it.
        if named.is_none() {
            self.starts.by_file.insert(file.to_owned(), node);
        }

        // Only an override of the node's ID has an effect.
        if overrides.keys().any(|key| !key.ends_with(".id")) {
            outcome.hints.push(message!("console-override"));
        }
        // Offer to start each other node that is stopped.
        for other in ids_before_start {
            if other != node && self.cluster.is_stopped(other) {
                outcome = outcome.offer(format!("kafka-server-start.sh server.properties --override node.id={other}"));
            }
        }
        Ok(outcome)
    }

    /// Starts a node. If it is running already, the outcome only says so.
    fn start_if_stopped(&mut self, call: &Call<'_>, node: i32) -> CommandResult {
        let name = message!("file-node", id = node);
        if !self.cluster.is_stopped(node) {
            return Ok(Outcome::remark(message!("node-is-running", node = name)));
        }

        self.command(call, node, NodeCommand::Start, Duration::ZERO)?;
        Ok(starting_outcome(message!("node-is-starting", node = name)))
    }

    /// A reader who has written a numbered file, such as `server-1.properties`, for a cluster of one running node wants
    /// a second node. So this associates the running node with `server.properties`, and `file` then adds a broker.
    fn reserve_only_node(&mut self, file: &str) {
        let is_own_numbered_file = self.files.has_name(file) && last_number(file).is_some();
        if is_own_numbered_file
            && let [only] = self.cluster.node_ids()[..]
            && !self.cluster.is_stopped(only)
        {
            self.starts
                .by_file
                .entry("server.properties".to_owned())
                .or_insert(only);
        }
    }

    /// The node that `kafka-server-stop` names: by its id, by its properties file, or by the container that it runs in.
    fn named_node(&self, call: &Call<'_>, arguments: &Arguments) -> Option<i32> {
        if let Some(id) = arguments.value("node-id") {
            // No node has the ID −1, so an invalid ID selects none.
            return Some(id.parse().unwrap_or(-1));
        }

        let file = call
            .operands()
            .into_iter()
            .map(file_name)
            .find(|file| file.ends_with(".properties"));
        let by_file = file.and_then(|file| self.starts.by_file.get(file).copied().or(last_number(file)));
        by_file.or(call.node)
    }

    /// Runs `kafka-server-stop`. If the command selects several nodes, it is refused, with an offer for each of them.
    pub(crate) fn stop_server(&mut self, call: &Call<'_>) -> CommandResult {
        let arguments = Arguments::new(call.args);
        let named = self.named_node(call, &arguments);
        let is_selected = |node: &ServerNode| match named {
            Some(named) => named == node.id,
            None => arguments
                .value("process-role")
                .is_none_or(|roles| has_roles(node, roles)),
        };

        let mut nodes = Vec::new();
        for node in &self.cluster.experiment().cluster.nodes {
            if is_selected(node) && !self.cluster.is_stopped(node.id) {
                nodes.push(node.id);
            }
        }

        match nodes[..] {
            [] => Ok(Outcome { status: 1, ..Outcome::text("No kafka server to stop\n".to_owned()) }.offer("docker ps")),
            [node] => {
                self.command(call, node, NodeCommand::ShutDown, Duration::ZERO)?;
                let hint = message!("node-is-shutting-down", node = message!("file-node", id = node));
                Ok(Outcome { pause: Some(NODE_COMMAND_PAUSE), ..Outcome::remark(hint) })
            }
            _ => {
                let mut refusal = Outcome::refusal(message!("console-several-nodes"));
                for node in nodes {
                    refusal = refusal.offer_correction(format!("kafka-server-stop.sh --node-id={node}"));
                }
                Ok(refusal)
            }
        }
    }
}
