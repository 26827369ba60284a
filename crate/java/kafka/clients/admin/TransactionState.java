package org.apache.kafka.clients.admin;

public enum TransactionState {
    ONGOING("Ongoing"), PREPARE_ABORT("PrepareAbort"), PREPARE_COMMIT("PrepareCommit"),
    COMPLETE_ABORT("CompleteAbort"), COMPLETE_COMMIT("CompleteCommit"), EMPTY("Empty"),
    PREPARE_EPOCH_FENCE("PrepareEpochFence"), UNKNOWN("Unknown");

    private final String text;

    TransactionState(String text) { this.text = text; }
    public static TransactionState parse(String text) {
        for (TransactionState state : values()) if (state.text.equals(text)) return state;
        return UNKNOWN;
    }
    public String toString() { return text; }
}
