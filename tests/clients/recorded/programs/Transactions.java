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

/** Commit, then abort, on one partition; every offset, marker, epoch and index that results. args: boot [transaction.version] */
public class Transactions {
    static final String T = "lab-tx", ID = "lab-tx-id";
    static Admin a;
    static List<Object> steps = new ArrayList<>();

    static void step(String what, Object got) throws Exception {
        steps.add(Lab.map("step", what, "result", got, "ends", Lab.ends(a, T, 0), "txn", Lab.txn(a, ID), "producers", Lab.producers(a, T, 0)));
    }

    static Object send(KafkaProducer<String, String> p, String k, String v) {
        return Lab.attempt(() -> p.send(new ProducerRecord<>(T, k, v)).get().toString());
    }

    public static void main(String[] x) throws Exception {
        Lab.boot = x[0];
        a = Lab.admin();
        Map<String, Object> o = Lab.map();
        if (x.length > 1) o.put("downgrade", Lab.attempt(() -> {
            a.updateFeatures(Map.of("transaction.version", new FeatureUpdate(Short.parseShort(x[1]), x[1].equals("0") ? FeatureUpdate.UpgradeType.SAFE_DOWNGRADE : FeatureUpdate.UpgradeType.SAFE_DOWNGRADE)), new UpdateFeaturesOptions()).all().get();
            Lab.sleep(1500);
            return "ok";
        }));
        o.put("features", new TreeMap<>(a.describeFeatures().featureMetadata().get().finalizedFeatures().entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, e -> (int) e.getValue().maxVersionLevel()))));
        Lab.topic(a, T, 1, 1);
        KafkaProducer<String, String> p = Lab.producer("transactional.id", ID);
        p.initTransactions();
        step("initTransactions", null);
        p.beginTransaction();
        step("begin", null);
        step("send k0", send(p, "k0", "committed-0"));
        step("send k1", send(p, "k1", "committed-1"));
        p.commitTransaction();
        Lab.until(5000, () -> Lab.txn(a, ID).toString().contains("CompleteCommit"));
        step("commit", null);
        p.beginTransaction();
        step("begin 2", null);
        step("send k9", send(p, "k9", "aborted-9"));
        p.abortTransaction();
        Lab.until(5000, () -> Lab.txn(a, ID).toString().contains("CompleteAbort"));
        step("abort", null);
        o.put("chapter", steps);
        o.put("read_committed", Lab.readAll(T, 0, "read_committed"));
        o.put("read_uncommitted", Lab.readAll(T, 0, "read_uncommitted"));
        // beyond the chapter: empty transactions, then an open one seen from both sides, then commit
        steps = new ArrayList<>();
        p.beginTransaction();
        p.commitTransaction();
        step("empty commit", null);
        p.beginTransaction();
        p.abortTransaction();
        step("empty abort", null);
        p.beginTransaction();
        step("send k2", send(p, "k2", "open-2"));
        try (KafkaProducer<String, String> q = Lab.producer()) { step("other producer, no transaction, k3", send(q, "k3", "plain-3")); }
        o.put("open_read_committed", Lab.readAll(T, 0, "read_committed"));
        o.put("open_read_uncommitted", Lab.readAll(T, 0, "read_uncommitted"));
        p.commitTransaction();
        Lab.until(5000, () -> Lab.txn(a, ID).toString().contains("CompleteCommit"));
        step("commit 3", null);
        p.close();
        KafkaProducer<String, String> p2 = Lab.producer("transactional.id", ID);
        p2.initTransactions();
        step("second instance initTransactions", null);
        p2.beginTransaction();
        step("second instance send k4", send(p2, "k4", "second-4"));
        p2.commitTransaction();
        Lab.until(5000, () -> Lab.txn(a, ID).toString().contains("CompleteCommit"));
        step("second instance commit", null);
        p2.close();
        o.put("beyond", steps);
        o.put("final_read_committed", Lab.readAll(T, 0, "read_committed"));
        o.put("final_read_uncommitted", Lab.readAll(T, 0, "read_uncommitted"));
        // console consumer as the chapter runs it
        String ccc = Lab.tool("consumer.ConsoleConsumer", "--bootstrap-server", Lab.boot, "--topic", T, "--from-beginning", "--timeout-ms", "2500", "--isolation-level", "read_committed", "--formatter-property", "print.offset=true");
        String ccu = Lab.tool("consumer.ConsoleConsumer", "--bootstrap-server", Lab.boot, "--topic", T, "--from-beginning", "--timeout-ms", "2500", "--formatter-property", "print.offset=true");
        Lab.save("console-consumer.read_committed", ccc);
        Lab.save("console-consumer.read_uncommitted", ccu);
        // files
        String d = Lab.dir(1, T + "-0");
        String log = Lab.dump("--deep-iteration", "--print-data-log", "--files", d + "/00000000000000000000.log");
        Lab.save("dump-log", log);
        o.put("log", Lab.shortLog(log));
        Lab.save("dump-log.no-decoder-options", Lab.dump("--files", d + "/00000000000000000000.log"));
        Lab.save("txnindex", Lab.dump("--files", d + "/00000000000000000000.txnindex"));
        o.put("txnindex", Lab.dump("--files", d + "/00000000000000000000.txnindex").lines().filter(l -> l.startsWith("version")).collect(Collectors.toList()));
        int tp = Math.abs(ID.hashCode()) % 50;
        String ts = Lab.dump("--transaction-log-decoder", "--deep-iteration", "--files", Lab.dir(1, "__transaction_state-" + tp) + "/00000000000000000000.log");
        Lab.save("transaction_state", ts);
        o.put("transaction_state_partition", tp);
        o.put("transaction_state", ts.lines().filter(l -> l.startsWith("| ")).map(l -> l.replaceAll("\\b1[78]\\d{11}\\b", "<ms>")).collect(Collectors.toList()));
        Lab.save("transactions-describe", Lab.tool("TransactionsCommand", "--bootstrap-server", Lab.boot, "describe", "--transactional-id", ID));
        Lab.save("transactions-list", Lab.tool("TransactionsCommand", "--bootstrap-server", Lab.boot, "list"));
        Lab.save("transactions-describe-producers", Lab.tool("TransactionsCommand", "--bootstrap-server", Lab.boot, "describe-producers", "--topic", T, "--partition", "0"));
        o.put("files_running", Lab.ls(d));
        Lab.term(1);
        o.put("files_after_term", Lab.ls(d));
        for (String f : Lab.ls(d)) if (f.endsWith(".snapshot")) {
            String s = Lab.dump("--files", d + "/" + f);
            Lab.save("snapshot", s);
            o.put("snapshot", s.lines().filter(l -> l.startsWith("producerId")).map(l -> l.replaceAll("\\b1[78]\\d{11}\\b", "<ms>")).collect(Collectors.toList()));
        }
        o.put("leader-epoch-checkpoint", Lab.read(d + "/leader-epoch-checkpoint"));
        o.put("txnindex_hex", HexFormat.of().formatHex(Files.readAllBytes(Path.of(d, "00000000000000000000.txnindex"))));
        o.put("log_bytes", Files.size(Path.of(d, "00000000000000000000.log")));
        Lab.finish(o);
    }
}
