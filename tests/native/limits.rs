//! A broker's limits, set low. `npm test -- limits` runs the full-size cases.

use std::io::{ErrorKind, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::process::{Command, Stdio};
use std::time::Duration;

use rustix::process::Signal;

use super::broker_process::{Broker, TIMEOUT, stderr, steplog, uninterrupted};
use crate::support::binary;

const MIB: usize = 1 << 20;

fn broker(settings: &[&str]) -> Broker {
    let settings = settings.iter().flat_map(|setting| ["--set", setting]);
    Broker::start(&["--memory"].into_iter().chain(settings).collect::<Vec<_>>())
}

fn log_of(mut broker: Broker) -> String {
    let (status, log) = broker.end(Some(Signal::TERM));
    assert!(status.success(), "{log}");
    log
}

/// Runs one of Kafka's tools, and returns stdout followed by stderr.
#[track_caller]
fn tool(broker: &Broker, line: &str, input: &str) -> String {
    let mut command = Command::new(binary());
    command
        .args(line.split(' '))
        .args(["--bootstrap-server", &broker.address]);
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    child.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    assert!(output.status.success(), "{line}: {}", stderr(&output));
    String::from_utf8_lossy(&output.stdout).into_owned() + &stderr(&output)
}

/// Produces records of half a MiB to the topic t, and returns the errors.
fn produce(broker: &Broker, records: usize) -> String {
    tool(broker, "console-producer --topic t --request-timeout-ms 30000", &("x".repeat(MIB / 2) + "\n").repeat(records))
}

fn request(key: i16, version: i16, body: &[u8]) -> Vec<u8> {
    let size = (10 + body.len() as i32).to_be_bytes();
    [&size[..], &key.to_be_bytes(), &version.to_be_bytes(), &[0, 0, 0, 1, 0xff, 0xff], body].concat()
}

/// Bytes after the body are ignored.
fn api_versions(padding: usize) -> Vec<u8> {
    request(18, 0, &vec![0; padding])
}

fn send(address: &str, bytes: &[u8]) -> TcpStream {
    let mut stream = TcpStream::connect(address).unwrap();
    // The broker may have closed it.
    let _ = stream.write_all(bytes);
    stream
}

/// False if the connection is closed first.
fn gets_response(stream: &mut TcpStream) -> bool {
    stream.set_read_timeout(Some(TIMEOUT)).unwrap();
    let mut size = [0; 4];
    let read = stream.read_exact(&mut size);
    match read.and_then(|()| stream.read_exact(&mut vec![0; u32::from_be_bytes(size) as usize])) {
        Ok(()) => true,
        Err(error) if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut) => panic!("no response"),
        Err(_) => false,
    }
}

#[track_caller]
fn served(address: &str) -> TcpStream {
    let mut stream = send(address, &api_versions(0));
    assert!(gets_response(&mut stream));
    stream
}

fn is_waiting(stream: &TcpStream) -> bool {
    stream.set_read_timeout(Some(Duration::from_millis(200))).unwrap();
    uninterrupted(|| stream.peek(&mut [0]))
        .is_err_and(|error| matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut))
}

#[test]
fn above_max_connections_a_connection_waits_until_another_closes() {
    for key in ["max.connections", "listener.name.plaintext.max.connections"] {
        let broker = broker(&[&format!("{key}=2")]);
        let first = served(&broker.address);
        let _second = served(&broker.address);
        let mut third = send(&broker.address, &api_versions(0));
        assert!(is_waiting(&third));
        drop(first);
        assert!(gets_response(&mut third));
        let log = log_of(broker);
        assert!(log.lines().count() == 1 && log.contains(&format!("key=\"{key}\" limit=2")), "{log}");
    }
}

#[test]
fn the_inter_broker_listener_displaces_the_least_recently_used_client() {
    let port = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let broker = broker(&[
        &format!("listeners=CLIENTS://127.0.0.1:0,PLAINTEXT://{port}"),
        "listener.security.protocol.map=CLIENTS:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
        "max.connections=2",
    ]);
    let mut first = served(&broker.address);
    let second = served(&broker.address);
    let _replica = served(&port.to_string());
    assert!(!gets_response(&mut first));
    assert!(is_waiting(&second));
}

#[test]
fn above_the_limit_of_its_address_a_connection_is_closed() {
    let overridden = ["max.connections.per.ip=0", "max.connections.per.ip.overrides=127.0.0.1:1"];
    for settings in [&["max.connections.per.ip=1"][..], &overridden] {
        let broker = broker(settings);
        let _first = served(&broker.address);
        assert!(!gets_response(&mut send(&broker.address, &api_versions(0))));
        assert!(log_of(broker).contains("key=\"max.connections.per.ip"));
    }
}

#[test]
fn lowering_max_connections_closes_the_least_recently_used_connections() {
    let broker = broker(&[]);
    let mut streams: Vec<_> = (0..6).map(|_| served(&broker.address)).collect();
    tool(&broker, "configs --alter --entity-type brokers --entity-default --add-config max.connections=5", "");
    assert!(!gets_response(&mut streams[0]));
    assert!(is_waiting(&streams[5]));
}

#[test]
fn invalid_limits_are_rejected_at_the_start() {
    for (setting, error) in [
        ("max.connections.per.ip=0", "can be set to zero only if max.connections.per.ip.overrides property is set"),
        ("max.connections.per.ip.overrides=127.0.0.1", "expected HOST:COUNT"),
        ("listener.name.plaintext.max.connections=many", "expected a number"),
        ("queued.max.request.bytes=1000", "must be larger or equal to socket.request.max.bytes"),
    ] {
        let output = steplog(&["broker", "--memory", "--set", setting]);
        assert!(output.status.code() == Some(2) && stderr(&output).contains(error), "{}", stderr(&output));
    }
}

#[test]
fn idle_sockets_above_the_open_file_limit_displace_neither_files_nor_clients() {
    let directory = tempfile::tempdir().unwrap();
    let mut command = Command::new("sh");
    command.args(["-c", "ulimit -n 128 && exec \"$@\"", "sh", binary(), "broker"]);
    command
        .args(["--set=listeners=PLAINTEXT://127.0.0.1:0", &format!("--set=log.dirs={}", directory.path().display())]);
    let broker = Broker::spawn(command);
    let _idle: Vec<_> = (0..200).map(|_| send(&broker.address, &[])).collect();
    tool(&broker, "topics --create --topic t --config segment.bytes=1048576", "");
    assert_eq!(produce(&broker, 3), "");
    assert_eq!(tool(&broker, "get-offsets --topic t", ""), "t:0:3\n");
    assert_eq!(log_of(broker).matches("ulimit -n").count(), 1);
}

#[test]
fn a_stalled_request_delays_only_large_requests_and_is_closed_for_them() {
    let broker = broker(&["socket.request.max.bytes=100000", "queued.max.request.bytes=100000"]);
    let largest = api_versions(100_000 - 10);
    let mut stalled = send(&broker.address, &largest[..1000]);
    served(&broker.address);
    // Its first part arrives alone, or it would need no reservation.
    let mut waiting = send(&broker.address, &largest[..1000]);
    served(&broker.address);
    waiting.write_all(&largest[1000..]).unwrap();
    assert!(gets_response(&mut waiting));
    assert!(!gets_response(&mut stalled));
    assert!(log_of(broker).contains("queued.max.request.bytes"));
}

#[test]
fn a_connection_is_closed_when_unread_responses_exceed_their_limit() {
    let broker = broker(&["steplog.queued.max.response.bytes=1000000"]);
    tool(&broker, "topics --create --topic t", "");
    // More than the kernel buffers.
    assert_eq!(produce(&broker, 24), "");
    let max_bytes = (50 * MIB as i32).to_be_bytes();
    let partition = [&[0; 12][..], &max_bytes].concat();
    let body = [&[0xff; 4][..], &[0; 8], &max_bytes, &[0], &[0, 0, 0, 1, 0, 1, b't', 0, 0, 0, 1], &partition].concat();
    let mut streams = [(); 2].map(|()| {
        let stream = send(&broker.address, &request(1, 4, &body));
        stream.set_read_timeout(Some(TIMEOUT)).unwrap();
        uninterrupted(|| stream.peek(&mut [0])).unwrap();
        stream
    });
    assert_eq!(
        streams
            .iter_mut()
            .map(gets_response)
            .filter(|is_complete| *is_complete)
            .count(),
        1
    );
    assert!(log_of(broker).contains("steplog.queued.max.response.bytes"));
}

#[test]
fn a_request_with_too_many_elements_is_not_decoded() {
    let broker = broker(&[]);
    let empty_names = [&500_001i32.to_be_bytes()[..], &vec![0; 2 * 500_001]].concat();
    assert!(!gets_response(&mut send(&broker.address, &request(3, 1, &empty_names))));
    assert!(log_of(broker).contains("more than 500000 array elements"));
}

#[test]
fn at_the_memory_limit_only_records_are_rejected_until_there_is_room() {
    let broker =
        Broker::start(&["--memory", "--memory-limit=1M", "--set=offsets.topic.num.partitions=1", "--topic=t:1"]);
    let fill = || {
        let errors = produce(&broker, 3);
        assert!(errors.contains("PolicyViolationException") && errors.contains("max.bytes=1048576"), "{errors}");
    };
    fill();
    tool(&broker, "console-consumer --topic t --group g --from-beginning --max-messages 1", "");
    let group = tool(&broker, "consumer-groups --describe --group g", "");
    assert!(
        group
            .lines()
            .any(|line| line.split_whitespace().take(5).eq(["g", "t", "0", "1", "2"])),
        "{group}"
    );

    tool(&broker, "topics --delete --topic t", "");
    tool(&broker, "topics --create --topic t", "");
    assert_eq!(produce(&broker, 1), "");
    fill();

    tool(
        &broker,
        "configs --alter --entity-type brokers --entity-default --add-config steplog.memory.max.bytes=-1",
        "",
    );
    assert_eq!(produce(&broker, 3), "");
    assert_eq!(log_of(broker).matches("--memory-limit").count(), 1);
}

#[test]
fn retention_frees_memory() {
    let retention = ["--set=log.retention.check.interval.ms=50", "--set=log.initial.task.delay.ms=0"];
    let broker = Broker::start(&[&["--memory", "--memory-limit=1M", "--topic=t:1"][..], &retention].concat());
    assert_ne!(produce(&broker, 3), "");
    tool(&broker, "configs --alter --entity-type topics --entity-name t --add-config retention.ms=1", "");
    assert!((0..100).any(|_| produce(&broker, 1).is_empty()));
}

#[test]
fn a_loop_without_a_count_is_stopped_in_simulated_and_real_runs() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("loop.toml");
    // The producer rejects each record as too large, so the test stores none of them.
    let until = "repeat until count(ok) > 0";
    let forever = "repeat forever";
    for (head, command) in [(until, &["run"][..]), (forever, &["run", "--real"]), (forever, &["trace"])] {
        let text = format!(
            "[[topic]]\nname = 't'\n[[client]]\nname = 'p'\nkind = 'producer'\nprogram = '''\n{head}:\n  \
             send(t, v, header h=x of 8000000 bytes)\n'''\n[[client]]\nname = 'q'\nkind = 'producer'\nprogram = 'wait 1 min'"
        );
        std::fs::write(&file, text).unwrap();
        let output = steplog(&[command, &[file.to_str().unwrap()]].concat());
        let is_stopped = stderr(&output).contains("the run stopped because its programs sent, printed or kept");
        assert!(output.status.code() == Some(1) && is_stopped, "{head}, {command:?}: {}", stderr(&output));
    }
}
