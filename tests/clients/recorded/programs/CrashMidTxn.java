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

/** A producer crashes in a transaction, and restarts with the same transactional.id. args: boot [transaction.version] | boot child TOPIC ID */
public class CrashMidTxn {
    static Admin a;

    public static void main(String[] x) throws Exception {
        Lab.boot = x[0];
        if (x.length > 1 && x[1].equals("child")) {
            KafkaProducer<String, String> p = Lab.producer("transactional.id", x[3]);
            p.initTransactions();
            p.beginTransaction();
            System.out.println(p.send(new ProducerRecord<>(x[2], "k0", "lost-0")).get());
            System.out.println(p.send(new ProducerRecord<>(x[2], "k1", "lost-1")).get());
            System.out.flush();
            Runtime.getRuntime().halt(9);
        }
        a = Lab.admin();
        if (x.length > 1) {
            a.updateFeatures(Map.of("transaction.version", new FeatureUpdate(Short.parseShort(x[1]), FeatureUpdate.UpgradeType.SAFE_DOWNGRADE)), new UpdateFeaturesOptions()).all().get();
            Lab.sleep(1500);
        }
        String t = "lab-crash", id = "lab-crash-id";
        Lab.topic(a, t, 1, 1);
        Map<String, Object> o = Lab.map("child", Lab.child("child", t, id));
        o.put("txn_after_crash", Lab.txn(a, id));
        o.put("ends_after_crash", Lab.ends(a, t, 0));
        o.put("producers_after_crash", Lab.producers(a, t, 0));
        o.put("read_committed_after_crash", Lab.readAll(t, 0, "read_committed"));
        KafkaProducer<String, String> p = Lab.producer("transactional.id", id);
        long t0 = System.currentTimeMillis();
        p.initTransactions();
        o.put("init_ms", System.currentTimeMillis() - t0);
        o.put("ends_right_after_init", Lab.ends(a, t, 0));
        o.put("txn_after_init", Lab.txn(a, id));
        o.put("producers_after_init", Lab.producers(a, t, 0));
        p.beginTransaction();
        o.put("send", Lab.attempt(() -> p.send(new ProducerRecord<>(t, "k2", "kept-2")).get().toString()));
        p.commitTransaction();
        Lab.until(3000, () -> Lab.txn(a, id).toString().contains("CompleteCommit"));
        o.put("txn_after_commit", Lab.txn(a, id));
        o.put("read_committed", Lab.readAll(t, 0, "read_committed"));
        o.put("read_uncommitted", Lab.readAll(t, 0, "read_uncommitted"));
        p.close();
        // close() of a live producer with an open transaction
        KafkaProducer<String, String> q = Lab.producer("transactional.id", id + "-close");
        q.initTransactions();
        q.beginTransaction();
        o.put("close_send", Lab.attempt(() -> q.send(new ProducerRecord<>(t, "k3", "closed-3")).get().toString()));
        q.close();
        Lab.until(3000, () -> Lab.txn(a, id + "-close").toString().contains("Complete"));
        o.put("txn_after_close_with_open_transaction", Lab.txn(a, id + "-close"));
        o.put("ends_after_close", Lab.ends(a, t, 0));
        o.put("log", Lab.log(1, t + "-0"));
        String d = Lab.dir(1, t + "-0");
        Lab.save("dump-log", Lab.dump("--deep-iteration", "--print-data-log", "--files", d + "/00000000000000000000.log"));
        String ix = Lab.dump("--files", d + "/00000000000000000000.txnindex");
        Lab.save("txnindex", ix);
        o.put("txnindex", ix.lines().filter(l -> l.startsWith("version")).collect(Collectors.toList()));
        String ts = Lab.dump("--transaction-log-decoder", "--deep-iteration", "--files", Lab.dir(1, "__transaction_state-" + Math.abs(id.hashCode()) % 50) + "/00000000000000000000.log");
        Lab.save("transaction_state", ts);
        o.put("transaction_state", ts.lines().filter(l -> l.startsWith("| ")).map(l -> l.replaceAll("\\b1[78]\\d{11}\\b", "<ms>")).collect(Collectors.toList()));
        // broker killed while a transaction is open: the transaction is still open after the restart
        KafkaProducer<String, String> b = Lab.producer("transactional.id", id + "-broker");
        b.initTransactions();
        b.beginTransaction();
        o.put("broker_send_before", Lab.attempt(() -> b.send(new ProducerRecord<>(t, "k4", "before-4")).get().toString()));
        Lab.launcher("kill", "1");
        Lab.sleep(500);
        Lab.launcher("start", "1");
        o.put("broker_send_after_restart", Lab.attempt(() -> b.send(new ProducerRecord<>(t, "k5", "after-5")).get().toString()));
        o.put("broker_commit", Lab.attempt(() -> { b.commitTransaction(); return null; }));
        b.close();
        Lab.until(5000, () -> Lab.txn(a, id + "-broker").toString().contains("CompleteCommit"));
        o.put("broker_read_committed", Lab.readAll(t, 0, "read_committed"));
        o.put("broker_log", Lab.log(1, t + "-0"));
        Lab.finish(o);
    }
}
