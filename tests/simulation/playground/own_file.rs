//! A playground of an author's own: its `[challenge]` and its `[console]`.

use steplog::internals::session::ChallengeState;

use super::*;

const SCENARIO: &str = "[[topic]]\nname = \"t\"\n[[client]]\nname = \"P\"\nkind = \"producer\"\n";

fn open(text: &str) -> Playground {
    Playground::of(experiment::read_lesson("mine", "mine.toml", text).unwrap())
}

#[test]
fn a_challenge_needs_no_solution_and_counts_the_readers_sends() {
    let mut playground = open(&format!("{SCENARIO}[challenge]\ntask = \"Send five\"\ngoal = \"count(ok) >= 5\""));
    for value in ["a", "b", "c", "d", "e"] {
        assert_eq!(playground.0.challenge().unwrap().unwrap().state, ChallengeState::Open);
        playground.act(send("P", "t", value)).wait(500);
    }
    assert_eq!(playground.0.challenge().unwrap().unwrap().state, ChallengeState::Solved);
}

#[test]
fn a_solution_of_one_action_may_be_a_string() {
    let action = "do.2000000_0.node/1/pause";
    let playground = open(&format!("{SCENARIO}[challenge]\ntask = \"t\"\ngoal = \"true\"\nsolution = \"{action}\""));
    assert_eq!(playground.0.challenge().unwrap().unwrap().solution, [action]);
}

const CONSOLE: &str = r#"
[console]
commands = ["cat delete.json"]

[console.files]
"config/producer.properties" = "acks=none"
delete.json = '{"partitions": [{"topic": "t", "partition": 0, "offset": 1}], "version": 1}'
"#;

/// The tools' output is that of Kafka 4.3.0.
#[test]
fn the_tools_read_the_files_of_the_console_also_after_an_export() {
    let original = open(&format!("{SCENARIO}{CONSOLE}"));
    let exported = open(&original.0.export_toml().unwrap());
    for mut playground in [original, exported] {
        assert_eq!(playground.0.lesson().commands, ["cat delete.json"]);
        assert_eq!(playground.type_in(0, "cat ./config/producer.properties"), ["acks=none"]);
        assert_eq!(playground.type_in(0, "cat other"), ["cat: other: No such file or directory"]);
        playground.act(send("P", "t", "a")).wait(500);
        let server = "--bootstrap-server localhost:9092";
        let deleted =
            playground.type_in(0, &format!("kafka-delete-records.sh {server} --offset-json-file delete.json"));
        assert_eq!(deleted.last().unwrap(), "partition: t-0\tlow_watermark: 1");
        let producer =
            format!("kafka-console-producer.sh {server} --topic t --command-config config/producer.properties");
        assert!(
            playground
                .type_in(0, &producer)
                .concat()
                .contains("Invalid value none for configuration acks")
        );
    }
}

#[test]
fn a_row_that_is_processed_again_after_many_others_counts_as_repeated() {
    let program = "repeat 300:\\n  db.insert(outbox, k{i}, v)\\nrepeat 2:\\n  db.select(outbox)\\n  for each record:\\n    \
                   await send(t, {key}, {value})\\n    handle\\n    wait 100 ms";
    let mut playground = open(&format!("{SCENARIO}program = \"{program}\""));
    for _ in 0..80 {
        playground.wait(1_000);
    }
    assert_eq!((playground.processed("P"), playground.scene().totals.repeated), (600, 300));
}
