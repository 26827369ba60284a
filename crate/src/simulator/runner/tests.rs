//! Drives the runner with scripted client replies.

use std::sync::Arc;

use bytes::Bytes;

use super::*;
use crate::basics::message::Language;
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{
    AdminCommand, ConsumerRecord, Exception, OffsetSource, PartitionState, RawField, RawResponse, RecordMetadata,
    ReplicaRead, TopicPartition,
};
use crate::simulator::experiment::{
    Cluster, Fault, FaultKind, FaultTransition, Focus, Links, NodeSelector, Opening, Text, Until, When,
};
use crate::simulator::script::expression::Value;
use crate::simulator::script::program::Program;
use crate::simulator::script::{ClientKind, ClusterField, Names, Topic};

fn experiment(program: &str) -> Arc<Experiment> {
    let text = || Text { en: String::new(), zh: String::new() };
    let client = |name: &str, kind| Client { name: name.to_string(), kind, config: BTreeMap::new() };
    let names = parse_names();
    let topic = Topic {
        name: "t".to_string(),
        partitions: 1,
        replication_factor: 1,
        assignment: Vec::new(),
        config: BTreeMap::new(),
    };
    Arc::new(Experiment {
        name: "made-up".to_string(),
        title: text(),
        about: text(),
        seed: 1,
        focus: Focus::default(),
        opening: Opening { at: Duration::ZERO, question: text(), asks: Vec::new() },
        cluster: Cluster { nodes: Vec::new(), features: BTreeMap::new(), rules_off: Vec::new() },
        topics: vec![topic],
        links: Links { delay: Duration::ZERO, jitter: Duration::ZERO, bytes_per_second: 0 },
        clients: vec![client("P", ClientKind::Producer), client("C", ClientKind::Consumer)],
        programs: vec![
            Program::parse("P", ClientKind::Producer, program, &names).unwrap(),
            Program::parse("C", ClientKind::Consumer, "wait for P\nassign(t-0, earliest)\npoll 5 ms", &names).unwrap(),
        ],
        faults: Vec::new(),
        facts: Vec::new(),
        places: Vec::new(),
        left_out: Vec::new(),
    })
}

fn parse_names() -> Names<'static> {
    Names { clients: vec!["P", "C"], topics: vec![("t", 1)], labels: vec!["alone"], ..Names::default() }
}

fn acked(offset: i64) -> Reply {
    let partition = TopicPartition { topic: "t".to_string(), partition: 0 };
    Reply::Acked(RecordMetadata { partition, offset, timestamp: 0 })
}

#[test]
fn the_repeat_interval_starts_when_the_last_send_returns() {
    let mut programs = Programs::new(experiment("repeat 2 every 20 ms:\n  send(t, v{i})\n    on ok: told += 1"));
    let mut out = Vec::new();
    programs.begin(Instant(1_000), &mut out);
    let [Order { client: 0, call, command: Command::Send(record), line: Some(1) }] = &out[..] else {
        panic!("{out:?}")
    };
    assert_eq!(record.value.as_deref(), Some(&b"v0"[..]));
    assert_eq!(programs.next_timeout(), None, "send() has not returned");

    let call = *call;
    let mut out = Vec::new();
    programs.reply(Instant(5_001_000), 0, call, &Reply::Returned, &mut out);
    assert_eq!(programs.next_timeout(), Some(Instant(5_021_000)));
    programs.reply(Instant(5_002_000), 0, call, &acked(-1), &mut out);
    programs.tick(Instant(5_021_000), &mut out);
    assert_eq!(out.len(), 1);

    let sends = &programs.measures().sends;
    assert_eq!(sends[0].returned_at, Some(Duration(5_000_000)));
    assert_eq!(sends[1].sent_at, Duration(5_020_000));
    assert_eq!(programs.measures().counters["told"], 1);
}

#[test]
fn an_awaited_send_waits_for_its_callback_and_a_waiting_program_for_the_end_of_the_other() {
    let mut programs = Programs::new(experiment("await send(t, v)\nclose"));
    let mut out = Vec::new();
    programs.begin(Instant(0), &mut out);

    let send = out.remove(0).call;
    programs.reply(Instant(1), 0, send, &Reply::Returned, &mut out);
    assert_eq!((out.len(), programs.line_of(0)), (0, Some(0)));
    programs.reply(Instant(2), 0, send, &acked(7), &mut out);

    let close = out.remove(0);
    assert!(matches!(close.command, Command::Close { .. }));
    programs.reply(Instant(3), 0, close.call, &Reply::Done, &mut out);
    assert!(matches!(&out[..], [Order { client: 1, command: Command::Assign { .. }, .. }]), "{out:?}");
    assert_eq!(programs.measures().ended["P"], Duration(3));
    let outcome = programs.measures().sends[0].outcome.as_ref().unwrap();
    assert_eq!(outcome.result.as_ref().unwrap().offset, 7);
    assert!(!programs.ended());
}

#[test]
fn a_topic_suffix_is_hidden_from_the_programs() {
    let mut programs = Programs::new(experiment("send(t, v)\nclose")).with_topic_suffix("-x1");
    let mut out = Vec::new();
    programs.begin(Instant(0), &mut out);
    let Command::Send(record) = &out[0].command else { panic!("{out:?}") };

    assert_eq!(record.topic, "t-x1");
    let message = "Topic t-x1 not present in metadata after 5000 ms.".to_string();
    let call = out[0].call;
    let thrown = Reply::Failed(Exception::new("TimeoutException", message));
    programs.reply(Instant(1), 0, call, &thrown, &mut out);

    let exception = programs.measures().exception_of(0).unwrap();
    assert_eq!(exception, "TimeoutException: Topic t not present in metadata after 5000 ms.");
    assert_eq!(programs.line_of(0), Some(0), "the callback comes first: send() has not returned");
}

#[test]
fn a_drain_that_times_out_names_its_topic_without_the_suffix() {
    let mut programs = Programs::new(experiment("drain(t)")).with_topic_suffix("-x1");
    let mut out = Vec::new();
    programs.begin(Instant(0), &mut out);

    let ends = Reply::Offsets(vec![(TopicPartition { topic: "t-x1".to_string(), partition: 0 }, 1)]);
    for reply in [Reply::Partitions(1), Reply::Done, Reply::Done, ends] {
        programs.reply(Instant(0), 0, out.remove(0).call, &reply, &mut out);
    }

    let nothing = Reply::Polled { records: Vec::new(), batches: Vec::new() };
    programs.reply(Instant(20_000_000), 0, out.remove(0).call, &nothing, &mut out);
    assert_eq!(programs.measures().failures[0].what, "drain(t): no records for 20 s");
    assert_eq!(programs.failure_messages()[0].text(Language::Chinese), "drain(t)：20 秒内没有读到消息");
}

#[test]
fn an_exception_outside_a_send_ends_the_run_and_names_its_line() {
    let mut programs = Programs::new(experiment("flush"));
    let mut out = Vec::new();
    programs.begin(Instant(0), &mut out);
    let exception = Exception::new("TimeoutException", "no".to_string());
    programs.reply(Instant(1), 0, out[0].call, &Reply::Failed(exception), &mut Vec::new());

    let failure = &programs.measures().failures[0];
    assert_eq!((failure.client.as_str(), failure.line), ("P", Some(0)));
    assert_eq!(failure.what, "TimeoutException: no");
    assert!(programs.ended());
}

fn record(offset: i64, key: &str, value: &str) -> ConsumerRecord {
    ConsumerRecord {
        partition: TopicPartition { topic: "t".to_string(), partition: 0 },
        offset,
        timestamp: 0,
        leader_epoch: 0,
        key: Some(key.to_string().into()),
        value: Some(value.to_string().into()),
        headers: Vec::new(),
    }
}

#[test]
fn a_unique_key_deduplicates_rows() {
    let program = "poll 5 ms\nfor each record:\n  db.insert(all, {key}, {value})\n  db.insert_once(once, {key}, {value})\n  \
                   db.upsert(last, {key}, {value})\nflush";
    let mut programs = Programs::new(experiment(program));
    let mut out = Vec::new();
    programs.begin(Instant(0), &mut out);

    let records = vec![record(0, "k7", "paid"), record(1, "k8", "paid"), record(2, "k7", "again")];
    let call = out.remove(0).call;
    programs.reply(Instant(1), 0, call, &Reply::Polled { records, batches: Vec::new() }, &mut out);
    assert!(matches!(out[0].command, Command::Flush), "{out:?}");

    let tables = &programs.measures().tables;
    let row = |key: &str, value: &str| (key.to_string(), value.to_string());
    assert_eq!(tables["all"], [row("k7", "paid"), row("k8", "paid"), row("k7", "again")]);
    assert_eq!(tables["once"], [row("k7", "paid"), row("k8", "paid")]);
    assert_eq!(tables["last"], [row("k7", "again"), row("k8", "paid")]);
}

#[test]
fn for_each_record_is_skipped_without_records() {
    let mut programs = Programs::new(experiment("for each record:\n  db.insert(all, {key}, {value})\nflush"));
    let mut out = Vec::new();
    programs.begin(Instant(0), &mut out);
    assert!(matches!(out[0].command, Command::Flush), "{out:?}");
    assert!(programs.measures().tables["all"].is_empty());
}

#[test]
fn responses_to_raw_requests_are_stored_by_name() {
    let program = "repeat 2:\n  gap = produce_raw(t-0, {pid: 7, sequence: {i}})\nproduce_raw(t-0)";
    let mut programs = Programs::new(experiment(program));
    let mut out = Vec::new();
    programs.begin(Instant(0), &mut out);
    let answers = [
        RawResponse::Answered { error_code: 45, base_offset: -1, record_errors: 0 },
        RawResponse::Closed,
        RawResponse::Silent,
    ];
    for (iteration, answer) in (0..).zip(answers) {
        let Order { call, command: Command::ProduceRaw(raw), .. } = out.remove(0) else { panic!("{out:?}") };
        assert_eq!(raw.get(RawField::Sequence), (iteration < 2).then_some(iteration));
        programs.reply(Instant(1), 0, call, &Reply::Produced(answer), &mut out);
    }

    assert_eq!(programs.measures().answers["gap"], answers[..2]);
}

fn failed(class: &'static str) -> Reply {
    Reply::Failed(Exception::new(class, "no".to_string()))
}

/// Gives `Returned` for every send that was ordered, then its callback.
fn answer(programs: &mut Programs, orders: Vec<Order>, callback: &Reply) -> Vec<Order> {
    let mut out = Vec::new();
    for order in orders
        .iter()
        .filter(|order| matches!(order.command, Command::Send(_)))
    {
        programs.reply(Instant(1), order.client, order.call, &Reply::Returned, &mut out);
        programs.reply(Instant(2), order.client, order.call, callback, &mut out);
    }
    out
}

#[test]
fn output_of_a_program_and_its_callbacks_is_in_order() {
    let text = "repeat 2:\n  send(t, v{i})\n    on ok: print \"{metadata} in turn {i}\"\n  print \"sent {i}\"\n  await";
    let mut programs = Programs::new(experiment(text));
    let mut out = Vec::new();
    programs.begin(Instant(0), &mut out);

    let again = answer(&mut programs, out, &acked(3));
    assert_eq!(again.len(), 1, "the second send waits for the first's callback");
    answer(&mut programs, again, &acked(4));

    let printed: Vec<&str> = programs.measures().printed.iter().map(AsRef::as_ref).collect();
    assert_eq!(printed, ["sent 0", "t-0@3 in turn 0", "sent 1", "t-0@4 in turn 1"]);
}

#[test]
fn a_record_is_sent_with_all_its_options() {
    let text = "send(t, null, v of 4 bytes, partition 7, timestamp 5, header a=b, header c=null)\nsend(t, k, null)";
    let mut programs = Programs::new(experiment(text));
    let mut out = Vec::new();
    programs.begin(Instant(0), &mut out);

    let Command::Send(record) = &out[0].command else { panic!("{out:?}") };
    assert_eq!((record.partition, record.timestamp), (Some(7), Some(5)));
    assert_eq!((record.key.as_deref(), record.value.as_deref()), (None, Some(&b"v..."[..])));
    assert_eq!(record.headers, [("a".to_string(), Some("b".into())), ("c".to_string(), None)]);

    let again = answer(&mut programs, out, &acked(0));
    let Command::Send(record) = &again[0].command else { panic!("{again:?}") };
    assert_eq!((record.key.as_deref(), record.value.as_deref()), (Some(&b"k"[..]), None));
}

#[test]
fn a_failed_awaited_send_ends_a_program_without_on_error() {
    for (line, continues) in [("", false), ("\n  on error: print \"{class}\"", true)] {
        let mut programs = Programs::new(experiment(&format!("await send(t, v){line}\nflush")));
        let mut out = Vec::new();
        programs.begin(Instant(0), &mut out);
        let next = answer(&mut programs, out, &failed("TimeoutException"));
        assert_eq!(next.iter().filter(|order| order.client == 0).count(), usize::from(continues));
        let failures = &programs.measures().failures;
        assert_eq!(failures.is_empty(), continues, "{failures:?}");
        assert!(
            failures
                .iter()
                .all(|failure| failure.what == "ExecutionException: TimeoutException: no")
        );
    }
}

#[test]
fn an_exception_from_send_itself_skips_the_callback() {
    let text = "send(t, v)\n  on error: print \"callback\"\n  on throw: print \"{class}: {message}\"\nflush";
    let mut programs = Programs::new(experiment(text));
    let mut out = Vec::new();
    let mut next = Vec::new();
    programs.begin(Instant(0), &mut out);

    let thrown = Exception::new("IllegalStateException", "closed".to_string());
    programs.reply(Instant(1), 0, out[0].call, &Reply::Threw(thrown), &mut next);
    assert_eq!(next.len(), 1, "the program continues");

    let measures = programs.measures();
    assert_eq!(measures.printed, ["IllegalStateException: closed".into()]);
    assert!(measures.sends[0].threw);
}

#[test]
fn a_constructor_exception_includes_its_cause() {
    let text = "construct producer(acks=1, enable.idempotence=true)\n  on error: print \"{class} {cause}\"\n\
                construct producer(delivery.timeout.ms=1)\n  on error: print \"{message}; {cause}\"\n\
                construct consumer(bootstrap.servers=null)\n  on error: print \"{message}\"\n\
                construct producer(acks=0)\n  on ok: print \"made\"\nprint config linger.ms";
    let mut programs = Programs::new(experiment(text));
    programs.begin(Instant(0), &mut Vec::new());

    let printed: Vec<&str> = programs.measures().printed.iter().map(AsRef::as_ref).collect();

    let wanted = [
        "ConfigException ",
        "Failed to construct kafka producer; ConfigException: delivery.timeout.ms should be equal to or larger than \
         linger.ms + request.timeout.ms",
        "Missing required configuration \"bootstrap.servers\" which has no default value.",
        "made",
        "linger.ms = 5",
    ];
    assert_eq!(printed, wanted);
}

#[test]
fn plugin_output_is_measured_and_prefixed_values_are_identified() {
    let text = "interceptor A:\n  on send: prefix \"a-\"\ninterceptor B:\n  on send: prefix \"b-\"\n  on send: throw \"no\"\n\
                interceptor C:\n  on send: prefix \"c-\"\nsend(t, v)";
    let mut programs = Programs::new(experiment(text));
    let mut out = Vec::new();
    let configured = Reply::Printed("configured".to_string());
    programs.reply(Instant(0), 0, CallId::NONE, &configured, &mut out);
    programs.begin(Instant(0), &mut out);

    assert_eq!(programs.measures().printed, ["configured".into()]);
    assert_eq!(programs.recorder.id_of(&record(0, "k", "c-a-v"), &programs.suffix), Some(0));
    assert_eq!(programs.recorder.id_of(&record(0, "k", "v"), &programs.suffix), None);
}

/// Takes the only order, which must be an admin command.
fn take_admin_call(out: &mut Vec<Order>) -> (CallId, AdminCommand) {
    let Order { call, command: Command::Admin(command), .. } = out.remove(0) else { panic!("{out:?}") };
    assert!(out.is_empty(), "{out:?}");
    (call, command)
}

fn admin_program(program: &str) -> Programs {
    let mut experiment = Arc::unwrap_or_clone(experiment("reach alone"));
    let names = Names { may_query_cluster: true, ..parse_names() };
    experiment
        .clients
        .push(Client { name: "A".to_string(), kind: ClientKind::Admin, config: BTreeMap::new() });
    experiment.programs = vec![Program::parse("A", ClientKind::Admin, program, &names).unwrap()];
    Programs::new(Arc::new(experiment))
}

fn led_by(leader: i32, isr: &[i32]) -> Reply {
    let isr = isr.to_vec();
    let replicas = vec![2, 1];
    Reply::Partition(PartitionState { leader, isr, replicas, ..PartitionState::default() })
}

const MS: u64 = 1_000;

#[test]
fn wait_until_queries_the_cluster_until_its_condition_holds() {
    let mut programs =
        admin_program("wait until isr(t-0) == [1, 2] and leader(t-0) == 1\nreach alone\nx = describe(t-0)");
    let mut out = Vec::new();
    programs.begin(Instant(0), &mut out);

    let (call, command) = take_admin_call(&mut out);
    assert!(matches!(command, AdminCommand::DescribePartition { .. }), "both fields come in one response");
    programs.reply(Instant(5 * MS), 2, call, &led_by(2, &[2, 1]), &mut out);
    assert_eq!((out.len(), programs.next_timeout()), (0, Some(Instant(105 * MS))));

    programs.tick(Instant(105 * MS), &mut out);
    let (timed_out, _) = take_admin_call(&mut out);

    // The request times out and is retried. Its late response is ignored.
    programs.tick(Instant(1_105 * MS), &mut out);
    let (call, _) = take_admin_call(&mut out);
    programs.reply(Instant(1_106 * MS), 2, timed_out, &led_by(1, &[1, 2]), &mut out);
    assert!(out.is_empty());
    programs.reply(Instant(1_107 * MS), 2, call, &led_by(1, &[2, 1]), &mut out);
    assert_eq!(programs.measures().reached["alone"], Duration(1_107 * MS));

    let (call, _) = take_admin_call(&mut out);
    programs.reply(Instant(1_108 * MS), 2, call, &led_by(1, &[2, 1]), &mut out);
    assert_eq!(programs.measures().kept["x"][3], (ClusterField::Isr, Value::List(vec![1, 2])));
    assert!(programs.ended());
}

#[test]
fn logs_reads_each_replica_and_tolerates_an_unavailable_one() {
    let mut programs = admin_program("x = logs(t-0)");
    let mut out = Vec::new();
    programs.begin(Instant(0), &mut out);

    let (call, _) = take_admin_call(&mut out);
    programs.reply(Instant(1), 2, call, &led_by(2, &[2]), &mut out);
    for offset in [3, 5] {
        let (call, command) = take_admin_call(&mut out);
        assert!(matches!(command, AdminCommand::ListOffset { from: OffsetSource::Replica(2), .. }), "{command:?}");
        programs.reply(
            Instant(2),
            2,
            call,
            &Reply::ListedOffset(crate::protocol::node::OffsetAndTimestamp {
                offset,
                timestamp: -1,
                leader_epoch: None,
            }),
            &mut out,
        );
    }

    let (call, command) = take_admin_call(&mut out);
    assert!(matches!(command, AdminCommand::FetchReplica { of: 2, offset: 3, .. }), "{command:?}");
    let read = ReplicaRead { high_watermark: 4, records: Bytes::new() };
    programs.reply(Instant(3), 2, call, &Reply::Replica(read), &mut out);

    let (_, command) = take_admin_call(&mut out);
    assert!(matches!(command, AdminCommand::ListOffset { from: OffsetSource::Replica(1), .. }), "{command:?}");
    programs.tick(Instant(2_000 * MS), &mut out);

    let list = |numbers: [i64; 2]| Value::List(numbers.to_vec());
    let kept = &programs.measures().kept["x"];
    assert_eq!(
        kept[..3],
        [
            (ClusterField::LogStart, list([3, -1])),
            (ClusterField::LogEnd, list([5, -1])),
            (ClusterField::HighWatermark, list([4, -1])),
        ]
    );
}

#[test]
fn an_admin_error_runs_on_error_or_ends_the_program() {
    let text = "elect(t-0, preferred)\n  on error: print \"{class}: {message}\"\nelect(t-0, unclean)";
    let mut programs = admin_program(text);
    let mut out = Vec::new();

    programs.begin(Instant(0), &mut out);
    for _ in 0..2 {
        let (call, _) = take_admin_call(&mut out);
        programs.reply(Instant(1), 2, call, &failed("ElectionNotNeededException"), &mut out);
    }

    assert_eq!(programs.measures().printed, ["ElectionNotNeededException: no".into()]);
    assert_eq!(programs.measures().failures[0].line, Some(2));
}

#[test]
fn a_fault_waits_for_a_label_to_begin_and_for_another_condition_to_end() {
    let mut experiment = Arc::unwrap_or_clone(experiment("wait 5 ms\nreach alone\nwait 5 ms"));
    let names = Names { faults: 1, ..parse_names() };
    let condition = |text: &str| crate::simulator::script::expression::parse_condition(text, &names).unwrap();
    experiment.faults = vec![Fault {
        begins: When::Once(condition("reached(alone)")),
        what: FaultKind::Pause {
            node: NodeSelector::Node(1),
            ends: Until::Once(condition("fault_at(1) == 5 and ended(P) > 9")),
        },
    }];

    let mut programs = Programs::new(Arc::new(experiment));
    let mut out = Vec::new();
    programs.begin(Instant(0), &mut out);
    assert_eq!(programs.faults_due(), []);

    programs.tick(Instant(5 * MS), &mut out);
    assert_eq!(programs.faults_due(), [(0, FaultTransition::Begins)]);
    programs.fault_began(Instant(5 * MS), 0);
    assert_eq!(programs.faults_due(), []);

    programs.tick(Instant(10 * MS), &mut out);
    assert_eq!(programs.faults_due(), [(0, FaultTransition::Ends)]);
}

#[test]
fn a_send_in_an_endless_loop_has_its_topic_and_its_await_throws() {
    let program = "repeat forever every 1 ms:\n  await send(t, v)\n    on ok: print \"{metadata}\"";
    let mut programs = Programs::new(experiment(program));
    let mut out = Vec::new();
    programs.begin(Instant(0), &mut out);

    for (now, callback) in [(Instant(0), acked(7)), (Instant(MS), failed("TimeoutException"))] {
        programs.tick(now, &mut out);
        let call = out.remove(0).call;
        programs.reply(now, 0, call, &Reply::Returned, &mut out);
        programs.reply(now, 0, call, &callback, &mut out);
    }

    let measures = programs.measures();
    assert_eq!(measures.printed, ["t-0@7".into()]);
    assert_eq!(measures.failures[0].what, "ExecutionException: TimeoutException: no");
    assert!(measures.sends.is_empty());
}
