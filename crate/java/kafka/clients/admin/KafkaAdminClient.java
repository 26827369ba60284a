// Each topic, partition or group is one command of the Rust client.
package org.apache.kafka.clients.admin;

import java.time.Duration;
import java.util.*;
import java.util.function.Function;
import org.apache.kafka.clients.admin.DescribeProducersResult.PartitionProducerState;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.*;
import org.apache.kafka.common.errors.TimeoutException;
import steplog.*;

public class KafkaAdminClient extends AdminClient {
    private static int created;
    private final Channel channel;
    private final CallbackThread thread;
    private final Set<KafkaFuture<?>> pending = new LinkedHashSet<>();
    private boolean closing;

    KafkaAdminClient(Map<String, Object> configs) {
        if (configs.get("bootstrap.controllers") != null) Vm.unsupported("bootstrap.controllers");
        if (configs.get("bootstrap.servers") == null) {
            throw ClientConfig.constructionFailed("admin",
                new ConfigException("You must set either bootstrap.servers or bootstrap.controllers"));
        }
        ClientConfig config = new ClientConfig("admin", configs);
        String id = config.get("client.id");
        if (id == null || id.isEmpty()) config.setClientId("adminclient-" + ++created);
        channel = config.open(AdminClientConfig.class);
        thread = new CallbackThread("kafka-admin-client-thread | " + config.get("client.id"), channel);
    }

    private KafkaFuture<Object> submit(AbstractOptions<?> options, String command, Object... arguments) {
        KafkaFuture<Object> future = new KafkaFuture<>();
        if (closing && !thread.isCurrent()) {
            future.settle(null, new IllegalStateException("Cannot accept new calls when AdminClient is closing."));
            return future;
        }
        Integer timeoutMs = options.timeoutMs();
        Duration timeout = timeoutMs == null ? null : Duration.ofMillis(Math.max(0, timeoutMs));
        Call call = channel.start(timeout, "admin." + command, arguments);
        pending.add(future);
        call.onResult = () -> thread.execute(() -> {
            future.settle(call.value, call.failure());
            pending.remove(future);
            if (closing) Threads.signal();
        });
        return future;
    }
    /** Unlike thenApply, it gives a future whose listeners see the exception itself. */
    static <S, T> KafkaFuture<T> map(KafkaFuture<S> source, Function<S, T> convert) {
        KafkaFuture<T> result = source.thenApply(value -> convert.apply(value));
        result.isDependent = false;
        return result;
    }
    private KafkaFuture<Void> execute(AbstractOptions<?> options, String command, Object... arguments) {
        return map(submit(options, command, arguments), value -> null);
    }
    /** Starts `next` once `first` has succeeded. */
    private static KafkaFuture<Object> chain(KafkaFuture<Object> first, Function<Object, KafkaFuture<Object>> next) {
        KafkaFuture<Object> result = new KafkaFuture<>();
        first.whenComplete((value, failure) -> {
            if (failure != null) result.settle(null, failure);
            else next.apply(value).whenComplete((last, e) -> result.settle(Wire.list(value, last), e));
        });
        return result;
    }
    private static <K, T> Map<K, KafkaFuture<T>> each(Collection<K> keys, Function<K, KafkaFuture<T>> start) {
        Map<K, KafkaFuture<T>> futures = new HashMap<>(keys.size());
        for (K key : keys) if (!futures.containsKey(key)) futures.put(key, start.apply(key));
        return futures;
    }

    public CreateTopicsResult createTopics(Collection<NewTopic> topics, CreateTopicsOptions options) {
        Map<String, KafkaFuture<Object>> futures = new HashMap<>();
        for (NewTopic topic : topics) {
            if (!futures.containsKey(topic.name())) {
                futures.put(topic.name(), submit(options, "createTopic", topic.fields(), options.shouldValidateOnly()));
            }
        }
        return new CreateTopicsResult(futures);
    }
    public DeleteTopicsResult deleteTopics(Collection<String> topics, DeleteTopicsOptions options) {
        return new DeleteTopicsResult(each(topics, topic -> execute(options, "deleteTopic", topic)));
    }
    public ListTopicsResult listTopics(ListTopicsOptions options) {
        return new ListTopicsResult(map(submit(options, "listTopics"), metadata -> {
            Map<String, TopicListing> topics = new HashMap<>();
            for (Object it : (Object[]) Wire.at(metadata, 4)) {
                TopicListing topic = listing(it);
                if (!topic.isInternal() || options.shouldListInternal()) topics.put(topic.name(), topic);
            }
            return topics;
        }));
    }
    private static TopicListing listing(Object it) {
        return new TopicListing((String) Wire.at(it, 0), Wire.uuid(Wire.at(it, 1)), (Boolean) Wire.at(it, 2));
    }
    public DescribeTopicsResult describeTopics(Collection<String> topics, DescribeTopicsOptions options) {
        return new DescribeTopicsResult(each(topics, topic ->
            map(submit(options, "describeTopic", topic), it -> topic(it))));
    }
    private static TopicDescription topic(Object metadata) {
        Map<Integer, Node> brokers = Wire.brokers(metadata);
        Function<Object, List<Node>> nodes = ids -> Arrays.asList(Wire.nodes(ids, brokers));
        Object topic = Wire.at(Wire.at(metadata, 4), 0);
        return new TopicDescription(listing(topic), Wire.read(Wire.at(topic, 3), it ->
            new TopicPartitionInfo((Integer) it[0], brokers.get(it[1]), nodes.apply(it[2]), nodes.apply(it[3]),
                nodes.apply(it[5]), nodes.apply(it[6]))));
    }
    public DescribeClusterResult describeCluster(DescribeClusterOptions options) {
        KafkaFuture<Object> metadata = submit(options, "describeCluster");
        return new DescribeClusterResult(map(metadata, it -> new HashMap<Integer, Node>(Wire.brokers(it)).values()),
            map(metadata, it -> Wire.brokers(it).get(Wire.at(it, 2))), map(metadata, it -> (String) Wire.at(it, 1)));
    }
    public CreatePartitionsResult createPartitions(Map<String, NewPartitions> totals, CreatePartitionsOptions options) {
        return new CreatePartitionsResult(each(totals.keySet(), topic -> {
            NewPartitions wanted = totals.get(topic);
            Object replicas = wanted.assignments() == null ? null : Wire.each(wanted.assignments(), it -> it.toArray());
            return execute(options, "createPartitions", topic, wanted.totalCount(), replicas, options.validateOnly());
        }));
    }

    private static Object fields(ConfigResource resource) {
        String type = resource.type().name();
        if (!List.of("TOPIC", "BROKER", "GROUP").contains(type)) Vm.unsupported("ConfigResource.Type." + type);
        if (type.equals("BROKER") && !resource.isDefault()) Integer.parseInt(resource.name());
        return Wire.list(type, resource.name());
    }
    public DescribeConfigsResult describeConfigs(Collection<ConfigResource> resources, DescribeConfigsOptions options) {
        return new DescribeConfigsResult(each(resources, resource -> map(
            submit(options, "describeConfigs", fields(resource)),
            entries -> new Config(Wire.read(entries, it -> new ConfigEntry(it))))));
    }
    public AlterConfigsResult incrementalAlterConfigs(
        Map<ConfigResource, Collection<AlterConfigOp>> changes, AlterConfigsOptions options) {
        return new AlterConfigsResult(each(changes.keySet(),
            resource -> execute(options, "alterConfigs", fields(resource),
                Wire.each(changes.get(resource), op -> op.fields()),
                Wire.each(changes.get(resource), op -> op.opType().ordinal()), options.shouldValidateOnly())));
    }

    private KafkaFuture<Object> listOffset(TopicPartition partition, OffsetSpec spec, AbstractOptions<?> options) {
        boolean committed = options instanceof ListOffsetsOptions it && it.level == IsolationLevel.READ_COMMITTED;
        return submit(options, "listOffset", Wire.of(partition), spec.timestamp, committed);
    }
    private static ListOffsetsResultInfo offset(Object it) {
        return new ListOffsetsResultInfo((Long) Wire.at(it, 0), (Long) Wire.at(it, 2), Wire.epoch(it));
    }
    public ListOffsetsResult listOffsets(Map<TopicPartition, OffsetSpec> wanted, ListOffsetsOptions options) {
        return new ListOffsetsResult(each(wanted.keySet(), at ->
            map(listOffset(at, wanted.get(at), options), it -> offset(it))));
    }
    public DeleteRecordsResult deleteRecords(
        Map<TopicPartition, RecordsToDelete> wanted, DeleteRecordsOptions options) {
        return new DeleteRecordsResult(each(wanted.keySet(), at -> {
            var deleted = submit(options, "deleteRecords", Wire.of(at), wanted.get(at).beforeOffset());
            KafkaFuture<Object> both = chain(deleted, done -> listOffset(at, OffsetSpec.earliest(), options));
            return map(both, it -> new DeletedRecords(offset(Wire.at(it, 1)).offset()));
        }));
    }

    private static Collection<GroupListing> groups(Object listed, ListGroupsOptions filter) {
        Map<String, GroupListing> groups = new HashMap<>();
        for (GroupListing group : Wire.read(listed, it -> new GroupListing(it))) {
            if (filter.selects(group)) groups.put(group.groupId(), group);
        }
        return new ArrayList<>(groups.values());
    }
    public ListGroupsResult listGroups(ListGroupsOptions options) {
        return new ListGroupsResult(map(submit(options, "listGroups"), it -> groups(it, options)));
    }
    public ListConsumerGroupsResult listConsumerGroups(ListConsumerGroupsOptions options) {
        return new ListConsumerGroupsResult(map(submit(options, "listGroups"), listed -> {
            Collection<ConsumerGroupListing> groups = new ArrayList<>();
            for (GroupListing it : groups(listed, options.filter)) groups.add(new ConsumerGroupListing(it));
            return groups;
        }));
    }
    public DescribeConsumerGroupsResult describeConsumerGroups(
        Collection<String> groups, DescribeConsumerGroupsOptions options) {
        return new DescribeConsumerGroupsResult(each(groups, group ->
            map(chain(submit(options, "describeGroup", group), described -> submit(options, "describeCluster")),
                it -> new ConsumerGroupDescription(group, (Object[]) Wire.at(it, 0), Wire.brokers(Wire.at(it, 1))))));
    }
    public DeleteConsumerGroupsResult deleteConsumerGroups(
        Collection<String> groups, DeleteConsumerGroupsOptions options) {
        return new DeleteConsumerGroupsResult(each(groups, group -> execute(options, "deleteGroup", group)));
    }
    public ListConsumerGroupOffsetsResult listConsumerGroupOffsets(
        Map<String, ListConsumerGroupOffsetsSpec> groups, ListConsumerGroupOffsetsOptions options) {
        return new ListConsumerGroupOffsetsResult(each(groups.keySet(), id -> {
            Collection<TopicPartition> given = groups.get(id).topicPartitions();
            Object wanted = given == null ? null : Wire.ofPartitions(given);
            return map(submit(options, "listGroupOffsets", id, wanted, options.requireStable()),
                it -> Wire.offsets(it));
        }));
    }
    public AlterConsumerGroupOffsetsResult alterConsumerGroupOffsets(
        String group, Map<TopicPartition, OffsetAndMetadata> offsets, AlterConsumerGroupOffsetsOptions options) {
        return new AlterConsumerGroupOffsetsResult(offsets.keySet(),
            submit(options, "alterGroupOffsets", group, Wire.ofOffsets(offsets)));
    }

    public AlterPartitionReassignmentsResult alterPartitionReassignments(
        Map<TopicPartition, Optional<NewPartitionReassignment>> targets, AlterPartitionReassignmentsOptions options) {
        return new AlterPartitionReassignmentsResult(each(targets.keySet(), partition -> {
            Optional<NewPartitionReassignment> target = targets.get(partition);
            Object replicas = target.isPresent() ? target.get().targetReplicas().toArray() : null;
            return execute(options, "reassign", Wire.of(partition), replicas);
        }));
    }
    public ListPartitionReassignmentsResult listPartitionReassignments(
        Optional<Set<TopicPartition>> partitions, ListPartitionReassignmentsOptions options) {
        Object wanted = partitions.isPresent() ? Wire.ofPartitions(partitions.get()) : null;
        return new ListPartitionReassignmentsResult(map(submit(options, "listReassignments", wanted), pairs ->
            Wire.byPartition(pairs, new HashMap<TopicPartition, PartitionReassignment>(),
                it -> new PartitionReassignment((Object[]) it))));
    }

    public DescribeProducersResult describeProducers(
        Collection<TopicPartition> partitions, DescribeProducersOptions options) {
        return new DescribeProducersResult(each(partitions, partition -> map(
            submit(options, "describeProducers", (Object) Wire.of(partition)),
            producers -> new PartitionProducerState(Wire.read(producers, it -> new ProducerState(it))))));
    }
    public DescribeTransactionsResult describeTransactions(
        Collection<String> ids, DescribeTransactionsOptions options) {
        return new DescribeTransactionsResult(each(ids, id ->
            map(submit(options, "describeTransaction", id), it -> new TransactionDescription((Object[]) it))));
    }

    public void close(Duration timeout) {
        if (timeout.toMillis() < 0) throw new IllegalArgumentException("The timeout cannot be negative.");
        if (closing) return;
        closing = true;
        if (thread.isCurrent()) Vm.unsupported("Admin.close in a callback");
        long nanos = Threads.nanos(timeout.toMillis());
        Threads.awaitUninterruptibly(() -> pending.isEmpty(), nanos);
        thread.execute(() -> {
            for (KafkaFuture<?> future : pending) {
                future.settle(null, new TimeoutException("The AdminClient thread has exited."));
            }
        });
        channel.call("close", 0L);
        thread.stop();
        try { thread.thread.join(); } catch (InterruptedException e) { Thread.currentThread().interrupt(); }
    }
}
