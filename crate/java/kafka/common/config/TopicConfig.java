package org.apache.kafka.common.config;

public class TopicConfig {
    public static final String CLEANUP_POLICY_COMPACT = "compact", CLEANUP_POLICY_CONFIG = "cleanup.policy",
        CLEANUP_POLICY_DELETE = "delete", COMPRESSION_GZIP_LEVEL_CONFIG = "compression.gzip.level",
        COMPRESSION_LZ4_LEVEL_CONFIG = "compression.lz4.level", COMPRESSION_TYPE_CONFIG = "compression.type",
        COMPRESSION_ZSTD_LEVEL_CONFIG = "compression.zstd.level", DELETE_RETENTION_MS_CONFIG = "delete.retention.ms",
        FILE_DELETE_DELAY_MS_CONFIG = "file.delete.delay.ms", FLUSH_MESSAGES_INTERVAL_CONFIG = "flush.messages",
        FLUSH_MS_CONFIG = "flush.ms", INDEX_INTERVAL_BYTES_CONFIG = "index.interval.bytes",
        LOCAL_LOG_RETENTION_BYTES_CONFIG = "local.retention.bytes",
        LOCAL_LOG_RETENTION_MS_CONFIG = "local.retention.ms", MAX_COMPACTION_LAG_MS_CONFIG = "max.compaction.lag.ms",
        MAX_MESSAGE_BYTES_CONFIG = "max.message.bytes",
        MESSAGE_DOWNCONVERSION_ENABLE_CONFIG = "message.downconversion.enable",
        MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG = "message.timestamp.after.max.ms",
        MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG = "message.timestamp.before.max.ms",
        MESSAGE_TIMESTAMP_TYPE_CONFIG = "message.timestamp.type",
        MIN_CLEANABLE_DIRTY_RATIO_CONFIG = "min.cleanable.dirty.ratio",
        MIN_COMPACTION_LAG_MS_CONFIG = "min.compaction.lag.ms", MIN_IN_SYNC_REPLICAS_CONFIG = "min.insync.replicas",
        PREALLOCATE_CONFIG = "preallocate", REMOTE_LOG_COPY_DISABLE_CONFIG = "remote.log.copy.disable",
        REMOTE_LOG_DELETE_ON_DISABLE_CONFIG = "remote.log.delete.on.disable",
        REMOTE_LOG_STORAGE_ENABLE_CONFIG = "remote.storage.enable", RETENTION_BYTES_CONFIG = "retention.bytes",
        RETENTION_MS_CONFIG = "retention.ms", SEGMENT_BYTES_CONFIG = "segment.bytes",
        SEGMENT_INDEX_BYTES_CONFIG = "segment.index.bytes", SEGMENT_JITTER_MS_CONFIG = "segment.jitter.ms",
        SEGMENT_MS_CONFIG = "segment.ms", UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG = "unclean.leader.election.enable";
}
