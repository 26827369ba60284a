//! `steplog topics` and its siblings as processes: standard streams, files and signals.

use std::io::{BufRead, BufReader, Write};
use std::process::{Child, Command, Stdio};

use rustix::process::{Pid, Signal, kill_process};

use super::broker_process::{Broker, stderr, steplog};
use crate::support::binary;

fn broker() -> Broker {
    Broker::start(&[
        "--memory",
        "--set",
        "group.initial.rebalance.delay.ms=0",
        "--set",
        "offsets.topic.num.partitions=1",
    ])
}

fn start(broker: &Broker, line: &str) -> Child {
    let mut command = Command::new(binary());
    command
        .args(line.split(' '))
        .args(["--bootstrap-server", &broker.address]);
    command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap()
}

#[track_caller]
fn run(broker: &Broker, line: &str, input: &str) -> String {
    let mut child = start(broker, line);
    child.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    assert!(output.status.success(), "{line}: {}", stderr(&output));
    String::from_utf8(output.stdout).unwrap()
}

#[test]
fn records_pass_through_pipes_and_a_closed_pipe_ends_the_consumer() {
    let broker = broker();
    // More than the producer reads ahead, and more than a pipe holds.
    let lines: String = (0..3000).map(|number| format!("{number:099}\n")).collect();
    assert_eq!(run(&broker, "topics --create --topic t", ""), "Created topic t.\n");
    run(&broker, "console-producer --topic t --request-timeout-ms 30000", &lines);
    assert!(run(&broker, "console-consumer --topic t --from-beginning --max-messages 3000", "") == lines);

    let mut consumer = start(&broker, "console-consumer --topic t --from-beginning");
    BufReader::new(consumer.stdout.take().unwrap())
        .read_line(&mut String::new())
        .unwrap();
    let output = consumer.wait_with_output().unwrap();
    assert!(stderr(&output).contains("Unable to write to standard out, closing consumer."), "{}", stderr(&output));
}

/// The records are those that Kafka 4.3.0's producer sends for this input.
#[test]
fn a_line_ends_in_lf_crlf_or_cr() {
    let broker = broker();
    run(&broker, "console-producer --topic t --request-timeout-ms 30000", "a\rb\r\nc\n\rd\r\r\ne");
    assert_eq!(run(&broker, "get-offsets --topic t", ""), "t:0:7\n");
    assert_eq!(run(&broker, "console-consumer --topic t --from-beginning --max-messages 7", ""), "a\nb\nc\n\nd\n\ne\n");
}

#[test]
fn ctrl_c_acknowledges_and_leaves_the_share_group() {
    let broker = Broker::start(&["--memory"]);
    run(&broker, "console-producer --topic t --request-timeout-ms 30000", "a\n");
    run(&broker, "share-groups --group g --topic t --reset-offsets --to-earliest --execute", "");
    let mut consumer = start(&broker, "console-share-consumer --topic t --group g");
    let mut line = String::new();
    BufReader::new(consumer.stdout.as_mut().unwrap())
        .read_line(&mut line)
        .unwrap();
    assert_eq!(line, "a\n");
    kill_process(Pid::from_child(&consumer), Signal::INT).unwrap();
    assert_eq!(consumer.wait().unwrap().code(), Some(130));
    assert!(run(&broker, "share-groups --list --state", "").ends_with(" Empty\n"));
    assert!(run(&broker, "share-groups --describe --group g", "").ends_with(" 0\n"), "the lag is 0");
}

#[test]
fn ctrl_c_commits_and_leaves_the_group() {
    let broker = broker();
    run(&broker, "console-producer --topic t --request-timeout-ms 30000", "a\r\n");
    let mut consumer = start(&broker, "console-consumer --topic t --from-beginning --group g");
    let mut line = String::new();
    BufReader::new(consumer.stdout.as_mut().unwrap())
        .read_line(&mut line)
        .unwrap();
    assert_eq!(line, "a\n");
    kill_process(Pid::from_child(&consumer), Signal::INT).unwrap();
    assert_eq!(consumer.wait().unwrap().code(), Some(130));
    assert_eq!(
        run(&broker, "consumer-groups --group g --reset-offsets --all-topics --to-current --export", ""),
        "t,0,1\n\n"
    );
}

#[test]
fn options_name_real_files() {
    let broker = broker();
    let directory = tempfile::tempdir().unwrap();
    let file = |name: &str, text: &str| {
        std::fs::write(directory.path().join(name), text).unwrap();
        directory.path().join(name).display().to_string()
    };
    let reader = file("reader.properties", "parse.key=true\nkey.separator=\\u003a\n");
    run(
        &broker,
        &format!("console-producer --topic t --request-timeout-ms 30000 --reader-config {reader}"),
        "k:a\nk:b\n",
    );
    let offsets = file("offsets.json", r#"{"partitions": [{"topic": "t", "partition": 0, "offset": 1}]}"#);
    run(&broker, &format!("delete-records --offset-json-file {offsets}"), "");
    assert_eq!(run(&broker, "console-consumer --topic t --partition 0 --from-beginning --max-messages 1", ""), "b\n");

    let missing =
        steplog(&["topics", "--list", "--bootstrap-server", &broker.address, "--command-config", "missing.properties"]);
    assert_eq!(missing.status.code(), Some(1));
    assert!(stderr(&missing).contains("cannot read missing.properties"), "{}", stderr(&missing));
    assert!(String::from_utf8_lossy(&steplog(&["topics", "--help"]).stdout).contains("--replication-factor"));
}

#[test]
fn a_random_uuid_serves_as_the_cluster_id() {
    let id = String::from_utf8(steplog(&["kafka-storage.sh", "random-uuid"]).stdout).unwrap();
    let broker = Broker::start(&["--memory", "--cluster-id", id.trim_end()]);
    for command in ["cluster", "kafka-cluster.sh"] {
        assert_eq!(run(&broker, &format!("{command} cluster-id"), ""), format!("Cluster ID: {id}"));
    }
}

#[test]
fn the_consumer_test_reads_what_the_producer_test_sent() {
    let broker = broker();
    let directory = tempfile::tempdir().unwrap();
    let payloads = directory.path().join("payloads.txt");
    std::fs::write(&payloads, format!("{}\n{}\n", "a".repeat(1024), "b".repeat(1024))).unwrap();
    // More than the producer's buffer holds, and more than a simulated test may send.
    let line =
        "producer-perf-test --topic t --num-records 3072 --throughput -1 --command-property buffer.memory=100000";
    let sent = run(&broker, &format!("{line} --payload-file {}", payloads.display()), "");
    assert!(sent.contains("Number of records read: 2\n") && sent.contains("\n3072 records sent, "), "{sent}");
    let read = run(&broker, "consumer-perf-test --topic t --num-records 3072 --hide-header --timeout 120000", "");
    let columns: Vec<&str> = read.split(", ").collect();
    assert_eq!([columns[2], columns[4]], ["3.0000", "3072"], "{read}");
}
