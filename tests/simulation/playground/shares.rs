//! Share consumers that the reader adds or starts in the console.

use steplog::internals::experiment::Acknowledgement::{self, Accept, Implicit, Reject, Release};
use steplog::internals::node::RecordState;
use steplog::internals::view::{WhyKind, WhyQuery, WhyReason};
use steplog::node::TopicPartition;

use super::*;

fn add_worker(name: &str, group: &str, acknowledgement: Acknowledgement, processing_ms: u32) -> Control {
    let config = config(&[
        ("share.auto.offset.reset", "earliest"),
        ("max.poll.records", "1"),
        ("share.acquire.mode", "record_limit"),
    ]);
    Control::AddShareConsumer {
        name: name.into(),
        topics: vec!["t".into()],
        group: group.into(),
        acknowledgement,
        processing_ms,
        config,
    }
}

fn acknowledge(client: &str, acknowledgement: Acknowledgement) -> Control {
    Control::Acknowledge { client: client.into(), acknowledgement }
}

fn with_one_record(scenario: &str, replication_factor: i16) -> Playground {
    let mut playground = Playground::open(scenario);
    playground
        .act(create_topic("t", 1, replication_factor))
        .act(add_producer("p", &[]))
        .wait(500)
        .act(send("p", "t", "a"))
        .wait(500);
    playground
}

impl Playground {
    fn share_states(&self, group: &str) -> Vec<(RecordState, i16)> {
        let shares = self
            .scene()
            .partitions
            .into_iter()
            .flat_map(|partition| partition.shares);
        shares
            .filter(|share| share.group == group)
            .flat_map(|share| share.ranges)
            .map(|range| (range.state, range.delivery_count))
            .collect()
    }

    fn cause_of_first_record(&self) -> (WhyKind, WhyReason) {
        let query = WhyQuery {
            partition: Some(TopicPartition { topic: "t".into(), partition: 0 }),
            offset: Some(0),
            ..Default::default()
        };
        let cause = self.0.why(&query).unwrap().cause.unwrap();
        (cause.fault.kind, cause.reason)
    }
}

#[test]
fn two_groups_acknowledge_independently_also_in_a_link_and_an_export() {
    let mut playground = with_one_record("playground-single", 1);
    playground
        .act(add_worker("w1", "g", Release, 100))
        .act(add_worker("w2", "h", Implicit, 100))
        .wait(8_000);
    playground
        .act(acknowledge("w1", Accept))
        .wait(1_000)
        .act(send("p", "t", "b"))
        .wait(2_000);
    assert!(
        playground
            .refusal(acknowledge("w2", Reject))
            .contains("add another share consumer")
    );
    assert_eq!(playground.errors(), [""; 0]);
    playground.assert_link_replays("playground-single");
    for run in [&playground, &export::run(&playground.0.export_toml().unwrap()).1] {
        assert_eq!(run.share_states("g"), [(RecordState::Archived, 5), (RecordState::Acknowledged, 1)]);
        assert_eq!(run.share_states("h"), [(RecordState::Acknowledged, 1)]);
    }
}

#[test]
fn a_console_share_consumer_gets_the_record_of_a_crashed_worker() {
    let mut playground = with_one_record("playground-single", 1);
    playground.act(add_worker("w1", "g", Accept, 60_000)).wait(8_000);
    playground.type_in(0, "kafka-console-share-consumer.sh --bootstrap-server localhost:9092 --topic t --group g");
    playground.act(client("w1", ClientCommand::Crash)).wait(8_000);
    assert_eq!(playground.share_states("g"), [(RecordState::Acknowledged, 2)]);
    assert_eq!(playground.cause_of_first_record(), (WhyKind::Killed, WhyReason::ShareSessionClosed));
    let card = playground.client("terminal-0");
    assert_eq!((card.group.as_deref(), card.received.total), (Some("g"), 1));
    assert_eq!(
        export::run(&playground.0.export_toml().unwrap())
            .1
            .processed("console-consumer"),
        1
    );
}

#[test]
fn a_new_leader_has_no_locks() {
    let mut playground = with_one_record("playground", 3);
    playground
        .act(add_worker("w1", "g", Accept, 60_000))
        .wait(8_000)
        .act(add_worker("w2", "g", Accept, 0));
    let leader = playground.scene().partitions.last().unwrap().leader.unwrap();
    playground.act(node(leader, NodeCommand::Kill)).wait(20_000);
    assert_eq!(playground.share_states("g"), [(RecordState::Acknowledged, 1)]);
    assert_eq!(playground.cause_of_first_record(), (WhyKind::ShareStateLoaded, WhyReason::LockNotStored));
}

#[test]
fn a_lock_ends_with_its_leader_although_no_member_has_fetched_from_another() {
    for (command, wait_ms) in [(NodeCommand::Kill, 100), (NodeCommand::ShutDown, 2_000), (NodeCommand::Isolate, 18_000)]
    {
        let mut playground = with_one_record("playground", 3);
        playground.act(add_worker("w1", "g", Accept, 60_000)).wait(8_000);
        assert_eq!(playground.share_states("g"), [(RecordState::Acquired, 1)]);

        let leader = playground.scene().partitions.last().unwrap().leader.unwrap();
        playground.act(node(leader, command)).wait(wait_ms);
        assert_eq!(playground.share_states("g"), [(RecordState::Available, 0)], "{command:?}");
    }
}

#[test]
fn a_long_run_forgets_the_states_of_old_records() {
    let mut playground = with_one_record("playground-single", 1);
    playground
        .act(add_worker("w1", "g", Accept, 5))
        .act(add_worker("w2", "g", Reject, 5))
        .wait(8_000);
    playground.act(stream("p", "t", 100)).wait(10_000);
    assert!(playground.processed("w1").min(playground.processed("w2")) > 300);
    assert!(playground.share_states("g").len() < 500, "{}", playground.share_states("g").len());
}

#[test]
fn a_record_counts_as_processed_when_its_processing_time_has_passed() {
    let mut playground = with_one_record("playground-single", 1);
    playground.act(add_worker("w1", "g", Accept, 12_000)).wait(8_000);
    assert_eq!((playground.client("w1").received.total, playground.processed("w1")), (1, 0));
    playground.wait(12_000);
    assert_eq!(playground.processed("w1"), 1);
}

#[test]
fn the_lag_of_a_share_group_counts_every_record_or_says_that_it_is_partial() {
    const RECORDS: i64 = 6;
    let mut playground = Playground::open("playground");
    playground
        .act(create_topic("t", 3, 3))
        .act(add_producer("p", &[]))
        .wait(500);
    for index in 0..RECORDS as i32 {
        let value = Some("a".into());
        playground.act(Control::Send {
            client: "p".into(),
            topic: "t".into(),
            key: None,
            value,
            partition: Some(index % 3),
        });
    }
    playground.wait(500).act(add_worker("w1", "g", Accept, 60_000));

    let mut lags = Vec::new();
    for _ in 0..100 {
        let groups = serde_json::to_value(playground.wait(100).scene().groups).unwrap();
        let Some(group) = groups.as_array().unwrap().iter().find(|group| group["id"] == "g") else { continue };
        let offsets = group["offsets"].as_array().unwrap().iter();
        if let Some(lag) = offsets
            .filter_map(|offset| offset["lag"].as_i64())
            .reduce(|a, b| a + b)
        {
            lags.push((lag, group["isLagPartial"] == true));
        }
    }
    assert!(lags.iter().any(|(lag, _)| *lag < RECORDS), "every partition was fetched at once: {lags:?}");
    assert!(lags.iter().all(|(lag, is_partial)| *lag == RECORDS || *is_partial), "{lags:?}");
}
