//! A cluster that a program embeds and drives: the engine behind the npm package's `createCluster`.
//!
//! Owns a simulated world with one controller, the brokers, any number of clients, and a gateway to the host's sockets.
//! In: calls of the clients, faults, bytes from sockets, and time. Out: [`Event`]s. It keeps no trace.

mod appends;
mod gateway;
mod process;
mod setup;

use std::ops::Range;

use crate::disk::{Disk, MemoryDisk};
use crate::experiment::{BadConfig, Client, ClientKind, Experiment, Member, NodeCommand};
use crate::metadata::MetadataImage;
use crate::node::{Address, CallId, Command, Duration, Instant, Reply, TopicPartition};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::server::Server;
use crate::sim::{Change, Fault, NoTrace, ProcessId, ProcessSpec, ProcessState, Stepped, Trace, World};

use self::appends::Appends;
use self::gateway::Gateway;
use self::process::Process;

pub use self::gateway::{SocketEvent, SocketId, SocketInput};
pub use self::setup::Setup;

/// A process has the number of its node id. The controller's is 0, and the brokers follow.
const CONTROLLER: ProcessId = ProcessId(0);

#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum Event {
    /// The result of [`Cluster::call`], or `Done` for [`Cluster::wake_after`].
    Reply(CallId, Reply),
    /// [`Cluster::brokers`] may have changed.
    BrokersChanged,
    Socket(SocketId, SocketEvent),
    /// A broker rejected records, for this reason. Only after [`Cluster::advertise`].
    MemoryFull(String),
    /// A leader appended records whose timestamps have used up half of the topic's retention. Only after
    /// [`Cluster::advertise`].
    OldRecords {
        topic: String,
        age_ms: i64,
        retention_ms: i64,
    },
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
    world: World<Process>,
    /// Describes the nodes. It has no clients, programs or faults.
    experiment: Experiment,
    gateway: ProcessId,
    /// The host's clock, which may be ahead of the last event.
    clock: Instant,
    /// Processes of removed clients, for reuse: a world cannot drop a process.
    spare_clients: Vec<ProcessId>,
    isolated: BTreeSet<ProcessId>,
    powered_off: BTreeSet<ProcessId>,
    /// Where the host accepts connections for each broker.
    advertised: BTreeMap<i32, Address>,
}

impl Cluster {
    /// A cluster whose brokers are starting.
    pub fn new(setup: &Setup) -> Result<Cluster, BadConfig> {
        let experiment = setup.experiment()?;
        let mut world = World::new(setup.world());
        for node in &experiment.cluster.nodes {
            let spec = ProcessSpec { flush_delay: setup::FLUSH_DELAY, ..ProcessSpec::named(&node.host()) };
            world.add(spec, Process::Member(Member::server(&experiment, node)?));
        }
        let addresses = experiment.brokers().map(|node| (node.id, setup::external_address(node)));
        let gateway = world.add(ProcessSpec::named("gateway"), Process::Gateway(Gateway::new(addresses.collect())));
        for process in world.process_ids() {
            world.fault(Instant::ZERO, Fault::Start { process, boot: Duration::ZERO }, None);
        }
        // Each step spawns one process.
        for _ in world.process_ids() {
            world.step(&mut NoTrace);
        }
        Ok(Cluster {
            world,
            experiment,
            gateway,
            clock: Instant::ZERO,
            spare_clients: Vec::new(),
            isolated: BTreeSet::new(),
            powered_off: BTreeSet::new(),
            advertised: BTreeMap::new(),
        })
    }

    // --- time ---

    pub fn now(&self) -> Instant {
        self.clock.max(self.world.now())
    }

    /// Makes later inputs take effect no earlier than `now`. The events before it still have to be run.
    pub fn set_clock(&mut self, now: Instant) {
        self.clock = self.clock.max(now);
    }

    /// Makes the wall clock jump, as if the cluster had been created at this time. Timers are not affected.
    pub fn set_start_time(&mut self, epoch_ms: i64) {
        self.world.set_epoch_ms(epoch_ms);
    }

    pub fn next_event_at(&self) -> Option<Instant> {
        self.world.next_at()
    }

    pub fn wake_after(&mut self, delay: Duration, call: CallId) {
        self.world.wake(self.now() + delay, call.0, None);
    }

    /// Runs at most `steps_max` events up to `limit`. Stops at the first reply, so that the caller can continue at that
    /// instant.
    pub fn run(&mut self, limit: Instant, steps_max: u32) -> Vec<Event> {
        for (_, process) in self.broker_processes() {
            if let Some(server) = self.server_mut(process) {
                server.apply_memory_limit();
            }
        }
        let mut events = Vec::new();
        let mut appends = Appends::default();
        // Only the host's clients need warnings, and a trace slows the world down.
        let trace: &mut dyn Trace = if self.advertised.is_empty() { &mut NoTrace } else { &mut appends };
        for _ in 0..steps_max {
            let Some(stepped) = self.world.step_until(limit, trace) else { break };
            self.follow(stepped, &mut events);
            if matches!(events.last(), Some(Event::Reply(..))) {
                break;
            }
        }
        if let Some(Process::Gateway(gateway)) = self.world.machine_mut(self.gateway) {
            events.extend(gateway.take_events().map(|(socket, event)| Event::Socket(socket, event)));
        }
        let reasons =
            appends.rejected_by.iter().filter_map(|broker| self.server(*broker)?.disk().reason_to_reject_records());
        events.extend(reasons.map(Event::MemoryFull));
        events
            .extend(appends.accepted.into_iter().filter_map(|(broker, partition)| self.old_records(broker, partition)));
        events
    }

    fn old_records(&self, broker: ProcessId, TopicPartition { topic, partition }: TopicPartition) -> Option<Event> {
        let log = &self.server(broker)?.led_partition(&topic, partition)?.log;
        let retention_ms = log.cleanup_config().retention_ms.filter(|_| log.cleanup_config().delete)?;
        let age_ms = self.world.clock(broker).wall_ms.saturating_sub(log.newest_timestamp()?);
        (age_ms > retention_ms / 2).then_some(Event::OldRecords { topic, age_ms, retention_ms })
    }

    fn follow(&mut self, Stepped { replies, change, .. }: Stepped, events: &mut Vec<Event>) {
        match change {
            Some(Change::Woke(call)) => events.push(Event::Reply(CallId(call), Reply::Done)),
            Some(Change::Fault(Fault::Kill(process))) if process > self.gateway => self.spare_clients.push(process),
            Some(Change::Fault(fault)) if fault.process().is_some_and(|process| process < self.gateway) => {
                match fault {
                    Fault::PowerCut { process, .. } => _ = self.powered_off.insert(process),
                    Fault::Start { process, .. } => _ = self.powered_off.remove(&process),
                    _ => {}
                }
                events.push(Event::BrokersChanged);
            }
            Some(Change::Serving(process)) => {
                self.advertise_at(process);
                events.push(Event::BrokersChanged);
            }
            Some(Change::Exited { .. }) => events.push(Event::BrokersChanged),
            _ => {}
        }
        let results = replies.into_iter().filter(|(_, call, reply)| *call != CallId::NONE && *reply != Reply::Returned);
        events.extend(results.map(|(_, call, reply)| Event::Reply(call, reply)));
    }

    fn inject(&mut self, fault: Fault) {
        self.world.fault(self.now(), fault, None);
    }

    // --- clients ---

    pub fn add_client(&mut self, kind: ClientKind, config: BTreeMap<String, String>) -> Result<ProcessId, BadConfig> {
        let client = Client { name: "steplog".to_owned(), kind, config };
        let machine = Process::Member(Member::client(&self.experiment, &client)?);
        let process = if let Some(process) = self.spare_clients.pop() {
            self.world.replace_machine(process, machine);
            process
        } else {
            let name = format!("client-{}", self.world.process_ids().count());
            let process = self.world.add(ProcessSpec::named(&name), machine);
            for broker in self.isolated.clone() {
                self.inject(Fault::CutLink { between: (broker, process), one_way: false });
            }
            process
        };
        self.inject(Fault::Start { process, boot: Duration::ZERO });
        Ok(process)
    }

    /// Kills a client. Its pending calls get no reply.
    pub fn remove_client(&mut self, client: ProcessId) {
        self.inject(Fault::Kill(client));
    }

    pub fn call(&mut self, client: ProcessId, call: CallId, command: Command) {
        // A client that was just added starts first.
        self.world.command(self.now() + Duration::from_us(1), client, call, command, None);
    }

    // --- brokers ---

    fn broker_processes(&self) -> impl Iterator<Item = (i32, ProcessId)> + use<> {
        (1..).zip((1..self.gateway.0).map(ProcessId))
    }

    pub fn brokers(&self) -> Vec<BrokerStatus> {
        let status =
            |(id, process)| BrokerStatus { id, state: self.state(process), isolated: self.isolated.contains(&process) };
        self.broker_processes().map(status).collect()
    }

    fn state(&self, broker: ProcessId) -> BrokerState {
        let has_served = self.world.runs(broker).last().is_some_and(|life| life.serving_at.is_some());
        match self.world.state(broker) {
            ProcessState::Down if self.powered_off.contains(&broker) => BrokerState::PoweredOff,
            ProcessState::Down => BrokerState::Down,
            ProcessState::Stopped => BrokerState::Paused,
            _ if self.world.is_shutting_down(broker) => BrokerState::Stopping,
            _ if has_served => BrokerState::Running,
            _ => BrokerState::Starting,
        }
    }

    fn is_reachable(&self, broker: ProcessId) -> bool {
        self.state(broker) == BrokerState::Running && !self.isolated.contains(&broker)
    }

    /// Fails if the command does not apply to the broker's state.
    pub fn command_broker(&mut self, broker: i32, command: NodeCommand) -> Result<(), String> {
        let found = self.broker_processes().find(|(id, _)| *id == broker);
        let (_, process) = found.ok_or_else(|| format!("there is no broker {broker}"))?;
        let is_isolated = self.isolated.contains(&process);
        if let Some(obstacle) =
            command.obstacle(self.world.state(process), self.world.is_shutting_down(process), is_isolated)
        {
            return Err(format!("broker {broker} {obstacle}"));
        }
        if is_isolated && matches!(command, NodeCommand::Start | NodeCommand::ShutDown) {
            return Err(format!("broker {broker} is isolated, and needs the controller to start or shut down"));
        }
        for fault in command.faults(process, self.world.process_ids(), &mut self.isolated) {
            self.inject(fault);
        }
        Ok(())
    }

    // --- metadata ---

    fn server(&self, process: ProcessId) -> Option<&Server<MemoryDisk>> {
        let Process::Member(member) = self.world.machine(process)? else { return None };
        member.as_server()
    }

    fn server_mut(&mut self, process: ProcessId) -> Option<&mut Server<MemoryDisk>> {
        let Process::Member(Member::Server(server)) = self.world.machine_mut(process)? else { return None };
        Some(server)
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
        let process = |broker: i32| u32::try_from(broker).ok().map(ProcessId);
        let leader = self.metadata()?.topic(topic)?.partitions.get(&partition)?.leader;
        let led = self.server(process(leader)?)?.led_partition(topic, partition)?;
        let is_reachable = |broker: &i32| process(*broker).is_some_and(|broker| self.is_reachable(broker));
        let offsets = led.high_watermark()..led.log.log_end_offset();
        (!offsets.is_empty() && led.has_enough_replicas() && led.registration.isr.iter().all(is_reachable))
            .then_some(offsets)
    }

    /// `broker.session.timeout.ms`
    pub fn session_timeout(&self) -> Duration {
        self.server(CONTROLLER).map_or(Duration::ZERO, |server| server.config().millis("broker.session.timeout.ms"))
    }

    // --- sockets ---

    /// Sets the address that the gateway's clients are given for each broker, by its id. No broker restarts.
    pub fn advertise(&mut self, addresses: BTreeMap<i32, Address>) {
        self.advertised = addresses;
        for (_, process) in self.broker_processes() {
            self.advertise_at(process);
        }
    }

    fn advertise_at(&mut self, process: ProcessId) {
        let addresses = self.advertised.clone();
        if let Some(server) = self.server_mut(process) {
            server.set_forwarded_addresses(setup::EXTERNAL_LISTENER, &addresses);
        }
    }

    pub fn socket_input(&mut self, socket: SocketId, input: SocketInput) {
        if let Some(Process::Gateway(gateway)) = self.world.machine_mut(self.gateway) {
            gateway.push(socket, input);
        }
        self.call(self.gateway, CallId::NONE, Command::Flush);
    }
}
