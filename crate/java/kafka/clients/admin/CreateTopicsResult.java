package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class CreateTopicsResult extends KeyedResult<String, Void> {
    CreateTopicsResult(Map<String, KafkaFuture<Void>> futures) { this.futures = futures; }
    public Map<String, KafkaFuture<Void>> values() { return futures; }
    public KafkaFuture<Void> all() { return allDone(); }
}
