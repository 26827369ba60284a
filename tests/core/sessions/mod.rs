//! Every recorded session of a real client and of Kafka's tools, replayed frame by frame: our broker responds with the
//! same error codes and the same fields as Apache Kafka 4.3.0 did.

mod ids;
mod shape;

use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;

use bytes::Bytes;
use serde::Deserialize;
use serde_json::{Value, json};
use steplog::node::{ConnId, Duration, ListenerId};
use steplog::wire::api::ListenerKind;
use steplog::wire::messages::find_coordinator::FindCoordinatorRequest;
use steplog::wire::messages::init_producer_id::InitProducerIdRequest;
use steplog::wire::{ApiKey, ErrorCode};

use ids::Ids;
use shape::shape;

use crate::support::shell::recorded::Differences;
use crate::support::shell::{CONTROLLER_LISTENER, Shell, config, fields, frame};

/// One line of a recording: the name of a session that begins, or an event of it.
#[derive(Deserialize, Default, Clone)]
#[serde(default)]
struct Line {
    session: Option<String>,
    us: u64,
    conn: String,
    dir: String,
    eof: bool,
    raw: bool,
    key: i16,
    version: i16,
    hex: String,
}

/// Clients that were recorded against the same broker, in order.
struct Group {
    clients: &'static [&'static str],
    /// The internal topics and a producer id block already existed.
    is_warm: bool,
    properties: &'static [(&'static str, &'static str)],
}

const GROUPS: &[Group] = &[
    Group { clients: &["kafka-tools"], is_warm: false, properties: &[] },
    Group {
        clients: &[
            "java-4.3.0",
            "java-3.6.1",
            "franz-go-1.22.3",
            "sarama-1.61.1",
            "kafkajs-2.2.4",
            "platformatic-kafka-1.35.0",
            "confluent-kafka-2.16.1",
            "kafka-python-3.0.12",
            "aiokafka-0.14.0",
            "kcat-librdkafka-2.0.2",
        ],
        is_warm: true,
        properties: &[],
    },
    // This session requests a missing topic in every Metadata version before Kafka has auto-created it.
    Group { clients: &["edge"], is_warm: false, properties: &[("auto.create.topics.enable", "false")] },
];

/// From this session on the tools were recorded on a new broker: its metadata offsets start again.
const SECOND_TOOLS_BROKER: (&str, &str) = ("kafka-tools", "topics-create-plain");

/// Longer than any client waits.
const RESPONSE_TIMEOUT: Duration = Duration(40_000_000);

#[test]
fn every_recorded_session_gets_the_same_codes_and_fields() {
    let mut differences = Differences::load("sessions");
    for group in GROUPS {
        let mut replay = Replay::new(group.properties);
        if group.is_warm {
            replay.warm_up();
        }
        for client in group.clients {
            replay.run(client, &mut differences);
        }
    }
    differences.finish();
}

struct Replay {
    client: &'static str,
    session: String,
    shell: Shell,
    ids: Ids,
    conns: BTreeMap<String, ConnId>,
    /// Requests that are not replayed, by connection and correlation id.
    skipped: BTreeSet<(String, i32)>,
    /// Requests that lost a race on Kafka, each with the listed difference.
    too_early: BTreeMap<(String, i32), &'static str>,
    last_us: u64,
    exchanges: BTreeMap<String, u32>,
}

impl Replay {
    fn new(properties: &[(&str, &str)]) -> Replay {
        let mut all = vec![
            ("listeners", "PLAINTEXT://127.0.0.1:25092,CONTROLLER://127.0.0.1:24092"),
            ("group.initial.rebalance.delay.ms", "0"),
            ("offsets.topic.num.partitions", "3"),
            ("transaction.state.log.num.partitions", "3"),
            ("share.coordinator.state.topic.num.partitions", "3"),
        ];
        all.extend(properties);
        let shell = Shell::start(config(&all));
        Replay {
            client: "",
            session: String::new(),
            shell,
            ids: Ids::default(),
            conns: BTreeMap::new(),
            skipped: BTreeSet::new(),
            too_early: BTreeMap::new(),
            last_us: 0,
            exchanges: BTreeMap::new(),
        }
    }

    fn warm_up(&mut self) {
        let conn = self.shell.connect();
        for key_type in [0, 1] {
            self.shell
                .send(conn, frame(1, 0, &FindCoordinatorRequest { key_type, ..Default::default() }));
        }
        self.shell.send(conn, frame(0, 0, &InitProducerIdRequest::default()));
        self.shell.close(conn);
    }

    fn run(&mut self, client: &'static str, differences: &mut Differences) {
        self.client = client;
        let mut lines = recording(client).into_iter().peekable();
        while let Some(mut line) = lines.next() {
            if let Some(session) = line.session.take() {
                if (client, session.as_str()) == SECOND_TOOLS_BROKER {
                    *self = Replay { client, ..Replay::new(&[]) };
                }
                let mut ahead = lines.clone();
                self.begin(session, ahead.by_ref().take_while(|line| line.session.is_none()));
                continue;
            }
            self.shell.wait(Duration(line.us.saturating_sub(self.last_us)));
            self.last_us = self.last_us.max(line.us);
            if line.eof {
                if let Some(conn) = self.conns.remove(&line.conn)
                    && !self.shell.closed.contains(&conn)
                {
                    self.shell.close(conn);
                }
            } else if line.raw {
                // An incomplete frame.
            } else if line.dir == "req" {
                self.request(&line, differences);
            } else {
                self.response(&line, differences);
            }
        }
    }

    fn begin(&mut self, session: String, lines: impl Iterator<Item = Line>) {
        for (_, conn) in std::mem::take(&mut self.conns) {
            if !self.shell.closed.contains(&conn) {
                self.shell.close(conn);
            }
        }
        self.session = session;
        self.last_us = 0;
        self.skipped.clear();
        self.exchanges.clear();
        self.too_early = lines
            .filter(|line| line.dir == "resp" && !line.hex.is_empty())
            .filter_map(|line| lost_race(&line).map(|case| ((line.conn, correlation_id(&hex(&line.hex), 0)), case)))
            .collect();
    }

    fn request(&mut self, line: &Line, differences: &mut Differences) {
        let frame = hex(&line.hex);
        let (kind, listener) = match line.conn.starts_with('c') {
            true => (ListenerKind::Controller, CONTROLLER_LISTENER),
            false => (ListenerKind::Broker, ListenerId(0)),
        };
        let api = ApiKey(line.key).api();
        // This heartbeat is only rejected, and the sessions were recorded with its feature enabled.
        let is_disabled = ApiKey(line.key).name() == "StreamsGroupHeartbeat";
        if is_disabled || api.is_some_and(|api| api.served(kind).is_none() && api.is_on(kind)) {
            let case = format!("API {}", ApiKey(line.key).name());
            differences.compare(&case, &json!("answered"), &json!("not served"));
            self.skipped.insert((line.conn.clone(), correlation_id(&frame, 4)));
            return;
        }
        if let Some(case) = self.too_early.get(&(line.conn.clone(), correlation_id(&frame, 4))) {
            differences.compare(case, &json!("not ready yet"), &json!("ready at once"));
            self.skipped.insert((line.conn.clone(), correlation_id(&frame, 4)));
            return;
        }
        let shell = &mut self.shell;
        let conn = *self
            .conns
            .entry(line.conn.clone())
            .or_insert_with(|| shell.connect_to(listener));
        if self.shell.closed.contains(&conn) {
            return;
        }
        let frame = self.ids.rewrite_request(&frame);
        let mut bytes = u32::try_from(frame.len()).expect("a frame").to_be_bytes().to_vec();
        bytes.extend(frame);
        self.shell.send(conn, bytes);
    }

    fn response(&mut self, line: &Line, differences: &mut Differences) {
        let recorded = hex(&line.hex);
        if self
            .skipped
            .remove(&(line.conn.clone(), correlation_id(&recorded, 0)))
        {
            return;
        }
        let key = ApiKey(line.key);
        let name = format!("{}/{} {} v{}", self.client, self.session, key.name(), line.version);
        let count = self.exchanges.entry(name.clone()).or_default();
        *count += 1;
        let case = format!("{name} #{count}");
        let Some(conn) = self.conns.get(&line.conn).copied() else { return };
        // The response to an unsupported ApiVersions version uses version 0.
        let version = if fields::response(&recorded, key, line.version).is_some() { line.version } else { 0 };
        let theirs = fields::response(&recorded, key, version).expect("a recorded response");
        let ours = match self.next_frame(conn) {
            Some(frame) => match fields::response(&frame, key, version) {
                Some(ours) => {
                    self.ids.map_ids(key, &theirs, &ours);
                    shape(&ours)
                }
                None => json!("unreadable"),
            },
            None if self.shell.closed.contains(&conn) => json!("closed"),
            None => json!("nothing"),
        };
        differences.compare(&case, &shape(&theirs), &ours);
    }

    fn next_frame(&mut self, conn: ConnId) -> Option<Bytes> {
        let until = self.shell.now + RESPONSE_TIMEOUT;
        loop {
            if let Some(frame) = self.shell.next_frame(conn) {
                return Some(frame);
            }
            if self.shell.closed.contains(&conn) || !self.shell.step(until) {
                return None;
            }
        }
    }
}

/// The listed difference, if Kafka refused the request for a state that takes no time on our single node. The client
/// retried it, so the first attempt is not sent: here it would succeed, and the retry would be a duplicate.
fn lost_race(response: &Line) -> Option<&'static str> {
    const PARTITION: &str = "a partition right after its creation";
    const TRANSACTION: &str = "a transaction right after its last change";
    let key = ApiKey(response.key);
    let races: &[(ErrorCode, &str)] = match key {
        // Produce before version 12 reports CONCURRENT_TRANSACTIONS as NOT_ENOUGH_REPLICAS.
        ApiKey::PRODUCE => {
            &[(ErrorCode::NOT_LEADER_OR_FOLLOWER, PARTITION), (ErrorCode::NOT_ENOUGH_REPLICAS, TRANSACTION)]
        }
        ApiKey::ADD_PARTITIONS_TO_TXN | ApiKey::ADD_OFFSETS_TO_TXN | ApiKey::TXN_OFFSET_COMMIT | ApiKey::END_TXN => {
            &[(ErrorCode::CONCURRENT_TRANSACTIONS, TRANSACTION)]
        }
        _ => return None,
    };
    let mut codes = Vec::new();
    walk(&fields::response(&hex(&response.hex), key, response.version)?, &mut |fields| {
        codes.extend(
            ["errorCode", "partitionErrorCode"]
                .iter()
                .filter_map(|name| fields.get(*name)?.as_i64()),
        );
    });
    races
        .iter()
        .find(|(error, _)| codes.contains(&error.0.into()))
        .map(|(_, case)| *case)
}

fn recording(client: &str) -> Vec<Line> {
    let path = format!("{}/tests/fixtures/sessions/{client}.jsonl.gz", env!("CARGO_MANIFEST_DIR"));
    let bytes = std::fs::read(&path).unwrap_or_else(|error| panic!("{path}: {error}"));
    let mut text = String::new();
    flate2::read::GzDecoder::new(bytes.as_slice())
        .read_to_string(&mut text)
        .expect("gzip");
    text.lines()
        .map(|line| serde_json::from_str(line).unwrap_or_else(|error| panic!("{path}: {error}")))
        .collect()
}

fn hex(text: &str) -> Bytes {
    let pairs = (0..text.len() / 2).map(|at| u8::from_str_radix(&text[2 * at..2 * at + 2], 16).expect("hex"));
    pairs.collect()
}

fn correlation_id(frame: &Bytes, at: usize) -> i32 {
    i32::from_be_bytes(frame[at..at + 4].try_into().expect("4 bytes"))
}

/// Visits every object in a JSON value.
fn walk<'a>(value: &'a Value, visit: &mut dyn FnMut(&'a serde_json::Map<String, Value>)) {
    match value {
        Value::Array(items) => items.iter().for_each(|item| walk(item, visit)),
        Value::Object(fields) => {
            visit(fields);
            fields.values().for_each(|value| walk(value, visit));
        }
        _ => {}
    }
}
