//! The two table layouts of Kafka's tools.

use std::fmt::Display;

pub fn join<T: Display>(items: impl IntoIterator<Item = T>, separator: &str) -> String {
    items
        .into_iter()
        .map(|item| item.to_string())
        .collect::<Vec<_>>()
        .join(separator)
}

/// Builds a row from values of any type.
macro_rules! row {
    ($($cell:expr),* $(,)?) => { vec![$($cell.to_string()),*] };
}
pub(super) use row;

/// How wide a column is.
#[derive(Debug, Clone, Copy)]
pub enum Width {
    /// Longer cells push the rest of their row to the right.
    Fixed(usize),
    /// The column is as wide as its widest cell, and at least this wide.
    AtLeast(usize),
}

/// The length as Java counts it.
fn length(text: &str) -> usize {
    text.encode_utf16().count()
}

fn pad(text: &str, width: usize) -> String {
    format!("{text}{}", " ".repeat(width.saturating_sub(length(text))))
}

fn widest(rows: &[Vec<String>], column: usize) -> usize {
    rows.iter()
        .filter_map(|row| row.get(column))
        .map(|cell| length(cell))
        .max()
        .unwrap_or(0)
}

/// Columns separated by a space, as kafka-consumer-groups prints them. The last line has no terminator.
pub fn spaced(columns: &[(&str, Width)], rows: &[Vec<String>]) -> String {
    let widths = columns.iter().enumerate().map(|(column, (_, width))| match *width {
        Width::Fixed(width) => width,
        Width::AtLeast(width) => width.max(widest(rows, column)),
    });
    let widths: Vec<usize> = widths.collect();

    let line = |row: &Vec<String>| join(row.iter().zip(&widths).map(|(cell, width)| pad(cell, *width)), " ");
    let header = columns.iter().map(|(header, _)| (*header).to_owned()).collect();
    join([&header].into_iter().chain(rows).map(line), "\n")
}

/// Padded cells that each end in a tab (ToolsUtils.prettyPrintTable). The last line has no terminator.
pub fn tabbed(headers: &[&str], mut rows: Vec<Vec<String>>) -> String {
    rows.insert(0, headers.iter().map(|header| (*header).to_owned()).collect());
    let widths: Vec<usize> = (0..headers.len()).map(|column| widest(&rows, column)).collect();

    let line = |row: &Vec<String>| join(row.iter().zip(&widths).map(|(cell, width)| pad(cell, *width) + "\t"), "");
    join(rows.iter().map(line), "\n")
}
