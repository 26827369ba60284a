//! Released experiment files, and the names of experiments, facts and knobs that links and chapters refer to.

use std::collections::BTreeSet;

use steplog::experiment::{Experiment, Text};
use steplog::internals::experiment::Opening;
use steplog::native::experiment;
use steplog::node::Duration;

use super::extract;
use crate::broker_process::{stderr, steplog};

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
