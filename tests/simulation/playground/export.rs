//! Experiment files written from an experiment and from a journal.

use steplog::experiment::{Experiment, RunMode, Text};
use steplog::internals::experiment::ClientCommand::{Crash, Restart};
use steplog::internals::experiment::NodeCommand::{Isolate, Kill, Reconnect, Start};
use steplog::internals::experiment::TransactionControl::{Abort, Begin, Commit};
use steplog::internals::script::Value;

use super::*;

#[track_caller]
pub(super) fn compile(text: &str) -> Lesson {
    experiment::read_lesson("exported", "exported.toml", text).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

/// Runs the file as `steplog run` does, and returns its facts and the playground that it opens as, at its end.
pub(super) fn run(text: &str) -> (BTreeMap<String, Option<Value>>, Playground) {
    let lesson = compile(text);
    let mut session = Session::new(lesson.variants[0].experiment.clone().into(), None, &BTreeMap::new()).unwrap();
    session.work(&mut || false).unwrap();
    session.seek(i64::MAX).unwrap();
    let lab = session.lab().unwrap();
    let programs = lab.programs();
    assert!(programs.ended() && programs.measures().failures.is_empty(), "{:?}\n{text}", programs.measures().failures);
    let facts = lab
        .report(RunMode::Run, true)
        .facts
        .into_iter()
        .map(|fact| (fact.name, fact.value));
    let mut playground = Playground::of(lesson);
    playground.go_to(session.position().unwrap().us);
    (facts.collect(), playground)
}

#[test]
fn every_experiment_is_read_back_as_it_was_written() {
    for lesson in crate::all_lessons() {
        let experiment = &lesson.variants[0].experiment;
        let read = compile(&experiment.to_toml()).variants.remove(0).experiment;
        let read = Experiment { name: experiment.name.clone(), ..read };
        if read != *experiment {
            let read = format!("{read:#?}");
            let written = format!("{experiment:#?}");
            panic!(
                "{}: {:?}",
                lesson.name,
                read.lines()
                    .zip(written.lines())
                    .find(|(read, written)| read != written)
            );
        }
    }
}

#[test]
fn an_exported_scenario_writes_the_same_records() {
    let mut playground = Playground::open("playground");
    playground
        .wait(500)
        .act(send("Producer", "orders", "early"))
        .wait(2_500);
    playground
        .act(Control::AddBroker)
        .wait(1_000)
        .act(create_topic("wide", 2, 4))
        .wait(500);
    playground
        .act(add_producer("事务 1", &[("transactional.id", "x")]))
        .act(add_consumer("c3", "wide", "g", &[]));
    for (value, end) in [("say \"\"\"{i}\" \\ \n 好", Commit), ("never", Abort)] {
        playground
            .act(transaction("事务 1", Begin))
            .act(send("事务 1", "wide", value))
            .wait(1_000);
        playground.act(transaction("事务 1", end)).wait(200);
    }
    playground
        .act(stream("Producer", "orders", 10))
        .wait(950)
        .act(stream("Producer", "orders", 0));
    playground
        .act(client("c1", Crash))
        .act(node(4, Kill))
        .wait(500)
        .act(client("c1", Restart))
        .act(node(4, Start));
    playground.act(node(3, Isolate)).wait(100).act(node(3, Reconnect));
    playground
        .act(configure(Target::Brokers, "num.partitions", "2"))
        .wait(500);

    let text = playground.0.export_toml().unwrap();
    let (facts, copy) = run(&text);
    assert_eq!([copy.values("orders"), copy.values("wide")], [playground.values("orders"), playground.values("wide")]);
    assert_eq!(facts["acknowledged"], Some(Value::Int(17)), "{text}");
    assert_eq!(copy.client("c1").restarts, 1);
    assert!(text.contains("set num.partitions=2 on all brokers"), "{text}");
    // An exported file can be changed and exported again.
    let mut copy = copy;
    compile(&copy.act(send("Producer", "orders", "again")).0.export_toml().unwrap());
}

#[test]
fn a_changed_lesson_is_exported_without_its_question() {
    for lesson in crate::all_lessons() {
        let mut playground = Playground::of(lesson.clone());
        playground.act(create_topic("one-more", 1, 1));

        let exported = compile(&playground.0.export_toml().unwrap());
        let opening = &exported.variants[0].experiment.opening;
        assert_eq!(opening.question, Text::default(), "{}", lesson.name);
        assert_eq!(opening.asks, [], "{}", lesson.name);
    }
}

#[test]
fn console_commands_become_statements_or_comments() {
    let mut playground = Playground::open("playground-single");
    let server = "--bootstrap-server localhost:9092 --topic t";
    playground.type_in(0, &format!("kafka-topics.sh {server} --create --partitions 2"));
    playground.type_in(0, &format!("kafka-topics.sh {server} --describe"));
    playground.type_in(1, &format!("kafka-console-consumer.sh {server} --from-beginning"));
    playground.type_in(
        0,
        &format!("kafka-console-producer.sh {server} --property parse.key=true --property key.separator=:"),
    );
    playground.type_in(0, "k:docker ps");
    playground.interrupt(0).type_in(0, "docker pause broker-1");

    let text = playground.0.export_toml().unwrap();
    let (facts, copy) = run(&text);
    assert_eq!(copy.log("t"), [(Some("k".to_owned()), Some("docker ps".to_owned()))]);
    assert_eq!(facts["processed"], Some(Value::Int(1)));
    assert_eq!(copy.scene().nodes[0].status, steplog::internals::view::ProcessStatus::Paused);
    assert!(
        text.lines()
            .any(|line| line.starts_with('#') && line.ends_with("--describe")),
        "{text}"
    );
}

#[test]
fn an_endless_loop_continues_after_a_restart_however_it_is_spelled() {
    let base = Playground::open("playground-single")
        .act(create_topic("t", 1, 1))
        .wait(500)
        .0
        .export_toml()
        .unwrap();
    for head in ["repeat forever every 100 ms:", "repeat  forever every 100 ms："] {
        let program = format!("wait 1 s\n{head}\n  send(t, \"a + {{i}}\")\n  send(t, b, timestamp 5+{{i}})");
        let file = base.clone() + &crate::experiment_language::client("Own", "producer", &program);
        let mut playground = Playground::of(compile(&file));
        let text = playground
            .wait(2_000)
            .act(client("Own", Restart))
            .wait(500)
            .0
            .export_toml()
            .unwrap();
        compile(&text);
        assert!(text.contains("a + 2-{i}"), "{text}");
    }
}
