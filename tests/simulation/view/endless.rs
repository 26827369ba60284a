//! Live runs: the horizon, rewinding, totals of records that are only counted, and the memory limits.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use steplog::internals::session::{FrameFaultKind, Progress, Session, UserAction};
use steplog::internals::view::{ListItem, OpenedGap, RecordStatus, Scene, SceneOptions, ShownTraffic, WhyKind};
use steplog::native::experiment;

use super::session::finish;
use super::why_of;

const SECOND: i64 = 1_000_000;

fn live(mut session: Session) -> Session {
    run_to(&mut session, 0);
    session
}

fn preset(name: &str) -> Session {
    live(Session::new(experiment::find_lesson(name).unwrap(), None, &BTreeMap::new()).unwrap())
}

/// One broker, a topic `t` with this configuration, and a producer `p` with this program.
fn single(config: &str, program: &str) -> Session {
    let text = format!(
        r#"
        title = {{ en = "t", zh = "t" }}
        about = {{ en = "a", zh = "a" }}
        cluster.node = [{{ id = 1, roles = ["broker", "controller"] }}]
        cluster.config = {{ "offsets.topic.num.partitions" = 1, "log.cleaner.backoff.ms" = 500 }}
        topic = [{{ name = "t", assignment = [[1]], config = {{ {config} }} }}]
        client = [{{ name = "p", kind = "producer", config = {{ "linger.ms" = 20 }}, program = "{program}" }}]
        "#
    );
    live(Session::new(experiment::read_lesson("t", "t.toml", &text).unwrap(), None, &BTreeMap::new()).unwrap())
}

fn run_to(session: &mut Session, us: i64) -> Progress {
    session.run_until(us);
    let progress = finish(session);
    session.seek(us).unwrap();
    progress
}

fn run_for(session: &mut Session, us: i64) {
    let end = session.position().unwrap().us + us;
    run_to(session, end);
}

fn act(session: &mut Session, action: Value) {
    session.apply(serde_json::from_value(action).unwrap()).unwrap();
    run_for(session, 0);
}

fn stream(session: &mut Session, client: &str, topic: &str, per_second: u32) {
    act(session, json!({ "kind": "stream", "client": client, "topic": topic, "perSecond": per_second, "keys": 7 }));
}

fn node(session: &mut Session, node: i32, command: &str) {
    act(session, json!({ "kind": "node", "node": node, "command": command }));
}

fn scene(session: &Session) -> Scene {
    session.scene(&SceneOptions::new(12, 6)).unwrap()
}

/// A new session that replays the link of another, and runs to its position.
fn replayed(name: &str, session: &Session) -> Session {
    let mut opened = preset(name);
    opened.open_link(&session.link_actions()).unwrap();
    assert_eq!(run_to(&mut opened, session.position().unwrap().us).unapplied, [""; 0]);
    opened
}

#[test]
fn a_live_run_is_computed_to_its_horizon_and_outlasts_its_programs() {
    let mut session = preset("hello");
    for us in [1_234, 20 * SECOND + 1, 700 * SECOND] {
        let progress = run_to(&mut session, us);
        assert_eq!((progress.done, progress.computed_us, session.timeline().unwrap().end_us), (true, us, us));
        session.seek(i64::MAX).unwrap();
        let position = session.position().unwrap();
        assert_eq!((position.us, position.at_end), (us, false));
    }
    let mut at_once = preset("hello");
    run_to(&mut at_once, 700 * SECOND);
    assert_eq!(at_once.hash(), session.hash());
}

#[test]
fn a_lesson_that_becomes_live_discards_its_future_with_the_first_action() {
    let lesson = experiment::find_lesson("at-least-once").unwrap();
    let mut session = Session::new(lesson, None, &BTreeMap::new()).unwrap();
    let end = finish(&mut session).computed_us;
    run_to(&mut session, end / 2);
    assert_eq!(session.timeline().unwrap().end_us, end);
    act(&mut session, json!({ "kind": "add-broker" }));
    assert_eq!(session.timeline().unwrap().end_us, end / 2);
    run_to(&mut session, 3 * end);
    act(&mut session, json!({ "kind": "add-broker" }));
    run_for(&mut session, SECOND);

    // Nothing tells this session that it is live, except the link.
    let mut opened = Session::new(experiment::find_lesson("at-least-once").unwrap(), None, &BTreeMap::new()).unwrap();
    opened.open_link(&session.link_actions()).unwrap();
    assert_eq!(finish(&mut opened).computed_us, 3 * end);
    run_to(&mut opened, 3 * end + SECOND);
    assert_eq!((opened.hash(), scene(&opened)), (session.hash(), scene(&session)));
}

#[test]
fn a_scene_has_only_what_exists_at_its_position() {
    let mut session = preset("playground");
    run_to(&mut session, SECOND);
    act(&mut session, json!({ "kind": "add-broker" }));
    act(&mut session, json!({ "kind": "add-producer", "name": "late", "config": {} }));
    for _ in 0..2 {
        act(&mut session, json!({ "kind": "send", "client": "late", "topic": "auto", "value": "same" }));
    }
    run_for(&mut session, 3 * SECOND);
    let sizes = |scene: &Scene| (scene.nodes.len(), scene.partitions.len(), scene.clients.len());
    let after = scene(&session);
    assert_eq!((sizes(&after), after.totals.in_log, after.totals.duplicates), ((4, 3, 4), 6, 0));
    let lanes = session.timeline().unwrap().lanes;
    let added: Vec<_> = lanes
        .iter()
        .filter(|lane| lane.added_us > 0)
        .map(|lane| (&*lane.name, lane.added_us))
        .collect();
    assert_eq!(added, [("4", SECOND), ("late", SECOND)]);
    session.seek(SECOND - 1).unwrap();
    assert_eq!(sizes(&scene(&session)), (3, 2, 3));
}

#[test]
fn rewinding_and_acting_in_the_past_give_what_a_run_from_the_start_gives() {
    let mut session = preset("playground");
    stream(&mut session, "Producer", "orders", 100);
    let mut scenes = Vec::new();
    for step in 1..=20 {
        run_to(&mut session, step * 700_001);
        scenes.push((session.position().unwrap().us, scene(&session)));
        run_for(&mut session, 1);
        match step {
            4 => act(&mut session, json!({ "kind": "client", "name": "c1", "command": "crash" })),
            6 => act(&mut session, json!({ "kind": "client", "name": "c1", "command": "restart" })),
            15 => node(&mut session, 2, "shut-down"),
            _ => {}
        }
    }
    assert!(matches!(scenes[19].1.clients[0].acknowledged.items[0], ListItem::Gap { gap: 1_000.., .. }));
    for (us, before) in scenes.iter().rev().step_by(3).chain(&scenes[9..13]) {
        session.seek(*us).unwrap();
        assert_eq!(scene(&session), *before, "at {us}");
    }

    session.seek(9 * SECOND + 17).unwrap();
    node(&mut session, 1, "kill");
    run_for(&mut session, SECOND);
    let frames = session
        .sequence(None, 0..=i64::MAX, ShownTraffic::All)
        .unwrap()
        .frames;
    let frame = frames
        .into_iter()
        .rfind(|frame| frame.api == "Produce")
        .unwrap()
        .name
        .unwrap();
    session
        .apply(UserAction::FrameFault { frame, fault: FrameFaultKind::CutBefore, span_us: 0 })
        .unwrap();
    run_to(&mut session, 12 * SECOND);
    let opened = replayed("playground", &session);
    assert_eq!((opened.hash(), scene(&opened)), (session.hash(), scene(&session)));
    assert!(
        opened.sequence(None, 0..=i64::MAX, ShownTraffic::All)
            == session.sequence(None, 0..=i64::MAX, ShownTraffic::All)
    );
    assert_eq!(
        (opened.timeline(), opened.series(0, 12 * SECOND, 25)),
        (session.timeline(), session.series(0, 12 * SECOND, 25))
    );
}

#[test]
fn a_long_run_discards_old_events_and_keeps_its_totals() {
    let mut session = preset("playground-large");
    let mut us = 0;
    let mut advance = |session: &mut Session| {
        us += 5 * SECOND;
        run_to(session, us);
        (
            session.timeline().unwrap().rewind_from_us,
            session
                .sequence(None, 0..=i64::MAX, ShownTraffic::All)
                .unwrap()
                .frames
                .len(),
        )
    };
    let full = std::iter::repeat_with(|| advance(&mut session))
        .find(|(from, _)| *from > 0)
        .unwrap();
    let middle = session.position().unwrap().us;
    let scene_in_middle = scene(&session);
    let later = advance(&mut session);
    assert!(later.0 > full.0 && later.1 < full.1 * 11 / 10, "{full:?} {later:?}");

    let now = scene(&session);
    let totals = now.totals;
    let seconds = (us / SECOND) as usize;
    let in_leaders = now
        .partitions
        .iter()
        .flat_map(|of| of.replicas.iter().filter(|log| Some(log.node) == of.leader));
    assert_eq!(totals.in_log as i64, in_leaders.map(|log| log.log_end).sum::<i64>());
    for count in [totals.sent, totals.acknowledged, totals.in_log, totals.received, totals.processed] {
        assert!((100 * seconds - 60..=100 * seconds + 1).contains(&count), "{totals:?}");
    }
    assert_eq!((totals.lost, totals.duplicates, totals.repeated, totals.skipped), (0, 0, 0, 0));
    assert_eq!(session.checks().unwrap().violations, []);
    let ListItem::Record { record } = now.clients[0].acknowledged.items.last().unwrap() else { panic!() };
    assert!(!why_of(&session, record.record.unwrap()).is_empty() && why_of(&session, 0).is_empty());

    let series = session.series(0, us, 6).unwrap();
    assert_eq!((series.us.len(), series.lag[0].group.as_str()), (6, "analytics"));
    assert!(
        series.produced[2..]
            .iter()
            .chain(&series.consumed[2..])
            .all(|rate| (90.0..110.0).contains(rate)),
        "{series:?}"
    );

    session.seek(middle).unwrap();
    assert_eq!(scene(&session), scene_in_middle);
    session.seek(0).unwrap();
    assert_eq!(session.position().unwrap().us, later.0);
    node(&mut session, 5, "kill");
    run_for(&mut session, SECOND);
    assert!(scene(&session).totals.sent < totals.sent);
}

#[test]
fn records_that_are_only_counted_can_still_be_lost() {
    let mut session = single("", "flush");
    stream(&mut session, "p", "t", 500);
    run_for(&mut session, 8 * SECOND);
    stream(&mut session, "p", "t", 0);
    run_for(&mut session, SECOND);
    let before = scene(&session);
    assert_eq!((before.totals.acknowledged, before.totals.lost), (before.totals.in_log, 0));

    // An old gap can be opened.
    let mut options = SceneOptions::new(12, 6);
    options.around = Some(OpenedGap::new(0, 100));
    let opened = session.scene(&options).unwrap();
    let mut cells = opened.partitions[0].replicas[0].cells.iter().flatten();
    assert_eq!((cells.next().unwrap().value.as_deref(), opened.totals), (Some("a100"), before.totals));

    // Kafka does not flush, so the only replica loses everything.
    node(&mut session, 1, "cut-power");
    run_for(&mut session, SECOND);
    node(&mut session, 1, "start");
    run_for(&mut session, 15 * SECOND);
    let totals = scene(&session).totals;
    assert!(totals.acknowledged >= 4_000);
    assert_eq!((totals.in_log, totals.lost, totals.lost_with_acks_all), (0, totals.acknowledged, totals.acknowledged));
}

#[test]
fn a_run_whose_logs_outgrow_the_page_stops_with_a_message() {
    let mut session = single("", r"repeat forever every 10 ms:\n  await send(t, v{i} of 300000 bytes)");
    let progress = run_to(&mut session, 3_600 * SECOND);
    assert!(progress.done && progress.computed_us < 60 * SECOND, "{progress:?}");
    assert!(progress.stopped.unwrap().to_string().contains("logs exceed 96 MB"));
    assert!(scene(&session).totals.in_log < 400);
}

#[test]
fn the_records_and_groups_of_console_tools_are_shown() {
    let mut session = preset("playground-single");
    for (terminal, line) in [
        (0, "kafka-topics.sh --bootstrap-server localhost:9092 --create --topic news"),
        (1, "kafka-console-consumer.sh --bootstrap-server localhost:9092 --topic news --group readers"),
        (0, "kafka-console-producer.sh --bootstrap-server localhost:9092 --topic news"),
        (0, "same"),
        (0, "same"),
    ] {
        act(&mut session, json!({ "kind": "console", "terminal": terminal, "line": line }));
        run_for(&mut session, 6 * SECOND);
    }
    let Scene { totals, groups, partitions, .. } = scene(&session);
    assert_eq!((totals.sent, totals.acknowledged, totals.in_log, totals.duplicates), (2, 2, 2, 0));
    assert_eq!(groups[0].id, "readers");
    let cell = partitions[0].replicas[0].cells[1].clone().unwrap();
    assert_eq!((cell.record, cell.value.as_deref()), (Some(1), Some("same")));
    let why: Vec<WhyKind> = why_of(&session, 1).iter().map(|step| step.kind).collect();
    assert!(why[0] == WhyKind::Ok && why.contains(&WhyKind::Appended), "{why:?}");
    let frames = session
        .sequence(None, 0..=i64::MAX, ShownTraffic::Foreground)
        .unwrap()
        .frames;
    assert!(frames.iter().any(|frame| frame.api == "CreateTopics") && session.timeline().unwrap().outages.is_empty());
    let series = session.series(0, 30 * SECOND, 2).unwrap();
    assert_eq!((series.produced[1], series.consumed[1]), (2.0 / 30.0, 2.0 / 30.0));

    // A topic that is deleted loses nothing, and starts empty if it is created again.
    act(&mut session, json!({ "kind": "signal", "terminal": 0, "signal": "interrupt" }));
    act(&mut session, json!({ "kind": "signal", "terminal": 1, "signal": "interrupt" }));
    for (flag, partitions) in [("--delete", 0), ("--create", 1)] {
        run_for(&mut session, 2 * SECOND);
        let line = format!("kafka-topics.sh --bootstrap-server localhost:9092 {flag} --topic news");
        act(&mut session, json!({ "kind": "console", "terminal": 0, "line": line }));
        run_for(&mut session, 2 * SECOND);
        let scene = scene(&session);
        assert_eq!((scene.partitions.len(), scene.totals.in_log, scene.totals.lost), (partitions, 0, 0));
    }
    assert_eq!(session.checks().unwrap().violations, []);
}

#[test]
fn compacted_offsets_are_marked_and_not_lost() {
    let mut session = single(r#""cleanup.policy" = "compact", "segment.ms" = 1000"#, "flush");
    for (per_second, columns) in [(10, 100), (500, 12)] {
        stream(&mut session, "p", "t", per_second);
        run_for(&mut session, 6 * SECOND);
        stream(&mut session, "p", "t", 0);
        run_for(&mut session, 2 * SECOND);
        let totals = session.scene(&SceneOptions::new(columns, 6)).unwrap().totals;
        let mut options = SceneOptions::new(10_000, 6);
        options.around = Some(OpenedGap::new(0, 0));
        let all = session
            .scene(&options)
            .unwrap()
            .partitions
            .remove(0)
            .replicas
            .remove(0);
        let (removed, kept): (Vec<_>, Vec<_>) = all
            .cells
            .into_iter()
            .map(Option::unwrap)
            .partition(|cell| cell.mark == Some(RecordStatus::Compacted));
        assert!(removed.len() > kept.len() && removed.iter().all(|cell| cell.value.is_none()));
        assert!(kept.iter().all(|cell| cell.value.is_some()));
        assert_eq!((totals.lost, totals.in_log, totals.acknowledged), (0, kept.len(), removed.len() + kept.len()));
    }
}
