package org.apache.kafka.clients.admin;

public class AlterConfigsOptions extends AbstractOptions<AlterConfigsOptions> {
    private boolean validateOnly;
    public AlterConfigsOptions validateOnly(boolean value) { validateOnly = value; return this; }
    public boolean shouldValidateOnly() { return validateOnly; }
}
