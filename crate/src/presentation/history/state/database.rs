//! The rows of the simulated database, in which an experiment's programs can store their results.

use serde::Serialize;

use crate::lab::simulation::Lab;
use crate::simulator::runner::DatabaseWrite;

/// One row of a table, or one uncommitted write to it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct RowView {
    pub table: String,
    pub key: String,
    /// The row's value, or `None` for an uncommitted delete.
    pub value: Option<String>,
}

/// The writes of the client's open database transaction.
pub(crate) fn uncommitted_rows(lab: &Lab, client: usize) -> Vec<RowView> {
    let row = |DatabaseWrite { table, key, value, .. }| RowView { table, key, value };
    lab.programs()
        .uncommitted_writes(client)
        .iter()
        .cloned()
        .map(row)
        .collect()
}

/// The committed rows of all tables.
pub(crate) fn committed_rows(lab: &Lab) -> Vec<RowView> {
    let rows = lab.programs().measures().tables.iter().flat_map(|(table, rows)| {
        rows.iter()
            .cloned()
            .map(|(key, value)| RowView { table: table.clone(), key, value: Some(value) })
    });
    rows.collect()
}
