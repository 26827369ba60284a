// Its own method hides the supplied one.
// Problem: order-\d was never billed
// Faults: none
void handle(ConsumerRecord<String, String> record) {
    System.out.println(record.value());
}

while (running) {
    consumer.poll(Duration.ofSeconds(1)).forEach(this::handle);
    consumer.commitSync();
}
