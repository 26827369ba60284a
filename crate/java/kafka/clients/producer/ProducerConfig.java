// The producer's config keys.
package org.apache.kafka.clients.producer;

import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.ConfigDef;

public class ProducerConfig extends steplog.ClientKeys {
    public static final String ACKS_CONFIG = "acks", BATCH_SIZE_CONFIG = "batch.size",
        BUFFER_MEMORY_CONFIG = "buffer.memory", COMPRESSION_GZIP_LEVEL_CONFIG = "compression.gzip.level",
        COMPRESSION_LZ4_LEVEL_CONFIG = "compression.lz4.level", COMPRESSION_TYPE_CONFIG = "compression.type",
        COMPRESSION_ZSTD_LEVEL_CONFIG = "compression.zstd.level", DELIVERY_TIMEOUT_MS_CONFIG = "delivery.timeout.ms",
        ENABLE_IDEMPOTENCE_CONFIG = "enable.idempotence", INTERCEPTOR_CLASSES_CONFIG = "interceptor.classes",
        KEY_SERIALIZER_CLASS_CONFIG = "key.serializer", LINGER_MS_CONFIG = "linger.ms",
        MAX_BLOCK_MS_CONFIG = "max.block.ms",
        MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION = "max.in.flight.requests.per.connection",
        MAX_REQUEST_SIZE_CONFIG = "max.request.size", METADATA_MAX_IDLE_CONFIG = "metadata.max.idle.ms",
        PARTITIONER_ADAPTIVE_PARTITIONING_ENABLE_CONFIG = "partitioner.adaptive.partitioning.enable",
        PARTITIONER_ADPATIVE_PARTITIONING_ENABLE_CONFIG = "partitioner.adaptive.partitioning.enable",
        PARTITIONER_AVAILABILITY_TIMEOUT_MS_CONFIG = "partitioner.availability.timeout.ms",
        PARTITIONER_CLASS_CONFIG = "partitioner.class", PARTITIONER_IGNORE_KEYS_CONFIG = "partitioner.ignore.keys",
        RETRIES_CONFIG = CommonClientConfigs.RETRIES_CONFIG, SECURITY_PROVIDERS_CONFIG = "security.providers",
        TRANSACTIONAL_ID_CONFIG = "transactional.id", TRANSACTION_TIMEOUT_CONFIG = "transaction.timeout.ms",
        TRANSACTION_TWO_PHASE_COMMIT_ENABLE_CONFIG = "transaction.two.phase.commit.enable",
        VALUE_SERIALIZER_CLASS_CONFIG = "value.serializer";

    private ProducerConfig() {}
    public static ConfigDef configDef() { return new ConfigDef("producer"); }
}
