//! Reads each `[[fact]]` of an experiment file into a [`Fact`]: an expression, and the value that it must have.
//!
//! A fact is *judged* if a run compares it with that value. The value holds only for certain values of the lesson's
//! knobs, so the fact is not judged for others. A fact can also say where its value was [`Recorded`] on Apache Kafka.
//!
//! A [`Section`] is one TOML table. Its `given` reads an optional key, and `checked` a required one. Both report an
//! error and return `None`, as `source.recover` does for any result, so that reading continues.

use super::knobs::Condition;
use super::presentation::type_of;
use super::scenario::{Reader, untranslated};
use super::section::{Node, ONLY_KEY, Section, int_of, literal};
use super::source::{At, Read};
use crate::basics::message::{Argument, Message, message};
use crate::protocol::node::Duration;
use crate::simulator::experiment::{Book, Expected, Fact, FactKind, Source as Recorded};
use crate::simulator::script::Names;
use crate::simulator::script::expression::{self, Expr, Type, Value};
use crate::simulator::script::syntax::duration;

const KINDS: [(&str, FactKind); 2] = [("structural", FactKind::Structural), ("timing", FactKind::Timing)];

impl<'a> Reader<'a> {
    /// All facts, and the names of those that are not judged for the chosen knob values.
    pub(super) fn facts(&self, root: &mut Section<'a>, names: &Names<'_>) -> (Vec<Fact>, Vec<String>) {
        let mut facts = Vec::<Fact>::new();
        let mut unjudged = Vec::new();
        for mut section in root.sections("fact", "[[fact]]") {
            let judged_for = self.judged_for(&mut section);
            let byte = section.byte_of("name");
            let fact = self.fact(section, names);
            if !fact.name.is_empty() && facts.iter().any(|other| other.name == fact.name) {
                self.source
                    .report_at(byte, message!("file-duplicate-fact", name = fact.name));
            }

            if !self.knobs.judges(&judged_for, self.choices) {
                unjudged.push(fact.name.clone());
            }
            facts.push(fact);
        }
        (facts, unjudged)
    }

    /// The knob values for which a fact is judged. A knob that the condition does not name must have its default.
    ///
    /// The key `knobs` names such values. The key `only`, which says for which values the fact exists at all, counts
    /// too. Otherwise a fact that exists only for other values than the defaults would never be judged.
    fn judged_for(&self, section: &mut Section<'a>) -> Condition {
        let mut condition = Condition::new();
        for key in [ONLY_KEY, "knobs"] {
            let Some(node) = section.value(key) else { continue };
            if let Some(given) = self.source.recover(self.knobs.condition(self.source, key, node)) {
                condition.extend(given);
            }
        }
        condition
    }

    /// Reads one fact. A key with an error gets a placeholder, so that the fact's name stays known.
    fn fact(&self, mut section: Section<'a>, names: &Names<'_>) -> Fact {
        let name = section
            .given("name", Section::text)
            .filter(|name| !name.value.trim().is_empty());
        let text = section.given("text", Section::localized);
        let expr_text = section.checked("is", Section::text);
        let parse = |is: At<&str>| {
            expression::parse_fact(is.value, names).map_err(|error| self.source.error_in_string(is, &error))
        };
        let (expr, expr_type) = expr_text.and_then(|is| self.source.recover(parse(is))).unzip();

        let kind = section
            .given("kind", |section, key| section.word(key, &KINDS))
            .unwrap_or(FactKind::Structural);
        let expected = self.expectation(&mut section, expr_type, kind);

        let source = section.given("source", |section, key| self.recorded(section.text(key)?));
        let book = section.given("book", |section, key| self.book(section.section(key, "`book`")?));
        section.finish();

        // A fact without a name is named by its expression.
        let name = name.or(expr_text).map_or("", |name| name.value.trim());
        Fact {
            name: name.to_string(),
            text: text.unwrap_or_else(|| untranslated(name)),
            is: expr.unwrap_or(Expr::Value(Value::Bool(false))),
            kind,
            expected: expected.unwrap_or(Expected::Range { min: None, max: None }),
            source: source.unwrap_or(Recorded { file: String::new(), pointer: String::new() }),
            book,
        }
    }

    /// Reads `expected`, or gives its default. `expr_type` is the type of the fact's expression, if that is valid.
    ///
    /// Returns `None` after an error, and for a timing fact without `expected`, which may have any value.
    fn expectation(&self, section: &mut Section<'a>, expr_type: Option<Type>, kind: FactKind) -> Option<Expected> {
        // The key is asked for even if the expression is invalid, so that `finish` does not report it as unknown.
        let node = section.value("expected");
        let expr_type = expr_type?;
        if let Some(node) = node {
            return self.source.recover(self.expected(node, expr_type));
        }

        // A condition is expected to be true by default.
        if expr_type == Type::Truth {
            return Some(Expected::Value(Value::Bool(true)));
        }
        if kind == FactKind::Structural {
            // Any other structural fact needs `expected`. This call reports that the key is missing.
            let what = message!("file-a-value-or-range");
            section.checked("expected", |section, key| section.required(key, &what));
        }
        None
    }

    /// Reads the value or range that an expression of the type `expr_type` is compared with.
    fn expected(&self, node: &'a Node<'a>, expr_type: Type) -> Read<Expected> {
        let mismatch = |given: &dyn Argument, fix: Option<Message>| {
            let mut message = message!("file-expected-type", given, found = expr_type);
            if let Some(fix) = fix {
                message = message.with_detail(&fix);
            }
            self.source.error_at(node.span().start, message)
        };
        // A list cannot be compared with a number, but its `count(…)` can.
        let is_list = matches!(expr_type, Type::List | Type::Texts);
        let count_advice = if is_list { Some(message!("file-use-count")) } else { None };

        if node.get_ref().is_table() {
            let range = self.range(Section::of(self.source, message!("file-a-range"), node)?)?;
            if expr_type != Type::Number {
                return Err(mismatch(&message!("file-a-range"), count_advice));
            }
            return Ok(range);
        }

        Ok(Expected::Value(match (literal(self.source, node)?, expr_type) {
            (value, _) if type_of(&value) == expr_type => value,
            // `[]` is read as a list of numbers, but also serves as an empty list of strings.
            (Value::List(list), Type::Texts) if list.is_empty() => Value::Texts(Vec::new()),
            // A duration such as `"2 s"` stands for its milliseconds.
            (Value::Text(_), Type::Number) if let Some(ms) = number(node) => Value::Int(ms),
            (Value::Text(_), Type::Number | Type::Truth) => {
                return Err(mismatch(&Type::Text, Some(message!("file-remove-quotes"))));
            }
            (Value::Int(_), _) => return Err(mismatch(&Type::Number, count_advice)),
            (value, _) => return Err(mismatch(&type_of(&value), None)),
        }))
    }

    /// Reads `{ min = …, max = … }`. Either end may be absent.
    fn range(&self, mut section: Section<'a>) -> Read<Expected> {
        let mut end = |key: &'static str| {
            let Some(node) = section.value(key) else { return Ok(None) };
            match number(node) {
                Some(number) => Ok(Some(number)),
                None => Err(self
                    .source
                    .error_at(node.span().start, message!("file-invalid-range-end", key))),
            }
        };

        let min = end("min")?;
        let max = end("max")?;
        if min.zip(max).is_some_and(|(min, max)| min > max) {
            return Err(section.error(message!("file-empty-range")));
        }

        section.finish();
        Ok(Expected::Range { min, max })
    }

    /// Reads the figure that the book publishes for the fact.
    fn book(&self, mut section: Section<'a>) -> Read<Book> {
        let value = literal(self.source, section.required("value", &message!("file-book-figure"))?)?;
        let source = self.recorded(section.text("source")?)?;
        section.finish();
        Ok(Book { value, source })
    }

    /// Splits a source such as `tests/oracle/facts/acks0.json#/stable/sent` into its file and its JSON pointer.
    fn recorded(&self, text: At<&str>) -> Read<Recorded> {
        match text.value.split_once('#') {
            Some((file, pointer)) if pointer.starts_with('/') => {
                Ok(Recorded { file: file.to_string(), pointer: pointer.to_string() })
            }
            _ => {
                let message = message!("file-invalid-source");
                Err(self.source.error_at(text.byte, message))
            }
        }
    }
}

/// A whole number, or a duration in whole milliseconds.
fn number(node: &Node<'_>) -> Option<i64> {
    let Some(text) = node.get_ref().as_str() else { return int_of(node) };
    let span = duration(text)?;
    if Duration::from_ms(span.as_ms()) != span {
        return None;
    }
    i64::try_from(span.as_ms()).ok()
}
