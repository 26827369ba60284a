//! Parses the record and the options of `send(topic, key, value, …)`.

use super::{Parser, expect};
use crate::basics::message::message;
use crate::simulator::script::program::{Datum, SendRecord, StatementKind};
use crate::simulator::script::syntax::{Cursor, ParseError, is_bare, is_word};

/// The options after the key and the value.
const OPTIONS: [&str; 3] = ["partition", "timestamp", "header"];

/// The largest padded value: eight times the default max.request.size.
const SIZE_MAX: u32 = 8 << 20;

impl Parser<'_> {
    /// Reads the arguments of a `send`. The caller sets `awaited` if `await` precedes it.
    pub(super) fn send(&mut self, cursor: &mut Cursor<'_>) -> Result<SendRecord, ParseError> {
        expect(cursor, "(")?;
        let topic = self.names.parse_topic(cursor)?.to_string();
        expect(cursor, ",")?;

        // The second argument is taken for the value, until a third shows that it is the key.
        let mut record = SendRecord {
            topic,
            key: None,
            value: self.datum(cursor)?,
            partition: None,
            timestamp: None,
            timestamp_counts: false,
            headers: Vec::new(),
            awaited: false,
        };

        let mut has_key = false;
        while cursor.take(",") {
            let mut ahead = cursor.clone();
            let place = ahead.place();
            let word = ahead.run(is_word);

            // An option's keyword counts only if its argument follows. In `send(t, k, partition)`, it is the value.
            match word {
                "partition" if is_number(&ahead) => {
                    *cursor = ahead;
                    record.partition = Some(number(cursor, record.partition.is_some(), place)?);
                }
                "timestamp" if is_number(&ahead) => {
                    *cursor = ahead;
                    record.timestamp = Some(number(cursor, record.timestamp.is_some(), place)?);
                    if cursor.take("+") {
                        self.expect_iteration(cursor)?;
                        record.timestamp_counts = true;
                    }
                }
                "header" if ahead.rest().starts_with(' ') => {
                    *cursor = ahead;
                    record.headers.push(self.header(cursor)?);
                }
                // The argument is not an option, and it is too late for the value.
                _ if has_key || record.partition.is_some() || record.timestamp.is_some() => {
                    let wanted = message!("program-expected-send-option");
                    return Err(cursor.parse_error_at(place, wanted.suggesting(word, OPTIONS)));
                }
                // The argument is the value, so the one before it was the key.
                _ => {
                    record.key = record.value.take();
                    record.value = self.datum(cursor)?;
                    has_key = true;
                }
            }
        }

        // Without a `)`, the likely mistakes are `key=k`, and a value that needs quotes.
        if cursor.clone().take("=") {
            return Err(cursor.parse_error(message!("program-named-argument")));
        }
        if !cursor.take(")") {
            return Err(cursor.parse_error(message!("program-unquoted-value")));
        }
        Ok(record)
    }

    /// Reads the `{i}` of `timestamp 5 + {i}`, which needs a loop.
    fn expect_iteration(&self, cursor: &mut Cursor<'_>) -> Result<(), ParseError> {
        let place = cursor.place();
        if !cursor.take("{i}") || !self.is_inside(StatementKind::is_loop) {
            return Err(cursor.parse_error_at(place, message!("program-expected-iteration")));
        }
        Ok(())
    }

    /// Reads a header's `name=value`.
    fn header(&self, cursor: &mut Cursor<'_>) -> Result<(String, Option<Datum>), ParseError> {
        let name = cursor.run(is_bare).to_string();
        if name.is_empty() || !cursor.take("=") {
            return Err(cursor.parse_error(message!("program-expected-header")));
        }
        Ok((name, self.datum(cursor)?))
    }

    /// Reads a key, a value or a header's value. `null` gives `None`.
    fn datum(&self, cursor: &mut Cursor<'_>) -> Result<Option<Datum>, ParseError> {
        // A value that only begins with `null`, such as `null-{i}`, is text.
        if cursor.clone().run(|c| is_bare(c) || c == '{') == "null" && cursor.take_word("null") {
            return Ok(None);
        }

        let text = self.template(cursor)?;
        let size = if cursor.take_word("of") { Some(padded_size(cursor)?) } else { None };
        Ok(Some(Datum { text, size }))
    }
}

/// Reads the `100 bytes` of `value of 100 bytes`.
fn padded_size(cursor: &mut Cursor<'_>) -> Result<u32, ParseError> {
    let place = cursor.place();
    match cursor.run(is_word).parse() {
        Ok(size @ 1..=SIZE_MAX) if cursor.take_word("bytes") => Ok(size),
        _ => Err(cursor.parse_error_at(place, message!("program-expected-size", max = SIZE_MAX))),
    }
}

fn is_number(cursor: &Cursor<'_>) -> bool {
    cursor
        .rest()
        .trim_start()
        .starts_with(|c: char| c == '-' || c.is_ascii_digit())
}

/// Reads the number of the option at `word_at`, which must not be a duplicate.
fn number<N: std::str::FromStr>(cursor: &mut Cursor<'_>, is_duplicate: bool, word_at: usize) -> Result<N, ParseError> {
    if is_duplicate {
        return Err(cursor.parse_error_at(word_at, message!("program-duplicate-option")));
    }
    let place = cursor.place();
    let number = cursor.run(|c| c == '-' || c.is_ascii_digit()).parse();
    number.map_err(|_| cursor.parse_error_at(place, message!("syntax-expected-integer")))
}
