//! Replays random scenarios recorded from Kafka's coordinator classes: see `tests/fixtures/groups/README.md`.

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader};

use bytes::Bytes;
use serde::Deserialize;
use serde_json::{Value, json};
use steplog::disk::{Disk, MemoryDisk, read_file};
use steplog::internals::metadata::MetadataRecord;
use steplog::node::Duration;
use steplog::record::{BatchBuilder, Batches, ProducerIdentity};
use steplog::wire::messages::create_partitions::{
    CreatePartitionsRequest, CreatePartitionsResponse, CreatePartitionsTopic,
};
use steplog::wire::{ApiKey, Uuid};

use super::config_replies::bytes_of;
use super::topic_changes::{create, delete};
use crate::support::shell::recorded::replace;
use crate::support::shell::{Shell, WALL_MS, config, fields};

const OFFSETS: &str = "__consumer_offsets";
const STATES: &str = "__share_group_state";

#[derive(Deserialize)]
struct Scenario {
    settings: BTreeMap<String, String>,
    steps: Vec<Step>,
}

/// Producer id, key and value.
type RecordedRecord = (i64, String, Option<String>);
type Record = (Vec<u8>, Option<Vec<u8>>);

#[derive(Deserialize, Default)]
#[serde(default)]
struct Step {
    kind: String,
    ms: u64,
    key: i16,
    version: i16,
    client: String,
    /// With its version as a prefix.
    body: String,
    responses: Vec<Value>,
    records: Vec<RecordedRecord>,
    states: Vec<RecordedRecord>,
    /// The new start of the state topic.
    pruned: Option<i64>,
}

#[test]
fn random_members_and_leaders_get_kafkas_responses_also_after_loading_kafkas_logs() {
    let path = std::env::var_os("SHARE_SCENARIOS")
        .unwrap_or(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/groups/share-scenarios.jsonl.gz").into());
    let lines = BufReader::new(flate2::read::GzDecoder::new(std::fs::File::open(path).unwrap())).lines();
    let results: Vec<_> = lines
        .map(|line| replay(&serde_json::from_str(&line.unwrap()).unwrap()))
        .collect();
    let failures = results
        .iter()
        .enumerate()
        .filter_map(|(seed, result)| Some((seed, result.as_ref().err()?)));
    let failures: Vec<String> = failures
        .map(|(seed, error)| format!("scenario {seed}, {error}"))
        .collect();
    assert!(!results.is_empty() && failures.is_empty(), "{}", failures.join("\n"));
}

fn replay(scenario: &Scenario) -> Result<(), String> {
    let mut settings = vec![("metadata.max.idle.interval.ms", "0")];
    settings.extend(
        scenario
            .settings
            .iter()
            .map(|(key, value)| (key.as_str(), value.as_str())),
    );
    let mut replay = Replay { shell: Shell::start(config(&settings)), topics: BTreeMap::new() };
    create(&mut replay.shell, OFFSETS);
    create(&mut replay.shell, STATES);
    let (steps, reads) = scenario
        .steps
        .split_at(scenario.steps.iter().position(|step| step.kind == "reload").unwrap());
    replay.run(steps)?;
    replay.shell.shut_down();
    replay.shell.wait(Duration::from_ms(5000));

    let mut ours = replay.shell.server.disk().clone();
    let mut kafkas = ours.clone();
    let states = replay.records(steps.iter().flat_map(|step| &step.states));
    if states.is_empty() {
        replace_log(&mut kafkas, OFFSETS, &replay.records(steps.iter().flat_map(|step| &step.records)));
    } else {
        let written = read_log(&mut ours, STATES);
        (0..states.len().max(written.len())).try_for_each(|offset| compare(states.get(offset), written.get(offset)))?;
        replace_log(&mut kafkas, STATES, &states);
    }
    for (name, disk) in [("our", ours), ("Kafka's", kafkas)] {
        replay.shell = Shell::start_on(config(&settings), disk, 2);
        replay.shell.wait(Duration::from_ms(1000));
        replay
            .run(&reads[1..])
            .map_err(|error| format!("after loading {name} log, {error}"))?;
    }
    Ok(())
}

struct Replay {
    shell: Shell,
    /// For each of Kafka's topic ids, the name and our id.
    topics: BTreeMap<Uuid, (String, Uuid)>,
}

impl Replay {
    fn run(&mut self, steps: &[Step]) -> Result<(), String> {
        for (index, step) in steps.iter().enumerate() {
            let at_step = |error| format!("step {index}: {error}");
            match step.kind.as_str() {
                "wait" => self.shell.wait(Duration::from_ms(step.ms)),
                "request" => self.exchange(step).map_err(at_step)?,
                _ => self.change_topic(step),
            }
            if let Some(offset) = step.pruned {
                let topic = self
                    .shell
                    .server
                    .state()
                    .topics
                    .into_iter()
                    .find(|topic| topic.name == STATES)
                    .unwrap();
                compare(offset, topic.partitions[0].log_start_offset).map_err(at_step)?;
            }
        }
        Ok(())
    }

    fn change_topic(&mut self, step: &Step) {
        // The frame of a metadata record has a one-byte version.
        let framed = bytes_of(&json!(format!("01{:02x}{}", step.key, &step.body[2..])));
        match MetadataRecord::decode(&framed.into()).unwrap() {
            MetadataRecord::Topic(topic) => {
                let id = self.create_in_name_order(&topic.name);
                self.topics.insert(topic.topic_id, (topic.name, id));
            }
            MetadataRecord::RemoveTopic(topic) => {
                assert_eq!(delete(&mut self.shell, &self.topics[&topic.topic_id].0), 0)
            }
            MetadataRecord::Partition(added) if added.partition_id > 0 => {
                let name = self.topics[&added.topic_id].0.clone();
                let count = added.partition_id + 1;
                let topics = vec![CreatePartitionsTopic { name, count, assignments: None, ..Default::default() }];
                let response: CreatePartitionsResponse = self
                    .shell
                    .request(3, &CreatePartitionsRequest { topics, ..Default::default() });
                assert_eq!(response.results[0].error_code, 0);
            }
            _ => {}
        }
    }

    /// Topic ids break ties. Those of `t0` to `t2` are ascending in the recording, so each gets a third of the range.
    fn create_in_name_order(&mut self, name: &str) -> Uuid {
        loop {
            let id = create(&mut self.shell, name);
            if format!("t{}", id.0[0] / 86) == name {
                return id;
            }
            delete(&mut self.shell, name);
        }
    }

    fn with_our_ids(&self, hex: &str) -> Vec<u8> {
        let mut bytes = bytes_of(&json!(hex));
        self.topics
            .iter()
            .for_each(|(kafkas, (_, ours))| replace(&mut bytes, &kafkas.0, &ours.0));
        bytes
    }

    fn records<'a>(&self, recorded: impl Iterator<Item = &'a RecordedRecord>) -> Vec<Record> {
        recorded
            .map(|(_, key, value)| (self.with_our_ids(key), value.as_ref().map(|hex| self.with_our_ids(hex))))
            .collect()
    }

    fn exchange(&mut self, step: &Step) -> Result<(), String> {
        let header = [step.key, step.version, 0, 0, step.client.len() as i16]
            .map(i16::to_be_bytes)
            .concat();
        let request = [&header, step.client.as_bytes(), &[0], &self.with_our_ids(&step.body)[2..]].concat();
        let conn = self.shell.connect();
        self.shell
            .send(conn, [&(request.len() as u32).to_be_bytes(), request.as_slice()].concat());
        let decode = |frame: Bytes| sorted(fields::response(&frame, ApiKey(step.key), step.version).unwrap());
        let ours = decode(self.shell.next_frame(conn).ok_or("no response")?);
        self.shell.close(conn);
        let kafkas = &step.responses[0];
        match kafkas["body"].as_str() {
            Some(body) => {
                compare(decode([&[0; 5], &self.with_our_ids(body)[2..]].concat().into()).to_string(), ours.to_string())
            }
            None => compare([&kafkas["error"], &kafkas["message"]], [&ours["errorCode"], &ours["errorMessage"]]),
        }
    }
}

fn compare<T: PartialEq + std::fmt::Debug>(kafkas: T, ours: T) -> Result<(), String> {
    if kafkas == ours { Ok(()) } else { Err(format!("\n  Kafka: {kafkas:?}\n  ours:  {ours:?}")) }
}

/// Sorts the lists that Kafka fills from hash maps.
fn sorted(value: Value) -> Value {
    match value {
        Value::Object(fields) if !fields.contains_key("stateBatches") => fields
            .into_iter()
            .map(|(name, value)| (name, sorted(value)))
            .collect(),
        Value::Array(items) => {
            let mut items: Vec<Value> = items.into_iter().map(sorted).collect();
            items.sort_by_cached_key(Value::to_string);
            items.into()
        }
        other => other,
    }
}

fn segment(topic: &str, extension: &str) -> String {
    format!("{topic}-0/00000000000000000000.{extension}")
}

fn read_log(disk: &mut MemoryDisk, topic: &str) -> Vec<Record> {
    let mut records = Vec::new();
    for batch in Batches::new(read_file(disk, &segment(topic, "log")).unwrap()).map(Result::unwrap) {
        for record in batch.records().unwrap().map(Result::unwrap) {
            records.push((record.key.unwrap().to_vec(), record.value.map(<[u8]>::to_vec)));
        }
    }
    records
}

fn replace_log(disk: &mut MemoryDisk, topic: &str, records: &[Record]) {
    let mut batch = BatchBuilder::new();
    for (key, value) in records {
        batch.append(WALL_MS, Some(key), value.as_deref(), std::iter::empty());
    }
    disk.replace(&segment(topic, "log"), &batch.build(ProducerIdentity::NONE))
        .unwrap();
    for index in ["index", "timeindex"] {
        disk.replace(&segment(topic, index), b"").unwrap();
    }
}
