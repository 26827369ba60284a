//! The names of an experiment that its programs and expressions may use, and how each is read.

use super::question::QueryKind;
use super::syntax::{Cursor, ParseError, is_bare, is_identifier, is_word};
use crate::basics::message::message;
use crate::basics::spelling::excerpt;
use crate::protocol::node::TopicPartition;

#[derive(Debug, Clone, Default)]
pub struct Names<'a> {
    pub clients: Vec<&'a str>,
    /// The topics, each with its number of partitions.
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
    pub results: Vec<(&'a str, QueryKind)>,
    pub tables: Vec<&'a str>,
    /// Whether an expression may query the cluster.
    pub may_query_cluster: bool,
}

impl<'a> Names<'a> {
    pub(crate) fn parse_client(&self, cursor: &mut Cursor<'_>) -> Result<&'a str, ParseError> {
        let place = cursor.place();
        let name = &cursor.string_or_run(is_bare)?;
        let found = self.clients.iter().find(|client| **client == name.as_str()).copied();
        found.ok_or_else(|| unknown(cursor, place, Kind::Client, name, self.clients.iter().copied()))
    }

    pub(crate) fn parse_topic(&self, cursor: &mut Cursor<'_>) -> Result<&'a str, ParseError> {
        let place = cursor.place();
        let name = &cursor.string_or_run(is_bare)?;
        let topics = || self.topics.iter().map(|(topic, _)| *topic);
        topics()
            .find(|topic| *topic == name.as_str())
            .ok_or_else(|| unknown(cursor, place, Kind::Topic, name, topics()))
    }

    /// Reads a partition, such as `topic-0`.
    pub(crate) fn parse_partition(&self, cursor: &mut Cursor<'_>) -> Result<TopicPartition, ParseError> {
        let place = cursor.place();
        let name = &cursor.string_or_run(is_bare)?;
        if let Some(partition) = self.partition_named(name) {
            return Ok(partition);
        }

        // For the suggestion, each topic is represented by its first partition.
        let all: Vec<String> = self.topics.iter().map(|(topic, _)| format!("{topic}-0")).collect();
        Err(unknown(cursor, place, Kind::Partition, name, all.iter().map(String::as_str)))
    }

    fn partition_named(&self, name: &str) -> Option<TopicPartition> {
        let (topic, partition) = name.rsplit_once('-')?;
        let partition: i32 = partition.parse().ok()?;
        let exists = self
            .topics
            .iter()
            .any(|(known, count)| *known == topic && (0..*count).contains(&partition));
        exists.then(|| TopicPartition { topic: topic.to_string(), partition })
    }

    pub(crate) fn parse_label(&self, cursor: &mut Cursor<'_>) -> Result<&'a str, ParseError> {
        let place = cursor.place();
        let name = cursor.run(is_identifier);
        let found = self.labels.iter().find(|label| **label == name).copied();
        found.ok_or_else(|| {
            let message = message!("names-unknown-label", name).suggesting(name, self.labels.iter().copied());
            cursor.parse_error_at(place, message)
        })
    }

    /// Reads the id of a node.
    pub(crate) fn parse_node(&self, cursor: &mut Cursor<'_>) -> Result<i32, ParseError> {
        let place = cursor.place();
        let digits = cursor.run(is_word);
        let node = digits.parse().ok().filter(|node| self.nodes.contains(node));
        node.ok_or_else(|| cursor.parse_error_at(place, message!("names-unknown-node", digits)))
    }
}

#[derive(Clone, Copy)]
enum Kind {
    Client,
    Topic,
    Partition,
}

/// The error for a name that is missing, or not among `all`.
fn unknown<'n>(
    cursor: &Cursor<'_>,
    place: usize,
    kind: Kind,
    name: &str,
    all: impl IntoIterator<Item = &'n str>,
) -> ParseError {
    let (missing, unknown) = match (kind, excerpt(name)) {
        (Kind::Client, name) => (message!("names-expected-client"), message!("no-such-client", name)),
        (Kind::Topic, name) => (message!("names-expected-topic"), message!("no-such-topic", name)),
        (Kind::Partition, name) => (message!("names-expected-partition"), message!("names-unknown-partition", name)),
    };
    cursor.parse_error_at(place, if name.is_empty() { missing } else { unknown.suggesting(name, all) })
}
