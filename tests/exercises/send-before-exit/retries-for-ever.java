// A rejected record is rejected each time.
// Problem: has sent order-1 more than 120 times
// Faults: reject
for (int i = 0; i < orders.size(); ) {
    try {
        producer.send(new ProducerRecord<>("orders", orders.get(i))).get();
        i++;
    } catch (ExecutionException e) {
        Thread.sleep(100);
    }
}
