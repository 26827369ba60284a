//! One run of the program under test. It injects the faults, and decides when the run is over.
//!
//! Every intervention is one that a reader could make, so the run is an ordinary journal.

use std::sync::Arc;

use super::points::{LEAD, Point};
use super::requirements::{Unmet, first_unmet};
use super::trace::ProgramTrace;
use crate::experiment::exercise::{Exercise, ExerciseFault};
use crate::experiment::{ClientCommand, Control, NodeCommand};
use crate::history::run::Intervention;
use crate::history::state::groups;
use crate::lab::{Action, Lab};
use crate::message::{Message, message};
use crate::node::{Duration, GroupState, Instant};
use crate::runner::{Ending, Lifecycle};
use crate::sim::{Event, Fault, FrameAction, Replayable, WriteId};
use crate::wire::ErrorCode;

/// A run passes once it meets its requirements and the program has been idle for this long.
const IDLE: Duration = Duration::from_ms(2_000);
const REVIEW_EVERY: Duration = Duration::from_ms(500);
/// Longer than Kafka's defaults for a session, and for a transaction with the check of its timeout.
pub(super) const DURATION_MAX: Duration = Duration::from_ms(120_000);
const EVENTS_MAX: u64 = 100_000;

const RESTART_AFTER: Duration = Duration::from_ms(500);
/// From the cut that loses a response until both ends notice it.
const CONNECTION_CLOSES_AFTER: Duration = Duration::from_ms(10);
/// How long a leader runs without its followers before it crashes. They stay in the ISR.
const FOLLOWERS_LAG_FOR: Duration = Duration::from_ms(300);
/// Of an outage or a hang. Longer than a sleep that stands in for waiting, and shorter than a client's default timeouts.
pub(super) const OUTAGE: Duration = Duration::from_ms(20_000);

pub(super) enum Status {
    Running,
    Passed,
    Failed(Problem),
}

pub(super) enum Problem {
    Unmet(Unmet),
    /// It meets the requirements without touching a record or a row, so they test nothing.
    NoSteps,
    /// It meets the requirements, but does not become idle.
    NeverIdle,
    /// It polls or retries without waiting, so the run cannot be finished. With what it has not met so far.
    TooManyEvents(Option<Unmet>),
    /// It has reached a limit of the interpreter, or something that is not supported.
    Stopped(Message),
}

/// An intervention, when so many events had happened.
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
    /// Its faults, in order.
    pub points: Vec<Point>,
    pub taken: Vec<Taken>,
    /// The last event before the last fault took effect, and its instant.
    pub before_fault: Option<(u64, Instant)>,
    exercise: Arc<Exercise>,
    /// How many of `points` have begun.
    begun_points: usize,
    /// In order, and each at another instant.
    planned: Vec<(Instant, Control)>,
    /// A fault for a request that is still to be written.
    armed: Option<(WriteId, FrameAction)>,
    /// Every event up to this instant has happened.
    reached: Instant,
    next_review: Instant,
    first_ordinal: u64,
}

impl Trial {
    /// `lab` is at t = 0.
    pub fn new(lab: Lab, exercise: Arc<Exercise>) -> Trial {
        let mut trace = ProgramTrace::default();
        trace.active_at = lab.now();
        trace.follow(lab.experiment().clients.iter().position(|client| client.name == exercise.client).unwrap_or(0));
        Trial {
            points: Vec::new(),
            taken: Vec::new(),
            before_fault: None,
            begun_points: 0,
            planned: Vec::new(),
            armed: None,
            reached: lab.now(),
            next_review: lab.now() + REVIEW_EVERY,
            first_ordinal: lab.next_ordinal(),
            lab,
            trace,
            exercise,
        }
    }

    pub fn now(&self) -> Instant {
        self.reached.max(self.lab.now())
    }

    /// Whether the starter calls the supplied `handle`, and the program under test does not.
    pub fn ignores_handle(&self) -> bool {
        let program = self.lab.experiment().program_of(&self.exercise.client);
        program.is_some_and(|program| !program.kept.is_empty())
            && !self.trace.owners().any(|owner| self.lab.programs().calls_handle(owner))
    }

    pub fn instances(&self) -> impl Iterator<Item = Lifecycle<'_>> {
        self.trace.owners().map(|owner| self.lab.programs().lifecycle(owner))
    }

    pub fn with_faults(&self, points: Vec<Point>) -> Trial {
        Trial { points, ..self.clone() }
    }

    /// Executes one event, or else does what is due before the next.
    pub fn advance(&mut self) -> Status {
        let point_at = self.points.get(self.begun_points).map(Point::begins);
        let control_at = self.planned.first().map(|(at, _)| Instant(at.0 - 1));
        let limit = [point_at, control_at].into_iter().flatten().fold(self.next_review, Instant::min);
        let mut events = Vec::new();
        if self.lab.step_until(limit, &mut events) {
            events.iter().for_each(|event| self.observe(event));
            return self.check_limits();
        }
        self.reached = self.reached.max(limit);
        if point_at == Some(limit) {
            self.begin_fault(&self.points[self.begun_points].clone());
            self.begun_points += 1;
        } else if control_at == Some(limit) {
            let (at, control) = self.planned.remove(0);
            if self.lab.check_control(&control).is_ok() {
                self.take_control(at, control);
            }
        } else {
            self.next_review = limit + REVIEW_EVERY;
            return self.review();
        }
        Status::Running
    }

    fn take_control(&mut self, at: Instant, control: Control) {
        if let Control::Client { command: ClientCommand::Crash, .. }
        | Control::Node { command: NodeCommand::CutPower, .. } = control
        {
            self.before_fault = Some((self.lab.next_ordinal() - 1, at));
        }
        if let Control::Client { name, command: ClientCommand::Crash } = &control {
            self.plan(at + RESTART_AFTER, Control::Client { name: name.clone(), command: ClientCommand::Restart });
        }
        self.take(at, Intervention::Control(control.clone()), &Action::Control(control));
    }

    fn take(&mut self, at: Instant, intervention: Intervention, action: &Action) {
        let (ordinal, trace_hash) = (self.lab.next_ordinal(), self.lab.world().trace_hash().value());
        self.taken.push(Taken { at, ordinal, trace_hash, intervention });
        self.trace.active_at = self.trace.active_at.max(at);
        self.lab.act(at, action);
    }

    fn plan(&mut self, mut at: Instant, control: Control) {
        while self.planned.iter().any(|(other, _)| *other == at) {
            at.0 += 1;
        }
        self.planned.insert(self.planned.partition_point(|(other, _)| *other < at), (at, control));
    }

    fn begin_fault(&mut self, point: &Point) {
        let (first, last) = (Instant(point.at.0 - LEAD.0), Instant(point.at.0 - 1));
        self.before_fault = Some((self.lab.next_ordinal() - 1, self.lab.now()));
        let name = self.lab.experiment().clients[point.owner].name.clone();
        let crash = Control::Client { name: name.clone(), command: ClientCommand::Crash };
        let request = point.step.as_ref().and_then(|step| step.request);
        let mut arm = |action| self.armed = request.map(|write| (write, action));
        match point.fault {
            ExerciseFault::LostResponse => arm(FrameAction::CutAfter(CONNECTION_CLOSES_AFTER)),
            ExerciseFault::RetriableError => arm(FrameAction::Error(ErrorCode::NOT_ENOUGH_REPLICAS.0)),
            ExerciseFault::Reject => arm(FrameAction::Error(ErrorCode::INVALID_RECORD.0)),
            ExerciseFault::Crash => self.plan(last, crash),
            ExerciseFault::Hang => {
                let usual = self.lab.programs().processing_time(point.owner).unwrap_or_default();
                let takes = |time: Duration| Control::ProcessingTime { client: name.clone(), ms: time.as_ms() as u32 };
                self.plan(last, takes(OUTAGE + OUTAGE));
                self.plan(Instant(point.at.0 + 1), takes(usual));
                self.plan(point.at + OUTAGE, crash);
            }
            ExerciseFault::Rebalance => {
                let (of, experiment) = (self.exercise.client.clone(), self.lab.experiment());
                let names = (2..).map(|number| format!("{of}{number}"));
                let name = names.into_iter().find(|name| experiment.client(name).is_none()).unwrap_or_default();
                self.plan(last, Control::AddInstance { name, of });
            }
            ExerciseFault::Outage => self.plan_outage(first),
            ExerciseFault::Failover => self.plan_failover(first),
        }
    }

    /// The leader and the replicas of the first partition of the first topic.
    fn first_partition(&self) -> Option<(i32, Vec<i32>)> {
        let (image, topic) = self.lab.metadata().zip(self.lab.experiment().topics.first())?;
        image.topic(&topic.name)?.partitions.get(&0).map(|it| (it.leader, it.replicas.clone()))
    }

    fn plan_outage(&mut self, at: Instant) {
        let Some((node, _)) = self.first_partition() else { return };
        self.plan(at, Control::Node { node, command: NodeCommand::Kill });
        self.plan(at + OUTAGE, Control::Node { node, command: NodeCommand::Start });
    }

    fn plan_failover(&mut self, at: Instant) {
        let Some((leader, replicas)) = self.first_partition() else { return };
        // After a mere kill, its kernel would still deliver the Fetch responses that it has written.
        self.plan(at + FOLLOWERS_LAG_FOR, Control::Node { node: leader, command: NodeCommand::CutPower });
        for node in replicas.into_iter().filter(|node| *node != leader) {
            self.plan(at, Control::Node { node, command: NodeCommand::Isolate });
            self.plan(at + FOLLOWERS_LAG_FOR, Control::Node { node, command: NodeCommand::Reconnect });
        }
    }

    fn observe(&mut self, event: &Event) {
        if let Some(Taken { intervention: Intervention::Control(Control::AddInstance { name, .. }), .. }) =
            self.taken.last()
            && let Some(owner) = self.lab.experiment().clients.iter().position(|client| client.name == *name)
            && self.trace.owners().all(|known| known != owner)
        {
            self.trace.follow(owner);
        }
        self.trace.add(event, &self.lab);
        if let Some((write, action)) = self.armed.take_if(|(write, _)| write.ordinal == event.id.ordinal) {
            self.before_fault = Some((event.id.ordinal, event.at));
            self.take(
                event.at,
                Intervention::FrameFault(write, action),
                &Action::Fault(Fault::Frame { write, action }),
            );
        }
    }

    fn check_limits(&self) -> Status {
        let programs = self.lab.programs();
        let stopped = self.trace.owners().find_map(|owner| match programs.lifecycle(owner) {
            Lifecycle { ending: Some(Ending::Stopped { .. }), .. } => programs.failure(owner),
            lifecycle => lifecycle.busy_notice.map(|_| message!("check-busy")),
        });
        if let Some(why) =
            stopped.or_else(|| programs.failure_messages().last().filter(|_| programs.is_stopped()).cloned())
        {
            Status::Failed(Problem::Stopped(why))
        } else if self.lab.next_ordinal() - self.first_ordinal > EVENTS_MAX {
            Status::Failed(Problem::TooManyEvents(self.unmet()))
        } else {
            Status::Running
        }
    }

    fn unmet(&self) -> Option<Unmet> {
        let applicable = self.exercise.requirements.iter().filter(|it| !it.without_faults || self.points.is_empty());
        first_unmet(applicable, &self.lab, &self.trace)
    }

    /// A requirement that is not met may still become so, so a run fails only at its time limit.
    fn review(&self) -> Status {
        let is_quiet = self.reached >= self.trace.active_at + IDLE && !self.trace.is_handling();
        let is_idle = is_quiet && self.planned.is_empty() && self.is_settled();
        let is_over = self.lab.begun().is_some_and(|begun| self.reached >= begun + DURATION_MAX);
        if !is_idle && !is_over {
            return Status::Running;
        }
        match self.unmet() {
            None if is_idle && self.trace.steps.iter().all(|step| step.items.is_empty()) => {
                if is_over {
                    Status::Failed(Problem::NoSteps)
                } else {
                    Status::Running
                }
            }
            None if is_idle && self.begun_points == self.points.len() => Status::Passed,
            _ if !is_over => Status::Running,
            unmet => Status::Failed(unmet.map_or(Problem::NeverIdle, Problem::Unmet)),
        }
    }

    /// The other programs have ended, no group is rebalancing, and none waits for a member that has crashed.
    fn is_settled(&self) -> bool {
        let (lab, programs) = (&self.lab, self.lab.programs());
        let is_tested = |name: &str| self.trace.owners().any(|owner| lab.experiment().clients[owner].name == name);
        let open = (0..lab.clients().len()).filter(|client| programs.is_open(*client));
        let members: Vec<String> = open.filter_map(|client| lab.consumer_state(client)?.member_id).collect();
        let is_running = self.instances().any(|instance| instance.ending.is_none());
        programs.unfinished().iter().all(|program| is_tested(&program.client))
            && groups(lab).iter().filter(|_| is_running).all(|group| {
                matches!(group.state, GroupState::Stable | GroupState::Empty)
                    && (group.is_share_group() || group.members.iter().all(|member| members.contains(&member.id)))
            })
    }
}
