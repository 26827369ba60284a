//! Replays outages recorded from Kafka clusters and compares the partition's state (`tests/fixtures/controller`).
//!
//! An outage is a JSON object. `what` is its title, and `replicas`, `min_isr`, `elr` and `unclean` set up a partition.
//! Each of its `steps` is a list: a command (see [`OnePartition::step`]), and optionally the result that Kafka had.

use serde_json::{Value, json};

use crate::kafka::metadata::{
    BROKER_RESOURCE, MetadataImage, MetadataRecord, NO_LEADER, PartitionRegistration, TOPIC_RESOURCE,
};
use crate::protocol::config::ServerConfig;
use crate::protocol::node::{Address, Rule, Rules};
use crate::protocol::wire::json::to_json;
use crate::protocol::wire::messages::alter_partition::{
    AlterPartitionData, AlterPartitionRequest, AlterPartitionTopic, BrokerState,
};
use crate::protocol::wire::messages::metadata_records::{
    ConfigRecord, FeatureLevelRecord, PartitionRecord, RegisterBrokerRecord, TopicRecord,
};
use crate::protocol::wire::{ErrorCode, Uuid};

use super::elections::Election;
use super::replication::ReplicationControl;

const TOPIC: Uuid = Uuid([7; 16]);

/// A cluster with one partition, led by the first of its replicas.
struct OnePartition {
    image: MetadataImage,
    config: ServerConfig,
}

impl OnePartition {
    fn new(outage: &Value) -> OnePartition {
        let address = Address { host: "127.0.0.1".to_string(), port: 9092 };
        let config = ServerConfig::from_properties(&ServerConfig::standalone_properties(1, &address)).expect("valid");
        let mut cluster = OnePartition { image: MetadataImage::default(), config };

        let feature = "eligible.leader.replicas.version".to_string();
        let level = i16::from(outage["elr"].as_bool().unwrap_or(true));
        let set = |resource_type: i8, resource: &str, name: &str, value: String| ConfigRecord {
            resource_type,
            resource_name: resource.to_string(),
            name: name.to_string(),
            value: Some(value),
            ..Default::default()
        };
        let min_isr = outage["min_isr"].as_i64().unwrap_or(1).to_string();
        let unclean = outage["unclean"].as_bool().unwrap_or(false).to_string();
        let replicas = broker_ids(&outage["replicas"]);

        let mut records: Vec<MetadataRecord> = vec![
            FeatureLevelRecord { name: feature, feature_level: level, ..Default::default() }.into(),
            TopicRecord { name: "t".to_string(), topic_id: TOPIC, ..Default::default() }.into(),
            set(BROKER_RESOURCE, "", "min.insync.replicas", min_isr).into(),
            set(TOPIC_RESOURCE, "t", "unclean.leader.election.enable", unclean).into(),
        ];
        let broker = |id: &i32| RegisterBrokerRecord { broker_id: *id, fenced: false, ..Default::default() };
        records.extend(replicas.iter().map(|id| broker(id).into()));

        let partition = PartitionRecord {
            partition_id: 0,
            topic_id: TOPIC,
            directories: vec![Uuid::ZERO; replicas.len()],
            leader: replicas[0],
            isr: replicas.clone(),
            replicas,
            leader_epoch: 0,
            partition_epoch: 0,
            ..Default::default()
        };
        records.push(partition.into());

        cluster.replay(&records);
        cluster
    }

    fn replay(&mut self, records: &[MetadataRecord]) {
        for record in records {
            self.image.replay(self.image.end_offset, record);
        }
    }

    fn partition(&self) -> &PartitionRegistration {
        self.image.partition(TOPIC, 0).expect("created")
    }

    /// Applies one command, and returns the controller's records. The commands are:
    ///
    /// - `fence 3` and `unfence 3`.
    /// - `return 3`: the broker registers after a crash, or after a clean shutdown if the command ends with "in order".
    /// - `isr 1 2`: the leader proposes this ISR.
    /// - `prefer` and `force`: a preferred and an unclean election.
    fn step(&mut self, step: &str) -> Vec<MetadataRecord> {
        let control = ReplicationControl { image: &self.image, config: &self.config };
        let words: Vec<&str> = step.split(' ').collect();
        let ids: Vec<i32> = words[1..].iter().filter_map(|word| word.parse().ok()).collect();
        let broker = ids.first().map(|id| &self.image.brokers[id]);
        let topic = self.image.topic_by_id(TOPIC).expect("created");
        let mut records = Vec::new();

        match (words[0], broker) {
            ("fence", Some(broker)) => control.fence(broker, &mut records),
            ("unfence", Some(broker)) => control.unfence(broker, &mut records),
            ("return", Some(broker)) => {
                let was_shutdown_clean = step.ends_with("in order");
                control.end_incarnation(broker.broker_id, was_shutdown_clean, &mut records);
            }
            ("isr", _) => {
                let response = control.alter_partition(&alter_isr_request(self.partition(), &ids), &mut records);
                assert_eq!(response.topics[0].partitions[0].error_code, 0);
            }
            ("prefer", _) => {
                let change = control.elect(topic, 0, self.partition(), Election::Preferred);
                records.extend(change.map(MetadataRecord::from));
            }
            ("force", _) => {
                let change = control.elect(topic, 0, self.partition(), Election::Unclean);
                records.extend(change.map(MetadataRecord::from));
            }
            (other, _) => panic!("{other}"),
        }

        self.replay(&records);
        records
    }

    /// The partition in the format of `kafka-topics --describe`.
    fn described(&self) -> String {
        let partition = self.partition();
        let leader = if partition.leader == NO_LEADER { "none".to_string() } else { partition.leader.to_string() };
        let list = |ids: &[i32]| ids.iter().map(i32::to_string).collect::<Vec<_>>().join(",");
        let isr = list(&partition.isr);
        let elr = list(&partition.elr);
        let last_known = list(&partition.last_known_elr);
        let words = ["Leader:", &leader, "Isr:", &isr, "Elr:", &elr, "LastKnownElr:", &last_known];
        words
            .into_iter()
            .filter(|word| !word.is_empty())
            .collect::<Vec<_>>()
            .join(" ")
    }
}

/// The AlterPartition request of a leader that has this view of the partition.
fn alter_isr_request(partition: &PartitionRegistration, isr: &[i32]) -> AlterPartitionRequest {
    let members = isr
        .iter()
        .map(|id| BrokerState { broker_id: *id, ..Default::default() });
    let data = AlterPartitionData {
        leader_epoch: partition.leader_epoch,
        partition_epoch: partition.partition_epoch,
        new_isr_with_epochs: members.collect(),
        ..Default::default()
    };
    let topic = AlterPartitionTopic { topic_id: TOPIC, partitions: vec![data], ..Default::default() };
    AlterPartitionRequest { broker_id: partition.leader, broker_epoch: 0, topics: vec![topic], ..Default::default() }
}

fn broker_ids(list: &Value) -> Vec<i32> {
    list.as_array()
        .expect("a list")
        .iter()
        .map(|id| id.as_i64().expect("a number") as i32)
        .collect()
}

/// A step's PartitionChange record as Kafka's dump prints it, without the topic and partition ids. It is null if the
/// step has written none, and a step must not write several.
fn partition_change(records: &[MetadataRecord]) -> Value {
    let changes = records.iter().filter_map(|record| match record {
        MetadataRecord::PartitionChange(change) => Some(change),
        _ => None,
    });
    let mut changes = changes.map(|change| {
        let mut change: Value = serde_json::from_str(&to_json(change, 2)).expect("JSON");
        let fields = change.as_object_mut().expect("fields");
        fields.retain(|name, _| !["partitionId", "topicId"].contains(&name.as_str()));
        change
    });
    let change = changes.next().unwrap_or(Value::Null);
    assert_eq!(changes.next(), None);
    change
}

#[test]
fn partition_state_matches_kafka_during_outages() {
    let outages = include_str!("../../../../tests/fixtures/controller/outages.json");
    let outages: Vec<Value> = serde_json::from_str(outages).expect("JSON");
    for outage in &outages {
        let mut cluster = OnePartition::new(outage);
        for step in outage["steps"].as_array().expect("steps") {
            let command = step[0].as_str().expect("a step");
            let records = cluster.step(command);
            let change = partition_change(&records);

            // A step expects either nothing, or a line of `kafka-topics --describe`, or a change record.
            let Some(expected) = step.get(1) else { continue };
            let actual = if expected.is_string() { json!(cluster.described()) } else { change };
            assert_eq!(&actual, expected, "{}: {command}", outage["what"]);
        }
    }
}

/// Fences all three replicas in turn, then unfences the first one that left the ISR.
fn cluster_with_whole_isr_fenced(rules: Rules) -> OnePartition {
    let mut cluster = OnePartition::new(&json!({ "replicas": [1, 2, 3] }));
    cluster.config.rules = rules;
    for step in ["fence 3", "fence 2", "fence 1", "unfence 3"] {
        cluster.step(step);
    }
    cluster
}

#[test]
fn out_of_sync_replica_is_elected_without_clean_elections() {
    assert_eq!(cluster_with_whole_isr_fenced(Rules::default()).partition().leader, NO_LEADER);
    let cluster = cluster_with_whole_isr_fenced(Rules::default().without(Rule::CleanElections));
    assert_eq!(cluster.described(), "Leader: 3 Isr: 3 Elr: LastKnownElr:");
}

#[test]
fn unclean_shutdown_removes_broker_from_elr_unless_rule_is_off() {
    let eligible = |rules| {
        let mut cluster = cluster_with_whole_isr_fenced(rules);
        cluster.step("return 1");
        cluster.partition().elr.clone()
    };
    assert!(eligible(Rules::default()).is_empty());
    assert_eq!(eligible(Rules::default().without(Rule::UncleanStopCostsEligibility)), [1]);
}

#[test]
fn stale_partition_epoch_is_rejected_unless_rule_is_off() {
    let error_code_with = |rules| {
        let mut cluster = OnePartition::new(&json!({ "replicas": [1, 2, 3] }));
        cluster.config.rules = rules;
        let before = cluster.partition().clone();
        cluster.step("fence 3");
        let control = ReplicationControl { image: &cluster.image, config: &cluster.config };
        let response = control.alter_partition(&alter_isr_request(&before, &[1, 2]), &mut Vec::new());
        response.topics[0].partitions[0].error_code
    };
    assert_eq!(error_code_with(Rules::default()), ErrorCode::INVALID_UPDATE_VERSION.0);
    assert_eq!(error_code_with(Rules::default().without(Rule::PartitionEpochs)), ErrorCode::NONE.0);
}
