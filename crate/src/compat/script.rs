//! The released parsers of scripts and expressions. Each calls the current parser, and converts its error to English
//! text.

use crate::message::Message;
use crate::node::{ConsumerRecord, TopicPartition};
use crate::script::expression::{self, Expr, Scope, Type};
use crate::script::program::{Program, Template};
use crate::script::syntax::{Cursor, ParseError};
use crate::script::{ClientKind, Names};

/// An error in a program or an expression. Lines and columns count from 1.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SyntaxError {
    pub line: u32,
    pub column: u32,
    /// What is wrong, and how to fix it.
    pub message: String,
}

impl std::fmt::Display for SyntaxError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "line {}, column {}: {}", self.line, self.column, self.message)
    }
}

impl std::error::Error for SyntaxError {}

fn in_english(error: ParseError) -> SyntaxError {
    SyntaxError { line: error.line, column: error.column, message: error.message.to_string() }
}

pub fn parse_program(client: &str, kind: ClientKind, text: &str, names: &Names<'_>) -> Result<Program, SyntaxError> {
    Program::parse(client, kind, text, names).map_err(in_english)
}

pub fn parse(text: &str, names: &Names<'_>) -> Result<Expr, SyntaxError> {
    expression::parse_fact(text, names)
        .map(|(expr, _)| expr)
        .map_err(in_english)
}

pub fn node(text: &str, names: &Names<'_>) -> Result<Expr, SyntaxError> {
    expression::parse_node(text, names).map_err(in_english)
}

pub fn condition(text: &str, names: &Names<'_>) -> Result<Expr, SyntaxError> {
    expression::parse_condition(text, names).map_err(in_english)
}

pub fn condition_in(cursor: &mut Cursor<'_>, names: &Names<'_>) -> Result<Expr, SyntaxError> {
    expression::parse_condition_in(cursor, names, Scope::Measures).map_err(in_english)
}

pub fn observation(text: &str, names: &Names<'_>) -> Result<(Expr, Type), SyntaxError> {
    expression::parse_narration(text, names).map_err(in_english)
}

impl<'a> Names<'a> {
    pub fn client(&self, cursor: &mut Cursor<'_>) -> Result<&'a str, SyntaxError> {
        self.parse_client(cursor).map_err(in_english)
    }

    pub fn topic(&self, cursor: &mut Cursor<'_>) -> Result<&'a str, SyntaxError> {
        self.parse_topic(cursor).map_err(in_english)
    }

    pub fn partition(&self, cursor: &mut Cursor<'_>) -> Result<TopicPartition, SyntaxError> {
        self.parse_partition(cursor).map_err(in_english)
    }

    pub fn label(&self, cursor: &mut Cursor<'_>) -> Result<&'a str, SyntaxError> {
        self.parse_label(cursor).map_err(in_english)
    }

    pub fn node(&self, cursor: &mut Cursor<'_>) -> Result<i32, SyntaxError> {
        self.parse_node(cursor).map_err(in_english)
    }
}

impl<'a> Cursor<'a> {
    /// Takes the text up to the next `"`, and that quote too.
    pub fn quoted(&mut self) -> Option<&'a str> {
        let (text, _) = self.rest().split_once('"')?;
        self.run(|c| c != '"');
        self.take("\"");
        Some(text)
    }

    pub fn error(&mut self, message: impl Into<String>) -> SyntaxError {
        in_english(self.parse_error(Message::verbatim(message.into())))
    }

    pub fn error_at(&self, place: usize, message: impl Into<String>) -> SyntaxError {
        in_english(self.parse_error_at(place, Message::verbatim(message.into())))
    }
}

impl Template {
    /// Fills the template like [`Template::fill`], with a record's fields. A null key, value or header is empty.
    pub fn fill_for(&self, iteration: u64, record: &ConsumerRecord) -> String {
        let delivery_count = 0;
        self.fill_with(iteration, &[], Some((record, delivery_count)))
    }
}
