//! The database that all programs share. Committed rows are in [`crate::script::Measures::tables`].

use super::Programs;
use super::limits::ITEM_BYTES;
use super::running::State;
use crate::node::{ConsumerRecord, Exception, TopicPartition};
use crate::script::program::{DatabaseCall, Insert, Row};

/// One change to a table.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct DatabaseWrite {
    pub table: String,
    pub key: String,
    /// `None` deletes the key.
    pub value: Option<String>,
    pub on_conflict: Insert,
}

impl Programs {
    /// The writes of a program's open database transaction.
    pub fn uncommitted_writes(&self, client: usize) -> &[DatabaseWrite] {
        self.clients.get(client).and_then(|running| running.uncommitted_writes.as_deref()).unwrap_or_default()
    }

    pub(super) fn insert_row(&mut self, client: usize, row: &Row) -> State {
        self.write(client, row.table, self.fill(client, &row.key), Some(self.fill(client, &row.value)), row.how);
        State::Ready
    }

    pub(super) fn database_call(&mut self, client: usize, call: &DatabaseCall) -> State {
        let Some(running) = self.clients.get_mut(client) else { return State::Ended };
        let error = |message: &str| Exception::new("SQLException", message.to_string());
        match call {
            DatabaseCall::Begin if running.uncommitted_writes.is_some() => {
                return self.throw(client, error("A transaction is already open. Use db.commit or db.rollback first."));
            }
            DatabaseCall::Begin => running.uncommitted_writes = Some(Vec::new()),
            DatabaseCall::Commit => match running.uncommitted_writes.take() {
                Some(writes) => writes.into_iter().for_each(|write| self.apply(write)),
                None => return self.throw(client, error("No transaction is open. Use db.begin first.")),
            },
            DatabaseCall::Rollback => running.uncommitted_writes = None,
            DatabaseCall::Delete { table, key } => {
                self.write(client, *table, self.fill(client, key), None, Insert::Upsert)
            }
            DatabaseCall::Select { table } => self.set_records(client, self.select(client, *table)),
            DatabaseCall::SaveOffset { table } => {
                if let Some(record) = self.current_record(client) {
                    let next = record.offset.saturating_add(1).to_string();
                    self.write(client, *table, self.offset_key(&record.partition), Some(next), Insert::Upsert);
                }
            }
        }
        State::Ready
    }

    /// The offset that `db.save_offset` stored for a partition.
    pub(super) fn saved_offset(&self, client: usize, table: u32, partition: &TopicPartition) -> Option<i64> {
        let key = self.offset_key(partition);
        self.measures.tables.get(self.table_name(client, table))?.iter().find(|row| row.0 == key)?.1.parse().ok()
    }

    fn offset_key(&self, partition: &TopicPartition) -> String {
        format!("{}-{}", self.suffix.strip(&partition.topic), partition.partition)
    }

    fn table_name(&self, client: usize, table: u32) -> &str {
        self.program_of(client).map_or("", |program| program.table(table))
    }

    /// A table's rows as records, with the row number as the offset.
    fn select(&self, client: usize, table: u32) -> Vec<ConsumerRecord> {
        let table = self.table_name(client, table);
        let record = |(offset, (key, value)): (i64, &(String, String))| ConsumerRecord {
            partition: TopicPartition { topic: table.to_string(), partition: 0 },
            offset,
            timestamp: -1,
            leader_epoch: -1,
            key: Some(key.clone().into()),
            value: Some(value.clone().into()),
            headers: Vec::new(),
        };
        (0..).zip(self.measures.tables.get(table).into_iter().flatten()).map(record).collect()
    }

    fn write(&mut self, client: usize, table: u32, key: String, value: Option<String>, on_conflict: Insert) {
        self.usage.add_bytes(ITEM_BYTES + key.len() + value.as_ref().map_or(0, String::len));
        let write = DatabaseWrite { table: self.table_name(client, table).to_string(), key, value, on_conflict };
        match self.clients.get_mut(client).and_then(|running| running.uncommitted_writes.as_mut()) {
            Some(writes) => writes.push(write),
            None => self.apply(write),
        }
    }

    fn apply(&mut self, DatabaseWrite { table, key, value, on_conflict }: DatabaseWrite) {
        let rows = self.measures.tables.entry(table).or_default();
        let Some(value) = value else { return rows.retain(|row| row.0 != key) };
        let existing = if on_conflict == Insert::Always { None } else { rows.iter_mut().find(|row| row.0 == key) };
        match existing {
            Some(row) if on_conflict == Insert::Upsert => row.1 = value,
            Some(_) => {}
            None => rows.push((key, value)),
        }
    }
}
