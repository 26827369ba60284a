package java.lang;

class IllegalAccessException extends ReflectiveOperationException { IllegalAccessException(String m) { super(m); } }
