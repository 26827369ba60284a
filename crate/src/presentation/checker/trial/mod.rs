//! One run of the program under test. [`Trial::advance`] simulates it, and injects its faults on the way.
//!
//! A *point* is a fault at a step of the program. When a point begins, `faults` turns it into *controls*, which are
//! commands to the simulator, such as "crash this process". Each control is planned for an instant of its own. A
//! regular *review* plans the recovery from a fault, and lets `ending` decide whether the run is over.
//!
//! The checker intervenes only in ways that a reader could on the page, so the run can be replayed from a share link.
//! An *owner* is one instance of the program, as an index into the experiment's clients. `handle` is the method that an
//! exercise supplies for processing a record. A *backlog* is a large number of further records, which the last round of
//! a check sends to a consumer.

mod ending;
mod faults;

use std::sync::Arc;

pub(super) use self::ending::DURATION_MAX;
use self::faults::Recovery;
use super::backlog::{Backlog, PART_RECORDS, usual_work};
use super::frame_faults::{AffectedFrame, FrameFaults};
use super::history::Incident;
use super::points::{FaultPoint, LEAD};
use super::requirements::Unmet;
use super::step::Step;
use super::trace::ProgramTrace;
use crate::basics::message::Message;
use crate::basics::ordered::BTreeMap;
use crate::java::Race;
use crate::kafka::client::ConsumerState;
use crate::lab::simulation::{Action, Lab};
use crate::presentation::history::run::ResolvedAction;
use crate::protocol::node::{Duration, Instant};
use crate::simulator::experiment::exercise::Exercise;
use crate::simulator::experiment::{ClientCommand, Control, JavaFault, NodeCommand};
use crate::simulator::runner::ProgramStatus;
use crate::simulator::sim::{Event, Fault, Replayable};

/// The simulated time between two reviews.
const REVIEW_EVERY: Duration = Duration::from_ms(500);
/// The time from a crash to the restart, and from a pause to the start of another instance.
const RESTART_AFTER: Duration = Duration::from_ms(500);

/// A slower `handle` is shortened to this, so that a backlog adds little to the time of a check.
const BACKLOG_PROCESSING_MAX: Duration = Duration::from_ms(300);
/// The idle time between the two parts of a backlog. A program that commits once a minute then does so at the next
/// record.
const BACKLOG_PAUSE: Duration = Duration::from_ms(65_000);

pub(super) enum TrialStatus {
    Running,
    Passed,
    Failed(Problem),
}

pub(super) enum Problem {
    Unmet(Unmet),
    /// The program meets the requirements without touching a record or a row, so they test nothing.
    NoSteps,
    /// The program meets the requirements, but does not become idle.
    NeverIdle,
    /// The program polls or retries without waiting, so the run cannot be finished. A requirement may be unmet too.
    TooManyEvents(Option<Unmet>),
    /// The program keeps sending this value, which the broker will never accept.
    EndlessRetry(String),
    /// The program has reached a limit of the interpreter, or something that is not supported.
    Stopped(Message),
    /// Two threads have been inside a collection without a lock at the same time.
    Race(Race),
    /// The run proves no mistake, but the check cannot end in a pass either.
    Incomplete(CoverageGap),
}

/// What a check has been unable to try.
pub(super) enum CoverageGap {
    /// A run without faults has had steps that were not recorded, and so get no faults.
    TooManySteps,
    /// The `send` on this line was refused, because no transaction was open. Kafka's producer would still buffer its
    /// record, and ours does not.
    SendOutsideTransaction(Option<u32>),
    /// The program has not worked through the backlog, whose first record has this value.
    UnfinishedBacklog(String),
    /// The program commits records of the backlog before it has finished them. But a requirement that might forbid that
    /// was dropped, because the backlog's generated records violate it even without a fault.
    UnjudgedBacklog,
}

/// The backlog of a run.
#[derive(Clone)]
struct PlannedBacklog {
    /// When its last record is sent.
    ends: Instant,
    first_value: String,
    /// An example of what the program did with the exercise's own records, such as its call of `handle`. If it takes a
    /// like step for the backlog, it has been able to read it.
    work: Option<Step>,
}

/// A control or a frame fault that was applied when `ordinal` events had happened.
#[derive(Clone)]
pub(super) struct AppliedAction {
    pub at: Instant,
    pub ordinal: u64,
    /// The hash of the events before it, which a replay must reproduce.
    pub trace_hash: u64,
    pub intervention: ResolvedAction,
}

/// The moment right before a fault takes effect.
#[derive(Clone, Copy)]
pub(super) struct BeforeFault {
    /// The ordinal of the last event before the fault.
    pub ordinal: u64,
    pub at: Instant,
}

#[derive(Clone)]
pub(super) struct Trial {
    pub lab: Lab,
    pub trace: ProgramTrace,
    /// The run's faults, in order.
    pub points: Vec<FaultPoint>,
    /// The interventions that have been made so far.
    pub interventions: Vec<AppliedAction>,
    /// The moment before the latest fault, at which the page opens a failed run.
    pub before_fault: Option<BeforeFault>,
    exercise: Arc<Exercise>,
    /// How many of `points` have begun.
    begun_points: usize,
    /// The controls that are still to be applied, in order. No two have the same instant.
    planned: Vec<(Instant, Control)>,
    frame_faults: FrameFaults,
    /// The recoveries that are not due yet, each with the point of its fault.
    recoveries: Vec<(Recovery, FaultPoint)>,
    /// The program is expected to exit. Until it does, a lack of activity may only mean that it is sleeping.
    awaits_exit: bool,
    /// Every event up to this instant has happened.
    reached: Instant,
    next_review: Instant,
    backlog: Option<PlannedBacklog>,
    /// The ordinal of the run's first event, from which its events are counted.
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
            points: Vec::new(),
            interventions: Vec::new(),
            before_fault: None,
            begun_points: 0,
            planned: Vec::new(),
            frame_faults: FrameFaults::default(),
            recoveries: Vec::new(),
            reached: lab.now(),
            next_review: lab.now() + REVIEW_EVERY,
            backlog: None,
            first_ordinal: lab.next_ordinal(),
            lab,
            trace: ProgramTrace::default(),
            exercise,
        };

        let name = trial.exercise.client.clone();
        trial.trace.active_at = trial.now();
        trial.trace.follow(trial.client_named(&name).unwrap_or(0));
        if let Some(fault) = timing {
            // The search for races must begin before the program's first statement, which may create a collection.
            let delay = if fault == JavaFault::FindRaces { Duration::from_us(1) } else { LEAD };
            trial.plan(trial.now() + delay, Control::Java { name, fault });
        }
        trial
    }

    pub(crate) fn name_of(&self, client: usize) -> &String {
        &self.lab.experiment().clients[client].name
    }

    fn client_named(&self, name: &str) -> Option<usize> {
        self.lab
            .experiment()
            .clients
            .iter()
            .position(|client| client.name == name)
    }

    pub(crate) fn now(&self) -> Instant {
        self.reached.max(self.lab.now())
    }

    /// Whether the exercise's starter code calls the supplied `handle`, and the program under test does not.
    pub(crate) fn ignores_handle(&self) -> bool {
        let program = self.lab.experiment().program_of(&self.exercise.client);
        // `kept` names a program's results. For Java those are only the records of `handle`, so the list is empty
        // unless the starter may call it. The list stays when the reader's program replaces the starter.
        let expects_handle = program.is_some_and(|program| !program.kept.is_empty());
        let calls_handle = |owner| self.lab.programs().calls_handle(owner);
        expects_handle && !self.trace.owners().any(calls_handle)
    }

    pub(crate) fn instances(&self) -> impl Iterator<Item = ProgramStatus<'_>> {
        self.trace.owners().map(|owner| self.lab.programs().lifecycle(owner))
    }

    /// The clients that the instances of the program have created.
    pub(crate) fn clients(&self) -> impl Iterator<Item = usize> {
        self.trace
            .owners()
            .flat_map(|owner| self.lab.programs().clients_of(owner))
    }

    pub(crate) fn consumers(&self) -> impl Iterator<Item = ConsumerState> {
        self.clients().filter_map(|client| self.lab.consumer_state(client))
    }

    pub(crate) fn has_exited(&self) -> bool {
        self.instances().all(|instance| instance.ending.is_some())
    }

    /// A copy of this run that continues with these faults.
    pub(crate) fn with_faults(&self, points: Vec<FaultPoint>, exercise: Arc<Exercise>, awaits_exit: bool) -> Trial {
        Trial { points, exercise, awaits_exit, ..self.clone() }
    }

    /// A copy of this run, which has passed, with a backlog of records planned. Returns `None` if the program has
    /// exited, or needs no backlog.
    ///
    /// The copy has no requirements, because it only lists the program's steps. The returned exercise has the
    /// requirements for the runs with faults, which include the backlog's records.
    pub(crate) fn with_backlog(&self) -> Option<(Trial, Exercise)> {
        if self.has_exited() {
            return None;
        }

        let producer = self.unused_name("Producer");
        let Backlog { sends, first_value, exercise } = Backlog::new(&self.lab, &self.trace, &self.exercise, &producer)?;
        let without_requirements = Exercise { requirements: Vec::new(), ..Exercise::clone(&self.exercise) };
        let mut trial = self.with_faults(Vec::new(), Arc::new(without_requirements), self.awaits_exit);
        let ends = trial.plan_backlog(producer, sends);
        trial.backlog = Some(PlannedBacklog { ends, first_value, work: usual_work(&self.trace.steps).cloned() });
        trial.trace.has_backlog = true;
        Some((trial, exercise))
    }

    /// Plans a new producer, and its sends in two parts with a pause between them. It also shortens a slow `handle`.
    /// Returns the instant of the last send.
    fn plan_backlog(&mut self, producer: String, sends: Vec<Control>) -> Instant {
        let mut at = self.now() + LEAD;
        let programs = self.lab.programs();
        let handler = self.trace.owners().find(|owner| programs.calls_handle(*owner));
        let mut processing_time = handler
            .and_then(|owner| programs.processing_time(owner))
            .unwrap_or_default();
        if processing_time > BACKLOG_PROCESSING_MAX {
            processing_time = BACKLOG_PROCESSING_MAX;
            let client = self.exercise.client.clone();
            self.plan(at, Control::ProcessingTime { client, ms: processing_time.as_ms() as u32 });
        }

        self.plan(at, Control::AddProducer { name: producer, config: BTreeMap::new() });
        // The pause begins when the program has had the time to process the first part.
        let between_parts = Duration(processing_time.0 * PART_RECORDS as u64) + BACKLOG_PAUSE;
        for (index, send) in sends.into_iter().enumerate() {
            at += if index == PART_RECORDS { between_parts } else { LEAD };
            self.plan(at, send);
        }
        at
    }

    /// The problem to report for a run that has ended with `problem`.
    ///
    /// With a backlog, only an unmet requirement proves a mistake. The backlog is generated, so a correct program may
    /// be unable to read its records, or to finish them within the limits.
    pub(crate) fn reported(&self, problem: Problem) -> Problem {
        match (&self.backlog, problem) {
            (None, problem) | (_, problem @ Problem::Unmet(Unmet::Requirement { .. })) => problem,
            (Some(backlog), _) => Problem::Incomplete(CoverageGap::UnfinishedBacklog(backlog.first_value.clone())),
        }
    }

    /// A name for a new client: `stem` with the first free number from 2 on.
    fn unused_name(&self, stem: &str) -> String {
        let mut names = (2..).map(|number| format!("{stem}{number}"));
        names
            .find(|name| self.client_named(name).is_none())
            .unwrap_or_default()
    }

    /// Executes one event, or else does what is due before the next.
    pub(crate) fn advance(&mut self) -> TrialStatus {
        // Run until the next fault begins, the next control is due or the next review, whichever is first. A control
        // precedes the events of its instant, so the run stops one microsecond before it.
        let point_at = self.points.get(self.begun_points).map(FaultPoint::begins);
        let control_at = self.planned.first().map(|(at, _)| Instant(at.0 - 1));
        let limit = [point_at, control_at]
            .into_iter()
            .flatten()
            .fold(self.next_review, Instant::min);

        let mut events = Vec::new();
        if self.lab.step_until(limit, &mut events) {
            for event in &events {
                self.observe(event);
            }
            return self.check_limits();
        }

        self.reached = self.reached.max(limit);
        if point_at == Some(limit) {
            self.begin_fault(&self.points[self.begun_points].clone());
            self.begun_points += 1;
        } else if control_at == Some(limit) {
            let (at, control) = self.planned.remove(0);
            if self.lab.check_control(&control).is_ok() {
                self.apply_control(at, control);
            }
        } else {
            self.next_review = limit + REVIEW_EVERY;
            self.recover();
            return self.review();
        }
        TrialStatus::Running
    }

    /// Applies a planned control, and adds it to the history if it is an incident. A crash also plans the restart.
    fn apply_control(&mut self, at: Instant, control: Control) {
        if let Some((name, incident)) = self.incident_of(&control)
            && let Some(owner) = self.client_named(&name)
        {
            if let Incident::Crashed | Incident::BrokerCrashed(_) = incident {
                self.before_fault = Some(BeforeFault { ordinal: self.lab.next_ordinal() - 1, at });
            }
            if let Incident::Crashed = incident {
                self.plan(at + RESTART_AFTER, Control::Client { name, command: ClientCommand::Restart });
            }
            self.trace.history.add(owner, None, incident);
        }

        self.intervene(at, ResolvedAction::Control(control.clone()), &Action::Control(control));
    }

    /// The name of the program instance in whose history a control appears, and the incident that it appears as.
    fn incident_of(&self, control: &Control) -> Option<(String, Incident)> {
        let (name, incident) = match control {
            Control::Client { name, command: ClientCommand::Crash } => (name, Incident::Crashed),
            Control::Client { name, command: ClientCommand::Close } => (name, Incident::Interrupted),
            Control::Java { name, fault: JavaFault::Pause } => (name, Incident::Paused),
            Control::Java { name, fault: JavaFault::Resume } => (name, Incident::Resumed),
            Control::Node { node, command: NodeCommand::Kill | NodeCommand::CutPower } => {
                (&self.exercise.client, Incident::BrokerCrashed(*node))
            }
            _ => return None,
        };
        Some((name.clone(), incident))
    }

    /// Applies an action to the lab, and records it so that the run can be replayed.
    fn intervene(&mut self, at: Instant, intervention: ResolvedAction, action: &Action) {
        let ordinal = self.lab.next_ordinal();
        let trace_hash = self.lab.world().trace_hash().value();
        self.interventions
            .push(AppliedAction { at, ordinal, trace_hash, intervention });

        self.trace.active_at = self.trace.active_at.max(at);
        self.lab.act(at, action);
    }

    /// Schedules a control at the first free microsecond from `at` on.
    fn plan(&mut self, mut at: Instant, control: Control) {
        while self.planned.iter().any(|(other, _)| *other == at) {
            at.0 += 1;
        }

        let index = self.planned.partition_point(|(other, _)| *other < at);
        self.planned.insert(index, (at, control));
    }

    /// Starts to trace the instance of the program that the last control has added, if it has added one.
    fn follow_added_instance(&mut self) {
        if let Some(last) = self.interventions.last()
            && let ResolvedAction::Control(Control::AddInstance { name, .. }) = &last.intervention
            && let Some(owner) = self.client_named(name)
            && self.trace.owners().all(|known| known != owner)
        {
            self.trace.follow(owner);
        }
    }

    /// Adds an event to the trace, and injects the faults of the frames that were sent in it.
    fn observe(&mut self, event: &Event) {
        self.follow_added_instance();

        let requests = self.trace.add(event, &self.lab);
        for AffectedFrame { write, action, is_repeat } in
            self.frame_faults.affected(event, &requests, self.trace.starts)
        {
            if !is_repeat {
                self.before_fault = Some(BeforeFault { ordinal: event.id.ordinal, at: event.at });
            }
            // The run must not count as idle while the fault lasts.
            self.trace.active_at = self.trace.active_at.max(event.at + action.span());
            self.intervene(
                event.at,
                ResolvedAction::FrameFault(write, action),
                &Action::Fault(Fault::Frame { write, action }),
            );
        }
    }
}
