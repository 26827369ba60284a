package steplog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.TestAbortedException;

/**
 * A Kafka cluster for a field with {@code @RegisterExtension}. Under a sweep it is the sweep's cluster.
 *
 * <p>An instance field has a cluster for as long as its instance is used: for one test, or under
 * {@code Lifecycle.PER_CLASS} for the class. A static field has one until {@link #close} or the end of the JVM, because
 * Spring keeps a test's application running for later test classes. docs/test/your-tests.md is the manual.
 */
public final class SteplogCluster
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, AutoCloseable {
    private static final String BIN = "node_modules/steplog/dist/bin.js";
    private static final String REPORTS = "steplog-reports";
    /** In the response to {@code faults}. The JDK has no JSON parser. */
    private static final Pattern UNUSED_FAULT =
            Pattern.compile("\"id\":(\\d+),\"text\":\"((?:[^\"\\\\]|\\\\.)*+)\",\"hits\":0,\"active\":true");

    private final String control = System.getenv().getOrDefault("STEPLOG_CONTROL", "");
    private final int brokers;
    private final List<String> options;
    private final Set<String> reportedFaultIds = new HashSet<>();
    /** The outermost running class whose tests share the cluster. Null if each test has its own. */
    private ExtensionContext sharingClass;
    /** Null under a sweep. */
    private Process process;
    private OutputStream input;
    private BufferedReader output;
    /** Null while there is no cluster. */
    private String bootstrapServers;

    /** The options are those of {@code steplog broker}, such as {@code --topic=orders:1}. */
    public SteplogCluster(int brokers, String... options) {
        this.brokers = brokers;
        this.options = List.of(options);
    }

    /** Starts the cluster if necessary, because Spring can ask before any callback of this extension. */
    public synchronized String bootstrapServers() {
        if (bootstrapServers == null) {
            try {
                if (control.isEmpty()) {
                    start();
                } else {
                    connect();
                }
                bootstrapServers = readLine().substring("ready ".length());
            } catch (RuntimeException error) {
                stop();
                throw error;
            }
        }
        return bootstrapServers;
    }

    /** Runs a command such as "kill 2" or "inject cut-after api=Produce", and returns its response. */
    public synchronized String command(String line) {
        if (line.isBlank()) {
            throw new IllegalArgumentException("steplog: expected a command, such as `kill 2`");
        }
        bootstrapServers();
        writeLine(line);
        return readLine();
    }

    /** Stops the cluster, and throws an AssertionError if an injected fault never happened. A sweep's keeps running. */
    @Override
    public synchronized void close() {
        try {
            failOnUnusedFaults();
        } finally {
            stop();
        }
    }

    private void stop() {
        reportedFaultIds.clear();
        try {
            if (input != null) {
                input.close();
            }
        } catch (IOException exited) {
            // There is nothing left to stop.
        }
        if (process != null) {
            process.onExit().join();
        }
        process = null;
        input = null;
        bootstrapServers = null;
    }

    /** JUnit calls this only for a static field, or under {@code Lifecycle.PER_CLASS}. */
    @Override
    public synchronized void beforeAll(ExtensionContext context) {
        // JUnit calls this again for each nested class.
        if (sharingClass == null) {
            sharingClass = context;
        }
    }

    private boolean isFieldOf(Object testInstance) {
        return AnnotationSupport.findAnnotatedFieldValues(testInstance, RegisterExtension.class).contains(this);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        bootstrapServers();
    }

    @Override
    public synchronized void afterEach(ExtensionContext context) {
        boolean hasFailed = context.getExecutionException().filter(e -> !(e instanceof TestAbortedException)).isPresent();
        // A sweep saves its own reports.
        if (hasFailed && process != null) {
            System.err.println(saveReport(context));
        }
        if (context.getExecutionException().isPresent()) {
            // A test that has failed or was aborted explains the faults that never happened.
            takeUnusedFaults();
        }
        if (sharingClass == null) {
            close();
        }
    }

    @Override
    public synchronized void afterAll(ExtensionContext context) {
        if (context != sharingClass) {
            return;
        }
        sharingClass = null;
        if (context.getTestInstance().filter(this::isFieldOf).isPresent()) {
            close();
        } else {
            failOnUnusedFaults();
        }
    }

    private void failOnUnusedFaults() {
        String message = takeUnusedFaults().stream()
                .map(text -> "steplog: The injected fault `" + text + "` never happened. Correct it, or cancel it.")
                .collect(Collectors.joining("\n"));
        if (!message.isEmpty()) {
            throw new AssertionError(message);
        }
    }

    /** The texts of the faults that never happened and were not cancelled. Each is returned once. */
    private List<String> takeUnusedFaults() {
        if (process == null || bootstrapServers == null) {
            return List.of();
        }
        try {
            return UNUSED_FAULT.matcher(command("faults")).results()
                    .filter(fault -> reportedFaultIds.add(fault.group(1)))
                    .map(fault -> fault.group(2).replaceAll("\\\\(.)", "$1"))
                    .toList();
        } catch (IllegalStateException | UncheckedIOException exited) {
            // Its stderr says why.
            return List.of();
        }
    }

    private String saveReport(ExtensionContext context) {
        // The hash tells the invocations of a parameterized test apart.
        String name = String.format("%s-%s-%08x.html", context.getRequiredTestClass().getSimpleName(),
                context.getRequiredTestMethod().getName(), context.getUniqueId().hashCode());
        try {
            return command("save-report " + Path.of(REPORTS, name).toAbsolutePath());
        } catch (RuntimeException error) {
            return "no report: " + error.getMessage();
        }
    }

    private void start() {
        String binary = System.getenv().getOrDefault("STEPLOG", "");
        List<String> command = new ArrayList<>(binary.isEmpty()
                ? List.of("node", findBin().toString(), "broker", "--brokers=" + brokers, "--port=0", "--record")
                : List.of(binary, "cluster", "" + brokers, "--intercept", "--fast-failover", "--log-level=warn"));
        // The system closes the pipe however the JVM ends, and the broker then exits.
        command.add("--until-eof");
        command.addAll(options);
        try {
            process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        } catch (IOException error) {
            throw new UncheckedIOException("steplog: cannot run " + command.get(0)
                    + ". Put Node on PATH, or the path of the native binary in STEPLOG.", error);
        }
        use(process.getOutputStream(), process.getInputStream());
    }

    private static Path findBin() {
        Path start = Path.of("").toAbsolutePath();
        for (Path directory = start; directory != null; directory = directory.getParent()) {
            if (Files.exists(directory.resolve(BIN))) {
                return directory.resolve(BIN);
            }
        }
        throw new IllegalStateException("steplog: install the npm package in " + start + " or a directory above it");
    }

    private void connect() {
        String[] portAndToken = control.split(":", 2);
        try {
            Socket socket = new Socket("127.0.0.1", Integer.parseInt(portAndToken[0]));
            use(socket.getOutputStream(), socket.getInputStream());
        } catch (IOException | IllegalArgumentException error) {
            throw new IllegalStateException("steplog: STEPLOG_CONTROL names no running sweep. Unset it.", error);
        }
        List<String> words = new ArrayList<>(List.of(portAndToken[portAndToken.length - 1], "--brokers=" + brokers));
        words.addAll(options);
        writeLine(String.join("\t", words));
    }

    private void use(OutputStream commands, InputStream responses) {
        input = commands;
        output = new BufferedReader(new InputStreamReader(responses, UTF_8));
    }

    private void writeLine(String line) {
        if (line.contains("\n") || line.contains("\r")) {
            throw new IllegalArgumentException("steplog: a command or an option cannot contain a line break");
        }
        try {
            input.write((line + "\n").getBytes(UTF_8));
            input.flush();
        } catch (IOException error) {
            throw new UncheckedIOException("steplog has exited; see its stderr", error);
        }
    }

    private String readLine() {
        String line;
        try {
            line = output.readLine();
        } catch (IOException error) {
            throw new UncheckedIOException("steplog has exited; see its stderr", error);
        }
        if (line == null) {
            throw new IllegalStateException("steplog has exited; see its stderr");
        }
        if (line.startsWith("error: ")) {
            throw new IllegalStateException("steplog: " + line.substring("error: ".length()));
        }
        return line;
    }
}
