// pause() does not keep the membership. Only poll() does.
// Problem: did not poll for 3\d\d\d ms
// Faults: none
while (running) {
    var records = consumer.poll(Duration.ofMillis(200));
    consumer.pause(consumer.assignment());
    for (var record : records) {
        handle(record);
    }
    consumer.commitSync();
    consumer.resume(consumer.paused());
}
