package example;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Starts a cluster on free ports for each test. Needs {@code npm install PATH/steplog-0.3.0.tgz} in the project's directory.
 * To use the native binary instead, put its path in $STEPLOG.
 */
public final class SteplogCluster implements BeforeEachCallback, AfterEachCallback {
    private final List<String> commandLine = new ArrayList<>();
    private Process process;
    private BufferedReader output;
    private String bootstrapServers;

    /** The arguments can be {@code --topic} and {@code --set}. */
    public SteplogCluster(int brokers, String... arguments) {
        String binary = System.getenv().getOrDefault("STEPLOG", "");
        String count = String.valueOf(brokers);
        if (binary.isEmpty()) {
            // "npx steplog broker" without npx, so that destroy() reaches the broker on every system.
            commandLine.addAll(List.of("node", "node_modules/steplog/dist/bin.js", "broker", "--brokers", count, "--port=0"));
        } else {
            commandLine.addAll(List.of(binary, "cluster", count, "--intercept", "--fast-failover", "--log-level=warn"));
        }
        commandLine.addAll(List.of(arguments));
    }

    public String bootstrapServers() {
        return bootstrapServers;
    }

    /** Runs a command such as "kill 2" or "inject cut-after api=Produce", and returns its response. */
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
