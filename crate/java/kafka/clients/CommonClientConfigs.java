// The config keys that several clients share.
package org.apache.kafka.clients;

public class CommonClientConfigs extends steplog.ClientKeys {
    public static final String CLIENT_RACK_CONFIG = "client.rack",
        DEFAULT_API_TIMEOUT_MS_CONFIG = "default.api.timeout.ms", GROUP_ID_CONFIG = "group.id",
        GROUP_INSTANCE_ID_CONFIG = "group.instance.id", HEARTBEAT_INTERVAL_MS_CONFIG = "heartbeat.interval.ms",
        MAX_POLL_INTERVAL_MS_CONFIG = "max.poll.interval.ms",
        METADATA_RECOVERY_REBOOTSTRAP_TRIGGER_MS_CONFIG = "metadata.recovery.rebootstrap.trigger.ms",
        METADATA_RECOVERY_STRATEGY_CONFIG = "metadata.recovery.strategy", METRICS_CONTEXT_PREFIX = "metrics.context.",
        REBALANCE_TIMEOUT_MS_CONFIG = "rebalance.timeout.ms", RETRIES_CONFIG = "retries",
        SECURITY_PROTOCOL_CONFIG = "security.protocol", SESSION_TIMEOUT_MS_CONFIG = "session.timeout.ms";

    private CommonClientConfigs() {}
}
