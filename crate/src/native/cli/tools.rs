//! `steplog topics`, `steplog console-consumer` and Kafka's other tools, on sockets and the standard streams.
//!
//! The tool is a node, which a shell drives on the main thread. Standard input and output block, so each has a thread
//! of its own:
//!
//! ```text
//! read_input --ConsoleInput--> tool --ConsoleOutput--> write_output --exit code--> wait_for_exit
//! ```
//!
//! `write_output` also reports each write back to the tool, and `wait_for_exit` passes on a signal.

use std::io::{self, IsTerminal, Write};
use std::process::ExitCode;
use std::sync::mpsc::{Receiver, Sender, SyncSender, channel, sync_channel};

use clap::error::ErrorKind;
use clap::{Arg, ArgMatches, FromArgMatches, Subcommand};
use tokio::sync::{mpsc, oneshot};

use super::Outcome;
use crate::kafka::tools::{Environment, FileKind, Tool, ToolKind};
use crate::native::os::StopSignals;
use crate::native::shell::{self, Clock, Order, Parts, Report};
use crate::native::text;
use crate::protocol::node::{CallId, Command, ConsoleInput, ConsoleOutput, Reply};

/// How many lines of standard input may be read before the console producer has taken them.
const UNCONSUMED_LINES_MAX: usize = 1024;
/// A process that a signal ends exits with this plus the signal's number.
const SIGNALLED: i32 = 128;
/// The exit code if the tool ends without giving one.
const NO_EXIT_CODE: i32 = 1;

/// Clap passes the arguments through: each tool parses them as Kafka's does.
#[derive(Debug)]
pub(crate) struct Arguments {
    kind: ToolKind,
    args: Vec<String>,
}

impl FromArgMatches for Arguments {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Arguments, clap::Error> {
        let tool = matches
            .subcommand()
            .and_then(|(name, matches)| Some((ToolKind::from_name(name)?, matches)));
        let (kind, matches) = tool.ok_or_else(|| clap::Error::new(ErrorKind::InvalidSubcommand))?;
        Ok(Arguments { kind, args: matches.get_many("args").into_iter().flatten().cloned().collect() })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Arguments::from_arg_matches(matches).map(|arguments| *self = arguments)
    }
}

impl Subcommand for Arguments {
    fn augment_subcommands(command: clap::Command) -> clap::Command {
        command.subcommands(native_tools().map(|kind| {
            let args = Arg::new("args")
                .num_args(0..)
                .allow_hyphen_values(true)
                .help("--help lists them");
            clap::Command::new(subcommand(kind)).disable_help_flag(true).arg(args)
        }))
    }

    fn augment_subcommands_for_update(command: clap::Command) -> clap::Command {
        Arguments::augment_subcommands(command)
    }

    fn has_subcommand(name: &str) -> bool {
        native_tools().any(|kind| subcommand(kind) == name)
    }
}

/// The tools of this binary: all but kcat, which runs only in the page.
pub(crate) fn native_tools() -> impl Iterator<Item = ToolKind> {
    ToolKind::KINDS.iter().copied().filter(|kind| *kind != ToolKind::Kcat)
}

/// kafka-cluster keeps its prefix, because `steplog cluster` runs a local cluster.
pub(crate) fn subcommand(kind: ToolKind) -> &'static str {
    if kind == ToolKind::Cluster { "kafka-cluster" } else { kind.name() }
}

/// Runs a tool. The exit code is that of Kafka's tool.
pub(crate) fn execute(Arguments { kind, args }: Arguments) -> ExitCode {
    match run_to_exit(kind, &args) {
        Ok(code) => ExitCode::from(u8::try_from(code).unwrap_or(1)),
        Err(error) => Outcome::Failed(error).exit(),
    }
}

fn run_to_exit(kind: ToolKind, args: &[String]) -> Result<i32, String> {
    let cannot_run = |error: io::Error| format!("cannot run {}: {error}", kind.name());
    let environment = environment(kind, args)?;
    let runtime = super::runtime().map_err(cannot_run)?;

    let code = runtime.block_on(run(kind, Tool::new(kind, args, environment)));
    // Do not wait for a name lookup that is still running.
    runtime.shutdown_background();
    code.map_err(cannot_run)
}

fn environment(kind: ToolKind, args: &[String]) -> Result<Environment, String> {
    let mut environment = Environment::new(super::random_seed());
    environment.flow_control = true;
    for (file_kind, path) in kind.files(args) {
        let decode = if file_kind == FileKind::Properties { text::decode_properties } else { text::decode };
        let text = std::fs::read(&path).and_then(|bytes| decode(&bytes));
        let text = text.map_err(|error| format!("cannot read {path}: {error}"))?;
        environment
            .add_file(file_kind, path, &text)
            .map_err(|error| error.to_string())?;
    }
    Ok(environment)
}

#[derive(Clone)]
struct ToolInput(mpsc::UnboundedSender<Order>);

impl ToolInput {
    /// Sending fails only after the tool has exited.
    fn send(&self, input: ConsoleInput) {
        let _ = self.0.send(Order::Command(CallId(0), Command::Console(input)));
    }
}

/// Runs the tool with its input and output threads, and returns its exit code.
async fn run(kind: ToolKind, tool: Tool) -> io::Result<i32> {
    let (orders, order_receiver) = mpsc::unbounded_channel();
    let input = ToolInput(orders);
    let (output, output_receiver) = channel();
    let (exit_sender, exit) = oneshot::channel();
    // This bounded channel is a semaphore. It holds one item for each line that the producer has not taken yet.
    let (reserve_line, unconsumed_lines) = sync_channel(UNCONSUMED_LINES_MAX);
    let signals = StopSignals::install()?;

    let writer_input = input.clone();
    let tool_output = output.clone();
    std::thread::Builder::new().spawn(move || exit_sender.send(write_output(&output_receiver, &writer_input)))?;

    let report = Box::new(move |report| match report {
        Report::Reply(_, Reply::Console(text)) => _ = tool_output.send(text),
        // The producer has taken a line, so one more may be read.
        Report::Reply(_, Reply::Returned) => _ = unconsumed_lines.try_recv(),
        _ => {}
    });
    let parts = Parts {
        node: tool,
        flusher: shell::no_flusher(),
        clock: Clock::starting_now(),
        routes: shell::Routes::default(),
        report,
    };

    let supervise = async move {
        if kind == ToolKind::ConsoleProducer {
            let input = input.clone();
            std::thread::Builder::new().spawn(move || read_input(&input, &reserve_line, &output))?;
        }

        io::Result::Ok(wait_for_exit(exit, signals, &input).await)
    };

    tokio::select! {
        // The tool starts first, so that its warnings precede the prompt.
        biased;
        _ = shell::drive(parts, order_receiver) => Ok(NO_EXIT_CODE),
        code = supervise => code,
    }
}

/// Waits for the tool's exit code, or for signals.
///
/// The first signal interrupts the tool, which then closes cleanly. A second signal exits at once, without waiting for
/// the cluster or for a full pipe. In both cases the exit code is that of the first signal.
async fn wait_for_exit(mut exit: oneshot::Receiver<i32>, mut signals: StopSignals, input: &ToolInput) -> i32 {
    let first_signal = tokio::select! {
        code = &mut exit => return code.unwrap_or(NO_EXIT_CODE),
        signal = signals.next() => signal,
    };

    input.send(ConsoleInput::Interrupt);
    tokio::select! {
        _ = exit => {}
        _ = signals.next() => {}
    }
    SIGNALLED + first_signal.number
}

/// Writes the tool's output until the tool exits, and returns its exit code.
fn write_output(output: &Receiver<ConsoleOutput>, input: &ToolInput) -> i32 {
    let mut stdout = io::stdout().lock();
    // A Windows console rejects bytes that are not UTF-8.
    let is_text_only = cfg!(windows) && stdout.is_terminal();

    for item in output {
        match item {
            ConsoleOutput::Stdout(mut bytes) => {
                if is_text_only {
                    bytes = String::from_utf8_lossy(&bytes).into_owned().into();
                }
                let written = stdout.write_all(&bytes).and_then(|()| stdout.flush());
                input.send(if written.is_ok() { ConsoleInput::OutputWritten } else { ConsoleInput::OutputClosed });
            }
            ConsoleOutput::Stderr(bytes) => _ = io::stderr().write_all(&bytes),
            ConsoleOutput::Exit(code) => return code,
        }
    }
    NO_EXIT_CODE
}

/// Passes the lines of standard input to the tool. `reserve_line` blocks while too many lines wait for the producer.
fn read_input(input: &ToolInput, reserve_line: &SyncSender<()>, output: &Sender<ConsoleOutput>) {
    let is_interactive = io::stdin().is_terminal() && io::stdout().is_terminal();
    let mut lines = text::lines(io::stdin());
    while reserve_line.send(()).is_ok() {
        if is_interactive {
            let _ = output.send(ConsoleOutput::Stdout(">".into()));
        }
        match lines.next() {
            Some(Ok(line)) => input.send(ConsoleInput::Line(line.into())),
            Some(Err(error)) => {
                let _ = output
                    .send(ConsoleOutput::Stderr(format!("steplog: cannot read standard input: {error}\n").into()));
                return input.send(ConsoleInput::Interrupt);
            }
            None => return input.send(ConsoleInput::EndOfInput),
        }
    }
}
