//! Marks the topics that were created by a release with retention and compaction.
//!
//! Release 0.1.0 never deleted a record, so its topics must not lose data to the default `retention.ms` after an
//! upgrade. The marker is part of the topic id: its last four bytes are the CRC-32C of the first twelve. Kafka treats
//! the id as opaque and keeps it in its snapshots, and every broker knows it.

use crate::protocol::wire::Uuid;
use crc32c::crc32c;

pub(crate) fn with_cleanup_marker(Uuid(mut id): Uuid) -> Uuid {
    let (random, marker) = id.split_at_mut(12);
    marker.copy_from_slice(&crc32c(random).to_be_bytes());
    Uuid(id)
}

pub(crate) fn has_cleanup_marker(topic_id: Uuid) -> bool {
    with_cleanup_marker(topic_id) == topic_id
}
