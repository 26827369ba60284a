package org.apache.kafka.clients.admin;

public class CreateTopicsOptions extends AbstractOptions<CreateTopicsOptions> {}
