//! A check's result in words, and its failing run as a journal.

use std::sync::Arc;

use serde::Serialize;

use super::points::Point;
use super::requirements::Unmet;
use super::trace::{Step, StepKind};
use super::trial::{DURATION_MAX, OUTAGE, Problem, Taken, Trial};
use crate::experiment::Experiment;
use crate::experiment::exercise::{ExerciseFault, ITEM};
use crate::history::action::{Entry, TimePosition, UserAction};
use crate::history::run::{Intervention, Placement, WarmUp};
use crate::history::story::since;
use crate::history::unplayable::RunError;
use crate::message::{Message, message};
use crate::sim::ReplayDiverged;
use crate::spelling::excerpt;

/// A line that concerns one item more often than this, in a run without faults, is in an endless loop.
const REPEATS_MAX: usize = 20;

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct Verdict {
    /// How many runs of which kinds were tried.
    pub(crate) summary: Message,
    #[serde(skip)]
    pub(crate) runs: RunCounts,
    /// Absent if it has passed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) failure: Option<Failure>,
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct Failure {
    /// What went wrong.
    pub(crate) problem: Message,
    /// The run's faults, one sentence each.
    pub(crate) causes: Vec<Message>,
    /// Why the program last exited with an error, or else what an executor's task threw.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) exception: Option<Message>,
    #[serde(skip)]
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

#[derive(Debug, Clone, Default)]
pub(crate) struct RunCounts {
    pub without_faults: usize,
    /// In the order in which they were tried.
    pub single: Vec<(ExerciseFault, usize)>,
    pub pairs: usize,
}

impl RunCounts {
    pub(super) fn add(&mut self, points: &[Point]) {
        match (points, self.single.last_mut()) {
            ([], _) => self.without_faults += 1,
            ([point], Some((fault, count))) if *fault == point.fault => *count += 1,
            ([point], _) => self.single.push((point.fault, 1)),
            _ => self.pairs += 1,
        }
    }

    pub fn total(&self) -> usize {
        self.without_faults + self.single.iter().map(|(_, count)| count).sum::<usize>() + self.pairs
    }

    fn kinds(&self) -> Message {
        let single = self.single.iter().map(|&(fault, count)| match fault {
            ExerciseFault::Crash => message!("check-runs-crash", count),
            ExerciseFault::LostResponse => message!("check-runs-lost-response", count),
            ExerciseFault::RetriableError => message!("check-runs-retriable-error", count),
            ExerciseFault::Reject => message!("check-runs-reject", count),
            ExerciseFault::Outage => message!("check-runs-outage", count),
            ExerciseFault::Hang => message!("check-runs-hang", count),
            ExerciseFault::Failover => message!("check-runs-failover", count),
            ExerciseFault::Rebalance => message!("check-runs-rebalance", count),
        });
        let pairs = (self.pairs > 0).then(|| message!("check-runs-pairs", count = self.pairs));
        Message::list(std::iter::once(message!("check-runs-without-faults")).chain(single).chain(pairs).collect())
    }
}

impl Verdict {
    pub(super) fn failed(runs: &RunCounts, failure: Failure) -> Verdict {
        Verdict { summary: message!("check-failed", number = runs.total()), runs: runs.clone(), failure: Some(failure) }
    }

    pub(super) fn passed(runs: &RunCounts, declared: &[ExerciseFault]) -> Verdict {
        let passed = message!("check-passed", count = runs.total(), kinds = runs.kinds());
        let untried = declared.iter().filter(|fault| runs.single.iter().all(|(tried, _)| tried != *fault));
        let untried: Vec<_> = untried.map(|fault| Message::verbatim(format!("`{}`", fault.name()))).collect();
        let summary = match untried.is_empty() {
            true => passed,
            false => message!("check-passed-untried", passed, faults = Message::list(untried)),
        };
        Verdict { summary, runs: runs.clone(), failure: None }
    }
}

impl Failure {
    pub(super) fn of(trial: &Trial, problem: &Problem, experiment: &Arc<Experiment>) -> Result<Failure, RunError> {
        let (item, concerned) = match problem {
            Problem::Unmet(Unmet::Requirement { item, call, .. }) => (Some(item.as_str()), *call),
            _ => (None, None),
        };
        let (steps, last_fault) = (&trial.trace.steps, trial.points.last());
        let repeated = trial.trace.repeated_step(REPEATS_MAX);
        let call = match last_fault {
            Some(point) => [&point.step, &point.previous].into_iter().flatten().find_map(Step::call),
            None => repeated.and_then(|(step, _)| step.call()),
        };
        let call =
            call.or(concerned).or_else(|| steps.iter().rev().filter(|it| it.concerns(item)).find_map(Step::call));
        let mut causes: Vec<_> = trial.points.iter().map(|point| cause(point, item)).collect();
        if let [first, second] = causes.as_mut_slice() {
            *second = if first == second { message!("check-again") } else { message!("check-later", cause = *second) };
        } else if causes.is_empty() {
            causes.push(match repeated {
                Some((step, count)) => message!("check-repeats", step = phrase(step, None, false), count),
                None if matches!(problem, Problem::Unmet(_)) && trial.ignores_handle() => message!("check-no-handle"),
                None => message!("check-no-fault"),
            });
        }
        let begun = trial.lab.begun().unwrap_or_default();
        let own = call.map(|call| call.at).or(steps.last().map(|step| step.at)).unwrap_or(trial.trace.active_at);
        let at = trial.before_fault.map_or(own, |(_, at)| at);
        let thrown = trial.trace.task_failure.as_ref().map(|exception| message!("check-task-failed", exception));
        let owner = last_fault.map(|point| point.owner).or(trial.trace.owners().next()).unwrap_or(0);
        Ok(Failure {
            problem: describe(problem),
            causes,
            exception: trial.instances().find_map(|instance| instance.last_error).cloned().or(thrown),
            faults: trial.points.iter().map(|point| point.fault).collect(),
            line: call.map(|call| call.line),
            actions: journal(trial, experiment)?.iter().map(Entry::to_string).collect(),
            program: trial.lab.experiment().clients[owner].name.clone(),
            us: since(begun, at),
            event: trial.before_fault.map(|(event, _)| event),
        })
    }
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
        Problem::Stopped(why) => message!("check-stopped", why),
    }
}

fn cause(point: &Point, item: Option<&str>) -> Message {
    // What a crash prevents matters most for the item.
    let mut prevented = point.run.iter().filter(|step| point.fault == ExerciseFault::Crash && step.at >= point.at);
    let step = prevented.find(|step| step.concerns(item)).or(point.step.as_ref());
    let has_response = step.is_none_or(|step| !matches!(step.kind, StepKind::Produce { has_response: false, .. }));
    let record = excerpt(step.and_then(|step| step.items.first()).map_or("", String::as_str));
    let steps = [step, point.previous.as_ref()];
    let is_alone = steps.iter().flatten().all(|step| step.concerns(item) || step.items.is_empty());
    let [step, previous] = steps.map(|step| step.map(|step| phrase(step, item, is_alone)));
    match (point.fault, previous, step) {
        (ExerciseFault::Crash, Some(after), Some(before)) => message!("check-crash-between", after, before),
        (ExerciseFault::Crash, None, Some(before)) => message!("check-crash-before", before),
        (ExerciseFault::Crash, after, None) => message!("check-crash-after", after = after.unwrap_or_else(produced)),
        (fault, _, step) => {
            let step = step.unwrap_or_else(produced);
            match fault {
                ExerciseFault::LostResponse if has_response => message!("check-lost-response", step),
                ExerciseFault::LostResponse => message!("check-connection-closed", step),
                ExerciseFault::Hang => message!("check-hang", record, seconds = OUTAGE.as_ms() / 1000),
                ExerciseFault::RetriableError => message!("check-retriable-error"),
                ExerciseFault::Reject => message!("check-reject"),
                ExerciseFault::Outage => message!("check-outage", seconds = OUTAGE.as_ms() / 1000),
                ExerciseFault::Failover => message!("check-failover"),
                _ => message!("check-rebalance", step),
            }
        }
    }
}

fn produced() -> Message {
    message!("check-step-produce")
}

/// A clause in the past tense. The item that the problem names is "it" if the sentence has no other.
fn phrase(step: &Step, item: Option<&str>, is_alone: bool) -> Message {
    let what = match step.items.first() {
        _ if step.concerns(item) && is_alone => message!("check-it"),
        _ if step.concerns(item) => message!("check-item", item = excerpt(item.unwrap_or_default())),
        _ if matches!(step.kind, StepKind::CommitOffsets | StepKind::SendOffsets) => message!("check-offsets"),
        first => message!("check-item", item = excerpt(first.map_or("", String::as_str))),
    };
    let who = step.line.map_or_else(|| message!("check-the-program"), |line| message!("check-line", line));
    match &step.kind {
        StepKind::Handle { .. } => message!("check-step-handle", who, what),
        StepKind::Write { table, is_delete: false } => message!("check-step-write", who, what, table = excerpt(table)),
        StepKind::Write { table, is_delete: true } => message!("check-step-delete", who, what, table = excerpt(table)),
        StepKind::CommitDatabase => message!("check-step-commit-database", who),
        StepKind::Send => message!("check-step-send", who, what),
        StepKind::Produce { .. } => produced(),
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
        let intervention = run.locate(&placement).filter(|_| run.lab().world().trace_hash().value() == trace_hash);
        run.act(intervention.ok_or(ReplayDiverged { branch: 0, ordinal })?);
    }
    Ok(run.entries())
}
