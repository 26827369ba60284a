//! The records of console tools and real clients. Their calls are not visible, so they are tracked by notes.

use std::sync::Arc;

use super::sends::{ProducerBatch, SendOptions};
use super::{History, SendState, Sender};
use crate::history::story::sent_bytes;
use crate::node::{CallId, EffectKind, Input, Note, Observation, ProducerRecord};
use crate::ordered::BTreeMap;
use crate::sim::{Cause, Event, EventKind, ProcessId, WriteId};
use crate::wire::RequestFrame;
use crate::wire::frame::without_prefix;
use crate::wire::messages::produce::ProduceRequest;

/// The pending sends of the tool that runs in a terminal.
#[derive(Debug, Clone, Default)]
pub(super) struct TerminalHistory {
    pub(super) sends: BTreeMap<CallId, usize>,
    last_call: Option<CallId>,
    /// Each open batch, with the calls of its sends. They are shared with checkpoints.
    pub(super) batches: BTreeMap<u64, Arc<(ProducerBatch, Vec<CallId>)>>,
}

impl History {
    pub(super) fn terminal_event(&mut self, process: ProcessId, event: &Event) {
        let terminal = self.terminals.entry(process).or_default();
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
                    terminal.batches.insert(*batch, Arc::new((empty, Vec::new())));
                }
                Note::RecordBatched { call, batch } => {
                    let Some((batch, calls)) = terminal.batches.get_mut(batch).map(Arc::make_mut) else { continue };
                    calls.push(*call);
                    let record = ProducerRecord { topic: batch.partition.topic.clone(), ..ProducerRecord::default() };
                    let id = *terminal.sends.entry(*call).or_insert_with(|| {
                        // A real producer may retry a send that seemed complete.
                        if Some(*call) <= terminal.last_call
                            && let Some(earlier) = self.sends.observed(process, call.0)
                        {
                            return earlier.id;
                        }
                        self.sends.add(None, &record, SendOptions::default())
                    });
                    terminal.last_call = terminal.last_call.max(Some(*call));
                    self.sends.add_to_batch(id, batch);
                }
                Note::RequestSent { batches, .. } if !batches.is_empty() => {
                    // A request's bytes are the effect after its note.
                    let request = WriteId { ordinal: event.id.ordinal, effect: index + 1 };
                    let acks = requested_acks(event, request.effect);
                    let acks_all = acks == Some(-1);
                    self.sends.has_acks_zero |= acks == Some(0);
                    let batches: Vec<_> = batches
                        .iter()
                        .filter_map(|batch| Some(terminal.batches.get(batch)?.0.clone()))
                        .collect();
                    for batch in &batches {
                        self.sends.update(&batch.sends, |send| send.acks_all = acks_all);
                    }
                    self.sends.enter_network(request, batches);
                }
                Note::BatchCompleted { batch, .. }
                | Note::BatchFailed { batch, .. }
                | Note::BatchExpired { batch, .. } => {
                    let Some(entry) = terminal.batches.remove(batch) else { continue };
                    let (ProducerBatch { sends, .. }, calls) = &*entry;
                    let is_ok = matches!(note, Note::BatchCompleted { .. });
                    let state = if is_ok { SendState::Acknowledged } else { SendState::Failed };
                    self.sends.set_pending_state(sends, state);
                    for call in calls {
                        terminal.sends.remove(call);
                    }
                }
                Note::Observed(Observation::Batch { client, batch, partition, records, .. }) => {
                    let ids = terminal.batches.get(batch).map_or(&[][..], |entry| &entry.0.sends);
                    for (id, record) in ids.iter().zip(records) {
                        self.sends.observe(*id, process, *client, record);
                    }
                    let client = self.undeclared.entry(Sender::Real(process, *client)).or_default();
                    let retries = records.iter().filter(|record| record.is_retry).count();
                    client.retries += retries;
                    let first_attempts = (records.len() - retries) as u64;
                    client.records.meters.add(&partition.topic, event.at, first_attempts);
                }
                Note::Observed(
                    Observation::Fetched { client, partition, records, newest, .. }
                    | Observation::Acquired { client, partition, records, newest },
                ) if *records > 0 => {
                    self.consumed += u64::from(*records);
                    let client = self.undeclared.entry(Sender::Real(process, *client)).or_default();
                    client
                        .records
                        .meters
                        .add(&partition.topic, event.at, u64::from(*records));
                    client.receive_newest(&partition.topic, *records as usize, newest);
                }
                Note::RecordsPolled { records } => self.consumed += u64::from(*records),
                _ => {}
            }
        }
    }
}

/// The `acks` of the Produce request that an effect sends.
fn requested_acks(event: &Event, effect: u32) -> Option<i16> {
    let bytes = sent_bytes(event, Cause { event: event.id, effect: Some(effect) })?;
    let request: ProduceRequest = RequestFrame::new(without_prefix(&bytes)).ok()?.read()?;
    Some(request.acks)
}
