//! The simulated cluster: the simulator's world, and which of its processes are nodes and clients.
//!
//! In this file, a *node* is a broker or a controller, and is named by its id. A client is named by its index in the
//! experiment. The state machine in a process is its [`Member`], which the world calls its *machine*.
//!
//! The nodes can also be native processes outside the simulator. Each then has a [`Relay`] as its member, which passes
//! its traffic on.

use super::Member;
use super::real::Relay;
use crate::basics::message::message;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::metadata::MetadataImage;
use crate::kafka::server::Server;
use crate::lab::console::Check;
use crate::lab::gateway::Gateway;
use crate::lab::gateway::real_client::FrameObserver;
use crate::protocol::disk::MemoryDisk;
use crate::protocol::node::{Duration, EventId, Instant};
use crate::simulator::experiment::{BadConfig, Experiment, NodeCommand, ServerNode};
use crate::simulator::runner::ProcessIds;
use crate::simulator::script::Client;
use crate::simulator::sim::{Fault, ProcessId, ProcessSpec, ProcessState, World, WorldSetup};

#[derive(Clone)]
pub(super) struct SimulatedCluster {
    pub world: World<Member>,
    /// Each node's process, by node id.
    servers: BTreeMap<i32, ProcessId>,
    /// Each client's process, in the order of [`Experiment::clients`].
    clients: Vec<ProcessId>,
    /// The nodes that the reader has cut off. A command counts here at once, and in the world only at its own event.
    isolated: BTreeSet<ProcessId>,
    /// The nodes that have new static settings for their next start.
    reconfigured_nodes: BTreeSet<i32>,
    /// Whether the nodes are native processes.
    has_relays: bool,
}

impl SimulatedCluster {
    /// Creates the processes. The nodes start with the first events, and the clients are not started.
    pub(crate) fn new(
        experiment: &Experiment,
        setup: WorldSetup,
        server_spec: fn(&str) -> ProcessSpec,
    ) -> Result<SimulatedCluster, BadConfig> {
        let mut world = World::new(setup);
        let mut servers = BTreeMap::new();
        for node in &experiment.cluster.nodes {
            let process = world.add(server_spec(&node.host()), Member::for_node(experiment, node)?);
            servers.insert(node.id, process);
            world.fault(Instant::ZERO, Fault::Start { process, boot: Duration::ZERO }, None);
        }

        let mut clients = Vec::new();
        for client in experiment.initial_clients() {
            clients.push(world.add(ProcessSpec::named(&client.name), Member::for_client(experiment, &client)?));
        }

        Ok(SimulatedCluster {
            world,
            servers,
            clients,
            isolated: BTreeSet::new(),
            reconfigured_nodes: BTreeSet::new(),
            has_relays: false,
        })
    }

    /// Replaces each simulated node with a relay to a native process. Call this before the node's first event.
    pub(crate) fn use_relays(&mut self) {
        self.has_relays = true;
        for process in self.servers.values() {
            if let Some(Member::Server(server)) = self.world.machine(*process) {
                self.world
                    .replace_machine(*process, Member::relay(Relay::new((**server).clone())));
            }
        }
    }

    pub(crate) fn relay_mut(&mut self, node: i32) -> Option<&mut Relay> {
        self.world.machine_mut(*self.servers.get(&node)?)?.as_relay_mut()
    }

    pub(crate) fn running_relays(&self) -> impl Iterator<Item = &Relay> {
        let running = self
            .servers
            .values()
            .filter(|process| self.world.state(**process) == ProcessState::Running);
        running.filter_map(|process| self.world.machine(*process)?.as_relay())
    }

    /// A group's state, as ListGroups names it. It is `None` unless the group has members on a native broker.
    pub(crate) fn real_group_state(&self, group: &str) -> Option<&str> {
        let mut groups = self.running_relays().flat_map(|relay| &relay.status.active_groups);
        groups
            .find(|known| known.group_id == group)
            .map(|known| known.group_state.as_str())
    }

    pub(crate) fn servers(&self) -> &BTreeMap<i32, ProcessId> {
        &self.servers
    }

    pub(crate) fn clients(&self) -> &[ProcessId] {
        &self.clients
    }

    pub(crate) fn process_ids(&self) -> ProcessIds<'_> {
        ProcessIds { servers: &self.servers, clients: &self.clients }
    }

    pub(crate) fn client_of(&self, process: ProcessId) -> Option<usize> {
        self.clients.iter().position(|client| *client == process)
    }

    pub(crate) fn node_of(&self, process: ProcessId) -> Option<i32> {
        self.servers
            .iter()
            .find(|(_, server)| **server == process)
            .map(|(node, _)| *node)
    }

    /// The servers of all nodes, including those that are down.
    pub(crate) fn server_machines(&self) -> impl Iterator<Item = &Server<MemoryDisk>> {
        self.servers
            .values()
            .filter_map(|process| self.world.machine(*process)?.as_server())
    }

    /// The observer of a gateway, which stands for the real clients with one `client.id`. Other processes have none.
    pub(crate) fn frame_observer(&self, process: ProcessId) -> Option<&FrameObserver> {
        self.world.machine(process)?.as_gateway()?.observer.as_ref()
    }

    pub(crate) fn gateway_mut(&mut self, process: ProcessId) -> Option<&mut Gateway> {
        self.world.machine_mut(process)?.as_gateway_mut()
    }

    /// The newest metadata that any node has.
    pub(crate) fn metadata(&self) -> Option<&MetadataImage> {
        self.server_machines()
            .filter_map(|server| server.metadata())
            .max_by_key(|image| image.end_offset)
    }

    /// The number of files on all disks, and their bytes.
    pub(crate) fn disk_usage(&self) -> (usize, u64) {
        let usages = self.server_machines().map(|server| server.disk().usage());
        usages.fold((0, 0), |(all_files, all_bytes), (files, bytes)| (all_files + files, all_bytes + bytes))
    }

    pub(crate) fn apply_memory_limits(&mut self) {
        for server in self.servers.values() {
            if let Some(Member::Server(server)) = self.world.machine_mut(*server) {
                server.apply_memory_limit();
            }
        }
    }

    /// Injects a fault now, with `event` as its cause.
    pub(crate) fn inject(&mut self, fault: Fault, event: EventId) {
        self.world.fault(self.world.now(), fault, Some(event.into()));
    }

    pub(crate) fn start_node(&mut self, experiment: &Experiment, node: &ServerNode, event: EventId) -> Check {
        let member = Member::for_node(experiment, node).map_err(|error| error.why)?;
        let process = self.world.add(ProcessSpec::named(&node.host()), member);
        self.servers.insert(node.id, process);
        if self.has_relays {
            self.use_relays();
        }
        self.inject(Fault::Start { process, boot: Duration::ZERO }, event);
        Ok(())
    }

    pub(crate) fn add_client(&mut self, experiment: &Experiment, client: &Client) -> Check {
        let member = Member::for_client(experiment, client).map_err(|error| error.why)?;
        let process = self.world.add(ProcessSpec::named(&client.name), member);
        self.clients.push(process);
        Ok(())
    }

    pub(crate) fn is_isolated(&self, node: i32) -> bool {
        self.servers
            .get(&node)
            .is_some_and(|process| self.isolated.contains(process))
    }

    pub(crate) fn check_node_command(&self, node: i32, command: NodeCommand) -> Check {
        let process = *self
            .servers
            .get(&node)
            .ok_or_else(|| message!("no-such-node", id = node))?;
        let state = self.world.state(process);
        let is_shutting_down = self.world.is_shutting_down(process);
        let subject = message!("file-node", id = node);
        match command.obstacle(&subject, state, is_shutting_down, self.is_isolated(node)) {
            Some(obstacle) => Err(obstacle),
            None => Ok(()),
        }
    }

    /// Injects the fault of a command. `delay` is how long the node takes to exit or to boot.
    pub(crate) fn command_node(&mut self, node: i32, command: NodeCommand, delay: Duration, event: EventId) {
        let Some(&process) = self.servers.get(&node) else { return };
        match command {
            NodeCommand::Isolate => _ = self.isolated.insert(process),
            NodeCommand::Reconnect => _ = self.isolated.remove(&process),
            _ => {}
        }
        self.inject(command.fault(process, delay), event);
    }

    pub(crate) fn mark_reconfigured(&mut self, node: i32) {
        self.reconfigured_nodes.insert(node);
    }

    /// Gives a node that is about to boot the static settings that were changed since its last start.
    pub(crate) fn reload_node_config(&mut self, experiment: &Experiment, process: ProcessId) {
        let Some(id) = self.node_of(process) else { return };
        if self.world.state(process) != ProcessState::Booting {
            return;
        }
        let was_reconfigured = self.reconfigured_nodes.remove(&id);
        if !was_reconfigured {
            return;
        }

        // Replace the server with one that has the new settings and the old disk.
        let node = experiment.cluster.nodes.iter().find(|node| node.id == id);
        if let Some(node) = node
            && let Ok(Member::Server(mut server)) = Member::for_node(experiment, node)
            && let Some(Member::Server(old)) = self.world.machine(process)
        {
            *server.disk_mut() = old.disk().clone();
            self.world.replace_machine(process, Member::Server(server));
        }
    }
}
