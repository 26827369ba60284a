//! Describes the faults of a failed run, and the steps that they have interrupted, in sentences.
//!
//! A [`FaultPoint`] is a fault at a step of the program. An *item* is the value of a record or the key of a database
//! row. The parameter `item` is always the item that violates a requirement, if the failure has one. A *step* is
//! something that the program does, such as a send or a commit. A [`Variation`] is a second form of a kind of fault.
//! The sentences are under their ids in `messages/en`.

use super::frame_faults::RESPONSE_DELAY;
use super::points::{FaultPoint, Variation};
use super::step::{Step, StepKind};
use crate::basics::message::{Message, message};
use crate::basics::spelling::excerpt;
use crate::simulator::experiment::exercise::ExerciseFault;

/// How a sentence refers to the item.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ItemReference {
    Name,
    /// The sentence says "it", because the preceding sentence has named the item.
    Pronoun,
}

/// One sentence for each fault of a run. A run has at most two.
pub(super) fn describe_faults(points: &[FaultPoint], item: Option<&str>, reference: ItemReference) -> Vec<Message> {
    let mut sentences = Vec::from_iter(points.iter().map(|point| describe_fault(point, item, reference)));

    if let [first, second] = sentences.as_mut_slice() {
        *second = if first == second {
            message!("check-again")
        } else {
            // The first sentence may name another item, so the second must not call the item "it".
            message!("check-later", cause = describe_fault(&points[1], item, ItemReference::Name))
        };
    }
    sentences
}

/// Describes one fault as a sentence.
fn describe_fault(point: &FaultPoint, item: Option<&str>, preferred_reference: ItemReference) -> Message {
    let interrupted = interrupted_step(point, item);
    let previous = point.previous.as_ref();

    // "It" would be ambiguous in a sentence that also names another item.
    let is_about_other_item = |step: &Step| !step.items.is_empty() && !step.concerns(item);
    let names_other_item = interrupted.is_some_and(is_about_other_item) || previous.is_some_and(is_about_other_item);
    let reference = if names_other_item { ItemReference::Name } else { preferred_reference };
    let previous_phrase = previous.map(|step| describe_step(step, item, reference));

    // A fault without a step is at the start of the process, or after its last step.
    let Some(step) = interrupted else {
        return match point.variation {
            Some(Variation::InstanceAtStart) => message!("check-instance-at-start"),
            _ => message!("check-crash-after", after = Message::list(Vec::from_iter(previous_phrase))),
        };
    };

    let step_phrase = describe_step(step, item, reference);
    let record = excerpt(step.items.first().map_or("", String::as_str));
    let is_acks_zero = matches!(step.kind, StepKind::Produce { has_response: false, .. });
    let seconds = point.duration_max().as_ms() / 1000;
    match point.fault {
        ExerciseFault::Crash => match previous_phrase {
            // Two equal phrases would say that the crash came between a step and itself.
            Some(after) if after == step_phrase => message!("check-crash-after", after),
            Some(after) => message!("check-crash-between", after, before = step_phrase),
            None => message!("check-crash-before", before = step_phrase),
        },
        ExerciseFault::LostResponse if is_acks_zero => message!("check-connection-closed", step = step_phrase),
        ExerciseFault::LostResponse => message!("check-lost-response", step = step_phrase),
        ExerciseFault::Hang if point.is(Variation::HangThatReturns) => message!("check-hang-returns", record, seconds),
        ExerciseFault::Hang => message!("check-hang", record, seconds),
        ExerciseFault::RetriableError => {
            // Every batch of the request fails. So if the request has the item, name that instead of its first record.
            let record = match item {
                Some(name) if step.concerns(item) => excerpt(name),
                _ => record,
            };
            message!("check-retriable-error", record)
        }
        ExerciseFault::Reject => message!("check-reject", record),
        ExerciseFault::Outage | ExerciseFault::Expiry if point.is_extended_to_expiry() => {
            message!("check-until-expiry", seconds)
        }
        ExerciseFault::Outage => message!("check-outage", seconds),
        ExerciseFault::Expiry if point.is(Variation::ExpiryAfterRequest) => {
            message!("check-expiry-after", expiry = message!("check-expiry", seconds), step = step_phrase)
        }
        ExerciseFault::Expiry => message!("check-expiry", seconds),
        ExerciseFault::Failover if point.is(Variation::LongFailover) => message!("check-long-failover", seconds),
        ExerciseFault::Failover => message!("check-failover"),
        ExerciseFault::Shutdown => message!("check-shutdown", step = step_phrase),
        ExerciseFault::Slow => message!("check-slow", seconds = RESPONSE_DELAY.as_ms() / 1000, step = step_phrase),
        ExerciseFault::Throw => message!("check-throw", step = step_phrase),
        ExerciseFault::Pause if point.is(Variation::ClientsResumeFirst) => {
            message!("check-pause-clients-first", step = step_phrase)
        }
        ExerciseFault::Pause => message!("check-pause", step = step_phrase),
        ExerciseFault::Rebalance => message!("check-rebalance", step = step_phrase),
    }
}

/// The step that the description of a fault names. For a crash, this is the first step with the item that the crash has
/// prevented, if there is one. For example, a crash right after a commit is described as coming before `order-7` was
/// handled, even if other records were next. Otherwise it is the step at which the fault was injected.
fn interrupted_step<'a>(point: &'a FaultPoint, item: Option<&str>) -> Option<&'a Step> {
    // `point.run` has the steps of the run without this fault, so it includes those that the crash has prevented.
    let is_prevented = |step: &Step| step.owner == point.owner && step.at >= point.at;
    if point.fault == ExerciseFault::Crash
        && let Some(step) = point
            .run
            .iter()
            .find(|step| is_prevented(step) && step.concerns(item))
    {
        return Some(step);
    }
    point.step.as_ref()
}

/// Describes a step as a clause in the past tense.
pub(super) fn describe_step(step: &Step, item: Option<&str>, reference: ItemReference) -> Message {
    let what = if step.concerns(item) && reference == ItemReference::Pronoun {
        message!("check-it")
    } else if step.concerns(item) {
        message!("check-item", item = excerpt(item.unwrap_or_default()))
    } else if step.kind.commits_offsets() {
        message!("check-offsets")
    } else {
        message!("check-item", item = excerpt(step.items.first().map_or("", String::as_str)))
    };
    let who = match step.line {
        Some(line) => message!("check-line", line),
        None => message!("check-the-program"),
    };

    match &step.kind {
        StepKind::Handle { .. } => message!("check-step-handle", who, what),
        StepKind::Write { table, value: Some(_) } => message!("check-step-write", who, what, table = excerpt(table)),
        StepKind::Write { table, value: None } => message!("check-step-delete", who, what, table = excerpt(table)),
        StepKind::CommitDatabase => message!("check-step-commit-database", who),
        StepKind::Send => message!("check-step-send", who, what),
        StepKind::Produce { .. } => message!("check-step-produce", what),
        StepKind::Fail => message!("check-step-fail", who),
        StepKind::CommitOffsets if step.line.is_none() => message!("check-step-auto-commit", what),
        StepKind::CommitOffsets => message!("check-step-commit", who, what),
        StepKind::SendOffsets => message!("check-step-send-offsets", who),
        StepKind::EndTransaction { commits: true } => message!("check-step-commit-transaction", who),
        StepKind::EndTransaction { commits: false } => message!("check-step-abort-transaction", who),
    }
}
