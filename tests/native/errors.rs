//! Exit codes and messages for startup and runtime errors.

use std::process::{Command, Stdio};

use rustix::process::Signal;
use steplog::node::Reply;

use super::broker_process::{Broker, stderr, steplog};
use super::clients::Producer;
use crate::support::binary;

#[test]
fn a_misspelt_key_names_the_nearest_one_and_exits_2() {
    let output = steplog(&["broker", "--set", "num.partition=3"]);
    assert_eq!(output.status.code(), Some(2));
    let expected = "steplog: --set: Unknown configuration num.partition. The nearest valid key is num.partitions.\n";
    assert_eq!(stderr(&output), expected);
}

#[test]
fn an_invalid_value_exits_2_with_kafkas_message() {
    let output = steplog(&["broker", "--set", "num.partitions=many"]);
    assert_eq!(output.status.code(), Some(2));
    let expected = "steplog: --set: Invalid value many for configuration num.partitions: Not a number of type INT\n";
    assert_eq!(stderr(&output), expected);
}

#[test]
fn an_unreadable_file_exits_2() {
    let output = steplog(&["broker", "/no/such/server.properties"]);
    assert_eq!(output.status.code(), Some(2));
    assert_eq!(
        stderr(&output),
        "steplog: cannot read /no/such/server.properties: No such file or directory (os error 2)\n"
    );
}

#[test]
fn a_topic_without_a_count_exits_2() {
    let output = steplog(&["broker", "--topic", "orders"]);
    assert_eq!(output.status.code(), Some(2));
    assert!(stderr(&output).contains("expected NAME:PARTITIONS[:REPLICAS], e.g. orders:3"), "{}", stderr(&output));
}

#[test]
fn a_busy_port_exits_1_and_says_how_to_choose_another() {
    let taken = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let port = taken.local_addr().unwrap().port();
    let output = steplog(&["broker", "--memory", "--set", &format!("listeners=PLAINTEXT://127.0.0.1:{port}")]);
    assert_eq!((output.status.code(), output.stdout.as_slice()), (Some(1), &b""[..]));
    let expected = format!(
        "steplog: cannot listen on 127.0.0.1:{port}: the port is in use. Choose another address with \
         --set listeners=PLAINTEXT://HOST:PORT; port 0 picks a free port.\n"
    );
    assert_eq!(stderr(&output), expected);
}

#[test]
fn a_second_broker_on_the_same_directory_exits_1_and_leaves_the_first_alone() {
    let directory = tempfile::tempdir().unwrap();
    let log_dirs = format!("log.dirs={}", directory.path().display());
    let mut first = Broker::start(&["--set", &log_dirs]);
    let output = steplog(&["broker", "--set", "listeners=PLAINTEXT://127.0.0.1:0", "--set", &log_dirs]);
    assert_eq!(output.status.code(), Some(1));
    let expected = format!(
        "steplog: another process is using {}. Stop it, or choose another directory with --set log.dirs=DIR.\n",
        directory.path().display()
    );
    assert_eq!(stderr(&output), expected);
    let (status, log) = first.end(Some(Signal::TERM));
    assert_eq!((status.code(), log.as_str()), (Some(0), ""));
}

#[test]
fn a_full_disk_ends_the_broker_with_exit_1_and_the_files_name() {
    let directory = tempfile::tempdir().unwrap();
    // The limit of 12 MiB exceeds the 10 MiB that an index file preallocates. bash counts in KiB.
    let mut command = Command::new("bash");
    command
        .args(["-c", "trap '' XFSZ; ulimit -f 12288; exec \"$@\"", "bash", binary(), "broker"])
        .args(["--set", "listeners=PLAINTEXT://127.0.0.1:0", "--topic", "full:1"])
        .args(["--set", &format!("log.dirs={}", directory.path().display())])
        .stdin(Stdio::null());
    let mut broker = Broker::spawn(command);
    // Without retries, a send fails as soon as the broker has gone.
    let mut producer = Producer::start(&broker.address, &[("retries", "0"), ("enable.idempotence", "false")]);
    let mut acked = 0;
    for _ in 0..20 {
        match producer.send("full", &[7; 900_000]) {
            Some(Reply::Acked(_)) => acked += 1,
            _ => break,
        }
    }
    assert!((12..=13).contains(&acked), "{acked} batches of 900 kB were acknowledged below a limit of 12 MiB");
    let (status, log) = broker.end(None);
    assert_eq!(status.code(), Some(1));
    assert!(log.contains("full-0/00000000000000000000.log"), "{log}");
    assert!(log.contains("no space left (or the file-size limit is reached)"), "{log}");
}

#[test]
fn a_tool_is_found_by_help_and_by_its_script_name() {
    let expected = steplog(&["topics", "--help"]);
    assert_eq!(steplog(&["help", "topics"]), expected);
    assert_eq!(steplog(&["kafka-topics.sh", "--help"]), expected);
}

#[test]
fn an_unsupported_kafka_tool_gets_an_alternative() {
    for (command, expected) in [
        ("acls", "Kafka's own kafka-acls works against a steplog broker"),
        ("bin/kafka-e2e-latency.sh", "Kafka's own kafka-e2e-latency works against a steplog broker"),
        ("kafka-preferred-replica-election.sh", "kafka-leader-election --election-type preferred replaces it"),
        ("kafka-streams-groups", "no streams groups"),
        ("zookeeper-server-start.sh", "needs no ZooKeeper"),
    ] {
        for arguments in [[command, "--list"], ["help", command]] {
            let output = steplog(&arguments);
            assert_eq!(output.status.code(), Some(2));
            assert!(stderr(&output).contains(expected), "{arguments:?}: {}", stderr(&output));
        }
    }
    assert!(stderr(&steplog(&["kafka-storage.sh", "format"])).contains("formats an empty directory itself"));
}

#[test]
fn a_port_above_65535_is_rejected() {
    for line in [
        "cluster 3 --port 65531",
        "cluster 1 --port 65536",
        "broker --set listeners=PLAINTEXT://127.0.0.1:65536",
        "broker --set controller.quorum.voters=1@127.0.0.1:65536",
        "broker --set controller.quorum.bootstrap.servers=127.0.0.1:65536",
        "run hello --bootstrap 127.0.0.1:65536",
        "topics --list --bootstrap-server 127.0.0.1:65536",
    ] {
        let output = steplog(&line.split(' ').collect::<Vec<_>>());
        assert!(!output.status.success() && stderr(&output).contains("65535"), "{line}: {}", stderr(&output));
    }
}

#[test]
fn a_zookeeper_mode_directory_is_rejected_and_left_unchanged() {
    let empty = tempfile::tempdir().unwrap();
    let old = tempfile::tempdir().unwrap();
    let meta = "broker.id=1\nversion=0\ncluster.id=4L6g3nShT-eMCtK--X86sw\n";
    std::fs::write(old.path().join("meta.properties"), meta).unwrap();
    let empty = empty.path().display();
    let old_path = old.path().to_str().unwrap();
    for log_dirs in [format!("log.dirs={old_path}"), format!("log.dirs={empty},{old_path}")] {
        let output = steplog(&["broker", "--set", "listeners=PLAINTEXT://127.0.0.1:0", "--set", &log_dirs]);
        assert_eq!(output.status.code(), Some(1));
        assert!(stderr(&output).contains(old_path) && stderr(&output).contains("ZooKeeper"), "{}", stderr(&output));
        assert_eq!(std::fs::read_to_string(old.path().join("meta.properties")).unwrap(), meta);
    }
}

#[test]
fn a_group_config_on_the_share_consumer_points_to_the_configs_tool() {
    let line = "console-share-consumer --bootstrap-server 127.0.0.1:1 --topic t --max-messages 0 \
                --command-property share.auto.offset.reset=earliest";
    let error = stderr(&steplog(&line.split(' ').collect::<Vec<_>>()));
    assert!(error.contains("is a group config. Use kafka-configs"), "{error}");
}
