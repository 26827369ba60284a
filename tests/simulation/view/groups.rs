//! Consumer groups and processed records in the view model. The figures are the facts recorded from Apache Kafka.

use steplog::experiment::Setting;
use steplog::native::experiment;
use steplog::node::GroupState;
use steplog::view::{FrameKind, MarkKind, Viewer};
use steplog::wire::ApiKey;

use super::{final_state, open, states_at, texts};

#[test]
fn at_most_once_has_committed_five_and_processed_three_when_it_crashes() {
    let mut viewer = open("at-most-once");
    assert_eq!(viewer.state().groups, []);
    let state = states_at(&mut viewer, MarkKind::Killed).remove(0);
    let [group] = &state.groups[..] else { panic!("{state:?}") };
    assert_eq!((group.id.as_str(), group.protocol, group.state), ("shipping", "classic", GroupState::Stable));
    assert_eq!((group.coordinator.node, group.generation, group.assignor.as_deref()), (1, 1, Some("range")));
    let ([member], [offset]) = (&group.members[..], &group.offsets[..]) else { panic!("{group:?}") };
    assert_eq!((member.client_id.as_str(), &member.assignment[0]), ("Consumer", &offset.partition));
    assert_eq!((offset.committed, offset.lag), (Some(5), Some(0)));
    let consumer = state.applications.iter().find(|application| application.name == "Consumer").unwrap();
    assert_eq!(consumer.processed.iter().map(|record| record.offset).collect::<Vec<_>>(), [0, 1, 2]);
    assert_eq!(texts(&viewer, MarkKind::SessionTimedOut), ["Consumer"]);
    assert!(viewer.story().outages[0].serving.is_some(), "the restart ends the consumer's outage");
}

#[test]
fn at_least_once_processes_two_records_again_after_the_restart() {
    let mut viewer = open("at-least-once");
    let state = final_state(&mut viewer);
    let offset = &state.groups[0].offsets[0];
    assert_eq!((state.groups[0].state, offset.committed, offset.lag), (GroupState::Empty, Some(3), Some(2)));
    let processed = state.applications.iter().flat_map(|application| &application.processed);
    let repeated: Vec<_> =
        processed.filter(|record| record.repeated).map(|record| (record.offset, record.restarts)).collect();
    assert_eq!(repeated, [(3, 1), (4, 1)]);
    assert_eq!(texts(&viewer, MarkKind::Processed), ["payments-0 @0–4", "payments-0 @3–4"]);
}

#[test]
fn a_branch_keeps_what_was_processed_before_it_forked() {
    let mut viewer = open("at-least-once");
    viewer.seek(viewer.story().outages[0].dead + 1_000_000).unwrap();
    viewer.set(Setting { client: "Consumer".into(), key: "fetch.max.bytes".into(), value: "99999".into() }).unwrap();
    let states = states_at(&mut viewer, MarkKind::Processed);
    let counts = states.iter().map(|state| state.applications.iter().map(|program| program.processed.len()).sum());
    assert_eq!(counts.collect::<Vec<usize>>(), [5, 7]);
}

#[test]
fn a_rebalance_shows_target_assignments_and_only_the_heartbeats_that_matter() {
    let mut viewer = open("rebalance");
    let groups = states_at(&mut viewer, MarkKind::MemberAssigned).into_iter().flat_map(|state| state.groups);
    let mut members = groups.filter(|group| group.protocol == "consumer").flat_map(|group| group.members);
    assert!(members.any(|member| (member.assignment.len(), member.target_assignment.len()) == (4, 2)));
    for (index, frame) in viewer.story().frames.iter().enumerate() {
        if (ApiKey(frame.api_key), frame.kind) == (ApiKey::HEARTBEAT, FrameKind::Response) {
            let bytes = viewer.frame(index).unwrap().bytes;
            assert_eq!(frame.background, bytes.ends_with(&[0, 0, 0]), "folded unless it has an error code");
        }
    }
    assert!(viewer.story().frames.iter().any(|frame| ApiKey(frame.api_key) == ApiKey::HEARTBEAT && !frame.background));
    assert_eq!(viewer.story().outages, [], "a restart after close is no crash");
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
    let mut viewer = Viewer::open(experiment::read("failover", "failover", FAILOVER).unwrap(), None).unwrap();
    let (before, after) = (states_at(&mut viewer, MarkKind::Killed).remove(0), final_state(&mut viewer));
    let ([old], [new]) = (&before.groups[..], &after.groups[..]) else { panic!("{before:?} {after:?}") };
    assert_eq!((old.coordinator.running, new.coordinator.running, new.coordinator.partition), (false, true, 1));
    assert_ne!(old.coordinator.node, new.coordinator.node);
    assert_eq!(new.offsets[0].committed, Some(0));
    assert_eq!(states_at(&mut viewer, MarkKind::Appended), [], "appends to __consumer_offsets are not drawn");
}
