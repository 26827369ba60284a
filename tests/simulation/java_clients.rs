//! An experiment's clients that are written in Java.

use std::collections::BTreeMap;

use steplog::experiment::{Lab, Lesson, RunMode};
use steplog::internals::session::Session;
use steplog::native::experiment::read_lesson;
use steplog::sim::NoTrace;

const LESSON: &str = include_str!("../java/java-clients.toml");

fn lesson() -> Lesson {
    read_lesson("mine", "mine.toml", LESSON).unwrap()
}

fn run(lab: &mut Lab) {
    lab.warm_up(&mut NoTrace).unwrap();
    lab.run(None, &mut NoTrace);
}

#[test]
fn facts_hold_for_each_knob_value_and_a_rewind_repeats_the_trace() {
    let lesson = Lesson::from_bytes(&lesson().to_bytes()).unwrap();
    for variant in &lesson.variants {
        let mut lab = Lab::new(variant.experiment.clone().into(), None).unwrap();
        run(&mut lab);
        let report = lab.report(RunMode::Run, true);
        assert!(report.ok && report.facts.iter().all(|fact| fact.holds == Some(true)), "{report:?}");

        let mut session = Session::new(lesson.clone(), None, &variant.choices).unwrap();
        session.work(&mut || false).unwrap();
        assert_eq!(session.timeline().unwrap().problems, []);
        let end = session.timeline().unwrap().end_us;
        let hashes = [end / 100, end, end / 100, end].map(|us| session.seek(us).and_then(|()| session.hash()).unwrap());
        assert_eq!(hashes, [hashes[0], report.trace_hash, hashes[0], report.trace_hash]);
    }
}

#[test]
fn it_is_read_back_as_it_was_written() {
    let written = lesson().variant(&BTreeMap::new()).unwrap().experiment.to_toml();
    assert_eq!(
        read_lesson("mine", "mine.toml", &written).unwrap().variants[0]
            .experiment
            .to_toml(),
        written
    );
    assert!(
        ["int count = 6;", "class Orders", "start_at", "stop_at"]
            .iter()
            .all(|part| written.contains(part))
    );
}

#[test]
fn the_results_of_handle_are_written_too() {
    let original = steplog::native::experiment::find("at-least-once").unwrap();
    let read = read_lesson("mine", "mine.toml", &original.to_toml()).unwrap();
    let results = &read.variants[0].experiment.program_of("Consumer").unwrap().kept;
    assert_eq!(results.iter().map(|(name, _)| name).collect::<Vec<_>>(), ["handled", "reread"]);
}

#[test]
fn an_uncaught_exception_fails_the_run() {
    let text = "[[client]]\nname = 'a'\nkind = 'admin'\njava = 'throw new IllegalStateException(\"no\");'";
    let mut lab = Lab::new(
        read_lesson("a", "a.toml", text).unwrap().variants[0]
            .experiment
            .clone()
            .into(),
        None,
    )
    .unwrap();
    run(&mut lab);
    let what = &lab.programs().measures().failures[0].what;
    assert!(what.contains("status 1") && what.contains("java.lang.IllegalStateException: no"), "{what}");
}

/// The error must point at the `§`.
#[test]
fn a_mistake_is_reported_at_its_place_in_the_file() {
    for (keys, words) in [
        ("kind = 'admin'\njava = '''\nint a = 1;\nint b = §c;\n'''", "`c`"),
        ("kind = 'admin'\nsetup = 'int a = §b;'\njava = 'a++;'", "`b`"),
        ("kind = 'admin'\njava = 'A.a();'\nclasses = ['class A { static void a() { §b(); } }']", "`b"),
        ("kind = 'admin'\njava = '§class A {}'", "nothing to run"),
        ("kind = §'consumer'\njava = 'producer.flush();'", "write `kind = \"producer\"`"),
        ("kind = 'admin'\nconfig = { retries = 1 }\njava = '§int a;'", "`retries` would have no effect"),
        ("kind = 'admin'\nprogram = 'wait 1 s'\njava = §'int a;'", "either a `program` or `java`"),
        ("kind = 'admin'\nstop_at = §'1 s'", "`stop_at` is for a client whose program is `java`"),
        ("kind = 'admin'\njava = 'int a;'\nstart_at = '1 s'\nstop_at = §'1 s'", "must be after `start_at`"),
        ("kind = 'admin'\njava = 'int a;'\nhandle_as = ['a', §'b c']", "`b c` cannot name a result"),
        (
            "kind = 'admin'\njava = 'int a;'\nhandle_as = [§'q']\n[[client]]\nname = 'b'\nkind = 'admin'\nprogram = 'q = quorum()'",
            "`q` already stores another kind of result",
        ),
    ] {
        let marked = format!("[[client]]\nname = 'a'\n{keys}");
        let (before, after) = marked.split_once('§').unwrap();
        let position = (before.split('\n').count() as u32, before.rsplit('\n').next().unwrap().len() as u32 + 1);
        let error = read_lesson("a", "a.toml", &format!("{before}{after}")).expect_err(words);
        assert!(
            (error.line, error.column) == position && error.message.to_string().contains(words),
            "{marked}\n{error}"
        );
    }
}

#[test]
fn a_restarted_program_keeps_the_output_of_the_start_that_failed() {
    let file = r#"title = "Restart"
[[client]]
name = "Billing"
kind = "admin"
restart_after = ["1 s"]
tables = ["starts"]
java = '''
boolean isFirst = db.insertIfAbsent("starts", "first", "");
System.out.println(isFirst ? "first" : "second");
if (isFirst) System.exit(1);
'''"#;
    let lesson = read_lesson("mine", "mine.toml", file).unwrap();
    let mut session = Session::new(lesson, None, &BTreeMap::new()).unwrap();
    session.work(&mut || false).unwrap();
    session.seek(session.timeline().unwrap().end_us).unwrap();

    let process = session.java_process("Billing", false).unwrap().unwrap();
    let process = serde_json::to_value(process).unwrap();
    assert_eq!(process["earlierOutput"][0][0]["text"], "first");
    assert_eq!(process["output"][0]["text"], "second");
}
