//! How mistakes in `[exercise]` and in a Java client's fault are reported.

use super::lesson_files::assert_mistake;

const FILE: &str = r#"title = "Mine"
about = "Mine"

[exercise]
client = "Billing"
task = "Bill each order."
solution = "consumer.poll(Duration.ZERO).forEach(record -> handle(record));"

[[exercise.requirement]]
kind = "all-in"
items.topic = "orders"
in.handled = true
text = "{item} was never billed."

[[topic]]
name = "orders"

[[client]]
name = "Shop"
kind = "producer"
program = "send(orders, a)"

[[client]]
name = "Billing"
kind = "consumer"
java = "consumer.poll(Duration.ZERO);"
"#;

fn assert_refused(from: &str, to: &str, message: &str) {
    assert!(FILE.contains(from), "{from}");
    assert_mistake(&FILE.replacen(from, to, 1), message);
}

#[test]
fn a_requirement_with_a_mistake_is_refused() {
    let sources = "`values`, `topic`, `table`, `handled` or `acknowledged`";
    assert_refused(
        r#"items.topic = "orders""#,
        r#"items = §["a"]"#,
        &format!(r#"`items` needs at least one of {sources}, as in `items.values = ["a"]`"#),
    );
    assert_refused(r#"items.topic = "orders""#, r#"items.topic = §"x""#, "there is no [[topic]] `x`");
    assert_refused("in.handled = true", r#"in.table = §"bills""#, "no client's `tables` has `bills`");
    assert_refused(
        r#""{item} was"#,
        r#"§"{order} was"#,
        "`{order}` stands for nothing. Write `{item}` for the item that violates the requirement",
    );
}

#[test]
fn an_exercise_that_could_not_be_solved_is_refused() {
    assert_refused("Duration.ZERO).forEach", "§second).forEach", "cannot find the variable `second`: declare it");
    assert_refused(
        "task =",
        "faults = §[\"failover\"]\ntask =",
        "`failover` needs a [[topic]] with at least two replicas",
    );
    let endless = FILE.replace("send(orders, a)", "repeat forever every 1 s:\\n  send(orders, a)");
    assert_mistake(
        &endless.replace("[exercise]", "§[exercise]"),
        "the script of Shop has `repeat forever`, so the work of an exercise would never be finished",
    );
}

#[test]
fn a_fixed_key_needs_a_value() {
    let message = "`batch.size` has no value to fix: set it in this client's `config`";
    assert_mistake(&format!("{FILE}fixed = [§\"batch.size\"]"), message);
}

#[test]
fn a_fault_of_a_java_client_has_no_boot_time_and_restarts_it_after_its_delay() {
    let fault = format!("{FILE}[[fault]]\nkind = \"kill\"\nclient = \"Billing\"\nat = \"1 s\"\ndelay = \"3 s\"\n");
    assert_mistake(&format!("{fault}boot_ms = §5"), "`boot_ms` applies only to a node. A Java program starts at once");
    assert_mistake(
        &format!("{fault}start_at = §\"2 s\""),
        "`start_at` must be later than the crash, including `dying_ms`",
    );
}
