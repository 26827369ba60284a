//! The replies that the Java classes read. `steplog.Wire` takes the fields in this order.

use crate::java::Data;
use crate::node::{
    ClusterMetadata, ClusterNode, ConsumerRecord, DescribedConfig, ExtendedReply, FetchedBatch, GroupDescription,
    GroupListing, GroupMetadata, MemberDescription, MemberDetails, OffsetAndMetadata, OffsetAndTimestamp,
    PartitionInfo, RebalanceEvent, RecordMetadata, Reply, TopicDescription, TopicPartition,
};
use crate::record::{Batch, TimestampType};
use crate::runner::java::data::{ToData, list, to_data};
use crate::wire::Uuid;

/// The kind of a reply and its value. `None` for a reply to a command that Java programs do not use.
pub(super) fn convert(reply: &Reply) -> Option<(&'static str, Data)> {
    let result = match reply {
        Reply::Returned => return Some(("returned", Data::Null)),
        Reply::Failed(exception) => return Some(("failed", exception.to_data())),
        Reply::Threw(exception) => return Some(("threw", exception.to_data())),
        Reply::Rebalance { event, partitions } => return Some(("rebalance", list![event, partitions])),
        Reply::Extended(ExtendedReply::InBatch { partition, is_last }) => {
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
        Reply::Extended(ExtendedReply::Topics(topics)) => topics.to_data(),
        Reply::Extended(ExtendedReply::Offsets(offsets)) => offsets.to_data(),
        Reply::Extended(ExtendedReply::Timestamps(offsets)) => offsets.to_data(),
        Reply::Extended(ExtendedReply::Metadata(cluster)) => cluster.to_data(),
        Reply::Extended(ExtendedReply::Configs(configs)) => configs.to_data(),
        Reply::Extended(ExtendedReply::Groups(groups)) => groups.to_data(),
        Reply::Extended(ExtendedReply::PartitionErrors(errors)) => errors.to_data(),
        Reply::Extended(ExtendedReply::CreatedTopic { id, partitions, replication_factor, configs, failure }) => {
            list![id, partitions, i32::from(*replication_factor), configs, failure]
        }
        Reply::Extended(ExtendedReply::Acknowledged { partition, topic_id, offsets, failure, commit }) => {
            list![partition, topic_id, offsets, failure, commit]
        }
        _ => return None,
    };
    Some(("result", result))
}

/// A record's timestamp type is only in its batch.
fn polled(records: &[ConsumerRecord], batches: &[FetchedBatch], delivery_counts: &[i16]) -> Data {
    let append_time_ranges: Vec<_> = batches
        .iter()
        .filter_map(|fetched| Some((&fetched.partition, Batch::new(fetched.bytes.clone()).ok()?)))
        .filter(|(_, batch)| batch.timestamp_type() == TimestampType::LogAppendTime)
        .map(|(partition, batch)| (partition, batch.base_offset()..batch.next_offset()))
        .collect();
    let convert = |(index, it): (usize, &ConsumerRecord)| {
        let is_append_time = append_time_ranges
            .iter()
            .any(|(partition, range)| **partition == it.partition && range.contains(&it.offset));
        let count = delivery_counts.get(index).copied().map(i32::from);
        list![
            it.partition,
            it.offset,
            it.timestamp,
            is_append_time,
            it.key,
            it.value,
            it.headers,
            it.leader_epoch,
            count
        ]
    };
    Data::List(records.iter().enumerate().map(convert).collect())
}

to_data! {
    it: TopicPartition => list![it.topic, it.partition];
    it: RecordMetadata => list![it.partition.partition, it.offset, it.timestamp];
    it: OffsetAndMetadata => list![it.offset, it.leader_epoch, it.metadata];
    it: OffsetAndTimestamp => list![it.offset, it.leader_epoch, it.timestamp];
    it: GroupMetadata => list![it.group_id, it.generation_id, it.member_id, it.group_instance_id];
    it: RebalanceEvent => match it {
        RebalanceEvent::Assigned => "Assigned",
        RebalanceEvent::Revoked => "Revoked",
        RebalanceEvent::Lost => "Lost",
    }.to_data();
    it: Uuid => Data::Bytes(it.0.to_vec());
    it: ClusterNode => list![it.id, it.address.host, i32::from(it.address.port)];
    it: ClusterMetadata => list![it.version.map(i64::from), it.cluster_id, it.controller, it.brokers, it.topics];
    it: TopicDescription => list![it.name, it.id, it.is_internal, it.partitions];
    it: PartitionInfo => {
        let PartitionInfo { partition, state, offline_replicas } = it;
        let elr = &state.eligible_leader_replicas;
        list![partition, state.leader, state.replicas, state.isr, offline_replicas, elr, state.last_known_elr]
    };
    it: DescribedConfig => {
        let (source, config_type) = (i32::from(it.source), i32::from(it.config_type));
        list![it.entry.name, it.entry.value, source, it.entry.is_sensitive, it.is_read_only, config_type]
    };
    it: GroupListing => list![it.group_id, it.group_type, it.protocol, it.state];
    it: GroupDescription => {
        let (epoch, target_epoch) = (it.group_epoch, it.target_assignment_epoch);
        list![it.coordinator, it.protocol, it.state, it.assignor, epoch, it.members, it.is_simple, target_epoch]
    };
    it: MemberDescription => list![it.member_id, it.group_instance_id, it.client_id, it.assignment, it.details];
    it: MemberDetails => list![it.host, it.rack, it.target_assignment, it.epoch, it.is_upgraded];
}
