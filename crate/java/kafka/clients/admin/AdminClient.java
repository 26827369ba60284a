package org.apache.kafka.clients.admin;

import java.util.*;
import steplog.*;

public abstract class AdminClient implements Admin {
    public static AdminClient create(Properties properties) { return create(ClientConfig.toMap(properties)); }
    public static AdminClient create(Map<String, Object> configs) { return new KafkaAdminClient(configs); }
}
