package org.apache.kafka.common.errors;

public class OffsetOutOfRangeException extends InvalidOffsetException {
    OffsetOutOfRangeException(String m) { super(m); }
}
