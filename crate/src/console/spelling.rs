//! Rewrites a tool's arguments from the spelling of an older Kafka, or of a careless page, to that of Kafka 4.

use super::Arguments;
use super::arguments::flag_name;
use crate::node::Address;
use crate::sh::Field;
use crate::spelling::nearest_within;
use crate::tools::ToolKind;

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

/// Such as `<topic>`, `[topic]`, `{topic}` or a variable that is not set.
pub(super) fn is_placeholder(value: &str) -> bool {
    let is_between = |open, close| value.starts_with(open) && value.ends_with(close);
    let is_enclosed = is_between('[', ']') || is_between('{', '}') || is_between('%', '%') || is_between('【', '】');
    (is_enclosed && !value.contains('"')) || value.starts_with('$') || (value.contains('<') && value.contains('>'))
}

/// Replaces the flags and classes that Kafka 4 lacks, and misspelled flags.
pub(super) fn update_flags(kind: ToolKind, arguments: &mut Arguments) {
    if kind == ToolKind::Kcat {
        let has_property =
            arguments.pairs(&["X"]).keys().any(|key| key.contains("bootstrap") || key.contains("broker.list"));
        if !has_property && !arguments.flags().any(|(_, flag, _)| flag.contains('b')) {
            arguments.replace("F", &[]);
            arguments.0.splice(..0, ["-b", BOOTSTRAP[1]].map(Field::new));
        }
        return;
    }
    let known = kind.flags();
    rejoin_values(arguments, &known);
    let takes = |flag: &str| known.iter().any(|known| known.strip_prefix("--") == Some(flag));
    let given = arguments.clone();
    for (_, flag, _) in given.flags().filter(|(_, flag, _)| !takes(flag)) {
        let is_abbreviation = known.iter().filter(|known| known.trim_start_matches('-').starts_with(flag)).count() == 1;
        match REMOVED.iter().find(|(removed, _)| *removed == flag) {
            _ if ADDRESS_FLAGS.contains(&flag) => {
                let words: &[&str] = if arguments.has("bootstrap-server") { &[] } else { &BOOTSTRAP };
                arguments.replace(flag, words);
            }
            Some((_, "")) => arguments.replace(flag, &[]),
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
                nearest.into_iter().for_each(|nearest| arguments.rename(flag, nearest));
            }
        }
    }
    if arguments.has("describe") || arguments.has("list") {
        let of_other_actions: &[&str] = match kind {
            ToolKind::Topics => &["partitions", "replication-factor"],
            ToolKind::ConsumerGroups | ToolKind::ShareGroups => &["all-topics", "topic"],
            _ => &[],
        };
        of_other_actions.iter().for_each(|flag| arguments.replace(flag, &[]));
    }
    let is_valid =
        |addresses: &str| addresses.split(',').all(|one| Address::parse(one).is_ok() && !is_placeholder(one));
    let has_property = arguments.0.iter().any(|field| field.value.starts_with("bootstrap.servers="));
    if arguments.has("bootstrap-server") && !arguments.value("bootstrap-server").is_some_and(is_valid) {
        arguments.replace("bootstrap-server", &BOOTSTRAP);
    } else if takes("bootstrap-server") && arguments.abbreviated("bootstrap-server", 2).is_none() && !has_property {
        arguments.0.splice(..0, BOOTSTRAP.map(Field::new));
    }
    if let Some(class) =
        arguments.value("formatter").filter(|class| !class.starts_with("org.apache.kafka.tools.consumer."))
    {
        let name = class.rsplit(['.', '$']).next().unwrap_or(class);
        if class.starts_with("kafka.") {
            arguments.replace("formatter", &["--formatter", &format!("org.apache.kafka.tools.consumer.{name}")]);
        } else {
            arguments.replace("formatter", &[]);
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
            arguments.0.splice(index - 1..=index, [Field::new(&(first + &second))]);
        }
    }
}

/// Turns the arguments of `kafka-topics --alter` into those of `kafka-configs`, if they change settings.
pub(super) fn topic_configs_as_configs_tool(arguments: &mut Arguments) -> bool {
    let enclosed = |(key, value): (String, String)| match value.contains(',') {
        true => format!("{key}=[{value}]"),
        false => format!("{key}={value}"),
    };
    let added = arguments.pairs(&["config"]).into_iter().map(enclosed).collect::<Vec<_>>().join(",");
    let deleted = arguments.values("delete-config").join(",");
    if added.is_empty() && deleted.is_empty() {
        return false;
    }
    arguments.replace("config", &["--add-config", &added]);
    arguments.replace("delete-config", &["--delete-config", &deleted]);
    arguments.replace("partitions", &[]);
    arguments.rename("topic", "--entity-name");
    arguments.push(&["--entity-type", "topics"]);
    true
}
