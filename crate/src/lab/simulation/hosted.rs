//! Applies the inputs of a host to a lab, or replays them from the host's journal.
//!
//! The host is the program that embeds the cluster and owns the sockets of real clients, such as Node. Real clients
//! with one `client.id` enter the simulation through one process, their *gateway*. The host can also add simulated
//! clients of its own, and make calls on them.
//!
//! The host's journal has each input with the number of queued items that the world had executed by then. A replay
//! applies the input after the same number of items, and so repeats the run exactly.

use super::Member;
use super::cluster::SimulatedCluster;
use super::controls::Controls;
use super::scenario::Scenario;
use crate::basics::ordered::BTreeMap;
use crate::lab::gateway::{Cursor, EntryKind, GATEWAY_LISTENER, Gateway, HostInput, SharedJournal};
use crate::protocol::node::{Address, CallId, Command, Duration, Instant};
use crate::simulator::sim::{Change, Fault, ProcessId, ProcessSpec, Stepped, Trace};

#[derive(Clone, Default)]
pub(super) struct HostInputs {
    /// The address at which real clients reach each broker, by node id.
    advertised: BTreeMap<i32, Address>,
    /// The processes of the host's own clients.
    clients: Vec<ProcessId>,
    /// The position in the journal. It is `None` unless the lab is a replay.
    cursor: Option<Box<Cursor>>,
    /// Whether the replay's trace hash has differed from the one in the journal. The replay stops then.
    has_diverged: bool,
}

impl HostInputs {
    /// `journal` is given only for a replay. It is the host's journal, and the byte at which its entries start.
    pub(crate) fn new(journal: Option<(SharedJournal, usize)>) -> HostInputs {
        let cursor = journal.map(|(journal, position)| Box::new(Cursor::new(journal, position)));
        HostInputs { cursor, ..HostInputs::default() }
    }

    pub(crate) fn has_diverged(&self) -> bool {
        self.has_diverged
    }

    pub(crate) fn client_of(&self, process: ProcessId) -> Option<usize> {
        self.clients.iter().position(|client| *client == process)
    }

    /// Executes the world's next event, if it is at or before `limit`. A replay first applies the journal's entries
    /// that are due, and goes no further than the end of its journal.
    pub(crate) fn step_world(
        &mut self,
        scenario: &mut Scenario,
        controls: &mut Controls,
        limit: Instant,
        trace: &mut dyn Trace,
    ) -> Option<Stepped> {
        loop {
            let cluster = &mut scenario.cluster;
            let Some(cursor) = &mut self.cursor else {
                return cluster.world.step_until(limit, trace);
            };
            let executed_at_entry = cursor.peek()?.executed;
            if self.has_diverged {
                return None;
            }

            // The world runs up to the position at which the host applied the next entry.
            let stepped = cluster.world.step_within(limit, executed_at_entry, trace);
            if stepped.is_some() || cluster.world.executed() < executed_at_entry {
                return stepped;
            }

            let entry = cursor.take()?;
            match entry.kind {
                EntryKind::Input(input) => {
                    self.apply(scenario, controls, entry.at, input);
                }
                EntryKind::Status { trace_hash, .. } => {
                    self.has_diverged = trace_hash != cluster.world.trace_hash().value()
                }
            }
        }
    }

    /// Applies an input that the host has already checked. Returns `None` if it could not be applied nevertheless.
    pub(crate) fn apply(
        &mut self,
        scenario: &mut Scenario,
        controls: &mut Controls,
        at: Instant,
        input: HostInput,
    ) -> Option<()> {
        let cluster = &mut scenario.cluster;
        match input {
            HostInput::StartTime(epoch_ms) => cluster.world.set_epoch_ms(epoch_ms),
            // Token 0 belongs to the programs' wake-ups, so the token is the call's id + 1. `Lab::woken_call` reverses
            // this.
            HostInput::Wake(call) => cluster.world.wake(at, call.0.wrapping_add(1), None),
            HostInput::AddClient(process, client) => {
                let member = Member::for_client(scenario.programs.experiment(), &client).ok()?;
                self.start_client(cluster, at, process, member);
            }
            HostInput::RemoveClient(process) => cluster.world.fault(at, Fault::Kill(process), None),
            HostInput::Call(process, call, command) => submit_call(cluster, at, process, call, command),
            HostInput::Control(json) => controls.queue(cluster, at, serde_json::from_str(&json).ok()?),
            HostInput::Advertise(addresses) => {
                self.advertised = addresses;
                for process in cluster.servers().clone().into_values() {
                    self.advertise_at(cluster, process);
                }
            }
            HostInput::AddGateway(client_id) => {
                let is_live = self.cursor.is_none();
                start_gateway(cluster, at, Gateway::new(client_id, is_live));
            }
            HostInput::Reset(process, socket) => {
                let (conn, _) = cluster.gateway_mut(process)?.connection(socket)?;
                cluster.world.reset_connection(conn);
            }
            HostInput::Socket(process, socket, input) => {
                update_topic_names(cluster, process);
                cluster.gateway_mut(process)?.push(socket, input);
                // A gateway handles the pushed input at its next command, so the command only serves to wake it.
                submit_call(cluster, at, process, CallId::NONE, Command::Flush);
            }
        }
        Some(())
    }

    /// Starts one of the host's own clients in `process`, which is a new process or that of a removed client.
    fn start_client(&mut self, cluster: &mut SimulatedCluster, at: Instant, process: ProcessId, member: Member) {
        if process == next_process(cluster) {
            self.clients.push(process);
            // The name selects the client's random seeds, so it does not depend on other processes.
            let name = format!("client-{}", cluster.servers().len() + self.clients.len());
            cluster.world.add(ProcessSpec::named(&name), member);
        } else {
            cluster.world.replace_machine(process, member);
        }
        cluster
            .world
            .fault(at, Fault::Start { process, boot: Duration::ZERO }, None);
    }

    /// Tells the broker in this process which addresses to advertise to real clients.
    fn advertise_at(&self, cluster: &mut SimulatedCluster, process: ProcessId) {
        if let Some(Member::Server(server)) = cluster.world.machine_mut(process) {
            server.set_forwarded_addresses(GATEWAY_LISTENER, &self.advertised);
        }
    }

    /// Reacts to an event: gives a broker that begins to serve its advertised addresses, and injects the faults that
    /// the gateways' requests have matched.
    pub(crate) fn follow_gateways(&self, cluster: &mut SimulatedCluster, stepped: &Stepped) {
        if let Some(Change::Serving(process)) = stepped.change {
            self.advertise_at(cluster, process);
        }

        for (process, ..) in &stepped.replies {
            let faulted = cluster.gateway_mut(*process).map(Gateway::take_faults);
            for request in faulted.unwrap_or_default() {
                cluster.inject(Fault::Frame { write: request.write, action: request.action.kind }, stepped.event);

                // If an injected error affects only some of the request's partitions, the broker must be told which.
                if !request.action.failing.is_empty()
                    && let Some((broker, conn)) = cluster.world.peer(request.conn)
                    && let Some(Member::Server(server)) = cluster.world.machine_mut(broker)
                    && let Some(connections) = server.broker_connections()
                {
                    connections.limit_injected_error(conn, request.correlation_id, request.action.failing);
                }
            }
        }
    }
}

/// The id that the world will give to the next process.
fn next_process(cluster: &SimulatedCluster) -> ProcessId {
    ProcessId(cluster.world.process_ids().count() as u32)
}

fn start_gateway(cluster: &mut SimulatedCluster, at: Instant, gateway: Gateway) {
    let name = format!("gateway-{}", next_process(cluster).0);
    // All gateways have the host name 127.0.0.1, but each process needs a name of its own.
    let spec = ProcessSpec { name, ..ProcessSpec::named("127.0.0.1") };
    let process = cluster.world.add(spec, Member::gateway(gateway));
    cluster
        .world
        .fault(at, Fault::Start { process, boot: Duration::ZERO }, None);
}

/// Gives a host's command to a process.
fn submit_call(cluster: &mut SimulatedCluster, at: Instant, process: ProcessId, call: CallId, command: Command) {
    // The memory limit is a dynamic setting, and any call may lead to an append.
    cluster.apply_memory_limits();
    // The call comes 1 µs later, so that a process that was just added starts first.
    cluster
        .world
        .command(at + Duration::from_us(1), process, call, command, None);
}

/// Gives a gateway's observer the topic names that it lacks, from the cluster's metadata.
fn update_topic_names(cluster: &mut SimulatedCluster, gateway: ProcessId) -> Option<()> {
    let names = cluster.frame_observer(gateway)?.topics.missing(cluster.metadata()?)?;
    cluster.gateway_mut(gateway)?.observer.as_mut()?.topics.merge(names);
    Some(())
}
