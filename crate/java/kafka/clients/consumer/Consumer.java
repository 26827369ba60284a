package org.apache.kafka.clients.consumer;

import java.io.Closeable;
import java.time.Duration;
import java.util.*;
import java.util.regex.Pattern;
import org.apache.kafka.common.*;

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
    OptionalLong currentLag(TopicPartition partition);
    ConsumerGroupMetadata groupMetadata();
    void enforceRebalance();
    void enforceRebalance(String reason);
    void close();
    void close(Duration timeout);
    void close(CloseOptions options);
    void wakeup();

    @steplog.Removed(value = "poll(Duration.ofMillis($1))", waitedForPartitions = true)
    ConsumerRecords<K, V> poll(long timeout);
    @steplog.Removed("committed(Set.of($1)).get($1)")
    OffsetAndMetadata committed(TopicPartition partition);
    @steplog.Removed("close(Duration.ofMillis($2.toMillis($1)))")
    void close(long timeout, java.util.concurrent.TimeUnit unit);
    @steplog.Removed("committed(Set.of($1), $2).get($1)")
    OffsetAndMetadata committed(TopicPartition partition, Duration timeout);
    @steplog.Removed("pause(List.of($1))")
    void pause(TopicPartition partition);
    @steplog.Removed("resume(List.of($1))")
    void resume(TopicPartition partition);
    @steplog.Removed("seekToBeginning(List.of($1))")
    void seekToBeginning(TopicPartition partition);
    @steplog.Removed("seekToEnd(List.of($1))")
    void seekToEnd(TopicPartition partition);
}
