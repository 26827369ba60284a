package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import steplog.SteplogCluster;

class ChecksTest {
    @RegisterExtension
    final SteplogCluster kafka = new SteplogCluster(1);

    @Test
    void fails() {
        assertEquals("", kafka.command("nodes"));
    }

    @Test
    void unusedFault() {
        kafka.command("inject cut-after api=Produce clientId=\"a b\"");
        kafka.command("inject cut-after api=Fetch");
        kafka.command("cancel 2");
    }

    @Test
    void skipped() {
        kafka.command("inject cut-after api=Produce");
        abort("Its fault does not count.");
    }

    @Test
    void dies() throws Exception {
        Files.writeString(Path.of("address"), kafka.bootstrapServers());
        Runtime.getRuntime().halt(1);
    }

    @Test
    void badInput() {
        assertError("unknown node 9", () -> kafka.command("kill 9"));
        assertError("expected a command", () -> kafka.command(" "));
        assertError("line break", () -> kafka.command("nodes\nnodes"));
        assertEquals("[]", kafka.command("faults"));
        assertError("see its stderr", new SteplogCluster(1, "--topic=no-partitions")::bootstrapServers);
    }

    private static void assertError(String expected, Executable call) {
        String message = assertThrows(RuntimeException.class, call).getMessage();
        assertTrue(message.contains(expected), message);
    }
}
