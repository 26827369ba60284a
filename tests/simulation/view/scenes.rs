//! Scenes and narration functions, compared with the facts recorded on Apache Kafka.

use steplog::experiment::{Expected, Experiment};
use steplog::internals::experiment::{FaultKind, Names, NodeSelector, Restart, StopMode, Until, When};
use steplog::internals::script::{Value, parse_fact, parse_narration};
use steplog::internals::session::Session;
use steplog::internals::view::{
    MarkEvent, MarkKind, NetworkFault, OpenedGap, ProcessStatus, RecordStatus, Scene, SceneOptions,
};
use steplog::node::Duration;

use super::{at_end, cells, client, offsets, open, open_experiment, records, scene, scenes_after};

/// Moves to just after each mark of these kinds after t = 0.
fn scenes_at(session: &mut Session, kinds: &[MarkKind]) -> Vec<Scene> {
    let marks = session
        .diagram()
        .unwrap()
        .marks
        .iter()
        .filter(|mark| kinds.contains(&mark.what.kind()) && mark.at > 0);
    let events = marks.map(|mark| mark.event).collect();
    scenes_after(session, events)
}

fn experiment_of(session: &Session) -> &Experiment {
    session.lab().unwrap().experiment()
}

fn recorded(session: &Session, fact: &str) -> Value {
    match &experiment_of(session).fact(fact).unwrap().expected {
        Expected::Value(value) => value.clone(),
        Expected::Range { .. } => panic!("{fact} is a range"),
    }
}

fn names(experiment: &Experiment) -> Names<'_> {
    Names {
        clients: experiment.clients.iter().map(|client| client.name.as_str()).collect(),
        topics: experiment
            .topics
            .iter()
            .map(|topic| (topic.name.as_str(), topic.partitions))
            .collect(),
        nodes: experiment.cluster.nodes.iter().map(|node| node.id).collect(),
        ..Names::default()
    }
}

fn evaluate(session: &Session, text: &str) -> Value {
    let expression = parse_narration(text, &names(experiment_of(session))).unwrap().0;
    session
        .evaluate(&expression)
        .unwrap()
        .unwrap_or_else(|| panic!("{text} has no value"))
}

fn holds(session: &Session, text: &str) {
    assert_eq!(evaluate(session, text), Value::Bool(true), "{text}");
}

#[test]
fn the_logs_at_the_end_give_the_recorded_facts_without_a_drain() {
    for (name, facts) in [
        ("duplicate-without-idempotence", &["log", "twice", "in_the_log"][..]),
        ("follower-log-start", &["left"]),
        ("reorder", &["descents", "reordered"]),
        ("sequence-gap", &["sequences_in_the_log"]),
        ("timed-out-yet-there", &["failed_but_landed", "order", "epochs"]),
        ("what-idempotence-cannot", &["twice"]),
    ] {
        let session = at_end(name);
        for fact in facts {
            let value = session
                .evaluate(&experiment_of(&session).fact(fact).unwrap().is)
                .unwrap();
            assert_eq!(value, Some(recorded(&session, fact)), "{name}: {fact}");
        }
        assert_eq!(scene(&session).totals.lost, 0, "{name}");
    }
}

#[test]
fn the_total_of_lost_records_is_the_recorded_one() {
    for name in ["hw-after-leader-change", "last-replica-standing-tail", "unclean-election"] {
        let session = at_end(name);
        assert_eq!(Value::Int(scene(&session).totals.lost as i64), recorded(&session, "lost"), "{name}");
    }
}

#[test]
fn a_lost_disk_loses_acks_all_records_too() {
    let mut session = at_end("last-replica-standing");
    let totals = scene(&session).totals;
    assert_eq!(Value::Int(totals.lost as i64), recorded(&session, "lost"));
    assert_eq!(Value::Int(totals.lost_with_acks_all as i64), recorded(&session, "acked_one"));
    let mut options = SceneOptions::new(100, 100);
    options.topics = vec!["two".into()];
    let of_two = session.scene(&options).unwrap();
    assert_eq!(
        of_two
            .nodes
            .iter()
            .map(|node| node.recovered_from.is_some())
            .collect::<Vec<_>>(),
        [true, false, false, false]
    );
    assert_eq!((client(&of_two, "Shop").acknowledged.total, of_two.totals), (10, totals));
    // The followers still have the first ten records of each topic.
    let scene = scenes_at(&mut session, &[MarkKind::DiskLost]).remove(0);
    assert_eq!((scene.nodes[0].status, scene.totals.lost), (ProcessStatus::DiskLost, 20));
    assert_eq!(
        scene.partitions[0]
            .replicas
            .iter()
            .map(|replica| cells(replica).count())
            .collect::<Vec<_>>(),
        [0, 10, 10]
    );
}

#[test]
fn nothing_is_lost_while_other_replicas_have_what_the_leader_lost() {
    let mut session = open("unflushed-leader-prevented");
    let scenes =
        scenes_at(&mut session, &[MarkKind::PowerCut, MarkKind::Started, MarkKind::Serving, MarkKind::BecameLeader]);
    assert!(scenes.iter().any(|scene| scene.partitions[0].leader.is_none()));
    for scene in scenes {
        assert_eq!(Value::Int(scene.totals.lost as i64), recorded(&session, "lost"));
    }
}

#[test]
fn a_crashed_leader_shows_its_lost_records_once_another_is_elected() {
    let mut session = open("leader-epoch-truncation");
    let scenes = scenes_at(&mut session, &[MarkKind::Killed, MarkKind::BecameLeader, MarkKind::Truncated]);
    let lost = |scene: &Scene| offsets(cells(&scene.partitions[0].replicas[0]), RecordStatus::Lost);
    let [killed, elected, .., truncated] = &scenes[..] else { panic!("too few scenes") };
    assert_eq!((killed.nodes[0].status, killed.totals.lost), (ProcessStatus::Crashed, 0));
    assert_eq!(Value::List(lost(elected)), recorded(&session, "offsets_alone"));
    assert!(lost(truncated).is_empty());
    assert_eq!(offsets(records(&client(truncated, "Hasty").acknowledged), RecordStatus::Lost), lost(elected));
    session.seek(i64::MAX).unwrap();
    assert_eq!(evaluate(&session, "epochs(orders-0)"), recorded(&session, "epochs"));
    assert_eq!(evaluate(&session, "log_end(orders-0)"), recorded(&session, "log_ends"));
}

#[test]
fn an_unacknowledged_record_of_the_old_leader_is_diverged_not_lost() {
    let mut experiment = steplog::native::experiment::find("leader-epoch-truncation").unwrap();
    let hasty = experiment
        .clients
        .iter_mut()
        .find(|client| client.name == "Hasty")
        .unwrap();
    hasty.config.insert("acks".into(), "all".into());
    experiment.faults.last_mut().unwrap().begins = When::At(Duration::from_ms(1500));
    let mut session = open_experiment(experiment);
    let elected = scenes_at(&mut session, &[MarkKind::BecameLeader]).remove(0);
    assert_eq!(offsets(cells(&elected.partitions[0].replicas[0]), RecordStatus::Diverged), [5]);
    assert_eq!(elected.totals.lost, 0);
}

#[test]
fn acks_0_records_are_lost_only_once_their_request_is() {
    let mut session = open("acks-0");
    let scenes = scenes_at(&mut session, &[MarkKind::Unresponsive, MarkKind::Killed]);
    let [dying, killed] = &scenes[..] else { panic!("the broker hangs and is killed once") };
    assert_eq!((dying.nodes[0].status, killed.nodes[0].status), (ProcessStatus::Paused, ProcessStatus::Crashed));
    assert!(killed.totals.acknowledged > killed.totals.in_log);
    assert_eq!(killed.totals.lost, 0);
    session.seek(i64::MAX).unwrap();
    holds(&session, "count(lost) > 0 and lost == tail(before(ok, first(failed)), count(lost))");
    let drained = parse_fact("lost", &Names::default())
        .unwrap()
        .0
        .value(session.lab().unwrap().programs().measures());
    assert_eq!(Some(evaluate(&session, "lost")), drained);
}

#[test]
fn a_power_cut_of_the_only_broker_loses_what_was_not_flushed() {
    let mut experiment = steplog::native::experiment::find("timed-out-yet-there").unwrap();
    let restart = Some(Restart { when: Until::After(Duration::from_ms(100)), boot: Duration::ZERO });
    experiment.faults[0].what =
        FaultKind::Down { node: NodeSelector::Node(1), how: StopMode::PowerCut { batches: Some(1) }, restart };
    let mut session = open_experiment(experiment);
    let scenes = scenes_at(&mut session, &[MarkKind::PowerCut, MarkKind::Started, MarkKind::LogLoaded]);
    assert_eq!(
        scenes.iter().map(|scene| scene.nodes[0].status).collect::<Vec<_>>(),
        [ProcessStatus::PowerCut, ProcessStatus::Starting, ProcessStatus::Starting]
    );
    for scene in scenes {
        assert_eq!((scene.totals.lost, scene.partitions[0].replicas[0].log_end), (1, 0));
    }
}

#[test]
fn a_lost_response_shows_until_the_retry_which_is_a_duplicate() {
    let mut session = open("duplicate-without-idempotence");
    let retried = scenes_at(&mut session, &[MarkKind::BatchRetried]).remove(0);
    let shop = client(&retried, "shop");
    assert_eq!(
        shop.network.map(|frame| (frame.fault, frame.api, frame.response)),
        Some((NetworkFault::Lost, "Produce", true))
    );
    assert_eq!(shop.error, Some("NETWORK_EXCEPTION"));
    assert_eq!(records(&shop.buffered).next().and_then(|record| record.record), Some(4));
    let last = scenes_at(&mut session, &[MarkKind::Ok]).pop().unwrap();
    assert_eq!((client(&last, "shop").network, client(&last, "shop").error), (None, None));
    let duplicates = offsets(cells(&last.partitions[0].replicas[0]), RecordStatus::Duplicate);
    assert_eq!(duplicates.into_iter().map(Value::Int).collect::<Vec<_>>(), [recorded(&session, "told_offset")]);
}

#[test]
fn every_record_after_a_later_one_is_reordered() {
    let session = at_end("reorder");
    let Some(Value::List(log)) = parse_fact("log", &Names::default())
        .unwrap()
        .0
        .value(session.lab().unwrap().programs().measures())
    else {
        panic!("nothing was drained")
    };
    let late: Vec<i64> = (0..log.len())
        .filter(|n| log[..*n].iter().any(|id| *id > log[*n]))
        .map(|n| n as i64)
        .collect();
    assert!(!late.is_empty());
    assert_eq!(offsets(cells(&scene(&session).partitions[0].replicas[0]), RecordStatus::Reordered), late);
}

#[test]
fn transactions_show_their_markers_and_aborted_records() {
    let session = at_end("transaction-visibility");
    let scene = scene(&session);
    let marked = |mark| offsets(cells(&scene.partitions[0].replicas[0]), mark);
    let markers = [marked(RecordStatus::CommitMarker), marked(RecordStatus::AbortMarker)].concat();
    assert_eq!(Value::List(markers), recorded(&session, "markers"));
    assert_eq!(marked(RecordStatus::Aborted), [3]);
    assert_eq!(evaluate(&session, "first(log_offsets(aborted()))"), recorded(&session, "aborted_offset"));
    holds(&session, r#"transaction_state(transfer-writer) == "CompleteAbort" and open() == []"#);
}

#[test]
fn a_held_request_opens_a_transaction_that_holds_the_last_stable_offset() {
    let mut session = open("hanging-transaction");
    let held = scenes_at(&mut session, &[MarkKind::Held]).remove(0);
    assert_eq!(client(&held, "Trader").network.map(|frame| frame.fault), Some(NetworkFault::Held));
    session.seek(i64::MAX).unwrap();
    assert_eq!(evaluate(&session, "last_stable_offset(trades-0)"), recorded(&session, "last_stable_offset"));
    assert_eq!(evaluate(&session, "latest(trades-0)"), recorded(&session, "high_watermark"));
    holds(&session, r#"values(open()) == ["late"] and failed_but_landed == open()"#);
}

#[test]
fn a_commit_before_processing_skips_records_from_the_crash_on() {
    let mut session = open("at-most-once");
    let committed = scenes_at(&mut session, &[MarkKind::OffsetCommitted]).remove(0);
    assert_eq!(committed.totals.skipped, 0);
    holds(&session, r#"assigned(Consumer) == ["orders-0"] and members(shipping) == ["Consumer"]"#);
    holds(&session, "position(Consumer, orders-0) == 5 and committed(shipping, orders-0) == 5");
    let crashed = scenes_at(&mut session, &[MarkKind::Killed]).remove(0);
    let consumer = client(&crashed, "Consumer");
    let skipped = offsets(records(consumer.processed.as_ref().unwrap()), RecordStatus::Skipped);
    assert_eq!(Value::List(skipped), recorded(&session, "skipped"));
    assert_eq!(consumer.status, ProcessStatus::Crashed);
}

#[test]
fn records_are_skipped_after_a_close_and_repeated_across_members() {
    let session = at_end("auto-commit-hazards");
    for (expression, fact) in
        [("skipped(Early)", "lost"), ("skipped(Closing)", "lost_on_close"), ("repeated(Late)", "repeated")]
    {
        assert_eq!(evaluate(&session, &format!("count({expression})")), recorded(&session, fact));
    }
    let session = at_end("slow-consumer");
    assert_eq!(Value::Int(scene(&session).totals.repeated as i64), recorded(&session, "repeated"));
}

#[test]
fn a_member_loses_its_partitions_when_it_revokes_them() {
    let mut session = open("rebalance");
    let diagram = session.diagram().unwrap();
    let revoked = diagram
        .marks
        .iter()
        .find(|mark| {
            matches!(mark.what, MarkEvent::ListenerCalled { event: steplog::node::RebalanceEvent::Revoked, .. })
        })
        .unwrap()
        .event;
    session.seek_event(revoked - 1).unwrap();
    holds(&session, "count(assigned(A)) == 4");
    // The eager protocol revokes all partitions before the coordinator has a new assignment.
    session.seek_event(revoked).unwrap();
    holds(&session, "count(assigned(A)) == 0");
}

#[test]
fn a_raw_clients_records_have_cells() {
    let session = at_end("sequence-gap");
    let scene = scene(&session);
    let cells: Vec<_> = cells(&scene.partitions[0].replicas[0]).collect();
    let sequences = cells.iter().map(|cell| cell.batch.unwrap().sequence.into()).collect();
    assert_eq!(Value::List(sequences), recorded(&session, "sequences_in_the_log"));
    assert!(
        cells
            .iter()
            .all(|cell| cell.value.as_deref() == Some("raw0") && cell.record.is_none() && cell.mark.is_none())
    );
}

#[test]
fn a_gap_in_a_compressed_batch_can_be_opened() {
    let session = at_end("compression");
    assert_eq!(evaluate(&session, "log_bytes(sizes.none-0)"), recorded(&session, "none"));
    let mut options = SceneOptions::new(8, 8);
    options.topics = vec!["sizes.zstd".into()];
    options.around = Some(OpenedGap::new(4, 100));
    let scene = session.scene(&options).unwrap();
    let [partition] = &scene.partitions[..] else { panic!("only one topic is drawn") };
    assert!(partition.columns.len() <= 8 && partition.columns.windows(2).all(|pair| pair[0].to == pair[1].from));
    let cell = cells(&partition.replicas[0])
        .find(|cell| cell.offset == Some(100))
        .unwrap();
    assert_eq!((cell.value.as_deref(), cell.batch.unwrap().codec), (Some("order-100 reader-2 borrow"), "zstd"));
}

#[test]
fn events_are_counted_by_the_name_of_their_kind() {
    let session = at_end("zombie-fenced");
    for mark in session.diagram().unwrap().marks.iter().filter(|mark| mark.at > 0) {
        let name = serde_json::to_value(mark.what.kind()).unwrap();
        holds(&session, &format!("events({}) > 0", name.as_str().unwrap()));
    }
    holds(&session, "events(topic-created) == 0");
}
