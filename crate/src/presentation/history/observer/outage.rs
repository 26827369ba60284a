//! Which fault keeps a client from the broker that it needs. Each result is a clause of a reason.

use super::Observer;
use super::logs::Metadata;
use crate::basics::message::{Message, message};
use crate::kafka::coordinator::partition_for;
use crate::presentation::history::accumulated::Sender;
use crate::presentation::history::state::servers;
use crate::presentation::history::status::Status;
use crate::protocol::config::broker_key;
use crate::protocol::node::TopicPartition;
use crate::simulator::experiment::Role;
use crate::simulator::sim::ProcessId;

/// Why a broker does not respond to a process.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Outage {
    Down,
    Starting,
    Paused,
    Unreachable,
}

impl Outage {
    pub(crate) fn message(self) -> Message {
        match self {
            Outage::Down => message!("outage-down"),
            Outage::Starting => message!("outage-starting"),
            Outage::Paused => message!("outage-paused"),
            Outage::Unreachable => message!("outage-unreachable"),
        }
    }
}

impl Observer<'_> {
    /// The newest metadata of a partition, if it exists.
    pub(super) fn metadata(&self, partition: &TopicPartition) -> Option<Metadata> {
        Metadata::read(self.snapshot.lab, self.history, partition)
    }

    /// The outage of a broker as `peer` sees it. A native broker, whose state is unknown, has none.
    pub(super) fn outage(&self, node: i32, peer: ProcessId) -> Option<Outage> {
        let lab = self.snapshot.lab;
        let process = *lab.servers().get(&node)?;
        lab.world().machine(process)?.as_server()?;

        let is_cut_off = self.history.is_cut(process, peer);
        match self.node_status(node)? {
            Status::Running => is_cut_off.then_some(Outage::Unreachable),
            Status::Starting => Some(Outage::Starting),
            Status::Paused => Some(Outage::Paused),
            _ => Some(Outage::Down),
        }
    }

    fn client_outage(&self, node: i32, sender: Sender) -> Option<Outage> {
        let process = match sender {
            Sender::Client(client) => *self.snapshot.lab.clients().get(client)?,
            Sender::ToolProducer(process) | Sender::ToolConsumer(process) | Sender::Real(process, _) => process,
            Sender::EarlierTool | Sender::EarlierConsumer(_) => return None,
        };
        self.outage(node, process)
    }

    /// Why a client can reach no broker at all.
    pub(super) fn why_no_broker(&self, sender: Sender) -> Option<Message> {
        let nodes = &self.snapshot.lab.experiment().cluster.nodes;
        let mut clauses = Vec::new();
        let mut are_all_down = true;
        for node in nodes.iter().filter(|node| node.roles.contains(&Role::Broker)) {
            let outage = self.client_outage(node.id, sender)?;
            are_all_down &= outage == Outage::Down;
            clauses.push(message!("outage-broker", node = node.id, state = outage.message()));
        }
        Some(if are_all_down { message!("outage-no-broker") } else { Message::list(clauses) })
    }

    /// Why a client can neither read nor write a partition.
    pub(crate) fn why_unavailable(&self, sender: Sender, partition: &TopicPartition) -> Option<Message> {
        let Metadata { leadership, replicas, .. } = self.metadata(partition)?;
        if let Some(node) = leadership.leader {
            return Some(message!("outage-leader", node, state = self.client_outage(node, sender)?.message()));
        }

        let is_down = |node: &i32| self.client_outage(*node, sender) == Some(Outage::Down);
        Some(if replicas.iter().all(is_down) { message!("outage-no-replica") } else { message!("outage-no-leader") })
    }

    /// Why a consumer cannot reach the coordinator of its group.
    pub(super) fn why_no_coordinator(&self, sender: Sender, group: &str) -> Option<Message> {
        let (_, server) = servers(self.snapshot.lab).next()?;
        let partition_count = server
            .config()
            .get(broker_key!("offsets.topic.num.partitions" as i32));
        let partition = partition_for(group, partition_count);
        let metadata = self.metadata(&TopicPartition { topic: "__consumer_offsets".to_owned(), partition })?;

        let Some(node) = metadata.leadership.leader else { return Some(message!("outage-no-coordinator")) };
        Some(message!("outage-coordinator", node, state = self.client_outage(node, sender)?.message()))
    }
}
