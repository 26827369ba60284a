// Decides, without the engine, whether a Java listing is one for the interpreter.

const ABOUT_KAFKA =
  /kafka|producer|consumer|admin|partition|serializer|record|\bvoid\s+main\b|\b(props|properties)\b|\.(put|setProperty)\(\s*"(acks|retries|[a-z]+\.[a-z.]+)"/i;
/** Spring, Kafka Streams and Avro. For any other library, the compiler's error names it. */
const OUT_OF_SCOPE = [
  /\borg\.springframework\b|@(Autowired|Bean|Component|Configuration|EnableKafka|Kafka\w+|RestController|Service|Spring\w+)\b/,
  /[kK]afkaTemplate\b|\bDefaultKafka\w+Factory\b|ListenerContainer/,
  /\bkafka\.streams\b|\b(KafkaStreams|K(Grouped)?(Stream|Table)|GlobalKTable|Streams(Builder|Config))\b/,
  /\borg\.apache\.avro\b|\b(Generic(Data|Record)|KafkaAvro\w+)\b/,
];
const LITERAL_OR_COMMENT = /"(?:\\.|[^"\\\n])*"|\/\/.*|\/\*[^]*?\*\//g;

export function isPlainKafkaJava(text: string): boolean {
  // A setting can name a serializer's class.
  const code = text.replace(LITERAL_OR_COMMENT, (found) => (/^"[\w.]+erializer"$/.test(found) ? found : ""));
  return ABOUT_KAFKA.test(text) && !OUT_OF_SCOPE.some((pattern) => pattern.test(code));
}
