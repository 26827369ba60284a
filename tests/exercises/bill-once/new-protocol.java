// The supplied consumer, with the group protocol that has no session timeout of its own.
// Passes.
props.put("group.protocol", "consumer");
props.remove("session.timeout.ms");
props.remove("heartbeat.interval.ms");
consumer.subscribe(List.of("orders"));
while (running) {
    var records = consumer.poll(Duration.ofSeconds(1));
    for (var record : records) db.insertIfAbsent("bills", record.value(), "billed");
    if (!records.isEmpty()) consumer.commitSync();
}
