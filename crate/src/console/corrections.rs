//! Suggests a correction for a Kafka tool's command that has failed.
//!
//! The correction is what the user probably meant, in a form that Kafka 4 and this cluster accept. It is returned as
//! hints, which are sentences, and offers, which are command lines that the user can run.

use serde_json::Value;

use super::cluster::is_for;
use super::commands::Call;
use super::files::Files;
use super::outcome::{Offer, Outcome};
use super::placeholders::{is_placeholder, is_placeholder_of};
use super::spelling::{BOOTSTRAP, split_topic_configs, update_flags};
use super::{Arguments, ClusterAccess};
use crate::controller::check_topic_name;
use crate::message::{Message, message};
use crate::sh::quote;
use crate::spelling::nearest_within;
use crate::tools::{FileKind, PROPOSED_HEADING, ToolKind};

pub(super) const SECURITY_KEYS: [&str; 3] = ["security.protocol", "sasl.", "ssl."];

/// Replaces `--from-beginning`, which a share consumer lacks, with a command that configures its group.
fn configure_share_group(arguments: &mut Arguments) -> String {
    arguments.replace("from-beginning", &[]);
    let bootstrap = BOOTSTRAP.join(" ");
    let group = quote(arguments.value("group").unwrap_or("console-share-consumer"));
    format!("kafka-configs.sh {bootstrap} --group {group} --alter --add-config share.auto.offset.reset=earliest")
}

/// A partition that a command names. A topic alone stands for its partition 0.
struct NamedPartition {
    topic: String,
    index: i64,
}

/// The partitions in `--topic a,b:0,1`, `--partition` and their variants. Of a list of indices, the last one counts.
fn partitions_in_arguments(arguments: &Arguments) -> Vec<NamedPartition> {
    let mut named = arguments.value("topic").or(arguments.value("t"));
    if arguments.value("entity-type") == Some("topics") {
        named = named.or(arguments.value("entity-name"));
    }
    let Some(named) = named else { return Vec::new() };

    let mut parts = named.split(':');
    let topics = parts.next().unwrap_or(named);
    let indices = parts.next().or(arguments.value("partition")).or(arguments.value("p"));
    let index = indices
        .and_then(|list| list.rsplit(',').next()?.parse().ok())
        .unwrap_or(0);
    topics
        .split(',')
        .map(|topic| NamedPartition { topic: topic.to_owned(), index })
        .collect()
}

pub(super) struct Corrector<'a> {
    pub files: &'a Files,
    pub cluster: &'a dyn ClusterAccess,
}

impl Corrector<'_> {
    /// The hints and corrections for a tool that has exited.
    ///
    /// A tool that has succeeded is corrected in two cases: its topic or group is a placeholder such as `<topic>`, or
    /// it resets `--all-topics` of a group that does not exist.
    pub fn correct(&self, call: &Call<'_>, kind: ToolKind, has_failed: bool) -> Outcome {
        let (program, given) = call.split_program();
        let has_placeholder = |flag| given.value(flag).is_some_and(|value| is_placeholder_of(flag, value));

        let mut outcome = Outcome::default();
        if has_failed || has_placeholder("topic") || has_placeholder("group") {
            outcome = self.correct_arguments(&program, kind, given.clone(), Some(&given));
        } else if given.has("all-topics")
            && let Some(first) = self.provide_group(kind, &given, &mut outcome)
        {
            outcome
                .offers
                .insert(0, Offer::Corrected { first, program: given.after(&program) });
        }

        outcome.hints.extend(self.group_hint(kind, &given));
        outcome
    }

    /// Says why the tool cannot work on the group that the arguments name, if it cannot.
    fn group_hint(&self, kind: ToolKind, arguments: &Arguments) -> Option<Message> {
        let id = arguments.value("group")?;
        let group = self.cluster.groups().into_iter().find(|group| group.group_id == id)?;

        if is_for(kind, &group) {
            let needs_empty_group = arguments.changes_group() && !group.members.is_empty();
            needs_empty_group.then(|| message!("correction-group-has-members"))
        } else if group.group_type == "share" {
            Some(message!("correction-share-group"))
        } else {
            Some(message!("correction-consumer-group"))
        }
    }

    /// Applies every correction to `arguments`, and offers the resulting command. `given` are the arguments that the
    /// user typed, if they were for this tool. A command that is equal to those and needs no preparation is not
    /// offered.
    pub fn correct_arguments(
        &self,
        program: &str,
        kind: ToolKind,
        mut arguments: Arguments,
        given: Option<&Arguments>,
    ) -> Outcome {
        let mut program = program.to_owned();
        let mut outcome = Outcome::default();

        for flag in update_flags(kind, &mut arguments) {
            outcome.hints.push(message!("correction-leaves-out", flag));
        }
        self.fill_placeholders(kind, &mut arguments, &mut outcome);
        self.correct_files(kind, &mut arguments, &mut outcome);
        self.correct_replication_factor(&mut arguments, &mut outcome);
        self.correct_broker_ids(kind, &mut arguments, &mut outcome);

        // The commands that must run before the corrected one.
        let mut preparations = Vec::from_iter(self.preparation(kind, &mut arguments, &mut outcome));
        // `kafka-topics --alter --config` no longer exists. The configs move to `kafka-configs`, and a change of the
        // partition count stays with `kafka-topics`.
        if kind == ToolKind::Topics
            && let Some(rest) = split_topic_configs(&mut arguments)
        {
            if rest.has("partitions") {
                preparations.push(rest.after(&program));
            }
            "kafka-configs.sh".clone_into(&mut program);
            outcome.hints.push(message!("correction-topic-configs"));
        }

        if !preparations.is_empty() || given != Some(&arguments) {
            let offer = Offer::Corrected { first: preparations.join(" && "), program: arguments.after(&program) };
            outcome.offers.insert(0, offer);
        }

        // Offer a topic with a similar name only to a command that reads. A wrong guess must not modify a topic.
        let only_reads = arguments.has("describe") || kind == ToolKind::GetOffsets;
        if only_reads && let Some(similar) = arguments.value("topic").and_then(|topic| self.similar_topic(topic)) {
            arguments.replace("topic", &["--topic", &similar]);
            let offer = Offer::Corrected { first: String::new(), program: arguments.after(&program) };
            outcome.offers.insert(0, offer);
        }
        outcome
    }

    /// The command that creates or configures what the arguments need.
    fn preparation(&self, kind: ToolKind, arguments: &mut Arguments, outcome: &mut Outcome) -> Option<String> {
        if kind == ToolKind::ConsoleShareConsumer && arguments.has("from-beginning") {
            return Some(configure_share_group(arguments));
        }
        self.provide_topic(kind, arguments, outcome)
            .or_else(|| self.provide_group(kind, arguments, outcome))
    }

    /// An existing topic whose name differs by one character, unless this topic exists.
    fn similar_topic(&self, topic: &str) -> Option<String> {
        let topics = self.cluster.topic_names();
        let nearest = nearest_within(topic, topics.iter().map(String::as_str), 1)?;
        (nearest != topic).then(|| nearest.to_owned())
    }

    fn correct_replication_factor(&self, arguments: &mut Arguments, outcome: &mut Outcome) {
        let brokers = self.cluster.experiment().brokers().count();
        let factor = arguments
            .value("replication-factor")
            .and_then(|factor| factor.parse::<usize>().ok());

        if factor.is_some_and(|factor| factor > brokers) {
            arguments.replace("replication-factor", &["--replication-factor", &brokers.to_string()]);
            outcome.hints.push(message!("correction-replication-factor", brokers));
        }
    }

    /// Replaces the ids of brokers that do not exist. Tutorials often count their brokers from 0.
    fn correct_broker_ids(&self, kind: ToolKind, arguments: &mut Arguments, outcome: &mut Outcome) {
        let ids: Vec<String> = self
            .cluster
            .experiment()
            .brokers()
            .map(|node| node.id.to_string())
            .collect();
        // The flag that names brokers, and how many IDs its corrected value has.
        let (flag, count) = match kind {
            ToolKind::ReassignPartitions | ToolKind::LogDirs => ("broker-list", ids.len()),
            ToolKind::Configs if arguments.has("delete-config") => return,
            ToolKind::Configs if arguments.value("entity-type") == Some("brokers") => ("entity-name", 1),
            ToolKind::Configs => ("broker", 1),
            _ => return,
        };

        let is_known = |id: &str| ids.iter().any(|known| known == id.trim());
        let is_wrong = arguments
            .value(flag)
            .is_some_and(|listed| !listed.split(',').all(is_known));
        if is_wrong {
            arguments.replace(flag, &[&format!("--{flag}"), &ids.get(..count).unwrap_or_default().join(",")]);
        }

        // A reassignment always gets the hint, because the wrong IDs may be in its JSON file.
        if is_wrong || kind == ToolKind::ReassignPartitions {
            outcome
                .hints
                .push(message!("correction-broker-ids", ids = ids.join(", ")));
        }
    }

    /// Returns the command that creates a topic or partitions which the arguments need, and adds hints. For
    /// `kafka-topics --create` and `--delete` it returns none, and may add `--if-not-exists` or `--if-exists` to the
    /// arguments instead.
    fn provide_topic(&self, kind: ToolKind, arguments: &mut Arguments, outcome: &mut Outcome) -> Option<String> {
        let mut needed = self.named_partitions(arguments);
        // No command is offered for an invalid name, or for an internal topic such as `__consumer_offsets`.
        needed.retain(|named| check_topic_name(&named.topic).is_ok() && !named.topic.starts_with("__"));
        let first_topic = &needed.first()?.topic;

        if !arguments.has("create")
            && let Some(similar) = self.similar_topic(first_topic)
        {
            outcome.hints.push(message!("correction-similar-topic", similar));
        }
        if kind == ToolKind::Topics && (arguments.has("create") || arguments.has("delete")) {
            self.allow_no_change(first_topic, arguments, outcome);
            return None;
        }
        if kind == ToolKind::ConsoleProducer {
            return None;
        }

        let is_missing = |named: &&NamedPartition| {
            let count = self.cluster.partition_count(&named.topic);
            count.is_none_or(|count| i64::from(count) <= named.index)
        };
        let topic = &needed.iter().find(is_missing)?.topic;
        let indices = needed
            .iter()
            .filter(|named| named.topic == *topic)
            .map(|named| named.index);
        let highest_index = indices.max()?;

        let (action, hint) = match self.cluster.partition_count(topic) {
            // The topic may exist by the time the offer runs, if the offer for an earlier pasted line creates it.
            None => ("create --if-not-exists", message!("correction-missing-topic", topic)),
            Some(_) => ("alter", message!("correction-missing-partition", topic, last = highest_index)),
        };
        outcome.hints.push(hint);

        let count = highest_index.saturating_add(1);
        let partitions = if count > 1 { format!(" --partitions {count}") } else { String::new() };
        Some(format!("kafka-topics.sh {} --{action} --topic {topic}{partitions}", BOOTSTRAP.join(" ")))
    }

    /// Adds the flag that lets `kafka-topics` create a topic which exists, or delete one which does not.
    fn allow_no_change(&self, topic: &str, arguments: &mut Arguments, outcome: &mut Outcome) {
        let exists = self.cluster.partition_count(topic).is_some();
        let changes_nothing = if arguments.has("create") { exists } else { !exists };

        let flag = if exists { "--if-not-exists" } else { "--if-exists" };
        if changes_nothing && !arguments.has(flag.trim_start_matches('-')) {
            outcome.hints.push(message!("correction-no-change", flag));
            arguments.push(&[flag]);
        }
    }

    /// The first group in the arguments that is known not to exist.
    fn missing_group<'a>(&self, kind: ToolKind, arguments: &'a Arguments) -> Option<&'a str> {
        if !matches!(kind, ToolKind::ConsumerGroups | ToolKind::ShareGroups) {
            return None;
        }

        // While a coordinator is down, its groups are not listed, although they exist. Treating one as missing would
        // offer a command that resets its offsets.
        if let Some(offsets) = self.cluster.metadata()?.topic("__consumer_offsets") {
            let mut coordinators = offsets.partitions.values().map(|partition| partition.leader);
            if coordinators.any(|node| node < 0 || self.cluster.is_stopped(node)) {
                return None;
            }
        }

        let known = self.cluster.group_ids(None);
        let mut named = arguments.values("group").into_iter();
        named.find(|id| !is_placeholder(id) && !known.iter().any(|known| known == id))
    }

    /// The command that creates a group which the arguments need, by giving it offsets.
    fn provide_group(&self, kind: ToolKind, arguments: &Arguments, outcome: &mut Outcome) -> Option<String> {
        let needs_group = ["describe", "delete", "delete-offsets", "all-topics", "shift-by"]
            .iter()
            .any(|flag| arguments.has(flag));
        if !needs_group {
            return None;
        }
        let id = self.missing_group(kind, arguments)?;

        outcome.hints.push(message!("correction-missing-group", id));
        if let Some(similar) = nearest_within(id, self.cluster.group_ids(Some(kind)).iter().map(String::as_str), 2) {
            outcome.hints.push(message!("correction-similar-group", similar));
        }
        let tool = format!("{}.sh {}", kind.script(), BOOTSTRAP.join(" "));
        outcome.offers.push(Offer::Command(format!("{tool} --list")));

        if arguments.has("delete") {
            return None;
        }

        let id = quote(id);
        let topic = arguments
            .value("topic")
            .map_or_else(|| self.cluster.example_topic(), quote);
        Some(format!("{tool} --group {id} --topic {topic} --reset-offsets --to-earliest --execute"))
    }

    /// The partitions in the arguments, and in the JSON file of a reassignment, an election or a deletion.
    fn named_partitions(&self, arguments: &Arguments) -> Vec<NamedPartition> {
        let mut named = partitions_in_arguments(arguments);

        let path = arguments
            .flags()
            .filter(|flag| flag.name.ends_with("json-file"))
            .find_map(|flag| flag.value);
        let text = path.and_then(|path| self.files.text_of(self.cluster, path, &mut Outcome::default()));
        let plan: Value = serde_json::from_str(&text.unwrap_or_default()).unwrap_or_default();

        for list in ["partitions", "topics"] {
            for entry in plan[list].as_array().into_iter().flatten() {
                let Some(topic) = entry["topic"].as_str() else { continue };
                named.push(NamedPartition { topic: topic.to_owned(), index: entry["partition"].as_i64().unwrap_or(0) });
            }
        }
        named
    }

    /// Corrects the files that the arguments name.
    ///
    /// - A client properties file that is missing or configures security is removed from the arguments.
    /// - For a file with the whole output of `--generate`, it offers to keep only the proposed JSON.
    /// - For another file that is missing, or any plain text file, it offers the editor.
    fn correct_files(&self, kind: ToolKind, arguments: &mut Arguments, outcome: &mut Outcome) {
        for (file_kind, path) in kind.files(&arguments.words()) {
            if path.starts_with("/dev/") {
                continue;
            }

            let text = self.files.text_of(self.cluster, &path, &mut Outcome::default());
            let is_secured = text
                .as_ref()
                .is_some_and(|text| SECURITY_KEYS.iter().any(|key| text.contains(key)));

            if is_secured {
                outcome.hints.push(message!("correction-no-security"));
            } else if text.as_ref().is_some_and(|text| text.contains(PROPOSED_HEADING)) {
                let path = quote(&path);
                outcome.hints.push(message!("correction-proposed-json"));
                outcome
                    .offers
                    .push(Offer::Command(format!("JSON=$(grep '^{{' {path} | tail -n 1); echo \"$JSON\" > {path}")));
            } else if text.is_none() || file_kind == FileKind::Text {
                outcome.offers.push(Offer::Command(format!("vi {}", quote(&path))));
            }

            let is_dispensable = file_kind == FileKind::Properties && (is_secured || text.is_none());
            let flag = arguments
                .flags()
                .find(|flag| flag.value == Some(&path))
                .map(|flag| flag.name.to_owned());
            if is_dispensable && let Some(flag) = flag {
                arguments.replace(&flag, &[]);
                outcome.hints.push(message!("correction-leaves-out", flag));
            }
        }
    }
}
