//! Nodes with a quorum each, on a virtual clock, and a network that takes its time and can be cut. After every event
//! the promises of Raft are checked.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use steplog::controller::{
    MetadataRecord, Quorum, QuorumConfig, QuorumEvent, QuorumRequest, QuorumSend, SnapshotConfig,
};
use steplog::disk::{Disk, FileId, MemoryDisk};
use steplog::log::LogConfig;
use steplog::node::{Address, At, Duration, Effect, EffectKind, EventId, FlushToken, Instant, Now, Outbox, Rng};
use steplog::wire::messages::metadata_records::ProducerIdsRecord;
use steplog::wire::schema::Message;
use steplog::wire::{RequestFrame, RequestHeader, Uuid, encode_request, without_size};

pub const WALL_MS: i64 = 1_795_988_550_000;
const REQUEST_TIMEOUT: Duration = Duration::from_ms(2000);

pub fn ms(ms: u64) -> Duration {
    Duration::from_ms(ms)
}

/// What a record of the test carries.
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

/// A request as it crosses the network.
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

/// Which life of which node.
type Life = (i32, u32);

#[derive(Debug, Clone)]
enum Event {
    Tick(Life),
    Turn(Life),
    Flushed(Life, FileId, FlushToken),
    /// To a node, from a life that waits for the answer under this number.
    Request {
        to: i32,
        from: Life,
        number: u64,
        frame: RequestFrame,
    },
    Answer {
        to: Life,
        from: i32,
        number: u64,
        frame: Option<Bytes>,
    },
    TimedOut {
        life: Life,
        number: u64,
    },
    Start(i32),
}

pub struct Node {
    pub quorum: Option<Quorum>,
    disk: MemoryDisk,
    life: u32,
    /// Whom to answer, by the token that the request was given with.
    asked: BTreeMap<u64, (Life, u64)>,
    next_token: u64,
    /// When it next wants to be woken.
    tick_at: Option<Instant>,
    /// Requests of this node that nobody has answered.
    open: BTreeSet<u64>,
    /// The events of this life.
    pub events: Vec<QuorumEvent>,
    pub is_active: bool,
    /// The records that were told in this life, by offset.
    pub told: BTreeMap<i64, i64>,
}

pub struct Cluster {
    pub now: Instant,
    rng: Rng,
    voters: i32,
    /// What is different in the nodes' configuration.
    configure: fn(&mut QuorumConfig),
    pub nodes: BTreeMap<i32, Node>,
    queue: BTreeMap<(Instant, u64), Event>,
    pub next_event: u64,
    /// Pairs between which nothing passes, from the first to the second.
    pub cut: BTreeSet<(i32, i32)>,
    /// Who has led an epoch.
    leaders: BTreeMap<i32, i32>,
    /// What was committed, as the first node that told it did.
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
                life: 0,
                asked: BTreeMap::new(),
                next_token: 0,
                tick_at: None,
                open: BTreeSet::new(),
                events: Vec::new(),
                is_active: false,
                told: BTreeMap::new(),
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
        assert!(node.quorum.is_none(), "{id} runs");
        node.life += 1;
        node.events.clear();
        node.told.clear();
        node.tick_at = None;
        node.quorum = Some(Quorum::open(&mut node.disk, config, Rng::new(seed), now).unwrap());
        self.with(id, |quorum, disk, out| quorum.start(disk, out).unwrap());
    }

    pub fn start_later(&mut self, id: i32, after: Duration) {
        self.schedule(after, Event::Start(id));
    }

    /// The process dies; with the machine's power also what was not flushed.
    pub fn kill(&mut self, id: i32, power_cut: bool) {
        let node = self.nodes.get_mut(&id).unwrap();
        node.quorum = None;
        node.is_active = false;
        node.asked.clear();
        node.open.clear();
        if power_cut { node.disk.power_cut() } else { node.disk.process_kill() }
    }

    /// Nothing passes between these nodes and the others.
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

    /// Does something with a quorum, then takes all that comes of it.
    pub fn with<T>(
        &mut self,
        id: i32,
        act: impl FnOnce(&mut Quorum, &mut dyn Disk, &mut Outbox<'_>) -> T,
    ) -> Option<T> {
        let at = self.at();
        let node = self.nodes.get_mut(&id).unwrap();
        let life = (id, node.life);
        let quorum = node.quorum.as_mut()?;
        let mut effects: Vec<Effect> = Vec::new();
        let result = act(quorum, &mut node.disk, &mut Outbox::new(at, &mut effects));
        let events: Vec<QuorumEvent> = std::iter::from_fn(|| quorum.next_event()).collect();
        let answers: Vec<_> = std::iter::from_fn(|| quorum.next_answer()).collect();
        let sends: Vec<_> = std::iter::from_fn(|| quorum.next_send()).collect();
        let next_timeout = quorum.next_timeout();
        let answers: Vec<_> =
            answers.into_iter().filter_map(|(token, frame)| Some((node.asked.remove(&token)?, frame))).collect();
        node.open.extend(sends.iter().map(|send| send.number));
        for event in events {
            self.check(id, &event);
            self.nodes.get_mut(&id).unwrap().events.push(event);
        }
        for effect in effects {
            match effect.kind {
                EffectKind::Flush { file, token } => self.schedule(self.flush_time, Event::Flushed(life, file, token)),
                EffectKind::Slice(_) => self.schedule(Duration::ZERO, Event::Turn(life)),
                other => panic!("{other:?}"),
            }
        }
        for ((to, number), frame) in answers {
            let delay = self.delay();
            self.schedule(delay, Event::Answer { to, from: id, number, frame });
        }
        for send in sends {
            let delay = self.delay();
            self.schedule(REQUEST_TIMEOUT, Event::TimedOut { life, number: send.number });
            let frame = frame(&send.request);
            self.schedule(delay, Event::Request { to: send.to, from: life, number: send.number, frame });
            self.sent.push((id, send));
        }
        let node = self.nodes.get_mut(&id).unwrap();
        if let Some(at) = next_timeout
            && node.tick_at != Some(at)
        {
            assert!(at > self.now, "{id} has left something undone");
            node.tick_at = Some(at);
            self.schedule(at.since(self.now), Event::Tick(life));
        }
        Some(result)
    }

    /// One leader an epoch; committed records are the same everywhere, in order, each once.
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
                // Whatever was committed before, it knows.
                let missing = self.committed.iter().find(|(offset, _)| !node.told.contains_key(offset));
                assert_eq!(missing, None, "{id} is active without it");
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
                        node.told.last_key_value().is_none_or(|(last, _)| last < offset),
                        "{id} told {offset} again"
                    );
                    node.told.insert(*offset, number);
                    let known = self.committed.entry(*offset).or_insert(number);
                    assert_eq!(*known, number, "{id} differs at offset {offset}");
                }
            }
            QuorumEvent::Snapshot { end_offset, records } => {
                // Of the numbers before it the last one counts.
                node.told = self.committed.range(..end_offset).map(|(offset, number)| (*offset, *number)).collect();
                let last: Vec<MetadataRecord> =
                    node.told.values().last().map(|number| record(*number)).into_iter().collect();
                let records: Vec<&MetadataRecord> = records.iter().map(|record| &**record).collect();
                assert_eq!(records, last.iter().collect::<Vec<_>>(), "{id} has a snapshot up to {end_offset}");
            }
        }
    }

    /// Lets the next thing happen.
    pub fn step(&mut self) {
        let ((at, _), event) = self.queue.pop_first().expect("timers always run");
        self.now = at;
        let is_live = |cluster: &Cluster, (id, life): Life| cluster.nodes[&id].life == life;
        match event {
            Event::Tick(life) => {
                // Others were asked for before the time was put off.
                if is_live(self, life) && self.nodes[&life.0].tick_at == Some(self.now) {
                    self.nodes.get_mut(&life.0).unwrap().tick_at = None;
                    self.with(life.0, |quorum, disk, out| quorum.tick(disk, out).unwrap());
                }
            }
            Event::Turn(life) => {
                if is_live(self, life) {
                    self.with(life.0, |quorum, disk, out| quorum.tick(disk, out).unwrap());
                }
            }
            Event::Flushed(life, file, token) => {
                if is_live(self, life) && self.nodes[&life.0].quorum.is_some() {
                    self.disk(life.0).flush(file).unwrap();
                    self.with(life.0, |quorum, disk, out| quorum.flushed(disk, out, token).unwrap());
                }
            }
            Event::Request { to, from, number, frame } => {
                if self.cut.contains(&(from.0, to)) {
                    return;
                }
                let node = self.nodes.get_mut(&to).unwrap();
                if node.quorum.is_none() {
                    // Refused: the other's machine is there, and nobody listens.
                    let delay = self.delay();
                    return self.schedule(delay, Event::Answer { to: from, from: to, number, frame: None });
                }
                let token = node.next_token;
                node.next_token += 1;
                node.asked.insert(token, (from, number));
                self.with(to, |quorum, disk, out| quorum.request(disk, out, token, &frame).unwrap());
            }
            Event::Answer { to, from, number, frame } => {
                if !self.cut.contains(&(from, to.0)) && is_live(self, to) {
                    self.answered(to.0, number, frame);
                }
            }
            Event::TimedOut { life, number } => {
                if is_live(self, life) {
                    self.answered(life.0, number, None);
                }
            }
            Event::Start(id) => {
                if self.nodes[&id].quorum.is_none() {
                    self.start(id);
                }
            }
        }
    }

    fn answered(&mut self, id: i32, number: u64, frame: Option<Bytes>) {
        if self.nodes.get_mut(&id).unwrap().open.remove(&number) {
            self.with(id, |quorum, disk, out| quorum.answered(disk, out, number, frame).unwrap());
        }
    }

    pub fn run_for(&mut self, span: Duration) {
        let end = self.now + span;
        while self.queue.first_key_value().is_some_and(|((at, _), _)| *at <= end) {
            self.step();
        }
        self.now = end;
    }

    /// Runs until it is so, and tells how long that took.
    pub fn run_until(&mut self, what: &str, is_so: impl Fn(&Cluster) -> bool) -> Duration {
        let begin = self.now;
        while !is_so(self) {
            assert!(self.now.since(begin) < ms(60_000), "after a minute there is still not: {what}");
            self.step();
        }
        self.now.since(begin)
    }

    /// The node whose controller may decide; of several the one of the latest epoch.
    pub fn active(&self) -> Option<i32> {
        let active = self.nodes.iter().filter(|(_, node)| node.is_active);
        let epoch = |id: &i32| self.leaders.iter().rev().find(|(_, leader)| *leader == id).map(|(epoch, _)| *epoch);
        active.map(|(id, _)| *id).max_by_key(epoch)
    }

    pub fn wait_for_leader(&mut self) -> i32 {
        self.run_until("an active controller", |cluster| cluster.active().is_some());
        self.active().unwrap()
    }

    /// Appends the next number at a node that leads, and gives the offset.
    pub fn append(&mut self, id: i32) -> i64 {
        self.next_number += 1;
        let records = [Arc::new(record(self.next_number))];
        let now_ms = self.at().now.wall_ms;
        let offset = self.with(id, |quorum, disk, out| {
            let offset = quorum.append(disk, &records, now_ms).unwrap();
            quorum.request_flush(disk, out).unwrap();
            offset
        });
        offset.unwrap()
    }

    /// Everybody runs, hears everybody and has been told the same.
    pub fn agrees(&self) -> bool {
        let end = self.nodes.values().filter_map(|node| node.quorum.as_ref()).map(Quorum::end_offset).max();
        self.active().is_some()
            && self.nodes.values().all(|node| {
                node.told == self.committed
                    && node.quorum.as_ref().is_some_and(|quorum| Some(quorum.high_watermark()) == end)
            })
    }
}
