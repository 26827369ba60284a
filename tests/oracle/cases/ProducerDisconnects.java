// A producer's connection closes in place of a request or a response. Then other producers and share consumers run,
// and the broker is paused.
/*
kind = "producer"
[fault]
init = { kind = "frame", client = "subject", node = 1, api = "InitProducerId", action = "cut-after" }
records = { kind = "frame", client = "subject", node = 1, api = "Produce", action = "cut-before" }
abort = { kind = "frame", client = "subject", node = 1, api = "EndTxn", action = "cut-after" }
offsets = { kind = "frame", client = "subject", node = 1, api = "TxnOffsetCommit", action = "cut-before" }
commit = { kind = "frame", client = "subject", node = 1, api = "EndTxn", action = "cut-before" }
paused = { kind = "pause", node = 1 }
*/
class ProducerDisconnects extends Case {
    static Future<RecordMetadata> send(Producer<String, String> producer, String value) {
        return producer.send(new ProducerRecord<>(name, value));
    }

    static void disconnects() throws Exception {
        behaviour("the response to InitProducerId is lost", 1, () -> {});
        var producer = producer("client.id", "subject", "transactional.id", name);
        begin("init");
        attempt("init", producer::initTransactions);

        title("the first Produce request of a transaction is lost");
        producer.beginTransaction();
        begin("records");
        var first = send(producer, "a");
        var second = send(producer, "b");
        show("sends", () -> first.get() + " " + second.get());

        title("the response to an abort is lost");
        begin("abort");
        attempt("abort", producer::abortTransaction);
        producer.beginTransaction();
        show("send", () -> send(producer, "c").get());

        title("the request with a transaction's offsets is lost");
        begin("offsets");
        attempt("sendOffsets", () -> producer.sendOffsetsToTransaction(offset(1), consumer().groupMetadata()));
        print(stored());

        title("the request of a commit is lost");
        begin("commit");
        attempt("commit", producer::commitTransaction);
        until(() -> stored() != null);
        sleep(500);
        print(log("read_committed") + " " + stored());
    }

    static void producers() {
        behaviour("keys select partitions, unless they are ignored", 5, () -> {
            try (var producer = producer()) {
                for (String key : List.of("", "a", "größe", "订单")) print(producer.send(new ProducerRecord<>(name, key, "v")).get());
            }
            try (var producer = producer("partitioner.ignore.keys", true)) {
                Set<Integer> used = new HashSet<>();
                for (String key : List.of("a", "b", "c", "d")) used.add(producer.send(new ProducerRecord<>(name, key, "v")).get().partition());
                print(used.size());
            }
        });

        behaviour("a full batch does not wait for linger.ms", 1, () -> {
            try (var producer = producer("linger.ms", 20_000, "batch.size", 200)) {
                var first = send(producer, "x".repeat(100));
                var second = send(producer, "y".repeat(100));
                show("first", () -> first.get(5, TimeUnit.SECONDS));
                show("second", () -> second.get(300, TimeUnit.MILLISECONDS));
            }
        });

        behaviour("an idempotent producer continues after its records are deleted", 1, () -> {
            try (var producer = producer()) {
                send(producer, "a").get();
                admin().deleteRecords(Map.of(partition(0), RecordsToDelete.beforeOffset(1))).all().get();
                show("send", () -> send(producer, "b").get());
            }
            print(log("read_uncommitted"));
        });

        behaviour("the records of an open transaction are deleted", 1, () -> {
            try (var producer = producer("transactional.id", name)) {
                producer.initTransactions();
                producer.beginTransaction();
                send(producer, "a").get();
                admin().deleteRecords(Map.of(partition(0), RecordsToDelete.beforeOffset(1))).all().get();
                show("send", () -> send(producer, "b").get());
                attempt("commit", producer::commitTransaction);
            }
            sleep(500);
            print(log("read_committed"));
        });

        behaviour("a transaction has the offsets of two groups, and replaces one", 1, () -> {
            try (var producer = producer("transactional.id", name)) {
                producer.initTransactions();
                producer.beginTransaction();
                var group = consumer().groupMetadata();
                producer.sendOffsetsToTransaction(offset(5), group);
                producer.sendOffsetsToTransaction(offset(7), consumer("group.id", "second").groupMetadata());
                producer.sendOffsetsToTransaction(offset(3), group);
                producer.commitTransaction();
            }
            print(consumer().committed(Set.of(partition(0))));
            print(consumer("group.id", "second").committed(Set.of(partition(0))));
        });

        behaviour("a topic's size limit is raised after a refused send", 0, () -> {
            createTopic(name, 1, "max.message.bytes", "200");
            try (var producer = producer()) {
                show("send", () -> send(producer, "x".repeat(300)).get());
                var topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
                var change = new AlterConfigOp(new ConfigEntry("max.message.bytes", "2000"), AlterConfigOp.OpType.SET);
                admin().incrementalAlterConfigs(Map.of(topic, List.of(change))).all().get();
                sleep(500);
                show("send", () -> send(producer, "x".repeat(300)).get());
            }
        });
    }

    static void shareConsumers() {
        behaviour("a record that one share group rejects reaches another", 1, () -> {
            write("a");
            String topic = name;
            try (var consumer = explicitMember()) {
                consumer.acknowledge(receive(consumer).get(0), AcknowledgeType.REJECT);
                commit(consumer);
            }
            name = "other-group";
            try (var consumer = member()) {
                consumer.subscribe(List.of(topic));
                receive(consumer);
            }
        });

        behaviour("a share consumer commits one poll in two parts", 1, () -> {
            write("a", "b", "c");
            try (var consumer = explicitMember()) {
                var records = receive(consumer);
                consumer.acknowledge(records.get(2), AcknowledgeType.RELEASE);
                commit(consumer);
                commit(consumer);
                consumer.acknowledge(records.get(0), AcknowledgeType.RELEASE);
                consumer.acknowledge(records.get(1));
                commit(consumer);
            }
        });

        behaviour("a share consumer subscribes to no topics", 1, () -> {
            write("a");
            try (var consumer = member()) {
                receive(consumer);
                commit(consumer);
                consumer.subscribe(List.of());
                print(consumer.subscription());
                show("poll", () -> consumer.poll(ms(100)).count());
                commit(consumer);
            }
        });
    }

    static void pausedBroker() throws Exception {
        behaviour("acks=0 succeeds while the broker is paused", 1, () -> {});
        var unacknowledged = producer("acks", "0");
        var limited = producer("buffer.memory", 1000, "batch.size", 1000, "max.block.ms", 1500);
        send(unacknowledged, "a").get();
        send(limited, "b").get();
        begin("paused");
        show("send", () -> send(unacknowledged, "c").get(1, TimeUnit.SECONDS));

        title("a batch in flight keeps its memory until the pause ends");
        var inFlight = send(limited, "d");
        sleep(300);
        show("send", () -> send(limited, "e").get(1, TimeUnit.SECONDS));
        end("paused");
        attempt("the batch in flight", inFlight::get);
        show("send", () -> send(limited, "f").get());
    }

    public static void main(String[] args) throws Exception {
        disconnects();
        producers();
        shareConsumers();
        pausedBroker();
        exit();
    }
}
