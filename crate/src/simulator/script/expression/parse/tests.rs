//! Valid expressions, and the errors for invalid ones.

use super::*;
use crate::basics::message::Language;

fn error(text: &str) -> String {
    let names = Names {
        clients: vec!["AcksLab"],
        topics: vec![("a2.acks0", 1)],
        nodes: vec![1],
        faults: 1,
        labels: vec!["alone"],
        counters: vec!["told_ok"],
        answers: vec!["gap"],
        results: vec![("held", QueryKind::Logs)],
        tables: vec!["orders"],
        may_query_cluster: false,
    };
    parse_fact(text, &names).expect_err(text).to_string()
}

#[test]
fn errors_have_a_position_and_a_fix() {
    let cases = [
        ("count(okk)", "line 1, column 7: there is no measure or counter `okk` (did you mean `ok`?)"),
        ("cuont(ok)", "line 1, column 1: there is no function `cuont` (did you mean `count`?)"),
        ("count(ok) + failed", "line 1, column 13: this is a list of numbers, but right of `+` must be a number"),
        ("ok == 3", "line 1, column 7: this is a number, but right of `==` must be a list of numbers"),
        ("count(3)", "line 1, column 7: this is a number, but argument 1 of `count` must be a list"),
        ("count(ok", "line 1, column 9: expected `)`"),
        ("dead_at(2)", "line 1, column 9: there is no node `2`"),
        ("fault_at(2)", "line 1, column 10: there is no [[fault]] number `2`: they count from 1"),
        ("ended(AcksLap)", "line 1, column 7: there is no client `AcksLap` (did you mean `AcksLab`?)"),
        ("batch.size(\"a2.acks1\")", "line 1, column 12: there is no topic `a2.acks1` (did you mean `a2.acks0`?)"),
        ("by(ok, AckLab)", "line 1, column 8: there is no client `AckLab` (did you mean `AcksLab`?)"),
        ("batch.siez", "line 1, column 1: a batch has no field `siez` (did you mean `size`?)"),
        ("gap.eror_code", "line 1, column 1: a response has no field `eror_code` (did you mean `error_code`?)"),
        (
            "held.log_ends",
            "line 1, column 1: `held` has no field `log_ends` (did you mean `log_end`?): it has log_start, log_end, \
             high_watermark, digest, epochs",
        ),
        ("reached(alnoe)", "line 1, column 9: no program has the statement `reach alnoe` (did you mean `alone`?)"),
        ("acked(AcksLab, x)", "line 1, column 16: `x` is not the number of a send: they count from 0"),
        (
            "leader(a2.acks0-0) == 1",
            "line 1, column 1: `leader(…)` queries the cluster, so only `wait until` in an admin client can use it: \
             store a result, e.g. `x = describe(t-0)`, and read `x.leader`",
        ),
        ("rows(order)", "line 1, column 6: no program writes to a table `order` (did you mean `orders`?)"),
        ("6.5", "line 1, column 1: expected a whole number, or a duration such as `6.5 s`"),
        ("count(ok) = 1", "line 1, column 11: `=` is not an operator: use `==` to compare"),
        ("count(ok) count(failed)", "line 1, column 11: unexpected `count(failed)`: expected an operator or the end"),
        ("first(printed) == 3", "line 1, column 19: this is a number, but right of `==` must be a string"),
        ("at(printed, ok)", "line 1, column 13: this is a list of numbers, but argument 2 of `at` must be a number"),
        ("printed == [\"a\", 3]", "line 1, column 18: a list has either numbers or strings in quotes"),
        ("said(ok, \"x)", "line 1, column 10: this string has no closing quote"),
        ("", "line 1, column 1: expected a number, a list, a measure or a function"),
    ];
    for (text, wanted) in cases {
        assert_eq!(error(text), wanted, "{text}");
    }
    assert!(error(&"(".repeat(9_000)).contains("at most 64 levels deep"));
}

#[test]
fn a_condition_is_boolean_and_may_query_the_cluster() {
    let names = Names { topics: vec![("t", 2)], may_query_cluster: true, ..Names::default() };
    let waits = parse_condition("isr(t-0) == [1, 2] and leader(t-0) != 3 and controller() == 1", &names).unwrap();
    let mut questions = Vec::new();
    waits.questions(&mut questions);
    assert_eq!(
        questions.iter().map(|question| question.asks).collect::<Vec<_>>(),
        [QueryKind::Describe, QueryKind::Quorum]
    );
    let error = |text| parse_condition(text, &names).expect_err(text).to_string();
    assert_eq!(error("count(ok)"), "line 1, column 1: this is a number, but a condition must be true or false");
    assert_eq!(error("isr(t-2) == [1]"), "line 1, column 5: there is no partition `t-2` (did you mean `t-0`?)");
}

#[test]
fn tighter_operators_bind_first() {
    let names = Names::default();
    let value = |text: &str| {
        parse_fact(text, &names)
            .unwrap()
            .0
            .value(&crate::simulator::script::Measures::default())
    };
    assert_eq!(value("1 + 2 * 3 - 7 // 2"), Some(Value::Int(4)));
    assert_eq!(value("2 s - 500 ms == 1500 and not 1 > 2"), Some(Value::Bool(true)));
    assert_eq!(value("[0, -1] == [0, -1] or false"), Some(Value::Bool(true)));
}

#[test]
fn a_type_error_is_translated_with_its_types_and_its_subject() {
    for (text, wanted) in [
        ("count(ok)", "这里是数字，但条件必须是 true 或 false"),
        ("1 + failed", "这里是数字列表，但 `+` 的右侧必须是数字"),
        ("at(ok, 'a')", "这里是字符串，但 `at` 的第 2 个参数必须是数字"),
    ] {
        assert_eq!(
            parse_condition(text, &Names::default())
                .unwrap_err()
                .message
                .text(Language::Chinese),
            wanted
        );
    }
}
