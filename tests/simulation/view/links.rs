//! Share links: those of release 0.1.0, today's, and malformed ones.

use std::collections::BTreeMap;

use steplog::experiment::Setting;
use steplog::native::experiment;
use steplog::sim::FrameAction;
use steplog::view::session::Session;
use steplog::view::{RecordState, Viewer};

/// The same actions in both link formats, and how many records the release left in each state.
#[derive(serde::Deserialize)]
struct Link {
    lab: String,
    hash: String,
    seed: u64,
    version_1: Vec<String>,
    version_2: Vec<String>,
    records: BTreeMap<String, usize>,
}

fn released_links() -> Vec<Link> {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/release-0.1.0/links.jsonl");
    std::fs::read_to_string(path).unwrap().lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

fn table(name: &str) -> String {
    let file = std::fs::File::open(format!("{}/www/public/links-v1/{name}.bin", env!("CARGO_MANIFEST_DIR"))).unwrap();
    std::io::read_to_string(flate2::read::GzDecoder::new(file)).unwrap()
}

fn open(name: &str, seed: Option<u64>) -> Viewer {
    Viewer::open(experiment::find(name).unwrap(), seed).unwrap()
}

/// Positions may move by microseconds between versions.
fn without_positions(actions: &[String]) -> Vec<Vec<&str>> {
    let is_position = |part: &&str| part.split_once('_').is_some_and(|(us, _)| us.parse::<i64>().is_ok());
    actions.iter().map(|action| action.split('.').filter(|part| !is_position(part)).collect()).collect()
}

fn assert_released_results(apply: impl Fn(&mut Viewer, &Link) -> usize) {
    let mut wrong = Vec::new();
    for link in released_links() {
        let mut viewer = open(&link.lab, Some(link.seed));
        let applied = apply(&mut viewer, &link);
        let mut records = BTreeMap::new();
        for record in &viewer.story().records {
            *records.entry(format!("{:?}", record.state(u64::MAX).unwrap())).or_default() += 1;
        }
        let (actions, expected) = (viewer.link_actions(), &link.version_2);
        if (applied, without_positions(&actions), &records)
            != (expected.len(), without_positions(expected), &link.records)
        {
            wrong.push(format!(
                "{} {}: {actions:?} {records:?}, not {expected:?} {:?}",
                link.lab, link.seed, link.records
            ));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn version_1_links_affect_the_same_frames_as_in_the_release() {
    assert_released_results(|viewer, link| viewer.apply_version_1_link(&table(&link.lab), &link.hash, &link.version_1));
}

#[test]
fn version_2_links_recorded_on_the_released_engine_need_no_table() {
    assert_released_results(|viewer, link| viewer.apply_link(&link.version_2));
}

#[test]
fn a_session_opens_both_versions_of_a_link_to_the_same_run() {
    for link in released_links().iter().filter(|link| ["hello", "duplicate-refused"].contains(&link.lab.as_str())) {
        let [first, second] = [1, 2].map(|version| {
            let lesson = experiment::find_lesson(&link.lab).unwrap();
            let mut session = Session::new(lesson, Some(link.seed), &BTreeMap::new()).unwrap();
            match version {
                1 => session.open_version_1_link(&table(&link.lab), &link.hash, &link.version_1),
                _ => session.open_link(&link.version_2).unwrap(),
            }
            assert_eq!(super::session::finish(&mut session).unapplied, [""; 0], "{}", link.lab);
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
    let actions: Vec<_> = (0..150).map(|linger| format!("set.90.Hello.linger.ms={linger}")).collect();
    session.open_version_1_link(&table("hello"), &link.hash, &actions);
    assert_eq!(super::session::finish(&mut session).unapplied, [""; 0]);
    assert_eq!(session.link_actions().len(), actions.len());
}

#[test]
fn a_session_reports_a_version_1_link_with_an_unknown_hash_as_unapplied() {
    let mut session = Session::new(experiment::find_lesson("hello").unwrap(), None, &BTreeMap::new()).unwrap();
    let actions = ["send-again.0.102.101.4".to_owned()];
    session.open_version_1_link(&table("hello"), "0123456789abcdef", &actions);
    assert_eq!(super::session::finish(&mut session).unapplied, actions);
    assert!(session.lesson().scripted);
}

#[test]
fn with_shifted_ordinals_the_table_places_the_first_action_and_no_later_one_is_guessed() {
    let mut changed = experiment::find("acks-0").unwrap();
    changed.topics.push(steplog::experiment::Topic { name: "added".to_owned(), ..changed.topics[0].clone() });
    changed.cluster.nodes[0].config.insert("broker.heartbeat.interval.ms".to_owned(), "333".to_owned());
    let mut viewer = Viewer::open(changed.clone(), None).unwrap();
    let actions = ["cut-before.0.788.787.4", "set.866.AcksLab.acks=1"].map(str::to_owned);
    assert_eq!(viewer.apply_version_1_link(&table("acks-0"), "another hash", &actions), 0);
    assert_eq!(viewer.apply_version_1_link(&table("acks-0"), "380ed2080426ee16", &actions), 1);
    assert!(viewer.link_actions()[0].ends_with(".AcksLab.1.Produce_138.1"));
    let mut other_seed = Viewer::open(changed, Some(77)).unwrap();
    assert_eq!(other_seed.apply_version_1_link(&table("acks-0"), "380ed2080426ee16", &actions), 0);
}

fn setting(viewer: &Viewer, key: &str, value: &str) -> Setting {
    Setting { client: viewer.experiment().clients[0].name.clone(), key: key.to_owned(), value: value.to_owned() }
}

#[test]
fn a_link_reproduces_the_trace_of_its_branch() {
    let mut viewer = open("acks-0", None);
    viewer.rerun_with(setting(&viewer, "acks", "1")).unwrap();
    let frame = viewer.story().frames.iter().position(|frame| frame.records.0 == 10).unwrap();
    viewer.seek(viewer.story().frames[frame].sent + 20).unwrap();
    viewer.act(frame, FrameAction::SendAgain).unwrap().unwrap();
    viewer.seek(1_234_567).unwrap();
    viewer.set(setting(&viewer, "linger.ms", "50")).unwrap();
    let mut opened = open("acks-0", None);
    assert_eq!(opened.apply_link(&viewer.link_actions()), 3);
    let [written, read] = [viewer, opened].map(|mut viewer| {
        viewer.seek(i64::MAX).unwrap();
        viewer.lab().world().trace_hash().value()
    });
    assert_eq!(written, read);
}

#[test]
fn a_setting_changed_at_the_end_applies_from_the_start() {
    let lost =
        |viewer: &Viewer| viewer.records().any(|(_, record)| record.state(viewer.ordinal()) == Some(RecordState::Lost));
    let mut viewer = open("acks-1-loss", None);
    viewer.seek(i64::MAX).unwrap();
    viewer.rerun_with(setting(&viewer, "acks", "all")).unwrap();
    assert!(viewer.at_end() && !lost(&viewer));
    viewer.switch(0).unwrap();
    viewer.seek(i64::MAX).unwrap();
    assert!(lost(&viewer));
}

#[test]
fn a_malformed_action_is_not_applied() {
    let mut viewer = open("acks-0", None);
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
        assert_eq!(viewer.apply_link(&[action.to_owned()]), 0, "{action}");
    }
    assert_eq!(viewer.branches().count(), 1);
}
