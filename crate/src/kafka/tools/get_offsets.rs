//! kafka-get-offsets (GetOffsetShell).

use std::ops::Range;

use super::admin::{Admin, LATEST, TopicFilter};
use super::console::{Invocation, Step, Stop, rethrow};
use super::java;
use super::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, Flag, Options, Usage};
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::topics::display;
use crate::protocol::node::TopicPartition;

pub(crate) const USAGE: Usage = Usage {
    name: "get-offsets",
    about: "Print the offsets of partitions.",
    subcommands: &[],
    flags: &[
        BOOTSTRAP_SERVER,
        Flag("topic", "REGEX", "The topics. Default: all."),
        Flag("partitions", "0,1", "The partitions. Default: all."),
        Flag("topic-partitions", "A:0,B:1-3", "Topics with a partition or a range, instead of the two above."),
        Flag("time", "TIME", "latest (default), earliest, max-timestamp, or Unix milliseconds."),
        Flag("exclude-internal-topics", "", "Leave out internal topics."),
        COMMAND_CONFIG,
    ],
    unsupported: &[],
};

/// The names of the special timestamps of ListOffsets: −1 is `latest`, −2 is `earliest`, and so on.
const TIMES: [&str; 6] =
    ["latest", "earliest", "max-timestamp", "earliest-local", "latest-tiered", "earliest-pending-upload"];

const ALL_PARTITIONS: Range<i32> = 0..i32::MAX;

/// Selects a range of partitions in the topics that match.
struct Rule {
    topics: TopicFilter,
    partitions: Range<i32>,
}

fn error(message: &str) -> Stop {
    Stop::error(format!("Error occurred: {message}"))
}

pub(crate) fn main(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    invocation.options.required("bootstrap-server")?;
    rethrow(print_offsets(&invocation.options, admin), |exception| error(&java::stack_trace(&exception)))
}

fn print_offsets(options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    let rules = rules(options)?;
    let timestamp = timestamp(options)?;

    let mut partitions = Vec::new();
    for topic in admin.list_topics()? {
        if topic.is_internal && options.has("exclude-internal-topics") {
            continue;
        }

        let matching: Vec<_> = rules.iter().filter(|rule| rule.topics.matches(&topic.name)).collect();
        for partition in topic.topic_partitions() {
            if matching
                .iter()
                .any(|rule| rule.partitions.contains(&partition.partition))
            {
                partitions.push(partition);
            }
        }
    }

    if partitions.is_empty() {
        return Err(error("Could not match any topic-partitions with the specified filters"));
    }

    let results = admin.list_offsets(&partitions, timestamp)?.into_iter();
    let by_name: BTreeMap<_, _> = results
        .map(|(partition, offset)| (display(&partition), (partition, offset)))
        .collect();
    for (name, (TopicPartition { topic, partition }, offset)) in by_name {
        match offset {
            // No record is as recent as the timestamp.
            Ok(-1) => {}
            Ok(offset) => admin.console.println(format!("{topic}:{partition}:{offset}")),
            Err(exception) => admin.console.eprintln(format!(
                "Skip getting offsets for topic-partition {name} due to error: {}",
                java::to_string(&exception)
            )),
        }
    }
    Ok(())
}

fn timestamp(options: &Options) -> Step<i64> {
    let Some(time) = options.value("time") else { return Ok(LATEST) };
    let named = || (1..).map(|number: i64| -number).zip(TIMES);
    if let Some((timestamp, _)) = named().find(|(_, name)| *name == time) {
        return Ok(timestamp);
    }
    if let Ok(timestamp) = time.parse() {
        return Ok(timestamp);
    }

    let choices: Vec<_> = named()
        .map(|(timestamp, name)| format!("{timestamp} or {name}"))
        .collect();
    let choices = choices.join(" / ");
    Err(error(&format!("Malformed time argument {time}. Please use {choices}, or a specified long format timestamp")))
}

fn rules(options: &Options) -> Step<Vec<Rule>> {
    let topic = options.value("topic");
    let partitions = options.value("partitions");
    if let Some(list) = options.value("topic-partitions") {
        if topic.is_some() || partitions.is_some() {
            return Err(error("--topic-partitions cannot be used with --topic or --partitions"));
        }
        return list.split(',').map(parse_rule).collect();
    }

    let list = partitions.unwrap_or_default();
    if list.is_empty() {
        return Ok(vec![Rule { topics: TopicFilter::new(topic)?, partitions: ALL_PARTITIONS }]);
    }

    let invalid = || {
        error(&format!("--partitions expects a comma separated list of numeric partition ids, but received: {list}"))
    };
    let mut rules = Vec::new();
    for index in list.split(',') {
        rules.push(Rule { topics: TopicFilter::new(topic)?, partitions: single_partition(index).ok_or_else(invalid)? });
    }
    Ok(rules)
}

fn single_partition(index: &str) -> Option<Range<i32>> {
    index.parse().ok().map(|index: i32| index..index.saturating_add(1))
}

/// Parses `TOPIC`, `TOPIC:N` or `TOPIC:FROM-TO`. Each part may be empty, and `TO` is exclusive.
fn parse_rule(text: &str) -> Step<Rule> {
    let (topic, partitions) = text.split_once(':').unwrap_or((text, ""));
    let bound = |text: &str, default| if text.is_empty() { Some(default) } else { text.parse().ok() };
    let range = match partitions.split_once('-') {
        Some((from, to)) => bound(from, 0).zip(bound(to, i32::MAX)).map(|(from, to)| from..to),
        None if partitions.is_empty() => Some(ALL_PARTITIONS),
        None => single_partition(partitions),
    };
    let range = range.ok_or_else(|| error(&format!("Invalid rule specification: {text}")))?;
    let topics = TopicFilter::new(Some(topic).filter(|topic| !topic.is_empty()))?;
    Ok(Rule { topics, partitions: range })
}
