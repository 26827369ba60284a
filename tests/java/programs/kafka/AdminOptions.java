// The options of the admin client's calls take effect, and their results are whole.
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;

public class AdminOptions extends Checks {
    static final String NAME = "admin-options";
    static final TopicPartition FIRST = new TopicPartition(NAME, 0), SECOND = new TopicPartition(NAME, 1);
    static final Admin admin = Admin.create(config());

    static void topics() throws Exception {
        List<NewTopic> topics = List.of(new NewTopic(NAME, Optional.empty(), Optional.empty()));
        admin.createTopics(topics, new CreateTopicsOptions().validateOnly(true)).all().get();
        CreateTopicsResult created = admin.createTopics(topics);
        row(created.numPartitions(NAME).get(), created.replicationFactor(NAME).get(),
            created.config(NAME).get().get("cleanup.policy"));
        fails(() -> admin.createTopics(topics).topicId(NAME).get());
        until(() -> admin.listTopics().names().get().contains(NAME));
        var described = admin.describeTopics(TopicCollection.ofTopicNames(List.of(NAME)), new DescribeTopicsOptions());
        row(described.allTopicNames().get().get(NAME).topicId().equals(created.topicId(NAME).get()),
            described.allTopicIds(), admin.describeCluster().authorizedOperations().get());

        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, NAME);
        var set = new AlterConfigOp(new ConfigEntry("retention.ms", "5"), AlterConfigOp.OpType.SET);
        var append = new AlterConfigOp(new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.APPEND);
        var dryRun = new AlterConfigsOptions().validateOnly(true);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(set)), dryRun).all().get();
        admin.incrementalAlterConfigs(Map.of(resource, List.of(append))).all().get();
        until(() -> !setting(resource, "cleanup.policy").equals("delete"));
        row(setting(resource, "cleanup.policy"), setting(resource, "retention.ms"));
    }

    static String setting(ConfigResource resource, String key) throws Exception {
        return admin.describeConfigs(List.of(resource)).all().get().get(resource).get(key).value();
    }

    static void openTransaction() throws Exception {
        var text = new StringSerializer();
        try (var producer = new KafkaProducer<>(config("transactional.id", NAME), text, text)) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(NAME, "k", "v")).get();
            for (IsolationLevel level : IsolationLevel.values()) {
                var listed = admin.listOffsets(Map.of(FIRST, OffsetSpec.latest()), new ListOffsetsOptions(level));
                row(level, listed.partitionResult(FIRST).get().offset());
            }
            admin.alterConsumerGroupOffsets(NAME, Map.of(FIRST, new OffsetAndMetadata(0))).all().get();
            producer.sendOffsetsToTransaction(Map.of(FIRST, new OffsetAndMetadata(1)), new ConsumerGroupMetadata(NAME));
            var spec = Map.of(NAME, new ListConsumerGroupOffsetsSpec().topicPartitions(List.of(FIRST, SECOND)));
            print(admin.listConsumerGroupOffsets(spec).all().get());
            var stable = new ListConsumerGroupOffsetsOptions().requireStable(true);
            print(admin.listConsumerGroupOffsets(spec, stable).all().get());
            producer.commitTransaction();
        }
    }

    static void describe(String id) throws Exception {
        ConsumerGroupDescription group = admin.describeConsumerGroups(List.of(id)).all().get().get(id);
        String text = group.toString().replace(group.coordinator().toString(), "NODE");
        for (MemberDescription it : group.members()) {
            text = text.replace(it.consumerId(), "ID").replace(it.host(), "HOST");
        }
        row(group.state(), text);
    }

    static void groups() throws Exception {
        describe(NAME);
        for (String protocol : List.of("classic", "consumer")) {
            String id = NAME + "-" + protocol;
            var settings = config("group.id", id, "group.protocol", protocol, "auto.offset.reset", "earliest");
            try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of(NAME));
                read(consumer, 1);
                describe(id);
                var altered = admin.alterConsumerGroupOffsets(id, Map.of(FIRST, new OffsetAndMetadata(0)));
                fails(() -> altered.all().get());
                fails(() -> altered.partitionResult(FIRST).get());
                fails(() -> altered.partitionResult(SECOND).get());
                var stable = new ListConsumerGroupsOptions().inStates(Set.of(ConsumerGroupState.STABLE));
                printOwn(admin.listConsumerGroups(stable).all().get());
                var listed = admin.listGroups(new ListGroupsOptions().withTypes(Set.of(GroupType.CONSUMER)));
                printOwn(listed.valid().get());
                print(listed.errors().get());
            }
        }
    }

    static void printOwn(Collection<?> groups) {
        print(groups.stream().filter(it -> ("" + it).contains(NAME)).toList());
    }

    public static void main(String[] args) throws Exception {
        topics();
        openTransaction();
        groups();
        var dryRun = new CreatePartitionsOptions().validateOnly(true);
        fails(() -> admin.createPartitions(Map.of(NAME, NewPartitions.increaseTo(3)), dryRun).all().get());
        fails(() ->
            admin.createPartitions(Map.of(NAME, NewPartitions.increaseTo(2, List.of(List.of(77))))).all().get());
        fails(() -> admin.createPartitions(Map.of(NAME, NewPartitions.increaseTo(2))).all().get());
        admin.close();
    }
}
