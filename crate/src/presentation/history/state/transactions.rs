//! Transactions: the coordinator's state, and the markers in the logs.

use bytes::Bytes;
use serde::Serialize;

use super::{CoordinatorView, batches_from, coordinator, segments, servers};
use crate::basics::sorting::SharedSort;
use crate::lab::simulation::Lab;
use crate::protocol::config::broker_key;
use crate::protocol::node::TopicPartition;
use crate::protocol::record::{Batch, EndTransactionMarker};

/// A transactional id's state at its coordinator.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct TransactionView {
    pub id: String,
    pub coordinator: CoordinatorView,
    /// `Empty`, `Ongoing`, `PrepareCommit`, `PrepareAbort`, `CompleteCommit` or `CompleteAbort`.
    pub state: &'static str,
    pub producer_id: i64,
    pub producer_epoch: i16,
    pub timeout_ms: i32,
    /// The partitions of the open transaction. Once it is prepared, those that still need their marker.
    pub partitions: Vec<TopicPartition>,
}

/// A COMMIT or ABORT control record.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct MarkerView {
    pub offset: i64,
    pub committed: bool,
    pub producer_id: i64,
    pub producer_epoch: i16,
    pub leader_epoch: i32,
}

/// The transactional ids of all coordinators, sorted by id.
pub(crate) fn transactions(lab: &Lab) -> Vec<TransactionView> {
    let count_key = broker_key!("transaction.state.log.num.partitions" as i32);
    let mut views = Vec::new();
    for (node, server) in servers(lab) {
        views.extend(server.transactions().into_iter().filter_map(|snapshot| {
            Some(TransactionView {
                coordinator: coordinator(lab, node, &snapshot.transactional_id, "__transaction_state", count_key)?,
                id: snapshot.transactional_id,
                state: snapshot.state,
                producer_id: snapshot.producer_id,
                producer_epoch: snapshot.producer_epoch,
                timeout_ms: snapshot.timeout_ms,
                partitions: snapshot.partitions,
            })
        }));
    }
    views.shared_sort_by(|a, b| a.id.cmp(&b.id));
    views
}

/// The marker that the leader of this epoch wrote at an offset, from any replica that has it.
pub(in crate::presentation::history) fn marker_at(
    lab: &Lab,
    partition: &TopicPartition,
    offset: i64,
    leader_epoch: i32,
) -> Option<MarkerView> {
    servers(lab).find_map(|(_, server)| {
        let segments = segments(server, &partition.topic, partition.partition);
        let mut up_to_offset = batches_from(&segments, offset).take_while(|batch| batch.base_offset() <= offset);
        let batch = up_to_offset.find(|batch| batch.base_offset() == offset)?;
        marker(&batch).filter(|marker| marker.leader_epoch == leader_epoch)
    })
}

/// The marker in a batch, if that is a control batch with one.
fn marker(batch: &Batch<Bytes>) -> Option<MarkerView> {
    if !batch.is_control_batch() {
        return None;
    }

    Some(MarkerView {
        committed: EndTransactionMarker::of(batch)?.committed,
        offset: batch.base_offset(),
        producer_id: batch.producer_id(),
        producer_epoch: batch.producer_epoch(),
        leader_epoch: batch.partition_leader_epoch(),
    })
}
