//! `steplog lab`, over a stand-in for the site.

mod live;

use std::io::{BufRead, BufReader, Lines, Write};
use std::net::TcpStream;
use std::process::{Child, ChildStdout, Command, Stdio};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;

use super::broker_process::{stderr, steplog, wait_until};
use crate::support::binary;

const EXPERIMENT: &str = include_str!("../../book/experiments/hello/experiment.toml");

struct Lab {
    child: Child,
    /// The lines after the URL.
    stdout: Lines<BufReader<ChildStdout>>,
    url: String,
    host: String,
    token: String,
    directory: tempfile::TempDir,
}

fn site() -> tempfile::TempDir {
    let directory = tempfile::tempdir().unwrap();
    for name in ["site/book/en", "tmp"] {
        std::fs::create_dir_all(directory.path().join(name)).unwrap();
    }
    for (file, text) in
        [("site/index.html", "the site"), ("site/embed.html", ""), ("mine.toml", "first"), ("private.txt", "private")]
    {
        std::fs::write(directory.path().join(file), text).unwrap();
    }
    directory
}

impl Lab {
    fn start() -> Lab {
        Lab::with_flags(&["--watch", "mine.toml"])
    }

    fn with_flags(flags: &[&str]) -> Lab {
        let directory = site();
        let mut child = Command::new(binary())
            .current_dir(&directory)
            .args(["lab", "--port", "0", "--site", "site"])
            .args(flags)
            .env("TMPDIR", directory.path().join("tmp"))
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let mut stdout = BufReader::new(child.stdout.take().unwrap()).lines();
        let url = stdout.next().unwrap().unwrap();
        let host = url.split('/').nth(2).unwrap().to_owned();
        Lab { child, host, token: url.split("token=").nth(1).unwrap().to_owned(), stdout, url, directory }
    }

    fn send(&self, line: &str, headers: &str, body: &str) -> TcpStream {
        let mut socket = TcpStream::connect(&self.host).unwrap();
        let head = format!("{line} HTTP/1.1\r\n{headers}\r\nConnection: close\r\nContent-Length: {}", body.len());
        socket.write_all(format!("{head}\r\n\r\n{body}").as_bytes()).unwrap();
        socket
    }

    fn request(&self, line: &str, headers: &str, body: &str) -> (u16, String) {
        let response = std::io::read_to_string(self.send(line, headers, body)).unwrap();
        (response[9..12].parse().unwrap(), response.split_once("\r\n\r\n").unwrap().1.to_owned())
    }

    fn get(&self, path: &str) -> (u16, String) {
        self.request(&format!("GET {path}"), &format!("Host: {}", self.host), "")
    }

    fn run_headers(&self, host: &str) -> String {
        format!("Host: {host}\r\nOrigin: http://{host}\r\nAuthorization: Bearer {}", self.token)
    }

    /// The request is refused with a wrong Host, Origin or token.
    fn assert_guarded(&self, line: &str, body: &str) {
        let other = Lab::start();
        let Lab { host, token, .. } = self;
        for (headers, status) in [
            (format!("Host: example.org\r\nOrigin: http://example.org\r\nAuthorization: Bearer {token}"), 403),
            (format!("Host: {host}\r\nOrigin: http://{}\r\nAuthorization: Bearer {token}", other.host), 403),
            (format!("Host: {host}\r\nAuthorization: Bearer {token}"), 403),
            (format!("Host: {host}\r\nOrigin: http://{host}"), 401),
            (format!("Host: {host}\r\nOrigin: http://{host}\r\nAuthorization: Bearer {}", other.token), 401),
        ] {
            assert_eq!(self.request(line, &headers, body).0, status, "{headers}");
        }
    }

    fn run(&self, file: &str) -> (u16, String) {
        self.request("POST /api/run", &self.run_headers(&self.host), file)
    }
}

impl Drop for Lab {
    fn drop(&mut self) {
        self.child.kill().unwrap();
        self.child.wait().unwrap();
    }
}

#[test]
fn it_serves_the_site_and_the_watched_file_and_nothing_else() {
    let lab = Lab::start();
    assert!(lab.host.starts_with("127.0.0.1:"));
    assert_eq!(lab.get("/?experiment=playground"), (200, "the site".to_owned()));
    assert_eq!(lab.get("/watched/experiment.toml").1, "first");
    std::fs::write(lab.directory.path().join("mine.toml"), "second").unwrap();
    assert_eq!(lab.get("/watched/experiment.toml").1, "second");
    let absolute = format!("/{}/private.txt", lab.directory.path().display());
    for path in ["/../private.txt", "/%2e%2e/private.txt", "/watched/private.txt", &absolute] {
        assert_eq!(lab.get(path).0, 404, "{path}");
    }
}

#[test]
fn a_run_needs_the_host_the_origin_and_the_token() {
    let lab = Lab::start();
    lab.assert_guarded("POST /api/run", "");
    assert_eq!(lab.request("GET /", "Host: example.org", "").0, 403);
}

#[test]
fn a_run_takes_no_paths_or_addresses() {
    let lab = Lab::start();
    let elsewhere = lab.directory.path().join("elsewhere").display().to_string();
    for (key, value) in [
        ("log.dirs", elsewhere.as_str()),
        ("metadata.log.dir", &elsewhere),
        ("advertised.listeners", "PLAINTEXT://127.0.0.1:1"),
    ] {
        let node = format!(r#"{{ id = 1, roles = ["broker", "controller"], config = {{ "{key}" = "{value}" }} }}"#);
        let file = format!(
            "title = \"t\"\nabout = \"a\"\ncluster.node = [{node}]\n[[client]]\nname = \"P\"\nkind = \"producer\"\nprogram = \"close\""
        );
        let (status, message) = lab.run(&file);
        assert!(status == 400 && message.contains(key), "{status} {message}");
    }
}

#[test]
fn a_refused_run_is_reported_in_chinese() {
    let lab = Lab::start();
    for (setting, english, chinese) in [
        ("'log.dirs' = 'logs'", "cannot set \"log.dirs\"", "不能设置 \"log.dirs\""),
        ("'advertised.listeners' = 'a'", "listeners: expected NAME://", "listeners: 格式应为 NAME://"),
        ("'controller.quorum.bootstrap.servers' = 'a'", "servers: it has no port", "servers: 缺少端口"),
    ] {
        let file =
            format!("cluster.config = {{ {setting} }}\n[[client]]\nname = 'P'\nkind = 'producer'\nprogram = 'close'");
        for (line, expected) in [("POST /api/run", english), ("POST /api/run?lang=zh", chinese)] {
            let (status, message) = lab.request(line, &lab.run_headers(&lab.host), &file);
            assert!(status == 400 && message.contains(expected), "{status} {message}");
        }
    }
}

#[test]
fn a_failure_of_the_host_is_reported_in_chinese() {
    let not_a_directory = tempfile::NamedTempFile::new().unwrap();
    for (language, expected) in [("en", "cannot create a temporary directory: "), ("zh", "无法创建临时目录：")]
    {
        let mut command = Command::new(binary());
        command
            .args(["run", "hello", "--real", "--lang", language])
            .env("TMPDIR", not_a_directory.path());
        let message = stderr(&command.output().unwrap());
        assert!(message.contains(expected), "{message}");
    }
}

#[test]
fn a_run_reports_the_simulator_beside_real_processes() {
    let (status, body) = Lab::start().run(EXPERIMENT);
    assert_eq!(status, 200, "{body}");
    let results: Value = serde_json::from_str(&body).unwrap();
    for (side, place) in [("simulated", "run"), ("real", "real")] {
        let report = &results[side]["report"];
        assert_eq!((report["place"].as_str(), report["ok"].as_bool()), (Some(place), Some(true)), "{body}");
    }
}

#[test]
fn without_a_site_it_says_how_to_build_one() {
    let empty = tempfile::tempdir().unwrap();
    let output = steplog(&["lab", "--site", empty.path().to_str().unwrap()]);
    assert_eq!(output.status.code(), Some(2));
    assert!(
        ["npm install", "npm run build"]
            .iter()
            .all(|way| stderr(&output).contains(way)),
        "{}",
        stderr(&output)
    );
}

#[test]
fn a_forwarded_loopback_port_is_served() {
    let lab = Lab::start();
    for host in ["localhost:1234", "127.0.0.1:1234", "[::1]:1234", "localhost"] {
        assert_eq!(lab.request("GET /", &format!("Host: {host}"), "").0, 200, "{host}");
        assert_eq!(lab.request("POST /api/run", &lab.run_headers(host), "").0, 400, "{host}: only the file is invalid");
    }
    for host in ["localhost.example.org:1234", "127.0.0.1:1234@example.org"] {
        assert_eq!(lab.request("GET /", &format!("Host: {host}"), "").0, 403, "{host}");
    }
}

#[test]
fn sigterm_ends_a_run_with_its_nodes_and_files() {
    let mut lab = Lab::start();
    let slow = "[[client]]\nname = 'P'\nkind = 'producer'\nprogram = 'wait 300 s'\n";
    let _request = lab.send("POST /api/run", &lab.run_headers(&lab.host), slow);
    let temporary = lab.directory.path().join("tmp");
    let has_nodes = || {
        let processes = Command::new("ps").args(["-A", "-ww", "-o", "args"]).output().unwrap();
        String::from_utf8_lossy(&processes.stdout).contains(temporary.to_str().unwrap())
    };
    wait_until("a node runs", has_nodes);
    kill_process(Pid::from_child(&lab.child), Signal::TERM).unwrap();
    assert!(lab.child.wait().unwrap().success());
    assert_eq!(temporary.read_dir().unwrap().count(), 0);
    wait_until("the nodes are gone", || !has_nodes());
}
