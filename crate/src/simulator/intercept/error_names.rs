//! Parses the error of an injected fault, under the name that Kafka or one of its client libraries gives it.

use super::pairs;
use crate::basics::message::{Message, message};
use crate::basics::spelling::excerpt;
use crate::protocol::wire::ErrorCode;

/// The names that librdkafka 2.16, kafkajs 2.2 or kafka-python use in place of Kafka's.
const ALIASES: [(&str, ErrorCode); 14] = [
    ("UNKNOWN", ErrorCode::UNKNOWN_SERVER_ERROR),
    ("INVALID_MSG", ErrorCode::CORRUPT_MESSAGE),
    ("UNKNOWN_TOPIC_OR_PART", ErrorCode::UNKNOWN_TOPIC_OR_PARTITION),
    ("INVALID_MSG_SIZE", ErrorCode::INVALID_FETCH_SIZE),
    ("INVALID_FETCH_REQUEST", ErrorCode::INVALID_FETCH_SIZE),
    ("NOT_LEADER_FOR_PARTITION", ErrorCode::NOT_LEADER_OR_FOLLOWER),
    ("MSG_SIZE_TOO_LARGE", ErrorCode::MESSAGE_TOO_LARGE),
    ("MESSAGE_SIZE_TOO_LARGE", ErrorCode::MESSAGE_TOO_LARGE),
    ("STALE_CTRL_EPOCH", ErrorCode::STALE_CONTROLLER_EPOCH),
    ("GROUP_LOAD_IN_PROGRESS", ErrorCode::COORDINATOR_LOAD_IN_PROGRESS),
    ("GROUP_COORDINATOR_NOT_AVAILABLE", ErrorCode::COORDINATOR_NOT_AVAILABLE),
    ("NOT_COORDINATOR_FOR_GROUP", ErrorCode::NOT_COORDINATOR),
    ("TOPIC_EXCEPTION", ErrorCode::INVALID_TOPIC_EXCEPTION),
    ("INVALID_REPLICATION_ASSIGNMENT", ErrorCode::INVALID_REPLICA_ASSIGNMENT),
];

/// Reads a number, or a name in any case: Kafka's, that of the Java exception, or an alias.
pub(super) fn error_code(text: &str) -> Result<i16, Message> {
    let names = || ErrorCode::errors().map(|error| (error.name(), error));
    let classes = ErrorCode::errors().map(|error| (error.exception_class(), error));
    let wanted = normalize(text);
    let found = names()
        .chain(classes)
        .chain(ALIASES)
        .find(|(name, _)| normalize(name) == wanted);
    if let Some((_, error)) = found {
        return Ok(error.0);
    }
    if let Ok(code) = text.parse() {
        return Ok(code);
    }

    let names: Vec<&str> = names().map(|(name, _)| name).collect();
    let problem = pairs::with_hint(message!("intercept-unknown-error", name = excerpt(text)), text, &names);
    Err(message!("intercept-with-error-examples", problem))
}

/// Removes what a language adds to an error's words: a package, `RD_KAFKA_RESP_ERR_`, `Err`, `Exception` or `Error`.
/// So `NOT_COORDINATOR` and `errors.NotCoordinatorException` both give `notcoordinator`.
fn normalize(name: &str) -> String {
    let unqualified = name.rsplit(['.', ':']).next().unwrap_or(name);
    let letters = unqualified.replace(['_', ' '], "").to_ascii_lowercase();
    let words = letters.trim_start_matches("rdkafkaresp").trim_start_matches("err");
    words
        .trim_end_matches("error")
        .trim_end_matches("exception")
        .to_owned()
}
