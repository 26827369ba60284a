//! State outside Kafka: the records that each program has processed, and the programs' database.

use bytes::Bytes;
use serde::Serialize;

use crate::experiment::{DatabaseWrite, Lab, ProcessedRecord};
use crate::node::TopicPartition;
use crate::ordered::BTreeSet;

/// One program of the experiment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ApplicationView {
    pub name: String,
    /// In order, across restarts.
    pub processed: Vec<ProcessedView>,
    /// The writes of its open database transaction, which a crash discards.
    pub uncommitted_rows: Vec<RowView>,
}

/// A record that a program has processed with `handle`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct ProcessedView {
    pub partition: TopicPartition,
    pub offset: i64,
    /// Decoded as UTF-8, with invalid bytes replaced; likewise `value`.
    pub key: Option<String>,
    pub value: Option<String>,
    /// Microseconds since t = 0.
    pub us: u64,
    /// How often the program had restarted by then.
    pub restarts: u32,
    /// Whether this program had processed the same offset before.
    pub repeated: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct RowView {
    pub table: String,
    pub key: String,
    /// `None` for an uncommitted delete.
    pub value: Option<String>,
}

pub(super) fn applications(lab: &Lab) -> Vec<ApplicationView> {
    let (experiment, programs) = (lab.experiment(), lab.programs());
    let views = experiment.programs.iter().filter_map(|program| {
        let client = experiment.clients.iter().position(|client| client.name == program.client)?;
        Some(ApplicationView {
            name: program.client.clone(),
            processed: processed(programs.processed(client)),
            uncommitted_rows: uncommitted_rows(lab, client),
        })
    });
    views.collect()
}

pub(in crate::view) fn uncommitted_rows(lab: &Lab, client: usize) -> Vec<RowView> {
    let row = |DatabaseWrite { table, key, value, .. }| RowView { table, key, value };
    lab.programs().uncommitted_writes(client).iter().cloned().map(row).collect()
}

fn processed(records: &[ProcessedRecord]) -> Vec<ProcessedView> {
    let text = |bytes: &Bytes| String::from_utf8_lossy(bytes).into_owned();
    let mut seen = BTreeSet::new();
    let views = records.iter().map(|record| ProcessedView {
        partition: record.partition.clone(),
        offset: record.offset,
        key: record.key.as_ref().map(text),
        value: record.value.as_ref().map(text),
        us: record.at.0,
        restarts: record.run,
        repeated: !seen.insert((&record.partition, record.offset)),
    });
    views.collect()
}

pub(in crate::view) fn database(lab: &Lab) -> Vec<RowView> {
    let rows = lab.programs().measures().tables.iter().flat_map(|(table, rows)| {
        rows.iter().cloned().map(|(key, value)| RowView { table: table.clone(), key, value: Some(value) })
    });
    rows.collect()
}
