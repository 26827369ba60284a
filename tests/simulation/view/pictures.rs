//! What a lesson draws of its subject, and what the reader does to begin a step.

use serde_json::{Value, json};
use steplog::internals::session::Session;
use steplog::internals::view::{Anomaly, RecordStatus, WhyKind, WhyQuery, WhyReason};
use steplog::native::experiment;

use super::{cells, final_scene, scene, session};

fn lesson(name: &str, knobs: &[(&str, &str)]) -> Session {
    let knobs = knobs
        .iter()
        .map(|(name, value)| ((*name).to_owned(), (*value).to_owned()))
        .collect();
    let mut session = Session::new(experiment::find_lesson(name).unwrap(), None, &knobs).unwrap();
    assert!(session.work(&mut || false).unwrap().done);
    session
}

fn actions(name: &str) -> Vec<Value> {
    let steps = lesson(name, &[]).timeline().unwrap().steps;
    steps.iter().map(|step| json!(step)["action"].clone()).collect()
}

/// The scenes on the way to every step, as the page gets them.
fn shots(session: &mut Session) -> Vec<Value> {
    let steps = 0..session.timeline().unwrap().steps.len();
    steps
        .flat_map(|step| session.shots(step).unwrap())
        .map(|shot| json!(shot.scene))
        .collect()
}

#[test]
fn a_step_names_the_send_the_fault_or_the_member_that_it_begins_with() {
    let failover = actions("acks-and-failover");
    let records = json!([{ "value": "d" }, { "value": "e" }, { "value": "f" }]);
    assert!(failover.contains(&json!({ "kind": "fault", "verb": "pause", "cards": ["2", "3"] })), "{failover:?}");
    assert!(failover.contains(&json!({ "kind": "fault", "verb": "kill", "cards": ["1"] })), "{failover:?}");
    assert!(
        failover
            .iter()
            .any(|action| action["kind"] == "send" && action["records"] == records),
        "{failover:?}"
    );
    assert_eq!(
        actions("consumer-groups")
            .iter()
            .filter(|action| action["kind"] == "join")
            .count(),
        2
    );
    // It begins with the response to the retry.
    assert_eq!(actions("idempotent-producer")[3], Value::Null);
}

#[test]
fn a_client_that_closes_before_its_restart_does_not_crash() {
    let verbs: Vec<Value> = actions("consumer-offsets-partition")
        .iter()
        .map(|action| action["verb"].clone())
        .collect();
    assert!(verbs.contains(&json!("restart")) && !verbs.contains(&json!("kill")), "{verbs:?}");
}

#[test]
fn the_records_that_retention_deleted_unread_are_missed_and_have_a_cause() {
    let mut session = lesson("consumer-lag", &[("retention", "short")]);
    let scene = final_scene(&mut session);
    let in_logs = scene
        .partitions
        .iter()
        .flat_map(|partition| cells(&partition.replicas[0]));
    let missed: Vec<_> = in_logs
        .filter(|record| record.mark == Some(RecordStatus::Missed))
        .collect();
    // Of twelve orders, Kafka's consumer got a0 to a5, and b0: tests/oracle/facts/consumer-lag+retention=short.json.
    let values: Vec<_> = missed.iter().map(|record| record.value.as_deref().unwrap()).collect();
    assert_eq!(values, ["b1", "b2", "b3", "b4", "b5"]);
    assert_eq!(json!(scene.totals)["missed"], 5);

    let query = WhyQuery {
        record: missed[0].record,
        partition: missed[0].partition.clone(),
        offset: missed[0].offset,
        anomaly: Some(Anomaly::Missed),
        ..Default::default()
    };
    let why = session.why(&query).unwrap();
    assert_eq!(why.cause.unwrap().reason, WhyReason::DeletedUnread { is_retention: true });
    assert_eq!([why.steps[0].kind, why.steps[1].kind], [WhyKind::PositionReset, WhyKind::Deleted]);
}

#[test]
fn a_consumer_that_has_read_past_a_deleted_commit_marker_has_missed_nothing() {
    let file = r#"
        seed = 1
        places = ["page"]
        title = { en = "Marker", zh = "标记" }
        cluster.node = [{ id = 1, roles = ["broker", "controller"] }]
        topic = [{ name = "t", partitions = 1, replication_factor = 1 }]

        [[client]]
        name = "P"
        kind = "producer"
        config = { "transactional.id" = "p" }
        program = """
init_transactions
begin_transaction
await send(t, a)
commit_transaction
wait 1 s
reach written
wait for Operator
begin_transaction
await send(t, b)
commit_transaction
"""

        [[client]]
        name = "C"
        kind = "consumer"
        program = """
wait until reached(written)
assign(t-0, earliest)
poll until 1 records
reach read
wait for P
poll until 1 records
"""

        [[client]]
        name = "Operator"
        kind = "admin"
        program = """
wait until reached(read)
delete_records(t-0, 2)
wait 1 s
"""
    "#;
    let mut session = session::start(experiment::read_lesson("marker", "marker.toml", file).unwrap());
    let totals = json!(final_scene(&mut session).totals);
    assert_eq!([&totals["received"], &totals["missed"]], [2, 0]);
}

#[test]
fn a_position_is_the_offset_after_the_last_record_received() {
    let mut session = lesson("consumer-lag", &[]);
    for step in 1..session.timeline().unwrap().steps.len() {
        session.seek_step(step).unwrap();
        let scene = scene(&session);
        let positions = scene
            .partitions
            .iter()
            .map(|of| json!(of)["positions"][0]["offset"].as_u64().unwrap());
        assert_eq!(positions.sum::<u64>(), scene.totals.received as u64, "step {step}");
    }
}

#[test]
fn the_peak_lag_is_never_below_the_lag() {
    let scenes = shots(&mut lesson("consumer-lag", &[("retention", "short")]));
    let peaks = scenes.iter().filter_map(|scene| {
        let peak = scene["counters"]
            .as_array()?
            .iter()
            .find(|counter| counter["label"]["en"] == "peak lag")?;
        Some((peak["value"].as_i64()?, scene["totals"]["lag"].as_i64()?))
    });
    let (peaks, lags): (Vec<_>, Vec<_>) = peaks.unzip();
    assert!(peaks.len() > 5 && peaks.is_sorted(), "{peaks:?}");
    assert!(peaks.iter().zip(&lags).all(|(peak, lag)| peak >= lag), "{peaks:?} {lags:?}");
}

#[test]
fn the_broker_rejects_the_sequence_number_of_a_retry_that_it_has_written() {
    let rejection = |lost| {
        let mut session = lesson("idempotent-producer", &[("enable.idempotence", "true"), ("lost", lost)]);
        json!(final_scene(&mut session).partitions[0])["rejection"].clone()
    };
    assert_eq!(rejection("response"), json!({ "sequence": 1, "duplicateOf": 1 }));
    assert_eq!(rejection("request"), Value::Null);
}

#[test]
fn an_election_shows_a_candidate_and_then_a_leader_with_another_voters_vote() {
    let scenes = shots(&mut lesson("kraft-failover", &[]));
    let voters = |scene: &Value| scene["voters"].as_array().unwrap().clone();
    assert!(
        scenes
            .iter()
            .flat_map(voters)
            .any(|voter| voter["role"] == "candidate" && voter["votes"] == 1)
    );
    let last = voters(scenes.last().unwrap());
    let last_epoch = |voter: &Value| voter["log"].as_array().unwrap().last().and_then(Value::as_i64);
    let leader = last
        .iter()
        .filter(|voter| voter["role"] == "leader")
        .max_by_key(|of| last_epoch(of))
        .unwrap();
    let has_voted = |voter: &Value| voter["votedFor"] == leader["node"] && last_epoch(voter) == last_epoch(leader);
    assert!(last.iter().any(|voter| voter != leader && has_voted(voter)), "{last:?}");
    assert!(
        voters(&scenes[0])
            .iter()
            .all(|voter| last_epoch(voter) < last_epoch(leader)),
        "{last:?}"
    );
}

#[test]
fn a_worker_thread_shows_how_far_it_is() {
    let scenes = shots(&mut lesson("worker-threads", &[]));
    let clients = scenes.iter().flat_map(|scene| scene["clients"].as_array().unwrap());
    let threads = clients.filter_map(|client| client["threads"].as_array()).flatten();
    let percents: Vec<_> = threads.map(|thread| thread["percent"].as_u64().unwrap()).collect();
    assert!(percents.iter().any(|percent| (1..100).contains(percent)), "{percents:?}");
}
