//! The last line of the text report of `steplog run`, such as `3 of 3 structural facts hold; trace 5f0c…`.
//!
//! A fact is a value that the run measures. A structural fact must equal its expected value, whereas a timing fact is
//! only printed.

use super::diagnostics::{FinishedRun, StopReason};
use super::format::format_trace_hash;
use crate::simulator::experiment::{FactKind, RunVerdict};

/// Says how many facts hold and what else has gone wrong, and ends with the hash of the run's events.
pub(super) fn summary(run: &FinishedRun<'_>) -> String {
    let FinishedRun { variant, report, measures, .. } = run;
    // A missed fault is one that the experiment declares, but that was never injected.
    let missed_fault_count = variant.missed_faults(measures).len();

    let mut parts = Vec::new();
    if !measures.failures.is_empty() {
        parts.push("FAILED: a program failed".to_string());
    }
    parts.push(summarize_facts(run, missed_fault_count));

    if run.stop_reason == StopReason::ProgramsEnded && missed_fault_count > 0 {
        parts.push(format!("{missed_fault_count} of {} faults never began", variant.experiment.faults.len()));
    }
    if report.trace_hash != 0 {
        parts.push(format!("trace {}", format_trace_hash(report)));
    }

    format!("\n{}\n", parts.join("; "))
}

fn summarize_facts(run: &FinishedRun<'_>, missed_fault_count: usize) -> String {
    let is_incomplete = run.verdict == RunVerdict::Incomplete;
    match run.stop_reason {
        StopReason::TimeLimit(_) => "FAILED: cut off at the time limit, so no fact was checked".to_string(),
        StopReason::Until if is_incomplete => "INCOMPLETE: stopped by --until, so no fact was checked".to_string(),
        StopReason::Until => "stopped by --until, so no fact was checked".to_string(),
        StopReason::ProgramsEnded if is_incomplete => "INCOMPLETE: no fact can hold without its faults".to_string(),
        StopReason::ProgramsEnded if missed_fault_count > 0 => summarize_after_missed_fault(run),
        StopReason::ProgramsEnded => summarize_complete_run(run),
    }
}

/// After a missed fault, a fact may have its expected value only because the fault is missing. `Variant::report` has
/// therefore reset each fact that held to "not checked", and only the failed ones are left to count.
fn summarize_after_missed_fault(run: &FinishedRun<'_>) -> String {
    match checked_count(run) {
        0 => "no fact was checked".to_string(),
        failed => format!("FAILED: {failed} of the structural facts did not hold"),
    }
}

fn summarize_complete_run(run: &FinishedRun<'_>) -> String {
    let facts = &run.report.facts;
    if facts.is_empty() {
        return "this experiment has no facts to check".to_string();
    }

    let held = facts.iter().filter(|fact| fact.holds == Some(true)).count();
    // A fact is unjudged if its expected value was recorded for other knob values than this run's.
    let structural = facts.iter().filter(|fact| fact.kind == FactKind::Structural);
    let unjudged = structural
        .filter(|fact| run.variant.unjudged.contains(&fact.name))
        .count();

    match (checked_count(run), unjudged) {
        (0, 0) => "this experiment has only timing facts, which are not checked".to_string(),
        (0, _) => "NOT CHECKED: no structural fact is declared for these knob values".to_string(),
        (checked, 0) => format!("{held} of {checked} structural facts hold"),
        (checked, _) => {
            format!("{held} of {checked} structural facts hold, {unjudged} not judged for these knob values")
        }
    }
}

fn checked_count(run: &FinishedRun<'_>) -> usize {
    run.report.facts.iter().filter(|fact| fact.holds.is_some()).count()
}
