//! Every experiment with three seeds, or with one if it has no facts, and its other combinations of knob values with
//! one. These runs are the most expensive of all tests, so each serves several checks: add a check here instead of running
//! all experiments again elsewhere.
//!
//! Hashes are compared with `steplog run`, which keeps no trace. With the installed binary, the same comparison shows
//! that the profiles agree.

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;
use std::sync::{Arc, Mutex};
use std::{panic, thread};

use steplog::experiment::{Experiment, FactKind, Lab, Lesson, RunMode, Variant};
use steplog::native::experiment;
use steplog::node::{Duration, Input};
use steplog::sim::{Event, EventKind, NoTrace, Store, Timeline, Trace, TraceHash};

const SEEDS: [u64; 3] = [1, 2, 3];

fn warmed_up(experiment: &Arc<Experiment>, seed: u64, trace: &mut dyn Trace) -> Lab {
    let mut lab = Lab::new(experiment.clone(), Some(seed)).unwrap_or_else(|error| panic!("{error}"));
    lab.warm_up(trace).unwrap_or_else(|error| panic!("{}: {}", experiment.name, error.0));
    lab
}

fn command_line_hash(name: &str, seed: u64) -> u64 {
    let output = Command::new(crate::support::binary())
        .args(["run", name, "--json", "--seed", &seed.to_string()])
        .output()
        .unwrap();
    assert!(output.status.success(), "{name}, seed {seed}: {}", String::from_utf8_lossy(&output.stderr));
    let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    u64::from_str_radix(report["trace_hash"].as_str().unwrap(), 16).unwrap()
}

fn check_facts(variant: &Variant, lab: &Lab, label: &str) {
    let measures = lab.programs().measures();
    assert!(measures.failures.is_empty(), "{label}: {:?}", measures.failures);
    for fact in variant.report(lab.report(RunMode::Run, true), measures).facts {
        let holds = (fact.kind != FactKind::Timing && !variant.unjudged.contains(&fact.name)).then_some(true);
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

fn check_default(variant: &Variant) {
    let experiment = &Arc::new(variant.experiment.clone());
    let name = &experiment.name;
    let seeds = if experiment.facts.is_empty() { &SEEDS[..1] } else { &SEEDS };
    let mut has_frames = false;
    let run = |&seed: &u64| {
        let label = format!("{name}, seed {seed}");
        let mut events: Vec<Event> = Vec::new();
        let mut lab = warmed_up(experiment, seed, &mut events);
        lab.run(None, &mut events);
        check_facts(variant, &lab, &label);
        has_frames |=
            events.iter().any(|event| matches!(event.what, EventKind::Handled { input: Input::Bytes { .. }, .. }));

        let mut hash = TraceHash::default();
        events.iter().for_each(|event| hash.event(event));
        assert_eq!(lab.world().trace_hash(), hash, "{label}: hash of the stored events");
        assert_eq!(command_line_hash(name, seed), hash.value(), "{label}: hash of `steplog run`");
        hash
    };
    let hashes: Vec<TraceHash> = seeds.iter().map(run).collect();
    // The seed has no effect on a run without frames.
    assert_eq!(BTreeSet::from_iter(&hashes).len(), if has_frames { seeds.len() } else { 1 }, "{name}: distinct traces");
    assert_eq!(hash_after_seeking(experiment, SEEDS[0]), hashes[0], "{name}: hash after seeking");
}

fn check(lesson: &Lesson) {
    let default = lesson.variant(&BTreeMap::new()).unwrap();
    check_default(default);
    // A twin is checked under its own name, with the same knob values.
    let is_own = |variant: &&Variant| variant.choices != default.choices && variant.experiment.name == lesson.name;
    for variant in lesson.variants.iter().filter(is_own) {
        let mut lab = warmed_up(&Arc::new(variant.experiment.clone()), variant.experiment.seed, &mut NoTrace);
        lab.run(None, &mut NoTrace);
        check_facts(variant, &lab, &format!("{}, {:?}", lesson.name, variant.choices));
    }
}

#[test]
fn every_experiment_has_its_facts_and_one_trace_per_seed() {
    let lessons = experiment::all_lessons().unwrap_or_else(|error| panic!("{error}"));
    assert!(lessons.iter().any(|lesson| lesson.name == "acks-0"));
    let queue = Mutex::new(lessons.iter());
    let next = || queue.lock().unwrap().next();
    let failed = Mutex::new(Vec::new());
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, usize::from) {
            scope.spawn(|| {
                while let Some(lesson) = next() {
                    if panic::catch_unwind(panic::AssertUnwindSafe(|| check(lesson))).is_err() {
                        failed.lock().unwrap().push(&lesson.name);
                    }
                }
            });
        }
    });
    let failed = failed.into_inner().unwrap();
    assert!(failed.is_empty(), "failed: {failed:?}");
}
