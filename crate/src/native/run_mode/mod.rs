//! The run modes in real time: our nodes as processes (`--real`), or any Kafka cluster (`--bootstrap`).
//!
//! Both modes use the `director`, which runs the programs and injects the faults. Node faults become signals
//! (`processes`) or the user's commands (`hooks`). A proxy applies the faults on frames and links.

mod clients;
mod comparison;
mod director;
mod hooks;
mod processes;
mod progress;

use std::path::Path;
use std::sync::Arc;

use crate::experiment::{Experiment, Role};
use crate::native::os;
use crate::native::proxy::Proxies;
use crate::native::shell::Clock;
use crate::node::{Address, Duration, Instant};
use crate::runner::{Programs, Unfinished};
use crate::script::Measures;
use crate::sim::{Fault, ProcessId, Verb};

use self::progress::Progress;
pub use hooks::{BadHook, Hooks};

#[doc(hidden)]
pub use self::RunModeError as PlaceError;

/// The result of a run in real time.
#[derive(Debug)]
pub struct Ran {
    pub measures: Measures,
    /// From t = 0 to the end.
    pub elapsed: Duration,
    /// Every program finished or failed.
    pub ended: bool,
    /// Lines to print after the report.
    pub remarks: Vec<String>,
}

/// Why a run has no result.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RunModeError {
    /// The run mode cannot do something that the experiment needs: what, and how to fix it.
    CannotDo(String),
    Failed(String),
    /// The user pressed Ctrl-C.
    Interrupted,
}

impl std::fmt::Display for RunModeError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            RunModeError::CannotDo(text) | RunModeError::Failed(text) => f.write_str(text),
            RunModeError::Interrupted => f.write_str("interrupted"),
        }
    }
}

impl std::error::Error for RunModeError {}

impl RunModeError {
    fn failed(what: &str, error: impl std::fmt::Display) -> RunModeError {
        RunModeError::Failed(format!("{what}: {error}"))
    }
}

/// The node faults that work outside the simulator.
const NODE_VERBS: [Verb; 7] =
    [Verb::Kill, Verb::Shutdown, Verb::PowerCut, Verb::DiskLost, Verb::Restart, Verb::Pause, Verb::Resume];

#[derive(Debug, Clone, PartialEq, Eq)]
enum NodeChange {
    Stopped,
    Serving,
    /// The run cannot continue.
    Failed(RunModeError),
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct NodeEvent {
    at: Instant,
    node: i32,
    change: NodeChange,
}

/// The nodes of a run.
trait Cluster {
    /// Whether a restart waits for `boot_ms`. Kafka has a start-up time of its own.
    const DELAYS_BOOT: bool;
    fn bootstrap_servers(&self) -> String;
    /// Injects one of [`NODE_VERBS`] without blocking. The result arrives as a [`NodeEvent`].
    fn inject(&mut self, node: i32, fault: Fault);
    /// Called before the programs see the event.
    fn on_event(&mut self, _event: &NodeEvent) {}
    /// Lines to print after the report.
    fn remarks(&mut self, measures: &Measures) -> Result<Vec<String>, RunModeError>;
}

/// Runs an experiment on our own nodes: one process each, started from the binary at `steplog`.
pub fn real(
    experiment: Arc<Experiment>,
    seed: u64,
    until: Option<Duration>,
    steplog: &Path,
) -> Result<Ran, RunModeError> {
    run_processes(experiment, seed, until, steplog).map(|(ran, _)| ran)
}

/// As [`real`], with the programs that did not finish.
pub(crate) fn run_processes(
    experiment: Arc<Experiment>,
    seed: u64,
    until: Option<Duration>,
    steplog: &Path,
) -> Result<(Ran, Vec<Unfinished>), RunModeError> {
    reject_simulator_faults(&experiment)?;
    reject_unavailable_signals(&experiment)?;
    let progress = Progress::start("starting the nodes");
    let programs = Programs::new(Arc::clone(&experiment));
    block_on(async {
        let clock = Clock::starting_now();
        let ports = processes::ports(&experiment)?;
        let proxies = proxies(&experiment, |node, role| Some(ports.address(node, role)), clock).await?;
        let (mut cluster, mut events) = processes::Processes::start(&experiment, clock, steplog, ports, &proxies)?;
        let ran = async {
            cluster.wait_until_all_serve(&mut events).await?;
            director::Director::new(programs, seed, clock)
                .run(&mut cluster, proxies, &mut events, until, &progress)
                .await
        };
        let ran = director::unless_interrupted(ran).await;
        cluster.shut_down().await;
        ran
    })
}

/// Runs an experiment against the cluster at `address`.
pub fn bootstrap(
    experiment: Arc<Experiment>,
    seed: u64,
    until: Option<Duration>,
    address: &str,
    hooks: Hooks,
) -> Result<Ran, RunModeError> {
    run_on_cluster(experiment, seed, until, address, hooks).map(|(ran, _)| ran)
}

/// As [`bootstrap`], with the programs that did not finish.
pub(crate) fn run_on_cluster(
    experiment: Arc<Experiment>,
    seed: u64,
    until: Option<Duration>,
    address: &str,
    hooks: Hooks,
) -> Result<(Ran, Vec<Unfinished>), RunModeError> {
    reject_simulator_faults(&experiment)?;
    let progress = Progress::start("connecting to the cluster");
    let suffix = run_suffix();
    let programs = Programs::new(Arc::clone(&experiment)).with_topic_suffix(&suffix);
    block_on(async {
        let clock = Clock::starting_now();
        let connecting = hooks::ExternalCluster::connect(&experiment, clock, address, hooks);
        let (mut cluster, mut events) = director::unless_interrupted(connecting).await?;
        let ran = async {
            let proxies = proxies(&experiment, |node, _| cluster.address(node), clock).await?;
            director::Director::new(programs, seed, clock)
                .run(&mut cluster, proxies, &mut events, until, &progress)
                .await
        };
        let ran = director::unless_interrupted(ran).await;
        match (ran, hooks::leftovers(address, &suffix).await) {
            (ran, None) => ran,
            (Ok((mut ran, unfinished)), Some(leftovers)) => {
                ran.remarks.extend(leftovers.lines().map(str::to_owned));
                Ok((ran, unfinished))
            }
            (Err(RunModeError::CannotDo(text)), Some(leftovers)) => {
                Err(RunModeError::CannotDo(format!("{text}\n{leftovers}")))
            }
            (Err(error), Some(leftovers)) => Err(RunModeError::Failed(format!("{error}\n{leftovers}"))),
        }
    })
}

async fn proxies(
    experiment: &Experiment,
    address: impl Fn(i32, Role) -> Option<Address>,
    clock: Clock,
) -> Result<Proxies, RunModeError> {
    let failed = |error| RunModeError::failed("cannot start the proxy for network faults", error);
    Proxies::for_faults(experiment, address, clock).await.map_err(failed)
}

/// The node faults that a run can inject, each with the number of its `[[fault]]`. Their processes are placeholders.
fn node_faults(experiment: &Experiment) -> impl Iterator<Item = (usize, Fault)> {
    (1..).zip(&experiment.faults).flat_map(|(number, fault)| {
        let (start, end) = fault.what.start_and_end(|_| Some(ProcessId(0)), |_| None).unzip();
        let kill = start.filter(|start| matches!(start, Fault::Die { .. })).map(|_| Fault::Kill(ProcessId(0)));
        [start, kill, end.flatten()].into_iter().flatten().map(move |fault| (number, fault))
    })
}

fn reject_simulator_faults(experiment: &Experiment) -> Result<(), RunModeError> {
    let message = node_faults(experiment).find_map(|(_, fault)| match fault {
        Fault::TornWrite { .. } => {
            Some("a power cut with `bytes` works only in the simulator: run it without --real or --bootstrap".into())
        }
        _ if NODE_VERBS.contains(&fault.verb()) => None,
        _ => Some(format!("a `{}` fault needs the simulator: run without --real or --bootstrap", fault.verb().name())),
    });
    message.map_or(Ok(()), |message| Err(RunModeError::CannotDo(message)))
}

/// Windows cannot pause a process.
fn reject_unavailable_signals(experiment: &Experiment) -> Result<(), RunModeError> {
    let Some((number, fault)) =
        node_faults(experiment).find(|(_, fault)| fault.verb() == Verb::Pause && !os::CAN_PAUSE_PROCESSES)
    else {
        return Ok(());
    };
    let kind = if matches!(fault, Fault::Die { .. }) { "`kill` with `dying_ms`" } else { "`pause`" };
    Err(RunModeError::CannotDo(format!(
        "fault {number} ({kind}) needs the Unix signal SIGSTOP, which Windows does not have: run without --real, or in WSL"
    )))
}

fn block_on<T>(run: impl Future<Output = Result<T, RunModeError>>) -> Result<T, RunModeError> {
    let runtime = super::runtime().map_err(|error| RunModeError::failed("cannot start the async runtime", error))?;
    tokio::task::LocalSet::new().block_on(&runtime, run)
}

/// Separates a run's topics from those of other runs on the same cluster.
fn run_suffix() -> String {
    format!(".{:x}", Clock::starting_now().now().wall_ms)
}
