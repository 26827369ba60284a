//! What a lesson shows with `label` in `[[client]]` and `frame` in `[[step]]`.

use steplog::experiment::Lesson;
use steplog::internals::view::{FrameKind, ReadingValue, ShownTraffic, WhyKind};
use steplog::native::experiment::read_lesson;

use super::{final_scene, session, why_of};

const FILE: &str = r#"
topic = [{ name = "t", partitions = 2 }]
counter = [{ label = "members", is = "members(g)" }]
[[client]]
name = "P"
kind = "producer"
program = "await send(t, k, C)"
[[client]]
name = "C"
label = { en = "*Billing*", zh = "计费" }
kind = "consumer"
config = { "group.id" = "g", "auto.offset.reset" = "earliest" }
program = "subscribe(t)\npoll until 1 records"
[[step]]
when = "start"
text = "Start"
[[step]]
when = "count(received(C)) == 1"
check = 'members(g) == ["C"]'
text = "{members(g)} {received(C)}"
frame = { api = "Produce" }
[[step]]
when = "end"
text = "End"
"#;

fn lesson(text: &str) -> Lesson {
    read_lesson("test", "test.toml", text).unwrap()
}

fn with_frame(keys: &str) -> String {
    FILE.replace(r#"api = "Produce""#, keys)
}

#[test]
fn a_label_replaces_a_members_name_but_not_an_equal_value() {
    let mut session = session::start(lesson(FILE));
    let timeline = session.timeline().unwrap();
    assert_eq!(timeline.problems, []);
    let text = &timeline.steps[1].text;
    assert_eq!((&*text.en, &*text.zh), (r"\*Billing\* C", "计费 C"));
    let counter = final_scene(&mut session).counters.remove(0);
    assert_eq!((counter.value, &*counter.labeled.unwrap().zh), (Some(ReadingValue::Text("C".into())), "计费"));
}

#[test]
fn an_exported_file_keeps_its_labels() {
    let exported = session::start(lesson(FILE)).export_toml().unwrap();
    let clients = session::start(lesson(&exported)).lesson().clients;
    assert_eq!((&clients[0].label, &*clients[1].label.as_ref().unwrap().zh), (&None, "计费"));
}

#[test]
fn a_step_has_the_fields_of_the_latest_matching_frame() {
    for (keys, expected) in [
        // The first response is MEMBER_ID_REQUIRED.
        (r#"api = "JoinGroup", direction = "response", fields = ["error_code", "generation_id"]"#, "NONE 1"),
        (r#"api = "JoinGroup", direction = "response", fields = ["members.metadata"]"#, "[t]"),
        (r#"api = "JoinGroup", fields = ["name"]"#, r#""range", "cooperative-sticky""#),
        (r#"api = "SyncGroup", direction = "response", fields = ["assignment"]"#, "[t-0, t-1]"),
        (r#"api = "FindCoordinator", fields = ["coordinator_keys"]"#, r#"["g"]"#),
        (r#"api = "Produce", client = "P", node = 1, fields = ["client_id"]"#, r#""P""#),
        (r#"api = "Metadata", client = "C", node = 1, fields = ["client_id"]"#, r#""C""#),
    ] {
        let step = session::start(lesson(&with_frame(keys)))
            .timeline()
            .unwrap()
            .steps
            .remove(1);
        let values: Vec<_> = step
            .frame
            .expect(keys)
            .fields
            .into_iter()
            .map(|(_, value)| value)
            .collect();
        assert_eq!(values.join(" "), expected, "{keys}");
    }
}

#[test]
fn a_selected_background_request_is_drawn_with_its_response() {
    let mut session = session::start(lesson(&with_frame(r#"api = "FindCoordinator""#)));
    session.seek_step(1).unwrap();
    let frames = session
        .sequence(None, 0..=i64::MAX, ShownTraffic::Foreground)
        .unwrap()
        .frames;
    let background: Vec<_> = frames
        .iter()
        .filter(|of| of.background)
        .map(|of| (&*of.api, of.kind))
        .collect();
    assert_eq!(background, [("FindCoordinator", FrameKind::Request), ("FindCoordinator", FrameKind::Response)]);
}

#[test]
fn a_missing_frame_or_field_is_a_problem() {
    for (keys, problem) in [
        (
            r#"api = "Produce", client = "C""#,
            "no such Produce request has been sent between clients and nodes in focus",
        ),
        (r#"api = "Produce", fields = ["ackz"]"#, "the Produce request has no field `ackz` (did you mean `acks`?)"),
        (r#"api = "Produce", fields = ["header.acks"]"#, "the Produce request has no field `header.acks`"),
    ] {
        let problems = session::start(lesson(&with_frame(keys))).timeline().unwrap().problems;
        assert!(
            problems[0]
                .to_string()
                .starts_with(&format!("step 2: `frame`: {problem}")),
            "{problems:?}"
        );
    }
}

#[test]
fn mistakes_in_either_key_are_errors() {
    for (text, message) in [
        (FILE.replace("计费", " "), "a client's label cannot be empty"),
        (with_frame(r#"api = "Produse""#), "did you mean `Produce`?"),
        (with_frame(r#"api = "Produce", client = "计费""#), "there is no client `计费`"),
        (with_frame(r#"api = "Produce", node = 7"#), "there is no node 7"),
    ] {
        let error = read_lesson("test", "test.toml", &text).unwrap_err().to_string();
        assert!(error.contains(message), "{error}");
    }
}

/// Records 0 and 2 leave for one broker, and record 1 for another, in the same event.
#[test]
fn the_causes_of_a_record_name_the_frame_that_carried_it() {
    let file = r#"
        cluster.node = [{}, {}]
        topic = [{ name = "t", assignment = [[1], [2]] }]
        [[client]]
        name = "P"
        kind = "producer"
        config = { "linger.ms" = 500 }
        program = """
        send(t, k, a, partition 0)
        send(t, k, b, partition 1)
        send(t, k, c, partition 0)
        close
        """
    "#;
    let mut session = session::start(lesson(file));
    session.seek(i64::MAX).unwrap();
    let frames = session
        .sequence(None, 0..=i64::MAX, ShownTraffic::All)
        .unwrap()
        .frames;
    let receivers = [0, 1, 2].map(|record| {
        let steps = why_of(&session, record);
        let sent = steps.iter().find(|step| step.kind == WhyKind::FrameSent).unwrap();
        frames.iter().find(|frame| Some(frame.id) == sent.frame).unwrap().to
    });
    assert!(receivers[0] == receivers[2] && receivers[0] != receivers[1], "{receivers:?}");
}
