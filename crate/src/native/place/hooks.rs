//! A foreign cluster: our clients on its brokers, faults by the user's own commands.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::process::Stdio;
use std::rc::Rc;
use std::sync::Arc;

use tokio::sync::mpsc;

use super::director::{Timing, actions_of};
use super::{Action, Cluster, NodeEvent, PlaceError, Seen, comparison};
use crate::experiment::{Experiment, FaultKind, Measures, Party, Role};
use crate::native::shell::Clock;
use crate::native::{os, probe};
use crate::node::{Address, Instant};

/// How often a starting node is asked whether it serves.
const PROBE_INTERVAL: std::time::Duration = std::time::Duration::from_millis(50);

pub const fn timing() -> Timing {
    Timing { boot_is_ours: false }
}

/// Every event that a hook may be given for.
const EVENTS: [&str; 7] = ["kill", "stop", "cont", "term", "start", "power-cut", "disk-lost"];

/// `EVENT=command {node}` arguments, by event.
#[derive(Debug, Clone, Default)]
pub struct Hooks(BTreeMap<String, String>);

/// An argument that is no hook.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BadHook(String);

impl std::fmt::Display for BadHook {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "--on {}: expected EVENT=COMMAND with EVENT one of {}", self.0, EVENTS.join(", "))
    }
}

impl std::error::Error for BadHook {}

impl Hooks {
    pub fn parse(arguments: &[String]) -> Result<Hooks, BadHook> {
        let mut hooks = BTreeMap::new();
        for argument in arguments {
            let (event, command) = argument
                .split_once('=')
                .filter(|(event, command)| EVENTS.contains(event) && !command.trim().is_empty())
                .ok_or_else(|| BadHook(argument.clone()))?;
            hooks.insert(event.to_owned(), command.to_owned());
        }
        Ok(Hooks(hooks))
    }

    /// `{node}` stands for the node, and `{batches}` for how many batches of each log a power cut takes.
    fn command(&self, action: Action, node: i32) -> Option<String> {
        let command = self.0.get(action.name())?.replace("{node}", &node.to_string());
        Some(match action {
            Action::PowerCut { batches: Some(batches) } => command.replace(BATCHES, &batches.to_string()),
            _ => command,
        })
    }

    /// What cannot be done by these commands.
    fn lacks(&self, action: Action) -> Option<String> {
        let name = action.name();
        match (self.0.get(name), action) {
            (None, _) => {
                Some(format!("the experiment's faults need a `{name}` command: add --on '{name}=COMMAND {{node}}'"))
            }
            (Some(command), Action::PowerCut { batches: Some(_) }) if !command.contains(BATCHES) => Some(format!(
                "this power cut removes a given number of batches from each log: add --on '{name}=COMMAND {{node}} \
                 {BATCHES}'"
            )),
            _ => None,
        }
    }
}

const BATCHES: &str = "{batches}";

/// One execution of a hook, with its start and end.
#[derive(Debug, Clone)]
struct HookRun {
    name: String,
    begin: Instant,
    end: Option<Instant>,
}

pub struct Foreign {
    clock: Clock,
    bootstrap: String,
    hooks: Hooks,
    addresses: BTreeMap<i32, Address>,
    events: mpsc::UnboundedSender<NodeEvent>,
    runs: Rc<RefCell<Vec<HookRun>>>,
}

impl Foreign {
    /// Asks the cluster who it is and checks that the experiment can be done to it.
    pub async fn meet(
        experiment: &Arc<Experiment>,
        clock: Clock,
        bootstrap: &str,
        hooks: Hooks,
    ) -> Result<(Foreign, mpsc::UnboundedReceiver<NodeEvent>), PlaceError> {
        for action in actions_of(experiment.faults.iter(), timing()) {
            if let Some(lack) = hooks.lacks(action) {
                return Err(PlaceError::CannotDo(lack));
            }
        }
        if experiment.faults.iter().any(|fault| is_between_nodes(&fault.what)) {
            let message = "--bootstrap cannot inject faults between nodes: use --real";
            return Err(PlaceError::CannotDo(message.to_owned()));
        }
        let brokers = probe::brokers(bootstrap)
            .await
            .map_err(|error| PlaceError::failed(&format!("cannot reach a Kafka cluster at {bootstrap}"), error))?;
        let addresses: BTreeMap<i32, Address> =
            brokers.into_iter().map(|broker| (broker.node, broker.address)).collect();
        compare_nodes(experiment, &addresses)?;
        comparison::compare_keys(experiment, bootstrap).await?;
        comparison::compare_features(experiment, bootstrap).await?;
        let (events, receiver) = mpsc::unbounded_channel();
        let foreign = Foreign { clock, bootstrap: bootstrap.to_owned(), hooks, addresses, events, runs: Rc::default() };
        Ok((foreign, receiver))
    }
}

impl Foreign {
    /// Of a broker.
    pub fn address(&self, node: i32) -> Option<Address> {
        self.addresses.get(&node).cloned()
    }
}

/// Our proxies stand between our clients and the cluster, never within it.
fn is_between_nodes(harm: &FaultKind) -> bool {
    match harm {
        FaultKind::CutLink { between, .. } => between.iter().all(|party| matches!(party, Party::Node(_))),
        FaultKind::Frame(fault) => matches!(fault.client, Party::Node(_)),
        FaultKind::Down { .. } | FaultKind::Pause { .. } | FaultKind::LogDir { .. } => false,
    }
}

/// The cluster's nodes are those of the experiment.
fn compare_nodes(experiment: &Experiment, found: &BTreeMap<i32, Address>) -> Result<(), PlaceError> {
    let brokers = experiment.cluster.nodes.iter().filter(|node| node.roles.contains(&Role::Broker));
    let wanted: BTreeSet<i32> = brokers.map(|node| node.id).collect();
    let found: BTreeSet<i32> = found.keys().copied().collect();
    if wanted == found {
        return Ok(());
    }
    let list = |ids: &BTreeSet<i32>| ids.iter().map(i32::to_string).collect::<Vec<_>>().join(", ");
    Err(PlaceError::CannotDo(format!(
        "the experiment needs the broker ids [{}], but the cluster has the ids [{}]",
        list(&wanted),
        list(&found)
    )))
}

impl Cluster for Foreign {
    fn bootstrap_servers(&self) -> String {
        self.bootstrap.clone()
    }

    fn act(&mut self, node: i32, action: Action) {
        let Some(command) = self.hooks.command(action, node) else {
            return;
        };
        let (clock, events, runs) = (self.clock, self.events.clone(), Rc::clone(&self.runs));
        let index = runs.borrow().len();
        runs.borrow_mut().push(HookRun {
            name: format!("{} {node}", action.name()),
            begin: clock.now().mono,
            end: None,
        });
        tokio::task::spawn_local(async move {
            let result = run_hook(&command).await;
            let at = clock.now().mono;
            if let Some(run) = runs.borrow_mut().get_mut(index) {
                run.end = Some(at);
            }
            let seen = match (result, action) {
                (Err(error), _) => Seen::Broken(error),
                (Ok(()), Action::Stop | Action::Continue | Action::Start) => return,
                (Ok(()), _) => Seen::Died,
            };
            let _ = events.send(NodeEvent { at, node, seen });
        });
        if action == Action::Start
            && let Some(address) = self.addresses.get(&node).cloned()
        {
            tokio::task::spawn_local(watch(node, address, self.clock, self.events.clone()));
        }
    }

    fn remarks(&mut self, _measures: &Measures) -> Result<Vec<String>, PlaceError> {
        let remark = |run: &HookRun| match run.end {
            Some(end) => format!("hook `{}` took {} ms", run.name, end.since(run.begin).as_ms()),
            None => format!("hook `{}` is still running", run.name),
        };
        Ok(self.runs.borrow().iter().map(remark).collect())
    }
}

/// Names the topics that a run has left on the cluster, with the command that deletes them. `None` if there are none.
pub async fn leftovers(bootstrap: &str, suffix: &str) -> Option<String> {
    let topics = match probe::topics(bootstrap).await {
        Ok(mut topics) => {
            topics.retain(|topic| topic.ends_with(suffix));
            topics.sort();
            Some(topics.join(", ")).filter(|list| !list.is_empty())?
        }
        Err(_) => format!("those that end in {suffix}"),
    };
    Some(format!(
        "topics left on the cluster: {topics}. The run's group ids and transactional ids contain {suffix} too.\n\
         to delete the topics: steplog topics --bootstrap-server {bootstrap} --delete --topic \".*\\{suffix}\""
    ))
}

async fn run_hook(command: &str) -> Result<(), PlaceError> {
    let status = os::shell_command(command)
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .kill_on_drop(true)
        .status()
        .await
        .map_err(|error| PlaceError::failed(command, error))?;
    if status.success() {
        return Ok(());
    }
    Err(PlaceError::CannotDo(format!("the hook `{command}` failed: {status}")))
}

/// Tells when a starting node serves: when it answers and lists itself, which a broker does once it is unfenced.
async fn watch(node: i32, address: Address, clock: Clock, events: mpsc::UnboundedSender<NodeEvent>) {
    let address = format!("{}:{}", address.host, address.port);
    while !events.is_closed() {
        if let Ok(brokers) = probe::brokers(&address).await
            && brokers.iter().any(|broker| broker.node == node)
        {
            let _ = events.send(NodeEvent { at: clock.now().mono, node, seen: Seen::Serves });
            return;
        }
        tokio::time::sleep(PROBE_INTERVAL).await;
    }
}
