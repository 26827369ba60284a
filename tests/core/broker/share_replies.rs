//! Replays the share group requests of `tests/oracle/programs/share/script.txt`. The responses, and the records in the
//! internal topics, must match those of Apache Kafka 4.3.0.

use std::collections::BTreeMap;

use bytes::Bytes;
use serde_json::{Value, json};
use steplog::disk::read_file;
use steplog::node::{ConnId, Duration};
use steplog::record::Batches;
use steplog::wire::json::to_json;
use steplog::wire::messages::group_records as group;
use steplog::wire::messages::share::fetch::ShareFetchResponse;
use steplog::wire::messages::share::records as share;
use steplog::wire::prefixed::read_prefix;
use steplog::wire::{ApiKey, Message, Uuid, decode, decode_response};

use super::config_replies::{bytes_of, map_topic_ids};
use crate::support::shell::recorded::{Differences, fixture, replace};
use crate::support::shell::{Seen, Shell, config, fields};

/// Fields that depend on the clock, on random topic ids or on the machine.
const VARYING: &[&str] =
    &["correlationId", "createTimestamp", "writeTimestamp", "assignmentTimestamp", "metadataHash", "port"];
/// Lists that Kafka fills from a hash map.
const UNORDERED: &[&str] =
    &["responses", "topics", "partitions", "groups", "members", "configs", "subscribedTopicNames"];

#[test]
fn share_group_responses_and_records_match_kafka() {
    let recorded = fixture("share-replies.json.gz");
    let properties = recorded["properties"].as_object().expect("properties").iter();
    let properties: Vec<_> = properties.map(|(key, value)| (key.as_str(), text(value))).collect();
    let mut shell = Shell::start(config(&properties));
    let mut replay = Replay::default();
    let mut differences = Differences::load("share");
    for case in recorded["cases"].as_array().expect("cases") {
        if let Some(ms) = case["wait_ms"].as_u64() {
            shell.wait(Duration::from_ms(ms));
        } else if let Some(name) = case["disconnect"].as_str() {
            replay
                .connections
                .remove(name)
                .into_iter()
                .for_each(|conn| shell.close(conn));
        } else if case["restart"] == true {
            shell = Shell::start_on(config(&properties), shell.kill(), 2);
            // The controller registers the broker again once its old session has expired.
            shell.wait(Duration::from_ms(15_000));
            replay.connections.clear();
        } else {
            let ours = match case["log"].as_str() {
                Some(topic) => replay.new_records(&mut shell, topic, &case["group"]),
                None => replay.exchange(&mut shell, case),
            };
            if let Some(kafkas) = case.get("reply") {
                differences.compare(text(&case["case"]), &replay.normalize(kafkas), &replay.normalize(&ours));
            }
        }
    }
    differences.finish();
}

#[derive(Default)]
struct Replay {
    connections: BTreeMap<String, ConnId>,
    /// Recorded → ours.
    topic_ids: BTreeMap<Uuid, Uuid>,
    /// The bytes of each internal topic that have been read.
    positions: BTreeMap<String, usize>,
}

impl Replay {
    fn exchange(&mut self, shell: &mut Shell, case: &Value) -> Value {
        let mut request = bytes_of(&case["request"]);
        for (recorded, ours) in &self.topic_ids {
            replace(&mut request, &recorded.0, &ours.0);
        }
        let conn = *self
            .connections
            .entry(text(&case["connection"]).into())
            .or_insert_with(|| shell.connect());
        let seen = shell.exchange(conn, request, Duration::from_ms(40_000));
        shell.wait(Duration::from_ms(10));
        let Seen::Reply(frame) = seen else {
            shell.close(conn);
            self.connections.remove(text(&case["connection"]));
            return json!(if seen == Seen::Closed { "closed" } else { "nothing" });
        };
        let key = ApiKey(case["api_key"].as_i64().expect("a key") as i16);
        let version = case["api_version"].as_i64().expect("a version") as i16;
        let mut response = fields::response(&frame, key, version).expect("a response");
        match key {
            ApiKey::CREATE_TOPICS => map_topic_ids(&mut self.topic_ids, &case["reply"]["topics"], &response["topics"]),
            ApiKey::SHARE_FETCH => list_batches(&mut response, &decode_response(&frame, version).expect("valid").1),
            _ => {}
        }
        response
    }

    fn new_records(&mut self, shell: &mut Shell, topic: &str, group_id: &Value) -> Value {
        let log = read_file(shell.server.disk_mut(), &format!("{topic}-0/00000000000000000000.log")).expect("a log");
        let start = self.positions.insert(topic.into(), log.len()).unwrap_or(0);
        let mut records = Vec::new();
        for batch in Batches::new(log.slice(start..)) {
            let batch = batch.expect("a batch");
            for record in batch.records().expect("uncompressed") {
                let record = record.expect("a record");
                records.extend(share_record(topic, record.key.expect("a key"), record.value));
            }
        }
        records
            .into_iter()
            .filter(|record| record["key"]["groupId"] == *group_id)
            .collect()
    }

    /// Also masks the topic ids, so that `differences.json` outlasts a new recording.
    fn normalize(&self, value: &Value) -> Value {
        let mut text = value.to_string();
        for (recorded, ours) in &self.topic_ids {
            text = text
                .replace(&recorded.to_string(), "{id}")
                .replace(&ours.to_string(), "{id}");
        }
        let mut value = serde_json::from_str(&text).expect("JSON");
        remove_variation(&mut value);
        value
    }
}

fn text(value: &Value) -> &str {
    value.as_str().expect("a string")
}

fn remove_variation(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(remove_variation),
        Value::Object(fields) => fields.retain(|name, field| {
            remove_variation(field);
            if UNORDERED.contains(&name.as_str())
                && let Some(items) = field.as_array_mut()
            {
                items.sort_by_cached_key(Value::to_string);
            }
            !VARYING.contains(&name.as_str())
        }),
        _ => {}
    }
}

/// Replaces each partition's records by the offset ranges of its whole batches.
fn list_batches(json: &mut Value, response: &ShareFetchResponse) {
    for (topic_index, topic) in response.responses.iter().enumerate() {
        for (index, partition) in topic.partitions.iter().enumerate() {
            let batches = Batches::new(partition.records.to_bytes().expect("in memory")).map_while(Result::ok);
            let ranges = batches.map(|batch| format!("{}-{}", batch.base_offset(), batch.last_offset()));
            let fields = json["responses"][topic_index]["partitions"][index]
                .as_object_mut()
                .expect("a partition");
            fields.remove("recordsSizeInBytes");
            fields.insert("records".into(), ranges.collect());
        }
    }
}

/// `None` for the records of other group types.
fn share_record(topic: &str, key: &[u8], value: Option<&[u8]>) -> Option<Value> {
    type Decode = fn(&[u8]) -> Value;
    let partition: Decode = unprefixed::<share::ShareSnapshotKey>;
    let member: Decode = unprefixed::<group::ConsumerGroupMemberMetadataKey>;
    let whole_group: Decode = unprefixed::<group::ConsumerGroupMetadataKey>;
    let record_type = read_prefix(&Bytes::copy_from_slice(key)).expect("a type");
    let (decode_key, decode_value): (Decode, Decode) = match (topic, record_type) {
        ("__share_group_state", 0) => (partition, unprefixed::<share::ShareSnapshotValue>),
        ("__share_group_state", _) => (partition, unprefixed::<share::ShareUpdateValue>),
        (_, 10) => (member, unprefixed::<share::ShareGroupMemberMetadataValue>),
        (_, 11) => (whole_group, unprefixed::<share::ShareGroupMetadataValue>),
        (_, 12) => (whole_group, unprefixed::<group::ConsumerGroupTargetAssignmentMetadataValue>),
        (_, 13) => (member, unprefixed::<group::ConsumerGroupTargetAssignmentMemberValue>),
        (_, 14) => (member, unprefixed::<share::ShareGroupCurrentMemberAssignmentValue>),
        (_, 15) => (whole_group, unprefixed::<share::ShareGroupStatePartitionMetadataValue>),
        _ => return None,
    };
    Some(json!({ "type": record_type, "key": decode_key(key), "value": value.map(decode_value) }))
}

fn unprefixed<M: Message>(bytes: &[u8]) -> Value {
    let message: M = decode(&Bytes::copy_from_slice(bytes), 2, 0).expect("version 0");
    serde_json::from_str(&to_json(&message, 0)).expect("JSON")
}
