package org.apache.kafka.clients.admin;

public class AlterPartitionReassignmentsOptions extends AbstractOptions<AlterPartitionReassignmentsOptions> {
    public AlterPartitionReassignmentsOptions allowReplicationFactorChange(boolean allow) {
        return only(true, allow, "allowReplicationFactorChange");
    }
}
