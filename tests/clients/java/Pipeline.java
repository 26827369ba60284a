import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

/** A transactional pipeline (see README.md). Arguments: bootstrap, input, output, group, transactional id, protocol. */
public class Pipeline {
    public static void main(String[] args) throws Exception {
        var consumerConfig = new HashMap<String, Object>(Map.of("bootstrap.servers", args[0], "group.id", args[3],
            "auto.offset.reset", "earliest", "enable.auto.commit", false, "isolation.level", "read_committed", "max.poll.records", 1));
        if (args[5].equals("consumer")) consumerConfig.put("group.protocol", "consumer");
        Map<String, Object> producerConfig = Map.of("bootstrap.servers", args[0], "transactional.id", args[4]);
        try (var consumer = new KafkaConsumer<>(consumerConfig, new StringDeserializer(), new StringDeserializer());
             var producer = new KafkaProducer<>(producerConfig, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            consumer.subscribe(List.of(args[1]));
            for (var commands = new Scanner(System.in); commands.hasNextLine(); System.out.println("ok")) {
                switch (commands.nextLine()) {
                    case "copy" -> copy(consumer, producer, args[2]);
                    case "commit" -> producer.commitTransaction();
                    case "abort" -> producer.abortTransaction();
                }
            }
        }
    }

    static void copy(Consumer<String, String> consumer, Producer<String, String> producer, String output) throws Exception {
        ConsumerRecords<String, String> records;
        do records = consumer.poll(Duration.ofSeconds(1));
        while (records.isEmpty());
        var record = records.iterator().next();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(output, record.value())).get();
        var partition = new TopicPartition(record.topic(), record.partition());
        producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(record.offset() + 1)), consumer.groupMetadata());
    }
}
