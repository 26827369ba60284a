//! Control flow, restarts, the database and consumer statements in experiment programs.

use std::sync::Arc;

use steplog::experiment::Lab;
use steplog::internals::experiment::Programs;
use steplog::node::{Address, Duration};
use steplog::sim::NoTrace;

use crate::experiment_language::{TOPIC, client, experiment, measured};

const GROUP: &str =
    "config = { \"group.id\" = \"g\", \"enable.auto.commit\" = false, \"auto.offset.reset\" = \"earliest\" }\n";

/// A producer that writes v0, v1 and v2 to t-0, and a member of group `g` with this program.
fn clients(program: &str) -> String {
    client("P", "producer", "repeat 3:\n  send(t, k{i}, v{i}, partition 0)\nclose")
        + &client("C", "consumer", program)
        + GROUP
}

fn printed(clients: &str) -> Vec<String> {
    measured(clients).printed.iter().map(ToString::to_string).collect()
}

fn run_for_a_second(program: &str) -> Lab {
    run_clients(&clients(program), Some(Duration::from_ms(1000)))
}

fn run_clients(clients: &str, until: Option<Duration>) -> Lab {
    let mut lab = Lab::new(Arc::new(experiment("", &(TOPIC.to_string() + clients)).unwrap()), None).unwrap();
    lab.warm_up(&mut NoTrace).unwrap();
    lab.run(until, &mut NoTrace);
    lab
}

#[test]
fn an_exception_leaves_inner_loops_and_continues_in_the_nearest_catch() {
    let program = r#"repeat 2:
  try:
    try:
      repeat 5:
        seek(t-0, 1)
        print "not reached"
    catch:
      print "inner {i} {class}"
      db.commit
  catch:
    print "outer {i} {class}"
try:
  print "no exception"
catch:
  print "not reached""#;
    let expected = [
        "inner 0 IllegalStateException",
        "outer 0 SQLException",
        "inner 1 IllegalStateException",
        "outer 1 SQLException",
        "no exception",
    ];
    assert_eq!(printed(&clients(program)), expected);
}

#[test]
fn a_crash_continues_at_the_next_enclosing_restart_or_ends_the_program() {
    let program = r#"repeat 3:
  crash
if true:
  restart(max.poll.records=1)
  print "not reached"
restart(max.poll.records=7) after 2 s
print config max.poll.records
restart
print config max.poll.records
crash
print "not reached""#;
    let measures = measured(&clients(program));
    assert_eq!(measures.printed, ["max.poll.records = 7".into(), "max.poll.records = 500".into()]);
    assert_eq!(measures.ended["C"], Duration::from_ms(2000));
}

#[test]
fn only_committed_database_writes_survive() {
    let program = r#"db.insert(a, old, 0)
db.begin
db.insert(a, committed, 1)
db.insert_once(a, committed, 2)
db.delete(a, old)
db.commit
db.begin
db.insert(a, rolled-back, 3)
db.rollback
db.begin
db.insert(a, crashed, 4)
restart
db.select(a)
for each record:
  print "{key}={value}""#;
    assert_eq!(printed(&clients(program)), ["committed=1"]);
}

#[test]
fn a_loop_that_never_waits_does_not_stop_the_clock() {
    let lab = run_for_a_second("repeat until false:\n  db.upsert(a, k, {i})");
    assert_eq!(lab.programs().measures().tables["a"], [("k".to_string(), "1000".to_string())]);
}

#[test]
fn processed_records_and_open_writes_can_be_inspected_during_a_run() {
    let lab = run_for_a_second(
        "wait for P\nrepeat 2:\n  assign(t-0, 1)\n  poll until 2 records\n  handle all\n  restart\ndb.begin\ndb.insert(a, k, v)\nwait 5 s",
    );
    let processed: Vec<_> = lab
        .programs()
        .processed(1)
        .iter()
        .map(|record| (record.run, record.offset))
        .collect();
    assert_eq!(processed, [(0, 1), (0, 2), (1, 1), (1, 2)]);
    assert_eq!(lab.programs().uncommitted_writes(1)[0].key, "k");
    assert!(lab.programs().measures().tables["a"].is_empty());
}

#[test]
fn a_listener_commits_on_revocation_and_the_consumer_can_rewind_to_that_offset() {
    let program = r#"wait for P
restart(max.poll.records=1)
subscribe(pattern "t.*")
  on revoked: commit_sync
  on revoked: print "revoked {partitions}"
poll until 1 record
unsubscribe
subscribe(t)
poll until caught up
seek_to_committed
poll until caught up
for each record:
  print "{topic}-{partition}@{offset}""#;
    assert_eq!(printed(&clients(program)), ["revoked [t-0, t-1]", "t-0@1", "t-0@2"]);
}

#[test]
fn internal_topics_are_replicated_when_the_cluster_has_several_brokers() {
    let experiment = experiment("[[cluster.node]]\nid = 2\nroles = [\"broker\"]", "").unwrap();
    let properties =
        experiment.cluster.nodes[0].properties(&experiment, |node, _| Address { host: node.host(), port: 9092 });
    assert_eq!(properties["offsets.topic.replication.factor"], "2");
    assert_eq!(properties["transaction.state.log.replication.factor"], "2");
}

#[test]
fn the_first_member_of_a_group_is_assigned_without_delay() {
    assert!(
        run_for_a_second("subscribe(t)\npoll until assigned")
            .programs()
            .ended()
    );
}

#[test]
fn an_admin_adds_partitions_and_deletes_a_topic() {
    let program = "create_partitions(t, 3)\nwait until leader(t-2) == 1\nrepeat 2:\n  delete_topic(t)\n    on error: print \"{class}\"";
    assert_eq!(printed(&client("A", "admin", program)), ["UnknownTopicOrPartitionException"]);
}

#[test]
fn a_run_on_a_shared_cluster_has_its_own_group() {
    let experiment = Arc::new(experiment("", &(TOPIC.to_string() + &clients("close"))).unwrap());
    let client = Programs::new(experiment)
        .with_topic_suffix(".run1")
        .client_to_start(1)
        .unwrap();
    assert!(client.config["group.id"].starts_with("g.run1."), "{client:?}");
}

/// The offsets in the order of processing, and the milliseconds from the first submit to the program's end. Offset 0
/// takes 300 ms and the others 100 ms each.
fn run_workers(start: &str, then: &str) -> (Vec<i64>, u64) {
    let consumer = format!(
        "workers.start({start})\nwait for P\ndrain(t)\nreach submitted\nfor each record:\n  if offset == 0:\n    \
         workers.submit(300 ms)\n  else:\n    workers.submit(100 ms)\n{then}"
    );
    let producer = client("P", "producer", "repeat 3:\n  send(t, k, v{i})\nclose");
    let lab = run_clients(&(producer + &client("C", "consumer", &consumer)), None);
    let programs = lab.programs();
    let measures = lab.programs().measures();
    let index = lab
        .experiment()
        .clients
        .iter()
        .position(|client| client.name == "C")
        .unwrap();
    let offsets = programs.processed(index).iter().map(|record| record.offset).collect();
    (offsets, (measures.ended["C"].0 - measures.reached["submitted"].0) / 1000)
}

#[test]
fn workers_reorder_records_unless_the_key_selects_the_thread() {
    assert_eq!(run_workers("2", ""), (vec![1, 2, 0], 300));
    assert_eq!(run_workers("1", ""), (vec![0, 1, 2], 500));
    assert_eq!(run_workers("2, by key", ""), (vec![0, 1, 2], 500));
}

#[test]
fn a_crash_drops_the_records_that_workers_have_not_finished() {
    assert_eq!(run_workers("2", "wait 150 ms\ncrash"), (vec![1], 150));
    assert_eq!(run_workers("2", "workers.wait\ncrash"), (vec![1, 2, 0], 300));
}

#[test]
fn a_full_worker_pool_blocks_the_program() {
    // Of 1,005 records, five must finish before the last submit returns.
    let flood = "repeat 334:\n  for each record:\n    workers.submit(100 ms)\ncrash";
    assert_eq!(run_workers("1", flood), (vec![0, 1, 2, 0, 1], 700));
}

#[test]
fn an_error_is_reported_on_its_line_with_the_fix() {
    let cases = [
        ("consumer", "handle", "put it below `for each record:`, or write `handle all`"),
        ("consumer", "commit_sync(record)", "`record` can only be used below `for each record:`"),
        ("consumer", "workers.wait", "`workers.start(THREADS)` must be the first statement"),
        ("consumer", "workers.start(0)", "a number of threads from 1 to 64"),
        ("consumer", "workers.start(2, keyed)", "expected `by key`"),
        ("consumer", "poll until", "expected `5 records`, `assigned`, `caught up` or a condition"),
        ("consumer", "poll until five records", "expected a whole number"),
        ("consumer", "if true\n  close", "expected `:`"),
        ("consumer", "if handled.cuont == 1:\n  handle all", "did you mean `count`?"),
        ("consumer", "try:\n  close", "needs a `catch:`"),
        ("consumer", "catch:\n  close", "must follow a `try:`"),
        ("consumer", "send_offsets", "starts with `use PRODUCER`"),
        ("consumer", "use P", "and no `program`"),
        ("consumer", "restart(gruop.id=a)", "`group.id`"),
        ("consumer", "restart(bootstrap.servers=a:1)", "set by the run mode"),
        ("consumer", "on lost: commit_sync", "below `subscribe`"),
        ("consumer", "x = group(g)", "`kind = \"admin\"`"),
        ("producer", "subscribe(t)", "`kind = \"consumer\"`"),
        ("admin", "x = group(h)", "no client has the group.id `h` (did you mean `g`?)"),
    ];
    let error =
        |kind, program| experiment("", &[TOPIC, &clients("close"), &client("X", kind, program)].concat()).unwrap_err();
    let first_line = error("admin", "nonsense").line;
    for (kind, program, expected) in cases {
        let error = error(kind, program);
        assert!(error.line == first_line && error.message.to_string().contains(expected), "{program}: {error}");
    }
}
