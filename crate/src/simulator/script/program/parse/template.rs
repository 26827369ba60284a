//! Parses keys, values and printed strings into [`Template`]s, and checks their placeholders.
//!
//! A placeholder's `word` is the text between its braces. Which words are allowed depends on the blocks around the
//! line: `{i}` needs a loop, `{key}` needs `for each record`, and `{message}` needs `catch`.

use super::{Parser, Read};
use crate::basics::message::{Message, message};
use crate::basics::spelling::excerpt;
use crate::simulator::script::ClientKind;
use crate::simulator::script::expression::placeholder::{
    EXCEPTION, braced, header_name, is_known, placeholder, record_field,
};
use crate::simulator::script::expression::{DELIVERY_COUNT, FUNCTIONS, no_delivery_count};
use crate::simulator::script::program::template::{BRACE, modulus};
use crate::simulator::script::program::{StatementKind, Template};
use crate::simulator::script::syntax::{Cursor, ParseError, Quoted, is_bare, is_identifier};

/// The placeholders for the fields that every record has.
const RECORD: [&str; 5] = ["key", "value", "offset", "partition", "topic"];

/// In the list of placeholders that a line allows, this entry stands for any header, such as `{header(retry)}`.
const HEADER: &str = "header(NAME)";

impl Parser<'_> {
    /// Reads a word, a string or a JSON value.
    pub(super) fn template(&self, cursor: &mut Cursor<'_>) -> Result<Template, ParseError> {
        let place = cursor.place();
        let quoted = match cursor.json()? {
            Some(text) => Some(Quoted { text, has_escapes: false }),
            None => cursor.raw_string()?,
        };
        if let Some(quoted) = quoted {
            return self.to_template(cursor, place, quoted, &self.placeholders());
        }

        let text = leading_word(cursor.rest());
        cursor.take(text);
        if text.is_empty() {
            return Err(cursor.parse_error(message!("program-expected-value")));
        }

        let template = self.to_template(cursor, place, Quoted { text, has_escapes: false }, &self.placeholders())?;
        // A value without quotes may have braces only as placeholders. A literal `{` is stored as `{{}`.
        let has_literal_brace = template.0.contains("{{}");
        if has_literal_brace || text.matches('{').count() != text.matches('}').count() {
            return Err(cursor.parse_error_at(place, message!("program-unquoted-braces")));
        }
        Ok(template)
    }

    /// The placeholders of the current line, other than `{i}`.
    fn placeholders(&self) -> Vec<&'static str> {
        let mut words = Vec::new();
        if self.is_for_each_record() {
            words.extend(RECORD);
            words.push(HEADER);
            if self.kind == ClientKind::ShareConsumer {
                words.push(DELIVERY_COUNT);
            }
        }
        if self.is_inside(|head| matches!(head, StatementKind::Catch { .. })) {
            words.extend(EXCEPTION);
        }
        words
    }

    /// Reads a string in quotes that may use the placeholders of the current line.
    pub(super) fn text(&self, cursor: &mut Cursor<'_>) -> Result<Template, ParseError> {
        self.text_with(cursor, &self.placeholders())
    }

    /// Reads a string in quotes that may use these placeholders.
    pub(super) fn text_with(&self, cursor: &mut Cursor<'_>, words: &[&str]) -> Result<Template, ParseError> {
        let place = cursor.place();
        let quoted = cursor
            .raw_string()?
            .ok_or_else(|| cursor.parse_error(message!("syntax-expected-string")))?;
        self.to_template(cursor, place, quoted, words)
    }

    /// Turns the string at `place` into a template, and checks that its placeholders are among `words`.
    fn to_template(&self, cursor: &mut Cursor<'_>, place: usize, quoted: Quoted<'_>, words: &[&str]) -> Read<Template> {
        let mut template = String::new();
        let mut rest = quoted.text;
        while let Some((c, after)) = quoted.next_character(rest) {
            // `{header(…)}` is a placeholder only in a line that allows headers. Elsewhere it is literal text.
            if let Some((word, after_placeholder)) = placeholder(rest)
                && (header_name(word).is_none() || words.contains(&HEADER))
            {
                let Some(after_placeholder) = after_placeholder else {
                    let message = message!("program-unclosed-placeholder", word = excerpt(word));
                    return Err(cursor.parse_error_at(place, message));
                };
                let word = self
                    .known_placeholder(word, words)
                    .map_err(|message| cursor.parse_error_at(place, message))?;
                template += &format!("{{{word}}}");
                rest = after_placeholder;
                continue;
            }

            if c == '{' {
                if let Some((word, _)) = braced(rest)
                    && self.looks_like_expression(word)
                {
                    cursor.warn_of_literal(place, word);
                }
                template += &format!("{{{BRACE}}}");
            } else {
                template.push(c);
            }
            rest = after;
        }
        Ok(Template(template))
    }

    /// Whether the author probably expects this text in braces to be replaced, and so should be warned that it is not.
    ///
    /// `{handled.count}` is such a text, since it names a result. `{user.name}` is only data.
    fn looks_like_expression(&self, text: &str) -> bool {
        let (name, rest) = text.split_at(text.find(|c| !is_identifier(c)).unwrap_or(text.len()));
        match rest.trim_start().chars().next() {
            // A counter: `{acked}`.
            None => self.names.counters.contains(&name),
            // A call: `{count(ok)}`.
            Some('(') => is_known(name) || name == "header" || FUNCTIONS.iter().any(|(function, ..)| *function == name),
            // A field, an index or a division: `{record.key}`. With `:`, `=` or `,`, the text is probably data.
            Some('.' | '[' | '/') if !rest.contains([':', '=', ',']) => {
                let is_of_record =
                    self.is_for_each_record() && ["record", "header", "headers", "key", "value"].contains(&name);
                name == "i" || is_of_record || self.names.results.iter().any(|(result, _)| *result == name)
            }
            _ => false,
        }
    }

    /// Checks that the current line allows this placeholder, and returns its normalized spelling: `i%3` becomes
    /// `i % 3`.
    fn known_placeholder(&self, word: &str, words: &[&str]) -> Result<String, Message> {
        if let Some(name) = header_name(word) {
            return Ok(format!("header({name})"));
        }

        let spelling = match word.split_once('%') {
            Some((left, right)) => format!("{} % {}", left.trim_end(), right.trim()),
            None => word.to_string(),
        };
        if spelling == "i" || modulus(&spelling).is_some() {
            return if self.is_inside(StatementKind::is_loop) {
                Ok(spelling)
            } else {
                Err(message!("program-needs-loop"))
            };
        }

        if words.contains(&word) {
            return Ok(spelling);
        }
        if word == DELIVERY_COUNT && self.kind != ClientKind::ShareConsumer {
            return Err(no_delivery_count());
        }
        // A line that allows no placeholder is outside `for each record`.
        if record_field(word).is_some() && words.is_empty() {
            return Err(message!("program-needs-record", word = format!("{{{word}}}")));
        }

        let known = ["i"]
            .iter()
            .chain(words)
            .map(|word| Message::verbatim(format!("`{{{word}}}`")));
        let known = Message::list(known.collect());
        let word = excerpt(word);
        Err(message!("program-unknown-placeholder", word, known))
    }
}

/// The unquoted value that `text` starts with. Its placeholders may contain spaces and operators.
fn leading_word(text: &str) -> &str {
    let mut rest = text;
    loop {
        if let Some((_, Some(after))) = placeholder(rest) {
            rest = after;
        } else if let Some(after) = rest.strip_prefix(|c| is_bare(c) || c == '{' || c == '}') {
            rest = after;
        } else {
            break;
        }
    }
    &text[..text.len() - rest.len()]
}
