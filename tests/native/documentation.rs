//! The examples in the reference pages run.

use std::path::Path;
use std::process::Command;

use rustix::process::Signal;

use super::broker_process::{Broker, stderr};
use crate::support::binary;

/// Examples that need a fixed port, the user's files or many seconds. Other tests cover their options.
const NOT_RUN: [&str; 5] = ["/tmp/kafka-logs", "server.properties", "127.0.0.1:9092", "--real", "--links"];

fn run_examples(page: &str) -> usize {
    let blocks = page
        .split("```sh\n")
        .skip(1)
        .map(|rest| rest.split_once("```").unwrap().0);
    let examples = blocks
        .flat_map(str::lines)
        .filter(|line| !NOT_RUN.iter().any(|part| line.contains(part)));
    let path = format!("{}:{}", Path::new(binary()).parent().unwrap().display(), std::env::var("PATH").unwrap());
    let run = |example: &&str| {
        let is_server = example.contains("steplog broker") || example.contains("steplog cluster");
        let mut command = Command::new("sh");
        command.env("PATH", &path).arg("-c");
        if is_server {
            command.arg(format!("exec env {example}"));
            let (status, log) = Broker::spawn(command).end(Some(Signal::TERM));
            assert!(status.success(), "{example}: {log}");
        } else {
            let output = command.arg(example).output().unwrap();
            assert!(output.status.success() && !output.stdout.is_empty(), "{example}: {}", stderr(&output));
        }
    };
    examples.inspect(run).count()
}

#[test]
fn the_command_line_examples_run() {
    assert!(run_examples(include_str!("../../docs/reference/cli.md")) >= 15);
}

#[test]
fn the_list_of_java_classes_is_current() {
    let table = String::from_utf8(
        Command::new(binary())
            .args(["java", "--classes"])
            .output()
            .unwrap()
            .stdout,
    )
    .unwrap();
    assert!(table.contains("KafkaProducer"));
    assert!(include_str!("../../docs/reference/java-classes.md").ends_with(&table), "replace its table with:\n{table}");
}

#[test]
fn the_configuration_examples_run() {
    assert!(run_examples(include_str!("../../docs/reference/configuration.md")) >= 4);
}
