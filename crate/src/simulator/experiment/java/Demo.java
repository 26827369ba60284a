Properties senderSettings = customaryProperties(), readerSettings = customaryProperties();
// PLUGIN
senderSettings.put("max.block.ms", "3000");
try (Admin demoAdmin = Admin.create(customaryProperties())) {
    if (!demoAdmin.listTopics().names().get().contains("plugin-demo"))
        demoAdmin.createTopics(List.of(new NewTopic("plugin-demo", 3, (short) 1))).all().get();
}
Map<TopicPartition, Long> demoStarts;
try (var demoReader = new KafkaConsumer<String, String>(customaryProperties())) {
    demoStarts = demoReader.endOffsets(IntStream.range(0, 3).mapToObj(it -> new TopicPartition("plugin-demo", it)).toList());
}
try (var demoSender = new KafkaProducer<String, String>(senderSettings)) {
    int demoCount = 0;
    for (String demoKey : new String[] {"1", "2", "3", "1", null}) {
        var demoRecord = new ProducerRecord<>("plugin-demo", demoKey, "order-" + ++demoCount);
        String demoResult;
        try {
            demoResult = "partition " + demoSender.send(demoRecord).get().partition();
        } catch (Exception thrown) {
            demoResult = thrown.toString();
        }
        System.out.println("send(key=" + demoKey + ", value=" + demoRecord.value() + ") -> " + demoResult);
    }
}
try (var demoReader = new KafkaConsumer<String, String>(readerSettings)) {
    demoReader.assign(demoStarts.keySet());
    demoStarts.forEach((at, start) -> demoReader.seek(at, start));
    for (int demoPolls = 0; demoPolls < 4; demoPolls++)
        for (var it : demoReader.poll(Duration.ofMillis(200)))
            System.out.println("poll() -> key=" + it.key() + ", value=" + it.value() + ", partition " + it.partition()
                + (it.headers().toArray().length > 0 ? ", " + Arrays.toString(it.headers().toArray()) : ""));
}
