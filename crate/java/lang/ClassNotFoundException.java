package java.lang;

public class ClassNotFoundException extends ReflectiveOperationException {
    ClassNotFoundException(String message) { super(message); }
}
