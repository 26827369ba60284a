// Where the Java class library is in the site, and which texts need it.

/** The gzipped JSON of each file's name and text. */
export const JAVA_LIBRARY = "java/library.bin";

/**
 * Whether an experiment's file or a link's action may contain Java: `java =`, `"java" =`, `java.`, `java/` or `.java]`.
 */
export const mayHaveJava = (text: string): boolean => /\bjava["']?\s*[=./]|\.java\]/.test(text);
