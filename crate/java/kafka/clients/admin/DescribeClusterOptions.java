package org.apache.kafka.clients.admin;

public class DescribeClusterOptions extends AbstractOptions<DescribeClusterOptions> {
    public DescribeClusterOptions includeAuthorizedOperations(boolean value) {
        return only(false, value, "includeAuthorizedOperations");
    }
    public boolean includeAuthorizedOperations() { return false; }
    public DescribeClusterOptions includeFencedBrokers(boolean value) {
        return only(false, value, "includeFencedBrokers");
    }
    public boolean includeFencedBrokers() { return false; }
}
