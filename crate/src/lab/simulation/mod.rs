//! Runs an experiment in the simulator, one event at a time.
//!
//! The page and `steplog run` both use it, so their traces are equal. [`Lab`] only composes its parts, and
//! [`Lab::next_event`] passes each event to them in a fixed order. Most other methods forward to one part.
//!
//! This module uses these terms:
//!
//! - The *reader* is the user of the page, and a *control* is one of the reader's actions, such as killing a node.
//! - A lab is *hosted* if another program, its *host*, embeds it and supplies its inputs, as Node does for
//!   `createCluster`.
//! - *Real clients* are Kafka clients outside the simulator. They reach a hosted lab through gateways.
//! - *Real nodes* are native processes that replace the simulated brokers and controllers.
//! - The *warm-up* starts the nodes and clients, and creates the topics. The programs begin after it, at t = 0.
//! - The *facts* are the results that an experiment expects of its run.

mod added_clients;
mod checks;
mod cluster;
mod console_cluster;
mod controls;
mod driver;
mod export;
mod hosted;
mod limits;
mod member;
mod node_command;
pub(crate) mod real;
mod scenario;

use std::sync::Arc;

pub(crate) use self::checks::{FIXED_NODE_KEYS, check_partition_count};
pub(crate) use self::export::Export;
pub use self::member::Member;
pub(crate) use self::scenario::{Setting, TopicSummary};

use self::checks::Checks;
use self::cluster::SimulatedCluster;
use self::controls::Controls;
use self::driver::Driver;
use self::hosted::HostInputs;
use self::real::RealNodes;
use self::scenario::Scenario;
use crate::basics::message::{Argument, Message, message};
use crate::basics::ordered::BTreeMap;
use crate::java::Stream;
use crate::kafka::client::ConsumerState;
use crate::kafka::metadata::MetadataImage;
use crate::lab::console::{Check, Console, LineOutcome, Reassignments, TerminalView};
use crate::lab::gateway::real_client::{FrameObserver, RealClient, shown_client_id};
use crate::lab::gateway::{Gateway, HostInput, SharedJournal, SocketId};
use crate::protocol::node::{CallId, Duration, Instant};
use crate::simulator::experiment::{
    Acknowledgement, BadConfig, CONTROL_TOKEN, Control, ControlError, Experiment, NodeCommand, Ran, Report, RunMode,
    TransactionControl,
};
use crate::simulator::runner::{JavaSetup, Programs};
use crate::simulator::script::Client;
use crate::simulator::sim::{
    self, Change, EPOCH_MS, LinkSpec, ProcessId, ProcessSpec, Replayable, Stepped, Trace, World, WorldSetup,
};

/// The default time limit of a run.
pub(crate) const RUN_MAX: Duration = Duration::from_ms(600_000);

/// The time limit of the warm-up.
pub(crate) const WARM_UP_MAX: Duration = Duration::from_ms(60_000);

/// What a reader can do to a run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Action {
    /// Adds a fault to those of the experiment.
    Fault(sim::Fault),
    Set(Setting),
    /// Takes effect in an event of its own. Check it first with [`Lab::check_control`].
    Control(Control),
}

/// One run of an experiment in the simulator. A clone is an independent copy of the whole cluster.
#[derive(Clone)]
pub struct Lab {
    seed: u64,
    /// The simulated cluster and the programs, on which the other parts act.
    scenario: Scenario,
    /// Connects the programs to the cluster.
    driver: Driver,
    controls: Controls,
    console: Console,
    /// The inputs of a host. They are empty unless the scenario is hosted.
    host: HostInputs,
    /// The link to the nodes, if they are native processes.
    real: Option<RealNodes>,
}

/// The cluster did not start: what was missing, or which call failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WarmUpError(pub Message);

impl Argument for WarmUpError {
    fn to_message(&self) -> Message {
        message!("warm-up-failed", why = self.0)
    }
}

impl std::fmt::Display for WarmUpError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.to_message().fmt(f)
    }
}

impl std::error::Error for WarmUpError {}

impl Lab {
    /// A cluster before its first event. `seed` replaces the experiment's own.
    pub fn new(experiment: Arc<Experiment>, seed: Option<u64>) -> Result<Lab, BadConfig> {
        Lab::starting_at(experiment, seed, EPOCH_MS)
    }

    fn starting_at(experiment: Arc<Experiment>, seed: Option<u64>, epoch_ms: i64) -> Result<Lab, BadConfig> {
        let seed = seed.unwrap_or(experiment.seed);
        let setup = JavaSetup { seed, epoch_ms, stops_at_lines: true, ..JavaSetup::default() };
        let mut lab = Lab::for_programs(Programs::with_java_setup(experiment, setup), seed)?;
        lab.scenario.cluster.world.set_epoch_ms(epoch_ms);
        Ok(lab)
    }

    pub(crate) fn for_programs(programs: Programs, seed: u64) -> Result<Lab, BadConfig> {
        let links = &programs.experiment().links;
        let link = LinkSpec {
            delay: links.delay,
            jitter: links.jitter,
            bytes_per_second: links.bytes_per_second,
            ..LinkSpec::default()
        };
        Lab::with_world(programs, WorldSetup { link, ..WorldSetup::seeded(seed) }, ProcessSpec::named)
    }

    /// Creates a lab in a world of the caller's choice. `server_spec` describes a node's process, given its host name.
    pub(crate) fn with_world(
        programs: Programs,
        setup: WorldSetup,
        server_spec: fn(&str) -> ProcessSpec,
    ) -> Result<Lab, BadConfig> {
        let cluster = SimulatedCluster::new(programs.experiment(), setup, server_spec)?;
        let mut scenario = Scenario::new(cluster, programs);
        Ok(Lab {
            seed: setup.seed,
            driver: Driver::new(&mut scenario),
            scenario,
            controls: Controls::default(),
            console: Console::default(),
            host: HostInputs::default(),
            real: None,
        })
    }

    /// Runs to t = 0, when every node serves, the topics exist and the producers have their metadata.
    pub fn warm_up(&mut self, trace: &mut dyn Trace) -> Result<(), WarmUpError> {
        while self.step_warm_up(trace)? {}
        Ok(())
    }

    /// Executes one event of the warm-up. Returns false if it was already over.
    pub(crate) fn step_warm_up(&mut self, trace: &mut dyn Trace) -> Result<bool, WarmUpError> {
        if self.driver.is_warm() {
            return Ok(false);
        }

        // Report the first failure of a program. The failures and their translatable messages are parallel lists.
        let programs = self.programs();
        if let Some(failure) = programs.measures().failures.first()
            && let Some(message) = programs.failure_messages().first()
        {
            return Err(WarmUpError(Message::verbatim(&failure.client).with_detail(message)));
        }

        if !self.step_until(Instant::ZERO + WARM_UP_MAX, trace) {
            return Err(WarmUpError(self.driver.missing_after(WARM_UP_MAX.as_ms() / 1000)));
        }
        Ok(true)
    }

    pub fn experiment(&self) -> &Arc<Experiment> {
        self.scenario.programs.experiment()
    }

    pub fn world(&self) -> &World<Member> {
        &self.scenario.cluster.world
    }

    pub fn programs(&self) -> &Programs {
        &self.scenario.programs
    }

    pub fn seed(&self) -> u64 {
        self.seed
    }

    /// Each node's process, by node id.
    pub fn servers(&self) -> &BTreeMap<i32, ProcessId> {
        self.scenario.cluster.servers()
    }

    /// Each client's process, in the order of [`Experiment::clients`].
    pub fn clients(&self) -> &[ProcessId] {
        self.scenario.cluster.clients()
    }

    /// The instant of t = 0, or `None` during the warm-up.
    pub fn begun(&self) -> Option<Instant> {
        self.scenario.programs.begun()
    }

    /// A client's keys as the experiment and then the reader have set them.
    pub fn config_of(&self, client: &Client) -> BTreeMap<String, String> {
        self.scenario.config_of(client)
    }

    /// The state of a consumer. Other clients have none.
    pub(crate) fn consumer_state(&self, client: usize) -> Option<ConsumerState> {
        self.running_client(client)?.consumer_state()
    }

    pub(crate) fn running_client(&self, client: usize) -> Option<&crate::kafka::client::Client> {
        self.world().machine(*self.clients().get(client)?)?.as_client()
    }

    pub fn is_isolated(&self, node: i32) -> bool {
        self.scenario.cluster.is_isolated(node)
    }

    pub(crate) fn metadata(&self) -> Option<&MetadataImage> {
        self.scenario.cluster.metadata()
    }

    pub(crate) fn topics(&self) -> Vec<TopicSummary> {
        self.scenario.topics()
    }

    /// The number of files on all disks, and their bytes.
    pub(crate) fn disk_usage(&self) -> (usize, u64) {
        self.scenario.cluster.disk_usage()
    }

    /// Cluster time since t = 0.
    pub fn elapsed(&self) -> Duration {
        self.scenario.elapsed()
    }

    // --- running ---

    /// Runs until the programs have ended, or for at most `until` of cluster time.
    pub fn run(&mut self, until: Option<Duration>, trace: &mut dyn Trace) {
        let limit = self.time_limit(until);
        while self.step_within_limits(limit, trace) {}
    }

    /// The instant at which [`Lab::run`] stops.
    pub(crate) fn time_limit(&self, until: Option<Duration>) -> Instant {
        self.begun().unwrap_or(self.scenario.cluster.world.now()) + until.unwrap_or(RUN_MAX)
    }

    /// Executes one event, if the next is at or before `limit`, even after the programs have ended. Returns whether it
    /// did.
    pub(crate) fn step_until(&mut self, limit: Instant, trace: &mut dyn Trace) -> bool {
        self.next_event(limit, trace).is_some()
    }

    /// Executes the next event if it is at or before `limit`, and returns its results.
    pub(crate) fn next_event(&mut self, limit: Instant, trace: &mut dyn Trace) -> Option<Stepped> {
        let stepped = self
            .host
            .step_world(&mut self.scenario, &mut self.controls, limit, trace)?;
        // The programs' notes are always those of the latest event.
        self.scenario.programs.clear_notes();

        // The copies of the real nodes' files must be current before a console command reads them.
        if let Some(real) = &mut self.real {
            real.follow(&mut self.scenario, &stepped);
        }
        self.console.follow(&mut self.scenario, &stepped);

        if self.serves_real_clients() {
            self.host.follow_gateways(&mut self.scenario.cluster, &stepped);
        }
        if !stepped.replies.is_empty() && self.may_forget_records() {
            self.scenario.programs.forget_old_records();
        }

        // `orders` collects the commands that the programs give their clients during this event.
        let mut orders = Vec::new();
        self.driver.on_event(&mut self.scenario, &stepped, &mut orders);
        if matches!(stepped.change, Some(Change::Woke(CONTROL_TOKEN))) {
            self.controls
                .execute_next(&mut self.scenario, &mut self.console, stepped.event, &mut orders);
        }
        self.driver.end_event(&mut self.scenario, &stepped, orders);
        Some(stepped)
    }

    /// Whether the programs may discard old records, to save memory in a run that does not end.
    fn may_forget_records(&self) -> bool {
        // The facts are not checked after a reader's control, so nothing needs the old records.
        if self.controls.has_executed_any() {
            return true;
        }

        // Facts are evaluated when the programs end, and need all records until then.
        let has_open_facts = || !self.experiment().facts.is_empty() && !self.programs().ended();
        self.programs().has_endless_loop() && !has_open_facts()
    }

    /// Executes the next event, unless the programs have ended or it is after `limit`.
    pub(crate) fn step_within_limits(&mut self, limit: Instant, trace: &mut dyn Trace) -> bool {
        if self.programs().ended() || !self.step_until(limit, trace) {
            return false;
        }
        limits::enforce(&mut self.scenario);
        true
    }

    /// What the Java programs have printed since the last call.
    pub(crate) fn take_written(&mut self) -> Vec<(Stream, String)> {
        self.scenario.programs.take_written()
    }

    /// Stops the run if the events that the caller keeps take too many `bytes`.
    pub(crate) fn enforce_memory_limit(&mut self, bytes: usize) {
        limits::enforce_history(&mut self.scenario.programs, bytes);
    }

    /// The facts at this point. They are checked only if `judged` is set.
    pub fn report(&self, run_mode: RunMode, judged: bool) -> Report {
        let ran = Ran {
            seed: self.seed,
            place: run_mode,
            trace_hash: self.scenario.cluster.world.trace_hash().value(),
            elapsed: self.elapsed(),
            judged,
        };
        Report::of(self.experiment(), self.scenario.programs.measures(), ran)
    }

    // --- controls ---

    /// Whether the control applies now. The cluster may still refuse it later.
    pub fn check_control(&self, control: &Control) -> Result<(), ControlError> {
        Ok(Checks::of(&self.scenario).check_control(control, &self.console)?)
    }

    pub(crate) fn check_setting(&self, setting: &Setting) -> Result<(), BadConfig> {
        self.scenario.config_with(setting).map(|_| ())
    }

    pub(crate) fn check_java_setting(&self, setting: &Setting) -> Result<(), BadConfig> {
        self.scenario.check_java_setting(setting)
    }

    pub(crate) fn check_node_command(&self, node: i32, command: NodeCommand) -> Check {
        self.scenario.cluster.check_node_command(node, command)
    }

    pub(crate) fn check_can_send(&self, client: usize) -> Check {
        Checks::of(&self.scenario).check_can_send(client)
    }

    pub(crate) fn check_transaction(&self, client: usize, command: TransactionControl) -> Check {
        Checks::of(&self.scenario).check_transaction(client, command)
    }

    pub(crate) fn acknowledgement_of(&self, client: &str) -> Option<Acknowledgement> {
        self.scenario.acknowledgement_of(client)
    }

    // --- the console ---

    /// The processes in which the console has run tools.
    pub fn terminal_processes(&self) -> Vec<ProcessId> {
        self.console.processes()
    }

    pub(crate) fn terminal(&self, id: usize) -> TerminalView {
        self.console.view(&self.scenario, id)
    }

    pub(crate) fn line_outcome(&self, terminal: usize) -> LineOutcome {
        self.console.line_outcome(&self.scenario, terminal)
    }

    pub(crate) fn console(&self) -> &Console {
        &self.console
    }

    pub(crate) fn has_room_for_client(&self) -> bool {
        Checks::of(&self.scenario).check_room_for_client().is_ok()
    }

    /// Whether a consumer group has members, on a simulated broker or on a native one.
    pub(crate) fn has_members(&self, group: &str) -> bool {
        let mut groups = self
            .scenario
            .cluster
            .server_machines()
            .flat_map(|server| server.groups());
        groups.any(|known| known.group_id == group && !known.members.is_empty())
            || self.scenario.cluster.real_group_state(group).is_some()
    }

    pub(crate) fn complete(&self, line: &str) -> Vec<String> {
        self.console.complete(&self.scenario, line)
    }

    pub(crate) fn set_console_files(&mut self, files: &BTreeMap<String, String>) {
        self.console.add_files(files);
    }

    pub(crate) fn reassignments(&self) -> Reassignments<'_> {
        Reassignments::new(self.metadata())
    }

    // --- a host and its real clients ---

    /// Makes the lab accept a host's inputs. A replay takes them from a journal, starting at the given byte.
    pub(crate) fn hosted(mut self, journal: Option<(SharedJournal, usize)>) -> Lab {
        self.scenario.serves_real_clients = true;
        self.host = HostInputs::new(journal);
        self
    }

    pub(crate) fn serves_real_clients(&self) -> bool {
        self.scenario.serves_real_clients
    }

    /// Stops computing the trace hash, which a host that does not record has no use for.
    pub(crate) fn skip_hashing(&mut self) {
        self.scenario.cluster.world.skip_hashing();
    }

    /// Whether a replay has stopped because its trace differs from the host's.
    pub(crate) fn has_diverged(&self) -> bool {
        self.host.has_diverged()
    }

    /// Applies an input that the host has already checked.
    pub(crate) fn apply_input(&mut self, at: Instant, input: HostInput) -> Option<()> {
        self.host.apply(&mut self.scenario, &mut self.controls, at, input)
    }

    /// The index of one of the host's own clients.
    pub(crate) fn host_client(&self, process: ProcessId) -> Option<usize> {
        self.host.client_of(process)
    }

    pub(crate) fn gateway_mut(&mut self, process: ProcessId) -> Option<&mut Gateway> {
        self.scenario.cluster.gateway_mut(process)
    }

    /// What a gateway has learned about its real clients from their frames. Other processes have no observer.
    pub(crate) fn frame_observer(&self, process: ProcessId) -> Option<&FrameObserver> {
        self.scenario.cluster.frame_observer(process)
    }

    /// The call of the [`HostInput::Wake`] that has this token. Faults use the same tokens, but a hosted experiment has
    /// none.
    pub(crate) fn woken_call(&self, token: u64) -> Option<CallId> {
        if !self.serves_real_clients() || token == CONTROL_TOKEN {
            return None;
        }

        // The token is the call's id + 1, because token 0 belongs to the programs' wake-ups.
        token.checked_sub(1).map(CallId)
    }

    pub(crate) fn real_client(&self, process: ProcessId, client: usize) -> Option<&RealClient> {
        self.frame_observer(process)?.clients().get(client)
    }

    pub(crate) fn frame_observers(&self) -> impl Iterator<Item = &FrameObserver> {
        self.world()
            .process_ids()
            .filter_map(|process| self.frame_observer(process))
    }

    pub(crate) fn real_member(&self, member_id: &str) -> Option<&RealClient> {
        let mut clients = self.frame_observers().flat_map(FrameObserver::clients);
        clients.find(|client| client.member_id.as_deref() == Some(member_id))
    }

    pub(crate) fn has_real_client(&self, client_id: &str) -> bool {
        let shown = shown_client_id(client_id);
        self.frame_observers().any(|frames| frames.client_id() == shown)
    }

    /// The bytes of a socket's responses that the host may not have written yet: those that it was given, and those
    /// that are still on the simulated link.
    pub(crate) fn unread_bytes(&self, gateway: ProcessId, socket: SocketId) -> Option<u64> {
        let (conn, given_to_host) = self.world().machine(gateway)?.as_gateway()?.connection(socket)?;
        Some(given_to_host + self.world().undelivered_bytes(conn)?)
    }
}

impl Replayable for Lab {
    type Action = Action;

    fn step(&mut self, trace: &mut dyn Trace) -> bool {
        self.elapsed() < RUN_MAX && self.step_within_limits(Instant(u64::MAX), trace)
    }

    fn act(&mut self, at: Instant, action: &Action) {
        match action {
            Action::Fault(fault) => self.scenario.cluster.world.fault(at, *fault, None),
            Action::Set(setting) => self.scenario.set(at, setting, None),
            Action::Control(control) => {
                // Stop the scenario now instead of in the control's event. Otherwise a fault of the same instant that
                // is earlier in the queue would still be injected.
                if *control == Control::StopScenario {
                    self.driver.stop_scenario(&mut self.scenario);
                }
                self.controls.queue(&mut self.scenario.cluster, at, control.clone());
            }
        }
    }

    fn next_ordinal(&self) -> u64 {
        self.scenario.cluster.world.next_ordinal()
    }

    fn now(&self) -> Instant {
        self.scenario.cluster.world.now()
    }

    fn state_hash(&self) -> u64 {
        self.scenario.cluster.world.state_hash()
    }

    fn set_branch(&mut self, branch: u32) {
        self.scenario.cluster.world.set_branch(branch);
    }
}
