//! Commands that tutorials print and the console lacks: why, and what to run instead.

use super::commands::Call;
use super::outcome::Outcome;
use crate::config::nearest;
use crate::lab::Lab;
use crate::sh::{self, Operation, Word};
use crate::tools::command_line::{Launch, command_names};
use crate::tools::{AbsentTool, ToolKind};

pub(super) const NO_ZOOKEEPER: &str = "this step is not needed: Kafka 4 has no ZooKeeper";
pub(super) const INSTALLED: &str = "this step is not needed: Kafka is installed and running";
pub(super) const NO_LOG_FILES: &str = "nodes write no server log here: the Sequence tab shows what they do";
const NO_REQUEST_FAULTS: &str =
    "inject a request fault with “Fail a request…” above the picture: the Faults tab lists and cancels them";
const METADATA_TOOLS: &str =
    "the controllers store the metadata: read it with `kafka-metadata-quorum`, `kafka-cluster` and `kafka-topics`";

const ZOOKEEPER_SHELLS: &str = "zookeeper-shell zookeeper-client zkCli";
const INSTALLERS: &str = "wget tar unzip apt apt-get yum dnf brew git ln chown chmod source . su \
                          useradd scp xsync ssh helm";
const INTERPRETERS: &str = "python python3 node go dotnet java scala php ruby mvn gradle gradlew npm pip pip3";
const PROCESS_VIEWERS: &str = "pgrep top netstat ss lsof nc telnet ping pkill killall taskkill systemctl service";

/// `# kafka-topics --list` is a comment, or a command behind root's prompt.
pub(super) fn commented_command(line: &str) -> Outcome {
    let command = sh::without_prompt(line).trim_start_matches('#').trim();
    let is_kafka = |operation: &Operation| {
        let Operation::Pipeline(commands) = operation else { return false };
        commands.iter().any(|command| {
            let words: Vec<String> = command.words.iter().filter_map(Word::unexpanded).collect();
            let Launch { name, args, .. } = Launch::of(&words);
            let is_known = name == "kcat" || name.starts_with("kafka-") && command_names().contains(&name);
            is_known && args.iter().any(|arg| arg.starts_with('-') || arg.ends_with(".properties"))
        })
    };
    match sh::parse(command) {
        Ok(script) if script.iter().any(is_kafka) => {
            Outcome::remark("`#` begins a comment: if it is root's prompt, run the command without it").instead(command)
        }
        _ => Outcome::default(),
    }
}

/// A command that reads a server's log, or waits for a file to grow.
pub(super) fn followed_file(call: &Call<'_>) -> Option<Outcome> {
    let is_reader = ["tail", "cat", "less", "more", "grep", "head"].contains(&call.name);
    let logs = ["server.log", "controller.log", "kafkaServer.out", "nohup.out", "kafka.log", "state-change.log"];
    if is_reader && call.args.iter().any(|arg| logs.iter().any(|log| arg.ends_with(log))) {
        return Some(Outcome::refusal(NO_LOG_FILES).offer("docker ps"));
    }
    let (program, mut arguments) = (call.name == "tail").then(|| call.split_program())?;
    arguments.has("f").then(|| {
        arguments.0.retain(|field| field.value != "-f");
        Outcome::refusal("`tail` cannot follow a file here").correct(arguments.after(&program))
    })
}

impl Lab {
    pub(super) fn absent_command(&self, call: &Call<'_>) -> Outcome {
        let (name, (_, mut arguments)) = (call.name, call.split_program());
        let is_in = |names: &str| names.split(' ').any(|known| known == name);
        if ["zookeeper-server-start", "zookeeper-server-stop", "zkServer"].contains(&name) {
            return Outcome::remark(NO_ZOOKEEPER);
        }
        if let Some(AbsentTool { name, purpose, why, .. }) = AbsentTool::from_name(name) {
            let mut outcome = Outcome::refusal(format!("`{name}` {purpose}: {why}"));
            outcome.hints.extend(is_in(ZOOKEEPER_SHELLS).then(|| METADATA_TOOLS.to_owned()));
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
                "kafka-list-topic" => (ToolKind::Topics, &["--describe"]),
                "kafka-delete-topic" => (ToolKind::Topics, &["--delete"]),
                "kafka-create-topic" => {
                    arguments.rename("replica", "--replication-factor");
                    (ToolKind::Topics, &["--create"])
                }
                _ if is_in(ZOOKEEPER_SHELLS)
                    || ["kafka-broker-api-versions", "kafka-metadata-shell"].contains(&name) =>
                {
                    arguments.0.clear();
                    (ToolKind::MetadataQuorum, &["describe", "--status"])
                }
                _ => return outcome.hint("skip this step, and go on with the next"),
            };
            arguments.push(flags);
            let corrected = self.correct_arguments(&format!("{}.sh", kind.script()), kind, arguments, None);
            return Outcome { hints: [outcome.hints, corrected.hints].concat(), status: 1, ..corrected };
        }
        let is_version = call.args.iter().any(|arg| arg.ends_with("-version"));
        if is_in(INSTALLERS) || is_version || name == "curl" && call.args.iter().any(|arg| arg.ends_with(".tgz")) {
            return Outcome::remark(INSTALLED);
        }
        if let ("sed", [flag, .., file]) = (name, call.args)
            && flag.starts_with("-i")
        {
            return Outcome::refusal("this console has no `sed`").offer(format!("vi {}", sh::quote(file)));
        }
        if self.is_hosted() && is_in("inject cancel faults") {
            return Outcome::refusal(NO_REQUEST_FAULTS);
        }
        if is_in(INTERPRETERS) {
            return Outcome::refusal("this console runs no programs of your own: add a producer or a consumer with the buttons above the picture, or use Kafka's tools").offer("help");
        }
        if is_in(PROCESS_VIEWERS) {
            let hint =
                format!("this console has no `{name}`: `docker ps` lists the nodes, and `docker kill NAME` ends one");
            return Outcome::refusal(hint).offer("docker ps");
        }
        if let Some(start) =
            call.args.iter().position(|arg| ToolKind::from_name(arg).is_some() && arg.contains("kafka-"))
        {
            // Such as `watch` and `timeout`.
            let rest: Vec<&str> = call.program[1 + start..].iter().map(|field| field.source.as_str()).collect();
            return Outcome::refusal(format!("this console has no `{name}`")).correct(rest.join(" "));
        }
        if let Some(script) = call.program.first().and_then(|path| self.text_of(&path.value, &mut Outcome::default())) {
            return Outcome::refusal("this console runs a script's lines, but not its file").offer(script.trim_end());
        }
        let (names, missing) =
            (command_names(), Outcome { status: 127, ..Outcome::error(format!("{name}: command not found")) });
        match nearest(name, names.iter().map(String::as_str), name.len() / 5) {
            Some(known) => match ToolKind::from_name(known) {
                Some(kind) => Outcome {
                    stderr: missing.stderr,
                    status: 127,
                    ..self.correct_arguments(known, kind, arguments, None)
                },
                None => missing.correct(arguments.after(known)),
            },
            None => missing.hint("`help` lists the commands of this console").offer("help"),
        }
    }
}
