//! Reads, checks and writes the JSON of a reassignment. A plan is a list of [`Assignment`]s, sorted by partition.

use serde_json::Value;

use super::command_failed;
use crate::basics::ordered::BTreeSet;
use crate::kafka::client::topics::display;
use crate::kafka::tools::partitions_json::{self, quoted};
use crate::kafka::tools::table::join;
use crate::protocol::node::{Exception, TopicPartition};

/// The word in place of a log directory that lets the broker choose.
pub(crate) const ANY_LOG_DIR: &str = "any";

#[derive(Debug)]
pub(crate) struct Assignment {
    pub partition: TopicPartition,
    pub replicas: Vec<i32>,
    /// The log directory of each replica.
    pub log_dirs: Vec<String>,
}

impl Assignment {
    pub(crate) fn new(partition: TopicPartition, replicas: Vec<i32>) -> Assignment {
        Assignment { partition, log_dirs: vec![ANY_LOG_DIR.to_owned(); replicas.len()], replicas }
    }
}

pub(crate) fn find<'a>(plan: &'a [Assignment], partition: &TopicPartition) -> Option<&'a Assignment> {
    plan.get(plan.binary_search_by(|entry| entry.partition.cmp(partition)).ok()?)
}

pub(crate) fn topics(plan: &[Assignment]) -> BTreeSet<String> {
    let mut topics = BTreeSet::new();
    topics.extend(plan.iter().map(|entry| entry.partition.topic.clone()));
    topics
}

fn invalid(message: impl ToString) -> Exception {
    Exception::new("AdminOperationException", message.to_string())
}

/// The elements of a list that may be absent.
fn list<'a>(json: &'a Value, field: &str) -> Result<&'a [Value], Exception> {
    match json.get(field) {
        None => Ok(&[]),
        Some(Value::Array(elements)) => Ok(elements),
        Some(_) => Err(invalid(format!("Expected a list in the field `{field}` of {json}"))),
    }
}

/// Reads `{"topics": [{"topic": "t"}]}`.
pub(crate) fn parse_topics(text: &str) -> Result<Vec<String>, Exception> {
    let json = partitions_json::document(text).map_err(invalid)?;
    list(&json, "topics")?
        .iter()
        .map(|entry| partitions_json::topic(entry).map_err(invalid))
        .collect()
}

pub(crate) fn parse(text: &str) -> Result<Vec<Assignment>, Exception> {
    let json = partitions_json::document(text).map_err(invalid)?;
    let mut plan: Vec<Assignment> = Vec::new();
    for entry in list(&json, "partitions")? {
        let target = parse_assignment(entry)?;
        plan.insert(plan.partition_point(|earlier| earlier.partition <= target.partition), target);
    }
    Ok(plan)
}

fn parse_assignment(entry: &Value) -> Result<Assignment, Exception> {
    let partition = partitions_json::partition(entry).map_err(invalid)?;
    let expected = |what: &str, field: &str| invalid(format!("Expected {what} in the field `{field}` of {entry}"));

    let mut replicas = Vec::new();
    for id in entry["replicas"]
        .as_array()
        .ok_or_else(|| expected("a list", "replicas"))?
    {
        let id = id.as_i64().and_then(|id| id.try_into().ok());
        replicas.push(id.ok_or_else(|| expected("integers", "replicas"))?);
    }

    let mut target = Assignment::new(partition, replicas);
    if entry.get("log_dirs").is_some() {
        target.log_dirs.clear();
        for path in list(entry, "log_dirs")? {
            let path = path.as_str().ok_or_else(|| expected("strings", "log_dirs"))?;
            target.log_dirs.push(path.to_owned());
        }
    }

    if target.log_dirs.len() != target.replicas.len() {
        return Err(command_failed(format!(
            "Size of replicas list [{}] is different from size of log dirs list [{}] for partition {}",
            join(&target.replicas, ", "),
            target.log_dirs.join(", "),
            display(&target.partition)
        )));
    }
    Ok(target)
}

/// The items that occur more than once.
pub(crate) fn duplicates(items: Vec<String>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    let mut repeated = Vec::new();
    for item in items {
        let is_first = seen.insert(item.clone());
        if !is_first && !repeated.contains(&item) {
            repeated.push(item);
        }
    }
    repeated
}

pub(crate) fn check_executable(plan: &[Assignment]) -> Result<(), Exception> {
    if plan.is_empty() {
        return Err(command_failed("Partition reassignment list cannot be empty".to_owned()));
    }
    if plan.iter().any(|target| target.replicas.is_empty()) {
        return Err(command_failed("Partition replica list cannot be empty".to_owned()));
    }

    let partitions = duplicates(plan.iter().map(|target| display(&target.partition)).collect());
    if !partitions.is_empty() {
        let partitions = partitions.join(",");
        return Err(command_failed(format!(
            "Partition reassignment contains duplicate topic partitions: {partitions}"
        )));
    }

    let mut replicas = Vec::new();
    for target in plan {
        let ids = duplicates(target.replicas.iter().map(i32::to_string).collect());
        if !ids.is_empty() {
            replicas.push(format!("{} contains multiple entries for {}", display(&target.partition), ids.join(",")));
        }
    }
    if !replicas.is_empty() {
        let replicas = replicas.join(". ");
        return Err(command_failed(format!("Partition replica lists may not contain duplicate entries: {replicas}")));
    }
    Ok(())
}

pub(crate) fn to_json(plan: &[Assignment]) -> String {
    let entries = plan.iter().map(|Assignment { partition, replicas, log_dirs }| {
        format!(
            r#"{{"topic":{},"partition":{},"replicas":[{}],"log_dirs":[{}]}}"#,
            quoted(&partition.topic),
            partition.partition,
            join(replicas, ","),
            join(log_dirs.iter().map(|path| quoted(path)), ",")
        )
    });
    format!(r#"{{"version":1,"partitions":[{}]}}"#, join(entries, ","))
}
