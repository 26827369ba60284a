package steplog;

public final class Call {
    long id;
    boolean done, returned, threw;
    /** A call with a callback also replies when it returns. A watch replies any number of times. */
    boolean hasCallback, isWatch;
    /** Whether an interrupt ends the wait for it, although it goes on. */
    boolean canBeAbandoned;
    /** Whether it closes a consumer. An interrupt makes such a call time out. */
    boolean isClose;
    /** Whether only an interrupt ends it early. A wakeup then waits for a later call. */
    boolean ignoresWakeup;
    /** The message of its InterruptException, if that has one of its own. */
    String ifInterrupted;
    Object value;
    Object[] error, rebalance;
    /** Of a record: known if it has failed in a batch. */
    int partition = -1;
    boolean isLastInBatch;
    /** Library code, which runs in the thread that receives the result. */
    Runnable onResult;

    /** Returns whether that was the last reply. */
    boolean receive(String kind, Object data) {
        switch (kind) {
            case "returned" -> returned = true;
            case "rebalance" -> rebalance = (Object[]) data;
            case "inBatch" -> { partition = (Integer) Wire.at(data, 0); isLastInBatch = (Boolean) Wire.at(data, 1); }
            case "threw" -> { error = (Object[]) data; done = returned = threw = true; }
            default -> {
                if (kind.equals("failed")) error = (Object[]) data; else value = data;
                done = true;
                if (onResult != null) onResult.run();
            }
        }
        return done && !isWatch && (returned || !hasCallback);
    }
    RuntimeException failure() { return error == null ? null : KafkaErrors.of(error); }
    Object result() { if (error != null) throw failure(); return value; }
}
