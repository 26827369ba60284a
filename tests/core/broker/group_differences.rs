//! Demonstrates each difference of the group coordinator that `differences.json` lists under `behaviour`.

use steplog::node::{ConnId, Duration};
use steplog::wire::messages::consumer_group_heartbeat::{
    ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse,
};
use steplog::wire::messages::consumer_protocol::ConsumerProtocolSubscription;
use steplog::wire::messages::create_topics::{
    CreatableReplicaAssignment, CreatableTopic, CreateTopicsRequest, CreateTopicsResponse,
};
use steplog::wire::messages::heartbeat::{HeartbeatRequest, HeartbeatResponse};
use steplog::wire::messages::join_group::{JoinGroupRequest, JoinGroupRequestProtocol, JoinGroupResponse};
use steplog::wire::messages::leave_group::{LeaveGroupRequest, LeaveGroupResponse};
use steplog::wire::messages::list_groups::{ListGroupsRequest, ListGroupsResponse};
use steplog::wire::prefixed::encode_versioned;
use steplog::wire::{ErrorCode, Message, decode_response};

use crate::support::shell::{Shell, config, frame_from};

/// The last version in which a new member joins with a single request.
const JOIN_VERSION: i16 = 3;

/// A coordinator whose followers, if it has any, never fetch.
fn coordinator(followers: &[i32]) -> Shell {
    let keys = [("group.consumer.migration.policy", "upgrade"), ("group.consumer.assignment.interval.ms", "0")];
    let mut shell = Shell::start(config(&keys));
    followers.iter().for_each(|id| shell.register_broker(*id, 9093));
    let topic = CreatableTopic {
        name: "__consumer_offsets".into(),
        num_partitions: -1,
        replication_factor: -1,
        assignments: vec![CreatableReplicaAssignment { broker_ids: [&[1], followers].concat(), ..Default::default() }],
        ..Default::default()
    };
    let created: CreateTopicsResponse =
        shell.request(7, &CreateTopicsRequest { topics: vec![topic], ..Default::default() });
    assert_eq!(created.topics[0].error_code, 0);
    shell
}

fn send(shell: &mut Shell, client_id: &str, version: i16, body: &impl Message) -> ConnId {
    let conn = shell.connect();
    shell.send(conn, frame_from(client_id, version, 1, body));
    conn
}

fn receive<M: Message>(shell: &mut Shell, conn: ConnId, version: i16) -> M {
    decode_response(&shell.next_frame(conn).expect("a response"), version)
        .unwrap()
        .1
}

fn classic_join(member_id: &str) -> JoinGroupRequest {
    let subscription = ConsumerProtocolSubscription { topics: vec!["orders".into()], ..Default::default() };
    let metadata = encode_versioned(&subscription, 3).unwrap();
    JoinGroupRequest {
        group_id: "g".into(),
        member_id: member_id.into(),
        session_timeout_ms: 45_000,
        rebalance_timeout_ms: 60_000,
        protocol_type: "consumer".into(),
        protocols: vec![JoinGroupRequestProtocol { name: "range".into(), metadata, ..Default::default() }],
        ..Default::default()
    }
}

fn consumer_join() -> ConsumerGroupHeartbeatRequest {
    ConsumerGroupHeartbeatRequest {
        group_id: "g".into(),
        member_id: "new-protocol".into(),
        rebalance_timeout_ms: 60_000,
        subscribed_topic_names: Some(vec!["orders".into()]),
        topic_partitions: Some(Vec::new()),
        ..Default::default()
    }
}

pub fn a_read_waits_for_replication() -> bool {
    let mut shell = coordinator(&[2]);
    send(&mut shell, "member", 1, &consumer_join());
    let conn = send(&mut shell, "admin", 5, &ListGroupsRequest::default());
    assert!(shell.next_frame(conn).is_none());
    shell.wait(Duration::from_ms(5_001));
    receive::<ListGroupsResponse>(&mut shell, conn, 5).error_code == ErrorCode::COORDINATOR_NOT_AVAILABLE.0
}

pub fn the_lowest_member_id_becomes_the_next_leader() -> bool {
    let mut shell = coordinator(&[]);
    let conns = ["d", "c", "a", "b"].map(|client| send(&mut shell, client, JOIN_VERSION, &classic_join("")));
    shell.wait(Duration::from_ms(7_000));
    let [leader, others @ ..] =
        conns.map(|conn| receive::<JoinGroupResponse>(&mut shell, conn, JOIN_VERSION).member_id);
    shell.request::<LeaveGroupResponse>(
        0,
        &LeaveGroupRequest { group_id: "g".into(), member_id: leader, ..Default::default() },
    );
    let conns = others.map(|id| send(&mut shell, "member", JOIN_VERSION, &classic_join(&id)));
    receive::<JoinGroupResponse>(&mut shell, conns[0], JOIN_VERSION)
        .leader
        .starts_with("a-")
}

pub fn a_deep_pattern_is_rejected() -> bool {
    let error_at_depth = |depth| {
        let regex = format!("{}orders{}", "(a".repeat(depth), ")".repeat(depth));
        let request = ConsumerGroupHeartbeatRequest { subscribed_topic_regex: Some(regex), ..consumer_join() };
        coordinator(&[])
            .request::<ConsumerGroupHeartbeatResponse>(1, &request)
            .error_code
    };
    error_at_depth(20) == ErrorCode::NONE.0 && error_at_depth(60) == ErrorCode::INVALID_REGULAR_EXPRESSION.0
}

pub fn remaining_classic_members_must_rejoin() -> bool {
    let mut shell = coordinator(&[]);
    shell.request::<ConsumerGroupHeartbeatResponse>(1, &consumer_join());
    let JoinGroupResponse { member_id, generation_id, .. } = shell.request(JOIN_VERSION, &classic_join(""));
    let heartbeat = HeartbeatRequest { group_id: "g".into(), member_id, generation_id, ..Default::default() };
    assert_eq!(shell.request::<HeartbeatResponse>(4, &heartbeat).error_code, 0);
    shell.request::<ConsumerGroupHeartbeatResponse>(
        1,
        &ConsumerGroupHeartbeatRequest { member_epoch: -1, ..consumer_join() },
    );
    shell.request::<HeartbeatResponse>(4, &heartbeat).error_code == ErrorCode::REBALANCE_IN_PROGRESS.0
}
