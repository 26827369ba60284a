//! A failing run in words, and as a journal.

use std::sync::Arc;

use serde::Serialize;

use super::frame_faults::RESPONSE_DELAY;
use super::history::Subject;
use super::points::{Point, Variation};
use super::requirements::{Unmet, find_record};
use super::round::Round;
use super::step::{Step, StepKind};
use super::trial::{DURATION_MAX, Problem, Taken, Trial};
use crate::experiment::Experiment;
use crate::experiment::exercise::{ExerciseFault, FAILURES_MAX, ITEM};
use crate::history::action::{Entry, TimePosition, UserAction};
use crate::history::run::{Intervention, Placement, WarmUp};
use crate::history::story::since;
use crate::history::unplayable::RunError;
use crate::message::{Message, message};
use crate::sim::ReplayDiverged;
use crate::spelling::excerpt;

/// A line that concerns one item more often than this, in a run without faults, is in an endless loop.
const REPEATS_MAX: usize = 20;
/// Of a stack trace.
const QUOTED_LINES_MAX: usize = 6;

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct Failure {
    /// What went wrong.
    pub(crate) problem: Message,
    /// The run's faults, one sentence each.
    pub(crate) causes: Vec<Message>,
    /// What happened to the item in this run, in order.
    pub(crate) history: Vec<Message>,
    /// The uncaught exceptions, or why the program last exited with an error, or else what an executor's task threw.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) exception: Option<Message>,
    pub(crate) faults: Vec<ExerciseFault>,
    /// The line that the last fault interrupted, or else the last one that concerns the item.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) line: Option<u32>,
    /// The run, as the actions of a share link after the one that has the program.
    pub(crate) actions: Vec<String>,
    /// The process to look at, and where.
    program: String,
    us: i64,
    #[serde(skip_serializing_if = "Option::is_none")]
    event: Option<u64>,
}

impl Failure {
    pub(super) fn of(round: &Round, problem: &Problem) -> Result<Failure, RunError> {
        let (items, concerned) = match problem {
            Problem::Unmet(unmet) | Problem::TooManyEvents(Some(unmet))
                if let Unmet::Requirement { subjects, call, .. } = unmet =>
            {
                (subjects.as_slice(), *call)
            }
            Problem::EndlessRetry(value) => (std::slice::from_ref(value), None),
            _ => (&[][..], None),
        };
        let trial = &round.trial;
        let item = items.first().map(String::as_str);
        let steps = &trial.trace.steps;
        let last_fault = trial.points.last();
        let repeated = trial.trace.repeated_step(REPEATS_MAX);
        let call = match last_fault {
            Some(point) => [&point.step, &point.previous]
                .into_iter()
                .flatten()
                .find_map(Step::call),
            None => repeated.and_then(|(step, _)| step.call()),
        };
        let call = call
            .or(concerned)
            .or_else(|| steps.iter().rev().filter(|it| it.concerns(item)).find_map(Step::call));
        let is_named = matches!(problem, Problem::Unmet(Unmet::Requirement { item: named, .. }) if item == Some(named));
        let mut causes: Vec<_> = trial
            .points
            .iter()
            .map(|point| cause(point, item, is_named))
            .collect();
        if let ([first, second], Some(point)) = (causes.as_mut_slice(), last_fault) {
            // The first cause may name another item, so "it" would be ambiguous.
            let later = message!("check-later", cause = cause(point, item, false));
            *second = if first == second { message!("check-again") } else { later };
        } else if causes.is_empty() && (repeated.is_some() || !matches!(problem, Problem::Stopped(_))) {
            causes.push(match repeated {
                Some((step, count)) => message!("check-repeats", step = phrase(step, None, false), count),
                None if matches!(problem, Problem::Unmet(_)) && trial.ignores_handle() => message!("check-no-handle"),
                None => message!("check-no-fault"),
            });
        }
        let is_endless = repeated.is_some() || matches!(problem, Problem::TooManyEvents(_) | Problem::NeverIdle);
        let mut feedback = if is_endless && last_fault.is_none() { feedback_loop(trial) } else { None };
        // The usual advice about a poll's timeout would not help.
        let described = feedback.take_if(|_| matches!(problem, Problem::TooManyEvents(None)));
        causes.extend(feedback);
        causes.extend(trial.trace.has_zombie(&trial.lab).then(|| message!("check-zombie")));
        let begun = trial.lab.begun().unwrap_or_default();
        let own = call
            .map(|call| call.at)
            .or(steps.last().map(|step| step.at))
            .unwrap_or(trial.trace.active_at);
        let at = trial.before_fault.map_or(own, |(_, at)| at);
        let knob = round
            .choice
            .clone()
            .map(|(name, it)| Entry::from_start(UserAction::Knob { name, value: it.value }));
        let owner = last_fault
            .map(|point| point.owner)
            .or(trial.trace.owners().next())
            .unwrap_or(0);
        Ok(Failure {
            problem: described.unwrap_or_else(|| describe(problem)),
            causes,
            history: history(round, items),
            exception: exception(trial),
            faults: trial.points.iter().map(|point| point.fault).collect(),
            line: call.map(|call| call.line),
            actions: knob
                .iter()
                .chain(&journal(trial, &round.experiment)?)
                .map(Entry::to_string)
                .collect(),
            program: trial.name_of(owner).clone(),
            us: since(begun, at),
            event: trial.before_fault.map(|(event, _)| event),
        })
    }
}

fn history(Round { trial, baseline, .. }: &Round, items: &[String]) -> Vec<Message> {
    let Some(item) = items.first() else { return Vec::new() };
    let known = [&trial.trace.history, baseline]
        .into_iter()
        .map(|run| run.sources_of(item))
        .find(|it| !it.is_empty());
    let sources = known.unwrap_or_else(|| Vec::from_iter(find_record(&trial.lab, &trial.trace, item)));
    let name_of = |owner| (trial.trace.owners().count() > 1).then(|| trial.name_of(owner).clone());
    let is_sent = trial
        .trace
        .steps
        .iter()
        .any(|step| step.kind == StepKind::Send && step.concerns(Some(item)));
    let setting = weakening_setting(trial).filter(|_| is_sent && !trial.points.is_empty());
    setting
        .into_iter()
        .chain(trial.trace.history.describe(&Subject { items, sources }, &name_of))
        .collect()
}

/// The one by which the program's producer gives up a guarantee of Kafka's defaults.
fn weakening_setting(trial: &Trial) -> Option<Message> {
    let mut configs = trial
        .clients()
        .filter_map(|client| trial.lab.running_client(client)?.producer_config());
    let config = configs.find(|config| !config.idempotence)?;
    Some(match (config.acks, config.retries) {
        (0, _) => message!("history-acks-0"),
        (1, _) => message!("history-acks-1"),
        (_, 0) => message!("history-no-retries"),
        _ => message!("history-no-idempotence"),
    })
}

/// Names a topic that the program sends to, and from which it has read many records.
fn feedback_loop(trial @ Trial { lab, trace, .. }: &Trial) -> Option<Message> {
    let positions = trial.consumers().flat_map(|consumer| consumer.positions);
    let far = positions.filter(|(_, offset)| offset.is_some_and(|offset| offset > REPEATS_MAX as i64));
    let read = Vec::from_iter(far.map(|(partition, _)| partition.topic));
    let written = trace.steps.iter().flat_map(|step| step.kind.topics());
    let topic = written
        .filter_map(|id| lab.metadata()?.topic_by_id(id))
        .find(|topic| read.contains(&topic.name))?;
    Some(message!("check-reads-own-records", topic = excerpt(&topic.name)))
}

/// As a JVM prints them.
pub(super) fn uncaught(trial: &Trial) -> Option<Message> {
    let quote = |(thread, stack_trace): &(String, String)| {
        let lines: Vec<&str> = stack_trace.lines().take(QUOTED_LINES_MAX).collect();
        Message::verbatim(format!("Exception in thread \"{thread}\" {}", lines.join("\n").replace('\t', "  ")))
    };
    let all = &trial.trace.uncaught;
    (!all.is_empty()).then(|| Message::joined(all.iter().map(quote).collect(), "\n"))
}

fn exception(trial: &Trial) -> Option<Message> {
    // The exit status after a signal is no error.
    let is_signalled = trial
        .points
        .iter()
        .any(|point| point.fault == ExerciseFault::Shutdown);
    uncaught(trial)
        .or_else(|| {
            trial
                .instances()
                .find_map(|instance| instance.last_error)
                .filter(|_| !is_signalled)
                .cloned()
        })
        .or_else(|| {
            trial
                .trace
                .task_failure
                .as_ref()
                .map(|exception| message!("check-task-failed", exception))
        })
}

fn describe(problem: &Problem) -> Message {
    let describe_unmet = |unmet: &Unmet| match unmet {
        Unmet::Requirement { text, item, .. } => {
            let item = excerpt(item);
            Message::translated(text.en.replace(ITEM, &item), text.zh.replace(ITEM, &item))
        }
        Unmet::Offline(name) => message!("check-offline", partition = format!("{}-{}", name.topic, name.partition)),
    };
    match problem {
        Problem::Unmet(unmet) => describe_unmet(unmet),
        Problem::NoSteps => message!("check-no-steps"),
        Problem::NeverIdle => message!("check-never-idle", seconds = DURATION_MAX.as_ms() / 1000),
        Problem::TooManyEvents(None) => message!("check-too-many-events"),
        Problem::TooManyEvents(Some(unmet)) => message!("check-unmet-and-stopped", unmet = describe_unmet(unmet)),
        Problem::EndlessRetry(value) => message!("check-endless-retry", record = excerpt(value), count = FAILURES_MAX),
        Problem::Stopped(why) => message!("check-stopped", why),
    }
}

/// `is_named` says whether the sentence before it is about the item.
fn cause(point: &Point, item: Option<&str>, is_named: bool) -> Message {
    // What a crash prevents matters most for the item.
    let mut prevented = point
        .run
        .iter()
        .filter(|step| point.fault == ExerciseFault::Crash && step.owner == point.owner && step.at >= point.at);
    let step = prevented.find(|step| step.concerns(item)).or(point.step.as_ref());
    let has_response = step.is_none_or(|step| !matches!(step.kind, StepKind::Produce { has_response: false, .. }));
    let record = excerpt(step.and_then(|step| step.items.first()).map_or("", String::as_str));
    let steps = [step, point.previous.as_ref()];
    let is_alone = is_named
        && steps
            .iter()
            .flatten()
            .all(|step| step.concerns(item) || step.items.is_empty());
    let [step, previous] = steps.map(|step| step.map(|step| phrase(step, item, is_alone)));
    let Some(step) = step else {
        return match point.variation {
            Some(Variation::InstanceAtStart) => message!("check-instance-at-start"),
            _ => message!("check-crash-after", after = Message::list(Vec::from_iter(previous))),
        };
    };
    let seconds = point.duration_max().as_ms() / 1000;
    match point.fault {
        ExerciseFault::Crash => match previous {
            Some(after) if after == step => message!("check-crash-after", after),
            Some(after) => message!("check-crash-between", after, before = step),
            None => message!("check-crash-before", before = step),
        },
        ExerciseFault::LostResponse if has_response => message!("check-lost-response", step),
        ExerciseFault::LostResponse => message!("check-connection-closed", step),
        ExerciseFault::Hang if point.is(Variation::HangThatReturns) => message!("check-hang-returns", record, seconds),
        ExerciseFault::Hang => message!("check-hang", record, seconds),
        ExerciseFault::RetriableError => {
            // Every batch of the request fails.
            let concerned = item.filter(|_| point.step.as_ref().is_some_and(|step| step.concerns(item)));
            message!("check-retriable-error", record = concerned.map_or(record, excerpt))
        }
        ExerciseFault::Reject => message!("check-reject", record),
        ExerciseFault::Outage => message!("check-outage", seconds),
        ExerciseFault::Expiry if point.is(Variation::ExpiryAfterRequest) => {
            message!("check-expiry-after", expiry = message!("check-expiry", seconds), step)
        }
        ExerciseFault::Expiry => message!("check-expiry", seconds),
        ExerciseFault::Failover if point.is(Variation::LongFailover) => message!("check-long-failover", seconds),
        ExerciseFault::Failover => message!("check-failover"),
        ExerciseFault::Shutdown => message!("check-shutdown", step),
        ExerciseFault::Slow => message!("check-slow", seconds = RESPONSE_DELAY.as_ms() / 1000, step),
        ExerciseFault::Throw => message!("check-throw", step),
        ExerciseFault::Pause => message!("check-pause", step),
        ExerciseFault::Rebalance => message!("check-rebalance", step),
    }
}

/// A clause in the past tense. The item that the problem names is "it" if the sentence has no other.
fn phrase(step: &Step, item: Option<&str>, is_alone: bool) -> Message {
    let what = match step.items.first() {
        _ if step.concerns(item) && is_alone => message!("check-it"),
        _ if step.concerns(item) => message!("check-item", item = excerpt(item.unwrap_or_default())),
        _ if step.kind.commits_offsets() => message!("check-offsets"),
        first => message!("check-item", item = excerpt(first.map_or("", String::as_str))),
    };
    let who = step
        .line
        .map_or_else(|| message!("check-the-program"), |line| message!("check-line", line));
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

/// Replays the trial as a live run, which names its frames and positions as a share link does.
fn journal(trial: &Trial, experiment: &Arc<Experiment>) -> Result<Vec<Entry>, RunError> {
    if trial.taken.is_empty() {
        return Ok(Vec::new());
    }
    let mut run = WarmUp::new(Arc::clone(experiment), None)?.finish()?;
    for Taken { at, ordinal, trace_hash, intervention } in trial.taken.iter().cloned() {
        let us = since(trial.lab.begun().unwrap_or_default(), at);
        let (events, placement) = match intervention {
            Intervention::Control(control) => {
                let position = TimePosition { us, events: 0 };
                (0, Placement::Named(Entry { position, action: UserAction::Control(control) }))
            }
            other => (usize::MAX, Placement::AtOrdinal(ordinal, other)),
        };
        run.set_horizon(TimePosition { us, events });
        while run.advance() {}
        let intervention = run
            .locate(&placement)
            .filter(|_| run.lab().world().trace_hash().value() == trace_hash);
        run.act(intervention.ok_or(ReplayDiverged { branch: 0, ordinal })?);
    }
    Ok(run.entries())
}
