//! Tests what the recorded scenarios leave out: failed appends, lagging replicas, compacted logs and extreme input.

use bytes::Bytes;

use super::{COMMIT_TIMEOUT, Coordinator, Log, Outcome};
use crate::kafka::coordinator::group::{GroupResponse, Operation};
use crate::kafka::metadata::GROUP_RESOURCE;
use crate::protocol::node::{GroupState, Note, RemovalReason};
use crate::protocol::record::{BatchBuilder, Batches, ProducerIdentity};
use crate::protocol::wire::messages::consumer_group_heartbeat::{
    ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse,
};
use crate::protocol::wire::messages::join_group::{JoinGroupRequest, JoinGroupRequestProtocol};
use crate::protocol::wire::messages::metadata_records::{
    ConfigRecord, PartitionRecord, RemoveTopicRecord, TopicRecord,
};
use crate::protocol::wire::messages::offset_commit::{
    OffsetCommitRequest, OffsetCommitRequestPartition, OffsetCommitRequestTopic,
};
use crate::protocol::wire::messages::sync_group::SyncGroupRequest;
use crate::protocol::wire::{ErrorCode, Uuid};

/// The API version of every request in these tests.
const API_VERSION: i16 = 9;
const TOPIC_ID: Uuid = Uuid([7; 16]);

fn coordinator() -> Coordinator {
    let mut coordinator = Coordinator::new([("group.initial.rebalance.delay.ms".into(), "0".into())].into());
    coordinator.change_metadata(TopicRecord { name: "orders".into(), topic_id: TOPIC_ID, ..Default::default() });
    for partition_id in 0..2 {
        coordinator.change_metadata(PartitionRecord { partition_id, topic_id: TOPIC_ID, ..Default::default() });
    }
    coordinator
}

impl Coordinator {
    /// Sends a request and returns its outcome, or `None` if the request is held.
    fn call(&mut self, operation: Operation) -> Option<Outcome> {
        let token = self.now.0;
        self.send(token, "test", API_VERSION, operation);
        self.wait(1);
        self.responses.remove(&token)
    }

    /// Sends ConsumerGroupHeartbeat to the group `g`. The epoch 0 joins, and -1 leaves.
    fn heartbeat(&mut self, member_id: &str, member_epoch: i32) -> ConsumerGroupHeartbeatResponse {
        let outcome = self.call(Operation::ConsumerHeartbeat(ConsumerGroupHeartbeatRequest {
            group_id: "g".into(),
            member_id: member_id.into(),
            member_epoch,
            rebalance_timeout_ms: 300_000,
            subscribed_topic_names: Some(vec!["orders".into()]),
            topic_partitions: Some(Vec::new()),
            ..Default::default()
        }));
        let Some(Ok(GroupResponse::ConsumerHeartbeat(response))) = outcome else { panic!("{outcome:?}") };
        response
    }

    /// Sends SyncGroup for the group's first member.
    fn sync(&mut self) -> Option<Outcome> {
        let mut group = self.groups().remove(0);
        self.call(Operation::Sync(SyncGroupRequest {
            group_id: group.group_id,
            generation_id: group.generation,
            member_id: group.members.remove(0).member_id,
            ..Default::default()
        }))
    }

    fn removals(&self) -> Vec<RemovalReason> {
        let reason = |note: &Note| if let Note::MemberRemoved { reason, .. } = note { Some(*reason) } else { None };
        self.notes.iter().filter_map(reason).collect()
    }
}

fn static_join(instance_id: &str) -> Operation {
    Operation::Join(JoinGroupRequest {
        group_id: "g".into(),
        session_timeout_ms: 45_000,
        rebalance_timeout_ms: 300_000,
        group_instance_id: Some(instance_id.into()),
        protocol_type: "connect".into(),
        protocols: vec![JoinGroupRequestProtocol { name: "default".into(), ..Default::default() }],
        ..Default::default()
    })
}

fn commit(group_id: &str, partition_index: i32, committed_offset: i64) -> Operation {
    let partitions = vec![OffsetCommitRequestPartition { partition_index, committed_offset, ..Default::default() }];
    let topic =
        OffsetCommitRequestTopic { name: "orders".into(), topic_id: TOPIC_ID, partitions, ..Default::default() };
    Operation::CommitOffsets(OffsetCommitRequest {
        group_id: group_id.into(),
        topics: vec![topic],
        ..Default::default()
    })
}

#[test]
fn a_commit_that_a_failover_loses_was_never_acknowledged() {
    let mut coordinator = coordinator();
    assert!(matches!(coordinator.call(commit("g", 0, 3)), Some(Ok(_))));
    let follower = coordinator.log.clone();
    coordinator.replicates = false;
    assert!(coordinator.call(commit("g", 0, 5)).is_none());

    coordinator.load(follower);
    assert!(matches!(coordinator.responses.pop_first(), Some((_, Err(ErrorCode::NOT_COORDINATOR)))));
    assert_eq!(coordinator.groups()[0].offsets[0].1, 3);
}

#[test]
fn an_assignment_that_is_not_replicated_is_not_sent() {
    let mut coordinator = coordinator();
    coordinator.call(static_join("a"));
    coordinator.replicates = false;
    assert!(coordinator.sync().is_none());
    coordinator.wait(COMMIT_TIMEOUT.as_ms());
    assert!(matches!(coordinator.responses.pop_first(), Some((_, Err(ErrorCode::COORDINATOR_NOT_AVAILABLE)))));
}

#[test]
fn an_assignment_that_cannot_be_appended_restarts_the_rebalance() {
    let mut coordinator = coordinator();
    coordinator.call(static_join("a"));
    coordinator.append_limit = Err(ErrorCode::NOT_ENOUGH_REPLICAS);
    assert!(matches!(coordinator.sync(), Some(Err(ErrorCode::COORDINATOR_NOT_AVAILABLE))));
    assert_eq!(coordinator.groups()[0].state, GroupState::PreparingRebalance);
}

#[test]
fn a_static_member_is_replaced_only_if_that_can_be_appended() {
    let mut coordinator = coordinator();
    coordinator.call(static_join("a"));
    coordinator.sync();
    let before = coordinator.groups();
    let limit = std::mem::replace(&mut coordinator.append_limit, Err(ErrorCode::NOT_ENOUGH_REPLICAS));
    coordinator.call(static_join("a"));
    assert_eq!(coordinator.groups(), before);
    coordinator.append_limit = limit;
    coordinator.call(static_join("a"));
    assert_eq!(coordinator.removals(), [RemovalReason::Replaced]);
}

#[test]
fn a_consumer_group_is_unchanged_while_appends_fail_and_expires_members_afterwards() {
    let mut coordinator = coordinator();
    coordinator.heartbeat("a", 0);
    let before = coordinator.groups();
    let limit = std::mem::replace(&mut coordinator.append_limit, Err(ErrorCode::NOT_ENOUGH_REPLICAS));
    assert_eq!(coordinator.heartbeat("b", 0).error_code, ErrorCode::COORDINATOR_NOT_AVAILABLE.0);
    // The session times out, but the removal cannot be appended. It is retried every 500 ms.
    coordinator.wait(60_000);
    assert_eq!(coordinator.groups(), before);
    coordinator.append_limit = limit;
    coordinator.wait(500);
    assert_eq!(coordinator.removals(), [RemovalReason::SessionTimeout]);
}

#[test]
fn offsets_of_a_topic_deleted_while_appends_fail_are_deleted_later() {
    let mut coordinator = coordinator();
    coordinator.call(commit("g", 0, 3));
    let limit = std::mem::replace(&mut coordinator.append_limit, Err(ErrorCode::NOT_ENOUGH_REPLICAS));
    coordinator.change_metadata(RemoveTopicRecord { topic_id: TOPIC_ID, ..Default::default() });
    assert_eq!(coordinator.groups()[0].offsets.len(), 1);
    coordinator.append_limit = limit;
    // The next periodic check for expired offsets retries the deletion.
    coordinator.wait(600_000);
    assert_eq!(coordinator.groups(), []);
}

#[test]
fn a_group_whose_tombstones_exceed_one_batch_can_be_deleted() {
    let mut coordinator = coordinator();
    let group_id = "g".repeat(30_000);
    for partition in 0..40 {
        coordinator.call(commit(&group_id, partition, 1));
    }
    assert!(matches!(coordinator.call(Operation::Delete { group_id }), Some(Ok(_))));
    coordinator.load(coordinator.log.clone());
    assert_eq!(coordinator.groups(), []);
}

#[test]
fn a_groups_own_configuration_overrides_the_brokers() {
    let mut coordinator = coordinator();
    for (name, value) in [("consumer.heartbeat.interval.ms", "7000"), ("consumer.session.timeout.ms", "50000")] {
        coordinator.change_metadata(ConfigRecord {
            resource_type: GROUP_RESOURCE,
            resource_name: "g".into(),
            name: name.into(),
            value: Some(value.into()),
            ..Default::default()
        });
    }
    assert_eq!(coordinator.heartbeat("a", 0).heartbeat_interval_ms, 7000);
    // The heartbeat itself took 1 ms, so this stops 1 ms before the session timeout.
    coordinator.wait(49_998);
    assert_eq!(coordinator.removals(), []);
    coordinator.wait(1);
    assert_eq!(coordinator.removals(), [RemovalReason::SessionTimeout]);
}

#[test]
fn a_compacted_log_with_streams_records_loads_the_same_groups() {
    let mut coordinator = coordinator();
    coordinator.call(commit("g", 1, 3));
    // Three members join, `b` leaves, and the other two heartbeat with the epochs that they got when they joined.
    for (member_id, epoch) in [("a", 0), ("b", 0), ("c", 0), ("b", -1), ("a", 2), ("c", 4)] {
        assert_eq!(coordinator.heartbeat(member_id, epoch).error_code, 0);
        coordinator.wait(1000);
    }

    // Compact the log, by keeping the latest record of each key. The first key is StreamsGroupMetadata for the group "s".
    let mut latest = vec![(vec![0, 17, 0, 1, b's'], Some(vec![0; 15]))];
    for batch in Batches::new(Bytes::from(coordinator.log.bytes.clone())).map(Result::unwrap) {
        for record in batch.records().unwrap().map(Result::unwrap) {
            latest.retain(|(key, _)| Some(key.as_slice()) != record.key);
            latest.push((record.key.unwrap().to_vec(), record.value.map(<[u8]>::to_vec)));
        }
    }

    let mut batch = BatchBuilder::new();
    let mut compacted = Log::default();
    for (key, value) in &latest {
        batch.append(0, Some(key), value.as_deref(), std::iter::empty());
    }
    compacted.append(&batch.build(ProducerIdentity::NONE));

    let before = coordinator.groups();
    coordinator.load(compacted);
    assert_eq!(coordinator.groups(), before);
    let assignment_sizes: Vec<usize> = before[0]
        .members
        .iter()
        .map(|member| member.assignment.len())
        .collect();
    assert_eq!(assignment_sizes, [1, 1]);
}
