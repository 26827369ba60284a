// Which way of sending is faster. SendTimes.out has the answers of a JVM with Apache Kafka.
import org.apache.kafka.clients.producer.*;

public class SendTimes extends Checks {
    /** Nanoseconds for each record, in the best round. Only a JVM needs several, to warm up. */
    static long time(int records, boolean waits, Object... settings) throws Exception {
        long best = Long.MAX_VALUE;
        try (var producer = textProducer(settings)) {
            String value = "x".repeat(100);
            producer.send(new ProducerRecord<>("timed", value)).get();
            for (int round = Integer.parseInt(System.getProperty("rounds", "1")); round > 0; round--) {
                long start = System.nanoTime();
                for (int i = 0; i < records; i++) {
                    var result = producer.send(new ProducerRecord<>("timed", value));
                    if (waits) result.get();
                }
                producer.flush();
                best = Math.min(best, (System.nanoTime() - start) / records);
            }
        }
        return best;
    }

    public static void main(String[] args) throws Exception {
        long single = time(1000, false, "batch.size", 0), singleAcks0 = time(1000, false, "batch.size", 0, "acks", "0");
        long waiting = time(1000, true, "linger.ms", 0), waitingAcks0 = time(1000, true, "linger.ms", 0, "acks", "0");
        long lingering = time(20, true), batched = time(1000, false), batchedAcks0 = time(1000, false, "acks", "0");
        print("batches are over 3 times as fast: " + (3 * batched < single));
        print("with acks=0, over twice: " + (2 * batchedAcks0 < singleAcks0));
        print("acks=0 is faster: " + (singleAcks0 < single && waitingAcks0 < waiting));
        print("waiting for each send is over 10 times as slow: " + (waiting > 10 * batched));
        print("and slower still with the default linger.ms: " + (lingering > 2 * waiting));
    }
}
