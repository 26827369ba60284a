//! The records of console tools and real clients. Their API calls are not visible in events, so their sends are
//! reconstructed from their notes. "Terminal" here means a console's process, or the gateway of a real client. A *real
//! client* is a program outside the simulation, and its *gateway* is the simulated process that forwards and observes
//! its frames.
//!
//! A *send* is one record on its way to a log (see `sends`). The notes name it by the id of its *call*, and say which
//! batch it is put into. The batch's request and result then apply to all its sends.

use std::sync::Arc;

use super::sends::{ProducerBatch, SendOptions, Sends};
use super::{ClientRef, History, SendState};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{CallId, EffectKind, Input, Note, Observation, ProducerRecord};
use crate::simulator::sim::{Event, EventKind, FrameId, ProcessId};

/// The pending sends of the tool that runs in a terminal.
#[derive(Debug, Clone, Default)]
pub(super) struct TerminalHistory {
    /// The id of each call's send.
    pub(super) sends: BTreeMap<CallId, usize>,
    /// The highest call id that has been added to a batch. Call ids ascend, so one that is no higher is a retry.
    last_call: Option<CallId>,
    /// The batches that have no result yet, by id. They are shared with checkpoints.
    pub(super) batches: BTreeMap<u64, Arc<TerminalBatch>>,
}

#[derive(Debug, Clone)]
pub(super) struct TerminalBatch {
    pub batch: ProducerBatch,
    /// The call of each of the batch's sends.
    calls: Vec<CallId>,
}

impl TerminalHistory {
    /// Adds a call's record to a batch.
    fn add_to_batch(&mut self, sends: &mut Sends, process: ProcessId, call: CallId, batch_id: u64) {
        let Some(TerminalBatch { batch, calls }) = self.batches.get_mut(&batch_id).map(Arc::make_mut) else { return };
        calls.push(call);

        let was_batched_before = self.last_call.is_some_and(|last_call| call <= last_call);
        let id = if let Some(pending) = self.sends.get(&call) {
            *pending
        } else if was_batched_before && let Some(earlier) = sends.observed(process, call.0) {
            // A real producer retries a record whose batch already has a result. The gateway numbers the records that
            // it observes, and uses that number as the call id of a first attempt, so the call finds the earlier send.
            earlier.id
        } else {
            // The note has no key or value. They are filled in later, if they become known.
            let record = ProducerRecord { topic: batch.partition.topic.clone(), ..ProducerRecord::default() };
            sends.add(None, &record, SendOptions::default())
        };

        self.sends.insert(call, id);
        self.last_call = self.last_call.max(Some(call));
        sends.add_to_batch(id, batch);
    }

    /// Records a Produce request with these batches.
    fn send_request(&self, sends: &mut Sends, event: &Event, request: FrameId, batch_ids: &[u64]) {
        let known = batch_ids.iter().filter_map(|id| self.batches.get(id));
        sends.enter_network(event, request, known.map(|entry| entry.batch.clone()).collect());
    }

    fn complete_batch(&mut self, sends: &mut Sends, batch: u64, state: SendState) {
        let Some(entry) = self.batches.remove(&batch) else { return };
        sends.set_pending_state(&entry.batch.sends, state);
        for call in &entry.calls {
            self.sends.remove(call);
        }
    }
}

impl History {
    /// Adds an event that the terminal `process` has handled.
    pub(super) fn terminal_event(&mut self, process: ProcessId, event: &Event) {
        let terminal = self.terminals.entry(process).or_default();
        // A new start of the process abandons the sends of its previous run.
        if matches!(event.what, EventKind::Handled { input: Input::Started, .. }) {
            let pending: Vec<usize> = std::mem::take(terminal).sends.into_values().collect();
            self.sends.set_pending_state(&pending, SendState::Abandoned);
        }

        self.tool_event(process, event);

        let terminal = self.terminals.entry(process).or_default();
        for (index, effect) in (0..).zip(event.effects()) {
            let EffectKind::Note(note) = &effect.kind else { continue };
            match note {
                Note::BatchCreated { batch, partition } => {
                    let empty = ProducerBatch { partition: partition.clone(), sends: Vec::new() };
                    terminal
                        .batches
                        .insert(*batch, Arc::new(TerminalBatch { batch: empty, calls: Vec::new() }));
                }
                Note::RecordBatched { call, batch } => terminal.add_to_batch(&mut self.sends, process, *call, *batch),
                Note::RequestSent { batches, .. } if !batches.is_empty() => {
                    // A request's bytes are the effect after its note.
                    let request = FrameId { ordinal: event.id.ordinal, effect: index + 1 };
                    terminal.send_request(&mut self.sends, event, request, batches);
                }
                Note::BatchCompleted { batch, .. } => {
                    terminal.complete_batch(&mut self.sends, *batch, SendState::Acknowledged)
                }
                Note::BatchFailed { batch, .. } | Note::BatchExpired { batch, .. } => {
                    terminal.complete_batch(&mut self.sends, *batch, SendState::Failed);
                }
                Note::Observed(Observation::Batch { client: client_index, batch, partition, records, .. }) => {
                    // The gateway reports the keys and values of a real producer's batch.
                    let send_ids = terminal
                        .batches
                        .get(batch)
                        .map_or(&[][..], |entry| &entry.batch.sends);
                    for (id, record) in send_ids.iter().zip(records) {
                        self.sends.observe(*id, process, *client_index, record);
                    }

                    let producer = self
                        .undeclared_clients
                        .entry(ClientRef::Real(process, *client_index))
                        .or_default();
                    let retries = records.iter().filter(|record| record.is_retry).count();
                    producer.retries += retries;
                    let first_attempts = (records.len() - retries) as u64;
                    producer
                        .records
                        .meters
                        .add(&partition.topic, event.at, first_attempts);
                }
                Note::Observed(
                    Observation::Fetched { client: client_index, partition, records: count, newest, .. }
                    | Observation::Acquired { client: client_index, partition, records: count, newest },
                ) if *count > 0 => {
                    self.consumed += u64::from(*count);
                    let consumer = self
                        .undeclared_clients
                        .entry(ClientRef::Real(process, *client_index))
                        .or_default();
                    consumer
                        .records
                        .meters
                        .add(&partition.topic, event.at, u64::from(*count));
                    consumer.receive_newest(&partition.topic, *count as usize, newest);
                }
                Note::RecordsPolled { records } => self.consumed += u64::from(*records),
                _ => {}
            }
        }
    }
}
