//! The report of `steplog run` for a terminal: a heading, a table of the experiment's facts (the values that it
//! measures and checks), sections with details such as the programs' output, and a summary line.

use super::conclusion::LessonConclusion;
use super::diagnostics::FinishedRun;
use super::facts::{differences, fact_table};
use super::format::{Length, format_list, format_seconds, join_lines, single_line};
use super::summary::summary;
use crate::basics::message::Language;
use crate::basics::ordered::BTreeMap;
use crate::presentation::commands::file_text::file_text;
use crate::simulator::experiment::{Experiment, RunMode};
use crate::simulator::script::Measures;
use crate::simulator::script::expression::Expr;

pub(super) fn render(run: &FinishedRun<'_>, conclusion: &LessonConclusion, length: Length) -> String {
    let mut text = heading(run);
    if !run.report.facts.is_empty() {
        text += &format!("\n{}", fact_table(run, length));
    }
    text += &details(run, conclusion, length);
    text + &summary(run)
}

/// The experiment's name and title, the chosen values of its knobs (its parameters), and where it ran.
fn heading(run: &FinishedRun<'_>) -> String {
    let FinishedRun { variant, report, .. } = run;
    let title = &variant.experiment.title.en;
    let mut text = if *title == report.experiment {
        format!("{}\n", report.experiment)
    } else {
        format!("{}: {title}\n", report.experiment)
    };

    if !variant.choices.is_empty() {
        let choices: Vec<String> = variant
            .choices
            .iter()
            .map(|(name, value)| format!("{name}={value}"))
            .collect();
        text += &format!("knobs {}\n", choices.join(", "));
    }

    let mode = match report.place {
        RunMode::Page | RunMode::Run => "simulator",
        RunMode::Real => "real processes",
        RunMode::Bootstrap => "existing cluster",
    };
    text + &format!("{mode}, seed {}, {} of cluster time\n", report.seed, format_seconds(report.elapsed))
}

/// The sections below the table of facts. An empty section is omitted.
fn details(run: &FinishedRun<'_>, conclusion: &LessonConclusion, length: Length) -> String {
    let FinishedRun { variant, report, measures, .. } = run;
    let experiment = &variant.experiment;
    let unshortened = |text: &str| text.lines().map(|line| single_line(line, Length::Full)).collect();
    let printed = measures.printed.iter().map(|line| single_line(line, length));
    let counters = conclusion.counters.iter().map(|line| single_line(line, length));

    let mut sections: Vec<(&str, Vec<String>)> = vec![
        ("fact descriptions", fact_descriptions(experiment, length)),
        ("differences", differences(run, length)),
        ("program output", printed.collect()),
        ("failed sends", failed_sends(measures, length)),
        ("fetched batches", fetched_batches(experiment, measures)),
        ("counters", counters.collect()),
    ];
    if let Some(last_step) = &conclusion.last_step {
        sections.push(("last step", unshortened(last_step)));
    }
    // An experiment with neither facts nor narration shows its `about` text instead. That text describes the run with
    // the default knobs, so it is left out if there are knobs.
    if report.facts.is_empty() && variant.presentation.steps.is_empty() && variant.choices.is_empty() {
        sections.push(("about", unshortened(&experiment.about.en)));
    }

    let mut text = String::new();
    for (title, lines) in sections {
        if !lines.is_empty() {
            text += &format!("\n{title}\n{}", indent(&join_lines(lines, length, Language::English)));
        }
    }
    text
}

fn indent(text: &str) -> String {
    text.lines().map(|line| format!("  {line}\n")).collect()
}

fn fact_descriptions(experiment: &Experiment, length: Length) -> Vec<String> {
    let described = experiment.facts.iter().filter(|fact| fact.text.en != fact.name);
    described
        .map(|fact| single_line(&format!("{}: {}", fact.name, fact.text.en), length))
        .collect()
}

/// A dump of the batches that some fact reads. They come from a program's `drain`, which reads a topic to its end.
fn fetched_batches(experiment: &Experiment, measures: &Measures) -> Vec<String> {
    let drained = measures.drained.iter().flat_map(|drained| &drained.batches);
    let batches = drained.filter(|batch| has_fact_about_batches(experiment, &batch.partition.topic));
    let dump = file_text(batches.map(|batch| batch.bytes.as_ref()));
    dump.lines().map(str::to_string).collect()
}

/// Whether a fact reads this topic's batches. A fact that names no topic reads the batches of any.
fn has_fact_about_batches(experiment: &Experiment, topic: &str) -> bool {
    let mut expressions = experiment.facts.iter().map(|fact| &fact.is);
    expressions.any(|expression| match expression {
        Expr::Batch(_, named_topic) => named_topic.as_deref().is_none_or(|named| named == topic),
        _ => false,
    })
}

/// The sends that have failed with the same exception.
struct FailedSends {
    exception: String,
    send_ids: Vec<i64>,
}

/// A line such as `[3, 4]: TimeoutException` for each distinct exception, in the order of first occurrence.
fn failed_sends(measures: &Measures, length: Length) -> Vec<String> {
    let mut groups: Vec<FailedSends> = Vec::new();
    let mut group_index_by_exception: BTreeMap<String, usize> = BTreeMap::new();
    for send_id in (0..).take(measures.sends.len()) {
        let Some(exception) = measures.exception_of(send_id) else { continue };
        if let Some(&index) = group_index_by_exception.get(&exception) {
            groups[index].send_ids.push(send_id);
        } else {
            group_index_by_exception.insert(exception.clone(), groups.len());
            groups.push(FailedSends { exception, send_ids: vec![send_id] });
        }
    }

    let line = |FailedSends { exception, send_ids }: &FailedSends| {
        format!("{}: {}", format_list(send_ids, i64::to_string, length), single_line(exception, length))
    };
    groups.iter().map(line).collect()
}
