//! Valid programs, and the errors for invalid ones.

use super::*;
use crate::protocol::node::{ConfigResource, NewTopic, TopicPartition};
use crate::simulator::script::QueryKind;
use crate::simulator::script::program::{AdminCall, Template};

fn read(text: &str) -> Result<Program, ParseError> {
    let names = Names {
        clients: vec!["AcksLab", "reader"],
        topics: vec![("a2.acks0", 1)],
        labels: vec!["alone"],
        ..Names::default()
    };
    Program::parse("AcksLab", ClientKind::Producer, text, &names)
}

#[test]
fn each_step_records_its_line() {
    let text = "# the chapter's\nrepeat 400 every 20 ms:\n  send(a2.acks0, v{i})\n    on ok: told_ok += 1\nclose";
    let program = read(text).unwrap();
    assert_eq!(program.lines.len(), 5);
    assert_eq!(program.counters, ["told_ok"]);
    let lines: Vec<u32> = program.steps.iter().map(|step| step.line).collect();
    assert_eq!(lines, [1, 2, 1, 4]);
    assert_eq!(program.steps[0].what, StatementKind::Repeat { times: 400, every: Duration::from_ms(20), end: 2 });
    assert_eq!(program.steps[2].what, StatementKind::End { head: 0 });
}

#[test]
fn a_send_accepts_every_field_of_a_producer_record() {
    let text = "send(a2.acks0, null, \"a # b\" of 9 bytes, partition 3, timestamp -5, header h=null) # that";
    let StatementKind::Send(send) = read(text).unwrap().steps.remove(0).what else { panic!("a send") };
    let value = send.value.unwrap();
    assert_eq!((send.key, send.partition, send.timestamp), (None, Some(3), Some(-5)));
    assert_eq!(
        (value.padded(value.text.0.clone()).as_str(), send.headers),
        ("a # b....", vec![("h".to_string(), None)])
    );
    let StatementKind::Send(send) = read("send(a2.acks0, partition)").unwrap().steps.remove(0).what else { panic!() };
    assert_eq!(send.value.unwrap().text.0, "partition");
}

#[test]
fn placeholder_values_are_not_expanded_again() {
    let template = Template("{class}: {message} in turn {i}".to_string());
    let words = [("class", "E".to_string()), ("message", "{class}".to_string())];
    assert_eq!(template.fill(7, &words), "E: {class} in turn 7");
}

#[test]
fn errors_have_a_position_and_a_fix() {
    let cases = [
        ("sned(a2.acks0, v)", "line 1, column 1: unknown statement `sned` (did you mean `send`?)".to_string()),
        ("send(a2.acks, v)", "line 1, column 6: there is no topic `a2.acks` (did you mean `a2.acks0`?)".into()),
        ("send(a2.acks0 v)", "line 1, column 15: expected `,`".into()),
        (
            "send(a2.acks0, )",
            "line 1, column 16: expected a value, e.g. `v{i}`, `\"two words\"` or `null`".into(),
        ),
        (
            "send(a2.acks0, v{i})",
            "line 1, column 16: `{i}` can only be used inside a loop".into(),
        ),
        ("repeat 0:", "line 1, column 8: expected a count from 1 to 1000000, or `until`".into()),
        ("repeat 4 every 20:\n  flush", "line 1, column 16: expected a duration such as `20 ms`, `6.5 s` or `2 min` (units: us, ms, s, min, h)".into()),
        ("repeat 4:\nflush", "line 1, column 1: this block needs at least one indented line below it".into()),
        ("repeat 2:\n    flush\n  flush", "line 3, column 3: this indentation matches no enclosing line: use the same spaces or tabs".into()),
        (
            "flush\n  flush",
            "line 2, column 3: unexpected indentation: a block starts with a line that ends in `:`".into(),
        ),
        ("flush now", "line 1, column 7: unexpected `now`: expected the end of the line".into()),
        ("wait for AcksLab", "line 1, column 10: a program cannot wait for itself".into()),
        ("wait for raeder", "line 1, column 10: there is no client `raeder` (did you mean `reader`?)".into()),
        (
            "await flush",
            "line 1, column 7: only a send can be awaited: expected `send(` or the end of the line".into(),
        ),
        ("await", "line 1, column 1: `await` needs an earlier `send`".into()),
        (
            "send(a2.acks0, k, v, partitoin 3)",
            "line 1, column 22: expected `partition 3`, `timestamp 1700000000000` or `header name=value` (did you \
             mean `partition`?)"
                .into(),
        ),
        ("send(a2.acks0, v, partition 3, partition 4)", "line 1, column 32: this option is given twice".into()),
        ("send(a2.acks0, v, partition 99999999999)", "line 1, column 29: expected a whole number".into()),
        (
            "send(a2.acks0, v of 0 bytes)",
            "line 1, column 21: expected a size from 1 to 8388608, e.g. `1000 bytes`".into(),
        ),
        ("send(a2.acks0, \"v)", "line 1, column 16: this string has no closing quote".into()),
        (
            "print \"{class}\"",
            "line 1, column 7: unknown placeholder `{class}`: use `{i}`, or `\\{` in backquotes for a literal brace".into(),
        ),
        (
            "construct produser(acks=1)",
            "line 1, column 11: expected one of producer, consumer, share-consumer, admin".into(),
        ),
        ("construct producer(acks 1)", "line 1, column 20: expected a key and its value, e.g. `acks=1`".into()),
        (
            "construct producer(acks=1)\n  on throw: told += 1",
            "line 2, column 3: this line must be indented directly below a send".into(),
        ),
        (
            "flush\n  on ok: told += 1",
            "line 2, column 3: this line must be indented directly below a client call that can fail"
                .into(),
        ),
        (
            "send(a2.acks0, v)\n  on ok: ok += 1",
            "line 2, column 10: `ok` is a built-in measure: give the counter another name, e.g. `ok_count`".into(),
        ),
        (
            "assign(a2.acks0-1, earliest)",
            "line 1, column 8: there is no partition `a2.acks0-1` (did you mean `a2.acks0-0`?)".into(),
        ),
        ("seek(a2.acks0-0, start)", "line 1, column 18: expected beginning, end or an offset".into()),
        ("", "line 1, column 1: a program needs at least one statement".into()),
        (
            "gap = produce_raw(a2.acks0-0, {pdi: 7})",
            "line 1, column 32: a raw request has no field `pdi` (did you mean `pid`?)".into(),
        ),
        (
            "produce_raw(a2.acks0-0, {magic: 300})",
            "line 1, column 33: expected a whole number from -128 to 127, or `{i}`".into(),
        ),
        ("produce_raw(a2.acks0-0, {crc: bad})", "line 1, column 31: expected one of right, wrong".into()),
        (
            "gap = flush",
            "line 1, column 7: `flush` has no result to store: expected one of describe, offsets, logs, quorum, group, \
             transaction, transaction_log, markers, position, end_offsets, group_metadata, produce_raw"
                .into(),
        ),
        ("x = describe(a2.acks0-0)", "line 1, column 5: `describe` needs a client with `kind = \"admin\"`".into()),
        ("wait until reached(alnoe)", "line 1, column 20: no program has the statement `reach alnoe` (did you mean `alone`?)".into()),
        (
            "wait until count(ok)",
            "line 1, column 12: this is a number, but a condition must be true or false".into(),
        ),
        (
            "db.insert(orders, {key}, v)",
            "line 1, column 19: `{key}` can only be used below `for each record:`".into(),
        ),
        ("db.inset(orders, k, v)", "line 1, column 4: unknown method `db.inset` (did you mean `insert`?)".into()),
        ("partitioner:\n  key vip: 0\nflush", "line 1, column 1: a partitioner must end with a rule for all other keys, e.g. `others: hash 0, 1`".into()),
        ("partitioner:\n  others: 0\n  key vip: 1", "line 3, column 3: no rule can follow `others`".into()),
        ("partitioner:\n  others: none", "line 2, column 11: expected a partition number".into()),
        ("flush\npartitioner:", "line 2, column 1: this block must come before the first statement".into()),
        ("interceptor I:\n  on sned: print \"x\"", "line 2, column 3: expected `on` and one of configure, send, ack, error, close (did you mean `send`?)".into()),
        ("interceptor I:\n  on ack: prefix \"x\"", "line 2, column 11: expected `print \"…\"`, `throw \"…\"`, or on send `prefix \"…\"` or `header name=value`".into()),
        ("for every record:", "line 1, column 5: expected `for each record:`".into()),
    ];
    for (text, wanted) in cases {
        assert_eq!(read(text).expect_err(text).to_string(), wanted, "{text}");
    }
}

fn read_admin(text: &str) -> Result<Program, ParseError> {
    let topics = vec![("t", 2)];
    Program::parse("A", ClientKind::Admin, text, &Names { topics, nodes: vec![1, 2], ..Names::default() })
}

#[test]
fn admin_statements_parse_to_queries_and_commands() {
    let program = read_admin("x = describe(t-1)\ny = quorum()\nx = describe(t-0)").unwrap();
    assert_eq!(program.kept, [("x".to_string(), QueryKind::Describe), ("y".to_string(), QueryKind::Quorum)]);
    let StatementKind::Ask { question, kept } = &program.steps[2].what else { panic!("{program:?}") };
    assert_eq!((question.of.as_ref().unwrap().partition, *kept), (0, 0));

    let admin = |text: &str| match read_admin(text).unwrap().steps.remove(0).what {
        StatementKind::Admin(command) => command,
        other => panic!("{other:?}"),
    };
    let topic = NewTopic {
        name: "u".to_string(),
        partitions: 2,
        replication_factor: 4,
        configs: vec![("min.insync.replicas".to_string(), "2".to_string())],
        ..NewTopic::default()
    };
    let created = admin("create_topic(u, partitions 2, replication_factor 4, min.insync.replicas=2)");
    assert_eq!(created, AdminCall::CreateTopics { topics: vec![topic] });

    let changes = vec![("retention.ms".to_string(), None), ("a".to_string(), Some("b c".to_string()))];
    let resource = ConfigResource::Broker(2);
    assert_eq!(
        admin("alter_config(node 2, retention.ms=null, a=\"b c\")"),
        AdminCall::AlterConfigs { resource, changes }
    );

    let partition = TopicPartition { topic: "t".to_string(), partition: 1 };
    assert_eq!(admin("elect(t-1, unclean)"), AdminCall::ElectLeaders { partition: partition.clone(), unclean: true });
    assert_eq!(admin("reassign(t-1, [2, 1])"), AdminCall::Reassign { partition, replicas: vec![2, 1] });
}

#[test]
fn errors_in_admin_statements_have_a_position_and_a_fix() {
    let cases = [
        ("x = describe(t-0)\nx = quorum()", "line 2, column 1: `x` already stores another kind of result"),
        ("x = describe(t-2)", "line 1, column 14: there is no partition `t-2` (did you mean `t-0`?)"),
        ("elect(t-0, clean)", "line 1, column 12: expected `preferred` or `unclean`"),
        ("alter_config(node 3, a=b)", "line 1, column 19: there is no node `3`"),
        ("alter_config(t)", "line 1, column 15: expected `,`"),
        ("create_topic(u, partitions two)", "line 1, column 28: expected a whole number"),
        ("delete_records(t-0, some)", "line 1, column 21: expected the first offset to keep"),
    ];
    for (text, wanted) in cases {
        assert_eq!(read_admin(text).expect_err(text).to_string(), wanted, "{text}");
    }
}

#[test]
fn labels_and_new_topics_are_known_before_the_programs_are_read() {
    let mut declarations = Declarations::default();
    declarations.read("reach alone\ncreate_topic(u, partitions 3, replication_factor 2)\nsend(t, reach)");
    declarations.read("  reach later # a comment\ncreate_topic(v, assignment [[1, 2], [2, 3]])\ncreate_topic(w)");
    assert_eq!(declarations.labels, ["alone", "later"]);
    assert_eq!(declarations.topics, [("u", 3), ("v", 2), ("w", 1)]);
}
