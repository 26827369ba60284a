//! `--bootstrap`: an external cluster, whose node faults are injected by the user's commands.
//!
//! Such a command is a *hook*, for example `--on 'kill=docker kill kafka-{node}'`. A run appends a *suffix* to the
//! names of its topics, so that it can share the cluster with other runs.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::process::Stdio;
use std::rc::Rc;
use std::sync::Arc;

use tokio::sync::mpsc;

use super::{NodeChange, NodeEvent, REAL_TIME_VERBS, RealNodes, RunModeError, comparison, node_faults};
use crate::basics::message::{Argument, Message, message};
use crate::native::shell::Clock;
use crate::native::{os, probe};
use crate::protocol::node::{Address, Instant};
use crate::simulator::experiment::{Experiment, FaultKind};
use crate::simulator::script::{Measures, Party};
use crate::simulator::sim::{Fault, Verb};

/// The commands of `--on EVENT=COMMAND`.
#[derive(Debug, Clone, Default)]
pub(crate) struct Hooks(BTreeMap<Verb, String>);

/// An invalid argument of `--on`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct BadHook(String);

impl Argument for BadHook {
    fn to_message(&self) -> Message {
        message!("run-mode-bad-hook", argument = self.0, events = REAL_TIME_VERBS.map(Verb::name).join(", "))
    }
}

impl std::fmt::Display for BadHook {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}", self.to_message())
    }
}

impl std::error::Error for BadHook {}

impl Hooks {
    pub(crate) fn parse(arguments: &[String]) -> Result<Hooks, BadHook> {
        let parse = |argument: &str| {
            let (event, command) = argument.split_once('=')?;
            let verb = Verb::named(event)?;
            (REAL_TIME_VERBS.contains(&verb) && !command.trim().is_empty()).then(|| (verb, command.to_owned()))
        };
        let hooks = arguments
            .iter()
            .map(|argument| parse(argument).ok_or_else(|| BadHook(argument.clone())));
        hooks.collect::<Result<_, _>>().map(Hooks)
    }

    /// The command for a fault, with `{node}` replaced, and `{batches}` for a power cut. The error says which hook to
    /// add.
    fn command(&self, fault: Fault, node: i32) -> Result<String, Message> {
        let name = fault.verb().name();
        let template = self
            .0
            .get(&fault.verb())
            .ok_or_else(|| message!("run-mode-needs-hook", name))?;
        let command = template.replace("{node}", &node.to_string());

        match fault {
            Fault::PowerCut { batches: Some(_), .. } if !command.contains(BATCHES) => {
                Err(message!("run-mode-hook-needs-batches", name))
            }
            Fault::PowerCut { batches: Some(batches), .. } => Ok(command.replace(BATCHES, &batches.to_string())),
            _ => Ok(command),
        }
    }
}

/// The placeholder in a power cut's hook for the number of batches to lose.
const BATCHES: &str = "{batches}";

/// One execution of a hook, with its start and end.
#[derive(Debug, Clone)]
struct HookRun {
    name: String,
    begin: Instant,
    end: Option<Instant>,
}

pub(crate) struct ExternalCluster {
    clock: Clock,
    bootstrap: String,
    hooks: Hooks,
    addresses: BTreeMap<i32, Address>,
    events: mpsc::UnboundedSender<NodeEvent>,
    runs: Rc<RefCell<Vec<HookRun>>>,
}

impl ExternalCluster {
    /// Lists the brokers, and checks that the cluster and the hooks fit the experiment.
    pub(crate) async fn connect(
        experiment: &Arc<Experiment>,
        clock: Clock,
        bootstrap: &str,
        hooks: Hooks,
    ) -> Result<(ExternalCluster, mpsc::UnboundedReceiver<NodeEvent>), RunModeError> {
        // Check that every node fault has a hook. The node id makes no difference to that.
        let any_node = 0;
        for (_, fault) in node_faults(experiment) {
            hooks.command(fault, any_node).map_err(RunModeError::CannotDo)?;
        }
        if experiment.faults.iter().any(|fault| is_between_nodes(&fault.what)) {
            return Err(RunModeError::CannotDo(message!("run-mode-between-nodes")));
        }

        let (cluster, events) = ExternalCluster::reach(clock, bootstrap, hooks).await?;
        compare_nodes(experiment, &cluster.addresses)?;
        comparison::compare_keys(experiment, bootstrap).await?;
        comparison::compare_features(experiment, bootstrap).await?;
        Ok((cluster, events))
    }

    /// Lists the brokers, without comparing the cluster with an experiment.
    pub(crate) async fn reach(
        clock: Clock,
        bootstrap: &str,
        hooks: Hooks,
    ) -> Result<(ExternalCluster, mpsc::UnboundedReceiver<NodeEvent>), RunModeError> {
        let addresses = probe::brokers(bootstrap)
            .await
            .map_err(|error| RunModeError::Failed(message!("run-mode-unreachable", bootstrap, error)))?;
        let (events, receiver) = mpsc::unbounded_channel();
        let cluster =
            ExternalCluster { clock, bootstrap: bootstrap.to_owned(), hooks, addresses, events, runs: Rc::default() };
        Ok((cluster, receiver))
    }

    pub(crate) fn address(&self, node: i32) -> Option<Address> {
        self.addresses.get(&node).cloned()
    }
}

/// Whether a fault affects traffic between nodes. The proxies are only between our clients and the cluster.
fn is_between_nodes(kind: &FaultKind) -> bool {
    match kind {
        FaultKind::CutLink { between, .. } => between.iter().all(|party| matches!(party, Party::Node(_))),
        FaultKind::Frame(fault) => matches!(fault.client, Party::Node(_)),
        _ => false,
    }
}

/// Checks that the cluster has the experiment's broker ids.
fn compare_nodes(experiment: &Experiment, found: &BTreeMap<i32, Address>) -> Result<(), RunModeError> {
    let wanted: BTreeSet<i32> = experiment.brokers().map(|node| node.id).collect();
    let found: BTreeSet<i32> = found.keys().copied().collect();
    if wanted == found {
        return Ok(());
    }
    let list = |ids: &BTreeSet<i32>| ids.iter().map(i32::to_string).collect::<Vec<_>>().join(", ");
    Err(RunModeError::CannotDo(message!("run-mode-other-brokers", wanted = list(&wanted), found = list(&found))))
}

impl RealNodes for ExternalCluster {
    const DELAYS_BOOT: bool = false;

    fn bootstrap_servers(&self) -> String {
        self.bootstrap.clone()
    }

    /// Runs the fault's hook in the background. After a restart, it also waits in the background for the broker to
    /// serve.
    fn inject(&mut self, node: i32, fault: Fault) {
        let Ok(command) = self.hooks.command(fault, node) else { return };

        let clock = self.clock;
        let events = self.events.clone();
        let runs = Rc::clone(&self.runs);
        let index = runs.borrow().len();
        runs.borrow_mut().push(HookRun {
            name: format!("{} {node}", fault.verb().name()),
            begin: clock.now().mono,
            end: None,
        });

        tokio::task::spawn_local(async move {
            let result = run_hook(&command).await;
            let at = clock.now().mono;
            if let Some(run) = runs.borrow_mut().get_mut(index) {
                run.end = Some(at);
            }
            let change = match result {
                Err(error) => NodeChange::Failed(error),
                Ok(()) if fault.is_crash() || fault.verb() == Verb::Shutdown => NodeChange::Stopped,
                Ok(()) => return,
            };
            let _ = events.send(NodeEvent { at, node, change });
        });

        if fault.verb() == Verb::Restart
            && let Some(address) = self.addresses.get(&node).cloned()
        {
            tokio::task::spawn_local(wait_until_serving(node, address, self.clock, self.events.clone()));
        }
    }

    fn remarks(&mut self, _measures: &Measures) -> Result<Vec<String>, RunModeError> {
        let remark = |run: &HookRun| match run.end {
            Some(end) => format!("hook `{}` took {} ms", run.name, end.since(run.begin).as_ms()),
            None => format!("hook `{}` is still running", run.name),
        };
        Ok(self.runs.borrow().iter().map(remark).collect())
    }
}

async fn run_hook(command: &str) -> Result<(), RunModeError> {
    let status = os::shell_command(command)
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .kill_on_drop(true)
        .status()
        .await
        .map_err(|error| RunModeError::failed(command, error))?;
    if status.success() {
        return Ok(());
    }
    Err(RunModeError::CannotDo(message!("run-mode-hook-failed", command, status = status.to_string())))
}

/// Reports when a starting broker lists itself in its metadata, which it does once it is unfenced.
async fn wait_until_serving(node: i32, address: Address, clock: Clock, events: mpsc::UnboundedSender<NodeEvent>) {
    let address = format!("{}:{}", address.host, address.port);
    while !events.is_closed() {
        if let Ok(brokers) = probe::brokers(&address).await
            && brokers.contains_key(&node)
        {
            let _ = events.send(NodeEvent { at: clock.now().mono, node, change: NodeChange::Serving });
            return;
        }
        tokio::time::sleep(probe::INTERVAL).await;
    }
}
