## Arguments

tool-use-help = Use --help to list the options.
tool-did-you-mean = Did you mean { $options }?
tool-either-option = { $one } or { $other }
tool-unexpected-argument = Unexpected argument '{ $word }'
tool-option-of-other-subcommand = --{ $flag } is not an option of '{ $name }'
tool-no-zookeeper = Kafka 4 has no ZooKeeper. Use --bootstrap-server localhost:9092 instead.
tool-use-instead = Use --{ $flag } instead.
tool-only-one-consumer = Remove it: there is only one consumer.
tool-share-group-start = Use kafka-configs --group ID --alter --add-config share.auto.offset.reset=earliest before the group first reads.
tool-group-config = { $key } is a group config. Use kafka-configs --group ID --alter --add-config { $key }=VALUE.
tool-renamed-class = Kafka 4 has no class { $class }. Use { $current } instead.
tool-not-formatter-property = `{ $name }` is ignored, as in Kafka: it is not a formatter property, and the consumer's settings go in --command-property
tool-deserializer-property = steplog does not support a deserializer's own properties. Leave out { $name }.
tool-not-reader-property = `{ $name }` is ignored, as in Kafka: it is not a reader property, and the producer's settings go in --command-property
tool-counts-as-false = `{ $key }={ $value }` counts as false: write `{ $key }=true` to turn it on
tool-ignored-key = `{ $name }` is ignored, because no client has that key
tool-ignored-pair = `{ $name }` is ignored, as in Kafka: this tool's client has no such key

## What Kafka's tools have and ours lack

tool-unsupported-option = --{ $name } is an option of Kafka's tool that steplog does not support.
tool-unsupported-subcommand = steplog does not support '{ $name }'.
tool-unsupported-format = steplog does not support 'format'. `steplog broker` formats an empty directory itself; see its --cluster-id and --feature.
tool-unsupported-info = steplog does not support 'info'. Read meta.properties in the log directory.
tool-unsupported-unregister = steplog does not support 'unregister'. Kafka's own tool works against a steplog broker.
tool-unsupported-offline = steplog does not support '{ $name }'. It needs no broker; use Kafka's own tool.
tool-unsupported-formatter = steplog does not support the formatter { $class }.
tool-unsupported-deserializer = steplog does not support the deserializer { $class }.
tool-no-deserializer = Kafka has no deserializer { $class }. Its name must end in Deserializer.
tool-unsupported-decoder = --{ $flag } { $class } is not supported: the only class is { $supported }
tool-unsupported-entity-type = steplog does not support the entity type { $type_name }. It supports { $supported }.

## Files

tool-no-file = Cannot read { $path }: this console has no such file.
tool-no-json-file = Cannot read { $path }: this console has no such file. Give the JSON itself: --{ $flag } '{"{"}…{"}"}'
tool-no-properties-file = Cannot read { $path }: this console has no such file. Use --{ $flag } KEY=VALUE instead.
tool-pasted-in-file = note: { $path } has { $pasted }
tool-malformed-escape = { $path }: line { $line }: \u must be followed by four hexadecimal digits; write a backslash as \\
tool-csv-line = Line { $number } of --from-file is not [GROUP,]TOPIC,PARTITION,OFFSET: { $line }
tool-csv-open-quote = A quote is not closed.
tool-csv-empty-group = Its group is empty.
tool-csv-missing-field = A field is missing or empty.
tool-csv-extra-field = Write three or four fields, separated by commas.
tool-csv-other-columns = It has { $count } fields, but line { $first_number } has { $columns }.
tool-csv-partition = `{ $partition }` stands where the partition belongs. Write it as plain digits, and no header row.
tool-csv-offset = `{ $offset }` stands where the offset belongs. Write it as plain digits, and no header row.
tool-json-syntax = Caused by: { $cause } at line { $line }, column { $column }
tool-json-duplicate = The JSON contains duplicate topic partitions: { $partition }
tool-json-topic = Expected a string in the field `topic` of { $entry }
tool-json-integer = Expected an integer in the field `{ $field }` of { $entry }

## kcat

kcat-no-long-option = steplog: kcat has no option { $arg }; see kcat -h
kcat-no-option = steplog: kcat has no option -{ $letter } here; see kcat -h
kcat-needs-value = steplog: kcat needs a value after -{ $letter }; see kcat -h
kcat-no-property-list = steplog: kcat has no -X list here. It takes: { $properties }
kcat-only-common-properties = steplog: kcat takes only common properties here

## Performance tests

tool-perf-simulated = Times are simulated. They do not measure a real cluster.
tool-perf-no-metrics = --print-metrics has no effect: this client collects no metrics.
tool-perf-time-limit = Stopped at the time limit of a simulated test.
tool-perf-fewer-consumed = Reduced the number of records from { $records_wanted } to { $max }, the most that a simulated test sends.
tool-perf-fewer-produced = Reduced --num-records from { $wanted } to { $records_max }: a simulated test sends at most { $limit } records and { $megabytes } MB, for { $seconds } seconds.
tool-perf-smaller-records = Reduced the record size from { $record_bytes } to { $max } bytes.
tool-perf-shorter-warmup = Reduced --warmup-records to { $records }.

## The headings of the console's help

tool-help-tools = Kafka's tools, each with `--help`
tool-help-nodes = Nodes
tool-help-files = Files and text
tool-help-syntax = Shell syntax

## Kafka's other scripts

tool-absent = `{ $name }` { $purpose }: { $why }
tool-absent-replaced = { $command } replaces it.
tool-absent-connect = Kafka Connect is a separate Java program.
tool-absent-streams = Kafka Streams is a separate Java library.
tool-absent-test-tool = It is a tool for testing real clusters.
tool-absent-kraft = Kafka 4 has no ZooKeeper.
tool-absent-not-implemented = steplog does not implement it.
tool-absent-no-authorizer = The cluster has no authorizer.
tool-absent-no-authentication = steplog has no authentication.
tool-absent-no-metrics = The cluster collects no metrics.
tool-absent-no-jvm = There is no JVM.

## Each continues a sentence that begins with the script's name

tool-purpose-connect-distributed = runs a Kafka Connect worker in a cluster
tool-purpose-connect-mirror-maker = copies topics between clusters
tool-purpose-connect-plugin-path = lists the plugins of Kafka Connect
tool-purpose-connect-standalone = runs a single Kafka Connect worker
tool-purpose-acls = manages access control lists
tool-purpose-broker-api-versions = lists each broker's APIs and versions
tool-purpose-client-metrics = manages subscriptions to client metrics
tool-purpose-delegation-tokens = manages delegation tokens
tool-purpose-e2e-latency = measures end-to-end latency
tool-purpose-jmx = reads JMX metrics
tool-purpose-metadata-shell = browses a metadata snapshot
tool-purpose-replica-verification = compares the replicas of partitions
tool-purpose-run-class = runs one of Kafka's Java classes
tool-purpose-share-consumer-perf-test = measures the throughput of a share consumer
tool-purpose-streams-application-reset = resets a Kafka Streams application
tool-purpose-streams-groups = manages streams groups
tool-purpose-verifiable-consumer = consumes and reports each event as JSON
tool-purpose-verifiable-producer = produces and reports each result as JSON
tool-purpose-verifiable-share-consumer = consumes in a share group and reports each event as JSON
tool-purpose-trogdor = runs Kafka's framework for workloads and fault injection
tool-purpose-mirror-maker = copied topics between clusters before Kafka 4
tool-purpose-preferred-replica-election = elected preferred leaders before Kafka 3
tool-purpose-consumer-offset-checker = showed a group's lag before Kafka 1
tool-purpose-simple-consumer-shell = printed a partition's records before Kafka 2
tool-purpose-delete-topic = deleted a topic in Kafka 0.8.0
tool-purpose-list-topic = listed topics in Kafka 0.8.0
tool-purpose-create-topic = created a topic in Kafka 0.8.0
tool-purpose-zookeeper-security-migration = changed ZooKeeper's access control before Kafka 4
tool-purpose-zookeeper-server-start = started ZooKeeper before Kafka 4
tool-purpose-zookeeper-server-stop = stopped ZooKeeper before Kafka 4
tool-purpose-zookeeper-shell = browsed ZooKeeper before Kafka 4
tool-zookeeper-port = `{ $list }` has ZooKeeper's port, where a Kafka client never gets a response. Give a broker's address. Its port is 9092 by default
tool-dumps-first-match = The pattern matches several files. Bash passes each as an argument, and Kafka's tool reads only the first. To dump several, list them with commas
