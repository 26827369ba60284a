//! The style of the command line's tables: space-separated columns, a rule below the headings, no trailing spaces.

use comfy_table::{ColumnConstraint, ContentArrangement, Table, Width};

pub(crate) fn new(headings: &[&str]) -> Table {
    // A preset has one character for each kind of border. Only those of the rule below the headings are set.
    let mut table = Table::new();
    table
        .load_preset("     ──            ")
        .set_content_arrangement(ContentArrangement::Dynamic)
        .set_header(headings);
    table
}

/// Wraps the text in these columns at `characters`.
pub(crate) fn wrap(table: &mut Table, columns: std::ops::RangeInclusive<usize>, characters: u16) {
    for index in columns {
        if let Some(column) = table.column_mut(index) {
            column.set_constraint(ColumnConstraint::UpperBoundary(Width::Fixed(characters)));
        }
    }
}

/// Renders the table without trailing spaces.
pub(crate) fn text(table: &Table) -> String {
    table.lines().map(|line| format!("{}\n", line.trim_end())).collect()
}
