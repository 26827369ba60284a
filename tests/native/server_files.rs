//! Clusters of `steplog broker` processes, each with its own `server.properties`.

use std::fs::File;
use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use rustix::process::Signal;
use steplog::node::Reply;
use tempfile::TempDir;
use tokio::net::TcpSocket;

use super::broker_process::{Broker, stderr, steplog};
use super::clients::{Producer, create, leader, read};
use super::logging::assert_logged;
use crate::support::binary;

/// A directory with `N.properties` for nodes 1 to N, each a combined broker and controller.
struct Files {
    directory: TempDir,
    voters: String,
    /// Bound but not listening, which reserves the controllers' ports.
    _reserved: Vec<TcpSocket>,
}

impl Files {
    fn write(nodes: usize) -> Files {
        let reserved: Vec<TcpSocket> = (0..nodes).map(|_| reserve_port()).collect();
        let ports: Vec<u16> = reserved
            .iter()
            .map(|socket| socket.local_addr().unwrap().port())
            .collect();
        let voters: Vec<String> = (1..)
            .zip(&ports)
            .map(|(id, port)| format!("{id}@127.0.0.1:{port}"))
            .collect();
        let files = Files { directory: tempfile::tempdir().unwrap(), voters: voters.join(","), _reserved: reserved };
        for (id, port) in (1..).zip(ports) {
            files.write_one(&id.to_string(), id, Some(port));
        }
        files
    }

    /// Writes one node's file. With a controller port, the node is also a controller.
    fn write_one(&self, name: &str, id: i32, controller: Option<u16>) {
        let (roles, listener) = match controller {
            Some(port) => ("broker,controller", format!(",CONTROLLER://127.0.0.1:{port}")),
            None => ("broker", String::new()),
        };
        let text = format!(
            "process.roles={roles}\nnode.id={id}\ncontroller.quorum.voters={}\ncontroller.listener.names=CONTROLLER\n\
             listeners=PLAINTEXT://127.0.0.1:0{listener}\nlog.dirs={}\ndefault.replication.factor=3\n\
             broker.heartbeat.interval.ms=200\nbroker.session.timeout.ms=5000\n",
            self.voters,
            self.path().join(name).display()
        );
        std::fs::write(self.path().join(format!("{name}.properties")), text).unwrap();
    }

    fn path(&self) -> &Path {
        self.directory.path()
    }

    fn command(&self, name: &str) -> Command {
        let mut command = Command::new(binary());
        command
            .arg("broker")
            .arg(self.path().join(format!("{name}.properties")));
        command
    }

    /// Starts the nodes concurrently, because none is ready until a majority is running.
    fn start_all(&self, nodes: usize) -> Vec<Broker> {
        start_all((1..=nodes).map(|id| self.command(&id.to_string())))
    }
}

fn start_all(commands: impl Iterator<Item = Command>) -> Vec<Broker> {
    std::thread::scope(|scope| {
        let starting: Vec<_> = commands
            .map(|command| scope.spawn(move || Broker::spawn(command)))
            .collect();
        starting
            .into_iter()
            .map(|starting| starting.join().expect("the broker becomes ready"))
            .collect()
    })
}

fn reserve_port() -> TcpSocket {
    let socket = TcpSocket::new_v4().unwrap();
    socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    socket.set_reuseaddr(true).unwrap();
    socket
}

/// A broker that is not expected to become ready. Killed on drop.
struct Unready(Child);

impl Unready {
    fn start(command: &mut Command) -> Unready {
        command.arg("--log-level=warn");
        Unready(
            command
                .stdin(Stdio::null())
                .stdout(Stdio::null())
                .stderr(Stdio::piped())
                .spawn()
                .unwrap(),
        )
    }

    fn first_log_line(&mut self) -> String {
        let mut line = String::new();
        BufReader::new(self.0.stderr.take().expect("a pipe"))
            .read_line(&mut line)
            .unwrap();
        line
    }
}

impl Drop for Unready {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[test]
fn a_cluster_of_three_keeps_its_records_when_all_nodes_are_killed() {
    let files = Files::write(3);
    let mut killed = files.start_all(3);
    // One bootstrap address is enough: the metadata has the ports that the other brokers bound.
    let mut producer = Producer::start(&killed[0].address, &[]);
    let sent: Vec<Vec<u8>> = (0..100).map(|i| format!("order {i}").into_bytes()).collect();
    for value in &sent {
        let reply = producer.send("orders", value);
        assert!(matches!(reply, Some(Reply::Acked(_))), "{reply:?}");
    }
    killed.iter().for_each(|broker| broker.signal(Signal::KILL));
    killed.iter_mut().for_each(|broker| drop(broker.end(None)));
    let brokers = files.start_all(3);
    for broker in &brokers {
        assert_eq!(read(&broker.address, "orders", sent.len()), sent);
    }
}

#[test]
fn a_full_log_directory_moves_leadership_and_the_other_directory_keeps_serving() {
    let files = Files::write(3);
    for name in ["1", "2", "3"] {
        let own = files.path().join(name).display().to_string();
        let mut file = File::options()
            .append(true)
            .open(files.path().join(format!("{name}.properties")))
            .unwrap();
        writeln!(file, "log.dirs={own}/one,{own}/two").unwrap();
    }
    // The limit of 12 MiB exceeds the 10 MiB that an index file preallocates. bash counts in KiB.
    let mut limited = Command::new("bash");
    limited.args(["-c", "trap '' XFSZ; ulimit -f 12288; exec \"$@\"", "bash", binary(), "broker"]);
    limited.arg(files.path().join("1.properties"));
    let mut brokers = start_all([limited, files.command("2"), files.command("3")].into_iter());
    // One partition in each directory, led by the first broker.
    for topic in ["quiet", "busy"] {
        create(&brokers[1].address, topic, vec![1, 2, 3]);
    }
    let mut producer = Producer::start(&brokers[1].address, &[("acks", "all")]);
    let sent: Vec<Vec<u8>> = (0..20).map(|number| vec![number; 900_000]).collect();
    for value in &sent {
        let reply = producer.send("busy", value);
        assert!(matches!(reply, Some(Reply::Acked(_))), "{reply:?}");
        let reply = producer.send("quiet", &value[..10]);
        assert!(matches!(reply, Some(Reply::Acked(_))), "{reply:?}");
    }
    assert!(read(&brokers[1].address, "busy", sent.len()) == sent, "every record that was acknowledged");
    assert_eq!((leader(&brokers[1].address, "quiet"), leader(&brokers[1].address, "busy")), (1, 2));
    let (status, log) = brokers[0].end(Some(Signal::TERM));
    let failed = files.path().join("1/two").display().to_string();
    assert_eq!(status.code(), Some(0), "{log}");
    let error = format!("{failed}/busy-0/00000000000000000000.log: no space left (or the file-size limit is reached)");
    assert_logged(&log, &["ERROR", &format!("Log directory failed log_dir={failed:?} error={error:?}")]);
}

#[test]
fn a_failover_is_logged_and_a_restart_is_not_taken_for_a_duplicate() {
    let files = Files::write(3);
    let command = |name| {
        let mut command = files.command(name);
        command.arg("--log-level=info");
        command
    };
    let mut brokers = start_all(["1", "2", "3"].into_iter().map(command));
    create(&brokers[1].address, "orders", vec![1, 2, 3]);
    brokers[0].end(Some(Signal::KILL));
    let mut restarted = Broker::spawn(command("1"));
    // With acks=all, a record is acknowledged only after the new leader has taken over.
    let reply = Producer::start(&brokers[1].address, &[]).send("orders", b"one");
    assert!(matches!(reply, Some(Reply::Acked(_))), "{reply:?}");
    brokers[1].wait_for_log("ISR expanded partition=\"orders-0\"");
    brokers[2].end(Some(Signal::TERM));
    brokers[1].wait_for_log("ISR shrank partition=\"orders-0\"");
    let (_, log) = restarted.end(Some(Signal::KILL));
    assert!(!log.contains("another broker"), "{log}");
    let (_, log) = brokers[1].end(Some(Signal::KILL));
    assert_logged(&log, &["node{id=2}", "Became leader partition=\"orders-0\""]);
}

#[test]
fn a_broker_starts_without_a_failed_directory_and_refuses_an_empty_one() {
    let directory = tempfile::tempdir().unwrap();
    let one = directory.path().join("one");
    let two = directory.path().join("two");
    let log_dirs = format!("log.dirs={},{}", one.display(), two.display());
    let start = || Broker::start(&["--set", &log_dirs]);
    start().end(Some(Signal::TERM));
    std::fs::rename(&two, directory.path().join("away")).unwrap();
    // A regular file in place of the directory makes all I/O on it fail.
    std::fs::write(&two, "").unwrap();
    let (status, log) = start().end(Some(Signal::TERM));
    assert_eq!(status.code(), Some(0), "{log}");
    assert_logged(&log, &["ERROR", &format!("Log directory failed log_dir={two:?}")]);
    std::fs::remove_file(&two).unwrap();
    let output = steplog(&["broker", "--set", "listeners=PLAINTEXT://127.0.0.1:0", "--set", &log_dirs]);
    let expected = format!("steplog: {}: there is no meta.properties, yet {} has one.", two.display(), one.display());
    assert_eq!(output.status.code(), Some(1));
    assert!(stderr(&output).starts_with(&expected), "{}", stderr(&output));
}

#[test]
fn a_broker_that_cannot_join_its_cluster_says_why() {
    let files = Files::write(1);
    ["2", "twin", "3"]
        .into_iter()
        .zip([2, 2, 3])
        .for_each(|(name, id)| files.write_one(name, id, None));
    let _running = (files.start_all(1), Broker::spawn(files.command("2")));
    let mut duplicate = Unready::start(&mut files.command("twin"));
    let mut foreign = Unready::start(files.command("3").arg("--cluster-id=elsewhere"));
    assert_logged(&duplicate.first_log_line(), &["WARN", "Is another broker running with node.id=2?"]);
    assert_logged(&foreign.first_log_line(), &["WARN node{id=3}", "No active controller", "cluster.id", &files.voters]);
}

#[test]
fn a_broker_raises_its_soft_limit_on_open_files() {
    let files = Files::write(1);
    let mut limited = Command::new("bash");
    limited.args(["-c", "ulimit -Sn 64; exec \"$@\"", "bash", binary(), "broker", "--topic", "many:50:1"]);
    limited.arg(files.path().join("1.properties"));
    let (status, log) = Broker::spawn(limited).end(Some(Signal::TERM));
    assert_eq!(status.code(), Some(0), "{log}");
}

#[test]
fn a_broker_with_more_partitions_than_descriptors_serves_and_restarts() {
    let files = Files::write(1);
    for (round, signal) in [Signal::KILL, Signal::TERM, Signal::TERM].into_iter().enumerate() {
        let mut limited = Command::new("bash");
        limited.args(["-c", "ulimit -n 100; exec \"$@\"", "bash", binary(), "broker", "--topic", "many:120:1"]);
        limited.arg(files.path().join("1.properties"));
        let mut broker = Broker::spawn(limited);
        assert!(matches!(Producer::start(&broker.address, &[]).send("many", b"x"), Some(Reply::Acked(_))));
        assert_eq!(read(&broker.address, "many", round + 1).len(), round + 1);
        let (status, log) = broker.end(Some(signal));
        assert_eq!(status.success(), signal == Signal::TERM, "{log}");
    }
    assert!(files.path().join("1/many-119/partition.metadata").exists());
}

/// The keys of `config/controller.properties` and `config/broker.properties`, with other ports and directories.
#[test]
fn kafkas_stock_controller_and_broker_files_are_one_cluster_whichever_starts_first() {
    let directory = tempfile::tempdir().unwrap();
    let reserved = reserve_port();
    let controller_at = reserved.local_addr().unwrap();
    let command = |role: &str, id: i32| {
        let listeners = match role {
            "controller" => format!("CONTROLLER://{controller_at}"),
            _ => "PLAINTEXT://127.0.0.1:0".to_owned(),
        };
        let file = directory.path().join(format!("{role}.properties"));
        let data = directory.path().join(role);
        let text = format!(
            "process.roles={role}\nnode.id={id}\ncontroller.quorum.bootstrap.servers={controller_at}\n\
             listeners={listeners}\nadvertised.listeners={listeners}\ncontroller.listener.names=CONTROLLER\nlog.dirs={}\n",
            data.display()
        );
        std::fs::write(&file, text).unwrap();
        let mut command = Command::new(binary());
        command.arg("broker").arg(file);
        command
    };
    let mut early = Unready::start(&mut command("broker", 2));
    assert_logged(&early.first_log_line(), &["WARN", "Waiting for a controller", &controller_at.to_string()]);
    drop(early);
    for count in 1..=2 {
        let mut nodes = start_all([command("broker", 2), command("controller", 1)].into_iter());
        let reply = Producer::start(&nodes[0].address, &[]).send("t", b"a");
        assert!(matches!(reply, Some(Reply::Acked(_))), "{reply:?}");
        assert_eq!(read(&nodes[0].address, "t", count).len(), count);
        let duplicate = command("broker", 1).output().unwrap();
        assert!(stderr(&duplicate).contains("node.id=1 is the id of a controller"), "{}", stderr(&duplicate));
        for node in &mut nodes {
            assert!(node.end(Some(Signal::TERM)).0.success());
        }
    }
}

#[test]
fn a_broker_that_restarts_after_a_shutdown_says_that_it_waits_for_its_old_session() {
    let files = Files::write(1);
    files.write_one("2", 2, None);
    let mut controller = files.command("1");
    controller.args(["--set", "broker.session.timeout.ms=60000"]);
    let _controller = Broker::spawn(controller);
    assert!(Broker::spawn(files.command("2")).end(Some(Signal::TERM)).0.success());
    let mut command = files.command("2");
    command
        .arg("--log-level=info")
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::piped());
    let mut again = Unready(command.spawn().unwrap());
    let mut lines = BufReader::new(again.0.stderr.take().unwrap())
        .lines()
        .map(Result::unwrap);
    let line = lines.find(|line| line.contains("Waiting for the previous session") || line.contains("Ready"));
    assert_logged(&line.unwrap(), &["INFO", "Waiting for the previous session"]);
}
