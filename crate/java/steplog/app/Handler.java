// An effect that a fragment is supplied with. The other side is src/runner/java/effects.rs.
// src/experiment/java/customary has its counterpart for a real JVM.
package steplog.app;

import java.nio.charset.StandardCharsets;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import steplog.Threads;

public final class Handler {
    /**
     * Returns the nanoseconds until the record counts as processed, or -1 if the call fails. The host prints `output` in
     * that same step.
     */
    private static native long startHandling(
        String topic, int partition, long offset, byte[] key, byte[] value, String output);

    public static void handle(ConsumerRecord<?, ?> it) {
        String output = it.topic() + "-" + it.partition() + "@" + it.offset() + " " + it.value() + "\n";
        long nanos = startHandling(it.topic(), it.partition(), it.offset(), bytes(it.key()), bytes(it.value()), output);
        if (nanos >= 0) Threads.awaitUninterruptibly(() -> false, nanos);
        Threads.awaitUninterruptibly(() -> false, Database.RESPONSE_NANOS);
        if (nanos < 0) throw Database.injected("handle(" + it.value() + ")");
    }
    private static byte[] bytes(Object data) {
        return data == null || data instanceof byte[] ? (byte[]) data : data.toString().getBytes(StandardCharsets.UTF_8);
    }
}
