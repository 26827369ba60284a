//! ListTransactions (key 66).

use crate::protocol::wire::schema::message;

message! {
    /// Lists the transactional ids that one broker coordinates.
    pub struct ListTransactionsRequest: request 66, versions 0..=2, flexible 0.. {
        state_filters: Vec<String>,
        producer_id_filters: Vec<i64>,
        duration_filter: i64 [1..] = -1,
        transactional_id_pattern: Option<String> [2..],
    }

    /// The transactional ids that match the filters.
    pub struct ListTransactionsResponse: response 66, versions 0..=2, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        unknown_state_filters: Vec<String>,
        transaction_states: Vec<TransactionState>,
    }

    /// An element of [`ListTransactionsResponse::transaction_states`].
    pub struct TransactionState {
        transactional_id: String,
        producer_id: i64,
        transaction_state: String,
    }
}
