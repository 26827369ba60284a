//! Observes the program under test, event by event. It records the program's *steps*, which are the sends, commits and
//! other changes that a fault can interrupt. It also records its history, and the measurements that requirements limit,
//! such as the longest time between two polls.
//!
//! [`ProgramTrace::add`] reads three sources after each event:
//!
//! - the *operations* that the interpreter has noted, which are the program's calls and their results;
//! - the requests that the program's clients have sent;
//! - the offsets that a group coordinator has stored.
//!
//! A run can have several instances of the program. An *owner* identifies one instance, as an index into the
//! experiment's clients. `handle` is the method that an exercise supplies for processing a record, and `db` is its
//! database.

use super::history::{Incident, IncidentLog, Record};
use super::process::Process;
use super::step::{Call, Request, Step, StepKind, text_of};
use crate::kafka::client::{Client, StartCause};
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
/// The time from the start of a failing call of `handle` or `db` to its `Fail` step. The call lasts longer than this.
const WITHIN_CALL: Duration = Duration::from_us(500);

#[derive(Debug, Clone)]
pub(super) struct UncaughtException {
    pub thread: String,
    pub stack_trace: String,
}

/// The highest value so far, and the call that first reached it.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Peak {
    pub value: u64,
    pub call: Option<Call>,
}

impl Peak {
    fn raise(&mut self, value: u64, at: Instant, line: Option<u32>) {
        if value > self.value {
            *self = Peak { value, call: line.map(|line| Call { at, line }) };
        }
    }
}

#[derive(Debug, Clone, Default)]
pub(super) struct ProgramTrace {
    /// The program's steps, oldest first.
    pub steps: Vec<Step>,
    /// Whether the run has had more steps than were recorded.
    pub has_unrecorded_steps: bool,
    /// Whether the run gets a *backlog*, which is a large number of further records.
    pub has_backlog: bool,
    pub history: IncidentLog,
    /// The values for which `handle` has returned.
    pub handled: Vec<String>,
    /// The longest time from the return of a poll to the next poll.
    pub poll_gap_us: Peak,
    /// The most records that one process has polled and not yet handled.
    pub unhandled: Peak,
    /// The most calls of `handle` that one process has had in progress at once.
    pub parallel: Peak,
    /// The most records that one `poll` has returned.
    pub largest_poll: usize,
    /// Whether the program has run its own code in a thread other than `main`.
    pub is_threaded: bool,
    /// Whether the program has had a consumer with `enable.auto.commit` and partitions, at one of its steps.
    pub commits_automatically: bool,
    /// Like `commits_automatically`, for a consumer with `group.protocol=consumer`. Its automatic commit can include
    /// the records that the same poll returns.
    pub has_racing_auto_commit: bool,
    /// Whether the program has had a consumer with `group.protocol=consumer`, at one of its steps.
    pub uses_consumer_protocol: bool,
    /// The longest `delivery.timeout.ms` of a producer that the program has had at one of its steps.
    pub delivery_timeout: Duration,
    /// The first `send` that a transactional producer has refused because no transaction was open.
    pub send_outside_transaction: Option<Step>,
    /// How many times a process has started.
    pub starts: usize,
    /// The exception that an executor's task threw last.
    pub task_failure: Option<String>,
    /// The first uncaught exception, and the last one with another stack trace.
    pub uncaught: Vec<UncaughtException>,
    /// When the program was last active. An empty poll and a repeated commit do not count.
    pub active_at: Instant,
    /// Each instance of the program.
    processes: Vec<Process>,
    /// The requests that commit offsets, and that no broker has received yet.
    commits_in_flight: Vec<Step>,
}

impl ProgramTrace {
    /// Starts to observe an instance of the program.
    pub(crate) fn follow(&mut self, owner: usize) {
        self.processes.push(Process::new(owner));
    }

    pub(crate) fn owners(&self) -> impl Iterator<Item = usize> + '_ {
        self.processes.iter().map(|process| process.owner)
    }

    pub(crate) fn is_handling(&self) -> bool {
        self.processes.iter().any(|process| !process.handling.is_empty())
    }

    /// Whether a process keeps running although its `main` has thrown, or it has closed the consumer that it polled.
    pub(crate) fn has_zombie(&self, lab: &Lab) -> bool {
        let is_consuming =
            |client| lab.programs().is_open(client) && lab.experiment().clients[client].kind.is_consumer();
        self.processes.iter().any(|process| {
            let has_polled = process.poll_line.is_some();
            process.has_lost_main || (has_polled && !lab.programs().clients_of(process.owner).any(is_consuming))
        })
    }

    /// Finds an endless loop: the step that occurs most often with the same line and items. Returns that step and its
    /// count, if the count is above `repeats_max`.
    pub(crate) fn repeated_step(&self, repeats_max: usize) -> Option<(&Step, usize)> {
        let count = |step: &Step| {
            self.steps
                .iter()
                .filter(|other| other.line == step.line && other.items == step.items)
                .count()
        };

        let steps = self
            .steps
            .iter()
            .filter(|step| step.line.is_some() && !step.items.is_empty());
        // `max_by_key` returns the last of equal counts, so the order is reversed to get the earliest step.
        steps
            .rev()
            .map(|step| (step, count(step)))
            .max_by_key(|(_, count)| *count)
            .filter(|(_, count)| *count > repeats_max)
    }

    /// Notes the settings of the program's clients on which the choice of runs depends.
    pub(crate) fn add_settings(&mut self, lab: &Lab) {
        let owners = self.processes.iter().map(|process| process.owner);
        for client in owners.flat_map(|owner| lab.programs().clients_of(owner)) {
            if let Some(consumer) = lab.consumer_state(client) {
                let commits_automatically = consumer.auto_commit.is_some() && !consumer.positions.is_empty();
                self.commits_automatically |= commits_automatically;
                self.has_racing_auto_commit |= commits_automatically && consumer.uses_consumer_protocol;
                self.uses_consumer_protocol |= consumer.uses_consumer_protocol;
            }
            if let Some(config) = lab.running_client(client).and_then(Client::producer_config) {
                let timeout = Duration::from_ms(config.delivery_timeout_ms.unsigned_abs());
                self.delivery_timeout = self.delivery_timeout.max(timeout);
            }
        }
    }

    /// Records an event, and returns the requests that the program has sent in it. `lab` is right after the event.
    pub(crate) fn add(&mut self, event: &Event, lab: &Lab) -> Vec<Step> {
        let programs = lab.programs();
        let now = event.at;
        // The instance whose client has handled this event, and so may have sent requests in it.
        let sender = match event.what {
            EventKind::Handled { process, .. } => client_of(lab, process).map(|client| programs.owner_of(client)),
            _ => None,
        };

        // The processes are moved out of `self`, so that the methods below can borrow both mutably.
        let mut processes = std::mem::take(&mut self.processes);
        let mut requests = Vec::new();
        for process in &mut processes {
            let owner = process.owner;
            let operations = programs.notes().iter().filter_map(|(client, note)| match note {
                ProgramNote::Operation { operation, line } if *client == owner => Some((operation, *line)),
                _ => None,
            });

            self.finish_handling(process, now);
            if sender == Some(owner) {
                requests = self.add_requests(process, event);
                let has_polled = operations
                    .clone()
                    .any(|(operation, _)| matches!(operation, Operation::Polled(_)));
                // A poll moves the positions too, and is recorded as an operation below.
                if !has_polled {
                    self.add_positions(process, event, lab);
                }
            }
            for (operation, line) in operations {
                self.add_operation(process, operation, now, line);
            }

            // The database has no uncommitted writes once its transaction has ended.
            if programs.uncommitted_writes(owner).is_empty() {
                process.in_database_transaction.clear();
            }
            self.update_lifecycle(process, &programs.lifecycle(owner), now);
        }
        self.processes = processes;

        self.add_stored_offsets(event);
        requests
    }

    fn update_lifecycle(&mut self, process: &mut Process, lifecycle: &ProgramStatus<'_>, now: Instant) {
        self.is_threaded |= lifecycle.is_threaded;
        process.is_stopping |= lifecycle.is_shutting_down;
        if !process.has_failed && !process.is_stopping {
            self.measure_poll_gap(process, now);
        }

        // A start or an end of the process is activity. So is a thread that the search for data races holds, because
        // that thread has work left.
        if process.is_running != lifecycle.is_running || lifecycle.is_holding_thread {
            process.is_running = lifecycle.is_running;
            self.active_at = self.active_at.max(now);
        }
        if !lifecycle.is_running {
            *process = Process::new(process.owner);
        }
    }

    fn measure_poll_gap(&mut self, process: &Process, now: Instant) {
        if let Some(at) = process.polled_at {
            self.poll_gap_us.raise(now.since(at).0, at, process.poll_line);
        }
    }

    fn note_activity(&mut self, process: &mut Process, now: Instant) {
        self.active_at = self.active_at.max(now);
        process.is_idle_since_commit = false;
    }

    /// Records the calls of `handle` that have returned by `now`.
    fn finish_handling(&mut self, process: &mut Process, now: Instant) {
        while let Some(index) = process.handling.iter().position(|(_, step)| step.at <= now) {
            let (record, step) = process.handling.remove(index);
            self.handled.extend_from_slice(&step.items);
            self.note_activity(process, now);
            self.record_step(step);
            if !process.handled.contains(&record) {
                process.handled.push(record);
            }
        }
    }

    fn add_operation(&mut self, process: &mut Process, operation: &Operation, now: Instant, line: Option<u32>) {
        let owner = process.owner;
        match operation {
            Operation::Called(id, call) => self.add_call(process, *id, call, now, line),
            Operation::Completed(id, None) => process.complete_call(*id),
            Operation::Completed(id, Some(exception_class)) => {
                let Some(step) = process.take_call(*id) else { return };
                process.has_failed = true;
                // A closed producer throws this class too, but before the call is made.
                if step.kind == StepKind::Send && *exception_class == "IllegalStateException" {
                    self.send_outside_transaction.get_or_insert_with(|| step.clone());
                }
                self.history
                    .add(step.owner, step.line, Incident::Failed(step, exception_class));
            }
            Operation::Acknowledged(id, partition, offset) => {
                let Some(send) = process.take_call(*id) else { return };
                let incident =
                    Incident::Acknowledged { values: send.items, partition: partition.clone(), offset: *offset };
                self.history.add(send.owner, send.line, incident);
            }
            Operation::Polled(records) => self.add_polled(process, records, now),
            Operation::Effect(effect, takes_effect_at) => {
                let step = Step { at: *takes_effect_at, ..process.effect_step(effect, now, line) };
                if let ProgramEffect::Handle(record) = effect {
                    // The step is recorded when the call returns, in `finish_handling`.
                    self.parallel.raise(process.handling.len() as u64 + 1, now, line);
                    process.handling.push((Record::of(record), step));
                } else {
                    process.in_database_transaction.extend_from_slice(&step.items);
                    self.note_activity(process, now);
                    self.record_step(step);
                }
            }
            Operation::TaskFailed(exception) => self.task_failure = Some(exception.clone()),
            Operation::Started => {
                self.starts += 1;
                process.started_at = now;
                self.history.add(owner, line, Incident::Started);
            }
            Operation::Exited(Some(code)) => self.history.add(owner, line, Incident::Exited(*code)),
            Operation::Exited(None) => self.history.add(owner, line, Incident::Crashed),
            Operation::FoundRow { table, key } => {
                self.history
                    .add(owner, line, Incident::FoundRow { table: table.clone(), key: key.clone() });
            }
            Operation::RollBackDatabase => {
                let keys = std::mem::take(&mut process.in_database_transaction);
                self.history.add(owner, line, Incident::RolledBack(keys));
            }
            Operation::Threw(effect) => self.add_thrown(process, effect, now, line),
            Operation::Uncaught { thread, class, stack_trace } => {
                process.has_lost_main |= thread == "main";
                self.keep_uncaught(thread, stack_trace);
                self.history
                    .add(owner, line, Incident::Uncaught { thread: thread.clone(), class: class.clone() });
            }
        }
    }

    fn keep_uncaught(&mut self, thread: &str, stack_trace: &str) {
        if self.uncaught.iter().any(|known| known.stack_trace == stack_trace) {
            return;
        }

        // Keep the first exception, and replace the latest.
        self.uncaught.truncate(1);
        self.uncaught
            .push(UncaughtException { thread: thread.to_owned(), stack_trace: stack_trace.to_owned() });
    }

    /// Records a call of `handle` or `db` that throws an injected exception.
    fn add_thrown(&mut self, process: &mut Process, effect: &ProgramEffect, now: Instant, line: Option<u32>) {
        self.note_activity(process, now);

        let step = process.effect_step(effect, now, line);
        if !process.has_failed {
            process.has_failed = true;
            self.record_step(Step { at: now + WITHIN_CALL, kind: StepKind::Fail, ..step.clone() });
        }
        self.history.add(process.owner, line, Incident::Threw(step));
    }

    /// Records a call of a producer or a consumer.
    fn add_call(&mut self, process: &mut Process, id: CallId, call: &ClientCall, now: Instant, line: Option<u32>) {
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
            ClientCall::Unread(positions) => {
                for (partition, offset) in positions {
                    process.rewind(partition, *offset);
                    self.history.mark_unreturned(process.owner, partition, *offset);
                }
                return;
            }
            ClientCall::Send(value) => (StepKind::Send, vec![text_of(value.as_deref())]),
            ClientCall::CommitOffsets(offsets) => (StepKind::CommitOffsets, process.commit(offsets.as_deref())),
            ClientCall::EndTransaction { commits } => {
                (StepKind::EndTransaction { commits: *commits }, process.in_transaction.clone())
            }
        };

        // A send is a step already as a call. A commit or the end of a transaction becomes one with its request.
        let step = process.step(now, line, kind, items);
        if step.kind == StepKind::Send {
            process.in_transaction.extend_from_slice(&step.items);
            self.note_activity(process, now);
            self.record_step(step.clone());
        }
        if process.pending_calls.len() < STEPS_MAX {
            process.pending_calls.push((id, step));
        }
    }

    fn add_polled(&mut self, process: &mut Process, records: &[ConsumerRecord], now: Instant) {
        process.polled_at = Some(now);
        if records.is_empty() {
            return;
        }

        self.note_activity(process, now);
        self.largest_poll = self.largest_poll.max(records.len());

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
        self.unhandled.raise(unhandled as u64, now, process.poll_line);
        self.history.add_poll(process.owner, process.poll_line, records);
    }

    /// Records the positions that a seek, a committed offset or a reset has set.
    fn add_positions(&mut self, process: &mut Process, event: &Event, lab: &Lab) {
        let is_call = matches!(event.what, EventKind::Handled { input: Input::Command { .. }, .. });
        for note in event.notes() {
            let Note::PositionSet { partition, offset } = note else { continue };
            let line = process.seek_line.take();
            // Three things set a position: a seek, which has a `line`; a response with a committed offset or a reset,
            // which arrives outside a call; and a poll that reads on. Only the first two are incidents.
            if line.is_some() || !is_call {
                process.rewind(partition, *offset);
                let cause = start_cause(event, lab, partition);
                self.history.add(
                    process.owner,
                    line,
                    Incident::Positioned { partition: partition.clone(), offset: *offset, cause },
                );
            }
        }
    }

    /// Records the requests of this event that are steps, and returns them.
    fn add_requests(&mut self, process: &mut Process, event: &Event) -> Vec<Step> {
        let mut requests = Vec::new();
        for (effect, sent) in (0..).zip(event.effects()) {
            let EffectKind::Send { conn, ref chunks } = sent.kind else { continue };
            let frame = without_size(chunks.clone());
            let Some(frame) = frame.and_then(|frame| RequestFrame::new(frame).ok()) else { continue };
            let Some(mut step) = process.request_step(&frame, event.at) else { continue };

            let write = FrameId { ordinal: event.id.ordinal, effect };
            step.request = Some(Request { write, conn: peer_of(conn), correlation_id: frame.correlation_id() });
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
    fn add_stored_offsets(&mut self, event: &Event) {
        // The offsets in a note belong to the request that the broker has received last in this event.
        let mut commit = None;
        for note in event.notes() {
            match note {
                Note::RequestReceived { conn, correlation_id, .. } => {
                    let is_received =
                        |request: Request| request.conn == *conn && request.correlation_id == *correlation_id;
                    let index = self
                        .commits_in_flight
                        .iter()
                        .position(|step| step.request.is_some_and(is_received));
                    commit = index.map(|index| self.commits_in_flight.remove(index));
                }
                Note::OffsetCommitted { partition, offset, .. } if let Some(step) = &commit => {
                    self.history.add_commit(step, partition, *offset);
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

        self.history.add(step.owner, step.line, Incident::Step(step.clone()));
        self.steps.push(step);
    }
}

/// What has chosen the position in a partition, for the consumer that has handled this event.
fn start_cause(event: &Event, lab: &Lab, partition: &TopicPartition) -> Option<StartCause> {
    let consumer = lab.consumer_state(client_of(lab, event.process()?)?)?;
    let start = consumer.starts.iter().find(|start| start.partition == *partition)?;
    Some(start.cause)
}
