//! Share partitions under random and extreme requests. `share_replies.rs` compares their responses with Kafka's.

use steplog::disk::Slice;
use steplog::internals::node::TransitionCause;
use steplog::node::{ConnId, Duration, EffectKind, Note, Rng};
use steplog::record::{BatchBuilder, ProducerIdentity};
use steplog::wire::messages::administration::update_features::*;
use steplog::wire::messages::create_topics::*;
use steplog::wire::messages::produce::{PartitionProduceData, ProduceRequest, ProduceResponse, TopicProduceData};
use steplog::wire::messages::share::fetch::*;
use steplog::wire::messages::share::heartbeat::{ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse};
use steplog::wire::{ErrorCode, Uuid, decode_response};

use super::topic_changes::{create, set};
use crate::support::shell::{Seen, Shell, WALL_MS, config, frame};

const GROUP: i8 = 32;
const ACCEPT: i8 = 1;
const RELEASE: i8 = 2;
const REJECT: i8 = 3;
const DELIVERY_LIMIT: i16 = 5;
const LOCK: Duration = Duration::from_ms(30_000);
const CONFIG: [(&str, &str); 3] = [
    ("offsets.topic.num.partitions", "1"),
    ("share.coordinator.state.topic.num.partitions", "1"),
    ("group.share.partition.max.record.locks", "100"),
];

/// Group `g` on partition `t-0`.
struct Queue {
    shell: Shell,
    topic_id: Uuid,
    /// The connection and next session epoch of each member.
    sessions: [Option<(ConnId, i32)>; 3],
}

impl Queue {
    fn new() -> Queue {
        let mut shell = Shell::start(config(&CONFIG));
        let topic_id = create(&mut shell, "t");
        create(&mut shell, "__consumer_offsets");
        set(&mut shell, GROUP, "g", "share.auto.offset.reset", "earliest");
        let join = ShareGroupHeartbeatRequest {
            group_id: "g".into(),
            member_id: "0".into(),
            subscribed_topic_names: Some(vec!["t".into()]),
            ..Default::default()
        };
        assert_eq!(shell.request::<ShareGroupHeartbeatResponse>(1, &join).error_code, 0);
        shell.wait(Duration::from_ms(5000));
        Queue { shell, topic_id, sessions: [None; 3] }
    }

    fn produce(&mut self, count: u64) {
        let mut batch = BatchBuilder::new();
        for _ in 0..count {
            batch.append(WALL_MS, None, Some(b"v"), std::iter::empty());
        }
        let records = Some(Slice::Bytes(batch.build(ProducerIdentity::NONE)));
        let partition_data = vec![PartitionProduceData { records, ..Default::default() }];
        let topic_data = vec![TopicProduceData { name: "t".into(), partition_data, ..Default::default() }];
        let request = ProduceRequest { acks: -1, timeout_ms: 1000, topic_data, ..Default::default() };
        assert_eq!(
            self.shell.request::<ProduceResponse>(9, &request).responses[0].partition_responses[0].error_code,
            0
        );
    }

    fn send(&mut self, member: usize, limits: ShareFetchRequest, batches: Vec<AcknowledgementBatch>) -> PartitionData {
        let (conn, epoch) = self.sessions[member].unwrap_or_else(|| (self.shell.connect(), 0));
        self.sessions[member] = Some((conn, epoch + 1));
        let partitions = vec![FetchPartition { acknowledgement_batches: batches, ..Default::default() }];
        let request = ShareFetchRequest {
            group_id: Some("g".into()),
            member_id: Some(member.to_string()),
            share_session_epoch: epoch,
            topics: vec![FetchTopic { topic_id: self.topic_id, partitions, ..Default::default() }],
            ..limits
        };
        let Seen::Reply(reply) = self.shell.exchange(conn, frame(2, 1, &request), LOCK + LOCK) else {
            panic!("no response")
        };
        let mut response: ShareFetchResponse = decode_response(&reply, 2).unwrap().1;
        assert_eq!(response.error_code, 0);
        response
            .responses
            .pop()
            .and_then(|mut topic| topic.partitions.pop())
            .unwrap_or_default()
    }

    /// Each acquired offset with its delivery count.
    fn fetch(&mut self, member: usize, limits: ShareFetchRequest) -> Vec<(i64, i16)> {
        let ranges = self.send(member, limits, Vec::new()).acquired_records.into_iter();
        ranges
            .flat_map(|range| (range.first_offset..=range.last_offset).map(move |at| (at, range.delivery_count)))
            .collect()
    }

    fn acknowledge(&mut self, member: usize, first_offset: i64, last_offset: i64, types: &[i8]) -> ErrorCode {
        let acknowledge_types = types.to_vec();
        let batch = AcknowledgementBatch { first_offset, last_offset, acknowledge_types, ..Default::default() };
        ErrorCode(self.send(member, up_to(0), vec![batch]).acknowledge_error_code)
    }
}

fn up_to(max_records: i32) -> ShareFetchRequest {
    ShareFetchRequest { max_records, batch_size: max_records, min_bytes: 1, max_wait_ms: 10, ..Default::default() }
}

/// One record, as KIP-932 describes it.
#[derive(Clone, Copy, Default, Debug)]
struct Record {
    holder: Option<usize>,
    deliveries: i16,
    is_finished: bool,
}

impl Record {
    fn acknowledge(&mut self, kind: i8) {
        self.holder = None;
        self.is_finished = kind != RELEASE || self.deliveries == DELIVERY_LIMIT;
    }
}

fn random_fetch(queue: &mut Queue, rng: &mut Rng, member: usize, records: &mut [Record]) {
    let max_records = 1 + rng.below(30) as i32;
    let mode = rng.below(2) as i8;
    let limits = ShareFetchRequest {
        batch_size: rng.below(12) as i32,
        max_bytes: 1 + rng.below(900) as i32,
        share_acquire_mode: mode,
        ..up_to(max_records)
    };
    let start = records.iter().take_while(|record| record.is_finished).count();
    let next = records
        .iter()
        .position(|record| !record.is_finished && record.holder.is_none());
    let acquired = queue.fetch(member, limits);
    if !acquired.is_empty() || next.is_some_and(|next| next < start + 100) {
        assert_eq!(acquired.first().map(|(offset, _)| *offset as usize), next);
    }
    assert!(mode == 0 || acquired.len() <= max_records as usize);
    for (offset, deliveries) in acquired {
        let record = &mut records[offset as usize];
        assert_eq!((record.holder, record.is_finished, record.deliveries + 1), (None, false, deliveries), "{offset}");
        // The limit on records in flight is rounded up to a whole batch.
        assert!((offset as usize) < start + 100 + 9);
        record.holder = Some(member);
        record.deliveries = deliveries;
    }
}

fn random_acknowledgement(queue: &mut Queue, rng: &mut Rng, member: usize, records: &mut [Record]) {
    let held: Vec<usize> = (0..records.len())
        .filter(|at| records[*at].holder == Some(member))
        .collect();
    let Some(&first) = held.get(rng.below(held.len() as u64 + 1) as usize) else { return };
    let last = (first + rng.below(6) as usize).min(records.len() - 1);
    let types: Vec<i8> = (first..=last)
        .map(|_| [ACCEPT, RELEASE, RELEASE, REJECT][rng.below(4) as usize])
        .collect();
    let is_valid = (first..=last).all(|at| held.contains(&at));
    assert_eq!(queue.acknowledge(member, first as i64, last as i64, &types) == ErrorCode::NONE, is_valid);
    if is_valid {
        records[first..]
            .iter_mut()
            .zip(types)
            .for_each(|(record, kind)| record.acknowledge(kind));
    }
}

#[test]
fn random_requests_expiries_and_crashes_agree_with_a_model_of_single_records() {
    let mut queue = Queue::new();
    let mut rng = Rng::new(1);
    let mut records = Vec::<Record>::new();
    for step in 1..=2500 {
        let member = rng.below(3) as usize;
        let held = records.iter_mut().filter(|record| record.holder.is_some());
        match rng.below(40) {
            _ if step % 170 == 0 => {
                // Acquisitions are not stored.
                for record in held {
                    record.holder = None;
                    record.deliveries -= 1;
                }
                let shell = Shell::start_on(config(&CONFIG), queue.shell.kill(), step);
                queue = Queue { shell, topic_id: queue.topic_id, sessions: [None; 3] };
            }
            _ if step % 400 == 0 => {
                held.for_each(|record| record.acknowledge(RELEASE));
                queue.shell.wait(LOCK);
            }
            0 => {
                held.filter(|record| record.holder == Some(member))
                    .for_each(|record| record.acknowledge(RELEASE));
                if let Some((conn, _)) = queue.sessions[member].take() {
                    queue.shell.close(conn);
                }
            }
            1..=3 => {
                let count = 1 + rng.below(9);
                queue.produce(count);
                records.extend((0..count).map(|_| Record::default()));
            }
            4..=16 => random_fetch(&mut queue, &mut rng, member, &mut records),
            _ => random_acknowledgement(&mut queue, &mut rng, member, &mut records),
        }
    }
    assert!(records.iter().any(|record| record.deliveries == DELIVERY_LIMIT));
}

#[test]
fn extreme_offsets_and_limits_change_nothing() {
    let mut queue = Queue::new();
    queue.produce(3);
    assert_eq!(queue.fetch(0, ShareFetchRequest { min_bytes: i32::MIN, ..up_to(i32::MIN) }), []);
    assert_eq!(
        queue
            .fetch(0, ShareFetchRequest { batch_size: i32::MIN, ..up_to(i32::MAX) })
            .len(),
        3
    );
    for first in [i64::MIN, -1, 0, i64::MAX - 1, i64::MAX] {
        for types in [&[][..], &[ACCEPT], &[ACCEPT, REJECT], &[i8::MIN]] {
            assert_eq!(queue.acknowledge(0, first, i64::MAX, types), ErrorCode::INVALID_REQUEST);
        }
    }
    assert_eq!(queue.acknowledge(0, 0, 2, &[ACCEPT]), ErrorCode::NONE);
}

#[test]
fn an_expired_lock_completes_a_long_poll_and_its_note_names_the_acquisition() {
    let mut queue = Queue::new();
    queue.produce(1);
    assert_eq!(queue.fetch(0, up_to(1)), [(0, 1)]);
    let acquired_at = queue.shell.now;
    assert_eq!(queue.fetch(1, ShareFetchRequest { max_wait_ms: i32::MAX, ..up_to(1) }), [(0, 2)]);
    assert_eq!(queue.shell.now, acquired_at + LOCK);
    let causes = |cause| {
        let mut effects = queue.shell.effects.iter();
        let found = effects.find(
            |effect| matches!(&effect.kind, EffectKind::Note(Note::ShareTransition(note)) if note.cause == cause),
        );
        found.unwrap().because.clone()
    };
    assert_eq!(causes(TransitionCause::LockExpired).earlier, [causes(TransitionCause::Fetched).now]);
}

#[test]
fn a_connection_that_the_broker_closes_releases_its_records() {
    let mut queue = Queue::new();
    queue.produce(1);
    assert_eq!(queue.fetch(0, up_to(1)), [(0, 1)]);
    queue.shell.send(queue.sessions[0].unwrap().0, vec![0xff; 4]);
    assert_eq!(queue.fetch(1, up_to(1)), [(0, 2)]);
}

fn fetch_request(topic_id: Uuid, share_session_epoch: i32) -> ShareFetchRequest {
    let topics = vec![FetchTopic { topic_id, partitions: vec![FetchPartition::default()], ..Default::default() }];
    ShareFetchRequest {
        group_id: Some("g".into()),
        member_id: Some("0".into()),
        share_session_epoch,
        topics,
        ..up_to(1)
    }
}

#[test]
fn a_broker_that_does_not_lead_names_the_leader_and_its_address() {
    let mut shell = Shell::start(config(&CONFIG));
    shell.register_broker(2, 29092);
    let assignments = vec![CreatableReplicaAssignment { broker_ids: vec![2], ..Default::default() }];
    let topic = CreatableTopic {
        name: "t".into(),
        num_partitions: -1,
        replication_factor: -1,
        assignments,
        ..Default::default()
    };
    let created: CreateTopicsResponse =
        shell.request(7, &CreateTopicsRequest { topics: vec![topic], ..Default::default() });
    let response: ShareFetchResponse = shell.request(1, &fetch_request(created.topics[0].topic_id, 0));
    let data = &response.responses[0].partitions[0];
    let endpoint = &response.node_endpoints[0];
    assert_eq!((data.error_code, data.current_leader.leader_id), (ErrorCode::NOT_LEADER_OR_FOLLOWER.0, 2));
    assert_eq!((endpoint.node_id, endpoint.port), (2, 29092));
}

#[test]
fn disabling_share_groups_drops_sessions_and_locks() {
    let mut queue = Queue::new();
    queue.produce(1);
    assert_eq!(queue.fetch(0, up_to(1)), [(0, 1)]);
    for (max_version_level, upgrade_type, error) in
        [(0, 2, ErrorCode::UNSUPPORTED_VERSION), (1, 1, ErrorCode::SHARE_SESSION_NOT_FOUND)]
    {
        let update =
            FeatureUpdateKey { feature: "share.version".into(), max_version_level, upgrade_type, ..Default::default() };
        let request = UpdateFeaturesRequest { feature_updates: vec![update], ..Default::default() };
        assert_eq!(queue.shell.request::<UpdateFeaturesResponse>(2, &request).error_code, 0);
        assert_eq!(
            queue
                .shell
                .request::<ShareFetchResponse>(2, &fetch_request(queue.topic_id, 1))
                .error_code,
            error.0
        );
    }
    assert_eq!(queue.fetch(1, up_to(1)), [(0, 1)]);
}
