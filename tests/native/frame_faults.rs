//! Frame faults in real time: the proxy has the same effects as the simulated network.

use std::path::PathBuf;

use super::broker_process::{Broker, stderr, steplog};
use crate::support::scenario;
use crate::support::thirty_records::{IDEMPOTENT, NOT_IDEMPOTENT, frame, thirty_records};

/// Also runs in the simulator first, to distinguish a wrong expectation from a bug in the proxy.
fn check(config: &str, fault: &str, facts: &[(&str, &str)], run_modes: &[&[&str]]) {
    let directory = tempfile::tempdir().unwrap();
    let path: PathBuf = directory.path().join("frames.toml");
    std::fs::write(&path, scenario::experiment(&thirty_records(config, &frame(fault)), facts)).unwrap();
    for run_mode in [&[][..]].iter().chain(run_modes) {
        let output = steplog(&[&["run", path.to_str().unwrap()], *run_mode].concat());
        let stdout = String::from_utf8_lossy(&output.stdout);
        assert_eq!(output.status.code(), Some(0), "{fault} {run_mode:?}: {}{stdout}", stderr(&output));
    }
}

const NO_DUPLICATES: [(&str, &str); 3] = [("count(ok)", "30"), ("count(landed)", "30"), ("count(landed_twice)", "0")];

#[test]
fn a_lost_response_causes_a_duplicate_only_without_idempotence() {
    for fault in
        ["action = \"cut-after\"\ndirection = \"request\"", "action = \"cut-before\"\ndirection = \"response\""]
    {
        let twice = [("count(ok)", "30"), ("count(landed_twice)", "{ min = 1 }"), ("fault_at(1)", "{ min = 80 }")];
        check(NOT_IDEMPOTENT, fault, &twice, &[&["--real"]]);
        check(IDEMPOTENT, fault, &NO_DUPLICATES, &[&["--real"]]);
    }
}

#[test]
fn a_repeated_request_causes_a_duplicate_only_without_idempotence() {
    let fault = "action = \"send-again\"\ndirection = \"request\"";
    check(NOT_IDEMPOTENT, fault, &[("count(ok)", "30"), ("count(landed_twice)", "{ min = 1 }")], &[&["--real"]]);
    check(IDEMPOTENT, fault, &NO_DUPLICATES, &[&["--real"]]);
}

#[test]
fn a_silent_cut_reorders_records_only_without_idempotence() {
    let fault = "action = \"cut-before\"\ndirection = \"request\"\nfor = \"300 ms\"";
    check(NOT_IDEMPOTENT, fault, &[("count(landed)", "30"), ("sorted(landed)", "false")], &[&["--real"]]);
    check(IDEMPOTENT, fault, &[("sorted(landed)", "true"), ("count(landed)", "30")], &[&["--real"]]);
}

#[test]
fn a_held_frame_is_delayed_and_keeps_its_order() {
    for direction in ["request", "response"] {
        let fault = format!("action = \"hold\"\ndirection = \"{direction}\"\nfor = \"400 ms\"");
        let held = [("max(waited(ok))", "{ min = 400, max = 3000 }"), ("sorted(landed)", "true"), ("count(ok)", "30")];
        check(NOT_IDEMPOTENT, &fault, &held, &[&["--real"]]);
    }
}

#[test]
fn frame_faults_work_against_an_external_cluster() {
    let broker = Broker::start(&["--memory"]);
    let fault = "action = \"cut-after\"\ndirection = \"request\"";
    let twice = [("count(ok)", "30"), ("count(landed_twice)", "{ min = 1 }")];
    check(NOT_IDEMPOTENT, fault, &twice, &[&["--bootstrap", &broker.address]]);
}
