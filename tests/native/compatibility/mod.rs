//! What users of a release stored still opens. Each release generated its own fixtures; their READMEs list the other
//! compatibility tests.

mod data_v1;
mod data_v2;
mod data_v3;
mod experiments;

use std::process::Command;

use tempfile::TempDir;

use crate::broker_process::{Broker, steplog};

fn fixture(release: &str, name: &str) -> String {
    format!("{}/tests/fixtures/release-{release}/{name}", env!("CARGO_MANIFEST_DIR"))
}

fn extract(release: &str, archive: &str) -> TempDir {
    let directory = tempfile::tempdir().unwrap();
    let archive = fixture(release, &format!("{archive}.tar.gz"));
    assert!(
        Command::new("tar")
            .args(["-xzf", &archive, "-C"])
            .arg(directory.path())
            .status()
            .unwrap()
            .success()
    );
    directory
}

fn start(directory: &TempDir, settings: &[&str]) -> Broker {
    let log_dirs = format!("log.dirs={}", directory.path().display());
    let settings = settings.iter().copied().chain([log_dirs.as_str()]);
    Broker::start(&settings.flat_map(|setting| ["--set", setting]).collect::<Vec<_>>())
}

/// What one of Kafka's tools prints.
fn tool(broker: &Broker, command: &str) -> String {
    let output = steplog(
        &command
            .split(' ')
            .chain(["--bootstrap-server", &broker.address])
            .collect::<Vec<_>>(),
    );
    assert!(output.status.success(), "{command}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

/// What kcat consumes with these arguments: partition, offset, key, headers and value, sorted.
fn consume(broker: &Broker, arguments: &[&str]) -> Vec<String> {
    let mut kcat = Command::new("timeout");
    kcat.args(["60", "kcat", "-b", &broker.address, "-e", "-f", "%p %o %k %h %s\n"])
        .args(arguments);
    let output = kcat.output().unwrap();
    assert!(output.status.success(), "{output:?}");
    let mut records: Vec<_> = String::from_utf8(output.stdout)
        .unwrap()
        .lines()
        .map(str::to_owned)
        .collect();
    records.sort();
    records
}

/// Commits one record to a partition in a transaction.
fn produce_in_transaction(broker: &Broker, topic: &str, partition: &str, value: &str) {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, value).unwrap();
    let mut kcat = Command::new("timeout");
    kcat.args(["60", "kcat", "-b", &broker.address, "-P", "-t", topic, "-p", partition]);
    let output = kcat
        .args(["-X", "transactional.id=billing"])
        .arg(file.path())
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
}
