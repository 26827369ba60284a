//! Edits a command for an older Kafka into the same command for Kafka 4, for `steplog check --fix`.
//!
//! Each rule is a removal in Kafka's upgrade notes. Unlike a correction, an upgrade never guesses what was meant and
//! never adapts the command to this cluster. It changes single words, so the command keeps its layout.

use std::ops::Range;

use super::spelling::{BOOTSTRAP, is_known, is_topic_list, moved_formatter};
use super::stage::{Stage, program_ranges};
use crate::basics::sh::{Edit, quote};
use crate::kafka::tools::ToolKind;
use crate::kafka::tools::command_line::{Launch, MovedClass};

/// Removed flags, and the flags that do the same now. A flag with an empty successor makes no difference any more.
pub(super) const SUCCESSORS: [(&str, &str); 9] = [
    ("broker-list", BOOTSTRAP[0]),
    ("whitelist", "--include"),
    ("messages", "--num-records"),
    ("new-consumer", ""),
    ("new-producer", ""),
    ("force", ""),
    ("max-wait-ms", ""),
    ("threads", ""),
    ("num-fetch-threads", ""),
];

const PREFERRED_ELECTION: &str = "kafka-preferred-replica-election";

/// The edits that the stage's command needs for Kafka 4. There are none if its words cannot be found in the line.
pub(super) fn upgrades(stage: &Stage) -> Vec<Edit> {
    let launch = Launch::of(&stage.words);
    let is_election = launch.name == PREFERRED_ELECTION;
    let kind = if is_election { Some(ToolKind::LeaderElection) } else { ToolKind::from_name(&launch.name) };
    let Some(mut command) = Command::of(stage, launch.program_index) else { return Vec::new() };

    let program = &stage.words[launch.program_index..stage.words.len() - launch.args.len()];
    if let Some(class) = MovedClass::of(program.iter().map(String::as_str)) {
        command.replace(1, &class.present);
    }
    let Some(kind) = kind else { return command.edits };

    command.replace_removed_flags(&kind.flags());
    command.move_formatter();
    if is_election {
        command.use_leader_election();
    } else if kind == ToolKind::Topics && command.changes_settings() && !command.use_kafka_configs() {
        // Kafka 4 ignores `--delete-config`. With only the other edits, the command would succeed and keep the setting.
        return Vec::new();
    }
    command.edits
}

/// A word of a command. `--flag=value` counts as two.
struct Word<'a> {
    value: &'a str,
    /// Its position in the command's source.
    range: Range<usize>,
}

/// A command from its program's name on, and the edits so far.
struct Command<'a> {
    source: &'a str,
    /// The position of `source` in the line.
    start: usize,
    words: Vec<Word<'a>>,
    edits: Vec<Edit>,
}

impl<'a> Command<'a> {
    fn of(stage: &'a Stage, program_index: usize) -> Option<Command<'a>> {
        let mut words = Vec::new();
        for (field, range) in stage.fields[program_index..].iter().zip(program_ranges(stage)?) {
            if let Some((flag, value)) = field.value.split_once('=')
                && flag.starts_with("--")
                && field.source.starts_with(&format!("{flag}="))
            {
                let equals_sign = range.start + flag.len();
                words.push(Word { value: flag, range: range.start..equals_sign });
                words.push(Word { value, range: equals_sign + 1..range.end });
            } else {
                words.push(Word { value: &field.value, range });
            }
        }
        Some(Command { source: &stage.source, start: stage.range.as_ref()?.start, words, edits: Vec::new() })
    }

    fn find(&self, value: &str) -> Option<usize> {
        self.words.iter().position(|word| word.value == value)
    }

    fn has(&self, value: &str) -> bool {
        self.find(value).is_some()
    }

    /// The value of the flag at `index`, unless another flag or nothing follows it.
    fn value_of(&self, index: usize) -> Option<&'a str> {
        let next = self.words.get(index + 1)?.value;
        (!next.starts_with('-')).then_some(next)
    }

    /// The position in the line of a range of `source`.
    fn in_line(&self, range: &Range<usize>) -> Range<usize> {
        self.start + range.start..self.start + range.end
    }

    fn edit(&mut self, range: Range<usize>, text: &str) {
        self.edits.push(Edit::new(self.in_line(&range), text));
    }

    fn replace(&mut self, index: usize, text: &str) {
        self.edit(self.words[index].range.clone(), text);
    }

    /// Removes the flag at `index` and its value, with the space on one side. Other words stay on their lines.
    fn remove_flag(&mut self, index: usize) {
        let last = index + usize::from(self.value_of(index).is_some());
        let flag = self.words[index].range.start..self.words[last].range.end;
        let previous_end = self.words[index - 1].range.end;

        let begins_line = self.source[previous_end..flag.start].contains('\n');
        match self.words.get(last + 1) {
            Some(next) if begins_line => self.edit(flag.start..next.range.start, ""),
            _ => self.edit(previous_end..flag.end, ""),
        }
    }

    /// Changes the script's name, and keeps its directory and extension.
    fn rename_script(&mut self, old: &str, new: &str) {
        let program = self.words[0].range.clone();
        if let Some(offset) = self.source[program.clone()].rfind(old) {
            let start = program.start + offset;
            self.edit(start..start + old.len(), new);
        }
    }

    fn replace_removed_flags(&mut self, known: &[String]) {
        for index in 1..self.words.len() {
            let Some(flag) = self.words[index].value.strip_prefix("--") else { continue };
            if is_known(flag, known) {
                continue;
            }

            match SUCCESSORS.iter().find(|(removed, _)| *removed == flag) {
                Some((_, "")) => self.remove_flag(index),
                Some(("whitelist", _)) if self.value_of(index).is_some_and(is_topic_list) => {}
                Some((_, successor)) => self.replace(index, successor),
                None if flag == "zookeeper" => self.replace_zookeeper(index),
                None => {}
            }
        }
    }

    /// ZooKeeper's address does not tell where a broker is, so the caller must supply the new address.
    fn replace_zookeeper(&mut self, index: usize) {
        // A flag that is glued to the address, as in `zk:2181--from-beginning`, would be lost with it.
        if self.value_of(index).is_some_and(|value| value.contains("--")) {
            return;
        }

        let [flag, _] = BOOTSTRAP;
        if self.has(flag) {
            self.remove_flag(index);
        } else if self.value_of(index).is_some() {
            self.replace(index, flag);
            let old_address = self.in_line(&self.words[index + 1].range);
            self.edits
                .push(Edit { needs_address: true, ..Edit::new(old_address, "") });
        }
    }

    /// The formatters have moved to `org.apache.kafka.tools`.
    fn move_formatter(&mut self) {
        if let Some(index) = self.find("--formatter")
            && let Some(class) = self.value_of(index).and_then(moved_formatter)
        {
            self.replace(index + 1, &class);
        }
    }

    /// Without a file, the old script elected the leaders of all partitions (KIP-460).
    fn use_leader_election(&mut self) {
        self.rename_script(PREFERRED_ELECTION, "kafka-leader-election");

        let end = self.source.len();
        let partitions = if self.has("--path-to-json-file") { "" } else { " --all-topic-partitions" };
        self.edit(end..end, &format!(" --election-type preferred{partitions}"));
    }

    fn changes_settings(&self) -> bool {
        self.has("--alter") && (self.has("--config") || self.has("--delete-config"))
    }

    /// `kafka-topics --alter` no longer changes settings. Returns false if no command of `kafka-configs` does the same,
    /// as for a command that also changes partitions.
    fn use_kafka_configs(&mut self) -> bool {
        let Some(topic) = self.find("--topic") else { return false };
        let changes_partitions = self.has("--partitions") || self.has("--replica-assignment");
        let has_script = self.words[0].value.contains("kafka-topics");
        if changes_partitions || !has_script {
            return false;
        }

        let flags = Vec::from_iter((0..self.words.len()).filter(|index| self.words[*index].value == "--config"));
        let Some(settings) = flags
            .iter()
            .map(|flag| self.setting_of(*flag))
            .collect::<Option<Vec<_>>>()
        else {
            return false;
        };

        self.rename_script("kafka-topics", "kafka-configs");
        self.replace(topic, "--entity-type topics --entity-name");
        if let [first, further @ ..] = &flags[..] {
            self.replace(*first, "--add-config");
            self.replace(first + 1, &settings.join(","));
            further.iter().for_each(|flag| self.remove_flag(*flag));
        }
        true
    }

    /// The `KEY=VALUE` of the `--config` at `index`, as shell text for the list of `--add-config`. In that list, a value
    /// with commas needs brackets.
    fn setting_of(&self, index: usize) -> Option<String> {
        let (key, value) = self.value_of(index)?.split_once('=')?;
        let written = &self.source[self.words[index + 1].range.clone()];
        if !value.contains(',') {
            return Some(written.to_owned());
        }

        // The brackets need quotes, in which a variable would no longer be expanded.
        if written.contains(['$', '`']) {
            return None;
        }
        Some(quote(&format!("{key}=[{value}]")))
    }
}
