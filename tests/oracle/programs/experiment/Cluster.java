import java.io.*;
import java.net.*;
import java.nio.ByteBuffer;
import java.util.*;
import java.util.stream.*;
import java.util.zip.CRC32C;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.common.requests.*;

/**
 * Runs the cluster queries of an admin client's program (crate/src/simulator/script/question.rs). Sends each request on its
 * own connection, because Kafka's Admin exposes neither the leader epoch nor a single replica's state. A broker that
 * does not respond within a second counts as down or paused: the next one is tried, and its replica counts as silent.
 */
final class Cluster implements Closeable {
    private static final int PATIENCE_MS = 1000;
    /** How long the broker may wait for replicas on a raw request. */
    private static final int PRODUCE_TIMEOUT_MS = 3000;
    private static final int CONSUMER = -1, DEBUGGING = -2;
    private static final long LATEST = -1, EARLIEST = -2;

    private final Deque<InetSocketAddress> bootstrap = new ArrayDeque<>();
    private final InetSocketAddress first;
    private final Map<InetSocketAddress, Socket> connections = new HashMap<>();
    private int correlation;

    Cluster(String servers) {
        for (String server : servers.split(",")) {
            String[] parts = server.split(":");
            bootstrap.add(new InetSocketAddress(parts[0], Integer.parseInt(parts[1])));
        }
        first = bootstrap.peek();
    }

    /** The fields of the result, or null if it is currently unavailable. */
    Map<String, Object> ask(String what, TopicPartition of) throws InterruptedException {
        try {
            return switch (what) {
                case "Describe" -> describe(of);
                case "Offsets" -> {
                    var leader = node((int) (long) (Long) describe(of).get("leader"));
                    yield leader == null ? null : Map.of(
                        "earliest", offset(leader, of, EARLIEST, CONSUMER), "latest", offset(leader, of, LATEST, CONSUMER));
                }
                case "Logs" -> logs(of);
                default -> quorum();
            };
        } catch (IOException | UnsupportedOperationException none) {
            return null;
        }
    }

    Map<String, Object> askUntilAnswered(String what, TopicPartition of) throws InterruptedException {
        Map<String, Object> answer;
        while ((answer = ask(what, of)) == null) Thread.sleep(Program.AGAIN_AFTER_MS);
        return answer;
    }

    /** Sends one record to the first bootstrap server, even if that is not the leader, and returns the response. */
    Map<String, Object> produce(TopicPartition to, short acks, String value) throws IOException {
        var records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value.getBytes()));
        var topics = new ProduceRequestData.TopicProduceDataCollection();
        topics.add(new ProduceRequestData.TopicProduceData().setName(to.topic()).setPartitionData(List.of(
            new ProduceRequestData.PartitionProduceData().setIndex(to.partition()).setRecords(records))));
        var data = new ProduceRequestData().setAcks(acks).setTimeoutMs(PRODUCE_TIMEOUT_MS).setTopicData(topics);
        var response = (ProduceResponse) ask(first, new ProduceRequest(data, (short) 11), ApiKeys.PRODUCE, 11, 2 * PRODUCE_TIMEOUT_MS);
        var answer = response.data().responses().iterator().next().partitionResponses().get(0);
        return Map.of("error_code", answer.errorCode(), "base_offset", answer.baseOffset(), "record_errors", answer.recordErrors().size());
    }

    private Map<String, Object> describe(TopicPartition of) throws IOException {
        var data = new DescribeTopicPartitionsRequestData().setTopics(
            List.of(new DescribeTopicPartitionsRequestData.TopicRequest().setName(of.topic())));
        var response = (DescribeTopicPartitionsResponse) anybody(new DescribeTopicPartitionsRequest(data), ApiKeys.DESCRIBE_TOPIC_PARTITIONS, 0);
        for (var topic : response.data().topics())
            for (var partition : topic.partitions()) {
                if (partition.partitionIndex() != of.partition()) continue;
                return Map.of(
                    "leader", (long) partition.leaderId(), "leader_epoch", (long) partition.leaderEpoch(),
                    "replicas", list(partition.replicaNodes()), "isr", set(partition.isrNodes()),
                    "elr", set(partition.eligibleLeaderReplicas()), "last_known_elr", set(partition.lastKnownElr()));
            }
        throw new IOException("not known yet");
    }

    private Map<String, Object> quorum() throws IOException {
        var topic = new DescribeQuorumRequestData.TopicData().setTopicName("__cluster_metadata")
            .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData()));
        var request = new DescribeQuorumRequest.Builder(new DescribeQuorumRequestData().setTopics(List.of(topic))).build((short) 2);
        var data = ((DescribeQuorumResponse) anybody(request, ApiKeys.DESCRIBE_QUORUM, 2)).data();
        if (data.errorCode() != 0) throw new IOException("no controller");
        var state = data.topics().get(0).partitions().get(0);
        if (state.errorCode() != 0) throw new IOException("no controller");
        var ids = (java.util.function.Function<List<DescribeQuorumResponseData.ReplicaState>, List<Long>>)
            replicas -> set(replicas.stream().map(DescribeQuorumResponseData.ReplicaState::replicaId).toList());
        return Map.of(
            "controller", (long) state.leaderId(), "controller_epoch", (long) state.leaderEpoch(),
            "voters", ids.apply(state.currentVoters()), "observers", ids.apply(state.observers()));
    }

    /** The state of each replica, requested from its own broker. */
    private Map<String, Object> logs(TopicPartition of) throws IOException {
        var told = new LinkedHashMap<String, Object>();
        var names = List.of("log_start", "log_end", "high_watermark", "digest", "epochs");
        for (String name : names) told.put(name, new ArrayList<>());
        for (Object id : (List<?>) describe(of).get("replicas")) {
            List<Object> log;
            try {
                log = log(node((int) (long) (Long) id), of);
            } catch (IOException silent) {
                log = List.of(-1L, -1L, -1L, 0L, "");
            }
            for (int i = 0; i < names.size(); i++) add(told.get(names.get(i)), log.get(i));
        }
        return told;
    }

    @SuppressWarnings("unchecked")
    private static void add(Object list, Object value) {
        ((List<Object>) list).add(value);
    }

    private List<Object> log(InetSocketAddress broker, TopicPartition of) throws IOException {
        if (broker == null) throw new IOException("not in the cluster");
        long start = offset(broker, of, EARLIEST, DEBUGGING), end = offset(broker, of, LATEST, DEBUGGING);
        List<RecordBatch> batches = new ArrayList<>();
        long highWatermark = fetch(broker, of, start, batches);
        var digest = new CRC32C();
        List<String> epochs = new ArrayList<>();
        Integer last = null;
        for (RecordBatch batch : batches) {
            if (last == null || last != batch.partitionLeaderEpoch()) epochs.add(batch.partitionLeaderEpoch() + "@" + batch.baseOffset());
            last = batch.partitionLeaderEpoch();
            var bytes = ByteBuffer.allocate(batch.sizeInBytes());
            batch.writeTo(bytes);
            digest.update(bytes.flip());
        }
        return List.of(start, end, highWatermark, digest.getValue(), String.join(" ", epochs));
    }

    /** The leader's batches below the high watermark, including control batches. */
    List<RecordBatch> batches(TopicPartition of) throws IOException {
        var leader = node((int) (long) (Long) describe(of).get("leader"));
        if (leader == null) throw new IOException("no leader");
        List<RecordBatch> batches = new ArrayList<>();
        fetch(leader, of, offset(leader, of, EARLIEST, CONSUMER), batches);
        return batches;
    }

    /** Collects the batches from an offset on, and returns the high watermark. */
    private long fetch(InetSocketAddress broker, TopicPartition of, long next, List<RecordBatch> batches) throws IOException {
        long highWatermark;
        do {
            var partition = new FetchRequestData.FetchPartition().setPartition(of.partition()).setFetchOffset(next)
                .setCurrentLeaderEpoch(-1).setLastFetchedEpoch(-1).setLogStartOffset(-1).setPartitionMaxBytes(1 << 20);
            var data = new FetchRequestData().setReplicaId(CONSUMER).setMaxWaitMs(0).setMinBytes(0).setMaxBytes(1 << 20)
                .setSessionEpoch(-1).setTopics(List.of(new FetchRequestData.FetchTopic().setTopic(of.topic()).setPartitions(List.of(partition))));
            // The last version that identifies topics by name.
            var response = (FetchResponse) ask(broker, new FetchRequest(data, (short) 12), ApiKeys.FETCH, 12);
            var found = response.data().responses().get(0).partitions().get(0);
            if (found.errorCode() != 0) throw new IOException("error " + found.errorCode());
            highWatermark = found.highWatermark();
            long before = next;
            for (RecordBatch batch : FetchResponse.recordsOrFail(found).batches()) {
                batches.add(batch);
                next = batch.nextOffset();
            }
            if (next == before) break;
        } while (next < highWatermark);
        return highWatermark;
    }

    private long offset(InetSocketAddress broker, TopicPartition of, long timestamp, int who) throws IOException {
        var partition = new ListOffsetsRequestData.ListOffsetsPartition().setPartitionIndex(of.partition()).setTimestamp(timestamp).setCurrentLeaderEpoch(-1);
        var topic = new ListOffsetsRequestData.ListOffsetsTopic().setName(of.topic()).setPartitions(List.of(partition));
        var data = new ListOffsetsRequestData().setReplicaId(who).setTopics(List.of(topic));
        // The request's builders do not support the debugging replica id.
        var request = ListOffsetsRequest.parse(MessageUtil.toByteBufferAccessor(data, (short) 7), (short) 7);
        var found = ((ListOffsetsResponse) ask(broker, request, ApiKeys.LIST_OFFSETS, 7)).topics().get(0).partitions().get(0);
        if (found.errorCode() != 0) throw new IOException("error " + found.errorCode());
        return found.offset();
    }

    /** A broker's advertised address, or null if the metadata does not list it. */
    private InetSocketAddress node(int id) throws IOException {
        var data = new MetadataRequestData().setTopics(List.of()).setAllowAutoTopicCreation(false);
        var response = (MetadataResponse) anybody(new MetadataRequest(data, (short) 12), ApiKeys.METADATA, 12);
        var node = response.brokersById().get(id);
        return node == null ? null : new InetSocketAddress(node.host(), node.port());
    }

    private AbstractResponse anybody(AbstractRequest request, ApiKeys key, int version) throws IOException {
        IOException last = null;
        for (int tries = 0; tries < bootstrap.size(); tries++) {
            try {
                return ask(bootstrap.peek(), request, key, version);
            } catch (IOException silent) {
                last = silent;
                bootstrap.add(bootstrap.remove());
            }
        }
        throw last;
    }

    private AbstractResponse ask(InetSocketAddress broker, AbstractRequest request, ApiKeys key, int version) throws IOException {
        return ask(broker, request, key, version, PATIENCE_MS);
    }

    private AbstractResponse ask(
        InetSocketAddress broker, AbstractRequest request, ApiKeys key, int version, int patienceMs) throws IOException {
        var header = new RequestHeader(key, (short) version, "operator", correlation++);
        Socket socket = connections.get(broker);
        try {
            if (socket == null) {
                socket = new Socket();
                socket.connect(broker, PATIENCE_MS);
                connections.put(broker, socket);
            }
            socket.setSoTimeout(patienceMs);
            ByteBuffer bytes = request.serializeWithHeader(header);
            var out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
            out.writeInt(bytes.remaining());
            out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
            out.flush();
            var in = new DataInputStream(socket.getInputStream());
            byte[] answer = new byte[in.readInt()];
            in.readFully(answer);
            return AbstractResponse.parseResponse(ByteBuffer.wrap(answer), header);
        } catch (IOException silent) {
            connections.remove(broker);
            if (socket != null) socket.close();
            throw silent;
        }
    }

    private static List<Long> list(Collection<Integer> nodes) {
        return nodes == null ? List.of() : nodes.stream().map(Integer::longValue).collect(Collectors.toList());
    }

    private static List<Long> set(Collection<Integer> nodes) {
        return list(nodes).stream().sorted().collect(Collectors.toList());
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : connections.values()) socket.close();
    }
}
