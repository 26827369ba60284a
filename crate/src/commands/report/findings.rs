//! What a run must report besides its facts: programs that failed or did not finish, faults that never began, facts
//! without a value, and programs that lack a `flush` or a `wait for`.

use crate::experiment::{ClientKind, Experiment, Fault, FaultKind, Report, Variant, When};
use crate::message::{Message, message};
use crate::node::{AdminCommand, Duration};
use crate::runner::Unfinished;
use crate::script::Measures;
use crate::script::expression::{Expr, Ids, Value};
use crate::script::program::{Program, StatementKind};
use crate::spelling::excerpt;

/// Why a run stopped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ending {
    /// The programs finished, or one of them failed.
    Ended,
    /// `--until` stopped it.
    Stopped,
    /// It reached this time limit.
    TimedOut(Duration),
}

pub struct Run<'a> {
    pub variant: &'a Variant,
    pub report: Report,
    pub measures: &'a Measures,
    pub ending: Ending,
    /// Why the run failed, other than by a fact.
    pub errors: Vec<Message>,
    /// They do not change the exit status.
    pub warnings: Vec<Message>,
}

impl<'a> Run<'a> {
    pub fn new(
        variant: &'a Variant,
        report: Report,
        measures: &'a Measures,
        failure_messages: &[Message],
        ending: Ending,
        unfinished: &[Unfinished],
    ) -> Run<'a> {
        let experiment = &variant.experiment;
        let mut report = variant.report(report, measures);
        let failures = measures
            .failures
            .iter()
            .zip(failure_messages)
            .map(|(failure, reason)| {
                let place = at_line(experiment, &failure.client, failure.line);
                message!("report-client-failed", client = failure.client, place, reason)
            });
        let mut errors: Vec<Message> = failures.collect();
        let mut warnings: Vec<Message> = Vec::new();
        let late_starts = unfinished
            .iter()
            .filter_map(|unfinished| starts_at_latest(experiment, &unfinished.client));
        let endless = unfinished.iter().map(|unfinished| &unfinished.client);
        let endless = endless.filter(|client| {
            experiment
                .java_program(client)
                .is_some_and(|java| java.stop_at.is_none())
        });
        let unfinished = unfinished.iter().map(|Unfinished { client, line }| {
            message!("report-client-unfinished", client, place = at_line(experiment, client, Some(*line)))
        });
        match ending {
            Ending::Ended => {}
            Ending::Stopped => warnings.extend(unfinished),
            Ending::TimedOut(limit) => {
                let longer = limit.as_ms().div_ceil(1000).max(1).saturating_mul(6);
                errors.push(message!("report-time-limit", limit = seconds(limit), longer));
                errors.extend(unfinished);
                warnings.extend(late_starts);
                warnings.extend(endless.map(|client| message!("report-java-endless", client)));
            }
        }
        if ending != Ending::Stopped {
            let missed = experiment
                .faults
                .iter()
                .enumerate()
                .filter(|(index, _)| !measures.fault_at.contains_key(index));
            let why = |fault| why_not_begun(fault, report.elapsed);
            warnings.extend(
                missed.map(|(index, fault)| message!("report-fault-missed", number = index + 1, why = why(fault))),
            );
        }
        if ending == Ending::Ended && errors.is_empty() {
            for program in &experiment.programs {
                warnings.extend(missing_flush(program, measures));
                warnings.extend(early_drain(program, measures));
            }
            let facts = experiment.facts.iter().zip(&report.facts);
            for (fact, judged) in facts.filter(|(fact, _)| !variant.unjudged.contains(&fact.name)) {
                let omits_sends = fact.omits_sends(experiment);
                if omits_sends {
                    warnings.push(message!("report-fact-omits-sends", name = fact.name));
                }
                if judged.value.is_some() {
                    continue;
                }
                let why = match measures.ambiguous_send(&fact.is) {
                    Some(sent) => message!(
                        "report-ambiguous-sends",
                        topic = sent.topic,
                        value = format!("{:?}", excerpt(&sent.value))
                    ),
                    None if measures.drained.is_none() && fact.is.needs_drain() => {
                        message!("report-needs-drain")
                    }
                    None if omits_sends && measures.sends.is_empty() => message!("report-no-sends"),
                    None => message!("report-did-not-happen"),
                };
                warnings.push(message!("report-fact-no-value", name = fact.name, why));
            }
        }
        report.ok &= errors.is_empty();
        Run { variant, report, measures, ending, errors, warnings }
    }
}

/// ` at line 2 of its program (`wait 5 s`)`, or nothing.
fn at_line(experiment: &Experiment, client: &str, line: Option<u32>) -> Message {
    let text = |line: u32| experiment.program_of(client)?.lines.get(line as usize);
    match line.and_then(|line| Some((line, text(line)?))) {
        Some((line, text)) => message!("report-at-line", line = line + 1, text = excerpt(text.trim())),
        None => Message::verbatim(""),
    }
}

/// A share consumer whose group skips the existing records, because no program changes that default.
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
            StatementKind::Admin(AdminCommand::AlterConfigs { changes, .. }) => {
                changes.iter().any(|(key, _)| key == KEY)
            }
            _ => false,
        });
    (!is_set).then(|| message!("report-starts-at-latest", client = client.name, group))
}

/// A program that ends without waiting for its last sends, if some of them never completed.
fn missing_flush(program: &Program, measures: &Measures) -> Option<Message> {
    let mut statements = program.steps.iter().map(|step| &step.what);
    let last = statements.rfind(|what| !matches!(what, StatementKind::End { .. } | StatementKind::Print(_)))?;
    if !matches!(last, StatementKind::Send(send) if !send.awaited) || statements.any(StatementKind::is_endless) {
        return None;
    }
    let client = program.used_producer().unwrap_or(&program.client);
    let sends = || {
        measures
            .sends
            .iter()
            .filter(|sent| *sent.client == *client || *sent.client == *program.client)
    };
    let pending = sends().filter(|sent| sent.outcome.is_none()).count();
    (pending > 0).then(|| message!("report-missing-flush", client = program.client, pending, total = sends().count()))
}

/// A `drain` that waits for no other program, if it missed an acknowledged send.
fn early_drain(program: &Program, measures: &Measures) -> Option<Message> {
    let waits = |what: &StatementKind| matches!(what, StatementKind::WaitFor { .. } | StatementKind::WaitUntil(_));
    let mut before_waiting = program.steps.iter().take_while(|step| !waits(&step.what));
    before_waiting.find_map(|step| {
        let StatementKind::Drain { topic } = &step.what else { return None };
        let Value::List(lost) = Expr::Ids(Ids::Lost).value(measures)? else { return None };
        let mut lost = lost
            .into_iter()
            .filter_map(|id| measures.sends.get(usize::try_from(id).ok()?));
        let sender = &lost
            .find(|sent| *sent.topic == **topic && *sent.client != *program.client)?
            .client;
        Some(message!("report-early-drain", client = program.client, topic, sender))
    })
}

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
