//! The released `Viewer::state`: the state of groups, transactions and applications at a viewer's current position.

use bytes::Bytes;
use serde::Serialize;

use super::viewer::Viewer;
use crate::history::state::{
    GroupView, MarkerView, RowView, TransactionView, batches_from, database, groups, marker, segments, transactions,
    uncommitted_rows,
};
use crate::lab::Lab;
use crate::node::TopicPartition;
use crate::ordered::BTreeSet;
use crate::record::Batch;
use crate::runner::ProcessedRecord;

/// See [`Viewer::state`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct StateView {
    pub groups: Vec<GroupView>,
    pub transactions: Vec<TransactionView>,
    /// The log of each of the story's partitions. `None` without a leader, or before the first transactional write.
    pub logs: Vec<Option<TransactionalLogView>>,
    /// The state of each of the experiment's programs.
    pub applications: Vec<ApplicationView>,
    /// The committed rows of the programs' database, by table.
    pub database: Vec<RowView>,
}

/// The transactions in the log of a partition's leader.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct TransactionalLogView {
    /// The first offset that a `read_committed` consumer cannot read.
    pub last_stable_offset: i64,
    pub markers: Vec<MarkerView>,
    /// The offsets of aborted records.
    pub aborted: Vec<i64>,
    /// The offsets of records whose transaction has no marker yet.
    pub open: Vec<i64>,
}

/// One program of the experiment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ApplicationView {
    pub name: String,
    /// The records that it has processed, in order, across restarts.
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
    /// The key and the value are decoded as UTF-8, with invalid bytes replaced.
    pub key: Option<String>,
    pub value: Option<String>,
    /// Microseconds since t = 0.
    pub us: u64,
    /// How often the program had restarted by then.
    pub restarts: u32,
    /// Whether this program had processed the same offset before.
    pub repeated: bool,
}

impl Viewer {
    /// Groups, transactions and application state at the position.
    pub fn state(&self) -> StateView {
        StateView {
            groups: groups(self.lab()),
            transactions: transactions(self.lab()),
            logs: (0..self.story().partitions.len())
                .map(|partition| transactional_log(self, partition))
                .collect(),
            applications: applications(self.lab()),
            database: database(self.lab()),
        }
    }
}

/// The transactions in the leader's log. `partition` is an index into the story's partitions.
fn transactional_log(viewer: &Viewer, partition: usize) -> Option<TransactionalLogView> {
    let shown = viewer.story().partitions.get(partition)?;
    let (_, leader) = viewer.leader(partition)?;
    let server = viewer.lab().world().machine(leader)?.as_server()?;
    let segments = segments(server, &shown.topic, shown.partition);
    let batches: Vec<_> = batches_from(&segments, 0).filter(Batch::is_transactional).collect();
    if batches.is_empty() {
        return None;
    }

    let markers: Vec<_> = batches.iter().filter_map(marker).collect();
    let mut aborted = Vec::new();
    let mut open = Vec::new();
    // The producer's next marker decides the outcome of a batch.
    for batch in batches.iter().filter(|batch| !batch.is_control_batch()) {
        let offsets = batch.base_offset()..batch.next_offset();
        let later = &markers[markers.partition_point(|marker| marker.offset < offsets.end)..];
        match later.iter().find(|marker| marker.producer_id == batch.producer_id()) {
            Some(marker) if marker.committed => {}
            Some(_) => aborted.extend(offsets),
            None => open.extend(offsets),
        }
    }

    let last_stable_offset = server
        .partition_transactions(&shown.topic, shown.partition)?
        .last_stable_offset;
    Some(TransactionalLogView { last_stable_offset, markers, aborted, open })
}

fn applications(lab: &Lab) -> Vec<ApplicationView> {
    let experiment = lab.experiment();
    let programs = lab.programs();
    let views = experiment.programs.iter().filter_map(|program| {
        let client = experiment
            .clients
            .iter()
            .position(|client| client.name == program.client)?;
        Some(ApplicationView {
            name: program.client.clone(),
            processed: processed(programs.processed(client)),
            uncommitted_rows: uncommitted_rows(lab, client),
        })
    });
    views.collect()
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
