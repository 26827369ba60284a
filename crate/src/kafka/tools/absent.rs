//! The scripts in Kafka's and ZooKeeper's `bin/` that steplog lacks: what each is for, and what to use instead.

use super::command_line::base_name;
use crate::basics::message::{Message, message};

type Text = fn() -> Message;

const CONNECT: Text = || message!("tool-absent-connect");
const STREAMS: Text = || message!("tool-absent-streams");
const TEST_TOOL: Text = || message!("tool-absent-test-tool");
const KRAFT: Text = || message!("tool-absent-kraft");
const NOT_IMPLEMENTED: Text = || message!("tool-absent-not-implemented");
const NO_AUTHORIZER: Text = || message!("tool-absent-no-authorizer");
const NO_AUTHENTICATION: Text = || message!("tool-absent-no-authentication");
const NO_METRICS: Text = || message!("tool-absent-no-metrics");
const NO_JVM: Text = || message!("tool-absent-no-jvm");
const NO_ZOOKEEPER: &str = "Like Kafka 4, steplog needs no ZooKeeper: `steplog broker` is a whole cluster.";

/// What a user of the native broker can do without the tool.
#[derive(Debug, Clone, Copy)]
enum Instead {
    /// Use the script from Kafka's distribution, which works against steplog.
    KafkasOwn,
    /// There is no advice beyond [`AbsentTool::why`].
    SeeWhy,
    Advice(&'static str),
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct AbsentTool {
    pub name: &'static str,
    /// What the tool is for. It continues a sentence that begins with the name.
    purpose: Text,
    /// A sentence on why the page's console does not have it.
    why: Text,
    instead: Instead,
}

/// Name, purpose, why the console lacks it, and what to use natively.
#[rustfmt::skip]
static TOOLS: &[(&str, Text, Text, Instead)] = &[
    ("connect-distributed", || message!("tool-purpose-connect-distributed"), CONNECT, Instead::KafkasOwn),
    ("connect-mirror-maker", || message!("tool-purpose-connect-mirror-maker"), CONNECT, Instead::KafkasOwn),
    ("connect-plugin-path", || message!("tool-purpose-connect-plugin-path"), CONNECT, Instead::Advice("It needs no broker; use Kafka's own.")),
    ("connect-standalone", || message!("tool-purpose-connect-standalone"), CONNECT, Instead::KafkasOwn),
    ("kafka-acls", || message!("tool-purpose-acls"), NO_AUTHORIZER, Instead::Advice("Kafka's own kafka-acls works against a steplog broker, but only reports that there is no authorizer.")),
    ("kafka-broker-api-versions", || message!("tool-purpose-broker-api-versions"), NOT_IMPLEMENTED, Instead::KafkasOwn),
    ("kafka-client-metrics", || message!("tool-purpose-client-metrics"), NO_METRICS, Instead::KafkasOwn),
    ("kafka-delegation-tokens", || message!("tool-purpose-delegation-tokens"), NO_AUTHENTICATION, Instead::SeeWhy),
    ("kafka-e2e-latency", || message!("tool-purpose-e2e-latency"), TEST_TOOL, Instead::KafkasOwn),
    ("kafka-jmx", || message!("tool-purpose-jmx"), NO_METRICS, Instead::Advice("steplog has no JMX.")),
    ("kafka-metadata-shell", || message!("tool-purpose-metadata-shell"), NOT_IMPLEMENTED, Instead::Advice("steplog writes Kafka's formats, so use Kafka's own on the files.")),
    ("kafka-replica-verification", || message!("tool-purpose-replica-verification"), TEST_TOOL, Instead::KafkasOwn),
    ("kafka-run-class", || message!("tool-purpose-run-class"), NO_JVM, Instead::Advice("Call the tool by its name, such as `steplog dump-log`; `steplog help` lists them.")),
    ("kafka-share-consumer-perf-test", || message!("tool-purpose-share-consumer-perf-test"), TEST_TOOL, Instead::KafkasOwn),
    ("kafka-streams-application-reset", || message!("tool-purpose-streams-application-reset"), STREAMS, Instead::KafkasOwn),
    ("kafka-streams-groups", || message!("tool-purpose-streams-groups"), STREAMS, Instead::Advice("steplog has no streams groups. Kafka Streams uses consumer groups by default.")),
    ("kafka-verifiable-consumer", || message!("tool-purpose-verifiable-consumer"), TEST_TOOL, Instead::KafkasOwn),
    ("kafka-verifiable-producer", || message!("tool-purpose-verifiable-producer"), TEST_TOOL, Instead::KafkasOwn),
    ("kafka-verifiable-share-consumer", || message!("tool-purpose-verifiable-share-consumer"), TEST_TOOL, Instead::KafkasOwn),
    ("trogdor", || message!("tool-purpose-trogdor"), TEST_TOOL, Instead::Advice("`steplog run` and `steplog simulate` inject faults.")),
    ("kafka-mirror-maker", || message!("tool-purpose-mirror-maker"), CONNECT, Instead::Advice("Kafka's connect-mirror-maker replaces it.")),
    ("kafka-preferred-replica-election", || message!("tool-purpose-preferred-replica-election"), || message!("tool-absent-replaced", command = "kafka-leader-election --election-type preferred"), Instead::SeeWhy),
    ("kafka-consumer-offset-checker", || message!("tool-purpose-consumer-offset-checker"), || message!("tool-absent-replaced", command = "kafka-consumer-groups --describe"), Instead::SeeWhy),
    ("kafka-simple-consumer-shell", || message!("tool-purpose-simple-consumer-shell"), || message!("tool-absent-replaced", command = "kafka-console-consumer --partition"), Instead::SeeWhy),
    ("kafka-delete-topic", || message!("tool-purpose-delete-topic"), || message!("tool-absent-replaced", command = "kafka-topics --delete"), Instead::SeeWhy),
    ("kafka-list-topic", || message!("tool-purpose-list-topic"), || message!("tool-absent-replaced", command = "kafka-topics --list"), Instead::SeeWhy),
    ("kafka-create-topic", || message!("tool-purpose-create-topic"), || message!("tool-absent-replaced", command = "kafka-topics --create"), Instead::SeeWhy),
    ("zookeeper-security-migration", || message!("tool-purpose-zookeeper-security-migration"), KRAFT, Instead::Advice(NO_ZOOKEEPER)),
    ("zookeeper-server-start", || message!("tool-purpose-zookeeper-server-start"), KRAFT, Instead::Advice(NO_ZOOKEEPER)),
    ("zookeeper-server-stop", || message!("tool-purpose-zookeeper-server-stop"), KRAFT, Instead::Advice(NO_ZOOKEEPER)),
    ("zkCli", || message!("tool-purpose-zookeeper-shell"), KRAFT, Instead::Advice(NO_ZOOKEEPER)),
    ("zookeeper-client", || message!("tool-purpose-zookeeper-shell"), KRAFT, Instead::Advice(NO_ZOOKEEPER)),
    ("zookeeper-shell", || message!("tool-purpose-zookeeper-shell"), KRAFT, Instead::Advice(NO_ZOOKEEPER)),
];

impl AbsentTool {
    /// Accepts any spelling of the command, such as `bin/kafka-acls.sh` or `acls`.
    pub(crate) fn from_name(command: &str) -> Option<AbsentTool> {
        let given = base_name(command);
        let found = TOOLS
            .iter()
            .find(|(name, ..)| *name == given || name.strip_prefix("kafka-") == Some(given));
        found.map(|&(name, purpose, why, instead)| AbsentTool { name, purpose, why, instead })
    }

    /// Says what the tool is for, and why the page's console does not have it.
    pub(crate) fn explanation(&self) -> Message {
        message!("tool-absent", name = self.name, purpose = (self.purpose)(), why = (self.why)())
    }

    /// Says what the tool is for, and what a user of the native broker can do.
    #[cfg_attr(target_arch = "wasm32", expect(dead_code))]
    pub(crate) fn advice(&self) -> String {
        let instead = match self.instead {
            Instead::KafkasOwn => format!("Kafka's own {} works against a steplog broker.", self.name),
            Instead::SeeWhy => (self.why)().to_string(),
            Instead::Advice(advice) => advice.to_owned(),
        };
        format!("{} is not built in. It {}. {instead}", self.name, (self.purpose)())
    }
}
