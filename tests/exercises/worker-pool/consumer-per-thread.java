// Two threads, each with its own consumer and one partition.
// Passes.
for (int i = 0; i < 2; i++) {
    new Thread(() -> {
        try (var c = new KafkaConsumer<String, String>(props)) {
            c.subscribe(List.of("orders"));
            while (running) {
                for (var r : c.poll(Duration.ofMillis(200))) handle(r);
                try { c.commitSync(); } catch (CommitFailedException | RebalanceInProgressException e) { }
            }
        }
    }).start();
}
