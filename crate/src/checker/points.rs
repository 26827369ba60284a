//! Where faults are injected.
//!
//! All crashes between two steps leave the same state outside the process, so one right before each step stands for them.

use std::sync::Arc;

use super::step::{Step, StepKind};
use crate::experiment::exercise::{ExerciseFault, LONG_FAULT};
use crate::experiment::fault_points::spread;
use crate::node::{Duration, Instant};
use crate::ordered::BTreeSet;

/// Of one kind of fault in one run.
pub(super) const POINTS_MAX: usize = 100;
/// How long before its step a fault may act. Each action has a microsecond of its own.
pub(super) const LEAD: Duration = Duration::from_us(10);

/// The second form of a kind of fault, which is tried at only a few steps.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Variation {
    /// A retry of the call succeeds.
    ThrowOnce,
    /// The call returns right before the crash.
    HangThatReturns,
    /// The signal comes when two thirds of a call of `handle` are over.
    ShutdownInCall,
    /// The broker has handled the request, and its response is lost.
    ExpiryAfterRequest,
    /// The second instance starts with the first. A later one would get no record that was waiting at the start.
    InstanceAtStart,
    LongRetriableError,
    /// The followers are cut off until a send expires, so it is an expiry too.
    LongFailover,
}

impl Variation {
    fn of(fault: ExerciseFault) -> Option<Variation> {
        Some(match fault {
            ExerciseFault::Throw => Variation::ThrowOnce,
            ExerciseFault::Hang => Variation::HangThatReturns,
            ExerciseFault::Shutdown => Variation::ShutdownInCall,
            ExerciseFault::Expiry => Variation::ExpiryAfterRequest,
            ExerciseFault::Rebalance => Variation::InstanceAtStart,
            ExerciseFault::RetriableError => Variation::LongRetriableError,
            ExerciseFault::Failover => Variation::LongFailover,
            _ => return None,
        })
    }

    /// `None` unless it is the long form of a short fault.
    fn long_duration(self) -> Option<Duration> {
        match self {
            Variation::LongRetriableError => Some(LONG_FAULT),
            Variation::LongFailover => Some(ExerciseFault::Expiry.duration_max()),
            _ => None,
        }
    }

    /// Its points, given all those of the usual form.
    fn points(self, usual: &[Point]) -> Vec<Point> {
        let points = match self {
            Variation::ShutdownInCall => Vec::from_iter(late_in_call(usual)),
            Variation::InstanceAtStart => Vec::from_iter(at_start(usual)),
            Variation::ThrowOnce | Variation::ExpiryAfterRequest => sample(usual, 3),
            Variation::LongFailover => first_of_each_topic(usual),
            _ => sample(usual, 1),
        };
        points
            .into_iter()
            .map(|point| Point { variation: Some(self), ..point })
            .collect()
    }
}

/// Whether any form of it lasts long, in an exercise that has no other kind.
pub(super) fn can_last_long(fault: ExerciseFault) -> bool {
    fault.is_long() || Variation::of(fault) == Some(Variation::LongRetriableError)
}

#[derive(Debug, Clone)]
pub(super) struct Point {
    pub fault: ExerciseFault,
    pub variation: Option<Variation>,
    /// The instant of `step`. For a hang, an exception or a shutdown, that of the call of `handle`.
    pub at: Instant,
    /// The program's client.
    pub owner: usize,
    /// `None` at the start of the process, and after its last step.
    pub step: Option<Step>,
    /// The last earlier step of the same process.
    pub previous: Option<Step>,
    /// All steps of the run in which it was found.
    pub run: Arc<[Step]>,
}

impl Point {
    /// Before this instant, its run is the same as the one without it.
    pub fn begins(&self) -> Instant {
        Instant(self.at.0.saturating_sub(LEAD.0 + 1))
    }

    pub fn is(&self, variation: Variation) -> bool {
        self.variation == Some(variation)
    }

    pub fn is_in_failing_call(&self) -> bool {
        self.step.as_ref().is_some_and(|step| step.kind == StepKind::Fail)
    }

    /// Whether its step works on a record whose offset has been committed already, so that a crash may lose it.
    /// The step may have another name for the record. That is known only if no other record is in work.
    pub fn is_after_its_commit(&self) -> bool {
        let Some(step) = self.step.as_ref().filter(|step| !step.kind.commits_offsets()) else { return false };
        // A transaction's own requests follow its offsets in every program, but a call of `send` does not.
        let is_commit = |it: &Step| {
            it.kind == StepKind::CommitOffsets || (it.kind == StepKind::SendOffsets && step.kind == StepKind::Send)
        };
        let mut commits = self.run.iter().filter(|it| is_commit(it) && it.at < self.at);
        commits.any(|commit| step.is_all_committed || commit.items.iter().any(|item| step.items.contains(item)))
    }

    pub fn follows_commit(&self) -> bool {
        self.previous.as_ref().is_some_and(|step| step.kind.commits_offsets())
    }

    pub fn is_one_of(&self, faults: &[ExerciseFault]) -> bool {
        faults.contains(&self.fault) || (self.is(Variation::LongFailover) && faults.contains(&ExerciseFault::Expiry))
    }

    pub fn duration_max(&self) -> Duration {
        self.variation
            .and_then(Variation::long_duration)
            .unwrap_or(self.fault.duration_max())
    }

    /// The long form of a short fault is not, because a second fault could then make a send expire.
    pub fn is_paired(&self) -> bool {
        self.fault.is_paired() && self.variation.and_then(Variation::long_duration).is_none()
    }
}

/// In the order of their steps. Of more than `limit`, it takes an even sample.
pub(super) fn points(fault: ExerciseFault, steps: &Arc<[Step]>, limit: usize) -> Vec<Point> {
    let is_repeat = |step: &Step| {
        let mut earlier = steps
            .iter()
            .filter(|it| it.at < step.at && it.kind.topics().eq(step.kind.topics()));
        earlier.any(|it| it.concerns(step.items.first().map(String::as_str)))
    };
    let applies = |step: &Step| match (fault, &step.kind) {
        // A broker accepts any sequence number from a new producer, so not even idempotence survives the first one failing.
        (ExerciseFault::RetriableError, StepKind::Produce { is_first: true, .. }) => false,
        // An invalid record would have been rejected the first time.
        (ExerciseFault::Reject, StepKind::Produce { .. }) if is_repeat(step) => false,
        (ExerciseFault::Slow, StepKind::Produce { has_response: false, .. }) => false,
        (_, StepKind::Fail) => fault == ExerciseFault::Shutdown,
        (_, kind) if let Some(api) = kind.api() => fault.apis().contains(&api),
        (ExerciseFault::Crash | ExerciseFault::Shutdown | ExerciseFault::Pause, _) => true,
        (ExerciseFault::Throw, kind) => *kind != StepKind::Send,
        (ExerciseFault::Hang | ExerciseFault::Rebalance, StepKind::Handle { .. }) => true,
        (ExerciseFault::Rebalance, StepKind::CommitDatabase) => true,
        _ => false,
    };
    let point = |at, owner, step| {
        let previous = steps
            .iter()
            .rfind(|earlier| earlier.owner == owner && earlier.at < at)
            .cloned();
        Point { fault, variation: None, at, owner, step, previous, run: Arc::clone(steps) }
    };
    let at = |step: &Step| match step.kind {
        StepKind::Handle { called_at }
            if matches!(fault, ExerciseFault::Hang | ExerciseFault::Throw | ExerciseFault::Shutdown) =>
        {
            called_at
        }
        _ => step.at,
    };
    let mut points: Vec<_> = steps
        .iter()
        .filter(|step| applies(step))
        .map(|step| point(at(step), step.owner, Some(step.clone())))
        .collect();
    if fault == ExerciseFault::Crash {
        points.extend(steps.last().map(|last| point(right_after(last.at), last.owner, None)));
    }
    if fault == ExerciseFault::Crash || fault.is_once_in_a_run() {
        points.dedup_by_key(|point| (point.at, point.owner));
    }
    let variations = Variation::of(fault).map(|variation| variation.points(&points));
    sample(&points, limit)
        .into_iter()
        .chain(variations.into_iter().flatten())
        .collect()
}

/// The instant of a point whose fault acts only after `event`. A fault may act one `LEAD` before its point.
fn right_after(event: Instant) -> Instant {
    event + LEAD + LEAD
}

pub(super) fn sample(points: &[Point], limit: usize) -> Vec<Point> {
    let kept = spread(points.len(), limit);
    points
        .iter()
        .enumerate()
        .filter(|(index, _)| kept.contains(index))
        .map(|(_, point)| point.clone())
        .collect()
}

fn first_of_each_topic(points: &[Point]) -> Vec<Point> {
    let mut seen = BTreeSet::new();
    let is_first = |point: &&Point| {
        point
            .step
            .iter()
            .flat_map(|step| step.kind.topics())
            .any(|topic| seen.insert(topic))
    };
    points.iter().filter(is_first).cloned().collect()
}

/// Right after the start of the process that has the first of these points.
fn at_start(points: &[Point]) -> Option<Point> {
    let first = points.first()?;
    Some(Point { at: right_after(first.step.as_ref()?.started_at), step: None, previous: None, ..first.clone() })
}

/// In the first call of `handle` that succeeds. In a run with a failing call, the first one after that.
fn late_in_call(points: &[Point]) -> Option<Point> {
    let failure = points.iter().position(Point::is_in_failing_call).unwrap_or(0);
    points[failure..].iter().find_map(|point| {
        let Step { kind: StepKind::Handle { called_at }, at, .. } = point.step.as_ref()? else { return None };
        let at = *called_at + Duration(at.since(*called_at).0 / 3 * 2);
        (at > *called_at).then(|| Point { at, ..point.clone() })
    })
}
