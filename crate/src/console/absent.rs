//! Commands that tutorials print and the console lacks: why, and what to run instead.

use super::arguments::flag_name;
use super::commands::Call;
use super::corrections::Corrector;
use super::outcome::{NOT_FOUND, Outcome};
use crate::message::message;
use crate::sh::{self, Operation, Word};
use crate::spelling::{is_typo, nearest_within};
use crate::tools::command_line::{Launch, command_names};
use crate::tools::{AbsentTool, ToolKind};

const ZOOKEEPER_SHELLS: &str = "zookeeper-shell zookeeper-client zkCli";

fn is_kafka_script(name: &str) -> bool {
    name.starts_with("kafka-") && command_names().iter().any(|known| known == name)
}

/// The command of which this name is a misspelling.
pub(super) fn meant_command(name: &str) -> Option<String> {
    let names = command_names();
    let nearest = nearest_within(name, names.iter().map(String::as_str), (name.len() / 5).min(3));
    let is_swapped = |known: &&String| known.len() == name.len() && known.len() > 3 && is_typo(name, known);
    nearest
        .or(names.iter().find(is_swapped).map(String::as_str))
        .filter(|known| *known != name)
        .map(str::to_owned)
}

/// `# kafka-topics --list` is a comment, or a command behind root's prompt.
pub(super) fn commented_command(line: &str) -> Outcome {
    let command = sh::without_prompt(line).trim_start_matches('#').trim();
    let is_kafka = |operation: &Operation| {
        let Operation::Pipeline(commands) = operation else { return false };
        commands.iter().any(|command| {
            let words: Vec<String> = command.words.iter().filter_map(Word::unexpanded).collect();
            let Launch { name, args, .. } = Launch::of(&words);
            let is_known = name == "kcat" || is_kafka_script(&name);
            is_known
                && args
                    .iter()
                    .any(|arg| arg.starts_with('-') || arg.ends_with(".properties"))
        })
    };
    match sh::parse(command) {
        Ok(line) if line.script.iter().any(is_kafka) => Outcome::remark(message!("console-comment")).instead(command),
        _ => Outcome::default(),
    }
}

/// A command that reads a server's log, or waits for a file to grow.
pub(super) fn followed_file(call: &Call<'_>) -> Option<Outcome> {
    let is_reader = ["tail", "cat", "less", "more", "grep", "head"].contains(&call.name);
    let logs = ["server.log", "controller.log", "kafkaServer.out", "nohup.out", "kafka.log", "state-change.log"];
    if is_reader && call.args.iter().any(|arg| logs.iter().any(|log| arg.ends_with(log))) {
        return Some(Outcome::refusal(message!("console-no-server-log")).offer("docker ps"));
    }
    let (program, mut arguments) = (call.name == "tail").then(|| call.split_program())?;
    arguments.has("f").then(|| {
        arguments.0.retain(|field| field.value != "-f");
        Outcome::refusal(message!("console-tail-follow")).correct(arguments.after(&program))
    })
}

impl Corrector<'_> {
    /// Offers the tool's successor, if it has one.
    pub fn absent_tool(&self, call: &Call<'_>, tool: &AbsentTool) -> Outcome {
        let name = tool.name;
        let (_, mut arguments) = call.split_program();
        let mut outcome = Outcome::refusal(tool.explanation());
        outcome.hints.extend(
            call.is_one_of(ZOOKEEPER_SHELLS)
                .then(|| message!("console-metadata-tools")),
        );
        let (kind, flags): (_, &[&str]) = match name {
            "kafka-preferred-replica-election" if arguments.has("path-to-json-file") => {
                (ToolKind::LeaderElection, &["--election-type", "preferred"])
            }
            "kafka-preferred-replica-election" => {
                (ToolKind::LeaderElection, &["--election-type", "preferred", "--all-topic-partitions"])
            }
            "kafka-consumer-offset-checker" => {
                arguments.replace("topic", &[]);
                (ToolKind::ConsumerGroups, &["--describe"])
            }
            "kafka-simple-consumer-shell" => (ToolKind::ConsoleConsumer, &[]),
            "kafka-verifiable-consumer" => {
                arguments.rename("group-id", "--group");
                (ToolKind::ConsoleConsumer, &["--from-beginning"])
            }
            "kafka-verifiable-producer" => {
                arguments.rename("max-messages", "--num-records");
                if !arguments.has("throughput") {
                    arguments.push(&["--throughput", "-1"]);
                }
                (ToolKind::ProducerPerfTest, &["--payload-monotonic"])
            }
            "kafka-list-topic" => (ToolKind::Topics, &["--describe"]),
            "kafka-delete-topic" => (ToolKind::Topics, &["--delete"]),
            "kafka-create-topic" => {
                arguments.rename("replica", "--replication-factor");
                (ToolKind::Topics, &["--create"])
            }
            _ if call.is_one_of(ZOOKEEPER_SHELLS)
                || ["kafka-broker-api-versions", "kafka-metadata-shell"].contains(&name) =>
            {
                arguments.0.clear();
                (ToolKind::MetadataQuorum, &["describe", "--status"])
            }
            _ => return outcome.hint(message!("console-skip-step")),
        };
        arguments.push(flags);
        let corrected = self.correct_arguments(&format!("{}.sh", kind.script()), kind, arguments, None);
        Outcome { hints: [outcome.hints, corrected.hints].concat(), status: 1, ..corrected }
    }

    /// For a name that is not in the table of commands.
    pub fn unknown_command(&self, call: &Call<'_>) -> Outcome {
        let name = call.name;
        let (_, arguments) = call.split_program();
        if let Some(start) = call.args.iter().position(|arg| is_kafka_script(sh::base_name(arg))) {
            // Such as `watch`, `timeout`, or a prompt that is not recognized.
            let rest: Vec<&str> = call.program[1 + start..]
                .iter()
                .map(|field| field.source.as_str())
                .collect();
            return Outcome::refusal(message!("console-no-command", name)).correct(rest.join(" "));
        }
        if let Some(script) = call
            .program
            .first()
            .and_then(|path| self.files.text_of(self.cluster, &path.value, &mut Outcome::default()))
        {
            return Outcome::refusal(message!("console-no-script-files")).instead(script.trim_end());
        }
        let missing = Outcome { status: NOT_FOUND, ..Outcome::error(format!("{name}: command not found")) };
        match meant_command(name).as_deref() {
            Some(known) => match ToolKind::from_name(known) {
                Some(kind) if !call.args.is_empty() => Outcome {
                    stderr: missing.stderr,
                    status: NOT_FOUND,
                    ..self.correct_arguments(known, kind, arguments, None)
                },
                _ => missing.correct(arguments.after(known)),
            },
            None if call.args.first().is_some_and(|first| first.starts_with('=')) => {
                missing.correct(format!("{name}={}", arguments.after("").trim_start_matches([' ', '='])))
            }
            None => {
                // An option, or a tool without the space after it, is no program of the author's.
                let is_torn = flag_name(name).is_some() || name.starts_with("kafka") && name.contains("--");
                let limit = (!is_torn).then(|| message!("console-no-command", name));
                missing
                    .hint(message!("console-see-help"))
                    .offer("help")
                    .limited(limit)
            }
        }
    }
}
