//! Replays scenarios recorded from Kafka's own `GroupCoordinatorShard`: see `tests/fixtures/groups/README.md`.
//!
//! A scenario is a list of steps. After each step, our coordinator must have sent the same responses as Kafka's. Member
//! ids are random, so the test learns which of ours stands for which of Kafka's. It also collects the records that Kafka
//! wrote in a second log, and sometimes reloads the shard from that log. All bytes are written in hexadecimal.

use std::io::{BufRead, BufReader};

use bytes::Bytes;
use regex_lite::Regex;
use serde::Deserialize;
use serde_json::{Value, json};

use super::{Coordinator, Log, Outcome};
use crate::basics::ordered::BTreeMap;
use crate::kafka::coordinator::CoordinatorRecord;
use crate::kafka::coordinator::group::record::GroupRecord;
use crate::kafka::coordinator::group::{GroupResponse, Operation};
use crate::kafka::metadata::MetadataRecord;
use crate::protocol::record::{
    BatchBuilder, EndTransactionMarker, NO_SEQUENCE, ProducerIdentity, end_transaction_marker_batch,
};
use crate::protocol::wire::messages::consumer_group_describe::ConsumerGroupDescribeResponse;
use crate::protocol::wire::messages::delete_groups::DeleteGroupsResponse;
use crate::protocol::wire::messages::describe_groups::DescribeGroupsResponse;
use crate::protocol::wire::messages::offset_commit::OffsetCommitRequest;
use crate::protocol::wire::messages::offset_fetch::{OffsetFetchRequest, OffsetFetchResponse};
use crate::protocol::wire::prefixed::decode_versioned;
use crate::protocol::wire::{ApiKey, ErrorCode, Message};

#[derive(Deserialize)]
struct Scenario {
    settings: BTreeMap<String, String>,
    steps: Vec<Step>,
}

#[derive(Deserialize, Default)]
#[serde(default)]
struct Step {
    /// `wait`, `request`, `reload` or `marker`. Any other kind is a metadata record.
    kind: String,
    /// The duration of a wait.
    ms: u64,
    /// The API key of a request, or the type of a metadata record.
    key: i16,
    version: i16,
    client: String,
    /// The request or the metadata record, after a version of two bytes.
    body: String,
    /// The producer id of a marker.
    producer: i64,
    /// Whether a marker commits its transaction.
    commit: bool,
    /// The responses that Kafka sent in this step, also to earlier requests.
    responses: Vec<Response>,
    /// Producer id, key and value.
    records: Vec<(i64, String, Option<String>)>,
}

#[derive(Deserialize)]
struct Response {
    /// The index of the request's step.
    token: u64,
    body: Option<String>,
    error: Option<i16>,
    message: Option<String>,
}

#[test]
fn random_clients_get_kafkas_responses_at_the_same_steps() {
    let path = std::env::var_os("GROUP_SCENARIOS")
        .unwrap_or(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/groups/scenarios.jsonl.gz").into());
    let lines = BufReader::new(flate2::read::GzDecoder::new(std::fs::File::open(path).unwrap())).lines();

    let mut count = 0;
    let mut failures = Vec::new();
    for (seed, line) in lines.enumerate() {
        let result = replay(serde_json::from_str(&line.unwrap()).unwrap());
        if let Err(error) = &result {
            failures.push(format!("scenario {seed}, {error}"));
        }
        count += 1;
    }

    assert!(count > 0 && failures.is_empty(), "{} scenarios differ:\n{}", failures.len(), failures.join("\n"));
}

fn replay(scenario: Scenario) -> Result<(), String> {
    let mut replay = Replay {
        coordinator: Coordinator::new(scenario.settings),
        kafka_log: Log::default(),
        member_ids: BTreeMap::new(),
        random_id: Regex::new(r"(client[\d.]+)-[0-9a-f-]{36}|[\w-]{22}").unwrap(),
    };

    for (index, step) in (0..).zip(&scenario.steps) {
        replay.run(index, step);
        replay.append_kafkas_records(step);
        replay
            .compare(step, &scenario.steps)
            .map_err(|difference| format!("step {index}: {difference}"))?;
    }
    Ok(())
}

struct Replay {
    coordinator: Coordinator,
    kafka_log: Log,
    /// Our member id for each of Kafka's, in hexadecimal.
    member_ids: BTreeMap<String, String>,
    /// Matches a generated member id: a client id with a hexadecimal UUID, or a UUID in base 64.
    random_id: Regex,
}

impl Replay {
    fn run(&mut self, index: u64, step: &Step) {
        match step.kind.as_str() {
            "wait" => self.coordinator.wait(step.ms),
            "request" => self
                .coordinator
                .send(index, &step.client, step.version, self.operation(step)),
            // Every third step's reload uses the log that Kafka wrote, which checks that we can load Kafka's records.
            "reload" if index.is_multiple_of(3) => {
                self.member_ids.clear();
                self.coordinator.load(self.kafka_log.clone());
            }
            "reload" => self.coordinator.load(self.coordinator.log.clone()),
            "marker" => {
                let marker = EndTransactionMarker { committed: step.commit, coordinator_epoch: 0 };
                let batch = end_transaction_marker_batch(0, 0, 0, step.producer, 0, marker);
                self.kafka_log.append(&batch);
                self.coordinator.log.append(&batch);
                self.coordinator
                    .runtime
                    .on_marker(0, step.producer, step.commit, self.coordinator.log.end_offset);
            }
            // Any other step is a metadata record.
            _ => {
                self.coordinator.image.end_offset = index as i64;
                // The frame is its own version (1), the record's type, the low byte of its version, and the record.
                let framed = unhex(&format!("01{:02x}{}", step.key, &step.body[2..]));
                self.coordinator
                    .change_metadata(MetadataRecord::decode(&framed).unwrap());
            }
        }
    }

    fn append_kafkas_records(&mut self, step: &Step) {
        for &(producer_id, ref key, ref value) in &step.records {
            let key = unhex(key);
            let value = value.as_deref().map(unhex);
            if let Some(record) = GroupRecord::decode(&key, value.as_ref()).unwrap() {
                assert_eq!(record.encode().unwrap(), (key.clone(), value.clone()), "{record:?}");
            }

            let mut batch = BatchBuilder::new().transactional(producer_id >= 0);
            batch.append(0, Some(&key), value.as_deref(), std::iter::empty());
            let producer = ProducerIdentity { producer_id, producer_epoch: 0, base_sequence: NO_SEQUENCE };
            self.kafka_log.append(&batch.build(producer));
        }
    }

    /// Decodes a recorded request, with Kafka's member ids replaced by ours.
    fn operation(&self, step: &Step) -> Operation {
        let body = &self
            .member_ids
            .iter()
            .fold(step.body.clone(), |body, (kafkas, ours)| body.replace(kafkas, ours));
        let group_id = "g".to_string();
        match ApiKey(step.key) {
            ApiKey::JOIN_GROUP => Operation::Join(decode(body)),
            ApiKey::SYNC_GROUP => Operation::Sync(decode(body)),
            ApiKey::HEARTBEAT => Operation::Heartbeat(decode(body)),
            ApiKey::LEAVE_GROUP => Operation::Leave(decode(body)),
            ApiKey::CONSUMER_GROUP_HEARTBEAT => Operation::ConsumerHeartbeat(decode(body)),
            ApiKey::TXN_OFFSET_COMMIT => Operation::CommitTransactionalOffsets(decode(body)),
            ApiKey::OFFSET_DELETE => Operation::DeleteOffsets(decode(body)),
            ApiKey::DESCRIBE_GROUPS => Operation::Describe { group_id },
            ApiKey::CONSUMER_GROUP_DESCRIBE => Operation::DescribeConsumerGroup { group_id },
            ApiKey::DELETE_GROUPS => Operation::Delete { group_id },
            ApiKey::OFFSET_FETCH => {
                let mut request: OffsetFetchRequest = decode(body);
                Operation::FetchOffsets { group: request.groups.remove(0), require_stable: request.require_stable }
            }
            _ => {
                let mut request: OffsetCommitRequest = decode(body);
                request.topics[0].topic_id = self.coordinator.image.topic_ids[&request.topics[0].name];
                Operation::CommitOffsets(request)
            }
        }
    }

    fn compare(&mut self, step: &Step, steps: &[Step]) -> Result<(), String> {
        let mut responses = std::mem::take(&mut self.coordinator.responses);
        for recorded in &step.responses {
            let key = ApiKey(steps[recorded.token as usize].key);
            let kafkas = recorded_outcome(key, recorded);
            let ours = responses
                .remove(&recorded.token)
                .ok_or_else(|| format!("no response, Kafka: {kafkas:?}"))?;

            let mut kafkas = outcome_json(&kafkas);
            let mut ours = outcome_json(&ours);
            if key == ApiKey::JOIN_GROUP {
                self.learn_member_ids(&kafkas, &ours);
            } else if key == ApiKey::CONSUMER_GROUP_HEARTBEAT {
                kafkas["errorMessage"] = json!(recorded.message);
            } else if key == ApiKey::LEAVE_GROUP && recorded.error.is_some() {
                // Kafka's service, not its shard, moves the error of an unknown group to the members.
                ours = ours["members"][0].take();
            }

            let kafkas = self.normalize("", &kafkas);
            let ours = self.normalize("", &ours);
            if kafkas != ours {
                return Err(format!("{}\n  Kafka: {kafkas}\n  ours:  {ours}", key.name()));
            }
        }

        // Kafka never responds to the held SyncGroup of a member that it removes.
        responses.retain(|_, outcome| !matches!(outcome, Err(ErrorCode::UNKNOWN_MEMBER_ID)));
        if responses.is_empty() { Ok(()) } else { Err(format!("Kafka did not respond yet: {responses:?}")) }
    }

    /// Pairs the member ids in Kafka's JoinGroup response with those in ours.
    fn learn_member_ids(&mut self, kafkas: &Value, ours: &Value) {
        let hex_ids = |response: &Value| {
            // The response has the id of its recipient, and for a leader those of all members.
            let members = response["members"].as_array().into_iter().flatten();
            let mut ids: Vec<String> = Vec::new();
            for member in [response].into_iter().chain(members) {
                if let Some(id) = member["memberId"].as_str()
                    && !id.is_empty()
                {
                    ids.push(id.bytes().map(|byte| format!("{byte:02x}")).collect());
                }
            }
            ids
        };
        self.member_ids.extend(hex_ids(kafkas).into_iter().zip(hex_ids(ours)));
    }

    /// Sorts lists, drops the random part of member ids, and reduces an error to its code and message. `name` is the
    /// field that holds `value`, and is empty for the whole response.
    fn normalize(&self, name: &str, value: &Value) -> Value {
        match value {
            Value::Object(_) if name.is_empty() && value["errorCode"].as_i64().is_some_and(|code| code != 0) => {
                json!([value["errorCode"], self.normalize("errorMessage", &value["errorMessage"])])
            }
            Value::Object(fields) => fields
                .iter()
                .map(|(name, value)| (name, self.normalize(name, value)))
                .collect(),
            Value::Array(items) => {
                let mut items: Vec<Value> = items.iter().map(|item| self.normalize(name, item)).collect();
                items.sort_by_cached_key(Value::to_string);
                items.into()
            }
            Value::String(text) if matches!(name, "memberId" | "leader" | "errorMessage") => {
                json!(self.random_id.replace_all(text, "$1*"))
            }
            other => other.clone(),
        }
    }
}

fn recorded_outcome(key: ApiKey, response: &Response) -> Outcome {
    let Some(body) = &response.body else { return Err(ErrorCode(response.error.unwrap())) };
    Ok(match key {
        ApiKey::JOIN_GROUP => GroupResponse::Join(decode(body)),
        ApiKey::SYNC_GROUP => GroupResponse::Sync(decode(body)),
        ApiKey::HEARTBEAT => GroupResponse::Heartbeat(decode(body)),
        ApiKey::LEAVE_GROUP => GroupResponse::Leave(decode(body)),
        ApiKey::CONSUMER_GROUP_HEARTBEAT => GroupResponse::ConsumerHeartbeat(decode(body)),
        ApiKey::OFFSET_COMMIT => GroupResponse::CommitOffsets(decode(body)),
        ApiKey::TXN_OFFSET_COMMIT => GroupResponse::CommitTransactionalOffsets(decode(body)),
        ApiKey::OFFSET_DELETE => GroupResponse::DeleteOffsets(decode(body)),
        ApiKey::OFFSET_FETCH => GroupResponse::FetchOffsets(decode::<OffsetFetchResponse>(body).groups.remove(0)),
        ApiKey::DESCRIBE_GROUPS => GroupResponse::Describe(decode::<DescribeGroupsResponse>(body).groups.remove(0)),
        ApiKey::CONSUMER_GROUP_DESCRIBE => {
            GroupResponse::DescribeConsumerGroup(decode::<ConsumerGroupDescribeResponse>(body).groups.remove(0))
        }
        _ => return Err(ErrorCode(decode::<DeleteGroupsResponse>(body).results[0].error_code)),
    })
}

fn outcome_json(outcome: &Outcome) -> Value {
    fn to_json<M: Message>(message: M) -> Value {
        serde_json::from_str(&crate::protocol::wire::json::to_json(&message, M::SCHEMA.last_version)).unwrap()
    }
    match outcome.clone() {
        Ok(GroupResponse::Join(body)) => to_json(body),
        Ok(GroupResponse::Sync(body)) => to_json(body),
        Ok(GroupResponse::Heartbeat(body)) => to_json(body),
        Ok(GroupResponse::Leave(body)) => to_json(body),
        Ok(GroupResponse::ConsumerHeartbeat(body)) => to_json(body),
        Ok(GroupResponse::CommitOffsets(body)) => to_json(body),
        Ok(GroupResponse::CommitTransactionalOffsets(body)) => to_json(body),
        Ok(GroupResponse::DeleteOffsets(body)) => to_json(body),
        Ok(GroupResponse::FetchOffsets(group)) => {
            to_json(OffsetFetchResponse { groups: vec![group], ..Default::default() })
        }
        Ok(GroupResponse::Describe(group)) => {
            to_json(DescribeGroupsResponse { groups: vec![group], ..Default::default() })
        }
        Ok(GroupResponse::DescribeConsumerGroup(group)) => {
            to_json(ConsumerGroupDescribeResponse { groups: vec![group], ..Default::default() })
        }
        other => json!({ "errorCode": other.err().unwrap_or(ErrorCode::NONE).0 }),
    }
}

fn decode<M: Message>(hex: &str) -> M {
    decode_versioned(&unhex(hex)).unwrap()
}

fn unhex(hex: &str) -> Bytes {
    (0..hex.len())
        .step_by(2)
        .map(|at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap())
        .collect()
}
