//! The scripts in Kafka's and ZooKeeper's `bin/` that steplog lacks: what each is for, and what to use instead.

use super::command_line::base_name;

const CONNECT: &str = "Kafka Connect is a separate Java program.";
const STREAMS: &str = "Kafka Streams is a separate Java library.";
const TEST_TOOL: &str = "It is a tool for testing real clusters.";
const KRAFT: &str = "Kafka 4 has no ZooKeeper.";
const NOT_IMPLEMENTED: &str = "steplog does not implement it.";
const NO_AUTHORIZER: &str = "The cluster has no authorizer.";
const NO_AUTHENTICATION: &str = "steplog has no authentication.";
const NO_METRICS: &str = "The cluster collects no metrics.";
const NO_JVM: &str = "There is no JVM.";
const NO_ZOOKEEPER: &str = "Like Kafka 4, steplog needs no ZooKeeper: `steplog broker` is a whole cluster.";

#[derive(Debug, Clone, Copy)]
enum Instead {
    KafkasOwn,
    /// [`AbsentTool::why`] names the replacement.
    SeeWhy,
    Advice(&'static str),
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct AbsentTool {
    pub name: &'static str,
    /// Continues a sentence that begins with the name.
    pub purpose: &'static str,
    /// A sentence on why the page's console does not have it.
    pub why: &'static str,
    instead: Instead,
}

/// Name, purpose, why the console lacks it, and what to use natively.
#[rustfmt::skip]
static TOOLS: &[(&str, &str, &str, Instead)] = &[
    ("connect-distributed", "runs a Kafka Connect worker in a cluster", CONNECT, Instead::KafkasOwn),
    ("connect-mirror-maker", "copies topics between clusters", CONNECT, Instead::KafkasOwn),
    ("connect-plugin-path", "lists the plugins of Kafka Connect", CONNECT, Instead::Advice("It needs no broker; use Kafka's own.")),
    ("connect-standalone", "runs a single Kafka Connect worker", CONNECT, Instead::KafkasOwn),
    ("kafka-acls", "manages access control lists", NO_AUTHORIZER, Instead::Advice("Kafka's own kafka-acls works against a steplog broker, but only reports that there is no authorizer.")),
    ("kafka-broker-api-versions", "lists each broker's APIs and versions", NOT_IMPLEMENTED, Instead::KafkasOwn),
    ("kafka-client-metrics", "manages subscriptions to client metrics", NO_METRICS, Instead::KafkasOwn),
    ("kafka-delegation-tokens", "manages delegation tokens", NO_AUTHENTICATION, Instead::Advice(NO_AUTHENTICATION)),
    ("kafka-e2e-latency", "measures end-to-end latency", TEST_TOOL, Instead::KafkasOwn),
    ("kafka-jmx", "reads JMX metrics", NO_METRICS, Instead::Advice("steplog has no JMX.")),
    ("kafka-metadata-shell", "browses a metadata snapshot", NOT_IMPLEMENTED, Instead::Advice("steplog writes Kafka's formats, so use Kafka's own on the files.")),
    ("kafka-replica-verification", "compares the replicas of partitions", TEST_TOOL, Instead::KafkasOwn),
    ("kafka-run-class", "runs one of Kafka's Java classes", NO_JVM, Instead::Advice("Call the tool by its name, such as `steplog dump-log`; `steplog help` lists them.")),
    ("kafka-share-consumer-perf-test", "measures the throughput of a share consumer", TEST_TOOL, Instead::KafkasOwn),
    ("kafka-streams-application-reset", "resets a Kafka Streams application", STREAMS, Instead::KafkasOwn),
    ("kafka-streams-groups", "manages streams groups", STREAMS, Instead::Advice("steplog has no streams groups. Kafka Streams uses consumer groups by default.")),
    ("kafka-verifiable-consumer", "consumes and reports each event as JSON", TEST_TOOL, Instead::KafkasOwn),
    ("kafka-verifiable-producer", "produces and reports each result as JSON", TEST_TOOL, Instead::KafkasOwn),
    ("kafka-verifiable-share-consumer", "consumes in a share group and reports each event as JSON", TEST_TOOL, Instead::KafkasOwn),
    ("trogdor", "runs Kafka's framework for workloads and fault injection", TEST_TOOL, Instead::Advice("`steplog run` and `steplog simulate` inject faults.")),
    ("kafka-mirror-maker", "copied topics between clusters before Kafka 4", CONNECT, Instead::Advice("Kafka's connect-mirror-maker replaces it.")),
    ("kafka-preferred-replica-election", "elected preferred leaders before Kafka 3", "kafka-leader-election --election-type preferred replaces it.", Instead::SeeWhy),
    ("kafka-consumer-offset-checker", "showed a group's lag before Kafka 1", "kafka-consumer-groups --describe replaces it.", Instead::SeeWhy),
    ("kafka-simple-consumer-shell", "printed a partition's records before Kafka 2", "kafka-console-consumer --partition replaces it.", Instead::SeeWhy),
    ("kafka-delete-topic", "deleted a topic in Kafka 0.8.0", "kafka-topics --delete replaces it.", Instead::SeeWhy),
    ("kafka-list-topic", "listed topics in Kafka 0.8.0", "kafka-topics --list replaces it.", Instead::SeeWhy),
    ("kafka-create-topic", "created a topic in Kafka 0.8.0", "kafka-topics --create replaces it.", Instead::SeeWhy),
    ("zookeeper-security-migration", "changed ZooKeeper's access control before Kafka 4", KRAFT, Instead::Advice(NO_ZOOKEEPER)),
    ("zookeeper-server-start", "started ZooKeeper before Kafka 4", KRAFT, Instead::Advice(NO_ZOOKEEPER)),
    ("zookeeper-server-stop", "stopped ZooKeeper before Kafka 4", KRAFT, Instead::Advice(NO_ZOOKEEPER)),
    ("zkCli", "browsed ZooKeeper before Kafka 4", KRAFT, Instead::Advice(NO_ZOOKEEPER)),
    ("zookeeper-client", "browsed ZooKeeper before Kafka 4", KRAFT, Instead::Advice(NO_ZOOKEEPER)),
    ("zookeeper-shell", "browsed ZooKeeper before Kafka 4", KRAFT, Instead::Advice(NO_ZOOKEEPER)),
];

impl AbsentTool {
    /// Accepts any spelling of the command, such as `bin/kafka-acls.sh` or `acls`.
    pub fn from_name(command: &str) -> Option<AbsentTool> {
        let given = base_name(command);
        let found = TOOLS.iter().find(|(name, ..)| *name == given || name.strip_prefix("kafka-") == Some(given));
        found.map(|&(name, purpose, why, instead)| AbsentTool { name, purpose, why, instead })
    }

    /// What a user of the native broker can do.
    #[cfg_attr(target_arch = "wasm32", expect(dead_code))]
    pub fn advice(&self) -> String {
        match self.instead {
            Instead::KafkasOwn => format!("Kafka's own {} works against a steplog broker.", self.name),
            Instead::SeeWhy => self.why.to_owned(),
            Instead::Advice(advice) => advice.to_owned(),
        }
    }
}
