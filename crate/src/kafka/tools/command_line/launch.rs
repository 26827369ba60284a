//! Finds the program of a command behind `sudo`, `docker exec`, `kafka-run-class` and their like.

use super::classes::script_of;
use crate::basics::sh::{base_name, is_name};
use crate::kafka::tools::options::Options;
use crate::kafka::tools::{ToolKind, kcat};

pub(crate) const DUMP_LOG: &str = "kafka-dump-log";

/// The programs that only start the command that follows them.
const WRAPPERS: [&str; 10] = ["sudo", "sh", "bash", "nohup", "time", "exec", "env", "winpty", "call", "start"];
const CONTAINER_PROGRAMS: [&str; 5] = ["docker", "docker-compose", "podman", "podman-compose", "kubectl"];
/// The options of container commands that are followed by a value.
const OPTIONS_WITH_VALUE: [&str; 14] = [
    "-f",
    "--file",
    "-p",
    "--project-name",
    "-e",
    "--env",
    "-u",
    "--user",
    "-w",
    "--workdir",
    "-n",
    "--namespace",
    "-c",
    "--container",
];

/// What `docker exec` and its like do with standard input.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ContainerInput {
    /// The program gets the input, as it does without a container.
    Passed,
    /// The program reads the end of its input at once, because `-i` is missing.
    Closed,
    /// Docker refuses a pipe or a file, because of `-it`: "the input device is not a TTY".
    OnlyFromTerminal,
}

impl ContainerInput {
    /// `exec_words` are the words before the command in the container, such as `docker exec -it kafka`.
    fn of(exec_words: &[String]) -> ContainerInput {
        let has_flag = |letter: char, long_names: &[&str]| {
            exec_words.iter().any(|word| match word.strip_prefix("--") {
                Some(long) => long_names.contains(&long.trim_end_matches("=true")),
                None => word.starts_with('-') && word.contains(letter),
            })
        };
        let program = exec_words.first().map_or("", |word| base_name(word));

        // Compose passes the input by default.
        if program.ends_with("-compose") || exec_words.iter().any(|word| word == "compose") {
            ContainerInput::Passed
        } else if !has_flag('i', &["interactive", "stdin"]) {
            ContainerInput::Closed
        } else if program == "docker" && has_flag('t', &["tty"]) {
            ContainerInput::OnlyFromTerminal
        } else {
            ContainerInput::Passed
        }
    }
}

/// What a word in front of a program does to the program's environment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum EnvironmentChange<'a> {
    /// `sudo` starts from an empty environment.
    Sudo,
    /// So does `docker exec`.
    Container,
    /// `docker exec -e NAME` passes on the value in its own environment.
    Forward { name: &'a str },
    /// `NAME=value`, as after `env`, `sudo` or `docker exec -e`.
    Set { name: &'a str, value: &'a str },
}

impl EnvironmentChange<'_> {
    /// The changes that the words before a program make, in order.
    pub(crate) fn all_in(words: &[String]) -> Vec<EnvironmentChange<'_>> {
        let mut changes = Vec::new();
        let mut previous = "";
        for word in words {
            let env_option = match previous {
                "-e" | "--env" => Some(word.as_str()),
                _ => word.strip_prefix("--env="),
            };

            if let Some((name, value)) = env_option.unwrap_or(word).split_once('=')
                && is_name(name)
            {
                changes.push(EnvironmentChange::Set { name, value });
            } else if let Some(name) = env_option {
                changes.push(EnvironmentChange::Forward { name });
            } else if base_name(word) == "sudo" {
                changes.push(EnvironmentChange::Sudo);
            } else if CONTAINER_PROGRAMS.contains(&base_name(word)) {
                changes.push(EnvironmentChange::Container);
            }
            previous = word;
        }
        changes
    }
}

/// The program that a command runs. For `sudo docker exec kafka bin/kafka-topics.sh --list`, the container is `kafka`,
/// the name is `kafka-topics`, and the only argument is `--list`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Launch<'a> {
    /// The name after `docker exec`.
    pub container: Option<&'a str>,
    pub container_input: ContainerInput,
    /// The program's name without directory and extension. A container command that runs no program, such as
    /// `podman ps`, has the name `docker`, and its arguments begin with the verb.
    pub name: String,
    /// The index of the word that names the program.
    pub program_index: usize,
    pub args: &'a [String],
}

impl Launch<'_> {
    /// Skips wrappers, assignments and container commands until it finds the program. The name is empty if there are no
    /// words.
    pub(crate) fn of(all_words: &[String]) -> Launch<'_> {
        // The words that have not been skipped. In the end, the first of them names the program.
        let mut remaining = all_words;
        let mut container = None;
        let mut container_input = ContainerInput::Passed;

        let (name, args) = loop {
            let [first_word, following @ ..] = remaining else { break (String::new(), remaining) };
            if let Some(command) = after_prefix(first_word, following) {
                remaining = command;
                continue;
            }

            let program = base_name(first_word);
            if !CONTAINER_PROGRAMS.contains(&program) {
                break standard_program(program, following);
            }

            let from_verb = after_options(following);
            let Some(inner) = command_in_container(from_verb) else { break ("docker".to_owned(), from_verb) };
            let exec_words = &remaining[..remaining.len() - inner.words.len()];
            container = inner.container.or(container);
            container_input = ContainerInput::of(exec_words);
            remaining = inner.words;
        };
        Launch { container, container_input, name, program_index: all_words.len() - remaining.len(), args }
    }
}

/// The command that follows `word`, if that is a wrapper such as `sudo`, or an assignment as in `NAME=value command`.
fn after_prefix<'a>(word: &str, args: &'a [String]) -> Option<&'a [String]> {
    let name = base_name(word);
    if name == "sudo"
        && let [flag, _user, command @ ..] = args
        && flag == "-u"
    {
        return Some(command);
    }

    let next = args.first()?;
    // A wrapper with an option, as in `bash -c …`, is itself the program.
    let is_wrapper = WRAPPERS.contains(&name) && !next.starts_with('-');
    let is_assignment = word.split_once('=').is_some_and(|(variable, _)| is_name(variable));
    (is_wrapper || is_assignment).then_some(args)
}

/// The console's name for a program, and its arguments. `kafka-run-class CLASS` becomes the script of that class.
fn standard_program<'a>(name: &str, args: &'a [String]) -> (String, &'a [String]) {
    if name == "kafka-run-class"
        && let [class, args @ ..] = args
        && let Some(script) = script_of(class)
    {
        return (script, args);
    }

    let name = if is_kcat(name) { "kcat" } else { name };
    (name.to_owned(), args)
}

/// A command that `docker exec` or `docker run` starts.
struct CommandInContainer<'a> {
    /// The container that `exec` names. `run` names none.
    container: Option<&'a str>,
    words: &'a [String],
}

/// The command that a container command starts, if it starts one. `args` begin with the verb.
fn command_in_container(args: &[String]) -> Option<CommandInContainer<'_>> {
    let (verb, after_verb) = args.split_first()?;
    match verb.as_str() {
        "exec" => {
            let (name, after_name) = after_options(after_verb).split_first()?;
            let words = after_options(after_name);
            if words.is_empty() { None } else { Some(CommandInContainer { container: Some(name), words }) }
        }
        "run" => Some(CommandInContainer { container: None, words: tool_of_image(after_verb)? }),
        _ => None,
    }
}

/// Skips the options of a container command, and the words `compose` and `container`.
fn after_options(mut words: &[String]) -> &[String] {
    while let [word, rest @ ..] = words
        && (word.starts_with('-') || word == "compose" || word == "container")
    {
        let has_value = OPTIONS_WITH_VALUE.contains(&word.as_str());
        words = if has_value { rest.get(1..).unwrap_or_default() } else { rest };
    }
    words
}

/// Whether the name is that of kcat, or of an image such as `edenhill/kcat:1.7.1`.
fn is_kcat(name: &str) -> bool {
    ["kcat", "kafkacat", "cp-kcat", "cp-kafkacat"].contains(&name.split(':').next().unwrap_or(name))
}

/// The tool and its arguments, among those of `docker run`.
fn tool_of_image(words: &[String]) -> Option<&[String]> {
    let is_tool = |name: &str| is_kcat(name) || (name.starts_with("kafka-") && ToolKind::from_name(name).is_some());
    let begins_command = |index: &usize| {
        let is_container_name = *index > 0 && words[index - 1] == "--name";
        // In `docker run edenhill/kcat kcat -L`, the command begins at the second `kcat`.
        let is_image_before_kcat = words.get(index + 1).is_some_and(|next| is_kcat(next));
        is_tool(base_name(&words[*index])) && !is_container_name && !is_image_before_kcat
    };

    (0..words.len()).find(begins_command).map(|index| &words[index..])
}

impl ToolKind {
    /// The tool's name in the console, such as `kafka-topics`.
    pub(crate) fn script(self) -> String {
        if self == ToolKind::Kcat { self.name().to_owned() } else { format!("kafka-{}", self.name()) }
    }

    /// Whether the tool sends the lines of standard input as records.
    pub(crate) fn reads_input(self, args: &[String]) -> bool {
        self == ToolKind::ConsoleProducer || (self == ToolKind::Kcat && kcat::reads_input(args))
    }

    /// If the tool is a consumer, whether it goes on until it is interrupted.
    pub(crate) fn is_endless_consumer(self, args: &[String], has_input: bool) -> Option<bool> {
        match self {
            ToolKind::Kcat => kcat::is_endless_consumer(args, has_input),
            ToolKind::ConsoleConsumer | ToolKind::ConsoleShareConsumer => {
                let options = Options::parse(self.usage(), args).ok()?;
                Some(!options.has("max-messages") && !options.has("timeout-ms"))
            }
            _ => None,
        }
    }
}
