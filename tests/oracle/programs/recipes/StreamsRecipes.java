import java.util.*;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.*;

/** A Kafka Streams application copies v0, v1 and v2, and throws once at v0, when its copy is in the log. */
class StreamsRecipes extends Recipes {
    static final Object[] EXACTLY_ONCE = {"processing.guarantee", "exactly_once_v2"};

    static void register() {
        CHECKS.put("streams_default", name -> copy(name, false));
        CHECKS.put("streams_exactly_once", name -> copy(name, false, EXACTLY_ONCE));
        CHECKS.put("streams_replace_thread", name -> copy(name, true, EXACTLY_ONCE));
    }

    /** Starts the application again whenever it has stopped. */
    static Object copy(String name, boolean replacesThread, Object... pairs) throws Exception {
        var input = filled(name, 3);
        String output = name + "-out";
        topic(output, 1, Map.of());
        var hasFailed = new AtomicBoolean();
        var builder = new StreamsBuilder();
        var orders = builder.stream(name, Consumed.with(Serdes.String(), Serdes.String()));
        orders.to(output, Produced.with(Serdes.String(), Serdes.String()));
        orders.foreach((key, value) -> {
            if (hasFailed.getAndSet(true)) return;
            while (read(output).isEmpty()) Thread.onSpinWait();
            throw new IllegalStateException("cannot process " + value);
        });

        var config = settings(pairs);
        config.put("application.id", name);
        int starts = 0;
        for (; committed(name, input) < 3; starts++) {
            try (var streams = new KafkaStreams(builder.build(), new StreamsConfig(config))) {
                if (replacesThread) streams.setUncaughtExceptionHandler(exception -> StreamThreadExceptionResponse.REPLACE_THREAD);
                streams.start();
                while (streams.state() != KafkaStreams.State.ERROR && committed(name, input) < 3) Thread.sleep(1000);
            }
        }
        return fields("starts", starts, "read_committed", read(output, "isolation.level", "read_committed"), "default_consumer", read(output));
    }
}
