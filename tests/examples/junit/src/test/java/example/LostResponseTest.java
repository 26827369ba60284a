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
import steplog.SteplogCluster;

class LostResponseTest {
    @RegisterExtension
    final SteplogCluster kafka = new SteplogCluster(1, "--topic=payments:1");

    @Test
    @Timeout(60)
    void aLostResponseDoesNotDuplicateAPayment() throws Exception {
        kafka.command("inject cut-after api=Produce topic=payments");
        Map<String, Object> config = Map.of("bootstrap.servers", kafka.bootstrapServers());
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            assertEquals(0, producer.send(new ProducerRecord<>("payments", "first")).get().offset());
            assertEquals(1, producer.send(new ProducerRecord<>("payments", "second")).get().offset());
        }
        assertTrue(kafka.command("faults").contains("\"hits\":1"));
    }
}
