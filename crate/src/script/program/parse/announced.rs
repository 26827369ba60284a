//! The labels and topics that programs declare. They are collected before any program is parsed, so that the order of
//! the clients in a file does not matter.

use super::consumer::{HANDLED, handle_arguments};
use super::query::result_type;
use crate::script::syntax::{Cursor, is_bare, is_identifier, is_name, is_word};
use crate::script::{Names, QueryKind};

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Announced<'a> {
    pub labels: Vec<&'a str>,
    /// Each with its number of partitions.
    pub topics: Vec<(&'a str, i32)>,
}

impl<'a> Announced<'a> {
    /// Adds the declarations of one program. Syntax errors are reported when the program is parsed.
    pub fn read(&mut self, program: &'a str) {
        for line in program.lines() {
            let mut cursor = Cursor::new(1, line);
            match cursor.run(is_word) {
                "reach" => self
                    .labels
                    .extend(Some(cursor.run(is_identifier)).filter(|label| !label.is_empty())),
                "create_topic" if cursor.take("(") => {
                    let name = topic(&mut cursor);
                    self.topics.push((name, partitions(cursor.rest())));
                }
                "create_partitions" if cursor.take("(") => {
                    let name = topic(&mut cursor);
                    cursor.take(",");
                    if self.topics.iter().any(|(known, _)| *known == name) {
                        self.topics
                            .extend(cursor.run(is_word).parse().ok().map(|total| (name, total)));
                    }
                }
                _ => {}
            }
        }
    }
}

/// A topic's name, with or without quotes.
fn topic<'a>(cursor: &mut Cursor<'a>) -> &'a str {
    cursor
        .raw_string()
        .ok()
        .flatten()
        .map_or_else(|| cursor.run(is_bare), |quoted| quoted.text)
}

/// The partition count in the remaining arguments of a `create_topic`.
fn partitions(rest: &str) -> i32 {
    if let Some((_, after)) = rest.split_once("assignment") {
        return after.matches('[').count().saturating_sub(1) as i32;
    }
    let after = rest.split_once("partitions").map_or("", |(_, after)| after);
    Cursor::new(1, after).run(is_word).parse().unwrap_or(1)
}

impl<'a> Names<'a> {
    /// Adds the results, counters and tables that a program declares, so that a condition can use a name from a later
    /// line or from another program. Syntax errors are reported when the program is parsed.
    pub fn declare(&mut self, program: &'a str) {
        for line in program.lines() {
            let mut cursor = Cursor::new(1, line);
            match cursor.run(is_word) {
                name if cursor.take("=") => self
                    .kept
                    .extend(result_type(cursor.run(is_word)).map(|asks| (name, asks))),
                "handle" => self.kept.push((handle_arguments(&mut cursor).1, QueryKind::Records)),
                "workers" => self.kept.push((HANDLED, QueryKind::Records)),
                "db" if !cursor.run(is_name).is_empty() && cursor.take("(") => {
                    self.tables.push(cursor.run(is_identifier))
                }
                "on" if !cursor.run(is_word).is_empty() && cursor.take(":") => {
                    let name = cursor.run(is_identifier);
                    self.counters.extend(cursor.take("+=").then_some(name));
                }
                _ => {}
            }
        }
    }
}
