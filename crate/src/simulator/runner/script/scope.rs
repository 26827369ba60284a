//! What a script's templates and conditions can refer to: its loops, the records that it has read, and the last
//! exception that it caught.

use std::sync::Arc;

use super::Source;
use super::cursor::Cursor;
use crate::protocol::node::{ConsumerRecord, Duration, Reply};
use crate::simulator::runner::context::Context;
use crate::simulator::script::expression::Expr;
use crate::simulator::script::program::{StatementKind, Template};

/// The values of a template's placeholders, by name.
pub(super) type Words = Vec<(&'static str, String)>;

#[derive(Debug, Clone, Default)]
pub(super) struct Scope {
    pub cursor: Cursor,
    /// What the last poll, drain or select returned, without the run's suffix.
    records: Arc<Vec<ConsumerRecord>>,
    /// The delivery count of each of `records` if a share consumer has polled them, and otherwise empty.
    delivery_counts: Vec<i16>,
    /// The placeholders of the last exception that was caught.
    caught: Words,
}

impl Scope {
    pub(crate) fn fill(&self, template: &Template) -> String {
        template.fill_with(self.cursor.location().iteration, &self.caught, self.current_delivery())
    }

    pub(crate) fn holds(&self, condition: &Expr, cx: &Context<'_>) -> bool {
        cx.recorder.holds(condition, self.current_delivery())
    }

    /// Whether the current statement is a `wait until` whose condition holds.
    pub(crate) fn is_wait_over(&self, source: &Source, cx: &Context<'_>) -> bool {
        matches!(self.cursor.statement(source), Some(StatementKind::WaitUntil(condition)) if self.holds(condition, cx))
    }

    /// Runs the head of a block, which enters the block or skips it.
    pub(crate) fn enter_block(&mut self, head: &StatementKind, cx: &Context<'_>) {
        let enters = match head {
            StatementKind::ForEachRecord { .. } => !self.records.is_empty(),
            // Its condition ends the loop, so it is entered while that is false.
            StatementKind::RepeatUntil { .. } => head.condition().is_some_and(|until| !self.holds(until, cx)),
            // Only an exception enters it.
            StatementKind::Catch { .. } => false,
            _ => head.condition().is_none_or(|condition| self.holds(condition, cx)),
        };

        if enters { self.cursor.enter_block(head) } else { self.cursor.skip_block(head) }
    }

    /// Runs the end of the block that starts at `head`, and returns the pause before the next statement.
    pub(crate) fn end_block(&mut self, source: &Source, head: usize, cx: &Context<'_>) -> Duration {
        let head_statement = source.steps.get(head).map(|step| &step.what);
        if let Some(StatementKind::If { .. } | StatementKind::Else { .. }) = head_statement {
            self.cursor.skip_other_branches(source, head);
            return Duration::ZERO;
        }

        let Some(iteration) = self.cursor.iteration() else { return Duration::ZERO };
        let (repeats, pause) = match head_statement {
            Some(StatementKind::Repeat { times, every, .. }) => (iteration + 1 < *times, *every),
            Some(StatementKind::RepeatUntil { condition, every, .. }) => (!self.holds(condition, cx), *every),
            Some(StatementKind::ForEachRecord { .. }) => (iteration + 1 < self.records.len() as u64, Duration::ZERO),
            _ => return Duration::ZERO,
        };

        if repeats {
            self.cursor.repeat_loop(head);
            pause
        } else {
            self.cursor.leave_loop(source);
            Duration::ZERO
        }
    }

    /// Continues in the innermost `catch`. Returns false if there is none.
    pub(crate) fn catch(&mut self, source: &Source, exception: Words) -> bool {
        let Some(body) = source.catch_body(self.cursor.location().step) else { return false };
        self.cursor.jump(source, body);
        self.caught = exception;
        true
    }

    pub(crate) fn records(&self) -> &[ConsumerRecord] {
        &self.records
    }

    /// A record and its delivery count, which is 0 unless a share consumer has polled it.
    pub(crate) fn delivery(&self, index: usize) -> Option<(&ConsumerRecord, i16)> {
        Some((self.records.get(index)?, self.delivery_counts.get(index).copied().unwrap_or(0)))
    }

    pub(crate) fn current_delivery(&self) -> Option<(&ConsumerRecord, i16)> {
        self.delivery(self.cursor.record_index()?)
    }

    pub(crate) fn current_record(&self) -> Option<&ConsumerRecord> {
        self.current_delivery().map(|(record, _)| record)
    }

    pub(crate) fn clear_records(&mut self) {
        self.records = Arc::default();
        self.delivery_counts.clear();
    }

    pub(crate) fn set_records(&mut self, records: Vec<ConsumerRecord>, cx: &mut Context<'_>) {
        self.clear_records();
        self.append_records(records, cx);
    }

    /// If the reply is a poll's, measures its records and appends them.
    pub(crate) fn add_polled(&mut self, reply: &Reply, cx: &mut Context<'_>) {
        let (Reply::Polled { records, .. } | Reply::Acquired { records, .. }) = reply else { return };
        if let Reply::Acquired { delivery_counts, .. } = reply {
            self.delivery_counts.extend(delivery_counts);
        }
        cx.recorder.add_polled(records, cx.suffix);
        self.append_records(records.to_vec(), cx);
    }

    fn append_records(&mut self, mut records: Vec<ConsumerRecord>, cx: &mut Context<'_>) {
        for record in &mut records {
            // Remove the run's suffix from the topic's name.
            let topic = &mut record.partition.topic;
            topic.truncate(cx.suffix.strip(topic).len());

            // The records of a single poll are replaced by the next poll's, so they do not count towards the memory
            // limit. Records that `poll until` appends to earlier ones do count.
            if !self.records.is_empty() {
                cx.recorder.add_bytes_of(record);
            }
        }
        Arc::make_mut(&mut self.records).append(&mut records);
    }
}
