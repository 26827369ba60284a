//! The records that a program has processed, and the named result (count, offsets, values) in which facts see them.

use std::sync::Arc;

use bytes::Bytes;

use super::limits::surplus;
use crate::protocol::node::{ConsumerRecord, Duration, TopicPartition};
use crate::simulator::experiment::Experiment;
use crate::simulator::script::ClientKind;
use crate::simulator::script::expression::Value;
use crate::simulator::script::{ClusterField, QueryResult};

/// A record that a program has processed.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct ProcessedRecord {
    /// The name of the result that counts the record: `x` for the statement `handle as x`, and `handled` by default.
    pub list: String,
    pub partition: TopicPartition,
    pub offset: i64,
    pub key: Option<Bytes>,
    pub value: Option<Bytes>,
    /// Time since t = 0.
    pub at: Duration,
    /// How often the program had restarted by then.
    pub run: u32,
}

/// One program's records, in order, across restarts.
#[derive(Debug, Clone, Default)]
pub(super) struct Processed {
    recent: Arc<Vec<ProcessedRecord>>,
    /// How many have been dropped from the front.
    forgotten: usize,
}

impl Processed {
    pub(crate) fn recent(&self) -> &[ProcessedRecord] {
        &self.recent
    }

    pub(crate) fn count(&self) -> usize {
        self.forgotten + self.recent.len()
    }

    pub(crate) fn push(&mut self, record: ProcessedRecord) {
        Arc::make_mut(&mut self.recent).push(record);
    }

    pub(crate) fn forget_old(&mut self) {
        let old = surplus(self.recent.len());
        if old > 0 {
            self.recent = Arc::new(self.recent[old..].to_vec());
            self.forgotten += old;
        }
    }
}

/// The result of `handle` before the first record.
pub(super) fn no_records(experiment: &Experiment) -> QueryResult {
    let mut result = vec![
        (ClusterField::Count, Value::Int(0)),
        (ClusterField::Offsets, Value::List(Vec::new())),
        (ClusterField::Partitions, Value::List(Vec::new())),
        (ClusterField::Values, Value::Texts(Vec::new())),
    ];

    let has_share_consumer = experiment
        .clients
        .iter()
        .any(|client| client.kind == ClientKind::ShareConsumer);
    if has_share_consumer {
        result.push((ClusterField::DeliveryCounts, Value::List(Vec::new())));
    }
    result
}

/// Adds a record to each field of a result that [`no_records`] has created.
pub(super) fn add_record(result: &mut QueryResult, record: &ConsumerRecord, delivery_count: i16) {
    for field in result {
        match field {
            (ClusterField::Count, Value::Int(count)) => *count += 1,
            (ClusterField::Offsets, Value::List(offsets)) => offsets.push(record.offset),
            (ClusterField::Partitions, Value::List(partitions)) => partitions.push(record.partition.partition.into()),
            (ClusterField::DeliveryCounts, Value::List(counts)) => counts.push(delivery_count.into()),
            (ClusterField::Values, Value::Texts(values)) => {
                values.push(String::from_utf8_lossy(record.value.as_deref().unwrap_or(b"null")).into_owned());
            }
            _ => {}
        }
    }
}
