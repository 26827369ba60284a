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

/** Read one, write one, offsets inside the transaction: commit, then abort. args: boot [transaction.version] */
public class ConsumeTransformProduce {
    static final String IN = "lab-in", OUT = "lab-out", G = "lab-ctp", ID = "lab-ctp-id";
    static Admin a;

    static Object committed() {
        return Lab.attempt(() -> {
            OffsetAndMetadata m = a.listConsumerGroupOffsets(G, new ListConsumerGroupOffsetsOptions().requireStable(false)).partitionsToOffsetAndMetadata().get().get(new TopicPartition(IN, 0));
            return m == null ? "none" : (Object) m.offset();
        });
    }

    static Object stable() {
        return Lab.attempt(() -> {
            OffsetAndMetadata m = a.listConsumerGroupOffsets(G, new ListConsumerGroupOffsetsOptions().requireStable(true).timeoutMs(1500)).partitionsToOffsetAndMetadata().get(1500, TimeUnit.MILLISECONDS).get(new TopicPartition(IN, 0));
            return m == null ? "none" : (Object) m.offset();
        });
    }

    public static void main(String[] x) throws Exception {
        Lab.boot = x[0];
        a = Lab.admin();
        Map<String, Object> o = Lab.map();
        if (x.length > 1) {
            a.updateFeatures(Map.of("transaction.version", new FeatureUpdate(Short.parseShort(x[1]), FeatureUpdate.UpgradeType.SAFE_DOWNGRADE)), new UpdateFeaturesOptions()).all().get();
            Lab.sleep(1500);
        }
        Lab.topic(a, IN, 1, 1);
        Lab.topic(a, OUT, 1, 1);
        try (KafkaProducer<String, String> p = Lab.producer()) { for (int i = 0; i < 3; i++) p.send(new ProducerRecord<>(IN, "k" + i, "in-" + i)).get(); }
        KafkaConsumer<String, String> c = Lab.consumer("group.id", G, "isolation.level", "read_committed");
        c.subscribe(List.of(IN));
        List<ConsumerRecord<String, String>> got = new ArrayList<>();
        while (got.size() < 3) c.poll(Duration.ofMillis(200)).forEach(got::add);
        o.put("polled", got.stream().map(r -> r.offset() + ":" + r.value()).collect(Collectors.toList()));
        KafkaProducer<String, String> p = Lab.producer("transactional.id", ID);
        p.initTransactions();
        List<Object> steps = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            ConsumerRecord<String, String> r = got.get(i);
            p.beginTransaction();
            String sent = p.send(new ProducerRecord<>(OUT, r.key(), "transformed-" + r.value())).get().toString();
            p.sendOffsetsToTransaction(Map.of(new TopicPartition(IN, 0), new OffsetAndMetadata(r.offset() + 1)), c.groupMetadata());
            Map<String, Object> s = Lab.map("txn", i + 1, "sent", sent, "groupOffset_before_end", committed(), "groupOffset_requireStable_before_end", stable(), "txnState", Lab.txn(a, ID), "outEnds", Lab.ends(a, OUT, 0));
            if (i == 0) { s.put("describe_before_commit", Lab.groups("--describe", "--group", G)); Lab.save("consumer-groups.before-commit", (String) s.remove("describe_before_commit")); p.commitTransaction(); }
            else p.abortTransaction();
            Lab.until(5000, () -> Lab.txn(a, ID).toString().contains("Complete"));
            long want = 1;
            Lab.until(3000, () -> committed().equals(want));
            s.put("groupOffset_after_end", committed());
            s.put("groupOffset_requireStable_after_end", stable());
            s.put("txnState_after", Lab.txn(a, ID));
            s.put("outEnds_after", Lab.ends(a, OUT, 0));
            steps.add(s);
        }
        o.put("steps", steps);
        o.put("consumer_position", c.position(new TopicPartition(IN, 0)));
        o.put("consumer_committed", c.committed(Set.of(new TopicPartition(IN, 0))).get(new TopicPartition(IN, 0)).offset());
        Lab.save("consumer-groups.members-active", Lab.groups("--describe", "--group", G));
        c.close();
        String g = Lab.groups("--describe", "--group", G);
        Lab.save("consumer-groups", g);
        o.put("describe", g.lines().filter(l -> l.startsWith(G)).map(l -> l.trim().replaceAll(" +", " ")).collect(Collectors.toList()));
        o.put("out_read_committed", Lab.readAll(OUT, 0, "read_committed"));
        o.put("out_read_uncommitted", Lab.readAll(OUT, 0, "read_uncommitted"));
        // A random group id could share the partition of __consumer_offsets that is dumped below.
        Lab.save("console-consumer.out.read_committed", Lab.tool("consumer.ConsoleConsumer", "--bootstrap-server", Lab.boot, "--group", "reader-1", "--topic", OUT, "--from-beginning", "--timeout-ms", "2500", "--isolation-level", "read_committed", "--formatter-property", "print.offset=true"));
        Lab.save("console-consumer.out.read_uncommitted", Lab.tool("consumer.ConsoleConsumer", "--bootstrap-server", Lab.boot, "--group", "reader-2", "--topic", OUT, "--from-beginning", "--timeout-ms", "2500", "--formatter-property", "print.offset=true"));
        // the same group again starts at the committed offset
        KafkaConsumer<String, String> c2 = Lab.consumer("group.id", G, "isolation.level", "read_committed");
        c2.subscribe(List.of(IN));
        List<ConsumerRecord<String, String>> again = new ArrayList<>();
        Lab.until(8000, () -> { c2.poll(Duration.ofMillis(200)).forEach(again::add); return again.size() >= 2; });
        o.put("restart_reads", again.stream().map(r -> r.offset() + ":" + r.value()).collect(Collectors.toList()));
        // offsets with a stale or wrong group identity
        p.beginTransaction();
        o.put("offsets_without_send_then_commit", Lab.attempt(() -> {
            p.sendOffsetsToTransaction(Map.of(new TopicPartition(IN, 0), new OffsetAndMetadata(3)), c2.groupMetadata());
            p.commitTransaction();
            Lab.until(3000, () -> committed().equals(3L));
            return committed();
        }));
        o.put("txn_after_offsets_only", Lab.txn(a, ID));
        p.beginTransaction();
        o.put("stale_generation", Lab.attempt(() -> { p.sendOffsetsToTransaction(Map.of(new TopicPartition(IN, 0), new OffsetAndMetadata(2)), new ConsumerGroupMetadata(G, 99, c2.groupMetadata().memberId(), Optional.empty())); return null; }));
        o.put("stale_generation_commit", Lab.attempt(() -> { p.commitTransaction(); return null; }));
        o.put("stale_generation_abort", Lab.attempt(() -> { p.abortTransaction(); return null; }));
        p.beginTransaction();
        o.put("unknown_member", Lab.attempt(() -> { p.sendOffsetsToTransaction(Map.of(new TopicPartition(IN, 0), new OffsetAndMetadata(2)), new ConsumerGroupMetadata(G, c2.groupMetadata().generationId(), "nobody", Optional.empty())); return null; }));
        o.put("unknown_member_abort", Lab.attempt(() -> { p.abortTransaction(); return null; }));
        p.beginTransaction();
        o.put("group_id_only", Lab.attempt(() -> { p.sendOffsetsToTransaction(Map.of(new TopicPartition(IN, 0), new OffsetAndMetadata(2)), new ConsumerGroupMetadata(G)); p.commitTransaction(); Lab.until(3000, () -> committed().equals(2L)); return committed(); }));
        c2.close();
        p.close();
        int gp = Math.abs(G.hashCode()) % 50, tp = Math.abs(ID.hashCode()) % 50;
        String off = Lab.dump("--offsets-decoder", "--deep-iteration", "--files", Lab.dir(1, "__consumer_offsets-" + gp) + "/00000000000000000000.log");
        Lab.save("consumer_offsets", off);
        o.put("consumer_offsets_partition", gp);
        o.put("consumer_offsets_log", Lab.shortLog(off));
        o.put("consumer_offsets_records", off.lines().filter(l -> l.startsWith("| ")).map(l -> l.replaceAll("\\b1[78]\\d{11}\\b", "<ms>").replaceAll("[0-9a-f]{8}-[0-9a-f-]{27}", "<uuid>").replaceAll("(\"topicId\":\")[^\"]{22}", "$1<topic id>").replaceAll("\"(subscription|assignment)\":\"[^\"]*\"", "\"$1\":\"<bytes>\"")).collect(Collectors.toList()));
        Lab.save("transaction_state", Lab.dump("--transaction-log-decoder", "--deep-iteration", "--files", Lab.dir(1, "__transaction_state-" + tp) + "/00000000000000000000.log"));
        o.put("out_log", Lab.log(1, OUT + "-0"));
        Lab.save("out.dump-log", Lab.dump("--deep-iteration", "--print-data-log", "--files", Lab.dir(1, OUT + "-0") + "/00000000000000000000.log"));
        Lab.finish(o);
    }
}
