import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.serialization.Deserializer;

/** What an application does about a record that it cannot process, or has not finished. */
public class FailureRecipes extends Recipes {
    static final Object[] MANUAL = {"enable.auto.commit", false};

    static void register() {
        for (String protocol : List.of("classic", "consumer")) CHECKS.put("poison_" + protocol, name -> poison(name, protocol));
        Map.of("default", new Object[0], "manual", MANUAL).forEach((key, pairs) -> {
            CHECKS.put("exception_then_close_" + key, name -> exceptionThenClose(name, pairs));
            CHECKS.put("abort_then_close_" + key, name -> abortThenClose(name, pairs));
        });
        CHECKS.put("exception_then_poll", FailureRecipes::exceptionThenPoll);
        CHECKS.put("last_commit_positions", name -> lastCommit(name, false));
        CHECKS.put("last_commit_finished", name -> lastCommit(name, true));
        CHECKS.put("pause_once", name -> pause(name, false));
        CHECKS.put("pause_when_assigned", name -> pause(name, true));
        CHECKS.put("outage_sleeping", name -> outage(name, false));
        CHECKS.put("outage_polling", name -> outage(name, true));
        CHECKS.put("dead_letter", FailureRecipes::deadLetter);
        CHECKS.put("abort_then_seek", FailureRecipes::abortThenSeek);
    }

    public static class RejectsV1 implements Deserializer<String> {
        public String deserialize(String topic, byte[] data) {
            if (data[1] == '1') throw new SerializationException("cannot parse");
            return new String(data);
        }
    }

    static Object poison(String name, String protocol) throws Exception {
        backlog(name);
        try (var consumer = subscriber(name, "value.deserializer", RejectsV1.class, "group.protocol", protocol)) {
            var first = nextPoison(consumer);
            consumer.commitSync(Map.of(first.topicPartition(), new OffsetAndMetadata(first.offset() + 1)));
            var again = nextPoison(consumer);
            consumer.seek(again.topicPartition(), again.offset() + 1);
            return fields("fails_at", first.offset(), "after_commit_fails_at", again.offset(),
                "value_bytes", again.valueBuffer().remaining(), "after_seek", catchUp(consumer, 1));
        }
    }

    static RecordDeserializationException nextPoison(KafkaConsumer<String, String> consumer) {
        try {
            while (true) consumer.poll(POLL);
        } catch (RecordDeserializationException e) {
            return e;
        }
    }

    static Object exceptionThenClose(String name, Object... pairs) throws Exception {
        backlog(name);
        try (var consumer = subscriber(name, pairs)) {
            pollSome(consumer);
        }
        return afterRestart(name);
    }

    /** The handler throws, and the application catches that outside its loop over the records. */
    static Object exceptionThenPoll(String name) throws Exception {
        var partition = backlog(name);
        try (var consumer = subscriber(name, MANUAL)) {
            pollSome(consumer);
            var received = catchUp(consumer, 1);
            consumer.commitSync();
            return fields("received", received, "committed", committed(name, partition));
        }
    }

    /** Only v0 is finished when close() calls the rebalance listener. */
    static Object lastCommit(String name, boolean namesOffsets) throws Exception {
        var finished = Map.of(backlog(name), new OffsetAndMetadata(1));
        try (var consumer = subscriber(name, MANUAL)) {
            Runnable commit = namesOffsets ? () -> consumer.commitSync(finished) : consumer::commitSync;
            consumer.subscribe(List.of(name), new Listener(() -> {}, commit));
            pollSome(consumer);
        }
        return afterRestart(name);
    }

    static Object pause(String name, boolean whenAssigned) throws Exception {
        backlog(name);
        try (var consumer = subscriber(name)) {
            catchUp(consumer, 1);
            Runnable pause = () -> consumer.pause(consumer.assignment());
            if (whenAssigned) consumer.subscribe(List.of(name), new Listener(pause, () -> {}));
            pause.run();
            send(name, 1);
            return rebalance(consumer);
        }
    }

    /** v1 cannot be processed for longer than the default max.poll.interval.ms. */
    static Object outage(String name, boolean polls) throws Exception {
        var partition = backlog(name);
        try (var consumer = subscriber(name)) {
            pollSome(consumer);
            consumer.seek(partition, 1);
            consumer.pause(consumer.assignment());
            for (int second = 0; second < 310; second++) {
                if (polls) consumer.poll(POLL.multipliedBy(10));
                else Thread.sleep(1000);
            }
            var found = fields("members", group(name).members().size());
            consumer.resume(consumer.assignment());
            if (polls) found.put("received", catchUp(consumer, 1));
            return found;
        }
    }

    /** The dead-letter topic refuses the copy. */
    static Object deadLetter(String name) throws Exception {
        topic(name, 1, Map.of("max.message.bytes", "100"));
        try (var producer = producer()) {
            var result = producer.send(new ProducerRecord<>(name, "x".repeat(200)));
            return fields("flush", outcome(producer::flush), "get", thrown(result::get));
        }
    }

    static void transform(KafkaConsumer<String, String> consumer, KafkaProducer<String, String> producer, ConsumerRecords<String, String> records) {
        producer.beginTransaction();
        for (var order : records) producer.send(new ProducerRecord<>(order.topic() + "-out", order.value()));
        producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
    }

    static Object abortThenClose(String name, Object... pairs) throws Exception {
        backlog(name);
        topic(name + "-out", 1, Map.of());
        try (var producer = transactional(name); var consumer = subscriber(name, pairs)) {
            transform(consumer, producer, pollSome(consumer));
            producer.abortTransaction();
        }
        return afterRestart(name);
    }

    /** A group's first transaction aborts, and is tried again with the same producer. An empty poll follows. */
    static Object abortThenSeek(String name) throws Exception {
        var partition = filled(name, 3);
        topic(name + "-out", 1, Map.of());
        try (var producer = transactional(name); var consumer = member(name, MANUAL)) {
            var records = pollSome(consumer);
            transform(consumer, producer, records);
            producer.abortTransaction();
            boolean hasOffset = consumer.committed(Set.of(partition)).get(partition) != null;
            consumer.seek(partition, records.records(partition).get(0).offset());
            for (var polled : List.of(pollSome(consumer), consumer.poll(POLL))) {
                transform(consumer, producer, polled);
                producer.commitTransaction();
            }
            awaitState(name, TransactionState.COMPLETE_COMMIT);
            return fields("has_offset", hasOffset, "output", read(name + "-out", "isolation.level", "read_committed"));
        }
    }
}
