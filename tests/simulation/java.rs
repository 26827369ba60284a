//! The Java listing of a program. `tests/java` compiles and runs the complete programs.

use steplog::internals::script::{JavaListing, Program, StatementKind};
use steplog::native::experiment::all;

use crate::experiment_language::{TOPIC, client, experiment};

fn listing(clients: &str, name: &str) -> JavaListing {
    experiment("", &[TOPIC, clients].concat())
        .unwrap()
        .java(name)
        .unwrap()
}

fn highlighted(listing: &JavaListing) -> Vec<&str> {
    listing
        .line_of
        .iter()
        .map(|line| listing.lines[*line].trim())
        .collect()
}

#[test]
fn a_producer_lists_its_settings_and_calls() {
    let program = "repeat 4 every 20 ms:
  send(t, k, v{i})
    on ok: print \"{i}: {offset}\"
    on error: failures += 1
reach sent
await send(t, last)
close";
    let java = listing(&(client("P", "producer", program) + "config = { acks = 0 }\n"), "P");
    let expected = r#"props.put("acks", "0");
producer = new KafkaProducer<>(props);

for (int i = 0; i < 4; i++) {
    int n = i; // A callback needs a final variable.
    producer.send(new ProducerRecord<>("t", "k", "v" + i), (metadata, e) -> {
        if (e == null) System.out.println("" + n + ": " + metadata.offset());
        else increment("failures");
    });
    Thread.sleep(20);
}
producer.send(new ProducerRecord<>("t", "last")).get();
producer.close();"#;
    assert_eq!(java.lines.join("\n"), expected);
    assert_eq!(java.line_of, [3, 5, 6, 7, 11, 11, 12]);
}

#[test]
fn a_transactional_loop_lists_both_clients_and_highlights_the_calls() {
    let program = "use Out
subscribe(t)
repeat until handled.count >= 3 or rows(a) > 9:
  poll until 2 records
  try:
    begin_transaction
    for each record:
      handle
      db.delete(a, {key})
    send_offsets
    commit_transaction
  catch:
    crash
restart after 1 s";
    let out = "[[client]]\nname = \"Out\"\nkind = \"producer\"\nconfig = { \"transactional.id\" = \"x\" }\n";
    let java = listing(&(client("C", "consumer", program) + out), "C");
    let expected = r#"consumer = new KafkaConsumer<>(props);
outputProps.put("transactional.id", "x");
producer = new KafkaProducer<>(outputProps);

consumer.subscribe(List.of("t"));
while (count("handled") < 3 && db.rows("a").size() <= 9) {
    records = new ArrayList<>();
    do {
        consumer.poll(Duration.ofMillis(250)).forEach(records::add);
    } while (records.size() < 2);
    try {
        producer.beginTransaction();
        for (var record : records) {
            handle(record);
            db.delete("a", record.key());
        }
        producer.sendOffsetsToTransaction(nextOffsets(records),
                consumer.groupMetadata());
        producer.commitTransaction();
    } catch (Exception e) {
        crash(); // Stops here: no commit, no close().
    }
}
Thread.sleep(1000); // Then the application restarts.
consumer = new KafkaConsumer<>(props);
producer = new KafkaProducer<>(outputProps);"#;
    assert_eq!(java.lines.join("\n"), expected);
    assert_eq!(highlighted(&java)[3], "consumer.poll(Duration.ofMillis(250)).forEach(records::add);");
    assert_eq!(highlighted(&java)[11], "} catch (Exception e) {");
}

#[test]
fn programs_that_wait_for_each_other_name_each_other_in_their_headers() {
    let clients = [
        client("P", "producer", "await send(t, v)\nreach written"),
        client("C", "consumer", "wait until reached(written)\ndrain(t)"),
        client("last-one", "consumer", "wait for C\nwait until count(ok) == 1"),
    ]
    .concat();
    let [producer, consumer, last] = ["P", "C", "last-one"].map(|name| listing(&clients, name));
    assert_eq!(highlighted(&consumer)[0], "// Wait until P signals \"written\".");
    assert!(
        producer
            .complete
            .contains("// Run at the same time, in the same directory: CApp.java\n")
    );
    assert!(
        consumer
            .complete
            .contains("// Run at the same time, in the same directory: PApp.java\n")
    );
    assert_eq!(last.class_name, "LastOneApp");
    assert!(last.complete.contains("// Run first: CApp.java\n"));
    assert!(
        last.complete
            .contains("waitUntil(() -> askUser(\"count(ok) == 1\"));")
    );
}

#[test]
fn every_listing_is_part_of_its_complete_program_and_raw_clients_have_none() {
    let compact = |text: &str| text.replace(char::is_whitespace, "");
    for experiment in all().unwrap() {
        for client in &experiment.clients {
            let label = format!("{} of {}", client.name, experiment.name);
            let program = experiment.program_of(&client.name);
            let is_script = |program: &&Program| {
                !program
                    .steps
                    .iter()
                    .any(|it| matches!(it.what, StatementKind::Java(_)))
            };
            let is_raw = client.kind == steplog::internals::experiment::ClientKind::Raw;
            let program = if is_raw { None } else { program.filter(is_script) };
            let java = experiment.java(&client.name);
            assert_eq!(java.is_some(), program.is_some(), "{label}");
            let (Some(java), Some(program)) = (java, program) else { continue };
            assert_eq!(highlighted(&java).len(), program.lines.len(), "{label}");
            assert!(program.as_java(client).iter().any(|line| line.of.is_some()), "{label}");
            let complete = compact(&java.complete);
            let mut rest = complete.as_str();
            for line in &java.lines {
                rest = rest
                    .split_once(&compact(line))
                    .unwrap_or_else(|| panic!("{label}: {line}"))
                    .1;
            }
        }
    }
}

#[test]
fn the_contents_of_a_string_change_nothing_else() {
    let java = |text: &str| {
        let program = format!(
            "interceptor Audit:\n  on close: print '{text}'\nrepeat forever:\n  print '{text}'\n  send(t, v)\n    on error: print '{text}'"
        );
        listing(&client("P", "producer", &program), "P")
    };
    let plain = java("TEXT");
    for text in ["Pattern", "askUser", "producer.send(", "true", "try {", "}", "// {", "{id: 1}", "a\" Pattern {"] {
        let java = java(text);
        assert_eq!(java.complete, plain.complete.replace("\"TEXT\"", &format!("{text:?}")));
        assert_eq!(java.line_of, plain.line_of, "{text}");
    }
}

#[test]
fn a_loop_has_a_counter_only_if_a_statement_uses_it() {
    let has_counter = |statement: &str| {
        let java = listing(&client("P", "producer", &format!("repeat forever:\n  {statement}")), "P");
        highlighted(&java)[0].starts_with("for (int i")
    };
    assert!(!has_counter("send(t, v) # not {i}"));
    for statement in ["send(t, {i % 2}, v)", "send(t, v, header h={i})", "send(t, v, timestamp 5 + {i})", "print '{i}'"]
    {
        assert!(has_counter(statement), "{statement}");
    }
}

#[test]
fn only_a_constant_condition_is_boxed() {
    let program = "assign(t-0, 0)\np = position(t-0)\nif p.offset > 1:\n  print 'a'\nif -(-1) < 2:\n  print 'b'";
    let java = listing(&client("C", "consumer", program), "C");
    assert_eq!(highlighted(&java)[2], "if (p > 1) {");
    assert_eq!(highlighted(&java)[4], "if (Boolean.valueOf(-(-1) < 2)) {");
}
