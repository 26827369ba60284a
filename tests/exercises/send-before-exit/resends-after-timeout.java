// The first send is still in progress, and idempotence does not cover a second call.
// Problem: order-1 is in the topic more than once
// Faults: slow
for (String order : orders) {
    var record = new ProducerRecord<String, String>("orders", order);
    try {
        try {
            producer.send(record).get(10, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            producer.send(record).get();
        }
    } catch (ExecutionException e) {
        reportFailure(order);
    }
}
