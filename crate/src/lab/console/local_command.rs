//! Rewrites a command line for a reader's own bash, with Kafka's scripts on the `PATH` and a cluster on localhost.
//!
//! The line must not reach any other cluster. So each of its commands must be one of two kinds, and a line with any other
//! is refused:
//!
//! - A Kafka tool whose address flag has the local address. That flag overrides the tool's settings and files.
//! - A command that works only on text, files or variables.
//!
//! Only the words that name a tool or its address are replaced, so records stay as they are. The edited line is parsed
//! again, and is accepted once it needs no further edit.

use std::ops::Range;

use serde::Serialize;

use super::commands::is_one_of;
use super::placeholders::is_address_list;
use super::spelling::BOOTSTRAP;
use crate::basics::sh::{
    self, Command, Edit, FILTERS, InlineShell, Line, Operation, Redirection, Repair, SyntaxError, Word,
};
use crate::kafka::tools::command_line::{ArgumentRole, DUMP_LOG, EnvironmentChange, Launch};
use crate::kafka::tools::{AbsentTool, ToolKind};

const ADDRESS: &str = BOOTSTRAP[1];
/// One edit can reveal the need for another. Without `.bat`, for example, a `^` no longer continues a line.
const ROUNDS_MAX: usize = 8;

// Each of these lists has the names of commands, separated by spaces.
/// The commands that change nothing, besides the filters. They may move out of a container.
const PRINTERS: &str = "echo printf seq sleep true false :";
const OTHER_LOCAL_COMMANDS: &str =
    "cd clear cp export hostname jps ls mkdir mv nano ps pwd rm set tee touch unset vi vim";
const BROKER_MANAGERS: &str = "docker exit kill systemctl tar wget kafka-server-start kafka-server-stop \
                               zookeeper-server-start zookeeper-server-stop";

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
enum LocalRefusal {
    /// The next line continues this one.
    Incomplete,
    /// The line installs, starts or stops Kafka, or needs its container.
    ManagesBrokers,
    /// Nothing guarantees that the line reaches only the local cluster.
    MayReachOthers,
}

#[derive(Debug, Clone, Default, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct LocalCommand {
    /// The line for bash. If it is refused, this is the line as it was written, without its prompt.
    text: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    refusal: Option<LocalRefusal>,
    is_adapted: bool,
    has_placeholder: bool,
    /// The Kafka tools in the line, such as `kafka-topics` and `kcat`.
    tools: Vec<String>,
    /// Whether a producer in the line reads the terminal.
    reads_terminal: bool,
    /// Whether `text` ends with the last word of such a producer, so that a redirection can be appended.
    ends_with_producer: bool,
    has_consumer: bool,
    has_endless_consumer: bool,
    /// The addresses in the line as it was written.
    addresses: Vec<WrittenAddress>,
}

/// The address of a cluster's brokers, or of its ZooKeeper.
#[derive(Debug, Clone, Default, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
struct WrittenAddress {
    /// The address as one word for a shell. It is absent if the text does not tell it, as with a variable.
    #[serde(skip_serializing_if = "Option::is_none")]
    text: Option<String>,
    is_zookeeper: bool,
    /// The container in which the command with this address runs.
    #[serde(skip_serializing_if = "Option::is_none")]
    container: Option<String>,
}

impl LocalCommand {
    pub(crate) fn of(line: &str) -> LocalCommand {
        let written = sh::without_prompt(line).replace("\r\n", "\n");
        let mut local = LocalCommand::default();
        match sh::parse(&written) {
            Ok(line) => calls_of(&line).iter().for_each(|call| local.note_addresses(call)),
            Err(_) if written.contains(BOOTSTRAP[0]) => local.addresses.push(WrittenAddress::default()),
            Err(_) => {}
        }

        match rewritten(written.clone()) {
            Ok((text, line)) => {
                local.is_adapted = text != written;
                local.has_placeholder = line.repairs.contains(&Repair::Placeholder);
                local.text = text;
                calls_of(&line).iter().for_each(|call| local.note_tool(call));
            }
            Err(refusal) => {
                local.refusal = Some(refusal);
                local.text = written;
            }
        }
        local
    }

    fn note_addresses(&mut self, call: &Call<'_>) {
        // The tools that the console lacks spell their address as `kafka-topics` does.
        let like_topics = AbsentTool::from_name(&call.name).map(|_| ToolKind::Topics);
        let Some(kind) = call.tool.or(like_topics) else { return };

        for Argument { word, text, role } in call.arguments(kind) {
            let is_zookeeper = role == ArgumentRole::ZooKeeper;
            let known = match address_start(role) {
                Some(start) if word.literal().is_some() && is_address_list(&text[start..]) => Some(&text[start..]),
                Some(_) => None,
                // The value may be attached to its flag.
                None if is_zookeeper => text.rsplit('=').next(),
                None => continue,
            };
            let container = call.container.clone();
            self.addresses
                .push(WrittenAddress { text: known.map(sh::quote), is_zookeeper, container });
        }
    }

    fn note_tool(&mut self, call: &Call<'_>) {
        if call.is_tool() {
            self.tools.push(call.name.clone());
        }
        let Some(kind) = call.tool else { return };

        let args = &call.words[call.first_argument..];
        if !call.has_input && kind.reads_input(args) {
            self.reads_terminal = true;
            self.ends_with_producer = call
                .command
                .range
                .as_ref()
                .is_some_and(|range| range.end == self.text.len());
        } else if let Some(is_endless) = kind.is_endless_consumer(args, call.has_input) {
            self.has_consumer = true;
            self.has_endless_consumer |= is_endless;
        }
    }
}

/// Edits the text until it needs no more edits. Returns it with its parsed form.
fn rewritten(mut text: String) -> Result<(String, Line), LocalRefusal> {
    for _ in 0..ROUNDS_MAX {
        // The parser's positions begin after any prompt.
        text = sh::without_prompt(&text).to_owned();
        let line = sh::parse(&text).map_err(|error| match error {
            SyntaxError::Invalid(_) => LocalRefusal::MayReachOthers,
            SyntaxError::Incomplete | SyntaxError::IncompleteUnsupported(_) => LocalRefusal::Incomplete,
        })?;

        let edits = next_edits(&line)?;
        if edits.is_empty() {
            return Ok((text, line));
        }
        text = sh::with_edits(&text, edits);
    }
    Err(LocalRefusal::MayReachOthers)
}

/// The edits of one round. Bash must first read the line as the console does, and then its scripts leave their
/// containers. The tools come last.
fn next_edits(line: &Line) -> Result<Vec<Edit>, LocalRefusal> {
    let mut edits = [line.edits.clone(), line.pasted.clone()].concat();
    if !edits.is_empty() {
        return Ok(edits);
    }

    if line.script.iter().any(opens_connection) {
        return Err(LocalRefusal::MayReachOthers);
    }

    let calls = calls_of(line);
    for operation in &line.script {
        if let Operation::BeginSubshell { inline: Some(shell), .. } = operation
            && !shell.launcher.is_empty()
        {
            edits.push(without_launcher(shell, &calls)?);
        }
    }
    if !edits.is_empty() {
        return Ok(edits);
    }

    let results = Vec::from_iter(calls.iter().map(Call::edits));
    edits.extend(results.iter().flatten().flatten().cloned());
    for (call, result) in calls.iter().zip(results) {
        // In `--bootstrap-server $(docker port kafka)`, the inner command goes with the word that is replaced.
        let is_replaced = edits
            .iter()
            .any(|edit| is_within(call.command.range.as_ref(), &(edit.start..edit.end)));
        if !is_replaced {
            result?;
        }
    }
    Ok(edits)
}

/// Whether a redirection makes bash itself connect to a host, as `> /dev/tcp/kafka/9092` does.
fn opens_connection(operation: &Operation) -> bool {
    let Operation::Pipeline(commands) = operation else { return false };
    let mut redirections = commands.iter().flat_map(|command| &command.redirections);
    redirections.any(|redirection| match redirection {
        Redirection::Input(path) | Redirection::Output { path, .. } => ["/dev/tcp/", "/dev/udp/"]
            .iter()
            .any(|device| text_of(path).contains(device)),
        Redirection::Text(_) | Redirection::Captured(_) => false,
    })
}

fn is_within(inner: Option<&Range<usize>>, outer: &Range<usize>) -> bool {
    inner.is_some_and(|inner| outer.start <= inner.start && inner.end <= outer.end)
}

/// Removes the `docker exec kafka` of `docker exec kafka bash -c SCRIPT`. The script then runs on the reader's own
/// machine, so it must not change files, nor need the container's variables.
fn without_launcher(shell: &InlineShell, calls: &[Call<'_>]) -> Result<Edit, LocalRefusal> {
    let range = shell.launcher_range.clone().ok_or(LocalRefusal::MayReachOthers)?;
    let launcher = Vec::from_iter(shell.launcher.iter().map(text_of));
    let sets_variable = EnvironmentChange::all_in(&launcher)
        .iter()
        .any(|change| matches!(change, EnvironmentChange::Set { .. } | EnvironmentChange::Forward { .. }));

    // The parser has put the launcher's words in front of each of the script's commands. A command within those
    // words, as in `docker exec $(docker ps -q)`, goes with them.
    let is_in_script = |Call { command, .. }: &&Call<'_>| {
        is_within(command.words[0].range.as_ref(), &range) && !is_within(command.range.as_ref(), &range)
    };
    let can_move = |call: &Call<'_>| (call.is_tool() || call.only_prints()) && !call.writes_file();
    if sets_variable || !calls.iter().filter(is_in_script).all(can_move) {
        return Err(LocalRefusal::ManagesBrokers);
    }
    Ok(Edit::new(range, ""))
}

/// A word's value, or its spelling if the value is known only when it runs.
fn text_of(word: &Word) -> String {
    word.literal().unwrap_or_else(|| word.source.clone())
}

fn address_start(role: ArgumentRole) -> Option<usize> {
    match role {
        ArgumentRole::Bootstrap(start) | ArgumentRole::Setting(start) | ArgumentRole::BrokerList(start) => Some(start),
        _ => None,
    }
}

/// The edit that replaces the words from `first` to `last`. There is none for words in a script with escapes.
fn replacing(first: &Word, last: &Word, text: &str) -> Result<Edit, LocalRefusal> {
    match (&first.range, &last.range) {
        (Some(first), Some(last)) => Ok(Edit::new(first.start..last.end, text)),
        _ => Err(LocalRefusal::MayReachOthers),
    }
}

/// Every command of the line that starts a program, in whichever loop, branch, substitution or script.
fn calls_of(line: &Line) -> Vec<Call<'_>> {
    let mut calls = Vec::new();
    for operation in &line.script {
        let Operation::Pipeline(commands) = operation else { continue };
        for (index, command) in commands.iter().enumerate() {
            if !command.words.is_empty() {
                calls.push(Call::of(command, index));
            }
        }
    }
    calls
}

struct Call<'a> {
    command: &'a Command,
    /// The [`text_of`] each of the command's words.
    words: Vec<String>,
    name: String,
    tool: Option<ToolKind>,
    container: Option<String>,
    program_index: usize,
    first_argument: usize,
    has_input: bool,
}

struct Argument<'a> {
    word: &'a Word,
    text: &'a str,
    role: ArgumentRole,
}

impl<'a> Call<'a> {
    fn of(command: &'a Command, index_in_pipeline: usize) -> Call<'a> {
        // Only the end of `"$KAFKA_HOME/bin/kafka-topics.sh"` matters, and its quotes would hide that.
        let text = |word: &Word| {
            word.path_of_program()
                .map_or_else(|| text_of(word), |path| path.value)
        };
        let words = Vec::from_iter(command.words.iter().map(text));
        let Launch { name, container, program_index, args, .. } = Launch::of(&words);

        Call {
            command,
            tool: ToolKind::from_name(&name),
            name,
            container: container.map(str::to_owned),
            program_index,
            first_argument: words.len() - args.len(),
            has_input: index_in_pipeline > 0 || command.redirections.iter().any(Redirection::is_input),
            words,
        }
    }

    fn is_tool(&self) -> bool {
        self.tool.is_some() || self.name == DUMP_LOG
    }

    fn only_prints(&self) -> bool {
        is_one_of(&self.name, PRINTERS) || FILTERS.iter().any(|(name, ..)| *name == self.name)
    }

    fn writes_file(&self) -> bool {
        let is_device = |path: &Word| path.literal().is_some_and(|path| path.starts_with("/dev/"));
        let is_file = |target: &Redirection| matches!(target, Redirection::Output { path, .. } if !is_device(path));
        self.command.redirections.iter().any(is_file)
    }

    fn arguments(&self, kind: ToolKind) -> Vec<Argument<'_>> {
        let texts = &self.words[self.first_argument..];
        let words = self.command.words[self.first_argument..].iter().zip(texts);
        words
            .zip(kind.argument_roles(texts))
            .map(|((word, text), role)| Argument { word, text, role })
            .collect()
    }

    fn edits(&self) -> Result<Vec<Edit>, LocalRefusal> {
        let has_argument = |part: &str| self.words[self.first_argument..].iter().any(|arg| arg.contains(part));
        let formats_storage = self.tool == Some(ToolKind::Storage) && has_argument("format");
        let enters_installation = self.name == "cd" && has_argument("kafka");
        let needs_container = self.container.is_some() && !self.is_tool();
        if is_one_of(&self.name, BROKER_MANAGERS) || formats_storage || enters_installation || needs_container {
            return Err(LocalRefusal::ManagesBrokers);
        }
        if self.is_tool() {
            return self.tool_edits();
        }

        // A script such as `./sort.sh` has the name of a filter too.
        let is_local = self.only_prints() || is_one_of(&self.name, OTHER_LOCAL_COMMANDS);
        if is_local && self.words[self.program_index] == self.name {
            Ok(Vec::new())
        } else {
            Err(LocalRefusal::MayReachOthers)
        }
    }

    fn tool_edits(&self) -> Result<Vec<Edit>, LocalRefusal> {
        let mut program = match self.tool {
            Some(ToolKind::Kcat) => self.name.clone(),
            Some(kind) => format!("{}.sh", kind.script()),
            None => format!("{DUMP_LOG}.sh"),
        };

        let mut edits = Vec::new();
        if let Some(kind) = self.tool.filter(|kind| *kind != ToolKind::Storage) {
            let arguments = self.arguments(kind);
            for argument in &arguments {
                edits.extend(argument.edit(kind)?);
            }
            if let Some(flag) = missing_flag(kind, &arguments)? {
                program = format!("{program} {flag} {ADDRESS}");
            }
        }

        let start = &self.command.words[..self.first_argument];
        if let [first, ..] = start
            && let [.., last] = start
            && first.source != program
        {
            edits.push(replacing(first, last, &program)?);
        }
        Ok(edits)
    }
}

impl Argument<'_> {
    fn edit(&self, kind: ToolKind) -> Result<Option<Edit>, LocalRefusal> {
        let Argument { word, text, role } = *self;
        let replaced_by = |text: &str| replacing(word, word, text).map(Some);
        if let Some(start) = address_start(role) {
            let local = format!("{}{ADDRESS}", &text[..start]);
            return if word.literal().as_ref() == Some(&local) { Ok(None) } else { replaced_by(&local) };
        }

        // A variable may hold a second address flag. In quotes, and after another flag, it is only that flag's value.
        if word.literal().is_some() || !kind.takes_last_address() {
            Ok(None)
        } else if role != ArgumentRole::Value {
            Err(LocalRefusal::MayReachOthers)
        } else if !word.is_split() {
            Ok(None)
        } else if word.source.contains(['"', '\'', '\\']) {
            Err(LocalRefusal::MayReachOthers)
        } else {
            replaced_by(&format!("\"{}\"", word.source))
        }
    }
}

/// The address flag to add, for the two tools that can do without one. Any other must have its own, unless it exits
/// before it connects.
fn missing_flag(kind: ToolKind, arguments: &[Argument<'_>]) -> Result<Option<&'static str>, LocalRefusal> {
    let decides = |argument: &Argument<'_>| {
        matches!(argument.role, ArgumentRole::Bootstrap(_) | ArgumentRole::BrokerList(_) | ArgumentRole::ZooKeeper)
    };
    let asks_for_help = |argument: &Argument<'_>| matches!(argument.text, "--help" | "--version" | "-h" | "-V");
    if arguments.iter().any(decides) || arguments.iter().all(asks_for_help) {
        return Ok(None);
    }

    match kind {
        ToolKind::Kcat => Ok(Some("-b")),
        ToolKind::ProducerPerfTest => Ok(Some(BOOTSTRAP[0])),
        _ => Err(LocalRefusal::MayReachOthers),
    }
}
