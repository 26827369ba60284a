package org.apache.kafka.clients.admin;

public class DescribeTopicsOptions extends AbstractOptions<DescribeTopicsOptions> {
    public DescribeTopicsOptions includeAuthorizedOperations(boolean value) {
        return only(false, value, "includeAuthorizedOperations");
    }
    public boolean includeAuthorizedOperations() { return false; }
    public DescribeTopicsOptions partitionSizeLimitPerResponse(int value) {
        return only(2000, value, "partitionSizeLimitPerResponse");
    }
    public int partitionSizeLimitPerResponse() { return 2000; }
}
