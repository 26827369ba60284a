//! The consumer's group settings (Kafka's GroupRebalanceConfig and the auto-commit keys).

use super::ConfigError;
use super::reader::Reader;
use crate::kafka::controller::check_topic_name;
use crate::protocol::node::Exception;

/// The keys that [`GroupProtocol::read`] and [`GroupConfig::read`] take.
pub(super) const GROUP_KEYS: &[&str] = &[
    "auto.commit.interval.ms",
    "enable.auto.commit",
    "exclude.internal.topics",
    "group.id",
    "group.instance.id",
    "group.protocol",
    "group.remote.assignor",
    "heartbeat.interval.ms",
    "max.poll.interval.ms",
    "partition.assignment.strategy",
    "session.timeout.ms",
];

const DEFAULT_ASSIGNORS: &str = "class org.apache.kafka.clients.consumer.RangeAssignor,\
                                 class org.apache.kafka.clients.consumer.CooperativeStickyAssignor";

/// `group.protocol`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum GroupProtocol {
    Classic,
    /// KIP-848.
    Consumer,
    /// KIP-932. The kind of client selects it, not the key.
    Share,
}

impl GroupProtocol {
    pub(super) fn read(keys: &mut Reader<'_>) -> Result<GroupProtocol, ConfigError> {
        let name = keys.one_of_any_case("group.protocol", "classic", &["CONSUMER", "CLASSIC"])?;
        Ok(if name.eq_ignore_ascii_case("classic") { GroupProtocol::Classic } else { GroupProtocol::Consumer })
    }
}

/// An entry of `partition.assignment.strategy`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Assignor {
    Range,
    RoundRobin,
    Sticky,
    CooperativeSticky,
}

impl Assignor {
    /// The protocol name in JoinGroup.
    pub fn name(self) -> &'static str {
        match self {
            Assignor::Range => "range",
            Assignor::RoundRobin => "roundrobin",
            Assignor::Sticky => "sticky",
            Assignor::CooperativeSticky => "cooperative-sticky",
        }
    }

    fn from_class(class: &str) -> Option<Assignor> {
        match class.strip_prefix("org.apache.kafka.clients.consumer.")? {
            "RangeAssignor" => Some(Assignor::Range),
            "RoundRobinAssignor" => Some(Assignor::RoundRobin),
            "StickyAssignor" => Some(Assignor::Sticky),
            "CooperativeStickyAssignor" => Some(Assignor::CooperativeSticky),
            _ => None,
        }
    }
}

/// The settings of a consumer that has a `group.id`.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct GroupConfig {
    pub group_id: String,
    pub instance_id: Option<String>,
    pub protocol: GroupProtocol,
    /// The assignors, in order of preference. Only the classic protocol uses this field and the next two.
    pub assignors: Vec<Assignor>,
    pub session_timeout_ms: i32,
    pub heartbeat_interval_ms: i32,
    /// The broker-side assignor. Only the consumer protocol uses it.
    pub remote_assignor: Option<String>,
    pub max_poll_interval_ms: i32,
    pub enable_auto_commit: bool,
    pub auto_commit_interval_ms: i32,
    pub exclude_internal_topics: bool,
}

impl GroupConfig {
    /// Validates the group keys. Returns the config if they include a `group.id`.
    pub(super) fn read(keys: &mut Reader<'_>, protocol: GroupProtocol) -> Result<Option<GroupConfig>, ConfigError> {
        let strategy = keys.string("partition.assignment.strategy", DEFAULT_ASSIGNORS);
        let config = GroupConfig {
            group_id: keys.optional("group.id").unwrap_or_default(),
            instance_id: keys.non_empty("group.instance.id")?,
            protocol,
            // `strategy` is parsed last, and only if the group is used.
            assignors: Vec::new(),
            session_timeout_ms: keys.int("session.timeout.ms", 45_000, i32::MIN..=i32::MAX)?,
            heartbeat_interval_ms: keys.int("heartbeat.interval.ms", 3000, i32::MIN..=i32::MAX)?,
            remote_assignor: keys.optional("group.remote.assignor"),
            max_poll_interval_ms: keys.int("max.poll.interval.ms", 300_000, 1..=i32::MAX)?,
            enable_auto_commit: keys.boolean("enable.auto.commit", true)?,
            auto_commit_interval_ms: keys.int("auto.commit.interval.ms", 5000, 0..=i32::MAX)?,
            exclude_internal_topics: keys.boolean("exclude.internal.topics", true)?,
        };

        if let Some(id) = &config.instance_id {
            check_instance_id(id, keys)?;
        }
        check_protocol_keys(config.protocol, keys)?;

        if !keys.is_given("group.id") {
            if config.enable_auto_commit && keys.is_given("enable.auto.commit") {
                let text = "enable.auto.commit cannot be set to true when default group id (null) is used.";
                return Err(ConfigError::Thrown(Exception::new("InvalidConfigurationException", text.to_owned())));
            }
            return Ok(None);
        }

        let failed =
            |class, text: &str| Err(ConfigError::construction("consumer", Exception::new(class, text.to_owned())));
        if config.group_id.is_empty() {
            return failed(
                "InvalidGroupIdException",
                "The configured group.id should not be an empty string or whitespace.",
            );
        }
        if config.heartbeat_interval_ms >= config.session_timeout_ms {
            return failed("IllegalArgumentException", "Heartbeat must be set lower than the session timeout");
        }

        Ok(Some(GroupConfig { assignors: assignors(&strategy)?, ..config }))
    }
}

/// Validates `group.instance.id`, which has the same rules as a topic name. Without a `client.id`, Kafka checks it
/// while it derives one, and throws the exception directly. Otherwise the constructor checks it, and wraps it.
fn check_instance_id(id: &str, keys: &Reader<'_>) -> Result<(), ConfigError> {
    let Err(why) = check_topic_name(id) else { return Ok(()) };
    let invalid = Exception::new("InvalidConfigurationException", why.replacen("Topic name", "Group instance id", 1));
    Err(if keys.is_given("client.id") {
        ConfigError::construction("consumer", invalid)
    } else {
        ConfigError::Thrown(invalid)
    })
}

/// Rejects the keys of the other protocol. With the consumer protocol the broker owns the timeouts and the assignor.
fn check_protocol_keys(protocol: GroupProtocol, keys: &Reader<'_>) -> Result<(), ConfigError> {
    let (refused, name): (&[&str], _) = match protocol {
        GroupProtocol::Consumer => {
            (&["partition.assignment.strategy", "heartbeat.interval.ms", "session.timeout.ms"], "CONSUMER")
        }
        GroupProtocol::Classic => (&["group.remote.assignor"], "CLASSIC"),
        GroupProtocol::Share => return Ok(()),
    };
    let set: Vec<&str> = refused.iter().copied().filter(|key| keys.has_text(key)).collect();

    if set.is_empty() {
        return Ok(());
    }
    Err(ConfigError::config(format!("{} cannot be set when group.protocol={name}", set.join(", "))))
}

fn assignors(strategy: &str) -> Result<Vec<Assignor>, ConfigError> {
    let mut assignors = Vec::new();

    // The entries of `DEFAULT_ASSIGNORS` begin with "class ", which is how Java prints a class.
    let classes = strategy
        .split(',')
        .map(|class| class.trim().trim_start_matches("class "));
    for class in classes.filter(|class| !class.is_empty()) {
        let Some(assignor) = Assignor::from_class(class) else {
            let why = "Use RangeAssignor, RoundRobinAssignor, StickyAssignor or CooperativeStickyAssignor, \
                       each with the prefix org.apache.kafka.clients.consumer.";
            return Err(ConfigError::invalid("partition.assignment.strategy", class, why));
        };
        if !assignors.contains(&assignor) {
            assignors.push(assignor);
        }
    }
    Ok(assignors)
}
