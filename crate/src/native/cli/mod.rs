//! The command line: parsing, dispatch and exit codes.
//!
//! Each subcommand has a file, and a row in the tables of `crate::presentation::commands`. It prints its result on stdout, everything
//! else on stderr, and fails with an [`Outcome`]; only [`main`] turns that into an exit code.

mod broker;
mod cluster;
mod commands;
mod decode;
mod dump_log;
mod explain;
mod grade;
mod java;
mod knobs;
mod language;
mod list;
mod log_sizes;
mod memory_limit;
mod new;
mod options;
mod run;
mod run_java;
mod server_stop;
mod simulate;
mod tools;
mod topics;
mod trace;

use std::ffi::OsString;
use std::fmt::Display;
use std::io::Write;
use std::process::ExitCode;

use clap::error::{ContextKind, ErrorKind};
use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};

use super::{os, random_seed, runtime};
use crate::basics::message::{Language, Message, message};
use crate::basics::pasted::note_on_arguments;
use crate::kafka::tools::{AbsentTool, ToolKind, script_name};
use crate::presentation::commands::input_kind::InputKind;
use crate::presentation::commands::output::{ExitStatus, Output};

const BIND_ADVICE: &str = "--bind must be an address of this machine.";

/// How a command ended. Scripts rely on the exit codes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// 0: done; all structural facts hold.
    Success,
    /// 1: it ran and failed: a structural fact does not hold, or the server could not start or continue. The text is
    /// for stderr, and empty if the error was already printed.
    Failed(String),
    /// 2: the command line or an input file is invalid.
    Wrong(String),
    /// 3: this run mode does not support a step of the experiment.
    CannotDo(String),
}

impl Outcome {
    fn failed(what: &str, error: impl Display) -> Outcome {
        Outcome::Failed(format!("{what}: {error}"))
    }

    fn wrong(error: impl Display) -> Outcome {
        Outcome::Wrong(error.to_string())
    }

    fn exit(self) -> ExitCode {
        let (code, text) = match self {
            Outcome::Success => (0, String::new()),
            Outcome::Failed(text) => (1, text),
            Outcome::Wrong(text) => (2, text),
            Outcome::CannotDo(text) => (3, text),
        };

        super::logging::flush();
        if !text.is_empty() {
            remark(&text);
        }
        if code != 0
            && let Some(note) = note_on_arguments(&arguments())
        {
            let _ = writeln!(std::io::stderr(), "{}", note.text(language::of_errors(&arguments())));
        }
        ExitCode::from(code)
    }
}

fn arguments() -> Vec<String> {
    std::env::args_os()
        .skip(1)
        .map(|word| word.to_string_lossy().into())
        .collect()
}

/// Prints a result. The reader may close the pipe early (`steplog list | head -1`).
fn print(text: &str) {
    let _ = std::io::stdout().write_all(text.as_bytes());
}

/// Prints a line on stderr. `eprintln!` would panic if the terminal is gone.
fn remark(text: &str) {
    let _ = writeln!(std::io::stderr(), "steplog: {text}");
}

/// Prints the output of a command that the npm package has too.
fn print_output(Output { stdout, stderr, status }: Output) -> Result<(), Outcome> {
    print(&stdout);
    let _ = std::io::stderr().write_all(stderr.as_bytes());
    match status {
        ExitStatus::Success => Ok(()),
        ExitStatus::Failed => Err(Outcome::Failed(String::new())),
        ExitStatus::Invalid => Err(Outcome::Wrong(String::new())),
        ExitStatus::Unsupported => Err(Outcome::CannotDo(String::new())),
    }
}

#[derive(Debug, Parser)]
#[command(name = "steplog", version, about = "A Kafka you can step through")]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    Broker(broker::Arguments),
    Cluster(cluster::Arguments),
    Decode(decode::Arguments),
    DumpLog(dump_log::Arguments),
    Explain(explain::Arguments),
    Grade(grade::Arguments),
    Java(java::Arguments),
    List(list::Arguments),
    LogSizes(log_sizes::Arguments),
    New(new::Arguments),
    Run(run::Arguments),
    ServerStart(broker::Arguments),
    ServerStop(server_stop::Arguments),
    Simulate(simulate::Arguments),
    Trace(trace::Arguments),
    #[command(flatten)]
    Tool(tools::Arguments),
}

/// The subcommand for a tool's name, which may be spelt as Kafka's script.
fn tool_subcommand(word: &OsString) -> Option<OsString> {
    let word = word.to_str()?;
    // `steplog cluster` runs a local cluster. It is not Kafka's tool kafka-cluster.
    if word == "cluster" {
        return None;
    }
    if let Some(kind) = ToolKind::from_name(word) {
        return Some(tools::subcommand(kind).into());
    }

    let name = script_name(word);
    ["dump-log", "server-start", "server-stop"]
        .into_iter()
        .find(|known| *known == name)
        .map(OsString::from)
}

fn is_verb_of_kafka_cluster(word: &OsString) -> bool {
    ["cluster-id", "list-endpoints", "unregister"]
        .iter()
        .any(|verb| word == verb)
}

/// Accepts Kafka's script names, and turns `help TOOL` into `TOOL --help`, since the tools parse their own flags.
fn with_tool_aliases(mut args: Vec<OsString>) -> Vec<OsString> {
    match args.as_mut_slice() {
        [_, first, second] if *first == "help" => {
            if let Some(name) = tool_subcommand(second) {
                *first = name;
                *second = "--help".into();
            }
        }
        // A command such as `steplog cluster cluster-id` means Kafka's tool kafka-cluster, and not our `cluster`.
        [_, first, second, ..] if *first == "cluster" && is_verb_of_kafka_cluster(second) => {
            *first = tools::subcommand(ToolKind::Cluster).into();
        }
        [_, first, ..] => {
            if let Some(name) = tool_subcommand(first) {
                *first = name;
            }
        }
        _ => {}
    }
    args
}

/// Parses the command line and runs what it asks for.
pub fn main() -> ExitCode {
    // The npm command that may have launched this process cannot forward SIGKILL, so this process watches it and exits
    // with it. `Ok(false)` means that the launcher has already exited. If watching fails, the command still runs.
    if let Some(Ok(false)) = os::launcher().map(os::exit_with_parent) {
        return ExitCode::FAILURE;
    }

    let args = with_tool_aliases(std::env::args_os().collect());
    if args.get(1).is_some_and(|name| name == "server-start") && args.iter().any(|word| word == "-daemon") {
        let advice = "-daemon is not supported. Use a service manager, or `nohup steplog server-start FILE &`.";
        return Outcome::Wrong(advice.to_owned()).exit();
    }

    let matches = options::apply(commands::describe(Cli::command()), &args).try_get_matches_from(&args);
    let command = match matches.and_then(|matches| Cli::from_arg_matches(&matches)) {
        Ok(cli) => cli.command,
        Err(error) => return invalid_command_line(&error).exit(),
    };

    let result = match command {
        Command::Broker(arguments) | Command::ServerStart(arguments) => broker::execute(arguments),
        Command::Cluster(arguments) => cluster::execute(arguments),
        Command::Decode(arguments) => decode::execute(arguments),
        Command::DumpLog(arguments) => dump_log::execute(arguments),
        Command::Explain(arguments) => explain::execute(arguments),
        Command::Grade(arguments) => grade::execute(arguments),
        Command::Java(arguments) => java::execute(arguments),
        Command::List(arguments) => list::execute(arguments),
        Command::LogSizes(arguments) => log_sizes::execute(arguments),
        Command::New(arguments) => new::execute(arguments),
        Command::Run(arguments) if arguments.begins_with_java() => return run_java::execute(&arguments),
        Command::Run(arguments) => run::execute(arguments),
        Command::ServerStop(arguments) => server_stop::execute(arguments),
        Command::Simulate(arguments) => simulate::execute(arguments),
        Command::Trace(arguments) => trace::execute(arguments),
        Command::Tool(arguments) => return tools::execute(arguments),
    };
    result.err().unwrap_or(Outcome::Success).exit()
}

/// Explains a command line that clap has rejected. Clap also reports `--help` and `--version` as errors.
fn invalid_command_line(error: &clap::Error) -> Outcome {
    if error.kind() == ErrorKind::InvalidSubcommand
        && let Some(name) = error.get(ContextKind::InvalidSubcommand)
        && let Some(advice) = advice_for_absent_command(&name.to_string())
    {
        return Outcome::Wrong(advice);
    }

    if error.kind() == ErrorKind::UnknownArgument
        && let (Some(name), Some(option)) = (arguments().first(), error.get(ContextKind::InvalidArg))
        && options::is_only_in_npm(name, &option.to_string())
    {
        return Outcome::Wrong(format!(
            "{option} is an option of the npm package: install that, and run `npx steplog {name} --help`"
        ));
    }

    let language = language::of_errors(&arguments());
    if let Some(advice) = advice_for_unexpected_file(error) {
        return Outcome::Wrong(advice.text(language));
    }

    if language != Language::English
        && let Some(message) = language::parse_error(error)
    {
        return Outcome::Wrong(message.text(language));
    }

    let _ = error.print();
    if error.use_stderr() { Outcome::Wrong(String::new()) } else { Outcome::Success }
}

/// Names the command that takes a file, if clap has found that file in place of a command or as a surplus argument.
fn advice_for_unexpected_file(error: &clap::Error) -> Option<Message> {
    let context = match error.kind() {
        ErrorKind::InvalidSubcommand => ContextKind::InvalidSubcommand,
        ErrorKind::UnknownArgument => ContextKind::InvalidArg,
        _ => return None,
    };

    let argument = error.get(context)?.to_string();
    let advice = InputKind::of(&argument)?.advice(&argument);
    Some(message!("cli-unexpected-argument", argument).with_detail(&advice))
}

/// What to use instead of a well-known command that this binary does not have.
fn advice_for_absent_command(name: &str) -> Option<String> {
    if let Some(tool) = AbsentTool::from_name(name) {
        Some(tool.advice())
    } else if ToolKind::from_name(name) == Some(ToolKind::Kcat) {
        Some("kcat is not built in. The real kcat works against a steplog broker.".to_owned())
    } else if commands::is_only_in_npm(name) {
        Some(format!("`{name}` is a command of the npm package: install that, and run `npx steplog {name} --help`"))
    } else {
        None
    }
}
