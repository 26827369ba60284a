//! Adds to a program's trace the calls of its producers and consumers, and their results.
//!
//! A call of `send` is a [`Step`], a point at which a fault can be injected. An offset commit or the end of a
//! transaction becomes a step only when its request is sent (`requests.rs`). Each of these calls stays pending until it
//! has a result, so that its request or its failure can be traced to its source line.

use super::{ProgramTrace, STEPS_MAX};
use crate::presentation::checker::incidents::{Incident, Record};
use crate::presentation::checker::process::{PendingCall, Process};
use crate::presentation::checker::step::{Step, StepKind, value_as_text};
use crate::protocol::node::{CallId, ConsumerRecord, Instant, TopicPartition};
use crate::simulator::runner::ClientCall;

impl ProgramTrace {
    /// Records the start of a call.
    pub(super) fn record_client_call(
        &mut self,
        process: &mut Process,
        id: CallId,
        call: &ClientCall,
        now: Instant,
        line: Option<u32>,
    ) {
        match call {
            ClientCall::Poll => {
                self.measure_poll_gap(process, now);
                process.polled_at = None;
                process.poll_line = line;
            }
            ClientCall::Seek => process.seek_line = line,
            // The last poll has thrown or stopped early, so the program has not seen the records from these offsets on.
            ClientCall::Unread(positions) => {
                for (partition, offset) in positions {
                    process.rewind(partition, *offset);
                    self.incidents.mark_unreturned(process.instance, partition, *offset);
                }
            }

            ClientCall::Send(value) => {
                let step = process.new_step(now, line, StepKind::Send, vec![value_as_text(value.as_deref())]);
                process.transaction_values.extend_from_slice(&step.items);
                self.record_activity(process, now);
                self.record_step(step.clone());
                add_pending_call(process, id, step);
            }
            ClientCall::CommitOffsets(offsets) => {
                let values = process.mark_committed(offsets.as_deref());
                let step = process.new_step(now, line, StepKind::CommitOffsets, values);
                add_pending_call(process, id, step);
            }
            ClientCall::EndTransaction { commits } => {
                let values = process.transaction_values.clone();
                let step = process.new_step(now, line, StepKind::EndTransaction { commits: *commits }, values);
                add_pending_call(process, id, step);
            }
        }
    }

    /// Records the return of a poll.
    pub(super) fn record_poll(&mut self, process: &mut Process, records: &[ConsumerRecord], now: Instant) {
        process.polled_at = Some(now);
        if records.is_empty() {
            return;
        }

        self.record_activity(process, now);
        self.measurements.largest_poll = self.measurements.largest_poll.max(records.len());

        let records: Vec<Record> = records.iter().map(Record::of).collect();
        for record in &records {
            if process.polled.len() < STEPS_MAX && !process.polled.contains(record) {
                process.polled.push(record.clone());
            }
        }

        let unhandled = process
            .polled
            .iter()
            .filter(|record| !process.handled.contains(record))
            .count();
        self.measurements
            .unhandled
            .raise(unhandled as u64, now, process.poll_line);
        self.incidents.add_poll(process.instance, process.poll_line, records);
    }

    /// Records that a broker has stored the record of a `send` at this offset.
    pub(super) fn record_acknowledgement(
        &mut self,
        process: &mut Process,
        id: CallId,
        partition: &TopicPartition,
        offset: i64,
    ) {
        let Some(send) = process.take_call(id) else { return };
        let incident = Incident::Acknowledged { values: send.items, partition: partition.clone(), offset };
        self.incidents.add(send.instance, send.line, incident);
    }

    pub(super) fn record_failed_call(&mut self, process: &mut Process, id: CallId, exception_class: &'static str) {
        let Some(step) = process.take_call(id) else { return };
        process.has_failed_call = true;

        // A transactional producer throws this for a send outside a transaction. A closed producer throws it too, but
        // before the call is made, so that case does not get here.
        if step.kind == StepKind::Send && exception_class == "IllegalStateException" {
            self.send_outside_transaction.get_or_insert_with(|| step.clone());
        }
        self.incidents
            .add(step.instance, step.line, Incident::ClientCallFailed { step, exception_class });
    }
}

fn add_pending_call(process: &mut Process, id: CallId, step: Step) {
    if process.pending_calls.len() < STEPS_MAX {
        process.pending_calls.push(PendingCall { id, step });
    }
}
