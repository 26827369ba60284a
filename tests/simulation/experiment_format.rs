//! The experiment format: spellings that it accepts, errors and limits, and how records are matched to sends.

use std::sync::Arc;

use steplog::experiment::{Experiment, Lab, RunMode};
use steplog::internals::experiment::vocabulary;
use steplog::internals::native::diagnose;
use steplog::internals::script::Value;
use steplog::native::experiment::read;
use steplog::sim::NoTrace;

const TOPIC: &str = "[[topic]]\nname = 't'\n";

fn client(name: &str, kind: &str, program: &str) -> String {
    format!("[[client]]\nname = '{name}'\nkind = '{kind}'\nprogram = '''\n{program}\n'''\n")
}

/// A producer with this program, followed by `rest`, and a consumer that drains the topic afterwards.
fn file(program: &str, rest: &str) -> String {
    [TOPIC, &client("C", "consumer", "wait for P\ndrain(t)"), &client("P", "producer", program), rest].concat()
}

fn compile(text: &str) -> Experiment {
    read("mine", "mine.toml", text).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

fn values(text: &str, expressions: &[&str]) -> Vec<Option<Value>> {
    let facts: String = expressions
        .iter()
        .map(|is| format!("\n[[fact]]\nkind = 'timing'\nis = '''{is}'''"))
        .collect();
    let mut lab = Lab::new(Arc::new(compile(&(text.to_string() + &facts))), None).unwrap();
    lab.warm_up(&mut NoTrace).unwrap();
    lab.run(None, &mut NoTrace);
    assert!(lab.programs().ended() && lab.programs().measures().failures.is_empty(), "{text}");
    lab.report(RunMode::Run, true)
        .facts
        .into_iter()
        .map(|fact| fact.value)
        .collect()
}

fn lists<const N: usize>(lists: [&[i64]; N]) -> [Option<Value>; N] {
    lists.map(|list| Some(Value::List(list.to_vec())))
}

/// The text that each error points at, and its message.
fn errors(text: &str) -> Vec<(String, String)> {
    let units: Vec<u16> = text.encode_utf16().collect();
    let token = |from: u32, to: u32| String::from_utf16(&units[from as usize..to as usize]).unwrap();
    diagnose(text)
        .into_iter()
        .map(|error| (token(error.from, error.to), error.message))
        .collect()
}

#[test]
fn each_spelling_of_a_value_gives_its_bytes_and_its_java() {
    let cases = [
        (r#""{\"id\": {i}}""#, r#"{"id": 0}"#, r#""{\"id\": " + i + "}""#),
        (r#"'{"id": "a\n"}'"#, r#"{"id": "a\n"}"#, r#""{\"id\": \"a\\n\"}""#),
        (
            r##"{"a": {"b": [{i}, "#)}"]}}"##,
            r##"{"a": {"b": [0, "#)}"]}}"##,
            r##""{\"a\": {\"b\": [" + i + ", \"#)}\"]}}""##,
        ),
        ("{}", "{}", r#""{}""#),
        (r"`\{i} {i%2}`", "{i} 0", r#""{i} " + i % 2"#),
        (r#""C:\new\\{i}""#, r"C:\new\\0", r#""C:\\new\\\\" + i"#),
        (r"`a\tb\n\\ \u4e2d \d`", "a\tb\n\\ 中 \\d", r#""a\011b\012\\ 中 \\d""#),
        ("订单{i}", "订单0", r#""订单" + i"#),
        ("“已付，#1”", "已付，#1", r#""已付，#1""#),
        ("\"他说“好”\"", "他说“好”", "\"他说“好”\""),
        ("nullable", "nullable", r#""nullable""#),
    ];
    let sends: String = cases
        .iter()
        .map(|(written, ..)| format!("\n  await send(t, {written}) # it's \"fine"))
        .collect();
    let text = file(&format!("repeat 1:{sends}"), "");
    let bytes = cases.iter().map(|(_, bytes, _)| bytes.to_string()).collect();
    assert_eq!(values(&text, &["landed_values"]), [Some(Value::Texts(bytes))]);
    let listing: String = compile(&text)
        .java("P")
        .unwrap()
        .lines
        .concat()
        .split_whitespace()
        .collect();
    for (_, _, java) in cases {
        assert!(listing.contains(&java.split_whitespace().collect::<String>()), "{java} is not in {listing}");
    }
}

#[test]
fn an_unquoted_value_takes_every_placeholder() {
    let text = file("repeat 3:\n  await send(t, k{i % 2}, {i%2}-{i})", "");
    let is = r#"landed_keys == ["k0", "k1", "k0"] and landed_values == ["0-0", "1-1", "0-2"]"#;
    let found = values(&text, &[is, "completed_at(ok) == told_at(ok)"]);
    assert_eq!(found, [Some(Value::Bool(true)), Some(Value::Bool(true))]);
}

#[test]
fn a_string_may_end_in_a_backslash_as_in_the_first_release() {
    let program = r#"await send(t, "C:\temp\") # a "path"
await send(t, "k\", "b#1\")"#;
    let texts = |texts: [&str; 2]| Some(Value::Texts(texts.map(str::to_string).into()));
    let found = values(&file(program, ""), &["landed_keys", "landed_values"]);
    assert_eq!(found, [texts(["null", r"k\"]), texts([r"C:\temp\", r"b#1\"])]);
}

#[test]
fn common_mistakes_get_a_hint_and_hide_no_other_error() {
    for (text, hint) in [
        (file("sleep 1s", ""), "use `wait`"),
        (file("send(t, key=\"k\", value=\"v\")", ""), "`send(TOPIC, KEY, VALUE)`"),
        (file("send(t, {\n\"id\": 1})", ""), "must fit on one line"),
        (file("flush", "[[fault]]\nkind = 'kill'\nnode = 'leader'\nat = '1 s'"), "`x = describe(t-0)`"),
        (file("flush", "[[fault]]\nkind = 'kill'\nnode = 1\nat = 5\nstart_after = 2"), "`start_after` must be"),
        (file("sned(t, v)", "").replace("kind = 'producer'\n", ""), "unknown statement `sned`"),
    ] {
        let errors = errors(&text);
        assert!(errors.iter().any(|(_, message)| message.contains(hint)), "{hint} is not in {errors:#?}");
    }
}

#[test]
fn indentation_punctuation_and_units_do_not_change_a_program() {
    let steps = |program: &str| compile(&file(program, "")).program_of("P").unwrap().steps.clone();
    let plain = "repeat 2 every 90 s:\n  if count(ok) >= 0:\n    send(t, k, \"v\")\n      on ok: n += 1\nflush";
    for other in [
        plain.replace("  ", "\t"),
        plain.replace("  ", "    "),
        plain.replace("  ", "\u{3000}"),
        format!("   {}", plain.replace('\n', "\n   ")),
        plain.replace("90 s", "1.5min"),
        "repeat 2 every 90000ms：\n if count（ok） ＞＝ 0：\n    send（“t”，k，“v”）\n     on ok： n += 1\nflush"
            .to_string(),
    ] {
        assert_eq!(steps(&other), steps(plain), "{other}");
    }
}

#[test]
fn names_can_be_chinese_and_settings_can_be_dotted() {
    let program = "await send(t, 值)\n  on ok: 成功 += 1\nreach 完成";
    let text = [TOPIC, "config.min.cleanable.dirty.ratio = 0.5\n", &client("生产者", "producer", program)].concat();
    assert_eq!(compile(&text).topics[0].config["min.cleanable.dirty.ratio"], "0.5");
    assert_eq!(values(&text, &["成功 == 1 and reached(完成) and acked(生产者, 0)"]), [Some(Value::Bool(true))]);
}

#[test]
fn every_error_is_reported_once_at_its_token() {
    let program = "repeat x:\n  send(u, v{i})\n    on ok: n += 1\n  sned(t, v)\nwait until n = 1\nwait 5";
    let rest = "config = { linger.sm = 0, acks = 7 }\ncolour = 1\n[[fact]]\nis = \"count(\\\"😀\\\") + okk\"\n\
                [[topic]]\nname = 'a b'\nreplication_factor = 2\nconfig = { 'retention.ms' = 'x' }\n\
                [[fault]]\nkind = 'kill'\nnode = 9\n[[counter]]\nlabel = '😀'\nis = 'lots'";
    let text = file(program, rest);
    let expected =
        ["x", "u", "sned", "=", "5", "linger.sm", "acks", "colour", "\\", "'a b'", "2", "'retention.ms'", "9", "lots"];
    for text in [text.clone(), format!("\u{feff}{}", text.replace('\n', "\r\n"))] {
        let errors = errors(&text);
        assert_eq!(errors.iter().map(|(token, _)| token).collect::<Vec<_>>(), expected, "{errors:#?}");
    }
    assert_eq!(errors(&file("flush", "")), []);
}

#[test]
fn an_input_that_is_too_large_or_cannot_work_is_rejected() {
    let fact = |is: &str| file("flush", &format!("[[fact]]\nis = '{is}'"));
    let nested: String = (0..40).map(|depth| format!("{}try:\n", " ".repeat(depth))).collect();
    for (text, expected) in [
        ("[[cluster.node]]\n".repeat(1_000), "this cluster has 1000 nodes, but the limit is 50"),
        (file("repeat 5000:\n  send(t, v of 1000000 bytes)", ""), "the programs write 4769 MiB"),
        (fact(&["1"; 100_000].join(" + ")), "at most 256 operators"),
        (fact(&"count(".repeat(10_000)), "at most 64 levels deep"),
        (fact(&"not ".repeat(10_000)), "at most 64 levels deep"),
        (fact(&"-".repeat(10_000)), "at most 64 levels deep"),
        (file(&nested, ""), "at most 32 levels deep"),
        (format!("{TOPIC}partitions = 10001"), "the limit is 10000"),
        (TOPIC.repeat(2), "there is already a topic `t`"),
        (format!("{TOPIC}assignment = [[1, 1]]"), "different brokers"),
        (
            fact("ok") + "\nexpected = { min = 1 }",
            "`expected` is a range, but `is` gives a list of numbers: use count(…)",
        ),
        (fact("count(ok)"), "[[fact]] needs `expected`"),
        (file("send(t, \"{\"id\": 1}\")", ""), "this quote ends the string"),
        (file("send(t, v。)", ""), "(found `。`, U+3002)"),
        ("title ＝ 'a'".to_string(), "(this line has `＝` (U+FF1D); type `=`)"),
    ] {
        let errors = errors(&text);
        assert!(errors.first().is_some_and(|(_, message)| message.contains(expected)), "{expected}: {errors:?}");
    }
}

#[test]
fn equal_records_are_distinguished_by_their_acknowledgements() {
    let all = ["log", "lost", "landed_twice"];
    assert_eq!(values(&file("repeat 3:\n  send(t, k{i}, paid)\nflush", ""), &all), lists([&[0, 1, 2], &[], &[]]));
    assert_eq!(values(&file("repeat 3:\n  await send(t, k, paid)", ""), &all), lists([&[0, 1, 2], &[], &[0, 0]]));
    let without_offsets = file("repeat 3:\n  send(t, k{i}, paid)\nflush\nwait 1 s", "config.acks = 0\n");
    assert_eq!(values(&without_offsets, &all), lists([&[0, 1, 2], &[], &[]]));
    // The third send gets the offset of the second, which the power cut removed.
    let program = "repeat 2:\n  await send(t, k{i}, paid)\nwait until serving_at(1) > 0\nawait send(t, k2, paid)";
    let fault = "config.enable.idempotence = false\n[[fault]]\nkind = 'power-cut'\nnode = 1\nbatches = 1\n\
                 when = 'count(ok) == 2'\nstart_after = '1 s'\n";
    assert_eq!(values(&file(program, fault), &["offsets(ok)", "log", "lost"]), lists([&[0, 1, 1], &[0, 2], &[1]]));
}

#[test]
fn equal_records_without_offsets_give_no_number_if_some_are_missing() {
    let program = "repeat 2:\n  send(t, paid, timestamp 1700000000000)\n  wait 100 ms\nwait 2 s";
    let fault = "config.acks = 0\n[[fault]]\nkind = 'frame'\nclient = 'P'\nnode = 1\napi = 'Produce'\nnth = 2\naction = 'cut-before'\n";
    assert_eq!(values(&file(program, fault), &["count(ok)", "count(lost)"]), [Some(Value::Int(2)), None]);
    let with_own_timestamps = program.replace("1700000000000", "1700000000000 + {i}");
    assert_eq!(values(&file(&with_own_timestamps, fault), &["lost"]), lists([&[1]]));
}

#[test]
fn conditions_count_the_sends_of_each_client() {
    let other = "wait until count(by(ok, P)) == 2 and acked(P, 1) and not sent(P, 2)\nawait send(t, w)\n\
                 wait until count(ok) == 3 and count(by(sent, Q)) == 1 and count(failed) == 0\nprint \"done\"";
    let text = file("repeat 2:\n  await send(t, v{i})", &client("Q", "producer", other));
    assert_eq!(values(&text, &["by(ok, Q)"]), lists([&[2]]));
}

#[test]
fn the_vocabulary_has_the_keys_of_the_reader_and_is_documented() {
    let vocabulary = vocabulary();
    let unknown = "zzzzzzzzzzzz = 1";
    for (table, text) in [
        ("", unknown.to_string()),
        ("cluster", format!("[cluster]\n{unknown}")),
        ("cluster.node", format!("[[cluster.node]]\n{unknown}")),
        ("topic", format!("{TOPIC}{unknown}")),
        ("client", file("flush", unknown)),
        ("fact", format!("[[fact]]\nis = 'true'\n{unknown}")),
        ("fault", format!("[[fault]]\nkind = 'kill'\nnode = 1\nat = '1 s'\n{unknown}")),
        ("links", format!("[links]\n{unknown}")),
        ("lesson", format!("[lesson]\n{unknown}")),
    ] {
        let (_, message) = errors(&text).remove(0);
        for key in message.split_once("its keys are ").expect(&message).1.split(", ") {
            assert!(vocabulary.tables[table].iter().any(|known| known == key), "{table}.{key}");
        }
    }
    let pages = [
        include_str!("../../docs/reference/experiments.md"),
        include_str!("../../docs/reference/faults.md"),
        include_str!("../../docs/reference/scripts.md"),
        include_str!("../../docs/reference/lessons.md"),
        include_str!("../../docs/reference/exercises.md"),
        include_str!("../../docs/reference/narration.md"),
    ];
    let words = vocabulary
        .tables
        .values()
        .flatten()
        .chain(&vocabulary.statements)
        .chain(&vocabulary.functions);
    let missing: Vec<_> = words
        .filter(|word| {
            !pages
                .iter()
                .any(|page| page.contains(word.trim_start_matches("batch.")))
        })
        .collect();
    assert!(missing.is_empty(), "{missing:?}");
}
