// Loses nothing, but every restart bills all orders again.
// Problem: is not past order-\d
// Faults: none
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        handle(record);
    }
}
