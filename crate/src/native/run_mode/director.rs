//! Runs an experiment's programs on the real clock, and injects its faults on time.
//!
//! The [`Director`] first warms up: it starts the clients and waits for the topics. It then repeats `step` until the
//! programs have ended. The programs do no I/O. They return *orders*, which are commands for a client, and the director
//! passes each client's replies back to them.
//!
//! A fault of the experiment becomes one or more *fault steps*, each due at a certain time. Faults of nodes go to the
//! cluster ([`RealNodes`]), and faults of links and frames go to the [`Proxies`]. A *party* is a node or a client.

use std::collections::VecDeque;

use tokio::sync::mpsc;

use super::clients::{ClientReply, Clients};
use super::progress::Progress;
use super::{NodeChange, NodeEvent, Outcome, Ran, RealNodes, RunModeError};
use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::{RUN_MAX, WARM_UP_MAX};
use crate::native::os::StopSignals;
use crate::native::probe;
use crate::native::proxy::{Directions, FaultTriggered, Proxies};
use crate::native::shell::Clock;
use crate::presentation::commands::java_run::Print;
use crate::protocol::node::{AdminCommand, Command, Duration, Instant, earliest};
use crate::simulator::runner::{FaultStep, FaultStepKind, Order, ProcessIds, Programs};
use crate::simulator::script::Party;
use crate::simulator::sim::{Fault, ProcessId};

/// A wait that is shorter than this uses no timer, because tokio rounds timers up to 1 ms. That matters because a Java
/// program has such a short wait after every call.
const TIMER_MIN: Duration = Duration::from_us(200);

pub(crate) struct Director {
    programs: Programs,
    seed: u64,
    clock: Clock,
    /// The party of each [`ProcessId`]: the nodes, then the clients.
    parties: Vec<Party>,
    /// The process id of each node, by node id.
    servers: BTreeMap<i32, ProcessId>,
    /// The process id of each client, in the experiment's order.
    clients: Vec<ProcessId>,
    /// The fault steps that are still to come, ordered by time.
    schedule: VecDeque<FaultStep>,
    /// The programs' commands that are not yet submitted to their clients.
    orders: Vec<Order>,
}

impl Director {
    pub(crate) fn new(programs: Programs, seed: u64, clock: Clock) -> Director {
        let experiment = programs.experiment();
        let nodes = experiment.cluster.nodes.iter().map(|node| node.id);
        let names = experiment
            .clients
            .iter()
            .map(|client| Party::Client(client.name.clone()));
        let parties: Vec<Party> = nodes.clone().map(Party::Node).chain(names).collect();

        // The nodes take the first process ids, and the clients take the rest.
        let mut ids = (0..).map(ProcessId).take(parties.len());
        let servers = nodes.zip(&mut ids).collect();
        let clients = ids.collect();
        Director { programs, seed, clock, parties, servers, clients, schedule: VecDeque::new(), orders: Vec::new() }
    }

    /// Adds the fault steps that `steps` returns to the schedule.
    fn schedule_faults(&mut self, steps: impl FnOnce(&mut Programs, ProcessIds<'_>) -> Vec<FaultStep>) {
        for step in steps(&mut self.programs, ProcessIds { servers: &self.servers, clients: &self.clients }) {
            self.schedule_step(step);
        }
    }

    /// Inserts a step into the schedule, after any others that are due at the same time.
    fn schedule_step(&mut self, step: FaultStep) {
        let position = self.schedule.partition_point(|earlier| earlier.at <= step.at);
        self.schedule.insert(position, step);
    }

    /// Runs the experiment until its programs have ended, or for as long as `until` says.
    pub(crate) async fn run(
        mut self,
        cluster: &mut impl RealNodes,
        mut proxies: Proxies,
        events: &mut mpsc::UnboundedReceiver<NodeEvent>,
        until: Option<Duration>,
        progress: &Progress,
    ) -> Result<Outcome, RunModeError> {
        let mut clients = self.warm_up(cluster, &mut proxies, events, progress).await?;
        let begun = self.clock.now().mono;
        self.schedule_faults(|programs, ids| programs.timed_fault_steps(begun, ids));
        self.programs.begin(begun, &mut self.orders);

        let limit = begun + until.unwrap_or(RUN_MAX);
        while !self.programs.ended() && self.clock.now().mono < limit {
            let next_redraw = progress
                .update(&self.programs, self.clock.now().mono)
                .unwrap_or(limit);
            self.step(&mut clients, &mut proxies, cluster, events, limit.min(next_redraw))
                .await?;
            self.programs.enforce_limits();
        }

        let elapsed = self.clock.now().mono.since(begun);
        let remarks = cluster.remarks(self.programs.measures())?;
        let ran = Ran { measures: self.programs.measures().clone(), elapsed, ended: self.programs.ended(), remarks };
        let failure_messages = self.programs.failure_messages().to_vec();
        Ok(Outcome { ran, unfinished: self.programs.unfinished(), failure_messages })
    }

    /// Runs Java programs until all have ended, and returns them. The first Ctrl-C runs their shutdown hooks.
    pub(crate) async fn run_java(
        mut self,
        cluster: &mut impl RealNodes,
        mut proxies: Proxies,
        events: &mut mpsc::UnboundedReceiver<NodeEvent>,
        progress: Progress,
        print: Print<'_>,
    ) -> Result<Programs, RunModeError> {
        let mut clients = unless_interrupted(self.warm_up(cluster, &mut proxies, events, &progress)).await?;
        // The status line would be drawn over the programs' output.
        drop(progress);

        let mut signals = stop_signals()?;
        let mut is_interrupted = false;
        self.programs.begin(self.clock.now().mono, &mut self.orders);

        loop {
            for (stream, text) in &self.programs.take_written() {
                print(*stream, text);
            }
            if self.programs.ended() {
                return Ok(self.programs);
            }

            tokio::select! {
                stepped = self.step(&mut clients, &mut proxies, cluster, events, Instant(u64::MAX)) => stepped?,
                _ = signals.next() => {
                    if is_interrupted {
                        return Err(RunModeError::Interrupted);
                    }
                    is_interrupted = true;
                    self.programs.interrupt(self.clock.now().mono, &mut self.orders);
                }
            }
        }
    }

    /// Starts the declared clients, and runs until the experiment can begin: its topics exist, and their leaders serve.
    async fn warm_up(
        &mut self,
        cluster: &mut impl RealNodes,
        proxies: &mut Proxies,
        events: &mut mpsc::UnboundedReceiver<NodeEvent>,
        progress: &Progress,
    ) -> Result<Clients, RunModeError> {
        let mut clients = Clients::start(&self.programs, cluster.bootstrap_servers(), proxies, self.seed, self.clock)?;
        self.programs.warm_up(&mut self.orders);
        let topics = created_topics(&self.orders);

        let warm_up_limit = self.clock.now().mono + WARM_UP_MAX;
        let not_ready = || RunModeError::Failed(message!("run-mode-topics-not-ready"));
        while !self.programs.is_warm() {
            progress.update(&self.programs, self.clock.now().mono);
            self.step(&mut clients, proxies, cluster, events, warm_up_limit)
                .await?;
            if let Some(failure) = self.programs.measures().failures.first()
                && let Some(message) = self.programs.failure_messages().first()
            {
                return Err(RunModeError::Failed(Message::verbatim(&failure.client).with_detail(message)));
            }
            if self.clock.now().mono >= warm_up_limit {
                return Err(not_ready());
            }
        }

        // Wait until the leaders serve the new topics. If a first request were refused and retried, every fault that
        // counts requests would affect a different one.
        let servers = cluster.bootstrap_servers();
        while !topics.is_empty() && !probe::leaders_serve(&servers, &topics).await.unwrap_or(false) {
            if self.clock.now().mono >= warm_up_limit {
                return Err(not_ready());
            }
            tokio::time::sleep(probe::INTERVAL).await;
        }
        Ok(clients)
    }

    /// Injects the faults that are due and submits the commands, then waits for one event.
    async fn step(
        &mut self,
        clients: &mut Clients,
        proxies: &mut Proxies,
        cluster: &mut impl RealNodes,
        events: &mut mpsc::UnboundedReceiver<NodeEvent>,
        limit: Instant,
    ) -> Result<(), RunModeError> {
        if self.programs.begun().is_some() {
            let now = self.clock.now().mono;
            self.schedule_faults(|programs, ids| programs.due_fault_steps(now, ids));
        }
        self.run_due_steps(cluster, proxies);
        for order in self.orders.drain(..) {
            clients.submit(order, &self.programs, proxies)?;
        }

        let next_fault = self.schedule.front().map(|step| step.at);
        let wake = earliest(&[self.programs.next_timeout(), next_fault, Some(limit)]);

        tokio::select! {
            reply = clients.replies.recv() => {
                let Some(ClientReply { at, client, call, reply }) = reply else {
                    return Err(RunModeError::Failed(message!("run-mode-clients-exited")));
                };
                self.programs.reply(at, client, call, &reply, &mut self.orders);
            }
            Some(event) = events.recv() => {
                cluster.on_event(&event);
                match event.change {
                    NodeChange::Stopped => self.programs.on_node_stopped(event.at, event.node),
                    NodeChange::Serving => self.programs.on_node_serving(event.at, event.node),
                    NodeChange::Failed(error) => return Err(error),
                }
                // A program may be waiting for this change.
                self.programs.tick(event.at, &mut self.orders);
            }
            Some(FaultTriggered { at, index }) = proxies.triggered.recv() => self.programs.fault_began(at, index),
            () = wait_until(wake.unwrap_or(limit), self.clock) => {
                self.programs.tick(self.clock.now().mono, &mut self.orders);
            }
        }
        Ok(())
    }

    fn run_due_steps<C: RealNodes>(&mut self, cluster: &mut C, proxies: &Proxies) {
        let now = self.clock.now().mono;
        while let Some(FaultStep { index, at, kind }) = self.schedule.pop_front_if(|step| step.at <= now) {
            let injection_after =
                |delay: Duration, fault| FaultStep { index, at: at + delay, kind: FaultStepKind::Inject(fault) };
            match kind {
                // The fault begins, which yields its further steps.
                FaultStepKind::Start => self.schedule_faults(|programs, ids| programs.start_fault(index, at, ids)),
                // From now on, the proxies apply this fault to a frame that matches it.
                FaultStepKind::Arm => proxies.arm(index),
                // Emulate the boot time by scheduling the start again, that much later.
                FaultStepKind::Inject(Fault::Start { process, boot }) if C::DELAYS_BOOT && boot > Duration::ZERO => {
                    self.schedule_step(injection_after(boot, Fault::Start { process, boot: Duration::ZERO }));
                }
                FaultStepKind::Inject(fault) => {
                    // A process that dies slowly is killed when its time is up.
                    if let Fault::Die { process, dying } = fault {
                        self.schedule_step(injection_after(dying, Fault::Kill(process)));
                    }
                    self.programs.fault_began(now, index);
                    self.inject(fault, cluster, proxies);
                }
            }
        }
    }

    fn inject(&self, fault: Fault, cluster: &mut impl RealNodes, proxies: &Proxies) {
        let party = |process: ProcessId| self.parties[process.0 as usize].clone();
        if let Fault::CutLink { between, one_way } | Fault::HealLink { between, one_way } = fault {
            let link = [party(between.0), party(between.1)];
            let directions = if one_way { Directions::OneWay } else { Directions::Both };
            if matches!(fault, Fault::CutLink { .. }) {
                proxies.cut_links.cut(&link, directions);
            } else {
                proxies.cut_links.restore(&link, directions);
            }
        } else if let Some(Party::Node(node)) = fault.process().map(party) {
            cluster.inject(node, fault);
        }
    }
}

/// The topics that these orders create, by their names on the cluster.
fn created_topics(orders: &[Order]) -> Vec<String> {
    let topics = orders.iter().flat_map(|order| match &order.command {
        Command::Admin(AdminCommand::CreateTopics { topics, .. }) => topics.as_slice(),
        _ => &[],
    });
    topics.map(|topic| topic.name.clone()).collect()
}

/// Waits until `at`. If that is less than `TIMER_MIN` away, it only yields, and so may return early.
async fn wait_until(at: Instant, clock: Clock) {
    if at.since(clock.now().mono) < TIMER_MIN {
        tokio::task::yield_now().await;
    } else {
        tokio::time::sleep_until(clock.deadline(at)).await;
    }
}

fn stop_signals() -> Result<StopSignals, RunModeError> {
    StopSignals::install().map_err(|error| RunModeError::failed(message!("run-mode-cannot-handle-signals"), error))
}

/// Returns early on Ctrl-C, so that the caller can clean up.
pub(crate) async fn unless_interrupted<T>(
    run: impl Future<Output = Result<T, RunModeError>>,
) -> Result<T, RunModeError> {
    let mut signals = stop_signals()?;
    tokio::select! {
        ran = run => ran,
        _ = signals.next() => Err(RunModeError::Interrupted),
    }
}
