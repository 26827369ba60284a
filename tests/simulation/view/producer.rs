//! The acks-0 experiment in the viewer: lost records, their causes, frame bytes and branches.

use steplog::experiment::Setting;
use steplog::native::experiment;
use steplog::node::Duration;
use steplog::sim::{FrameAction, WriteId};
use steplog::view::{FrameKind, MarkKind, RecordState, StepKind, Viewer, ViewerAction, WhyKind};

fn acks_0() -> Viewer {
    Viewer::open(experiment::find("acks-0").unwrap(), None).unwrap()
}

fn at_end() -> Viewer {
    let mut viewer = acks_0();
    viewer.seek(viewer.story().end).unwrap();
    viewer
}

fn records_in(viewer: &Viewer, state: RecordState) -> Vec<usize> {
    let ordinal = viewer.ordinal();
    viewer.records().filter(|(_, record)| record.state(ordinal) == Some(state)).map(|(index, _)| index).collect()
}

#[test]
fn the_lost_records_match_the_lost_fact() {
    let viewer = at_end();
    let lost = records_in(&viewer, RecordState::Lost);
    let fact = viewer.report().facts.into_iter().find(|fact| fact.name == "lost").unwrap();
    assert!(!lost.is_empty());
    assert_eq!(fact.value, Some(steplog::experiment::expression::Value::Int(lost.len() as i64)));
    let known = [RecordState::Lost, RecordState::Failed, RecordState::OkInLog];
    let all: usize = known.iter().map(|state| records_in(&viewer, *state).len()).sum();
    assert_eq!(all, 400);
}

#[test]
fn a_lost_record_is_traced_to_its_lost_frame_and_the_kill() {
    let viewer = at_end();
    let lost = records_in(&viewer, RecordState::Lost)[0];
    let links = viewer.why(lost);
    let kinds: Vec<WhyKind> = links.iter().map(|link| link.kind).collect();
    use WhyKind::{Dying, FrameLost, FrameSent, Killed, Ok, SendCalled, Written};
    assert_eq!(kinds, [FrameLost, Killed, Dying, FrameSent, SendCalled, Ok, Written]);
    let at = |kind: WhyKind| links.iter().find(|link| link.kind == kind).unwrap().at;
    assert!(at(Ok) < at(FrameLost), "the record was reported as sent before it was lost");
    assert_eq!((at(Dying), at(Killed)), (3_000_000, 3_100_000));
}

#[test]
fn the_causes_of_a_stored_record_go_back_in_time_to_its_send() {
    let links = at_end().why(0);
    assert!(links.is_sorted_by(|later, earlier| later.at >= earlier.at), "{links:?}");
    let kinds: Vec<WhyKind> = links.iter().map(|link| link.kind).collect();
    assert_eq!((kinds.first(), kinds.last()), (Some(&WhyKind::Appended), Some(&WhyKind::SendCalled)));
}

#[test]
fn before_the_kill_a_lost_record_is_reported_as_sent_and_in_flight() {
    let mut viewer = at_end();
    let lost = records_in(&viewer, RecordState::Lost)[0];
    viewer.seek(3_050_000).unwrap();
    assert!(records_in(&viewer, RecordState::OkOnTheWay).contains(&lost));
    assert!(records_in(&viewer, RecordState::Lost).is_empty());
}

#[test]
fn stepping_back_undoes_stepping_forward_for_every_kind_of_step() {
    let mut viewer = acks_0();
    for kind in [StepKind::Event, StepKind::Frame, StepKind::Line, StepKind::Moment] {
        for fold in [false, true] {
            viewer.seek(2_950_000).unwrap();
            viewer.step(kind, true, fold).unwrap();
            let first = viewer.ordinal();
            viewer.step(kind, true, fold).unwrap();
            assert!(viewer.ordinal() > first);
            viewer.step(kind, false, fold).unwrap();
            assert_eq!(viewer.ordinal(), first, "{kind:?}");
        }
    }
}

#[test]
fn the_fields_of_a_produce_frame_cover_its_bytes_down_to_the_record() {
    let viewer = at_end();
    let frames = viewer.story().frames.iter().enumerate();
    let (index, _) =
        frames.clone().find(|(_, frame)| frame.kind == FrameKind::Request && frame.records == (7, 7)).unwrap();
    let inspected = viewer.frame(index).unwrap();
    let field = |name: &str| inspected.fields.iter().find(|field| field.name == name).unwrap();
    assert_eq!(field("acks").value, "0");
    assert_eq!(field("crc").end - field("crc").start, 4);
    let value = field("value");
    assert_eq!(format!("\"{}\"", String::from_utf8_lossy(&inspected.bytes[value.start..value.end])), value.value);
    assert!(inspected.fields.iter().all(|field| field.start <= field.end && field.end <= inspected.bytes.len()));
}

#[test]
fn the_log_on_the_page_is_the_segment_on_the_disk() {
    let viewer = at_end();
    let (ends, leader) = viewer.leader(0).unwrap();
    assert_eq!(Some(&leader), viewer.lab().servers().get(&1));
    let batches = viewer.segment(0).unwrap().fields.iter().filter(|field| field.name == "batch").count();
    let records = viewer.segment(0).unwrap().fields.iter().filter(|field| field.name.starts_with("record [")).count();
    assert!(batches > 0);
    assert_eq!(records as i64, ends.log_end_offset);
}

/// The index of the delivered Produce request with record 10.
fn delivered_produce(viewer: &Viewer) -> usize {
    let is_match = |frame: &steplog::view::FrameRow| {
        frame.api_key == 0 && frame.kind == FrameKind::Request && frame.outcome == 1 && frame.records == (10, 10)
    };
    viewer.story().frames.iter().position(is_match).expect("a Produce")
}

#[test]
fn a_fault_on_a_past_frame_starts_a_branch_and_keeps_the_original() {
    let mut viewer = at_end();
    let frame = delivered_produce(&viewer);
    let (sent, hash) = (viewer.story().frames[frame].sent, viewer.lab().world().trace_hash());
    let branch_facts = |viewer: &Viewer| viewer.branches().map(|branch| branch.ends.unwrap().facts).collect::<Vec<_>>();
    let acted = viewer.act(frame, FrameAction::CutBefore(Duration::ZERO)).unwrap().expect("the frame is there");
    assert_eq!((viewer.branch(), viewer.at()), (1, sent));
    assert!(!viewer.at_end());
    assert_eq!(viewer.story().frames[acted].outcome, 2, "it is lost");
    let branches: Vec<_> = viewer.branches().collect();
    let acted = branches[1].acted.as_ref().unwrap();
    let ViewerAction::Frame { write, action, frame } = &acted.deed else { panic!("to a frame") };
    assert_eq!((branches[1].parent, acted.at, frame.records), (Some(0), sent, (10, 10)));
    // With acks=0, each lost request loses another record.
    let [before, after] = &branch_facts(&viewer)[..] else { panic!("two branches") };
    let value = |facts: &[steplog::experiment::Judged], name: &str| {
        facts.iter().find(|fact| fact.name == name).and_then(|fact| fact.value.clone()).unwrap()
    };
    assert_ne!(value(before, "lost"), value(after, "lost"));

    viewer.seek(viewer.story().end).unwrap();
    let lost = viewer.why(10);
    let kinds: Vec<WhyKind> = lost.iter().map(|link| link.kind).collect();
    assert!(kinds.starts_with(&[WhyKind::FrameCut, WhyKind::Cut]), "{kinds:?}");
    assert!(kinds.contains(&WhyKind::SendCalled), "{kinds:?}");
    let acted_hash = viewer.lab().world().trace_hash();
    viewer.switch(0).unwrap();
    viewer.seek(viewer.story().end).unwrap();
    assert_eq!(viewer.lab().world().trace_hash(), hash);

    // The same journal on a fresh run leads to the same branch.
    let mut again = acks_0();
    again.act_at(acted.ordinal, *write, *action).unwrap().expect("the same frame");
    again.seek(again.story().end).unwrap();
    assert_eq!(again.lab().world().trace_hash(), acted_hash);
}

#[test]
fn a_fault_on_a_frame_that_is_not_in_flight_is_not_applied() {
    let mut viewer = at_end();
    let frame = viewer.story().frames[delivered_produce(&viewer)];
    let write = frame.write().and_then(WriteId::of).unwrap();
    assert_eq!(viewer.act_at(viewer.ordinal(), write, FrameAction::SendAgain), Ok(None));
    assert_eq!(viewer.branch(), 0);
}

#[test]
fn a_frame_that_is_sent_again_is_drawn_twice_with_the_same_bytes() {
    let mut viewer = at_end();
    let frame = delivered_produce(&viewer);
    let bytes = viewer.frame(frame).unwrap().bytes;
    let frame = viewer.act(frame, FrameAction::SendAgain).unwrap().unwrap();
    let story = viewer.story();
    let copies: Vec<usize> = (0..story.frames.len()).filter(|index| story.frames[*index].records == (10, 10)).collect();
    assert_eq!(copies.len(), 2);
    assert!(copies.contains(&frame));
    for copy in copies {
        assert_eq!(viewer.frame(copy).unwrap().bytes, bytes);
        assert_eq!(viewer.story().frames[copy].outcome, 1);
    }
}

fn acks(value: &str) -> Setting {
    Setting { client: "AcksLab".to_owned(), key: "acks".to_owned(), value: value.to_owned() }
}

#[test]
fn switching_to_acks_all_before_the_kill_loses_no_acknowledged_record() {
    let mut viewer = acks_0();
    let at = viewer.at();
    viewer.set(acks("all")).unwrap();
    assert_eq!((viewer.branch(), viewer.at()), (1, at));
    viewer.seek(viewer.story().end).unwrap();
    assert!(records_in(&viewer, RecordState::Lost).is_empty());
    let branches: Vec<_> = viewer.branches().collect();
    let lost = |branch: usize| branches[branch].fates.iter().filter(|fate| **fate == Some(RecordState::Lost)).count();
    assert!(lost(0) > 0);
    assert_eq!(lost(1), 0);
    // An idempotent producer first requests a producer id, which delays its next record.
    let differs = branches[1].differs.expect("they differ");
    assert_eq!(differs.mark.kind, MarkKind::Ok, "{differs:?}");
    assert!(!differs.here && differs.mark.at >= at);
}

#[test]
fn setting_the_current_value_changes_nothing() {
    let mut viewer = acks_0();
    viewer.set(acks("0")).unwrap();
    let branch = viewer.branches().last().unwrap();
    assert_eq!(branch.differs, None);
}

#[test]
fn an_invalid_setting_is_rejected_with_kafkas_message() {
    let mut viewer = acks_0();
    let refused = viewer.set(acks("2")).unwrap_err().to_string();
    assert_eq!(
        refused,
        "AcksLab: ConfigException: Invalid value 2 for configuration acks: String must be one of: all, -1, 0, 1"
    );
    assert_eq!(viewer.branches().count(), 1);
}
