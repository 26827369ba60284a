//! Multiple log directories: partition placement, moves and directory failures.

use bytes::Bytes;
use steplog::config::ServerConfig;
use steplog::disk::{Disk, MemoryDisk, Slice, read_file};
use steplog::node::{Duration, ExitReason, Note};
use steplog::record::{BatchBuilder, ProducerIdentity};
use steplog::wire::ErrorCode;
use steplog::wire::messages::administration::log_dirs::{
    AlterReplicaLogDir, AlterReplicaLogDirTopic, AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse,
    DescribeLogDirsRequest, DescribeLogDirsResponse, DescribeLogDirsResult,
};
use steplog::wire::messages::create_topics::{CreatableTopic, CreateTopicsRequest, CreateTopicsResponse};
use steplog::wire::messages::delete_records::{
    DeleteRecordsPartition, DeleteRecordsRequest, DeleteRecordsResponse, DeleteRecordsTopic,
};
use steplog::wire::messages::fetch::{FetchPartition, FetchRequest, FetchResponse, FetchTopic};
use steplog::wire::messages::produce::{PartitionProduceData, ProduceRequest, ProduceResponse, TopicProduceData};

use crate::support::shell;
use crate::support::shell::{Shell, config};

fn three() -> ServerConfig {
    config(&[("log.dirs", "/one,/two,/three")])
}

fn create(shell: &mut Shell, name: &str, num_partitions: i32) {
    let topic = CreatableTopic { name: name.to_string(), num_partitions, replication_factor: 1, ..Default::default() };
    shell.request::<CreateTopicsResponse>(7, &CreateTopicsRequest { topics: vec![topic], ..Default::default() });
}

/// Produces one record and returns the error code.
fn produce(shell: &mut Shell, topic: &str, index: i32) -> ErrorCode {
    produce_as(shell, topic, index, ProducerIdentity::NONE)
}

fn produce_as(shell: &mut Shell, topic: &str, index: i32, producer: ProducerIdentity) -> ErrorCode {
    let mut batch = BatchBuilder::new();
    batch.append(shell::WALL_MS, None, Some(b"value"), std::iter::empty());
    let records = Some(Slice::Bytes(batch.build(producer)));
    let partition = PartitionProduceData { index, records, ..Default::default() };
    let topic = TopicProduceData { name: topic.to_string(), partition_data: vec![partition], ..Default::default() };
    let body = ProduceRequest { acks: -1, timeout_ms: 1000, topic_data: vec![topic], ..Default::default() };
    let response: ProduceResponse = shell.request(11, &body);
    ErrorCode(response.responses[0].partition_responses[0].error_code)
}

/// Fetches from offset 0.
fn fetch(shell: &mut Shell, topic: &str, partition: i32) -> Result<Bytes, ErrorCode> {
    let partition = FetchPartition { partition, partition_max_bytes: 1 << 20, ..Default::default() };
    let topic = FetchTopic { topic: topic.to_string(), partitions: vec![partition], ..Default::default() };
    let response: FetchResponse = shell.request(12, &FetchRequest { topics: vec![topic], ..Default::default() });
    let data = &response.responses[0].partitions[0];
    match ErrorCode(data.error_code) {
        ErrorCode::NONE => Ok(data.records.as_ref().expect("records").to_bytes().expect("in memory")),
        error => Err(error),
    }
}

fn describe(shell: &mut Shell) -> Vec<DescribeLogDirsResult> {
    let reply: DescribeLogDirsResponse =
        shell.request(5, &DescribeLogDirsRequest { topics: None, ..Default::default() });
    reply.results
}

/// The partitions in a directory, as `topic-index`.
fn hosted(log_dir: &DescribeLogDirsResult) -> Vec<String> {
    let of = |topic: &steplog::wire::messages::administration::log_dirs::DescribeLogDirsTopic| {
        topic
            .partitions
            .iter()
            .map(|one| format!("{}-{}", topic.name, one.partition_index))
            .collect::<Vec<_>>()
    };
    log_dir.topics.iter().flat_map(of).collect()
}

fn alter(shell: &mut Shell, path: &str, name: &str, partition: i32) -> ErrorCode {
    let topic = AlterReplicaLogDirTopic { name: name.to_string(), partitions: vec![partition], ..Default::default() };
    let dir = AlterReplicaLogDir { path: path.to_string(), topics: vec![topic], ..Default::default() };
    let body = AlterReplicaLogDirsRequest { dirs: vec![dir], ..Default::default() };
    let response: AlterReplicaLogDirsResponse = shell.request(2, &body);
    ErrorCode(response.results[0].partitions[0].error_code)
}

fn text_of(disk: &mut MemoryDisk, path: &str) -> String {
    String::from_utf8(read_file(disk, path).expect(path).to_vec()).expect("text")
}

#[test]
fn partitions_are_spread_over_the_directories_and_found_after_a_restart() {
    let mut shell = Shell::start(three());
    create(&mut shell, "a", 4);
    create(&mut shell, "b", 2);
    let before = describe(&mut shell);
    let names: Vec<&str> = before.iter().map(|log_dir| log_dir.log_dir.as_str()).collect();
    assert_eq!(names, ["/one", "/two", "/three"]);
    let partitions: Vec<Vec<String>> = before.iter().map(hosted).collect();
    assert_eq!(partitions, [["a-0", "a-3"], ["a-1", "b-0"], ["a-2", "b-1"]]);
    assert_eq!(produce(&mut shell, "b", 0), ErrorCode::NONE);
    shell.shut_down();
    let mut disk = shell.kill();
    assert!(disk.exists("/two/b-0/00000000000000000000.log"));
    let ids: std::collections::BTreeSet<String> = ["", "/two/", "/three/"]
        .map(|prefix| text_of(&mut disk, &format!("{prefix}meta.properties")))
        .iter()
        .filter_map(|text| {
            text.lines()
                .find(|line| line.starts_with("directory.id="))
                .map(str::to_string)
        })
        .collect();
    assert_eq!(ids.len(), 3, "{ids:?}");
    assert_eq!(text_of(&mut disk, "/two/recovery-point-offset-checkpoint"), "0\n2\na 1 0\nb 0 1\n");
    assert!(disk.exists("/three/.kafka_cleanshutdown"));

    let mut shell = Shell::start_on(three(), disk, 2);
    assert_eq!(describe(&mut shell).iter().map(hosted).collect::<Vec<_>>(), partitions);
    assert!(!fetch(&mut shell, "b", 0).expect("readable").is_empty());
}

#[test]
fn the_other_directories_keep_serving_when_one_fails() {
    let mut shell = Shell::start(three());
    create(&mut shell, "a", 3);
    assert_eq!(
        (0..3)
            .map(|index| produce(&mut shell, "a", index))
            .collect::<Vec<_>>(),
        [ErrorCode::NONE; 3]
    );
    shell.server.disk_mut().fail("/two");
    assert_eq!(produce(&mut shell, "a", 1), ErrorCode::KAFKA_STORAGE_ERROR);
    assert!(
        shell
            .notes
            .iter()
            .any(|note| matches!(note, Note::LogDirFailed { log_dir, error }
            if log_dir == "/two" && error.starts_with("/two/a-1/"))),
        "the note names the directory and the error"
    );
    assert_eq!(fetch(&mut shell, "a", 1), Err(ErrorCode::KAFKA_STORAGE_ERROR));
    for index in [0, 2] {
        assert_eq!(produce(&mut shell, "a", index), ErrorCode::NONE);
        assert!(fetch(&mut shell, "a", index).is_ok());
    }
    let state = shell.server.state();
    let leaders: Vec<i32> = state.topics[0]
        .partitions
        .iter()
        .map(|partition| partition.leader)
        .collect();
    assert_eq!(leaders, [1, -1, 1], "the controller was notified");
    let errors: Vec<i16> = describe(&mut shell)
        .iter()
        .map(|log_dir| log_dir.error_code)
        .collect();
    assert_eq!(errors, [0, ErrorCode::KAFKA_STORAGE_ERROR.0, 0]);
    // New partitions are placed in the healthy directories.
    create(&mut shell, "b", 2);
    assert_eq!((produce(&mut shell, "b", 0), produce(&mut shell, "b", 1)), (ErrorCode::NONE, ErrorCode::NONE));
    shell.wait(Duration::from_ms(120_000));
    assert_eq!(shell.exit, None);

    // After a restart, the repaired directory serves its partitions again.
    shell.shut_down();
    let mut shell = Shell::start_on(three(), shell.kill(), 2);
    assert!(shell.listening, "{:?}", shell.exit);
    assert_eq!(produce(&mut shell, "a", 1), ErrorCode::NONE);
}

#[test]
fn a_log_moves_to_another_directory_while_it_is_written_and_read() {
    let mut shell = Shell::start(three());
    create(&mut shell, "a", 3);
    (0..20).for_each(|_| assert_eq!(produce(&mut shell, "a", 1), ErrorCode::NONE));
    let before = fetch(&mut shell, "a", 1).expect("readable");
    assert_eq!(alter(&mut shell, "/two", "a", 1), ErrorCode::NONE, "already in that directory");
    assert_eq!(alter(&mut shell, "/four", "a", 1), ErrorCode::LOG_DIR_NOT_FOUND);
    assert_eq!(alter(&mut shell, "/one", "b", 1), ErrorCode::UNKNOWN_TOPIC_OR_PARTITION);
    assert_eq!(alter(&mut shell, "/three", "a", 1), ErrorCode::NONE);
    let partitions = |shell: &mut Shell| describe(shell).iter().map(hosted).collect::<Vec<_>>();
    assert_eq!(partitions(&mut shell), [vec!["a-0"], vec![], vec!["a-1", "a-2"]]);
    assert_eq!(produce(&mut shell, "a", 1), ErrorCode::NONE);
    assert!(fetch(&mut shell, "a", 1).expect("readable").starts_with(&before));
    // The old copy is deleted, so a failure of the source directory has no effect.
    shell.wait(Duration::from_ms(61_000));
    let left: Vec<String> = shell.server.disk().list("/two").expect("readable");
    assert!(!left.iter().any(|name| name.starts_with("a-1")), "{left:?}");
    shell.server.disk_mut().fail("/two");
    assert_eq!(produce(&mut shell, "a", 1), ErrorCode::NONE);
    let shell = Shell::start_on(three(), shell.kill(), 2);
    let partition = &shell.server.state().topics[0].partitions[1];
    assert_eq!((partition.log_end_offset, partition.leader), (22, 1));
}

#[test]
fn the_broker_exits_when_the_metadata_directory_or_the_last_log_directory_fails() {
    let exit_reason = |config: ServerConfig, failing: &[&str]| {
        let mut shell = Shell::start(config);
        create(&mut shell, "a", 3);
        for directory in failing {
            assert_eq!(shell.exit, None);
            shell.server.disk_mut().fail(directory);
            (0..3)
                .filter(|index| shell.exit.is_none() && produce(&mut shell, "a", *index) == ErrorCode::NONE)
                .count();
        }
        match shell.exit {
            Some((1, ExitReason::StorageFailed(text))) => text,
            other => panic!("{other:?}"),
        }
    };
    let text = exit_reason(three(), &["a-0"]);
    assert!(text.starts_with("/one/a-0/"), "{text}");
    let apart = config(&[("log.dirs", "/one,/two"), ("metadata.log.dir", "/metadata")]);
    let text = exit_reason(apart, &["/one", "/two"]);
    assert!(text.starts_with("/two/a-1/") && text.ends_with("no other log directory is left"), "{text}");
}

#[test]
fn a_directory_that_fails_at_startup_is_offline() {
    let mut shell = Shell::start(three());
    create(&mut shell, "a", 3);
    shell.shut_down();
    let mut disk = shell.kill();
    disk.fail("/three");
    let mut shell = Shell::start_on(three(), disk, 2);
    assert!(shell.listening, "{:?}", shell.exit);
    assert_eq!(
        (0..3)
            .map(|index| produce(&mut shell, "a", index))
            .collect::<Vec<_>>(),
        [ErrorCode::NONE, ErrorCode::NONE, ErrorCode::KAFKA_STORAGE_ERROR]
    );
}

#[test]
fn a_foreign_or_unformatted_directory_is_rejected_with_advice() {
    let refused = |disk: MemoryDisk, config: ServerConfig| match Shell::start_on(config, disk, 2).exit {
        Some((1, ExitReason::BadDirectory(text))) => text,
        other => panic!("{other:?}"),
    };
    let formatted = || {
        let mut shell = Shell::start(three());
        shell.shut_down();
        shell.kill()
    };
    // Not mounted, or new.
    let mut disk = formatted();
    disk.remove("/two").expect("removed");
    let text = refused(disk.clone(), three());
    assert!(text.starts_with("/two: there is no meta.properties, yet /one has one."), "{text}");
    let meta = text_of(&mut disk, "meta.properties");
    let without_id: Vec<&str> = meta.lines().filter(|line| !line.contains("directory.id")).collect();
    disk.replace("/two/meta.properties", without_id.join("\n").as_bytes())
        .expect("written");
    assert!(Shell::start_on(three(), disk, 2).listening, "the suggested fix works");
    // Another node's, another cluster's, a copy, and the metadata log in the wrong place.
    for (from, to, expected) in [
        ("node.id=1", "node.id=7", "/two/meta.properties: stored node.id 7 doesn't match 1."),
        ("AAAAAAAAAAAAAAAAAAAAAA", "AAAAAAAAAAAAAAAAAAAABB", "/two/meta.properties: stored cluster.id "),
        ("", "", "/two and /one: one directory.id in both."),
    ] {
        let mut disk = formatted();
        let foreign = text_of(&mut disk, "meta.properties").replace(from, to);
        disk.replace("/two/meta.properties", foreign.as_bytes())
            .expect("written");
        let text = refused(disk, three());
        assert!(text.starts_with(expected), "{text}");
    }
    let mut disk = formatted();
    disk.open_or_create("/three/__cluster_metadata-0/00000000000000000000.log")
        .expect("created");
    let text = refused(disk, three());
    assert!(text.starts_with("/three: the metadata log lies here, not in /one."), "{text}");
}

#[test]
fn a_moved_log_keeps_the_epochs_and_producer_state_of_deleted_records() {
    let mut shell = Shell::start(three());
    create(&mut shell, "a", 1);
    let producer = ProducerIdentity { producer_id: 7, producer_epoch: 0, base_sequence: 0 };
    assert_eq!(produce_as(&mut shell, "a", 0, producer), ErrorCode::NONE);
    let partitions = vec![DeleteRecordsPartition { offset: 1, ..Default::default() }];
    let topics = vec![DeleteRecordsTopic { name: "a".to_string(), partitions, ..Default::default() }];
    shell.request::<DeleteRecordsResponse>(2, &DeleteRecordsRequest { topics, ..Default::default() });
    assert_eq!(alter(&mut shell, "/two", "a", 0), ErrorCode::NONE);
    assert_eq!(text_of(shell.server.disk_mut(), "/two/a-0/leader-epoch-checkpoint"), "0\n1\n0 1\n");
    assert_eq!(produce_as(&mut shell, "a", 0, producer), ErrorCode::NONE);
    assert_eq!(shell.server.partition_ends("a", 0).expect("a log").log_end_offset, 1, "it was a duplicate");
}

#[test]
fn a_cordoned_directory_gets_no_new_log_and_a_fully_cordoned_broker_gets_no_replica() {
    let cordoned = |log_dirs| Shell::start(config(&[("log.dirs", "/one,/two"), ("cordoned.log.dirs", log_dirs)]));
    let mut shell = cordoned("/one");
    create(&mut shell, "a", 2);
    assert_eq!(alter(&mut shell, "/one", "a", 0), ErrorCode::INVALID_REPLICA_ASSIGNMENT);
    let dirs: Vec<_> = describe(&mut shell)
        .iter()
        .map(|dir| (dir.is_cordoned, hosted(dir).len()))
        .collect();
    assert_eq!(dirs, [(true, 0), (false, 2)]);
    let mut shell = cordoned("*");
    create(&mut shell, "a", 1);
    assert!(shell.server.state().topics.is_empty());
}
