import java.util.*;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;

/** Counts the words of topic `lines` into topic `counts`, exactly once. Arguments: bootstrap, application id, state directory. */
public class WordCount {
    public static void main(String[] args) {
        var builder = new StreamsBuilder();
        builder.stream("lines", Consumed.with(Serdes.String(), Serdes.String()))
            .peek((key, line) -> System.out.println("processed"))
            .flatMapValues(line -> List.of(line.split(" ")))
            .groupBy((key, word) -> word, Grouped.with(Serdes.String(), Serdes.String()))
            .count()
            .toStream()
            .mapValues((word, count) -> word + " " + count)
            .to("counts", Produced.with(Serdes.String(), Serdes.String()));
        var config = new StreamsConfig(Map.of("bootstrap.servers", args[0], "application.id", args[1], "state.dir", args[2],
            "processing.guarantee", "exactly_once_v2",
            "replication.factor", args[0].split(",").length,
            // By default records are sent just before the commit, and a kill would rarely leave any to abort.
            "commit.interval.ms", 1000, "linger.ms", 0,
            // Without the cache every increment is written, so a repeated or missing one is visible.
            "statestore.cache.max.bytes", 0));
        var streams = new KafkaStreams(builder.build(), config);
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
    }
}
