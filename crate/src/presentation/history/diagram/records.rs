//! Tracks every record that a program sent: its requests, appends and callback.
//!
//! The events name a record in a different way at each stage, so [`RecordIndex`] follows it along this chain:
//!
//! ```text
//! call of send --> producer's batch --> frame of a Produce request --> append that the frame's arrival caused
//! ```
//!
//! The parent module defines a *lane* (the column of one process), a *terminal* (a lane without a program) and a *mark*
//! (an event on a lane). The *shown* partitions are those that the page draws. An event is given by its *ordinal*,
//! which is its number in the run.

use std::sync::Arc;

use super::{CallRow, Diagram, DiagramBuilder, RecordIds};
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::presentation::history::state::{MarkerView, marker_at};
use crate::protocol::node::{CallId, Command, ConnId, Effect, EffectKind, EventId, Input, Note, Reply, TopicPartition};
use crate::protocol::record::MARKER_BYTES;
use crate::protocol::wire::ErrorCode;
use crate::simulator::sim::{Event, EventKind, Events, Frames, Header, ProcessId};

/// Where a leader appended the record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AppendRow {
    pub event: u64,
    pub offset: i64,
    pub leader_epoch: i32,
    /// The event in which a replica without this copy became the leader.
    pub dropped_in: Option<u64>,
}

/// A callback that reports success.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Success {
    pub event: u64,
    /// The record's offset, or −1 with acks=0.
    pub offset: i64,
}

/// A callback that reports an exception.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Failure {
    pub event: u64,
    /// The exception as `class: message`.
    pub exception: Arc<str>,
}

/// A record's history, as event ordinals.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct RecordTrace {
    /// Index of the lane that sent the record.
    pub lane: usize,
    pub call: CallId,
    /// Index into the shown partitions, once its batch has one.
    pub partition: Option<usize>,
    /// The event in which `send` was called.
    pub sent_in: u64,
    pub ok: Option<Success>,
    pub failed: Option<Failure>,
    /// Where leaders appended the record. There may be several if its batch was retried.
    pub appends: Vec<AppendRow>,
    /// The event in which the last frame that carried the record was lost. A retry resets it. It does not mean that the
    /// record is missing from the log.
    pub frame_lost_in: Option<u64>,
    /// Every frame that carried the record, by index into the simulator's frames.
    pub carried_by: Vec<usize>,
}

impl RecordTrace {
    /// The first of the record's appends that the leader's log has when `ordinal` events have happened.
    pub fn append_in_log(&self, ordinal: u64) -> Option<&AppendRow> {
        let is_there =
            |append: &&AppendRow| append.event < ordinal && append.dropped_in.is_none_or(|event| event >= ordinal);
        self.appends.iter().find(is_there)
    }
}

/// A producer's batch: its shown partition and its records, in order.
#[derive(Clone, Default)]
struct Batch {
    partition: Option<usize>,
    records: Vec<usize>,
}

/// A call of a program.
#[derive(Clone, Copy)]
struct Call {
    /// The event in which it began.
    called: u64,
    /// Whether it has a result. For a send, that is the callback.
    is_complete: bool,
    /// The record that it sends.
    record: Option<usize>,
}

/// Maps the ids in events to the diagram's records.
#[derive(Clone, Default)]
pub(super) struct RecordIndex {
    /// The calls, by lane and call id.
    calls: BTreeMap<(usize, CallId), Call>,
    /// The batches, by lane and batch id. A restarted client uses the ids again.
    batches: BTreeMap<(usize, u64), Batch>,
    /// The batches in each Produce request, by index into the simulator's frames.
    carried: BTreeMap<usize, Vec<Batch>>,
    /// Whether a coordinator has reported any transaction.
    has_transactions: bool,
}

impl RecordIndex {
    /// The record that a lane's call sent.
    pub(super) fn sent_by(&self, lane: usize, call: CallId) -> Option<usize> {
        self.calls.get(&(lane, call))?.record
    }

    pub(super) fn has_call(&self, lane: usize, call: CallId) -> bool {
        self.calls.contains_key(&(lane, call))
    }

    /// Drops what later events cannot refer to. A call is kept if it began at the event `first_recent` or later, or if
    /// it may still complete. A batch is kept while one of its records has no result, and a request while `frames` has
    /// it.
    pub(super) fn prune(&mut self, diagram: &Diagram, frames: &Frames, first_recent: u64) {
        // The event in which each lane's last call began.
        let mut last_calls = BTreeMap::new();
        for ((lane, _), call) in &self.calls {
            let last = last_calls.entry(*lane).or_insert(0);
            *last = call.called.max(*last);
        }

        self.calls.retain(|(lane, _), call| {
            let is_recent = call.called >= first_recent;
            let is_in_diagram = call.called >= diagram.events.start;
            // A poll may block for longer than the diagram reaches back, so a lane's last call can return at any age.
            let is_last_of_lane = last_calls.get(lane) == Some(&call.called);
            let may_still_complete = !call.is_complete && (is_in_diagram || is_last_of_lane);
            is_recent || may_still_complete
        });

        let is_open = |id: &usize| {
            diagram
                .record(*id)
                .is_some_and(|record| record.ok.is_none() && record.failed.is_none())
        };
        self.batches.retain(|_, batch| batch.records.iter().any(is_open));
        self.carried.retain(|frame, _| frames.get(*frame).is_some());
    }

    fn batches_in(&self, frame: usize) -> impl Iterator<Item = &Batch> {
        self.carried.get(&frame).into_iter().flatten()
    }

    fn records_in(&self, frame: usize) -> impl Iterator<Item = usize> {
        self.batches_in(frame).flat_map(|batch| batch.records.iter().copied())
    }

    /// The first and the last record that a frame carries.
    pub(super) fn range_in(&self, frame: usize) -> Option<RecordIds> {
        Some(RecordIds { first: self.records_in(frame).min()?, last: self.records_in(frame).max()? })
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
        if matches!(input, Input::Started) && self.is_terminal(*process) {
            // A new tool starts in the terminal and reuses the call ids, so the previous tool's calls are forgotten.
            self.records.calls.retain(|(caller, _), _| Some(*caller) != lane);
        }

        for effect in effects {
            match &effect.kind {
                EffectKind::Note(Note::BecameLeader { partition, .. }) => {
                    self.observe_election(ordinal, *process, partition);
                }
                EffectKind::Note(Note::TransactionStateChanged { .. }) => self.records.has_transactions = true,
                // A transaction marker has no record of a program.
                EffectKind::Note(note @ Note::Appended { .. }) if self.transaction_marker(note, lab).is_none() => {
                    self.add_appends(event.id, effect, events);
                }
                EffectKind::Note(note) if let Some(lane) = lane => self.observe_batches(event.id, lane, note),
                EffectKind::Reply(call, reply) if let Some(lane) = lane => self.add_reply(ordinal, lane, *call, reply),
                _ => {}
            }
        }
    }

    /// Tracks a call of the lane's program, and its record if it is a send.
    fn add_call(&mut self, ordinal: u64, lane: usize, call: CallId, command: &Command) {
        let Some(client) = self.client(lane) else { return };
        if command.is_internal() || matches!(command, Command::Configure { .. } | Command::ListenerReturned) {
            return;
        }

        let is_send = matches!(command, Command::Send(_));
        let record = if is_send { Some(self.add_record(ordinal, lane, call)) } else { None };
        self.records
            .calls
            .insert((lane, call), Call { called: ordinal, is_complete: false, record });

        self.diagram
            .calls
            .entry(client)
            .or_default()
            .push(CallRow { began_in: ordinal, returned_in: None });
        self.first_calls.entry(client).or_insert(ordinal);
    }

    /// Adds the record that a call sends, and returns its id.
    fn add_record(&mut self, ordinal: u64, lane: usize, call: CallId) -> usize {
        let id = self.diagram.counts().records;
        self.diagram
            .records
            .push(RecordTrace { lane, call, sent_in: ordinal, ..RecordTrace::default() });
        id
    }

    /// Applies a reply to its call, and to that call's record. A reply to an untracked call is ignored.
    fn add_reply(&mut self, ordinal: u64, lane: usize, call_id: CallId, reply: &Reply) {
        let Some(client) = self.client(lane) else { return };
        let Some(call) = self.records.calls.get_mut(&(lane, call_id)) else { return };

        // Callbacks and printed output are replies too, but do not mean that the call has returned.
        let has_returned = !matches!(reply, Reply::Acked(_) | Reply::Printed(_) | Reply::Rebalance { .. });
        // A send returns at once, and is complete only when it has its result.
        let is_send = call.record.is_some();
        let is_result = matches!(reply, Reply::Acked(_) | Reply::Failed(_) | Reply::Threw(_));
        if is_result || (has_returned && !is_send) {
            call.is_complete = true;
        }

        let Call { called, record, .. } = *call;
        let Some(client_calls) = self.diagram.calls.get_mut(&client) else { return };
        if has_returned && let Ok(index) = client_calls.binary_search_by_key(&called, |call| call.began_in) {
            client_calls[index].returned_in.get_or_insert(ordinal);
        }

        if let Some(record_id) = record {
            self.set_record_result(ordinal, record_id, reply);
        }
    }

    /// Gives a record its result, if the reply to its send is a callback or an exception.
    fn set_record_result(&mut self, ordinal: u64, record_id: usize, reply: &Reply) {
        match reply {
            Reply::Acked(metadata) => {
                let Some(record) = self.diagram.record_mut(record_id) else { return };
                record.ok = Some(Success { event: ordinal, offset: metadata.offset });
            }
            Reply::Failed(exception) | Reply::Threw(exception) => {
                let Some(record) = self.diagram.record_mut(record_id) else { return };
                record.failed = Some(Failure { event: ordinal, exception: exception.to_string().into() });
            }
            _ => {}
        }
    }

    /// Follows a producer's batch from its creation to its request. A console tool has no callbacks that the diagram
    /// can see, so its records also get their results from their batch.
    fn observe_batches(&mut self, event: EventId, lane: usize, note: &Note) {
        match note {
            Note::BatchCreated { batch, partition } => {
                let batch_of_partition = Batch { partition: self.partition(partition), records: Vec::new() };
                self.records.batches.insert((lane, *batch), batch_of_partition);
            }
            Note::BatchCompleted { batch, .. } | Note::BatchFailed { batch, .. } | Note::BatchExpired { batch, .. }
                if self.terminals.contains(&lane) =>
            {
                self.complete_tool_batch(event.ordinal, lane, *batch, note);
            }
            Note::RecordBatched { call, batch } => {
                if self.terminals.contains(&lane) {
                    self.add_tool_record(event.ordinal, lane, *call);
                }
                let record = self.records.sent_by(lane, *call);
                let batch = self.records.batches.entry((lane, *batch)).or_default();
                batch.records.extend(record);
            }
            Note::RequestSent { conn, correlation_id, batches, .. } if !batches.is_empty() => {
                if let Some(frame) = self.frame_sent(event, *conn, *correlation_id) {
                    self.add_produce_request(frame, lane, batches);
                }
            }
            _ => {}
        }
    }

    /// Records that a frame carries these batches of a lane. `frame` is its index in the simulator's frames.
    fn add_produce_request(&mut self, frame: usize, lane: usize, batch_ids: &[u64]) {
        let batches = batch_ids
            .iter()
            .filter_map(|batch| self.records.batches.get(&(lane, *batch)));
        self.records.carried.insert(frame, batches.cloned().collect());

        for batch in self.records.batches_in(frame) {
            for record_id in &batch.records {
                let Some(record) = self.diagram.record_mut(*record_id) else { continue };
                record.partition = batch.partition;
                record.frame_lost_in = None;
                record.carried_by.push(frame);
            }
        }
    }

    /// Adds a console tool's record when it is first put into a batch, because the tool's calls stay inside its
    /// process.
    fn add_tool_record(&mut self, ordinal: u64, lane: usize, call: CallId) {
        if !self.records.has_call(lane, call) {
            let record = Some(self.add_record(ordinal, lane, call));
            self.records
                .calls
                .insert((lane, call), Call { called: ordinal, is_complete: false, record });
        }
    }

    /// Gives the records of a console tool's batch their result, which `note` reports.
    fn complete_tool_batch(&mut self, ordinal: u64, lane: usize, batch_id: u64, note: &Note) {
        let Some(batch) = self.records.batches.remove(&(lane, batch_id)) else { return };
        // The batch's base offset, or its exception's text. The remaining note is `BatchExpired`.
        let result: Result<i64, Arc<str>> = match note {
            Note::BatchCompleted { base_offset, .. } => Ok(*base_offset),
            Note::BatchFailed { error_code, .. } => Err(ErrorCode(*error_code).name().into()),
            _ => Err("TimeoutException".into()),
        };

        for (index, id) in (0..).zip(batch.records) {
            let Some(record) = self.diagram.record_mut(id) else { continue };
            match result.clone() {
                // With acks=0 the base offset is unknown, and so is each record's offset.
                Ok(base_offset) => {
                    let offset = if base_offset < 0 { -1 } else { base_offset + index };
                    record.ok = Some(Success { event: ordinal, offset });
                }
                Err(exception) => record.failed = Some(Failure { event: ordinal, exception }),
            }
            self.records.calls.remove(&(lane, record.call));
        }
    }

    /// Sets `lost` on the records whose last request was this lost frame. `frame` is its index in the simulator's
    /// frames.
    pub(super) fn set_request_lost(&mut self, frame: usize, ordinal: u64) {
        for record_id in self.records.records_in(frame) {
            let Some(record) = self.diagram.record_mut(record_id) else { continue };
            if record.carried_by.last() == Some(&frame) {
                record.frame_lost_in = Some(ordinal);
            }
        }
    }

    /// Sets `dropped_in` on the appends that a new leader does not have.
    fn observe_election(&mut self, ordinal: u64, leader: ProcessId, partition: &TopicPartition) {
        let Some(shown) = self.partition(partition) else { return };
        let records = self
            .diagram
            .records
            .iter_mut()
            .filter(|record| record.partition == Some(shown));
        for append in records.flat_map(|record| &mut record.appends) {
            let is_kept = self
                .invariants
                .has(leader, partition, append.offset, append.leader_epoch);
            if !is_kept {
                append.dropped_in.get_or_insert(ordinal);
            }
        }
    }

    /// Adds a leader's append to the records of its batch, which is found through the request that caused the append.
    fn add_appends(&mut self, event: EventId, effect: &Effect, events: &dyn Events) {
        let EffectKind::Note(Note::Appended { partition, base_offset, leader_epoch, .. }) = &effect.kind else {
            return;
        };
        let Some(shown) = self.partition(partition) else { return };

        let frames = self.causing_frames(event, effect, events);
        let mut batches = frames.iter().flat_map(|frame| self.records.batches_in(*frame));
        let Some(batch) = batches.find(|batch| batch.partition == Some(shown)) else { return };
        for (offset, record_id) in (*base_offset..).zip(&batch.records) {
            let append = AppendRow { event: event.ordinal, offset, leader_epoch: *leader_epoch, dropped_in: None };
            if let Some(record) = self.diagram.record_mut(*record_id) {
                record.appends.push(append);
            }
        }
    }

    /// The transaction marker that a note appends to a shown partition, if it appends one.
    pub(super) fn transaction_marker(&self, note: &Note, lab: &Lab) -> Option<MarkerView> {
        let Note::Appended { partition, base_offset, leader_epoch, size, .. } = note else { return None };
        // The note does not identify a control batch, so the log is read.
        let may_be_marker =
            self.records.has_transactions && *size == MARKER_BYTES && self.partition(partition).is_some();
        if !may_be_marker {
            return None;
        }
        marker_at(lab, partition, *base_offset, *leader_epoch)
    }

    /// The frames whose arrival caused an effect, as indices into the simulator's frames.
    fn causing_frames(&self, event: EventId, effect: &Effect, events: &dyn Events) -> Vec<usize> {
        let causes = std::iter::once(event).chain(effect.because.earlier.iter().copied());
        causes
            .filter_map(|cause| {
                self.sim_frames
                    .index_of(self.sim_frames.of_event(events.get(cause)?)?.write)
            })
            .collect()
    }

    /// The request that the latest event sent on the connection, as an index into the simulator's frames.
    fn frame_sent(&self, event: EventId, conn: ConnId, correlation_id: i32) -> Option<usize> {
        let mut sent = self
            .sim_frames
            .all()
            .iter()
            .rev()
            .take_while(|frame| frame.write.event == event);
        let is_request = |header: Header| header.correlation_id == correlation_id && header.request_write.is_none();
        let request = sent.find(|frame| {
            let (sender_conn, _) = frame.conns;
            sender_conn == conn && frame.header.is_some_and(is_request)
        })?;
        self.sim_frames.index_of(request.write)
    }
}
