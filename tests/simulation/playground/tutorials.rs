//! The kinds of commands that tutorials print for older versions of Kafka and for other machines.

use steplog::internals::experiment::TerminalLineKind::{Hint, Offer, Stdout};
use steplog::internals::view::ProcessStatus::{Crashed, Running, ShutDown};

use super::*;

impl Playground {
    /// Runs the first command that the terminal offers, and returns it.
    #[track_caller]
    fn accept(&mut self) -> String {
        let offer = self
            .lines(0, Offer)
            .first()
            .unwrap_or_else(|| panic!("{:?}", self.0.terminal(0)))
            .clone();
        self.run(&offer);
        offer
    }

    fn statuses(&self) -> Vec<steplog::internals::view::ProcessStatus> {
        self.scene().nodes.iter().map(|node| node.status).collect()
    }

    fn replicas(&self, partition: usize) -> Vec<i32> {
        self.scene().partitions[partition]
            .replicas
            .iter()
            .map(|replica| replica.node)
            .collect()
    }
}

#[test]
fn a_failed_command_is_offered_in_a_form_that_works() {
    let mut playground = Playground::open("playground");
    playground
        .wait(1_000)
        .run("echo security.protocol=SASL_SSL > secure.properties");
    for (printed, corrected) in [
        ("bin/kafka-topics.sh --list --zookeeper zk1:2181/kafka", "bin/kafka-topics.sh --list BOOTSTRAP"),
        (
            "kafka-topics -zookeeper=zk:2181 -list | wc -l && echo done",
            "kafka-topics BOOTSTRAP -list | wc -l && echo done",
        ),
        (
            "echo a | docker exec -i kafka kafka-console-producer --broker-list kafka:9092 \\\n --topic orders",
            "echo a | docker exec -i kafka kafka-console-producer BOOTSTRAP --topic orders",
        ),
        (
            "kafka-console-consumer --new-consumer --zookeeper zk:2181 --whitelist 'ord.*' --from-beginning --max-messages 1",
            "kafka-console-consumer BOOTSTRAP --include 'ord.*' --from-beginning --max-messages 1",
        ),
        (
            "kafka-topics BOOTSTRAP --alter --topic orders --config retention.ms=60000 --config segment.ms=9000",
            "kafka-configs.sh BOOTSTRAP --alter --entity-name orders --add-config retention.ms=60000,segment.ms=9000 --entity-type topics",
        ),
        (
            "kafka-run-class.sh kafka.tools.GetOffsetShell --broker-list a:1 --topic orders --time -1",
            "kafka-run-class.sh org.apache.kafka.tools.GetOffsetShell BOOTSTRAP --topic orders --time -1",
        ),
        (
            "kafka-topics --bootstrap-server <host:port> --describe --topic [名称]",
            "kafka-topics BOOTSTRAP --describe --topic orders",
        ),
        ("kafka-consumer-groups --bootstrap-server $BROKERS --list", "kafka-consumer-groups BOOTSTRAP --list"),
        ("kafka-topics --list", "kafka-topics BOOTSTRAP --list"),
        ("kafka-topic BOOTSTRAP --lsit", "kafka-topics BOOTSTRAP --list"),
        ("kafka-topics BOOTSTRAP --list --command-config secure.properties", "kafka-topics BOOTSTRAP --list"),
        (
            "kafka-topics BOOTSTRAP --create --topic wide --replication-factor 5",
            "kafka-topics BOOTSTRAP --create --topic wide --replication-factor 3",
        ),
        (
            "kafka-topics BOOTSTRAP --describe --topic new",
            "kafka-topics.sh BOOTSTRAP --create --if-not-exists --topic new && kafka-topics BOOTSTRAP --describe --topic new",
        ),
        (
            "kafka-consumer-offset-checker.sh --zookeeper zk:2181 --group billing",
            "kafka-consumer-groups.sh BOOTSTRAP --group billing --describe",
        ),
        (
            "kafka-topics BOOTSTRAP --list | grep o | awk '{print $1}' | sort > f",
            "kafka-topics BOOTSTRAP --list | grep o > f",
        ),
        ("kafkacat -L -t orders", "kafkacat -b localhost:9092 -L -t orders"),
        ("kafka-topics --zookeeper a:2181, b:2181 --describe --partitions 1", "kafka-topics BOOTSTRAP --describe"),
        (
            "kafka-topics BOOTSTRAP --create --topic orders",
            "kafka-topics BOOTSTRAP --create --topic orders --if-not-exists",
        ),
        (
            "kafka-console-consumer BOOTSTRAP --topic <t> --from-beginning --max-messages 0",
            "kafka-console-consumer BOOTSTRAP --topic wide --from-beginning --max-messages 0",
        ),
        (
            "echo a | kcat -b a -P -t new -p 2",
            "kafka-topics.sh BOOTSTRAP --alter --topic new --partitions 3 && echo a | kcat -b a -P -t new -p 2",
        ),
        (
            "kafka-topics BOOTSTRAP --alter --topic new --partition 4",
            "kafka-topics BOOTSTRAP --alter --topic new --partitions 4",
        ),
        (
            "kafka-topics BOOTSTRAP --create --topic 名称 --partitions N",
            "kafka-topics BOOTSTRAP --create --topic test --partitions 3",
        ),
        ("kafka-topics BOOTSTRAP --delete --topic <t>", "kafka-topics BOOTSTRAP --delete --topic test-2 --if-exists"),
        (
            "kafka-topics --bootstrap server localhost：9092--describe -- topic orders",
            "kafka-topics BOOTSTRAP --describe --topic orders",
        ),
        ("kafka-topics BOOTSTRAP --list 列出 topic", "kafka-topics BOOTSTRAP --list"),
        (
            "kafka-topics BOOTSTRAP --describe --topic 'ord\u{200b}ers' (one topic)",
            "kafka-topics BOOTSTRAP --describe --topic orders",
        ),
        (
            "kafka-log-dirs BOOTSTRAP --describe --broker-list 0",
            "kafka-log-dirs BOOTSTRAP --describe --broker-list 1,2,3",
        ),
        ("kafka-consumer-groups BOOTSTRAP --describe", "kafka-consumer-groups BOOTSTRAP --describe --all-groups"),
        (
            "kafka-console-consumer BOOTSTRAP --topic orders --max-messages 0 --offset 0",
            "kafka-console-consumer BOOTSTRAP --topic orders --max-messages 0 --offset 0 --partition 0",
        ),
        (
            "echo a:b | kafka-console-producer BOOTSTRAP --topic new --property key.seperator=: --property parse.key=true",
            "echo a:b | kafka-console-producer BOOTSTRAP --topic new --property key.separator=: --property parse.key=true",
        ),
        (
            "kafka-topics --zookeeper zk:2181 --alter --topic new --partitions 5 --config retention.ms=60000",
            "kafka-topics BOOTSTRAP --alter --topic new --partitions 5 && \
             kafka-configs.sh BOOTSTRAP --alter --entity-name new --add-config retention.ms=60000 --entity-type topics",
        ),
        ("watch -n 1 kafka-topics BOOTSTRAP --list", "kafka-topics BOOTSTRAP --list"),
        ("# bin/kafka-topics.sh BOOTSTRAP --list", "bin/kafka-topics.sh BOOTSTRAP --list"),
    ] {
        let [printed, corrected] =
            [printed, corrected].map(|text| text.replace("BOOTSTRAP", "--bootstrap-server localhost:9092"));
        playground.run(&printed);
        assert_eq!(playground.accept(), corrected);
        assert_eq!(playground.type_in(0, "echo $?"), ["0"], "{corrected}");
    }
}

#[test]
fn a_correction_names_the_flag_that_it_leaves_out() {
    let mut playground = Playground::open("playground");
    playground.run("kafka-topics --zookeeper zk:2181 --describe --partitions 1");
    let hints = playground.lines(0, Hint);
    assert!(
        hints
            .iter()
            .any(|hint| hint.contains("`--partitions` cannot be used here")),
        "{hints:?}"
    );
}

#[test]
fn any_dash_is_a_hyphen_except_in_data() {
    let mut playground = Playground::open("playground-single");
    for (index, dash) in "‐‑‒–—―−﹘﹣－".chars().enumerate() {
        let typeset = |line: &str| line.replace('-', &dash.to_string());
        let topic = format!("--bootstrap-server localhost:9092\n--topic t-{index}");
        assert_eq!(
            playground.run(&typeset(&format!("kafka-topics.sh --create {topic}"))),
            [format!("Created topic t-{index}.")]
        );
        playground.run(&typeset(&format!("echo -n a-b - c > f-1; bash -c 'kafka-console-producer {topic} < f-1'")));
        assert_eq!(
            playground.run(&typeset(&format!("kafka-get-offsets {topic} --time -1"))),
            [format!("t-{index}:0:1")]
        );
        assert_eq!(
            playground.run(&typeset(&format!(r"kcat -b a -C -t t-{index} -e -q -f '%o-%s\n'"))),
            [typeset("0-a-b - c")]
        );
    }
}

#[test]
fn a_prompt_is_removed_from_each_line_of_a_command() {
    let mut playground = Playground::open("playground-single");
    for line in ["~/kafka » echo a --b", ">[me@host bin]$ echo a --b", "$ echo a \\\n$ --b"] {
        assert_eq!(playground.run(line), ["a --b"]);
    }
    assert_eq!(playground.run("echo » a"), ["» a"]);
}

#[test]
fn the_steps_that_install_and_start_kafka_succeed() {
    let mut playground = Playground::open("playground-single");
    let steps = [
        "tar -xzf kafka.tgz",
        "cd kafka_2.13-4.3.0",
        "ID=\"$(bin/kafka-storage.sh random-uuid)\"",
        "bin/kafka-storage.sh format -t $ID -c config/server.properties",
        "bin/zookeeper-server-start.sh -daemon config/zookeeper.properties",
        "JMX_PORT=9999 nohup bin/kafka-server-start.sh config/server.properties > out.log 2>&1",
        "docker compose -f kafka.yml up -d",
        "docker exec -it kafka /bin/bash",
        "echo -n $ID | wc -c",
    ];
    assert_eq!(playground.run(&steps.join(" && ")), ["22"]);
}

#[test]
fn a_path_of_another_machine_is_read_from_a_named_broker() {
    let mut playground = Playground::open("playground");
    playground.wait(1_000);
    let dump = "kafka-run-class.bat org.apache.kafka.tools.DumpLogSegments --print-data-log --files";
    for directory in ["E:/kafka_2.12-3.6.1/data/kafka/orders-1/", r"D:\logs\orders-1\", "/srv/kafka-logs-2/orders-1/"] {
        for extension in ["log", "index", "timeindex"] {
            let output = playground
                .run(&format!("{dump} {directory}00000000000000000000.{extension}"))
                .concat();
            assert!(output.starts_with("Dumping"), "{output}");
            assert_eq!(output.contains("payload: apple"), extension == "log", "{output}");
            let read = format!("read `/tmp/kafka-logs/orders-1/00000000000000000000.{extension}` on broker 1");
            assert_eq!(playground.lines(0, Hint), [read]);
        }
    }
    playground.run(&format!("{dump} /data/orders-1/00000000000000004711.log"));
    playground.accept();
    assert!(playground.lines(0, Stdout).concat().contains("payload: apple"));
    assert_eq!(playground.run("cd /data/kafka-logs/orders-0 && cat leader-epoch-checkpoint"), ["0", "1", "0 0"]);
}

#[test]
fn kafkas_scripts_and_signals_stop_and_start_the_named_node() {
    let mut playground = Playground::open("playground");
    playground.run("bin/kafka-server-stop.sh");
    assert_eq!(playground.lines(0, Offer).len(), 3);
    playground.run("bin/kafka-server-stop.sh --node-id=2");
    assert_eq!(playground.wait(5_000).statuses(), [Running, ShutDown, Running]);
    playground.run("bin/kafka-server-start.sh -daemon config/server-2.properties");
    assert_eq!(
        playground
            .wait(5_000)
            .run("ps aux | grep server-3.properties | grep -o '10[0-9]*'"),
        ["1003"]
    );
    playground.run("kill -9 1003");
    assert_eq!(playground.statuses(), [Running, Running, Crashed]);
    playground.run("docker start app-kafka3-1; docker restart broker-1");
    playground
        .wait(15_000)
        .run("for n in 1 3 4; do kafka-server-start.sh server-$n.properties; done");
    assert_eq!(playground.wait(5_000).statuses(), [Running; 4]);
    assert_eq!(playground.0.terminal(0).unwrap().lines.len(), 4);
    playground.assert_link_replays("playground");
}

#[test]
fn replicas_move_to_a_new_broker() {
    let mut playground = Playground::open("playground");
    playground.wait(1_000).act(Control::AddBroker).wait(3_000);
    let plans: Vec<_> = playground
        .0
        .controls()
        .unwrap()
        .nodes
        .into_iter()
        .map(|node| node.reassignment)
        .collect();
    assert_eq!(plans[..3], [None, None, None]);
    playground.act(line(0, plans[3].as_ref().unwrap()));
    let mut moves = (0..40).filter_map(|_| playground.wait(1).scene().partitions.remove(0).reassignment);
    assert_eq!(moves.next().map(|moving| (moving.adding, moving.removing)), Some((vec![4], vec![3])));
    assert!(moves.count() > 1, "the page needs a few milliseconds to draw it");
    assert_eq!(playground.wait(1_000).replicas(0), [1, 2, 4]);
    assert_eq!(playground.0.controls().unwrap().nodes[3].reassignment, None);
}

#[test]
fn a_plan_for_a_topic_that_does_not_exist_offers_to_create_it() {
    let mut playground = Playground::open("playground");
    playground.run(r#"echo '{"version":1,"partitions":[{"topic":"t","partition":2,"replicas":[3,1]}]}' > plan.json"#);
    playground.run("kafka-reassign-partitions.sh --zookeeper zk:2181 --reassignment-json-file plan.json --execute");
    playground.accept();
    let described = playground.run("kafka-topics --bootstrap-server localhost:9092 --describe --topic t | tail -1");
    assert!(described[0].contains("Partition: 2") && described[0].contains("Replicas: 3,1\t"), "{described:?}");
}

#[test]
fn a_performance_test_is_bounded_and_says_that_it_is_simulated() {
    let mut playground = Playground::open("playground-single");
    let produce = "kafka-producer-perf-test.sh --topic p --num-records 5000000 --record-size 10 --throughput -1 --producer-props bootstrap.servers=a:1";
    assert!(
        playground
            .run(produce)
            .last()
            .unwrap()
            .starts_with("2000 records sent")
    );
    assert!(playground.lines(0, Hint).concat().contains("Times are simulated"));
    playground.run("kafka-consumer-perf-test.sh --bootstrap-server a:1 --topic p --num-records 5000000");
    assert!(
        playground
            .wait(5_000)
            .lines(0, Stdout)
            .last()
            .unwrap()
            .contains(", 2000, ")
    );
}

#[test]
fn a_reassignment_for_another_cluster_is_corrected_step_by_step() {
    let mut playground = Playground::open("playground");
    let tool = "kafka-reassign-partitions.sh --bootstrap-server localhost:9092";
    playground
        .wait(1_000)
        .run(r#"echo '{"version":1,"topics":[{"topic":"orders"}]}' > topics.json"#);
    playground
        .run(&format!("{tool} --generate --topics-to-move-json-file topics.json --broker-list 0,1,2 > plan.json"));
    assert!(playground.accept().ends_with("--broker-list 1,2,3 > plan.json"));
    let execute = format!("{tool} --execute --reassignment-json-file plan.json");
    playground.run(&execute);
    playground.accept();
    assert!(
        playground
            .run(&execute)
            .last()
            .unwrap()
            .starts_with("Successfully started partition reassignments")
    );
}

#[test]
fn no_offer_deletes_what_the_reader_has_not_named() {
    let mut playground = Playground::open("playground");
    for arguments in ["--delete --topic <topic>", "--delete --topic order", "--delet --topic orders"] {
        playground
            .wait(1_000)
            .run(&format!("kafka-topics.sh --bootstrap-server localhost:9092 {arguments}"));
        assert!(!playground.lines(0, Offer).concat().contains("orders"), "{arguments}");
        assert_eq!(playground.scene().partitions.len(), 2, "{arguments}");
    }
}

#[test]
fn a_second_properties_file_adds_a_broker_to_a_cluster_of_one() {
    let mut playground = Playground::open("playground-single");
    playground.run("echo broker.id=1 > config/server-1.properties; kafka-server-start.sh config/server-1.properties &");
    assert_eq!(playground.wait(3_000).statuses(), [Running; 2]);
}

#[test]
fn a_queue_tutorial_is_corrected_completed_and_exported() {
    let mut playground = Playground::open("playground-single");
    let server = "--bootstrap-server kafka:19092";
    let upgrade =
        format!("docker exec kafka /opt/kafka/bin/kafka-features.sh {server} upgrade --feature share.version=1");
    assert_eq!(playground.wait(1_000).run(&upgrade), ["share.version was upgraded to 1."]);
    playground.run(&format!("kafka-topics.sh {server} --create --topic jobs"));
    playground.run(&format!("seq 2 | kafka-console-producer.sh {server} --topic jobs"));
    playground.run(&format!(
        "kafka-console-share-consumer.sh {server} --topic jobs --group workers --from-beginning --max-messages 2"
    ));
    playground.accept();
    let printed = playground.wait(12_000).lines(0, Stdout);
    assert_eq!(printed[printed.len() - 2..], ["1", "2"]);

    playground.run(&format!("kafka-consumer-groups.sh {server} --describe --group workers"));
    assert!(playground.lines(0, Hint).concat().contains("this is a share group"));
    assert_eq!(playground.0.complete("kafka-share-groups --group ").unwrap(), ["workers"]);
    assert_eq!(
        playground
            .0
            .complete("kafka-configs --entity-type groups --entity-name w")
            .unwrap(),
        ["workers"]
    );
    assert!(
        playground
            .0
            .complete("kafka-consumer-groups --group w")
            .unwrap()
            .is_empty()
    );

    let text = playground.0.export_toml().unwrap();
    assert_eq!(super::export::run(&text).1.processed("console-consumer"), 2, "{text}");
}

#[test]
fn every_spelling_of_a_command_means_the_same() {
    let mut playground = Playground::open("playground-single");
    playground.run("kafka-topics --bootstrap-server localhost:9092 --create --topic 'a.b'");
    let expected = playground.run("kafka-topics --describe --topic a.b --bootstrap-server localhost:9092");
    assert!(expected[0].starts_with("Topic: a.b"), "{expected:?}");
    for line in [
        "$ bin/kafka-topics.sh --describe --topic 'a.b'",
        "> ./kafka-topics.sh --describe \\\n    --topic \"a.b\"",
        ".\\bin\\windows\\kafka-topics.bat --describe ^\r\n --topic “a.b”",
        "$KAFKA_HOME/bin/kafka-topics.sh --describe \\ --topic ‘a.b’",
        "sudo sh kafka-topics.sh –describe\u{3000}—topic\u{a0}a.b",
        "kafka-run-class.sh org.apache.kafka.tools.TopicCommand --describe --topic a.b",
        "docker exec -it broker /opt/kafka/bin/kafka-topics.sh --describe --topic a.b",
        "docker compose exec broker kafka-topics --describe --topic a.b",
    ] {
        playground.run(&format!("{line} --bootstrap-server localhost:9092 # a comment"));
        assert_eq!(playground.lines(0, Stdout), expected, "{line}");
    }
}
