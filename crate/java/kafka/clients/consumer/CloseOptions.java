package org.apache.kafka.clients.consumer;

import java.time.Duration;
import java.util.*;

public class CloseOptions {
    private Duration timeout;

    private CloseOptions() {}
    public static CloseOptions timeout(Duration timeout) { return new CloseOptions().withTimeout(timeout); }
    public CloseOptions withTimeout(Duration timeout) { this.timeout = timeout; return this; }
    public Optional<Duration> timeout() { return Optional.ofNullable(timeout); }
}
