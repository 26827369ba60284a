//! A tool's view of its process: arguments, files, standard streams and exit code.

use std::fmt::Display;

use super::options::{Options, is_inline_json};
use super::{Environment, datetime};
use crate::client::ConfigError;
use crate::node::{Address, ConsoleOutput, Exception};
use crate::ordered::BTreeMap;

pub type Properties = BTreeMap<String, String>;

/// 128 + SIGINT.
pub const INTERRUPTED: i32 = 130;

/// Among the environment's files, the text of redirected standard input.
pub const STDIN: &str = "/dev/stdin";

/// What a tool's own remarks begin with on stderr.
pub const HINT_PREFIX: &str = "steplog: ";

/// Why a tool does not continue.
#[derive(Debug)]
pub enum Stop {
    /// Not a failure: a script waits for a call, or the tool has printed its help and exited.
    Pending,
    /// The arguments are wrong. Exit code 1.
    Usage(String),
    /// A line for stderr. Exit code 1.
    Error(String),
    /// The error has been printed. Exit code 1.
    Reported,
    /// An exception that the tool may catch.
    Throw(Exception),
}

pub type Step<T> = Result<T, Stop>;

impl From<String> for Stop {
    fn from(message: String) -> Stop {
        Stop::Usage(message)
    }
}

impl From<&str> for Stop {
    fn from(message: &str) -> Stop {
        Stop::Usage(message.to_owned())
    }
}

impl From<Exception> for Stop {
    fn from(exception: Exception) -> Stop {
        Stop::Throw(exception)
    }
}

impl From<ConfigError> for Stop {
    fn from(error: ConfigError) -> Stop {
        Stop::Error(error.to_string())
    }
}

/// Turns a thrown exception into a value.
pub fn catch<T>(step: Step<T>) -> Step<Result<T, Exception>> {
    match step {
        Err(Stop::Throw(exception)) => Ok(Err(exception)),
        other => other.map(Ok),
    }
}

/// Replaces a thrown exception.
pub fn rethrow<T>(step: Step<T>, map: impl FnOnce(Exception) -> Stop) -> Step<T> {
    catch(step)?.map_err(map)
}

#[derive(Debug, Clone)]
pub struct Invocation {
    pub args: Vec<String>,
    pub options: Options,
    pub environment: Environment,
}

impl Invocation {
    /// The file that a flag names, or its inline JSON.
    pub fn text_file(&self, flag: &str) -> Step<&str> {
        let path = self.options.required(flag)?;
        let text =
            if is_inline_json(path) { Some(path) } else { self.environment.text_files.get(path).map(|text| &**text) };
        let hint =
            if flag.contains("json") { format!(" Give the JSON itself: --{flag} '{{…}}'") } else { String::new() };
        text.ok_or_else(|| Stop::Error(format!("Cannot read {path}: this console has no such file.{hint}")))
    }

    /// The files that `file_flags` name, overridden by the `key=value` pairs of `pair_flags`.
    pub fn properties(&self, file_flags: &[&str], pair_flags: &[&str]) -> Step<Properties> {
        let mut properties = Properties::new();
        for path in file_flags.iter().filter_map(|flag| self.options.value(flag)) {
            let Some(file) = self.environment.property_files.get(path) else {
                let hint =
                    pair_flags.first().map(|flag| format!(" Use --{flag} KEY=VALUE instead.")).unwrap_or_default();
                return Err(Stop::Error(format!("Cannot read {path}: this console has no such file.{hint}")));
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
    pub fn client_config(&self, mut config: Properties, client_id: &str) -> Step<Properties> {
        let given = self.options.required("bootstrap-server")?;
        for address in given.split(',') {
            if let Err(why) = Address::parse(address) {
                let detail = if address.contains(':') { format!("{address}: {why}.") } else { String::new() };
                return Err(format!("Please provide valid host:port like host1:9091,host2:9092\n{detail}").into());
            }
        }
        config.insert("bootstrap.servers".into(), self.environment.bootstrap.as_deref().unwrap_or(given).into());
        config.entry("client.id".into()).or_insert_with(|| client_id.into());
        Ok(config)
    }

    /// Kafka's readers and formatters take any other value than `true` for false, also `"true"` in quotes.
    pub fn warn_of_invalid_booleans(&self, console: &mut Console) {
        let pair_flags = ["reader-property", "formatter-property", "property"];
        for (key, value) in self.properties(&["reader-config", "formatter-config"], &pair_flags).unwrap_or_default() {
            let is_boolean = ["print.", "parse.", "ignore."].iter().any(|prefix| key.starts_with(prefix));
            if is_boolean && !is_true(&value) && !value.trim().eq_ignore_ascii_case("false") {
                console.hint(format!("`{key}={value}` counts as false: write `{key}=true` to turn it on"));
            }
        }
    }

    /// Fails if a flag is given in both spellings. Returns whether the deprecated one is used.
    pub fn uses_deprecated(&self, deprecated: &str, current: &str) -> Step<bool> {
        if self.options.has(deprecated) && self.options.has(current) {
            return Err(format!("Options --{deprecated} and --{current} cannot be specified together.").into());
        }
        Ok(self.options.has(deprecated))
    }
}

/// Whether a property is `true`, as Kafka's readers and formatters parse it.
pub fn is_true(value: &str) -> bool {
    value.trim().eq_ignore_ascii_case("true")
}

/// Collects the output of one input.
#[derive(Debug)]
pub struct Console {
    pub wall_ms: i64,
    pub output: Vec<ConsoleOutput>,
    /// Drops output, while a script repeats steps that have already printed theirs.
    pub muted: bool,
    /// Set with an error that does not change the exit code.
    pub has_failed: bool,
}

impl Console {
    pub fn new(wall_ms: i64) -> Console {
        Console { wall_ms, output: Vec::new(), muted: false, has_failed: false }
    }

    fn push(&mut self, output: ConsoleOutput) {
        if !self.muted {
            self.output.push(output);
        }
    }

    pub fn write(&mut self, bytes: Vec<u8>) {
        self.push(ConsoleOutput::Stdout(bytes.into()));
    }

    pub fn println(&mut self, text: impl Display) {
        self.write(format!("{text}\n").into_bytes());
    }

    pub fn eprintln(&mut self, text: impl Display) {
        self.push(ConsoleOutput::Stderr(format!("{text}\n").into()));
    }

    /// A remark of steplog's own, which Kafka's tool does not print.
    pub fn hint(&mut self, text: impl Display) {
        self.eprintln(format!("{HINT_PREFIX}{text}"));
    }

    /// A line in the format of Kafka's tools-log4j2.yaml. `logger` is relative to `org.apache.kafka`.
    pub fn log(&mut self, level: &str, logger: &str, message: impl Display) {
        self.eprintln(format!("[{}] {level} {message} (org.apache.kafka.{logger})", datetime::format(self.wall_ms)));
    }

    pub fn exit(&mut self, code: i32) {
        self.output.push(ConsoleOutput::Exit(code));
    }

    /// Ends the tool, unless it only waits.
    pub fn stop(&mut self, stop: Stop) {
        match stop {
            Stop::Pending => return,
            Stop::Usage(message) => self.eprintln(format!("{message}\nUse --help to list the options.")),
            Stop::Error(message) => self.eprintln(message),
            Stop::Reported => {}
            Stop::Throw(exception) => self.eprintln(super::java::stack_trace(&exception)),
        }
        self.exit(1);
    }
}
