// Thread.interrupt() before and during each blocking call of a producer.
/*
kind = "producer"
fault.paused = { kind = "pause", node = 1 }
*/
class ProducerInterrupts extends Case {
    static ProducerRecord<String, String> record(String value) { return new ProducerRecord<>(name, value); }

    static Callback printing(String label) { return (metadata, e) -> print(label + " " + describe(e)); }

    /** A producer that has the topic's metadata and its producer id. */
    static KafkaProducer<String, String> connected(Object... pairs) throws Exception {
        var producer = producer(pairs);
        producer.send(record("first"));
        producer.flush();
        return producer;
    }

    static KafkaProducer<String, String> inTransaction(String id) throws Exception {
        var producer = producer("client.id", id, "transactional.id", id);
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(record(id)).get();
        return producer;
    }

    public static void main(String[] args) throws Exception {
        behaviour("before the interrupts", 1, () -> {});
        var group = consumer().groupMetadata();
        var lingering = connected("linger.ms", 60_000);

        var fresh = producer();
        interruptBefore("a send without metadata", () -> fresh.send(record("a"), printing("callback")));
        interruptBefore("a send with metadata", () -> lingering.send(record("a")));
        interruptBefore("get", () -> lingering.send(record("b")).get());
        interruptBefore("flush", lingering::flush);
        interruptBefore("partitionsFor a known topic", () -> lingering.partitionsFor(name));
        interruptBefore("partitionsFor", () -> lingering.partitionsFor("other"));
        interruptBefore("close", lingering::close);

        var transactional = producer("transactional.id", name);
        interruptBefore("initTransactions", transactional::initTransactions);
        attempt("begin", transactional::beginTransaction);
        attempt("init again", transactional::initTransactions);
        attempt("begin", transactional::beginTransaction);

        var committed = inTransaction("committed");
        interruptBefore("sendOffsetsToTransaction", () -> committed.sendOffsetsToTransaction(offset(1), group));
        attempt("sendOffsets again", () -> committed.sendOffsetsToTransaction(offset(1), group));
        interruptBefore("commitTransaction", committed::commitTransaction);
        attempt("abort", committed::abortTransaction);
        attempt("commit again", committed::commitTransaction);

        var aborted = inTransaction("aborted");
        interruptBefore("abortTransaction", aborted::abortTransaction);
        attempt("begin", aborted::beginTransaction);
        attempt("abort again", aborted::abortTransaction);

        title("the broker is paused");
        var plain = connected();
        var full = connected("buffer.memory", 1000, "batch.size", 1000, "max.block.ms", 3000);
        var closing = connected();
        var starting = producer("transactional.id", "starting");
        var withOffsets = inTransaction("with-offsets");
        var committing = inTransaction("committing");
        var aborting = inTransaction("aborting");
        begin("paused");

        interruptDuring("a send without metadata", () -> plain.send(new ProducerRecord<>("unknown", "a"), printing("callback")));
        interruptDuring("partitionsFor", () -> plain.partitionsFor("unknown"));
        interruptDuring("get", () -> plain.send(record("c")).get());
        interruptDuring("flush", plain::flush);

        full.send(record("x".repeat(800)));
        interruptDuring("a send into a full buffer", () -> full.send(record("x".repeat(800))));

        interruptDuring("initTransactions", starting::initTransactions);
        interruptDuring("sendOffsetsToTransaction", () -> withOffsets.sendOffsetsToTransaction(offset(2), group));
        interruptDuring("commitTransaction", committing::commitTransaction);
        interruptDuring("abortTransaction", aborting::abortTransaction);

        var unsent = closing.send(record("d"));
        interruptDuring("close", closing::close);
        attempt("its record", () -> unsent.get(1, TimeUnit.SECONDS));

        title("the interrupted calls are repeated after the pause");
        end("paused");
        attempt("flush", plain::flush);
        attempt("init", starting::initTransactions);
        attempt("commit of the offsets", withOffsets::commitTransaction);
        attempt("commit", committing::commitTransaction);
        attempt("abort", aborting::abortTransaction);
        attempt("send of the closed producer", () -> closing.send(record("e")));
        exit();
    }
}
