//! Adds to a program's trace the [`Operation`]s that the Java interpreter reports: its calls, their results, and the
//! start and end of its process. A call that changes something becomes a [`Step`], at which a fault can be injected.
//!
//! An exercise gives the program a method `handle` that processes a record, and a database `db`. Their calls are
//! recorded here, and those of producers and consumers in `client_calls.rs`.

use super::ProgramTrace;
use crate::lab::simulation::Lab;
use crate::presentation::checker::incidents::{Incident, Record};
use crate::presentation::checker::process::{HandleCall, Process};
use crate::presentation::checker::step::{InstanceId, Step, StepKind};
use crate::protocol::node::{Duration, Instant};
use crate::simulator::runner::{Operation, ProgramEffect, ProgramNote};

/// A call that throws gets its step this long after the call began, which is still within the call.
const WITHIN_CALL: Duration = Duration::from_us(500);

/// The operations of an instance in the last event, each with its source line.
pub(super) fn operations_in_last_event(
    lab: &Lab,
    instance: InstanceId,
) -> impl Iterator<Item = (&Operation, Option<u32>)> {
    lab.programs()
        .notes()
        .iter()
        .filter_map(move |(client, note)| match note {
            ProgramNote::Operation { operation, line } if *client == instance => Some((operation, *line)),
            _ => None,
        })
}

impl ProgramTrace {
    pub(super) fn record_operation(
        &mut self,
        process: &mut Process,
        operation: &Operation,
        now: Instant,
        line: Option<u32>,
    ) {
        let instance = process.instance;
        match operation {
            Operation::Called(id, call) => self.record_client_call(process, *id, call, now, line),
            Operation::Completed(id, None) => process.complete_call(*id),
            Operation::Completed(id, Some(exception_class)) => self.record_failed_call(process, *id, exception_class),
            Operation::Acknowledged(id, partition, offset) => {
                self.record_acknowledgement(process, *id, partition, *offset);
            }
            Operation::Polled(records) => self.record_poll(process, records, now),

            // An effect is a call of `handle` or `db`. It is reported when it begins, with the instant of its end.
            Operation::Effect(call @ ProgramEffect::Handle(record), returns_at) => {
                let step = process.effect_step(call, now, line);
                let call = HandleCall { record: Record::of(record), step, returns_at: *returns_at };
                self.record_handle_call(process, call, now);
            }
            Operation::Effect(database_call, returns_at) => {
                let step = Step { at: *returns_at, ..process.effect_step(database_call, now, line) };
                self.record_database_call(process, step, now);
            }
            Operation::Threw(call) => self.record_injected_exception(process, call, now, line),
            Operation::FoundRow { table, key } => {
                self.incidents
                    .add(instance, line, Incident::FoundRow { table: table.clone(), key: key.clone() });
            }
            Operation::RollBackDatabase => {
                let keys = std::mem::take(&mut process.database_transaction_keys);
                self.incidents.add(instance, line, Incident::RolledBack(keys));
            }

            Operation::Started => {
                self.start_count += 1;
                process.started_at = now;
                self.incidents.add(instance, line, Incident::Started);
            }
            Operation::Exited(Some(code)) => self.incidents.add(instance, line, Incident::Exited(*code)),
            // A process has no exit code if it was killed, because its shutdown hooks did not finish.
            Operation::Exited(None) => self.incidents.add(instance, line, Incident::Crashed),
            Operation::TaskFailed(exception) => self.task_failure = Some(exception.clone()),
            Operation::Uncaught { thread, class, stack_trace } => {
                process.has_main_thrown |= thread == "main";
                self.uncaught.add(thread, stack_trace);
                self.incidents
                    .add(instance, line, Incident::Uncaught { thread: thread.clone(), class: class.clone() });
            }
        }
    }

    /// Records the start of a call of `handle`. The call becomes a step only when it returns.
    fn record_handle_call(&mut self, process: &mut Process, call: HandleCall, now: Instant) {
        let calls_in_progress = process.handling.len() + 1;
        self.measurements
            .parallel
            .raise(calls_in_progress as u64, now, call.step.line);
        process.handling.push(call);
    }

    /// Records the calls of `handle` that have returned by `now`.
    pub(super) fn record_returns_of_handle(&mut self, process: &mut Process, now: Instant) {
        while let Some(index) = process.handling.iter().position(|call| call.returns_at <= now) {
            let HandleCall { record, step, returns_at } = process.handling.remove(index);
            self.handled.extend_from_slice(&step.items);
            self.record_activity(process, now);
            self.record_step(Step { at: returns_at, ..step });
            if !process.handled.contains(&record) {
                process.handled.push(record);
            }
        }
    }

    fn record_database_call(&mut self, process: &mut Process, step: Step, now: Instant) {
        process.database_transaction_keys.extend_from_slice(&step.items);
        self.record_activity(process, now);
        self.record_step(step);
    }

    /// Records a call of `handle` or `db` that throws an injected exception.
    fn record_injected_exception(
        &mut self,
        process: &mut Process,
        call: &ProgramEffect,
        now: Instant,
        line: Option<u32>,
    ) {
        self.record_activity(process, now);

        let step = process.effect_step(call, now, line);
        // The step lets a later run shut the process down while it deals with a failure. The first failure is enough
        // for that, and a retry loop would otherwise add a step for each attempt.
        let is_first_failure = !process.has_failed_call;
        if is_first_failure {
            self.record_step(Step { at: now + WITHIN_CALL, kind: StepKind::ThrowingCall, ..step.clone() });
        }

        process.has_failed_call = true;
        self.incidents
            .add(process.instance, line, Incident::InjectedException(step));
    }
}
