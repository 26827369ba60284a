//! The report for a terminal. Unless `--full` is given, every part has a bounded length.
//!
//! The report's main part is the table of the experiment's *facts*, which are values that the run has measured. A
//! *structural* fact must equal its expected value, whereas a *timing* fact is only printed. A fact is *unjudged* if
//! its expected value was recorded for other knob values. Its *published* figure is the value that a book gives for it.
//!
//! Each fact has two forms, in lists of the same order. A [`Fact`] is its declaration in the experiment, where `is` is
//! the expression that computes it. A [`Judged`] is its result in the run's report, even if the fact is unjudged.

use super::diagnostics::{Ending, JudgedRun, seconds};
use super::{LessonConclusion, trace_hash};
use crate::basics::message::{Language, message};
use crate::basics::ordered::BTreeMap;
use crate::presentation::commands::file_text::file_text;
use crate::presentation::commands::output::escape_controls;
use crate::presentation::commands::table;
use crate::simulator::experiment::{Expected, Experiment, Fact, FactKind, Judged, RunMode, RunVerdict};
use crate::simulator::script::Measures;
use crate::simulator::script::expression::{Expr, Value};

/// A longer value continues in the next line of its cell.
const CELL_WIDTH: u16 = 48;

/// The most lines of a section, items of a list, and characters of a line, unless `--full` is given.
const LINES_MAX: usize = 20;
const ITEMS_MAX: usize = 12;
const CHARACTERS_MAX: usize = 200;

/// Whether long values, lines and lists are shortened.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Length {
    Bounded,
    Full,
}

/// The whole report: a heading, the table of facts, the sections with details, and a summary.
pub(crate) fn text(run: &JudgedRun<'_>, conclusion: &LessonConclusion, length: Length) -> String {
    let mut text = heading(run);
    if !run.report.facts.is_empty() {
        text += &format!("\n{}", facts(run, length));
    }
    text += &details(run, conclusion, length);
    text + &summary(run)
}

/// The experiment's name and title, its knobs, and how it ran.
fn heading(run: &JudgedRun<'_>) -> String {
    let JudgedRun { variant, report, .. } = run;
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
    text + &format!("{mode}, seed {}, {} of cluster time\n", report.seed, seconds(report.elapsed))
}

/// The sections below the table of facts. An empty section is omitted.
fn details(run: &JudgedRun<'_>, conclusion: &LessonConclusion, length: Length) -> String {
    let JudgedRun { variant, report, measures, .. } = run;
    let experiment = &variant.experiment;
    let unshortened = |text: &str| text.lines().map(|line| printable(line, Length::Full)).collect();
    let counters = conclusion.counters.iter().map(|line| printable(line, length));

    let mut sections: Vec<(&str, Vec<String>)> = vec![
        ("fact descriptions", fact_descriptions(experiment, length)),
        ("differences", differences(run, length)),
        ("program output", measures.printed.iter().map(|line| printable(line, length)).collect()),
        ("failed sends", exceptions(measures, length)),
        ("fetched batches", fetched_batches(experiment, measures)),
        ("counters", counters.collect()),
    ];
    if let Some(last_step) = &conclusion.last_step {
        sections.push(("last step", unshortened(last_step)));
    }
    // A playground or a challenge has neither facts nor narration, so its `about` text is shown instead. That text
    // describes the run with the default knobs, so it is left out if there are knobs.
    if report.facts.is_empty() && variant.presentation.steps.is_empty() && variant.choices.is_empty() {
        sections.push(("about", unshortened(&experiment.about.en)));
    }

    let mut text = String::new();
    for (heading, section) in sections {
        if section.is_empty() {
            continue;
        }
        text += &format!("\n{heading}\n");
        for line in lines(section, length, Language::English).lines() {
            text += &format!("  {line}\n");
        }
    }
    text
}

fn fact_descriptions(experiment: &Experiment, length: Length) -> Vec<String> {
    let described = experiment.facts.iter().filter(|fact| fact.text.en != fact.name);
    described
        .map(|fact| printable(&format!("{}: {}", fact.name, fact.text.en), length))
        .collect()
}

/// The lines that say where each failed list or condition differs from the expected one.
fn differences(run: &JudgedRun<'_>, length: Length) -> Vec<String> {
    let difference = |(fact, judged): (&Fact, &Judged)| {
        first_difference(judged).or_else(|| failed_comparison(&fact.is, judged, run.measures, length))
    };
    let facts = run.variant.experiment.facts.iter().zip(&run.report.facts);
    facts.filter_map(difference).collect()
}

/// A dump of the batches that some fact reads. They come from a program's `drain`, which reads a topic to its end.
fn fetched_batches(experiment: &Experiment, measures: &Measures) -> Vec<String> {
    let drained = measures.drained.iter().flat_map(|drained| &drained.batches);
    let batches = drained.filter(|batch| has_batch_fact(experiment, &batch.partition.topic));
    let dump = file_text(batches.map(|batch| batch.bytes.as_ref()));
    dump.lines().map(str::to_string).collect()
}

/// Joins the lines, each with a line break. With a bounded length, a note replaces the middle of a long list.
pub(crate) fn lines(mut lines: Vec<String>, length: Length, language: Language) -> String {
    // The note takes a line itself, so a list that is only one line too long is not shortened.
    if length == Length::Bounded && lines.len() > LINES_MAX + 1 {
        const LAST_LINES: usize = 2;
        let hidden = LINES_MAX - LAST_LINES..lines.len() - LAST_LINES;
        let note = message!("report-more-lines", count = hidden.len()).text(language);
        lines.splice(hidden, [note]);
    }
    lines.iter().map(|line| format!("{line}\n")).collect()
}

/// Formats values, and remembers whether it has shortened any of them.
struct ValueFormatter {
    length: Length,
    has_shortened: bool,
}

impl ValueFormatter {
    fn format(&mut self, value: &Value) -> String {
        let text = literal(value, self.length);
        self.has_shortened |= text != literal(value, Length::Full);
        text
    }
}

/// The table of facts.
fn facts(run: &JudgedRun<'_>, length: Length) -> String {
    let results = &run.report.facts;
    // The last column is shown only if some fact has a published figure.
    let headings = ["fact", "kind", "value", "expected", "holds", "published"];
    let has_published_figure = results.iter().any(|judged| judged.book.is_some());
    let column_count = if has_published_figure { headings.len() } else { headings.len() - 1 };
    let mut table = table::new(&headings[..column_count]);
    let value_column = 2;
    table::wrap(&mut table, value_column..=column_count - 1, CELL_WIDTH);

    let mut values = ValueFormatter { length, has_shortened: false };
    for (judged, fact) in results.iter().zip(&run.variant.experiment.facts) {
        let is_unjudged = run.variant.unjudged.contains(&judged.name);
        let row = fact_row(fact, judged, is_unjudged, &mut values);
        table.add_row(&row[..column_count]);
    }

    table::text(&table) + if values.has_shortened { " (--full shows the shortened values)\n" } else { "" }
}

/// A fact's cells, in the order of the table's headings.
fn fact_row(fact: &Fact, judged: &Judged, is_unjudged: bool, values: &mut ValueFormatter) -> [String; 6] {
    let is_in_ms = judged.kind == FactKind::Timing && fact.is.is_time();
    let unit = if is_in_ms { " ms" } else { "" };

    let name = printable(&judged.name, values.length);
    let kind = judged.kind.name().to_string();
    let value = match &judged.value {
        Some(value) => values.format(value) + unit,
        None => "–".to_string(),
    };
    // The expected value and the published figure of an unjudged fact belong to other knob values.
    if is_unjudged {
        return [name, kind, value, String::new(), "not judged".to_string(), String::new()];
    }

    let expected = match &judged.expected {
        Expected::Value(value) => values.format(value) + unit,
        unbounded @ Expected::Range { min: None, max: None } => unbounded.to_string(),
        range => format!("{range}{unit}"),
    };
    let holds = match judged.holds {
        Some(true) => "yes",
        Some(false) => "NO",
        None => "",
    };
    let published = judged
        .book
        .as_ref()
        .map_or_else(String::new, |figure| values.format(figure));
    [name, kind, value, expected, holds.to_string(), published]
}

/// A value as it is written in an experiment file.
fn literal(value: &Value, length: Length) -> String {
    let quoted = |text: &String| format!("\"{}\"", printable(&text.replace('\\', "\\\\").replace('"', "\\\""), length));
    match value {
        Value::Int(_) | Value::Bool(_) => value.to_string(),
        Value::Text(text) => quoted(text),
        Value::List(numbers) => list(numbers, i64::to_string, length),
        Value::Texts(texts) => list(texts, quoted, length),
    }
}

/// A list in brackets. A shortened one keeps its first three and last two items: `[0, 1, 2, …, 98, 99] (100 items)`.
fn list<T>(items: &[T], show: impl Fn(&T) -> String, length: Length) -> String {
    let join = |items: &[T]| items.iter().map(&show).collect::<Vec<_>>().join(", ");
    match items.len() {
        count if length == Length::Full || count <= ITEMS_MAX => format!("[{}]", join(items)),
        count => format!("[{}, …, {}] ({count} items)", join(&items[..3]), join(&items[count - 2..])),
    }
}

/// The text as one line. With a bounded length, a long one ends in `…`.
fn printable(text: &str, length: Length) -> String {
    let characters_max = if length == Length::Full { usize::MAX } else { CHARACTERS_MAX };
    let line: String = text.chars().take(characters_max).collect();
    let ellipsis = if line.len() < text.len() { "…" } else { "" };
    escape_controls(&line).replace('\n', "\\n") + ellipsis
}

/// The first index at which the list of a failed fact differs from the expected list. The table may have left that
/// item out.
fn first_difference(fact: &Judged) -> Option<String> {
    let items = |value: &Value| match value {
        Value::List(numbers) => Some(numbers.iter().copied().map(Value::Int).collect::<Vec<_>>()),
        Value::Texts(texts) => Some(texts.iter().cloned().map(Value::Text).collect()),
        _ => None,
    };

    if fact.holds != Some(false) {
        return None;
    }
    let Expected::Value(expected) = &fact.expected else { return None };
    let found = items(fact.value.as_ref()?)?;
    let expected = items(expected)?;

    let index = (0..found.len().max(expected.len())).find(|index| found.get(*index) != expected.get(*index))?;
    let item = |items: &[Value]| {
        items
            .get(index)
            .map_or_else(|| "nothing".to_string(), |item| literal(item, Length::Bounded))
    };
    Some(format!("{}: at index {index}, found {}, expected {}", fact.name, item(&found), item(&expected)))
}

/// The two values that the first false comparison in a failed fact's condition compares. For example,
/// `a == b and c < d` may give `in part 2, left is 5, right is 3`.
fn failed_comparison(condition: &Expr, fact: &Judged, measures: &Measures, length: Length) -> Option<String> {
    if fact.holds != Some(false) || !matches!(fact.value, Some(Value::Bool(false))) {
        return None;
    }

    let parts = condition.conjuncts();
    let (index, failed) = parts.iter().enumerate().find(|(_, part)| !part.holds(measures))?;
    let Expr::Binary(_, left, right) = failed else { return None };
    let part = if parts.len() > 1 { format!("in part {}, ", index + 1) } else { String::new() };
    let left = literal(&left.value(measures)?, length);
    let right = literal(&right.value(measures)?, length);
    Some(format!("{}: {part}left is {left}, right is {right}", printable(&fact.name, length)))
}

/// Whether a fact reads this topic's batches.
fn has_batch_fact(experiment: &Experiment, topic: &str) -> bool {
    experiment.facts.iter().any(|fact| match &fact.is {
        Expr::Batch(_, named) => named.as_deref().is_none_or(|named| named == topic),
        _ => false,
    })
}

/// A line for each distinct exception, with the ids of the sends that failed with it, in the order of first occurrence.
fn exceptions(measures: &Measures, length: Length) -> Vec<String> {
    let mut ids_by_exception: Vec<(String, Vec<i64>)> = Vec::new();
    // The index of each exception in `ids_by_exception`.
    let mut indexes: BTreeMap<String, usize> = BTreeMap::new();
    for id in (0..).take(measures.sends.len()) {
        let Some(exception) = measures.exception_of(id) else { continue };
        if let Some(&index) = indexes.get(&exception) {
            let (_, ids) = &mut ids_by_exception[index];
            ids.push(id);
        } else {
            indexes.insert(exception.clone(), ids_by_exception.len());
            ids_by_exception.push((exception, vec![id]));
        }
    }

    let line = |(exception, ids): &(String, Vec<i64>)| {
        format!("{}: {}", list(ids, i64::to_string, length), printable(exception, length))
    };
    ids_by_exception.iter().map(line).collect()
}

/// The last line: how many facts hold, what else has gone wrong, and the trace hash.
fn summary(run: &JudgedRun<'_>) -> String {
    let JudgedRun { variant, report, measures, .. } = run;
    let checked = report.facts.iter().filter(|fact| fact.holds.is_some()).count();
    let held = report.facts.iter().filter(|fact| fact.holds == Some(true)).count();
    let structural = report.facts.iter().filter(|fact| fact.kind == FactKind::Structural);
    let skipped = structural
        .filter(|fact| variant.unjudged.contains(&fact.name))
        .count();

    // A missed fault is one that the experiment declares, but that was never injected.
    let missed = variant.missed_faults(measures).len();
    let is_incomplete = run.verdict == RunVerdict::Incomplete;
    let facts = match run.ending {
        Ending::TimedOut(_) => "FAILED: cut off at the time limit, so no fact was checked".to_string(),
        Ending::Stopped if is_incomplete => "INCOMPLETE: stopped by --until, so no fact was checked".to_string(),
        Ending::Stopped => "stopped by --until, so no fact was checked".to_string(),
        _ if is_incomplete => "INCOMPLETE: no fact can hold without its faults".to_string(),
        // After a missed fault, a fact may hold for that reason alone, and counts as unchecked. So every checked fact
        // has failed.
        _ if missed > 0 && checked > 0 => format!("FAILED: {checked} of the structural facts did not hold"),
        _ if missed > 0 => "no fact was checked".to_string(),
        _ if report.facts.is_empty() => "this experiment has no facts to check".to_string(),
        _ if checked == 0 && skipped == 0 => "this experiment has only timing facts, which are not checked".to_string(),
        _ if checked == 0 => "NOT CHECKED: no structural fact is declared for these knob values".to_string(),
        _ if skipped == 0 => format!("{held} of {checked} structural facts hold"),
        _ => format!("{held} of {checked} structural facts hold, {skipped} not judged for these knob values"),
    };

    let mut parts = Vec::new();
    if !measures.failures.is_empty() {
        parts.push("FAILED: a program failed".to_string());
    }
    parts.push(facts);

    if run.ending == Ending::Ended && missed > 0 {
        parts.push(format!("{missed} of {} faults never began", variant.experiment.faults.len()));
    }
    if report.trace_hash != 0 {
        parts.push(format!("trace {}", trace_hash(report)));
    }

    format!("\n{}\n", parts.join("; "))
}
