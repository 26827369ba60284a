//! The settings of one log: the topic's config, with the broker's values as defaults.

use crate::protocol::record::{Compression, TimestampType};

/// The supported part of Kafka's `LogConfig`. Defaults are Kafka 4.3's.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogConfig {
    /// `segment.bytes`
    pub segment_bytes: u64,
    /// `segment.ms`
    pub segment_ms: i64,
    /// `segment.index.bytes`
    pub segment_index_bytes: u64,
    /// `index.interval.bytes`
    pub index_interval_bytes: u64,
    /// `max.message.bytes`: bounds a whole batch.
    pub max_message_bytes: u64,
    /// `message.timestamp.type`
    pub message_timestamp_type: TimestampType,
    /// `message.timestamp.before.max.ms`
    pub message_timestamp_before_max_ms: i64,
    /// `message.timestamp.after.max.ms`
    pub message_timestamp_after_max_ms: i64,
    /// `compression.type` with its level; `None` keeps the producer's codec.
    pub compression: Option<Compression>,
    /// Whether `cleanup.policy` includes `compact`, in which case records need a key.
    pub compact: bool,
    /// `flush.messages`: with this many unflushed records, the log is flushed before the append completes.
    pub flush_messages: i64,
    /// `producer.id.expiration.ms`
    pub producer_id_expiration_ms: i64,
}

impl Default for LogConfig {
    fn default() -> LogConfig {
        LogConfig {
            segment_bytes: 1_073_741_824,
            segment_ms: 604_800_000,
            segment_index_bytes: 10_485_760,
            index_interval_bytes: 4096,
            max_message_bytes: 1_048_588,
            message_timestamp_type: TimestampType::CreateTime,
            message_timestamp_before_max_ms: i64::MAX,
            message_timestamp_after_max_ms: 3_600_000,
            compression: None,
            compact: false,
            flush_messages: i64::MAX,
            producer_id_expiration_ms: 86_400_000,
        }
    }
}

/// The settings for retention, compaction and other background work on a log. Defaults are Kafka 4.3's.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct CleanupConfig {
    /// Whether retention applies: `cleanup.policy` includes `delete`.
    pub delete: bool,
    /// Whether compaction applies: `cleanup.policy` includes `compact`.
    pub compact: bool,
    /// `retention.ms`; `None` for no limit.
    pub retention_ms: Option<i64>,
    /// `retention.bytes`; `None` for no limit.
    pub retention_bytes: Option<u64>,
    /// `delete.retention.ms`
    pub delete_retention_ms: i64,
    /// `min.cleanable.dirty.ratio` in millionths.
    pub min_cleanable_dirty_millionths: u32,
    /// `min.compaction.lag.ms`
    pub min_compaction_lag_ms: i64,
    /// `max.compaction.lag.ms`. It also limits `segment.ms` of a compacted log.
    pub max_compaction_lag_ms: i64,
    /// `file.delete.delay.ms`, which the log's owner applies.
    pub file_delete_delay_ms: i64,
    /// `flush.ms`, which the log's owner applies; `None` for never.
    pub flush_ms: Option<i64>,
    /// `segment.jitter.ms`
    pub segment_jitter_ms: i64,
}

impl Default for CleanupConfig {
    fn default() -> CleanupConfig {
        CleanupConfig {
            delete: true,
            compact: false,
            retention_ms: Some(604_800_000),
            retention_bytes: None,
            delete_retention_ms: 86_400_000,
            min_cleanable_dirty_millionths: 500_000,
            min_compaction_lag_ms: 0,
            max_compaction_lag_ms: i64::MAX,
            file_delete_delay_ms: 60_000,
            flush_ms: None,
            segment_jitter_ms: 0,
        }
    }
}
