package org.apache.kafka.common;

import java.util.*;

public interface Configurable { void configure(Map<String, ?> configs); }
