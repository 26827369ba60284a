//! Runs an experiment in the simulator, one event at a time.
//!
//! The page and `steplog run` both use it, so their traces are equal.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::experiment::member::{BadConfig, Member};
use crate::experiment::{CONTROL_TOKEN, Client, Control, Direction, Experiment, FaultKind, Ran, Report, RunMode};
use crate::node::{CallId, Causes, Command, Duration, EventId, Instant, Reply};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::runner::{FaultStep, FaultStepKind, Order, ProcessIds, Programs};
use crate::sim::{self, Change, LinkSpec, ProcessId, ProcessSpec, Replayable, Stepped, Trace, Trap, World, WorldSetup};

pub(crate) mod checks;
mod controls;
mod export;
mod hosted;
mod limits;
mod node_command;
mod orders;
pub(crate) mod tool_process;

use crate::console::Shell;
use crate::console::terminal::{TERMINALS, Terminal};
pub(crate) use crate::console::{Arguments, ConsoleEvent, ConsoleEventKind};
pub(crate) use checks::FIXED_NODE_KEYS;
pub use checks::TopicSummary;
pub(crate) use checks::check_partition_count;
pub(crate) use controls::consumer_source;
pub(crate) use export::Export;

/// The default time limit of a run.
pub(crate) const RUN_MAX: Duration = Duration::from_ms(600_000);

/// The time limit of the warm-up.
pub(crate) const WARM_UP_MAX: Duration = Duration::from_ms(60_000);

/// The token of the programs' wake-ups. That of a fault's start is 1 + its index.
const PROGRAMS: u64 = 0;

/// What a reader can do to a run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Action {
    /// Adds a fault to those of the experiment.
    Fault(sim::Fault),
    Set(Setting),
    /// Takes effect in an event of its own. Check it first with [`Lab::check_control`].
    Control(Control),
}

/// A change of a client's configuration during a run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Setting {
    /// The client's name.
    pub client: String,
    pub key: String,
    pub value: String,
}

/// One run of an experiment in the simulator. A clone is an independent copy of the whole cluster.
#[derive(Clone)]
pub struct Lab {
    pub(crate) world: World<Member>,
    pub(crate) programs: Programs,
    pub(crate) seed: u64,
    /// Node id → its process.
    pub(crate) servers: BTreeMap<i32, ProcessId>,
    /// Parallel to [`Experiment::clients`].
    pub(crate) clients: Vec<ProcessId>,
    /// The index of the fault behind each of the world's traps.
    traps: Vec<usize>,
    phase: Phase,
    /// Commands that wait for the event of their program line, in order.
    awaiting_line: VecDeque<Order>,
    /// The wake-ups that wait in the world's queue.
    wakes: BTreeSet<Instant>,
    /// The reader's settings, oldest first.
    settings: Arc<Vec<Setting>>,
    /// The `Restart` call of each client that is starting.
    restarting: BTreeMap<usize, CallId>,
    /// The controls whose wake-ups wait in the world's queue, oldest first.
    controls: VecDeque<Control>,
    controls_run: usize,
    /// The nodes that the reader has cut off from every other process.
    pub(crate) isolated: BTreeSet<ProcessId>,
    /// The nodes that have new static settings for their next start.
    pub(crate) reconfigured_nodes: BTreeSet<i32>,
    pub(crate) terminals: [Terminal; TERMINALS],
    /// Shared between keyframes.
    pub(crate) shell: Arc<Shell>,
    /// Only for an embedded cluster and its replay.
    hosted: Option<Box<hosted::Hosted>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Phase {
    /// The number of servers that are not ready.
    Servers(usize),
    /// The number of clients that have not started.
    Clients(usize),
    WarmUp,
    Run,
}

impl Phase {
    /// What the warm-up is waiting for.
    fn missing(self) -> String {
        match self {
            Phase::Servers(missing) => format!("{missing} of its nodes did not serve"),
            Phase::Clients(missing) => format!("{missing} of its clients did not start"),
            Phase::WarmUp => "its topics were not created, or a producer received no metadata for them".to_string(),
            Phase::Run => "nothing was missing".to_string(),
        }
    }
}

/// The cluster did not start: what was missing, or which call failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WarmUpError(pub String);

impl std::fmt::Display for WarmUpError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "the cluster did not warm up: {}", self.0)
    }
}

impl std::error::Error for WarmUpError {}

impl Lab {
    /// A cluster before its first event. `seed` replaces the experiment's own.
    pub fn new(experiment: Arc<Experiment>, seed: Option<u64>) -> Result<Lab, BadConfig> {
        let seed = seed.unwrap_or(experiment.seed);
        let links = &experiment.links;
        let link = LinkSpec {
            delay: links.delay,
            jitter: links.jitter,
            bytes_per_second: links.bytes_per_second,
            ..LinkSpec::default()
        };
        Lab::with_world(experiment, WorldSetup { link, ..WorldSetup::seeded(seed) }, ProcessSpec::named)
    }

    /// `server_spec` describes the process with a node's host name.
    pub(crate) fn with_world(
        experiment: Arc<Experiment>,
        setup: WorldSetup,
        server_spec: fn(&str) -> ProcessSpec,
    ) -> Result<Lab, BadConfig> {
        let mut world = World::new(setup);
        let mut servers = BTreeMap::new();
        for node in &experiment.cluster.nodes {
            let process = world.add(server_spec(&node.host()), Member::server(&experiment, node)?);
            servers.insert(node.id, process);
            world.fault(Instant::ZERO, sim::Fault::Start { process, boot: Duration::ZERO }, None);
        }
        let mut clients = Vec::new();
        for client in &experiment.clients {
            clients.push(world.add(ProcessSpec::named(&client.name), Member::client(&experiment, client)?));
        }
        let programs = Programs::new(Arc::clone(&experiment));
        let mut traps = Vec::new();
        for (index, fault) in experiment.faults.iter().enumerate() {
            let FaultKind::Frame(fault) = &fault.what else { continue };
            let client = programs.process_of(&fault.client, ProcessIds { servers: &servers, clients: &clients });
            let (Some(client), Some(server)) = (client, servers.get(&fault.node).copied()) else { continue };
            world.set_trap(Trap {
                client,
                server,
                api_key: fault.api_key,
                response: fault.direction == Direction::Response,
                nth: fault.nth,
                action: fault.action,
            });
            traps.push(index);
        }
        Ok(Lab {
            phase: Phase::Servers(servers.len()),
            programs,
            world,
            seed: setup.seed,
            hosted: None,
            servers,
            clients,
            traps,
            awaiting_line: VecDeque::new(),
            wakes: BTreeSet::new(),
            settings: Arc::default(),
            restarting: BTreeMap::new(),
            controls: VecDeque::new(),
            controls_run: 0,
            shell: Arc::default(),
            isolated: BTreeSet::new(),
            reconfigured_nodes: BTreeSet::new(),
            terminals: Default::default(),
        })
    }

    /// Runs to t = 0, when every node serves, the topics exist and the producers have their metadata.
    pub fn warm_up(&mut self, trace: &mut dyn Trace) -> Result<(), WarmUpError> {
        while self.step_warm_up(trace)? {}
        Ok(())
    }

    /// Executes one event of the warm-up. Returns false if the warm-up was already over.
    pub(crate) fn step_warm_up(&mut self, trace: &mut dyn Trace) -> Result<bool, WarmUpError> {
        if self.phase == Phase::Run {
            return Ok(false);
        }
        if let Some(failure) = self.programs.measures().failures.first() {
            return Err(WarmUpError(format!("{}: {}", failure.client, failure.what)));
        }
        if !self.step_until(Instant::ZERO + WARM_UP_MAX, trace) {
            return Err(WarmUpError(format!("{} after {} s", self.phase.missing(), WARM_UP_MAX.as_ms() / 1000)));
        }
        Ok(true)
    }

    pub fn experiment(&self) -> &Arc<Experiment> {
        self.programs.experiment()
    }

    pub fn world(&self) -> &World<Member> {
        &self.world
    }

    pub fn programs(&self) -> &Programs {
        &self.programs
    }

    pub fn seed(&self) -> u64 {
        self.seed
    }

    /// Node id → its process.
    pub fn servers(&self) -> &BTreeMap<i32, ProcessId> {
        &self.servers
    }

    /// Parallel to [`Experiment::clients`].
    pub fn clients(&self) -> &[ProcessId] {
        &self.clients
    }

    /// t = 0; `None` during the warm-up.
    pub fn begun(&self) -> Option<Instant> {
        self.programs.begun()
    }

    /// A client's keys as the experiment and then the reader have set them.
    pub fn config_of(&self, client: &Client) -> BTreeMap<String, String> {
        let index = self.experiment().clients.iter().position(|known| known == client);
        let current = index.and_then(|index| self.programs.client_to_start(index));
        let mut keys = current.map_or_else(|| client.config.clone(), |current| current.config);
        let set = self.settings.iter().filter(|setting| setting.client == client.name);
        keys.extend(set.map(|setting| (setting.key.clone(), setting.value.clone())));
        keys
    }

    /// The setting's client, and its configuration with the setting applied.
    fn config_with(&self, setting: &Setting) -> Result<(ProcessId, BTreeMap<String, String>), BadConfig> {
        let bad = |why: String| BadConfig { of: setting.client.clone(), why };
        let clients = self.experiment().clients.iter().zip(&self.clients);
        let (client, process) = clients
            .into_iter()
            .find(|(client, _)| client.name == setting.client)
            .ok_or_else(|| bad("there is no such client".into()))?;
        let mut keys = self.config_of(client);
        keys.insert("bootstrap.servers".to_owned(), self.experiment().simulated_bootstrap());
        keys.insert(setting.key.clone(), setting.value.clone());
        if let Some(Member::Client(process)) = self.world.machine(*process) {
            process.accepts(&keys).map_err(|error| bad(error.to_string()))?;
        }
        Ok((*process, keys))
    }

    /// Validates a setting. The error has Kafka's message.
    pub fn check(&self, setting: &Setting) -> Result<(), BadConfig> {
        self.config_with(setting).map(|_| ())
    }

    fn set(&mut self, at: Instant, setting: &Setting, because: Option<EventId>) {
        let Ok((process, keys)) = self.config_with(setting) else { return };
        let command = Command::Configure { set: format!("{}={}", setting.key, setting.value), keys };
        self.world.command(at, process, CallId::NONE, command, because.map(Causes::from));
        let settings = Arc::make_mut(&mut self.settings);
        settings.retain(|old| old.client != setting.client || old.key != setting.key);
        settings.push(setting.clone());
    }

    /// Cluster time since t = 0.
    pub fn elapsed(&self) -> Duration {
        self.begun().map_or(Duration::ZERO, |begun| self.world.now().since(begun))
    }

    /// Runs until the programs have ended, or for at most `until` of cluster time.
    pub fn run(&mut self, until: Option<Duration>, trace: &mut dyn Trace) {
        let limit = self.time_limit(until);
        while self.step_within_limits(limit, trace) {}
    }

    /// The instant at which [`Lab::run`] stops.
    pub(crate) fn time_limit(&self, until: Option<Duration>) -> Instant {
        self.begun().unwrap_or(self.world.now()) + until.unwrap_or(RUN_MAX)
    }

    /// Executes the next event if it is at or before `limit`, even after the programs have ended.
    pub(crate) fn step_until(&mut self, limit: Instant, trace: &mut dyn Trace) -> bool {
        self.next_event(limit, trace).is_some()
    }

    /// As [`Lab::step_until`], with the event's results.
    pub(crate) fn next_event(&mut self, limit: Instant, trace: &mut dyn Trace) -> Option<Stepped> {
        self.step_world(limit, trace).inspect(|stepped| self.handle_step(stepped))
    }

    /// The facts at this point. They are checked only if `judged` is set.
    pub fn report(&self, place: RunMode, judged: bool) -> Report {
        let ran = Ran {
            seed: self.seed,
            place,
            trace_hash: self.world.trace_hash().value(),
            elapsed: self.elapsed(),
            judged,
        };
        Report::of(self.experiment(), self.programs.measures(), ran)
    }

    pub(crate) fn node_of(&self, process: ProcessId) -> Option<i32> {
        self.servers.iter().find(|(_, server)| **server == process).map(|(node, _)| *node)
    }

    /// Facts are evaluated when the programs end, and need whole lists. After a reader's control they are not checked.
    fn may_forget_records(&self) -> bool {
        let has_open_facts = || !self.experiment().facts.is_empty() && !self.programs.ended();
        self.controls_run > 0 || (self.programs.has_endless_loop() && !has_open_facts())
    }

    /// Passes an event's results to the programs, and their commands to the world.
    fn handle_step(&mut self, stepped: &Stepped) {
        let Stepped { event, at, ref replies, change } = *stepped;
        self.follow_tools(event, replies, change);
        self.follow_gateways(stepped);
        let mut orders = Vec::new();
        if !replies.is_empty() && self.may_forget_records() {
            self.programs.forget_old_records();
        }
        for (process, call, reply) in replies {
            if let Some(client) = self.clients.iter().position(|client| client == process) {
                self.programs.reply(at, client, *call, reply, &mut orders);
            }
        }
        match change {
            Some(Change::Fault(fault)) => self.on_fault(at, fault),
            Some(Change::Exited { process, .. }) => {
                if let Some(node) = self.node_of(process) {
                    self.programs.on_node_stopped(at, node);
                }
            }
            Some(Change::Serving(process)) => self.on_serving(at, event, process),
            Some(Change::Booted(process)) => self.on_booted(process, &mut orders),
            Some(Change::Woke(PROGRAMS)) => {
                self.wakes.remove(&at);
                self.programs.tick(at, &mut orders);
            }
            Some(Change::Woke(CONTROL_TOKEN)) => self.run_control(event, &mut orders),
            Some(Change::Woke(token)) if !self.is_hosted() => {
                let index = (token - 1) as usize;
                self.schedule_faults(Some(event), |programs, ids| programs.start_fault(index, at, ids));
            }
            Some(Change::Line { .. }) => {
                if let Some(order) = self.awaiting_line.pop_front() {
                    self.deliver(order, event);
                }
            }
            _ => {}
        }
        if self.phase == Phase::WarmUp && self.programs.is_warm() {
            self.begin(at, &mut orders);
        }
        // A program may be waiting for a node to stop or to serve.
        if matches!(change, Some(Change::Fault(_) | Change::Serving(_) | Change::Exited { .. })) {
            self.programs.tick(at, &mut orders);
        }
        self.schedule_faults(Some(event), |programs, ids| programs.due_fault_steps(at, ids));
        self.submit(orders, event);
    }

    fn on_serving(&mut self, at: Instant, event: EventId, process: ProcessId) {
        if let Some(node) = self.node_of(process) {
            self.programs.on_node_serving(at, node);
        }
        if let Phase::Servers(missing) = self.phase {
            self.phase = Phase::Servers(missing - 1);
            if missing == 1 && self.clients.is_empty() {
                self.phase = Phase::WarmUp;
                self.programs.warm_up(&mut Vec::new());
            } else if missing == 1 {
                self.phase = Phase::Clients(self.clients.len());
                for process in &self.clients {
                    let start = sim::Fault::Start { process: *process, boot: Duration::ZERO };
                    self.world.fault(at, start, Some(event.into()));
                }
            }
        }
    }

    fn on_booted(&mut self, process: ProcessId, orders: &mut Vec<Order>) {
        if let Some(client) = self.clients.iter().position(|client| *client == process)
            && let Some(call) = self.restarting.remove(&client)
        {
            self.programs.reply(self.world.now(), client, call, &Reply::Done, orders);
        }
        if let Phase::Clients(missing) = self.phase
            && self.clients.contains(&process)
        {
            self.phase = Phase::Clients(missing - 1);
            if missing == 1 {
                self.phase = Phase::WarmUp;
                self.programs.warm_up(orders);
            }
        }
    }

    /// Starts the run at t = 0. Faults are scheduled first, so that one at the time of a send precedes that send.
    fn begin(&mut self, now: Instant, orders: &mut Vec<Order>) {
        self.phase = Phase::Run;
        self.schedule_faults(None, |programs, ids| programs.timed_fault_steps(now, ids));
        self.programs.begin(now, orders);
    }

    fn schedule_faults(
        &mut self,
        cause: Option<EventId>,
        steps: impl FnOnce(&mut Programs, ProcessIds<'_>) -> Vec<FaultStep>,
    ) {
        let ids = ProcessIds { servers: &self.servers, clients: &self.clients };
        for FaultStep { index, at, kind } in steps(&mut self.programs, ids) {
            match kind {
                FaultStepKind::Inject(fault) => self.world.fault(at, fault, cause.map(Causes::from)),
                FaultStepKind::Start => self.world.wake(at, 1 + index as u64, None),
                FaultStepKind::Arm => {
                    if let Some(trap) = self.traps.iter().position(|fault| *fault == index) {
                        self.world.arm(trap);
                    }
                }
            }
        }
    }

    fn on_fault(&mut self, at: Instant, fault: sim::Fault) {
        if let sim::Fault::Start { process, .. } = fault {
            self.reconfigure(process);
            self.reload_node_config(process);
        }
        if let Some(node) = fault.process().filter(|_| fault.is_crash()).and_then(|process| self.node_of(process)) {
            self.programs.on_node_stopped(at, node);
        }
        let index = match fault {
            sim::Fault::Frame { write, .. } => self.world.trap_of(write).and_then(|trap| self.traps.get(trap)).copied(),
            _ => self.programs.pending_fault(fault, ProcessIds { servers: &self.servers, clients: &self.clients }),
        };
        if let Some(index) = index {
            self.programs.fault_began(at, index);
        }
    }
}

impl Replayable for Lab {
    type Action = Action;

    fn step(&mut self, trace: &mut dyn Trace) -> bool {
        self.elapsed() < RUN_MAX && self.step_within_limits(Instant(u64::MAX), trace)
    }

    fn act(&mut self, at: Instant, action: &Action) {
        match action {
            Action::Fault(fault) => self.world.fault(at, *fault, None),
            Action::Set(setting) => self.set(at, setting, None),
            Action::Control(control) => self.queue_control(at, control.clone()),
        }
    }

    fn next_ordinal(&self) -> u64 {
        self.world.next_ordinal()
    }

    fn now(&self) -> Instant {
        self.world.now()
    }

    fn state_hash(&self) -> u64 {
        self.world.state_hash()
    }

    fn set_branch(&mut self, branch: u32) {
        self.world.set_branch(branch);
    }
}
