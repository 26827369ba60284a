import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.*;
import java.io.*;
import java.lang.reflect.*;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.*;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.metadata.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.utils.*;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.*;
import org.apache.kafka.coordinator.group.*;
import org.apache.kafka.coordinator.group.api.assignor.GroupSpec;
import org.apache.kafka.coordinator.group.api.assignor.ShareGroupPartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.SubscribedTopicDescriber;
import org.apache.kafka.coordinator.group.assignor.*;
import org.apache.kafka.coordinator.group.classic.ClassicGroup;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroup;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.coordinator.share.*;
import org.apache.kafka.coordinator.share.generated.ShareUpdateValue;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorMetrics;
import org.apache.kafka.image.*;
import org.apache.kafka.server.common.TopicIdPartition;
import org.apache.kafka.timeline.SnapshotRegistry;

/**
 * Drives Kafka's own GroupCoordinatorShard with random clients on a virtual clock, and records each step with its
 * responses and log records, one scenario per line.
 *
 * <p>Usage: kafka run programs/GroupScenarios.java FILE SCENARIOS STEPS [share]
 */
public class GroupScenarios {
    static final String GROUP = "g";
    static final long START_MS = 1_700_000_000_000L;
    static final List<String> TOPICS = List.of("t0", "t1", "t2");
    static final ObjectMapper JSON = new ObjectMapper();
    static final GroupCoordinatorRecordSerde SERDE = new GroupCoordinatorRecordSerde();
    static final GroupCoordinatorMetrics METRICS = new GroupCoordinatorMetrics();

    enum Mode { CLASSIC, CONSUMER, MIXED }

    record Timeout(long at, CoordinatorTimer.TimeoutOperation<CoordinatorRecord> operation) {}

    final Random random;
    final Mode mode;
    final Map<String, String> settings = new TreeMap<>();
    final Map<String, Timeout> timers = new TreeMap<>();
    final Deque<Callable<CoordinatorResult<Void, CoordinatorRecord>>> background = new ArrayDeque<>();
    final List<Runnable> log = new ArrayList<>();
    final ArrayNode steps = JSON.createArrayNode();
    ObjectNode step;
    MetadataImage image = MetadataImage.EMPTY;
    GroupCoordinatorShard shard;
    boolean differs;
    long now = START_MS;

    public static void main(String[] args) throws Exception {
        try (var out = new PrintStream(new GZIPOutputStream(new FileOutputStream(args[0])))) {
            for (int seed = 0; seed < Integer.parseInt(args[1]); seed++)
                out.println((args.length == 3 ? new GroupScenarios(seed) : seed % 3 == 2 ? new ShareStates(seed) : new ShareGroups(seed))
                    .run(Integer.parseInt(args[2])));
        }
    }

    GroupScenarios(int seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        mode = Mode.values()[seed % 3];
        settings.put("group.initial.rebalance.delay.ms", pick("0", "3000"));
        // The uniform assignor visits members in hash order, which is random for generated member ids.
        settings.put("group.consumer.assignors", mode == Mode.MIXED ? "range" : pick("uniform", "uniform", "range"));
        settings.put("group.consumer.assignment.interval.ms", pick("0", "1000"));
        settings.put("group.consumer.migration.policy", oneIn(3) ? pick("upgrade", "downgrade", "disabled") : "bidirectional");
        settings.put("group.max.size", oneIn(5) ? "2" : "9");
        settings.put("group.consumer.max.size", oneIn(5) ? "3" : "9");
        settings.put("offsets.retention.minutes", "1");
        settings.put("offsets.retention.check.interval.ms", "25013");
        settings.put("offset.metadata.max.bytes", "4");
    }

    ObjectNode run(int count) throws Exception {
        load();
        for (int topic : new int[] {0, 0, 0, 1, 1}) addPartition(topic);
        var clients = List.of(new Client(0), new Client(1), new Client(2), new Client(3));
        while (steps.size() < count) {
            int before = steps.size();
            advance(1 + random.nextInt(oneIn(25) ? pick(15_000, 15_000, 100_000) : 500));
            if (isComparable()) act(clients.get(random.nextInt(clients.size())));
            if (isComparable()) continue;
            while (steps.size() > before) steps.remove(before);
            break;
        }
        return JSON.createObjectNode().putPOJO("settings", settings).set("steps", steps);
    }

    void act(Client client) throws Exception {
        switch (random.nextInt(50)) {
            case 0 -> { begin("reload"); shard.onUnloaded(); load(); }
            case 1 -> { if (oneIn(5)) deleteTopic(random.nextInt(3)); else addPartition(random.nextInt(3)); }
            case 2, 3 -> endTransaction(random.nextInt(2), !oneIn(3));
            case 4 -> client.restart();
            case 5, 6 -> client.leave();
            case 7 -> client.subscribe();
            case 8, 9, 10, 11, 12, 13 -> client.commit();
            case 14, 15, 16 -> client.fetchOffsets();
            case 17, 18, 19, 20 -> client.describe();
            case 21 -> client.delete();
            default -> client.poll();
        }
        while (!background.isEmpty()) apply(background.poll().call(), -1);
    }

    boolean oneIn(int n) { return random.nextInt(n) == 0; }

    @SafeVarargs final <T> T pick(T... choices) { return choices[random.nextInt(choices.length)]; }

    ObjectNode begin(String kind) { return step = steps.addObject().put("kind", kind); }

    static String hex(byte[] bytes) { return bytes == null ? null : HexFormat.of().formatHex(bytes); }

    static String hex(ApiMessage message, short version) {
        return hex(Utils.toArray(MessageUtil.toVersionPrefixedByteBuffer(version, message)));
    }

    // --- The runtime around the shard ---

    static <T> T implement(Class<T> type, BiFunction<String, Object[], Object> call) {
        InvocationHandler handler = (self, method, args) -> call.apply(method.getName(), args);
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @SuppressWarnings("unchecked")
    void load() {
        timers.clear();
        var timer = implement(CoordinatorTimer.class, (method, args) -> {
            String key = (String) args[0];
            if (method.equals("isScheduled")) return timers.containsKey(key);
            if (method.equals("cancel")) return timers.remove(key);
            var timeout = new Timeout(now + (long) args[1], (CoordinatorTimer.TimeoutOperation<CoordinatorRecord>) args[args.length - 1]);
            return method.equals("schedule") ? timers.put(key, timeout) : timers.putIfAbsent(key, timeout);
        });
        var executor = implement(CoordinatorExecutor.class, (method, args) -> method.equals("schedule") && background.add(() -> {
            try {
                Object result = ((CoordinatorExecutor.TaskRunnable<?>) args[1]).run();
                return ((CoordinatorExecutor.TaskOperation<CoordinatorRecord, Object>) args[2]).onComplete(result, null);
            } catch (Throwable error) {
                throw new IllegalStateException(error);
            }
        }));
        var config = GroupCoordinatorConfig.fromProps(settings);
        var share = ShareGroupConfig.fromProps(Map.of());
        var builder = new GroupCoordinatorShard.Builder(config, new GroupConfigManager(config.extractGroupConfigMap(share), config, share));
        builder.withAuthorizerPlugin(Optional.empty()).withSnapshotRegistry(new SnapshotRegistry(new LogContext()))
            .withTime(implement(Time.class, (method, args) -> now)).withCoordinatorMetrics(METRICS)
            .withTopicPartition(new TopicPartition("__consumer_offsets", 0)).withTimer(timer).withExecutor(executor);
        shard = builder.build();
        log.forEach(Runnable::run);
        shard.onLoaded(new KRaftCoordinatorMetadataImage(image));
    }

    <T> T apply(CoordinatorResult<T, CoordinatorRecord> result, long producer) {
        for (var record : result.records()) {
            long offset = log.size();
            Runnable replay = () -> shard.replay(offset, producer, (short) 0, record);
            log.add(replay);
            if (result.replayRecords()) replay.run();
            step.withArray("records").addArray().add(producer).add(hex(SERDE.serializeKey(record))).add(hex(SERDE.serializeValue(record)));
        }
        if (result.appendFuture() != null) result.appendFuture().complete(null);
        return result.response();
    }

    void advance(long ms) throws Exception {
        begin("wait").put("ms", ms);
        long until = now + ms;
        while (isComparable()) {
            var next = Collections.min(timers.entrySet(), Comparator.comparingLong(entry -> entry.getValue().at));
            if (next.getValue().at > until) break;
            now = next.getValue().at;
            apply(timers.remove(next.getKey()).operation.generateRecords(), -1);
        }
        now = until;
    }

    static Field field(Object owner, String name) throws Exception {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    Group group() throws Exception {
        var manager = (GroupMetadataManager) field(shard, "groupMetadataManager").get(shard);
        return manager.groupIds().contains(GROUP) ? manager.group(GROUP) : null;
    }

    /** False once a scenario reaches one of the differences that tests/fixtures/groups/README.md lists. It ends there. */
    boolean isComparable() throws Exception {
        if (group() instanceof ConsumerGroup group) {
            differs |= group.stateAsString().equals("Assigning") && group.numClassicProtocolMembers() == group.numMembers();
            differs |= settings.containsValue("uniform") && group.numMembers() > 3 && group.subscriptionType().name().equals("HETEROGENEOUS");
        }
        return !differs && orderClassicMembers();
    }

    /**
     * Kafka takes the next leader from a hash map of random member ids. This sorts the map by member id instead, and
     * returns false if a downgrade has left a choice that cannot be reproduced.
     */
    @SuppressWarnings("unchecked")
    boolean orderClassicMembers() throws Exception {
        if (!(group() instanceof ClassicGroup group)) return true;
        var members = (Map<String, ?>) field(group, "members").get(group);
        var sorted = new TreeMap<>(members);
        if (sorted.size() > 1) {
            if (!sorted.keySet().stream().allMatch(id -> id.startsWith("client"))) return false;
            boolean downgraded = !(members instanceof TreeMap) && !step.get("kind").asText().equals("reload");
            if (downgraded && !group.isLeader(sorted.firstKey())) return false;
        }
        field(group, "members").set(group, sorted);
        return true;
    }

    void endTransaction(long producer, boolean commit) {
        begin("marker").put("producer", producer).put("commit", commit);
        log.add(() -> shard.replayEndTransactionMarker(producer, (short) 0, TransactionResult.forId(commit)));
        log.get(log.size() - 1).run();
    }

    /** Small hash codes keep Kafka's hash maps in topic order. A topic that is created again has another id. */
    void addPartition(int index) {
        var topic = image.topics().getTopic(TOPICS.get(index));
        if (topic != null && topic.partitions().size() == 7) return;
        Uuid id = topic != null ? topic.id() : new Uuid(index, (steps.size() + 1L) * 0x1_0000_0001L);
        if (topic == null) changeMetadata(new TopicRecord().setName(TOPICS.get(index)).setTopicId(id));
        changeMetadata(new PartitionRecord().setTopicId(id).setPartitionId(topic == null ? 0 : topic.partitions().size()));
    }

    void deleteTopic(int index) {
        var topic = image.topics().getTopic(TOPICS.get(index));
        if (topic == null) return;
        changeMetadata(new RemoveTopicRecord().setTopicId(topic.id()));
        apply(shard.onTopicsDeleted(List.of(new GroupCoordinatorShard.DeletedTopic(topic.id(), topic.name()))), -1);
    }

    void changeMetadata(ApiMessage record) {
        begin("metadata").put("key", record.apiKey()).put("body", hex(record, (short) 0));
        var delta = new MetadataDelta.Builder().setImage(image).build();
        delta.replay(record);
        image = delta.apply(new MetadataProvenance(steps.size() - 1, 0, now, true));
        shard.onMetadataUpdate(new KRaftCoordinatorMetadataDelta(delta), new KRaftCoordinatorMetadataImage(image));
    }

    /** Follows its protocol most of the time, and sometimes sends a stale epoch or delays a revocation. */
    class Client {
        final int index;
        final String name;
        String clientId, instanceId, memberId, regex;
        boolean classic, needsJoin, needsSync;
        int epoch, joins;
        List<String> topics = List.of("t0", "t1");
        JoinGroupResponseData joined;
        CompletableFuture<?> held;
        List<TopicPartition> classicOwned;
        List<ConsumerGroupHeartbeatRequestData.TopicPartitions> owned;

        Client(int index) {
            this.index = index;
            name = clientId = "client" + index;
            instanceId = oneIn(3) ? name : null;
            restart();
        }

        void restart() {
            classic = mode == Mode.CLASSIC || mode == Mode.MIXED && (index < 2 || oneIn(2));
            memberId = classic ? "" : mode == Mode.CONSUMER ? "" + index : name + "-" + steps.size();
            epoch = classic ? -1 : 0;
            needsJoin = true;
            held = CompletableFuture.completedFuture(null);
            owned = List.of();
            classicOwned = List.of();
        }

        void subscribe() {
            topics = TOPICS.stream().filter(topic -> !oneIn(3)).toList();
            regex = pick("", "", "t.*", "t0|t2");
            needsJoin = true;
        }

        int claimedEpoch() { return epoch > 1 && oneIn(12) ? epoch + pick(-1, -1, 1) : epoch; }

        <R extends ApiMessage> CompletableFuture<R> send(ApiMessage request, int version, BiConsumer<RequestContext, CompletableFuture<R>> call) {
            int token = steps.size();
            short newest = request.highestSupportedVersion();
            begin("request").put("key", request.apiKey()).put("version", version).put("client", clientId).put("body", hex(request, (short) version));
            var response = new CompletableFuture<R>();
            response.whenComplete((body, error) -> {
                var entry = step.withArray("responses").addObject().put("token", token);
                if (body != null) entry.put("body", hex(body, newest));
                else entry.put("error", Errors.forException(error).code()).put("message", error.getMessage());
            });
            var header = new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, clientId, 0);
            try {
                call.accept(new RequestContext(header, "", InetAddress.getByName("127.0.0.1"), null, null, null, null, false), response);
            } catch (org.apache.kafka.common.errors.ApiException | IOException error) {
                response.completeExceptionally(error);
            }
            return response;
        }

        <R extends ApiMessage> CompletableFuture<R> call(ApiMessage request, int version, Function<RequestContext, R> call) {
            return send(request, version, (context, response) -> response.complete(call.apply(context)));
        }

        /** Returns whether the request succeeded, and prepares to rejoin otherwise. */
        boolean succeeded(Throwable thrown, IntSupplier code) {
            Errors error = thrown != null ? Errors.forException(thrown) : Errors.forCode((short) code.getAsInt());
            if (error == Errors.NONE) return true;
            needsJoin = true;
            if (!classic || error == Errors.UNKNOWN_MEMBER_ID || error == Errors.FENCED_INSTANCE_ID) restart();
            return false;
        }

        void poll() throws Exception {
            if (!classic) consumerHeartbeat();
            else if (!held.isDone()) return;
            else if (needsJoin || oneIn(25)) join();
            else if (needsSync ? !oneIn(5) : oneIn(20)) sync();
            else {
                var request = new HeartbeatRequestData().setGroupId(GROUP).setMemberId(memberId).setGroupInstanceId(instanceId).setGenerationId(claimedEpoch());
                call(request, 4, context -> apply(shard.classicGroupHeartbeat(context, request), -1))
                    .whenComplete((response, error) -> succeeded(error, () -> response.errorCode()));
            }
        }

        void join() throws Exception {
            // Kafka drops an empty consumer group from memory, but not from the log, when it rejects an unknown member.
            if (group() instanceof ConsumerGroup group && group.isEmpty()) memberId = "";
            Group before = group();
            // A new client id keeps the order of generated member ids independent of their random part.
            if (memberId.isEmpty()) clientId = name + "." + joins++;
            var request = new JoinGroupRequestData().setGroupId(GROUP).setMemberId(memberId).setGroupInstanceId(instanceId)
                .setProtocolType(oneIn(60) ? "connect" : "consumer").setSessionTimeoutMs(12_007 + 1_013 * index).setRebalanceTimeoutMs(7_001 + 3_119 * index);
            byte[] metadata = Utils.toArray(ConsumerProtocol.serializeSubscription(new Subscription(topics, null, classicOwned)));
            for (String protocol : oneIn(10) ? pick(List.of("a"), List.of("b"), List.of("b", "a")) : List.of("a", "b"))
                request.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName(protocol).setMetadata(metadata));
            int version = mode == Mode.CLASSIC && instanceId == null ? pick(3, 5, 9) : pick(5, 9);
            held = this.<JoinGroupResponseData>send(request, version, (context, response) -> apply(shard.classicGroupJoin(context, request, response), -1))
                .whenComplete((response, error) -> {
                    if (error == null && response.errorCode() == Errors.MEMBER_ID_REQUIRED.code())
                        memberId = response.memberId().startsWith(name) ? response.memberId() : clientId;
                    if (!succeeded(error, () -> response.errorCode())) return;
                    joined = response;
                    memberId = response.memberId();
                    epoch = response.generationId();
                    needsJoin = false;
                    needsSync = true;
                });
            boolean downgraded = before instanceof ConsumerGroup && !before.isEmpty() && group() instanceof ClassicGroup;
            differs |= downgraded && !(before.stateAsString().equals("Stable") && group().stateAsString().equals("Stable"));
        }

        void sync() {
            var request = new SyncGroupRequestData().setGroupId(GROUP).setMemberId(memberId).setGroupInstanceId(instanceId)
                .setGenerationId(claimedEpoch()).setProtocolType(joined.protocolType()).setProtocolName(joined.protocolName());
            var topic = image.topics().getTopic("t0");
            for (var member : joined.members()) {
                int partition = request.assignments().size();
                boolean exists = topic != null && partition < topic.partitions().size();
                var assignment = new Assignment(exists ? List.of(new TopicPartition("t0", partition)) : List.of());
                request.assignments().add(new SyncGroupRequestData.SyncGroupRequestAssignment().setMemberId(member.memberId())
                    .setAssignment(Utils.toArray(ConsumerProtocol.serializeAssignment(assignment))));
            }
            held = this.<SyncGroupResponseData>send(request, 5, (context, response) -> apply(shard.classicGroupSync(context, request, response), -1))
                .whenComplete((response, error) -> {
                    needsSync = false;
                    if (succeeded(error, () -> response.errorCode()) && response.assignment().length > 0)
                        classicOwned = ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(response.assignment())).partitions();
                });
        }

        ConsumerGroupHeartbeatRequestData heartbeatRequest(int memberEpoch) {
            return new ConsumerGroupHeartbeatRequestData().setGroupId(GROUP).setMemberId(memberId).setInstanceId(instanceId).setMemberEpoch(memberEpoch);
        }

        void consumerHeartbeat() throws Exception {
            // Kafka throws NoSuchElementException on the upgrade of a group that has not selected a protocol yet.
            if (group() instanceof ClassicGroup group && !group.isEmpty()
                && (group.protocolName().isEmpty() || !group.supportsProtocols(group.protocolType().get(), Set.of(group.protocolName().get())))) return;
            var request = heartbeatRequest(claimedEpoch()).setTopicPartitions(epoch == 0 ? List.of() : oneIn(3) ? null : owned);
            if (needsJoin) request.setRebalanceTimeoutMs(7_001 + 3_119 * index).setSubscribedTopicNames(topics).setSubscribedTopicRegex(regex);
            call(request, 1, context -> apply(shard.consumerGroupHeartbeat(context, request), -1)).whenComplete((response, error) -> {
                if (!succeeded(error, () -> 0) || oneIn(20)) return;
                epoch = response.memberEpoch();
                needsJoin = false;
                if (response.assignment() != null) owned = response.assignment().topicPartitions().stream().map(topic ->
                    new ConsumerGroupHeartbeatRequestData.TopicPartitions().setTopicId(topic.topicId()).setPartitions(topic.partitions())).toList();
            });
            // Kafka releases the held requests even if the upgrade then fails.
            differs |= group() instanceof ClassicGroup && step.get("responses").size() > 1;
        }

        void leave() {
            if (classic || oneIn(5)) {
                var member = new LeaveGroupRequestData.MemberIdentity().setMemberId(oneIn(4) ? "" : memberId).setGroupInstanceId(instanceId);
                var request = new LeaveGroupRequestData().setGroupId(GROUP).setMembers(List.of(member));
                call(request, 5, context -> apply(shard.classicGroupLeave(context, request), -1));
            } else {
                var request = heartbeatRequest(instanceId == null || oneIn(4) ? -1 : -2);
                call(request, 1, context -> apply(shard.consumerGroupHeartbeat(context, request), -1));
            }
            restart();
        }

        void commit() throws Exception {
            var topic = image.topics().getTopic(TOPICS.get(random.nextInt(3)));
            if (topic == null) return;
            int partition = random.nextInt(Math.min(2, topic.partitions().size()));
            boolean anonymous = oneIn(4);
            String member = anonymous ? "" : memberId, instance = anonymous ? null : instanceId, metadata = group() != null && oneIn(15) ? "large" : "fits";
            int generation = anonymous ? -1 : oneIn(4) ? Math.max(-1, epoch - 1) : claimedEpoch();
            if (oneIn(3)) {
                var offset = new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition().setPartitionIndex(partition).setCommittedOffset(steps.size()).setCommittedMetadata(metadata);
                var request = new TxnOffsetCommitRequestData().setGroupId(GROUP).setMemberId(member).setGroupInstanceId(instance).setGenerationId(generation).setProducerId(random.nextInt(2))
                    .setTopics(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic().setName(topic.name()).setPartitions(List.of(offset))));
                call(request, 5, context -> apply(shard.commitTransactionalOffset(context, request), request.producerId()));
                return;
            }
            int version = instance == null && oneIn(5) ? 4 : 9;
            var offset = new OffsetCommitRequestData.OffsetCommitRequestPartition().setPartitionIndex(partition).setCommittedOffset(steps.size()).setCommittedMetadata(metadata);
            var request = new OffsetCommitRequestData().setGroupId(GROUP).setMemberId(member).setGroupInstanceId(instance).setGenerationIdOrMemberEpoch(generation).setRetentionTimeMs(version == 4 ? 9_000 : -1)
                .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic().setName(topic.name()).setTopicId(topic.id()).setPartitions(List.of(offset))));
            call(request, version, context -> apply(shard.commitOffset(context, request), -1));
        }

        void fetchOffsets() {
            var group = new OffsetFetchRequestData.OffsetFetchRequestGroup().setGroupId(GROUP).setTopics(TOPICS.stream().map(topic ->
                new OffsetFetchRequestData.OffsetFetchRequestTopics().setName(topic).setPartitionIndexes(List.of(0, 1))).toList());
            if (oneIn(3)) group.setMemberId(memberId).setMemberEpoch(claimedEpoch());
            call(new OffsetFetchRequestData().setGroups(List.of(group)).setRequireStable(true), 9,
                context -> new OffsetFetchResponseData().setGroups(List.of(shard.fetchOffsets(group, Long.MAX_VALUE))));
        }

        void describe() {
            var ids = List.of(GROUP);
            if (mode != Mode.CONSUMER) call(new DescribeGroupsRequestData().setGroups(ids), pick(5, 6),
                context -> new DescribeGroupsResponseData().setGroups(shard.describeGroups(context, ids, Long.MAX_VALUE)));
            if (mode != Mode.CLASSIC) call(new ConsumerGroupDescribeRequestData().setGroupIds(ids), 1,
                context -> new ConsumerGroupDescribeResponseData().setGroups(shard.consumerGroupDescribe(ids, Long.MAX_VALUE)));
        }

        void delete() {
            if (oneIn(2)) {
                call(new DeleteGroupsRequestData().setGroupsNames(List.of(GROUP)), 2,
                    context -> new DeleteGroupsResponseData().setResults(apply(shard.deleteGroups(context, List.of(GROUP)), -1)));
                return;
            }
            var request = new OffsetDeleteRequestData().setGroupId(GROUP);
            for (String topic : TOPICS) request.topics().add(new OffsetDeleteRequestData.OffsetDeleteRequestTopic().setName(topic)
                .setPartitions(List.of(new OffsetDeleteRequestData.OffsetDeleteRequestPartition())));
            call(request, 0, context -> apply(shard.deleteOffsets(context, request), -1));
        }
    }

    /** A scenario that a whole broker replays. After its "reload" step it only reads. */
    abstract static class ShareScenario extends GroupScenarios {
        final Client client = new Client(0);

        ShareScenario(int seed) {
            super(seed);
            settings.clear();
            now = 1_795_988_550_000L; // WALL_MS in tests/support/shell
        }

        abstract void act() throws Exception;

        abstract void describe();

        @Override boolean isComparable() { return !differs; }

        @Override ObjectNode run(int count) throws Exception {
            load();
            for (int topic : new int[] {0, 0, 1}) addPartition(topic);
            while (steps.size() < count) {
                int stepsBefore = steps.size(), logBefore = log.size();
                advance(1 + random.nextInt(oneIn(25) ? 40_000 : 500));
                if (!oneIn(25)) act();
                else if (oneIn(4)) deleteTopic(random.nextInt(3));
                else addPartition(random.nextInt(3));
                if (!differs) continue;
                while (steps.size() > stepsBefore) steps.remove(stepsBefore);
                log.subList(logBefore, log.size()).clear();
                break;
            }
            begin("reload");
            load();
            describe();
            return JSON.createObjectNode().putPOJO("settings", settings).set("steps", steps);
        }
    }

    /** Eight members of a share group. Each initialization succeeds at once. */
    static class ShareGroups extends ShareScenario {
        final int[] epochs = new int[8];
        final boolean homogeneous = oneIn(2);

        ShareGroups(int seed) {
            super(seed);
            settings.put("group.share.assignment.interval.ms", pick("0", "1000"));
            settings.put("group.share.max.size", pick("3", "8", "8"));
        }

        @Override void load() {
            super.load();
            try {
                Object manager = field(shard, "groupMetadataManager").get(shard);
                field(manager, "shareGroupAssignor").set(manager, implement(ShareGroupPartitionAssignor.class,
                    (method, args) -> method.equals("name") ? "simple" : assign((GroupSpec) args[0], (SubscribedTopicDescriber) args[1])));
            } catch (Exception error) {
                throw new IllegalStateException(error);
            }
        }

        /** Runs the simple assignor with sorted maps, and ends the scenario at a difference that the README lists. */
        Object assign(GroupSpec spec, SubscribedTopicDescriber topics) {
            boolean together = spec.subscriptionType().name().equals("HOMOGENEOUS");
            var result = together ? sortedBuilder(spec, topics).build() : new SimpleAssignor().assign(spec, topics);
            var subscribers = new HashMap<Uuid, Integer>();
            for (String id : spec.memberIds()) spec.memberSubscription(id).subscribedTopicIds().forEach(topic -> subscribers.merge(topic, 1, Integer::sum));
            var assignable = new ArrayList<TopicIdPartition>();
            for (Uuid topic : subscribers.keySet())
                for (int index = 0; index < topics.numPartitions(topic); index++)
                    if (spec.isPartitionAssignable(topic, index)) assignable.add(new TopicIdPartition(topic, index));
            for (var one : assignable) {
                long partitions = assignable.stream().filter(other -> together || other.topicId().equals(one.topicId())).count();
                long members = result.members().values().stream()
                    .filter(member -> member.partitions().getOrDefault(one.topicId(), Set.of()).contains(one.partitionId())).count();
                differs |= members * partitions < subscribers.get(one.topicId());
            }
            if (!result.members().isEmpty()) result.members().replaceAll((id, member) -> {
                var kept = new HashMap<>(member.partitions());
                kept.entrySet().removeIf(topic -> topic.getValue().isEmpty() || !subscribers.containsKey(topic.getKey()));
                return () -> kept;
            });
            return result;
        }

        static SimpleHomogeneousAssignmentBuilder sortedBuilder(GroupSpec spec, SubscribedTopicDescriber topics) {
            var builder = new SimpleHomogeneousAssignmentBuilder(spec, topics);
            var order = Comparator.comparing(TopicIdPartition::topicId).thenComparing(TopicIdPartition::partitionId);
            var byMember = new TreeMap<Integer, Set<TopicIdPartition>>();
            while (byMember.size() < spec.memberIds().size()) byMember.put(byMember.size(), new TreeSet<>(order));
            try {
                field(builder, "finalAssignmentByPartition").set(builder, new TreeMap<>(order));
                field(builder, "finalAssignmentByMember").set(builder, byMember);
            } catch (Exception error) {
                throw new IllegalStateException(error);
            }
            return builder;
        }

        @Override void deleteTopic(int index) {
            var topic = image.topics().getTopic(TOPICS.get(index));
            super.deleteTopic(index);
            if (topic != null) apply(shard.maybeCleanupShareGroupState(Set.of(topic.id())), -1);
        }

        @Override void act() {
            int member = random.nextInt(epochs.length);
            client.epoch = epochs[member];
            var request = new ShareGroupHeartbeatRequestData().setGroupId(GROUP).setMemberId("" + member)
                .setMemberEpoch(oneIn(10) ? -1 : client.claimedEpoch()).setRackId(oneIn(20) ? pick("a", "b") : null);
            if (request.memberEpoch() == 0 || oneIn(10)) request.setSubscribedTopicNames(homogeneous ? TOPICS : List.of(pick("t0", "t1"), pick("t0", "t1", "t2")));
            client.call(request, 1, context -> {
                var result = apply(shard.shareGroupHeartbeat(context, request), -1);
                var initialized = new HashMap<Uuid, Set<Integer>>();
                result.getValue().ifPresent(call -> call.groupTopicPartitionData().topicsData().forEach(topic ->
                    initialized.put(topic.topicId(), new HashSet<>(topic.partitions().stream().map(one -> one.partition()).toList()))));
                apply(shard.initializeShareGroupState(GROUP, initialized), -1);
                return result.getKey();
            }).whenComplete((response, error) -> {
                if (!oneIn(15)) epochs[member] = error == null ? Math.max(0, response.memberEpoch()) : 0;
            });
            if (oneIn(10)) describe();
        }

        @Override void describe() {
            client.call(new ShareGroupDescribeRequestData().setGroupIds(List.of(GROUP)), 1,
                context -> new ShareGroupDescribeResponseData().setGroups(shard.shareGroupDescribe(List.of(GROUP), Long.MAX_VALUE)));
        }
    }

    /** Random requests to Kafka's ShareCoordinatorShard, with its periodic jobs. */
    static class ShareStates extends ShareScenario {
        static final ShareCoordinatorRecordSerde STATE_SERDE = new ShareCoordinatorRecordSerde();
        ShareCoordinatorShard states;

        ShareStates(int seed) {
            super(seed);
            settings.put("share.coordinator.snapshot.update.records.per.snapshot", pick("0", "3", "3", "500"));
        }

        @Override void load() {
            var records = List.copyOf(log);
            log.clear();
            super.load();
            repeat("share.coordinator.cold.partition.snapshot.interval.ms", 10_007, () -> store(states.snapshotColdPartitions()));
            repeat("share.coordinator.state.topic.prune.interval.ms", 7_001,
                () -> states.lastRedundantOffset().response().ifPresent(offset -> step.put("pruned", offset)));
            states = new ShareCoordinatorShard.Builder(new ShareCoordinatorConfig(new AbstractConfig(ShareCoordinatorConfig.CONFIG_DEF, settings, false)))
                .withSnapshotRegistry(new SnapshotRegistry(new LogContext())).withTime(implement(Time.class, (method, args) -> now))
                .withCoordinatorMetrics(new ShareCoordinatorMetrics()).withTopicPartition(new TopicPartition("__share_group_state", 0)).build();
            records.forEach(Runnable::run);
            states.onLoaded(new KRaftCoordinatorMetadataImage(image));
        }

        void repeat(String key, int ms, Runnable job) {
            settings.put(key, "" + ms);
            timers.put(key, new Timeout(now + ms, () -> {
                job.run();
                repeat(key, ms, job);
                return new CoordinatorResult<>(List.of());
            }));
        }

        /** Ends the scenario if Kafka has left two adjacent batches with the same state and count. */
        void checkJoined(ShareGroupOffset state) {
            for (var one : state.stateBatches())
                differs |= state.stateBatches().stream().anyMatch(next -> next.firstOffset() == one.lastOffset() + 1
                    && next.deliveryState() == one.deliveryState() && next.deliveryCount() == one.deliveryCount());
        }

        /** Appends the records in key order. */
        <T> T store(CoordinatorResult<T, CoordinatorRecord> result) {
            var byKey = new TreeMap<String, CoordinatorRecord>();
            result.records().forEach(record -> byKey.put(hex(STATE_SERDE.serializeKey(record)), record));
            byKey.forEach((key, record) -> {
                int offset = log.size();
                log.add(() -> states.replay(offset, -1, (short) -1, record));
                log.get(offset).run();
                if (record.value() != null && record.value().message() instanceof ShareUpdateValue update) checkJoined(ShareGroupOffset.fromRecord(update));
                step.withArray("states").addArray().add(-1).add(key).add(hex(STATE_SERDE.serializeValue(record)));
            });
            return result.response();
        }

        @Override void changeMetadata(ApiMessage record) {
            super.changeMetadata(record);
            states.onMetadataUpdate(null, new KRaftCoordinatorMetadataImage(image));
            if (record instanceof RemoveTopicRecord removed) store(states.maybeCleanupShareState(Set.of(removed.topicId())));
        }

        /** Rises slowly, and is sometimes stale or absent. */
        int epoch() { return oneIn(20) ? -1 : steps.size() / 40 + (oneIn(8) ? 0 : 1); }

        @Override void act() throws Exception {
            var topic = image.topics().getTopic(pick("t0", "t0", "t1"));
            if (topic == null) return;
            int partition = oneIn(40) ? pick(-1, 9) : random.nextInt(2);
            switch (steps.size() < 15 ? 0 : random.nextInt(30)) {
                case 0, 1 -> initialize(topic.id(), partition);
                case 2 -> {
                    var request = new DeleteShareGroupStateRequestData().setGroupId(GROUP).setTopics(List.of(new DeleteShareGroupStateRequestData.DeleteStateData()
                        .setTopicId(topic.id()).setPartitions(List.of(new DeleteShareGroupStateRequestData.PartitionData().setPartition(partition)))));
                    client.call(request, 0, context -> store(states.deleteState(request)));
                }
                case 3, 4, 5, 6, 7, 8 -> read(topic.id(), partition, epoch());
                default -> write(topic.id(), partition);
            }
            for (Object state : ((Map<?, ?>) field(states, "shareStateMap").get(states)).values()) checkJoined((ShareGroupOffset) state);
        }

        void initialize(Uuid topic, int partition) {
            var request = new ReadShareGroupStateSummaryRequestData().setGroupId(GROUP).setTopics(List.of(new ReadShareGroupStateSummaryRequestData.ReadStateSummaryData()
                .setTopicId(topic).setPartitions(List.of(new ReadShareGroupStateSummaryRequestData.PartitionData().setPartition(partition)))));
            var summary = client.call(request, 1, context -> store(states.readStateSummary(request))).join().results().get(0).partitions().get(0);
            var data = new InitializeShareGroupStateRequestData.PartitionData().setPartition(partition).setStateEpoch(epoch());
            // steplog ignores a repeated first initialization.
            data.setStartOffset(data.stateEpoch() == summary.stateEpoch() ? 3 : pick(-1, 0, 3));
            var initialize = new InitializeShareGroupStateRequestData().setGroupId(GROUP)
                .setTopics(List.of(new InitializeShareGroupStateRequestData.InitializeStateData().setTopicId(topic).setPartitions(List.of(data))));
            client.call(initialize, 0, context -> store(states.initializeState(initialize)));
        }

        void read(Uuid topic, int partition, int leaderEpoch) {
            var request = new ReadShareGroupStateRequestData().setGroupId(GROUP).setTopics(List.of(new ReadShareGroupStateRequestData.ReadStateData()
                .setTopicId(topic).setPartitions(List.of(new ReadShareGroupStateRequestData.PartitionData().setPartition(partition).setLeaderEpoch(leaderEpoch)))));
            client.call(request, 0, context -> store(states.readStateAndMaybeUpdateLeaderEpoch(request)));
        }

        void write(Uuid topic, int partition) {
            int start = steps.size() / 4;
            var data = new WriteShareGroupStateRequestData.PartitionData().setPartition(partition).setStateEpoch(epoch()).setLeaderEpoch(epoch())
                .setStartOffset(oneIn(3) ? -1 : start + random.nextInt(5)).setDeliveryCompleteCount(random.nextInt(9) - 1);
            while (!oneIn(3)) {
                int first = start + random.nextInt(30);
                data.stateBatches().add(new WriteShareGroupStateRequestData.StateBatch().setFirstOffset(first).setLastOffset(first + random.nextInt(8))
                    .setDeliveryState((byte) (2 * random.nextInt(3))).setDeliveryCount((short) (1 + random.nextInt(3))));
            }
            var request = new WriteShareGroupStateRequestData().setGroupId(GROUP)
                .setTopics(List.of(new WriteShareGroupStateRequestData.WriteStateData().setTopicId(topic).setPartitions(List.of(data))));
            client.call(request, 1, context -> store(states.writeState(request)));
        }

        @Override void describe() {
            for (Uuid topic : new TreeSet<>(image.topics().topicsById().keySet()))
                for (int partition = 0; partition < 2; partition++) read(topic, partition, 99);
        }
    }
}
