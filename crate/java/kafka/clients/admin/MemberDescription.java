package org.apache.kafka.clients.admin;

import java.util.*;
import steplog.*;

public class MemberDescription extends Described {
    private final Object[] fields, details;

    MemberDescription(Object[] fields) { this.fields = fields; details = (Object[]) fields[4]; }
    public String consumerId() { return (String) fields[0]; }
    public Optional<String> groupInstanceId() { return Optional.ofNullable((String) fields[1]); }
    public String clientId() { return (String) fields[2]; }
    public MemberAssignment assignment() { return read(fields[3]); }
    public String host() { return (String) details[0]; }
    public Optional<String> rackId() { return Optional.ofNullable((String) details[1]); }
    public Optional<MemberAssignment> targetAssignment() { return Optional.ofNullable(details[2]).map(it -> read(it)); }
    public Optional<Integer> memberEpoch() { return Optional.ofNullable((Integer) details[3]); }
    public Optional<Boolean> upgraded() { return Optional.ofNullable((Boolean) details[4]); }
    private static MemberAssignment read(Object it) { return new MemberAssignment(new HashSet<>(Wire.partitions(it))); }
    public String toString() {
        return "(memberId=" + fields[0] + ", groupInstanceId=" + fields[1] + ", rackId=" + details[1] + ", clientId="
            + fields[2] + ", host=" + host() + ", assignment=" + assignment() + ", targetAssignment="
            + targetAssignment() + ", memberEpoch=" + details[3] + ", upgraded=" + details[4] + ")";
    }
}
