package org.apache.kafka.clients.admin;

public class DescribeConsumerGroupsOptions extends AbstractOptions<DescribeConsumerGroupsOptions> {
    public DescribeConsumerGroupsOptions includeAuthorizedOperations(boolean value) {
        return only(false, value, "includeAuthorizedOperations");
    }
    public boolean includeAuthorizedOperations() { return false; }
}
