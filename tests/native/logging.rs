//! The broker's log on stderr.

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::process::Command;

use rustix::process::Signal;
use serde_json::Value;
use steplog::client::{Client, ConsumerConfig};
use steplog::internals::client::ConsumerPlugins;
use steplog::native::client::NativeClient;
use steplog::node;
use steplog::node::{AdminCommand, ConfigResource, NewTopic, Reply};

use super::broker_process::{Broker, TIMEOUT};
use super::clients::{Producer, administer};
use crate::support::binary;

fn stop(mut broker: Broker) -> String {
    let (status, log) = broker.end(Some(Signal::TERM));
    assert_eq!(status.code(), Some(0), "{log}");
    log
}

#[track_caller]
pub fn assert_logged(log: &str, parts: &[&str]) {
    assert!(log.lines().any(|line| parts.iter().all(|part| line.contains(part))), "{parts:?} is not in:\n{log}");
}

/// A request with a length prefix and a version 1 header.
fn request(api_key: i16, version: i16, client_id: &str) -> Vec<u8> {
    let length = (client_id.len() as i16).to_be_bytes();
    let frame =
        [&api_key.to_be_bytes()[..], &version.to_be_bytes(), &[0, 0, 0, 7], &length, client_id.as_bytes()].concat();
    [&(frame.len() as i32).to_be_bytes()[..], &frame].concat()
}

fn connect(broker: &Broker) -> TcpStream {
    let stream = TcpStream::connect(&broker.address).unwrap();
    stream.set_read_timeout(Some(TIMEOUT)).unwrap();
    stream
}

fn round_trip(stream: &mut TcpStream, request: &[u8]) -> Vec<u8> {
    stream.write_all(request).unwrap();
    let mut size = [0; 4];
    stream.read_exact(&mut size).unwrap();
    let mut response = vec![0; i32::from_be_bytes(size) as usize];
    stream.read_exact(&mut response).unwrap();
    response
}

#[test]
fn the_default_level_names_the_data_directory_and_logs_no_requests() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().to_str().unwrap();
    let mut command = Command::new(binary());
    command.args(["broker", "--set", "listeners=PLAINTEXT://127.0.0.1:0", "--set", &format!("log.dirs={path}")]);
    command.args(["--topic", "orders:1"]).env_remove("RUST_LOG");
    let broker = Broker::spawn(command);
    assert!(matches!(Producer::start(&broker.address, &[]).send("orders", b"one"), Some(Reply::Acked(_))));
    let log = stop(broker);
    assert_logged(&log, &["INFO node{id=1}", "Keeping data on disk", path]);
    assert_logged(&log, &["Active controller elected leader=1"]);
    assert_logged(&log, &["Topic created topic=\"orders\" partitions=1"]);
    assert_logged(&log, &["Shutdown complete"]);
    assert!(!log.contains("steplog::request") && !log.contains("WARN"), "{log}");
}

#[test]
fn a_closed_connection_is_logged_with_the_reason() {
    let cases = [
        (vec![0x16, 0x03, 0x01, 0x02, 0x00], "TLS handshake"),
        (b"GET / HTTP/1.1\r\n\r\n".to_vec(), "sent HTTP"),
        (vec![0x7f, 0, 0, 0], "exceeds socket.request.max.bytes=104857600"),
        ([request(18, 0, ""), request(5000, 0, "")].concat(), "unknown API key 5000"),
        (request(0, 2, ""), "Produce v2 is not supported; use v3 to v13"),
        (request(3, 1, ""), "malformed Metadata v1 request"),
    ];
    let broker = Broker::start(&["--memory"]);
    let peers = cases.each_ref().map(|(bytes, _)| {
        let mut stream = connect(&broker);
        stream.write_all(bytes).unwrap();
        let _ = stream.read_to_end(&mut Vec::new());
        format!("peer={}", stream.local_addr().unwrap())
    });
    let log = stop(broker);
    for (peer, (_, reason)) in peers.iter().zip(cases) {
        assert_logged(&log, &["WARN", "Closed a connection", peer, reason]);
    }
}

#[test]
fn an_idle_timeout_is_logged() {
    let broker = Broker::start(&["--memory", "--log-level", "info", "--set", "connections.max.idle.ms=101"]);
    connect(&broker).read_to_end(&mut Vec::new()).unwrap();
    assert_logged(&stop(broker), &["Closed a connection", "idle for connections.max.idle.ms"]);
}

#[test]
fn rejected_requests_and_keys_without_effect_are_logged() {
    let broker = Broker::start(&["--memory", "--log-level", "info", "--topic", "orders:1"]);
    let topic = NewTopic { name: "wide".to_owned(), partitions: 1, replication_factor: 3, ..NewTopic::default() };
    administer(&broker.address, AdminCommand::create_topics(vec![topic]));
    let orders = || ConfigResource::Topic("orders".to_owned());
    for (resource, key, value) in [
        (orders(), "preallocate", "true"),
        (orders(), "max.message.bytes", "100"),
        (ConfigResource::Broker(1), "num.io.threads", "9"),
    ] {
        let changes = vec![(key.to_owned(), Some(value.to_owned()))];
        assert_eq!(administer(&broker.address, AdminCommand::alter_configs(resource, changes)), Reply::Done);
    }
    assert!(matches!(Producer::start(&broker.address, &[]).send("orders", &[0; 200]), Some(Reply::Failed(_))));
    let log = stop(broker);
    assert_logged(&log, &["Rejected a request", "CreateTopics", "INVALID_REPLICATION_FACTOR", "only 1 broker(s)"]);
    assert_logged(&log, &["Rejected a request", "Produce", "orders-0", "MESSAGE_TOO_LARGE"]);
    assert_logged(&log, &["WARN", "topic configuration key", "no effect", "key=\"preallocate\" name=\"orders\""]);
    assert_logged(&log, &["WARN", "broker configuration key", "no effect", "key=\"num.io.threads\" name=\"1\""]);
    assert_eq!(log.matches("WARN").count(), 2, "{log}");
}

#[test]
fn rebalances_are_logged() {
    let arguments =
        ["--memory", "--log-level", "info", "--topic", "orders:1", "--set", "offsets.topic.num.partitions=1"];
    let broker = Broker::start(&arguments);
    Producer::start(&broker.address, &[]).send("orders", b"one");
    let keys =
        [("bootstrap.servers", broker.address.as_str()), ("group.id", "billing"), ("auto.offset.reset", "earliest")];
    let settings = ConsumerConfig::parse(&BTreeMap::from(keys.map(|(key, value)| (key.to_owned(), value.to_owned()))));
    let consumer = Client::consumer("test", settings.unwrap(), ConsumerPlugins::default(), 1);
    let mut consumer = NativeClient::start(consumer).unwrap();
    let to = node::SubscribeTo::Topics(vec!["orders".to_owned()]);
    consumer
        .call(node::Command::Subscribe { to, listener: false }, TIMEOUT)
        .unwrap();
    consumer
        .call(node::Command::Poll { timeout: node::Duration::from_ms(20_000) }, TIMEOUT)
        .unwrap();
    let log = stop(broker);
    for message in ["Member joined", "Rebalance started", "Group is stable"] {
        assert_logged(&log, &[message, "group=\"billing\""]);
    }
}

#[test]
fn debug_logs_one_line_per_request_and_escapes_the_client_id() {
    let client_id = "one\ntwo \"three\" \u{1b}[31m";
    for format in ["text", "json"] {
        let mut command = Command::new(binary());
        command.args(["broker", "--memory", "--set", "listeners=PLAINTEXT://127.0.0.1:0", "--log-format", format]);
        command.env("RUST_LOG", "off,steplog::request=debug");
        let broker = Broker::spawn(command);
        round_trip(&mut connect(&broker), &request(18, 0, client_id));
        let log = stop(broker);
        assert_eq!(log.lines().count(), 1, "{log}");
        if format == "json" {
            let line: Value = serde_json::from_str(&log).unwrap();
            assert_eq!((&line["api"], &line["client_id"]), (&"ApiVersions".into(), &client_id.into()));
            assert_eq!((&line["level"], &line["span"]["id"]), (&"DEBUG".into(), &1.into()));
        } else {
            assert_logged(&log, &[&format!("api=\"ApiVersions\" version=0 correlation_id=7 client_id={client_id:?}")]);
        }
    }
}

#[test]
fn a_full_stderr_pipe_does_not_stall_the_broker() {
    // Nothing reads the pipe until the broker has exited.
    let broker = Broker::start(&["--memory", "--log-level", "debug"]);
    let mut stream = connect(&broker);
    for _ in 0..200 {
        round_trip(&mut stream, &request(18, 0, &"x".repeat(1000)));
    }
    assert!(stop(broker).len() < 200 * 1000);
}

#[test]
fn a_restart_reports_recovery_and_a_tail_damaged_after_a_clean_shutdown() {
    let directory = tempfile::tempdir().unwrap();
    let start = || {
        let mut command = Command::new(binary());
        command.args(["broker", "--set", "listeners=PLAINTEXT://127.0.0.1:0", "--log-level=info"]);
        command.args(["--topic", "orders:1", "--set", &format!("log.dirs={}", directory.path().display())]);
        Broker::spawn(command)
    };
    let mut broker = start();
    assert!(matches!(Producer::start(&broker.address, &[]).send("orders", b"one"), Some(Reply::Acked(_))));
    broker.end(Some(Signal::KILL));
    assert_logged(&stop(start()), &["INFO", "Recovered logs after an unclean shutdown logs=1"]);

    let segment = directory.path().join("orders-0/00000000000000000000.log");
    let mut bytes = std::fs::read(&segment).unwrap();
    // The batch length now points beyond the end of the file.
    bytes[9] ^= 0xff;
    std::fs::write(&segment, &bytes).unwrap();
    let log = stop(start());
    let dropped = format!("position=0 bytes={} log_end=0 dropped_offsets=\"0-0\"", bytes.len());
    assert_logged(&log, &["WARN", "incomplete or corrupt tail", "orders-0", &dropped]);
    assert!(!log.contains("unclean"), "{log}");
}

/// The frames are from Apache Kafka 4.3.0, after `kafka-features disable` of `streams.version`.
#[test]
fn streams_heartbeats_are_rejected_as_disabled_and_logged_with_the_reason() {
    let bytes = |hex: &str| -> Vec<u8> {
        (0..hex.len())
            .step_by(2)
            .map(|at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap())
            .collect()
    };
    let request = "0058000000000007000163000267026d00000000000000000000ffffffff01000000000202300202740101010101000000000000ff0000000000";
    let response = "000000070000000000002300010000000000000000000000000000000001000000000000000000";
    let broker = Broker::start(&["--memory"]);
    let frame = bytes(&format!("{:08x}{request}", request.len() / 2));
    assert_eq!(round_trip(&mut connect(&broker), &frame), bytes(response));
    assert_logged(&stop(broker), &["WARN", "This client gets no records", "no streams groups"]);
}
