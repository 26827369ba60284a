package org.apache.kafka.clients.admin;

public class DeleteTopicsOptions extends AbstractOptions<DeleteTopicsOptions> {
    public DeleteTopicsOptions retryOnQuotaViolation(boolean value) {
        return only(true, value, "retryOnQuotaViolation");
    }
    public boolean shouldRetryOnQuotaViolation() { return true; }
}
