//! The lesson sections of an experiment file: what they compile to, and how mistakes are reported.

use std::collections::BTreeMap;

use steplog::experiment::{Expected, Lesson, RunMode, Variant};
use steplog::internals::experiment::{Anchor, Fragment};
use steplog::internals::script::Value;
use steplog::native::experiment::{self, read_lesson};

/// The complete example in the guide to lessons.
fn example() -> &'static str {
    let page = include_str!("../../docs/embed/writing-lessons.md");
    page.split("```toml\n")
        .nth(1)
        .and_then(|rest| rest.split("```").next())
        .unwrap()
}

fn example_with(from: &str, to: &str) -> String {
    assert!(example().contains(from), "{from}");
    example().replacen(from, to, 1)
}

fn compile(text: &str) -> Lesson {
    read_lesson("mine", "mine.toml", text).unwrap_or_else(|error| panic!("{error}"))
}

fn variant<'a>(lesson: &'a Lesson, choices: &[(&str, &str)]) -> &'a Variant {
    lesson
        .variant(
            &choices
                .iter()
                .map(|(knob, value)| (knob.to_string(), value.to_string()))
                .collect(),
        )
        .unwrap()
}

/// The error must point at the `§` in `marked`.
pub(crate) fn assert_mistake(marked: &str, message: &str) {
    let (before, after) = marked.split_once('§').expect("a marked position");
    let line = before.split('\n').count();
    let column = before.rsplit('\n').next().unwrap().chars().count() + 1;
    let error = read_lesson("mine", "mine.toml", &format!("{before}{after}")).expect_err(message);
    assert_eq!(error.to_string(), format!("mine.toml:{line}:{column}: {message}"));
}

const LABEL: &str = r#"label = { en = "a", zh = "甲" }"#;
const TEXT: &str = r#"text = { en = "a", zh = "甲" }"#;

#[test]
fn a_text_in_one_language_is_used_for_both() {
    let title = r#"{ en = "acks and slow followers", zh = "acks 与慢 follower" }"#;
    for written in [r#""Mine""#, r#"{ en = "Mine" }"#, r#"{ zh = "Mine" }"#] {
        let lesson = compile(&example_with(title, written));
        assert_eq!([lesson.title.en, lesson.title.zh], ["Mine", "Mine"], "{written}");
    }
    let step = r#"{ en = "**Broker 2 pauses** for two seconds.", zh = "**broker 2 暂停**两秒。" }"#;
    let lesson = compile(&example_with(step, r#""Paused.""#));
    assert_eq!(lesson.variants[0].presentation.steps[1].text.zh, [Fragment::Text("Paused.".into())]);
}

#[test]
fn the_documented_example_compiles_to_a_variant_for_each_knob_value() {
    let lesson = compile(example());
    assert_eq!(lesson.variants.len(), 2);
    for acks in ["1", "all"] {
        let Variant { experiment, presentation, .. } = variant(&lesson, &[("acks", acks)]);
        assert_eq!(experiment.client("Producer").unwrap().config["acks"], acks);
        assert_eq!((experiment.seed, experiment.places.as_slice()), (1, RunMode::ALL.as_slice()));
        assert_eq!(presentation.clients, ["Producer"]);
        assert_eq!(presentation.steps.len(), 3);
        assert_eq!(presentation.steps[0].when, Anchor::Start);
        assert_eq!(presentation.steps[2].text.en.len(), if acks == "1" { 3 } else { 1 });
    }
    let default = &variant(&lesson, &[]).experiment;
    assert_eq!(default.client("Producer").unwrap().config["acks"], "1");
    assert_eq!(&experiment::read("mine", "mine.toml", example()).unwrap(), default);
}

#[test]
fn a_byte_order_mark_and_crlf_change_nothing() {
    let text = example_with(r#""The follower pauses while a producer sends three records.""#, "'''\nTwo\nlines.\n'''");
    assert_eq!(compile(&format!("\u{feff}{}", text.replace('\n', "\r\n"))), compile(&text));
}

#[test]
fn braces_in_narration_are_expressions_unless_doubled_or_quoted() {
    let text = example_with(r#""**Broker 2 pauses** for two seconds.""#, r#"'{{a}} {matching(printed, "ok {n}")}}}'"#);
    let lesson = compile(&text);
    let fragments = variant(&lesson, &[]).presentation.steps[1].text.en.as_slice();
    assert!(
        matches!(fragments, [Fragment::Text(a), Fragment::Value(_), Fragment::Text(b)] if a == "{a} " && b == "}"),
        "{fragments:?}"
    );
}

#[test]
fn a_fact_is_judged_only_for_the_values_that_it_declares() {
    let fact = |name: &str, keys: &str| {
        format!("[[fact]]\nname = '{name}'\n{TEXT}\nis = 'count(ok)'\nkind = 'structural'\nsource = 'a#/b'\n{keys}\n")
    };
    let text = [
        example_with(r#""linger.ms" = 0"#, r#""linger.ms" = { knob = "linger" }"#),
        "[[knob]]\nname = 'linger'\nvalues = [0, 5]\n".to_string(),
        fact("plain", "expected = { knob = 'linger' }"),
        fact("both", "expected = 3\nknobs = { acks = [1, 'all'] }"),
        fact("late", "expected = { knob = 'linger', 5 = 3 }\nonly = { linger = 5 }"),
    ];
    let lesson = compile(&text.concat());
    let unjudged = |acks, linger| {
        variant(&lesson, &[("acks", acks), ("linger", linger)])
            .unjudged
            .join(" ")
    };
    let all = [unjudged("1", "0"), unjudged("all", "0"), unjudged("1", "5"), unjudged("all", "5")];
    assert_eq!(all, ["", "plain", "plain both", "plain both late"]);
    let plain = variant(&lesson, &[("linger", "5")]).experiment.fact("plain").unwrap();
    assert_eq!(plain.expected, Expected::Value(Value::Int(5)));
}

#[test]
fn a_twin_replaces_the_scenario_and_is_given_the_other_knobs() {
    let knob = "[[knob]]\nname = 'size'\nvalues = ['small', 'full']\nexperiments = { full = 'acks-1-loss' }";
    let scenario = example().split("[[step]]").next().unwrap();
    let lesson = compile(&format!("{scenario}{knob}"));
    let twin = variant(&lesson, &[("size", "full"), ("acks", "all")]);
    let built_in = experiment::find_lesson("acks-1-loss").unwrap();
    let built_in = variant(&built_in, &[("acks", "all")]);
    assert_eq!((&twin.experiment, &twin.unjudged), (&built_in.experiment, &built_in.unjudged));
    assert_eq!(twin.presentation.counters, variant(&lesson, &[]).presentation.counters);
    assert_eq!(twin.presentation.clients, ["AcksLab"]);
    assert_mistake(
        &format!("{scenario}{}", knob.replace("'acks-1-loss'", "§'hello'")),
        "acks=1 would have no effect on the twin `hello`: declare the same knob in \
         book/experiments/hello/experiment.toml (with acks=1, size=full)",
    );
}

#[test]
fn a_mistake_in_a_knob_or_a_switch_is_reported_with_its_position_and_its_fix() {
    let values = r#"values = ["1", "all"]"#;
    let switch = r#"{ knob = "acks" }"#;
    let only = r#"{ acks = "all" }"#;
    let no_two = "knob `acks` has no value `2`: its values are 1, all";
    for (from, to, message) in [
        (
            switch,
            "§{ knob = 'acks', 1 = 1 }",
            "this switch on `acks` lacks a case: add `all = …` or `else = …` (with acks=all)",
        ),
        (switch, "{ knob = §'ack' }", "unknown knob `ack` (did you mean `acks`?): the knobs are acks"),
        (switch, "{ knob = 'acks', §2 = 1, else = 0 }", no_two),
        (
            switch,
            "{ knob = 'acks', 1 = 1, all = §[] }",
            "`acks` must be a string, a 64-bit number, true or false (with acks=all)",
        ),
        (only, "{ acks = ['all', §2] }", no_two),
        (only, "§'all'", r#"`only` must be a table of knobs and their values, e.g. { acks = ["0", "1"] }"#),
        (values, "values = [1, 'all']\ndefault = §2", no_two),
        (values, "values = [1, §'1']", "this value is listed twice: remove one"),
        (values, "values = §[1]", "`values` must be a list of at least two values"),
        (
            values,
            "values = [1, 'all']\nexperiments = { 1 = §'hello' }",
            "a knob's default runs this file's own scenario: name twins only for its other values",
        ),
        (
            values,
            "values = [1, 'all']\nexperiments = { all = §'helo' }",
            "there is no built-in experiment `helo` (did you mean `hello`?) (with acks=all)",
        ),
        (
            "[cluster]",
            "§[[knob]]\nname = 'linger'\nvalues = [0, 5]\n[cluster]",
            r#"knob `linger` changes nothing: use it in a value, e.g. { knob = "linger" }, or in `only`"#,
        ),
        (
            "[cluster]",
            "§[[knob]]\nname = 'n'\nvalues = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14]\n[cluster]",
            "the knobs have 28 combinations, but at most 27 are allowed: remove some values",
        ),
    ] {
        assert_mistake(&example_with(from, to), message);
    }
}

#[test]
fn a_mistake_in_the_presentation_is_reported_with_its_position_and_its_fix() {
    let value = "acknowledges {count(ok)}";
    let answer = r#"question.answer = "count(ok)""#;
    for (from, to, message) in [
        (value, "§{count(ok)", "this `{` is not closed: add `}`, or write `{{` for a literal brace (with acks=1)"),
        (value, "count(ok)§}", "this `}` has no `{`: write `}}` for a literal brace (with acks=1)"),
        ("了 {count(ok)}", "了 {§cuont(ok)}", "there is no function `cuont` (did you mean `count`?) (with acks=1)"),
        ("**Broker 2 pauses**", "§**Broker 2 pauses", "this bold text is not closed: add `**`"),
        (
            r#"'status(2) == "paused"'"#,
            "§'count(ok)'",
            "this is a number, but `when` must be true or false: compare it, e.g. with `==`",
        ),
        (
            r#"is = "count(ok)""#,
            "alarm = true\nis = §'ok'",
            "this is a list of numbers, but a counter with `alarm` must be a number: use count(…)",
        ),
        ("[0, 3]", "[0, §'three']", "this choice is a string, but `answer` is a number: they must be comparable"),
        (answer, "question.answer = 'count(ok)'\n§veiw = 'code'", "[[step]] has no key `veiw` (did you mean `view`?)"),
        (
            "[cluster]",
            "[lesson]\nview = §'chart'\n[cluster]",
            "the chart would be empty: add a [[bar]], or choose another view",
        ),
        (
            "[cluster]",
            "[lesson]\nclients = [§'Prodcer']\n[cluster]",
            "invalid value `Prodcer` (did you mean `Producer`?)",
        ),
        (
            "[cluster]",
            "[lesson]\nfull_size = §'helo'\n[cluster]",
            "there is no built-in experiment `helo` (did you mean `hello`?)",
        ),
    ] {
        assert_mistake(&example_with(from, to), message);
    }
    let counter = format!("[[counter]]\n{LABEL}\nis = 'count(ok)'\n");
    let step = format!("[[step]]\nonly = {{ acks = 'all' }}\nwhen = 'true'\n{TEXT}\n");
    let question = format!("question = {{ {TEXT}, choices = [1, 2], answer = '1' }}");
    for (added, message) in [
        (
            format!("{}§{counter}", counter.repeat(3)),
            "there are 5 counters, but at most 4 are shown: remove one, or limit it with `only`",
        ),
        (
            format!("{}§{step}", step.repeat(4)),
            "a narration has 3 to 7 steps, but this one has 8: remove one, or limit it with `only` (with acks=all)",
        ),
        (
            format!("§{step}{question}"),
            "the last step shows the answer: move `question` to an earlier step (with acks=all)",
        ),
        (
            format!("§{step}{question}\n{step}"),
            "an earlier step already has a `question`: keep only one (with acks=all)",
        ),
    ] {
        assert_mistake(&format!("{}{added}", example()), message);
    }
}

#[test]
fn a_truncated_or_corrupt_lesson_never_panics() {
    for at in example().char_indices().map(|(at, _)| at).step_by(23) {
        let (before, after) = example().split_at(at);
        let _ = read_lesson("cut", "cut.toml", before);
        for garbage in ["{", "}", "{。}", "\\\\", "\r"] {
            let _ = read_lesson("garbled", "garbled.toml", &format!("{before}{garbage}{after}"));
        }
    }
}

#[test]
fn deep_nesting_is_an_error_and_not_a_stack_overflow() {
    let open = format!("{} = {{ ", ["a"; 40].join("."));
    let error = read_lesson("deep", "deep.toml", &format!("{}b = 1{}", open.repeat(40), " }".repeat(40))).unwrap_err();
    assert_eq!(error.message.to_string(), "this is nested more than 32 levels deep");
}

#[test]
fn bytes_of_another_format_version_are_refused_with_both_versions() {
    let lesson = compile(example());
    let mut bytes = lesson.to_bytes();
    assert_eq!(Lesson::from_bytes(&bytes).unwrap(), lesson);
    let error = |bytes: &[u8]| Lesson::from_bytes(bytes).unwrap_err().to_string();
    assert!(error(&bytes[..bytes.len() - 1]).contains("truncated"));
    assert!(error(&lesson.variant(&BTreeMap::new()).unwrap().experiment.to_bytes()).contains("not a compiled lesson"));
    bytes[9] = 99;
    assert!(error(&bytes).contains("format version 99, but this engine reads version 7"), "{}", error(&bytes));
}
