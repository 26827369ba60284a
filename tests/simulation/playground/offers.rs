//! Every command that the console offers succeeds when it is taken.

use steplog::internals::experiment::TerminalLineKind::{Hint, Offer};

use super::*;

/// Each line is `+` if the console must offer something, or `-` if it must not, and a command as a tutorial prints it.
const COMMANDS: &str = include_str!("../../fixtures/shell/offers.txt");

fn after(experiment: &str, command: &str) -> Playground {
    let mut playground = Playground::open(experiment);
    playground
        .wait(1_000)
        .run(&command.replace("BOOTSTRAP", "--bootstrap-server localhost:9092"));
    playground
}

/// What an offer prints, if it fails. Some tools exit with 0 after an error.
fn failure(playground: &mut Playground, offer: &str) -> Option<String> {
    playground.run(offer);
    let terminal = playground.wait(3_000).0.terminal(0).unwrap();
    let output = terminal
        .lines
        .into_iter()
        .map(|line| line.text)
        .collect::<Vec<_>>()
        .join("\n");
    let has_error = ["error:", "exception"]
        .iter()
        .any(|word| output.to_lowercase().contains(word));
    (has_error || !terminal.running && playground.type_in(0, "echo $?") != ["0"]).then_some(output)
}

#[test]
fn every_offer_for_a_tutorials_command_succeeds() {
    let mut problems = Vec::new();
    for (sign, command) in COMMANDS.lines().map(|line| line.split_once(' ').unwrap()) {
        let mut playground = after("playground", command);
        let offers = playground.lines(0, Offer);
        let offered_at = playground.us();
        if offers.is_empty() == (sign == "+") {
            problems.push(format!("{sign} {command}: {:?}", playground.0.terminal(0).unwrap().lines));
        }
        for offer in offers {
            playground.go_to(offered_at);
            problems.extend(failure(&mut playground, &offer).map(|output| format!("{command}:\n{output}")));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n\n"));
}

#[test]
fn a_missing_group_is_created_with_its_topic_and_only_after_a_click() {
    for tool in ["kafka-consumer-groups.sh", "kafka-share-groups.sh"] {
        let mut playground = after("playground-single", &format!("{tool} BOOTSTRAP --describe --group absent"));
        assert!(playground.lines(0, Hint)[0].starts_with("the group `absent` does not exist yet"));
        let [create, list] = &playground.lines(0, Offer)[..] else { panic!("{:?}", playground.0.terminal(0)) };
        assert_eq!(playground.run(list), [""; 0]);
        assert_eq!(failure(&mut playground, create), None);
        assert_eq!(playground.run(list), ["absent"]);
        playground.assert_link_replays("playground-single");
    }
}

#[test]
fn a_group_whose_coordinator_is_down_is_not_reset() {
    let describe = "kafka-consumer-groups --describe --group billing";
    for node in 1..=3 {
        let offers = after("playground", &format!("docker kill kafka{node}; {describe}")).lines(0, Offer);
        assert_eq!(offers, ["kafka-consumer-groups --bootstrap-server localhost:9092 --describe --group billing"]);
    }
}

#[test]
fn a_correction_that_would_fail_is_not_shown() {
    for command in [
        "kafka-topics --zookeeper zk:2181 --alter --topic orders --partitions 1",
        "kafka-console-producer.sh",
        "kafka-topics.sh",
    ] {
        let playground = after("playground", command);
        assert_eq!([playground.lines(0, Hint), playground.lines(0, Offer)].concat(), [""; 0], "{command}");
    }
}

#[test]
fn zookeepers_client_is_explained() {
    let hints = after("playground-single", "bin/zkCli.sh -server localhost:2181").lines(0, Hint);
    assert_eq!(hints[0], "`zkCli` browsed ZooKeeper before Kafka 4: Kafka 4 has no ZooKeeper.");
}

#[test]
fn a_correction_changes_the_failed_command_and_not_an_earlier_copy_of_its_text() {
    for (command, offer) in [
        ("echo rev | rev", "echo rev"),
        ("bash -c 'echo rev | rev'", "bash -c 'echo rev'"),
        (
            "(echo kafka-topics --list; kafka-topics --list)",
            "(echo kafka-topics --list; kafka-topics --bootstrap-server localhost:9092 --list)",
        ),
    ] {
        assert_eq!(after("playground-single", command).lines(0, Offer), [offer]);
    }
}

/// The first terminal's lines of one kind, as a Chinese page shows them.
fn in_chinese(playground: &Playground, kind: &str) -> Vec<String> {
    let terminal = serde_json::to_value(playground.0.terminal(0).unwrap()).unwrap();
    let lines = terminal["lines"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|line| line["kind"] == kind);
    lines
        .map(|line| {
            line["message"]["zh"]
                .as_str()
                .or(line["text"].as_str())
                .unwrap()
                .to_owned()
        })
        .collect()
}

#[test]
fn the_hint_about_a_share_group_has_a_chinese_text() {
    let mut playground =
        after("playground-share", "sleep 3; kafka-consumer-groups.sh BOOTSTRAP --describe --group packers");
    assert_eq!(
        in_chinese(playground.wait(3_000), "hint"),
        ["这是共享组：请使用 `kafka-share-groups` 和 `kafka-console-share-consumer`"]
    );
}

#[test]
fn a_tools_own_remark_is_translated_but_not_in_a_file() {
    let playground = after("playground-single", "kafka-topics --zookeeper zk:2181 --list");
    let errors = in_chinese(&playground, "stderr").concat();
    assert!(errors.contains("not a recognized option") && errors.contains("已不再使用 ZooKeeper"), "{errors}");

    let playground = after("playground-single", "kafka-topics --zookeeper zk:2181 --list 2> errors; cat errors");
    assert!(
        in_chinese(&playground, "stdout")
            .concat()
            .contains("Kafka 4 has no ZooKeeper")
    );
}

#[test]
fn a_misspelt_topic_can_be_corrected_as_well_as_created() {
    let offers = after("playground", "kafka-topics BOOTSTRAP --describe --topic order").lines(0, Offer);
    assert_eq!(offers[0], "kafka-topics --bootstrap-server localhost:9092 --describe --topic orders");
    assert!(offers[1].contains("--create --if-not-exists --topic order &&"), "{offers:?}");
}
