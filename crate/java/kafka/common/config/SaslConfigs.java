package org.apache.kafka.common.config;

public class SaslConfigs {
    public static final String SASL_MECHANISM = "sasl.mechanism", SASL_JAAS_CONFIG = "sasl.jaas.config",
        SASL_CLIENT_CALLBACK_HANDLER_CLASS = "sasl.client.callback.handler.class",
        SASL_KERBEROS_SERVICE_NAME = "sasl.kerberos.service.name",
        SASL_LOGIN_CALLBACK_HANDLER_CLASS = "sasl.login.callback.handler.class",
        SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL = "sasl.oauthbearer.token.endpoint.url";
}
