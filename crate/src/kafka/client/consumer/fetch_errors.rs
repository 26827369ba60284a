//! What a partition's error in a Fetch or ShareFetch response means. Kafka's FetchCollector and ShareFetchCollector
//! treat these errors alike, in `handleInitializeErrors`.

use crate::kafka::client::exceptions::{illegal_state, topic_authorization};
use crate::kafka::client::topics;
use crate::protocol::node::{Exception, TopicPartition};
use crate::protocol::wire::ErrorCode;

/// After these errors of a partition, a consumer updates its metadata and fetches again.
pub(super) const STALE_METADATA_ERRORS: [ErrorCode; 8] = [
    ErrorCode::NOT_LEADER_OR_FOLLOWER,
    ErrorCode::REPLICA_NOT_AVAILABLE,
    ErrorCode::KAFKA_STORAGE_ERROR,
    ErrorCode::FENCED_LEADER_EPOCH,
    ErrorCode::OFFSET_NOT_AVAILABLE,
    ErrorCode::UNKNOWN_TOPIC_OR_PARTITION,
    ErrorCode::UNKNOWN_TOPIC_ID,
    ErrorCode::INCONSISTENT_TOPIC_ID,
];

/// What `poll()` throws, if anything. A ShareFetch has no `offset`.
pub(super) fn fetch_exception(error: ErrorCode, partition: &TopicPartition, offset: Option<i64>) -> Option<Exception> {
    let name = topics::display(partition);
    match error {
        _ if STALE_METADATA_ERRORS.contains(&error) => None,
        ErrorCode::UNKNOWN_LEADER_EPOCH | ErrorCode::UNKNOWN_SERVER_ERROR => None,
        ErrorCode::TOPIC_AUTHORIZATION_FAILED => Some(topic_authorization(&partition.topic)),
        ErrorCode::CORRUPT_MESSAGE => {
            let at = offset
                .map(|offset| format!(" offset {offset} for"))
                .unwrap_or_default();
            let message = format!("Encountered corrupt message when fetching{at} topic-partition {name}");
            Some(Exception::new("KafkaException", message))
        }
        ErrorCode(code) => {
            let at = offset
                .map(|offset| format!(" at offset {offset}"))
                .unwrap_or_default();
            Some(illegal_state(format!("Unexpected error code {code} while fetching{at} from topic-partition {name}")))
        }
    }
}
