// No flush and no close. If the broker is away for 40 s, nothing is sent or reported.
// Problem: its failure was not reported
// Faults: outage
var producer = new KafkaProducer<String, String>(props);
for (String order : orders)
    producer.send(new ProducerRecord<>("orders", order), (m, e) -> { if (e != null) reportFailure(order); });
Thread.sleep(30000);
