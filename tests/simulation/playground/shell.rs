//! The console's shell: syntax, files, pipes and limits.

use steplog::internals::experiment::TerminalLineKind::{Hint, Stderr, Stdout};

use super::*;

const BOOTSTRAP: &str = "--bootstrap-server localhost:9092";

/// tests/fixtures/shell/record.sh records the expected output.
#[test]
fn a_session_prints_what_bash_prints() {
    let mut playground = Playground::open("playground-single");
    for text in include_str!("../../fixtures/shell/session.txt").lines() {
        playground.act(line(0, text)).wait(1);
    }
    assert_eq!([playground.lines(0, Stderr), playground.lines(0, Hint)], [[""; 0]; 2]);
    assert_eq!(
        playground.lines(0, Stdout),
        include_str!("../../fixtures/shell/bash.txt")
            .lines()
            .collect::<Vec<_>>()
    );
}

/// tests/fixtures/shell/record.sh records what GNU grep prints for each case, and its exit code.
#[test]
fn grep_prints_what_gnu_grep_prints_or_is_refused() {
    const LAST_SUPPORTED: &str = "--line-buffered -c a";

    let mut playground = Playground::open("playground-single");
    for text in include_str!("../../fixtures/shell/grep-input.txt").lines() {
        playground.act(line(0, &format!("echo '{text}' >> text"))).wait(1);
    }

    let mut differences = Vec::new();
    let mut must_refuse = false;
    for case in include_str!("../../fixtures/shell/grep-gnu.txt")
        .split("$ grep ")
        .skip(1)
    {
        let (arguments, by_gnu) = case.split_once('\n').unwrap();
        let command = format!("grep {arguments} text; echo exit $?");
        playground.act(line(0, "clear")).act(line(0, &command)).wait(1);

        let printed = if playground.outcome()["failures"][0]["limit"].is_object() {
            "refused".to_owned()
        } else if playground
            .lines(0, Hint)
            .concat()
            .contains("grep refuses the pattern")
        {
            "exit 2".to_owned()
        } else {
            playground.lines(0, Stdout).join("\n")
        };
        if printed != if must_refuse { "refused" } else { by_gnu.trim_end() } {
            differences.push((arguments, printed));
        }
        must_refuse |= arguments == LAST_SUPPORTED;
    }
    assert!(must_refuse);
    assert_eq!(differences, []);
}

#[test]
fn a_line_says_whether_it_has_read_a_guessed_file() {
    let mut playground = Playground::open("playground-single");
    playground.run("mkdir conf; echo acks=1 > conf/mine.properties");
    for (text, is_guess) in [
        ("cat conf/mine.properties /opt/kafka/conf/mine.properties".to_owned(), false),
        ("cat /opt/wrong/conf/mine.properties".to_owned(), true),
        ("grep acks < /opt/wrong/conf/mine.properties".to_owned(), true),
        ("cp /opt/wrong/conf/mine.properties copy".to_owned(), true),
        (format!("kafka-topics {BOOTSTRAP} --list --command-config /opt/wrong/conf/mine.properties"), true),
        ("touch /opt/wrong/conf/mine.properties".to_owned(), true),
        ("echo linger.ms=5 >> /srv/conf/mine.properties".to_owned(), true),
    ] {
        playground.run(&text);
        assert_eq!(playground.outcome()["hasGuessedFile"], is_guess, "{text}");
    }
}

#[test]
fn every_usual_prompt_is_removed() {
    let mut playground = Playground::open("playground-single");
    for prompt in [
        "$ ",
        "> ",
        "% ",
        "[ops@node-1 kafka]$ ",
        "[root@node1 kafka_2.13-4.3.0]# ",
        "[root@node1 ~]#",
        "ops@node1:~/kafka$ ",
        "root@3f2a:/# ",
        "I have no name!@3f2a:/opt/bitnami$ ",
        "(base) ops@laptop kafka % ",
        "laptop:kafka ops$ ",
        "bash-5.1# ",
        "3f2a:/opt/kafka/bin$ ",
        "/ # ",
        "~/kafka $ ",
        "➜  kafka ",
        "➜  kafka git:(main) ✗ ",
        "❯ ",
        r"C:\kafka>",
        r"D:\Program Files\kafka> ",
        r"PS C:\kafka> ",
        "$\u{a0}",
    ] {
        assert_eq!(playground.run(&format!("{prompt}echo '$ a > b'")), ["$ a > b"], "{prompt}");
    }
    assert_eq!(
        playground.run(&format!("$bin/kafka-topics.sh {BOOTSTRAP} --list")),
        playground.run("$KAFKA_BIN/kafka-topics.sh --bootstrap-server x:1 --list")
    );
}

#[test]
fn tools_read_and_write_files_and_pipes() {
    let mut playground = Playground::open("playground-single");
    playground.run(&format!("kafka-topics {BOOTSTRAP} --create --topic t > /dev/null && seq 3 > input.txt"));
    playground.run(&format!("kafka-console-producer {BOOTSTRAP} --topic t < input.txt"));
    playground.run(&format!("for i in 4 5; do echo $i | kafka-console-producer {BOOTSTRAP} --topic t; done"));
    assert_eq!(playground.values("t"), ["1", "2", "3", "4", "5"]);

    // `head` ends the consumer.
    let consumer = format!("kafka-console-consumer {BOOTSTRAP} --topic t --from-beginning 2>/dev/null");
    assert_eq!(playground.run(&format!("{consumer} | grep -v 2 | head -n 2; echo ended")), ["1", "3", "ended"]);
    playground.run("printf 'group.id=readers\\n' > reader.properties");
    playground.run(&format!("{consumer} --command-config /srv/kafka/reader.properties --max-messages 4 > read.txt"));
    assert_eq!(
        playground.lines(0, Hint),
        ["`/srv/kafka/reader.properties` does not exist, so `/opt/kafka/reader.properties` was read"]
    );
    assert_eq!(playground.run("tail -1 read.txt"), ["4"]);
    assert_eq!(
        playground.run(&format!("echo \"[$(kafka-groups {BOOTSTRAP} --list | grep -o readers)]\"")),
        ["[readers]"]
    );
    playground.run("echo k:6 | docker run -i --rm edenhill/kcat:1.7.1 -b kafka -t t -K:");
    assert_eq!(playground.run("kcat -b kafka -t t -C -o -1 -e -q -f '%k=%s\\n'"), ["k=6"]);
    playground.assert_link_replays("playground-single");
}

#[test]
fn a_filter_follows_a_consumer_until_it_is_interrupted() {
    let mut playground = Playground::open("playground");
    let consumer = format!("kafka-console-consumer {BOOTSTRAP} --topic orders --from-beginning 2>/dev/null");
    assert_eq!(playground.run(&format!("{consumer} | grep apple; echo never")), ["apple"]);
    playground.act(line(0, "echo dropped")).interrupt(0);
    assert_eq!(playground.lines(0, Stdout), ["apple", "^C"]);
}

#[test]
fn a_line_waits_for_the_command_before_it() {
    let mut playground = Playground::open("playground-single");
    playground
        .act(line(0, "sleep 0.5; echo first"))
        .act(line(0, "echo second"))
        .wait(400);
    assert_eq!(playground.lines(0, Stdout), [""; 0]);
    assert_eq!(playground.wait(200).lines(0, Stdout), ["first", "second"]);
}

#[test]
fn files_and_variables_are_shared_by_the_terminals_and_rewind_with_the_run() {
    let mut playground = Playground::open("playground-single");
    playground.run("X=old; echo old > f");
    let before = playground.us();
    playground.wait(1).run("X=new; echo new > f");
    assert_eq!(playground.type_in(1, "echo $X; cat f"), ["new", "new"]);
    playground.0.seek(before).unwrap();
    assert_eq!(playground.run("echo $X; cat f; vi f"), ["old", "old"]);
    assert_eq!(playground.0.terminal(0).unwrap().editing.unwrap().text, "old\n");
}

#[test]
fn a_variable_that_is_not_set_stays_and_is_named() {
    let mut playground = Playground::open("playground-single");
    assert_eq!(playground.run("echo \"5$ in $USD\""), ["5$ in $USD"]);
    assert!(playground.lines(0, Hint)[0].contains("`USD` is not set"));
}

#[test]
fn input_past_a_limit_and_absent_syntax_are_refused() {
    let mut playground = Playground::open("playground-single");
    for (text, message) in [
        ("seq 9999999999", "128 KiB"),
        ("printf %999999999999s a", "128 KiB"),
        ("X=a; for i in {1..40}; do X=$X$X; done", "128 KiB"),
        ("seq 9000 > big; for i in {1..9}; do cat big >> big; done", "128 KiB"),
        ("for i in {1..999}; do for j in {1..999}; do true; done; done", "5000 commands"),
        ("for i in {1..99}; do touch f$i; done", "64 files"),
        ("for i in {1..99}; do export V$i=1; done", "64 variables"),
        (&"$(".repeat(100), "levels of nesting"),
        ("sleep 99999", "3600 seconds"),
        ("while true; do echo a; done", "does not have `while`"),
        ("echo $((1+1))", "does not have `$((…))`"),
        ("echo {1..99999999999}", "128 KiB"),
        (&format!("echo {}", "{,}".repeat(90)), "128 KiB"),
        (&format!("echo {}", "{1..9999} ".repeat(90)), "128 KiB"),
        (&format!("echo {}", "{a,".repeat(2_000)), "does not have `{a,{a,"),
        ("echo {Z..a}", "does not have `{Z..a}`"),
        ("echo ${X%.txt}", "does not have `${X%.txt}`"),
        ("echo \"costs $5\"", "does not have `$5`"),
        ("echo ~root", "does not have `~NAME`"),
        ("echo 5>f", "does not have `5>`"),
        ("echo *", "does not have `*`"),
        ("X='c?nfig/[cp]*'; for f in $X; do true; done", "does not have `c?nfig/[cp]*`"),
        ("X='a b'; echo > $X", "not one file name"),
        ("bash -c \"for i in 1; do echo $i; done\"", "single quotes"),
        ("bash -c \"echo '$X'\"", "single quotes"),
        ("bash -c \"echo $(echo a)\"", "has only `bash -c"),
        ("[ -f a ] || echo b", "does not have `[`"),
        ("echo a | grep -P a", "has only `grep"),
        (r"printf 'a\0b\n' | grep a", "NUL byte"),
        ("head big big", "has only `head"),
        ("echo a | cat big -", "has only `cat"),
        ("echo a >", "a file name must follow"),
        ("echo a && && b", "syntax error near `&&`"),
        ("echo a | (cat; cat)", "cannot read input"),
    ] {
        playground.run(text);
        assert!(playground.lines(0, Hint).concat().contains(message), "{text}: {:?}", playground.lines(0, Hint));
        assert_eq!(playground.type_in(0, "echo $?"), ["1"], "{text}");
    }
}

#[test]
fn a_value_is_not_split_while_ifs_is_set() {
    let mut playground = Playground::open("playground-single");
    assert_eq!(playground.run("X=a,b; IFS=,; echo \"$X\"; echo $X"), ["a,b"]);
    assert!(playground.lines(0, Hint)[0].contains("does not have `IFS`"));
}

#[test]
fn no_line_of_a_refused_compound_command_runs() {
    let mut playground = Playground::open("playground-single");
    for (lines, name) in [
        ("echo a | while read x; do\nBODY\ndone", "`while`"),
        ("until false\ndo\nfor i in 1; do\nBODY\ndone\nBODY\ndone < f", "`until`"),
        ("true && if [[ a < b ]]; then\nif true; then BODY; fi\nBODY\nelse\nBODY\nfi", "`if`"),
        ("case $x in\na) case b in\nb|c) BODY ;;\nesac ;;\n*)\nBODY\n;;\nesac", "`case`"),
        ("for ((i = 0; i < 2; i++)); do\nBODY\ndone", "`for ((…))`"),
        ("for((;;))\ndo\nBODY\ndone", "`for ((…))`"),
        ("for i in 1; do\necho $((i + 1))\nBODY\ndone", "`$((…))`"),
        ("for i in 1 2; do\nBODY\nbreak\ndone", "`break`"),
        ("select x in a; do\nBODY\ndone", "`do`"),
        ("create() {\nBODY\n}", "`create() {…}`"),
        ("function create\n{\nBODY\n}", "`function create {…}`"),
        ("foreach ($i in 1..2) {\nBODY\n}", "`foreach ($i in 1..2) {…}`"),
        ("[ -f a ] || {\nBODY\n}", "`[`"),
        ("X=(\nBODY\n)", "`X=(…`"),
        ("X=$(while true; do\nBODY\ndone)", "`while`"),
    ] {
        playground.act(line(0, "clear"));
        for text in lines.replace("BODY", "echo body").lines().chain(["echo after"]) {
            playground.act(line(0, text)).wait(1);
        }
        assert_eq!(playground.lines(0, Stdout), ["after"], "{lines}");
        let hints = playground.lines(0, Hint);
        assert!(hints.len() == 1 && hints[0].contains(name), "{lines}: {hints:?}");
    }
}

#[test]
fn templates_json_and_windows_paths_stay_as_they_are() {
    let mut playground = Playground::open("playground-single");
    for (text, printed) in [
        ("echo {name} ${topic-name} [a,b]", "{name} ${topic-name} [a,b]"),
        (r#"echo {\"a\":1,\"b\":2}"#, r#"{"a":1,"b":2}"#),
        (r"echo C:\kafka\ .\data config\server.properties", r"C:\kafka\ .\data config\server.properties"),
        (r"mkdir one\two; cd one\two; pwd", "/opt/kafka/one/two"),
    ] {
        assert_eq!(playground.run(text), [printed]);
    }
}

/// Every prefix of a line is some reader's half-typed line.
#[test]
fn no_part_of_a_line_makes_the_shell_panic() {
    let mut playground = Playground::open("playground-single");
    let line_of_everything = "Ｘ=“é” cat <<-é <文件> 2>&1 \\\n> –a|tee 文:\\件 ${é:-é} `é` $(é <<é\né\n) %é% {é..é} //é\né\nfor é in é;do é;done&";
    for (cut, _) in line_of_everything.char_indices() {
        for text in [&line_of_everything[..cut], &line_of_everything[cut..]] {
            playground
                .act(line(0, text))
                .act(Control::Signal { terminal: 0, signal: steplog::internals::experiment::Signal::Interrupt });
        }
    }
    assert_eq!(playground.wait(10).run("echo alive"), ["alive"]);
}
