// A client does network I/O only while it has a thread for that.
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;

public class NetworkThreads extends Checks {
    static Producer<String, String> producer;

    static Future<RecordMetadata> send(String topic) { return producer.send(new ProducerRecord<>(topic, "v")); }
    static void inCallback(Action action) throws Exception {
        producer.send(new ProducerRecord<>("io", "v"), (metadata, error) -> fails(action)).get();
    }

    public static void main(String[] args) throws Exception {
        produce("io", 1);
        produce("io-dead", 1);
        producer = textProducer("max.block.ms", 2000);
        // A slow machine can need several attempts.
        for (boolean isKnown = false; !isKnown; ) {
            try { isKnown = send("io").get().hasOffset(); } catch (ExecutionException e) {}
        }
        inCallback(() -> send("io-dead").get());
        inCallback(() -> send("io").get(200, TimeUnit.MILLISECONDS));
        inCallback(() -> send("io"));
        print(send("io").get());
        producer.close();

        try (Admin admin = Admin.create(config()); var named = textConsumer("group.id", "io-named");
            var matching = textConsumer("group.id", "io-matching")) {
            named.subscribe(List.of("io-never-polled"));
            print(matching.listTopics().containsKey("io"));
            matching.subscribe(Pattern.compile("io-late.*"));
            Thread.sleep(300);
            print(admin.listTopics().names().get().contains("io-never-polled"));
            produce("io-late", 1);
            row(matching.poll(Duration.ofSeconds(60)).count(), matching.subscription());
        }
    }
}
