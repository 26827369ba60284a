//! The tools when brokers fail, and when the terminal interrupts them or cannot keep up.

use steplog::internals::node::ConsoleInput;
use steplog::internals::sim::Fault;
use steplog::internals::tools::ToolKind;
use steplog::node::Duration;

use super::cluster::{Cluster, Output, SHARE_CONFIG};

const B: &str = "--bootstrap-server localhost:9092";

#[track_caller]
fn stdout(cluster: &mut Cluster, line: &str) -> String {
    let output = cluster.run(&format!("{line} {B}"));
    assert_eq!(output.exit, Some(0), "{output:?}");
    output.stdout
}

fn with_records(values: &str) -> Cluster {
    let mut cluster = Cluster::with_config(1, SHARE_CONFIG);
    stdout(&mut cluster, "kafka-topics --create --topic t");
    stdout(&mut cluster, &format!("printf '{values}' | kafka-console-producer --topic t"));
    cluster
}

#[test]
fn the_tools_follow_a_failover_and_a_preferred_election() {
    let mut cluster = Cluster::new(3);
    stdout(&mut cluster, "kafka-topics --create --topic t --replica-assignment 2:3:1,1:2:3,3:1:2");
    stdout(&mut cluster, "kafka-topics --create --topic single --replica-assignment 2,3");
    stdout(&mut cluster, "echo a | kafka-console-producer --topic t");
    let before = stdout(&mut cluster, "kafka-get-offsets --topic t");
    cluster.fault(Fault::Kill(cluster.brokers[1]));
    // The killed broker stays the leader until its session expires, so this call is retried.
    assert_eq!(stdout(&mut cluster, "kafka-get-offsets --topic t"), before);
    assert_eq!(
        stdout(&mut cluster, "kafka-topics --describe --unavailable-partitions"),
        "\tTopic: single\tPartition: 0\tLeader: none\tReplicas: 2\tIsr: \tElr: 2\tLastKnownElr: 2\n"
    );
    let under_replicated = stdout(&mut cluster, "kafka-topics --describe --topic t --under-replicated-partitions");
    assert!(
        under_replicated.starts_with("\tTopic: t\tPartition: 0\tLeader: 3\tReplicas: 2,3,1\tIsr: 3,1\t"),
        "{under_replicated}"
    );
    let offsets = cluster.run(&format!("kafka-get-offsets --topic single {B}"));
    assert_eq!(offsets.stdout, "single:1:0\n");
    assert!(
        offsets
            .stderr
            .starts_with("Skip getting offsets for topic-partition single-0 due to error: "),
        "{offsets:?}"
    );

    cluster.fault(Fault::Start { process: cluster.brokers[1], boot: Duration::ZERO });
    cluster.sleep(15_000);
    assert_eq!(
        stdout(&mut cluster, "kafka-leader-election --election-type preferred --all-topic-partitions"),
        "Successfully completed leader election (PREFERRED) for partitions t-0\n"
    );
    assert_eq!(
        stdout(&mut cluster, "kafka-metadata-quorum describe --replication")
            .matches("Follower")
            .count(),
        2
    );
}

#[test]
fn without_a_broker_a_tool_warns_and_times_out() {
    let mut cluster = Cluster::new(1);
    cluster.fault(Fault::Kill(cluster.brokers[0]));
    let Output { stdout, stderr, exit } = cluster.run(&format!("kafka-topics --list {B}"));
    assert_eq!(
        stdout,
        "Error while executing topic command : Timed out waiting for a node assignment. Call: listTopics\n"
    );
    assert!(stderr.contains("Connection to node -1 (127.0.0.1:28092) could not be established."), "{stderr}");
    assert_eq!(exit, Some(1));
}

#[test]
fn an_interrupt_ends_every_tool_that_waits_for_a_broker() {
    let mut cluster = Cluster::new(1);
    cluster.fault(Fault::Pause(cluster.brokers[0]));
    for line in [
        "kafka-topics --list",
        "kafka-console-consumer --topic t --group g",
        "echo a | kafka-console-producer --topic t",
    ] {
        let tool = cluster.start(&format!("{line} {B}"));
        cluster.sleep(1000);
        cluster.input(tool, ConsoleInput::Interrupt);
        cluster.sleep(3000);
        assert_eq!(cluster.output(tool).exit, Some(130), "{line}");
    }
}

#[test]
fn a_consumer_prints_lines_as_they_are_typed_and_commits_on_interrupt() {
    let mut cluster = with_records("old");
    let consumer = cluster.start(&format!("kafka-console-consumer --topic t --group g {B}"));
    let producer = cluster.start(&format!("kafka-console-producer --topic t {B}"));
    cluster.sleep(2000);
    cluster.input(producer, ConsoleInput::Line("你好".into()));
    cluster.sleep(1500);
    assert_eq!(cluster.output(consumer).stdout, "你好\n");
    cluster.input(producer, ConsoleInput::Line("last".into()));
    assert_eq!(cluster.interrupt(producer).exit, Some(130));
    assert!(
        cluster
            .interrupt(consumer)
            .stderr
            .ends_with("Processed a total of 2 messages\n")
    );
    assert_eq!(
        stdout(&mut cluster, "kafka-consumer-groups --group g --reset-offsets --all-topics --to-current --export"),
        "t,0,3\n\n"
    );
}

#[test]
fn a_consumer_waits_for_stdout_and_does_not_commit_what_it_could_not_write() {
    let mut cluster = with_records(r"a\nb\nc");
    cluster.environment.flow_control = true;
    let consumer = cluster.start(&format!(
        "kafka-console-consumer --topic t --group g --from-beginning --command-property max.poll.records=1 {B}"
    ));
    cluster.sleep(20_000);
    assert_eq!(cluster.output(consumer).stdout, "a\n");
    cluster.input(consumer, ConsoleInput::OutputWritten);
    cluster.sleep(100);
    cluster.input(consumer, ConsoleInput::OutputClosed);
    assert!(
        cluster
            .wait(consumer)
            .stderr
            .contains("Unable to write to standard out, closing consumer.\n")
    );
    cluster.environment.flow_control = false;
    assert_eq!(stdout(&mut cluster, "kafka-console-consumer --topic t --group g --timeout-ms 2000"), "b\nc\n");
}

const FROM_EARLIEST: &str = "kafka-configs --group g --alter --add-config share.auto.offset.reset=earliest";

#[test]
fn a_share_consumer_acknowledges_only_what_it_has_written() {
    let mut cluster = with_records(r"a\nb\nc");
    stdout(&mut cluster, FROM_EARLIEST);
    let consume = "kafka-console-share-consumer --topic t --group g --formatter-property print.delivery=true";
    let singly = "--command-property max.poll.records=1 --command-property share.acquire.mode=record_limit";
    cluster.environment.flow_control = true;
    let consumer = cluster.start(&format!("{consume} {singly} {B}"));
    cluster.sleep(10_000);
    assert_eq!(cluster.output(consumer).stdout, "Delivery:1\ta\n");
    cluster.input(consumer, ConsoleInput::OutputWritten);
    cluster.sleep(100);
    cluster.input(consumer, ConsoleInput::OutputClosed);
    assert!(
        cluster
            .wait(consumer)
            .stderr
            .ends_with("closing consumer.\nProcessed a total of 1 messages\n")
    );
    cluster.environment.flow_control = false;
    assert_eq!(stdout(&mut cluster, &format!("{consume} --timeout-ms 4000")), "Delivery:2\tb\nDelivery:1\tc\n");
}

#[test]
fn a_share_consumer_prints_the_timestamp_type_of_each_batch() {
    let mut cluster = with_records("a");
    stdout(&mut cluster, FROM_EARLIEST);
    stdout(&mut cluster, "kafka-configs --topic t --alter --add-config message.timestamp.type=LogAppendTime");
    stdout(&mut cluster, "echo b | kafka-console-producer --topic t");
    let consume = "kafka-console-share-consumer --topic t --group g --max-messages 2";
    let printed = stdout(&mut cluster, &format!("{consume} --formatter-property print.timestamp=true"));
    assert_eq!(printed.replace(char::is_numeric, ""), "CreateTime:\ta\nLogAppendTime:\tb\n");
}

#[test]
fn a_clone_taken_during_a_call_prints_the_same() {
    let mut cluster = with_records("a");
    let tool = cluster.start(&format!("kafka-topics --create --topic a.b {B}"));
    let mut clone = cluster.clone();
    let output = cluster.wait(tool);
    assert_eq!(output.stdout.lines().count(), 2);
    assert_eq!(clone.wait(tool), output);
}

#[test]
fn exported_offsets_can_be_read_back() {
    let mut cluster = with_records(r"a\nb");
    let csv = stdout(&mut cluster, "kafka-consumer-groups --group g --reset-offsets --topic t --to-offset 1 --export");
    cluster.environment.text_files.insert("plan.csv".into(), csv);
    stdout(&mut cluster, "kafka-consumer-groups --group g --reset-offsets --from-file plan.csv --execute");
    assert_eq!(stdout(&mut cluster, "kafka-console-consumer --topic t --group g --max-messages 1"), "b\n");
}

#[test]
fn a_time_from_a_log_line_resets_to_the_next_record() {
    let mut cluster = with_records("a");
    let log = cluster
        .run(&format!("kafka-console-consumer --topic t --partition 0 --timeout-ms 10 {B}"))
        .stderr;
    let time = log[1..24].replace(' ', "T").replace(',', ".");
    stdout(&mut cluster, r"printf 'b\nc' | kafka-console-producer --topic t");
    let reset = format!("kafka-consumer-groups --group g --reset-offsets --topic t --export --to-datetime {time}");
    assert_eq!(stdout(&mut cluster, &reset), "t,0,1\n\n");
    assert_eq!(stdout(&mut cluster, &format!("{reset}+01:00")), "t,0,0\n\n");
}

/// Kafka 4.3.0 exits with 0 for each.
#[test]
fn an_unknown_property_is_ignored_with_a_hint() {
    let mut cluster = with_records("a");
    let consumer = "kafka-console-consumer --topic t --from-beginning --max-messages 3";
    for (line, hint) in [
        ("echo b | kafka-console-producer --topic t --reader-property partition=0", "not a reader property"),
        ("echo c | kafka-console-producer --topic t --command-property ack=0", "did you mean `acks`"),
        (&format!("{consumer} --formatter-property parse.key=true"), "not a formatter property"),
        (&format!("{consumer} --command-property acks=0"), "`acks` is ignored"),
    ] {
        let output = cluster.run(&format!("{line} {B}"));
        assert!(output.stderr.contains(hint) && output.exit == Some(0), "{line}: {output:?}");
        assert_eq!(output.stdout, if line.starts_with(consumer) { "a\nb\nc\n" } else { "" });
    }
}

#[test]
fn unsupported_options_are_reported_with_a_hint() {
    let mut cluster = Cluster::new(1);
    for (line, message) in [
        ("kafka-topics --list --zookeeper localhost:2181", "Use --bootstrap-server localhost:9092 instead."),
        ("kafka-console-producer --topic t --broker-list localhost:9092", "Use --bootstrap-server instead."),
        (
            "kafka-console-producer --topic t --line-reader Mine",
            "--line-reader is an option of Kafka's tool that steplog does not support.",
        ),
        (
            "kafka-console-consumer --topic t --property key.deserializer.encoding=GBK",
            "a deserializer's own properties",
        ),
        ("kafka-console-consumer --topic t --from-begining", "Did you mean --from-beginning?"),
        ("kafka-console-consumer --topic t --command-config c.properties", "Cannot read c.properties"),
        (
            r#"kafka-console-consumer --topic t --formatter "kafka.coordinator.group.GroupMetadataManager\$OffsetsMessageFormatter""#,
            "Use org.apache.kafka.tools.consumer.OffsetsMessageFormatter instead.",
        ),
        ("kafka-console-consumer --include '('", "("),
        ("kafka-topics --list orders", "Unexpected argument 'orders'"),
        ("kafka-configs --describe --entity-type users", "does not support the entity type users"),
        ("kafka-transactions list --topic t", "--topic is not an option of 'list'"),
        ("kafka-metadata-quorum add-controller", "does not support 'add-controller'"),
        ("kafka-cluster unregister", "Kafka's own tool works against a steplog broker."),
        ("kafka-storage format -t ID", "formats an empty directory itself"),
        ("kafka-consumer-perf-test --topic t --messages 1 --date-format EEE", "supports only the fields"),
        ("kafka-delete-records --offset-json-file offsets.json", "Give the JSON itself"),
    ] {
        let output = cluster.run(&format!("{line} {B}"));
        assert!(output.stderr.contains(message) && output.exit == Some(1), "{line}: {output:?}");
    }
}

#[test]
fn a_generated_plan_keeps_the_replication_factor_and_can_be_executed() {
    let mut cluster = Cluster::new(3);
    stdout(&mut cluster, "kafka-topics --create --topic t --replica-assignment 1:2,1:2,1:2,1:2");
    let topics = r#"--topics-to-move-json-file '{"topics":[{"topic":"t"}]}'"#;
    let generated = stdout(&mut cluster, &format!("kafka-reassign-partitions --generate {topics} --broker-list 2,3"));
    let plan = generated.lines().last().unwrap();
    assert_eq!([plan.matches("[2,3]").count(), plan.matches("[3,2]").count()], [2, 2], "{plan}");
    stdout(&mut cluster, &format!("kafka-reassign-partitions --execute --reassignment-json-file '{plan}'"));
    cluster.sleep(3000);
    let status = stdout(&mut cluster, &format!("kafka-reassign-partitions --verify --reassignment-json-file '{plan}'"));
    assert_eq!(status.matches("is completed.").count(), 4, "{status}");
}

#[test]
fn the_producer_test_keeps_to_its_throughput_and_reports_progress() {
    let mut cluster = with_records("a");
    let line = "kafka-producer-perf-test --topic t --num-records 120 --record-size 10 --throughput 10";
    let output = stdout(&mut cluster, line);
    let lines: Vec<&str> = output.lines().collect();
    assert!(lines.len() == 3 && lines[1].contains(" records sent, 10.0 records/sec"), "{output}");
    assert!(lines[2].starts_with("120 records sent, 10.0"), "{output}");

    let endless = cluster.start(&format!("{} {B}", line.replace("--throughput 10", "--throughput 0")));
    cluster.sleep(10_000);
    assert_eq!(cluster.interrupt(endless).exit, Some(130));
}

#[test]
fn help_fits_a_screen() {
    let mut cluster = Cluster::new(1);
    use ToolKind::{
        Configs, ConsoleConsumer, ConsoleProducer, ConsumerGroups, DeleteRecords, GetOffsets, LeaderElection,
        MetadataQuorum, Topics, Transactions,
    };
    let client_tools = [Topics, ConsoleProducer, ConsoleConsumer, ConsumerGroups, Configs, GetOffsets];
    for kind in client_tools
        .into_iter()
        .chain([Transactions, LeaderElection, DeleteRecords, MetadataQuorum])
    {
        let help = stdout(&mut cluster, &format!("kafka-{} --help", kind.name()));
        assert!(help.contains("--bootstrap-server") && help.lines().count() < 40, "{help}");
    }
}
