//! The table of commands: Kafka's tools, the shell's own commands, and those that the console only explains.
//!
//! Filters, such as `cat` and `grep`, are not in the table, because `pipeline` runs them.

use super::job::Shell;
use super::nodes::NodeCommands;
use super::outcome::{CommandResult, Outcome};
use super::variables::UnsetVariable;
use super::{Arguments, Check, EditedFile};
use crate::basics::message::message;
use crate::basics::sh::{self, Field, Nesting, quote};
use crate::kafka::tools::command_line::{ContainerInput, DUMP_LOG, MovedClass, help};
use crate::kafka::tools::{AbsentTool, ToolKind};
use crate::protocol::node::{Duration, EventId};

const SLEEP_SECONDS_MAX: u64 = 3_600;

// Each of these lists has the names of commands, separated by spaces.
const INSTALLERS: &str = "wget tar unzip apt apt-get yum dnf brew git ln chown chmod source . su \
                          useradd scp xsync ssh helm";
const INTERPRETERS: &str = "python python3 node go dotnet java scala php ruby mvn gradle gradlew npm pip pip3";
const PROCESS_VIEWERS: &str = "pgrep top netstat ss lsof nc telnet ping pkill killall taskkill systemctl service";
/// The commands other than Kafka's tools that need a cluster or its clock. A dry run lists them instead of running
/// them.
const CLUSTER_COMMANDS: &str = "sleep cd ls ll dir docker kill kafka-dump-log kafka-server-start kafka-server-stop";

/// One command of a pipeline.
pub(super) struct Call<'a> {
    pub terminal: usize,
    pub event: EventId,
    /// The name after `docker exec`.
    pub container: Option<&'a str>,
    /// The node that the command runs on, if `docker exec` or the terminal's current container names one.
    pub node: Option<i32>,
    /// The command as it was written.
    pub source: &'a str,
    pub nesting: &'a Nesting,
    pub name: &'a str,
    /// The words from the program's name on.
    pub program: &'a [Field],
    pub args: &'a [String],
    /// All of standard input, unless that is the terminal.
    pub input: Option<&'a str>,
    pub container_input: ContainerInput,
    /// A variable without a value that has reached the command, or another one in its pipeline.
    pub unset_variable: Option<&'a UnsetVariable>,
    pub prints_to_terminal: bool,
    /// Whether the command ends the command line.
    pub is_last: bool,
}

impl Call<'_> {
    /// The program as it was written, and its arguments.
    pub(crate) fn split_program(&self) -> (String, Arguments) {
        let (program, args) = self.program.split_at(self.program.len() - self.args.len());
        let sources: Vec<&str> = program.iter().map(|field| field.source.as_str()).collect();
        (sources.join(" "), Arguments::of_fields(args))
    }

    pub(crate) fn moved_class(&self) -> Option<MovedClass<'_>> {
        let program = &self.program[..self.program.len() - self.args.len()];
        MovedClass::of(program.iter().map(|field| field.value.as_str()))
    }

    /// Whether the command has one of these names, which are separated by spaces.
    pub(crate) fn is_one_of(&self, names: &str) -> bool {
        is_one_of(self.name, names)
    }

    pub(crate) fn operands(&self) -> Vec<&str> {
        self.args
            .iter()
            .map(String::as_str)
            .filter(|arg| !arg.starts_with('-'))
            .collect()
    }
}

impl Shell<'_> {
    /// Runs a command. A Kafka tool is only started here, and ends later. Every other command returns its whole
    /// outcome.
    pub(crate) fn run_command(&mut self, call: &Call<'_>) -> CommandResult {
        let Call { name, args, terminal, .. } = *call;
        if self.console.dry_line.is_some() && call.is_one_of(CLUSTER_COMMANDS) {
            return Ok(self.list_call(call));
        }

        // A dry run lists the tool that is meant, as it does for a removed flag.
        if self.console.dry_line.is_none()
            && let Some(class) = call.moved_class()
        {
            return Ok(refuse_moved_class(call, &class));
        }

        let files = &mut self.console.files;
        let tool = ToolKind::from_name(name);

        Ok(match name {
            // The simulator has formatted the nodes' disks.
            _ if tool == Some(ToolKind::Storage) && args.iter().any(|arg| arg == "format") => {
                Outcome::already_installed()
            }
            _ if let Some(kind) = tool => self.start_tool(call, kind)?,

            // The shell's own commands, with their equivalents on Windows.
            "" | "true" | ":" => Outcome::default(),
            "rem" | "REM" | "::" | "@echo" => Outcome::ignored(),
            "false" => Outcome { status: 1, ..Outcome::default() },
            "help" => Outcome::remark(help()).offer("kafka-topics.sh --bootstrap-server localhost:9092 --list"),
            "clear" | "cls" => {
                self.console.terminals[terminal].clear();
                Outcome::default()
            }
            "echo" => Outcome::text(sh::echo(args)?),
            "printf" => Outcome::text(sh::printf(args)?),
            "seq" => Outcome::text(sh::seq(args)?),
            "hostname" => Outcome::text("localhost\n".to_owned()),
            "export" => {
                self.export(call.nesting, args)?;
                Outcome::default()
            }
            // This is cmd's `set NAME=value`. The options of bash's `set` have no effect.
            "set" => {
                let assignments: Vec<String> = args.iter().filter(|arg| arg.contains('=')).cloned().collect();
                self.export(call.nesting, &assignments)?;
                Outcome::default()
            }
            "unset" => {
                for name in args {
                    self.variables_mut(call.nesting).unset(name);
                }
                Outcome::default()
            }
            "sleep" => Outcome { pause: Some(sleep_duration(args)?), ..Outcome::default() },

            // Commands on files.
            "pwd" => Outcome::text(format!("{}\n", files.directory())),
            "cd" => files.change_directory(self.cluster, call),
            // `D:` changes the drive on Windows.
            _ if name.len() == 2 && name.ends_with(':') => Outcome::default(),
            "ls" | "ll" | "dir" => files.on_nodes(self.cluster).ls(call)?,
            "type" => files.read(self.cluster, call.node, name, args)?,
            "vi" | "vim" | "nano" | "notepad" | "gedit" | "code" => match call.operands().first() {
                Some(path) => self.edit_file(path),
                None => Outcome::refusal(message!("sh-usage", usage = "vi FILE")),
            },
            "cp" | "copy" | "mv" => files.copy(self.cluster, call)?,
            "rm" | "del" => files.remove(self.cluster, call)?,
            "mkdir" | "touch" => files.create(self.cluster, call)?,
            DUMP_LOG => files.on_nodes(self.cluster).dump_log(call)?,

            // Commands on nodes and their containers.
            "docker" => self.nodes().docker(call)?,
            "ps" => Outcome::text(self.nodes().ps()),
            "jps" => Outcome::text(self.nodes().jps()),
            "kill" => self.nodes().kill(call)?,
            // The parser has already expanded each `sh -c` that the console can run, so this script is not supported.
            "sh" | "bash" | "zsh" if call.input.is_some() || !call.operands().is_empty() => {
                Outcome::refusal(message!("sh-only", usage = format!("{name} -c 'COMMANDS'")))
            }
            "sh" | "bash" | "zsh" | "exit" => self.enter_container(call),
            "kafka-server-start" => self.nodes().start_server(call)?,
            "kafka-server-stop" => self.nodes().stop_server(call)?,

            "kafka-run-class" => unknown_class(args)?,
            _ => self.explain_missing_command(call),
        })
    }

    /// Responds to a command that the console does not have. A step of an installation is skipped, and anything else
    /// fails with an explanation.
    fn explain_missing_command(&self, call: &Call<'_>) -> Outcome {
        let Call { name, args, .. } = *call;
        let has_argument_ending = |suffix: &str| args.iter().any(|arg| arg.ends_with(suffix));

        match name {
            "zookeeper-server-start" | "zookeeper-server-stop" | "zkServer" => {
                Outcome::ignored().hint(message!("console-no-zookeeper"))
            }
            _ if let Some(tool) = AbsentTool::from_name(name) => self.corrector().absent_tool(call, &tool),
            // A check such as `java -version` is a step of an installation too.
            _ if call.is_one_of(INSTALLERS) || has_argument_ending("-version") => Outcome::installation_step(call),
            "curl" if has_argument_ending(".tgz") => Outcome::already_installed(),
            "sed"
                if let [flag, .., file] = args
                    && flag.starts_with("-i") =>
            {
                Outcome::refusal(message!("console-no-command", name)).offer(format!("vi {}", quote(file)))
            }
            // These commands belong to the standard input of `steplog cluster` and `steplog broker`.
            "inject" | "cancel" | "faults" if self.cluster.serves_real_clients() => {
                Outcome::refusal(message!("console-request-faults"))
            }
            _ if call.is_one_of(INTERPRETERS) => Outcome::refusal(message!("console-no-programs")).offer("help"),
            _ if call.is_one_of(PROCESS_VIEWERS) => {
                Outcome::refusal(message!("console-no-process-viewer", name)).offer("docker ps")
            }
            _ => self.corrector().unknown_command(call),
        }
    }

    fn nodes(&mut self) -> NodeCommands<'_> {
        self.console.node_commands(self.cluster)
    }

    /// Opens a file in the page's editor. The page saves the text with a command, which is how it gets into the
    /// journal.
    pub(crate) fn edit_file(&mut self, path: &str) -> Outcome {
        let mut outcome = Outcome::default();
        let text = self
            .console
            .files
            .text_of(self.cluster, path, &mut outcome)
            .unwrap_or_default();
        self.console.terminals[self.terminal].editing =
            Some(EditedFile { path: path.to_owned(), word: quote(path), text });
        outcome
    }

    /// Runs `docker exec -it NAME bash`, after which the terminal's commands run on that node. Both `exit` and a shell
    /// without a container leave the node again.
    fn enter_container(&mut self, call: &Call<'_>) -> Outcome {
        let node = call.container.and_then(|name| self.cluster.node_of_container(name));
        self.console.terminals[call.terminal].container = node;
        match node {
            Some(node) => Outcome::remark(message!("console-in-container", node)),
            None if call.name == "exit" => Outcome::default(),
            None => Outcome::remark(message!("console-no-subshell")),
        }
    }
}

/// Whether the word is in a list that is separated by spaces.
pub(super) fn is_one_of(word: &str, list: &str) -> bool {
    list.split(' ').any(|listed| listed == word)
}

fn class_not_found(class: &str) -> Outcome {
    Outcome::error(format!("Error: Could not find or load main class {class}"))
}

/// Fails as the JVM does, and offers the command with the class's present name.
fn refuse_moved_class(call: &Call<'_>, MovedClass { written, present }: &MovedClass<'_>) -> Outcome {
    let (_, arguments) = call.split_program();
    let program = format!("{} {present}", call.program[0].source);
    class_not_found(written)
        .hint(message!("tool-renamed-class", class = *written, current = present))
        .offer_correction(arguments.command_line(&program))
}

/// Fails `kafka-run-class` with a class that is none of the tools.
fn unknown_class(args: &[String]) -> CommandResult {
    let class = args
        .first()
        .ok_or_else(|| message!("sh-usage", usage = "kafka-run-class CLASS [ARGUMENT]..."))?;

    // A class in the package `kafka` is missing from a real Kafka 4 too, which has moved or removed those tools. The
    // broker itself, and any other class, is reported as a limitation of the console.
    let is_removed = class.starts_with("kafka.") && class != "kafka.Kafka";
    let limit = (!is_removed).then(|| message!("console-no-command", name = class));
    Ok(class_not_found(class)
        .hint(message!("console-see-help"))
        .offer("help")
        .caused_by_limit(limit))
}

/// Parses the argument of `sleep`: seconds, with up to three decimals.
fn sleep_duration(args: &[String]) -> Check<Duration> {
    let invalid = || message!("console-sleep-limit", max = SLEEP_SECONDS_MAX);
    let [seconds] = args else { return Err(invalid()) };

    let seconds = seconds.trim_end_matches('s');
    let (whole, fraction) = seconds.split_once('.').unwrap_or((seconds, ""));
    if seconds.is_empty() || fraction.len() > 3 {
        return Err(invalid());
    }

    // Padding the fraction to three digits gives milliseconds: `1.5` becomes `1500`.
    match format!("{whole}{fraction:0<3}").parse::<u64>() {
        Ok(ms) if ms <= SLEEP_SECONDS_MAX * 1_000 => Ok(Duration::from_ms(ms)),
        _ => Err(invalid()),
    }
}
