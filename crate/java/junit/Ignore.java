package org.junit;

public @interface Ignore {}
