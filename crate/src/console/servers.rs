//! Nodes as processes: `kafka-server-start`, `kafka-server-stop`, `ps` and `kill`.

use super::Arguments;
use super::ConsoleEventKind;
use super::cluster::last_number;
use super::commands::Call;
use super::nodes::{NodeCommands, SETTLING};
use super::outcome::{Done, Outcome};
use crate::experiment::{NodeCommand, Role, ServerNode};
use crate::message::{Message, message};
use crate::node::Duration;
use crate::sh::file_name;

/// Until a node that starts has registered.
const STARTING: Duration = Duration::from_ms(2_000);

fn process_id(node: i32) -> i64 {
    1_000 + i64::from(node)
}

impl NodeCommands<'_> {
    fn running_nodes(&self) -> Vec<i32> {
        self.cluster
            .node_ids()
            .into_iter()
            .filter(|node| !self.cluster.is_stopped(*node))
            .collect()
    }

    pub fn list_processes(&self, has_arguments: bool) -> String {
        let line = |node: i32| {
            let started = self.starts.by_file.iter().find(|(_, started)| **started == node);
            let file = started.map_or_else(|| format!("server-{node}.properties"), |(file, _)| file.clone());
            match has_arguments {
                true => format!("kafka {} java kafka.Kafka config/{file}\n", process_id(node)),
                false => format!("{} Kafka\n", process_id(node)),
            }
        };
        self.running_nodes().into_iter().map(line).collect()
    }

    pub fn kill(&mut self, call: &Call<'_>) -> Done {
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
        let Some(nodes) = processes
            .iter()
            .map(node_of)
            .collect::<Option<Vec<_>>>()
            .filter(|nodes| !nodes.is_empty())
        else {
            let refusal = Outcome::refusal(message!("console-process-ids"));
            let corrections = running
                .iter()
                .map(|node| format!("kill -{signal} {}", process_id(*node)));
            return Ok(corrections.fold(refusal, Outcome::correct));
        };
        nodes
            .into_iter()
            .try_for_each(|node| self.command(call, node, command, Duration::ZERO))?;
        Ok(Outcome { pause: Some(SETTLING), ..Outcome::default() })
    }

    /// Each properties file stands for one node. A tutorial's next file adds a broker if there is none left.
    pub fn start_server(&mut self, call: &Call<'_>) -> Done {
        let file = call.operands().into_iter().find(|operand| !operand.contains('='));
        let file =
            file_name(file.ok_or_else(|| message!("sh-usage", usage = "kafka-server-start server-N.properties"))?);
        let ids = self.cluster.node_ids();
        // A reader who has written a second file for a cluster of one node wants a second node.
        let is_written = self.files.has_name(file) && last_number(file).is_some();
        if let ([only], true) = (&self.running_nodes()[..], is_written && ids.len() == 1) {
            self.starts
                .by_file
                .entry("server.properties".to_owned())
                .or_insert(*only);
        }
        let started_with = &self.starts.by_file;
        let is_free = |node: &i32| ids.contains(node) && !started_with.values().any(|taken| taken == node);
        let overrides = Arguments::new(call.args).pairs(&["override"]);
        let named = overrides
            .get("node.id")
            .or(overrides.get("broker.id"))
            .and_then(|id| id.parse().ok());
        let named = named.or(call.node).filter(|node| ids.contains(node));
        let mut free = ids.iter().copied().filter(is_free);
        let node = named
            .or(started_with.get(file).copied())
            .or(last_number(file).filter(is_free));
        let node = node
            .or(free.clone().find(|node| self.cluster.is_stopped(*node)))
            .or(free.next());
        let starting = |hint: Message| Outcome { pause: Some(STARTING), ..Outcome::remark(hint) };
        let (node, mut outcome) = match node {
            Some(node) if !self.cluster.is_stopped(node) => {
                (node, Outcome::remark(message!("node-is-running", node = message!("file-node", id = node))))
            }
            Some(node) => {
                self.command(call, node, NodeCommand::Start, Duration::ZERO)?;
                (node, starting(message!("node-is-starting", node = message!("file-node", id = node))))
            }
            None => {
                let node = self.cluster.add_broker(call.event)?;
                self.record(call.terminal, ConsoleEventKind::AddedBroker);
                (node, starting(message!("console-broker-added", node)))
            }
        };
        if named.is_none() {
            self.starts.by_file.insert(file.to_owned(), node);
        }
        if overrides.keys().any(|key| !key.ends_with(".id")) {
            outcome.hints.push(message!("console-override"));
        }
        let is_other = |other: &i32| *other != node && self.cluster.is_stopped(*other);
        let others = ids.iter().copied().filter(is_other);
        Ok(others.fold(outcome, |outcome, node| {
            outcome.offer(format!("kafka-server-start.sh server.properties --override node.id={node}"))
        }))
    }

    pub fn stop_server(&mut self, call: &Call<'_>) -> Done {
        let arguments = Arguments::new(call.args);
        let by_file = call
            .operands()
            .into_iter()
            .map(file_name)
            .find(|file| file.ends_with(".properties"));
        let by_file = by_file.and_then(|file| self.starts.by_file.get(file).copied().or(last_number(file)));
        let by_id = arguments.value("node-id").map(|id| id.parse().unwrap_or(-1));
        let named = by_id.or(by_file).or(call.node);
        let has_role = |node: &ServerNode| {
            let role = |name: &str| if name == "broker" { Role::Broker } else { Role::Controller };
            arguments
                .value("process-role")
                .is_none_or(|names| names.split(',').all(|name| node.roles.contains(&role(name))))
        };
        let is_meant = |node: &&ServerNode| {
            !self.cluster.is_stopped(node.id) && named.map_or(has_role(node), |named| named == node.id)
        };
        let nodes: Vec<i32> = self
            .cluster
            .experiment()
            .cluster
            .nodes
            .iter()
            .filter(is_meant)
            .map(|node| node.id)
            .collect();
        Ok(match nodes[..] {
            [] => Outcome { status: 1, ..Outcome::text("No kafka server to stop\n".to_owned()) }.offer("docker ps"),
            [node] => {
                self.command(call, node, NodeCommand::ShutDown, Duration::ZERO)?;
                Outcome {
                    pause: Some(SETTLING),
                    ..Outcome::remark(message!("node-is-shutting-down", node = message!("file-node", id = node)))
                }
            }
            _ => {
                let refusal = Outcome::refusal(message!("console-several-nodes"));
                nodes
                    .iter()
                    .fold(refusal, |outcome, node| outcome.correct(format!("kafka-server-stop.sh --node-id={node}")))
            }
        })
    }
}
