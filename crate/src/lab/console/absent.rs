//! Handles commands that appear in Kafka tutorials but that the console does not have. It explains why each is missing,
//! and offers a command to run instead.

use super::arguments::{Arguments, flag_name};
use super::commands::Call;
use super::corrections::Corrector;
use super::outcome::{NOT_FOUND, Outcome};
use crate::basics::message::message;
use crate::basics::sh::{self, Operation, Word};
use crate::basics::spelling::{is_typo, nearest_within};
use crate::kafka::tools::command_line::{Launch, command_names};
use crate::kafka::tools::{AbsentTool, ToolKind};

const ZOOKEEPER_SHELLS: &str = "zookeeper-shell zookeeper-client zkCli";
const FILE_READERS: &str = "tail cat less more grep head";
const SERVER_LOGS: [&str; 6] =
    ["server.log", "controller.log", "kafkaServer.out", "nohup.out", "kafka.log", "state-change.log"];

fn is_kafka_script(name: &str) -> bool {
    name.starts_with("kafka-") && command_names().iter().any(|known| known == name)
}

/// The command of which this name is a misspelling.
pub(super) fn meant_command(name: &str) -> Option<String> {
    let names = command_names();
    // One edit is allowed for every five characters, and three at most.
    let distance_max = (name.len() / 5).min(3);
    let nearest = nearest_within(name, names.iter().map(String::as_str), distance_max);

    // In a short name, two swapped letters exceed `distance_max`, so they are tested separately.
    let is_swapped = |known: &&str| known.len() == name.len() && known.len() > 3 && is_typo(name, known);
    let meant = nearest.or_else(|| names.iter().map(String::as_str).find(is_swapped))?;
    (meant != name).then(|| meant.to_owned())
}

/// Offers the command in a line such as `# kafka-topics --list`. The shell reads that line as a comment, but in a
/// tutorial the `#` may be root's prompt.
pub(super) fn commented_command(line: &str) -> Outcome {
    let command = sh::without_prompt(line).trim_start_matches('#').trim();
    let calls_kafka = |operation: &Operation| match operation {
        Operation::Pipeline(commands) => commands.iter().any(is_kafka_call),
        _ => false,
    };

    match sh::parse(command) {
        Ok(line) if line.script.iter().any(calls_kafka) => {
            Outcome::remark(message!("console-comment")).offer_statement(command)
        }
        _ => Outcome::default(),
    }
}

/// Whether the command runs a Kafka tool with an option or a properties file.
fn is_kafka_call(command: &sh::Command) -> bool {
    let words: Vec<String> = command.words.iter().filter_map(Word::unexpanded).collect();
    let Launch { name, args, .. } = Launch::of(&words);

    let is_tool = name == "kcat" || is_kafka_script(&name);
    is_tool
        && args
            .iter()
            .any(|arg| arg.starts_with('-') || arg.ends_with(".properties"))
}

/// Refuses a command that reads a server's log, or waits for a file to grow (`tail -f`). Returns `None` for any other.
pub(super) fn refuse_log_reader(call: &Call<'_>) -> Option<Outcome> {
    let is_server_log = |arg: &String| SERVER_LOGS.iter().any(|log| arg.ends_with(log));
    if call.is_one_of(FILE_READERS) && call.args.iter().any(is_server_log) {
        return Some(Outcome::refusal(message!("console-no-server-log")).offer("docker ps"));
    }
    if call.name != "tail" {
        return None;
    }

    let (program, mut arguments) = call.split_program();
    if !arguments.has("f") {
        return None;
    }
    arguments.0.retain(|field| field.value != "-f");
    Some(Outcome::refusal(message!("console-tail-follow")).offer_correction(arguments.command_line(&program)))
}

/// The tool that replaces an absent one, such as `kafka-topics` for `kafka-create-topic`. This also changes `arguments`
/// into those of the replacement.
fn successor(call: &Call<'_>, tool: &AbsentTool, arguments: &mut Arguments) -> Option<ToolKind> {
    let shows_metadata =
        call.is_one_of(ZOOKEEPER_SHELLS) || matches!(tool.name, "kafka-broker-api-versions" | "kafka-metadata-shell");

    let (kind, added_words): (_, &[&str]) = match tool.name {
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
        _ if shows_metadata => {
            arguments.0.clear();
            (ToolKind::MetadataQuorum, &["describe", "--status"])
        }
        _ => return None,
    };

    arguments.push(added_words);
    Some(kind)
}

impl Corrector<'_> {
    /// Explains why the tool is absent, and offers its successor if it has one.
    pub(crate) fn absent_tool(&self, call: &Call<'_>, tool: &AbsentTool) -> Outcome {
        let mut outcome = Outcome::refusal(tool.explanation());
        if call.is_one_of(ZOOKEEPER_SHELLS) {
            outcome.hints.push(message!("console-metadata-tools"));
        }

        let (_, mut arguments) = call.split_program();
        let Some(kind) = successor(call, tool, &mut arguments) else {
            return outcome.hint(message!("console-skip-step"));
        };

        let corrected = self.correct_arguments(&format!("{}.sh", kind.script()), kind, arguments, None);
        // The command has failed, whatever the correction's own status is.
        Outcome { hints: [outcome.hints, corrected.hints].concat(), status: 1, ..corrected }
    }

    /// Fails a command whose name is not in the table of commands, and offers what may have been meant.
    pub(crate) fn unknown_command(&self, call: &Call<'_>) -> Outcome {
        let name = call.name;
        let (_, arguments) = call.split_program();

        // A tool may follow a wrapper such as `watch` or `timeout`, or a prompt that is not recognized.
        if let Some(tool_index) = call.args.iter().position(|arg| is_kafka_script(sh::base_name(arg))) {
            // `call.program` has the program's name before the arguments.
            let rest: Vec<&str> = call.program[1 + tool_index..]
                .iter()
                .map(|field| field.source.as_str())
                .collect();
            return Outcome::refusal(message!("console-no-command", name)).offer_correction(rest.join(" "));
        }

        // The name is a file of the console, such as `./setup.sh`. Offer its contents as a command line.
        if let Some(path) = call.program.first()
            && let Some(script) = self.files.text_of(self.cluster, &path.value, &mut Outcome::default())
        {
            return Outcome::refusal(message!("console-no-script-files")).offer_statement(script.trim_end());
        }

        let missing = Outcome { status: NOT_FOUND, ..Outcome::error(format!("{name}: command not found")) };
        if let Some(meant) = meant_command(name) {
            return match ToolKind::from_name(&meant) {
                Some(kind) if !call.args.is_empty() => {
                    let corrected = self.correct_arguments(&meant, kind, arguments, None);
                    Outcome { stderr: missing.stderr, status: NOT_FOUND, ..corrected }
                }
                _ => missing.offer_correction(arguments.command_line(&meant)),
            };
        }

        // `NAME = value` is meant as an assignment.
        if call.args.first().is_some_and(|first| first.starts_with('=')) {
            return missing
                .offer_correction(format!("{name}={}", arguments.command_line("").trim_start_matches([' ', '='])));
        }

        // Usually an unknown name is a program that the console lacks, which is reported as a limitation. A fragment
        // such as `--list` or `kafka-topics--list` is just a mistake, and would fail in a real shell too.
        let is_fragment = flag_name(name).is_some() || (name.starts_with("kafka") && name.contains("--"));
        let limit = (!is_fragment).then(|| message!("console-no-command", name));
        missing
            .hint(message!("console-see-help"))
            .offer("help")
            .caused_by_limit(limit)
    }
}
