//! The records of `__transaction_state`. A key is prefixed with its record type, a value with its version.

use crate::protocol::wire::schema::message;

message! {
    /// The key of [`TransactionLogValue`]. Record type 0.
    pub struct TransactionLogKey: data, versions 0..=0, flexible none {
        transactional_id: String,
    }

    /// The state of a transactional id.
    pub struct TransactionLogValue: data, versions 0..=1, flexible 1.. {
        producer_id: i64,
        previous_producer_id: i64 [1.., tag 0] = -1,
        next_producer_id: i64 [1.., tag 1] = -1,
        producer_epoch: i16,
        next_producer_epoch: i16 [1.., tag 3] = -1,
        transaction_timeout_ms: i32,
        transaction_status: i8,
        transaction_partitions: Option<Vec<PartitionsSchema>> = [],
        transaction_last_update_timestamp_ms: i64,
        transaction_start_timestamp_ms: i64,
        client_transaction_version: i16 [1.., tag 2],
    }

    /// An element of [`TransactionLogValue::transaction_partitions`].
    pub struct PartitionsSchema {
        topic: String,
        partition_ids: Vec<i32>,
    }
}
