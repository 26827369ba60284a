package org.apache.kafka.clients.consumer;

public class SubscriptionPattern {
    private final String pattern;

    public SubscriptionPattern(String pattern) { this.pattern = pattern; }
    public String pattern() { return pattern; }
    public int hashCode() { return pattern.hashCode(); }
    public boolean equals(Object other) {
        return other instanceof SubscriptionPattern it && pattern.equals(it.pattern);
    }
    public String toString() { return pattern; }
}
