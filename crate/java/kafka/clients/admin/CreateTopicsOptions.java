package org.apache.kafka.clients.admin;

public class CreateTopicsOptions extends AbstractOptions<CreateTopicsOptions> {
    private boolean validateOnly;
    public CreateTopicsOptions validateOnly(boolean value) { validateOnly = value; return this; }
    public boolean shouldValidateOnly() { return validateOnly; }
    public CreateTopicsOptions retryOnQuotaViolation(boolean value) {
        return only(true, value, "retryOnQuotaViolation");
    }
    public boolean shouldRetryOnQuotaViolation() { return true; }
}
