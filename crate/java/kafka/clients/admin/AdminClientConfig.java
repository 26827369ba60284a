// The admin client's config keys.
package org.apache.kafka.clients.admin;

import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.ConfigDef;

public class AdminClientConfig extends steplog.ClientKeys {
    public static final String BOOTSTRAP_CONTROLLERS_CONFIG = "bootstrap.controllers",
        DEFAULT_API_TIMEOUT_MS_CONFIG = CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG,
        METADATA_RECOVERY_REBOOTSTRAP_TRIGGER_MS_CONFIG =
            CommonClientConfigs.METADATA_RECOVERY_REBOOTSTRAP_TRIGGER_MS_CONFIG,
        METADATA_RECOVERY_STRATEGY_CONFIG = CommonClientConfigs.METADATA_RECOVERY_STRATEGY_CONFIG,
        RETRIES_CONFIG = CommonClientConfigs.RETRIES_CONFIG,
        SECURITY_PROTOCOL_CONFIG = CommonClientConfigs.SECURITY_PROTOCOL_CONFIG,
        SECURITY_PROVIDERS_CONFIG = "security.providers";

    private AdminClientConfig() {}
    public static ConfigDef configDef() { return new ConfigDef("admin"); }
}
