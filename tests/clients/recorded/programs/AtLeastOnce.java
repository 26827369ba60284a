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

/** Processes five records, commits three, crashes, and reads again. Then measures poll sizes. args: boot | boot child */
public class AtLeastOnce {
    static final String T = "lab-semantics-alo", G = "lab.alo";

    public static void main(String[] x) throws Exception {
        Lab.boot = x[0];
        TopicPartition tp = new TopicPartition(T, 0);
        if (x.length > 1) {
            KafkaConsumer<String, String> c = Lab.consumer("group.id", G, "session.timeout.ms", 6000);
            c.subscribe(List.of(T));
            int n = 0;
            while (n < 5) for (ConsumerRecord<String, String> k : c.poll(Duration.ofMillis(500))) { System.out.println("handled " + k.offset() + " " + k.key() + " " + k.value()); n++; }
            c.commitSync(Map.of(tp, new OffsetAndMetadata(3)));
            System.out.println("committed " + c.committed(Set.of(tp)).get(tp).offset() + " position " + c.position(tp));
            System.out.flush();
            Runtime.getRuntime().halt(9);
        }
        Admin a = Lab.admin();
        Lab.topic(a, T, 1, 1);
        try (KafkaProducer<String, String> p = Lab.producer()) { for (int i = 0; i < 5; i++) p.send(new ProducerRecord<>(T, "k" + i, "v" + i)).get(); }
        Map<String, Object> o = Lab.map("child", Lab.child("child"));
        Lab.until(15000, () -> a.describeConsumerGroups(List.of(G)).all().get().get(G).groupState().toString().equals("Empty"));
        String d = Lab.groups("--describe", "--group", G);
        Lab.save("consumer-groups.after-crash", d);
        o.put("describe", d.lines().filter(l -> l.startsWith(G)).map(l -> l.trim().replaceAll(" +", " ")).collect(Collectors.toList()));
        KafkaConsumer<String, String> c = Lab.consumer("group.id", G);
        c.subscribe(List.of(T));
        List<Object> again = new ArrayList<>();
        long end = System.currentTimeMillis() + 3000;
        while (System.currentTimeMillis() < end) c.poll(Duration.ofMillis(200)).forEach(r -> again.add(r.offset() + " " + r.key() + " " + r.value()));
        o.put("reread", again);
        c.close();
        String d2 = Lab.groups("--describe", "--group", G);
        Lab.save("consumer-groups.after-reread-without-commit", d2);
        o.put("describe_after_reread_without_commit", d2.lines().filter(l -> l.startsWith(G)).map(l -> l.trim().replaceAll(" +", " ")).collect(Collectors.toList()));
        Lab.save("consumer-groups.verbose", Lab.groups("--describe", "--group", G, "--verbose"));
        Lab.save("consumer-groups.state", Lab.groups("--describe", "--group", G, "--state"));
        Lab.save("consumer-groups.members", Lab.groups("--describe", "--group", G, "--members"));
        Lab.save("consumer-groups.list", Lab.groups("--list"));
        Lab.save("consumer-groups.list-state", Lab.groups("--list", "--state"));
        // poll sizes
        Lab.topic(a, "lab-many", 1, 1);
        try (KafkaProducer<String, String> p = Lab.producer()) { for (int i = 0; i < 1700; i++) p.send(new ProducerRecord<>("lab-many", "k" + i, "v" + i)); }
        for (Object max : new Object[] {null, 1, 100, 10000}) {
            KafkaConsumer<String, String> m = max == null ? Lab.consumer() : Lab.consumer("max.poll.records", max);
            m.assign(List.of(new TopicPartition("lab-many", 0)));
            List<Integer> sizes = new ArrayList<>();
            Lab.until(8000, () -> { int n = m.poll(Duration.ofMillis(500)).count(); if (n > 0) sizes.add(n); return sizes.size() >= 5 || sizes.stream().mapToInt(v -> v).sum() >= 1700; });
            o.put("poll_sizes_max_" + (max == null ? "default" : max), sizes);
            o.put("position_after_those_polls_" + (max == null ? "default" : max), m.position(new TopicPartition("lab-many", 0)));
            m.close();
        }
        o.put("max.poll.records_0", Lab.attempt(() -> { Lab.consumer("max.poll.records", 0).close(); return null; }));
        Map<String, Object> pd = new TreeMap<>(), cd = new TreeMap<>();
        ProducerConfig.configDef().defaultValues().forEach((k, v) -> { if (List.of("acks", "enable.idempotence", "retries", "delivery.timeout.ms", "max.in.flight.requests.per.connection", "linger.ms", "batch.size", "compression.type").contains(k)) pd.put(k, String.valueOf(v)); });
        ConsumerConfig.configDef().defaultValues().forEach((k, v) -> { if (List.of("enable.auto.commit", "auto.commit.interval.ms", "isolation.level", "max.poll.records", "session.timeout.ms").contains(k)) cd.put(k, String.valueOf(v)); });
        o.put("producer_defaults", pd);
        o.put("consumer_defaults", cd);
        Lab.finish(o);
    }
}
