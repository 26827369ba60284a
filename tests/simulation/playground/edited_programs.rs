//! A lesson's Java program: its effects, the fault that kills it, and the reader's own version of it.

use steplog::experiment::Measures;
use steplog::internals::experiment::ClusterField;
use steplog::internals::script::Value;

use super::*;

const COMMIT_FIRST: &str = "if (!records.isEmpty()) consumer.commitSync();\nfor (var record : records) handle(record);";
const COMMIT_LAST: &str = "for (var record : records) handle(record);\nconsumer.commitSync();";

fn poll_loop(body: &str) -> String {
    format!("while (running) {{\nvar records = consumer.poll(Duration.ofMillis(100));\n{body}\n}}\n")
}

/// Billing is killed once, as soon as `when` holds.
fn file(body: &str, when: &str) -> String {
    let java = poll_loop(body);
    format!(
        r#"
topic = [{{ name = "orders" }}]
fault = [{{ kind = "kill", client = "Billing", when = "{when}", start_after = "1 s" }}]

[[client]]
name = "Shop"
kind = "producer"
program = "repeat 3:\n  await send(orders, v{{i}})"

[[client]]
name = "Billing"
kind = "consumer"
start_at = "100 ms"
stop_at = "5 s"
processing = "10 ms"
tables = ["bills", "seen"]
config = {{ "group.instance.id" = "billing-1", "enable.auto.commit" = false }}
java = '''{java}'''
"#
    )
}

fn open(body: &str, when: &str) -> Playground {
    Playground::of(experiment::read_lesson("billing", "billing.toml", &file(body, when)).unwrap())
}

impl Playground {
    fn measures_at_end(&mut self) -> Measures {
        self.go_to(6_000_000);
        self.0.lab().unwrap().programs().measures().clone()
    }

    fn handled(&mut self) -> String {
        let handled = self.measures_at_end().kept.remove("handled").unwrap();
        let Some((_, Value::Texts(values))) = handled.iter().find(|(field, _)| *field == ClusterField::Values) else {
            panic!()
        };
        values.join(" ")
    }
}

#[test]
fn a_fault_kills_a_program_right_after_its_condition_and_the_restart_resumes_at_the_committed_offset() {
    assert_eq!(open(COMMIT_FIRST, "handled.count == 1").handled(), "v0");
    assert_eq!(open(COMMIT_LAST, "handled.count == 3").handled(), "v0 v1 v2 v0 v1 v2");
}

#[test]
fn a_record_is_printed_exactly_if_it_counts_as_handled() {
    let mut after_it = open(COMMIT_FIRST, "handled.count == 2");
    after_it.go_to(900_000);
    assert_eq!(after_it.printed("Billing"), ["orders-0@0 v0", "orders-0@1 v1"]);
    assert_eq!(serde_json::to_value(after_it.process("Billing")).unwrap()["willRestart"], true);

    let mut during_it = open(COMMIT_FIRST, "handled.count == 9");
    during_it
        .act(Control::ProcessingTime { client: "Billing".into(), ms: 1_000 })
        .wait(1_900);
    during_it.act(Control::Client { name: "Billing".into(), command: ClientCommand::Crash });
    assert_eq!(during_it.handled(), "v0");
    assert_eq!(during_it.printed("Billing"), ["orders-0@0 v0"]);
    assert_eq!(serde_json::to_value(during_it.process("Billing")).unwrap()["willRestart"], false);
}

#[test]
fn a_crash_keeps_committed_rows_and_rolls_the_open_transaction_back() {
    let body = r#"for (var record : records) {
        db.begin();
        if (db.insertIfAbsent("seen", record.value(), "")) db.insert("bills", record.value(), "" + db.rows("seen").size());
        handle(record);
        db.commit();
    }"#;
    let bills = open(body, "handled.count == 2")
        .measures_at_end()
        .tables
        .remove("bills")
        .unwrap();
    let bills: Vec<_> = bills.iter().map(|(key, value)| format!("{key}={value}")).collect();
    assert_eq!(bills, ["v0=1", "v1=2", "v2=3"]);
}

#[test]
fn the_readers_text_meets_the_same_fault_and_survives_a_link_and_an_undo() {
    let mut playground = open(COMMIT_FIRST, "handled.count == 1");
    let edit = UserAction::Program { client: "Billing".into(), text: poll_loop(COMMIT_LAST) };
    playground.0.apply(edit).unwrap();
    assert_eq!(playground.handled(), "v0 v0 v1 v2");

    let mut opened = open(COMMIT_FIRST, "handled.count == 1");
    opened.0.open_link(&playground.0.link_actions()).unwrap();
    assert_eq!(opened.handled(), "v0 v0 v1 v2");
    assert_eq!(opened.0.hash().unwrap(), playground.0.hash().unwrap());

    assert!(playground.0.undo().unwrap());
    assert_eq!(playground.handled(), "v0");
}

#[test]
fn a_text_that_does_not_compile_changes_nothing() {
    let mut playground = open(COMMIT_FIRST, "handled.count == 1");
    let edit = UserAction::Program { client: "Billing".into(), text: "consumer.pol();".into() };
    assert!(playground.0.apply(edit).unwrap_err().to_string().contains("pol"));
    assert_eq!(playground.handled(), "v0");
}

#[test]
fn a_program_with_declared_settings_takes_the_readers_setting_and_processing_time() {
    let mut playground = open(COMMIT_LAST, "handled.count == 9");
    playground
        .act(Control::ProcessingTime { client: "Billing".into(), ms: 1_000 })
        .wait(1_500);
    assert_eq!(playground.processed("Billing"), 1);
    let client = "Billing".into();
    let key = "max.poll.records".into();
    let value = "1".into();
    playground
        .0
        .apply(UserAction::Reconfigure { client, key, value })
        .unwrap();
    assert_eq!(playground.handled(), "v0 v1 v2");
}

#[test]
fn a_new_group_is_shown_only_after_the_restart_that_joins_it() {
    let mut playground = open(COMMIT_LAST, "handled.count == 9");
    let group = |playground: &Playground| playground.client("Billing").group.unwrap();
    let target = Target::Client { name: "Billing".into() };
    playground
        .wait(1_000)
        .act(Control::Configure { target, key: "group.id".into(), value: "other".into() });
    assert_eq!(group(playground.wait(500)), "my-group");
    playground.act(Control::Client { name: "Billing".into(), command: ClientCommand::Restart });
    assert_eq!(group(playground.wait(1_000)), "other");
    assert_eq!(playground.handled(), "v0 v1 v2 v0 v1 v2");
}

#[test]
fn only_a_java_program_can_be_killed_by_a_fault() {
    let of_script = file(COMMIT_LAST, "true").replace(r#"client = "Billing""#, r#"client = "Shop""#);
    let as_power_cut = file(COMMIT_LAST, "true").replace(r#""kill""#, r#""power-cut""#);
    for text in [of_script, as_power_cut] {
        let error = experiment::read_lesson("billing", "billing.toml", &text).unwrap_err();
        assert!(error.line == 3 && error.message.to_string().contains("only to one with `java`"), "{error}");
    }
}
