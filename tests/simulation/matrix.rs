//! Every experiment with three seeds. These runs are the most expensive of all tests, so each serves several checks: add a
//! check here instead of running all experiments again elsewhere.
//!
//! Hashes are compared with `steplog run`, which keeps no trace. `npm test` sets `STEPLOG_BINARY` to the release build, so
//! the same comparison shows that debug and release agree.

use std::collections::BTreeSet;
use std::process::Command;
use std::sync::{Arc, Mutex};
use std::{env, panic, thread};

use steplog::experiment::{Experiment, FactKind, Lab, Place};
use steplog::native::experiment;
use steplog::node::{Duration, Input};
use steplog::sim::{Event, Store, Timeline, Trace, TraceHash, What};

const SEEDS: [u64; 3] = [1, 2, 3];

fn warmed_up(experiment: &Arc<Experiment>, seed: u64, trace: &mut dyn Trace) -> Lab {
    let mut lab = Lab::new(experiment.clone(), Some(seed)).unwrap_or_else(|error| panic!("{error}"));
    lab.warm_up(trace).unwrap_or_else(|error| panic!("{}: {}", experiment.name, error.0));
    lab
}

fn command_line_hash(name: &str, seed: u64) -> u64 {
    let binary = env::var_os("STEPLOG_BINARY").unwrap_or_else(|| env!("CARGO_BIN_EXE_steplog").into());
    let output = Command::new(binary).args(["run", name, "--json", "--seed", &seed.to_string()]).output().unwrap();
    assert!(output.status.success(), "{name}, seed {seed}: {}", String::from_utf8_lossy(&output.stderr));
    let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    u64::from_str_radix(report["trace_hash"].as_str().unwrap(), 16).unwrap()
}

fn check_facts(lab: &Lab, label: &str) {
    let failures = &lab.programs().measures().failures;
    assert!(failures.is_empty(), "{label}: {failures:?}");
    for fact in lab.report(Place::Run, true).facts {
        let holds = (fact.kind != FactKind::Timing).then_some(true);
        assert_eq!(fact.holds, holds, "{label}: {} is {:?}, expected {}", fact.name, fact.value, fact.expected);
    }
}

fn hash_after_seeking(experiment: &Arc<Experiment>, seed: u64) -> TraceHash {
    let name = &experiment.name;
    let mut warm_up = Store::default();
    let lab = warmed_up(experiment, seed, &mut warm_up);
    let start = lab.begun().unwrap_or_default();
    let mut timeline = Timeline::new(seed, name, lab, warm_up);
    timeline.set_keyframe_every(100);
    for ms in [5_000, 100, 26_000, 3_050, 0, 14_000, 4_999, 60_000] {
        timeline.seek(start + Duration::from_ms(ms)).unwrap_or_else(|error| panic!("{name}: {error}"));
    }
    timeline.seek_ordinal(u64::MAX).unwrap_or_else(|error| panic!("{name}: {error}"));
    timeline.state().world().trace_hash()
}

fn check(experiment: &Arc<Experiment>) {
    let name = &experiment.name;
    let mut has_frames = false;
    let hashes = SEEDS.map(|seed| {
        let label = format!("{name}, seed {seed}");
        let mut events: Vec<Event> = Vec::new();
        let mut lab = warmed_up(experiment, seed, &mut events);
        lab.run(None, &mut events);
        check_facts(&lab, &label);
        has_frames |= events.iter().any(|event| matches!(event.what, What::Handled { input: Input::Bytes { .. }, .. }));

        let mut hash = TraceHash::default();
        events.iter().for_each(|event| hash.event(event));
        assert_eq!(lab.world().trace_hash(), hash, "{label}: hash of the stored events");
        assert_eq!(command_line_hash(name, seed), hash.value(), "{label}: hash of `steplog run`");
        hash
    });
    // The seed has no effect on a run without frames.
    assert_eq!(BTreeSet::from(hashes).len(), if has_frames { SEEDS.len() } else { 1 }, "{name}: distinct traces");
    assert_eq!(hash_after_seeking(experiment, SEEDS[0]), hashes[0], "{name}: hash after seeking");
}

#[test]
fn every_experiment_has_its_facts_and_one_trace_per_seed() {
    let experiments = experiment::all().unwrap_or_else(|error| panic!("{error}"));
    assert!(experiments.iter().any(|experiment| experiment.name == "acks-0"));
    let queue = Mutex::new(experiments.into_iter().map(Arc::new));
    let next = || queue.lock().unwrap().next();
    let failed = Mutex::new(Vec::new());
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, usize::from) {
            scope.spawn(|| {
                while let Some(experiment) = next() {
                    if panic::catch_unwind(panic::AssertUnwindSafe(|| check(&experiment))).is_err() {
                        failed.lock().unwrap().push(experiment.name.clone());
                    }
                }
            });
        }
    });
    let failed = failed.into_inner().unwrap();
    assert!(failed.is_empty(), "failed: {failed:?}");
}
