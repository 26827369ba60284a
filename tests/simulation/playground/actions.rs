//! What each control does, and when it is refused.

use steplog::internals::experiment::ClientCommand::{Close, Crash, Restart};
use steplog::internals::experiment::NodeCommand::{CutPower, Isolate, Kill, Pause, Reconnect, Resume, ShutDown, Start};
use steplog::internals::experiment::TransactionControl::{Abort, Begin, Commit};
use steplog::internals::view::ProcessStatus;

use super::*;

fn running() -> Playground {
    let mut playground = Playground::open("playground");
    playground.wait(3_000);
    playground
}

/// A single broker with the topic `t` and the producer `p`.
fn single() -> Playground {
    let mut playground = Playground::open("playground-single");
    playground
        .act(create_topic("t", 1, 1))
        .act(add_producer("p", &[]))
        .wait(200);
    playground
}

#[test]
fn the_preset_opens_with_a_group_that_has_read_its_records() {
    let playground = running();
    assert_eq!([playground.processed("c1"), playground.processed("c2")], [2, 2]);
    assert_eq!(playground.scene().totals.lag, Some(0));
    assert!(playground.menu("Producer").can_send);
}

#[test]
fn a_record_keeps_its_text_and_reaches_an_added_consumer() {
    let mut playground = single();
    let key = Some("订单/~1".to_owned());
    let value = Some("say \"{i}\"\n好".to_owned());
    let record =
        |value| Control::Send { client: "p".into(), topic: "t".into(), key: key.clone(), value, partition: Some(0) };
    playground
        .act(record(value.clone()))
        .act(record(None))
        .act(add_consumer("消费者", "t", "组", &[]))
        .wait(2_000);
    assert_eq!(playground.log("t"), [(key.clone(), value), (key.clone(), None)]);
    assert_eq!(playground.processed("消费者"), 2);
    playground.assert_link_replays("playground-single");
}

#[test]
fn an_added_broker_takes_replicas_of_a_new_topic() {
    let mut playground = single();
    playground
        .act(Control::AddBroker)
        .wait(2_000)
        .act(create_topic("wide", 1, 2));
    playground
        .act(Control::AddPartitions { topic: "wide".into(), total: 3 })
        .wait(1_000);
    let partitions = playground
        .scene()
        .partitions
        .into_iter()
        .filter(|partition| partition.topic == "wide");
    assert_eq!(partitions.map(|partition| partition.isr.len()).collect::<Vec<_>>(), [2, 2, 2]);
    assert_eq!(playground.errors(), [""; 0]);
}

#[test]
fn a_stopped_scenario_sends_nothing_more_and_injects_no_fault() {
    let text = r#"
        topic = [{ name = "t" }]
        client = [{ name = "p", kind = "producer", program = "await send(t, a)\nreach sent\nawait send(t, b)\nsend(t, c)" }]
        fault = [{ kind = "kill", node = 1, at = "2 s" }, { kind = "kill", node = 1, when = "count(ok) == 2" }]
    "#;
    let mut playground = Playground::of(experiment::read_lesson("mine", "mine.toml", text).unwrap());
    playground.act(Control::StopScenario).wait(5_000);
    assert_eq!(playground.values("t"), ["a"]);
    assert_eq!(playground.run("kafka-get-offsets.sh --bootstrap-server localhost:9092 --topic t"), ["t:0:1"]);
    assert_eq!(
        playground
            .0
            .link_actions()
            .first()
            .map(|action| action.contains("stop-scenario")),
        Some(true)
    );
}

#[test]
fn a_stream_has_its_rate_and_a_slow_consumer_falls_behind() {
    let mut playground = single();
    playground.act(add_consumer("c", "t", "g", &[])).wait(1_000);
    playground
        .act(Control::ProcessingTime { client: "c".into(), ms: 200 })
        .act(stream("p", "t", 20))
        .wait(1_990);
    assert_eq!(playground.menu("p").stream.map(|stream| stream.per_second), Some(20));
    playground.act(stream("p", "t", 0)).wait(100);
    assert_eq!(playground.values("t").len(), 40);
    assert!((9..=11).contains(&playground.processed("c")), "{}", playground.processed("c"));
    playground
        .act(Control::ProcessingTime { client: "c".into(), ms: 0 })
        .wait(1_000);
    assert_eq!(playground.processed("c"), 40);
}

#[test]
fn a_processing_time_replaces_the_programs_own() {
    let mut playground = Playground::open("challenge-1-lag");
    assert_eq!(playground.wait(1_000).menu("c1").processing_ms, Some(500));
    playground
        .act(Control::ProcessingTime { client: "c1".into(), ms: 10 })
        .wait(3_000);
    let totals = playground.scene().totals;
    assert!(totals.sent > 12 && totals.processed + 1 >= totals.sent, "{totals:?}");
}

#[test]
fn the_stream_of_a_preset_can_be_stopped() {
    let mut playground = Playground::open("playground-large");
    playground.wait(500);
    assert_eq!(
        playground
            .menu("Producer")
            .stream
            .map(|stream| (stream.per_second, stream.keys)),
        Some((100, 100))
    );
    let sent = playground.act(stream("Producer", "events", 0)).scene().totals.sent;
    assert_eq!(playground.wait(300).scene().totals.sent, sent);
}

#[test]
fn a_crash_before_the_commit_repeats_records_and_a_close_does_not() {
    let after = |command| {
        let mut playground = single();
        let settings = [("session.timeout.ms", "6000"), ("auto.commit.interval.ms", "60000")];
        playground
            .act(send("p", "t", "a"))
            .act(add_consumer("c", "t", "g", &settings))
            .wait(1_000);
        playground.act(client("c", command)).wait(1_000);
        assert_eq!(playground.menu("c").commands, [Restart]);
        let status = playground.client("c").status;
        (status, playground.act(client("c", Restart)).wait(8_000).processed("c"))
    };
    assert_eq!([after(Crash), after(Close)], [(ProcessStatus::Crashed, 2), (ProcessStatus::Closed, 1)]);
}

#[test]
fn a_consumer_commits_by_itself_once_auto_commit_is_off() {
    let mut playground = single();
    playground
        .act(send("p", "t", "a"))
        .act(add_consumer("c", "t", "g", &[("auto.commit.interval.ms", "60000")]))
        .wait(1_000);
    assert_eq!(playground.scene().totals.lag, None);
    playground
        .act(configure(Target::Client { name: "c".into() }, "enable.auto.commit", "false"))
        .wait(1_000);
    assert_eq!(playground.scene().totals.lag, Some(0));
}

#[test]
fn an_exception_in_poll_ends_the_consumer_and_is_in_the_journal() {
    let mut playground = single();
    playground
        .act(add_consumer("c", "t", "g", &[("auto.offset.reset", "none")]))
        .wait(1_000);
    assert_eq!(playground.client("c").status, ProcessStatus::Crashed);
    assert!(playground.errors()[0].starts_with("NoOffsetForPartitionException"), "{:?}", playground.errors());
}

#[test]
fn read_committed_sees_only_the_committed_transactions() {
    let mut playground = Playground::open("playground-transactions");
    playground.wait(3_000);
    let seen = |playground: &Playground| [playground.processed("Committed"), playground.processed("Uncommitted")];
    assert_eq!(seen(&playground), [2, 3]);
    assert!(
        playground
            .refusal(send("Producer", "payments", "x"))
            .contains("begin a transaction first")
    );
    playground
        .act(transaction("Producer", Begin))
        .act(send("Producer", "payments", "x"))
        .wait(1_000);
    assert_eq!(seen(&playground), [2, 4]);
    assert_eq!(playground.menu("Producer").transaction_commands, [Commit, Abort]);
    playground.act(transaction("Producer", Abort)).wait(1_000);
    playground.act(add_producer("new", &[("transactional.id", "payments-1")]));
    playground
        .act(transaction("new", Begin))
        .act(send("new", "payments", "y"))
        .act(transaction("new", Commit))
        .wait(2_000);
    assert_eq!((seen(&playground), playground.errors()), ([3, 5], vec![]));

    playground
        .act(transaction("Producer", Begin))
        .act(send("Producer", "payments", "z"))
        .wait(1_000);
    assert!(playground.errors()[0].contains("Fenced") || playground.errors()[0].contains("InvalidProducerEpoch"));
    playground.assert_link_replays("playground-transactions");
}

#[test]
fn a_failed_broker_loses_leadership_and_rejoins_the_isr_after_recovery() {
    let cases = [
        (Kill, ProcessStatus::Crashed, Start),
        (ShutDown, ProcessStatus::ShutDown, Start),
        (CutPower, ProcessStatus::PowerCut, Start),
        (Pause, ProcessStatus::Paused, Resume),
        (Isolate, ProcessStatus::Running, Reconnect),
    ];
    for (command, status, remedy) in cases {
        let mut playground = running();
        playground.act(node(1, command)).wait(15_000);
        let scene = playground.scene();
        assert_eq!((scene.nodes[0].status, scene.partitions[0].leader), (status, Some(2)), "{command:?}");
        assert!(playground.0.controls().unwrap().nodes[0].commands.contains(&remedy), "{command:?}");
        playground.act(node(1, remedy)).wait(15_000);
        assert_eq!(playground.scene().partitions[0].isr.len(), 3, "{command:?}");
    }
}

#[test]
fn a_topic_key_applies_at_once_and_a_static_key_at_the_next_start() {
    let mut playground = single();
    playground
        .act(configure(Target::Topic { name: "t".into() }, "max.message.bytes", "100"))
        .wait(200);
    playground.act(send("p", "t", &"x".repeat(200))).wait(200);
    assert!(playground.errors()[0].starts_with("RecordTooLargeException"), "{:?}", playground.errors());

    playground
        .act(configure(Target::Node { id: 1 }, "num.partitions", "3"))
        .act(send("p", "before", "a"))
        .wait(1_000);
    playground
        .act(node(1, Kill))
        .act(node(1, Start))
        .wait(12_000)
        .act(send("p", "after", "b"))
        .wait(1_000);
    let topics = playground.0.controls().unwrap().topics;
    let counts: Vec<_> = topics
        .iter()
        .map(|topic| (topic.name.as_str(), topic.partitions))
        .collect();
    assert_eq!(counts, [("after", 3), ("before", 1), ("t", 1)]);
    assert_eq!(playground.values("before"), ["a"]);
}

#[test]
fn an_invalid_control_is_rejected_and_changes_nothing() {
    let mut playground = running();
    playground.act(node(3, Kill));
    let orders = || Target::Topic { name: "orders".into() };
    let cases = [
        (node(3, Kill), "node 3 is down"),
        (node(1, Start), "node 1 is already running"),
        (node(9, Kill), "there is no node 9"),
        (create_topic("orders", 1, 1), "already exists"),
        (create_topic("a b", 1, 1), "a b"),
        (create_topic("t", 0, 1), "at least one partition"),
        (create_topic("t", 199, 1), "limited to 200 partitions"),
        (create_topic("t", 1, 4), "number of brokers, which is 3"),
        (Control::AddPartitions { topic: "order".into(), total: 3 }, "did you mean `orders`"),
        (Control::AddPartitions { topic: "orders".into(), total: 2 }, "must be higher"),
        (add_producer("c1", &[]), "there is already a client `c1`"),
        (add_producer("broker-4", &[]), "reserved"),
        (add_producer("", &[]), "1 to 64 characters"),
        (add_producer("p", &[("acks", "2")]), "Invalid value 2 for configuration acks"),
        (add_consumer("c", "orders", "", &[]), "a group name"),
        (send("c1", "orders", "v"), "`c1` is not a producer"),
        (send("Producer", "orders", &"v".repeat(10_001)), "the limit is 10000"),
        (stream("Producer", "orders", 1_001), "1000 records per second"),
        (stream("Producer", "orders", 0), "no stream"),
        (transaction("Producer", Begin), "no transactional.id"),
        (Control::ProcessingTime { client: "Producer".into(), ms: 1 }, "processes no records"),
        (configure(orders(), "retention.ms", "soon"), "Invalid value soon for configuration retention.ms"),
        (configure(Target::Brokers, "node.id", "7"), "the simulator sets node.id"),
        (configure(Target::Brokers, "num.partitions", "100000"), "limited to 200"),
        (configure(Target::Node { id: 1 }, "num.partition", "2"), "did you mean `num.partitions`"),
        (line(8, "help"), "there is no terminal 8"),
    ];
    for (control, expected) in cases {
        let message = playground.refusal(control.clone());
        assert!(message.contains(expected), "{control:?}: {message}");
    }
}

#[test]
fn a_lesson_continues_under_direct_control() {
    let mut playground = Playground::open("two-groups");
    playground
        .wait(1)
        .act(send("Producer", "sales", "mine"))
        .act(client("Audit", Crash))
        .wait(500);
    assert_eq!(
        (playground.values("sales")[..].last().unwrap().as_str(), playground.client("Audit").status),
        ("mine", ProcessStatus::Crashed)
    );
    playground
        .act(client("Audit", Restart))
        .act(create_topic("more", 1, 1))
        .wait(10_000);
    // Its program has closed it.
    assert!(!playground.menu("Producer").can_send);
    playground
        .act(client("Producer", Restart))
        .act(send("Producer", "more", "late"))
        .wait(500);
    assert_eq!(playground.values("more"), ["late"]);
    playground.assert_link_replays("two-groups");
}
