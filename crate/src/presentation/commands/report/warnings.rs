//! Finds the likely mistakes in an experiment that `steplog run` warns of, such as a program that ends without a
//! `flush`, or a consumer that never stops. Warnings do not change the exit status.

use crate::basics::message::{Message, message};
use crate::basics::spelling::excerpt;
use crate::simulator::experiment::{Experiment, Fact, Report, Variant};
use crate::simulator::runner::Unfinished;
use crate::simulator::script::expression::{Expr, Ids, Value};
use crate::simulator::script::program::{AdminCall, Program, StatementKind};
use crate::simulator::script::{ClientKind, Measures};

/// The likely reasons why the `unfinished` programs reached the time limit.
pub(super) fn timeout_causes(experiment: &Experiment, unfinished: &[Unfinished]) -> Vec<Message> {
    let mut causes = Vec::new();
    for Unfinished { client, .. } in unfinished {
        causes.extend(latest_offset_warning(experiment, client));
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

/// Warns of a share consumer whose group starts at the latest offset, and so never gets the records that were sent
/// earlier. That is the default, which applies unless some program sets `share.auto.offset.reset`.
fn latest_offset_warning(experiment: &Experiment, client: &str) -> Option<Message> {
    const KEY: &str = "share.auto.offset.reset";
    let client = experiment
        .client(client)
        .filter(|client| client.kind == ClientKind::ShareConsumer)?;
    let group = client.config.get("group.id")?;

    let mut all_statements = experiment.programs.iter().flat_map(statements);
    let is_set = all_statements.any(|statement| match statement {
        StatementKind::Admin(AdminCall::AlterConfigs { changes, .. }) => changes.iter().any(|(key, _)| key == KEY),
        _ => false,
    });
    (!is_set).then(|| message!("report-starts-at-latest", client = client.name, group))
}

/// The warnings for a run in which every program has finished without an error.
pub(super) fn likely_mistakes(variant: &Variant, report: &Report, measures: &Measures) -> Vec<Message> {
    let mut warnings = Vec::new();
    for program in &variant.experiment.programs {
        warnings.extend(missing_flush_warning(program, measures));
        warnings.extend(early_drain_warning(program, measures));
    }
    warnings.extend(fact_warnings(variant, report, measures));
    warnings
}

/// Warns of a program that ends without waiting for its last sends, if some of them never completed.
fn missing_flush_warning(program: &Program, measures: &Measures) -> Option<Message> {
    let has_effect = |kind: &&StatementKind| !matches!(kind, StatementKind::End { .. } | StatementKind::Print(_));
    let last_statement = statements(program).rfind(has_effect)?;
    let ends_without_waiting = matches!(last_statement, StatementKind::Send(send) if !send.awaited);
    if !ends_without_waiting || statements(program).any(StatementKind::is_endless) {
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

/// Warns of a `drain` statement, which reads a topic to its end, that came too early: its program does not wait for
/// another program first, and it missed a record that another client sent and got acknowledged.
fn early_drain_warning(program: &Program, measures: &Measures) -> Option<Message> {
    for statement in statements(program) {
        match statement {
            StatementKind::WaitFor { .. } | StatementKind::WaitUntil(_) => return None,
            StatementKind::Drain { topic } => {
                if let Some(warning) = missed_record_warning(program, topic, measures) {
                    return Some(warning);
                }
            }
            _ => {}
        }
    }
    None
}

/// The warning for the first record of another client that the program's `drain` of this topic has missed.
fn missed_record_warning(program: &Program, topic: &str, measures: &Measures) -> Option<Message> {
    // The expression `lost` lists the sends that were acknowledged, but whose records no `drain` has read. It gives
    // each as an index into `measures.sends`.
    let Value::List(lost_ids) = Expr::Ids(Ids::Lost).value(measures)? else { return None };
    let mut lost = lost_ids
        .into_iter()
        .filter_map(|id| measures.sends.get(usize::try_from(id).ok()?));
    let missed = lost.find(|sent| *sent.topic == *topic && *sent.client != *program.client)?;
    Some(message!("report-early-drain", client = program.client, topic, sender = missed.client))
}

/// Warns of each fact (a value that the experiment measures) that is missing or incomplete.
fn fact_warnings(variant: &Variant, report: &Report, measures: &Measures) -> Vec<Message> {
    let experiment = &variant.experiment;
    let mut warnings = Vec::new();
    for (fact, result) in experiment.facts.iter().zip(&report.facts) {
        let is_for_other_knob_values = variant.unjudged.contains(&fact.name);
        if is_for_other_knob_values {
            continue;
        }

        // The sends inside a `repeat forever` loop are not recorded, so a fact about sends lacks them.
        if fact.omits_sends(experiment) {
            warnings.push(message!("report-fact-omits-sends", name = fact.name));
        }
        if result.value.is_none() {
            let why = why_no_value(fact, experiment, measures);
            warnings.push(message!("report-fact-no-value", name = fact.name, why));
        }
    }
    warnings
}

fn why_no_value(fact: &Fact, experiment: &Experiment, measures: &Measures) -> Message {
    let expression = &fact.is;
    if let Some(sent) = measures.ambiguous_send(expression) {
        message!("report-ambiguous-sends", topic = sent.topic, value = format!("{:?}", excerpt(&sent.value)))
    } else if measures.drained.is_none() && expression.needs_drain() {
        message!("report-needs-drain")
    } else if fact.omits_sends(experiment) && measures.sends.is_empty() {
        message!("report-no-sends")
    } else {
        message!("report-did-not-happen")
    }
}

fn statements(program: &Program) -> impl DoubleEndedIterator<Item = &StatementKind> {
    program.steps.iter().map(|statement| &statement.what)
}
