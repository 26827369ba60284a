//! The released `tools::command_line::parse`, for programs that run Kafka's tools themselves. It parses one shell
//! command, without variables or files.

use crate::sh::{self, Command, Operation, SyntaxError, Word};
use crate::tools::ToolKind;
use crate::tools::command_line::{DUMP_LOG, DockerVerb, Launch};

const ONE_COMMAND: &str = "expected one command without redirections; only `echo` and `printf` can feed a tool";

#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct CommandLine {
    /// The name after `docker exec`.
    pub container: Option<String>,
    pub program: Program,
}

#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum Program {
    Empty,
    /// The command continues on the next line.
    Incomplete,
    Help,
    Clear,
    /// `input` is all of standard input, if it comes from a pipe.
    Tool {
        kind: ToolKind,
        args: Vec<String>,
        input: Option<Vec<String>>,
    },
    DumpLog {
        args: Vec<String>,
    },
    Ls {
        paths: Vec<String>,
        long: bool,
    },
    Docker {
        verb: DockerVerb,
        names: Vec<String>,
    },
    DockerPs,
}

impl ToolKind {
    /// The tools of the first release that had any. Its length is part of its type, so it cannot grow.
    #[doc(hidden)]
    pub const ALL: [ToolKind; 10] = [
        ToolKind::Topics,
        ToolKind::ConsoleProducer,
        ToolKind::ConsoleConsumer,
        ToolKind::ConsumerGroups,
        ToolKind::Configs,
        ToolKind::GetOffsets,
        ToolKind::Transactions,
        ToolKind::LeaderElection,
        ToolKind::DeleteRecords,
        ToolKind::MetadataQuorum,
    ];
}

/// Parses one command. Continued lines are joined with `\n`. The error is a message for the user.
pub fn parse(line: &str) -> Result<CommandLine, String> {
    let script = match sh::parse(line) {
        Err(SyntaxError::Incomplete) => return Ok(CommandLine { container: None, program: Program::Incomplete }),
        Err(SyntaxError::Invalid(message) | SyntaxError::IncompleteUnsupported(message)) => {
            return Err(message.to_string());
        }
        Ok(line) => line.script,
    };

    // The words of each command of the only pipeline. An entry is `None` if its command has more than plain words.
    let mut stages = Vec::new();
    for operation in &script {
        match operation {
            Operation::Statement(_) | Operation::Jump(_) | Operation::BeginSubshell { .. } => {}
            Operation::Pipeline(commands) if stages.is_empty() => stages = commands.iter().map(plain_words).collect(),
            _ => return Err(ONE_COMMAND.to_owned()),
        }
    }

    let (piped, words) = match stages.as_slice() {
        [] => (None, &[][..]),
        [Some(words)] => (None, words.as_slice()),
        [Some(source), Some(words)] => (Some(piped_text(source)?), words.as_slice()),
        _ => return Err(ONE_COMMAND.to_owned()),
    };

    let launch = Launch::of(words);
    let program = program(&launch, piped.map(|text| text.lines().map(str::to_owned).collect()))?;
    Ok(CommandLine { container: launch.container.map(str::to_owned), program })
}

/// The output of the command before the pipe, which must be `echo` or `printf`.
fn piped_text(source: &[String]) -> Result<String, String> {
    match source.split_first() {
        Some((name, args)) if name == "echo" => sh::echo(args).map_err(|error| error.to_string()),
        Some((name, args)) if name == "printf" => sh::printf(args).map_err(|error| error.to_string()),
        _ => Err(ONE_COMMAND.to_owned()),
    }
}

/// The words of a command. `None` if it has a redirection, or a word that needs expanding.
fn plain_words(command: &Command) -> Option<Vec<String>> {
    if !command.redirections.is_empty() {
        return None;
    }
    command.words.iter().map(Word::unexpanded).collect()
}

fn program(Launch { name, args, .. }: &Launch<'_>, input: Option<Vec<String>>) -> Result<Program, String> {
    if let Some(kind) = ToolKind::from_name(name) {
        return Ok(Program::Tool { kind, args: args.to_vec(), input });
    }
    if input.is_some() {
        return Err(ONE_COMMAND.to_owned());
    }

    let (flags, operands): (Vec<String>, Vec<String>) = args.iter().cloned().partition(|arg| arg.starts_with('-'));
    Ok(match (name.as_str(), operands.split_first()) {
        ("", _) => Program::Empty,
        ("help", _) => Program::Help,
        ("clear" | "cls", _) => Program::Clear,
        (DUMP_LOG, _) => Program::DumpLog { args: args.to_vec() },
        ("ls" | "ll" | "dir", _) => {
            Program::Ls { paths: operands, long: name != "ls" || flags.iter().any(|flag| flag.contains('l')) }
        }
        ("docker", Some((verb, []))) if verb == "ps" => Program::DockerPs,
        ("docker", Some((verb, names @ [_, ..])))
            if flags.is_empty()
                && let Some(verb) = DockerVerb::named(verb) =>
        {
            Program::Docker { verb, names: names.to_vec() }
        }
        _ => return Err(format!("`{name}` with these arguments runs only in the page's console")),
    })
}
