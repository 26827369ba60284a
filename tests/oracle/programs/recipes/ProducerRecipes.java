import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

/** How a producer learns of failed sends, and how it changes its key. */
class ProducerRecipes extends Recipes {
    /** With two partitions, these keys select partitions 1 and 0. */
    static final String CUSTOMER = "kim", ORDER = "order-1";

    enum Switch { WITH_BACKLOG, AT_LAG_0, AFTER_STOPPING }

    static void register() {
        CHECKS.put("callback_refused_by_broker", name -> failedOrders(name, "x".repeat(200)));
        CHECKS.put("callback_refused_by_producer", name -> failedOrders(name, "x".repeat(2 << 20)));
        CHECKS.put("callback_not_serializable", name -> failedOrders(name, 1));
        CHECKS.put("callback_slow", ProducerRecipes::slowCallback);
        for (var when : Switch.values()) CHECKS.put("new_key_" + when.name().toLowerCase(Locale.ROOT), name -> newKey(name, when));
    }

    /** What send() throws, and the threads that have reported a failure when close() returns. */
    static Object failedOrders(String name, Object value) throws Exception {
        topic(name, 1, Map.of("max.message.bytes", "100"));
        var caller = Thread.currentThread();
        List<String> reportedOn = new CopyOnWriteArrayList<>();
        var found = fields();
        try (var producer = new KafkaProducer<String, Object>(
            settings("key.serializer", StringSerializer.class, "value.serializer", StringSerializer.class))) {
            producer.send(new ProducerRecord<>(name, value), (metadata, exception) -> {
                if (exception != null) reportedOn.add(Thread.currentThread() == caller ? "caller" : "sender");
            });
        } catch (RuntimeException e) {
            found.put("thrown", e.getClass().getSimpleName());
        }
        found.putIfAbsent("thrown", "none");
        found.put("reported_on", reportedOn);
        return found;
    }

    /** The outcome of a send to partition 1, during and after a callback of partition 0. */
    static Object slowCallback(String name) throws Exception {
        topic(name, 2, Map.of());
        CompletableFuture<Void> entered = new CompletableFuture<>(), released = new CompletableFuture<>();
        try (var producer = producer()) {
            producer.send(new ProducerRecord<>(name, 0, null, "v"), (metadata, exception) -> {
                entered.complete(null);
                released.join();
            });
            entered.get();
            var other = producer.send(new ProducerRecord<>(name, 1, null, "v"));
            String during = thrown(() -> other.get(10, TimeUnit.SECONDS));
            released.complete(null);
            return fields("during", during, "after", thrown(other::get));
        }
    }

    /** The order in which two members process an order's events, if the member of the hot partition is the slower one. */
    static Object newKey(String name, Switch when) throws Exception {
        topic(name, 2, Map.of());
        var hot = new TopicPartition(name, 1);
        List<String> processed = new ArrayList<>();
        try (var one = subscriber(name); var two = subscriber(name)) {
            while (one.assignment().size() != 1 || two.assignment().size() != 1) List.of(one, two).forEach(member -> member.poll(POLL));
            var slowLast = one.assignment().contains(hot) ? List.of(two, one) : List.of(one, two);
            Callable<Void> awaitLag0 = () -> {
                do slowLast.forEach(member -> processed.addAll(catchUp(member, 1)));
                while (committed(name, hot) < slowLast.get(1).position(hot));
                return null;
            };
            slowLast.forEach(member -> catchUp(member, 1));
            try (var old = producer()) {
                old.send(new ProducerRecord<>(name, CUSTOMER, "created")).get();
                if (when == Switch.AT_LAG_0) awaitLag0.call();
                old.send(new ProducerRecord<>(name, CUSTOMER, "paid")).get();
            }
            if (when == Switch.AFTER_STOPPING) awaitLag0.call();
            try (var changed = producer()) {
                changed.send(new ProducerRecord<>(name, ORDER, "shipped")).get();
            }
            awaitLag0.call();
        }
        return processed;
    }
}
