//! Seeking in a session: keyframes, replay, and the history before a branch's action.

use steplog::experiment::Lab;
use steplog::internals::session::Session;
use steplog::internals::sim::Replayable;
use steplog::internals::view::{ShownTraffic, StepDirection, StepKind, StepRequest};
use steplog::native::experiment;
use steplog::sim::NoTrace;

use super::session::apply;
use super::{open, reconfigure, scene};

/// The last event, the state hash, and the number of records in the log.
fn state_at(session: &mut Session, us: i64) -> (u64, u64, usize) {
    session.seek(us).unwrap();
    let position = session.position().unwrap();
    assert_eq!(position.us, us);
    (position.event, session.lab().unwrap().state_hash(), scene(session).totals.in_log)
}

#[test]
fn seeking_there_and_back_shows_the_same_state() {
    let mut session = open("acks-0");
    let near = state_at(&mut session, 500_000);
    let far = state_at(&mut session, 2_500_000);
    assert!(far.2 > near.2);
    for detour in [499_999, 0, 5_000_000] {
        state_at(&mut session, detour);
        assert_eq!(state_at(&mut session, 2_500_000), far);
        state_at(&mut session, detour);
        assert_eq!(state_at(&mut session, 500_000), near);
    }
}

#[test]
fn a_seek_gives_the_state_of_a_run_without_keyframes() {
    let mut lab = Lab::new(experiment::find("acks-0").unwrap().into(), None).unwrap();
    lab.warm_up(&mut NoTrace).unwrap();
    let mut states = Vec::new();
    while lab.step(&mut NoTrace) {
        states.push((lab.next_ordinal() - 1, lab.state_hash()));
    }
    assert!(states.len() > 1_000, "the run has several keyframes");
    let mut session = open("acks-0");
    for (event, hash) in states.iter().rev().step_by(37).chain(&states[..600]) {
        session.seek_event(*event).unwrap();
        assert_eq!(session.lab().unwrap().state_hash(), *hash, "after event {event}");
    }
}

#[test]
fn a_step_goes_to_the_next_event_or_the_next_line() {
    let mut session = open("acks-0");
    session.seek(1_000_001).unwrap();
    let start = session.position().unwrap().event;
    let forward = |kind| StepRequest { kind, direction: StepDirection::Forward, traffic: ShownTraffic::All };
    session.step(forward(StepKind::Event)).unwrap();
    assert_eq!(session.position().unwrap().event, start + 1);
    session.step(forward(StepKind::Line)).unwrap();
    let lines = session
        .diagram()
        .unwrap()
        .lines
        .values()
        .flatten()
        .map(|change| change.event);
    assert_eq!(Some(session.position().unwrap().event), lines.filter(|event| *event > start + 1).min());
}

#[test]
fn a_branch_can_seek_into_the_history_before_its_action() {
    let mut session = open("acks-0");
    let early = state_at(&mut session, 500_000);
    let late = state_at(&mut session, 2_500_000);
    session.seek(1_000_000).unwrap();
    apply(&mut session, reconfigure("AcksLab", "linger.ms", "500"));
    assert_ne!(state_at(&mut session, 2_500_000), late);
    assert_eq!(state_at(&mut session, 500_000), early);
    assert!(session.branches()[1].current);
}
