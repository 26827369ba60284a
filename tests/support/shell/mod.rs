//! Drives one server with a virtual clock and an in-memory disk. Completes flushes immediately, and records what the
//! server sends on each connection.

pub mod bomb;
pub mod fields;
pub mod recorded;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use bytes::Bytes;
use steplog::config::ServerConfig;
use steplog::disk::{Disk, FileId, MemoryDisk, Slice};
use steplog::internals::metadata::SUPPORTED_FEATURES;
use steplog::node::{
    Address, At, CallId, CloseReason, Command, ConnId, Duration, Effect, EffectKind, EventId, ExitReason, FlushToken,
    Input, Instant, ListenerId, Node, Note, Now, OpenedBy,
};
use steplog::server::Server;
use steplog::wire::messages::broker_lifecycle::{
    BrokerHeartbeatRequest, BrokerHeartbeatResponse, BrokerRegistrationRequest, BrokerRegistrationResponse, Feature,
    Listener,
};
use steplog::wire::{Message, RequestHeader, Uuid, decode_response, encode_request};

/// Follows the client listener, which has id 0.
pub const CONTROLLER_LISTENER: ListenerId = ListenerId(1);
pub const WALL_MS: i64 = 1_795_988_550_000;

pub struct Shell<D: Disk = MemoryDisk> {
    pub server: Server<D>,
    pub now: Instant,
    next_event: u64,
    next_conn: u64,
    received: BTreeMap<ConnId, Vec<u8>>,
    sent: BTreeMap<ConnId, u64>,
    /// Peers that read nothing: their send buffers are full.
    pub stalled: BTreeSet<ConnId>,
    pub closed: BTreeSet<ConnId>,
    pub paused: BTreeSet<ConnId>,
    /// While this is `Some`, flushes are queued here instead of executed.
    pub held_flushes: Option<Vec<(FileId, FlushToken)>>,
    pub listening: bool,
    pub notes: Vec<Note>,
    /// Every effect, in order.
    pub effects: Vec<Effect>,
    pub exit: Option<(i32, ExitReason)>,
}

/// The outcome of a request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Seen {
    /// A frame, without its size.
    Reply(Bytes),
    Closed,
    /// No response before the timeout. The connection is still open.
    Nothing,
}

pub fn config(more: &[(&str, &str)]) -> ServerConfig {
    let address = Address { host: "127.0.0.1".to_string(), port: 25092 };
    let mut properties = ServerConfig::standalone_properties(1, &address);
    properties.extend(more.iter().map(|(key, value)| (key.to_string(), value.to_string())));
    let mut config = ServerConfig::from_properties(&properties).expect("a valid configuration");
    config.cluster_id = Some("AAAAAAAAAAAAAAAAAAAAAA".to_string());
    config
}

/// Encodes a request with its length prefix.
pub fn frame<M: Message>(version: i16, correlation_id: i32, body: &M) -> Bytes {
    frame_from("test", version, correlation_id, body)
}

pub fn frame_from<M: Message>(client_id: &str, version: i16, correlation_id: i32, body: &M) -> Bytes {
    let header = RequestHeader {
        request_api_key: M::SCHEMA.kind.key(),
        request_api_version: version,
        correlation_id,
        client_id: Some(client_id.to_string()),
        ..Default::default()
    };
    let chunks = encode_request(&header, body).expect("a request");
    chunks
        .iter()
        .flat_map(|chunk| chunk.to_bytes().expect("in memory"))
        .collect()
}

impl Shell {
    /// Starts a server on an empty disk, and asserts that it is listening.
    pub fn start(config: ServerConfig) -> Shell {
        let shell = Shell::start_on(config, MemoryDisk::new(), 1);
        assert!(shell.listening, "not serving after the start: {:?}", shell.exit);
        shell
    }

    /// Kills the process, and returns its disk for a restart.
    pub fn kill(self) -> MemoryDisk {
        let mut disk = self.server.into_disk();
        disk.process_kill();
        disk
    }
}

impl<D: Disk> Shell<D> {
    pub fn start_on(config: ServerConfig, disk: D, seed: u64) -> Shell<D> {
        let mut shell = Shell {
            server: Server::new(config, disk, seed),
            now: Instant(0),
            next_event: 0,
            next_conn: 1,
            received: BTreeMap::new(),
            sent: BTreeMap::new(),
            stalled: BTreeSet::new(),
            closed: BTreeSet::new(),
            paused: BTreeSet::new(),
            held_flushes: None,
            listening: false,
            notes: Vec::new(),
            effects: Vec::new(),
            exit: None,
        };
        shell.feed(Input::Started);
        shell
    }

    /// Handles one input, and all inputs that it triggers without advancing the clock.
    pub fn feed(&mut self, input: Input) {
        let mut inputs = VecDeque::from([input]);
        while let Some(input) = inputs.pop_front() {
            if self.exit.is_some() {
                return;
            }
            let event = EventId { branch: 0, ordinal: self.next_event };
            self.next_event += 1;
            let now = Now { mono: self.now, wall_ms: WALL_MS + self.now.0 as i64 / 1000 };
            let mut effects = Vec::new();
            self.server.handle(At { event, now }, input, &mut effects);
            for effect in effects {
                assert!(effect.because.earlier.iter().all(|cause| *cause < event), "a cause must precede its effect");
                self.execute(&effect.kind, &mut inputs);
                self.effects.push(effect);
            }
        }
    }

    fn execute(&mut self, kind: &EffectKind, inputs: &mut VecDeque<Input>) {
        match kind {
            EffectKind::Listen { listener, address } => {
                // The controller listener opens earlier, so only the client listener shows that the server is ready.
                self.listening |= *listener == ListenerId(0);
                inputs.push_back(Input::Listening { listener: *listener, address: address.clone() });
            }
            EffectKind::Send { conn, chunks } => {
                let received = self.received.entry(*conn).or_default();
                for chunk in chunks {
                    received.extend_from_slice(&chunk.to_bytes().expect("readable"));
                }
                let sent = self.sent.entry(*conn).or_default();
                *sent += chunks.iter().map(Slice::size_in_bytes).sum::<u64>();
                if !self.stalled.contains(conn) {
                    inputs.push_back(Input::Written { conn: *conn, up_to: *sent });
                }
            }
            EffectKind::PauseReads(conn) => assert!(self.paused.insert(*conn), "paused twice"),
            EffectKind::ResumeReads(conn) => assert!(self.paused.remove(conn), "resumed without a pause"),
            EffectKind::Close(conn) => {
                self.closed.insert(*conn);
            }
            EffectKind::Flush { file, token } => {
                if let Some(held) = &mut self.held_flushes {
                    return held.push((*file, *token));
                }
                let result = self.server.disk_mut().flush(*file);
                inputs.push_back(Input::Flushed { token: *token, result });
            }
            EffectKind::Slice(token) => inputs.push_back(Input::Slice(*token)),
            EffectKind::Exit { code, why } => self.exit = Some((*code, why.clone())),
            EffectKind::Note(note) => self.notes.push(note.clone()),
            EffectKind::Connect { .. } | EffectKind::Reply(..) => panic!("unexpected effect from a server: {kind:?}"),
        }
    }

    pub fn connect(&mut self) -> ConnId {
        self.connect_to(ListenerId(0))
    }

    pub fn connect_to(&mut self, listener: ListenerId) -> ConnId {
        let conn = ConnId(self.next_conn);
        self.next_conn += 1;
        let peer = Address { host: "127.0.0.1".to_string(), port: 40000 };
        self.feed(Input::Opened { conn, by: OpenedBy::Listener(listener), peer });
        conn
    }

    pub fn send(&mut self, conn: ConnId, bytes: impl Into<Bytes>) {
        self.feed(Input::Bytes { conn, bytes: bytes.into() });
    }

    pub fn close(&mut self, conn: ConnId) {
        self.feed(Input::Closed { conn, why: CloseReason::Finished });
    }

    pub fn shut_down(&mut self) {
        self.feed(Input::Command(CallId(1), Command::Shutdown));
    }

    /// The next whole frame that the server sent to the connection.
    pub fn next_frame(&mut self, conn: ConnId) -> Option<Bytes> {
        let received = self.received.get_mut(&conn)?;
        let size = u32::from_be_bytes(received.get(..4)?.try_into().expect("4 bytes")) as usize;
        if received.len() < 4 + size {
            return None;
        }
        let frame = received.drain(..4 + size).skip(4).collect::<Vec<u8>>();
        Some(frame.into())
    }

    /// Sends a request and waits for up to `wait` of virtual time.
    pub fn exchange(&mut self, conn: ConnId, request: impl Into<Bytes>, wait: Duration) -> Seen {
        let until = self.now + wait;
        self.send(conn, request);
        loop {
            if let Some(frame) = self.next_frame(conn) {
                return Seen::Reply(frame);
            }
            if self.closed.contains(&conn) {
                return Seen::Closed;
            }
            if !self.step(until) {
                return Seen::Nothing;
            }
        }
    }

    /// Sends a request on a new connection. The response must be immediate.
    pub fn request<A: Message>(&mut self, version: i16, body: &impl Message) -> A {
        self.request_at(ListenerId(0), version, body)
    }

    pub fn request_at<A: Message>(&mut self, listener: ListenerId, version: i16, body: &impl Message) -> A {
        let conn = self.connect_to(listener);
        self.send(conn, frame(version, 1, body));
        decode_response(&self.next_frame(conn).expect("a response"), version)
            .expect("readable")
            .1
    }

    /// Registers and unfences another broker. Its session lasts nine seconds.
    pub fn register_broker(&mut self, broker_id: i32, port: u16) {
        let features = SUPPORTED_FEATURES.iter().map(|feature| Feature {
            name: feature.name.to_string(),
            min_supported_version: feature.min,
            max_supported_version: feature.max,
            ..Default::default()
        });
        let id = Uuid([broker_id as u8; 16]);
        let registration = BrokerRegistrationRequest {
            broker_id,
            cluster_id: self.server.config().cluster_id.clone().expect("a given id"),
            incarnation_id: id,
            listeners: vec![Listener {
                name: "PLAINTEXT".into(),
                host: "127.0.0.1".into(),
                port,
                ..Default::default()
            }],
            features: features.collect(),
            log_dirs: vec![id],
            ..Default::default()
        };
        let BrokerRegistrationResponse { broker_epoch, .. } = self.request_at(CONTROLLER_LISTENER, 4, &registration);
        let heartbeat = BrokerHeartbeatRequest {
            broker_id,
            broker_epoch,
            current_metadata_offset: broker_epoch,
            ..Default::default()
        };
        let response: BrokerHeartbeatResponse = self.request_at(CONTROLLER_LISTENER, 1, &heartbeat);
        assert!(!response.is_fenced, "{response:?}");
    }

    /// Fires the next timer that is due by `until`. If there is none, advances to `until` and returns false.
    pub fn step(&mut self, until: Instant) -> bool {
        match self.server.next_timeout() {
            Some(due) if due <= until && self.exit.is_none() => {
                self.now = self.now.max(due);
                self.feed(Input::Tick);
                true
            }
            _ => {
                self.now = self.now.max(until);
                false
            }
        }
    }

    pub fn wait(&mut self, span: Duration) {
        let until = self.now + span;
        while self.step(until) {}
    }
}
