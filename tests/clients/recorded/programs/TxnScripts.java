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

/** Runs short transaction scripts. After each step, records the high watermark and the last stable offset of every partition. args: boot INPUT.json
 *  steps: "init a" | "begin a" | "send a PARTITION VALUE" | "plain PARTITION VALUE" | "offsets a PARTITION OFFSET" | "commit a" | "abort a"; a second "init a" is a new instance */
public class TxnScripts {
    static Admin a;

    static Object wait4(String id) { Lab.until(5000, () -> !Lab.txn(a, id).toString().contains("Prepare") && !Lab.txn(a, id).toString().contains("Ongoing")); return null; }

    public static void main(String[] x) throws Exception {
        Lab.boot = x[0];
        a = Lab.admin();
        List<Object> out = new ArrayList<>();
        int n = 0;
        for (Object so : Lab.JSON.readValue(new File(x[1]), List.class)) {
            Map<?, ?> s = (Map<?, ?>) so;
            int parts = (int) s.get("partitions");
            String t = "script-" + (++n), g = "script-group-" + n;
            Lab.topic(a, t, parts, 1);
            Map<String, KafkaProducer<String, String>> ps = new HashMap<>();
            KafkaProducer<String, String> plain = Lab.producer("linger.ms", 0);
            List<Object> trace = new ArrayList<>();
            for (Object st : (List<?>) s.get("steps")) {
                String[] w = ((String) st).split(" ");
                String id = "script-" + n + "-" + w[1];
                Object r = Lab.attempt(() -> {
                    KafkaProducer<String, String> p = ps.get(w[1]);
                    switch (w[0]) {
                        case "init" -> { KafkaProducer<String, String> q = Lab.producer("transactional.id", id, "linger.ms", 0); ps.put(w[1], q); q.initTransactions(); return null; }
                        case "begin" -> { p.beginTransaction(); return null; }
                        case "send" -> { return "offset " + p.send(new ProducerRecord<>(t, Integer.parseInt(w[2]), "k", w[3])).get().offset(); }
                        case "plain" -> { return "offset " + plain.send(new ProducerRecord<>(t, Integer.parseInt(w[1]), "k", w[2])).get().offset(); }
                        case "offsets" -> { p.sendOffsetsToTransaction(Map.of(new TopicPartition(t, Integer.parseInt(w[2])), new OffsetAndMetadata(Long.parseLong(w[3]))), new ConsumerGroupMetadata(g, -1, "", Optional.empty())); return null; }
                        case "commit" -> { p.commitTransaction(); return wait4(id); }
                        case "abort" -> { p.abortTransaction(); return wait4(id); }
                        default -> throw new IllegalArgumentException(w[0]);
                    }
                });
                List<String> ends = new ArrayList<>();
                for (int i = 0; i < parts; i++) { Map<String, Object> e = Lab.ends(a, t, i); ends.add(e.get("read_uncommitted") + "/" + e.get("read_committed")); }
                trace.add(Lab.map("step", st, "result", r, "hw/lso", ends));
            }
            List<Object> logs = new ArrayList<>(), rc = new ArrayList<>(), ru = new ArrayList<>(), ix = new ArrayList<>();
            for (int i = 0; i < parts; i++) {
                String d = Lab.dir(1, t + "-" + i);
                logs.add(Lab.log(1, t + "-" + i).stream().map(l -> l.replaceAll("pid \\d+ ", "")).collect(Collectors.toList()));
                rc.add(Lab.readAll(t, i, "read_committed"));
                ru.add(Lab.readAll(t, i, "read_uncommitted").get("records"));
                ix.add(Files.exists(Path.of(d, "00000000000000000000.txnindex")) ? Lab.dump("--files", d + "/00000000000000000000.txnindex").lines().filter(l -> l.startsWith("version")).map(l -> l.replaceAll("producerId: \\d+ ", "")).collect(Collectors.toList()) : List.of());
            }
            Object go = Lab.attempt(() -> new TreeMap<>(a.listConsumerGroupOffsets(g).partitionsToOffsetAndMetadata().get().entrySet().stream().collect(Collectors.toMap(e -> "" + e.getKey().partition(), e -> e.getValue().offset()))));
            ps.values().forEach(p -> p.close(Duration.ofSeconds(2)));
            plain.close();
            out.add(Lab.map("name", s.get("name"), "partitions", parts, "trace", trace, "logs", logs, "txnindex", ix, "read_committed", rc, "read_uncommitted", ru, "groupOffsets", go));
        }
        Lab.finish(Lab.map("scripts", out));
    }
}
