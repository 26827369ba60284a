import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Stops polling after its first records, and exits once it has left the group. Arguments: bootstrap, topic, group. */
public class SlowMember {
    public static void main(String[] args) throws Exception {
        Map<String, Object> config = Map.of(
            "bootstrap.servers", args[0], "group.id", args[2], "auto.offset.reset", "earliest", "max.poll.interval.ms", 2000);
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
             var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", args[0]))) {
            consumer.subscribe(List.of(args[1]));
            while (consumer.poll(Duration.ofSeconds(1)).isEmpty()) continue;
            while (!admin.describeConsumerGroups(List.of(args[2])).all().get().get(args[2]).members().isEmpty()) Thread.sleep(200);
        }
    }
}
