package org.apache.kafka.common.security.auth;

public enum SecurityProtocol {
    PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL;
    public final String name = name();
}
