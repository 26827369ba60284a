//! The run modes in real time: our nodes as processes (`--real`), or any Kafka cluster (`--bootstrap`).
//!
//! In: an [`Experiment`]. Out: what its programs measured. Both modes share the `director`, which drives the programs
//! and clients and injects the faults: with signals (`processes`) or with the user's commands (`hooks`). A proxy applies
//! the faults that affect frames and links.

mod clients;
mod comparison;
mod director;
mod hooks;
mod processes;
mod progress;

use std::path::Path;
use std::sync::Arc;

use crate::experiment::{Death, Experiment, FaultKind, Measures, Programs, Role, Unfinished};
use crate::native::os;
use crate::native::proxy::Proxies;
use crate::native::shell::Clock;
use crate::node::{Address, Duration, Instant};

use self::progress::Progress;
pub use hooks::{BadHook, Hooks};

/// The result of a run in real time.
#[derive(Debug)]
pub struct Ran {
    pub measures: Measures,
    /// From t = 0 to the end.
    pub elapsed: Duration,
    /// Every program came to its end, or could not go on.
    pub ended: bool,
    /// What is worth telling beside the facts, one line each.
    pub remarks: Vec<String>,
}

/// Why there is no run to judge.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PlaceError {
    /// The run mode cannot do something that the experiment needs: what, and how to fix it.
    CannotDo(String),
    /// Something that should have worked did not.
    Failed(String),
    /// The user ended the run.
    Interrupted,
}

impl std::fmt::Display for PlaceError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            PlaceError::CannotDo(text) | PlaceError::Failed(text) => f.write_str(text),
            PlaceError::Interrupted => f.write_str("interrupted"),
        }
    }
}

impl std::error::Error for PlaceError {}

impl PlaceError {
    fn failed(what: &str, error: impl std::fmt::Display) -> PlaceError {
        PlaceError::Failed(format!("{what}: {error}"))
    }
}

/// What is done to a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Action {
    Stop,
    Continue,
    Kill,
    /// A controlled shutdown.
    Terminate,
    /// It dies, and what was never flushed is gone; with a number only the last so many batches of each log.
    PowerCut {
        batches: Option<u32>,
    },
    /// It dies, and its directory is empty afterwards.
    LoseDisk,
    Start,
}

impl Action {
    /// As a hook is called.
    const fn name(self) -> &'static str {
        match self {
            Action::Stop => "stop",
            Action::Continue => "cont",
            Action::Kill => "kill",
            Action::Terminate => "term",
            Action::PowerCut { .. } => "power-cut",
            Action::LoseDisk => "disk-lost",
            Action::Start => "start",
        }
    }
}

/// What happened to a node.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Seen {
    Died,
    Serves,
    /// It went wrong: the run cannot go on.
    Broken(PlaceError),
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct NodeEvent {
    at: Instant,
    node: i32,
    seen: Seen,
}

/// What carries out the faults.
trait Cluster {
    /// `bootstrap.servers` of the experiment's clients.
    fn bootstrap_servers(&self) -> String;
    /// Begins; what comes of it is told as [`NodeEvent`]s. Never blocks.
    fn act(&mut self, node: i32, action: Action);
    /// Hears what became of its nodes, before the programs do.
    fn saw(&mut self, _event: &NodeEvent) {}
    /// Lines to tell beside the facts, once the programs have ended.
    fn remarks(&mut self, measures: &Measures) -> Result<Vec<String>, PlaceError>;
}

/// Runs an experiment on our own nodes: one process each, started from the binary at `steplog`.
pub fn real(
    experiment: Arc<Experiment>,
    seed: u64,
    until: Option<Duration>,
    steplog: &Path,
) -> Result<Ran, PlaceError> {
    run_processes(experiment, seed, until, steplog).map(|(ran, _)| ran)
}

/// As [`real`], with the programs that did not finish.
pub(crate) fn run_processes(
    experiment: Arc<Experiment>,
    seed: u64,
    until: Option<Duration>,
    steplog: &Path,
) -> Result<(Ran, Vec<Unfinished>), PlaceError> {
    refuse_simulated_disk_faults(&experiment)?;
    refuse_unavailable_signals(&experiment)?;
    let progress = Progress::start("starting the nodes");
    let programs = Programs::new(Arc::clone(&experiment));
    block_on(async {
        let clock = Clock::starting_now();
        let ports = processes::ports(&experiment)?;
        let proxies = proxies(&experiment, |node, role| Some(ports.address(node, role)), clock).await?;
        let (mut cluster, mut events) = processes::Processes::start(&experiment, clock, steplog, ports, &proxies)?;
        let ran = async {
            cluster.wait_until_all_serve(&mut events).await?;
            director::Director::new(programs, seed, clock, processes::timing())
                .run(&mut cluster, proxies, &mut events, until, &progress)
                .await
        };
        let ran = director::unless_interrupted(ran).await;
        cluster.end().await;
        ran
    })
}

/// Runs an experiment against the cluster that answers at `address`.
pub fn bootstrap(
    experiment: Arc<Experiment>,
    seed: u64,
    until: Option<Duration>,
    address: &str,
    hooks: Hooks,
) -> Result<Ran, PlaceError> {
    run_on_cluster(experiment, seed, until, address, hooks).map(|(ran, _)| ran)
}

/// As [`bootstrap`], with the programs that did not finish.
pub(crate) fn run_on_cluster(
    experiment: Arc<Experiment>,
    seed: u64,
    until: Option<Duration>,
    address: &str,
    hooks: Hooks,
) -> Result<(Ran, Vec<Unfinished>), PlaceError> {
    refuse_simulated_disk_faults(&experiment)?;
    let progress = Progress::start("connecting to the cluster");
    let suffix = run_suffix();
    let programs = Programs::new(Arc::clone(&experiment)).with_topic_suffix(&suffix);
    block_on(async {
        let clock = Clock::starting_now();
        let meeting = hooks::Foreign::meet(&experiment, clock, address, hooks);
        let (mut cluster, mut events) = director::unless_interrupted(meeting).await?;
        let ran = async {
            let proxies = proxies(&experiment, |node, _| cluster.address(node), clock).await?;
            director::Director::new(programs, seed, clock, hooks::timing())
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
            (Err(PlaceError::CannotDo(text)), Some(leftovers)) => {
                Err(PlaceError::CannotDo(format!("{text}\n{leftovers}")))
            }
            (Err(error), Some(leftovers)) => Err(PlaceError::Failed(format!("{error}\n{leftovers}"))),
        }
    })
}

async fn proxies(
    experiment: &Experiment,
    address: impl Fn(i32, Role) -> Option<Address>,
    clock: Clock,
) -> Result<Proxies, PlaceError> {
    let cannot = |error| PlaceError::failed("cannot start the proxy for network faults", error);
    Proxies::for_faults(experiment, address, clock).await.map_err(cannot)
}

/// No signal makes a directory fail or tears a write, and a node that runs has its files open.
fn refuse_simulated_disk_faults(experiment: &Experiment) -> Result<(), PlaceError> {
    if experiment.faults.iter().any(|fault| matches!(fault.what, FaultKind::Down { how: Death::TornWrite { .. }, .. }))
    {
        let message = "a power cut with `bytes` works only in the simulator: run it without --real or --bootstrap";
        return Err(PlaceError::CannotDo(message.to_owned()));
    }
    match experiment.faults.iter().any(|fault| matches!(fault.what, FaultKind::LogDir { .. })) {
        true => Err(PlaceError::CannotDo(
            "a `log-dir-fails` fault needs the simulator: run without --real or --bootstrap".to_owned(),
        )),
        false => Ok(()),
    }
}

/// Windows cannot pause a process.
fn refuse_unavailable_signals(experiment: &Experiment) -> Result<(), PlaceError> {
    let paused = (1..).zip(&experiment.faults).find_map(|(number, fault)| match fault.what {
        FaultKind::Pause { .. } => Some((number, "`pause`")),
        FaultKind::Down { how: Death::Kill { dying }, .. } if dying != Duration::ZERO => {
            Some((number, "`kill` with `dying_ms`"))
        }
        _ => None,
    });
    match paused.filter(|_| !os::CAN_PAUSE_PROCESSES) {
        Some((number, kind)) => Err(PlaceError::CannotDo(format!(
            "fault {number} ({kind}) needs the Unix signal SIGSTOP, which Windows does not have: run without --real, or \
             in WSL"
        ))),
        None => Ok(()),
    }
}

fn block_on<T>(run: impl Future<Output = Result<T, PlaceError>>) -> Result<T, PlaceError> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(|error| PlaceError::failed("cannot start the async runtime", error))?;
    tokio::task::LocalSet::new().block_on(&runtime, run)
}

/// Tells the topics of one run from those of another on the same cluster.
fn run_suffix() -> String {
    format!(".{:x}", Clock::starting_now().now().wall_ms)
}
