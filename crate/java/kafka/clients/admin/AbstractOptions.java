package org.apache.kafka.clients.admin;

public abstract class AbstractOptions<T extends AbstractOptions> {
    private Integer timeoutMs;
    public T timeoutMs(Integer timeoutMs) { this.timeoutMs = timeoutMs; return (T) this; }
    public Integer timeoutMs() { return timeoutMs; }
}
