//! Finds the records of aborted transactions in a broker's segment files, from the batches and markers alone.

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::log::LOG_SUFFIX;
use crate::kafka::server::Server;
use crate::protocol::disk::MemoryDisk;
use crate::protocol::node::TopicPartition;
use crate::protocol::record::{Batches, ControlRecordType};

/// The offsets that an ABORT marker hides from read_committed consumers, if the server leads the partition.
pub(super) fn aborted_offsets(server: &Server<MemoryDisk>, partition: &TopicPartition) -> Option<BTreeSet<i64>> {
    let log = &server.led_partition(&partition.topic, partition.partition)?.log;
    let disk = server.disk();
    let files = disk.lengths_in(log.directory(), LOG_SUFFIX).into_iter();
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
    Some(aborted)
}
