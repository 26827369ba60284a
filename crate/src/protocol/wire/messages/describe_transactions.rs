//! DescribeTransactions (key 65).

use crate::protocol::wire::schema::message;

message! {
    /// Describes transactional ids.
    pub struct DescribeTransactionsRequest: request 65, versions 0..=0, flexible 0.. {
        transactional_ids: Vec<String>,
    }

    /// The state of each transactional id.
    pub struct DescribeTransactionsResponse: response 65, versions 0..=0, flexible 0.. {
        throttle_time_ms: i32,
        transaction_states: Vec<TransactionState>,
    }

    /// An element of [`DescribeTransactionsResponse::transaction_states`].
    pub struct TransactionState {
        error_code: i16,
        transactional_id: String,
        transaction_state: String,
        transaction_timeout_ms: i32,
        transaction_start_time_ms: i64,
        producer_id: i64,
        producer_epoch: i16,
        topics: Vec<TopicData>,
    }

    /// An element of [`TransactionState::topics`].
    pub struct TopicData {
        topic: String,
        partitions: Vec<i32>,
    }
}
