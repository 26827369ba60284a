package org.apache.kafka.clients.admin;

public class RecordsToDelete extends Described {
    private final long offset;
    private RecordsToDelete(long offset) { this.offset = offset; }
    public static RecordsToDelete beforeOffset(long offset) { return new RecordsToDelete(offset); }
    public long beforeOffset() { return offset; }
    public int hashCode() { return (int) offset; }
    public String toString() { return "(beforeOffset = " + offset + ")"; }
}
