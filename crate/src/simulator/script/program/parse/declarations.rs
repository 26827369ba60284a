//! Collects the names that programs declare: labels, topics, results, counters and tables. This quick scan runs before
//! any program is parsed, so that a program can use a name that a later one declares.
//!
//! [`Declarations::read`] finds the labels and topics, from which a [`Names`] is made. [`Names::declare`] adds the
//! others.

use super::consumer::{HANDLED, handle_arguments};
use super::query::result_type;
use crate::simulator::script::syntax::{Cursor, is_bare, is_identifier, is_name, is_word};
use crate::simulator::script::{Names, QueryKind};

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Declarations<'a> {
    pub labels: Vec<&'a str>,
    /// The topics, each with its number of partitions.
    pub topics: Vec<(&'a str, i32)>,
}

impl<'a> Declarations<'a> {
    /// Adds the declarations of one program. Syntax errors are reported when the program is parsed.
    pub(crate) fn read(&mut self, program: &'a str) {
        for line in program.lines() {
            let mut cursor = Cursor::new(1, line);
            match cursor.run(is_word) {
                "reach" => {
                    let label = cursor.run(is_identifier);
                    if !label.is_empty() {
                        self.labels.push(label);
                    }
                }
                "create_topic" if cursor.take("(") => {
                    let name = topic(&mut cursor);
                    self.topics.push((name, partitions(cursor.rest())));
                }
                "create_partitions" if cursor.take("(") => {
                    let name = topic(&mut cursor);
                    cursor.take(",");
                    // The topic gets a second entry, with its new total. A program may name a partition that any of
                    // the entries has.
                    let exists = self.topics.iter().any(|(known, _)| *known == name);
                    if exists && let Ok(total) = cursor.run(is_word).parse() {
                        self.topics.push((name, total));
                    }
                }
                _ => {}
            }
        }
    }
}

/// A topic's name, with or without quotes.
fn topic<'a>(cursor: &mut Cursor<'a>) -> &'a str {
    match cursor.raw_string() {
        Ok(Some(quoted)) => quoted.text,
        _ => cursor.run(is_bare),
    }
}

/// The partition count in the remaining arguments of a `create_topic`.
fn partitions(rest: &str) -> i32 {
    if let Some((_, after)) = rest.split_once("assignment") {
        // `[[1, 2], [2, 3]]` has one `[` for each partition, and one for the outer list.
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
                // `g = group(billing)`
                name if cursor.take("=") => {
                    if let Some(query) = result_type(cursor.run(is_word)) {
                        self.results.push((name, query));
                    }
                }
                "handle" => {
                    let name = handle_arguments(&mut cursor).result_name;
                    self.results.push((name, QueryKind::Records));
                }
                "workers" => self.results.push((HANDLED, QueryKind::Records)),
                "db" => self.tables.extend(table(&mut cursor)),
                "on" => self.counters.extend(counter(&mut cursor)),
                _ => {}
            }
        }
    }
}

/// The table in the rest of a line such as `db.insert(orders, …)`.
fn table<'a>(cursor: &mut Cursor<'a>) -> Option<&'a str> {
    let is_call = !cursor.run(is_name).is_empty() && cursor.take("(");
    is_call.then(|| cursor.run(is_identifier))
}

/// The counter in the rest of a line such as `on ok: acked += 1`.
fn counter<'a>(cursor: &mut Cursor<'a>) -> Option<&'a str> {
    if cursor.run(is_word).is_empty() || !cursor.take(":") {
        return None;
    }
    let name = cursor.run(is_identifier);
    cursor.take("+=").then_some(name)
}
