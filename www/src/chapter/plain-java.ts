// Decides, without loading the engine, whether a Java listing gets a Run button. It must be about Kafka, and must not
// use a framework that the interpreter lacks, such as Spring.

import LIBRARIES from "../../../crate/src/java/compiler/symbols/foreign.json";

const ABOUT_KAFKA =
  /kafka|producer|consumer|admin|partition|serializer|record|topic|subscribe|\bvoid\s+main\b|\b(props|properties)\b|\.(put|setProperty)\(\s*"(acks|retries|[a-z]+\.[a-z.]+)"/i;
/**
 * The pattern for a word of foreign.json, such as a package or a class. It does not match the start of a longer word.
 */
function wordPattern(word: string): RegExp {
  const source = word.replaceAll(".", "\\.").replace(/^\b/, "\\b").replace("*", "");
  return new RegExp(`${source}(?!\\B\\w)`);
}

/** The signs of Spring, Kafka Streams and Avro. For any other library, the compiler's error names it. */
const OUT_OF_SCOPE = LIBRARIES.flatMap(({ certain }) => certain.match(/\S+/g) ?? []).map(wordPattern);
export const LITERAL_OR_COMMENT = /"(?:\\.|[^"\\\n])*"|\/\/.*|\/\*[^]*?\*\//g;

export const isAboutKafka = (text: string): boolean => ABOUT_KAFKA.test(text);

export function usesFramework(text: string): boolean {
  // Literals and comments do not count, except for a literal with which a setting names a serializer's class.
  const code = text.replace(LITERAL_OR_COMMENT, (found) => (/^"[\w.]+erializer"$/.test(found) ? found : ""));
  return OUT_OF_SCOPE.some((pattern) => pattern.test(code));
}
