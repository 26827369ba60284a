//! Builds the report of a [`Trial`], one run of a reader's program, that has failed the check of an exercise.
//!
//! The report says what went wrong, which faults led to it, and which source line to look at. Most failures have an
//! *offender*: the record value or database key that violates a requirement, such as a lost `order-7`. The report then
//! also tells its history.

use serde::Serialize;

use super::fault_text::{ItemReference, describe_faults, describe_step};
use super::incident_text::TrackedItems;
use super::item_history::describe_history;
use super::points::FaultPoint;
use super::requirements::{Unmet, find_record};
use super::round::Round;
use super::share_link::link_actions;
use super::step::{CallSite, Step, StepKind};
use super::trace::STEPS_MAX;
use super::trial::{CoverageGap, Problem, SETTLE_TIMEOUT, Trial};
use crate::basics::message::{Message, message};
use crate::basics::spelling::excerpt;
use crate::java::Race;
use crate::presentation::history::diagram::us_between;
use crate::presentation::history::error::RunError;
use crate::protocol::node::Instant;
use crate::simulator::experiment::exercise::{ExerciseFault, FAILURES_MAX, ITEM};

/// A line that concerns one record more often than this, in a run without faults, is in an endless loop.
const REPEATS_MAX: usize = 20;
/// A consumer's position must be above this offset before a failure suspects that the program reads its own output.
const FEEDBACK_POSITION: i64 = REPEATS_MAX as i64;

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct CheckFailure {
    /// What went wrong.
    pub(crate) problem: Message,
    /// The run's faults, one sentence each.
    pub(crate) causes: Vec<Message>,
    /// What happened to the offending record in this run, in order.
    pub(crate) history: Vec<Message>,
    /// The uncaught exceptions, or why the program last exited with an error, or else what an executor's task threw.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) exception: Option<Message>,
    pub(crate) faults: Vec<ExerciseFault>,
    /// The source line that the failure points to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) line: Option<u32>,
    /// The actions of a share link that replay the run. They follow the link's action that sets the program's text.
    pub(crate) actions: Vec<String>,
    /// The name of the program instance that the page shows when it opens the run.
    program: String,
    /// The time at which the page opens the run, in microseconds since t = 0.
    us: i64,
    /// The number of the last event before the last fault.
    #[serde(skip_serializing_if = "Option::is_none")]
    event: Option<u64>,
}

impl CheckFailure {
    /// Reports the round's current trial, which has ended with `problem`.
    pub(super) fn of(round: &Round, problem: &Problem) -> Result<CheckFailure, RunError> {
        let trial = &round.trial;
        let endless_loop = match problem {
            Problem::Incomplete(_) => None,
            _ => EndlessLoop::find(&trial.trace.steps),
        };

        let Explanation { description, mut causes } = if trial.faults.is_empty() {
            explain_without_fault(trial, problem, endless_loop)
        } else {
            explain_with_faults(trial, problem)
        };
        // A zombie is a process that keeps running, although its `main` has thrown or its consumer is closed.
        if trial.trace.has_zombie(&trial.lab) {
            causes.push(message!("check-zombie"));
        }

        let call = call_to_show(trial, problem, endless_loop);
        let shown_at = instant_to_show(trial, call);
        let shown_instance = match trial.faults.last() {
            Some(fault) => fault.instance,
            None => trial.trace.instances().next().unwrap_or(0),
        };

        Ok(CheckFailure {
            problem: description,
            causes,
            history: history_of(round, related_items(problem)),
            exception: describe_exception(trial),
            faults: trial.faults.iter().map(|fault| fault.kind).collect(),
            line: match problem {
                Problem::Incomplete(CoverageGap::SendOutsideTransaction(line)) => *line,
                _ => call.map(|call| call.line),
            },
            actions: link_actions(round)?,
            program: trial.name_of(shown_instance).clone(),
            us: us_between(trial.lab.begun().unwrap_or_default(), shown_at),
            event: trial.before_fault.map(|before_fault| before_fault.ordinal),
        })
    }
}

/// What went wrong in a run, and why.
struct Explanation {
    description: Message,
    causes: Vec<Message>,
}

/// A step, such as a send, that the program has taken `count` times on the same line and with the same records.
#[derive(Clone, Copy)]
struct EndlessLoop<'a> {
    step: &'a Step,
    count: usize,
}

impl EndlessLoop<'_> {
    fn find(steps: &[Step]) -> Option<EndlessLoop<'_>> {
        let count_of = |step: &Step| {
            steps
                .iter()
                .filter(|other| other.line == step.line && other.items == step.items)
                .count()
        };

        let calls = steps
            .iter()
            .filter(|step| step.line.is_some() && !step.items.is_empty());
        let loops = calls.map(|step| EndlessLoop { step, count: count_of(step) });
        // `max_by_key` returns the last of equal counts, so the order is reversed to get the earliest step.
        let longest = loops.rev().max_by_key(|found| found.count)?;
        (longest.count > REPEATS_MAX).then_some(longest)
    }
}

/// The values or keys whose history explains the problem. The offender is the first.
fn related_items(problem: &Problem) -> &[String] {
    match problem {
        Problem::EndlessRetry(value) => std::slice::from_ref(value),
        _ if let Some(Unmet::Requirement { related_items, .. }) = problem.unmet() => related_items,
        _ => &[],
    }
}

fn offender_of(problem: &Problem) -> Option<&str> {
    related_items(problem).first().map(String::as_str)
}

/// The instant at which the page opens the run: right before the last fault, or else at `call`, or else at the last
/// step.
fn instant_to_show(trial: &Trial, call: Option<CallSite>) -> Instant {
    if let Some(before_fault) = trial.before_fault {
        return before_fault.at;
    }
    if let Some(call) = call {
        return call.at;
    }
    trial.trace.steps.last().map_or(trial.trace.active_at, |step| step.at)
}

/// The call whose line the failure points to. That is the first of these that exists:
///
/// 1. the change in a data race;
/// 2. the call at the last fault or, in a run without faults, the call in the endless loop;
/// 3. the call that the unmet requirement blames;
/// 4. the last call that concerns the offender.
fn call_to_show(trial: &Trial, problem: &Problem, endless_loop: Option<EndlessLoop<'_>>) -> Option<CallSite> {
    if let Problem::Race(Race { changed_at, .. }) = problem {
        // A failure can point only into the program's main file.
        let is_in_main_file = changed_at.source == 0;
        return is_in_main_file.then(|| CallSite { at: trial.now(), line: changed_at.line });
    }

    let call_at_cause = match trial.faults.last() {
        Some(fault) => call_at_fault(fault),
        None => endless_loop.and_then(|endless_loop| endless_loop.step.call_site()),
    };
    if call_at_cause.is_some() {
        return call_at_cause;
    }

    if let Some(Unmet::Requirement { call: Some(call), .. }) = problem.unmet() {
        return Some(*call);
    }

    let offender = offender_of(problem);
    let latest_first = trial.trace.steps.iter().rev();
    latest_first
        .filter(|step| step.concerns(offender))
        .find_map(Step::call_site)
}

/// The call that a fault has affected. A fault can also come at no call, such as at an automatic commit. The step
/// before the fault is then used instead.
fn call_at_fault(fault: &FaultPoint) -> Option<CallSite> {
    let affected_call = fault.step.as_ref().and_then(Step::call_site);
    affected_call.or_else(|| fault.previous_step.as_ref()?.call_site())
}

fn explain_with_faults(trial: &Trial, problem: &Problem) -> Explanation {
    // The causes can call the offender "it" if the description has just named it.
    let reference = if requirement_names_offender(problem) { ItemReference::Pronoun } else { ItemReference::Name };
    let causes = describe_faults(&trial.faults, offender_of(problem), reference);
    Explanation { description: describe_problem(problem), causes }
}

/// Whether the problem is an unmet requirement whose text names the offender. Most such texts do. But the text about a
/// wrong database row names the row's value and not its key, and the text about a limit names the measured number.
fn requirement_names_offender(problem: &Problem) -> bool {
    let Problem::Unmet(Unmet::Requirement { named_in_text, .. }) = problem else { return false };
    offender_of(problem) == Some(named_in_text)
}

/// Explains a run that has failed without any fault.
fn explain_without_fault(trial: &Trial, problem: &Problem, endless_loop: Option<EndlessLoop<'_>>) -> Explanation {
    let mut description = describe_problem(problem);
    let mut causes = Vec::from_iter(cause_without_fault(trial, problem, endless_loop));

    let is_endless = endless_loop.is_some() || matches!(problem, Problem::TooManyEvents(_) | Problem::NeverIdle);
    if is_endless && let Some(feedback) = describe_feedback_loop(trial) {
        match problem {
            // The usual description gives advice about a poll's timeout, which would not help here.
            Problem::TooManyEvents(None) => description = feedback,
            _ => causes.push(feedback),
        }
    }
    Explanation { description, causes }
}

fn cause_without_fault(trial: &Trial, problem: &Problem, endless_loop: Option<EndlessLoop<'_>>) -> Option<Message> {
    if let Some(EndlessLoop { step, count }) = endless_loop {
        return Some(message!("check-repeats", step = describe_step(step, None, ItemReference::Name), count));
    }

    match problem {
        Problem::Stopped(_) | Problem::Incomplete(_) => None,
        // A record counts as processed only if the program passes it to `handle`, a method that the exercise supplies.
        Problem::Unmet(_) if trial.omits_expected_handle_call() => Some(message!("check-no-handle")),
        _ => Some(message!("check-no-fault")),
    }
}

/// Tells what happened to these values or keys in the round's current trial. If a fault may have affected a send of the
/// offender, the history begins with the producer's setting that gives up a guarantee, if it has one.
fn history_of(round: &Round, items: &[String]) -> Vec<Message> {
    let trial = &round.trial;
    let Some(offender) = items.first() else { return Vec::new() };

    // The offender's input records are in this run, or else in the run without faults, or else only in the topics.
    let mut sources = trial.trace.incidents.sources_of(offender);
    if sources.is_empty() {
        sources = round.baseline.incidents.sources_of(offender);
    }
    if sources.is_empty() {
        sources.extend(find_record(&trial.lab, offender));
    }

    let mut sentences = Vec::new();
    let sends_offender = |step: &Step| step.kind == StepKind::Send && step.concerns(Some(offender));
    if !trial.faults.is_empty() && trial.trace.steps.iter().any(sends_offender) {
        sentences.extend(describe_weakening_setting(trial));
    }

    let has_several_instances = trial.trace.instances().count() > 1;
    let name_of = |instance| has_several_instances.then(|| trial.name_of(instance).clone());
    sentences.extend(describe_history(&trial.trace.incidents, &TrackedItems { items, sources }, &name_of));
    sentences
}

/// Names the setting by which the program's producer gives up a guarantee of Kafka's defaults.
fn describe_weakening_setting(trial: &Trial) -> Option<Message> {
    let config = trial
        .clients()
        .filter_map(|client| trial.lab.running_client(client)?.producer_config())
        .find(|config| !config.idempotence)?;

    Some(match (config.acks, config.retries) {
        (0, _) => message!("history-acks-0"),
        (1, _) => message!("history-acks-1"),
        (_, 0) => message!("history-no-retries"),
        _ => message!("history-no-idempotence"),
    })
}

/// Names a topic that the program sends to, and from which it has read many records.
fn describe_feedback_loop(trial: &Trial) -> Option<Message> {
    let mut read_topics = Vec::new();
    for (partition, position) in trial.consumers().flat_map(|consumer| consumer.positions) {
        if position.is_some_and(|offset| offset > FEEDBACK_POSITION) {
            read_topics.push(partition.topic);
        }
    }

    let written_topics = trial.trace.steps.iter().flat_map(|step| step.kind.topics());
    let topic = written_topics
        .filter_map(|id| trial.lab.metadata()?.topic_by_id(id))
        .find(|topic| read_topics.contains(&topic.name))?;
    Some(message!("check-reads-own-records", topic = excerpt(&topic.name)))
}

/// The message for [`CheckFailure::exception`].
fn describe_exception(trial: &Trial) -> Option<Message> {
    if let Some(uncaught) = trial.trace.uncaught.describe() {
        return Some(uncaught);
    }

    // The exit status after a signal is no error.
    let is_signalled = trial.faults.iter().any(|fault| fault.kind == ExerciseFault::Shutdown);
    if !is_signalled && let Some(error) = trial.instance_statuses().find_map(|status| status.last_error) {
        return Some(error.clone());
    }

    let exception = trial.trace.task_failure.as_ref()?;
    Some(message!("check-task-failed", exception))
}

fn describe_problem(problem: &Problem) -> Message {
    let describe_unmet = |unmet: &Unmet| match unmet {
        Unmet::Requirement { text, named_in_text, .. } => {
            let item = excerpt(named_in_text);
            Message::translated(text.en.replace(ITEM, &item), text.zh.replace(ITEM, &item))
        }
        Unmet::Offline(name) => message!("check-offline", partition = format!("{}-{}", name.topic, name.partition)),
    };

    match problem {
        Problem::Unmet(unmet) => describe_unmet(unmet),
        Problem::NoSteps => message!("check-no-steps"),
        Problem::NeverIdle => message!("check-never-idle", seconds = SETTLE_TIMEOUT.as_ms() / 1000),
        Problem::TooManyEvents(None) => message!("check-too-many-events"),
        Problem::TooManyEvents(Some(unmet)) => message!("check-unmet-and-stopped", unmet = describe_unmet(unmet)),
        Problem::EndlessRetry(value) => message!("check-endless-retry", record = excerpt(value), count = FAILURES_MAX),
        Problem::Stopped(why) => message!("check-stopped", why),
        Problem::Race(race) => message!("check-race", why = race.why),
        Problem::Incomplete(CoverageGap::TooManySteps) => message!("check-too-many-steps", max = STEPS_MAX),
        Problem::Incomplete(CoverageGap::SendOutsideTransaction(_)) => message!("check-send-outside-transaction"),
        Problem::Incomplete(CoverageGap::UnfinishedBacklog(value)) => {
            message!("check-unfinished-backlog", record = excerpt(value))
        }
        Problem::Incomplete(CoverageGap::BacklogRequirementDropped) => message!("check-unjudged-backlog"),
    }
}
