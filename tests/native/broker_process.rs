//! A `steplog broker` child process, owned by one test.

use std::io::{BufRead, BufReader, Read};
use std::process::{Child, ChildStderr, Command, ExitStatus, Output, Stdio};
use std::sync::mpsc::channel;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};

use crate::support::binary;

/// Long enough that a heavily loaded machine does not fail a test.
pub const TIMEOUT: Duration = Duration::from_secs(120);

/// Killed when it is dropped.
pub struct Broker {
    pub child: Child,
    stderr: Option<BufReader<ChildStderr>>,
    /// What has been read from `stderr` so far.
    log: String,
    pub address: String,
}

impl Broker {
    /// Listens on a free port. `arguments` follow the `broker` subcommand.
    pub fn start(arguments: &[&str]) -> Broker {
        let mut command = Command::new(binary());
        command
            .args(["broker", "--set", "listeners=PLAINTEXT://127.0.0.1:0"])
            .args(arguments);
        Broker::spawn(command)
    }

    /// Spawns a broker and waits until it is ready. `RUST_LOG` defaults to `warn`.
    pub fn spawn(mut command: Command) -> Broker {
        if command.get_envs().all(|(name, _)| name != "RUST_LOG") {
            command.env("RUST_LOG", "warn");
        }
        let mut child = command
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the binary can be started");
        let stdout = child.stdout.take().expect("stdout is a pipe");
        let stderr = child.stderr.take().map(BufReader::new);
        let (sender, first_line) = channel();
        std::thread::spawn(move || {
            let mut line = String::new();
            let _ = BufReader::new(stdout).read_line(&mut line);
            let _ = sender.send(line);
        });
        let mut broker = Broker { child, stderr, log: String::new(), address: String::new() };
        let line = first_line.recv_timeout(TIMEOUT).expect("a line on stdout, or EOF");
        match line.trim_end().strip_prefix("ready ") {
            Some(address) => broker.address = address.to_owned(),
            None => panic!("expected a ready line, got {line:?}; stderr: {}", broker.end(None).1),
        }
        broker
    }

    /// Waits until the broker logs a further line that contains `text`.
    pub fn wait_for_log(&mut self, text: &'static str) {
        let mut stderr = self.stderr.take().expect("the broker runs");
        let (sender, receiver) = std::sync::mpsc::channel();
        std::thread::spawn(move || {
            let mut lines = String::new();
            while !lines.contains(text) && stderr.read_line(&mut lines).is_ok_and(|read| read > 0) {}
            let _ = sender.send((stderr, lines));
        });
        let (stderr, lines) = receiver
            .recv_timeout(TIMEOUT)
            .unwrap_or_else(|_| panic!("{text:?} is not logged"));
        assert!(lines.contains(text), "{text:?} is not in:\n{lines}");
        self.log += &lines;
        self.stderr = Some(stderr);
    }

    pub fn signal(&self, signal: Signal) {
        let pid = i32::try_from(self.child.id())
            .ok()
            .and_then(Pid::from_raw)
            .expect("a pid");
        kill_process(pid, signal).expect("our child can be signalled");
    }

    /// Sends the signal, if any, and waits for the process to exit. Returns its exit status and stderr.
    pub fn end(&mut self, signal: Option<Signal>) -> (ExitStatus, String) {
        if let Some(signal) = signal {
            self.signal(signal);
        }
        let deadline = Instant::now() + TIMEOUT;
        let status = loop {
            match self.child.try_wait().expect("our child can be waited for") {
                Some(status) => break status,
                None if Instant::now() > deadline => panic!("the broker did not exit"),
                None => std::thread::sleep(Duration::from_millis(5)),
            }
        };
        let mut text = std::mem::take(&mut self.log);
        if let Some(mut stderr) = self.stderr.take() {
            stderr.read_to_string(&mut text).expect("stderr is text");
        }
        (status, text)
    }
}

impl Drop for Broker {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Runs the binary to completion.
pub fn steplog(arguments: &[&str]) -> Output {
    Command::new(binary())
        .args(arguments)
        .env("RUST_LOG", "warn")
        .stdin(Stdio::null())
        .output()
        .expect("the binary can be started")
}

pub fn stderr(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[track_caller]
pub fn wait_until(what: &str, mut holds: impl FnMut() -> bool) {
    let deadline = Instant::now() + TIMEOUT;
    while !holds() {
        assert!(Instant::now() < deadline, "timed out waiting until {what}");
        std::thread::sleep(Duration::from_millis(10));
    }
}

/// Repeats a read that a signal interrupts. The system does not restart one on a socket with a timeout, and other tests'
/// child processes cause signals.
pub fn uninterrupted<T>(mut read: impl FnMut() -> std::io::Result<T>) -> std::io::Result<T> {
    loop {
        match read() {
            Err(error) if error.kind() == std::io::ErrorKind::Interrupted => {}
            result => return result,
        }
    }
}
