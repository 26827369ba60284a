import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.common.requests.*;

/** Finds and aborts a hanging transaction with kafka-transactions.sh. The broker must have partition verification off. */
class HangingTransactionRecipes extends Recipes {
    /** The last version of Produce that belongs to version 1 of the transaction protocol. */
    static final short PRODUCE_VERSION = 11;

    static void register() {
        CHECKS.put("hanging_transaction", HangingTransactionRecipes::findAndAbort);
    }

    /** The tool takes a transaction's age from its records' timestamps. */
    static Object findAndAbort(String name) throws Exception {
        String recent = name + "-recent", old = name + "-old", open = name + "-open";
        hang(recent, Duration.ZERO);
        hang(old, Duration.ofMinutes(16));
        topic(open, 1, Map.of());
        var found = fields("before_abort", read(recent, "isolation.level", "read_committed"));
        found.put("found_by_default", findHanging(name).keySet());
        Map<String, String[]> rows;
        try (var producer = transactional(open, "transaction.timeout.ms", 600_000)) {
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(open, "v")).get();
            rows = findHanging(name, "--max-transaction-timeout", "0");
            producer.commitTransaction();
        }
        found.put("found_with_timeout_0", rows.keySet());
        String[] row = rows.get("recent");
        tool("abort", "--topic", row[0], "--partition", row[1], "--start-offset", row[5]);
        found.put("after_abort", read(recent, "isolation.level", "read_committed"));
        return found;
    }

    /** An aborted transaction, its late write, and a record of another producer. */
    static void hang(String name, Duration age) throws Exception {
        topic(name, 1, Map.of());
        long timestamp = System.currentTimeMillis() - age.toMillis();
        try (var producer = transactional(name)) {
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(name, "first")).get();
            producer.abortTransaction();
            awaitState(name, TransactionState.COMPLETE_ABORT);
        }
        var transaction = admin.describeTransactions(List.of(name)).description(name).get();
        produce(name, MemoryRecords.withTransactionalRecords(Compression.NONE, transaction.producerId(),
            (short) transaction.producerEpoch(), 0, new SimpleRecord(timestamp, "late".getBytes())));
        send(name, 1);
    }

    static void produce(String name, MemoryRecords records) throws Exception {
        var data = new ProduceRequestData().setTransactionalId(name).setAcks((short) -1).setTimeoutMs(30_000);
        data.topicData().add(new ProduceRequestData.TopicProduceData().setName(name)
            .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        var frame = new ProduceRequest(data, PRODUCE_VERSION).serializeWithHeader(new RequestHeader(ApiKeys.PRODUCE, PRODUCE_VERSION, name, 0));
        String[] address = bootstrap.split(":");
        try (var socket = new Socket(address[0], Integer.parseInt(address[1]))) {
            var out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(frame.remaining());
            out.write(frame.array(), frame.arrayOffset(), frame.remaining());
            var in = new DataInputStream(socket.getInputStream());
            in.readNBytes(in.readInt());
        }
    }

    /** The columns of this check's rows, by the suffix of their topic. */
    static Map<String, String[]> findHanging(String name, String... options) throws Exception {
        List<String> args = new ArrayList<>(List.of("find-hanging", "--broker-id", "1"));
        args.addAll(List.of(options));
        Map<String, String[]> rows = new TreeMap<>();
        for (String line : tool(args.toArray(String[]::new))) {
            String[] columns = line.split("\\s+");
            if (line.startsWith(name + "-")) rows.put(columns[0].substring(name.length() + 1), columns);
        }
        return rows;
    }

    static List<String> tool(String... args) throws Exception {
        List<String> command = new ArrayList<>(List.of("java", "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
            "org.apache.kafka.tools.TransactionsCommand", "--bootstrap-server", bootstrap));
        command.addAll(List.of(args));
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var lines = process.inputReader().lines().toList();
        if (process.waitFor() != 0) throw new IllegalStateException(String.join("\n", lines));
        return lines;
    }
}
