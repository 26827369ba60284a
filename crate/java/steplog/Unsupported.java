package steplog;

/** Marks an overload that is declared only so that a call selects no other. A call of it is a compile error. */
public @interface Unsupported {}
