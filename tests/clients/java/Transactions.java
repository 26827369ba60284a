import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A transactional producer. Arguments: bootstrap, topic, group. It prints "ok" after each command on stdin: "commit", "abort", or a
 * number, which begins a transaction with two records and that offset for the group.
 */
public class Transactions {
    @SuppressWarnings({"deprecation", "removal"}) // The group has no member whose metadata could be used.
    public static void main(String[] args) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", args[0], "transactional.id", "payments", "transaction.timeout.ms", 900_000);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            for (var commands = new Scanner(System.in); commands.hasNextLine(); System.out.println("ok")) {
                var command = commands.nextLine();
                switch (command) {
                    case "commit" -> producer.commitTransaction();
                    case "abort" -> producer.abortTransaction();
                    default -> {
                        producer.beginTransaction();
                        for (var value : List.of("a", "b")) producer.send(new ProducerRecord<>(args[1], value)).get();
                        var offsets = Map.of(new TopicPartition(args[1], 0), new OffsetAndMetadata(Long.parseLong(command)));
                        producer.sendOffsetsToTransaction(offsets, new ConsumerGroupMetadata(args[2]));
                    }
                }
            }
        }
    }
}
