import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.*;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Supplier;
import java.util.function.Function;
import java.util.regex.*;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.*;
import org.apache.kafka.common.header.internals.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.utils.Exit;
import org.apache.kafka.common.utils.Utils;

/** Shared code: client factories, in-process command-line tools, and JSON output. */
final class Lab {
    static final ObjectMapper JSON = new ObjectMapper();
    static String boot;
    static final String home = System.getenv().getOrDefault("ORACLE_HOME", "");

    static final class ToolExit extends RuntimeException {
        final int code;
        ToolExit(int code) { super(null, null, false, false); this.code = code; }
    }

    static Map<String, Object> map(Object... kv) {
        Map<String, Object> m = new LinkedHashMap<>();
        for (int i = 0; i + 1 < kv.length; i += 2) m.put(String.valueOf(kv[i]), kv[i + 1]);
        return m;
    }

    static Properties props(Object... kv) {
        Properties p = new Properties();
        p.put("bootstrap.servers", boot);
        for (int i = 0; i + 1 < kv.length; i += 2) p.put(String.valueOf(kv[i]), String.valueOf(kv[i + 1]));
        return p;
    }

    static KafkaProducer<String, String> producer(Object... kv) {
        return new KafkaProducer<>(props(kv), new StringSerializer(), new StringSerializer());
    }

    static KafkaConsumer<String, String> consumer(Object... kv) {
        Properties p = props("auto.offset.reset", "earliest", "enable.auto.commit", "false");
        p.putAll(props(kv));
        return new KafkaConsumer<>(p, new StringDeserializer(), new StringDeserializer());
    }

    static Admin admin(Object... kv) { return Admin.create(props(kv)); }

    static void topic(Admin a, String name, int partitions, int rf, String... configs) throws Exception {
        Map<String, String> c = new HashMap<>();
        for (int i = 0; i + 1 < configs.length; i += 2) c.put(configs[i], configs[i + 1]);
        a.createTopics(List.of(new NewTopic(name, partitions, (short) rf).configs(c))).all().get();
        until(15000, () -> a.describeTopics(List.of(name)).allTopicNames().get().get(name).partitions().stream()
                .allMatch(p -> p.leader() != null && !p.leader().isEmpty()));
    }

    interface Check { boolean ok() throws Exception; }

    /** Milliseconds until the check holds, or -1. */
    static long until(long limitMs, Check c) {
        long t0 = System.nanoTime();
        while (true) {
            try { if (c.ok()) return (System.nanoTime() - t0) / 1_000_000; } catch (Exception e) { /* again */ }
            if ((System.nanoTime() - t0) / 1_000_000 > limitMs) return -1;
            sleep(20);
        }
    }

    static void sleep(long ms) { try { Thread.sleep(ms); } catch (InterruptedException e) { throw new RuntimeException(e); } }

    static Map<String, Object> exc(Throwable t) {
        Map<String, Object> m = map("class", t.getClass().getName(), "message", clean(t.getMessage()));
        if (t.getCause() != null && t.getCause() != t) m.put("cause", exc(t.getCause()));
        return m;
    }

    interface Act { Object run() throws Exception; }

    /** The value, or the exception as data. */
    static Object attempt(Act a) {
        try { Object o = a.run(); return o == null ? "ok" : o; } catch (Throwable t) { return exc(t); }
    }

    static String clean(String s) {
        if (s == null || home.isEmpty()) return s;
        return s.replaceAll(Pattern.quote(home) + "/b(\\d+)", "<log.dir.$1>").replace(home, "<home>");
    }

    /** Runs a Kafka command-line tool in this process; stdout and stderr together, up to its first exit. */
    static synchronized String tool(String cls, String... args) {
        PrintStream out = System.out, err = System.err;
        ByteArrayOutputStream buf = new ByteArrayOutputStream();
        PrintStream ps = new PrintStream(buf, true, StandardCharsets.UTF_8);
        int[] first = {-1, 0};
        Exit.Procedure quit = (code, msg) -> {
            if (first[0] < 0) {
                if (msg != null && !msg.isEmpty()) ps.println(msg);
                ps.flush();
                first[0] = code;
                first[1] = buf.size();
            }
            throw new ToolExit(code);
        };
        Exit.setExitProcedure(quit);
        Exit.setHaltProcedure(quit);
        System.setOut(ps);
        System.setErr(ps);
        String tail = "";
        try {
            Class.forName("org.apache.kafka.tools." + cls).getMethod("main", String[].class).invoke(null, (Object) args);
        } catch (java.lang.reflect.InvocationTargetException e) {
            if (first[0] < 0) tail = "[" + e.getCause() + "]\n";
        } catch (Exception e) {
            tail = "[" + e + "]\n";
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
        ps.flush();
        if (first[0] > 0) tail = "[exit status " + first[0] + "]\n";
        byte[] got = first[0] < 0 ? buf.toByteArray() : Arrays.copyOf(buf.toByteArray(), first[1]);
        return clean(new String(got, StandardCharsets.UTF_8) + tail);
    }

    static String groups(String... args) { return tool("consumer.group.ConsumerGroupCommand", with(args, "--bootstrap-server", boot)); }
    static String dump(String... args) { return tool("DumpLogSegments", args); }
    static String topics(String... args) { return tool("TopicCommand", with(args, "--bootstrap-server", boot)); }
    static String[] with(String[] a, String... more) {
        String[] r = Arrays.copyOf(a, a.length + more.length);
        System.arraycopy(more, 0, r, a.length, more.length);
        return r;
    }

    static String dir(int broker, String tp) { return home + "/b" + broker + "/" + tp; }

    static List<String> ls(String dir) throws IOException {
        try (Stream<Path> s = Files.list(Path.of(dir))) { return s.map(p -> p.getFileName().toString()).sorted().collect(Collectors.toList()); }
    }

    static String read(String file) { try { return Files.readString(Path.of(file)); } catch (IOException e) { return "[" + e.getClass().getSimpleName() + "]"; } }

    /** Keeps a verbatim text beside the facts (first run only). */
    static void save(String label, String text) throws IOException {
        String out = System.getenv("LAB_OUT");
        if (out == null || !"1".equals(System.getenv().getOrDefault("LAB_RUN", "1"))) return;
        Files.createDirectories(Path.of(out));
        Files.writeString(Path.of(out, System.getenv("LAB_NAME") + "." + label + ".txt"), text);
    }

    /** The launcher: kill, start, stop, cont, term. */
    static int launcher(String... args) throws Exception {
        List<String> c = new ArrayList<>(List.of(System.getenv("LAB_KAFKA")));
        c.addAll(List.of(args));
        return new ProcessBuilder(c).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(new File(home, "launcher.out"))).start().waitFor();
    }

    static long pid(int broker) throws IOException { return Long.parseLong(Files.readString(Path.of(home, "b" + broker + ".pid")).trim()); }

    static long term(int broker) throws Exception {
        long p = pid(broker), t0 = System.currentTimeMillis();
        launcher("term", "" + broker);
        until(60000, () -> ProcessHandle.of(p).map(h -> !h.isAlive()).orElse(true) || read("/proc/" + p + "/stat").contains(" Z "));
        return System.currentTimeMillis() - t0;
    }

    /** Runs this program in a child JVM, and returns the lines of its stdout. */
    static List<String> child(String... args) throws Exception {
        List<String> c = new ArrayList<>(List.of("java", "-Xmx128m", "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), System.getenv("LAB_PROG"), boot));
        c.addAll(List.of(args));
        Process p = new ProcessBuilder(c).redirectError(ProcessBuilder.Redirect.appendTo(new File(home, "child.err"))).start();
        List<String> lines;
        try (BufferedReader r = p.inputReader()) { lines = r.lines().collect(Collectors.toCollection(ArrayList::new)); }
        lines.add("exit status " + p.waitFor());
        return lines;
    }

    static List<Map<String, Object>> drain(KafkaConsumer<String, String> c, long quietMs) {
        List<Map<String, Object>> rows = new ArrayList<>();
        long last = System.currentTimeMillis();
        while (System.currentTimeMillis() - last < quietMs) {
            for (ConsumerRecord<String, String> r : c.poll(Duration.ofMillis(100))) {
                rows.add(map("partition", r.partition(), "offset", r.offset(), "key", r.key(), "value", r.value()));
                last = System.currentTimeMillis();
            }
        }
        return rows;
    }

    /** Reads a partition from the start under an isolation level: records, final position, end offset. */
    static Map<String, Object> readAll(String topic, int partition, String isolation) {
        TopicPartition tp = new TopicPartition(topic, partition);
        try (KafkaConsumer<String, String> c = consumer("isolation.level", isolation)) {
            c.assign(List.of(tp));
            c.seekToBeginning(List.of(tp));
            List<Map<String, Object>> rows = drain(c, 900);
            return map("records", rows.stream().map(r -> r.get("offset") + ":" + r.get("key") + "=" + r.get("value")).collect(Collectors.toList()),
                    "position", c.position(tp), "endOffset", c.endOffsets(List.of(tp)).get(tp), "lag", c.currentLag(tp).isPresent() ? c.currentLag(tp).getAsLong() : null);
        }
    }

    static Map<String, Object> ends(Admin a, String topic, int partition) throws Exception {
        TopicPartition tp = new TopicPartition(topic, partition);
        long hw = a.listOffsets(Map.of(tp, OffsetSpec.latest()), new ListOffsetsOptions(IsolationLevel.READ_UNCOMMITTED)).partitionResult(tp).get().offset();
        long lso = a.listOffsets(Map.of(tp, OffsetSpec.latest()), new ListOffsetsOptions(IsolationLevel.READ_COMMITTED)).partitionResult(tp).get().offset();
        return map("read_uncommitted", hw, "read_committed", lso);
    }

    static Object txn(Admin a, String id) {
        return attempt(() -> {
            TransactionDescription d = a.describeTransactions(List.of(id)).description(id).get();
            return map("state", d.state().toString(), "producerId", d.producerId(), "producerEpoch", d.producerEpoch(), "timeoutMs", d.transactionTimeoutMs(),
                    "started", d.transactionStartTimeMs().isPresent(), "partitions", d.topicPartitions().stream().map(Object::toString).sorted().collect(Collectors.toList()));
        });
    }

    static Object producers(Admin a, String topic, int partition) {
        TopicPartition tp = new TopicPartition(topic, partition);
        return attempt(() -> a.describeProducers(List.of(tp)).partitionResult(tp).get().activeProducers().stream()
                .sorted(Comparator.comparingLong(ProducerState::producerId))
                .map(s -> map("producerId", s.producerId(), "epoch", s.producerEpoch(), "lastSequence", s.lastSequence(),
                        "coordinatorEpoch", s.coordinatorEpoch().isPresent() ? s.coordinatorEpoch().getAsInt() : null,
                        "currentTxnStartOffset", s.currentTransactionStartOffset().isPresent() ? s.currentTransactionStartOffset().getAsLong() : null))
                .collect(Collectors.toList()));
    }

    static final Pattern BATCH = Pattern.compile("baseOffset: (\\d+) lastOffset: (\\d+) count: (\\d+) baseSequence: (-?\\d+) lastSequence: (-?\\d+) producerId: (-?\\d+) producerEpoch: (-?\\d+) partitionLeaderEpoch: (-?\\d+) isTransactional: (\\w+) isControl: (\\w+) .*?position: (\\d+) .*? size: (\\d+) ");

    /** A log as short lines: offsets, producer, kind. */
    static List<String> log(int broker, String tp) throws IOException {
        List<String> r = new ArrayList<>();
        for (String f : ls(dir(broker, tp))) if (f.endsWith(".log")) r.addAll(shortLog(dump("--deep-iteration", "--print-data-log", "--files", dir(broker, tp) + "/" + f)));
        return r;
    }

    static List<String> shortLog(String dump) {
        List<String> r = new ArrayList<>();
        for (String line : dump.split("\n")) {
            Matcher m = BATCH.matcher(line);
            if (m.find()) r.add("offsets " + m.group(1) + "-" + m.group(2) + " seq " + m.group(4) + "-" + m.group(5) + " pid " + m.group(6) + " epoch " + m.group(7)
                    + (m.group(9).equals("true") ? " txn" : "") + (m.group(10).equals("true") ? " control" : "") + " pos " + m.group(11) + " size " + m.group(12));
            else if (line.contains("endTxnMarker")) r.set(r.size() - 1, r.get(r.size() - 1) + line.substring(line.indexOf(" endTxnMarker")));
        }
        return r;
    }

    static void finish(Object observed) throws Exception {
        System.out.println("\n@@JSON " + JSON.writeValueAsString(observed));
        System.out.flush();
        Runtime.getRuntime().halt(0);
    }
}
