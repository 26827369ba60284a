//! Errors name the characters that came along when text was copied from a web page or from Markdown.

use super::broker_process::{Broker, stderr, steplog};
use super::logging::assert_logged;

const ZERO_WIDTH_SPACE: &str = "the invisible character U+200B";

/// Runs a command line whose `FILE` has this text, and expects it to fail with all these parts in one line.
#[track_caller]
fn assert_explained(line: &str, text: &str, parts: &[&str]) {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("mine.toml");
    std::fs::write(&file, text).unwrap();
    let output = steplog(
        &line
            .replace("FILE", file.to_str().unwrap())
            .split(' ')
            .collect::<Vec<_>>(),
    );
    assert!(!output.status.success(), "{line}");
    assert_logged(&stderr(&output), parts);
}

#[test]
fn in_a_properties_file() {
    for (entry, cause) in [
        ("num.partitions=3\u{200b}", ZERO_WIDTH_SPACE),
        ("num.partitions=`3`", "quotes (`, U+0060)"),
        ("compression.type=\"gzip\"", "delete them"),
        ("num.partitions=“3”", "U+201C"),
        ("num.partitions=３", "type `3`"),
        ("log.retention.ms=–1", "the dash `–` (U+2013)"),
        ("process.roles=broker，controller", "U+FF0C"),
        ("num.partitions=3&nbsp;", "the HTML entity `&nbsp;`"),
        ("inter.broker.listener.name=PLAINTEXT\\\\_HOST", "Markdown escape"),
        ("controller.listener.names=CONTROLLER\u{2060}", "U+2060"),
    ] {
        assert_explained("broker --memory FILE", &format!("#\n{entry}\n"), &["line 2", cause]);
    }
}

#[test]
fn a_key_or_a_value_that_is_accepted_gets_a_warning() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, "```properties\n\u{a0}num.partitions=3\nbroker.rack=a\u{200b}\n```\n").unwrap();
    let mut broker = Broker::start(&["--memory", file.path().to_str().unwrap()]);
    let (_, log) = broker.end(Some(rustix::process::Signal::TERM));
    assert_logged(&log, &["line 1", "Markdown code fence"]);
    assert_logged(&log, &["line 2", "the space U+00A0"]);
    assert_logged(&log, &["broker.rack", ZERO_WIDTH_SPACE]);
}

#[test]
fn in_arguments() {
    for (line, cause) in [
        ("run hello\u{200b}", ZERO_WIDTH_SPACE),
        ("run hello –json", "the dash `–`"),
        ("run\u{a0}hello", "the space U+00A0"),
        ("broker --set num.partitions=3\u{200b}", ZERO_WIDTH_SPACE),
        ("topics —list --bootstrap-server 127.0.0.1:9", "the dash `—`"),
        ("topics --list --bootstrap-server 127.0.0.1：9", "U+FF1A"),
    ] {
        assert_explained(line, "", &["note: the argument", cause]);
    }
    assert!(!stderr(&steplog(&["run", "实验：一"])).contains("note:"), "Chinese text has its own punctuation");
}

#[test]
fn in_the_files_of_a_tool() {
    let producer = "console-producer --bootstrap-server 127.0.0.1:9 --topic t --command-config FILE";
    assert_explained(producer, "acks=all\u{200b}\n", &["mine.toml", ZERO_WIDTH_SPACE]);
    let delete = "delete-records --bootstrap-server 127.0.0.1:9 --offset-json-file FILE";
    assert_explained(delete, "{“partitions”: []}", &["mine.toml", "U+201C"]);
}

#[test]
fn in_an_experiment() {
    let client = "[[client]]\nname = 'P'\nkind = 'producer'\n";
    for (text, cause) in [
        (format!("```toml\n{client}```\n"), "Markdown code fence"),
        (format!("title = &quot;a&quot;\n{client}"), "the HTML entity `&quot;`"),
        (format!("\u{200b}title = 'a'\n{client}"), ZERO_WIDTH_SPACE),
        (format!("{client}program = \'\'\'\nwait 1 s\u{200b}\n\'\'\'\n"), ZERO_WIDTH_SPACE),
        (format!("{client}config.acks = –1\n"), "the dash `–`"),
    ] {
        assert_explained("run FILE", &text, &[cause]);
    }
}
