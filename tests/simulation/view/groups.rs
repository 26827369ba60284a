//! Consumer groups and processed records in the view model. The figures are the facts recorded from Apache Kafka.

use serde_json::json;
use steplog::internals::view::{FrameKind, MarkKind, RecordStatus, ShownTraffic};
use steplog::native::experiment;
use steplog::node::GroupState;
use steplog::wire::ApiKey;

use super::session::apply;
use super::{
    client, fields_of, final_scene, offsets, open, open_experiment, reconfigure, records, scene, scenes_at_visible,
};

#[test]
fn at_most_once_has_committed_five_and_processed_three_when_it_crashes() {
    let mut session = open("at-most-once");
    assert_eq!(scene(&session).groups, []);
    let crashed = scenes_at_visible(&mut session, MarkKind::Killed).remove(0);
    let [group] = &crashed.groups[..] else { panic!("{:?}", crashed.groups) };
    assert_eq!((group.id.as_str(), group.protocol, group.state), ("shipping", "classic", GroupState::Stable));
    assert_eq!((group.coordinator.node, group.generation, group.assignor.as_deref()), (1, 1, Some("range")));
    let ([member], [offset]) = (&group.members[..], &group.offsets[..]) else { panic!("{group:?}") };
    assert_eq!((member.client_id.as_str(), &member.assignment[0]), ("Consumer", &offset.partition));
    assert_eq!((offset.committed, offset.lag), (Some(5), Some(0)));
    let listed = records(client(&crashed, "Consumer").processed.as_ref().unwrap());
    let processed = listed.filter(|record| record.mark != Some(RecordStatus::Skipped));
    assert_eq!(processed.map(|record| record.offset.unwrap()).collect::<Vec<_>>(), [0, 1, 2]);
    assert_eq!(fields_of(&session, MarkKind::SessionTimedOut, &["/member"]), json!([["Consumer"]]));
    assert!(session.timeline().unwrap().outages[0].serving_us.is_some(), "the restart ends the consumer's outage");
}

#[test]
fn at_least_once_processes_two_records_again_after_the_restart() {
    let mut session = open("at-least-once");
    let end = final_scene(&mut session);
    let offset = &end.groups[0].offsets[0];
    assert_eq!((end.groups[0].state, offset.committed, offset.lag), (GroupState::Empty, Some(3), Some(2)));
    assert_eq!(offsets(records(client(&end, "Consumer").processed.as_ref().unwrap()), RecordStatus::Duplicate), [3, 4]);
}

#[test]
fn a_script_processes_a_whole_poll_in_one_mark_and_stays_at_its_crash() {
    let mut session = open("read-committed-still-repeats");
    let crashed = scenes_at_visible(&mut session, MarkKind::Killed).remove(0);
    let lines = session
        .lab()
        .unwrap()
        .experiment()
        .program_of("Consumer")
        .unwrap()
        .lines
        .clone();
    assert_eq!(lines[client(&crashed, "Consumer").line.unwrap() as usize], "crash");
    let processed = fields_of(&session, MarkKind::Processed, &["/range/partition", "/range/first", "/range/last"]);
    assert_eq!(processed, json!([["refunds-0", 0, 2], ["refunds-0", 0, 2]]));
    let scenes = scenes_at_visible(&mut session, MarkKind::Processed);
    assert_eq!(
        scenes
            .iter()
            .map(|scene| client(scene, "Consumer").restarts)
            .collect::<Vec<_>>(),
        [0, 1]
    );
}

#[test]
fn a_branch_keeps_what_was_processed_before_it_forked() {
    let mut session = open("read-committed-still-repeats");
    session
        .seek(session.timeline().unwrap().outages[0].down_us + 1_000_000)
        .unwrap();
    apply(&mut session, reconfigure("Consumer", "fetch.max.bytes", "99999"));
    let scenes = scenes_at_visible(&mut session, MarkKind::Processed);
    assert_eq!(scenes.iter().map(|scene| scene.totals.processed).collect::<Vec<_>>(), [3, 6]);
}

#[test]
fn a_rebalance_shows_target_assignments_and_only_the_heartbeats_that_matter() {
    let mut session = open("rebalance");
    let groups = scenes_at_visible(&mut session, MarkKind::MemberAssigned)
        .into_iter()
        .flat_map(|scene| scene.groups);
    let mut members = groups
        .filter(|group| group.protocol == "consumer")
        .flat_map(|group| group.members);
    assert!(members.any(|member| (member.assignment.len(), member.target_assignment.len()) == (4, 2)));
    session.seek(i64::MAX).unwrap();
    let mut heartbeats = session
        .sequence(None, i64::MIN..=i64::MAX, ShownTraffic::All)
        .unwrap()
        .frames;
    heartbeats.retain(|frame| frame.api == ApiKey::HEARTBEAT.name());
    for frame in heartbeats.iter().filter(|frame| frame.kind == FrameKind::Response) {
        let bytes = session.frame(frame.id).unwrap().bytes;
        assert_eq!(frame.background, bytes.ends_with(&[0, 0, 0]), "folded unless it has an error code");
    }
    assert!(heartbeats.iter().any(|frame| !frame.background));
    assert_eq!(session.timeline().unwrap().outages, [], "a restart after close is no crash");
}

/// "a" hashes to 97, so the group is stored in partition 1 of 3.
const FAILOVER: &str = r#"
seed = 1
places = ["page", "run", "real", "bootstrap"]
title = { en = "Failover", zh = "故障切换" }
about = { en = "The coordinator is killed.", zh = "协调器宕机。" }
focus = { nodes = [1, 2, 3], topics = ["t"], apis = ["Fetch"] }
opening = { at = "0 ms", question = { en = "Is the commit kept?", zh = "位移还在吗？" } }
topic = [{ name = "t", partitions = 1, replication_factor = 3 }]

[cluster]
config = { "offsets.topic.num.partitions" = 3, "offsets.topic.replication.factor" = 3 }
node = [
  { id = 1, roles = ["broker"] },
  { id = 2, roles = ["broker"] },
  { id = 3, roles = ["broker"] },
  { id = 100, roles = ["controller"] },
]

[[client]]
name = "Consumer"
kind = "consumer"
config = { "group.id" = "a", "enable.auto.commit" = false }
program = "assign(t-0, 0)\ncommit_sync(t-0, 0)\nclose"

[[client]]
name = "Operator"
kind = "admin"
program = "wait for Consumer\ng = group(a)\nwait 15 s"

[[fault]]
kind = "kill"
node = "g.coordinator"
at = "2 s"
"#;

#[test]
fn a_group_appears_once_and_keeps_its_offset_when_its_coordinator_is_killed() {
    let mut session = open_experiment(experiment::read("failover", "failover", FAILOVER).unwrap());
    let before = scenes_at_visible(&mut session, MarkKind::Killed).remove(0);
    let after = final_scene(&mut session);
    let ([old], [new]) = (&before.groups[..], &after.groups[..]) else { panic!("{before:?} {after:?}") };
    assert_eq!((old.coordinator.running, new.coordinator.running, new.coordinator.partition), (false, true, 1));
    assert_ne!(old.coordinator.node, new.coordinator.node);
    assert_eq!(new.offsets[0].committed, Some(0));
    assert_eq!(scenes_at_visible(&mut session, MarkKind::Appended), [], "appends to __consumer_offsets are not drawn");
}
