package org.apache.kafka.common.errors;

public class ClusterAuthorizationException extends AuthorizationException {
    ClusterAuthorizationException(String m) { super(m); }
}
