package example;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Starts a cluster on free ports for each test. Needs {@code steplog} on PATH, or its path in $STEPLOG. */
public final class SteplogCluster implements BeforeEachCallback, AfterEachCallback {
    private final List<String> commandLine = new ArrayList<>();
    private Process process;
    private BufferedReader output;
    private String bootstrapServers;

    /** Takes the arguments of {@code steplog cluster}. */
    public SteplogCluster(String... arguments) {
        commandLine.addAll(List.of(System.getenv().getOrDefault("STEPLOG", "steplog"), "cluster", "--log-level=warn"));
        // A failover takes about 3 s instead of 10 s.
        commandLine.add("--fast-failover");
        commandLine.addAll(List.of(arguments));
    }

    public String bootstrapServers() {
        return bootstrapServers;
    }

    /** Runs "kill N", "shutdown N", "restart N", "pause N" or "resume N", and waits until it is done. */
    public String command(String line) throws IOException {
        Writer input = process.outputWriter();
        input.write(line + "\n");
        input.flush();
        return readLine();
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        process = new ProcessBuilder(commandLine).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        output = process.inputReader();
        bootstrapServers = readLine().substring("ready ".length());
    }

    @Override
    public void afterEach(ExtensionContext context) throws InterruptedException {
        if (process != null) {
            process.destroy();
            process.waitFor();
        }
    }

    private String readLine() throws IOException {
        String line = output.readLine();
        if (line == null || line.startsWith("error:")) {
            throw new IOException(line == null ? "steplog exited; see its stderr" : line);
        }
        return line;
    }
}
