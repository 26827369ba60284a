// Config resources, definitions and the keys of topics and of security.
package org.apache.kafka.common.config;

import java.util.*;
import org.apache.kafka.common.KafkaException;
import steplog.ClientConfig;

public class ConfigException extends KafkaException {
    public ConfigException(String message) { super(message); }
    public ConfigException(String name, Object value) { this(name, value, null); }
    public ConfigException(String name, Object value, String message) {
        super("Invalid value " + value + " for configuration " + name + (message == null ? "" : ": " + message));
    }
}

public class ConfigDef {
    private final String kind;

    ConfigDef(String kind) { this.kind = kind; }
    public Map<String, Object> defaultValues() { return ClientConfig.defaults(kind); }
}

public final class ConfigResource {
    public enum Type { GROUP, CLIENT_METRICS, BROKER_LOGGER, BROKER, TOPIC, UNKNOWN }

    private final Type type;
    private final String name;

    public ConfigResource(Type type, String name) {
        this.type = Objects.requireNonNull(type, "type should not be null");
        this.name = Objects.requireNonNull(name, "name should not be null");
    }
    public Type type() { return type; }
    public String name() { return name; }
    public boolean isDefault() { return name.isEmpty(); }
    public int hashCode() { return 31 * type.hashCode() + name.hashCode(); }
    public boolean equals(Object other) {
        return other instanceof ConfigResource it && type == it.type && name.equals(it.name);
    }
    public String toString() { return "ConfigResource(type=" + type + ", name='" + name + "')"; }
}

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

public class SaslConfigs {
    public static final String SASL_MECHANISM = "sasl.mechanism", SASL_JAAS_CONFIG = "sasl.jaas.config",
        SASL_CLIENT_CALLBACK_HANDLER_CLASS = "sasl.client.callback.handler.class",
        SASL_KERBEROS_SERVICE_NAME = "sasl.kerberos.service.name",
        SASL_LOGIN_CALLBACK_HANDLER_CLASS = "sasl.login.callback.handler.class",
        SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL = "sasl.oauthbearer.token.endpoint.url";
}

public class SslConfigs {
    public static final String SSL_CIPHER_SUITES_CONFIG = "ssl.cipher.suites",
        SSL_ENABLED_PROTOCOLS_CONFIG = "ssl.enabled.protocols",
        SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG = "ssl.endpoint.identification.algorithm",
        SSL_KEY_PASSWORD_CONFIG = "ssl.key.password",
        SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG = "ssl.keystore.certificate.chain",
        SSL_KEYSTORE_KEY_CONFIG = "ssl.keystore.key", SSL_KEYSTORE_LOCATION_CONFIG = "ssl.keystore.location",
        SSL_KEYSTORE_PASSWORD_CONFIG = "ssl.keystore.password", SSL_KEYSTORE_TYPE_CONFIG = "ssl.keystore.type",
        SSL_PROTOCOL_CONFIG = "ssl.protocol", SSL_TRUSTSTORE_CERTIFICATES_CONFIG = "ssl.truststore.certificates",
        SSL_TRUSTSTORE_LOCATION_CONFIG = "ssl.truststore.location",
        SSL_TRUSTSTORE_PASSWORD_CONFIG = "ssl.truststore.password", SSL_TRUSTSTORE_TYPE_CONFIG = "ssl.truststore.type";
}
