//! `steplog java`. `tests/java` compiles and runs what it writes.

use super::broker_process::{stderr, steplog};

const SCRIPTS: &str = "poll-batch-replay";

fn stdout(arguments: &[&str]) -> String {
    let output = steplog(arguments);
    assert_eq!(output.status.code(), Some(0), "{arguments:?}: {}", stderr(&output));
    String::from_utf8(output.stdout).unwrap()
}

#[test]
fn it_writes_one_file_per_program_with_the_text_that_it_prints() {
    let directory = tempfile::tempdir().unwrap();
    let out = directory.path().join("new");
    let paths = stdout(&["java", SCRIPTS, "--out", out.to_str().unwrap()]);
    let expected = ["ProducerApp.java", "ConsumerApp.java"].map(|file| out.join(file));
    assert_eq!(paths.lines().collect::<Vec<_>>(), expected.each_ref().map(|path| path.to_str().unwrap()));
    let files = expected.map(|path| {
        let text = std::fs::read_to_string(path).unwrap();
        let (program, checksum) = text
            .split_once("// Checksum, by which steplog detects edits: ")
            .unwrap();
        assert_eq!(checksum.len(), "01234567\n".len());
        program.to_owned()
    });
    assert_eq!(stdout(&["java", SCRIPTS, "Consumer"]), files[1]);
    assert_eq!(stdout(&["java", SCRIPTS]), files.join("\n"));
}

#[test]
fn a_knob_changes_the_settings() {
    for acks in ["0", "all"] {
        let java = stdout(&["java", "acks-1-loss", "--knob", &format!("acks={acks}")]);
        assert!(java.contains(&format!("props.put(\"acks\", \"{acks}\");")), "{java}");
    }
}

#[test]
fn a_client_without_java_is_refused_with_the_reason() {
    for (experiment, client, message) in [
        ("at-least-once", "Consumr", "no client `Consumr` (did you mean `Consumer`?): choose one of Producer, "),
        ("sequence-gap", "by-hand", "`by-hand` sends raw requests, which kafka-clients cannot: choose one of reader"),
        ("consume-transform-produce", "Output", "`Output` has no program of its own"),
    ] {
        let output = steplog(&["java", experiment, client]);
        assert_eq!((output.status.code(), output.stdout.len()), (Some(2), 0));
        assert!(stderr(&output).contains(message), "{}", stderr(&output));
    }
}

#[test]
fn a_program_creates_the_topics_that_it_uses_and_not_one_that_a_value_spells() {
    let file = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("two-topics.toml");
    let client = "client = [{ name = 'P', kind = 'producer', program = 'await send(orders, refunds)' }]";
    std::fs::write(&file, format!("topic = [{{ name = 'orders' }}, {{ name = 'refunds' }}]\n{client}")).unwrap();
    let java = stdout(&["java", file.to_str().unwrap(), "P"]);
    assert_eq!(["orders", "refunds"].map(|topic| java.contains(&format!("NewTopic(\"{topic}\""))), [true, false]);
}
