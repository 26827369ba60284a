//! The files and pipes that tools read. Kafka 4.3.0's tools and kcat 1.7.1 give the same, except as docs/reference/tools.md says.

use steplog::internals::experiment::TerminalLineKind::{Hint, Stderr};

use super::*;

const B: &str = "--bootstrap-server localhost:9092";

/// The topic `t` has two partitions of three records.
fn with_topic() -> Playground {
    let mut playground = Playground::open("playground-single");
    playground.run(&format!("kafka-topics {B} --create --topic t --partitions 2"));
    playground.run("for p in 0 1; do seq 3 | kcat -b a -P -t t -p $p; done");
    playground
}

#[test]
fn an_offsets_file_is_read_whole_or_refused() {
    let mut playground = with_topic();
    let mut reset = |csv: &str, groups: &str| {
        let tool = format!("kafka-consumer-groups {B} {groups} --reset-offsets --from-file f --dry-run --export");
        playground
            .run(&format!("printf '{csv}' > f; {tool} | sort"))
            .join(" ")
            .trim()
            .to_owned()
    };
    for csv in
        [r"t,0,1\r\nt,1,2\r\n", r"t,0,1\rt,1,2\r", r#""t","0","1",\n,,,\nt,1,2,"#, "g,t,0,1\nh,t,0,3\n\u{feff}g,t,1,2"]
    {
        assert_eq!(reset(csv, "--group g"), "t,0,1 t,1,2", "{csv}");
    }
    for (csv, why) in [
        (r#"t,0,1\nt,1,"1,200""#, "as plain digits, and no header row."),
        (r"t,0,1\nt,1,1,200", "It has 4 fields, but line 1 has 3."),
        (r"t,0,1\nt,1,", "A field is missing or empty."),
        (r"t,0,1\ng,t,1", "`t` stands where the partition belongs. Write it as plain digits, and no header row."),
        (r"g,t,0,1\n,t,1,2", "Its group is empty."),
        (r"t,1,1,200\nt,0,1", "It has 3 fields, but line 1 has 4."),
        (r"g,t,0,1\ng,t,1,1,200", "four fields, separated by commas."),
        (r#"t,0,1\nt,1,"2"#, "A quote is not closed."),
    ] {
        let error = reset(csv, "--group g");
        assert!(error.starts_with("Line 2 of --from-file") && error.ends_with(why), "{error}");
    }
    assert_eq!(
        reset("t,0,1", "--group g --group h"),
        "Error: No reset plan for group g found Error: No reset plan for group h found"
    );
    let quoted = r#""a,b",t,0,1 "a-very-long-group-name-of-over-24",t,0,2 "c""d",t,0,3"#;
    let groups = r#"--group a,b --group 'c"d' --group a-very-long-group-name-of-over-24"#;
    assert_eq!(reset(&quoted.replace(' ', r"\n"), groups), quoted);
}

#[test]
fn a_carriage_return_ends_a_line_for_kafkas_producer_but_not_for_kcat() {
    let mut playground = Playground::open("playground-single");
    playground.run(&format!(r"printf 'a\rb\r\nc\n\rd\r\r\ne' | kafka-console-producer {B} --topic java"));
    playground.run(r"printf 'a\rb\r\nc\n' | kcat -b a -P -t kcat");
    assert_eq!(playground.run("kcat -b a -C -e -q -f '[%s]' -t java"), ["[a][b][c][][d][][e]"]);
    assert_eq!(playground.run("kcat -b a -C -e -q -f '[%s]' -t kcat"), ["[a\rb\r][c]"]);
}

#[test]
fn one_properties_file_serves_every_tool() {
    let mut playground = with_topic();
    playground.run(r"printf 'acks=all\ngroup.id=mine\nkey.serializer=a.B\nvalue.deserializer=a.C\nlinger.sm=1' > c");
    for tool in [
        "kafka-topics --list",
        "echo a | kafka-console-producer --topic t",
        "kafka-console-share-consumer --topic t --max-messages 0",
        "kafka-console-consumer --topic t --from-beginning --max-messages 1",
        "kafka-producer-perf-test --topic t --num-records 1 --record-size 1 --throughput -1",
        "kafka-consumer-perf-test --topic t --num-records 1",
    ] {
        playground.run(&format!("{tool} {B} --command-config c"));
        let ignored = "`linger.sm` is ignored, because no client has that key (did you mean `linger.ms`?)";
        assert_eq!(playground.wait(5_000).lines(0, Hint)[0], ignored);
        assert_eq!(playground.type_in(0, "echo $?"), ["0"], "{tool}: {:?}", playground.lines(0, Stderr));
    }
    assert_eq!(playground.run(&format!("kafka-groups {B} --list | grep -c mine")), ["1"]);
}

#[test]
fn a_boolean_in_quotes_is_false_with_a_hint() {
    let mut playground = with_topic();
    let tool = format!("kafka-console-consumer {B} --topic t --partition 0 --offset 0 --max-messages 1");
    assert_eq!(playground.run(&format!(r#"echo 'print.key="true"' > f; {tool} --formatter-config f"#))[0], "1");
    assert!(playground.lines(0, Hint)[0].starts_with(r#"`print.key="true"` counts as false"#));
}

#[test]
fn a_json_syntax_error_has_its_line_and_column() {
    let mut playground = with_topic();
    playground.run(r#"printf '{"version":1,\r"a":1,\r\n"订单":2 x}' > f"#);
    for tool in [
        "kafka-delete-records --offset-json-file",
        "kafka-leader-election --election-type preferred --path-to-json-file",
        "kafka-reassign-partitions --execute --reassignment-json-file",
        "kafka-reassign-partitions --generate --broker-list 1 --topics-to-move-json-file",
    ] {
        let output = playground.run(&format!("{tool} f {B}")).join("\n");
        assert!(output.contains("expected `,` or `}` at line 3, column 8"), "{output}");
    }
}
