// Plugins and callbacks run here; batching, retries and transactions are in the Rust producer.
package org.apache.kafka.clients.producer;

import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serializer;
import steplog.*;

public class KafkaProducer<K, V> implements Producer<K, V> {
    public static final String NETWORK_THREAD_PREFIX = "kafka-producer-network-thread";
    /** The model of time: `send` and the sender are hot, and each batch costs this much for its request. */
    private static final int BATCH_NANOS = 25_000;
    /** With more records in progress, `send` slows down, or they would fill the interpreter's small heap. */
    private static final int BACKLOG_RECORDS = 10_000, BACKLOG_DELAY_NANOS = 100_000;
    private static int created;
    private final ClientConfig config;
    private final Channel channel;
    private final CallbackThread sender;
    private Serializer<K> keySerializer;
    private Serializer<V> valueSerializer;
    private Partitioner partitioner;
    private List<ProducerInterceptor> interceptors = List.of();
    private Cluster cluster;
    private Object clusterVersion;
    /** In Kafka, the callbacks of a whole batch run before any of its futures completes. */
    private final ArrayDeque<Runnable> completions = new ArrayDeque<>();
    private Call closing;
    /** Transactional calls whose wait was interrupted, by command. The same call resumes that wait. */
    private final Map<String, Call> interrupted = new HashMap<>();

    public KafkaProducer(Map<String, Object> configs) { this(configs, null, null); }
    public KafkaProducer(Properties properties) { this(properties, null, null); }
    public KafkaProducer(Properties properties, Serializer<K> forKey, Serializer<V> forValue) {
        this(ClientConfig.toMap(properties), forKey, forValue);
    }
    public KafkaProducer(Map<String, Object> configs, Serializer<K> forKey, Serializer<V> forValue) {
        config = new ClientConfig("producer", ClientConfig.withSerdes(configs, "serializer", forKey, forValue),
            "key.serializer", "value.serializer", "partitioner.class", "interceptor.classes");
        String id = config.get("transactional.id");
        if (config.get("client.id") == null) config.setClientId("producer-" + (id != null ? id : "" + ++created));
        try {
            partitioner = config.plugin("partitioner.class", Partitioner.class);
            keySerializer = forKey != null ? forKey : (Serializer<K>) serializer("key.serializer", true);
            valueSerializer = forValue != null ? forValue : (Serializer<V>) serializer("value.serializer", false);
            interceptors = config.plugins("interceptor.classes", ProducerInterceptor.class);
        } catch (Throwable e) {
            closePlugins(null);
            throw ClientConfig.constructionFailed("producer", e);
        }
        channel = config.open(ProducerConfig.class);
        sender = new CallbackThread(NETWORK_THREAD_PREFIX + " | " + config.get("client.id"), channel);
        sender.execute(() -> Vm.setHot(true));
        String context = "Producer clientId=" + config.get("client.id") + (id == null ? "" : ", transactionalId=" + id);
        channel.startLog(context, sender.thread.getName());
    }
    private Serializer<?> serializer(String key, boolean isKey) {
        Serializer<?> serializer = config.plugin(key, Serializer.class);
        serializer.configure(config.forPlugin(), isKey);
        return serializer;
    }

    public Future<RecordMetadata> send(ProducerRecord<K, V> record) { return send(record, null); }
    public Future<RecordMetadata> send(ProducerRecord<K, V> record, Callback callback) {
        boolean wasHot = Vm.setHot(true);
        try {
            if (channel.pendingCalls() > BACKLOG_RECORDS) Vm.spend(BACKLOG_DELAY_NANOS);
            return interceptAndSend(record, callback);
        } finally {
            Vm.setHot(wasHot);
        }
    }
    private Future<RecordMetadata> interceptAndSend(ProducerRecord<K, V> record, Callback callback) {
        for (ProducerInterceptor<K, V> interceptor : interceptors) {
            // Kafka only logs an interceptor's exception, and passes the last good record to the next one.
            try { record = interceptor.onSend(record); } catch (Exception e) { ClientConfig.warn(interceptor, e); }
        }
        FutureRecordMetadata future = new FutureRecordMetadata();
        try {
            append(record, callback, future);
        } catch (RuntimeException e) {
            if (record == null) throw e;
            int partition = record.partition() == null ? future.partition : record.partition();
            RecordMetadata metadata = failed(record.topic(), partition);
            // Kafka reports an ApiException through the future and the callback, in this thread, and throws any other.
            if (e instanceof ApiException && callback != null) callback.onCompletion(metadata, e);
            RecordHeaders headers = new RecordHeaders(record.headers());
            headers.setReadOnly();
            acknowledge(metadata, e, headers);
            if (!(e instanceof ApiException)) throw e;
            future.complete(null, e);
        }
        return future;
    }
    private void append(ProducerRecord<K, V> record, Callback callback, FutureRecordMetadata future) {
        if (closing != null) throw new IllegalStateException("Cannot perform operation after producer has been closed");
        String topic = record.topic();
        Headers headers = record.headers();
        Integer partition = record.partition();
        // Kafka waits for metadata before it serializes, so a missing topic hides a wrong serializer.
        awaitMetadata(topic, partition);
        byte[] key = serialize(keySerializer, "key", record, record.key());
        byte[] value = serialize(valueSerializer, "value", record, record.value());
        if (partition == null && partitioner != null) {
            partition = partitioner.partition(topic, record.key(), key, record.value(), value, cluster);
            if (partition < 0) {
                throw new IllegalArgumentException("The partitioner generated an invalid partition number: " + partition
                    + ". Partition number should always be non-negative.");
            }
        }
        if (headers instanceof RecordHeaders writable) writable.setReadOnly();
        Object fields = Wire.list(topic, partition, record.timestamp(), key, value, Wire.ofHeaders(headers));
        Call call = channel.start(null, "send", fields);
        int keySize = key == null ? -1 : key.length, valueSize = value == null ? -1 : value.length;
        boolean[] isRejected = new boolean[1];
        call.hasCallback = true;
        call.onResult = () -> {
            isRejected[0] = !call.returned;
            if (call.returned) sender.execute(() -> {
                RuntimeException failure = call.failure();
                Object[] it = (Object[]) call.value;
                RecordMetadata metadata = failure != null ? failed(topic, call.partition) : new RecordMetadata(
                    new TopicPartition(topic, (Integer) it[0]), (Long) it[1], 0, (Long) it[2], keySize, valueSize);
                try {
                    if (callback != null || !interceptors.isEmpty()) runCallbacks(callback, metadata, failure, headers);
                } finally {
                    if (call.isLastInBatch) Vm.spend(BATCH_NANOS);
                    completions.add(() -> future.complete(metadata, failure));
                    while (call.isLastInBatch && !completions.isEmpty()) completions.poll().run();
                }
            });
        };
        awaitReturn(call, () -> call.returned);
        if (!call.threw && !isRejected[0]) return;
        RuntimeException failure = call.failure();
        if (failure instanceof BufferExhaustedException && partition != null) future.partition = partition;
        throw failure;
    }
    private void runCallbacks(Callback callback, RecordMetadata metadata, Exception failure, Headers headers) {
        sender.suspendNetwork();
        try {
            acknowledge(metadata, failure, headers);
            Vm.setHot(false);
            if (callback != null) callback.onCompletion(metadata, failure);
        } catch (Exception e) {
            ClientConfig.warn(callback, e);
        }
        Vm.setHot(true);
    }
    /** Only a partitioner needs the current metadata for every record. */
    private void awaitMetadata(String topic, Integer partition) {
        int count = cluster == null ? 0 : cluster.partitionsForTopic(topic).size();
        boolean isKnown = count > (partition == null ? 0 : partition);
        if (isKnown && partitioner == null) return;
        Object metadata = await(channel.start(null, "prepareSend", topic, partition, isKnown ? clusterVersion : null));
        if (metadata == null) return;
        cluster = Wire.cluster(metadata);
        clusterVersion = Wire.at(metadata, 0);
    }
    private <T> byte[] serialize(Serializer<T> serializer, String part, ProducerRecord<K, V> record, T data) {
        try {
            return serializer.serialize(record.topic(), record.headers(), data);
        } catch (ClassCastException e) {
            throw new SerializationException("Can't convert " + part + " of class " + data.getClass().getName()
                + " to class " + config.className(part + ".serializer") + " specified in " + part + ".serializer", e);
        }
    }
    private static RecordMetadata failed(String topic, int partition) {
        return new RecordMetadata(new TopicPartition(topic, partition), -1, -1, -1, -1, -1);
    }
    private void acknowledge(RecordMetadata metadata, Exception failure, Headers headers) {
        for (ProducerInterceptor<K, V> interceptor : interceptors) {
            try { interceptor.onAcknowledgement(metadata, failure, headers); }
            catch (Exception e) { ClientConfig.warn(interceptor, e); }
        }
    }

    private Object await(Call call) {
        awaitReturn(call, () -> call.done);
        return call.result();
    }
    /** An interrupt ends a call only if that has to wait for metadata or memory. */
    private void awaitReturn(Call call, BooleanSupplier hasReturned) {
        try {
            channel.await(hasReturned);
        } catch (InterruptedException e) {
            channel.post("wakeup", call.id);
            channel.awaitUninterruptibly(hasReturned);
            if (call.error != null && call.error[0].equals("WakeupException")) throw new InterruptException(e);
            Thread.currentThread().interrupt();
        }
    }
    /** Also waits for the callbacks of the records that completed before. */
    private void awaitWithCallbacks(Call call, String ifInterrupted) {
        try {
            channel.await(() -> call.done);
            sender.drain();
        } catch (InterruptedException e) {
            throw new InterruptException(ifInterrupted, e);
        }
        call.result();
    }
    private void transactional(String request, String command, Object... arguments) {
        Call call = interrupted.remove(command);
        if (call == null) call = channel.start(null, command, arguments);
        try {
            awaitWithCallbacks(call, "Received interrupt while awaiting " + request);
        } catch (InterruptException e) {
            interrupted.put(command, call);
            throw e;
        }
    }
    public void initTransactions() { transactional("InitProducerId", "initTransactions"); }
    public void beginTransaction() throws ProducerFencedException { channel.call("beginTransaction"); }
    public void commitTransaction() { transactional("EndTxn(true)", "commitTransaction"); }
    public void abortTransaction() { transactional("EndTxn(false)", "abortTransaction"); }
    public void sendOffsetsToTransaction(Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group)
        throws ProducerFencedException {
        if (group == null) throw new IllegalArgumentException("Consumer group metadata could not be null");
        if (group.generationId() > 0 && group.memberId().isEmpty()) {
            throw new IllegalArgumentException(
                "Passed in group metadata " + group + " has generationId > 0 but the member.id is unknown");
        }
        transactional("TxnOffsetCommitHandler", "sendOffsets", Wire.ofOffsets(offsets),
            Wire.list(group.groupId(), group.generationId(), group.memberId(), group.groupInstanceId().orElse(null)));
    }
    public void flush() {
        if (sender.isCurrent()) {
            throw new KafkaException(
                "KafkaProducer.flush() invocation inside a callback is not permitted because it may lead to deadlock.");
        }
        awaitWithCallbacks(channel.start(null, "flush"), "Flush interrupted.");
    }
    public List<PartitionInfo> partitionsFor(String topic) {
        Objects.requireNonNull(topic, "topic cannot be null");
        if (closing != null) {
            if (cluster != null && cluster.topics().contains(topic)) return cluster.partitionsForTopic(topic);
            throw new KafkaException("Requested metadata update after close");
        }
        return Wire.cluster(await(channel.start(null, "topicMetadata", topic))).partitionsForTopic(topic);
    }

    public void close() { close(Duration.ofMillis(Long.MAX_VALUE)); }
    public void close(Duration timeout) {
        if (timeout.toMillis() < 0) throw new IllegalArgumentException("The timeout cannot be negative.");
        if (closing == null) {
            // In a callback, Kafka closes with a timeout of 0, since the sender cannot wait for itself.
            boolean mayWait = !sender.isCurrent() && !Thread.currentThread().isInterrupted();
            startClose(mayWait ? timeout.toMillis() : 0L);
        }
        Throwable failure = null;
        try {
            if (!sender.isCurrent()) sender.thread.join();
        } catch (InterruptedException e) {
            failure = new InterruptException(e);
            if (!closing.done) startClose(0L);
        }
        ClientConfig.throwIfCloseFailed(closePlugins(failure), "kafka producer");
    }
    /** A second close replaces the timeout of the first. */
    private void startClose(long timeoutMs) {
        closing = channel.start(null, "close", timeoutMs);
        closing.onResult = () -> sender.stop();
    }
    private Throwable closePlugins(Throwable failure) {
        for (ProducerInterceptor<K, V> interceptor : interceptors) ClientConfig.close(null, interceptor);
        return ClientConfig.close(failure, keySerializer, valueSerializer, partitioner);
    }
}
