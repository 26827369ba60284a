//! The names of an experiment that its programs and expressions may use, and how each is read.

use super::question::QueryKind;
use super::syntax::{Cursor, SyntaxError, did_you_mean, excerpt, is_bare, is_identifier, is_word};
use crate::node::TopicPartition;

#[derive(Debug, Clone, Default)]
pub struct Names<'a> {
    pub clients: Vec<&'a str>,
    /// Each with its number of partitions.
    pub topics: Vec<(&'a str, i32)>,
    pub nodes: Vec<i32>,
    /// How many `[[fault]]`s there are.
    pub faults: usize,
    /// The labels of `reach` statements.
    pub labels: Vec<&'a str>,
    pub counters: Vec<&'a str>,
    /// The names that store responses to raw requests.
    pub answers: Vec<&'a str>,
    /// The names that store query results.
    pub kept: Vec<(&'a str, QueryKind)>,
    pub tables: Vec<&'a str>,
    /// Whether an expression may query the cluster.
    pub asks: bool,
}

impl<'a> Names<'a> {
    pub fn client(&self, cursor: &mut Cursor<'_>) -> Result<&'a str, SyntaxError> {
        let place = cursor.place();
        let name = &cursor.string_or_run(is_bare)?;
        let found = self.clients.iter().find(|client| **client == name.as_str()).copied();
        found.ok_or_else(|| unknown(cursor, place, "client", name, self.clients.iter().copied()))
    }

    pub fn topic(&self, cursor: &mut Cursor<'_>) -> Result<&'a str, SyntaxError> {
        let place = cursor.place();
        let name = &cursor.string_or_run(is_bare)?;
        let topics = || self.topics.iter().map(|(topic, _)| *topic);
        topics().find(|topic| *topic == name.as_str()).ok_or_else(|| unknown(cursor, place, "topic", name, topics()))
    }

    /// `topic-0`.
    pub fn partition(&self, cursor: &mut Cursor<'_>) -> Result<TopicPartition, SyntaxError> {
        let place = cursor.place();
        let name = &cursor.string_or_run(is_bare)?;
        let found = name.rsplit_once('-').and_then(|(topic, partition)| {
            let partition: i32 = partition.parse().ok()?;
            let known = self.topics.iter().any(|(name, n)| *name == topic && (0..*n).contains(&partition));
            known.then(|| TopicPartition { topic: topic.to_string(), partition })
        });
        found.ok_or_else(|| {
            let all: Vec<String> = self.topics.iter().map(|(topic, _)| format!("{topic}-0")).collect();
            unknown(cursor, place, "partition", name, all.iter().map(String::as_str))
        })
    }

    pub fn label(&self, cursor: &mut Cursor<'_>) -> Result<&'a str, SyntaxError> {
        let place = cursor.place();
        let name = cursor.run(is_identifier);
        let found = self.labels.iter().find(|label| **label == name).copied();
        found.ok_or_else(|| {
            let near = did_you_mean(name, self.labels.iter().copied());
            cursor.error_at(place, format!("no program has the statement `reach {name}`{near}"))
        })
    }

    /// The number of a node.
    pub fn node(&self, cursor: &mut Cursor<'_>) -> Result<i32, SyntaxError> {
        let place = cursor.place();
        let digits = cursor.run(is_word);
        let node = digits.parse().ok().filter(|node| self.nodes.contains(node));
        node.ok_or_else(|| cursor.error_at(place, format!("there is no node `{digits}`")))
    }
}

fn unknown<'n>(
    cursor: &Cursor<'_>,
    place: usize,
    what: &str,
    name: &str,
    all: impl IntoIterator<Item = &'n str>,
) -> SyntaxError {
    if name.is_empty() {
        return cursor.error_at(place, format!("expected the name of a {what}"));
    }
    cursor.error_at(place, format!("there is no {what} `{}`{}", excerpt(name), did_you_mean(name, all)))
}
