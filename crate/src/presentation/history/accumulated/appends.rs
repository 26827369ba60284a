//! Applies a broker's append to the [`History`], and finds which sends are in the appended batch.
//!
//! A broker reports only the offsets and the size of a batch. The sends are found through the Produce request that has
//! caused the append: they are that request's batch with the same partition and the same number of records.

use std::sync::Arc;

use super::frames::received_frame;
use super::partitions::{BatchKey, user_partition};
use super::sends::Sends;
use super::{Append, History, PartitionHistory};
use crate::presentation::history::event_log::EventLog;
use crate::protocol::node::{Effect, EffectKind, Note};
use crate::protocol::record::MARKER_BYTES;
use crate::protocol::wire::ApiKey;
use crate::simulator::sim::Event;

impl History {
    /// Applies an append by the leader or follower `node`. `effect` is its [`Note::Appended`].
    pub(super) fn apply_append(&mut self, node: i32, event: &Event, effect: &Effect, event_log: &EventLog) {
        let EffectKind::Note(Note::Appended { partition, base_offset, last_offset, leader_epoch, size }) = &effect.kind
        else {
            return;
        };
        let Some(partition_history) = user_partition(&mut self.partitions, partition) else { return };
        let offsets = *base_offset..last_offset + 1;
        let record_count = offsets.end - offsets.start;
        let leader_epoch = *leader_epoch;

        let replica = partition_history.replicas.entry(node).or_default();
        replica.append(offsets.clone(), leader_epoch);
        let is_leader = partition_history
            .last_leader
            .is_some_and(|last| last.node == node && last.epoch == leader_epoch);
        if is_leader {
            partition_history.end = offsets.end;
        }

        let causes = || causing_events(event, effect, event_log);
        let sent_batch = causes()
            .filter_map(|cause| received_frame(cause, event_log))
            .flat_map(|request| self.sends.batches_in_request(request))
            .find(|batch| batch.partition == *partition && batch.send_ids.len() as i64 == record_count);

        let is_replication = sent_batch.is_none() && !is_leader;
        if is_replication {
            return;
        }

        // The note has no flag for a control batch, so a transaction marker is recognized by its size.
        let is_marker = sent_batch.is_none() && *size == MARKER_BYTES && !causes().any(receives_produce_request);
        if is_marker {
            let epoch_offsets = partition_history.offsets_by_epoch.entry(leader_epoch).or_default();
            epoch_offsets.markers.insert(offsets.start);
            return;
        }

        // Any other batch comes from a producer, although the history may not track that producer's sends.
        if let Some(batch) = sent_batch {
            let send_ids = batch.send_ids.as_slice().into();
            let first = Append { event: event.id.ordinal, offset: offsets.start, leader_epoch };
            partition_history.add_batch(&mut self.sends, send_ids, first);
        }
        self.produced += record_count.unsigned_abs();
        partition_history.meter.add(event.at, record_count.unsigned_abs());
        if is_leader {
            partition_history.append_times.push(offsets.start, event.at);
        }
    }
}

impl PartitionHistory {
    /// Records that a leader has appended a batch with these sends. `first` is the append of its first record.
    fn add_batch(&mut self, sends: &mut Sends, send_ids: Arc<[usize]>, first: Append) {
        for (offset, id) in (first.offset..).zip(send_ids.iter()) {
            sends.update(&[*id], |send| send.appends.push(Append { offset, ..first }));
        }
        let key = BatchKey { leader_epoch: first.leader_epoch, base_offset: first.offset };
        self.send_ids_by_batch.insert(key, send_ids);
    }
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

fn receives_produce_request(event: &Event) -> bool {
    event
        .notes()
        .any(|note| matches!(note, Note::RequestReceived { api_key, .. } if ApiKey(*api_key) == ApiKey::PRODUCE))
}
