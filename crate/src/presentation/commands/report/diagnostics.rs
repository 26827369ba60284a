//! Collects the errors and warnings that `steplog run` reports besides the facts: programs that failed or did not
//! finish, faults that never began, facts without a value, and programs that lack a `flush` or a `wait for`.
//!
//! A *fact* is a value that the experiment computes from what its clients have measured, and compares with an expected
//! value. An *unjudged* fact has no expected value for the chosen knobs. A fault *begins* when it is injected, and
//! `Measures::fault_at` has the time of each that has begun, by the fault's index.

use crate::basics::message::{Message, message};
use crate::basics::spelling::excerpt;
use crate::protocol::node::Duration;
use crate::simulator::experiment::{Experiment, Fault, FaultKind, Report, RunVerdict, Variant, When};
use crate::simulator::runner::Unfinished;
use crate::simulator::script::ClientKind;
use crate::simulator::script::Measures;
use crate::simulator::script::expression::{Expr, Ids, Value};
use crate::simulator::script::program::AdminCall;
use crate::simulator::script::program::{Program, StatementKind};

/// After a timeout, the report suggests a time limit that is this many times as long.
const SUGGESTED_LIMIT_FACTOR: u64 = 6;

/// Why a run stopped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Ending {
    /// The programs finished, or one of them failed.
    Ended,
    /// `--until` stopped the run.
    Stopped,
    /// The run reached this time limit.
    TimedOut(Duration),
}

/// A finished run with everything that its report needs.
pub(crate) struct JudgedRun<'a> {
    pub variant: &'a Variant,
    pub report: Report,
    pub measures: &'a Measures,
    pub ending: Ending,
    pub verdict: RunVerdict,
    /// Why the run failed or is incomplete, other than by a fact.
    pub errors: Vec<Message>,
    /// Likely mistakes. They do not change the exit status.
    pub warnings: Vec<Message>,
}

impl<'a> JudgedRun<'a> {
    pub(crate) fn new(
        variant: &'a Variant,
        report: Report,
        measures: &'a Measures,
        failure_messages: &[Message],
        ending: Ending,
        unfinished: &[Unfinished],
    ) -> JudgedRun<'a> {
        let experiment = &variant.experiment;
        let mut report = variant.report(report, measures);
        let mut errors = Vec::new();
        let mut warnings = Vec::new();

        for (failure, reason) in measures.failures.iter().zip(failure_messages) {
            let place = at_line(experiment, &failure.client, failure.line);
            errors.push(message!("report-client-failed", client = failure.client, place, reason));
        }

        let unfinished_lines = unfinished.iter().map(|Unfinished { client, line }| {
            message!("report-client-unfinished", client, place = at_line(experiment, client, Some(*line)))
        });
        match ending {
            Ending::Ended => {}
            Ending::Stopped => warnings.extend(unfinished_lines),
            Ending::TimedOut(limit) => {
                errors.push(message!("report-time-limit", limit = seconds(limit), longer = suggested_limit_s(limit)));
                errors.extend(unfinished_lines);
                warnings.extend(timeout_causes(experiment, unfinished));
            }
        }

        // The remaining warnings are only for a run in which every program has finished without an error.
        if ending == Ending::Ended && errors.is_empty() {
            for program in &experiment.programs {
                warnings.extend(missing_flush(program, measures));
                warnings.extend(early_drain(program, measures));
            }
            warnings.extend(fact_warnings(variant, &report, measures));
        }

        let verdict = if errors.is_empty() { variant.verdict(&report, measures) } else { RunVerdict::Failed };
        report.ok &= errors.is_empty();

        // These errors are added after the verdict, because a missed fault makes a run incomplete and not failed. After
        // `--until` they are left out, because the run was stopped before the later faults were due.
        if ending != Ending::Stopped {
            errors.extend(missed_faults(variant, measures, report.elapsed));
        }
        JudgedRun { variant, report, measures, ending, verdict, errors, warnings }
    }
}

/// The time limit to suggest, in whole seconds, after a run has reached `limit`.
fn suggested_limit_s(limit: Duration) -> u64 {
    let limit_s = limit.as_ms().div_ceil(1000).max(1);
    limit_s.saturating_mul(SUGGESTED_LIMIT_FACTOR)
}

/// A message for each fault that never began in a run that lasted for `elapsed`.
fn missed_faults(variant: &Variant, measures: &Measures, elapsed: Duration) -> Vec<Message> {
    let explain = |index: usize| {
        let why = why_not_begun(variant.experiment.faults.get(index)?, elapsed);
        Some(message!("report-fault-missed", number = index + 1, why))
    };
    variant
        .missed_faults(measures)
        .into_iter()
        .filter_map(explain)
        .collect()
}

/// The likely reasons why the `unfinished` programs reached the time limit.
fn timeout_causes(experiment: &Experiment, unfinished: &[Unfinished]) -> Vec<Message> {
    let mut causes = Vec::new();
    for Unfinished { client, .. } in unfinished {
        causes.extend(starts_at_latest(experiment, client));
    }
    for Unfinished { client, .. } in unfinished {
        if experiment
            .java_program(client)
            .is_some_and(|java| java.stop_at.is_none())
        {
            causes.push(message!("report-java-endless", client));
        }
    }
    causes
}

/// Explains why a fact has no value. Also warns of a fact that omits some sends, because those inside a program's
/// `repeat forever` loop are not recorded.
fn fact_warnings(variant: &Variant, report: &Report, measures: &Measures) -> Vec<Message> {
    let experiment = &variant.experiment;
    let mut warnings = Vec::new();
    for (fact, judged) in experiment.facts.iter().zip(&report.facts) {
        if variant.unjudged.contains(&fact.name) {
            continue;
        }

        let omits_sends = fact.omits_sends(experiment);
        if omits_sends {
            warnings.push(message!("report-fact-omits-sends", name = fact.name));
        }
        if judged.value.is_some() {
            continue;
        }

        // `fact.is` is the fact's expression. A `drain` statement reads a topic to its end, which a fact about the log
        // needs.
        let why = if let Some(sent) = measures.ambiguous_send(&fact.is) {
            message!("report-ambiguous-sends", topic = sent.topic, value = format!("{:?}", excerpt(&sent.value)))
        } else if measures.drained.is_none() && fact.is.needs_drain() {
            message!("report-needs-drain")
        } else if omits_sends && measures.sends.is_empty() {
            message!("report-no-sends")
        } else {
            message!("report-did-not-happen")
        };
        warnings.push(message!("report-fact-no-value", name = fact.name, why));
    }
    warnings
}

/// A position such as `` at line 2 of its program (`wait 5 s`)``. The message is empty if the line is unknown.
fn at_line(experiment: &Experiment, client: &str, line: Option<u32>) -> Message {
    if let Some(line) = line
        && let Some(program) = experiment.program_of(client)
        && let Some(text) = program.lines.get(line as usize)
    {
        return message!("report-at-line", line = line + 1, text = excerpt(text.trim()));
    }
    Message::verbatim("")
}

/// Warns of a share consumer whose group starts at the latest offset, and so never gets the records that were sent
/// earlier. That is the default, which applies unless some program sets `share.auto.offset.reset`.
fn starts_at_latest(experiment: &Experiment, client: &str) -> Option<Message> {
    const KEY: &str = "share.auto.offset.reset";
    let client = experiment
        .client(client)
        .filter(|client| client.kind == ClientKind::ShareConsumer)?;
    let group = client.config.get("group.id")?;

    let is_set = experiment
        .programs
        .iter()
        .flat_map(|program| &program.steps)
        .any(|step| match &step.what {
            StatementKind::Admin(AdminCall::AlterConfigs { changes, .. }) => changes.iter().any(|(key, _)| key == KEY),
            _ => false,
        });
    (!is_set).then(|| message!("report-starts-at-latest", client = client.name, group))
}

/// Warns of a program that ends without waiting for its last sends, if some of them never completed.
fn missing_flush(program: &Program, measures: &Measures) -> Option<Message> {
    let statements = || program.steps.iter().map(|step| &step.what);
    let has_effect = |kind: &&StatementKind| !matches!(kind, StatementKind::End { .. } | StatementKind::Print(_));
    let last_statement = statements().rfind(has_effect)?;
    let ends_without_waiting = matches!(last_statement, StatementKind::Send(send) if !send.awaited);
    if !ends_without_waiting || statements().any(StatementKind::is_endless) {
        return None;
    }

    // A consumer's program sends through the producer that it names with `use`.
    let producer = program.used_producer().unwrap_or(&program.client);
    let sends = || {
        measures
            .sends
            .iter()
            .filter(|sent| *sent.client == *producer || *sent.client == *program.client)
    };
    let pending = sends().filter(|sent| sent.outcome.is_none()).count();
    (pending > 0).then(|| message!("report-missing-flush", client = program.client, pending, total = sends().count()))
}

/// Warns of a `drain`, which reads a topic to its end, that came too early: its program does not wait for another
/// program first, and it missed a record that another client sent and got acknowledged.
fn early_drain(program: &Program, measures: &Measures) -> Option<Message> {
    for step in &program.steps {
        match &step.what {
            StatementKind::WaitFor { .. } | StatementKind::WaitUntil(_) => return None,
            StatementKind::Drain { topic } => {
                if let Some(warning) = missed_by_drain(program, topic, measures) {
                    return Some(warning);
                }
            }
            _ => {}
        }
    }
    None
}

/// The warning for the first record of another client that the program's `drain` of this topic has missed.
fn missed_by_drain(program: &Program, topic: &str, measures: &Measures) -> Option<Message> {
    // The id of a send is its index in `measures.sends`.
    let Value::List(lost_ids) = Expr::Ids(Ids::Lost).value(measures)? else { return None };
    let mut lost = lost_ids
        .into_iter()
        .filter_map(|id| measures.sends.get(usize::try_from(id).ok()?));
    let missed = lost.find(|sent| *sent.topic == *topic && *sent.client != *program.client)?;
    Some(message!("report-early-drain", client = program.client, topic, sender = missed.client))
}

/// The likely reason why a fault never began in a run that lasted for `elapsed`.
fn why_not_begun(fault: &Fault, elapsed: Duration) -> Message {
    match (&fault.begins, &fault.what) {
        (When::At(at), _) if *at >= elapsed => {
            message!("report-fault-too-late", due = seconds(*at), end = seconds(elapsed))
        }
        (_, FaultKind::Frame(_)) => message!("report-fault-no-frame"),
        (When::At(_), _) => message!("report-fault-no-node"),
        (When::Once(_), _) => {
            message!("report-fault-never-true")
        }
    }
}

pub(super) fn seconds(span: Duration) -> String {
    format!("{}.{:03} s", span.as_ms() / 1000, span.as_ms() % 1000)
}
