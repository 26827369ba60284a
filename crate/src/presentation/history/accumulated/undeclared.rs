//! Tracks the sends of the producers that the experiment does not declare: console tools, and programs outside the
//! simulation.
//!
//! The API calls of these producers do not appear in events, so their sends are reconstructed from the [`Note`]s that
//! their process emits. For example, `BatchCreated`, `RecordBatched`, `RequestSent` and `BatchCompleted` take a send
//! from buffered through in flight to acknowledged. A tool emits these notes itself. For an outside program, they come
//! from its *gateway*, the simulated process that forwards its frames.

use std::sync::Arc;

use super::frames::{announced_request, requested_acks};
use super::sends::{ProducerBatch, Sends};
use super::{History, SendState};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{CallId, EffectKind, Input, Note, ProducerRecord, TopicPartition};
use crate::simulator::sim::{Event, EventKind, ProcessId};

/// The pending sends of one process. Its notes name a record by the id of its `send` call.
#[derive(Debug, Clone, Default)]
pub(super) struct UndeclaredSends {
    /// The send of each call, until its batch has a result. `apply_tool_event` enters a tool's send when the tool calls
    /// `send`. An outside program's send is entered when its record is first batched.
    pub(super) send_id_by_call: BTreeMap<CallId, usize>,
    /// The highest call id that has been added to a batch. New records get ascending call ids.
    last_batched_call: Option<CallId>,
    /// The batches that have no result yet, by batch id. They are shared with checkpoints.
    pub(super) batches: BTreeMap<u64, Arc<PendingBatch>>,
}

#[derive(Debug, Clone)]
pub(super) struct PendingBatch {
    pub batch: ProducerBatch,
    /// The call of each of the batch's sends.
    calls: Vec<CallId>,
}

impl History {
    /// Applies an event of a process that runs console tools, or of a gateway.
    pub(super) fn apply_undeclared_event(&mut self, process: ProcessId, event: &Event) {
        // A new start of the process abandons the sends of its previous run.
        if matches!(event.what, EventKind::Handled { input: Input::Started, .. }) {
            let previous = std::mem::take(self.undeclared_sends.entry(process).or_default());
            let send_ids: Vec<usize> = previous.send_id_by_call.into_values().collect();
            self.sends.set_state_if_pending(&send_ids, SendState::Abandoned);
        }

        self.apply_tool_event(process, event);

        for (note_index, effect) in (0..).zip(event.effects()) {
            match &effect.kind {
                EffectKind::Note(Note::Observed(observation)) => self.apply_observation(process, observation, event.at),
                EffectKind::Note(note) => self.apply_batch_note(process, note, event, note_index),
                _ => {}
            }
        }
    }

    /// Applies a note about a producer's batch. `note_index` is its index among the effects of `event`.
    fn apply_batch_note(&mut self, process: ProcessId, note: &Note, event: &Event, note_index: u32) {
        let undeclared = self.undeclared_sends.entry(process).or_default();
        let sends = &mut self.sends;
        match note {
            Note::BatchCreated { batch, partition } => undeclared.create_batch(*batch, partition),
            Note::RecordBatched { call, batch } => undeclared.add_to_batch(sends, process, *call, *batch),
            Note::RequestSent { batches: batch_ids, .. } if !batch_ids.is_empty() => {
                let request = announced_request(event, note_index);
                let known = batch_ids.iter().filter_map(|id| undeclared.batches.get(id));
                let batches = known.map(|pending| pending.batch.clone()).collect();
                sends.begin_transit(request, requested_acks(event, request), batches);
            }
            Note::BatchCompleted { batch, .. } => undeclared.complete_batch(sends, *batch, SendState::Acknowledged),
            Note::BatchFailed { batch, .. } | Note::BatchExpired { batch, .. } => {
                undeclared.complete_batch(sends, *batch, SendState::Failed);
            }
            _ => {}
        }
    }
}

impl UndeclaredSends {
    fn create_batch(&mut self, batch_id: u64, partition: &TopicPartition) {
        let batch = ProducerBatch { partition: partition.clone(), send_ids: Vec::new() };
        self.batches
            .insert(batch_id, Arc::new(PendingBatch { batch, calls: Vec::new() }));
    }

    /// Adds a call's record to a batch. A tool's record already has a send, and so has a record that is retried on the
    /// same partition. Any other record of an outside program gets its send here.
    fn add_to_batch(&mut self, sends: &mut Sends, process: ProcessId, call: CallId, batch_id: u64) {
        let pending_send_id = self.send_id_by_call.get(&call).copied();
        let known_send_id = pending_send_id.or_else(|| self.find_completed_send(sends, process, call));
        let Some(PendingBatch { batch, calls }) = self.batches.get_mut(&batch_id).map(Arc::make_mut) else { return };
        let send_id = known_send_id.unwrap_or_else(|| {
            // The note has no key or value. They are filled in later, if they become known.
            let record = ProducerRecord { topic: batch.partition.topic.clone(), ..ProducerRecord::default() };
            sends.add(None, &record)
        });

        calls.push(call);
        sends.add_to_batch(send_id, batch);
        self.send_id_by_call.insert(call, send_id);
        self.last_batched_call = self.last_batched_call.max(Some(call));
    }

    /// The id of the send that an outside program retries although its batch already has a result, for example because
    /// the acknowledgement arrived after the program's timeout. Returns `None` for any other record.
    fn find_completed_send(&self, sends: &Sends, gateway: ProcessId, call: CallId) -> Option<usize> {
        // A record that is retried on the same partition gets the call id of its first attempt from the gateway, so that
        // id has been batched before.
        let is_retry = self.last_batched_call.is_some_and(|last| call <= last);
        if !is_retry {
            return None;
        }

        // The call id of a first attempt is the gateway's number for the record, which the send keeps as `observed_id`.
        Some(sends.find_by_observed_id(gateway, call.0)?.id)
    }

    fn complete_batch(&mut self, sends: &mut Sends, batch_id: u64, result: SendState) {
        let Some(pending) = self.batches.remove(&batch_id) else { return };
        sends.set_state_if_pending(&pending.batch.send_ids, result);
        for call in &pending.calls {
            self.send_id_by_call.remove(call);
        }
    }
}
