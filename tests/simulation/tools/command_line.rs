//! Command lines as tutorials print them.

use steplog::tools::ToolKind;
use steplog::tools::command_line::{DockerVerb, Program, parse};

fn words(text: &str) -> Vec<String> {
    text.split(' ').map(str::to_owned).collect()
}

fn program(line: &str) -> Program {
    parse(line).unwrap_or_else(|error| panic!("{line}: {error}")).program
}

#[test]
fn every_spelling_of_a_command_means_the_same() {
    let expected = Program::Tool { kind: ToolKind::Topics, args: words("--describe --topic 订单"), input: None };
    for line in [
        "kafka-topics --describe --topic 订单",
        "$ bin/kafka-topics.sh --describe --topic '订单' # a comment",
        "> ./kafka-topics.sh --describe \\\n    --topic \"订单\"",
        ".\\bin\\windows\\kafka-topics.bat --describe ^\r\n --topic “订单”",
        "$KAFKA_HOME/bin/kafka-topics.sh --describe \\ --topic ‘订单’",
        "sudo sh kafka-topics.sh –describe\u{3000}—topic\u{a0}订单",
        "kafka-run-class.sh org.apache.kafka.tools.TopicCommand --describe --topic 订单",
        "docker exec -it broker /opt/kafka/bin/kafka-topics.sh --describe --topic 订单",
        "docker compose exec broker kafka-topics --describe --topic 订单",
    ] {
        assert_eq!(program(line), expected, "{line}");
    }
}

#[test]
fn an_unfinished_line_asks_for_another() {
    for line in ["kafka-topics \\", "kafka-topics.bat ^ ", "kafka-topics --topic 'a", "echo a |"] {
        assert_eq!(program(line), Program::Incomplete, "{line}");
    }
    assert_eq!(program("$ "), Program::Empty);
}

#[test]
fn a_pipe_feeds_the_producer_or_a_file_option() {
    let json = program("echo '{}' | kafka-delete-records --offset-json-file /dev/stdin");
    assert!(matches!(json, Program::Tool { input: Some(_), .. }));
    let producer = |lines: &[&str]| Program::Tool {
        kind: ToolKind::ConsoleProducer,
        args: words("--topic t"),
        input: Some(lines.iter().map(|line| line.to_string()).collect()),
    };
    assert_eq!(program(r#"echo "a|b" c | kafka-console-producer --topic t"#), producer(&["a|b c"]));
    assert_eq!(
        program(r#"echo '{"k": “v”}' | docker exec -i k1 kafka-console-producer --topic t"#),
        producer(&[r#"{"k": “v”}"#])
    );
    assert_eq!(program(r#"echo -e "a\tb\nc" | kafka-console-producer --topic t"#), producer(&["a\tb", "c"]));
}

#[test]
fn the_chapters_other_commands_are_recognised() {
    assert_eq!(
        program(r"kafka-run-class.bat kafka.tools.DumpLogSegments --files E:\kafka\test-0\00.log"),
        Program::DumpLog { args: words(r"--files E:\kafka\test-0\00.log") }
    );
    assert_eq!(program("docker stop k2 k3"), Program::Docker { verb: DockerVerb::Stop, names: words("k2 k3") });
    assert_eq!(program("docker ps -a"), Program::DockerPs);
    let ls = parse("docker exec k1 ls -la /tmp/logs").unwrap();
    assert_eq!(
        (ls.container.as_deref(), ls.program),
        (Some("k1"), Program::Ls { paths: words("/tmp/logs"), long: true })
    );
}

#[test]
fn shell_syntax_beyond_one_command_is_an_error() {
    for line in ["kafka-topics --list | grep a", "kafka-console-producer < file", "ls; ls", "docker kill -s HUP k1"] {
        assert!(parse(line).is_err(), "{line}");
    }
}
