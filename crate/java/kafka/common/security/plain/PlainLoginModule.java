package org.apache.kafka.common.security.plain;

/** Only its name is used, in sasl.jaas.config. */
public class PlainLoginModule { private PlainLoginModule() {} }
