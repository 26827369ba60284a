//! Lists the points in a program's run at which a kind of fault can be injected.
//!
//! A [`Step`] is a change outside the process: a database write, a request, or a call of `handle`, the method that an
//! exercise supplies for processing a record. A crash anywhere between two steps leaves the same state outside the
//! process, so it is enough to try one right before each step. `trial/faults.rs` has a table of the other kinds.

use std::sync::Arc;

use super::step::{InstanceId, Step, StepKind};
use super::variations::Variation;
use crate::protocol::node::{Duration, Instant};
use crate::simulator::experiment::exercise::ExerciseFault;
use crate::simulator::experiment::fault_points::spread;

/// How many points one kind of fault has in one run.
pub(super) const POINTS_MAX: usize = 100;
/// How long before its step a fault may begin. A fault can consist of several commands to the simulator, and they need
/// this margin, because no two commands may share a microsecond.
pub(super) const INJECTION_MARGIN: Duration = Duration::from_us(10);

/// A fault, and the moment in a run at which it is injected.
#[derive(Debug, Clone)]
pub(super) struct FaultPoint {
    pub kind: ExerciseFault,
    /// A special form of the fault, or `None` for its base form. For example, a `Throw` also fails the retries of a
    /// call, but with the variation `ThrowOnce` the first retry succeeds. Other variations make the fault last longer.
    pub variation: Option<Variation>,
    /// The instant of `step`. A hang, an exception or a shutdown in a call of `handle` is at the start of the call.
    pub at: Instant,
    pub instance: InstanceId,
    /// The step that the fault affects. There is none at the start of the process, and after its last step.
    pub step: Option<Step>,
    /// The last earlier step of the same process.
    pub previous_step: Option<Step>,
    /// All steps of the run in which the point was found. That run did not have this fault.
    pub steps_without_fault: Arc<[Step]>,
}

impl FaultPoint {
    /// The earliest instant at which a command of this fault may be applied.
    pub(crate) fn margin_start(&self) -> Instant {
        Instant(self.at.0 - INJECTION_MARGIN.0)
    }

    /// The latest instant at which a command still precedes the step.
    pub(crate) fn margin_end(&self) -> Instant {
        Instant(self.at.0 - 1)
    }

    /// The last instant before the margin. Until then, the run is the same as one without this fault.
    pub(crate) fn diverges_after(&self) -> Instant {
        Instant(self.at.0.saturating_sub(INJECTION_MARGIN.0 + 1))
    }

    /// Whether the fault leaves the run unchanged until after `instant`.
    pub(crate) fn begins_after(&self, instant: Instant) -> bool {
        self.diverges_after() > instant
    }

    pub(crate) fn is(&self, variation: Variation) -> bool {
        self.variation == Some(variation)
    }

    /// Whether the point's step is a call that throws an exception which an earlier fault has injected.
    pub(crate) fn is_in_throwing_call(&self) -> bool {
        self.step
            .as_ref()
            .is_some_and(|step| step.kind == StepKind::ThrowingCall)
    }

    /// Whether the point's step works on a record whose offset is committed already, so that a crash may lose it.
    pub(crate) fn is_after_early_commit(&self) -> bool {
        let Some(step) = &self.step else { return false };
        if step.kind.commits_offsets() {
            return false;
        }

        let mut earlier_commits = self
            .steps_without_fault
            .iter()
            .filter(|other| other.at < self.at && is_commit_that_should_follow(&other.kind, &step.kind));

        // If the process has committed all that it has polled, any step works on a committed record. This also finds a
        // step whose value is derived from the record, as `invoice-7` is from `order-7`.
        if step.is_all_committed {
            return earlier_commits.next().is_some();
        }
        earlier_commits.any(|commit| commit.items.iter().any(|item| step.items.contains(item)))
    }

    /// Whether the process's previous step has committed offsets.
    pub(crate) fn is_right_after_commit(&self) -> bool {
        self.previous_step
            .as_ref()
            .is_some_and(|step| step.kind.commits_offsets())
    }

    /// How long the fault lasts, if its variation extends it. A retriable error can be extended to about a minute, and
    /// a failover or an outage until a send expires.
    fn extended_duration(&self) -> Option<Duration> {
        self.variation.and_then(Variation::long_duration)
    }

    /// Whether the fault is a failover or an outage that is extended until a send exceeds its `delivery.timeout.ms`.
    pub(crate) fn is_extended_to_expiry(&self) -> bool {
        matches!(self.variation, Some(Variation::LongFailover | Variation::UntilExpiry(_)))
    }

    pub(crate) fn duration_max(&self) -> Duration {
        self.extended_duration().unwrap_or(self.kind.duration_max())
    }

    /// Whether the fault is of one of these kinds. One that is extended until a send expires also counts as `Expiry`.
    pub(crate) fn counts_as_any_of(&self, faults: &[ExerciseFault]) -> bool {
        faults.contains(&self.kind) || (self.is_extended_to_expiry() && faults.contains(&ExerciseFault::Expiry))
    }

    /// Whether a run may combine this fault with another. An extended fault is tried only alone, because a second fault
    /// could then make a send expire.
    pub(crate) fn can_be_paired(&self) -> bool {
        self.kind.can_be_paired() && self.extended_duration().is_none()
    }
}

/// Whether `candidate` is a kind of offset commit that a correct program makes only after `work` on the same record.
fn is_commit_that_should_follow(candidate: &StepKind, work: &StepKind) -> bool {
    match candidate {
        StepKind::CommitOffsets => true,
        // In every program, Produce and EndTxn requests can follow a transaction's offsets. Only a call of `send` after
        // them shows that the offsets were sent early.
        StepKind::SendOffsets => *work == StepKind::Send,
        _ => false,
    }
}

/// The points of one kind of fault in the order of their steps, followed by those of its variation.
///
/// If there are more than `limit` steps for the fault, they are sampled evenly.
pub(super) fn fault_points(fault: ExerciseFault, steps: &Arc<[Step]>, limit: usize) -> Vec<FaultPoint> {
    let point_at = |at, instance, step| {
        let previous_step = steps
            .iter()
            .rfind(|earlier| earlier.instance == instance && earlier.at < at)
            .cloned();
        let steps_without_fault = Arc::clone(steps);
        FaultPoint { kind: fault, variation: None, at, instance, step, previous_step, steps_without_fault }
    };

    let mut base_points = Vec::new();
    for step in steps.iter().filter(|step| can_affect(fault, step, steps)) {
        base_points.push(point_at(instant_of(fault, step), step.instance, Some(step.clone())));
    }
    // A crash is also tried after the last step.
    if fault == ExerciseFault::Crash
        && let Some(last) = steps.last()
    {
        base_points.push(point_at(right_after(last.at), last.instance, None));
    }
    // Such a fault affects simultaneous steps of a process together, so they need only one point.
    if is_aimed_at_process_or_broker(fault) {
        base_points.dedup_by_key(|point| (point.at, point.instance));
    }

    let mut points = sample(&base_points, limit);
    if let Some(variation) = Variation::of(fault) {
        points.extend(variation.select_points(&base_points));
    }
    points
}

/// Whether the fault is aimed at a whole process or broker, and not at one call or request.
fn is_aimed_at_process_or_broker(fault: ExerciseFault) -> bool {
    use ExerciseFault::{Crash, Expiry, Failover, Outage, Pause, Rebalance, Shutdown};
    matches!(fault, Crash | Shutdown | Pause | Rebalance | Outage | Failover | Expiry)
}

/// Whether the fault is tried at this step of `run`.
fn can_affect(fault: ExerciseFault, step: &Step, run: &[Step]) -> bool {
    match (fault, &step.kind) {
        // A broker accepts any sequence number from a new producer, so no program could survive its first batch
        // failing.
        (ExerciseFault::RetriableError, StepKind::Produce { has_first_batch: true, .. }) => false,
        // An invalid record would have been rejected the first time.
        (ExerciseFault::Reject, StepKind::Produce { .. }) if is_resend(step, run) => false,
        (ExerciseFault::Slow, StepKind::Produce { has_response: false, .. }) => false,
        // A call that throws an injected exception changes nothing, so only a shutdown during it is of interest.
        (_, StepKind::ThrowingCall) => fault == ExerciseFault::Shutdown,
        // These faults affect the whole process, so they are tried at any remaining step, be it a call or a request.
        (ExerciseFault::Crash | ExerciseFault::Shutdown | ExerciseFault::Pause, _) => true,
        // Each remaining fault lists the requests that it applies to. The arms below are for steps that are calls.
        (_, kind) if let Some(api) = kind.api() => fault.apis().contains(&api),
        (ExerciseFault::Throw, kind) => *kind != StepKind::Send,
        (ExerciseFault::Hang | ExerciseFault::Rebalance, StepKind::Handle { .. }) => true,
        (ExerciseFault::Rebalance, StepKind::CommitDatabase) => true,
        _ => false,
    }
}

/// Whether an earlier request of `run` has written the first record of `request` to the same topics.
fn is_resend(request: &Step, run: &[Step]) -> bool {
    let first_item = request.items.first().map(String::as_str);
    run.iter().any(|other| {
        other.at < request.at && other.kind.topics().eq(request.kind.topics()) && other.concerns(first_item)
    })
}

/// The [`FaultPoint::at`] of this fault at this step.
fn instant_of(fault: ExerciseFault, step: &Step) -> Instant {
    match (fault, &step.kind) {
        (ExerciseFault::Hang | ExerciseFault::Throw | ExerciseFault::Shutdown, StepKind::Handle { called_at }) => {
            *called_at
        }
        _ => step.at,
    }
}

/// The instant of a point whose fault acts only after `event`. The point's whole margin must follow the event.
pub(super) fn right_after(event: Instant) -> Instant {
    event + INJECTION_MARGIN + INJECTION_MARGIN
}

/// An even sample of at most `limit` points.
pub(super) fn sample(points: &[FaultPoint], limit: usize) -> Vec<FaultPoint> {
    let kept = spread(points.len(), limit);
    points
        .iter()
        .enumerate()
        .filter(|(index, _)| kept.contains(index))
        .map(|(_, point)| point.clone())
        .collect()
}
