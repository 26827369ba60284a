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

/** What a zombie sees once a second producer has taken its transactional.id. args: boot [transaction.version] */
public class Fencing {
    static Admin a;
    static int n = 0;

    static KafkaProducer<String, String> of(String id) { return Lab.producer("transactional.id", id, "max.block.ms", "8000", "delivery.timeout.ms", "10000", "request.timeout.ms", "5000", "linger.ms", "0"); }

    static Object send(KafkaProducer<String, String> p, String t, String v) { return Lab.attempt(() -> p.send(new ProducerRecord<>(t, "k", v)).get().toString()); }

    static Object act(Runnable r) { return Lab.attempt(() -> { r.run(); return null; }); }

    interface Case { void run(String t, String id, KafkaProducer<String, String> z, Map<String, Object> m) throws Exception; }

    static Map<String, Object> run(String what, Case c) throws Exception {
        String t = "lab-fence-" + (++n), id = "lab-fence-id-" + n;
        Lab.topic(a, t, 1, 1);
        KafkaProducer<String, String> z = of(id);
        z.initTransactions();
        Map<String, Object> m = Lab.map("case", what, "topic", t);
        c.run(t, id, z, m);
        Lab.until(3000, () -> !Lab.txn(a, id).toString().contains("Prepare"));
        m.put("txn", Lab.txn(a, id));
        m.put("ends", Lab.ends(a, t, 0));
        m.put("log", Lab.log(1, t + "-0"));
        m.put("close", act(() -> z.close(Duration.ofSeconds(2))));
        return m;
    }

    static KafkaProducer<String, String> take(String id, Map<String, Object> m) {
        KafkaProducer<String, String> q = of(id);
        m.put("second_initTransactions", act(q::initTransactions));
        m.put("txn_after_takeover", Lab.txn(a, id));
        return q;
    }

    public static void main(String[] x) throws Exception {
        Lab.boot = x[0];
        a = Lab.admin();
        if (x.length > 1) {
            a.updateFeatures(Map.of("transaction.version", new FeatureUpdate(Short.parseShort(x[1]), FeatureUpdate.UpgradeType.SAFE_DOWNGRADE)), new UpdateFeaturesOptions()).all().get();
            Lab.sleep(1500);
        }
        List<Object> o = new ArrayList<>();
        o.add(run("zombie has an open transaction with one record; second takes over and commits one; zombie sends again, then commit, abort", (t, id, z, m) -> {
            z.beginTransaction();
            m.put("zombie_send_before", send(z, t, "z1"));
            KafkaProducer<String, String> q = take(id, m);
            q.beginTransaction();
            m.put("second_send", send(q, t, "s1"));
            m.put("second_commit", act(q::commitTransaction));
            m.put("zombie_send_after", send(z, t, "z2"));
            m.put("zombie_commit", act(z::commitTransaction));
            m.put("zombie_abort", act(z::abortTransaction));
            m.put("zombie_begin", act(z::beginTransaction));
            m.put("zombie_init", act(z::initTransactions));
            q.close();
        }));
        o.add(run("open transaction with one record; second only initialises; zombie commits directly", (t, id, z, m) -> {
            z.beginTransaction();
            m.put("zombie_send_before", send(z, t, "z1"));
            KafkaProducer<String, String> q = take(id, m);
            m.put("zombie_commit", act(z::commitTransaction));
            m.put("zombie_abort", act(z::abortTransaction));
            m.put("zombie_begin", act(z::beginTransaction));
            q.close();
        }));
        o.add(run("open transaction with one record; second only initialises; zombie aborts directly", (t, id, z, m) -> {
            z.beginTransaction();
            m.put("zombie_send_before", send(z, t, "z1"));
            KafkaProducer<String, String> q = take(id, m);
            m.put("zombie_abort", act(z::abortTransaction));
            m.put("zombie_begin", act(z::beginTransaction));
            q.close();
        }));
        o.add(run("open transaction with one record; second only initialises; zombie sends again", (t, id, z, m) -> {
            z.beginTransaction();
            m.put("zombie_send_before", send(z, t, "z1"));
            KafkaProducer<String, String> q = take(id, m);
            m.put("zombie_send_after", send(z, t, "z2"));
            m.put("zombie_send_again", send(z, t, "z3"));
            m.put("zombie_abort", act(z::abortTransaction));
            m.put("zombie_begin", act(z::beginTransaction));
            q.close();
        }));
        o.add(run("begun but nothing sent; second only initialises; zombie sends its first record", (t, id, z, m) -> {
            z.beginTransaction();
            KafkaProducer<String, String> q = take(id, m);
            m.put("zombie_send", send(z, t, "z1"));
            m.put("zombie_abort", act(z::abortTransaction));
            q.close();
        }));
        o.add(run("begun but nothing sent; second only initialises; zombie commits the empty transaction, then begins and sends", (t, id, z, m) -> {
            z.beginTransaction();
            KafkaProducer<String, String> q = take(id, m);
            m.put("zombie_empty_commit", act(z::commitTransaction));
            m.put("zombie_begin", act(z::beginTransaction));
            m.put("zombie_send", send(z, t, "z1"));
            q.close();
        }));
        o.add(run("zombie sends offsets", (t, id, z, m) -> {
            z.beginTransaction();
            m.put("zombie_send_before", send(z, t, "z1"));
            KafkaProducer<String, String> q = take(id, m);
            m.put("zombie_sendOffsets", act(() -> z.sendOffsetsToTransaction(Map.of(new TopicPartition(t, 0), new OffsetAndMetadata(1)), new ConsumerGroupMetadata("lab-fence-group"))));
            m.put("zombie_abort", act(z::abortTransaction));
            q.close();
        }));
        o.add(run("fenceProducers by the admin client while a transaction is open; the producer commits", (t, id, z, m) -> {
            z.beginTransaction();
            m.put("send_before", send(z, t, "z1"));
            m.put("fenceProducers", Lab.attempt(() -> { a.fenceProducers(List.of(id)).all().get(); return null; }));
            m.put("commit", act(z::commitTransaction));
        }));
        o.add(run("records of the open transaction still unsent (linger) when fenced: flush and commit", (t, id, z, m) -> {
            try (KafkaProducer<String, String> l = Lab.producer("transactional.id", id, "linger.ms", "60000", "delivery.timeout.ms", "70000", "request.timeout.ms", "5000")) {
                l.initTransactions();
                l.beginTransaction();
                Future<RecordMetadata> f = l.send(new ProducerRecord<>(t, "k", "late"));
                KafkaProducer<String, String> q = take(id, m);
                m.put("commit", act(l::commitTransaction));
                m.put("future", Lab.attempt(() -> f.get().toString()));
                q.close();
            }
        }));
        o.add(run("two calls out of order", (t, id, z, m) -> {
            m.put("send_without_begin", send(z, t, "v"));
            m.put("commit_without_begin", act(z::commitTransaction));
            m.put("abort_without_begin", act(z::abortTransaction));
            z.beginTransaction();
            m.put("begin_twice", act(z::beginTransaction));
            m.put("init_twice", act(z::initTransactions));
            z.abortTransaction();
            KafkaProducer<String, String> u = of(id + "-u");
            m.put("begin_without_init", act(u::beginTransaction));
            m.put("send_without_init", send(u, t, "v"));
            u.close(Duration.ZERO);
            KafkaProducer<String, String> w = Lab.producer();
            m.put("init_without_transactional_id", act(w::initTransactions));
            w.close();
        }));
        Lab.finish(Lab.map("cases", o));
    }
}
