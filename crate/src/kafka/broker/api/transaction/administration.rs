//! DescribeTransactions and ListTransactions.

use super::{TransactionApi, TransactionCall};
use crate::kafka::broker::coordinators::{Call, error_code};
use crate::kafka::coordinator::Runtime;
use crate::kafka::coordinator::transaction::{
    Operation, TransactionResponse, TransactionShard, TransactionSnapshot, by_topic, is_state_name,
};
use crate::protocol::node::re2;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::describe_transactions::{
    DescribeTransactionsRequest, DescribeTransactionsResponse, TopicData, TransactionState,
};
use crate::protocol::wire::messages::list_transactions::{
    ListTransactionsRequest, ListTransactionsResponse, TransactionState as ListedTransaction,
};

pub(crate) fn describe_transactions(api: &TransactionApi<'_>, body: DescribeTransactionsRequest) -> TransactionCall {
    let parts = body
        .transactional_ids
        .iter()
        .map(|id| api.part(id.clone(), Operation::Describe));
    Call::many(parts.collect(), move |results, _| {
        let states = results
            .into_iter()
            .zip(&body.transactional_ids)
            .map(|(result, id)| match result {
                Ok(TransactionResponse::Described(snapshot)) => TransactionState {
                    transactional_id: snapshot.transactional_id,
                    transaction_state: snapshot.state.to_owned(),
                    transaction_timeout_ms: snapshot.timeout_ms,
                    transaction_start_time_ms: snapshot.start_ms,
                    producer_id: snapshot.producer_id,
                    producer_epoch: snapshot.producer_epoch,
                    topics: by_topic(&snapshot.partitions, |topic, partitions| TopicData {
                        topic,
                        partitions,
                        ..Default::default()
                    }),
                    ..Default::default()
                },
                other => TransactionState {
                    transactional_id: id.clone(),
                    error_code: error_code(&other),
                    ..Default::default()
                },
            });
        DescribeTransactionsResponse { transaction_states: states.collect(), ..Default::default() }
    })
}

pub(crate) fn list_transactions(
    runtime: &Runtime<TransactionShard>,
    now_ms: i64,
    body: &ListTransactionsRequest,
) -> TransactionCall {
    let failed = |error: ErrorCode| Call::ready(ListTransactionsResponse { error_code: error.0, ..Default::default() });
    if runtime.next_load().is_some() {
        return failed(ErrorCode::COORDINATOR_LOAD_IN_PROGRESS);
    }

    let pattern = body
        .transactional_id_pattern
        .as_deref()
        .filter(|pattern| !pattern.is_empty());
    let Ok(pattern) = pattern.map(re2::compile).transpose() else {
        return failed(ErrorCode::INVALID_REGULAR_EXPRESSION);
    };

    let matches = |snapshot: &TransactionSnapshot| {
        let has_producer =
            body.producer_id_filters.is_empty() || body.producer_id_filters.contains(&snapshot.producer_id);
        let has_state = body.state_filters.is_empty() || body.state_filters.iter().any(|state| state == snapshot.state);
        let is_old_enough = body.duration_filter < 0 || now_ms.saturating_sub(snapshot.start_ms) > body.duration_filter;
        has_producer
            && has_state
            && is_old_enough
            && pattern
                .as_ref()
                .is_none_or(|pattern| pattern.is_match(&snapshot.transactional_id))
    };
    let listed = runtime
        .loaded_shards()
        .flat_map(TransactionShard::snapshots)
        .filter(matches)
        .map(|snapshot| ListedTransaction {
            transactional_id: snapshot.transactional_id,
            producer_id: snapshot.producer_id,
            transaction_state: snapshot.state.to_owned(),
            ..Default::default()
        });

    Call::ready(ListTransactionsResponse {
        unknown_state_filters: body
            .state_filters
            .iter()
            .filter(|state| !is_state_name(state))
            .cloned()
            .collect(),
        transaction_states: listed.collect(),
        ..Default::default()
    })
}
