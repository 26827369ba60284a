//! Connects the experiment's programs to the simulated world.
//!
//! The driver takes the run through its warm-up (see [`Phase`]). In every event it passes the clients' replies to the
//! programs, and gives the world the programs' commands (`Order`s), their wake-ups and the faults that are due.
//!
//! A *wake-up* is an event that the world makes at a requested time. Its *token* says who has requested it: the
//! programs, one of the experiment's faults, or one of the reader's controls, which `controls.rs` handles.
//!
//! Two things are called a fault. One of the experiment's faults, such as "kill node 2 for a second", is named by its
//! index. It is carried out by one or more of the simulator's [`Fault`]s, here a kill and a start. If it affects a
//! frame, it is carried out by a *trap*, which waits in the world for a matching frame.

use std::collections::VecDeque;

use super::Member;
use super::scenario::Scenario;
use crate::basics::message::{Message, message};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::{CallId, Causes, Command, Duration, EventId, Instant, Reply};
use crate::simulator::experiment::{CONTROL_TOKEN, Direction, FaultKind};
use crate::simulator::runner::{FaultStep, FaultStepKind, Order, ProcessIds, Programs};
use crate::simulator::script::Client;
use crate::simulator::sim::{Change, Fault, ProcessId, Stepped, Trap};

/// The token of the programs' wake-ups.
const PROGRAMS_TOKEN: u64 = 0;

/// The wake-up that starts one of the experiment's faults has this token plus the fault's index.
const FIRST_FAULT_TOKEN: u64 = 1;

/// How far the start of the run has come. The phases follow each other in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Phase {
    /// The nodes are starting. `missing` of them do not serve yet.
    Servers { missing: usize },
    /// The clients are starting. `missing` of them have not booted yet.
    Clients { missing: usize },
    /// The topics are created, and the producers fetch their metadata.
    WarmUp,
    /// The time from t = 0 on.
    Run,
}

#[derive(Clone)]
pub(super) struct Driver {
    /// The index of the experiment's fault that each of the world's traps carries out.
    fault_of_trap: Vec<usize>,
    phase: Phase,
    /// The commands that wait for the event of their program line, oldest first. See [`Driver::submit`].
    awaiting_line: VecDeque<Order>,
    /// The times of the programs' wake-ups that wait in the world's queue.
    wake_ups: BTreeSet<Instant>,
    /// The `Restart` call of each client that is starting.
    restarting: BTreeMap<usize, CallId>,
    /// Set once the reader has stopped the scenario, after which the experiment's faults are dropped.
    stopped: Option<Stopped>,
}

#[derive(Clone, Copy)]
struct Stopped {
    /// How many clients existed at that time. The calls from their program lines are dropped, whereas clients that are
    /// added later run normally.
    client_count: usize,
}

impl Driver {
    /// Sets a trap for each of the experiment's frame faults.
    pub(crate) fn new(Scenario { cluster, programs, .. }: &mut Scenario) -> Driver {
        let mut fault_of_trap = Vec::new();
        for (index, declared) in programs.experiment().faults.iter().enumerate() {
            let FaultKind::Frame(frame_fault) = &declared.what else { continue };
            let Some(client) = programs.process_of(&frame_fault.client, cluster.process_ids()) else { continue };
            let Some(&server) = cluster.servers().get(&frame_fault.node) else { continue };
            cluster.world.set_trap(Trap {
                client,
                server,
                api_key: frame_fault.api_key,
                response: frame_fault.direction == Direction::Response,
                nth: frame_fault.nth,
                action: frame_fault.action,
            });
            fault_of_trap.push(index);
        }

        Driver {
            fault_of_trap,
            phase: Phase::Servers { missing: cluster.servers().len() },
            awaiting_line: VecDeque::new(),
            wake_ups: BTreeSet::new(),
            restarting: BTreeMap::new(),
            stopped: None,
        }
    }

    pub(crate) fn stop_scenario(&mut self, scenario: &mut Scenario) {
        self.stopped = Some(Stopped { client_count: scenario.cluster.clients().len() });
        self.awaiting_line.clear();
        scenario.cluster.world.cancel_faults();
        scenario.programs.cancel_client_faults();
    }

    pub(crate) fn is_warm(&self) -> bool {
        self.phase == Phase::Run
    }

    /// What the warm-up was still waiting for at its time limit.
    pub(crate) fn missing_after(&self, seconds: u64) -> Message {
        match self.phase {
            Phase::Servers { missing } => message!("warm-up-nodes", missing, seconds),
            Phase::Clients { missing } => message!("warm-up-clients", missing, seconds),
            Phase::WarmUp | Phase::Run => message!("warm-up-topics", seconds),
        }
    }

    /// Passes an event's results to the programs. [`Driver::end_event`] must follow, with the same `orders`.
    pub(crate) fn on_event(&mut self, scenario: &mut Scenario, stepped: &Stepped, orders: &mut Vec<Order>) {
        let Stepped { event, at, ref replies, change } = *stepped;
        for (process, call, reply) in replies {
            if let Some(client) = scenario.cluster.client_of(*process) {
                scenario.programs.reply(at, client, *call, reply, orders);
            }
        }

        match change {
            Some(Change::Fault(fault)) => self.on_fault(scenario, at, fault),
            Some(Change::Exited { process, .. }) => {
                if let Some(node) = scenario.cluster.node_of(process) {
                    scenario.programs.on_node_stopped(at, node);
                }
            }
            Some(Change::Serving(process)) => self.on_serving(scenario, at, event, process),
            Some(Change::Booted(process)) => self.on_booted(scenario, process, orders),
            Some(Change::Woke(PROGRAMS_TOKEN)) => {
                self.wake_ups.remove(&at);
                scenario.programs.tick(at, orders);
            }
            // The remaining wake-ups start the experiment's faults. If another program hosts the lab, there are no such
            // faults, and that host uses their tokens.
            Some(Change::Woke(token)) if token != CONTROL_TOKEN && !scenario.serves_real_clients => {
                let index = (token - FIRST_FAULT_TOKEN) as usize;
                self.schedule_faults(scenario, Some(event), |programs, ids| programs.start_fault(index, at, ids));
            }
            // This is the event of a program line, for which the oldest order in `awaiting_line` has waited.
            Some(Change::Line { .. }) => {
                if let Some(order) = self.awaiting_line.pop_front() {
                    self.deliver(scenario, order, event);
                }
            }
            _ => {}
        }
    }

    /// Begins the run if the warm-up has just ended. Then gives the world the faults that are due, and the programs'
    /// commands.
    pub(crate) fn end_event(&mut self, scenario: &mut Scenario, stepped: &Stepped, mut orders: Vec<Order>) {
        let Stepped { event, at, change, .. } = *stepped;
        if self.phase == Phase::WarmUp && scenario.programs.is_warm() {
            self.begin(scenario, at, &mut orders);
        }
        // A program may be waiting for a node to stop or to serve.
        if matches!(change, Some(Change::Fault(_) | Change::Serving(_) | Change::Exited { .. })) {
            scenario.programs.tick(at, &mut orders);
        }

        self.schedule_faults(scenario, Some(event), |programs, ids| programs.due_fault_steps(at, ids));
        self.submit(scenario, orders, event);
    }

    fn on_serving(&mut self, scenario: &mut Scenario, at: Instant, event: EventId, process: ProcessId) {
        if let Some(node) = scenario.cluster.node_of(process) {
            scenario.programs.on_node_serving(at, node);
        }

        let Phase::Servers { missing } = self.phase else { return };
        if missing == 1 {
            self.start_clients(scenario, at, event);
        } else {
            self.phase = Phase::Servers { missing: missing - 1 };
        }
    }

    /// Starts the clients once the last node serves, except those that a Java program starts itself.
    fn start_clients(&mut self, scenario: &mut Scenario, at: Instant, event: EventId) {
        let mut processes = Vec::new();
        for (client, process) in scenario.cluster.clients().iter().enumerate() {
            if !scenario.programs.is_started_by_program(client) {
                processes.push(*process);
            }
        }
        if processes.is_empty() {
            self.phase = Phase::WarmUp;
            // No client is running, so none could take the warm-up's commands.
            scenario.programs.warm_up(&mut Vec::new());
            return;
        }

        self.phase = Phase::Clients { missing: processes.len() };
        for process in processes {
            let start = Fault::Start { process, boot: Duration::ZERO };
            scenario.cluster.world.fault(at, start, Some(event.into()));
        }
    }

    fn on_booted(&mut self, scenario: &mut Scenario, process: ProcessId, orders: &mut Vec<Order>) {
        let Some(client) = scenario.cluster.client_of(process) else { return };

        // A `Restart` call returns when its client has booted.
        if let Some(call) = self.restarting.remove(&client) {
            let now = scenario.cluster.world.now();
            scenario.programs.reply(now, client, call, &Reply::Done, orders);
        }

        let Phase::Clients { missing } = self.phase else { return };
        if missing == 1 {
            self.phase = Phase::WarmUp;
            scenario.programs.warm_up(orders);
        } else {
            self.phase = Phase::Clients { missing: missing - 1 };
        }
    }

    /// Starts the run at t = 0. Faults are scheduled first, so that one at the time of a send precedes that send.
    fn begin(&mut self, scenario: &mut Scenario, now: Instant, orders: &mut Vec<Order>) {
        self.phase = Phase::Run;
        self.schedule_faults(scenario, None, |programs, ids| programs.timed_fault_steps(now, ids));
        scenario.programs.begin(now, orders);
    }

    /// Gives the world the fault steps that `steps` returns, unless the scenario has been stopped.
    fn schedule_faults(
        &self,
        scenario: &mut Scenario,
        cause: Option<EventId>,
        steps: impl FnOnce(&mut Programs, ProcessIds<'_>) -> Vec<FaultStep>,
    ) {
        if self.stopped.is_some() {
            return;
        }

        let ids = scenario.cluster.process_ids();
        for FaultStep { index, at, kind } in steps(&mut scenario.programs, ids) {
            match kind {
                FaultStepKind::Inject(fault) => scenario.cluster.world.fault(at, fault, cause.map(Causes::from)),
                // The wake-up comes back to `on_event`, which asks the programs for the fault's next steps.
                FaultStepKind::Start => scenario
                    .cluster
                    .world
                    .wake(at, FIRST_FAULT_TOKEN + index as u64, None),
                FaultStepKind::Arm => {
                    if let Some(trap) = self.fault_of_trap.iter().position(|fault| *fault == index) {
                        scenario.cluster.world.arm(trap);
                    }
                }
            }
        }
    }

    /// Reacts to a fault that the world has just applied.
    fn on_fault(&mut self, scenario: &mut Scenario, at: Instant, fault: Fault) {
        if let Fault::Start { process, .. } = fault {
            self.reload_client_config(scenario, process);
            scenario
                .cluster
                .reload_node_config(scenario.programs.experiment(), process);
        }

        if fault.is_crash()
            && let Some(process) = fault.process()
            && let Some(node) = scenario.cluster.node_of(process)
        {
            scenario.programs.on_node_stopped(at, node);
        }

        if let Some(index) = self.experiment_fault_of(scenario, fault) {
            scenario.programs.fault_began(at, index);
        }
    }

    /// The index of the experiment's fault that the simulator's `fault` carries out, if there is one.
    fn experiment_fault_of(&self, scenario: &Scenario, fault: Fault) -> Option<usize> {
        match fault {
            Fault::Frame { write, .. } => {
                let trap = scenario.cluster.world.trap_of(write)?;
                self.fault_of_trap.get(trap).copied()
            }
            _ => scenario.programs.pending_fault(fault, scenario.cluster.process_ids()),
        }
    }

    /// Adds the clients that the programs have created, gives the programs' commands to their clients, and schedules
    /// the programs' next wake-up.
    ///
    /// A command from a program line is not delivered at once. The line first gets an event of its own, which the trace
    /// then shows as the command's cause.
    fn submit(&mut self, scenario: &mut Scenario, orders: Vec<Order>, event: EventId) {
        scenario.add_created_clients();
        for order in orders {
            // The owner is the client whose program has given the order.
            let owner = scenario.programs.owner_of(order.client);
            let is_stopped = self.stopped.is_some_and(|stopped| owner < stopped.client_count);
            match order.line {
                Some(_) if is_stopped => {}
                Some(line) => {
                    scenario
                        .cluster
                        .world
                        .program_line(owner as u32, line, Some(event.into()));
                    self.awaiting_line.push_back(order);
                }
                None => self.deliver(scenario, order, event),
            }
        }

        // A new wake-up is needed only if none is scheduled at or before the programs' next timeout.
        if let Some(at) = scenario.programs.next_timeout()
            && self.wake_ups.first().is_none_or(|first| at < *first)
        {
            self.wake_ups.insert(at);
            scenario
                .cluster
                .world
                .wake(at, PROGRAMS_TOKEN, Some(Causes::from(event)));
        }
    }

    /// Gives a command to its client. A crash and a restart are not for the client, and become faults of its process.
    fn deliver(&mut self, scenario: &mut Scenario, order: Order, event: EventId) {
        let Some(&process) = scenario.cluster.clients().get(order.client) else { return };
        let now = scenario.cluster.world.now();
        let because = Some(event.into());
        match order.command {
            Command::Crash => scenario.cluster.world.fault(now, Fault::Kill(process), because),
            Command::Restart => {
                self.restarting.insert(order.client, order.call);
                scenario
                    .cluster
                    .world
                    .fault(now, Fault::Start { process, boot: Duration::ZERO }, because);
            }
            command => scenario
                .cluster
                .world
                .command(now, process, order.call, command, because),
        }
    }

    /// Gives a client that is about to boot again its current settings.
    fn reload_client_config(&self, scenario: &mut Scenario, process: ProcessId) {
        let Some(index) = scenario.cluster.client_of(process) else { return };
        if !self.restarting.contains_key(&index) {
            return;
        }

        let Some(declared) = scenario.experiment().clients.get(index).cloned() else { return };
        scenario.apply_deferred_settings(&declared.name);
        let client = Client { config: scenario.config_of(&declared), ..declared };

        match Member::for_client(scenario.experiment(), &client) {
            Ok(member) => {
                scenario
                    .programs
                    .set_transactional(index, client.config.contains_key("transactional.id"));
                scenario.cluster.world.replace_machine(process, member);
            }
            // The reader's settings conflict with those of the `restart` statement.
            Err(error) => scenario.programs.fail(scenario.programs.owner_of(index), error.why),
        }
    }
}
