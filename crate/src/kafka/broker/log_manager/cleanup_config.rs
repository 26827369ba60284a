//! Resolves a topic's retention and compaction settings.
//!
//! For a topic that steplog 0.1.0 or Apache Kafka created, both are suspended until the operator sets
//! `steplog.cleanup.existing.topics`. This keeps an upgrade from deleting records unexpectedly.

use crate::kafka::broker::coordinators::InternalTopic;
use crate::kafka::log::CleanupConfig;
use crate::kafka::metadata::{TopicImage, has_cleanup_marker};
use crate::protocol::config::typed::Millionths;
use crate::protocol::config::{TopicConfigs, broker_key, topic_key};

/// The text of [`crate::protocol::node::Note::CleanupSuspended`].
pub(crate) fn cleanup_suspended_warning(topic: &str) -> String {
    format!(
        "Retention and compaction are suspended for topic {topic}, which was created by steplog 0.1.0 or by Apache \
         Kafka. Check its retention.ms (default: 7 days) and cleanup.policy, then set the broker key \
         steplog.cleanup.existing.topics=true."
    )
}

/// Whether this is a user's topic whose id lacks the marker that steplog has set since it supports cleanup.
pub(super) fn predates_cleanup(topic: &TopicImage) -> bool {
    !has_cleanup_marker(topic.id) && InternalTopic::named(&topic.name).is_none()
}

/// Resolves a topic's cleanup settings. Also returns whether they would remove records, but are suspended.
pub(super) fn cleanup_config(configs: TopicConfigs<'_>, predates_cleanup: bool) -> (CleanupConfig, bool) {
    let policy = configs.get(topic_key!("cleanup.policy" as Vec<String>));
    let has_policy = |name: &str| policy.iter().any(|policy| policy == name);
    let mut config = CleanupConfig {
        delete: has_policy("delete"),
        compact: has_policy("compact"),
        retention_ms: Some(configs.get(topic_key!("retention.ms" as i64))).filter(|ms| *ms >= 0),
        retention_bytes: configs.get(topic_key!("retention.bytes" as i64)).try_into().ok(),
        delete_retention_ms: configs.get(topic_key!("delete.retention.ms" as i64)),
        min_cleanable_dirty_millionths: configs.get(topic_key!("min.cleanable.dirty.ratio" as Millionths)).0,
        min_compaction_lag_ms: configs.get(topic_key!("min.compaction.lag.ms" as i64)),
        max_compaction_lag_ms: configs.get(topic_key!("max.compaction.lag.ms" as i64)),
        file_delete_delay_ms: configs.get(topic_key!("file.delete.delay.ms" as i64)),
        flush_ms: Some(configs.get(topic_key!("flush.ms" as i64))).filter(|ms| *ms < i64::MAX),
        segment_jitter_ms: configs.get(topic_key!("segment.jitter.ms" as i64)),
    };

    let has_limit = config.retention_ms.is_some() || config.retention_bytes.is_some();
    let removes_records = config.compact || (config.delete && has_limit);
    let is_suspended = removes_records
        && predates_cleanup
        && !configs
            .broker
            .get(broker_key!("steplog.cleanup.existing.topics" as bool));

    if is_suspended {
        config.delete = false;
        config.compact = false;
    }
    (config, is_suspended)
}
