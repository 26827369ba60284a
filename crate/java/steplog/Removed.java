package steplog;

/**
 * Marks a method that Kafka has removed. A call of it is a compile error, whose correction is the value,
 * with $1 for the first argument.
 */
public @interface Removed {
    String value();

    /** Whether the method waited for the consumer's partitions beyond its timeout, which its replacement does not. */
    boolean waitedForPartitions() default false;

    /** Whether the replacement means something else, or has a name that only the author can supply. */
    boolean needsEdit() default false;
}
