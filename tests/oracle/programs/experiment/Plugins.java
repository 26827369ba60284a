import com.fasterxml.jackson.databind.JsonNode;
import java.util.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.utils.Utils;

/** A program's partitioner and interceptors. Kafka instantiates them by class name. */
public final class Plugins {
    /** A program's partitioner. The first matching rule applies. */
    public static final class Rules implements Partitioner {
        static final String SETTING = "experiment.partitioner";
        JsonNode rules;

        @Override
        public void configure(Map<String, ?> settings) {
            rules = (JsonNode) settings.get(SETTING);
        }

        @Override
        public int partition(String topic, Object key, byte[] keyBytes, Object value, byte[] valueBytes, Cluster cluster) {
            for (JsonNode rule : rules) {
                JsonNode of = rule.get(0), to = rule.get(1);
                boolean fits = of.isTextual() ? of.asText().equals(key == null ? "Null" : "Any") || of.asText().equals("Any")
                    : key != null && (of.has("Is") ? of.get("Is").asText().equals(key) : ((String) key).startsWith(of.get("BeginsWith").asText()));
                if (!fits) continue;
                if (to.has("Partition")) return to.get("Partition").asInt();
                JsonNode over = to.get("Hash");
                return over.get(Utils.toPositive(Utils.murmur2(keyBytes == null ? new byte[0] : keyBytes)) % over.size()).asInt();
            }
            return 0;
        }

        @Override
        public void close() {}
    }

    /** One of a program's interceptors. Kafka instantiates it by class name, so each needs its own class. */
    public abstract static class Hooks implements ProducerInterceptor<String, String> {
        static final String SETTING = "experiment.interceptors";
        final int index;
        JsonNode hooks;
        int sends, acks, errors;

        Hooks(int index) {
            this.index = index;
        }

        /** Runs the hooks for `when`, until one throws. */
        void run(String when, Map<String, String> words) {
            for (JsonNode hook : hooks) {
                if (!hook.get("when").asText().equals(when)) continue;
                JsonNode does = hook.get("does");
                if (does.has("Print")) Measured.print(Program.fill(does.get("Print").asText(), 0, words));
                if (does.has("Throw")) throw new RuntimeException(does.get("Throw").asText());
            }
        }

        Map<String, String> calls() {
            return Map.of("sends", "" + sends, "acks", "" + acks, "errors", "" + errors);
        }

        @Override
        public void configure(Map<String, ?> settings) {
            hooks = ((JsonNode) settings.get(SETTING)).get(index).get("hooks");
            run("Configure", calls());
        }

        @Override
        public ProducerRecord<String, String> onSend(ProducerRecord<String, String> record) {
            sends++;
            for (JsonNode hook : hooks) {
                if (!hook.get("when").asText().equals("Send")) continue;
                JsonNode does = hook.get("does");
                var words = Map.of("key", "" + record.key(), "value", "" + record.value(), "topic", record.topic());
                if (does.has("Print")) Measured.print(Program.fill(does.get("Print").asText(), 0, words));
                if (does.has("Throw")) throw new RuntimeException(does.get("Throw").asText());
                if (does.has("Header")) record.headers().add(does.get("Header").get(0).asText(), does.get("Header").get(1).asText().getBytes());
                if (does.has("Prefix")) record = new ProducerRecord<>(
                    record.topic(), record.partition(), record.timestamp(), record.key(),
                    does.get("Prefix").asText() + record.value(), record.headers());
            }
            return record;
        }

        @Override
        public void onAcknowledgement(RecordMetadata metadata, Exception error) {
            Map<String, String> words = new HashMap<>(error == null ? Map.of() : Program.words(error));
            words.putAll(Map.of("metadata", "" + metadata, "topic", metadata.topic(),
                "partition", "" + metadata.partition(), "offset", "" + metadata.offset()));
            if (error == null) acks++;
            else errors++;
            run(error == null ? "Ack" : "Error", words);
        }

        @Override
        public void close() {
            run("Close", calls());
        }
    }

    public static final class First extends Hooks {
        public First() {
            super(0);
        }
    }

    public static final class Second extends Hooks {
        public Second() {
            super(1);
        }
    }

    public static final class Third extends Hooks {
        public Third() {
            super(2);
        }
    }
}
