//! What a run must report besides its facts: programs that failed or did not finish, faults that never began, facts
//! without a value, and programs that lack a `flush` or a `wait for`.

use crate::experiment::{ClientKind, Experiment, Fault, FaultKind, Report, Variant, When};
use crate::node::{AdminCommand, Duration};
use crate::runner::Unfinished;
use crate::script::Measures;
use crate::script::expression::{Expr, Ids, Value};
use crate::script::program::{Program, StatementKind};
use crate::script::syntax::excerpt;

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
    pub errors: Vec<String>,
    /// They do not change the exit status.
    pub warnings: Vec<String>,
}

impl<'a> Run<'a> {
    pub fn new(
        variant: &'a Variant,
        report: Report,
        measures: &'a Measures,
        ending: Ending,
        unfinished: &[Unfinished],
    ) -> Run<'a> {
        let experiment = &variant.experiment;
        let mut report = variant.report(report, measures);
        let failures = measures.failures.iter().map(|failure| {
            format!(
                "client {} failed{}: {}",
                failure.client,
                at_line(experiment, &failure.client, failure.line),
                failure.what
            )
        });
        let (mut errors, mut warnings): (Vec<String>, Vec<String>) = (failures.collect(), Vec::new());
        let late_starts = unfinished.iter().filter_map(|unfinished| starts_at_latest(experiment, &unfinished.client));
        let unfinished = unfinished.iter().map(|Unfinished { client, line }| {
            format!("client {client} did not finish: it is still{}", at_line(experiment, client, Some(*line)))
        });
        match ending {
            Ending::Ended => {}
            Ending::Stopped => warnings.extend(unfinished),
            Ending::TimedOut(limit) => {
                errors.push(format!(
                    "the run was cut off at the time limit of {}; if it needs longer, raise the limit, e.g. --time-limit {}s",
                    seconds(limit),
                    limit.as_ms().div_ceil(1000).max(1).saturating_mul(6)
                ));
                errors.extend(unfinished);
                warnings.extend(late_starts);
            }
        }
        if ending != Ending::Stopped {
            let missed =
                experiment.faults.iter().enumerate().filter(|(index, _)| !measures.fault_at.contains_key(index));
            let why = |fault| why_not_begun(fault, report.elapsed);
            warnings.extend(missed.map(|(index, fault)| format!("fault {} never began: {}", index + 1, why(fault))));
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
                    warnings.push(format!(
                        "fact `{}` leaves out the sends of `repeat forever`; to measure them, give the loop a count \
                         or an `until`",
                        fact.name
                    ));
                }
                if judged.value.is_some() {
                    continue;
                }
                let why = match measures.ambiguous_send(&fact.is) {
                    Some(sent) => format!(
                        "several sends to {} have the value {:?}, and their records cannot be told apart; use distinct \
                         values, e.g. v{{i}}",
                        sent.topic,
                        excerpt(&sent.value)
                    ),
                    None if measures.drained.is_none() && fact.is.needs_drain() => {
                        "it needs the log's records; add a consumer whose program calls drain(TOPIC)".to_string()
                    }
                    None if omits_sends && measures.sends.is_empty() => "no send was measured".to_string(),
                    None => "it uses something that did not happen, such as the first of an empty list".to_string(),
                };
                warnings.push(format!("fact `{}` has no value: {why}", fact.name));
            }
        }
        report.ok &= errors.is_empty();
        Run { variant, report, measures, ending, errors, warnings }
    }
}

/// ` at line 2 of its program (`wait 5 s`)`, or nothing.
fn at_line(experiment: &Experiment, client: &str, line: Option<u32>) -> String {
    let text = |line: u32| experiment.program_of(client)?.lines.get(line as usize);
    match line.and_then(|line| Some((line, text(line)?))) {
        Some((line, text)) => format!(" at line {} of its program (`{}`)", line + 1, excerpt(text.trim())),
        None => String::new(),
    }
}

/// A share consumer whose group skips the existing records, because no program changes that default.
fn starts_at_latest(experiment: &Experiment, client: &str) -> Option<String> {
    const KEY: &str = "share.auto.offset.reset";
    let client = experiment.client(client).filter(|client| client.kind == ClientKind::ShareConsumer)?;
    let group = client.config.get("group.id")?;
    let is_set = experiment.programs.iter().flat_map(|program| &program.steps).any(|step| match &step.what {
        StatementKind::Admin(AdminCommand::AlterConfigs { changes, .. }) => changes.iter().any(|(key, _)| key == KEY),
        _ => false,
    });
    (!is_set).then(|| {
        format!(
            "client {} gets no record from before its group's first fetch; for those, run \
             `alter_config(group {group}, {KEY}=earliest)` in an admin client",
            client.name
        )
    })
}

/// A program that ends without waiting for its last sends, if some of them never completed.
fn missing_flush(program: &Program, measures: &Measures) -> Option<String> {
    let mut statements = program.steps.iter().map(|step| &step.what);
    let last = statements.rfind(|what| !matches!(what, StatementKind::End { .. } | StatementKind::Print(_)))?;
    if !matches!(last, StatementKind::Send(send) if !send.awaited) || statements.any(StatementKind::is_endless) {
        return None;
    }
    let client = program.used_producer().unwrap_or(&program.client);
    let sends = || measures.sends.iter().filter(|sent| *sent.client == *client || *sent.client == *program.client);
    let pending = sends().filter(|sent| sent.outcome.is_none()).count();
    (pending > 0).then(|| {
        format!(
            "client {} still had {pending} of {} sends pending when the run ended, which are neither `ok` nor \
             `failed`; end its program with `flush`",
            program.client,
            sends().count()
        )
    })
}

/// A `drain` that waits for no other program, if it missed an acknowledged send.
fn early_drain(program: &Program, measures: &Measures) -> Option<String> {
    let waits = |what: &StatementKind| matches!(what, StatementKind::WaitFor { .. } | StatementKind::WaitUntil(_));
    let mut before_waiting = program.steps.iter().take_while(|step| !waits(&step.what));
    before_waiting.find_map(|step| {
        let StatementKind::Drain { topic } = &step.what else { return None };
        let Value::List(lost) = Expr::Ids(Ids::Lost).value(measures)? else { return None };
        let mut lost = lost.into_iter().filter_map(|id| measures.sends.get(usize::try_from(id).ok()?));
        let sender = &lost.find(|sent| *sent.topic == **topic && *sent.client != *program.client)?.client;
        Some(format!(
            "client {} drains {topic} without waiting for client {sender}, so records that arrive later count as \
             `lost`; add `wait for {sender}` before `drain`",
            program.client
        ))
    })
}

fn why_not_begun(fault: &Fault, elapsed: Duration) -> String {
    match (&fault.begins, &fault.what) {
        (When::At(at), _) if *at >= elapsed => {
            format!(
                "it is due at {}, but the run ended at {}; add a `wait` to a program",
                seconds(*at),
                seconds(elapsed)
            )
        }
        (_, FaultKind::Frame(_)) => "no frame matched it".to_string(),
        (When::At(_), _) => "its `node` did not name a node of the cluster".to_string(),
        (When::Once(_), _) => {
            "its `when` was not true before the programs finished, or its `node` had no value".to_string()
        }
    }
}

pub(super) fn seconds(span: Duration) -> String {
    format!("{}.{:03} s", span.as_ms() / 1000, span.as_ms() % 1000)
}
