//! Executes the script queries that describe a group, a transaction or a partition's markers, or read a consumer's
//! state.
//!
//! Each function makes its client calls through [`Calls`], and returns the fields of the result that the script stores.

use bytes::Bytes;

use super::calls::{Calls, Interrupt, call};
use super::cluster_query::{EARLIEST, LATEST};
use crate::basics::sorting::SharedSort;
use crate::kafka::coordinator::partition_for;
use crate::protocol::node::Command::{self, Admin};
use crate::protocol::node::{AdminCommand, MemberDescription, OffsetSource, TopicPartition};
use crate::protocol::record::{Batch, Batches, EndTransactionMarker};
use crate::protocol::wire::messages::transaction_records::{TransactionLogKey, TransactionLogValue};
use crate::protocol::wire::prefixed::{decode_key, decode_versioned};
use crate::simulator::script::expression::Value;
use crate::simulator::script::program::Query;
use crate::simulator::script::suffix::{Suffix, TRANSACTION_STATE_TOPIC};
use crate::simulator::script::{ClusterField, QueryResult};

pub(super) fn run(query: &Query, suffix: &Suffix, calls: &mut Calls<'_>) -> Result<QueryResult, Interrupt> {
    Ok(match query {
        Query::Group(id) => describe_group(suffix.id(id), suffix, calls)?,
        Query::Transaction(id) => {
            let describe = AdminCommand::DescribeTransaction { transactional_id: suffix.id(id) };
            let transaction = call!(calls, Admin(describe) => Transaction);
            vec![
                (ClusterField::State, Value::Text(transaction.state.clone())),
                (ClusterField::Coordinator, Value::Int(transaction.coordinator.into())),
                (ClusterField::ProducerId, Value::Int(transaction.producer_id)),
                (ClusterField::ProducerEpoch, Value::Int(transaction.producer_epoch.into())),
                (ClusterField::Partitions, Value::Texts(suffix.labels(&transaction.partitions))),
            ]
        }
        Query::TransactionLog(id) => {
            vec![(ClusterField::States, Value::Texts(transaction_states(&suffix.id(id), calls)?))]
        }
        Query::Markers(partition) => describe_markers(suffix.partition(partition), calls)?,
        Query::Position(partition) => {
            let offset = call!(calls, Command::Position { partition: suffix.partition(partition) } => Offset);
            vec![(ClusterField::Offset, Value::Int(*offset))]
        }
        Query::EndOffsets(topic) => {
            let topic = suffix.topic(topic);
            let count = *call!(calls, Command::PartitionsFor { topic: topic.clone() } => Partitions);
            let partitions = (0..count)
                .map(|partition| TopicPartition { topic: topic.clone(), partition })
                .collect();
            let mut offsets = call!(calls, Command::EndOffsets { partitions } => Offsets).clone();
            offsets.shared_sort();
            vec![(ClusterField::Offsets, Value::List(offsets.iter().map(|(_, offset)| *offset).collect()))]
        }
        Query::GroupMetadata => {
            let metadata = call!(calls, Command::GroupMetadata => GroupMetadata);
            vec![(ClusterField::Generation, Value::Int(metadata.generation_id.into()))]
        }
    })
}

/// A group's offset in one partition.
#[derive(Clone, Copy)]
struct Committed<'a> {
    partition: &'a TopicPartition,
    offset: i64,
    reported_lag: Option<i64>,
}

/// Describes a group: its state, its members sorted by client id, and its offsets and lags sorted by partition.
fn describe_group(group: String, suffix: &Suffix, calls: &mut Calls<'_>) -> Result<QueryResult, Interrupt> {
    let description = call!(calls, Admin(AdminCommand::DescribeGroup { group: group.clone() }) => Group);
    // A share group's description has its offsets already. Any other group needs one more request.
    let offsets = description
        .offsets::<Interrupt>(&group, |request| Ok(call!(calls, Admin(request) => CommittedOffsets).clone()))?;

    let mut committed: Vec<_> = offsets
        .iter()
        .map(|(partition, offset, lag)| Committed { partition, offset: *offset, reported_lag: *lag })
        .collect();
    committed.shared_sort_by_key(|&Committed { partition, .. }| (suffix.strip(&partition.topic), partition.partition));

    // Where the coordinator reports no lag, it is the distance from the committed offset to the latest one.
    let mut lags = Vec::new();
    for &Committed { partition, offset, reported_lag } in &committed {
        lags.push(match reported_lag {
            Some(lag) => lag,
            None => calls.list_offset(partition, LATEST)?.saturating_sub(offset),
        });
    }

    let mut members: Vec<&MemberDescription> = description.members.iter().collect();
    members.shared_sort_by_key(|&member| &member.client_id);
    let assignment = |member: &&MemberDescription| {
        format!("{}: {}", member.client_id, suffix.labels(&member.assignment).join(" "))
            .trim_end()
            .to_string()
    };

    Ok(vec![
        (ClusterField::State, Value::Text(description.state.clone())),
        (ClusterField::Protocol, Value::Text(description.protocol.clone())),
        (ClusterField::Assignor, Value::Text(description.assignor.clone())),
        (ClusterField::Coordinator, Value::Int(description.coordinator.into())),
        (ClusterField::Members, Value::Texts(members.iter().map(|member| member.client_id.clone()).collect())),
        (ClusterField::Assignment, Value::Texts(members.iter().map(assignment).collect())),
        (
            ClusterField::PartitionCounts,
            Value::List(members.iter().map(|member| member.assignment.len() as i64).collect()),
        ),
        (ClusterField::Committed, Value::List(committed.iter().map(|committed| committed.offset).collect())),
        (ClusterField::Lag, Value::List(lags)),
    ])
}

/// Describes the commit and abort markers in a partition's log.
fn describe_markers(partition: TopicPartition, calls: &mut Calls<'_>) -> Result<QueryResult, Interrupt> {
    let (batches, high_watermark) = read_log(&partition, calls)?;
    let list =
        AdminCommand::ListOffset { partition, timestamp: LATEST, read_committed: true, from: OffsetSource::Leader };
    let last_stable_offset = call!(calls, Admin(list) => ListedOffset).offset;

    let markers: Vec<_> = batches
        .iter()
        .filter_map(|batch| Some((batch, EndTransactionMarker::of(batch)?)))
        .collect();
    let types = markers.iter().map(|(_, marker)| {
        let name = if marker.committed { "COMMIT" } else { "ABORT" };
        name.to_string()
    });
    let producer_epochs = markers.iter().map(|(batch, _)| batch.producer_epoch().into());

    Ok(vec![
        (ClusterField::Count, Value::Int(markers.len() as i64)),
        (ClusterField::Offsets, Value::List(markers.iter().map(|(batch, _)| batch.base_offset()).collect())),
        (ClusterField::Types, Value::Texts(types.collect())),
        (ClusterField::ProducerEpochs, Value::List(producer_epochs.collect())),
        (ClusterField::LastStableOffset, Value::Int(last_stable_offset)),
        (ClusterField::HighWatermark, Value::Int(high_watermark)),
    ])
}

/// The states that a transactional id has had, oldest first, as read from its records in the transaction log.
fn transaction_states(id: &str, calls: &mut Calls<'_>) -> Result<Vec<String>, Interrupt> {
    let topic = TRANSACTION_STATE_TOPIC.to_string();
    let partitions = *call!(calls, Admin(AdminCommand::CountPartitions { topic: topic.clone() }) => Partitions);
    let partition = TopicPartition { topic, partition: partition_for(id, partitions) };

    let mut states = Vec::new();
    let (batches, _) = read_log(&partition, calls)?;
    for batch in batches {
        let Ok(records) = batch.records() else { continue };
        for record in records.map_while(Result::ok) {
            if let (Some(key), Some(value)) = (record.key, record.value)
                && let Some(state) = state_of(id, key, value)
            {
                states.push(state.to_string());
            }
        }
    }
    Ok(states)
}

/// The state in a transaction log record, if the record belongs to `id`.
fn state_of(id: &str, key: &[u8], value: &[u8]) -> Option<&'static str> {
    /// The names of the states, indexed by their code in a record.
    const STATES: [&str; 8] = [
        "Empty",
        "Ongoing",
        "PrepareCommit",
        "PrepareAbort",
        "CompleteCommit",
        "CompleteAbort",
        "Dead",
        "PrepareEpochFence",
    ];

    let key: TransactionLogKey = decode_key(&Bytes::copy_from_slice(key)).ok()?;
    let value: TransactionLogValue = decode_versioned(&Bytes::copy_from_slice(value)).ok()?;
    if key.transactional_id != id {
        return None;
    }

    let status = usize::try_from(value.transaction_status).ok()?;
    STATES.get(status).copied()
}

/// A partition's batches, including control batches, and its high watermark.
fn read_log(partition: &TopicPartition, calls: &mut Calls<'_>) -> Result<(Vec<Batch<Bytes>>, i64), Interrupt> {
    let mut offset = calls.list_offset(partition, EARLIEST)?;
    let leader =
        call!(calls, Admin(AdminCommand::DescribePartition { partition: partition.clone() }) => Partition).leader;

    let mut batches = Vec::new();
    loop {
        let fetch = AdminCommand::FetchReplica { partition: partition.clone(), offset, of: leader };
        let read = call!(calls, Admin(fetch) => Replica);
        batches.extend(Batches::new(read.records.clone()).map_while(Result::ok));
        // Fetch again as long as the last fetch has made progress and the high watermark is not reached.
        match batches.last().map(Batch::next_offset) {
            Some(next) if offset < next && next < read.high_watermark => offset = next,
            _ => return Ok((batches, read.high_watermark)),
        }
    }
}
