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

/** Group states, members, listeners, static members, session timeouts, commits at the wrong moment. args: boot | boot child TOPIC GROUP INSTANCE|- */
public class Groups {
    static Admin a;
    static final List<String> events = Collections.synchronizedList(new ArrayList<>());

    static final class Member {
        final String name;
        final KafkaConsumer<String, String> c;
        final Thread t;
        volatile boolean stop, hold;
        volatile Object failed;
        final BlockingQueue<FutureTask<Object>> calls = new LinkedBlockingQueue<>();

        Member(String name, String topic, Object... conf) {
            this.name = name;
            c = Lab.consumer(conf);
            c.subscribe(List.of(topic), new ConsumerRebalanceListener() {
                public void onPartitionsRevoked(Collection<TopicPartition> p) { events.add(name + " revoked " + show(p)); }
                public void onPartitionsAssigned(Collection<TopicPartition> p) { events.add(name + " assigned " + show(p)); }
                public void onPartitionsLost(Collection<TopicPartition> p) { events.add(name + " lost " + show(p)); }
            });
            t = new Thread(this::loop, name);
            t.start();
        }

        void loop() {
            try {
                while (!stop) {
                    FutureTask<Object> f = calls.poll();
                    if (f != null) { f.run(); continue; }
                    if (hold) { Lab.sleep(20); continue; }
                    c.poll(Duration.ofMillis(50));
                }
            } catch (Throwable e) { failed = Lab.exc(e); }
            finally { try { c.close(); } catch (Throwable e) { if (failed == null) failed = Lab.exc(e); } }
        }

        Object call(Lab.Act act) throws Exception { FutureTask<Object> f = new FutureTask<>(() -> Lab.attempt(act)); calls.add(f); return f.get(30, TimeUnit.SECONDS); }
        void end() throws Exception { stop = true; t.join(20000); }
    }

    static String show(Collection<TopicPartition> p) { return p.stream().map(q -> "" + q.partition()).sorted().collect(Collectors.toList()).toString(); }
    static List<String> take() { synchronized (events) { List<String> r = new ArrayList<>(events); events.clear(); return r; } }
    static ConsumerGroupDescription d(String g) throws Exception { return a.describeConsumerGroups(List.of(g)).all().get().get(g); }
    static String state(String g) throws Exception { return d(g).groupState().toString(); }
    static String anon(String s) { return s.replaceAll("[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}", "<uuid>").replaceAll("(?<![A-Za-z0-9_-])(?!grp-)[A-Za-z0-9_-]{22}(?=\\s)", "<id>"); }
    static void settle(Member... ms) { Lab.until(20000, () -> { for (Member m : ms) if (m.c.groupMetadata() == null) return false; return true; }); Lab.sleep(1500); }

    static void tools(String label, String g, Map<String, Object> into) throws Exception {
        for (String[] v : new String[][] {{"offsets"}, {"offsets", "--verbose"}, {"members"}, {"members", "--verbose"}, {"state"}, {"state", "--verbose"}}) {
            String s = Lab.groups(Lab.with(v.length > 1 ? new String[] {"--" + v[0], v[1]} : new String[] {"--" + v[0]}, "--describe", "--group", g));
            Lab.save("tool." + label + "." + v[0] + (v.length > 1 ? "-verbose" : ""), s);
            into.put(v[0] + (v.length > 1 ? "_verbose" : ""), anon(s).replaceAll(" +", " ").replaceAll("127.0.0.1:\\d+", "127.0.0.1:<port>"));
        }
    }

    public static void main(String[] x) throws Exception {
        Lab.boot = x[0];
        if (x.length > 1) {
            KafkaConsumer<String, String> c = x[4].equals("-") ? Lab.consumer("group.id", x[3], "session.timeout.ms", 6000, "heartbeat.interval.ms", 1000) : Lab.consumer("group.id", x[3], "session.timeout.ms", 6000, "heartbeat.interval.ms", 1000, "group.instance.id", x[4]);
            c.subscribe(List.of(x[2]));
            while (c.assignment().isEmpty()) c.poll(Duration.ofMillis(100));
            System.out.println("assigned " + show(c.assignment()) + " generation " + c.groupMetadata().generationId());
            System.out.flush();
            Runtime.getRuntime().halt(9);
        }
        a = Lab.admin();
        Lab.topic(a, "g4", 4, 1);
        try (KafkaProducer<String, String> p = Lab.producer()) { for (int i = 0; i < 40; i++) p.send(new ProducerRecord<>("g4", i % 4, "k", "v" + i)); }
        Map<String, Object> o = Lab.map();
        // 1. listener order and tool texts by protocol
        for (String kind : List.of("range", "cooperative-sticky", "default", "consumer")) {
            String g = "grp-" + kind;
            Map<String, Object> m = Lab.map();
            Object[] conf = switch (kind) {
                case "range" -> new Object[] {"group.id", g, "partition.assignment.strategy", "org.apache.kafka.clients.consumer.RangeAssignor", "client.id", "cl"};
                case "cooperative-sticky" -> new Object[] {"group.id", g, "partition.assignment.strategy", "org.apache.kafka.clients.consumer.CooperativeStickyAssignor", "client.id", "cl"};
                case "consumer" -> new Object[] {"group.id", g, "group.protocol", "consumer", "client.id", "cl"};
                default -> new Object[] {"group.id", g, "client.id", "cl"};
            };
            Member m1 = new Member("A", "g4", conf);
            Lab.until(15000, () -> state(g).equals("Stable") && d(g).members().stream().mapToInt(q -> q.assignment().topicPartitions().size()).sum() == 4);
            Lab.sleep(600);
            m.put("A_joins", take());
            m1.call(() -> { m1.c.commitSync(); return null; });
            Member m2 = new Member("B", "g4", conf);
            Lab.until(20000, () -> d(g).members().size() == 2 && d(g).members().stream().allMatch(q -> q.assignment().topicPartitions().size() == 2));
            Lab.sleep(1800);
            m.put("B_joins", take());
            Map<String, Object> t = Lab.map();
            tools(kind, g, t);
            m.put("tools", t);
            m2.end();
            Lab.until(20000, () -> d(g).members().stream().mapToInt(q -> q.assignment().topicPartitions().size()).sum() == 4 && d(g).members().size() == 1);
            Lab.sleep(1800);
            m.put("B_closes", take());
            if (kind.equals("default")) {
                m.put("delete_active", anon(Lab.groups("--delete", "--group", g)));
                m.put("reset_active", anon(Lab.groups("--reset-offsets", "--group", g, "--topic", "g4", "--to-earliest", "--execute")));
                m.put("delete_offsets_active", anon(Lab.groups("--delete-offsets", "--group", g, "--topic", "g4")));
                m.put("simple_commit_on_active_group", Lab.attempt(() -> { a.alterConsumerGroupOffsets(g, Map.of(new TopicPartition("g4", 0), new OffsetAndMetadata(0))).all().get(); return null; }));
            }
            m1.call(() -> { m1.c.unsubscribe(); return null; });
            m1.hold = true;
            Lab.sleep(600);
            m.put("A_unsubscribes", take());
            m1.end();
            m.put("A_closes", take());
            m.put("A_failed", m1.failed);
            m.put("state_after", state(g));
            o.put("group_" + kind, m);
        }
        Map<String, Object> em = Lab.map();
        tools("empty", "grp-default", em);
        o.put("tools_empty_group", em);
        Lab.save("tool.list-state", Lab.groups("--list", "--state"));
        Lab.save("tool.list-type", Lab.groups("--list", "--type"));
        Lab.save("tool.all-groups-state", Lab.groups("--describe", "--all-groups", "--state"));
        // 2. PreparingRebalance: A does not poll while B joins
        String g2 = "grp-prep";
        Member p1 = new Member("A", "g4", "group.id", g2, "max.poll.interval.ms", 12000, "session.timeout.ms", 6000, "client.id", "cl");
        Lab.until(15000, () -> state(g2).equals("Stable"));
        Lab.sleep(600);
        take();
        p1.hold = true;
        Lab.sleep(200);
        Member p2 = new Member("B", "g4", "group.id", g2, "max.poll.interval.ms", 12000, "session.timeout.ms", 6000, "client.id", "cl");
        Lab.until(10000, () -> state(g2).equals("PreparingRebalance"));
        Map<String, Object> pm = Lab.map();
        tools("preparing", g2, pm);
        pm.put("commit_by_A_during_preparing", p1.call(() -> { p1.c.commitSync(Map.of(new TopicPartition("g4", 0), new OffsetAndMetadata(1)), Duration.ofSeconds(3)); return null; }));
        long t0 = System.currentTimeMillis();
        Lab.until(20000, () -> state(g2).equals("Stable"));
        pm.put("ms_until_stable_without_A", System.currentTimeMillis() - t0);
        pm.put("members_then", d(g2).members().size());
        pm.put("commit_by_A_after_it_was_dropped", p1.call(() -> { p1.c.commitSync(Map.of(new TopicPartition("g4", 0), new OffsetAndMetadata(2)), Duration.ofSeconds(3)); return null; }));
        pm.put("events_so_far", take());
        p1.hold = false;
        Lab.until(15000, () -> d(g2).members().size() == 2 && state(g2).equals("Stable"));
        Lab.sleep(1500);
        pm.put("events_when_A_polls_again", take());
        p1.end();
        p2.end();
        take();
        o.put("preparing_rebalance", pm);
        // 3. commits in the middle of a rebalance, per protocol
        for (String kind : List.of("range", "cooperative-sticky")) {
            String g = "mid-" + kind, cls = kind.equals("range") ? "RangeAssignor" : "CooperativeStickyAssignor";
            Object[] conf = {"group.id", g, "partition.assignment.strategy", "org.apache.kafka.clients.consumer." + cls, "heartbeat.interval.ms", 500};
            Member a1 = new Member("A", "g4", conf);
            Lab.until(15000, () -> state(g).equals("Stable"));
            Lab.sleep(500);
            a1.hold = true;
            Lab.sleep(200);
            Member b1 = new Member("B", "g4", conf);
            Lab.until(10000, () -> state(g).equals("PreparingRebalance"));
            Lab.sleep(1200);
            Map<String, Object> mm = Lab.map("commit_before_rejoin", a1.call(() -> { a1.c.commitSync(Duration.ofSeconds(3)); return null; }));
            mm.put("poll_zero_then_commit", a1.call(() -> { a1.c.poll(Duration.ZERO); return Lab.attempt(() -> { a1.c.commitSync(Map.of(new TopicPartition("g4", 0), new OffsetAndMetadata(1)), Duration.ofSeconds(2)); return null; }); }));
            a1.hold = false;
            Lab.until(15000, () -> state(g).equals("Stable"));
            Lab.sleep(500);
            a1.end();
            b1.end();
            take();
            o.put("commit_mid_rebalance_" + kind, mm);
        }
        // 4. session timeout of a crashed member; static members
        Map<String, Object> sm = Lab.map("dynamic_child", Lab.child("child", "g4", "dead-dyn", "-"));
        t0 = System.currentTimeMillis();
        Lab.until(20000, () -> state("dead-dyn").equals("Empty"));
        sm.put("ms_until_empty", System.currentTimeMillis() - t0);
        sm.put("static_child_1", Lab.child("child", "g4", "dead-static", "one"));
        Map<String, Object> st = Lab.map();
        tools("static", "dead-static", st);
        sm.put("tools_while_static_member_is_dead", st);
        sm.put("static_child_2", Lab.child("child", "g4", "dead-static", "one"));
        t0 = System.currentTimeMillis();
        Lab.until(20000, () -> state("dead-static").equals("Empty"));
        sm.put("ms_until_empty_static", System.currentTimeMillis() - t0);
        Member s1 = new Member("A", "g4", "group.id", "fence-static", "group.instance.id", "one");
        Lab.until(15000, () -> state("fence-static").equals("Stable"));
        Lab.sleep(500);
        Member s2 = new Member("B", "g4", "group.id", "fence-static", "group.instance.id", "one");
        Lab.until(15000, () -> s1.failed != null);
        Lab.sleep(500);
        sm.put("first_holder_of_the_instance_id", s1.failed);
        sm.put("events", take());
        s2.end();
        sm.put("state_after_static_close", state("fence-static"));
        sm.put("members_after_static_close", d("fence-static").members().size());
        a.removeMembersFromConsumerGroup("fence-static", new RemoveMembersFromConsumerGroupOptions(List.of(new MemberToRemove("one")))).all().get();
        sm.put("state_after_removal", state("fence-static"));
        o.put("sessions", sm);
        // 5. rejected configurations
        o.put("protocol_consumer_with_assignor", Lab.attempt(() -> { Lab.consumer("group.id", "z", "group.protocol", "consumer", "partition.assignment.strategy", "org.apache.kafka.clients.consumer.RangeAssignor").close(); return null; }));
        o.put("protocol_consumer_with_session_timeout", Lab.attempt(() -> { Lab.consumer("group.id", "z", "group.protocol", "consumer", "session.timeout.ms", 10000).close(); return null; }));
        o.put("remote_assignor_with_classic", Lab.attempt(() -> { Lab.consumer("group.id", "z", "group.remote.assignor", "range").close(); return null; }));
        for (String[] q : new String[][] {{"group.protocol", "consumer", "group.remote.assignor", "sticky"}, {"session.timeout.ms", "5000"}, {"session.timeout.ms", "1800001"}}) {
            Object[] conf = new Object[q.length + 2];
            conf[0] = "group.id"; conf[1] = "zz-" + q[q.length - 1];
            System.arraycopy(q, 0, conf, 2, q.length);
            o.put("subscribe_with " + String.join("=", q), Lab.attempt(() -> { try (KafkaConsumer<String, String> c = Lab.consumer(conf)) { c.subscribe(List.of("g4")); long e = System.currentTimeMillis() + 4000; while (System.currentTimeMillis() < e && c.assignment().isEmpty()) c.poll(Duration.ofMillis(200)); return "assigned " + c.assignment().size(); } }));
        }
        o.put("different_protocols", Lab.attempt(() -> {
            Member r1 = new Member("A", "g4", "group.id", "mixed", "partition.assignment.strategy", "org.apache.kafka.clients.consumer.RangeAssignor");
            Lab.until(10000, () -> state("mixed").equals("Stable"));
            Member r2 = new Member("B", "g4", "group.id", "mixed", "partition.assignment.strategy", "org.apache.kafka.clients.consumer.RoundRobinAssignor");
            Lab.until(8000, () -> r2.failed != null);
            Object f = r2.failed;
            r1.end(); r2.end();
            return f;
        }));
        Lab.finish(o);
    }
}
