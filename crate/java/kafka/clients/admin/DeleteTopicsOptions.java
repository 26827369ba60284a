package org.apache.kafka.clients.admin;

public class DeleteTopicsOptions extends AbstractOptions<DeleteTopicsOptions> {}
