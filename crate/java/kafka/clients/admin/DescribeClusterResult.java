package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.acl.AclOperation;

public class DescribeClusterResult {
    private final KafkaFuture<Collection<Node>> nodes;
    private final KafkaFuture<Node> controller;
    private final KafkaFuture<String> id;

    DescribeClusterResult(KafkaFuture<Collection<Node>> nodes, KafkaFuture<Node> controller, KafkaFuture<String> id) {
        this.nodes = nodes; this.controller = controller; this.id = id;
    }
    public KafkaFuture<Collection<Node>> nodes() { return nodes; }
    public KafkaFuture<Node> controller() { return controller; }
    public KafkaFuture<String> clusterId() { return id; }
    /** Null, as in Kafka unless they are requested. */
    public KafkaFuture<Set<AclOperation>> authorizedOperations() { return KafkaAdminClient.map(id, it -> null); }
}
