//! Which fault keeps a client from the broker that it needs. Each result is a clause, such as "broker 1 is down", from
//! which `idle` and `stalled` make their sentences.

use super::Observer;
use super::logs::CommittedPartition;
use crate::basics::message::{Message, message};
use crate::kafka::coordinator::partition_for;
use crate::presentation::history::accumulated::ClientRef;
use crate::presentation::history::state::servers;
use crate::presentation::history::status::ProcessStatus;
use crate::protocol::config::broker_key;
use crate::protocol::node::TopicPartition;
use crate::simulator::experiment::Role;
use crate::simulator::sim::ProcessId;

/// Why a broker does not respond to a process.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Unavailability {
    Down,
    Starting,
    Paused,
    Unreachable,
}

impl Unavailability {
    pub(crate) fn message(self) -> Message {
        match self {
            Unavailability::Down => message!("outage-down"),
            Unavailability::Starting => message!("outage-starting"),
            Unavailability::Paused => message!("outage-paused"),
            Unavailability::Unreachable => message!("outage-unreachable"),
        }
    }
}

impl Observer<'_> {
    /// Why a broker does not respond to `peer`. Returns `None` if it does, or if it is a real process and not a
    /// simulated one, so that its state is unknown.
    pub(super) fn unavailability(&self, node: i32, peer: ProcessId) -> Option<Unavailability> {
        let lab = self.snapshot.lab;
        let process = *lab.servers().get(&node)?;
        lab.world().machine(process)?.as_server()?;

        let is_cut_off = self.history.is_cut(process, peer);
        match self.node_status(node)? {
            ProcessStatus::Running => is_cut_off.then_some(Unavailability::Unreachable),
            ProcessStatus::Starting => Some(Unavailability::Starting),
            ProcessStatus::Paused => Some(Unavailability::Paused),
            _ => Some(Unavailability::Down),
        }
    }

    fn unavailability_to_client(&self, node: i32, client_ref: ClientRef) -> Option<Unavailability> {
        let process = match client_ref {
            ClientRef::Declared(client) => *self.snapshot.lab.clients().get(client)?,
            ClientRef::ToolProducer(process) | ClientRef::ToolConsumer(process) | ClientRef::Real(process, _) => {
                process
            }
            ClientRef::EarlierProducer | ClientRef::EarlierConsumer(_) => return None,
        };
        self.unavailability(node, process)
    }

    /// Why a client can reach no broker at all.
    pub(super) fn why_no_broker(&self, client_ref: ClientRef) -> Option<Message> {
        let nodes = &self.snapshot.lab.experiment().cluster.nodes;
        let mut clauses = Vec::new();
        let mut are_all_down = true;
        for node in nodes.iter().filter(|node| node.roles.contains(&Role::Broker)) {
            // One available broker is enough, and ends the search with `None`.
            let unavailability = self.unavailability_to_client(node.id, client_ref)?;
            are_all_down &= unavailability == Unavailability::Down;
            clauses.push(message!("outage-broker", node = node.id, state = unavailability.message()));
        }
        Some(if are_all_down { message!("outage-no-broker") } else { Message::list(clauses) })
    }

    /// Why a client can neither read nor write a partition.
    pub(crate) fn why_unavailable(&self, client_ref: ClientRef, partition: &TopicPartition) -> Option<Message> {
        let CommittedPartition { leadership, replicas, .. } = self.metadata(partition)?;
        if let Some(node) = leadership.leader {
            let unavailability = self.unavailability_to_client(node, client_ref)?;
            return Some(message!("outage-leader", node, state = unavailability.message()));
        }

        let is_down = |node: &i32| self.unavailability_to_client(*node, client_ref) == Some(Unavailability::Down);
        Some(if replicas.iter().all(is_down) { message!("outage-no-replica") } else { message!("outage-no-leader") })
    }

    /// Why a consumer cannot reach the coordinator of its group.
    pub(super) fn why_no_coordinator(&self, client_ref: ClientRef, group: &str) -> Option<Message> {
        let (_, server) = servers(self.snapshot.lab).next()?;
        let partition_count = server
            .config()
            .get(broker_key!("offsets.topic.num.partitions" as i32));
        let partition = partition_for(group, partition_count);
        let metadata = self.metadata(&TopicPartition { topic: "__consumer_offsets".to_owned(), partition })?;

        let Some(node) = metadata.leadership.leader else { return Some(message!("outage-no-coordinator")) };
        let unavailability = self.unavailability_to_client(node, client_ref)?;
        Some(message!("outage-coordinator", node, state = unavailability.message()))
    }
}
