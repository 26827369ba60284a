// Two members in threads of their own, each stopped with wakeup(), and the second by a shutdown hook.
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.*;

public class Rebalancing extends Checks {
    static class Member extends Thread implements ConsumerRebalanceListener {
        final KafkaConsumer<String, String> consumer;
        final BlockingQueue<String> events = new LinkedBlockingQueue<>();

        Member(String name) {
            super(name);
            Map<String, Object> config =
                config("group.id", "rebalancing", "client.id", name, "heartbeat.interval.ms", 100,
                "partition.assignment.strategy", RoundRobinAssignor.class.getName(), "auto.offset.reset", "earliest");
            consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
            setDaemon(true);
        }
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) { events.add("revoked " + partitions); }
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            events.add("assigned " + partitions + ", paused " + consumer.paused());
            consumer.pause(partitions);
        }
        public void run() {
            try (consumer) {
                consumer.subscribe(List.of("rebalancing"), this);
                while (true) consumer.poll(Duration.ofMillis(Long.MAX_VALUE));
            } catch (WakeupException e) {
                events.add("woken");
            }
        }
        void show(int count) {
            try {
                for (int i = 0; i < count; i++) print(getName() + " " + events.take());
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    public static void main(String[] args) throws Exception {
        try (Admin admin = Admin.create(config());
            var producer = new KafkaProducer<>(config(), new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("rebalancing", 3, (short) 1))).all().get();
            producer.send(new ProducerRecord<>("rebalancing", "v"));
        }
        Member first = new Member("a"), second = new Member("b");
        first.start();
        first.show(1);
        second.start();
        first.show(2);
        second.show(1);
        first.consumer.wakeup();
        first.show(2);
        second.show(2);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> { second.consumer.wakeup(); second.show(2); }));
    }
}
