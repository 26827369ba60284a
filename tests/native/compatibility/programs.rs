//! Released command lines, JSON fields, experiment files, and the names of experiments, facts and knobs.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;
use serde_json::Value;
use steplog::experiment::{Experiment, Opening, Text};
use steplog::native::experiment;
use steplog::node::Duration;

use super::{extract, fixture};
use crate::broker_process::{stderr, steplog};
use crate::cluster::Cluster;

#[derive(Deserialize)]
struct Released {
    /// By subcommand.
    flags: BTreeMap<String, Vec<String>>,
    commands: Vec<CommandLine>,
}

#[derive(Deserialize)]
struct CommandLine {
    arguments: String,
    exit: i32,
    /// As `.facts[].name: string`.
    fields: BTreeSet<String>,
}

/// Each release, with the number of its experiments.
const RELEASES: [(&str, usize); 7] = [
    ("0.1.0", 58),
    ("0.2.0", 134),
    ("0.2.0-be55118", 157),
    ("0.3.0", 167),
    ("0.4.0", 167),
    ("0.5.0", 168),
    ("0.6.0", 173),
];
/// The fixtures of this release and of later ones have stored data, but no command lines.
const FIRST_WITHOUT_PROGRAMS: &str = "0.6.0";

fn released() -> impl Iterator<Item = Released> {
    let files = RELEASES
        .into_iter()
        .take_while(|(release, _)| *release != FIRST_WITHOUT_PROGRAMS)
        .map(|(release, _)| std::fs::read(fixture(release, "command-lines.json")).unwrap());
    files.map(|file| serde_json::from_slice(&file).unwrap())
}

fn fields(value: &Value, path: &str) -> Vec<String> {
    match value {
        Value::Object(object) => object
            .iter()
            .flat_map(|(key, value)| fields(value, &format!("{path}.{key}")))
            .collect(),
        Value::Array(items) => items
            .iter()
            .flat_map(|item| fields(item, &format!("{path}[]")))
            .collect(),
        Value::Bool(_) => vec![format!("{path}: boolean")],
        Value::Number(_) => vec![format!("{path}: number")],
        Value::String(_) => vec![format!("{path}: string")],
        Value::Null => Vec::new(),
    }
}

#[test]
fn every_released_flag_exists() {
    for (subcommand, flags) in released().flat_map(|released| released.flags) {
        let help = String::from_utf8(steplog(&[&subcommand, "--help"]).stdout).unwrap();
        for flag in flags {
            assert!(help.lines().any(|line| line.split_whitespace().next() == Some(&flag)), "{subcommand} {flag}");
        }
    }
}

#[test]
fn released_command_lines_keep_their_exit_codes_and_json_fields() {
    for command in released().flat_map(|released| released.commands) {
        let output = steplog(&command.arguments.split(' ').collect::<Vec<_>>());
        // This run is incomplete, and so no longer exits with 0. CHANGELOG.md has the change.
        let exit = if command.arguments == "run acks-0 --until 900ms --json" { 1 } else { command.exit };
        assert_eq!(output.status.code(), Some(exit), "{}: {}", command.arguments, stderr(&output));
        let documents = serde_json::Deserializer::from_slice(&output.stdout)
            .into_iter()
            .map_while(Result::ok);
        let printed = documents.flat_map(|document| fields(&document, "")).collect();
        let missing: Vec<_> = command.fields.difference(&printed).collect();
        assert!(missing.is_empty(), "{} no longer prints {missing:#?}", command.arguments);
    }
}

#[test]
fn released_commands_on_standard_input_keep_their_responses() {
    let file = std::fs::read(fixture("0.2.0-be55118", "standard-input.json")).unwrap();
    let mut cluster = Cluster::start(&["1", "--intercept", "--fast-failover", "--topic", "orders:1"]);
    for (command, response) in serde_json::from_slice::<Vec<(String, String)>>(&file).unwrap() {
        assert_eq!(cluster.execute(&command), response, "{command}");
    }
}

/// The experiment without what only readers see.
fn without_text(mut experiment: Experiment) -> Experiment {
    let empty = Text { en: String::new(), zh: String::new() };
    experiment.facts.iter_mut().for_each(|fact| fact.text = empty.clone());
    experiment
        .left_out
        .iter_mut()
        .for_each(|left_out| left_out.reason = empty.clone());
    let opening = Opening { at: Duration::ZERO, question: empty.clone(), asks: Vec::new() };
    Experiment { title: empty.clone(), about: empty, opening, ..experiment }
}

#[test]
fn released_experiment_files_run_and_their_names_still_exist() {
    for (release, count) in RELEASES {
        check_experiments(release, count);
    }
}

/// As `acks=all`.
fn knob_values(name_or_path: &str) -> BTreeSet<String> {
    let knobs = experiment::find_lesson(name_or_path).unwrap().knobs;
    knobs
        .iter()
        .flat_map(|knob| knob.values.iter().map(|one| format!("{}={}", knob.name, one.value)))
        .collect()
}

fn check_experiments(release: &str, count: usize) {
    let directory = extract(release, "experiments");
    let folders: Vec<_> = directory
        .path()
        .read_dir()
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .collect();
    assert_eq!(folders.len(), count);
    for folder in &folders {
        let path = folder.to_str().unwrap();
        let released = experiment::find(path).unwrap();
        let today = experiment::find(&released.name).unwrap();
        for fact in &released.facts {
            assert!(today.fact(&fact.name).is_some(), "{} lost its fact {}", today.name, fact.name);
        }
        assert!(released.places.iter().all(|mode| today.places.contains(mode)), "{} lost a run mode", today.name);
        let lost: Vec<_> = knob_values(path)
            .difference(&knob_values(&today.name))
            .cloned()
            .collect();
        assert!(lost.is_empty(), "{} lost {lost:?}", today.name);
        // A file that differs only in its text is run by the tests of today's experiments.
        if without_text(released.clone()) != without_text(today) {
            let output = steplog(&["run", path]);
            assert!(output.status.success(), "{}{}", String::from_utf8_lossy(&output.stdout), stderr(&output));
        }
    }
}
