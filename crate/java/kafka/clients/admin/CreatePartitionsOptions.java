package org.apache.kafka.clients.admin;

public class CreatePartitionsOptions extends AbstractOptions<CreatePartitionsOptions> {
    private boolean validateOnly;
    public CreatePartitionsOptions validateOnly(boolean value) { validateOnly = value; return this; }
    public boolean validateOnly() { return validateOnly; }
    public CreatePartitionsOptions retryOnQuotaViolation(boolean value) {
        return only(true, value, "retryOnQuotaViolation");
    }
    public boolean shouldRetryOnQuotaViolation() { return true; }
}
