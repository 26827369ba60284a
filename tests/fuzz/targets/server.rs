//! A server on a memory disk and a virtual clock. It can be cloned, reaches no other node, and does bounded work.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use steplog::config::ServerConfig;
use steplog::disk::{Disk, MemoryDisk, Slice};
use steplog::node::{
    Address, At, CloseReason, ConnId, Duration, EffectKind, EventId, ExitReason, Input, Instant, ListenerId, Node, Now,
    OpenedBy,
};
use steplog::record::{BatchBuilder, ProducerIdentity};
use steplog::server::Server;
use steplog::wire::messages::create_topics::{CreatableTopic, CreatableTopicConfig, CreateTopicsRequest};
use steplog::wire::messages::fetch::{FetchPartition, FetchRequest, FetchTopic};
use steplog::wire::messages::find_coordinator::FindCoordinatorRequest;
use steplog::wire::messages::init_producer_id::InitProducerIdRequest;
use steplog::wire::messages::offset_commit::{
    OffsetCommitRequest, OffsetCommitRequestPartition, OffsetCommitRequestTopic,
};
use steplog::wire::messages::produce::{PartitionProduceData, ProduceRequest, TopicProduceData};
use steplog::wire::{Message, RequestHeader, encode_request, without_size};

/// Later than the timestamps in the recordings.
pub const WALL_MS: i64 = 1_800_000_000_000;
/// Larger topics are valid, but only make an input slow.
pub const PARTITIONS_MAX: i64 = 12;
const TOPIC: &str = "orders";
/// A configuration may set a timer to 1 ms.
const TICKS_PER_WAIT_MAX: usize = 200;
/// More inputs than this at one instant mean that the server is in a loop.
const INPUTS_PER_INSTANT_MAX: usize = 100_000;

#[derive(Clone)]
pub struct TestServer {
    pub server: Server<MemoryDisk>,
    pub exit: Option<ExitReason>,
    /// Frames without their size, in the order in which they were sent.
    pub responses: Vec<(ConnId, Bytes)>,
    listeners: Vec<ListenerId>,
    /// The open connections, with the number of bytes sent to each.
    connections: BTreeMap<ConnId, u64>,
    now: Instant,
    events: u64,
}

/// One node whose internal topics have one partition.
pub fn config() -> ServerConfig {
    let mut keys = ServerConfig::standalone_properties(1, &Address { host: "127.0.0.1".to_owned(), port: 9092 });
    keys.insert("offsets.topic.num.partitions".to_owned(), "1".to_owned());
    keys.insert("transaction.state.log.num.partitions".to_owned(), "1".to_owned());
    keys.insert("group.initial.rebalance.delay.ms".to_owned(), "0".to_owned());
    ServerConfig::from_properties(&keys).unwrap()
}

impl TestServer {
    pub fn start(config: ServerConfig, disk: MemoryDisk, seed: u64) -> TestServer {
        let mut server = TestServer {
            server: Server::new(config, disk, seed),
            exit: None,
            responses: Vec::new(),
            listeners: Vec::new(),
            connections: BTreeMap::new(),
            now: Instant(0),
            events: 0,
        };
        server.feed(Input::Started);
        server
    }

    /// Kills the process, and starts it again on the same disk.
    pub fn restart(self) -> TestServer {
        let config = self.server.config().clone();
        let mut disk = self.server.into_disk();
        disk.process_kill();
        TestServer::start(config, disk, self.events)
    }

    pub fn is_open(&self, conn: ConnId) -> bool {
        self.connections.contains_key(&conn)
    }

    /// `None` if the server does not listen there.
    pub fn connect(&mut self, listener: ListenerId) -> Option<ConnId> {
        self.listeners.contains(&listener).then(|| {
            let conn = ConnId(self.events);
            let peer = Address { host: "127.0.0.1".to_owned(), port: 40000 };
            self.connections.insert(conn, 0);
            self.feed(Input::Opened { conn, by: OpenedBy::Listener(listener), peer });
            conn
        })
    }

    /// Sends a frame with its size in front.
    pub fn send(&mut self, conn: ConnId, frame: &[u8]) {
        if self.is_open(conn) {
            self.feed(Input::Bytes { conn, bytes: [&(frame.len() as u32).to_be_bytes(), frame].concat().into() });
        }
    }

    pub fn wait(&mut self, span: Duration) {
        let until = self.now + span;
        for _ in 0..TICKS_PER_WAIT_MAX {
            let Some(due) = self.server.next_timeout().filter(|due| *due <= until) else {
                self.now = until;
                return;
            };
            self.now = self.now.max(due);
            self.feed(Input::Tick);
        }
    }

    /// Creates a topic with these configs, writes and reads it, and uses both coordinators.
    pub fn run_workload(&mut self, configs: &BTreeMap<String, String>) {
        let configs = configs.iter().map(|(name, value)| CreatableTopicConfig {
            name: name.clone(),
            value: Some(value.clone()),
            ..Default::default()
        });
        let topic = CreatableTopic {
            name: TOPIC.to_owned(),
            num_partitions: 1,
            replication_factor: 1,
            configs: configs.collect(),
            ..Default::default()
        };
        self.request(7, &CreateTopicsRequest { topics: vec![topic], timeout_ms: 1000, ..Default::default() });
        for key_type in [0, 1] {
            self.request(3, &FindCoordinatorRequest { key: "g".to_owned(), key_type, ..Default::default() });
        }
        for _ in 0..2 {
            self.produce();
            let transactional_id = Some("t".to_owned());
            self.request(
                4,
                &InitProducerIdRequest { transactional_id, transaction_timeout_ms: 1000, ..Default::default() },
            );
        }
        let partitions = vec![FetchPartition { partition_max_bytes: 1000, ..Default::default() }];
        let topics = vec![FetchTopic { topic: TOPIC.to_owned(), partitions, ..Default::default() }];
        self.request(12, &FetchRequest { topics, ..Default::default() });
        let partitions = vec![OffsetCommitRequestPartition { committed_offset: 1, ..Default::default() }];
        let topics = vec![OffsetCommitRequestTopic { name: TOPIC.to_owned(), partitions, ..Default::default() }];
        self.request(8, &OffsetCommitRequest { group_id: "g".to_owned(), topics, ..Default::default() });
        self.responses.clear();
    }

    fn produce(&mut self) {
        let mut batch = BatchBuilder::new();
        batch.append(WALL_MS, Some(b"key"), Some(b"value"), std::iter::empty());
        let records = Some(Slice::Bytes(batch.build(ProducerIdentity::NONE)));
        let partition_data = vec![PartitionProduceData { records, ..Default::default() }];
        let topic_data = vec![TopicProduceData { name: TOPIC.to_owned(), partition_data, ..Default::default() }];
        self.request(11, &ProduceRequest { acks: -1, timeout_ms: 1000, topic_data, ..Default::default() });
    }

    fn request<M: Message>(&mut self, version: i16, body: &M) {
        let header =
            RequestHeader { request_api_key: M::SCHEMA.kind.key(), request_api_version: version, ..Default::default() };
        if let Some(frame) = encode_request(&header, body).ok().and_then(without_size)
            && let Some(conn) = self.connect(ListenerId(0))
        {
            self.send(conn, &frame);
            self.wait(Duration::from_ms(20));
        }
    }

    /// Feeds one input and all that follow from it at this instant.
    fn feed(&mut self, input: Input) {
        let mut inputs = VecDeque::from([input]);
        for _ in 0..INPUTS_PER_INSTANT_MAX {
            if self.exit.is_some() {
                return;
            }
            let Some(input) = inputs.pop_front() else { return };
            self.events += 1;
            let now = Now { mono: self.now, wall_ms: WALL_MS + self.now.0 as i64 / 1000 };
            let mut effects = Vec::new();
            self.server
                .handle(At { event: EventId { branch: 0, ordinal: self.events }, now }, input, &mut effects);
            inputs.extend(effects.into_iter().filter_map(|effect| self.apply(effect.kind)));
        }
        panic!("the server does not become idle");
    }

    fn apply(&mut self, effect: EffectKind) -> Option<Input> {
        match effect {
            EffectKind::Listen { listener, address } => {
                self.listeners.push(listener);
                return Some(Input::Listening { listener, address });
            }
            EffectKind::Connect { token, .. } => {
                return Some(Input::ConnectFailed { token, why: CloseReason::Refused });
            }
            EffectKind::Send { conn, chunks } => {
                let sent = self.connections.get_mut(&conn)?;
                *sent += chunks.iter().map(Slice::size_in_bytes).sum::<u64>();
                self.responses
                    .push((conn, without_size(chunks).expect("a whole frame")));
                return Some(Input::Written { conn, up_to: *sent });
            }
            EffectKind::Flush { file, token } => {
                return Some(Input::Flushed { token, result: self.server.disk_mut().flush(file) });
            }
            EffectKind::Slice(token) => return Some(Input::Slice(token)),
            EffectKind::Close(conn) => drop(self.connections.remove(&conn)),
            EffectKind::Exit { why, .. } => self.exit = Some(why),
            _ => {}
        }
        None
    }
}
