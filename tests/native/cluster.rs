//! `steplog cluster`: its output, interactive commands and shutdown.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{Receiver, channel};

use rustix::process::{Pid, Signal, kill_process, test_kill_process};
use serde_json::{Value, json};
use steplog::node::Reply;
use tempfile::TempDir;

use super::broker_process::{TIMEOUT, stderr, steplog, wait_until};
use super::clients::{Producer, leader, read};
use crate::support::binary;

/// Killed on drop, which also stops its nodes.
pub struct Cluster {
    child: Child,
    stdin: ChildStdin,
    lines: Receiver<String>,
    /// `bootstrap.servers`
    bootstrap: String,
    /// Its `TMPDIR`. A killed cluster cannot remove its own files.
    _files: TempDir,
}

impl Cluster {
    pub fn start(arguments: &[&str]) -> Cluster {
        let mut command = Command::new(binary());
        command
            .arg("cluster")
            .env("RUST_LOG", "warn")
            .args(arguments)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped());
        let files = TempDir::new().expect("a temporary directory");
        let mut child = command
            .env("TMPDIR", files.path())
            .spawn()
            .expect("the binary can be started");
        let stdin = child.stdin.take().expect("a pipe");
        let stdout = child.stdout.take().expect("a pipe");
        let (sender, lines) = channel();
        std::thread::spawn(move || {
            BufReader::new(stdout)
                .lines()
                .map_while(Result::ok)
                .all(|line| sender.send(line).is_ok());
        });
        let mut cluster = Cluster { child, stdin, lines, bootstrap: String::new(), _files: files };
        let ready = cluster.next_line();
        cluster.bootstrap = ready
            .strip_prefix("ready ")
            .unwrap_or_else(|| panic!("expected a ready line, got {ready:?}"))
            .to_owned();
        cluster
    }

    fn next_line(&self) -> String {
        self.lines.recv_timeout(TIMEOUT).expect("a line")
    }

    pub fn execute(&mut self, command: &str) -> String {
        writeln!(self.stdin, "{command}").expect("stdin is open");
        self.next_line()
    }

    /// One field of each object in a JSON response.
    fn column(&mut self, command: &str, field: &str) -> Value {
        let rows: Vec<Value> = serde_json::from_str(&self.execute(command)).expect("a JSON array");
        rows.iter().map(|row| row[field].clone()).collect()
    }

    /// The pids of the running nodes.
    fn pids(&mut self) -> Vec<Pid> {
        let output = self.execute("nodes");
        let pids = output
            .split("pid ")
            .skip(1)
            .map(|rest| rest.split(';').next().unwrap_or_default());
        pids.map(|pid| Pid::from_raw(pid.parse().expect("a number")).expect("a pid"))
            .collect()
    }

    fn signal(&self, signal: Signal) {
        let pid = i32::try_from(self.child.id())
            .ok()
            .and_then(Pid::from_raw)
            .expect("a pid");
        kill_process(pid, signal).expect("our child can be signalled");
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

#[test]
fn every_command_prints_one_line() {
    let mut cluster = Cluster::start(&["1"]);
    let address = cluster.bootstrap.clone();
    assert!(
        cluster
            .execute("nodes")
            .starts_with(&format!("1 serves at {address}, pid "))
    );
    assert_eq!(cluster.execute("pause 1"), "paused 1");
    assert!(cluster.execute("nodes").starts_with("1 is paused"));
    assert_eq!(cluster.execute("continue 1"), "continued 1");
    assert_eq!(cluster.execute("start 1"), "error: node 1 is already running");
    assert_eq!(cluster.execute("kill 1"), "killed 1");
    assert_eq!(cluster.execute("nodes"), "1 is down");
    assert_eq!(cluster.execute("stop 1"), "error: node 1 is not running");
    assert_eq!(cluster.execute("start 1"), format!("ready 1 {address}"), "it restarts at the same address");
    assert_eq!(cluster.execute("kill 1\nstart 1"), "killed 1");
    assert_eq!(cluster.next_line(), format!("ready 1 {address}"), "a start waits for the previous process to exit");
    assert_eq!(cluster.execute("stop 1"), "stopped 1");
    assert_eq!(cluster.execute("restart 1"), format!("ready 1 {address}"));
    assert_eq!(cluster.execute("pause 1"), "paused 1");
    assert_eq!(cluster.execute("restart 1"), "error: node 1 is paused; use `resume 1`");
    assert_eq!(cluster.execute("resume 1"), "continued 1");
    assert_eq!(cluster.execute("shutdown 1"), "stopped 1");
    assert_eq!(cluster.execute("resume 1"), "error: node 1 is not running; use `restart 1`");
    assert_eq!(cluster.execute("kill"), "error: kill needs one node, e.g. `kill 1`");
    assert_eq!(cluster.execute("heal 1"), "error: heal needs two nodes, e.g. `heal 1 2`");
    assert_eq!(cluster.execute("inject cut-after"), "error: inject needs a cluster started with --intercept");
    assert_eq!(cluster.execute("leader t"), "error: leader needs a topic and a partition, e.g. `leader orders 0`");
    assert_eq!(cluster.execute("leader t 0"), "error: cannot find the leader of t-0: no broker is running");
    assert!(
        cluster
            .execute("move-leader t 0 x")
            .starts_with("error: move-leader needs a topic, a partition and")
    );
    assert_eq!(cluster.execute("kill 7"), "error: unknown node 7; the nodes are 1");
    assert!(
        cluster
            .execute("explode")
            .starts_with("error: unknown command \"explode\". Commands: kill N, ")
    );
    cluster.stdin.write_all(b"\xff\n").expect("stdin is open");
    assert!(cluster.next_line().contains("unknown command"));
    assert!(cluster.execute("help").starts_with("kill N, shutdown N, restart N, "));
}

#[test]
fn fast_failover_shortens_the_timeouts_that_are_not_set() {
    let cluster = Cluster::start(&["1", "--fast-failover", "--set", "broker.heartbeat.interval.ms=300"]);
    let describe = ["--describe", "--all", "--entity-type", "brokers", "--entity-name", "1"];
    let output = steplog(&[&["configs", "--bootstrap-server", &cluster.bootstrap], &describe[..]].concat());
    for setting in [" broker.session.timeout.ms=2000 ", " broker.heartbeat.interval.ms=300 "] {
        assert!(String::from_utf8_lossy(&output.stdout).contains(setting), "{setting}");
    }
}

#[test]
fn a_cut_link_blocks_replication_until_it_is_healed() {
    cut_and_heal(&[]);
    let mut without_links = Cluster::start(&["2", "--memory"]);
    assert_eq!(without_links.execute("cut 1 2"), "error: cut and heal need a cluster started with --links");
}

#[test]
fn links_can_be_cut_with_intercept_too() {
    cut_and_heal(&["--intercept"]);
}

fn cut_and_heal(options: &[&str]) {
    let mut cluster =
        Cluster::start(&[&["2", "--controllers", "1", "--links", "--topic", "orders:1"], options].concat());
    let mut producer = Producer::start(&cluster.bootstrap, &[("acks", "all")]);
    assert!(matches!(producer.send("orders", b"by both"), Some(Reply::Acked(_))));
    assert_eq!(cluster.execute("cut 1 2"), "cut 1 2");
    // The follower stays in the ISR for replica.lag.time.max.ms, so an acks=all send times out.
    let config = [("acks", "all"), ("delivery.timeout.ms", "1500"), ("request.timeout.ms", "1000"), ("linger.ms", "0")];
    let mut short_timeout = Producer::start(&cluster.bootstrap, &config);
    assert!(matches!(short_timeout.send("orders", b"by one"), Some(Reply::Failed(_))));
    assert_eq!(cluster.execute("heal 2 1"), "healed 2 1");
    assert!(matches!(producer.send("orders", b"by both again"), Some(Reply::Acked(_))));
    assert_eq!(cluster.execute("cut 1 1"), "error: cut and heal need two different nodes");
}

#[test]
fn no_node_outlives_the_command_however_it_ends() {
    for signal in [Signal::TERM, Signal::INT, Signal::KILL] {
        let mut cluster = Cluster::start(&["1"]);
        assert_eq!(cluster.execute("pause 1"), "paused 1", "a stopped process, too");
        let pids = cluster.pids();
        assert_eq!(pids.len(), 1);
        cluster.signal(signal);
        let code = cluster.child.wait().unwrap().code();
        assert_eq!(code, (signal != Signal::KILL).then_some(0));
        wait_until("the node is gone", || pids.iter().all(|pid| test_kill_process(*pid).is_err()));
    }
}

#[test]
fn a_cluster_restarts_from_its_directory_and_can_add_brokers() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().to_str().unwrap();
    // If the shutdown did not end the brokers' sessions, the restart would wait for this timeout.
    let long = ["--set", "broker.session.timeout.ms=600000", "--directory", path];
    let start_in_directory = |more: &[&str]| Cluster::start(&[more, &long].concat());
    let cluster_id = |node: i32| {
        let meta = std::fs::read_to_string(directory.path().join(format!("node-{node}/meta.properties"))).unwrap();
        meta.lines()
            .find(|line| line.starts_with("cluster.id="))
            .unwrap()
            .to_owned()
    };
    let mut cluster = start_in_directory(&["2", "--controllers", "1", "--topic", "orders:1"]);
    let mut producer = Producer::start(&cluster.bootstrap, &[]);
    assert!(matches!(producer.send("orders", b"one"), Some(Reply::Acked(_))));
    cluster.signal(Signal::TERM);
    assert_eq!(cluster.child.wait().unwrap().code(), Some(0));
    let cluster = start_in_directory(&["3", "--controllers", "1", "--topic", "orders:1"]);
    assert_eq!(read(&cluster.bootstrap, "orders", 1), [b"one"]);
    assert_eq!([1, 2, 3, 100].map(cluster_id), [1, 1, 1, 1].map(cluster_id));
    drop(cluster);
    let output = steplog(&["cluster", "3", "--directory", path]);
    assert_eq!(output.status.code(), Some(2));
    let expected = format!(
        "steplog: {path} holds a cluster with controllers 100. Changing them would lose its metadata. Use the same \
         controllers as before, or choose another --directory.\n"
    );
    assert_eq!(stderr(&output), expected);
}

#[test]
fn an_invalid_key_is_reported_once_before_any_node_starts() {
    let output = steplog(&["cluster", "3", "--set", "num.partition=3"]);
    assert_eq!(output.status.code(), Some(2));
    let expected = "steplog: --set: Unknown configuration num.partition. The nearest valid key is num.partitions.\n";
    assert_eq!(stderr(&output), expected);
    let output = steplog(&["cluster", "3", "--set", "listeners=PLAINTEXT://:9092"]);
    assert_eq!(output.status.code(), Some(2));
    let expected =
        "steplog: --set: listeners is set per node. Use --port instead, or run each node with `steplog broker`.\n";
    assert_eq!(stderr(&output), expected);
}

#[test]
fn a_taken_port_exits_1_and_says_how_to_choose_another() {
    let taken = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let port = taken.local_addr().unwrap().port();
    let output = steplog(&["cluster", "3", "--port", &port.to_string()]);
    assert_eq!(output.status.code(), Some(1));
    let expected = format!(
        "steplog: cannot listen on 127.0.0.1:{port}: the port is in use. Choose another --port, or omit it to use free ports.\n"
    );
    assert_eq!(stderr(&output), expected);
}

#[test]
fn a_second_cluster_does_not_modify_a_directory_in_use() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().to_str().unwrap();
    let _running = Cluster::start(&["1", "--directory", path]);
    let file = || std::fs::read(directory.path().join("node-1.properties")).unwrap();
    let before = file();
    let message = stderr(&steplog(&["cluster", "1", "--directory", path]));
    assert_eq!(message, format!("steplog: another cluster is using {path}. Stop it, or choose another --directory.\n"));
    assert_eq!(file(), before);
}

#[test]
fn a_duplicate_start_and_a_restart_of_the_only_in_memory_controller_are_rejected() {
    let mut cluster = Cluster::start(&["2", "--controllers", "1", "--memory", "--port", "0"]);
    assert!(!cluster.bootstrap.ends_with(":1"), "{}", cluster.bootstrap);
    // A paused node cannot exit before the second `start` arrives.
    assert_eq!(cluster.execute("pause 2"), "paused 2");
    assert_eq!(cluster.execute("stop 2\nstart 2\nstart 2"), "error: node 2 is already waiting to start");
    assert_eq!(cluster.execute("kill 100"), "killed 100");
    assert!(
        cluster
            .execute("start 100")
            .starts_with("error: node 100 is the only controller")
    );
}

#[test]
fn each_kind_of_request_fault_is_injected_counted_and_logged() {
    let mut cluster = Cluster::start(&["2", "--controllers", "1", "--intercept", "--topic", "orders:1"]);
    assert_eq!(cluster.execute("move-leader orders 0 2"), "leader orders 0 2");
    assert_eq!(cluster.execute("requests"), "[]", "replication, --topic and move-leader bypass the proxy");
    let faults =
        ["cut-before", "error error=NOT_ENOUGH_REPLICAS", "cut-after", "hold ms=50", "cut-before times=Infinity"];
    for (id, fault) in (1..).zip(faults) {
        let command = format!("inject {fault} api=Produce topic=orders broker=2 clientId=\"my  app\"");
        assert_eq!(cluster.execute(&command), format!("injected {id}"));
    }
    assert_eq!(cluster.execute("cancel 5"), "cancelled 5");
    let mut producer =
        Producer::start(&cluster.bootstrap, &[("enable.idempotence", "false"), ("client.id", "my  app")]);
    for value in [b"a", b"b"] {
        assert!(matches!(producer.send("orders", value), Some(Reply::Acked(_))));
    }
    assert_eq!(read(&cluster.bootstrap, "orders", 3), [b"a", b"a", b"b"]);
    assert_eq!(cluster.column("faults", "hits"), json!([1, 1, 1, 1, 0]));
    assert_eq!(
        cluster.column("requests api=Produce", "fault"),
        json!(["cut-before", "error", "cut-after", "hold", null])
    );
    assert_eq!(cluster.column("requests api=Produce", "errors"), json!([[], ["NOT_ENOUGH_REPLICAS"], [], [], []]));
    for mistake in [
        "inject",
        "inject hold",
        "inject cut-after broker=100",
        "cancel",
        "cancel 9",
        "faults 1",
        "requests api=\"a\\nb\"",
    ] {
        assert!(cluster.execute(mistake).starts_with("error: "), "{mistake}");
    }
    assert_eq!(cluster.execute("cancel 5"), "cancelled 5", "each error is one line");
}

#[test]
fn intercept_opens_an_existing_directory_and_closes_a_port_while_its_broker_is_down() {
    let directory = tempfile::tempdir().unwrap();
    let arguments = ["1", "--topic", "orders:1", "--directory", directory.path().to_str().unwrap()];
    for (offset, options) in (0..).zip([&[][..], &["--intercept"], &[]]) {
        let mut cluster = Cluster::start(&[&arguments, options].concat());
        let address = cluster.bootstrap.clone();
        assert_eq!(cluster.execute("kill 1"), "killed 1");
        assert_eq!(TcpStream::connect(&address).unwrap_err().kind(), std::io::ErrorKind::ConnectionRefused);
        assert_eq!(cluster.execute("restart 1"), format!("ready 1 {address}"));
        let reply = Producer::start(&address, &[]).send("orders", b"a");
        assert!(matches!(&reply, Some(Reply::Acked(metadata)) if metadata.offset == offset), "{reply:?}");
        cluster.signal(Signal::TERM);
        assert_eq!(cluster.child.wait().unwrap().code(), Some(0));
    }
}

#[test]
fn a_leader_is_moved_and_its_successor_is_awaited() {
    let mut cluster = Cluster::start(&["2", "--controllers", "1", "--fast-failover", "--topic", "orders:1"]);
    for broker in [1, 2] {
        assert_eq!(cluster.execute(&format!("move-leader orders 0 {broker}")), format!("leader orders 0 {broker}"));
        assert_eq!(leader(&cluster.bootstrap, "orders"), broker);
    }
    assert_eq!(cluster.execute("kill 2"), "killed 2");
    assert_eq!(cluster.execute("leader orders 0"), "leader orders 0 1");
    assert!(
        cluster
            .execute("move-leader orders 0 2")
            .ends_with("to broker 2: the running brokers are 1")
    );
}
