//! Formats the values, lines and lists in the report of `steplog run`, and shortens the long ones.

use crate::basics::message::{Language, message};
use crate::presentation::commands::output::escape_controls;
use crate::protocol::node::Duration;
use crate::simulator::experiment::Report;
use crate::simulator::script::expression::Value;

/// The most lines of a shortened section.
const LINES_MAX: usize = 20;
/// A list with more items than this is shortened.
const ITEMS_MAX: usize = 12;
/// The most characters of a shortened line.
const CHARACTERS_MAX: usize = 200;

/// Whether long values, lines and lists are shortened. They are, unless `--full` is given.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Length {
    Shortened,
    Full,
}

/// Joins the lines, each with a line break. If there are too many, a note replaces those in the middle.
pub(super) fn join_lines(mut lines: Vec<String>, length: Length, language: Language) -> String {
    // The note takes a line itself, so a list that is only one line too long is not shortened.
    if length == Length::Shortened && lines.len() > LINES_MAX + 1 {
        const LAST_LINES: usize = 2;
        let hidden = LINES_MAX - LAST_LINES..lines.len() - LAST_LINES;
        let note = message!("report-more-lines", count = hidden.len()).text(language);
        lines.splice(hidden, [note]);
    }
    lines.iter().map(|line| format!("{line}\n")).collect()
}

/// A value as it is written in an experiment file.
pub(super) fn format_value(value: &Value, length: Length) -> String {
    let quoted =
        |text: &String| format!("\"{}\"", single_line(&text.replace('\\', "\\\\").replace('"', "\\\""), length));
    match value {
        Value::Int(_) | Value::Bool(_) => value.to_string(),
        Value::Text(text) => quoted(text),
        Value::List(numbers) => format_list(numbers, i64::to_string, length),
        Value::Texts(texts) => format_list(texts, quoted, length),
    }
}

/// A list in brackets. A shortened one keeps its first three and last two items: `[0, 1, 2, …, 98, 99] (100 items)`.
pub(super) fn format_list<T>(items: &[T], show: impl Fn(&T) -> String, length: Length) -> String {
    let join = |items: &[T]| items.iter().map(&show).collect::<Vec<_>>().join(", ");
    match items.len() {
        count if length == Length::Full || count <= ITEMS_MAX => format!("[{}]", join(items)),
        count => format!("[{}, …, {}] ({count} items)", join(&items[..3]), join(&items[count - 2..])),
    }
}

/// The text as one line, with its control characters escaped. A shortened line ends in `…`.
pub(super) fn single_line(text: &str, length: Length) -> String {
    let characters_max = if length == Length::Full { usize::MAX } else { CHARACTERS_MAX };
    let line: String = text.chars().take(characters_max).collect();
    let ellipsis = if line.len() < text.len() { "…" } else { "" };
    escape_controls(&line).replace('\n', "\\n") + ellipsis
}

/// A duration such as `1.500 s`.
pub(super) fn format_seconds(span: Duration) -> String {
    format!("{}.{:03} s", span.as_ms() / 1000, span.as_ms() % 1000)
}

/// The hash of the run's events as sixteen hexadecimal digits, because JSON's numbers are too small for it.
pub(super) fn format_trace_hash(report: &Report) -> String {
    format!("{:016x}", report.trace_hash)
}
