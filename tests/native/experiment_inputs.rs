//! Experiment files as users write them, through `steplog run`.

use super::broker_process::{Broker, stderr, steplog};

const INPUTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/inputs");
const HOLDS: &str = "1 of 1 structural facts hold";

/// The exit code, and stdout followed by stderr.
fn run(file: &str, options: &str) -> (i32, String) {
    let output = steplog(
        &["run", file]
            .into_iter()
            .chain(options.split_whitespace())
            .collect::<Vec<_>>(),
    );
    (output.status.code().expect("no signal"), String::from_utf8_lossy(&output.stdout).into_owned() + &stderr(&output))
}

fn run_bytes(bytes: &[u8], options: &str) -> (i32, String) {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("mine.toml");
    std::fs::write(&file, bytes).unwrap();
    run(file.to_str().unwrap(), options)
}

fn input(name: &str) -> String {
    std::fs::read_to_string(format!("{INPUTS}/{name}.toml")).unwrap()
}

#[track_caller]
fn assert_result((code, output): (i32, String), expected_code: i32, expected: &str) {
    assert!(
        code == expected_code && output.contains(expected),
        "wanted exit {expected_code} and {expected:?}, got {code}:\n{output}"
    );
}

#[test]
fn each_input_file_gives_its_result() {
    let waits = "client P did not finish: it is still at line 2 of its program (`wait until count(ok) > 5`)";
    let never_began = "fault 1 never began: it is due at 50.000 s";
    let cases = [
        ("chinese-word", "", 0, HOLDS),
        ("dotted-key", "", 0, HOLDS),
        ("durations", "", 0, HOLDS),
        ("equal-values", "", 0, HOLDS),
        ("equal-values", "--real", 0, HOLDS),
        ("expected-as-text", "", 2, ":29:12: `expected` is a string, but `is` gives a number: remove the quotes"),
        ("fault-after-the-end", "", 1, never_began),
        ("fault-after-the-end", "--real", 1, never_began),
        ("focus-without-topics", "", 0, HOLDS),
        ("four-spaces", "", 0, HOLDS),
        ("full-width-comma", "", 0, HOLDS),
        ("json-value", "", 0, HOLDS),
        (
            "longer-than-ten-minutes",
            "",
            1,
            "cut off at the time limit of 600.000 s; if it needs longer, raise the limit",
        ),
        ("longer-than-ten-minutes", "--time-limit 1h", 0, HOLDS),
        ("quoted-topic", "", 0, HOLDS),
        ("readme-example", "", 2, ":9:12: node 1: Invalid value 1000 for configuration log.segment.bytes"),
        ("repeat-in-repeat", "", 2, "these nested repeats make 1000000000 iterations, but the limit is 1000000"),
        ("smallest", "", 0, HOLDS),
        (
            "topic-key-misspelt",
            "",
            2,
            ":16:12: `min.insync.replica` is not a topic setting (did you mean `min.insync.replicas`?)",
        ),
        ("wait-never-true", "", 1, waits),
        ("wait-never-true", "--real --time-limit 1s", 1, waits),
        ("wait-never-true", "--until 1s", 1, waits),
    ];
    for (name, options, code, expected) in cases {
        assert_result(run(&format!("{INPUTS}/{name}.toml"), options), code, expected);
    }
    // Its 40,000 sends would take too long in a debug build.
    assert_result(run_bytes(input("wait-on-a-count").replace("40000", "400").as_bytes(), ""), 0, HOLDS);
}

#[test]
fn an_existing_cluster_gets_the_same_reports() {
    let broker = Broker::start(&["--memory"]);
    for (name, limit, code, expected) in [
        ("wait-never-true", "2s", 1, "client P did not finish"),
        ("fault-after-the-end", "2min", 1, "fault 1 never began"),
        ("equal-values", "2min", 0, HOLDS),
    ] {
        let options = format!("--bootstrap {} --time-limit {limit} --on kill=true", broker.address);
        assert_result(run_bytes(input(name).as_bytes(), &options), code, expected);
    }
}

#[test]
fn every_kind_of_fault_is_reported_if_it_never_began() {
    let faults = [
        "kind = 'kill'\nnode = 1",
        "kind = 'shutdown'\nnode = 1",
        "kind = 'power-cut'\nnode = 1",
        "kind = 'disk-lost'\nnode = 1",
        "kind = 'log-dir-fails'\nnode = 1\nlog_dir = 0",
        "kind = 'pause'\nnode = 1\nlasts = '1 s'",
        "kind = 'cut-link'\nbetween = [1, 'p']\nlasts = '1 s'",
        "kind = 'frame'\nnode = 1\nclient = 'p'\napi = 'Produce'\naction = 'cut-before'",
    ];
    for begins in ["at = '1 min'", "when = 'count(failed) > 0'"] {
        let text = input("smallest") + &faults.map(|fault| format!("[[fault]]\n{fault}\n{begins}\n")).concat();
        let (code, output) = run_bytes(text.as_bytes(), "");
        assert_eq!((code, output.matches("steplog: fault ").count()), (1, faults.len()), "{output}");
        assert!(output.contains("8 of 8 faults never began"), "{output}");
    }
}

#[test]
fn all_errors_are_shown_with_their_source_lines() {
    let text = input("smallest")
        .replace("send(t", "send(u")
        .replace("count(ok)", "count(ok) = 1");
    let (code, output) = run_bytes(text.as_bytes(), "");
    assert_eq!(code, 2);
    for expected in [
        "2 errors in ",
        "mine.toml:6:23: there is no topic `u`",
        "6 | program = \"await send(u, v)\"\n  |                       ^\n",
        "mine.toml:8:17: `=` is not an operator: use `==` to compare",
    ] {
        assert!(output.contains(expected), "{expected:?} is not in:\n{output}");
    }
}

#[test]
fn utf_16_is_read_and_other_encodings_are_named() {
    let text = format!("\u{feff}{}", input("chinese-word").replace('\n', "\r\n"));
    assert_result(run_bytes(&text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>(), ""), 0, HOLDS);
    assert_result(
        run_bytes(b"seed = 1\n# \xb6\xa9\xb5\xa5\n", ""),
        2,
        "line 2 is not UTF-8 text: save the file as UTF-8",
    );
    // UTF-16 without a byte order mark.
    assert_result(run_bytes(b"seed = 1\n#\0\n\0", ""), 2, "line 2 is not UTF-8 text");
}

#[test]
fn the_report_is_abbreviated_unless_full_is_given() {
    let text = input("smallest").replace("await send(t, v)", "repeat 100:\\n await send(t, v{i})\\n print 'sent {i}'");
    let text = text.replace("\"count(ok)\"\nexpected = 1", "'offsets(ok)'\nexpected = [0, 1, 5]");
    let (code, short) = run_bytes(text.as_bytes(), "");
    assert!(code == 1 && short.lines().count() < 40, "{short}");
    for expected in ["[0, 1, 2, …, 98, 99] (100 items)", "at index 2, found 2, expected 5", "80 more lines (--full"] {
        assert!(short.contains(expected), "{expected:?} is not in:\n{short}");
    }
    let (_, full) = run_bytes(text.as_bytes(), "--full");
    assert!(full.contains(" 57,") && full.contains("sent 57\n") && !full.contains('…'), "{full}");
}

#[test]
fn a_fact_over_indistinguishable_records_has_no_value_and_says_why() {
    let text = input("equal-values").replace("drain(t)", "assign(t-0, earliest)\npoll until 3 records");
    assert_result(run_bytes(text.replace("count(lost)", "count(polled) - 3").as_bytes(), ""), 0, HOLDS);
    assert_result(
        run_bytes(text.replace("count(lost)", "count(minus(ok, polled))").as_bytes(), ""),
        1,
        "fact `result` has no value: several sends to t have the value \"paid\"",
    );
}

#[test]
fn the_examples_of_the_reference_run() {
    let pages = concat!(
        include_str!("../../docs/reference/experiments.md"),
        include_str!("../../docs/reference/faults.md"),
        include_str!("../../docs/reference/scripts.md"),
    );
    let examples = pages.split("```toml\n").skip(1);
    let examples: Vec<&str> = examples.map(|rest| rest.split("```").next().unwrap()).collect();
    assert!(examples.len() >= 5);
    for example in examples {
        let (code, output) = run_bytes(example.as_bytes(), "");
        assert!(
            code == 0 && output.contains("structural facts hold") && !output.contains("warning"),
            "{example}\n{output}"
        );
    }
}

#[test]
fn the_report_shows_compared_values_units_and_descriptions() {
    let facts = "\n[[fact]]\nis = 'count(failed) == 0 and count(ok) == 21'\n\
                 [[fact]]\nname = 'latency'\ntext = 'The longest wait'\nkind = 'timing'\nis = 'max(waited(ok))'";
    let (code, output) = run_bytes((input("smallest") + facts).as_bytes(), "");
    assert!(
        output
            .lines()
            .any(|line| line.contains(" timing ") && line.contains(" ms ")),
        "{output}"
    );
    assert!(output.contains("latency: The longest wait"), "{output}");
    assert_result((code, output), 1, "in part 2, left is 1, right is 21");
}

#[test]
fn a_missing_flush_or_wait_is_a_warning() {
    let file = |producer: &str, consumer: &str| {
        format!(
            "topic = [{{ name = 't' }}]\n[[client]]\nname = 'p'\nkind = 'producer'\nconfig.linger.ms = 5000\n\
             program = '''{producer}'''\n[[client]]\nname = 'c'\nkind = 'consumer'\nprogram = '''{consumer}'''"
        )
    };
    let run = |producer, consumer| run_bytes(file(producer, consumer).as_bytes(), "");
    assert_result(run("send(t, v)", "wait for p\ndrain(t)"), 0, "warning: client p still had 1 of 1 sends pending");
    assert_result(run("await send(t, v)", "drain(t)"), 0, "add `wait for p` before `drain`");
    let (code, output) = run("send(t, v)\nflush", "wait for p\ndrain(t)");
    assert!(code == 0 && !output.contains("warning"), "{output}");
}

#[test]
fn an_unfinished_share_consumer_gets_a_hint_about_the_start_offset() {
    let file = br#"
        topic = [{ name = "t" }]
        [[client]]
        name = "w"
        kind = "share-consumer"
        config = { "group.id" = "g" }
        program = "subscribe(t)\npoll until 1 record""#;
    assert_result(run_bytes(file, "--time-limit 10s"), 1, "alter_config(group g, share.auto.offset.reset=earliest)");
}
