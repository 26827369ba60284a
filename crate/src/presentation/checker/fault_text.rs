//! Describes in sentences the faults of a run that has failed a check, and the steps that they have interrupted.
//!
//! The sentences focus on the `offender`, which is the record value or database key that violates a requirement, if the
//! failure has one. Their texts are under their ids in `messages/en`.

use super::frame_faults::RESPONSE_DELAY;
use super::points::FaultPoint;
use super::step::{Step, StepKind};
use super::variations::Variation;
use crate::basics::message::{Message, message};
use crate::basics::spelling::excerpt;
use crate::simulator::experiment::exercise::ExerciseFault;

/// How a sentence refers to the offender.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ItemReference {
    Name,
    /// The sentence says "it", because the preceding sentence has named the offender.
    Pronoun,
}

/// One sentence for each fault of a run. A run has at most two.
pub(super) fn describe_faults(faults: &[FaultPoint], offender: Option<&str>, reference: ItemReference) -> Vec<Message> {
    let describe = |fault| describe_fault(fault, offender, reference);
    let [first, second] = faults else { return faults.iter().map(describe).collect() };

    let first_sentence = describe(first);
    let second_sentence = if describe(second) == first_sentence {
        message!("check-again")
    } else {
        // The first sentence may name another record, so the second must not call the offender "it".
        message!("check-later", cause = describe_fault(second, offender, ItemReference::Name))
    };
    vec![first_sentence, second_sentence]
}

/// Describes one fault as a sentence.
fn describe_fault(point: &FaultPoint, offender: Option<&str>, preferred_reference: ItemReference) -> Message {
    let interrupted = interrupted_step(point, offender);
    let previous = point.previous_step.as_ref();

    // "It" would be ambiguous in a sentence that also names another item.
    let is_about_other_item = |step: &Step| !step.items.is_empty() && !step.concerns(offender);
    let names_other_item = interrupted.is_some_and(is_about_other_item) || previous.is_some_and(is_about_other_item);
    let reference = if names_other_item { ItemReference::Name } else { preferred_reference };
    let previous_phrase = previous.map(|step| describe_step(step, offender, reference));

    let Some(step) = interrupted else { return describe_fault_without_step(point, previous_phrase) };

    let step_phrase = describe_step(step, offender, reference);
    let record = excerpt(step.items.first().map_or("", String::as_str));
    let is_acks_zero = matches!(step.kind, StepKind::Produce { has_response: false, .. });
    let seconds = point.duration_max().as_ms() / 1000;
    match point.kind {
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
            // Every batch of the request fails, so the offender is named even if it is not the first record.
            let record = match offender {
                Some(name) if step.concerns(offender) => excerpt(name),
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

/// Describes one of the two faults that interrupt no step: a second instance that starts with the first, or a crash
/// after the program's last step.
fn describe_fault_without_step(point: &FaultPoint, last_step_phrase: Option<Message>) -> Message {
    if point.is(Variation::InstanceAtStart) {
        return message!("check-instance-at-start");
    }
    // Such a crash always has a last step. The list of one phrase only avoids an `unwrap`.
    message!("check-crash-after", after = Message::list(Vec::from_iter(last_step_phrase)))
}

/// The step that the description of a fault names. For a crash, this is the first step with the offender that the crash
/// has prevented, if there is one. For example, a crash right after a commit is described as coming before `order-7`
/// was handled, even if other records were next. Otherwise it is the step at which the fault was injected.
fn interrupted_step<'a>(point: &'a FaultPoint, offender: Option<&str>) -> Option<&'a Step> {
    let is_prevented = |step: &Step| step.instance == point.instance && step.at >= point.at;
    if point.kind == ExerciseFault::Crash
        && let Some(step) = point
            .steps_without_fault
            .iter()
            .find(|step| is_prevented(step) && step.concerns(offender))
    {
        return Some(step);
    }
    point.step.as_ref()
}

/// Describes a step as a clause in the past tense.
pub(super) fn describe_step(step: &Step, offender: Option<&str>, reference: ItemReference) -> Message {
    let what = if step.concerns(offender) && reference == ItemReference::Pronoun {
        message!("check-it")
    } else if step.concerns(offender) {
        message!("check-item", item = excerpt(offender.unwrap_or_default()))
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
        StepKind::ThrowingCall => message!("check-step-fail", who),
        StepKind::CommitOffsets if step.line.is_none() => message!("check-step-auto-commit", what),
        StepKind::CommitOffsets => message!("check-step-commit", who, what),
        StepKind::SendOffsets => message!("check-step-send-offsets", who),
        StepKind::EndTransaction { commits: true } => message!("check-step-commit-transaction", who),
        StepKind::EndTransaction { commits: false } => message!("check-step-abort-transaction", who),
    }
}
