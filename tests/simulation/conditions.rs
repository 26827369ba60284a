//! Programs that decide by the current record, and warnings for conditions that cannot become true.

use std::collections::BTreeMap;

use steplog::internals::view::{Explanation, ProcessStatus, SceneOptions};
use steplog::native::experiment::read_lesson;

use crate::experiment_language::{TOPIC, client, experiment, measured};

const RECORDS: &str = r#"await send(t, a, good, partition 0)
await send(t, b, 坏数据, partition 0, header retry=1, header retry=2)
await send(t, null, "", partition 0)
await send(t, d, null, partition 1)"#;

/// A consumer that runs `body` for each of [`RECORDS`].
fn clients(body: &str) -> String {
    let body: String = body.lines().map(|line| format!("\n  {line}")).collect();
    client("P", "producer", RECORDS)
        + &client("C", "consumer", &format!("wait for P\ndrain(t)\nfor each record:{body}"))
}

fn printed(body: &str) -> Vec<String> {
    let mut lines: Vec<String> = measured(&clients(body))
        .printed
        .iter()
        .map(ToString::to_string)
        .collect();
    lines.sort();
    lines
}

fn java(body: &str) -> String {
    experiment("", &(TOPIC.to_string() + &clients(body)))
        .unwrap()
        .java("C")
        .unwrap()
        .lines
        .join("\n")
}

#[test]
fn a_condition_reads_the_current_record_with_or_without_braces() {
    for (condition, matching, in_java) in [
        (r#"value == "坏数据""#, &["0@1"][..], r#""坏数据".equals(record.value())"#),
        (r#"{value} == "坏数据""#, &["0@1"], r#""坏数据".equals(record.value())"#),
        (r#"key != "a""#, &["0@1", "0@2", "1@0"], r#"!"a".equals(record.key())"#),
        ("{offset} >= 1 and partition == 0", &["0@1", "0@2"], "record.offset() >= 1 && record.partition() == 0"),
        (r#"topic == "t" and partition > 0"#, &["1@0"], r#"record.topic().equals("t") && record.partition() > 0"#),
        (r#"header(retry) == "2""#, &["0@1"], r#""2".equals(headerOf(record, "retry"))"#),
        (r#"{header("retry")} != null"#, &["0@1"], r#"headerOf(record, "retry") != null"#),
        ("value == null", &["1@0"], "record.value() == null"),
        (r#"value == """#, &["0@2"], r#""".equals(record.value())"#),
        ("not key == null", &["0@0", "0@1", "1@0"], "record.key() != null"),
        (
            r#""{key}@{offset}" == "@2""#,
            &["0@2"],
            r#"(Objects.toString(record.key(), "") + "@" + String.valueOf(record.offset())).equals("@2")"#,
        ),
        (r#"value == "{key}""#, &["0@2"], r#"Objects.toString(record.key(), "").equals(record.value())"#),
        (r"key == `\\{key}`", &[], r#""{key}".equals(record.key())"#),
        (r#"value == '{"key": {n}}'"#, &[], r#""{\"key\": {n}}".equals(record.value())"#),
        ("key == header(retry)", &["0@2"], r#"Objects.equals(headerOf(record, "retry"), record.key())"#),
    ] {
        let body = format!("if {condition} :\n  print \"{{partition}}@{{offset}}\"");
        assert_eq!(printed(&body), matching, "{condition}");
        let unwrapped = java(&body).split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(unwrapped.contains(&format!("if ({in_java}) {{")), "{condition}: {}", java(&body));
    }
}

#[test]
fn a_string_can_have_a_header_and_other_braces_stay() {
    let body = r#"print '{key}{header(retry)}{header("retry")}'"#;
    assert_eq!(printed(body), ["", "a", "b22", "d"]);
    assert!(java(body).contains(r#"Objects.toString(headerOf(record, "retry"), "")"#), "{}", java(body));
    let data = r#"{"key": {}} ${user.name} {key: 1} {value.a=1}"#;
    assert_eq!(printed(&format!("if printed == []:\n  print '{data}'")), [data]);
}

/// The causes are those that kafka-clients 4.3.0 gives.
#[test]
fn a_failed_send_has_its_cause() {
    let program = r#"init_transactions
begin_transaction
try:
  await send(t, big of 2000 bytes)
catch:
  print "{class} {cause}"
send(t, small)
  on throw: print "{class} {cause}""#;
    let config = "config = { transactional.id = \"x\", max.request.size = 1000 }\n";
    let printed = measured(&(client("P", "producer", program) + config)).printed;
    let classes: Vec<_> = printed.iter().filter_map(|line| line.split(':').next()).collect();
    assert_eq!(classes, ["ExecutionException RecordTooLargeException", "KafkaException RecordTooLargeException"]);
}

#[test]
fn exactly_one_block_of_an_if_and_its_else_blocks_runs() {
    let body = r#"if partition == 1:
  print "first {key}"
else if offset < 2:
  if key == "a":
    print "inner {key}"
  else:
    print "inner else {key}"
else if offset < 1:
  print "not reached"
else:
  print "last {offset}"
print "next""#;
    assert_eq!(printed(body), ["first d", "inner a", "inner else b", "last 2", "next", "next", "next", "next"]);
    assert!(java(body).contains("        }\n    } else if (record.offset() < 1) {\n"), "{}", java(body));
}

#[test]
fn a_counter_keeps_a_name_that_a_record_also_has() {
    let body = "construct consumer()\n  on ok: offset += 1\nif offset == 4:\n  print \"fourth at {offset}\"";
    assert_eq!(printed(body).len(), 1);
}

#[test]
fn mistakes_in_a_decision_say_how_to_fix_them() {
    for (program, expected) in [
        ("if value == \"x\":\n  close", "`value` can only be used below `for each record:`"),
        ("if {count(ok)} == 1:\n  close", "an expression needs no braces: remove them"),
        (
            "for each record:\n  if value == bad:\n    close",
            "there is no measure or counter `bad`: a string needs quotes",
        ),
        ("for each record:\n  if vlaue == \"x\":\n    close", "(did you mean `value`?)"),
        ("for each record:\n  if headers.retry == \"1\":\n    close", "`topic` or `header(NAME)`"),
        ("for each record:\n  if value == 1:\n    close", "this is a number, but right of `==` must be a string"),
        ("if sorted(printed):\n  close", "a list of strings, but argument 1 of `sorted` must be a list of numbers"),
        ("if printed == ok:\n  close", "a list of numbers, but right of `==` must be a list of strings"),
        ("if 1 < count(ok) < 3:\n  close", "comparisons cannot be chained"),
        ("for each record:\n  if offset == null:\n    close", "only `key`, `value` and `header(NAME)` can be `null`"),
        ("普通 += 1", "to count records, write `handle as 普通` and read `普通.count`"),
        ("else:\n  close", "`else` must follow an `if` or `else if` block"),
        ("if true:\n  close\nelse:\n  close\nelse:\n  close", "`else` must follow an `if` or `else if` block"),
        ("if true:\n  close\nelif false:\n  close", "unknown statement `elif`: use `else if`"),
    ] {
        let error = experiment("", &(TOPIC.to_string() + &client("C", "consumer", program))).unwrap_err();
        assert!(error.message.to_string().contains(expected), "{program}: {error}");
    }
}

/// The text of the last step, in a file that has no problems.
fn conclusion(text: &str, knob: &str, value: &str) -> String {
    let lesson = read_lesson("mine", "mine.toml", text).unwrap();
    assert_eq!(lesson.warnings, []);
    let variant = lesson
        .variant(&BTreeMap::from([(knob.to_string(), value.to_string())]))
        .unwrap();
    let explanation = Explanation::of(variant, &SceneOptions::new(12, 10)).unwrap();
    assert_eq!(explanation.problem_texts(), [""; 0]);
    explanation.steps.last().unwrap().0.text.zh.clone()
}

const POISON_RECORD: &str = include_str!("../fixtures/inputs/poison-record.toml");

#[test]
fn a_first_attempt_at_a_lesson_on_a_poison_record_runs_as_written() {
    assert!(conclusion(POISON_RECORD, "fix", "dlq").contains("处理了 2 条"));
    assert!(conclusion(POISON_RECORD, "fix", "restart").contains("永远轮不到"));
}

#[test]
fn knobs_may_be_chinese_and_their_labels_plain_strings() {
    let text = POISON_RECORD
        .replace("\"fix\"", "\"对策\"")
        .replace("{ zh = \"重启\" }", "\"重启\"")
        .replace("\"dlq\"]", "\"死信\"]")
        .replace("dlq =", "\"死信\" =");
    assert!(conclusion(&text, "对策", "死信").contains("处理了 2 条"));
    let error = read_lesson("mine", "mine.toml", &text.replace("\"死信\" =", "死信 =")).unwrap_err();
    assert!(error.message.to_string().ends_with("put this key in quotes"), "{error}");
    let error = read_lesson("mine", "mine.toml", &text.replace("{handled.count}", "{对策}")).unwrap_err();
    assert!(error.message.to_string().contains("write `text.knob = \"对策\"`"), "{error}");
}

#[test]
fn handle_may_collect_under_a_chinese_name() {
    let text = POISON_RECORD
        .replace("handled.count", "成功.count")
        .replace("handle\n", "handle as 成功\n");
    assert!(conclusion(&text, "fix", "dlq").contains("处理了 2 条"));
}

#[test]
fn a_client_whose_program_ends_with_a_crash_is_shown_as_crashed() {
    let text = TOPIC.to_string() + &client("P", "producer", "await send(t, v)\ncrash");
    let lesson = read_lesson("mine", "mine.toml", &text).unwrap();
    let end = Explanation::of(&lesson.variants[0], &SceneOptions::new(12, 10))
        .unwrap()
        .end;
    assert_eq!(end.clients[0].status, ProcessStatus::Crashed);
}

fn warnings(rest: &str) -> Vec<String> {
    let text = TOPIC.to_string() + &client("P", "producer", "repeat forever every 1 s:\n  send(t, v)") + rest;
    read_lesson("mine", "mine.toml", &text)
        .unwrap()
        .warnings
        .into_iter()
        .map(|warning| warning.message.to_string())
        .collect()
}

fn goal(condition: &str) -> Vec<String> {
    warnings(&format!("[challenge]\ntask = \"t\"\ngoal = '{condition}'"))
}

/// Release be55118 ran these programs.
#[test]
fn braces_that_are_not_replaced_stay_literal_with_a_warning() {
    for (program, word) in [
        ("if last(printed) == \"{key}\":\n  close", "key"),
        ("for each record:\n  if value == \"v{i}\":\n    close", "i"),
        ("for each record:\n  if value == \"{kye}\":\n    close", "kye"),
        ("for each record:\n  if value == \"{delivery_count}\":\n    close", "delivery_count"),
        ("for each record:\n  if printed == [\"{key}\"]:\n    close", "key"),
        ("repeat 2:\n  restart(group.id=\"g{i}\")", "i"),
        ("print \"{header(n)}\"", "header(n)"),
        ("print \"{count(ok)}\"", "count(ok)"),
        ("for each record:\n  print \"{headers.n}\"", "headers.n"),
        ("for each record:\n  handle\nprint \"{handled.count}\"", "handled.count"),
    ] {
        let found = warnings(&client("C", "consumer", program));
        let expected = format!("`{{{word}}}` is not a placeholder");
        assert!(matches!(&found[..], [one] if one.contains(&expected)), "{program}: {found:?}");
    }
    let intended = "print `\\\\{count(ok)}`\nif count(matching(printed, \"{n}\")) > 0:\n  close";
    assert_eq!(warnings(&client("C", "consumer", intended)), [""; 0]);
    assert_eq!(printed("if printed == []:\n  print \"{count(ok)}\""), ["{count(ok)}"]);
}

#[test]
fn a_condition_that_cannot_become_true_gets_a_warning() {
    for (found, reason) in [
        (goal("count(by(ok, P)) >= 5"), "use `total_sent()`, `total_acknowledged()` or `total_failed()`"),
        (goal("acked(P, 4)"), "only the sends of programs, outside `repeat forever`"),
        (goal(r#"status(1) == "crash""#), "`status` is never `crash` (did you mean `crashed`?)"),
        (goal(r#"now() > 1 s and group_state(g) == "stable""#), "(did you mean `Stable`?)"),
        (goal("count(lost) < 0"), "a comparison is false for every value"),
        (goal("not total_sent() + 1 > 0"), "a comparison is false for every value"),
        (goal("false"), "it is constant"),
        (warnings("[[fault]]\nkind = \"kill\"\nnode = 1\nwhen = \"count(ok) == 3\""), "outside `repeat forever`"),
        (warnings(&client("C", "consumer", "wait until count(ok) > 0")), "outside `repeat forever`"),
    ] {
        assert!(matches!(&found[..], [one] if one.contains("can never be true") && one.contains(reason)), "{found:?}");
    }
}

#[test]
fn a_condition_that_can_become_true_gets_none() {
    for condition in [
        "count(ok) >= 5",
        "count(by(ok, P)) == 0",
        r#"status(1) != "crash""#,
        r#"status(1) == "crash" or total_failed() > 0"#,
        "total_sent() - total_acknowledged() < 0",
        "leader(t-0) < 0",
    ] {
        assert_eq!(goal(condition), [""; 0], "{condition}");
    }
    for lesson in crate::all_lessons() {
        assert_eq!(lesson.warnings, [], "{}", lesson.name);
    }
}

#[test]
fn a_json_file_is_told_the_format() {
    let error = read_lesson("mine", "mine.json", "{\n  \"topic\": []\n}").unwrap_err();
    assert_eq!(error.message.to_string(), "this looks like JSON, but an experiment file is TOML");
}
