//! The JSON output and exit codes of `steplog run` and `steplog list`.

use std::path::PathBuf;
use std::process::{Command, Output};

use serde_json::Value as Json;

use crate::support::binary;

fn steplog(arguments: &[&str]) -> Output {
    Command::new(binary())
        .args(arguments)
        .output()
        .expect("steplog starts")
}

fn json(output: &Output) -> Json {
    let text = String::from_utf8_lossy(&output.stdout);
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("{error}: {text}"))
}

fn stderr(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

/// A temporary copy of the `hello` experiment with one replacement.
fn hello_with(from: &str, to: &str) -> (tempfile::TempDir, String) {
    let path = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("book/experiments/hello/experiment.toml");
    let text = std::fs::read_to_string(path).unwrap();
    assert!(text.contains(from), "{from}");
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("experiment.toml");
    std::fs::write(&file, text.replacen(from, to, 1)).unwrap();
    let file = file.to_str().unwrap().to_string();
    (folder, file)
}

#[test]
fn the_json_report_has_exactly_the_documented_keys() {
    let output = steplog(&["run", "acks-0", "--json"]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let report = json(&output);
    let keys: Vec<&str> = report.as_object().unwrap().keys().map(String::as_str).collect();
    assert_eq!(
        keys,
        [
            "experiment",
            "knobs",
            "seed",
            "place",
            "ok",
            "verdict",
            "trace_hash",
            "elapsed_virtual_ms",
            "facts",
            "errors",
            "warnings"
        ]
    );
    assert_eq!((&report["experiment"], &report["place"]), (&Json::from("acks-0"), &Json::from("run")));
    assert_eq!(report["ok"], true);
    assert_eq!(report["trace_hash"].as_str().unwrap().len(), 16);
    let facts = report["facts"].as_array().unwrap();
    let fact = |name: &str| {
        facts
            .iter()
            .find(|fact| fact["name"] == name)
            .unwrap_or_else(|| panic!("{name}"))
    };
    for fact in facts {
        let keys: Vec<&str> = fact.as_object().unwrap().keys().map(String::as_str).collect();
        let mut documented = vec!["name", "kind", "value", "expected", "holds", "book", "expected_text"];
        if fact["value"].is_array() || fact["value"].is_string() {
            documented.push("value_text");
        }
        assert_eq!(keys, documented);
        assert_eq!(fact["holds"], if fact["kind"] == "timing" { Json::Null } else { Json::from(true) }, "{fact}");
    }
    assert_eq!((&fact("sent")["value"], &fact("sent")["book"]), (&Json::from(400), &Json::from(400)));
    assert_eq!(fact("lost")["expected"], serde_json::json!({ "min": 1 }));
    assert_eq!(fact("lost")["expected_text"], "≥ 1");
    assert_eq!(fact("elapsed")["book"], 27335);
}

#[test]
fn an_invalid_bootstrap_address_exits_2() {
    for address in ["nowhere", ":9092", "127.0.0.1:0", "127.0.0.1:9092,"] {
        let output = steplog(&["run", "hello", "--bootstrap", address]);
        assert_eq!(output.status.code(), Some(2), "{address}");
        assert!(stderr(&output).contains("expected HOST:PORT"), "{}", stderr(&output));
    }
}

#[test]
fn the_seed_can_be_overridden_and_is_reported() {
    let hash = |seed: &str| {
        let report = json(&steplog(&["run", "hello", "--json", "--seed", seed]));
        assert_eq!(report["seed"].to_string(), seed);
        report["trace_hash"].clone()
    };
    assert_eq!(hash("7"), hash("7"));
    assert_ne!(hash("7"), hash("8"));
}

#[test]
fn a_structural_fact_that_does_not_hold_exits_with_1() {
    let (_folder, file) = hello_with("expected = [72, 72, 72]", "expected = [72, 72, 73]");
    let output = steplog(&["run", &file, "--json"]);
    assert_eq!(output.status.code(), Some(1));
    let report = json(&output);
    assert_eq!(report["ok"], false);
    let failed: Vec<&Json> = report["facts"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|fact| fact["holds"] == false)
        .collect();
    assert_eq!(failed.len(), 1);
    assert_eq!(failed[0]["name"], "sizes");
}

#[test]
fn an_invalid_name_file_or_duration_exits_2_with_a_hint() {
    let unknown = steplog(&["run", "helo"]);
    assert_eq!(unknown.status.code(), Some(2));
    assert!(stderr(&unknown).contains("did you mean `hello`?"), "{}", stderr(&unknown));
    let (_folder, file) = hello_with("seed = 1", "sed = 1");
    let wrong = steplog(&["run", &file]);
    assert_eq!(wrong.status.code(), Some(2));
    assert!(stderr(&wrong).contains("experiment.toml:1:1: an experiment has no key `sed` (did you mean `seed`?)"));
    let missing = steplog(&["run", "nowhere/experiment.toml"]);
    assert_eq!(missing.status.code(), Some(2));
    assert!(stderr(&missing).contains("cannot read nowhere/experiment.toml"), "{}", stderr(&missing));
    let instant = steplog(&["run", "hello", "--until", "soon"]);
    assert_eq!(instant.status.code(), Some(2));
    assert!(stderr(&instant).contains("expected a duration, e.g. 3.2s or 900ms"), "{}", stderr(&instant));
}

#[test]
fn an_unsupported_run_mode_exits_3_with_the_reason() {
    let left_out = "places = [\"page\", \"run\", \"bootstrap\"]\n[[left_out]]\nplace = \"real\"\n\
                    reason = { en = \"no clock can be skewed here\", zh = \"这里不能拨表\" }";
    let (_folder, file) = hello_with("places = [\"page\", \"run\", \"real\", \"bootstrap\"]", left_out);
    let output = steplog(&["run", &file, "--real"]);
    assert_eq!(output.status.code(), Some(3));
    assert!(stderr(&output).contains("no clock can be skewed here"), "{}", stderr(&output));
    assert_eq!(steplog(&["run", &file]).status.code(), Some(0));
}

#[test]
fn until_stops_early_and_checks_no_facts() {
    let output = steplog(&["run", "acks-0", "--until", "3.2s", "--json"]);
    assert_eq!(output.status.code(), Some(1));
    let report = json(&output);
    assert_eq!((&report["ok"], &report["verdict"]), (&false.into(), &"incomplete".into()));
    assert!(
        (3_100..=3_200).contains(&report["elapsed_virtual_ms"].as_u64().unwrap()),
        "{}",
        report["elapsed_virtual_ms"]
    );
    assert!(
        report["facts"]
            .as_array()
            .unwrap()
            .iter()
            .all(|fact| fact["holds"].is_null())
    );
}

#[test]
fn list_names_every_experiment_and_the_table_shows_every_fact() {
    let list = steplog(&["list"]);
    let list = String::from_utf8_lossy(&list.stdout).into_owned();
    for name in ["hello", "acks-0", "acks-1", "acks-all", "acks-0-prevented"] {
        assert!(
            list.lines()
                .any(|line| line.trim_start().starts_with(&format!("{name} "))),
            "{name}: {list}"
        );
    }
    let hello = String::from_utf8_lossy(&steplog(&["run", "hello"]).stdout).into_owned();
    assert!(hello.contains("12 of 12 structural facts hold"), "{hello}");
    assert!(hello.contains("position: 72 CreateTime:"), "{hello}");
}

#[test]
fn a_search_prints_the_titles_of_the_compiled_experiments() {
    for word in ["exercise", "lost", "playground"] {
        let text = String::from_utf8(steplog(&["list", word, word]).stdout).unwrap();
        let rows: Vec<_> = text
            .lines()
            .filter_map(|line| line.split_once("  "))
            .filter(|row| !row.0.is_empty())
            .collect();
        assert!(!rows.is_empty(), "{text}");
        for (name, title) in rows {
            assert_eq!(title.trim(), steplog::native::experiment::find_lesson(name).unwrap().title.en);
        }
    }
}

#[test]
fn list_json_describes_the_cluster_that_an_experiment_needs() {
    let list = json(&steplog(&["list", "--json"]));
    let acks_0 = list
        .as_array()
        .unwrap()
        .iter()
        .find(|experiment| experiment["name"] == "acks-0")
        .unwrap();
    assert_eq!(acks_0["places"], serde_json::json!(["page", "run", "real", "bootstrap"]));
    assert_eq!(acks_0["nodes"], serde_json::json!([{ "id": 1, "roles": ["broker", "controller"], "config": {} }]));
    let topic = serde_json::json!({ "name": "a2.acks0", "partitions": 1, "replication_factor": 1, "assignment": [], "config": {} });
    assert_eq!(acks_0["topics"], serde_json::json!([topic]));
}

#[test]
fn an_invariant_violation_is_reported_with_a_command_that_reproduces_it() {
    let text = |arguments: &[&str]| String::from_utf8(steplog(arguments).stdout).unwrap();
    let output = text(&["simulate", "--without", "produce-needs-min-isr"]);
    let (_, command) = output.split_once("npm test -- simulation -- --open ").expect(&output);
    let arguments: Vec<&str> = command.split_whitespace().take_while(|word| *word != "#").collect();
    // What `--open` gives the page.
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("experiment.toml");
    std::fs::write(&file, text(&[&["simulate", "--print"], &arguments[..]].concat())).unwrap();
    let again = text(&["simulate", file.to_str().unwrap(), "--from", arguments[0], "--seeds", "1"]);
    let violation = again.lines().next().unwrap();
    assert!(violation.contains(", event ") && output.contains(violation), "{again}{output}");
}

#[test]
fn a_lesson_ends_with_the_counters_and_the_text_of_its_last_step() {
    let lesson = "[[topic]]\nname = 't'\n[[client]]\nname = 'P'\nkind = 'producer'\n\
        program = \'\'\'\nrepeat 3:\n  await send(t, v{i})\n\'\'\'\n\
        [[counter]]\nlabel = 'Acknowledged'\nis = 'count(ok)'\n\
        [[step]]\nwhen = 'count(ok) == 1'\ntext = 'One.'\n\
        [[step]]\nwhen = 'count(ok) == 2'\ntext = 'Two.'\n\
        [[step]]\nwhen = 'end'\ntext = 'All **{count(ok)}** are in `t`.'\n";
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("lesson.toml");
    std::fs::write(&file, lesson).unwrap();
    let run = |more: &[&str]| {
        let output = steplog(&[&["run", file.to_str().unwrap()], more].concat());
        assert!(output.status.success(), "{}", stderr(&output));
        String::from_utf8(output.stdout).unwrap()
    };
    let simulated = run(&[]);
    assert!(simulated.contains("counters\n  Acknowledged: 3\n\nlast step\n  All 3 are in t.\n"), "{simulated}");
    assert!(run(&["--real"]).contains("counters\n  Acknowledged: 3\n"));
    assert!(!run(&["--until", "0ms"]).contains("last step"));
    let challenge = String::from_utf8(steplog(&["run", "challenge-1-lag"]).stdout).unwrap();
    assert!(challenge.contains("\nabout\n  "), "{challenge}");
}
