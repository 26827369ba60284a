//! The leaders of each partition, its replicas, and what leaders have appended, from the brokers' notes.
//!
//! A *send* is one call of a producer's `send` (see `sends`). A summarized history (see [`History`]) keeps only the
//! newest sends one by one. The others are "only counted", and their offsets are kept here, in [`EpochOffsets`].

use std::sync::Arc;

use super::append_times::AppendTimes;
use super::meter::Meter;
use super::offset_set::OffsetSet;
use super::sends::Sends;
use super::{Append, History, ReplicaHistory, SendState, SequenceRejection, TrackedSend, frame_read};
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::event_log::EventLog;
use crate::presentation::history::status::RecordStatus;
use crate::protocol::node::{Effect, EffectKind, Note, TopicPartition};
use crate::protocol::record::MARKER_BYTES;
use crate::protocol::wire::ApiKey;
use crate::simulator::sim::Event;

/// How many offsets at the end of each log a summarized history shows one by one.
pub(crate) const TAIL_OFFSETS: i64 = 32;

#[derive(Debug, Clone, Default)]
pub(crate) struct PartitionHistory {
    /// The newest leadership that a broker has applied.
    pub leadership: Option<Leadership>,
    /// How far the reporting broker had applied the metadata log when it reported `leadership`. If newer metadata lacks
    /// the partition, the partition has been deleted. It is `i64::MAX` if that offset is unknown.
    pub listed_at: i64,
    /// The broker that last took up the leadership. It stays here while the partition has no leader.
    pub last_leader: Option<LastLeader>,
    /// The end of the log after the last append by a leader.
    pub end: i64,
    /// Whether any replica has been compacted.
    pub is_compacted: bool,
    /// The last batch that a leader did not append because of its sequence number.
    pub rejection: Option<SequenceRejection>,
    /// What leaders have appended, without transaction markers.
    pub meter: Meter,
    pub append_times: AppendTimes,
    /// The replica on each node.
    pub replicas: BTreeMap<i32, ReplicaHistory>,
    /// The markers and the older sends that were written in each leader epoch.
    pub offsets_by_epoch: BTreeMap<i32, EpochOffsets>,
    /// The ids of the sends in each batch that a leader appended, by leader epoch and base offset.
    pub(super) appends: BTreeMap<(i32, i64), Arc<[usize]>>,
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
    pub lost_data: bool,
}

/// The offsets of special records among those that the leader of one epoch has written.
#[derive(Debug, Clone, Default)]
pub(crate) struct EpochOffsets {
    /// The offsets of transaction markers.
    pub markers: OffsetSet,
    /// The acknowledged offsets. This set and the next two cover only the sends that are no longer kept one by one.
    pub acknowledged: OffsetSet,
    /// The offsets that were acknowledged with `acks=all`.
    pub acknowledged_by_all: OffsetSet,
    /// The offsets of a send's second and later copies.
    pub duplicates: OffsetSet,
}

impl PartitionHistory {
    /// The log start offset of the last leader.
    pub(super) fn log_start(&self) -> Option<i64> {
        Some(self.replicas.get(&self.last_leader?.node)?.start)
    }

    /// The send that the leader of this epoch wrote at this offset.
    pub(crate) fn send_at(&self, leader_epoch: i32, offset: i64) -> Option<usize> {
        let ((_, base_offset), batch_sends) = self
            .appends
            .range((leader_epoch, 0)..=(leader_epoch, offset.max(0)))
            .next_back()?;
        batch_sends.get(usize::try_from(offset - base_offset).ok()?).copied()
    }

    /// The label that the page puts on a record whose send is only counted. It can only be [`RecordStatus::Duplicate`].
    pub(crate) fn older_send_status(&self, leader_epoch: i32, offset: i64) -> Option<RecordStatus> {
        let is_duplicate = self.offsets_by_epoch.get(&leader_epoch)?.duplicates.contains(offset);
        is_duplicate.then_some(RecordStatus::Duplicate)
    }

    /// Records that a leader has appended a batch with these sends. `first` is the append of its first record.
    fn add_batch(&mut self, sends: &mut Sends, ids: Arc<[usize]>, first: Append) {
        for (offset, id) in (first.offset..).zip(ids.iter()) {
            sends.update(&[*id], |send| send.appends.push(Append { offset, ..first }));
        }
        self.appends.insert((first.leader_epoch, first.offset), ids);
    }

    /// Keeps the offsets of a send that is only counted from now on: that of its record if it was acknowledged, and
    /// those of its duplicates.
    pub(super) fn add_older(&mut self, send: &TrackedSend) {
        let leader = self.last_leader.and_then(|leader| self.replicas.get(&leader.node));
        let mut copies_in_log = send
            .appends
            .iter()
            .filter(|append| leader.is_some_and(|log| log.has_append(append)));

        // The first copy in the leader's log counts as the record, and the others as duplicates. If that log has no
        // copy, the send's last append counts as the record.
        let first = copies_in_log.next().or(send.appends.last());
        if send.state == SendState::Acknowledged
            && let Some(first) = first
        {
            let offsets = self.offsets_by_epoch.entry(first.leader_epoch).or_default();
            offsets.acknowledged.insert(first.offset);
            if send.acks_all {
                offsets.acknowledged_by_all.insert(first.offset);
            }
        }

        for copy in copies_in_log {
            let offsets = self.offsets_by_epoch.entry(copy.leader_epoch).or_default();
            offsets.duplicates.insert(copy.offset);
        }
    }
}

impl History {
    /// The send that a replica has or has had at an offset, unless it is only counted.
    pub(crate) fn send_in_replica(&self, partition: &TopicPartition, node: i32, offset: i64) -> Option<&TrackedSend> {
        let partition = self.partitions.get(partition)?;
        let leader_epoch = partition.replicas.get(&node)?.epoch_at(offset)?;
        self.sends.get(partition.send_at(leader_epoch, offset)?)
    }

    /// Records an append by a leader or a follower. `effect` is its note.
    pub(super) fn append(&mut self, node: i32, event: &Event, effect: &Effect, event_log: &EventLog) {
        let EffectKind::Note(Note::Appended { partition: name, base_offset, last_offset, leader_epoch, size }) =
            &effect.kind
        else {
            return;
        };
        let offsets = *base_offset..last_offset + 1;
        let count = offsets.end - offsets.start;
        let leader_epoch = *leader_epoch;
        let Some(partition) = user_partition(&mut self.partitions, name) else { return };

        let replica = partition.replicas.entry(node).or_default();
        replica.append(offsets.clone(), leader_epoch);
        let is_leader = partition
            .last_leader
            .is_some_and(|last| (last.node, last.epoch) == (node, leader_epoch));
        if is_leader {
            partition.end = offsets.end;
        }

        let send_ids = sends_of_append(&self.sends, name, count, event, effect, event_log);

        // Without a known request, a follower has copied the batch, or the leader has written a transaction marker or
        // the batch of a client whose sends are not tracked. Copies and markers do not count as produced.
        match send_ids {
            Some(send_ids) => {
                let first = Append { event: event.id.ordinal, offset: offsets.start, leader_epoch };
                partition.add_batch(&mut self.sends, send_ids, first);
            }
            None if !is_leader => return,
            None if *size == MARKER_BYTES && !is_caused_by_produce(event, effect, event_log) => {
                let epoch = partition.offsets_by_epoch.entry(leader_epoch).or_default();
                epoch.markers.insert(offsets.start);
                return;
            }
            None => {}
        }

        self.produced += count.unsigned_abs();
        partition.meter.add(event.at, count.unsigned_abs());
        if is_leader {
            partition.append_times.push(offsets.start, event.at);
        }
    }

    /// Applies a broker's note about a topic or a replica. The `Option` only lets `?` skip an untracked partition.
    pub(super) fn partition_note(&mut self, node: i32, note: &Note) -> Option<()> {
        match note {
            Note::MetadataCommitted { offset } => _ = self.metadata_ends.insert(node, *offset),
            Note::TopicCreated { topic, .. } => self.create_topic(node, topic),
            Note::PartitionChanged { partition: name, partition_epoch, .. } => {
                let partition = user_partition(&mut self.partitions, name)?;
                // Every broker reports the same change, so only a higher partition epoch is new.
                let known = partition.leadership.as_ref();
                if known.is_none_or(|known| known.partition_epoch < *partition_epoch) {
                    partition.listed_at = self.metadata_ends.get(&node).copied().unwrap_or(i64::MAX);
                    partition.leadership = Leadership::of(note);
                }
            }
            Note::BecameLeader { partition: name, leader_epoch, .. } => {
                let partition = user_partition(&mut self.partitions, name)?;
                let leaders_replica = partition.replicas.entry(node).or_default();
                leaders_replica.acts_as_leader = true;
                if partition.last_leader.is_none_or(|last| last.epoch < *leader_epoch) {
                    partition.last_leader = Some(LastLeader { node, epoch: *leader_epoch, lost_data: false });
                    partition.end = leaders_replica.end;
                }
            }
            Note::BecameFollower { partition, .. } => {
                // This also adds the replica, so that it is listed before its first append.
                self.replica_or_default(partition, node)?.acts_as_leader = false;
            }
            Note::LogCreated { partition } => {
                *self.partitions.get_mut(partition)?.replicas.get_mut(&node)? = ReplicaHistory::default();
            }
            Note::LogStart { partition, offset } => self.set_log_start(partition, node, *offset)?,
            Note::LogLoaded { partition, log_start, log_end, truncated } => {
                let replica = self.replica_or_default(partition, node)?;
                replica.start = *log_start;
                replica.truncated_bytes = *truncated;
                replica.acts_as_leader = false;
                replica.set_end(*log_end);
            }
            Note::CleaningStarted { partition, .. } => self.partitions.get_mut(partition)?.is_compacted = true,
            Note::Truncated { partition, from, log_end } => {
                let replica = self.replica_or_default(partition, node)?;
                replica.is_truncated |= log_end < from;
                replica.set_end(*log_end);
            }
            Note::HighWatermark { partition, offset } => {
                self.replica_or_default(partition, node)?.high_watermark = *offset
            }
            _ => {}
        }

        Some(())
    }

    /// Moves a replica's log start offset, and its end with it if necessary. The times of the appends that the last
    /// leader has deleted are dropped.
    fn set_log_start(&mut self, name: &TopicPartition, node: i32, offset: i64) -> Option<()> {
        let replica = self.replica_or_default(name, node)?;
        replica.start = offset;
        replica.set_end(replica.end.max(offset));

        let partition = self.partitions.get_mut(name)?;
        partition.append_times.discard_before(partition.log_start()?);
        Some(())
    }

    /// Handles a broker's report that a topic was created. Every broker reports it once, so a second report from the
    /// same broker means that the topic was deleted and created again. The old topic's history is then forgotten.
    fn create_topic(&mut self, node: i32, topic: &str) {
        let reporters = self.creations.entry(topic.to_owned()).or_default();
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
        self.partitions.retain(|name, _| name.topic != topic);
        self.sends.make_obsolete(topic);
        self.shares.partitions.retain(|share| share.partition.topic != topic);
        for processed in self.group_processed.values_mut() {
            processed.retain(|name, _| name.topic != topic);
        }
        for client in self.clients.iter_mut().chain(self.undeclared_clients.values_mut()) {
            client.records.forget_offsets(topic);
        }
    }

    /// The history of a replica, which is created if it is missing. An internal topic has none.
    fn replica_or_default(&mut self, partition: &TopicPartition, node: i32) -> Option<&mut ReplicaHistory> {
        let partition = user_partition(&mut self.partitions, partition)?;
        Some(partition.replicas.entry(node).or_default())
    }
}

/// The ids of the sends in an appended batch of `record_count` records. The batch is found through the Produce request
/// that has caused the append, so the result is `None` if no such request is known.
fn sends_of_append(
    sends: &Sends,
    partition: &TopicPartition,
    record_count: i64,
    event: &Event,
    effect: &Effect,
    event_log: &EventLog,
) -> Option<Arc<[usize]>> {
    let batch = causing_events(event, effect, event_log)
        .filter_map(|cause| frame_read(cause, event_log))
        .flat_map(|request| sends.batches_in(request))
        .find(|batch| batch.partition == *partition && batch.sends.len() as i64 == record_count)?;
    Some(batch.sends.as_slice().into())
}

/// The events in which the request of an append may have been read: the append's own event, and earlier ones if the
/// append had to wait.
fn causing_events<'a>(
    event: &'a Event,
    effect: &'a Effect,
    event_log: &'a EventLog,
) -> impl Iterator<Item = &'a Event> {
    let earlier = effect
        .because
        .earlier
        .iter()
        .filter_map(|id| event_log.event(id.ordinal));
    std::iter::once(event).chain(earlier)
}

/// Whether any of the events that have caused an append has received a Produce request.
fn is_caused_by_produce(event: &Event, effect: &Effect, event_log: &EventLog) -> bool {
    causing_events(event, effect, event_log)
        .flat_map(Event::notes)
        .any(|note| matches!(note, Note::RequestReceived { api_key, .. } if ApiKey(*api_key) == ApiKey::PRODUCE))
}

/// The history of a partition, which is created if it is missing. An internal topic has none.
fn user_partition<'a>(
    partitions: &'a mut BTreeMap<TopicPartition, PartitionHistory>,
    name: &TopicPartition,
) -> Option<&'a mut PartitionHistory> {
    is_user_topic(&name.topic).then(|| partitions.entry(name.clone()).or_default())
}

pub(super) fn is_user_topic(topic: &str) -> bool {
    !topic.starts_with("__")
}
