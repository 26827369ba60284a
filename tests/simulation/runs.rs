//! Converts runs recorded on Apache Kafka (`tests/oracle/kafka-client.mjs`) to `Measures`, so that the same expressions
//! evaluate facts on recorded and simulated runs.

use std::collections::BTreeMap;

use serde_json::Value as Json;
use steplog::experiment::{Experiment, Measures};
use steplog::internals::experiment::{Acked, Drained, QueryResult, SendCompletion, Sent, Thrown};
use steplog::internals::node::RawResponse;
use steplog::internals::script::{StatementKind, Type, Value};
use steplog::node::{Duration, FetchedBatch, TopicPartition};
use steplog::record::Batch;

/// The logs come from the broker's files, in the order in which the programs drain the topics.
pub fn measures(experiment: &Experiment, run: &Json) -> Measures {
    let sends: Vec<Sent> = array(&run["sends"]).iter().map(sent).collect();
    let mut ids: BTreeMap<(String, String), i64> = BTreeMap::new();
    for (id, send) in (0..).zip(array(&run["sends"])) {
        ids.entry((text(&send["topic"]), record_name(send))).or_insert(id);
    }
    let printed = array(&run["printed"]).iter().map(|line| text(line).into()).collect();
    let counters = run["counters"].as_object().unwrap().iter();
    let ended = run["ended"].as_object().unwrap().iter();
    let hooks = array(&run["hooks"]);
    // Reversed so that a node's first hook wins, as in steplog's own runs.
    let node_at = |actions: &[&str]| {
        let hooks = hooks
            .iter()
            .rev()
            .filter(|hook| actions.contains(&hook["action"].as_str().unwrap()));
        hooks
            .map(|hook| (hook["node"].as_i64().unwrap() as i32, duration(&hook["end_ms"])))
            .collect()
    };
    let polled = array(&run["polled"]).iter().filter_map(|value| {
        // A tombstone has no value by which to find its send.
        let value = value.as_str()?;
        let sent = |((_, name), _): &(&(String, String), &i64)| name == value;
        ids.iter().find(sent).map(|(_, id)| *id)
    });
    Measures {
        sends,
        drained: drained(experiment, run, &ids),
        polled: polled.collect(),
        dead_at: node_at(&["kill", "term", "power-cut", "disk-lost"]),
        serving_at: node_at(&["start"]),
        ended: ended.map(|(client, at)| (client.clone(), duration(at))).collect(),
        counters: counters
            .map(|(name, count)| (name.clone(), count.as_i64().unwrap()))
            .collect(),
        answers: entries(&run["answers"])
            .map(|(name, responses)| (name, array(responses).iter().map(raw_response).collect()))
            .collect(),
        kept: entries(&run["kept"])
            .map(|(name, json)| (name.clone(), kept(experiment, &name, json)))
            .collect(),
        reached: entries(&run["reached"])
            .map(|(label, at)| (label, duration(at)))
            .collect(),
        printed,
        tables: entries(&run["tables"])
            .map(|(name, rows)| (name, rows_of(rows)))
            .collect(),
        ..Measures::default()
    }
}

fn array(json: &Json) -> &[Json] {
    json.as_array().map_or(&[], Vec::as_slice)
}

/// The entries of an object, or none if it is absent.
fn entries(json: &Json) -> impl Iterator<Item = (String, &Json)> {
    json.as_object()
        .into_iter()
        .flatten()
        .map(|(name, value)| (name.clone(), value))
}

fn raw_response(json: &Json) -> RawResponse {
    RawResponse::Answered {
        error_code: json["error_code"].as_i64().unwrap() as i16,
        base_offset: json["base_offset"].as_i64().unwrap(),
        record_errors: json["record_errors"].as_i64().unwrap() as u32,
    }
}

/// A stored result, field by field.
fn kept(experiment: &Experiment, name: &str, json: &Json) -> QueryResult {
    let mut results = experiment.programs.iter().flat_map(|program| &program.kept);
    let fields = results
        .find(|(known, _)| known == name)
        .into_iter()
        .flat_map(|(_, asks)| asks.fields());
    let value = |json: &Json, of: Type| match of {
        Type::Number => Value::Int(json.as_i64().unwrap()),
        Type::Text => Value::Text(text(json)),
        Type::Texts => Value::Texts(array(json).iter().map(text).collect()),
        _ => Value::List(array(json).iter().map(|number| number.as_i64().unwrap()).collect()),
    };
    // Java's Admin does not report every field, such as a share group's assignor.
    fields
        .filter_map(|(name, field, of)| Some((field, value(json.get(name)?, of))))
        .collect()
}

fn text(json: &Json) -> String {
    json.as_str()
        .unwrap_or_else(|| panic!("{json} is not a string"))
        .to_string()
}

fn duration(ms: &Json) -> Duration {
    Duration((ms.as_f64().unwrap() * 1000.0) as u64)
}

/// Each row is a key and a value.
fn rows_of(rows: &Json) -> Vec<(String, String)> {
    array(rows).iter().map(|row| (text(&row[0]), text(&row[1]))).collect()
}

/// Identifies a record by its value, or by its key if the value is null.
fn record_name(send: &Json) -> String {
    let name = if send["value"].is_null() { &send["key"] } else { &send["value"] };
    name.as_str().unwrap_or_default().to_string()
}

fn sent(send: &Json) -> Sent {
    let result = match send["error_class"].as_str() {
        Some(class) => Err(Thrown { class: class.to_string(), message: text(&send["error_message"]) }),
        None => Ok(Acked {
            partition: send["partition"].as_i64().unwrap() as i32,
            offset: send["offset"].as_i64().unwrap(),
            timestamp: send["timestamp"].as_i64().unwrap(),
        }),
    };
    Sent {
        client: text(&send["client"]).into(),
        topic: text(&send["topic"]).into(),
        value: send["value"].as_str().unwrap_or_default().into(),
        sent_at: duration(&send["sent_ms"]),
        // It is −1 for a Java client, whose interceptor does not see `send` return.
        returned_at: (send["returned_ms"] != -1.0).then(|| duration(&send["returned_ms"])),
        threw: send["threw"] == true,
        outcome: Some(SendCompletion { at: duration(&send["told_ms"]), result }),
    }
}

/// `None` if no program drains anything.
fn drained(experiment: &Experiment, run: &Json, ids: &BTreeMap<(String, String), i64>) -> Option<Drained> {
    let steps = experiment.programs.iter().flat_map(|program| &program.steps);
    let topics: Vec<&String> = steps
        .filter_map(|step| match &step.what {
            StatementKind::Drain { topic } => Some(topic),
            _ => None,
        })
        .collect();
    let mut drained = Drained::default();
    for topic in &topics {
        let partitions = experiment
            .topics
            .iter()
            .find(|known| known.name == **topic)
            .unwrap()
            .partitions;
        for partition in 0..partitions {
            for hex in array(&run["logs"][format!("{topic}-{partition}")]) {
                let bytes = bytes(hex);
                let batch = Batch::new(&bytes[..]).unwrap();
                if batch.is_control_batch() {
                    continue;
                }
                for record in batch.records().unwrap() {
                    let record = record.unwrap();
                    let name = record.value.or(record.key).unwrap_or_default();
                    let name = String::from_utf8(name.to_vec()).unwrap();
                    match ids.get(&((*topic).clone(), name)) {
                        Some(id) => drained.ids.push(*id),
                        None => drained.strangers += 1,
                    }
                }
                let partition = TopicPartition { topic: (*topic).clone(), partition };
                drained.batches.push(FetchedBatch { partition, bytes: bytes.into() });
            }
        }
    }
    (!topics.is_empty()).then_some(drained)
}

fn bytes(hex: &Json) -> Vec<u8> {
    let hex = text(hex);
    (0..hex.len())
        .step_by(2)
        .map(|at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap())
        .collect()
}
