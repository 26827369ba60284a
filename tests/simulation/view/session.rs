//! The page's session: computing in slices, branches, settings and links.

use std::collections::BTreeMap;

use serde_json::json;
use steplog::experiment::Lesson;
use steplog::internals::experiment::Target;
use steplog::internals::session::{
    FrameFaultKind, Progress, Session, SessionError, SettingKind, UserAction, setting_keys,
};
use steplog::internals::view::{ClientRole, FrameOutcome, FrameView, MarkEvent, MarkKind, SceneOptions, ShownTraffic};
use steplog::native::experiment;

/// Broker 2 is paused from 50 ms to 2050 ms. Three records are sent at 100 ms, and the last step is at 600 ms.
const LESSON: &str = r#"
title = { en = "t", zh = "t" }
about = { en = "a", zh = "a" }
focus = { apis = ["Produce", "Fetch"] }
knob = [{ name = "acks", values = ["1", "all"] }]
cluster.node = [{ id = 1, roles = ["broker", "controller"] }, { id = 2, roles = ["broker"] }]
topic = [{ name = "orders.eu", assignment = [[1, 2]] }]
fault = [{ kind = "pause", node = 2, at = "50 ms", lasts = "2 s" }]
counter = [{ label = { en = "ok", zh = "ok" }, is = "count(ok)" }]
step = [
  { when = "start", text = { en = "1", zh = "1" } },
  { when = 'status(2) == "paused"', text = { en = "2", zh = "2" } },
  { when = "reached(waited)", text = { en = "{count(ok)}", zh = "3" } },
]

[[client]]
name = "Producer"
kind = "producer"
config = { acks = { knob = "acks" }, "linger.ms" = 0 }
program = """
wait 100 ms
repeat 3:
  send(orders.eu, v{i})
  wait 10 ms
wait 470 ms
reach waited
close
"""
"#;

fn lesson() -> Lesson {
    experiment::read_lesson("paused", "paused.toml", LESSON).unwrap()
}

pub(super) fn finish(session: &mut Session) -> Progress {
    session.work(&mut || false).unwrap()
}

pub(super) fn start(lesson: Lesson) -> Session {
    let mut session = Session::new(lesson, None, &BTreeMap::new()).unwrap();
    finish(&mut session);
    session
}

fn work_events(session: &mut Session, mut events: u32) -> Progress {
    let should_pause = &mut || {
        let is_over = events == 0;
        events = events.saturating_sub(1);
        is_over
    };
    session.work(should_pause).unwrap()
}

pub(super) fn apply(session: &mut Session, action: UserAction) {
    session.apply(action).unwrap();
    finish(session);
}

pub(super) fn final_hash(session: &mut Session) -> u64 {
    finish(session);
    session.seek_event(u64::MAX).unwrap();
    session.hash().unwrap()
}

fn knob(value: &str) -> UserAction {
    UserAction::Knob { name: "acks".into(), value: value.into() }
}

pub(super) fn setting(target: Target, key: &str, value: &str) -> UserAction {
    UserAction::Setting { target, key: key.into(), value: value.into() }
}

fn producer() -> Target {
    Target::Client { name: "Producer".into() }
}

fn topic() -> Target {
    Target::Topic { name: "orders.eu".into() }
}

fn reconfigure(key: &str, value: &str) -> UserAction {
    super::reconfigure("Producer", key, value)
}

/// The Produce requests with this record, up to the end of the run.
pub(super) fn produce_requests(session: &mut Session, value: &str) -> Vec<FrameView> {
    session.seek_event(u64::MAX).unwrap();
    session
        .sequence(None, 0..=i64::MAX, ShownTraffic::Foreground)
        .unwrap()
        .frames
        .into_iter()
        .filter(|frame| frame.records == [value])
        .collect()
}

pub(super) fn frame_fault(session: &mut Session, value: &str, fault: FrameFaultKind) -> UserAction {
    UserAction::FrameFault { frame: produce_requests(session, value)[0].name.clone().unwrap(), fault, span_us: 0 }
}

#[test]
fn a_step_that_is_never_reached_is_reported() {
    let text = LESSON.replace("reached(waited)", "count(ok) == 9");
    let mut session = start(experiment::read_lesson("mine", "mine.toml", &text).unwrap());
    finish(&mut session);
    let timeline = session.timeline().unwrap();
    assert_eq!(timeline.steps.len(), 2);
    assert!(timeline.problems[0].to_string().starts_with("step 3: never reached"), "{:?}", timeline.problems);
}

#[test]
fn a_run_can_be_read_while_it_is_computed_and_its_frame_ids_are_stable() {
    let mut session = Session::new(lesson(), None, &BTreeMap::new()).unwrap();
    assert!(!work_events(&mut session, 10).ready);
    assert_eq!((session.lesson().step_count, session.position()), (3, Err(SessionError::NotReady)));
    while !work_events(&mut session, 1).ready {}
    assert_eq!((session.position().unwrap().us, session.timeline().unwrap().steps.len()), (0, 1));

    let in_flight = loop {
        assert!(!work_events(&mut session, 1).done);
        if let Some(frame) = produce_requests(&mut session, "v0").pop() {
            break frame;
        }
    };
    assert_eq!((in_flight.outcome, session.position().unwrap().at_end), (FrameOutcome::InFlight, false));
    let event = session.position().unwrap().event;
    let scene = session.scene(&SceneOptions::new(12, 6)).unwrap();
    assert!(finish(&mut session).done);
    assert_eq!((session.position().unwrap().event, session.scene(&SceneOptions::new(12, 6)).unwrap()), (event, scene));
    let delivered = produce_requests(&mut session, "v0").remove(0);
    assert_eq!((delivered.id, delivered.outcome), (in_flight.id, FrameOutcome::Delivered));
    assert_eq!(final_hash(&mut session), final_hash(&mut start(lesson())));
}

#[test]
fn a_knob_reruns_with_narration_and_keeps_the_previous_outcome() {
    let mut session = start(lesson());
    session.seek_step(2).unwrap();
    apply(&mut session, knob("all"));
    assert_eq!((session.position().unwrap().us, session.lesson().scripted), (0, true));
    assert_eq!(session.timeline().unwrap().steps[2].text.en, "0");
    let summary = |session: &Session| -> Vec<_> {
        let branches = session.branches().into_iter();
        branches
            .map(|branch| (branch.current, branch.previous, branch.outcome.unwrap().totals.acknowledged))
            .collect()
    };
    assert_eq!(summary(&session), [(false, true, 3), (true, false, 0)]);
    apply(&mut session, knob("1"));
    assert_eq!(summary(&session), [(true, false, 3), (false, true, 0)]);
}

#[test]
fn a_knob_drops_a_setting_of_its_own_key_and_keeps_the_others() {
    let mut session = start(lesson());
    for action in [setting(producer(), "acks", "0"), setting(producer(), "linger.ms", "7"), knob("all")] {
        session.apply(action).unwrap();
    }
    assert_eq!(session.link_actions(), ["knob.acks=all", "rerun.Producer.linger.ms=7"]);
    assert_eq!((session.lesson().scripted, session.lesson().step_count), (false, 0));
}

#[test]
fn topic_and_broker_settings_apply_from_the_start() {
    for (target, key) in [(topic(), "max.message.bytes"), (Target::Brokers, "message.max.bytes")] {
        let mut session = start(lesson());
        apply(&mut session, setting(target, key, "20"));
        session.seek_event(u64::MAX).unwrap();
        let marks = session
            .sequence(None, 0..=i64::MAX, ShownTraffic::Foreground)
            .unwrap()
            .marks;
        let refused = marks.iter().find(|mark| mark.kind == MarkKind::Refused).unwrap();
        assert_eq!(json!(refused.what)["error"], "MESSAGE_TOO_LARGE");
        assert_eq!(refused.partition.as_deref(), Some("orders.eu-0"));
        let failed = marks.iter().filter(|mark| mark.kind == MarkKind::Failed);
        assert_eq!(failed.map(|mark| mark.record.as_deref().unwrap()).collect::<Vec<_>>(), ["v0", "v1", "v2"]);
    }
}

#[test]
fn a_refused_action_says_why_and_changes_nothing() {
    let mut session = start(lesson());
    let name = produce_requests(&mut session, "v0")[0].name.clone().unwrap();
    let hold =
        |frame: &str, span_us| UserAction::FrameFault { frame: frame.into(), fault: FrameFaultKind::Hold, span_us };
    let position = session.position();
    for (action, message) in [
        (setting(producer(), "acks", "2"), "Invalid value 2 for configuration acks: String must be one of"),
        (reconfigure("acks", "2"), "Invalid value 2 for configuration acks: String must be one of"),
        (setting(topic(), "retention", "1"), "Unknown topic config name: retention"),
        (setting(topic(), "min.insync.replicas", "0"), "min.insync.replicas: Value must be at least 1"),
        (setting(Target::Brokers, "num.partitions", "x"), "num.partitions: Not a number of type INT"),
        (setting(Target::Topic { name: "other".into() }, "retention.ms", "1"), "other: there is no such topic"),
        (knob("2"), "its values are 1, all"),
        (hold("nothing", 0), "no frame `nothing`"),
        (hold(&name, u64::MAX), "too long"),
    ] {
        let error = session.apply(action).unwrap_err().to_string();
        assert!(error.contains(message), "{error}");
        assert_eq!((session.branches().len(), session.position()), (1, position.clone()), "{error}");
    }
}

#[test]
fn a_setting_that_keeps_the_cluster_from_starting_is_undone() {
    let mut session = start(lesson());
    apply(&mut session, knob("all"));
    session
        .apply(setting(Target::Brokers, "controller.quorum.voters", "1@nowhere:1,7@nowhere:2"))
        .unwrap();
    assert!(
        session
            .work(&mut || false)
            .unwrap_err()
            .to_string()
            .contains("did not warm up")
    );
    assert!(finish(&mut session).done);
    assert_eq!((session.link_actions(), session.branches().len()), (vec!["knob.acks=all".to_owned()], 2));
}

#[test]
fn actions_give_the_trace_of_an_edited_experiment_and_survive_links_and_switches() {
    let mut session = start(lesson());
    apply(&mut session, setting(topic(), "retention.ms", "5000000"));
    apply(&mut session, setting(Target::Brokers, "num.partitions", "2"));
    let again = frame_fault(&mut session, "v0", FrameFaultKind::SendAgain);
    apply(&mut session, again);
    assert_eq!(session.latest_marks().unwrap()[0].kind, MarkKind::SentAgain);
    assert_eq!(produce_requests(&mut session, "v0").len(), 2);
    session.seek(105_000).unwrap();
    apply(&mut session, reconfigure("linger.ms", "50"));
    assert_eq!(session.latest_marks().unwrap()[0].what, MarkEvent::Configured { setting: "linger.ms=50".into() });
    let position = session.position();
    let link = session.link_actions();
    let hash = final_hash(&mut session);
    assert_eq!(link[..2], ["topic.orders.eu.retention.ms=5000000", "brokers.num.partitions=2"]);

    session.switch_to(0).unwrap();
    assert_ne!(final_hash(&mut session), hash);
    session.switch_to(4).unwrap();
    finish(&mut session);
    assert_eq!((session.position(), final_hash(&mut session)), (position, hash));

    let mut opened = Session::new(lesson(), None, &BTreeMap::new()).unwrap();
    opened.open_link(&link).unwrap();
    assert!(finish(&mut opened).unapplied.is_empty());
    assert_eq!((opened.link_actions(), final_hash(&mut opened)), (link.clone(), hash));

    let mut experiment = lesson().variants.remove(0).experiment;
    experiment.topics[0]
        .config
        .insert("retention.ms".into(), "5000000".into());
    for node in &mut experiment.cluster.nodes {
        node.config.insert("num.partitions".into(), "2".into());
    }
    let mut edited = start(experiment.into());
    edited.open_link(&link[2..3]).unwrap();
    assert!(finish(&mut edited).unapplied.is_empty());
    edited.seek(105_000).unwrap();
    apply(&mut edited, reconfigure("linger.ms", "50"));
    assert_eq!(final_hash(&mut edited), hash);
}

#[test]
fn an_action_in_the_past_discards_the_later_ones() {
    let mut session = start(lesson());
    let later = frame_fault(&mut session, "v2", FrameFaultKind::CutBefore);
    apply(&mut session, later);
    assert_eq!(produce_requests(&mut session, "v2")[0].outcome, FrameOutcome::Lost);
    let earlier = frame_fault(&mut session, "v0", FrameFaultKind::SendAgain);
    apply(&mut session, earlier.clone());
    assert_eq!(session.branches().pop().unwrap().actions, std::slice::from_ref(&earlier));
    let mut direct = start(lesson());
    apply(&mut direct, earlier);
    assert_eq!(final_hash(&mut session), final_hash(&mut direct));
    assert_eq!(
        session.sequence(None, 0..=i64::MAX, ShownTraffic::All),
        direct.sequence(None, 0..=i64::MAX, ShownTraffic::All)
    );
}

#[test]
fn a_link_reports_the_first_action_that_does_not_apply_and_those_after_it() {
    for bad in
        ["hold", "knob.acks=2", "topic.orders.eu.x=1", "hold.1.0_0.Producer.1.Produce_9.1", "set.0_0.Producer.acks=2"]
    {
        let link = ["knob.acks=all", bad, "set.5_0.Producer.linger.ms=1"].map(str::to_owned);
        let mut session = Session::new(lesson(), None, &BTreeMap::new()).unwrap();
        session.open_link(&link).unwrap();
        assert_eq!(finish(&mut session).unapplied, link[1..], "{bad}");
        assert_eq!((session.link_actions(), session.timeline().unwrap().steps.len()), (link[..1].to_vec(), 3), "{bad}");
    }
}

#[test]
fn only_twenty_branches_are_kept_including_the_first_and_the_newest_scripted_one() {
    let mut session = start(lesson());
    session.apply(knob("all")).unwrap();
    for linger in 0..30 {
        session
            .apply(setting(producer(), "linger.ms", &linger.to_string()))
            .unwrap();
    }
    let ids: Vec<u32> = session.branches().iter().map(|branch| branch.id).collect();
    assert_eq!(ids, [0, 1].into_iter().chain(14..32).collect::<Vec<_>>());
    assert_eq!(session.switch_to(2), Err(SessionError::UnknownBranch(2)));
}

#[test]
fn facts_are_judged_only_at_the_end_of_an_unmodified_run() {
    let mut session = Session::new(experiment::find("hello").unwrap().into(), None, &BTreeMap::new()).unwrap();
    let first_fact = |session: &Session| {
        let fact = session.checks().unwrap().facts.remove(0);
        (fact.value.is_some(), fact.holds)
    };
    while !work_events(&mut session, 1).ready {}
    assert_eq!(first_fact(&session), (false, None));
    finish(&mut session);
    assert_eq!(first_fact(&session), (true, Some(true)));
    apply(&mut session, setting(Target::Brokers, "num.partitions", "2"));
    assert_eq!(first_fact(&session), (true, None));
}

#[test]
fn a_topic_that_is_created_during_the_run_is_shown() {
    let mut session = start(experiment::find_lesson("replication-factor-too-high").unwrap());
    session.seek_event(u64::MAX).unwrap();
    let marks = session
        .sequence(None, 0..=i64::MAX, ShownTraffic::Foreground)
        .unwrap()
        .marks
        .into_iter();
    let mut led: Vec<_> = marks
        .filter(|mark| mark.kind == MarkKind::BecameLeader)
        .filter_map(|mark| mark.partition)
        .collect();
    led.sort();
    assert_eq!(led, ["wide-0", "wide-1", "wide-2", "wide-3", "wide-4", "wide-5"]);
}

#[test]
fn every_value_that_completion_offers_is_valid_for_its_key() {
    let mut session = Session::new(experiment::find("at-least-once").unwrap().into(), None, &BTreeMap::new()).unwrap();
    let info = session.lesson();
    let client = |role: ClientRole| {
        let client = info.clients.iter().find(|client| client.kind == role).unwrap();
        Target::Client { name: client.name.clone() }
    };
    for (kind, target, listed) in [
        (SettingKind::Producer, client(ClientRole::Producer), "acks"),
        (SettingKind::Consumer, client(ClientRole::Consumer), "isolation.level"),
        (SettingKind::Topic, Target::Topic { name: info.topics[0].name.clone() }, "cleanup.policy"),
        (SettingKind::Broker, Target::Brokers, "auto.create.topics.enable"),
    ] {
        let keys = setting_keys(kind);
        assert!(keys.iter().any(|key| key.key == listed && !key.values.is_empty()), "{listed}");
        for key in keys {
            for value in &key.values {
                session.switch_to(0).unwrap();
                let error = session
                    .apply(setting(target.clone(), &key.key, value))
                    .err()
                    .map(|error| error.to_string());
                assert!(!error.as_ref().is_some_and(|error| error.contains("Invalid value")), "{error:?}");
            }
        }
    }
}
