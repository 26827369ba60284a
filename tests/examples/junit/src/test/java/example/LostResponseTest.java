package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

class LostResponseTest {
    @RegisterExtension
    final SteplogCluster kafka = new SteplogCluster(1, "--topic=orders:1");

    @Test
    @Timeout(60)
    void aLostResponseDoesNotDuplicateAnOrder() throws Exception {
        kafka.command("inject cut-after api=Produce topic=orders");
        Map<String, Object> config = Map.of("bootstrap.servers", kafka.bootstrapServers());
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            assertEquals(0, producer.send(new ProducerRecord<>("orders", "first")).get().offset());
            assertEquals(1, producer.send(new ProducerRecord<>("orders", "second")).get().offset());
        }
        assertTrue(kafka.command("faults").contains("\"hits\":1"));
    }
}
