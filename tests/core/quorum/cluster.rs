//! Quorum nodes on a virtual clock, and a network with delays and partitions. Raft's invariants are checked after every
//! event.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use steplog::disk::{Disk, FileId, MemoryDisk};
use steplog::internals::log::LogConfig;
use steplog::internals::metadata::{MetadataRecord, MetadataVersion};
use steplog::internals::node::Outbox;
use steplog::internals::raft::{Quorum, QuorumConfig, QuorumEvent, QuorumRequest, QuorumSend, SnapshotConfig};
use steplog::node::{Address, At, Duration, Effect, EffectKind, EventId, FlushToken, Instant, Now, Rng};
use steplog::wire::messages::metadata_records::ProducerIdsRecord;
use steplog::wire::schema::Message;
use steplog::wire::{RequestFrame, RequestHeader, Uuid, encode_request, without_size};

pub const WALL_MS: i64 = 1_795_988_550_000;
const REQUEST_TIMEOUT: Duration = Duration::from_ms(2000);

pub fn ms(ms: u64) -> Duration {
    Duration::from_ms(ms)
}

/// A metadata record that carries `number`.
pub fn record(number: i64) -> MetadataRecord {
    ProducerIdsRecord { broker_id: -1, next_producer_id: number, ..Default::default() }.into()
}

pub fn config(node_id: i32, voters: i32) -> QuorumConfig {
    let address = |id: i32| Address { host: format!("node-{id}"), port: 9093 };
    QuorumConfig {
        node_id,
        directory_id: directory_id(node_id),
        cluster_id: "AAAAAAAAAAAAAAAAAAAAAA".to_string(),
        voters: (1..=voters).map(|id| (id, address(id))).collect(),
        listener_name: "CONTROLLER".to_string(),
        election_timeout_ms: 1000,
        election_backoff_max_ms: 1000,
        fetch_timeout: ms(2000),
        retry_backoff: ms(20),
        fetch_max_bytes: 1 << 20,
        fetch_snapshot_max_bytes: 1 << 20,
        log: LogConfig::default(),
        snapshots: SnapshotConfig {
            bytes_between: 20 << 20,
            interval: ms(3_600_000),
            retention_bytes: 100 << 20,
            retention_ms: -1,
        },
    }
}

pub fn directory_id(node_id: i32) -> Uuid {
    Uuid([node_id as u8; 16])
}

/// Encodes a request for the network.
fn frame(request: &QuorumRequest) -> RequestFrame {
    fn of<M: Message>(body: &M) -> RequestFrame {
        let header = RequestHeader {
            request_api_key: M::SCHEMA.kind.key(),
            request_api_version: M::SCHEMA.last_version,
            client_id: Some("raft-client".to_string()),
            ..Default::default()
        };
        RequestFrame::new(without_size(encode_request(&header, body).unwrap()).unwrap()).unwrap()
    }
    match request {
        QuorumRequest::Vote(body) => of(body),
        QuorumRequest::BeginQuorumEpoch(body) => of(body),
        QuorumRequest::EndQuorumEpoch(body) => of(body),
        QuorumRequest::Fetch(body) => of(body),
        QuorumRequest::FetchSnapshot(body) => of(body),
        QuorumRequest::UpdateRaftVoter(body) => of(body),
    }
}

/// A node id and its number of starts.
type Run = (i32, u32);

#[derive(Debug, Clone)]
enum Event {
    Tick(Run),
    Slice(Run),
    Flushed(Run, FileId, FlushToken),
    /// The sender matches the response by `number`.
    Request {
        to: i32,
        from: Run,
        number: u64,
        frame: RequestFrame,
    },
    Response {
        to: Run,
        from: i32,
        number: u64,
        frame: Option<Bytes>,
    },
    TimedOut {
        run: Run,
        number: u64,
    },
    Start(i32),
}

pub struct Node {
    pub quorum: Option<Quorum>,
    disk: MemoryDisk,
    run: u32,
    /// The sender and number of each pending inbound request, by token.
    inbound: BTreeMap<u64, (Run, u64)>,
    next_token: u64,
    /// The time of the scheduled tick.
    tick_at: Option<Instant>,
    /// The numbers of outbound requests that await a response.
    in_flight: BTreeSet<u64>,
    /// The events since the last start.
    pub events: Vec<QuorumEvent>,
    pub is_active: bool,
    /// The committed records that the quorum has delivered since the last start, by offset.
    pub applied: BTreeMap<i64, i64>,
}

pub struct Cluster {
    pub now: Instant,
    rng: Rng,
    voters: i32,
    /// Adjusts each node's configuration.
    configure: fn(&mut QuorumConfig),
    pub nodes: BTreeMap<i32, Node>,
    queue: BTreeMap<(Instant, u64), Event>,
    pub next_event: u64,
    /// Links that drop all messages, as (from, to).
    pub cut: BTreeSet<(i32, i32)>,
    /// The leader of each epoch.
    leaders: BTreeMap<i32, i32>,
    /// The committed records by offset, as first reported by any node.
    pub committed: BTreeMap<i64, i64>,
    pub flush_time: Duration,
    next_number: i64,
    /// Every request that was sent, in order.
    pub sent: Vec<(i32, QuorumSend)>,
}

impl Cluster {
    /// Voters 1 to `voters`, then observers, all of them starting now.
    pub fn new(voters: i32, observers: i32, seed: u64) -> Cluster {
        Cluster::configured(voters, observers, seed, |_| {})
    }

    pub fn configured(voters: i32, observers: i32, seed: u64, configure: fn(&mut QuorumConfig)) -> Cluster {
        let mut cluster = Cluster {
            now: Instant::ZERO + ms(1),
            rng: Rng::new(seed),
            voters,
            configure,
            nodes: BTreeMap::new(),
            queue: BTreeMap::new(),
            next_event: 0,
            cut: BTreeSet::new(),
            leaders: BTreeMap::new(),
            committed: BTreeMap::new(),
            flush_time: ms(1),
            next_number: 0,
            sent: Vec::new(),
        };
        for id in 1..=voters + observers {
            let node = Node {
                quorum: None,
                disk: MemoryDisk::new(),
                run: 0,
                inbound: BTreeMap::new(),
                next_token: 0,
                tick_at: None,
                in_flight: BTreeSet::new(),
                events: Vec::new(),
                is_active: false,
                applied: BTreeMap::new(),
            };
            cluster.nodes.insert(id, node);
            cluster.start(id);
        }
        cluster
    }

    fn schedule(&mut self, after: Duration, event: Event) {
        self.next_event += 1;
        self.queue.insert((self.now + after, self.next_event), event);
    }

    pub fn random(&mut self, below: u64) -> u64 {
        self.rng.below(below)
    }

    /// From 0.1 to 2 ms.
    fn delay(&mut self) -> Duration {
        Duration::from_us(100 + self.rng.below(1900))
    }

    pub fn disk(&mut self, id: i32) -> &mut MemoryDisk {
        &mut self.nodes.get_mut(&id).unwrap().disk
    }

    pub fn start(&mut self, id: i32) {
        let seed = self.rng.next_u64();
        let mut config = config(id, self.voters);
        (self.configure)(&mut config);
        let now = self.at().now;
        let node = self.nodes.get_mut(&id).unwrap();
        assert!(node.quorum.is_none(), "{id} is already running");
        node.run += 1;
        node.events.clear();
        node.applied.clear();
        node.tick_at = None;
        node.quorum = Some(Quorum::open(&mut node.disk, config, Rng::new(seed), now).unwrap());
        self.with(id, |quorum, disk, out| quorum.start(disk, out).unwrap());
    }

    pub fn start_later(&mut self, id: i32, after: Duration) {
        self.schedule(after, Event::Start(id));
    }

    /// Kills the process. A power cut also loses unflushed data.
    pub fn kill(&mut self, id: i32, power_cut: bool) {
        let node = self.nodes.get_mut(&id).unwrap();
        node.quorum = None;
        node.is_active = false;
        node.inbound.clear();
        node.in_flight.clear();
        if power_cut { node.disk.power_cut() } else { node.disk.process_kill() }
    }

    /// Partitions these nodes from the others.
    pub fn isolate(&mut self, ids: &[i32]) {
        for &inside in ids {
            for outside in self.nodes.keys().copied().filter(|id| !ids.contains(id)) {
                self.cut.extend([(inside, outside), (outside, inside)]);
            }
        }
    }

    fn at(&self) -> At {
        let wall_ms = WALL_MS + self.now.0 as i64 / 1000;
        At { event: EventId { branch: 0, ordinal: self.next_event }, now: Now { mono: self.now, wall_ms } }
    }

    /// Calls `act` on a running node's quorum, then processes its events, effects and messages.
    pub fn with<T>(
        &mut self,
        id: i32,
        act: impl FnOnce(&mut Quorum, &mut dyn Disk, &mut Outbox<'_>) -> T,
    ) -> Option<T> {
        let at = self.at();
        let node = self.nodes.get_mut(&id).unwrap();
        let run = (id, node.run);
        let quorum = node.quorum.as_mut()?;
        let mut effects: Vec<Effect> = Vec::new();
        let result = act(quorum, &mut node.disk, &mut Outbox::new(at, &mut effects));
        let events: Vec<QuorumEvent> = std::iter::from_fn(|| quorum.next_event()).collect();
        let responses: Vec<_> = std::iter::from_fn(|| quorum.next_response()).collect();
        let sends: Vec<_> = std::iter::from_fn(|| quorum.next_send()).collect();
        let next_timeout = quorum.next_timeout();
        let responses: Vec<_> = responses
            .into_iter()
            .filter_map(|(token, frame)| Some((node.inbound.remove(&token)?, frame)))
            .collect();
        node.in_flight.extend(sends.iter().map(|send| send.number));
        for event in events {
            self.check(id, &event);
            self.nodes.get_mut(&id).unwrap().events.push(event);
        }
        for effect in effects {
            match effect.kind {
                EffectKind::Flush { file, token } => self.schedule(self.flush_time, Event::Flushed(run, file, token)),
                EffectKind::Slice(_) => self.schedule(Duration::ZERO, Event::Slice(run)),
                other => panic!("{other:?}"),
            }
        }
        for ((to, number), frame) in responses {
            let delay = self.delay();
            self.schedule(delay, Event::Response { to, from: id, number, frame });
        }
        for send in sends {
            let delay = self.delay();
            self.schedule(REQUEST_TIMEOUT, Event::TimedOut { run, number: send.number });
            let frame = frame(&send.request);
            self.schedule(delay, Event::Request { to: send.to, from: run, number: send.number, frame });
            self.sent.push((id, send));
        }
        let node = self.nodes.get_mut(&id).unwrap();
        if let Some(at) = next_timeout
            && node.tick_at != Some(at)
        {
            assert!(at > self.now, "{id} has an overdue timer");
            node.tick_at = Some(at);
            self.schedule(at.since(self.now), Event::Tick(run));
        }
        Some(result)
    }

    /// Each epoch has one leader. All nodes apply the same committed records, in order and once.
    fn check(&mut self, id: i32, event: &QuorumEvent) {
        let node = self.nodes.get_mut(&id).unwrap();
        match event {
            QuorumEvent::Leader { leader: Some(leader), epoch } => {
                let known = self.leaders.entry(*epoch).or_insert(*leader);
                assert_eq!(known, leader, "two leaders in epoch {epoch}");
            }
            QuorumEvent::Leader { leader: None, .. } => {}
            QuorumEvent::Active { epoch } => {
                assert_eq!(self.leaders.get(epoch), Some(&id), "{id} is active in epoch {epoch}");
                // An active controller has applied all committed records.
                let missing = self
                    .committed
                    .iter()
                    .find(|(offset, _)| !node.applied.contains_key(offset));
                assert_eq!(missing, None, "{id} is active but lacks a committed record");
                node.is_active = true;
            }
            QuorumEvent::Resigned => node.is_active = false,
            QuorumEvent::Committed { records, .. } => {
                for (offset, record) in records {
                    let MetadataRecord::ProducerIds(ProducerIdsRecord { next_producer_id: number, .. }) = **record
                    else {
                        panic!("{record:?}")
                    };
                    assert!(
                        node.applied.last_key_value().is_none_or(|(last, _)| last < offset),
                        "{id} applied {offset} twice"
                    );
                    node.applied.insert(*offset, number);
                    let known = self.committed.entry(*offset).or_insert(number);
                    assert_eq!(*known, number, "{id} differs at offset {offset}");
                }
            }
            QuorumEvent::Snapshot { end_offset, records } => {
                // A snapshot holds only the last number before its end offset.
                node.applied = self
                    .committed
                    .range(..end_offset)
                    .map(|(offset, number)| (*offset, *number))
                    .collect();
                let last: Vec<MetadataRecord> = node
                    .applied
                    .values()
                    .last()
                    .map(|number| record(*number))
                    .into_iter()
                    .collect();
                let records: Vec<&MetadataRecord> = records.iter().map(|record| &**record).collect();
                assert_eq!(records, last.iter().collect::<Vec<_>>(), "{id} has a snapshot up to {end_offset}");
            }
        }
    }

    /// Processes the next event.
    pub fn step(&mut self) {
        let ((at, _), event) = self.queue.pop_first().expect("timers always run");
        self.now = at;
        let is_live = |cluster: &Cluster, (id, run): Run| cluster.nodes[&id].run == run;
        match event {
            Event::Tick(run) => {
                // Ignore a tick that has since been rescheduled.
                if is_live(self, run) && self.nodes[&run.0].tick_at == Some(self.now) {
                    self.nodes.get_mut(&run.0).unwrap().tick_at = None;
                    self.with(run.0, |quorum, disk, out| quorum.tick(disk, out).unwrap());
                }
            }
            Event::Slice(run) => {
                if is_live(self, run) {
                    self.with(run.0, |quorum, disk, out| quorum.tick(disk, out).unwrap());
                }
            }
            Event::Flushed(run, file, token) => {
                if is_live(self, run) && self.nodes[&run.0].quorum.is_some() {
                    self.disk(run.0).flush(file).unwrap();
                    self.with(run.0, |quorum, disk, out| quorum.flushed(disk, out, token).unwrap());
                }
            }
            Event::Request { to, from, number, frame } => {
                if self.cut.contains(&(from.0, to)) {
                    return;
                }
                let node = self.nodes.get_mut(&to).unwrap();
                if node.quorum.is_none() {
                    // Connection refused: the host is reachable, but the process is down.
                    let delay = self.delay();
                    return self.schedule(delay, Event::Response { to: from, from: to, number, frame: None });
                }
                let token = node.next_token;
                node.next_token += 1;
                node.inbound.insert(token, (from, number));
                self.with(to, |quorum, disk, out| quorum.request(disk, out, token, &frame).unwrap());
            }
            Event::Response { to, from, number, frame } => {
                if !self.cut.contains(&(from, to.0)) && is_live(self, to) {
                    self.complete(to.0, number, frame);
                }
            }
            Event::TimedOut { run, number } => {
                if is_live(self, run) {
                    self.complete(run.0, number, None);
                }
            }
            Event::Start(id) => {
                if self.nodes[&id].quorum.is_none() {
                    self.start(id);
                }
            }
        }
    }

    fn complete(&mut self, id: i32, number: u64, frame: Option<Bytes>) {
        if self.nodes.get_mut(&id).unwrap().in_flight.remove(&number) {
            self.with(id, |quorum, disk, out| quorum.handle_response(disk, out, number, frame).unwrap());
        }
    }

    pub fn run_for(&mut self, span: Duration) {
        let end = self.now + span;
        while self.queue.first_key_value().is_some_and(|((at, _), _)| *at <= end) {
            self.step();
        }
        self.now = end;
    }

    /// Runs until `condition` holds, and returns the elapsed time.
    pub fn run_until(&mut self, what: &str, condition: impl Fn(&Cluster) -> bool) -> Duration {
        let begin = self.now;
        while !condition(self) {
            assert!(self.now.since(begin) < ms(60_000), "timed out waiting for {what}");
            self.step();
        }
        self.now.since(begin)
    }

    /// The active controller with the highest epoch.
    pub fn active(&self) -> Option<i32> {
        let active = self.nodes.iter().filter(|(_, node)| node.is_active);
        let epoch = |id: &i32| {
            self.leaders
                .iter()
                .rev()
                .find(|(_, leader)| *leader == id)
                .map(|(epoch, _)| *epoch)
        };
        active.map(|(id, _)| *id).max_by_key(epoch)
    }

    pub fn wait_for_leader(&mut self) -> i32 {
        self.run_until("an active controller", |cluster| cluster.active().is_some());
        self.active().unwrap()
    }

    /// Appends the next number on a leader, and returns its offset.
    pub fn append(&mut self, id: i32) -> i64 {
        self.next_number += 1;
        let records = [Arc::new(record(self.next_number))];
        let now_ms = self.at().now.wall_ms;
        let offset = self.with(id, |quorum, disk, out| {
            let offset = quorum
                .append(disk, &records, MetadataVersion::LATEST, now_ms)
                .unwrap();
            quorum.request_flush(disk, out).unwrap();
            offset
        });
        offset.unwrap()
    }

    /// Whether there is a leader, and every node is running and has applied the whole log.
    pub fn agrees(&self) -> bool {
        let end = self
            .nodes
            .values()
            .filter_map(|node| node.quorum.as_ref())
            .map(Quorum::end_offset)
            .max();
        self.active().is_some()
            && self.nodes.values().all(|node| {
                node.applied == self.committed
                    && node
                        .quorum
                        .as_ref()
                        .is_some_and(|quorum| Some(quorum.high_watermark()) == end)
            })
    }
}
