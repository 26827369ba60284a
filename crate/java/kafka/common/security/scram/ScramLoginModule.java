package org.apache.kafka.common.security.scram;

/** Only its name is used, in sasl.jaas.config. */
public class ScramLoginModule { private ScramLoginModule() {} }
