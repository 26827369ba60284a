//! Tables of configuration keys, as `org.apache.kafka.common.config.ConfigDef` declares them.
//!
//! A table is plain text, to keep the wasm binary small. Each line defines one key: name, type, default, validator and
//! flags, as in `leader.replication.throttled.rate long 9223372036854775807 >=0 d`. A default of `-` means none or
//! null, and `""` is the empty string.
//!
//! | Validator | Accepts |
//! |---|---|
//! | `-` | anything |
//! | `>=1`, `1..9` | a number in this range; a prefix of `-1` and a vertical bar also allows −1 |
//! | `in:a,b` | one of these values; for a list, each element must be one |
//! | `IN:a,b` | one of these values, in any case |
//! | `list` | a list without empty elements |
//! | `in!:a,b`, `list!` | what `in` and `list` accept, except for an empty list |
//! | `nonempty` | a non-empty string |
//! | `throttled` | a list of replicas |
//! | `reset` | an offset reset strategy |
//!
//! Flags: `a` implemented, `d` dynamic, `n` per-broker only, `l` per-listener only, `i` internal.

use std::cmp::Ordering;

use crate::basics::spelling::nearest_within;

/// A config's type. The discriminants are those of `DescribeConfigsResponse.ConfigType`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Type {
    Boolean = 1,
    String = 2,
    Int = 3,
    Short = 4,
    Long = 5,
    Double = 6,
    List = 7,
    Class = 8,
    Password = 9,
}

impl Type {
    const fn of(name: &str) -> Type {
        match name.as_bytes() {
            b"boolean" => Type::Boolean,
            b"int" => Type::Int,
            b"short" => Type::Short,
            b"long" => Type::Long,
            b"double" => Type::Double,
            b"list" => Type::List,
            b"class" => Type::Class,
            b"password" => Type::Password,
            _ => Type::String,
        }
    }

    /// Whether a value is never shown.
    pub fn is_sensitive(self) -> bool {
        self == Type::Password
    }
}

/// The definition of one config key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Key {
    pub name: &'static str,
    pub kind: Type,
    /// The default value. `None` if there is none, or if it is null.
    pub default: Option<&'static str>,
    /// The validator, in the notation that the top of this file describes.
    pub(super) valid: &'static str,
    flags: &'static str,
}

impl Key {
    const fn of(line: &'static str) -> Key {
        let (name, rest) = split(line, b' ');
        let (kind, rest) = split(rest, b' ');
        let (default, rest) = split(rest, b' ');
        let (valid, flags) = split(rest, b' ');
        let default = match default.as_bytes() {
            b"-" => None,
            b"\"\"" => Some(""),
            _ => Some(default),
        };
        Key { name, kind: Type::of(kind), default, valid, flags }
    }

    /// Whether the key has an effect in this implementation.
    pub fn has_effect(&self) -> bool {
        self.flags.contains('a')
    }

    /// Whether it can be changed while the broker runs (KIP-226).
    pub fn is_dynamic(&self) -> bool {
        self.flags.contains('d')
    }

    /// Whether it can be updated only per broker, not cluster-wide.
    pub fn is_per_broker(&self) -> bool {
        self.flags.contains('n')
    }

    /// Whether it can be updated only with a listener prefix.
    pub fn is_per_listener(&self) -> bool {
        self.flags.contains('l')
    }

    /// Whether it is listed only when explicitly set.
    pub fn is_internal(&self) -> bool {
        self.flags.contains('i')
    }

    /// The valid values, if they can be listed.
    pub(crate) fn choices(&self) -> Vec<&'static str> {
        match self.valid.split_once(':') {
            Some((_, choices)) => choices.split(',').collect(),
            None if self.kind == Type::Boolean => vec!["true", "false"],
            None => Vec::new(),
        }
    }
}

/// A set of config key definitions.
#[derive(Debug, Clone, Copy)]
pub struct Table {
    text: &'static str,
    is_sorted: bool,
}

const fn sorted(text: &'static str) -> Table {
    Table { text, is_sorted: true }
}

const fn unsorted(text: &'static str) -> Table {
    Table { text, is_sorted: false }
}

/// Every broker and controller key of `kafka.server.KafkaConfig` and our own `steplog.*` keys, sorted by name.
pub const BROKER_KEYS: Table = sorted(include_str!("broker_keys.txt"));
/// Every topic key of `org.apache.kafka.storage.internals.log.LogConfig`, sorted by name.
pub const TOPIC_KEYS: Table = sorted(include_str!("topic_keys.txt"));
/// Every group key of `org.apache.kafka.coordinator.group.GroupConfig`, in Kafka's validation order. A key without a
/// default inherits from the broker key with the prefix `group.`.
pub(crate) const GROUP_KEYS: Table = unsorted(include_str!("group_keys.txt"));
/// `org.apache.kafka.server.metrics.ClientMetricsConfigs`.
pub(crate) const CLIENT_METRICS_KEYS: Table =
    unsorted("interval.ms int 300000 -\nmatch list \"\" list\nmetrics list \"\" list\n");
/// Broker keys that can only be set dynamically (`QuotaConfig.brokerQuotaConfigs`).
pub(crate) const QUOTA_KEYS: Table = sorted(
    "follower.replication.throttled.rate long 9223372036854775807 >=0 d\n\
     leader.replication.throttled.rate long 9223372036854775807 >=0 d\n\
     replica.alter.log.dirs.io.max.bytes.per.second long 9223372036854775807 >=0 d\n",
);

impl Table {
    pub fn keys(self) -> impl Iterator<Item = Key> {
        self.text.lines().map(Key::of)
    }

    /// Binary search in a sorted table, linear search otherwise.
    pub const fn find(self, name: &str) -> Option<Key> {
        // The lines that can still have the key.
        let mut remaining = self.text;
        while !remaining.is_empty() {
            // Probe the line that has the middle byte, or in an unsorted table the first line.
            let mut line_start = if self.is_sorted { remaining.len() / 2 } else { 0 };
            while line_start > 0 && remaining.as_bytes()[line_start - 1] != b'\n' {
                line_start -= 1;
            }

            let (lines_before, from_line) = remaining.split_at(line_start);
            let (line, lines_after) = split(from_line, b'\n');
            let (line_name, _) = split(line, b' ');
            match compare(name, line_name) {
                Ordering::Equal => return Some(Key::of(line)),
                Ordering::Less if self.is_sorted => remaining = lines_before,
                _ => remaining = lines_after,
            }
        }
        None
    }

    /// The key that `name` most likely misspells; `None` if no key is within a few edits.
    pub fn nearest(self, name: &str) -> Option<&'static str> {
        let edits_max = (1 + name.len() / 8).min(3);
        nearest_within(name, self.keys().map(|key| key.name), edits_max)
    }
}

/// `str::split_once` for constants. The second part is empty if there is no separator.
const fn split(text: &str, separator: u8) -> (&str, &str) {
    let bytes = text.as_bytes();
    let length = text.len();
    let mut index = 0;
    while index < length {
        if bytes[index] == separator {
            return (text.split_at(index).0, text.split_at(index + 1).1);
        }
        index += 1;
    }
    (text, "")
}

/// `Ord::cmp` for constants.
pub(super) const fn compare(left: &str, right: &str) -> Ordering {
    let mut rest = (left.as_bytes(), right.as_bytes());
    loop {
        match rest {
            ([a, left @ ..], [b, right @ ..]) if *a == *b => rest = (left, right),
            ([], []) => return Ordering::Equal,
            ([], _) => return Ordering::Less,
            ([a, ..], [b, ..]) if *a < *b => return Ordering::Less,
            _ => return Ordering::Greater,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_read_column_by_column() {
        let key = BROKER_KEYS.find("log.cleanup.policy").expect("known");
        assert_eq!((key.kind, key.default, key.valid), (Type::List, Some("delete"), "in:compact,delete"));
        assert!(key.is_dynamic() && key.has_effect() && !key.is_per_broker() && !key.is_internal());
        assert_eq!(BROKER_KEYS.find("log.dirs").and_then(|key| key.default), None);
        assert_eq!(BROKER_KEYS.find("config.providers").and_then(|key| key.default), Some(""));
        assert_eq!(BROKER_KEYS.find("log.cleanup"), None);
    }

    #[test]
    fn every_table_line_is_well_formed_and_found() {
        for table in [BROKER_KEYS, TOPIC_KEYS, GROUP_KEYS, CLIENT_METRICS_KEYS, QUOTA_KEYS] {
            for line in table.text.lines() {
                assert!((4..=5).contains(&line.split(' ').count()), "{line}");
                let key = Key::of(line);
                assert_eq!(table.find(key.name), Some(key));
            }
        }
    }
}
