package org.apache.kafka.common;

import java.util.*;

public class Node {
    private final int id, port;
    private final String host, rack;
    private final boolean isFenced;

    public Node(int id, String host, int port) { this(id, host, port, null); }
    public Node(int id, String host, int port, String rack) { this(id, host, port, rack, false); }
    public Node(int id, String host, int port, String rack, boolean isFenced) {
        this.id = id; this.host = host; this.port = port; this.rack = rack; this.isFenced = isFenced;
    }
    public static Node noNode() { return new Node(-1, "", -1); }
    public boolean isEmpty() { return host == null || host.isEmpty() || port < 0; }
    public int id() { return id; }
    public String idString() { return String.valueOf(id); }
    public String host() { return host; }
    public int port() { return port; }
    public boolean hasRack() { return rack != null; }
    public String rack() { return rack; }
    public boolean isFenced() { return isFenced; }
    private List<Object> fields() { return Arrays.<Object>asList(host, id, port, rack, isFenced); }
    public int hashCode() { return fields().hashCode(); }
    public boolean equals(Object other) { return other instanceof Node it && fields().equals(it.fields()); }
    public String toString() {
        return host + ":" + port + " (id: " + id + " rack: " + rack + " isFenced: " + isFenced + ")";
    }
}
