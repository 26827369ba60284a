//! kafka-log-dirs (LogDirsCommand).

use super::admin::{self, Admin};
use super::console::{Invocation, Step, Stop};
use super::java::{self, java_hash_map_order};
use super::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, Flag, Usage};
use super::partitions_json::quoted;
use super::table::join;
use crate::basics::ordered::BTreeSet;
use crate::kafka::client::topics::display as partition_name;
use crate::protocol::node::TopicPartition;
use crate::protocol::wire::messages::administration::log_dirs::DescribeLogDirsResult;

pub(crate) const USAGE: Usage = Usage {
    name: "log-dirs",
    about: "Describe log directories and the size of each replica.",
    subcommands: &[],
    flags: &[
        BOOTSTRAP_SERVER,
        Flag("describe", "", "Print the directories as JSON. Required."),
        Flag("topic-list", "A,B", "Only these topics."),
        Flag("broker-list", "1,2", "Only these brokers."),
        COMMAND_CONFIG,
    ],
    unsupported: &[],
};

pub(crate) fn main(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let options = &invocation.options;
    options.require("describe")?;

    let list = |flag| {
        options
            .value(flag)
            .unwrap_or_default()
            .split(',')
            .filter(|item| !item.is_empty())
    };
    let topics: Vec<&str> = list("topic-list").collect();
    let mut brokers = BTreeSet::new();
    for id in list("broker-list") {
        brokers.insert(java::parse_int(id)?);
    }

    let existing = admin.brokers()?;
    let missing = join(brokers.iter().filter(|id| !existing.contains_key(id)), ",");
    if !missing.is_empty() {
        return Err(Stop::error(format!(
            "ERROR: The given brokers do not exist from --broker-list: {missing}. Current existent brokers: {}",
            join(existing.keys(), ",")
        )));
    }
    if brokers.is_empty() {
        brokers.extend(existing.keys());
    }

    admin
        .console
        .println("Querying brokers for log directories information");
    let mut entries = Vec::new();
    for id in &brokers {
        let directories = java_hash_map_order(admin.describe_log_dirs(*id)?, |directory| &directory.log_dir);
        let directories = join(directories.iter().map(|directory| directory_json(directory, &topics)), ",");
        entries.push(format!(r#"{{"broker":{id},"logDirs":[{directories}]}}"#));
    }

    admin
        .console
        .println(format!("Received log directory information from brokers {}", join(&brokers, ",")));
    admin
        .console
        .println(format!(r#"{{"brokers":[{}],"version":1}}"#, entries.join(",")));
    Ok(())
}

/// A directory with its replicas of these topics. An empty `topics` selects all.
fn directory_json(directory: &DescribeLogDirsResult, topics: &[&str]) -> String {
    let mut replicas = Vec::new();
    let is_selected = |name: &str| topics.is_empty() || topics.contains(&name);
    for topic in directory.topics.iter().filter(|topic| is_selected(&topic.name)) {
        for log in &topic.partitions {
            replicas.push((TopicPartition { topic: topic.name.clone(), partition: log.partition_index }, log));
        }
    }

    let replicas = java_hash_map_order(replicas, |(partition, _)| partition)
        .into_iter()
        .map(|(partition, log)| {
            format!(
                r#"{{"partition":{},"size":{},"offsetLag":{},"isFuture":{}}}"#,
                quoted(&partition_name(&partition)),
                log.partition_size,
                log.offset_lag,
                log.is_future_key
            )
        });

    let error = match admin::result(directory.error_code, None) {
        Ok(()) => "null".to_owned(),
        Err(exception) => quoted(&java::class_name(&exception)),
    };
    format!(r#"{{"partitions":[{}],"error":{error},"logDir":{}}}"#, join(replicas, ","), quoted(&directory.log_dir))
}
