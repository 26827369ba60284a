//! An embedded cluster's recording, and its replay in a session.

use steplog::internals::embedded::{Event, Setup, SocketEvent, SocketInput};
use steplog::internals::experiment::{Control, NodeCommand};
use steplog::internals::findings::{FindingCause, FindingKind};
use steplog::internals::session::{Session, UserAction};
use steplog::internals::view::{Scene, SceneOptions};
use steplog::node::CloseReason;
use steplog::wire::messages::find_coordinator::{FindCoordinatorRequest, FindCoordinatorResponse};
use steplog::wire::messages::share::fetch::{FetchPartition, FetchTopic, ShareFetchRequest, ShareFetchResponse};
use steplog::wire::messages::share::heartbeat::{ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse};

use crate::embedded::advance;
use crate::request_faults::Client;

pub fn recording_client() -> Client {
    let mut setup = Setup::default();
    setup.record = true;
    Client::with_setup(setup)
}

pub fn open(client: &mut Client) -> Session {
    Session::of_recording(&client.cluster.recording(0).unwrap()).unwrap()
}

fn download(session: &mut Session, client: &mut Client, chunk_bytes: usize) {
    loop {
        let part = client.cluster.recording(session.recording().unwrap().bytes).unwrap();
        part.chunks(chunk_bytes)
            .for_each(|chunk| session.append_recording(chunk).unwrap());
        if part.len() < 1 << 20 {
            return;
        }
    }
}

pub fn scene_at(session: &mut Session, us: i64) -> Scene {
    session.run_until(us);
    assert!(session.work(&mut || false).unwrap().ready);
    session.seek(us).unwrap();
    session.scene(&SceneOptions::new(12, 6)).unwrap()
}

#[test]
fn a_replay_has_the_hosts_trace_after_every_kind_of_input() {
    let mut client = recording_client();
    let mut session = open(&mut client);
    let inputs: [fn(&mut Client); 7] = [
        |client| _ = client.inject("error api=Produce error=7 topic=audit partition=0"),
        |client| _ = client.inject("cut-after api=Produce"),
        |client| client.cluster.set_start_time(1_000_000),
        |client| client.cluster.command_broker(2, NodeCommand::Isolate).unwrap(),
        |client| client.client_id = "other",
        |client| {
            let list = r#"{"control":{"kind":"console","terminal":0,"line":"kafka-topics --bootstrap-server localhost:9092 --list"}}"#;
            client.cluster.apply_page_action(list).unwrap();
        },
        |client| client.cluster.command_broker(1, NodeCommand::Kill).unwrap(),
    ];
    for input in inputs {
        input(&mut client);
        client.connect();
        client.produce(&["orders", "audit"]);
        download(&mut session, &mut client, 7);
        scene_at(&mut session, i64::MAX);
        assert_eq!(session.hash().unwrap(), client.cluster.lab().world().trace_hash().value());
    }
    assert_eq!(session.actions().len(), 3);
    let kill = UserAction::Control(Control::Node { node: 2, command: NodeCommand::Kill });
    assert_eq!(session.apply(kill).unwrap_err().to_string(), "a recording cannot be changed");
}

#[test]
fn equal_records_are_a_duplicate_only_after_a_failed_request() {
    let mut client = recording_client();
    assert_eq!(client.produce(&["orders"; 3]), [Ok(0), Ok(1), Ok(2)]);
    client.inject("cut-after");
    client.produce(&["orders"]);
    client.connect();
    assert_eq!(client.produce(&["orders"]), [Ok(4)]);
    let Scene { totals, clients, .. } = scene_at(&mut open(&mut client), i64::MAX);
    assert_eq!((totals.sent, totals.acknowledged, totals.in_log, totals.duplicates), (4, 4, 5, 1));
    assert_eq!(
        clients
            .iter()
            .map(|card| (&*card.name, card.acknowledged.total))
            .collect::<Vec<_>>(),
        [("app", 4)]
    );
}

#[test]
fn at_its_limit_a_recording_stops_and_stays_viewable_while_the_cluster_serves() {
    let mut client = recording_client();
    client.produce(&["orders"]);
    let mut session = open(&mut client);
    let early_us = session.recording().unwrap().end_us;
    let value = "x".repeat(1_000_000);
    let stops = (0..280).flat_map(|_| {
        client.send_record("orders", 1, &value);
        advance(&mut client.cluster, 10)
    });
    assert_eq!(
        stops
            .filter(|event| matches!(event, Event::RecordingStopped(_)))
            .count(),
        1
    );
    assert_eq!(client.produce(&["orders"]), [Ok(281)]);
    let last = client.cluster.findings().last().unwrap();
    assert_eq!((last.kind, last.cause), (FindingKind::Incomplete, Some(FindingCause::RecordingStopped)));
    download(&mut session, &mut client, usize::MAX);
    assert!(
        session
            .recording()
            .unwrap()
            .stopped
            .as_ref()
            .unwrap()
            .to_string()
            .contains("the brokers' logs exceed 256 MiB")
    );

    assert_eq!(scene_at(&mut session, early_us + 505_000).totals.in_log, 52);
    assert!(session.timeline().unwrap().rewind_from_us > early_us);
    assert_eq!(scene_at(&mut session, early_us).totals.in_log, 1);
}

#[test]
fn a_damaged_recording_is_an_error() {
    let mut client = recording_client();
    client.produce(&["orders"]);
    let mut bytes = client.cluster.recording(0).unwrap();
    assert!(Session::of_recording(&bytes[1..]).is_err());
    let value = bytes.windows(5).rposition(|window| window == b"value").unwrap();
    bytes[value] ^= 1;
    let mut session = Session::of_recording(&bytes).unwrap();
    session.run_until(i64::MAX);
    assert!(
        session
            .work(&mut || false)
            .unwrap_err()
            .to_string()
            .contains("damaged")
    );
}

#[test]
fn a_socket_without_a_request_is_reset_when_its_broker_crashes() {
    let Client { mut cluster, .. } = recording_client();
    cluster.socket_input(9, SocketInput::Open { broker: 2 });
    cluster.command_broker(2, NodeCommand::Kill).unwrap();
    assert!(advance(&mut cluster, 1).contains(&Event::Socket(9, SocketEvent::Closed(CloseReason::Reset))));
}

pub fn connect_to_coordinator(client: &mut Client) {
    let find = FindCoordinatorRequest { key: "g".into(), ..Default::default() };
    let found = (0..10)
        .map(|_| client.call::<FindCoordinatorResponse>(3, &find))
        .find(|found| found.error_code == 0);
    client.connect_to(found.unwrap().node_id);
}

/// On a new connection to the coordinator. Epoch 0 joins, and −1 leaves.
pub fn share_heartbeat(client: &mut Client, member: &str, member_epoch: i32) {
    connect_to_coordinator(client);
    let request = ShareGroupHeartbeatRequest {
        group_id: "g".into(),
        member_id: member.into(),
        member_epoch,
        subscribed_topic_names: Some(vec!["orders".into()]),
        ..Default::default()
    };
    assert_eq!(client.call::<ShareGroupHeartbeatResponse>(1, &request).error_code, 0);
    advance(&mut client.cluster, 2_000);
}

#[test]
fn real_share_consumers_have_cards_and_locks_and_may_come_and_go_without_findings() {
    let mut client = recording_client();
    for member in ["m1", "m2"] {
        share_heartbeat(&mut client, member, 0);
        client.connect();
        for share_session_epoch in [0, 1] {
            let topic = FetchTopic {
                topic_id: client.topic_id("orders"),
                partitions: vec![FetchPartition::default()],
                ..Default::default()
            };
            let request = ShareFetchRequest {
                group_id: Some("g".into()),
                member_id: Some(member.into()),
                share_session_epoch,
                max_wait_ms: 50,
                max_records: 1,
                batch_size: 1,
                topics: vec![topic],
                ..Default::default()
            };
            // The group starts at the end of the log.
            client.produce(&["orders"][..share_session_epoch as usize]);
            assert_eq!(client.call::<ShareFetchResponse>(2, &request).error_code, 0);
        }
    }
    let scene = scene_at(&mut open(&mut client), i64::MAX);
    let members = scene.clients.iter().filter(|card| card.group.is_some());
    assert_eq!(
        members
            .map(|card| (&*card.name, card.received.total))
            .collect::<Vec<_>>(),
        [("app", 1), ("app #3", 1)]
    );
    let ranges = scene
        .partitions
        .iter()
        .flat_map(|partition| &partition.shares)
        .flat_map(|share| &share.ranges);
    assert_eq!(
        ranges
            .map(|range| &range.lock.as_ref().unwrap().holder)
            .collect::<Vec<_>>(),
        ["app", "app #3"]
    );
    for member_epoch in [0, -1].repeat(7) {
        share_heartbeat(&mut client, "m3", member_epoch);
    }
    assert!(client.cluster.findings().is_empty());
}

#[test]
fn a_topic_filter_does_not_change_a_clients_counts() {
    let mut client = recording_client();
    client.produce(&["orders"; 2]);
    let mut session = open(&mut client);
    let mut options = SceneOptions::new(12, 6);
    scene_at(&mut session, i64::MAX);
    options.topics = vec!["audit".into()];
    let scene = session.scene(&options).unwrap();
    assert_eq!((scene.partitions.len(), scene.clients[0].acknowledged.total), (1, 2));
}
