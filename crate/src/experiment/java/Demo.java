Properties senderSettings = customaryProperties(), readerSettings = customaryProperties();
// PLUGIN
senderSettings.put("max.block.ms", "3000");
try (Admin demoAdmin = Admin.create(customaryProperties())) {
    if (!demoAdmin.listTopics().names().get().contains("plugin-demo"))
        demoAdmin.createTopics(List.of(new NewTopic("plugin-demo", 3, (short) 1))).all().get();
}
try (var demoSender = new KafkaProducer<String, String>(senderSettings);
     var demoReader = new KafkaConsumer<String, String>(readerSettings)) {
    demoReader.assign(demoSender.partitionsFor("plugin-demo").stream().map(it -> new TopicPartition(it.topic(), it.partition())).toList());
    demoReader.endOffsets(demoReader.assignment()).forEach((at, end) -> demoReader.seek(at, end));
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
    for (int demoPolls = 0; demoPolls < 4; demoPolls++)
        for (var it : demoReader.poll(Duration.ofMillis(200)))
            System.out.println("poll() -> key=" + it.key() + ", value=" + it.value() + ", partition " + it.partition()
                + (it.headers().toArray().length > 0 ? ", " + Arrays.toString(it.headers().toArray()) : ""));
}
