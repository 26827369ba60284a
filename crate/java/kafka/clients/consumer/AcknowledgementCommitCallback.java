package org.apache.kafka.clients.consumer;

import java.util.*;
import org.apache.kafka.common.*;

public interface AcknowledgementCommitCallback {
    void onComplete(Map<TopicIdPartition, Set<Long>> offsets, Exception exception);
}
