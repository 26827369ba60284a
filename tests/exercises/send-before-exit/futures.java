// Flushes, and then reads the result of each future.
// Passes.
var producer = new KafkaProducer<String, String>(props);
Map<String, Future<RecordMetadata>> results = new LinkedHashMap<>();
for (String order : orders) {
    results.put(order, producer.send(new ProducerRecord<>("orders", order)));
}
producer.flush();
for (var result : results.entrySet()) {
    try {
        result.getValue().get();
    } catch (ExecutionException e) {
        reportFailure(result.getKey());
    }
}
producer.close();
