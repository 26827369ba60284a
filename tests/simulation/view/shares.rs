//! Share groups in the view model. The lock of 30 s and the limit of five deliveries are Kafka's defaults.

use serde_json::json;
use steplog::internals::node::RecordState;
use steplog::internals::session::Session;
use steplog::internals::view::{FrameKind, MarkKind, Scene, ShownTraffic, WhyKind, WhyQuery, WhyReason};
use steplog::native::experiment;
use steplog::node::TopicPartition;

use super::session::start;
use super::{fields_of, final_scene, scenes_at_visible};

/// Slow holds `a` until its lock expires. Fast then releases `b` every time, and rejects `c`.
const LESSON: &str = r#"
title = "t"
cluster.config = { "offsets.topic.num.partitions" = 1, "share.coordinator.state.topic.num.partitions" = 1 }
topic = [{ name = "t" }]
step = [
  { when = "reached(holding)", text = "1", check = "acquired(g, t-0) == [0] and available(g, t-0) == [1, 2]" },
  { when = "archived(g, t-0) == [1, 2]", text = "2", check = "start_offset(g, t-0) == 0 and lag(g) == 1" },
  { when = "end", text = "3", check = "acknowledged(g, t-0) == [0] and delivery_count(g, t-0, 0) == 2" },
]

[[client]]
name = "Admin"
kind = "admin"
program = "alter_config(group g, share.auto.offset.reset=earliest)"

[[client]]
name = "Producer"
kind = "producer"
program = "wait for Admin\nsend(t, a)\nsend(t, b)\nsend(t, c)\nclose"

[[client]]
name = "Slow"
kind = "share-consumer"
config = { "group.id" = "g", "max.poll.records" = 1, "share.acquire.mode" = "record_limit" }
program = "wait for Producer\nsubscribe(t)\npoll until 1 records\nreach holding\nwait for Fast"

[[client]]
name = "Fast"
kind = "share-consumer"
config = { "group.id" = "g", "share.acknowledgement.mode" = "explicit" }
program = """
wait until reached(holding)
subscribe(t)
repeat until handled.count == 1:
  poll 500 ms
  for each record:
    if value == "a":
      handle
      acknowledge(accept)
    if value == "b":
      acknowledge(release)
    if value == "c":
      acknowledge(reject)
  commit_sync
close
"""
"#;

fn open() -> Session {
    start(experiment::read_lesson("shares", "shares.toml", LESSON).unwrap())
}

fn states(scene: &Scene) -> Vec<(RecordState, i16)> {
    let ranges = scene.partitions[0].shares[0].ranges.iter();
    ranges
        .flat_map(|range| (range.from..range.to).map(|_| (range.state, range.delivery_count)))
        .collect()
}

#[test]
fn each_record_has_its_state_its_holder_and_its_delivery_count() {
    use RecordState::{Acknowledged, Acquired, Archived, Available};
    let mut session = open();
    assert_eq!(session.timeline().unwrap().problems, []);
    let first = scenes_at_visible(&mut session, MarkKind::Acquired).remove(0);
    assert_eq!(states(&first), [(Acquired, 1), (Available, 0), (Available, 0)]);
    let acquired = session
        .diagram()
        .unwrap()
        .marks
        .iter()
        .find(|mark| mark.what.kind() == MarkKind::Acquired)
        .unwrap()
        .at;
    let lock = first.partitions[0].shares[0].ranges[0].lock.as_ref().unwrap();
    assert_eq!((&*lock.holder, lock.until_us - acquired), ("Slow", 30_000_000));

    let end = final_scene(&mut session);
    assert_eq!(states(&end), [(Acknowledged, 2), (Archived, 5), (Archived, 1)]);
    assert_eq!((end.partitions[0].shares[0].start_offset, end.totals.lag, end.totals.skipped), (3, Some(0), 0));
    let deliveries = |kind| fields_of(&session, kind, &["/member", "/range"]);
    let record = |offset| json!({ "partition": "t-0", "first": offset, "last": offset });
    assert_eq!(deliveries(MarkKind::LockExpired), json!([["Slow", record(0)]]));
    assert_eq!(deliveries(MarkKind::Archived), json!([["Fast", record(1)]]));
}

#[test]
fn why_names_the_expired_lock_the_delivery_limit_and_the_rejection() {
    let mut session = open();
    session.seek(i64::MAX).unwrap();
    let causes = [0, 1, 2].map(|offset| {
        let query = WhyQuery {
            partition: Some(TopicPartition { topic: "t".into(), partition: 0 }),
            offset: Some(offset),
            ..Default::default()
        };
        let cause = session.why(&query).unwrap().cause.unwrap();
        (cause.fault.kind, cause.reason)
    });
    assert_eq!(
        causes,
        [
            (WhyKind::LockExpired, WhyReason::LockExpired),
            (WhyKind::Released, WhyReason::DeliveryLimit { deliveries: 5 }),
            (WhyKind::Rejected, WhyReason::Rejected)
        ]
    );
}

#[test]
fn the_storyboard_waits_for_the_lock_and_shows_the_record_and_its_acknowledgement() {
    let shots = open().shots(2).unwrap();
    let wait = shots.iter().find_map(|shot| shot.wait.as_ref()).unwrap();
    assert_eq!((&*wait.subject, wait.setting), ("Slow", Some(("share.record.lock.duration.ms", 30_000))));
    let messages = shots.iter().flat_map(|shot| shot.rounds.iter().flatten());
    let with_records =
        messages.filter_map(|of| Some((of.api, of.acknowledgement.as_deref(), of.records.first()?.value.as_deref()?)));
    assert_eq!(
        with_records.collect::<Vec<_>>(),
        [("ShareFetch", None, "a"), ("ShareAcknowledge", Some("ACCEPT"), "a")]
    );
}

#[test]
fn the_sequence_folds_empty_fetches_and_idle_heartbeats() {
    let mut session = open();
    session.seek(i64::MAX).unwrap();
    let responses = |api: &str, traffic| {
        let frames = session
            .sequence(None, 0..=i64::MAX, traffic)
            .unwrap()
            .frames
            .into_iter();
        frames
            .filter(|frame| frame.api == api && frame.kind == FrameKind::Response)
            .map(|frame| frame.records.concat())
            .collect::<Vec<_>>()
    };
    assert_eq!(responses("ShareFetch", ShownTraffic::Foreground), ["a", "bc", "b", "b", "b", "b", "a"]);
    assert!(responses("ShareFetch", ShownTraffic::All).len() > 40);
    assert!(
        responses("ShareGroupHeartbeat", ShownTraffic::All).len()
            >= responses("ShareGroupHeartbeat", ShownTraffic::Foreground).len() + 8
    );
}
