//! Nodes as processes: `kafka-server-start`, `kafka-server-stop`, `ps` and `kill`.

use super::commands::Call;
use super::nodes::{SETTLING, last_number};
use super::outcome::{Done, Outcome};
use super::{Arguments, ConsoleEventKind};
use crate::experiment::{Control, NodeCommand, Role, ServerNode};
use crate::lab::Lab;
use crate::node::Duration;
use crate::sh::file_name;

/// Until a node that starts has registered.
const STARTING: Duration = Duration::from_ms(2_000);

fn process_id(node: i32) -> i64 {
    1_000 + i64::from(node)
}

impl Lab {
    fn running_nodes(&self) -> Vec<i32> {
        self.servers.keys().copied().filter(|node| !self.is_stopped(*node)).collect()
    }

    pub(super) fn list_processes(&self, has_arguments: bool) -> String {
        let line = |node: i32| {
            let started = self.shell.started_with.iter().find(|(_, started)| **started == node);
            let file = started.map_or_else(|| format!("server-{node}.properties"), |(file, _)| file.clone());
            match has_arguments {
                true => format!("kafka {} java kafka.Kafka config/{file}\n", process_id(node)),
                false => format!("{} Kafka\n", process_id(node)),
            }
        };
        self.running_nodes().into_iter().map(line).collect()
    }

    pub(super) fn kill(&mut self, call: &Call<'_>) -> Done {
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
            _ => return Ok(Outcome::refusal("`kill` has only the signals TERM, INT, KILL, STOP and CONT here")),
        };
        let running = self.running_nodes();
        let node_of = |process: &String| running.iter().copied().find(|node| process_id(*node).to_string() == *process);
        let Some(nodes) = processes.iter().map(node_of).collect::<Option<Vec<_>>>().filter(|nodes| !nodes.is_empty())
        else {
            let refusal = Outcome::refusal("a node's process id is 1000 plus its node id: `jps` lists them");
            let corrections = running.iter().map(|node| format!("kill -{signal} {}", process_id(*node)));
            return Ok(corrections.fold(refusal, Outcome::correct));
        };
        nodes.into_iter().try_for_each(|node| self.command_from_console(call, node, command))?;
        Ok(Outcome { pause: Some(SETTLING), ..Outcome::default() })
    }

    /// Each properties file stands for one node. A tutorial's next file adds a broker if there is none left.
    pub(super) fn start_server(&mut self, call: &Call<'_>) -> Done {
        let file = call.operands().into_iter().find(|operand| !operand.contains('='));
        let file = file_name(file.ok_or("usage: `kafka-server-start server-N.properties`".to_owned())?);
        // A reader who has written a second file for a cluster of one node wants a second node.
        let is_written = self.shell.files.keys().any(|path| file_name(path) == file) && last_number(file).is_some();
        if let ([only], true) = (&self.running_nodes()[..], is_written && self.servers.len() == 1) {
            self.shell_mut().started_with.entry("server.properties".to_owned()).or_insert(*only);
        }
        let started_with = &self.shell.started_with;
        let is_free = |node: &i32| self.servers.contains_key(node) && !started_with.values().any(|taken| taken == node);
        let overrides = Arguments::new(call.args).pairs(&["override"]);
        let named = overrides.get("node.id").or(overrides.get("broker.id")).and_then(|id| id.parse().ok());
        let named =
            named.or(self.node_of_call(call.terminal, call.container)).filter(|node| self.servers.contains_key(node));
        let mut free = self.servers.keys().copied().filter(is_free);
        let node = named.or(started_with.get(file).copied()).or(last_number(file).filter(is_free));
        let node = node.or(free.clone().find(|node| self.is_stopped(*node))).or(free.next());
        let starting = |hint: String| Outcome { pause: Some(STARTING), ..Outcome::remark(hint) };
        let (node, mut outcome) = match node {
            Some(node) if !self.is_stopped(node) => (node, Outcome::remark(format!("node {node} is already running"))),
            Some(node) => {
                self.command_from_console(call, node, NodeCommand::Start)?;
                (node, starting(format!("node {node} is starting")))
            }
            None => {
                self.check_control(&Control::AddBroker).map_err(|error| error.message)?;
                let node = self.next_broker()?.id;
                self.add_broker(call.event)?;
                self.record(call.terminal, ConsoleEventKind::Control(Control::AddBroker));
                (node, starting(format!("broker {node} is added to the cluster")))
            }
        };
        if named.is_none() {
            self.shell_mut().started_with.insert(file.to_owned(), node);
        }
        if overrides.keys().any(|key| !key.ends_with(".id")) {
            outcome.hints.push("`--override` only names the node here: use Settings in a broker's menu".to_owned());
        }
        let is_other = |other: &i32| *other != node && self.is_stopped(*other);
        let others = self.servers.keys().copied().filter(is_other);
        Ok(others.fold(outcome, |outcome, node| {
            outcome.offer(format!("kafka-server-start.sh server.properties --override node.id={node}"))
        }))
    }

    pub(super) fn stop_server(&mut self, call: &Call<'_>) -> Done {
        let arguments = Arguments::new(call.args);
        let by_file = call.operands().into_iter().map(file_name).find(|file| file.ends_with(".properties"));
        let by_file = by_file.and_then(|file| self.shell.started_with.get(file).copied().or(last_number(file)));
        let by_id = arguments.value("node-id").map(|id| id.parse().unwrap_or(-1));
        let named = by_id.or(by_file).or(self.node_of_call(call.terminal, call.container));
        let has_role = |node: &ServerNode| {
            let role = |name: &str| if name == "broker" { Role::Broker } else { Role::Controller };
            arguments
                .value("process-role")
                .is_none_or(|names| names.split(',').all(|name| node.roles.contains(&role(name))))
        };
        let is_meant =
            |node: &&ServerNode| !self.is_stopped(node.id) && named.map_or(has_role(node), |named| named == node.id);
        let nodes: Vec<i32> = self.experiment().cluster.nodes.iter().filter(is_meant).map(|node| node.id).collect();
        Ok(match nodes[..] {
            [] => Outcome { status: 1, ..Outcome::text("No kafka server to stop\n".to_owned()) }.offer("docker ps"),
            [node] => {
                self.command_from_console(call, node, NodeCommand::ShutDown)?;
                Outcome { pause: Some(SETTLING), ..Outcome::remark(format!("node {node} is shutting down")) }
            }
            _ => {
                let refusal = Outcome::refusal("several nodes are running: name the one to stop");
                nodes
                    .iter()
                    .fold(refusal, |outcome, node| outcome.correct(format!("kafka-server-stop.sh --node-id={node}")))
            }
        })
    }
}
