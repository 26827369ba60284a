//! Replays the sessions in tests/fixtures/tools and compares each command's output with that of Apache Kafka 4.3.0.

use regex_lite::Regex;
use steplog::internals::sim::Fault;

use super::cluster::{Cluster, Output, SHARE_CONFIG};

/// Ids, times, rates and positions in the metadata log, which differ from run to run.
const VARYING: [(&str, &str); 20] = [
    (r"(?m)^\[\d{4}-[^\]]*\]", "[TIME]"),
    (r"\b\d{13}\b", "TIMESTAMP"),
    (r"(?m)^(.*\tTIMESTAMP +\t)\d+ *(\t\S+-\d+ *\t)$", "${1}DURATION$2"),
    (r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", "UUID"),
    (r#"(TopicId: |"topicId":"|"memberId":"|ClusterId: +)[\w-]{22}"#, "${1}ID"),
    (r"[\w-]{22} /127", "ID /127"),
    (r#"("metadataHash":)-?\d\d+"#, "${1}HASH"),
    (r"(HighWatermark: +)\d+", "${1}OFFSET"),
    (r"(\tA{22}\t)\d+ *", "${1}OFFSET"),
    (r"\t\d {9}\t", "\tPRODUCER\t"),
    (r#"(roducerId":)\d+"#, "${1}PRODUCER"),
    (r#""console-consumer-\d+""#, "GROUP"),
    (r"^[\w-]{22}\n$", "ID"),
    (r"(Cluster ID: )[\w-]{22}", "${1}ID"),
    (r"(  Epoch: )\d+", "${1}OFFSET"),
    (r"\d+\.\d{6} records/sec \(\d+\.\d\d MB/sec\)", "RATES"),
    (r"\d+(\.\d\d)? ms (avg|max|\d)", "LATENCY ms $2"),
    (r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d:\d{3},", "TIME,"),
    (r"\d{4}/\d\d/\d\d \d\d:\d\d,", "MINUTE,"),
    (r"(?m), \d+\.\d{4}, (\d+), \d+\.\d{4}, \d+, \d+(, (\d+\.\d{4}|Infinity)){2}$", ", RATE, $1, RATES"),
];

/// Lines of stdout that only one side prints: causes in stack traces, and features that our broker does not offer.
const ONE_SIDED_STDOUT: &str = r"(?m)^(Caused by: |Feature: streams\.version ).*\n";

/// Lines of stderr that only one side prints: log lines of the client library, causes in stack traces, and the hints
/// that replace the table of options.
const ONE_SIDED: &str = r"^(\[TIME\] \w+ \[.*|Caused by: .*|Use (--help|kafka-configs) .*|steplog: kcat .*|)$";

fn path(name: &str) -> String {
    format!("{}/{name}", env!("CARGO_MANIFEST_DIR"))
}

fn transcript(name: &str) -> Vec<(String, Output)> {
    let text = std::fs::read_to_string(path(name)).unwrap();
    let entries = text
        .lines()
        .map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap());
    entries
        .map(|entry| (entry["line"].as_str().unwrap().to_owned(), serde_json::from_value(entry).unwrap()))
        .collect()
}

fn assert_matches_kafka(recording: &str, actual: &[(String, Output)]) {
    let masks = VARYING.map(|(pattern, replacement)| (Regex::new(pattern).unwrap(), replacement));
    let mask = |text: &str| {
        masks
            .iter()
            .fold(text.to_owned(), |text, (regex, with)| regex.replace_all(&text, *with).into_owned())
    };
    let one_sided = Regex::new(ONE_SIDED).unwrap();
    let one_sided_stdout = Regex::new(ONE_SIDED_STDOUT).unwrap();
    let normalize = |output: &Output| {
        let stderr = mask(&output.stderr);
        let mut lines: Vec<&str> = stderr.lines().filter(|line| !one_sided.is_match(line)).collect();
        // Kafka follows some messages with a stack trace whose first line repeats them.
        lines.dedup_by(|line, previous| line.ends_with(&format!("Exception: {previous}")));
        Output {
            stdout: mask(&one_sided_stdout.replace_all(&output.stdout, "")),
            stderr: lines.join("\n"),
            exit: output.exit,
        }
    };
    let mut expected = transcript(&format!("tests/fixtures/tools/{recording}"));
    // A listed difference: our quorum is static, so it supports only level 0 of kraft.version.
    let kraft_version = Regex::new(r"(Feature: kraft\.version .*SupportedMaxVersion: )1").unwrap();
    for (_, output) in &mut expected {
        output.stdout = kraft_version.replace(&output.stdout, "${1}0").into_owned();
    }
    assert!(
        expected
            .iter()
            .map(|(line, _)| line)
            .eq(actual.iter().map(|(line, _)| line)),
        "record the session again"
    );
    let mut differences = String::new();
    for ((line, expected), (_, actual)) in expected.iter().zip(actual) {
        let mut expected = normalize(expected);
        let actual = normalize(actual);
        if line.starts_with("kafka-delete-records")
            || line.starts_with("kafka-share-groups") && line.ends_with("--list --state")
        {
            // Kafka prints the partitions in an order that changes with every JVM, and groups whose hashes collide in
            // the order of its coordinator's table.
            let mut lines: Vec<&str> = expected.stdout.split_inclusive('\n').collect();
            lines.sort_unstable();
            expected.stdout = lines.concat();
        }
        if expected != actual {
            differences += &format!("$ {line}\n  Kafka:   {expected:?}\n  steplog: {actual:?}\n");
        }
    }
    assert!(differences.is_empty(), "{differences}");
}

fn replay(session: &str, mut cluster: Cluster) -> Vec<(String, Output)> {
    let mut outputs = Vec::new();
    let mut background = Vec::new();
    for line in std::fs::read_to_string(path(&format!("tests/fixtures/tools/{session}")))
        .unwrap()
        .lines()
    {
        match line.split_whitespace().collect::<Vec<_>>()[..] {
            [] | ["#", ..] => {}
            ["@sleep", ms] => cluster.sleep(ms.parse().unwrap()),
            ["@transaction", id, topic, end] => cluster.transaction(id, topic, end),
            ["@kill", node] => cluster.fault(Fault::Kill(cluster.brokers[node.parse::<usize>().unwrap() - 1])),
            ["@background", ..] => background.push(cluster.start(line.trim_start_matches("@background"))),
            ["@interrupt"] => background
                .drain(..)
                .for_each(|tool| assert_eq!(cluster.interrupt(tool).exit, Some(130))),
            _ => outputs.push((line.to_owned(), cluster.run(line))),
        }
    }
    outputs
}

#[test]
fn the_recorded_session_gives_kafkas_output_and_exit_codes() {
    assert_matches_kafka("kafka-4.3.0.jsonl", &replay("session.txt", Cluster::new(1)));
}

#[test]
fn the_session_on_three_brokers_gives_kafkas_output_and_exit_codes() {
    let log_dirs = |id| if id == 1 { "/logs/b1,/logs/b1-extra".to_owned() } else { format!("/logs/b{id}") };
    let outputs = replay("cluster-session.txt", Cluster::with_log_dirs(3, &[], log_dirs));
    assert_matches_kafka("cluster-kafka-4.3.0.jsonl", &outputs);
}

#[test]
fn the_share_session_gives_kafkas_output_and_exit_codes() {
    let outputs = replay("share-session.txt", Cluster::with_config(1, SHARE_CONFIG));
    assert_matches_kafka("share-kafka-4.3.0.jsonl", &outputs);
}

#[test]
fn the_kcat_session_gives_kcats_output_and_exit_codes() {
    assert_matches_kafka("kcat-1.7.1.jsonl", &replay("kcat-session.txt", Cluster::new(1)));
}

#[test]
#[ignore = "needs a run against Apache Kafka; see tests/fixtures/tools/README.md"]
fn our_tools_give_the_same_output_against_apache_kafka() {
    assert_matches_kafka("kafka-4.3.0.jsonl", &transcript("target/tools-on-kafka.jsonl"));
    assert_matches_kafka("cluster-kafka-4.3.0.jsonl", &transcript("target/cluster-tools-on-kafka.jsonl"));
}

#[test]
#[ignore = "needs a run against Apache Kafka; see tests/fixtures/tools/README.md"]
fn our_share_tools_give_the_same_output_against_apache_kafka() {
    assert_matches_kafka("share-kafka-4.3.0.jsonl", &transcript("target/share-tools-on-kafka.jsonl"));
}
