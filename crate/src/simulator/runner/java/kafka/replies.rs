//! The replies that the Java classes read. `steplog.Wire` takes the fields in this order.

use crate::java::Data;
use crate::protocol::node::{
    ActiveProducer, ClusterMetadata, ClusterNode, ConfigEntry, ConsumerRecord, CreatedTopic, FetchedBatch,
    GroupDescription, GroupListing, GroupMetadata, InvalidOffset, MemberDescription, MemberDetails, OffsetAndMetadata,
    OffsetAndTimestamp, PartitionInfo, PartitionReassignment, RebalanceEvent, RecordMetadata, Reply, TopicDescription,
    TopicPartition, TransactionDescription,
};
use crate::protocol::record::{Batch, TimestampType};
use crate::protocol::wire::Uuid;
use crate::simulator::runner::java::data::{ToData, list, to_data};

/// The kind of a reply and its value. `None` for a reply to a command that Java programs do not use.
pub(super) fn convert(reply: &Reply) -> Option<(&'static str, Data)> {
    let result = match reply {
        Reply::Returned => return Some(("returned", Data::Null)),
        Reply::Failed(exception) => return Some(("failed", exception.to_data())),
        Reply::Threw(exception) => return Some(("threw", exception.to_data())),
        Reply::Rebalance { event, partitions } => return Some(("rebalance", list![event, partitions])),
        Reply::InBatch { partition, is_last } => {
            return Some(("inBatch", list![partition, is_last]));
        }
        Reply::Done => Data::Null,
        Reply::Acked(metadata) => metadata.to_data(),
        Reply::Polled { records, batches } => polled(records, batches, &[]),
        Reply::Acquired { records, delivery_counts, batches } => polled(records, batches, delivery_counts),
        Reply::Offset(offset) => offset.to_data(),
        Reply::Offsets(offsets) => offsets.to_data(),
        Reply::Assignment(partitions) => partitions.to_data(),
        Reply::GroupMetadata(group) => group.to_data(),
        Reply::Group(group) => group.to_data(),
        Reply::Transaction(transaction) => transaction.to_data(),
        Reply::Reassignments(reassignments) => reassignments.to_data(),
        Reply::Producers(producers) => producers.to_data(),
        Reply::Topics(topics) => topics.to_data(),
        Reply::CommittedOffsets(offsets) => offsets.to_data(),
        Reply::Timestamps(offsets) => offsets.to_data(),
        Reply::InvalidOffsets(offsets) => offsets.to_data(),
        Reply::Metadata(cluster) => cluster.to_data(),
        Reply::Configs(configs) => configs.to_data(),
        Reply::Groups(groups) => groups.to_data(),
        Reply::PartitionErrors(errors) => errors.to_data(),
        Reply::ListedOffset(found) => found.to_data(),
        // The library creates one topic in each call.
        Reply::CreatedTopics(topics) => topics.first()?.to_data(),
        Reply::Acknowledged { partition, topic_id, offsets, failure, commit } => {
            list![partition, topic_id, offsets, failure, commit]
        }
        _ => return None,
    };

    Some(("result", result))
}

/// Converts the records of a poll. A [`ConsumerRecord`] has no timestamp type, so that is looked up in its batch.
fn polled(records: &[ConsumerRecord], batches: &[FetchedBatch], delivery_counts: &[i16]) -> Data {
    let append_time_ranges: Vec<_> = batches
        .iter()
        .filter_map(|fetched| Some((&fetched.partition, Batch::new(fetched.bytes.clone()).ok()?)))
        .filter(|(_, batch)| batch.timestamp_type() == TimestampType::LogAppendTime)
        .map(|(partition, batch)| (partition, batch.base_offset()..batch.next_offset()))
        .collect();

    let convert = |(index, record): (usize, &ConsumerRecord)| {
        let ConsumerRecord { partition, offset, timestamp, key, value, headers, leader_epoch } = record;
        let is_append_time = append_time_ranges
            .iter()
            .any(|(batch_partition, offsets)| *batch_partition == partition && offsets.contains(offset));
        let delivery_count = delivery_counts.get(index).copied().map(i32::from);
        list![partition, offset, timestamp, is_append_time, key, value, headers, leader_epoch, delivery_count]
    };
    Data::List(records.iter().enumerate().map(convert).collect())
}

to_data! {
    partition: TopicPartition => list![partition.topic, partition.partition];
    record: RecordMetadata => list![record.partition.partition, record.offset, record.timestamp];
    commit: OffsetAndMetadata => list![commit.offset, commit.leader_epoch, commit.metadata];
    found: OffsetAndTimestamp => list![found.offset, found.leader_epoch, found.timestamp];
    group: GroupMetadata => list![group.group_id, group.generation_id, group.member_id, group.group_instance_id];
    event: RebalanceEvent => match event {
        RebalanceEvent::Assigned => "Assigned",
        RebalanceEvent::Revoked => "Revoked",
        RebalanceEvent::Lost => "Lost",
    }.to_data();
    id: Uuid => Data::Bytes(id.0.to_vec());
    node: ClusterNode => list![node.id, node.address.host, i32::from(node.address.port)];
    cluster: ClusterMetadata => {
        let version = cluster.version.map(i64::from);
        list![version, cluster.cluster_id, cluster.controller, cluster.brokers, cluster.topics]
    };
    topic: TopicDescription => list![topic.name, topic.id, topic.is_internal, topic.partitions];
    info: PartitionInfo => {
        let PartitionInfo { partition, state, offline_replicas } = info;
        let elr = &state.eligible_leader_replicas;
        list![partition, state.leader, state.replicas, state.isr, offline_replicas, elr, state.last_known_elr]
    };
    entry: ConfigEntry => {
        let source = i32::from(entry.source);
        let config_type = i32::from(entry.config_type);
        list![entry.name, entry.value, source, entry.is_sensitive, entry.is_read_only, config_type]
    };
    topic: CreatedTopic => {
        list![topic.id, topic.partitions, i32::from(topic.replication_factor), topic.configs, topic.failure]
    };
    group: GroupListing => list![group.group_id, group.group_type, group.protocol, group.state];
    group: GroupDescription => list![
        group.coordinator,
        group.protocol,
        group.state,
        group.assignor,
        group.group_epoch,
        group.members,
        group.is_simple,
        group.target_assignment_epoch,
    ];
    invalid: InvalidOffset => list![invalid.partition, invalid.position, invalid.divergent];
    ongoing: PartitionReassignment => list![ongoing.replicas, ongoing.adding, ongoing.removing];
    producer: ActiveProducer => list![
        producer.id,
        producer.epoch,
        producer.last_sequence,
        producer.last_timestamp,
        producer.coordinator_epoch,
        producer.transaction_start_offset,
    ];
    transaction: TransactionDescription => list![
        transaction.coordinator,
        transaction.state,
        transaction.producer_id,
        i32::from(transaction.producer_epoch),
        transaction.timeout_ms,
        transaction.start_time_ms,
        transaction.partitions,
    ];
    member: MemberDescription => {
        list![member.member_id, member.group_instance_id, member.client_id, member.assignment, member.details]
    };
    details: MemberDetails => {
        list![details.host, details.rack, details.target_assignment, details.epoch, details.is_upgraded]
    };
}
