//! The JSON in which tools take and print partitions: `{"partitions": [{"topic": "t", "partition": 0, …}]}`.

use serde_json::Value;

use super::console::with_advice;
use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeMap;
use crate::basics::pasted::with_line_feeds;
use crate::kafka::client::topics::display;
use crate::protocol::node::TopicPartition;

/// Parses the list of partitions. Returns each with its JSON object.
pub(crate) fn parse(text: &str) -> Result<BTreeMap<TopicPartition, Value>, Message> {
    let json = document(text)?;
    let entries = json["partitions"]
        .as_array()
        .ok_or_else(|| Message::verbatim("Missing partitions field"))?;

    let mut partitions = BTreeMap::new();
    for entry in entries {
        let partition = partition(entry)?;
        if partitions.insert(partition.clone(), entry.clone()).is_some() {
            return Err(message!("tool-json-duplicate", partition = display(&partition)));
        }
    }
    Ok(partitions)
}

/// Parses a file's JSON, and checks its version.
pub(crate) fn document(text: &str) -> Result<Value, Message> {
    let text = with_line_feeds(text);
    let json: Value = serde_json::from_str(&text).map_err(|error| syntax_error(&text, &error))?;
    match json.get("version").filter(|version| **version != 1) {
        Some(version) => Err(Message::verbatim(format!("Not supported version field value {version}"))),
        None => Ok(json),
    }
}

/// Kafka's error message, followed by the cause and its position. serde_json counts columns in bytes, so they are
/// converted to characters, as an editor counts them.
fn syntax_error(text: &str, error: &serde_json::Error) -> Message {
    let line = text.lines().nth(error.line().saturating_sub(1)).unwrap_or_default();
    let column = line
        .char_indices()
        .take_while(|(byte, _)| *byte < error.column())
        .count()
        .max(1);

    // serde_json gives the cause only together with its position.
    let cause = error
        .to_string()
        .replace(&format!(" at line {} column {}", error.line(), error.column()), "");
    with_advice(
        "The input string is not a valid JSON",
        message!("tool-json-syntax", cause, line = error.line(), column),
    )
}

pub(crate) fn topic(entry: &Value) -> Result<String, Message> {
    let topic = entry["topic"].as_str().map(str::to_owned);
    topic.ok_or_else(|| message!("tool-json-topic", entry = entry.to_string()))
}

pub(crate) fn partition(entry: &Value) -> Result<TopicPartition, Message> {
    Ok(TopicPartition { topic: topic(entry)?, partition: integer(entry, "partition")? })
}

/// The text as a JSON string.
pub(crate) fn quoted(text: &str) -> String {
    Value::from(text).to_string()
}

pub(crate) fn integer<T: TryFrom<i64>>(entry: &Value, field: &str) -> Result<T, Message> {
    let integer = entry[field].as_i64().and_then(|integer| T::try_from(integer).ok());
    integer.ok_or_else(|| message!("tool-json-integer", field, entry = entry.to_string()))
}
