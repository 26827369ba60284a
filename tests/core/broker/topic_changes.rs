//! Topic deletion and dynamic config changes on a running broker.

use steplog::disk::{Disk, Slice};
use steplog::internals::log::PartitionMetadata;
use steplog::node::{ConnId, Duration, EffectKind, Note};
use steplog::record::{BatchBuilder, Batches, ProducerIdentity, TimestampType};
use steplog::wire::messages::configs::{
    DescribeConfigsRequest, DescribeConfigsResource, DescribeConfigsResponse, IncrementalAlterConfigsRequest,
    IncrementalAlterConfigsResource, IncrementalAlterConfigsResponse, IncrementalAlterableConfig,
};
use steplog::wire::messages::create_topics::{
    CreatableReplicaAssignment, CreatableTopic, CreateTopicsRequest, CreateTopicsResponse,
};
use steplog::wire::messages::delete_topics::{DeleteTopicState, DeleteTopicsRequest, DeleteTopicsResponse};
use steplog::wire::messages::fetch::{FetchPartition, FetchRequest, FetchResponse, FetchTopic};
use steplog::wire::messages::produce::{PartitionProduceData, ProduceRequest, ProduceResponse, TopicProduceData};
use steplog::wire::{ErrorCode, Message, Uuid, decode_response};

use crate::support::shell;
use crate::support::shell::{Shell, config, frame};

pub(super) const TOPIC: i8 = 2;
pub(super) const BROKER: i8 = 4;

fn receive<M: Message>(shell: &mut Shell, conn: ConnId, version: i16) -> M {
    let frame = shell.next_frame(conn).expect("a response");
    decode_response::<M>(&frame, version).expect("a valid response").1
}

pub(super) fn create(shell: &mut Shell, name: &str) -> Uuid {
    let topic =
        CreatableTopic { name: name.to_string(), num_partitions: 1, replication_factor: 1, ..Default::default() };
    let body = CreateTopicsRequest { topics: vec![topic], ..Default::default() };
    let response: CreateTopicsResponse = shell.request(7, &body);
    assert_eq!(response.topics[0].error_code, 0, "{response:?}");
    response.topics[0].topic_id
}

pub(super) fn delete(shell: &mut Shell, name: &str) -> i16 {
    let topic = DeleteTopicState { name: Some(name.to_string()), ..Default::default() };
    let body = DeleteTopicsRequest { topics: vec![topic], ..Default::default() };
    let response: DeleteTopicsResponse = shell.request(6, &body);
    response.responses[0].error_code
}

pub(super) fn set(shell: &mut Shell, kind: i8, resource: &str, key: &str, value: &str) {
    let change =
        IncrementalAlterableConfig { name: key.to_string(), value: Some(value.to_string()), ..Default::default() };
    let resource = IncrementalAlterConfigsResource {
        resource_type: kind,
        resource_name: resource.to_string(),
        configs: vec![change],
        ..Default::default()
    };
    let body = IncrementalAlterConfigsRequest { resources: vec![resource], ..Default::default() };
    let response: IncrementalAlterConfigsResponse = shell.request(1, &body);
    assert_eq!(response.responses[0].error_code, 0, "{response:?}");
}

fn produce_request(topic: &str, value: &[u8], timeout_ms: i32) -> ProduceRequest {
    let mut batch = BatchBuilder::new();
    batch.append(shell::WALL_MS - 5, None, Some(value), std::iter::empty());
    let records = Some(Slice::Bytes(batch.build(ProducerIdentity::NONE)));
    let partition = PartitionProduceData { index: 0, records, ..Default::default() };
    let topic = TopicProduceData { name: topic.to_string(), partition_data: vec![partition], ..Default::default() };
    ProduceRequest { acks: -1, timeout_ms, topic_data: vec![topic], ..Default::default() }
}

fn produce(shell: &mut Shell, topic: &str, value: &[u8]) -> (i16, i64) {
    let response: ProduceResponse = shell.request(11, &produce_request(topic, value, 1000));
    let partition = &response.responses[0].partition_responses[0];
    (partition.error_code, partition.base_offset)
}

fn fetch_request(topic: &str, max_wait_ms: i32) -> FetchRequest {
    let partition = FetchPartition { partition: 0, partition_max_bytes: 1 << 20, ..Default::default() };
    let topic = FetchTopic { topic: topic.to_string(), partitions: vec![partition], ..Default::default() };
    FetchRequest { max_wait_ms, min_bytes: 1, topics: vec![topic], ..Default::default() }
}

fn directories(shell: &Shell, of: &str) -> Vec<String> {
    let names = shell.server.disk().list("").expect("a list");
    names.into_iter().filter(|name| name.starts_with(of)).collect()
}

#[test]
fn a_deleted_topics_directory_is_renamed_and_removed_after_the_delay() {
    let mut shell = Shell::start(config(&[]));
    create(&mut shell, "orders");
    assert_eq!(produce(&mut shell, "orders", b"one"), (0, 0));
    assert_eq!(delete(&mut shell, "orders"), 0);
    let renamed = directories(&shell, "orders-0");
    assert_eq!(renamed.len(), 1);
    assert!(renamed[0].starts_with("orders-0.") && renamed[0].ends_with("-delete"), "{renamed:?}");
    assert_eq!(renamed[0].len(), "orders-0.".len() + 32 + "-delete".len());
    shell.wait(Duration::from_ms(59_900));
    assert_eq!(directories(&shell, "orders-0"), renamed);
    shell.wait(Duration::from_ms(200));
    assert_eq!(directories(&shell, "orders-0"), Vec::<String>::new());
    assert_eq!(produce(&mut shell, "orders", b"two").0, ErrorCode::UNKNOWN_TOPIC_OR_PARTITION.0);
}

#[test]
fn a_pending_directory_deletion_completes_after_a_restart() {
    let mut shell = Shell::start(config(&[("log.segment.delete.delay.ms", "1000")]));
    create(&mut shell, "orders");
    assert_eq!(delete(&mut shell, "orders"), 0);
    let mut shell = Shell::start_on(config(&[("log.segment.delete.delay.ms", "1000")]), shell.kill(), 2);
    assert_eq!(directories(&shell, "orders-0").len(), 1);
    shell.wait(Duration::from_ms(1_100));
    assert_eq!(directories(&shell, "orders-0"), Vec::<String>::new());
}

#[test]
fn a_topic_that_is_created_again_has_a_new_id_and_begins_empty() {
    let mut shell = Shell::start(config(&[]));
    let first = create(&mut shell, "orders");
    for value in [b"one", b"two"] {
        produce(&mut shell, "orders", value);
    }
    shell.wait(Duration::from_ms(70_000));
    assert_eq!(delete(&mut shell, "orders"), 0);
    let second = create(&mut shell, "orders");
    assert_ne!(first, second);
    assert_eq!(produce(&mut shell, "orders", b"three"), (0, 0));
    // The old directory is removed. The new one survives a crash.
    shell.wait(Duration::from_ms(61_000));
    assert_eq!(directories(&shell, "orders-0"), ["orders-0"]);
    let mut shell = Shell::start_on(config(&[]), shell.kill(), 2);
    assert_eq!(produce(&mut shell, "orders", b"four"), (0, 1));
}

#[test]
fn pipelined_delete_and_create_requests_leave_the_new_topic() {
    let mut shell = Shell::start(config(&[]));
    create(&mut shell, "orders");
    produce(&mut shell, "orders", b"one");
    let topic = DeleteTopicState { name: Some("orders".to_string()), ..Default::default() };
    let gone = frame(6, 1, &DeleteTopicsRequest { topics: vec![topic], ..Default::default() });
    let topic =
        CreatableTopic { name: "orders".to_string(), num_partitions: 2, replication_factor: 1, ..Default::default() };
    let again = frame(7, 1, &CreateTopicsRequest { topics: vec![topic], ..Default::default() });
    let conn = shell.connect();
    shell.send(conn, [gone, again].concat());
    let deleted: DeleteTopicsResponse = receive(&mut shell, conn, 6);
    let created: CreateTopicsResponse = receive(&mut shell, conn, 7);
    assert_eq!((deleted.responses[0].error_code, created.topics[0].error_code), (0, 0));
    assert_eq!(produce(&mut shell, "orders", b"two"), (0, 0));
}

#[test]
fn a_delayed_fetch_fails_when_its_topic_is_deleted() {
    let mut shell = Shell::start(config(&[]));
    create(&mut shell, "orders");
    let conn = shell.connect();
    shell.send(conn, frame(12, 1, &fetch_request("orders", 30_000)));
    assert_eq!(shell.next_frame(conn), None);
    assert_eq!(delete(&mut shell, "orders"), 0);
    let response: FetchResponse = receive(&mut shell, conn, 12);
    let partition = &response.responses[0].partitions[0];
    assert_eq!(partition.error_code, ErrorCode::UNKNOWN_TOPIC_OR_PARTITION.0);
}

fn fetch_by_id(topic_id: Uuid, max_wait_ms: i32) -> FetchRequest {
    let mut request = fetch_request("", max_wait_ms);
    request.topics[0].topic_id = topic_id;
    request
}

/// The errors are those of Apache Kafka 4.3.0.
#[test]
fn a_fetch_session_keeps_the_name_of_a_deleted_topic() {
    let mut shell = Shell::start(config(&[]));
    let id = create(&mut shell, "orders");
    let opened: FetchResponse = shell.request(16, &FetchRequest { session_epoch: 0, ..fetch_by_id(id, 0) });
    let session_id = opened.session_id;
    let error_of = |shell: &mut Shell, request: FetchRequest| {
        ErrorCode(shell.request::<FetchResponse>(16, &request).responses[0].partitions[0].error_code)
    };
    let unchanged = |session_epoch| FetchRequest { session_id, session_epoch, ..Default::default() };

    delete(&mut shell, "orders");
    assert_eq!(error_of(&mut shell, unchanged(1)), ErrorCode::UNKNOWN_TOPIC_OR_PARTITION);

    create(&mut shell, "orders");
    assert_eq!(error_of(&mut shell, unchanged(2)), ErrorCode::INCONSISTENT_TOPIC_ID);
    let named_again = FetchRequest { session_id, session_epoch: 3, ..fetch_by_id(id, 0) };
    assert_eq!(error_of(&mut shell, named_again), ErrorCode::INCONSISTENT_TOPIC_ID);
    assert_eq!(error_of(&mut shell, fetch_by_id(id, 0)), ErrorCode::UNKNOWN_TOPIC_ID);
}

#[test]
fn a_delayed_fetch_by_id_keeps_the_name_of_a_deleted_topic() {
    let mut shell = Shell::start(config(&[]));
    let id = create(&mut shell, "orders");
    let conn = shell.connect();
    shell.send(conn, frame(16, 1, &fetch_by_id(id, 30_000)));
    delete(&mut shell, "orders");
    let response: FetchResponse = receive(&mut shell, conn, 16);
    assert_eq!(response.responses[0].partitions[0].error_code, ErrorCode::UNKNOWN_TOPIC_OR_PARTITION.0);
}

/// The values and their first synonyms are those of Apache Kafka 4.3.0.
#[test]
fn a_list_is_described_without_its_repeats_if_kafka_validates_it_as_a_list() {
    const CLIENT_METRICS: i8 = 16;
    const THROTTLED: &str = "leader.replication.throttled.replicas";
    let mut shell = Shell::start(config(&[]));
    create(&mut shell, "orders");
    for (kind, resource, key, written, value, synonym) in [
        (TOPIC, "orders", "cleanup.policy", "delete,compact, delete", "delete,compact", "delete,compact"),
        (TOPIC, "orders", THROTTLED, "0:1, 0:1", "0:1,0:1", "0:1,0:1"),
        (BROKER, "", "log.cleanup.policy", "delete,delete", "delete,delete", "delete,delete"),
        (BROKER, "1", "log.cleanup.policy", "compact,compact", "compact", "compact,compact"),
        (CLIENT_METRICS, "all", "metrics", "a,b, a", "a,b", "a,b"),
    ] {
        set(&mut shell, kind, resource, key, written);
        let resources = vec![DescribeConfigsResource {
            resource_type: kind,
            resource_name: resource.to_string(),
            configuration_keys: Some(vec![key.to_string()]),
            ..Default::default()
        }];
        let request = DescribeConfigsRequest { resources, include_synonyms: true, ..Default::default() };
        let response: DescribeConfigsResponse = shell.request(4, &request);
        let entry = &response.results[0].configs[0];
        assert_eq!(entry.value.as_deref(), Some(value), "{key} of {resource:?}");
        assert_eq!(entry.synonyms[0].value.as_deref(), Some(synonym), "{key} of {resource:?}");
    }
}

#[test]
fn a_smaller_max_message_bytes_refuses_the_next_record() {
    let mut shell = Shell::start(config(&[]));
    create(&mut shell, "orders");
    assert_eq!(produce(&mut shell, "orders", &[7; 500]), (0, 0));
    set(&mut shell, TOPIC, "orders", "max.message.bytes", "200");
    assert_eq!(produce(&mut shell, "orders", &[7; 500]).0, ErrorCode::MESSAGE_TOO_LARGE.0);
    set(&mut shell, TOPIC, "orders", "max.message.bytes", "1000");
    assert_eq!(produce(&mut shell, "orders", &[7; 500]), (0, 1));
    // The topic config overrides the cluster default.
    set(&mut shell, BROKER, "", "message.max.bytes", "100");
    assert_eq!(produce(&mut shell, "orders", &[7; 500]), (0, 2));
    create(&mut shell, "others");
    assert_eq!(produce(&mut shell, "others", &[7; 500]).0, ErrorCode::MESSAGE_TOO_LARGE.0);
    // So does the per-broker config.
    set(&mut shell, BROKER, "1", "message.max.bytes", "1000");
    assert_eq!(produce(&mut shell, "others", &[7; 500]), (0, 0));
}

#[test]
fn a_topic_changes_over_to_log_append_time() {
    let mut shell = Shell::start(config(&[]));
    create(&mut shell, "orders");
    produce(&mut shell, "orders", b"one");
    set(&mut shell, TOPIC, "orders", "message.timestamp.type", "LogAppendTime");
    produce(&mut shell, "orders", b"two");
    let response: FetchResponse = shell.request(12, &fetch_request("orders", 0));
    let records = response.responses[0].partitions[0]
        .records
        .as_ref()
        .expect("records")
        .to_bytes()
        .expect("read");
    let kinds: Vec<TimestampType> = Batches::new(records)
        .map(|batch| batch.expect("whole").timestamp_type())
        .collect();
    assert_eq!(kinds, [TimestampType::CreateTime, TimestampType::LogAppendTime]);
}

#[test]
fn a_dynamic_config_survives_a_restart() {
    let mut shell = Shell::start(config(&[]));
    create(&mut shell, "orders");
    set(&mut shell, BROKER, "1", "message.max.bytes", "200");
    let mut shell = Shell::start_on(config(&[]), shell.kill(), 2);
    assert_eq!(produce(&mut shell, "orders", &[7; 500]).0, ErrorCode::MESSAGE_TOO_LARGE.0);
}

#[test]
fn a_smaller_segment_bytes_applies_to_the_next_batch() {
    let mut shell = Shell::start(config(&[]));
    create(&mut shell, "orders");
    let half = vec![7; 600_000];
    for offset in 0..2 {
        assert_eq!(produce(&mut shell, "orders", &half), (0, offset));
    }
    assert_eq!(shell.server.state().topics[0].partitions[0].segments.len(), 1);
    set(&mut shell, TOPIC, "orders", "segment.bytes", "1048576");
    assert_eq!(produce(&mut shell, "orders", &half), (0, 2));
    assert_eq!(shell.server.state().topics[0].partitions[0].segments.len(), 2);
}

/// Creates a topic with all partitions on one broker.
fn create_on(shell: &mut Shell, name: &str, partitions: i32, broker: i32) -> Uuid {
    let on = |partition_index| CreatableReplicaAssignment {
        partition_index,
        broker_ids: vec![broker],
        ..Default::default()
    };
    let assignments = (0..partitions).map(on).collect();
    let topic = CreatableTopic {
        name: name.to_string(),
        num_partitions: -1,
        replication_factor: -1,
        assignments,
        ..Default::default()
    };
    let reply: CreateTopicsResponse =
        shell.request(7, &CreateTopicsRequest { topics: vec![topic], ..Default::default() });
    assert_eq!(reply.topics[0].error_code, 0, "{reply:?}");
    reply.topics[0].topic_id
}

#[test]
fn a_replica_reassigned_while_its_broker_was_down_is_not_reused_by_a_later_topic() {
    let mut shell = Shell::start(config(&[]));
    create(&mut shell, "old");
    produce(&mut shell, "old", b"of the first topic");
    shell.register_broker(2, 25192);
    let topic_id = create_on(&mut shell, "orders", 1, 2).to_string();
    // What the reassignment would have left here.
    let mut disk = shell.kill();
    disk.rename("old-0", "orders-0").expect("renamed");
    PartitionMetadata { topic_id }
        .write(&mut disk, "orders-0")
        .expect("written");
    disk.replace("log-start-offset-checkpoint", b"0\n1\norders 0 1\n")
        .expect("written");

    let mut shell = Shell::start_on(config(&[]), disk, 2);
    let left = directories(&shell, "orders");
    assert!(matches!(&left[..], [renamed] if renamed.ends_with("-stray")), "{left:?}");
    delete(&mut shell, "orders");
    create_on(&mut shell, "orders", 1, 1);
    produce(&mut shell, "orders", b"of the second");
    let shell = Shell::start_on(config(&[]), shell.kill(), 3);
    let ends = shell.server.partition_ends("orders", 0).expect("a log");
    assert_eq!((ends.log_start_offset, ends.log_end_offset), (0, 1));
}

#[test]
fn many_partitions_are_created_in_slices_and_can_be_deleted() {
    let mut shell = Shell::start(config(&[]));
    create_on(&mut shell, "many", 300, 1);
    let slices = shell
        .effects
        .split(|effect| matches!(effect.kind, EffectKind::Slice(_)));
    let led = slices.map(|slice| {
        slice
            .iter()
            .filter(|effect| matches!(effect.kind, EffectKind::Note(Note::BecameLeader { .. })))
            .count()
    });
    assert_eq!(led.filter(|count| *count > 0).collect::<Vec<_>>(), [vec![8; 37], vec![4]].concat());
    delete(&mut shell, "many");
    shell.wait(Duration::from_ms(61_000));
    assert_eq!(directories(&shell, "many"), [""; 0]);
}
