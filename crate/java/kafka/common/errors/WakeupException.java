package org.apache.kafka.common.errors;

import org.apache.kafka.common.*;

public class WakeupException extends KafkaException {}
