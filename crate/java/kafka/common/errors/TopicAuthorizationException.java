package org.apache.kafka.common.errors;

public class TopicAuthorizationException extends AuthorizationException {
    TopicAuthorizationException(String m) { super(m); }
}
