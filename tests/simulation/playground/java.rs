//! Java programs that the reader runs, steps and stops.

use serde_json::{Value as Json, json};
use steplog::internals::experiment::ClientCommand::{Close, Crash, Restart};
use steplog::internals::experiment::JavaSource;
use steplog::internals::script::Value;
use steplog::internals::session::{JavaProcess, JavaState};
use steplog::internals::view::{JavaCheck, JavaCompletions, ProcessStatus};

use steplog::internals::view::{ShownTraffic, WhyQuery};

use super::*;

const SINGLE: &str = "playground-single";

const PRODUCER: &str = r#"for (int i = 0; i < 3; i++) {
    var sent = producer.send(new ProducerRecord<>("t", "same")).get();
    System.out.println(sent);
}"#;

fn source(text: &str) -> JavaSource {
    serde_json::from_value(json!({ "name": "Listing.java", "text": text })).unwrap()
}

fn java(name: &str, text: &str) -> Control {
    Control::RunJava { name: name.into(), files: vec![source(text)] }
}

/// `settings` are statements that change `props`.
fn consumer(name: &str, settings: &str) -> Control {
    let text = r#"try (var consumer = new KafkaConsumer<String, String>(props)) {
        Thread main = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            consumer.wakeup();
            try { main.join(); } catch (InterruptedException e) {}
        }));
        consumer.subscribe(List.of("t"));
        while (true) for (var record : consumer.poll(Duration.ofMillis(100))) handle(record);
    } catch (WakeupException e) {}"#;
    java(name, &format!("{settings}\n{text}"))
}

impl Playground {
    pub(super) fn process(&self, name: &str) -> JavaProcess {
        self.0.java_process(name, true).unwrap().unwrap()
    }

    pub(super) fn printed(&self, name: &str) -> Vec<String> {
        self.process(name).output.into_iter().map(|line| line.text).collect()
    }

    fn idle(&self, name: &str) -> String {
        self.process(name).idle.iter().map(ToString::to_string).collect()
    }

    /// Moves to a stop, and returns the thread that has made it.
    fn step_to(&mut self, query: Json) -> Option<Json> {
        let stop = self
            .0
            .find_stop(&serde_json::from_value(query.clone()).unwrap())
            .unwrap()?;
        self.0.seek_event(stop.event).unwrap();
        let process = serde_json::to_value(self.process(query["program"].as_str().unwrap())).unwrap();
        process["threads"]
            .as_array()
            .unwrap()
            .iter()
            .find(|thread| thread["isCurrent"] == true)
            .cloned()
    }
}

#[test]
fn a_producer_and_a_consumer_run_together_and_equal_values_stay_different_records() {
    let mut playground = Playground::open(SINGLE);
    playground.act(consumer("c", "")).act(java("p", PRODUCER)).wait(7_000);
    assert_eq!(playground.printed("p"), ["t-0@0", "t-0@1", "t-0@2"]);
    assert_eq!(playground.printed("c"), ["t-0@0 same", "t-0@1 same", "t-0@2 same"]);
    assert_eq!(playground.process("p").state, JavaState::Exited { code: 0 });
    let Scene { clients, totals, .. } = playground.scene();
    let cards: Vec<_> = clients
        .iter()
        .map(|client| (client.name.as_str(), client.status))
        .collect();
    assert_eq!(cards, [("c", ProcessStatus::Running), ("p", ProcessStatus::Closed)]);
    assert_eq!((totals.acknowledged, totals.received, totals.duplicates, totals.lost), (3, 3, 0, 0));
    playground.act(client("c", Close)).wait(2_000);
    assert_eq!(playground.process("c").state, JavaState::Exited { code: 130 });
    assert!(playground.scene().groups[0].members.is_empty());
    playground.assert_link_replays(SINGLE);
}

#[test]
fn running_a_program_again_replaces_it_and_keeps_its_card() {
    let sender = |acks: &str| {
        let send =
            r#"try (var p = new KafkaProducer<String, String>(props)) { p.send(new ProducerRecord<>("t", "v")); }"#;
        java("p", &format!(r#"props.put("acks", "{acks}"); {send} System.out.println(UUID.randomUUID());"#))
    };
    let mut playground = Playground::open(SINGLE);
    let first = playground.act(sender("1")).wait(1_000).printed("p");
    assert_eq!(playground.client("p").acks.as_deref(), Some("1"));
    let second = playground.act(sender("0")).wait(1_000).printed("p");
    let third = playground.act(client("p", Restart)).wait(1_000).printed("p");
    assert!(first != second && second != third && third.len() == 1, "{first:?} {second:?} {third:?}");
    assert_eq!((playground.scene().clients.len(), playground.client("p").acks.as_deref()), (1, Some("0")));
    assert_eq!(playground.values("t").len(), 3);
    playground.assert_link_replays(SINGLE);
    playground.0.seek(1_000_000 - 1).unwrap();
    assert_eq!((playground.printed("p"), playground.client("p").acks), (first, Some("1".into())));
}

#[test]
fn a_crash_loses_unsent_records_and_runs_no_hook() {
    let text = r#"props.put("linger.ms", "60000");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> System.out.println("hook")));
        var own = new KafkaProducer<String, String>(props);
        own.send(new ProducerRecord<>("t", "v"));
        Thread.sleep(100_000);"#;
    let mut playground = Playground::open(SINGLE);
    playground
        .act(java("p", text))
        .wait(1_000)
        .act(client("p", Crash))
        .wait(70_000);
    assert_eq!((playground.process("p").state, playground.printed("p").len()), (JavaState::Killed, 0));
    assert_eq!((playground.client("p").status, playground.values("t").len()), (ProcessStatus::Crashed, 0));
    assert_eq!(playground.menu("p").commands, [Restart]);
}

#[test]
fn stepping_visits_each_line_in_both_directions_with_its_variables() {
    let mut playground = Playground::open(SINGLE);
    playground.act(java("p", PRODUCER)).wait(2_000);
    playground.0.seek(0).unwrap();
    let line = |thread: &Json| thread["line"]["line"].as_u64().unwrap();
    let mut step = |is_backward: bool| playground.step_to(json!({ "program": "p", "isBackward": is_backward }));
    let forward: Vec<u64> = std::iter::from_fn(|| step(false))
        .map(|thread| line(&thread))
        .collect();
    assert_eq!(forward, [1, 2, 3, 1, 2, 3, 1, 2, 3, 1]);
    let backward: Vec<u64> = std::iter::from_fn(|| step(true))
        .map(|thread| line(&thread))
        .collect();
    assert!(backward.iter().rev().eq(&forward), "{backward:?}");

    let breakpoint = json!({ "program": "p", "isBackward": false, "breakpoints": [{ "source": 0, "line": 3 }] });
    let thread = [(); 2].map(|()| playground.step_to(breakpoint.clone()).unwrap())[1].clone();
    let variables = thread["variables"].as_array().unwrap();
    assert_eq!(variables[..2], [json!({ "name": "sent", "value": "t-0@1" }), json!({ "name": "i", "value": "1" })]);
    assert_eq!((playground.printed("p"), playground.values("t").len()), (vec!["t-0@0".to_owned()], 2));
}

#[test]
fn a_blocked_call_is_named_and_a_record_leads_to_its_line() {
    let mut playground = Playground::open(SINGLE);
    playground.act(java("p", PRODUCER)).wait(2_000);
    let steps = serde_json::to_value(
        playground
            .0
            .why(&WhyQuery { record: Some(1), ..Default::default() })
            .unwrap()
            .steps,
    )
    .unwrap();
    let send = steps
        .as_array()
        .unwrap()
        .iter()
        .find(|step| step.get("javaLine").is_some())
        .unwrap();
    assert_eq!(send["javaLine"], json!(["p", 2]));
    playground.0.seek(send["us"].as_i64().unwrap() + 2_000).unwrap();
    let wait = &serde_json::to_value(playground.process("p")).unwrap()["threads"][0]["wait"];
    assert_eq!(*wait, json!({ "class": "FutureRecordMetadata", "method": "get" }));
}

#[test]
fn a_consumer_with_nothing_to_read_says_why() {
    let mut playground = Playground::open(SINGLE);
    let mut expect = |control: Control, name: &str, words: &str| {
        let idle = playground.act(control).wait(8_000).idle(name);
        assert!(idle.contains(words) && idle.is_empty() == words.is_empty(), "{name}: {idle}");
    };
    expect(consumer("first", ""), "first", "no records in `t`");
    expect(java("p", PRODUCER), "first", "");
    // The range assignor gives the partition to the member whose id sorts first.
    expect(consumer("second", r#"props.put("client.id", "z");"#), "second", "given it no partition");
    expect(client("first", Close), "second", "`my-group` has already committed");
    let latest = r#"props.put("group.id", "late"); props.remove("auto.offset.reset");"#;
    expect(consumer("late", latest), "late", "`auto.offset.reset` is `latest`");
    expect(client("second", Crash), "second", "");
    expect(client("second", Restart), "second", "until its session times out");
    let open =
        r#"producer.beginTransaction(); producer.send(new ProducerRecord<>("t", "open")); Thread.sleep(50_000);"#;
    expect(java("open", open), "late", "");
    let committed = r#"props.put("group.id", "late"); props.put("isolation.level", "read_committed");"#;
    expect(client("late", Close), "late", "");
    let rewound = format!(r#"{committed} props.put("group.id", "tx"); props.put("auto.offset.reset", "latest");"#);
    expect(consumer("tx", &rewound), "tx", "A transaction is still open");
}

#[test]
fn a_restarted_listing_waits_for_its_old_member_and_not_for_a_pattern() {
    let mut playground = Playground::open(SINGLE);
    playground.act(java("p", PRODUCER)).wait(2_000);
    playground
        .act(java("c", "while (true) consumer.poll(Duration.ofSeconds(1));"))
        .wait(6_000);
    playground.act(client("c", Crash)).wait(100).act(client("c", Restart));

    for _ in 0..100 {
        let idle = playground.wait(1).idle("c");
        assert!(idle.is_empty() || idle.contains("the group `my-group`"), "{idle}");
    }
    assert!(
        playground
            .wait(2_000)
            .idle("c")
            .contains("until its session times out")
    );

    let marks = serde_json::to_string(
        &playground
            .0
            .sequence(None, 0..=i64::MAX, ShownTraffic::All)
            .unwrap()
            .marks,
    )
    .unwrap();
    assert!(marks.contains("subscribe()") && !marks.contains(".*"));
}

#[test]
fn a_listing_that_has_ended_keeps_the_reason_of_a_consumer_that_has_polled() {
    let mut playground = Playground::open(SINGLE);
    playground.act(java("p", PRODUCER)).wait(2_000);
    let mut idle_after = |text: &str| playground.act(java("c", text)).wait(9_000).idle("c");

    assert_eq!(idle_after(r#"consumer.subscribe(List.of("t"));"#), "");
    let latest = r#"props.remove("auto.offset.reset"); consumer.poll(Duration.ofSeconds(5));"#;
    assert!(idle_after(latest).contains("`auto.offset.reset` is `latest`"));
}

#[test]
fn a_send_that_makes_no_progress_says_why() {
    let send = r#"producer.send(new ProducerRecord<>("t", "v"))"#;
    let after_crash = format!("{send}.get(); Thread.sleep(3_000);");
    let programs = [
        (r#"producer.send(new ProducerRecord<>("t", 4, "k", "v"));"#.to_owned(), "no partition 4: its last is 0"),
        (format!(r#"props.put("linger.ms", "20000"); {send}.get();"#), "20000 ms (`linger.ms`)"),
        (
            r#"producer.send(new ProducerRecord<>("t", "v"), (m, e) -> producer.partitionsFor("u")).get();"#.into(),
            "callback",
        ),
        (format!("Thread.sleep(3_000); {send};"), "the metadata of `t`: broker 1 is paused"),
        (format!("{after_crash} {send}.get();"), "`t-0` are not acknowledged: the leader, broker 1, is paused"),
        (
            format!(r#"props.put("buffer.memory", "16384"); {after_crash} while (true) {send};"#),
            "`buffer.memory` is full",
        ),
    ];
    let mut playground = Playground::open(SINGLE);
    for (index, (text, _)) in programs.iter().enumerate() {
        playground.act(java(&format!("p{index}"), text));
    }
    assert_eq!(playground.wait(2_000).idle("p4"), "");
    playground.act(node(1, NodeCommand::Pause)).wait(4_000);
    for (index, (_, words)) in programs.iter().enumerate() {
        let why = playground.idle(&format!("p{index}"));
        assert!(why.contains(words), "{words}: {why}");
    }
}

#[test]
fn a_program_that_printed_nothing_says_what_it_did() {
    let mut playground = Playground::open(SINGLE);
    let mut summary = |text: &str| {
        let process = serde_json::to_value(playground.act(java("p", text)).wait(9_000).process("p")).unwrap();
        process["summary"]
            .as_array()
            .unwrap()
            .iter()
            .map(|line| line["en"].clone())
            .collect::<Vec<_>>()
    };
    let create =
        r#"try (var own = Admin.create(props)) { own.createTopics(List.of(new NewTopic("t", 1, (short) 1))); }"#;
    assert_eq!(summary(create), ["`createTopics` succeeded: `t`"]);
    assert_eq!(summary(create), ["`createTopics` failed: `TopicExistsException: Topic 't' already exists.`"]);
    let send = r#"for (int i = 0; i < 5; i++) producer.send(new ProducerRecord<>("t", "v" + i));"#;
    assert_eq!(summary(send), ["Sent 5 records to `t`: `v0`, `v1`, `v2`, …"]);
    assert_eq!(
        summary("consumer.poll(Duration.ofSeconds(8));"),
        [
            "Received 5 records from `t`: `v0`, `v1`, `v2`, …",
            "The committed offsets of the group `my-group` are `t-0@5`"
        ]
    );
    let equal = r#"for (int i = 0; i < 2; i++) producer.send(new ProducerRecord<>("t", "v"));"#;
    assert_eq!(summary(equal), ["Sent 2 records to `t`: `v`, `v`"]);
    assert!(summary(PRODUCER).is_empty());

    let share = r#"props.remove("auto.offset.reset");
        props.put("group.id", "workers");
        try (var share = new KafkaShareConsumer<String, String>(props)) {
            share.subscribe(List.of("t"));
            share.poll(Duration.ofSeconds(8));
        }"#;
    let lines = summary(share);
    assert!(!lines.is_empty() && !format!("{lines:?}").contains("commit"), "{lines:?}");
}

#[test]
fn two_programs_with_the_same_client_id_show_their_own_partitions() {
    let mut playground = Playground::open(SINGLE);
    playground
        .act(create_topic("t", 2, 1))
        .wait(1_000)
        .act(consumer("a", ""))
        .act(consumer("b", ""))
        .wait(15_000);
    let mut partitions = ["a", "b"].map(|name| {
        playground
            .client(name)
            .assignment
            .iter()
            .map(|of| of.partition)
            .collect::<Vec<_>>()
    });
    partitions.sort();
    assert_eq!(partitions, [[0], [1]]);
}

#[test]
fn a_share_consumer_is_told_that_its_group_starts_after_the_existing_records() {
    let text = r#"props.remove("auto.offset.reset");
        var share = new KafkaShareConsumer<String, String>(props);
        share.subscribe(List.of("t"));
        while (true) share.poll(Duration.ofMillis(100)).forEach(record -> handle(record));"#;
    let mut playground = Playground::open(SINGLE);
    let idle = playground
        .act(java("p", PRODUCER))
        .wait(2_000)
        .act(java("s", text))
        .wait(15_000)
        .idle("s");
    assert!(idle.contains("share.auto.offset.reset"), "{idle}");
    playground.act(client("p", Restart)).wait(2_000);
    assert_eq!((playground.printed("s").len(), playground.idle("s").as_str()), (3, ""));
}

#[test]
fn a_limit_stops_only_its_program() {
    let mut playground = Playground::open(SINGLE);
    playground.act(java("greedy", "var all = new ArrayList<byte[]>();\nwhile (true) all.add(new byte[1 << 20]);"));
    playground.act(java("p", PRODUCER)).wait(5_000);
    let JavaState::Stopped { why, at } = playground.process("greedy").state else { panic!("it is not stopped") };
    assert!(why.to_string().contains("64 MiB") && at.is_some_and(|at| at.line == 2), "{why} {at:?}");
    assert_eq!((playground.printed("p").len(), playground.errors().len()), (3, 0));
}

#[test]
fn what_cannot_run_is_refused() {
    let mut playground = Playground::open(SINGLE);
    playground
        .act(add_producer("plain", &[]))
        .act(java("p", "producer.flush(); Thread.sleep(9_000);"))
        .wait(1_000);
    let configure =
        Control::Configure { target: Target::Client { name: "p".into() }, key: "acks".into(), value: "2".into() };
    for (control, words) in [
        (java("q", "int a = 1;\nconsumer.poll(100);"), "Listing.java:2: "),
        (java("q", "class OnlyAClass {}"), "nothing to run"),
        (java("q", &format!("// {}", "x".repeat(100_000))), "at most 100000 bytes"),
        (Control::RunJava { name: "q".into(), files: Vec::new() }, "1 to 50 files"),
        (java("plain", "int a = 1;"), "plain"),
        (send("p", "t", "v"), "belongs to a Java program"),
        (configure, "Invalid value 2 for configuration acks"),
    ] {
        let refusal = playground.refusal(control);
        assert!(refusal.contains(words), "{refusal}");
    }
}

#[test]
fn an_exported_file_has_each_start_as_a_client() {
    let mut playground = Playground::open(SINGLE);
    playground
        .act(consumer("c", ""))
        .wait(1_000)
        .act(java("p", PRODUCER))
        .wait(1_000);
    playground
        .act(client("p", Restart))
        .wait(6_000)
        .act(client("c", Close))
        .wait(1_000);
    let (facts, exported) = export::run(&playground.0.export_toml().unwrap());
    assert_eq!(facts["acknowledged"], Some(Value::Int(6)));
    assert_eq!((exported.printed("c"), exported.printed("p2")), (playground.printed("c"), playground.printed("p")));
}

#[test]
fn an_editor_gets_corrections_completions_and_only_the_blocks_that_are_needed() {
    let blocks = [
        "Orders.next();\nconsumer.poll(100);",
        "@KafkaListener void on() {}",
        "class Orders { static void next() {} }",
    ];
    let mut sources = blocks.map(source).to_vec();
    let check = serde_json::to_value(JavaCheck::of(sources.clone())).unwrap();
    assert_eq!(check["sources"][1]["text"], blocks[2]);
    sources[0] = source(check["errors"][0]["correction"]["text"].as_str().unwrap());
    assert_eq!(sources[0].text, "Orders.next();\nconsumer.poll(Duration.ofMillis(100));");
    assert_eq!(serde_json::to_value(JavaCheck::of(sources)).unwrap()["canRun"], true);

    let completions = serde_json::to_value(JavaCompletions::at(vec![source("producer.")], 9)).unwrap();
    assert!(
        completions
            .as_array()
            .unwrap()
            .iter()
            .any(|completion| completion["label"] == "beginTransaction")
    );
}

#[test]
fn a_program_that_only_computes_says_so_before_its_limit() {
    let mut playground = Playground::open(SINGLE);
    playground.act(java("Busy", "while (true) {}"));
    while playground.idle("Busy").is_empty() {
        assert_eq!(playground.wait(20).process("Busy").state, JavaState::Running);
    }
    assert!(playground.idle("Busy").contains("computing without waiting"));
}

#[test]
fn a_link_and_an_exported_file_keep_the_supplied_names_and_the_arguments() {
    let text = r#"System.out.println(kafkaProducer.send(new ProducerRecord<>(topic, "v")).get() + args[1]);"#;
    let own = serde_json::from_value(json!({ "name": "Listing.java", "text": text, "arguments": ["", "/~"] })).unwrap();
    let files =
        serde_json::from_value(serde_json::to_value(JavaCheck::of(vec![own])).unwrap()["sources"].take()).unwrap();
    let mut playground = Playground::open(SINGLE);
    assert_eq!(
        playground
            .act(Control::RunJava { name: "p".into(), files })
            .wait(2_000)
            .printed("p"),
        ["my-topic-0@0/~"]
    );
    playground.assert_link_replays(SINGLE);
    assert_eq!(export::run(&playground.0.export_toml().unwrap()).1.printed("p"), playground.printed("p"));
}
