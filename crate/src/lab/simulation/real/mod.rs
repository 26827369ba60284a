//! A lab whose nodes are native processes instead of simulated ones. Its clients, console and faults remain simulated.
//! The host, which is the program that embeds the lab, starts those processes and owns their sockets.
//!
//! Each node's place in the simulated network is taken by a [`Relay`], and the nodes reach each other directly. The
//! host's inputs are in no journal, so such a run cannot be replayed.

mod relay;
mod status;

use std::panic::RefUnwindSafe;
use std::sync::Arc;

use bytes::Bytes;
use serde::Deserialize;

pub(super) use self::relay::Relay;
pub(crate) use self::relay::{RealEffect, RealInput};
use super::checks::NODES_MAX;
use super::scenario::Scenario;
use super::{FIXED_NODE_KEYS, Lab};
use crate::basics::message::{Message, message};
use crate::protocol::disk::{Disk, DiskError, MemoryDisk};
use crate::protocol::node::{CallId, Command, ConsoleOutput, Instant, Reply};
use crate::simulator::experiment::{
    BadConfig, CONTROL_TOKEN, Experiment, FaultKind, Role, RunMode, ServerNode, StopMode, simulated_address,
};
use crate::simulator::script::Party;
use crate::simulator::sim::{Change, Fault, FrameAction, ProcessId, Stepped};

/// A file of a node's log directory that has changed since the host last listed it.
#[derive(Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct ChangedFile {
    node: i32,
    path: String,
    /// The file's size, or `None` if it has been deleted.
    size: Option<u64>,
    /// The beginning of the file. The rest is zeros.
    #[cfg_attr(target_arch = "wasm32", tsify(type = "Uint8Array"))]
    bytes: Bytes,
}

/// The host's function that lists the changed files. Its bounds let [`Lab`] keep the same auto traits.
pub(crate) type ReadChangedFiles = Arc<dyn Fn() -> Vec<ChangedFile> + Send + Sync + RefUnwindSafe>;

impl ChangedFile {
    fn copy_to(&self, disk: &mut MemoryDisk) -> Result<(), DiskError> {
        let Some(size) = self.size else { return disk.remove(&self.path) };
        disk.replace(&self.path, &self.bytes)?;
        let file = disk.open_existing(&self.path)?;
        disk.set_len(file, size)?;
        disk.close(file);
        Ok(())
    }
}

/// Why the experiment's nodes cannot be native processes, or `None` if they can.
pub(crate) fn why_not_native(experiment: &Experiment) -> Option<Message> {
    if let Some(left) = experiment.left_out.iter().find(|left| left.place == RunMode::Real) {
        let reason = Message::translated(left.reason.en.clone(), left.reason.zh.clone());
        return Some(message!("real-left-out", reason));
    }
    if !experiment.cluster.rules_off.is_empty() {
        return Some(message!("real-rules-off"));
    }
    let mut keys = experiment.cluster.nodes.iter().flat_map(|node| node.config.keys());
    if let Some(key) = keys.find(|key| FIXED_NODE_KEYS.contains(&key.as_str())) {
        return Some(message!("real-fixed-key", key));
    }

    let mut faults = experiment.faults.iter().zip(1..);
    faults.find_map(|(fault, number)| fault_obstacle(&fault.what, number))
}

/// Why the experiment's fault with this number cannot affect native processes.
fn fault_obstacle(fault: &FaultKind, number: usize) -> Option<Message> {
    match fault {
        FaultKind::Down { how: StopMode::Kill { .. } | StopMode::Shutdown, .. } => None,
        FaultKind::Down { .. } | FaultKind::LogDir { .. } => Some(message!("real-disk-fault", number)),
        FaultKind::CutLink { between: [Party::Node(_), Party::Node(_)], .. } => {
            Some(message!("real-fault-between-nodes", number))
        }
        FaultKind::Frame(fault) if matches!(fault.client, Party::Node(_)) => {
            Some(message!("real-fault-between-nodes", number))
        }
        FaultKind::Frame(fault) if matches!(fault.action, FrameAction::Error(_)) => {
            Some(message!("real-injected-error", number))
        }
        FaultKind::Pause { .. } | FaultKind::CutLink { .. } | FaultKind::Frame(_) | FaultKind::KillClient { .. } => {
            None
        }
    }
}

/// Every address that a node may advertise, including those of the brokers that a command can add.
pub(crate) fn node_addresses(experiment: &Experiment) -> Vec<String> {
    let mut nodes = experiment.cluster.nodes.clone();
    let highest = nodes.iter().map(|node| node.id).max().unwrap_or(0);
    let addable = NODES_MAX.saturating_sub(nodes.len());
    // The ids after `highest`. `skip` avoids the overflow of `highest + 1`.
    for id in (highest..=i32::MAX).skip(1).take(addable) {
        nodes.push(ServerNode { id, roles: vec![Role::Broker], config: Default::default() });
    }

    let mut addresses = Vec::new();
    for node in &nodes {
        for role in &node.roles {
            addresses.push(simulated_address(node, *role).to_string());
        }
    }
    addresses
}

#[derive(Clone)]
pub(super) struct RealNodes {
    read_changed_files: ReadChangedFiles,
    /// The effects that the host has not taken yet, each with its node id.
    effects: Vec<(i32, RealEffect)>,
}

impl RealNodes {
    /// Collects the effects for the host, and updates the copies of the nodes' files. Call this after each event,
    /// before the console gets it.
    pub(crate) fn follow(&mut self, scenario: &mut Scenario, stepped: &Stepped) {
        for (node, process) in scenario.cluster.servers().clone() {
            let effect = process_effect(scenario, node, process, stepped.change);
            let Some(relay) = scenario.cluster.relay_mut(node) else { continue };
            relay.effects.extend(effect);
            self.effects
                .extend(relay.effects.drain(..).map(|effect| (node, effect)));
        }

        // Console commands may read the nodes' files, so the copies must be current when a command starts. That happens
        // only when a line is entered, which is a control, or when the previous command has exited.
        let is_exit = |(_, _, reply): &(_, _, Reply)| matches!(reply, Reply::Console(ConsoleOutput::Exit(_)));
        if stepped.change == Some(Change::Woke(CONTROL_TOKEN)) || stepped.replies.iter().any(is_exit) {
            for file in (self.read_changed_files)() {
                if let Some(relay) = scenario.cluster.relay_mut(file.node) {
                    // The copy is on a disk without a capacity or faults, so the result is ignored.
                    _ = file.copy_to(relay.server.disk_mut());
                }
            }
        }
    }
}

/// The effect that repeats on a node's native process what `change` has done to its relay. For example, a killed relay
/// gives SIGKILL.
fn process_effect(scenario: &Scenario, node: i32, process: ProcessId, change: Option<Change>) -> Option<RealEffect> {
    match change? {
        Change::Booted(booted) if booted == process => {
            let experiment = scenario.experiment();
            let node = experiment.cluster.nodes.iter().find(|known| known.id == node)?;
            let listeners = scenario.cluster.world.machine(process)?.as_relay()?.listeners();
            let features = experiment.cluster.features.iter();
            Some(RealEffect::Start {
                properties: node.properties(experiment, simulated_address),
                features: features.map(|(name, level)| format!("{name}={level}")).collect(),
                listeners: listeners
                    .map(|(name, address)| (name.clone(), address.to_string()))
                    .collect(),
            })
        }
        Change::Fault(fault) if fault.process() == Some(process) => {
            let signal = match fault {
                Fault::Kill(_) => "SIGKILL",
                // `Die` only pauses the process at first. A `Kill` follows later.
                Fault::Pause(_) | Fault::Die { .. } => "SIGSTOP",
                Fault::Resume(_) => "SIGCONT",
                _ => return None,
            };
            Some(RealEffect::Signal { signal })
        }
        _ => None,
    }
}

impl Lab {
    /// Creates a lab whose nodes are native processes. `epoch_ms` is the host's clock, which the nodes have too.
    pub(crate) fn with_real_nodes(
        experiment: Arc<Experiment>,
        seed: Option<u64>,
        epoch_ms: i64,
        read_changed_files: ReadChangedFiles,
    ) -> Result<Lab, BadConfig> {
        let mut lab = Lab::starting_at(experiment, seed, epoch_ms)?;
        lab.scenario.cluster.use_relays();
        lab.real = Some(RealNodes { read_changed_files, effects: Vec::new() });
        Ok(lab)
    }

    /// Takes the effects for the host in their order, each with its node. It is `None` if the nodes are simulated.
    pub(crate) fn take_real_effects(&mut self) -> Option<Vec<(i32, RealEffect)>> {
        Some(std::mem::take(&mut self.real.as_mut()?.effects))
    }

    /// Queues an input at a node's relay, and schedules a command that makes the relay handle it.
    pub(crate) fn give_real_input(&mut self, at: Instant, node: i32, input: RealInput) -> Option<()> {
        let cluster = &mut self.scenario.cluster;
        cluster.relay_mut(node)?.inputs.push(input);
        cluster
            .world
            .command(at, *cluster.servers().get(&node)?, CallId::NONE, Command::Flush, None);
        Some(())
    }

    pub(crate) fn is_real_group_rebalancing(&self, group: &str) -> bool {
        self.scenario
            .cluster
            .real_group_state(group)
            .is_some_and(|state| state != "Stable")
    }
}
