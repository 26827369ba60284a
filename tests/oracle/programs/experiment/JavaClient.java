import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.*;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.utils.ThreadUtils;

/**
 * A client whose program is Java. Each of its runs is a JVM with a {@link Probe}, so a `kill` fault is a real SIGKILL.
 * Those JVMs all start before t = 0, because the experiment's times leave no room for that.
 */
final class JavaClient implements Runnable {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** `handle` returns this long after its effect. A kill with a shorter delay comes before the next statement. */
    private static final long RETURN_US = 1000;

    final String name;
    private final JsonNode client, program;
    /** The faults that have not begun. */
    private final List<JsonNode> kills = new ArrayList<>();
    private final Deque<Jvm> waiting = new ArrayDeque<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(ThreadUtils.createThreadFactory("timer", true));
    private volatile Jvm current;

    JavaClient(JsonNode client, JsonNode experiment, String bootstrap) throws IOException {
        this.client = client;
        name = client.get("name").asText();
        program = client.at("/steps/0/what/Java");
        for (JsonNode fault : experiment.get("faults")) if (fault.at("/what/KillClient/client").asText().equals(name)) kills.add(fault);
        for (JsonNode result : client.get("kept")) Measured.handled(result.get(0).asText(), List.of());
        var command = new ArrayList<>(List.of("java"));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of(
            "-cp", System.getProperty("java.class.path") + ":" + client.at("/jvm/directory").asText(), "Probe", bootstrap,
            isProbed() ? experiment.at("/topics/0/name").asText() : "", client.at("/jvm/main").asText(), program.get("processing").toString()));
        while (waiting.size() <= kills.size() + program.get("restart_after").size()) waiting.add(new Jvm(command, waiting.size()));
    }

    /** Whether its clients report to the probe. Otherwise only its output is known, and it does its own waiting. */
    boolean isProbed() {
        return client.at("/jvm/is_probed").asBoolean();
    }

    boolean isEndless() {
        return program.get("is_endless").asBoolean();
    }

    @Override
    public void run() {
        try {
            if (program.hasNonNull("stop_at")) timer.schedule(() -> current.interrupt(), program.get("stop_at").asLong(), TimeUnit.MICROSECONDS);
            Program.sleep(program.get("start_at").asLong());
            var pauses = program.get("restart_after").elements();
            while (true) {
                current = waiting.remove();
                int status = current.run();
                requireFetch();
                if (current.killedBy != null) {
                    if (!current.killedBy.hasNonNull("restart")) break;
                    Faults.waitFor(current.killedBy.get("restart"), Measured.now());
                } else if (status == 0 || current.isInterrupted) break;
                else if (program.get("restart_after").isEmpty()) throw new IllegalStateException("it exited with " + status);
                else if (pauses.hasNext()) Program.sleep(pauses.next().asLong());
                else break;
            }
            Measured.ended(name);
        } catch (Exception e) {
            new IllegalStateException(name, e).printStackTrace();
            System.exit(1);
        }
    }

    /** At the end of the experiment. */
    void requireComplete() {
        if (!kills.isEmpty()) throw new IllegalStateException(name + " was never killed");
        requireFetch();
    }

    /** Otherwise a slow machine could record that a consumer had nothing to read. */
    private void requireFetch() {
        if (isProbed() && client.get("kind").asText().equals("Consumer") && !current.hasFetched)
            throw new IllegalStateException(name + " ended before its first fetch: record on an idle machine");
    }

    /** One run of the program. */
    private final class Jvm {
        private final Process process;
        private final BufferedReader reports;
        private final int restarts;
        private final Map<Integer, Measured.Sent> sends = new HashMap<>();
        volatile JsonNode killedBy;
        volatile boolean isInterrupted, hasFetched;

        Jvm(List<String> command, int restarts) throws IOException {
            this.restarts = restarts;
            process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
            Runtime.getRuntime().addShutdownHook(new Thread(process.toHandle()::destroyForcibly));
            reports = process.inputReader(StandardCharsets.UTF_8);
            if (reports.readLine() == null) throw new IOException(name + " did not start");
        }

        /** Returns the exit status. */
        int run() throws Exception {
            reply();
            for (String line; (line = reports.readLine()) != null; reply()) {
                measure(JSON.readTree(line));
                beginKills();
            }
            return process.waitFor();
        }

        /** SIGTERM runs the shutdown hooks, as Ctrl-C does. */
        void interrupt() {
            isInterrupted = true;
            process.toHandle().destroy();
        }

        private synchronized void kill(JsonNode fault) {
            killedBy = fault;
            process.toHandle().destroyForcibly();
        }

        private synchronized void reply() throws IOException {
            if (killedBy != null) return;
            process.getOutputStream().write('\n');
            process.getOutputStream().flush();
        }

        private void beginKills() throws Exception {
            for (JsonNode fault : List.copyOf(kills)) {
                if (!Expressions.holds(fault.get("begins").required("Once"), null)) continue;
                kills.remove(fault);
                JsonNode kill = fault.at("/what/KillClient");
                if (kill.get("delay").asLong() < RETURN_US) kill(kill);
                else timer.schedule(() -> kill(kill), kill.get("delay").asLong(), TimeUnit.MICROSECONDS);
            }
        }

        private void measure(JsonNode event) {
            switch (event.get(0).asText()) {
                case "fetched" -> hasFetched = true;
                case "printed" -> Measured.print(event.get(1).asText());
                case "polled" -> Measured.polled(event.get(1).textValue());
                case "handled" -> {
                    JsonNode results = client.get("kept");
                    var record = new ConsumerRecord<String, String>(
                        event.get(1).asText(), event.get(2).asInt(), event.get(3).asLong(), null, event.get(4).textValue());
                    Measured.handled(results.get(Math.min(restarts, results.size() - 1)).get(0).asText(), List.of(record));
                }
                case "sent" -> {
                    var sent = new Measured.Sent();
                    sent.client = name;
                    sent.topic = event.get(2).asText();
                    sent.key = event.get(3).textValue();
                    sent.value = event.get(4).textValue();
                    sends.put(event.get(1).asInt(), sent);
                    Measured.sends(sent);
                }
                case "acknowledged" -> {
                    var sent = completed(event);
                    sent.partition = event.get(2).asInt();
                    sent.offset = event.get(3).asLong();
                    sent.timestamp = event.get(4).asLong();
                }
                case "failed" -> {
                    var sent = completed(event);
                    sent.error_class = event.get(2).asText();
                    sent.error_message = event.get(3).asText();
                }
                default -> throw new IllegalArgumentException("unknown report " + event);
            }
        }

        private Measured.Sent completed(JsonNode event) {
            var sent = sends.get(event.get(1).numberValue().intValue());
            sent.told_ms = Measured.now();
            return sent;
        }
    }
}
