//! The calls that only Java programs make. tests/java/programs/kafka compares their results with Kafka's.

use steplog::internals::sim::{Fault, ProcessId};
use steplog::node::{CallId, ClusterMetadata, Command, Duration, OffsetAndMetadata, Reply};

use super::cluster::*;

fn set_paused(partition: i32, paused: bool) -> Command {
    Command::SetPaused { partitions: vec![t(partition)], paused }
}

fn wakeup(call: CallId) -> Command {
    Command::Wakeup { call }
}

fn metadata(cluster: &mut Cluster, client: ProcessId, topic: Option<&str>) -> ClusterMetadata {
    match cluster.call(client, Command::TopicMetadata { topic: topic.map(Into::into) }) {
        Reply::Metadata(metadata) => metadata,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_paused_partition_keeps_its_buffered_records_and_does_not_block_others_on_its_broker() {
    let mut cluster = Cluster::new(2);
    cluster.produce(0, 3);
    let consumer = cluster.consumer(&[("max.poll.records", "1")]);
    cluster.ok(consumer, Command::Assign { partitions: vec![t(0), t(1)] });
    assert_eq!(cluster.poll(consumer), [0]);
    cluster.ok(consumer, set_paused(0, true));
    assert!(cluster.poll(consumer).is_empty());
    cluster.produce(1, 1);
    assert_eq!(cluster.poll(consumer), [0]);
    cluster.ok(consumer, set_paused(0, false));
    assert!(matches!(cluster.call(consumer, poll(0)), Reply::Polled { records, .. } if records[0].offset == 1));
}

#[test]
fn a_partition_is_no_longer_paused_after_it_was_revoked() {
    let mut cluster = Cluster::new(1);
    let consumer = cluster.join(&[]);
    let paused = |cluster: &mut Cluster| cluster.call(consumer, Command::Paused);
    cluster.ok(consumer, set_paused(0, true));
    assert_eq!(paused(&mut cluster), Reply::Assignment(vec![t(0)]));
    cluster.join(&[]);
    assert_eq!(paused(&mut cluster), Reply::Assignment(Vec::new()));
}

#[test]
fn a_wakeup_ends_only_the_call_that_it_names() {
    let mut cluster = Cluster::new(1);
    let consumer = cluster.assigned(&[]);
    let first = cluster.submit(consumer, poll(60_000));
    cluster.run(1000);
    cluster.submit(consumer, wakeup(first));
    assert_eq!(failure(cluster.wait(first)).class, "WakeupException");
    let second = cluster.submit(consumer, poll(60_000));
    cluster.submit(consumer, wakeup(first));
    cluster.produce(0, 1);
    assert!(matches!(cluster.wait(second), Reply::Polled { records, .. } if records.len() == 1));
}

#[test]
fn a_timeout_for_one_call_replaces_the_default() {
    let mut cluster = Cluster::new(1);
    let consumer = cluster.assigned(&[("default.api.timeout.ms", "100")]);
    cluster.fault(Fault::Kill(cluster.brokers[0]));
    let offsets = vec![(t(0), OffsetAndMetadata { offset: 1, leader_epoch: Some(0), metadata: "m".into() })];
    for (command, expected) in [
        (Command::Position { partition: t(0) }, "Timeout of 700ms expired before the position"),
        (Command::Committed { partitions: vec![t(0)] }, "Timeout of 700ms expired before the last committed"),
        (Command::EndOffsets { partitions: vec![t(0)] }, "Failed to get offsets by times in 700ms"),
        (Command::CommitSync { offsets: Some(offsets) }, "leaderEpoch=0, metadata='m'}"),
        (Command::TopicMetadata { topic: None }, "while fetching topic metadata"),
    ] {
        let start = cluster.world.now();
        let timeout = Duration::from_ms(700);
        let timed = Command::WithTimeout { timeout, command: Box::new(command) };
        let exception = cluster.fails(consumer, timed);
        assert!(exception.message.contains(expected), "{exception}");
        assert!((699..=701).contains(&cluster.world.now().since(start).as_ms()), "{exception}");
    }
}

#[test]
fn topic_metadata_has_the_replicas_and_omits_a_topic_that_does_not_exist() {
    let mut cluster = Cluster::with(3, 2, 2);
    let consumer = cluster.consumer_without_group(&[("allow.auto.create.topics", "false")]);
    assert_eq!(metadata(&mut cluster, consumer, Some("missing")).topics, []);
    let producer = cluster.producer(&[]);
    for described in [metadata(&mut cluster, consumer, None), metadata(&mut cluster, producer, Some("t"))] {
        let topic = described.topics.iter().find(|topic| topic.name == "t").unwrap();
        assert_eq!((described.brokers.len(), topic.partitions.len()), (3, 2));
        for info in &topic.partitions {
            assert_eq!((info.state.leader, info.state.isr.len()), (info.state.replicas[0], 3));
        }
    }
}

#[test]
fn unread_records_return_in_the_next_poll_without_a_fetch() {
    let mut cluster = Cluster::new(1);
    cluster.produce(0, 3);
    let consumer = cluster.assigned(&[]);
    let Reply::Polled { batches, .. } = cluster.call(consumer, poll(8000)) else { panic!("the poll failed") };
    cluster.fault(Fault::Kill(cluster.brokers[0]));
    cluster.ok(consumer, Command::Unread { positions: vec![(t(0), 1.into())], returned: 1, batches });
    assert_eq!(cluster.call(consumer, Command::Position { partition: t(0) }), Reply::Offset(1));
    assert_eq!(cluster.poll(consumer), [1, 2]);
}
