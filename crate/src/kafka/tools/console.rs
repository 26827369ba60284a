//! A tool's view of its process: arguments, files, standard streams and exit code. [`Console`] is the tool's output,
//! and is unrelated to the page's console in `crate::lab::console`.

use std::fmt::Display;

use super::options::{Options, is_inline_json};
use super::{Environment, datetime};
use crate::basics::message::{Argument, Message, message};
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::ConfigError;
use crate::protocol::node::{Address, ConsoleOutput, Exception};

pub(crate) type Properties = BTreeMap<String, String>;

/// The exit code after Ctrl-C: 128 + SIGINT.
pub(crate) const INTERRUPTED: i32 = 130;

/// The path under which the environment has the text of redirected standard input.
pub(crate) const STDIN: &str = "/dev/stdin";

/// A write to stderr in steplog's own words. It keeps its translations, so a terminal can show the reader's language.
#[derive(Debug, Clone)]
pub(crate) enum Remark {
    /// Advice that Kafka's tool does not print. On stderr it follows `steplog: `.
    Hint(Message),
    /// An error, with equally many lines in every language. The lines that Kafka's tool prints are not translated.
    Error(Message),
}

/// Why a tool does not continue. A plain text or a [`Message`] converts to [`Stop::Usage`], and an exception to
/// [`Stop::Throw`].
#[derive(Debug)]
pub(crate) enum Stop {
    /// The tool has not failed: a script waits for a call, or the tool has printed its help and exited.
    Pending,
    /// The arguments are wrong. Exit code 1.
    Usage(Message),
    /// A line for stderr. Exit code 1.
    Error(Message),
    /// The error has been printed. Exit code 1.
    Reported,
    /// An exception that the tool may catch.
    Throw(Exception),
}

/// The result of a part of a tool's work.
pub(crate) type Step<T> = Result<T, Stop>;

impl Stop {
    /// An error in the words of Kafka's tool.
    pub(crate) fn error(text: String) -> Stop {
        Stop::Error(Message::verbatim(text))
    }
}

/// An error in the words of Kafka's tool, with our advice on the next line.
pub(crate) fn with_advice(error: &str, advice: Message) -> Message {
    Message::joined(vec![Message::verbatim(error), advice], "\n")
}

impl From<Message> for Stop {
    fn from(message: Message) -> Stop {
        Stop::Usage(message)
    }
}

impl From<String> for Stop {
    fn from(message: String) -> Stop {
        Stop::Usage(Message::verbatim(message))
    }
}

impl From<&str> for Stop {
    fn from(message: &str) -> Stop {
        Stop::Usage(Message::verbatim(message))
    }
}

impl From<Exception> for Stop {
    fn from(exception: Exception) -> Stop {
        Stop::Throw(exception)
    }
}

impl From<ConfigError> for Stop {
    fn from(error: ConfigError) -> Stop {
        Stop::Error(error.to_message())
    }
}

/// Turns a thrown exception into a value.
pub(crate) fn catch<T>(step: Step<T>) -> Step<Result<T, Exception>> {
    match step {
        Err(Stop::Throw(exception)) => Ok(Err(exception)),
        other => other.map(Ok),
    }
}

/// Replaces a thrown exception.
pub(crate) fn rethrow<T>(step: Step<T>, map: impl FnOnce(Exception) -> Stop) -> Step<T> {
    catch(step)?.map_err(map)
}

/// What a tool was started with.
#[derive(Debug, Clone)]
pub(crate) struct Invocation {
    pub args: Vec<String>,
    pub options: Options,
    pub environment: Environment,
}

impl Invocation {
    /// The file that a flag names, or its inline JSON.
    pub(crate) fn text_file(&self, flag: &str) -> Step<&str> {
        let path = self.options.required(flag)?;
        if is_inline_json(path) {
            return Ok(path);
        }

        match self.environment.text_files.get(path) {
            Some(text) => Ok(text),
            None if flag.contains("json") => Err(Stop::Error(message!("tool-no-json-file", path, flag))),
            None => Err(Stop::Error(message!("tool-no-file", path))),
        }
    }

    /// The files that `file_flags` name, overridden by the `key=value` pairs of `pair_flags`.
    pub(crate) fn properties(&self, file_flags: &[&str], pair_flags: &[&str]) -> Step<Properties> {
        let mut properties = Properties::new();
        for path in file_flags.iter().filter_map(|flag| self.options.value(flag)) {
            let Some(file) = self.environment.property_files.get(path) else {
                return Err(Stop::Error(match pair_flags.first() {
                    Some(flag) => message!("tool-no-properties-file", path, flag),
                    None => message!("tool-no-file", path),
                }));
            };
            properties.extend(file.clone());
        }

        for pair in pair_flags.iter().flat_map(|flag| self.options.values(flag)) {
            let (key, value) = pair.split_once('=').unwrap_or((pair, ""));
            properties.insert(key.to_owned(), value.to_owned());
        }
        Ok(properties)
    }

    /// Adds `bootstrap.servers`, and `client.id` unless it is set.
    pub(crate) fn client_config(&self, mut config: Properties, client_id: &str) -> Step<Properties> {
        let given = self.options.required("bootstrap-server")?;
        for address in given.split(',') {
            if let Err(why) = Address::parse(address) {
                let detail = if address.contains(':') { format!("{address}: {why}.") } else { String::new() };
                return Err(format!("Please provide valid host:port like host1:9091,host2:9092\n{detail}").into());
            }
        }

        let servers = self.environment.bootstrap_servers(given).map_err(Stop::Error)?;
        config.insert("bootstrap.servers".into(), servers);
        config.entry("client.id".into()).or_insert_with(|| client_id.into());
        Ok(config)
    }

    /// Warns of values that count as false. Kafka's readers and formatters accept only `true`, not even `"true"`.
    pub(crate) fn warn_of_invalid_booleans(&self, console: &mut Console) {
        let pair_flags = ["reader-property", "formatter-property", "property"];
        let properties = self.properties(&["reader-config", "formatter-config"], &pair_flags);

        for (key, value) in properties.unwrap_or_default() {
            let is_boolean = ["print.", "parse.", "ignore."]
                .iter()
                .any(|prefix| key.starts_with(prefix));
            if is_boolean && !is_true(&value) && !value.trim().eq_ignore_ascii_case("false") {
                console.hint(message!("tool-counts-as-false", key, value));
            }
        }
    }

    /// Fails if a flag is given in both spellings. Returns whether the deprecated one is used.
    pub(crate) fn uses_deprecated(&self, deprecated: &str, current: &str) -> Step<bool> {
        if self.options.has(deprecated) && self.options.has(current) {
            return Err(format!("Options --{deprecated} and --{current} cannot be specified together.").into());
        }
        Ok(self.options.has(deprecated))
    }
}

/// Whether a property is `true`, as Kafka's readers and formatters parse it.
pub(crate) fn is_true(value: &str) -> bool {
    value.trim().eq_ignore_ascii_case("true")
}

/// Collects what a tool prints while it handles one input.
#[derive(Debug)]
pub(crate) struct Console {
    pub wall_ms: i64,
    pub output: Vec<ConsoleOutput>,
    /// The remarks, each with the index of its text in `output`.
    pub remarks: Vec<(usize, Remark)>,
    /// Whether output is dropped. An admin script sets this while it repeats steps that have already printed theirs.
    pub muted: bool,
    /// A line of the first error that does not change the exit code.
    pub error: Option<String>,
    /// See [`Console::note_reduced_test`].
    pub is_reduced: bool,
}

impl Console {
    pub(crate) fn new(wall_ms: i64) -> Console {
        Console { wall_ms, output: Vec::new(), remarks: Vec::new(), muted: false, error: None, is_reduced: false }
    }

    fn push(&mut self, output: ConsoleOutput) {
        if !self.muted {
            self.output.push(output);
        }
    }

    pub(crate) fn write(&mut self, bytes: Vec<u8>) {
        self.push(ConsoleOutput::Stdout(bytes.into()));
    }

    pub(crate) fn println(&mut self, text: impl Display) {
        self.write(format!("{text}\n").into_bytes());
    }

    pub(crate) fn eprintln(&mut self, text: impl Display) {
        self.push(ConsoleOutput::Stderr(format!("{text}\n").into()));
    }

    pub(crate) fn remark(&mut self, remark: Remark) {
        if self.muted {
            return;
        }

        let index = self.output.len();
        match &remark {
            Remark::Hint(message) => self.eprintln(format!("steplog: {message}")),
            Remark::Error(message) => self.eprintln(message),
        }
        self.remarks.push((index, remark));
    }

    pub(crate) fn hint(&mut self, message: Message) {
        self.remark(Remark::Hint(message));
    }

    /// Records that a simulated performance test does less than was requested, and prints a hint that says so.
    pub(crate) fn note_reduced_test(&mut self, hint: Message) {
        self.is_reduced = true;
        self.hint(hint);
    }

    /// Notes an error that the caller prints, and after which the tool still exits with 0.
    pub(crate) fn note_error(&mut self, text: &str) {
        self.error
            .get_or_insert_with(|| text.lines().next().unwrap_or_default().to_owned());
    }

    /// Removes the first exit and everything after it, and returns its code.
    pub(crate) fn take_exit(&mut self) -> Option<i32> {
        let (end, code) = self
            .output
            .iter()
            .enumerate()
            .find_map(|(index, output)| match output {
                ConsoleOutput::Exit(code) => Some((index, *code)),
                ConsoleOutput::Stdout(_) | ConsoleOutput::Stderr(_) => None,
            })?;

        self.output.truncate(end);
        self.remarks.retain(|(index, _)| *index < end);
        Some(code)
    }

    /// A line in the format of Kafka's tools-log4j2.yaml. `logger` is relative to `org.apache.kafka`.
    pub(crate) fn log(&mut self, level: &str, logger: &str, message: impl Display) {
        self.eprintln(format!("[{}] {level} {message} (org.apache.kafka.{logger})", datetime::format(self.wall_ms)));
    }

    pub(crate) fn exit(&mut self, code: i32) {
        self.output.push(ConsoleOutput::Exit(code));
    }

    /// Ends the tool, unless it only waits.
    pub(crate) fn stop(&mut self, stop: Stop) {
        match stop {
            Stop::Pending => return,
            Stop::Usage(message) => {
                self.remark(Remark::Error(Message::joined(vec![message, message!("tool-use-help")], "\n")))
            }
            Stop::Error(message) => self.remark(Remark::Error(message)),
            Stop::Reported => {}
            Stop::Throw(exception) => self.eprintln(super::java::stack_trace(&exception)),
        }
        self.exit(1);
    }
}
