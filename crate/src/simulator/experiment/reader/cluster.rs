//! Reads the `[cluster]` and `[[topic]]` tables of an experiment file.
//!
//! A [`Section`] is one table. Its `given` reads an optional key, and `checked` a required one. Both report an error
//! and return `None`, so that reading continues with a default. `finish` reports the keys that nothing has read.
//!
//! An [`At`] is a value with its `byte` position in the file. Kafka's settings are not validated here. They are
//! collected in [`Settings`] with their positions, and checked once the whole experiment is known.

use super::limits::{NODES_MAX, PARTITIONS_MAX};
use super::scenario::Reader;
use super::section::{Config, Section, without_positions};
use super::settings::Settings;
use super::source::{At, Read};
use crate::basics::message::{Message, message};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::controller::check_topic_name;
use crate::kafka::metadata::SUPPORTED_FEATURES;
use crate::kafka::raft::METADATA_TOPIC;
use crate::protocol::node::Rule;
use crate::simulator::experiment::{Cluster, Role, ServerNode};
use crate::simulator::script::Topic;

pub(super) const ROLES: [(&str, Role); 2] = [("broker", Role::Broker), ("controller", Role::Controller)];

impl<'a> Reader<'a> {
    /// Reads `[cluster]`. Without any `[[cluster.node]]`, the cluster has one node that is broker and controller.
    pub(super) fn cluster(&self, root: &mut Section<'a>, settings: &mut Settings) -> Cluster {
        let mut cluster = Cluster { nodes: Vec::new(), features: BTreeMap::new(), rules_off: Vec::new() };
        // The settings of `[cluster]`, which all nodes share.
        let mut shared = At { value: Config::new(), byte: 0 };
        if let Some(mut section) = root.given("cluster", |root, key| root.section(key, "[cluster]")) {
            shared = At { value: section.config("config"), byte: section.byte };
            let nodes = section.sections("node", "[[cluster.node]]");
            if let Some(extra) = nodes.get(NODES_MAX) {
                let message = message!("file-too-many-nodes", count = nodes.len(), max = NODES_MAX);
                self.source.report(extra.error(message));
            }
            for node in nodes.into_iter().take(NODES_MAX) {
                self.add_node(node, &shared.value, &mut cluster.nodes, settings);
            }

            cluster.features = self.features(&section.config("features"));
            let rules: Vec<(&str, Rule)> = Rule::ALL.iter().map(|text| (text.name, text.rule)).collect();
            cluster.rules_off = section
                .given("rules_off", |section, key| section.words(key, &rules))
                .unwrap_or_default();
            section.finish();
        }

        let has_controller = cluster
            .nodes
            .iter()
            .any(|node| node.roles.contains(&Role::Controller));
        if cluster.nodes.is_empty() {
            let roles = ROLES.map(|(_, role)| role).into();
            let config = without_positions(&shared.value);
            cluster.nodes.push(ServerNode { id: 1, roles, config });
            settings.nodes.push(shared);
        } else if !has_controller {
            self.source.report_at(shared.byte, message!("file-no-controller"));
        }
        cluster
    }

    /// Reads one `[[cluster.node]]` into `nodes`. Its own settings override the `shared` ones.
    fn add_node(
        &self,
        mut section: Section<'a>,
        shared: &Config,
        nodes: &mut Vec<ServerNode>,
        settings: &mut Settings,
    ) {
        let next_free_id = nodes.iter().map(|node| node.id.saturating_add(1)).max().unwrap_or(1);
        let mut id = section
            .given("id", |section, key| section.int(key, None))
            .map_or(next_free_id, |id| id.value);
        if id < 0 || nodes.iter().any(|node| node.id == id) {
            self.source
                .report_at(section.byte_of("id"), message!("file-invalid-node-id"));
            id = next_free_id;
        }

        let mut roles = section.given("roles", |section, key| section.words(key, &ROLES));
        // An empty list is an error. Reading then continues with the default roles.
        if roles.as_ref().is_some_and(Vec::is_empty) {
            self.source
                .report_at(section.byte_of("roles"), message!("file-no-roles"));
            roles = None;
        }
        let roles = roles.unwrap_or_else(|| ROLES.map(|(_, role)| role).into());

        let mut config = shared.clone();
        config.extend(section.config("config"));
        nodes.push(ServerNode { id, roles, config: without_positions(&config) });
        settings.nodes.push(At { value: config, byte: section.byte });
        section.finish();
    }

    /// Reads feature levels, such as `{ "eligible.leader.replicas.version" = 0 }`.
    fn features(&self, given: &Config) -> BTreeMap<String, i16> {
        let read = |(name, level): (&String, &At<String>)| {
            let error = |message| self.source.error_at(level.byte, message);
            let Some(feature) = SUPPORTED_FEATURES.iter().find(|feature| feature.name == name) else {
                let known = SUPPORTED_FEATURES.iter().map(|feature| feature.name);
                return Err(error(message!("file-unknown-feature", name).suggesting(name, known)));
            };
            match level.value.parse() {
                Ok(number) if (feature.min..=feature.max).contains(&number) => Ok((name.clone(), number)),
                _ => Err(error(message!("file-feature-level", name, min = feature.min, max = feature.max))),
            }
        };
        given
            .iter()
            .filter_map(|feature| self.source.recover(read(feature)))
            .collect()
    }

    /// Reads each `[[topic]]`. Reports whatever would keep the cluster from creating it, except its settings.
    pub(super) fn topics(&self, root: &mut Section<'a>, nodes: &[ServerNode], settings: &mut Settings) -> Vec<Topic> {
        let brokers: Vec<i32> = nodes
            .iter()
            .filter(|node| node.roles.contains(&Role::Broker))
            .map(|node| node.id)
            .collect();

        let mut topics = Vec::new();
        let mut taken_names = BTreeSet::new();
        let mut total_partitions = 0;
        for mut section in root.sections("topic", "[[topic]]") {
            let name = section.checked("name", Section::text);
            let assignment = section.given("assignment", |section, _| self.assignment(section, &brokers));
            let implied_partitions = assignment.as_ref().map(Vec::len);
            let implied_replicas = assignment
                .as_ref()
                .and_then(|assignment| assignment.first())
                .map(Vec::len);
            let partitions = self.count(&mut section, "partitions", implied_partitions);
            let replication_factor = self.count(&mut section, "replication_factor", implied_replicas);

            if replication_factor as usize > brokers.len() {
                let message = message!("file-too-few-brokers", replication_factor, brokers = brokers.len());
                self.source.report_at(section.byte_of("replication_factor"), message);
            }
            total_partitions += i64::from(partitions);
            if total_partitions > PARTITIONS_MAX {
                let message = message!("file-too-many-partitions", total = total_partitions, max = PARTITIONS_MAX);
                self.source.report_at(section.byte_of("partitions"), message);
                // Counting starts again, so that the error is not repeated for every later topic.
                total_partitions = 0;
            }

            let config = At { value: section.config("config"), byte: section.byte };
            section.finish();

            let Some(At { value: name, byte }) = name else { continue };
            if let Err(message) = check_new_topic_name(name, &mut taken_names) {
                self.source.report_at(byte, message);
            }
            topics.push(Topic {
                name: name.to_string(),
                partitions,
                replication_factor: i16::try_from(replication_factor).unwrap_or(1),
                assignment: assignment.unwrap_or_default(),
                config: without_positions(&config.value),
            });
            settings.topics.push(config);
        }
        topics
    }

    /// A number of partitions or replicas: as given, as the assignment implies, or 1.
    fn count(&self, section: &mut Section<'a>, key: &'static str, implied: Option<usize>) -> i32 {
        let implied = implied.and_then(|implied| i32::try_from(implied).ok());
        let Some(given) = section.given(key, |section, key| section.int::<i32>(key, None)) else {
            return implied.unwrap_or(1);
        };

        if let Some(implied) = implied
            && implied != given.value
        {
            self.source
                .report_at(given.byte, message!("file-assignment-differs", implied, key));
        } else if given.value < 1 {
            self.source.report_at(given.byte, message!("file-at-least-one", key));
        }
        implied.unwrap_or(given.value.max(1))
    }

    /// Reads `assignment`, which lists each partition's replicas. It has at least one partition.
    fn assignment(&self, section: &mut Section<'a>, brokers: &[i32]) -> Read<Vec<Vec<i32>>> {
        let At { value: assignment, byte } = section.int_lists("assignment")?;
        if let Some(unknown) = assignment.iter().flatten().find(|id| !brokers.contains(id)) {
            return Err(self.source.error_at(byte, message!("file-unknown-broker", unknown)));
        }

        // Each partition must have the same number of replicas, on different brokers.
        let replica_count = assignment.first().map_or(0, Vec::len);
        let is_valid = |ids: &Vec<i32>| ids.len() == replica_count && BTreeSet::from_iter(ids).len() == replica_count;
        if replica_count == 0 || !assignment.iter().all(is_valid) {
            let message = message!("file-invalid-assignment");
            return Err(self.source.error_at(byte, message));
        }
        Ok(assignment)
    }
}

/// Checks a topic's name, and adds it to `taken`.
///
/// Kafka rejects a name that differs from an existing one only in `.` and `_`. So `taken` has the earlier names with
/// each `_` replaced by `.`.
pub(crate) fn check_new_topic_name(name: &str, taken: &mut BTreeSet<String>) -> Result<(), Message> {
    check_topic_name(name).map_err(Message::verbatim)?;
    if name == METADATA_TOPIC {
        return Err(message!("file-metadata-topic", name));
    }
    if !taken.insert(name.replace('_', ".")) {
        return Err(message!("file-duplicate-topic", name));
    }
    Ok(())
}
