// What becomes of a commitAsync that has no response when its consumer unsubscribes.
/*
kind = "consumer"
fault.paused = { kind = "pause", node = 1 }
*/
class PendingCommits extends Case {
    public static void main(String[] args) {
        behaviour("unsubscribe does not wait for a commit", 1, () -> {
            write("a");
            var consumer = consumer();
            consumer.subscribe(List.of(name), new Listener());
            read(consumer, 1);
            begin("paused");

            consumer.commitAsync((offsets, e) -> print("callback " + describe(e)));
            long start = System.currentTimeMillis();
            attempt("unsubscribe", consumer::unsubscribe);
            print("waited: " + (System.currentTimeMillis() - start > 1000));

            end("paused");
            consumer.assign(List.of(partition(0)));
            pollFor(consumer, 1000);
            print(stored());
        });
        exit();
    }
}
