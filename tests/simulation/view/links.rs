//! Share links: those of release 0.1.0, today's, and malformed ones.

use std::collections::BTreeMap;

use steplog::internals::experiment::Target;
use steplog::internals::session::{FrameFaultKind, Session, UserAction};
use steplog::internals::view::{Diagram, RecordTrace};
use steplog::native::experiment;

use super::session::{apply, final_hash, finish, produce_requests, setting};
use super::{at_end, final_scene, open, reconfigure};

/// The experiment hash in the links of release 0.1.0 to acks-0.
const ACKS_0_HASH: &str = "380ed2080426ee16";

/// The same actions in both link formats, and how many records the release left in each state.
#[derive(serde::Deserialize)]
pub(crate) struct Link {
    pub lab: String,
    pub hash: String,
    pub seed: u64,
    pub version_1: Vec<String>,
    version_2: Vec<String>,
    records: BTreeMap<String, usize>,
}

fn released_links() -> Vec<Link> {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/release-0.1.0/links.jsonl");
    std::fs::read_to_string(path)
        .unwrap()
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect()
}

pub(crate) fn table(name: &str) -> String {
    let file = std::fs::File::open(format!("{}/www/public/links-v1/{name}.bin", env!("CARGO_MANIFEST_DIR"))).unwrap();
    std::io::read_to_string(flate2::read::GzDecoder::new(file)).unwrap()
}

/// Positions may move by microseconds between versions.
fn without_positions(actions: &[String]) -> Vec<Vec<&str>> {
    let is_position = |part: &&str| part.split_once('_').is_some_and(|(us, _)| us.parse::<i64>().is_ok());
    actions
        .iter()
        .map(|action| action.split('.').filter(|part| !is_position(part)).collect())
        .collect()
}

/// A record's state at the end of its run, by the name that the fixture has for it.
fn final_state(record: &RecordTrace) -> &'static str {
    let is_in_log = record.append_in_log(u64::MAX).is_some();
    // A record that never reaches a log can only be lost on its way. Any other is lost when a log drops it.
    let is_lost = record.frame_lost_in.is_some() || !record.appends.is_empty();
    match (record.failed.is_some(), record.ok.is_some(), is_in_log) {
        (true, _, true) => "FailedButInLog",
        (true, _, false) => "Failed",
        (false, true, true) => "OkInLog",
        (false, true, false) if is_lost => "Lost",
        (false, true, false) => "OkOnTheWay",
        (false, false, true) => "InLog",
        (false, false, false) => "Pending",
    }
}

/// `open_link` returns the actions that it has applied, and the diagram of the whole run.
pub(crate) fn assert_released_results(open_link: impl Fn(&Link) -> (Vec<String>, Diagram)) {
    let mut wrong = Vec::new();
    for link in released_links() {
        let (actions, diagram) = open_link(&link);
        let expected = &link.version_2;
        let mut records = BTreeMap::new();
        for record in &diagram.records {
            *records.entry(final_state(record).to_owned()).or_default() += 1;
        }
        if (without_positions(&actions), &records) != (without_positions(expected), &link.records) {
            wrong.push(format!(
                "{} {}: {actions:?} {records:?}, not {expected:?} {:?}",
                link.lab, link.seed, link.records
            ));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

fn assert_released_results_in_session(open_link: impl Fn(&mut Session, &Link)) {
    assert_released_results(|link| {
        let experiment = experiment::find(&link.lab).unwrap();
        let mut session = Session::new(experiment.into(), Some(link.seed), &BTreeMap::new()).unwrap();
        open_link(&mut session, link);
        assert_eq!(finish(&mut session).unapplied, [""; 0], "{}", link.lab);
        (session.link_actions(), session.diagram().unwrap().clone())
    });
}

#[test]
fn version_1_links_affect_the_same_frames_as_in_the_release() {
    assert_released_results_in_session(|session, link| {
        session.open_version_1_link(&table(&link.lab), &link.hash, &link.version_1);
    });
}

#[test]
fn version_2_links_recorded_on_the_released_engine_need_no_table() {
    assert_released_results_in_session(|session, link| session.open_link(&link.version_2).unwrap());
}

#[test]
fn a_session_opens_both_versions_of_a_link_to_the_same_run() {
    for link in released_links()
        .iter()
        .filter(|link| ["hello", "duplicate-refused"].contains(&link.lab.as_str()))
    {
        let [first, second] = [1, 2].map(|version| {
            let lesson = experiment::find_lesson(&link.lab).unwrap();
            let mut session = Session::new(lesson, Some(link.seed), &BTreeMap::new()).unwrap();
            match version {
                1 => session.open_version_1_link(&table(&link.lab), &link.hash, &link.version_1),
                _ => session.open_link(&link.version_2).unwrap(),
            }
            assert_eq!(finish(&mut session).unapplied, [""; 0], "{}", link.lab);
            assert_eq!(without_positions(&session.link_actions()), without_positions(&link.version_2));
            session.seek(i64::MAX).unwrap();
            session.hash().unwrap()
        });
        assert_eq!(first, second, "{:?}", link.version_2);
    }
}

#[test]
fn a_session_opens_a_long_version_1_link_whole() {
    let link = released_links().into_iter().find(|link| link.lab == "hello").unwrap();
    let mut session = Session::new(experiment::find_lesson("hello").unwrap(), None, &BTreeMap::new()).unwrap();
    let actions: Vec<_> = (0..150)
        .map(|linger| format!("set.90.Hello.linger.ms={linger}"))
        .collect();
    session.open_version_1_link(&table("hello"), &link.hash, &actions);
    assert_eq!(finish(&mut session).unapplied, [""; 0]);
    assert_eq!(session.link_actions().len(), actions.len());
}

#[test]
fn a_session_reports_a_version_1_link_with_an_unknown_hash_as_unapplied() {
    let mut session = Session::new(experiment::find_lesson("hello").unwrap(), None, &BTreeMap::new()).unwrap();
    let actions = ["send-again.0.102.101.4".to_owned()];
    session.open_version_1_link(&table("hello"), "0123456789abcdef", &actions);
    assert_eq!(finish(&mut session).unapplied, actions);
    assert!(session.lesson().scripted);
}

/// How many actions of a version 1 link to acks-0 apply.
fn applied(session: &mut Session, hash: &str, actions: &[&str]) -> usize {
    let actions: Vec<String> = actions.iter().map(|action| action.to_string()).collect();
    session.open_version_1_link(&table("acks-0"), hash, &actions);
    actions.len() - finish(session).unapplied.len()
}

#[test]
fn with_shifted_ordinals_the_table_places_the_first_action_and_no_later_one_is_guessed() {
    let mut changed = experiment::find("acks-0").unwrap();
    changed
        .topics
        .push(steplog::internals::experiment::Topic { name: "added".to_owned(), ..changed.topics[0].clone() });
    changed.cluster.nodes[0]
        .config
        .insert("broker.heartbeat.interval.ms".to_owned(), "333".to_owned());
    let mut session = Session::new(changed.clone().into(), None, &BTreeMap::new()).unwrap();
    let actions = ["cut-before.0.788.787.4", "set.866.AcksLab.acks=1"];
    assert_eq!(applied(&mut session, "another hash", &actions), 0);
    assert_eq!(applied(&mut session, ACKS_0_HASH, &actions), 1);
    assert!(session.link_actions()[0].ends_with(".AcksLab.1.Produce_138.1"));
    let mut other_seed = Session::new(changed.into(), Some(77), &BTreeMap::new()).unwrap();
    assert_eq!(applied(&mut other_seed, ACKS_0_HASH, &actions), 0);
}

#[test]
fn a_fault_on_a_frame_that_is_not_in_flight_is_not_applied() {
    let mut session = open("acks-0");
    assert_eq!(applied(&mut session, ACKS_0_HASH, &["send-again.0.866.787.4"]), 0);
    assert_eq!(session.branches().len(), 1);
    assert_eq!(applied(&mut session, ACKS_0_HASH, &["send-again.0.788.787.4"]), 1);
}

fn acks_from_start(value: &str) -> UserAction {
    setting(Target::Client { name: "AcksLab".into() }, "acks", value)
}

#[test]
fn a_link_reproduces_the_trace_of_its_branch() {
    let mut session = open("acks-0");
    apply(&mut session, acks_from_start("1"));
    let frame = produce_requests(&mut session, "v10").remove(0);
    session.seek(frame.sent_us + 20).unwrap();
    let again = UserAction::FrameFault { frame: frame.name.unwrap(), fault: FrameFaultKind::SendAgain, span_us: 0 };
    apply(&mut session, again);
    session.seek(1_234_567).unwrap();
    apply(&mut session, reconfigure("AcksLab", "linger.ms", "50"));
    let mut opened = open("acks-0");
    opened.open_link(&session.link_actions()).unwrap();
    assert_eq!((finish(&mut opened).unapplied.len(), opened.link_actions().len()), (0, 3));
    assert_eq!(final_hash(&mut opened), final_hash(&mut session));
}

#[test]
fn a_setting_changed_at_the_end_applies_from_the_start() {
    let mut session = at_end("acks-1-loss");
    apply(&mut session, acks_from_start("all"));
    assert_eq!(final_scene(&mut session).totals.lost, 0);
    session.switch_to(0).unwrap();
    finish(&mut session);
    assert!(final_scene(&mut session).totals.lost > 0);
}

#[test]
fn a_malformed_action_is_not_applied() {
    let mut session = open("acks-0");
    for action in [
        "",
        "hold",
        "drop.0.0_0.AcksLab.1.Produce_1.1",
        "hold.18446744073709551615.0_0.AcksLab.1.Produce_1.1",
        "hold.1.0_0.AcksLab.1.Produce_1.2",
        "rerun.Nobody.acks=1",
        "rerun.AcksLab.acks=2",
        "set.x.AcksLab.acks=1",
    ] {
        session.open_link(&[action.to_owned()]).unwrap();
        assert_eq!(finish(&mut session).unapplied, [action]);
    }
    assert_eq!(session.branches().len(), 1);
}
