package org.apache.kafka.common.config;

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
