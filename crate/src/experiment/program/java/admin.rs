//! What an admin client asks and changes, as Java.

use super::{java_partition, java_string, send::java_try};
use crate::experiment::program::{Callback, On, Program};
use crate::experiment::question::{Asks, Question};
use crate::node::{AdminCommand, ConfigResource, NewTopic, TopicPartition};

impl Program {
    /// Each answer gets a variable of its own name.
    pub(super) fn java_ask(&self, question: &Question, kept: u32, callbacks: &[Callback], depth: usize) -> Vec<String> {
        let name = self.kept.get(kept as usize).map_or("", |(name, _)| name.as_str());
        let Some(TopicPartition { topic, partition }) = &question.of else {
            let asked = format!("QuorumInfo {name} = admin.describeMetadataQuorum().quorumInfo().get();");
            return self.java_called(vec![asked], callbacks, depth);
        };
        let of = java_partition(topic, *partition);
        let offset = |which: &str| {
            format!("admin.listOffsets(Map.of({of}, OffsetSpec.{which}())).partitionResult({of}).get().offset()")
        };
        let lines = match question.asks {
            Asks::Offsets => {
                vec![format!("long[] {name} = {{{}, {}}};", offset("earliest"), offset("latest"))]
            }
            // No call of Kafka's Admin asks one replica: `Replicas` stands for the code that sends such requests.
            Asks::Logs => vec![format!("List<ReplicaLog> {name} = Replicas.logs({of});")],
            _ => vec![format!(
                "TopicPartitionInfo {name} = admin.describeTopics(List.of(\"{topic}\")).allTopicNames().get().get(\"{topic}\")\
                 .partitions().get({partition});"
            )],
        };
        self.java_called(lines, callbacks, depth)
    }

    pub(super) fn java_admin(&self, command: &AdminCommand, callbacks: &[Callback], depth: usize) -> Vec<String> {
        let of = |partition: &TopicPartition| java_partition(&partition.topic, partition.partition);
        let call = match command {
            AdminCommand::CreateTopics { topics } => {
                let topics: Vec<String> = topics.iter().map(java_topic).collect();
                format!("createTopics(List.of({}))", topics.join(", "))
            }
            AdminCommand::AlterConfigs { resource, changes } => {
                let (kind, name) = match resource {
                    ConfigResource::Topic(topic) => ("TOPIC", topic.clone()),
                    ConfigResource::Broker(node) => ("BROKER", node.to_string()),
                    ConfigResource::ClusterDefault => ("BROKER", String::new()),
                };
                let change = |(key, value): &(String, Option<String>)| match value {
                    Some(value) => format!("new AlterConfigOp(new ConfigEntry(\"{key}\", \"{value}\"), OpType.SET)"),
                    None => format!("new AlterConfigOp(new ConfigEntry(\"{key}\", null), OpType.DELETE)"),
                };
                let changes: Vec<String> = changes.iter().map(change).collect();
                let resource = format!("new ConfigResource(ConfigResource.Type.{kind}, \"{name}\")");
                format!("incrementalAlterConfigs(Map.of({resource}, List.of({})))", changes.join(", "))
            }
            AdminCommand::ElectLeaders { partition, unclean } => {
                let kind = if *unclean { "UNCLEAN" } else { "PREFERRED" };
                format!("electLeaders(ElectionType.{kind}, Set.of({}))", of(partition))
            }
            AdminCommand::DeleteRecords { partition, offset } => {
                format!("deleteRecords(Map.of({}, RecordsToDelete.beforeOffset({offset}L)))", of(partition))
            }
            AdminCommand::Reassign { partition, replicas } => {
                let to = format!("Optional.of(new NewPartitionReassignment({}))", java_list(replicas));
                format!("alterPartitionReassignments(Map.of({}, {to}))", of(partition))
            }
            AdminCommand::DeleteTopics { topics } => {
                let topics: Vec<String> = topics.iter().map(|topic| java_string(topic)).collect();
                format!("deleteTopics(List.of({}))", topics.join(", "))
            }
            AdminCommand::CreatePartitions { topic, total } => {
                format!("createPartitions(Map.of({}, NewPartitions.increaseTo({total})))", java_string(topic))
            }
            // A program has no word for the others.
            _ => return Vec::new(),
        };
        self.java_called(vec![format!("admin.{call}.all().get();")], callbacks, depth)
    }

    /// What get() throws has the reason as its cause.
    pub(super) fn java_called(&self, mut lines: Vec<String>, callbacks: &[Callback], depth: usize) -> Vec<String> {
        lines.extend(self.java_actions(callbacks, On::Ok, depth));
        let caught = self.java_actions(callbacks, On::Error, depth);
        if caught.is_empty() {
            return lines;
        }
        let caught = caught.iter().map(|action| action.replace("exception.", "exception.getCause().")).collect();
        java_try(lines, &[("ExecutionException", caught)])
    }
}

fn java_topic(topic: &NewTopic) -> String {
    let configs = topic.configs.iter().map(|(key, value)| format!("\"{key}\", \"{value}\"")).collect::<Vec<String>>();
    let configs = if configs.is_empty() { String::new() } else { format!(".configs(Map.of({}))", configs.join(", ")) };
    let name = &topic.name;
    if topic.assignment.is_empty() {
        return format!(
            "new NewTopic(\"{name}\", {}, (short) {}){configs}",
            topic.partitions, topic.replication_factor
        );
    }
    let of = |(partition, replicas): (usize, &Vec<i32>)| format!("{partition}, {}", java_list(replicas));
    let assignment: Vec<String> = topic.assignment.iter().enumerate().map(of).collect();
    format!("new NewTopic(\"{name}\", Map.of({})){configs}", assignment.join(", "))
}

fn java_list(nodes: &[i32]) -> String {
    format!("List.of({})", nodes.iter().map(i32::to_string).collect::<Vec<String>>().join(", "))
}
