//! The scripts in Kafka's `bin/` that steplog lacks: what each is for, and what to use instead.

use super::command_line::base_name;

const NO_SHARE_GROUPS: &str = "steplog has no share groups.";
const NO_ZOOKEEPER: &str = "Like Kafka 4, steplog needs no ZooKeeper: `steplog broker` is a whole cluster.";

#[derive(Debug, Clone, Copy)]
enum Instead {
    KafkasOwn,
    Advice(&'static str),
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct AbsentTool {
    pub name: &'static str,
    /// Continues a sentence that begins with the name.
    pub purpose: &'static str,
    instead: Instead,
}

#[rustfmt::skip]
const TOOLS: [(&str, &str, Instead); 36] = [
    ("connect-distributed", "runs a Kafka Connect worker in a cluster", Instead::KafkasOwn),
    ("connect-mirror-maker", "copies topics between clusters", Instead::KafkasOwn),
    ("connect-plugin-path", "lists the plugins of Kafka Connect", Instead::Advice("It needs no broker; use Kafka's own.")),
    ("connect-standalone", "runs a single Kafka Connect worker", Instead::KafkasOwn),
    ("kafka-acls", "manages access control lists", Instead::Advice("Kafka's own kafka-acls works against a steplog broker, but only reports that there is no authorizer.")),
    ("kafka-broker-api-versions", "lists each broker's APIs and versions", Instead::KafkasOwn),
    ("kafka-client-metrics", "manages subscriptions to client metrics", Instead::KafkasOwn),
    ("kafka-cluster", "prints a cluster's id and endpoints, and unregisters brokers", Instead::KafkasOwn),
    ("kafka-console-share-consumer", "prints records as a member of a share group", Instead::Advice(NO_SHARE_GROUPS)),
    ("kafka-consumer-perf-test", "measures the throughput of a consumer", Instead::KafkasOwn),
    ("kafka-delegation-tokens", "manages delegation tokens", Instead::Advice("steplog has no authentication.")),
    ("kafka-e2e-latency", "measures end-to-end latency", Instead::KafkasOwn),
    ("kafka-features", "describes and changes feature levels", Instead::KafkasOwn),
    ("kafka-groups", "lists groups of every type", Instead::KafkasOwn),
    ("kafka-jmx", "reads JMX metrics", Instead::Advice("steplog has no JMX.")),
    ("kafka-log-dirs", "describes log directories and partition sizes", Instead::KafkasOwn),
    ("kafka-metadata-shell", "browses a metadata snapshot", Instead::Advice("steplog writes Kafka's formats, so use Kafka's own on the files.")),
    ("kafka-producer-perf-test", "measures the throughput of a producer", Instead::KafkasOwn),
    ("kafka-reassign-partitions", "moves replicas between brokers", Instead::KafkasOwn),
    ("kafka-replica-verification", "compares the replicas of partitions", Instead::KafkasOwn),
    ("kafka-run-class", "runs one of Kafka's Java classes", Instead::Advice("Call the tool by its name, such as `steplog dump-log`; `steplog help` lists them.")),
    ("kafka-server-start", "starts a node", Instead::Advice("Use `steplog broker [server.properties]`.")),
    ("kafka-server-stop", "stops the nodes on a machine", Instead::Advice("Send the broker SIGTERM, or press Ctrl-C.")),
    ("kafka-share-consumer-perf-test", "measures the throughput of a share consumer", Instead::Advice(NO_SHARE_GROUPS)),
    ("kafka-share-groups", "manages share groups", Instead::Advice(NO_SHARE_GROUPS)),
    ("kafka-storage", "formats log directories", Instead::Advice("`steplog broker` formats an empty directory itself; see its --cluster-id and --feature.")),
    ("kafka-streams-application-reset", "resets a Kafka Streams application", Instead::KafkasOwn),
    ("kafka-streams-groups", "manages streams groups", Instead::Advice("steplog has no streams groups. Kafka Streams uses consumer groups by default.")),
    ("kafka-verifiable-consumer", "consumes and reports each event as JSON", Instead::KafkasOwn),
    ("kafka-verifiable-producer", "produces and reports each result as JSON", Instead::KafkasOwn),
    ("kafka-verifiable-share-consumer", "consumes in a share group and reports each event as JSON", Instead::Advice(NO_SHARE_GROUPS)),
    ("trogdor", "runs Kafka's framework for workloads and fault injection", Instead::Advice("`steplog run` and `steplog simulate` inject faults.")),
    ("kafka-mirror-maker", "copied topics between clusters before Kafka 4", Instead::Advice("Kafka's connect-mirror-maker replaces it.")),
    ("zookeeper-server-start", "started ZooKeeper before Kafka 4", Instead::Advice(NO_ZOOKEEPER)),
    ("zookeeper-server-stop", "stopped ZooKeeper before Kafka 4", Instead::Advice(NO_ZOOKEEPER)),
    ("zookeeper-shell", "browsed ZooKeeper before Kafka 4", Instead::Advice(NO_ZOOKEEPER)),
];

impl AbsentTool {
    /// Accepts any spelling of the command, such as `bin/kafka-acls.sh` or `acls`.
    pub fn from_name(command: &str) -> Option<AbsentTool> {
        let given = base_name(command);
        let found = TOOLS.into_iter().find(|(name, ..)| *name == given || name.strip_prefix("kafka-") == Some(given));
        found.map(|(name, purpose, instead)| AbsentTool { name, purpose, instead })
    }

    /// What a user of the native broker can do.
    #[cfg_attr(target_arch = "wasm32", expect(dead_code))]
    pub fn advice(&self) -> String {
        match self.instead {
            Instead::KafkasOwn => format!("Kafka's own {} works against a steplog broker.", self.name),
            Instead::Advice(advice) => advice.to_owned(),
        }
    }
}
