//! Parses `for each record:` and the toy database's statements, such as `db.insert(orders, {key}, {value})`.

use super::{Parser, expect, index_of};
use crate::basics::message::message;
use crate::simulator::script::program::{DatabaseCall, Insert, Row, StatementKind, Template};
use crate::simulator::script::syntax::{Cursor, ParseError, is_identifier, is_word};

const INSERTS: [(&str, Insert); 3] =
    [("insert", Insert::Always), ("insert_once", Insert::Once), ("upsert", Insert::Upsert)];

const OTHER_METHODS: [&str; 6] = ["delete", "select", "save_offset", "begin", "commit", "rollback"];

impl Parser<'_> {
    pub(super) fn for_each_record(&mut self, cursor: &mut Cursor<'_>) -> Result<StatementKind, ParseError> {
        if !(cursor.take_word("each") && cursor.take_word("record")) {
            return Err(cursor.parse_error(message!("syntax-expected-token", token = "for each record:")));
        }
        expect(cursor, ":")?;
        Ok(StatementKind::ForEachRecord { end: 0 })
    }

    pub(super) fn is_for_each_record(&self) -> bool {
        self.is_inside(|head| matches!(head, StatementKind::ForEachRecord { .. }))
    }

    pub(super) fn require_record(&self, cursor: &Cursor<'_>, place: usize, word: &str) -> Result<(), ParseError> {
        if self.is_for_each_record() {
            return Ok(());
        }
        Err(cursor.parse_error_at(place, message!("program-needs-record", word)))
    }

    pub(super) fn database(&mut self, cursor: &mut Cursor<'_>) -> Result<StatementKind, ParseError> {
        expect(cursor, ".")?;
        let place = cursor.place();
        let what = match cursor.run(is_word) {
            "begin" => return Ok(StatementKind::Database(DatabaseCall::Begin)),
            "commit" => return Ok(StatementKind::Database(DatabaseCall::Commit)),
            "rollback" => return Ok(StatementKind::Database(DatabaseCall::Rollback)),
            "select" => StatementKind::Database(DatabaseCall::Select { table: self.table(cursor)? }),
            "delete" => {
                StatementKind::Database(DatabaseCall::Delete { table: self.table(cursor)?, key: self.column(cursor)? })
            }
            "save_offset" => {
                self.require_record(cursor, place, "db.save_offset")?;
                StatementKind::Database(DatabaseCall::SaveOffset { table: self.table(cursor)? })
            }
            "seek" => return Err(cursor.parse_error_at(place, message!("program-misplaced-db-seek"))),
            word => {
                let Some(&(_, how)) = INSERTS.iter().find(|(name, _)| *name == word) else {
                    let message = message!("program-unknown-db-method", word)
                        .suggesting(word, INSERTS.iter().map(|(name, _)| *name).chain(OTHER_METHODS));
                    return Err(cursor.parse_error_at(place, message));
                };
                StatementKind::Row(Row {
                    how,
                    table: self.table(cursor)?,
                    key: self.column(cursor)?,
                    value: self.column(cursor)?,
                })
            }
        };
        expect(cursor, ")")?;
        Ok(what)
    }

    /// Reads `(` and a table's name, and returns the table's index.
    pub(super) fn table(&mut self, cursor: &mut Cursor<'_>) -> Result<u32, ParseError> {
        expect(cursor, "(")?;
        match cursor.run(is_identifier) {
            "" => Err(cursor.parse_error(message!("program-expected-table"))),
            table => Ok(index_of(&mut self.program.tables, table)),
        }
    }

    /// Reads `,` and a key or value.
    fn column(&self, cursor: &mut Cursor<'_>) -> Result<Template, ParseError> {
        expect(cursor, ",")?;
        self.template(cursor)
    }
}
