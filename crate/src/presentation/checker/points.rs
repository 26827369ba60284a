//! Lists the *points* of a run: the combinations of a fault and a step of the program at which it is injected.
//!
//! A *step* is a change outside the process, such as a database write, a request, or a call of `handle`, which is the
//! method that an exercise supplies for processing a record. A crash anywhere between two steps leaves the same state
//! outside the process. So it is enough to try one crash right before each step.
//!
//! A kind of fault has its *usual* form at every step that it can affect. Some kinds also have a [`Variation`].
//! `trial/faults.rs` has a table of what each kind does.

use std::sync::Arc;

use super::step::{Step, StepKind};
use super::trace::ProgramTrace;
use crate::basics::ordered::BTreeSet;
use crate::protocol::node::{Duration, Instant};
use crate::simulator::experiment::exercise::{ExerciseFault, LONG_FAULT_DURATION};
use crate::simulator::experiment::fault_points::spread;

/// How many points one kind of fault has in one run.
pub(super) const POINTS_MAX: usize = 100;
/// How long before its step a fault may begin. A fault can consist of several commands to the simulator, and they need
/// this margin, because no two commands may share a microsecond.
pub(super) const LEAD: Duration = Duration::from_us(10);
/// At how many steps a variation is tried, if it is one of those that are tried at several.
const VARIATION_POINTS_MAX: usize = 3;
/// How much longer than a producer's `delivery.timeout.ms` an outage lasts that is to make a send expire.
const EXPIRY_MARGIN: Duration = Duration::from_ms(10_000);
/// A producer with a longer `delivery.timeout.ms` counts as one that never gives up.
const DELIVERY_TIMEOUT_MAX: Duration = Duration::from_ms(900_000);

/// A further form of a kind of fault, which is tried at only a few steps. An `Expiry` is the kind of fault that keeps a
/// partition unavailable until a send expires.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Variation {
    /// A call throws only once, so its retry succeeds.
    ThrowOnce,
    /// A hanging call returns right before the crash that ends the hang.
    HangThatReturns,
    /// The shutdown signal comes when two thirds of a call of `handle` are over.
    ShutdownInCall,
    /// A send expires although the broker has handled its request, because the response is lost.
    ExpiryAfterRequest,
    /// The second instance of the program, which causes the rebalance, starts with the first. An instance that starts
    /// later would get no record that was waiting at the start.
    InstanceAtStart,
    /// The retriable error lasts for `LONG_FAULT_DURATION`, which is a little over a minute.
    LongRetriableError,
    /// The followers are cut off until a send expires, so this also counts as an `Expiry`.
    LongFailover,
    /// An outage lasts this long, which is until a send expires. So this also counts as an `Expiry`.
    UntilExpiry(Duration),
    /// The clients of a paused process resume before its own threads. With `group.protocol=consumer`, a member can then
    /// rejoin its group before the program commits the offsets of its old poll.
    ClientsResumeFirst,
}

impl Variation {
    /// The variation that a kind of fault always has. [`points_for_settings`] adds the other two.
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

    /// How long the variation lasts, if it is the long form of a short fault.
    fn long_duration(self) -> Option<Duration> {
        match self {
            Variation::LongRetriableError => Some(LONG_FAULT_DURATION),
            Variation::LongFailover => Some(ExerciseFault::Expiry.duration_max()),
            Variation::UntilExpiry(duration) => Some(duration),
            _ => None,
        }
    }

    /// The variation's points, given all those of the usual form.
    fn points(self, usual: &[FaultPoint]) -> Vec<FaultPoint> {
        let points = match self {
            Variation::ShutdownInCall => Vec::from_iter(late_in_call(usual)),
            Variation::InstanceAtStart => Vec::from_iter(at_start(usual)),
            Variation::ThrowOnce | Variation::ExpiryAfterRequest => sample(usual, VARIATION_POINTS_MAX),
            Variation::LongFailover | Variation::UntilExpiry(_) => first_of_each_topic(usual),
            Variation::ClientsResumeFirst => first_calls(usual),
            Variation::HangThatReturns | Variation::LongRetriableError => sample(usual, 1),
        };
        points
            .into_iter()
            .map(|point| FaultPoint { variation: Some(self), ..point })
            .collect()
    }
}

/// Whether the fault or its variation lasts long. The long failover does not count here, because it is tried only in
/// an exercise that also has `Expiry`, which is long itself.
pub(super) fn can_last_long(fault: ExerciseFault) -> bool {
    fault.is_long() || Variation::of(fault) == Some(Variation::LongRetriableError)
}

/// A fault, and the moment in a run at which it is injected.
#[derive(Debug, Clone)]
pub(super) struct FaultPoint {
    pub fault: ExerciseFault,
    pub variation: Option<Variation>,
    /// The instant of `step`. For a hang, an exception or a shutdown, that of the call of `handle`.
    pub at: Instant,
    /// The instance of the program, as an index into the experiment's clients.
    pub owner: usize,
    /// The step that the fault affects. There is none at the start of the process, and after its last step.
    pub step: Option<Step>,
    /// The last earlier step of the same process.
    pub previous: Option<Step>,
    /// All steps of the run in which the point was found.
    pub run: Arc<[Step]>,
}

impl FaultPoint {
    /// The instant until which the run is the same as one without this fault.
    pub(crate) fn begins(&self) -> Instant {
        Instant(self.at.0.saturating_sub(LEAD.0 + 1))
    }

    pub(crate) fn is(&self, variation: Variation) -> bool {
        self.variation == Some(variation)
    }

    /// Whether the point's step is a call that throws an exception which an earlier fault has injected.
    pub(crate) fn is_in_failing_call(&self) -> bool {
        self.step.as_ref().is_some_and(|step| step.kind == StepKind::Fail)
    }

    /// Whether the point's step works on a record whose offset is committed already, so that a crash may lose it.
    pub(crate) fn is_after_its_commit(&self) -> bool {
        let Some(step) = &self.step else { return false };
        if step.kind.commits_offsets() {
            return false;
        }

        let is_commit = |other: &Step| match other.kind {
            StepKind::CommitOffsets => true,
            // In every program, Produce and EndTxn requests can follow a transaction's offsets. Only a call of `send`
            // after them shows that the offsets were sent early.
            StepKind::SendOffsets => step.kind == StepKind::Send,
            _ => false,
        };
        let mut earlier_commits = self.run.iter().filter(|other| is_commit(other) && other.at < self.at);

        // Usually the step has the value of a committed record among its items. But its item may also be derived from
        // the record, as `invoice-7` is from `order-7`. Such a step is recognized only if the process has committed all
        // the records that it has polled.
        let shares_item_with = |commit: &Step| commit.items.iter().any(|item| step.items.contains(item));
        earlier_commits.any(|commit| step.is_all_committed || shares_item_with(commit))
    }

    /// Whether the process's previous step has committed offsets.
    pub(crate) fn follows_commit(&self) -> bool {
        self.previous.as_ref().is_some_and(|step| step.kind.commits_offsets())
    }

    pub(crate) fn is_one_of(&self, faults: &[ExerciseFault]) -> bool {
        faults.contains(&self.fault) || (self.is_extended_to_expiry() && faults.contains(&ExerciseFault::Expiry))
    }

    /// Whether the fault is made to last until a send expires.
    pub(crate) fn is_extended_to_expiry(&self) -> bool {
        matches!(self.variation, Some(Variation::LongFailover | Variation::UntilExpiry(_)))
    }

    pub(crate) fn duration_max(&self) -> Duration {
        self.variation
            .and_then(Variation::long_duration)
            .unwrap_or(self.fault.duration_max())
    }

    /// Whether the point may be in a pair. The long form of a short fault may not, because a second fault could then
    /// make a send expire.
    pub(crate) fn can_be_paired(&self) -> bool {
        self.fault.can_be_paired() && self.variation.and_then(Variation::long_duration).is_none()
    }
}

/// The points of one kind of fault in the order of their steps, followed by those of its variation.
///
/// If there are more than `limit` steps for the fault, they are sampled evenly.
pub(super) fn points(fault: ExerciseFault, steps: &Arc<[Step]>, limit: usize) -> Vec<FaultPoint> {
    let point_at = |at, owner, step| {
        let previous = steps
            .iter()
            .rfind(|earlier| earlier.owner == owner && earlier.at < at);
        FaultPoint { fault, variation: None, at, owner, step, previous: previous.cloned(), run: Arc::clone(steps) }
    };

    let mut usual = Vec::new();
    for step in steps.iter().filter(|step| can_affect(fault, step, steps)) {
        usual.push(point_at(instant_of(fault, step), step.owner, Some(step.clone())));
    }
    // A crash is also tried after the last step.
    if fault == ExerciseFault::Crash
        && let Some(last) = steps.last()
    {
        usual.push(point_at(right_after(last.at), last.owner, None));
    }
    // These faults affect a whole process or broker, so simultaneous steps of one process need only one point.
    if fault == ExerciseFault::Crash || fault.is_once_in_a_run() {
        usual.dedup_by_key(|point| (point.at, point.owner));
    }

    let mut points = sample(&usual, limit);
    if let Some(variation) = Variation::of(fault) {
        points.extend(variation.points(&usual));
    }
    points
}

/// The points of the variations that depend on the settings of the program's clients. `points` are all the others.
///
/// `UntilExpiry` extends the outages of an exercise that has no expiries. It extends the expiries if the program's
/// `delivery.timeout.ms` outlasts them. `ClientsResumeFirst` is for a program that has `group.protocol=consumer` and
/// commits offsets in transactions.
pub(super) fn points_for_settings(points: &[FaultPoint], trace: &ProgramTrace) -> Vec<FaultPoint> {
    let usual = |fault| {
        let is_usual = |point: &&FaultPoint| point.fault == fault && point.variation.is_none();
        Vec::from_iter(points.iter().filter(is_usual).cloned())
    };

    let usual_duration = ExerciseFault::Expiry.duration_max();
    let mut duration = usual_duration;
    if trace.delivery_timeout <= DELIVERY_TIMEOUT_MAX {
        duration = duration.max(trace.delivery_timeout + EXPIRY_MARGIN);
    }

    let mut added = Vec::new();
    let expiries = usual(ExerciseFault::Expiry);
    if expiries.is_empty() {
        added.extend(Variation::UntilExpiry(duration).points(&usual(ExerciseFault::Outage)));
    } else if duration > usual_duration {
        added.extend(Variation::UntilExpiry(duration).points(&expiries));
    }

    if trace.uses_consumer_protocol && trace.steps.iter().any(|step| step.kind == StepKind::SendOffsets) {
        added.extend(Variation::ClientsResumeFirst.points(&usual(ExerciseFault::Pause)));
    }
    added
}

/// Whether the fault is tried at this step of `run`.
fn can_affect(fault: ExerciseFault, step: &Step, run: &[Step]) -> bool {
    match (fault, &step.kind) {
        // A broker accepts any sequence number from a new producer, so no program could survive its first batch
        // failing.
        (ExerciseFault::RetriableError, StepKind::Produce { is_first: true, .. }) => false,
        // An invalid record would have been rejected the first time.
        (ExerciseFault::Reject, StepKind::Produce { .. }) if is_resend(step, run) => false,
        (ExerciseFault::Slow, StepKind::Produce { has_response: false, .. }) => false,
        // A call that throws an injected exception changes nothing, so only a shutdown during it is of interest.
        (_, StepKind::Fail) => fault == ExerciseFault::Shutdown,
        // A step that is a request gets the faults that apply to its API. The remaining arms are for other steps.
        (_, kind) if let Some(api) = kind.api() => fault.apis().contains(&api),
        (ExerciseFault::Crash | ExerciseFault::Shutdown | ExerciseFault::Pause, _) => true,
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

/// The instant of a point whose fault acts only after `event`. A fault may act one `LEAD` before its point.
fn right_after(event: Instant) -> Instant {
    event + LEAD + LEAD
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

/// One point for each topic: the earliest whose Produce request writes to it. A point stands for only one topic, even
/// if its request has several.
fn first_of_each_topic(points: &[FaultPoint]) -> Vec<FaultPoint> {
    let mut covered_topics = BTreeSet::new();
    let mut firsts = Vec::new();
    for point in points {
        let Some(step) = &point.step else { continue };
        let Some(new_topic) = step.kind.topics().find(|topic| !covered_topics.contains(topic)) else { continue };

        covered_topics.insert(new_topic);
        firsts.push(point.clone());
    }
    firsts
}

/// The first few points whose steps are calls of the program, and not requests of its clients.
fn first_calls(points: &[FaultPoint]) -> Vec<FaultPoint> {
    let is_call = |point: &&FaultPoint| point.step.as_ref().is_some_and(|step| step.kind.api().is_none());
    points
        .iter()
        .filter(is_call)
        .take(VARIATION_POINTS_MAX)
        .cloned()
        .collect()
}

/// A point right after the start of the process that has the first of these points.
fn at_start(points: &[FaultPoint]) -> Option<FaultPoint> {
    let first = points.first()?;
    Some(FaultPoint { at: right_after(first.step.as_ref()?.started_at), step: None, previous: None, ..first.clone() })
}

/// A point two thirds into the first successful call of `handle` that takes any time. If the run has a failing call,
/// only the calls after it are considered.
fn late_in_call(points: &[FaultPoint]) -> Option<FaultPoint> {
    let first_considered = points.iter().position(FaultPoint::is_in_failing_call).unwrap_or(0);
    for point in &points[first_considered..] {
        let Some(Step { kind: StepKind::Handle { called_at }, at: returned_at, .. }) = &point.step else { continue };
        let two_thirds = Duration(returned_at.since(*called_at).0 / 3 * 2);
        let at = *called_at + two_thirds;
        if at > *called_at {
            return Some(FaultPoint { at, ..point.clone() });
        }
    }
    None
}
