//! AddOffsetsToTxn (key 25).

use crate::protocol::wire::schema::message;

message! {
    /// Adds a group's `__consumer_offsets` partition to a transaction.
    pub struct AddOffsetsToTxnRequest: request 25, versions 0..=4, flexible 3.. {
        transactional_id: String,
        producer_id: i64,
        producer_epoch: i16,
        group_id: String,
    }

    /// Whether the partition was added.
    pub struct AddOffsetsToTxnResponse: response 25, versions 0..=4, flexible 3.. {
        throttle_time_ms: i32,
        error_code: i16,
    }
}
