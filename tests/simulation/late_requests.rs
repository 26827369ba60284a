//! `late-commit` and `hanging-transaction` under each transaction.version, compared with Apache Kafka.

use std::sync::Arc;

use serde_json::Value as Json;
use steplog::experiment::{Lab, Report, RunMode};
use steplog::internals::script::Value;
use steplog::native::experiment;
use steplog::sim::NoTrace;

/// Runs an experiment once for each recorded cluster configuration.
fn runs(name: &str) -> Vec<(Json, Report)> {
    let recorded: Json = serde_json::from_str(include_str!("../oracle/facts/late-requests.json")).unwrap();
    let run = |case: &Json| {
        let mut experiment = experiment::find(name).unwrap();
        let version = case["transaction.version"].as_i64().unwrap().try_into().unwrap();
        experiment
            .cluster
            .features
            .insert("transaction.version".to_string(), version);
        let verification = case["verification"].as_bool().unwrap_or(true).to_string();
        experiment.cluster.nodes[0]
            .config
            .insert("transaction.partition.verification.enable".to_string(), verification);
        let mut lab = Lab::new(Arc::new(experiment), None).unwrap();
        lab.warm_up(&mut NoTrace).unwrap();
        lab.run(None, &mut NoTrace);
        assert_eq!(lab.programs().measures().failures, [], "{case}");
        (case.clone(), lab.report(RunMode::Run, false))
    };
    recorded[name].as_array().unwrap().iter().map(run).collect()
}

fn fact(report: &Report, name: &str) -> Value {
    report
        .facts
        .iter()
        .find(|fact| fact.name == name)
        .unwrap()
        .value
        .clone()
        .unwrap()
}

#[test]
fn a_late_commit_tears_the_next_transaction_below_version_2() {
    for (case, report) in runs("late-commit") {
        let records = case["read_committed"].as_array().unwrap().iter();
        let values = records.map(|record| record.as_str().unwrap().split_once(':').unwrap().1.to_string());
        assert_eq!(fact(&report, "read_committed"), Value::Texts(values.collect()), "{case}");
    }
}

#[test]
fn a_late_produce_hangs_only_without_verification_below_version_2() {
    for (case, report) in runs("hanging-transaction") {
        let ends = &case["end_offsets_after_late_request"];
        let hangs = fact(&report, "last_stable_offset") != fact(&report, "high_watermark");
        assert_eq!(hangs, ends["read_committed"] != ends["read_uncommitted"], "{case}");
        // The experiment writes one more record after the late request.
        assert_eq!(
            fact(&report, "high_watermark"),
            Value::Int(ends["read_uncommitted"].as_i64().unwrap() + 1),
            "{case}"
        );
    }
}
