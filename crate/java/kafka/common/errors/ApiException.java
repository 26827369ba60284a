// The subclasses that applications only catch have no public constructor, unless Kafka has just one.
package org.apache.kafka.common.errors;

import org.apache.kafka.common.*;

public class ApiException extends KafkaException {
    public ApiException() {}
    public ApiException(String message) { super(message); }
    public ApiException(String message, Throwable cause) { super(message, cause); }
    public ApiException(Throwable cause) { super(cause); }
    public Throwable fillInStackTrace() { return this; }
}
