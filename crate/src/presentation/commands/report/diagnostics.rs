//! Decides the verdict on a finished `steplog run`, and collects its errors: programs that failed or timed out, and
//! faults that the experiment declares but that were never injected. The result is a [`FinishedRun`], from which both
//! the text report and the JSON report are rendered.

use super::RunResults;
use super::format::format_seconds;
use super::warnings::{likely_mistakes, timeout_causes};
use crate::basics::message::{Message, message};
use crate::basics::spelling::excerpt;
use crate::protocol::node::Duration;
use crate::simulator::experiment::{Experiment, Fault, FaultKind, Report, RunVerdict, Variant, When};
use crate::simulator::runner::Unfinished;
use crate::simulator::script::Measures;

/// After a timeout, the report suggests a time limit that is this many times as long.
const SUGGESTED_LIMIT_FACTOR: u64 = 6;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StopReason {
    /// The programs finished, or one of them failed.
    ProgramsEnded,
    /// The run reached the time of `--until`.
    Until,
    /// The run reached this time limit, which is a failure.
    TimeLimit(Duration),
}

/// A finished run with everything that its report needs.
pub(super) struct FinishedRun<'a> {
    pub variant: &'a Variant,
    /// The values that the run has measured, each compared with its expected value.
    pub report: Report,
    /// What the clients have observed, such as the outcome of each send.
    pub measures: &'a Measures,
    pub stop_reason: StopReason,
    pub verdict: RunVerdict,
    /// Why the run failed or is incomplete, apart from the unexpected values in `report`.
    pub errors: Vec<Message>,
    /// Likely mistakes. They do not change the exit status.
    pub warnings: Vec<Message>,
}

impl<'a> FinishedRun<'a> {
    pub(super) fn new(variant: &'a Variant, results: RunResults<'a>, stop_reason: StopReason) -> FinishedRun<'a> {
        let experiment = &variant.experiment;
        let RunResults { measures, unfinished, .. } = results;

        let mut errors = program_errors(experiment, &results, stop_reason);
        let has_program_error = !errors.is_empty();
        // After `--until`, missed faults are expected: the run was stopped before they were due.
        if stop_reason != StopReason::Until {
            errors.extend(missed_fault_errors(variant, measures, results.report.elapsed));
        }

        // An experiment file can state the values that it expects. `Variant::report` drops each comparison that proves
        // nothing in this run: the value was stated for other settings, or it matches while a fault was never injected.
        let unfiltered_report = results.report;
        let mut report = variant.report(unfiltered_report, measures);
        report.ok &= !has_program_error;
        let verdict = if has_program_error { RunVerdict::Failed } else { variant.verdict(&report, measures) };

        let warnings = match stop_reason {
            StopReason::ProgramsEnded if has_program_error => Vec::new(),
            StopReason::ProgramsEnded => likely_mistakes(variant, &report, measures),
            StopReason::Until => describe_unfinished(experiment, unfinished),
            StopReason::TimeLimit(_) => timeout_causes(experiment, unfinished),
        };
        FinishedRun { variant, report, measures, stop_reason, verdict, errors, warnings }
    }
}

/// An error for each program that has failed, or was still running at the time limit.
fn program_errors(experiment: &Experiment, results: &RunResults<'_>, stop_reason: StopReason) -> Vec<Message> {
    let mut errors = Vec::new();
    for (failure, reason) in results.measures.failures.iter().zip(results.failure_messages) {
        let position = describe_position(experiment, &failure.client, failure.line);
        errors.push(message!("report-client-failed", client = failure.client, place = position, reason));
    }

    if let StopReason::TimeLimit(limit) = stop_reason {
        errors.push(message!("report-time-limit", limit = format_seconds(limit), longer = suggested_limit_s(limit)));
        errors.extend(describe_unfinished(experiment, results.unfinished));
    }
    errors
}

/// The time limit to suggest, in whole seconds, after a run has reached `limit`.
fn suggested_limit_s(limit: Duration) -> u64 {
    let limit_s = limit.as_ms().div_ceil(1000).max(1);
    limit_s.saturating_mul(SUGGESTED_LIMIT_FACTOR)
}

/// A message for each program that is still running, with the line that it has reached.
fn describe_unfinished(experiment: &Experiment, unfinished: &[Unfinished]) -> Vec<Message> {
    let describe = |Unfinished { client, line }: &Unfinished| {
        let position = describe_position(experiment, client, Some(*line));
        message!("report-client-unfinished", client, place = position)
    };
    unfinished.iter().map(describe).collect()
}

/// A position such as `` at line 2 of its program (`wait 5 s`)``. The message is empty if the line is unknown.
fn describe_position(experiment: &Experiment, client: &str, line: Option<u32>) -> Message {
    if let Some(line) = line
        && let Some(program) = experiment.program_of(client)
        && let Some(text) = program.lines.get(line as usize)
    {
        return message!("report-at-line", line = line + 1, text = excerpt(text.trim()));
    }
    Message::verbatim("")
}

/// An error for each fault that was never injected in a run that lasted for `elapsed`.
fn missed_fault_errors(variant: &Variant, measures: &Measures, elapsed: Duration) -> Vec<Message> {
    let explain = |index: usize| {
        let why = why_not_injected(variant.experiment.faults.get(index)?, elapsed);
        Some(message!("report-fault-missed", number = index + 1, why))
    };
    variant
        .missed_faults(measures)
        .into_iter()
        .filter_map(explain)
        .collect()
}

/// The likely reason why a fault was never injected in a run that lasted for `elapsed`.
fn why_not_injected(fault: &Fault, elapsed: Duration) -> Message {
    let Fault { begins: trigger, what: kind, .. } = fault;
    match (trigger, kind) {
        (When::At(due), _) if *due >= elapsed => {
            message!("report-fault-too-late", due = format_seconds(*due), end = format_seconds(elapsed))
        }
        (_, FaultKind::Frame(_)) => message!("report-fault-no-frame"),
        (When::At(_), _) => message!("report-fault-no-node"),
        (When::Once(_), _) => message!("report-fault-never-true"),
    }
}
