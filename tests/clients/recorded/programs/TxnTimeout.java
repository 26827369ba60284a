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

/** A transaction left open past transaction.timeout.ms; what blocks and what frees it. args: boot transaction.version timeoutMs */
public class TxnTimeout {
    static Admin a;
    static int n = 0;
    static String timeout;

    static KafkaProducer<String, String> of(String id) { return Lab.producer("transactional.id", id, "transaction.timeout.ms", timeout, "max.block.ms", "8000", "delivery.timeout.ms", "10000", "request.timeout.ms", "5000", "linger.ms", "0"); }
    static Object send(KafkaProducer<String, String> p, String t, String v) { return Lab.attempt(() -> p.send(new ProducerRecord<>(t, "k", v)).get().toString()); }
    static Object act(Runnable r) { return Lab.attempt(() -> { r.run(); return null; }); }
    interface Case { void run(String t, String id, KafkaProducer<String, String> p, Map<String, Object> m) throws Exception; }

    static Map<String, Object> run(String what, Case c) throws Exception {
        String t = "lab-late-" + (++n), id = "lab-late-id-" + n;
        Lab.topic(a, t, 1, 1);
        Map<String, Object> m = Lab.map("case", what);
        try (KafkaProducer<String, String> p = of(id)) {
            p.initTransactions();
            c.run(t, id, p, m);
            Lab.until(3000, () -> !Lab.txn(a, id).toString().contains("Prepare"));
            m.put("txn", Lab.txn(a, id));
            m.put("ends", Lab.ends(a, t, 0));
            m.put("log", Lab.log(1, t + "-0"));
        }
        return m;
    }

    static void expire(String t, Map<String, Object> m, String id) {
        m.put("txn_open", Lab.txn(a, id));
        m.put("ms_until_aborted", Lab.until(40000, () -> Lab.ends(a, t, 0).get("read_committed").equals(2L)));
        m.put("txn_after_timeout", Lab.txn(a, id));
        m.put("producers_after_timeout", Lab.producers(a, t, 0));
    }

    public static void main(String[] x) throws Exception {
        Lab.boot = x[0];
        a = Lab.admin();
        timeout = x[2];
        if (!x[1].equals("2")) {
            a.updateFeatures(Map.of("transaction.version", new FeatureUpdate(Short.parseShort(x[1]), FeatureUpdate.UpgradeType.SAFE_DOWNGRADE)), new UpdateFeaturesOptions()).all().get();
            Lab.sleep(1500);
        }
        List<Object> o = new ArrayList<>();
        o.add(run("one record, idle past the timeout, then send, commit, abort, and a new transaction", (t, id, p, m) -> {
            p.beginTransaction();
            m.put("send", send(p, t, "a"));
            expire(t, m, id);
            m.put("send_after", send(p, t, "b"));
            m.put("commit_after", act(p::commitTransaction));
            m.put("abort_after", act(p::abortTransaction));
            m.put("begin_again", act(p::beginTransaction));
            m.put("send_again", send(p, t, "c"));
            m.put("commit_again", act(p::commitTransaction));
        }));
        o.add(run("one record, idle past the timeout, then commit directly, then abort, then a new transaction", (t, id, p, m) -> {
            p.beginTransaction();
            m.put("send", send(p, t, "a"));
            expire(t, m, id);
            m.put("commit_after", act(p::commitTransaction));
            m.put("abort_after", act(p::abortTransaction));
            m.put("begin_again", act(p::beginTransaction));
            m.put("send_again", send(p, t, "c"));
            m.put("commit_again", act(p::commitTransaction));
        }));
        o.add(run("one record, idle past the timeout, then abort directly, then a new transaction", (t, id, p, m) -> {
            p.beginTransaction();
            m.put("send", send(p, t, "a"));
            expire(t, m, id);
            m.put("abort_after", act(p::abortTransaction));
            m.put("begin_again", act(p::beginTransaction));
            m.put("send_again", send(p, t, "c"));
            m.put("commit_again", act(p::commitTransaction));
        }));
        o.add(run("begun, nothing sent, idle past the timeout, then one record and commit", (t, id, p, m) -> {
            p.beginTransaction();
            Lab.sleep(Long.parseLong(timeout) + 1500);
            m.put("send", send(p, t, "a"));
            m.put("commit", act(p::commitTransaction));
        }));
        o.add(run("hanging transaction: a read_committed reader waits behind it, then moves on", (t, id, p, m) -> {
            TopicPartition tp = new TopicPartition(t, 0);
            // endOffsets() waits behind the reader's fetch, which must end well before the transaction does.
            try (KafkaProducer<String, String> q = Lab.producer(); KafkaConsumer<String, String> c = Lab.consumer("isolation.level", "read_committed", "fetch.max.wait.ms", "50"); KafkaConsumer<String, String> u = Lab.consumer()) {
                m.put("plain_before", send(q, t, "p0"));
                p.beginTransaction();
                long t0 = System.currentTimeMillis();
                m.put("txn_send", send(p, t, "hang"));
                m.put("plain_after", List.of(send(q, t, "p1"), send(q, t, "p2")));
                c.assign(List.of(tp));
                u.assign(List.of(tp));
                List<String> early = new ArrayList<>();
                long stop = t0 + 1500;
                while (System.currentTimeMillis() < stop) c.poll(Duration.ofMillis(100)).forEach(r -> early.add(r.offset() + "=" + r.value()));
                m.put("reader_while_open", early);
                m.put("reader_position_while_open", c.position(tp));
                m.put("reader_lag_while_open", c.currentLag(tp).orElse(-1));
                m.put("reader_endOffset_while_open", c.endOffsets(List.of(tp)).get(tp));
                List<String> un = new ArrayList<>();
                Lab.until(3000, () -> { u.poll(Duration.ofMillis(100)).forEach(r -> un.add(r.offset() + "=" + r.value())); return un.size() >= 4; });
                m.put("read_uncommitted_meanwhile", un);
                m.put("ends_while_open", Lab.ends(a, t, 0));
                m.put("producers_while_open", Lab.producers(a, t, 0));
                Lab.save("describe-producers.hanging", Lab.tool("TransactionsCommand", "--bootstrap-server", Lab.boot, "describe-producers", "--topic", t, "--partition", "0"));
                Lab.save("list.hanging", Lab.tool("TransactionsCommand", "--bootstrap-server", Lab.boot, "list"));
                Lab.save("describe.hanging", Lab.tool("TransactionsCommand", "--bootstrap-server", Lab.boot, "describe", "--transactional-id", id));
                List<String> late = new ArrayList<>();
                long[] first = {-1};
                Lab.until(40000, () -> { c.poll(Duration.ofMillis(50)).forEach(r -> { if (first[0] < 0) first[0] = System.currentTimeMillis() - t0; late.add(r.offset() + "=" + r.value()); }); return late.size() >= 2; });
                m.put("reader_after", late);
                m.put("ms_from_open_to_first_record", first[0]);
                m.put("reader_position_after", c.position(tp));
                m.put("ends_after", Lab.ends(a, t, 0));
                m.put("producer_commit_after", act(p::commitTransaction));
                m.put("producer_abort_after", act(p::abortTransaction));
            }
        }));
        o.add(Lab.map("case", "timeout above transaction.max.timeout.ms", "initTransactions", Lab.attempt(() -> { try (KafkaProducer<String, String> p = Lab.producer("transactional.id", "lab-late-max", "transaction.timeout.ms", "900001")) { p.initTransactions(); return null; } })));
        o.add(Lab.map("case", "timeout of 5 ms, as chapter 003 sets it: initTransactions, ten sends of one record each, commit", "result", Lab.attempt(() -> {
            Lab.topic(a, "lab-late-5ms", 1, 1);
            try (KafkaProducer<String, String> p = Lab.producer("transactional.id", "lab-late-5ms", "transaction.timeout.ms", "5", "delivery.timeout.ms", "10000", "request.timeout.ms", "5000")) {
                p.initTransactions();
                p.beginTransaction();
                List<Object> sends = new ArrayList<>();
                for (int i = 0; i < 10; i++) sends.add(send(p, "lab-late-5ms", "value" + i));
                return Lab.map("sends", sends, "commit", act(p::commitTransaction));
            }
        })));
        Lab.finish(Lab.map("timeoutMs", timeout, "cases", o));
    }
}
