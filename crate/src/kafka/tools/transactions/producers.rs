//! The subcommands of kafka-transactions that read the producer state of partitions: `describe-producers`, `abort` and
//! `find-hanging`.
//!
//! A transaction is *hanging* if it is open on a partition, although its coordinator does not have that partition in
//! the transaction. `find-hanging` collects the old open transactions, and leaves out those that a coordinator knows.

use super::{describe_transaction, failed_to, list_transactions, partitions};
use crate::kafka::client::topics::{display, indexes_by_topic};
use crate::kafka::tools::admin::{Admin, Attempt, Attempted, result};
use crate::kafka::tools::console::{Step, Stop, rethrow};
use crate::kafka::tools::options::Options;
use crate::kafka::tools::table::{row, tabbed};
use crate::protocol::node::{ClusterNode, TopicPartition};
use crate::protocol::wire::messages::administration::describe_producers::{
    DescribeProducersRequest, DescribeProducersResponse, ProducerState, TopicRequest,
};
use crate::protocol::wire::messages::list_transactions::ListTransactionsRequest;
use crate::protocol::wire::messages::write_txn_markers::{
    WritableTxnMarker, WritableTxnMarkerTopic, WriteTxnMarkersRequest, WriteTxnMarkersResponse,
};

const MINUTE_MS: i64 = 60_000;
/// The default of `--max-transaction-timeout`.
const DEFAULT_TIMEOUT_MINUTES: i32 = 15;

/// A producer's state on one partition.
#[derive(Clone)]
struct PartitionProducer {
    partition: TopicPartition,
    state: ProducerState,
}

/// Whether the producer has an open transaction on the partition.
fn has_open_transaction(state: &ProducerState) -> bool {
    state.current_txn_start_offset >= 0
}

pub(crate) fn run(subcommand: &str, options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    let broker = options.number("broker-id")?;
    if subcommand == "find-hanging" {
        return find_hanging(options, broker, admin);
    }

    let partition = TopicPartition {
        topic: options.required("topic")?.to_owned(),
        partition: options.required_number("partition")?,
    };
    match subcommand {
        "abort" => abort(&partition, options.required_number("start-offset")?, admin),
        _ => describe(&partition, broker, admin),
    }
}

/// Returns each partition with its error code and its active producers.
fn request_producers(
    attempt: &mut Attempt<'_>,
    broker: &ClusterNode,
    partitions: &[TopicPartition],
) -> Attempted<Vec<(TopicPartition, i16, Vec<ProducerState>)>> {
    let topics = indexes_by_topic(partitions, |name, partition_indexes| TopicRequest {
        name,
        partition_indexes,
        ..Default::default()
    });
    let response: DescribeProducersResponse =
        attempt.send(Some(broker), DescribeProducersRequest { topics, ..Default::default() })?;

    let mut results = Vec::new();
    for topic in response.topics {
        for entry in topic.partitions {
            let partition = TopicPartition { topic: topic.name.clone(), partition: entry.partition_index };
            results.push((partition, entry.error_code, entry.active_producers));
        }
    }
    Ok(results)
}

/// The active producers on `broker`, or on each partition's leader.
fn active_producers(
    partitions: &[TopicPartition],
    broker: Option<i32>,
    admin: &mut Admin<'_>,
) -> Step<Vec<PartitionProducer>> {
    admin.call("describeProducers", |attempt| {
        let results = match broker {
            None => attempt.on_leaders(partitions, request_producers)?,
            Some(id) => {
                let broker = attempt.broker(id)?;
                let results = request_producers(attempt, &broker, partitions)?.into_iter();
                results
                    .map(|(partition, error_code, states)| (partition, result(error_code, None).map(|()| states)))
                    .collect()
            }
        };

        let mut producers = Vec::new();
        for (partition, states) in results {
            producers.extend(
                states?
                    .into_iter()
                    .map(|state| PartitionProducer { partition: partition.clone(), state }),
            );
        }
        Ok(producers)
    })
}

fn describe(partition: &TopicPartition, broker: Option<i32>, admin: &mut Admin<'_>) -> Step<()> {
    let replica = broker.map_or("leader".to_owned(), |id| format!("broker {id}"));
    let action = format!("describe producers for partition {} on {replica}", display(partition));
    let producers =
        rethrow(active_producers(std::slice::from_ref(partition), broker, admin), |cause| failed_to(&action, &cause))?;

    let rows = producers.iter().map(|PartitionProducer { state, .. }| {
        let start =
            if has_open_transaction(state) { state.current_txn_start_offset.to_string() } else { "None".to_owned() };
        row![
            state.producer_id,
            state.producer_epoch,
            state.coordinator_epoch,
            state.last_sequence,
            state.last_timestamp,
            start
        ]
    });

    let headers = [
        "ProducerId",
        "ProducerEpoch",
        "LatestCoordinatorEpoch",
        "LastSequence",
        "LastTimestamp",
        "CurrentTransactionStartOffset",
    ];
    admin.console.println(tabbed(&headers, rows.collect()));
    Ok(())
}

/// Aborts the open transaction that begins at `start_offset`. The tool sends the abort marker to the partition's leader
/// itself, without the transaction coordinator.
fn abort(partition: &TopicPartition, start_offset: i64, admin: &mut Admin<'_>) -> Step<()> {
    let partitions = std::slice::from_ref(partition);
    let name = display(partition);
    let producers = rethrow(active_producers(partitions, None, admin), |cause| {
        failed_to(&format!("validate producer state for partition {name}"), &cause)
    })?;
    let mut states = producers.iter().map(|producer| &producer.state);
    let found = states.find(|state| has_open_transaction(state) && state.current_txn_start_offset == start_offset);
    let Some(state) = found else {
        return Err(Stop::error(format!(
            "Could not find any open transactions starting at offset {start_offset} on partition {name}"
        )));
    };

    let marker = WritableTxnMarker {
        producer_id: state.producer_id,
        producer_epoch: i16::try_from(state.producer_epoch).unwrap_or(-1),
        coordinator_epoch: state.coordinator_epoch.max(0),
        transaction_result: false,
        topics: indexes_by_topic(partitions, |name, partition_indexes| WritableTxnMarkerTopic {
            name,
            partition_indexes,
            ..Default::default()
        }),
        ..Default::default()
    };

    let aborted = admin.call("abortTransaction", |attempt| {
        let results = attempt.on_leaders(partitions, |attempt, leader, _| {
            let request = WriteTxnMarkersRequest { markers: vec![marker.clone()], ..Default::default() };
            let response: WriteTxnMarkersResponse = attempt.send(Some(leader), request)?;
            let entries = response
                .markers
                .iter()
                .flat_map(|marker| &marker.topics)
                .flat_map(|topic| &topic.partitions);
            Ok(entries
                .map(|entry| (partition.clone(), entry.error_code, ()))
                .collect())
        })?;
        Ok(results.into_values().collect::<Result<(), _>>()?)
    });
    rethrow(aborted, |cause| failed_to(&format!("abort the transaction at offset {start_offset} of {name}"), &cause))
}

/// The partitions that `find-hanging` examines.
fn search_scope(options: &Options, broker: Option<i32>, admin: &mut Admin<'_>) -> Step<Vec<TopicPartition>> {
    let topics = match (options.value("topic"), options.number("partition")?) {
        (None, _) if broker.is_none() => {
            return Err(
                "The `find-hanging` command requires either --topic or --broker-id to limit the scope of the search"
                    .into(),
            );
        }
        (None, Some(_)) => return Err("The --partition argument requires --topic to be provided".into()),
        (Some(topic), Some(partition)) => return Ok(vec![TopicPartition { topic: topic.to_owned(), partition }]),
        (Some(topic), None) => admin.describe_topics(&[topic]),
        (None, None) => admin.list_topics(),
    };

    let topics = rethrow(topics, |cause| failed_to("describe topics", &cause))?;
    let partitions = topics
        .iter()
        .flat_map(|topic| topic.topic_partitions().zip(&topic.partitions));
    let hosted = partitions.filter(|(_, state)| broker.is_none_or(|broker| state.replica_nodes.contains(&broker)));
    Ok(hosted.map(|(partition, _)| partition).collect())
}

/// Removes the open transactions whose coordinator has their partition in the transaction.
fn remove_known_transactions(open: &mut Vec<PartitionProducer>, admin: &mut Admin<'_>) -> Step<()> {
    if open.is_empty() {
        return Ok(());
    }

    let producer_id_filters = open.iter().map(|producer| producer.state.producer_id).collect();
    let request = ListTransactionsRequest { producer_id_filters, ..Default::default() };
    for (_coordinator, listed) in list_transactions(&request, admin)? {
        let described = describe_transaction(&listed.transactional_id, admin);
        let described = rethrow(described, |cause| failed_to("describe transactions", &cause))?;
        let Some((_coordinator, transaction)) = described else { continue };

        let known = partitions(&transaction);
        open.retain(|PartitionProducer { partition, state }| {
            let is_known = state.producer_id == listed.producer_id && known.contains(partition);
            !is_known
        });
    }
    Ok(())
}

/// Lists the hanging transactions that are older than `--max-transaction-timeout`.
fn find_hanging(options: &Options, broker: Option<i32>, admin: &mut Admin<'_>) -> Step<()> {
    let timeout_minutes = options
        .number("max-transaction-timeout")?
        .unwrap_or(DEFAULT_TIMEOUT_MINUTES);
    let min_age_ms = i64::from(timeout_minutes) * MINUTE_MS;
    let scope = search_scope(options, broker, admin)?;
    let mut open = rethrow(active_producers(&scope, broker, admin), |cause| failed_to("describe producers", &cause))?;

    let now_ms = admin.wall_ms()?;
    let age_ms = |state: &ProducerState| now_ms.saturating_sub(state.last_timestamp);
    open.retain(|PartitionProducer { state, .. }| has_open_transaction(state) && age_ms(state) > min_age_ms);

    remove_known_transactions(&mut open, admin)?;

    let rows = open
        .iter()
        .map(|PartitionProducer { partition: TopicPartition { topic, partition }, state }| {
            let ProducerState {
                producer_id,
                producer_epoch,
                coordinator_epoch,
                current_txn_start_offset,
                last_timestamp,
                ..
            } = state;
            row![
                topic,
                partition,
                producer_id,
                producer_epoch,
                coordinator_epoch,
                current_txn_start_offset,
                last_timestamp,
                age_ms(state) / MINUTE_MS
            ]
        });

    let headers = [
        "Topic",
        "Partition",
        "ProducerId",
        "ProducerEpoch",
        "CoordinatorEpoch",
        "StartOffset",
        "LastTimestamp",
        "Duration(min)",
    ];
    admin.console.println(tabbed(&headers, rows.collect()));
    Ok(())
}
