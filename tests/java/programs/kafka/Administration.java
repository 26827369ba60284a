// The admin client's calls for topics, configs, offsets and groups.
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

public class Administration extends Checks {
    public static void main(String[] args) throws Exception {
        String topic = "administration";
        TopicPartition partition = new TopicPartition(topic, 0);
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        AdminClient admin = AdminClient.create(config());
        List<NewTopic> topics =
            List.of(new NewTopic(topic, 1, (short) 1).configs(Map.of(TopicConfig.RETENTION_MS_CONFIG, "-1")));
        admin.createTopics(topics, new CreateTopicsOptions().timeoutMs(30_000)).values().get(topic).get();
        fails(() -> admin.createTopics(topics).all().get());
        fails(() -> admin.createTopics(List.of(new NewTopic("administration-empty", 0, (short) 1))).all().get());
        try (var producer = new KafkaProducer<>(config(), new StringSerializer(), new StringSerializer())) {
            for (long i = 1; i <= 3; i++) producer.send(new ProducerRecord<>(topic, 0, i * 100, "k", "v")).get();
        }
        print(admin.listTopics().names().thenApply(names -> names.contains(topic)).get());
        String node = admin.describeCluster().controller().get().toString();
        print(admin.describeCluster().nodes().get().size() + " " + admin.describeCluster().clusterId().get().isEmpty());
        print(admin.describeTopics(List.of(topic)).allTopicNames().get().toString().replace(node, "NODE"));
        fails(() -> admin.describeTopics(List.of("administration-missing")).allTopicNames().get());
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
        until(() -> admin.describeTopics(List.of(topic)).topicNameValues().get(topic).get().partitions().size() == 2);

        Callable<Config> describe = () -> admin.describeConfigs(List.of(resource)).all().get().get(resource);
        print(describe.call().get("retention.ms") + " " + describe.call().get("cleanup.policy").isDefault());
        Collection<AlterConfigOp> changes =
            List.of(new AlterConfigOp(new ConfigEntry("segment.ms", "86400000"), AlterConfigOp.OpType.SET));
        admin.incrementalAlterConfigs(Map.of(resource, changes)).all().get();
        until(() -> describe.call().get("segment.ms").value().equals("86400000"));
        for (OffsetSpec spec : List.of(OffsetSpec.earliest(), OffsetSpec.latest(), OffsetSpec.forTimestamp(150),
            OffsetSpec.maxTimestamp())) {
            print(admin.listOffsets(Map.of(partition, spec)).all().get());
        }
        fails(() -> admin.listOffsets(Map.of(new TopicPartition("administration-missing", 0),
            OffsetSpec.latest())).all().get());
        print(admin.deleteRecords(Map.of(partition,
            RecordsToDelete.beforeOffset(1))).lowWatermarks().get(partition).get().lowWatermark());

        admin.alterConsumerGroupOffsets(topic, Map.of(partition, new OffsetAndMetadata(2, "note"))).all().get();
        print(admin.listConsumerGroupOffsets(topic).partitionsToOffsetAndMetadata().get());
        try (var consumer = new KafkaConsumer<>(config("group.id", topic), new StringDeserializer(),
            new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            print(read(consumer, 1).get(0).offset());
            ConsumerGroupDescription group = admin.describeConsumerGroups(List.of(topic)).all().get().get(topic);
            MemberDescription member = group.members().iterator().next();
            print(group.groupState() + " " + group.type() + " " + group.partitionAssignor() + " " + member.clientId()
                + " "
                + member.assignment().topicPartitions().size());
            for (GroupListing listing : admin.listGroups().all().get()) {
                if (listing.groupId().equals(topic)) print(listing);
            }
            print(admin.listConsumerGroups().valid().get().stream().filter(it -> it.groupId().equals(topic)).toList());
            fails(() -> admin.deleteConsumerGroups(List.of(topic)).all().get());
        }
        admin.deleteConsumerGroups(List.of(topic)).all().get();
        fails(() -> admin.describeConsumerGroups(List.of(topic)).all().get());
        fails(() -> admin.deleteTopics(List.of("administration-missing")).all().get());
        KafkaFuture<Void> deleted =
            admin.deleteTopics(List.of(topic)).all().whenComplete((done, e) -> print("deleted " + e));
        admin.close();
        print(deleted);
        fails(() -> admin.listTopics().names().get());
        print(admin.listConsumerGroups().valid().get());
    }
}
