//! WriteTxnMarkers (key 27).

use crate::protocol::wire::schema::message;

message! {
    /// Tells a partition leader to append commit or abort markers.
    pub struct WriteTxnMarkersRequest: request 27, versions 1..=2, flexible 1.. {
        markers: Vec<WritableTxnMarker>,
    }

    /// An element of [`WriteTxnMarkersRequest::markers`].
    pub struct WritableTxnMarker {
        producer_id: i64,
        producer_epoch: i16,
        transaction_result: bool,
        topics: Vec<WritableTxnMarkerTopic>,
        coordinator_epoch: i32,
        transaction_version: i8 [2.., ignorable],
    }

    /// An element of [`WritableTxnMarker::topics`].
    pub struct WritableTxnMarkerTopic {
        name: String,
        partition_indexes: Vec<i32>,
    }

    /// The result for each producer and partition.
    pub struct WriteTxnMarkersResponse: response 27, versions 1..=2, flexible 1.. {
        markers: Vec<WritableTxnMarkerResult>,
    }

    /// An element of [`WriteTxnMarkersResponse::markers`].
    pub struct WritableTxnMarkerResult {
        producer_id: i64,
        topics: Vec<WritableTxnMarkerTopicResult>,
    }

    /// An element of [`WritableTxnMarkerResult::topics`].
    pub struct WritableTxnMarkerTopicResult {
        name: String,
        partitions: Vec<WritableTxnMarkerPartitionResult>,
    }

    /// An element of [`WritableTxnMarkerTopicResult::partitions`].
    pub struct WritableTxnMarkerPartitionResult {
        partition_index: i32,
        error_code: i16,
    }
}
