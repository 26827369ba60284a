//! The acks-0 experiment in a session: lost records, their causes, frame bytes and branches.

use serde_json::{Value, json};
use steplog::internals::session::{FrameFaultKind, Session, UserAction};
use steplog::internals::view::{
    FrameOutcome, MarkKind, MarkView, RecordStatus, ShownTraffic, StepDirection, StepKind, StepRequest, WhyKind,
};

use super::session::{apply, final_hash, finish, frame_fault, produce_requests};
use super::{acknowledged, at_end, cells, fact, final_scene, open, reconfigure, scene, why_of};

fn lost(session: &Session) -> Vec<usize> {
    acknowledged(&scene(session), "AcksLab", Some(RecordStatus::Lost))
}

#[test]
fn the_lost_records_match_the_lost_fact() {
    let session = at_end("acks-0");
    let lost = lost(&session);
    let totals = scene(&session).totals;
    assert!(!lost.is_empty());
    assert_eq!(fact(&session, "lost"), lost.len() as i64);
    assert_eq!(lost.len() + totals.failed + totals.in_log, 400);
}

#[test]
fn a_lost_record_is_traced_to_its_lost_frame_and_the_kill() {
    let session = at_end("acks-0");
    let steps = why_of(&session, lost(&session)[0]);
    let kinds: Vec<WhyKind> = steps.iter().map(|step| step.kind).collect();
    use WhyKind::{FrameLost, FrameSent, Killed, Ok, SendCalled, Unresponsive, Written};
    assert_eq!(kinds, [FrameLost, Killed, Unresponsive, FrameSent, SendCalled, Ok, Written]);
    let at = |kind: WhyKind| steps.iter().find(|step| step.kind == kind).unwrap().us;
    assert!(at(Ok) < at(FrameLost), "the record was reported as sent before it was lost");
    assert_eq!((at(Unresponsive), at(Killed)), (3_000_000, 3_100_000));
}

#[test]
fn the_causes_of_a_stored_record_go_back_in_time_to_its_send() {
    let steps = why_of(&at_end("acks-0"), 0);
    assert!(steps.is_sorted_by(|later, earlier| later.us >= earlier.us), "{steps:?}");
    let kinds: Vec<WhyKind> = steps.iter().map(|step| step.kind).collect();
    assert_eq!((kinds.first(), kinds.last()), (Some(&WhyKind::Appended), Some(&WhyKind::SendCalled)));
}

#[test]
fn before_the_kill_a_lost_record_is_reported_as_sent_and_in_flight() {
    let mut session = at_end("acks-0");
    let record = lost(&session)[0];
    session.seek(3_050_000).unwrap();
    let before = scene(&session);
    assert!(acknowledged(&before, "AcksLab", None).contains(&record));
    assert!(cells(&before.partitions[0].replicas[0]).all(|cell| cell.record != Some(record)));
    assert_eq!(before.totals.lost, 0);
}

#[test]
fn stepping_back_undoes_stepping_forward_for_every_kind_of_step() {
    let mut session = open("acks-0");
    let step = |session: &mut Session, kind, direction, traffic| {
        session.step(StepRequest { kind, direction, traffic }).unwrap();
        session.position().unwrap().event
    };
    for kind in [StepKind::Event, StepKind::Frame, StepKind::Line, StepKind::Moment] {
        for traffic in [ShownTraffic::All, ShownTraffic::Foreground] {
            session.seek(2_950_000).unwrap();
            let first = step(&mut session, kind, StepDirection::Forward, traffic);
            assert!(step(&mut session, kind, StepDirection::Forward, traffic) > first);
            assert_eq!(step(&mut session, kind, StepDirection::Back, traffic), first, "{kind:?}");
        }
    }
}

#[test]
fn the_fields_of_a_produce_frame_cover_its_bytes_down_to_the_record() {
    let mut session = open("acks-0");
    let id = produce_requests(&mut session, "v7")[0].id;
    let inspected = session.frame(id).unwrap();
    let field = |name: &str| inspected.fields.iter().find(|field| field.name == name).unwrap();
    assert_eq!(field("acks").value, "0");
    assert_eq!(field("crc").end - field("crc").start, 4);
    let value = field("value");
    assert_eq!(format!("\"{}\"", String::from_utf8_lossy(&inspected.bytes[value.start..value.end])), value.value);
    assert!(
        inspected
            .fields
            .iter()
            .all(|field| field.start <= field.end && field.end <= inspected.bytes.len())
    );
}

#[test]
fn the_log_on_the_page_is_the_segment_on_the_disk() {
    let session = at_end("acks-0");
    let partition = scene(&session).partitions.remove(0);
    assert_eq!(partition.leader, Some(1));
    let directory = session.directory(1, &format!("{}-0", partition.topic)).unwrap();
    let page = directory
        .page("00000000000000000000.log", 0, std::num::NonZeroUsize::new(1_000).unwrap())
        .unwrap();
    let records: usize = page.batches.iter().map(|batch| batch.records.len()).sum();
    assert_eq!(records as i64, partition.replicas[0].log_end);
}

#[test]
fn a_fault_on_a_past_frame_starts_a_branch_and_keeps_the_original() {
    let mut session = open("acks-0");
    let frame = produce_requests(&mut session, "v10").remove(0);
    assert_eq!(frame.outcome, FrameOutcome::Delivered);
    let hash = final_hash(&mut session);
    let lost_before = fact(&session, "lost");
    let cut = frame_fault(&mut session, "v10", FrameFaultKind::CutBefore);
    apply(&mut session, cut.clone());
    let position = session.position().unwrap();
    assert_eq!((position.us, position.at_end, session.actions()[0].us), (frame.sent_us, false, frame.sent_us));
    let branches = session.branches();
    let [original, branch] = &branches[..] else { panic!("{branches:?}") };
    assert!(original.previous && branch.current);
    assert_eq!(branch.actions, [cut]);
    assert_eq!(produce_requests(&mut session, "v10")[0].outcome, FrameOutcome::Lost);
    // With acks=0, each lost request loses another record.
    assert_ne!(fact(&session, "lost"), lost_before);

    // The chain continues into the events before the fork.
    let kinds: Vec<WhyKind> = why_of(&session, 10).iter().map(|step| step.kind).collect();
    assert!(kinds.starts_with(&[WhyKind::FrameCut, WhyKind::ConnectionCut]), "{kinds:?}");
    assert!(kinds.contains(&WhyKind::SendCalled), "{kinds:?}");
    let link = session.link_actions();
    let branch_hash = final_hash(&mut session);
    session.switch_to(0).unwrap();
    assert_eq!(final_hash(&mut session), hash);

    // The same journal on a fresh run leads to the same branch.
    let mut again = open("acks-0");
    again.open_link(&link).unwrap();
    assert!(finish(&mut again).unapplied.is_empty());
    assert_eq!(final_hash(&mut again), branch_hash);
}

#[test]
fn a_frame_that_is_sent_again_is_drawn_twice_with_the_same_bytes() {
    let mut session = open("acks-0");
    let original = produce_requests(&mut session, "v10").remove(0);
    let bytes = session.frame(original.id).unwrap().bytes;
    let again = frame_fault(&mut session, "v10", FrameFaultKind::SendAgain);
    apply(&mut session, again);
    let copies = produce_requests(&mut session, "v10");
    assert_eq!(copies.len(), 2);
    assert!(copies.iter().any(|copy| copy.name == original.name));
    for copy in copies {
        assert_eq!(session.frame(copy.id).unwrap().bytes, bytes);
        assert_eq!(copy.outcome, FrameOutcome::Delivered);
    }
}

fn acks(value: &str) -> UserAction {
    reconfigure("AcksLab", "acks", value)
}

/// The visible marks from the position to the end, except those of a setting's event, without event ids.
fn later_marks(session: &mut Session) -> Vec<(i64, MarkKind, Value)> {
    let from_us = session.position().unwrap().us;
    session.seek(i64::MAX).unwrap();
    let marks = session
        .sequence(None, from_us..=i64::MAX, ShownTraffic::Foreground)
        .unwrap()
        .marks;
    session.seek(from_us).unwrap();
    let content = |mark: &MarkView| json!([mark.lane, mark.what]);
    let action = marks
        .iter()
        .find(|mark| mark.kind == MarkKind::Configured)
        .map(|mark| mark.event);
    let marks = marks.iter().filter(|mark| Some(mark.event) != action);
    marks.map(|mark| (mark.us, mark.kind, content(mark))).collect()
}

#[test]
fn switching_to_acks_all_before_the_kill_loses_no_acknowledged_record() {
    let mut session = open("acks-0");
    let us = session.position().unwrap().us;
    let before = later_marks(&mut session);
    apply(&mut session, acks("all"));
    assert_eq!((session.branches()[1].current, session.position().unwrap().us), (true, us));
    // An idempotent producer first requests a producer id, which delays its next record.
    let after = later_marks(&mut session);
    let (old, new) = before
        .iter()
        .zip(&after)
        .find(|(old, new)| old != new)
        .expect("they differ");
    assert!(old.1 == MarkKind::Ok && old.0 <= new.0, "{old:?} {new:?}");
    assert_eq!(final_scene(&mut session).totals.lost, 0);
    let lost: Vec<_> = session
        .branches()
        .into_iter()
        .map(|branch| branch.outcome.unwrap().totals.lost)
        .collect();
    assert!(lost[0] > 0 && lost[1] == 0, "{lost:?}");
}

#[test]
fn setting_the_current_value_changes_nothing() {
    let mut session = open("acks-0");
    let before = later_marks(&mut session);
    apply(&mut session, acks("0"));
    assert_eq!(later_marks(&mut session), before);
}

#[test]
fn an_invalid_setting_is_rejected_with_kafkas_message() {
    let mut session = open("acks-0");
    assert_eq!(
        session.apply(acks("2")).unwrap_err().to_string(),
        "AcksLab: ConfigException: Invalid value 2 for configuration acks: String must be one of: all, -1, 0, 1"
    );
    assert_eq!(session.branches().len(), 1);
}
