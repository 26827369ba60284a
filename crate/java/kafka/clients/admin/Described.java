package org.apache.kafka.clients.admin;

/** For a class whose toString has all that its equals compares. */
abstract class Described {
    public boolean equals(Object other) {
        return other != null && getClass() == other.getClass() && toString().equals("" + other);
    }
    public int hashCode() { return toString().hashCode(); }
}
