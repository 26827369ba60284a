package java.lang;

class NoSuchMethodException extends ReflectiveOperationException { NoSuchMethodException(String m) { super(m); } }
