//! Replication in the viewer: replica logs, elections, ISR changes and invariant violations.

use steplog::experiment::expression::Value;
use steplog::native::experiment;
use steplog::sim::Breach;
use steplog::view::{RecordState, Viewer, WhyKind};

fn at_end(name: &str) -> Viewer {
    let mut viewer = Viewer::open(experiment::find(name).unwrap(), None).unwrap();
    viewer.seek(viewer.story().end).unwrap();
    viewer
}

#[test]
fn an_acks_1_record_is_lost_when_a_replica_without_it_is_elected() {
    let mut viewer = at_end("acks-1-loss");
    let fact = viewer.report().facts.into_iter().find(|fact| fact.name == "lost").unwrap();
    let Some(Value::Int(lost)) = fact.value else { panic!("{fact:?}") };
    assert!(lost > 0);
    let violations = viewer.story().broken.clone();
    let [violation] = &violations[..] else { panic!("{violations:?}") };
    let Breach::AcknowledgedLost { offset, records, .. } = violation.how else { panic!("{violation:?}") };
    assert_eq!(i64::from(records), lost);

    let record = viewer.records().find(|(_, record)| record.ok.is_some_and(|(_, acked)| acked == offset)).unwrap().0;
    let state = |viewer: &Viewer| viewer.story().records[record].state(viewer.ordinal());
    assert_eq!(state(&viewer), Some(RecordState::Lost));
    let why: Vec<WhyKind> = viewer.why(record).iter().map(|link| link.kind).collect();
    assert!(why.starts_with(&[WhyKind::Truncated, WhyKind::NewLeader]), "{why:?}");
    assert!(why.contains(&WhyKind::Killed) && why.contains(&WhyKind::SendCalled), "{why:?}");

    // Until that event, the record is in the log of the leader that acknowledged it.
    viewer.seek_event(violation.event.ordinal - 1).unwrap();
    assert_eq!(state(&viewer), Some(RecordState::OkInLog));
    viewer.seek_event(violation.event.ordinal).unwrap();
    assert_eq!(state(&viewer), Some(RecordState::Lost));
}

#[test]
fn the_old_leader_has_another_epoch_at_the_lost_offset_until_it_truncates() {
    let mut viewer = at_end("acks-1-loss");
    let violation = viewer.story().broken[0].clone();
    let Breach::AcknowledgedLost { offset, .. } = violation.how else { panic!("{violation:?}") };
    let epoch_at = |viewer: &Viewer, node: i32| {
        let (ends, _) = viewer.replica(0, node).unwrap();
        let entry = ends.epochs.iter().rfind(|entry| entry.start_offset <= offset && offset < ends.log_end_offset);
        entry.map(|entry| entry.epoch)
    };
    let leader = viewer.decided(0).unwrap().leader;
    assert_eq!(epoch_at(&viewer, 1), epoch_at(&viewer, leader), "in the end they agree again");
    viewer.seek_event(violation.event.ordinal).unwrap();
    assert_eq!(epoch_at(&viewer, 1), Some(0));
    assert_ne!(epoch_at(&viewer, viewer.decided(0).unwrap().leader), Some(0));
}

#[test]
fn elections_and_isr_changes_are_listed_once_and_in_order() {
    let viewer = at_end("acks-1-loss");
    let decisions = &viewer.story().decisions;
    assert_eq!((decisions[0].leader, &decisions[0].in_sync_replicas[..]), (1, &[1, 2, 3][..]));
    assert!(decisions[0].at < 0, "the first election is during the warm-up");
    assert!(decisions.windows(2).all(|two| two[0].at <= two[1].at && two[0].event < two[1].event));
    assert!(decisions.iter().any(|decision| decision.leader != 1 && !decision.in_sync_replicas.contains(&1)));
    let mut last = decisions.last().unwrap().in_sync_replicas.clone();
    last.sort_unstable();
    assert_eq!(last, [1, 2, 3]);
}

#[test]
fn switching_to_acks_all_before_the_crash_violates_no_invariant() {
    let mut viewer = Viewer::open(experiment::find("acks-1-loss").unwrap(), None).unwrap();
    let (client, key, value) = ("AcksLab".to_owned(), "acks".to_owned(), "all".to_owned());
    viewer.set(steplog::experiment::Setting { client, key, value }).unwrap();
    assert_eq!(viewer.story().broken, []);
    viewer.switch(0).unwrap();
    assert_eq!(viewer.story().broken.len(), 1);
}

#[test]
fn a_controller_that_is_not_in_focus_is_not_drawn() {
    let experiment = experiment::find("acks-1-loss").unwrap();
    assert!(experiment.cluster.nodes.iter().any(|node| node.id == 100) && !experiment.focus.nodes.contains(&100));
    let viewer = Viewer::open(experiment, None).unwrap();
    let servers = viewer.story().lanes.iter().filter(|lane| lane.client.is_none());
    assert_eq!(servers.map(|lane| lane.name.as_str()).collect::<Vec<_>>(), ["1", "2", "3"]);
}

/// The chapter's example: two records, of which follower 3 fetches one, then a third. A follower gets a new high
/// watermark one fetch response after the fetch that raised it (`Partition.fetchRecords` reads first).
#[test]
fn a_reader_can_step_through_the_chapters_high_watermark() {
    let mut viewer = at_end("high-watermark");
    let end = viewer.ordinal();
    viewer.seek(0).unwrap();
    let mut seen = Vec::new();
    while viewer.ordinal() < end {
        let ends = [1, 2, 3].map(|node| {
            let (ends, _) = viewer.replica(0, node).unwrap();
            (ends.log_end_offset, ends.high_watermark)
        });
        if seen.last() != Some(&ends) {
            seen.push(ends);
        }
        viewer.seek_event(viewer.ordinal()).unwrap();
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
