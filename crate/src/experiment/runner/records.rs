//! The records that a program has read, and those that it has processed with `handle`.

use std::sync::Arc;

use bytes::Bytes;

use super::Programs;
use super::running::State;
use crate::experiment::expression::Value;
use crate::experiment::program::{Template, record_words};
use crate::experiment::{Answer, Field};
use crate::node::{ConsumerRecord, Duration, Instant, TopicPartition};

/// A record that a program has processed.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct ProcessedRecord {
    /// The name after `handle as`, or `handled`.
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

/// The result of `handle` before the first record.
pub(super) fn no_records() -> Answer {
    vec![
        (Field::Count, Value::Int(0)),
        (Field::Offsets, Value::List(Vec::new())),
        (Field::Partitions, Value::List(Vec::new())),
        (Field::Values, Value::Texts(Vec::new())),
    ]
}

fn add_record(result: &mut Answer, record: &ConsumerRecord) {
    for field in result {
        match field {
            (Field::Count, Value::Int(count)) => *count += 1,
            (Field::Offsets, Value::List(offsets)) => offsets.push(record.offset),
            (Field::Partitions, Value::List(partitions)) => partitions.push(record.partition.partition.into()),
            (Field::Values, Value::Texts(values)) => {
                values.push(String::from_utf8_lossy(record.value.as_deref().unwrap_or(b"null")).into_owned());
            }
            _ => {}
        }
    }
}

impl Programs {
    /// Every record that a client's program has processed, in order, across restarts.
    pub fn processed(&self, client: usize) -> &[ProcessedRecord] {
        self.clients.get(client).map_or(&[], |running| &running.processed)
    }

    /// The records of the last poll, drain or select.
    pub(super) fn records(&self, client: usize) -> &[ConsumerRecord] {
        self.clients.get(client).map_or(&[], |running| &running.records)
    }

    pub(super) fn current_record(&self, client: usize) -> Option<&ConsumerRecord> {
        let running = self.clients.get(client)?;
        running.records.get(usize::try_from(*running.turns.get(running.for_each?)?).ok()?)
    }

    pub(super) fn set_records(&mut self, client: usize, records: Vec<ConsumerRecord>) {
        if let Some(running) = self.clients.get_mut(client) {
            running.records = Arc::default();
        }
        self.append_records(client, records);
    }

    pub(super) fn append_records(&mut self, client: usize, mut records: Vec<ConsumerRecord>) {
        for record in &mut records {
            let topic = &mut record.partition.topic;
            topic.truncate(self.suffix.strip(topic).len());
        }
        if let Some(running) = self.clients.get_mut(client) {
            Arc::make_mut(&mut running.records).append(&mut records);
        }
    }

    pub(super) fn handle(&mut self, now: Instant, client: usize, all: bool) -> State {
        let records =
            if all { self.records(client).to_vec() } else { Vec::from_iter(self.current_record(client).cloned()) };
        let at = self.since_begin(now);
        let (Some(list), Some(running)) = (self.kept_by(client), self.clients.get_mut(client)) else {
            return State::Ready;
        };
        let result = self.measures.kept.entry(list.clone()).or_insert_with(no_records);
        for record in records {
            add_record(result, &record);
            let ConsumerRecord { partition, offset, key, value, .. } = record;
            let processed =
                ProcessedRecord { list: list.clone(), partition, offset, key, value, at, run: running.restarts };
            Arc::make_mut(&mut running.processed).push(processed);
        }
        State::Ready
    }

    /// Fills a template with the current iteration, record and exception.
    pub(super) fn fill(&self, client: usize, template: &Template) -> String {
        let mut words = self.clients.get(client).map(|running| running.caught.clone()).unwrap_or_default();
        words.extend(self.current_record(client).into_iter().flat_map(record_words));
        template.fill(self.turn_of(client).unwrap_or(0), &words)
    }
}
