//! `steplog run` with Java files.

use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use rustix::process::{Pid, Signal, kill_process};
use tempfile::TempDir;

use super::broker_process::{Broker, steplog};
use crate::support::binary;

const PRODUCER: &str = "tests/java/orders/OrderProducer.java";
const CONSUMER: &str = "tests/java/orders/OrderConsumer.java";
const SENT: &str = "sent orders-0@0\nsent orders-0@1\nsent orders-0@2\n";
const RECEIVED: &str = "received order 0\nreceived order 1\nreceived order 2\nclosed\n";

const IMPORTS: &str =
    "import java.util.*; import org.apache.kafka.clients.producer.*; import org.apache.kafka.common.serialization.*;";
const NEW_PRODUCER: &str = "new KafkaProducer<String, String>(Map.<String, Object>of(\"bootstrap.servers\", \"localhost:9092\", \
                            \"linger.ms\", \"500\"), new StringSerializer(), new StringSerializer())";

/// The exit code, standard output and standard error.
fn run_with_log(arguments: &[&str]) -> (i32, String, String) {
    let output = steplog(&[&["run"], arguments].concat());
    let text = |bytes| String::from_utf8(bytes).unwrap();
    (output.status.code().expect("no signal"), text(output.stdout), text(output.stderr))
}

/// The same without the clients' log.
fn run(arguments: &[&str]) -> (i32, String, String) {
    let (code, stdout, stderr) = run_with_log(arguments);
    (
        code,
        stdout,
        stderr
            .split_inclusive('\n')
            .filter(|line| !is_client_log(line))
            .collect(),
    )
}

fn is_client_log(line: &str) -> bool {
    ["INFO", "WARN"]
        .iter()
        .any(|level| line.contains(&format!("] {level} org.apache.kafka.clients.")))
}

fn ended(code: i32, stdout: &str, stderr: &str) -> (i32, String, String) {
    (code, stdout.to_owned(), stderr.to_owned())
}

/// A temporary directory for source files.
struct Files(TempDir);

impl Files {
    fn new() -> Files {
        Files(tempfile::tempdir().unwrap())
    }

    fn write(&self, name: &str, bytes: impl AsRef<[u8]>) -> String {
        let path = self.0.path().join(name);
        std::fs::write(&path, bytes).unwrap();
        path.display().to_string()
    }

    /// A class whose `main` has `body` on line 3.
    fn main(&self, class: &str, body: &str) -> String {
        let head = format!("public class {class} {{ public static void main(String[] args) throws Exception {{");
        self.write(&format!("{class}.java"), format!("{IMPORTS}\n{head}\n{body}\n}} }}\n"))
    }
}

fn java_files(path: PathBuf) -> Vec<PathBuf> {
    match path.read_dir() {
        Ok(entries) => entries.flat_map(|entry| java_files(entry.unwrap().path())).collect(),
        Err(_) => Vec::from_iter(
            path.extension()
                .is_some_and(|extension| extension == "java")
                .then_some(path),
        ),
    }
}

#[test]
fn every_test_program_prints_what_it_prints_on_the_jvm() {
    let programs = java_files(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/java/programs"));
    assert!(!programs.is_empty());
    let difference = |program: &PathBuf| {
        let recorded = std::fs::read_to_string(program.with_extension("out")).expect("a recorded output");
        let (_, stdout, stderr) = run(&[program.to_str().unwrap(), "tests/java/Checks.java"]);
        let line = recorded
            .lines()
            .zip(stdout.lines())
            .take_while(|(jvm, ours)| jvm == ours)
            .count();
        let jvm = recorded.lines().nth(line);
        let ours = stdout.lines().nth(line);
        let place = format!("{}:{}", program.with_extension("out").display(), line + 1);
        (stdout != recorded).then(|| format!("{place}\n JVM: {jvm:?}\nours: {ours:?}\n{stderr}"))
    };
    let differences: Vec<String> = programs.iter().filter_map(difference).collect();
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[test]
fn the_streams_and_the_exit_code_are_exactly_the_programs() {
    let files = Files::new();
    let body = r#"System.out.print("a\t绿茶\u001b"); System.err.print("b"); System.exit(7);"#;
    assert_eq!(run(&[&files.main("A", body)]), ended(7, "a\t绿茶\u{1b}", "b"));
    let (code, stdout, stderr) = run(&[&files.main("B", r#"throw new IllegalStateException("no");"#)]);
    assert_eq!((code, stdout.as_str()), (1, ""));
    assert_eq!(stderr, "Exception in thread \"main\" java.lang.IllegalStateException: no\n\tat B.main(B.java:3)\n");
}

#[test]
fn every_main_is_a_process_with_its_own_static_fields() {
    let files = Files::new();
    let shared = files.write("Shared.java", "class Shared { static int count; }");
    let late = files.main("Late", r#"Thread.sleep(1000); System.out.println("late " + ++Shared.count);"#);
    let early = files.main("Early", r#"System.out.println("early " + ++Shared.count); System.exit(4);"#);
    assert_eq!(run(&[&shared, &late, &early]), ended(4, "early 1\nlate 1\n", ""));
}

#[test]
fn an_endless_consumer_gets_ctrl_c_and_the_command_says_so() {
    let notice = "steplog: stopped OrderConsumer.java with Ctrl-C after 600 s of virtual time. Use --until to choose \
                  another time.\n";
    assert_eq!(run(&[PRODUCER, CONSUMER]), ended(0, &format!("{SENT}{RECEIVED}"), notice));
}

#[test]
fn a_new_group_waits_for_kafkas_initial_rebalance_delay() {
    let (code, stdout, stderr) = run(&[PRODUCER, CONSUMER, "--until", "2.9s", "--lang", "zh"]);
    assert_eq!((code, stdout), (0, format!("{SENT}closed\n")));
    assert!(stderr.contains("虚拟时间达到 2.9 s"), "{stderr}");
    assert_eq!(run(&[PRODUCER, CONSUMER, "--until", "5s"]).1, format!("{SENT}{RECEIVED}"));
}

#[test]
fn a_shutdown_hook_that_never_ends_is_killed() {
    let files = Files::new();
    let body = "Runnable wait = () -> new java.util.concurrent.CompletableFuture<String>().join(); \
                Runtime.getRuntime().addShutdownHook(new Thread(wait)); wait.run();";
    let (code, _, stderr) = run(&[&files.main("A", body), "--until", "1s"]);
    assert_eq!(code, 0);
    assert!(
        stderr.ends_with("killed A.java, because its shutdown hooks had not finished 60 s after Ctrl-C\n"),
        "{stderr}"
    );
}

#[test]
fn records_that_are_unsent_when_main_returns_are_lost() {
    let files = Files::new();
    let body = format!(
        r#"var producer = {NEW_PRODUCER}; producer.send(new ProducerRecord<>("orders", "first")).get();
           producer.send(new ProducerRecord<>("orders", "second"));"#
    );
    let (_, stdout, stderr) = run(&[&files.main("A", &body), CONSUMER, "--until", "10s"]);
    assert_eq!(stdout, "received first\nclosed\n");
    assert!(
        stderr.contains("1 record for `orders` unacknowledged: `second`\n") && stderr.contains("flush()"),
        "{stderr}"
    );
}

#[test]
fn the_clients_log_kafkas_lines() {
    let varying = regex_lite::Regex::new(r"[0-9a-f]{8}-[0-9a-f-]{27}|[\w.-]+:\d+ \(id|correlation id \d+").unwrap();
    let kafkas = varying.replace_all(include_str!("../java/on-kafka/ClientLog.out"), "…");
    let (code, _, log) = run_with_log(&["tests/java/on-kafka/ClientLog.java", "tests/java/Checks.java"]);
    let log = varying.replace_all(&log, "…");
    let absent_from = |log: &str, line: &str| log.lines().all(|other| other != line);
    assert_eq!((code, Vec::from_iter(log.lines().filter(|line| absent_from(&kafkas, line)))), (0, vec![]));
    let wanted = regex_lite::Regex::new(
        "expired. This|assigned partitions:? \\[|Successfully joined|etting offset|no committed|retrying|\\{logged=|not supported",
    );
    let wanted = wanted.unwrap();
    assert_eq!(
        kafkas
            .lines()
            .find(|line| wanted.is_match(line) && absent_from(&log, line)),
        None
    );
}

#[test]
fn the_log_level_applies_to_the_clients() {
    let files = Files::new();
    for (level, has_warning) in [("warn", true), ("error", false)] {
        let text = format!(
            r#"System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "{level}");
            var own = new KafkaConsumer<>(props); own.subscribe(List.of("t")); own.poll(Duration.ofSeconds(9));"#
        );
        let (code, _, log) = run_with_log(&[&files.write("A.java", text)]);
        assert_eq!((code, log.contains(" WARN "), log.contains(" INFO ")), (0, has_warning, false), "{log}");
    }
}

#[test]
fn ways_of_sending_rank_as_on_kafka() {
    let (_, stdout, stderr) = run(&["tests/java/on-kafka/SendTimes.java", "tests/java/Checks.java"]);
    assert_eq!(stdout, include_str!("../java/on-kafka/SendTimes.out"));
    assert!(stderr.contains("is modelled"), "{stderr}");
}

#[test]
fn a_note_says_that_an_unknown_port_was_replaced() {
    let files = Files::new();
    let notes_for = |servers: &str| {
        let text = format!(
            r#"props.put("bootstrap.servers", "{servers}");
            System.out.print(producer.send(new ProducerRecord<>("t", "v")).get());"#
        );
        let (code, stdout, stderr) = run(&[&files.write("A.java", text)]);
        assert_eq!((code, stdout.as_str()), (0, "t-0@0"), "{stderr}");
        stderr
    };

    assert!(notes_for("localhost:9092, localhost:9999").contains("names port 9999, which this cluster does not have"));
    assert!(!notes_for("kafka:9092").contains("bootstrap.servers"));
}

#[test]
fn a_login_is_ignored_except_on_an_existing_cluster() {
    let files = Files::new();
    let text = r#"props.put("security.protocol", "sasl_ssl");
        props.put("sasl.client.callback.handler.class", "com.example.Handler");
        System.out.print(producer.send(new ProducerRecord<>("t", "v")).get());"#;
    let program = files.write("A.java", text);
    let (code, stdout, stderr) = run(&[&program]);
    assert!((code, stdout.as_str()) == (0, "t-0@0") && stderr.contains("SASL settings were ignored"), "{stderr}");
    let broker = Broker::start(&["--memory"]);
    let program = files.write("B.java", text.replace("sasl.client", "other"));
    let (code, _, stderr) = run(&[&program, "--bootstrap", &broker.address]);
    assert!(code == 1 && stderr.contains("security.protocol=sasl_ssl") && !stderr.contains("ignored"), "{stderr}");
}

#[test]
fn options_set_the_brokers_and_topics() {
    let files = Files::new();
    let body = format!(
        r#"for (String topic : List.of("a", "b", "c", "automatic")) {{ var found = {NEW_PRODUCER}.partitionsFor(topic);
           System.out.println(found.size() + " " + found.get(0).replicas().length); }}"#
    );
    let options = ["--brokers", "3", "--topic", "a", "--topic", "b:4", "--topic", "c:2:3"];
    assert_eq!(run(&[&[files.main("A", &body).as_str()], &options[..]].concat()), ended(0, "1 1\n4 1\n2 3\n1 1\n", ""));
}

#[test]
fn equal_seeds_give_equal_output() {
    let files = Files::new();
    let body = format!(
        r#"var producer = {NEW_PRODUCER}; for (int i = 0; i < 3; i++) new Thread(() -> System.out.println(
           producer.partitionsFor("t").size() + " " + UUID.randomUUID() + " " + System.nanoTime())).start();"#
    );
    let program = files.main("A", &body);
    let [first, again, other] = ["5", "5", "6"].map(|seed| run(&[&program, "--seed", seed]));
    assert_eq!((first.0, first.1.lines().count()), (0, 3), "{}", first.2);
    assert_eq!(first, again);
    assert_ne!(first, other);
}

#[test]
fn a_limit_stops_the_run_and_is_named() {
    let files = Files::new();
    let clients = format!("while (true) {NEW_PRODUCER}.close();");
    for (body, why) in [
        (
            r#"String line = "x".repeat(100_000); while (true) System.out.println(line);"#,
            ": the program was stopped because it printed more than 64 MiB",
        ),
        (clients.as_str(), ":3: a run can create at most 500 Kafka clients"),
        (
            "new org.apache.kafka.clients.admin.DescribeConfigsOptions().includeSynonyms(true);",
            ":3: steplog's Java interpreter does not support DescribeConfigsOptions.includeSynonyms(true)",
        ),
        ("new java.math.BigDecimal(0.1);", ":3: steplog's Java interpreter does not support a BigDecimal of more"),
        ("while (true) {}", ":3: "),
    ] {
        let program = files.main("A", body);
        let (code, _, stderr) = run(&[&program]);
        assert!(code == 1 && stderr.starts_with(&format!("steplog: A.java{why}")), "{code}: {stderr}");
    }
}

#[test]
fn a_compile_error_is_shown_above_its_line_however_the_file_was_saved() {
    let files = Files::new();
    let text = "class A {\n  public static void main(String[] args) {\n    System.out.println(missing);\n  }\n}\n";
    let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    let utf16: Vec<u8> = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for bytes in [text.as_bytes(), windows.as_bytes(), &utf16] {
        let program = files.write("A.java", bytes);
        let (code, stdout, stderr) = run(&[PRODUCER, &program]);
        assert_eq!((code, stdout.as_str()), (2, ""));
        assert!(stderr.starts_with(&format!("steplog: {program}:3:24: ")), "{stderr}");
        assert!(
            stderr.ends_with("3 |     System.out.println(missing);\n  |                        ^^^^^^^\n"),
            "{stderr}"
        );
    }
}

#[test]
fn invalid_files_and_options_exit_with_2() {
    let files = Files::new();
    let no_main = files.write("A.java", "class A {}");
    let binary = files.write("B.java", b"\n// \xff");
    let large = files.write("C.java", " ".repeat(5 << 20));
    let cases: &[(&[&str], &str)] = &[
        (&[&no_main], "there is no `public static void main"),
        (&[&binary], "line 2 is not UTF-8 text"),
        (&[&large], "a Java file can have at most 4 MiB"),
        (&["Absent.java"], "cannot read Absent.java"),
        (&[PRODUCER, PRODUCER], "is given twice"),
        (&[PRODUCER, "hello"], "`hello` is not a .java file"),
        (&["hello", PRODUCER], "OrderProducer: the experiment has no client"),
        (&[PRODUCER, "--json"], "--json is for experiments"),
        (&[PRODUCER, "--full", "--lang", "zh"], "--full 只适用于实验"),
        (&[PRODUCER, "--knob", "acks=1"], "--knob is for experiments"),
        (&[PRODUCER, "--time-limit", "1s"], "Use --until"),
        (&[PRODUCER, "--brokers", "0"], "--brokers: expected a number from 1 to 50"),
        (&[PRODUCER, "--topic", "a:0"], "expected NAME[:PARTITIONS[:REPLICAS]]"),
        (&[PRODUCER, "--topic", "a:1:2"], "use --brokers 2"),
        (&[PRODUCER, "--topic", "a", "--topic", "a:2"], "there is already a topic `a`"),
        (&[PRODUCER, "--topic", "a:10001"], "the limit is 10000"),
        (&["hello", "--brokers", "3"], "--brokers is for Java files"),
        (&["hello", "--topic", "a"], "--topic is for Java files"),
    ];
    for (arguments, why) in cases {
        let (code, stdout, stderr) = run(arguments);
        assert!(code == 2 && stdout.is_empty() && stderr.contains(why), "{arguments:?}: {code}: {stderr}");
    }
}

#[test]
fn programs_run_on_real_brokers() {
    let files = Files::new();
    assert_eq!(run(&[PRODUCER, "--real", "--brokers", "2", "--topic", "orders:1:2"]), ended(0, SENT, ""));
    let endless = files.main("A", "Thread.sleep(Long.MAX_VALUE);");
    let notice = "steplog: stopped A.java with Ctrl-C after 0.1 s\n";
    assert_eq!(run(&[&endless, "--real", "--until", "100ms"]), ended(0, "", notice));
}

/// A broker whose owner has ten records in `orders`, and offset 3 in the groups `my-group` and `billing`.
struct SharedCluster(Broker);

impl SharedCluster {
    fn start(files: &Files) -> SharedCluster {
        let cluster = SharedCluster(Broker::start(&["--memory", "--set", "group.initial.rebalance.delay.ms=0"]));
        let text = r#"for (int i = 0; i < 10; i++) producer.send(new ProducerRecord<>("orders", "theirs")).get();
            for (String id : List.of("my-group", "billing"))
                admin.alterConsumerGroupOffsets(id, Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(3))).all().get();"#;
        assert_eq!(cluster.run(&[&files.write("Owner.java", text)]).0, 0);
        cluster
    }

    fn run(&self, paths: &[&str]) -> (i32, String, String) {
        run(&[paths, &["--bootstrap", &self.0.address]].concat())
    }

    fn tool(&self, name: &str, options: &[&str]) -> String {
        let output = steplog(&[&[name, "--bootstrap-server", &self.0.address], options].concat());
        String::from_utf8(output.stdout).unwrap()
    }

    /// The end of `orders`, and the offsets of the owner's groups.
    fn owners_data(&self) -> String {
        let groups = self.tool("consumer-groups", &["--describe", "--group", "my-group", "--group", "billing"]);
        self.tool("get-offsets", &["--topic", "orders"]) + &groups
    }
}

#[test]
fn an_experiment_with_java_runs_for_real_and_leaves_existing_topics_and_groups_alone() {
    let files = Files::new();
    let text = r#"topic = [{ name = "orders" }]
        fact = [{ is = "count(ok) == 2" }]
        [[client]]
        name = "p"
        kind = "producer"
        java = '''
        try (var plain = new KafkaProducer<String, String>(props)) { plain.send(new ProducerRecord<>("orders", "ours")); }
        props.put("group.id", "billing");
        props.put("enable.auto.commit", "false");
        var reader = new KafkaConsumer<String, String>(props);
        reader.subscribe(Pattern.compile("^ord.*$"));
        ConsumerRecords<String, String> records;
        do records = reader.poll(Duration.ofMillis(100)); while (records.isEmpty());
        for (var record : records) System.out.println(record.topic() + " " + record.value());

        props.put("transactional.id", "payments");
        try (var writer = new KafkaProducer<String, String>(props); var admin = Admin.create(props)) {
            writer.initTransactions();
            writer.beginTransaction();
            writer.send(new ProducerRecord<>("undeclared", "ours"));
            writer.sendOffsetsToTransaction(records.nextOffsets(), reader.groupMetadata());
            writer.commitTransaction();
            var committed = reader.committed(reader.assignment());
            System.out.println(reader.groupMetadata().groupId() + " " + committed.get(new TopicPartition("orders", 0)).offset());
            reader.close();
            admin.deleteConsumerGroups(List.of("billing")).all().get();
        }'''"#;
    let file = files.write("mine.toml", text);
    assert_eq!(run(&[&file, "--real"]).0, 0);

    let cluster = SharedCluster::start(&files);
    let before = cluster.owners_data();
    assert!(before.contains("orders:0:10") && before.contains("billing"), "{before}");
    let (code, stdout, stderr) = cluster.run(&[&file]);
    assert!(code == 0 && stdout.contains("orders ours") && stdout.contains("billing 1"), "{stdout}{stderr}");
    assert_eq!(cluster.owners_data(), before);
    assert!(
        !cluster
            .tool("transactions", &["list"])
            .split_whitespace()
            .any(|word| word == "payments")
    );
    assert_eq!(cluster.tool("topics", &["--list", "--exclude-internal"]), "orders\n");
}

#[test]
fn on_an_existing_cluster_no_made_up_id_or_value_reaches_its_data() {
    let files = Files::new();
    let cluster = SharedCluster::start(&files);
    let before = cluster.owners_data();

    let made_up = [
        ("groupId", "admin.deleteConsumerGroups(List.of(groupId)).all().get();"),
        ("Names", "admin.deleteConsumerGroups(List.of(Names.GROUP)).all().get();"),
        ("transactionalId", r#"props.put("transactional.id", transactionalId); producer.initTransactions();"#),
        ("value", r#"producer.send(new ProducerRecord<>("orders", value));"#),
        ("partition", r#"consumer.assign(List.of(new TopicPartition("orders", partition)));"#),
    ];
    for (name, text) in made_up {
        let (code, _, stderr) = cluster.run(&[&files.write("Fragment.java", text)]);
        assert!(code == 2 && stderr.contains(&format!("does not declare `{name}`")), "{code}: {stderr}");
    }

    let text = r#"consumer.subscribe(List.of("orders"));
        ConsumerRecords<String, String> records;
        do records = consumer.poll(Duration.ofMillis(100)); while (records.isEmpty());
        System.out.println(records.iterator().next().offset());
        producer.beginTransaction();
        producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
        producer.commitTransaction();"#;
    assert_eq!(cluster.run(&[&files.write("Fragment.java", text)]), ended(0, "0\n", ""));
    assert_eq!(cluster.owners_data(), before);
    let transactions = cluster.tool("transactions", &["list"]);
    assert!(transactions.contains("steplog-") && transactions.contains(".my-transactional-id"), "{transactions}");
}

#[test]
fn on_an_existing_cluster_supplied_code_uses_only_the_topics_of_its_run() {
    let files = Files::new();
    let broker = Broker::start(&["--memory", "--set", "group.initial.rebalance.delay.ms=0"]);
    let on_cluster = |paths: &[&str]| run(&[paths, &["--bootstrap", &broker.address]].concat());
    let sender =
        |topic: &str| files.write("Send.java", format!(r#"producer.send(new ProducerRecord<>({topic}, "v"));"#));
    assert_eq!(on_cluster(&[&sender(r#""shop-orders""#)]).0, 0);
    let text =
        "while (consumer.poll(Duration.ofMillis(100)).isEmpty()) {} System.out.println(consumer.subscription());";
    let reader = files.write("Depot.java", text);
    assert_eq!(on_cluster(&[&sender(r#""shop.orders""#), &reader]), ended(0, "[shop.orders]\n", ""));

    let lab = r#"topic = [{ name = "parcels" }]
        client = [{ name = "Van", kind = "producer", program = "await send(parcels, box)" }, { name = "Depot", kind = "consumer" }]"#;
    let (code, stdout, stderr) = on_cluster(&[&files.write("lab.toml", lab), &reader]);
    assert!(code == 0 && stdout.contains("[parcels]"), "{stdout}{stderr}");

    for (file, advice) in [(reader, "consumer.subscribe("), (sender("topic"), "does not declare `topic`")] {
        let (code, _, stderr) = on_cluster(&[&file]);
        assert!(code == 2 && stderr.contains(advice), "{code}: {stderr}");
    }
}

#[test]
fn an_experiment_with_an_endless_program_is_told_of_stop_at() {
    let files = Files::new();
    let text = "client = [{ name = 'a', kind = 'admin', java = 'Thread.sleep(Long.MAX_VALUE);' }]";
    let (code, _, stderr) = run(&[&files.write("mine.toml", text)]);
    assert!(code == 1 && stderr.contains("give it a `stop_at`"), "{code}: {stderr}");
}

#[test]
fn on_an_existing_cluster_topics_keep_their_names_and_ctrl_c_runs_the_hooks() {
    let broker = Broker::start(&["--memory", "--set", "group.initial.rebalance.delay.ms=0"]);
    assert_eq!(run(&[PRODUCER, "--bootstrap", &broker.address]), ended(0, SENT, ""));
    let mut command = Command::new(binary());
    command.args(["run", CONSUMER, "--bootstrap", &broker.address, "--until", "2min"]);
    let mut consumer = command.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
    let mut stdout = String::new();
    for line in BufReader::new(consumer.stdout.take().unwrap()).lines() {
        stdout += &(line.unwrap() + "\n");
        if stdout.ends_with("order 2\n") {
            kill_process(Pid::from_child(&consumer), Signal::INT).unwrap();
        }
    }
    assert_eq!((consumer.wait().unwrap().code(), stdout.as_str()), (Some(130), RECEIVED));
}

#[test]
fn fragments_run_with_the_customary_variables() {
    let fragments = ["Send", "Transaction", "Consumer"].map(|name| format!("tests/java/fragments/{name}.java"));
    let (code, stdout, stderr) = run(&[&fragments[0], &fragments[1], &fragments[2], "--until", "20s"]);
    let mut values: Vec<&str> = stdout
        .lines()
        .filter_map(|line| Some(line.split_once(' ')?.1))
        .collect();
    values.sort_unstable();
    assert_eq!((code, values), (0, vec!["Order[id=7]", "order a", "order b"]), "{stderr}");
}

/// With `acks=0`, Kafka reports the offset -1.
#[test]
fn the_supplied_producer_has_the_props_that_precede_its_first_use() {
    let acks = r#"props.put("acks", "0");"#;
    let send = r#"producer.send(new ProducerRecord<>("t", "v")).get()"#;
    for (before, offset) in [
        (format!("// A producer\n{acks}"), "-1\n"),
        (format!("var props = new HashMap<String, Object>(); {acks}"), "-1\n"),
        (format!("producer.flush(); {acks}"), "0\n"),
        (format!("{{ var props = new Properties(); {acks} }}"), "0\n"),
        (format!("{acks} new KafkaProducer<>(props).close();"), "0\n"),
    ] {
        let files = Files::new();
        let fragment = files.write("A.java", format!("{before}\nSystem.out.println({send}.offset());"));
        let (code, stdout, stderr) = run(&[&fragment]);
        assert_eq!((code, &*stdout), (0, offset), "{before}");
        assert_eq!(stderr.contains("lacks that setting"), before.contains("flush"), "{before}: {stderr}");
    }
}

#[test]
fn ctrl_c_ends_a_loop_on_the_supplied_running() {
    for running in ["running", "running.get()"] {
        let files = Files::new();
        let text = format!(r#"while ({running}) consumer.poll(Duration.ofSeconds(1)); System.out.print("end");"#);
        assert_eq!(run(&[&files.write("A.java", &text), "--until", "10s"]).1, "end");
    }
}

/// javac chooses the overload for `String`.
#[test]
fn an_overload_that_depends_on_an_outer_type_argument_is_refused() {
    let files = Files::new();
    let text = r#"class Box<T> { class Node { T value; } Node first = new Node(); }
        void show(Object value) {} void show(String value) {}
        show(new Box<String>().first.value);"#;
    let (code, _, stderr) = run(&[&files.write("A.java", text)]);
    assert!(code == 2 && stderr.contains("A.java:3:") && stderr.contains("cast an argument"), "{code}: {stderr}");
}

#[test]
fn an_error_in_a_fragment_has_its_place_in_the_fragment() {
    let files = Files::new();
    let (code, _, stderr) = run(&[&files.write("a.java", "int one() { return 1; }\n\n  int sum = one() + missing;\n")]);
    assert!(code == 2 && stderr.contains("a.java:3:21: cannot find the variable `missing`"), "{stderr}");
    let (code, _, stderr) = run(&[&files.write("b.java", "int zero() { return 0; }\nint ratio = 1 / zero();\n")]);
    assert!(code == 1 && stderr.contains("(b.java:2)"), "{stderr}");
}

#[test]
fn a_fragment_gets_the_arguments_and_the_declarations_of_earlier_files() {
    let files = Files::new();
    let [first, second] = [("A.java", "int cups = 2;"), ("B.java", "System.out.print(cups + args[1]);")]
        .map(|(name, text)| files.write(name, text));
    let note = format!("steplog: {second} does not declare `cups`, so it gets: static int cups = 2;\n");
    assert_eq!(run(&[&first, &second, "--arg", "a", "--arg=-b"]), ended(0, "2-b", &note));
}

#[test]
fn a_test_that_does_not_finish_fails_the_command() {
    let files = Files::new();
    let test = files.write("A.java", "@Test void waits() throws Exception { Thread.sleep(60_000); }");
    assert_eq!(run(&[&test, "--until", "5s"]).0, 130);
}
