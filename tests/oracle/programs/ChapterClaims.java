import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.ByteBuffer;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Records the behaviour of consumers, transactions and storage, where no experiment does. Arguments: the
 * bootstrap address of a single broker, its log directory, and the number of runs. Prints one JSON object.
 */
public class ChapterClaims {
    static final Duration POLL = Duration.ofMillis(100);
    static String bootstrap;
    static Path logDir;
    static Admin admin;

    /** One check. `name` is unique, and serves as its topic, group id and transactional id. */
    interface Check {
        Object run(String name) throws Exception;
    }

    public static void main(String[] args) throws Exception {
        bootstrap = args[0];
        logDir = Path.of(args[1]);
        admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
        Map<String, Check> checks = new TreeMap<>();
        checks.put("default_isolation", ChapterClaims::defaultIsolation);
        checks.put("two_sessions", ChapterClaims::twoSessions);
        checks.put("timeout_of_5_ms", ChapterClaims::shortTimeout);
        checks.put("markers_after_commit", ChapterClaims::markersAfterCommit);
        checks.put("offsets_in_transaction", ChapterClaims::offsetsInTransaction);
        checks.put("without_group", ChapterClaims::withoutGroup);
        checks.put("first_poll", ChapterClaims::firstPoll);
        checks.put("protocols", ChapterClaims::protocols);
        checks.put("leaving", ChapterClaims::leaving);
        checks.put("commits", ChapterClaims::commits);
        checks.put("rolling", ChapterClaims::rolling);
        checks.put("batch_header", ChapterClaims::batchHeader);
        checks.put("flushing", ChapterClaims::flushing);
        checks.put("removed", ChapterClaims::removed);
        ExecutorService pool = Executors.newCachedThreadPool();
        List<Object> observed = new ArrayList<>();
        for (int run = 1; run <= Integer.parseInt(args[2]); run++) {
            Map<String, Future<Object>> running = new TreeMap<>();
            for (var check : checks.entrySet()) {
                String name = check.getKey().replace('_', '-') + "-run" + run;
                running.put(check.getKey(), pool.submit(() -> check.getValue().run(name)));
            }
            Map<String, Object> found = fields("run", run);
            for (var check : running.entrySet()) found.put(check.getKey(), check.getValue().get(3, TimeUnit.MINUTES));
            // It counts the writes to __consumer_offsets, so it runs alone.
            found.put("offsets_topic", offsetsTopic("offsets-topic-run" + run));
            observed.add(found);
        }
        System.out.println(new ObjectMapper().writeValueAsString(fields("defaults", defaults(), "observed", observed)));
        System.exit(0);
    }

    static Object defaults() {
        return fields(
            "producer", defaults(ProducerConfig.configDef().configKeys()),
            "consumer", defaults(ConsumerConfig.configDef().configKeys()),
            "topic", defaults(LogConfig.configKeys()),
            "broker", defaults(kafka.server.KafkaConfig.configDef().configKeys()));
    }

    static Object defaults(Map<String, ConfigDef.ConfigKey> keys) {
        Map<String, Object> found = new TreeMap<>();
        for (var key : keys.values())
            if (!key.name.matches(".*(ssl|sasl)\\..*"))
                found.put(key.name, key.hasDefault() ? ConfigDef.convertToString(key.defaultValue, key.type) : null);
        return found;
    }

    // Transactions

    static Object defaultIsolation(String name) throws Exception {
        topic(name, 1, Map.of());
        try (var producer = transactional(name)) {
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(name, "uncommitted")).get();
            var open = read(name);
            producer.abortTransaction();
            return fields("while_open", open, "after_abort", read(name), "read_committed", read(name, "isolation.level", "read_committed"));
        }
    }

    /** Two producers with one transactional id, one after the other, commit the same record. */
    static Object twoSessions(String name) throws Exception {
        topic(name, 1, Map.of());
        List<Long> ids = new ArrayList<>();
        for (String id : List.of(name, name, name + "-other"))
            try (var producer = transactional(id)) {
                ids.add(admin.describeTransactions(List.of(id)).description(id).get().producerId());
                if (!id.equals(name)) continue;
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(name, "order-1", "paid"));
                producer.commitTransaction();
                awaitState(id, TransactionState.COMPLETE_COMMIT);
            }
        return fields(
            "same_id_same_producer_id", ids.get(0).equals(ids.get(1)),
            "other_id_same_producer_id", ids.get(0).equals(ids.get(2)),
            "read_committed", read(name, "isolation.level", "read_committed"));
    }

    /** The transaction stays open until the coordinator's next check for expired ones. */
    static Object shortTimeout(String name) throws Exception {
        topic(name, 1, Map.of());
        try (var producer = transactional(name, "transaction.timeout.ms", 5)) {
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(name, "v"));
            producer.flush();
            awaitState(name, TransactionState.COMPLETE_ABORT);
            var description = admin.describeTransactions(List.of(name)).description(name).get();
            return fields("timeout_ms", description.transactionTimeoutMs(), "state", description.state().toString());
        }
    }

    /** Whether a partition ever lacks its marker when commitTransaction() has returned, in 40 transactions. */
    static Object markersAfterCommit(String name) throws Exception {
        topic(name, 10, Map.of());
        List<TopicPartition> partitions = new ArrayList<>();
        for (int partition = 0; partition < 10; partition++) partitions.add(new TopicPartition(name, partition));
        boolean behind = false;
        try (var producer = transactional(name); var consumer = consumer("isolation.level", "read_committed")) {
            consumer.assign(partitions);
            consumer.endOffsets(partitions);
            for (int done = 1; done <= 40; done++) {
                producer.beginTransaction();
                for (var partition : partitions) producer.send(new ProducerRecord<>(name, partition.partition(), null, "v"));
                producer.commitTransaction();
                behind |= Collections.min(consumer.endOffsets(partitions).values()) < 2 * done;
            }
            awaitState(name, TransactionState.COMPLETE_COMMIT);
            return fields("invisible_after_commit_returned", behind, "visible_in_the_end", Collections.min(consumer.endOffsets(partitions).values()) == 80);
        }
    }

    /** The loop of the book's chapter on transactions: the first transaction commits, the second aborts. */
    static Object offsetsInTransaction(String name) throws Exception {
        var input = filled(name, 3);
        topic(name + "-out", 1, Map.of());
        try (var producer = transactional(name + "-id"); var consumer = member(name, "enable.auto.commit", false, "max.poll.records", 1)) {
            for (boolean commit : List.of(true, false)) {
                var records = pollSome(consumer);
                producer.beginTransaction();
                for (var order : records) producer.send(new ProducerRecord<>(name + "-out", order.value()));
                producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
                if (commit) producer.commitTransaction();
                else producer.abortTransaction();
            }
            awaitState(name + "-id", TransactionState.COMPLETE_ABORT);
            return fields("committed", committed(name, input), "position", consumer.position(input));
        }
    }

    // Consumers

    static Object withoutGroup(String name) throws Exception {
        filled(name, 2);
        try (var consumer = consumer()) {
            return fields(
                "assign", read(name),
                "subscribe", outcome(() -> consumer.subscribe(List.of(name))),
                "fetch_max_bytes_1", read(name, "fetch.max.bytes", 1));
        }
    }

    static Object firstPoll(String name) throws Exception {
        filled(name, 1);
        try (var consumer = member(name)) {
            Thread.sleep(1000);
            Object before = metric(consumer, "fetch-total");
            consumer.poll(POLL);
            int assigned = consumer.assignment().size();
            int records = pollSome(consumer).count();
            return fields("fetches_before_poll", before, "partitions_after_100_ms", assigned, "records_after_more_polls", records);
        }
    }

    static Object protocols(String name) throws Exception {
        filled(name, 1);
        try (var classic = member(name, "group.instance.id", "billing-1");
             var modern = member(name, "group.id", name + "-848", "group.protocol", "consumer")) {
            pollSome(classic);
            pollSome(modern);
            return fields(
                "default_assignor", group(name).partitionAssignor(),
                "consumer_protocol_assignor", group(name + "-848").partitionAssignor(),
                "static_member_id", classic.groupMetadata().memberId().replaceFirst("[0-9a-f-]{36}$", "{uuid}"));
        }
    }

    /** REMAIN_IN_GROUP sends no LeaveGroup request, like a process that exits without close(). */
    static Object leaving(String name) throws Exception {
        filled(name, 1);
        Map<String, Object> found = fields();
        for (var operation : List.of(GroupMembershipOperation.DEFAULT, GroupMembershipOperation.REMAIN_IN_GROUP)) {
            var consumer = member(name, "group.id", name + operation);
            pollSome(consumer);
            consumer.close(CloseOptions.groupMembershipOperation(operation));
            Thread.sleep(2000);
            String key = operation == GroupMembershipOperation.DEFAULT ? "members_after_close" : "members_without_leaving";
            found.put(key, group(name + operation).members().size());
        }
        return found;
    }

    static Object commits(String name) throws Exception {
        var partition = filled(name, 3);
        Map<String, Object> found = fields("auto_offset_reset_false", outcome(() -> consumer("auto.offset.reset", "false").close()));
        try (var consumer = member(name, "auto.commit.interval.ms", 100)) {
            pollSome(consumer);
            Thread.sleep(2000);
            found.put("committed_after_20_intervals_without_poll", committed(name, partition));
            for (int polls = 0; polls < 10; polls++) consumer.poll(POLL);
            found.put("committed_after_polling", committed(name, partition));
        }
        try (var consumer = member(name, "group.id", name + "-both", "auto.commit.interval.ms", 600_000)) {
            pollSome(consumer);
            consumer.commitSync();
            found.put("commit_sync_with_auto_commit_on", committed(name + "-both", partition));
        }
        return found;
    }

    static Object offsetsTopic(String name) throws Exception {
        String topic = "__consumer_offsets", group = "consumer-group";
        var committed = filled(name, 1);
        try (var consumer = consumer()) {
            var partitions = consumer.partitionsFor(topic).stream().map(info -> new TopicPartition(topic, info.partition())).toList();
            var before = consumer.endOffsets(partitions);
            admin.alterConsumerGroupOffsets(group, Map.of(committed, new OffsetAndMetadata(1))).all().get();
            var after = consumer.endOffsets(partitions);
            var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
            return fields(
                "partitions", partitions.size(),
                "cleanup_policy", admin.describeConfigs(List.of(resource)).all().get().get(resource).get("cleanup.policy").value(),
                "group", group,
                "hash", group.hashCode(),
                "written_to", partitions.stream().filter(one -> after.get(one) > before.get(one)).map(TopicPartition::partition).toList());
        }
    }

    // Storage

    static Object rolling(String name) throws Exception {
        String byTime = name + "-time", byIndex = name + "-index";
        topic(byTime, 1, Map.of("segment.ms", "500"));
        topic(byIndex, 1, Map.of("segment.index.bytes", "48", "index.interval.bytes", "1"));
        try (var producer = producer()) {
            long now = System.currentTimeMillis();
            producer.send(new ProducerRecord<>(byTime, null, now, null, "v0")).get();
            for (int i = 0; i < 10; i++) producer.send(new ProducerRecord<>(byIndex, null, now + i, null, "v")).get();
            Thread.sleep(3000);
            var idle = segments(byTime);
            producer.send(new ProducerRecord<>(byTime, "v1")).get();
            return fields("idle_for_6_times_segment_ms", idle, "after_the_next_record", segments(byTime), "index_of_48_bytes", segments(byIndex));
        }
    }

    /** One batch whose records have the timestamps 3000 and 1000. */
    static Object batchHeader(String name) throws Exception {
        topic(name, 1, Map.of("retention.ms", "-1"));
        try (var producer = producer("linger.ms", 60_000)) {
            for (long timestamp : List.of(3000L, 1000L)) producer.send(new ProducerRecord<>(name, 0, timestamp, null, "v"));
        }
        byte[] bytes = Files.readAllBytes(logDir.resolve(name + "-0").resolve(segments(name).get(0)));
        var batch = ByteBuffer.wrap(bytes);
        List<Integer> starts = new ArrayList<>();
        for (int start = 0; start < 61; start++) {
            var crc = new CRC32C();
            crc.update(bytes, start, bytes.length - start);
            if ((int) crc.getValue() == batch.getInt(17)) starts.add(start);
        }
        return fields(
            "size", bytes.length, "length", batch.getInt(8), "magic", batch.get(16), "crc_covers_from_byte", starts,
            "max_timestamp", batch.getLong(35), "count", batch.getInt(57));
    }

    /** The recovery point is the first offset that is not flushed. Each topic has two records. */
    static Object flushing(String name) throws Exception {
        Map<String, Map<String, String>> topics = new TreeMap<>(Map.of(
            "default", Map.of(), "flush.messages_1", Map.of("flush.messages", "1"), "flush.ms_100", Map.of("flush.ms", "100")));
        try (var producer = producer()) {
            for (var topic : topics.entrySet()) {
                topic(name + topic.getKey(), 1, topic.getValue());
                for (int i = 0; i < 2; i++) producer.send(new ProducerRecord<>(name + topic.getKey(), "v")).get();
            }
        }
        Thread.sleep(5000);
        Map<String, Object> found = new TreeMap<>();
        for (String line : Files.readAllLines(logDir.resolve("recovery-point-offset-checkpoint")))
            if (line.startsWith(name)) found.put(line.substring(name.length()).split(" ")[0], Long.parseLong(line.split(" ")[2]));
        return fields("recovery_point_after_5_s", found);
    }

    static Object removed(String name) {
        var validator = kafka.server.KafkaConfig.configDef().configKeys().get("log.segment.bytes").validator;
        Map<String, Object> classes = new TreeMap<>();
        for (String tool : List.of("kafka.tools.DumpLogSegments", "org.apache.kafka.tools.DumpLogSegments"))
            classes.put(tool, ClassLoader.getSystemResource(tool.replace('.', '/') + ".class") != null);
        return fields(
            "log_segment_bytes_200", outcome(() -> validator.ensureValid("log.segment.bytes", 200)),
            "compression_types", ProducerConfig.configDef().configKeys().get("compression.type").validator.toString(),
            "class_exists", classes);
    }

    // Clients and files

    static Map<String, Object> fields(Object... pairs) {
        Map<String, Object> map = new LinkedHashMap<>();
        for (int i = 0; i < pairs.length; i += 2) map.put((String) pairs[i], pairs[i + 1]);
        return map;
    }

    static Map<String, Object> settings(Object... pairs) {
        var settings = fields(pairs);
        settings.put("bootstrap.servers", bootstrap);
        return settings;
    }

    static KafkaProducer<String, String> producer(Object... pairs) {
        return new KafkaProducer<>(settings(pairs), new StringSerializer(), new StringSerializer());
    }

    static KafkaProducer<String, String> transactional(String id, Object... pairs) {
        var settings = settings(pairs);
        settings.put("transactional.id", id);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    static KafkaConsumer<String, String> consumer(Object... pairs) {
        return new KafkaConsumer<>(settings(pairs), new StringDeserializer(), new StringDeserializer());
    }

    /** A subscriber of the topic `name`, in the group of that name unless `pairs` give another. */
    static KafkaConsumer<String, String> member(String name, Object... pairs) {
        var settings = settings("group.id", name, "auto.offset.reset", "earliest");
        settings.putAll(fields(pairs));
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(name));
        return consumer;
    }

    static void topic(String name, int partitions, Map<String, String> config) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(config))).all().get();
    }

    /** A topic with one batch of records. */
    static TopicPartition filled(String name, int records) throws Exception {
        topic(name, 1, Map.of());
        try (var producer = producer("linger.ms", 60_000)) {
            for (int i = 0; i < records; i++) producer.send(new ProducerRecord<>(name, "v" + i));
        }
        return new TopicPartition(name, 0);
    }

    static ConsumerRecords<String, String> pollSome(KafkaConsumer<String, String> consumer) {
        while (true) {
            var records = consumer.poll(POLL);
            if (!records.isEmpty()) return records;
        }
    }

    /** The values that a consumer without a group reads, from the beginning to the end. */
    static List<String> read(String topic, Object... pairs) {
        var partition = new TopicPartition(topic, 0);
        List<String> values = new ArrayList<>();
        try (var consumer = consumer(pairs)) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) consumer.poll(POLL).forEach(record -> values.add(record.value()));
        }
        return values;
    }

    /** 0 if nothing is committed. */
    static long committed(String group, TopicPartition partition) throws Exception {
        var offset = admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().get(partition);
        return offset == null ? 0 : offset.offset();
    }

    static ConsumerGroupDescription group(String id) throws Exception {
        return admin.describeConsumerGroups(List.of(id)).all().get().get(id);
    }

    static void awaitState(String id, TransactionState state) throws Exception {
        while (admin.describeTransactions(List.of(id)).description(id).get().state() != state) Thread.sleep(200);
    }

    static Object metric(KafkaConsumer<String, String> consumer, String name) {
        var metrics = consumer.metrics().values().stream().filter(metric -> metric.metricName().name().equals(name));
        return ((Number) metrics.findFirst().orElseThrow().metricValue()).longValue();
    }

    static List<String> segments(String topic) throws Exception {
        try (var files = Files.list(logDir.resolve(topic + "-0"))) {
            return files.map(file -> file.getFileName().toString()).filter(file -> file.endsWith(".log")).sorted().toList();
        }
    }

    static String outcome(Runnable call) {
        try {
            call.run();
            return "accepted";
        } catch (RuntimeException e) {
            return e.getClass().getSimpleName() + ": " + e.getMessage();
        }
    }
}
