//! A cluster that a program embeds and drives: the engine behind `createCluster` and `steplog lab --listen`.
//!
//! It owns a lab with one controller and the brokers. The embedding program is its *host*. The host supplies the time,
//! faults, the bytes from its sockets, and the calls of its own simulated clients, and gets [`Event`]s back. The
//! cluster keeps no trace, but can record its inputs for a replay.
//!
//! *Real clients* connect to the host's sockets. Their requests enter the simulation through a *gateway*, which is a
//! simulated process (see `sockets`). A *finding* is something that went wrong for them, such as a lost record.

mod appends;
mod limits;
mod recorder;
mod setup;
mod sockets;

use std::ops::Range;

use crate::basics::message::{Argument, Message, message};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::metadata::MetadataImage;
use crate::kafka::server::Server;
use crate::lab::gateway::{EntryKind, HostInput};
use crate::lab::simulation::Lab;
use crate::protocol::disk::{Disk, MemoryDisk};
use crate::protocol::node::{Address, CallId, CloseReason, Command, Duration, Instant, Reply, TopicPartition};
use crate::simulator::experiment::{BadConfig, Control, NodeCommand};
use crate::simulator::intercept::{Interceptor, RequestFault};
use crate::simulator::script::{Client, ClientKind};
use crate::simulator::sim::{self, Change, Fault, NoTrace, ProcessId, ProcessState, Stepped, Trace};

use self::appends::Appends;
use self::limits::Limits;
use self::recorder::{Recorder, active_recorder};
use self::sockets::{ClientGateway, Socket};

pub(crate) use self::recorder::{Status, VERSION};
pub use self::setup::Setup;
#[cfg(target_arch = "wasm32")]
pub(crate) use self::setup::fixed_keys;
pub use self::sockets::SocketInput;
pub use crate::lab::gateway::SocketEvent;
pub(crate) use crate::lab::gateway::SocketId;

/// The controller's process. Every node's process id equals its node id: the controller is 0, and the brokers follow.
const CONTROLLER: ProcessId = ProcessId(0);

#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum Event {
    /// The result of [`Cluster::call`], or `Done` for [`Cluster::wake_after`].
    Reply(CallId, Reply),
    /// [`Cluster::brokers`] may have changed.
    BrokersChanged,
    Socket(SocketId, SocketEvent),
    /// A broker rejected records, for this reason. It is reported only after [`Cluster::advertise`].
    MemoryFull(String),
    /// A leader appended records whose timestamps have used up half of the topic's retention. Only after
    /// [`Cluster::advertise`].
    OldRecords {
        topic: String,
        age_ms: i64,
        retention_ms: i64,
    },
    /// The recording has reached a limit.
    RecordingStopped(String),
    /// The host's sockets have reached a limit for the first time.
    LimitReached(&'static str),
}

/// What the page of `steplog lab --listen` can request.
#[derive(serde::Deserialize)]
#[serde(rename_all = "camelCase")]
enum PageAction {
    Control(Control),
    Inject(BTreeMap<String, String>),
    Cancel(u32),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum BrokerState {
    Starting,
    Running,
    Paused,
    Stopping,
    Down,
    PoweredOff,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct BrokerStatus {
    pub id: i32,
    pub state: BrokerState,
    pub isolated: bool,
}

pub struct Cluster {
    /// Changed only by [`Cluster::input_at`] and by running events, so that a replay can repeat every change.
    lab: Lab,
    /// The host's clock, which may be ahead of the last event.
    clock: Instant,
    /// The events that the next [`Cluster::run`] returns.
    events: Vec<Event>,
    /// Processes of removed clients, for reuse: a world cannot drop a process.
    spare_clients: Vec<ProcessId>,
    powered_off: BTreeSet<ProcessId>,
    /// Whether addresses have been advertised, so that real clients can connect.
    is_listening: bool,
    sockets: BTreeMap<SocketId, Socket>,
    /// The sockets whose gateways may have paused because of unread responses. The next [`Cluster::run`] resumes them,
    /// unless the host reports first that their send buffers are full.
    resumable: Vec<SocketId>,
    limits: Limits,
    gateways: Vec<ClientGateway>,
    interceptor: Interceptor,
    recorder: Option<Recorder>,
}

impl Cluster {
    /// A cluster whose brokers are starting.
    pub fn new(setup: &Setup) -> Result<Cluster, BadConfig> {
        let mut lab = setup.lab()?.hosted(None);
        let recorder = (setup.record || setup.live).then(|| Recorder::new(setup));
        if recorder.is_none() {
            lab.skip_hashing();
        }

        // Run the start event of each node, so that no node is down when the host first looks.
        for _ in lab.world().process_ids() {
            lab.step_until(Instant::ZERO, &mut NoTrace);
        }

        Ok(Cluster {
            lab,
            clock: Instant::ZERO,
            events: Vec::new(),
            spare_clients: Vec::new(),
            powered_off: BTreeSet::new(),
            is_listening: false,
            sockets: BTreeMap::new(),
            resumable: Vec::new(),
            limits: Limits::default(),
            gateways: Vec::new(),
            interceptor: Interceptor::default(),
            recorder,
        })
    }

    pub fn lab(&self) -> &Lab {
        &self.lab
    }

    fn input(&mut self, input: HostInput) {
        self.input_at(self.now(), input);
    }

    fn input_at(&mut self, at: Instant, input: HostInput) {
        self.record(at, || EntryKind::Input(input.clone()));
        self.lab.apply_input(at, input);
    }

    /// The id that the next process to be added gets.
    fn next_process(&self) -> ProcessId {
        ProcessId(self.lab.world().process_ids().count() as u32)
    }

    /// Takes an action of the page: `{"control": …}`, `{"inject": {KEY: VALUE}}` or `{"cancel": ID}`.
    pub fn apply_page_action(&mut self, json: &str) -> Result<(), Message> {
        let action = serde_json::from_str(json)
            .map_err(|error| message!("embedded-invalid-action", error = error.to_string()))?;
        match action {
            PageAction::Control(control) => self.control(&control),
            PageAction::Inject(pairs) => self.inject_request_fault(RequestFault::from_pairs(&pairs)?).map(drop),
            PageAction::Cancel(id) => self.cancel_request_fault(id),
        }
    }

    fn control(&mut self, control: &Control) -> Result<(), Message> {
        self.lab.check_control(control).map_err(|error| error.to_message())?;
        self.input(HostInput::Control(serde_json::to_string(control).map_err(Message::verbatim)?));
        Ok(())
    }

    // --- time ---

    pub fn now(&self) -> Instant {
        self.clock.max(self.lab.world().now())
    }

    /// Makes later inputs take effect no earlier than `now`. The events before it still have to be run.
    pub fn set_clock(&mut self, now: Instant) {
        self.clock = self.clock.max(now);
    }

    /// Makes the wall clock jump, as if the cluster had been created at this time. Timers are not affected.
    pub fn set_start_time(&mut self, epoch_ms: i64) {
        self.input(HostInput::StartTime(epoch_ms));
    }

    pub fn next_event_at(&self) -> Option<Instant> {
        // A socket that can resume is work to do at once.
        if self.resumable.is_empty() { self.lab.world().next_at() } else { Some(self.lab.world().now()) }
    }

    pub fn wake_after(&mut self, delay: Duration, call: CallId) {
        self.input_at(self.now() + delay, HostInput::Wake(call));
    }

    /// Runs at most `steps_max` events up to `limit`. It stops early at the first reply, so that the caller can
    /// continue at that instant, and when a socket has so much response data that the host must write it first.
    pub fn run(&mut self, limit: Instant, steps_max: u32) -> Vec<Event> {
        let mut appends = Appends::default();
        // The trace of the current step, which holds at most one event.
        let mut traced = Vec::<sim::Event>::new();
        // Only real clients need warnings and findings, and a trace slows the world down.
        let needs_trace = self.is_listening || self.is_recording() || !self.sockets.is_empty();

        self.resume_sockets();
        for _ in 0..steps_max {
            let trace: &mut dyn Trace = if needs_trace { &mut traced } else { &mut NoTrace };
            let Some(stepped) = self.lab.next_event(limit, trace) else { break };
            if let Some(event) = traced.pop() {
                self.observe_event(event, &mut appends);
            }

            self.report_step(stepped);
            let has_reply = matches!(self.events.last(), Some(Event::Reply(..)));
            let host_must_write = !self.resumable.is_empty();
            if has_reply || host_must_write {
                break;
            }
        }

        self.close_silent_sockets();
        self.update_recording();

        let mut events = std::mem::take(&mut self.events);
        events.extend(self.append_warnings(appends));
        events
    }

    /// Passes an event of the simulation to the findings, the sockets and `appends`.
    fn observe_event(&mut self, event: sim::Event, appends: &mut Appends) {
        if let Some(recorder) = active_recorder(&mut self.recorder) {
            recorder.findings.observe(&event, &self.lab);
        }

        self.limit_unread_responses(&event);
        self.collect_socket_events(event.process());
        if self.is_listening {
            appends.observe(event);
        }
    }

    /// The warnings about the records that brokers have rejected or appended.
    fn append_warnings(&self, appends: Appends) -> Vec<Event> {
        let mut warnings = Vec::new();
        for broker in appends.rejected_by {
            let reason = self
                .server(broker)
                .and_then(|server| server.disk().reason_to_reject_records());
            warnings.extend(reason.map(Event::MemoryFull));
        }
        for (broker, partition) in appends.accepted {
            warnings.extend(self.old_records(broker, partition));
        }
        warnings
    }

    /// An [`Event::OldRecords`], if the newest record of the leader's log has used up half of its retention.
    fn old_records(&self, broker: ProcessId, TopicPartition { topic, partition }: TopicPartition) -> Option<Event> {
        let log = &self.server(broker)?.led_partition(&topic, partition)?.log;
        if !log.cleanup_config().delete {
            return None;
        }

        let retention_ms = log.cleanup_config().retention_ms?;
        let now_ms = self.lab.world().clock(broker).wall_ms;
        let age_ms = now_ms.saturating_sub(log.newest_timestamp()?);
        (age_ms > retention_ms / 2).then_some(Event::OldRecords { topic, age_ms, retention_ms })
    }

    /// Turns the result of one step of the simulation into events for the host.
    fn report_step(&mut self, Stepped { replies, change, .. }: Stepped) {
        match change {
            Some(Change::Woke(token)) => {
                if let Some(call) = self.lab.woken_call(token) {
                    self.events.push(Event::Reply(call, Reply::Done));
                }
            }
            // A removed client's process can be reused once it is down.
            Some(Change::Fault(Fault::Kill(process))) if self.lab.host_client(process).is_some() => {
                self.spare_clients.push(process);
            }
            Some(Change::Fault(fault)) if fault.process().is_some_and(|process| self.server(process).is_some()) => {
                if let Fault::PowerCut { process, .. } = fault {
                    self.powered_off.insert(process);
                } else if let Fault::Start { process, .. } = fault {
                    self.powered_off.remove(&process);
                }
                self.brokers_changed();
            }
            Some(Change::Serving(_) | Change::Exited { .. }) => self.brokers_changed(),
            _ => {}
        }

        for (process, call, reply) in replies {
            // `Returned` only says that `send()` has returned. The send's result is a later reply.
            if call != CallId::NONE && reply != Reply::Returned && self.lab.host_client(process).is_some() {
                self.events.push(Event::Reply(call, reply));
            }
        }
    }

    fn brokers_changed(&mut self) {
        self.events.push(Event::BrokersChanged);
        self.close_unused_sockets(CloseReason::Reset);
    }

    // --- clients ---

    pub fn add_client(&mut self, kind: ClientKind, config: BTreeMap<String, String>) -> Result<ProcessId, BadConfig> {
        let client = Client { name: "steplog".to_owned(), kind, config };
        self.lab.experiment().simulated_client_config(&client)?;
        let process = self.spare_clients.pop().unwrap_or_else(|| self.next_process());
        self.input(HostInput::AddClient(process, client));
        Ok(process)
    }

    /// Kills a client. Its pending calls get no reply.
    pub fn remove_client(&mut self, client: ProcessId) {
        self.input(HostInput::RemoveClient(client));
    }

    pub fn call(&mut self, client: ProcessId, call: CallId, command: Command) {
        self.input(HostInput::Call(client, call, command));
    }

    // --- brokers ---

    /// Each broker's node id and process. The ids start at 1, because the first of `servers` is the controller.
    fn broker_processes(&self) -> impl Iterator<Item = (i32, ProcessId)> + use<> {
        (1..).zip((1..self.lab.servers().len() as u32).map(ProcessId))
    }

    pub fn brokers(&self) -> Vec<BrokerStatus> {
        let status =
            |(id, process)| BrokerStatus { id, state: self.state(process), isolated: self.lab.is_isolated(id) };
        self.broker_processes().map(status).collect()
    }

    fn state(&self, broker: ProcessId) -> BrokerState {
        let has_served = self
            .lab
            .world()
            .runs(broker)
            .last()
            .is_some_and(|run| run.serving_at.is_some());
        match self.lab.world().state(broker) {
            ProcessState::Down if self.powered_off.contains(&broker) => BrokerState::PoweredOff,
            ProcessState::Down => BrokerState::Down,
            ProcessState::Paused => BrokerState::Paused,
            _ if self.lab.world().is_shutting_down(broker) => BrokerState::Stopping,
            _ if has_served => BrokerState::Running,
            _ => BrokerState::Starting,
        }
    }

    fn is_reachable(&self, broker: ProcessId) -> bool {
        self.state(broker) == BrokerState::Running && !self.lab.is_isolated(broker.0 as i32)
    }

    /// Applies a command, such as a crash, to a broker. Fails if the command does not apply to the broker's state.
    pub fn command_broker(&mut self, broker: i32, command: NodeCommand) -> Result<(), String> {
        let found = self.broker_processes().find(|(id, _)| *id == broker);
        let (_, process) = found.ok_or_else(|| format!("there is no broker {broker}"))?;

        let is_isolated = self.lab.is_isolated(broker);
        let world = self.lab.world();
        let subject = Message::verbatim(format!("broker {broker}"));
        if let Some(obstacle) =
            command.obstacle(&subject, world.state(process), world.is_shutting_down(process), is_isolated)
        {
            return Err(obstacle.to_string());
        }
        if is_isolated && matches!(command, NodeCommand::Start | NodeCommand::ShutDown) {
            return Err(format!("broker {broker} is isolated, and needs the controller to start or shut down"));
        }

        self.control(&Control::Node { node: broker, command })
            .map_err(|error| error.to_string())
    }

    // --- metadata ---

    fn server(&self, process: ProcessId) -> Option<&Server<MemoryDisk>> {
        self.lab.world().machine(process)?.as_server()
    }

    /// What the controller has committed.
    pub fn metadata(&self) -> Option<&MetadataImage> {
        self.server(CONTROLLER)?.metadata()
    }

    /// Whether every broker that runs and is not isolated has the controller's metadata.
    pub fn is_metadata_propagated(&self) -> bool {
        let end_offset = |process| Some(self.server(process)?.metadata()?.end_offset);
        self.broker_processes()
            .filter(|(_, process)| self.is_reachable(*process))
            .all(|(_, process)| end_offset(process) >= end_offset(CONTROLLER))
    }

    /// The offsets that the leader has appended and consumers cannot read yet. `None` if there are none, or if a fault
    /// keeps the high watermark from reaching them.
    pub fn replicating(&self, topic: &str, partition: i32) -> Option<Range<i64>> {
        let process_of = |broker: i32| u32::try_from(broker).ok().map(ProcessId);
        let leader = self.metadata()?.topic(topic)?.partitions.get(&partition)?.leader;
        let replica = self.server(process_of(leader)?)?.led_partition(topic, partition)?;

        let is_reachable = |broker: &i32| process_of(*broker).is_some_and(|process| self.is_reachable(process));
        let offsets = replica.high_watermark()..replica.log.log_end_offset();
        let can_advance = replica.has_enough_replicas() && replica.registration.isr.iter().all(is_reachable);
        (can_advance && !offsets.is_empty()).then_some(offsets)
    }

    /// The controller's `broker.session.timeout.ms`.
    pub fn session_timeout(&self) -> Duration {
        self.server(CONTROLLER)
            .map_or(Duration::ZERO, |server| server.config().millis("broker.session.timeout.ms"))
    }

    /// Sets the address that real clients are given for each broker, by its id. No broker restarts.
    pub fn advertise(&mut self, addresses: BTreeMap<i32, Address>) {
        self.is_listening = !addresses.is_empty();
        self.input(HostInput::Advertise(addresses));
    }
}
