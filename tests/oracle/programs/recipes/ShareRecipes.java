import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The advice on share groups. */
class ShareRecipes extends Recipes {
    static void register() {
        CHECKS.put("share_batch_of_900", name -> firstPoll(name, 900, 16_384));
        CHECKS.put("share_batch_of_3000", name -> firstPoll(name, 3000, 100_000));
        CHECKS.put("share_record_limit", name -> firstPoll(name, 900, 16_384, "share.acquire.mode", "record_limit", "max.poll.records", 1));
        CHECKS.put("share_renew_default", name -> renew(name));
        CHECKS.put("share_renew_explicit", name -> renew(name, "share.acknowledgement.mode", "explicit"));
        CHECKS.put("share_add_partition_default", ShareRecipes::newPartition);
        CHECKS.put("share_add_partition_earliest", name -> {
            configure(name, "share.auto.offset.reset", "earliest");
            return newPartition(name);
        });
        Map.of("share.record.lock.duration.ms", 60_000, "share.delivery.count.limit", 10, "share.partition.max.record.locks", 4000)
            .forEach((key, cap) -> CHECKS.put("share_cap_" + cap,
                name -> List.of(thrown(() -> configure(name, key, cap)), thrown(() -> configure(name, key, cap + 1)))));
    }

    static Object configure(String group, String key, Object value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value.toString()), AlterConfigOp.OpType.SET);
        return admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(change))).all().get();
    }

    static KafkaShareConsumer<String, String> worker(String name, Object... pairs) {
        var config = settings(pairs);
        config.put("group.id", name);
        var worker = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        worker.subscribe(List.of(name));
        return worker;
    }

    static ConsumerRecords<String, String> acquire(KafkaShareConsumer<String, String> worker) {
        var records = worker.poll(POLL);
        while (records.isEmpty()) records = worker.poll(POLL);
        return records;
    }

    /** The size of the first poll, if the log has one batch. */
    static Object firstPoll(String name, int records, int batchBytes, Object... pairs) throws Exception {
        configure(name, "share.auto.offset.reset", "earliest");
        topic(name, 1, Map.of());
        try (var producer = producer("linger.ms", 60_000, "batch.size", batchBytes)) {
            for (int i = 0; i < records; i++) producer.send(new ProducerRecord<>(name, "v"));
        }
        try (var worker = worker(name, pairs)) {
            return acquire(worker).count();
        }
    }

    /** The delivery counts of a record whose lock of 30 seconds is renewed for 40. */
    static Object renew(String name, Object... pairs) throws Exception {
        configure(name, "share.auto.offset.reset", "earliest");
        filled(name, 1);
        List<Short> counts = new ArrayList<>();
        try (var worker = worker(name, pairs)) {
            while (counts.size() < 5) {
                var record = acquire(worker).iterator().next();
                counts.add(record.deliveryCount().orElseThrow());
                Thread.sleep(10_000);
                worker.acknowledge(record, AcknowledgeType.RENEW);
            }
            return counts;
        } catch (IllegalStateException e) {
            return e.getClass().getSimpleName();
        }
    }

    /** How many of 20 records a group receives within a minute, after a partition is added. */
    static Object newPartition(String name) throws Exception {
        topic(name, 1, Map.of());
        try (var worker = worker(name); var producer = producer()) {
            do producer.send(new ProducerRecord<>(name, "probe")).get();
            while (worker.poll(POLL.multipliedBy(10)).isEmpty());
            addPartition(name);
            send(name, 20);
            int received = 0;
            for (int second = 0; second < 60; second++)
                for (var record : worker.poll(POLL.multipliedBy(10))) if (record.key() != null) received++;
            return received;
        }
    }
}
