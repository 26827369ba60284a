// What the admin client's calls take and describe: topics, configs and groups.
package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;
import steplog.*;

/** For a class whose toString has all that its equals compares. */
abstract class Described {
    public boolean equals(Object other) {
        return other != null && getClass() == other.getClass() && toString().equals("" + other);
    }
    public int hashCode() { return toString().hashCode(); }
}

public class NewTopic extends Described {
    private final String name;
    private Optional<Integer> partitions = Optional.empty();
    private Optional<Short> replicas = Optional.empty();
    private Map<Integer, List<Integer>> assignments;
    private Map<String, String> configs;

    public NewTopic(String name, int partitions, short replicas) {
        this(name, Optional.of(partitions), Optional.of(replicas));
    }
    public NewTopic(String name, Optional<Integer> partitions, Optional<Short> replicas) {
        this.name = name; this.partitions = partitions; this.replicas = replicas;
    }
    public NewTopic(String name, Map<Integer, List<Integer>> assignments) {
        this.name = name; this.assignments = Collections.unmodifiableMap(assignments);
    }
    public String name() { return name; }
    public int numPartitions() { return partitions.orElse(-1); }
    public short replicationFactor() { return replicas.orElse((short) -1); }
    public Map<Integer, List<Integer>> replicasAssignments() { return assignments; }
    public NewTopic configs(Map<String, String> configs) { this.configs = configs; return this; }
    public Map<String, String> configs() { return configs; }
    public int hashCode() { return Objects.hash(name, partitions, replicas, assignments, configs); }
    public String toString() {
        return "(name=" + name + ", numPartitions=" + (partitions.isPresent() ? "" + partitions.get() : "default")
            + ", replicationFactor=" + (replicas.isPresent() ? "" + replicas.get() : "default")
            + ", replicasAssignments=" + assignments + ", configs=" + configs + ")";
    }
    Object fields() {
        Object[] assigned = new Object[assignments == null ? 0 : assignments.size()];
        for (int i = 0; i < assigned.length; i++) {
            if (!assignments.containsKey(i)) Vm.unsupported("a replica assignment that omits a partition");
            assigned[i] = assignments.get(i).toArray();
        }
        Object[] entries = configs == null ? Wire.list() : Wire.ofStrings(configs);
        return Wire.list(name, numPartitions(), (int) replicationFactor(), assigned, entries);
    }
}

public class NewPartitions {
    private final int total;
    private NewPartitions(int total) { this.total = total; }
    public static NewPartitions increaseTo(int total) { return new NewPartitions(total); }
    @Unsupported public static native NewPartitions increaseTo(int total, List<List<Integer>> assignments);
    public int totalCount() { return total; }
    public String toString() { return "(totalCount=" + total + ", newAssignments=null)"; }
}

public class TopicListing {
    private final String name;
    private final Uuid id;
    private final boolean internal;

    public TopicListing(String name, Uuid id, boolean internal) {
        this.name = name; this.id = id; this.internal = internal;
    }
    public String name() { return name; }
    public Uuid topicId() { return id; }
    public boolean isInternal() { return internal; }
    public String toString() { return "(name=" + name + ", topicId=" + id + ", internal=" + internal + ")"; }
}

public class TopicDescription extends Described {
    private final TopicListing topic;
    private final List<TopicPartitionInfo> partitions;

    TopicDescription(TopicListing topic, List<TopicPartitionInfo> all) { this.topic = topic; partitions = all; }
    public String name() { return topic.name(); }
    public Uuid topicId() { return topic.topicId(); }
    public boolean isInternal() { return topic.isInternal(); }
    public List<TopicPartitionInfo> partitions() { return partitions; }
    public int hashCode() { return Objects.hash(name(), isInternal(), partitions, null); }
    public String toString() {
        return "(name=" + name() + ", internal=" + isInternal() + ", partitions="
            + TopicPartitionInfo.join(partitions, ",")
            + ", authorizedOperations=null)";
    }
}

public class OffsetSpec {
    final long timestamp;
    private OffsetSpec(long timestamp) { this.timestamp = timestamp; }
    public static OffsetSpec latest() { return new OffsetSpec(-1); }
    public static OffsetSpec earliest() { return new OffsetSpec(-2); }
    public static OffsetSpec maxTimestamp() { return new OffsetSpec(-3); }
    public static OffsetSpec forTimestamp(long timestamp) { return new OffsetSpec(timestamp); }
}

public class RecordsToDelete extends Described {
    private final long offset;
    private RecordsToDelete(long offset) { this.offset = offset; }
    public static RecordsToDelete beforeOffset(long offset) { return new RecordsToDelete(offset); }
    public long beforeOffset() { return offset; }
    public int hashCode() { return (int) offset; }
    public String toString() { return "(beforeOffset = " + offset + ")"; }
}

public class DeletedRecords {
    private final long lowWatermark;
    public DeletedRecords(long lowWatermark) { this.lowWatermark = lowWatermark; }
    public long lowWatermark() { return lowWatermark; }
}

public class Config {
    private final Map<String, ConfigEntry> entries = new HashMap<>();
    public Config(Collection<ConfigEntry> given) { for (ConfigEntry entry : given) entries.put(entry.name(), entry); }
    public Collection<ConfigEntry> entries() { return Collections.unmodifiableCollection(entries.values()); }
    public ConfigEntry get(String name) { return entries.get(name); }
    public int hashCode() { return entries.hashCode(); }
    public boolean equals(Object other) { return other instanceof Config it && entries.equals(it.entries); }
    public String toString() { return "Config(entries=" + entries.values() + ")"; }
}

public class ConfigEntry extends Described {
    public enum ConfigType { UNKNOWN, BOOLEAN, STRING, INT, SHORT, LONG, DOUBLE, LIST, CLASS, PASSWORD }
    public enum ConfigSource {
        DYNAMIC_TOPIC_CONFIG(1), DYNAMIC_BROKER_LOGGER_CONFIG(6), DYNAMIC_BROKER_CONFIG(2),
            DYNAMIC_DEFAULT_BROKER_CONFIG(3),
        DYNAMIC_CLIENT_METRICS_CONFIG(7), DYNAMIC_GROUP_CONFIG(8), STATIC_BROKER_CONFIG(4), DEFAULT_CONFIG(5),
            UNKNOWN(0);

        private final int code;
        ConfigSource(int code) { this.code = code; }
    }

    private final String name, value;
    private ConfigSource source = ConfigSource.UNKNOWN;
    private ConfigType type = ConfigType.UNKNOWN;
    private boolean isSensitive, isReadOnly;
    private String documentation;

    public ConfigEntry(String name, String value) {
        this.name = Objects.requireNonNull(name, "name should not be null");
        this.value = value;
    }
    public ConfigEntry(String name, String value, ConfigSource source, boolean isSensitive, boolean isReadOnly,
        List<?> synonyms, ConfigType type, String documentation) {
        this(name, value);
        this.documentation = documentation;
        this.source = source; this.isSensitive = isSensitive; this.isReadOnly = isReadOnly; this.type = type;
    }
    ConfigEntry(Object[] it) {
        this((String) it[0], (String) it[1]);
        for (ConfigSource known : ConfigSource.values()) if (it[2].equals(known.code)) source = known;
        isSensitive = (Boolean) it[3]; isReadOnly = (Boolean) it[4]; type = ConfigType.values()[(Integer) it[5]];
    }
    public String name() { return name; }
    public String value() { return value; }
    public ConfigSource source() { return source; }
    public ConfigType type() { return type; }
    public boolean isDefault() { return source == ConfigSource.DEFAULT_CONFIG; }
    public boolean isSensitive() { return isSensitive; }
    public boolean isReadOnly() { return isReadOnly; }
    public String toString() {
        return "ConfigEntry(name=" + name + ", value=" + (isSensitive ? "Redacted" : value) + ", source=" + source
            + ", isSensitive=" + isSensitive + ", isReadOnly=" + isReadOnly + ", synonyms=[], type=" + type
            + ", documentation=" + documentation + ")";
    }
}

public class AlterConfigOp extends Described {
    public enum OpType { SET, DELETE }

    private final ConfigEntry entry;
    private final OpType type;

    public AlterConfigOp(ConfigEntry entry, OpType type) { this.entry = entry; this.type = type; }
    public ConfigEntry configEntry() { return entry; }
    public OpType opType() { return type; }
    public String toString() { return "AlterConfigOp{opType=" + type + ", configEntry=" + entry + "}"; }
    Object fields() {
        if (type == OpType.DELETE) return Wire.list(entry.name(), null);
        if (entry.value() == null) Vm.unsupported(toString());
        return Wire.list(entry.name(), entry.value());
    }
}

public class GroupListing extends Described {
    private final String id, protocol;
    private final GroupType type;
    private final GroupState state;

    GroupListing(Object[] it) {
        id = (String) it[0]; type = GroupType.parse((String) it[1]);
        protocol = (String) it[2]; state = GroupState.parse((String) it[3]);
    }
    public String groupId() { return id; }
    public Optional<GroupType> type() { return Optional.of(type); }
    public String protocol() { return protocol; }
    public Optional<GroupState> groupState() { return Optional.of(state); }
    public boolean isSimpleConsumerGroup() { return type == GroupType.CLASSIC && protocol.isEmpty(); }
    public String toString() {
        return "(groupId='" + id + "', type=" + type + ", protocol='" + protocol + "', groupState=" + state + ")";
    }
}

public class ConsumerGroupListing extends Described {
    private final GroupListing group;

    ConsumerGroupListing(GroupListing group) { this.group = group; }
    public String groupId() { return group.groupId(); }
    public Optional<GroupType> type() { return group.type(); }
    public Optional<GroupState> groupState() { return group.groupState(); }
    public boolean isSimpleConsumerGroup() { return group.protocol().isEmpty(); }
    public String toString() {
        return "(groupId='" + groupId() + "', isSimpleConsumerGroup=" + isSimpleConsumerGroup() + ", groupState="
            + groupState() + ", type=" + type() + ")";
    }
}

public class ConsumerGroupDescription extends Described {
    private final String id;
    private final Object[] fields;
    private final Node coordinator;

    ConsumerGroupDescription(String id, Object[] fields, Map<Integer, Node> brokers) {
        Node node = brokers.get(fields[0]);
        this.id = id; this.fields = fields; coordinator = new Node(node.id(), node.host(), node.port());
    }
    public String groupId() { return id; }
    public Node coordinator() { return coordinator; }
    public GroupType type() { return GroupType.parse((String) fields[1]); }
    public GroupState groupState() { return GroupState.parse((String) fields[2]); }
    public String partitionAssignor() { return (String) fields[3]; }
    public Optional<Integer> groupEpoch() { return Optional.ofNullable((Integer) fields[4]); }
    public Collection<MemberDescription> members() { return Wire.read(fields[5], it -> new MemberDescription(it)); }
    public String toString() { Vm.unsupported("ConsumerGroupDescription.toString"); return null; }
}

public class MemberDescription extends Described {
    private final Object[] fields;

    MemberDescription(Object[] fields) { this.fields = fields; }
    public String consumerId() { return (String) fields[0]; }
    public Optional<String> groupInstanceId() { return Optional.ofNullable((String) fields[1]); }
    public String clientId() { return (String) fields[2]; }
    public MemberAssignment assignment() { return new MemberAssignment(new HashSet<>(Wire.partitions(fields[3]))); }
    public String toString() { Vm.unsupported("MemberDescription.toString"); return null; }
}

public class MemberAssignment extends Described {
    private final Set<TopicPartition> partitions;

    public MemberAssignment(Set<TopicPartition> partitions) { this.partitions = Set.copyOf(partitions); }
    public Set<TopicPartition> topicPartitions() { return partitions; }
    public int hashCode() { return partitions.hashCode(); }
    public String toString() { return "(topicPartitions=" + TopicPartitionInfo.join(partitions, ",") + ")"; }
}
