//! A single node's startup, crash and shutdown, and the state that survives a restart.

use bytes::Bytes;
use steplog::config::{ConfigError, ServerConfig};
use steplog::disk::{Disk, MemoryDisk, read_file};
use steplog::internals::log::{Log, LogConfig};
use steplog::internals::native::run_scripted;
use steplog::node::{Duration, EffectKind, ExitReason, Input, ListenerId, Note, TopicPartition};
use steplog::record::{BatchBuilder, Batches, ControlRecordType, ProducerIdentity};
use steplog::wire::messages::api_versions::{ApiVersionsRequest, ApiVersionsResponse};
use steplog::wire::messages::configs::{DescribeConfigsRequest, DescribeConfigsResource, DescribeConfigsResponse};
use steplog::wire::messages::create_topics::{
    CreatableReplicaAssignment, CreatableTopic, CreateTopicsRequest, CreateTopicsResponse,
};
use steplog::wire::messages::fetch::{FetchPartition, FetchRequest, FetchResponse, FetchTopic};
use steplog::wire::messages::produce::{PartitionProduceData, ProduceRequest, TopicProduceData};
use steplog::wire::messages::quorum::{VotePartition, VoteRequest, VoteResponse, VoteTopic};
use steplog::wire::{ErrorCode, decode_response, record_type};

use super::group_differences as groups;
use crate::support::shell;
use crate::support::shell::{CONTROLLER_LISTENER, Seen, Shell, bomb, config, frame};

fn create_topic(shell: &mut Shell, name: &str) {
    let topic =
        CreatableTopic { name: name.to_string(), num_partitions: 1, replication_factor: 1, ..Default::default() };
    let conn = shell.connect();
    shell.send(conn, frame(7, 1, &CreateTopicsRequest { topics: vec![topic], ..Default::default() }));
    assert!(shell.next_frame(conn).is_some());
}

fn produce(acks: i16) -> Bytes {
    let mut batch = BatchBuilder::new();
    batch.append(shell::WALL_MS, None, Some(b"value"), std::iter::empty());
    let records = Some(steplog::disk::Slice::Bytes(batch.build(ProducerIdentity::NONE)));
    let partition = PartitionProduceData { index: 0, records, ..Default::default() };
    let topic = TopicProduceData { name: "orders".to_string(), partition_data: vec![partition], ..Default::default() };
    let body = ProduceRequest { acks, timeout_ms: 1000, topic_data: vec![topic], ..Default::default() };
    frame(11, 7, &body)
}

fn fetch(offset: i64, max_wait_ms: i32) -> Bytes {
    let partition =
        FetchPartition { partition: 0, fetch_offset: offset, partition_max_bytes: 1 << 20, ..Default::default() };
    let topic = FetchTopic { topic: "orders".to_string(), partitions: vec![partition], ..Default::default() };
    let body = FetchRequest { max_wait_ms, min_bytes: 1, topics: vec![topic], ..Default::default() };
    frame(12, 9, &body)
}

fn orders() -> TopicPartition {
    TopicPartition { topic: "orders".to_string(), partition: 0 }
}

fn leader_epochs(shell: &Shell) -> Vec<i32> {
    let epoch = |note: &Note| match note {
        Note::BecameLeader { partition, leader_epoch, .. } if *partition == orders() => Some(*leader_epoch),
        _ => None,
    };
    shell.notes.iter().filter_map(epoch).collect()
}

#[test]
fn a_new_node_formats_its_directory_and_starts_serving() {
    let mut shell = Shell::start(config(&[]));
    assert!(matches!(shell.notes.last(), Some(Note::Serving { .. })), "{:?}", shell.notes);
    let meta = read_file(shell.server.disk_mut(), "meta.properties").expect("formatted");
    let meta = String::from_utf8(meta.to_vec()).expect("text");
    assert!(meta.contains("cluster.id=AAAAAAAAAAAAAAAAAAAAAA\n") && meta.contains("node.id=1\n"), "{meta}");
    assert!(shell.server.state().serving);
}

#[test]
fn nothing_listens_before_the_broker_is_unfenced() {
    let shell = Shell::start(config(&[]));
    let is_clients = |kind: &EffectKind| matches!(kind, EffectKind::Listen { listener: ListenerId(0), .. });
    let listen = shell.effects.iter().position(|effect| is_clients(&effect.kind));
    let committed = shell
        .effects
        .iter()
        .rposition(|effect| matches!(effect.kind, EffectKind::Note(Note::MetadataCommitted { .. })));
    assert!(listen > committed, "the commit of the unfencing comes first");
}

#[test]
fn a_node_refuses_the_directory_of_another() {
    let mut shell = Shell::start(config(&[]));
    shell.shut_down();
    let other = Shell::start_on(config(&[("node.id", "2")]), shell.kill(), 2);
    match other.exit {
        Some((1, ExitReason::BadDirectory(text))) => {
            assert!(text.contains("stored node.id 1 doesn't match 2"), "{text}");
        }
        other => panic!("{other:?}"),
    }
    let mut foreign = config(&[]);
    foreign.cluster_id = Some("AAAAAAAAAAAAAAAAAAAABB".to_string());
    let other = Shell::start_on(foreign, Shell::start(config(&[])).kill(), 2);
    assert!(matches!(other.exit, Some((1, ExitReason::BadDirectory(_)))), "{:?}", other.exit);
}

#[test]
fn logs_without_meta_properties_are_not_formatted_over() {
    let mut disk = MemoryDisk::new();
    disk.open_or_create("orders-0/00000000000000000000.log")
        .expect("created");
    let shell = Shell::start_on(config(&[]), disk, 1);
    assert!(matches!(shell.exit, Some((1, ExitReason::BadDirectory(_)))), "{:?}", shell.exit);
}

#[test]
fn a_killed_node_restarts_immediately_with_all_acked_records_two_epochs_later() {
    let mut shell = Shell::start(config(&[]));
    create_topic(&mut shell, "orders");
    let conn = shell.connect();
    shell.send(conn, produce(-1));
    assert!(shell.next_frame(conn).is_some(), "acked");
    assert_eq!(leader_epochs(&shell), [0]);

    // A single node does not wait for its previous session to expire.
    let shell = Shell::start_on(config(&[]), shell.kill(), 2);
    assert!(shell.listening);
    assert_eq!(shell.now.0, 0);
    assert_eq!(leader_epochs(&shell), [2], "an election of the last known leader (KIP-966)");
    let state = shell.server.state();
    let partition = &state.topics[0].partitions[0];
    assert_eq!((partition.log_end_offset, partition.high_watermark, partition.leader_epoch), (1, 1, 2));
    assert_eq!(partition.in_sync_replicas, [1]);
    assert_eq!(partition.segments[0].batches[0].leader_epoch, 0);
}

#[test]
fn a_node_loads_its_latest_metadata_snapshot_and_replays_the_rest_of_the_log() {
    let often = || config(&[("metadata.log.max.record.bytes.between.snapshots", "1")]);
    let mut shell = Shell::start(often());
    create_topic(&mut shell, "orders");
    let mut disk = shell.kill();
    let names = disk.list("__cluster_metadata-0").expect("a directory");
    let snapshots: Vec<&String> = names.iter().filter(|name| name.ends_with(".checkpoint")).collect();
    assert!(!snapshots.is_empty(), "{names:?}");
    // Only the latest snapshot and the log after it are needed.
    disk.remove(&format!("__cluster_metadata-0/{}", snapshots[0]))
        .expect("removed");
    let mut shell = Shell::start_on(often(), disk, 2);
    assert!(shell.listening, "{:?}", shell.exit);
    assert_eq!(shell.server.state().topics[0].name, "orders");
    create_topic(&mut shell, "payments");
    assert_eq!(shell.server.state().topics.len(), 2);
}

#[test]
fn a_clean_shutdown_writes_the_marker_file_and_the_checkpoints() {
    let mut shell = Shell::start(config(&[]));
    create_topic(&mut shell, "orders");
    let conn = shell.connect();
    shell.send(conn, produce(1));
    shell.shut_down();
    assert_eq!(shell.exit, Some((0, ExitReason::Shutdown)));
    assert!(shell.closed.contains(&conn));
    let mut disk = shell.kill();
    let text = |disk: &mut MemoryDisk, path: &str| {
        String::from_utf8(
            read_file(disk, path)
                .unwrap_or_else(|error| panic!("{error:?}"))
                .to_vec(),
        )
        .expect("text")
    };
    assert!(text(&mut disk, ".kafka_cleanshutdown").starts_with("{\"version\":0,\"brokerEpoch\":"));
    assert_eq!(text(&mut disk, "recovery-point-offset-checkpoint"), "0\n1\norders 0 1\n");
    assert_eq!(text(&mut disk, "replication-offset-checkpoint"), "0\n1\norders 0 1\n");

    let mut next = Shell::start_on(config(&[]), disk, 2);
    assert!(next.listening);
    assert_eq!(leader_epochs(&next), [2]);
    assert_eq!(text(next.server.disk_mut(), "orders-0/leader-epoch-checkpoint"), "0\n2\n0 0\n2 1\n");
    assert!(!next.server.disk().exists(".kafka_cleanshutdown"), "startup removes the marker");
}

#[test]
fn a_torn_tail_is_truncated_after_a_kill() {
    let mut shell = Shell::start(config(&[]));
    create_topic(&mut shell, "orders");
    let conn = shell.connect();
    shell.send(conn, produce(1));
    let mut disk = shell.kill();
    let file = disk
        .open_existing("orders-0/00000000000000000000.log")
        .expect("there");
    disk.append(file, &[&[1, 2, 3]]).expect("room");
    disk.close(file);
    let next = Shell::start_on(config(&[]), disk, 2);
    let loaded = Note::LogLoaded { partition: orders(), log_start: 0, log_end: 1, truncated: 3 };
    assert!(next.notes.contains(&loaded), "{:?}", next.notes);
}

#[test]
fn an_append_completes_a_delayed_fetch_and_the_response_records_both_causes() {
    let mut shell = Shell::start(config(&[]));
    create_topic(&mut shell, "orders");
    let reader = shell.connect();
    let writer = shell.connect();
    shell.send(reader, fetch(0, 500));
    assert!(shell.paused.contains(&reader), "muted while it waits");
    assert_eq!(shell.next_frame(reader), None);
    shell.send(writer, produce(1));
    let reply = shell.next_frame(reader).expect("woken");
    let (_, body) = decode_response::<FetchResponse>(&reply, 12).expect("a Fetch response");
    assert_eq!(body.responses[0].partitions[0].high_watermark, 1);
    assert!(!shell.paused.contains(&reader));
    let mut sends = shell
        .effects
        .iter()
        .filter(|effect| matches!(effect.kind, EffectKind::Send { .. }));
    let last = sends.next_back().expect("a response");
    assert_eq!(last.because.earlier.len(), 1, "the fetch is the only cause besides the append: {last:?}");
}

#[test]
fn a_delayed_fetch_returns_empty_after_max_wait_ms() {
    let mut shell = Shell::start(config(&[]));
    create_topic(&mut shell, "orders");
    let conn = shell.connect();
    shell.send(conn, fetch(0, 500));
    shell.wait(Duration::from_ms(499));
    assert_eq!(shell.next_frame(conn), None);
    shell.wait(Duration::from_ms(1));
    let reply = shell.next_frame(conn).expect("time is up");
    let (_, body) = decode_response::<FetchResponse>(&reply, 12).expect("a Fetch response");
    assert_eq!(body.responses[0].partitions[0].error_code, 0);
}

#[test]
fn a_delayed_request_blocks_only_its_own_connection() {
    let mut shell = Shell::start(config(&[]));
    create_topic(&mut shell, "orders");
    let conn = shell.connect();
    let other = shell.connect();
    let behind = frame(0, 10, &ApiVersionsRequest::default());
    shell.send(conn, [fetch(0, 500), behind.clone()].concat());
    assert_eq!(shell.next_frame(conn), None);
    shell.send(other, behind);
    assert!(shell.next_frame(other).is_some());
    shell.send(other, produce(1));
    let first = shell.next_frame(conn).expect("the Fetch");
    let second = shell.next_frame(conn).expect("ApiVersions");
    assert_eq!((&first[..4], &second[..4]), (&[0, 0, 0, 9][..], &[0, 0, 0, 10][..]), "in order");
}

#[test]
fn an_idle_connection_is_closed_after_connections_max_idle_ms() {
    let mut shell = Shell::start(config(&[("connections.max.idle.ms", "10000")]));
    let conn = shell.connect();
    shell.wait(Duration::from_ms(9_999));
    assert!(!shell.closed.contains(&conn));
    shell.wait(Duration::from_ms(2));
    assert!(shell.closed.contains(&conn));
}

#[test]
fn a_failed_write_stops_the_node_with_the_reason() {
    let mut shell = Shell::start(config(&[]));
    create_topic(&mut shell, "orders");
    shell.server.disk_mut().set_capacity(Some(0));
    let conn = shell.connect();
    shell.send(conn, produce(1));
    match &shell.exit {
        Some((1, ExitReason::StorageFailed(text))) => assert!(text.contains("orders-0"), "{text}"),
        other => panic!("{other:?}"),
    }
    shell.feed(Input::Tick);
}

/// The types of all records in the metadata log, control records by their own names.
fn metadata_record_types(shell: &mut Shell) -> Vec<String> {
    let log = read_file(shell.server.disk_mut(), "__cluster_metadata-0/00000000000000000000.log").expect("a log");
    let mut types = Vec::new();
    for batch in Batches::new(log) {
        let batch = batch.expect("a batch");
        assert!(batch.is_crc_valid());
        for record in batch.records().expect("uncompressed") {
            let record = record.expect("a record");
            types.push(if batch.is_control_batch() {
                format!("{:?}", ControlRecordType::of(&record).expect("known"))
            } else {
                let value = Bytes::copy_from_slice(record.value.expect("a value"));
                format!("{} v{}", record_type(&value).expect("a type").0, record_type(&value).expect("a type").1)
            });
        }
    }
    types
}

#[test]
fn the_metadata_log_begins_as_kafkas_does() {
    let mut shell = Shell::start(config(&[]));
    create_topic(&mut shell, "orders");
    // As observed in __cluster_metadata of a fresh 4.3.0 node, less the cordoned directories (17 v3) and the
    // NoOps (20): LeaderChange; begin, six features, min.insync.replicas, end; the controller registers, the broker
    // registers and is unfenced; a topic with its partition.
    let expected = [
        "LeaderChange",
        "23 v0",
        "12 v0",
        "12 v0",
        "12 v0",
        "12 v0",
        "12 v0",
        "12 v0",
        "4 v0",
        "24 v0",
        "27 v0",
        "0 v4",
        "17 v0",
        "2 v0",
        "3 v2",
    ];
    assert_eq!(metadata_record_types(&mut shell), expected);
}

#[test]
fn every_listed_behaviour_difference_is_demonstrated() {
    let lists = shell::recorded::fixture("differences.json");
    let listed: Vec<&str> = lists["deliberate"]["behaviour"]
        .as_array()
        .expect("a list")
        .iter()
        .map(|entry| entry["case"].as_str().expect("a case"))
        .collect();
    type Shown = (&'static str, fn() -> bool);
    let shown: [Shown; 18] = [
        ("a restarted single node does not wait for its previous session to expire", || {
            let next = Shell::start_on(config(&[]), Shell::start(config(&[])).kill(), 2);
            next.listening && next.now.0 == 0
        }),
        ("an unknown configuration key is refused", || {
            let properties = [("nope".to_string(), "1".to_string())].into();
            matches!(ServerConfig::from_properties(&properties), Err(ConfigError::Unknown { .. }))
        }),
        ("a batch may decompress to 64 times max.message.bytes, or 128 MiB if that is more", || {
            let mut disk = MemoryDisk::new();
            let mut log = Log::create(&mut disk, "t-0", LogConfig::default(), 0).expect("a log");
            let refused = log.append_as_leader(&mut disk, &bomb::batch(1025), 0, 0);
            refused.is_err_and(|error| error.error_code() == ErrorCode::MESSAGE_TOO_LARGE.0)
        }),
        ("the empty directories of a new node are formatted at the start", || {
            Shell::start(config(&[])).server.disk().exists("meta.properties")
        }),
        ("streams groups are reported as disabled", || {
            let client_software_name = "test".to_string();
            let client_software_version = "1".to_string();
            let request = ApiVersionsRequest { client_software_name, client_software_version, ..Default::default() };
            let response: ApiVersionsResponse = Shell::start(config(&[])).request(4, &request);
            let names: Vec<_> = response
                .finalized_features
                .iter()
                .map(|feature| feature.name.as_str())
                .collect();
            names
                == [
                    "eligible.leader.replicas.version",
                    "group.version",
                    "metadata.version",
                    "share.version",
                    "transaction.version",
                ]
        }),
        ("kraft.version is supported only at level 0", || {
            let client_software_name = "test".to_string();
            let client_software_version = "1".to_string();
            let request = ApiVersionsRequest { client_software_name, client_software_version, ..Default::default() };
            let response: ApiVersionsResponse = Shell::start(config(&[])).request(4, &request);
            let mut supported = response.supported_features.iter();
            supported.any(|feature| feature.name == "kraft.version" && feature.max_version == 0)
        }),
        ("other directories in log.dirs are left alone", || {
            let mine = ["to-delete/a", "photos-2024/a"];
            let mut disk = Shell::start(config(&[])).kill();
            mine.iter()
                .for_each(|path| disk.replace(path, b"mine").expect("created"));
            let mut shell = Shell::start_on(config(&[]), disk, 2);
            shell.wait(Duration::from_ms(60_001));
            shell.listening && mine.iter().all(|path| shell.server.disk().exists(path))
        }),
        ("a restart cancels the move of a log to another directory", || {
            let copied = "orders-0.0123456789abcdef0123456789abcdef-future/00000000000000000000.log";
            let mut disk = Shell::start(config(&[])).kill();
            disk.open_or_create(copied).expect("created");
            let mut shell = Shell::start_on(config(&[]), disk, 2);
            shell.wait(Duration::from_ms(60_001));
            !shell.server.disk().exists(copied)
        }),
        ("DescribeConfigs gives no documentation", || {
            let mut shell = Shell::start(config(&[]));
            let broker = DescribeConfigsResource {
                resource_type: 4,
                resource_name: "1".to_string(),
                configuration_keys: Some(vec!["node.id".to_string()]),
                ..Default::default()
            };
            let body =
                DescribeConfigsRequest { resources: vec![broker], include_documentation: true, ..Default::default() };
            let conn = shell.connect();
            shell.send(conn, frame(4, 1, &body));
            let reply = shell.next_frame(conn).expect("a response");
            let (_, body) = decode_response::<DescribeConfigsResponse>(&reply, 4).expect("valid");
            let described = body.results.iter().flat_map(|result| &result.configs);
            described
                .map(|config| (config.name.as_str(), config.documentation.is_none()))
                .eq([("node.id", true)])
        }),
        ("a leader that is re-elected without seeing the leader in between resets its followers' positions", || {
            (0..5).all(|seed| run_scripted("elected-again-unawares", seed, None) == Ok(()))
        }),
        ("a replica that is joining the ISR still counts when the previous ISR change is applied", || {
            (0..5).all(|seed| run_scripted("isr-change-forgotten", seed, None) == Ok(()))
        }),
        ("if a partition has two logs, the one with the higher end offset is used", || {
            ["/two/", ""].into_iter().all(|further| {
                let two = || config(&[("log.dirs", "/one,/two")]);
                let mut shell = Shell::start(two());
                create_topic(&mut shell, "orders");
                let conn = shell.connect();
                shell.send(conn, produce(1));
                let mut disk = shell.kill();
                let metadata = read_file(&mut disk, "orders-0/partition.metadata").expect("an id");
                disk.rename("orders-0", "moving")
                    .and_then(|()| disk.rename("moving", &format!("{further}orders-0")))
                    .expect("moved");
                for path in ["orders-0/partition.metadata", "/two/orders-0/partition.metadata"] {
                    disk.replace(path, &metadata).expect("written");
                }
                let shell = Shell::start_on(two(), disk, 2);
                shell
                    .server
                    .partition_ends("orders", 0)
                    .is_some_and(|ends| ends.log_end_offset == 1)
            })
        }),
        ("the connection is closed if no controller accepts a request within a minute", || {
            let mut shell = without_controller(&[]);
            let conn = shell.connect();
            let seen = shell.exchange(conn, frame(7, 1, &CreateTopicsRequest::default()), Duration::from_ms(90_000));
            seen == Seen::Closed && shell.now.0 == 60_000_000
        }),
        ("recovery truncates a log at a gap between two segments", || {
            // The sole replica and a compacted log keep the gap, as in Kafka.
            [(2, "delete", 1), (2, "compact", 5), (1, "delete", 5)]
                .into_iter()
                .all(|(replicas, policy, log_end)| {
                    let mut shell = Shell::start(config(&[("min.insync.replicas", "2")]));
                    shell.register_broker(2, 25093);
                    let assignment =
                        CreatableReplicaAssignment { broker_ids: (1..=replicas).collect(), ..Default::default() };
                    let topic = CreatableTopic {
                        name: "orders".to_string(),
                        num_partitions: -1,
                        replication_factor: -1,
                        assignments: vec![assignment],
                        ..Default::default()
                    };
                    shell.request::<CreateTopicsResponse>(
                        7,
                        &CreateTopicsRequest { topics: vec![topic], ..Default::default() },
                    );
                    let conn = shell.connect();
                    shell.send(conn, produce(1));
                    // The second broker is fenced, and stays an eligible leader.
                    shell.wait(Duration::from_ms(12_000));
                    let mut disk = shell.kill();
                    disk.open_or_create("orders-0/00000000000000000005.log")
                        .expect("created");
                    let shell = Shell::start_on(config(&[("log.cleanup.policy", policy)]), disk, 2);
                    shell
                        .server
                        .partition_ends("orders", 0)
                        .is_some_and(|ends| ends.log_end_offset == log_end)
                })
        }),
        ("reading offsets and describing groups waits for replication", groups::a_read_waits_for_replication),
        ("ties in a group are broken by id or name", groups::the_lowest_member_id_becomes_the_next_leader),
        ("regular expressions have a size limit, and know only ASCII letters", groups::a_deep_pattern_is_rejected),
        ("a migrating group rebalances in two more cases", groups::remaining_classic_members_must_rejoin),
    ];
    assert_eq!(listed, shown.iter().map(|(name, _)| *name).collect::<Vec<_>>());
    for (name, differs) in shown {
        assert!(differs(), "{name}: is listed as different, and is not");
    }
}

/// A serving broker whose quorum can never elect a leader, because a Vote request has raised the epoch to its maximum.
fn without_controller(properties: &[(&str, &str)]) -> Shell {
    let mut shell = Shell::start(config(properties));
    let partitions = vec![VotePartition { replica_epoch: i32::MAX, replica_id: 9, ..Default::default() }];
    let topics = vec![VoteTopic { topic_name: "__cluster_metadata".to_string(), partitions, ..Default::default() }];
    shell.request_at::<VoteResponse>(CONTROLLER_LISTENER, 2, &VoteRequest { topics, ..Default::default() });
    shell
}

#[test]
fn a_controlled_shutdown_without_a_controller_times_out_after_five_minutes() {
    let mut shell = without_controller(&[]);
    shell.shut_down();
    shell.wait(Duration::from_ms(299_000));
    assert_eq!(shell.exit, None);
    shell.wait(Duration::from_ms(2_000));
    assert_eq!(shell.exit, Some((0, ExitReason::Shutdown)));
}

#[test]
fn a_start_without_a_controller_keeps_the_clean_shutdown_marker() {
    let mut shell = without_controller(&[("controlled.shutdown.enable", "false")]);
    shell.shut_down();
    assert_eq!(shell.exit, Some((0, ExitReason::Shutdown)), "controlled shutdown is disabled");
    let shell = Shell::start_on(config(&[]), shell.kill(), 2);
    assert!(!shell.listening);
    assert!(shell.kill().exists(".kafka_cleanshutdown"));
}
