//! Runs command lines without a cluster, so that the page can plan a chapter's blocks before it runs them.
//!
//! Variables, loops and files work as in any console. A command that needs the cluster is listed instead of run.
//!
//! A *limit* is something that the console does not support (see `limits`). A value is *left to the reader* if the
//! chapter expects its reader to supply it: a placeholder such as `<topic>`, or a variable that no command sets.

use serde::Serialize;

use super::arguments::Flag;
use super::commands::Call;
use super::corrections::SECURITY_KEYS;
use super::job::Shell;
use super::limits::as_limit;
use super::no_cluster::NoCluster;
use super::outcome::{CommandResult, Outcome};
use super::placeholders::{is_placeholder, is_placeholder_of};
use super::spelling::update_flags;
use super::variables::{Unexpanded, UnsetVariable};
use super::{Arguments, Console};
use crate::basics::message::{Message, message};
use crate::basics::sh::{self, Field, SyntaxError};
use crate::kafka::tools::{Tool, ToolKind};
use crate::protocol::node::EventId;
use crate::simulator::experiment::{Experiment, Signal};

/// A dry run uses only the first terminal.
const TERMINAL: usize = 0;
/// How many commands are listed for one line, which may be a long loop.
const CALLS_MAX: usize = 200;

/// What a line would do.
#[derive(Debug, Clone, Default, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct DryLine {
    /// Whether the next line continues this one.
    is_incomplete: bool,
    /// Whether the console cannot parse the line, or will refuse it when it is complete.
    is_invalid: bool,
    /// Whether the line has an error that is not a limit of the console.
    has_mistake: bool,
    /// Whether no command of the line could change a cluster, if it ran on its author's machine.
    is_harmless: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    limit: Option<Message>,
    calls: Vec<ListedCall>,
    /// The first variable in the line that is left to the reader.
    #[serde(skip_serializing_if = "Option::is_none")]
    unset_variable: Option<String>,
}

/// A command that needs the cluster.
#[derive(Debug, Clone, Default, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
struct ListedCall {
    /// The program's name, such as `kafka-topics` or `docker`.
    program: String,
    /// Names and values, which may be empty. Those of a tool are as Kafka 4 spells them.
    options: Vec<(String, String)>,
    /// The arguments that are not a flag.
    operands: Vec<String>,
    /// The tool refuses its arguments as they are written.
    is_refused: bool,
    reads_terminal: bool,
    /// The text from a pipe, a file or a here-document.
    input: String,
    /// The arguments that stand for a value of the reader's.
    placeholders: Vec<String>,
    /// A variable that is left to the reader, and has reached its words or its input.
    #[serde(skip_serializing_if = "Option::is_none")]
    unset_variable: Option<String>,
    /// The broker's address as it is written, if it is a placeholder or an unset variable.
    #[serde(skip_serializing_if = "Option::is_none")]
    address_placeholder: Option<String>,
    /// The settings in its properties files.
    properties: Vec<(String, String)>,
    /// The text of its other files.
    files: Vec<String>,
    /// It cannot run, because one of its files is missing.
    lacks_file: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    limit: Option<Message>,
}

impl ListedCall {
    /// A listed call with the fields that every kind of command has.
    fn new(call: &Call<'_>, arguments: &Arguments) -> ListedCall {
        ListedCall {
            program: call.name.to_owned(),
            options: arguments
                .flags()
                .map(|flag| (flag.name.to_owned(), flag.value.unwrap_or("").to_owned()))
                .collect(),
            operands: call.operands().into_iter().map(str::to_owned).collect(),
            unset_variable: call.unset_variable.and_then(UnsetVariable::name_for_reader),
            ..ListedCall::default()
        }
    }
}

pub(crate) struct DryRun {
    console: Console,
    cluster: NoCluster,
}

impl DryRun {
    pub(crate) fn new(experiment: Experiment) -> DryRun {
        DryRun { console: Console::default(), cluster: NoCluster(experiment) }
    }

    /// Enters a line in the first terminal, and reports what it would do.
    pub(crate) fn enter(&mut self, line: &str) -> DryLine {
        // The line may continue an incomplete command.
        let command = self.console.terminals[TERMINAL].continued.clone() + line;
        self.console.dry_line = Some(Box::default());
        self.console
            .enter_line(&mut self.cluster, TERMINAL, line.to_owned(), EventId::default());

        let terminal = &self.console.terminals[TERMINAL];
        let failures = &terminal.outcome.failures;
        let editor_limit = terminal
            .editing
            .as_ref()
            .map(|file| message!("console-needs-editor", path = file.path));

        // An incomplete command has not failed yet, but the parser may already know that it is not supported.
        let (is_invalid, syntax_limit) = match sh::parse(&command) {
            Err(SyntaxError::Invalid(_)) => (true, None),
            Err(SyntaxError::IncompleteUnsupported(limit)) => (true, Some(limit)),
            _ => (false, None),
        };
        let failure_limit = failures.iter().find_map(|failure| failure.limit.clone());

        // While the line ran, the shell has filled in `calls` and `unset_variable` of `dry_line`.
        DryLine {
            is_incomplete: !terminal.continued.is_empty(),
            is_invalid,
            has_mistake: failures.iter().any(|failure| failure.limit.is_none()),
            is_harmless: terminal.outcome.is_harmless,
            limit: failure_limit.or(editor_limit).or(syntax_limit),
            ..*self.console.dry_line.take().unwrap_or_default()
        }
    }

    /// Discards an incomplete command.
    pub(crate) fn interrupt(&mut self) {
        self.console
            .signal(&mut self.cluster, TERMINAL, Signal::Interrupt, EventId::default());
    }
}

impl DryLine {
    pub(super) fn note_unset(&mut self, name: &str) {
        self.unset_variable.get_or_insert_with(|| name.to_owned());
    }
}

/// The arguments that are placeholders, or optional parts of a synopsis such as `[--partition N]`.
fn placeholders(arguments: &Arguments) -> Vec<String> {
    let mut found = Vec::new();
    for (index, field) in arguments.0.iter().enumerate() {
        // The flag that precedes the field, if any.
        let flag = arguments
            .flags()
            .find(|flag| flag.index + 1 == index)
            .map_or("", |flag| flag.name);
        if is_left_to_reader(flag, field) {
            found.push(field.value.clone());
        }
    }
    found
}

/// Whether the reader is meant to replace this field, which follows `flag`.
fn is_left_to_reader(flag: &str, Field { value, source, .. }: &Field) -> bool {
    // A quoted format or pattern, such as `'%s'` or `"[a-z]*"`, is meant literally. A quoted name can be a placeholder.
    let is_literal = source.contains(['"', '\'']) && !["topic", "group", "entity-name"].contains(&flag);
    // An unset variable is reported separately, as `unset_variable`.
    if is_literal || value.starts_with('$') {
        return false;
    }

    // `--partitions three` is a mistake, whereas `--partitions N` and `--partitions 分区数` are placeholders.
    let is_plain_word = value.is_ascii() && value.contains(char::is_lowercase);
    let describes_value = is_placeholder_of(flag, value) && !is_plain_word;

    // The notation of a synopsis, as in `[--partition N]` or `FILE...`.
    let opens_bracket = value.starts_with('[') && !value.contains(']');
    let is_synopsis = opens_bracket || value.starts_with("[-") || value.ends_with("...") || value == "…";

    is_placeholder(value) || describes_value || is_synopsis
}

/// The broker's address as it is written, if that is a placeholder such as `<broker>` or `host:port`.
fn address_placeholder(kind: ToolKind, arguments: &Arguments, unexpanded: &Unexpanded) -> Option<String> {
    // In these tools, `--broker-list` has broker IDs. In older versions of the others, it has addresses.
    let takes_ids = matches!(kind, ToolKind::ReassignPartitions | ToolKind::LogDirs);
    let is_address = |flag: &Flag<'_>| match flag.name {
        "bootstrap-server" | "b" | "zookeeper" => true,
        "broker-list" => !takes_ids,
        _ => false,
    };
    let flag = arguments.flags().find(is_address)?;
    let address = flag.value?;

    let is_left_to_reader = if address.contains('$') {
        unexpanded
            .first_in(address)
            .is_some_and(|variable| variable.name_for_reader().is_some())
    } else {
        let has_named_port = address
            .rsplit_once(':')
            .is_some_and(|(_, port)| port.starts_with(char::is_alphabetic));
        // The rule for topics also recognizes a description in Chinese, such as `服务器地址`.
        has_named_port || is_placeholder_of("topic", address) || address.contains('{')
    };
    let address_field = &arguments.0[flag.index + 1];
    is_left_to_reader.then(|| address_field.source.clone())
}

/// Whether a key in the properties files, or one of the arguments, is a setting of TLS or SASL.
fn configures_security(properties: &[(String, String)], args: &[String]) -> bool {
    let mut texts = properties.iter().map(|(key, _)| key).chain(args);
    texts.any(|text| SECURITY_KEYS.iter().any(|key| text.contains(key)))
}

impl Shell<'_> {
    /// Lists a command that is not a Kafka tool, such as `docker` or `sleep`.
    pub(crate) fn list_call(&mut self, call: &Call<'_>) -> Outcome {
        self.list(ListedCall::new(call, &Arguments::new(call.args)))
    }

    /// Lists a Kafka tool's command, with its files, its placeholders and the reason why it cannot run, if any.
    pub(crate) fn list_tool(&mut self, call: &Call<'_>, kind: ToolKind) -> CommandResult {
        let (_, given) = call.split_program();
        let mut updated = given.clone();
        update_flags(kind, &mut updated);

        // Creating the tool shows whether it refuses the arguments as they are written, and with which messages.
        let (given_environment, _) = self.environment(kind, call.args, call.input)?;
        let refusal = Tool::new(kind, call.args, given_environment).refusal();
        let is_refused = refusal.is_some();

        // A refused call is listed with the Kafka 4 spelling of its arguments, which may name other files.
        let listed_arguments = if is_refused { &updated } else { &given };
        let listed_words = if is_refused { &updated.words() } else { call.args };
        let (environment, Outcome { limit: missing_file_limit, .. }) =
            self.environment(kind, listed_words, call.input)?;
        let properties = Vec::from_iter(environment.property_files.into_values().flatten());

        let lacks_file = missing_file_limit.is_some();
        let limit = if lacks_file {
            missing_file_limit
        } else if is_refused && configures_security(&properties, call.args) {
            Some(message!("console-no-security"))
        } else {
            refusal.iter().flatten().find_map(as_limit)
        };

        Ok(self.list(ListedCall {
            program: kind.script(),
            is_refused,
            reads_terminal: call.input.is_none() && kind.reads_input(call.args),
            input: call.input.unwrap_or_default().to_owned(),
            placeholders: placeholders(&given),
            address_placeholder: address_placeholder(kind, &given, &self.console.unexpanded),
            properties,
            files: environment.text_files.into_values().collect(),
            lacks_file,
            limit,
            ..ListedCall::new(call, listed_arguments)
        }))
    }

    fn list(&mut self, call: ListedCall) -> Outcome {
        if let Some(line) = &mut self.console.dry_line
            && line.calls.len() < CALLS_MAX
        {
            line.calls.push(call);
        }
        Outcome::default()
    }
}
