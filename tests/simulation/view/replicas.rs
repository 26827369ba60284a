//! Replication in a session: replica logs, elections, ISR changes and invariant violations.

use steplog::internals::session::ViolationKind::AcknowledgedLost;
use steplog::internals::session::{LaneKind, Session};
use steplog::internals::view::{RecordStatus, ReplicaView, Scene, WhyKind};
use steplog::native::experiment;

use super::session::{apply, finish};
use super::{acknowledged, at_end, cells, fact, open, open_experiment, reconfigure, scene, why_of};

/// Of the first partition.
fn replica(scene: &Scene, node: i32) -> &ReplicaView {
    scene.partitions[0]
        .replicas
        .iter()
        .find(|replica| replica.node == node)
        .unwrap()
}

#[test]
fn an_acks_1_record_is_lost_when_a_replica_without_it_is_elected() {
    let session = at_end("acks-1-loss");
    let lost = fact(&session, "lost");
    assert!(lost > 0);
    let violations = session.checks().unwrap().violations;
    let [violation] = &violations[..] else { panic!("{violations:?}") };
    let AcknowledgedLost { offset: lost_offset, records } = violation.what else { panic!("{violation:?}") };
    assert_eq!(records, lost);

    let records = &session.diagram().unwrap().records;
    let record = records
        .iter()
        .position(|record| record.ok.is_some_and(|ok| ok.offset == lost_offset))
        .unwrap();
    assert!(acknowledged(&scene(&session), "AcksLab", Some(RecordStatus::Lost)).contains(&record));
    let why: Vec<WhyKind> = why_of(&session, record).iter().map(|step| step.kind).collect();
    assert!(why.starts_with(&[WhyKind::Truncated, WhyKind::NewLeader]), "{why:?}");
    assert!(why.contains(&WhyKind::Killed) && why.contains(&WhyKind::SendCalled), "{why:?}");

    // Until that event, the record is in the log of the leader that acknowledged it.
    assert!(records[record].append_in_log(violation.event).is_some());
    assert_eq!(records[record].append_in_log(violation.event + 1), None);
}

#[test]
fn the_old_leader_has_another_epoch_at_the_lost_offset_until_it_truncates() {
    let mut session = at_end("acks-1-loss");
    let violation = session.checks().unwrap().violations.remove(0);
    let AcknowledgedLost { offset: lost_offset, .. } = violation.what else { panic!("{violation:?}") };
    // On node 1 and on the current leader.
    let epochs = |session: &Session| {
        let scene = scene(session);
        [1, scene.partitions[0].leader.unwrap()].map(|node| {
            let cell = cells(replica(&scene, node)).find(|cell| cell.offset == Some(lost_offset));
            cell.map(|cell| cell.batch.unwrap().leader_epoch)
        })
    };
    let [old, new] = epochs(&session);
    assert_eq!(old, new, "in the end they agree again");
    session.seek_event(violation.event).unwrap();
    let [old, new] = epochs(&session);
    assert_eq!(old, Some(0));
    assert_ne!(new, Some(0));
}

#[test]
fn elections_and_isr_changes_are_listed_once_and_in_order() {
    let session = open("acks-1-loss");
    let decisions = &session.diagram().unwrap().decisions;
    assert_eq!((decisions[0].leader, &decisions[0].in_sync_replicas[..]), (1, &[1, 2, 3][..]));
    assert!(decisions[0].at_us < 0, "the first election is during the warm-up");
    assert!(
        decisions
            .windows(2)
            .all(|two| two[0].at_us <= two[1].at_us && two[0].event < two[1].event)
    );
    assert!(
        decisions
            .iter()
            .any(|decision| decision.leader != 1 && !decision.in_sync_replicas.contains(&1))
    );
    let mut last = decisions.last().unwrap().in_sync_replicas.clone();
    last.sort_unstable();
    assert_eq!(last, [1, 2, 3]);
}

#[test]
fn switching_to_acks_all_before_the_crash_violates_no_invariant() {
    let mut session = open("acks-1-loss");
    apply(&mut session, reconfigure("AcksLab", "acks", "all"));
    assert_eq!(session.checks().unwrap().violations, []);
    session.switch_to(0).unwrap();
    finish(&mut session);
    assert_eq!(session.checks().unwrap().violations.len(), 1);
}

#[test]
fn a_controller_that_is_not_in_focus_is_not_drawn() {
    let experiment = experiment::find("acks-1-loss").unwrap();
    assert!(experiment.cluster.nodes.iter().any(|node| node.id == 100) && !experiment.focus.nodes.contains(&100));
    let lanes = open_experiment(experiment).timeline().unwrap().lanes;
    let servers = lanes.iter().filter(|lane| lane.kind != LaneKind::Client);
    assert_eq!(servers.map(|lane| lane.name.as_str()).collect::<Vec<_>>(), ["1", "2", "3"]);
}

/// The chapter's example: two records, of which follower 3 fetches one, then a third. A follower gets a new high
/// watermark one fetch response after the fetch that raised it (`Partition.fetchRecords` reads first).
#[test]
fn a_reader_can_step_through_the_chapters_high_watermark() {
    let mut session = at_end("high-watermark");
    let last = session.position().unwrap().event;
    session.seek(0).unwrap();
    let mut seen = Vec::new();
    for event in session.position().unwrap().event..last {
        session.seek_event(event).unwrap();
        let scene = scene(&session);
        let ends = [1, 2, 3]
            .map(|node| replica(&scene, node))
            .map(|log| (log.log_end, log.high_watermark));
        if seen.last() != Some(&ends) {
            seen.push(ends);
        }
    }
    let chapter = [
        [(2, 0), (2, 0), (0, 0)],
        [(2, 0), (2, 0), (1, 0)],
        [(3, 1), (3, 0), (2, 0)],
        [(3, 2), (3, 0), (3, 1)],
        [(3, 3), (3, 3), (3, 3)],
    ];
    let mut steps = seen.iter();
    for state in chapter {
        assert!(steps.any(|ends| *ends == state), "{state:?} is missing or out of order in {seen:?}");
    }
}
