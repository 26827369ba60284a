//! The nodes of a running cluster, and what can be done to them by name.
//!
//! In: a line, or what became of a process. Out: the lines that answer. A command that takes time is answered when it is
//! done; others are obeyed meanwhile.

use std::collections::BTreeMap;
use std::path::Path;

use rustix::process::Signal;
use tokio::sync::mpsc;

use super::layout::{Properties, Roles};
use crate::experiment::{Party, Role};
use crate::native::nodes::{Life, NodeProcess};
use crate::native::proxy::Proxies;

const HELP: &str = "kill N, start N, stop N (a controlled shutdown), pause N, continue N, cut N M (they do not hear each \
                    other any more), heal N M, nodes, help; Ctrl-C ends all";

/// What became of a node's process.
pub struct Happened {
    node: i32,
    life: Life,
}

pub struct Nodes {
    nodes: BTreeMap<i32, Node>,
    happened: mpsc::UnboundedSender<Happened>,
    /// What stands between the nodes, if something does.
    proxies: Option<Proxies>,
}

struct Node {
    process: NodeProcess,
    roles: Vec<Role>,
    /// HOST:PORT, while it serves.
    serves_at: Option<String>,
    is_paused: bool,
    /// The only controller of other nodes, without a disk: they would end on hearing its empty log.
    is_irreplaceable: bool,
    /// Not yet answered.
    asked: Vec<Verb>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Verb {
    Kill,
    Start,
    Stop,
    Pause,
    Continue,
}

impl Verb {
    const ALL: [(&'static str, Verb); 5] = [
        ("kill", Verb::Kill),
        ("start", Verb::Start),
        ("stop", Verb::Stop),
        ("pause", Verb::Pause),
        ("continue", Verb::Continue),
    ];
}

impl Nodes {
    /// None of them runs yet.
    pub fn new(
        steplog: &Path,
        roles: &Roles,
        properties: &BTreeMap<i32, Properties>,
        memory: bool,
        proxies: Option<Proxies>,
    ) -> (Nodes, mpsc::UnboundedReceiver<Happened>) {
        let (happened, receiver) = mpsc::unbounded_channel();
        let nodes = properties.iter().map(|(id, properties)| {
            let mut arguments = vec![properties.file.clone().into()];
            arguments.extend(memory.then(|| "--memory".into()));
            arguments.extend(properties.cluster_id.iter().map(|id| format!("--cluster-id={id}").into()));
            arguments.extend(proxies.iter().flat_map(|proxies| proxies.arguments(*id)));
            let node = Node {
                process: NodeProcess::new(steplog.to_owned(), arguments),
                is_irreplaceable: memory && roles.len() > 1 && properties.config.voters.keys().eq([id]),
                roles: roles.get(id).cloned().unwrap_or_default(),
                serves_at: None,
                is_paused: false,
                asked: Vec::new(),
            };
            (*id, node)
        });
        (Nodes { nodes: nodes.collect(), happened, proxies }, receiver)
    }

    /// Starts every node and waits until all serve.
    pub async fn start_all(&mut self, happened: &mut mpsc::UnboundedReceiver<Happened>) -> Result<(), String> {
        for (id, node) in &mut self.nodes {
            node.start(*id, &self.happened).map_err(|error| format!("cannot start node {id}: {error}"))?;
        }
        while self.nodes.values().any(|node| node.serves_at.is_none())
            && let Some(Happened { node: id, life }) = happened.recv().await
        {
            if let Life::Ended { how, .. } = &life {
                return Err(format!("node {id} ended before it served: {how}"));
            }
            self.take(Happened { node: id, life });
        }
        Ok(())
    }

    /// `bootstrap.servers`: every broker that serves.
    pub fn bootstrap(&self) -> String {
        self.brokers().filter_map(|node| node.serves_at.as_deref()).collect::<Vec<_>>().join(",")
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

    /// Whether enough controllers run to decide anything.
    pub fn has_quorum(&self) -> bool {
        let voters = self.nodes.values().filter(|node| node.roles.contains(&Role::Controller));
        let (running, all) = voters.fold((0, 0), |(running, all), node| (running + usize::from(node.runs()), all + 1));
        running > all / 2
    }

    pub fn signal_all(&self, signal: Signal) {
        self.nodes.values().for_each(|node| node.process.signal(signal));
    }

    pub fn signal_brokers(&self, signal: Signal) {
        self.brokers().for_each(|node| node.process.signal(signal));
    }

    /// Obeys one line; gives its answer if it is done already.
    pub fn handle_command(&mut self, line: &str) -> Option<String> {
        let words: Vec<&str> = line.split_whitespace().collect();
        let answer = match words.as_slice() {
            [] => return None,
            ["help"] => Ok(Some(HELP.to_owned())),
            ["nodes"] => Ok(Some(self.told())),
            ["cut", one, other] => self.link([one, other], true),
            ["heal", one, other] => self.link([one, other], false),
            [verb, node] => match Verb::ALL.iter().find(|(name, _)| name == verb) {
                Some((_, verb)) => self.act(*verb, node),
                None => Err(unknown(line)),
            },
            _ => Err(unknown(line)),
        };
        answer.unwrap_or_else(|text| Some(format!("error: {text}")))
    }

    /// The node of this name.
    fn find(&mut self, name: &str) -> Result<(i32, &mut Node), String> {
        let ids: Vec<String> = self.nodes.keys().map(i32::to_string).collect();
        let found = name.parse().ok().and_then(|id| Some((id, self.nodes.get_mut(&id)?)));
        found.ok_or_else(|| format!("there is no node {name}, only {}", ids.join(", ")))
    }

    fn link(&mut self, ends: [&str; 2], is_cut: bool) -> Result<Option<String>, String> {
        let [one, other] = [self.find(ends[0])?.0, self.find(ends[1])?.0];
        if one == other {
            return Err(format!("node {one} always hears itself"));
        }
        let proxies = self.proxies.as_ref().ok_or("start the cluster with --links to cut and heal them")?;
        proxies.silences.set(&[Party::Node(one), Party::Node(other)], false, is_cut);
        Ok(Some(format!("{} {one} {other}", if is_cut { "cut" } else { "healed" })))
    }

    fn act(&mut self, verb: Verb, name: &str) -> Result<Option<String>, String> {
        let happened = self.happened.clone();
        let (id, node) = self.find(name)?;
        match (verb, node.runs()) {
            (Verb::Start, runs) if node.is_irreplaceable && (!runs || !node.asked.is_empty()) => {
                return Err(format!("node {id} is the only controller, and with --memory has forgotten the cluster"));
            }
            (Verb::Start, true) if node.asked.iter().skip(1).any(|asked| *asked == Verb::Start) => {
                return Err(format!("node {id} is to start already"));
            }
            // It starts as soon as it has ended.
            (Verb::Start, true) if node.asked.iter().any(|asked| matches!(asked, Verb::Kill | Verb::Stop)) => {}
            (Verb::Start, true) => return Err(format!("node {id} runs already")),
            (Verb::Start, false) => {
                node.start(id, &happened).map_err(|error| format!("cannot start node {id}: {error}"))?;
            }
            (_, false) => return Err(format!("node {id} does not run")),
            (Verb::Kill, true) => node.process.signal(Signal::KILL),
            (Verb::Stop, true) => node.process.signal(Signal::TERM),
            (Verb::Pause, true) => {
                node.process.signal(Signal::STOP);
                node.is_paused = true;
                return Ok(Some(format!("paused {id}")));
            }
            (Verb::Continue, true) => {
                node.process.signal(Signal::CONT);
                node.is_paused = false;
                return Ok(Some(format!("continued {id}")));
            }
        }
        node.asked.push(verb);
        Ok(None)
    }

    /// Every node in a few words.
    fn told(&self) -> String {
        let told = self.nodes.iter().map(|(id, node)| {
            let state = match (node.process.pid(), &node.serves_at) {
                (None, _) => return format!("{id} is down"),
                (Some(_), _) if node.is_paused => "is paused".to_owned(),
                (Some(_), Some(address)) => format!("serves at {address}"),
                (Some(_), None) => "starts".to_owned(),
            };
            let pid = node.process.pid().map_or(0, |pid| pid.as_raw_nonzero().get());
            format!("{id} {state}, pid {pid}")
        });
        told.collect::<Vec<_>>().join("; ")
    }

    /// Takes what became of a process; gives the answers to whom had asked for it.
    pub fn take(&mut self, happened: Happened) -> Vec<String> {
        let Happened { node: id, life } = happened;
        let Some(node) = self.nodes.get_mut(&id) else { return Vec::new() };
        match life {
            Life::Serves(address) => {
                let answer = format!("ready {id} {address}");
                node.serves_at = Some(address);
                let asked = node.asked.len();
                node.asked.retain(|verb| *verb != Verb::Start);
                if node.asked.len() < asked { vec![answer] } else { Vec::new() }
            }
            Life::Ended { how, by_order } => {
                node.serves_at = None;
                node.is_paused = false;
                let asked = std::mem::take(&mut node.asked);
                if !by_order && !asked.contains(&Verb::Start) {
                    eprintln!("steplog: node {id} ended by itself: {how}");
                }
                let mut answers = Vec::new();
                for verb in asked {
                    answers.push(match verb {
                        Verb::Kill => format!("killed {id}"),
                        Verb::Stop => format!("stopped {id}"),
                        _ if answers.is_empty() => format!("error: node {id} ended before it served: {how}"),
                        _ => match node.start(id, &self.happened) {
                            Ok(()) => {
                                node.asked.push(verb);
                                continue;
                            }
                            Err(error) => format!("error: cannot start node {id}: {error}"),
                        },
                    });
                }
                answers
            }
        }
    }
}

impl Node {
    fn start(&mut self, id: i32, happened: &mpsc::UnboundedSender<Happened>) -> std::io::Result<()> {
        let happened = happened.clone();
        self.process.start(move |life| {
            // It fails only when nobody is left to be told.
            let _ = happened.send(Happened { node: id, life });
        })
    }

    fn runs(&self) -> bool {
        self.process.pid().is_some()
    }
}

fn unknown(line: &str) -> String {
    format!("{:?} is no command; there are: {HELP}", line.trim())
}
