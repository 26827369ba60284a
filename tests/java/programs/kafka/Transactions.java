// Commit, abort, offsets in a transaction, and fencing.
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.errors.ProducerFencedException;

public class Transactions extends Checks {
    static Producer<String, String> producer() {
        return new KafkaProducer<>(config("transactional.id", "transactions"), new StringSerializer(),
            new StringSerializer());
    }
    static void interrupt(Action call) throws Exception {
        Thread.currentThread().interrupt();
        fails(call);
        Thread.interrupted();
        call.run();
    }

    public static void main(String[] args) throws Exception {
        TopicPartition partition = new TopicPartition("transactions", 0);
        Map<String, Object> config = config("group.id", "transactions", "isolation.level", "read_committed",
            "auto.offset.reset", "earliest", "enable.auto.commit", false);
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
            var old = producer(); var current = producer()) {
            fails(old::beginTransaction);
            old.initTransactions();
            old.beginTransaction();
            old.send(new ProducerRecord<>("transactions", "aborted")).get();
            old.abortTransaction();
            old.beginTransaction();
            old.send(new ProducerRecord<>("transactions", "committed"), (metadata, e) ->
                print(Thread.currentThread().getName() + " " + metadata));
            old.commitTransaction();
            print("committed");
            consumer.subscribe(List.of("transactions"));
            read(consumer, 1).forEach(record -> print(record.offset() + " " + record.value()));

            old.beginTransaction();
            fails(() -> old.sendOffsetsToTransaction(Map.of(), (ConsumerGroupMetadata) null));
            old.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(3, Optional.of(0), "note")),
                consumer.groupMetadata());
            old.commitTransaction();
            print(consumer.committed(Set.of(partition)));

            // After an interrupt, the same call resumes the wait.
            Map<TopicPartition, OffsetAndMetadata> offsets = Map.of(partition, new OffsetAndMetadata(4));
            for (Action end : List.<Action>of(old::commitTransaction, old::abortTransaction)) {
                old.beginTransaction();
                old.send(new ProducerRecord<>("transactions", "interrupted"));
                interrupt(() -> old.sendOffsetsToTransaction(offsets, consumer.groupMetadata()));
                interrupt(end);
            }

            old.beginTransaction();
            old.send(new ProducerRecord<>("transactions", "fenced")).get();
            interrupt(current::initTransactions);
            try { old.commitTransaction(); } catch (ProducerFencedException e) { print(e); }
        }
    }
}
