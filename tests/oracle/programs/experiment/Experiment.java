import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Runs an experiment's programs with Kafka's own clients, from the step list of `steplog list --json`.
 * Arguments: bootstrap, and a file with one element of that list.
 * Prints `begin EPOCH_MS` at t = 0, when the topics exist and every producer has their metadata. Then prints the
 * commands of {@link Faults} for the parent process, and finally one JSON object: each send and its result, the printed
 * and stored values, the location of the drained logs (the parent reads them from the brokers' files), and when each
 * program ended.
 */
public class Experiment {
    public static void main(String[] args) throws Exception {
        // Kafka loads the interceptors' classes with the context class loader.
        Thread.currentThread().setContextClassLoader(Experiment.class.getClassLoader());
        String bootstrap = args[0];
        JsonNode experiment = new ObjectMapper().readTree(new File(args[1]));
        createTopics(bootstrap, experiment.get("topics"));
        List<Program> all = new ArrayList<>();
        List<JavaClient> javaClients = new ArrayList<>();
        for (JsonNode client : experiment.get("clients"))
            if (client.has("jvm")) javaClients.add(new JavaClient(client, experiment, bootstrap));
            else if (!client.get("steps").isNull()) all.add(new Program(client, experiment.get("clients"), bootstrap));
        for (Program program : all) program.learnTopics();
        boolean mixesJavaAndScripts = !all.isEmpty() && javaClients.stream().anyMatch(JavaClient::isProbed);
        if (mixesJavaAndScripts || experiment.has("warm_up")) warmUpProducer(bootstrap);
        Measured.begin();
        System.out.println("begin " + System.currentTimeMillis());
        Faults.start(experiment.get("faults"));
        List<Thread> threads = new ArrayList<>();
        for (Program program : all) threads.add(new Thread(program, program.name));
        for (JavaClient client : javaClients)
            if (client.isEndless()) Faults.daemon(client);
            else threads.add(new Thread(client, client.name));
        for (Thread thread : threads) thread.start();
        for (Thread thread : threads) thread.join();
        javaClients.forEach(JavaClient::requireComplete);
        var result = Measured.all();
        result.put("drained", drained(bootstrap, experiment.get("topics")));
        System.out.println(new ObjectMapper().writeValueAsString(result));
        System.exit(0);
    }

    /** A Java client starts at a fixed time, and expects the scripts' records by then. A cold JVM's first send takes longer. */
    static void warmUpProducer(String bootstrap) throws Exception {
        try (var producer = new KafkaProducer<>(Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 200; i++) producer.send(new ProducerRecord<>("warm-up", "key", "value"), (metadata, error) -> {}).get();
        }
    }

    /** Returns when every replica is in sync. */
    static void createTopics(String bootstrap, JsonNode topics) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", bootstrap)); var cluster = new Cluster(bootstrap)) {
            for (JsonNode topic : topics) {
                String name = topic.get("name").asText();
                try {
                    admin.createTopics(List.of(newTopic(topic).configs(settings(topic.get("config"))))).all().get();
                } catch (ExecutionException error) {
                    // A new cluster responds slowly, so the client may have retried the request.
                    if (!(error.getCause() instanceof TopicExistsException)) throw error;
                }
                for (int partition = 0; partition < topic.get("partitions").asInt(); partition++) {
                    var of = new TopicPartition(name, partition);
                    for (;; Thread.sleep(100)) {
                        var state = cluster.ask("Describe", of);
                        if (state != null && ((List<?>) state.get("isr")).size() == ((List<?>) state.get("replicas")).size()) break;
                    }
                }
            }
        }
    }

    /** Each partition that the programs drained, with its leader and the offsets that consumers can read. */
    static List<Map<String, Object>> drained(String bootstrap, JsonNode topics) throws Exception {
        List<Map<String, Object>> drained = new ArrayList<>();
        try (var cluster = new Cluster(bootstrap)) {
            for (JsonNode topic : topics) {
                if (!Measured.drained(topic.get("name").asText())) continue;
                for (int partition = 0; partition < topic.get("partitions").asInt(); partition++) {
                    var of = new TopicPartition(topic.get("name").asText(), partition);
                    var offsets = cluster.askUntilAnswered("Offsets", of);
                    drained.add(Map.of(
                        "partition", of.toString(), "leader", cluster.askUntilAnswered("Describe", of).get("leader"),
                        "from", offsets.get("earliest"), "to", offsets.get("latest")));
                }
            }
        }
        return drained;
    }

    /** Accepts a `[[topic]]` or a `create_topic(…)`: both have these fields. */
    static NewTopic newTopic(JsonNode topic) {
        String name = topic.get("name").asText();
        JsonNode assignment = topic.path("assignment");
        if (assignment.isEmpty())
            return new NewTopic(name, topic.get("partitions").asInt(), (short) topic.get("replication_factor").asInt());
        Map<Integer, List<Integer>> replicas = new TreeMap<>();
        for (JsonNode of : assignment) {
            List<Integer> nodes = new ArrayList<>();
            of.forEach(node -> nodes.add(node.asInt()));
            replicas.put(replicas.size(), nodes);
        }
        return new NewTopic(name, replicas);
    }

    static Map<String, String> settings(JsonNode config) {
        Map<String, String> settings = new HashMap<>();
        config.fields().forEachRemaining(field -> settings.put(field.getKey(), field.getValue().asText()));
        return settings;
    }
}
