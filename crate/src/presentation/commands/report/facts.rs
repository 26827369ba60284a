//! Formats the facts in the text report of `steplog run`. A fact is a value that the run measures, such as the number
//! of lost records, together with its expected value. The report has a table of all facts, and then says where each
//! failed one differs.

use super::diagnostics::FinishedRun;
use super::format::{Length, format_value, single_line};
use crate::presentation::commands::table;
use crate::simulator::experiment::{Expected, Fact, FactKind, Judged as FactResult};
use crate::simulator::script::Measures;
use crate::simulator::script::expression::{Expr, Value};

/// A longer value continues in the next line of its cell.
const CELL_WIDTH: u16 = 48;

/// Each fact as the experiment declares it, with its result in this run.
fn facts_with_results<'a>(run: &'a FinishedRun<'_>) -> impl Iterator<Item = (&'a Fact, &'a FactResult)> {
    run.variant.experiment.facts.iter().zip(&run.report.facts)
}

pub(super) fn fact_table(run: &FinishedRun<'_>, length: Length) -> String {
    let results = &run.report.facts;
    // The last column has the figure that a book has published for the fact. It is shown only if some fact has one.
    let headings = ["fact", "kind", "value", "expected", "holds", "published"];
    let has_published_figure = results.iter().any(|result| result.book.is_some());
    let column_count = if has_published_figure { headings.len() } else { headings.len() - 1 };
    let mut table = table::new(&headings[..column_count]);
    let value_column = 2;
    table::wrap(&mut table, value_column..=column_count - 1, CELL_WIDTH);

    let mut formatter = ValueFormatter { length, has_shortened: false };
    for (fact, result) in facts_with_results(run) {
        let is_unjudged = run.variant.unjudged.contains(&result.name);
        let row = fact_row(fact, result, is_unjudged, &mut formatter);
        table.add_row(&row[..column_count]);
    }

    table::text(&table) + if formatter.has_shortened { " (--full shows the shortened values)\n" } else { "" }
}

/// A fact's cells, in the order of the table's headings. `is_unjudged` says that the fact's expected value was recorded
/// for other `--knob` options than this run has, so only the measured value is shown.
fn fact_row(fact: &Fact, result: &FactResult, is_unjudged: bool, formatter: &mut ValueFormatter) -> [String; 6] {
    let expression = &fact.is;
    let is_in_ms = result.kind == FactKind::Timing && expression.is_time();
    let unit = if is_in_ms { " ms" } else { "" };

    let name = single_line(&result.name, formatter.length);
    let kind = result.kind.name().to_string();
    let value = match &result.value {
        Some(value) => formatter.format(value) + unit,
        None => "–".to_string(),
    };
    if is_unjudged {
        return [name, kind, value, String::new(), "not judged".to_string(), String::new()];
    }

    let expected = match &result.expected {
        Expected::Value(value) => formatter.format(value) + unit,
        unbounded @ Expected::Range { min: None, max: None } => unbounded.to_string(),
        range => format!("{range}{unit}"),
    };
    let holds = match result.holds {
        Some(true) => "yes",
        Some(false) => "NO",
        None => "",
    };
    let published = result
        .book
        .as_ref()
        .map_or_else(String::new, |figure| formatter.format(figure));
    [name, kind, value, expected, holds.to_string(), published]
}

/// Formats values, and remembers whether it has shortened any of them.
struct ValueFormatter {
    length: Length,
    has_shortened: bool,
}

impl ValueFormatter {
    fn format(&mut self, value: &Value) -> String {
        let text = format_value(value, self.length);
        self.has_shortened |= text != format_value(value, Length::Full);
        text
    }
}

/// A line for each failed list or condition, which says where it differs from the expected one.
pub(super) fn differences(run: &FinishedRun<'_>, length: Length) -> Vec<String> {
    facts_with_results(run)
        .filter_map(|(fact, result)| {
            first_difference(result).or_else(|| failed_comparison(fact, result, run.measures, length))
        })
        .collect()
}

/// The first index at which the list of a failed fact differs from the expected list. The table may have left that
/// item out.
fn first_difference(result: &FactResult) -> Option<String> {
    let items = |value: &Value| match value {
        Value::List(numbers) => Some(numbers.iter().copied().map(Value::Int).collect::<Vec<_>>()),
        Value::Texts(texts) => Some(texts.iter().cloned().map(Value::Text).collect()),
        _ => None,
    };

    if result.holds != Some(false) {
        return None;
    }
    let Expected::Value(expected) = &result.expected else { return None };
    let found = items(result.value.as_ref()?)?;
    let expected = items(expected)?;

    let index = (0..found.len().max(expected.len())).find(|index| found.get(*index) != expected.get(*index))?;
    let item = |items: &[Value]| {
        items
            .get(index)
            .map_or_else(|| "nothing".to_string(), |item| format_value(item, Length::Shortened))
    };
    Some(format!("{}: at index {index}, found {}, expected {}", result.name, item(&found), item(&expected)))
}

/// The two values that the first false comparison in a failed fact's condition compares. For example,
/// `a == b and c < d` may give `in part 2, left is 5, right is 3`.
fn failed_comparison(fact: &Fact, result: &FactResult, measures: &Measures, length: Length) -> Option<String> {
    if result.holds != Some(false) || !matches!(result.value, Some(Value::Bool(false))) {
        return None;
    }

    let condition = &fact.is;
    let parts = condition.conjuncts();
    let (index, failed) = parts.iter().enumerate().find(|(_, part)| !part.holds(measures))?;
    let Expr::Binary(_, left, right) = failed else { return None };
    let part = if parts.len() > 1 { format!("in part {}, ", index + 1) } else { String::new() };
    let left = format_value(&left.value(measures)?, length);
    let right = format_value(&right.value(measures)?, length);
    Some(format!("{}: {part}left is {left}, right is {right}", single_line(&result.name, length)))
}
