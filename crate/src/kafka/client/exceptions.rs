//! Builds and classifies the Java exceptions that Kafka's clients throw, including the one for each error code.

use crate::protocol::node::{Exception, OffsetAndMetadata, TopicPartition};
use crate::protocol::wire::ErrorCode;

/// The exception for an error code, with its default message. As in Kafka's clients, an unknown code maps to
/// UNKNOWN_SERVER_ERROR.
pub(crate) fn exception(error: ErrorCode) -> Exception {
    exception_with(error, None)
}

/// The exception for an error code. `message` overrides the default message.
pub(crate) fn exception_with(error: ErrorCode, message: Option<&str>) -> Exception {
    Exception::new(error.exception_class(), message.unwrap_or(error.message()).to_owned())
}

/// An error code of a response as a `Result`.
pub(super) fn check(error_code: i16) -> Result<(), ErrorCode> {
    if error_code == 0 { Ok(()) } else { Err(ErrorCode(error_code)) }
}

pub(crate) fn illegal_argument(message: impl Into<String>) -> Exception {
    Exception::new("IllegalArgumentException", message.into())
}

pub(super) fn illegal_state(message: impl Into<String>) -> Exception {
    Exception::new("IllegalStateException", message.into())
}

pub(super) fn timeout(message: String) -> Exception {
    Exception::new("TimeoutException", message)
}

/// A WakeupException. As in Kafka, it has no message.
pub(super) fn wakeup() -> Exception {
    Exception::new("WakeupException", String::new())
}

/// The exception with which a consumer's request fails. One that has got no response has a DisconnectException, which
/// has no message.
pub(super) fn of_consumer_request(error: ErrorCode) -> Exception {
    match error {
        ErrorCode::NETWORK_EXCEPTION => Exception::new("DisconnectException", String::new()),
        error => exception(error),
    }
}

pub(super) fn topic_authorization(topic: &str) -> Exception {
    Exception::new("TopicAuthorizationException", format!("Not authorized to access topics: [{topic}]"))
}

/// Rejects negative offsets, as the constructor of OffsetAndMetadata does.
pub(super) fn check_offsets(offsets: &[(TopicPartition, OffsetAndMetadata)]) -> Result<(), Exception> {
    if offsets.iter().any(|(_, committed)| committed.offset < 0) {
        Err(illegal_argument("Invalid negative offset"))
    } else {
        Ok(())
    }
}

/// Whether it is one of Kafka's RetriableExceptions.
pub(super) fn is_retriable(exception: &Exception) -> bool {
    ErrorCode::errors().any(|error| error.exception_class() == exception.class && error.is_retriable())
}

/// Whether it is one of Kafka's ApiExceptions, which a producer passes to the callback. `send()` throws the others.
pub(super) fn is_api_exception(exception: &Exception) -> bool {
    !matches!(exception.class, "IllegalArgumentException" | "IllegalStateException" | "KafkaException")
}
