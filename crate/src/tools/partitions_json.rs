//! Reads `{"partitions": [{"topic": "t", "partition": 0, …}]}`, the input of kafka-delete-records and kafka-leader-election.

use serde_json::Value;

use crate::client::topics::display;
use crate::node::TopicPartition;
use crate::ordered::BTreeMap;

/// Each partition with its JSON object.
pub fn parse(text: &str) -> Result<BTreeMap<TopicPartition, Value>, String> {
    let json: Value = serde_json::from_str(text).map_err(|_| "The input string is not a valid JSON")?;
    if let Some(version) = json.get("version").filter(|version| **version != 1) {
        return Err(format!("Not supported version field value {version}"));
    }
    let mut partitions = BTreeMap::new();
    for entry in json["partitions"].as_array().ok_or("Missing partitions field")? {
        let topic =
            entry["topic"].as_str().ok_or_else(|| format!("Expected a string in the field `topic` of {entry}"))?;
        let partition = TopicPartition { topic: topic.to_owned(), partition: integer(entry, "partition")? };
        if partitions.insert(partition.clone(), entry.clone()).is_some() {
            return Err(format!("The JSON contains duplicate topic partitions: {}", display(&partition)));
        }
    }
    Ok(partitions)
}

pub fn integer<T: TryFrom<i64>>(entry: &Value, field: &str) -> Result<T, String> {
    let integer = entry[field].as_i64().and_then(|integer| T::try_from(integer).ok());
    integer.ok_or_else(|| format!("Expected an integer in the field `{field}` of {entry}"))
}
