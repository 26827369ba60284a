//! The database that all programs share. Committed rows are in [`crate::simulator::script::Measures::tables`].

use super::limits::ITEM_BYTES;
use super::recorder::Recorder;
use crate::basics::message::{Message, message};
use crate::simulator::script::program::Insert;

/// One change to a table.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct DatabaseWrite {
    pub table: String,
    pub key: String,
    /// The row's new value. `None` deletes the key.
    pub value: Option<String>,
    pub on_conflict: Insert,
}

/// A process's connection. Dropping it rolls its transaction back.
#[derive(Debug, Clone, Default)]
pub(super) struct Connection {
    transaction: Option<Vec<DatabaseWrite>>,
}

impl Connection {
    pub(crate) fn uncommitted_writes(&self) -> &[DatabaseWrite] {
        self.transaction.as_deref().unwrap_or_default()
    }
}

/// The database, through one connection.
pub(super) struct Database<'a> {
    connection: &'a mut Connection,
    recorder: &'a mut Recorder,
}

impl<'a> Database<'a> {
    pub(crate) fn new(connection: &'a mut Connection, recorder: &'a mut Recorder) -> Database<'a> {
        Database { connection, recorder }
    }

    pub(crate) fn begin(&mut self) -> Result<(), Message> {
        if self.connection.transaction.is_some() {
            return Err(message!("runner-transaction-open"));
        }

        self.connection.transaction = Some(Vec::new());
        Ok(())
    }

    pub(crate) fn commit(&mut self) -> Result<(), Message> {
        let Some(writes) = self.connection.transaction.take() else {
            return Err(message!("runner-no-transaction"));
        };

        for write in writes {
            self.apply(write);
        }

        Ok(())
    }

    pub(crate) fn rollback(&mut self) {
        self.connection.transaction = None;
    }

    pub(crate) fn has_uncommitted_writes(&self) -> bool {
        !self.connection.uncommitted_writes().is_empty()
    }

    /// The keys and values that this connection sees: the committed ones, with the writes of its open transaction.
    pub(crate) fn visible_rows(&self, table: &str) -> Vec<(String, String)> {
        let mut rows = self.rows(table).to_vec();
        for write in self.connection.uncommitted_writes() {
            if write.table == table {
                write.clone().apply_to(&mut rows);
            }
        }
        rows
    }

    /// The committed keys and values.
    pub(crate) fn rows(&self, table: &str) -> &[(String, String)] {
        self.recorder.measures().tables.get(table).map_or(&[], Vec::as_slice)
    }

    /// Writes a row, in the open transaction if there is one. A `value` of `None` deletes the key.
    pub(crate) fn write(&mut self, table: &str, key: String, value: Option<String>, on_conflict: Insert) {
        self.recorder
            .add_bytes(ITEM_BYTES + key.len() + value.as_ref().map_or(0, String::len));
        let write = DatabaseWrite { table: table.to_string(), key, value, on_conflict };
        match &mut self.connection.transaction {
            Some(writes) => writes.push(write),
            None => self.apply(write),
        }
    }

    fn apply(&mut self, write: DatabaseWrite) {
        let rows = self.recorder.table_mut(write.table.clone());
        write.apply_to(rows);
    }
}

impl DatabaseWrite {
    fn apply_to(self, rows: &mut Vec<(String, String)>) {
        let DatabaseWrite { key, value, on_conflict, .. } = self;
        let Some(value) = value else {
            rows.retain(|(row_key, _)| *row_key != key);
            return;
        };

        // `Insert::Always` adds a row even if its key exists, so it does not look for one.
        let existing = match on_conflict {
            Insert::Always => None,
            _ => rows.iter_mut().find(|(row_key, _)| *row_key == key),
        };
        match existing {
            Some((_, old_value)) if on_conflict == Insert::Upsert => *old_value = value,
            Some(_) => {}
            None => rows.push((key, value)),
        }
    }
}
