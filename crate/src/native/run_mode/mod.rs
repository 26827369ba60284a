//! The run modes in real time: our nodes as processes (`--real`), or any Kafka cluster (`--bootstrap`).
//!
//! Both modes use the `director`, which runs the programs and injects the faults. Node faults become signals
//! (`processes`) or the user's commands (`hooks`). A proxy applies the faults on frames and links.

mod cleanup;
mod clients;
mod comparison;
mod director;
mod error;
mod hooks;
pub(crate) mod java;
mod processes;
mod progress;

use std::path::Path;
use std::sync::Arc;

use crate::basics::message::{Message, message};
use crate::native::proxy::Proxies;
use crate::native::shell::Clock;
use crate::native::{os, random_seed};
use crate::protocol::node::{Address, Duration, Instant};
use crate::simulator::experiment::{Experiment, Role, RunMode};
use crate::simulator::runner::{JavaSetup, Programs, Unfinished};
use crate::simulator::script::Measures;
use crate::simulator::sim::{Fault, ProcessId, Verb};

pub(crate) use self::error::RunModeError;
use self::progress::Progress;
pub(crate) use hooks::Hooks;

/// The result of a run in real time.
#[derive(Debug)]
pub(crate) struct Ran {
    pub measures: Measures,
    /// The time from t = 0 to the end.
    pub elapsed: Duration,
    /// Whether every program has finished or failed.
    pub ended: bool,
    /// Lines to print after the report.
    pub remarks: Vec<String>,
}

/// A [`Ran`], with what its report needs.
pub(crate) struct Outcome {
    pub ran: Ran,
    pub unfinished: Vec<Unfinished>,
    /// The message of each of [`Measures::failures`], in the same order.
    pub failure_messages: Vec<Message>,
}

/// The node faults that work outside the simulator.
const REAL_TIME_VERBS: [Verb; 7] =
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
trait RealNodes {
    /// Whether the director delays a restart by its `boot_ms`. It does not for an external cluster, because Kafka has a
    /// start-up time of its own.
    const DELAYS_BOOT: bool;
    fn bootstrap_servers(&self) -> String;
    /// Injects one of [`REAL_TIME_VERBS`] without blocking. The result arrives as a [`NodeEvent`].
    fn inject(&mut self, node: i32, fault: Fault);
    /// Called before the programs see the event.
    fn on_event(&mut self, _event: &NodeEvent) {}
    /// Lines to print after the report.
    fn remarks(&mut self, measures: &Measures) -> Result<Vec<String>, RunModeError>;
}

/// Runs an experiment on our own nodes: one process each, started from the binary at `steplog`.
pub(crate) fn run_processes(
    experiment: Arc<Experiment>,
    seed: u64,
    until: Option<Duration>,
    steplog: &Path,
) -> Result<Outcome, RunModeError> {
    reject_simulator_faults(&experiment)?;
    reject_unavailable_signals(&experiment)?;

    let progress = Progress::start("starting the nodes");
    block_on(async {
        let clock = Clock::starting_now();
        let programs = load(&experiment, seed, clock, RunMode::Real);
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
pub(crate) fn run_on_cluster(
    experiment: Arc<Experiment>,
    seed: u64,
    until: Option<Duration>,
    address: &str,
    hooks: Hooks,
) -> Result<Outcome, RunModeError> {
    reject_simulator_faults(&experiment)?;
    let progress = Progress::start("connecting to the cluster");
    let suffix = run_suffix();

    block_on(async {
        let clock = Clock::starting_now();
        let programs = load(&experiment, seed, clock, RunMode::Bootstrap).with_topic_suffix(&suffix);
        let connecting = hooks::ExternalCluster::connect(&experiment, clock, address, hooks);
        let (mut cluster, mut events) = director::unless_interrupted(connecting).await?;

        let ran = async {
            let proxies = proxies(&experiment, |node, _| cluster.address(node), clock).await?;
            director::Director::new(programs, seed, clock)
                .run(&mut cluster, proxies, &mut events, until, &progress)
                .await
        };
        let ran = director::unless_interrupted(ran).await;

        match (ran, cleanup::delete_topics(address, &suffix).await) {
            (ran, None) => ran,
            (Ok(mut outcome), Some(leftovers)) => {
                outcome
                    .ran
                    .remarks
                    .extend(leftovers.to_string().lines().map(str::to_owned));
                Ok(outcome)
            }
            (Err(error), Some(leftovers)) => Err(error.with_lines(leftovers)),
        }
    })
}

fn load(experiment: &Arc<Experiment>, seed: u64, clock: Clock, mode: RunMode) -> Programs {
    let setup =
        JavaSetup { seed, epoch_ms: clock.epoch_ms(), is_external: mode == RunMode::Bootstrap, ..JavaSetup::default() };
    Programs::with_java_setup(Arc::clone(experiment), setup)
}

async fn proxies(
    experiment: &Experiment,
    address: impl Fn(i32, Role) -> Option<Address>,
    clock: Clock,
) -> Result<Proxies, RunModeError> {
    let failed = |error| RunModeError::failed(message!("run-mode-cannot-start-proxy"), error);
    Proxies::for_faults(experiment, address, clock).await.map_err(failed)
}

/// The node faults that a run can inject, each with the number of its `[[fault]]`, from 1. The caller may use only the
/// kind of each fault, because its process id is a placeholder.
fn node_faults(experiment: &Experiment) -> impl Iterator<Item = (usize, Fault)> {
    let any_process = ProcessId(0);
    let mut faults = Vec::new();
    for (number, fault) in (1..).zip(&experiment.faults) {
        // An experiment's fault has a start, such as a kill, and may have an end, such as the restart.
        let Some((start, end)) = fault.what.start_and_end(|_| Some(any_process), |_| None) else { continue };
        faults.push((number, start));
        // A slow kill (`Die`) is followed by a `Kill`.
        if matches!(start, Fault::Die { .. }) {
            faults.push((number, Fault::Kill(any_process)));
        }
        if let Some(end) = end {
            faults.push((number, end));
        }
    }
    faults.into_iter()
}

fn reject_simulator_faults(experiment: &Experiment) -> Result<(), RunModeError> {
    for (_, fault) in node_faults(experiment) {
        if matches!(fault, Fault::TornWrite { .. }) {
            return Err(RunModeError::CannotDo(message!("run-mode-torn-write")));
        }
        if !REAL_TIME_VERBS.contains(&fault.verb()) {
            return Err(RunModeError::CannotDo(message!("run-mode-needs-simulator", verb = fault.verb().name())));
        }
    }
    Ok(())
}

/// Rejects a fault that pauses a process, which Windows cannot do.
fn reject_unavailable_signals(experiment: &Experiment) -> Result<(), RunModeError> {
    if os::CAN_PAUSE_PROCESSES {
        return Ok(());
    }
    let Some((number, fault)) = node_faults(experiment).find(|(_, fault)| fault.verb() == Verb::Pause) else {
        return Ok(());
    };

    // A slow kill pauses the process first, so its verb is `Pause` too.
    let kind = match fault {
        Fault::Die { .. } => message!("run-mode-slow-kill"),
        _ => Message::verbatim("`pause`"),
    };
    Err(RunModeError::CannotDo(message!("run-mode-needs-sigstop", number, kind)))
}

fn block_on<T>(run: impl Future<Output = Result<T, RunModeError>>) -> Result<T, RunModeError> {
    let runtime =
        super::runtime().map_err(|error| RunModeError::failed(message!("run-mode-cannot-start-runtime"), error))?;
    tokio::task::LocalSet::new().block_on(&runtime, run)
}

/// A suffix of 48 random bits. A topic or an id that has it belongs to this run, and to nothing else on the cluster.
fn run_suffix() -> String {
    format!(".{:012x}", random_seed() >> 16)
}
