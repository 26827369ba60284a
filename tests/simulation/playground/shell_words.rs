//! Generated words: the console reads each as bash does, or says that it cannot.

use std::path::Path;
use std::process::Command;

use steplog::internals::experiment::Signal;
use steplog::internals::experiment::TerminalLineKind::{Hint, Stdout};
use steplog::node::Rng;

use super::*;

/// Per test. `WORDS=100000` tries more.
const WORDS: usize = 1_500;

/// No piece opens a quote or a substitution that it does not close, so bash runs nothing but `printf`.
#[rustfmt::skip]
const PIECES: &[&str] = &[
    "a", "e", "0", "1", "03", "-2", "é", "=", "k=", ":", "/", "#", "%", "!", "+", ".", "..", ",", "{", "}", "{}",
    "''", "'a b'", "'$A'", r"'\t'", "'{a,b}'", "','", r#""""#, r#""a  b""#, r#""\$A\"\\\t""#, r#""'""#, r#""$""#,
    r"\t", r"\\", r"\$", r"\'", r#"\""#, r"\{", r"\,", r"\*", r"\~", r"a\ b", "a\\\nb", "\"a\\\nb\"",
    r"$'\t'", r"$'a\nb'", r"$'\x01'", r"$'\101\e'", r"$'\u4e2d'", r"$'\xc3\xa9'", r"$'\''", r"$'\q\x'", r"$'\cA'",
    r"$'a\0b'", r"$'\xff'", r#"$"a $A""#, r#""$'\t'""#,
    "{a,b}", "{,x}", "{a,{b,c}}", "{name}", "{1..3}", "{3..1}", "{08..11}", "{-1..1}", "{1..7..3}", "{a..e..2}",
    "{1..a}", "{$A,$S}", r#"{"a b",c}"#, r#"{"k":1,"l":2}"#,
    "$", "$A", "${A}", "$S", r#""$S""#, "$E", r#""$E""#, "$G", "$R", "$U", "$?", "$1", "$@", "$#", "$[1]", "$((1))",
    "${U:-d}", "${E:-d}", "${A:-d}", "${U:-a b}", r#""${U:-a b}""#, r#"${U:-"a b"}"#, "${U:-$S}", "${U:-${E:-$A}}",
    "${U:-}", "${U:-'a'}", "${U:-~}", "${U-d}", "${A:+d}", "${#A}", "${A%e}", "${A/e/x}", "${A:1}", "${A^^}",
    "$(printf 'a  b')", r#""$(printf 'a  b\n\n')""#, "`printf 'a b'`", r"`printf '\\t'`", "$(printf %s {1..2})",
    "~", "~/", "~+", "~root", "zz*", "zz?", "[zy]",
];

#[rustfmt::skip]
const BRACE_PIECES: &[&str] = &[
    "{", "{", "{", "}", "}", "}", ",", ",", "..", "..", ".", "a", "c", "1", "3", "02", "-", "+", "''", "','", r"\,",
    r"\}", r"a\ ", "$A", "${A}", "$", "~", "/", "=",
];

#[rustfmt::skip]
const ESCAPE_PIECES: &[&str] = &[
    r"\a", r"\b", r"\c", r"\e", r"\E", r"\f", r"\n", r"\t", r"\v", r"\\", r"\?", r#"\""#, r"\q", r"\x", r"\u", r"\U",
    r"\0", r"\1", r"\8", "0", "1", "4", "41", "e9", "4e2d", "g", "{", "é",
];

const VARIABLES: &str = r"HOME=/opt/kafka; A=one; S=' a  b '; E=; G='{a,b} $A \t ~'; R=$'a\rb\tc'";

fn word(rng: &mut Rng, pieces: &[&str], count_max: u64) -> String {
    (0..=rng.below(count_max))
        .map(|_| pieces[rng.below(pieces.len() as u64) as usize])
        .collect()
}

/// `None` if it fails.
fn in_bash(directory: &Path, line: &str) -> Option<String> {
    let mut bash = Command::new("/bin/bash");
    bash.env_clear()
        .env("LC_ALL", "C.UTF-8")
        .env("PATH", directory)
        .current_dir(directory);
    let output = bash
        .args(["--norc", "-e", "-c", &format!("{VARIABLES}\n{line}")])
        .output()
        .unwrap();
    output
        .status
        .success()
        .then(|| String::from_utf8_lossy(&output.stdout).into_owned())
}

#[derive(Debug, PartialEq)]
enum Reading {
    Printed(String),
    Failed,
    /// It has named what it lacks, or what bash would read differently.
    Named,
}

fn in_console(playground: &mut Playground, text: &str) -> Reading {
    playground.act(line(0, "clear")).act(line(0, text)).wait(1);
    let outcome = playground.outcome();
    if playground.0.terminal(0).unwrap().prompt != "$ " {
        playground.act(Control::Signal { terminal: 0, signal: Signal::Interrupt });
        return Reading::Failed;
    }

    let failure = &outcome["failures"][0];
    let has_unset_variable = playground.lines(0, Hint).concat().contains("is not set");
    if failure["limit"].is_object() || outcome["repairs"][0].is_string() || has_unset_variable {
        Reading::Named
    } else if failure.is_object() {
        Reading::Failed
    } else {
        Reading::Printed(playground.lines(0, Stdout).join("\n"))
    }
}

/// Returns the percentage of lines that the console has run.
fn compare_with_bash(mut generate: impl FnMut(&mut Rng) -> String) -> usize {
    const LINES_PER_SESSION: usize = 250;

    let count = std::env::var_os("WORDS").map_or(WORDS, |count| count.to_str().unwrap().parse().unwrap());
    let directory = tempfile::tempdir().unwrap();
    let mut rng = Rng::new(1);
    let lines: Vec<String> = (0..count).map(|_| generate(&mut rng) + "; printf end").collect();

    let mut equal = 0;
    let mut differences = Vec::new();
    for lines in lines.chunks(LINES_PER_SESSION) {
        let mut playground = Playground::open("playground-single");
        playground.act(line(0, VARIABLES));
        for text in lines {
            let ours = in_console(&mut playground, text);
            if ours == Reading::Named {
                continue;
            }
            let expected = in_bash(directory.path(), text).map_or(Reading::Failed, Reading::Printed);
            if ours == expected {
                equal += 1;
            } else {
                differences.push(format!("{text}\n  bash:    {expected:?}\n  console: {ours:?}"));
            }
        }
    }
    assert!(differences.is_empty(), "{} lines differ:\n{}", differences.len(), differences.join("\n"));
    equal * 100 / count
}

/// A backslash after a drive or a dot, or before a file's extension, is deliberately kept.
fn may_be_windows_path(word: &str) -> bool {
    word.contains(r":\") || word.contains(r".\") || word.split_once('\\').is_some_and(|(_, rest)| rest.contains('.'))
}

#[test]
fn a_word_is_read_as_in_bash_or_refused() {
    let percent = compare_with_bash(|rng| {
        let word = loop {
            let word = word(rng, PIECES, 4);
            if !may_be_windows_path(&word) && !word.starts_with('#') {
                break word;
            }
        };
        match rng.below(6) {
            0 => format!("V={word}; printf '[%s]' \"$V\""),
            1 => format!("V=; export V={word}; printf '[%s]' \"$V\""),
            2 => format!("for v in {word}; do printf '[%s]' \"$v\"; done"),
            _ => format!("printf '[%s]' first {word}"),
        }
    });
    assert!(percent > 50, "only {percent}% have run");
}

#[test]
fn braces_are_expanded_as_in_bash_or_refused() {
    let percent = compare_with_bash(|rng| {
        let [before, inner, after] = [2, 5, 3].map(|count_max| word(rng, BRACE_PIECES, count_max));
        format!("printf '[%s]' first {before}{{{inner}}}{after}")
    });
    assert!(percent > 50, "only {percent}% have run");
}

#[test]
fn escapes_are_replaced_as_in_bash_or_refused() {
    let percent = compare_with_bash(|rng| {
        let text = word(rng, ESCAPE_PIECES, 4);
        if rng.below(2) == 0 { format!("printf '[%s]' $'{text}'") } else { format!("printf '[{text}]'") }
    });
    assert!(percent > 50, "only {percent}% have run");
}

#[test]
fn a_number_is_printed_as_in_bash_or_refused() {
    let directory = tempfile::tempdir().unwrap();
    let mut playground = Playground::open("playground-single");
    let mut equal = 0;

    for conversion in ["%d", "%4d", "%04d", "%-4d", "%04s"] {
        for value in ["7", "0", "-7", "+7", "010", "08", "0x1f", "1.5", "a", "''"] {
            let text = format!("printf '[{conversion}]' {value}");
            let ours = in_console(&mut playground, &text);
            if ours != Reading::Named {
                assert_eq!(ours, in_bash(directory.path(), &text).map_or(Reading::Failed, Reading::Printed), "{text}");
                equal += 1;
            }
        }
    }
    assert!(equal > 20, "only {equal} have run");
}

#[test]
fn a_variable_reaches_the_same_shells_as_in_bash() {
    const STATEMENTS: &[&str] = &[
        "V=a",
        "export V=b",
        "export V",
        "unset V",
        "for V in c; do :; done",
        r#"printf %s, "${V:-none}""#,
        r#"printf %s, "${V:-none}""#,
    ];
    /// Each has `…` in place of its statements.
    const CONSTRUCTS: &[&str] = &[
        "…",
        "( … )",
        "{ …; }",
        "{ …; } | /bin/cat",
        r#"printf %s "$( … )""#,
        "for i in 1 2; do ( … ); done",
        "/bin/bash -c '…'",
        "V=d /bin/bash -c '…'",
        r#"/usr/bin/env V="${V:-e}f" /bin/bash -c '…'"#,
    ];

    fn pick(rng: &mut Rng, choices: &[&str]) -> String {
        word(rng, choices, 1)
    }

    fn construct(rng: &mut Rng) -> String {
        let statements = [pick(rng, STATEMENTS), pick(rng, STATEMENTS)];
        pick(rng, CONSTRUCTS).replace('…', &statements.join("; "))
    }

    let percent = compare_with_bash(|rng| {
        let constructs = [construct(rng), construct(rng), construct(rng)].join("; ");
        format!(r#"unset V; {constructs}; printf %s, "${{V:-none}}""#)
    });
    assert!(percent > 90, "only {percent}% have run");
}
