//! EndTxn (key 26).

use crate::protocol::wire::schema::message;

message! {
    /// Commits or aborts a transaction.
    pub struct EndTxnRequest: request 26, versions 0..=5, flexible 3.. {
        transactional_id: String,
        producer_id: i64,
        producer_epoch: i16,
        committed: bool,
    }

    /// The response carries the producer id and epoch for the next transaction, from version 5 on.
    pub struct EndTxnResponse: response 26, versions 0..=5, flexible 3.. {
        throttle_time_ms: i32,
        error_code: i16,
        producer_id: i64 [5.., ignorable] = -1,
        producer_epoch: i16 [5.., ignorable] = -1,
    }
}
