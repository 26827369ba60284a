//! Observes the program under test, event by event, and records its [`Step`]s: the sends, commits and other changes at
//! which a fault can be injected. It also logs incidents for the failure report, and takes measurements.
//!
//! [`ProgramTrace::observe_event`] reads three sources after each event:
//!
//! - the [`Operation`]s that the Java interpreter reports, which are the program's calls and their results;
//! - the requests that the program's clients have sent;
//! - the offsets that a group coordinator has stored.
//!
//! An exercise gives the program a method `handle` that processes a record, and a database `db`.

use super::incidents::{Incident, IncidentLog, Record};
use super::measurements::{ClientSettings, Measurements};
use super::process::{HandleCall, PendingCall, Process};
use super::step::{InstanceId, RequestId, Step, StepKind, value_as_text};
use super::uncaught::UncaughtExceptions;
use crate::kafka::client::StartCause;
use crate::lab::simulation::Lab;
use crate::presentation::history::state::client_of;
use crate::protocol::node::{CallId, ConsumerRecord, Duration, EffectKind, Input, Instant, Note, TopicPartition};
use crate::protocol::wire::{RequestFrame, without_size};
use crate::simulator::runner::{ClientCall, Operation, ProgramEffect, ProgramNote, ProgramStatus};
use crate::simulator::sim::{Event, EventKind, FrameId, peer_of};

/// How many steps a run records. It also limits a process's polled records and pending calls.
pub(super) const STEPS_MAX: usize = 1_000;
/// How many further steps a run with a backlog records.
const BACKLOG_STEPS_MAX: usize = 3_000;
/// A call that throws gets its step this long after the call began, which is still within the call.
const WITHIN_CALL: Duration = Duration::from_us(500);

#[derive(Debug, Clone, Default)]
pub(super) struct ProgramTrace {
    /// The program's steps, oldest first.
    pub steps: Vec<Step>,
    /// Whether the run has had more steps than were recorded.
    pub has_unrecorded_steps: bool,
    /// Whether the run gets a backlog of many more records, and so may record more steps.
    pub has_backlog: bool,
    pub incidents: IncidentLog,
    pub measurements: Measurements,
    pub settings: ClientSettings,

    /// The values for which `handle` has returned.
    pub handled: Vec<String>,
    /// Whether the program has run its own code in a thread other than `main`.
    pub is_threaded: bool,
    /// How many times a process of the program has started.
    pub start_count: usize,
    /// When the program was last active. An empty poll and a repeated commit do not count.
    pub active_at: Instant,

    /// The first `send` that a transactional producer has refused because no transaction was open.
    pub send_outside_transaction: Option<Step>,
    /// The exception that an executor's task threw last.
    pub task_failure: Option<String>,
    pub uncaught: UncaughtExceptions,

    /// The state of each instance of the program. Some faults, such as a rebalance, start a second instance.
    processes: Vec<Process>,
    /// The requests that commit offsets, and that no broker has received yet.
    commits_in_flight: Vec<Step>,
}

impl ProgramTrace {
    pub(crate) fn add_instance(&mut self, instance: InstanceId) {
        self.processes.push(Process::new(instance));
    }

    pub(crate) fn instances(&self) -> impl Iterator<Item = InstanceId> + '_ {
        self.processes.iter().map(|process| process.instance)
    }

    /// Whether a call of `handle` is in progress.
    pub(crate) fn is_handling(&self) -> bool {
        self.processes.iter().any(|process| !process.handling.is_empty())
    }

    /// Whether a process keeps running although its `main` has thrown, or it has closed the consumer that it polled.
    pub(crate) fn has_zombie(&self, lab: &Lab) -> bool {
        let is_consuming =
            |client| lab.programs().is_open(client) && lab.experiment().clients[client].kind.is_consumer();
        self.processes.iter().any(|process| {
            let has_polled = process.poll_line.is_some();
            process.has_main_thrown || (has_polled && !lab.programs().clients_of(process.instance).any(is_consuming))
        })
    }

    pub(crate) fn record_client_settings(&mut self, lab: &Lab) {
        for process in &self.processes {
            for client in lab.programs().clients_of(process.instance) {
                self.settings.include(lab, client);
            }
        }
    }

    /// Records an event, and returns the requests that the program has sent in it. `lab` is right after the event.
    pub(crate) fn observe_event(&mut self, event: &Event, lab: &Lab) -> Vec<Step> {
        let programs = lab.programs();
        let now = event.at;
        // Only the instance whose client has handled this event can have sent requests in it.
        let sender = match event.what {
            EventKind::Handled { process, .. } => client_of(lab, process).map(|client| programs.owner_of(client)),
            _ => None,
        };

        // The processes are moved out of `self`, so that the methods below can borrow both mutably.
        let mut processes = std::mem::take(&mut self.processes);
        let mut requests = Vec::new();
        for process in &mut processes {
            let instance = process.instance;
            self.record_returns_of_handle(process, now);

            if sender == Some(instance) {
                requests = self.record_requests(process, event);
                self.record_positions(process, event, lab);
            }
            for (operation, line) in operations_of(lab, instance) {
                self.record_operation(process, operation, now, line);
            }

            // The database has no uncommitted writes once its transaction has ended.
            if programs.uncommitted_writes(instance).is_empty() {
                process.database_transaction_keys.clear();
            }
            self.update_lifecycle(process, &programs.lifecycle(instance), now);
        }
        self.processes = processes;

        self.record_stored_offsets(event);
        requests
    }

    fn update_lifecycle(&mut self, process: &mut Process, lifecycle: &ProgramStatus<'_>, now: Instant) {
        self.is_threaded |= lifecycle.is_threaded;
        process.is_stopping |= lifecycle.is_shutting_down;

        // After an exception or a shutdown signal, a correct program may stop polling and exit. The time since its last
        // poll then counts as a gap only if it does poll again.
        let may_stop_polling = process.has_failed_call || process.is_stopping;
        if !may_stop_polling {
            self.measure_poll_gap(process, now);
        }

        // A start or an end of the process is activity. So is a thread that the search for data races holds, because
        // that thread has work left.
        if process.is_running != lifecycle.is_running || lifecycle.is_holding_thread {
            process.is_running = lifecycle.is_running;
            self.active_at = self.active_at.max(now);
        }
        if !lifecycle.is_running {
            *process = Process::new(process.instance);
        }
    }

    fn measure_poll_gap(&mut self, process: &Process, now: Instant) {
        if let Some(at) = process.polled_at {
            self.measurements
                .poll_gap_us
                .raise(now.since(at).0, at, process.poll_line);
        }
    }

    fn record_activity(&mut self, process: &mut Process, now: Instant) {
        self.active_at = self.active_at.max(now);
        process.is_idle_since_commit = false;
    }

    /// Records the calls of `handle` that have returned by `now`.
    fn record_returns_of_handle(&mut self, process: &mut Process, now: Instant) {
        while let Some(index) = process.handling.iter().position(|call| call.step.at <= now) {
            let HandleCall { record, step } = process.handling.remove(index);
            self.handled.extend_from_slice(&step.items);
            self.record_activity(process, now);
            self.record_step(step);
            if !process.handled.contains(&record) {
                process.handled.push(record);
            }
        }
    }

    fn record_operation(&mut self, process: &mut Process, operation: &Operation, now: Instant, line: Option<u32>) {
        let instance = process.instance;
        match operation {
            Operation::Called(id, call) => self.record_client_call(process, *id, call, now, line),
            Operation::Completed(id, exception_class) => match exception_class {
                Some(class) => self.record_failed_call(process, *id, class),
                None => process.complete_call(*id),
            },
            Operation::Acknowledged(id, partition, offset) => {
                let Some(send) = process.take_call(*id) else { return };
                let incident =
                    Incident::Acknowledged { values: send.items, partition: partition.clone(), offset: *offset };
                self.incidents.add(send.instance, send.line, incident);
            }
            Operation::Polled(records) => self.record_poll(process, records, now),

            // A `ProgramEffect` is a call of `handle` or `db`.
            Operation::Effect(call, completes_at) => {
                let step = Step { at: *completes_at, ..process.effect_step(call, now, line) };
                match call {
                    ProgramEffect::Handle(record) => self.record_handle_call(process, record, step, now),
                    _ => self.record_database_call(process, step, now),
                }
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

    fn record_failed_call(&mut self, process: &mut Process, id: CallId, exception_class: &'static str) {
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

    /// Records the start of a call of `handle`. Its step is recorded when the call returns.
    fn record_handle_call(&mut self, process: &mut Process, record: &ConsumerRecord, step: Step, now: Instant) {
        self.measurements
            .parallel
            .raise(process.handling.len() as u64 + 1, now, step.line);
        process.handling.push(HandleCall { record: Record::of(record), step });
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

    /// Records a call of a producer or a consumer.
    fn record_client_call(
        &mut self,
        process: &mut Process,
        id: CallId,
        call: &ClientCall,
        now: Instant,
        line: Option<u32>,
    ) {
        let (kind, items) = match call {
            ClientCall::Poll => {
                self.measure_poll_gap(process, now);
                process.polled_at = None;
                process.poll_line = line;
                return;
            }
            ClientCall::Seek => {
                process.seek_line = line;
                return;
            }
            // The last poll has thrown or stopped early, so the program has not seen the records from these offsets on.
            ClientCall::Unread(positions) => {
                for (partition, offset) in positions {
                    process.rewind(partition, *offset);
                    self.incidents.mark_unreturned(process.instance, partition, *offset);
                }
                return;
            }
            ClientCall::Send(value) => (StepKind::Send, vec![value_as_text(value.as_deref())]),
            ClientCall::CommitOffsets(offsets) => (StepKind::CommitOffsets, process.mark_committed(offsets.as_deref())),
            ClientCall::EndTransaction { commits } => {
                (StepKind::EndTransaction { commits: *commits }, process.transaction_values.clone())
            }
        };

        // A send is a step already as a call. A commit or the end of a transaction becomes one with its request.
        let step = process.new_step(now, line, kind, items);
        if step.kind == StepKind::Send {
            process.transaction_values.extend_from_slice(&step.items);
            self.record_activity(process, now);
            self.record_step(step.clone());
        }
        if process.pending_calls.len() < STEPS_MAX {
            process.pending_calls.push(PendingCall { id, step });
        }
    }

    fn record_poll(&mut self, process: &mut Process, records: &[ConsumerRecord], now: Instant) {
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

    /// Records the consumer positions that a seek, a committed offset or an offset reset has set.
    ///
    /// A poll sets positions too, in two ways that are recorded elsewhere: it moves past the records that it returns
    /// (`Operation::Polled`), and back to those that it has fetched but cannot return (`ClientCall::Unread`).
    fn record_positions(&mut self, process: &mut Process, event: &Event, lab: &Lab) {
        let mut operations = operations_of(lab, process.instance);
        let has_poll_returned = operations.any(|(operation, _)| matches!(operation, Operation::Polled(_)));
        if has_poll_returned {
            return;
        }

        let is_client_call = matches!(event.what, EventKind::Handled { input: Input::Command { .. }, .. });
        for note in event.notes() {
            let Note::PositionSet { partition, offset } = note else { continue };
            let seek_line = process.seek_line.take();
            let is_seek = seek_line.is_some();
            // This skips a poll that moves back. A committed offset or a reset comes in a response, not in a call.
            if is_client_call && !is_seek {
                continue;
            }

            process.rewind(partition, *offset);
            let cause = start_cause(event, lab, partition);
            let incident = Incident::Positioned { partition: partition.clone(), offset: *offset, is_seek, cause };
            self.incidents.add(process.instance, seek_line, incident);
        }
    }

    /// Records the requests of this event that are steps, and returns them.
    fn record_requests(&mut self, process: &mut Process, event: &Event) -> Vec<Step> {
        let mut requests = Vec::new();
        for (index, effect) in (0..).zip(event.effects()) {
            let EffectKind::Send { conn, ref chunks } = effect.kind else { continue };
            let bytes = without_size(chunks.clone());
            let Some(request) = bytes.and_then(|bytes| RequestFrame::new(bytes).ok()) else { continue };
            let Some(mut step) = process.request_step(&request, event.at) else { continue };

            let frame = FrameId { ordinal: event.id.ordinal, effect: index };
            step.request = Some(RequestId { frame, conn: peer_of(conn), correlation_id: request.correlation_id() });
            if step.kind.commits_offsets() {
                self.commits_in_flight.push(step.clone());
                // An idle consumer repeats its commit for ever, so the repetitions are no steps.
                let is_repeat = process.is_idle_since_commit && step.items.is_empty();
                process.is_idle_since_commit = true;
                if is_repeat {
                    continue;
                }
            }

            requests.push(step.clone());
            self.record_step(step);
        }
        requests
    }

    /// Records the offsets that the coordinator has stored, which may differ from what the program meant to commit.
    fn record_stored_offsets(&mut self, event: &Event) {
        // The offsets in a note belong to the request that the broker has received last in this event.
        let mut commit = None;
        for note in event.notes() {
            match note {
                Note::RequestReceived { conn, correlation_id, .. } => {
                    let is_received =
                        |request: RequestId| request.conn == *conn && request.correlation_id == *correlation_id;
                    let index = self
                        .commits_in_flight
                        .iter()
                        .position(|step| step.request.is_some_and(is_received));
                    commit = index.map(|index| self.commits_in_flight.remove(index));
                }
                Note::OffsetCommitted { partition, offset, .. } if let Some(step) = &commit => {
                    self.incidents.add_commit(step, partition, *offset);
                }
                _ => {}
            }
        }
    }

    fn record_step(&mut self, step: Step) {
        let steps_max = if self.has_backlog { STEPS_MAX + BACKLOG_STEPS_MAX } else { STEPS_MAX };
        if self.steps.len() >= steps_max {
            self.has_unrecorded_steps = true;
            return;
        }

        self.incidents
            .add(step.instance, step.line, Incident::Step(step.clone()));
        self.steps.push(step);
    }
}

/// The operations of an instance in the last event, each with its source line.
fn operations_of(lab: &Lab, instance: InstanceId) -> impl Iterator<Item = (&Operation, Option<u32>)> {
    lab.programs()
        .notes()
        .iter()
        .filter_map(move |(client, note)| match note {
            ProgramNote::Operation { operation, line } if *client == instance => Some((operation, *line)),
            _ => None,
        })
}

/// What has chosen the position in a partition, for the consumer that has handled this event.
fn start_cause(event: &Event, lab: &Lab, partition: &TopicPartition) -> Option<StartCause> {
    let consumer = lab.consumer_state(client_of(lab, event.process()?)?)?;
    let start = consumer.starts.iter().find(|start| start.partition == *partition)?;
    Some(start.cause)
}
