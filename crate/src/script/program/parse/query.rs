//! Parses statements that store a result under a name, such as `g = group(billing)`.

use super::{Parser, Read, expect, expected_one_of};
use crate::message::message;
use crate::script::program::statement::QUERIES;
use crate::script::program::{Query, StatementKind};
use crate::script::suffix::INTERNAL_TOPICS;
use crate::script::syntax::{Cursor, is_name, is_result_name, is_word};
use crate::script::{ClientKind, QueryKind, Question};

/// The result type of the keyword after `name =`.
pub(super) fn result_type(keyword: &str) -> Option<QueryKind> {
    QueryKind::ALL
        .iter()
        .chain(&QUERIES)
        .find(|(name, _)| *name == keyword)
        .map(|(_, asks)| *asks)
}

impl Parser<'_> {
    /// What follows `name =`.
    pub(super) fn assignment(&mut self, cursor: &mut Cursor<'_>, place: usize, name: &str) -> Read<StatementKind> {
        let word_at = cursor.place();
        let word = cursor.run(is_word);
        if word == "produce_raw" {
            check_result_name(cursor, place, name)?;
            return self.produce_raw(cursor, Some(name));
        }

        let Some(asks) = result_type(word) else {
            let all: Vec<&str> = QueryKind::ALL
                .iter()
                .chain(&QUERIES)
                .map(|(name, _)| *name)
                .chain(["produce_raw"])
                .collect();
            let message = message!("program-no-result", word).suggesting(word, all.iter().copied());
            return Err(cursor.parse_error_at(word_at, message.with_detail(&expected_one_of(&all))));
        };

        let kind = match asks {
            QueryKind::Position | QueryKind::EndOffsets | QueryKind::GroupMetadata => ClientKind::Consumer,
            _ => ClientKind::Admin,
        };
        self.require_kind(kind, cursor, word_at, word)?;
        let kept = self.declare_result(cursor, place, name, asks)?;

        expect(cursor, "(")?;
        let query = match asks {
            QueryKind::Group => Query::Group(id(cursor)?),
            QueryKind::Transaction => Query::Transaction(id(cursor)?),
            QueryKind::TransactionLog => Query::TransactionLog(id(cursor)?),
            QueryKind::Markers => Query::Markers(self.names.parse_partition(cursor)?),
            QueryKind::Position => Query::Position(self.names.parse_partition(cursor)?),
            QueryKind::EndOffsets if INTERNAL_TOPICS.contains(&cursor.clone().run(is_name)) => {
                Query::EndOffsets(id(cursor)?)
            }
            QueryKind::EndOffsets => Query::EndOffsets(self.names.parse_topic(cursor)?.to_string()),
            QueryKind::GroupMetadata => Query::GroupMetadata,
            _ => {
                let of = if asks.is_about_a_partition() { Some(self.names.parse_partition(cursor)?) } else { None };
                expect(cursor, ")")?;
                return Ok(StatementKind::Ask { question: Question { asks, of }, kept });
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
        asks: QueryKind,
    ) -> Read<u32> {
        // A result's name becomes a variable in the translation to Java, so it must be an ASCII word. The records that
        // `handle` collects are not a variable there, so their name may also be Chinese.
        if asks != QueryKind::Records || name.is_ascii() {
            check_result_name(cursor, place, name)?;
        }

        // Programs may share the name of a result, even with different types. The exception is the name of the records
        // that `handle` collects: a query that any program stores under that name would overwrite them.
        let is_query_in_any_program = self
            .names
            .kept
            .iter()
            .any(|(known, kind)| *known == name && *kind != QueryKind::Records);
        let would_be_overwritten = asks == QueryKind::Records && is_query_in_any_program;

        // Within one program, a name has only one type.
        let results = &mut self.program.kept;
        let has_other_type = results.iter().any(|(known, kind)| known == name && *kind != asks);
        if would_be_overwritten || has_other_type {
            return Err(cursor.parse_error_at(place, message!("program-result-conflict", name)));
        }

        if let Some(index) = results.iter().position(|(known, _)| known == name) {
            return Ok(index as u32);
        }
        results.push((name.to_string(), asks));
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
