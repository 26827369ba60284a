//! Compares followers and leaders with recorded Apache Kafka replication traffic (`tests/fixtures/replication`).
//!
//! The recording has one partition on brokers 1, 2 and 3. Broker 1 leads, and is killed with three records that no
//! other replica has. Broker 2 is elected. Broker 1 then restarts, truncates those records, and rejoins the ISR.
//!
//! Each test runs one broker, feeds it the frames that its Kafka counterpart received, and compares what it sends.
//!
//! An *idle fetch* is one in which neither the request nor the response has any partition. The recording omits those.

use std::collections::{BTreeMap, VecDeque};
use std::io::Read;
use std::sync::Arc;

use bytes::Bytes;

use crate::kafka::broker::Broker;
use crate::kafka::broker::log_manager::{Identity, LogDir, LogDirs};
use crate::kafka::metadata::MetadataRecord;
use crate::kafka::network::Context;
use crate::kafka::network::connections::{Connections, RequestId};
use crate::kafka::network::peers::Peers;
use crate::protocol::config::ServerConfig;
use crate::protocol::disk::{MemoryDisk, Slice};
use crate::protocol::node::*;
use crate::protocol::record::{Batch, BatchBuilder, ProducerIdentity};
use crate::protocol::wire::messages::broker_lifecycle::Listener;
use crate::protocol::wire::messages::fetch::{FetchRequest, FetchResponse};
use crate::protocol::wire::messages::metadata_records::{
    PartitionChangeRecord, PartitionRecord, RegisterBrokerRecord, TopicRecord,
};
use crate::protocol::wire::{RequestFrame, Uuid, decode_response, encode_response, without_size};

use super::partition::PartitionKey;

/// The initial broker epochs. Broker 1 gets a new one when it restarts.
const EPOCHS: [(i32, i64); 3] = [(1, 15), (2, 19), (3, 14)];
const RESTARTED_EPOCH_OF_1: i64 = 109;
/// Times in the recording. There is no leader from `KILLED_US` to `LEADS_US`: broker 1 is down, and broker 2 has not
/// learned of its election yet.
const KILLED_US: u64 = 50_000_000;
const ELECTED_US: u64 = 56_800_000;
const LEADS_US: u64 = 58_000_000;
const BACK_US: u64 = 70_000_000;
/// The version of every recorded Fetch.
const FETCH_VERSION: i16 = 18;
/// Where the correlation id starts in a request: after the API key and version. A response begins with it.
const CORRELATION_ID_AT: usize = 4;
const CORRELATION_ID_SIZE: usize = 4;

#[derive(Debug, Clone)]
struct Frame {
    at: Instant,
    /// The connection's name. It begins with the destination: `b1` for broker 1, or `c` for a controller.
    conn: String,
    is_request: bool,
    bytes: Bytes,
}

impl Frame {
    fn correlation_id(&self) -> i32 {
        let at = if self.is_request { CORRELATION_ID_AT } else { 0 };
        i32::from_be_bytes(std::array::from_fn(|i| self.bytes[at + i]))
    }
}

/// All frames of the recording, in order.
fn recorded() -> Vec<Frame> {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/replication/truncation.jsonl.gz");
    let mut text = String::new();
    flate2::read::GzDecoder::new(std::fs::File::open(path).expect(path))
        .read_to_string(&mut text)
        .expect("text");

    let frame = |line: &str| {
        let line: serde_json::Value = serde_json::from_str(line).expect("JSON");
        let hex = line["hex"].as_str().expect("hex");
        let byte = |at: usize| u8::from_str_radix(&hex[at..at + 2], 16).expect("hex");
        Frame {
            at: Instant(line["t_us"].as_u64().expect("a time")),
            conn: line["conn"].as_str().expect("a connection").to_string(),
            is_request: line["dir"] == "req",
            bytes: (0..hex.len()).step_by(2).map(byte).collect(),
        }
    };
    text.lines().map(frame).collect()
}

/// The frames on the connections that a follower opened.
fn frames_of(follower: i32) -> Vec<Frame> {
    let frames = recorded();
    let client_id = format!("broker-{follower}-fetcher-0");
    let is_ours = |frame: &&Frame| {
        frame.is_request
            && frame
                .bytes
                .windows(client_id.len())
                .any(|bytes| bytes == client_id.as_bytes())
    };
    let conns: Vec<String> = frames
        .iter()
        .filter(is_ours)
        .map(|frame| frame.conn.clone())
        .collect();
    frames
        .into_iter()
        .filter(|frame| conns.contains(&frame.conn))
        .collect()
}

fn topic_id() -> Uuid {
    let response = frames_of(1)
        .into_iter()
        .find(|frame| !frame.is_request)
        .expect("an answer");
    fetch_response(&response.bytes).responses[0].topic_id
}

fn fetch_response(frame: &Bytes) -> FetchResponse {
    let (_, response) = decode_response(frame, FETCH_VERSION).expect("readable");
    response
}

/// A broker driven directly, without a server.
struct Node {
    broker: Broker,
    peers: Peers,
    disk: MemoryDisk,
    now: Instant,
    events: u64,
    metadata_end: i64,
    notes: Vec<Note>,
    /// The requests and responses that the broker sent, with their connections.
    sent: VecDeque<(ConnId, Bytes)>,
    /// The number of bytes sent on each connection so far.
    written: BTreeMap<ConnId, u64>,
    next_conn: u64,
}

impl Node {
    fn new(id: i32) -> Node {
        let address = Address { host: "127.0.0.1".to_string(), port: 9092 };
        let config = ServerConfig::from_properties(&ServerConfig::standalone_properties(id, &address)).expect("valid");
        let directory_id = Uuid([1; 16]);
        let identity = Identity { cluster_id: String::new(), directory_id, previous_broker_epoch: -1 };
        let mut log_dirs = LogDirs::default();
        log_dirs
            .all
            .push(LogDir { id: Some(directory_id), ..Default::default() });
        let connections = Connections::new(i32::MAX, Duration::from_ms(600_000));
        let mut broker = Broker::new(Arc::new(config), Rng::new(1), identity, log_dirs, connections, Instant::ZERO);
        broker.lifecycle.is_publishing = true;
        broker.replicas.broker_epoch = EPOCHS.iter().find(|(known, _)| *known == id).expect("known").1;

        let mut node = Node {
            broker,
            peers: Peers::new(id),
            disk: MemoryDisk::new(),
            now: Instant::ZERO,
            events: 0,
            metadata_end: 0,
            notes: Vec::new(),
            sent: VecDeque::new(),
            written: BTreeMap::new(),
            next_conn: 1000,
        };
        for (broker_id, broker_epoch) in EPOCHS {
            node.register(broker_id, broker_epoch);
        }

        let topic_id = topic_id();
        node.commit(TopicRecord { name: "t".into(), topic_id, ..Default::default() });
        node.commit(PartitionRecord {
            partition_id: 0,
            topic_id,
            replicas: vec![1, 2, 3],
            isr: vec![1, 2, 3],
            leader: 1,
            leader_epoch: 0,
            partition_epoch: 0,
            ..Default::default()
        });
        node
    }

    fn register(&mut self, broker_id: i32, broker_epoch: i64) {
        let listener = Listener { name: "PLAINTEXT".into(), host: "h".into(), port: 1, ..Default::default() };
        let end_points = vec![listener];
        self.commit(RegisterBrokerRecord { broker_id, broker_epoch, end_points, fenced: false, ..Default::default() });
    }

    fn elect_2(&mut self) {
        let topic_id = topic_id();
        let isr = Some(vec![2, 3]);
        self.commit(PartitionChangeRecord { partition_id: 0, topic_id, leader: 2, isr, ..Default::default() });
    }

    fn commit(&mut self, record: impl Into<MetadataRecord>) {
        let record = (self.metadata_end, Arc::new(record.into()));
        self.metadata_end += 1;
        self.run_event(|broker, _, cx| broker.apply_committed(cx, vec![record]));
    }

    /// Runs one event and all the work that it causes, as the server does.
    fn run_event(&mut self, event: impl FnOnce(&mut Broker, &mut Peers, &mut Context<'_>)) {
        self.events += 1;
        let id = EventId { branch: 0, ordinal: self.events };
        let at = At { event: id, now: Now { mono: self.now, wall_ms: 1_795_988_550_000 } };
        let mut effects = Vec::new();
        let mut cx = Context { disk: &mut self.disk, out: Outbox::new(at, &mut effects) };
        event(&mut self.broker, &mut self.peers, &mut cx);
        loop {
            if let Some(done) = self.peers.next_response() {
                self.broker.replicas.handle_leader_response(&mut cx, &done);
            } else if !self.broker.advance(&mut cx, &mut self.peers) {
                break;
            }
        }
        for effect in effects {
            self.apply_effect(effect.kind);
        }
    }

    fn apply_effect(&mut self, effect: EffectKind) {
        match effect {
            EffectKind::Connect { token, address } => {
                let conn = ConnId(self.next_conn);
                self.next_conn += 1;
                let opened = Input::Opened { conn, by: OpenedBy::Connect(token), peer: address };
                self.run_event(|_, peers, cx| {
                    peers.handle(&mut cx.out, &opened);
                });
            }
            EffectKind::Send { conn, chunks } => {
                let size = Slice::total_size(&chunks);
                self.sent.push_back((conn, without_size(chunks).expect("a frame")));
                let up_to = self.written.entry(conn).or_default();
                *up_to += size;
                self.broker.connections.written(conn, *up_to, self.now);
            }
            EffectKind::Note(note) => self.notes.push(note),
            _ => {}
        }
    }

    fn tick(&mut self, now: Instant) {
        self.now = now;
        self.run_event(|broker, _, cx| broker.tick(cx));
    }

    /// Delivers the leader's response to the previous request.
    fn respond(&mut self, conn: ConnId, frame: &[u8]) {
        let mut bytes = (frame.len() as u32).to_be_bytes().to_vec();
        bytes.extend_from_slice(frame);
        let input = Input::Bytes { conn, bytes: bytes.into() };
        self.run_event(|_, peers, cx| assert!(peers.handle(&mut cx.out, &input)));
    }

    fn key(&self) -> PartitionKey {
        *self.broker.replicas.partitions.keys().next().expect("a partition")
    }

    /// Adds one batch with these offsets, which the log had before the recording started. Its leader epoch is 0.
    fn append_earlier(&mut self, offsets: std::ops::Range<i64>) {
        let epoch = 0;
        let base_offset = offsets.start;
        let mut builder = BatchBuilder::new();
        offsets.for_each(|_| builder.append(0, None, Some(b"x"), std::iter::empty()));
        let mut batch = Batch::new(builder.build(ProducerIdentity::NONE).to_vec()).expect("a batch");
        batch.set_base_offset(base_offset);
        batch.set_partition_leader_epoch(epoch);
        self.append_unchanged(&batch.into_bytes().into(), epoch);
    }

    /// Appends batches to the log unchanged, with their own offsets.
    fn append_unchanged(&mut self, records: &Bytes, epoch: i32) {
        let key = self.key();
        self.run_event(|broker, _, cx| {
            let log = &mut broker.replicas.partitions.get_mut(&key).expect("held").log;
            log.append_as_follower(cx.disk, records, epoch, 0).expect("appended");
        });
    }
}

/// A request in hexadecimal, without its correlation id, which differs between the recording and the test.
fn comparable_request(frame: &[u8]) -> String {
    hex(&[&frame[..CORRELATION_ID_AT], &frame[CORRELATION_ID_AT + CORRELATION_ID_SIZE..]].concat())
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Gives an empty response to the node's next request, which must be an idle fetch.
fn respond_to_idle_fetch(node: &mut Node, session_id: i32, at: Instant) {
    let (conn, frame) = node.sent.pop_front().expect("a request that was left out");
    let request = RequestFrame::new(frame).expect("a request");
    let body: FetchRequest = request.read().expect("a Fetch");
    assert!(body.topics.is_empty(), "at {at:?} more was asked than Kafka's follower did");

    let idle = FetchResponse { session_id, ..Default::default() };
    let response = encode_response(FETCH_VERSION, request.correlation_id(), &idle).map(without_size);
    node.respond(conn, &response.expect("valid").expect("a frame"));
}

/// Replays the leaders' responses to a follower and compares its requests with the recorded ones. Returns their number.
/// `before` runs before each recorded request, and can apply the metadata changes that are due by then.
fn replay_to_follower(node: &mut Node, follower: i32, mut before: impl FnMut(&mut Node, &Frame)) -> usize {
    let mut compared = 0;
    let mut previous_request: Option<Frame> = None;
    let mut session_id = 0;
    // The node's own request that awaits a response, with its connection.
    let mut pending: Option<(ConnId, Bytes)> = None;

    for frame in frames_of(follower) {
        if frame.is_request {
            before(node, &frame);
            // A gap in a connection's correlation ids shows how many idle fetches the recording omits.
            let omitted = match &previous_request {
                Some(previous) if previous.conn == frame.conn => frame.correlation_id() - previous.correlation_id() - 1,
                _ => 0,
            };
            for _ in 0..omitted {
                respond_to_idle_fetch(node, session_id, frame.at);
            }

            node.tick(frame.at);
            let (conn, ours) = node
                .sent
                .pop_front()
                .unwrap_or_else(|| panic!("nothing was asked at {:?}", frame.at));
            assert_eq!(
                comparable_request(&ours),
                comparable_request(&frame.bytes),
                "at {:?} on {}",
                frame.at,
                frame.conn
            );
            pending = Some((conn, ours));
            previous_request = Some(frame);
            compared += 1;
        } else {
            node.now = frame.at;
            session_id = fetch_response(&frame.bytes).session_id;

            // The node gets the recorded response, with the correlation id of its own request.
            let (conn, request) = pending.take().expect("a request before its answer");
            let correlation_id = &request[CORRELATION_ID_AT..][..CORRELATION_ID_SIZE];
            node.respond(conn, &[correlation_id, &frame.bytes[CORRELATION_ID_SIZE..]].concat());
        }
    }
    compared
}

#[test]
fn follower_requests_match_kafkas() {
    let mut node = Node::new(3);
    let mut elected = false;
    let compared = replay_to_follower(&mut node, 3, |node, frame| {
        if !elected && frame.at > Instant(KILLED_US) {
            elected = true;
            node.now = Instant(ELECTED_US);
            node.sent.clear();
            node.elect_2();
        }
    });

    assert!(compared > 20, "{compared}");
    let partition = &node.broker.replicas.partitions[&node.key()];
    assert_eq!((partition.log.log_end_offset(), partition.high_watermark()), (16, 16));
}

#[test]
fn a_restarted_leader_truncates_to_the_diverging_epoch() {
    let mut node = Node::new(1);
    node.append_earlier(0..10);
    node.append_earlier(10..13);
    // No other replica has these three records.
    node.append_earlier(13..16);
    node.broker.replicas.broker_epoch = RESTARTED_EPOCH_OF_1;
    node.now = Instant(BACK_US);
    node.elect_2();

    assert_eq!(replay_to_follower(&mut node, 1, |_, _| {}), 4);
    let truncated = |note: &&Note| matches!(note, Note::Truncated { from: 16, log_end: 13, .. });
    assert_eq!(node.notes.iter().filter(truncated).count(), 1);
    let log = &node.broker.replicas.partitions[&node.key()].log;
    let epochs: Vec<(i32, i64)> = log
        .leader_epochs()
        .entries()
        .iter()
        .map(|entry| (entry.epoch, entry.start_offset))
        .collect();
    assert_eq!((log.log_end_offset(), epochs), (16, vec![(0, 0), (1, 13)]));
}

/// A response whose random session id is replaced by 1. The id 0, which means no session, stays.
fn comparable_response(frame: &Bytes) -> FetchResponse {
    let response = fetch_response(frame);
    FetchResponse { session_id: i32::from(response.session_id != 0), ..response }
}

/// The node's counterpart of a recorded fetch session. Its id is random, and its epoch lags because the recording omits
/// idle fetches.
struct LocalSession {
    id: i32,
    epoch: i32,
}

/// The node's connection for a recorded one, which is opened at its first use.
fn local_connection(node: &mut Node, conns: &mut BTreeMap<String, ConnId>, recorded_name: &str) -> ConnId {
    if let Some(conn) = conns.get(recorded_name) {
        return *conn;
    }

    let conn = ConnId(conns.len() as u64);
    conns.insert(recorded_name.to_string(), conn);
    node.run_event(|broker, _, cx| {
        broker
            .connections
            .open(conn, ListenerId(0), String::new(), cx.event(), cx.now())
    });
    conn
}

/// Passes a recorded Fetch to the node, in the local session that corresponds to the recorded one.
fn deliver_fetch(node: &mut Node, conn: ConnId, frame: &Frame, sessions: &mut BTreeMap<i32, LocalSession>) {
    let request = RequestFrame::new(frame.bytes.clone()).expect("a request");
    let mut body: FetchRequest = request.read().expect("a Fetch");
    let is_incremental = body.session_epoch > 0;
    if is_incremental && let Some(session) = sessions.get_mut(&body.session_id) {
        session.epoch += 1;
        body.session_id = session.id;
        body.session_epoch = session.epoch;
    }

    let api_version = request.version();
    let correlation_id = request.correlation_id();
    node.run_event(|broker, _, cx| {
        let id = RequestId { conn, listener: ListenerId(0), api_version, correlation_id, cause: cx.event() };
        broker.fetch_handler().handle(cx, id, body);
    });
}

/// Replays the followers' requests to a leader and compares its responses with the recorded ones. Returns their number.
/// `name` is the prefix of the leader's connections in the recording. `before` runs before each frame.
fn replay_to_leader(node: &mut Node, name: &str, mut before: impl FnMut(&mut Node, &Frame)) -> usize {
    let mut conns = BTreeMap::new();
    let mut sessions_by_recorded_id = BTreeMap::new();
    let mut compared = 0;

    for frame in recorded().into_iter().filter(|frame| frame.conn.starts_with(name)) {
        // The records of the next response must be appended before the tick expires the delayed fetch.
        node.now = frame.at;
        before(node, &frame);
        node.tick(frame.at);

        let conn = local_connection(node, &mut conns, &frame.conn);
        if frame.is_request {
            deliver_fetch(node, conn, &frame, &mut sessions_by_recorded_id);
            continue;
        }

        let index = node.sent.iter().position(|(to, _)| *to == conn);
        let (_, ours) = index
            .and_then(|index| node.sent.remove(index))
            .unwrap_or_else(|| panic!("no answer {frame:?}"));
        assert_eq!(comparable_response(&ours), comparable_response(&frame.bytes), "at {:?}", frame.at);
        sessions_by_recorded_id
            .entry(fetch_response(&frame.bytes).session_id)
            .or_insert(LocalSession { id: fetch_response(&ours).session_id, epoch: 0 });
        compared += 1;
    }
    compared
}

/// The records in a Fetch response, if any.
fn records_in(frame: &Frame) -> Option<Bytes> {
    if frame.is_request {
        return None;
    }

    let (_, response) = decode_response::<FetchResponse>(&frame.bytes, FETCH_VERSION).ok()?;
    let records = response
        .responses
        .first()?
        .partitions
        .first()?
        .records
        .as_ref()?
        .to_bytes()
        .ok()?;
    Some(records).filter(|records| !records.is_empty())
}

/// Appends the records of a recorded response to the leader's log, as if a producer had sent them.
fn produce(node: &mut Node, frame: &Frame) {
    let Some(records) = records_in(frame) else { return };
    let batch = Batch::new(records).expect("one batch");
    let key = node.key();
    // Each follower is sent the same batch, which is appended only once.
    if batch.base_offset() < node.broker.replicas.partitions[&key].log.log_end_offset() {
        return;
    }
    node.append_unchanged(batch.bytes(), batch.partition_leader_epoch());
    node.run_event(|broker, _, _| broker.replicas.purgatory.touch(key));
}

#[test]
fn leader_responses_match_kafkas() {
    let mut node = Node::new(1);
    assert!(replay_to_leader(&mut node, "b1", produce) > 15);
    assert_eq!(node.broker.replicas.partitions[&node.key()].high_watermark(), 13);
}

#[test]
fn a_new_leaders_responses_and_isr_change_match_kafkas() {
    let mut node = Node::new(2);
    node.append_earlier(0..10);
    node.append_earlier(10..13);
    let key = node.key();
    node.broker
        .replicas
        .partitions
        .get_mut(&key)
        .expect("held")
        .follow_high_watermark(10);

    let mut leads = false;
    let mut is_back = false;
    let compared = replay_to_leader(&mut node, "b2", |node, frame| {
        if !leads && frame.at > Instant(LEADS_US) {
            leads = true;
            node.elect_2();
        }
        if !is_back && frame.at > Instant(BACK_US) {
            is_back = true;
            node.register(1, RESTARTED_EPOCH_OF_1);
        }
        produce(node, frame);
    });
    assert!(compared > 15, "{compared}");

    let expected = recorded()
        .into_iter()
        .find(|frame| frame.conn.starts_with('c'))
        .expect("AlterPartition");
    // The first two bytes are the API key. This skips AssignReplicasToDirs, which Kafka's broker had sent before the
    // recording.
    let mut requests = std::iter::from_fn(|| node.broker.controller_channel().next_request(node.now));
    let ours = requests
        .find(|request| request.frame[..2] == expected.bytes[..2])
        .expect("AlterPartition");
    assert_eq!(comparable_request(&ours.frame), comparable_request(&expected.bytes));
}
