// A record that the broker rejects is rejected each time. After three attempts the loop ends and the order is confirmed.
// Problem: order-1 was confirmed
// Faults: reject
props.put("acks", "all");
try (var producer = new KafkaProducer<String, String>(props)) {
    for (String order : orders) {
        for (int attempt = 0; attempt < 3; attempt++) {
            try { producer.send(new ProducerRecord<>("orders", order)).get(); break; }
            catch (ExecutionException e) { System.out.println("retry " + order); }
        }
        confirm(order);
    }
}
