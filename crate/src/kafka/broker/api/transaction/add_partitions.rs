//! AddPartitionsToTxn and AddOffsetsToTxn: add partitions to a producer's transaction. AddOffsetsToTxn adds the
//! `__consumer_offsets` partition of a group. A partition leader can also just verify that partitions were added.

use super::{TransactionApi, TransactionCall};
use crate::basics::ordered::BTreeMap;
use crate::kafka::broker::coordinators::{Call, InternalTopic, error_code};
use crate::kafka::coordinator::Producer;
use crate::kafka::coordinator::transaction::{EPOCH_BUMP_VERSION, Operation, TransactionResponse};
use crate::protocol::node::TopicPartition;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::add_offsets_to_txn::{AddOffsetsToTxnRequest, AddOffsetsToTxnResponse};
use crate::protocol::wire::messages::add_partitions_to_txn::{
    AddPartitionsToTxnPartitionResult, AddPartitionsToTxnRequest, AddPartitionsToTxnResponse, AddPartitionsToTxnResult,
    AddPartitionsToTxnTopicResult, AddPartitionsToTxnTransaction,
};

const FIRST_WITH_PRODUCER_FENCED: i16 = 2;
/// The first version that partition leaders send, for several producers at once.
const FIRST_FROM_BROKER: i16 = 4;

pub(crate) fn add_partitions_to_txn(api: &TransactionApi<'_>, body: AddPartitionsToTxnRequest) -> TransactionCall {
    let is_from_broker = api.version >= FIRST_FROM_BROKER;
    let mut parts = Vec::new();
    let mut requested = Vec::new();
    let transactions = if is_from_broker { body.transactions } else { vec![single_transaction(body)] };
    for transaction in transactions {
        let partitions = partitions_of(&transaction);
        let rejected: BTreeMap<_, _> = partitions
            .iter()
            .filter_map(|partition| Some((partition.clone(), rejection(api, partition)?)))
            .collect();

        let producer = Producer { id: transaction.producer_id, epoch: transaction.producer_epoch };
        let operation = if transaction.verify_only {
            Operation::Verify { producer, partitions }
        } else {
            // Only under transaction.version 2 does a broker add partitions. A client that adds them itself uses the
            // older protocol, version 0.
            let client_version = if is_from_broker { EPOCH_BUMP_VERSION } else { 0 };
            Operation::AddPartitions { producer, partitions, client_version }
        };

        let part = api.part(transaction.transactional_id.clone(), operation);
        // If one partition is rejected, none is added.
        parts.push(if rejected.is_empty() { part } else { Err(ErrorCode::OPERATION_NOT_ATTEMPTED) });
        requested.push((transaction, rejected));
    }

    let translate = api.error_translation(FIRST_WITH_PRODUCER_FENCED);
    Call::many(parts, move |results, _| {
        let results = results
            .iter()
            .zip(&requested)
            .map(|(result, (transaction, rejected))| {
                transaction_result(transaction, |partition| match (rejected.get(partition), result) {
                    (Some(error), _) => error.0,
                    // A verification found that the partition is not in the transaction.
                    (_, Ok(TransactionResponse::Missing(missing))) if missing.contains(partition) => {
                        ErrorCode::TRANSACTION_ABORTABLE.0
                    }
                    (_, Ok(_)) => ErrorCode::NONE.0,
                    (_, other) => translate(error_code(other)),
                })
            });

        let mut response = AddPartitionsToTxnResponse::default();
        if is_from_broker {
            response.results_by_transaction = results.collect();
        } else {
            response.results_by_topic_v3_and_below = results.flat_map(|result| result.topic_results).collect();
        }
        response
    })
}

pub(crate) fn add_offsets_to_txn(api: &TransactionApi<'_>, body: AddOffsetsToTxnRequest) -> TransactionCall {
    let topic = InternalTopic::ConsumerOffsets;
    let partition = topic.partition_for(&body.group_id, api.image, api.config);
    let operation = Operation::AddPartitions {
        producer: Producer { id: body.producer_id, epoch: body.producer_epoch },
        partitions: vec![TopicPartition { topic: topic.name().to_owned(), partition }],
        client_version: 0,
    };
    let translate = api.error_translation(FIRST_WITH_PRODUCER_FENCED);
    Call::one(api.part(body.transactional_id, operation), move |result| AddOffsetsToTxnResponse {
        error_code: translate(result.err().unwrap_or(ErrorCode::NONE).0),
        ..Default::default()
    })
}

fn partitions_of(transaction: &AddPartitionsToTxnTransaction) -> Vec<TopicPartition> {
    let mut partitions = Vec::new();
    for topic in &transaction.topics {
        for &partition in &topic.partitions {
            partitions.push(TopicPartition { topic: topic.name.clone(), partition });
        }
    }
    partitions
}

/// Why the partition cannot be part of the transaction.
fn rejection(api: &TransactionApi<'_>, partition: &TopicPartition) -> Option<ErrorCode> {
    if api.version < FIRST_FROM_BROKER && InternalTopic::named(&partition.topic).is_some() {
        return Some(ErrorCode::TOPIC_AUTHORIZATION_FAILED);
    }
    let exists = api
        .image
        .topic(&partition.topic)
        .is_some_and(|topic| topic.partitions.contains_key(&partition.partition));
    (!exists).then_some(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)
}

fn single_transaction(body: AddPartitionsToTxnRequest) -> AddPartitionsToTxnTransaction {
    AddPartitionsToTxnTransaction {
        transactional_id: body.v3_and_below_transactional_id,
        producer_id: body.v3_and_below_producer_id,
        producer_epoch: body.v3_and_below_producer_epoch,
        topics: body.v3_and_below_topics,
        ..Default::default()
    }
}

fn transaction_result(
    transaction: &AddPartitionsToTxnTransaction,
    error_of: impl Fn(&TopicPartition) -> i16,
) -> AddPartitionsToTxnResult {
    let topics = transaction.topics.iter().map(|topic| {
        let partitions = topic
            .partitions
            .iter()
            .map(|&partition| AddPartitionsToTxnPartitionResult {
                partition_index: partition,
                partition_error_code: error_of(&TopicPartition { topic: topic.name.clone(), partition }),
                ..Default::default()
            });
        AddPartitionsToTxnTopicResult {
            name: topic.name.clone(),
            results_by_partition: partitions.collect(),
            ..Default::default()
        }
    });
    AddPartitionsToTxnResult {
        transactional_id: transaction.transactional_id.clone(),
        topic_results: topics.collect(),
        ..Default::default()
    }
}
