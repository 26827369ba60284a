package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class ListOffsetsResult extends KeyedResult<TopicPartition, ListOffsetsResult.ListOffsetsResultInfo> {
    ListOffsetsResult(Map<TopicPartition, KafkaFuture<ListOffsetsResultInfo>> futures) { this.futures = futures; }
    public KafkaFuture<Map<TopicPartition, ListOffsetsResultInfo>> all() { return allValues(); }
    public KafkaFuture<ListOffsetsResultInfo> partitionResult(TopicPartition partition) {
        if (futures.containsKey(partition)) return futures.get(partition);
        throw new IllegalArgumentException("List Offsets for partition \"" + partition + "\" was not attempted");
    }

    public static class ListOffsetsResultInfo {
        private final long offset, timestamp;
        private final Optional<Integer> epoch;

        public ListOffsetsResultInfo(long offset, long timestamp, Optional<Integer> epoch) {
            this.offset = offset; this.timestamp = timestamp; this.epoch = epoch;
        }
        public long offset() { return offset; }
        public long timestamp() { return timestamp; }
        public Optional<Integer> leaderEpoch() { return epoch; }
        public String toString() {
            return "ListOffsetsResultInfo(offset=" + offset + ", timestamp=" + timestamp + ", leaderEpoch=" + epoch
                + ")";
        }
    }
}
