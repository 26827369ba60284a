String prefix = "order ";

String label(String key) {
    return prefix + key;
}

props.put(ProducerConfig.ACKS_CONFIG, "1");
for (String key : List.of("a", "b")) {
    producer.send(new ProducerRecord<>("orders", key, label(key)), (metadata, error) -> log.info("sent {}", metadata));
}
