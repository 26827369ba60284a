//! Reads the fields of the current record: `value`, `{value}`, `header(retry)` and `"id-{key}"`.

use super::{Parser, Scope, Typed};
use crate::basics::message::message;
use crate::basics::spelling::excerpt;
use crate::simulator::script::expression::record::{DELIVERY_COUNT, RECORD_FIELDS, no_delivery_count};
use crate::simulator::script::expression::{Expr, RecordField, Type, Value, placeholder};
use crate::simulator::script::syntax::{ParseError, is_identifier};

pub(super) const HEADER: &str = "header";

impl Parser<'_, '_> {
    pub(super) fn has_record(&self) -> bool {
        matches!(self.scope, Scope::Record { .. })
    }

    /// Whether a name is left to [`Parser::record_field`]: a field of the current record, a header, or `null`. A
    /// counter or a stored result of the same name hides it.
    pub(super) fn is_of_record(&self, name: &str) -> bool {
        // `delivery_count(…)` is a function of narration, and not the record's field.
        let is_function = name == DELIVERY_COUNT && self.is_next("(");
        let is_field = !is_function && RECORD_FIELDS.iter().any(|(field, ..)| *field == name);
        // Only `header(NAME)` is valid. Guesses such as `headers.retry` are included so that they get the error about
        // a record's fields.
        let is_header = matches!(name.split('.').next(), Some(HEADER | "headers"));
        let is_result = name.split_once('.').is_some_and(|(result, _)| {
            self.names.answers.contains(&result) || self.names.results.iter().any(|(kept, _)| *kept == result)
        });
        let is_hidden = is_result || self.names.counters.contains(&name);

        (is_field || is_header || name == "null") && !is_hidden
    }

    /// Takes a string if a quote comes next, with the record's fields in it.
    pub(super) fn string(&mut self) -> Result<Option<Expr>, ParseError> {
        let Scope::Record { has_delivery_count } = self.scope else {
            return Ok(self.constant()?.map(|text| Expr::Value(Value::Text(text))));
        };

        let field = |word: &str| {
            placeholder::record_field(word).filter(|field| has_delivery_count || *field != RecordField::DeliveryCount)
        };
        let Some(parts) = self.cursor.string_parts(&field)? else { return Ok(None) };
        Ok(Some(match &parts[..] {
            [] => Expr::Value(Value::Text(String::new())),
            [text @ Expr::Value(_)] => text.clone(),
            _ => Expr::Joined(parts),
        }))
    }

    /// Takes a string in which no placeholder is replaced. In a program, what looks like a placeholder gets a warning.
    /// Elsewhere, braces are plain text.
    pub(super) fn constant(&mut self) -> Result<Option<String>, ParseError> {
        if self.scope == Scope::Program || self.has_record() { self.cursor.constant() } else { self.cursor.string() }
    }

    /// Reads a field in braces, after the `{` at the position `brace`.
    pub(super) fn placeholder(&mut self, brace: usize) -> Result<Typed, ParseError> {
        let place = self.cursor.place();
        let name = self.cursor.run(is_identifier);
        // Outside `for each record`, any braces are an error. For a record's field, such as `{key}`, `record_field`
        // gives the more exact one.
        if !self.has_record() && !self.is_of_record(name) {
            return Err(self
                .cursor
                .parse_error_at(brace, message!("expression-needless-braces")));
        }

        let field = self.record_field(place, name)?;
        self.require("}")?;
        Ok(field)
    }

    pub(super) fn record_field(&mut self, place: usize, name: &str) -> Result<Typed, ParseError> {
        if !self.has_record() {
            return Err(self
                .cursor
                .parse_error_at(place, message!("program-needs-record", word = name)));
        }
        if name == DELIVERY_COUNT && matches!(self.scope, Scope::Record { has_delivery_count: false }) {
            return Err(self.cursor.parse_error_at(place, no_delivery_count()));
        }

        if let Some((_, field, found)) = RECORD_FIELDS.into_iter().find(|(field, ..)| *field == name) {
            return Ok((Expr::Record(field), found));
        }
        if name == "null" {
            return Ok((Expr::Null, Type::Text));
        }

        // What remains must be `header(NAME)`.
        if name != HEADER || !self.cursor.take("(") {
            return Err(self
                .cursor
                .parse_error_at(place, message!("expression-unknown-record-field", field = excerpt(name))));
        }

        let header = self.cursor.constant_or_word()?;
        if header.is_empty() {
            return Err(self.cursor.parse_error(message!("expression-expected-header")));
        }
        self.require(")")?;
        Ok((Expr::Record(RecordField::Header(header)), Type::Text))
    }
}
