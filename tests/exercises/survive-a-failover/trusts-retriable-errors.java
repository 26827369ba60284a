// A callback gets a retriable error only after the producer has given up.
// Problem: order-1 was confirmed
// Faults: expiry
for (String order : orders) {
    producer.send(new ProducerRecord<>("orders", order), (metadata, error) -> {
        if (error == null || error instanceof RetriableException) confirm(order);
    });
}
