package org.apache.kafka.controller;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.*;
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.function.*;
import java.util.stream.*;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.metadata.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.*;
import org.apache.kafka.metadata.*;
import org.apache.kafka.metadata.placement.StripedReplicaPlacer;
import org.apache.kafka.server.common.*;
import org.apache.kafka.timeline.SnapshotRegistry;

/**
 * Records the decisions of Kafka's controller classes. Simulates a random cluster in memory, whose brokers register,
 * shut down, crash, lose disks and send inconsistent requests. Records each request with its response and metadata
 * records. It is in Kafka's own package because these classes are package-private.
 * Arguments: the output file, the number of clusters, and the steps per cluster.
 */
public class ControllerDecisions {
    static final ObjectMapper MAPPER = new ObjectMapper();
    static final String CLUSTER = "AAAAAAAAAAAAAAAAAAAAAA";
    static final long SESSION_MS = 9000;

    /** A manually advanced clock. */
    static class Clock implements Time {
        long ms = 1000;
        public long milliseconds() { return ms; }
        public long nanoseconds() { return ms * 1_000_000; }
        public void sleep(long more) { ms += more; }
        public void waitObject(Object object, Supplier<Boolean> condition, long deadlineMs) { }
    }

    /** Records the numbers that it returns, so that another replica placer can replay them. */
    static class Draws extends Random {
        final List<Integer> given = new ArrayList<>();
        Draws(long seed) { super(seed); }
        @Override public int nextInt(int bound) {
            int value = super.nextInt(bound);
            if (given != null) given.add(value);
            return value;
        }
    }

    /** A broker's local state. */
    static class Node {
        final int id;
        final String rack;
        final List<Uuid> directories;
        final Set<Uuid> offline = new HashSet<>();
        final Set<Uuid> cordoned = new TreeSet<>();
        int lives = 0;
        long epoch = -1;
        long cleanEpoch = -1;
        boolean alive, stopping;
        Node(int id, String rack, int directories) {
            this.id = id;
            this.rack = rack;
            this.directories = IntStream.range(0, directories).mapToObj(i -> new Uuid(1000 + id, 1 + i)).collect(Collectors.toList());
        }
        Uuid incarnation() { return new Uuid(2000 + id, lives); }
    }

    /** Gives the registrations to the check of a feature update, as QuorumController does. */
    class RegisteredFeatures implements ClusterFeatureSupportDescriber {
        public Iterator<Map.Entry<Integer, Map<String, VersionRange>>> brokerSupported() { return cluster.brokerSupportedFeatures(); }
        public Iterator<Map.Entry<Integer, Map<String, VersionRange>>> controllerSupported() { return cluster.controllerSupportedFeatures(); }
    }

    final PrintStream out;
    final Random random;
    final Draws draws;
    final Clock clock = new Clock();
    final FeatureControlManager features;
    final ClusterControlManager cluster;
    final ConfigurationControlManager configs;
    final ReplicationControlManager replication;
    final List<Node> nodes = new ArrayList<>();
    final List<String> topics = new ArrayList<>();
    long nextOffset = 0;

    ControllerDecisions(PrintStream out, long seed, boolean elr) throws Exception {
        this.out = out;
        random = new Random(seed);
        draws = new Draws(seed);
        SnapshotRegistry registry = new SnapshotRegistry(new LogContext());
        features = new FeatureControlManager.Builder().setSnapshotRegistry(registry).
            setQuorumFeatures(new QuorumFeatures(0, QuorumFeatures.defaultSupportedFeatureMap(false), List.of(0))).
            setClusterFeatureSupportDescriber(new RegisteredFeatures()).build();
        cluster = new ClusterControlManager.Builder().setClusterId(CLUSTER).setTime(clock).setSnapshotRegistry(registry).
            setSessionTimeoutNs(SESSION_MS * 1_000_000).setReplicaPlacer(new StripedReplicaPlacer(draws)).
            setFeatureControlManager(features).
            setBrokerShutdownHandler((id, clean, records) -> this.replication().handleBrokerShutdown(id, clean, records)).build();
        configs = new ConfigurationControlManager.Builder().setSnapshotRegistry(registry).setFeatureControl(features).
            setKafkaConfigSchema(kafka.server.KafkaRaftServer.configSchema()).build();
        replication = new ReplicationControlManager.Builder().setSnapshotRegistry(registry).setLogContext(new LogContext()).
            setMaxElectionsPerImbalance(ReplicationControlManager.MAX_ELECTIONS_PER_IMBALANCE).
            setDefaultReplicationFactor((short) 2).setDefaultNumPartitions(3).
            setConfigurationControl(configs).setClusterControl(cluster).setCreateTopicPolicy(Optional.empty()).
            setFeatureControl(features).build();
        List<ApiMessageAndVersion> records = new ArrayList<>();
        records.add(record(new FeatureLevelRecord().setName("metadata.version").
            setFeatureLevel(MetadataVersion.latestProduction().featureLevel()), 0));
        if (elr) {
            records.add(record(new FeatureLevelRecord().setName("eligible.leader.replicas.version").setFeatureLevel((short) 1), 0));
            records.add(record(new ConfigRecord().setResourceType((byte) 4).setName("min.insync.replicas").setValue("1"), 0));
        }
        ObjectNode line = MAPPER.createObjectNode().put("task", "start");
        write(line, records);
        cluster.activate();
    }

    ReplicationControlManager replication() { return replication; }

    static ApiMessageAndVersion record(ApiMessage message, int version) {
        return new ApiMessageAndVersion(message, (short) version);
    }

    void write(ObjectNode line, List<ApiMessageAndVersion> records) throws Exception {
        line.put("at", clock.ms);
        ArrayNode list = line.putArray("records");
        for (ApiMessageAndVersion record : records) {
            ObjectSerializationCache cache = new ObjectSerializationCache();
            MetadataRecordSerde serde = MetadataRecordSerde.INSTANCE;
            java.nio.ByteBuffer buffer = java.nio.ByteBuffer.allocate(serde.recordSize(record, cache));
            serde.write(record, cache, new ByteBufferAccessor(buffer));
            list.add(HexFormat.of().formatHex(buffer.array()));
            replay(record.message(), nextOffset++);
        }
        out.println(line);
    }

    void replay(ApiMessage record, long offset) {
        if (record instanceof RegisterBrokerRecord r) cluster.replay(r, offset);
        else if (record instanceof UnregisterBrokerRecord r) cluster.replay(r);
        else if (record instanceof BrokerRegistrationChangeRecord r) cluster.replay(r);
        else if (record instanceof FeatureLevelRecord r) features.replay(r);
        else if (record instanceof ConfigRecord r) configs.replay(r);
        else if (record instanceof TopicRecord r) replication.replay(r);
        else if (record instanceof PartitionRecord r) replication.replay(r);
        else if (record instanceof PartitionChangeRecord r) replication.replay(r);
        else if (record instanceof RemoveTopicRecord r) replication.replay(r);
        else if (record instanceof ClearElrRecord r) replication.replay(r);
        else throw new IllegalStateException(record.toString());
    }

    static String hex(ApiMessage message, short version) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        java.nio.ByteBuffer buffer = java.nio.ByteBuffer.allocate(message.size(cache, version));
        message.write(new ByteBufferAccessor(buffer), cache, version);
        return HexFormat.of().formatHex(buffer.array());
    }

    /** Handles a request as ControllerApis and QuorumController do. */
    ApiMessage ask(ApiMessage request) throws Exception {
        ApiKeys key = ApiKeys.forId(request.apiKey());
        short version = key.latestVersion();
        ControllerRequestContext context = new ControllerRequestContext(
            new RequestHeaderData().setRequestApiKey(key.id).setRequestApiVersion(version), KafkaPrincipal.ANONYMOUS, OptionalLong.empty());
        ObjectNode line = MAPPER.createObjectNode().put("key", key.id).put("request", hex(request, version));
        List<ApiMessageAndVersion> records = List.of();
        ApiMessage response;
        LongConsumer end = offset -> { };
        draws.given.clear();
        try {
            if (request instanceof BrokerRegistrationRequestData r) {
                Map<String, Short> finalized = new HashMap<>(features.finalizedFeatures(Long.MAX_VALUE).featureMap());
                finalized.put("kraft.version", (short) 0);
                var result = cluster.registerBroker(r, nextOffset, new FinalizedControllerFeatures(finalized, Long.MAX_VALUE), true);
                records = result.records();
                response = new BrokerRegistrationResponseData().setBrokerEpoch(result.response().epoch());
            } else if (request instanceof BrokerHeartbeatRequestData r) {
                cluster.trackBrokerHeartbeat(r.brokerId(), r.brokerEpoch());
                long registered = cluster.registerBrokerRecordOffset(r.brokerId()).orElseThrow(() -> new StaleBrokerEpochException(""));
                var result = replication.processBrokerHeartbeat(r, registered);
                var reply = result.response();
                records = result.records();
                response = new BrokerHeartbeatResponseData().setIsCaughtUp(reply.isCaughtUp()).setIsFenced(reply.isFenced()).
                    setShouldShutDown(reply.shouldShutDown());
                if (reply.inControlledShutdown())
                    end = offset -> cluster.heartbeatManager().maybeUpdateControlledShutdownOffset(r.brokerId(), offset);
            } else if (request instanceof AlterPartitionRequestData r) {
                var result = replication.alterPartition(context, r);
                records = result.records();
                response = result.response();
            } else if (request instanceof ElectLeadersRequestData r) {
                var result = replication.electLeaders(r);
                records = result.records();
                response = result.response();
            } else if (request instanceof AlterPartitionReassignmentsRequestData r) {
                var result = replication.alterPartitionReassignments(r);
                records = result.records();
                response = result.response();
            } else if (request instanceof ListPartitionReassignmentsRequestData r) {
                response = replication.listPartitionReassignments(r.topics(), Long.MAX_VALUE);
            } else if (request instanceof AssignReplicasToDirsRequestData r) {
                var result = replication.handleAssignReplicasToDirs(r);
                records = result.records();
                response = result.response();
            } else if (request instanceof UnregisterBrokerRequestData r) {
                records = replication.unregisterBroker(r.brokerId()).records();
                response = new UnregisterBrokerResponseData();
            } else if (request instanceof CreateTopicsRequestData r) {
                var result = replication.createTopics(context, r,
                    r.topics().stream().map(CreateTopicsRequestData.CreatableTopic::name).collect(Collectors.toSet()), true);
                records = result.records();
                response = result.response();
                result.response().topics().forEach(topic -> topic.setConfigs(new ArrayList<>()));
            } else if (request instanceof CreatePartitionsRequestData r) {
                var result = replication.createPartitions(context, new ArrayList<>(r.topics()));
                records = result.records();
                response = new CreatePartitionsResponseData().setResults(result.response());
            } else if (request instanceof IncrementalAlterConfigsRequestData r) {
                Map<ConfigResource, Map<String, Map.Entry<OpType, String>>> changes = new HashMap<>();
                var response44 = new IncrementalAlterConfigsResponseData();
                for (var resource : r.resources()) {
                    Map<String, Map.Entry<OpType, String>> of = new HashMap<>();
                    resource.configs().forEach(c -> of.put(c.name(), new AbstractMap.SimpleEntry<>(OpType.forId(c.configOperation()), c.value())));
                    changes.put(new ConfigResource(ConfigResource.Type.forId(resource.resourceType()), resource.resourceName()), of);
                }
                var result = configs.incrementalAlterConfigs(changes, false, true);
                records = result.records();
                result.response().forEach((resource, error) -> response44.responses().add(
                    new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse().setResourceType(resource.type().id()).
                        setResourceName(resource.name()).setErrorCode(error.error().code()).setErrorMessage(error.message())));
                response = response44;
            } else if (request instanceof UpdateFeaturesRequestData r) {
                Map<String, Short> levels = new HashMap<>();
                Map<String, FeatureUpdate.UpgradeType> types = new HashMap<>();
                for (var update : r.featureUpdates()) {
                    levels.put(update.feature(), update.maxVersionLevel());
                    types.put(update.feature(), FeatureUpdate.UpgradeType.fromCode(update.upgradeType()));
                }
                var result = configs.updateFeatures(levels, types, r.validateOnly(), 1);
                records = result.records();
                // QuorumController.updateFeatures adds this prefix.
                String prefix = "The update failed for all features since the following feature had an error: ";
                response = new UpdateFeaturesResponseData().setErrorCode(result.response().error().code()).
                    setErrorMessage(result.response().isFailure() ? prefix + result.response().message() : null);
            } else {
                throw new IllegalStateException(request.toString());
            }
        } catch (ApiException error) {
            short code = Errors.forException(error).code();
            response = request instanceof BrokerRegistrationRequestData ? new BrokerRegistrationResponseData().setErrorCode(code)
                : request instanceof BrokerHeartbeatRequestData ? new BrokerHeartbeatResponseData().setErrorCode(code)
                : AbstractRequest.parseRequest(key, version, MessageUtil.toByteBufferAccessor(request, version)).
                    request.getErrorResponse(0, error).data();
        }
        line.put("response", hex(response, version));
        if (!draws.given.isEmpty()) draws.given.forEach(line.withArray("draws")::add);
        write(line, records);
        end.accept(nextOffset - 1);
        return response;
    }

    boolean chance(double probability) { return random.nextDouble() < probability; }
    <T> T pick(List<T> list) { return list.get(random.nextInt(list.size())); }

    void register(Node node) throws Exception {
        node.lives++;
        var request = new BrokerRegistrationRequestData().setBrokerId(node.id).setClusterId(chance(0.01) ? "another" : CLUSTER).
            setIncarnationId(node.incarnation()).setRack(node.rack).setPreviousBrokerEpoch(node.cleanEpoch);
        request.listeners().add(new BrokerRegistrationRequestData.Listener().setName("PLAINTEXT").setHost("b" + node.id).setPort(9092));
        features.finalizedFeatures(Long.MAX_VALUE).featureMap().forEach((name, level) -> {
            if (!chance(0.01)) request.features().add(new BrokerRegistrationRequestData.Feature().setName(name).
                setMinSupportedVersion((short) 0).setMaxSupportedVersion((short) (chance(0.01) ? level - 1 : level)));
        });
        // Broker 1 is sometimes too old for eligible leader replicas, so that they cannot be enabled.
        boolean isOld = node.id == 1 && node.lives % 2 == 0;
        if (!features.isElrFeatureEnabled() && !isOld) request.features().add(new BrokerRegistrationRequestData.Feature().
            setName("eligible.leader.replicas.version").setMaxSupportedVersion((short) 1));
        List<Uuid> online = node.directories.stream().filter(directory -> !node.offline.contains(directory)).collect(Collectors.toList());
        if (chance(0.02)) online = List.of();
        if (chance(0.02)) online = List.of(new Uuid(1000 + node.id % nodes.size() + 1, 1));
        if (chance(0.02)) online = List.of(DirectoryId.LOST);
        if (chance(0.02)) online = List.of(node.directories.get(0), node.directories.get(0));
        request.setLogDirs(online);
        BrokerRegistrationResponseData response = (BrokerRegistrationResponseData) ask(request);
        if (response.errorCode() == 0) {
            node.epoch = response.brokerEpoch();
            node.alive = true;
            node.stopping = false;
            node.cleanEpoch = -1;
            if (chance(0.1)) ask(request); // The response was lost: the same incarnation retries.
        }
    }

    void heartbeat(Node node) throws Exception {
        long behind = chance(0.1) ? random.nextInt(20) : 0;
        var request = new BrokerHeartbeatRequestData().setBrokerId(node.id).setBrokerEpoch(chance(0.01) ? node.epoch - 1 : node.epoch).
            setCurrentMetadataOffset(nextOffset - 1 - behind).setWantFence(chance(0.02)).setWantShutDown(node.stopping).
            setOfflineLogDirs(new ArrayList<>(node.offline)).
            setCordonedLogDirs(chance(0.3) ? null : new ArrayList<>(node.cordoned));
        BrokerHeartbeatResponseData response = (BrokerHeartbeatResponseData) ask(request);
        if (response.shouldShutDown()) {
            node.alive = false;
            node.cleanEpoch = node.epoch;
        }
    }

    record Place(String topic, Uuid id, int index, PartitionRegistration partition) { }

    List<Place> partitions() {
        List<Place> places = new ArrayList<>();
        for (String name : topics) {
            Uuid id = replication.getTopicId(name);
            for (int i = 0; replication.getPartition(id, i) != null; i++) places.add(new Place(name, id, i, replication.getPartition(id, i)));
        }
        return places;
    }

    /** A leader requests an ISR change, sometimes an invalid one. */
    void alterPartition() throws Exception {
        Place place = pick(partitions());
        PartitionRegistration partition = place.partition;
        int leader = chance(0.03) || partition.leader < 0 ? pick(nodes).id : partition.leader;
        Node sender = nodes.get(leader - 1);
        List<Integer> isr = new ArrayList<>();
        for (int replica : partition.replicas) {
            boolean member = Replicas.contains(partition.isr, replica);
            if (replica == partition.leader ? !chance(0.02) : (chance(0.3) != member) && (nodes.get(replica - 1).alive || chance(0.1))) isr.add(replica);
        }
        if (chance(0.02)) isr.add(pick(nodes).id);
        var data = new AlterPartitionRequestData.PartitionData().setPartitionIndex(chance(0.01) ? 99 : place.index).
            setLeaderEpoch(partition.leaderEpoch + off()).setPartitionEpoch(partition.partitionEpoch + off()).
            setLeaderRecoveryState((byte) (chance(0.05) ? 1 : 0)).
            setNewIsrWithEpochs(isr.stream().map(id -> new AlterPartitionRequestData.BrokerState().setBrokerId(id).
                setBrokerEpoch(chance(0.1) ? -1 : nodes.get(id - 1).epoch + off())).collect(Collectors.toList()));
        var topic = new AlterPartitionRequestData.TopicData().setTopicId(chance(0.01) ? new Uuid(9, 9) : place.id).setPartitions(List.of(data));
        ask(new AlterPartitionRequestData().setBrokerId(leader).setBrokerEpoch(sender.epoch + off()).setTopics(List.of(topic)));
    }

    int off() { return chance(0.02) ? random.nextInt(3) - 1 : 0; }

    void elect() throws Exception {
        var request = new ElectLeadersRequestData().setElectionType((byte) random.nextInt(2)).setTopicPartitions(null);
        if (chance(0.7)) {
            Place place = pick(partitions());
            var asked = new ElectLeadersRequestData.TopicPartitions().setTopic(chance(0.05) ? "nowhere" : place.topic).
                setPartitions(chance(0.05) ? List.of(77) : List.of(place.index));
            request.setTopicPartitions(new ElectLeadersRequestData.TopicPartitionsCollection(List.of(asked).iterator()));
        }
        if (chance(0.02)) request.setElectionType((byte) 5);
        ask(request);
    }

    List<Integer> someBrokers(int count) {
        List<Integer> ids = nodes.stream().map(node -> node.id).collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(ids, random);
        if (chance(0.03)) ids.set(0, 42);
        if (chance(0.03)) ids.set(0, ids.get(1));
        return new ArrayList<>(ids.subList(0, count));
    }

    void reassign() throws Exception {
        Place place = pick(partitions());
        var partition = new AlterPartitionReassignmentsRequestData.ReassignablePartition().setPartitionIndex(chance(0.03) ? 88 : place.index);
        if (!chance(0.25)) {
            int now = PartitionReassignmentReplicas.isReassignmentInProgress(place.partition)
                ? place.partition.replicas.length - place.partition.addingReplicas.length : place.partition.replicas.length;
            partition.setReplicas(someBrokers(chance(0.6) ? Math.min(now, nodes.size()) : random.nextInt(nodes.size() + 1)));
        }
        var topic = new AlterPartitionReassignmentsRequestData.ReassignableTopic().setName(chance(0.03) ? "nowhere" : place.topic).
            setPartitions(List.of(partition));
        ask(new AlterPartitionReassignmentsRequestData().setTopics(List.of(topic)).setAllowReplicationFactorChange(chance(0.8)));
    }

    void list() throws Exception {
        var request = new ListPartitionReassignmentsRequestData().setTopics(null);
        if (chance(0.3)) {
            Place place = pick(partitions());
            request.setTopics(List.of(new ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics().
                setName(chance(0.1) ? "nowhere" : place.topic).setPartitionIndexes(List.of(place.index, 66))));
        }
        ask(request);
    }

    void assignDirectory() throws Exception {
        Place place = pick(partitions());
        Node node = nodes.get(chance(0.1) ? random.nextInt(nodes.size()) : place.partition.replicas[random.nextInt(place.partition.replicas.length)] - 1);
        if (node.epoch < 0) return;
        var partition = new AssignReplicasToDirsRequestData.PartitionData().setPartitionIndex(chance(0.03) ? 55 : place.index);
        var topic = new AssignReplicasToDirsRequestData.TopicData().setTopicId(chance(0.03) ? new Uuid(9, 8) : place.id).setPartitions(List.of(partition));
        Uuid directory = chance(0.05) ? DirectoryId.LOST : pick(node.directories);
        var data = new AssignReplicasToDirsRequestData.DirectoryData().setId(directory).setTopics(List.of(topic));
        ask(new AssignReplicasToDirsRequestData().setBrokerId(node.id).setBrokerEpoch(node.epoch + off()).setDirectories(List.of(data)));
    }

    void createTopic() throws Exception {
        String name = "t" + topics.size();
        var topic = new CreateTopicsRequestData.CreatableTopic().setName(name).setNumPartitions(-1).setReplicationFactor((short) -1);
        if (chance(0.5)) {
            int factor = 1 + random.nextInt(nodes.size());
            int count = 1 + random.nextInt(3);
            for (int i = 0; i < count; i++) {
                topic.assignments().add(new CreateTopicsRequestData.CreatableReplicaAssignment().setPartitionIndex(chance(0.03) ? i + 1 : i).
                    setBrokerIds(someBrokers(chance(0.05) ? random.nextInt(nodes.size() + 1) : factor)));
            }
            if (chance(0.03)) topic.setNumPartitions(count);
            if (chance(0.03)) topic.setReplicationFactor((short) factor);
        } else {
            topic.setNumPartitions(chance(0.1) ? -random.nextInt(3) : 1 + random.nextInt(5)).
                setReplicationFactor((short) (random.nextInt(nodes.size() + 4) - 2));
        }
        var request = new CreateTopicsRequestData();
        request.topics().add(topic);
        if (((CreateTopicsResponseData) ask(request)).topics().find(name).errorCode() == 0) topics.add(name);
    }

    void addPartitions() throws Exception {
        Place place = pick(partitions());
        List<Place> all = partitions().stream().filter(other -> other.topic.equals(place.topic)).collect(Collectors.toList());
        int now = all.size();
        // Kafka gives new partitions the replica count of whichever existing partition its hash map returns first.
        if (now > 5 || all.stream().map(other -> other.partition.replicas.length).distinct().count() > 1) return;
        int more = chance(0.1) ? 0 : 1 + random.nextInt(2);
        var topic = new CreatePartitionsRequestData.CreatePartitionsTopic().setName(chance(0.03) ? "nowhere" : place.topic).
            setCount(chance(0.05) ? now - 1 : now + more).setAssignments(null);
        if (chance(0.5)) {
            int factor = replication.getPartition(place.id, 0).replicas.length;
            List<CreatePartitionsRequestData.CreatePartitionsAssignment> assignments = new ArrayList<>();
            for (int i = 0; i < more; i++) {
                assignments.add(new CreatePartitionsRequestData.CreatePartitionsAssignment().
                    setBrokerIds(someBrokers(chance(0.1) ? random.nextInt(nodes.size() + 1) : Math.min(factor, nodes.size()))));
            }
            topic.setAssignments(assignments);
        }
        var request = new CreatePartitionsRequestData();
        request.topics().add(topic);
        ask(request);
    }

    void configure() throws Exception {
        boolean all = chance(0.2);
        boolean minimum = all || chance(0.6);
        // After a ClearElr, Kafka's index of eligible replicas is stale: it can write a change twice, or visit
        // unrelated partitions.
        if (minimum && partitions().stream().anyMatch(place -> place.partition.elr.length > 0)) return;
        var config = new IncrementalAlterConfigsRequestData.AlterableConfig().setName(minimum ? "min.insync.replicas" : "unclean.leader.election.enable").
            setConfigOperation((byte) (!all && chance(0.2) ? 1 : 0)).
            setValue(minimum ? "" + (1 + random.nextInt(3)) : "" + chance(0.5));
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource().setResourceType((byte) (all ? 4 : 2)).setResourceName(all ? "" : pick(topics));
        resource.configs().add(config);
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        ask(request);
    }

    /** Enables or disables eligible leader replicas. Before enabling, sets min.insync.replicas on one broker. */
    void switchElr() throws Exception {
        boolean on = features.isElrFeatureEnabled();
        if (!on && !cluster.brokerRegistrations().isEmpty()) {
            var config = new IncrementalAlterConfigsRequestData.AlterableConfig().setName("min.insync.replicas").setValue("2");
            var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource().setResourceType((byte) 4).
                setResourceName("" + cluster.brokerRegistrations().keySet().iterator().next());
            resource.configs().add(config);
            var request = new IncrementalAlterConfigsRequestData();
            request.resources().add(resource);
            ask(request);
        }
        var update = new UpdateFeaturesRequestData.FeatureUpdateKey().setFeature("eligible.leader.replicas.version").
            setMaxVersionLevel((short) (on ? 0 : 1)).setUpgradeType((byte) (on ? 2 : 1));
        var request = new UpdateFeaturesRequestData();
        request.featureUpdates().add(update);
        ask(request);
    }

    void task(String name, ControllerResult<Boolean> result) throws Exception {
        write(MAPPER.createObjectNode().put("task", name).put("again", result.response()), result.records());
    }

    void play(int steps) throws Exception {
        int brokers = 3 + random.nextInt(3);
        boolean racks = chance(0.5);
        for (int id = 1; id <= brokers; id++) {
            nodes.add(new Node(id, racks ? String.valueOf((char) ('a' + id % 3)) : null, chance(0.5) ? 1 : 2));
        }
        for (Node node : nodes) register(node);
        for (Node node : nodes) if (node.alive) heartbeat(node);
        for (int tries = 0; topics.size() < 3 && tries < 50; tries++) createTopic();
        for (int step = 0; step < steps && !topics.isEmpty(); step++) {
            clock.ms += 200 + random.nextInt(1500);
            Node node = pick(nodes);
            for (Node other : nodes) if (other.alive && chance(0.45)) heartbeat(other);
            if (chance(0.8)) task("fence", replication.maybeFenceOneStaleBroker());
            double what = random.nextDouble();
            if (what < 0.07) node.alive = false;
            else if (what < 0.22) { if (!node.alive || chance(0.05)) register(node); }
            else if (what < 0.25) node.stopping = true;
            else if (what < 0.55) alterPartition();
            else if (what < 0.62) elect();
            else if (what < 0.72) reassign();
            else if (what < 0.74) list();
            else if (what < 0.79) assignDirectory();
            else if (what < 0.81) node.offline.add(pick(node.directories));
            else if (what < 0.82) { if (!node.alive) node.offline.clear(); }
            else if (what < 0.83) {
                if (!node.cordoned.removeAll(List.copyOf(node.cordoned))) node.cordoned.addAll(node.directories);
            }
            else if (what < 0.835) switchElr();
            else if (what < 0.87) configure();
            else if (what < 0.90) { if (topics.size() < 6) createTopic(); }
            else if (what < 0.92) addPartitions();
            else if (what < 0.95) task("balance", replication.maybeBalancePartitionLeaders());
            else if (what < 0.98) task("unclean", replication.maybeElectUncleanLeaders());
            else if (chance(0.5)) ask(new UnregisterBrokerRequestData().setBrokerId(chance(0.2) ? 42 : node.id));
        }
    }

    public static void main(String[] arguments) throws Exception {
        try (PrintStream out = new PrintStream(new GZIPOutputStream(new FileOutputStream(arguments[0])), false, StandardCharsets.UTF_8)) {
            for (int seed = 0; seed < Integer.parseInt(arguments[1]); seed++) {
                try {
                    new ControllerDecisions(out, seed, seed % 4 != 0).play(Integer.parseInt(arguments[2]));
                } catch (IllegalArgumentException stumbled) {
                    // Kafka's controller throws when it looks up a last known leader that was reassigned. The scenario
                    // ends here.
                    System.err.println("cluster " + seed + ": " + stumbled.getMessage());
                }
            }
        }
        System.exit(0);
    }
}
