// Deserializers, interceptors and callbacks run here; everything else is in the Rust consumer.
package org.apache.kafka.clients.consumer;

import java.time.Duration;
import java.util.*;
import java.util.regex.Pattern;
import org.apache.kafka.common.*;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.Deserializer;
import steplog.*;

public class KafkaConsumer<K, V> implements Consumer<K, V> {
    private final ConsumerDelegate<K, V> delegate;
    private final List<ConsumerInterceptor> interceptors;
    private final PartitionCache lastPartitions = new PartitionCache();
    /** The positions of the partitions in which the current poll has passed only markers and aborted records. */
    private Map<TopicPartition, OffsetAndMetadata> skippedTo;

    public KafkaConsumer(Map<String, Object> configs) { this(configs, null, null); }
    public KafkaConsumer(Properties properties) { this(properties, null, null); }
    public KafkaConsumer(Properties properties, Deserializer<K> forKey, Deserializer<V> forValue) {
        this(ClientConfig.toMap(properties), forKey, forValue);
    }
    public KafkaConsumer(Map<String, Object> configs, Deserializer<K> forKey, Deserializer<V> forValue) {
        ClientConfig config = new ClientConfig("consumer",
            ClientConfig.withSerdes(configs, "deserializer", forKey, forValue),
            "key.deserializer", "value.deserializer", "interceptor.classes");
        delegate = new ConsumerDelegate<K, V>("KafkaConsumer", config);
        try {
            interceptors = config.plugins("interceptor.classes", ConsumerInterceptor.class);
            delegate.open(forKey, forValue);
        } catch (Throwable e) {
            throw ClientConfig.constructionFailed("consumer", e);
        }
        Call skips = delegate.channel.start(null, "watchSkips");
        skips.isWatch = true;
        skips.onResult = () -> skippedTo = Wire.offsets(skips.value);

        if (interceptors.isEmpty() || config.get("group.id") == null) return;
        Call watch = delegate.channel.start(null, "watchCommits");
        watch.isWatch = true;
        watch.onResult = () -> {
            Map<TopicPartition, OffsetAndMetadata> offsets = Wire.offsets(watch.value);
            for (ConsumerInterceptor<K, V> interceptor : interceptors) delegate.callbacks.add(() -> {
                try { interceptor.onCommit(offsets); } catch (Exception e) { ClientConfig.warn(interceptor, e); }
            });
        };
    }

    public void subscribe(Collection<String> topics) { delegate.subscribe(topics, null); }
    public void subscribe(Collection<String> topics, ConsumerRebalanceListener listener) {
        delegate.subscribe(topics, checked(listener));
    }
    public void subscribe(Pattern pattern) { subscribeMatching(pattern, null); }
    public void subscribe(Pattern pattern, ConsumerRebalanceListener listener) {
        subscribeMatching(pattern, checked(listener));
    }
    public void subscribe(SubscriptionPattern pattern) { subscribeOnBroker(pattern, null); }
    public void subscribe(SubscriptionPattern pattern, ConsumerRebalanceListener listener) {
        subscribeOnBroker(pattern, checked(listener));
    }
    private static ConsumerRebalanceListener checked(ConsumerRebalanceListener listener) {
        if (listener == null) throw new IllegalArgumentException("RebalanceListener cannot be null");
        return listener;
    }
    private void subscribeMatching(Pattern pattern, ConsumerRebalanceListener listener) {
        if (pattern == null) throw new IllegalArgumentException("Topic pattern to subscribe to cannot be null");
        // Of the supported flags, only this one matters for topic names.
        String flags = pattern.ignoresCase ? "(?i)" : "";
        delegate.subscribe("subscribePattern", flags + pattern.pattern(), listener);
    }
    private void subscribeOnBroker(SubscriptionPattern pattern, ConsumerRebalanceListener listener) {
        if (delegate.isClassic()) {
            throw new UnsupportedOperationException("Subscribe to RE2/J pattern is not supported when using"
                + "the CLASSIC protocol defined in config group.protocol");
        }
        delegate.subscribe("subscribeOnBroker", pattern.pattern(), listener);
    }
    public void unsubscribe() { delegate.unsubscribe(); }
    public Set<String> subscription() { return delegate.subscription(); }
    public void assign(Collection<TopicPartition> partitions) {
        if (partitions == null) {
            String what = delegate.isClassic() ? "partition" : "partitions";
            throw new IllegalArgumentException("Topic " + what + " collection to assign to cannot be null");
        }
        for (TopicPartition partition : partitions) {
            if (partition != null && partition.topic() != null && !partition.topic().isBlank()) continue;
            throw new IllegalArgumentException("Topic partitions to assign to cannot have null or empty topic");
        }
        delegate.leave("assign", (Object) Wire.ofPartitions(new HashSet<TopicPartition>(partitions)));
    }
    public Set<TopicPartition> assignment() { return partitions("assignment"); }
    public Set<TopicPartition> paused() { return partitions("paused"); }
    private Set<TopicPartition> partitions(String command) {
        return lastPartitions.read((Object[]) delegate.call(command));
    }
    public void pause(Collection<TopicPartition> partitions) {
        delegate.call("setPaused", lastPartitions.write(partitions), true);
    }
    public void resume(Collection<TopicPartition> partitions) {
        delegate.call("setPaused", lastPartitions.write(partitions), false);
    }

    public ConsumerRecords<K, V> poll(Duration timeout) { return delegate.locked(() -> pollLocked(timeout)); }
    private ConsumerRecords<K, V> pollLocked(Duration timeout) {
        skippedTo = null;
        Call call = delegate.startPoll(timeout);
        try {
            delegate.await(call, true);
        } catch (RuntimeException e) {
            if (call.value != null) unread((Object[]) call.value, 0);
            throw delegate.ofCallback(e);
        }
        Object[] fetched = (Object[]) call.result();
        if (fetched.length == 0 && skippedTo == null) return ConsumerRecords.empty();
        Map<TopicPartition, List<ConsumerRecord<K, V>>> records = deserialize(fetched);
        Map<TopicPartition, OffsetAndMetadata> next = positions();
        next.keySet().retainAll(records.keySet());
        if (skippedTo != null) next.putAll(skippedTo);
        ConsumerRecords<K, V> result = new ConsumerRecords<K, V>(Collections.unmodifiableMap(records), next);
        for (ConsumerInterceptor<K, V> interceptor : interceptors) {
            try { result = interceptor.onConsume(result); } catch (Exception e) { ClientConfig.warn(interceptor, e); }
        }
        return result;
    }
    /** The position stays at a record that cannot be deserialized. Only a poll without earlier records throws. */
    private Map<TopicPartition, List<ConsumerRecord<K, V>>> deserialize(Object[] fetched) {
        Map<TopicPartition, List<ConsumerRecord<K, V>>> records = new HashMap<>();
        for (int i = 0, retried = -1; i < fetched.length; i++) {
            TopicPartition partition = Wire.partition(Wire.at(fetched[i], 0));
            try {
                ConsumerRecord<K, V> record = delegate.deserialize((Object[]) fetched[i]);
                if (!records.containsKey(partition)) records.put(partition, new ArrayList<ConsumerRecord<K, V>>());
                records.get(partition).add(record);
            } catch (RecordDeserializationException e) {
                // Kafka tries once more after it has taken the earlier records of that partition.
                if (retried != i && records.containsKey(partition)) { retried = i--; continue; }
                unread(fetched, i);
                if (i == 0) throw e;
                break;
            }
        }
        return records;
    }
    private void unread(Object[] fetched, int from) {
        Map<TopicPartition, OffsetAndMetadata> positions = new LinkedHashMap<>();
        for (int i = from; i < fetched.length; i++) {
            Object[] it = (Object[]) fetched[i];
            positions.putIfAbsent(Wire.partition(it[0]),
                new OffsetAndMetadata((Long) it[1], Optional.of((Integer) it[7]), ""));
        }
        delegate.call("unread", Wire.ofOffsets(positions), (long) from);
    }
    private Map<TopicPartition, OffsetAndMetadata> positions() { return Wire.offsets(delegate.call("positions")); }

    public void commitSync() { awaitCommit(null, "commitSync"); }
    public void commitSync(Duration timeout) { awaitCommit(timeout, "commitSync"); }
    public void commitSync(Map<TopicPartition, OffsetAndMetadata> offsets) { commitSync(offsets, null); }
    public void commitSync(Map<TopicPartition, OffsetAndMetadata> offsets, Duration timeout) {
        awaitCommit(timeout, "commit", Wire.ofOffsets(offsets), false);
    }
    private void awaitCommit(Duration timeout, String command, Object... arguments) {
        try {
            delegate.block(timeout, command, arguments);
        } catch (TimeoutException e) {
            // With the consumer protocol, Kafka passes on the timeout of a future.
            throw delegate.isClassic() ? e : new TimeoutException(new java.util.concurrent.TimeoutException());
        }
    }
    public void commitAsync() { startCommit(null, null, "commitAsync"); }
    public void commitAsync(OffsetCommitCallback callback) { startCommit(positions(), callback, "commitAsync"); }
    public void commitAsync(Map<TopicPartition, OffsetAndMetadata> offsets, OffsetCommitCallback callback) {
        startCommit(new HashMap<>(offsets), callback, "commit", Wire.ofOffsets(offsets), true);
    }
    private void startCommit(Map<TopicPartition, OffsetAndMetadata> offsets, OffsetCommitCallback callback,
        String command, Object... arguments) {
        delegate.locked(() -> {
            Call call = delegate.channel.start(null, command, arguments);
            call.hasCallback = true;
            ArrayDeque<Runnable> due = delegate.commitCallbacks;
            if (callback != null) call.onResult = () -> due.add(() -> {
                // With the consumer protocol, the callback of a failed commit gets no offsets.
                callback.onComplete(call.error == null || delegate.isClassic() ? offsets : null, call.failure());
            });
            delegate.channel.awaitUninterruptibly(() -> call.returned);
            if (call.threw) throw call.failure();
            while (!delegate.callbacks.isEmpty()) delegate.callbacks.poll().run();
            // Those of earlier commits. An empty commit completes at once, but its callback waits for the next call.
            while (due.size() > (call.done && callback != null ? 1 : 0)) due.poll().run();
            delegate.throwIfInterrupted();
            return null;
        });
    }
    public Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions) {
        return committed(partitions, null);
    }
    public Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions, Duration timeout) {
        Object found = delegate.block(timeout, "committed", (Object) Wire.ofPartitions(partitions));
        Map<TopicPartition, OffsetAndMetadata> offsets = Wire.offsets(found);
        for (TopicPartition partition : partitions) offsets.putIfAbsent(partition, null);
        return offsets;
    }

    public void seek(TopicPartition partition, long offset) { delegate.call("seek", Wire.of(partition), offset); }
    public void seek(TopicPartition partition, OffsetAndMetadata offset) {
        delegate.call("seekWithEpoch", Wire.of(partition), Wire.of(offset));
    }
    public void seekToBeginning(Collection<TopicPartition> partitions) { seekAll("seekToBeginning", partitions); }
    public void seekToEnd(Collection<TopicPartition> partitions) { seekAll("seekToEnd", partitions); }
    private void seekAll(String command, Collection<TopicPartition> partitions) {
        if (partitions == null) throw new IllegalArgumentException("Partitions collection cannot be null");
        if (partitions.isEmpty()) partitions = assignment();
        for (TopicPartition partition : partitions) delegate.call(command, (Object) Wire.of(partition));
    }
    public long position(TopicPartition partition) { return position(partition, null); }
    public long position(TopicPartition partition, Duration timeout) {
        return (Long) delegate.block(timeout, "position", (Object) Wire.of(partition));
    }
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions) {
        return beginningOffsets(partitions, null);
    }
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        return listOffsets("beginningOffsets", partitions, timeout);
    }
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return endOffsets(partitions, null);
    }
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        return listOffsets("endOffsets", partitions, timeout);
    }
    private Map<TopicPartition, Long> listOffsets(String command, Collection<TopicPartition> wanted, Duration timeout) {
        Object found = delegate.lookUpOffsets(timeout, command, Wire.ofPartitions(wanted));
        return Wire.byPartition(found, new HashMap<TopicPartition, Long>(), offset -> (Long) offset);
    }
    public Map<TopicPartition, OffsetAndTimestamp> offsetsForTimes(Map<TopicPartition, Long> times) {
        return offsetsForTimes(times, null);
    }
    public Map<TopicPartition, OffsetAndTimestamp> offsetsForTimes(Map<TopicPartition, Long> times, Duration timeout) {
        Object wanted = Wire.each(times.entrySet(), it -> Wire.list(Wire.of(it.getKey()), it.getValue().longValue()));
        Map<TopicPartition, OffsetAndTimestamp> offsets = new HashMap<>(times.size());
        return Wire.byPartition(delegate.lookUpOffsets(timeout, "offsetsForTimes", wanted), offsets, it -> {
            long offset = (Long) Wire.at(it, 0);
            return offset < 0 ? null : new OffsetAndTimestamp(offset, (Long) Wire.at(it, 2), Wire.epoch(it));
        });
    }

    public List<PartitionInfo> partitionsFor(String topic) { return partitionsFor(topic, null); }
    public List<PartitionInfo> partitionsFor(String topic, Duration timeout) {
        return Wire.cluster(delegate.block(timeout, "topicMetadata", topic)).partitionsForTopic(topic);
    }
    public Map<String, List<PartitionInfo>> listTopics() { return listTopics(null); }
    public Map<String, List<PartitionInfo>> listTopics(Duration timeout) {
        Cluster cluster = Wire.cluster(delegate.block(timeout, "topicMetadata", (Object) null));
        Map<String, List<PartitionInfo>> topics = new HashMap<>();
        for (String topic : cluster.topics()) topics.put(topic, cluster.partitionsForTopic(topic));
        return topics;
    }
    public ConsumerGroupMetadata groupMetadata() {
        Object[] it = (Object[]) delegate.call("groupMetadata");
        Optional<String> instanceId = Optional.ofNullable((String) it[3]);
        return new ConsumerGroupMetadata((String) it[0], (Integer) it[1], (String) it[2], instanceId);
    }
    public OptionalLong currentLag(TopicPartition partition) {
        Object lag = delegate.call("currentLag", (Object) Wire.of(partition));
        return lag == null ? OptionalLong.empty() : OptionalLong.of((Long) lag);
    }
    public void enforceRebalance() { enforceRebalance(null); }
    public void enforceRebalance(String reason) {
        if (!delegate.isClassic() && delegate.config.get("group.id") == null) return;
        delegate.call("enforceRebalance", reason == null || reason.isEmpty() ? "rebalance enforced by user" : reason);
    }

    public void wakeup() { delegate.wakeup(); }
    public void close() { close(CloseOptions.timeout(null)); }
    public void close(Duration timeout) { close(CloseOptions.timeout(timeout)); }
    public void close(CloseOptions options) {
        delegate.close(options.timeout().orElse(Duration.ofSeconds(30)), interceptors, "kafka consumer");
    }
}
