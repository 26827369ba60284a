//! The console's terminals.

use steplog::internals::experiment::{Signal, TerminalLineKind};
use steplog::internals::view::ProcessStatus;

use super::*;

impl Playground {
    /// Types a line, waits a second, and returns what the terminal has printed since.
    pub(super) fn type_in(&mut self, terminal: usize, text: &str) -> Vec<String> {
        let before = self.0.terminal(terminal).unwrap().lines.len();
        self.act(line(terminal, text)).wait(1_000);
        self.output(terminal, before)
    }

    /// The same in the first terminal, after clearing it.
    pub(super) fn run(&mut self, text: &str) -> Vec<String> {
        self.act(line(0, "clear")).wait(1).type_in(0, text)
    }

    pub(super) fn lines(&self, terminal: usize, kind: TerminalLineKind) -> Vec<String> {
        let lines = self.0.terminal(terminal).unwrap().lines.into_iter();
        lines.filter(|line| line.kind == kind).map(|line| line.text).collect()
    }

    /// The outcome of the first terminal's latest line, as the page gets it.
    pub(super) fn outcome(&self) -> serde_json::Value {
        serde_json::to_value(self.0.line_outcome(0).unwrap()).unwrap()
    }

    fn output(&self, terminal: usize, from: usize) -> Vec<String> {
        let lines = self.0.terminal(terminal).unwrap().lines.into_iter().skip(from);
        let printed = lines.filter(|line| matches!(line.kind, TerminalLineKind::Stdout | TerminalLineKind::Stderr));
        printed.map(|line| line.text).collect()
    }

    pub(super) fn interrupt(&mut self, terminal: usize) -> &mut Playground {
        self.act(Control::Signal { terminal, signal: Signal::Interrupt })
            .wait(1_000)
    }
}

/// The commands and their output are those of https://kafka.apache.org/quickstart.
#[test]
fn the_quickstart_works_as_typed() {
    let mut playground = Playground::open("playground-single");
    let topic = "--topic quickstart-events --bootstrap-server localhost:9092";
    let created = playground.type_in(0, &format!("$ bin/kafka-topics.sh --create {topic}"));
    assert_eq!(created, ["Created topic quickstart-events."]);
    let described = playground.type_in(0, &format!("$ bin/kafka-topics.sh --describe {topic}"));
    assert!(described[0].contains("PartitionCount: 1") && described[1].contains("Leader: 1"), "{described:?}");

    playground.type_in(0, &format!("$ bin/kafka-console-producer.sh {topic}"));
    assert_eq!(playground.0.terminal(0).unwrap().prompt, ">");
    playground.type_in(0, "This is my first event");
    playground.type_in(0, "This is my second event");
    let before_consumer = playground.wait(500).us();
    playground
        .wait(1)
        .type_in(1, &format!("$ bin/kafka-console-consumer.sh --from-beginning {topic}"));
    playground.type_in(0, "第三条");
    let events = playground.wait(1_000).output(1, 0);
    assert_eq!(events[events.len() - 3..], ["This is my first event", "This is my second event", "第三条"]);

    playground.interrupt(0).interrupt(1);
    assert_eq!(playground.output(1, 0).last().unwrap(), "Processed a total of 3 messages");
    assert!([0, 1].iter().all(|id| !playground.0.terminal(*id).unwrap().running));
    assert_eq!(playground.values("quickstart-events").len(), 3);
    playground.assert_link_replays("playground-single");

    playground.0.seek(before_consumer).unwrap();
    assert_eq!(playground.0.terminal(1).unwrap().lines, []);
    assert!(playground.0.terminal(0).unwrap().running);
}

#[test]
fn a_command_may_be_continued_or_piped_and_keeps_to_the_limits() {
    let mut playground = Playground::open("playground-single");
    playground.type_in(0, "kafka-topics.sh --bootstrap-server broker:29092 \\");
    assert_eq!(playground.0.terminal(0).unwrap().prompt, "> ");
    assert_eq!(playground.type_in(0, "  --create --topic t"), ["Created topic t."]);
    playground.type_in(0, "echo hello | kafka-console-producer.sh --bootstrap-server localhost:9092 --topic t");
    assert_eq!((playground.values("t"), playground.0.terminal(0).unwrap().running), (vec!["hello".to_owned()], false));
    playground.run("kafka-topics --bootstrap-server x:1 --create --topic u --partitions=5000");
    let refused = playground.lines(0, TerminalLineKind::Hint);
    assert!(refused[0].contains("limited to 200 partitions"), "{refused:?}");
}

#[test]
fn help_names_every_tool() {
    let mut playground = Playground::open("playground-single");
    playground.run("help");
    let help = playground.lines(0, TerminalLineKind::Hint).concat();
    let mut tools = playground.0.complete("k").unwrap();
    tools.retain(|name| !help.contains(name));
    assert_eq!(tools, ["kafka-run-class"]);
}

#[test]
fn docker_controls_the_nodes() {
    let mut playground = Playground::open("playground");
    assert_eq!(playground.type_in(0, "docker kill broker-2"), ["broker-2"]);
    playground.type_in(0, "docker pause kafka3");
    let statuses: Vec<ProcessStatus> = playground.scene().nodes.iter().map(|node| node.status).collect();
    assert_eq!(statuses, [ProcessStatus::Running, ProcessStatus::Crashed, ProcessStatus::Paused]);
    let table = playground.type_in(0, "docker ps");
    assert!(table[2].contains("Exited (137)") && table[3].contains("(Paused)"), "{table:?}");
    // Docker prints the name of a container that has stopped already, and succeeds.
    assert_eq!(playground.type_in(0, "docker stop broker-2")[0], "broker-2");
    assert!(playground.type_in(0, "docker kill broker-2")[0].contains("node 2 is down"));
    assert!(playground.type_in(0, "docker start broker-7")[0].contains("No such container: broker-7"));
}

#[test]
fn ls_and_dump_log_read_a_brokers_disk() {
    let mut playground = Playground::open("playground");
    let mut run = |text: &str| playground.type_in(0, text).join("\n");
    run("docker ps");
    assert!(run("ls /tmp/kraft-combined-logs").contains("orders-0\norders-1"));
    assert!(
        run("docker exec broker-2 ls -l /tmp/kafka-logs/orders-*/*.log").contains("orders-1/00000000000000000000.log")
    );
    assert!(run("ls /tmp/kafka-logs/none").contains("No such file or directory"));
    let dump = run("kafka-dump-log.sh --print-data-log --files /tmp/kafka-logs/orders-1/*.log");
    assert!(dump.contains("key: alice payload: apple"), "{dump}");

    // Kafka's tool ignores the further arguments that bash makes of a pattern.
    let dump = run("kafka-dump-log.sh --files /tmp/kafka-logs/orders-*/*.log");
    assert!(dump.contains("orders-0/") && !dump.contains("orders-1/"), "{dump}");
}

#[test]
fn a_long_dump_reaches_a_pipe_whole_or_fails() {
    let mut playground = Playground::open("playground-single");
    playground.wait(1_000);
    let dump = "kafka-dump-log.sh --print-data-log --files /tmp/kafka-logs/long-0/*.log";
    let mut run = |line: &str| {
        playground.run(line);
        playground
            .wait(2_000)
            .0
            .terminal(0)
            .unwrap()
            .lines
            .pop()
            .unwrap()
            .text
    };
    let produce = "kafka-console-producer.sh --bootstrap-server localhost:9092 --topic long";
    run(&format!("seq 1500 | {produce}"));
    assert_eq!(run(&format!("n=$({dump} | grep -c payload); echo $n")), "1500");
    assert_eq!(run(&format!("{dump}; echo $?")), "0");
    let repeated = vec!["/tmp/kafka-logs/long-0/*.log"; 40].join(",");
    assert_eq!(run(&format!("{dump},{repeated}; echo $?")), "1");
}

#[test]
fn completion_knows_commands_flags_and_the_cluster() {
    let mut playground = Playground::open("playground");
    playground.wait(1_000);
    let cases: [(&str, &[&str]); 6] = [
        ("bin/kafka-topi", &["bin/kafka-topics.sh"]),
        ("kafka-topics.sh --cre", &["--create"]),
        ("kafka-topics.sh --describe --topic ", &["orders"]),
        ("kafka-consumer-groups.sh --group b", &["billing"]),
        ("docker kill ", &["broker-1", "broker-2", "broker-3"]),
        ("docker exec -it broker-2 ls /tmp/kafka-logs/or", &["/tmp/kafka-logs/orders-0/", "/tmp/kafka-logs/orders-1/"]),
    ];
    for (line, expected) in cases {
        assert_eq!(playground.0.complete(line).unwrap(), expected, "{line}");
    }
}
