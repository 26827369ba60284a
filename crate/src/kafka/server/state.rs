//! Read-only snapshots of a server for display. They are computed on demand and not cached.

use crate::kafka::broker::Broker;
use crate::kafka::broker::lifecycle::BrokerState;
use crate::kafka::broker::replica::Partition;
use crate::kafka::log::{EpochEntry, Log};
use crate::kafka::metadata::{MetadataImage, PartitionRegistration, TopicImage};
use crate::kafka::raft::Quorum;
use crate::protocol::disk::Disk;
use crate::protocol::record::{Batch, Batches};

/// The whole server at one instant.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub struct ServerState {
    pub node_id: i32,
    /// Registered, unfenced and listening.
    pub serving: bool,
    /// −1 until registered.
    pub broker_epoch: i64,
    /// The end offset and the high watermark of the metadata log.
    pub metadata_end_offset: i64,
    pub metadata_committed: i64,
    /// Sorted by name.
    pub topics: Vec<TopicState>,
}

#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub struct TopicState {
    pub name: String,
    pub topic_id: [u8; 16],
    /// Sorted by partition index.
    pub partitions: Vec<PartitionState>,
}

#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub struct PartitionState {
    pub partition: i32,
    /// −1 while there is none.
    pub leader: i32,
    pub leader_epoch: i32,
    pub replicas: Vec<i32>,
    pub in_sync_replicas: Vec<i32>,
    pub log_start_offset: i64,
    pub high_watermark: i64,
    pub log_end_offset: i64,
    /// Oldest first; the last one is active.
    pub segments: Vec<SegmentState>,
}

#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub struct SegmentState {
    pub base_offset: i64,
    pub size: u64,
    pub batches: Vec<BatchState>,
}

/// The position and header fields of one batch in a segment.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub struct BatchState {
    pub position: u64,
    pub size: u32,
    pub base_offset: i64,
    pub last_offset: i64,
    pub leader_epoch: i32,
    pub base_timestamp: i64,
    pub max_timestamp: i64,
    /// −1 without idempotence.
    pub producer_id: i64,
    pub producer_epoch: i16,
    pub base_sequence: i32,
}

/// A node's metadata for a partition and the bounds of its local log. Cheap to compute, because the UI reads it for
/// every frame.
#[derive(Debug, Clone, Copy)]
pub struct LocalPartitionState<'a> {
    /// The partition's metadata on this node.
    pub registration: &'a PartitionRegistration,
    /// The offset up to which this node has applied the metadata log.
    pub metadata_offset: i64,
    /// The start offset of each leader epoch.
    pub epochs: &'a [EpochEntry],
    pub log_start_offset: i64,
    pub high_watermark: i64,
    pub log_end_offset: i64,
    /// The base offset of the active segment; `None` if the node has no log of the partition.
    pub active_segment: Option<i64>,
}

impl LocalPartitionState<'_> {
    pub(super) fn of<'a>(broker: &'a Broker, topic: &str, partition: i32) -> Option<LocalPartitionState<'a>> {
        let topic = broker.metadata.image.topic(topic)?;
        let registration = topic.partitions.get(&partition)?;
        let replica = broker.replicas.partition((topic.id, partition)).ok();
        let log = replica.map(|partition| &partition.log);
        Some(LocalPartitionState {
            registration,
            metadata_offset: broker.metadata.image.end_offset,
            epochs: log.map_or(&[][..], |log| log.leader_epochs().entries()),
            log_start_offset: log.map_or(0, Log::log_start_offset),
            high_watermark: replica.map_or(0, Partition::high_watermark),
            log_end_offset: log.map_or(0, Log::log_end_offset),
            active_segment: log.and_then(|log| log.segment_base_offsets().next_back()),
        })
    }
}

impl ServerState {
    /// A node that is not running.
    pub(super) fn down(node_id: i32) -> ServerState {
        ServerState {
            node_id,
            serving: false,
            broker_epoch: -1,
            metadata_end_offset: 0,
            metadata_committed: 0,
            topics: Vec::new(),
        }
    }

    /// `image` is the broker's metadata, or the controller's on a controller-only node.
    pub(super) fn of(
        disk: &dyn Disk,
        node_id: i32,
        image: &MetadataImage,
        broker: Option<&Broker>,
        quorum: &Quorum,
    ) -> ServerState {
        ServerState {
            node_id,
            serving: broker.is_none_or(|broker| broker.lifecycle.stage == BrokerState::Serving),
            broker_epoch: broker.map_or(-1, |broker| broker.lifecycle.broker_epoch),
            metadata_end_offset: quorum.end_offset(),
            metadata_committed: quorum.high_watermark(),
            topics: image
                .topics_by_name()
                .map(|topic| TopicState::of(disk, broker, topic))
                .collect(),
        }
    }
}

impl TopicState {
    fn of(disk: &dyn Disk, broker: Option<&Broker>, topic: &TopicImage) -> TopicState {
        let partitions = topic.partitions.iter().map(|(index, registration)| {
            let replica = broker.and_then(|broker| broker.replicas.partition((topic.id, *index)).ok());
            let log = replica.map(|partition| &partition.log);
            PartitionState {
                partition: *index,
                leader: registration.leader,
                leader_epoch: registration.leader_epoch,
                replicas: registration.replicas.clone(),
                in_sync_replicas: registration.isr.clone(),
                log_start_offset: log.map_or(0, Log::log_start_offset),
                high_watermark: replica.map_or(0, Partition::high_watermark),
                log_end_offset: log.map_or(0, Log::log_end_offset),
                segments: log.map(|log| segments(disk, log)).unwrap_or_default(),
            }
        });
        TopicState { name: topic.name.clone(), topic_id: topic.id.0, partitions: partitions.collect() }
    }
}

/// The batches of each segment. Unreadable data is omitted, since the result is only for display.
fn segments(disk: &dyn Disk, log: &Log) -> Vec<SegmentState> {
    let bases = log.segment_base_offsets();
    let segment = |base_offset: i64| {
        let from = base_offset.max(log.log_start_offset());
        let read = log
            .read_at_least_one_batch(disk, from, u64::MAX, log.log_end_offset())
            .ok();
        // A read at a segment that compaction has emptied returns the next segment.
        let read = read.filter(|read| read.fetch_offset.segment_base_offset == base_offset);
        let size = read.as_ref().map_or(0, |read| read.size);
        let records = read
            .and_then(|read| read.records?.to_bytes().ok())
            .unwrap_or_default();

        let mut position = 0;
        let batches = Batches::new(records).map_while(Result::ok).map(|batch| {
            let state = BatchState::of(&batch, position);
            position += batch.size_in_bytes();
            state
        });
        SegmentState { base_offset, batches: batches.collect(), size }
    };
    bases.map(segment).collect()
}

impl BatchState {
    fn of<T: AsRef<[u8]>>(batch: &Batch<T>, position: u64) -> BatchState {
        BatchState {
            position,
            size: u32::try_from(batch.size_in_bytes()).unwrap_or(u32::MAX),
            base_offset: batch.base_offset(),
            last_offset: batch.last_offset(),
            leader_epoch: batch.partition_leader_epoch(),
            base_timestamp: batch.base_timestamp(),
            max_timestamp: batch.max_timestamp(),
            producer_id: batch.producer_id(),
            producer_epoch: batch.producer_epoch(),
            base_sequence: batch.base_sequence(),
        }
    }
}
