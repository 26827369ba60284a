//! Observes the program under test, event by event, and records its [`Step`]s: the sends, commits and other changes at
//! which a fault can be injected. It also logs incidents for the failure report, and takes measurements.
//!
//! [`ProgramTrace::observe_event`] is called after each event of the simulator, and passes it to these files:
//!
//! | file | what it records |
//! |---|---|
//! | `operations` | what the Java interpreter reports, such as a call of `handle`, which processes a record |
//! | `client_calls` | those operations that are calls of a producer or a consumer |
//! | `requests` | the requests that these clients send, and the offsets that a coordinator stores for them |
//! | `positions` | the jumps of a consumer's position |

mod client_calls;
mod operations;
mod positions;
mod requests;

use self::operations::operations_in_last_event;
use super::incidents::{Incident, IncidentLog};
use super::measurements::{ClientSettings, Measurements};
use super::process::Process;
use super::step::{InstanceId, Step};
use super::uncaught::UncaughtExceptions;
use crate::lab::simulation::Lab;
use crate::presentation::history::state::client_of;
use crate::protocol::node::Instant;
use crate::simulator::runner::ProgramStatus;
use crate::simulator::sim::{Event, EventKind};

/// How many steps a run records. It also limits a process's polled records and pending calls.
pub(super) const STEPS_MAX: usize = 1_000;
/// How many further steps a run with a backlog records.
const BACKLOG_STEPS_MAX: usize = 3_000;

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
        let is_open_consumer =
            |client| lab.programs().is_open(client) && lab.experiment().clients[client].kind.is_consumer();
        self.processes.iter().any(|process| {
            let has_polled = process.poll_line.is_some();
            let has_open_consumer = || lab.programs().clients_of(process.instance).any(is_open_consumer);
            process.has_main_thrown || (has_polled && !has_open_consumer())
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
            for (operation, line) in operations_in_last_event(lab, instance) {
                self.record_operation(process, operation, now, line);
            }

            // The database has no uncommitted writes once its transaction has ended.
            if programs.uncommitted_writes(instance).is_empty() {
                process.database_transaction_keys.clear();
            }
            self.record_status(process, &programs.lifecycle(instance), now);
        }
        self.processes = processes;

        self.record_stored_offsets(event);
        requests
    }

    /// Records the process's status after an event. A process that has ended is reset for its next start.
    fn record_status(&mut self, process: &mut Process, status: &ProgramStatus<'_>, now: Instant) {
        self.is_threaded |= status.is_threaded;
        process.is_stopping |= status.is_shutting_down;

        // After an exception or a shutdown signal, a correct program may stop polling and exit. The time since its last
        // poll then counts as a gap only if it does poll again.
        let may_stop_polling = process.has_failed_call || process.is_stopping;
        if !may_stop_polling {
            self.measure_poll_gap(process, now);
        }

        let has_started_or_ended = process.is_running != status.is_running;
        // The search for data races suspends threads on purpose. Such a thread has work left, so it counts as active.
        if has_started_or_ended || status.is_holding_thread {
            self.active_at = self.active_at.max(now);
        }

        process.is_running = status.is_running;
        if !status.is_running {
            *process = Process::new(process.instance);
        }
    }

    /// Measures the time since the last poll has returned, which an exercise can limit.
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
