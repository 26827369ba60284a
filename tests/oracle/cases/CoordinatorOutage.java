// Broker 2 is the coordinator and a partition's only replica. It is paused and then killed, while broker 1 responds.
/*
kind = "consumer"
cluster.node = [{ roles = ["broker"] }, { roles = ["broker"] }, { id = 100, roles = ["controller"] }]
cluster.config = { "broker.session.timeout.ms" = 25000 }
topic = [
  { name = "orders", assignment = [[1]] },
  { name = "payments", assignment = [[2]] },
  { name = "__consumer_offsets", assignment = [[2]] },
]
[fault]
paused = { kind = "pause", node = 2 }
dead = { kind = "kill", node = 2 }
*/
class CoordinatorOutage extends Case {
    static final List<String> PROTOCOLS = List.of("classic", "consumer");
    static final TopicPartition PAYMENTS = new TopicPartition("payments", 0);
    static final int TIMEOUT_MS = 700;

    /** A consumer that has committed offset 1. */
    static KafkaConsumer<String, String> committer(String protocol, String mode) throws Exception {
        var consumer = consumer(
            "group.id", protocol + "-" + mode, "group.protocol", protocol, "heartbeat.interval.ms", null,
            "request.timeout.ms", 4000);
        if (mode.equals("subscribed")) consumer.subscribe(List.of(name));
        else consumer.assign(List.of(partition(0)));
        read(consumer, 1);
        consumer.commitSync(offset(1), ms(PATIENCE_MS));
        return consumer;
    }

    /** Each consumer commits offset 2 asynchronously, and polls until all callbacks have run. */
    static Map<String, Exception> commitAsync(Map<String, KafkaConsumer<String, String>> consumers) throws Exception {
        Map<String, Exception> results = new TreeMap<>();
        consumers.forEach((key, consumer) -> consumer.commitAsync(offset(2), (offsets, e) -> results.put(key, e)));
        until(() -> results.size() == consumers.size(), () -> consumers.values().forEach(consumer -> consumer.poll(ms(50))));
        return results;
    }

    static String classOf(Throwable e) { return e == null ? "none" : e.getClass().getSimpleName(); }

    /** The exception without its times and counts, and the class of its cause. */
    static String failureOf(Callable<KafkaFuture<?>> call) throws Exception {
        try {
            return "returns " + call.call().get();
        } catch (ExecutionException e) {
            Throwable failure = e.getCause();
            return classOf(failure) + "(" + failure.getMessage().replaceAll("\\d+", "N") + ") <- " + classOf(failure.getCause());
        }
    }

    /** The client repeats its lookup without a pause, so the deadline usually finds one in flight. This prints that outcome. */
    static void lookUpInVain(String title, Callable<KafkaFuture<?>> call) throws Exception {
        title(title);
        String failure = failureOf(call);
        for (int i = 0; i < 10 && !failure.endsWith("DisconnectException"); i++) failure = failureOf(call);
        print(failure);
    }

    static boolean hasLeader(String topic) throws Exception {
        return admin().describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().get(0).leader() != null;
    }

    public static void main(String[] args) throws Exception {
        name = "orders";
        title("an assignor that is no class");
        for (String protocol : PROTOCOLS) {
            Object[] settings = {"group.protocol", protocol, "heartbeat.interval.ms", null, "partition.assignment.strategy", "roundrobin"};
            attempt(protocol, () -> consumer(settings).close());
        }
        attempt("share", () -> shareConsumer("partition.assignment.strategy", "roundrobin").close());
        title("an invalid value is reported before a missing class");
        attempt("consumer", () -> consumer("metric.reporters", "com.example.Gone", "max.poll.records", 0).close());

        title("before the outage");
        write("a");
        Map<String, KafkaConsumer<String, String>> consumers = new TreeMap<>();
        for (String protocol : PROTOCOLS) consumers.put(protocol + "-assigned", committer(protocol, "assigned"));
        var broker = List.of(new ConfigResource(ConfigResource.Type.BROKER, "2"));
        var configsOptions = new DescribeConfigsOptions().timeoutMs(TIMEOUT_MS);
        admin().describeConfigs(broker).all().get();
        begin("paused");

        title("an admin request gets no response");
        print(failureOf(() -> admin().describeConfigs(broker, configsOptions).all()));
        title("an admin request waits for its connection");
        print(failureOf(() -> admin().describeConfigs(broker, configsOptions).all()));
        title("commitAsync gets no response");
        commitAsync(consumers).forEach((key, e) -> print(key + " " + describe(e)));

        title("between the outages");
        end("paused");
        for (var consumer : consumers.values()) consumer.commitSync(offset(1), ms(PATIENCE_MS));
        for (String protocol : PROTOCOLS) consumers.put(protocol + "-subscribed", committer(protocol, "subscribed"));
        begin("dead");

        title("commitAsync while the cluster still names the dead coordinator");
        for (int i = 0; i < 2; i++) {
            long start = System.currentTimeMillis();
            commitAsync(consumers).forEach((key, e) -> print(key + " " + classOf(e)));
            print("waited: " + (System.currentTimeMillis() - start > 4000));
        }
        for (var consumer : consumers.values()) consumer.close(CloseOptions.timeout(ms(100)));

        title("an admin request for the dead broker");
        print(failureOf(() -> admin().describeConfigs(broker, configsOptions).all()));
        until(() -> !hasLeader("payments"), () -> sleep(500));

        var groups = List.of("classic-assigned");
        lookUpInVain("listOffsets without a leader", () ->
            admin().listOffsets(Map.of(PAYMENTS, OffsetSpec.latest()), new ListOffsetsOptions().timeoutMs(TIMEOUT_MS)).all());
        lookUpInVain("deleteRecords without a leader", () ->
            admin().deleteRecords(Map.of(PAYMENTS, RecordsToDelete.beforeOffset(0)), new DeleteRecordsOptions().timeoutMs(TIMEOUT_MS)).all());
        lookUpInVain("describeProducers without a leader", () ->
            admin().describeProducers(List.of(PAYMENTS), new DescribeProducersOptions().timeoutMs(TIMEOUT_MS)).all());
        lookUpInVain("describeConsumerGroups without a coordinator", () ->
            admin().describeConsumerGroups(groups, new DescribeConsumerGroupsOptions().timeoutMs(TIMEOUT_MS)).all());
        lookUpInVain("deleteConsumerGroups without a coordinator", () ->
            admin().deleteConsumerGroups(groups, new DeleteConsumerGroupsOptions().timeoutMs(TIMEOUT_MS)).all());
        lookUpInVain("listConsumerGroupOffsets without a coordinator", () ->
            admin().listConsumerGroupOffsets(groups.get(0), new ListConsumerGroupOffsetsOptions().timeoutMs(TIMEOUT_MS)).partitionsToOffsetAndMetadata());
        lookUpInVain("alterConsumerGroupOffsets without a coordinator", () ->
            admin().alterConsumerGroupOffsets(groups.get(0), offset(0), new AlterConsumerGroupOffsetsOptions().timeoutMs(TIMEOUT_MS)).all());
        exit();
    }
}
