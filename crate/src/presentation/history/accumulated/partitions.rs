//! The history of each partition: its leaders, its replicas, and which send is at which offset. It is built from the
//! [`Note`]s in which brokers report their changes. `appends.rs` applies the notes about appended batches.

use std::sync::Arc;

use super::append_times::AppendTimes;
use super::meter::Meter;
use super::offset_set::OffsetSet;
use super::{History, ReplicaHistory, SequenceRejection, TrackedSend};
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::status::RecordStatus;
use crate::protocol::node::{Note, TopicPartition};

#[derive(Debug, Clone, Default)]
pub(crate) struct PartitionHistory {
    /// The leader and the ISR according to the controller, from the newest metadata that any broker has applied.
    pub leadership: Option<Leadership>,
    /// The offset in the metadata log up to which that broker had read, or `i64::MAX` if it is unknown. If newer
    /// metadata lacks the partition, the partition has been deleted.
    pub metadata_offset: i64,
    /// The broker that last made the become-leader transition. Unlike `leadership`, this keeps naming a broker while
    /// the partition has no leader.
    pub last_leader: Option<LastLeader>,
    /// The log end offset of `last_leader`, as of its election or its last append.
    pub end: i64,
    /// Whether any replica has been compacted.
    pub is_compacted: bool,
    /// The last batch that a leader did not append because of its sequence number.
    pub rejection: Option<SequenceRejection>,
    /// The number and rate of the records that leaders have appended, without transaction markers.
    pub meter: Meter,
    pub append_times: AppendTimes,
    /// The replica on each node.
    pub replicas: BTreeMap<i32, ReplicaHistory>,
    /// The offsets of transaction markers and of evicted sends, by the epoch of the leader that wrote them.
    pub offsets_by_epoch: BTreeMap<i32, EpochOffsets>,
    /// The sends in each batch that a leader has appended, in offset order.
    pub(super) send_ids_by_batch: BTreeMap<BatchKey, Arc<[usize]>>,
}

/// Identifies an appended batch. The offset alone does not, because a new leader can overwrite a truncated offset.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct BatchKey {
    pub leader_epoch: i32,
    pub base_offset: i64,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Leadership {
    pub leader: Option<i32>,
    pub leader_epoch: i32,
    pub partition_epoch: i32,
    pub isr: Vec<i32>,
    pub elr: Vec<i32>,
}

impl Leadership {
    /// The leadership that a [`Note::PartitionChanged`] reports. Any other note has none.
    pub(crate) fn of(note: &Note) -> Option<Self> {
        match note {
            Note::PartitionChanged {
                leader,
                leader_epoch,
                partition_epoch,
                in_sync_replicas,
                eligible_leader_replicas,
                ..
            } => Some(Self {
                leader: (*leader >= 0).then_some(*leader),
                leader_epoch: *leader_epoch,
                partition_epoch: *partition_epoch,
                isr: in_sync_replicas.clone(),
                elr: eligible_leader_replicas.clone(),
            }),
            _ => None,
        }
    }
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct LastLeader {
    pub node: i32,
    pub epoch: i32,
    /// Whether the node has had a power cut or lost its disk since it became the leader.
    pub has_lost_data: bool,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct EpochOffsets {
    /// The offsets of transaction markers.
    pub markers: OffsetSet,
    pub evicted: EvictedOffsets,
}

/// A long run evicts its old sends to bound its memory, and keeps only these offsets of them (see `eviction.rs`).
#[derive(Debug, Clone, Default)]
pub(crate) struct EvictedOffsets {
    pub acknowledged: OffsetSet,
    pub acknowledged_with_acks_all: OffsetSet,
    /// The offsets of a send's second and later copies.
    pub duplicates: OffsetSet,
}

impl PartitionHistory {
    /// The log start offset of the last leader.
    pub(super) fn log_start(&self) -> Option<i64> {
        Some(self.replicas.get(&self.last_leader?.node)?.start)
    }

    /// The id of the send that the leader of this epoch wrote at this offset.
    pub(crate) fn send_at(&self, leader_epoch: i32, offset: i64) -> Option<usize> {
        let key = |base_offset| BatchKey { leader_epoch, base_offset };
        let (batch, send_ids) = self
            .send_ids_by_batch
            .range(key(0)..=key(offset.max(0)))
            .next_back()?;
        send_ids
            .get(usize::try_from(offset - batch.base_offset).ok()?)
            .copied()
    }

    /// The status of a record whose send has been evicted: [`RecordStatus::Duplicate`], or none.
    pub(crate) fn older_send_status(&self, leader_epoch: i32, offset: i64) -> Option<RecordStatus> {
        let evicted = &self.offsets_by_epoch.get(&leader_epoch)?.evicted;
        evicted.duplicates.contains(offset).then_some(RecordStatus::Duplicate)
    }

    /// Applies a note of the broker `node` about its replica. A new replica is added, so that it is listed even before
    /// its first append.
    fn apply_replica_note(&mut self, node: i32, note: &Note) {
        let replica = self.replicas.entry(node).or_default();
        match note {
            Note::BecameLeader { leader_epoch, .. } => {
                replica.acts_as_leader = true;
                if self.last_leader.is_none_or(|last| last.epoch < *leader_epoch) {
                    self.last_leader = Some(LastLeader { node, epoch: *leader_epoch, has_lost_data: false });
                    self.end = replica.end;
                }
            }
            Note::BecameFollower { .. } => replica.acts_as_leader = false,
            Note::LogStart { offset, .. } => {
                replica.start = *offset;
                replica.set_end(replica.end.max(*offset));
                if let Some(leader_log_start) = self.log_start() {
                    self.append_times.discard_before(leader_log_start);
                }
            }
            Note::LogLoaded { log_start, log_end, truncated, .. } => {
                replica.start = *log_start;
                replica.truncated_bytes = *truncated;
                replica.acts_as_leader = false;
                replica.set_end(*log_end);
            }
            Note::Truncated { from, log_end, .. } => {
                replica.is_truncated |= log_end < from;
                replica.set_end(*log_end);
            }
            Note::HighWatermark { offset, .. } => replica.high_watermark = *offset,
            _ => {}
        }
    }
}

impl History {
    /// The id of the send that the leader of this epoch wrote at this offset.
    pub(crate) fn send_at(&self, partition: &TopicPartition, leader_epoch: i32, offset: i64) -> Option<usize> {
        self.partitions.get(partition)?.send_at(leader_epoch, offset)
    }

    /// The send that a replica has or has had at an offset, unless that send has been evicted.
    pub(crate) fn send_in_replica(&self, partition: &TopicPartition, node: i32, offset: i64) -> Option<&TrackedSend> {
        let partition_history = self.partitions.get(partition)?;
        let leader_epoch = partition_history.replicas.get(&node)?.epoch_at(offset)?;
        self.sends.get(partition_history.send_at(leader_epoch, offset)?)
    }

    /// Applies a note of the broker `node` about a topic, a partition or a replica.
    pub(super) fn apply_partition_note(&mut self, node: i32, note: &Note) {
        match note {
            Note::MetadataCommitted { offset } => _ = self.metadata_offsets.insert(node, *offset),
            Note::TopicCreated { topic, .. } => self.apply_topic_created(node, topic),
            Note::PartitionChanged { partition, partition_epoch, .. } => {
                let Some(partition_history) = user_partition(&mut self.partitions, partition) else { return };
                // Every broker reports the same change, so only a higher partition epoch is new.
                let known = partition_history.leadership.as_ref();
                if known.is_none_or(|known| known.partition_epoch < *partition_epoch) {
                    partition_history.metadata_offset = self.metadata_offsets.get(&node).copied().unwrap_or(i64::MAX);
                    partition_history.leadership = Leadership::of(note);
                }
            }
            Note::LogCreated { partition } => {
                if let Some(partition_history) = self.partitions.get_mut(partition)
                    && let Some(replica) = partition_history.replicas.get_mut(&node)
                {
                    *replica = ReplicaHistory::default();
                }
            }
            Note::CleaningStarted { partition, .. } => {
                if let Some(partition_history) = self.partitions.get_mut(partition) {
                    partition_history.is_compacted = true;
                }
            }
            Note::BecameLeader { partition, .. }
            | Note::BecameFollower { partition, .. }
            | Note::LogStart { partition, .. }
            | Note::LogLoaded { partition, .. }
            | Note::Truncated { partition, .. }
            | Note::HighWatermark { partition, .. } => {
                if let Some(partition_history) = user_partition(&mut self.partitions, partition) {
                    partition_history.apply_replica_note(node, note);
                }
            }
            _ => {}
        }
    }

    /// Applies a broker's report that a topic was created. Every broker reports it once, so a second report from the
    /// same broker means that the topic was deleted and created again. The old topic's history is then forgotten.
    fn apply_topic_created(&mut self, node: i32, topic: &str) {
        let reporters = self.topic_creation_reporters.entry(topic.to_owned()).or_default();
        let is_recreated = reporters.contains(&node);
        if is_recreated {
            reporters.clear();
        }
        reporters.push(node);

        if is_recreated {
            self.forget_topic(topic);
        }
    }

    fn forget_topic(&mut self, topic: &str) {
        self.partitions.retain(|partition, _| partition.topic != topic);
        self.sends.apply_topic_recreated(topic);
        self.shares.partitions.retain(|share| share.partition.topic != topic);
        for processed in self.processed_by_group.values_mut() {
            processed.retain(|partition, _| partition.topic != topic);
        }
        for client in self.clients.iter_mut().chain(self.undeclared_clients.values_mut()) {
            client.records.forget_offsets(topic);
        }
    }
}

/// The history of a partition, which is created if it is missing. An internal topic has none.
pub(super) fn user_partition<'a>(
    partitions: &'a mut BTreeMap<TopicPartition, PartitionHistory>,
    partition: &TopicPartition,
) -> Option<&'a mut PartitionHistory> {
    is_user_topic(&partition.topic).then(|| partitions.entry(partition.clone()).or_default())
}

/// Whether a topic is not an internal one, such as `__consumer_offsets`.
pub(crate) fn is_user_topic(topic: &str) -> bool {
    !topic.starts_with("__")
}
