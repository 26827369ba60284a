//! For a tool that has failed: the command that its author meant, as Kafka 4 and this cluster accept it.

use serde_json::Value;

use super::cluster::is_for;
use super::commands::Call;
use super::files::Files;
use super::outcome::{Offer, Outcome};
use super::placeholders::{is_placeholder, is_placeholder_of};
use super::spelling::{BOOTSTRAP, split_topic_configs, update_flags};
use super::{Arguments, ClusterAccess};
use crate::controller::check_topic_name;
use crate::message::message;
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

pub(super) struct Corrector<'a> {
    pub files: &'a Files,
    pub cluster: &'a dyn ClusterAccess,
}

impl Corrector<'_> {
    /// A placeholder counts as a failure too, and so does a reset that finds no group to take its topics from.
    pub fn correct(&self, call: &Call<'_>, kind: ToolKind, has_failed: bool) -> Outcome {
        let (program, given) = call.split_program();
        let has_placeholder = ["topic", "group"]
            .iter()
            .any(|flag| given.value(flag).is_some_and(|value| is_placeholder_of(flag, value)));
        let mut outcome = Outcome::default();
        if has_failed || has_placeholder {
            outcome = self.correct_arguments(&program, kind, given.clone(), Some(&given));
        } else if given.has("all-topics")
            && let Some(first) = self.provide_group(kind, &given, &mut outcome)
        {
            outcome
                .offers
                .insert(0, Offer::Corrected { first, program: given.after(&program) });
        }
        let named = given
            .value("group")
            .and_then(|id| self.cluster.groups().into_iter().find(|group| group.group_id == id));
        match named {
            Some(group) if !is_for(kind, &group) => outcome.hint(if group.group_type == "share" {
                message!("correction-share-group")
            } else {
                message!("correction-consumer-group")
            }),
            Some(group) if given.changes_group() && !group.members.is_empty() => {
                outcome.hint(message!("correction-group-has-members"))
            }
            _ => outcome,
        }
    }

    /// Offers nothing if the arguments stay the `given` ones.
    pub fn correct_arguments(
        &self,
        program: &str,
        kind: ToolKind,
        mut arguments: Arguments,
        given: Option<&Arguments>,
    ) -> Outcome {
        let mut program = program.to_owned();
        let mut outcome = Outcome::default();
        let left_out = update_flags(kind, &mut arguments);
        outcome
            .hints
            .extend(left_out.iter().map(|flag| message!("correction-leaves-out", flag)));
        self.fill_placeholders(kind, &mut arguments, &mut outcome);
        self.correct_files(kind, &mut arguments, &mut outcome);
        let brokers = self.cluster.experiment().brokers().count();
        if arguments
            .value("replication-factor")
            .and_then(|n| n.parse::<usize>().ok())
            .is_some_and(|n| n > brokers)
        {
            arguments.replace("replication-factor", &["--replication-factor", &brokers.to_string()]);
            outcome.hints.push(message!("correction-replication-factor", brokers));
        }
        self.correct_broker_ids(kind, &mut arguments, &mut outcome);
        let mut first = if kind == ToolKind::ConsoleShareConsumer && arguments.has("from-beginning") {
            Some(configure_share_group(&mut arguments))
        } else {
            self.provide_topic(kind, &mut arguments, &mut outcome)
                .or_else(|| self.provide_group(kind, &arguments, &mut outcome))
        };
        if kind == ToolKind::Topics
            && let Some(rest) = split_topic_configs(&mut arguments)
        {
            if rest.has("partitions") {
                first = Some(Vec::from_iter(first.into_iter().chain([rest.after(&program)])).join(" && "));
            }
            "kafka-configs.sh".clone_into(&mut program);
            outcome.hints.push(message!("correction-topic-configs"));
        }
        if first.is_some() || given != Some(&arguments) {
            let first = first.unwrap_or_default();
            let program = arguments.after(&program);
            outcome.offers.insert(0, Offer::Corrected { first, program });
        }
        // A guess must not change another topic.
        let only_reads = arguments.has("describe") || kind == ToolKind::GetOffsets;
        if let Some(similar) = arguments
            .value("topic")
            .filter(|_| only_reads)
            .and_then(|topic| self.similar_topic(topic))
        {
            arguments.replace("topic", &["--topic", &similar]);
            outcome
                .offers
                .insert(0, Offer::Corrected { first: String::new(), program: arguments.after(&program) });
        }
        outcome
    }

    /// `None` if this topic exists.
    fn similar_topic(&self, topic: &str) -> Option<String> {
        let topics = self.cluster.topic_names();
        nearest_within(topic, topics.iter().map(String::as_str), 1)
            .filter(|similar| *similar != topic)
            .map(str::to_owned)
    }

    /// Tutorials often count their brokers from 0.
    fn correct_broker_ids(&self, kind: ToolKind, arguments: &mut Arguments, outcome: &mut Outcome) {
        let ids: Vec<String> = self
            .cluster
            .experiment()
            .brokers()
            .map(|node| node.id.to_string())
            .collect();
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
        // A reassignment's file has ids too.
        if is_wrong || kind == ToolKind::ReassignPartitions {
            outcome
                .hints
                .push(message!("correction-broker-ids", ids = ids.join(", ")));
        }
    }

    /// The command that creates a topic or the partitions which the arguments need.
    fn provide_topic(&self, kind: ToolKind, arguments: &mut Arguments, outcome: &mut Outcome) -> Option<String> {
        let mut needed = self.named_partitions(arguments);
        needed.retain(|(topic, _)| check_topic_name(topic).is_ok() && !topic.starts_with("__"));
        if let Some(similar) = needed
            .first()
            .filter(|_| !arguments.has("create"))
            .and_then(|(topic, _)| self.similar_topic(topic))
        {
            outcome.hints.push(message!("correction-similar-topic", similar));
        }
        if kind == ToolKind::Topics && (arguments.has("create") || arguments.has("delete")) {
            let exists = self.cluster.partition_count(&needed.first()?.0).is_some();
            let flag = if exists { "--if-not-exists" } else { "--if-exists" };
            if exists == arguments.has("create") && !arguments.has(&flag[2..]) {
                outcome.hints.push(message!("correction-no-change", flag));
                arguments.push(&[flag]);
            }
            return None;
        }
        let is_missing = |(topic, partition): &&(String, i64)| {
            self.cluster
                .partition_count(topic)
                .is_none_or(|count| i64::from(count) <= *partition)
        };
        let (topic, _) = needed
            .iter()
            .find(is_missing)
            .filter(|_| kind != ToolKind::ConsoleProducer)?;
        let last = needed
            .iter()
            .filter(|(other, _)| other == topic)
            .map(|(_, partition)| *partition)
            .max()?;
        let (action, hint) = match self.cluster.partition_count(topic) {
            // An earlier offer of a pasted block may create it first.
            None => ("create --if-not-exists", message!("correction-missing-topic", topic)),
            Some(_) => ("alter", message!("correction-missing-partition", topic, last)),
        };
        outcome.hints.push(hint);
        let partitions = if last > 0 { format!(" --partitions {}", last.saturating_add(1)) } else { String::new() };
        Some(format!("kafka-topics.sh {} --{action} --topic {topic}{partitions}", BOOTSTRAP.join(" ")))
    }

    fn missing_group<'a>(&self, kind: ToolKind, arguments: &'a Arguments) -> Option<&'a str> {
        // The groups of a coordinator that is down are not listed, and no offer may reset their offsets.
        let offsets = self.cluster.metadata()?.topic("__consumer_offsets");
        let mut coordinators = offsets
            .iter()
            .flat_map(|topic| topic.partitions.values())
            .map(|partition| partition.leader);
        if !matches!(kind, ToolKind::ConsumerGroups | ToolKind::ShareGroups)
            || coordinators.any(|node| node < 0 || self.cluster.is_stopped(node))
        {
            return None;
        }
        let known = self.cluster.group_ids(None);
        arguments
            .values("group")
            .into_iter()
            .find(|id| !is_placeholder(id) && !known.iter().any(|known| known == id))
    }

    /// The command that creates a group which the arguments need, by giving it offsets.
    fn provide_group(&self, kind: ToolKind, arguments: &Arguments, outcome: &mut Outcome) -> Option<String> {
        let needs_group = ["describe", "delete", "delete-offsets", "all-topics", "shift-by"]
            .iter()
            .any(|flag| arguments.has(flag));
        let id = needs_group.then(|| self.missing_group(kind, arguments))??;
        outcome.hints.push(message!("correction-missing-group", id));
        if let Some(similar) = nearest_within(id, self.cluster.group_ids(Some(kind)).iter().map(String::as_str), 2) {
            outcome.hints.push(message!("correction-similar-group", similar));
        }
        let tool = format!("{}.sh {}", kind.script(), BOOTSTRAP.join(" "));
        outcome.offers.push(Offer::Command(format!("{tool} --list")));
        let id = quote(id);
        let topic = arguments
            .value("topic")
            .map_or_else(|| self.cluster.example_topic(), quote);
        let create = format!("{tool} --group {id} --topic {topic} --reset-offsets --to-earliest --execute");
        (!arguments.has("delete")).then_some(create)
    }

    /// In the arguments, and in the JSON file of a reassignment, an election or a deletion.
    fn named_partitions(&self, arguments: &Arguments) -> Vec<(String, i64)> {
        let entity = arguments
            .value("entity-name")
            .filter(|_| arguments.value("entity-type") == Some("topics"));
        let named = arguments
            .value("topic")
            .or(arguments.value("t"))
            .or(entity)
            .map(|named| {
                let mut parts = named.split(':');
                let topic = parts.next().unwrap_or(named);
                let partition = parts.next();
                let partition = partition.or(arguments.value("partition")).or(arguments.value("p"));
                let partition = partition
                    .and_then(|list| list.rsplit(',').next()?.parse().ok())
                    .unwrap_or(0);
                topic.split(',').map(move |topic| (topic.to_owned(), partition))
            });
        let path = arguments
            .flags()
            .find_map(|(_, flag, path)| path.filter(|_| flag.ends_with("json-file")));
        let text = path
            .and_then(|path| self.files.text_of(self.cluster, path, &mut Outcome::default()))
            .unwrap_or_default();
        let plan: Value = serde_json::from_str(&text).unwrap_or_default();
        let entries = ["partitions", "topics"]
            .into_iter()
            .filter_map(|list| plan[list].as_array())
            .flatten();
        let planned =
            |entry: &Value| Some((entry["topic"].as_str()?.to_owned(), entry["partition"].as_i64().unwrap_or(0)));
        named
            .into_iter()
            .flatten()
            .chain(entries.filter_map(planned))
            .collect()
    }

    /// A client's settings can be left out. Any other file must be written, or may be the cause.
    fn correct_files(&self, kind: ToolKind, arguments: &mut Arguments, outcome: &mut Outcome) {
        for (file_kind, path) in kind
            .files(&arguments.words())
            .into_iter()
            .filter(|(_, path)| !path.starts_with("/dev/"))
        {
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
            let flag = arguments
                .flags()
                .find(|(.., value)| *value == Some(&path))
                .map(|(_, flag, _)| flag.to_owned());
            if let Some(flag) = flag.filter(|_| file_kind == FileKind::Properties && (is_secured || text.is_none())) {
                arguments.replace(&flag, &[]);
                outcome.hints.push(message!("correction-leaves-out", flag));
            }
        }
    }
}
