// The consumer's config keys.
package org.apache.kafka.clients.consumer;

import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.ConfigDef;

public class ConsumerConfig extends steplog.ClientKeys {
    public static final String ALLOW_AUTO_CREATE_TOPICS_CONFIG = "allow.auto.create.topics",
        AUTO_COMMIT_INTERVAL_MS_CONFIG = "auto.commit.interval.ms", AUTO_OFFSET_RESET_CONFIG = "auto.offset.reset",
        CHECK_CRCS_CONFIG = "check.crcs", CLIENT_RACK_CONFIG = CommonClientConfigs.CLIENT_RACK_CONFIG,
        DEFAULT_API_TIMEOUT_MS_CONFIG = CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG,
        ENABLE_AUTO_COMMIT_CONFIG = "enable.auto.commit", EXCLUDE_INTERNAL_TOPICS_CONFIG = "exclude.internal.topics",
        FETCH_MAX_BYTES_CONFIG = "fetch.max.bytes", FETCH_MAX_WAIT_MS_CONFIG = "fetch.max.wait.ms",
        FETCH_MIN_BYTES_CONFIG = "fetch.min.bytes", GROUP_ID_CONFIG = CommonClientConfigs.GROUP_ID_CONFIG,
        GROUP_INSTANCE_ID_CONFIG = CommonClientConfigs.GROUP_INSTANCE_ID_CONFIG,
        GROUP_PROTOCOL_CONFIG = "group.protocol", GROUP_REMOTE_ASSIGNOR_CONFIG = "group.remote.assignor",
        HEARTBEAT_INTERVAL_MS_CONFIG = CommonClientConfigs.HEARTBEAT_INTERVAL_MS_CONFIG,
        INTERCEPTOR_CLASSES_CONFIG = "interceptor.classes", ISOLATION_LEVEL_CONFIG = "isolation.level",
        KEY_DESERIALIZER_CLASS_CONFIG = "key.deserializer",
        MAX_PARTITION_FETCH_BYTES_CONFIG = "max.partition.fetch.bytes",
        MAX_POLL_INTERVAL_MS_CONFIG = CommonClientConfigs.MAX_POLL_INTERVAL_MS_CONFIG,
        MAX_POLL_RECORDS_CONFIG = "max.poll.records",
        PARTITION_ASSIGNMENT_STRATEGY_CONFIG = "partition.assignment.strategy",
        SECURITY_PROVIDERS_CONFIG = "security.providers",
        SESSION_TIMEOUT_MS_CONFIG = CommonClientConfigs.SESSION_TIMEOUT_MS_CONFIG,
        SHARE_ACKNOWLEDGEMENT_MODE_CONFIG = "share.acknowledgement.mode",
        SHARE_ACQUIRE_MODE_CONFIG = "share.acquire.mode", VALUE_DESERIALIZER_CLASS_CONFIG = "value.deserializer";

    private ConsumerConfig() {}
    public static ConfigDef configDef() { return new ConfigDef("consumer"); }
}
