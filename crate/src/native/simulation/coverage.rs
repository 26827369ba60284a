//! Says which guarantees an experiment relies on, but [`super::watch`] cannot check in it.
//!
//! Some checks need to know what a workload means, such as which output belongs to which input. They recognize the
//! generated workloads by the names of their topics and clients.

use super::scenario::{AUDITOR, EXPIRING_TOPIC, OUTPUT_TOPIC, SHARE_GROUP, TABLE_TOPIC, TABLE_WRITER, TOPIC};
use crate::simulator::experiment::Experiment;
use crate::simulator::script::ClientKind;

/// A description of each guarantee that is not checked.
pub(crate) fn unchecked_guarantees(experiment: &Experiment) -> Vec<String> {
    let mut unchecked = Vec::new();
    let has_client = |name| experiment.client(name).is_some();

    for topic in &experiment.topics {
        let name = &topic.name;
        let sets = |key: &str| topic.config.contains_key(key);
        let is_compacted = topic
            .config
            .get("cleanup.policy")
            .is_some_and(|policy| policy.contains("compact"));
        if topic.replication_factor > 1 && !(name == TOPIC && sets("min.insync.replicas")) {
            unchecked.push(format!("no append to {name} below min.insync.replicas"));
        }
        if is_compacted && !(name == TABLE_TOPIC && has_client(TABLE_WRITER)) {
            unchecked.push(format!("compaction of {name} keeps each key's latest value"));
        }
        if sets("retention.ms") && name != EXPIRING_TOPIC {
            unchecked.push(format!("retention of {name} deletes no record early"));
        }
    }

    let has_pipeline = has_client(AUDITOR) && experiment.topics.iter().any(|topic| topic.name == OUTPUT_TOPIC);
    if !has_pipeline && !experiment.client_values("transactional.id").is_empty() {
        unchecked.push("each input has exactly one output".to_owned());
    }

    for client in &experiment.clients {
        let name = &client.name;
        let is_in_generated_group = client
            .config
            .get("group.id")
            .is_some_and(|group| group == SHARE_GROUP);
        if client.kind == ClientKind::ShareConsumer && !is_in_generated_group {
            unchecked.push(format!("the share group of {name} gets every record"));
        }
        if experiment.java_program(name).is_some() {
            unchecked.push(format!("the commits and outputs of the Java program {name} are kept"));
        }
    }
    unchecked
}
