// What KafkaConsumer and KafkaShareConsumer share: the single-thread check, wakeup, callbacks and deserialization.
package org.apache.kafka.clients.consumer;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.*;
import java.util.function.Supplier;
import org.apache.kafka.common.*;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.errors.RecordDeserializationException.DeserializationExceptionOrigin;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.Deserializer;
import steplog.*;

final class ConsumerDelegate<K, V> {
    /** The indexes of the fields of an invalid offset. */
    private static final int POSITION = 1;
    private static final int DIVERGENT = 2;

    private static int created;
    private final String className;
    final ClientConfig config;
    Channel channel;
    private Deserializer<K> keyDeserializer;
    private Deserializer<V> valueDeserializer;
    ConsumerRebalanceListener listener;
    /** The application's callbacks that are due. They run in its next blocking call. */
    final ArrayDeque<Runnable> callbacks = new ArrayDeque<>(), commitCallbacks = new ArrayDeque<>();
    private Thread owner;
    private int depth;
    private boolean wakeup, closing, closed, hasPolled;
    /** An onPartitionsAssigned that has thrown is repeated, without partitions, in the next poll. */
    private boolean repeatsAssigned;
    private final boolean isShare;
    private final boolean hasNetworkThread;
    /** A call that an interrupt has left unfinished. It may still have to run the listener, in the next call. */
    private Call abandoned;

    ConsumerDelegate(String className, ClientConfig config) {
        this.className = className;
        this.config = config;
        isShare = className.equals("KafkaShareConsumer");
        hasNetworkThread = isShare || !isClassic();
        String id = config.get("client.id"), instance = config.get("group.instance.id");
        if (id != null && !id.isEmpty()) return;
        config.setClientId("consumer-" + config.get("group.id") + "-" + (instance != null ? instance : "" + ++created));
    }
    void open(Deserializer<K> forKey, Deserializer<V> forValue) {
        keyDeserializer = forKey != null ? forKey : (Deserializer<K>) deserializer("key.deserializer", true);
        valueDeserializer = forValue != null ? forValue : (Deserializer<V>) deserializer("value.deserializer", false);
        channel = config.open(ConsumerConfig.class);
        channel.reportDeserializers(keyDeserializer, valueDeserializer);
        if (!hasNetworkThread) channel.post("suspendNetwork", true);
        String group = config.get("group.id"), instance = config.get("group.instance.id");
        String context = (isShare ? "ShareConsumer " : "Consumer ")
            + (instance == null ? "" : "instanceId=" + instance + ", ")
            + "clientId=" + config.get("client.id") + ", groupId=" + group;
        channel.startLog(context,
            hasNetworkThread ? "consumer_background_thread" : "kafka-coordinator-heartbeat-thread | " + group);
    }
    private Deserializer<?> deserializer(String key, boolean isKey) {
        Deserializer<?> deserializer = config.plugin(key, Deserializer.class);
        deserializer.configure(config.forPlugin(), isKey);
        return deserializer;
    }

    boolean isClassic() { return !"consumer".equalsIgnoreCase(config.get("group.protocol")); }

    /** Kafka refuses only calls that overlap. Threads may take turns, and a listener may call the consumer. */
    private void acquire() {
        Thread self = Thread.currentThread();
        if (depth > 0 && owner != self) {
            throw new ConcurrentModificationException(className + " is not safe for multi-threaded access. "
                + "currentThread(name: " + self.getName() + ", id: " + self.getId() + ") otherThread(id: "
                + owner.getId() + ")");
        }
        if (owner != self) channel.logCallsAs(self);
        owner = self;
        depth++;
    }
    <T> T locked(Supplier<T> action) {
        acquire();
        try {
            if (closed) throw new IllegalStateException("This consumer has already been closed.");
            if (abandoned != null) finishAbandoned();
            return action.get();
        } finally {
            depth--;
        }
    }
    private void finishAbandoned() {
        Call call = abandoned;
        abandoned = null;
        call.canBeAbandoned = false;
        runCallbacksUntilDone(call, false);
    }
    private Call start(Duration timeout, String command, Object... arguments) {
        Call call = channel.start(timeout, command, arguments);
        String event = hasNetworkThread && isInterrupted() ? ApplicationEvents.of(command, arguments, isShare) : null;
        if (event == null) return call;

        channel.post("wakeup", call.id);
        abandoned = call;
        throw ApplicationEvents.interrupted(event);
    }
    /** For a command that returns at once. */
    Object call(String command, Object... arguments) {
        return locked(() -> channel.finish(start(null, command, arguments)).result());
    }
    Object block(Duration timeout, String command, Object... arguments) {
        return locked(() -> await(start(timeout, command, arguments), true).result());
    }
    /** With group.protocol=consumer, Kafka's lookups of offsets do not notice a wakeup. */
    Object lookUpOffsets(Duration timeout, String command, Object wanted) {
        return locked(() -> {
            Call call = start(timeout, command, wanted);
            call.ignoresWakeup = hasNetworkThread;
            return await(call, true).result();
        });
    }
    void wakeup() { wakeup = true; Threads.signal(); }
    private static boolean isInterrupted() { return Thread.currentThread().isInterrupted(); }
    /** Ends a call that has had its effect. Kafka's goes on to use the network, and only then notices an interrupt. */
    void throwIfInterrupted() { if (isInterrupted()) throw interrupted(null); }
    private static RuntimeException interrupted(String message) {
        return message == null ? new InterruptException(new InterruptedException()) : new InterruptException(message);
    }
    private boolean isWakeupPending() { return wakeup && !closing; }
    private boolean noticesWakeup(Call call) { return isWakeupPending() && !call.ignoresWakeup; }
    private boolean mustWake(Call call) { return noticesWakeup(call) || isInterrupted(); }
    private RuntimeException woken(Call call) {
        return noticesWakeup(call) ? takeWakeup() : interrupted(call.ifInterrupted);
    }
    private WakeupException takeWakeup() {
        wakeup = false;
        return new WakeupException();
    }

    /** Waits for a call, and throws those of its errors that need more than their message. */
    Call await(Call call, boolean isWakeable) {
        runCallbacksUntilDone(call, isWakeable);
        if (call.error == null) return call;

        switch ((String) call.error[0]) {
            case "WakeupException" -> throw woken(call);
            case "NoOffsetForPartitionException" -> throw new NoOffsetForPartitionException(invalid(POSITION).keySet());
            case "OffsetOutOfRangeException" ->
                throw new OffsetOutOfRangeException((String) call.error[1], positions());
            case "LogTruncationException" -> throw new LogTruncationException(positions(), divergentOffsets());
        }
        return call;
    }
    /** The exception of a callback or of the listener ends the call, which may have a result by then. */
    private void runCallbacksUntilDone(Call call, boolean isWakeable) {
        RuntimeException thrown = null;
        boolean isCancelled = false;
        // While the classic consumer leaves, only its last automatic commit runs those of commitAsync.
        boolean runsCommitCallbacks = isWakeable || !isClassic()
            || closing && !"false".equalsIgnoreCase(config.get("enable.auto.commit"));
        Supplier<ArrayDeque<Runnable>> due =
            () -> callbacks.isEmpty() && runsCommitCallbacks ? commitCallbacks : callbacks;

        while (true) {
            boolean mayCall = thrown == null;
            boolean mayWake = (isWakeable || call.isClose) && !isCancelled;
            channel.awaitUninterruptibly(() -> call.done || call.rebalance != null || mayCall && !due.get().isEmpty()
                || mayWake && mustWake(call) || call.canBeAbandoned && isInterrupted());

            if (call.canBeAbandoned && isInterrupted()) {
                abandoned = call;
                throw interrupted(null);
            } else if (mayCall && !due.get().isEmpty()) {
                try {
                    due.get().poll().run();
                } catch (RuntimeException e) {
                    thrown = e;
                    endAfterException(call);
                }
            } else if (call.rebalance != null) {
                Object[] rebalance = call.rebalance;
                call.rebalance = null;
                RuntimeException failure = runListener(rebalance[0], Wire.partitions(rebalance[1]));
                if (failure != null) endAfterException(call);
                if (thrown == null) thrown = failure;
                channel.post("listenerReturned");
            } else if (call.done) {
                break;
            } else {
                channel.post("wakeup", call.id);
                isCancelled = true;
            }
        }
        if (thrown != null) throw thrown;
    }
    /** A close still has its whole timeout. */
    private void endAfterException(Call call) { if (!call.isClose) channel.post("wakeup", call.id); }

    /** One field of each partition that the client's last InvalidOffsetException was about. */
    private Map<TopicPartition, Object> invalid(int field) {
        Map<TopicPartition, Object> values = new HashMap<>();
        for (Object it : (Object[]) channel.call("invalidOffsets")) {
            values.put(Wire.partition(Wire.at(it, 0)), Wire.at(it, field));
        }
        return values;
    }
    private Map<TopicPartition, Long> positions() {
        Map<TopicPartition, Long> positions = new HashMap<>();
        invalid(POSITION).forEach((partition, offset) -> positions.put(partition, (Long) offset));
        return positions;
    }
    private Map<TopicPartition, OffsetAndMetadata> divergentOffsets() {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        invalid(DIVERGENT).forEach((partition, offset) -> {
            if (offset != null) offsets.put(partition, Wire.offset(offset));
        });
        return offsets;
    }

    /** What a call throws if a callback has thrown. The consumer protocol passes on only a KafkaException as it is. */
    RuntimeException ofCallback(RuntimeException thrown) {
        return isClassic() || thrown instanceof KafkaException ? thrown : new KafkaException(thrown);
    }
    private RuntimeException runListener(Object event, List<TopicPartition> unsorted) {
        Collection<TopicPartition> partitions = new TreeSet<TopicPartition>((a, b) ->
            a.topic().equals(b.topic()) ? a.partition() - b.partition() : a.topic().compareTo(b.topic()));
        partitions.addAll(unsorted);
        repeatsAssigned = false;
        if (listener == null) return null;

        try {
            if (event.equals("Assigned")) listener.onPartitionsAssigned(partitions);
            else if (event.equals("Revoked")) listener.onPartitionsRevoked(partitions);
            else listener.onPartitionsLost(partitions);
            return null;
        } catch (RuntimeException e) {
            repeatsAssigned = event.equals("Assigned");
            boolean isPassedOn = e instanceof WakeupException || e instanceof InterruptException
                || e instanceof KafkaException && event.equals("Assigned");
            if (closing && !isClassic()) return ofCallback(e);
            return isPassedOn ? e : new KafkaException("User rebalance callback throws an error", e);
        }
    }

    void subscribe(Collection<String> topics, ConsumerRebalanceListener listener) {
        if (topics == null) throw new IllegalArgumentException("Topic collection to subscribe to cannot be null");
        subscribe("subscribe", Wire.each(topics, topic -> topic == null ? "" : topic), listener);
    }
    void subscribe(String command, Object to, ConsumerRebalanceListener listener) {
        try {
            leave(command, to, listener != null);
        } catch (IllegalStateException | InterruptException e) {
            // Kafka has taken the listener by then.
            this.listener = listener;
            throw e;
        }
        this.listener = listener;
    }
    /** For a command that may revoke the partitions. */
    void leave(String command, Object... arguments) {
        locked(() -> await(start(null, command, arguments), false).result());
    }
    void unsubscribe() {
        locked(() -> {
            Call call = start(null, "unsubscribe");
            call.canBeAbandoned = hasNetworkThread;
            await(call, false).result();
            if (hasPolled) throwIfInterrupted();
            return null;
        });
    }
    Set<String> subscription() {
        Set<String> topics = new HashSet<>();
        for (Object topic : (Object[]) call("subscription")) topics.add((String) topic);
        return Collections.unmodifiableSet(topics);
    }
    Call startPoll(Duration timeout) {
        long millis = Channel.millis(timeout);
        if (isWakeupPending()) throw takeWakeup();
        if (isInterrupted()) throw interrupted(isShare ? "Timeout waiting for results from fetching records" : null);
        RuntimeException failure = repeatsAssigned ? runListener("Assigned", List.of()) : null;
        if (failure != null) throw failure;
        hasPolled = true;

        Call call = channel.start(null, "poll", millis);
        if (isShare) call.ifInterrupted = "Thread interrupted.";
        else if (hasNetworkThread) call.ifInterrupted = "Interrupted waiting for results from fetching records";
        return call;
    }

    ConsumerRecord<K, V> deserialize(Object[] it) {
        TopicPartition partition = Wire.partition(it[0]);
        long offset = (Long) it[1], timestamp = (Long) it[2];
        TimestampType type = (Boolean) it[3] ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME;
        byte[] keyBytes = (byte[]) it[4], valueBytes = (byte[]) it[5];
        Headers headers = Wire.headers(it[6]);
        DeserializationExceptionOrigin origin = DeserializationExceptionOrigin.KEY;
        try {
            // Unlike a serializer, a deserializer is not called for null.
            K key = keyBytes == null ? null : keyDeserializer.deserialize(partition.topic(), headers, wrap(keyBytes));
            origin = DeserializationExceptionOrigin.VALUE;
            V value = valueBytes == null ? null
                : valueDeserializer.deserialize(partition.topic(), headers, wrap(valueBytes));
            Optional<Short> count = Optional.ofNullable((Integer) it[8]).map(n -> n.shortValue());
            return new ConsumerRecord<K, V>(partition.topic(), partition.partition(), offset, timestamp, type,
                keyBytes == null ? -1 : keyBytes.length, valueBytes == null ? -1 : valueBytes.length, key, value,
                headers, Optional.of((Integer) it[7]).filter(epoch -> epoch >= 0), count);
        } catch (RuntimeException e) {
            throw new RecordDeserializationException(origin, partition, offset, timestamp, type, slice(keyBytes),
                slice(valueBytes), headers, "Error deserializing " + origin + " for partition " + partition
                + " at offset " + offset + ". If needed, please seek past the record to continue consumption.", e);
        }
    }
    /** Kafka's is a slice of the whole response, so `array()` is more than the value. */
    private static ByteBuffer slice(byte[] bytes) {
        int before = 61;
        return bytes == null ? null : ByteBuffer.allocate(before + bytes.length).position(before).put(bytes).slice(before, bytes.length);
    }
    private static ByteBuffer wrap(byte[] bytes) { return bytes == null ? null : ByteBuffer.wrap(bytes); }

    private Object awaitClose(Duration timeout) {
        Call call = channel.start(null, "close", timeout.toMillis());
        call.isClose = true;
        return await(call, false).result();
    }
    private RuntimeException interruptedClose(boolean wasInterruptedBefore) {
        if (!hasNetworkThread) return interrupted(null);

        String event = isShare ? "ShareAcknowledgeOnCloseEvent" : "LeaveGroupOnCloseEvent";
        RuntimeException failure = wasInterruptedBefore ? ApplicationEvents.interrupted(event) : interrupted(null);
        // The wait for the network thread then clears the thread's interrupt status.
        Thread.interrupted();
        return failure;
    }
    void close(Duration timeout, List<? extends AutoCloseable> interceptors, String client) {
        if (timeout.toMillis() < 0) throw new IllegalArgumentException("The timeout cannot be negative.");
        acquire();
        Throwable failure = null;
        try {
            if (closing) return;
            closing = true;
            boolean wasInterrupted = isInterrupted();
            try { locked(() -> awaitClose(timeout)); } catch (RuntimeException e) { failure = e; }
            if (failure == null && hasPolled && isInterrupted()) failure = interruptedClose(wasInterrupted);
            closed = true;
            for (AutoCloseable interceptor : interceptors) ClientConfig.close(null, interceptor);
            failure = ClientConfig.close(failure, keyDeserializer, valueDeserializer);
        } finally {
            depth--;
        }
        ClientConfig.throwIfCloseFailed(failure, client);
    }
}
