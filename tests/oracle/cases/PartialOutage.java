// A partition's only replica and the coordinators are on different brokers, and one of the two is dead.
/*
kind = "consumer"
variants = { protocol = ["classic", "consumer"], down = ["leader", "coordinator"] }
cluster.node = [{ roles = ["broker"] }, { roles = ["broker"] }, { id = 100, roles = ["controller"] }]
topic = [
  { name = "orders", assignment = [[1]] },
  { name = "__consumer_offsets", assignment = [[2]] },
]
[fault]
leader = { kind = "shutdown", node = 1 }
coordinator = { kind = "shutdown", node = 2 }
*/
class PartialOutage extends Case {
    public static void main(String[] args) throws Exception {
        name = "orders";
        title("before the outage");
        write("a", "b");
        var consumer = consumer("default.api.timeout.ms", 2000, "max.poll.records", 1);
        var producer = producer("max.block.ms", 2000, "request.timeout.ms", 2000, "delivery.timeout.ms", 3000);
        var partitions = Set.of(partition(0));
        consumer.subscribe(List.of(name), new Listener());
        print(read(consumer, 2));
        consumer.commitSync(ms(PATIENCE_MS));
        print(producer.partitionsFor(name).size());
        begin(Variant.down);
        sleep(3000);

        title("send");
        show("send", () -> producer.send(new ProducerRecord<>(name, "c")).get());
        title("poll");
        show("poll", () -> pollFor(consumer, 3000));
        title("commitSync");
        attempt("commitSync", () -> consumer.commitSync());
        title("committed");
        show("committed", () -> consumer.committed(partitions));
        title("endOffsets");
        show("endOffsets", () -> consumer.endOffsets(partitions));
        title("position");
        show("position", () -> consumer.position(partition(0)));

        title("after the outage");
        end(Variant.down);
        write("last");
        List<String> records = new ArrayList<>();
        until(() -> records.toString().contains("last"), () -> records.addAll(pollFor(consumer, 500)));
        print(records);
        attempt("commitSync", () -> consumer.commitSync(ms(PATIENCE_MS)));
        print(stored());
        exit();
    }
}
