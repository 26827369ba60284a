//! A read-only view of the transactions in one replica of a partition.

use crate::kafka::log::AbortedTxn;
use crate::protocol::disk::Disk;

use super::Server;

/// See [`Server::partition_transactions`].
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
#[non_exhaustive]
pub struct PartitionTransactions {
    /// The first offset that a read_committed consumer cannot read.
    pub last_stable_offset: i64,
    /// The open transactions, sorted by producer id.
    pub open: Vec<OpenTransaction>,
    /// The aborted transactions, in the order of their markers.
    pub aborted: Vec<AbortedTxn>,
}

/// A transaction that has records in a partition and no marker yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
#[non_exhaustive]
pub struct OpenTransaction {
    pub producer_id: i64,
    pub producer_epoch: i16,
    pub first_offset: i64,
}

impl<D: Disk> Server<D> {
    /// The transactions in this node's replica of a partition. Returns `None` if the node is down, has no replica, or
    /// cannot read its transaction index.
    pub fn partition_transactions(&self, topic: &str, partition: i32) -> Option<PartitionTransactions> {
        let broker = self.broker()?;
        let key = broker.metadata.partition_key(topic, partition).ok()?;
        let partition = broker.replicas.partition(key).ok()?;

        let log = &partition.log;
        let open = log.producers().iter().filter_map(|(producer_id, state)| {
            let first_offset = state.current_txn_first_offset?;
            Some(OpenTransaction { producer_id, producer_epoch: state.producer_epoch, first_offset })
        });
        Some(PartitionTransactions {
            last_stable_offset: partition.last_stable_offset(),
            open: open.collect(),
            aborted: log
                .aborted_transactions(&self.disk, log.log_start_offset(), log.log_end_offset())
                .ok()?,
        })
    }
}
