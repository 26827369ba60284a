//! Narration: the lessons that ship, and how steps are found and filled in.

use steplog::internals::session::Session;
use steplog::internals::view::{Explanation, ReadingValue, SceneOptions};
use steplog::native::experiment;

fn options() -> SceneOptions {
    SceneOptions::new(12, 8)
}

#[test]
fn no_lesson_has_a_problem_in_any_combination_of_knobs() {
    let mut problems = Vec::new();
    for lesson in crate::all_lessons() {
        for variant in lesson
            .variants
            .iter()
            .filter(|variant| !variant.presentation.steps.is_empty())
        {
            let found = Explanation::of(variant, &options()).unwrap().problem_texts();
            problems.extend(
                found
                    .iter()
                    .map(|problem| format!("{} {:?}: {problem}", lesson.name, variant.choices)),
            );
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn the_page_shows_the_same_steps_and_scenes_after_it_has_computed_ahead() {
    let lesson = experiment::find_lesson("high-watermark").unwrap();
    let explanation = Explanation::of(lesson.variant(&Default::default()).unwrap(), &options()).unwrap();
    let mut session = Session::new(lesson, None, &Default::default()).unwrap();
    assert!(session.work(&mut || false).unwrap().done);
    assert!(explanation.steps.len() >= 3);
    for (index, (step, scene)) in explanation.steps.iter().enumerate() {
        session.seek_step(index).unwrap();
        assert_eq!(&session.timeline().unwrap().steps[index], step);
        assert_eq!(&session.scene(&options()).unwrap(), scene);
    }
}

/// Sends three records, waits, and sends ten more.
fn explain(sections: &str) -> Explanation {
    let text = format!(
        r#"
title = {{ en = "Test", zh = "测试" }}
about = {{ en = "Test", zh = "测试" }}
[[cluster.node]]
id = 1
roles = ["broker", "controller"]
[[topic]]
name = "t"
partitions = 1
replication_factor = 1
[[client]]
name = "P"
kind = "producer"
program = """
await send(t, k, a)
await send(t, k, "**b**")
await send(t, k, c)
wait 2 s
repeat 10:
  send(t, k, v{{i}})
close
"""
{sections}"#
    );
    let lesson = experiment::read_lesson("test", "test.toml", &text).unwrap();
    Explanation::of(&lesson.variants[0], &options()).unwrap()
}

#[test]
fn each_step_is_at_the_first_event_that_satisfies_it_and_has_its_values() {
    let explanation = explain(
        r#"
[[counter]]
label = { en = "in the log", zh = "日志中" }
is = "count(log)"
[[step]]
when = "start"
text = { en = "{values(ok)}", zh = "{values(ok)}" }
question = { text = { en = "How many?", zh = "几条？" }, choices = [3, 13], answer = "latest(t-0)" }
[[step]]
when = "log_end(t-0, 1) == 3"
check = 'in_flight(P) == ["c"] and requests(Produce, P) == 3 and responses(Produce) == 2'
text = { en = "{log_values(t-0)}", zh = "{log_values(t-0)}" }
[[step]]
when = "count(buffered(P)) == 4"
check = "now() > 2 s and events(ok) == 3"
text = { en = "{buffered(P)}", zh = "{buffered(P)}" }
[[step]]
when = "end"
check = 'status(P) == "closed"'
text = { en = "{values(ok)}", zh = "{values(ok)}" }
"#,
    );
    assert_eq!(explanation.problem_texts(), [""; 0]);
    let texts: Vec<_> = explanation
        .steps
        .iter()
        .map(|(step, _)| (&*step.text.en, &*step.text.zh))
        .collect();
    let escaped = (r"a, \*\*b\*\*, c", r"a、\*\*b\*\*、c");
    assert_eq!(texts, [("none", "无"), escaped, ("v0, v1, v2, v3", "v0、v1、v2、v3"), ("a … v9", "a … v9")]);
    let counters: Vec<_> = explanation
        .steps
        .iter()
        .map(|(_, scene)| scene.counters[0].value.clone())
        .collect();
    assert_eq!(counters, [0, 3, 3, 13].map(|count| Some(ReadingValue::Number(count))));
    assert_eq!((explanation.steps[0].0.us, explanation.answer), (0, Some(1)));
}

#[test]
fn a_line_that_is_not_printed_is_a_problem() {
    let steps = "[[step]]\nwhen = 'count(ok) > 0'\ntext = 'a'\n".repeat(3);
    let problems = explain(&format!("{steps}lines = [1]")).problem_texts();
    assert!(matches!(&problems[..], [only] if only.starts_with("step 3: `lines`: cannot show line 1")), "{problems:?}");
}

#[test]
fn a_false_check_a_missing_value_and_a_wrong_answer_are_problems() {
    let explanation = explain(
        r#"
[[step]]
when = "start"
text = { en = "{now()} {first(lost)}", zh = "文本" }
question = { text = { en = "How many?", zh = "几条？" }, choices = [1, 2], answer = "count(ok)" }
[[step]]
when = "count(ok) == 1"
check = "leader(t-0) == 1 and count(log) == 2"
text = { en = "Text", zh = "文本" }
[[step]]
when = "end"
text = { en = "Text", zh = "文本" }
"#,
    );
    assert_eq!(
        explanation.problem_texts(),
        [
            "step 1: placeholder 2 of `text.en` has no value",
            "step 2: part 2 of `check` does not hold: left is 1, right is 2, in `count(log) == 2`",
            "step 1: the question's `answer` is 13, which is not one of its choices",
        ]
    );
}

#[test]
fn a_step_whose_condition_held_only_before_the_previous_step_is_never_reached() {
    let step = |when| format!("[[step]]\nwhen = \"{when}\"\ntext = {{ en = \"Text\", zh = \"文本\" }}\n");
    let explanation = explain(&["count(ok) == 3", "count(ok) == 1", "end"].map(step).concat());
    assert_eq!(explanation.steps.len(), 1);
    assert!(matches!(&explanation.problem_texts()[..], [problem] if problem.starts_with("step 2: never reached")));
}
