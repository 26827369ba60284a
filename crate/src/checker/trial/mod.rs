//! One run of the program under test. It injects the faults, and decides when the run is over.
//!
//! The checker intervenes only in ways that a reader could on the page, so the run can be replayed from a share link.

mod faults;

use std::sync::Arc;

use self::faults::Recovery;
use super::backlog::{Backlog, PART_RECORDS};
use super::frame_faults::{Affected, FrameFaults};
use super::history::Incident;
use super::points::{LEAD, Point};
use super::requirements::{Unmet, first_unmet};
use super::trace::ProgramTrace;
use crate::client::ConsumerState;
use crate::experiment::exercise::{Exercise, Requirement};
use crate::experiment::{ClientCommand, Control, JavaFault, NodeCommand};
use crate::history::run::Intervention;
use crate::history::state::groups;
use crate::lab::{Action, Lab};
use crate::message::{Message, message};
use crate::node::{Duration, GroupState, Instant};
use crate::ordered::BTreeMap;
use crate::runner::{Ending, Lifecycle};
use crate::sim::{Event, Fault, Replayable};

/// A run passes once it meets its requirements and the program has been idle for this long.
const IDLE: Duration = Duration::from_ms(2_000);
/// How often, in simulated time, the trial checks whether the run is over.
const REVIEW_EVERY: Duration = Duration::from_ms(500);
/// How long a run may continue after its last fault. It is longer than Kafka's default session timeout, and than its
/// default transaction timeout plus the interval at which that is checked.
pub(super) const DURATION_MAX: Duration = Duration::from_ms(120_000);
/// How many events a run may have. Each long fault raises the limit by twice this number.
const EVENTS_MAX: u64 = 100_000;

const RESTART_AFTER: Duration = Duration::from_ms(500);

/// A slower `handle` is shortened to this, so that a backlog adds little to the time of a check.
const BACKLOG_PROCESSING_MAX: Duration = Duration::from_ms(300);
/// The idle time between the two parts of a backlog. A program that commits once a minute then does so at the next
/// record.
const BACKLOG_PAUSE: Duration = Duration::from_ms(65_000);

pub(super) enum Status {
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
}

/// An intervention that was made when `ordinal` events had happened.
#[derive(Clone)]
pub(super) struct Taken {
    pub at: Instant,
    pub ordinal: u64,
    pub trace_hash: u64,
    pub intervention: Intervention,
}

#[derive(Clone)]
pub(super) struct Trial {
    pub lab: Lab,
    pub trace: ProgramTrace,
    /// The run's faults, in order.
    pub points: Vec<Point>,
    /// The interventions that have been made so far.
    pub taken: Vec<Taken>,
    /// The ordinal of the last event before the last fault took effect, and its instant.
    pub before_fault: Option<(u64, Instant)>,
    exercise: Arc<Exercise>,
    /// How many of `points` have begun.
    begun_points: usize,
    /// The controls that are still to be applied, in order. No two have the same instant.
    planned: Vec<(Instant, Control)>,
    frame_faults: FrameFaults,
    recoveries: Vec<(Recovery, Point)>,
    /// The program is expected to exit. While it has not, it may only be sleeping.
    awaits_exit: bool,
    /// Every event up to this instant has happened.
    reached: Instant,
    next_review: Instant,
    /// When the last record of its backlog is sent.
    backlog_ends: Option<Instant>,
    /// The ordinal of the run's first event, from which its events are counted.
    first_ordinal: u64,
}

impl Trial {
    /// Starts a run without faults. `lab` is at t = 0, and `timing` applies to the whole run.
    pub fn new(lab: Lab, exercise: Arc<Exercise>, timing: Option<JavaFault>) -> Trial {
        let mut trial = Trial {
            awaits_exit: lab
                .experiment()
                .java_program(&exercise.client)
                .is_some_and(|program| !program.is_endless),
            points: Vec::new(),
            taken: Vec::new(),
            before_fault: None,
            begun_points: 0,
            planned: Vec::new(),
            frame_faults: FrameFaults::default(),
            recoveries: Vec::new(),
            reached: lab.now(),
            next_review: lab.now() + REVIEW_EVERY,
            backlog_ends: None,
            first_ordinal: lab.next_ordinal(),
            lab,
            trace: ProgramTrace::default(),
            exercise,
        };

        let name = trial.exercise.client.clone();
        trial.trace.active_at = trial.now();
        trial.trace.follow(trial.client_named(&name).unwrap_or(0));
        if let Some(fault) = timing {
            trial.plan(trial.now() + LEAD, Control::Java { name, fault });
        }
        trial
    }

    pub fn name_of(&self, client: usize) -> &String {
        &self.lab.experiment().clients[client].name
    }

    fn client_named(&self, name: &str) -> Option<usize> {
        self.lab
            .experiment()
            .clients
            .iter()
            .position(|client| client.name == name)
    }

    pub fn now(&self) -> Instant {
        self.reached.max(self.lab.now())
    }

    /// Whether the starter calls the supplied `handle`, and the program under test does not.
    pub fn ignores_handle(&self) -> bool {
        let program = self.lab.experiment().program_of(&self.exercise.client);
        let has_handle = program.is_some_and(|program| !program.kept.is_empty());
        has_handle
            && !self
                .trace
                .owners()
                .any(|owner| self.lab.programs().calls_handle(owner))
    }

    pub fn instances(&self) -> impl Iterator<Item = Lifecycle<'_>> {
        self.trace.owners().map(|owner| self.lab.programs().lifecycle(owner))
    }

    /// The clients that the instances of the program have created.
    pub fn clients(&self) -> impl Iterator<Item = usize> {
        self.trace
            .owners()
            .flat_map(|owner| self.lab.programs().clients_of(owner))
    }

    pub fn consumers(&self) -> impl Iterator<Item = ConsumerState> {
        self.clients().filter_map(|client| self.lab.consumer_state(client))
    }

    pub fn has_exited(&self) -> bool {
        self.instances().all(|instance| instance.ending.is_some())
    }

    pub fn with_faults(&self, points: Vec<Point>, exercise: Arc<Exercise>, awaits_exit: bool) -> Trial {
        Trial { points, exercise, awaits_exit, ..self.clone() }
    }

    /// A copy of this run, which has passed, with a backlog of records planned. The copy has no requirements. The
    /// exercise whose requirements include the backlog is returned with it.
    pub fn with_backlog(&self) -> Option<(Trial, Exercise)> {
        if self.has_exited() {
            return None;
        }

        let producer = self.unused_name("Producer");
        let Backlog { sends, exercise } = Backlog::new(&self.lab, &self.trace, &self.exercise, &producer)?;
        let without_requirements = Exercise { requirements: Vec::new(), ..Exercise::clone(&self.exercise) };
        let mut trial = self.with_faults(Vec::new(), Arc::new(without_requirements), self.awaits_exit);

        let mut at = self.now() + LEAD;
        let programs = self.lab.programs();
        let handler = self.trace.owners().find(|owner| programs.calls_handle(*owner));
        let mut processing = handler
            .and_then(|owner| programs.processing_time(owner))
            .unwrap_or_default();
        if processing > BACKLOG_PROCESSING_MAX {
            processing = BACKLOG_PROCESSING_MAX;
            trial.plan(at, Control::ProcessingTime { client: exercise.client.clone(), ms: processing.as_ms() as u32 });
        }

        trial.plan(at, Control::AddProducer { name: producer, config: BTreeMap::new() });
        let between_parts = Duration(processing.0 * PART_RECORDS as u64) + BACKLOG_PAUSE;
        for (index, send) in sends.into_iter().enumerate() {
            at += if index == PART_RECORDS { between_parts } else { LEAD };
            trial.plan(at, send);
        }
        trial.backlog_ends = Some(at);
        Some((trial, exercise))
    }

    /// A name for a new client.
    fn unused_name(&self, stem: &str) -> String {
        let mut names = (2..).map(|number| format!("{stem}{number}"));
        names
            .find(|name| self.client_named(name).is_none())
            .unwrap_or_default()
    }

    /// Executes one event, or else does what is due before the next.
    pub fn advance(&mut self) -> Status {
        // Run until the next fault begins, the next control is due or the next review, whichever is first. A control
        // precedes the events of its instant, so the run stops one microsecond before it.
        let point_at = self.points.get(self.begun_points).map(Point::begins);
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
        Status::Running
    }

    /// Applies a planned control, and adds it to the history if it is an incident. A crash also plans the restart.
    fn apply_control(&mut self, at: Instant, control: Control) {
        if let Some((name, incident)) = self.incident_of(&control)
            && let Some(owner) = self.client_named(&name)
        {
            if let Incident::Crashed | Incident::BrokerCrashed(_) = incident {
                self.before_fault = Some((self.lab.next_ordinal() - 1, at));
            }
            if let Incident::Crashed = incident {
                self.plan(at + RESTART_AFTER, Control::Client { name, command: ClientCommand::Restart });
            }
            self.trace.history.add(owner, None, incident);
        }

        self.intervene(at, Intervention::Control(control.clone()), &Action::Control(control));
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
    fn intervene(&mut self, at: Instant, intervention: Intervention, action: &Action) {
        let ordinal = self.lab.next_ordinal();
        let trace_hash = self.lab.world().trace_hash().value();
        self.taken.push(Taken { at, ordinal, trace_hash, intervention });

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

    fn observe(&mut self, event: &Event) {
        // Observe an instance of the program that the last control has added.
        if let Some(last) = self.taken.last()
            && let Intervention::Control(Control::AddInstance { name, .. }) = &last.intervention
            && let Some(owner) = self.client_named(name)
            && self.trace.owners().all(|known| known != owner)
        {
            self.trace.follow(owner);
        }

        let requests = self.trace.add(event, &self.lab);
        for Affected { write, action, is_repeat } in self.frame_faults.affected(event, &requests, self.trace.starts) {
            if !is_repeat {
                self.before_fault = Some((event.id.ordinal, event.at));
            }
            self.trace.active_at = self.trace.active_at.max(event.at + action.span());
            self.intervene(
                event.at,
                Intervention::FrameFault(write, action),
                &Action::Fault(Fault::Frame { write, action }),
            );
        }
    }

    /// Why the interpreter cannot continue the program, if it cannot.
    fn stop_reason(&self) -> Option<Message> {
        let programs = self.lab.programs();
        let of_instance = self.trace.owners().find_map(|owner| match programs.lifecycle(owner) {
            Lifecycle { ending: Some(Ending::Stopped { why, at: None }), .. } => Some(why.clone()),
            Lifecycle { ending: Some(Ending::Stopped { .. }), .. } => programs.failure(owner),
            Lifecycle { busy_notice: Some(_), .. } => Some(message!("check-busy")),
            _ => None,
        });

        if of_instance.is_none() && programs.is_stopped() {
            return programs.failure_messages().last().cloned();
        }
        of_instance
    }

    fn check_limits(&self) -> Status {
        if let Some(why) = self.stop_reason() {
            return Status::Failed(Problem::Stopped(why));
        }
        if let Some(value) = self.frame_faults.endless_retry() {
            return Status::Failed(Problem::EndlessRetry(value.clone()));
        }

        let long_faults = self
            .points
            .iter()
            .filter(|point| point.duration_max() > Duration::ZERO);
        let events_max = EVENTS_MAX * (1 + 2 * long_faults.count() as u64);
        if self.lab.next_ordinal() - self.first_ordinal > events_max {
            return Status::Failed(Problem::TooManyEvents(self.unmet()));
        }
        Status::Running
    }

    fn unmet(&self) -> Option<Unmet> {
        let requirements = self.exercise.requirements.iter();
        first_unmet(requirements.filter(|requirement| !self.is_waived(requirement)), &self.lab, &self.trace)
    }

    /// Whether a fault of this run, or an exit with an error, exempts the program from the requirement.
    fn is_waived(&self, requirement: &Requirement) -> bool {
        let begun = &self.points[..self.begun_points];
        if begun.iter().any(|point| point.is_one_of(&requirement.without_faults)) {
            return true;
        }
        requirement.unless_error && self.instances().any(|instance| instance.last_error.is_some())
    }

    /// Whether the program has done nothing for `IDLE`, is in no call of `handle`, and no control is planned.
    fn is_quiet(&self) -> bool {
        self.reached >= self.trace.active_at + IDLE && !self.trace.is_handling() && self.planned.is_empty()
    }

    fn deadline(&self) -> Instant {
        let fault_ends = self.points.iter().map(|point| point.at + point.duration_max());
        let latest = fault_ends.chain(self.lab.begun()).chain(self.backlog_ends).max();
        latest.unwrap_or_default() + DURATION_MAX
    }

    /// Decides whether the run is over. An unmet requirement may still be met, so a run fails only at its time limit.
    fn review(&self) -> Status {
        let is_idle = self.is_idle();
        let is_past_deadline = self.reached >= self.deadline();
        if !is_idle && !is_past_deadline {
            return Status::Running;
        }

        let has_no_steps = self.trace.steps.iter().all(|step| step.items.is_empty());
        let have_all_faults_begun = self.begun_points == self.points.len();
        let problem = match self.unmet() {
            Some(unmet) => Problem::Unmet(unmet),
            None if is_idle && has_no_steps => Problem::NoSteps,
            None if is_idle && have_all_faults_begun => return Status::Passed,
            None => Problem::NeverIdle,
        };
        if is_past_deadline { Status::Failed(problem) } else { Status::Running }
    }

    /// Whether nothing more is expected to happen, in the program or around it.
    fn is_idle(&self) -> bool {
        let is_recovering = self
            .recoveries
            .iter()
            .any(|(recovery, _)| matches!(recovery, Recovery::Restart | Recovery::Resume));
        let may_be_sleeping = self.awaits_exit && !self.has_exited() && self.reached < self.deadline();
        if is_recovering || may_be_sleeping {
            return false;
        }

        self.is_quiet() && self.is_cluster_settled()
    }

    fn member_ids(&self, clients: &mut dyn Iterator<Item = usize>) -> Vec<String> {
        let open = clients.filter(|client| self.lab.programs().is_open(*client));
        open.filter_map(|client| self.lab.consumer_state(client)?.member_id)
            .collect()
    }

    /// Whether the other programs have ended, no group is rebalancing, and none waits for a member that has crashed.
    fn is_cluster_settled(&self) -> bool {
        let is_tested = |name: &str| self.trace.owners().any(|owner| self.name_of(owner) == name);
        let unfinished = self.lab.programs().unfinished();
        let is_other_program_running = unfinished.iter().any(|program| !is_tested(&program.client));
        if is_other_program_running {
            return false;
        }
        if self.has_exited() {
            return true;
        }

        let live_members = self.member_ids(&mut (0..self.lab.clients().len()));
        groups(&self.lab).iter().all(|group| {
            let is_stable = matches!(group.state, GroupState::Stable | GroupState::Empty);
            let are_all_live = group.members.iter().all(|member| live_members.contains(&member.id));
            is_stable && (group.is_share_group() || are_all_live)
        })
    }
}
