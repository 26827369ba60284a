package org.apache.kafka.clients.admin;

import java.util.*;
import steplog.*;

public class NewPartitions {
    private final int total;
    private NewPartitions(int total) { this.total = total; }
    public static NewPartitions increaseTo(int total) { return new NewPartitions(total); }
    @Unsupported public static native NewPartitions increaseTo(int total, List<List<Integer>> assignments);
    public int totalCount() { return total; }
    public String toString() { return "(totalCount=" + total + ", newAssignments=null)"; }
}
