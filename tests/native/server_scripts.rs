//! `steplog server-start` and `steplog server-stop`.

use std::path::Path;
use std::process::Command;

use rustix::fs::{FlockOperation, fcntl_lock};

use super::broker_process::{Broker, stderr, steplog};
use crate::support::binary;

/// Returns the node and its properties file.
fn start(directory: &Path, name: &str) -> (Broker, String) {
    let file = directory.join(format!("{name}.properties")).display().to_string();
    std::fs::write(&file, format!("log.dirs={}\n", directory.join(name).display())).unwrap();
    let mut command = Command::new(binary());
    command.args(["bin/kafka-server-start.sh", &file, "--override", "listeners=PLAINTEXT://127.0.0.1:0"]);
    command.env("RUST_LOG", "info");
    (Broker::spawn(command), file)
}

#[track_caller]
fn assert_fails(arguments: &[&str], code: i32, message: &str) {
    let output = steplog(arguments);
    assert!(output.status.code() == Some(code) && stderr(&output).contains(message), "{output:?}");
}

#[test]
fn only_the_named_node_shuts_down() {
    let directory = tempfile::tempdir().unwrap();
    let (mut first, file) = start(directory.path(), "first");
    let (mut second, _) = start(directory.path(), "second");
    assert_fails(&["server-stop"], 2, "Name it");
    assert_fails(&["server-stop", &file, "--node-id=7"], 1, "does not belong to node 7");

    let stopped = steplog(&["kafka-server-stop.sh", &file, "--node-id=1"]);
    assert!(stopped.status.success(), "{stopped:?}");
    let (status, log) = first.end(None);
    assert!(status.success() && log.contains("Shutdown complete"), "{log}");
    assert_fails(&["server-stop", &file], 1, "no server to stop");

    assert!(
        steplog(&["topics", "--list", "--bootstrap-server", &second.address])
            .status
            .success()
    );
    assert!(
        steplog(&["server-stop", directory.path().join("second").to_str().unwrap()])
            .status
            .success()
    );
    assert!(second.end(None).0.success());
}

#[test]
fn another_program_that_holds_the_lock_is_not_signalled() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().to_str().unwrap();
    let lock = std::fs::File::create(directory.path().join(".lock")).unwrap();
    fcntl_lock(&lock, FlockOperation::NonBlockingLockExclusive).unwrap();
    assert_fails(&["server-stop", path], 1, "is not a node's log directory");
    std::fs::write(directory.path().join("meta.properties"), "node.id=1\n").unwrap();
    assert_fails(&["server-stop", path], 1, &format!("process {} is not", std::process::id()));
}

#[test]
fn daemon_mode_is_refused_with_advice() {
    assert_fails(&["server-start", "-daemon", "server.properties"], 2, "nohup steplog server-start");
}
