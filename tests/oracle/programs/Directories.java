import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.*;
import java.nio.ByteBuffer;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.metadata.*;
import org.apache.kafka.common.quota.*;
import org.apache.kafka.common.resource.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.metadata.util.BatchFileWriter;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.tools.DumpLogSegments;

/**
 * Records tests/fixtures/directories/kafka.json.gz: data directories of a broker that runs in this JVM, and what Kafka's
 * dump-log prints for their files. Arguments: the tests/fixtures directory and a free port (the next one is used too).
 */
@SuppressWarnings("removal")
public class Directories {
    static final String FIRST = "00000000000000000000";
    static final String METADATA = "__cluster_metadata-0";
    static final Properties server = new Properties();
    static final List<Map<String, Object>> dumps = new ArrayList<>();
    static Path root;
    static String bootstrap;

    public static void main(String[] args) throws Exception {
        Path fixtures = Path.of(args[0]).toAbsolutePath();
        Path work = Files.createTempDirectory("directories");
        root = work.resolve("recorded");
        Path data = work.resolve("data");
        format(data, Integer.parseInt(args[1]), work.resolve("server.properties"));
        copy(data, "formatted");
        run(() -> workload(data));
        copy(data, "used");
        // The deleted topic's indexes are 20 MB of zeros.
        for (String name : names(".*-delete/.*index")) Files.delete(root.resolve(name));

        server.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        server.put("super.users", "User:ANONYMOUS");
        run(() -> {
            try (Admin admin = Admin.create(client())) {
                admin.createAcls(List.of(acl("alice"), acl("bob"), acl("carol"))).all().get();
                admin.deleteAcls(List.of(acl("carol").toFilter())).all().get();
            }
        });
        copy(data.resolve(METADATA), "acls/" + METADATA);
        run(() -> {
            try (Admin admin = Admin.create(client())) {
                admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
            }
        });
        copy(data.resolve(METADATA), "acls-removed/" + METADATA);
        writeRareRecords();
        damage(fixtures.resolve("segments/indexed"));

        Map<String, byte[]> files = new TreeMap<>();
        for (String name : names(".*")) files.put(name, Files.readAllBytes(root.resolve(name)));
        copy(fixtures.resolve("segments"), "segments");
        copy(fixtures.resolve("transactions/t-0"), "transactions/t-0");
        dumpAll();
        Files.createDirectories(fixtures.resolve("directories"));
        try (var out = new GZIPOutputStream(Files.newOutputStream(fixtures.resolve("directories/kafka.json.gz")))) {
            new ObjectMapper().writeValue(out, Map.of("files", files, "dumps", dumps));
        }
        org.apache.kafka.common.utils.Utils.delete(work.toFile());
        System.exit(0);
    }

    /** The quickstart's single node, with small internal topics and frequent snapshots. */
    static void format(Path data, int port, Path file) throws IOException {
        bootstrap = "127.0.0.1:" + port;
        server.load(new StringReader("""
            process.roles=broker,controller
            node.id=1
            controller.quorum.bootstrap.servers=%2$s
            listeners=PLAINTEXT://%1$s,CONTROLLER://%2$s
            advertised.listeners=PLAINTEXT://%1$s,CONTROLLER://%2$s
            controller.listener.names=CONTROLLER
            log.dirs=%3$s
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            transaction.state.log.num.partitions=1
            group.initial.rebalance.delay.ms=0
            log.cleaner.backoff.ms=200
            log.cleaner.dedupe.buffer.size=2097152
            log.segment.delete.delay.ms=0
            metadata.log.max.record.bytes.between.snapshots=2500
            metadata.max.idle.interval.ms=5000
            """.formatted(bootstrap, "127.0.0.1:" + (port + 1), data)));
        try (var out = Files.newBufferedWriter(file)) {
            server.store(out, null);
        }
        StorageTool.execute(new String[] {"format", "--standalone", "-t", "q1Sh-9_ISia_zwGINzRvyQ", "-c", file.toString(),
            "--add-scram", "SCRAM-SHA-256=[name=alice,password=alice-secret]", "--feature", "share.version=0"}, System.out);
    }

    interface Step {
        void run() throws Exception;
    }

    static void run(Step step) throws Exception {
        KafkaRaftServer broker = new KafkaRaftServer(KafkaConfig.fromProps(server, false), Time.SYSTEM);
        broker.startup();
        try {
            step.run();
        } finally {
            broker.shutdown();
            broker.awaitShutdown();
        }
    }

    static Map<String, Object> client(String... pairs) {
        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", bootstrap));
        for (int i = 0; i < pairs.length; i += 2) config.put(pairs[i], pairs[i + 1]);
        return config;
    }

    static KafkaProducer<String, String> producer(String... pairs) {
        return new KafkaProducer<>(client(pairs), new StringSerializer(), new StringSerializer());
    }

    static void workload(Path data) throws Exception {
        try (Admin admin = Admin.create(client())) {
            var compact = Map.of("cleanup.policy", "compact", "segment.ms", "1000", "min.cleanable.dirty.ratio", "0.01");
            admin.createTopics(List.of(
                new NewTopic("orders", 1, (short) 1),
                new NewTopic("gone", 1, (short) 1),
                new NewTopic("stamped", 1, (short) 1).configs(Map.of("message.timestamp.type", "LogAppendTime")),
                new NewTopic("compacted", 1, (short) 1).configs(compact))).all().get();
            admin.deleteTopics(List.of("gone")).all().get();
            var rates = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 104857600.0),
                new ClientQuotaAlteration.Op("request_percentage", 12.5));
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(new ClientQuotaEntity(Map.of("user", "alice")), rates))).all().get();
        }
        try (var producer = producer()) {
            long now = System.currentTimeMillis();
            String[][] records = {{"a", "1"}, {"b", "1"}, {"a", "2"}, {"c", "1"}, {"b", null}, {"c", "2"}};
            for (String[] record : records) producer.send(new ProducerRecord<>("compacted", 0, now, record[0], record[1])).get();
            producer.send(new ProducerRecord<>("compacted", 0, now + 5000, "d", "1")).get();
            producer.send(new ProducerRecord<>("stamped", "k", "two\nlines")).get();
        }
        try (var producer = new KafkaProducer<>(client(), new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>("stamped", new byte[] {-1, 'k'}, new byte[] {'a', -28, -72, 'b', 0, -64})).get();
        }
        try (var producer = producer("transactional.id", "writer")) {
            producer.initTransactions();
            for (String end : List.of("committed", "aborted")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("orders", "k", end)).get();
                var offsets = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1, "tab\t\"quote\"\n\u001f"));
                producer.sendOffsetsToTransaction(offsets, new ConsumerGroupMetadata("in-transaction"));
                if (end.equals("committed")) producer.commitTransaction();
                else producer.abortTransaction();
            }
        }
        for (String group : List.of("classic", "consumer", "regex")) {
            var config = client("group.id", group, "group.protocol", group.equals("classic") ? group : "consumer",
                "auto.offset.reset", "earliest");
            try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                if (group.equals("regex")) consumer.subscribe(new SubscriptionPattern("ord.*"));
                else consumer.subscribe(List.of("orders"));
                while (consumer.poll(Duration.ofMillis(100)).isEmpty()) Thread.onSpinWait();
                consumer.commitSync();
            }
        }
        var open = producer("transactional.id", "open", "transaction.timeout.ms", "900000");
        open.initTransactions();
        open.beginTransaction();
        open.send(new ProducerRecord<>("orders", "k", "open")).get();
        open.close(Duration.ZERO);
        while (!Files.readString(data.resolve("cleaner-offset-checkpoint")).contains("compacted")) Thread.sleep(100);
    }

    static AclBinding acl(String user) {
        return new AclBinding(new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
            new AccessControlEntry("User:" + user, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    /** Records that only occur with SASL or an older Kafka. */
    static void writeRareRecords() throws IOException {
        Files.createDirectories(root.resolve("rare"));
        try (var writer = BatchFileWriter.open(root.resolve("rare/bootstrap.checkpoint"))) {
            writer.append(new ApiMessageAndVersion(new FeatureLevelRecord().setName("metadata.version").setFeatureLevel((short) 30), (short) 0));
            writer.append(new ApiMessageAndVersion(new ZkMigrationStateRecord(), (short) 0));
            for (String id : List.of("kept", "expired")) {
                writer.append(new ApiMessageAndVersion(new DelegationTokenRecord().setOwner("User:alice").setRequester("User:bob")
                    .setRenewers(List.of("User:carol")).setIssueTimestamp(1).setMaxTimestamp(3).setExpirationTimestamp(2)
                    .setTokenId(id), (short) 0));
            }
            writer.append(new ApiMessageAndVersion(new RemoveDelegationTokenRecord().setTokenId("expired"), (short) 0));
        }
    }

    interface Edit {
        byte[] apply(ByteBuffer bytes);
    }

    static void damage(Path intact) throws IOException {
        damage(intact, "torn", FIRST + ".log", bytes -> Arrays.copyOf(bytes.array(), 400));
        damage(intact, "flipped", FIRST + ".log", bytes -> Arrays.copyOf(bytes.put(100, (byte) '!').array(), 12 + bytes.getInt(8)));
        damage(intact, "index", FIRST + ".index", bytes -> bytes.putInt(0, bytes.getInt(0) - 1).putInt(8, bytes.getInt(8) + 1).array());
        damage(intact, "timeindex", FIRST + ".timeindex", bytes -> bytes.putLong(12, 5).putInt(bytes.limit() - 4, 999).array());
        damage(intact, "preallocated", FIRST + ".index", bytes -> Arrays.copyOf(bytes.array(), 800));
        damage(intact, "preallocated", FIRST + ".timeindex", bytes -> Arrays.copyOf(bytes.array(), 1200));
        damage(intact, "snapshot", "00000000000000000200.snapshot", bytes -> bytes.put(20, (byte) 1).array());
    }

    static void damage(Path intact, String name, String file, Edit edit) throws IOException {
        Path path = root.resolve("damaged/" + name + "/" + file);
        if (!Files.exists(path)) copy(intact, "damaged/" + name);
        Files.write(path, edit.apply(ByteBuffer.wrap(Files.readAllBytes(path))));
    }

    static void dumpAll() throws IOException {
        for (String file : names("(segments|transactions|used)/.*\\.(log|index|timeindex|snapshot|txnindex)")) dump(file);
        for (String file : names("(segments|transactions|used)/[^_].*\\.log")) dump(file, "--print-data-log");
        for (String file : names("(formatted|used|acls-removed|rare)/(.*\\.checkpoint|" + METADATA + ".*\\.log)")) {
            dump(file, "--cluster-metadata-decoder");
        }
        dump("used/__consumer_offsets-0/" + FIRST + ".log", "--offsets-decoder");
        dump("used/__transaction_state-0/" + FIRST + ".log", "--transaction-log-decoder");
        dump("used/__transaction_state-0/" + FIRST + ".log", "--transaction-log-decoder", "--skip-record-metadata");
        String orders = "used/orders-0/" + FIRST + ".log";
        dump(orders, "--deep-iteration");
        dump(orders, "--deep-iteration", "--skip-record-metadata");
        dump(orders, "--print-data-log", "--skip-record-metadata");
        dump(orders, "--max-bytes", "200");
        dump(orders, "--value-decoder-class", "org.apache.kafka.tools.api.StringDecoder");
        dump(orders + ",used/orders-0/partition.metadata,used/orders-0/leader-epoch-checkpoint");
        String indexed = "segments/indexed/" + FIRST;
        for (String flag : List.of("--index-sanity-check", "--verify-index-only")) dump(indexed + ".index," + indexed + ".timeindex", flag);
        for (String file : names("damaged/((torn|flipped)/.*log|(index|timeindex|snapshot)/.*\\.\\3|preallocated/.*index)")) dump(file);
    }

    static void dump(String files, String... flags) throws IOException {
        PrintStream stdout = System.out, stderr = System.err;
        ByteArrayOutputStream out = new ByteArrayOutputStream(), err = new ByteArrayOutputStream();
        List<String> args = new ArrayList<>(List.of(flags));
        args.addAll(List.of("--files", root + "/" + files.replace(",", "," + root + "/")));
        System.setOut(new PrintStream(out, true, "UTF-8"));
        System.setErr(new PrintStream(err, true, "UTF-8"));
        int exitCode = 0;
        try {
            DumpLogSegments.main(args.toArray(String[]::new));
        } catch (RuntimeException e) {
            System.err.println(e);
            exitCode = 1;
        } finally {
            System.setOut(stdout);
            System.setErr(stderr);
        }
        args.set(args.size() - 1, files);
        dumps.add(Map.of("args", args, "exitCode", exitCode, "stdout", out.toString("UTF-8").replace(root + "/", ""),
            "stderr", err.toString("UTF-8").replace(root + "/", "")));
    }

    /** The recorded files whose path matches. */
    static List<String> names(String pattern) throws IOException {
        try (var paths = Files.walk(root)) {
            return paths.filter(Files::isRegularFile).map(path -> root.relativize(path).toString())
                .filter(name -> Pattern.matches(pattern, name)).sorted().toList();
        }
    }

    static void copy(Path from, String name) throws IOException {
        try (var paths = Files.walk(from)) {
            for (Path path : paths.filter(Files::isRegularFile).toList()) {
                Path to = root.resolve(name).resolve(from.relativize(path));
                Files.createDirectories(to.getParent());
                Files.copy(path, to);
            }
        }
    }
}
