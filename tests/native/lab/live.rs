//! `steplog lab --listen`, with kcat as the application.

use std::io::{ErrorKind, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::process::Command;
use std::time::Duration;

use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use steplog::view::session::Session;

use super::{Lab, site};
use crate::broker_process::{stderr, steplog, uninterrupted, wait_until};

struct Live {
    lab: Lab,
    brokers: Vec<String>,
}

impl Live {
    fn start(flags: &[&str]) -> Live {
        let mut lab = Lab::with_flags(&[&["--listen", "0", "--topic", "orders:1"], flags].concat());
        let ready = lab.stdout.next().unwrap().unwrap();
        Live {
            lab,
            brokers: ready
                .strip_prefix("ready ")
                .unwrap()
                .split(',')
                .map(str::to_owned)
                .collect(),
        }
    }

    fn post(&self, endpoint: &str, body: &str) -> (u16, String) {
        self.lab
            .request(&format!("POST /api/live/{endpoint}"), &self.lab.run_headers(&self.lab.host), body)
    }

    fn act(&self, action: Value) {
        assert_eq!(self.post("action", &action.to_string()), (204, String::new()));
    }

    fn command(&self, node: i32, command: &str) {
        self.act(json!({ "control": { "kind": "node", "node": node, "command": command } }));
    }

    fn recording(&self, from: usize) -> Vec<u8> {
        let line = format!("POST /api/live/recording?from={from}");
        let mut response = Vec::new();
        self.lab
            .send(&line, &self.lab.run_headers(&self.lab.host), "")
            .read_to_end(&mut response)
            .unwrap();
        assert!(response.starts_with(b"HTTP/1.1 200"));
        response.split_off(response.windows(4).position(|bytes| bytes == b"\r\n\r\n").unwrap() + 4)
    }

    fn kcat(&self, arguments: &str, input: &str) -> String {
        let file = self.lab.directory.path().join("input");
        std::fs::write(&file, input).unwrap();
        let mut kcat = Command::new("timeout");
        kcat.args(["60", "kcat", "-E", "-b", &self.brokers.join(",")])
            .args(arguments.split(' '));
        let output = kcat.stdin(std::fs::File::open(file).unwrap()).output().unwrap();
        assert!(output.status.success(), "{}", stderr(&output));
        String::from_utf8(output.stdout).unwrap()
    }
}

#[test]
fn a_lost_response_duplicates_a_record_and_the_recording_replays_it() {
    let live = Live::start(&[]);
    assert!(live.lab.url.contains("/embed.html?live&token="));
    let mut session = Session::of_recording(&live.recording(0)).unwrap();
    live.act(json!({ "inject": { "kind": "cut-after", "api": "Produce", "topic": "orders" } }));
    live.kcat("-P -t orders -X client.id=writer", "one\n");
    assert_eq!(live.kcat("-C -t orders -e -X client.id=reader", ""), "one\none\n");

    session
        .append_recording(&live.recording(session.recording().unwrap().bytes))
        .unwrap();
    let info = session.recording().unwrap().clone();
    assert_eq!((&info.addresses, info.faults[0].hits), (&live.brokers, 1));
    assert_eq!(json!(info.findings)[0]["kind"], "duplicate");
    session.run_until(info.end_us);
    // This fails if the replay differs from the host's run.
    assert!(session.work(&mut || false).unwrap().done);
    let lanes = session.timeline().unwrap().lanes.into_iter().filter(|lane| lane.real);
    assert_eq!(lanes.map(|lane| lane.name).collect::<Vec<_>>(), ["writer", "reader"]);
}

#[test]
fn the_endpoints_need_the_host_the_origin_and_the_token() {
    let live = Live::start(&[]);
    live.lab.assert_guarded("POST /api/live/recording?from=0", "");
    live.lab
        .assert_guarded("POST /api/live/action", r#"{"inject":{"kind":"cut-after"}}"#);
    assert_eq!(live.lab.get("/api/live/recording?from=0").0, 404);
    assert_eq!(
        Session::of_recording(&live.recording(0))
            .unwrap()
            .recording()
            .unwrap()
            .faults,
        []
    );
}

#[test]
fn a_bad_request_gets_its_reason() {
    let live = Live::start(&[]);
    for (endpoint, body, status, reason) in [
        ("recording?from=-1", "", 400, "?from=N"),
        ("recording?from=99999999", "", 400, "recording"),
        ("action", "{", 400, "action"),
        ("action", r#"{"inject":{"kind":"hodl"}}"#, 400, "did you mean `hold`?"),
        ("action", &" ".repeat(65_537), 413, "at most 65536 bytes"),
    ] {
        let response = live.post(endpoint, body);
        assert!(response.0 == status && response.1.contains(reason), "{endpoint}: {response:?}");
    }
    let without_brokers = Live { lab: Lab::start(), brokers: Vec::new() };
    assert!(without_brokers.post("recording?from=0", "").1.contains("--listen"));
}

#[test]
fn a_request_that_accepts_json_gets_its_error_in_both_languages() {
    let Live { lab, .. } = &Live::start(&[]);
    let headers = format!("{}\r\nAccept: application/json", lab.run_headers(&lab.host));
    let (status, body) = lab.request("POST /api/live/action", &headers, r#"{"cancel":7}"#);
    let expected = json!({ "en": "there is no fault 7", "zh": "没有编号为 7 的故障" });
    assert_eq!((status, serde_json::from_str::<Value>(&body).unwrap()), (400, expected));
}

#[test]
fn a_killed_broker_closes_its_port_until_it_restarts() {
    let mut live = Live::start(&[]);
    let topics = live.kcat("-L", "");
    assert!(
        ["orders", "__consumer_offsets", "__transaction_state"]
            .iter()
            .all(|name| topics.contains(name)),
        "{topics}"
    );
    let mut socket = TcpStream::connect(&live.brokers[1]).unwrap();
    socket.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
    live.command(2, "kill");
    assert_eq!(uninterrupted(|| socket.read(&mut [0])).unwrap_err().kind(), ErrorKind::ConnectionReset);
    wait_until("the port is closed", || TcpStream::connect(&live.brokers[1]).is_err());
    live.command(2, "start");
    wait_until("the port is open", || TcpStream::connect(&live.brokers[1]).is_ok());
    kill_process(Pid::from_child(&live.lab.child), Signal::TERM).unwrap();
    assert!(live.lab.child.wait().unwrap().success());
}

#[test]
fn a_record_larger_than_the_backlog_limit_passes_in_both_directions() {
    let live = Live::start(&["--set", "message.max.bytes=4000000", "--set", "log.segment.bytes=4000000"]);
    let line = "x".repeat(3_000_000) + "\n";
    live.kcat("-P -t orders -X message.max.bytes=4000000", &line);
    assert!(live.kcat("-C -t orders -e", "") == line);
}

#[test]
fn a_paused_broker_stops_reading_its_sockets() {
    let live = Live::start(&[]);
    live.command(1, "pause");
    let mut socket = TcpStream::connect(&live.brokers[0]).unwrap();
    socket.set_write_timeout(Some(Duration::from_millis(500))).unwrap();
    // ApiVersions, padded to 1 MiB.
    let mut request = vec![0, 16, 0, 0, 0, 18];
    request.resize(4 + (1 << 20), 0);
    assert_eq!(
        (0..100)
            .try_for_each(|_| socket.write_all(&request))
            .unwrap_err()
            .kind(),
        ErrorKind::WouldBlock
    );
}

#[test]
fn a_bad_flag_or_a_port_in_use_is_named() {
    let directory = site();
    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    let site = directory.path().join("site");
    for (flags, code, reason) in [
        ("--topic orders:1", 2, "--listen"),
        ("--listen 0 --watch mine.toml", 2, "--watch"),
        ("--listen 65534", 2, "65533"),
        ("--listen 0 --topic orders:1:4", 2, "InvalidReplicationFactor"),
        ("--listen 0 --set num.partitions", 2, "KEY=VALUE"),
        ("--listen 0 --set num.partition=2", 2, "num.partitions"),
        (&format!("--listen {}", taken.local_addr().unwrap().port()), 1, "--listen 0"),
    ] {
        let common = ["lab", "--port", "0", "--site", site.to_str().unwrap()];
        let output = steplog(&common.into_iter().chain(flags.split(' ')).collect::<Vec<_>>());
        assert!(output.status.code() == Some(code) && stderr(&output).contains(reason), "{flags}: {}", stderr(&output));
    }
}
