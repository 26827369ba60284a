//! The nodes of a running cluster, and the commands that act on them.
//!
//! The commands are lines that the user enters into `steplog cluster`, and each node is a child process. Every command
//! gets one response line. A slow command responds when it is done, and does not block later ones.
//!
//! `kill`, `shutdown` and `restart` are slow. Each is *pending* on its node until a process event completes it: the
//! first two when the process exits, and `restart` when the new process is ready. A `restart` may be entered while a
//! `kill` or a `shutdown` is still pending, and then starts the node after the exit.

use std::collections::BTreeMap;
use std::path::Path;

use tokio::sync::mpsc;

use super::layout::Properties;
use super::leaders::LeaderCommand;
use super::network::Network;
use crate::native::logging;
use crate::native::nodes::topology::Roles;
use crate::native::nodes::{NodeProcess, ProcessEvent};
use crate::native::os::{self, Signal};
use crate::native::proxy::{BrokerPort, Directions, Interception, Listening, route_arguments};
use crate::presentation::commands::cluster_command::{ClusterCommand, CommandParser};
use crate::protocol::node::TopicPartition;
use crate::simulator::experiment::Role;
use crate::simulator::intercept::LoggedRequest;
use crate::simulator::script::Party;
use crate::simulator::sim::Verb;

const HELP: &str = "kill N, shutdown N, restart N, pause N, resume N, cut N M (block traffic between two nodes), \
                    heal N M, leader TOPIC PARTITION, move-leader TOPIC PARTITION N, inject KIND [KEY=VALUE…], \
                    cancel ID, faults, requests [KEY=VALUE…], nodes, help; Ctrl-C stops the cluster";

/// A command's response. It is `None` for a slow command, which responds after a later [`Event`].
type Handled = Result<Option<String>, String>;

pub(crate) enum Event {
    /// A node became ready or exited.
    Process(i32, ProcessEvent),
    /// A command that ran in the background is done.
    Response(String),
}

pub(crate) struct Nodes {
    nodes: BTreeMap<i32, Node>,
    events: mpsc::UnboundedSender<Event>,
    pub network: Network,
}

struct Node {
    process: NodeProcess,
    roles: Vec<Role>,
    /// HOST:PORT, while it serves.
    serves_at: Option<String>,
    /// The proxy's port for the clients of a broker, with `--intercept`.
    port: Option<BrokerPort>,
    /// Keeps the proxy's port open while the node serves.
    listening: Option<Listening>,
    is_paused: bool,
    /// Whether this is the only controller and keeps its data in memory. It must not restart, because the other nodes
    /// would exit if it came back with an empty log.
    is_irreplaceable: bool,
    /// The kill, shutdown and restart commands that have not responded yet, oldest first.
    pending: Vec<Verb>,
}

impl Nodes {
    /// Prepares the command line of each node, but starts no process. The receiver gets the nodes' events.
    pub(super) fn new(
        steplog: &Path,
        roles: &Roles,
        properties: &BTreeMap<i32, Properties>,
        memory: bool,
        log: logging::Options,
        network: Network,
    ) -> (Nodes, mpsc::UnboundedReceiver<Event>) {
        let (events, receiver) = mpsc::unbounded_channel();

        let mut nodes = BTreeMap::new();
        for (id, properties) in properties {
            let mut arguments = vec![properties.file.clone().into()];
            if memory {
                arguments.push("--memory".into());
            }
            if let Some(cluster_id) = &properties.cluster_id {
                arguments.push(format!("--cluster-id={cluster_id}").into());
            }
            arguments.extend(route_arguments(network.routes(*id)));

            let is_only_controller = properties.config.voters.keys().eq([id]);
            let proxy = network.clients.as_ref();
            let node = Node {
                process: NodeProcess::new(steplog.to_owned(), arguments).with_log(log),
                is_irreplaceable: memory && roles.len() > 1 && is_only_controller,
                roles: roles.get(id).cloned().unwrap_or_default(),
                serves_at: None,
                port: proxy.and_then(|proxy| proxy.port(&properties.config, &network.ports)),
                listening: None,
                is_paused: false,
                pending: Vec::new(),
            };
            nodes.insert(*id, node);
        }

        (Nodes { nodes, events, network }, receiver)
    }

    /// Starts every node and waits until all serve.
    pub(crate) async fn start_all(&mut self, events: &mut mpsc::UnboundedReceiver<Event>) -> Result<(), String> {
        for (id, node) in &mut self.nodes {
            node.start(*id, &self.events)
                .map_err(|error| format!("cannot start node {id}: {error}"))?;
        }

        while self.nodes.values().any(|node| node.serves_at.is_none())
            && let Some(Event::Process(id, change)) = events.recv().await
            && let Some(node) = self.nodes.get_mut(&id)
        {
            match change {
                ProcessEvent::Ready(address) => node.serve(address).map(drop)?,
                ProcessEvent::Exited { how, .. } => return Err(format!("node {id} exited before it was ready: {how}")),
            }
        }
        Ok(())
    }

    /// `bootstrap.servers`: every broker that serves.
    pub(crate) fn bootstrap(&self) -> String {
        self.brokers()
            .filter_map(|node| node.serves_at.as_deref())
            .collect::<Vec<_>>()
            .join(",")
    }

    pub(crate) fn any_runs(&self) -> bool {
        self.nodes.values().any(Node::runs)
    }

    pub(crate) fn any_broker_runs(&self) -> bool {
        self.brokers().any(Node::runs)
    }

    fn brokers(&self) -> impl Iterator<Item = &Node> {
        self.nodes.values().filter(|node| node.roles.contains(&Role::Broker))
    }

    /// Whether a majority of the controllers is running.
    pub(crate) fn has_quorum(&self) -> bool {
        let voters = self
            .nodes
            .values()
            .filter(|node| node.roles.contains(&Role::Controller));
        let running = voters.clone().filter(|node| node.runs());
        running.count() > voters.count() / 2
    }

    pub(crate) fn signal_all(&self, signal: Signal) {
        self.nodes.values().for_each(|node| node.process.signal(signal));
    }

    pub(crate) fn signal_brokers(&self, signal: Signal) {
        self.brokers().for_each(|node| node.process.signal(signal));
    }

    /// Runs one command, and returns its response if it is already done.
    pub(crate) fn handle_command(&mut self, line: &str) -> Option<String> {
        if line.trim().is_empty() {
            return None;
        }

        let ids: Vec<i32> = self.nodes.keys().copied().collect();
        let parser = CommandParser { nodes: &ids, heals_links: true, help: HELP };
        match parser.parse(line).and_then(|command| self.execute(command)) {
            Ok(response) => response,
            // A message can quote a value that contains line breaks.
            Err(text) => Some(format!("error: {}", text.replace(['\r', '\n'], " "))),
        }
    }

    fn execute(&mut self, command: ClusterCommand) -> Handled {
        let response = match command {
            ClusterCommand::Help => HELP.to_owned(),
            ClusterCommand::Nodes => self.status(),
            ClusterCommand::OnNode { verb: verb @ (Verb::PowerCut | Verb::Isolate), .. } => {
                return Err(needs_npm_package(verb.name()));
            }
            ClusterCommand::OnNode { verb, node } => return self.act_on_node(verb, node),
            ClusterCommand::OnLink { verb, one, other } => self.act_on_link(verb, one, other)?,
            ClusterCommand::Leader { topic, partition } => {
                self.start_leader_command(LeaderCommand {
                    partition: TopicPartition { topic, partition },
                    move_to: None,
                });
                return Ok(None);
            }
            ClusterCommand::MoveLeader { topic, partition, broker } => {
                let partition = TopicPartition { topic, partition };
                self.start_leader_command(LeaderCommand { partition, move_to: Some(broker) });
                return Ok(None);
            }
            ClusterCommand::Inject { fault } => {
                format!("injected {}", self.interception("inject")?.inject(fault.parse()?)?)
            }
            ClusterCommand::Cancel { id } => {
                self.interception("cancel")?.cancel(id)?;
                format!("cancelled {id}")
            }
            ClusterCommand::Faults => {
                let faults = self.interception("faults")?.faults();
                serde_json::to_string(&faults).map_err(|error| error.to_string())?
            }
            ClusterCommand::Requests { filter } => {
                let requests = self.interception("requests")?.requests(&filter.parse()?);
                let objects: Vec<String> = requests.iter().map(LoggedRequest::to_json).collect();
                format!("[{}]", objects.join(","))
            }
            ClusterCommand::Findings => return Err(needs_npm_package("findings")),
            ClusterCommand::SaveReport { .. } => return Err(needs_npm_package("save-report")),
        };
        Ok(Some(response))
    }

    fn interception(&self, command: &str) -> Result<&Interception, String> {
        match &self.network.clients {
            Some(proxy) => Ok(&proxy.interception),
            None => Err(format!("{command} needs a cluster started with --intercept")),
        }
    }

    /// Runs the command on another thread, because it waits for the brokers.
    fn start_leader_command(&self, command: LeaderCommand) {
        let ports = &self.network.ports;
        let brokers = self
            .nodes
            .iter()
            .filter(|(_, node)| node.roles.contains(&Role::Broker) && !node.is_paused);
        let addresses = brokers
            .map(|(id, _)| (*id, ports.direct_address(*id, Role::Broker).to_string()))
            .collect();
        let routes = ports.direct_routes();

        let events = self.events.clone();
        tokio::task::spawn_blocking(move || {
            let response = command
                .execute(addresses, routes)
                .unwrap_or_else(|text| format!("error: {text}"));
            // It fails only while the cluster is exiting.
            let _ = events.send(Event::Response(response));
        });
    }

    fn act_on_link(&self, verb: Verb, one: i32, other: i32) -> Result<String, String> {
        if one == other {
            return Err("cut and heal need two different nodes".to_owned());
        }
        let Some(proxies) = &self.network.links else {
            return Err("cut and heal need a cluster started with --links".to_owned());
        };

        let link = [Party::Node(one), Party::Node(other)];
        if verb == Verb::CutLink {
            proxies.cut_links.cut(&link, Directions::Both);
            Ok(format!("cut {one} {other}"))
        } else {
            proxies.cut_links.restore(&link, Directions::Both);
            Ok(format!("healed {one} {other}"))
        }
    }

    fn act_on_node(&mut self, verb: Verb, id: i32) -> Handled {
        let node = self.nodes.get_mut(&id).ok_or_else(|| format!("unknown node {id}"))?;

        match verb {
            Verb::Restart => node.restart(id, &self.events)?,
            Verb::Resume if !node.runs() => return Err(format!("node {id} is not running; use `restart {id}`")),
            _ if !node.runs() => return Err(format!("node {id} is not running")),
            Verb::Pause | Verb::Resume => return node.pause_or_resume(id, verb).map(Some),
            // A kill or a shutdown.
            _ => node.process.inject(verb),
        }

        // The response follows when the process has exited or is ready.
        node.pending.push(verb);
        Ok(None)
    }

    /// The state of every node, on one line.
    fn status(&self) -> String {
        let states: Vec<String> = self
            .nodes
            .iter()
            .map(|(id, node)| format!("{id} {}", node.state()))
            .collect();
        states.join("; ")
    }

    /// Applies an event, and returns the responses of the commands that it completes.
    pub(crate) fn on_event(&mut self, event: Event) -> Vec<String> {
        match event {
            Event::Process(id, change) => self.on_process_event(id, change),
            Event::Response(response) => vec![response],
        }
    }

    fn on_process_event(&mut self, id: i32, change: ProcessEvent) -> Vec<String> {
        let Some(node) = self.nodes.get_mut(&id) else { return Vec::new() };

        match change {
            ProcessEvent::Ready(address) => Vec::from_iter(node.on_ready(id, address)),
            ProcessEvent::Exited { how, is_requested } => {
                if !is_requested && !node.pending.contains(&Verb::Restart) {
                    tracing::error!(target: logging::SERVER, node = id, status = how, "A node exited unexpectedly");
                }
                node.on_exit(id, &how, &self.events)
            }
        }
    }
}

fn needs_npm_package(command: &str) -> String {
    format!("{command} needs the npm package's `npx steplog broker`")
}

impl Node {
    fn state(&self) -> String {
        let Some(pid) = self.process.pid() else { return "is down".to_owned() };

        match &self.serves_at {
            _ if self.is_paused => format!("is paused, pid {pid}"),
            Some(address) => format!("serves at {address}, pid {pid}"),
            None => format!("is starting, pid {pid}"),
        }
    }

    /// Pauses or resumes the running process, and returns the response.
    fn pause_or_resume(&mut self, id: i32, verb: Verb) -> Result<String, String> {
        if !os::CAN_PAUSE_PROCESSES {
            return Err("pause and resume need Unix signals. Use kill, or cut with --links".to_owned());
        }

        self.process.inject(verb);
        self.is_paused = verb == Verb::Pause;
        Ok(format!("{} {id}", if self.is_paused { "paused" } else { "continued" }))
    }

    /// Starts the node if it is down. If a kill or a shutdown is pending, the restart is accepted too, and `on_exit`
    /// starts the node once its process has exited. Any other running node cannot be restarted.
    fn restart(&mut self, id: i32, events: &mpsc::UnboundedSender<Event>) -> Result<(), String> {
        let is_down_or_changing = !self.runs() || !self.pending.is_empty();
        if self.is_irreplaceable && is_down_or_changing {
            return Err(format!(
                "node {id} is the only controller, and cannot restart because --memory lost its metadata"
            ));
        }
        if !self.runs() {
            return self
                .start(id, events)
                .map_err(|error| format!("cannot start node {id}: {error}"));
        }

        // `pending` is in the order of entry. A restart at its front has already started the current process, so only
        // a restart behind another command, as in `[Kill, Restart]`, is still waiting for an exit.
        let is_restart_waiting = self.pending.iter().skip(1).any(|verb| *verb == Verb::Restart);
        let is_stopping = self
            .pending
            .iter()
            .any(|verb| matches!(verb, Verb::Kill | Verb::Shutdown));

        if is_restart_waiting {
            Err(format!("node {id} is already waiting to start"))
        } else if is_stopping {
            Ok(())
        } else if self.is_paused {
            Err(format!("node {id} is paused; use `resume {id}`"))
        } else {
            Err(format!("node {id} is already running"))
        }
    }

    /// Records that the node serves. If a `restart` command has started it, returns the response to that command.
    fn on_ready(&mut self, id: i32, address: String) -> Option<String> {
        let response = match self.serve(address) {
            Ok(address) => format!("ready {id} {address}"),
            Err(cause) => format!("error: cannot start node {id}: {cause}"),
        };

        let was_restarted = self.pending.contains(&Verb::Restart);
        self.pending.retain(|verb| *verb != Verb::Restart);
        was_restarted.then_some(response)
    }

    /// Returns the responses to the commands that have waited for the exit, and carries out a waiting restart.
    fn on_exit(&mut self, id: i32, how: &str, events: &mpsc::UnboundedSender<Event>) -> Vec<String> {
        self.serves_at = None;
        self.listening = None;
        self.is_paused = false;

        let mut responses = Vec::new();
        for (index, verb) in std::mem::take(&mut self.pending).into_iter().enumerate() {
            match verb {
                Verb::Kill => responses.push(format!("killed {id}")),
                Verb::Shutdown => responses.push(format!("stopped {id}")),
                // The remaining verb is `Restart`. As the oldest pending command, it started the process that exited.
                _ if index == 0 => responses.push(format!("error: node {id} exited before it was ready: {how}")),
                // This restart came after a kill or a shutdown. It stays pending until the new process is ready.
                _ => match self.start(id, events) {
                    Ok(()) => self.pending.push(verb),
                    Err(error) => responses.push(format!("error: cannot start node {id}: {error}")),
                },
            }
        }
        responses
    }

    fn start(&mut self, id: i32, events: &mpsc::UnboundedSender<Event>) -> std::io::Result<()> {
        let events = events.clone();
        self.process.start(move |change| {
            // It fails only while the cluster is exiting.
            let _ = events.send(Event::Process(id, change));
        })
    }

    /// Records that the node serves, opens the proxy's port if there is one, and returns the address for clients. Kills
    /// the node if the port cannot be opened.
    fn serve(&mut self, direct_address: String) -> Result<&str, String> {
        let listening = self.port.as_ref().map(BrokerPort::listen).transpose();
        self.listening = listening.inspect_err(|_| self.process.signal(Signal::Kill))?;

        let address = match &self.port {
            Some(port) => port.advertised.to_string(),
            None => direct_address,
        };
        Ok(self.serves_at.insert(address))
    }

    fn runs(&self) -> bool {
        self.process.pid().is_some()
    }
}
