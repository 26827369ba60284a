//! Translates an admin client's calls, and the queries of every kind of client, to Java.

use super::source::{list, partition, string};
use super::writer::Writer;
use crate::protocol::node::{ConfigResource, NewTopic, TopicPartition};
use crate::simulator::script::expression::Expr;
use crate::simulator::script::program::{AdminCall, Query, StatementKind, Step};
use crate::simulator::script::{Client, ClientKind, QueryKind, Question};

/// Java's keywords, and the variables of the generated code.
const RESERVED: &str = "abstract assert boolean break byte case catch char class const continue default do double else \
    enum extends false final finally float for goto if implements import instanceof int interface long native new null \
    package private protected public return short static strictfp super switch synchronized this throw throws transient \
    true try var void volatile while yield admin args bootstrapServers consumer db e future i killing n originalProps \
    outputProps producer props record records";

impl Writer<'_> {
    pub(crate) fn admin_call(&mut self, step: &Step, command: &AdminCall) {
        let java_partition = |of: &TopicPartition| partition(&of.topic, of.partition);
        let call = match command {
            AdminCall::CreateTopics { topics } => {
                format!("createTopics(List.of({}))", list(&mut topics.iter().map(new_topic)))
            }
            AdminCall::AlterConfigs { resource, changes } => {
                let (kind, name) = match resource {
                    ConfigResource::Topic(topic) => ("TOPIC", topic.clone()),
                    ConfigResource::Broker(node) => ("BROKER", node.to_string()),
                    ConfigResource::ClusterDefault => ("BROKER", String::new()),
                    ConfigResource::Group(id) => ("GROUP", id.clone()),
                };
                let resource = format!("new ConfigResource(ConfigResource.Type.{kind}, {})", string(&name));
                let changes = list(
                    &mut changes
                        .iter()
                        .map(|(key, value)| config_change(key, value.as_deref())),
                );
                format!("incrementalAlterConfigs(Map.of({resource}, List.of({changes})))")
            }
            AdminCall::ElectLeaders { partition, unclean } => {
                let kind = if *unclean { "UNCLEAN" } else { "PREFERRED" };
                format!("electLeaders(ElectionType.{kind}, Set.of({}))", java_partition(partition))
            }
            AdminCall::DeleteRecords { partition, offset } => {
                format!("deleteRecords(Map.of({}, RecordsToDelete.beforeOffset({offset}L)))", java_partition(partition))
            }
            AdminCall::Reassign { partition, replicas } => {
                let target = format!("Optional.of(new NewPartitionReassignment({}))", nodes(replicas));
                format!("alterPartitionReassignments(Map.of({}, {target}))", java_partition(partition))
            }
            AdminCall::DeleteTopics { topics } => {
                format!("deleteTopics(List.of({}))", list(&mut topics.iter().map(|topic| string(topic))))
            }
            AdminCall::CreatePartitions { topic, total } => {
                format!("createPartitions(Map.of({}, NewPartitions.increaseTo({total})))", string(topic))
            }
        };
        self.call(step, &format!("admin.{call}.all().get();"));
    }

    /// Translates a query that `wait until` could also repeat, such as `x = describe(t-0)`. `kept` is the index of its
    /// result among the program's results.
    pub(crate) fn ask(&mut self, step: &Step, question: &Question, kept: u32) {
        match request(question) {
            Some((class, call)) => self.store(step, class, &call, kept, None),
            None => self.leave_out(),
        }
    }

    /// Translates any other query, such as `g = group(billing)`.
    pub(crate) fn query(&mut self, step: &Step, query: &Query, kept: u32, until: Option<&Expr>) {
        let (class, call) = match query {
            Query::Group(id) if self.is_share_group(id) => ("Group", format!("describeShareGroup({})", string(id))),
            Query::Group(id) => ("Group", format!("describeGroup({})", string(id))),
            Query::Transaction(id) => ("TransactionDescription", format!("describeTransaction({})", string(id))),
            Query::Position(of) => ("long", format!("consumer.position({})", partition(&of.topic, of.partition))),
            Query::EndOffsets(topic) => {
                ("Map<TopicPartition, Long>", format!("consumer.endOffsets(partitionsOf({}))", string(topic)))
            }
            Query::GroupMetadata => ("ConsumerGroupMetadata", "consumer.groupMetadata()".to_string()),
            Query::TransactionLog(_) | Query::Markers(_) => return self.leave_out(),
        };
        self.store(step, class, &call, kept, until);
    }

    /// Whether a share consumer has this `group.id`, from the start or after a `restart`.
    fn is_share_group(&self, id: &str) -> bool {
        let mut share_consumers = self
            .surroundings
            .clients
            .iter()
            .filter(|client| client.kind == ClientKind::ShareConsumer);
        share_consumers.any(|client| self.joins_group(client, id))
    }

    fn joins_group(&self, client: &Client, id: &str) -> bool {
        let steps = self
            .surroundings
            .program_of(&client.name)
            .map_or(&[][..], |program| &program.steps);
        let ids_after_restarts = steps.iter().filter_map(|step| match &step.what {
            StatementKind::Restart { config, .. } => config.get("group.id")?.as_ref(),
            _ => None,
        });
        ids_after_restarts
            .chain(client.config.get("group.id"))
            .any(|group| group == id)
    }

    /// Assigns the value of `call` to the variable for the result with the index `kept`. `class` is the variable's
    /// type. With `until`, the call is repeated until that condition holds.
    fn store(&mut self, step: &Step, class: &'static str, call: &str, kept: u32, until: Option<&Expr>) {
        let name = self.program.kept.get(kept as usize).map_or("", |(name, _)| name);
        let variable = identifier(name);
        if !self.results.iter().any(|(_, known)| *known == variable) {
            self.results.push((class, variable.clone()));
        }

        let mut java = format!("{variable} = {call};");
        if let Some(condition) = until {
            java = format!("waitUntil(() -> {{\n{java}\nreturn {};\n}});", self.condition(condition));
        }
        self.call(step, &java);
        self.hide(&format!("report(\"result\", {}, {variable});", string(name)));
    }
}

/// An `AlterConfigOp` that sets a key, or deletes it if there is no value.
fn config_change(key: &str, value: Option<&str>) -> String {
    let (value, operation) = match value {
        Some(value) => (string(value), "SET"),
        None => ("null".to_owned(), "DELETE"),
    };
    format!("new AlterConfigOp(new ConfigEntry({}, {value}), AlterConfigOp.OpType.{operation})", string(key))
}

/// The Java type of a query's result, and the call that returns it. `None` if the query has no translation.
pub(super) fn request(question: &Question) -> Option<(&'static str, String)> {
    let (class, method) = match question.asks {
        QueryKind::Describe => ("TopicPartitionInfo", "describePartition"),
        QueryKind::Offsets => ("OffsetRange", "listOffsets"),
        QueryKind::Quorum => ("QuorumInfo", "describeQuorum"),
        _ => return None,
    };
    let arguments = question
        .of
        .as_ref()
        .map(|of| format!("{}, {}", string(&of.topic), of.partition));
    Some((class, format!("{method}({})", arguments.unwrap_or_default())))
}

/// The variable for a result. A name gets a `_` if it is reserved, or is capitalized and so could hide a class.
pub(super) fn identifier(name: &str) -> String {
    // The generated code also has numbered variables such as `i2`, so the test is on the name without its suffix.
    let stem = name.trim_end_matches(|c: char| c == '_' || c.is_ascii_digit());
    let is_free = stem.starts_with(|c: char| c.is_ascii_lowercase()) && !RESERVED.split(' ').any(|word| word == stem);
    if is_free { name.to_string() } else { format!("{name}_") }
}

pub(super) fn new_topic(topic: &NewTopic) -> String {
    let layout = match topic.assignment.as_slice() {
        [] => format!("{}, (short) {}", topic.partitions, topic.replication_factor),
        assignment => {
            let entries = assignment
                .iter()
                .enumerate()
                .map(|(index, ids)| format!("{index}, {}", nodes(ids)));
            map(entries.collect())
        }
    };

    let mut java = format!("new NewTopic({}, {layout})", string(&topic.name));
    if !topic.configs.is_empty() {
        let configs = topic
            .configs
            .iter()
            .map(|(key, value)| format!("{}, {}", string(key), string(value)));
        java += &format!(".configs({})", map(configs.collect()));
    }
    java
}

/// A map of entries that are written as `key, value`. `Map.of` takes at most ten.
fn map(entries: Vec<String>) -> String {
    match entries.len() {
        0..=10 => format!("Map.of({})", entries.join(", ")),
        _ => format!("Map.ofEntries(Map.entry({}))", entries.join("), Map.entry(")),
    }
}

fn nodes(ids: &[i32]) -> String {
    format!("List.of({})", list(&mut ids.iter().map(i32::to_string)))
}
