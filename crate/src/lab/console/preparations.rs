//! Finds what a failed command needs but the cluster lacks: a topic, a partition or a group.
//!
//! Tutorials often assume that these exist. The correction then has a *preparation*, which is a command that runs
//! before the corrected one. For `kafka-get-offsets --topic orders:2`, it creates `orders` with three partitions.

use serde_json::Value;

use super::Arguments;
use super::corrections::Corrector;
use super::outcome::{Offer, Outcome};
use super::placeholders::is_placeholder;
use super::spelling::BOOTSTRAP;
use crate::basics::message::message;
use crate::basics::sh::quote;
use crate::basics::spelling::nearest_within;
use crate::kafka::controller::check_topic_name;
use crate::kafka::tools::ToolKind;

/// A partition that a command names. A topic alone stands for its partition 0.
struct NamedPartition {
    topic: String,
    index: i64,
}

impl Corrector<'_> {
    /// Returns the preparation that the arguments need, if any, and adds hints about it to `outcome`. This may also
    /// change the arguments.
    pub(crate) fn preparation(
        &self,
        kind: ToolKind,
        arguments: &mut Arguments,
        outcome: &mut Outcome,
    ) -> Option<String> {
        if kind == ToolKind::ConsoleShareConsumer && arguments.has("from-beginning") {
            return Some(configure_share_group(arguments));
        }
        self.topic_preparation(kind, arguments, outcome)
            .or_else(|| self.group_preparation(kind, arguments, outcome))
    }

    /// Returns the command that creates a missing topic or missing partitions. The console producer gets no such
    /// command. Neither do `kafka-topics --create` and `--delete`, which may get another flag instead.
    fn topic_preparation(&self, kind: ToolKind, arguments: &mut Arguments, outcome: &mut Outcome) -> Option<String> {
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

        self.create_missing_partitions(&needed, outcome)
    }

    /// The command that creates or extends the first topic which lacks one of the `needed` partitions.
    fn create_missing_partitions(&self, needed: &[NamedPartition], outcome: &mut Outcome) -> Option<String> {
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

    /// Adds the flag that lets `kafka-topics` succeed if it creates a topic which exists, or deletes one which does
    /// not.
    fn allow_no_change(&self, topic: &str, arguments: &mut Arguments, outcome: &mut Outcome) {
        let exists = self.cluster.partition_count(topic).is_some();
        let changes_nothing = if arguments.has("create") { exists } else { !exists };

        let flag = if exists { "--if-not-exists" } else { "--if-exists" };
        if changes_nothing && !arguments.has(flag.trim_start_matches('-')) {
            outcome.hints.push(message!("correction-no-change", flag));
            arguments.push(&[flag]);
        }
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

    /// An existing topic whose name differs from `topic` by one character. Returns `None` if `topic` itself exists.
    pub(crate) fn similar_topic(&self, topic: &str) -> Option<String> {
        let topics = self.cluster.topic_names();
        let nearest = nearest_within(topic, topics.iter().map(String::as_str), 1)?;
        (nearest != topic).then(|| nearest.to_owned())
    }

    /// Returns the command that creates a missing group, by giving it offsets. A group that is to be deleted gets only
    /// the hints, and the offer to list all groups.
    pub(crate) fn group_preparation(
        &self,
        kind: ToolKind,
        arguments: &Arguments,
        outcome: &mut Outcome,
    ) -> Option<String> {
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
}

/// Replaces `--from-beginning`, which a share consumer lacks, with a command that configures its group.
fn configure_share_group(arguments: &mut Arguments) -> String {
    arguments.replace("from-beginning", &[]);
    let bootstrap = BOOTSTRAP.join(" ");
    let group = quote(arguments.value("group").unwrap_or("console-share-consumer"));
    format!("kafka-configs.sh {bootstrap} --group {group} --alter --add-config share.auto.offset.reset=earliest")
}

/// The partitions in `--topic a,b:0,1`, `--partition` and their variants. Of a list of indices, the last one counts.
fn partitions_in_arguments(arguments: &Arguments) -> Vec<NamedPartition> {
    // `-t` and `-p` are kcat's flags.
    let mut topic_argument = arguments.value("topic").or(arguments.value("t"));
    if arguments.value("entity-type") == Some("topics") {
        topic_argument = topic_argument.or(arguments.value("entity-name"));
    }
    let Some(topic_argument) = topic_argument else { return Vec::new() };

    let mut parts = topic_argument.split(':');
    let topics = parts.next().unwrap_or(topic_argument);
    let indices = parts.next().or(arguments.value("partition")).or(arguments.value("p"));
    let index = indices
        .and_then(|list| list.rsplit(',').next()?.parse().ok())
        .unwrap_or(0);
    topics
        .split(',')
        .map(|topic| NamedPartition { topic: topic.to_owned(), index })
        .collect()
}
