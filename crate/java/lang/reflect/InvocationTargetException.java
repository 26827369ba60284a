// The cause that Kafka reports when the constructor of a plugin throws.
package java.lang.reflect;

class InvocationTargetException extends ReflectiveOperationException {
    InvocationTargetException(Throwable cause) { super(null, cause); }
}
