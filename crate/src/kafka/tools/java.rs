//! Java behaviour that shows in the tools' output: exception text and the iteration order of HashMap.

use crate::kafka::client::java_hash;
use crate::protocol::node::{Exception, TopicPartition};

/// The exception's class with its package, as `Class.getName` returns it.
pub(crate) fn class_name(exception: &Exception) -> String {
    let package = match exception.class {
        "IllegalArgumentException" | "IllegalStateException" | "NumberFormatException" | "RuntimeException" => {
            "java.lang"
        }
        "ExecutionException" => "java.util.concurrent",
        "KafkaException" => "org.apache.kafka.common",
        "ConfigException" => "org.apache.kafka.common.config",
        "AdminCommandFailedException" | "AdminOperationException" => "org.apache.kafka.tools",
        "NoOffsetForPartitionException" => "org.apache.kafka.clients.consumer",
        _ => "org.apache.kafka.common.errors",
    };
    format!("{package}.{}", exception.class)
}

/// The exception as `Throwable.toString` prints it.
pub(crate) fn to_string(exception: &Exception) -> String {
    let separator = if exception.message.is_empty() { "" } else { ": " };
    format!("{}{separator}{}", class_name(exception), exception.message)
}

/// The exception as `Throwable.printStackTrace` prints it, without frames and without causes that the message quotes.
pub(crate) fn stack_trace(exception: &Exception) -> String {
    let causes = exception
        .chain()
        .skip(1)
        .filter(|cause| !exception.message.contains(&cause.message));
    causes.fold(to_string(exception), |text, cause| format!("{text}\nCaused by: {}", to_string(cause)))
}

/// Wraps an exception in another, as `new Class(cause)` does.
pub(crate) fn wrap(class: &'static str, cause: Exception) -> Exception {
    Exception::new(class, to_string(&cause)).caused_by(cause)
}

/// What `Future.get` throws.
pub(crate) fn execution_exception(cause: Exception) -> Exception {
    wrap("ExecutionException", cause)
}

/// Parses a number as `Integer.parseInt` does.
pub(crate) fn parse_int(text: &str) -> Result<i32, Exception> {
    text.parse()
        .map_err(|_| Exception::new("NumberFormatException", format!("For input string: \"{text}\"")))
}

pub(crate) trait HashCode {
    fn hash_code(&self) -> u32;
}

impl HashCode for String {
    fn hash_code(&self) -> u32 {
        java_hash::of_string(self)
    }
}

impl HashCode for TopicPartition {
    fn hash_code(&self) -> u32 {
        java_hash::of_partition(&self.topic, self.partition)
    }
}

/// Sorts items into the iteration order of `new HashMap<>()`, which has at least 16 buckets.
pub(crate) fn java_hash_map_order<T, K: HashCode>(
    items: impl IntoIterator<Item = T>,
    key: impl Fn(&T) -> &K,
) -> Vec<T> {
    ordered(items.into_iter().collect(), 15, &|item| key(item).hash_code())
}

/// Sorts items into the iteration order of `new HashMap<>(size)`.
pub(crate) fn presized_java_hash_map_order<T, K: HashCode>(
    items: impl IntoIterator<Item = T>,
    key: impl Fn(&T) -> &K,
) -> Vec<T> {
    ordered(items.into_iter().collect(), 0, &|item| key(item).hash_code())
}

/// Sorts items by their bucket. The mask is the number of buckets minus one, and is at least `mask_min`.
fn ordered<T>(items: Vec<T>, mask_min: u32, hash: &dyn Fn(&T) -> u32) -> Vec<T> {
    let mask = java_hash::mask(items.len()).max(mask_min);
    let mut buckets: Vec<Vec<T>> = (0..=mask).map(|_| Vec::new()).collect();
    for item in items {
        buckets[java_hash::bucket(hash(&item), mask) as usize].push(item);
    }
    buckets.into_iter().flatten().collect()
}
