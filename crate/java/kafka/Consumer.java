// The consumer's interfaces, plugins and exceptions.
package org.apache.kafka.clients.consumer;

import java.io.Closeable;
import java.time.Duration;
import java.util.*;
import java.util.regex.Pattern;
import org.apache.kafka.common.*;
import org.apache.kafka.common.errors.RetriableException;

public interface Consumer<K, V> extends Closeable {
    Set<TopicPartition> assignment();
    Set<String> subscription();
    void subscribe(Collection<String> topics);
    void subscribe(Collection<String> topics, ConsumerRebalanceListener listener);
    void subscribe(Pattern pattern);
    void subscribe(Pattern pattern, ConsumerRebalanceListener listener);
    void subscribe(SubscriptionPattern pattern);
    void subscribe(SubscriptionPattern pattern, ConsumerRebalanceListener listener);
    void assign(Collection<TopicPartition> partitions);
    void unsubscribe();
    ConsumerRecords<K, V> poll(Duration timeout);
    void commitSync();
    void commitSync(Duration timeout);
    void commitSync(Map<TopicPartition, OffsetAndMetadata> offsets);
    void commitSync(Map<TopicPartition, OffsetAndMetadata> offsets, Duration timeout);
    void commitAsync();
    void commitAsync(OffsetCommitCallback callback);
    void commitAsync(Map<TopicPartition, OffsetAndMetadata> offsets, OffsetCommitCallback callback);
    void seek(TopicPartition partition, long offset);
    void seek(TopicPartition partition, OffsetAndMetadata offset);
    void seekToBeginning(Collection<TopicPartition> partitions);
    void seekToEnd(Collection<TopicPartition> partitions);
    long position(TopicPartition partition);
    long position(TopicPartition partition, Duration timeout);
    Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions);
    Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions, Duration timeout);
    List<PartitionInfo> partitionsFor(String topic);
    List<PartitionInfo> partitionsFor(String topic, Duration timeout);
    Map<String, List<PartitionInfo>> listTopics();
    Map<String, List<PartitionInfo>> listTopics(Duration timeout);
    Set<TopicPartition> paused();
    void pause(Collection<TopicPartition> partitions);
    void resume(Collection<TopicPartition> partitions);
    Map<TopicPartition, OffsetAndTimestamp> offsetsForTimes(Map<TopicPartition, Long> times);
    Map<TopicPartition, OffsetAndTimestamp> offsetsForTimes(Map<TopicPartition, Long> times, Duration timeout);
    Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions);
    Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions, Duration timeout);
    Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions);
    Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions, Duration timeout);
    ConsumerGroupMetadata groupMetadata();
    void close();
    void close(Duration timeout);
    void close(CloseOptions options);
    void wakeup();

    @steplog.Removed("poll(Duration.ofMillis($1))")
    ConsumerRecords<K, V> poll(long timeout);
    @steplog.Removed("committed(Set.of($1)).get($1)")
    OffsetAndMetadata committed(TopicPartition partition);
    @steplog.Removed("close(Duration.ofMillis($2.toMillis($1)))")
    void close(long timeout, java.util.concurrent.TimeUnit unit);
}

public interface ConsumerRebalanceListener {
    void onPartitionsRevoked(Collection<TopicPartition> partitions);
    void onPartitionsAssigned(Collection<TopicPartition> partitions);
    default void onPartitionsLost(Collection<TopicPartition> partitions) { onPartitionsRevoked(partitions); }
}

public interface OffsetCommitCallback {
    void onComplete(Map<TopicPartition, OffsetAndMetadata> offsets, Exception exception);
}

@steplog.Plugin
public interface ConsumerInterceptor<K, V> extends Configurable, AutoCloseable {
    ConsumerRecords<K, V> onConsume(ConsumerRecords<K, V> records);
    void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets);
    void close();
}

// Only their names are used: the Rust consumer has the algorithms.
public final class RangeAssignor { private RangeAssignor() {} }
public final class RoundRobinAssignor { private RoundRobinAssignor() {} }
public final class StickyAssignor { private StickyAssignor() {} }
public final class CooperativeStickyAssignor { private CooperativeStickyAssignor() {} }

public enum GroupProtocol { CLASSIC, CONSUMER; public final String name = name(); }
public enum OffsetResetStrategy { LATEST, EARLIEST, NONE; public String toString() { return name().toLowerCase(); } }

public class SubscriptionPattern {
    private final String pattern;

    public SubscriptionPattern(String pattern) { this.pattern = pattern; }
    public String pattern() { return pattern; }
    public int hashCode() { return pattern.hashCode(); }
    public boolean equals(Object other) {
        return other instanceof SubscriptionPattern it && pattern.equals(it.pattern);
    }
    public String toString() { return pattern; }
}

public class CloseOptions {
    private Duration timeout;

    private CloseOptions() {}
    public static CloseOptions timeout(Duration timeout) { return new CloseOptions().withTimeout(timeout); }
    public CloseOptions withTimeout(Duration timeout) { this.timeout = timeout; return this; }
    public Optional<Duration> timeout() { return Optional.ofNullable(timeout); }
}

public class CommitFailedException extends KafkaException {
    CommitFailedException(String message) { super(message); }
}
public class RetriableCommitFailedException extends RetriableException {
    RetriableCommitFailedException(String message) { super(message); }
}
public abstract class InvalidOffsetException extends KafkaException {
    public InvalidOffsetException(String message) { super(message); }
    public abstract Set<TopicPartition> partitions();
}
public class NoOffsetForPartitionException extends InvalidOffsetException {
    private final Set<TopicPartition> partitions;

    NoOffsetForPartitionException(Collection<TopicPartition> partitions) {
        super("Undefined offset with no reset policy for partitions: " + partitions);
        this.partitions = Set.copyOf(partitions);
    }
    public Set<TopicPartition> partitions() { return partitions; }
}
public class OffsetOutOfRangeException extends InvalidOffsetException {
    private final Map<TopicPartition, Long> offsets;

    OffsetOutOfRangeException(String message, Map<TopicPartition, Long> offsets) {
        super(message);
        this.offsets = offsets;
    }
    public Map<TopicPartition, Long> offsetOutOfRangePartitions() { return offsets; }
    public Set<TopicPartition> partitions() { return offsets.keySet(); }
}
