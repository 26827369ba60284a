import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;

/** Where a consumer starts, above all on a partition without a committed offset. */
class OffsetRecipes extends Recipes {
    static void register() {
        Map.of("default", new Object[0], "earliest", new Object[] {"auto.offset.reset", "earliest"}).forEach((key, pairs) -> {
            CHECKS.put("add_partition_" + key, name -> newPartition(name, false, pairs));
            CHECKS.put("first_commit_" + key, name -> failureBeforeFirstCommit(name, pairs));
            CHECKS.put("expired_offsets_" + key, name -> expiredOffsets(name, pairs));
            CHECKS.put("deleted_records_" + key, name -> {
                admin.deleteRecords(Map.of(backlog(name), RecordsToDelete.beforeOffset(1))).all().get();
                return afterRestart(name, pairs);
            });
            CHECKS.put("retry_topic_" + key, name -> afterRestart(filled(name, 1).topic(), pairs));
        });
        CHECKS.put("add_partition_consumer_protocol", name -> newPartition(name, false, "group.protocol", "consumer"));
        CHECKS.put("add_partition_await_commit", name -> newPartition(name, true));
        CHECKS.put("add_partition_none", name -> thrown(() -> newPartition(name, false, "auto.offset.reset", "none")));
        CHECKS.put("by_duration", name -> afterRestart(filled(name, 1).topic(), "auto.offset.reset", "by_duration:PT1H"));
        CHECKS.put("seek_when_assigned_always", name -> seekWhenAssigned(name, false));
        CHECKS.put("seek_when_assigned_once", name -> seekWhenAssigned(name, true));
    }

    /** How many of 20 records a running consumer receives, if a partition is added at a lag of 0. */
    static Object newPartition(String name, boolean awaitsCommit, Object... pairs) throws Exception {
        backlog(name);
        try (var consumer = subscriber(name, pairs)) {
            catchUp(consumer, 1);
            addPartition(name);
            var added = new TopicPartition(name, 1);
            while (awaitsCommit && consumer.committed(Set.of(added)).get(added) == null) consumer.poll(POLL.multipliedBy(10));
            send(name, 20);
            return catchUp(consumer, 2).size();
        }
    }

    /** A new group that commits after processing, and fails on its first records. */
    static Object failureBeforeFirstCommit(String name, Object... pairs) throws Exception {
        topic(name, 1, Map.of());
        try (var consumer = subscriber(name, "enable.auto.commit", false)) {
            catchUp(consumer, 1);
            send(name, 3);
            pollSome(consumer);
        }
        return afterRestart(name, pairs);
    }

    static Object expiredOffsets(String name, Object... pairs) throws Exception {
        backlog(name);
        afterRestart(name, pairs);
        send(name, 2);
        while (!admin.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata().get().isEmpty()) Thread.sleep(1000);
        return afterRestart(name, pairs).size();
    }

    static Object seekWhenAssigned(String name, boolean once) throws Exception {
        var partition = filled(name, 3);
        Set<TopicPartition> rewound = new HashSet<>();
        try (var consumer = subscriber(name)) {
            consumer.subscribe(List.of(name), new Listener(() -> {
                if (rewound.add(partition) || !once) consumer.seek(partition, 1);
            }, () -> {}));
            return List.of(catchUp(consumer, 1), rebalance(consumer));
        }
    }
}
