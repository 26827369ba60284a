import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.*;

/** One client's program: its steps and its current position. */
final class Program implements Runnable {
    final String name, bootstrap;
    final JsonNode steps, counterNames, tableNames, keptNames, answerNames;
    /** The client of this program, and the producer that it sends with: the same client, the one named by `use`, or null. */
    final JsonNode client, producerClient;
    Map<String, String> config;
    KafkaProducer<String, String> producer;
    /** `admin` is for admin clients, `cluster` for admin and raw clients. Otherwise null. */
    final Admin admin;
    final Cluster cluster;
    /** The consumer that this program polls. */
    KafkaConsumer<String, String> consumer;
    KafkaShareConsumer<String, String> shareConsumer;
    /** The records of the last poll or drain. */
    List<ConsumerRecord<String, String>> records = List.of();
    final ControlFlow flow = new ControlFlow(this);
    final Database database = new Database(this);
    final Workers workers = new Workers(this);
    /** The template words of the last exception caught. */
    Map<String, String> caught = Map.of();
    /** Between a crash and the restart, callbacks do nothing. */
    volatile boolean isDown;
    CompletableFuture<Void> last;
    JsonNode lastSend;

    Program(JsonNode client, JsonNode clients, String bootstrap) {
        this.client = client;
        name = client.get("name").asText();
        steps = client.get("steps");
        counterNames = client.get("counters");
        tableNames = client.get("tables");
        this.bootstrap = bootstrap;
        JsonNode sendsWith = client.get("kind").asText().equals("Producer") ? client : null;
        for (JsonNode other : clients) if (other.get("name").equals(steps.at("/0/what/Use/client"))) sendsWith = other;
        producerClient = sendsWith;
        start(configOf(client));
        boolean asks = client.get("kind").asText().equals("Admin");
        admin = asks ? Admin.create(new HashMap<String, Object>(config)) : null;
        cluster = asks || client.get("kind").asText().equals("Raw") ? new Cluster(bootstrap) : null;
        answerNames = client.path("answers");
        keptNames = client.path("kept");
        for (JsonNode result : keptNames) if (result.get(1).asText().equals("Records")) Measured.handled(result.get(0).asText(), List.of());
    }

    Map<String, String> configOf(JsonNode client) {
        var config = Experiment.settings(client.get("config"));
        config.putIfAbsent("client.id", client.get("name").asText());
        config.put("bootstrap.servers", bootstrap);
        return config;
    }

    void start(Map<String, String> config) {
        this.config = config;
        isDown = false;
        if (client.get("kind").asText().equals("ShareConsumer"))
            shareConsumer = new KafkaShareConsumer<>(new HashMap<>(config), new StringDeserializer(), new StringDeserializer());
        if (producerClient != null) producer = new KafkaProducer<>(withPlugins(producerClient), new StringSerializer(), new StringSerializer());
    }

    /** Stops the clients without flushing, committing, aborting or leaving the group. */
    void kill() throws ReflectiveOperationException {
        isDown = true;
        workers.abort();
        if (producer != null) producer.close(Duration.ZERO);
        if (consumer != null) ConsumerStatements.kill(consumer, config);
        if (shareConsumer != null) ShareStatements.kill(shareConsumer);
        consumer = null;
        shareConsumer = null;
        records = List.of();
        database.rollback();
    }

    void restart(JsonNode statement) throws Exception {
        kill();
        sleep(statement.get("after").asLong());
        var next = configOf(client);
        statement.get("config").fields().forEachRemaining(field -> next.compute(field.getKey(), (key, old) -> field.getValue().textValue()));
        start(next);
    }

    KafkaConsumer<String, String> consumer() {
        if (consumer == null) consumer = new KafkaConsumer<>(new HashMap<>(config), new StringDeserializer(), new StringDeserializer());
        return consumer;
    }

    /** The program's partitioner and interceptors, which read their rules from the settings. */
    Map<String, Object> withPlugins(JsonNode client) {
        Map<String, Object> settings = new HashMap<>(client == this.client ? config : configOf(client));
        JsonNode partitioner = client.path("partitioner"), interceptors = client.path("interceptors");
        if (partitioner.has("rules")) {
            settings.put("partitioner.class", Plugins.Rules.class);
            settings.put(Plugins.Rules.SETTING, partitioner.get("rules"));
        }
        if (!interceptors.isEmpty()) {
            var classes = List.of(Plugins.First.class.getName(), Plugins.Second.class.getName(), Plugins.Third.class.getName());
            settings.put("interceptor.classes", classes.subList(0, interceptors.size()));
            settings.put(Plugins.Hooks.SETTING, interceptors);
        }
        return settings;
    }

    void learnTopics() {
        for (JsonNode step : steps)
            if (step.get("what").has("Send")) producer.partitionsFor(step.get("what").get("Send").get("topic").asText());
    }

    @Override
    public void run() {
        try {
            for (int at = 0; at < steps.size(); ) {
                try {
                    at = step(at);
                } catch (Exception error) {
                    caught = words(error);
                    at = flow.handle(error);
                }
            }
            workers.await();
        } catch (Exception | AssertionError e) {
            new IllegalStateException(name, e).printStackTrace();
            System.exit(1);
        }
        Measured.ended(name);
    }

    /** The delay before a query is repeated after an unwanted result. */
    static final int AGAIN_AFTER_MS = 100;

    static TopicPartition partition(JsonNode of) {
        return new TopicPartition(of.get("topic").asText(), of.get("partition").asInt());
    }

    void seek(TopicPartition partition, JsonNode to) {
        if (to.has("Offset")) consumer().seek(partition, to.get("Offset").asLong());
        else if (to.asText().equals("End")) consumer().seekToEnd(List.of(partition));
        else consumer().seekToBeginning(List.of(partition));
    }

    /** Runs a cluster query and returns one field of the result. */
    Object ask(JsonNode question, String field) throws InterruptedException {
        var answer = cluster.ask(question.get("asks").asText(), question.get("of").isNull() ? null : partition(question.get("of")));
        return answer == null ? null : answer.get(field);
    }

    /** Repeats the query until it has a result. */
    void keep(JsonNode step, JsonNode of) throws InterruptedException {
        JsonNode question = of.get("question");
        TopicPartition about = question.get("of").isNull() ? null : partition(question.get("of"));
        Measured.kept(resultName(of), cluster.askUntilAnswered(question.get("asks").asText(), about));
        act(step, "Ok", turn(), Map.of());
    }

    /** Supports only the field acks. The other fields of a raw request are recorded in facts/produce-replies.json. */
    void produceRaw(JsonNode of) throws Exception {
        short acks = -1;
        for (JsonNode field : of.get("fields")) {
            if (!field.get(0).asText().equals("Acks")) throw new IllegalArgumentException("this program cannot write " + field.get(0));
            acks = (short) field.get(1).get("Is").asInt();
        }
        String name = answerNames.get(of.get("answer").asInt()).asText();
        Measured.answered(name, cluster.produce(partition(of), acks, name));
    }

    /** Changes the cluster; without `on error` an exception ends the program, and with it the run. */
    void change(JsonNode step, JsonNode command) throws Exception {
        String kind = command.fieldNames().next();
        JsonNode of = command.get(kind);
        var done = switch (kind) {
            case "CreateTopics" -> {
                JsonNode topic = of.get("topics").get(0);
                Map<String, String> configs = new HashMap<>();
                topic.get("configs").forEach(pair -> configs.put(pair.get(0).asText(), pair.get(1).asText()));
                yield admin.createTopics(List.of(Experiment.newTopic(topic).configs(configs))).all();
            }
            case "DeleteTopics" -> admin.deleteTopics(List.of(of.get("topics").get(0).asText())).all();
            case "CreatePartitions" -> admin.createPartitions(Map.of(of.get("topic").asText(), NewPartitions.increaseTo(of.get("total").asInt()))).all();
            case "AlterConfigs" -> {
                JsonNode whose = of.get("resource");
                var resource = whose.has("Topic") ? new ConfigResource(ConfigResource.Type.TOPIC, whose.get("Topic").asText())
                    : whose.has("Group") ? new ConfigResource(ConfigResource.Type.GROUP, whose.get("Group").asText())
                    : new ConfigResource(ConfigResource.Type.BROKER, whose.get("Broker").asText());
                List<AlterConfigOp> changes = new ArrayList<>();
                for (JsonNode change : of.get("changes")) {
                    boolean deletes = change.get(1).isNull();
                    var entry = new ConfigEntry(change.get(0).asText(), deletes ? "" : change.get(1).asText());
                    changes.add(new AlterConfigOp(entry, deletes ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET));
                }
                yield admin.incrementalAlterConfigs(Map.of(resource, changes)).all();
            }
            case "ElectLeaders" -> {
                var type = of.get("unclean").asBoolean() ? ElectionType.UNCLEAN : ElectionType.PREFERRED;
                yield admin.electLeaders(type, Set.of(partition(of.get("partition")))).all();
            }
            case "DeleteRecords" -> {
                var before = RecordsToDelete.beforeOffset(of.get("offset").asLong());
                yield admin.deleteRecords(Map.of(partition(of.get("partition")), before)).all();
            }
            case "Reassign" -> {
                List<Integer> nodes = new ArrayList<>();
                of.get("replicas").forEach(node -> nodes.add(node.asInt()));
                var to = Optional.of(new NewPartitionReassignment(nodes));
                yield admin.alterPartitionReassignments(Map.of(partition(of.get("partition")), to)).all();
            }
            default -> throw new IllegalArgumentException("this program does not know " + kind);
        };
        call(step, done::get);
    }

    interface Call {
        void run() throws Exception;
    }

    /** Makes a blocking call and runs the step's `on ok` or `on error` lines. */
    void call(JsonNode step, Call call) throws Exception {
        try {
            call.run();
            act(step, "Ok", turn(), Map.of());
        } catch (Exception thrown) {
            Exception error = thrown instanceof ExecutionException ? (Exception) thrown.getCause() : thrown;
            if (actions(step, "Error").isEmpty()) throw error;
            act(step, "Error", turn(), words(error));
        }
    }

    long turn() {
        return flow.iteration();
    }

    /** The current record of `for each record`, or null. */
    ConsumerRecord<String, String> record() {
        return flow.recordIndex().map(records::get).orElse(null);
    }

    String resultName(JsonNode statement) {
        return keptNames.get(statement.get("kept").asInt()).get(0).asText();
    }

    /** The variant name of a serialized Rust enum. */
    static String variant(JsonNode value) {
        return value.isTextual() ? value.asText() : value.fieldNames().next();
    }

    void poll(Duration timeout) {
        for (var record : shareConsumer != null ? shareConsumer.poll(timeout) : consumer().poll(timeout)) {
            records.add(record);
            Measured.polled(record.value());
        }
    }

    /** Runs one step, and returns the index of the next. */
    int step(int at) throws Exception {
        JsonNode step = steps.get(at), what = step.get("what");
        String kind = variant(what);
        JsonNode of = what.get(kind);
        switch (kind) {
            case "Repeat", "RepeatUntil", "ForEachRecord", "If", "Else", "Try", "Catch" -> {
                return flow.enter(at);
            }
            case "End" -> {
                return flow.end();
            }
            case "Crash" -> {
                kill();
                return flow.skipToRestart(at);
            }
            case "Restart" -> restart(of);
            case "Use" -> {}
            case "Row" -> database.insert(of);
            case "Database" -> database.run(of);
            case "Consumer" -> {
                if (shareConsumer != null) call(step, () -> new ShareStatements(this).run(of));
                else new ConsumerStatements(this).run(step, of);
            }
            case "Transaction" -> call(step, () -> new ConsumerStatements(this).transaction(of));
            case "Query" -> call(step, () -> new Queries(this).run(of));
            case "Handle" -> Measured.handled(resultName(of), of.get("all").asBoolean() ? records : List.of(record()));
            case "Workers" -> workers.run(of);
            case "Send" -> send(step, of);
            case "Await" -> await();
            case "Print" -> Measured.print(fill(of));
            case "PrintConfig" -> Measured.print(of.get("key").asText() + " = " + setting(of.get("key").asText()));
            case "Construct" -> construct(step, of);
            case "Flush" -> producer.flush();
            case "Close" -> call(step, () -> {
                if (producer != null) producer.close();
                if (consumer != null) consumer.close();
                if (shareConsumer != null) shareConsumer.close();
            });
            case "Wait" -> sleep(of.asLong());
            case "WaitFor" -> {
                while (Measured.endedAt(of.get("client").asText()) == null) Thread.sleep(2);
            }
            case "WaitUntil" -> {
                while (!Expressions.holds(of, this)) Thread.sleep(cluster == null ? 2 : AGAIN_AFTER_MS);
            }
            case "Reach" -> Measured.reached(of.get("label").asText());
            case "ProduceRaw" -> produceRaw(of);
            case "Ask" -> keep(step, of);
            case "Admin" -> change(step, of);
            case "Assign" -> {
                consumer().assign(List.of(partition(of)));
                seek(partition(of), of.get("from"));
            }
            case "Seek" -> call(step, () -> seek(partition(of), of.get("to")));
            case "Poll" -> {
                records = new ArrayList<>();
                call(step, () -> poll(Duration.ofNanos(of.asLong() * 1000)));
            }
            case "Drain" -> drain(of.get("topic").asText());
            default -> throw new IllegalArgumentException("this program does not know " + kind);
        }
        return at + 1;
    }

    static void sleep(long us) throws InterruptedException {
        if (us > 0) TimeUnit.MICROSECONDS.sleep(us);
    }

    /** The parent process reads the broker's files. A program that iterates over the records also consumes them. */
    void drain(String topic) {
        Measured.drains(topic);
        boolean readsThem = false;
        for (JsonNode step : steps) readsThem |= step.get("what").has("ForEachRecord") || step.get("what").has("Handle");
        if (!readsThem) return;
        records = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(new HashMap<>(config), new StringDeserializer(), new StringDeserializer())) {
            var all = consumer.partitionsFor(topic).stream().map(info -> new TopicPartition(topic, info.partition())).toList();
            consumer.assign(all);
            consumer.seekToBeginning(all);
            var end = consumer.endOffsets(all);
            while (all.stream().anyMatch(one -> consumer.position(one) < end.get(one)))
                consumer.poll(Duration.ofMillis(500)).forEach(records::add);
        }
    }

    void send(JsonNode step, JsonNode of) throws Exception {
        long turn = turn();
        var sent = new Measured.Sent();
        sent.client = producerClient.get("name").asText();
        sent.topic = of.get("topic").asText();
        sent.key = datum(of.get("key"));
        sent.value = datum(of.get("value"));
        Measured.sends(sent);
        var told = new CompletableFuture<Void>();
        last = told;
        lastSend = step;
        try {
            var headers = new RecordHeaders();
            for (JsonNode header : of.withArray("headers")) {
                String value = datum(header.get(1));
                headers.add(header.get(0).asText(), value == null ? null : value.getBytes("UTF-8"));
            }
            JsonNode partition = of.get("partition"), timestamp = of.get("timestamp");
            var record = new ProducerRecord<>(
                sent.topic,
                partition == null || partition.isNull() ? null : (Integer) partition.asInt(),
                timestamp == null || timestamp.isNull() ? null
                    : (Long) (timestamp.asLong() + (of.path("timestamp_counts").asBoolean() ? turn : 0)),
                sent.key, sent.value, headers);
            producer.send(record, (metadata, error) -> {
                sent.told_ms = Measured.now();
                if (metadata != null && metadata.partition() >= 0) sent.partition = metadata.partition();
                if (error == null) {
                    sent.offset = metadata.offset();
                    sent.timestamp = metadata.timestamp();
                    act(step, "Ok", turn, Map.of(
                        "metadata", metadata.toString(), "topic", metadata.topic(), "partition", "" + metadata.partition(),
                        "offset", "" + metadata.offset(), "timestamp", "" + metadata.timestamp()));
                    told.complete(null);
                } else {
                    failed(sent, error);
                    act(step, "Error", turn, words(error));
                    told.completeExceptionally(error);
                }
            });
        } catch (RuntimeException error) {
            sent.threw = true;
            sent.told_ms = Measured.now();
            failed(sent, error);
            told.complete(null);
            if (actions(step, "Throw").isEmpty()) throw error;
            act(step, "Throw", turn, words(error));
        }
        sent.returned_ms = Measured.now();
        if (of.path("awaited").asBoolean()) await();
    }

    void await() throws InterruptedException, ExecutionException {
        try {
            last.get();
        } catch (ExecutionException error) {
            if (actions(lastSend, "Error").isEmpty()) throw error;
        }
    }

    static void failed(Measured.Sent sent, Exception error) {
        sent.error_class = error.getClass().getSimpleName();
        sent.error_message = error.getMessage();
    }

    static Map<String, String> words(Throwable error) {
        Throwable cause = error.getCause();
        return Map.of(
            "class", error.getClass().getSimpleName(), "message", "" + error.getMessage(),
            "cause", cause == null ? "" : cause.getClass().getSimpleName() + ": " + cause.getMessage());
    }

    void act(JsonNode step, String on, long turn, Map<String, String> words) {
        for (JsonNode action : actions(step, on)) printOrCount(action, turn, words);
    }

    List<JsonNode> actions(JsonNode step, String on) {
        List<JsonNode> actions = new ArrayList<>();
        for (JsonNode callback : step.get("callbacks")) if (!isDown && callback.get("on").asText().equals(on)) actions.add(callback.get("action"));
        return actions;
    }

    void printOrCount(JsonNode action, long turn, Map<String, String> words) {
        if (action.has("Print")) Measured.print(fill(action.get("Print").asText(), turn, words));
        else Measured.count(counterNames.get(action.get("Count").asInt()).asText());
    }

    /** Fills a template with the current iteration, record and exception. */
    String fill(JsonNode template) {
        var words = new HashMap<>(caught);
        var record = record();
        if (record != null) words.putAll(Map.of(
            "key", Objects.toString(record.key(), ""), "value", Objects.toString(record.value(), ""),
            "offset", "" + record.offset(), "partition", "" + record.partition(), "topic", record.topic(),
            "delivery_count", "" + record.deliveryCount().orElse((short) 0)));
        if (record != null) for (var header : record.headers())
            words.put("header(" + header.key() + ")", Objects.toString(Expressions.header(record, header.key()), ""));
        return fill(template.asText(), turn(), words);
    }

    static String fill(String text, long turn, Map<String, String> words) {
        StringBuilder filled = new StringBuilder();
        int at = 0;
        for (int open; (open = text.indexOf('{', at)) >= 0; at = text.indexOf('}', open) + 1) {
            String word = text.substring(open + 1, text.indexOf('}', open));
            filled.append(text, at, open).append(placeholder(word, turn, words));
        }
        return filled.append(text.substring(at)).toString();
    }

    static String placeholder(String word, long turn, Map<String, String> words) {
        if (words.containsKey(word)) return words.get(word);
        // A template stores a literal brace as `{{}`.
        if (word.equals("{")) return word;
        if (word.startsWith("header(")) return "";
        if (word.equals("i")) return "" + turn;
        if (word.startsWith("i % ")) return "" + turn % Long.parseLong(word.substring(4));
        // Not an Exception, which a program's `catch` would handle.
        throw new AssertionError("the recorder has no value for {" + word + "}");
    }

    String datum(JsonNode datum) {
        if (datum == null || datum.isNull()) return null;
        String text = fill(datum.get("text"));
        JsonNode size = datum.get("size");
        return size == null || size.isNull() ? text : text + ".".repeat(Math.max(0, size.asInt() - text.length()));
    }

    /** The configured value, or the default. */
    String setting(String key) {
        var known = (client == producerClient ? ProducerConfig.configDef() : ConsumerConfig.configDef()).configKeys().get(key);
        return config.getOrDefault(key, ConfigDef.convertToString(known.defaultValue, known.type));
    }

    void construct(JsonNode step, JsonNode of) {
        Map<String, Object> given = new HashMap<>(Map.of("bootstrap.servers", "localhost:9092"));
        String kind = of.get("kind").asText();
        for (String which : kind.equals("Producer") ? List.of("key.serializer", "value.serializer") : List.<String>of())
            given.put(which, StringSerializer.class.getName());
        for (String which : kind.equals("Consumer") ? List.of("key.deserializer", "value.deserializer") : List.<String>of())
            given.put(which, StringDeserializer.class.getName());
        of.get("config").fields().forEachRemaining(field -> {
            if (field.getValue().isNull()) given.remove(field.getKey());
            else given.put(field.getKey(), field.getValue().asText());
        });
        try (AutoCloseable made = switch (kind) {
            case "Producer" -> new KafkaProducer<String, String>(given);
            case "Consumer" -> new KafkaConsumer<String, String>(given);
            default -> Admin.create(given);
        }) {
            act(step, "Ok", turn(), Map.of());
        } catch (Exception error) {
            act(step, "Error", turn(), words(error));
        }
    }
}
