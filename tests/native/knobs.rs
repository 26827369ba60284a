//! `--knob`, and experiments without facts, on the command line.

use std::process::Command;

use serde_json::{Value as Json, json};

use crate::support::binary;

/// The exit code, stdout and stderr.
fn steplog(arguments: &[&str]) -> (i32, String, String) {
    let output = Command::new(binary())
        .args(arguments)
        .output()
        .expect("steplog starts");
    let text = |bytes| String::from_utf8(bytes).unwrap();
    (output.status.code().unwrap(), text(output.stdout), text(output.stderr))
}

fn named<'a>(list: &'a Json, name: &str) -> &'a Json {
    list.as_array()
        .unwrap()
        .iter()
        .find(|element| element["name"] == name)
        .expect(name)
}

#[test]
fn with_acks_all_the_leader_failure_loses_nothing() {
    let (code, stdout, stderr) = steplog(&["run", "acks-1-loss", "--knob", "acks=all", "--json"]);
    assert_eq!(code, 0, "{stderr}");
    let report: Json = serde_json::from_str(&stdout).unwrap();
    assert_eq!((&report["knobs"], &report["ok"]), (&json!({ "acks": "all" }), &json!(true)));
    let lost = named(&report["facts"], "lost");
    assert_eq!((&lost["value"], &lost["holds"]), (&json!(0), &json!(true)));
    assert_eq!(named(&report["facts"], "lost_in_a_row")["holds"], Json::Null);
}

#[test]
fn facts_that_do_not_declare_the_chosen_values_are_marked() {
    let (code, stdout, stderr) = steplog(&["run", "acks-1-loss", "--knob", "acks=0"]);
    assert_eq!(code, 0, "{stderr}");
    assert!(stdout.contains("\nknobs acks=0\n"), "{stdout}");
    assert!(
        stdout
            .lines()
            .any(|line| line.starts_with(" lost ") && line.ends_with("not judged")),
        "{stdout}"
    );
    assert!(stdout.contains("NOT CHECKED: no structural fact is declared for these knob values"), "{stdout}");
}

#[test]
fn an_invalid_knob_exits_2_and_lists_the_valid_ones() {
    for (arguments, wanted) in [
        ("run acks-1-loss --knob acks=2", "knob `acks` has no value `2`: its values are 0, 1, all"),
        ("run acks-1-loss --real --knob ack=1", "unknown knob `ack` (did you mean `acks`?): the knobs are acks"),
        ("trace acks-1-loss --knob acks=2", "its values are 0, 1, all"),
        ("run acks-1-loss --knob acks", "expected NAME=VALUE"),
        ("run acks-1-loss --knob acks=0 --knob acks=1", "--knob acks is given twice"),
    ] {
        let (code, _, stderr) = steplog(&arguments.split(' ').collect::<Vec<_>>());
        assert!(code == 2 && stderr.contains(wanted), "{arguments}: exit {code}: {stderr}");
    }
}

#[test]
fn the_documented_lesson_runs_without_facts_and_its_narration_holds() {
    let example = include_str!("../../docs/embed/writing-lessons.md")
        .split("```toml\n")
        .nth(1)
        .unwrap()
        .split("```")
        .next()
        .unwrap();
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("mine.toml");
    std::fs::write(&file, example).unwrap();
    let file = file.to_str().unwrap();
    let (code, stdout, stderr) = steplog(&["run", file]);
    assert!(code == 0 && stdout.contains("this experiment has no facts"), "{stdout}{stderr}");
    let (code, _, stderr) = steplog(&["explain", file, "--all"]);
    assert_eq!(code, 0, "{stderr}");
    let trace = |knobs: &[&str]| steplog(&[&["trace", file], knobs].concat()).1;
    let default = trace(&[]);
    assert!(trace(&["--knob", "acks=1"]) == default && trace(&["--knob", "acks=all"]) != default);
}

#[test]
fn list_shows_the_knobs() {
    let list: Json = serde_json::from_str(&steplog(&["list", "--json"]).1).unwrap();
    let wanted = json!([{ "name": "acks", "values": ["0", "1", "all"], "default": "1" }]);
    assert_eq!(named(&list, "acks-1-loss")["knobs"], wanted);
    let table = steplog(&["list"]).1;
    assert!(
        table
            .lines()
            .any(|line| line.contains("acks-1-loss") && line.ends_with("acks=1|0|all")),
        "{table}"
    );
}

#[test]
fn list_describes_the_chosen_variant_of_one_experiment() {
    let output = steplog(&["list", "large-records", "--knob", "limit=raised", "--json"]).1;
    let [entry]: [Json; 1] = serde_json::from_str(&output).unwrap();
    assert_eq!(entry["topics"][0]["config"], json!({ "max.message.bytes": "2097152" }));
}
