//! The records that a program has read, and those that it has processed with `handle`.

use std::sync::Arc;

use bytes::Bytes;

use super::Programs;
use super::running::State;
use crate::experiment::{ClientKind, Experiment};
use crate::node::{ConsumerRecord, Duration, Instant, TopicPartition};
use crate::script::expression::{Expr, Function, Texts, Value};
use crate::script::program::Template;
use crate::script::{Field, QueryKind, QueryResult};

/// How many processed records and printed lines a run without an end keeps.
const RECENT_MAX: usize = 100;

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
pub(super) fn no_records(experiment: &Experiment) -> QueryResult {
    let mut result = vec![
        (Field::Count, Value::Int(0)),
        (Field::Offsets, Value::List(Vec::new())),
        (Field::Partitions, Value::List(Vec::new())),
        (Field::Values, Value::Texts(Vec::new())),
    ];
    if experiment.clients.iter().any(|client| client.kind == ClientKind::ShareConsumer) {
        result.push((Field::DeliveryCounts, Value::List(Vec::new())));
    }
    result
}

fn add_record(result: &mut QueryResult, record: &ConsumerRecord, delivery_count: i16) {
    for field in result {
        match field {
            (Field::Count, Value::Int(count)) => *count += 1,
            (Field::Offsets, Value::List(offsets)) => offsets.push(record.offset),
            (Field::Partitions, Value::List(partitions)) => partitions.push(record.partition.partition.into()),
            (Field::DeliveryCounts, Value::List(counts)) => counts.push(delivery_count.into()),
            (Field::Values, Value::Texts(values)) => {
                values.push(String::from_utf8_lossy(record.value.as_deref().unwrap_or(b"null")).into_owned());
            }
            _ => {}
        }
    }
}

impl Programs {
    /// The records that a client's program has processed, in order, across restarts. After a `repeat forever` or a
    /// reader's control, only the newest, which include all those of the last event.
    pub fn processed(&self, client: usize) -> &[ProcessedRecord] {
        self.clients.get(client).map_or(&[], |running| &running.processed)
    }

    /// How many records a client's program has processed, including those that [`Programs::processed`] has dropped.
    pub fn processed_count(&self, client: usize) -> usize {
        self.clients.get(client).map_or(0, |running| running.processed_forgotten + running.processed.len())
    }

    /// Keeps the lists of a run without an end short, because every keyframe copies them. Counts stay exact.
    pub(crate) fn forget_old_records(&mut self) {
        let surplus = |len: usize| if len > 2 * RECENT_MAX { len - RECENT_MAX } else { 0 };
        for running in &mut self.clients {
            let old = surplus(running.processed.len());
            if old > 0 {
                running.processed = Arc::new(running.processed[old..].to_vec());
                running.processed_forgotten += old;
            }
        }
        let results = self.experiment.programs.iter().flat_map(|program| &program.kept);
        let mut mark_shortened = |list: Expr| {
            if !self.shortened.contains(&list) {
                self.shortened.push(list);
            }
        };
        for (name, _) in results.filter(|(_, asks)| *asks == QueryKind::Records) {
            for (field, value) in self.measures.kept.get_mut(name).into_iter().flatten() {
                let old = match value {
                    Value::List(items) => items.drain(..surplus(items.len())).len(),
                    Value::Texts(items) => items.drain(..surplus(items.len())).len(),
                    _ => 0,
                };
                if old > 0 {
                    mark_shortened(Expr::Kept(name.clone(), *field));
                }
            }
        }
        let old = surplus(self.printed_at.len());
        if old > 0 {
            self.printed_at.drain(..old);
            self.measures.printed.drain(..old);
            mark_shortened(Expr::Texts(Texts::Printed));
        }
    }

    /// Whether the expression needs items that [`Programs::forget_old_records`] has dropped.
    pub(crate) fn lacks_items_for(&self, expr: &Expr) -> bool {
        match expr {
            Expr::Call(Function::Last, list) if list.iter().all(|list| self.shortened.contains(list)) => false,
            _ => self.shortened.contains(expr) || expr.children().into_iter().any(|child| self.lacks_items_for(child)),
        }
    }

    /// The records of the last poll, drain or select.
    pub(super) fn records(&self, client: usize) -> &[ConsumerRecord] {
        self.clients.get(client).map_or(&[], |running| &running.records)
    }

    pub(super) fn current_record(&self, client: usize) -> Option<&ConsumerRecord> {
        let running = self.clients.get(client)?;
        running.records.get(running.record_index()?)
    }

    /// Of the current record, or 0 if no share consumer has polled it.
    pub(super) fn delivery_count(&self, client: usize) -> i16 {
        let count = self.clients.get(client).and_then(|running| running.delivery_counts.get(running.record_index()?));
        count.copied().unwrap_or(0)
    }

    /// The current record and its delivery count.
    pub(super) fn current_delivery(&self, client: usize) -> Option<(&ConsumerRecord, i16)> {
        self.current_record(client).map(|record| (record, self.delivery_count(client)))
    }

    pub(super) fn set_records(&mut self, client: usize, records: Vec<ConsumerRecord>) {
        if let Some(running) = self.clients.get_mut(client) {
            running.clear_records();
        }
        self.append_records(client, records);
    }

    pub(super) fn append_records(&mut self, client: usize, mut records: Vec<ConsumerRecord>) {
        for record in &mut records {
            let topic = &mut record.partition.topic;
            topic.truncate(self.suffix.strip(topic).len());
        }
        if let Some(running) = self.clients.get_mut(client) {
            // A single poll is replaced by the next. Only collected polls grow.
            if !running.records.is_empty() {
                self.usage.add_records(&records);
            }
            Arc::make_mut(&mut running.records).append(&mut records);
        }
    }

    pub(super) fn handle(&mut self, now: Instant, client: usize, all: bool) -> State {
        let records =
            if all { self.records(client).to_vec() } else { Vec::from_iter(self.current_record(client).cloned()) };
        let (Some(list), Some(running)) = (self.result_name(client), self.clients.get(client)) else {
            return State::Ready;
        };
        let busy = Duration(running.direct.processing_time.0.saturating_mul(records.len() as u64));
        let counts = if all { running.delivery_counts.clone() } else { vec![self.delivery_count(client)] };
        self.measures.kept.entry(list.clone()).or_insert_with(|| no_records(&self.experiment));
        for (index, record) in records.into_iter().enumerate() {
            self.add_processed(now, client, &list, record, counts.get(index).copied().unwrap_or(0));
        }
        if busy == Duration::ZERO { State::Ready } else { State::Waiting { until: now + busy } }
    }

    pub(super) fn add_processed(
        &mut self,
        now: Instant,
        client: usize,
        list: &str,
        record: ConsumerRecord,
        delivery_count: i16,
    ) {
        self.usage.add_records(std::slice::from_ref(&record));
        let at = self.since_begin(now);
        let (Some(result), Some(running)) = (self.measures.kept.get_mut(list), self.clients.get_mut(client)) else {
            return;
        };
        add_record(result, &record, delivery_count);
        let ConsumerRecord { partition, offset, key, value, .. } = record;
        let processed = ProcessedRecord { list: list.into(), partition, offset, key, value, at, run: running.restarts };
        Arc::make_mut(&mut running.processed).push(processed);
    }

    /// Fills a template with the current iteration, record and exception.
    pub(super) fn fill(&self, client: usize, template: &Template) -> String {
        let caught = self.clients.get(client).map_or(&[][..], |running| &running.caught);
        template.fill_with(self.turn_of(client).unwrap_or(0), caught, self.current_delivery(client))
    }
}
