//! Recognizes the libraries that are out of scope, so that an error can name them.

use crate::message::{Message, message};

/// A line for each library. A word with a dot begins a qualified name. The others are for listings without imports:
/// a class or a variable, where `*` stands for any beginning.
const LIBRARIES: &str = "\
Spring: org.springframework. *Template Autowired Bean Component Configuration Service RestController Value \
SpringApplication SpringBootApplication EnableKafka KafkaListener KafkaHandler RetryableTopic DltHandler Transactional \
Acknowledgment SendResult ListenableFuture TopicBuilder KafkaAdmin ContainerProperties Payload *ErrorHandler \
*ProducerFactory *ConsumerFactory *ContainerFactory *ListenerContainer *Mapping
Kafka Streams: org.apache.kafka.streams. KafkaStreams StreamsBuilder StreamsConfig KStream KStreamBuilder KTable \
GlobalKTable KGroupedStream Topology TopologyTestDriver Materialized Consumed Produced Grouped TimeWindows JoinWindows \
ProcessorContext KeyValueStore
Kafka Connect: org.apache.kafka.connect. *Connector SourceTask SinkTask SourceRecord SinkRecord ConnectRecord
Avro: org.apache.avro. GenericRecord GenericData SpecificRecord Schema SchemaBuilder *DatumWriter *DatumReader
Confluent Schema Registry: io.confluent. KafkaAvroSerializer KafkaAvroDeserializer *SchemaRegistryClient \
KafkaAvroSerializerConfig KafkaAvroDeserializerConfig *SerDeConfig KafkaProtobufSerializer KafkaProtobufDeserializer
Jackson: com.fasterxml. ObjectMapper JsonNode ObjectNode JsonProperty JsonProcessingException
Gson: com.google.gson. Gson GsonBuilder JsonObject JsonParser
fastjson: com.alibaba.fastjson JSON JSONObject JSONArray
JDBC: java.sql. javax.sql. Connection DriverManager DataSource PreparedStatement ResultSet SQLException
Lombok: lombok. Slf4j Data Getter Setter Builder ToString SneakyThrows *ArgsConstructor
reflection: java.lang.reflect. java.lang.invoke. Class. Method Field Constructor Proxy
serialization: java.io.Object
I/O: java.io.File java.io.RandomAccess java.nio.file. java.nio.channels. java.net. File Files Path Paths FileReader \
FileWriter FileInputStream FileOutputStream RandomAccessFile FileChannel *Socket SocketChannel URL HttpClient";

/// The error for a name that is missing here, if it is a known library's.
pub fn foreign_name(name: &str) -> Option<Message> {
    let first = name.split('.').next()?;
    // The variable `objectMapper` stands for its class.
    let is_variable = first.starts_with(char::is_lowercase) && first.contains(char::is_uppercase);
    let is_meant = |word: &str| match word.strip_prefix('*') {
        Some(end) => first.ends_with(end),
        None if word.contains('.') => name.starts_with(word),
        None => first == word || (is_variable && first.eq_ignore_ascii_case(word)),
    };
    let mut libraries = LIBRARIES.lines().filter_map(|line| line.split_once(": "));
    let library = match libraries.find(|(_, words)| words.split(' ').any(is_meant))?.0 {
        "reflection" => message!("java-reflection"),
        "serialization" => message!("java-serialization"),
        "I/O" => message!("java-files-and-sockets"),
        library => Message::verbatim(library),
    };
    Some(message!("java-foreign", name, library))
}
