package org.junit.internal;

public class ArrayComparisonFailure extends AssertionError {
    ArrayComparisonFailure(String message, AssertionError cause) { super(message, cause); }
    public String toString() { return getMessage(); }
}
