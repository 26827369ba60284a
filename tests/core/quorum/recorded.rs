//! Given the messages that an Apache Kafka 4.3.0 voter received, our quorum must send the messages that it sent.

use std::io::Read;
use std::path::Path;
use std::sync::Arc;

use bytes::Bytes;
use serde_json::Value;
use steplog::disk::{Disk, MemoryDisk};
use steplog::internals::node::Outbox;
use steplog::internals::raft::{Quorum, QuorumConfig, QuorumEvent, QuorumRequest};
use steplog::node::{Address, At, Duration, Effect, EffectKind, EventId, Instant, Now, Rng};
use steplog::wire::messages::fetch::FetchResponse;
use steplog::wire::messages::quorum::{
    BeginQuorumEpochRequest, BeginQuorumEpochResponse, EndQuorumEpochRequest, EndQuorumEpochResponse,
    FetchSnapshotRequest, UpdateRaftVoterRequest, UpdateRaftVoterResponse, VoteRequest, VoteResponse,
};
use steplog::wire::schema::Message;
use steplog::wire::{RequestFrame, Uuid, decode_response, json};

use super::cluster::{WALL_MS, config, ms};

/// A recorded frame by its line.
fn recorded(line: u64) -> Bytes {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/quorum/conversation.json.gz");
    let mut text = String::new();
    flate2::read::GzDecoder::new(std::fs::File::open(path).unwrap())
        .read_to_string(&mut text)
        .unwrap();
    let frames: Vec<Value> = serde_json::from_str(&text).unwrap();
    let frame = frames.iter().find(|frame| frame["line"] == line).unwrap();
    let hex = frame["hex"].as_str().unwrap();
    (0..hex.len())
        .step_by(2)
        .map(|at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap())
        .collect()
}

fn request(line: u64) -> RequestFrame {
    RequestFrame::new(recorded(line)).unwrap()
}

/// A body as Kafka prints it.
fn text<M: Message>(body: &M) -> String {
    json::to_json(body, M::SCHEMA.last_version)
}

fn response<M: Message>(frame: &Bytes) -> String {
    text(&decode_response::<M>(frame, M::SCHEMA.last_version).unwrap().1)
}

struct Voter {
    quorum: Quorum,
    disk: MemoryDisk,
    now: Instant,
}

impl Voter {
    fn new(node_id: i32, directory_id: &str) -> Voter {
        let address = |id: i32| Address { host: "127.0.0.1".to_string(), port: 26082 + 10 * id as u16 };
        let config = QuorumConfig {
            directory_id: directory_id.parse::<Uuid>().unwrap(),
            voters: (1..=3).map(|id| (id, address(id))).collect(),
            ..config(node_id, 3)
        };
        let mut disk = MemoryDisk::new();
        let now = Instant(1);
        let quorum = Quorum::open(&mut disk, config, Rng::new(1), at(now).now).unwrap();
        let mut voter = Voter { quorum, disk, now };
        voter.with(|quorum, disk, out| quorum.start(disk, out).unwrap());
        voter
    }

    /// Calls `act`, then completes all flushes.
    fn with(&mut self, act: impl FnOnce(&mut Quorum, &mut dyn Disk, &mut Outbox<'_>)) {
        let at = at(self.now);
        let mut effects: Vec<Effect> = Vec::new();
        act(&mut self.quorum, &mut self.disk, &mut Outbox::new(at, &mut effects));
        while let Some(effect) = effects.pop() {
            if let EffectKind::Flush { file, token } = effect.kind {
                self.disk.flush(file).unwrap();
                let out = &mut Outbox::new(at, &mut effects);
                self.quorum.flushed(&mut self.disk, out, token).unwrap();
            }
        }
    }

    /// Handles a recorded request and returns the response.
    fn handle(&mut self, line: u64) -> Bytes {
        self.with(|quorum, disk, out| quorum.request(disk, out, line, &request(line)).unwrap());
        let (token, frame) = self.quorum.next_response().expect("an immediate response");
        assert_eq!(token, line);
        frame.unwrap()
    }

    /// Waits for a request to voter `to`. Requests to other voters fail.
    fn next_request(&mut self, to: i32) -> (u64, QuorumRequest) {
        loop {
            while let Some(send) = self.quorum.next_send() {
                if send.to == to {
                    return (send.number, send.request);
                }
                self.with(|quorum, disk, out| quorum.handle_response(disk, out, send.number, None).unwrap());
            }
            self.now = self.quorum.next_timeout().expect("something is due");
            assert!(self.now < Instant::ZERO + ms(60_000));
            self.with(|quorum, disk, out| quorum.tick(disk, out).unwrap());
        }
    }

    fn receive(&mut self, number: u64, line: u64) {
        self.with(|quorum, disk, out| {
            quorum
                .handle_response(disk, out, number, Some(recorded(line)))
                .unwrap()
        });
    }
}

fn at(now: Instant) -> At {
    At { event: EventId::default(), now: Now { mono: now, wall_ms: WALL_MS + now.0 as i64 / 1000 } }
}

/// Asserts that a request is the recorded one.
macro_rules! assert_sent {
    ($request:expr, $variant:ident, $message:ty, $line:literal) => {
        match &$request {
            QuorumRequest::$variant(body) => {
                assert_eq!(text(body), text(&request($line).read::<$message>().unwrap()), "line {}", $line)
            }
            other => panic!("{other:?}"),
        }
    };
}

const DIRECTORY_1: &str = "uDaD7odyaJmvJDZ9rTxuMA";
const DIRECTORY_3: &str = "rDgt5RRvfIW2KrrZ_Fkx-Q";

#[test]
fn a_voter_sends_kafkas_messages_while_another_is_elected_and_resigns() {
    let mut voter = Voter::new(1, DIRECTORY_1);
    assert_eq!(response::<VoteResponse>(&voter.handle(6)), response::<VoteResponse>(&recorded(7)));
    assert_eq!(response::<VoteResponse>(&voter.handle(12)), response::<VoteResponse>(&recorded(14)));
    let begun = voter.handle(16);
    assert_eq!(response::<BeginQuorumEpochResponse>(&begun), response::<BeginQuorumEpochResponse>(&recorded(18)));
    // Each Fetch response determines the next request.
    for (sent, reply) in [(15, 17), (21, 22), (27, 31), (32, 34)] {
        let (number, fetch) = voter.next_request(3);
        let QuorumRequest::Fetch(body) = &fetch else { panic!("{fetch:?}") };
        assert_eq!(
            text(body),
            text(
                &request(sent)
                    .read::<steplog::wire::messages::fetch::FetchRequest>()
                    .unwrap()
            )
        );
        voter.receive(number, reply);
    }
    let events: Vec<QuorumEvent> = std::iter::from_fn(|| voter.quorum.next_event()).collect();
    let committed = events.iter().map(|event| match event {
        QuorumEvent::Committed { records, .. } => records.len(),
        _ => 0,
    });
    assert_eq!(committed.sum::<usize>(), 9, "{events:?}");
    // After two seconds it reports its endpoints.
    let (number, _) = voter.next_request(3);
    voter.now += Duration::from_ms(2000);
    voter.receive(number, 34);
    let (number, update) = voter.next_request(3);
    assert_sent!(update, UpdateRaftVoter, UpdateRaftVoterRequest, 49);
    voter.receive(number, 53);
    let ended = voter.handle(368);
    assert_eq!(response::<EndQuorumEpochResponse>(&ended), response::<EndQuorumEpochResponse>(&recorded(370)));
}

#[test]
fn a_leader_sends_kafkas_messages_from_election_to_resignation() {
    let mut leader = Voter::new(3, DIRECTORY_3);
    let vote = loop {
        // Until it starts an election, it sends Fetch requests to discover the leader.
        let (number, request) = leader.next_request(1);
        match request {
            QuorumRequest::Fetch(_) => {
                leader.with(|quorum, disk, out| quorum.handle_response(disk, out, number, None).unwrap());
            }
            other => break (number, other),
        }
    };
    assert_sent!(vote.1, Vote, VoteRequest, 6);
    leader.receive(vote.0, 7);
    let (number, vote) = leader.next_request(1);
    assert_sent!(vote, Vote, VoteRequest, 12);
    leader.receive(number, 14);
    let (number, begin) = leader.next_request(1);
    assert_sent!(begin, BeginQuorumEpoch, BeginQuorumEpochRequest, 16);
    leader.receive(number, 18);
    for (sent, reply) in [(15, 17), (21, 22)] {
        assert_eq!(response::<FetchResponse>(&leader.handle(sent)), response::<FetchResponse>(&recorded(reply)));
    }
    let updated = leader.handle(49);
    assert_eq!(response::<UpdateRaftVoterResponse>(&updated), response::<UpdateRaftVoterResponse>(&recorded(53)));
    leader.with(|quorum, disk, out| quorum.resign(disk, out).unwrap());
    let (_, end) = leader.next_request(1);
    assert_sent!(end, EndQuorumEpoch, EndQuorumEpochRequest, 368);
}

#[test]
fn a_voter_without_a_log_fetches_kafkas_snapshot() {
    let mut voter = Voter::new(1, DIRECTORY_1);
    voter.handle(958);
    let (number, _) = voter.next_request(3);
    voter.receive(number, 953);
    let (number, fetch) = voter.next_request(3);
    assert_sent!(fetch, FetchSnapshot, FetchSnapshotRequest, 954);
    voter.receive(number, 955);
    let (_, fetch) = voter.next_request(3);
    let QuorumRequest::Fetch(body) = fetch else { panic!("{fetch:?}") };
    let partition = &body.topics[0].partitions[0];
    assert_eq!((partition.fetch_offset, partition.last_fetched_epoch, partition.current_leader_epoch), (208, 4, 4));
    let snapshot = std::iter::from_fn(|| voter.quorum.next_event()).find_map(|event| match event {
        QuorumEvent::Snapshot { end_offset, records } => Some((end_offset, records)),
        _ => None,
    });
    let (end_offset, records): (i64, Vec<Arc<_>>) = snapshot.expect("a snapshot");
    assert_eq!((end_offset, records.len()), (208, 15));
}
