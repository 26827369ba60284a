package org.apache.kafka.clients.admin;

public class DeleteRecordsOptions extends AbstractOptions<DeleteRecordsOptions> {}
