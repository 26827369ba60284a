package org.apache.kafka.clients.admin;

import steplog.Vm;

public abstract class AbstractOptions<T extends AbstractOptions> {
    private Integer timeoutMs;
    public T timeoutMs(Integer timeoutMs) { this.timeoutMs = timeoutMs; return (T) this; }
    public Integer timeoutMs() { return timeoutMs; }
    /** For an option of which only the default is implemented. */
    T only(Object supported, Object value, String option) {
        if (!value.equals(supported)) Vm.unsupported(getClass().getSimpleName() + "." + option + "(" + value + ")");
        return (T) this;
    }
}
