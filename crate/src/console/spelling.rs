//! Rewrites a tool's arguments from the spelling of an older Kafka, or of a careless page, to that of Kafka 4.

use super::Arguments;
use super::arguments::flag_name;
use super::placeholders::is_placeholder;
use crate::node::Address;
use crate::pasted::as_typed;
use crate::sh::Field;
use crate::spelling::nearest_within;
use crate::tools::{READER_PROPERTIES, ToolKind};

pub(super) const BOOTSTRAP: [&str; 2] = ["--bootstrap-server", "localhost:9092"];

const ADDRESS_FLAGS: [&str; 5] = ["zookeeper", "zkconnect", "broker-list", "bootstrap-servers", "bootstrap-controller"];

/// Flags that are gone, and their successors. An empty one is only removed.
const REMOVED: [(&str, &str); 12] = [
    ("whitelist", "--include"),
    ("messages", "--num-records"),
    ("new-consumer", ""),
    ("new-producer", ""),
    ("delete-consumer-offsets", ""),
    ("disable-rack-aware", ""),
    ("force", ""),
    ("offsets", ""),
    ("max-wait-ms", ""),
    ("threads", ""),
    ("num-fetch-threads", ""),
    ("broker-info", ""),
];

/// Replaces the flags and classes that Kafka 4 lacks, and misspelled flags. Returns the flags that it has left out.
pub(super) fn update_flags(kind: ToolKind, arguments: &mut Arguments) -> Vec<String> {
    let mut left_out = Vec::new();
    if kind == ToolKind::Kcat {
        let has_property = arguments
            .pairs(&["X"])
            .keys()
            .any(|key| key.contains("bootstrap") || key.contains("broker.list"));
        if !has_property && !arguments.flags().any(|(_, flag, _)| flag.contains('b')) {
            arguments.replace("F", &[]);
            arguments.0.splice(..0, ["-b", BOOTSTRAP[1]].map(Field::new));
        }
        return left_out;
    }
    let mut leave_out = |arguments: &mut Arguments, flag: &str| {
        left_out.extend(arguments.has(flag).then(|| flag.to_owned()));
        arguments.replace(flag, &[]);
    };
    let known = kind.flags();
    repair_words(arguments, &known);
    rejoin_values(arguments, &known);
    let takes = |flag: &str| known.iter().any(|known| known.strip_prefix("--") == Some(flag));
    let given = arguments.clone();
    for (_, flag, _) in given.flags().filter(|(_, flag, _)| !takes(flag)) {
        let is_abbreviation = known
            .iter()
            .filter(|known| known.trim_start_matches('-').starts_with(flag))
            .count()
            == 1;
        match REMOVED.iter().find(|(removed, _)| *removed == flag) {
            _ if nearest_within(flag, ADDRESS_FLAGS, 1).is_some_and(|meant| !takes(meant)) => {
                let words: &[&str] = if arguments.has("bootstrap-server") { &[] } else { &BOOTSTRAP };
                arguments.replace(flag, words);
            }
            Some((_, "")) => leave_out(arguments, flag),
            Some((_, successor)) => arguments.rename(flag, successor),
            // A subcommand.
            None if known.iter().any(|known| known == flag) => arguments.rename(flag, flag),
            None if is_abbreviation => {}
            None if (kind, flag) == (ToolKind::ConsumerGroups, "partition")
                && let (Some(topic), Some(partition)) = (given.value("topic"), given.value(flag)) =>
            {
                arguments.replace(flag, &[]);
                arguments.replace("topic", &["--topic", &format!("{topic}:{partition}")]);
            }
            None => {
                let nearest =
                    nearest_within(&format!("--{flag}"), known.iter().map(String::as_str), (flag.len() / 4).max(2));
                nearest
                    .into_iter()
                    .for_each(|nearest| arguments.rename(flag, nearest));
            }
        }
    }
    remove_remark(kind, arguments);
    arguments.push(missing_flag(kind, arguments));
    if kind == ToolKind::ConsoleProducer {
        correct_reader_properties(arguments);
    }
    if arguments.has("describe") || arguments.has("list") {
        let of_other_actions: &[&str] = match kind {
            ToolKind::Topics => &["partitions", "replication-factor"],
            ToolKind::ConsumerGroups | ToolKind::ShareGroups => &["all-topics", "topic"],
            _ => &[],
        };
        of_other_actions.iter().for_each(|flag| leave_out(arguments, flag));
    }
    let is_valid = |addresses: &str| {
        addresses
            .split(',')
            .all(|one| Address::parse(one).is_ok() && !is_placeholder(one))
    };
    let has_property = arguments
        .0
        .iter()
        .any(|field| field.value.starts_with("bootstrap.servers="));
    if arguments.has("bootstrap-server") && !arguments.value("bootstrap-server").is_some_and(is_valid) {
        arguments.replace("bootstrap-server", &BOOTSTRAP);
    } else if takes("bootstrap-server") && arguments.abbreviated("bootstrap-server", 2).is_none() && !has_property {
        arguments.0.splice(..0, BOOTSTRAP.map(Field::new));
    }
    if let Some(class) = arguments
        .value("formatter")
        .filter(|class| !class.starts_with("org.apache.kafka.tools.consumer."))
    {
        let name = class.rsplit(['.', '$']).next().unwrap_or(class);
        if class.starts_with("kafka.") {
            arguments.replace("formatter", &["--formatter", &format!("org.apache.kafka.tools.consumer.{name}")]);
        } else {
            leave_out(arguments, "formatter");
        }
    }
    left_out
}

/// A flag that another one requires, with its value.
fn missing_flag(kind: ToolKind, arguments: &Arguments) -> &'static [&'static str] {
    let lacks = |flag: &str, needed: &[&str]| {
        arguments.has(flag)
            && needed
                .iter()
                .all(|one| !arguments.has(one) && arguments.abbreviated(one, 3).is_none())
    };
    match kind {
        ToolKind::ConsoleConsumer if lacks("offset", &["partition"]) => &["--partition", "0"],
        ToolKind::ConsumerGroups if lacks("describe", &["group", "all-groups"]) => &["--all-groups"],
        ToolKind::ConsumerGroups if lacks("reset-offsets", &["topic", "all-topics", "from-file"]) => &["--all-topics"],
        _ => &[],
    }
}

/// Undoes what typesetting has done to a command: other characters, a space within a flag, or none before it.
fn repair_words(arguments: &mut Arguments, flags: &[String]) {
    for index in (0..arguments.0.len()).rev() {
        let word = as_typed(&arguments.0[index].value);
        let next = arguments
            .0
            .get(index + 1)
            .map(|next| next.value.as_str())
            .filter(|_| !flags.contains(&word));
        let is_split = |flag: &&String| {
            flag.strip_prefix(&word).is_some_and(|rest| {
                next.is_some_and(|next| rest.trim_start_matches('-') == next.trim_start_matches('-'))
            })
        };
        if let Some(flag) = flags.iter().find(is_split) {
            arguments.0.splice(index..=index + 1, [Field::new(flag)]);
        } else if let Some(at @ 1..) = word.rfind("--")
            && flags.iter().any(|flag| *flag == word[at..])
        {
            arguments.0[index] = Field::new(&word[..at]);
            arguments.0.insert(index + 1, Field::new(&word[at..]));
        } else if word != arguments.0[index].value && word.is_ascii() {
            arguments.0[index] = Field::new(&word);
        }
    }
}

/// Removes an explanation that follows the command without a comment sign: in parentheses, or not in English.
fn remove_remark(kind: ToolKind, arguments: &mut Arguments) {
    let Some((last, flag, _)) = arguments.flags().last() else { return };
    let end = last + if kind.is_switch(flag) { 1 } else { 2 };
    if arguments
        .0
        .get(end)
        .is_some_and(|word| word.value.starts_with('(') || !word.value.is_ascii())
    {
        arguments.0.truncate(end);
    }
}

/// Kafka ignores a property that its line reader lacks, so tutorials have misspelled ones.
fn correct_reader_properties(arguments: &mut Arguments) {
    for (index, flag, pair) in arguments.clone().flags() {
        let ("property" | "reader-property", Some((key, value))) = (flag, pair.and_then(|pair| pair.split_once('=')))
        else {
            continue;
        };
        if let Some(meant) = nearest_within(key, READER_PROPERTIES, 2).filter(|meant| *meant != key) {
            arguments.0[index + 1] = Field::new(&format!("{meant}={value}"));
        }
    }
}

/// Removes the spaces that a line break has left in a list, a path or a key, as in `a:1, b:1`.
pub(super) fn rejoin_values(arguments: &mut Arguments, subcommands: &[String]) {
    for index in (2..arguments.0.len()).rev() {
        let [first, second] = [index - 1, index].map(|index| arguments.0[index].value.clone());
        let is_value = |word: &String| flag_name(word).is_none() && !subcommands.contains(word);
        if is_value(&first)
            && is_value(&second)
            && (first.ends_with([',', '/', '-', '.', ':', '=']) || second.starts_with([',', ':', '=']))
        {
            arguments
                .0
                .splice(index - 1..=index, [Field::new(&(first + &second))]);
        }
    }
}

/// Turns the arguments of `kafka-topics --alter` into those of `kafka-configs`, if they change settings.
/// Returns what remains for `kafka-topics`.
pub(super) fn split_topic_configs(arguments: &mut Arguments) -> Option<Arguments> {
    let enclosed = |(key, value): (String, String)| match value.contains(',') {
        true => format!("{key}=[{value}]"),
        false => format!("{key}={value}"),
    };
    let added = arguments
        .pairs(&["config"])
        .into_iter()
        .map(enclosed)
        .collect::<Vec<_>>()
        .join(",");
    let deleted = arguments.values("delete-config").join(",");
    if !arguments.has("alter") || (added.is_empty() && deleted.is_empty()) {
        return None;
    }
    let mut rest = arguments.clone();
    rest.replace("config", &[]);
    rest.replace("delete-config", &[]);
    arguments.replace("config", &["--add-config", &added]);
    arguments.replace("delete-config", &["--delete-config", &deleted]);
    arguments.replace("partitions", &[]);
    arguments.replace("replica-assignment", &[]);
    arguments.rename("topic", "--entity-name");
    arguments.push(&["--entity-type", "topics"]);
    Some(rest)
}
