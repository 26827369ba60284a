//! The nodes of a running cluster, and the commands that act on them.
//!
//! Every command gets one response line. A slow command responds when it is done, and does not block later ones.

use std::collections::BTreeMap;
use std::path::Path;

use tokio::sync::mpsc;

use super::layout::Properties;
use super::leaders::LeaderCommand;
use super::network::Network;
use super::requests;
use crate::experiment::{Party, Role};
use crate::native::logging;
use crate::native::nodes::topology::Roles;
use crate::native::nodes::{NodeProcess, ProcessEvent};
use crate::native::os::{self, Signal};
use crate::native::proxy::{BrokerPort, Listening, route_arguments};
use crate::sim::Verb;

const HELP: &str = "kill N, shutdown N, restart N, pause N, resume N, cut N M (block traffic between two nodes), \
                    heal N M, leader TOPIC PARTITION, move-leader TOPIC PARTITION N, inject KIND [KEY=VALUE…], \
                    cancel ID, faults, requests [KEY=VALUE…], nodes, help; Ctrl-C stops the cluster";

const PROCESS_VERBS: [Verb; 5] = [Verb::Kill, Verb::Shutdown, Verb::Restart, Verb::Pause, Verb::Resume];

pub enum Event {
    /// A node became ready or exited.
    Process(i32, ProcessEvent),
    /// A command that ran in the background is done.
    Response(String),
}

pub struct Nodes {
    nodes: BTreeMap<i32, Node>,
    events: mpsc::UnboundedSender<Event>,
    pub network: Network,
}

struct Node {
    process: NodeProcess,
    roles: Vec<Role>,
    /// HOST:PORT, while it serves.
    serves_at: Option<String>,
    /// Of a broker, with `--intercept`.
    port: Option<BrokerPort>,
    listening: Option<Listening>,
    is_paused: bool,
    /// The only controller, in memory: the other nodes would exit if it came back with an empty log.
    is_irreplaceable: bool,
    /// Commands that await their response.
    pending: Vec<Verb>,
}

impl Nodes {
    /// Starts no process yet.
    pub(super) fn new(
        steplog: &Path,
        roles: &Roles,
        properties: &BTreeMap<i32, Properties>,
        memory: bool,
        log: logging::Options,
        network: Network,
    ) -> (Nodes, mpsc::UnboundedReceiver<Event>) {
        let (events, receiver) = mpsc::unbounded_channel();
        let nodes = properties.iter().map(|(id, properties)| {
            let mut arguments = vec![properties.file.clone().into()];
            arguments.extend(memory.then(|| "--memory".into()));
            arguments.extend(
                properties
                    .cluster_id
                    .iter()
                    .map(|id| format!("--cluster-id={id}").into()),
            );
            arguments.extend(route_arguments(network.routes(*id)));
            let node = Node {
                process: NodeProcess::new(steplog.to_owned(), arguments).with_log(log),
                is_irreplaceable: memory && roles.len() > 1 && properties.config.voters.keys().eq([id]),
                roles: roles.get(id).cloned().unwrap_or_default(),
                serves_at: None,
                port: network
                    .clients
                    .as_ref()
                    .and_then(|proxy| proxy.port(&properties.config, &network.ports)),
                listening: None,
                is_paused: false,
                pending: Vec::new(),
            };
            (*id, node)
        });
        (Nodes { nodes: nodes.collect(), events, network }, receiver)
    }

    /// Starts every node and waits until all serve.
    pub async fn start_all(&mut self, events: &mut mpsc::UnboundedReceiver<Event>) -> Result<(), String> {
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
    pub fn bootstrap(&self) -> String {
        self.brokers()
            .filter_map(|node| node.serves_at.as_deref())
            .collect::<Vec<_>>()
            .join(",")
    }

    pub fn any_runs(&self) -> bool {
        self.nodes.values().any(Node::runs)
    }

    pub fn any_broker_runs(&self) -> bool {
        self.brokers().any(Node::runs)
    }

    fn brokers(&self) -> impl Iterator<Item = &Node> {
        self.nodes.values().filter(|node| node.roles.contains(&Role::Broker))
    }

    /// Whether a majority of the controllers is running.
    pub fn has_quorum(&self) -> bool {
        let voters = self
            .nodes
            .values()
            .filter(|node| node.roles.contains(&Role::Controller));
        let (running, all) = voters.fold((0, 0), |(running, all), node| (running + usize::from(node.runs()), all + 1));
        running > all / 2
    }

    pub fn signal_all(&self, signal: Signal) {
        self.nodes.values().for_each(|node| node.process.signal(signal));
    }

    pub fn signal_brokers(&self, signal: Signal) {
        self.brokers().for_each(|node| node.process.signal(signal));
    }

    /// Runs one command, and returns its response if it is already done.
    pub fn handle_command(&mut self, line: &str) -> Option<String> {
        let words: Vec<&str> = line.split_whitespace().collect();
        // `stop` is the released name, as in `docker stop`.
        let verb = words
            .first()
            .and_then(|word| if *word == "stop" { Some(Verb::Shutdown) } else { Verb::named(word) });
        let response = match (verb, words.as_slice()) {
            (_, []) => return None,
            (_, ["help"]) => Ok(Some(HELP.to_owned())),
            (_, ["nodes"]) => Ok(Some(self.status())),
            (_, [word @ ("help" | "nodes"), ..]) => Err(format!("{word} takes no arguments")),
            (_, ["leader" | "move-leader", ..]) => self.start_leader_command(&words).map(|()| None),
            (_, [word, ..]) if requests::COMMANDS.contains(word) => match &self.network.clients {
                Some(proxy) => {
                    let arguments = line.trim().strip_prefix(word).unwrap_or_default().trim_start();
                    requests::execute(&proxy.interception, word, arguments).map(Some)
                }
                None => Err(format!("{word} needs a cluster started with --intercept")),
            },
            (Some(verb @ (Verb::CutLink | Verb::Heal)), [word, nodes @ ..]) => match nodes {
                [one, other] => self.link([one, other], verb == Verb::CutLink),
                _ => Err(format!("{word} needs two nodes, e.g. `{word} 1 2`")),
            },
            (Some(verb), [word, nodes @ ..]) if PROCESS_VERBS.contains(&verb) => match nodes {
                [node] => self.inject(verb, node),
                _ => Err(format!("{word} needs one node, e.g. `{word} 1`")),
            },
            (Some(Verb::PowerCut | Verb::Isolate), [word, ..]) | (_, [word @ ("findings" | "save-report"), ..]) => {
                Err(format!("{word} needs the npm package's `npx steplog broker`"))
            }
            _ => Err(format!("unknown command {:?}. Commands: {HELP}", line.trim())),
        };
        // A message can quote a value that contains line breaks.
        response.unwrap_or_else(|text| Some(format!("error: {}", text.replace(['\r', '\n'], " "))))
    }

    fn start_leader_command(&self, words: &[&str]) -> Result<(), String> {
        let command = LeaderCommand::parse(words)?;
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
        Ok(())
    }

    /// The node of this name.
    fn find(&mut self, name: &str) -> Result<(i32, &mut Node), String> {
        let ids: Vec<String> = self.nodes.keys().map(i32::to_string).collect();
        let found = name.parse().ok().and_then(|id| Some((id, self.nodes.get_mut(&id)?)));
        found.ok_or_else(|| format!("unknown node {name}; the nodes are {}", ids.join(", ")))
    }

    fn link(&mut self, ends: [&str; 2], is_cut: bool) -> Result<Option<String>, String> {
        let [one, other] = [self.find(ends[0])?.0, self.find(ends[1])?.0];
        if one == other {
            return Err("cut and heal need two different nodes".to_owned());
        }
        let proxies = self
            .network
            .links
            .as_ref()
            .ok_or("cut and heal need a cluster started with --links")?;
        proxies
            .cut_links
            .set(&[Party::Node(one), Party::Node(other)], false, is_cut);
        Ok(Some(format!("{} {one} {other}", if is_cut { "cut" } else { "healed" })))
    }

    fn inject(&mut self, verb: Verb, name: &str) -> Result<Option<String>, String> {
        let events = self.events.clone();
        let (id, node) = self.find(name)?;
        match (verb, node.runs()) {
            (Verb::Restart, runs) if node.is_irreplaceable && (!runs || !node.pending.is_empty()) => {
                return Err(format!(
                    "node {id} is the only controller, and cannot restart because --memory lost its metadata"
                ));
            }
            (Verb::Restart, true) if node.pending.iter().skip(1).any(|pending| *pending == Verb::Restart) => {
                return Err(format!("node {id} is already waiting to start"));
            }
            // It starts as soon as it has ended.
            (Verb::Restart, true)
                if node
                    .pending
                    .iter()
                    .any(|pending| matches!(pending, Verb::Kill | Verb::Shutdown)) => {}
            (Verb::Restart, true) if node.is_paused => return Err(format!("node {id} is paused; use `resume {id}`")),
            (Verb::Restart, true) => return Err(format!("node {id} is already running")),
            (Verb::Restart, false) => {
                node.start(id, &events)
                    .map_err(|error| format!("cannot start node {id}: {error}"))?;
            }
            (Verb::Resume, false) => return Err(format!("node {id} is not running; use `restart {id}`")),
            (_, false) => return Err(format!("node {id} is not running")),
            (Verb::Pause | Verb::Resume, true) if !os::CAN_PAUSE_PROCESSES => {
                return Err("pause and resume need Unix signals. Use kill, or cut with --links".to_owned());
            }
            (Verb::Pause | Verb::Resume, true) => {
                node.process.inject(verb);
                node.is_paused = verb == Verb::Pause;
                return Ok(Some(format!("{} {id}", if node.is_paused { "paused" } else { "continued" })));
            }
            (_, true) => node.process.inject(verb),
        }
        node.pending.push(verb);
        Ok(None)
    }

    /// The state of every node, on one line.
    fn status(&self) -> String {
        let states = self.nodes.iter().map(|(id, node)| {
            let state = match (node.process.pid(), &node.serves_at) {
                (None, _) => return format!("{id} is down"),
                (Some(_), _) if node.is_paused => "is paused".to_owned(),
                (Some(_), Some(address)) => format!("serves at {address}"),
                (Some(_), None) => "is starting".to_owned(),
            };
            let pid = node.process.pid().unwrap_or(0);
            format!("{id} {state}, pid {pid}")
        });
        states.collect::<Vec<_>>().join("; ")
    }

    /// Applies an event, and returns the responses of the commands that it completes.
    pub fn on_event(&mut self, event: Event) -> Vec<String> {
        match event {
            Event::Process(id, change) => self.on_process_event(id, change),
            Event::Response(response) => vec![response],
        }
    }

    fn on_process_event(&mut self, id: i32, change: ProcessEvent) -> Vec<String> {
        let Some(node) = self.nodes.get_mut(&id) else { return Vec::new() };
        match change {
            ProcessEvent::Ready(address) => {
                let response = match node.serve(address) {
                    Ok(address) => format!("ready {id} {address}"),
                    Err(cause) => format!("error: cannot start node {id}: {cause}"),
                };
                let pending = node.pending.len();
                node.pending.retain(|verb| *verb != Verb::Restart);
                if node.pending.len() < pending { vec![response] } else { Vec::new() }
            }
            ProcessEvent::Exited { how, is_requested } => {
                node.serves_at = None;
                node.listening = None;
                node.is_paused = false;
                let pending = std::mem::take(&mut node.pending);
                if !is_requested && !pending.contains(&Verb::Restart) {
                    tracing::error!(target: logging::SERVER, node = id, status = how, "A node exited unexpectedly");
                }
                let mut responses = Vec::new();
                for verb in pending {
                    responses.push(match verb {
                        Verb::Kill => format!("killed {id}"),
                        Verb::Shutdown => format!("stopped {id}"),
                        _ if responses.is_empty() => format!("error: node {id} exited before it was ready: {how}"),
                        _ => match node.start(id, &self.events) {
                            Ok(()) => {
                                node.pending.push(verb);
                                continue;
                            }
                            Err(error) => format!("error: cannot start node {id}: {error}"),
                        },
                    });
                }
                responses
            }
        }
    }
}

impl Node {
    fn start(&mut self, id: i32, events: &mpsc::UnboundedSender<Event>) -> std::io::Result<()> {
        let events = events.clone();
        self.process.start(move |change| {
            // It fails only while the cluster is exiting.
            let _ = events.send(Event::Process(id, change));
        })
    }

    /// Opens the proxy's port, if there is one, and returns the address for clients. Kills the node if that fails.
    fn serve(&mut self, direct_address: String) -> Result<&str, String> {
        let listening = self.port.as_ref().map(BrokerPort::listen).transpose();
        self.listening = listening.inspect_err(|_| self.process.signal(Signal::Kill))?;
        Ok(self.serves_at.insert(
            self.port
                .as_ref()
                .map_or(direct_address, |port| port.advertised.to_string()),
        ))
    }

    fn runs(&self) -> bool {
        self.process.pid().is_some()
    }
}
