// The connection closes in place of a response, after the broker has handled the request.
/*
kind = "producer"
[fault]
produce = { kind = "frame", client = "subject", node = 1, api = "Produce", action = "cut-after" }
offsets = { kind = "frame", client = "subject", node = 1, api = "TxnOffsetCommit", action = "cut-after" }
commit = { kind = "frame", client = "subject", node = 1, api = "EndTxn", action = "cut-after" }
*/
class LostResponses extends Case {
    public static void main(String[] args) throws Exception {
        behaviour("of Produce", 1, () -> {});
        var producer = producer("client.id", "subject", "transactional.id", name);
        producer.initTransactions();
        producer.beginTransaction();
        begin("produce");
        show("send", () -> producer.send(new ProducerRecord<>(name, "a")).get());

        title("of TxnOffsetCommit");
        begin("offsets");
        attempt("sendOffsets", () -> producer.sendOffsetsToTransaction(offset(1), consumer().groupMetadata()));

        title("of EndTxn");
        begin("commit");
        attempt("commit", () -> producer.commitTransaction());
        sleep(500);
        print(log("read_committed") + " " + stored());
        exit();
    }
}
