//! The script format, and a session that runs one scenario on a topic with two partitions.

use std::collections::BTreeMap;
use std::str::FromStr;

use bytes::Bytes;
use steplog::wire::messages::create_topics::{CreatableTopic, CreateTopicsRequest, CreateTopicsResponse};
use steplog::wire::messages::find_coordinator::{FindCoordinatorRequest, FindCoordinatorResponse};
use steplog::wire::{ErrorCode, Message, Uuid, decode_response};

use crate::support::shell::frame;

/// Results that depend on timing. A step is repeated until it has another one.
const TRANSIENT: [&str; 6] =
    ["COORDINATOR_", "NOT_COORDINATOR", "CONCURRENT_", "NOT_LEADER_", "UNKNOWN_TOPIC_", "Prepare"];

pub trait Broker {
    fn round_trip(&mut self, request: Bytes) -> Bytes;
    fn sleep(&mut self, ms: u64);
    fn wall_ms(&self) -> i64;
}

/// The title of each scenario, and its steps with their results.
pub fn scenarios(text: &str) -> impl Iterator<Item = (&str, Vec<(&str, &str)>)> {
    text.split("# ").skip(1).map(|scenario| {
        let (title, steps) = scenario.trim().split_once('\n').unwrap();
        (
            title,
            steps
                .lines()
                .map(|line| line.split_once(" => ").unwrap_or((line, "")))
                .collect(),
        )
    })
}

/// `verb [subject] [key=value | flag]...`
pub struct Step<'a>(pub &'a str);

impl Step<'_> {
    pub fn word(&self, index: usize) -> &str {
        self.0.split(' ').nth(index).unwrap()
    }

    pub fn has(&self, flag: &str) -> bool {
        self.0.split(' ').any(|word| word == flag)
    }

    pub fn get<T: FromStr>(&self, key: &str, default: T) -> T {
        let value = self
            .0
            .split(' ')
            .find_map(|word| word.strip_prefix(key)?.strip_prefix('='));
        value.map_or(default, |value| value.parse().ok().expect(self.0))
    }
}

pub fn error_name(code: i16) -> String {
    ErrorCode(code).name().to_owned()
}

pub struct Session<B> {
    pub broker: B,
    /// Also the group id, and the prefix of the transactional ids.
    pub topic: String,
    pub topic_id: Uuid,
    pub started_ms: i64,
    pub producer_ids: BTreeMap<String, i64>,
}

impl<B: Broker> Session<B> {
    pub fn new(broker: B, topic: &str) -> Session<B> {
        let mut session = Session {
            started_ms: broker.wall_ms(),
            broker,
            topic: topic.to_owned(),
            topic_id: Uuid::default(),
            producer_ids: BTreeMap::new(),
        };
        let topics = vec![CreatableTopic {
            name: topic.to_owned(),
            num_partitions: 2,
            replication_factor: 1,
            ..Default::default()
        }];
        let created: CreateTopicsResponse =
            session.call(7, &CreateTopicsRequest { topics, timeout_ms: 30_000, ..Default::default() });
        session.topic_id = created.topics[0].topic_id;
        for key_type in [0, 1] {
            let request = FindCoordinatorRequest { key: topic.to_owned(), key_type, ..Default::default() };
            session.retry(|session| error_name(session.call::<FindCoordinatorResponse>(3, &request).error_code));
        }
        for step in ["ends partition=0", "ends partition=1"] {
            session.run(step);
        }
        session
    }

    pub fn call<R: Message>(&mut self, version: i16, request: &impl Message) -> R {
        decode_response(&self.broker.round_trip(frame(version, 1, request)), version)
            .unwrap()
            .1
    }

    pub fn run(&mut self, line: &str) -> String {
        let step = Step(line);
        let result = self.retry(|session| session.query(&step).unwrap_or_else(|| session.request(&step)));
        if step.word(0) == "end" {
            // The markers are written after the response.
            self.run(&format!("state {}", step.word(1)));
        }
        result
    }

    fn retry(&mut self, attempt: impl Fn(&mut Self) -> String) -> String {
        for _ in 0..500 {
            let result = attempt(self);
            if !TRANSIENT.iter().any(|prefix| result.starts_with(prefix)) {
                return result;
            }
            self.broker.sleep(20);
        }
        attempt(self)
    }

    pub fn transactional_id(&self, step: &Step<'_>) -> String {
        format!("{}-{}", self.topic, step.word(1))
    }

    pub fn producer_name(&self, id: i64) -> &str {
        self.producer_ids.iter().find(|(_, known)| **known == id).unwrap().0
    }
}
