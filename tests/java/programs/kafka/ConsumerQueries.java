// Lag, offsets without a timeout, an enforced rebalance, and the checks of ids and lists.
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.*;

public class ConsumerQueries extends Checks {
    public static void main(String[] args) throws Exception {
        produce("queries", 3);
        TopicPartition partition = new TopicPartition("queries", 0);
        for (String protocol : List.of("classic", "consumer")) {
            try (var consumer =
                textConsumer("group.id", "queries-" + protocol, "group.protocol", protocol, "max.poll.records", 1)) {
                show(() -> consumer.currentLag(partition), () -> consumer.endOffsets(Set.of(partition), Duration.ZERO),
                    () -> consumer.beginningOffsets(Set.of(partition), Duration.ZERO),
                    () -> consumer.offsetsForTimes(Map.of(partition, 0L), Duration.ZERO));
                consumer.subscribe(List.of("queries"));
                for (int i = 0; i < 3; i++) row(read(consumer, 1).size(), consumer.currentLag(partition));
                consumer.enforceRebalance();
                while (protocol.equals("classic") && consumer.groupMetadata().generationId() < 2) {
                    consumer.poll(Duration.ofMillis(20));
                }
            }
        }
        try (var consumer = textConsumer()) {
            fails(() -> consumer.enforceRebalance("no group"));
            consumer.assign(Set.of(partition));
            consumer.seek(partition, 1);
            show(() -> consumer.currentLag(partition), () -> consumer.endOffsets(Set.of(partition)),
                () -> consumer.currentLag(partition));
        }
        fails(() -> textConsumer("group.id", "g", "group.instance.id", "host:80"));
        fails(() -> textConsumer("group.id", "g", "group.instance.id", "..", "client.id", "c"));
        fails(() -> textConsumer("bootstrap.servers", "localhost:9092,"));
        fails(() -> textProducer("bootstrap.servers", List.of("", "localhost:9092")));
        fails(() -> textProducer("interceptor.classes", ","));
    }
}
