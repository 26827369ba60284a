// Only its name is used: the Rust consumer has the algorithm.
package org.apache.kafka.clients.consumer;

public final class StickyAssignor { private StickyAssignor() {} }
