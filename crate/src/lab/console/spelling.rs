//! Rewrites a tool's arguments to those that Kafka 4 accepts. It handles the flags of older versions, typos, and damage
//! from copying a command out of a web page.
//!
//! Throughout, `known` is the list of what the tool accepts: its flags with their dashes (`--topic`), and its
//! subcommands (`describe`). [`Arguments`] takes and gives a flag's name without dashes (`topic`).

use super::Arguments;
use super::arguments::{Flag, flag_name};
use super::placeholders::is_address_list;
use super::upgrades::SUCCESSORS;
use crate::basics::pasted::as_typed;
use crate::basics::sh::Field;
use crate::basics::spelling::nearest_within;
use crate::kafka::tools::{READER_PROPERTIES, ToolKind};
use crate::protocol::node::Address;

pub(super) const BOOTSTRAP: [&str; 2] = ["--bootstrap-server", "localhost:9092"];

/// The flags with which other versions or other tools take the cluster's address. Each becomes `--bootstrap-server`.
const ADDRESS_FLAGS: [&str; 5] = ["zookeeper", "zkconnect", "broker-list", "bootstrap-servers", "bootstrap-controller"];

const FORMATTER_PACKAGE: &str = "org.apache.kafka.tools.consumer.";

/// Removed flags whose effect no flag has now. A correction leaves them out.
const WITHOUT_SUCCESSOR: [&str; 4] = ["delete-consumer-offsets", "disable-rack-aware", "offsets", "broker-info"];

/// Replaces the flags and classes that Kafka 4 lacks, and misspelled flags. Returns the flags that it has left out.
pub(super) fn update_flags(kind: ToolKind, arguments: &mut Arguments) -> Vec<String> {
    if kind == ToolKind::Kcat {
        add_kcat_broker(arguments);
        return Vec::new();
    }

    let known = kind.flags();
    repair_words(arguments, &known);
    rejoin_values(arguments, &known);

    let mut left_out = Vec::new();
    replace_unknown_flags(kind, arguments, &known, &mut left_out);
    remove_trailing_prose(kind, arguments);
    arguments.push(missing_flag(kind, arguments));
    if kind == ToolKind::ConsoleProducer {
        correct_reader_properties(arguments);
    }

    leave_out_flags_of_other_actions(kind, arguments, &mut left_out);
    correct_bootstrap_server(arguments, &known);
    correct_formatter(arguments, &mut left_out);
    left_out
}

/// Leaves out the flags that `--describe` and `--list` do not take, such as `--partitions`.
fn leave_out_flags_of_other_actions(kind: ToolKind, arguments: &mut Arguments, left_out: &mut Vec<String>) {
    if !arguments.has("describe") && !arguments.has("list") {
        return;
    }

    let flags: &[&str] = match kind {
        ToolKind::Topics => &["partitions", "replication-factor"],
        ToolKind::ConsumerGroups | ToolKind::ShareGroups => &["all-topics", "topic"],
        _ => &[],
    };
    for flag in flags {
        leave_out(arguments, flag, left_out);
    }
}

/// Whether the pattern of a `--whitelist` has a comma that the old consumer read as `|`. `--include` does not.
pub(super) fn is_topic_list(pattern: &str) -> bool {
    pattern.contains(',') && !pattern.contains('{')
}

/// Whether `--flag` is among a tool's `known` flags.
pub(super) fn is_known(flag: &str, known: &[String]) -> bool {
    known.iter().any(|word| word.strip_prefix("--") == Some(flag))
}

fn leave_out(arguments: &mut Arguments, flag: &str, left_out: &mut Vec<String>) {
    if arguments.has(flag) {
        arguments.replace(flag, &[]);
        left_out.push(flag.to_owned());
    }
}

/// Gives kcat the broker's address in place of its configuration file, unless the arguments have an address.
fn add_kcat_broker(arguments: &mut Arguments) {
    let is_address_key = |key: &String| key.contains("bootstrap") || key.contains("broker.list");
    let has_property = arguments.pairs(&["X"]).keys().any(is_address_key);
    // Short options can be joined, as in `-Cb`.
    let has_flag = arguments.flags().any(|flag| flag.name.contains('b'));

    if !has_property && !has_flag {
        arguments.replace("F", &[]);
        arguments.0.splice(..0, ["-b", BOOTSTRAP[1]].map(Field::new));
    }
}

/// Replaces each flag that the tool does not know: an old address flag, a removed flag, or a misspelled one.
fn replace_unknown_flags(kind: ToolKind, arguments: &mut Arguments, known: &[String], left_out: &mut Vec<String>) {
    let given = arguments.clone();
    for flag in given
        .flags()
        .map(|flag| flag.name)
        .filter(|flag| !is_known(flag, known))
    {
        if is_old_address_flag(flag, known) {
            let words: &[&str] = if arguments.has("bootstrap-server") { &[] } else { &BOOTSTRAP };
            arguments.replace(flag, words);
        } else if flag == "whitelist"
            && let Some(list) = given.value(flag).filter(|pattern| is_topic_list(pattern))
        {
            arguments.replace(flag, &["--include", &list.replace(',', "|")]);
        } else if let Some((_, successor)) = SUCCESSORS.iter().find(|(removed, _)| *removed == flag) {
            if successor.is_empty() {
                leave_out(arguments, flag, left_out);
            } else {
                arguments.rename(flag, successor);
            }
        } else if WITHOUT_SUCCESSOR.contains(&flag) {
            leave_out(arguments, flag, left_out);
        } else if let Some(subcommand) = known.iter().find(|word| *word == flag) {
            // A subcommand was written with dashes: `--describe` becomes `describe`.
            arguments.rename(flag, subcommand);
        } else if is_unambiguous_prefix(flag, known) {
            // The tool's parser accepts it as it is.
        } else if kind == ToolKind::ConsumerGroups
            && flag == "partition"
            && let Some(topic) = given.value("topic")
            && let Some(partition) = given.value(flag)
        {
            // `--topic t --partition 0` becomes `--topic t:0`.
            arguments.replace(flag, &[]);
            arguments.replace("topic", &["--topic", &format!("{topic}:{partition}")]);
        } else {
            correct_misspelled_flag(flag, arguments, known);
        }
    }
}

/// Whether the flag is one of [`ADDRESS_FLAGS`], or one typo away from it. A flag such as `--broker-list` does not
/// count in a tool that still has it.
fn is_old_address_flag(flag: &str, known: &[String]) -> bool {
    let distance_max = 1;
    nearest_within(flag, ADDRESS_FLAGS, distance_max).is_some_and(|meant| !is_known(meant, known))
}

fn is_unambiguous_prefix(flag: &str, known: &[String]) -> bool {
    let completions = known
        .iter()
        .filter(|word| word.trim_start_matches('-').starts_with(flag));
    completions.count() == 1
}

/// Renames the flag to the nearest known one. One edit is allowed for every four characters, and two in any case.
/// A guess must not delete anything, so no flag becomes `--delete`.
fn correct_misspelled_flag(flag: &str, arguments: &mut Arguments, known: &[String]) {
    let distance_max = (flag.len() / 4).max(2);
    let nearest = nearest_within(&format!("--{flag}"), known.iter().map(String::as_str), distance_max);
    if let Some(nearest) = nearest.filter(|nearest| *nearest != "--delete") {
        arguments.rename(flag, nearest);
    }
}

/// Replaces an invalid `--bootstrap-server`, or adds one that is missing.
fn correct_bootstrap_server(arguments: &mut Arguments, known: &[String]) {
    let is_valid = arguments
        .value("bootstrap-server")
        .is_some_and(|list| is_address_list(list) && Address::check_brokers(list).is_ok());
    if arguments.has("bootstrap-server") && !is_valid {
        arguments.replace("bootstrap-server", &BOOTSTRAP);
        return;
    }

    let has_flag = arguments.abbreviated("bootstrap-server", "bo".len()).is_some();
    let has_property = arguments
        .0
        .iter()
        .any(|field| field.value.starts_with("bootstrap.servers="));
    if is_known("bootstrap-server", known) && !has_flag && !has_property {
        arguments.0.splice(..0, BOOTSTRAP.map(Field::new));
    }
}

/// Moves a formatter of an older Kafka to its present package, and leaves out any other class.
fn correct_formatter(arguments: &mut Arguments, left_out: &mut Vec<String>) {
    let Some(class) = arguments.value("formatter") else { return };

    if let Some(moved) = moved_formatter(class) {
        arguments.replace("formatter", &["--formatter", &moved]);
    } else if !class.starts_with(FORMATTER_PACKAGE) {
        leave_out(arguments, "formatter", left_out);
    }
}

/// The present name of a formatter, if `class` is in a package of an older Kafka.
pub(super) fn moved_formatter(class: &str) -> Option<String> {
    let name = class.strip_prefix("kafka.")?.rsplit(['.', '$']).next()?;
    Some(format!("{FORMATTER_PACKAGE}{name}"))
}

/// The words to add because another flag requires them, such as `--partition 0` for `--offset`. Usually there are none.
fn missing_flag(kind: ToolKind, arguments: &Arguments) -> &'static [&'static str] {
    let shortest_abbreviation = 3;
    let is_given = |flag: &&str| arguments.has(flag) || arguments.abbreviated(flag, shortest_abbreviation).is_some();
    // Whether `flag` is given without any of the flags of which it needs one.
    let lacks = |flag: &str, needs_one_of: &[&str]| arguments.has(flag) && !needs_one_of.iter().any(is_given);

    match kind {
        ToolKind::ConsoleConsumer if lacks("offset", &["partition"]) => &["--partition", "0"],
        ToolKind::ConsumerGroups if lacks("describe", &["group", "all-groups"]) => &["--all-groups"],
        ToolKind::ConsumerGroups if lacks("reset-offsets", &["topic", "all-topics", "from-file"]) => &["--all-topics"],
        _ => &[],
    }
}

/// Undoes what typesetting has done to a command. It goes backwards, so that a repair does not shift the remaining
/// words.
fn repair_words(arguments: &mut Arguments, known: &[String]) {
    for index in (0..arguments.0.len()).rev() {
        let word = as_typed(&arguments.0[index].value);
        let next = arguments.0.get(index + 1);

        if let Some(flag) = next.and_then(|next| split_flag(&word, &next.value, known)) {
            // A space has split a flag: `--bootstrap -server`.
            arguments.0.splice(index..=index + 1, [Field::new(flag)]);
        } else if let Some(flag_start @ 1..) = word.rfind("--")
            && known.iter().any(|flag| *flag == word[flag_start..])
        {
            // The space before a flag is missing: `orders--describe`.
            arguments.0[index] = Field::new(&word[..flag_start]);
            arguments.0.insert(index + 1, Field::new(&word[flag_start..]));
        } else if word != arguments.0[index].value && word.is_ascii() {
            // The word has typographic characters, such as a dash for a hyphen.
            arguments.0[index] = Field::new(&word);
        }
    }
}

/// The flag that a space has split into these two words, as in `--bootstrap -server`.
fn split_flag<'a>(word: &str, next: &str, known: &'a [String]) -> Option<&'a str> {
    let is_whole_flag = known.iter().any(|flag| flag == word);
    if is_whole_flag {
        return None;
    }

    let equals_next_word = |rest: &str| rest.trim_start_matches('-') == next.trim_start_matches('-');
    known
        .iter()
        .map(String::as_str)
        .find(|flag| flag.strip_prefix(word).is_some_and(equals_next_word))
}

/// Removes an explanation that follows the command without a comment sign: in parentheses, or not in English.
fn remove_trailing_prose(kind: ToolKind, arguments: &mut Arguments) {
    let Some(last) = arguments.flags().last() else { return };
    // The command ends after the last flag and its value, if it takes one.
    let end = last.index + if kind.is_switch(last.name) { 1 } else { 2 };

    let is_prose = |word: &Field| word.value.starts_with('(') || !word.value.is_ascii();
    if arguments.0.get(end).is_some_and(is_prose) {
        arguments.0.truncate(end);
    }
}

/// Corrects misspelled properties of the producer's line reader. Kafka ignores them, so tutorials have some.
fn correct_reader_properties(arguments: &mut Arguments) {
    for Flag { index, name, value: pair } in arguments.clone().flags() {
        if !matches!(name, "property" | "reader-property") {
            continue;
        }
        let Some((key, value)) = pair.and_then(|pair| pair.split_once('=')) else { continue };

        if let Some(meant) = nearest_within(key, READER_PROPERTIES, 2).filter(|meant| *meant != key) {
            arguments.0[index + 1] = Field::new(&format!("{meant}={value}"));
        }
    }
}

/// Removes the spaces that a line break has left in a list, a path or a key, as in `a:1, b:1`. A subcommand in `known`
/// is never joined to its neighbour.
pub(super) fn rejoin_values(arguments: &mut Arguments, known: &[String]) {
    // The first field is a flag or a subcommand, so the earliest pair of values is at 1 and 2.
    for index in (2..arguments.0.len()).rev() {
        let first = arguments.0[index - 1].value.clone();
        let second = arguments.0[index].value.clone();
        let is_value = |word: &String| flag_name(word).is_none() && !known.contains(word);
        let is_broken = first.ends_with([',', '/', '-', '.', ':', '=']) || second.starts_with([',', ':', '=']);

        if is_value(&first) && is_value(&second) && is_broken {
            arguments
                .0
                .splice(index - 1..=index, [Field::new(&(first + &second))]);
        }
    }
}

/// Turns the arguments of `kafka-topics --alter` into those of `kafka-configs`, if they change settings.
/// Returns what remains for `kafka-topics`.
pub(super) fn split_topic_configs(arguments: &mut Arguments) -> Option<Arguments> {
    // `kafka-configs` needs brackets around a list: `cleanup.policy=[compact,delete]`.
    let setting = |(key, value): (String, String)| {
        if value.contains(',') { format!("{key}=[{value}]") } else { format!("{key}={value}") }
    };
    let added = arguments
        .pairs(&["config"])
        .into_iter()
        .map(setting)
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
