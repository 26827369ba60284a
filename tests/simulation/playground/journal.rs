//! Branches, undo, and links with their limits.

use steplog::internals::experiment::NodeCommand::Kill;

use super::*;

fn with_two_sends() -> Playground {
    let mut playground = Playground::open("playground-single");
    playground
        .act(create_topic("t", 1, 1))
        .act(add_producer("p", &[]))
        .wait(500);
    playground
        .act(send("p", "t", "a"))
        .wait(500)
        .act(send("p", "t", "b"))
        .wait(500);
    playground
}

#[test]
fn acting_at_the_newest_instant_extends_the_branch_and_acting_earlier_starts_one() {
    let mut playground = with_two_sends();
    assert_eq!(playground.0.branches().len(), 1);
    playground.0.seek(700_000).unwrap();
    playground.act(send("p", "t", "c"));
    assert_eq!((playground.us(), playground.0.branches().len()), (700_000, 2));
    assert_eq!(playground.wait(1_000).values("t"), ["a", "c"]);
    playground.assert_link_replays("playground-single");
    playground.0.switch_to(0).unwrap();
    playground.go_to(2_000_000);
    assert_eq!(playground.values("t"), ["a", "b"]);
}

#[test]
fn undo_returns_to_the_run_without_the_action() {
    let mut playground = with_two_sends();
    let hash = playground.wait(500).0.hash().unwrap();
    let link = playground.0.link_actions();
    playground.wait(1).act(node(1, Kill)).wait(500);
    assert!(playground.0.undo().unwrap());
    playground.0.work(&mut || false).unwrap();
    assert_eq!((playground.us(), playground.0.branches().len()), (2_001_000, 1));
    playground.go_to(2_000_000);
    assert_eq!((playground.0.hash().unwrap(), playground.0.link_actions()), (hash, link));

    assert_eq!(playground.act(send("p", "t", "c")).wait(500).values("t"), ["a", "b", "c"]);
    playground.assert_link_replays("playground-single");
    for _ in 0..5 {
        assert!(playground.0.undo().unwrap());
        playground.0.work(&mut || false).unwrap();
    }
    assert!(!playground.0.undo().unwrap());
}

/// Links that have been shared must keep opening, so these texts must not change.
#[test]
fn a_link_names_each_action_by_meaning() {
    let actions = [
        "node.1.num.partitions=2",
        "do.1001_0.create-topic/t/1/1/retention.ms=60000",
        "do.2001_0.add-partitions/t/2",
        "do.3001_0.add-producer/p/transactional.id=x",
        "do.4001_0.add-consumer/c/g/t,u/auto.offset.reset=earliest",
        "do.5001_0.transaction/p/begin",
        "do.6001_0.send/p/t/key=a~1b/partition=0/value=~0=",
        "do.7001_0.stream/p/t/10/3",
        "do.8001_0.processing-time/c/5",
        "do.9001_0.client/c/crash",
        "do.10001_0.configure/client/p/linger.ms=9",
        "do.11001_0.add-broker",
        "do.12001_0.node/2/cut-power",
        "do.13001_0.console/1/ls ~1tmp",
        "do.14001_0.signal/1/interrupt",
    ]
    .map(String::from);
    let mut playground = Playground::open("playground-single");
    playground.0.open_link(&actions).unwrap();
    playground.go_to(1_000_000);
    assert_eq!(playground.0.link_actions(), actions);
    assert!(playground.log("t").contains(&(Some("a/b".into()), Some("~=".into()))));
}

#[test]
fn a_link_stops_at_its_first_bad_action_and_says_why() {
    let repeated = |action: &str, count: usize| (0..count).map(|n| action.replace('#', &n.to_string())).collect();
    let cases: [(Vec<String>, usize, &str); 7] = [
        (repeated("do.#_0.add-broker", 20), 8, "limited to 9 nodes"),
        (repeated("do.#_0.add-producer/p#", 40), 32, "limited to 32 clients"),
        (repeated("do.#_0.signal/0/interrupt", 2_001), 2_000, "limited to 2000 actions"),
        (repeated("do.9223372036854775807_0.add-broker", 1), 0, "first 6 hours"),
        (repeated("do.0_0.create-topic/t/2147483647/1", 1), 0, "limited to 200 partitions"),
        (repeated("brokers.offsets.topic.num.partitions=100000", 1), 0, "limited to 200"),
        (repeated("do.0_0.create-topic/t", 1), 0, "not an action"),
    ];
    for (actions, applied, expected) in cases {
        let mut playground = Playground::open("playground-single");
        playground.0.open_link(&actions).unwrap();
        let progress = playground.0.work(&mut || false).unwrap();
        assert_eq!(progress.unapplied, actions[applied..], "{expected}");
        let message = playground.0.link_error().unwrap().to_string();
        assert!(message.contains(expected), "{message}");
    }
}
