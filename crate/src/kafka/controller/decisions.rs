//! Replays random requests recorded from Kafka's controller, and checks that this controller produces the same
//! responses and records (`tests/oracle/programs/ControllerDecisions.java`).
//!
//! In this file, `ours` is what steplog's controller produces, and `theirs` is what Kafka's controller recorded.
//!
//! Each line of the recording is a JSON object with the time in milliseconds (`at`) and the `records` that Kafka wrote.
//! There are three kinds of line:
//!
//! - `"task": "start"` begins a new cluster.
//! - Any other `task` is one run of a periodic task. `again` says whether the task had more work.
//! - A line without a task is a `request` for the API `key`, with Kafka's `response`. If Kafka has placed replicas,
//!   `draws` lists the random numbers that it used.
//!
//! After each line the test replays Kafka's records rather than ours, so that one difference does not cause others.

use std::fmt::Debug;
use std::io::Read;
use std::sync::Arc;

use bytes::Bytes;
use serde_json::Value;

use crate::basics::ordered::BTreeSet;
use crate::kafka::metadata::{MetadataImage, MetadataRecord, MetadataVersion};
use crate::protocol::config::ServerConfig;
use crate::protocol::node::{Address, Instant, Now, Rng};
use crate::protocol::wire::schema::Kind;
use crate::protocol::wire::{ApiKey, RequestFrame, Uuid, json, tree};

use super::active::Controller;
use super::placement::{ReplicaPlacer, usable_brokers};
use super::replication::ReplicationControl;

const CLUSTER: &str = "AAAAAAAAAAAAAAAAAAAAAA";

fn recorded() -> Vec<Value> {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/controller/decisions.jsonl.gz");
    let compressed = std::fs::read(path).expect("a fixture");
    let mut text = String::new();
    flate2::read::GzDecoder::new(compressed.as_slice())
        .read_to_string(&mut text)
        .expect("packed text");
    text.lines()
        .map(|line| serde_json::from_str(line).expect("JSON"))
        .collect()
}

fn hex(value: &Value) -> Vec<u8> {
    let text = value.as_str().expect("hex");
    (0..text.len())
        .step_by(2)
        .map(|at| u8::from_str_radix(&text[at..at + 2], 16).expect("hex"))
        .collect()
}

fn records(line: &Value) -> Vec<MetadataRecord> {
    let records = line["records"].as_array().expect("records").iter();
    records
        .map(|record| MetadataRecord::decode(&hex(record).into()).expect("a record"))
        .collect()
}

/// A controller with empty metadata and the recorded cluster's defaults.
fn controller() -> Controller {
    let mut properties = ServerConfig::standalone_properties(1, &Address { host: "127.0.0.1".to_string(), port: 9092 });
    for (key, value) in [("default.replication.factor", "2"), ("num.partitions", "3")] {
        properties.insert(key.to_string(), value.to_string());
    }
    let config = ServerConfig::from_properties(&properties).expect("valid");
    Controller::new(Arc::new(config), CLUSTER.to_string(), Rng::new(1))
}

/// Prepends a flexible-version request header without a client id.
fn request_frame(key: i16, version: i16, body: &[u8]) -> RequestFrame {
    let correlation_id = [0; 4];
    let null_client_id_and_no_tags = [0xff, 0xff, 0];
    let header =
        [&key.to_be_bytes()[..], &version.to_be_bytes(), &correlation_id, &null_client_id_and_no_tags].concat();
    RequestFrame::new([&header[..], body].concat().into()).expect("a header")
}

/// Prepends a response header: a correlation id of four zero bytes, and a zero byte for no tagged fields.
fn response_frame(body: &[u8]) -> Bytes {
    [&[0; 5], body].concat().into()
}

/// A response as JSON with topics and partitions sorted, because Kafka's order comes from hash maps.
fn readable(key: i16, version: i16, frame: &Bytes) -> Value {
    let (tree, error) = tree::response(frame, ApiKey(key), version);
    assert_eq!(error, None);
    let text = json::frame_to_json(frame, &tree, Kind::Response(key));
    sorted(serde_json::from_str(&text).expect("JSON"))
}

fn sorted(value: Value) -> Value {
    match value {
        Value::Array(items) if items.iter().all(Value::is_object) => {
            let mut items: Vec<Value> = items.into_iter().map(sorted).collect();
            items.sort_by_key(Value::to_string);
            items.into()
        }
        Value::Object(mut fields) => {
            // Other recordings cover the configs of a created topic.
            fields.remove("configs");
            fields
                .into_iter()
                .map(|(name, value)| (name, sorted(value)))
                .collect()
        }
        other => other,
    }
}

/// The encoded records, sorted for comparison.
fn bytes_of(records: &[MetadataRecord]) -> Vec<Bytes> {
    let mut bytes: Vec<Bytes> = records
        .iter()
        .map(|record| record.encode(MetadataVersion::LATEST).expect("valid"))
        .collect();
    bytes.sort();
    bytes
}

fn created_topic(records: &[MetadataRecord]) -> Option<Uuid> {
    records.iter().find_map(|record| match record {
        MetadataRecord::Topic(topic) => Some(topic.topic_id),
        _ => None,
    })
}

/// Replaces every occurrence of the id `from` with `to`.
fn replace_id(bytes: &Bytes, from: Uuid, to: Uuid) -> Bytes {
    let mut bytes = bytes.to_vec();
    while let Some(at) = bytes.windows(16).position(|window| window == from.0) {
        bytes[at..at + 16].copy_from_slice(&to.0);
    }
    bytes.into()
}

/// Checks that the placer produces Kafka's assignment from Kafka's random numbers.
fn check_placement(image: &MetadataImage, line: &Value, theirs: &[MetadataRecord]) {
    let draws = line["draws"]
        .as_array()
        .expect("draws")
        .iter()
        .map(|draw| draw.as_u64().expect("a number"));
    let mut draws = draws.chain(std::iter::repeat(0));
    let mut draw = |_| draws.next().unwrap_or_default();
    let mut placer = ReplicaPlacer::new(usable_brokers(image), &mut draw);
    for record in theirs {
        if let MetadataRecord::Partition(partition) = record {
            let factor = partition.replicas.len() as i16;
            assert_eq!(placer.place(factor, &mut draw).as_ref(), Ok(&partition.replicas));
        }
    }
}

/// Handles a recorded request. Returns both controllers' responses and the records that this one would write.
fn handle_request(
    controller: &mut Controller,
    line: &Value,
    now: Instant,
    theirs: &[MetadataRecord],
) -> (Answers, Vec<MetadataRecord>) {
    let key = line["key"].as_i64().expect("a key") as i16;
    let version = ApiKey(key).api().expect("known").last_version;
    let request = request_frame(key, version, &hex(&line["request"]));

    let mut ours = Vec::new();
    let mut answer = controller
        .dispatch(&request, Now { mono: now, wall_ms: 0 }, &mut ours)
        .expect("an answer");

    // Topic ids are random, so ours is replaced with Kafka's before the comparison.
    if let (Some(our_id), Some(their_id)) = (created_topic(&ours), created_topic(theirs)) {
        answer = replace_id(&answer, our_id, their_id);
        for record in &mut ours {
            let bytes = replace_id(&record.encode(MetadataVersion::LATEST).expect("valid"), our_id, their_id);
            *record = MetadataRecord::decode(&bytes).expect("a record");
        }
    }

    // Replica placement is random too. It is checked separately, with the random numbers that Kafka drew.
    if line["draws"].is_array() {
        check_placement(&controller.image, line, theirs);
        ours = theirs.to_vec();
    }

    let expected = response_frame(&hex(&line["response"]));
    (Answers { ours: readable(key, version, &answer), theirs: readable(key, version, &expected) }, ours)
}

struct Answers {
    ours: Value,
    theirs: Value,
}

/// Runs a periodic task once. Returns whether it has more work, and its records.
fn run_task(
    controller: &mut Controller,
    task: &str,
    now: Instant,
    theirs: &[MetadataRecord],
) -> (bool, Vec<MetadataRecord>) {
    let control = ReplicationControl { image: &controller.image, config: &controller.config };
    let mut ours = Vec::new();
    let again = match task {
        "balance" => control.balance_leaders(&mut ours),
        "unclean" => control.elect_unclean_leaders(&mut ours),
        "fence" => {
            // Kafka picks an arbitrary expired session, so try each.
            let expired: Vec<_> = controller.sessions.expired(now).collect();
            for session in &expired {
                ours.clear();
                let mut sessions = controller.sessions.clone();
                control.end_session(*session, &mut sessions, &mut ours);
                if bytes_of(&ours) == bytes_of(theirs) {
                    controller.sessions = sessions;
                    break;
                }
            }
            !expired.is_empty()
        }
        other => panic!("{other}"),
    };
    (again, ours)
}

#[test]
fn responses_and_records_match_kafkas_controller() {
    let mut controller = controller();
    let mut differences = Vec::new();
    // The pairs of API key and error code that the recording covers.
    let mut covered_errors = BTreeSet::new();

    for (number, line) in (1..).zip(recorded()) {
        let theirs = records(&line);
        let now = Instant(line["at"].as_u64().expect("a time") * 1000);
        let mut differs = |what: &str, ours: &dyn Debug, theirs: &dyn Debug| {
            differences.push(format!("line {number}, {what}: {line}\nours:    {ours:?}\nKafka's: {theirs:?}"));
        };

        controller.next_offset = controller.image.end_offset;
        let ours = match line["task"].as_str() {
            Some("start") => {
                controller = self::controller();
                controller.sessions.activate(&controller.image, now, None);
                theirs.clone()
            }
            Some(task) => {
                let (again, ours) = run_task(&mut controller, task, now, &theirs);
                if line["again"] != again {
                    differs("more work", &again, &line["again"]);
                }
                ours
            }
            None => {
                let (answer, ours) = handle_request(&mut controller, &line, now, &theirs);
                if answer.ours != answer.theirs {
                    differs("answer", &answer.ours.to_string(), &answer.theirs.to_string());
                }
                for code in codes(&answer.theirs) {
                    covered_errors.insert((line["key"].to_string(), code));
                }
                ours
            }
        };

        if bytes_of(&ours) != bytes_of(&theirs) {
            differs("records", &ours, &theirs);
        }
        for record in &theirs {
            controller.image.replay(controller.image.end_offset, record);
        }
    }

    let first: Vec<&str> = differences.iter().take(5).map(String::as_str).collect();
    assert!(first.is_empty(), "{} differences, among them:\n{}", differences.len(), first.join("\n\n"));
    assert!(covered_errors.len() >= 40, "{covered_errors:?}");
}

/// Every error code in a response.
fn codes(response: &Value) -> BTreeSet<i64> {
    match response {
        Value::Array(items) => items.iter().flat_map(codes).collect(),
        Value::Object(fields) => {
            let code = fields.get("errorCode").and_then(Value::as_i64);
            fields.values().flat_map(codes).chain(code).collect()
        }
        _ => BTreeSet::new(),
    }
}
