//! Database statements as SQL in Java.

use super::java_text;
use crate::experiment::program::{DatabaseCall, Insert, Program, Row};

impl Program {
    pub(super) fn java_row(&self, row: &Row, depth: usize) -> String {
        self.java_insert(row.table, row.how, &java_text(&row.key, depth), &java_text(&row.value, depth))
    }

    pub(super) fn java_database_call(&self, call: &DatabaseCall, depth: usize) -> String {
        match call {
            DatabaseCall::Begin => "db.begin();".to_string(),
            DatabaseCall::Commit => "db.commit();".to_string(),
            DatabaseCall::Rollback => "db.rollback();".to_string(),
            DatabaseCall::Delete { table, key } => {
                format!("db.update(\"delete from {} where id = ?\", {});", self.table(*table), java_text(key, depth))
            }
            DatabaseCall::Select { table } => {
                format!("records = db.query(\"select id, what from {}\");", self.table(*table))
            }
            DatabaseCall::SaveOffset { table } => self.java_insert(
                *table,
                Insert::Upsert,
                "record.topic() + \"-\" + record.partition()",
                "record.offset() + 1",
            ),
        }
    }

    pub(super) fn java_seek_to_saved(&self, table: u32) -> String {
        let query = format!("db.queryLong(\"select what from {} where id = ?\", partition)", self.table(table));
        format!("for (var partition : partitions) {query}.ifPresent(offset -> consumer.seek(partition, offset));")
    }

    fn java_insert(&self, table: u32, how: Insert, key: &str, value: &str) -> String {
        let conflict = match how {
            Insert::Always => "",
            Insert::Once => " on conflict (id) do nothing",
            Insert::Upsert => " on conflict (id) do update set what = excluded.what",
        };
        format!("db.update(\"insert into {} (id, what) values (?, ?){conflict}\", {key}, {value});", self.table(table))
    }
}
