import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;

/** The settings that the book recommends, applied to clients that otherwise have the defaults. */
class SettingRecipes extends Recipes {
    static void register() {
        CHECKS.put("join_cooperative", name -> join(name, "partition.assignment.strategy", List.of(CooperativeStickyAssignor.class)));
        CHECKS.put("join_sticky", name -> join(name, "partition.assignment.strategy", List.of(StickyAssignor.class)));
        CHECKS.put("join_sticky_and_range",
            name -> join(name, "partition.assignment.strategy", List.of(StickyAssignor.class, RangeAssignor.class)));
        CHECKS.put("join_consumer_protocol", name -> join(name, "group.protocol", "consumer"));
        Map.of("session.timeout.ms", 30_000, "heartbeat.interval.ms", 1000, "partition.assignment.strategy", List.of(RangeAssignor.class))
            .forEach((key, value) -> CHECKS.put("consumer_protocol_with_" + key.split("\\.")[0],
                name -> thrown(() -> subscriber(name, "group.protocol", "consumer", key, value))));
        CHECKS.put("short_delivery_timeout", name -> thrown(() -> producer("delivery.timeout.ms", 5000)));
        CHECKS.put("large_2_mib", name -> large(name, 2 << 20));
        CHECKS.put("large_33_mib", name -> large(name, 33 << 20));
        CHECKS.put("misspelled_topic", SettingRecipes::misspelledTopic);
        CHECKS.put("round_robin", SettingRecipes::roundRobin);
        CHECKS.put("compaction_segment_ms", name -> idleCompaction(name, "segment.ms"));
        CHECKS.put("compaction_max_lag", name -> idleCompaction(name, "max.compaction.lag.ms"));
    }

    /** The first step of a rolling change: a member with the new setting joins one that has the defaults. */
    static Object join(String name, Object... pairs) throws Exception {
        topic(name, 2, Map.of());
        try (var old = subscriber(name); var changed = subscriber(name, pairs)) {
            catchUp(old, 2);
            return thrown(() -> {
                while (changed.assignment().isEmpty()) List.of(old, changed).forEach(member -> member.poll(POLL));
                return null;
            });
        }
    }

    static Object large(String name, int bytes) throws Exception {
        topic(name, 1, Map.of("max.message.bytes", String.valueOf(2 * bytes)));
        try (var producer = producer("max.request.size", 2 * bytes)) {
            producer.send(new ProducerRecord<>(name, "x".repeat(bytes))).get();
            return read(name).get(0).length();
        } catch (ExecutionException e) {
            return e.getCause().getMessage();
        }
    }

    static Object misspelledTopic(String name) {
        try (var producer = producer(); var consumer = subscriber(name)) {
            var result = producer.send(new ProducerRecord<>(name, "v"));
            return fields("send", thrown(result::get), "poll", thrown(() -> consumer.poll(POLL.multipliedBy(600))));
        }
    }

    static Object roundRobin(String name) throws Exception {
        topic(name, 2, Map.of());
        int[] counts = new int[2];
        try (var producer = producer("partitioner.class", RoundRobinPartitioner.class)) {
            for (int i = 0; i < 6; i++) counts[producer.send(new ProducerRecord<>(name, "k", "v")).get().partition()]++;
        }
        return counts;
    }

    /** How many of a key's two records remain after eight rounds of the cleaner, without another write. */
    static Object idleCompaction(String name, String limit) throws Exception {
        topic(name, 1, Map.of("cleanup.policy", "compact", limit, "30000"));
        try (var producer = producer()) {
            for (String value : List.of("old", "new")) producer.send(new ProducerRecord<>(name, "k", value));
        }
        Thread.sleep(120_000);
        return read(name).size();
    }
}
