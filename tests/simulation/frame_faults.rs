//! The effect of a held, cut or repeated frame on a producer. Expected results were recorded with Apache Kafka behind a
//! proxy (`dropped-response` and `reorder` in `tests/oracle/facts/`).

use std::sync::Arc;

use steplog::experiment::{Experiment, Lab, Measures};
use steplog::internals::experiment::Names;
use steplog::internals::script::{Value, parse_fact};
use steplog::native::experiment;
use steplog::node::Duration;
use steplog::sim::NoTrace;

use crate::support::scenario;
use crate::support::thirty_records::{IDEMPOTENT, NOT_IDEMPOTENT, frame, thirty_records};

fn file(config: &str, fault: &str) -> String {
    scenario::experiment(&thirty_records(config, fault), &[])
}

fn read(config: &str, fault: &str) -> Experiment {
    experiment::read("frames", "experiment.toml", &file(config, fault)).unwrap_or_else(|error| panic!("{error}"))
}

fn run(config: &str, fault: &str) -> Measures {
    let mut lab = Lab::new(Arc::new(read(config, fault)), None).expect("a lab");
    lab.warm_up(&mut NoTrace).expect("a warm cluster");
    lab.run(None, &mut NoTrace);
    assert!(lab.programs().ended());
    let measures = lab.programs().measures().clone();
    assert_eq!(measures.failures, []);
    measures
}

fn value(measures: &Measures, expression: &str) -> Value {
    let names = Names { clients: vec!["producer"], nodes: vec![1], faults: 1, ..Names::default() };
    let (expression, _) = parse_fact(expression, &names).unwrap_or_else(|error| panic!("{error}"));
    expression
        .value(measures)
        .unwrap_or_else(|| panic!("{expression:?} was not measured"))
}

fn int(measures: &Measures, expression: &str) -> i64 {
    match value(measures, expression) {
        Value::Int(int) => int,
        other => panic!("{expression}: {other}"),
    }
}

#[test]
fn a_lost_response_causes_a_duplicate_only_without_idempotence() {
    // A cut after the request and a cut before its response have the same effect.
    for action in
        ["action = \"cut-after\"\ndirection = \"request\"", "action = \"cut-before\"\ndirection = \"response\""]
    {
        let measures = run(NOT_IDEMPOTENT, &frame(action));
        assert_eq!(int(&measures, "count(ok)"), 30, "{action}");
        assert_eq!(value(&measures, "landed_twice"), Value::List(vec![4]), "{action}");

        let measures = run(IDEMPOTENT, &frame(action));
        assert_eq!(int(&measures, "count(ok)"), 30, "{action}");
        assert_eq!(int(&measures, "count(landed_twice)"), 0, "{action}");
        assert_eq!(int(&measures, "count(landed)"), 30, "{action}");
    }
}

#[test]
fn a_silent_cut_reorders_only_without_idempotence_and_with_several_requests_in_flight() {
    let action = frame("action = \"cut-before\"\ndirection = \"request\"\nfor = \"300 ms\"");
    assert_eq!(value(&run(NOT_IDEMPOTENT, &action), "sorted(landed)"), Value::Bool(false));
    assert_eq!(value(&run(IDEMPOTENT, &action), "sorted(landed)"), Value::Bool(true));
    let one = format!(r#"{NOT_IDEMPOTENT}, "max.in.flight.requests.per.connection" = 1"#);
    assert_eq!(value(&run(&one, &action), "sorted(landed)"), Value::Bool(true));
}

#[test]
fn a_response_held_beyond_the_request_timeout_causes_a_duplicate_only_without_idempotence() {
    let action = frame("action = \"hold\"\ndirection = \"response\"\nfor = \"2500 ms\"");
    let timeouts = r#", "request.timeout.ms" = 1000, "delivery.timeout.ms" = 15000"#;
    let measures = run(&format!("{NOT_IDEMPOTENT}{timeouts}"), &action);
    assert_eq!(int(&measures, "count(ok)"), 30);
    assert!(int(&measures, "count(landed_twice)") >= 1);
    let measures = run(&format!("{IDEMPOTENT}{timeouts}"), &action);
    assert_eq!((int(&measures, "count(ok)"), int(&measures, "count(landed_twice)")), (30, 0));
}

#[test]
fn a_repeated_request_causes_a_duplicate_only_without_idempotence() {
    let action = frame("action = \"send-again\"\ndirection = \"request\"");
    let measures = run(NOT_IDEMPOTENT, &action);
    assert_eq!(int(&measures, "count(ok)"), 30);
    assert_eq!(value(&measures, "landed_twice"), Value::List(vec![4]));
    // The duplicate shifts the offsets of later records by one.
    assert_eq!(value(&measures, "offsets([4, 5])"), Value::List(vec![4, 6]));
    let measures = run(IDEMPOTENT, &action);
    assert_eq!((int(&measures, "count(ok)"), int(&measures, "count(landed_twice)")), (30, 0));
}

#[test]
fn a_held_request_delays_its_acknowledgement() {
    let measures = run(NOT_IDEMPOTENT, &frame("action = \"hold\"\ndirection = \"request\"\nfor = \"400 ms\""));
    let latency = |id: usize| {
        let sent = &measures.sends[id];
        sent.outcome.as_ref().expect("a callback").at.0 - sent.sent_at.0
    };
    assert!(latency(3) < Duration::from_ms(3).0);
    assert!(latency(4) >= Duration::from_ms(400).0);
    assert_eq!(int(&measures, "fault_at(1)"), 80);
    assert_eq!(value(&measures, "sorted(landed)"), Value::Bool(true));
}

#[test]
fn frames_are_counted_from_an_instant_or_from_when_a_condition_came_true() {
    let action = |from: &str| frame(&format!("action = \"send-again\"\ndirection = \"request\"\n{from}"));
    let twice = |from: &str| value(&run(NOT_IDEMPOTENT, &action(from)), "landed_twice");
    assert_eq!(twice("at = \"0 ms\""), Value::List(vec![4]));
    assert_eq!(twice("at = \"110 ms\""), Value::List(vec![10]));
    assert_eq!(twice("when = \"acked(producer, 9)\""), Value::List(vec![14]));
}

#[test]
fn a_node_can_be_killed_on_an_acknowledgement_and_restarted_after_a_delay() {
    let measures = run(IDEMPOTENT, "kind = \"kill\"\nwhen = \"acked(producer, 10)\"\nstart_after = \"500 ms\"");
    let acked_at = measures.sends[10].outcome.as_ref().expect("a callback").at;
    assert_eq!(measures.dead_at[&1], acked_at);
    assert_eq!(measures.fault_at[&0], acked_at);
    assert!(measures.serving_at[&1].0 >= acked_at.0 + Duration::from_ms(500).0);
    assert_eq!(int(&measures, "count(landed)"), 30);
}

#[test]
fn an_invalid_fault_is_reported_with_a_hint() {
    let error_for = |fault: &str| match experiment::read("frames", "e.toml", &file(IDEMPOTENT, fault)) {
        Ok(_) => panic!("{fault} was accepted"),
        Err(error) => error.message,
    };
    let hold = "action = \"hold\"\ndirection = \"request\"\n";
    for (fault, message) in [
        ("kind = \"frames\"\nat = \"1 s\"".to_owned(), "invalid value `frames` (did you mean `frame`?)"),
        (
            frame(hold),
            "[[fault]] needs `for`: a string with a duration such as `20 ms`, `6.5 s` or `2 min` (units: us, ms, s, min, h)",
        ),
        (frame(hold).replace("Produce", "Prodice"), "invalid value `Prodice` (did you mean `Produce`?)"),
        (frame(hold).replace("nth = 5", "nth = 0"), "`nth` counts from 1"),
        (frame(hold).replace("\"producer\"", "\"producr\""), "there is no client `producr` (did you mean `producer`?)"),
        (
            frame("action = \"send-again\"\ndirection = \"response\""),
            "`send-again` needs `direction = \"request\"`: a client cannot handle a duplicate response",
        ),
        (
            "kind = \"kill\"\nwhen = \"acked(producr, 1)\"".to_owned(),
            "there is no client `producr` (did you mean `producer`?)",
        ),
        (
            "kind = \"kill\"\nwhen = \"acked(producer, 1)\"\nstart_at = \"1 s\"".to_owned(),
            "[[fault]] has no key `start_at` (did you mean `start_after`?)",
        ),
    ] {
        assert_eq!(error_for(&fault).to_string(), message, "{fault}");
    }
}
