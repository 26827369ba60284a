//! The words that a tutorial prints in place of a value, and the examples that a correction puts there.

use super::arguments::{Arguments, Flag};
use super::corrections::Corrector;
use super::outcome::Outcome;
use crate::basics::message::message;
use crate::basics::sh::Field;
use crate::kafka::tools::ToolKind;
use crate::protocol::node::Address;

/// Whether a value is written like `<topic>`, `[topic]` or `{topic}`, or is a variable that is not set.
pub(super) fn is_placeholder(value: &str) -> bool {
    let is_between = |open, close| value.starts_with(open) && value.ends_with(close);
    let is_enclosed = is_between('[', ']') || is_between('{', '}') || is_between('%', '%') || is_between('【', '】');
    (is_enclosed && !value.contains('"')) || value.starts_with('$') || (value.contains('<') && value.contains('>'))
}

/// Whether the value is a list of `HOST:PORT` without a placeholder.
pub(super) fn is_address_list(value: &str) -> bool {
    value
        .split(',')
        .all(|address| Address::parse(address).is_ok() && !is_placeholder(address))
}

/// Whether a flag's value is a placeholder. It needs no brackets if the flag can have no such value, as in
/// `--topic 主题名` or `--partitions N`.
pub(super) fn is_placeholder_of(flag: &str, value: &str) -> bool {
    if is_placeholder(value) {
        return true;
    }

    match flag {
        // A topic's name is ASCII.
        "topic" | "t" | "entity-name" | "topic-list" => value.contains(|c: char| c.is_alphabetic() && !c.is_ascii()),
        // These take a number, or a word in lower case such as `earliest`.
        "offset" | "time" => !value.contains(|c: char| c.is_ascii_digit() || c.is_ascii_lowercase()),
        // Every value of these has a digit.
        "partitions" | "partition" | "replication-factor" | "max-messages" | "to-offset" | "shift-by"
        | "to-datetime" | "by-duration" => !value.contains(|c: char| c.is_ascii_digit()),
        _ => false,
    }
}

impl Corrector<'_> {
    /// Replaces each placeholder with an example that works on this cluster, such as an existing topic for `<topic>`.
    pub(crate) fn fill_placeholders(&self, kind: ToolKind, arguments: &mut Arguments, outcome: &mut Outcome) {
        let given = arguments.clone();
        // A command that deletes must not get an existing topic or group, which the reader has not named.
        let deletes = given.flags().any(|flag| flag.name.starts_with("delete"));
        let topic = if deletes || given.has("create") { self.unused_topic() } else { self.cluster.example_topic() };
        let names_broker = given.value("entity-type") == Some("brokers");

        for Flag { index, name: flag, value } in given.flags() {
            let Some(value) = value.filter(|value| is_placeholder_of(flag, value)) else { continue };
            outcome.hints.push(message!("correction-placeholder", value));

            let example: &str = match flag {
                "topic" | "t" | "entity-name" | "topic-list" if !names_broker => &topic,
                _ if deletes => continue,
                "group" | "G" => {
                    // Resetting offsets must not affect an existing group either.
                    let existing =
                        if given.has("reset-offsets") { None } else { self.cluster.group_ids(Some(kind)).pop() };
                    &existing.unwrap_or_else(|| "test-group".to_owned())
                }
                "partitions" if given.has("alter") => {
                    // `--alter` needs more partitions than the topic has.
                    let named = given.value("topic").filter(|name| !is_placeholder_of("topic", name));
                    &(self.cluster.partition_count(named.unwrap_or(&topic)).unwrap_or(1) + 1).to_string()
                }
                "partitions" | "max-messages" => "3",
                "replication-factor" | "entity-name" | "broker" | "broker-id" | "shift-by" => "1",
                "partition" | "offset" | "to-offset" | "time" | "p" | "o" => "0",
                "to-datetime" => "2026-01-01T00:00:00.000",
                "by-duration" => "PT1M",
                _ => continue,
            };
            arguments.0[index + 1] = Field::new(example);
        }
    }

    fn unused_topic(&self) -> String {
        let mut names = (1..).map(|number| if number == 1 { "test".to_owned() } else { format!("test-{number}") });
        names
            .find(|name| self.cluster.partition_count(name).is_none())
            .unwrap_or_default()
    }
}
