//! One run of the program under test. [`Trial::advance`] simulates it event by event, and injects its faults.
//!
//! A fault becomes one or more [`Control`]s, which are commands to the simulator such as "crash this process", each
//! scheduled for an instant of its own. A reader can give the same commands on the page, so a share link can replay the
//! run. Twice per simulated second, the trial also schedules the recovery from its faults, and checks if it is over.
//!
//! The experiment's list of clients has an entry for each running *instance* of the program, and one for each producer
//! or consumer that an instance creates. Both are identified by their index in that list.

mod ending;
mod faults;
mod problem;
mod recovery;
mod with_backlog;

use std::sync::Arc;

pub(super) use self::ending::SETTLE_TIMEOUT;
pub(super) use self::problem::{CoverageGap, Problem};
use self::recovery::PendingRecovery;
pub(super) use self::with_backlog::BacklogStart;
use self::with_backlog::ScheduledBacklog;
use super::frame_faults::{AffectedFrame, FrameFaults};
use super::incidents::Incident;
use super::points::{FaultPoint, INJECTION_MARGIN};
use super::trace::ProgramTrace;
use crate::kafka::client::ConsumerState;
use crate::lab::simulation::{Action, Lab};
use crate::presentation::history::run::ResolvedAction;
use crate::protocol::node::{Duration, Instant};
use crate::simulator::experiment::exercise::Exercise;
use crate::simulator::experiment::{ClientCommand, Control, JavaFault, NodeCommand};
use crate::simulator::runner::ProgramStatus;
use crate::simulator::sim::{Event, Fault, Replayable};

/// The simulated time between two evaluations of whether the run is over.
const EVALUATION_INTERVAL: Duration = Duration::from_ms(500);
/// The time from a crash of the program to its restart.
const RESTART_AFTER: Duration = Duration::from_ms(500);

pub(super) enum TrialStatus {
    Running,
    Passed,
    Failed(Problem),
}

/// A control or a frame fault that was applied when `ordinal` events had happened.
#[derive(Clone)]
pub(super) struct AppliedAction {
    pub at: Instant,
    pub ordinal: u64,
    /// The hash of the events before the action, which a replay must reproduce.
    pub trace_hash: u64,
    pub action: ResolvedAction,
}

/// The moment right before a fault takes effect.
#[derive(Clone, Copy)]
pub(super) struct BeforeFault {
    /// The number of the last event before the fault.
    pub ordinal: u64,
    pub at: Instant,
}

#[derive(Clone)]
struct ScheduledControl {
    at: Instant,
    control: Control,
}

/// Something that a trial does between two events.
#[derive(Clone, Copy)]
enum Task {
    BeginFault,
    ApplyControl,
    Evaluate,
}

#[derive(Clone)]
pub(super) struct Trial {
    /// The simulation of the cluster and the program.
    pub lab: Lab,
    pub trace: ProgramTrace,
    /// The faults to inject, in order.
    pub faults: Vec<FaultPoint>,
    pub applied_actions: Vec<AppliedAction>,
    /// The moment before the latest fault, at which the page opens a failed run.
    pub before_fault: Option<BeforeFault>,
    exercise: Arc<Exercise>,
    /// How many of `faults` have begun.
    faults_begun: usize,
    /// The controls that are still to be applied, in order. No two have the same instant.
    scheduled_controls: Vec<ScheduledControl>,
    frame_faults: FrameFaults,
    recoveries: Vec<PendingRecovery>,
    /// The program is expected to exit. Until it does, a lack of activity may only mean that it is sleeping.
    awaits_exit: bool,
    /// Every event up to this instant has happened. It can be later than the lab's clock, which stops at an event.
    simulated_until: Instant,
    next_evaluation: Instant,
    backlog: Option<ScheduledBacklog>,
    /// The number of the run's first event, from which its events are counted.
    first_ordinal: u64,
}

impl Trial {
    /// Starts a run without faults. `lab` is at t = 0. `timing` changes the schedule of threads or of automatic commits
    /// for the whole run.
    pub(crate) fn new(lab: Lab, exercise: Arc<Exercise>, timing: Option<JavaFault>) -> Trial {
        let mut trial = Trial {
            awaits_exit: lab
                .experiment()
                .java_program(&exercise.client)
                .is_some_and(|program| !program.is_endless),
            faults: Vec::new(),
            applied_actions: Vec::new(),
            before_fault: None,
            faults_begun: 0,
            scheduled_controls: Vec::new(),
            frame_faults: FrameFaults::default(),
            recoveries: Vec::new(),
            simulated_until: lab.now(),
            next_evaluation: lab.now() + EVALUATION_INTERVAL,
            backlog: None,
            first_ordinal: lab.next_ordinal(),
            lab,
            trace: ProgramTrace::default(),
            exercise,
        };

        let name = trial.exercise.client.clone();
        trial.trace.active_at = trial.now();
        let first_instance = trial.client_named(&name).unwrap_or(0);
        trial.trace.add_instance(first_instance);
        if let Some(fault) = timing {
            // The search for races must begin before the program's first statement, which may create a collection.
            let delay = if fault == JavaFault::FindRaces { Duration::from_us(1) } else { INJECTION_MARGIN };
            trial.schedule(trial.now() + delay, Control::Java { name, fault });
        }
        trial
    }

    /// A copy of this run that continues with these faults.
    pub(crate) fn with_faults(&self, faults: Vec<FaultPoint>, exercise: Arc<Exercise>, awaits_exit: bool) -> Trial {
        Trial { faults, exercise, awaits_exit, ..self.clone() }
    }

    /// Executes one event, or else the task that is due before the next event.
    pub(crate) fn advance(&mut self) -> TrialStatus {
        let (due_at, task) = self.next_task();
        let mut events = Vec::new();
        if self.lab.step_until(due_at, &mut events) {
            for event in &events {
                self.observe(event);
            }
            return self.check_limits();
        }

        self.simulated_until = self.simulated_until.max(due_at);
        match task {
            Task::BeginFault => {
                self.begin_fault(&self.faults[self.faults_begun].clone());
                self.faults_begun += 1;
                TrialStatus::Running
            }
            Task::ApplyControl => {
                let ScheduledControl { at, control } = self.scheduled_controls.remove(0);
                if self.lab.check_control(&control).is_ok() {
                    self.apply_control(at, control);
                }
                TrialStatus::Running
            }
            Task::Evaluate => {
                self.next_evaluation = due_at + EVALUATION_INTERVAL;
                self.schedule_due_recoveries();
                self.evaluate()
            }
        }
    }

    /// The earliest task, and the instant up to which events run before it.
    fn next_task(&self) -> (Instant, Task) {
        let fault = self
            .faults
            .get(self.faults_begun)
            .map(|fault| (fault.diverges_after(), Task::BeginFault));
        // A control precedes the events of its instant, so the simulation stops one microsecond before it.
        let control = self
            .scheduled_controls
            .first()
            .map(|next| (Instant(next.at.0 - 1), Task::ApplyControl));
        let evaluation = (self.next_evaluation, Task::Evaluate);

        // Of several tasks with the same instant, the first in this list wins.
        let tasks = [fault, control, Some(evaluation)].into_iter().flatten();
        tasks.min_by_key(|(at, _)| *at).unwrap_or(evaluation)
    }

    /// Schedules a control at the first free microsecond from `at` on.
    fn schedule(&mut self, mut at: Instant, control: Control) {
        while self.scheduled_controls.iter().any(|other| other.at == at) {
            at.0 += 1;
        }

        let index = self.scheduled_controls.partition_point(|other| other.at < at);
        self.scheduled_controls
            .insert(index, ScheduledControl { at, control });
    }

    /// Applies a control, and logs it for the failure report if it is a fault. A crash also schedules the restart.
    fn apply_control(&mut self, at: Instant, control: Control) {
        if let Some((name, incident)) = self.incident_of(&control)
            && let Some(instance) = self.client_named(&name)
        {
            if let Incident::Crashed | Incident::BrokerCrashed(_) = incident {
                self.before_fault = Some(BeforeFault { ordinal: self.lab.next_ordinal() - 1, at });
            }
            if let Incident::Crashed = incident {
                self.schedule(at + RESTART_AFTER, Control::Client { name, command: ClientCommand::Restart });
            }
            self.trace.incidents.add(instance, None, incident);
        }

        self.record_for_replay(at, ResolvedAction::Control(control.clone()));
        self.lab.act(at, &Action::Control(control));
    }

    /// The name of the program instance for which a control is logged, and the incident that it is logged as.
    fn incident_of(&self, control: &Control) -> Option<(String, Incident)> {
        let (name, incident) = match control {
            Control::Client { name, command: ClientCommand::Crash } => (name, Incident::Crashed),
            Control::Client { name, command: ClientCommand::Close } => (name, Incident::ShutdownSignalled),
            Control::Java { name, fault: JavaFault::Pause } => (name, Incident::Paused),
            Control::Java { name, fault: JavaFault::Resume } => (name, Incident::Resumed),
            Control::Node { node, command: NodeCommand::Kill | NodeCommand::CutPower } => {
                (&self.exercise.client, Incident::BrokerCrashed(*node))
            }
            _ => return None,
        };
        Some((name.clone(), incident))
    }

    /// Records an action that is about to be applied. The action counts as activity, so the run cannot end right away.
    fn record_for_replay(&mut self, at: Instant, action: ResolvedAction) {
        let ordinal = self.lab.next_ordinal();
        let trace_hash = self.lab.world().trace_hash().value();
        self.applied_actions
            .push(AppliedAction { at, ordinal, trace_hash, action });
        self.trace.active_at = self.trace.active_at.max(at);
    }

    /// Adds an event to the trace, and injects the faults of the requests and responses that were sent in it.
    fn observe(&mut self, event: &Event) {
        self.trace_added_instance();

        let requests = self.trace.observe_event(event, &self.lab);
        let affected = self
            .frame_faults
            .take_affected_frames(event, &requests, self.trace.start_count);
        for AffectedFrame { frame, action, is_repeat } in affected {
            if !is_repeat {
                self.before_fault = Some(BeforeFault { ordinal: event.id.ordinal, at: event.at });
            }
            // The program must not count as idle while the fault lasts.
            self.trace.active_at = self.trace.active_at.max(event.at + action.span());

            self.record_for_replay(event.at, ResolvedAction::FrameFault(frame, action));
            self.lab
                .act(event.at, &Action::Fault(Fault::Frame { write: frame, action }));
        }
    }

    /// Starts to trace the instance of the program that the last control has added, if it has added one.
    fn trace_added_instance(&mut self) {
        if let Some(last) = self.applied_actions.last()
            && let ResolvedAction::Control(Control::AddInstance { name, .. }) = &last.action
            && let Some(instance) = self.client_named(name)
            && self.trace.instances().all(|known| known != instance)
        {
            self.trace.add_instance(instance);
        }
    }

    pub(crate) fn now(&self) -> Instant {
        self.simulated_until.max(self.lab.now())
    }

    pub(crate) fn name_of(&self, client: usize) -> &String {
        &self.lab.experiment().clients[client].name
    }

    /// The index of an instance of the program, or of any other entry in the experiment's list of clients.
    fn client_named(&self, name: &str) -> Option<usize> {
        self.lab
            .experiment()
            .clients
            .iter()
            .position(|client| client.name == name)
    }

    /// A name for a new client: `stem` with the first free number from 2 on.
    fn unused_name(&self, stem: &str) -> String {
        let mut names = (2..).map(|number| format!("{stem}{number}"));
        names
            .find(|name| self.client_named(name).is_none())
            .unwrap_or_default()
    }

    /// Whether the program has no call of `handle`, although the exercise expects one. `handle(record)` is the method
    /// that an exercise supplies for processing a record.
    pub(crate) fn omits_expected_handle_call(&self) -> bool {
        let calls_handle = |instance| self.lab.programs().calls_handle(instance);
        self.exercise_expects_handle_call() && !self.trace.instances().any(calls_handle)
    }

    fn exercise_expects_handle_call(&self) -> bool {
        // `handle` adds each record to a list. An exercise has such a list only if it expects calls of `handle`.
        let handled_record_lists = self.lab.experiment().results_of(&self.exercise.client);
        !handled_record_lists.is_empty()
    }

    pub(crate) fn instance_statuses(&self) -> impl Iterator<Item = ProgramStatus<'_>> {
        self.trace
            .instances()
            .map(|instance| self.lab.programs().lifecycle(instance))
    }

    /// The producers and consumers that the instances of the program have created.
    pub(crate) fn clients(&self) -> impl Iterator<Item = usize> {
        self.trace
            .instances()
            .flat_map(|instance| self.lab.programs().clients_of(instance))
    }

    pub(crate) fn consumers(&self) -> impl Iterator<Item = ConsumerState> {
        self.clients().filter_map(|client| self.lab.consumer_state(client))
    }

    pub(crate) fn has_exited(&self) -> bool {
        self.instance_statuses().all(|status| status.ending.is_some())
    }
}
