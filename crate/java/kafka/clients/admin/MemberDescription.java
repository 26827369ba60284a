package org.apache.kafka.clients.admin;

import java.util.*;
import steplog.*;

public class MemberDescription extends Described {
    private final Object[] fields;

    MemberDescription(Object[] fields) { this.fields = fields; }
    public String consumerId() { return (String) fields[0]; }
    public Optional<String> groupInstanceId() { return Optional.ofNullable((String) fields[1]); }
    public String clientId() { return (String) fields[2]; }
    public MemberAssignment assignment() { return new MemberAssignment(new HashSet<>(Wire.partitions(fields[3]))); }
    public String toString() { Vm.unsupported("MemberDescription.toString"); return null; }
}
