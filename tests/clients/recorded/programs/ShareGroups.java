import static org.apache.kafka.clients.consumer.AcknowledgeType.*;

import java.time.Duration;
import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/** What KafkaShareConsumer and Admin observe. Each scenario has a topic and a group of its name. "3x2" is offset 3, delivered twice. */
public class ShareGroups {
    static final String MODE = "share.acknowledgement.mode";
    static final Duration SHORT = Duration.ofMillis(100);
    static final Map<String, Object> observed = Lab.map();
    static Map<String, Object> results;
    static Admin admin;
    static KafkaProducer<String, String> producer;
    static String name;
    static TopicPartition partition;

    interface Action { void run() throws Exception; }

    public static void main(String[] args) throws Exception {
        Lab.boot = args[0];
        admin = Lab.admin();
        producer = Lab.producer("linger.ms", 60_000);
        observed.put("share.version", admin.describeFeatures().featureMetadata().get().finalizedFeatures().get("share.version").toString());
        scenario("implicit", ShareGroups::implicit);
        scenario("explicit", ShareGroups::explicitTypes);
        scenario("misuse", ShareGroups::misuse);
        scenario("members", ShareGroups::members);
        scenario("poison", ShareGroups::poison);
        scenario("expiry", ShareGroups::expiry, "share.record.lock.duration.ms=2000");
        scenario("renew", ShareGroups::renew);
        scenario("renew-disabled", ShareGroups::renew, "share.renew.acknowledge.enable=false");
        scenario("in-flight", ShareGroups::inFlight, "share.partition.max.record.locks=100");
        scenario("latest", ShareGroups::reset, "share.auto.offset.reset=latest");
        scenario("by-duration", ShareGroups::reset, "share.auto.offset.reset=by_duration:PT1H");
        scenario("read-uncommitted", ShareGroups::transactions);
        scenario("read-committed", ShareGroups::transactions, "share.isolation.level=read_committed");
        scenario("deleted", ShareGroups::deleted);
        scenario("offsets", ShareGroups::offsets);
        scenario("restart", ShareGroups::restart);
        Lab.finish(observed);
    }

    static void scenario(String scenario, Action action, String... settings) throws Exception {
        name = scenario;
        partition = new TopicPartition(name, 0);
        observed.put(name, results = Lab.map());
        Map<String, String> config = new HashMap<>(Map.of("share.auto.offset.reset", "earliest"));
        for (String setting : settings) config.put(setting.split("=")[0], setting.split("=")[1]);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, name), config.keySet().stream()
            .map(key -> new AlterConfigOp(new ConfigEntry(key, config.get(key)), AlterConfigOp.OpType.SET)).toList())).all().get();
        Lab.topic(admin, name, 1, 1);
        attempt("outcome", action);
    }

    static void attempt(String label, Action action) {
        try {
            action.run();
            results.put(label, "ok");
        } catch (Exception error) {
            results.put(label, Lab.exc(error instanceof ExecutionException ? error.getCause() : error));
        }
    }

    static KafkaShareConsumer<String, String> unsubscribed(Object... settings) {
        return new KafkaShareConsumer<>(Lab.props(settings), new StringDeserializer(), new StringDeserializer());
    }

    static KafkaShareConsumer<String, String> member(String mode, Object... settings) {
        List<Object> all = new ArrayList<>(List.of("group.id", name, MODE, mode));
        all.addAll(List.of(settings));
        var consumer = unsubscribed(all.toArray());
        consumer.subscribe(List.of(name));
        return consumer;
    }

    static void produceBatch(KafkaProducer<String, String> producer, int count) {
        for (int i = 0; i < count; i++) producer.send(new ProducerRecord<>(name, "v" + i));
        producer.flush();
    }

    /**
     * The first poll that returns records. Each poll is long, because one that begins just as records arrive makes the client
     * fetch ahead. The member then holds locks on records that it has not returned, on Apache Kafka too.
     */
    static List<ConsumerRecord<String, String>> poll(KafkaShareConsumer<String, String> consumer) {
        for (int attempt = 0; attempt < 12; attempt++) {
            var records = consumer.poll(Duration.ofSeconds(5));
            if (!records.isEmpty()) return records.records(partition);
        }
        throw new IllegalStateException("no records");
    }

    static List<ConsumerRecord<String, String>> note(String label, List<ConsumerRecord<String, String>> records) {
        results.put(label, String.join(" ", records.stream().map(r -> r.offset() + "x" + r.deliveryCount().get()).toList()));
        return records;
    }

    static List<ConsumerRecord<String, String>> pollThrough(KafkaShareConsumer<String, String> consumer, long offset) {
        var records = new ArrayList<>(poll(consumer));
        while (records.get(records.size() - 1).offset() < offset) records.addAll(poll(consumer));
        return records;
    }

    static void commit(String label, KafkaShareConsumer<String, String> consumer) {
        results.put(label, consumer.commitSync().values().stream().map(error -> error.<Object>map(Lab::exc).orElse("ok")).toList());
    }

    static SharePartitionOffsetInfo offsetInfo() throws Exception {
        return admin.listShareGroupOffsets(Map.of(name, new ListShareGroupOffsetsSpec())).partitionsToOffsetInfo(name).get().get(partition);
    }

    static void noteOffsets(String label) throws Exception {
        var info = offsetInfo();
        results.put(label, info == null ? null : "start " + info.startOffset() + ", lag " + info.lag().orElse(null));
    }

    static void describe(String label) throws Exception {
        var group = admin.describeShareGroups(List.of(name)).all().get().get(name);
        results.put(label, group.groupState() + " " + group.members().stream().map(m -> m.assignment().topicPartitions()).toList());
    }

    static void implicit() throws Exception {
        produceBatch(producer, 3);
        try (var consumer = member("implicit", "max.poll.records", 2)) {
            var records = note("a batch exceeds max.poll.records", poll(consumer));
            results.put("lock timeout", consumer.acquisitionLockTimeoutMs().get());
            attempt("acknowledge", () -> consumer.acknowledge(records.get(0)));
            commit("commit", consumer);
            commit("commit of nothing", consumer);
            noteOffsets("after the commit");
            produceBatch(producer, 2);
            note("second poll", poll(consumer));
            produceBatch(producer, 2);
            note("last poll before close", poll(consumer));
        }
        try (var consumer = member("implicit")) {
            note("next member", poll(consumer));
        }
    }

    static void explicitTypes() throws Exception {
        produceBatch(producer, 5);
        try (var consumer = member("explicit")) {
            var records = note("first poll", poll(consumer));
            consumer.acknowledge(records.get(0), REJECT);
            attempt("acknowledge again before the commit", () -> consumer.acknowledge(records.get(0), ACCEPT));
            attempt("poll with unacknowledged records", () -> consumer.poll(SHORT));
            consumer.acknowledge(records.get(1), RELEASE);
            consumer.acknowledge(records.get(2), REJECT);
            consumer.acknowledge(records.get(3), RELEASE);
            consumer.acknowledge(records.get(4));
            commit("commit", consumer);
            attempt("acknowledge again after the commit", () -> consumer.acknowledge(records.get(0)));
            noteOffsets("after the commit");
            consumer.acknowledge(note("second poll", poll(consumer)).get(0));
        }
        try (var consumer = member("explicit")) {
            note("after a close with one record accepted", poll(consumer));
        }
    }

    static void misuse() throws Exception {
        attempt("no group.id", () -> unsubscribed().close());
        for (String setting : List.of("group.id= ", MODE + "=manual", "share.acquire.mode=all", "auto.offset.reset=earliest",
                "enable.auto.commit=true", "isolation.level=read_committed", "group.instance.id=a", "session.timeout.ms=9000", "group.protocol=consumer"))
            attempt(setting, () -> unsubscribed("group.id", name, setting.split("=")[0], setting.split("=")[1]).close());
        var consumer = unsubscribed("group.id", name);
        attempt("poll without a subscription", () -> consumer.poll(SHORT));
        attempt("empty topic name", () -> consumer.subscribe(List.of("")));
        consumer.close();
        attempt("poll after close", () -> consumer.poll(SHORT));
        admin.alterConsumerGroupOffsets(name, Map.of(partition, new OffsetAndMetadata(0))).all().get();
        try (var member = member("implicit")) {
            attempt("the id of a consumer group", () -> poll(member));
        }
    }

    static void members() throws Exception {
        produceBatch(producer, 6);
        List<KafkaShareConsumer<String, String>> members = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            members.add(member("explicit", "share.acquire.mode", "record_limit", "max.poll.records", 2));
            note("member " + i, poll(members.get(i)));
        }
        describe("three members");
        for (String protocol : List.of("classic", "consumer"))
            try (var consumer = Lab.consumer("group.id", name, "group.protocol", protocol)) {
                consumer.subscribe(List.of(name));
                attempt("a consumer joins with protocol " + protocol, () -> consumer.poll(Duration.ofSeconds(30)));
            }
        members.forEach(KafkaShareConsumer::close);
        describe("all closed");
    }

    static void poison() throws Exception {
        produceBatch(producer, 3);
        try (var consumer = member("explicit")) {
            for (int i = 1; i <= 5; i++) {
                note("poll " + i, poll(consumer)).forEach(r -> consumer.acknowledge(r, r.offset() == 1 ? RELEASE : ACCEPT));
                consumer.commitSync();
            }
            noteOffsets("after five releases");
            produceBatch(producer, 1);
            note("poll 6", poll(consumer));
        }
    }

    static void expiry() throws Exception {
        produceBatch(producer, 2);
        try (var slow = member("explicit", "share.acquire.mode", "record_limit")) {
            poll(slow).forEach(slow::acknowledge);
            Lab.sleep(4000);
            commit("commit after the lock expired", slow);
            note("next poll", poll(slow));
        }
    }

    static void renew() throws Exception {
        produceBatch(producer, 2);
        try (var consumer = member("explicit")) {
            poll(consumer).forEach(r -> consumer.acknowledge(r, r.offset() == 0 ? RENEW : ACCEPT));
            commit("commit", consumer);
            note("next poll", consumer.poll(Duration.ofSeconds(2)).records(partition)).forEach(consumer::acknowledge);
            commit("second commit", consumer);
            noteOffsets("at the end");
        }
    }

    static void inFlight() throws Exception {
        for (int i = 0; i < 4; i++) produceBatch(producer, 40);
        try (var consumer = member("implicit")) {
            results.put("first poll", poll(consumer).size());
            results.put("second poll", poll(consumer).size());
        }
    }

    static void reset() throws Exception {
        producer.send(new ProducerRecord<>(name, 0, System.currentTimeMillis() - 7_200_000, null, "old"));
        produceBatch(producer, 1);
        try (var consumer = member("implicit")) {
            // No API shows that the start offset has been chosen, so produce until a record arrives.
            ConsumerRecords<String, String> records;
            while ((records = consumer.poll(Duration.ofMillis(500))).isEmpty()) produceBatch(producer, 1);
            results.put("earlier records skipped", Math.min(2, records.iterator().next().offset()));
        }
    }

    static void transactions() throws Exception {
        try (var writer = Lab.producer("transactional.id", name, "linger.ms", 60_000)) {
            writer.initTransactions();
            for (boolean commit : List.of(true, false, true)) {
                writer.beginTransaction();
                produceBatch(writer, 2);
                if (commit) writer.commitTransaction();
                else writer.abortTransaction();
            }
        }
        try (var consumer = member("implicit")) {
            note("records", pollThrough(consumer, 7));
            commit("commit", consumer);
        }
    }

    static void deleted() throws Exception {
        produceBatch(producer, 5);
        admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(3))).all().get();
        try (var consumer = member("implicit")) {
            note("records", poll(consumer));
            commit("commit", consumer);
            noteOffsets("after the commit");
        }
    }

    static void offsets() throws Exception {
        Action alter = () -> admin.alterShareGroupOffsets(name, Map.of(partition, 2L)).all().get();
        Action deleteOffsets = () -> admin.deleteShareGroupOffsets(name, Set.of(name)).all().get();
        Action deleteGroup = () -> admin.deleteShareGroups(List.of(name)).all().get();
        produceBatch(producer, 4);
        try (var consumer = member("implicit")) {
            poll(consumer);
            noteOffsets("before the first commit");
            consumer.commitSync();
            attempt("alter with a member", alter);
            attempt("delete offsets with a member", deleteOffsets);
            attempt("delete the group with a member", deleteGroup);
            results.put("listed", admin.listGroups().all().get().stream().filter(g -> g.groupId().equals(name)).toList().toString());
        }
        attempt("alter", alter);
        noteOffsets("altered");
        try (var consumer = member("implicit")) {
            note("records after altering", poll(consumer));
            consumer.commitSync();
        }
        attempt("delete offsets", deleteOffsets);
        noteOffsets("deleted");
        try (var consumer = member("implicit")) {
            note("records after deleting", poll(consumer));
            consumer.commitSync();
        }
        attempt("delete the group", deleteGroup);
        attempt("delete the group again", deleteGroup);
        attempt("describe the deleted group", () -> describe("description"));
    }

    static void restart() throws Exception {
        produceBatch(producer, 4);
        try (var consumer = member("explicit")) {
            poll(consumer).forEach(r -> consumer.acknowledge(r, List.of(ACCEPT, RELEASE, REJECT, ACCEPT).get((int) r.offset())));
            commit("commit", consumer);
            Lab.launcher("kill", "1");
            Lab.launcher("start", "1");
            note("after SIGKILL", poll(consumer)).forEach(consumer::acknowledge);
            commit("second commit", consumer);
            noteOffsets("at the end");
        }
    }
}
