//! Reads the names of what a run measures: lists of sends, fields of batches, stored results and counters.

use super::{CODEC, Parser, Typed, measures};
use crate::message::message;
use crate::script::expression::record::RECORD_FIELDS;
use crate::script::expression::{AnswerField, BatchField, Expr, Ids, Texts, Type};
use crate::script::syntax::ParseError;
use crate::spelling::{excerpt, nearest};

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
        self.close(")")?;
        Ok(topic)
    }

    pub(super) fn measure(&mut self, place: usize, name: &str) -> Result<Typed, ParseError> {
        if let Some((_, ids)) = Ids::ALL.iter().find(|(spelt, _)| *spelt == name) {
            return Ok((Expr::Ids(*ids), Type::List));
        }
        if let Some((_, texts)) = Texts::ALL.iter().find(|(spelt, _)| *spelt == name) {
            return Ok((Expr::Texts(*texts), Type::Texts));
        }
        if let Some((answer, field)) = name.split_once('.')
            && self.names.answers.contains(&answer)
        {
            if let Some((_, field)) = AnswerField::ALL.iter().find(|(spelt, _)| *spelt == field) {
                return Ok((Expr::Answers(answer.to_string(), *field), Type::List));
            }
            let message = message!("expression-unknown-response-field", field)
                .suggesting(field, AnswerField::ALL.map(|(spelt, _)| spelt));
            return Err(self.cursor.parse_error_at(place, message));
        }
        if let Some((kept, field)) = name.split_once('.')
            && let Some((_, asks)) = self.names.kept.iter().find(|(known, _)| *known == kept)
        {
            if let Some((_, field, found)) = asks.fields().find(|(spelt, ..)| *spelt == field) {
                return Ok((Expr::Kept(kept.to_string(), field), found));
            }
            let fields: Vec<&str> = asks.fields().map(|(spelt, ..)| spelt).collect();
            let known = message!("expression-result-fields", fields = fields.join(", "));
            let unknown = message!("expression-unknown-result-field", kept, field).suggesting(field, fields);
            return Err(self.cursor.parse_error_at(place, unknown.with_detail(&known)));
        }
        if self.names.counters.contains(&name) {
            return Ok((Expr::Counter(name.to_string()), Type::Number));
        }
        if name == "leader" {
            let topic = self.names.topics.first().map_or("TOPIC", |(topic, _)| *topic);
            let message = match self.observes() || self.names.asks {
                true => message!("expression-leader-needs-argument", topic),
                false => message!("expression-leader-needs-query", topic),
            };
            return Err(self.cursor.parse_error_at(place, message));
        }
        let of_record = RECORD_FIELDS
            .map(|(name, ..)| name)
            .into_iter()
            .filter(|_| self.has_record());
        let unknown = message!("expression-unknown-measure", name = excerpt(name));
        let message = match nearest(name, measures().chain(self.names.counters.iter().copied()).chain(of_record)) {
            None if self.has_record() => unknown.with_detail(&message!("expression-needs-quotes")),
            None => unknown,
            Some(nearest) => message!("did-you-mean", message = unknown, nearest),
        };
        Err(self.cursor.parse_error_at(place, message))
    }
}
