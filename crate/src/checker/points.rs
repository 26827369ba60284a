//! Where faults are injected.
//!
//! All crashes between two steps leave the same state outside the process, so one right before each step stands for them.

use std::sync::Arc;

use super::step::{Step, StepKind};
use crate::experiment::exercise::{ExerciseFault, LONG_FAULT};
use crate::experiment::fault_points::spread;
use crate::node::{Duration, Instant};

/// How long before its step a fault may act. Each action has a microsecond of its own.
pub(super) const LEAD: Duration = Duration::from_us(10);

#[derive(Debug, Clone)]
pub(super) struct Point {
    pub fault: ExerciseFault,
    /// An exception that is thrown only once, a hanging call that returns before the crash, an
    /// expiry that begins after its request has been handled, or the long form of a short fault.
    pub is_variation: bool,
    /// The instant of `step`. For a hang, an exception or a shutdown, that of the call of `handle`.
    pub at: Instant,
    /// The program's client.
    pub owner: usize,
    /// `None` after the last one.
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

    /// The followers are cut off until a send expires, so it is an expiry too.
    pub fn is_long_failover(&self) -> bool {
        self.is_variation && self.fault == ExerciseFault::Failover
    }

    pub fn is_one_of(&self, faults: &[ExerciseFault]) -> bool {
        faults.contains(&self.fault) || (self.is_long_failover() && faults.contains(&ExerciseFault::Expiry))
    }

    pub fn duration_max(&self) -> Duration {
        match self.fault {
            _ if self.is_long_failover() => ExerciseFault::Expiry.duration_max(),
            ExerciseFault::RetriableError if self.is_variation => LONG_FAULT,
            fault => fault.duration_max(),
        }
    }

    /// The long form of a short fault is not, because a second fault could then make a send expire.
    pub fn is_paired(&self) -> bool {
        self.fault.is_paired() && self.duration_max() == self.fault.duration_max()
    }
}

/// In the order of their steps. Of more than `limit`, it takes an even sample.
pub(super) fn points(fault: ExerciseFault, steps: &Arc<[Step]>, limit: usize) -> Vec<Point> {
    let is_repeat = |step: &Step| {
        let mut earlier = steps.iter().filter(|it| it.at < step.at && it.kind.topics() == step.kind.topics());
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
        let previous = steps.iter().rfind(|earlier| earlier.owner == owner && earlier.at < at).cloned();
        Point { fault, is_variation: false, at, owner, step, previous, run: Arc::clone(steps) }
    };
    let at = |step: &Step| match step.kind {
        StepKind::Handle { called_at }
            if matches!(fault, ExerciseFault::Hang | ExerciseFault::Throw | ExerciseFault::Shutdown) =>
        {
            called_at
        }
        _ => step.at,
    };
    let mut points: Vec<_> =
        steps.iter().filter(|step| applies(step)).map(|step| point(at(step), step.owner, Some(step.clone()))).collect();
    if fault == ExerciseFault::Crash {
        points.extend(steps.last().map(|last| point(last.at + LEAD + LEAD, last.owner, None)));
    }
    if fault == ExerciseFault::Crash || fault.is_once_in_a_run() {
        points.dedup_by_key(|point| (point.at, point.owner));
    }
    let sample = |limit, is_variation| {
        let kept = spread(points.len(), limit);
        let kept = points.iter().enumerate().filter(move |(index, _)| kept.contains(index));
        kept.map(move |(_, point)| Point { is_variation, ..point.clone() })
    };
    let variations = match fault {
        ExerciseFault::Throw | ExerciseFault::Expiry => 3,
        ExerciseFault::Hang | ExerciseFault::RetriableError | ExerciseFault::Failover => 1,
        _ => 0,
    };
    sample(limit, false).chain(sample(variations, true)).collect()
}
