//! Findings whose causes need exact frames or timing. tests/package/findings.test.ts causes each kind with a real client.

use bytes::Bytes;
use steplog::internals::embedded::SocketInput;
use steplog::internals::experiment::NodeCommand;
use steplog::internals::findings::{FindingCause, FindingKind};
use steplog::record::{BatchBuilder, Codec, Compression, CompressionRatio, ProducerIdentity};
use steplog::wire::messages::fetch::*;
use steplog::wire::messages::init_producer_id::{InitProducerIdRequest, InitProducerIdResponse};
use steplog::wire::messages::join_group::*;
use steplog::wire::messages::leave_group::*;
use steplog::wire::messages::offset_commit::*;
use steplog::wire::messages::sync_group::*;
use steplog::wire::{ErrorCode, Uuid};

use crate::embedded::advance;
use crate::recording::{connect_to_coordinator, open, recording_client, scene_at};
use crate::request_faults::{Client, example};

fn findings(client: &Client) -> Vec<(FindingKind, u32)> {
    client
        .cluster
        .findings()
        .iter()
        .map(|finding| (finding.kind, finding.count))
        .collect()
}

fn exceeded_limits(client: &Client) -> Vec<FindingCause> {
    let incomplete = client
        .cluster
        .findings()
        .iter()
        .filter(|finding| finding.kind == FindingKind::Incomplete);
    incomplete.filter_map(|finding| finding.cause).collect()
}

/// What the page counts: in the log, duplicated and lost.
fn totals(client: &mut Client) -> String {
    let totals = scene_at(&mut open(client), i64::MAX).totals;
    format!("{} {} {}", totals.in_log, totals.duplicates, totals.lost + totals.lost_with_acks_all)
}

fn new_producer(client: &mut Client) -> i64 {
    client.connect();
    let request = InitProducerIdRequest { transactional_id: None, ..Default::default() };
    let mut responses = (0..10).map(|_| client.call::<InitProducerIdResponse>(4, &request));
    responses
        .find(|response| response.error_code == 0)
        .unwrap()
        .producer_id
}

/// Always the same value, on a new connection.
fn heartbeat(client: &mut Client, id: i64, base_sequence: i32) {
    client.connect();
    client.send_record_as(ProducerIdentity { producer_id: id, producer_epoch: 0, base_sequence }, "orders", -1, "up");
    client.receive();
}

#[test]
fn equal_records_of_two_idempotent_producers_are_neither_duplicated_nor_lost() {
    for (earlier, fault) in [(0, "cut-after"), (2, "cut-after"), (0, "cut-before"), (2, "hold ms=1000")] {
        let client = &mut recording_client();
        let [a, b] = [(); 2].map(|()| new_producer(client));
        (0..earlier).for_each(|sequence| [a, b].into_iter().for_each(|id| heartbeat(client, id, sequence)));
        client.inject(fault);
        [a, b, a].into_iter().for_each(|id| heartbeat(client, id, earlier));
        advance(&mut client.cluster, 1_000);
        assert_eq!((findings(client), totals(client)), (vec![], format!("{} 0 0", 2 * earlier + 2)), "{fault}");
    }
}

#[test]
fn a_sequence_number_identifies_a_retry_after_its_acknowledgement_and_after_minutes() {
    for fault in ["hold ms=1", "cut-after"] {
        let client = &mut recording_client();
        let id = new_producer(client);
        client.inject(fault);
        heartbeat(client, id, 0);
        advance(&mut client.cluster, 130_000);
        heartbeat(client, id, 0);
        assert_eq!((findings(client), totals(client)), (vec![], "1 0 0".into()), "{fault}");
    }
}

#[test]
fn a_producer_that_starts_minutes_after_a_failure_may_duplicate_its_record() {
    let client = &mut recording_client();
    let first = new_producer(client);
    client.inject("cut-after");
    heartbeat(client, first, 0);
    advance(&mut client.cluster, 130_000);
    let second = new_producer(client);
    heartbeat(client, second, 0);
    assert_eq!((findings(client), totals(client)), (vec![(FindingKind::Duplicate, 1)], "2 1 0".into()));
}

#[test]
fn single_records_are_reported_back_to_back_but_not_at_a_steady_rate() {
    for (interval_ms, expected) in [(1, vec![(FindingKind::OneRecordPerRequest, 120)]), (5, vec![]), (50, vec![])] {
        let client = &mut recording_client();
        for number in 0..120 {
            client.send_record("orders", -1, &number.to_string());
            advance(&mut client.cluster, interval_ms);
        }
        assert_eq!(findings(client), expected, "{interval_ms} ms");
    }
}

/// Sends as many batches as the findings remember.
fn forget_batches(client: &mut Client) {
    client.connect();
    for number in 0..512 {
        (0..64).for_each(|index| client.send_record("audit", 1, &format!("{number} {index}")));
        advance(&mut client.cluster, 1);
    }
    assert_eq!(exceeded_limits(client), []);
}

#[test]
fn a_retry_of_a_forgotten_batch_makes_the_findings_incomplete() {
    let client = &mut recording_client();
    client.inject("cut-after");
    client.produce(&["orders"]);
    forget_batches(client);
    assert_eq!(client.produce(&["orders"]), [Ok(1)]);
    assert_eq!(exceeded_limits(client), [FindingCause::TooManyRecords]);
}

#[test]
fn an_election_that_loses_a_forgotten_batch_makes_the_findings_incomplete() {
    let client = &mut recording_client();
    client.produce(&["orders"]);
    forget_batches(client);
    for command in [NodeCommand::CutPower, NodeCommand::Start] {
        client.cluster.command_broker(1, command).unwrap();
        advance(&mut client.cluster, 30_000);
    }
    assert_eq!(exceeded_limits(client), [FindingCause::TooManyRecords]);
}

/// One record for each number.
fn numbered(numbers: std::ops::Range<u32>) -> Bytes {
    let mut batch = BatchBuilder::new();
    numbers.for_each(|number| batch.append(0, None, Some(&number.to_be_bytes()), std::iter::empty()));
    batch.build(ProducerIdentity::NONE)
}

#[test]
fn too_many_failed_records_make_the_findings_incomplete() {
    for (count, limits) in [(32_768, 0), (32_769, 1)] {
        let client = &mut recording_client();
        client.inject("cut-before");
        client.send_batch("orders", 0, -1, numbered(0..count));
        advance(&mut client.cluster, 130_000);
        assert_eq!(exceeded_limits(client), [FindingCause::TooManyRecords][..limits], "{count}");
    }
}

#[test]
fn a_retry_to_another_partition_needs_the_records_that_were_sent_beside_its_failure() {
    for (count, limits) in [(1_023, 0), (1_024, 1)] {
        let client = &mut recording_client();
        client.inject("cut-before partition=1");
        for (partition, numbers) in [(0, 1..count + 1), (1, 0..1), (0, 0..1)] {
            client.connect();
            client.send_batch("orders", partition, -1, numbered(numbers));
            client.receive();
        }
        assert_eq!(exceeded_limits(client), [FindingCause::TooManyRecords][..limits], "{count}");
    }
}

#[test]
fn a_batch_that_is_too_large_to_examine_makes_the_findings_incomplete() {
    let client = &mut recording_client();
    let mut batch = BatchBuilder::new().compressed(Compression::of(Codec::Lz4), CompressionRatio::ONE);
    batch.append(0, None, Some(&vec![0; 64 << 20]), std::iter::empty());
    client.send_batch("orders", 0, -1, batch.build(ProducerIdentity::NONE));
    client.receive();
    assert_eq!(exceeded_limits(client), [FindingCause::BatchTooLarge]);
}

#[test]
fn too_many_findings_or_client_ids_make_the_findings_incomplete() {
    let client = &mut recording_client();
    for number in 1..=101 {
        client.client_id = format!("app-{number}").leak();
        client.inject("cut-after");
        for _ in 0..2 {
            client.connect();
            client.produce(&["orders"]);
        }
        assert_eq!(
            exceeded_limits(client),
            [FindingCause::TooManyFindings, FindingCause::TooManyClients][..(number - 1) / 50]
        );
    }
}

#[test]
fn only_connected_producers_count_towards_the_limit_of_a_client_id() {
    for (closes, expected) in [(true, vec![]), (false, vec![FindingCause::TooManyClients])] {
        let client = &mut recording_client();
        for id in 0..33 {
            heartbeat(client, id, 0);
            if closes {
                client.cluster.socket_input(client.socket, SocketInput::Close);
            }
        }
        assert_eq!(exceeded_limits(client), expected);
    }
}

/// The only member of group `g` fetches `orders` from the start, with these session epochs. Returns its id, and its socket
/// to the coordinator. The next socket is that of its fetches.
fn join_and_fetch(client: &mut Client, assignor: &str, epochs: &[i32]) -> (String, u64) {
    connect_to_coordinator(client);
    let protocols = vec![JoinGroupRequestProtocol { name: assignor.into(), ..Default::default() }];
    let join =
        JoinGroupRequest { group_id: "g".into(), session_timeout_ms: 10_000, protocols, ..example(0, Uuid::ZERO) };
    let JoinGroupResponse { member_id, generation_id, .. } =
        client.call(0, &JoinGroupRequest { member_id: String::new(), ..join });
    let assignment = b"\0\0\0\0\0\x01\0\x06orders\0\0\0\x01\0\0\0\0\0\0\0\0"[..].into();
    let assignments =
        vec![SyncGroupRequestAssignment { member_id: member_id.clone(), assignment, ..Default::default() }];
    let sync = SyncGroupRequest { group_id: "g".into(), member_id, generation_id, assignments, ..Default::default() };
    assert_eq!(client.call::<SyncGroupResponse>(0, &sync).error_code, 0);
    client.connect();
    for &session_epoch in epochs {
        let topics = example::<FetchRequest>(7, Uuid::ZERO).topics;
        client.call::<FetchResponse>(7, &FetchRequest { session_epoch, topics, ..Default::default() });
    }
    (sync.member_id, client.socket - 1)
}

#[test]
fn a_commit_after_leaving_belongs_to_the_member_even_if_another_has_taken_over() {
    for is_taken_over_first in [false, true] {
        let client = &mut recording_client();
        client.produce(&["orders"]);
        let (member_id, socket) = join_and_fetch(client, "range", &[-1]);
        client.socket = socket;
        client.call::<LeaveGroupResponse>(
            0,
            &LeaveGroupRequest { group_id: "g".into(), member_id, ..Default::default() },
        );
        for takes_over in [is_taken_over_first, !is_taken_over_first] {
            client.socket = socket + u64::from(takes_over);
            if takes_over {
                join_and_fetch(client, "range", &[-1]);
                continue;
            }
            let mut topics = example::<OffsetCommitRequest>(2, Uuid::ZERO).topics;
            topics[0].partitions[0].committed_offset = 1;
            let commit = OffsetCommitRequest {
                group_id: "g".into(),
                generation_id_or_member_epoch: 1,
                topics,
                ..Default::default()
            };
            let response: OffsetCommitResponse = client.call(2, &commit);
            assert_eq!(response.topics[0].partitions[0].error_code, ErrorCode::UNKNOWN_MEMBER_ID.0);
        }
        assert_eq!(findings(client), [(FindingKind::FetchedAgain, 1)]);
        assert_eq!(scene_at(&mut open(client), i64::MAX).clients.len(), 3, "a producer and two members");
    }
}

#[test]
fn kafka_streams_may_close_without_leaving_its_group() {
    for (assignor, epochs, timeouts) in
        [("stream", &[0, 1, -1][..], 0), ("stream", &[0, 1], 1), ("range", &[0, 1, -1], 1)]
    {
        let client = &mut recording_client();
        let (_, socket) = join_and_fetch(client, assignor, epochs);
        (socket..socket + 2).for_each(|socket| client.cluster.socket_input(socket, SocketInput::Close));
        advance(&mut client.cluster, 11_000);
        assert_eq!(findings(client), [(FindingKind::MemberTimedOut, 1)][..timeouts], "{assignor} {epochs:?}");
    }
}
