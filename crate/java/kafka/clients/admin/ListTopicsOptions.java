package org.apache.kafka.clients.admin;

import java.util.Objects;

public class ListTopicsOptions extends AbstractOptions<ListTopicsOptions> {
    private boolean listInternal;
    public ListTopicsOptions listInternal(boolean listInternal) { this.listInternal = listInternal; return this; }
    public boolean shouldListInternal() { return listInternal; }
    public boolean equals(Object o) { return o instanceof ListTopicsOptions it && listInternal == it.listInternal; }
    public int hashCode() { return Objects.hash(listInternal); }
    public String toString() { return "ListTopicsOptions(listInternal=" + listInternal + ")"; }
}
