//! Reads the current groups, transactions, logs and database from a [`Lab`], which is the whole simulation. Nothing
//! here needs past events.

mod database;
mod groups;
mod segments;
mod transactions;

pub use database::RowView;
pub(crate) use database::{committed_rows, uncommitted_rows};
pub(crate) use groups::groups;
pub use groups::{GroupView, MemberView, OffsetView};
pub(crate) use segments::{batches_from, segments};
pub(super) use transactions::marker_at;
pub(crate) use transactions::transactions;
pub(crate) use transactions::{MarkerView, TransactionView};

use serde::Serialize;

use crate::kafka::coordinator::partition_for;
use crate::kafka::server::{LocalPartitionState, Server};
use crate::lab::simulation::Lab;
use crate::protocol::config::BrokerKey;
use crate::protocol::disk::MemoryDisk;
use crate::simulator::sim::{ProcessId, ProcessState};

/// The broker that coordinates a group or a transactional id.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct CoordinatorView {
    pub node: i32,
    /// The partition of `__consumer_offsets` or `__transaction_state` that stores the id.
    pub partition: i32,
    /// Whether the broker is running. If it is down or paused, the view has its last state until another takes over.
    pub running: bool,
}

/// Every server with its node id, including those that are down.
pub(crate) fn servers(lab: &Lab) -> impl Iterator<Item = (i32, &Server<MemoryDisk>)> {
    lab.servers()
        .iter()
        .filter_map(|(node, process)| Some((*node, lab.world().machine(*process)?.as_server()?)))
}

/// The server with this node id, even if it is down.
pub(super) fn server_of(lab: &Lab, node: i32) -> Option<&Server<MemoryDisk>> {
    lab.world().machine(*lab.servers().get(&node)?)?.as_server()
}

/// Whether a broker has the log of its replica open. The log is closed during a start and after a shutdown.
pub(super) fn is_log_loaded(replica: &LocalPartitionState<'_>) -> bool {
    replica.active_segment.is_some()
}

/// The node id and the state of the replica with the highest leader epoch, among those that consider themselves the
/// partition's leader.
pub(crate) fn latest_leader<'a>(lab: &'a Lab, topic: &str, partition: i32) -> Option<(i32, LocalPartitionState<'a>)> {
    servers(lab)
        .filter_map(|(node, server)| Some((node, server.partition_ends(topic, partition)?)))
        .filter(|(node, replica)| replica.registration.leader == *node)
        .max_by_key(|(_, replica)| replica.registration.leader_epoch)
}

/// Describes `node` as the coordinator of `id`, unless another broker has replaced it. `topic` is the coordinator's
/// internal topic, and `count_key` is the setting that has its number of partitions.
fn coordinator(lab: &Lab, node: i32, id: &str, topic: &str, count_key: BrokerKey<i32>) -> Option<CoordinatorView> {
    let partition = partition_for(id, server_of(lab, node)?.config().get(count_key));
    let process = *lab.servers().get(&node)?;
    let running = lab.world().state(process) == ProcessState::Running;
    let (leader, _) = latest_leader(lab, topic, partition)?;
    (leader == node).then_some(CoordinatorView { node, partition, running })
}

/// The index of a process among the experiment's clients, if it is one.
pub(crate) fn client_of(lab: &Lab, process: ProcessId) -> Option<usize> {
    lab.clients().iter().position(|client| *client == process)
}

/// The node id of a process, if it is a broker or a controller.
pub(crate) fn node_of(lab: &Lab, process: ProcessId) -> Option<i32> {
    lab.servers()
        .iter()
        .find(|(_, server)| **server == process)
        .map(|(node, _)| *node)
}
