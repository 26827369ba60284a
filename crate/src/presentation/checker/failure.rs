//! Reports a failed run of the checker: sentences that explain it, and the actions with which the page replays it.
//!
//! An *item* is the value of a record or the key of a database row. "The item" is the one that violates a requirement.
//! A *trial* is one run, and each of its *points* is a fault at a step of the program. An *owner* is one instance of
//! the program, as an index into the experiment's clients. A *step* is something that the program does which a fault
//! can interrupt, such as a send or a commit. A *round* is a run without faults, and the runs with faults at its steps.

use std::sync::Arc;

use serde::Serialize;

use super::fault_text::{ItemReference, describe_faults, describe_step};
use super::history_text::{self, Subject};
use super::requirements::{Unmet, find_record};
use super::round::Round;
use super::step::{Call, Step, StepKind};
use super::trace::{STEPS_MAX, UncaughtException};
use super::trial::{AppliedAction, CoverageGap, DURATION_MAX, Problem, Trial};
use crate::basics::message::{Message, message};
use crate::basics::spelling::excerpt;
use crate::java::Race;
use crate::presentation::history::action::{ActionEntry, TimePosition, UserAction};
use crate::presentation::history::diagram::us_between;
use crate::presentation::history::error::RunError;
use crate::presentation::history::run::{ResolvedAction, ScheduledAction, WarmUp};
use crate::protocol::node::Instant;
use crate::simulator::experiment::Experiment;
use crate::simulator::experiment::exercise::{ExerciseFault, FAILURES_MAX, ITEM};
use crate::simulator::sim::ReplayDiverged;

/// A line that concerns one item more often than this, in a run without faults, is in an endless loop.
const REPEATS_MAX: usize = 20;
/// A consumer's position must be above this offset before a failure suspects that the program reads its own output.
const FEEDBACK_POSITION: i64 = REPEATS_MAX as i64;
/// How many lines of a stack trace a failure quotes.
const QUOTED_LINES_MAX: usize = 6;

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct CheckFailure {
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
    /// The source line that the failure points to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) line: Option<u32>,
    /// The actions of a share link that replay the run. They follow the link's action that sets the program's text.
    pub(crate) actions: Vec<String>,
    /// Where the page opens the run: the name of the program instance to show, the time in microseconds since t = 0,
    /// and the number of the last event before the last fault.
    program: String,
    us: i64,
    #[serde(skip_serializing_if = "Option::is_none")]
    event: Option<u64>,
}

impl CheckFailure {
    pub(super) fn of(round: &Round, problem: &Problem) -> Result<CheckFailure, RunError> {
        let trial = &round.trial;
        let items = items_of(problem);
        let item = items.first().map(String::as_str);
        let last_fault = trial.points.last();
        let repeated_step = match problem {
            Problem::Incomplete(_) => None,
            _ => trial.trace.repeated_step(REPEATS_MAX),
        };
        let endless_loop = repeated_step.map(|(step, count)| EndlessLoop { step, count });

        let Explanation { description, mut causes } = match last_fault {
            Some(_) => explain_with_faults(trial, problem, item),
            None => explain_without_fault(trial, problem, endless_loop),
        };
        // A zombie is a process that keeps running, although its `main` has thrown or its consumer is closed.
        if trial.trace.has_zombie(&trial.lab) {
            causes.push(message!("check-zombie"));
        }

        let call = call_to_show(trial, problem, endless_loop);
        let shown_at = instant_to_show(trial, call);
        let shown_owner = match last_fault {
            Some(point) => point.owner,
            None => trial.trace.owners().next().unwrap_or(0),
        };

        Ok(CheckFailure {
            problem: description,
            causes,
            history: history(round, items),
            exception: exception(trial),
            faults: trial.points.iter().map(|point| point.fault).collect(),
            line: match problem {
                Problem::Incomplete(CoverageGap::SendOutsideTransaction(line)) => *line,
                _ => call.map(|call| call.line),
            },
            actions: link_actions(round)?,
            program: trial.name_of(shown_owner).clone(),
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

/// A step that the program has taken `count` times, with the same line and items.
#[derive(Clone, Copy)]
struct EndlessLoop<'a> {
    step: &'a Step,
    count: usize,
}

/// The items whose history explains the problem.
fn items_of(problem: &Problem) -> &[String] {
    match problem {
        Problem::Unmet(Unmet::Requirement { subjects, .. })
        | Problem::TooManyEvents(Some(Unmet::Requirement { subjects, .. })) => subjects,
        Problem::EndlessRetry(value) => std::slice::from_ref(value),
        _ => &[],
    }
}

/// The instant at which the page opens the run: right before the last fault, or else at `call`, or else at the last
/// step.
fn instant_to_show(trial: &Trial, call: Option<Call>) -> Instant {
    if let Some(before_fault) = trial.before_fault {
        return before_fault.at;
    }
    if let Some(call) = call {
        return call.at;
    }
    trial.trace.steps.last().map_or(trial.trace.active_at, |step| step.at)
}

/// The call whose line the failure points to. That is the first of these that exists: the change in a data race, the
/// call at the last fault or in the endless loop, the call that the unmet requirement blames, and the last call that
/// concerns the item.
fn call_to_show(trial: &Trial, problem: &Problem, endless_loop: Option<EndlessLoop<'_>>) -> Option<Call> {
    if let Problem::Race(Race { changed_at, .. }) = problem {
        // A failure's line is one of the program's first file.
        return (changed_at.source == 0).then(|| Call { at: trial.now(), line: changed_at.line });
    }

    let call_at_cause = match trial.points.last() {
        Some(point) => point.step.iter().chain(&point.previous).find_map(Step::call),
        None => endless_loop.and_then(|endless_loop| endless_loop.step.call()),
    };
    if call_at_cause.is_some() {
        return call_at_cause;
    }

    if let Problem::Unmet(unmet) | Problem::TooManyEvents(Some(unmet)) = problem
        && let Unmet::Requirement { call: Some(call), .. } = unmet
    {
        return Some(*call);
    }

    let item = items_of(problem).first().map(String::as_str);
    let latest_first = trial.trace.steps.iter().rev();
    latest_first.filter(|step| step.concerns(item)).find_map(Step::call)
}

fn explain_with_faults(trial: &Trial, problem: &Problem, item: Option<&str>) -> Explanation {
    let problem_names_item =
        matches!(problem, Problem::Unmet(Unmet::Requirement { item: named, .. }) if item == Some(named));
    let reference = if problem_names_item { ItemReference::Pronoun } else { ItemReference::Name };
    Explanation { description: describe(problem), causes: describe_faults(&trial.points, item, reference) }
}

/// Explains a run that has failed without any fault.
fn explain_without_fault(trial: &Trial, problem: &Problem, endless_loop: Option<EndlessLoop<'_>>) -> Explanation {
    let mut description = describe(problem);
    let mut causes = Vec::from_iter(cause_without_fault(trial, problem, endless_loop));

    let is_endless = endless_loop.is_some() || matches!(problem, Problem::TooManyEvents(_) | Problem::NeverIdle);
    if is_endless && let Some(feedback) = feedback_loop(trial) {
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
        Problem::Unmet(_) if trial.ignores_handle() => Some(message!("check-no-handle")),
        _ => Some(message!("check-no-fault")),
    }
}

/// The actions of a share link that replay the run: the choice of its data set, and then its journal.
fn link_actions(round: &Round) -> Result<Vec<String>, RunError> {
    let mut entries = journal(&round.trial, &round.experiment)?;
    if let Some((name, choice)) = round.choice.clone() {
        entries.insert(0, ActionEntry::from_start(UserAction::Knob { name, value: choice.value }));
    }
    Ok(entries.iter().map(ActionEntry::to_string).collect())
}

/// What happened to the items in the round's current run. If a fault may have affected a send of the first item, this
/// begins with the producer's setting that gives up a guarantee, if it has one.
fn history(Round { trial, baseline, .. }: &Round, items: &[String]) -> Vec<Message> {
    let Some(item) = items.first() else { return Vec::new() };

    // Find the input records of the item: in this run, or else in the run without faults, or else in the topics.
    let mut sources = trial.trace.history.sources_of(item);
    if sources.is_empty() {
        sources = baseline.sources_of(item);
    }
    if sources.is_empty() {
        sources.extend(find_record(&trial.lab, &trial.trace, item));
    }

    let mut sentences = Vec::new();
    let sends_item = |step: &Step| step.kind == StepKind::Send && step.concerns(Some(item));
    if !trial.points.is_empty() && trial.trace.steps.iter().any(sends_item) {
        sentences.extend(weakening_setting(trial));
    }

    let has_several_instances = trial.trace.owners().count() > 1;
    let name_of = |owner| has_several_instances.then(|| trial.name_of(owner).clone());
    sentences.extend(history_text::describe(&trial.trace.history, &Subject { items, sources }, &name_of));
    sentences
}

/// Names the setting by which the program's producer gives up a guarantee of Kafka's defaults.
fn weakening_setting(trial: &Trial) -> Option<Message> {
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
fn feedback_loop(trial: &Trial) -> Option<Message> {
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

/// The run's uncaught exceptions, as a JVM prints them.
pub(super) fn uncaught(trial: &Trial) -> Option<Message> {
    let quote = |UncaughtException { thread, stack_trace }: &UncaughtException| {
        let lines: Vec<&str> = stack_trace.lines().take(QUOTED_LINES_MAX).collect();
        Message::verbatim(format!("Exception in thread \"{thread}\" {}", lines.join("\n").replace('\t', "  ")))
    };

    let exceptions = &trial.trace.uncaught;
    if exceptions.is_empty() {
        return None;
    }
    Some(Message::joined(exceptions.iter().map(quote).collect(), "\n"))
}

/// The message for [`CheckFailure::exception`].
fn exception(trial: &Trial) -> Option<Message> {
    if let Some(uncaught) = uncaught(trial) {
        return Some(uncaught);
    }

    // The exit status after a signal is no error.
    let is_signalled = trial
        .points
        .iter()
        .any(|point| point.fault == ExerciseFault::Shutdown);
    if !is_signalled && let Some(error) = trial.instances().find_map(|instance| instance.last_error) {
        return Some(error.clone());
    }

    let exception = trial.trace.task_failure.as_ref()?;
    Some(message!("check-task-failed", exception))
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
        Problem::Race(race) => message!("check-race", why = race.why),
        Problem::Incomplete(CoverageGap::TooManySteps) => message!("check-too-many-steps", max = STEPS_MAX),
        Problem::Incomplete(CoverageGap::SendOutsideTransaction(_)) => message!("check-send-outside-transaction"),
        Problem::Incomplete(CoverageGap::UnfinishedBacklog(value)) => {
            message!("check-unfinished-backlog", record = excerpt(value))
        }
        Problem::Incomplete(CoverageGap::UnjudgedBacklog) => message!("check-unjudged-backlog"),
    }
}

/// Converts the trial's *interventions*, which are its commands and frame faults, into the journal entries of a share
/// link. A link identifies frames by name and positions by time, and a trial does both by event number. So the trial is
/// replayed as a run of the page, which records the entries.
fn journal(trial: &Trial, experiment: &Arc<Experiment>) -> Result<Vec<ActionEntry>, RunError> {
    if trial.interventions.is_empty() {
        return Ok(Vec::new());
    }

    let mut run = WarmUp::new(Arc::clone(experiment), None)?.finish()?;
    for AppliedAction { at, ordinal, trace_hash, intervention } in trial.interventions.iter().cloned() {
        let us = us_between(trial.lab.begun().unwrap_or_default(), at);
        // The replay is computed up to `horizon`. A control, which is a command such as "kill this broker", comes
        // before all events of its instant. A frame fault is located by its ordinal, so the replay may run all events
        // of the instant first.
        let (horizon, scheduled) = match intervention {
            ResolvedAction::Control(control) => {
                let position = TimePosition { us, events: 0 };
                (position, ScheduledAction::AtTime(ActionEntry { position, action: UserAction::Control(control) }))
            }
            other => (TimePosition { us, events: usize::MAX }, ScheduledAction::AtOrdinal(ordinal, other)),
        };

        run.set_horizon(horizon);
        while run.advance() {}

        // The replay must have reached the same state as the trial had at this intervention.
        match run.seek_to_action(&scheduled) {
            Some(located) if run.lab().world().trace_hash().value() == trace_hash => run.act(located),
            _ => return Err(ReplayDiverged { ordinal }.into()),
        };
    }
    Ok(run.journal_entries())
}
