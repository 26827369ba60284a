//! Finds the records of aborted transactions in a broker's segment files, from the batches and markers alone.

use crate::disk::MemoryDisk;
use crate::log::LOG_SUFFIX;
use crate::node::TopicPartition;
use crate::ordered::{BTreeMap, BTreeSet};
use crate::record::{Batches, ControlRecordType};
use crate::server::Server;

/// The offsets in the server's replica that an ABORT marker hides from read_committed consumers.
pub(super) fn aborted_offsets(server: &Server<MemoryDisk>, partition: &TopicPartition) -> BTreeSet<i64> {
    let TopicPartition { topic, partition } = partition;
    let disk = server.disk();
    let log_dirs = server.config().log_dirs.iter();
    let files = log_dirs.flat_map(|dir| disk.lengths_in(&format!("{dir}/{topic}-{partition}"), LOG_SUFFIX));
    let batches = files.flat_map(|(path, len)| Batches::new(disk.peek(path, 0, len)).flatten());

    // The offsets of each producer's open transaction, by its producer id.
    let mut open: BTreeMap<i64, Vec<i64>> = BTreeMap::new();
    let mut aborted = BTreeSet::new();
    for batch in batches.filter(|batch| batch.is_transactional()) {
        if !batch.is_control_batch() {
            open.entry(batch.producer_id())
                .or_default()
                .extend(batch.base_offset()..batch.next_offset());
            continue;
        }

        let ended = open.remove(&batch.producer_id()).unwrap_or_default();
        let mut markers = batch.records().into_iter().flatten().flatten();
        if markers.any(|marker| ControlRecordType::of(&marker) == Some(ControlRecordType::Abort)) {
            aborted.extend(ended);
        }
    }
    aborted
}
