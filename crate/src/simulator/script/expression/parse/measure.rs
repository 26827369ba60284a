//! Reads the names of what a run measures: lists of sends, fields of batches, stored results and counters.

use super::{CODEC, Parser, Typed, measure_names};
use crate::basics::message::{Message, message};
use crate::basics::spelling::{excerpt, nearest};
use crate::simulator::script::QueryKind;
use crate::simulator::script::expression::record::RECORD_FIELDS;
use crate::simulator::script::expression::{AnswerField, BatchField, Expr, Ids, Texts, Type};
use crate::simulator::script::syntax::ParseError;

impl Parser<'_, '_> {
    /// A field of all fetched batches, or of one topic's.
    pub(super) fn batches(&mut self, place: usize, name: &str) -> Result<Typed, ParseError> {
        let spelt = name.trim_start_matches("batch.");
        let field = BatchField::ALL
            .iter()
            .find(|(field, _)| *field == spelt)
            .map(|(_, field)| *field);
        if field.is_none() && spelt != CODEC {
            let message = message!("expression-unknown-batch-field", field = spelt)
                .suggesting(spelt, BatchField::ALL.iter().map(|(field, _)| *field).chain([CODEC]));
            return Err(self.cursor.parse_error_at(place, message));
        }

        let topic = if self.cursor.take("(") { Some(self.topic()?) } else { None };
        Ok(match field {
            Some(field) => (Expr::Batch(field, topic), Type::List),
            None => (Expr::Codecs(topic), Type::Texts),
        })
    }

    /// A topic of the experiment and the closing parenthesis.
    fn topic(&mut self) -> Result<String, ParseError> {
        let topic = self.names.parse_topic(&mut self.cursor)?.to_string();
        self.require(")")?;
        Ok(topic)
    }

    /// Resolves a name that is not followed by arguments.
    pub(super) fn measure(&mut self, place: usize, name: &str) -> Result<Typed, ParseError> {
        if let Some((_, ids)) = Ids::ALL.iter().find(|(spelt, _)| *spelt == name) {
            return Ok((Expr::Ids(*ids), Type::List));
        }
        if let Some((_, texts)) = Texts::ALL.iter().find(|(spelt, _)| *spelt == name) {
            return Ok((Expr::Texts(*texts), Type::Texts));
        }

        if let Some((result, field)) = name.split_once('.') {
            let error = |message| self.cursor.parse_error_at(place, message);
            if self.names.answers.contains(&result) {
                return response_field(result, field).map_err(error);
            }
            if let Some((_, query)) = self.names.results.iter().find(|(known, _)| *known == result) {
                return result_field(result, *query, field).map_err(error);
            }
        }
        if self.names.counters.contains(&name) {
            return Ok((Expr::Counter(name.to_string()), Type::Number));
        }
        Err(self.cursor.parse_error_at(place, self.unknown_measure(name)))
    }

    fn unknown_measure(&self, name: &str) -> Message {
        // A bare `leader` gets a hint on how to ask for a partition's leader in this context.
        if name == "leader" {
            let topic = self.names.topics.first().map_or("TOPIC", |(topic, _)| *topic);
            return if self.may_read_simulator() || self.names.may_query_cluster {
                message!("expression-leader-needs-argument", topic)
            } else {
                message!("expression-leader-needs-query", topic)
            };
        }

        let mut known: Vec<&str> = measure_names().collect();
        known.extend(&self.names.counters);
        if self.has_record() {
            known.extend(RECORD_FIELDS.map(|(name, ..)| name));
        }

        let unknown = message!("expression-unknown-measure", name = excerpt(name));
        match nearest(name, known) {
            Some(nearest) => message!("did-you-mean", message = unknown, nearest),
            None if self.has_record() => unknown.with_detail(&message!("expression-needs-quotes")),
            None => unknown,
        }
    }
}

/// A field of the responses that a raw client stores under the name `responses`.
fn response_field(responses: &str, field: &str) -> Result<Typed, Message> {
    if let Some((_, field)) = AnswerField::ALL.iter().find(|(spelt, _)| *spelt == field) {
        return Ok((Expr::Answers(responses.to_string(), *field), Type::List));
    }
    let known = AnswerField::ALL.map(|(spelt, _)| spelt);
    Err(message!("expression-unknown-response-field", field).suggesting(field, known))
}

/// A field of the result of a query, which is stored under the name `kept`.
fn result_field(kept: &str, query: QueryKind, field: &str) -> Result<Typed, Message> {
    if let Some((_, field, found)) = query.fields().find(|(spelt, ..)| *spelt == field) {
        return Ok((Expr::Kept(kept.to_string(), field), found));
    }

    let fields: Vec<&str> = query.fields().map(|(spelt, ..)| spelt).collect();
    let known = message!("expression-result-fields", fields = fields.join(", "));
    let unknown = message!("expression-unknown-result-field", kept, field).suggesting(field, fields);
    Err(unknown.with_detail(&known))
}
