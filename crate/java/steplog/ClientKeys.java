// The constants that CommonClientConfigs and the config class of every client have.
package steplog;

public abstract class ClientKeys {
    public static final String BOOTSTRAP_SERVERS_CONFIG = "bootstrap.servers",
        CLIENT_DNS_LOOKUP_CONFIG = "client.dns.lookup", CLIENT_ID_CONFIG = "client.id",
        CONNECTIONS_MAX_IDLE_MS_CONFIG = "connections.max.idle.ms", ENABLE_METRICS_PUSH_CONFIG = "enable.metrics.push",
        METADATA_MAX_AGE_CONFIG = "metadata.max.age.ms", METRICS_NUM_SAMPLES_CONFIG = "metrics.num.samples",
        METRICS_RECORDING_LEVEL_CONFIG = "metrics.recording.level",
        METRICS_SAMPLE_WINDOW_MS_CONFIG = "metrics.sample.window.ms",
        METRIC_REPORTER_CLASSES_CONFIG = "metric.reporters", RECEIVE_BUFFER_CONFIG = "receive.buffer.bytes",
        RECONNECT_BACKOFF_MAX_MS_CONFIG = "reconnect.backoff.max.ms",
        RECONNECT_BACKOFF_MS_CONFIG = "reconnect.backoff.ms", REQUEST_TIMEOUT_MS_CONFIG = "request.timeout.ms",
        RETRY_BACKOFF_MAX_MS_CONFIG = "retry.backoff.max.ms", RETRY_BACKOFF_MS_CONFIG = "retry.backoff.ms",
        SEND_BUFFER_CONFIG = "send.buffer.bytes",
        SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG = "socket.connection.setup.timeout.max.ms",
        SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG = "socket.connection.setup.timeout.ms";
}
