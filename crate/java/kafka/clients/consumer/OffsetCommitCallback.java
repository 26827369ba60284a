package org.apache.kafka.clients.consumer;

import java.util.*;
import org.apache.kafka.common.*;

public interface OffsetCommitCallback {
    void onComplete(Map<TopicPartition, OffsetAndMetadata> offsets, Exception exception);
}
