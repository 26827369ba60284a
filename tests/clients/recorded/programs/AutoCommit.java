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

/** What automatic commits lose and repeat. args: boot | boot child TOPIC GROUP MODE */
public class AutoCommit {
    static Admin a;

    static Object committed(String g, String t) throws Exception {
        OffsetAndMetadata m = a.listConsumerGroupOffsets(g).partitionsToOffsetAndMetadata().get().get(new TopicPartition(t, 0));
        return m == null ? "none" : (Object) m.offset();
    }

    public static void main(String[] x) throws Exception {
        Lab.boot = x[0];
        if (x.length > 1) { child(x[2], x[3], x[4]); return; }
        a = Lab.admin();
        Map<String, Object> o = Lab.map();
        for (String mode : List.of("die_after_first_poll", "die_after_interval_without_poll", "die_after_interval_and_poll", "close_after_first_poll", "close_mid_batch", "unsubscribe_after_first_poll", "commit_on_poll_before_handling", "close_with_auto_commit_off", "die_by_exception_and_close", "seek_then_close")) {
            String t = "auto-" + mode.replace('_', '-'), g = "g-" + mode.replace('_', '-');
            Lab.topic(a, t, 1, 1);
            try (KafkaProducer<String, String> p = Lab.producer()) { for (int i = 0; i < 10; i++) p.send(new ProducerRecord<>(t, "k" + i, "v" + i)).get(); }
            List<String> out = Lab.child("child", t, g, mode);
            o.put(mode, Lab.map("child", out, "committed", committed(g, t)));
        }
        // no group id
        o.put("auto_commit_without_group", Lab.attempt(() -> { Lab.consumer("enable.auto.commit", true).close(); return null; }));
        try (KafkaConsumer<String, String> c = Lab.consumer()) {
            c.assign(List.of(new TopicPartition("auto-close-mid-batch", 0)));
            o.put("commitSync_without_group", Lab.attempt(() -> { c.commitSync(); return null; }));
            o.put("subscribe_without_group", Lab.attempt(() -> { c.unsubscribe(); c.subscribe(List.of("auto-close-mid-batch")); return null; }));
        }
        Lab.finish(o);
    }

    static void child(String t, String g, String mode) {
        KafkaConsumer<String, String> c = Lab.consumer("group.id", g, "enable.auto.commit", !mode.equals("close_with_auto_commit_off"), "auto.commit.interval.ms", 1000, "max.poll.records", 5, "session.timeout.ms", 6000);
        c.subscribe(List.of(t));
        TopicPartition tp = new TopicPartition(t, 0);
        ConsumerRecords<String, String> r = ConsumerRecords.empty();
        while (r.isEmpty()) r = c.poll(Duration.ofMillis(300));
        System.out.println("first poll " + r.count() + " records, position " + c.position(tp));
        switch (mode) {
            case "die_after_first_poll" -> halt();
            case "die_after_interval_without_poll" -> { Lab.sleep(2500); halt(); }
            case "die_after_interval_and_poll" -> { Lab.sleep(1500); System.out.println("second poll " + c.poll(Duration.ofMillis(300)).count() + " records, position " + c.position(tp)); Lab.sleep(500); halt(); }
            case "close_after_first_poll", "close_with_auto_commit_off" -> c.close();
            case "close_mid_batch" -> { System.out.println("handled only offset 0"); c.close(); }
            case "unsubscribe_after_first_poll" -> { c.unsubscribe(); System.out.println("unsubscribed"); halt(); }
            case "commit_on_poll_before_handling" -> {
                Lab.sleep(1200);
                System.out.println("second poll " + c.poll(Duration.ofMillis(300)).count());
                System.out.println("handled nothing; committed sees " + c.committed(Set.of(tp)).get(tp));
                halt();
            }
            case "die_by_exception_and_close" -> { try (c) { throw new IllegalStateException("handler failed on offset 2"); } catch (IllegalStateException e) { System.out.println("closed by try-with-resources after: " + e.getMessage()); } }
            case "seek_then_close" -> { c.seek(tp, 2); c.close(); }
            default -> { }
        }
        System.out.println("closed");
        System.out.flush();
        Runtime.getRuntime().halt(0);
    }

    static void halt() { System.out.println("dies"); System.out.flush(); Runtime.getRuntime().halt(9); }
}
