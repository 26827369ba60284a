//! Follows each produced record through the events, to fill in its `RecordTrace` in the sequence diagram.
//!
//! The events name a record in a different way at each stage. This file dispatches them, and links the middle stages:
//!
//! ```text
//! call of send  -->  producer's batch  -->  Produce request  -->  leader's append
//!  (calls.rs)                                                      (appends.rs)
//! ```
//!
//! A `lane` is the index of a process's column in the diagram, and an `ordinal` is an event's number. A request
//! is identified by the index of its frame among all frames that the simulator has sent.

use std::sync::Arc;

use super::frames::{SimFrameIndex, is_response};
use super::record_trace::{Failure, Success};
use super::{Diagram, DiagramBuilder, RecordIds};
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::protocol::node::{ConnId, EffectKind, EventId, Input, Note};
use crate::protocol::wire::ErrorCode;
use crate::simulator::sim::{Event, EventKind, Events, Frames};

/// A producer's own number for a batch. A restarted producer uses the numbers again.
type BatchId = u64;

#[derive(Clone, Default)]
pub(super) struct Batch {
    /// Index into the diagram's partitions. `None` if the partition is not shown.
    pub partition: Option<usize>,
    pub record_ids: Vec<usize>,
}

/// Knows which records are in each batch, and which batches are in each Produce request.
#[derive(Clone, Default)]
pub(super) struct BatchTracker {
    by_lane_and_id: BTreeMap<(usize, BatchId), Batch>,
    by_request: BTreeMap<SimFrameIndex, Vec<Batch>>,
}

impl BatchTracker {
    /// Drops the batches whose records all have a result, and the requests that `frames` no longer has.
    pub(super) fn prune(&mut self, diagram: &Diagram, frames: &Frames) {
        let is_pending = |id: &usize| {
            diagram
                .record(*id)
                .is_some_and(|record| record.ok.is_none() && record.failed.is_none())
        };
        self.by_lane_and_id
            .retain(|_, batch| batch.record_ids.iter().any(is_pending));
        self.by_request.retain(|request, _| frames.get(*request).is_some());
    }

    pub(super) fn batches_in(&self, request: SimFrameIndex) -> impl Iterator<Item = &Batch> {
        self.by_request.get(&request).into_iter().flatten()
    }

    fn records_in(&self, request: SimFrameIndex) -> impl Iterator<Item = usize> {
        self.batches_in(request)
            .flat_map(|batch| batch.record_ids.iter().copied())
    }

    /// The lowest and the highest id of the records that a request carries.
    pub(super) fn record_ids_in(&self, request: SimFrameIndex) -> Option<RecordIds> {
        Some(RecordIds { first: self.records_in(request).min()?, last: self.records_in(request).max()? })
    }
}

impl DiagramBuilder {
    pub(super) fn observe_records(&mut self, event: &Event, lab: &Lab, events: &dyn Events) {
        let EventKind::Handled { process, input, effects } = &event.what else { return };
        let ordinal = event.id.ordinal;
        let lane = self.lane(*process);
        if let (Input::Command(call, command), Some(lane)) = (input, lane) {
            self.add_call(ordinal, lane, *call, command);
        }
        // Each console tool that starts in a lane uses the call ids again, so the previous tool's calls are forgotten.
        if matches!(input, Input::Started)
            && let Some(lane) = lane
            && self.external_lanes.contains(&lane)
        {
            self.call_tracker.remove_lane(lane);
        }

        for effect in effects {
            match &effect.kind {
                EffectKind::Note(Note::BecameLeader { partition, .. }) => {
                    self.observe_election(ordinal, *process, partition);
                }
                EffectKind::Note(Note::TransactionStateChanged { .. }) => self.has_transactions = true,
                // Transaction markers are skipped, because no producer has sent them.
                EffectKind::Note(note @ Note::Appended { .. }) if self.transaction_marker(note, lab).is_none() => {
                    self.add_appends(event.id, effect, events);
                }
                EffectKind::Note(note) if let Some(lane) = lane => self.observe_batches(event.id, lane, note),
                EffectKind::Reply(call, reply) if let Some(lane) = lane => self.add_reply(ordinal, lane, *call, reply),
                _ => {}
            }
        }
    }

    /// Follows a producer's batch from its creation to its request.
    ///
    /// The calls and callbacks of an external client, such as a console tool, stay inside its process. So its records
    /// are added when they enter a batch, and get their results from that batch.
    fn observe_batches(&mut self, event: EventId, lane: usize, note: &Note) {
        let is_external = self.external_lanes.contains(&lane);
        match note {
            Note::BatchCreated { batch, partition } => {
                let empty = Batch { partition: self.shown_partition_index(partition), record_ids: Vec::new() };
                self.batch_tracker.by_lane_and_id.insert((lane, *batch), empty);
            }
            Note::RecordBatched { call, batch } => {
                if is_external && !self.call_tracker.contains(lane, *call) {
                    self.add_send(event.ordinal, lane, *call);
                }
                let batch = self.batch_tracker.by_lane_and_id.entry((lane, *batch)).or_default();
                batch.record_ids.extend(self.call_tracker.record_id(lane, *call));
            }
            Note::RequestSent { conn, correlation_id, batches, .. } if !batches.is_empty() => {
                if let Some(request) = self.find_sent_request(event, *conn, *correlation_id) {
                    self.add_produce_request(request, lane, batches);
                }
            }
            Note::BatchCompleted { batch, base_offset, .. } if is_external => {
                self.complete_batch(event.ordinal, lane, *batch, Ok(*base_offset));
            }
            Note::BatchFailed { batch, error_code, .. } if is_external => {
                self.complete_batch(event.ordinal, lane, *batch, Err(ErrorCode(*error_code).name().into()));
            }
            Note::BatchExpired { batch, .. } if is_external => {
                self.complete_batch(event.ordinal, lane, *batch, Err("TimeoutException".into()));
            }
            _ => {}
        }
    }

    /// Finds a request among the frames that `event`, the latest event, has sent.
    fn find_sent_request(&self, event: EventId, conn: ConnId, correlation_id: i32) -> Option<SimFrameIndex> {
        // A frame's `write` names the event and the `Send` effect that produced it, and is the frame's key.
        let newest_first = self.sim_frames.all().iter().rev();
        let mut sent_in_event = newest_first.take_while(|frame| frame.write.event == event);
        let request = sent_in_event.find(|frame| {
            let (sender_conn, _) = frame.conns;
            let has_correlation_id = frame
                .header
                .is_some_and(|header| header.correlation_id == correlation_id);
            sender_conn == conn && has_correlation_id && !is_response(frame)
        })?;
        self.sim_frames.index_of(request.write)
    }

    fn add_produce_request(&mut self, request: SimFrameIndex, lane: usize, batch_ids: &[BatchId]) {
        let tracker = &mut self.batch_tracker;
        let batches = batch_ids
            .iter()
            .filter_map(|id| tracker.by_lane_and_id.get(&(lane, *id)));
        tracker.by_request.insert(request, batches.cloned().collect());

        for batch in tracker.batches_in(request) {
            for record_id in &batch.record_ids {
                let Some(record) = self.diagram.record_mut(*record_id) else { continue };
                record.partition = batch.partition;
                record.frame_lost_in = None;
                record.carried_by.push(request);
            }
        }
    }

    /// Gives the records of an external client's batch their result: the batch's base offset, or an error's name.
    fn complete_batch(&mut self, ordinal: u64, lane: usize, batch_id: BatchId, result: Result<i64, Arc<str>>) {
        let Some(batch) = self.batch_tracker.by_lane_and_id.remove(&(lane, batch_id)) else { return };
        for (index, id) in (0..).zip(batch.record_ids) {
            let Some(record) = self.diagram.record_mut(id) else { continue };
            match result.clone() {
                // With acks=0 the base offset is unknown, and so is each record's offset.
                Ok(base_offset) => {
                    let offset = if base_offset < 0 { -1 } else { base_offset + index };
                    record.ok = Some(Success { event: ordinal, offset });
                }
                Err(exception) => record.failed = Some(Failure { event: ordinal, exception }),
            }
            self.call_tracker.remove(lane, record.call);
        }
    }

    /// Notes the loss of a request in the records that it carried, unless a retry has carried them since.
    pub(super) fn set_request_lost(&mut self, request: SimFrameIndex, ordinal: u64) {
        for record_id in self.batch_tracker.records_in(request) {
            let Some(record) = self.diagram.record_mut(record_id) else { continue };
            if record.carried_by.last() == Some(&request) {
                record.frame_lost_in = Some(ordinal);
            }
        }
    }
}
