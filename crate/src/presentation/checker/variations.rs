//! Special forms of the checker's faults, which are tried at only a few points of a run.
//!
//! The base form of a fault is tried at every step of the program that it can affect. For example, `Throw` makes a call
//! throw each time it is retried. Its variation `ThrowOnce` lets the retry succeed, and is tried at three of the calls.

use super::points::{FaultPoint, right_after, sample};
use super::step::{Step, StepKind};
use super::trace::ProgramTrace;
use crate::basics::ordered::BTreeSet;
use crate::protocol::node::Duration;
use crate::simulator::experiment::exercise::{ExerciseFault, LONG_FAULT_DURATION};

/// At how many steps a variation is tried, if it is one of those that are tried at several.
const VARIATION_POINTS_MAX: usize = 3;
/// An outage that is to make a send expire lasts this much longer than the producer's `delivery.timeout.ms`.
const EXPIRY_MARGIN: Duration = Duration::from_ms(10_000);
/// A producer with a longer `delivery.timeout.ms` counts as one that never gives up.
const DELIVERY_TIMEOUT_MAX: Duration = Duration::from_ms(900_000);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Variation {
    /// A call throws only once, so its retry succeeds.
    ThrowOnce,
    /// A hanging call returns right before the crash that ends the hang.
    HangThatReturns,
    /// The shutdown signal comes when the processing of a record is two thirds done.
    ShutdownInCall,
    /// A send expires although the broker has handled its request, because the response is lost.
    ExpiryAfterRequest,
    /// The second instance of the program, which causes the rebalance, starts with the first. An instance that starts
    /// later would get no record that was waiting at the start.
    InstanceAtStart,
    /// The retriable error lasts for `LONG_FAULT_DURATION`, which is a little over a minute.
    LongRetriableError,
    /// The followers are cut off until a send expires.
    LongFailover,
    /// An outage lasts this long, which is until a send expires.
    UntilExpiry(Duration),
    /// The clients of a paused process resume 1 s before its own threads. With `group.protocol=consumer`, a member can
    /// then rejoin its group before the program commits the offsets of its old poll.
    ClientsResumeFirst,
}

impl Variation {
    /// The variation that a kind of fault always has. `UntilExpiry` and `ClientsResumeFirst` depend on the program, and
    /// come from [`points_for_settings`].
    pub(crate) fn of(fault: ExerciseFault) -> Option<Variation> {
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

    /// How long the variation lasts, if it is the long form of a shorter fault.
    pub(crate) fn long_duration(self) -> Option<Duration> {
        match self {
            Variation::LongRetriableError => Some(LONG_FAULT_DURATION),
            Variation::LongFailover => Some(ExerciseFault::Expiry.duration_max()),
            Variation::UntilExpiry(duration) => Some(duration),
            _ => None,
        }
    }

    /// Chooses the variation's points, given all those of the base form.
    pub(crate) fn select_points(self, base: &[FaultPoint]) -> Vec<FaultPoint> {
        let points = match self {
            Variation::ShutdownInCall => Vec::from_iter(late_in_call(base)),
            Variation::InstanceAtStart => Vec::from_iter(at_start(base)),
            Variation::ThrowOnce | Variation::ExpiryAfterRequest => sample(base, VARIATION_POINTS_MAX),
            Variation::LongFailover | Variation::UntilExpiry(_) => first_of_each_topic(base),
            Variation::ClientsResumeFirst => first_calls(base),
            Variation::HangThatReturns | Variation::LongRetriableError => sample(base, 1),
        };
        points
            .into_iter()
            .map(|point| FaultPoint { variation: Some(self), ..point })
            .collect()
    }
}

/// Whether the fault or its variation lasts long. The long failover does not count here, because it is tried only in
/// an exercise that also has the fault `Expiry`, which is long itself.
pub(super) fn can_last_long(fault: ExerciseFault) -> bool {
    fault.is_long() || Variation::of(fault) == Some(Variation::LongRetriableError)
}

/// The points of the variations that depend on the settings of the program's clients. `points` are all the others.
pub(super) fn points_for_settings(points: &[FaultPoint], trace: &ProgramTrace) -> Vec<FaultPoint> {
    let mut added = until_expiry_points(points, trace.settings.delivery_timeout);

    let commits_in_transactions = trace.steps.iter().any(|step| step.kind == StepKind::SendOffsets);
    if trace.settings.uses_consumer_protocol && commits_in_transactions {
        added.extend(Variation::ClientsResumeFirst.select_points(&base_points(points, ExerciseFault::Pause)));
    }
    added
}

/// The points of outages that outlast the program's `delivery.timeout.ms`.
///
/// The fault `Expiry` is an outage that outlasts the default timeout. It is extended if the program has raised that
/// timeout. An exercise without `Expiry` has its plain outages extended instead.
fn until_expiry_points(points: &[FaultPoint], delivery_timeout: Duration) -> Vec<FaultPoint> {
    let base_duration = ExerciseFault::Expiry.duration_max();
    let mut duration = base_duration;
    if delivery_timeout <= DELIVERY_TIMEOUT_MAX {
        duration = duration.max(delivery_timeout + EXPIRY_MARGIN);
    }

    let expiries = base_points(points, ExerciseFault::Expiry);
    if expiries.is_empty() {
        Variation::UntilExpiry(duration).select_points(&base_points(points, ExerciseFault::Outage))
    } else if duration > base_duration {
        Variation::UntilExpiry(duration).select_points(&expiries)
    } else {
        Vec::new()
    }
}

fn base_points(points: &[FaultPoint], fault: ExerciseFault) -> Vec<FaultPoint> {
    let is_base = |point: &&FaultPoint| point.kind == fault && point.variation.is_none();
    points.iter().filter(is_base).cloned().collect()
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
    let is_call = |point: &&FaultPoint| point.step.as_ref().is_some_and(|step| !step.kind.is_request());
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
    let at = right_after(first.step.as_ref()?.started_at);
    Some(FaultPoint { at, step: None, previous_step: None, ..first.clone() })
}

/// A point two thirds into a call of `handle`, the method that processes a record. The call is the first that takes any
/// time and returns normally. In a run with an injected exception, the search starts after that exception.
fn late_in_call(points: &[FaultPoint]) -> Option<FaultPoint> {
    let after_exception = points
        .iter()
        .position(FaultPoint::is_in_throwing_call)
        .map_or(0, |index| index + 1);
    for point in &points[after_exception..] {
        // Only a call that returns normally is a `Handle` step. One that throws is a `ThrowingCall`.
        let Some(Step { kind: StepKind::Handle { called_at }, at: returned_at, .. }) = &point.step else { continue };
        let two_thirds = Duration(returned_at.since(*called_at).0 / 3 * 2);
        let at = *called_at + two_thirds;
        if at > *called_at {
            return Some(FaultPoint { at, ..point.clone() });
        }
    }
    None
}
