package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class CreatePartitionsResult extends KeyedResult<String, Void> {
    CreatePartitionsResult(Map<String, KafkaFuture<Void>> futures) { this.futures = futures; }
    public Map<String, KafkaFuture<Void>> values() { return futures; }
    public KafkaFuture<Void> all() { return allDone(); }
}
