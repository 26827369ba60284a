package org.apache.kafka.common.errors;

public class GroupAuthorizationException extends AuthorizationException {
    GroupAuthorizationException(String m) { super(m); }
}
