//! Parses the statements with which an admin client changes the cluster, such as `elect(t-0, unclean)`.

use super::{Parser, Read, expect, query, separated};
use crate::basics::message::message;
use crate::protocol::node::{ConfigResource, NewTopic};
use crate::simulator::script::ClientKind;
use crate::simulator::script::program::AdminCall;
use crate::simulator::script::syntax::{Cursor, is_bare, is_name, is_word};

/// A key and its value; `None` deletes the key.
type Change = (String, Option<String>);

impl Parser<'_> {
    /// Reads the arguments of the statement whose keyword is `word`. `place` is the keyword's position.
    pub(super) fn admin(&self, cursor: &mut Cursor<'_>, place: usize, word: &str) -> Read<AdminCall> {
        self.require_kind(ClientKind::Admin, cursor, place, word)?;
        expect(cursor, "(")?;

        let command = match word {
            "create_topic" => AdminCall::CreateTopics { topics: vec![new_topic(cursor)?] },
            "delete_topic" => AdminCall::DeleteTopics { topics: vec![self.names.parse_topic(cursor)?.to_string()] },
            "create_partitions" => {
                let topic = self.names.parse_topic(cursor)?.to_string();
                expect(cursor, ",")?;
                AdminCall::CreatePartitions { topic, total: number(cursor)? }
            }
            "alter_config" => {
                let resource = self.config_resource(cursor)?;
                expect(cursor, ",")?;
                AdminCall::AlterConfigs { resource, changes: separated(cursor, change)? }
            }
            // `elect`, `reassign` and `delete_records` all begin with a partition.
            _ => {
                let partition = self.names.parse_partition(cursor)?;
                expect(cursor, ",")?;
                match word {
                    "elect" => AdminCall::ElectLeaders { partition, unclean: is_unclean(cursor)? },
                    "reassign" => AdminCall::Reassign { partition, replicas: nodes(cursor)? },
                    _ => AdminCall::DeleteRecords { partition, offset: first_offset(cursor)? },
                }
            }
        };

        expect(cursor, ")")?;
        Ok(command)
    }

    /// Reads `node 1`, `group billing`, or a topic's name. `group` followed by a comma is a topic of that name.
    fn config_resource(&self, cursor: &mut Cursor<'_>) -> Read<ConfigResource> {
        let mut ahead = cursor.clone();
        if ahead.run(is_bare) == "group" && !ahead.take(",") {
            *cursor = ahead;
            return query::id(cursor).map(ConfigResource::Group);
        }
        if cursor.take_word("node") {
            return Ok(ConfigResource::Broker(self.names.parse_node(cursor)?));
        }
        Ok(ConfigResource::Topic(self.names.parse_topic(cursor)?.to_string()))
    }
}

/// Reads the type of an election.
fn is_unclean(cursor: &mut Cursor<'_>) -> Read<bool> {
    let place = cursor.place();
    match cursor.run(is_word) {
        "preferred" => Ok(false),
        "unclean" => Ok(true),
        _ => {
            let message = message!("syntax-expected-either", first = "preferred", second = "unclean");
            Err(cursor.parse_error_at(place, message))
        }
    }
}

/// Reads the first offset that `delete_records` keeps.
fn first_offset(cursor: &mut Cursor<'_>) -> Read<i64> {
    let place = cursor.place();
    let offset = cursor.run(is_word).parse();
    offset.map_err(|_| cursor.parse_error_at(place, message!("program-expected-first-offset")))
}

/// Reads a new topic, such as `t, partitions 2, replication_factor 3, min.insync.replicas=2`.
fn new_topic(cursor: &mut Cursor<'_>) -> Read<NewTopic> {
    let place = cursor.place();
    let name = cursor.constant_or_word()?;
    if name.is_empty() {
        return Err(cursor.parse_error_at(place, message!("program-expected-new-topic")));
    }

    let mut topic = NewTopic { name, partitions: 1, replication_factor: 1, ..NewTopic::default() };
    while cursor.take(",") {
        if cursor.take_word("partitions") {
            topic.partitions = number(cursor)?;
        } else if cursor.take_word("replication_factor") {
            topic.replication_factor = number(cursor)?;
        } else if cursor.take_word("assignment") {
            expect(cursor, "[")?;
            topic.assignment.extend(separated(cursor, nodes)?);
            expect(cursor, "]")?;
        } else {
            let place = cursor.place();
            let (key, value) = change(cursor)?;
            let value = value.ok_or_else(|| cursor.parse_error_at(place, message!("program-null-topic-setting")))?;
            topic.configs.push((key, value));
        }
    }
    Ok(topic)
}

/// Reads a list of nodes, such as `[1, 2]`.
fn nodes(cursor: &mut Cursor<'_>) -> Read<Vec<i32>> {
    expect(cursor, "[")?;
    let nodes = separated(cursor, number::<i32>)?;
    expect(cursor, "]")?;
    Ok(nodes)
}

pub(super) fn number<N: std::str::FromStr>(cursor: &mut Cursor<'_>) -> Read<N> {
    let place = cursor.place();
    cursor
        .run(is_word)
        .parse()
        .map_err(|_| cursor.parse_error_at(place, message!("syntax-expected-integer")))
}

/// Reads a setting, such as `retention.ms=1000`, `cleanup.policy="compact,delete"` or `retention.ms=null`.
pub(super) fn change(cursor: &mut Cursor<'_>) -> Read<Change> {
    let place = cursor.place();
    let key = cursor.run(is_name).to_string();
    if key.is_empty() || !cursor.take("=") {
        return Err(cursor.parse_error_at(place, message!("program-expected-setting")));
    }

    if let Some(quoted) = cursor.constant()? {
        return Ok((key, Some(quoted)));
    }
    match cursor.run(|c| is_bare(c) || c == ':') {
        "null" => Ok((key, None)),
        value => Ok((key, Some(value.to_string()))),
    }
}
