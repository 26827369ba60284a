//! Server configuration: Kafka's `server.properties`, parsed and validated at startup, and the dynamic configs that
//! override it. `broker` and `topic` resolve precedence, `dynamic` validates updates, and `group` and `client_metrics`
//! validate the configs of those resources.

use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Address, Duration, Rules};

mod broker;
mod client_metrics;
mod decimal;
mod duration;
mod dynamic;
mod group;
mod key;
mod listeners;
#[cfg(any(target_arch = "wasm32", test))]
pub(crate) mod printed;
pub(crate) mod properties;
mod share;
mod topic;
pub(crate) mod typed;
mod value;

pub(crate) use broker::{BrokerConfigs, ConfigSource, Synonym};
pub(crate) use client_metrics::check_client_metrics;
pub(crate) use duration::duration_ms;
pub(crate) use dynamic::check_broker_change;
pub(crate) use group::{GroupConfigs, check_group_configs, group_value};
pub use key::{BROKER_KEYS, Key, TOPIC_KEYS, Table, Type};
pub(crate) use key::{CLIENT_METRICS_KEYS, GROUP_KEYS, QUOTA_KEYS};
use listeners::{
    advertised_by_controller, check_advertised, check_bootstrap_servers, check_roles, parse_listeners, parse_voters,
};
pub(crate) use share::{ShareConfig, ShareOffsetReset};
pub(crate) use topic::{TopicConfig, TopicConfigs, broker_name_of, check_topic_configs};
use typed::Value;
pub(crate) use typed::{BrokerKey, broker_key, group_key, topic_key};
pub use value::ConfigError;
pub(crate) use value::described_value;
#[cfg(not(target_arch = "wasm32"))]
pub(crate) use value::invalid;
pub(crate) use value::list;

/// `process.roles`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ProcessRoles {
    pub broker: bool,
    pub controller: bool,
}

/// One entry of `listeners` or `advertised.listeners`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Listener {
    /// The listener's name in upper case, such as `PLAINTEXT`.
    pub name: String,
    pub address: Address,
}

/// A server's validated static configuration.
#[derive(Debug, Clone)]
pub struct ServerConfig {
    pub node_id: i32,
    pub process_roles: ProcessRoles,
    /// The cluster id to write when an empty directory is formatted. Generated from the seed if absent. Kafka takes it
    /// from `kafka-storage format --cluster-id`.
    pub cluster_id: Option<String>,
    /// Feature levels that override Kafka's defaults when the first controller bootstraps a new cluster. Kafka takes
    /// them from `kafka-storage format --feature`.
    pub features: BTreeMap<String, i16>,
    /// `listeners` without the controller listeners.
    pub listeners: Vec<Listener>,
    /// The listeners named in `controller.listener.names`, which voters use to reach each other.
    pub controller_listeners: Vec<Listener>,
    /// `advertised.listeners` without the controller listeners. If absent, the bound addresses are advertised.
    pub advertised_listeners: Vec<Listener>,
    /// The advertised address of each of `controller_listeners`.
    pub advertised_controller_listeners: Vec<Listener>,
    pub inter_broker_listener_name: String,
    /// `controller.quorum.voters`: the address of each controller. Empty for a broker that has only
    /// `controller.quorum.bootstrap.servers`; the shell must fill it in before the server starts.
    pub voters: BTreeMap<i32, Address>,
    /// `controller.quorum.request.timeout.ms`
    pub quorum_request_timeout: Duration,
    /// All rules are enabled, except in lessons and tests.
    pub rules: Rules,
    /// The log directories. The disk addresses each by this name, except the one that holds the metadata log.
    pub log_dirs: Vec<String>,
    /// The directory of the metadata log, which the shell uses as the root of the disk.
    pub metadata_log_dir: String,
    pub heartbeat_interval: Duration,
    pub connections_max_idle: Duration,
    pub socket_request_max_bytes: i32,
    pub fetch_max_bytes: i32,
    pub auto_create_topics: bool,
    pub num_partitions: i32,
    pub default_replication_factor: i16,
    /// The `listener.name.NAME.max.connections` keys, which are in no table.
    #[cfg(not(target_arch = "wasm32"))]
    pub(crate) listener_max_connections: BTreeMap<String, usize>,
    /// The explicitly set keys, validated.
    given: BTreeMap<&'static str, String>,
}

impl ServerConfig {
    /// Parses the keys of a `server.properties`, with Kafka's names, defaults, ranges and error messages.
    pub fn from_properties(properties: &BTreeMap<String, String>) -> Result<ServerConfig, ConfigError> {
        let given = validated_keys(properties)?;
        let values = Values { given: &given };
        let process_roles = parse_roles(&values)?;
        let node_id = parse_node_id(&values)?;

        let controller_names = values.required(broker_key!("controller.listener.names" as Option<Vec<String>>))?;
        let controller_names: Vec<String> = controller_names
            .iter()
            .map(|name| name.to_ascii_uppercase())
            .collect();
        let is_for_controller = |listener: &Listener| controller_names.contains(&listener.name);

        let bound = parse_listeners(&values, broker_key!("listeners" as Option<Vec<String>>))?;
        let (controller_listeners, listeners): (Vec<_>, Vec<_>) = bound.into_iter().partition(is_for_controller);
        if process_roles.controller && controller_listeners.is_empty() {
            let text = "controller.listener.names must contain at least one value appearing in the 'listeners' \
                        configuration when running the KRaft controller role";
            return Err(ConfigError::Conflict(text.to_string()));
        }

        let advertised = parse_listeners(&values, broker_key!("advertised.listeners" as Option<Vec<String>>))?;
        let (advertised_for_controller, advertised_listeners): (Vec<_>, Vec<_>) =
            advertised.into_iter().partition(is_for_controller);

        let mut voters = parse_voters(&values.get(broker_key!("controller.quorum.voters" as Vec<String>)))?;
        check_bootstrap_servers(&values, process_roles, &voters)?;
        let advertised_controller_listeners =
            advertised_by_controller(&controller_listeners, &advertised_for_controller, voters.get(&node_id));

        // As after formatting with `--standalone`: without configured voters, the controller is the only voter.
        if process_roles.controller
            && voters.is_empty()
            && let Some(listener) = advertised_controller_listeners.first()
        {
            voters.insert(node_id, listener.address.clone());
        }
        check_roles(process_roles, node_id, &voters, &controller_listeners, &listeners)?;

        let inter_broker_listener_name = values.get(broker_key!("inter.broker.listener.name" as Option<String>));
        let inter_broker_listener_name = inter_broker_listener_name
            .as_deref()
            .unwrap_or("PLAINTEXT")
            .to_ascii_uppercase();
        check_advertised(process_roles, &listeners, &advertised_listeners, &inter_broker_listener_name)?;

        let log_dirs = parse_log_dirs(&values)?;
        let metadata_log_dir = values
            .get(broker_key!("metadata.log.dir" as Option<String>))
            .unwrap_or_else(|| log_dirs[0].clone());

        let mut config = ServerConfig {
            node_id,
            process_roles,
            cluster_id: None,
            features: BTreeMap::new(),
            listeners,
            controller_listeners,
            advertised_listeners,
            advertised_controller_listeners,
            inter_broker_listener_name,
            voters,
            quorum_request_timeout: values.get(broker_key!("controller.quorum.request.timeout.ms" as Duration)),
            rules: Rules::default(),
            log_dirs,
            metadata_log_dir,
            heartbeat_interval: values.get(broker_key!("broker.heartbeat.interval.ms" as Duration)),
            connections_max_idle: values.get(broker_key!("connections.max.idle.ms" as Duration)),
            socket_request_max_bytes: values.get(broker_key!("socket.request.max.bytes" as i32)),
            fetch_max_bytes: values.get(broker_key!("fetch.max.bytes" as i32)),
            auto_create_topics: values.get(broker_key!("auto.create.topics.enable" as bool)),
            num_partitions: values.get(broker_key!("num.partitions" as i32)),
            default_replication_factor: values.get(broker_key!("default.replication.factor" as i32)) as i16,
            #[cfg(not(target_arch = "wasm32"))]
            listener_max_connections: BTreeMap::new(),
            given,
        };

        // `broker.id` is the former name of `node.id` and has the same value.
        config.given.insert("broker.id", node_id.to_string());
        Ok(config)
    }

    /// The properties of a single-node cluster. `steplog broker` uses them as defaults, which the caller's keys
    /// override.
    pub fn standalone_properties(node_id: i32, listener: &Address) -> BTreeMap<String, String> {
        let controller = Address { host: listener.host.clone(), port: 0 };
        let one = || "1".to_string();
        [
            ("node.id", node_id.to_string()),
            ("process.roles", "broker,controller".to_string()),
            ("listeners", format!("PLAINTEXT://{listener},CONTROLLER://{controller}")),
            ("controller.listener.names", "CONTROLLER".to_string()),
            // As in Kafka's sample server.properties, internal topics have one replica.
            ("offsets.topic.replication.factor", one()),
            ("share.coordinator.state.topic.replication.factor", one()),
            ("share.coordinator.state.topic.min.isr", one()),
            ("transaction.state.log.replication.factor", one()),
            ("transaction.state.log.min.isr", one()),
        ]
        .into_iter()
        .map(|(key, value)| (key.to_string(), value))
        .collect()
    }

    /// The configured keys that Kafka defines and that have no effect here, sorted.
    pub fn without_effect(&self) -> Vec<&'static str> {
        let changes_nothing = |name: &&&'static str| BROKER_KEYS.find(name).is_some_and(|key| !key.has_effect());
        self.given.keys().filter(changes_nothing).copied().collect()
    }

    /// The value of a key in the server's file, or its default. [`BrokerConfigs`] also has the dynamic values.
    pub(crate) fn get<T: Value>(&self, key: BrokerKey<T>) -> T {
        Values { given: &self.given }.get(key)
    }

    /// The configured or default value of a key. `None` if it is null.
    pub fn value(&self, name: &str) -> Option<&str> {
        self.given(name).or_else(|| BROKER_KEYS.find(name)?.default)
    }

    /// The value of a key in milliseconds, as a duration. A negative value means unlimited.
    pub fn millis(&self, name: &str) -> Duration {
        Duration::parse(self.value(name))
    }

    /// The explicitly set keys, with their values.
    #[cfg(not(target_arch = "wasm32"))]
    pub(crate) fn all_given(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.given.iter().map(|(key, value)| (*key, value.as_str()))
    }

    /// `queued.max.request.bytes`, or `None` for no limit. Kafka has no limit by default. Our default is 256 MiB, or
    /// twice the largest request if that is more.
    pub(crate) fn queued_request_bytes_max(&self) -> Option<u64> {
        const DEFAULT: i64 = 256 << 20;
        let bytes = match self.given("queued.max.request.bytes") {
            Some(_) => self.get(broker_key!("queued.max.request.bytes" as i64)),
            None => DEFAULT.max(2 * i64::from(self.socket_request_max_bytes)),
        };
        u64::try_from(bytes).ok().filter(|bytes| *bytes > 0)
    }

    pub(crate) fn unread_response_bytes_max(&self) -> u64 {
        u64::try_from(self.get(broker_key!("steplog.queued.max.response.bytes" as i64))).unwrap_or(u64::MAX)
    }

    /// The value of a key, if it was set explicitly.
    pub fn given(&self, name: &str) -> Option<&str> {
        self.given.get(name).map(String::as_str)
    }
}

/// Typed access to validated values, which always parse.
struct Values<'a> {
    given: &'a BTreeMap<&'static str, String>,
}

impl Values<'_> {
    fn get<T: Value>(&self, key: BrokerKey<T>) -> T {
        key.parse(self.given.get(key.name()).map(String::as_str))
    }

    fn required<T: Value>(&self, key: BrokerKey<Option<T>>) -> Result<T, ConfigError> {
        self.get(key).ok_or(ConfigError::Missing { key: key.name() })
    }
}

/// Validates each key by itself, and returns the normalized values.
fn validated_keys(properties: &BTreeMap<String, String>) -> Result<BTreeMap<&'static str, String>, ConfigError> {
    let mut given = BTreeMap::new();
    for (name, value) in properties {
        let key = BROKER_KEYS.find(name).ok_or_else(|| ConfigError::Unknown {
            key: name.clone(),
            nearest: BROKER_KEYS.nearest(name).unwrap_or_default(),
        })?;
        let canonical = value::check(&key, value)?;

        // A boolean is stored in lower case, and a list without duplicates. Any other value keeps its spelling.
        let is_normalized = matches!(key.kind, Type::Boolean | Type::List);
        given.insert(key.name, if is_normalized { canonical } else { value.trim().to_string() });
    }
    Ok(given)
}

fn parse_node_id(values: &Values<'_>) -> Result<i32, ConfigError> {
    let node_id = values.required(broker_key!("node.id" as Option<i32>))?;
    if values.given.contains_key("broker.id") && values.get(broker_key!("broker.id" as i32)) != node_id {
        return Err(ConfigError::Conflict("You must set `node.id` to the same value as `broker.id`.".to_string()));
    }
    Ok(node_id)
}

/// The log directories, of which there is at least one.
fn parse_log_dirs(values: &Values<'_>) -> Result<Vec<String>, ConfigError> {
    let log_dirs = values
        .get(broker_key!("log.dirs" as Option<Vec<String>>))
        .unwrap_or_else(|| values.get(broker_key!("log.dir" as Vec<String>)));
    if log_dirs.is_empty() {
        return Err(ConfigError::Conflict(
            "At least one log directory must be defined via log.dirs or log.dir.".into(),
        ));
    }
    Ok(log_dirs)
}

fn parse_roles(values: &Values<'_>) -> Result<ProcessRoles, ConfigError> {
    let names = values.required(broker_key!("process.roles" as Option<Vec<String>>))?;
    let has_role = |role: &str| names.iter().any(|name| name == role);
    let roles = ProcessRoles { broker: has_role("broker"), controller: has_role("controller") };
    if roles.broker || roles.controller { Ok(roles) } else { Err(ConfigError::Missing { key: "process.roles" }) }
}

/// Whether a setting that was rejected is a positive segment size, and so only below Kafka's minimum. The user can then
/// be told to set `internal.segment.bytes` instead.
pub(crate) fn is_small_segment(key: &str, value: &str) -> bool {
    matches!(key, "log.segment.bytes" | "segment.bytes") && value.parse::<i32>().is_ok_and(|bytes| bytes > 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn standalone(more: &[(&str, &str)]) -> Result<ServerConfig, ConfigError> {
        let address = Address { host: "127.0.0.1".to_string(), port: 9092 };
        let mut properties = ServerConfig::standalone_properties(1, &address);
        properties.extend(more.iter().map(|(key, value)| (key.to_string(), value.to_string())));
        ServerConfig::from_properties(&properties)
    }

    #[test]
    fn a_standalone_node_needs_no_keys_of_its_own() {
        let config = standalone(&[]).expect("valid");
        assert_eq!(config.node_id, 1);
        assert_eq!(config.num_partitions, 1);
        assert!(config.auto_create_topics);
        assert_eq!(config.heartbeat_interval, Duration::from_ms(2000));
        assert_eq!(config.listeners.len(), 1, "the controller's listener is not one for clients");
        assert_eq!(
            (&config.log_dirs[..], config.metadata_log_dir.as_str()),
            (&["/tmp/kafka-logs".into()][..], "/tmp/kafka-logs")
        );
    }

    #[test]
    fn unknown_key_is_rejected_with_a_suggestion() {
        let error = standalone(&[("num.partition", "3")]).expect_err("misspelt");
        assert_eq!(error, ConfigError::Unknown { key: "num.partition".into(), nearest: "num.partitions" });
    }

    #[test]
    fn a_known_key_without_effect_is_reported() {
        let implemented = [("num.partitions", "4"), ("auto.leader.rebalance.enable", "false")];
        let config = standalone(&[&implemented[..], &[("num.io.threads", "4")]].concat()).expect("valid");
        assert_eq!(config.without_effect(), ["num.io.threads"]);
    }

    #[test]
    fn booleans_and_lists_are_normalized() {
        let config = standalone(&[("delete.topic.enable", "False"), ("log.dirs", "/a, /a")]).expect("valid");
        assert_eq!((config.value("delete.topic.enable"), config.log_dirs.len()), (Some("false"), 1));
    }

    #[test]
    fn key_without_a_default_is_required() {
        let error = ServerConfig::from_properties(&BTreeMap::new()).expect_err("empty");
        assert_eq!(error.to_string(), "Missing required configuration \"process.roles\" which has no default value.");
    }

    #[test]
    fn a_node_may_be_broker_or_controller_alone() {
        let voters = ("controller.quorum.voters", "100@127.0.0.1:9093");
        let broker = [("process.roles", "broker"), ("listeners", "PLAINTEXT://127.0.0.1:9092"), voters];
        let roles = standalone(&broker).expect("a broker").process_roles;
        assert_eq!(roles, ProcessRoles { broker: true, controller: false });

        let controller =
            [("process.roles", "controller"), ("listeners", "CONTROLLER://127.0.0.1:9093"), ("node.id", "100"), voters];
        let config = standalone(&controller).expect("a controller");
        assert_eq!(config.voters.get(&100).map(|address| address.port), Some(9093));
    }

    #[test]
    fn missing_controllers_and_multi_node_dynamic_quorums_are_rejected() {
        let error = standalone(&[("process.roles", "broker")]).expect_err("nobody to ask");
        assert!(
            error
                .to_string()
                .starts_with("If using process.roles, either controller.quorum.bootstrap.servers ")
        );
        let key = "controller.quorum.bootstrap.servers";
        assert!(standalone(&[(key, "localhost:9093")]).is_ok(), "as in Kafka's own server.properties");
        let several = standalone(&[(key, "localhost:9093,localhost:9094")]);
        assert!(matches!(several, Err(ConfigError::NotYet(_))));
    }

    #[test]
    fn wildcard_controller_listener_uses_the_advertised_or_voter_address() {
        let host = |key, value| {
            let config =
                standalone(&[("listeners", "PLAINTEXT://:9092,CONTROLLER://:9093"), (key, value)]).expect("valid");
            assert!(
                config
                    .advertised_listeners
                    .iter()
                    .all(|listener| listener.name == "PLAINTEXT")
            );
            config.advertised_controller_listeners[0].address.host.clone()
        };
        // As in Kafka's own server.properties.
        assert_eq!(host("advertised.listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093"), "localhost");
        assert_eq!(host("controller.quorum.voters", "1@kafka-1:9093"), "kafka-1");
    }

    #[test]
    fn advertised_listeners_must_exist_and_include_the_inter_broker_listener() {
        let refusal = |advertised| {
            let listeners = ("listeners", "PLAINTEXT://:9092,OUTSIDE://:9094,CONTROLLER://:9093");
            standalone(&[listeners, ("advertised.listeners", advertised)])
                .expect_err(advertised)
                .to_string()
        };
        assert!(refusal("OUTSIDE://a:9094").starts_with("inter.broker.listener.name must be "));
        assert!(refusal("PLAINTEXT://a:9092,OTHER://a:9094").contains("Found PLAINTEXT,OTHER."));
    }

    #[test]
    fn voter_must_have_the_controller_role() {
        let voters = ("controller.quorum.voters", "1@127.0.0.1:9093");
        let error = standalone(&[("process.roles", "broker"), ("listeners", "PLAINTEXT://127.0.0.1:9092"), voters]);
        assert!(
            matches!(error, Err(ConfigError::Conflict(text)) if text.contains("must not be included in the set of voters"))
        );
    }
}
