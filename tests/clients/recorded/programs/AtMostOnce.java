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

/** Commits, crashes before processing, and restarts in the same group. args: boot | boot child */
public class AtMostOnce {
    static final String T = "lab-semantics-amo", G = "lab.amo";

    public static void main(String[] x) throws Exception {
        Lab.boot = x[0];
        if (x.length > 1) {
            KafkaConsumer<String, String> c = Lab.consumer("group.id", G, "session.timeout.ms", 6000);
            c.subscribe(List.of(T));
            ConsumerRecords<String, String> r = ConsumerRecords.empty();
            while (r.isEmpty()) r = c.poll(Duration.ofMillis(500));
            System.out.println("polled " + r.count());
            c.commitSync();
            System.out.println("committed " + c.committed(Set.of(new TopicPartition(T, 0))).get(new TopicPartition(T, 0)).offset() + " position " + c.position(new TopicPartition(T, 0)));
            for (ConsumerRecord<String, String> k : r) {
                if (k.offset() == 3) { System.out.println("dies at offset 3"); System.out.flush(); Runtime.getRuntime().halt(9); }
                System.out.println("handled " + k.offset() + " " + k.value());
            }
        }
        Admin a = Lab.admin();
        Lab.topic(a, T, 1, 1);
        try (KafkaProducer<String, String> p = Lab.producer()) { for (int i = 0; i < 5; i++) p.send(new ProducerRecord<>(T, "k" + i, "v" + i)).get(); }
        Map<String, Object> o = Lab.map("child", Lab.child("child"));
        String s = Lab.groups("--describe", "--group", G);
        Lab.save("consumer-groups.right-after-crash", s);
        o.put("state_right_after_crash", a.describeConsumerGroups(List.of(G)).all().get().get(G).groupState().toString());
        long t0 = System.currentTimeMillis();
        Lab.until(15000, () -> a.describeConsumerGroups(List.of(G)).all().get().get(G).groupState().toString().equals("Empty"));
        o.put("ms_until_empty", System.currentTimeMillis() - t0);
        KafkaConsumer<String, String> c = Lab.consumer("group.id", G);
        c.subscribe(List.of(T));
        List<Object> again = new ArrayList<>();
        long end = System.currentTimeMillis() + 4000;
        while (System.currentTimeMillis() < end) c.poll(Duration.ofMillis(200)).forEach(r -> again.add(r.offset()));
        o.put("reread_total", again.size());
        o.put("position_after_restart", c.position(new TopicPartition(T, 0)));
        o.put("committed_after_restart", c.committed(Set.of(new TopicPartition(T, 0))).get(new TopicPartition(T, 0)).offset());
        Lab.save("consumer-groups.second-consumer-active", Lab.groups("--describe", "--group", G));
        c.close();
        String d = Lab.groups("--describe", "--group", G);
        Lab.save("consumer-groups", d);
        o.put("describe", d.lines().filter(l -> l.startsWith(G)).map(l -> l.trim().replaceAll(" +", " ")).collect(Collectors.toList()));
        Lab.finish(o);
    }
}
