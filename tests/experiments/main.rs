//! One test for each experiment: three seeds, or one if it has no facts, and its other combinations of knob values with
//! one. These runs are the most expensive of all tests, so each serves several checks: add a check here instead of running
//! all experiments again elsewhere.
//!
//! Hashes are compared with `steplog run`, which keeps no trace. With the installed binary, the same comparison shows
//! that the profiles agree.

#![cfg_attr(target_arch = "wasm32", no_main)]
#![cfg(not(target_arch = "wasm32"))]

#[path = "../support/binary.rs"]
mod binary;

use std::collections::{BTreeMap, BTreeSet};
use std::process::{Command, ExitCode};
use std::sync::Arc;

use libtest_mimic::{Arguments, Trial};
use steplog::experiment::{Experiment, FactKind, Lab, Lesson, RunMode, Variant};
use steplog::internals::session::Session;
use steplog::internals::sim::{Event, EventKind, TraceHash};
use steplog::native::experiment;
use steplog::node::Input;
use steplog::sim::{NoTrace, Trace};

const SEEDS: [u64; 3] = [1, 2, 3];

fn warmed_up(experiment: &Arc<Experiment>, seed: u64, trace: &mut dyn Trace) -> Lab {
    let mut lab = Lab::new(experiment.clone(), Some(seed)).unwrap_or_else(|error| panic!("{error}"));
    lab.warm_up(trace)
        .unwrap_or_else(|error| panic!("{}: {}", experiment.name, error.0));
    lab
}

fn command_line_hash(name: &str, seed: u64) -> u64 {
    let output = Command::new(binary::binary())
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

/// Checks a run that has ended. Returns the trace hash after each event.
fn check_run(variant: &Variant, lab: &Lab, events: &[&Event]) -> Vec<u64> {
    let name = &variant.experiment.name;
    let seed = lab.seed();
    let label = format!("{name}, seed {seed}");
    check_facts(variant, lab, &label);
    let mut hash = TraceHash::default();
    let mut hashes = Vec::new();
    for event in events {
        hash.event(event);
        hashes.push(hash.value());
    }
    assert_eq!(lab.world().trace_hash(), hash, "{label}: hash of the stored events");
    assert_eq!(command_line_hash(name, seed), hash.value(), "{label}: hash of `steplog run`");
    hashes
}

/// Every seek replays from a keyframe or from the previous position, and must reach the hash of the first run.
fn check_seeks(session: &mut Session, hashes: &[u64], name: &str) {
    let check_position = |session: &Session| {
        let event = session.position().unwrap().event;
        assert_eq!(session.hash().unwrap(), hashes[event as usize], "{name}: hash after seeking to event {event}");
    };
    for ms in [5_000, 100, 26_000, 3_050, 0, 14_000, 4_999, 60_000] {
        session
            .seek(ms * 1_000)
            .unwrap_or_else(|error| panic!("{name}: {error}"));
        check_position(session);
    }
    // A seek to the last event replays nothing.
    session
        .seek_event(hashes.len() as u64 - 2)
        .unwrap_or_else(|error| panic!("{name}: {error}"));
    check_position(session);
}

/// The first seed runs in a session, as in the page.
fn check_default(variant: &Variant) {
    let experiment = &Arc::new(variant.experiment.clone());
    let name = &experiment.name;
    let seeds = if experiment.facts.is_empty() { &SEEDS[..1] } else { &SEEDS };

    let mut session = Session::new(variant.experiment.clone().into(), Some(seeds[0]), &BTreeMap::new()).unwrap();
    session
        .work(&mut || false)
        .unwrap_or_else(|error| panic!("{name}: {error}"));
    session.seek_event(u64::MAX).unwrap();
    let events: Vec<&Event> = (0..).map_while(|ordinal| session.event(ordinal)).collect();
    let has_frames = events
        .iter()
        .any(|event| matches!(event.what, EventKind::Handled { input: Input::Bytes { .. }, .. }));
    let hashes = check_run(variant, session.lab().unwrap(), &events);
    check_seeks(&mut session, &hashes, name);
    drop(session);

    let mut traces = BTreeSet::from([hashes.last().copied()]);
    for seed in &seeds[1..] {
        let mut events: Vec<Event> = Vec::new();
        let mut lab = warmed_up(experiment, *seed, &mut events);
        lab.run(None, &mut events);
        traces.insert(check_run(variant, &lab, &events.iter().collect::<Vec<_>>()).pop());
    }
    // The seed has no effect on a run without frames.
    assert_eq!(traces.len(), if has_frames { seeds.len() } else { 1 }, "{name}: distinct traces");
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

/// The tests are listed at run time, so a new or edited experiment needs no build.
fn main() -> ExitCode {
    assert!(experiment::names().any(|name| name == "acks-0"));
    let test = |name: &'static str| {
        Trial::test(name, move || {
            check(&experiment::find_lesson(name)?);
            Ok(())
        })
    };
    libtest_mimic::run(&Arguments::from_args(), experiment::names().map(test).collect()).exit_code()
}
