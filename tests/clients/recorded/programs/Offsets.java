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

/** A consumer's start position, seeks and offset errors, and the output of the offset tools. args: boot */
public class Offsets {
    static Admin a;
    static final TopicPartition TP = new TopicPartition("off", 0);

    static Object start(Object... conf) {
        return Lab.attempt(() -> {
            try (KafkaConsumer<String, String> c = Lab.consumer(conf)) {
                c.assign(List.of(TP));
                List<Long> got = new ArrayList<>();
                long end = System.currentTimeMillis() + 1500;
                while (System.currentTimeMillis() < end) c.poll(Duration.ofMillis(100)).forEach(r -> got.add(r.offset()));
                return Lab.map("first", got.isEmpty() ? null : got.get(0), "count", got.size(), "position", c.position(TP));
            }
        });
    }

    static Object seek(long to, String reset) {
        return Lab.attempt(() -> {
            try (KafkaConsumer<String, String> c = Lab.consumer("auto.offset.reset", reset)) {
                c.assign(List.of(TP));
                c.seek(TP, to);
                List<Long> got = new ArrayList<>();
                long end = System.currentTimeMillis() + 1500;
                while (System.currentTimeMillis() < end) c.poll(Duration.ofMillis(100)).forEach(r -> got.add(r.offset()));
                return Lab.map("first", got.isEmpty() ? null : got.get(0), "count", got.size(), "position", c.position(TP));
            }
        });
    }

    public static void main(String[] x) throws Exception {
        Lab.boot = x[0];
        a = Lab.admin();
        Map<String, Object> o = Lab.map();
        Lab.topic(a, "off", 1, 1);
        long now = System.currentTimeMillis();
        long[] age = {7200, 5400, 3500, 1800, 1700, 600, 60, 30, 1, 0};
        try (KafkaProducer<String, String> p = Lab.producer("linger.ms", 0)) { for (int i = 0; i < 10; i++) p.send(new ProducerRecord<>("off", 0, now - age[i] * 1000, "k" + i, "v" + i)).get(); }
        o.put("record_ages_s", age);
        for (String r : List.of("earliest", "latest", "none", "by_duration:PT1H", "by_duration:PT10M5S", "by_duration:P1D", "by_duration:PT0S")) o.put("reset_" + r, start("auto.offset.reset", r, "group.id", "new-" + r.replaceAll("\\W", "-")));
        o.put("reset_latest_without_group", start("auto.offset.reset", "latest"));
        o.put("reset_none_without_group", start("auto.offset.reset", "none"));
        for (String bad : List.of("newest", "by_duration:1h", "by_duration:-PT1H", "by_duration:")) o.put("reset_bad_" + bad, Lab.attempt(() -> { Lab.consumer("auto.offset.reset", bad).close(); return null; }));
        for (String r : List.of("earliest", "latest", "none")) for (long to : new long[] {0, 4, 9, 10, 11, 1000}) o.put("seek_" + to + "_reset_" + r, seek(to, r));
        o.put("seek_negative", seek(-1, "earliest"));
        try (KafkaConsumer<String, String> c = Lab.consumer()) {
            o.put("poll_without_subscription", Lab.attempt(() -> { c.poll(Duration.ofMillis(100)); return null; }));
            o.put("seek_unassigned", Lab.attempt(() -> { c.seek(TP, 1); return null; }));
            o.put("position_unassigned", Lab.attempt(() -> c.position(TP)));
            c.assign(List.of(TP));
            o.put("subscribe_after_assign", Lab.attempt(() -> { c.subscribe(List.of("off")); return null; }));
            o.put("committed_without_group", Lab.attempt(() -> c.committed(Set.of(TP)).toString()));
            Map<String, Object> ft = Lab.map();
            for (long[] q : new long[][] {{8000, 0}, {7200, 0}, {6000, 0}, {3500, 0}, {1750, 0}, {0, 0}, {-10, 0}}) ft.put(q[0] + "s ago", Lab.attempt(() -> { OffsetAndTimestamp t = c.offsetsForTimes(Map.of(TP, now - q[0] * 1000)).get(TP); return t == null ? "null" : Lab.map("offset", t.offset(), "age_s", (now - t.timestamp()) / 1000, "leaderEpoch", t.leaderEpoch().orElse(-1)); }));
            o.put("offsetsForTimes", ft);
            o.put("offsetsForTimes_negative", Lab.attempt(() -> c.offsetsForTimes(Map.of(TP, -1L)).toString()));
            o.put("beginning_end", c.beginningOffsets(List.of(TP)).get(TP) + " " + c.endOffsets(List.of(TP)).get(TP));
        }
        try (KafkaConsumer<String, String> c = Lab.consumer("group.id", "committer")) {
            c.assign(List.of(TP));
            o.put("committed_none", String.valueOf(c.committed(Set.of(TP)).get(TP)));
            o.put("commit_beyond_end", Lab.attempt(() -> { c.commitSync(Map.of(TP, new OffsetAndMetadata(500))); return c.committed(Set.of(TP)).get(TP).offset(); }));
            o.put("commit_lower", Lab.attempt(() -> { c.commitSync(Map.of(TP, new OffsetAndMetadata(2, "note"))); return c.committed(Set.of(TP)).get(TP).toString(); }));
            o.put("commit_negative", Lab.attempt(() -> { c.commitSync(Map.of(TP, new OffsetAndMetadata(-1))); return null; }));
            o.put("commit_metadata_4096", Lab.attempt(() -> { c.commitSync(Map.of(TP, new OffsetAndMetadata(2, "m".repeat(4096)))); return null; }));
            o.put("commit_metadata_4097", Lab.attempt(() -> { c.commitSync(Map.of(TP, new OffsetAndMetadata(2, "m".repeat(4097)))); return null; }));
            o.put("commit_unknown_topic", Lab.attempt(() -> { c.commitSync(Map.of(new TopicPartition("ghost", 0), new OffsetAndMetadata(2)), Duration.ofSeconds(3)); return null; }));
            o.put("commit_unknown_partition", Lab.attempt(() -> { c.commitSync(Map.of(new TopicPartition("off", 7), new OffsetAndMetadata(2)), Duration.ofSeconds(3)); return null; }));
            c.commitSync(Map.of(TP, new OffsetAndMetadata(500)));
        }
        o.put("start_from_commit_beyond_end_earliest", start("group.id", "committer", "auto.offset.reset", "earliest"));
        o.put("start_from_commit_beyond_end_none", start("group.id", "committer", "auto.offset.reset", "none"));
        a.deleteRecords(Map.of(TP, RecordsToDelete.beforeOffset(4))).all().get();
        a.alterConsumerGroupOffsets("behind", Map.of(TP, new OffsetAndMetadata(1))).all().get();
        for (String r : List.of("earliest", "latest", "none")) o.put("committed_below_log_start_reset_" + r, start("group.id", "behind", "auto.offset.reset", r));
        Lab.save("consumer-groups.below-log-start", Lab.groups("--describe", "--group", "behind"));
        Lab.save("consumer-groups.beyond-end", Lab.groups("--describe", "--group", "committer"));
        // console consumer
        Lab.topic(a, "con", 2, 1);
        try (KafkaProducer<String, String> p = Lab.producer("linger.ms", 0)) {
            ProducerRecord<String, String> r = new ProducerRecord<>("con", 0, 1700000000000L, "k0", "v0");
            r.headers().add("h1", "a".getBytes()).add("h2", null);
            p.send(r).get();
            p.send(new ProducerRecord<>("con", 0, 1700000000001L, null, "v1")).get();
            p.send(new ProducerRecord<>("con", 0, 1700000000002L, "k2", (String) null)).get();
            p.send(new ProducerRecord<>("con", 1, 1700000000003L, "k3", "中文")).get();
        }
        String[][] shapes = {{}, {"print.offset=true"}, {"print.key=true"}, {"print.timestamp=true", "print.partition=true", "print.offset=true", "print.headers=true", "print.key=true"}, {"print.epoch=true", "print.delivery=true", "print.offset=true"}, {"print.key=true", "key.separator=|", "null.literal=NIL"}, {"print.key=true", "print.value=false"}};
        List<Object> cc = new ArrayList<>();
        for (String[] s : shapes) {
            List<String> args = new ArrayList<>(List.of("--bootstrap-server", Lab.boot, "--topic", "con", "--partition", "0", "--offset", "earliest", "--max-messages", "3"));
            for (String q : s) { args.add("--formatter-property"); args.add(q); }
            String t = Lab.tool("consumer.ConsoleConsumer", args.toArray(new String[0]));
            cc.add(Lab.map("properties", s, "output", t));
            Lab.save("console-consumer." + cc.size(), t);
        }
        o.put("console_consumer", cc);
        o.put("console_consumer_old_property_option", Lab.tool("consumer.ConsoleConsumer", "--bootstrap-server", Lab.boot, "--topic", "con", "--partition", "1", "--offset", "earliest", "--max-messages", "1", "--property", "print.offset=true"));
        o.put("console_consumer_timeout", Lab.tool("consumer.ConsoleConsumer", "--bootstrap-server", Lab.boot, "--topic", "con", "--from-beginning", "--timeout-ms", "3000"));
        for (String t : List.of("-1", "-2", "-3", "-4", "-5", "1700000000002", "1800000000000000")) o.put("get_offsets_" + t, Lab.tool("GetOffsetShell", "--bootstrap-server", Lab.boot, "--topic", "con", "--time", t));
        String[][] resets = {{"--to-earliest"}, {"--to-latest"}, {"--to-offset", "1"}, {"--to-offset", "99"}, {"--shift-by", "-1"}, {"--to-datetime", "2023-11-14T22:13:20.002"}, {"--by-duration", "PT1H"}};
        a.alterConsumerGroupOffsets("resetme", Map.of(new TopicPartition("con", 0), new OffsetAndMetadata(2), new TopicPartition("con", 1), new OffsetAndMetadata(1))).all().get();
        for (String[] r : resets) o.put("reset_offsets_dry_run " + String.join(" ", r), Lab.groups(Lab.with(r, "--reset-offsets", "--group", "resetme", "--topic", "con", "--dry-run")));
        Lab.save("reset-offsets.dry-run", Lab.groups("--reset-offsets", "--group", "resetme", "--topic", "con", "--dry-run", "--to-earliest"));
        Lab.save("reset-offsets.execute", Lab.groups("--reset-offsets", "--group", "resetme", "--topic", "con", "--execute", "--to-earliest"));
        Lab.save("consumer-groups.after-reset", Lab.groups("--describe", "--group", "resetme"));
        o.put("delete_offsets", Lab.groups("--delete-offsets", "--group", "resetme", "--topic", "con:1"));
        o.put("delete_group", Lab.groups("--delete", "--group", "resetme"));
        o.put("delete_unknown_group", Lab.groups("--delete", "--group", "no-such-group"));
        o.put("describe_unknown_group", Lab.groups("--describe", "--group", "no-such-group"));
        o.put("describe_unknown_group_state", Lab.groups("--describe", "--group", "no-such-group", "--state"));
        o.put("describe_unknown_group_members", Lab.groups("--describe", "--group", "no-such-group", "--members"));
        Lab.finish(o);
    }
}
