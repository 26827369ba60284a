//! kcat's options, parsed as getopt does.

use super::error;
use crate::basics::message::message;
use crate::basics::sh;
use crate::kafka::tools::FileKind;
use crate::kafka::tools::console::{Console, STDIN, Step, Stop, with_advice};
use crate::kafka::tools::options::Usage;

pub(crate) const USAGE: Usage = Usage {
    name: "kcat",
    about: "Produce, consume and list metadata.",
    subcommands: &[],
    flags: &[],
    unsupported: &[],
};

pub(crate) const HELP: &str = r"
Usage: kcat -b BROKERS [-X KEY=VALUE]... [-q] MODE
  -P -t TOPIC [-p N] [-K DELIM] [-D DELIM] [-k KEY] [-H NAME=VALUE]... [-z CODEC] [-Z] [-c N] [-l] [FILE]
  -C -t TOPIC [-p N] [-K DELIM] [-D DELIM] [-f FORMAT] [-J] [-o OFFSET] [-Z] [-c N] [-e] [-u]
  -G GROUP TOPIC...   Consume in a group, with the options of -C
  -L [-t TOPIC] [-J]  List metadata
  -Q -t TOPIC:PARTITION:TIMESTAMP
OFFSET: beginning, end, stored, N, -N or s@MS
FORMAT: %t topic, %p partition, %o offset, %T timestamp, %h headers, %k key, %s value, %K and %S their sizes";

/// The letters of the options without a value, and of those with one.
pub(crate) const SWITCHES: &str = "PCLQJZlequVh";
pub(crate) const WITH_VALUE: &str = "GbtpKDHkzcofX";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mode {
    Produce,
    Consume,
    Group,
    List,
    Query,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Arguments {
    options: Vec<(char, String)>,
    pub operands: Vec<String>,
}

impl Arguments {
    pub(crate) fn parse(args: &[String]) -> Step<Arguments> {
        let unknown = |advice| Stop::Error(with_advice("Error: unknown argument", advice));
        let mut parsed = Arguments::default();
        let mut args = args.iter();
        while let Some(arg) = args.next() {
            if arg == "--" {
                parsed.operands.extend(args.by_ref().cloned());
                break;
            }
            if arg == "--help" {
                parsed.options.push(('h', String::new()));
                continue;
            }
            if arg.starts_with("--") {
                return Err(unknown(message!("kcat-no-long-option", arg)));
            }
            let Some(letters) = arg.strip_prefix('-').filter(|letters| !letters.is_empty()) else {
                parsed.operands.push(arg.clone());
                continue;
            };

            // Options can be joined, and a value can be attached: `-Cqtorders` is `-C -q -t orders`.
            let mut letters = letters.chars();
            while let Some(letter) = letters.next() {
                if WITH_VALUE.contains(letter) {
                    let attached = letters.as_str();
                    let value = if attached.is_empty() { args.next().map(String::as_str) } else { Some(attached) };
                    let value = value.ok_or_else(|| unknown(message!("kcat-needs-value", letter)))?;
                    parsed.options.push((letter, value.to_owned()));
                    break;
                } else if !SWITCHES.contains(letter) {
                    return Err(unknown(message!("kcat-no-option", letter)));
                }
                parsed.options.push((letter, String::new()));
            }
        }
        Ok(parsed)
    }

    pub(crate) fn values(&self, letter: char) -> impl Iterator<Item = &str> {
        self.options
            .iter()
            .filter(move |(given, _)| *given == letter)
            .map(|(_, value)| value.as_str())
    }

    pub(crate) fn value(&self, letter: char) -> Option<&str> {
        self.values(letter).last()
    }

    pub(crate) fn has(&self, letter: char) -> bool {
        self.value(letter).is_some()
    }

    pub(crate) fn topic(&self) -> Step<&str> {
        self.value('t').ok_or_else(|| missing("-t <topic>"))
    }

    fn number(&self, letter: char) -> Step<Option<i32>> {
        let parse = |text: &str| {
            text.parse()
                .map_err(|_| error(format!("-{letter} expects a number, not {text}")))
        };
        self.value(letter).map(parse).transpose()
    }

    /// The value of -p. As in kcat, −1 means no particular partition.
    pub(crate) fn partition(&self) -> Step<Option<i32>> {
        Ok(self.number('p')?.filter(|partition| *partition != -1))
    }

    /// How many records to produce or consume at most.
    pub(crate) fn count(&self) -> Step<u64> {
        Ok(match self.number('c')? {
            Some(count @ 1..) => count.unsigned_abs().into(),
            _ => u64::MAX,
        })
    }

    /// The value with its escape sequences replaced.
    pub(crate) fn bytes(&self, letter: char) -> Option<Vec<u8>> {
        self.value(letter).map(unescape)
    }

    /// The last mode that is given.
    pub(crate) fn mode(&self) -> Option<Mode> {
        self.options.iter().rev().find_map(|(letter, _)| match letter {
            'P' => Some(Mode::Produce),
            'C' => Some(Mode::Consume),
            'G' => Some(Mode::Group),
            'L' => Some(Mode::List),
            'Q' => Some(Mode::Query),
            _ => None,
        })
    }

    /// Prints a line on stderr, unless -q is given.
    pub(crate) fn inform(&self, console: &mut Console, message: String) {
        if !self.has('q') {
            console.eprintln(format!("% {message}"));
        }
    }
}

pub(crate) fn missing(option: &str) -> Stop {
    Stop::error(format!("Error: {option} missing"))
}

/// Replaces `\n`, `\r`, `\t`, `\\` and `\xNN`.
pub(crate) fn unescape(text: &str) -> Vec<u8> {
    sh::Escapes::Kcat.bytes(text).unwrap_or_default()
}

pub(crate) fn flags() -> Vec<String> {
    SWITCHES
        .chars()
        .chain(WITH_VALUE.chars())
        .map(|letter| format!("-{letter}"))
        .collect()
}

/// The files that a producer reads. They include standard input, which selects the mode if none is given.
pub(crate) fn files(args: &[String]) -> Vec<(FileKind, String)> {
    let mut files = Vec::new();
    if let Ok(arguments) = Arguments::parse(args)
        && matches!(arguments.mode(), None | Some(Mode::Produce))
    {
        files.extend(arguments.operands.into_iter().map(|path| (FileKind::Text, path)));
        files.push((FileKind::Text, STDIN.to_owned()));
    }
    files
}

/// Whether kcat reads lines from a terminal with these arguments.
pub(crate) fn reads_input(args: &[String]) -> bool {
    Arguments::parse(args).is_ok_and(|given| given.mode() == Some(Mode::Produce) && given.operands.is_empty())
}

/// If kcat consumes with these arguments, whether it goes on until it is interrupted.
pub(crate) fn is_endless_consumer(args: &[String], has_input: bool) -> Option<bool> {
    let given = Arguments::parse(args).ok()?;
    let consumes = given
        .mode()
        .map_or(!has_input, |mode| matches!(mode, Mode::Consume | Mode::Group));
    consumes.then(|| !given.has('e') && !given.has('c'))
}
