//! DescribeQuorum: the replication progress of each replica of the metadata log (KIP-595, KIP-836).

use crate::basics::ordered::BTreeMap;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::describe_quorum::{
    DescribeQuorumRequest, DescribeQuorumResponse, Listener, Node, PartitionData, ReplicaState, TopicData,
};

use super::leader::Replica;
use super::messages::metadata_partition;
use super::roles::Role;
use super::{METADATA_TOPIC, Quorum};

/// The first version that includes the voters' endpoints (KIP-853).
const FIRST_WITH_NODES: i16 = 2;

impl Quorum {
    pub(super) fn describe(&self, body: &DescribeQuorumRequest, version: i16, now_ms: i64) -> DescribeQuorumResponse {
        if metadata_partition!(body.topics, topic_name, partition_index).is_none() {
            return error_response(
                body,
                ErrorCode::UNKNOWN_TOPIC_OR_PARTITION,
                "This server does not host this topic-partition.",
            );
        }
        let Role::Leader(leadership) = &self.role else {
            let text = "For requests intended only for the leader, this error indicates that the broker is not the \
                        current leader. For requests intended for any replica, this error indicates that the broker is \
                        not a replica of the topic partition.";
            return error_response(body, ErrorCode::NOT_LEADER_OR_FOLLOWER, text);
        };

        let state = |replica: &Replica| {
            let mut state = ReplicaState {
                replica_id: replica.key.id,
                log_end_offset: replica.end_offset,
                last_fetch_timestamp: replica.last_fetch_ms,
                last_caught_up_timestamp: replica.last_caught_up_ms,
                ..Default::default()
            };
            if version >= FIRST_WITH_NODES {
                state.replica_directory_id = replica.key.directory_id;
            }
            // The leader does not fetch, and is always caught up.
            if replica.key.id == self.config.node_id {
                state.log_end_offset = self.log.end_offset();
                state.last_fetch_timestamp = now_ms;
                state.last_caught_up_timestamp = now_ms;
            }
            state
        };

        // Kafka lists the voters in the order of a HashMap, which for small ids is ascending.
        let voters = BTreeMap::from_iter(leadership.voters().map(|voter| (voter.key.id, voter)));

        let partition = PartitionData {
            leader_id: self.config.node_id,
            leader_epoch: self.election.epoch,
            high_watermark: self.high_watermark.unwrap_or(-1),
            current_voters: voters.into_values().map(state).collect(),
            observers: leadership.observers(now_ms).map(state).collect(),
            ..Default::default()
        };
        let nodes = self.config.voters.iter().map(|(id, address)| {
            let listener = Listener {
                name: self.config.listener_name.clone(),
                host: address.host.clone(),
                port: address.port,
                ..Default::default()
            };
            Node { node_id: *id, listeners: vec![listener], ..Default::default() }
        });

        DescribeQuorumResponse {
            topics: vec![TopicData {
                topic_name: METADATA_TOPIC.to_string(),
                partitions: vec![partition],
                ..Default::default()
            }],
            nodes: if version >= FIRST_WITH_NODES { nodes.collect() } else { Vec::new() },
            ..Default::default()
        }
    }
}

/// A response with the same error for every requested partition.
fn error_response(body: &DescribeQuorumRequest, error: ErrorCode, text: &str) -> DescribeQuorumResponse {
    let partition = |partition_index: i32| PartitionData {
        partition_index,
        error_code: error.0,
        error_message: Some(text.to_string()),
        ..Default::default()
    };
    let topics = body.topics.iter().map(|topic| TopicData {
        topic_name: topic.topic_name.clone(),
        partitions: topic
            .partitions
            .iter()
            .map(|requested| partition(requested.partition_index))
            .collect(),
        ..Default::default()
    });
    DescribeQuorumResponse { topics: topics.collect(), ..Default::default() }
}
