//! Parses a raw client's request, such as `produce_raw(topic-0, {pid: 7, sequence: {i}})`.

use super::{Parser, expect, expected_one_of, index_of};
use crate::basics::message::message;
use crate::protocol::node::{RawDomain, RawField, TopicPartition};
use crate::simulator::script::program::{Number, RawSend, StatementKind};
use crate::simulator::script::syntax::{Cursor, ParseError, is_name, is_word};

/// The one field whose value is a name.
const TOPIC: &str = "topic";

impl Parser<'_> {
    /// Reads the arguments of `produce_raw`. `kept` is the name that stores the response, if the statement has one.
    pub(super) fn produce_raw(
        &mut self,
        cursor: &mut Cursor<'_>,
        kept: Option<&str>,
    ) -> Result<StatementKind, ParseError> {
        expect(cursor, "(")?;
        let TopicPartition { topic, partition } = self.names.parse_partition(cursor)?;

        let mut fields = Vec::new();
        let mut instead = None;
        if cursor.take(",") {
            expect(cursor, "{")?;
            while !cursor.take("}") {
                let is_first = fields.is_empty() && instead.is_none();
                if !is_first {
                    expect(cursor, ",")?;
                }

                let place = cursor.place();
                let name = cursor.run(is_word);
                if name == TOPIC {
                    expect(cursor, ":")?;
                    instead = Some(cursor.run(is_name).to_string());
                    continue;
                }
                let Some((_, field, domain)) = RawField::ALL.iter().find(|(spelt, ..)| *spelt == name) else {
                    let message = message!("program-unknown-raw-field", name)
                        .suggesting(name, RawField::ALL.iter().map(|(spelt, ..)| *spelt).chain([TOPIC]));
                    return Err(cursor.parse_error_at(place, message));
                };
                expect(cursor, ":")?;
                fields.push((*field, self.field_value(cursor, *domain)?));
            }
        }

        expect(cursor, ")")?;
        let answer = kept.map(|name| index_of(&mut self.program.answers, name));
        Ok(StatementKind::ProduceRaw(RawSend { topic, partition, instead, fields, answer }))
    }

    fn field_value(&self, cursor: &mut Cursor<'_>, domain: RawDomain) -> Result<Number, ParseError> {
        let place = cursor.place();
        let (min, max) = match domain {
            RawDomain::Words(words) => {
                let word = cursor.run(is_word);
                return match words.iter().position(|spelt| *spelt == word) {
                    Some(index) => Ok(Number::Is(index as i64)),
                    None => Err(cursor.parse_error_at(place, expected_one_of(words))),
                };
            }
            RawDomain::Number(min, max) => (min, max),
        };

        if cursor.take("{i}") {
            if !self.is_inside(StatementKind::is_loop) {
                return Err(cursor.parse_error_at(place, message!("program-needs-loop")));
            }
            return Ok(Number::Turn);
        }
        let digits = cursor.run(|c| c.is_ascii_digit() || c == '-');
        match digits.parse() {
            Ok(number) if (min..=max).contains(&number) => Ok(Number::Is(number)),
            _ => Err(cursor.parse_error_at(place, message!("program-expected-raw-number", min, max))),
        }
    }
}
