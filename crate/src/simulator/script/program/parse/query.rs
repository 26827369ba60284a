//! Parses statements that store a result under a name, such as `g = group(billing)`.

use super::{Parser, Read, expect, expected_one_of};
use crate::basics::message::message;
use crate::simulator::script::program::statement::QUERIES;
use crate::simulator::script::program::{Query, StatementKind};
use crate::simulator::script::suffix::INTERNAL_TOPICS;
use crate::simulator::script::syntax::{Cursor, is_name, is_result_name, is_word};
use crate::simulator::script::{ClientKind, QueryKind, Question};

/// The keyword and the kind of every query.
fn queries() -> impl Iterator<Item = (&'static str, QueryKind)> {
    QueryKind::ALL.into_iter().chain(QUERIES)
}

/// The result type of the keyword after `name =`.
pub(super) fn result_type(keyword: &str) -> Option<QueryKind> {
    queries().find(|(name, _)| *name == keyword).map(|(_, kind)| kind)
}

impl Parser<'_> {
    /// Reads what follows `name =`. `name_place` is the position of the name.
    pub(super) fn assignment(&mut self, cursor: &mut Cursor<'_>, name_place: usize, name: &str) -> Read<StatementKind> {
        let word_place = cursor.place();
        let word = cursor.run(is_word);
        if word == "produce_raw" {
            check_result_name(cursor, name_place, name)?;
            return self.produce_raw(cursor, Some(name));
        }

        let Some(kind) = result_type(word) else {
            let keywords: Vec<&str> = queries().map(|(keyword, _)| keyword).chain(["produce_raw"]).collect();
            let message = message!("program-no-result", word).suggesting(word, keywords.iter().copied());
            return Err(cursor.parse_error_at(word_place, message.with_detail(&expected_one_of(&keywords))));
        };

        let needed_client = match kind {
            QueryKind::Position | QueryKind::EndOffsets | QueryKind::GroupMetadata => ClientKind::Consumer,
            _ => ClientKind::Admin,
        };
        self.require_kind(needed_client, cursor, word_place, word)?;
        let kept = self.declare_result(cursor, name_place, name, kind)?;
        self.query_arguments(cursor, kind, kept)
    }

    /// Reads a query from its `(` on. `kept` is the index under which its result is stored.
    fn query_arguments(&self, cursor: &mut Cursor<'_>, kind: QueryKind, kept: u32) -> Read<StatementKind> {
        expect(cursor, "(")?;
        let query = match kind {
            QueryKind::Group => Query::Group(id(cursor)?),
            QueryKind::Transaction => Query::Transaction(id(cursor)?),
            QueryKind::TransactionLog => Query::TransactionLog(id(cursor)?),
            QueryKind::Markers => Query::Markers(self.names.parse_partition(cursor)?),
            QueryKind::Position => Query::Position(self.names.parse_partition(cursor)?),
            // An internal topic need not be declared in the experiment.
            QueryKind::EndOffsets if INTERNAL_TOPICS.contains(&cursor.clone().run(is_name)) => {
                Query::EndOffsets(id(cursor)?)
            }
            QueryKind::EndOffsets => Query::EndOffsets(self.names.parse_topic(cursor)?.to_string()),
            QueryKind::GroupMetadata => Query::GroupMetadata,
            // The other queries have no `until` of their own, because `wait until` can repeat them.
            _ => {
                let of = if kind.is_about_a_partition() { Some(self.names.parse_partition(cursor)?) } else { None };
                expect(cursor, ")")?;
                return Ok(StatementKind::Ask { question: Question { asks: kind, of }, kept });
            }
        };

        expect(cursor, ")")?;
        let until = if cursor.take_word("until") { Some(self.condition(cursor)?) } else { None };
        Ok(StatementKind::Query { query, kept, until })
    }

    /// Returns the index of a result in [`super::Program::kept`], adding it on first use.
    pub(super) fn declare_result(
        &mut self,
        cursor: &Cursor<'_>,
        place: usize,
        name: &str,
        kind: QueryKind,
    ) -> Read<u32> {
        // A result's name becomes a variable in the translation to Java, so it must be an ASCII word. The records that
        // `handle` collects are not a variable there, so their name may also be Chinese.
        let is_of_handle = kind == QueryKind::Records;
        if !is_of_handle || name.is_ascii() {
            check_result_name(cursor, place, name)?;
        }

        // Programs may share the name of a result, even with different types. The exception is the name of the records
        // that `handle` collects: a query that any program stores under that name would overwrite them.
        let is_query_in_any_program = self
            .names
            .results
            .iter()
            .any(|(known, known_kind)| *known == name && *known_kind != QueryKind::Records);
        let would_be_overwritten = is_of_handle && is_query_in_any_program;

        // Within one program, a name has only one type.
        let results = &mut self.program.kept;
        let has_other_type = results
            .iter()
            .any(|(known, known_kind)| known == name && *known_kind != kind);
        if would_be_overwritten || has_other_type {
            return Err(cursor.parse_error_at(place, message!("program-result-conflict", name)));
        }

        if let Some(index) = results.iter().position(|(known, _)| known == name) {
            return Ok(index as u32);
        }
        results.push((name.to_string(), kind));
        Ok((results.len() - 1) as u32)
    }
}

fn check_result_name(cursor: &Cursor<'_>, place: usize, name: &str) -> Read<()> {
    if !is_result_name(name) {
        return Err(cursor.parse_error_at(place, message!("program-invalid-result-name", name)));
    }
    Ok(())
}

/// A group id or transactional id, with or without quotes.
pub(super) fn id(cursor: &mut Cursor<'_>) -> Read<String> {
    let id = cursor.constant_or_word()?;
    if id.is_empty() { Err(cursor.parse_error(message!("program-expected-id"))) } else { Ok(id) }
}
