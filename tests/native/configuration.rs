//! Broker configuration and listeners.

use std::net::{TcpListener, TcpStream};
use std::process::Command;

use rustix::process::Signal;
use steplog::node::{Address, AdminCommand, ConfigResource, Reply};

use super::broker_process::{Broker, stderr, steplog};
use super::clients::administer;
use crate::support::binary;

const INPUTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/inputs");

fn command(arguments: &[&str]) -> Command {
    let mut command = Command::new(binary());
    command
        .current_dir(INPUTS)
        .args(["broker", "--memory"])
        .args(arguments);
    command
}

fn value(broker: &Broker, node: i32, key: &str) -> String {
    let describe = AdminCommand::DescribeConfigs { resource: ConfigResource::Broker(node) };
    let Reply::Configs(entries) = administer(&broker.address, describe) else { panic!("no configuration") };
    entries
        .into_iter()
        .find(|entry| entry.name == key)
        .and_then(|entry| entry.value)
        .unwrap()
}

fn advertised(bootstrap: &str) -> Address {
    let Reply::Metadata(cluster) = administer(bootstrap, AdminCommand::DescribeCluster) else { panic!("no cluster") };
    cluster.brokers[0].0.address.clone()
}

fn has_ipv6() -> bool {
    TcpListener::bind("[::1]:0").is_ok()
}

#[test]
fn files_that_kafka_accepts_start() {
    let unknown = "Ignoring an unknown configuration key";
    // The arguments, the resulting num.partitions, and the warning.
    let cases = [
        ("gbk-comment.properties", "3", String::new()),
        ("bom.properties", "3", String::new()),
        ("utf-16.properties", "3", String::new()),
        ("plain.properties --override num.partitions=5", "5", String::new()),
        ("plain.properties --set num.partitions=7 --override num.partitions=5", "7", String::new()),
        (
            "leftover-key.properties",
            "3",
            "removed in Kafka 4.0 key=\"zookeeper.connect\" origin=\"leftover-key.properties, line 5\"".to_owned(),
        ),
        ("plain.properties --set confluent.balancer.enable=false", "3", format!("{unknown} key=\"confluent.")),
        ("plain.properties --override num.partition=5", "3", format!("{unknown}. Did you mean num.partitions?")),
        ("plain.properties --override retention.ms=5", "3", format!("{unknown}. Did you mean log.retention.ms?")),
        ("plain.properties --set listener.name.a.ssl.key.password=secret", "3", "Ignoring a per-listener".to_owned()),
        ("plain.properties --set num.io.threads=4", "3", "no effect in steplog keys=\"num.io.threads\"".to_owned()),
    ];
    for (arguments, partitions, warning) in cases {
        let mut broker = Broker::spawn(command(&arguments.split(' ').collect::<Vec<_>>()));
        assert_eq!(value(&broker, 1, "num.partitions"), partitions, "{arguments}");
        let (_, log) = broker.end(Some(Signal::TERM));
        assert_eq!(log.lines().count(), usize::from(!warning.is_empty()), "{arguments}: {log}");
        assert!(log.contains(&warning) && !log.contains("secret"), "{arguments}: {log}");
    }
}

#[test]
fn invalid_configurations_exit_2_and_say_how_to_fix_them() {
    let cases = [
        ("--set listeners=PLAINTEXT://localhost：9092", "has `：` (U+FF1A); type `:`"),
        ("--port 1", "Use --set listeners=PLAINTEXT://127.0.0.1:1"),
        ("secured-listener.properties", "steplog does not support SASL_SSL"),
        (
            "small-segments.properties",
            "small-segments.properties, line 6: Invalid value 200 for configuration log.segment.bytes: Value must be at least \
             1048576. For smaller segments, set the topic configuration internal.segment.bytes=200.",
        ),
        ("--set listeners=PLAINTEXT://0.0.0.0:0", "set advertised.listeners=PLAINTEXT://localhost:0"),
        (
            "plain.properties --set advertised.listeners=PLAINTEXT://0.0.0.0:9092",
            "advertised.listeners cannot use the nonroutable meta-address 0.0.0.0. Use a routable IP address.",
        ),
        (
            "--set listeners=PLAINTEXT://127.0.0.1:0,OTHER://127.0.0.1:0",
            "No security protocol defined for listener OTHER",
        ),
        ("plain.properties --set listener.security.protocol.map=PLAINTEXT:PLAIN", "expected NAME:PROTOCOL"),
        ("plain.properties --override num.partitions=0", "--override: Invalid value 0"),
    ];
    for (arguments, message) in cases {
        let output = command(&arguments.split(' ').collect::<Vec<_>>()).output().unwrap();
        assert_eq!(output.status.code(), Some(2), "{arguments}");
        assert!(stderr(&output).contains(message), "{arguments}: {}", stderr(&output));
    }
}

#[test]
fn the_environment_counts_only_with_from_env() {
    let variables = [
        ("KAFKA_NUM_PARTITIONS", "4"),
        ("KAFKA_LISTENERS", "HOST://127.0.0.1:0"),
        ("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "HOST:PLAINTEXT"),
        ("KAFKA_INTER_BROKER_LISTENER_NAME", "HOST"),
        ("KAFKA_HEAP_OPTS", "-Xmx1G"),
    ];
    for (arguments, partitions) in [(&["plain.properties", "--from-env"][..], "4"), (&["plain.properties"], "3")] {
        let mut command = command(arguments);
        command.env_clear().envs(variables);
        let mut broker = Broker::spawn(command);
        assert_eq!(value(&broker, 1, "num.partitions"), partitions);
        assert_eq!(broker.end(Some(Signal::TERM)).1, "");
    }
}

#[test]
fn broker_id_is_an_alias_for_node_id() {
    assert_eq!(value(&Broker::start(&["--memory", "--set", "broker.id=7"]), 7, "node.id"), "7");
}

#[test]
fn a_wildcard_listener_advertises_the_host_name() {
    let config = steplog::internals::native::load_server_settings(
        None,
        &["listeners=PLAINTEXT://:9092,CONTROLLER://:9093".into()],
    )
    .unwrap();
    let host_name = gethostname::gethostname();
    for listeners in [&config.advertised_listeners, &config.advertised_controller_listeners] {
        assert_eq!(listeners[0].address.host.as_str(), host_name);
    }
}

#[test]
fn a_wildcard_listener_serves_ipv4_and_ipv6() {
    let settings = ["listeners=PLAINTEXT://:0", "advertised.listeners=PLAINTEXT://127.0.0.1:0"];
    let broker = Broker::spawn(command(&["--set", settings[0], "--set", settings[1]]));
    let port: u16 = broker.address.strip_prefix("localhost:").unwrap().parse().unwrap();
    assert_eq!(advertised(&format!("127.0.0.1:{port}")), Address { host: "127.0.0.1".to_owned(), port });
    assert_eq!(TcpStream::connect(("::1", port)).is_ok(), has_ipv6());
}

#[test]
fn a_loopback_listener_serves_ipv4_and_ipv6() {
    let ipv6_hosts: &[&str] = if has_ipv6() { &["[::1]"] } else { &[] };
    let assert_serves_both = |address: &str| {
        let port: u16 = address.rsplit_once(':').unwrap().1.parse().unwrap();
        for host in [&["127.0.0.1"], ipv6_hosts].concat() {
            assert_eq!(advertised(&format!("{host}:{port}")).port, port, "{address} through {host}");
        }
    };
    for host in [&["localhost", "127.0.0.1"], ipv6_hosts].concat() {
        assert_serves_both(&Broker::spawn(command(&["--set", &format!("listeners=PLAINTEXT://{host}:0")])).address);
    }
    assert_serves_both(
        &steplog::testing::Cluster::builder()
            .start()
            .unwrap()
            .bootstrap_servers(),
    );
}

#[test]
fn another_process_or_listener_may_have_the_port_in_the_other_family() {
    let Ok(other) = TcpListener::bind("[::1]:0") else { return };
    let port = other.local_addr().unwrap().port();
    let ipv4 = format!("listeners=PLAINTEXT://127.0.0.1:{port}");
    assert_eq!(advertised(&Broker::spawn(command(&["--set", &ipv4])).address).port, port);
    drop(other);
    let protocols = "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SIX:PLAINTEXT";
    let _broker = Broker::spawn(command(&["--set", &format!("{ipv4},SIX://[::1]:{port}"), "--set", protocols]));
    assert_eq!(["127.0.0.1", "[::1]"].map(|host| advertised(&format!("{host}:{port}")).host), ["127.0.0.1", "::1"]);
}

#[test]
fn an_ipv6_address_is_printed_in_brackets() {
    let arguments = ["--set", "listeners=PLAINTEXT://[::1]:0", "--topic", "orders:1"];
    if has_ipv6() {
        let broker = Broker::spawn(command(&arguments));
        assert_eq!(broker.address, format!("[::1]:{}", advertised(&broker.address).port));
    } else {
        let output = steplog(&[&["broker", "--memory"], &arguments[..]].concat());
        assert!(stderr(&output).contains("cannot listen on [::1]:0"));
    }
}

#[test]
fn sighup_does_not_stop_a_broker_under_nohup() {
    let mut command = Command::new("nohup");
    command.args([binary(), "broker", "--memory", "--log-level=info", "--set", "listeners=PLAINTEXT://127.0.0.1:0"]);
    let mut broker = Broker::spawn(command);
    broker.signal(Signal::HUP);
    advertised(&broker.address);
    let (_, log) = broker.end(Some(Signal::TERM));
    assert!(log.contains("Shutting down signal=\"SIGTERM\""), "{log}");
}

#[test]
fn bitnamis_variables_apply_to_kafkas_stock_file() {
    let directory = tempfile::tempdir().unwrap();
    let start = |more: &[(&str, &str)]| {
        let mut command = Command::new(binary());
        command
            .args(["broker", "--from-env"])
            .env_clear()
            .envs(more.iter().copied())
            .envs([
                ("KAFKA_CFG_NODE_ID", "0"),
                ("KAFKA_CFG_PROCESS_ROLES", "controller,broker"),
                ("KAFKA_CFG_CONTROLLER_LISTENER_NAMES", "CONTROLLER"),
                ("KAFKA_CFG_LISTENERS", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0"),
                ("KAFKA_CFG_LOG_DIRS", directory.path().to_str().unwrap()),
                ("KAFKA_ENABLE_KRAFT", "yes"),
            ]);
        Broker::spawn(command)
    };
    let id = "abcdefghijklmnopqrstuv";
    let mut broker = start(&[
        ("KAFKA_KRAFT_CLUSTER_ID", id),
        ("KAFKA_CFG_CONTROLLER_QUORUM_VOTERS", "0@127.0.0.1:0"),
        ("KAFKA_MAX_MESSAGE_BYTES", "2000000"),
    ]);
    for key in [
        "offsets.topic.replication.factor",
        "transaction.state.log.replication.factor",
        "transaction.state.log.min.isr",
    ] {
        assert_eq!(value(&broker, 0, key), "1");
    }
    assert_eq!(value(&broker, 0, "message.max.bytes"), "2000000");
    assert_eq!(broker.end(Some(Signal::TERM)).1, "");

    let broker = start(&[
        ("KAFKA_CLUSTER_ID", "another-id-that-is-ignored"),
        ("KAFKA_INITIAL_CONTROLLERS", "0@127.0.0.1:0:bcdefghijklmnopqrstuvw"),
        ("KAFKA_CFG_OFFSETS_TOPIC_REPLICATION_FACTOR", "2"),
    ]);
    assert_eq!(value(&broker, 0, "controller.quorum.voters"), "0@127.0.0.1:0");
    assert_eq!(value(&broker, 0, "offsets.topic.replication.factor"), "2");
    assert!(
        std::fs::read_to_string(directory.path().join("meta.properties"))
            .unwrap()
            .contains(id)
    );
}

#[test]
fn the_quorum_reports_the_port_that_its_controller_has_bound() {
    let broker = Broker::start(&["--memory"]);
    let status = steplog(&["metadata-quorum", "--bootstrap-server", &broker.address, "describe", "--status"]);
    let status = String::from_utf8(status.stdout).unwrap();
    let endpoint = status
        .split("CONTROLLER://")
        .nth(1)
        .and_then(|rest| rest.split('"').next())
        .expect(&status);
    assert!(TcpStream::connect(endpoint).is_ok(), "{endpoint}");
}
