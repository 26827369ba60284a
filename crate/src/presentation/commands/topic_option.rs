//! Parses the value of the option `--topic`, such as `orders:3:2`.

use crate::basics::message::{Message, message};
use crate::protocol::node::NewTopic;

/// Selects the broker's `default.replication.factor`.
pub(crate) const USE_DEFAULT_REPLICATION_FACTOR: i16 = -1;

/// Parses `NAME[:PARTITIONS[:REPLICAS]]`.
pub(crate) fn parse_topic(text: &str) -> Result<NewTopic, Message> {
    let mut parts = text.split(':');
    let name = parts.next().unwrap_or_default().to_owned();
    let counts: Option<Vec<i32>> = parts
        .map(|count| count.parse().ok().filter(|count| *count > 0))
        .collect();

    let (partitions, replication_factor) = match counts.as_deref() {
        Some([]) => (1, USE_DEFAULT_REPLICATION_FACTOR),
        Some([partitions]) => (*partitions, USE_DEFAULT_REPLICATION_FACTOR),
        Some([partitions, replicas]) => (*partitions, i16::try_from(*replicas).unwrap_or(i16::MAX)),
        _ => return Err(message!("cli-expected-topic")),
    };
    Ok(NewTopic { name, partitions, replication_factor, ..NewTopic::default() })
}
