//! `steplog run --real` and `steplog run --bootstrap`.

use std::path::Path;
use std::process::{Command, Stdio};

use rustix::process::{Pid, Signal, kill_process};

use super::broker_process::{Broker, stderr, steplog, wait_until};
use crate::support::{binary, scenario};

fn entries(directory: &Path) -> usize {
    std::fs::read_dir(directory).unwrap().count()
}

/// Uses `directory` as `TMPDIR`, so that a test can check for leftover files.
fn run_in(directory: &Path, arguments: &[&str]) -> Command {
    let mut command = Command::new(binary());
    command
        .arg("run")
        .args(arguments)
        .env("TMPDIR", directory)
        .stdin(Stdio::null());
    command.stdout(Stdio::piped()).stderr(Stdio::piped());
    command
}

#[test]
fn hello_runs_twice_on_real_processes_and_fetches_the_bytes_of_the_log_file() {
    let directory = tempfile::tempdir().unwrap();
    for _ in 0..2 {
        let output = run_in(directory.path(), &["hello", "--real", "--json"])
            .output()
            .unwrap();
        assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
        let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        assert_eq!((&report["place"], &report["ok"]), (&"real".into(), &true.into()));
        let shown = stderr(&output);
        let same = "log file check of hello-0: `drain` fetched 3 batches of 72, 72, 72 bytes; the same bytes are in the \
                    log files of node 1";
        assert!(shown.contains(same), "{shown}");
    }
    assert_eq!(entries(directory.path()), 0, "files are left behind");
}

#[test]
fn a_scenario_exported_from_the_playground_has_the_same_counts_on_real_processes() {
    let actions = [
        "do.0_0.create-topic/t/2/1",
        "do.500000_0.add-producer/生产者/transactional.id=x",
        "do.500001_0.add-consumer/c/g/t/auto.offset.reset=earliest",
        "do.600000_0.transaction/生产者/begin",
        "do.1500000_0.send/生产者/t/value=say \"{hi}\"",
        "do.1600000_0.stream/生产者/t/10/3",
        "do.2050000_0.stream/生产者/t/0/0",
        "do.2100000_0.transaction/生产者/commit",
        "do.2200000_0.add-broker",
    ];
    let lesson = steplog::native::experiment::find_lesson("playground-single").unwrap();
    let mut session = steplog::internals::session::Session::new(lesson, None, &Default::default()).unwrap();
    session.open_link(&actions.map(String::from)).unwrap();
    session.run_until(5_000_000);
    assert_eq!(session.work(&mut || false).unwrap().unapplied, [""; 0]);
    session.seek(5_000_000).unwrap();

    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("exported.toml");
    std::fs::write(&file, session.export_toml().unwrap()).unwrap();
    for mode in [&["--json"][..], &["--json", "--real"]] {
        let output = run_in(directory.path(), mode).arg(&file).output().unwrap();
        assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
        let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        let counts: Vec<_> = report["facts"]
            .as_array()
            .unwrap()
            .iter()
            .map(|fact| fact["value"].as_i64())
            .collect();
        assert_eq!(counts, [6, 6, 0, 6].map(Some), "sent, acknowledged, failed and processed: {report}");
    }
}

/// Whether a partition other than the metadata log has a directory at any depth.
fn has_partition(directory: &Path) -> bool {
    let mut paths = std::fs::read_dir(directory)
        .into_iter()
        .flatten()
        .flatten()
        .map(|entry| entry.path());
    paths.any(|path| {
        !path.ends_with("__cluster_metadata-0") && (path.ends_with("partition.metadata") || has_partition(&path))
    })
}

#[test]
fn an_interrupted_run_ends_its_broker_and_removes_its_files() {
    let directory = tempfile::tempdir().unwrap();
    let child = run_in(directory.path(), &["acks-0", "--real"]).spawn().unwrap();
    wait_until("the topic's directory", || has_partition(directory.path()));
    let pid = i32::try_from(child.id()).ok().and_then(Pid::from_raw).unwrap();
    kill_process(pid, Signal::INT).unwrap();
    let output = child.wait_with_output().unwrap();
    assert_eq!(output.status.code(), Some(1));
    assert_eq!(stderr(&output), "steplog: interrupted\n");
    assert_eq!(entries(directory.path()), 0, "files are left behind");
}

#[test]
fn hello_runs_against_any_cluster_with_topics_of_its_own() {
    let broker = Broker::start(&["--memory"]);
    // The first of several addresses may be unreachable.
    for bootstrap in [&broker.address, &format!("127.0.0.1:9,{}", broker.address)] {
        let output = steplog(&["run", "hello", "--bootstrap", bootstrap, "--json"]);
        assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
        let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        assert_eq!((&report["place"], &report["ok"]), (&"bootstrap".into(), &true.into()));

        let topics =
            || String::from_utf8(steplog(&["topics", "--bootstrap-server", bootstrap, "--list"]).stdout).unwrap();
        assert_eq!(stderr(&output), "");
        wait_until("the topics are deleted", || topics().trim().is_empty());
    }
}

#[test]
fn topics_that_a_run_cannot_delete_are_named() {
    let broker = Broker::start(&["--memory", "--set", "delete.topic.enable=false"]);
    let output = steplog(&["run", "hello", "--bootstrap", &broker.address]);
    let left = String::from_utf8(steplog(&["topics", "--bootstrap-server", &broker.address, "--list"]).stdout).unwrap();
    let suffix = &left.trim()[left.rfind('.').unwrap()..];

    let remarks = stderr(&output);
    assert!(remarks.contains(&format!("topics left on the cluster: {}.", left.trim())), "{left}: {remarks}");
    assert!(remarks.contains(&format!("--delete --topic \".*\\{suffix}\"")), "{remarks}");
}

#[test]
fn a_fault_without_its_hook_exits_3_and_names_it() {
    let output = steplog(&["run", "acks-0", "--bootstrap", "127.0.0.1:9", "--on", "kill=true"]);
    assert_eq!(output.status.code(), Some(3));
    let expected = "steplog: the experiment's faults need a `pause` command: add --on 'pause=COMMAND {node}'\n";
    assert_eq!(stderr(&output), expected);
}

#[test]
fn the_released_hook_names_are_aliases() {
    let missing = |hooks: &[&str]| {
        let hooks = hooks.iter().flat_map(|hook| ["--on", hook]);
        stderr(&steplog(
            &["run", "acks-0", "--bootstrap", "127.0.0.1:9"]
                .into_iter()
                .chain(hooks)
                .collect::<Vec<_>>(),
        ))
    };
    assert!(missing(&["pause=true"]).contains("need a `kill` command"));
    assert!(missing(&["pause=true", "kill=true"]).contains("need a `restart` command"));
    for restart in ["start=true", "restart=true"] {
        assert!(missing(&["pause=true", "kill=true", restart]).contains("cannot reach a Kafka cluster"));
    }
}

#[test]
fn different_broker_ids_exit_3() {
    let broker = Broker::start(&["--memory", "--set", "node.id=7"]);
    let output = steplog(&["run", "hello", "--bootstrap", &broker.address]);
    assert_eq!(output.status.code(), Some(3));
    let expected = "steplog: the experiment needs the broker ids [1], but the cluster has the ids [7]\n";
    assert_eq!(stderr(&output), expected);
}

#[test]
fn a_different_broker_configuration_exits_3_and_names_the_key() {
    let directory = tempfile::tempdir().unwrap();
    let hello = concat!(env!("CARGO_MANIFEST_DIR"), "/book/experiments/hello/experiment.toml");
    let keys = "\n[cluster.config]\n\"log.segment.bytes\" = 2000000\n\"unclean.leader.election.enable\" = false\n";
    let experiment = directory.path().join("experiment.toml");
    std::fs::write(&experiment, std::fs::read_to_string(hello).unwrap() + keys).unwrap();
    let experiment = experiment.to_str().unwrap();
    let broker = Broker::start(&["--memory"]);
    let output = steplog(&["run", experiment, "--bootstrap", &broker.address]);
    assert_eq!(output.status.code(), Some(3), "{}", stderr(&output));
    let expected = "steplog: the experiment needs log.segment.bytes=2000000, but on broker 1 it is 1073741824\n";
    assert_eq!(stderr(&output), expected);
    let broker = Broker::start(&["--memory", "--set", "log.segment.bytes=2000000"]);
    let output = steplog(&["run", experiment, "--bootstrap", &broker.address]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
}

#[test]
fn no_cluster_at_the_address_exits_1() {
    let free = std::net::TcpListener::bind("127.0.0.1:0")
        .unwrap()
        .local_addr()
        .unwrap()
        .port();
    let output = steplog(&["run", "hello", "--bootstrap", &format!("127.0.0.1:{free}")]);
    assert_eq!(output.status.code(), Some(1));
    let expected =
        format!("steplog: cannot reach a Kafka cluster at 127.0.0.1:{free}: Connection refused (os error 111)\n");
    assert_eq!(stderr(&output), expected);
}

#[test]
fn an_unknown_hook_exits_2() {
    let output = steplog(&["run", "acks-0", "--bootstrap", "127.0.0.1:9", "--on", "explode=true"]);
    assert_eq!(output.status.code(), Some(2));
    let expected = "steplog: --on explode=true: expected EVENT=COMMAND with EVENT one of kill, shutdown, power-cut, disk-lost, restart, pause, resume\n";
    assert_eq!(stderr(&output), expected);
}

/// Two brokers that replicate one partition, a producer, and an admin client. `rest` adds the faults.
fn two_brokers(operator: &str, rest: &str, facts: &[(&str, &str)]) -> String {
    let scenario = format!(
        r#"
[cluster.config]
"replica.lag.time.max.ms" = 1000
"broker.session.timeout.ms" = 2000
"broker.heartbeat.interval.ms" = 200

[[cluster.node]]
id = 1
roles = ["broker", "controller"]

[[cluster.node]]
id = 2
roles = ["broker"]

[[topic]]
name = "t"
assignment = [[1, 2]]

[[client]]
name = "producer"
kind = "producer"
config = {{ "linger.ms" = 0 }}
program = """
repeat 5:
  await send(t, v{{i}})
reach written
close
"""

[[client]]
name = "operator"
kind = "admin"
program = """
{operator}
"""

{rest}
"#
    );
    scenario::experiment(&scenario, facts)
}

/// Runs it on real processes; every fact must hold.
fn assert_facts_hold(experiment: &str) {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("experiment.toml");
    std::fs::write(&file, experiment).unwrap();
    let output = steplog(&["run", file.to_str().unwrap(), "--real", "--json"]);
    let report = String::from_utf8_lossy(&output.stdout);
    assert_eq!(output.status.code(), Some(0), "{}{report}", stderr(&output));
}

#[test]
fn a_link_between_real_nodes_can_be_cut_and_restored() {
    let operator = "wait until isr(t-0) == [1]\nreach alone\nwait until isr(t-0) == [1, 2]\nheld = logs(t-0)";
    // The operator is cut off from node 2 too, which would respond with stale metadata.
    let cut = |from: &str| {
        let when = "when = \"reached(written)\"\nuntil = \"reached(alone)\"";
        format!("[[fault]]\nkind = \"cut-link\"\nbetween = [{from}, 2]\n{when}\n")
    };
    let cuts = [cut("1"), cut("\"operator\"")].concat();
    assert_facts_hold(&two_brokers(operator, &cuts, &[("held.log_end", "[5, 5]")]));
}

#[test]
fn a_real_node_catches_up_after_a_power_cut_or_a_lost_disk() {
    let operator = "wait until reached(written)\nwait until serving_at(2) > 0\nwait until log_end(t-0) == [5, 5]\n\
                    wait until isr(t-0) == [1, 2]\nheld = logs(t-0)";
    for how in ["kind = \"power-cut\"\nbatches = 2", "kind = \"disk-lost\""] {
        let fault = format!("[[fault]]\n{how}\nnode = 2\nwhen = \"reached(written)\"\nstart_after = \"100 ms\"\n");
        assert_facts_hold(&two_brokers(operator, &fault, &[("count(distinct(held.digest))", "1")]));
    }
}

#[test]
fn faults_that_an_external_cluster_does_not_support_are_rejected_before_the_run() {
    let cases = [
        (
            "kind = \"cut-link\"\nbetween = [1, 2]\nat = \"1 s\"\nlasts = \"1 s\"",
            "--bootstrap cannot inject faults between nodes: use --real",
        ),
        (
            "kind = \"power-cut\"\nnode = 2\nbatches = 2\nat = \"1 s\"",
            "this power cut removes a given number of batches from each log: add --on 'power-cut=COMMAND {node} \
             {batches}'",
        ),
        (
            "kind = \"shutdown\"\nnode = 2\nat = \"1 s\"",
            "the experiment's faults need a `shutdown` command: add --on 'shutdown=COMMAND {node}'",
        ),
    ];
    for (fault, expected) in cases {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("experiment.toml");
        let experiment = two_brokers("wait until reached(written)", &format!("[[fault]]\n{fault}\n"), &[]);
        std::fs::write(&file, experiment).unwrap();
        let arguments = ["run", file.to_str().unwrap(), "--bootstrap", "127.0.0.1:9", "--on", "power-cut=cut {node}"];
        let output = steplog(&arguments);
        assert_eq!((output.status.code(), stderr(&output)), (Some(3), format!("steplog: {expected}\n")));
    }
}

#[test]
fn a_failure_of_the_host_is_reported_in_chinese() {
    let not_a_directory = tempfile::NamedTempFile::new().unwrap();
    for (language, expected) in [("en", "cannot create a temporary directory: "), ("zh", "无法创建临时目录：")]
    {
        let mut command = std::process::Command::new(crate::support::binary());
        command
            .args(["run", "hello", "--real", "--lang", language])
            .env("TMPDIR", not_a_directory.path());
        let message = stderr(&command.output().unwrap());
        assert!(message.contains(expected), "{message}");
    }
}
