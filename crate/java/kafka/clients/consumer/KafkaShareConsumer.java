// The share consumer (KIP-932).
package org.apache.kafka.clients.consumer;

import java.time.Duration;
import java.util.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.Deserializer;
import steplog.*;

public class KafkaShareConsumer<K, V> implements ShareConsumer<K, V> {
    private final ConsumerDelegate<K, V> delegate;
    private AcknowledgementCommitCallback callback;
    /** Those of the latest commitSync(). */
    private Map<TopicIdPartition, Optional<KafkaException>> results = new HashMap<>();
    private Call commit;
    private boolean isInCallback;

    public KafkaShareConsumer(Map<String, Object> configs) { this(configs, null, null); }
    public KafkaShareConsumer(Properties properties) { this(properties, null, null); }
    public KafkaShareConsumer(Properties properties, Deserializer<K> forKey, Deserializer<V> forValue) {
        this(ClientConfig.toMap(properties), forKey, forValue);
    }
    public KafkaShareConsumer(Map<String, Object> configs, Deserializer<K> forKey, Deserializer<V> forValue) {
        delegate = new ConsumerDelegate<K, V>("KafkaShareConsumer", new ClientConfig("share-consumer",
            ClientConfig.withSerdes(configs, "deserializer", forKey, forValue), "key.deserializer",
                "value.deserializer"));
        try {
            delegate.open(forKey, forValue);
        } catch (Throwable e) {
            throw ClientConfig.constructionFailed("share-consumer", e);
        }
        Call watch = delegate.channel.start(null, "watchCommits");
        watch.isWatch = true;
        watch.onResult = () -> onAcknowledged((Object[]) watch.value);
    }
    private void onAcknowledged(Object[] it) {
        TopicIdPartition partition = new TopicIdPartition(Wire.uuid(it[1]), Wire.partition(it[0]));
        KafkaException failure = it[3] == null ? null : (KafkaException) KafkaErrors.of((Object[]) it[3]);
        if (commit != null && it[4] instanceof Long id && id == commit.id) {
            results.put(partition, Optional.ofNullable(failure));
        }
        Set<Long> offsets = new TreeSet<>();
        for (Object offset : (Object[]) it[2]) offsets.add((Long) offset);
        AcknowledgementCommitCallback current = callback;
        if (current != null) delegate.callbacks.add(() -> {
            isInCallback = true;
            try {
                current.onComplete(Map.of(partition, Collections.unmodifiableSet(offsets)), failure);
            } catch (Exception e) {
                ClientConfig.warn(current, e);
            } finally {
                isInCallback = false;
            }
        });
    }

    /** The callback may call only wakeup(). */
    private ConsumerDelegate<K, V> accessible() {
        if (isInCallback) {
            throw new IllegalStateException(
                "KafkaShareConsumer methods are not accessible from user-defined acknowledgement commit callback.");
        }
        return delegate;
    }

    public Set<String> subscription() { return accessible().subscription(); }
    public void subscribe(Collection<String> topics) { accessible().subscribe(topics, null); }
    public void unsubscribe() { accessible().unsubscribe(); }
    public ConsumerRecords<K, V> poll(Duration timeout) { return accessible().locked(() -> pollLocked(timeout)); }
    private ConsumerRecords<K, V> pollLocked(Duration timeout) {
        Map<TopicPartition, List<ConsumerRecord<K, V>>> records = new LinkedHashMap<>();
        for (Object fetched : (Object[]) delegate.await(delegate.startPoll(timeout), true).result()) {
            TopicPartition partition = Wire.partition(Wire.at(fetched, 0));
            if (!records.containsKey(partition)) records.put(partition, new ArrayList<ConsumerRecord<K, V>>());
            try {
                records.get(partition).add(delegate.deserialize((Object[]) fetched));
            } catch (RecordDeserializationException e) {
                Vm.unsupported("a deserializer that throws in a share consumer");
            }
        }
        return new ConsumerRecords<K, V>(records);
    }
    public void acknowledge(ConsumerRecord<K, V> record) { acknowledge(record, AcknowledgeType.ACCEPT); }
    public void acknowledge(ConsumerRecord<K, V> record, AcknowledgeType type) {
        accessible().call("acknowledge", Wire.list(record.topic(), record.partition()), record.offset(), (int) type.id);
    }
    public Map<TopicIdPartition, Optional<KafkaException>> commitSync() { return commitSync(null); }
    public Map<TopicIdPartition, Optional<KafkaException>> commitSync(Duration timeout) {
        return accessible().locked(() -> {
            results = new HashMap<>();
            commit = delegate.channel.start(timeout, "commitSync");
            delegate.await(commit, true);
            // The failure of a partition is only returned.
            if (results.isEmpty() || commit.failure() instanceof TimeoutException) commit.result();
            return results;
        });
    }
    public void commitAsync() {
        accessible().locked(() -> {
            Call call = delegate.channel.start(null, "commitAsync");
            delegate.channel.awaitUninterruptibly(() -> call.returned);
            delegate.channel.forget(call);
            return call.result();
        });
    }
    public void setAcknowledgementCommitCallback(AcknowledgementCommitCallback callback) {
        accessible().locked(() -> this.callback = callback);
    }
    public void wakeup() { delegate.wakeup(); }
    public void close() { close(Duration.ofSeconds(30)); }
    public void close(Duration timeout) {
        accessible().close(timeout, List.<AutoCloseable>of(), "Kafka share consumer");
    }
}
