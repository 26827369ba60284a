//! The two table layouts of Kafka's tools.

use std::fmt::Display;

pub(crate) fn join<T: Display>(items: impl IntoIterator<Item = T>, separator: &str) -> String {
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
pub(crate) enum Width {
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
pub(crate) fn spaced(columns: &[(&str, Width)], rows: &[Vec<String>]) -> String {
    let widths = columns.iter().enumerate().map(|(column, (_, width))| match *width {
        Width::Fixed(width) => width,
        Width::AtLeast(width) => width.max(widest(rows, column)),
    });
    let widths: Vec<usize> = widths.collect();

    let line = |row: &Vec<String>| join(row.iter().zip(&widths).map(|(cell, width)| pad(cell, *width)), " ");
    let header = columns.iter().map(|(header, _)| (*header).to_owned()).collect();
    join([&header].into_iter().chain(rows).map(line), "\n")
}

/// A column that a table may leave out.
pub(crate) struct Column {
    header: &'static str,
    width: Width,
    is_shown: bool,
}

impl Column {
    pub(crate) fn new(header: &'static str, width: Width) -> Column {
        Column { header, width, is_shown: true }
    }

    pub(crate) fn shown_if(self, is_shown: bool) -> Column {
        Column { is_shown, ..self }
    }
}

/// An empty line, and then the [`spaced`] layout of the columns that are shown. Each row has a cell for every column.
pub(crate) fn table_of_shown_columns(columns: &[Column], mut rows: Vec<Vec<String>>) -> String {
    for row in &mut rows {
        let cells = std::mem::take(row).into_iter().zip(columns);
        *row = cells
            .filter(|(_, column)| column.is_shown)
            .map(|(cell, _)| cell)
            .collect();
    }

    let shown: Vec<_> = columns
        .iter()
        .filter(|column| column.is_shown)
        .map(|column| (column.header, column.width))
        .collect();
    format!("\n{}", spaced(&shown, &rows))
}

/// Padded cells that each end in a tab (ToolsUtils.prettyPrintTable). The last line has no terminator.
pub(crate) fn tabbed(headers: &[&str], mut rows: Vec<Vec<String>>) -> String {
    rows.insert(0, headers.iter().map(|header| (*header).to_owned()).collect());
    let widths: Vec<usize> = (0..headers.len()).map(|column| widest(&rows, column)).collect();

    let line = |row: &Vec<String>| join(row.iter().zip(&widths).map(|(cell, width)| pad(cell, *width) + "\t"), "");
    join(rows.iter().map(line), "\n")
}
